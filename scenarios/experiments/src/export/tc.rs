//! Value formats of tc and Go.

use faultline_types::time::Span;

/// Formats a duration in the largest tc unit that needs no decimals.
pub(super) fn time(span: Span) -> String {
    let ns = span.as_ns();
    let units = [("s", 1_000_000_000), ("ms", 1_000_000), ("us", 1_000), ("ns", 1)];
    let found = units.into_iter().find(|(_, unit)| ns > 0 && ns.is_multiple_of(*unit));
    found.map_or("0ms".to_owned(), |(name, unit)| format!("{}{name}", ns / unit))
}

//! Formatting helpers for messages: lists, optional values and times.

use std::fmt::Display;

use faultline_types::time::Instant;

/// Formats a list as `3, 4`, or `none` if it is empty.
pub(super) fn list(items: impl IntoIterator<Item = impl Display>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    if items.is_empty() { "none".to_owned() } else { items.join(", ") }
}

/// Formats the value, or `none`.
pub(super) fn or_none(item: Option<impl Display>) -> String {
    item.map_or_else(|| "none".to_owned(), |item| item.to_string())
}

/// Formats a time in seconds relative to `start`, the end of the warm-up: `+12.345`.
pub fn moment(at: Instant, start: Instant) -> String {
    let (sign, span) = if at >= start { ('+', at - start) } else { ('-', start - at) };
    format!("{sign}{}.{:03}", span.as_ms() / 1_000, span.as_ms() % 1_000)
}

#[test]
fn times_are_relative_to_the_end_of_the_warm_up() {
    let at = |ms| Instant::ZERO + faultline_types::time::Span::from_ms(ms);
    assert_eq!([at(42_345), at(29_999)].map(|it| moment(it, at(30_000))), ["+12.345", "-0.001"]);
}

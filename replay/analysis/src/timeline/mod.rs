//! The timeline and counters of a run, the holders of roles, and the scope of faults.

pub mod builder;
pub mod committed;
pub mod errors;
pub mod event;
pub mod groups;
pub mod guests;
pub mod metadata;
pub mod metrics;
pub mod migration;
pub mod mirrors;
pub mod names;
pub mod per_cluster;
pub mod phases;
pub mod record;
pub mod recorded;
pub mod repeats;
pub mod roles;
pub mod scope;
pub mod sessions;
pub mod supervisor;
pub mod topics;
pub mod transactions;

pub(crate) mod faults;
mod operations;
mod outages;
mod wording;

use faultline_types::time::Span;

/// Formats a count with its noun: `1 record`, `2 records`, `66,200 records`.
pub fn many(count: u64, what: &str) -> String {
    format!("{} {what}{}", grouped(count), if count == 1 { "" } else { "s" })
}

/// Formats a size with one decimal and an SI unit.
pub fn size(bytes: u64) -> String {
    let unit = [("GB", 1_000_000_000), ("MB", 1_000_000), ("kB", 1_000)].into_iter().find(|(_, unit)| bytes >= *unit);
    match unit {
        Some((name, unit)) => format!("{}.{} {name}", bytes / unit, bytes % unit * 10 / unit),
        None => format!("{bytes} B"),
    }
}

/// Formats a number with thousands separators: `1,498,491`.
pub fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut out = String::new();
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            out.push(',');
        }
        out.push(digit);
    }
    out
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::{builder as timeline, per_cluster as apart};

#[test]
fn large_numbers_have_thousands_separators() {
    let formatted = [0, 999, 1_000, 66_200, 1_498_491].map(grouped);
    assert_eq!(formatted, ["0", "999", "1,000", "66,200", "1,498,491"]);
    assert_eq!([many(1, "record"), many(12_000, "record")], ["1 record", "12,000 records"]);
}

/// Formats a duration to about two significant digits: `80 ms`, `7.8 s`, `19 s`, `5 min 30 s`.
pub fn about(span: Span) -> String {
    let ms = (span.as_ns() + 500_000) / 1_000_000;
    match ms {
        0 if span == Span::ZERO => "0 s".to_owned(),
        0 => "less than 1 ms".to_owned(),
        1..1_000 => format!("{ms} ms"),
        1_000..9_950 => format!("{}.{} s", (ms + 50) / 1_000, (ms + 50) / 100 % 10),
        9_950..119_500 => format!("{} s", (ms + 500) / 1_000),
        _ => {
            let seconds = (ms + 500) / 1_000;
            let (most, rest) = match seconds {
                0..3_600 => ((seconds / 60, "min"), (seconds % 60, "s")),
                _ => ((seconds / 3_600, "h"), (seconds / 60 % 60, "min")),
            };
            let all = [most, rest].into_iter().filter(|(count, _)| *count > 0);
            all.map(|(count, unit)| format!("{count} {unit}")).collect::<Vec<_>>().join(" ")
        }
    }
}

#[test]
fn durations_are_rounded_to_readable_units() {
    let cases = [
        (0, "0 s"),
        (400_000, "less than 1 ms"),
        (80_400_000, "80 ms"),
        (999_700_000, "1.0 s"),
        (7_845_000_000, "7.8 s"),
        (9_960_000_000, "10 s"),
        (19_680_000_000, "20 s"),
        (119_600_000_000, "2 min"),
        (330_000_000_000, "5 min 30 s"),
        (7_500_000_000_000, "2 h 5 min"),
    ];
    for (ns, expected) in cases {
        assert_eq!(about(Span::from_ns(ns)), expected);
    }
}

#[doc(hidden)]
pub use self::metrics as figures;

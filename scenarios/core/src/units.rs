//! Numbers with units in scenario files. A bare number is an error wherever a unit is expected: even tc has changed the
//! default unit between its versions.

use std::fmt;

use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::schedule::FOREVER;

/// Spelling of [`FOREVER`] in scenario files and on the command line.
pub const PERMANENT: &str = "forever";

/// A share in parts per million, 0 to 1,000,000.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Share(u32);

impl Share {
    /// 0%.
    pub const NONE: Self = Self(0);
    /// 100%.
    pub const ALL: Self = Self(1_000_000);

    /// Creates a share from parts per million, capped at 100%.
    pub const fn from_ppm(ppm: u32) -> Self {
        Self(if ppm > 1_000_000 { 1_000_000 } else { ppm })
    }

    /// Parts per million.
    pub const fn ppm(self) -> u32 {
        self.0
    }
}

impl fmt::Display for Share {
    /// Formats a percentage with as many decimals as needed.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&decimal(self.0.into(), 4))?;
        f.write_str("%")
    }
}

const SPAN_UNITS: &[(&str, u64)] = &[
    ("h", 3_600_000_000_000),
    ("m", 60_000_000_000),
    ("s", 1_000_000_000),
    ("ms", 1_000_000),
    ("us", 1_000),
    ("ns", 1),
];
/// Alternative spellings of units, including systemd's.
const SPAN_ALIASES: &[(&str, &[&str])] = &[
    ("h", &["hr", "hour", "hours"]),
    ("m", &["min", "mins", "minute", "minutes"]),
    ("s", &["sec", "secs", "second", "seconds"]),
    ("ms", &["msec"]),
    ("us", &["usec", "µs", "μs"]),
];
/// Days are read but never written, because earlier releases could not read them.
const DAYS: &[(&str, u64)] = &[("d", 86_400_000_000_000)];
const DAY_ALIASES: &[(&str, &[&str])] = &[("d", &["day", "days"])];
const SIZE_UNITS: &[(&str, u64)] = &[
    ("TB", 1_000_000_000_000),
    ("GB", 1_000_000_000),
    ("MB", 1_000_000),
    ("kB", 1_000),
    ("TiB", 1 << 40),
    ("GiB", 1 << 30),
    ("MiB", 1 << 20),
    ("KiB", 1 << 10),
    ("B", 1),
];
/// Powers of 1000, like the spellings with `B`.
const SIZE_ALIASES: &[(&str, &[&str])] = &[("TB", &["T"]), ("GB", &["G"]), ("MB", &["M"]), ("kB", &["KB", "k", "K"])];
const RATE_UNITS: &[(&str, u64)] =
    &[("tbit", 1_000_000_000_000), ("gbit", 1_000_000_000), ("mbit", 1_000_000), ("kbit", 1_000), ("bit", 1)];
const RATE_ALIASES: &[(&str, &[&str])] = &[
    ("tbit", &["Tbit", "Tbit/s"]),
    ("gbit", &["Gbit", "Gbit/s", "gbit/s"]),
    ("mbit", &["Mbit", "Mbit/s", "mbit/s"]),
    ("kbit", &["Kbit", "kbit/s"]),
];

/// Expected format of a duration, for error messages.
pub(crate) const SPAN: &str = "a duration with a unit, such as 15ms, 2.5s or 1m30s (ns, us, ms, s, m, h)";
/// Replaces [`SPAN`] if a duration is well-formed but too long.
const SHORTER_SPAN: &str = "a shorter time; a phase of a run lasts at most 744h";
/// Expected format of a size.
pub(crate) const SIZE: &str = "a size with a unit, such as 512B or 4kB (B, kB, MB, GB, TB, KiB, MiB, GiB, TiB)";
/// Expected format of a bit rate.
pub(crate) const RATE: &str = "a rate with a unit, such as 100mbit (bit, kbit, mbit, gbit, tbit: bits per second)";
/// Expected format of a byte rate.
pub(crate) const RATE_OF_BYTES: &str = "a byte rate with a unit, such as 10MB/s (B/s, kB/s, MB/s, GB/s)";
/// Expected format of a file system block size.
pub(crate) const BLOCK: &str = "a power of two from 512B to 64KiB, such as 4KiB";
/// Expected format of a share.
pub(crate) const SHARE: &str = "a percentage from 0% to 100%, including the % sign";

/// Parses a duration: `15ms`, `2.5s`, or parts with descending units as in `1h30m`.
pub fn parse_span(text: &str) -> Option<Span> {
    let mut sum: u64 = 0;
    let mut last = u64::MAX;
    let mut rest = text;
    loop {
        let unit = rest.find(|c: char| c.is_alphabetic())?;
        let end = rest[unit..].find(|c: char| c.is_ascii_digit()).map_or(rest.len(), |length| unit + length);
        let part = rest[..end].trim();
        let (value, unit) = with_unit(part, SPAN_UNITS, SPAN_ALIASES).or_else(|| with_unit(part, DAYS, DAY_ALIASES))?;
        if unit >= last {
            return None;
        }
        (sum, last) = (sum.checked_add(value)?, unit);
        rest = &rest[end..];
        if rest.is_empty() {
            return Some(Span::from_ns(sum));
        }
    }
}

/// Returns the expected format, for the error message about the invalid duration `text`.
pub fn expected_span(text: &str) -> &'static str {
    let number = text.trim_end_matches(char::is_alphabetic);
    let is_span = |digits: &str| parse_span(&format!("{digits}{}", &text[number.len()..])).is_some();
    if number.len() > 1 && number.bytes().all(|b| b.is_ascii_digit()) && is_span("1") { SHORTER_SPAN } else { SPAN }
}

/// Reads a span that may be negative, in nanoseconds.
pub(crate) fn parse_signed_span(text: &str) -> Option<i64> {
    let (negative, rest) = match text.strip_prefix('-') {
        Some(rest) => (true, rest),
        None => (false, text.strip_prefix('+').unwrap_or(text)),
    };
    let ns = i64::try_from(parse_span(rest)?.as_ns()).ok()?;
    Some(if negative { -ns } else { ns })
}

/// Reads a size in bytes.
pub fn parse_size(text: &str) -> Option<u64> {
    with_unit(text, SIZE_UNITS, SIZE_ALIASES).map(|(bytes, _)| bytes)
}

/// Reads the block size of a file system, in bytes.
pub(crate) fn parse_block(text: &str) -> Option<u64> {
    parse_size(text).filter(|bytes| bytes.is_power_of_two() && (512..=65_536).contains(bytes))
}

/// Parses a rate in bytes per second, such as `10MB/s`.
pub fn parse_rate_of_bytes(text: &str) -> Option<u64> {
    parse_size(text.strip_suffix("/s")?.trim_end())
}

/// Parses a rate in bits per second.
pub fn parse_rate(text: &str) -> Option<u64> {
    with_unit(text, RATE_UNITS, RATE_ALIASES).map(|(bits, _)| bits)
}

/// Reads a share.
pub fn parse_share(text: &str) -> Option<Share> {
    let ppm = scaled(text.strip_suffix('%')?.trim_end(), 10_000)?;
    u32::try_from(ppm).ok().filter(|ppm| *ppm <= 1_000_000).map(Share)
}

/// Writes a span in the largest unit that needs no decimals.
pub fn show_span(span: Span) -> String {
    if span == Span::ZERO { "0s".to_owned() } else { show_with_unit(span.as_ns(), SPAN_UNITS) }
}

/// Parses the duration of a fault: a span, or `forever`, which gives [`FOREVER`].
pub fn parse_duration(text: &str) -> Option<Span> {
    if text == PERMANENT { Some(FOREVER) } else { parse_span(text) }
}

/// Formats the duration of a fault as [`parse_duration`] reads it.
pub fn show_duration(duration: Span) -> String {
    if duration == FOREVER { PERMANENT.to_owned() } else { show_span(duration) }
}

/// Formats a span for display, without rounding: `3.0921s` rather than `3092100us`.
pub fn say_span(span: Span) -> String {
    let whole = show_span(span);
    let Some((name, unit)) =
        SPAN_UNITS.iter().filter(|(_, unit)| *unit <= 1_000_000_000).find(|(_, unit)| span.as_ns() >= *unit)
    else {
        return whole;
    };
    if whole.trim_end_matches(char::is_alphabetic).len() <= 4 || span.as_ns().is_multiple_of(*unit) {
        return whole;
    }
    let digits = unit.ilog10() as usize;
    let rest = format!("{:0digits$}", span.as_ns() % unit);
    format!("{}.{}{name}", span.as_ns() / unit, rest.trim_end_matches('0'))
}

#[test]
fn long_numbers_are_displayed_as_decimals() {
    let cases = [
        (3_092_100_000, "3.0921s"),
        (161_100_000, "161.1ms"),
        (90_000_000_000, "90s"),
        (1_500_000_000, "1500ms"),
        (13_756_000_000_000, "13756s"),
        (80_000, "80us"),
        (0, "0s"),
    ];
    for (ns, expected) in cases {
        assert_eq!(say_span(Span::from_ns(ns)), expected);
        assert_eq!(parse_span(expected), Some(Span::from_ns(ns)));
    }
}

/// Formats a signed span for display.
pub(crate) fn display_signed_span(ns: i64) -> String {
    let sign = if ns < 0 { "-" } else { "" };
    format!("{sign}{}", say_span(Span::from_ns(ns.unsigned_abs())))
}

/// Writes a span that may be negative.
pub(crate) fn show_signed_span(ns: i64) -> String {
    let sign = if ns < 0 { "-" } else { "" };
    format!("{sign}{}", show_span(Span::from_ns(ns.unsigned_abs())))
}

/// Writes a size.
pub fn show_size(bytes: u64) -> String {
    show_with_unit(bytes, SIZE_UNITS)
}

/// Writes a rate.
pub fn show_rate(bits: u64) -> String {
    show_with_unit(bits, RATE_UNITS)
}

/// Writes a rate of bytes, such as `10MB/s`.
pub(crate) fn show_rate_of_bytes(bytes: u64) -> String {
    format!("{}/s", show_size(bytes))
}

fn show_with_unit(value: u64, units: &[(&str, u64)]) -> String {
    let (name, unit) = units.iter().find(|(_, unit)| value.is_multiple_of(*unit) && value >= *unit).unwrap_or(&("", 1));
    // Zero has no largest unit; any will do.
    if value == 0 { format!("0{}", units[units.len() - 1].0) } else { format!("{}{name}", value / unit) }
}

/// Parses a number with a unit, and returns the value and the unit's factor.
fn with_unit(text: &str, units: &[(&str, u64)], aliases: &[(&str, &[&str])]) -> Option<(u64, u64)> {
    let split = text.find(|c: char| !c.is_ascii_digit() && c != '.' && c != '_')?;
    let (number, word) = text.split_at(split);
    let word = word.trim();
    let word = aliases.iter().find(|(_, others)| others.contains(&word)).map_or(word, |(name, _)| name);
    let (_, unit) = units.iter().find(|(name, _)| *name == word)?;
    Some((scaled(number, *unit)?, *unit))
}

/// Returns `number * unit` exactly, or `None` if that is fractional or too large.
fn scaled(number: &str, unit: u64) -> Option<u64> {
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    let digits = |text: &str| text.bytes().all(|b| b.is_ascii_digit() || b == b'_');
    if whole.is_empty() || !digits(whole) || !digits(fraction) || fraction.len() > 15 || number.ends_with('.') {
        return None;
    }
    let whole: u64 = whole.replace('_', "").parse().ok()?;
    let fraction = fraction.replace('_', "");
    let scale = 10u128.pow(u32::try_from(fraction.len()).ok()?);
    let part = fraction.parse::<u128>().unwrap_or(0) * u128::from(unit);
    if !part.is_multiple_of(scale) {
        return None;
    }
    whole.checked_mul(unit)?.checked_add(u64::try_from(part / scale).ok()?)
}

/// `value / 10^places` without trailing zeros.
fn decimal(value: u64, places: u32) -> String {
    let scale = 10u64.pow(places);
    let (whole, fraction) = (value / scale, value % scale);
    if fraction == 0 {
        return whole.to_string();
    }
    let fraction = format!("{fraction:0width$}", width = places as usize);
    format!("{whole}.{}", fraction.trim_end_matches('0'))
}

/// Kinds of numbers with units.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Pattern {
    Span,
    Size,
    Rate,
}

/// Returns a regular expression for this kind of number.
pub(crate) fn pattern(of: Pattern) -> String {
    let (units, aliases) = match of {
        Pattern::Span => (SPAN_UNITS, SPAN_ALIASES),
        Pattern::Size => (SIZE_UNITS, SIZE_ALIASES),
        Pattern::Rate => (RATE_UNITS, RATE_ALIASES),
    };
    let others = aliases.iter().flat_map(|(_, others)| others.iter().copied());
    let units: Vec<&str> = units.iter().map(|(unit, _)| *unit).chain(others).collect();
    let one = format!("[0-9][0-9_]*(\\.[0-9_]+)? *({})", units.join("|"));
    if matches!(of, Pattern::Span) { format!("{one}( *{one})*") } else { one }
}

#[test]
fn numbers_with_units_are_read_exactly_and_written_back() {
    let spans =
        [("15ms", 15_000_000), ("2.5s", 2_500_000_000), ("2m", 120_000_000_000), ("0s", 0), ("1_000 us", 1_000_000)];
    for (text, ns) in spans {
        let span = parse_span(text).unwrap();
        assert_eq!(span.as_ns(), ns, "{text}");
        assert_eq!(parse_span(&show_span(span)), Some(span), "{text}");
    }
    for (text, same) in [("1h30m", "90m"), ("1m 30s", "90s"), ("5min", "5m"), ("30sec", "30s"), ("2 minutes", "2m")] {
        assert_eq!(parse_span(text), parse_span(same), "{text}");
        assert!(parse_span(text).is_some(), "{text}");
    }
    let bad = ["15", "ms", "", "-1s", "1.5ns", "1e3ms", "1.ms", ".5s", "99999999999h", "15 Ms", "1.0000000000000001s"];
    for bad in bad.into_iter().chain(["1m1h", "1s1s", "1h30", "1h 30m x", "1h,30m"]) {
        assert_eq!(parse_span(bad), None, "{bad}");
    }
    for (text, ppm, shown) in
        [("5%", 50_000, "5%"), ("0.25 %", 2_500, "0.25%"), ("100%", 1_000_000, "100%"), ("0.0001%", 1, "0.0001%")]
    {
        let share = parse_share(text).unwrap();
        assert_eq!((share.ppm(), share.to_string().as_str()), (ppm, shown), "{text}");
    }
    for bad in ["5", "100.0001%", "0.00001%", "-1%", "%", "0.05"] {
        assert_eq!(parse_share(bad), None, "{bad}");
    }
    assert_eq!((parse_size("4kB"), parse_size("16 KiB"), parse_size("4")), (Some(4_000), Some(16_384), None));
    assert_eq!((parse_size("1KB"), parse_size("1k"), parse_size("1KiB")), (Some(1_000), Some(1_000), Some(1_024)));
    assert_eq!(
        (parse_rate("100Mbit/s"), parse_rate("100mbps"), show_rate(1_500_000)),
        (Some(100_000_000), None, "1500kbit".to_owned())
    );
    assert_eq!((parse_signed_span("-3ms"), show_signed_span(-3_000_000)), (Some(-3_000_000), "-3ms".to_owned()));
}

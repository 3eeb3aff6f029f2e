//! Parsers for the number formats of chaos tools.

use faultline_scenario::units::{Share, parse_share, parse_span};
use faultline_types::time::Span;

/// Parses a duration in tc's format. The second value is whether the unit was missing.
pub(super) fn tc_time(text: &str) -> Option<(Span, bool)> {
    let lower = text.to_ascii_lowercase();
    if lower.bytes().all(|b| b.is_ascii_digit() || b == b'.') {
        return parse_span(&format!("{lower}us")).map(|span| (span, true));
    }
    let (number, unit) = lower.split_at(lower.find(|c: char| c.is_ascii_alphabetic())?);
    let unit = match unit {
        "s" | "sec" | "secs" => "s",
        "ms" | "msec" | "msecs" => "ms",
        "us" | "usec" | "usecs" => "us",
        "ns" | "nsec" | "nsecs" => "ns",
        _ => return None,
    };
    parse_span(&format!("{}{unit}", with_zero(number))).map(|span| (span, false))
}

/// Parses a duration in seconds or in Go's format: `30`, `1m30s`, `500ms`.
pub(super) fn seconds(text: &str) -> Option<Span> {
    let text = text.trim();
    let is_bare = !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit() || b == b'.');
    parse_span(&if is_bare { format!("{}s", with_zero(text)) } else { text.to_owned() })
}

/// Parses a duration in milliseconds, without a unit.
pub(super) fn milliseconds(text: &str) -> Option<Span> {
    text.trim().parse().ok().filter(|ms: &u64| *ms <= u64::MAX / 1_000_000).map(Span::from_ms)
}

/// Parses a percentage, with or without the `%` sign.
pub(super) fn percent(text: &str) -> Option<Share> {
    parse_share(&format!("{}%", with_zero(text.trim().trim_end_matches('%').trim_end())))
}

/// Parses a share written as a fraction of one, such as `0.3`.
pub(super) fn fraction(text: &str) -> Option<Share> {
    let (whole, decimals) = text.trim().split_once('.').unwrap_or((text.trim(), ""));
    let whole: u32 = if whole.is_empty() && !decimals.is_empty() { 0 } else { whole.parse().ok()? };
    let digits: String = decimals.chars().chain("000000".chars()).take(6).collect();
    let ppm: u32 = digits.parse().ok()?;
    let all_digits = decimals.bytes().all(|b| b.is_ascii_digit());
    (all_digits && (whole == 0 || (whole == 1 && ppm == 0))).then(|| Share::from_ppm(whole * 1_000_000 + ppm))
}

/// Parses a rate in tc's format to bits per second. The second value is whether the unit was `bps`, which tc reads as
/// bytes per second.
pub(super) fn tc_rate(text: &str) -> Option<(u64, bool)> {
    let lower = text.to_ascii_lowercase();
    let split = lower.find(|c: char| c.is_ascii_alphabetic()).unwrap_or(lower.len());
    let (number, unit) = lower.split_at(split);
    let (unit, bytes) = match unit.strip_suffix("bps") {
        Some(unit) => (unit, true),
        None => (unit.strip_suffix("bit").unwrap_or(unit), false),
    };
    let unit = match unit {
        "" => 1,
        "k" => 1_000,
        "m" => 1_000_000,
        "g" => 1_000_000_000,
        "t" => 1_000_000_000_000,
        "ki" => 1 << 10,
        "mi" => 1 << 20,
        "gi" => 1 << 30,
        _ => return None,
    };
    let bits = scaled(number, unit)?.checked_mul(if bytes { 8 } else { 1 })?;
    Some((bits, bytes)).filter(|(bits, _)| *bits > 0)
}

/// Parses a size in the format of `fallocate`, `dd` and `stress`: `50G`, `1MiB`, `1024`.
pub(super) fn size(text: &str) -> Option<u64> {
    let split = text.find(|c: char| c.is_ascii_alphabetic()).unwrap_or(text.len());
    let (number, unit) = text.split_at(split);
    let unit = match unit {
        "" | "c" | "B" => 1,
        "K" | "k" | "KiB" | "Ki" => 1 << 10,
        "M" | "m" | "MiB" | "Mi" => 1 << 20,
        "G" | "g" | "GiB" | "Gi" => 1 << 30,
        "T" | "t" | "TiB" | "Ti" => 1 << 40,
        "kB" | "KB" => 1_000,
        "MB" => 1_000_000,
        "GB" => 1_000_000_000,
        "TB" => 1_000_000_000_000,
        _ => return None,
    };
    scaled(number, unit)
}

/// Returns `number * unit`, rounded down.
fn scaled(number: &str, unit: u64) -> Option<u64> {
    let (whole, decimals) = number.split_once('.').unwrap_or((number, ""));
    if !(whole.len() + decimals.len() > 0 && decimals.len() <= 9 && decimals.bytes().all(|b| b.is_ascii_digit())) {
        return None;
    }
    let whole: u64 = if whole.is_empty() { 0 } else { whole.parse().ok()? };
    let part = decimals.parse::<u128>().unwrap_or(0) * u128::from(unit) / 10u128.pow(decimals.len() as u32);
    whole.checked_mul(unit)?.checked_add(u64::try_from(part).ok()?)
}

/// Whether a YAML parser would read the text as a number.
pub(super) fn is_number(text: &str) -> bool {
    let digits = text.strip_prefix(['-', '+']).unwrap_or(text);
    let one_point = digits.bytes().filter(|b| *b == b'.').count() <= 1;
    one_point
        && digits.starts_with(|c: char| c.is_ascii_digit())
        && digits.bytes().all(|b| b.is_ascii_digit() || b == b'.')
}

/// Parses a decimal number to millionths.
pub(super) fn millionths(text: &str) -> Option<i128> {
    let (negative, digits) = text.strip_prefix('-').map_or((false, text), |digits| (true, digits));
    let (whole, part) = digits.split_once('.').unwrap_or((digits, ""));
    let part: String = part.chars().chain("000000".chars()).take(6).collect();
    let value = whole.parse::<u64>().ok().map(i128::from)? * 1_000_000 + part.parse::<u32>().ok().map(i128::from)?;
    Some(if negative { -value } else { value })
}

fn with_zero(number: &str) -> String {
    if number.starts_with('.') { format!("0{number}") } else { number.to_owned() }
}

#[test]
fn each_tool_has_its_own_numbers() {
    assert_eq!(tc_time("100ms"), Some((Span::from_ms(100), false)));
    assert_eq!(tc_time("100"), Some((Span::from_us(100), true)));
    assert_eq!((tc_time("1.5secs"), tc_time("5m"), tc_time("-1ms")), (Some((Span::from_ms(1500), false)), None, None));
    assert_eq!(
        (seconds("30"), seconds("1m30s"), seconds("x")),
        (Some(Span::from_secs(30)), Some(Span::from_secs(90)), None)
    );
    assert_eq!(
        (percent("10%"), percent(".5"), percent("101")),
        (Some(Share::from_ppm(100_000)), Some(Share::from_ppm(5_000)), None)
    );
    assert_eq!(
        (fraction("0.3"), fraction("1"), fraction("1.1")),
        (Some(Share::from_ppm(300_000)), Some(Share::ALL), None)
    );
    assert_eq!(
        (tc_rate("1mbps"), tc_rate("1mbit"), tc_rate("1mb")),
        (Some((8_000_000, true)), Some((1_000_000, false)), None)
    );
    assert_eq!(
        (size("50G"), size("1MB"), size("1.5K"), size("x")),
        (Some(50 << 30), Some(1_000_000), Some(1536), None)
    );
}

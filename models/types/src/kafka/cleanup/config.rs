//! The value types of the cleaner's configuration properties.

use serde::{Deserialize, Serialize};

use crate::options::OptionValue;

/// `cleanup.policy`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CleanupPolicy {
    /// Whether the cleaner removes overwritten records.
    pub compacts: bool,
    /// Whether retention and DeleteRecords apply.
    pub deletes: bool,
}

impl CleanupPolicy {
    /// Kafka's default.
    pub const DELETE: Self = Self { compacts: false, deletes: true };
}

impl OptionValue for CleanupPolicy {
    fn parse(text: &str) -> Result<Self, String> {
        let mut policy = Self { compacts: false, deletes: false };
        // A broker logs its list properties in brackets, and people paste those logs.
        for word in text.trim().trim_matches(['[', ']']).split_terminator(',') {
            match word.trim() {
                "compact" => policy.compacts = true,
                "delete" => policy.deletes = true,
                _ => return Err("`delete`, `compact` or both".to_owned()),
            }
        }
        Ok(policy)
    }

    fn show(&self) -> String {
        let words = [self.compacts.then_some("compact"), self.deletes.then_some("delete")];
        words.into_iter().flatten().collect::<Vec<_>>().join(",")
    }
}

/// A number from 0 to 1, rounded down to nine decimal places.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ratio(u64);

impl Ratio {
    const PLACES: i32 = 9;
    const ONE: u64 = 1_000_000_000;
    /// 0.
    pub const ZERO: Self = Self(0);
    /// 0.5.
    pub const HALF: Self = Self(Self::ONE / 2);

    /// Returns this share of `whole`, rounded down.
    pub const fn of(self, whole: u64) -> u64 {
        (whole as u128 * self.0 as u128 / Self::ONE as u128) as u64
    }

    /// Reads a decimal number. Java writes a small one with an exponent, as in `1.0E-4`.
    fn read(text: &str) -> Option<Self> {
        let (number, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        let digits: u128 = format!("{whole}{fraction}").parse().ok()?;
        let shift = Self::PLACES + i32::from(exponent.parse::<i16>().ok()?) - i32::try_from(fraction.len()).ok()?;
        let scale = 10_u128.saturating_pow(shift.unsigned_abs());
        let scaled = if shift < 0 { digits / scale } else { digits.checked_mul(scale)? };
        u64::try_from(scaled).ok().filter(|scaled| *scaled <= Self::ONE).map(Self)
    }
}

impl OptionValue for Ratio {
    fn parse(text: &str) -> Result<Self, String> {
        Self::read(text.trim()).ok_or_else(|| "a number from 0 to 1, such as 0.5".to_owned())
    }

    fn show(&self) -> String {
        let fraction = format!("{:09}", self.0 % Self::ONE);
        format!("{}.{:0<1}", self.0 / Self::ONE, fraction.trim_end_matches('0'))
    }
}

#[test]
fn ratios_and_policies_are_read_as_kafka_writes_them() {
    let ratio = |text| Ratio::parse(text).map(|it| it.show()).unwrap_or_default();
    assert_eq!(["0", ".50", "1", "1.0E-4", "1e-99"].map(ratio), ["0.0", "0.5", "1.0", "0.0001", "0.0"]);
    assert_eq!(["", ".", "1.1", "-0.1", "1e99", "half"].map(ratio), [""; 6]);
    assert_eq!(CleanupPolicy::parse("delete, compact").unwrap().show(), "compact,delete");
    assert!(CleanupPolicy::parse("compacted").is_err());
}

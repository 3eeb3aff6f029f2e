//! Flags that turn a command into a CI gate.

use clap::{Args, Command, FromArgMatches, ValueEnum};
use faultline_report::report::limits::Limits;
use faultline_scenario::Scenario;
use faultline_types::time::Span;

use super::Failure;
use super::changes::length;

/// Limits on the impact of each run.
#[derive(Clone, Copy, Debug, Default, Args)]
#[command(next_help_heading = "CI gates (exit status 1 if a run misses one)")]
pub struct GateArgs {
    /// Fail the command if a run has this verdict or a worse one. Default: `fail`.
    #[arg(long, value_enum, value_name = "VERDICT")]
    pub fail_on: Option<FailOn>,
    /// Maximum write outage, such as `30s`: the time for which any one producer is unable to write to any one
    /// partition. It also limits the outage of every operation that guests measure.
    #[arg(long, value_name = "SPAN", value_parser = span)]
    pub max_outage: Option<Span>,
    /// Maximum number of acknowledged records that may be lost.
    #[arg(long, value_name = "N")]
    pub max_lost: Option<u64>,
    /// Minimum share of records that must be acknowledged within 1 s, such as `99%` or `99.95%`. With guests: the share
    /// of each of their operations that must succeed.
    #[arg(long, value_name = "PERCENT", value_parser = percentage)]
    pub min_availability: Option<u64>,
}

/// Values of `--fail-on`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum FailOn {
    /// DEGRADED and FAIL.
    Degraded,
    /// FAIL only.
    Fail,
}

impl GateArgs {
    /// Parses gates that were stored as words.
    pub(super) fn parse(words: &[String]) -> Result<Self, clap::Error> {
        let command = Self::augment_args(Command::new("sim").no_binary_name(true));
        Self::from_arg_matches(&command.try_get_matches_from(words)?)
    }

    /// Rejects a gate that no run of the scenario could meet.
    ///
    /// # Errors
    /// `--max-lost` was given for guests without Kafka.
    pub(super) fn check(&self, scenario: &Scenario) -> Result<(), Failure> {
        if self.max_lost.is_none() || scenario.guests.is_empty() || scenario.cluster.has_kafka() {
            return Ok(());
        }
        let what =
            "counts Kafka records, and this scenario has no Kafka cluster; check for lost data with an invariant";
        Err(Failure::Input(format!("--max-lost {what}")))
    }

    pub(super) fn limits(&self) -> Limits {
        Limits {
            fail_on_degraded: self.fail_on == Some(FailOn::Degraded),
            max_outage: self.max_outage,
            max_lost: self.max_lost,
            min_availability_ppm: self.min_availability,
        }
    }
}

pub(super) fn span(text: &str) -> Result<Span, String> {
    length(text).ok_or_else(|| "expected a number with a unit, such as 30s or 2m".to_owned())
}

/// Parses a percentage into parts per million. The percent sign is required: `0.99` could mean 99 % or 0.99 %.
fn percentage(text: &str) -> Result<u64, String> {
    let number = text.trim().strip_suffix('%').and_then(|number| number.trim().parse::<f64>().ok());
    let ppm = number.filter(|number| (0.0..=100.0).contains(number)).map(|number| (number * 10_000.0).round() as u64);
    ppm.ok_or_else(|| "expected a percentage from 0% to 100%, such as 99.9%".to_owned())
}

#[test]
fn a_percentage_needs_its_sign_and_its_range() {
    assert_eq!(["99%", "99.95 %", "100%"].map(percentage), [Ok(990_000), Ok(999_500), Ok(1_000_000)]);
    assert!(["0.99", "101%", "-1%", "NaN%", "%"].iter().all(|text| percentage(text).is_err()));
}

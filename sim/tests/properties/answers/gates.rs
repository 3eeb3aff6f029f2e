//! The exit status follows from the printed figures and limits, and an outage that has not ended meets no limit.

use std::fmt;

use models::random::Random;

use super::question::{Answer, Question, list, number};
use super::{Checked, Outcome};
use crate::properties::harness::ensure;

const SECOND: u64 = 1_000_000_000;

/// A gate. Durations are in seconds, and shares in percent.
#[derive(Clone, Copy)]
pub(crate) enum Gate {
    WriteOutage(u64),
    ReadOutage(u64),
    Availability(u64),
    Lost,
    Duplicates,
    SplitBrain,
    FailedSends,
    NotRecovered,
    Degraded,
}

impl Gate {
    /// Generates up to three gates.
    pub(super) fn generate(random: &mut Random) -> Vec<Self> {
        let seconds = [5, 10, 20, 35, 60, 600];
        let mut all = vec![
            Self::ReadOutage(*random.pick(&seconds)),
            Self::Availability(*random.pick(&[50, 90, 95, 99])),
            Self::Lost,
            Self::Duplicates,
            Self::SplitBrain,
            Self::FailedSends,
            Self::NotRecovered,
            Self::Degraded,
        ];
        random.shuffle(&mut all);
        all.truncate(random.within(1, 2) as usize);
        if random.chance(1, 2) {
            all.push(Self::WriteOutage(*random.pick(&seconds)));
        }
        all
    }

    /// Returns the field of the summary that it limits from above, with the limit.
    pub(super) fn limit(self) -> Option<(&'static str, u64)> {
        Some(match self {
            Self::WriteOutage(seconds) => ("write_outage_ns", seconds * SECOND),
            Self::ReadOutage(seconds) => ("read_outage_ns", seconds * SECOND),
            Self::Lost => ("lost_records", 0),
            Self::Duplicates => ("duplicates", 0),
            Self::SplitBrain => ("split_brain_ns", 0),
            Self::FailedSends => ("failed_sends", 0),
            Self::Availability(_) | Self::NotRecovered | Self::Degraded => return None,
        })
    }

    /// Returns a figure by which two runs can be compared. Lower is better.
    pub(crate) fn harm(self, answer: &Answer) -> u64 {
        let summary = answer.summary();
        let is_open = |side: &str| list(&summary["open_outages"]).iter().any(|open| open == side);
        match self {
            Self::WriteOutage(_) | Self::Availability(_) | Self::FailedSends if is_open("writes") => u64::MAX,
            Self::ReadOutage(_) if is_open("reads") || summary["reads_measured"] == false => u64::MAX,
            Self::Availability(_) => 1_000_000 - answer.figure("availability_ppm"),
            Self::NotRecovered => list(&summary["marks"]).iter().any(|mark| mark == "no-recovery").into(),
            Self::Degraded => list(&summary["effects"]).iter().any(|effect| effect["status"] == "degraded").into(),
            _ => answer.figure(self.limit().expect("the other gates limit a field").0),
        }
    }

    pub(crate) fn is_missed(self, answer: &Answer) -> bool {
        let limit = match self {
            Self::Availability(percent) => (100 - percent) * 10_000,
            _ => self.limit().map_or(0, |(_, limit)| limit),
        };
        self.harm(answer) > limit
    }
}

impl fmt::Display for Gate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::WriteOutage(seconds) => write!(f, "--max-outage={seconds}s"),
            Self::ReadOutage(seconds) => write!(f, "--max-read-outage={seconds}s"),
            Self::Availability(percent) => write!(f, "--min-availability={percent}%"),
            Self::Lost => f.write_str("--max-lost=0"),
            Self::Duplicates => f.write_str("--max-duplicates=0"),
            Self::SplitBrain => f.write_str("--deny=split-brain"),
            Self::FailedSends => f.write_str("--deny=failed-sends"),
            Self::NotRecovered => f.write_str("--deny=not-recovered"),
            Self::Degraded => f.write_str("--deny=degraded"),
        }
    }
}

pub(super) fn check(question: &Question, answer: &Answer) -> Checked {
    let is_violated = answer.has_effect("invariant");
    let is_harmed =
        ["lost-records", "skipped-records", "lost-offsets", "lost-metadata", "not-recovered", "unsafe-stop"]
            .into_iter()
            .any(|id| answer.has_effect(id));
    let must_fail = is_violated || is_harmed || question.gates.iter().any(|gate| gate.is_missed(answer));
    ensure!(answer.is_red() == must_fail, "the figures do not give exit status {}: {}", answer.exit, answer.headline());
    ensure!(!must_fail || answer.exit == 1, "the process exited with 0: {}", answer.headline());

    let is_permanent = question.faults.iter().any(|fault| fault.text.contains("forever"));
    if !is_violated && (is_permanent || answer.summary()["recovered"] == false) {
        check_open_outages(question, answer)?;
    }
    Ok(Outcome::Holds)
}

/// Finds the outages that have not ended without asking the program: they grow with the length of the run.
fn check_open_outages(question: &Question, answer: &Answer) -> Result<(), String> {
    const EXTRA_SECONDS: u64 = 60;
    let seconds = number(&answer.line("end")["at"]) / SECOND + EXTRA_SECONDS;
    let mut longer = question.clone();
    longer.options.push(format!("--duration={seconds}s"));
    let longer = longer.measure()?;

    for gate in [Gate::WriteOutage(3_600), Gate::ReadOutage(3_600)] {
        let (field, _) = gate.limit().expect("it limits a field");
        let growth = longer.figure(field).saturating_sub(answer.figure(field));
        let added = number(&longer.line("end")["at"]).saturating_sub((seconds - EXTRA_SECONDS) * SECOND);
        if added >= EXTRA_SECONDS * SECOND && growth * 10 >= added * 9 {
            let mut generous = question.clone();
            generous.gates = vec![gate];
            ensure!(generous.measure()?.has_effect("limit"), "an endless outage meets {gate}");
        }
    }
    Ok(())
}

//! The record of a run.

use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::time::Instant;
use serde::{Deserialize, Serialize};

/// The inputs needed to reproduce a run, and its expected result.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Record {
    /// Version and commit of the build that ran it, for display.
    pub build: String,
    /// The scenario.
    pub scenario: Scenario,
    /// The seeds of all RNG streams.
    pub seeds: Seeds,
    /// The fault schedule, from the scenario file or generated from the seed.
    pub schedule: Schedule,
    /// The run's fingerprint at each simulated second, in time order.
    pub checkpoints: Vec<Checkpoint>,
    /// The run's outcome.
    pub outcome: Outcome,
}

/// The fingerprint of a run up to a moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checkpoint {
    /// The checkpoint covers all events up to and including this time.
    pub at: Instant,
    /// Number of events up to that time.
    pub events: u64,
    /// The rolling fingerprint over them.
    pub fingerprint: u64,
}

/// The outcome of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// End time.
    pub ended: Instant,
    /// Total number of events.
    pub events: u64,
    /// The fingerprint over all of them.
    pub fingerprint: u64,
    /// The first violated invariant, or else the first failed expectation, or else the first missed CI gate.
    pub violation: Option<RecordedViolation>,
}

/// The first violation of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordedViolation {
    /// The invariant's id, the expectation's key in the scenario file, or a CI gate such as `--max-lost 0`.
    pub law: String,
    /// Time of the violation.
    pub at: Instant,
    /// Description of the violation.
    pub what: String,
}

impl RecordedViolation {
    /// Returns the description with its numbers masked and without the state of the replicas, so that the same failure
    /// on `broker3` and `broker1` compares equal.
    pub fn signature(&self) -> String {
        // The state lists every broker, so its shape differs with the size of the cluster.
        const STATE: &str = " committed up to offset ";
        let state = [':', ';'].iter().filter_map(|mark| self.what.find(&format!("{mark}{STATE}"))).min();
        let mut out = String::new();
        let mut characters = self.what[..state.unwrap_or(self.what.len())].chars().peekable();
        while let Some(character) = characters.next() {
            if !character.is_ascii_digit() {
                out.push(character);
                continue;
            }
            out.push('#');
            // Treat a decimal fraction or a hexadecimal number as one number.
            while characters.next_if(|next| next.is_ascii_hexdigit() || *next == '.').is_some() {}
        }
        // Collapse lists and names such as `topic-0-3` to one number.
        for separator in [", ", "-", ","] {
            let pair = format!("#{separator}#");
            while out.contains(&pair) {
                out = out.replace(&pair, "#");
            }
        }
        out.replace(" (and # more)", "")
    }
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::RecordedViolation as BrokenLaw;

#[test]
fn a_signature_leaves_out_what_differs_from_seed_to_seed() {
    let table = [
        ("broker3 lost offset 17 of topic-0-4", "broker# lost offset # of topic-#"),
        ("broker1 lost offset 9999 of topic-12-0", "broker# lost offset # of topic-#"),
        ("ISR [1, 2, 3] at 12.5 s", "ISR [#] at # s"),
        ("zxid 0x10000002f", "zxid #x#"),
        ("t-0 (and 2 more) lags: committed up to offset 5, broker 1 down leo 3", "t-# lags"),
        ("nothing acknowledged", "nothing acknowledged"),
    ];
    for (what, expected) in table {
        let violation = RecordedViolation { law: "A".to_owned(), at: Instant::ZERO, what: what.to_owned() };
        assert_eq!(violation.signature(), expected);
    }
}

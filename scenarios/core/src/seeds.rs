//! The seeds of a run: one for the warm-up and one for the rest.

use std::fmt;

use serde::{Deserialize, Serialize};

/// The seeds of a run's RNG streams. Runs that differ only in `faults` have identical warm-ups, so the warm-up can be
/// run once and forked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Seeds {
    /// Seeds all streams at the start.
    pub start_up: u64,
    /// Generates the schedule, and reseeds all streams at the end of the warm-up unless it equals `start_up`.
    pub faults: u64,
}

impl From<u64> for Seeds {
    /// Uses one seed for the whole run.
    fn from(seed: u64) -> Self {
        Self { start_up: seed, faults: seed }
    }
}

impl Seeds {
    /// Returns the seed that the streams are reseeded with after the warm-up, if any.
    pub fn rekeyed(self) -> Option<u64> {
        (self.faults != self.start_up).then_some(self.faults)
    }

    /// Returns the `sim run` flags for these seeds.
    pub fn flags(self) -> String {
        match self.rekeyed() {
            None => format!("--seed {}", self.faults),
            Some(faults) => format!("--seed {faults} --start-up-seed {}", self.start_up),
        }
    }
}

impl fmt::Display for Seeds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.faults)?;
        if self.rekeyed().is_some() {
            write!(f, ", after the warm-up of seed {}", self.start_up)?;
        }
        Ok(())
    }
}

//! The command that runs one seed of a campaign again.

use faultline_campaigns::fuzz::spec::{Spec, Strategy};

use super::super::repeat::{self, Again};
use super::args::FuzzArgs;

/// What has to be typed again.
#[derive(Debug)]
pub(crate) enum Repeat {
    /// `sim fuzz`.
    Campaign {
        again: Again,
        /// Of a guided search: a case follows from those before it, so that they have to be run as well.
        from: Option<u64>,
    },
    /// `sim run`.
    Run(Again),
}

impl Repeat {
    /// Of this campaign. Which seeds were run is no part of a case, nor is what was written of it.
    pub(super) fn new(spec: &Spec) -> Self {
        let all_but = ["seeds", "time", "jobs", "shard", "out", "junit", "json", "annotate", "show"];
        let words = [vec!["fuzz".to_owned()], repeat::options::<FuzzArgs>(&all_but)].concat();
        Self::Campaign { again: Again::new(words), from: (spec.strategy == Strategy::Guided).then_some(spec.from) }
    }

    /// The command for a case.
    pub(super) fn command(&self, seed: u64) -> String {
        match self {
            Self::Campaign { again, from } => {
                again.with(&format!("--seeds {}..{}", from.unwrap_or(seed), seed.saturating_add(1)))
            }
            Self::Run(again) => again.with(&format!("--seed {seed}")),
        }
    }
}

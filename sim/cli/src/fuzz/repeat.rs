//! Builds the command that repeats one seed of a campaign.

use faultline_campaigns::fuzz::spec::{Spec, Strategy};

use super::super::repeat::{self, RepeatCommand};
use super::args::FuzzArgs;

/// Template of the command that repeats a seed.
#[derive(Debug)]
pub(crate) enum Repeat {
    /// `sim fuzz`.
    Campaign {
        again: RepeatCommand,
        /// First seed of a guided search. Each case depends on the earlier cases, so repeating one means running them
        /// too.
        from: Option<u64>,
    },
    /// `sim run`.
    Run(RepeatCommand),
}

impl Repeat {
    /// Creates the template for a campaign, without the flags that select seeds or outputs.
    pub(super) fn new(spec: &Spec) -> Self {
        let all_but = ["seeds", "time", "jobs", "shard", "out", "junit", "json", "annotate", "show"];
        let words = [vec!["fuzz".to_owned()], repeat::options::<FuzzArgs>(&all_but)].concat();
        Self::Campaign {
            again: RepeatCommand::new(words),
            from: (spec.strategy == Strategy::Guided).then_some(spec.from),
        }
    }

    /// Returns the command that repeats `seed`.
    pub(super) fn command(&self, seed: u64) -> String {
        match self {
            Self::Campaign { again, from } => {
                again.with(&format!("--seeds {}..{}", from.unwrap_or(seed), seed.saturating_add(1)))
            }
            Self::Run(again) => again.with(&format!("--seed {seed}")),
        }
    }
}

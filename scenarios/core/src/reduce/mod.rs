//! Operations that shrinking uses to simplify a scenario while keeping it valid.
//!
//! `removal` removes hosts, processes and sites and renumbers the rest. `named` lists the processes that a fault
//! names, `simpler` its simpler forms, `steps` those of an operator's steps, and `settings` the non-default
//! settings, with those of transactions in `applications`. `topics` removes topics and partitions, and `restore`
//! brings the servers back.
//! [`Scenario::round_trips`] checks that the result can be written as a file.

mod applications;
mod named;
mod removal;
mod restore;
mod settings;
mod simpler;
mod steps;
mod topics;

pub use applications::{Application, Part};
pub use removal::Removal;
pub use restore::with_servers_of;
pub use settings::Setting;
pub use simpler::{round_spans, round_values};

pub(crate) use removal::Renumbering;
pub(crate) use simpler::only_process;

use faultline_types::id::ClusterId;
use faultline_types::time::Span;

use crate::fault::Fault;
use crate::netem::{Correlated, Distribution};
use crate::scenario::Scenario;

impl Scenario {
    /// Returns whether the scenario survives a round trip through a scenario file.
    pub fn round_trips(&self) -> bool {
        Self::parse("a reduced scenario", &self.to_yaml())
            .is_ok_and(|read| read == self.seen_from(ClusterId::default()))
    }

    /// Former name of [`Self::round_trips`].
    #[doc(hidden)]
    pub fn is_sound(&self) -> bool {
        self.round_trips()
    }
}

impl Fault {
    /// Normalises the fault as writing it to a scenario file would: drops a distribution that has no jitter, and
    /// reordering that has no delay. The effect on packets is unchanged.
    #[must_use]
    pub fn as_written(mut self) -> Self {
        if let Self::Impair { netem, .. } = &mut self {
            if netem.jitter == Span::ZERO {
                netem.distribution = Distribution::Uniform;
            }
            if netem.delay == Span::ZERO {
                netem.reorder = Correlated::default();
            }
        }
        self
    }
}

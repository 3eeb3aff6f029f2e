//! The laws that observations of a deployment must obey. A [`Judge`] holds them all and is fed with [`Observed`](faultline_types::observation::Observed) alone, so
//! that it judges a simulated run and real hosts alike.
//!
//! | letter | folder | what its laws are about |
//! |---|---|---|
//! | J | `clients` | what producers and consumers are told |
//! | R, I | `replicas` | logs, high watermarks, ISRs; idempotent producers |
//! | C | `metadata` | the controller, and the states that it stores |
//! | Z | `zookeeper` | what an ensemble promises |
//! | K | `quorum` | what the quorum of KRaft mode promises |
//! | G | `groups` | consumer groups |
//! | M | `mirrors` | what a mirror makes of a source's records in another cluster |
//! | L | `recovery` | what has to be well again once the faults are over |
//!
//! Those of M are judged by a [`MirrorJudge`] for each flow between clusters, all others by the judge of a cluster.
//!
//! The table of them is in `ledger`, that of laws which are not judged in `not_judged`; each has a file, or shares one with
//! others on the same thing. Sources stand in the files, as `SOURCE`. What several laws look at is kept once, in `views`.
//!
//! The error table (section 0.3 of the catalogue) is applied by producers: they report a definite failure as `SendFail` and
//! anything else as `SendUnknown`; neither obliges anybody.

mod clients;
mod facts;
mod figures;
mod forgetting;
mod groups;
mod judge;
mod ledger;
mod metadata;
mod mirrors;
mod not_judged;
mod quorum;
mod recovery;
mod replicas;
mod service;
mod sight;
#[cfg(test)]
mod tests;
mod views;
mod words;
mod zookeeper;

pub use facts::{Facts, GroupFacts, PartitionFacts, ProcessFacts, ProcessKind};
pub use figures::Coverage;
pub use judge::Judge;
pub use ledger::{Law, LawReport, Outcome, Permit, Unmet, Violation};
pub use mirrors::{Heartbeats, Lag, MirrorFacts, MirrorFigures, MirrorJudge};
pub use not_judged::NOT_JUDGED;
pub use recovery::survivors::Damage;
pub use service::ServiceLevels;
pub use sight::Sight;
pub use views::controller_count::{ControllerCount, ControllerTime};
pub use views::store::StoreSummary;

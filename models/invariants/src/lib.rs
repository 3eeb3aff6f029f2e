//! The invariants that a deployment must satisfy. A [`Judge`] checks them using only
//! [`Observed`](faultline_types::observation::Observed) events, so it works for both simulated runs and real hosts.
//!
//! | prefix | module | subject |
//! |---|---|---|
//! | J | `clients` | what producers and consumers observe |
//! | R, I | `replicas` | logs, high watermarks, ISRs; idempotent producers |
//! | C | `metadata` | the controller and the stored metadata |
//! | Z | `zookeeper` | ZooKeeper's guarantees |
//! | K | `quorum` | the KRaft metadata quorum |
//! | G | `groups` | consumer groups |
//! | M | `mirrors` | MirrorMaker 2 |
//! | L | `recovery` | liveness after the faults end |
//!
//! A [`MirrorJudge`] per flow checks the M invariants; each cluster's checker covers the rest.
//!
//! `ledger` lists the invariants, and `not_judged` the unchecked ones. Each has its own file, or shares one with
//! related invariants, and cites its origin in `SOURCE`. State that several invariants need is kept in `views`.
//!
//! Producers apply the error table (section 0.3 of the catalogue): they report a definite failure as `SendFail` and
//! an indeterminate one as `SendUnknown`. In neither case must the record be in the log.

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

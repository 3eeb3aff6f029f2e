//! The invariants that a deployment must satisfy. An [`InvariantChecker`] checks them using only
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
//! | O | `operations` | reassignments, deleted topics, dynamic configuration, upgrades |
//! | L | `recovery` | liveness after the faults end |
//!
//! A [`MirrorChecker`] per flow checks the M invariants; each cluster's checker covers the rest.
//!
//! `check_log` lists the invariants, and `not_checked` the unchecked ones. Each invariant has its own file, or shares
//! one with related invariants. The file cites the invariant's origin in `SOURCE`. State that several invariants need
//! is kept in `views`.
//!
//! Producers apply the error table: they report a definite failure as `SendFail` and
//! an indeterminate one as `SendUnknown`. Neither requires the record to be in the log.

mod check_log;
mod checker;
mod clients;
mod config;
mod coverage;
mod family;
mod format;
mod groups;
mod metadata;
mod metadata_loss;
mod migration;
mod mirrors;
mod not_checked;
mod operations;
mod quorum;
mod recovery;
mod replicas;
mod service;
// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::{
    CheckerConfig as Facts, GroupInfo as GroupFacts, Invariant as Law, InvariantChecker as Judge,
    InvariantReport as LawReport, MirrorChecker as MirrorJudge, MirrorInfo as MirrorFacts, NOT_CHECKED as NOT_JUDGED,
    PartitionInfo as PartitionFacts, ProcessInfo as ProcessFacts, Visibility as Sight,
};

#[cfg(test)]
mod tests;
mod transactions;
mod views;
mod visibility;
mod zookeeper;

pub use check_log::{Invariant, InvariantReport, Outcome, Permit, Unmet, Violation};
pub use checker::InvariantChecker;
pub use checker::liveness::{limit_sends, may_give_up_by, unmet_subjects, unwaived};
pub use checker::outside::{Source, observe_from_outside, on_unreadable};
pub use checker::permanent::{disabled_servers, impair, restrict_bootstrap, under_replicated_without};
pub use checker::quorum::infer_voters;
pub use checker::{exclude_mirrored, set_preset, tolerate_forgotten_expansions};
pub use config::{CheckerConfig, GroupInfo, OperationsInfo, PartitionInfo, ProcessInfo, ProcessKind, TransactionsInfo};
pub use coverage::Coverage;
pub use family::Family;
pub use format::moment;
pub use mirrors::{
    Heartbeats, Lag, MirrorChecker, MirrorFigures, MirrorInfo, observe_only_logs, tolerate_errors, waive_catch_up,
};
pub use not_checked::NOT_CHECKED;
pub use recovery::conditions::{Subject, UnmetSubject};
pub use recovery::survivors::{Assessment, Damage, Impairment, Survivors};
pub use service::ServiceLevels;
pub use views::controller_count::{ControllerCount, ControllerTime};
pub use views::store::StoreSummary;
pub use visibility::Visibility;

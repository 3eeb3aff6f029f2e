//! The audit of a user's clusters, from the imported input to its reports. The command line and the web site share it.
//!
//! [`Report::analyse`] needs no run. [`Report::simulate`] adds the standard failures, and [`Report::recommend`] the
//! changes that meet the goal. [`text`], [`json`] and [`page`] render the result.

mod assumed;
mod capacity;
pub mod catalog;
mod confirm;
mod diagnostics;
mod emergency;
mod facts;
mod instructions;
pub mod json;
mod lead;
pub mod maintenance;
pub mod migration;
mod mirror_lag;
mod mirrors;
mod one_site;
pub mod page;
pub mod policy;
mod report;
mod runs;
mod sections;
pub mod settle;
mod stages;
mod subjects;
mod summary;
pub mod text;
mod unread;

use faultline_audit_core::{Goal, Interrupted};
use faultline_report::plan::WorkloadChanges;
use faultline_scenario::Scenario;
use faultline_scenario::census::Census;
use faultline_types::time::Span;

pub use self::capacity::Traffic;
pub use self::confirm::Release;
pub use self::diagnostics::{Diagnostic, cause_place};
pub use self::instructions::Files;
pub use self::report::{Report, Rows};
pub use self::runs::{CellRun, Runs};

/// The clusters to audit.
#[derive(Clone, Debug)]
pub struct Input {
    /// The input as the user named it.
    pub title: String,
    /// All clusters with their mirrors.
    pub scenario: Scenario,
    /// The census of each cluster, in the order of their ids.
    pub censuses: Vec<Census>,
    /// Warnings and assumptions about the input, one line each.
    pub remarks: Vec<String>,
}

/// The goal and the extent of an audit.
#[derive(Clone, Debug)]
pub struct Request {
    /// The goal.
    pub goal: Goal,
    /// The first seed of each failure, and the one after the last. The range is not empty.
    pub seeds: (u64, u64),
    /// Whether only the failures that the goal covers are simulated.
    pub is_goal_only: bool,
    /// Whether the goal covers the loss of any host, with all its servers.
    pub covers_hosts: bool,
    /// Whether the report on a cluster in a single site starts with the loss of a host. That suits a user who has not
    /// asked about the loss of a site.
    pub leads_with_hosts: bool,
    /// The longest read outage that the user accepts.
    pub max_read_outage: Option<Span>,
    /// Changes to the workload.
    pub changes: WorkloadChanges,
    /// The real load, if replication must keep up with it.
    pub traffic: Option<Traffic>,
}

/// Executes independent runs.
pub trait Pool {
    /// Calls `task` with each number in `0..count`, possibly in parallel, and returns the results in order.
    ///
    /// # Errors
    /// The user interrupted the work.
    fn map<T: Send>(&self, count: u64, task: &(dyn Fn(u64) -> T + Sync)) -> Result<Vec<T>, Interrupted>;
}

/// The reason why a simulation did not complete.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The input is invalid.
    #[error("{0}")]
    Input(String),
    /// The pool was interrupted.
    #[error("the audit was interrupted")]
    Interrupted,
}

impl From<Interrupted> for Error {
    fn from(_: Interrupted) -> Self {
        Self::Interrupted
    }
}

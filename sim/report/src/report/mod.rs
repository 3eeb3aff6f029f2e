//! The parts of a run's report. [`outcome`] collects the [result](crate::result) with the timeline. [`summary`],
//! [`verdict`], [`text`], [`numbers`] and [`invariants`] render it as text, and [`json`] as JSON Lines.

pub mod answer;
pub mod applications;
pub mod board;
pub mod causes;
pub mod command;
pub(crate) mod compaction;
pub(crate) mod effects;
pub mod failover;
pub mod failure;
pub mod findings;
pub mod gates;
#[doc(hidden)]
pub mod glance;
mod guest_board;
pub mod guest_metrics;
pub mod guests;
pub(crate) mod incidents;
pub mod invariants;
pub mod json;
pub mod limits;
pub mod marks;
pub mod mirrors;
pub mod numbers;
pub mod outcome;
pub mod parts;
pub mod plain;
mod readers;
mod rejections;
pub(crate) mod replica_set;
pub mod scorecard;
pub mod split_brain;
pub mod stated;
pub mod steps;
pub mod summary;
pub mod text;
pub mod transactions;
pub mod verdict;
pub mod violations;
mod waived;

pub use faultline_analysis::timeline::{builder as timeline, metrics as figures, names, sessions};

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::invariants as laws;

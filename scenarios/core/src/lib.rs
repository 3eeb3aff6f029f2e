//! What is there, and what happens to it: topology, cluster, workload, faults, expectations. Nothing here runs.
//!
//! Read [`scenario`] first: a [`Scenario`] is the argument of a run, beside the seed. [`deployment`] turns it into numbered
//! processes, so that engine, laws and report agree on ids and names; [`schedule`] expands explicit faults and the
//! [`chaos`] profile into what happens when. Scenarios come from YAML ([`Scenario::parse`]), from the embedded [`library`],
//! or from an operator's own files ([`import`]).
//!
//! Absent by design: anything that runs, and floating point.

pub mod advice;
pub mod build;
pub mod chaos;
pub mod choice;
pub mod cluster;
pub mod deployment;
pub mod encoding;
mod ensemble;
pub mod expect;
pub mod fault;
mod join;
pub mod library;
pub mod librdkafka;
pub mod limits;
pub mod mirror;
pub mod monitoring;
pub mod nearest;
pub mod netem;
pub mod node_options;
pub mod not_simulated;
pub mod reduce;
pub mod scenario;
pub mod schedule;
pub mod schema;
mod seeds;
pub mod settings;
pub mod swarm;
pub mod topology;
mod transplant;
pub mod units;
pub mod wan;
pub mod wan_cut;
pub mod workload;
pub mod yaml;

pub use not_simulated::NotSimulated;
pub use scenario::Scenario;
pub use seeds::Seeds;
pub use yaml::ScenarioError;

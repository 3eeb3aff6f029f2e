//! Compiles a fault schedule into shell commands for real hosts.
//!
//! An [`inventory`] maps the hosts of a scenario to real ones, [`plan`] compiles a schedule to steps for each host, and
//! [`script`] renders the steps as shell. This crate never connects to a host: `faultline-bridge` runs the scripts, and
//! the shell export wraps them in a script of its own.

pub mod inventory;
pub mod plan;
pub mod pods;
pub mod script;

//! The bridge: the schedule of a scenario on real hosts.
//!
//! An [`inventory`] says which real host each host of the scenario is, and how to get there. [`plan`] compiles a schedule to steps
//! for each host, [`script`] writes them as shell that people can review, and [`run`] carries them out. What is seen there is
//! [`observe`]d, and judged by the laws that simulated runs obey.
//!
//! Only [`run`] does anything to a host. Whatever it does the host itself takes back, should everybody else be dead.

pub mod inventory;
pub mod observe;
pub mod plan;
pub mod run;
pub mod script;

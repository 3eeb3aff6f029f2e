//! End-to-end tests of the `sim` program. They share one executable, because each further one has to be linked.

mod bridge;
mod charts;
mod cli;
mod common;
mod compat;
mod experiment_targets;
mod exports;
mod failures;
mod fuzz;
mod imports;
mod incidents;
mod manual;
mod properties;
mod readme;
mod savings;
mod scenario_flags;
mod shards;
mod time_travel;

//! Properties of the verdict, checked on generated clusters through the command line.
//!
//! Each property checks a few seeds. `PROPERTY_SEEDS=1000..3000` selects others.

#![expect(clippy::print_stdout, reason = "each property reports how many cases exercised it")]

mod answers;
mod audit;
mod cluster;
mod fixes;
mod harness;
mod healthy;
mod listed_coordinators;
mod maintenance;
mod necessary;
mod no_hiding;
mod one_answer;
mod one_story;
mod overlaps;
mod permanent;
mod rolls;
#[cfg(unix)]
mod start_scripts;
mod terraform_plans;
mod true_cause;
mod unread_timers;

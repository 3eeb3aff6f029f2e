//! `sim bridge`: a schedule on real hosts. Each command has its file.

mod compare;
mod inventory;
mod judge;
mod kubernetes;
mod plan;
mod planning;
mod run;

use clap::Subcommand;

use super::{Exit, Failure};
use compare::CompareArgs;
use inventory::InventoryArgs;
use judge::JudgeArgs;
use plan::PlanCommand;
use run::{CleanCommand, RunCommand};

/// What to do with real hosts.
#[derive(Debug, Subcommand)]
pub enum BridgeCommand {
    /// Print an inventory to start from: the real hosts of a scenario, and how to get there.
    Inventory(InventoryArgs),
    /// Judge what was seen of real hosts, by the laws that simulated runs obey, and tell it as `sim run` does.
    ///
    /// Exit status: 0 passed, 1 an invariant or expectation was violated or the history is incomplete, 2 bad input.
    Judge(JudgeArgs),
    /// Put runs on real hosts beside simulated runs of the same scenario, finding by finding.
    ///
    /// Exit status: 0 all findings agree, 1 some do not, 2 bad input.
    Compare(CompareArgs),
    /// Print what a schedule comes to on real hosts: one shell script for each, to be reviewed and run by hand; for pods of Kubernetes a
    /// workflow of Chaos Mesh. Changes nothing.
    Plan(PlanCommand),
    /// Carry a schedule out on real hosts, and take everything back. Ctrl-C and SIGTERM do so early.
    ///
    /// Exit status: 0 all was done and nothing is left, 1 an observed run broke a law, 2 something was missing or went wrong, 130
    /// interrupted, 143 ended by SIGTERM.
    Run(RunCommand),
    /// Take back whatever a run has left on the hosts. It does no harm where nothing is.
    Clean(CleanCommand),
}

/// Carries a command out.
///
/// # Errors
/// The input is bad, or the output cannot be written.
pub(super) fn bridge(command: &BridgeCommand) -> Result<Exit, Failure> {
    match command {
        BridgeCommand::Inventory(args) => inventory::inventory(args),
        BridgeCommand::Judge(args) => judge::judge(args),
        BridgeCommand::Compare(args) => compare::compare(args),
        BridgeCommand::Plan(args) => plan::plan(args),
        BridgeCommand::Run(args) => run::run(args),
        BridgeCommand::Clean(args) => run::clean(args),
    }
}

//! The subcommands, and the flags of `sim run`. The flags of other commands are defined in their own modules.

use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum};
use faultline_scenario::{Scenario, Seeds};

use super::changes::Changes;
use super::cluster::ClusterArgs;
use super::cut::CutArgs;
use super::gate::GateArgs;
use super::set::SetArgs;
use crate::commands::audit::AuditArgs;
use crate::commands::bridge::BridgeCommand;
use crate::commands::compare::CompareArgs;
use crate::commands::defects::{self, DefectsCommand};
use crate::commands::diff::DiffArgs;
use crate::commands::dr::DrArgs;
use crate::commands::explain::ExplainArgs;
use crate::commands::export::ExportArgs;
use crate::commands::fidelity::FidelityArgs;
use crate::commands::findings::InvariantsArgs;
use crate::commands::fuzz::args::FuzzArgs;
use crate::commands::import::ImportArgs;
use crate::commands::kubernetes::pod::PodArgs;
use crate::commands::merge::MergeArgs;
use crate::commands::odds::OddsArgs;
use crate::commands::outcomes::OutcomesArgs;
use crate::commands::replay::ReplayArgs;
use crate::commands::report::ReportArgs;
use crate::commands::run::print::OutputFlags;
use crate::commands::scenarios::ScenariosCommand;
use crate::commands::serve::args::ServeArgs;
use crate::commands::shell::{CompletionsArgs, ManArgs};
use crate::commands::shrink::ShrinkArgs;
use crate::commands::survey::SurveyArgs;

/// Faultline: a deterministic network-partition simulator for Kafka.
///
/// Without a command, `sim --seed N` means `sim run stretch-cluster --seed N`, and takes the same options except those
/// that import files. The same scenario and seed always give the same run.
///
/// Exit status: 0 PASS or DEGRADED, 1 FAIL or a missed CI gate, 2 CANNOT JUDGE or bad input, 3 internal error or a replay
/// that diverges from this build's recording, 130 interrupted, 143 terminated by SIGTERM.
#[derive(Debug, Parser)]
#[command(name = "sim", version = faultline_report::VERSION, args_conflicts_with_subcommands = true, max_term_width = 120)]
pub struct Cli {
    /// The subcommand.
    #[command(subcommand)]
    pub command: Option<Command>,
    /// Run flags for `stretch-cluster`, used without a subcommand.
    #[command(flatten)]
    pub run: RunFlags,
    /// Without a subcommand: settings to override.
    #[command(flatten)]
    pub set: SetArgs,
}

/// The subcommands.
// Each needs a group in `help.rs`, and a first paragraph that fits on its line of `sim --help`.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Find which failures a cluster or an application survives.
    ///
    /// Simulates standard failures, and recommends changes that meet your goal in simulation.
    ///
    /// With `-- COMMAND`, runs your application through those failures in real time, and kills, pauses and restarts it.
    ///
    /// Exit status: 0 GOAL MET or PASS, 1 GOAL MISSED or FAIL, 2 CANNOT JUDGE or bad input.
    Audit(AuditArgs),
    /// Run a scenario once: what happened, what it cost, and why.
    Run(RunArgs),
    /// Put your own Kafka clients through a simulated cluster's faults.
    ///
    /// Serves the cluster on local ports, and reports what each client lost.
    ///
    /// Exit status: 0 PASS or DEGRADED, 1 FAIL, a missed CI gate or a failed command, 2 CANNOT JUDGE or bad input,
    /// 3 internal error, 130 or 143 if a signal interrupted the command.
    Serve(ServeArgs),
    /// Repeat a recorded run, or inspect its state at any point in time.
    ///
    /// Checks that the run matches the recording.
    Replay(ReplayArgs),
    /// Write a run as an HTML file with topology, swimlanes and charts.
    ///
    /// Exit status: 0 PASS or DEGRADED, 1 FAIL (the file is still written; see `--exit-zero`), 2 CANNOT JUDGE or bad
    /// input, 3 internal error.
    Report(ReportArgs),
    /// Explain why a run failed or was degraded.
    ///
    /// Prints the cause, the path of one affected record, and the faults that the failure needs.
    Explain(ExplainArgs),
    /// Find the first event at which two runs differ.
    ///
    /// Also shows the inputs in which they differ, and the result of each.
    Diff(DiffArgs),
    /// Find when a failure became likely.
    ///
    /// Forks a failing run at several points and plots the failure probability.
    Odds(OddsArgs),
    /// Minimise a failing run.
    ///
    /// Removes faults, hosts and clients, and shortens times, while the run violates the same invariant.
    ///
    /// Writes a replay file and a scenario file.
    ///
    /// Exit status: 0 shrunk, 1 the run does not fail, 2 bad input, 3 internal error.
    Shrink(ShrinkArgs),
    /// Search for failures with random fault schedules.
    ///
    /// Groups the failures, and reports the smallest seed of each.
    Fuzz(FuzzArgs),
    /// Run one scenario with many seeds, and report the worst.
    ///
    /// Prints the range of outage, loss and recovery.
    Survey(SurveyArgs),
    /// Combine the shards of a `fuzz` or `survey` campaign.
    ///
    /// Writes one output directory, with the report of a single run.
    Merge(MergeArgs),
    /// Tabulate the impact of each network partition or site failure.
    ///
    /// Prints write outage, lost records and recovery, by the duration of the failure.
    Outcomes(OutcomesArgs),
    /// Compare two scenarios, or the values of a setting (`--vary`).
    ///
    /// Runs them on the same seeds, and compares outage, losses and causes.
    Compare(CompareArgs),
    /// Compare disaster recovery strategies: RTO, RPO, failback and cost.
    Dr(DrArgs),
    /// Validate the models against measured runs of real clusters.
    Fidelity(FidelityArgs),
    /// Create a scenario from configuration files or a chaos experiment.
    ///
    /// Reads `server.properties`, `zoo.cfg`, docker-compose and Strimzi files, among others.
    Import(ImportArgs),
    /// Export a fault schedule and its rollback for a chaos tool.
    ///
    /// Supports Chaos Mesh, Chaos Toolkit, ChaosBlade, Toxiproxy, Pumba and shell scripts.
    ///
    /// Exit status: 0 all faults exported, 1 the target tool cannot express some of them, 2 bad input.
    Export(ExportArgs),
    /// Describe a finding, invariant or known bug by its id, or list all.
    #[command(name = "findings", aliases = ["invariants", "laws"])]
    Laws(InvariantsArgs),
    /// Run a scenario's fault schedule on real hosts.
    #[command(subcommand)]
    Bridge(BridgeCommand),
    /// List and show the built-in scenarios, or check your own.
    #[command(subcommand)]
    Scenarios(ScenariosCommand),
    /// List, verify and search for known Kafka and ZooKeeper bugs.
    #[command(subcommand)]
    Defects(DefectsCommand),
    /// Print a shell completion script.
    Completions(CompletionsArgs),
    /// Write a man page for each command.
    Man(ManArgs),
    /// Run one shard in a pod. `--kubernetes` starts this command.
    #[command(hide = true)]
    KubernetesPod(PodArgs),
}

/// Arguments of `sim run`.
#[derive(Debug, Args)]
#[command(args = super::live::LiveArgs::flags())]
pub struct RunArgs {
    /// A built-in scenario, a scenario file (`*.yaml`, `-` for standard input), or another tool's experiment in a
    /// format that `sim import` accepts.
    ///
    /// If you also pass your own cluster's files, the scenario's faults are applied to that cluster.
    pub scenario: Option<String>,
    /// Configuration files of the user's own cluster.
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// Run flags.
    #[command(flatten)]
    pub flags: RunFlags,
}

/// Flags of a run.
#[derive(Debug, Args)]
#[command(arg = crate::options::kafka_jars::flag(), args = crate::output::kafka_log::flags())]
pub struct RunFlags {
    /// Seed for the fault schedule and all other randomness. Default: 0, or the first seed that reproduces the
    /// scenario's known bug.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Separate seed for the warm-up. Runs with the same warm-up seed start identically, regardless of `--seed`.
    #[arg(long, value_name = "SEED")]
    pub start_up_seed: Option<u64>,
    /// Output format.
    #[command(flatten)]
    pub output: OutputFlags,
    /// Run twice, compare event by event, and report the first difference. Exits with status 3 if the runs differ.
    #[arg(long, conflicts_with = "record")]
    pub check_determinism: bool,
    /// Write a replay file even if the run passes. A failing run always writes one.
    #[arg(long, value_name = "FILE")]
    pub record: Option<PathBuf>,
    /// Write a test report in six parts: scenario, steps, expected, observed, cause, remedy. The format is JSON if the
    /// file name ends in `.json`, otherwise text.
    #[arg(long, value_name = "FILE", conflicts_with = "check_determinism")]
    pub result: Option<PathBuf>,
    /// Write the result of a Chaos Toolkit experiment as a journal for `chaos report`. Like Chaos Toolkit, the run
    /// continues after invariant violations.
    #[arg(long, value_name = "FILE", conflicts_with = "check_determinism")]
    pub journal: Option<PathBuf>,
    /// Continue after an invariant violation, to see its consequences. The violation still counts in the verdict and
    /// exit status.
    #[arg(long, conflicts_with = "check_determinism")]
    pub keep_going: bool,
    /// Faults that replace the scenario's own.
    #[command(flatten)]
    pub cut: CutArgs,
    /// Changes to the scenario.
    #[command(flatten)]
    pub changes: Changes,
    /// Limits on the impact.
    #[command(flatten)]
    pub gate: GateArgs,
}

impl RunFlags {
    /// Returns the warm-up seed and the fault seed for a run of `scenario`.
    pub fn seeds(&self, scenario: &Scenario) -> Seeds {
        let seed = self.seed.unwrap_or_else(|| defects::first_seed(scenario));
        Seeds { start_up: self.start_up_seed.unwrap_or(seed), faults: seed }
    }
}

/// Output format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// Human-readable text.
    Text,
    /// JSON Lines, described in `docs/reference/json-lines.md`.
    Json,
}

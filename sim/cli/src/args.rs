//! Commands, and the flags of a run as typed: checked for shape, nothing decided. Each other command has its flags beside it.

use std::path::PathBuf;

use clap::{Args, Parser, Subcommand, ValueEnum};
use faultline_scenario::{Scenario, Seeds};

use super::audit::AuditArgs;
use super::bridge::BridgeCommand;
use super::changes::Changes;
use super::cluster::ClusterArgs;
use super::compare::CompareArgs;
use super::cut::CutArgs;
use super::defects::{self, DefectsCommand};
use super::diff::DiffArgs;
use super::dr::DrArgs;
use super::explain::ExplainArgs;
use super::export::ExportArgs;
use super::fidelity::FidelityArgs;
use super::fuzz::args::FuzzArgs;
use super::gate::GateArgs;
use super::import::ImportArgs;
use super::laws::LawsArgs;
use super::odds::OddsArgs;
use super::outcomes::OutcomesArgs;
use super::replay::ReplayArgs;
use super::report::ReportArgs;
use super::scenarios::ScenariosCommand;
use super::set::SetArgs;
use super::shell::{CompletionsArgs, ManArgs};
use super::shrink::ShrinkArgs;
use super::survey::SurveyArgs;
use super::tell::OutputFlags;

/// Faultline: a deterministic network-partition simulator for Kafka.
///
/// A run is a pure function of scenario and seed. Without a subcommand, `sim --seed N` is `sim run stretch-cluster --seed N`.
///
/// Exit status: 0 PASS or DEGRADED, 1 FAIL or a missed CI gate, 2 bad input, 3 internal error or
/// a recorded run that goes otherwise, 130 interrupted, 143 ended by SIGTERM.
#[derive(Debug, Parser)]
#[command(name = "sim", version = faultline_report::VERSION, args_conflicts_with_subcommands = true, max_term_width = 120)]
pub struct Cli {
    /// What to do.
    #[command(subcommand)]
    pub command: Option<Command>,
    /// Without a subcommand: how to run `stretch-cluster`.
    #[command(flatten)]
    pub run: RunFlags,
    /// Without a subcommand: settings to override.
    #[command(flatten)]
    pub set: SetArgs,
}

/// What to do.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Start here: run the standard failures for a cluster, and recommend verified changes that meet a goal.
    ///
    /// Exit status: 0 done, 1 an invariant was violated or, with --check, the goal was missed, 2 bad input.
    Audit(AuditArgs),
    /// Run a scenario once and report the verdict, the impact on clients, the causes and the timeline.
    Run(RunArgs),
    /// Repeat a recorded run, verify it at every checkpoint, and name the first difference; or look at it at any moment.
    Replay(ReplayArgs),
    /// Write a run as one HTML file: verdict, topology, swimlanes, charts and timeline.
    ///
    /// Exit status: 0 PASS or DEGRADED, 1 FAIL (the file is still written; see `--exit-zero`), 2 bad input, 3 internal error.
    Report(ReportArgs),
    /// Explain a failed or degraded run: its cause, the path of one affected record, and the faults that it needs.
    Explain(ExplainArgs),
    /// Show the inputs in which two runs differ, their first differing event, and the result of each.
    Diff(DiffArgs),
    /// Where did it become likely? Run many futures from moments of a failing run and plot how many break the same law.
    Odds(OddsArgs),
    /// Make a failing run small: fewest faults, hosts and clients, shortest times, while the same law breaks. Writes a replay file
    /// and a scenario file.
    ///
    /// Exit status: 0 shrunk, 1 the run does not fail, 2 bad input, 3 internal error.
    Shrink(ShrinkArgs),
    /// Run many schedules drawn from seeds, keep what they broke, group it, and name the smallest seed of each failure.
    Fuzz(FuzzArgs),
    /// Run many seeds of one scenario and print the range of outage, loss and recovery, with the worst seed.
    Survey(SurveyArgs),
    /// Tabulate write outage, lost records and recovery for each network partition or site failure, by duration.
    Outcomes(OutcomesArgs),
    /// Run two scenarios, or the values of a setting (`--vary`), on the same seeds, and compare outage, losses and causes.
    Compare(CompareArgs),
    /// Compare disaster recovery strategies: RTO, RPO, lost records, failback and running cost.
    Dr(DrArgs),
    /// Simulate runs of real ZooKeeper, Kafka and MirrorMaker that were measured, and print where the models agree with them.
    Fidelity(FidelityArgs),
    /// Make a scenario file of your own cluster's files: `server.properties` and `zoo.cfg`, docker-compose, Strimzi; or of an
    /// experiment that was written for another tool.
    Import(ImportArgs),
    /// Write a schedule for another tool, with what undoes it: Chaos Mesh, Chaos Toolkit, ChaosBlade, Toxiproxy, Pumba, a shell script.
    ///
    /// Exit status: 0 all written, 1 the tool cannot say some faults, 2 bad input.
    Export(ExportArgs),
    /// The laws that every run is judged by: what each says, and where it comes from; or all about one.
    Laws(LawsArgs),
    /// The schedule of a scenario on real hosts.
    #[command(subcommand)]
    Bridge(BridgeCommand),
    /// The scenarios that are built in.
    #[command(subcommand)]
    Scenarios(ScenariosCommand),
    /// Known defects of Kafka and ZooKeeper as switches.
    #[command(subcommand)]
    Defects(DefectsCommand),
    /// Print the script by which a shell completes commands, flags and their values.
    Completions(CompletionsArgs),
    /// Write manual pages, one for each command, for `man`.
    Man(ManArgs),
}

/// `sim run`.
#[derive(Debug, Args)]
pub struct RunArgs {
    /// The name of a built-in scenario, or a scenario file (`*.yaml`, `-` for standard input); or an experiment of another tool, as
    /// `sim import` takes it.
    ///
    /// With files of your own cluster, its faults hit that cluster.
    pub scenario: Option<String>,
    /// Or an operator's own files.
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// How to run it.
    #[command(flatten)]
    pub flags: RunFlags,
}

/// Flags of a run.
#[derive(Debug, Args)]
pub struct RunFlags {
    /// The seed: it decides the schedule and every draw of the run. Default: 0, or the first that shows what the scenario
    /// demonstrates.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Another seed for the start-up: runs that share it begin alike, whatever `--seed` is.
    #[arg(long, value_name = "SEED")]
    pub start_up_seed: Option<u64>,
    /// Output format.
    #[command(flatten)]
    pub output: OutputFlags,
    /// Run it twice instead, compare event by event, and name the first difference. Exit status 3 if there is one.
    #[arg(long, conflicts_with = "record")]
    pub check_determinism: bool,
    /// Write a replay file, whatever the outcome. A failing run writes one in any case.
    #[arg(long, value_name = "FILE")]
    pub record: Option<PathBuf>,
    /// Write the result in six parts: scenario, steps, expected, observed, cause, remedy. As JSON if the name ends in `.json`.
    #[arg(long, value_name = "FILE", conflicts_with = "check_determinism")]
    pub result: Option<PathBuf>,
    /// Write what came of an experiment of the Chaos Toolkit as its journal, for `chaos report`. The run goes on past broken laws, as that
    /// tool would.
    #[arg(long, value_name = "FILE", conflicts_with = "check_determinism")]
    pub journal: Option<PathBuf>,
    /// Go on past broken laws, to see what follows from them. Verdict and exit status still tell of them.
    #[arg(long, conflicts_with = "check_determinism")]
    pub keep_going: bool,
    /// What happens, if not what the scenario says.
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
    /// Both seeds of a run of this scenario.
    pub fn seeds(&self, scenario: &Scenario) -> Seeds {
        let seed = self.seed.unwrap_or_else(|| defects::first_seed(scenario));
        Seeds { start_up: self.start_up_seed.unwrap_or(seed), faults: seed }
    }
}

/// Output format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// For people.
    Text,
    /// JSON Lines, as `docs/json-lines.md` describes.
    Json,
}

//! The arguments of `sim audit`.

use std::path::{Path, PathBuf};

use clap::{Arg, Args, Command};
use faultline_audit_core::failure::Kind;
use faultline_types::time::Span;

use super::application::ApplicationArgs;
use super::capacity::LoadArgs;
use crate::commands::fuzz::Annotate;
use crate::commands::serve::security::SecurityArgs;
use crate::options::args::Format;
use crate::options::changes::{Changes, seeds_up_to};
use crate::options::cluster::ClusterArgs;
use crate::options::invocation::Invocation;
use crate::options::live::LiveArgs;
use crate::options::{gate, repeat};

/// Maximum number of seeds per failure.
const MAX_SEEDS: u64 = 1_000;
/// The default cluster for an application.
const APPLICATION_SCENARIO: &str = "three-zones";
/// The help of `--kafka-jars`.
const JARS: &str = "Audit the cluster as this release of Kafka, and repeat the goal's failures and the recommended change on \
                    its own code. JARS is a release from 2.8, such as 3.9.1, or a `libs` directory. Needs Linux and JDK 25";

/// Arguments of `sim audit`.
#[derive(Debug, Args)]
#[command(args = AuditOptions::all())]
#[command(arg = crate::options::kafka_jars::flag().help(JARS))]
pub struct AuditArgs {
    /// A built-in scenario, a scenario file or a reassignment plan. The cluster is audited in the state that its steps
    /// leave; its faults and expectations are not used. Default: the cluster in `faultline.yaml`, or for an application `three-zones`.
    pub scenario: Option<String>,
    /// Run each failure with the seeds `A..B` (B excluded). A single number N means `0..N`.
    #[arg(long, default_value = "0..3", value_parser = |text: &str| seeds_up_to(text, MAX_SEEDS))]
    pub seeds: (u64, u64),
    /// Number of parallel runs; 0 means one per core. Use 1 for an application that binds a fixed port.
    #[arg(long, default_value_t = 0)]
    pub jobs: usize,
    /// Output format.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    pub format: Format,
    /// Also write the audit as an HTML file.
    #[arg(long, value_name = "FILE")]
    pub page: Option<PathBuf>,
    /// Write the recommended cluster as a scenario file.
    #[arg(long, short, visible_alias = "output", value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Print the scenario YAML of one failure, such as `london-lost`, and exit. Pipe the output to `sim run -` to run
    /// that failure.
    #[arg(long, value_name = "FAILURE")]
    pub show: Option<String>,
    /// The failures that the cluster must survive. `host-lost` adds whole hosts to `broker-killed`.
    #[arg(
        long,
        value_enum,
        value_name = "KIND",
        value_delimiter = ',',
        default_value = "site-lost",
        help_heading = "Goal"
    )]
    pub survive: Vec<Kind>,
    /// Maximum time until writes resume. Unless you set it, an application gets 75s, and is only DEGRADED beyond that.
    #[arg(long, value_name = "SPAN", default_value = "60s", value_parser = gate::span, help_heading = "Goal")]
    pub max_outage: Span,
    /// Maximum number of acknowledged records that may be lost.
    #[arg(long, value_name = "N", default_value_t = 0, help_heading = "Goal")]
    pub max_lost: u64,
    /// Exit with status 1 if an application is DEGRADED too. A missed goal gives that status in any case.
    #[arg(long, help_heading = "Goal")]
    pub check: bool,
    /// Configuration files of the user's own cluster.
    #[command(flatten)]
    pub cluster: ClusterArgs,
    /// Changes to the workload.
    #[command(flatten)]
    pub changes: Changes,
}

/// The arguments that the released [`AuditArgs`] has no fields for.
#[derive(Debug, Default, Args)]
pub(crate) struct AuditOptions {
    /// Write the recommended reassignment and its rollback to this directory, as JSON for `kafka-reassign-partitions`.
    #[arg(long, value_name = "DIR")]
    pub(super) plan_dir: Option<PathBuf>,
    /// Simulate only the failures that the goal covers, which is several times faster.
    #[arg(long, help_heading = "Goal")]
    pub(super) goal_only: bool,
    /// Also print the steps that restore writes during each failure that the cluster does not survive.
    #[arg(long)]
    pub(super) emergency: bool,
    /// Audit the cluster's migration from ZooKeeper to KRaft: its blockers, and the failures in each of its phases.
    /// `--out` then writes the migration as a scenario file.
    #[arg(long, help_heading = "Migration", conflicts_with_all = ["command", "emergency", "plan_dir", "throughput"])]
    pub(super) migration: bool,
    /// The site of each KRaft controller, such as `london,london,frankfurt`. Default: those of the scenario, or else a
    /// proposal.
    #[arg(long, value_name = "SITE", value_delimiter = ',', requires = "migration", help_heading = "Migration")]
    pub(super) controller_sites: Vec<String>,
    /// Also print the causes in every failure, and all results of the recommended cluster.
    #[arg(long, short)]
    pub(super) verbose: bool,
    /// Print annotations for a CI system. Default: `github` if `GITHUB_ACTIONS` is `true`.
    #[arg(long, value_enum, value_name = "WHERE")]
    pub(super) annotate: Option<Annotate>,
    #[command(flatten)]
    pub(super) live: LiveArgs,
    #[command(flatten)]
    pub(super) load: LoadArgs,
    #[command(flatten)]
    pub(super) application: ApplicationArgs,
}

impl AuditOptions {
    /// Fills in the scenario if only `--` and a command were given. In `sim audit -- FILE`, the word is the scenario.
    ///
    /// # Errors
    /// The command line names nothing to audit.
    pub(crate) fn find_scenario(
        &mut self,
        args: &mut AuditArgs,
        invocation: &Invocation,
    ) -> Result<(), crate::Failure> {
        let sources = [&args.cluster.cluster, &args.cluster.server_properties, &self.live.bootstrap_server];
        if args.scenario.is_some() || sources.iter().any(|source| !source.is_empty()) {
            return Ok(());
        }
        if self.application.command.is_empty() {
            let why =
                "expected a scenario, `--cluster FILE`, or the project file that `sim import FILE --project` writes";
            return Err(crate::Failure::Input(why.to_owned()));
        }
        let has_flags = repeat::ids::<ApplicationArgs>().iter().any(|id| id != "command" && invocation.typed.has(id));
        let words = &mut self.application.command;
        let is_alone = words.len() == 1 && !has_flags;
        let named = words.pop_if(|word| is_alone && !is_program(Path::new(word)));
        args.scenario = Some(named.map_or(APPLICATION_SCENARIO.to_owned(), |word| word.to_string_lossy().into_owned()));
        Ok(())
    }

    fn all() -> Vec<Arg> {
        let of_application = repeat::ids::<SecurityArgs>();
        let complete =
            |arg: Arg| if of_application.iter().any(|id| arg.get_id() == id) { arg.requires("command") } else { arg };
        Self::augment_args(Command::new("")).get_arguments().cloned().map(complete).chain(gate::of_audit()).collect()
    }
}

fn is_program(path: &Path) -> bool {
    #[cfg(unix)]
    let is_executable =
        |file: std::fs::Metadata| file.is_file() && std::os::unix::fs::MetadataExt::mode(&file) & 0o111 != 0;
    #[cfg(not(unix))]
    let is_executable = |_| path.extension().is_some_and(|it| it == "exe");
    // Some file systems mark every file as executable.
    path.metadata().is_ok_and(is_executable)
        && path.extension().is_none_or(|it| it != "yaml" && it != "yml" && it != "json")
}

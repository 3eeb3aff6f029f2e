//! `--kafka-jars`: runs Kafka's own code in place of the models.

mod campaigns;
mod selection;

use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use clap::{Arg, ArgAction, value_parser};
use faultline_analysis::checks::partial::{WHOLE_KAFKA, check_observable};
use faultline_hosted::whole::Rejected;
use faultline_hosted::{Fetching, Hosting, Jars, Needs, RELEASE};
use faultline_jvm::jdk::Jdk;
use faultline_jvm::{Refusal, Tuning};
use faultline_report::hosted::{FLAG, GivenJars, flags, is_whole};
use faultline_report::text::command::quoted;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, hosted};
use faultline_types::defect::Defect;

pub(crate) use self::campaigns::baseline_flag;
use super::invocation::Invocation;
use crate::output::kafka_log;
use crate::{Exit, Failure, output};

/// The option's id.
pub(crate) const ID: &str = "kafka_jars";

/// The section of `--help`.
pub(crate) const HEADING: &str = "Kafka's own code";

/// The last line of an error of the JVM or of its determinism.
pub(crate) const NO_VERDICT: &str = "There is no verdict: this is neither a pass nor a bug of Kafka.";

/// The default scenario with jars, since Kafka 4 has no ZooKeeper mode.
const KRAFT_SCENARIO: &str = "three-zones";
/// The default scenario before [`KRAFT_SINCE`].
const ZOOKEEPER_SCENARIO: &str = "stretch-cluster";
/// The first release whose KRaft mode is ready for production (KIP-833).
const KRAFT_SINCE: (u32, u32) = (3, 3);

/// Records per second on an imported cluster. Each record costs about a millisecond on Kafka's code.
const ASSUMED_RATE: u32 = 20;

/// The number of records from which a run takes long enough for a note.
const MANY_RECORDS: u64 = 10_000;

/// Returns the option, for which the released argument types have no field.
pub(crate) fn flag() -> Arg {
    let help = "Run Kafka's own servers and clients instead of the models. JARS is a release from 2.8, such as 3.9.1, \
                which Maven fetches once; or a `libs` directory, a built checkout, or a directory of patched classes. \
                Repeatable, with patches first; a second release is the one to upgrade to. Needs Linux and JDK 25";
    let option = Arg::new(ID).long("kafka-jars").value_name("JARS").help(help).help_heading(HEADING);
    option.value_parser(value_parser!(PathBuf)).action(ArgAction::Append)
}

/// Returns `--offline` for the commands that read no cluster files.
pub(crate) fn offline_flag() -> Arg {
    let help = "Let Maven fetch nothing for --kafka-jars. A release that is not in the cache is then an error";
    crate::input::render::offline_flag().help(help).help_heading(HEADING).hide_short_help(true)
}

/// The jars of a command, if it was given any. Dropping this ends their JVMs.
#[derive(Debug, Default)]
pub(crate) struct KafkaJars {
    jars: Option<Jars>,
    /// The same with what scenarios have needed in addition.
    completed: Mutex<Vec<(Needs, Arc<Jars>)>>,
    /// The values of `--baseline`.
    baseline: Vec<String>,
    is_offline: bool,
    /// Whether the command runs many schedules.
    is_campaign: bool,
    hosting: OnceLock<Hosting>,
}

impl KafkaJars {
    /// Finds or fetches the jars, without starting Kafka.
    pub(crate) fn find(invocation: &Invocation) -> Result<Self, Failure> {
        let mut found = Self::default();
        let paths = invocation.typed.values(ID);
        found.baseline = invocation.typed.values(campaigns::ID);
        if paths.is_empty() {
            return Ok(found);
        }
        check_flags(invocation)?;
        found.is_offline = invocation.is_offline;
        found.is_campaign = ["fuzz", "merge", "kubernetes-pod"].contains(&invocation.typed.subcommand());

        let values = Vec::from_iter(paths.iter().map(PathBuf::from));
        let jars = Jars::find(&values, found.fetching()).map_err(|error| bad_set_up(&error))?;
        for entry in &jars.class_path {
            crate::input::disk::note_read_by_tool(entry);
        }
        faultline_record::writer::ledger::check()?;
        GivenJars { paths, version: jars.version.clone(), patches: jars.patches.clone() }.declare();
        found.jars = Some(jars);
        Ok(found)
    }

    pub(crate) fn given(&self) -> Option<&Jars> {
        self.jars.as_ref()
    }

    /// Returns the jars that a scenario runs on, if there are any.
    pub(crate) fn of(&self, scenario: &Scenario) -> Result<Option<Arc<Jars>>, Failure> {
        let Some(given) = &self.jars else { return Ok(None) };
        let needs = Needs::of(scenario);
        let mut completed = self.completed.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, jars)) = completed.iter().find(|(met, _)| *met == needs) {
            return Ok(Some(Arc::clone(jars)));
        }

        let jars = Arc::new(self.complete(given, scenario)?);
        completed.push((needs, Arc::clone(&jars)));
        Ok(Some(jars))
    }

    fn complete(&self, jars: &Jars, scenario: &Scenario) -> Result<Jars, Failure> {
        let completed = jars.completed(&Needs::of(scenario), self.fetching());
        let subject = if faultline_scenario::service::is_tested(scenario) {
            "the service".to_owned()
        } else {
            format!("`{}`", scenario.name)
        };
        completed.map_err(|error| Failure::Input(format!("{subject}: {error:#}")))
    }

    /// Returns the scenario to run if the user names none.
    pub(crate) fn default_scenario(&self, of_models: &'static str) -> &'static str {
        match &self.jars {
            Some(jars) if jars.release() < KRAFT_SINCE => ZOOKEEPER_SCENARIO,
            Some(_) => KRAFT_SCENARIO,
            None => of_models,
        }
    }

    /// Checks that Kafka's code supports a run, and then prepares for `jobs` JVMs. Without jars, it does nothing.
    pub(crate) fn start(&self, scenario: &Scenario, schedule: &Schedule, jobs: usize) -> Result<(), Failure> {
        let Some(given) = &self.jars else { return Ok(()) };
        hosted::check(scenario, schedule).map_err(Failure::Input)?;
        if let Some(bug) = absent_bugs(scenario).first() {
            let release = if is_whole(scenario) { &given.version } else { RELEASE };
            let why = format!("Kafka {release} does not have it, and a bug flag cannot change Kafka's own code");
            return Err(Failure::Input(format!("{FLAG} cannot be combined with the known bug {bug}: {why}")));
        }
        if self.hosting.get().is_some() {
            return Ok(());
        }

        let rate = scenario.workload.records_per_second;
        let seconds = (scenario.phases.warm_up + scenario.phases.faults).as_ms() / 1_000;
        // A campaign has no schedule yet, and lightens its own load.
        if rate > ASSUMED_RATE && u64::from(rate) * seconds > MANY_RECORDS && !schedule.faults.is_empty() {
            note(&format!(
                "{rate} records/s are slow on Kafka's code; a run with `--rate {ASSUMED_RATE}` is much faster"
            ));
        }

        let hosting = if is_whole(scenario) {
            let (tested, baseline) = (self.of(scenario)?, self.baseline_jars(scenario)?);
            self.install_whole(&Vec::from_iter(tested.as_deref().into_iter().chain(&baseline)), jobs)
        } else {
            faultline_hosted::install(given, jobs, abort)
        };
        let hosting = hosting.map_err(|error| bad_set_up(&error))?;
        self.hosting.get_or_init(|| hosting);
        Ok(())
    }

    fn install_whole(&self, builds: &[&Jars], jobs: usize) -> anyhow::Result<Hosting> {
        let jdk =
            find_jdk().map_err(|error| error.context(format!("{FLAG} cannot run Kafka {}", builds[0].version)))?;
        builds.iter().flat_map(|build| build.all()).try_for_each(Jars::check_libraries)?;
        let tuning = if self.is_campaign { Tuning::ManyRuns } else { Tuning::FewRuns };
        // A check of determinism runs two at once, and they would take turns to repeat their past in one JVM. The second
        // JVM of a job starts only then.
        Ok(Hosting::whole(faultline_hosted::whole::install(builds, &jdk, 2 * jobs, tuning, note, abort)?))
    }

    fn fetching(&self) -> Fetching {
        Fetching { is_offline: self.is_offline, progress: note }
    }

    /// Warns of the patches that the verdict says nothing about. If that is all of them, a pass is withdrawn.
    pub(crate) fn check_patches(&self, exit: Exit, command: &str) -> Exit {
        let (Some(jars), Some(hosting)) = (&self.jars, self.hosting.get()) else { return exit };
        let (problem, is_untested) = match hosting.unused_patches(jars).as_deref() {
            Ok([]) => return exit,
            Ok(unused @ [first, others @ ..]) => {
                let more = if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
                let outer_classes = jars.patches.iter().filter(|patch| !patch.contains('$')).count();
                (format!("patched, but never loaded and so not tested: {first}{more}"), unused.len() == outer_classes)
            }
            Err(error) => (format!("cannot check that the patches ran: {error}"), true),
        };

        // The other commands run only parts of what was tested.
        if is_untested && exit == Exit::Clean && ["run", "fuzz", "replay", "audit"].contains(&command) {
            let advice = "The result above is that of the release. Choose a scenario or faults that reach the patch.";
            output::print_stderr(format_args!("CANNOT JUDGE  {problem}. {advice}"));
            return Exit::CANNOT_JUDGE;
        }
        output::print_stderr(format_args!("warning: {problem}"));
        exit
    }
}

fn find_jdk() -> anyhow::Result<Jdk> {
    anyhow::ensure!(cfg!(target_os = "linux"), "whole Kafka runs only on Linux");
    Jdk::find()
}

fn note(text: &str) {
    output::print_stderr(format_args!("note: {text}"));
}

/// Revises an import's assumptions about the release and the load, if there are jars.
pub(crate) fn revise_assumptions(scenario: &mut Scenario, remarks: &mut Vec<String>, invocation: &Invocation) {
    if invocation.jars.given().is_none() {
        return;
    }
    // The jars decide the release, which a note reports.
    remarks.retain(|remark| !(remark.starts_with("assumed:") && remark.contains(" known bugs")));

    let rate = &mut scenario.workload.records_per_second;
    if *rate > ASSUMED_RATE && !invocation.typed.has("rate") {
        *rate = ASSUMED_RATE;
        remarks.push(format!("assumed: {ASSUMED_RATE} records/s, to keep Kafka's code fast (change with --rate)"));
    }
}

/// Refuses a scenario whose expectations whole Kafka cannot decide, since its run takes minutes.
pub(crate) fn check_expectations(scenario: &Scenario) -> Result<(), Failure> {
    if is_whole(scenario) { check_observable(scenario, WHOLE_KAFKA).map_err(Failure::Input) } else { Ok(()) }
}

/// Returns the enabled bugs that the hosted release does not have.
pub(crate) fn absent_bugs(scenario: &Scenario) -> Vec<Defect> {
    if is_whole(scenario) {
        return hosted::whole::absent_bugs(scenario);
    }
    let mut kafka = scenario.cluster.kafka.clone();
    kafka.version = format!("{RELEASE}.0");
    let present = kafka.known_defects();
    kafka.defects.iter().filter(|bug| !present.has(*bug)).collect()
}

/// Appends the jars, if there are any, to the options of a printed command.
pub(crate) fn with_jars(options: String) -> String {
    if flags().is_empty() { options } else { format!("{options} {}", quoted(flags())) }
}

fn check_flags(invocation: &Invocation) -> Result<(), Failure> {
    let (what, why) = if invocation.typed.has("real_hosts") {
        ("--real-hosts", "`sim bridge` takes only the replay files of models")
    } else if invocation.gates.allows_bugs() {
        ("allowing known bugs", "that takes a rerun without the bug, and Kafka's code has no bug flags")
    } else {
        return Ok(());
    };
    Err(Failure::Input(format!("{FLAG} cannot be combined with {what}: {why}")))
}

fn bad_set_up(error: &anyhow::Error) -> Failure {
    Failure::Input(format!("{error:#}"))
}

/// Ends the program after a JVM or the harness has failed, or Kafka has rejected a setting.
fn abort(error: &anyhow::Error) -> ! {
    let refusal = error.downcast_ref::<Refusal>();
    let text = refusal.map_or_else(|| format!("{error:#}"), ToString::to_string);
    let (advice, exit) = if refusal.is_some() {
        ("There is no verdict on the service.", Exit::BadInput)
    } else if error.is::<Rejected>() {
        ("Correct the property, or use the jars of a release that accepts it.", Exit::BadInput)
    } else {
        (NO_VERDICT, Exit::Internal)
    };
    output::print_stderr(format_args!("error: {text}\n{advice}"));
    if let Some(directory) = kafka_log::rescue() {
        output::print_stderr(format_args!("Kafka's logs up to the error are in {directory}"));
    }
    std::process::exit(exit as i32)
}

//! `--kafka-jars`: runs Kafka's own code in place of the models.

use std::path::PathBuf;
use std::sync::OnceLock;

use clap::{Arg, ArgAction, value_parser};
use faultline_hosted::{Hosting, Jars, RELEASE};
use faultline_report::hosted::{FLAG, GivenJars, flags, require_jars};
use faultline_report::text::command::quoted;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, hosted};
use faultline_types::defect::Defect;

use super::invocation::Invocation;
use crate::{Exit, Failure, output};

/// The option's id.
pub(crate) const ID: &str = "kafka_jars";

/// The default scenario with jars, since Kafka 4 has no ZooKeeper mode.
const DEFAULT_SCENARIO: &str = "three-zones";

/// Records per second on an imported cluster. Each record costs about a millisecond on Kafka's code.
const ASSUMED_RATE: u32 = 20;

/// The number of records from which a run takes long enough for a note.
const MANY_RECORDS: u64 = 10_000;

/// Returns the option, for which the released argument types have no field.
pub(crate) fn flag() -> Arg {
    let help = format!(
        "Run Kafka's own controllers and replication instead of their models. DIR is the `libs` directory of Kafka \
         {RELEASE}, a built checkout, or a directory of patched classes. Repeatable, with patches first. Needs a JDK"
    );
    let option = Arg::new(ID).long("kafka-jars").value_name("DIR").help(help).help_heading("Kafka's own code");
    option.value_parser(value_parser!(PathBuf)).action(ArgAction::Append)
}

/// The jars of a command, if it was given any. Dropping this ends their JVMs.
#[derive(Debug, Default)]
pub(crate) struct KafkaJars {
    jars: Option<Jars>,
    hosting: OnceLock<Hosting>,
}

impl KafkaJars {
    /// Finds the jars, without starting Java.
    pub(crate) fn find(invocation: &Invocation) -> Result<Self, Failure> {
        let paths = invocation.typed.values(ID);
        if paths.is_empty() {
            return Ok(Self::default());
        }
        check_flags(invocation)?;

        let jars = Jars::find(&Vec::from_iter(paths.iter().map(PathBuf::from))).map_err(|error| bad_set_up(&error))?;
        for entry in &jars.class_path {
            crate::input::disk::note_read_by_tool(entry);
        }
        faultline_record::writer::ledger::check()?;
        GivenJars { paths, version: jars.version.clone(), patches: jars.patches.clone() }.declare();
        Ok(Self { jars: Some(jars), hosting: OnceLock::new() })
    }

    pub(crate) fn given(&self) -> Option<&Jars> {
        self.jars.as_ref()
    }

    /// Returns the scenario to run if the user names none.
    pub(crate) fn default_scenario(&self, of_models: &'static str) -> &'static str {
        if self.jars.is_some() { DEFAULT_SCENARIO } else { of_models }
    }

    /// Makes the scenario run on the jars, and notes on standard error what that changes. Without jars, it checks that
    /// the scenario needs none.
    pub(crate) fn host(&self, scenario: &mut Scenario) -> Result<(), Failure> {
        let Some(jars) = &self.jars else { return require_jars(scenario).map_err(Failure::Input) };
        if !scenario.cluster.has_kafka() {
            return Err(Failure::Input(format!("{FLAG}: {} has no Kafka cluster", scenario.name)));
        }
        for note in hosted::host(scenario, jars.hashes.clone()) {
            output::print_stderr(format_args!("note: {note}"));
        }
        Ok(())
    }

    /// Checks that Kafka's code supports a run, and then prepares for `jobs` JVMs. Without jars, it does nothing.
    pub(crate) fn start(&self, scenario: &Scenario, schedule: &Schedule, jobs: usize) -> Result<(), Failure> {
        let Some(jars) = &self.jars else { return Ok(()) };
        hosted::check(scenario, schedule).map_err(Failure::Input)?;
        if let Some(bug) = absent_bugs(scenario).first() {
            let why = format!("Kafka {RELEASE} does not have it, and a bug flag cannot change Kafka's own code");
            return Err(Failure::Input(format!("{FLAG} cannot be combined with the known bug {bug}: {why}")));
        }

        if self.hosting.get().is_none() {
            let rate = scenario.workload.records_per_second;
            let seconds = (scenario.phases.warm_up + scenario.phases.faults).as_ms() / 1_000;
            // A campaign has no schedule yet, and lightens its own load.
            if u64::from(rate) * seconds > MANY_RECORDS && !schedule.faults.is_empty() {
                output::print_stderr(format_args!(
                    "note: {rate} records/s are slow on Kafka's code; a run with `--rate {ASSUMED_RATE}` is much faster"
                ));
            }
            let hosting = faultline_hosted::install(jars, jobs, abort).map_err(|error| bad_set_up(&error))?;
            self.hosting.get_or_init(|| hosting);
        }
        Ok(())
    }
}

impl Drop for KafkaJars {
    /// Warns of patches that the verdict says nothing about.
    fn drop(&mut self) {
        let (Some(jars), Some(hosting)) = (&self.jars, self.hosting.get()) else { return };
        match hosting.unused_patches(jars).as_deref() {
            Ok([]) => {}
            Ok([first, others @ ..]) => {
                let more = if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
                output::print_stderr(format_args!(
                    "warning: patched, but never loaded and so not tested: {first}{more}"
                ));
            }
            Err(error) => output::print_stderr(format_args!("warning: cannot check that the patches ran: {error}")),
        }
    }
}

/// Replaces an import's assumptions about the release and the load, if there are jars.
pub(crate) fn revise_assumptions(scenario: &mut Scenario, remarks: &mut Vec<String>, invocation: &Invocation) {
    if invocation.jars.given().is_none() {
        return;
    }
    for remark in remarks.iter_mut().filter(|remark| remark.starts_with("assumed:") && remark.contains(" known bugs")) {
        *remark = format!("assumed: Kafka {RELEASE}, as in the jars");
    }
    let rate = &mut scenario.workload.records_per_second;
    if *rate > ASSUMED_RATE && !invocation.typed.has("rate") {
        *rate = ASSUMED_RATE;
        remarks.push(format!("assumed: {ASSUMED_RATE} records/s, to keep Kafka's code fast (change with --rate)"));
    }
}

/// Returns the enabled bugs that the hosted release does not have.
pub(crate) fn absent_bugs(scenario: &Scenario) -> Vec<Defect> {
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
    let (what, why) = if invocation.typed.has("kubernetes") {
        ("--kubernetes", "its pods have neither a JDK nor the jars")
    } else if invocation.typed.has("real_hosts") {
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

/// Ends the program after a JVM or the harness has failed.
fn abort(error: &anyhow::Error) -> ! {
    output::print_stderr(format_args!(
        "error: {error:#}\nThere is no verdict: this is neither a pass nor a bug of Kafka."
    ));
    std::process::exit(Exit::Internal as i32)
}

//! The check before maintenance, with which `sim run` answers a stop or a runbook on a cluster whose state it knows.

use std::collections::BTreeSet;
use std::io::Write;
use std::path::Path;

use faultline_audit::maintenance::{self, HiddenTarget, Report, Source};
use faultline_audit_core::maintenance::is_maintenance;
use faultline_import::{is_listing, listing_filter};
use faultline_report::result::gates::Gates;
use faultline_scenario::census::{Census, Fact, Unread};
use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::{Scenario, start};
use faultline_types::id::BrokerId;
use faultline_types::observation::{FaultClass, StepClass};

use super::checked::Checked;
use crate::options::args::{Format, RunArgs, RunFlags};
use crate::options::cluster::Chosen;
use crate::options::invocation::Invocation;
use crate::options::live::LiveArgs;
use crate::options::settle;
use crate::{Exit, Failure};

/// Makes the check; `None` if the command asks for something else. `scenario` is the chosen one with its final faults.
///
/// # Errors
/// A step cannot succeed.
pub(super) fn check(
    args: &RunArgs,
    live: &LiveArgs,
    gates: &Gates,
    scenario: &Scenario,
    chosen: &mut Chosen,
    invocation: &Invocation,
) -> Result<Option<Checked>, Failure> {
    let is_live = !live.bootstrap_server.is_empty();
    if args.flags.check_determinism
        || !is_live && !is_planned_stop(&args.flags, invocation)
        || stops_only_workers(scenario)
    {
        return Ok(None);
    }
    let is_listed = |census: &Census| census.topics.iter().any(|topic| !topic.placement.is_empty());
    // A listing may be cut off before its first partition.
    let has_listing =
        || args.cluster.files(&[], invocation).map(|files| files.topics.iter().any(|(_, text)| is_listing(text)));
    let source = if is_live {
        Source::Live
    } else if !args.cluster.cluster.is_empty() && (chosen.censuses.iter().any(is_listed) || has_listing()?) {
        if args.cluster.has_only_topics(invocation) { Source::Topics } else { Source::Listing }
    } else if start::is_stated(scenario) {
        Source::Scenario
    } else {
        return Ok(None);
    };

    let several = || Failure::Input("--fault: the stops are in several clusters; check one at a time".to_owned());
    let mut whole = scenario.clone();
    let (id, mut scenario) = match maintenance::target(scenario) {
        Some(target) => target,
        None if scenario.others.is_empty() => return Ok(None),
        None => return Err(several()),
    };
    let position = chosen.scenario.cluster_ids().take_while(|other| *other != id).count();
    let census = &mut chosen.censuses[position];
    if !is_maintenance(&scenario, census.controller) {
        // The exit status of an ordinary run must not pass for that of the check.
        let why = "--fault: name the brokers or voters to stop, such as broker3; the input does not show this target";
        return if is_planned_stop(&args.flags, invocation) { Err(Failure::Input(why.to_owned())) } else { Ok(None) };
    }

    if census.is_assumed {
        let name = chosen.scenario.name_of_cluster(id).unwrap_or_default();
        let remedy = "Pass its files too, or read it with --bootstrap-server.";
        census.add_unread(Unread::new(name, "no file describes this cluster", remedy).hiding(Fact::ALL));
    }

    if invocation.jars.given().is_some() {
        let why = "the check before maintenance starts from a cluster's current state, which only the models can do";
        return Err(Failure::Input(format!("--kafka-jars: {why}")));
    }

    let mut load = args.flags.changes.of_workload(invocation);
    // A real cluster's topics are checked as they are.
    if source != Source::Scenario {
        (load.topics, load.partitions) = (None, None);
    }
    let changes_topics = load.topics.is_some() || load.partitions.is_some();
    if changes_topics || load.rate.is_some() {
        load.apply(&mut scenario).map_err(Failure::Input)?;
        load.apply(&mut whole).map_err(Failure::Input)?;
    }
    if changes_topics {
        census.topics = Census::of(&scenario).topics;
    }

    // An audit of some topics is useful, but a stop affects them all.
    if matches!(source, Source::Listing | Source::Topics) {
        for (file, text) in &args.cluster.files(&[], invocation)?.topics {
            if let Some(line) = listing_filter(text) {
                let remedy = "Pass the output of `kafka-topics --describe` without a filter.";
                let unread = Unread::new(format!("{file}:{line}"), "this command lists only some topics", remedy);
                census.add_unread(unread.hiding([Fact::Placement]));
            }
        }
    }

    let report = Report::new(&scenario, census.clone(), source, gates).map_err(Failure::Input)?;
    let settle_command = report
        .settlement()
        .and_then(|open| settle::command_for(open, args.scenario.as_deref(), &args.cluster, invocation));
    Ok(Some(Checked { report, source, scenario, whole, settle_command }))
}

/// Prints the answer for the stop of a server that a migration hides, and returns its exit status.
///
/// # Errors
/// The output cannot be written.
pub(super) fn answer_hidden_target(
    args: &RunArgs,
    chosen: &Chosen,
    out: &mut impl Write,
    invocation: &Invocation,
) -> Result<Option<Exit>, Failure> {
    let hidden = chosen.censuses.iter().find_map(|census| HiddenTarget::among(&invocation.faults, census));
    let Some(hidden) = hidden else { return Ok(None) };
    match args.flags.output.format {
        Format::Json => writeln!(out, "{}", hidden.json())?,
        Format::Text => writeln!(out, "{}", hidden.text())?,
    }
    out.flush()?;
    Ok(Some(Exit::CANNOT_JUDGE))
}

/// Rejects a planned stop whose answer would mislead.
///
/// # Errors
/// Its broker is down already, or a file that seems to be meant as the listing is none. The command would then be an
/// ordinary run, whose exit status could pass for that of the check.
pub(super) fn check_input(args: &RunArgs, chosen: &Chosen, invocation: &Invocation) -> Result<(), Failure> {
    if !is_planned_stop(&args.flags, invocation) {
        return Ok(());
    }
    for census in chosen.censuses.iter().filter(|census| census.reading.is_live) {
        let replicas =
            census.topics.iter().flat_map(|topic| &topic.placement).flat_map(|partition| &partition.replicas);
        let down = BTreeSet::from_iter(replicas.filter(|id| chosen.scenario.cluster.kafka.broker(**id).is_none()));
        let phrases = invocation.faults.join(" ").replace("broker ", "broker");
        if let Some(id) = down.iter().find(|id| phrases.split([' ', ',']).any(|word| word == format!("broker{id}"))) {
            return Err(Failure::Input(format!(
                "--fault: broker {id} is down or fenced already, so it cannot be checked"
            )));
        }
    }
    check_brokers_are_known(chosen, invocation)?;

    for name in &args.cluster.cluster {
        let path = Path::new(name);
        let is_output = match path.extension() {
            Some(extension) => ["txt", "out", "log"].iter().any(|known| extension == *known),
            None => name.contains("topics") || name.starts_with("/dev/"),
        };
        if is_output && args.cluster.files(&[], invocation)?.has_skipped(name) {
            return Err(Failure::Input(format!("{name}:1: expected the output of `kafka-topics --describe`")));
        }
    }
    Ok(())
}

/// Rejects the stop of a broker that a real cluster's state does not show. A stopped broker without replicas leaves no
/// trace there, and a spelling suggestion would propose to stop another one.
fn check_brokers_are_known(chosen: &Chosen, invocation: &Invocation) -> Result<(), Failure> {
    let [census] = &chosen.censuses[..] else { return Ok(()) };
    if !census.reading.is_live && census.topics.iter().all(|topic| topic.placement.is_empty()) {
        return Ok(());
    }

    let Scenario { cluster, topology, .. } = &chosen.scenario;
    let phrases = invocation.faults.join(" ").replace("broker ", "broker");
    for word in phrases.split([' ', ',']) {
        let Some(Ok(id)) = word.strip_prefix("broker").map(str::parse) else { continue };
        if cluster.kafka.broker(BrokerId(id)).is_none() && topology.host(word).is_none() {
            let known = Vec::from_iter(cluster.kafka.brokers.iter().map(|broker| broker.id.to_string())).join(", ");
            return Err(Failure::Input(format!(
                "--fault: broker {id} is down already or does not exist, so it cannot be checked; the known brokers \
                 are {known}"
            )));
        }
    }
    Ok(())
}

/// Returns whether `--fault` stops or restarts processes, and at most also kills others. Any other schedule is an
/// experiment rather than maintenance.
pub(super) fn is_planned_stop(flags: &RunFlags, invocation: &Invocation) -> bool {
    let class = |phrase: &String| FaultClass::of(&faultline_scenario::yaml::phrase::kind_of(phrase));
    let mut classes = invocation.faults.iter().map(class);
    let is_planned =
        |class| matches!(class, FaultClass::Stop | FaultClass::Restart | FaultClass::Step(StepClass::RollingRestart));
    flags.cut.cut.is_none()
        && classes.clone().any(is_planned)
        && classes.all(|class| is_planned(class) || matches!(class, FaultClass::Kill | FaultClass::HostCrash))
}

/// Returns whether all faults hit the workers of mirrors. That is a question about their lag, and not about a cluster.
fn stops_only_workers(scenario: &Scenario) -> bool {
    if scenario.mirrors.is_empty() {
        return false;
    }
    let deployment = scenario.deployment();
    scenario.faults.iter().all(|planned| {
        let process = planned.fault.process().and_then(|target| deployment.process(target.fixed(&deployment)?));
        process.is_some_and(|process| matches!(process.kind, ProcessKind::Mirror { .. }))
    })
}

/// Returns whether the flags ask for the report or the files of a whole run as well.
pub(super) fn needs_run(flags: &RunFlags, invocation: &Invocation) -> bool {
    let has_files = flags.record.is_some() || flags.result.is_some() || flags.journal.is_some();
    flags.output.laws || has_files || has_limits(invocation)
}

/// Returns whether the command has a limit, which only a run can answer.
pub(super) fn has_limits(invocation: &Invocation) -> bool {
    invocation.has_gate() || invocation.gates_change_scenario()
}

//! From what was typed to a [`Plan`], a run in which everything is decided.

use std::path::Path;
use std::sync::Arc;

use faultline_campaigns::fuzz::memory;
use faultline_invariants::Law;
use faultline_record::shrink::Size;
use faultline_scenario::schedule::Planned;
use faultline_scenario::units::{expected_span, show_span};
use faultline_scenario::{Scenario, ScenarioError, Seeds};
use faultline_types::time::Span;

use super::changes::{Changes, length};
use super::set::SetArgs;
use super::{Failure, defects, input};
pub(super) use faultline_report::plan::Plan;

/// The run in a replay file, or of a scenario that is given by name or file. Without a seed it is the one that `sim run` takes.
///
/// # Errors
/// There is none, or a replay file was given a seed.
pub(super) fn named(named: &str, seed: Option<u64>, set: &SetArgs) -> Result<Plan, Failure> {
    if is_replay(named) {
        set.refuse_for_replay(named)?;
        let record = input::record(Path::new(named))?;
        if seed.is_some_and(|seed| seed != record.seeds.faults) {
            return Err(Failure::Input(format!(
                "{named}: a replay file is one run, that of its seed {}",
                record.seeds
            )));
        }
        return Ok(Plan { scenario: Arc::new(record.scenario), seeds: record.seeds, schedule: record.schedule });
    }
    let scenario = set.apply(input::scenario(named)?)?;
    check_memory(&scenario, 1, 1)?;
    let seed = seed.unwrap_or_else(|| defects::first_seed(&scenario));
    Ok(Plan::new(scenario, Seeds::from(seed)))
}

/// Whether it is the path of a replay file.
pub(super) fn is_replay(named: &str) -> bool {
    let path = Path::new(named);
    path.is_file() && std::fs::read(path).is_ok_and(|bytes| faultline_record::file::is_replay(&bytes))
}

/// Refuses what would end for want of memory, after hours perhaps. Of `runs`, `jobs` at a time share the machine.
///
/// # Errors
/// The records of so long a run, or of so many, or their partitions do not fit.
pub(super) fn check_memory(scenario: &Scenario, runs: u64, jobs: usize) -> Result<(), Failure> {
    let needed = memory::estimate(scenario).saturating_mul(runs.min(jobs as u64));
    let size = Size::of(scenario);
    match memory::available() {
        Some(available) if needed > available => Err(Failure::Input(format!(
            "{} of faults with {} partitions and {} records/s take some {} GB of memory, and {} GB are free: choose a shorter \
             --duration, a lower --rate, fewer --partitions, or fewer --jobs",
            show_span(scenario.phases.faults),
            size.partitions,
            size.records_per_second,
            needed / 1_000_000_000,
            available / 1_000_000_000
        ))),
        _ => Ok(()),
    }
}

/// The length of the fault phase that `--duration` asks for: the scenario's own faults have to fit in.
fn duration(scenario: &Scenario, text: &str) -> Result<Span, Failure> {
    let bad = |why: String| Failure::Input(format!("--duration {text}: {why}"));
    let span = length(text).ok_or_else(|| bad(format!("expected {}", expected_span(text))))?;
    let least = scenario.faults.iter().map(Planned::last_event).max().unwrap_or(Span::ZERO);
    match span {
        Span::ZERO => Err(bad("a fault phase has some length, such as 120s".to_owned())),
        _ if span < least => {
            let (name, least) = (&scenario.name, show_span(least));
            Err(bad(format!(
                "too short for the faults of `{name}`, the last of which ends at {least}; choose {least} or more"
            )))
        }
        _ => Ok(span),
    }
}

/// Applies what the flags change.
///
/// # Errors
/// A value that cannot be had.
pub(super) fn change(scenario: &mut Scenario, changes: &Changes) -> Result<(), Failure> {
    if let Some(text) = &changes.duration {
        scenario.phases.faults = duration(scenario, text)?;
    }
    *scenario = scenario.try_in_each_cluster(|scenario| change_cluster(scenario, changes))?;
    // What was changed has to fit the rest, exactly as if the file had said so.
    *scenario = read_back(scenario, "the flags do not fit the scenario")?;
    Ok(())
}

/// A scenario that was put together here, checked as a file is.
///
/// # Errors
/// What is wrong with it, each behind `context`. Lines and columns would be those of a file that nobody has.
pub(super) fn read_back(scenario: &Scenario, context: &str) -> Result<Scenario, Failure> {
    Scenario::parse("", &scenario.to_yaml()).map_err(|errors| {
        let said = |error: &ScenarioError| format!("{context}: {}: {}", error.field, error.message);
        input::list(&errors.iter().map(said).collect::<Vec<_>>())
    })
}

/// What the flags change of each cluster.
fn change_cluster(scenario: &mut Scenario, changes: &Changes) -> Result<(), Failure> {
    if !scenario.cluster.has_kafka()
        && (changes.topics.is_some() || changes.partitions.is_some() || changes.rate.is_some())
    {
        let what = "this scenario has no Kafka cluster";
        return Err(Failure::Input(format!("--topics, --partitions, --rate: {what}")));
    }
    let workload = &mut scenario.workload;
    let positive = |name: &str, value: u32| match value {
        0 => Err(Failure::Input(format!("--{name} 0: expected at least 1"))),
        value => Ok(value),
    };
    if let Some(topics) = changes.topics {
        positive("topics", topics.into())?;
        workload.topics = topics;
    }
    if let Some(partitions) = changes.partitions {
        positive("partitions", partitions.into())?;
        workload.partitions = partitions;
    }
    workload.check_size().map_err(|why| Failure::Input(format!("--topics, --partitions: {why}")))?;
    if let Some(rate) = changes.rate {
        workload.records_per_second = positive("rate", rate)?;
    }
    for word in &changes.known_breaches {
        let law = Law::named(word).ok_or_else(|| {
            let hint = faultline_scenario::nearest::hint(word, Law::ALL.iter().map(|law| law.name()));
            Failure::Input(format!("--known-breach {word}: there is no such law{hint}; every run lists them all"))
        })?;
        let known = &mut scenario.expect.known_breaches;
        known.extend((!known.contains(&law)).then_some(law));
    }
    Ok(())
}

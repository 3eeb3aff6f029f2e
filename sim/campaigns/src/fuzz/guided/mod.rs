//! Coverage-guided search: schedules that reach new coverage are kept and mutated.
//!
//! Cases run in generations. Each generation is planned from the corpus at the end of the previous generation. Its
//! results are processed in case order once all cases have finished. Results therefore depend neither on the number of
//! jobs nor on completion order, and a campaign that is killed and resumed gives the same results as an uninterrupted
//! one.
//!
//! Every second case is generated from its number, exactly as in a random campaign. The other cases mutate a schedule
//! from the corpus and usually keep its seed. Up to the first mutated fault they repeat the parent's run, so the
//! parent's events recur at the same times.

pub mod corpus;
pub mod trace;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use faultline_record::record::Record;
use faultline_report::hosted::is_hosted;
use faultline_scenario::Seeds;
use faultline_scenario::swarm::mutate::{Material, mutate};
use faultline_scenario::swarm::{Case, Swarm, seeds_of, world_of};
use faultline_types::random::{Purpose, Random};

use self::corpus::{Corpus, Found};
use self::trace::Trace;
use super::campaign::CampaignEvent;
use super::case::{self, Runner};
use super::scored::{ScoredCase, ScoredEvent};
use super::spec::Spec;
use super::triage;

/// Number of cases per generation.
const GENERATION: u64 = 16;
/// One case in this many is generated from scratch.
const FRESH: u64 = 2;
/// Interval between progress updates while no result arrives.
const TICK: Duration = Duration::from_millis(200);

/// A case whose schedule was kept, and the schedule as a scenario file.
pub type Admitted = (u64, String);

/// Callback at the end of each generation, with the schedules that it added to the corpus.
pub type Keep<'a, E> = dyn FnMut(&Corpus, &[Admitted]) -> Result<(), E> + 'a;

/// A case of a generation.
struct Planned {
    number: u64,
    case: Case,
    parent: Option<u64>,
}

/// Result of a planned case.
struct CaseOutcome {
    index: usize,
    result: Box<ScoredCase>,
    record: Option<Box<Record>>,
    trace: Trace,
}

/// Runs the campaign. `corpus` is empty or restored from an earlier process. Cases for which `is_done` is true are run
/// again only if the corpus needs their coverage, and are not reported.
///
/// # Errors
/// Returns any error from `on_progress` or from `keep`, which is called with the corpus at the end of each generation.
pub fn run<R: Runner, E>(
    (spec, swarm): (&Spec, &Swarm),
    runner: &R,
    jobs: usize,
    corpus: &mut Corpus,
    (is_done, stop): (&dyn Fn(u64) -> bool, &AtomicBool),
    on_progress: &mut dyn FnMut(CampaignEvent) -> Result<(), E>,
    keep: &mut Keep<'_, E>,
) -> Result<(), E> {
    run_scored((spec, swarm), runner, jobs, corpus, (is_done, stop), &mut |event| on_progress(event.into()), keep)
}

/// Like [`run`], with all metrics of each case.
///
/// # Errors
/// As for [`run`].
pub fn run_scored<R: Runner, E>(
    (spec, swarm): (&Spec, &Swarm),
    runner: &R,
    jobs: usize,
    corpus: &mut Corpus,
    (is_done, stop): (&dyn Fn(u64) -> bool, &AtomicBool),
    on_progress: &mut dyn FnMut(ScoredEvent) -> Result<(), E>,
    keep: &mut Keep<'_, E>,
) -> Result<(), E> {
    loop {
        let first = spec.from + corpus.generations * GENERATION;
        let end = spec.to.unwrap_or(u64::MAX).min(first.saturating_add(GENERATION));
        if first >= end || stop.load(Ordering::Relaxed) {
            return Ok(());
        }
        let planned: Vec<Planned> = (first..end).map(|number| plan(swarm, corpus, number)).collect();
        let mut ran: BTreeMap<usize, Trace> = BTreeMap::new();
        run_generation(&planned, runner, jobs, stop, &mut |event| match event {
            Some(CaseOutcome { index, result, record, trace }) => {
                ran.insert(index, trace);
                if is_done(result.seed) { Ok(()) } else { on_progress(ScoredEvent::Finished(result, record)) }
            }
            None => on_progress(ScoredEvent::Tick),
        })?;
        if ran.len() < planned.len() {
            // Interrupted. On resume, the same generation is planned again.
            return Ok(());
        }
        let admitted: Vec<Admitted> = planned
            .into_iter()
            .zip(ran.into_values())
            .filter_map(|(planned, trace)| {
                let Planned { number, case, parent } = planned;
                let explicit = case.schedule.written_into(&case.scenario);
                let jars = if is_hosted(&explicit) { " --kafka-jars JARS" } else { "" };
                let flags = format!("{}{jars}", case.seeds.flags());
                let is_new = corpus.add(Found { number, parent, case, trace });
                is_new.then(|| (number, format!("# Run it with `sim run FILE {flags}`.\n{}", explicit.to_yaml())))
            })
            .collect();
        corpus.generations += 1;
        keep(corpus, &admitted)?;
    }
}

/// Generates or mutates case `number`.
fn plan(swarm: &Swarm, corpus: &Corpus, number: u64) -> Planned {
    let mut random = Random::new(number, Purpose::Search, 0);
    let parent = if number.is_multiple_of(FRESH) { None } else { corpus.choose(&mut random) };
    let Some(parent) = parent else {
        return Planned { number, case: swarm.case(number), parent: None };
    };
    let config_number = parent.seeds.start_up;
    let scenario = Arc::new(swarm.world(config_number));
    let other = corpus.other_of(config_number, parent.number, &mut random);
    let every_kind = swarm.every_kind(&scenario);
    let material = Material {
        scenario: &scenario,
        every_kind: &every_kind,
        moments: &parent.moments,
        other: other.map(|entry| &entry.schedule),
    };
    let schedule = mutate(&parent.schedule, material, &mut random);
    // Occasionally use a new seed. Mutating only the schedule cannot find failures that depend on the run's other
    // randomness.
    let faults = if random.chance(3, 4) { parent.seeds.faults } else { number };
    let case = swarm.case_with(scenario, Seeds { start_up: config_number, faults }, schedule);
    Planned { number, case, parent: Some(parent.number) }
}

/// Runs the cases of a generation, grouped by configuration.
fn run_generation<R: Runner, E>(
    planned: &[Planned],
    runner: &R,
    jobs: usize,
    stop: &AtomicBool,
    on_ran: &mut dyn FnMut(Option<CaseOutcome>) -> Result<(), E>,
) -> Result<(), E> {
    let mut configurations: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    for (index, planned) in planned.iter().enumerate() {
        configurations.entry(planned.case.seeds.start_up).or_default().push(index);
    }
    let configurations: Vec<(u64, Vec<usize>)> = configurations.into_iter().collect();
    let next = AtomicUsize::new(0);
    std::thread::scope(|scope| {
        let (sender, receiver) = mpsc::channel();
        for _ in 0..jobs.max(1) {
            let sender = sender.clone();
            let configurations = &configurations;
            let next = &next;
            let worker = std::thread::Builder::new().name(faultline_record::threads::name());
            let started = worker.spawn_scoped(scope, move || {
                while let Some((config_number, indices)) = configurations.get(next.fetch_add(1, Ordering::Relaxed)) {
                    let scenario = &planned[indices[0]].case.scenario;
                    let mut started_up = Trace::new(scenario);
                    let started = runner.start_up(scenario, *config_number, &mut started_up);
                    for &index in indices {
                        if stop.load(Ordering::Relaxed) {
                            return;
                        }
                        let Planned { number, case, .. } = &planned[index];
                        let mut trace = started_up.clone();
                        let ran = case::run_scored(runner, &started, *number, case, &mut trace);
                        let (result, record) = triage::complete(runner, ran);
                        if sender.send(CaseOutcome { index, result, record, trace }).is_err() {
                            return;
                        }
                    }
                }
            });
            started.expect("the system can start a thread");
        }
        drop(sender);
        loop {
            let event = match receiver.recv_timeout(TICK) {
                Ok(ran) => Some(ran),
                Err(RecvTimeoutError::Timeout) => None,
                Err(RecvTimeoutError::Disconnected) => return Ok(()),
            };
            if let Err(error) = on_ran(event) {
                stop.store(true, Ordering::Relaxed);
                return Err(error);
            }
        }
    })
}

/// Returns whether a random campaign also runs this case, in which case its seed is enough to repeat it.
pub fn is_drawn(seeds: Seeds) -> bool {
    seeds == seeds_of(seeds.faults) && seeds.start_up == world_of(seeds.faults)
}

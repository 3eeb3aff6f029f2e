//! Measures how many known bugs a search finds per CPU second.
//!
//! A *pool* of rare bugs is enabled at once, which measures twenty bugs for the price of one. A *find* is one bug in one
//! generated cluster, since further failures there are mostly repetitions.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::ops::ControlFlow;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use cpu_time::ProcessTime;
use faultline_record::record::Record;
use faultline_record::subject::Subject;
use faultline_record::threads::with_threads;
use faultline_run::run::Simulator;
use faultline_scenario::swarm::Swarm;
use faultline_types::defect::Defect;
use rayon::prelude::*;

use super::campaign::{self, CampaignEvent};
use super::case::{Forks, Guarded};
use super::hunt::SearchTarget;
use super::spec::Spec;

/// Schedules between two attributions. It bounds the recordings in memory.
const BLOCK: u64 = 512;

/// The failures that one bug caused.
#[derive(Debug, Default)]
pub struct Finds {
    /// The numbers of the generated clusters.
    pub clusters: BTreeSet<u64>,
    /// The seeds, in ascending order.
    pub seeds: Vec<u64>,
}

/// The result of a search with a pool of bugs.
#[derive(Debug, Default)]
pub struct PoolSearch {
    /// Number of schedules run.
    pub schedules: u64,
    /// CPU time of generating and running them, without the reruns that attribute failures.
    pub cpu_time: Duration,
    /// The bugs that were found.
    pub found: BTreeMap<Defect, Finds>,
    /// Number of failures that need bugs, but that no single fix prevents.
    pub shared: u64,
    /// The violated invariant of each seed that also fails with every bug fixed.
    pub without_bugs: BTreeMap<u64, String>,
}

/// The reason for a failure.
enum Blame {
    Bug(Defect),
    SeveralBugs,
    NoBug,
}

impl PoolSearch {
    /// Runs the seeds of `spec` until `stop` is set. Its scenario has `pool` enabled. `on_run` receives the number of
    /// finished schedules.
    ///
    /// # Panics
    /// If `spec` has no last seed.
    pub fn run(
        (spec, swarm): (&Spec, &Swarm),
        pool: &[Defect],
        (jobs, stop): (usize, &AtomicBool),
        on_run: &mut dyn FnMut(u64),
    ) -> Self {
        let end = spec.to.expect("a pool is searched in a range of seeds");
        let mut search = Self::default();
        let mut from = spec.from;
        while from < end && !stop.load(Ordering::Relaxed) {
            let to = from.saturating_add(BLOCK).min(end);
            let block = Spec { from, to: Some(to), ..spec.clone() };
            let mut failed = BTreeMap::new();
            let began = ProcessTime::now();
            let Ok(()) = campaign::run(&block, swarm, &Forks, jobs, &|_| false, stop, &mut |event| {
                if let CampaignEvent::Finished(result, record) = event {
                    search.schedules += 1;
                    on_run(search.schedules);
                    if let (Some(failure), Some(record)) = (result.failure, record) {
                        failed.insert(result.seed, (failure.law, record));
                    }
                }
                Ok::<(), Infallible>(())
            });
            search.cpu_time += began.elapsed();

            let attribute = |(seed, (law, record)): (u64, (String, Box<Record>))| {
                let blame = search.blame(&record, &law, pool);
                (seed, law, blame)
            };
            let blamed: Vec<_> = with_threads(jobs, || failed.into_par_iter().map(attribute).collect());
            for (seed, law, blame) in blamed {
                search.add(seed, spec.world_of(seed), law, &blame);
            }
            from = to;
        }
        search
    }

    /// Returns the number of pairs of a bug and a cluster in which it was found.
    pub fn finds(&self) -> usize {
        self.found.values().map(|finds| finds.clusters.len()).sum()
    }

    /// Tests the bugs that are known to violate the invariant first. Fixing any other may only have shifted the timing.
    fn blame(&self, failed: &Record, law: &str, pool: &[Defect]) -> Blame {
        let mut pool = pool.to_vec();
        // The most frequent bug is the most likely, which saves reruns.
        pool.sort_by_key(|bug| Reverse(self.found.get(bug).map_or(0, |finds| finds.seeds.len())));
        let (suspects, others): (Vec<Defect>, _) = pool.into_iter().partition(|bug| bug.facts().laws.contains(&law));
        if let Some(bug) = suspects.into_iter().find(|bug| bug.did(failed)) {
            return Blame::Bug(bug);
        }
        let fixed = failed.scenario.repaired();
        let Ok(outcome) =
            Guarded(Simulator).run(&fixed, failed.seeds, &failed.schedule, &mut |_| ControlFlow::Continue(()));
        if outcome.violation.is_some_and(|violation| violation.law == law) {
            return Blame::NoBug;
        }
        others.into_iter().find(|bug| bug.did(failed)).map_or(Blame::SeveralBugs, Blame::Bug)
    }

    fn add(&mut self, seed: u64, cluster: u64, law: String, blame: &Blame) {
        match blame {
            Blame::Bug(bug) => {
                let finds = self.found.entry(*bug).or_default();
                finds.clusters.insert(cluster);
                finds.seeds.push(seed);
            }
            Blame::SeveralBugs => self.shared += 1,
            Blame::NoBug => {
                self.without_bugs.insert(seed, law);
            }
        }
    }
}

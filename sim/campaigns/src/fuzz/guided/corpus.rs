//! The corpus: schedules that reached new coverage, weighted by how rare that coverage is.

use std::collections::BTreeMap;

use faultline_scenario::Seeds;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::swarm::Case;
use faultline_types::random::Random;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::trace::Trace;

/// Weight of a coverage feature that only one case has reached.
const RARE: u64 = 1_000_000;

/// A schedule in the corpus.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The case's number.
    pub number: u64,
    /// The case that it was mutated from.
    pub parent: Option<u64>,
    /// Its seeds. The warm-up seed identifies the configuration.
    pub seeds: Seeds,
    /// The fault schedule.
    pub schedule: Schedule,
    /// The features that it was the first to reach.
    pub features: Vec<u64>,
    /// Times of interesting events in its run.
    pub moments: Vec<Span>,
}

/// A finished case, to be offered to the corpus.
#[derive(Debug)]
pub struct Found {
    /// The case's number.
    pub number: u64,
    /// The case that it was mutated from.
    pub parent: Option<u64>,
    /// The case.
    pub case: Case,
    /// Its coverage.
    pub trace: Trace,
}

/// The state of a guided search.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Corpus {
    /// Number of completed generations.
    pub generations: u64,
    /// The schedules, by ascending number.
    pub entries: Vec<Entry>,
    /// Number of cases that reached each feature.
    reached: BTreeMap<u64, u32>,
    /// Number of cases mutated from each entry.
    children: BTreeMap<u64, u32>,
}

impl Corpus {
    /// Records a case's coverage, and keeps its schedule if it reached a new feature. Returns whether it was kept.
    pub fn add(&mut self, found: Found) -> bool {
        let Found { number, parent, case, trace } = found;
        if let Some(parent) = parent {
            *self.children.entry(parent).or_default() += 1;
        }
        let (features, moments) = trace.finish();
        let mut new = Vec::new();
        for feature in features {
            let count = self.reached.entry(feature).or_default();
            if *count == 0 {
                new.push(feature);
            }
            *count = count.saturating_add(1);
        }
        let is_new = !new.is_empty();
        if is_new {
            let Case { seeds, schedule, .. } = case;
            self.entries.push(Entry { number, parent, seeds, schedule, features: new, moments });
        }
        is_new
    }

    /// Picks a schedule to mutate, favouring those with rare features and few children.
    pub fn choose(&self, random: &mut Random) -> Option<&Entry> {
        if self.entries.is_empty() {
            return None;
        }
        let energies: Vec<u64> = self.entries.iter().map(|entry| self.energy(entry)).collect();
        Some(&self.entries[random.weighted(&energies)])
    }

    /// Picks another schedule of the same configuration.
    pub fn other_of(&self, config_number: u64, than: u64, random: &mut Random) -> Option<&Entry> {
        let is_other = |entry: &&Entry| entry.seeds.start_up == config_number && entry.number != than;
        let others: Vec<&Entry> = self.entries.iter().filter(is_other).collect();
        (!others.is_empty()).then(|| *random.pick(&others))
    }

    /// Returns the total number of features reached.
    pub fn features(&self) -> usize {
        self.reached.len()
    }

    fn energy(&self, entry: &Entry) -> u64 {
        let rarity = |feature: &u64| RARE / u64::from(self.reached.get(feature).copied().unwrap_or(1).max(1));
        // Cap the weight: a schedule that reached very many new features merely ran early in the search.
        let rarity = entry.features.iter().map(rarity).sum::<u64>().min(8 * RARE);
        let children = u64::from(self.children.get(&entry.number).copied().unwrap_or(0));
        (rarity / (1 + children)).max(1)
    }
}

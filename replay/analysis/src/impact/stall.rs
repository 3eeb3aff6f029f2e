//! Selects the main causes among the chains that were sampled during stalls.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::FaultId;
use faultline_types::time::{Instant, Span};

use super::cause::{Cause, CauseId, Symptom};
use super::diagnosis::Chain;
use super::state::State;

/// Interval between diagnoses. Every stall is sampled at least once.
pub(super) const SAMPLE: Span = Span::from_ms(500);
/// A reason is a main cause of a stall if it held in at least 1 / `MAIN_SHARE` of the samples.
const MAIN_SHARE: u64 = 5;
/// So is a reason that blocked the client for this long, however long the catch-up over a saturated connection took.
const LONG_BLOCK: Span = Span::from_secs(30);

/// The chains seen during one stall, each with its first moment and its number of samples.
#[derive(Clone, Debug, Default)]
pub(super) struct Samples {
    chains: ChunkedMap<Chain, (Instant, u64)>,
    count: u64,
}

impl Samples {
    pub(super) fn add(&mut self, chains: impl IntoIterator<Item = Chain>, now: Instant) {
        self.count += 1;
        for chain in chains {
            self.chains.entry(chain).or_insert((now, 0)).1 += 1;
        }
    }

    /// The time that the samples cover.
    pub(super) fn duration(&self) -> Span {
        SAMPLE * self.count
    }

    /// Adds to a chain the other faults that blocked its client in the same way for a main share of the stall.
    fn with_all_faults(&self, chain: &Chain) -> Chain {
        let mut merged = chain.clone();
        for (other, (_, samples)) in &self.chains {
            if other.id() == chain.id() && other.reason.is_blocking() && samples * MAIN_SHARE >= self.count {
                merged.faults.extend(&other.faults);
            }
        }
        merged
    }

    /// The main chains with their first moment and duration, one of each kind, the most important first.
    pub(super) fn main(&self) -> Vec<(&Chain, Instant, Span)> {
        // Chains of one kind differ in details, such as the number of replicas that are down. Report the most frequent
        // one for each kind.
        let mut kinds: ChunkedMap<CauseId, (u64, &Chain, Instant, u64)> = ChunkedMap::new();
        for (chain, (at, samples)) in &self.chains {
            let (most, commonest, first, all) = kinds.entry(chain.id()).or_insert((0, chain, *at, 0));
            *all += samples;
            if samples > most {
                (*most, *commonest, *first) = (*samples, chain, *at);
            }
        }
        let mut main: Vec<_> = kinds.into_values().map(|(_, chain, at, samples)| (chain, at, samples)).collect();
        // A request that is making progress waits for nothing, so some samples of any stall find nothing.
        main.retain(|(chain, _, samples)| chain.is_known() || samples * 2 > self.count);
        main.sort_by_key(|(_, _, samples)| std::cmp::Reverse(*samples));
        let longest = main.first().map_or(0, |(_, _, samples)| *samples);
        let is_catch_up = main.first().is_some_and(|(chain, ..)| chain.id() == CauseId::Overload);
        let began_it =
            |chain: &Chain, samples| is_catch_up && chain.reason.is_blocking() && SAMPLE * samples >= LONG_BLOCK;
        main.retain(|(chain, _, samples)| {
            *samples == longest || samples * MAIN_SHARE >= self.count || began_it(chain, *samples)
        });
        main.sort_by_key(|(chain, _, samples)| !began_it(chain, *samples));
        main.into_iter().map(|(chain, at, samples)| (chain, at, SAMPLE * samples)).collect()
    }
}

/// The samples of one client's successive stalls.
#[derive(Clone, Debug, Default)]
pub(super) struct Episodes(Vec<(Instant, Samples)>);

impl Episodes {
    /// Adds a sample, which begins a new stall unless it directly follows the last one.
    pub(super) fn add(&mut self, chains: impl IntoIterator<Item = Chain>, now: Instant) {
        let mut samples = self.0.pop_if(|(last, _)| now - *last <= SAMPLE).unwrap_or_default().1;
        samples.add(chains, now);
        self.0.push((now, samples));
    }

    /// Returns the samples of the stall that a sample at `now` would continue.
    pub(super) fn current(&self, now: Instant) -> Option<&Samples> {
        self.0.last().filter(|(last, _)| now - *last <= SAMPLE).map(|(_, samples)| samples)
    }

    /// Returns the faults behind the main chains of the stall that lasted until `at` or beyond.
    pub(super) fn faults_at(&self, at: Instant) -> Vec<FaultId> {
        let covers = |(last, samples): &&(Instant, Samples)| *last + SAMPLE >= at && *last <= at + samples.duration();
        let chains = self.0.iter().filter(covers).flat_map(|(_, samples)| samples.main());
        chains.flat_map(|(chain, ..)| chain.faults.iter().copied()).collect()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Samples> {
        self.0.iter().map(|(_, samples)| samples)
    }
}

/// One cause per kind, from the longest of `stalls` that has it. The causes of the longest stall come first.
pub(super) fn causes<'a>(stalls: impl Iterator<Item = &'a Samples>, explains: Symptom, state: &State) -> Vec<Cause> {
    let mut stalls: Vec<&Samples> = stalls.collect();
    stalls.sort_by_key(|samples| std::cmp::Reverse(samples.count));
    let mut causes: Vec<Cause> = Vec::new();
    for stall in stalls {
        for (chain, at, duration) in stall.main() {
            if !causes.iter().any(|cause| cause.id == chain.id()) {
                causes.push(Cause { duration, ..stall.with_all_faults(chain).cause(explains, at, state) });
            }
        }
    }
    causes
}

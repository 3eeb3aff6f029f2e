//! Selects the main causes among the chains that were sampled during stalls.

use std::collections::BTreeSet;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::FaultId;
use faultline_types::time::{Instant, Span};

use super::STALL;
use super::cause::{CauseId, Symptom};
use super::diagnosis::{Chain, Reason, Sampled};
use super::parts::TypedCause;
use super::state::State;

/// Interval between diagnoses. Every stall is sampled at least once.
pub(super) const SAMPLE: Span = Span::from_ms(500);
/// A reason is a main cause of a stall if it held in at least 1 / `MAIN_SHARE` of the samples.
pub(super) const MAIN_SHARE: u64 = 5;
/// So is a reason that blocked the client for this long, however long the catch-up over a saturated connection took.
const LONG_BLOCK: Span = Span::from_secs(30);

/// The chains seen during one stall, each with its samples.
#[derive(Clone, Debug, Default)]
pub(super) struct Samples {
    chains: ChunkedMap<Chain, Seen>,
    count: u64,
}

#[derive(Clone, Copy, Debug)]
struct Seen {
    first: Instant,
    last: Instant,
    samples: u64,
}

impl Samples {
    pub(super) fn add(&mut self, chains: impl IntoIterator<Item = Chain>, now: Instant) {
        self.count += 1;
        for chain in chains {
            let seen = self.chains.entry(chain).or_insert(Seen { first: now, last: now, samples: 0 });
            seen.last = now;
            seen.samples += 1;
        }
    }

    /// The time that the samples cover.
    pub(super) fn duration(&self) -> Span {
        SAMPLE * self.count
    }

    /// Returns the samples of the chains that were seen only within a period.
    pub(super) fn within(&self, from: Instant, until: Instant) -> Self {
        let mut part = Self::default();
        for (chain, seen) in self.chains.iter().filter(|(_, seen)| from <= seen.first && seen.last <= until) {
            part.chains.insert(chain.clone(), *seen);
            part.count += seen.samples;
        }
        part
    }

    /// Checks the premise of one of the sampled chains, and returns what the wait was for.
    pub(super) fn settle(&self, chain: &Chain, state: &State) -> Chain {
        let Some((premise, seen)) = chain.premise().zip(self.chains.get(chain)) else { return chain.settled(true) };
        let stalled_at = self.chains.values().map(|seen| seen.first).min().unwrap_or_default();
        // A wait persists while its details change, such as whether the broker is still down or already starting. A
        // timer also runs on while something else delays the event.
        let goes_on = |other: &Chain| {
            (other.premise() == Some(premise) || premise.is_event()) && other.faults.is_superset(&chain.faults)
        };
        let same = self.chains.iter().filter(|(other, _)| goes_on(other));
        let last = same.fold(seen.last, |last, (_, other)| last.max(other.last));
        let sampled = Sampled { stalled_at, first: seen.first, last };

        let mut settled = chain.settled(premise.holds(sampled, state));
        if let Reason::IsrShrink { timeout, .. } = &mut settled.reason
            && let Some(fired) = premise.timeout(sampled, state)
        {
            *timeout = fired;
        }
        settled
    }

    /// Returns the chains after their premises have been checked, each with its first moment and its number of samples.
    fn settled(&self, state: &State) -> ChunkedMap<Chain, (Instant, u64)> {
        let mut settled = ChunkedMap::new();
        for (chain, seen) in &self.chains {
            let (first, samples) = settled.entry(self.settle(chain, state)).or_insert((seen.first, 0));
            *first = seen.first.min(*first);
            *samples += seen.samples;
        }
        settled
    }

    /// Returns the faults that held the stall up for a second or more, and that `main` does not name.
    fn faults_besides(&self, main: &Chain, state: &State) -> BTreeSet<FaultId> {
        let mut samples: ChunkedMap<FaultId, u64> = ChunkedMap::new();
        for (chain, (_, count)) in self.settled(state).iter().filter(|(chain, _)| chain.is_known()) {
            for fault in chain.faults.difference(&main.faults) {
                *samples.entry(*fault).or_default() += count;
            }
        }
        samples.iter().filter(|(_, count)| SAMPLE * **count >= STALL).map(|(fault, _)| *fault).collect()
    }

    /// The main chains with their first moment and duration, one of each kind, the most important first.
    pub(super) fn main(&self, state: &State) -> Vec<(Chain, Instant, Span)> {
        let chains = self.settled(state);
        // Chains of one kind differ in details, such as the number of replicas that are down. Report the most frequent
        // one for each kind.
        let mut kinds: ChunkedMap<CauseId, (u64, &Chain, Instant, u64)> = ChunkedMap::new();
        for (chain, (at, samples)) in &chains {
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

        // Add the other faults that blocked the client in the same way for a main share of the stall.
        let with_all_faults = |chain: &Chain| {
            let mut merged = chain.clone();
            for (other, (_, samples)) in &chains {
                if other.id() == chain.id() && other.reason.is_blocking() && samples * MAIN_SHARE >= self.count {
                    merged.faults.extend(&other.faults);
                }
            }
            merged
        };
        main.into_iter().map(|(chain, at, samples)| (with_all_faults(chain), at, SAMPLE * samples)).collect()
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
    pub(super) fn faults_at(&self, at: Instant, state: &State) -> Vec<FaultId> {
        let covers = |(last, samples): &&(Instant, Samples)| *last + SAMPLE >= at && *last <= at + samples.duration();
        let chains = self.0.iter().filter(covers).flat_map(|(_, samples)| samples.main(state));
        chains.flat_map(|(chain, ..)| chain.faults).collect()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Samples> {
        self.0.iter().map(|(_, samples)| samples)
    }
}

/// One cause per kind, from the longest of `stalls` that has it. The causes of the longest stall come first.
pub(super) fn causes<'a>(
    stalls: impl Iterator<Item = &'a Samples>,
    explains: Symptom,
    state: &State,
) -> Vec<TypedCause> {
    let mut stalls: Vec<&Samples> = stalls.collect();
    stalls.sort_by_key(|samples| std::cmp::Reverse(samples.count));
    causes_in_order(stalls, explains, state)
}

/// One cause per kind, from the first of `stalls` that has it.
pub(super) fn causes_in_order(stalls: Vec<&Samples>, explains: Symptom, state: &State) -> Vec<TypedCause> {
    let mut causes: Vec<TypedCause> = Vec::new();
    for stall in stalls {
        for (chain, at, duration) in stall.main(state) {
            if causes.iter().any(|cause| cause.id == chain.id()) {
                continue;
            }
            let mut cause = TypedCause { duration, ..chain.cause(explains, at, state) };
            // The first cause accounts for the whole of the longest stall.
            if causes.is_empty() {
                cause.parts.other_faults = state.faults.described(&mut stall.faults_besides(&chain, state).into_iter());
            }
            causes.push(cause);
        }
    }
    causes
}

//! Time in which applications could not complete a transaction. They send nothing while a call blocks, so no write
//! stall shows it.

use faultline_scenario::deployment::ProcessKind;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ClusterId, ProcessId};
use faultline_types::kafka::transaction::events::{Call, TxnEvent};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::{Instant, Span};

use super::blocker::{Blocker, Blockers, Situation};
use super::results::TransactionWait;
use super::settings;
use crate::impact::STALL;
use crate::impact::cause::{CauseId, Symptom};
use crate::impact::parts::TypedCause;
use crate::impact::state::State;
use crate::timeline::about;

/// Follows the modelled applications. Real ones do not show when their calls begin.
#[derive(Clone, Debug, Default)]
pub(super) struct Waits {
    /// The moment from which each application waits. It is in the future until the transaction is due to end.
    open: ChunkedMap<ProcessId, (Instant, Blockers)>,
    past: Vec<(ProcessId, Instant, Instant, Blockers)>,
    /// Applications that have stopped permanently, and when.
    stopped: ChunkedMap<ProcessId, Instant>,
    /// The end of each application's last pause, which is reported as downtime instead.
    resumed: ChunkedMap<ProcessId, Instant>,
    /// The samples since the last call of each application that is not known to wait. A script's call shows its
    /// duration only when it returns.
    recent: ChunkedMap<ProcessId, Vec<(Instant, Blocker)>>,
    unsent: u64,
    has_ended: bool,
}

impl Waits {
    pub(super) fn observe(&mut self, seen: &Observed, state: &State) {
        let who = seen.process;
        let now = seen.at;
        // A script keeps transactions open, and delays its first call, on purpose.
        let interval = || settings(who, state).filter(|it| it.calls.is_empty()).map(|it| it.commit_interval);
        match &seen.what {
            _ if self.has_ended => {}
            Observation::LastRead => self.close_all(now, state),
            Observation::Up if interval().is_some() => {
                if let Some(since) = self.stopped.remove(&who) {
                    self.count_unsent(who, now.max(since) - since, state);
                }
                self.open(who, now, state);
            }
            Observation::Up if settings(who, state).is_some() => _ = self.recent.insert(who, Vec::new()),
            Observation::Down { .. } | Observation::Pause => self.close(who, now, state),
            Observation::Resume => _ = self.resumed.insert(who, now),
            Observation::Transaction { event } => match **event {
                TxnEvent::Began { .. } => {
                    self.close(who, now, state);
                    interval().into_iter().for_each(|interval| self.open(who, now + interval, state));
                }
                TxnEvent::Returned { call, error, took, .. } => {
                    self.open(who, now - took, state);
                    let recent = std::mem::take(self.recent.entry(who).or_default());
                    if let Some((from, blockers)) = self.open.get_mut(&who) {
                        recent.into_iter().filter(|(at, _)| at >= from).for_each(|(at, it)| blockers.add(it, at));
                    }
                    self.count_unsent(who, took.min(now - self.running_since(who, state).min(now)), state);
                    if error.is_none() && call != Call::SendOffsets {
                        self.close(who, now, state);
                    }
                }
                // The wait for the call that failed stays open, since the application never begins again.
                TxnEvent::Stopped(_) => _ = self.stopped.insert(who, now.max(state.start)),
                _ => {}
            },
            _ => {}
        }
    }

    fn open(&mut self, who: ProcessId, from: Instant, state: &State) {
        let from = from.max(self.running_since(who, state));
        let (known, _) = self.open.entry(who).or_insert_with(|| (from, Blockers::default()));
        *known = from.min(*known);
    }

    /// Returns the moment from which an application's waits count: the end of the warm-up or of its last pause.
    fn running_since(&self, who: ProcessId, state: &State) -> Instant {
        self.resumed.get(&who).map_or(state.start, |at| state.start.max(*at))
    }

    fn close(&mut self, who: ProcessId, now: Instant, state: &State) {
        if let Some((from, blockers)) =
            self.open.remove(&who).filter(|(from, _)| now >= *from + shortest_wait(who, state))
        {
            self.past.push((who, from, now, blockers));
        }
    }

    fn close_all(&mut self, now: Instant, state: &State) {
        while let Some(who) = self.open.keys().next().copied() {
            self.close(who, now, state);
        }
        for (who, since) in std::mem::take(&mut self.stopped) {
            self.count_unsent(who, now.max(since) - since, state);
        }
        self.has_ended = true;
    }

    fn count_unsent(&mut self, who: ProcessId, blocked: Span, state: &State) {
        if let Some(ProcessKind::Producer { of, .. }) = state.deployment.process(who).map(|it| &it.kind)
            && blocked >= shortest_wait(who, state)
        {
            self.unsent += blocked.as_ns() / state.scenario.workload.interval(*of).as_ns().max(1);
        }
    }

    pub(super) fn sample(&mut self, situation: &Situation<'_>) {
        let state = situation.state;
        for (who, (_, blockers)) in self.open.iter_mut().filter(|(_, (from, _))| state.now >= *from + STALL / 2) {
            if let Some(id) = state.deployment.process(*who).and_then(|it| it.transactional_id()) {
                blockers.add(situation.of_application(*who, &id), state.now);
            }
        }
        for (who, samples) in self.recent.iter_mut().filter(|(who, _)| !self.open.contains_key(who)) {
            if let Some(id) = state.deployment.process(*who).and_then(|it| it.transactional_id()) {
                samples.push((state.now, situation.of_application(*who, &id)));
            }
        }
    }

    /// Returns the waits, the cause of the longest of each kind, and the number of records that were never sent.
    pub(super) fn finish(
        mut self,
        now: Instant,
        cluster: ClusterId,
        state: &State,
    ) -> (Vec<TransactionWait>, Vec<TypedCause>, u64) {
        self.close_all(now, state);
        self.past.sort_by_key(|(_, from, ..)| *from);
        let mut causes: ChunkedMap<CauseId, TypedCause> = ChunkedMap::new();
        for (who, from, until, blockers) in &self.past {
            let duration = *until - *from;
            let is_longest = |id| causes.get(&id).is_none_or(|known| known.duration < duration);
            if let Some(blocker) = blockers.main(state).filter(|it| is_longest(it.id())) {
                let name = state.name(*who);
                let text = format!("{name} could not complete a transaction for {}, because", about(duration));
                let mut parts = blocker.parts(*who, state).after(&text);
                if let Some(aftermath) = blockers.aftermath(*who, state) {
                    parts.add(aftermath);
                }
                let cause = TypedCause::new(blocker.id(), Symptom::WriteOutage, *from, parts);
                causes.insert(blocker.id(), TypedCause { duration, fix: blocker.fix(state), ..cause });
            }
        }
        let waits =
            self.past.iter().map(|&(producer, from, until, _)| TransactionWait { cluster, producer, from, until });
        (waits.collect(), causes.into_values().collect(), self.unsent)
    }
}

/// Returns the shortest wait that counts. Before it aborts on purpose, an application waits for its lingering batches.
fn shortest_wait(who: ProcessId, state: &State) -> Span {
    STALL + Span::from_ms(state.producer_config(who).map_or(0, |config| config.linger_ms).into())
}

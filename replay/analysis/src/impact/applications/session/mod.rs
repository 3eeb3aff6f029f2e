//! The behaviour of the real applications in a session of `sim serve`.
//!
//! A real client does not report what it wants or waits for. The evidence is the journal of its requests, the
//! responses, and samples of what it could have reached. It is collected up to the end of the session, and evaluated
//! afterwards, because only later requests show whether a silence was a wait.

mod cadence;
mod connections;
mod consumers;
mod failovers;
mod lockouts;
mod obstacles;
mod position;
mod producers;
mod readers;
mod stalls;
mod writes;

use faultline_types::application::ClientInput;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ClusterId, Group, ProcessId, TopicPartition};
use faultline_types::kafka::transaction::events::{StateCause, TxnEvent};
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;

use self::connections::{Connections, Journal, barrier};
use self::failovers::Failovers;
use self::readers::Readers;
use self::writes::Writes;
use crate::checks::ledger::{Ledger, Txn};
use crate::checks::losses::Losses;
use crate::impact::diagnosis::{Chain, Diagnosis};
use crate::impact::parts::TypedCause;
use crate::impact::served::{Finding, Review};
use crate::impact::stall::{self, SAMPLE};
use crate::impact::state::State;
use crate::impact::transactions::{TransactionRecorder, is_of_transaction};
use crate::impact::{ReadStall, Reader, Symptom};

/// The evidence from the journal of one cluster's session.
#[derive(Clone, Debug)]
pub(in crate::impact) struct Session {
    cluster: ClusterId,
    journal: Journal,
    /// The end of the session. The run continues until the cluster has recovered.
    pub(in crate::impact) end: Instant,
    has_ended: bool,
    first_fault: Option<Instant>,
    connections: Connections,
    writes: Writes,
    readers: Readers,
    pub(super) failovers: Failovers,
    /// The clients whose hosts have no power, and since when.
    down: ChunkedMap<ProcessId, Instant>,
    /// A broker that each producer could not reach at the last sample.
    unreachable: ChunkedMap<ProcessId, ProcessId>,
    /// The last time that each client got an error that failed its transaction.
    refused: ChunkedMap<ProcessId, Instant>,
}

/// A cluster at the moment of a sample.
pub(in crate::impact) struct Sampling<'a> {
    pub(in crate::impact) state: &'a State,
    pub(in crate::impact) diagnosis: &'a Diagnosis<'a>,
    pub(in crate::impact) transactions: &'a TransactionRecorder,
    pub(in crate::impact) ledger: &'a Ledger,
}

impl Session {
    /// Returns `None` if the run is no session.
    pub(super) fn of(cluster: ClusterId, state: &State) -> Option<Self> {
        let journal = Journal::of(state)?;
        Some(Self {
            cluster,
            end: journal.end(),
            has_ended: false,
            first_fault: None,
            connections: Connections::new(&journal),
            writes: Writes::new(&journal),
            readers: Readers::default(),
            failovers: Failovers::default(),
            down: ChunkedMap::new(),
            unreachable: ChunkedMap::new(),
            refused: ChunkedMap::new(),
            journal,
        })
    }

    /// Handles the clients' inputs up to `now`.
    pub(super) fn advance(&mut self, now: Instant, state: &State) {
        while let Some((at, client, input)) = self.journal.pop(now) {
            self.connections.on_input(at, client, &input, state);
            if let ClientInput::Request(_, request) = &input {
                self.writes.on_request(at, client, request);
                self.readers.on_request(at, client, request);
            }
        }
        if now > self.end && !std::mem::replace(&mut self.has_ended, true) {
            self.writes.end(self.end);
        }
    }

    /// Handles an observation, after [`Self::advance`] to its time.
    pub(super) fn observe(&mut self, seen: &Observed, state: &State) {
        if self.has_ended {
            return;
        }
        self.connections.observe(seen);
        self.writes.observe(seen);
        self.readers.observe(seen, state);
        match &seen.what {
            Observation::FaultBegin { .. } => _ = self.first_fault.get_or_insert(seen.at),
            Observation::Down { .. } if state.is_application(seen.process) => {
                self.down.insert(seen.process, seen.at);
            }
            Observation::Up if seen.at < self.end => _ = self.down.remove(&seen.process),
            Observation::Transaction { event } => match **event {
                TxnEvent::Refused { error, .. } if is_of_transaction(error) => {
                    self.refused.insert(seen.process, seen.at);
                }
                _ => {}
            },
            _ => {}
        }
    }

    pub(super) fn sample(&mut self, sampling: &Sampling<'_>) {
        let state = sampling.state;
        self.advance(state.now, state);
        if state.now >= self.end {
            return;
        }
        self.writes.sample(sampling);
        self.readers.sample(sampling);
        if self.first_fault.is_some() {
            self.connections.sample(state);
            let away =
                |client| Some((client, state.started_brokers().find(|it| barrier(client, *it, state).is_some())?));
            self.unreachable = self.writes.flows.keys().filter_map(|(client, _)| away(*client)).collect();
        }
    }

    /// Explains a member that cannot read or commit to a partition because its group is rebalancing.
    pub(super) fn rebalance(
        &self,
        client: ProcessId,
        group: &Group,
        partition: TopicPartition,
        diagnosis: &Diagnosis<'_>,
        now: Instant,
    ) -> Option<Chain> {
        let progress = self.readers.all.get(&Reader::Group(group.clone()))?;
        diagnosis.real_rebalance(client, group, partition, |member| progress.silent(member, now))
    }

    /// Returns whether a transaction ended without a commit only because its instance was replaced, or because the
    /// session ended. No application saw it fail.
    pub(in crate::impact) fn is_cut_short(&self, txn: &Txn, ledger: &Ledger) -> bool {
        if self.refused.get(&txn.producer).is_some_and(|at| *at >= txn.began) {
            return false;
        }
        let decided = txn.decision.map_or(Instant::MAX, |decision| decision.at);
        let ended = txn.end.map_or(Instant::MAX, |end| end.at);
        let has_timed_out = txn.decision.is_some_and(|it| it.cause == StateCause::Timeout);
        match self.connections.exit_after(txn.producer, txn.last_send).filter(|exit| *exit <= ended) {
            _ if txn.decision.is_some_and(|it| it.cause == StateCause::Fencing) => true,
            Some(exit) if has_timed_out && decided < exit => false,
            Some(exit) => ledger.all().last().is_some_and(|latest| latest.began > exit),
            None => ended >= self.end && (decided >= self.end || !has_timed_out),
        }
    }

    /// Returns the read stalls that groups had while they could not fetch, and their causes. A wait for a record that
    /// was lost does not count.
    pub(super) fn read_stalls(&self, losses: &Losses, state: &State) -> (Vec<ReadStall>, Vec<TypedCause>) {
        let stalls = self.readers.stalls(self.cluster);
        let stalls = stalls.filter(|(stall, offset, _)| losses.value_at(stall.partition, *offset).is_some());
        let (mut stalls, samples): (Vec<_>, Vec<_>) = stalls.map(|(stall, _, samples)| (stall, samples)).unzip();
        stalls.extend(self.locked_out_reads());
        (stalls, stall::causes(samples.into_iter(), Symptom::ConsumerDelay, state))
    }

    /// Adds the cluster's findings and lags to `review`.
    pub(super) fn review(&self, losses: &Losses, state: &State, review: &mut Review) {
        let first = review.findings.len();
        review.findings.extend(self.producer_findings(losses, state));
        for finding in self.lockout_findings(state) {
            // The timestamps of a producer's records may have shown the same.
            let mut known = review.findings[first..].iter();
            if !known.any(|other| (other.kind, &other.clients) == (finding.kind, &finding.clients)) {
                review.findings.push(finding);
            }
        }
        self.review_consumers(losses, state, review);
        review.findings[first..].iter_mut().for_each(|finding| finding.cause.cluster = self.cluster);
    }
}

/// Marks a finding that rests on silence, and so cannot change the verdict. `doubt` is its harmless explanation.
fn hint(finding: Finding, doubt: &str) -> Finding {
    Finding { degrades: false, text: format!("{} (only a hint: {doubt})", finding.text), ..finding }
}

/// Formats a moment as the time since the session began: `+12.3 s`.
fn moment(at: Instant, state: &State) -> String {
    let tenths = at.since(state.start).as_ms() / 100;
    format!("+{}.{} s", tenths / 10, tenths % 10)
}

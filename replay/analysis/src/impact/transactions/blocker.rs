//! Explains why a transaction is not ending at this moment.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::kafka::transaction::{TransactionalId, TxnState};
use faultline_types::time::{Instant, Span};

use super::failures::Fatal;
use super::settings;
use crate::checks::ledger::{Ledger, Txn};
use crate::impact::cause::CauseId;
use crate::impact::diagnosis::{Chain, Diagnosis, Reason};
use crate::impact::parts::CauseParts;
use crate::impact::stall::Samples;
use crate::impact::state::State;

/// A producer that was refused no longer ago than this is still retrying.
const RETRYING: Span = Span::from_secs(2);
/// The same for franz-go, which waits for metadata first: its default `MetadataMinAge` and a round trip.
const AWAITING_METADATA: Span = Span::from_secs(6);

/// A condition that keeps a transaction open, or an application from beginning one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::impact) enum Blocker {
    /// The coordinator has no open transaction that includes the partition.
    Hanging,
    /// The partition of `__transaction_state` accepts no writes.
    Coordinator(TopicPartition, Chain),
    /// The outcome is decided, but a partition lacks its marker.
    Markers(ProcessId, Option<(TopicPartition, Chain)>),
    ProducerAbsent(Chain),
    /// The application has crashed or closed its producer, and has not taken over the id again.
    Abandoned,
    CutOff(Chain),
    /// The producer cannot write to one of the transaction's partitions.
    Write(TopicPartition, Chain),
    /// Brokers keep answering the requests of this API with an error.
    Refused(Arc<str>, ErrorCode),
    /// The application has stopped after this fatal error.
    Stopped(ErrorCode),
    /// No path is blocked, but one is slow, or the cause is unknown.
    Disturbed(Chain),
    Application,
}

/// The blockers that were sampled during one stall, each with its number of samples.
#[derive(Clone, Debug, Default)]
pub(super) struct Blockers {
    counts: ChunkedMap<Blocker, u64>,
    chains: Samples,
}

impl Blockers {
    pub(super) fn add(&mut self, mut blocker: Blocker, now: Instant) {
        self.chains.add(blocker.chain().cloned(), now);
        *self.counts.entry(blocker).or_default() += 1;
    }

    pub(super) fn is_empty(&self) -> bool {
        self.counts.is_empty()
    }

    /// Returns the most frequent blocker. One that merely waits for an earlier one to wear off comes last.
    pub(super) fn main(&self, state: &State) -> Option<Blocker> {
        let all: u64 = self.counts.values().sum();
        let is_telling = |blocker: &Blocker, samples: u64| {
            !matches!(blocker, Blocker::Disturbed(_) | Blocker::Application | Blocker::Abandoned) && samples * 5 >= all
        };
        let (main, _) = self.counts.iter().max_by_key(|(it, samples)| (is_telling(it, **samples), **samples))?;
        let mut main = main.clone();
        if let Some(chain) = main.chain() {
            *chain = self.chains.settle(chain, state);
        }
        Some(main)
    }

    /// Describes the wait that took most of the time, if that is not the main blocker.
    pub(super) fn aftermath(&self, producer: ProcessId, state: &State) -> Option<CauseParts> {
        // Samples of one wait may differ in their premise.
        let mut settled: ChunkedMap<Blocker, u64> = ChunkedMap::new();
        for (blocker, samples) in &self.counts {
            let mut blocker = blocker.clone();
            if let Some(chain) = blocker.chain() {
                *chain = self.chains.settle(chain, state);
                *settled.entry(blocker).or_default() += samples;
            }
        }

        let (main, all) = (self.main(state)?, self.counts.values().sum::<u64>());
        let (longest, _) = settled.iter().find(|(blocker, samples)| **samples * 2 > all && **blocker != main)?;
        Some(longest.parts(producer, state).after("For most of the time, however,"))
    }
}

/// The state of a cluster and its transactions at one moment.
pub(super) struct Situation<'a> {
    pub(super) state: &'a State,
    pub(super) diagnosis: &'a Diagnosis<'a>,
    pub(super) ledger: &'a Ledger,
    /// The latest error response to each producer, with its time and API.
    pub(super) refusals: &'a ChunkedMap<ProcessId, (Instant, Arc<str>, ErrorCode)>,
    pub(super) fatal: &'a [Fatal],
}

impl Situation<'_> {
    /// Returns the reason why a transaction is still open in a partition.
    pub(super) fn of_partition(&self, txn: &Txn, partition: TopicPartition) -> Blocker {
        let is_open = |state| matches!(state, TxnState::Ongoing | TxnState::Prepare(_));
        let record = self.ledger.state(&txn.id).filter(|it| is_open(it.state) && it.partitions.contains(&partition));
        match record.map(|record| record.state) {
            None => match self.leader_blocked(partition) {
                // The marker may be in the log, above a high watermark that cannot advance.
                Some(reason) if txn.decision.is_some() => Blocker::Write(partition, reason),
                _ => Blocker::Hanging,
            },
            Some(TxnState::Prepare(_)) => {
                self.blocked_marker(&txn.id, partition).unwrap_or_else(|| self.markers(&txn.id, &[partition]))
            }
            // The partition has lost the marker, and the coordinator's open transaction is a later one.
            Some(_) if txn.decision.is_some() => Blocker::Hanging,
            Some(_) => match self.diagnosis.absence(txn.producer) {
                Some(absence) => Blocker::ProducerAbsent(absence.chain()),
                None => self.unreachable(txn.producer, &txn.id).unwrap_or_else(|| self.of_producer(txn)),
            },
        }
    }

    /// Returns the reason why a running process that reaches its coordinator has not ended a transaction.
    fn of_producer(&self, txn: &Txn) -> Blocker {
        // A real client's transaction is also reported as ended when another producer with its `client.id` sends, and
        // when the session ends. Its producer is still alive then.
        let is_real = self.state.is_application(txn.producer);
        if txn.end.is_some_and(|end| end.is_crash || !is_real) {
            return Blocker::Abandoned;
        }
        match self.of_application(txn.producer, &txn.id) {
            Blocker::Disturbed(chain) if !chain.is_known() && self.may_be_idle(txn) => Blocker::Application,
            blocker => blocker,
        }
    }

    /// Returns whether an application ends its transaction at a time of its choosing.
    fn may_be_idle(&self, txn: &Txn) -> bool {
        settings(txn.producer, self.state).is_none_or(|it| !it.calls.is_empty())
    }

    /// Returns the reason why a running application cannot end its transaction or initialise its producer.
    pub(super) fn of_application(&self, producer: ProcessId, id: &TransactionalId) -> Blocker {
        if let Some(fatal) = self.fatal.iter().rfind(|it| it.producer == producer)
            && fatal.stopped
            && self.ledger.latest(producer).is_none_or(|txn| txn.began <= fatal.at)
        {
            return Blocker::Stopped(fatal.error);
        }
        if let Some(blocker) = self.unreachable(producer, id) {
            return blocker;
        }
        let record = self.ledger.state(id);
        let added = record.map_or(&[][..], |record| &record.partitions);
        // The next transaction cannot begin until the previous one has all its markers.
        if record.is_some_and(|record| matches!(record.state, TxnState::Prepare(_))) {
            return self.markers(id, added);
        }
        let sent = self.ledger.latest(producer).filter(|txn| txn.end.is_none()).map_or(&[][..], |txn| &txn.partitions);
        if let Some((partition, reason)) = self.first_blocked(producer, sent.iter().chain(added)) {
            return Blocker::Write(partition, reason);
        }
        let log = self.log_of(id);
        // A leader verifies a transaction's first write with the coordinator (KIP-890).
        let verification = |partition: &TopicPartition| {
            Some(self.diagnosis.link(self.leader(*partition)?, self.leader(log)?, self.since())?.chain())
        };
        let offsets = self.state.group_of(producer).map(|group| self.state.offsets_partition(group));
        let delay = sent.iter().chain([&log]).chain(&offsets).find_map(|partition| self.delayed(producer, *partition));
        let retrying = if is_franz_go(producer, self.state) { AWAITING_METADATA } else { RETRYING };
        let refusal = self.refusals.get(&producer).filter(|(at, ..)| self.state.now - *at <= retrying);
        match (delay.or_else(|| sent.iter().find_map(verification)), refusal) {
            (None, Some((_, api, error))) => Blocker::Refused(Arc::clone(api), *error),
            (delay, _) => Blocker::Disturbed(delay.unwrap_or_else(Chain::unknown)),
        }
    }

    /// Returns the reason why a producer gets no service from its coordinator, if there is one.
    fn unreachable(&self, producer: ProcessId, id: &TransactionalId) -> Option<Blocker> {
        let log = self.log_of(id);
        let cut_off = || Some(Blocker::CutOff(self.diagnosis.outage(producer, self.leader(log)?)?.chain()));
        self.leader_blocked(log).map(|reason| Blocker::Coordinator(log, reason)).or_else(cut_off)
    }

    /// Returns the reason why a working coordinator cannot write a marker, if the partition accepts no writes. The
    /// coordinator needs its own log again only after the markers.
    fn blocked_marker(&self, id: &TransactionalId, partition: TopicPartition) -> Option<Blocker> {
        let coordinator = self.leader(self.log_of(id)).filter(|it| self.diagnosis.has_session(*it))?;
        let reason = self.leader_blocked(partition).filter(|_| self.diagnosis.absence(coordinator).is_none())?;
        Some(Blocker::Markers(coordinator, Some((partition, reason))))
    }

    fn markers(&self, id: &TransactionalId, partitions: &[TopicPartition]) -> Blocker {
        let log = self.log_of(id);
        match (self.leader_blocked(log), self.leader(log)) {
            (Some(reason), _) => Blocker::Coordinator(log, reason),
            (None, Some(coordinator)) => {
                let delayed = || partitions.iter().find_map(|it| Some((*it, self.delayed(coordinator, *it)?)));
                match (self.first_blocked(coordinator, partitions).or_else(delayed), self.delayed(coordinator, log)) {
                    (None, Some(chain)) => Blocker::Coordinator(log, chain),
                    (marker, _) => Blocker::Markers(coordinator, marker),
                }
            }
            (None, None) => Blocker::Coordinator(log, Chain::unknown()),
        }
    }

    fn first_blocked<'p>(
        &self,
        writer: ProcessId,
        partitions: impl IntoIterator<Item = &'p TopicPartition>,
    ) -> Option<(TopicPartition, Chain)> {
        partitions.into_iter().find_map(|partition| Some((*partition, self.blocked(writer, *partition)?)))
    }

    /// Returns the reason why a partition accepts no writes, even from a broker on the side of the quorum.
    fn leader_blocked(&self, partition: TopicPartition) -> Option<Chain> {
        let leader = self.leader(partition)?;
        let mut brokers = [leader].into_iter().chain(self.state.started_brokers());
        self.blocked(brokers.find(|it| self.diagnosis.has_session(*it)).unwrap_or(leader), partition)
    }

    /// Returns the reason why a write cannot succeed. Conditions that only slow it down do not count.
    fn blocked(&self, writer: ProcessId, partition: TopicPartition) -> Option<Chain> {
        self.delayed(writer, partition).filter(|chain| chain.reason.is_blocking())
    }

    fn delayed(&self, writer: ProcessId, partition: TopicPartition) -> Option<Chain> {
        self.diagnosis.write(writer, partition, self.since()).into_iter().find(Chain::is_known).map(Chain::end)
    }

    /// Returns the start of a wait that is long enough to be diagnosed.
    fn since(&self) -> Instant {
        self.state.now - RETRYING
    }

    fn leader(&self, partition: TopicPartition) -> Option<ProcessId> {
        self.state.partitions.get(&partition)?.leader
    }

    fn log_of(&self, id: &TransactionalId) -> TopicPartition {
        let brokers = &self.state.scenario.cluster.kafka.brokers;
        id.partition(brokers.first().map_or(1, |it| it.config.transaction_state_log_num_partitions))
    }
}

impl Blocker {
    /// Returns the wait behind it, if there is one.
    fn chain(&mut self) -> Option<&mut Chain> {
        match self {
            Self::Coordinator(_, chain)
            | Self::Markers(_, Some((_, chain)))
            | Self::ProducerAbsent(chain)
            | Self::CutOff(chain)
            | Self::Write(_, chain)
            | Self::Disturbed(chain) => Some(chain),
            _ => None,
        }
    }

    /// Returns the explanation of a write that it stalls. That rests on the same premise as its own wait.
    pub(super) fn of_write(mut self, producer: ProcessId) -> Chain {
        let premise = self.chain().and_then(|chain| chain.premise());
        let settled = |holds| {
            let mut blocker = self.clone();
            if let Some(chain) = blocker.chain() {
                *chain = chain.settled(holds);
            }
            Chain::from(Reason::Transaction { producer, blocker: Box::new(blocker) })
        };
        match premise {
            Some(premise) => settled(true).provided(premise, settled(false)),
            None => settled(true),
        }
    }

    pub(in crate::impact) fn id(&self) -> CauseId {
        match self {
            Self::Hanging => CauseId::HangingTransaction,
            Self::Coordinator(..) => CauseId::TransactionCoordinator,
            Self::Markers(..) => CauseId::TransactionMarkers,
            Self::Stopped(_) => CauseId::ApplicationStopped,
            Self::Disturbed(chain) if !chain.is_known() => CauseId::Stuck,
            _ => CauseId::OpenTransaction,
        }
    }

    /// Returns a clause that can follow "because", with its full stop and any further sentences.
    pub(in crate::impact) fn parts(&self, producer: ProcessId, state: &State) -> CauseParts {
        let name = state.name(producer);
        let topics = &state.topics;
        match self {
            Self::Hanging => "its coordinator did not know of it, so no timeout applied to it.".to_owned().into(),
            Self::Coordinator(log, chain) => {
                chain.parts(state).after(&format!("its coordinator could not write to {}.", topics.partition(*log)))
            }
            Self::Markers(coordinator, Some((partition, chain))) => chain.parts(state).after(&format!(
                "coordinator {} had decided the outcome, but could not write the marker to {}.",
                state.name(*coordinator),
                topics.partition(*partition)
            )),
            Self::Markers(coordinator, None) => CauseParts::from(format!(
                "coordinator {} had decided the outcome, but had not delivered all markers. Cause unknown.",
                state.name(*coordinator)
            )),
            Self::ProducerAbsent(chain) => chain.parts(state),
            Self::Abandoned => format!("{name} had crashed or closed its producer without ending it.").into(),
            Self::CutOff(chain) => chain.parts(state).after("its transaction coordinator was out of reach."),
            Self::Write(partition, chain) => {
                chain.parts(state).after(&format!("writes to {} were blocked.", topics.partition(*partition)))
            }
            Self::Refused(api, ErrorCode::ConcurrentTransactions) if &**api == "Produce" => CauseParts::from(format!(
                "its previous transaction took longer to complete than a leader waits \
                 (add.partitions.to.txn.retry.backoff.max.ms=100), so its writes were refused with \
                 CONCURRENT_TRANSACTIONS.{}",
                if is_franz_go(producer, state) { " franz-go then waits for MetadataMinAge (5 s)." } else { "" }
            )),
            Self::Refused(api, error) => {
                format!("brokers kept refusing its {api} requests with {}.", error.name()).into()
            }
            Self::Stopped(error) => format!("it had stopped after the fatal error {}.", error.name()).into(),
            Self::Disturbed(chain) => chain.parts(state).after("requests were delayed."),
            Self::Application => format!("{name} had not ended it.").into(),
        }
    }

    /// Returns the remedy for an application that waits.
    pub(in crate::impact) fn fix(&self, state: &State) -> Option<String> {
        match self {
            Self::Coordinator(_, Chain { reason: Reason::TooFewReplicas { .. } | Reason::NoReplica { .. }, .. }) => {
                Some("Spread the replicas of __transaction_state over the sites.".to_owned())
            }
            Self::Coordinator(_, chain) | Self::Markers(_, Some((_, chain))) | Self::Write(_, chain) => {
                chain.reason.fix(state)
            }
            _ => None,
        }
    }

    /// Returns the remedy for a last stable offset that is held at `offset`.
    pub(super) fn fix_of_stall(&self, partition: TopicPartition, offset: u64, state: &State) -> Option<String> {
        match self {
            Self::Hanging => Some(abort_hanging(partition, offset, state)),
            Self::ProducerAbsent(_) | Self::Abandoned | Self::CutOff(_) => {
                Some("Start a successor with the same transactional.id, which ends the transaction at once.".to_owned())
            }
            Self::Application => Some("Commit more often: read_committed consumers wait for each commit.".to_owned()),
            _ => self.fix(state),
        }
    }
}

fn is_franz_go(producer: ProcessId, state: &State) -> bool {
    state.producer_config(producer).is_some_and(|config| config.client == ClientProfile::FranzGo)
}

/// Returns the commands that end a hanging transaction (KIP-664).
pub(super) fn abort_hanging(partition: TopicPartition, offset: u64, state: &State) -> String {
    let place = format!("--topic {} --partition {}", state.topics.topic(partition.topic), partition.partition);
    format!(
        "Confirm with `kafka-transactions.sh find-hanging {place}`, then run `kafka-transactions.sh abort {place} \
         --start-offset {offset}`."
    )
}

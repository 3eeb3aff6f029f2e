//! The record of a run's traffic: what each process fetched, wrote and committed. All times count from the run's start.

pub(crate) mod logs;
mod payloads;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Range;

use faultline_types::application::Socket;
use faultline_types::id::{BrokerId, Group, Topic, TopicPartition, ValueId};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::group::messages::{GroupRequest, GroupResponse, OffsetCommit};
use faultline_types::kafka::protocol::{ErrorCode, FetchRequest, FetchResponse, ProduceRequest, Request, Response};
use faultline_types::kafka::transaction::messages::{TxnRequest, TxnResponse};
use faultline_types::kafka::transaction::{Outcome, TransactionalId};
use faultline_types::observation::{GroupState, Observation, RemovalReason};
use faultline_types::time::Span;

use self::logs::Logs;

#[derive(Debug, Default)]
pub(crate) struct Ledger {
    pub(crate) logs: Logs,
    /// The activity of each incarnation that has sent a request.
    pub(crate) processes: BTreeMap<usize, Activity>,
    /// The latest incarnation of each instance.
    pub(crate) latest: BTreeMap<usize, usize>,
    /// The records with an id that the feed wrote.
    pub(crate) inputs: BTreeMap<ValueId, Fed>,
    /// The topics for which the audit has rejected a batch.
    pub(crate) rejected_topics: BTreeSet<Topic>,
    /// The input records that those batches mention.
    pub(crate) rejected: BTreeSet<usize>,
    /// The input records that each record of the application's next request mentions.
    mentions: BTreeMap<ValueId, Vec<usize>>,
    /// The input records in the order in which the output file mentions them.
    pub(crate) line_order: Vec<usize>,
    /// The records that the application sent to the input and output topics.
    pub(crate) writes: BTreeMap<ValueId, Write>,
    /// The times at which a topic acknowledged the application's writes.
    pub(crate) acknowledgements: BTreeMap<Topic, Vec<Span>>,
    /// The time and the broker of the application's last Produce request.
    pub(crate) last_write: Option<(Span, BrokerId)>,
    pub(crate) deliveries: BTreeMap<TopicPartition, Vec<Delivery>>,
    pub(crate) committed: BTreeMap<TopicPartition, BTreeMap<Group, u64>>,
    /// The time since which each group has been stable; `None` during a rebalance.
    pub(crate) groups: BTreeMap<Group, Option<Span>>,
    /// The times at which a coordinator gave up waiting for a member.
    pub(crate) evictions: Vec<(Span, Group, RemovalReason)>,
    /// The time of the first line in the output file that mentions an input record, and the number of such lines.
    pub(crate) lines: BTreeMap<usize, (Span, u64)>,
    unanswered: BTreeMap<Socket, VecDeque<Pending>>,
    /// The offsets in each open transaction.
    staged: BTreeMap<TransactionalId, Vec<OffsetCommit>>,
}

/// An input record.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Fed {
    pub(crate) number: usize,
    /// The hash of its key, unless that is null or empty.
    pub(crate) key: Option<u64>,
}

#[derive(Debug)]
pub(crate) struct Pending {
    pub(crate) incarnation: usize,
    pub(crate) broker: BrokerId,
    pub(crate) since: Span,
    pub(crate) request: Request,
}

/// The traffic of one incarnation.
#[derive(Clone, Debug, Default)]
pub(crate) struct Activity {
    /// The time and the broker of its first request.
    pub(crate) connected: Option<(Span, BrokerId)>,
    /// The first fetch of each partition.
    pub(crate) starts: BTreeMap<TopicPartition, Start>,
    /// The time and the broker of the last fetch of each partition.
    pub(crate) fetches: BTreeMap<TopicPartition, (Span, BrokerId)>,
    pub(crate) last_delivery: Option<Span>,
    pub(crate) last_write: Option<Span>,
    pub(crate) last_heartbeat: Option<Span>,
    /// The time of its last commit request, whatever the result.
    pub(crate) last_commit_attempt: Option<Span>,
    /// The time at which it requested its last successful commit of a transaction or of new offsets.
    pub(crate) last_commit: Option<Span>,
    /// The last error of a write, a commit or a group request.
    pub(crate) last_error: Option<(Span, ErrorCode)>,
    /// The time at which it left its group, unless it has joined again.
    pub(crate) left: Option<Span>,
    /// The groups that it has joined, or whose offsets it has read or written.
    pub(crate) groups: BTreeSet<Group>,
    pub(crate) session_timeout: Option<Span>,
    /// The last time that it aborted a transaction, or reset its producer.
    pub(crate) last_abort: Option<Span>,
    pub(crate) uses_transactions: bool,
    pub(crate) commits_in_transactions: bool,
}

/// The position at which an incarnation began to read a partition.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Start {
    pub(crate) at: Span,
    pub(crate) offset: u64,
    /// The lowest committed offset of any group at that time.
    pub(crate) committed: Option<u64>,
}

/// Records in a fetch response.
#[derive(Clone, Debug)]
pub(crate) struct Delivery {
    pub(crate) offsets: Range<u64>,
    pub(crate) incarnation: usize,
    pub(crate) at: Span,
}

/// A record that the application sent.
#[derive(Clone, Debug)]
pub(crate) struct Write {
    /// The input records that it mentions.
    pub(crate) numbers: Vec<usize>,
    pub(crate) topic: Topic,
    pub(crate) incarnation: usize,
    pub(crate) acks: Acks,
    pub(crate) is_idempotent: bool,
    pub(crate) is_transactional: bool,
    /// The result of its last answered attempt.
    pub(crate) result: Option<ErrorCode>,
}

impl Ledger {
    /// Returns the offset up to which the application has committed a partition: that of its slowest group.
    pub(crate) fn committed(&self, partition: TopicPartition) -> Option<u64> {
        let highest = || self.committed.get(&partition)?.values().copied().max();
        self.slowest_group(partition).map(|(_, offset)| offset).or_else(highest)
    }

    /// Iterates over the groups that have committed a partition and that the latest incarnations use, with their
    /// offsets. A process may have a group of its own, which ends with it.
    fn groups_of(&self, partition: TopicPartition) -> impl Iterator<Item = (&Group, u64)> {
        let latest = || self.latest.values().filter_map(|index| self.processes.get(index));
        let all = self.committed.get(&partition).into_iter().flatten().map(|(group, offset)| (group, *offset));
        all.filter(move |(group, _)| latest().any(|it| it.groups.contains(*group)))
    }

    pub(crate) fn slowest_group(&self, partition: TopicPartition) -> Option<(&Group, u64)> {
        self.groups_of(partition).min_by_key(|(_, offset)| *offset)
    }

    /// Returns whether a record was fetched, but by fewer groups than have committed past it. A fetch names no group.
    pub(crate) fn is_skipped_by_a_group(&self, partition: TopicPartition, offset: u64) -> bool {
        let groups = self.groups_of(partition).filter(|(_, committed)| *committed > offset).count();
        groups > 1 && (1..groups).contains(&self.deliveries_of(partition, offset).count())
    }

    /// Iterates over the fetch responses that held a record, the earliest first.
    pub(crate) fn deliveries_of(&self, partition: TopicPartition, offset: u64) -> impl Iterator<Item = &Delivery> {
        self.deliveries.get(&partition).into_iter().flatten().filter(move |it| it.offsets.contains(&offset))
    }

    pub(crate) fn unanswered(&self) -> impl Iterator<Item = &Pending> {
        self.unanswered.values().flatten()
    }

    pub(crate) fn observe(&mut self, what: &Observation, now: Span) {
        match what {
            Observation::GroupState { group, state, .. } => {
                let since = self.groups.entry(group.clone()).or_default();
                *since = matches!(state, GroupState::Stable | GroupState::Empty).then(|| since.unwrap_or(now));
            }
            Observation::MemberRemoved { group, reason, .. } if *reason != RemovalReason::Left => {
                self.evictions.push((now, group.clone(), *reason));
            }
            _ => self.logs.observe(what, now),
        }
    }

    pub(crate) fn on_request(&mut self, socket: Socket, pending: Pending) {
        let Pending { incarnation, broker, since: now, ref request } = pending;
        let process = self.processes.entry(incarnation).or_default();
        process.connected.get_or_insert((now, broker));
        match request {
            Request::Produce(produce) => {
                process.last_write = Some(now);
                self.last_write = Some((now, broker));
                self.on_produce(incarnation, produce);
                if produce.acks == Acks::None {
                    return produce.batches.iter().for_each(|(partition, _)| self.on_acknowledged(*partition, now));
                }
            }
            Request::Fetch(fetch) => {
                for wanted in &fetch.partitions {
                    let committed = self.committed.get(&wanted.partition).and_then(|it| it.values().copied().min());
                    process.starts.entry(wanted.partition).or_insert(Start {
                        at: now,
                        offset: wanted.fetch_offset,
                        committed,
                    });
                    process.fetches.insert(wanted.partition, (now, broker));
                }
            }
            Request::Group(request) => match &**request {
                GroupRequest::Join(join) => {
                    (process.left, process.session_timeout) = (None, Some(join.session_timeout));
                    process.groups.insert(join.group.clone());
                }
                GroupRequest::Leave { .. } => process.left = Some(now),
                GroupRequest::ConsumerHeartbeat(it) if it.member_epoch < 0 => process.left = Some(now),
                GroupRequest::Heartbeat(_) | GroupRequest::ConsumerHeartbeat(_) => {
                    (process.left, process.last_heartbeat) = (None, Some(now));
                }
                GroupRequest::Commit(commit) => {
                    process.last_commit_attempt = Some(now);
                    process.groups.insert(commit.membership.group.clone());
                }
                GroupRequest::Fetch { group, .. } | GroupRequest::FetchStable { group, .. } => {
                    process.groups.insert(group.clone());
                }
                _ => {}
            },
            Request::Transaction(request) => {
                process.uses_transactions = true;
                let is_reset =
                    matches!(**request, TxnRequest::InitProducerId { .. }) && process.commits_in_transactions;
                if is_reset || matches!(**request, TxnRequest::End { outcome: Outcome::Abort, .. }) {
                    process.last_abort = Some(now);
                }
                if matches!(**request, TxnRequest::CommitOffsets { .. }) {
                    (process.commits_in_transactions, process.last_commit_attempt) = (true, Some(now));
                }
            }
            _ => {}
        }
        self.unanswered.entry(socket).or_default().push_back(pending);
    }

    pub(crate) fn on_closed(&mut self, socket: Socket) {
        self.unanswered.remove(&socket);
    }

    pub(crate) fn on_response(&mut self, socket: Socket, response: &Response, now: Span) {
        let Some(pending) = self.unanswered.get_mut(&socket).and_then(VecDeque::pop_front) else { return };
        let (has_committed, error) = match (&pending.request, response) {
            (Request::Produce(produce), Response::Produce(results)) => {
                results.iter().for_each(|result| self.on_written(produce, result.partition, result.error, now));
                (false, results.iter().map(|result| result.error).find(|error| *error != ErrorCode::None))
            }
            (Request::Fetch(fetch), Response::Fetch(fetched)) => {
                return self.on_fetched(pending.incarnation, fetch, fetched, now);
            }
            (Request::Group(request), Response::Group(response)) => {
                (self.on_group(request, response), response.error())
            }
            (Request::Transaction(request), Response::Transaction(response)) => {
                (self.on_transaction(request, response), response.error())
            }
            _ => return,
        };
        let process = self.processes.entry(pending.incarnation).or_default();
        if has_committed {
            process.last_commit = Some(pending.since);
        }
        if let Some(error) = error.filter(|error| *error != ErrorCode::ConcurrentTransactions) {
            process.last_error = Some((now, error));
        }
    }

    fn on_acknowledged(&mut self, partition: TopicPartition, now: Span) {
        self.acknowledgements.entry(partition.topic).or_default().push(now);
    }

    fn on_written(&mut self, request: &ProduceRequest, partition: TopicPartition, error: ErrorCode, now: Span) {
        if error == ErrorCode::None {
            self.on_acknowledged(partition, now);
        }
        for value in request.batches.iter().filter(|(of, _)| *of == partition).flat_map(|(_, it)| it.values.iter()) {
            self.writes.entry(*value).and_modify(|write| write.result = Some(error));
        }
    }

    fn on_fetched(&mut self, incarnation: usize, request: &FetchRequest, response: &FetchResponse, at: Span) {
        for fetched in &response.partitions {
            let Some(last) = fetched.records.last() else { continue };
            let Some(wanted) = request.partitions.iter().find(|it| it.partition == fetched.partition) else { continue };
            let offsets = wanted.fetch_offset..last.base_offset + last.values.len() as u64;
            self.deliveries.entry(fetched.partition).or_default().push(Delivery { offsets, incarnation, at });
            self.processes.entry(incarnation).or_default().last_delivery = Some(at);
        }
    }

    /// Returns whether new offsets were committed.
    fn on_group(&mut self, request: &GroupRequest, response: &GroupResponse) -> bool {
        match (request, response) {
            (GroupRequest::Commit(commit), GroupResponse::Commit(ErrorCode::None)) => return self.apply(commit),
            // A commit takes effect even if its response is lost.
            (
                GroupRequest::Fetch { group, .. } | GroupRequest::FetchStable { group, .. },
                GroupResponse::Fetch(Ok(found)),
            ) => {
                for (partition, position) in found.iter().filter_map(|(partition, it)| Some((*partition, (*it)?))) {
                    self.commit(group, partition, position.offset);
                }
            }
            _ => {}
        }
        false
    }

    /// Returns whether a transaction was committed.
    fn on_transaction(&mut self, request: &TxnRequest, response: &TxnResponse) -> bool {
        match (request, response) {
            (TxnRequest::InitProducerId { id, .. }, TxnResponse::InitProducerId(Ok(_))) => _ = self.staged.remove(id),
            (TxnRequest::CommitOffsets { sender, commit }, TxnResponse::CommitOffsets(ErrorCode::None)) => {
                self.staged.entry(sender.id.clone()).or_default().push(commit.clone());
            }
            (TxnRequest::End { sender, outcome }, TxnResponse::End(Ok(_))) => {
                let staged = self.staged.remove(&sender.id).unwrap_or_default();
                if *outcome == Outcome::Commit {
                    staged.iter().for_each(|commit| _ = self.apply(commit));
                    return true;
                }
            }
            _ => {}
        }
        false
    }

    /// Returns whether any offset has advanced.
    fn apply(&mut self, commit: &OffsetCommit) -> bool {
        let mut has_advanced = false;
        for (partition, position) in commit.offsets.iter() {
            has_advanced |= self.commit(&commit.membership.group, *partition, position.offset);
        }
        has_advanced
    }

    /// Returns whether the offset has advanced. Clients treat a negative offset as none.
    fn commit(&mut self, group: &Group, partition: TopicPartition, offset: u64) -> bool {
        offset.cast_signed() >= 0
            && self.committed.entry(partition).or_default().insert(group.clone(), offset) < Some(offset)
    }
}

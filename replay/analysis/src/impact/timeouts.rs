//! The timeouts after which the models removed a broker from an ISR or replaced a leader.
//!
//! Each entry is a decision that a model reported: ZooKeeper's leader expired a session, the KRaft controller fenced a
//! broker, or a partition's leader proposed a smaller ISR. A change without an entry had another reason, such as a
//! controlled shutdown, a failed disk or an operator's election.

use std::ops::RangeInclusive;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{BrokerId, ProcessId, SessionId, TopicPartition};
use faultline_types::kafka::kraft::records::Record;
use faultline_types::observation::{Observation, Observed};
use faultline_types::time::Instant;

use super::diagnosis::ClockWaits;
use crate::timeline::committed::CommittedLog;

/// A timeout that takes a broker out of an ISR.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Timeout {
    /// `zookeeper.session.timeout.ms` or `broker.session.timeout.ms`.
    Session,
    /// `replica.lag.time.max.ms`.
    ReplicaLag,
}

/// The timeouts that have fired in one cluster.
#[derive(Clone, Debug, Default)]
pub(super) struct Timeouts {
    expiries: Vec<(ProcessId, Instant)>,
    shrinks: ChunkedMap<(TopicPartition, ProcessId), Vec<Instant>>,
    session_owners: ChunkedMap<SessionId, ProcessId>,
    log: CommittedLog,
    /// The KRaft brokers that are neither fenced nor in controlled shutdown.
    active: ChunkedSet<BrokerId>,
    /// The start of each broker's latest controlled shutdown.
    shutdowns: ChunkedMap<ProcessId, Instant>,
    /// The timeouts that have not fired, because a clock stepped back.
    pub(super) clock_waits: ClockWaits,
}

impl Timeouts {
    pub(super) fn observe(&mut self, seen: &Observed, brokers: &ChunkedMap<BrokerId, ProcessId>) {
        self.clock_waits.observe(seen);
        for record in self.log.observe(seen) {
            if let Some(process) = self.on_record(record).and_then(|broker| brokers.get(&broker)) {
                self.expiries.push((*process, seen.at));
            }
        }
        match seen.what {
            Observation::ZkClient { session, .. } => _ = self.session_owners.insert(session, seen.process),
            Observation::ZkSessionExpiring { session, .. } => {
                if let Some(owner) = self.session_owners.get(&session) {
                    self.expiries.push((*owner, seen.at));
                }
            }
            Observation::ControlledShutdownBegin => _ = self.shutdowns.insert(seen.process, seen.at),
            // The controller fences a broker that leads nothing as soon as it asks to shut down, with the same record.
            Observation::ControlledShutdownEnd { remaining: Some(0), .. } => {
                if let Some(began) = self.shutdowns.get(&seen.process) {
                    self.expiries.retain(|(broker, at)| *broker != seen.process || at < began);
                }
                self.active.retain(|broker| brokers.get(broker) != Some(&seen.process));
            }
            _ => {}
        }
    }

    /// Returns the broker whose session has expired, if the record says so.
    fn on_record(&mut self, record: &Record) -> Option<BrokerId> {
        match *record {
            Record::BrokerChange { broker, shutting_down: true, .. } => _ = self.active.remove(&broker),
            Record::BrokerChange { broker, fenced: Some(false), .. } => _ = self.active.insert(broker),
            // A new incarnation can register only once the session of the last has expired.
            Record::BrokerChange { broker, fenced: Some(true), .. }
            | Record::RegisterBroker { broker, fenced: true, .. }
                if self.active.remove(&broker) =>
            {
                return Some(broker);
            }
            _ => {}
        }
        None
    }

    /// Records that a leader has proposed an ISR without a follower (`Partition.maybeShrinkIsr`).
    pub(super) fn on_shrink(&mut self, partition: TopicPartition, follower: ProcessId, at: Instant) {
        self.shrinks.entry((partition, follower)).or_default().push(at);
    }

    /// Returns the first time within a period at which a broker's session expired.
    pub(super) fn expiry(&self, broker: ProcessId, period: &RangeInclusive<Instant>) -> Option<Instant> {
        self.expiries.iter().find(|(expired, at)| *expired == broker && period.contains(at)).map(|(_, at)| *at)
    }

    /// Returns the timeout that fired first for a follower within a period.
    pub(super) fn of_follower(
        &self,
        partition: TopicPartition,
        follower: ProcessId,
        period: &RangeInclusive<Instant>,
    ) -> Option<Timeout> {
        let shrink = self.shrinks.get(&(partition, follower)).and_then(|all| all.iter().find(|at| period.contains(at)));
        match (self.expiry(follower, period), shrink) {
            (Some(expiry), Some(shrink)) if *shrink < expiry => Some(Timeout::ReplicaLag),
            (Some(_), _) => Some(Timeout::Session),
            (None, shrink) => shrink.map(|_| Timeout::ReplicaLag),
        }
    }
}

#[cfg(test)]
mod tests {
    use faultline_types::time::Span;

    use super::*;

    const FOLLOWER: ProcessId = ProcessId(7);

    fn at(seconds: u64) -> Instant {
        Instant::ZERO + Span::from_secs(seconds)
    }

    fn change(base_offset: u64, fenced: Option<bool>) -> Observation {
        let record =
            Record::BrokerChange { broker: BrokerId(1), broker_epoch: 0, fenced, shutting_down: fenced.is_none() };
        Observation::MetadataCommitted { base_offset, epoch: 1, records: [record].into() }
    }

    /// Unfences the follower, and then observes one event every ten seconds.
    fn after(events: &[Observation]) -> Timeouts {
        let mut timeouts = Timeouts::default();
        for (index, what) in (0..).zip([&change(0, Some(false))].into_iter().chain(events)) {
            let seen = Observed { at: at(index * 10), process: FOLLOWER, incarnation: 1, what: what.clone() };
            timeouts.observe(&seen, &[(BrokerId(1), FOLLOWER)].into_iter().collect());
        }
        timeouts
    }

    #[test]
    fn a_fence_is_an_expiry_unless_the_broker_asked_for_it() {
        let expiry = |events: &[Observation]| after(events).expiry(FOLLOWER, &(at(0)..=at(60)));
        let end = |remaining| Observation::ControlledShutdownEnd { attempt: 1, remaining };
        assert_eq!(expiry(&[change(1, Some(true))]), Some(at(10)));
        assert_eq!(expiry(&[change(1, None), change(2, Some(true))]), None);
        assert_eq!(expiry(&[Observation::ControlledShutdownBegin, change(1, Some(true)), end(Some(0))]), None);
        assert_eq!(expiry(&[Observation::ControlledShutdownBegin, change(1, Some(true)), end(None)]), Some(at(20)));
    }

    #[test]
    fn the_first_timeout_within_the_wait_counts() {
        let partition = TopicPartition::default();
        let mut timeouts = after(&[change(1, Some(true))]);
        timeouts.on_shrink(partition, FOLLOWER, at(8));
        let from = |seconds| timeouts.of_follower(partition, FOLLOWER, &(at(seconds)..=at(60)));
        assert_eq!([0, 9, 11].map(from), [Some(Timeout::ReplicaLag), Some(Timeout::Session), None]);
    }
}

//! Follows each partition's leader and ISR, and records the periods in which it is out of service.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ProcessId, Topic, TopicPartition};
use faultline_types::time::Instant;

use super::{Condition, PartitionOutage};
use crate::impact::STALL;
use crate::impact::state::State;

/// The service of one cluster's partitions. It gets only the reports of each partition's latest leader.
#[derive(Clone, Debug, Default)]
pub(in crate::impact) struct PartitionLog {
    /// End of the warm-up.
    start: Instant,
    partitions: ChunkedMap<TopicPartition, Service>,
    /// The processes that are down.
    down: ChunkedMap<ProcessId, Exit>,
    paused: ChunkedSet<ProcessId>,
    /// The outages that have ended after the warm-up.
    ended: Vec<Outage>,
    /// The smallest of the users' ISRs that has been replaced after the warm-up.
    smallest_isr: Option<usize>,
}

#[derive(Clone, Copy, Debug)]
struct Exit {
    at: Instant,
    is_planned: bool,
}

#[derive(Clone, Debug, Default)]
struct Service {
    /// The leader, until it resigns or goes down.
    leader: Option<ProcessId>,
    first_led: Instant,
    /// The committed ISR.
    isr: Vec<ProcessId>,
    /// Its members that have not gone down since. One that has restarted must be reported again.
    standing: Vec<ProcessId>,
    /// The replicas that have left it and not returned, each with the time.
    departed: Vec<(ProcessId, Instant)>,
    is_below_min_isr: bool,
    open: Vec<Outage>,
}

#[derive(Clone, Copy, Debug)]
struct Outage {
    partition: TopicPartition,
    condition: Condition,
    from: Instant,
    until: Instant,
    by_planned_stop: bool,
}

impl PartitionLog {
    pub(in crate::impact) fn new(start: Instant) -> Self {
        Self { start, ..Self::default() }
    }

    pub(in crate::impact) fn on_leader(&mut self, id: TopicPartition, leader: ProcessId, now: Instant) {
        let service = self.partitions.entry(id).or_insert_with(|| Service { first_led: now, ..Service::default() });
        service.leader = Some(leader);
        self.update(id, now);
    }

    pub(in crate::impact) fn on_resignation(&mut self, id: TopicPartition, leader: ProcessId, now: Instant) {
        if let Some(service) = self.partitions.get_mut(&id).filter(|service| service.leader == Some(leader)) {
            service.leader = None;
            self.update(id, now);
        }
    }

    /// Handles a leader's report of its committed ISR. [`Self::on_min_isr`] must follow.
    pub(in crate::impact) fn on_isr(&mut self, id: TopicPartition, isr: impl Iterator<Item = ProcessId>, now: Instant) {
        let Some(service) = self.partitions.get_mut(&id) else { return };
        let before = std::mem::replace(&mut service.isr, isr.collect());
        if now > self.start && !before.is_empty() && !id.topic.is_internal() {
            self.smallest_isr = Some(self.smallest_isr.map_or(before.len(), |size| size.min(before.len())));
        }

        let isr = &service.isr;
        service.departed.retain(|(replica, _)| !isr.contains(replica));
        service.departed.extend(before.into_iter().filter(|replica| !isr.contains(replica)).map(|it| (it, now)));
        service.standing = isr.iter().copied().filter(|replica| !self.down.contains_key(replica)).collect();
    }

    pub(in crate::impact) fn on_min_isr(&mut self, id: TopicPartition, is_below: bool, now: Instant) {
        if let Some(service) = self.partitions.get_mut(&id) {
            service.is_below_min_isr = is_below;
            self.update(id, now);
        }
    }

    /// Handles the end of a broker. It `is_planned` if a stop, a restart or a roll asked for it.
    pub(in crate::impact) fn on_down(&mut self, broker: ProcessId, is_planned: bool, now: Instant) {
        // A broker that fails to start is still away for its first reason.
        self.down.entry(broker).or_insert(Exit { at: now, is_planned });
        self.paused.remove(&broker);

        let mut changed = Vec::new();
        for (id, service) in self.partitions.iter_mut() {
            if service.leader == Some(broker) || service.standing.contains(&broker) {
                service.leader.take_if(|leader| *leader == broker);
                service.standing.retain(|replica| *replica != broker);
                changed.push(*id);
            }

            // A controlled shutdown takes a broker out of the ISRs before it exits.
            let left_at = service.departed.iter().find(|(replica, _)| *replica == broker).map(|(_, at)| *at);
            for outage in service.open.iter_mut().filter(|it| it.condition == Condition::BelowMinIsr) {
                outage.by_planned_stop |= is_planned && left_at == Some(outage.from);
            }
        }
        for id in changed {
            self.update(id, now);
        }
    }

    /// Handles a broker that has registered, and so can serve again.
    pub(in crate::impact) fn on_return(&mut self, broker: ProcessId) {
        self.down.remove(&broker);
    }

    pub(in crate::impact) fn on_pause(&mut self, broker: ProcessId, is_paused: bool, now: Instant) {
        if is_paused {
            self.paused.insert(broker);
        } else {
            self.paused.remove(&broker);
        }

        let led = self.partitions.iter().filter(|(_, service)| service.leader == Some(broker));
        for id in Vec::from_iter(led.map(|(id, _)| *id)) {
            self.update(id, now);
        }
    }

    pub(in crate::impact) fn on_topic_deleted(&mut self, topic: Topic, now: Instant) {
        for id in Vec::from_iter(self.partitions.keys().copied().filter(|id| id.topic == topic)) {
            for condition in [Condition::NoLeader, Condition::Offline, Condition::BelowMinIsr] {
                self.set(id, condition, false, now);
            }
            // The entry stays, since a partition without one has never had a leader.
            self.partitions.entry(id).and_modify(|it| *it = Service { first_led: it.first_led, ..Service::default() });
        }
    }

    fn update(&mut self, id: TopicPartition, now: Instant) {
        let service = &self.partitions[&id];
        let conditions = [
            (Condition::NoLeader, service.leader.is_none_or(|leader| self.paused.contains(&leader))),
            (Condition::Offline, service.leader.is_none() && service.standing.is_empty()),
            (Condition::BelowMinIsr, service.is_below_min_isr),
        ];
        if service.open.is_empty() && conditions.iter().all(|(_, holds)| !holds) {
            return;
        }
        for (condition, holds) in conditions {
            self.set(id, condition, holds, now);
        }
    }

    fn set(&mut self, partition: TopicPartition, condition: Condition, holds: bool, now: Instant) {
        let service = self.partitions.get_mut(&partition).expect("the partition has had a leader");
        match (service.open.iter().position(|outage| outage.condition == condition), holds) {
            (None, true) => {
                let by_planned_stop = service.is_due_to_planned_stop(condition, &self.down, now);
                service.open.push(Outage { partition, condition, from: now, until: Instant::MAX, by_planned_stop });
            }
            (Some(index), false) => {
                let outage = service.open.remove(index);
                self.ended.extend(Outage { until: now, ..outage }.after(self.start));
            }
            (None, false) | (Some(_), true) => {}
        }
    }

    /// Returns the outages of a run that ends at `now`.
    pub(super) fn outages(&self, state: &State, now: Instant) -> Vec<PartitionOutage> {
        let mut all = self.ended.clone();
        for outage in self.partitions.values().flat_map(|service| &service.open) {
            all.extend(Outage { until: now, ..*outage }.after(self.start));
        }

        // A scenario may start with partitions that have no leader. Without any report, leaders were not observed.
        if !self.partitions.is_empty() {
            for partition in state.scenario.workload.all_partitions() {
                let until = self.partitions.get(&partition).map_or(now, |service| service.first_led);
                let (condition, from) = (Condition::NoLeader, Instant::ZERO);
                all.extend(Outage { partition, condition, from, until, by_planned_stop: false }.after(self.start));
            }
        }

        let cluster = state.scenario.cluster_id;
        let with_cluster = |Outage { partition, condition, from, until, by_planned_stop }| PartitionOutage {
            cluster,
            partition,
            condition,
            from,
            until,
            by_planned_stop,
        };
        all.into_iter().map(with_cluster).collect()
    }

    pub(super) fn smallest_isr(&self) -> Option<usize> {
        let of_users =
            self.partitions.iter().filter(|(id, service)| !id.topic.is_internal() && !service.isr.is_empty());
        of_users.map(|(_, service)| service.isr.len()).chain(self.smallest_isr).min()
    }
}

impl Service {
    /// Returns whether an outage that begins now follows from a planned stop.
    fn is_due_to_planned_stop(&self, condition: Condition, down: &ChunkedMap<ProcessId, Exit>, now: Instant) -> bool {
        let mut suspects = self.isr.clone();
        if condition == Condition::BelowMinIsr {
            // A running replica has just left for another reason, or is shutting down, which its exit will show.
            if self.departed.iter().any(|(replica, at)| *at == now && !down.contains_key(replica)) {
                return false;
            }
            // Otherwise a higher minimum, and no replica, began it.
            if self.departed.iter().all(|(_, at)| *at != now) {
                return false;
            }
            suspects.extend(self.departed.iter().map(|(replica, _)| *replica));
        }

        // The ISR lags behind a crash by a session timeout, so the order of the exits decides.
        let exits = suspects.iter().filter_map(|replica| down.get(replica));
        exits.max_by_key(|exit| exit.at).is_some_and(|exit| exit.is_planned)
    }
}

impl Outage {
    /// Returns the part after the warm-up, unless it is too short to count.
    fn after(self, start: Instant) -> Option<Self> {
        let from = self.from.max(start);
        let is_long_enough = match self.condition {
            // A leader that hands over resigns a moment before its successor begins.
            Condition::NoLeader | Condition::Offline => self.until >= from + STALL,
            // Even a moment rejects writes.
            Condition::BelowMinIsr => self.until > from,
        };
        if is_long_enough { Some(Self { from, ..self }) } else { None }
    }
}

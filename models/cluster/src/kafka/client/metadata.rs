//! `Metadata`: the client's view of the cluster, and its refresh schedule.

use std::sync::Arc;

use faultline_types::id::{BrokerId, Topic, TopicId, TopicPartition};
use faultline_types::random::Random;
use faultline_types::time::{Instant, Span};

use super::backoff::Backoff;
use crate::kafka::protocol::{CurrentLeader, ErrorCode, MetadataResponse};

/// A partition's leader as known to the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::kafka) struct Leadership {
    /// The leader, if the newest view has one.
    pub(in crate::kafka) leader: Option<BrokerId>,
    /// Its epoch; -1 before any metadata has named the partition.
    pub(in crate::kafka) epoch: i32,
    /// The incarnation of the topic that the epoch belongs to.
    pub(in crate::kafka) topic_id: TopicId,
}

/// The client's view of the cluster. Partitions are addressed by their position in the client's sorted list.
#[derive(Clone, Debug, Hash)]
pub(in crate::kafka) struct Metadata {
    partitions: Arc<[TopicPartition]>,
    topics: Option<Arc<[Topic]>>,
    leaders: Vec<Leadership>,
    /// Whether each partition is in the current metadata snapshot. A rebootstrap clears these flags, but keeps the last
    /// seen leader epochs.
    listed: Vec<bool>,
    /// Whether the client follows the leader hints of KIP-951.
    pub(in crate::kafka) follows_hints: bool,
    nodes: Vec<BrokerId>,
    controller: Option<BrokerId>,
    backoff: Backoff,
    /// Minimum delay after the last refresh.
    pause: Span,
    /// Number of consecutive failed requests.
    failures: u32,
    /// Number of consecutive responses without changes.
    repeats: u32,
    max_age: Span,
    requested: bool,
    last_refresh: Option<Instant>,
    last_success: Option<Instant>,
}

impl Metadata {
    /// Creates empty metadata with an update requested. `partitions` must be sorted. With `all_topics`, requests cover
    /// every topic and not only those of `partitions`.
    pub(in crate::kafka) fn new(
        partitions: Arc<[TopicPartition]>,
        all_topics: bool,
        backoff: Backoff,
        max_age: Span,
    ) -> Self {
        let mut topics: Vec<Topic> = partitions.iter().map(|p| p.topic).collect();
        topics.dedup();
        Self {
            leaders: vec![Leadership { leader: None, epoch: -1, topic_id: TopicId::FIRST }; partitions.len()],
            listed: vec![false; partitions.len()],
            follows_hints: true,
            topics: (!all_topics).then(|| topics.into()),
            partitions,
            nodes: Vec::new(),
            controller: None,
            backoff,
            pause: Span::ZERO,
            failures: 0,
            repeats: 0,
            max_age,
            requested: true,
            last_refresh: None,
            last_success: None,
        }
    }

    /// Returns the partition at an index.
    pub(in crate::kafka) fn partition(&self, index: u32) -> TopicPartition {
        self.partitions[index as usize]
    }

    /// Returns the index of a partition, if the client uses it.
    pub(in crate::kafka) fn index(&self, partition: TopicPartition) -> Option<u32> {
        self.partitions.binary_search(&partition).ok().map(|at| at as u32)
    }

    /// Returns a partition's leader and epoch.
    pub(in crate::kafka) fn leadership(&self, index: u32) -> Leadership {
        self.leaders[index as usize]
    }

    /// Returns the leader, if the last response listed that broker (`Cluster.leaderFor`).
    pub(in crate::kafka) fn leader(&self, index: u32) -> Option<BrokerId> {
        self.leaders[index as usize].leader.filter(|leader| self.nodes.contains(leader))
    }

    /// Returns whether any response has included the partition.
    pub(in crate::kafka) fn knows(&self, index: u32) -> bool {
        self.leaders[index as usize].epoch >= 0
    }

    /// Whether the current snapshot lists the partition (`Cluster.partitionCountForTopic`).
    pub(in crate::kafka) fn lists(&self, index: u32) -> bool {
        self.listed[index as usize]
    }

    /// Returns the brokers of the last response; empty before the first.
    pub(in crate::kafka) fn nodes(&self) -> &[BrokerId] {
        &self.nodes
    }

    /// Returns the controller of the last response.
    pub(in crate::kafka) fn controller(&self) -> Option<BrokerId> {
        self.controller
    }

    /// Returns the topics to request; `None` means all.
    pub(in crate::kafka) fn topics(&self) -> Option<Vec<Topic>> {
        self.topics.as_ref().map(|topics| topics.to_vec())
    }

    /// Asks for a refresh as soon as the back-off allows.
    pub(in crate::kafka) const fn request_update(&mut self) {
        self.requested = true;
    }

    /// Replaces the snapshot with the bootstrap servers: brokers, leaders and topics are gone (`Metadata.rebootstrap`).
    pub(in crate::kafka) fn rebootstrap(&mut self) {
        self.listed.fill(false);
        self.nodes.clear();
        self.controller = None;
        self.leaders.iter_mut().for_each(|leadership| leadership.leader = None);
        self.requested = true;
    }

    /// Returns when the next request is due (`Metadata.timeToNextUpdate`).
    pub(in crate::kafka) fn due(&self) -> Instant {
        let allowed = self.last_refresh.map_or(Instant::ZERO, |at| at + self.pause);
        let expires = match self.last_success {
            Some(at) if !self.requested => at + self.max_age,
            _ => Instant::ZERO,
        };
        allowed.max(expires)
    }

    /// Records that a metadata request was sent. An update that is requested after this needs a new request.
    pub(in crate::kafka) const fn asked(&mut self) {
        self.requested = false;
    }

    /// Records a failed request.
    pub(in crate::kafka) fn failed(&mut self, now: Instant, random: &mut Random) {
        self.last_refresh = Some(now);
        self.failures = self.failures.saturating_add(1);
        self.repeats = 0;
        self.pause = self.backoff.after(self.failures, random);
        self.requested = true;
    }

    /// Records a leader epoch seen in another kind of response (`updateLastSeenEpochIfNewer`). If it is newer, the
    /// leader is unknown until the next refresh. Returns whether it was newer.
    pub(in crate::kafka) fn saw_epoch(&mut self, index: u32, epoch: i32) -> bool {
        let leadership = &mut self.leaders[index as usize];
        let newer = epoch > leadership.epoch;
        if newer {
            *leadership = Leadership { leader: None, epoch, ..*leadership };
            self.requested = true;
        }
        newer
    }

    /// Adopts a leader hint if its epoch is newer (`Metadata.updatePartitionLeadership`). Returns whether it was
    /// adopted.
    pub(in crate::kafka) fn follow(&mut self, index: u32, hint: Option<CurrentLeader>) -> bool {
        let is_newer = |hint: &CurrentLeader| self.lists(index) && hint.leader_epoch > self.leadership(index).epoch;
        let Some(CurrentLeader { leader, leader_epoch }) = hint.filter(|hint| self.follows_hints && is_newer(hint))
        else {
            return false;
        };
        let leadership = &mut self.leaders[index as usize];
        *leadership = Leadership { leader: Some(leader), epoch: leader_epoch, ..*leadership };
        if !self.nodes.contains(&leader) {
            self.nodes.push(leader);
        }
        true
    }

    /// Applies a metadata response; leader epochs never decrease. Returns the partitions whose leader or epoch changed.
    pub(in crate::kafka) fn update(
        &mut self,
        now: Instant,
        response: &MetadataResponse,
        random: &mut Random,
    ) -> Vec<u32> {
        if response.brokers.is_empty() {
            // `NetworkClient.handleSuccessfulResponse` treats a response without brokers as a failure.
            self.failed(now, random);
            return Vec::new();
        }
        // A periodic refresh without changes does not increase the backoff.
        let is_old = self.last_success.is_some_and(|at| now >= at + self.max_age);
        self.repeats = if is_old { 1 } else { self.repeats.saturating_add(1) };
        self.failures = 0;
        (self.last_refresh, self.last_success) = (Some(now), Some(now));
        let listed_changed = self.nodes != response.brokers;
        self.nodes.clone_from(&response.brokers);
        self.controller = response.controller;
        let mut changed = Vec::new();
        for entry in &response.partitions {
            let Some(index) = self.index(entry.partition) else { continue };
            // `Metadata.update`: as long as a partition has no leader, ask again.
            self.requested |= entry.error != ErrorCode::None;
            self.listed[index as usize] = true;
            let leadership = &mut self.leaders[index as usize];
            let new = Leadership { leader: entry.leader, epoch: entry.leader_epoch, topic_id: entry.topic_id };
            if new.epoch > leadership.epoch || new.epoch < 0 {
                self.repeats = 0;
            }
            if (new.epoch >= leadership.epoch || new.topic_id != leadership.topic_id)
                && (new != *leadership || listed_changed)
            {
                *leadership = new;
                changed.push(index);
            }
        }
        self.requested |= !response.unknown_topics.is_empty();
        self.pause = self.backoff.after(self.repeats, random);
        changed
    }
}

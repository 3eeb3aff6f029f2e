//! O-DUAL-WRITE and O-ZK-BEFORE-RPC: ZooKeeper equals the metadata log at the offset in `/migration`, and a
//! ZooKeeper-mode broker learns of a leader epoch only after ZooKeeper has it.

use std::collections::VecDeque;

use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::kraft::image::Image;
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::migration::StoredMetadata;
use faultline_types::observation::ServedState;
use faultline_types::time::Instant;

use super::Quorum;
use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-866; KAFKA-15010, KAFKA-16171";

/// The metadata log as far as `/migration` lists it as written.
#[derive(Clone, Debug, Default)]
pub(super) struct DualWrite {
    image: Image,
    /// The later records, with their offsets and commit times.
    pending: VecDeque<(u64, Record, Instant)>,
}

impl DualWrite {
    pub(super) fn on_record(&mut self, offset: u64, record: &Record, at: Instant) {
        if !record.is_control() {
            self.pending.push_back((offset, record.clone(), at));
        }
    }

    /// Returns the commit time of the oldest record that `/migration` does not cover.
    pub(super) fn behind_since(&self) -> Option<Instant> {
        self.pending.front().map(|(.., at)| *at)
    }
}

impl Quorum {
    /// Stops comparing the records so far: ZooKeeper was their source, or is no longer written.
    pub(crate) fn skip_dual_write(&mut self) {
        self.dual_write = DualWrite { image: self.image.clone(), pending: VecDeque::new() };
    }

    /// Checks the records that a new offset in `/migration` covers.
    pub(crate) fn on_progress(
        &mut self,
        offset: i64,
        zookeeper: &StoredMetadata,
        views: Views<'_>,
        check_log: &mut CheckLog,
    ) {
        let DualWrite { image, pending } = &mut self.dual_write;
        let mut covered = Vec::new();
        while let Some((offset, record, _)) = pending.pop_front_if(|(next, ..)| *next as i64 <= offset) {
            image.replay(&record, offset);
            covered.push(record);
        }
        check_log.record_checks(Invariant::DualWrite, covered.len() as u64);
        if let Some(missing) = covered.iter().find_map(|record| difference(record, image, zookeeper)) {
            check_log.record_violation(Invariant::DualWrite, None, views.at, views.process, || {
                (
                    format!("dual write skipped {missing}, so a rollback would undo it"),
                    format!("/migration has offset {offset}"),
                )
            });
        }
    }
}

/// Describes the subject of a record if ZooKeeper and the image disagree about it.
fn difference(record: &Record, image: &Image, zookeeper: &StoredMetadata) -> Option<String> {
    if let Some((id, _)) = record.partition_state() {
        let known = image.partition(id)?;
        let stored = zookeeper.partition(id).filter(|it| it.assignment.replicas == known.replicas);
        let is_equal = stored.and_then(|it| it.state.as_ref()).is_some_and(|it| {
            (it.leader, it.leader_epoch, &it.isr) == (known.state.leader, known.state.leader_epoch, &known.state.isr)
        });
        return (!is_equal).then(|| format!("a change of {id}"));
    }
    match *record {
        Record::RemoveTopic(topic) => {
            let is_kept = zookeeper.topics.contains_key(&topic) && !image.has_topic(topic);
            is_kept.then(|| format!("the deletion of {topic}"))
        }
        Record::Config { resource, .. } => {
            let is_own = |(it, _): &(Resource, _)| *it == resource;
            let differs = zookeeper.configs.iter().find(is_own) != image.configs().iter().find(is_own);
            differs.then(|| format!("a configuration change of {resource}"))
        }
        Record::ProducerIds { next, .. } => {
            (zookeeper.producer_ids.end < next).then(|| "a block of producer ids".to_owned())
        }
        _ => None,
    }
}

/// Checks the states that a KRaft controller has sent to a ZooKeeper-mode broker.
pub(crate) fn on_served(
    states: &[ServedState],
    zookeeper: &StoredMetadata,
    views: Views<'_>,
    check_log: &mut CheckLog,
) {
    // A late request may be about an earlier incarnation of a topic.
    let is_original = |index: usize| views.store.is_live(index) && views.roster.predecessor(index).is_none();
    for state in states.iter().filter(|it| views.roster.partition(it.partition).is_some_and(is_original)) {
        check_log.record_checks(Invariant::ZkBeforeRpc, 1);
        let stored = zookeeper.partition(state.partition).and_then(|it| it.state.as_ref()).map(|it| it.leader_epoch);
        if stored < Some(state.leader_epoch) {
            check_log.record_violation(Invariant::ZkBeforeRpc, None, views.at, views.process, || {
                let ServedState { partition, leader_epoch, .. } = state;
                let what =
                    format!("{} got leader epoch {leader_epoch} of {partition}, which ZooKeeper lacks", views.who());
                (what, format!("ZooKeeper has epoch {}", crate::format::or_none(stored)))
            });
        }
    }
}

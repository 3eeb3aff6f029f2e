//! O-MIGRATION-KEEPS and O-COPY-ATOMIC: the copy changes no topic, partition state or configuration, and repeats no
//! producer id. The metadata log holds all of it or none, and no sync precedes it.

use faultline_types::id::Topic;
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::migration::{StoredMetadata, StoredPartition};

use super::Quorum;
use crate::check_log::{CheckLog, Invariant};
use crate::views::Views;

pub(crate) const SOURCE: &str = "KIP-866, KIP-868; KAFKA-15552, KAFKA-17146, KAFKA-17457";

/// Compares the committed copy with ZooKeeper.
pub(crate) fn check(zookeeper: &StoredMetadata, copy: &StoredMetadata, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_checks(Invariant::MigrationKeeps, 1);
    check_log.record_checks(Invariant::CopyAtomic, 1);
    let is_checked = |topic| copy.topics.contains_key(&topic);
    let differs = zookeeper.partitions().filter(|(id, _)| !zookeeper.deleting.contains(&id.topic)).find(|(id, was)| {
        let is_equal = |it: &&StoredPartition| it.assignment == was.assignment && it.state == was.state;
        // A partition without a state may have been created after the copy was read.
        was.state.is_some() && copy.partition(*id).filter(is_equal).is_none()
    });
    let mut configs = zookeeper.configs.iter().filter(|(it, _)| !matches!(it, Resource::Topic(it) if !is_checked(*it)));
    let what = if let Some((id, _)) = differs {
        format!("the copy lacks the state or assignment that {id} has in ZooKeeper")
    } else if let Some((resource, _)) = configs.find(|stored| !copy.configs.iter().any(|it| it == *stored)) {
        format!("the copy lacks the configuration that {resource} has in ZooKeeper")
    } else if copy.producer_ids.end < zookeeper.producer_ids.end {
        let (next, last) = (copy.producer_ids.end, zookeeper.producer_ids.end - 1);
        format!("the KRaft controller gives out the producer ids from {next} to {last} a second time")
    } else {
        return;
    };
    violate(Invariant::MigrationKeeps, what, views, check_log);
}

/// Checks a quorum in PRE_MIGRATION that has elected a leader.
pub(crate) fn on_leader(quorum: &Quorum, views: Views<'_>, check_log: &mut CheckLog) {
    if quorum.image.partitions().next().is_some() {
        let what = "a failover left an unfinished copy of ZooKeeper's metadata in the metadata log";
        violate(Invariant::CopyAtomic, what.to_owned(), views, check_log);
    }
}

/// Reports a driver that is about to overwrite ZooKeeper although the metadata log has no copy.
pub(crate) fn on_early_sync(views: Views<'_>, check_log: &mut CheckLog) {
    let what = format!(
        "{} skipped the copy because /migration is left from an earlier migration, and will make ZooKeeper equal to its \
         empty metadata log",
        views.who()
    );
    violate(Invariant::CopyAtomic, what, views, check_log);
}

/// Reports a topic that a driver deleted from ZooKeeper while ZooKeeper was authoritative.
pub(crate) fn on_erased(topic: Topic, views: Views<'_>, check_log: &mut CheckLog) {
    let what = format!("the KRaft controller deleted {topic} from ZooKeeper without having copied it");
    violate(Invariant::MigrationKeeps, what, views, check_log);
}

fn violate(invariant: Invariant, what: String, views: Views<'_>, check_log: &mut CheckLog) {
    check_log.record_violation(invariant, None, views.at, views.process, || (what, views.history.summary()));
}

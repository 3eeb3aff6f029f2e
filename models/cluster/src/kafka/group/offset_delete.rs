//! OffsetDelete (`handleDeleteOffsets`, KIP-496).

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{Group, TopicPartition};
use faultline_types::observation::Observation;

use super::messages::CoordinatorRecord;
use super::runtime::Reply;
use super::{GroupCoordinator, Host, Pending};
use crate::kafka::protocol::{ErrorCode, Origin};

impl GroupCoordinator {
    /// Deletes the offsets of the partitions whose topics no member subscribes to, and responds.
    ///
    /// # Errors
    /// This broker does not coordinate the group, or the group is unknown or has members that are not consumers.
    pub(in crate::kafka) fn delete_offsets(
        &mut self,
        host: &mut Host<'_, '_>,
        origin: Origin,
        name: &Group,
        has_consumers: bool,
        partitions: &[TopicPartition],
    ) -> Result<(), ErrorCode> {
        self.check(name)?;
        let group = self.groups.get(name).ok_or(ErrorCode::GroupIdNotFound)?;
        if !has_consumers && !group.members.is_empty() {
            return Err(ErrorCode::NonEmptyGroup);
        }
        let subscribed = group.subscribed_topics();
        let result = |&id: &TopicPartition| match (host.cache.contains(id), subscribed.contains(&id.topic)) {
            (false, _) => (id, ErrorCode::UnknownTopicOrPartition),
            (true, true) => (id, ErrorCode::GroupSubscribedToTopic),
            (true, false) => (id, ErrorCode::None),
        };
        let results: Vec<_> = partitions.iter().map(result).collect();
        let deleted: ChunkedSet<_> = results.iter().filter(|it| it.1 == ErrorCode::None).map(|it| it.0).collect();
        if !deleted.is_empty() {
            self.remove_offsets(host, name, &deleted);
        }
        self.reply(host, origin, name.clone(), Reply::OffsetsDeleted(results));
        self.arm(host.ctx);
        Ok(())
    }

    /// Writes tombstones. Commits that precede them in the log must not bring an offset back when they complete.
    fn remove_offsets(&mut self, host: &mut Host<'_, '_>, name: &Group, deleted: &ChunkedSet<TopicPartition>) {
        let log = self.partition_of(name);
        if let Some(group) = self.groups.get_mut(name) {
            group.offsets.retain(|id, _| !deleted.contains(id));
        }
        if let Some(transactional) = self.pending_offsets.get_mut(&log.partition) {
            deleted.iter().for_each(|id| transactional.remove(name, *id));
        }
        for pending in self.appends.pending.values_mut() {
            if let Pending::Commit { commit, .. } = pending
                && commit.membership.group == *name
            {
                commit.offsets = commit.offsets.iter().copied().filter(|(id, _)| !deleted.contains(id)).collect();
            }
        }
        let partitions = deleted.iter().copied().collect();
        host.ctx.observe(Observation::OffsetsDeleted { group: name.clone(), partitions });
        let tombstone = |&partition| CoordinatorRecord::OffsetTombstone { group: name.clone(), partition };
        self.appends.append(host, &self.config, log, deleted.iter().map(tombstone).collect(), Pending::Nothing);
    }
}

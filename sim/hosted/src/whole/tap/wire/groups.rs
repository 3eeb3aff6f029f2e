//! OffsetCommit and OffsetFetch.

use faultline_observer::kafka_protocol::messages::{OffsetCommitRequest, OffsetCommitResponse, OffsetFetchResponse};
use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::observation::Observation;

use super::kafka::{End, Message, Request};
use crate::whole::tap::commits::Commit;
use crate::whole::tap::fields::Uuid;
use crate::whole::tap::replicas::Subject;
use crate::whole::tap::seen::Tick;

/// The first version of OffsetFetch that has several groups (KIP-709).
const SEVERAL_GROUPS: i16 = 8;

impl End<'_> {
    pub(super) fn on_commit(&mut self, sender: ProcessId, message: &Message) -> Option<Request> {
        let request: OffsetCommitRequest = message.decode()?;
        let mut offsets = Vec::new();
        for topic in &request.topics {
            for asked in &topic.partitions {
                let id = self.cluster.named(&topic.name, topic.topic_id.as_bytes(), asked.partition_index);
                offsets.extend(id.zip(u64::try_from(asked.committed_offset).ok()));
            }
        }
        if offsets.is_empty() {
            return Some(Request::Ignored);
        }

        offsets.sort_unstable();
        let (group, generation) = (Group(request.group_id.as_str().into()), request.generation_id_or_member_epoch);
        self.seen
            .observe(sender, Observation::Commit { group: group.clone(), generation, offsets: offsets[..].into() });
        Some(Request::Commit(Commit { sender, group, generation, offsets }))
    }

    pub(super) fn on_committed(&mut self, commit: Commit, asked: Tick, message: &Message) -> Option<()> {
        let response: OffsetCommitResponse = message.decode()?;
        let mut answers = response.topics.iter().flat_map(|topic| &topic.partitions);
        if answers.any(|answer| answer.error_code != 0) {
            return Some(());
        }
        let Some(id) = self.cluster.offsets_partition(&commit.group) else { return Some(()) };

        let subject = Subject::Offsets(commit.group.clone(), commit.offsets.clone());
        let coordinator = self.server.process;
        if let Some(write) = self.cluster.partition(id).on_written(coordinator, &subject, asked, self.seen) {
            self.cluster.commits.on_accepted(coordinator, id, commit, write, self.seen.tick);
        }
        Some(())
    }

    pub(super) fn on_offset_fetch(message: &Message) -> Option<Request> {
        let group = if message.version < SEVERAL_GROUPS { message.fields().string()? } else { "" };
        Some(Request::CommittedOffsets(group.to_owned()))
    }

    pub(super) fn on_offsets_fetched(&mut self, group: &str, asked: Tick, message: &Message) -> Option<()> {
        let response: OffsetFetchResponse = message.decode()?;
        let mut offsets = Vec::new();
        for topic in response.topics.iter().filter(|_| response.error_code == 0) {
            for it in topic.partitions.iter().filter(|answer| answer.error_code == 0) {
                let id = self.cluster.named(&topic.name, &Uuid::default(), it.partition_index);
                offsets.extend(id.map(|id| (id, it.committed_offset.try_into().ok())));
            }
        }
        self.on_offsets_served(group, offsets, asked);

        for group in response.groups.iter().filter(|group| group.error_code == 0) {
            let mut offsets = Vec::new();
            for topic in &group.topics {
                for it in topic.partitions.iter().filter(|answer| answer.error_code == 0) {
                    let id = self.cluster.named(&topic.name, topic.topic_id.as_bytes(), it.partition_index);
                    offsets.extend(id.map(|id| (id, it.committed_offset.try_into().ok())));
                }
            }
            self.on_offsets_served(&group.group_id, offsets, asked);
        }
        Some(())
    }

    /// Reports the offsets in a response, unless a commit or an election may have happened since it was prepared.
    fn on_offsets_served(&mut self, group: &str, offsets: Vec<(TopicPartition, Option<u64>)>, asked: Tick) {
        let group = Group(group.into());
        if !offsets.is_empty()
            && self.cluster.commits.is_unchanged_since(&group, asked)
            && let Some(partition) = self.cluster.offsets_partition(&group)
            && let Some(leader_epoch) = self.cluster.partition(partition).led_since(self.server.process, asked)
        {
            let served = Observation::OffsetsServed { partition, leader_epoch, group, offsets: offsets.into() };
            self.seen.observe(self.server.process, served);
        }
    }
}

//! Topic creation: replica placement and initial leaders (`createTopics`).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::random::Random;

use super::placement::Placer;
use super::{Io, QuorumController};
use crate::kafka::kraft::records::Record;
use crate::kafka::protocol::{ErrorCode, LeaderAndIsr, Origin, Response};

impl QuorumController {
    /// Creates topics given as (topic, partitions, replication factor); 0 selects the controller's default.
    pub(super) fn create_topics(&mut self, io: &mut Io<'_, '_>, origin: Origin, topics: &[(Topic, u16, u16)]) {
        let mut records = Vec::new();
        let mut seen = BTreeSet::new();
        let mut results = Vec::with_capacity(topics.len());
        for (topic, partitions, factor) in topics {
            let or = |value: u16, default: u32| if value == 0 { default as u16 } else { value };
            let partitions = or(*partitions, self.config.num_partitions);
            let factor = or(*factor, self.config.default_replication_factor);
            let created = if !seen.insert(*topic) {
                Err(ErrorCode::InvalidRequest)
            } else if self.image().has_topic(*topic) {
                Err(ErrorCode::TopicAlreadyExists)
            } else {
                self.create(io.ctx.random, *topic, partitions, factor)
            };
            results.push((*topic, created.as_ref().err().copied().unwrap_or(ErrorCode::None)));
            records.extend(created.unwrap_or_default());
        }
        self.write(io, records, Some((origin, Response::CreateTopics(results))));
    }

    fn create(
        &self,
        random: &mut Random,
        topic: Topic,
        partitions: u16,
        factor: u16,
    ) -> Result<Vec<Record>, ErrorCode> {
        // Fenced brokers also get replicas, but no leaderships.
        let usable = self.image().brokers().filter(|(_, known)| !known.shutting_down);
        let usable: Vec<_> = usable.map(|(id, known)| (id, known.is_active())).collect();
        if factor == 0 || usize::from(factor) > usable.len() || usable.iter().all(|(_, active)| !active) {
            return Err(ErrorCode::InvalidReplicationFactor);
        }
        let mut racks: BTreeMap<Option<&str>, Vec<(BrokerId, bool)>> = BTreeMap::new();
        for (broker, active) in usable {
            racks.entry(self.racks.get(&broker).map(|rack| rack.0.as_str())).or_default().push((broker, active));
        }
        let mut placer = Placer::new(racks.into_values(), random);
        let mut records = vec![Record::Topic(topic)];
        for partition in 0..partitions {
            let replicas = placer.place(usize::from(factor), random);
            let isr: Arc<[BrokerId]> = replicas.iter().copied().filter(|id| self.image().is_active(*id)).collect();
            let state = LeaderAndIsr {
                leader: isr.first().copied(),
                leader_epoch: 0,
                isr,
                partition_epoch: 0,
                recovering: false,
            };
            let partition = TopicPartition { topic, partition };
            records.push(Record::Partition { partition, replicas: replicas.into(), state: Arc::new(state) });
        }
        Ok(records)
    }
}

//! Produce, and the requests that end transactions.

use std::collections::BTreeMap;

use faultline_gateway::codec::reader::Reader;
use faultline_observer::kafka_protocol::messages::{ProduceRequest, ProduceResponse};
use faultline_types::guest::{Detail, Report};
use faultline_types::id::{ProducerId, TopicPartition};
use faultline_types::kafka::config::Acks;
use faultline_types::kafka::hosted::GUARANTEE;
use faultline_types::kafka::transaction::TransactionalId;
use faultline_types::kafka::transaction::events::StateCause;
use faultline_types::observation::Observation;

use super::kafka::{End, Message, Request};
use crate::whole::tap::fields::Uuid;
use crate::whole::tap::replicas::Subject;
use crate::whole::tap::seen::Tick;

/// The position of the number of records in a batch.
const RECORD_COUNT_AT: usize = 57;
/// The error code for a batch whose checksum is wrong.
const CORRUPT_MESSAGE: i16 = 2;

impl End<'_> {
    pub(super) fn on_produce(&self, message: &Message) -> Option<Request> {
        let request: ProduceRequest = message.decode()?;
        let acks = match request.acks {
            0 => return Some(Request::Ignored),
            1 => Acks::Leader,
            _ => Acks::All,
        };
        let mut counts = BTreeMap::new();
        for topic in &request.topic_data {
            for data in &topic.partition_data {
                if let Some(id) = self.cluster.named(&topic.name, topic.topic_id.as_bytes(), data.index) {
                    let count = Reader(data.records.as_ref()?.get(RECORD_COUNT_AT..)?).int()?;
                    counts.insert(id, count.try_into().ok()?);
                }
            }
        }
        Some(Request::Produce(acks, counts))
    }

    pub(super) fn on_produced(
        &mut self,
        acks: Acks,
        counts: &BTreeMap<TopicPartition, u64>,
        asked: Tick,
        message: &Message,
    ) -> Option<()> {
        for topic in &message.decode::<ProduceResponse>()?.responses {
            // The network damages no bytes. The client would retry without telling its application, or has given up.
            if topic.partition_responses.iter().any(|answer| answer.error_code == CORRUPT_MESSAGE) {
                let detail = Detail("refused a client's batch as corrupt".into());
                let report = Box::new(Report::Violation { name: GUARANTEE.into(), detail });
                self.seen.observe(self.server.process, Observation::Guest { report });
            }
            for answer in topic.partition_responses.iter().filter(|answer| answer.error_code == 0) {
                if let Some(id) = self.cluster.named(&topic.name, topic.topic_id.as_bytes(), answer.index)
                    && let Some((base_offset, count)) = u64::try_from(answer.base_offset).ok().zip(counts.get(&id))
                {
                    let (partition, store) = self.cluster.with_store(id);
                    let batch = (base_offset..base_offset + count, acks);
                    partition.on_acknowledged(self.server.process, batch, asked, store, self.seen);
                }
            }
        }
        Some(())
    }

    /// Handles InitProducerId and EndTxn, which tell an abort that was asked for from a timeout.
    pub(super) fn on_transaction_end(&mut self, cause: StateCause, message: &Message) -> Option<Request> {
        if let Some(id) = message.fields().nullable_string()? {
            let id = TransactionalId(id.into());
            if let Some(partition) = self.cluster.state_partition(&id) {
                self.cluster.partition(partition).states.on_request(id, cause);
            }
        }
        Some(Request::Ignored)
    }

    /// Handles a WriteTxnMarkers response, of which the library lacks version 0.
    pub(super) fn on_markers_written(&mut self, asked: Tick, message: &Message) -> Option<()> {
        let markers = message.fields().structures(|marker| {
            let producer = ProducerId(marker.long()?.cast_unsigned());
            let topics = marker.structures(|it| Some((it.string()?, it.structures(|it| it.int().zip(it.short()))?)))?;
            Some((Subject::Marker(producer), topics))
        })?;
        for (subject, topics) in markers {
            for (name, partitions) in topics {
                for (index, _) in partitions.into_iter().filter(|(_, error)| *error == 0) {
                    if let Some(id) = self.cluster.named(name, &Uuid::default(), index) {
                        self.cluster.partition(id).on_written(self.server.process, &subject, asked, self.seen);
                    }
                }
            }
        }
        Some(())
    }
}

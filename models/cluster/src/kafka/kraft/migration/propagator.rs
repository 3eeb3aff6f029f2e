//! `MigrationPropagator`: a KRaft controller's requests to ZooKeeper-mode brokers. Nothing waits for their responses.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::defect::{Defect, Defects};
use faultline_types::fingerprint::Unhashed;
use faultline_types::id::{BrokerId, ConnId, Topic, TopicId, TopicPartition};
use faultline_types::kafka::migration::KraftControl;

use super::delta::Delta;
use crate::kafka::Addresses;
use crate::kafka::channel::{ChannelTimer, ConnInput};
use crate::kafka::config::BrokerConfig;
use crate::kafka::controller::ControllerChannelManager;
use crate::kafka::kraft::image::Image;
use crate::kafka::protocol::{
    LeaderAndIsrRequest, PartitionLeadership, Request, StopReplicaRequest, UpdateMetadataRequest,
};
use crate::messages::Ctx;

/// `LeaderAndIsr.EpochDuringDelete`.
const EPOCH_DURING_DELETE: i32 = -2;

/// The send threads for the unfenced ZooKeeper-mode brokers.
#[derive(Clone, Debug, Hash)]
pub(super) struct Propagator {
    me: BrokerId,
    defects: Defects,
    channels: ControllerChannelManager,
    /// The brokers that have a send thread, with their broker epochs.
    brokers: ChunkedMap<BrokerId, i64>,
}

/// The content of the requests to one broker.
struct Update<'a> {
    partitions: &'a [PartitionLeadership],
    deleted: Vec<(Topic, TopicId)>,
    stops: Vec<(TopicPartition, i32, bool)>,
    is_full: bool,
}

impl Propagator {
    pub(super) fn new(me: BrokerId, config: Arc<BrokerConfig>, addresses: Addresses, defects: Defects) -> Self {
        Self { me, defects, channels: ControllerChannelManager::new(config, addresses), brokers: ChunkedMap::new() }
    }

    pub(super) fn owns(&self, conn: ConnId) -> bool {
        self.channels.owns(conn)
    }

    pub(super) fn on_conn(&mut self, ctx: &mut Ctx<'_>, input: ConnInput) {
        self.channels.on_conn(ctx, input);
    }

    pub(super) fn on_timer(&mut self, ctx: &mut Ctx<'_>, timer: ChannelTimer) {
        self.channels.on_timer(ctx, timer);
    }

    /// `sendRPCsToBrokersFromMetadataImage`.
    pub(super) fn send_image(&mut self, ctx: &mut Ctx<'_>, image: &Image, epoch: i32) {
        let partitions = leaderships(image, image.partitions().map(|(id, _)| id), epoch);
        for broker in self.connect(ctx, image) {
            let update = Update { partitions: &partitions, deleted: Vec::new(), stops: Vec::new(), is_full: true };
            self.send(ctx, broker, update, image, epoch);
        }
    }

    /// `sendRPCsToBrokersFromMetadataDelta`. A broker that was unfenced gets all partitions, in incremental requests.
    pub(super) fn send_delta(&mut self, ctx: &mut Ctx<'_>, delta: &Delta, image: &Image, epoch: i32) {
        if delta.brokers.is_empty() && delta.partitions.is_empty() && delta.deleted.is_empty() {
            return;
        }
        let changed = leaderships(image, delta.partitions.keys().copied(), epoch);
        for broker in self.connect(ctx, image) {
            let all =
                delta.brokers.contains(&broker).then(|| leaderships(image, image.partitions().map(|it| it.0), epoch));
            let update = Update {
                partitions: all.as_deref().unwrap_or(&changed),
                deleted: delta.deleted.iter().map(|(topic, was)| (*topic, was.id)).collect(),
                stops: self.stops(broker, delta, &changed),
                is_full: false,
            };
            self.send(ctx, broker, update, image, epoch);
        }
    }

    /// Returns the replicas that a broker must delete.
    fn stops(
        &self,
        broker: BrokerId,
        delta: &Delta,
        changed: &[PartitionLeadership],
    ) -> Vec<(TopicPartition, i32, bool)> {
        let mut stops = Vec::new();
        for (topic, was) in &delta.deleted {
            let own = (0..).zip(was.assignments()).filter(|(_, it)| it.replicas.contains(&broker));
            stops.extend(
                own.map(|(partition, _)| (TopicPartition { topic: *topic, partition }, EPOCH_DURING_DELETE, true)),
            );
        }
        let is_removed = |now: &&PartitionLeadership| {
            let was = delta.partitions.get(&now.partition).and_then(Option::as_ref);
            was.is_some_and(|was| was.contains(&broker)) && !now.replicas.contains(&broker)
        };
        if !self.defects.has(Defect::HybridReassignment) {
            stops.extend(changed.iter().filter(is_removed).map(|it| (it.partition, it.state.leader_epoch, true)));
        }
        stops
    }

    /// `publishMetadata`: drops the queues of fenced brokers. Returns the brokers that get requests.
    fn connect(&mut self, ctx: &mut Ctx<'_>, image: &Image) -> Vec<BrokerId> {
        let unfenced = image.zk_brokers().filter(|(_, known)| !known.fenced);
        let before = std::mem::replace(&mut self.brokers, unfenced.map(|(id, it)| (id, it.broker_epoch)).collect());
        for broker in before.keys().filter(|broker| !self.brokers.contains_key(*broker)) {
            self.channels.remove_broker(ctx, *broker);
        }
        self.brokers.keys().for_each(|broker| self.channels.add_broker(*broker));
        self.brokers.keys().copied().collect()
    }

    fn send(&mut self, ctx: &mut Ctx<'_>, broker: BrokerId, update: Update<'_>, image: &Image, controller_epoch: i32) {
        let Update { partitions, deleted, stops, is_full } = update;
        let Some(broker_epoch) = self.brokers.get(&broker).copied() else { return };
        let controller = self.me;
        // Fenced brokers are listed too (`MigrationControllerChannelContext`).
        let live_brokers: Vec<BrokerId> = image.brokers().map(|(id, _)| id).collect();
        let own: Vec<_> = partitions.iter().filter(|it| it.replicas.contains(&broker)).cloned().collect();
        let roles = (!own.is_empty()).then(|| {
            let live_leaders = live_brokers.clone();
            let request =
                LeaderAndIsrRequest { controller, controller_epoch, broker_epoch, live_leaders, partitions: own };
            KraftControl::LeaderAndIsr { request, is_full }
        });
        let stop = (!stops.is_empty()).then_some(KraftControl::StopReplica(StopReplicaRequest {
            controller,
            controller_epoch,
            broker_epoch,
            partitions: stops,
        }));
        let (partitions, deleted) = (partitions.to_vec(), Unhashed(deleted));
        let request =
            UpdateMetadataRequest { controller, controller_epoch, broker_epoch, live_brokers, partitions, deleted };
        for request in [KraftControl::UpdateMetadata { request, is_full }].into_iter().chain(stop).chain(roles) {
            self.channels.send(ctx, broker, Request::KraftControl(Arc::new(request)));
        }
    }
}

fn leaderships(
    image: &Image,
    ids: impl Iterator<Item = TopicPartition>,
    controller_epoch: i32,
) -> Vec<PartitionLeadership> {
    let leadership = |partition: TopicPartition| {
        let known = image.partition(partition)?;
        let (state, replicas) = (known.state.as_ref().clone(), Arc::clone(&known.replicas));
        let topic_id = image.topic_id(partition.topic);
        Some(PartitionLeadership { partition, controller_epoch, state, replicas, is_new: false, topic_id })
    };
    ids.filter_map(leadership).collect()
}

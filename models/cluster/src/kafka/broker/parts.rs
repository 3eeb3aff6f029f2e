//! The mode-independent components and lifecycle of a broker: load logs, register, serve, shut down (`KafkaBroker`, and
//! what `KafkaServer` and `BrokerServer` have in common).

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use faultline_types::kafka::dynamic_config::DynamicConfigs;
use faultline_types::observation::Observation;
use faultline_types::process::TERMINATED;

use super::BrokerSpec;
use super::connections::Connections;
use super::hosted::Hosted;
use crate::hosted::{BrokerEvent, Slot};
use crate::kafka::channel::Channel;
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::{
    AlterPartitionItem, AlterPartitionResponse, LeaderAndIsrRequest, PartitionLeadership, Response, StopReplicaRequest,
    UpdateMetadataRequest,
};
use crate::kafka::replica::ReplicaManager;
use crate::kafka::timer_phase::TimerPhase;
use crate::messages::{Ctx, KAFKA_PORT};

/// Lifecycle phase of a broker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    Down,
    /// The mode connects to the cluster. Ends with [`Parts::load_logs`].
    Starting,
    /// `LogManager` loads and recovers the logs. The broker is not yet visible to the cluster.
    Recovering,
    /// The mode registers the broker. Ends with [`Parts::open`].
    Registering,
    Running,
    /// Controlled shutdown: requests are served while leaderships move away. Ends with [`Parts::stop_serving`].
    Leaving,
    /// No longer serving requests. Holds the exit reason.
    Stopping(&'static str),
}

impl Hash for Phase {
    /// Leaves out the exit reason, which is prose.
    fn hash<H: Hasher>(&self, state: &mut H) {
        std::mem::discriminant(self).hash(state);
    }
}

impl Phase {
    /// Returns whether the broker serves requests.
    pub(crate) fn is_running(self) -> bool {
        matches!(self, Self::Running | Self::Leaving)
    }

    /// Returns whether the broker has stopped serving and is about to exit.
    pub(crate) fn is_stopping(self) -> bool {
        matches!(self, Self::Stopping(_))
    }

    /// `BrokerState.value`.
    pub(super) fn state(self) -> u64 {
        match self {
            Self::Down => 0,
            Self::Starting | Self::Registering => 1,
            Self::Recovering => 2,
            Self::Running => 3,
            Self::Leaving => 6,
            Self::Stopping(_) => 7,
        }
    }
}

/// `meta.properties`. Written with fsync.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Meta {
    cluster_id: Option<Arc<str>>,
}

/// The mode-independent components of a broker. Its methods are the operations available to a mode.
#[derive(Clone, Debug, Hash)]
pub(crate) struct Parts {
    pub(crate) spec: BrokerSpec,
    pub(crate) phase: Phase,
    pub(crate) replicas: ReplicaManager,
    /// Kafka's own replicas. With them, `replicas` has only the coordinators' topics.
    pub(crate) hosted: Slot<Box<Hosted>>,
    pub(crate) cache: MetadataCache,
    pub(crate) timer_phase: TimerPhase,
    pub(super) connections: Connections,
    pub(super) meta: Meta,
    /// The cluster id that the mode found at this start.
    cluster_id: Option<Arc<str>>,
}

impl Parts {
    /// Creates the components of a broker that has never run.
    pub(super) fn new(spec: BrokerSpec) -> Self {
        let BrokerSpec { config, addresses, racks, defects, release, .. } = spec.clone();
        Self {
            phase: Phase::Down,
            replicas: ReplicaManager::new(spec.id(), config, defects, release, addresses, racks),
            hosted: Slot(None),
            cache: MetadataCache::default(),
            timer_phase: TimerPhase::FromStart,
            connections: Connections::default(),
            meta: Meta::default(),
            cluster_id: None,
            spec,
        }
    }

    /// Loads the logs, or exits if they belong to a cluster other than `cluster_id`. In KRaft mode there is none to
    /// compare, because every node was formatted with the same id.
    pub(crate) fn load_logs(&mut self, ctx: &mut Ctx<'_>, cluster_id: Option<Arc<str>>) {
        if self.meta.cluster_id.as_ref().zip(cluster_id.as_ref()).is_some_and(|(known, found)| known != found) {
            return ctx.exit("InconsistentClusterIdException");
        }
        self.cluster_id = cluster_id.or_else(|| self.meta.cluster_id.clone());
        self.phase = Phase::Recovering;
        self.replicas.load_logs(ctx);
    }

    /// Starts listening and serving after registration. Stops the broker and returns false if `meta.properties` cannot
    /// be written.
    pub(crate) fn open(&mut self, ctx: &mut Ctx<'_>) -> bool {
        if self.replicas.write_meta(ctx).is_err() {
            self.fail_startup(ctx, "meta.properties cannot be written");
            return false;
        }
        self.phase = Phase::Running;
        self.meta.cluster_id.clone_from(&self.cluster_id);
        ctx.listen(KAFKA_PORT);
        true
    }

    /// Aborts start-up after the logs were loaded. They are closed cleanly, so the next start needs no recovery.
    pub(crate) fn fail_startup(&mut self, ctx: &mut Ctx<'_>, reason: &'static str) {
        self.phase = Phase::Stopping(reason);
        self.replicas.close_logs(ctx);
    }

    /// Begins to shut down a running broker. Returns whether a controlled shutdown must move its leaderships away
    /// first.
    pub(crate) fn begin_shutdown(&mut self, ctx: &mut Ctx<'_>) -> bool {
        let config = &self.spec.config;
        // KRaft mode does not read `controlled.shutdown.max.retries`.
        let has_attempts = self.spec.quorum.is_some() || config.controlled_shutdown_max_retries > 0;
        let is_controlled = config.controlled_shutdown_enable && has_attempts;
        if is_controlled {
            self.phase = Phase::Leaving;
            ctx.observe(Observation::ControlledShutdownBegin);
        } else {
            self.stop_serving(ctx, None);
        }
        is_controlled
    }

    /// Stops serving (`stopProcessingRequests`) and closes the logs. `asked` is the dedicated controlled shutdown
    /// channel, if there was one.
    pub(crate) fn stop_serving(&mut self, ctx: &mut Ctx<'_>, asked: Option<Channel>) {
        self.phase = Phase::Stopping(TERMINATED);
        ctx.unlisten(KAFKA_PORT);
        for conn in self.connections.drain() {
            ctx.close(conn);
            self.replicas.on_client_closed(ctx, conn);
        }
        if let Some(mut channel) = asked {
            channel.shut(ctx);
        }
        self.notify_hosted(ctx, BrokerEvent::Stopping);
        self.replicas.close_logs(ctx);
    }

    /// Updates the metadata served to clients and coordinators: the controller and live brokers in full, partitions
    /// incrementally. Replicas see liveness changes at their next request or fetch.
    pub(crate) fn update_metadata(&mut self, ctx: &mut Ctx<'_>, request: &UpdateMetadataRequest) {
        let others = self.cache.update(request);
        // The cache ignores a late request for a topic that has been deleted since.
        let deleted = self.cache.deleted_topics();
        let applied = request.partitions.iter().filter(|it| !deleted.contains(&(it.partition.topic, it.topic_id)));
        let served = |leadership: &PartitionLeadership| leadership.state.seen_as(leadership.partition);
        if !request.partitions.is_empty() {
            ctx.observe(Observation::MetadataServed { states: applied.map(served).collect() });
        }
        if others {
            ctx.observe(Observation::AliveServed { brokers: self.cache.live_brokers().collect() });
        }
    }

    /// Applies the dynamic configuration. Returns whether it differs from the last one.
    pub(crate) fn apply_configs(&mut self, ctx: &mut Ctx<'_>, configs: &Arc<DynamicConfigs>) -> bool {
        let is_new = self.replicas.dynamic_configs() != configs;
        if is_new {
            ctx.observe(Observation::ConfigsApplied { configs: Arc::clone(configs) });
            self.replicas.apply_configs(Arc::clone(configs));
        }
        is_new
    }

    /// Makes this broker leader or follower of the given partitions. Partitions whose leader epoch is already known are
    /// left unchanged, and the response reports that. Coordinators are notified automatically.
    pub(crate) fn change_roles(&mut self, ctx: &mut Ctx<'_>, request: &LeaderAndIsrRequest) -> Response {
        self.replicas.leader_and_isr(ctx, &self.cache, request)
    }

    /// Stops following the given partitions, and deletes those marked for deletion.
    pub(crate) fn stop_replicas(&mut self, ctx: &mut Ctx<'_>, request: &StopReplicaRequest) -> Response {
        self.replicas.stop_replica(ctx, &self.cache, request)
    }

    /// Applies the results of ISR changes taken with [`ReplicaManager::take_isr_changes`].
    pub(crate) fn on_isr_answer(
        &mut self,
        ctx: &mut Ctx<'_>,
        changes: Vec<AlterPartitionItem>,
        answer: AlterPartitionResponse,
    ) {
        self.replicas.on_isr_answer(ctx, &self.cache, changes, answer);
    }
}

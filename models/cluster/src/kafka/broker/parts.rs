//! What a broker is made of in either mode, and its life as far as it is the same: it loads its logs, registers, serves, and stops in
//! order (`KafkaBroker`, and what `KafkaServer` and `BrokerServer` have in common).

use std::sync::Arc;

use faultline_types::observation::Observation;
use faultline_types::process::TERMINATED;

use super::BrokerSpec;
use super::connections::Connections;
use crate::kafka::channel::Channel;
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::{
    AlterPartitionItem, AlterPartitionResponse, LeaderAndIsrRequest, PartitionLeadership, Response, StopReplicaRequest,
    UpdateMetadataRequest,
};
use crate::kafka::replica::ReplicaManager;
use crate::kafka::timer_phase::TimerPhase;
use crate::world::{Ctx, KAFKA_PORT};

/// How far the life of a broker has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Phase {
    Down,
    /// The mode makes contact with the cluster; it ends with [`Parts::load_logs`].
    Starting,
    /// `LogManager` loads and recovers the logs; nobody sees the broker meanwhile.
    Recovering,
    /// The mode registers the broker; it ends with [`Parts::open`].
    Registering,
    Running,
    /// Told to end: everything is served while the mode has the leaderships moved; it ends with [`Parts::stop_serving`].
    Leaving,
    /// Nothing is served any more; with the reason for which the process will end.
    Stopping(&'static str),
}

impl Phase {
    /// Whether requests are served.
    pub(crate) fn is_running(self) -> bool {
        matches!(self, Self::Running | Self::Leaving)
    }

    /// Whether nothing is served any more.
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

/// The parts of a broker that know of no mode. Its methods are what a mode may ask for.
#[derive(Clone, Debug, Hash)]
pub(crate) struct Parts {
    pub(crate) spec: BrokerSpec,
    pub(crate) phase: Phase,
    pub(crate) replicas: ReplicaManager,
    pub(crate) cache: MetadataCache,
    pub(crate) timer_phase: TimerPhase,
    pub(super) connections: Connections,
    pub(super) meta: Meta,
    /// As the mode found it at this start.
    cluster_id: Option<Arc<str>>,
}

impl Parts {
    /// Those of a broker that has never run.
    pub(super) fn new(spec: BrokerSpec) -> Self {
        let BrokerSpec { config, addresses, racks, defects, release, .. } = spec.clone();
        Self {
            phase: Phase::Down,
            replicas: ReplicaManager::new(spec.id(), config, defects, release, addresses, racks),
            cache: MetadataCache::default(),
            timer_phase: TimerPhase::FromStart,
            connections: Connections::default(),
            meta: Meta::default(),
            cluster_id: None,
            spec,
        }
    }

    /// Contact is made, with a cluster of this id: the logs are loaded, unless they belong to another one.
    pub(crate) fn load_logs(&mut self, ctx: &mut Ctx<'_>, cluster_id: Arc<str>) {
        if self.meta.cluster_id.as_ref().is_some_and(|known| *known != cluster_id) {
            return ctx.exit("InconsistentClusterIdException");
        }
        self.cluster_id = Some(cluster_id);
        self.phase = Phase::Recovering;
        self.replicas.load_logs(ctx);
    }

    /// The broker is registered: it listens and serves from now on. Returns whether; it stops where `meta.properties` cannot be
    /// written.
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

    /// Start-up failed once the logs were loaded. They are closed cleanly, so that the next start has nothing to recover.
    pub(crate) fn fail_startup(&mut self, ctx: &mut Ctx<'_>, reason: &'static str) {
        self.phase = Phase::Stopping(reason);
        self.replicas.close_logs(ctx);
    }

    /// Begins to shut a running broker down. Returns whether the mode has to move leadership away first.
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

    /// `stopProcessingRequests`, then everything up to the logs. `asked` is the connection on which the controller was asked to let
    /// the broker go, if that was one of its own.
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
        self.replicas.close_logs(ctx);
    }

    /// What clients and coordinators are told from now on: controller and live brokers as a whole, partitions where they changed.
    /// Replicas look up at their next request or fetch who is alive.
    pub(crate) fn update_metadata(&mut self, ctx: &mut Ctx<'_>, news: &UpdateMetadataRequest) {
        let others = self.cache.update(news);
        let served = |told: &PartitionLeadership| told.state.seen_as(told.partition);
        if !news.partitions.is_empty() {
            ctx.observe(Observation::MetadataServed { states: news.partitions.iter().map(served).collect() });
        }
        if others {
            ctx.observe(Observation::AliveServed { brokers: self.cache.live_brokers().collect() });
        }
    }

    /// Which partitions this broker leads and follows from now on. Those whose leader epoch is known already are left as they are, and
    /// answered so. Coordinators follow by themselves.
    pub(crate) fn change_roles(&mut self, ctx: &mut Ctx<'_>, news: &LeaderAndIsrRequest) -> Response {
        self.replicas.leader_and_isr(ctx, &self.cache, news)
    }

    /// Which partitions it follows no longer, and which of them it is to delete.
    pub(crate) fn stop_replicas(&mut self, ctx: &mut Ctx<'_>, news: &StopReplicaRequest) -> Response {
        self.replicas.stop_replica(ctx, &self.cache, news)
    }

    /// What has become of ISR changes that were taken with [`ReplicaManager::take_isr_changes`].
    pub(crate) fn on_isr_answer(
        &mut self,
        ctx: &mut Ctx<'_>,
        changes: Vec<AlterPartitionItem>,
        answer: AlterPartitionResponse,
    ) {
        self.replicas.on_isr_answer(ctx, &self.cache, changes, answer);
    }
}

//! The ZooKeeper steps of `KafkaServer.startup`, in order: session, persistent paths, cluster id and, once the logs are
//! loaded, registration and controller.

use faultline_types::id::TimerId;

use super::ZooKeeperMode;
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::broker::BrokerTimer;
use crate::kafka::broker::mode::Parts;
use crate::kafka::zk_client::{ZkAnswer, ZkReply, ZkRequests, ZkUser};
use crate::kafka::znode;
use crate::messages::{Ctx, Timer};
use crate::zk::protocol::{CreateMode, Op, OpResult, ZkError};

/// Progress of the start-up steps that precede log loading.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum StartupStep {
    None,
    /// Waiting for the first session.
    Connecting {
        deadline: TimerId,
    },
    /// Creating the entry of [`znode::PERSISTENT_PATHS`] with this index.
    MakingPaths(usize),
    ReadingClusterId,
    CreatingClusterId,
    Made,
}

impl ZooKeeperMode {
    pub(super) fn connect(&mut self, ctx: &mut Ctx<'_>, parts: &Parts) {
        let timer = Timer::Kafka(KafkaTimer::Broker(BrokerTimer::ZkConnectDeadline));
        let deadline = ctx.set_timer(parts.spec.config.zookeeper_connection_timeout(), timer);
        self.startup_step = StartupStep::Connecting { deadline };
        self.zk.start(ctx);
    }

    /// `waitUntilConnected` in the constructor of `ZooKeeperClient`; later connections have no deadline.
    pub(super) fn on_deadline(&self, ctx: &mut Ctx<'_>) {
        if matches!(self.startup_step, StartupStep::Connecting { .. }) {
            ctx.exit("ZooKeeperClientTimeoutException");
        }
    }

    pub(super) fn on_connected(&mut self, ctx: &mut Ctx<'_>) {
        if let StartupStep::Connecting { deadline } = self.startup_step {
            ctx.cancel(deadline);
            self.make_path(ctx, 0);
        }
    }

    /// Handles the response to a start-up step.
    pub(super) fn on_startup_zk_response(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, answer: ZkAnswer) {
        match answer {
            ZkAnswer::Replies(_, replies) => {
                let reply = replies.into_iter().next().expect("each step of start-up is one request");
                self.on_startup_reply(ctx, parts, &reply);
            }
            ZkAnswer::Registered(_, Ok(broker_epoch)) => {
                if parts.open(ctx) {
                    // The controller may have seen the registration before this broker listens; its send thread
                    // retries.
                    self.with_controller(ctx, parts, |controller, io| controller.startup(io, broker_epoch));
                    self.schedule_isr_propagation(ctx);
                    self.migrating.iter_mut().for_each(|migrating| migrating.start(ctx));
                    // Every request restarts the ping interval. The extra ping is therefore delayed by one interval, so
                    // that it follows the requests that create the topics.
                    let interval = parts.spec.config.zookeeper_session_timeout() / 3;
                    if let Some(offset) = parts.timer_phase.offset(ctx, interval) {
                        ctx.set_timer(interval + offset, Timer::Kafka(KafkaTimer::Broker(BrokerTimer::ZkPing)));
                    }
                }
            }
            ZkAnswer::Registered(_, Err(_)) => parts.fail_startup(ctx, "registration failed"),
            ZkAnswer::SessionExpired(_) => ctx.exit("ZooKeeperClientExpiredException"),
            ZkAnswer::Watch(..) => {}
        }
    }

    fn on_startup_reply(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, reply: &ZkReply) {
        match (self.startup_step, &reply.result) {
            (StartupStep::MakingPaths(at), Ok(_) | Err(ZkError::NodeExists)) => self.make_path(ctx, at + 1),
            (StartupStep::ReadingClusterId, Ok(OpResult::Data { data, .. })) => {
                self.startup_step = StartupStep::Made;
                parts.load_logs(ctx, Some(data.clone()));
            }
            (StartupStep::ReadingClusterId, Err(ZkError::NoNode)) => {
                self.startup_step = StartupStep::CreatingClusterId;
                let id = format!("{:016x}", ctx.random.word());
                let data = format!(r#"{{"version":"1","id":"{id}"}}"#).into();
                let op = Op::Create { path: znode::CLUSTER_ID.into(), data, mode: CreateMode::Persistent };
                self.zk.submit(ctx, ZkUser::Broker, vec![op]);
            }
            // Another broker may have won the race, so read the stored id.
            (StartupStep::CreatingClusterId, Ok(_) | Err(ZkError::NodeExists)) => self.read_cluster_id(ctx),
            _ => ctx.exit("KeeperException during start-up"),
        }
    }

    fn make_path(&mut self, ctx: &mut Ctx<'_>, at: usize) {
        let Some(path) = znode::PERSISTENT_PATHS.get(at) else {
            self.read_cluster_id(ctx);
            return;
        };
        self.startup_step = StartupStep::MakingPaths(at);
        let op = Op::Create { path: (*path).into(), data: "".into(), mode: CreateMode::Persistent };
        self.zk.submit(ctx, ZkUser::Broker, vec![op]);
    }

    fn read_cluster_id(&mut self, ctx: &mut Ctx<'_>) {
        self.startup_step = StartupStep::ReadingClusterId;
        let op = Op::GetData { path: znode::CLUSTER_ID.into(), watch: false };
        self.zk.submit(ctx, ZkUser::Broker, vec![op]);
    }
}

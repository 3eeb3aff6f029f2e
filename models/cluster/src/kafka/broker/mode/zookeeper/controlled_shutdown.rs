//! `KafkaServer.controlledShutdown`: the controller is found and asked to move this broker's leaderships, several times if need be.

use faultline_types::id::BrokerId;
use faultline_types::observation::Observation;
use faultline_types::time::Span;

use super::ZooKeeperMode;
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::broker::BrokerTimer;
use crate::kafka::broker::mode::Parts;
use crate::kafka::channel::{Channel, ChannelEvent, ChannelId, ChannelLimits, ChannelTimerKind, ConnInput};
use crate::kafka::protocol::{Request, Response};
use crate::kafka::zk_client::{ZkAnswer, ZkBatch, ZkReply, ZkRequests, ZkUser};
use crate::kafka::znode::{self, ControllerZnode};
use crate::world::{Ctx, Timer};
use crate::zk::protocol::{Op, OpResult, Path};

/// Number of the channel for ControlledShutdown, beside those of the broker's own conversations.
const CONTROLLED_SHUTDOWN: u8 = 2;

/// What the thread that shuts down waits for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Step {
    /// `/controller`.
    FindingController(ZkBatch),
    /// The controller's own registration.
    FindingBroker(ZkBatch, BrokerId),
    /// The connection to the controller.
    Connecting,
    /// Its answer.
    Asked(u32),
    /// `controlled.shutdown.retry.backoff.ms`, or its own beginning.
    #[default]
    Pausing,
}

/// A controlled shutdown under way.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct ControlledShutdown {
    step: Step,
    /// Attempts so far.
    attempt: u32,
    /// The controller that was found last, kept from one attempt to the next.
    controller: Option<(BrokerId, Channel)>,
}

impl ZooKeeperMode {
    /// Each attempt asks the controller that the last metadata update named, or else the one of the attempt before. Up to Kafka 2.8
    /// it is looked up in ZooKeeper, for as long as that takes.
    pub(super) fn attempt_controlled_shutdown(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        let Some(shutdown) = self.shutdown.as_mut().filter(|shutdown| shutdown.step == Step::Pausing) else { return };
        shutdown.attempt += 1;
        if parts.spec.release.is_some_and(|release| !release.has("3.0.0")) {
            let batch = self.read(ctx, znode::CONTROLLER.into());
            return self.at_step(Step::FindingController(batch));
        }
        if let Some(id) = parts.cache.controller().filter(|id| parts.cache.is_alive(*id)) {
            self.meet_controller(ctx, parts, id);
        }
        self.ask_controller(ctx, parts);
    }

    fn read(&mut self, ctx: &mut Ctx<'_>, path: Path) -> ZkBatch {
        self.zk.submit(ctx, ZkUser::Broker, vec![Op::GetData { path, watch: false }])
    }

    /// An answer of ZooKeeper. Gives it back if it is for somebody else.
    pub(super) fn on_shutdown_answer(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        answer: ZkAnswer,
    ) -> Option<ZkAnswer> {
        let Some(step) = self.shutdown.as_ref().map(|shutdown| shutdown.step) else { return Some(answer) };
        let (Step::FindingController(waited) | Step::FindingBroker(waited, _)) = step else { return Some(answer) };
        match answer {
            ZkAnswer::Replies(batch, replies) if batch == waited => self.on_found(ctx, parts, step, replies.first()),
            // The exception goes up to where it is swallowed: no further attempt.
            ZkAnswer::SessionExpired(batch) if batch == waited => self.stop_asking(ctx, parts),
            other => return Some(other),
        }
        None
    }

    fn on_found(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, step: Step, reply: Option<&ZkReply>) {
        let data = match reply.map(|reply| &reply.result) {
            Some(Ok(OpResult::Data { data, .. })) => Some(data),
            _ => None,
        };
        match (step, data) {
            (Step::FindingController(_), Some(data)) => {
                let Some(content) = znode::decode::<ControllerZnode>(data) else { return self.stop_asking(ctx, parts) };
                let id = BrokerId(content.brokerid);
                let batch = self.read(ctx, znode::broker_path(id));
                self.at_step(Step::FindingBroker(batch, id));
            }
            (Step::FindingBroker(_, id), Some(_)) => {
                self.meet_controller(ctx, parts, id);
                self.ask_controller(ctx, parts);
            }
            // Nobody is controller, or it is not registered: the one known from an earlier attempt will do.
            _ => self.ask_controller(ctx, parts),
        }
    }

    fn stop_asking(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        let attempt = self.shutdown.as_ref().map_or(0, |shutdown| shutdown.attempt);
        ctx.observe(Observation::ControlledShutdownEnd { attempt, remaining: None });
        self.stop_serving(ctx, parts);
    }

    fn at_step(&mut self, step: Step) {
        if let Some(shutdown) = &mut self.shutdown {
            shutdown.step = step;
        }
    }

    /// Keeps the connection of the attempt before, unless the controller is another one or the connection failed.
    fn meet_controller(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, id: BrokerId) {
        let Some(address) = parts.spec.addresses.get(&id).copied() else { return };
        let Some(shutdown) = &mut self.shutdown else { return };
        if shutdown.controller.as_ref().is_some_and(|(known, channel)| *known == id && channel.is_connected()) {
            return;
        }
        if let Some((_, mut old)) = shutdown.controller.take() {
            old.shut(ctx);
        }
        let socket_timeout = Span::from_ms(parts.spec.config.controller_socket_timeout_ms.into());
        let limits = ChannelLimits::of_blocking_thread(&parts.spec.config, socket_timeout, Span::ZERO);
        let channel = Channel::new(ChannelId::ToController(CONTROLLED_SHUTDOWN), Some(id), address, limits);
        shutdown.controller = Some((id, channel));
    }

    fn ask_controller(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        let (broker, broker_epoch) = (parts.spec.id(), self.controller.broker_epoch());
        let Some(ControlledShutdown { step, controller, .. }) = &mut self.shutdown else { return };
        let Some((_, channel)) = controller else { return self.end_attempt(ctx, parts, None) };
        *step = if channel.ready(ctx) {
            let timeout = Span::from_ms(parts.spec.config.request_timeout_ms.into());
            Step::Asked(channel.send(ctx, Request::ControlledShutdown { broker, broker_epoch }, timeout))
        } else {
            Step::Connecting
        };
    }

    /// Something happened on a connection that is nobody else's.
    pub(super) fn on_shutdown_conn(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, input: ConnInput) {
        let Some(ControlledShutdown { controller: Some((_, channel)), .. }) = &mut self.shutdown else { return };
        let event = channel.on_input(ctx, input);
        self.on_shutdown_channel(ctx, parts, event);
    }

    pub(super) fn on_shutdown_channel_timer(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, kind: ChannelTimerKind) {
        let Some(ControlledShutdown { controller: Some((_, channel)), .. }) = &mut self.shutdown else { return };
        let event = channel.on_timer(ctx, kind);
        self.on_shutdown_channel(ctx, parts, event);
    }

    fn on_shutdown_channel(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, event: ChannelEvent) {
        let Some(step) = self.shutdown.as_ref().map(|shutdown| shutdown.step) else { return };
        match (step, event) {
            (Step::Connecting, ChannelEvent::Connected) => self.ask_controller(ctx, parts),
            (Step::Connecting | Step::Asked(_), ChannelEvent::Disconnected { .. }) => {
                self.end_attempt(ctx, parts, None);
            }
            (Step::Asked(sent), ChannelEvent::Response { correlation, response }) if sent == correlation => {
                let remaining = match response {
                    Response::ControlledShutdown(answer) => answer.ok(),
                    _ => None,
                };
                self.end_attempt(ctx, parts, remaining);
            }
            _ => {}
        }
    }

    /// An attempt ended, with so many leaderships left if the controller told. After the last one, or a success, the broker
    /// stops ("Proceeding to do an unclean shutdown" is said of the leaderships; the logs are closed cleanly all the same).
    fn end_attempt(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, remaining: Option<u32>) {
        let Some(shutdown) = &mut self.shutdown else { return };
        let attempt = shutdown.attempt;
        ctx.observe(Observation::ControlledShutdownEnd { attempt, remaining });
        let config = &parts.spec.config;
        if remaining == Some(0) || attempt >= config.controlled_shutdown_max_retries {
            return self.stop_serving(ctx, parts);
        }
        shutdown.step = Step::Pausing;
        let timer = Timer::Kafka(KafkaTimer::Broker(BrokerTimer::ControlledShutdownRetry));
        ctx.set_timer(Span::from_ms(config.controlled_shutdown_retry_backoff_ms.into()), timer);
    }

    fn stop_serving(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        let asked = self.shutdown.take().and_then(|shutdown| shutdown.controller);
        parts.stop_serving(ctx, asked.map(|(_, channel)| channel));
    }
}

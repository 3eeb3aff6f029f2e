//! `KafkaServer.controlledShutdown`: finds the controller and asks it to move this broker's leaderships, with retries.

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
use crate::messages::{Ctx, Timer};
use crate::zk::protocol::{Op, OpResult, Path};

/// Number of the channel for ControlledShutdown, distinct from the broker's other controller channels.
const CONTROLLED_SHUTDOWN: u8 = 2;

/// The event that the shutdown thread is waiting for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Step {
    /// The read of `/controller`.
    FindingController(ZkBatch),
    /// The read of the controller's broker registration.
    FindingBroker(ZkBatch, BrokerId),
    /// The connection to the controller.
    Connecting,
    /// The controller's response.
    Asked(u32),
    /// The end of `controlled.shutdown.retry.backoff.ms`. Also the state before the first attempt.
    #[default]
    Pausing,
}

/// A controlled shutdown in progress.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct ControlledShutdown {
    step: Step,
    /// Attempts so far.
    attempt: u32,
    /// The controller that was found last, kept from one attempt to the next.
    controller: Option<(BrokerId, Channel)>,
}

impl ZooKeeperMode {
    /// Starts a controlled shutdown attempt. It goes to the controller named by the last metadata update, or else to
    /// the controller of the previous attempt. Up to Kafka 2.8 the controller is looked up in ZooKeeper, without a
    /// timeout.
    pub(super) fn attempt_controlled_shutdown(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        let Some(shutdown) = self.shutdown.as_mut().filter(|shutdown| shutdown.step == Step::Pausing) else { return };
        shutdown.attempt += 1;
        if parts.spec.release.is_some_and(|release| !release.has("3.0.0")) {
            let batch = self.read(ctx, znode::CONTROLLER.into());
            return self.at_step(Step::FindingController(batch));
        }
        if let Some(id) = parts.cache.controller().filter(|id| parts.cache.is_alive(*id)) {
            self.connect_to_controller(ctx, parts, id);
        }
        self.request_controlled_shutdown(ctx, parts);
    }

    fn read(&mut self, ctx: &mut Ctx<'_>, path: Path) -> ZkBatch {
        self.zk.submit(ctx, ZkUser::Broker, vec![Op::GetData { path, watch: false }])
    }

    /// Handles a ZooKeeper response. Returns it if it belongs to another component.
    pub(super) fn on_shutdown_zk_response(
        &mut self,
        ctx: &mut Ctx<'_>,
        parts: &mut Parts,
        answer: ZkAnswer,
    ) -> Option<ZkAnswer> {
        let Some(step) = self.shutdown.as_ref().map(|shutdown| shutdown.step) else { return Some(answer) };
        let (Step::FindingController(waited) | Step::FindingBroker(waited, _)) = step else { return Some(answer) };
        match answer {
            ZkAnswer::Replies(batch, replies) if batch == waited => self.on_found(ctx, parts, step, replies.first()),
            // Kafka swallows the exception further up, so there are no more attempts.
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
                self.connect_to_controller(ctx, parts, id);
                self.request_controlled_shutdown(ctx, parts);
            }
            // There is no controller, or it is not registered: use the one from an earlier attempt.
            _ => self.request_controlled_shutdown(ctx, parts),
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

    /// Reuses the previous attempt's connection, unless the controller changed or the connection failed.
    fn connect_to_controller(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts, id: BrokerId) {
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

    fn request_controlled_shutdown(&mut self, ctx: &mut Ctx<'_>, parts: &mut Parts) {
        let broker = parts.spec.id();
        let broker_epoch = self.controller.broker_epoch();
        let Some(ControlledShutdown { step, controller, .. }) = &mut self.shutdown else { return };
        let Some((_, channel)) = controller else { return self.end_attempt(ctx, parts, None) };
        *step = if channel.ready(ctx) {
            let timeout = Span::from_ms(parts.spec.config.request_timeout_ms.into());
            Step::Asked(channel.send(ctx, Request::ControlledShutdown { broker, broker_epoch }, timeout))
        } else {
            Step::Connecting
        };
    }

    /// Handles an event on a connection that no other component owns.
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
            (Step::Connecting, ChannelEvent::Connected) => self.request_controlled_shutdown(ctx, parts),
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

    /// Ends an attempt; `remaining` is the number of leaderships left, if the controller reported it. The broker stops
    /// after a success or the last attempt. Kafka's "Proceeding to do an unclean shutdown" refers to the leaderships;
    /// the logs are still closed cleanly.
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

//! `BrokerToControllerChannelManager`: sends one request at a time to the active controller, retrying until it is
//! answered.

use faultline_types::id::{Address, BrokerId, ConnId};
use faultline_types::kafka::admin::AdminResponse;
use faultline_types::time::{Instant, Span};

use super::BrokerTimer;
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::channel::{Channel, ChannelEvent, ChannelId, ChannelLimits, ChannelTimerKind, ConnInput};
use crate::kafka::config::BrokerConfig;
use crate::kafka::protocol::{ErrorCode, Request, Response};
use crate::messages::{Ctx, Timer};

#[derive(Clone, Debug, Hash)]
struct PendingRequest {
    request: Request,
    at: Instant,
    /// Correlation id, once sent.
    sent: Option<u32>,
}

/// A channel to the controller. The controller is looked up as soon as one is known, and kept regardless of later
/// metadata, until a request loses its connection, times out or gets NOT_CONTROLLER.
#[derive(Clone, Debug, Hash)]
pub(super) struct ToController {
    number: u8,
    limits: ChannelLimits,
    request_timeout: Span,
    /// Maximum age of a request; `None` retries forever.
    retry_timeout: Option<Span>,
    controller: Option<BrokerId>,
    /// Whether a migrating broker followed a KRaft controller at the last look.
    follows_kraft: bool,
    channel: Option<Channel>,
    pending: Option<PendingRequest>,
    lookup_scheduled: bool,
}

impl ToController {
    pub(super) fn new(number: u8, config: &BrokerConfig, retry_timeout: Option<Span>) -> Self {
        let ms = |ms: u32| Span::from_ms(ms.into());
        let socket_timeout = ms(config.controller_socket_timeout_ms);
        Self {
            number,
            limits: ChannelLimits {
                setup_timeout: ms(config.socket_connection_setup_timeout_ms),
                setup_timeout_max: ms(config.socket_connection_setup_timeout_max_ms),
                backoff: RECONNECT_BACKOFF,
                backoff_max: RECONNECT_BACKOFF,
                max_in_flight: 1,
                blocking: None,
            },
            request_timeout: retry_timeout.map_or(socket_timeout, |limit| limit.min(socket_timeout)),
            retry_timeout,
            controller: None,
            follows_kraft: false,
            channel: None,
            pending: None,
            lookup_scheduled: false,
        }
    }

    /// Returns whether a request is pending.
    pub(super) fn is_busy(&self) -> bool {
        self.pending.is_some()
    }

    pub(super) fn owns(&self, conn: ConnId) -> bool {
        self.channel.as_ref().is_some_and(|channel| channel.conn() == Some(conn))
    }

    /// Queues a request for [`ToController::pump`] to send.
    pub(super) fn ask(&mut self, ctx: &Ctx<'_>, request: Request) {
        self.ask_since(ctx.wall, request);
    }

    /// Like [`Self::ask`], for a request that has waited since the wall clock showed `at`.
    pub(super) fn ask_since(&mut self, at: Instant, request: Request) {
        assert!(self.pending.is_none(), "one request at a time");
        self.pending = Some(PendingRequest { request, at, sent: None });
    }

    /// Caches the controller while there is no request, as the channel's thread does (`doWork`). The first request after
    /// a failover therefore goes to the old controller, however long ago that was.
    ///
    /// A migration that changes the controller's kind clears the cache (`maybeResetNetworkClient`).
    pub(super) fn idle(
        &mut self,
        ctx: &mut Ctx<'_>,
        is_kraft: bool,
        find: impl FnOnce() -> Option<(BrokerId, Address)>,
    ) {
        if self.pending.is_some() {
            return;
        }
        if std::mem::replace(&mut self.follows_kraft, is_kraft) != is_kraft {
            self.controller = None;
        }
        if self.controller.is_none()
            && let Some(found) = find()
        {
            self.look_up(ctx, Some(found));
        }
    }

    pub(super) fn on_lookup_timer(&mut self) {
        self.lookup_scheduled = false;
    }

    pub(super) fn on_channel_timer(&mut self, ctx: &mut Ctx<'_>, kind: ChannelTimerKind) {
        if let Some(channel) = &mut self.channel {
            let event = channel.on_timer(ctx, kind);
            self.on_event(ctx, event);
        }
    }

    /// Drops a request that could not be sent in time, and forgets the controller (`failExpiredRequests`).
    pub(super) fn expire(&mut self, ctx: &Ctx<'_>) {
        if self.has_expired(ctx) {
            self.pending = None;
            self.controller = None;
        }
    }

    /// Returns whether the channel's thread would now find the pending request unsent and too old.
    fn has_expired(&self, ctx: &Ctx<'_>) -> bool {
        // The thread sleeps in `poll` until ApiVersions is answered or times out (`InterBrokerSendThread.pollOnce`).
        if self.channel.as_ref().is_some_and(Channel::is_checking_versions) {
            return false;
        }
        let Some(pending) = self.pending.as_ref().filter(|pending| pending.sent.is_none()) else { return false };
        self.retry_timeout.is_some_and(|limit| ctx.wall - pending.at >= limit)
    }

    /// Handles a connection event. Returns the controller's response, if the event carried it.
    pub(super) fn on_input(&mut self, ctx: &mut Ctx<'_>, input: ConnInput) -> Option<Response> {
        let event = self.channel.as_mut()?.on_input(ctx, input);
        self.on_event(ctx, event)
    }

    fn on_event(&mut self, ctx: &mut Ctx<'_>, event: ChannelEvent) -> Option<Response> {
        match event {
            ChannelEvent::Response { correlation, response } => {
                let pending = self.pending.as_mut().filter(|pending| pending.sent == Some(correlation))?;
                if !is_refused(&response) {
                    self.pending = None;
                    return Some(response);
                }
                pending.sent = None;
                self.controller = None;
                self.channel.as_mut()?.disconnect(ctx);
            }
            ChannelEvent::Disconnected { .. } => {
                self.controller = None;
                if let Some(pending) = &mut self.pending {
                    pending.sent = None;
                }
            }
            ChannelEvent::Connected | ChannelEvent::MayReconnect | ChannelEvent::Nothing => {}
        }
        None
    }

    /// Sends the pending request if possible. `find` locates the active controller and is called only if none is
    /// cached.
    pub(super) fn pump(&mut self, ctx: &mut Ctx<'_>, find: impl FnOnce() -> Option<(BrokerId, Address)>) {
        let Some(pending) = &self.pending else { return };
        if pending.sent.is_some() {
            return;
        }
        if self.has_expired(ctx) {
            self.pending = None;
            return;
        }
        if self.controller.is_none() {
            self.look_up(ctx, find());
        }
        let (Some(_), Some(channel), Some(pending)) = (self.controller, &mut self.channel, &mut self.pending) else {
            return;
        };
        if channel.ready(ctx) {
            pending.sent = Some(channel.send(ctx, pending.request.clone(), self.request_timeout));
        }
    }

    fn look_up(&mut self, ctx: &mut Ctx<'_>, found: Option<(BrokerId, Address)>) {
        let Some((id, to)) = found else {
            if !self.lookup_scheduled {
                self.lookup_scheduled = true;
                let timer = BrokerTimer::ControllerLookup(self.number);
                ctx.set_timer(LOOKUP_PAUSE, Timer::Kafka(KafkaTimer::Broker(timer)));
            }
            return;
        };
        self.controller = Some(id);
        if self.channel.as_ref().is_none_or(|channel| channel.to() != to) {
            if let Some(mut old) = self.channel.take() {
                old.shut(ctx);
            }
            let channel = Channel::new(ChannelId::ToController(self.number), Some(id), to, self.limits);
            self.channel = Some(channel.discovering_versions(self.request_timeout));
        }
    }
}

/// Returns whether the response contains NOT_CONTROLLER anywhere (`errorCounts`).
fn is_refused(response: &Response) -> bool {
    match response {
        Response::AlterPartition(answer) => {
            answer.error == ErrorCode::NotController
                || answer.partitions.iter().any(|(_, result)| *result == Err(ErrorCode::NotController))
        }
        Response::AllocateProducerIds(answer) => *answer == Err(ErrorCode::NotController),
        Response::BrokerRegistration(answer) => *answer == Err(ErrorCode::NotController),
        Response::BrokerHeartbeat(answer) => matches!(answer, Err(ErrorCode::NotController)),
        Response::CreateTopics(topics) => topics.iter().any(|(_, error)| *error == ErrorCode::NotController),
        Response::Admin(response) => **response == AdminResponse::Failed(ErrorCode::NotController),
        _ => false,
    }
}

/// Delay between controller lookups while none is known (`doWork`).
const LOOKUP_PAUSE: Span = Span::from_ms(100);
/// `reconnectBackoffMs` and its maximum in `buildNetworkClient`.
const RECONNECT_BACKOFF: Span = Span::from_ms(50);

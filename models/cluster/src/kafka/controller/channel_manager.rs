//! `ControllerChannelManager`: a first-in-first-out queue, a connection and a send thread for each live broker.

use std::collections::VecDeque;
use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, ConnId};
use faultline_types::time::Span;

use crate::kafka::Addresses;
use crate::kafka::channel::{Channel, ChannelEvent, ChannelId, ChannelLimits, ChannelTimer, ConnInput};
use crate::kafka::config::BrokerConfig;
use crate::kafka::protocol::{Request, Response};
use crate::messages::Ctx;

/// The send threads.
#[derive(Clone, Debug, Hash)]
pub(crate) struct ControllerChannelManager {
    config: Arc<BrokerConfig>,
    addresses: Addresses,
    threads: ChunkedMap<BrokerId, RequestSendThread>,
}

/// `RequestSendThread`: retries the head of its queue until it is answered. An unreachable broker blocks only its own
/// queue. Once reachable again, the broker receives all queued requests, in order and unchanged.
#[derive(Clone, Debug, Hash)]
struct RequestSendThread {
    channel: Channel,
    queue: VecDeque<Request>,
    /// Whether the head is in flight.
    sent: bool,
}

/// Backoff of a send thread after any failure (`RequestSendThread.backoff`). The connection's own backoff state is
/// discarded, so this is the total wait.
const PAUSE: Span = Span::from_ms(100);

impl ControllerChannelManager {
    pub(crate) fn new(config: Arc<BrokerConfig>, addresses: Addresses) -> Self {
        Self { config, addresses, threads: ChunkedMap::new() }
    }

    /// Starts a send thread, unless there is one.
    pub(crate) fn add_broker(&mut self, broker: BrokerId) {
        // An unknown broker can only have been registered manually, and gets no thread.
        let Some(address) = self.addresses.get(&broker) else { return };
        let socket_timeout = Span::from_ms(self.config.controller_socket_timeout_ms.into());
        let limits = ChannelLimits::of_blocking_thread(&self.config, socket_timeout, PAUSE);
        self.threads.entry(broker).or_insert_with(|| RequestSendThread {
            channel: Channel::new(ChannelId::ControllerTo(broker), Some(broker), *address, limits),
            queue: VecDeque::new(),
            sent: false,
        });
    }

    /// Stops a send thread and drops its queue.
    pub(crate) fn remove_broker(&mut self, ctx: &mut Ctx<'_>, broker: BrokerId) {
        if let Some(mut thread) = self.threads.remove(&broker) {
            thread.channel.shut(ctx);
        }
    }

    /// Stops every send thread.
    pub(crate) fn shutdown(&mut self, ctx: &mut Ctx<'_>) {
        for mut thread in std::mem::take(&mut self.threads).into_values() {
            thread.channel.shut(ctx);
        }
    }

    /// Queues a request. Drops it if the broker has no thread; Kafka logs a warning.
    pub(crate) fn send(&mut self, ctx: &mut Ctx<'_>, broker: BrokerId, request: Request) {
        if let Some(thread) = self.threads.get_mut(&broker) {
            thread.queue.push_back(request);
            thread.proceed(ctx, Span::from_ms(self.config.request_timeout_ms.into()));
        }
    }

    /// Returns TotalQueueSize. The head is not counted, because Kafka's thread has already dequeued it.
    pub(crate) fn total_queued(&self) -> u64 {
        self.threads.values().map(|thread| thread.queue.len().saturating_sub(1) as u64).sum()
    }

    /// Whether `conn` is a connection of a send thread.
    pub(crate) fn owns(&self, conn: ConnId) -> bool {
        self.threads.values().any(|thread| thread.channel.conn() == Some(conn))
    }

    /// Returns the requests queued for a broker, including the one in flight.
    #[cfg(test)]
    pub(crate) fn queued(&self, broker: BrokerId) -> impl Iterator<Item = &Request> {
        self.threads.get(&broker).into_iter().flat_map(|thread| &thread.queue)
    }

    /// Handles a connection event. Returns the broker, the request and its response, if the event carried one.
    pub(crate) fn on_conn(&mut self, ctx: &mut Ctx<'_>, input: ConnInput) -> Option<(BrokerId, Request, Response)> {
        let conn = input.conn();
        let broker = *self.threads.iter().find(|(_, thread)| thread.channel.conn() == Some(conn))?.0;
        let event = self.threads.get_mut(&broker)?.channel.on_input(ctx, input);
        self.on_event(ctx, broker, event)
    }

    /// Handles a channel's timer.
    pub(crate) fn on_timer(&mut self, ctx: &mut Ctx<'_>, timer: ChannelTimer) {
        let ChannelId::ControllerTo(broker) = timer.channel else { return };
        let Some(thread) = self.threads.get_mut(&broker) else { return };
        let event = thread.channel.on_timer(ctx, timer.kind);
        let answer = self.on_event(ctx, broker, event);
        assert!(answer.is_none(), "a timer cannot produce a response");
    }

    fn on_event(
        &mut self,
        ctx: &mut Ctx<'_>,
        broker: BrokerId,
        event: ChannelEvent,
    ) -> Option<(BrokerId, Request, Response)> {
        let thread = self.threads.get_mut(&broker)?;
        let answer = match event {
            ChannelEvent::Response { response, .. } => {
                assert!(thread.sent, "response without a request in flight");
                thread.sent = false;
                thread.queue.pop_front().map(|request| (broker, request, response))
            }
            ChannelEvent::Disconnected { .. } => {
                thread.sent = false;
                None
            }
            ChannelEvent::Connected | ChannelEvent::MayReconnect | ChannelEvent::Nothing => None,
        };
        thread.proceed(ctx, Span::from_ms(self.config.request_timeout_ms.into()));
        answer
    }
}

impl RequestSendThread {
    fn proceed(&mut self, ctx: &mut Ctx<'_>, request_timeout: Span) {
        if self.sent {
            return;
        }
        let Some(request) = self.queue.front() else { return };
        if self.channel.ready(ctx) {
            self.channel.send(ctx, request.clone(), request_timeout);
            self.sent = true;
        }
    }
}

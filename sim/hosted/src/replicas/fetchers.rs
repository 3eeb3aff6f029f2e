//! The connections of Kafka's fetcher threads, in place of `BrokerBlockingSender`.

use std::collections::BTreeMap;

use faultline_cluster::kafka::Timer as KafkaTimer;
use faultline_cluster::kafka::broker::BrokerSpec;
use faultline_cluster::kafka::channel::{Channel, ChannelEvent, ChannelId, ChannelLimits};
use faultline_cluster::messages::{Ctx, In, Message, Timer};
use faultline_types::id::BrokerId;
use faultline_types::kafka::protocol::{Request, Response};
use faultline_types::process::Input;
use faultline_types::time::Span;

/// Added to a thread's number in its channel's id. The modelled fetchers of the coordinators' topics have lower numbers.
const FIRST_NUMBER: u16 = 1 << 15;

/// A thread's source broker and number.
pub(super) type FetcherId = (BrokerId, u16);

#[derive(Clone, Debug)]
struct Sender {
    channel: Channel,
    timeout: Span,
    /// The request that waits for the connection.
    unsent: Option<Request>,
}

/// The connections of all threads.
#[derive(Clone, Debug, Default)]
pub(super) struct Fetchers(BTreeMap<FetcherId, Sender>);

impl Fetchers {
    /// Sends a thread's request, after connecting if necessary.
    pub(super) fn send(&mut self, ctx: &mut Ctx<'_>, spec: &BrokerSpec, id: FetcherId, request: Request) {
        let sender = self.0.entry(id).or_insert_with(|| Sender::new(spec, id));
        sender.unsent = Some(request);
        sender.flush(ctx);
    }

    /// Closes the connection of a thread that has ended.
    pub(super) fn close(&mut self, ctx: &mut Ctx<'_>, id: FetcherId) {
        if let Some(mut sender) = self.0.remove(&id) {
            sender.channel.shut(ctx);
        }
    }

    /// Returns the thread that an input concerns, which may have ended.
    pub(super) fn owner(&self, input: &In) -> Option<FetcherId> {
        match input {
            Input::Opened { conn } | Input::Closed { conn, .. } | Input::Message { conn, .. } => {
                self.0.iter().find(|(_, sender)| sender.channel.conn() == Some(*conn)).map(|(id, _)| *id)
            }
            Input::Timer { timer: Timer::Kafka(KafkaTimer::Channel(timer)), .. } => match timer.channel {
                ChannelId::Fetcher(source, number) => Some((source, number.checked_sub(FIRST_NUMBER)?)),
                _ => None,
            },
            _ => None,
        }
    }

    /// Handles an input of a thread's connection. If that ends its request, returns the response or `Some(None)`.
    pub(super) fn on_input(&mut self, ctx: &mut Ctx<'_>, id: FetcherId, input: In) -> Option<Option<Response>> {
        let sender = self.0.get_mut(&id)?;
        let channel = &mut sender.channel;
        let event = match input {
            Input::Opened { conn } => channel.on_opened(ctx, conn),
            Input::Closed { conn, reason } => channel.on_closed(ctx, conn, reason),
            Input::Message { conn, message: Message::Kafka(frame) } => channel.on_frame(ctx, conn, frame),
            Input::Timer { timer: Timer::Kafka(KafkaTimer::Channel(timer)), .. } => channel.on_timer(ctx, timer.kind),
            _ => ChannelEvent::Nothing,
        };
        match event {
            ChannelEvent::Response { response, .. } => return Some(Some(response)),
            ChannelEvent::Disconnected { .. } => {
                sender.unsent = None;
                return Some(None);
            }
            ChannelEvent::Connected | ChannelEvent::MayReconnect => sender.flush(ctx),
            ChannelEvent::Nothing => {}
        }
        None
    }
}

impl Sender {
    fn new(spec: &BrokerSpec, (source, number): FetcherId) -> Self {
        let socket_timeout = Span::from_ms(spec.config.replica_socket_timeout_ms.into());
        let mut limits = ChannelLimits::of_blocking_thread(&spec.config, socket_timeout, Span::ZERO);
        if let Some(blocking) = &mut limits.blocking {
            // Kafka 4 notices the connection setup timeout at once.
            blocking.request_timeout = Span::ZERO;
        }
        let id = ChannelId::Fetcher(source, FIRST_NUMBER + number);
        let channel = Channel::new(id, Some(source), spec.addresses[&source], limits);
        Self { channel, timeout: Span::from_ms(spec.config.request_timeout_ms.into()), unsent: None }
    }

    fn flush(&mut self, ctx: &mut Ctx<'_>) {
        if let Some(request) = self.unsent.take_if(|_| self.channel.ready(ctx)) {
            self.channel.send(ctx, request, self.timeout);
        }
    }
}

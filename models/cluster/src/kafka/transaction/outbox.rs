//! `InterBrokerSendThread`: queues items per broker, and sends all that are queued in one request at a time.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, ConnId};
use faultline_types::kafka::transaction::messages::TxnResponse;
use faultline_types::time::Span;

use super::{LinkInput, TxnChannel, ms};
use crate::kafka::Addresses;
use crate::kafka::broker::BrokerSpec;
use crate::kafka::channel::{Channel, ChannelEvent, ChannelId, ChannelLimits};
use crate::kafka::protocol::{ErrorCode, Request, Response};
use crate::messages::Ctx;

/// The reconnect backoff of both threads' network clients.
const RECONNECT_BACKOFF: Span = Span::from_ms(50);

#[derive(Clone, Debug, Hash)]
struct Link<T> {
    channel: Channel,
    queued: Vec<T>,
    in_flight: Vec<T>,
}

/// The connections of one thread, with the items that wait for them.
#[derive(Clone, Debug, Hash)]
pub(super) struct Outbox<T> {
    name: TxnChannel,
    addresses: Addresses,
    limits: ChannelLimits,
    request_timeout: Span,
    links: ChunkedMap<BrokerId, Link<T>>,
}

impl<T> Outbox<T> {
    pub(super) fn new(name: TxnChannel, spec: &BrokerSpec) -> Self {
        let limits = ChannelLimits {
            setup_timeout: ms(spec.config.socket_connection_setup_timeout_ms),
            setup_timeout_max: ms(spec.config.socket_connection_setup_timeout_max_ms),
            backoff: RECONNECT_BACKOFF,
            backoff_max: RECONNECT_BACKOFF,
            max_in_flight: 1,
            blocking: None,
        };
        let request_timeout = ms(spec.config.request_timeout_ms);
        Self { name, addresses: spec.addresses.clone(), limits, request_timeout, links: ChunkedMap::new() }
    }

    /// Queues an item for [`Self::flush`]. Returns it if the broker has no address.
    pub(super) fn push(&mut self, to: BrokerId, item: T) -> Result<(), T> {
        let Some(address) = self.addresses.get(&to) else { return Err(item) };
        let link = self.links.entry(to).or_insert_with(|| {
            let channel = Channel::new(ChannelId::Transaction(self.name, to), Some(to), *address, self.limits);
            Link { channel, queued: Vec::new(), in_flight: Vec::new() }
        });
        link.queued.push(item);
        Ok(())
    }

    /// Drops the queued items that `keep` rejects. Items in flight cannot be recalled.
    pub(super) fn retain(&mut self, keep: impl Fn(&T) -> bool) {
        self.links.values_mut().for_each(|link| link.queued.retain(&keep));
    }

    /// Sends the queued items wherever no request is in flight.
    pub(super) fn flush(&mut self, ctx: &mut Ctx<'_>, request: impl Fn(&[T]) -> Request) {
        for link in self.links.values_mut() {
            if !link.queued.is_empty() && link.channel.ready(ctx) {
                link.in_flight = std::mem::take(&mut link.queued);
                link.channel.send(ctx, request(&link.in_flight), self.request_timeout);
            }
        }
    }

    /// Returns the broker at the other end of a connection, if it is one of these.
    pub(super) fn peer(&self, conn: ConnId) -> Option<BrokerId> {
        self.links.iter().find(|(_, link)| link.channel.conn() == Some(conn)).map(|(to, _)| *to)
    }

    /// Handles an input, and returns the items that have a result. A lost connection also fails the queued items, with
    /// NETWORK_EXCEPTION.
    pub(super) fn on_input(&mut self, ctx: &mut Ctx<'_>, to: BrokerId, input: LinkInput) -> Vec<(T, ErrorCode)> {
        let Some(link) = self.links.get_mut(&to) else { return Vec::new() };
        let event = match input {
            LinkInput::Conn(input) => link.channel.on_input(ctx, input),
            LinkInput::Timer(kind) => link.channel.on_timer(ctx, kind),
        };
        match event {
            ChannelEvent::Response {
                response: Response::Transaction(TxnResponse::Verify(errors) | TxnResponse::WriteMarkers(errors)),
                ..
            } => link.in_flight.drain(..).zip(errors).collect(),
            ChannelEvent::Response { .. } | ChannelEvent::Disconnected { .. } => {
                let failed = link.in_flight.drain(..).chain(link.queued.drain(..));
                failed.map(|item| (item, ErrorCode::NetworkException)).collect()
            }
            ChannelEvent::Connected | ChannelEvent::MayReconnect | ChannelEvent::Nothing => Vec::new(),
        }
    }
}

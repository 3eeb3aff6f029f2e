//! The process that stands for a real client. It has no logic of its own: each real connection becomes a virtual one,
//! so that requests meet the simulated TCP and every fault. [`wire`] reports what the traffic shows.

mod transactions;
mod wire;

use std::collections::VecDeque;

use faultline_types::application::{ClientInput, ClientOutput, Socket};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{BrokerId, ConnId, TopicPartition};
use faultline_types::kafka::cleanup::messages::without_keys;
use faultline_types::process::CloseReason;
use faultline_types::time::Instant;
use faultline_types::waits;

use self::wire::Wire;
use crate::kafka::Addresses;
use crate::kafka::config::Acks;
use crate::kafka::protocol::{Body, Frame, Request};
use crate::messages::{Ctx, In, Message};

/// Relays the connections of one real client.
#[derive(Clone, Debug, Hash)]
pub struct Relay {
    brokers: Addresses,
    sockets: ChunkedMap<Socket, ConnId>,
    connections: ChunkedMap<ConnId, Connection>,
    /// The input for the next timer; `None` ends the session.
    input: Option<ClientInput>,
    /// Events for the gateway; `None` in a replay, where there is none.
    output: Option<Vec<ClientOutput>>,
    wire: Wire,
}

#[derive(Clone, Debug, Hash)]
struct Connection {
    socket: Socket,
    broker: BrokerId,
    /// Frames that wait for the handshake; `None` once the connection is established.
    unsent: Option<Vec<Frame>>,
    /// Requests that await a response, with the time of each.
    unanswered: VecDeque<(Instant, Request)>,
    last_correlation: u32,
}

impl Relay {
    /// Creates a relay without connections. It collects events for [`Relay::take_output`] only if `is_live`.
    pub fn new(brokers: Addresses, is_live: bool) -> Self {
        let sockets = ChunkedMap::new();
        let connections = ChunkedMap::new();
        Self { brokers, sockets, connections, input: None, output: is_live.then(Vec::new), wire: Wire::default() }
    }

    /// Stores an input, which the next timer executes. A timer without an input ends the session.
    pub fn submit(&mut self, input: ClientInput) {
        self.input = Some(input);
    }

    /// Handles an input while the relay's host is down.
    pub fn refuse(&mut self, input: &ClientInput) {
        if let ClientInput::Open(socket, _) = input {
            self.emit(ClientOutput::Closed(*socket, CloseReason::Reset));
        }
    }

    /// Removes and returns the events for the real client.
    pub fn take_output(&mut self) -> Vec<ClientOutput> {
        self.output.as_mut().map(std::mem::take).unwrap_or_default()
    }

    /// Returns the broker that has the oldest unanswered write to a partition.
    pub(crate) fn write_wait(&self, partition: TopicPartition) -> Option<waits::Request> {
        let writes = |request: &Request| matches!(request, Request::Produce(it) if it.batches.iter().any(|it| it.0 == partition));
        let oldest = |it: &Connection| Some((it.unanswered.iter().find(|(_, request)| writes(request))?.0, it.broker));
        self.connections.values().filter_map(oldest).min().map(|(_, broker)| waits::Request::Broker(broker))
    }

    fn emit(&mut self, event: ClientOutput) {
        self.output.iter_mut().zip([event]).for_each(|(output, event)| output.push(event));
    }

    /// Handles an input from the kernel.
    pub fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        match input {
            In::Timer { .. } => match self.input.take() {
                Some(input) => self.execute(ctx, input),
                None => self.end(ctx),
            },
            In::Opened { conn } => {
                let unsent = self.connections.get_mut(&conn).and_then(|it| it.unsent.take());
                unsent.into_iter().flatten().for_each(|frame| ctx.send(conn, Message::Kafka(frame)));
            }
            In::Message { conn, message: Message::Kafka(Frame { body: Body::Response(response), .. }) } => {
                let Some(connection) = self.connections.get_mut(&conn) else { return };
                let Some((_, request)) = connection.unanswered.pop_front() else { return };
                let socket = connection.socket;
                self.wire.on_response(ctx, connection.broker, &request, &response);
                self.emit(ClientOutput::Response(socket, response));
            }
            In::Closed { conn, reason } => {
                if let Some(socket) = self.remove(ctx, conn) {
                    self.emit(ClientOutput::Closed(socket, reason));
                }
            }
            _ => {}
        }
    }

    /// Executes an input of the real client at once.
    pub fn execute(&mut self, ctx: &mut Ctx<'_>, input: ClientInput) {
        match input {
            ClientInput::Open(socket, broker) => {
                let Some(address) = self.brokers.get(&broker) else { return self.refuse(&input) };
                let conn = ctx.connect(*address);
                let unsent = Some(Vec::new());
                let unanswered = VecDeque::new();
                self.sockets.insert(socket, conn);
                self.connections.insert(conn, Connection { socket, broker, unsent, unanswered, last_correlation: 0 });
            }
            ClientInput::Request(socket, request) => {
                let Some(conn) = self.sockets.get(&socket).copied() else { return };
                let Some(connection) = self.connections.get_mut(&conn) else { return };
                let plain = without_keys(&request);
                self.wire.on_request(ctx, &plain);
                if !matches!(&plain, Request::Produce(produce) if produce.acks == Acks::None) {
                    connection.unanswered.push_back((ctx.now, plain));
                }
                connection.last_correlation = connection.last_correlation.wrapping_add(1);
                let frame = Frame::request(connection.last_correlation, request);
                match &mut connection.unsent {
                    Some(unsent) => unsent.push(frame),
                    None => ctx.send(conn, Message::Kafka(frame)),
                }
            }
            ClientInput::Close(socket) => {
                if let Some(conn) = self.sockets.get(&socket).copied() {
                    ctx.close(conn);
                    self.remove(ctx, conn);
                }
            }
        }
    }

    /// Forgets a connection, and reports its unanswered requests.
    fn remove(&mut self, ctx: &mut Ctx<'_>, conn: ConnId) -> Option<Socket> {
        let Connection { socket, broker, unanswered, .. } = self.connections.remove(&conn)?;
        self.sockets.remove(&socket);
        unanswered.iter().for_each(|(since, request)| self.wire.on_unanswered(ctx, broker, request, *since));
        Some(socket)
    }

    /// Closes all connections, and reports the records that were never acknowledged.
    pub fn end(&mut self, ctx: &mut Ctx<'_>) {
        for socket in self.sockets.keys().copied().collect::<Vec<_>>() {
            self.execute(ctx, ClientInput::Close(socket));
        }
        self.wire.end(ctx);
    }

    /// Resets all connections, because the virtual host has lost power. The real client keeps its state.
    pub fn crash(&mut self) {
        self.connections.clear();
        for socket in std::mem::take(&mut self.sockets).into_keys() {
            self.emit(ClientOutput::Closed(socket, CloseReason::Reset));
        }
    }
}

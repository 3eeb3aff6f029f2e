//! Connections from guests to simulated brokers, through the codec and the relay of `sim serve`.

use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use bytes::{Buf, Bytes, BytesMut};
use faultline_cluster::kafka::Addresses;
use faultline_cluster::kafka::client::Relay;
use faultline_cluster::messages::{Ctx, In, Message};
use faultline_gateway::codec::{Call, Caller, Codec};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_types::application::{ClientInput, ClientOutput, Socket};
use faultline_types::guest::{Packet, Report};
use faultline_types::id::{BrokerId, ConnId, HostId, ProcessId};
use faultline_types::kafka::protocol::Response;
use faultline_types::observation::Observation;
use faultline_types::ports::KAFKA_PORT;
use faultline_types::process::CloseReason;

use crate::os::tcp::Brokers;
use crate::report::printable;

/// Kafka's default `socket.request.max.bytes`.
const MAX_FRAME: usize = 100 * 1_024 * 1_024;
/// Maximum size of all records of a run, in bytes. Beyond it, writes fail and the timeline says why.
const MAX_STORED: u64 = 1_000_000_000;

pub(super) struct Kafka {
    codec: Codec,
    processes: Addresses,
    brokers: BTreeMap<SocketAddr, BrokerId>,
    relays: BTreeMap<ProcessId, Relay>,
    connections: BTreeMap<Socket, Connection>,
    reported_notes: usize,
}

struct Connection {
    broker: BrokerId,
    /// The bytes of an incomplete request.
    buffer: BytesMut,
    /// Unanswered calls, each with its number of requests.
    calls: VecDeque<(Call, usize)>,
    /// The responses for the oldest call so far.
    responses: Vec<Response>,
}

fn socket(guest: ProcessId, conn: ConnId) -> Socket {
    Socket(u64::from(guest.0) << 32 | u64::from(conn.0))
}

fn conn(socket: Socket) -> ConnId {
    ConnId(socket.0 as u32)
}

impl Kafka {
    /// Gives each broker its process name and port 9092. Further brokers on the same host get the following ports.
    pub(super) fn new(scenario: &Scenario, deployment: &Deployment, address: impl Fn(HostId) -> IpAddr) -> Self {
        let mut brokers = BTreeMap::new();
        let mut advertised = BTreeMap::new();
        for (broker, process) in deployment.brokers().filter_map(|(id, it)| Some((id, deployment.process(it)?))) {
            let host = address(process.host);
            let port = KAFKA_PORT.0 + brokers.keys().filter(|other: &&SocketAddr| other.ip() == host).count() as u16;
            brokers.insert((host, port).into(), broker);
            advertised.insert(broker, (process.name.clone(), port));
        }
        let codec = Codec::for_guests(scenario, advertised, MAX_STORED);
        let processes = Arc::new(deployment.broker_addresses());
        Self { codec, processes, brokers, relays: BTreeMap::new(), connections: BTreeMap::new(), reported_notes: 0 }
    }

    fn relay(&mut self, guest: ProcessId) -> &mut Relay {
        self.relays.entry(guest).or_insert_with(|| Relay::new(Arc::clone(&self.processes), true))
    }

    /// Sends the requests of the next complete frame. Returns whether there was one.
    fn send_frame(&mut self, ctx: &mut Ctx<'_>, socket: Socket) -> Result<bool, String> {
        let Some(Connection { broker, buffer, calls, .. }) = self.connections.get_mut(&socket) else {
            return Ok(false);
        };
        let Some(length) = buffer.first_chunk().map(|prefix| u32::from_be_bytes(*prefix) as usize) else {
            return Ok(false);
        };
        if length > MAX_FRAME {
            return Err(format!("a request of {length} bytes exceeds the limit of {MAX_FRAME}"));
        }
        if buffer.len() < 4 + length {
            return Ok(false);
        }
        buffer.advance(4);
        let frame = buffer.split_to(length).freeze();
        let caller = Caller { client: ctx.me.0, site: 0, socket, broker: *broker };
        let mut call = self.codec.decode(caller, frame).map_err(|error| error.to_string())?;
        let requests = std::mem::take(&mut call.requests);
        calls.extend(call.is_answered().then_some((call, requests.len())));
        requests.into_iter().for_each(|request| self.relay(ctx.me).execute(ctx, ClientInput::Request(socket, request)));
        Ok(true)
    }

    /// Returns the frame that a response completes, if any.
    fn respond(&mut self, socket: Socket, response: Response) -> Result<Option<Bytes>, String> {
        let Some(Connection { calls, responses, .. }) = self.connections.get_mut(&socket) else { return Ok(None) };
        responses.push(response);
        let call = calls.pop_front_if(|(_, wanted)| responses.len() == *wanted);
        let frame = call.map(|(call, _)| self.codec.respond(call, std::mem::take(responses)));
        frame.transpose().map_err(|error| format!("its response cannot be encoded: {error}"))
    }

    /// Closes a connection that sent something invalid, as a broker does.
    fn reject(&mut self, ctx: &mut Ctx<'_>, conn: ConnId, why: &str) -> In {
        note(ctx, format_args!("a broker closed the connection: {why}"));
        self.close(ctx, conn);
        In::Closed { conn, reason: CloseReason::Eof }
    }

    fn forget(&mut self, socket: Socket) {
        let calls = self.connections.remove(&socket).into_iter().flat_map(|connection| connection.calls);
        calls.for_each(|(call, _)| self.codec.abandon(&call));
    }

    fn report_notes(&mut self, ctx: &mut Ctx<'_>) {
        self.codec.notes()[self.reported_notes..]
            .iter()
            .for_each(|text| note(ctx, format_args!("not simulated: {text}")));
        self.reported_notes = self.codec.notes().len();
    }
}

fn note(ctx: &mut Ctx<'_>, text: impl std::fmt::Display) {
    ctx.observe(Observation::Guest { report: Box::new(Report::Event { text: printable(text) }) });
}

impl Brokers for Kafka {
    fn connect(&mut self, ctx: &mut Ctx<'_>, to: SocketAddr) -> Option<io::Result<(ConnId, ProcessId)>> {
        let broker = *self.brokers.get(&to)?;
        // The relay takes the next connection id.
        let conn = ctx.numbers.clone().next_conn();
        let socket = socket(ctx.me, conn);
        let (buffer, calls, responses) = Default::default();
        self.relay(ctx.me).execute(ctx, ClientInput::Open(socket, broker));
        self.connections.insert(socket, Connection { broker, buffer, calls, responses });
        Some(Ok((conn, self.processes[&broker].process)))
    }

    fn write(&mut self, ctx: &mut Ctx<'_>, conn: ConnId, bytes: &[u8]) -> Vec<In> {
        let socket = socket(ctx.me, conn);
        self.codec.set_time(ctx.now, ctx.wall);
        self.connections.entry(socket).and_modify(|connection| connection.buffer.extend_from_slice(bytes));
        let error = std::iter::repeat_with(|| self.send_frame(ctx, socket)).find(|sent| *sent != Ok(true));
        self.report_notes(ctx);
        error.and_then(Result::err).map(|why| self.reject(ctx, conn, &why)).into_iter().collect()
    }

    fn on_input(&mut self, ctx: &mut Ctx<'_>, input: In) -> Vec<In> {
        let mut received: Vec<In> = matches!(input, In::Opened { .. }).then(|| input.clone()).into_iter().collect();
        self.codec.set_time(ctx.now, ctx.wall);
        self.relay(ctx.me).on_input(input, ctx);
        for output in self.relay(ctx.me).take_output() {
            received.extend(match output {
                ClientOutput::Response(socket, response) => match self.respond(socket, response) {
                    Ok(frame) => frame
                        .map(|frame| Packet::Data { bytes: frame[..].into(), size: 0 })
                        .map(|packet| In::Message { conn: conn(socket), message: Message::Guest(packet) }),
                    Err(why) => Some(self.reject(ctx, conn(socket), &why)),
                },
                ClientOutput::Closed(socket, reason) => {
                    self.forget(socket);
                    Some(In::Closed { conn: conn(socket), reason })
                }
            });
        }
        self.report_notes(ctx);
        received
    }

    fn close(&mut self, ctx: &mut Ctx<'_>, conn: ConnId) {
        self.forget(socket(ctx.me, conn));
        self.relay(ctx.me).execute(ctx, ClientInput::Close(socket(ctx.me, conn)));
    }

    fn end(&mut self, ctx: &mut Ctx<'_>) {
        self.relays.get_mut(&ctx.me).into_iter().for_each(|relay| relay.end(ctx));
    }
}

//! Sessions driven by a scripted client, in virtual time and without sockets.

mod admin;
mod admin_requests;
mod cleanup;
mod clusters;
mod consumer_groups;
mod consumers;
mod frames;
mod generated;
mod groups;
mod journal;
mod lockouts;
mod producers;
mod records;
mod recovery;
mod refusals;
mod requests;
mod runbooks;
mod sasl;
mod topics;
mod transactions;
mod unlisted;
mod versions;

use std::collections::BTreeMap;

use bytes::{Buf, Bytes, BytesMut};
use faultline_report::result::gates::Gates;
use faultline_report::text::details;
use faultline_scenario::Scenario;
use faultline_types::application::Socket;
use faultline_types::id::BrokerId;
use faultline_types::time::{Instant, Span};
use kafka_protocol::messages::{RequestHeader, ResponseHeader};
use kafka_protocol::protocol::{Decodable, Encodable, HeaderVersion, Request};

use crate::codec::Endpoints;
use crate::evaluation::Evaluation;
use crate::session::{Outgoing, Session};

const KRAFT: &str = "kraft-stretch-cluster";
const MODES: [&str; 2] = [KRAFT, "stretch-cluster"];
const LONDON: usize = 0;
const FRANKFURT: usize = 1;
/// The wall clock at the start of each session.
const NOW_MS: i64 = 1_900_000_000_000;

/// A session and the client's side of its connections.
struct Rig {
    session: Session,
    received: BTreeMap<Socket, Vec<Outgoing>>,
    last_socket: u64,
}

/// Encodes a request without its length prefix.
fn frame<R: Request>(request: &R, version: i16) -> Bytes {
    let header = RequestHeader::default().with_request_api_key(R::KEY).with_request_api_version(version);
    let mut frame = BytesMut::new();
    header.with_client_id(Some("app".into())).encode(&mut frame, R::header_version(version)).unwrap();
    request.encode(&mut frame, version).unwrap();
    frame.freeze()
}

fn decode<R: Request>(mut frame: Bytes, version: i16) -> R::Response {
    assert_eq!(frame.get_i32() as usize, frame.len());
    ResponseHeader::decode(&mut frame, R::Response::header_version(version)).unwrap();
    let response = R::Response::decode(&mut frame, version).unwrap();
    assert!(frame.is_empty());
    response
}

impl Rig {
    fn new(base: &str) -> Self {
        Self::with(base, "schedule: {faults: []}", u64::MAX)
    }

    /// Starts a cluster with one small topic. `more` is added to its scenario file.
    fn with(base: &str, more: &str, max_stored: u64) -> Self {
        let text = format!("base: {base}\nworkload: {{topics: 1, partitions: 1}}\n{more}");
        let served = Scenario::parse("test.yaml", &text).unwrap().for_applications(0).unwrap();
        let ports = |site: u16| (1..=4).map(|id| (BrokerId(id.into()), 9_000 + 10 * site + id)).collect();
        let endpoints = Endpoints { host: "127.0.0.1".to_owned(), ports: vec![ports(0), ports(1)] };
        let mut session = Session::new(&served, 0, endpoints, max_stored);
        session.begin(Instant::ZERO + Span::from_ms(NOW_MS as u64));
        Self { session, received: BTreeMap::new(), last_socket: 0 }
    }

    fn connect(&mut self, site: usize, broker: i32) -> Socket {
        self.last_socket += 1;
        self.session.open(Socket(self.last_socket), site, BrokerId(broker));
        Socket(self.last_socket)
    }

    fn wait(&mut self, span: Span) {
        self.session.advance_to(self.session.elapsed() + span);
        for (socket, outgoing) in self.session.take_outgoing() {
            self.received.entry(socket).or_default().push(outgoing);
        }
    }

    fn sleep(&mut self, seconds: u64) {
        self.wait(Span::from_secs(seconds));
    }

    /// Waits up to 10 s for the next event on a connection.
    fn receive(&mut self, socket: Socket) -> Option<Outgoing> {
        (0..1_000).find_map(|_| {
            self.wait(Span::from_ms(10));
            self.received.get_mut(&socket).filter(|events| !events.is_empty()).map(|events| events.remove(0))
        })
    }

    fn send<R: Request>(&mut self, socket: Socket, version: i16, request: &R) {
        self.session.on_frame(socket, frame(request, version));
    }

    #[track_caller]
    fn response<R: Request>(&mut self, socket: Socket, version: i16) -> R::Response {
        match self.receive(socket) {
            Some(Outgoing::Response(frame)) => decode::<R>(frame, version),
            other => panic!("API {} version {version} got {other:?}: {:?}", R::KEY, self.session.take_lines().last()),
        }
    }

    #[track_caller]
    fn call<R: Request>(&mut self, socket: Socket, version: i16, request: &R) -> R::Response {
        self.send(socket, version, request);
        self.response::<R>(socket, version)
    }

    fn verdict(&self) -> Evaluation {
        Evaluation::of(self.session.recording(), 0, &Gates::default()).unwrap()
    }
}

fn text(result: &Evaluation) -> String {
    details::text(&result.report.result, &result.finished.judgement, true)
}

#[track_caller]
fn assert_prints(result: &Evaluation, phrases: &[&str]) {
    let text = text(result);
    phrases.iter().for_each(|phrase| assert!(text.contains(phrase), "no `{phrase}` in\n{text}"));
}

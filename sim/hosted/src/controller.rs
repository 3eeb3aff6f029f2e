//! A controller process that runs Kafka's code.
//!
//! Hosted controllers send each other Kafka's own bytes. The requests of modelled brokers are translated.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Context, Result};
use base64::prelude::{BASE64_STANDARD, Engine};
use faultline_cluster::hosted::{ControllerStatus, HostedController};
use faultline_cluster::kafka::Timer as KafkaTimer;
use faultline_cluster::kafka::kraft::KraftTimer;
use faultline_cluster::kafka::kraft::server::ControllerSpec;
use faultline_cluster::messages::{CONTROLLER_PORT, Ctx, In, Message, Timer};
use faultline_types::fingerprint::Unhashed;
use faultline_types::guest::Packet;
use faultline_types::id::{BrokerId, ConnId, DiskToken};
use faultline_types::kafka::kraft::image::Image;
use faultline_types::kafka::kraft::messages::RaftRequest;
use faultline_types::kafka::kraft::records::Batch;
use faultline_types::kafka::kraft::voters::{Directory, Replica, Voters};
use faultline_types::kafka::protocol::{Body, Frame, Origin, Request, Response};
use faultline_types::observation::Observation;
use faultline_types::process::{Input, Loss, TERMINATED};
use faultline_types::random::Random;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::jvm::Pool;
use crate::machine::{Machine, WAKE};
use crate::wire::answers::{self, Fetched, MetadataBatch};
use crate::wire::requests;

/// An effect of `ControllerMachine.java`. It numbers its own sockets downwards from -1; an accepted one has the number
/// of its connection.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Effect {
    Connect(i64, BrokerId),
    /// Bytes in Base64.
    Send(i64, String),
    Close(i64),
    /// The answer to a numbered request.
    Answer(u64, Value),
    Fetched(u64, Fetched),
    /// An fsync of this many bytes.
    Fsync(u64),
    Commit {
        high_watermark: u64,
        epoch: i32,
        leads: bool,
        batches: Vec<MetadataBatch>,
    },
    Status {
        voters: Voters,
        leader_epoch: Option<i32>,
        has_caught_up: bool,
    },
    Observe(Observation),
    Exit,
}

#[derive(Clone, Debug)]
pub(crate) struct Controller {
    machine: Machine,
    state: State,
    /// Whether the disk has been replaced since the last start.
    has_new_disk: bool,
}

#[derive(Clone, Debug)]
struct State {
    status: ControllerStatus,
    sockets: BTreeMap<i64, ConnId>,
    /// The brokers' requests that have no answer yet.
    requests: BTreeMap<u64, (Origin, Request)>,
    last_request: u64,
}

impl Controller {
    pub(crate) fn new(node: BrokerId, pool: Arc<Pool>) -> Self {
        let state = State::new(Replica { node, directory: Directory::FIRST });
        Self { machine: Machine::new(pool), state, has_new_disk: false }
    }

    fn start(&mut self, spec: &ControllerSpec, ctx: &mut Ctx<'_>) -> Value {
        let raft = &spec.raft;
        ctx.listen(CONTROLLER_PORT);
        if std::mem::take(&mut self.has_new_disk) {
            // Only a dynamic quorum knows its voters by their directories.
            ctx.observe(Observation::QuorumDiskReplaced { votes: raft.initial.is_none() });
        }
        self.machine.power_on();
        json!({
            "seed": ctx.random.word() as i64,
            "replica": self.state.status.replica,
            "controllers": Vec::from_iter(raft.controllers.keys()),
            "bootstrap": raft.bootstrap,
            "initial_voters": raft.initial,
            "properties": BTreeMap::from_iter(raft.config.values()),
            "setup_timeouts_ms": [raft.setup_timeouts.0.as_ms(), raft.setup_timeouts.1.as_ms()],
            "settings": requests::settings(spec),
        })
    }

    /// Translates a broker's request, and keeps it for the answer.
    fn accept(&mut self, spec: &ControllerSpec, origin: Origin, request: Request) -> (&'static str, Value) {
        let (kind, body) = match &request {
            Request::Raft(raft) => match **raft {
                RaftRequest::Fetch { replica, epoch, offset, last_epoch, high_watermark, max_wait } => {
                    let fetch = json!({
                        "replica": replica.node, "epoch": epoch, "offset": offset, "last_epoch": last_epoch,
                        "high_watermark": high_watermark, "max_wait_ms": max_wait.as_ms(),
                    });
                    ("fetch", fetch)
                }
                RaftRequest::FetchSnapshot { replica, epoch, snapshot } => {
                    let id = (snapshot.epoch, snapshot.end_offset);
                    ("fetch_snapshot", json!({"replica": replica.node, "epoch": epoch, "id": id}))
                }
                _ => unreachable!("brokers only observe the quorum"),
            },
            Request::BrokerHeartbeat(beat) if !beat.offline_replicas.is_empty() => {
                self.machine.refuse("a failed log directory")
            }
            // A hosted run deletes no topic, so each has its first id, as in an empty image.
            other => {
                let mut body = requests::request(other, &Image::default()).expect("ApiVersions has been answered");
                if let Request::BrokerRegistration(registration) = other {
                    body["rack"] = json!(spec.racks.get(&registration.broker));
                }
                ("request", body)
            }
        };
        self.state.last_request += 1;
        self.state.requests.insert(self.state.last_request, (origin, request));
        (kind, Value::Array(vec![self.state.last_request.into(), body]))
    }

    /// Returns the kind and the content of the machine's input, if an input concerns it.
    fn translate(&mut self, spec: &ControllerSpec, input: In, ctx: &mut Ctx<'_>) -> Option<(&'static str, Value)> {
        let state = &mut self.state;
        Some(match input {
            Input::Start => ("start_controller", self.start(spec, ctx)),
            Input::Terminate => ("terminate", Value::Null),
            Input::Accepted { conn, .. } => {
                state.sockets.insert(conn.0.into(), conn);
                return None;
            }
            Input::Opened { conn } => ("connected", json!(state.socket(conn)?)),
            Input::Closed { conn, .. } => {
                let socket = state.socket(conn)?;
                state.sockets.remove(&socket);
                ("closed", json!(socket))
            }
            Input::Message { conn, message: Message::Guest(Packet::Data { bytes, .. }) } => {
                ("received", json!([state.socket(conn)?, BASE64_STANDARD.encode(bytes)]))
            }
            Input::Message {
                conn,
                message: Message::Kafka(Frame { correlation, body: Body::Request(request), .. }),
            } => {
                let origin = Origin { conn, correlation };
                if matches!(request, Request::ApiVersions) {
                    respond(ctx, origin, Response::ApiVersions);
                    return None;
                }
                self.accept(spec, origin, request)
            }
            Input::Disk { result: Ok(()), .. } => ("synced", Value::Null),
            Input::Disk { result: Err(_), .. } => self.machine.refuse("a disk error"),
            Input::Timer { timer: WAKE, .. } => {
                self.machine.on_alarm();
                ("wake", Value::Null)
            }
            Input::Timer { timer: Timer::Kafka(KafkaTimer::Kraft(KraftTimer::ChangeVoters(change))), .. } => {
                state.status.voter_change_end = None;
                ("change_voters", json!(change))
            }
            Input::Timer { timer: Timer::Kafka(KafkaTimer::Kraft(KraftTimer::UpgradeVersion)), .. } => {
                self.machine.refuse("an upgrade of kraft.version")
            }
            Input::Message { .. } | Input::Timer { .. } | Input::Datagram { .. } => return None,
        })
    }
}

impl State {
    fn new(replica: Replica) -> Self {
        let status = ControllerStatus {
            replica,
            voters: Voters::default(),
            leader_epoch: None,
            is_active: false,
            has_caught_up: false,
            voter_change_end: None,
        };
        Self { status, sockets: BTreeMap::new(), requests: BTreeMap::new(), last_request: 0 }
    }

    fn socket(&self, conn: ConnId) -> Option<i64> {
        self.sockets.iter().find(|(_, known)| **known == conn).map(|(socket, _)| *socket)
    }

    fn apply(&mut self, spec: &ControllerSpec, ctx: &mut Ctx<'_>, effect: Effect) -> Result<()> {
        match effect {
            Effect::Connect(socket, to) => {
                let address = spec.raft.controllers.get(&to).context("Kafka connects to an unknown controller")?;
                self.sockets.insert(socket, ctx.connect(*address));
            }
            Effect::Send(socket, bytes) => {
                let bytes = BASE64_STANDARD.decode(bytes)?;
                if let Some(conn) = self.sockets.get(&socket) {
                    ctx.send(*conn, Message::Guest(Packet::Data { size: bytes.len() as u32, bytes: bytes.into() }));
                }
            }
            Effect::Close(socket) => self.sockets.remove(&socket).into_iter().for_each(|conn| ctx.close(conn)),
            Effect::Answer(number, answer) => {
                let (origin, request) = self.requests.remove(&number).context("a request was answered twice")?;
                let response = answers::response(&request, &answer);
                respond(ctx, origin, response.with_context(|| format!("unexpected answer {answer} to {request:?}"))?);
            }
            Effect::Fetched(number, fetched) => {
                let (origin, _) = self.requests.remove(&number).context("a fetch was answered twice")?;
                respond(ctx, origin, fetched.into_response(ctx.now));
            }
            Effect::Fsync(bytes) => {
                // The bytes decide how long the fsync takes. The space of hosted logs is not accounted for.
                ctx.write(bytes).ok().context("a full or failing disk cannot run on Kafka's code")?;
                ctx.free(bytes);
                ctx.fsync(DiskToken(0));
            }
            Effect::Commit { high_watermark: value, epoch, leads, batches } => {
                let batches: Vec<Arc<Batch>> = batches.into_iter().map(Into::into).collect();
                let led = Unhashed(if leads { batches.clone() } else { Vec::new() });
                ctx.observe(Observation::QuorumHighWatermark { value, epoch, leads, batches: led });
                for batch in batches {
                    let records = Arc::clone(&batch.records);
                    ctx.observe(Observation::MetadataCommitted {
                        base_offset: batch.base_offset,
                        epoch: batch.epoch,
                        records,
                    });
                }
            }
            Effect::Status { voters, leader_epoch, has_caught_up } => {
                self.status = ControllerStatus { voters, leader_epoch, has_caught_up, ..self.status };
            }
            Effect::Observe(observation) => {
                match observation {
                    Observation::ActiveController { active } => self.status.is_active = active,
                    Observation::QuorumVoterChange { end, .. } => self.status.voter_change_end = Some(end),
                    _ => {}
                }
                ctx.observe(observation);
            }
            Effect::Exit => ctx.exit(TERMINATED),
        }
        Ok(())
    }
}

fn respond(ctx: &mut Ctx<'_>, origin: Origin, response: Response) {
    ctx.send(origin.conn, Message::Kafka(Frame::response(origin.correlation, response)));
}

impl HostedController for Controller {
    fn on_input(&mut self, spec: &ControllerSpec, input: In, ctx: &mut Ctx<'_>) {
        if let Some((kind, content)) = self.translate(spec, input, ctx) {
            self.machine.step(ctx, kind, &content, |ctx, effect| self.state.apply(spec, ctx, effect));
        }
    }

    fn crash(&mut self, loss: Loss, random: &mut Random) -> bool {
        let mut replica = self.state.status.replica;
        if loss == Loss::Disk {
            replica.directory = replica.directory.replaced();
            self.has_new_disk = true;
        }
        self.state = State::new(replica);
        self.machine.crash(loss, random)
    }

    fn status(&self) -> &ControllerStatus {
        &self.state.status
    }

    fn fork(&self) -> Box<dyn HostedController> {
        Box::new(self.clone())
    }
}

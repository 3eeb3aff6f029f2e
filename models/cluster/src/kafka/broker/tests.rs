use std::collections::{BTreeMap, VecDeque};

use faultline_types::id::{ProcessId, SessionId};
use faultline_types::observation::{DownCause, Observation};
use faultline_types::time::Instant;

use super::connections::Connections;
use super::*;
use crate::kafka::protocol::{
    ErrorCode, LeaderAndIsrRequest, Request, Response, StopReplicaRequest, UpdateMetadataRequest,
};
use crate::messages::KAFKA_PORT;
use crate::testing::Harness;
use crate::zk::client::scripted::{ScriptedServer, ServerBehaviour, TestNode, server_address};

/// Scripted peer. A test injects requests as datagrams, and the peer sends them to the broker at `to`. The peer answers
/// incoming requests from `answers`, and stops responding once that queue is empty.
#[derive(Clone, Debug, Hash)]
struct Peer {
    to: Address,
    conn: Option<ConnId>,
    correlation: u32,
    unsent: Vec<Request>,
    responses: Vec<(Instant, Response)>,
    asked: Vec<(Instant, Request)>,
    answers: VecDeque<Response>,
}

impl Peer {
    fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        match input {
            Input::Start => ctx.listen(KAFKA_PORT),
            Input::Datagram { message: Message::Kafka(Frame { body: Body::Request(request), .. }), .. } => {
                self.unsent.push(request);
                match self.conn {
                    None => self.conn = Some(ctx.connect(self.to)),
                    Some(conn) => self.flush(ctx, conn),
                }
            }
            Input::Opened { conn } => self.flush(ctx, conn),
            Input::Message { conn, message: Message::Kafka(Frame { correlation, body, .. }) } => match body {
                Body::Response(response) => self.responses.push((ctx.now, response)),
                Body::Request(Request::ApiVersions) => {
                    ctx.send(conn, Message::Kafka(Frame::response(correlation, Response::ApiVersions)));
                }
                Body::Request(request) => {
                    self.asked.push((ctx.now, request));
                    if let Some(answer) = self.answers.pop_front() {
                        ctx.send(conn, Message::Kafka(Frame::response(correlation, answer)));
                    }
                }
            },
            _ => {}
        }
    }

    fn flush(&mut self, ctx: &mut Ctx<'_>, conn: ConnId) {
        for request in self.unsent.drain(..) {
            self.correlation += 1;
            let frame = Frame::request(self.correlation, request);
            ctx.send(conn, Message::Kafka(frame));
        }
    }
}

/// Test process with only a controller channel. A datagram makes it send a request.
#[derive(Clone, Debug, Hash)]
struct ChannelClient {
    channel: ToController,
    /// The known active controller.
    controller: Option<(BrokerId, Address)>,
    answers: Vec<Response>,
}

impl ChannelClient {
    fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        let answer = match input {
            Input::Datagram { message: Message::Kafka(Frame { body: Body::Request(request), .. }), .. } => {
                self.channel.ask(ctx, request);
                None
            }
            Input::Opened { conn } => self.channel.on_input(ctx, ConnInput::Opened(conn)),
            Input::Closed { conn, reason } => self.channel.on_input(ctx, ConnInput::Closed(conn, reason)),
            Input::Message { conn, message: Message::Kafka(frame) } => {
                self.channel.on_input(ctx, ConnInput::Frame(conn, frame))
            }
            Input::Timer { timer: Timer::Kafka(KafkaTimer::Channel(timer)), .. } => {
                self.channel.on_channel_timer(ctx, timer.kind);
                None
            }
            Input::Timer { timer: Timer::Kafka(KafkaTimer::Broker(_)), .. } => {
                self.channel.on_lookup_timer();
                None
            }
            _ => None,
        };
        self.answers.extend(answer);
        self.channel.pump(ctx, || self.controller);
    }
}

#[derive(Clone, Debug, Hash)]
#[expect(clippy::large_enum_variant, reason = "a handful of them exist in a test")]
enum Actor {
    Broker(Broker),
    Peer(Peer),
    ChannelClient(ChannelClient),
}

impl Process for Actor {
    type Message = Message;
    type Timer = Timer;

    fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        match self {
            Self::Broker(broker) => broker.on_input(input, ctx),
            Self::Peer(peer) => peer.on_input(input, ctx),
            Self::ChannelClient(requester) => requester.on_input(input, ctx),
        }
    }

    fn crash(&mut self, loss: Loss, random: &mut Random) -> bool {
        if let Self::Broker(broker) = self { broker.crash(loss, random) } else { false }
    }

    fn fold_state(&self, into: &mut Fingerprint) {
        self.hash(into);
    }
}

type Stage = Harness<TestNode<Actor>>;

fn kafka_address(process: u16) -> Address {
    Address { process: ProcessId(process), port: KAFKA_PORT }
}

fn addresses(brokers: &[(i32, u16)]) -> Addresses {
    Arc::new(brokers.iter().map(|(id, process)| (BrokerId(*id), kafka_address(*process))).collect::<BTreeMap<_, _>>())
}

fn peer(to: u16) -> TestNode<Actor> {
    TestNode::Subject(Actor::Peer(Peer {
        to: kafka_address(to),
        conn: None,
        correlation: 0,
        unsent: Vec::new(),
        responses: Vec::new(),
        asked: Vec::new(),
        answers: VecDeque::new(),
    }))
}

fn spec(id: i32) -> BrokerSpec {
    let config = BrokerConfig { broker_id: id, ..BrokerConfig::default() };
    BrokerSpec {
        thread_delay: Span::ZERO,
        config: config.into(),
        zookeeper: [server_address(0)].into(),
        addresses: addresses(&[(id, 1)]),
        racks: Racks::default(),
        defects: Defects::NONE,
        release: None,
        quorum: None,
    }
}

/// Returns a harness in which process 0 is ZooKeeper, process 1 is broker 5, and process 2 is a scripted peer.
fn broker_stage(behaviour: ServerBehaviour) -> Stage {
    let broker = TestNode::Subject(Actor::Broker(Broker::new(spec(5))));
    Harness::new(vec![TestNode::Server(ScriptedServer::new(behaviour)), broker, peer(1)])
}

fn run_ms(stage: &mut Stage, ms: u64) {
    stage.run_for(Span::from_ms(ms));
}

fn inject(stage: &mut Stage, process: u16, request: Request) {
    let message = Message::Kafka(Frame::request(0, request));
    stage.input(process, Input::Datagram { from: ProcessId(process), message });
}

fn responses(stage: &mut Stage, process: u16) -> Vec<(Instant, Response)> {
    let Actor::Peer(peer) = stage.process_mut(process).subject_mut() else { panic!("no peer") };
    std::mem::take(&mut peer.responses)
}

fn peer_mut(stage: &mut Stage, process: u16) -> &mut Peer {
    let Actor::Peer(peer) = stage.process_mut(process).subject_mut() else { panic!("no peer") };
    peer
}

fn update(controller: i32, controller_epoch: i32, broker_epoch: i64, live: &[i32]) -> UpdateMetadataRequest {
    UpdateMetadataRequest {
        controller: BrokerId(controller),
        controller_epoch,
        broker_epoch,
        live_brokers: live.iter().map(|id| BrokerId(*id)).collect(),
        partitions: Vec::new(),
        deleted: Default::default(),
    }
}

fn exits(stage: &Stage) -> Vec<(u64, &str)> {
    let exits = stage.observed.iter().filter_map(|observed| match &observed.what {
        Observation::Down { cause: DownCause::Exited(reason), .. } => Some((observed.at.as_ms(), &**reason)),
        _ => None,
    });
    exits.collect()
}

fn broker_epochs(stage: &Stage) -> Vec<i64> {
    let epochs = stage.observed.iter().filter_map(|observed| match observed.what {
        Observation::Registered { broker_epoch, .. } => Some(broker_epoch),
        _ => None,
    });
    epochs.collect()
}

#[test]
fn start_up_fails_without_zookeeper_and_while_the_previous_registration_exists() {
    let mut stage = broker_stage(ServerBehaviour::HangUp);
    run_ms(&mut stage, 17_999);
    assert_eq!(exits(&stage), []);
    run_ms(&mut stage, 1);
    assert_eq!(exits(&stage), [(18_000, "ZooKeeperClientTimeoutException")]);

    stage.process_mut(0).server().behaviour = ServerBehaviour::Serve;
    stage.restart(1);
    run_ms(&mut stage, 2_000);
    assert_eq!(broker_epochs(&stage).len(), 1, "registered");
    let nodes = &stage.process_mut(0).server().nodes;
    assert!(super::super::znode::PERSISTENT_PATHS.iter().all(|path| nodes.contains_key(*path)));
    inject(&mut stage, 2, Request::Metadata { topics: None, allow_auto_topic_creation: false });
    run_ms(&mut stage, 10);
    assert_eq!(responses(&mut stage, 2).len(), 1, "it serves");

    // Restarting before the old session expires is fatal, however often the supervisor tries.
    stage.crash(1, Loss::Memory);
    stage.restart(1);
    run_ms(&mut stage, 2_000);
    assert_eq!(exits(&stage)[1..].iter().map(|(_, why)| *why).collect::<Vec<_>>(), ["registration failed"]);
    let owner: SessionId = stage.process_mut(0).server().nodes["/brokers/ids/5"].1.ephemeral_owner;
    stage.process_mut(0).server().end(owner);
    stage.restart(1);
    run_ms(&mut stage, 2_000);
    assert_eq!(broker_epochs(&stage).len(), 2);
}

#[test]
fn a_broker_registers_again_after_its_session_expired_and_serves_meanwhile() {
    let mut stage = broker_stage(ServerBehaviour::Serve);
    run_ms(&mut stage, 2_000);
    let first = stage.process_mut(0).server().nodes["/brokers/ids/5"].1.ephemeral_owner;
    stage.process_mut(0).server().end(first);
    stage.process_mut(0).server().behaviour = ServerBehaviour::HangUp;
    run_ms(&mut stage, 30_000);
    inject(&mut stage, 2, Request::Metadata { topics: None, allow_auto_topic_creation: false });
    run_ms(&mut stage, 10);
    assert_eq!((responses(&mut stage, 2).len(), broker_epochs(&stage).len()), (1, 1));
    stage.process_mut(0).server().behaviour = ServerBehaviour::Expire;
    run_ms(&mut stage, 10_000);
    assert_eq!(broker_epochs(&stage).len(), 2);
    assert_ne!(stage.process_mut(0).server().nodes["/brokers/ids/5"].1.ephemeral_owner, first);
}

/// Returns the time at which a broker closes its logs. The broker gets SIGTERM at 2 s and can reach neither ZooKeeper
/// nor the controller.
fn log_close_time(release: &str) -> Option<u64> {
    let release = Some(KafkaRelease::parse(release).expect("a release"));
    let spec = BrokerSpec { addresses: addresses(&[(5, 1), (8, 2)]), release, ..spec(5) };
    let broker = TestNode::Subject(Actor::Broker(Broker::new(spec)));
    let mut stage = Harness::new(vec![TestNode::Server(ScriptedServer::new(ServerBehaviour::Serve)), broker, peer(1)]);
    run_ms(&mut stage, 2_000);
    let epoch = broker_epochs(&stage)[0];
    inject(&mut stage, 2, Request::UpdateMetadata(update(8, 1, epoch, &[5, 8]).into()));
    run_ms(&mut stage, 10);
    stage.hold(0, 1);
    stage.input(1, Input::Terminate);
    run_ms(&mut stage, 200_000);
    let closed = stage.observed.iter().find(|observed| matches!(observed.what, Observation::LogsClosed { .. }));
    closed.map(|observed| observed.at.as_ms())
}

#[test]
fn without_zookeeper_a_broker_stops_cleanly_once_controlled_shutdown_has_failed() {
    // Three attempts of `request.timeout.ms`, and two pauses of 5 s.
    let closed = log_close_time("3.0.0").expect("it closes its logs");
    assert!((102_010..102_050).contains(&closed), "{closed}");
    assert_eq!(log_close_time("2.8.2"), None, "it asks ZooKeeper who is controller");
}

#[test]
fn control_requests_with_a_stale_controller_or_broker_epoch_are_rejected() {
    let mut stage = broker_stage(ServerBehaviour::Serve);
    run_ms(&mut stage, 2_000);
    let epoch = broker_epochs(&stage)[0];
    let fine = ErrorCode::None;
    let sequence = [
        (5, epoch, fine),
        (4, epoch, ErrorCode::StaleControllerEpoch),
        (5, epoch, fine),
        (6, epoch - 1, ErrorCode::StaleBrokerEpoch),
        (5, epoch + 1, fine),
        (7, -1, fine),
        (6, epoch, ErrorCode::StaleControllerEpoch),
        (6, epoch - 1, ErrorCode::StaleBrokerEpoch),
    ];
    let mut known = 0;
    for (controller_epoch, broker_epoch, expected) in sequence {
        let controller = BrokerId(8);
        let requests = [
            Request::UpdateMetadata(update(8, controller_epoch, broker_epoch, &[5]).into()),
            Request::LeaderAndIsr(Arc::new(LeaderAndIsrRequest {
                controller,
                controller_epoch,
                broker_epoch,
                live_leaders: vec![],
                partitions: vec![],
            })),
            Request::StopReplica(Arc::new(StopReplicaRequest {
                controller,
                controller_epoch,
                broker_epoch,
                partitions: vec![],
            })),
        ];
        for request in requests {
            inject(&mut stage, 2, request);
            run_ms(&mut stage, 10);
            let error = match responses(&mut stage, 2).pop().expect("each is answered").1 {
                Response::UpdateMetadata { error } => error,
                Response::LeaderAndIsr { error, .. } | Response::StopReplica { error, .. } => error,
                other => panic!("{other:?}"),
            };
            assert_eq!(error, expected, "controller epoch {controller_epoch}, broker epoch {broker_epoch}");
            let Some(Observation::ControlRequest { known_controller_epoch, known_broker_epoch, applied, .. }) =
                stage.observed.iter().map(|o| &o.what).rfind(|w| matches!(w, Observation::ControlRequest { .. }))
            else {
                panic!("each is observed")
            };
            assert_eq!((*known_controller_epoch, *known_broker_epoch, *applied), (known, epoch, expected == fine));
            known = if expected == fine { controller_epoch } else { known };
        }
    }
}

#[test]
fn requests_of_a_connection_are_handled_one_after_the_other() {
    let mut connections = Connections::default();
    let origin = |correlation| Origin { conn: ConnId(1), correlation };
    assert_eq!(connections.arrived(origin(1), Request::InitProducerId), None, "not accepted");
    connections.accept(ConnId(1));
    assert_eq!(connections.arrived(origin(1), Request::InitProducerId), Some(Request::InitProducerId));
    assert_eq!(
        connections.arrived(origin(2), Request::Metadata { topics: None, allow_auto_topic_creation: false }),
        None
    );
    assert_eq!(connections.answered(origin(2)), None, "that is not the one being handled");
    assert_eq!(
        connections.answered(origin(1)),
        Some((origin(2), Request::Metadata { topics: None, allow_auto_topic_creation: false }))
    );
    assert_eq!(connections.answered(origin(2)), None);
    assert_eq!(connections.arrived(origin(3), Request::InitProducerId), Some(Request::InitProducerId));
    assert_eq!((connections.remove(ConnId(1)), connections.remove(ConnId(1))), (true, false));
}

#[test]
fn the_channel_keeps_its_controller_until_it_fails() {
    let requester = ChannelClient {
        channel: ToController::new(ALLOCATE_PRODUCER_IDS, &BrokerConfig::default(), None),
        controller: None,
        answers: Vec::new(),
    };
    let mut stage: Stage = Harness::new(vec![TestNode::Subject(Actor::ChannelClient(requester)), peer(0), peer(0)]);
    let name = |stage: &mut Stage, controller| {
        let Actor::ChannelClient(requester) = stage.process_mut(0).subject_mut() else { panic!("no asker") };
        requester.controller = Some(controller);
    };
    let asked = |stage: &mut Stage| {
        [1, 2].map(|id| peer_mut(stage, id).asked.iter().map(|(at, _)| at.as_ms()).collect::<Vec<_>>())
    };
    let request = || Request::AllocateProducerIds { broker: BrokerId(1), broker_epoch: 1 };
    inject(&mut stage, 0, request());
    run_ms(&mut stage, 1_000);
    assert!(asked(&mut stage).iter().all(Vec::is_empty), "no controller is known");
    name(&mut stage, (BrokerId(8), kafka_address(1)));
    run_ms(&mut stage, 4_000);
    assert_eq!(asked(&mut stage), [vec![1_102], vec![]]);

    // Broker 8 does not respond. The channel switches to the new controller, broker 9, only after the request times
    // out.
    name(&mut stage, (BrokerId(9), kafka_address(2)));
    let refusal = |error| Response::AllocateProducerIds(Err(error));
    peer_mut(&mut stage, 2).answers =
        VecDeque::from([refusal(ErrorCode::NotController), refusal(ErrorCode::StaleBrokerEpoch)]);
    run_ms(&mut stage, 26_000);
    assert!(asked(&mut stage)[1].is_empty(), "not before 30 s");
    run_ms(&mut stage, 2_000);
    let [first, second] = asked(&mut stage);
    assert_eq!((first.len(), second.len()), (1, 2), "NOT_CONTROLLER is retried");
    assert!((40..=70).contains(&(second[1] - second[0])), "after the reconnect back-off: {second:?}");
    let Actor::ChannelClient(requester) = stage.process(0).subject() else { panic!("no asker") };
    assert_eq!(requester.answers, [refusal(ErrorCode::StaleBrokerEpoch)]);
    assert!(!requester.channel.is_busy());
}

use std::hash::Hash;

use faultline_types::defect::Defects;
use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::{ProcessId, SessionId, TopicPartition};
use faultline_types::process::{Effect, Input, Loss, Process};
use faultline_types::random::Random;
use faultline_types::time::Instant;

use super::*;
use crate::kafka::answers::Answers;
use crate::kafka::config::BrokerConfig;
use crate::kafka::metadata_cache::MetadataCache;
use crate::kafka::protocol::{
    Body, ErrorCode, Frame, LeaderAndIsr, PartitionLeadership, Response, UpdateMetadataRequest,
};
use crate::kafka::{Addresses, Racks, znode};
use crate::messages::In;
use crate::testing::Harness;
use crate::zk::client::scripted::{ScriptedServer, ServerBehaviour, TestNode, server_address};

/// Test process that runs topic creation on a ZooKeeper client. Datagrams request topics or update the metadata.
#[derive(Clone, Debug, Hash)]
struct Creator {
    spec: BrokerSpec,
    zk: KafkaZkClient,
    cache: MetadataCache,
    topics: TopicCreations,
    is_controller: bool,
    answers: Vec<(Instant, Response)>,
}

impl Process for Creator {
    type Message = Message;
    type Timer = Timer;

    fn on_input(&mut self, input: In, ctx: &mut Ctx<'_>) {
        let start = ctx.effects.len();
        let Self { spec, zk, cache, topics, is_controller, .. } = self;
        let mut answers = Answers::default();
        match input {
            Input::Start => zk.start(ctx),
            Input::Opened { conn } => zk.on_opened(ctx, conn),
            Input::Message { conn, message: Message::Zk(message) } => zk.on_message(ctx, conn, *message),
            Input::Datagram { message: Message::Kafka(Frame { body: Body::Request(request), .. }), .. } => {
                let io = &mut Io { ctx, zk, answers: &mut answers };
                match request {
                    Request::CreateTopics { topics: wanted, timeout } => {
                        let origin = Some(Origin { conn: ConnId(9_999), correlation: 0 });
                        topics.create(io, spec, cache, *is_controller, origin, &wanted, timeout);
                    }
                    Request::UpdateMetadata(request) => {
                        cache.update(&request);
                        topics.metadata_updated(io, cache);
                    }
                    _ => {}
                }
            }
            Input::Timer {
                timer: Timer::Kafka(KafkaTimer::Broker(BrokerTimer::CreateTopicsTimeout(number))), ..
            } => topics.on_timeout(&mut Io { ctx, zk, answers: &mut answers }, cache, number),
            _ => {}
        }
        while let Some(notice) = zk.next_notice() {
            if let ZkNotice::Answer(ZkUser::Broker, answer) = notice {
                topics.on_answer(&mut Io { ctx, zk, answers: &mut answers }, cache, &Default::default(), answer);
            }
        }
        for effect in &ctx.effects[start..] {
            if let Effect::Send { message: Message::Kafka(Frame { body: Body::Response(response), .. }), .. } = effect {
                self.answers.push((ctx.now, response.clone()));
            }
        }
    }

    fn crash(&mut self, _loss: Loss, _random: &mut Random) -> bool {
        false
    }

    fn fold_state(&self, into: &mut Fingerprint) {
        self.hash(into);
    }
}

fn inject(stage: &mut Harness<TestNode<Creator>>, request: Request) {
    let message = Message::Kafka(Frame::request(0, request));
    stage.input(1, Input::Datagram { from: ProcessId(1), message });
}

fn metadata(partitions: Vec<PartitionLeadership>) -> UpdateMetadataRequest {
    let live_brokers = [5, 6].map(BrokerId).to_vec();
    UpdateMetadataRequest {
        controller: BrokerId(5),
        controller_epoch: 1,
        broker_epoch: 1,
        live_brokers,
        partitions,
        deleted: Default::default(),
    }
}

#[test]
fn create_topics_completes_when_partitions_have_leaders_or_the_request_times_out() {
    let config = BrokerConfig { broker_id: 5, ..BrokerConfig::default() };
    let spec = BrokerSpec {
        thread_delay: Span::ZERO,
        config: config.into(),
        zookeeper: [server_address(0)].into(),
        addresses: Addresses::default(),
        racks: Racks::default(),
        defects: Defects::NONE,
        release: None,
        quorum: None,
    };
    let BrokerSpec { config, zookeeper, defects, .. } = spec.clone();
    let creator = Creator {
        zk: KafkaZkClient::new(KafkaZkSpec { broker: BrokerId(5), config, zookeeper, defects }),
        spec,
        cache: MetadataCache::default(),
        topics: TopicCreations::default(),
        is_controller: true,
        answers: Vec::new(),
    };
    let server = TestNode::Server(ScriptedServer::new(ServerBehaviour::Serve));
    let mut stage: Harness<TestNode<Creator>> = Harness::new(vec![server, TestNode::Subject(creator)]);
    stage.run_for(Span::from_ms(100));
    inject(&mut stage, Request::UpdateMetadata(metadata(Vec::new()).into()));
    let create = |stage: &mut Harness<TestNode<Creator>>, topics: &[(u16, u16, u16)]| {
        let topics = topics.iter().map(|(topic, partitions, factor)| (Topic(*topic), *partitions, *factor)).collect();
        inject(stage, Request::CreateTopics { topics, timeout: Span::from_ms(5_000) });
    };
    let answers = |stage: &mut Harness<TestNode<Creator>>| {
        let creator = stage.process_mut(1).subject_mut();
        let answers = std::mem::take(&mut creator.answers).into_iter().map(|(at, response)| match response {
            Response::CreateTopics(results) => {
                (at.as_ms(), results.into_iter().map(|(_, error)| error).collect::<Vec<_>>())
            }
            other => panic!("{other:?}"),
        });
        answers.collect::<Vec<_>>()
    };

    create(&mut stage, &[(1, 2, 2), (2, 1, 3)]);
    stage.run_for(Span::from_ms(4_900));
    assert_eq!(answers(&mut stage), []);
    let written = stage.process_mut(0).server().nodes["/brokers/topics/topic-1"].0.clone();
    let written: znode::TopicZnode = znode::decode(&written).expect("as Kafka writes it");
    assert_eq!(written.partitions.values().map(Vec::len).collect::<Vec<_>>(), [2, 2]);
    stage.run_for(Span::from_ms(200));
    assert_eq!(answers(&mut stage), [(5_102, vec![ErrorCode::RequestTimedOut, ErrorCode::InvalidReplicationFactor])]);

    create(&mut stage, &[(1, 1, 1), (3, 1, 1)]);
    stage.run_for(Span::from_ms(100));
    let state = LeaderAndIsr {
        leader: Some(BrokerId(5)),
        leader_epoch: 0,
        isr: [BrokerId(5)].into(),
        partition_epoch: 0,
        recovering: false,
    };
    let partition = TopicPartition { topic: Topic(3), partition: 0 };
    let replicas = [BrokerId(5)].into();
    let led = PartitionLeadership {
        partition,
        controller_epoch: 1,
        state,
        replicas,
        is_new: false,
        topic_id: Default::default(),
    };
    inject(&mut stage, Request::UpdateMetadata(metadata(vec![led]).into()));
    assert_eq!(answers(&mut stage), [(5_300, vec![ErrorCode::TopicAlreadyExists, ErrorCode::None])]);
    create(&mut stage, &[(3, 1, 1)]);
    assert_eq!(answers(&mut stage), [(5_300, vec![ErrorCode::TopicAlreadyExists])], "known without asking");
    let creator = stage.process(1).subject();
    assert_ne!(creator.zk.session(), SessionId(0));
}

//! One broker's files and connections, and the observations that follow from them.

use faultline_invariants::Source;
use faultline_jvm::{FileChange, Traffic, UnitId};
use faultline_observer::kafka_protocol::messages::fetch_request::{FetchPartition, FetchTopic};
use faultline_observer::kafka_protocol::messages::produce_response::{PartitionProduceResponse, TopicProduceResponse};
use faultline_observer::kafka_protocol::messages::{FetchRequest, ProduceRequest, ProduceResponse, TopicName};
use faultline_observer::kafka_protocol::protocol::Encodable;
use faultline_scenario::Scenario;
use faultline_types::id::{BrokerId, Group, Topic, ValueId};
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::protocol::LeaderAndIsr;
use faultline_types::observation::{QuorumRole, ReplicaRole};
use faultline_types::ports::KAFKA_PORT;

use super::disk::paths::{LogFile, Stage};
use super::replicas::{Life, Proposal};
use super::store::Change;
use super::*;

const SEGMENT: &str = "data0/topic-0-0/00000000000000000000.log";
const EPOCHS: &str = "data0/topic-0-0/leader-epoch-checkpoint.tmp";
const PARTITION: TopicPartition = TopicPartition { topic: Topic(0), partition: 0 };
/// A record of `__consumer_offsets` that no invariant reads. Its lengths are zigzag varints.
const MEMBER_TOMBSTONE: &[u8] = &[16, 0, 0, 0, 4, 0, 5, 1, 0];
const SCENARIO: &str = "
topology: {sites: [a], hosts: {k1: {site: a}, c1: {site: a}, app: {site: a}}}
cluster: {kafka: {mode: kraft, version: 3.9.1, controllers: {101: c1}, brokers: {1: k1}}}
workload:
  {topics: 1, partitions: 1, replication_factor: 1, records_per_second: 1, producers: [{host: app, count: 1}], consumers: []}";

/// A running KRaft broker with an empty log.
struct Broker {
    tap: Tap,
    layout: Layout,
    process: Process,
}

impl Broker {
    fn new() -> Self {
        let mut scenario = Scenario::parse("test.yaml", SCENARIO).unwrap();
        faultline_scenario::hosted::whole::host(&mut scenario, "3.9.1", BTreeMap::new());
        let scenario = Arc::new(scenario);
        let deployment = Arc::new(scenario.deployment());
        let layout = Layout::new(&scenario, &deployment, &["3.9.1".to_owned()]);
        let process = layout.process(deployment.broker(BrokerId(1)).unwrap()).clone();
        let mut broker = Self { tap: Tap::new(&layout), layout, process };
        broker.handle(Event::Started);
        broker.file(SEGMENT, FileChange::Created);
        broker
    }

    fn unfenced() -> Self {
        let mut broker = Self::new();
        let (cluster, seen) = broker.tap.cluster(&broker.process);
        cluster.controllers.on_registered(broker.process.id, BrokerId(1), 5, seen);
        seen.sightings.clear();
        broker
    }

    fn handle(&mut self, event: Event) -> Vec<Observation> {
        self.tap.advance(Instant::ZERO, true);
        self.tap.handle(&self.process, &event, &self.layout);
        self.tap.seen.sightings.drain(..).map(|sighting| sighting.what).collect()
    }

    fn file(&mut self, path: &str, change: FileChange) -> Vec<Observation> {
        self.handle(Event::Io(Io::File { path: path.to_owned(), change }))
    }

    /// Appends a batch with one record, whose id is its offset.
    fn append(&mut self, offset: u64, epoch: i32) -> Vec<Observation> {
        let bytes = batch(offset, epoch);
        self.file(SEGMENT, FileChange::Written(offset * bytes.len() as u64, bytes.into()))
    }

    /// Sends a follower's request to the leader of an epoch.
    fn fetch(&mut self, epoch: i32) -> Vec<Observation> {
        let partition = FetchPartition::default().with_current_leader_epoch(epoch);
        let topic = FetchTopic::default().with_topic(TopicName("topic-0".into())).with_partitions(vec![partition]);
        let mut body = Vec::new();
        FetchRequest::default().with_replica_id(1.into()).with_topics(vec![topic]).encode(&mut body, 11).unwrap();
        self.traffic([Traffic::Connects(KAFKA_PORT, faultline_jvm::UnitId(0)), Traffic::Sent(request(1, 11, &body))])
    }

    fn traffic(&mut self, all: [Traffic; 2]) -> Vec<Observation> {
        all.into_iter().flat_map(|traffic| self.handle(Event::Io(Io::Socket { socket: 1, traffic }))).collect()
    }
}

fn batch(offset: u64, epoch: i32) -> Vec<u8> {
    // The lengths are zigzag varints. The record has no key and no header.
    batch_of(offset, epoch, &[&[28, 0, 0, 0, 1, 16][..], &offset.to_be_bytes(), &[0]].concat())
}

fn batch_of(offset: u64, epoch: i32, record: &[u8]) -> Vec<u8> {
    batch_with(&[&[0; 22][..], &[0xff; 14]].concat(), offset, epoch, record)
}

/// Returns a batch whose `header` has the fields from the attributes to the base sequence.
fn batch_with(header: &[u8], offset: u64, epoch: i32, record: &[u8]) -> Vec<u8> {
    let checked = [header, &1_i32.to_be_bytes(), record].concat();
    let body = [&epoch.to_be_bytes()[..], &[2], &crc32c::crc32c(&checked).to_be_bytes(), &checked].concat();
    [&offset.to_be_bytes()[..], &(body.len() as u32).to_be_bytes(), &body].concat()
}

fn request(key: i16, version: i16, body: &[u8]) -> Arc<[u8]> {
    let message = [&key.to_be_bytes()[..], &version.to_be_bytes(), &[0, 0, 0, 9, 0, 1, b'c'], body].concat();
    [&(message.len() as u32).to_be_bytes()[..], &message].concat().into()
}

fn epochs(epoch: i32, offset: u64) -> FileChange {
    FileChange::Written(0, format!("0\n1\n{epoch} {offset}\n").into_bytes().into())
}

fn appended(offset: u64, leader_epoch: i32, role: ReplicaRole) -> Observation {
    let values = [ValueId(offset)].into();
    Observation::Append { partition: PARTITION, base_offset: offset, leader_epoch, values, producer: None, role }
}

#[test]
fn a_replica_leads_from_its_checkpoint_until_it_fetches() {
    let mut broker = Broker::unfenced();
    let begin = Observation::LeaderBegin { partition: PARTITION, leader_epoch: 3, leo: 0 };
    assert_eq!(broker.file(EPOCHS, epochs(3, 0)), [begin]);
    assert_eq!(broker.append(0, 3), [appended(0, 3, ReplicaRole::Leader)]);

    assert_eq!(broker.fetch(4), [Observation::LeaderEnd { partition: PARTITION, leader_epoch: 3 }]);
    let truncation = broker.file(SEGMENT, FileChange::Cut(0));
    assert!(matches!(truncation[..], [Observation::Truncate { from: 1, to: 0, .. }]), "{truncation:?}");

    // A follower adds its leader's epoch to its checkpoint too.
    assert_eq!(broker.file(EPOCHS, epochs(4, 0)), []);
    assert_eq!(broker.append(0, 4), [appended(0, 4, ReplicaRole::Follower)]);
}

#[test]
fn a_broker_that_has_not_been_unfenced_does_not_lead_in_its_old_epochs() {
    assert_eq!(Broker::new().file(EPOCHS, epochs(0, 0)), []);
}

#[test]
fn a_group_coordinator_that_is_alone_in_its_isr_may_not_have_committed_its_batch() {
    let mut broker = Broker::unfenced();
    let id = TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition: 0 };
    let (leader, isr) = (Some(BrokerId(1)), brokers(&[1]));
    let state = LeaderAndIsr { leader, leader_epoch: 0, isr, partition_epoch: 1, recovering: false };
    let (cluster, seen) = broker.tap.cluster(&broker.process);
    cluster.store.apply(Change::Replicas(id, brokers(&[1, 2, 3])), seen);
    cluster.store.apply(Change::State(id, state), seen);

    let bytes = batch_of(0, 0, MEMBER_TOMBSTONE);
    let (partition, store) = cluster.with_store(id);
    let file = ("data0", LogFile::Segment(0, Stage::Live));
    partition.on_file((broker.process.id, Life::Serving), file, &FileChange::Written(0, bytes.into()), store, seen);
    let last = seen.sightings.last().map(|sighting| &sighting.what);
    assert!(matches!(last, Some(Observation::Append { role: ReplicaRole::Leader, .. })), "{last:?}");
}

#[test]
fn a_transaction_coordinator_that_is_alone_in_its_isr_commits_at_once_only_with_a_min_isr_of_one() {
    const TOMBSTONE: &[u8] = &[22, 0, 0, 0, 10, 0, 0, 0, 1, b'x', 1, 0];
    for min_isr in [1, 2] {
        let mut broker = Broker::unfenced();
        let id = TopicPartition { topic: Topic::TRANSACTION_STATE, partition: 0 };
        let (leader, isr) = (Some(BrokerId(1)), brokers(&[1]));
        let state = LeaderAndIsr { leader, leader_epoch: 0, isr, partition_epoch: 1, recovering: false };
        let (cluster, seen) = broker.tap.cluster(&broker.process);
        cluster.store.apply(Change::Replicas(id, brokers(&[1, 2, 3])), seen);
        cluster.store.apply(Change::MinIsr(Resource::Topic(id.topic), Some(min_isr)), seen);
        cluster.store.apply(Change::State(id, state), seen);

        let written = FileChange::Written(0, batch_of(0, 0, TOMBSTONE).into());
        let (partition, store) = cluster.with_store(id);
        let file = ("data0", LogFile::Segment(0, Stage::Live));
        partition.on_file((broker.process.id, Life::Serving), file, &written, store, seen);
        let last = seen.sightings.last().map(|sighting| &sighting.what);
        assert_eq!(matches!(last, Some(Observation::Append { .. })), min_isr == 2, "{last:?}");
    }
}

#[test]
fn a_transaction_in_the_offsets_topic_is_reported_only_if_the_states_of_transactions_are_followed() {
    for has_transactions in [false, true] {
        let mut broker = Broker::unfenced();
        let (cluster, seen) = broker.tap.cluster(&broker.process);
        cluster.store.has_transactions = has_transactions;

        // The attributes mark the batch as transactional, and its producer has id, epoch and sequence 0.
        let header = [&[0, 0x10][..], &[0; 34]].concat();
        let bytes = batch_with(&header, 0, 0, MEMBER_TOMBSTONE);
        let (partition, store) = cluster.with_store(TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition: 0 });
        let file = ("data0", LogFile::Segment(0, Stage::Live));
        partition.on_file((broker.process.id, Life::Serving), file, &FileChange::Written(0, bytes.into()), store, seen);
        let last = seen.sightings.last().map(|sighting| &sighting.what);
        assert_eq!(matches!(last, Some(Observation::Append { .. })), !has_transactions, "{last:?}");
    }
}

#[test]
fn the_tombstone_of_a_group_deletes_it() {
    let mut broker = Broker::unfenced();
    let (cluster, seen) = broker.tap.cluster(&broker.process);
    let (partition, store) = cluster.with_store(TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition: 0 });
    let file = ("data0", LogFile::Segment(0, Stage::Live));
    let bytes = batch_of(0, 0, &[22, 0, 0, 0, 10, 0, 2, 0, 1, b'g', 1, 0]);
    partition.on_file((broker.process.id, Life::Serving), file, &FileChange::Written(0, bytes.into()), store, seen);
    let deleted = Observation::GroupDeleted { group: Group("g".into()) };
    assert_eq!(seen.sightings.last().map(|sighting| &sighting.what), Some(&deleted));
}

#[test]
fn a_proposal_is_compared_with_the_state_of_its_own_leader_epoch() {
    let mut broker = Broker::unfenced();
    broker.file(EPOCHS, epochs(0, 0));
    let (cluster, seen) = broker.tap.cluster(&broker.process);
    cluster.store.apply(Change::Replicas(PARTITION, brokers(&[1, 2, 3])), seen);
    for (leader_epoch, isr) in [(0, brokers(&[1, 2])), (1, brokers(&[2]))] {
        let state = LeaderAndIsr { leader: Some(isr[0]), leader_epoch, isr, partition_epoch: 5, recovering: false };
        cluster.store.apply(Change::State(PARTITION, state), seen);
    }

    seen.sightings.clear();
    let (partition, store) = cluster.with_store(PARTITION);
    let shrink = Proposal { leader_epoch: 0, partition_epoch: 5, isr: brokers(&[1]) };
    partition.on_proposal(broker.process.id, shrink, store, seen);
    let change = Observation::IsrChange { partition: PARTITION, leader_epoch: 0, isr: brokers(&[1]) };
    assert_eq!(Vec::from_iter(seen.sightings.iter().map(|sighting| &sighting.what)), [&change]);
}

#[test]
fn a_batch_that_a_broker_calls_corrupt_breaks_a_guarantee_in_any_topic() {
    for (error_code, is_violation) in [(6, false), (2, true)] {
        let mut body = Vec::new();
        ProduceRequest::default().with_acks(-1).encode(&mut body, 8).unwrap();
        let answer = PartitionProduceResponse::default().with_error_code(error_code);
        let topic = TopicProduceResponse::default().with_partition_responses(vec![answer]);
        let mut response = 9_i32.to_be_bytes().to_vec();
        ProduceResponse::default().with_responses(vec![topic]).encode(&mut response, 8).unwrap();
        let frame = [&(response.len() as u32).to_be_bytes()[..], &response].concat();

        let mut broker = Broker::unfenced();
        broker.traffic([Traffic::Accepted(KAFKA_PORT, UnitId(0)), Traffic::Received(request(0, 8, &body))]);
        let seen = broker.handle(Event::Io(Io::Socket { socket: 1, traffic: Traffic::Sent(frame.into()) }));
        assert_eq!(matches!(seen[..], [Observation::Guest { .. }]), is_violation, "{seen:?}");
    }
}

#[test]
fn records_beyond_the_stated_high_watermark_are_committed_only_if_the_isr_has_fetched_them() {
    let mut broker = Broker::unfenced();
    broker.file(EPOCHS, epochs(0, 0));
    broker.append(0, 0);
    let (leader, isr) = (Some(BrokerId(1)), brokers(&[1, 2, 3]));
    let state = LeaderAndIsr { leader, leader_epoch: 0, isr, partition_epoch: 1, recovering: false };
    let (cluster, seen) = broker.tap.cluster(&broker.process);
    cluster.store.apply(Change::Replicas(PARTITION, brokers(&[1, 2, 3])), seen);
    cluster.store.apply(Change::State(PARTITION, state), seen);

    let (partition, store) = cluster.with_store(PARTITION);
    for (follower, is_committed) in [(2, false), (3, true)] {
        partition.of(broker.process.id).unwrap().on_fetched_by(BrokerId(follower), 0, 1);
        partition.on_served_beyond(broker.process.id, 1, seen.tick, store, seen);
        let last = seen.sightings.last().map(|sighting| &sighting.what);
        assert_eq!(matches!(last, Some(Observation::HighWatermark { value: 1, .. })), is_committed, "{last:?}");
    }
}

#[test]
fn a_restart_loads_the_whole_batches_that_a_power_loss_has_left() {
    let mut broker = Broker::unfenced();
    for offset in 0..3 {
        broker.append(offset, 0);
    }
    broker.handle(Event::Ended { status: None });
    assert_eq!(broker.file(SEGMENT, FileChange::Cut(batch(0, 0).len() as u64 + 1)), []);

    let loaded = Observation::LogLoaded { partition: PARTITION, log_start: 0, leo: 1, high_watermark: 0 };
    assert_eq!(broker.handle(Event::Started), [loaded]);
}

#[test]
fn a_restarted_leader_of_the_quorum_has_resigned_even_if_it_failed_to_store_a_later_epoch() {
    let mut node = Broker::new();
    let controller = node.layout.deployment_of(node.process.cluster).controllers().next().unwrap().1;
    node.process = node.layout.process(controller).clone();
    let mut start = |states: &[(i32, i32, i32)]| {
        node.handle(Event::Started);
        let mut roles = Vec::new();
        for (leader, epoch, voted) in states {
            let text = format!(r#"{{"leaderId":{leader},"leaderEpoch":{epoch},"votedId":{voted}}}"#);
            let change = FileChange::Written(0, text.into_bytes().into());
            for what in node.file("data0/__cluster_metadata-0/quorum-state.tmp", change) {
                if let Observation::QuorumRole { role, .. } = what {
                    roles.push(role);
                }
            }
        }
        node.handle(Event::Ended { status: Some(1) });
        roles
    };
    let roles = start(&[(-1, 1, 101), (101, 1, 101), (102, 2, -1)]);
    assert_eq!(roles, [QuorumRole::Candidate, QuorumRole::Leader, QuorumRole::Follower]);
    assert_eq!(start(&[(101, 1, 101)]), [QuorumRole::Resigned]);
}

#[test]
fn an_unknown_version_or_format_is_reported_and_not_guessed() {
    let unreadable = |source| [faultline_analysis::checks::partial::unreadable(source)];
    for (key, source) in [(1, Source::Replication), (8, Source::Commits), (52, Source::Votes)] {
        let traffic = [Traffic::Accepted(KAFKA_PORT, UnitId(0)), Traffic::Received(request(key, 99, &[0; 64]))];
        assert_eq!(Broker::new().traffic(traffic), unreadable(source));
    }

    let mut newer = batch(0, 0);
    newer[16] = 3;
    assert_eq!(Broker::new().file(SEGMENT, FileChange::Written(0, newer.into())), unreadable(Source::Replication));
}

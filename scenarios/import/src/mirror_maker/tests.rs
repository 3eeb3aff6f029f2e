//! Tests for importing `mm2.properties`.

use faultline_scenario::scenario::Scenario;
use faultline_types::id::ClusterId;
use faultline_types::kafka::connect::MirrorConfig;

use crate::input::answers::{AnyKafka, Version};
use crate::{Answers, Files, clusters};

/// The example from Kafka's documentation, with an extra comment line and a filter.
const MM2: &str = "# specify any number of cluster aliases\nclusters = A, B\n\nA.bootstrap.servers = a1.example.com:9092, a2.example.com:9092, a3.example.com:9092\n\
                   B.bootstrap.servers = b1.example.com:9092, b2.example.com:9092\n\nA->B.enabled = true\nA->B.topics = foo-.*\nB->A.enabled = false\n\
                   replication.factor=2\ntasks.max = 4\nA.consumer.fetch.max.bytes = 1000000\nA->B.tasks.max = 6\nconfig.storage.replication.factor=1\n";

fn read(text: &str, brokers: &[(&str, &str)]) -> Result<(Scenario, Vec<String>), Vec<String>> {
    let files = Files { brokers, mirror_makers: &[("mm2.properties", text)], ..Files::default() };
    let read = clusters(&files, &|_| None, &Answers::default());
    read.and_then(|imported| imported.scenario("mine"))
        .map_err(|errors| errors.iter().map(ToString::to_string).collect())
}

#[test]
fn the_file_alone_is_enough() {
    let (scenario, remarks) = read(MM2, &[]).unwrap();
    let [mirror] = &scenario.mirrors[..] else { panic!("{:?}", scenario.mirrors) };
    assert_eq!((mirror.from, mirror.to, scenario.name_of_mirror(mirror).as_str()), (ClusterId(0), ClusterId(1), "a-b"));
    assert_eq!((mirror.config.connect.tasks_max, mirror.config.consumer.fetch_max_bytes), (6, 1_000_000));
    let brokers = |id| scenario.seen_from(id).cluster.kafka.brokers.len();
    assert_eq!([ClusterId(0), ClusterId(1)].map(brokers), [3, 2]);
    assert_eq!(scenario.topology.sites, ["a", "b"]);
    assert!(scenario.round_trips(), "{}", scenario.to_yaml());
    let reported = |text: &str| assert!(remarks.iter().any(|remark| remark.contains(text)), "{text}: {remarks:?}");
    reported("the simulated topics stand for the mirrored ones, which match `foo-.*`");
    reported("MirrorMaker runs in b, next to cluster b");
    assert_eq!(scenario.not_simulated[0].setting, "config.storage.replication.factor");
}

#[test]
fn ports_distinguish_the_clusters_of_one_machine() {
    let broker = |number: u8| {
        format!(
            "broker.id=0\nadvertised.listeners=PLAINTEXT://host.docker.internal:909{number}\nzookeeper.connect=my-laptop:218{number}\n\
             offsets.topic.replication.factor=1\n"
        )
    };
    let text = "clusters = A, B\nA.bootstrap.servers = my-laptop:9092\nB.bootstrap.servers = my-laptop:9093\nA->B.enabled = true\n\
                replication.factor = 1\n";
    let (scenario, remarks) = read(text, &[("one", &broker(3)), ("other", &broker(2))]).unwrap();
    let brokers = |id| scenario.seen_from(id).cluster.kafka.brokers.len();
    assert_eq!([ClusterId(0), ClusterId(1)].map(brokers), [1, 1]);
    assert!(remarks.iter().any(|remark| remark.contains("cluster A is matched by its port")), "{remarks:?}");
}

#[test]
fn brokers_belong_to_the_cluster_that_names_them() {
    let broker = |id: u8, host: &str, zookeeper: &str| {
        format!(
            "broker.id={id}\nlisteners=PLAINTEXT://{host}:9092\nzookeeper.connect={zookeeper}:2181\n\
             offsets.topic.replication.factor=1\n"
        )
    };
    // No file lists B's second broker, but it uses the same ZooKeeper.
    let texts =
        [broker(1, "a1.example.com", "zk-a"), broker(1, "b1.example.com", "zk-b"), broker(2, "b9.example.com", "zk-b")];
    let files = [("a1", texts[0].as_str()), ("b1", texts[1].as_str()), ("b9", texts[2].as_str())];
    let (scenario, _) = read(MM2, &files).unwrap();
    let brokers = |id| scenario.seen_from(id).cluster.kafka.brokers.len();
    assert_eq!([ClusterId(0), ClusterId(1)].map(brokers), [1, 2]);
    let stranger = broker(3, "c1.example.com", "zk-c");
    let errors = read(MM2, &[files[0], files[1], files[2], ("c1", &stranger)]).unwrap_err();
    assert!(errors[0].contains("refers to this broker"), "{errors:?}");

    // Without the others, it may be either end under another name.
    let (_, remarks) = read(MM2, &[("c1", &stranger)]).unwrap();
    let is_unread = |remark: &String| remark.starts_with("unread: ") && remark.contains("matches no imported broker");
    assert!(remarks.iter().any(is_unread), "{remarks:?}");
}

#[test]
fn errors_are_reported_with_their_line() {
    let cases = [
        ("", "`clusters` is missing"),
        ("clusters = A\nA.bootstrap.servers = a:9092\n", "expected two clusters or more"),
        ("clusters = A, B\nA.bootstrap.servers = a:9092\n", "`B.bootstrap.servers` is missing"),
        (&MM2.replace("A->B.enabled = true", ""), "no flow is enabled; expected a line such as `A->B.enabled = true`"),
        (
            &MM2.replace("replication.factor=2", "replication.factor=3"),
            "`replication.factor` is 3, but cluster b has 2 brokers",
        ),
        (
            &MM2.replace("A->B.tasks.max = 6", "A->B.replication.factor = 3"),
            ":13: `replication.factor` is 3, but cluster b has 2 brokers",
        ),
        (&MM2.replace("tasks.max = 6", "tasks.max = many"), "`A->B.tasks.max`: `many` is not valid"),
    ];
    for (text, expected) in cases {
        let errors = read(text, &[]).unwrap_err();
        assert!(
            errors.iter().any(|error| error.starts_with("mm2.properties:") && error.contains(expected)),
            "{expected}: {errors:?}"
        );
    }
}

#[test]
fn the_example_that_kafka_ships_is_left_out() {
    let example = "clusters = A, B\nA.bootstrap.servers = A_host1:9092\nB.bootstrap.servers = B_host1:9092\nA->B.enabled = true\n";
    let broker = ("config/server.properties", "broker.id=0\nzookeeper.connect=localhost:2181\n");
    let files = Files {
        brokers: &[broker],
        mirror_makers: &[("config/connect-mirror-maker.properties", example)],
        ..Files::default()
    };
    let (scenario, reported) = clusters(&files, &|_| None, &Answers::default()).unwrap().scenario("mine").unwrap();
    assert!(
        scenario.mirrors.is_empty() && reported.iter().any(|remark| remark.contains("skipping this file")),
        "{reported:?}"
    );
}

/// One flow; further lines begin at line 5.
const FLOW: &str = "clusters = A, B\nA.bootstrap.servers = a1:9092,a2:9092,a3:9092\nB.bootstrap.servers = b1:9092,b2:9092,b3:9092\n\
                    A->B.enabled = true\n";

/// The options of the first flow that differ from their defaults, and the warnings.
fn with_lines(lines: &str) -> (Vec<String>, Vec<String>) {
    let (scenario, mut remarks) = read(&format!("{FLOW}{lines}\n"), &[]).unwrap();
    let mut defaults = MirrorConfig::table();
    defaults.push(("deployment.start.up.ms".to_owned(), "15000".to_owned()));
    let changed = scenario.mirrors[0].config.values().into_iter().filter(|value| !defaults.contains(value));
    remarks.retain(|remark| remark.starts_with("warning:"));
    (changed.map(|(name, value)| format!("{name}={value}")).collect(), remarks)
}

#[test]
fn lines_that_reach_their_reader_are_applied() {
    for (lines, expected) in [
        ("B.offset.flush.interval.ms = 5000", &["offset.flush.interval.ms=5000"][..]),
        ("errors.tolerance = all", &["errors.tolerance=all"]),
        ("emit.checkpoints.interval.seconds = -1", &["emit.checkpoints.enabled=false"]),
        ("replication.factor = -1", &["replication.factor=3"]),
        ("tasks.max = 100", &["tasks.max=64"]),
        ("groups.blacklist = billing", &["groups.exclude=billing"]),
        // The worker that writes heartbeats keeps its default.
        (
            "B.scheduled.rebalance.max.delay.ms = 1000",
            &["scheduled.rebalance.max.delay.ms=1000", "source.cluster.scheduled.rebalance.max.delay.ms=300000"],
        ),
        ("B.session.timeout.ms = 60000\nA.session.timeout.ms = 60000", &["session.timeout.ms=60000"]),
        ("A->B.producer.override.batch.size = 7\nB.producer.batch.size = 8", &["producer.batch.size=7"]),
        ("B.producer.batch.size = 8\nA->B.producer.batch.size = 9", &["producer.batch.size=8"]),
        ("A->B.producer.override.max.block.ms = 9223372036854775807", &[]),
        ("A->B.source.consumer.fetch.max.bytes = 7\nA.consumer.fetch.max.bytes = 8", &["consumer.fetch.max.bytes=7"]),
        ("A.consumer.fetch.max.bytes = 8\nA->B.consumer.fetch.max.bytes = 9", &["consumer.fetch.max.bytes=8"]),
        ("A->B.consumer.fetch.max.bytes = 9", &["consumer.fetch.max.bytes=9"]),
        (
            "task.shutdown.graceful.timeout.ms = 7\nB.task.shutdown.graceful.timeout.ms = 8",
            &["task.shutdown.graceful.timeout.ms=7"],
        ),
        ("A->B.offset.lag.max = 7\noffset.lag.max = 8", &["offset.lag.max=7"]),
        ("B->A.emit.heartbeats.enabled = false", &["emit.heartbeats.enabled=false"]),
        ("refresh.groups.interval.seconds = -1", &["refresh.groups.enabled=false"]),
        ("B.offset.flush.interval.ms = ${FLUSH}", &[]),
        (
            "B->A.tasks.max = 9\nsecurity.protocol = SSL\nA.producer.security.protocol = SSL\nconsumer.poll.timeout.ms = 5",
            &[],
        ),
    ] {
        let (changed, warnings) = with_lines(lines);
        assert!(changed == expected && warnings.is_empty(), "{lines}: {changed:?} {warnings:?}");
    }
}

#[test]
fn lines_that_miss_their_reader_change_nothing_and_get_the_spelling_that_works() {
    for (key, value, right) in [
        ("scheduled.rebalance.max.delay.ms", "1000", "B.scheduled.rebalance.max.delay.ms"),
        ("offset.flush.interval.ms", "5000", "B.offset.flush.interval.ms"),
        ("A.offset.flush.interval.ms", "5000", "B.offset.flush.interval.ms"),
        ("A->B.session.timeout.ms", "60000", "B.session.timeout.ms"),
        ("exactly.once.source.support", "enabled", "B.exactly.once.source.support"),
        ("A->B.offset.storage.replication.factor", "1", "offset.storage.replication.factor"),
        ("producer.batch.size", "7", "A->B.producer.override.batch.size"),
        ("producer.compression.type", "lz4", "A->B.producer.override.compression.type"),
        ("batch.size", "7", "A->B.producer.override.batch.size"),
        ("A.producer.batch.size", "7", "A->B.producer.override.batch.size"),
        ("A->B.producer.batch.size", "7", "A->B.producer.override.batch.size"),
        ("A->B.target.producer.batch.size", "7", "A->B.producer.override.batch.size"),
        ("B.producer.override.batch.size", "7", "A->B.producer.override.batch.size"),
        ("consumer.fetch.max.bytes", "7", "A->B.source.consumer.fetch.max.bytes"),
        ("source.consumer.fetch.max.bytes", "7", "A->B.source.consumer.fetch.max.bytes"),
        ("B.consumer.fetch.max.bytes", "7", "A->B.source.consumer.fetch.max.bytes"),
        ("A->B.consumer.override.fetch.max.bytes", "7", "A->B.source.consumer.fetch.max.bytes"),
        ("B.tasks.max", "4", "A->B.tasks.max"),
        ("A->B.emit.heartbeats.enabled", "false", "B->A.emit.heartbeats.enabled"),
        ("a->b.tasks.max", "4", "A->B."),
        ("A.consumer.enable.auto.commit", "true", "A.consumer.enable.auto.commit"),
    ] {
        let (changed, warnings) = with_lines(&format!("{key} = {value}"));
        let [warning] = &warnings[..] else { panic!("{key}: {warnings:?}") };
        let parts = ["warning: mm2.properties:5: no effect".to_owned(), format!("`{key}`"), format!("`{right}`")];
        assert!(changed.is_empty() && parts.iter().all(|part| warning.contains(part)), "{changed:?} {warning}");
    }
}

#[test]
fn a_top_level_line_enables_every_pair_that_has_a_worker() {
    let flows = |lines: &str| read(&format!("{FLOW}{lines}"), &[]).unwrap().0.mirrors.len();
    assert_eq!([flows("enabled = true"), flows("enabled = true\nemit.heartbeats.enabled = false")], [2, 1]);
}

#[test]
fn min_insync_replicas_above_the_replication_factor_is_refused_only_before_3_7() {
    let import = |version: &str| {
        let broker = "broker.id=1\nlisteners=PLAINTEXT://b1:9092\nzookeeper.connect=zk:2181\nmin.insync.replicas=2\n\
                      offsets.topic.replication.factor=2\ndefault.replication.factor=2\n";
        let brokers = [("b1", broker), ("b2", &broker.replace("id=1", "id=2").replace("b1", "b2"))];
        let text = format!("{FLOW}replication.factor = 1\n");
        let files = Files { brokers: &brokers, mirror_makers: &[("mm2.properties", &text)], ..Files::default() };
        let answers = Answers { kafka: Some(Version::parse(version, AnyKafka::parse).unwrap()), ..Answers::default() };
        clusters(&files, &|_| None, &answers).and_then(|imported| imported.scenario("mine"))
    };
    assert!(import("3.6.2").unwrap_err()[0].message.contains("before Kafka 3.7 nothing could be written"));
    let (scenario, _) = import("3.7.0").unwrap();
    assert_eq!(scenario.mirrors[0].config.producer.retry_backoff_max_ms, Some(1_000));
    assert!(scenario.round_trips(), "{}", scenario.to_yaml());
}

#[test]
fn a_custom_replication_policy_is_reported_as_not_simulated() {
    let (scenario, _) = read(&format!("{FLOW}replication.policy.class = com.example.Policy\n"), &[]).unwrap();
    assert_eq!(scenario.not_simulated[0].setting, "replication.policy.class");
}

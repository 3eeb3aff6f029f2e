use std::collections::BTreeSet;

use faultline_types::kafka::config::{Acks, OffsetReset, ProducerConfig, Strategy};
use faultline_types::kafka::group::config::GroupProtocol;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::time::Span;

use super::super::{Answers, AnyKafka, Kind, Version, clients, files, is_detail, kind};
use super::*;

/// Three brokers in three racks, each with the lines in `more`.
fn cluster(more: &str, answers: &Answers) -> Scenario {
    let broker = |(id, rack)| format!("broker.id={id}\nbroker.rack={rack}\nzookeeper.connect=zk\n{more}");
    let texts = [(1, "a"), (2, "b"), (3, "c")].map(broker);
    let brokers: Vec<(&str, &str)> = texts.iter().map(|text| ("server.properties", text.as_str())).collect();
    files(&brokers, &[], answers).unwrap().scenario("test")
}

/// Applies one file and checks that the result is a valid scenario.
fn applied(mut scenario: Scenario, text: &str) -> (Scenario, String) {
    let remarks = clients(&mut scenario, &[("c.properties", text)]).unwrap();
    assert_eq!(Scenario::parse("test.yaml", &scenario.to_yaml()).as_ref(), Ok(&scenario));
    (scenario, remarks.join("\n"))
}

fn imported(text: &str) -> (Scenario, String) {
    applied(cluster("", &Answers::default()), text)
}

fn producer(text: &str) -> ProducerConfig {
    imported(text).0.workload.producers[0].config.clone()
}

fn not_simulated(scenario: &Scenario) -> Vec<String> {
    scenario.not_simulated().iter().map(ToString::to_string).collect()
}

#[test]
fn each_file_configures_its_kind_of_client() {
    let mut scenario = cluster("", &Answers::default());
    let producer = "acks=1\nmax.in.flight.request.per.connection=1\ncompression.type=lz4\nbootstrap.servers=a:9092\n";
    let consumer = "group.id=payments\nauto.offset.reset=latest\nrequest.timeout.ms=7000\n";
    let remarks = clients(&mut scenario, &[("p.properties", producer), ("c.properties", consumer)]).unwrap();
    for entry in &scenario.workload.producers {
        assert_eq!((entry.config.acks, entry.config.request_timeout_ms), (Acks::Leader, 30_000));
    }
    for entry in &scenario.workload.consumers {
        assert_eq!((entry.config.auto_offset_reset, entry.config.request_timeout_ms), (OffsetReset::Latest, 7_000));
        assert_eq!(entry.group.as_ref().map(ToString::to_string).as_deref(), Some("payments"));
    }
    assert!(remarks.iter().any(|line| line.ends_with("did you mean `max.in.flight.requests.per.connection`?")));
    let details: Vec<&String> = remarks.iter().filter(|line| is_detail(line)).collect();
    assert_eq!(details, ["Ignored (not simulated): compression.type"]);
    assert_eq!(scenario.not_simulated(), []);
}

#[test]
fn invalid_values_are_reported_once_with_their_line_and_spelling() {
    for (text, expected) in [
        ("linger.ms=1\nacks=most", "p:2: `acks`: `most` is not valid; expected 0, 1 or all"),
        ("request.required.acks=2", "p:1: `request.required.acks`: `2` is not valid; expected 0, 1 or all"),
        (
            "delivery.timeout.ms=10000",
            "p:1: `delivery.timeout.ms`: `10000` is not valid; expected at least `linger.ms` + `request.timeout.ms`, 30000",
        ),
        ("transactional.id=t\nacks=1", "p:2: `acks`: `1` is not valid; expected all with `transactional.id`"),
        (
            "transactional.id=t\nenable.idempotence=false",
            "p:2: `enable.idempotence`: `false` is not valid; expected true with `transactional.id`",
        ),
        (
            "processing.guarantee=exactly_once_v2\ncommit.interval.ms=soon",
            "p:2: `commit.interval.ms`: `soon` is not valid; expected a number of milliseconds",
        ),
        ("message.timeout.ms=5", "p:1: `message.timeout.ms`: `5` is not valid; expected more than `linger.ms`, 5"),
    ] {
        let errors = clients(&mut cluster("", &Answers::default()), &[("p", text)]).unwrap_err();
        assert_eq!(errors.iter().map(ToString::to_string).collect::<Vec<_>>(), [expected]);
    }
}

#[test]
fn files_of_applications_are_recognised() {
    for text in ["group.id=x", "metadata.broker.list=a:9092", "acks=1\nschema.registry.url=x", "transactional.id=t"] {
        assert_eq!(kind("x.properties", text), Some(Kind::Client), "{text}");
    }
    for text in ["group.id=x\nkey.converter=y", "bootstrap.servers=a\nschema.registry.url=x"] {
        assert_eq!(kind("x.properties", text), None, "{text}");
    }
}

#[test]
fn each_producer_gets_a_transactional_id_of_its_own() {
    let ids = |scenario: &Scenario| -> Vec<String> {
        let ids = scenario.workload.transactional().filter_map(|(own, _)| own.id.as_ref());
        ids.map(ToString::to_string).collect()
    };
    let (scenario, _) = imported("transactional.id=pay\ntransaction.timeout.ms=20000\nisolation.level=READ_COMMITTED");
    assert_eq!(ids(&scenario), ["pay-1", "pay-2", "pay-3"]);
    assert!(scenario.workload.transactional().all(|(_, config)| config.transaction_timeout_ms == 20_000));
    assert_eq!(scenario.workload.consumers[0].config.isolation_level, IsolationLevel::ReadCommitted);
    assert_eq!(scenario.not_simulated(), []);

    let (scenario, _) = imported("transactional.id=${ID}\nsasl.mechanisms=PLAIN");
    assert_eq!((scenario.workload.transactional().count(), ids(&scenario).len()), (3, 0));
    assert!(scenario.workload.transactional().all(|(_, config)| config.enable_idempotence));
    assert!(!imported("transactional.id=null").0.workload.has_transactions());
}

#[test]
fn transactions_that_the_brokers_would_refuse_are_reported_instead_of_imported() {
    let brokers = cluster("transaction.max.timeout.ms=30000", &Answers::default());
    let (scenario, remarks) = applied(brokers, "transactional.id=pay");
    assert!(!scenario.workload.has_transactions());
    assert_eq!(not_simulated(&scenario), ["transactions (transactional.id)"]);
    assert!(remarks.contains("brokers refuse more than `transaction.max.timeout.ms`, 30000"), "{remarks}");
}

#[test]
fn exactly_once_in_kafka_streams_implies_its_clients_settings() {
    for (more, interval_ms, timeout_ms) in
        [("", 100, 10_000), ("commit.interval.ms=500\ntransaction.timeout.ms=7000", 500, 7_000)]
    {
        let (scenario, _) = imported(&format!("{more}\napplication.id=app\nprocessing.guarantee=exactly_once_v2"));
        let (own, config) = scenario.workload.transactional().next().unwrap();
        assert_eq!((own.commit_interval, config.transaction_timeout_ms), (Span::from_ms(interval_ms), timeout_ms));
        assert_eq!(scenario.workload.consumers[0].config.isolation_level, IsolationLevel::ReadCommitted);
        assert_eq!(not_simulated(&scenario), ["Kafka Streams (application.id)"]);
    }
    assert!(!imported("application.id=app\nprocessing.guarantee=at_least_once").0.workload.has_transactions());
}

#[test]
fn members_are_static_and_cooperative() {
    let (scenario, _) = imported(
        "group.instance.id=${POD}\ngroup.id=g\n\
         partition.assignment.strategy=org.apache.kafka.clients.consumer.CooperativeStickyAssignor,com.example.Mine",
    );
    let configs = || scenario.workload.consumers.iter().map(|entry| &entry.config);
    let ids: Vec<String> = configs().map(|config| config.group_instance_id.clone().unwrap().0).collect();
    assert_eq!(ids, ["instance-1", "instance-2", "instance-3"]);
    assert!(configs().all(|config| *config.partition_assignment_strategy.0 == [Strategy::CooperativeSticky]));
    assert_eq!(scenario.not_simulated(), []);
}

#[test]
fn the_consumer_protocol_is_imported_if_the_brokers_have_it() {
    let text = "group.id=g\ngroup.protocol=consumer\nsession.timeout.ms=9000";
    let (scenario, remarks) = applied(Scenario::library("kraft-stretch-cluster").unwrap(), text);
    assert_eq!(remarks.matches("ignoring `session.timeout.ms`").count(), 1, "{remarks}");
    assert_eq!(scenario.workload.consumers[0].config.group_protocol, GroupProtocol::Consumer);
    assert_eq!(scenario.not_simulated(), []);

    let (scenario, _) = imported(text);
    assert_eq!(scenario.workload.consumers[0].config.group_protocol, GroupProtocol::Classic);
    assert_eq!(not_simulated(&scenario), ["KIP-848 rebalance protocol (group.protocol)"]);
}

#[test]
fn group_features_that_an_old_cluster_lacks_are_reported_instead_of_imported() {
    let old = Answers { kafka: Some(Version::parse("2.2.0", AnyKafka::parse).unwrap()), ..Answers::default() };
    let text = "group.id=g\ngroup.instance.id=a\npartition.assignment.strategy=CooperativeStickyAssignor";
    let (scenario, _) = applied(cluster("", &old), text);
    let expected =
        ["static group membership (group.instance.id)", "these partition assignors (partition.assignment.strategy)"];
    assert_eq!(not_simulated(&scenario).into_iter().collect::<BTreeSet<_>>(), expected.map(String::from).into());
}

#[test]
fn options_that_only_the_model_has_are_not_imported() {
    assert_eq!(producer("client=sarama\nbuffer.records=5\nproduce.timeout.ms=1"), producer(""));
}

#[test]
fn a_librdkafka_producer_gets_its_own_settings_and_defaults() {
    let text = "request.required.acks=1\nmessage.timeout.ms=10000\nmessage.send.max.retries=2\nqueue.buffering.max.ms=7\n\
                request.timeout.ms=4000";
    let (scenario, remarks) = imported(text);
    let config = &scenario.workload.producers[2].config;
    assert_eq!((config.acks, config.retries, config.linger_ms), (Acks::Leader, 2, 7));
    assert_eq!((config.delivery_timeout_ms, config.request_timeout_ms), (10_000, 60_000));
    assert_eq!((config.client, config.produce_timeout_ms), (ClientProfile::Librdkafka, Some(4_000)));
    assert_eq!(scenario.not_simulated(), []);
    assert!(remarks.contains("is a librdkafka file") && !remarks.contains("did you mean"), "{remarks}");

    let plain = producer("sasl.mechanisms=PLAIN\nacks=all");
    assert_eq!(
        (plain.enable_idempotence, plain.delivery_timeout_ms, plain.request_timeout_ms),
        (false, 300_000, 60_000)
    );
    let idempotent = producer("sasl.mechanisms=PLAIN\nenable.idempotence=true");
    assert_eq!((idempotent.enable_idempotence, idempotent.max_in_flight_requests_per_connection), (true, 5));
}

#[test]
fn a_librdkafka_consumer_is_recognised_by_its_values() {
    let (scenario, _) = imported("group.id=g\nauto.offset.reset=largest\npartition.assignment.strategy=roundrobin");
    let config = &scenario.workload.consumers[0].config;
    assert_eq!((config.auto_offset_reset, config.reconnect_backoff_max_ms), (OffsetReset::Latest, 10_000));
    assert_eq!((config.client, config.isolation_level), (ClientProfile::Librdkafka, IsolationLevel::ReadCommitted));
    assert!(scenario.workload.producers[0].config.enable_idempotence, "producers keep the Java defaults");
}

#[test]
fn idempotence_follows_the_rules_of_the_real_producer() {
    assert!(!producer("acks=1").enable_idempotence);
    let (scenario, remarks) = imported("acks=1\nenable.idempotence=true");
    assert!(!scenario.workload.producers[0].config.enable_idempotence);
    assert!(remarks.contains("rejects `enable.idempotence=true` with `acks=1`"), "{remarks}");
    // Before 3.0 the default is `acks=1`, unless idempotence is asked for.
    let old = Answers { kafka: Some(Version::parse("2.8.1", AnyKafka::parse).unwrap()), ..Answers::default() };
    let (scenario, _) = applied(cluster("", &old), "enable.idempotence=true");
    let config = &scenario.workload.producers[0].config;
    assert_eq!((config.acks, config.enable_idempotence), (Acks::All, true));
}

#[test]
fn a_later_file_that_overrides_an_earlier_one_is_reported() {
    let mut scenario = cluster("", &Answers::default());
    let remarks = clients(&mut scenario, &[("a", "acks=1"), ("b", "acks=all")]).unwrap().join("\n");
    assert!(remarks.contains("b:1: `acks=all` overrides `acks=1` in a"), "{remarks}");
}

#[test]
fn a_group_that_could_never_commit_is_reported_instead_of_imported() {
    let brokers = "offsets.topic.replication.factor=1\nmin.insync.replicas=2";
    let (scenario, remarks) = applied(cluster(brokers, &Answers::default()), "group.id=g");
    assert!(scenario.workload.groups().is_empty());
    assert_eq!(not_simulated(&scenario), ["consumer group (group.id)"]);
    assert!(remarks.contains("(1) is below `min.insync.replicas` (2)"), "{remarks}");
}

#[test]
fn each_consumer_gets_the_rack_of_its_site() {
    let selector = "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector";
    for (brokers, rack, expected, remark) in [
        (selector, "a", ["a", "b", "c"], "rack of its own site"),
        (selector, "${ZONE}", ["a", "b", "c"], "rack of its own site"),
        (selector, "A", ["A", "A", "A"], "matches no `broker.rack`"),
        ("", "b", ["a", "b", "c"], "no broker sets `replica.selector.class`"),
    ] {
        let (scenario, remarks) = applied(cluster(brokers, &Answers::default()), &format!("client.rack={rack}"));
        let racks = scenario.workload.consumers.iter().map(|entry| entry.config.client_rack.clone().unwrap().0);
        assert_eq!(racks.collect::<Vec<_>>(), expected);
        assert!(remarks.contains(remark), "{remarks}");
    }
}

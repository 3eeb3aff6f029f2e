//! `version:` selects the defaults and known bugs of a release, and survives a round trip through YAML.

use faultline_types::defect::Defect;
use faultline_types::id::BrokerId;
use faultline_types::kafka::config::Acks;

use crate::Scenario;

fn read(versions: [&str; 2], options: &str) -> Result<Scenario, String> {
    let [zookeeper, kafka] = versions;
    let file = format!(
        "\
name: test
topology:
  sites: [london]
  hosts: {{k1: {{site: london}}, z1: {{site: london}}}}
cluster:
  zookeeper: {{version: {zookeeper}, servers: {{1: z1}}}}
  kafka: {{version: {kafka}, options: {{{options}}}, brokers: {{1: k1}}}}
workload:
  topics: 1
  partitions: 1
  replication_factor: 1
  records_per_second: 10
  record_size: 1kB
  admin: k1
  producers: [{{host: k1}}]
  consumers: [{{host: k1, options: {{auto.offset.reset: earliest}}}}]
"
    );
    Scenario::parse("test.yaml", &file).map_err(|errors| errors[0].to_string())
}

#[test]
fn a_release_has_its_own_defaults() {
    let old = read(["3.4.14", "2.4"], "").expect("a valid scenario");
    let kafka = &old.cluster.kafka;
    let workload = &old.workload;
    assert_eq!((kafka.version.as_str(), kafka.defects.has(Defect::FetchWithoutEpoch)), ("2.4.1", false));
    let config = &kafka.brokers[0].config;
    assert_eq!((config.zookeeper_session_timeout_ms, config.replica_lag_time_max_ms), (6_000, 10_000));
    assert_eq!(
        (workload.producers[0].config.acks, workload.consumers[0].config.session_timeout_ms),
        (Acks::Leader, 10_000)
    );
    assert_eq!(old.cluster.zookeeper.config.leader_connect_delay_during_retry_ms, 1_000);
    assert!(read(["3.4", "2.0"], "").expect("valid").cluster.kafka.defects.has(Defect::FetchWithoutEpoch));
}

#[test]
fn voters_can_change_since_3_9() {
    let read = |version: &str, initial: &str| {
        let file = format!(
            "name: test
topology: {{sites: [london], hosts: {{k1: {{site: london}}, c1: {{site: london}}, c2: {{site: london}}}}}}
cluster:
  kafka:
    mode: kraft
    version: {version}
    controllers: {{11: c1, 12: c2}}
    initial_controllers: {initial}
    brokers: {{1: k1}}
workload: {{topics: 1, partitions: 1, replication_factor: 1, records_per_second: 10, record_size: 1kB, producers: [{{host: k1}}], consumers: [{{host: k1}}]}}
"
        );
        Scenario::parse("test.yaml", &file).map_err(|errors| errors[0].to_string())
    };
    let scenario = read("3.9", "[12]").expect("a valid scenario");
    let quorum = scenario.cluster.kafka.quorum.as_ref().expect("it is in KRaft mode");
    assert_eq!(quorum.initial, Some(vec![BrokerId(12)]));
    assert_eq!(Scenario::parse("again.yaml", &scenario.to_yaml()).as_ref(), Ok(&scenario));
    let table = [
        ("3.8", "[11, 12]", "Kafka 3.8.1 has no dynamic quorum"),
        ("4.1", "[11, 13]", "there is no controller 13; valid: 11, 12"),
        ("4.1", "[11, 11]", "controller 11 is listed twice"),
        ("4.1", "[]", "the quorum needs a voter"),
    ];
    for (version, initial, expected) in table {
        let error = read(version, initial).expect_err(initial);
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn every_line_of_releases_survives_printing() {
    for versions in
        [["3.4", "0.11.0"], ["3.5", "1.1.0"], ["3.6.4", "2.6"], ["3.7", "3.0.0"], ["3.9", "3.9"], ["fixed", "fixed"]]
    {
        for options in ["", "zookeeper.session.timeout.ms: 18000, replica.lag.time.max.ms: 10000"] {
            let scenario = read(versions, options).unwrap_or_else(|error| panic!("{versions:?}: {error}"));
            let again = Scenario::parse("again.yaml", &scenario.to_yaml());
            assert_eq!(again.as_ref(), Ok(&scenario), "{versions:?}");
        }
    }
}

#[test]
fn an_unsupported_version_or_protocol_is_refused() {
    let refused = |versions, options| read(versions, options).expect_err("refused");
    for (versions, field, known) in [
        (
            ["3.10", "fixed"],
            "6:24: cluster.zookeeper.version: `3.10`",
            "a release of ZooKeeper from 3.4 to 3.9, such as 3.8 or 3.8.2",
        ),
        (
            ["fixed", "4.0.0"],
            "7:20: cluster.kafka.version: `4.0.0`",
            "a Kafka version from 0.11.0 to 3.9, such as 2.8 or 2.8.1",
        ),
    ] {
        assert_eq!(refused(versions, ""), format!("test.yaml:{field} is not valid; expected `fixed`, or {known}"));
    }
    let newer = "`inter.broker.protocol.version` is `2.5`, but Kafka 2.4.1 supports at most 2.4";
    assert!(refused(["fixed", "2.4"], "inter.broker.protocol.version: 2.5").ends_with(newer));
}

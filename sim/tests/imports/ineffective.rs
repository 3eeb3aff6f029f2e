//! Lines that have no effect, in the real system or in a run, and spellings that do.

use scenarios::Scenario;

use super::projects::project;
use super::{Import, import, strimzi, try_import};

/// Imports two ZooKeeper containers, of which only the second has `variable` and `more` fields.
fn zookeeper(variable: &str, more: &str) -> Import {
    let servers = "ZOO_SERVERS: 'z1:2888:3888 z2:2888:3888'";
    let compose = format!(
        "services:\n  z1: {{image: zookeeper, environment: {{{servers}}}}}\n  \
         z2: {{image: zookeeper, environment: {{{servers}, {variable}}}, {more}}}\n  \
         k: {{image: confluentinc/cp-kafka, environment: \
         {{KAFKA_ZOOKEEPER_CONNECT: z1, KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1}}}}\n"
    );
    try_import(&[("compose.yml", &compose), ("zoo.cfg", "dataDir=/d\n")], &["compose.yml"]).unwrap()
}

const MOUNT: &str = "volumes: ['./zoo.cfg:/conf/zoo.cfg']";

#[test]
fn variables_that_change_the_quorum_are_listed_as_not_simulated() {
    for (variable, expected) in [
        ("ZOOKEEPER_GROUPS: '1;2'", &["group.1", "group.2"][..]),
        ("ZOOKEEPER_WEIGHTS: '1;0'", &["weight.2"]),
        ("ZOO_GROUP_1: '1:2'", &["group.1"]),
        ("ZOO_CFG_EXTRA: 'group.1=1:2 weight.1=2'", &["group.1", "weight.1"]),
        ("ZOOKEEPER_PEER_TYPE: observer", &["peerType"]),
        ("JVMFLAGS: '-Xmx1g -Dreadonlymode.enabled=true'", &["readonlymode.enabled"]),
        ("ZOO_GROUP: zookeeper", &[]),
    ] {
        for more in ["", MOUNT] {
            let listed = zookeeper(variable, more).scenario().not_simulated();
            assert_eq!(listed.iter().map(|it| &it.setting).collect::<Vec<_>>(), expected, "{variable} {more}");
        }
    }
}

#[test]
fn other_unread_variables_are_reported() {
    zookeeper("ZOO_HEAP_SIZE: 1", "").reports("Ignored (not simulated): ZOO_HEAP_SIZE");
    zookeeper("KAFKA_OPTS: -Dzookeeper.snapCount=9", "").reports("not imported: compose.yml:3: `KAFKA_OPTS`");
    zookeeper("ZOO_TICK_TIME: 500", "").reports("compose.yml:3: the ZooKeeper servers differ in `tickTime`");
    zookeeper("ZOO_TICK_TIME: 500", MOUNT).reports("`ZOO_TICK_TIME`: the settings come from the mounted file");
}

#[test]
fn a_property_under_an_unread_key_gets_a_warning_at_its_line() {
    let nested = project("edit-of-ignored-line", &["values.yaml"]);
    nested.reports("warning: values.yaml:10: `default.replication.factor` has no effect");
    assert_eq!(nested.broker().default_replication_factor, 1);
    let values = "kraft: {enabled: true}\ncontroller:\n  settings:\n    min.insync.replicas: 2\nextraConfig: |\n  num.partition=1\n";
    let import = import(&[("values.yaml", values)]);
    import.reports("warning: values.yaml:4: `min.insync.replicas` has no effect");
    import.reports("values.yaml:6: `num.partition` is not modelled");
}

#[test]
fn options_that_strimzi_forbids_are_not_applied() {
    let with = |version: &str, option: &str| {
        let cluster = "name: k, annotations: {strimzi.io/node-pools: enabled}";
        let kafka = strimzi("Kafka", cluster, &format!("kafka: {{version: {version}, config: {{{option}: 4321}}}}"));
        let metadata = "name: p, labels: {strimzi.io/cluster: k}";
        import(&[(
            "k.yaml",
            &(kafka + &strimzi("KafkaNodePool", metadata, "replicas: 3, roles: [broker, controller]")),
        )])
    };
    for (version, option, is_applied) in [
        ("3.9.0", "broker.session.timeout.ms", false),
        ("4.1.0", "broker.session.timeout.ms", true),
        ("4.1.0", "broker.rack", false),
        ("4.1.0", "controller.quorum.request.timeout.ms", false),
        ("3.9.0", "controller.quorum.fetch.timeout.ms", true),
    ] {
        let import = with(version, option);
        let warns = import.remarks.contains(&format!("warning: k.yaml:4: `{option}` has no effect"));
        assert_eq!((import.yaml.contains("4321"), warns), (is_applied, !is_applied), "{version} {option}");
    }
    with("4.0.0", "broker.session.timeout.ms").reports("assumed: k.yaml:4: Strimzi 0.48 or later");
    let spec = "kafka: {replicas: 1}, zookeeper: {replicas: 3, config: {server.9: 'z:2888:3888'}}";
    assert_eq!(import(&[("k.yaml", &strimzi("Kafka", "name: k", spec))]).scenario().cluster.zookeeper.servers.len(), 3);
}

#[test]
fn booleans_may_be_in_upper_case() {
    let scenario = |value: &str| {
        let text = format!(
            "base: three-zones\nschedule: {{steps: [{{step: verify-reassignment, continue_on_error: {value}}}]}}"
        );
        Scenario::parse("a.yaml", &text).unwrap()
    };
    assert_eq!(["TRUE", "True", "FALSE"].map(scenario), ["true", "true", "false"].map(scenario));
    let values = "zookeeper: {enabled: TRUE}\nbroker: {replicaCount: 3}\n";
    assert!(!import(&[("values.yaml", values)]).scenario().is_kraft());
}

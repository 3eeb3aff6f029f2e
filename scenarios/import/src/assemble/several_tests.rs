//! Tests for files that describe several clusters, and for several files that describe one.

use faultline_scenario::scenario::Scenario;

use crate::{Answers, Files, clusters};

/// Imports cluster descriptions as a scenario. The files in `siblings` are next to the first one.
fn read(files: &[(&str, &str)], siblings: &[(&str, &str)]) -> Result<(Scenario, Vec<String>), Vec<String>> {
    let found = |name: &str| {
        let name = name.trim_start_matches("x/").trim_start_matches("./");
        siblings.iter().find(|(other, _)| *other == name).map(|(_, text)| (*text).to_owned())
    };
    let files = Files { descriptions: files, ..Files::default() };
    let read = clusters(&files, &found, &Answers::default()).and_then(|imported| imported.scenario("mine"));
    let (scenario, remarks) = read.map_err(|errors| errors.iter().map(ToString::to_string).collect::<Vec<_>>())?;
    let written = scenario.to_yaml();
    assert_eq!(Scenario::parse("written.yaml", &written).as_ref(), Ok(&scenario), "{written}");
    Ok((scenario, remarks))
}

/// Summarises each cluster with its site and brokers, and the flows.
fn shape(scenario: &Scenario) -> String {
    let one = |id| {
        let seen = scenario.seen_from(id);
        let topology = &scenario.topology;
        let brokers = seen.cluster.kafka.brokers.iter();
        let brokers = brokers.map(|broker| format!("{}@{}", broker.id, topology.host_name(broker.host)));
        let site =
            seen.cluster.kafka.brokers.first().map(|broker| topology.site_name_of(broker.host)).unwrap_or_default();
        format!("{} in {site}: {}", seen.cluster_name, brokers.collect::<Vec<_>>().join(" "))
    };
    let clusters: Vec<String> = scenario.cluster_ids().map(one).collect();
    let mirrors: Vec<String> = scenario.mirrors.iter().map(|mirror| scenario.name_of_mirror(mirror)).collect();
    format!("{} | {}", clusters.join("; "), mirrors.join(" "))
}

fn assert_remark(remarks: &[String], text: &str) {
    assert!(remarks.iter().any(|remark| remark.contains(text)), "{text}: {remarks:#?}");
}

/// A broker with a ZooKeeper server of its own.
fn side(side: &str, id: u8) -> String {
    format!(
        "  zoo-{side}: {{image: 'confluentinc/cp-zookeeper:7.3.2', environment: {{ZOOKEEPER_CLIENT_PORT: 2181, ZOOKEEPER_TICK_TIME: 1500}}}}\n  \
         kafka-{side}: {{image: 'confluentinc/cp-kafka:7.3.2', environment: {{KAFKA_BROKER_ID: {id}, KAFKA_ZOOKEEPER_CONNECT: \
         'zoo-{side}:2181', KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka-{side}:9092', KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1}}}}\n"
    )
}

#[test]
fn a_command_names_its_file_in_a_directory() {
    let text = "services:\n  zk: {image: 'quay.io/strimzi/kafka:0.27.0-kafka-3.0.0', command: [sh, -c, 'bin/zookeeper-server-start.sh \
                /etc/kafka/config/zookeeper.properties'], volumes: ['./config:/etc/kafka/config']}\n  one: {image: \
                'quay.io/strimzi/kafka:0.27.0-kafka-3.0.0', command: [sh, -c, 'bin/kafka-server-start.sh /etc/kafka/config/server.properties'], \
                volumes: ['./config:/etc/kafka/config']}\n";
    let broker = "broker.id=0\nzookeeper.connect=zk:2181\noffsets.topic.replication.factor=1\n";
    let siblings =
        [("config/server.properties", broker), ("config/zookeeper.properties", "dataDir=/z\nclientPort=2181\n")];
    let (scenario, _) = read(&[("compose.yml", text)], &siblings).unwrap();
    let cluster = &scenario.cluster;
    assert_eq!((cluster.kafka.brokers.len(), cluster.zookeeper.servers.len()), (1, 1));
    assert_eq!(scenario.topology.host_name(cluster.zookeeper.servers[0].host), "zk");
}

#[test]
fn a_mirror_maker_resource_alone_is_enough() {
    let text = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaMirrorMaker2\nmetadata: {name: m}\nspec:\n  clusters:\n  - {alias: A, \
                bootstrapServers: 'a:9092'}\n  - {alias: B, bootstrapServers: 'b:9092'}\n  mirrors:\n  - {sourceCluster: A, \
                targetCluster: B, sourceConnector: {}}\n";
    let (scenario, _) = read(&[("mm2.yaml", text)], &[]).unwrap();
    assert!(shape(&scenario).ends_with("| a-b"), "{}", shape(&scenario));
}

#[test]
fn a_markdown_code_fence_is_ignored() {
    let command = "    command: [\n      'sh', '-c', 'exec /etc/confluent/docker/run'\n    ]\n";
    let text = format!("```yaml\nservices:\n  ui:\n    image: some/ui\n{command}{}```\n", side("east", 1));
    let (scenario, _) = read(&[("compose.yml", &text)], &[]).unwrap();
    assert_eq!(scenario.cluster.kafka.brokers.len(), 1);
}

#[test]
fn brokers_with_ensembles_of_their_own_are_clusters_of_their_own() {
    let both = format!("services:\n{}{}", side("east", 1), side("west", 2));
    let (scenario, remarks) = read(&[("c.yaml", &both)], &[]).unwrap();
    assert_eq!(shape(&scenario), "east in east: 1@kafka-east; west in west: 2@kafka-west | ");
    assert_eq!(scenario.cluster.zookeeper.config.tick_time, 1500);
    assert_remark(&remarks, "2 clusters: east, west; no mirror between them");
    let worker = |side: &str| {
        format!(
            "  connect-{side}: {{image: 'confluentinc/cp-enterprise-replicator:7.3.2', environment: {{CONNECT_BOOTSTRAP_SERVERS: 'kafka-{side}:9092'}}}}\n"
        )
    };
    let (scenario, remarks) = read(&[("c.yaml", &format!("{both}{}{}", worker("west"), worker("east")))], &[]).unwrap();
    assert!(shape(&scenario).ends_with(" | east-west west-east"), "{}", shape(&scenario));
    assert_remark(
        &remarks,
        "c.yaml:6: simulating `connect-west` as a MirrorMaker 2 flow of all topics from east to west",
    );
}

#[test]
fn mirror_makers_own_file_may_be_mounted_or_named() {
    let node = |side: &str| {
        format!(
            "  kafka-{side}: {{image: 'apache/kafka:4.1.1', environment: {{KAFKA_NODE_ID: 1, KAFKA_PROCESS_ROLES: 'broker,controller', \
             KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka-{side}:9093', KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1}}}}\n"
        )
    };
    let mirror = "  mirror: {image: 'apache/kafka:4.1.1', command: /opt/kafka/bin/connect-mirror-maker.sh /etc/mm2.properties, volumes: ['./mm2.properties:/etc/mm2.properties:ro']}\n";
    let file = format!("services:\n{}{}{mirror}", node("b"), node("a"));
    let mm2 = "clusters = here, there\nhere.bootstrap.servers = kafka-a:9092\nthere.bootstrap.servers = kafka-b:9092\n\
               here->there.enabled = true\nreplication.factor = 1\n";
    let (scenario, _) = read(&[("c.yaml", &file)], &[("mm2.properties", mm2)]).unwrap();
    assert_eq!(shape(&scenario), "here in here: 1@kafka-a; there in there: 1@kafka-b | here-there");
    // An impossible flow is skipped if its file was not passed explicitly.
    let (scenario, remarks) =
        read(&[("c.yaml", &file)], &[("mm2.properties", &mm2.replace("factor = 1", "factor = 2"))]).unwrap();
    assert!(scenario.mirrors.is_empty());
    assert_remark(&remarks, "mm2.properties:5: skipping this mirror: `replication.factor` is 2");
}

#[test]
fn resources_of_strimzi_are_clusters_and_what_is_copied_between_them() {
    let cluster = |name: &str| {
        format!(
            "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {{name: {name}-cluster, namespace: {name}}}\n\
             spec: {{kafka: {{version: 4.1.1}}}}\n---\napiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaNodePool\n\
             metadata: {{name: both, labels: {{strimzi.io/cluster: {name}-cluster}}}}\nspec: {{replicas: 3, roles: [broker, controller]}}\n"
        )
    };
    let mirror = "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaMirrorMaker2\nspec:\n  clusters:\n  \
                  - {alias: old, bootstrapServers: 'old-cluster-kafka-bootstrap.old.svc:9092'}\n  \
                  - {alias: new, bootstrapServers: 'new-cluster-kafka-bootstrap.new.svc:9092'}\n  \
                  mirrors:\n  - {sourceCluster: old, targetCluster: new, sourceConnector: {tasksMax: 4, config: {replication.factor: 3}}}\n";
    let files = [("new.yaml", cluster("new")), ("old.yaml", cluster("old")), ("mirror.yaml", mirror.to_owned())];
    let files: Vec<(&str, &str)> = files.iter().map(|(name, text)| (*name, text.as_str())).collect();
    let (scenario, _) = read(&files, &[]).unwrap();
    let nodes = |name: &str| {
        format!("{name} in {name}: 0@{name}-cluster-both-0 1@{name}-cluster-both-1 2@{name}-cluster-both-2")
    };
    assert_eq!(shape(&scenario), format!("{}; {} | old-new", nodes("old"), nodes("new")));
    let connect = &scenario.mirrors[0].config.connect;
    assert_eq!((connect.tasks_max, connect.replication_factor), (4, 3));
    let twice = read(&[files[0], ("again.yaml", files[0].1)], &[]).unwrap_err();
    assert!(twice[0].starts_with("again.yaml:1: another `Kafka` resource is called `new-cluster` too"), "{twice:?}");
}

#[test]
fn the_files_of_a_project_are_put_together_as_docker_does_it() {
    let base = "services:\n  zoo: {image: 'zookeeper:3.6.3'}\n  kafka:\n    extends: {file: common/kafka.yml, service: broker}\n    \
                environment: {KAFKA_CFG_ZOOKEEPER_CONNECT: 'zoo:2181', KAFKA_CFG_NUM_PARTITIONS: 3}\n  \
                optional: {image: 'bitnami/kafka:2.8.1', profiles: [more], environment: {KAFKA_CFG_ZOOKEEPER_CONNECT: 'zoo:2181'}}\n";
    let common = "services:\n  broker:\n    image: bitnami/kafka:2.8.1\n    environment: [KAFKA_CFG_MIN_INSYNC_REPLICAS=1, KAFKA_CFG_NUM_PARTITIONS=9]\n";
    let change =
        "services:\n  kafka:\n    environment:\n      KAFKA_CFG_NUM_PARTITIONS: 5\n      KAFKA_CFG_BROKER_ID: 7\n";
    let lie = [("common/kafka.yml", common), ("docker-compose.override.yml", change)];
    // Docker finds the override file itself unless the files are given explicitly.
    let alone = read(&[("x/docker-compose.yml", base)], &lie).unwrap();
    let named = read(&[("x/docker-compose.override.yml", change), ("x/docker-compose.yml", base)], &lie).unwrap();
    assert_remark(&alone.1, "`docker-compose.override.yml` in the same directory is merged in");
    for (scenario, _) in [&alone, &named] {
        let [broker] = &scenario.cluster.kafka.brokers[..] else { panic!("{:?}", scenario.cluster.kafka.brokers) };
        assert_eq!((broker.config.broker_id, broker.config.num_partitions), (7, 5));
        assert_eq!(scenario.cluster.kafka.version, "2.8.1");
    }
    let wrong = [
        ("common/kafka.yml", common),
        ("docker-compose.override.yml", &change.replace("PARTITIONS: 5", "PARTITIONS: five")),
    ];
    let errors = read(&[("x/docker-compose.yml", base)], &wrong).unwrap_err();
    assert!(errors[0].starts_with("x/docker-compose.override.yml:4: `num.partitions`: `five`"), "{errors:?}");
}

#[test]
fn values_of_charts_give_their_cluster() {
    let table = [
        // Bitnami's chart in an older version, with ZooKeeper.
        (
            "replicaCount: 3\ndefaultReplicationFactor: 3\nmaxMessageBytes: _2000000\nimage: {repository: bitnami/kafka, tag: 3.4.0-debian-11-r6}\n\
             zookeeper: {replicaCount: 3, tickTime: 1000}\nextraEnvVars: [{name: KAFKA_CFG_MIN_INSYNC_REPLICAS, value: 2}]\n",
            "0@kafka-0 1@kafka-1 2@kafka-2",
            ("3.4.0", 3, 0, 3, 2),
        ),
        // A few values are enough to recognise the chart.
        (
            "replicaCount: 2\nexternalAccess: {enabled: true}\nauth: {clientProtocol: sasl}\n",
            "0@kafka-0 1@kafka-1",
            ("fixed", 1, 0, 1, 1),
        ),
        // The same in KRaft mode, within the values of another chart.
        (
            "kafka:\n  controller: {replicaCount: 3, controllerOnly: true}\n  broker: {replicaCount: 2}\n  extraConfig: 'default.replication.factor=2'\n",
            "100@kafka-broker-0 101@kafka-broker-1",
            ("fixed", 0, 3, 2, 1),
        ),
        (
            "cp-zookeeper: {servers: 3, image: confluentinc/cp-zookeeper, imageTag: 6.1.0}\ncp-kafka:\n  brokers: 2\n  image: confluentinc/cp-kafka\n  \
             imageTag: 6.1.0\n  configurationOverrides: {\"default.replication.factor\": 2, \"offsets.topic.replication.factor\": 2}\n",
            "0@cp-kafka-0 1@cp-kafka-1",
            ("2.7.0", 3, 0, 2, 1),
        ),
    ];
    for (values, expected, (version, servers, controllers, replicas, isr)) in table {
        let (scenario, remarks) =
            read(&[("values.yaml", values)], &[]).unwrap_or_else(|errors| panic!("{errors:?}\n{values}"));
        let kafka = &scenario.cluster.kafka;
        assert!(shape(&scenario).contains(&format!(": {expected} |")), "{}", shape(&scenario));
        let quorum = kafka.quorum.as_ref().map_or(0, |quorum| quorum.controllers.len());
        let config = &kafka.brokers[0].config;
        assert_eq!(
            (
                kafka.version.as_str(),
                scenario.cluster.zookeeper.servers.len(),
                quorum,
                config.default_replication_factor,
                config.min_insync_replicas
            ),
            (version, servers, controllers, replicas, isr),
            "{remarks:?}"
        );
    }
}

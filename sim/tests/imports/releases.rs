//! Defaults and precedence that depend on the release of Strimzi or of a chart.

use super::{Import, import, sim, strimzi, try_import};
use crate::common::{test_dir, write};

const RACK: &str = "rack: {topologyKey: topology.kubernetes.io/zone}";
const SPREAD: &str = "template: {pod: {topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone}]}}";
const UNSPREAD: &str = "No rule spreads the brokers";

fn pool(name: &str, fields: &str) -> String {
    strimzi("KafkaNodePool", &format!("name: {name}"), &format!("replicas: 3, roles: [broker, controller], {fields}"))
}

/// Returns a cluster in this API version. `kafka` has the fields of `spec.kafka`.
fn cluster(api: &str, kafka: &str, pools: &str) -> String {
    let metadata = "name: k, annotations: {strimzi.io/node-pools: enabled}";
    (strimzi("Kafka", metadata, &format!("kafka: {{{kafka}}}")) + pools).replace("v1beta2", api)
}

fn one(text: &str) -> Import {
    import(&[("k.yaml", text)])
}

/// Imports values of this version of Bitnami's chart.
fn bitnami(version: &str, values: &str) -> Import {
    let chart = format!("dependencies: [{{name: kafka, version: '{version}', repository: bitnami}}]");
    try_import(&[("values.yaml", values), ("Chart.lock", &chart)], &["values.yaml"]).unwrap()
}

#[test]
fn racks_spread_pods_only_before_strimzi_0_49() {
    let operator = |version: &str| {
        format!(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: operator}}\n\
             spec: {{template: {{spec: {{containers: [{{image: 'quay.io/strimzi/operator:{version}'}}]}}}}}}\n"
        )
    };
    for (api, kafka, template, more, is_unspread, is_assumed) in [
        ("v1", "4.0.0", "", String::new(), true, false),
        ("v1", "4.2.0", SPREAD, String::new(), false, false),
        ("v1beta2", "3.9.0", "", String::new(), false, false),
        ("v1beta2", "4.0.0", "", String::new(), true, true),
        ("v1beta2", "4.0.0", SPREAD, String::new(), false, false),
        ("v1beta2", "4.0.0", "", operator("0.48.0"), false, false),
        ("v1beta2", "4.0.0", "", operator("0.49.1"), true, false),
    ] {
        let text = cluster(api, &format!("version: {kafka}, {RACK}"), &pool("a", template)) + &more;
        let import = one(&text);
        assert_eq!(import.yaml.contains(UNSPREAD), is_unspread, "{text}");
        assert_eq!(import.remarks.contains("warning: k.yaml:4: rack awareness"), is_unspread, "{text}");
        assert_eq!(import.yaml.contains("Strimzi 0.49 or later is assumed"), is_assumed, "{text}");
        assert_eq!(import.broker().rack.unwrap().0, "zone-1");
    }
}

#[test]
fn a_variable_may_give_the_rack() {
    let kafka = "version: 4.2.0, rack: {type: environment-variable, envVarName: ZONE}";
    let open = one(&cluster("v1", kafka, &pool("a", SPREAD)));
    assert_eq!(open.broker().rack.unwrap().0, "zone-1");
    assert!(open.yaml.contains("The variable ZONE"), "{}", open.yaml);

    let of =
        |name: &str| pool(name, &format!("template: {{kafkaContainer: {{env: [{{name: ZONE, value: {name}}}]}}}}"));
    let literal = one(&cluster("v1", kafka, &(of("east") + &of("west"))));
    assert_eq!(literal.scenario().topology.sites, ["east", "west"]);
}

#[test]
fn any_template_of_a_pool_replaces_the_clusters_before_strimzi_0_49() {
    for (kafka, sites) in [("3.9.0", 1), ("4.2.0", 3)] {
        let own = pool("a", "template: {podSet: {metadata: {labels: {a: b}}}}");
        let import = one(&cluster("v1beta2", &format!("version: {kafka}, {SPREAD}"), &own));
        assert_eq!(import.scenario().topology.sites.len(), sites, "{kafka}");
    }
}

#[test]
fn node_pools_need_their_annotation_in_zookeeper_mode() {
    for (metadata, brokers) in [("name: k", 2), ("name: k, annotations: {strimzi.io/node-pools: enabled}", 5)] {
        let text = strimzi("Kafka", metadata, "kafka: {replicas: 2}, zookeeper: {replicas: 3}")
            + &strimzi("KafkaNodePool", "name: a", "replicas: 5, roles: [broker]");
        assert_eq!(one(&text).scenario().cluster.kafka.brokers.len(), brokers);
    }
}

#[test]
fn the_fields_of_a_mirror_override_its_connectors_config() {
    let text = "apiVersion: kafka.strimzi.io/v1\nkind: KafkaMirrorMaker2\nmetadata: {name: m}\nspec:
  target: {alias: west, bootstrapServers: 'west-kafka-bootstrap:9092'}
  mirrors:
    - source: {alias: east, bootstrapServers: 'east-kafka-bootstrap:9092'}
      groupsPattern: billing
      heartbeatConnector: {}
      sourceConnector: {config: {tasks.max: 8}}
      checkpointConnector: {config: {groups: others}}
";
    let import = one(text);
    let connect = import.scenario().mirrors.remove(0).config.connect;
    assert_eq!((connect.tasks_max, connect.emit_heartbeats_enabled), (1, false));
    import.reports("`groupsPattern` overrides `groups`");
    assert!(import.yaml.contains("billing") && !import.yaml.contains("others"), "{}", import.yaml);
}

#[test]
fn the_offsets_topic_has_the_factor_of_the_charts_release() {
    let zookeeper = "kraft: {enabled: false}\nzookeeper: {enabled: true}\n";
    for (values, factor) in [
        (format!("{zookeeper}controller: {{replicaCount: 0}}\nbroker: {{replicaCount: 3}}"), 3),
        (format!("{zookeeper}replicaCount: 3"), 1),
        (format!("{zookeeper}replicaCount: 3\nconfig: 'num.partitions=2'"), 3),
        ("kraft: {enabled: true}\nreplicaCount: 3".to_owned(), 1),
        ("replicaCount: 3\nlisteners: {client: {protocol: PLAINTEXT}}".to_owned(), 3),
        ("replicas: 5\nconfigurationOverrides: {}".to_owned(), 5),
        ("cp-kafka: {brokers: 5, customEnv: {KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 2}}".to_owned(), 2),
    ] {
        assert_eq!(import(&[("values.yaml", &values)]).broker().offsets_topic_replication_factor, factor, "{values}");
    }
}

#[test]
fn properties_have_the_precedence_of_the_charts_templates() {
    let all = "controller: {extraConfig: 'min.insync.replicas=2'}\nextraConfigYaml: {min.insync.replicas: 3}\n";
    let replaced = "controller: {config: 'num.partitions=2'}\nextraConfig: 'min.insync.replicas=2'\n";
    let overridden =
        "controller: {config: {min.insync.replicas: 3}}\noverrideConfiguration: {min.insync.replicas: 2}\n";
    for (version, values, min_isr) in [
        ("29.1.0", all, 2),
        ("29.2.0", all, 3),
        ("32.0.0", all, 1),
        ("31.x.x", replaced, 1),
        ("32.0.0", overridden, 2),
        ("31.x.x", overridden, 3),
    ] {
        let values = format!("kraft: {{enabled: true}}\n{values}");
        assert_eq!(bitnami(version, &values).broker().min_insync_replicas, min_isr, "{version}\n{values}");

        let flux = format!(
            "kind: HelmRelease\nspec:\n  chart: {{spec: {{chart: kafka, version: {version}}}}}\n  values:\n    {}",
            values.replace('\n', "\n    ")
        );
        assert_eq!(one(&flux).broker().min_insync_replicas, min_isr, "{flux}");
    }
}

#[test]
fn a_deciding_value_that_may_not_apply_is_unread() {
    let sound = "kraft: {enabled: true}\ncontroller: {replicaCount: 3}\n\
                 extraConfig: |\n  default.replication.factor=3\n  min.insync.replicas=2\n";
    let variable = |name: &str| format!("extraEnvVars:\n  - name: KAFKA_CFG_{name}\n    value: '3'\n");
    for (more, is_unread) in [
        (variable("NUM_PARTITIONS"), false),
        (variable("MIN_INSYNC_REPLICAS"), true),
        ("extraEnvVars: [{name: KAFKA_CFG_UNCLEAN_LEADER_ELECTION_ENABLE, valueFrom: {}}]\n".to_owned(), true),
        ("extraEnvVars:\n  - value: 'true'\n    name: KAFKA_CFG_UNCLEAN_LEADER_ELECTION_ENABLE\n".to_owned(), true),
        ("overrideConfiguration: {min.insync.replicas: 1}\n".to_owned(), true),
        ("provisioning: {enabled: true, topics: [{name: a, replicationFactor: 4}]}\n".to_owned(), true),
        ("provisioning: {enabled: false, topics: [{name: a, replicationFactor: 4}]}\n".to_owned(), false),
    ] {
        let import = import(&[("values.yaml", &format!("{sound}{more}"))]);
        let (_, census) = import.yaml.split_once("\ncensus:").unwrap();
        assert_eq!(census.contains("\n  unread:"), is_unread, "{more}\n{}", import.yaml);
    }
}

#[test]
fn the_topics_that_a_chart_provisions_are_imported() {
    let base = "kraft: {enabled: true}\ncontroller: {replicaCount: 3}\nextraConfig: default.replication.factor=3\n\
                provisioning:\n  enabled: true\n  numPartitions: 4\n";
    let topics = "provisioning:\n  topics:\n  - name: a\n  - name: b\n    partitions: 2\n    replicationFactor: 3\n    \
                  config:\n      min.insync.replicas: 3\n";
    let import = import(&[("values.yaml", base), ("values-prod.yaml", topics)]);
    assert!(!import.yaml.contains("\n  unread:"), "{}", import.yaml);

    let topics = import.scenario().workload.named_topics;
    let shapes = Vec::from_iter(topics.iter().map(|it| (&*it.name, it.partitions, it.replication_factor)));
    assert_eq!(shapes, [("a", 4, 1), ("b", 2, 3)]);
    assert_eq!(topics[1].properties["min.insync.replicas"], "3");
}

#[test]
fn an_input_that_is_newer_than_the_checked_releases_says_so() {
    let newer = "is newer than the releases of";
    let values = "controller: {replicaCount: 3}\nbroker: {}\n";
    assert!(bitnami("33.0.0", values).yaml.contains(newer));
    assert!(!bitnami("32.4.3", values).yaml.contains(newer));
    assert!(!one(&cluster("v1", "version: 4.3.1", &pool("a", ""))).yaml.contains(newer));
    assert!(one(&cluster("v2", "version: 4.3.1", &pool("a", ""))).yaml.contains(newer));

    let directory = test_dir();
    let config = "version: 4.9.0, config: {default.replication.factor: 3}";
    write(directory.path(), "k.yaml", cluster("v1", config, &pool("a", "")));
    for format in ["text", "json"] {
        let audit = ["audit", "--cluster", "k.yaml", "--seeds", "1", "--goal-only", "--survive", "broker-killed"];
        let report = sim(directory.path(), &[&audit[..], &["--format", format]].concat()).unwrap();
        assert!(report.contains("Kafka 4.9.0 is newer than the releases of Strimzi"), "{report}");
    }
}

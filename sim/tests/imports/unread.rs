//! Every field of a Kafka resource is either imported or reported with its file and line.

use super::{confluent, import, strimzi, try_import};

#[test]
fn unknown_fields_and_resources_are_reported() {
    let quorum = confluent("KRaftController", "name: q", "replicas: 1");
    let of_strimzi = |more: &str| {
        strimzi("Kafka", "name: a", &format!("kafka: {{replicas: 1, {more}}}, zookeeper: {{replicas: 1}}"))
    };
    for (text, expected) in [
        (of_strimzi("stretch: {}"), "k.yaml:4: `spec.kafka.stretch`"),
        (of_strimzi("version: latest"), "k.yaml:4: `spec.kafka.version`"),
        (of_strimzi("config: {min.insync.replicas: [2]}"), "k.yaml:4: `spec.kafka.config.min.insync.replicas[0]`"),
        (of_strimzi("template: {pod: {schedulerName: own}}"), "k.yaml:4: `spec.kafka.template.pod.schedulerName`"),
        (
            of_strimzi("storage: {type: ephemeral}"),
            "k.yaml:4: `spec.kafka.storage.type`: a replaced pod loses its data",
        ),
        (of_strimzi("") + &strimzi("KafkaUser", "name: app", "quotas: {}"), "k.yaml:6: KafkaUser `app`"),
        (
            confluent("Kafka", "name: a", "configOverrides: {server: [oops]}") + &quorum,
            "k.yaml:4: `spec.configOverrides.server[0]`",
        ),
        (
            confluent("Kafka", "annotations: {platform.confluent.io/x: y, team: z}", "") + &quorum,
            "k.yaml:3: `metadata.annotations.platform",
        ),
        (
            confluent("Kafka", "name: a", "") + &quorum + &confluent("ClusterLink", "name: l", ""),
            "k.yaml:11: ClusterLink `l`",
        ),
        (
            "kraft: {enabled: true}\nprovisioning: {enabled: false}\ncontroller:\n  autoscaling: {max: 9}\n".to_owned(),
            "k.yaml:4: `controller.autoscaling`",
        ),
        ("redis: {a: b}\nkafka:\n  kraft: {enabled: true}\n  sidecars: [a]\n".to_owned(), "k.yaml:4: `kafka.sidecars`"),
    ] {
        let import = import(&[("k.yaml", &text)]);
        assert!(matches!(import.unread()[..], [line] if line.starts_with(expected)), "{text}\n{}", import.remarks);
    }
}

#[test]
fn a_field_is_reported_in_the_file_that_has_it() {
    let kafka = strimzi("Kafka", "name: a", "kafka: {}");
    let pool =
        strimzi("KafkaNodePool", "name: p, labels: {strimzi.io/cluster: a}", "roles: [broker, controller], odd: 1");
    let files = [("broken.yaml", "a: ["), ("kafka.yaml", &kafka), ("pool.yaml", &pool)];
    assert_eq!(try_import(&files, &["kafka.yaml"]).unwrap().unread(), ["pool.yaml:4: `spec.odd`"]);
    let values = [("values.yaml", "kraft: {enabled: true}\n"), ("prod.yaml", "\nodd: 1\n")];
    assert_eq!(import(&values).unread(), ["prod.yaml:2: `odd`"]);
}

#[test]
fn a_long_list_is_cut_short_and_continued_among_the_details() {
    let values: String = (1..=25).map(|number| format!("odd{number}: 1\n")).collect();
    let import = import(&[("values.yaml", &format!("{values}kraft: {{enabled: true}}\n"))]);
    assert_eq!((import.unread().len(), import.unread()[10].starts_with("15 more")), (11, true));
    let last = import.remarks.lines().find(|line| line.contains("values.yaml:25: `odd25`")).unwrap();
    assert!(scenarios::import::is_detail(last), "{last}");
}

#[test]
fn annotations_and_chart_versions_decide_ids_and_mode() {
    let pool = strimzi(
        "KafkaNodePool",
        "name: p, annotations: {strimzi.io/next-node-ids: '[10-11, 20]'}",
        "replicas: 3, roles: [broker, controller]",
    );
    let text = strimzi("Kafka", "name: a", "kafka: {}") + &pool;
    assert_eq!(import(&[("k.yaml", &text)]).sites(), "site: brokers 10, 11, 20; controllers 10, 11, 20");
    let plain = "replicaCount: 2\n  zookeeper: {replicaCount: 1}";
    let sections = "kraft: {enabled: false}\n  broker: {replicaCount: 2}\n  zookeeper: {enabled: true}";
    for (version, values, sites) in [
        ("20.0.6", plain, "site: brokers 0, 1; ZooKeeper server 1"),
        ("23.x.x", plain, "site: brokers 0, 1; controllers 0, 1"),
        ("~29.3", sections, "site: brokers 100, 101; ZooKeeper server 1"),
        ("32.1.0", sections, "site: brokers 0, 1, 2, 100, 101; controllers 0, 1, 2"),
    ] {
        let chart = format!(
            "apiVersion: v2\ndependencies: [{{name: kafka, version: '{version}', repository: 'oci://docker.io/bitnamicharts'}}]"
        );
        let files = [("Chart.yaml", &*chart), ("values.yaml", &format!("kafka:\n  {values}\n"))];
        assert_eq!(try_import(&files, &["values.yaml"]).unwrap().sites(), sites, "{version}");
    }
}

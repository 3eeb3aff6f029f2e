//! Constructs from public experiments, and variations of each.

use super::Directory;

const STRIMZI: &str = include_str!("../data/experiments/strimzi.yaml");

/// Imports an experiment onto the default cluster or onto [`STRIMZI`], and returns the faults or the error.
fn import(file: &str, text: &str, on_strimzi: bool) -> Result<Vec<String>, String> {
    let directory = Directory::new();
    directory.write(file, text);
    directory.write("kafka.yaml", STRIMZI);
    let ran = directory.sim(&["import", file, "kafka.yaml"][..2 + usize::from(on_strimzi)]);
    assert!(!ran.out.contains(" | ~"), "an internal mark is printed: {}", ran.out);
    let faults = ran.out.lines().filter_map(|line| line.trim().strip_prefix("- {at: ")).map(str::to_owned);
    if ran.status == Some(0) { Ok(faults.collect()) } else { Err(ran.err) }
}

/// Returns the value of a field in each fault.
fn field(faults: &[String], name: &str) -> Vec<String> {
    let value = |fault: &String| Some(fault.split_once(&format!("{name}: "))?.1.split([',', '}']).next()?.to_owned());
    faults.iter().filter_map(value).collect()
}

#[test]
fn a_list_in_the_toolkits_configuration_names_the_victims() {
    let text = include_str!("../data/experiments/list-in-configuration.yaml");
    for (value, expected) in [
        ("[\"2\"]", &["broker2"][..]),
        ("[2, 4]", &["broker2", "broker4"]),
        ("{type: env, key: VICTIMS, default: [3]}", &["broker3"]),
    ] {
        let faults = import("e.yaml", &text.replace("[\"2\"]", value), false).unwrap();
        assert_eq!(field(&faults, "process"), expected, "{value}");
    }
}

#[test]
fn each_lookup_of_the_leader_is_a_victim_of_its_own() {
    let text = include_str!("../data/experiments/leader-in-a-loop.sh");
    let inline = "for i in 1 2; do docker pause kafka$(kafka-topics --describe | grep Leader:); sleep 30; done";
    let variations = ["docker stop", "docker kill", "docker pause", "docker network disconnect net"];
    for script in variations.map(|verb| text.replace("docker stop", verb)).iter().map(String::as_str).chain([inline]) {
        let faults = import("d.sh", script, false).unwrap();
        let starts: Vec<&str> = faults.iter().filter_map(|fault| fault.split(',').next()).collect();
        assert_eq!(starts, ["0s", "30s"], "{script}");
        assert!(faults.iter().all(|fault| fault.contains("leader-of topic-0-0")), "{faults:?}");
    }
    let two = "first=$(get_leader)\ndocker stop kafka$first\nsleep 10\n\
               second=$(get_leader)\ndocker stop kafka$second\nsleep 20\nssh kafka1 \"docker start kafka$first\"\nsleep 30\n\
               docker start kafka$second";
    assert_eq!(field(&import("d.sh", two, false).unwrap(), "for"), ["30s", "50s"]);
}

#[test]
fn labels_of_a_strimzi_cluster_select_its_controllers_too() {
    let controllers = ["controller3", "controller4", "controller5"];
    let brokers = ["broker0", "broker1", "broker2"];
    let all = [controllers, brokers].concat();
    let text = include_str!("../data/experiments/strimzi-cluster-label.yaml");
    for text in [text, include_str!("../data/experiments/selector-covers-controllers.yaml")] {
        let faults = import("c.yaml", text, true).unwrap();
        assert_eq!(field(&faults, "process"), all);
        assert_eq!(field(&faults, "fault"), ["stop"; 6], "pod-failure is a graceful shutdown");
    }
    let with = |labels: &str| import("c.yaml", &text.replace("strimzi.io/cluster: shop", labels), true);
    for (labels, expected) in [
        ("strimzi.io/name: shop-kafka", &all[..]),
        ("app.kubernetes.io/instance: shop", &all),
        ("app.kubernetes.io/part-of: strimzi-shop", &all),
        ("strimzi.io/cluster: shop, strimzi.io/pool-name: voters", &controllers),
        ("strimzi.io/cluster: shop, strimzi.io/kind: Kafka, strimzi.io/pool-name: data", &brokers),
        ("strimzi.io/cluster: shop, strimzi.io/controller-role: 'true'", &controllers),
        ("strimzi.io/cluster: shop, strimzi.io/controller-role: 'false'", &brokers),
        ("strimzi.io/broker-role: 'true'", &brokers),
    ] {
        assert_eq!(field(&with(labels).unwrap(), "process"), expected, "{labels}");
    }
    for labels in ["strimzi.io/cluster: other", "strimzi.io/cluster: shop, tier: gold", "strimzi.io/kind: KafkaBridge"]
    {
        assert!(with(labels).unwrap_err().contains("unknown target"), "{labels}");
    }
}

#[test]
fn only_netem_actions_need_a_target_for_incoming_packets() {
    let text = include_str!("../data/experiments/partition-without-target.yaml");
    let check = |text: &str| {
        let directory = Directory::new();
        directory.write("c.yaml", text);
        directory.sim(&["import", "--check", "c.yaml"]).status
    };
    assert_eq!(check(text), Some(0));
    assert_eq!(check(&text.replace("both", "from")), Some(0));
    assert_eq!(check(&text.replace("action: partition", "action: delay\n  delay: {latency: 10ms}")), Some(1));
}

#[test]
fn an_application_is_the_host_of_the_scenarios_clients() {
    let text = include_str!("../data/experiments/partition-from-producers.yaml");
    for name in ["order-producer", "kafka-producer", "billing-consumers"] {
        let faults = import("c.yaml", &text.replace("order-producer", name), true).unwrap();
        let [cut] = &faults[..] else { panic!("{name}: {faults:?}") };
        assert!(cut.contains("fault: cut, from: [shop-data-0, shop-data-1, shop-data-2], to: app-"), "{name}: {cut}");
    }
    assert!(import("c.yaml", &text.replace("order-producer", "kafka-consumer-exporter"), true).is_err());
}

#[test]
fn a_parameter_expansion_in_a_container_name_is_one_word() {
    let text = include_str!("../data/experiments/folder-in-container-name.sh");
    for prefix in ["${PWD##*/}", "${PWD#/srv/}", "${PROJECT:-${PWD##*/}}", "$(basename $PWD)"] {
        let faults = import("d.sh", &text.replace("${PWD##*/}", prefix), false).unwrap();
        assert_eq!(faults, ["0s, for: 30s, fault: pause, process: broker2}"], "{prefix}");
    }
    let known =
        "path=/srv/kafka1/kafka3\ndocker pause ${path##*/}\nsleep ${#path}\ndocker unpause ${path#/srv/kafka1/}";
    assert_eq!(import("d.sh", known, false).unwrap(), ["0s, for: 18s, fault: pause, process: broker3}"]);
}

//! JSON in every format, in the forms that people save it, and at its limits.

use serde_json::{Value, json};

use super::{import, import_in, sim, strimzi, try_import};
use crate::common::{test_dir, write};

const NOTE: &str = "Größe \u{1f469}\u{200d}\u{1f52c} a/b";

/// Returns the same JSON as different programs save it.
fn forms(value: &Value) -> Vec<Vec<u8>> {
    let pretty = format!("{value:#}\n");
    let escape = |c: char| match c {
        '/' => "\\/".to_owned(),
        _ if c.is_ascii() => c.to_string(),
        _ => c.encode_utf16(&mut [0; 2]).iter().map(|unit| format!("\\u{unit:04x}")).collect(),
    };
    let windows = format!("\u{feff}{}", pretty.replace('\n', "\r\n"));
    vec![
        value.to_string().into_bytes(),
        pretty.chars().map(escape).collect::<String>().into_bytes(),
        pretty.replace("  ", "\t").replace('\n', "\r").into_bytes(),
        windows.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        pretty.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        windows.into_bytes(),
    ]
}

fn state(more: &Value) -> Value {
    let cluster = json!({"kafka_version": "3.6.0", "number_of_broker_nodes": 6, "configuration_info": [],
        "broker_node_group_info": [{"client_subnets": ["a", "b", "c"]}]});
    let resources =
        json!([{"type": "aws_wafv2_web_acl", "values": more}, {"type": "aws_msk_cluster", "values": cluster}]);
    json!({"format_version": "1.0", "values": {"root_module": {"resources": resources}}})
}

fn kafka() -> Value {
    json!({"apiVersion": "kafka.strimzi.io/v1beta2", "kind": "Kafka", "metadata": {"name": "a", "annotations": {"n": NOTE}},
        "spec": {"kafka": {"replicas": 4}, "zookeeper": {"replicas": 3}}})
}

#[test]
fn a_cluster_is_the_same_however_its_json_was_saved() {
    let values = json!({"commonAnnotations": {"n": NOTE}, "image": {"repository": "bitnami/kafka", "tag": "3.7.0"},
        "controller": {"replicaCount": 5.0}, "kraft": {"enabled": true}});
    let inventory = json!({"zookeeper": {"hosts": {"zk": null}},
        "kafka_broker": {"hosts": {"k1": null, "k2": null}, "vars": {"note": NOTE}}});
    let variables = json!({"KAFKA_BROKER_ID": 1, "KAFKA_ZOOKEEPER_CONNECT": "zk:2181", "NOTE": NOTE});
    let compose = json!({"services": {"kafka": {"image": "confluentinc/cp-kafka:7.5.0", "environment": variables}}});
    for (value, brokers) in [(state(&json!({"n": NOTE})), 6), (kafka(), 4), (values, 5), (inventory, 2), (compose, 1)] {
        let directory = test_dir();
        for (index, bytes) in forms(&value).into_iter().enumerate() {
            write(directory.path(), "a.json", bytes);
            let import = import_in(directory.path(), &["a.json"]).unwrap_or_else(|why| panic!("{index}: {why}{value}"));
            assert_eq!(import.scenario().cluster.kafka.brokers.len(), brokers, "{index}: {value}");
        }
    }
}

#[test]
fn other_inputs_are_the_same_however_their_json_was_saved() {
    let action = json!({"type": "action", "name": NOTE,
        "provider": {"type": "process", "path": "/usr/bin/docker", "arguments": "kill broker2"}});
    let plan = json!({"note": NOTE, "partitions": [{"topic": "a", "partition": 0, "replicas": [2, 1]}]});
    let replica = json!({"partition": "a-0", "size": 123_456_789, "offsetLag": 0, "isFuture": false});
    let sizes =
        json!({"brokers": [{"broker": 1, "logDirs": [{"logDir": NOTE, "error": null, "partitions": [replica]}]}]});
    let scenario = json!({"base": "stretch-cluster", "description": NOTE, "workload": {"partitions": 7}});
    let listing = "Topic: a\tPartitionCount: 1\tReplicationFactor: 2\tConfigs:\n\
                   \tTopic: a\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n";
    let directory = test_dir();
    write(directory.path(), "topics.txt", listing);
    for (value, line, expected) in [
        (json!({"title": NOTE, "description": "d", "method": [action]}), "import a.json", "kill broker2"),
        (plan, "import a.json --cluster topics.txt", "[2, 1]"),
        (sizes, "import a.json topics.txt", "123456789"),
        (scenario, "scenarios check a.json", "7 partitions"),
    ] {
        for (index, bytes) in forms(&value).into_iter().enumerate() {
            write(directory.path(), "a.json", bytes);
            let output = sim(directory.path(), &Vec::from_iter(line.split(' '))).unwrap_or_else(|why| why);
            assert!(output.contains(expected), "{index}: {line}: {output}");
        }
    }
}

#[test]
fn a_project_file_may_have_another_name_and_be_json() {
    let directory = test_dir();
    write(directory.path(), "kafka.json", kafka().to_string());
    write(
        directory.path(),
        "prod.json",
        json!({"cluster": ["kafka.json"], "goal": {"survive": "nothing"}}).to_string(),
    );
    let error = sim(directory.path(), &["audit", "prod.json"]).unwrap_err();
    assert!(error.contains("nothing") && !error.contains("topology"), "{error}");
}

#[test]
fn each_error_of_a_checked_scenario_has_its_own_line() {
    let directory = test_dir();
    write(directory.path(), "a.yaml", "base: stretch-cluster\nworkload: {topics: x, partitions: y}\n");
    let errors = sim(directory.path(), &["scenarios", "check", "a.yaml"]).unwrap_err();
    assert_eq!(errors.lines().filter(|line| line.starts_with("a.yaml:2:")).count(), 2, "{errors}");
}

#[test]
fn series_of_objects_code_fences_and_flow_style_are_read() {
    let topic = json!({"apiVersion": "kafka.strimzi.io/v1beta2", "kind": "KafkaTopic", "metadata": {"name": "orders"}});
    for (name, text) in [
        ("a.json", format!("{}\n{topic}\n", kafka())),
        ("a.json", format!("```json\n{}\n{topic}\n```\n", kafka())),
        ("a.yaml", format!("{}\n---\n{}", kafka(), strimzi("KafkaTopic", "name: orders", ""))),
        ("a.yaml", format!("{}\n---\n{topic}", kafka().to_string().replace("\"spec\":", "spec: "))),
    ] {
        assert!(import(&[(name, &text)]).scenario().workload.topic_named("orders").is_some(), "{text}");
    }
}

#[test]
fn comments_and_loose_syntax_lose_no_key() {
    for config in [
        "// the owner's \"choice\": {\n\"num.partitions\": 7",
        "/* größer,\n */ \"num.partitions\": /* 1 */ 7",
        "\"num.partitions\": 7// was 1\n",
        "\"num.partitions\": 7, // last\n",
        "'a': 'it''s // no comment', //note\n'num.partitions': '7',",
        "\"a\": \"\\\" /* \", \"num.partitions\": 7, \"b\": \"*/\"",
        "a: http://host/*, b: //share, # it's\n // note\n num.partitions: 7",
        "\"num.partitions\": 7, \"a\": [x, //share]",
    ] {
        let mut value = kafka();
        value["spec"]["kafka"]["config"] = json!("HERE");
        let text = value.to_string().replace("\"HERE\"", &format!("{{{config}}}"));
        assert_eq!(import(&[("a.json", &text)]).broker().num_partitions, 7, "{config}");
    }
}

#[test]
fn deep_firewall_rules_and_long_lists_of_topics_are_read() {
    let rule = (0..55).fold(json!({}), |inner, _| json!({"statement": [inner]}));
    assert_eq!(import(&[("a.json", &state(&rule).to_string())]).scenario().cluster.kafka.brokers.len(), 6);

    let topic = |number| {
        json!({"apiVersion": "kafka.strimzi.io/v1beta2", "kind": "KafkaTopic",
            "metadata": {"name": format!("t{number}"), "namespace": "kafka", "labels": {"strimzi.io/cluster": "a"}},
            "spec": {"partitions": 1, "replicas": 3}})
    };
    let items = Vec::from_iter((0..10_000).map(topic).chain([kafka()]));
    let as_yaml: String = items.iter().flat_map(|item| ["- ".to_owned(), item.to_string(), "\n".to_owned()]).collect();
    for (name, text) in [
        ("a.json", json!({"apiVersion": "v1", "kind": "List", "items": items}).to_string()),
        ("a.yaml", format!("apiVersion: v1\nkind: List\nitems:\n{as_yaml}")),
    ] {
        import(&[(name, &text)]).reports("of 10000 partitions");
    }
}

#[test]
fn invalid_huge_and_deeply_nested_json_is_refused_with_its_line() {
    let with = |inner: &str| format!("{:#}", state(&json!("HERE"))).replace("\"HERE\"", inner);
    let aliases: String = (1..200).map(|n| format!("a{n}: &a{n} [*a{}]\n", n - 1)).collect();
    for (name, text, expected) in [
        ("a.json", with(&("[".repeat(500_000) + &"]".repeat(500_000))), "a.json:8: nested deeper than 128 levels"),
        ("a.json", with(&"[".repeat(500_000)), "a.json:9: not valid JSON"),
        ("a.json", with(&format!("[{}0]", "0,".repeat(10_000_000))), "a.json:8: more than 10000000 values"),
        ("a.json", with("{ /* the rules\n*/ \"a\": \"\\x\"}"), "a.json:9: not valid JSON: invalid escape"),
        ("a.json", with("\"\\x\""), "a.json:8: not valid JSON: invalid escape"),
        ("a.json", with("1").repeat(2), "a second document begins here"),
        ("a.yaml", format!("kind: Kafka\na0: &a0 1\n{aliases}"), "a.yaml:130: nested deeper than 128 levels"),
    ] {
        let error = try_import(&[(name, &text)], &[name]).err().unwrap_or_else(|| panic!("{expected}"));
        assert!(error.contains(expected), "{expected}: {error}");
    }
}

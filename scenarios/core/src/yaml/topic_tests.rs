//! Named topics in scenario files, and their use by settings and mirrors.

use faultline_types::id::{ClusterId, Topic};

use super::step_tests::with_steps;
use crate::Scenario;
use crate::settings::differences;

pub(super) const CLUSTER: &str = "\
topology:
  sites: [a]
  hosts: {k1: {site: a}, k2: {site: a}, k3: {site: a}, k4: {site: a}, k5: {site: a}, c: {site: a}, app: {site: a}}
cluster:
  kafka:
    mode: kraft
    version: 3.9.1
    controllers: {101: c}
    brokers: {1: k1, 2: {host: k2, replacement: k5}, 3: k3, 4: {host: k4, begins: by-hand}}
workload:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 3, 1]], options: {min.insync.replicas: 2, retention.ms: 60000}}
    - {name: app.logs, partitions: 3, replication_factor: 2}
  records_per_second: 50
  producers: [{host: app}]
  consumers: [{host: app, group: g}]
";

/// Parses a file that has [`CLUSTER`] as its base.
fn upon(text: &str) -> Result<Scenario, Vec<String>> {
    let parsed = Scenario::parse_upon("mine.yaml", &format!("base: ./c\n{text}"), &|_| Ok(CLUSTER.to_owned()));
    parsed.map_err(|errors| errors.into_iter().map(|error| error.message).collect())
}

/// Describes each topic as `name PARTITIONSxFACTOR`, followed by its preferred leaders and its properties' values.
fn topics(scenario: &Scenario) -> Vec<String> {
    let topics = scenario.workload.named_topics.iter().map(|it| {
        let leaders = it.assignment.iter().map(|replicas| format!(" @{}", replicas[0]));
        let more: String = leaders.chain(it.properties.values().map(|value| format!(" {value}"))).collect();
        format!("{} {}x{}{more}", it.name, it.partitions, it.replication_factor)
    });
    topics.collect()
}

#[test]
fn named_topics_and_spare_brokers_are_written_as_they_were_read() {
    assert_eq!(topics(&upon("").unwrap()), ["orders 2x3 @1 @2 2 60000", "app.logs 3x2"]);
    let odd = "workload: {partitions: 4, replication_factor: 1, topics: [{name: 'null'}, {name: _1, assignment: [3, 1], \
               options: {leader.replication.throttled.replicas: '*', cleanup.policy: [compact, delete]}}]}";
    assert_eq!(topics(&upon(odd).unwrap()), ["null 4x1", "_1 2x1 @3 @1 compact,delete *"]);
    for scenario in ["", odd].map(|text| upon(text).unwrap()) {
        assert_eq!(Scenario::parse("mine.yaml", &scenario.to_yaml()), Ok(scenario));
    }
}

#[test]
fn a_wrong_topic_is_one_error_that_lists_the_valid_values() {
    let listed = [
        ("", "expected 1 to 10000 topics"),
        ("{assignment: 1}", "field `name` is missing"),
        ("{name: a b, assignment: 1}", "letters, digits"),
        ("{name: __consumer_offsets, assignment: 1}", "no internal topic"),
        ("{name: a, assignment: 1}, {name: a, assignment: 1}", "`a` is listed twice"),
        ("{name: a, partitions: 1}", "field `replication_factor` is missing"),
        ("{name: a, partitions: 0, replication_factor: 1}", "from 1 to 10000"),
        ("{name: a, partitions: 1, replication_factor: 4}", "4 replicas need 4 brokers, but there are 3"),
        ("{name: a, partitions: 2, assignment: [[1]]}", "must list 2 partitions"),
        ("{name: a, assignment: [[1, 2], [1]]}", "must list 2 replicas"),
        ("{name: a, assignment: [[1, 9]]}", "unknown broker `9`"),
        ("{name: a, assignment: [[1, 4]]}", "broker 4 does not run from the start"),
        ("{name: a, assignment: 1, options: {retention.m: 1}}", "did you mean `retention.ms`?"),
        ("{name: a, assignment: 1, options: {cleanup.polcy: delete}}", "did you mean `cleanup.policy`?"),
        ("{name: a, assignment: 1, options: {cleanup.policy: compacted}}", "`delete`, `compact` or both"),
        ("{name: a, assignment: 1, options: {max.message.bytes: 500}}", "would reject every record"),
    ];
    let listed = listed.map(|(topics, expected)| (format!("workload: {{topics: [{topics}]}}"), expected));
    let others = [
        ("workload: {partitions: 5}".to_owned(), "each topic of the base has its own"),
        (
            "workload: {topic_creation: auto}\ncluster: {kafka: {options: {num.partitions: 3, \
             default.replication.factor: 3}}}"
                .to_owned(),
            "use `topic_creation: admin`",
        ),
    ];
    for (text, expected) in listed.into_iter().chain(others) {
        let Err(errors) = upon(&text) else { panic!("{text} is accepted") };
        assert!(errors.len() == 1 && errors[0].contains(expected), "{text}: {errors:?}");
    }
}

#[test]
fn tiered_topics_are_listed_as_not_simulated_and_compacted_ones_are_not() {
    let text = "workload: {partitions: 1, replication_factor: 1, topics: [\
                {name: plain, options: {cleanup.policy: delete, compression.type: lz4, remote.storage.enable: false}}, \
                {name: b, options: {cleanup.policy: compact}}, \
                {name: a, options: {cleanup.policy: 'compact,delete', remote.storage.enable: true}}]}";
    let scenario = upon(text).unwrap();
    let listed: Vec<String> = scenario.not_simulated().iter().map(ToString::to_string).collect();
    assert_eq!(listed, ["tiered storage (remote.storage.enable of a)"]);
    assert_eq!(scenario.with_setting("topics", "1").unwrap().not_simulated(), []);
}

#[test]
fn settings_reach_named_topics() {
    let base = upon("").unwrap();
    for (key, value, expected) in [
        ("topics", "1", &["orders 2x3 @1 @2 2 60000"][..]),
        ("partitions", "3", &["orders 3x3 @1 @2 @1 2 60000", "app.logs 3x2"]),
        ("replication.factor", "2", &["orders 2x2 2 60000", "app.logs 3x2"]),
        ("num.partitions", "9", &["orders 2x3 @1 @2 2 60000", "app.logs 3x2"]),
        ("min.insync.replicas", "3", &["orders 2x3 @1 @2 3 60000", "app.logs 3x2"]),
        ("broker.min.insync.replicas", "3", &["orders 2x3 @1 @2 2 60000", "app.logs 3x2"]),
        ("retention.ms", "5", &["orders 2x3 @1 @2 2 5", "app.logs 3x2 5"]),
        ("topic.orders.retention.ms", "", &["orders 2x3 @1 @2 2", "app.logs 3x2"]),
        ("topic.app.logs.min.insync.replicas", "2", &["orders 2x3 @1 @2 2 60000", "app.logs 3x2 2"]),
        ("topic.orders.partitions", "1", &["orders 1x3 @1 2 60000", "app.logs 3x2"]),
    ] {
        assert_eq!(topics(&base.with_setting(key, value).unwrap()), expected, "{key}");
    }
    let runbook = with_steps(&["step: delete-topic, topic: app.logs"]);
    for (key, value, expected) in [
        ("topics", "3", "1 to 2"),
        ("topics", "1", "remove the topic `app.logs`, which `delete app.logs` needs"),
        ("topic.order.retention.ms", "1", "did you mean `orders`?"),
        ("topic.orders.retention.ms", "soon", "expected"),
        ("topic.app.logs.remote.storage.enable", "true", "not simulated (tiered storage)"),
    ] {
        let error = runbook.with_setting(key, value).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn a_difference_of_many_topics_is_listed_once() {
    let base = Scenario::library("stretch-cluster").unwrap();
    let keys = |key| -> Vec<String> {
        differences(&[&base, &base.with_setting(key, "5000").unwrap()]).into_iter().map(|it| it.key).collect()
    };
    assert_eq!(keys("topic.topic-1.retention.ms"), ["topic.topic-1.retention.ms"]);
    assert_eq!(keys("topic.retention.ms"), [format!("topic.retention.ms ({} topics)", base.workload.topics)]);
}

#[test]
fn topics_that_are_weaker_than_they_look_are_warned_of() {
    let text = "topology: {sites: [a, b], links: [{between: [a, b], delay: 1ms}], hosts: {k3: {site: b}}}\n\
                cluster: {kafka: {version: 3.7.1, brokers: {4: }}}\n\
                workload: {topics: [{name: fine, assignment: [[1, 3]]}, {name: near, assignment: [[1, 3], [1, 2]]}, \
                {name: thin, assignment: 1, options: {min.insync.replicas: 2, unclean.leader.election.enable: true}}]}";
    let warnings = crate::advice::ineffective_settings(&upon(text).unwrap());
    let expected = ["replication factor of thin,", "unclean elections for thin in", "partitions of near have"];
    assert!(warnings.len() == 3 && warnings.iter().zip(expected).all(|(it, part)| it.contains(part)), "{warnings:?}");
}

#[test]
fn mirrors_select_topics_by_name_and_keep_their_sizes() {
    let parse = |options: &str, target: &str, more: &str| {
        let text = format!(
            "base: dr-active-passive\nclusters:\n  active: {{workload: {{topics: [{{name: a, partitions: 4}}, {{name: b, \
             partitions: 2}}]}}}}\n  standby: {{workload: {{topics: {target}}}}}\n\
             mirrors: [{{from: active, to: standby, hosts: HOST, options: {{{options}}}}}]\nschedule: {{steps: [{more}]}}"
        );
        let host = Scenario::library("dr-active-passive").unwrap().topology.hosts.remove(0).name;
        Scenario::parse("mine.yaml", &text.replace("HOST", &host)).map_err(|errors| errors[0].message.clone())
    };
    let scenario = parse("topics: b", "1", "{step: delete-topic, cluster: active, topic: a}").unwrap();
    let remote = scenario.seen_from(ClusterId(1)).topics_of_mirrors().into_iter().filter(|it| it.0.source().is_some());
    assert_eq!(remote.map(|(topic, size, _)| (topic.original(), size)).collect::<Vec<_>>(), [(Topic(1), 2)]);
    let identity = "replication.policy.class: org.apache.kafka.connect.mirror.IdentityReplicationPolicy";
    assert!(parse(identity, "[{name: a, partitions: 4}, {name: b, partitions: 2}]", "").is_ok());
    for (options, target, step, expected) in [
        ("topics: topic-0", "1", "", "topics are called `a`, `b`"),
        (identity, "[{name: b}, {name: a}]", "", "must also list `a` as entry 1"),
        (identity, "[{name: a, partitions: 4}, {name: b, partitions: 1}]", "", "which have 1 (`b`)"),
        ("topics: b", "1", "{step: delete-topic, cluster: active, topic: b}", "not modelled for a mirrored topic"),
    ] {
        let error = parse(options, target, step).unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}

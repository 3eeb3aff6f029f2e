//! Errors for valid Kafka settings that the model lacks, and for other easily misreported inputs.

use crate::Scenario;

fn errors(text: &str) -> Vec<String> {
    let errors = Scenario::parse("mine.yaml", &format!("base: kraft-stretch-cluster\n{text}")).unwrap_err();
    errors.into_iter().map(|error| error.message).collect()
}

fn client(role: &str, option: &str) -> String {
    let scenario = Scenario::library("kraft-stretch-cluster").unwrap();
    format!("workload: {{{role}: [{{host: {}, options: {{{option}}}}}]}}", scenario.topology.hosts[0].name)
}

#[test]
fn unsupported_features_are_not_reported_as_typing_errors() {
    for (text, expected) in [
        (client("producers", "transactional.id: a"), "write `transactions: {id: NAME}` next to `options`"),
        (client("consumers", "client: sarama"), "write it next to `host`"),
        (client("consumers", "application.id: a"), "`application.id` is not modelled (Kafka Streams); remove it"),
        (client("consumers", "group.id: a"), "give consumers a `group`"),
        (client("producers", "message.timeout.ms: 1"), "their Java names here; use `delivery.timeout.ms`"),
        (client("producers", "batch.num.messages: 1"), "that is not modelled; remove it"),
        (client("producers", "akcs: 1"), "did you mean `acks`?"),
        (
            "cluster: {kafka: {options: {remote.log.storage.system.enable: true}}}".to_owned(),
            "not modelled (tiered storage)",
        ),
        ("schedule: {faults: [{at: 1s, fault: reassign}]}".to_owned(), "write `step: reassign`"),
        ("schedule: {faults: [{at: 1s, fault: move-replica}]}".to_owned(), "write `step: reassign`"),
        ("schedule: {faults: [{at: 1s, fault: compact}]}".to_owned(), "`cleanup.policy: compact`"),
        ("schedule: {faults: [{at: 1s, fault: downgrade}]}".to_owned(), "write `step: rolling-upgrade`"),
        ("schedule: {faults: [{at: 1s, fault: migrate}]}".to_owned(), "write `step: migrate`"),
        ("cluster: {kafka: {options: {leader.replication.throttled.rate: 1}}}".to_owned(), "a `set-config` step"),
        ("schedule: {faults: [{at: 1s, fault: upgrade-kraft}]}".to_owned(), "did you mean `upgrade-kraft-version`?"),
    ] {
        let errors = errors(&text);
        assert!(errors.len() == 1 && errors[0].contains(expected), "{text}: {errors:?}");
    }
}

#[test]
fn the_mode_may_have_kafkas_spelling_and_a_wrong_one_is_one_error() {
    let read = Scenario::parse("mine.yaml", "base: kraft-stretch-cluster\ncluster: {kafka: {mode: KRaft}}").unwrap();
    assert!(read.is_kraft());
    let expected = "unknown value `raft`; did you mean `kraft`? Valid: zookeeper, kraft";
    assert_eq!(errors("cluster: {kafka: {mode: raft}}"), [expected]);
}

#[test]
fn records_have_a_default_size_that_brokers_accept() {
    for (limit, expected) in [(1_000_000, 1_000), (300, 300)] {
        let text = format!(
            "base: stretch-cluster\nworkload: {{record_size: }}\ncluster: {{kafka: {{options: {{message.max.bytes: {limit}}}}}}}"
        );
        assert_eq!(Scenario::parse("mine.yaml", &text).unwrap().workload.record_size, expected);
    }
}

#[test]
fn a_restart_that_ends_too_late_names_its_default_grace() {
    let errors =
        errors("phases: {faults: 90s}\nschedule: {faults: [{at: 5s, fault: restart, process: broker1, delay: 15s}]}");
    assert!(errors[0].contains("`grace` (90s by default, the wait before SIGKILL) plus `delay` (15s)"), "{errors:?}");
}

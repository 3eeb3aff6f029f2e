//! Client libraries, transactions, transforms and group protocols in scenario files.

use faultline_types::id::{Topic, TopicPartition};
use faultline_types::kafka::config::{Acks, OffsetReset};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::transaction::workload::{Action, Mistake, Transactions};
use faultline_types::kafka::transaction::{IsolationLevel, Outcome, TxnVersion};
use faultline_types::time::Span;

use crate::Scenario;
use crate::deployment::{Process, ProcessKind};
use crate::fault::ProcessSelector;

const KRAFT: &str = "cluster: {kafka: {mode: kraft, controllers: {9: k}, brokers: {1: a, 2: b, 3: c}}}";
const PRODUCER: &str = "{host: app, topics: orders, transactions: true}";
const TRANSFORM: &str = "{host: app, group: billing, topics: orders, transform: {to: invoices}}";

fn zookeeper(kafka: &str) -> String {
    format!("cluster: {{zookeeper: {{servers: {{1: a}}}}, kafka: {{brokers: {{1: a, 2: b, 3: c}}, {kafka}}}}}")
}

fn read(cluster: &str, producers: &str, consumers: &str) -> Result<Scenario, Vec<String>> {
    let text = format!(
        "topology: {{sites: [x], hosts: {{a: {{site: x}}, b: {{site: x}}, c: {{site: x}}, k: {{site: x}}, \
         app: {{site: x}}}}}}\n\
         {cluster}\n\
         workload:\n  \
           topics: [{{name: audit}}, {{name: orders}}, {{name: invoices}}]\n  \
           partitions: 2\n  replication_factor: 3\n  records_per_second: 10\n  \
           producers: [{producers}]\n  \
           consumers: [{consumers}]\n"
    );
    Scenario::parse("mine.yaml", &text).map_err(|errors| errors.iter().map(ToString::to_string).collect())
}

/// Returns a KRaft scenario with the topics `audit`, `orders` and `invoices`, and these clients on the host `app`.
pub(crate) fn with_clients(producers: &str, consumers: &str) -> Scenario {
    let scenario = read(KRAFT, producers, consumers).unwrap();
    assert!(scenario.round_trips(), "{}", scenario.to_yaml());
    scenario
}

/// Returns a scenario in which a transactional producer feeds a transform.
pub(crate) fn pipeline() -> Scenario {
    with_clients(PRODUCER, TRANSFORM)
}

#[test]
fn every_field_of_transactions_is_read_and_written() {
    let scenario = with_clients(
        "{host: app, client: franz-go, transactions: {id: writer, commit_interval: 250ms, abort: 10%, protocol: 1, \
         on_fatal: stop, calls: [{at: 1s, call: init}, {at: 5s, call: send, partition: orders-1, records: 2}, \
         {at: 5s, call: abort}, {at: 6s, call: commit}]}}",
        "",
    );
    let own = scenario.workload.producers[0].transactions.as_ref().unwrap();
    assert_eq!((own.commit_interval, own.abort_ppm), (Span::from_ms(250), 100_000));
    assert_eq!((own.max_version, own.stops_on_fatal), (TxnVersion::V1, true));
    let send = Action::Send(TopicPartition { topic: Topic(1), partition: 1 });
    let actions: Vec<Action> = own.calls.iter().map(|call| call.action).collect();
    assert_eq!(actions, [Action::Init, send, send, Action::End(Outcome::Abort), Action::End(Outcome::Commit)]);
    assert!(scenario.to_yaml().contains("- {at: 5s, call: send, partition: orders-1, records: 2}"));
    assert_eq!(pipeline().workload.producers[0].transactions, Some(Transactions::default()));
}

#[test]
fn a_library_brings_its_defaults_and_options_override_them() {
    let scenario = with_clients(
        "{host: app, client: sarama, options: {retries: 7}}, \
         {host: app, client: librdkafka, options: {enable.idempotence: true, delivery.timeout.ms: 5000}}",
        "{host: app, client: sarama, group: g}",
    );
    let [sarama, librdkafka] = [0, 1].map(|entry| &scenario.workload.producers[entry].config);
    assert_eq!((sarama.client, sarama.acks, sarama.retries), (ClientProfile::Sarama, Acks::Leader, 7));
    assert_eq!((librdkafka.enable_idempotence, librdkafka.max_in_flight_requests_per_connection), (true, 5));
    assert_eq!(scenario.workload.consumers[0].config.session_timeout_ms, 10_000);
    assert!(!scenario.to_yaml().contains("acks"), "defaults are not written");
}

#[test]
fn a_transactional_producer_is_idempotent_whatever_its_library_or_version() {
    for (client, _) in ClientProfile::NAMES {
        let producer = format!("{{host: app, client: {client}, transactions: true, options: {{linger.ms: 1}}}}");
        let scenario = read(&zookeeper("version: 1.1.1"), &producer, "").unwrap();
        let config = &scenario.workload.producers[0].config;
        assert!(config.enable_idempotence && config.acks == Acks::All && config.retries > 0, "{client}");
        assert!(config.max_in_flight_requests_per_connection <= 5 && scenario.round_trips(), "{client}");
    }
}

#[test]
fn a_transform_has_the_defaults_of_exactly_once_processing() {
    let scenario = with_clients(
        PRODUCER,
        "{host: app, client: sarama, group: billing, topics: orders, transform: {to: invoices, mistake: no-rewind, \
         transactions: {abort: 5%}, options: {transaction.timeout.ms: 9000}}}",
    );
    let entry = &scenario.workload.consumers[0];
    let config = &entry.config;
    let transform = entry.transform.as_ref().unwrap();
    assert_eq!((config.isolation_level, config.enable_auto_commit), (IsolationLevel::ReadCommitted, false));
    assert_eq!(config.auto_offset_reset, OffsetReset::Earliest);
    assert_eq!((transform.to, transform.mistake), (Topic(2), Some(Mistake::NoRewind)));
    assert_eq!((transform.producer.client, transform.producer.transaction_timeout_ms), (ClientProfile::Sarama, 9_000));
}

#[test]
fn processes_of_one_entry_get_different_ids_and_entries_may_share_one() {
    let scenario = with_clients(
        "{host: app, count: 2, transactions: {id: w}}, {host: a, transactions: {id: z}}, \
         {host: b, transactions: {id: z}}, {host: c, transactions: true}",
        "{host: app, count: 2, group: g, topics: orders, transform: {to: invoices, transactions: {id: t}}}",
    );
    let ids: Vec<String> =
        scenario.deployment().clients().filter_map(Process::transactional_id).map(|id| id.to_string()).collect();
    assert_eq!(ids, ["w-1", "w-2", "z", "z", "producer-x-5", "t-1", "t-2"]);
}

#[track_caller]
fn assert_refused(result: Result<Scenario, Vec<String>>, expected: &str) {
    let errors = result.map(drop).expect_err(expected);
    assert!(errors.len() == 1 && errors[0].contains(expected), "{expected}: {errors:?}");
}

#[test]
fn invalid_producers_are_refused() {
    for (fields, expected) in [
        ("client: sarma", "did you mean `sarama`?"),
        ("transactions: yes", "expected `true`, or a map"),
        ("transactions: true, options: {acks: 1}", "not possible with `acks` other than all"),
        ("transactions: true, options: {enable.idempotence: false}", "remove `enable.idempotence: false`"),
        ("client: sarama, transactions: true, options: {max.in.flight.requests.per.connection: 2}", "above 1"),
        ("client: sarama, options: {enable.idempotence: true}", "cannot be true with `acks` other than all"),
        ("client: librdkafka, transactions: {protocol: 2}", "librdkafka has only version 1"),
        ("transactions: true, options: {transaction.timeout.ms: 900001}", "`transaction.max.timeout.ms`, 900000"),
        ("transactions: {calls: [{at: 1s, call: send}]}", "field `partition` is missing"),
        ("transactions: {calls: [{at: 1s, call: commit, records: 2}]}", "unknown field `records`"),
        ("transactions: {calls: [{at: 2s, call: init}, {at: 1s, call: commit}]}", "list the calls in order"),
        (
            "topics: orders, transactions: {calls: [{at: 1s, call: send, partition: audit-0}]}",
            "does not write to `audit-0`; its partitions are orders-0 to orders-1",
        ),
    ] {
        assert_refused(read(KRAFT, &format!("{{host: app, {fields}}}"), ""), expected);
    }
}

#[test]
fn invalid_transforms_are_refused() {
    let second = |fields| format!("{TRANSFORM}, {{host: app, {fields}}}");
    for (fields, expected) in [
        ("group: g, transform: {to: audit}", "needs `group` and `topics`"),
        ("topics: orders, transform: {to: audit}", "needs `group` and `topics`"),
        ("group: g, topics: audit, transform: {to: audit}", "reaches its input `audit`"),
        ("group: g, topics: invoices, transform: {to: orders}", "group `billing` reaches its input `orders`"),
        ("group: g, topics: orders, transform: {to: audt}", "did you mean `audit`?"),
        ("group: billing", "with and without a `transform`"),
        ("group: g, topics: orders, options: {enable.auto.commit: true}, transform: {to: audit}", "consumer-commits"),
        ("group: g, topics: orders, transform: {to: audit, transactions: {calls: []}}", "unknown field `calls`"),
    ] {
        assert_refused(read(KRAFT, PRODUCER, &second(fields)), expected);
    }
    let commits = "group: g, topics: orders, options: {enable.auto.commit: true}, \
                   transform: {to: audit, mistake: consumer-commits}";
    with_clients(PRODUCER, &second(commits));
}

#[test]
fn clusters_that_could_not_serve_the_transactions_are_refused() {
    for (options, expected) in [
        ("transaction.state.log.replication.factor: 4", "transactions need 4 brokers"),
        ("transaction.state.log.min.isr: 4", "no transaction could begin"),
        ("transaction.version: 2", "needs Kafka 4.0 or later"),
        ("transaction.version: 3", "expected 0, 1 or 2"),
    ] {
        assert_refused(read(&zookeeper(&format!("options: {{{options}}}")), PRODUCER, ""), expected);
    }
    let explicit = "{host: app, transactions: {protocol: 2}}";
    assert_refused(read(&zookeeper("version: fixed"), explicit, ""), "the cluster offers only version 1");
    with_clients(explicit, "");
}

#[test]
fn transactions_that_are_not_simulated_are_refused() {
    let base = Scenario::library("dr-active-passive").unwrap();
    for (key, expected) in [("active.transactions", "mirroring them"), ("standby.transactions", "standby clients")] {
        let error = base.with_setting(key, "true").unwrap_err();
        assert!(error.contains(expected) && error.contains("not simulated"), "{error}");
    }
}

#[test]
fn invalid_group_members_are_refused() {
    let old = zookeeper("version: 2.2.2");
    let modern = zookeeper("version: 3.9.1");
    for (cluster, fields, expected) in [
        (&*modern, "options: {group.protocol: consumer}", "needs Kafka 4.0 or later in KRaft mode"),
        (KRAFT, "client: sarama, options: {group.protocol: consumer}", "sarama has only"),
        (KRAFT, "options: {group.protocol: consumer, session.timeout.ms: 9000}", "the brokers' `group.consumer.*`"),
        (KRAFT, "options: {group.remote.assignor: range}", "cannot be set with `group.protocol: classic`"),
        (&*old, "options: {partition.assignment.strategy: CooperativeStickyAssignor}", "needs Kafka 2.4"),
        (&*old, "options: {group.instance.id: a}", "2.3 or later"),
        (
            KRAFT,
            "client: librdkafka, options: {partition.assignment.strategy: 'RangeAssignor,CooperativeStickyAssignor'}",
            "CooperativeStickyAssignor alone",
        ),
    ] {
        assert_refused(read(cluster, "{host: app}", &format!("{{host: app, group: g, {fields}}}")), expected);
    }
}

#[test]
fn members_that_could_not_share_their_group_are_refused() {
    for (fields, expected) in [
        ("group: g, options: {group.protocol: consumer}", "online migration is not simulated"),
        ("group: g, options: {partition.assignment.strategy: CooperativeStickyAssignor}", "no assignor in common"),
        ("group: g, options: {group.instance.id: i-2}", "have the `group.instance.id` `i-2`"),
        ("options: {group.instance.id: j}", "need a `group`"),
    ] {
        let consumers =
            format!("{{host: a, count: 2, group: g, options: {{group.instance.id: i}}}}, {{host: b, {fields}}}");
        assert_refused(read(KRAFT, "{host: app}", &consumers), expected);
    }
}

#[test]
fn static_members_of_one_entry_get_different_ids() {
    let scenario = with_clients(
        "{host: app}",
        "{host: app, count: 2, group: g, options: {group.instance.id: i}}, \
         {host: a, group: g, options: {group.instance.id: j}}",
    );
    let id = |process: &Process| match &process.kind {
        ProcessKind::Consumer { config, .. } => config.group_instance_id.clone().map(|id| id.0),
        _ => None,
    };
    assert_eq!(scenario.deployment().clients().filter_map(id).collect::<Vec<_>>(), ["i-1", "i-2", "j"]);
}

fn with_schedule(entry: &str) -> Result<Scenario, Vec<String>> {
    read(&format!("{KRAFT}\nschedule: {{faults: [{{at: 1s, {entry}}}]}}"), PRODUCER, TRANSFORM)
}

#[test]
fn a_coordinator_is_the_leader_of_the_partition_that_stores_its_group_or_id() {
    let kill = |target: &str| with_schedule(&format!("fault: kill, for: 5s, process: {target}"));
    // `"billing".hashCode()` is -109829509.
    let scenario = kill("coordinator-of billing").unwrap();
    let partition = TopicPartition { topic: Topic::CONSUMER_OFFSETS, partition: 9 };
    assert_eq!(scenario.faults[0].fault.process(), Some(ProcessSelector::LeaderOf(partition)));
    for target in ["coordinator-of billing", "coordinator-of consumer-x-1", "leader-of __transaction_state-49"] {
        let scenario = kill(target).unwrap();
        assert!(scenario.round_trips() && scenario.to_yaml().contains(target), "{}", scenario.to_yaml());
    }
    assert_refused(kill("coordinator-of biling"), "did you mean `billing`?");
    assert_refused(kill("leader-of __transaction_state-50"), "unknown process");

    let resized = scenario.with_setting("offsets.topic.num.partitions", "7").unwrap();
    assert!(resized.to_yaml().contains("coordinator-of billing"));
    let other = with_clients(PRODUCER, "{host: app, group: auditors}");
    assert!(other.under_faults_of(&scenario).unwrap().0.to_yaml().contains("coordinator-of auditors"));
    assert!(with_clients(PRODUCER, "").under_faults_of(&scenario).unwrap_err().contains("no fault"));
}

#[test]
fn steps_know_the_transaction_log() {
    let elect = |number| {
        with_schedule(&format!(
            "step: elect-leaders, type: preferred, topic: __transaction_state, partitions: {number}"
        ))
    };
    assert!(elect(49).unwrap().round_trips());
    assert_refused(elect(50), "from 0 to 49");
}

//! Reports of runs with transactions.

use models::kafka::protocol::ErrorCode;
use models::time::Span;
use replay::impact::{CauseId, Ending, Symptom};
use scenarios::Scenario;
use sim::report::answer::Status;

use super::reported::Ran;
use crate::{parse, replaced};

/// Two transactional producers that share their partitions, and a `read_committed` consumer. `FIRST` stands for the
/// transactions of the producer on the host `first`.
const CLUSTER: &str = "
name: transactions
topology:
  sites: [london]
  hosts:
    kafka1: {site: london}
    kafka2: {site: london}
    kafka3: {site: london}
    first: {site: london}
    second: {site: london}
cluster:
  kafka:
    mode: kraft
    version: fixed
    options: {min.insync.replicas: 2, transaction.state.log.num.partitions: 1}
    controllers: {101: {host: second}}
    brokers: {1: kafka1, 2: kafka2, 3: kafka3}
workload:
  topics: [{name: orders}]
  partitions: 2
  replication_factor: 3
  records_per_second: 20
  producers:
    - {host: first, transactions: FIRST}
    - {host: second, transactions: {abort: 20%}}
  consumers: [{host: second, options: {isolation.level: read_committed, auto.offset.reset: earliest}}]
phases: {faults: 100s, quiet_hold: 10s}
";

const PRODUCER_CUT: &str = "schedule: {faults: [{at: 5s, for: 90s, fault: cut, between: [first, brokers]}]}";

fn run(scenario: Scenario) -> Ran {
    Ran::new(scenario, |run| run)
}

fn run_with(transactions: &str, schedule: &str) -> Ran {
    run(parse(&(CLUSTER.replace("FIRST", transactions) + schedule)))
}

#[test]
fn intended_aborts_long_commit_intervals_and_write_cycles_are_no_degradation() {
    let ran = run_with("{commit_interval: 5s}", "");
    let answer = &ran.report.answer;
    let impact = &ran.report.answer.impact;
    assert_eq!(answer.status, Status::Pass, "{}", ran.text());
    let counts = impact.transactions.total().unwrap();
    assert!(counts.committed > 50 && counts.aborted_on_purpose > 5 && counts.uncommitted_records > 0, "{counts:?}");
    assert_eq!((impact.skipped_records(), impact.lost_records(), impact.duplicates), (0, 0, 0));
    assert_eq!([impact.consumer_delay(), impact.transactions.longest_lso_stall()], [Span::ZERO; 2]);
    assert!(ran.report.timeline.iter().all(|line| line.topic != "txn"));
    ran.assert_prints(&["which Kafka allows by design: J-G0", "read_committed consumers do not see"]);
}

#[test]
fn a_producer_that_is_cut_off_stalls_the_last_stable_offset_until_its_timeout() {
    let ran = run_with("{}", PRODUCER_CUT);
    let transactions = &ran.report.answer.impact.transactions;
    assert_eq!(ran.report.answer.status, Status::Degraded);
    assert!((Span::from_secs(58)..Span::from_secs(72)).contains(&transactions.longest_lso_stall()), "{}", ran.text());
    assert!(transactions.lso_stalls.iter().any(|it| it.ended_by == Some(Ending::Timeout)));
    let cause = ran.report.answer.causes.iter().find(|it| it.explains == replay::impact::Symptom::LsoStall).unwrap();
    assert_eq!(cause.id, CauseId::OpenTransaction);
    assert!(cause.text.contains("its transaction coordinator was out of reach"), "{cause:?}");
    assert!(cause.fix.as_ref().unwrap().starts_with("(not simulated) Start a successor"), "{cause:?}");
    assert_eq!(ran.cause(CauseId::LastStableOffset).explains, Symptom::ConsumerDelay);
    assert_eq!(ran.json("lso_stall")["cause"], "open-transaction");
    assert_eq!(ran.json("failed_transaction")["ended_by"], "timeout");
    assert_eq!(ran.json("summary")["transactions"]["lso_stall_ns"], transactions.longest_lso_stall().as_ns());
}

#[test]
fn an_application_that_stops_is_reported_with_its_exception() {
    let settings = [("transactions.on_fatal", "stop"), ("transactions.protocol", "1"), ("rate", "10")];
    let ran = run(crate::scenario("exactly-once-pipeline").with_settings(&settings).unwrap());
    let effect = ran.report.answer.effects.iter().find(|effect| effect.id == "application-stopped");
    assert_eq!(effect.map(|effect| effect.status), Some(Status::Degraded), "{}", ran.text());
    ran.assert_prints(&["ProducerFencedException (transaction protocol version 1)"]);
    assert!(ran.cause(CauseId::TransactionTimeout).text.contains("the application stopped"));
    assert_eq!(ran.json("fatal_error")["stopped"], true);
}

#[test]
fn a_coordinator_below_its_minimum_isr_is_a_write_outage() {
    let ran = run_with(
        "{}",
        "schedule: {faults: [{at: 5s, for: 50s, fault: cut, between: [[kafka1, kafka2], [kafka3, first, second]]}]}",
    );
    assert!(ran.report.answer.impact.write_outage() >= Span::from_secs(45), "{}", ran.text());
    assert!(ran.cause(CauseId::TransactionCoordinator).text.contains("could not write to __transaction_state-0"));
}

#[test]
fn the_mechanism_of_a_known_bug_is_the_first_cause() {
    let cases = [
        ("end-txn-hits-next-transaction", CauseId::DelayedEndTxn, "KAFKA-17754"),
        ("markers-before-commit", CauseId::UncommittedDecision, "torn-transaction.md"),
        ("hanging-transaction", CauseId::HangingTransaction, "KIP-890"),
        ("expired-transaction-not-fenced", CauseId::UnfencedTimeout, "KAFKA-6119"),
    ];
    for (name, id, source) in cases {
        let mut ran = run(crate::scenario(name));
        ran.attribute_bugs();
        let answer = &ran.report.answer;
        assert_eq!([answer.causes[0].id, answer.causes[1].id], [id, CauseId::KnownDefect], "{}", ran.text());
        assert!(answer.causes[0].text.contains(source), "{}", ran.text());
        let trace = answer.impact.transactions.trace.as_ref().unwrap();
        assert!(trace.steps.iter().any(|(_, text)| text.contains("marker")), "{trace:?}");
    }
}

#[test]
fn a_mistake_of_the_application_is_not_blamed_on_kafka() {
    let settings = [("transform.mistake", "no-rewind"), ("transactions.abort", "10%")];
    let mut ran = run(crate::scenario("exactly-once-pipeline").with_settings(&settings).unwrap());
    ran.attribute_bugs();
    let causes = &ran.report.answer.causes;
    assert_eq!(causes[0].id, CauseId::ApplicationMistake, "{}", ran.text());
    assert!(causes.iter().all(|cause| cause.id != CauseId::KnownDefect), "{}", ran.text());
}

/// Keeps the workload's partitions writable with one broker.
const WRITABLE: &str = "min.insync.replicas: 1";

/// Runs a lone producer through an outage of `__transaction_state` that outlasts its transaction's timeout.
fn run_through_outage(version: &str, options: &str, transactions: &str) -> Ran {
    let changes: [(&str, &str); 5] = [
        ("FIRST", transactions),
        ("version: fixed", &format!("version: {version}")),
        ("min.insync.replicas: 2", options),
        ("    - {host: second, transactions: {abort: 20%}}\n", ""),
        ("records_per_second: 20", "records_per_second: 5"),
    ];
    let outage = "schedule: {faults: [{at: 5500ms, for: 90s, fault: kill, process: [broker1, broker2]}]}";
    run(parse(&(replaced(CLUSTER, &changes) + outage)))
}

#[test]
fn an_abort_that_cannot_be_stored_fences_the_producer_where_kafka_raises_the_epoch_first() {
    for (version, options, protocol, is_fenced) in [
        ("3.9.1", WRITABLE, 1, true),
        // The producer waits for its sends, and so hears of it only after the outage.
        ("3.9.1", "min.insync.replicas: 2", 1, true),
        ("4.0.0", WRITABLE, 2, true),
        ("4.1.1", "min.insync.replicas: 1, transaction.version: 1", 1, true),
        ("4.1.1", WRITABLE, 1, false),
        ("4.1.1", WRITABLE, 2, false),
    ] {
        let ran = run_through_outage(version, options, &format!("{{commit_interval: 1s, protocol: {protocol}}}"));
        let errors = &ran.report.answer.impact.transactions.fatal_errors;
        let fenced = errors.iter().find(|fatal| fatal.error == ErrorCode::ProducerFenced);
        assert_eq!(fenced.is_some(), is_fenced, "{version} {options}, protocol {protocol}\n{}", ran.text());
        assert!(!ran.text().contains("own transactional.id"), "{}", ran.text());
        if let Some(fatal) = fenced {
            assert_eq!(fatal.cause, CauseId::TransactionTimeout);
            ran.assert_prints(&["failed to store the abort in __transaction_state"]);
        }
    }
}

#[test]
fn a_producer_that_has_stopped_is_not_said_to_wait() {
    let ran = run_through_outage("3.9.1", WRITABLE, "{commit_interval: 1s, on_fatal: stop}");
    ran.assert_prints(&["stopped after a fatal error, so nothing writes to orders-"]);
    assert!(!ran.text().contains("waiting for an acknowledgement"), "{}", ran.text());
}

#[test]
fn only_producers_that_share_an_id_are_advised_to_use_their_own() {
    let shared = replaced(CLUSTER, &[("FIRST", "{id: one}"), ("{abort: 20%}", "{id: one}"), ("100s", "5s")]);
    run(parse(&shared)).assert_prints(&["own transactional.id"]);

    let kill = "schedule: {faults: [{at: 5s, for: 2s, fault: kill, process: producer-london-1}]}";
    let restarted = run_with("{commit_interval: 20s}", kill);
    assert!(!restarted.cause(CauseId::ProducerFenced).fix.as_ref().unwrap().contains("own transactional.id"));
}

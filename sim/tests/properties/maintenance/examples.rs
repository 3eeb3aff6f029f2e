//! States in which the ISRs of one broker look healthy, each with the reason that the check must give.

use faultline_audit::maintenance::{Report, Source};
use faultline_observer::import::with_defaults;
use faultline_scenario::census::{Census, Impairment};
use faultline_scenario::yaml::phrase;
use faultline_types::id::BrokerId;
use faultline_types::observation::Observed;
use faultline_types::time::Span;
use serde_json::json;

use super::served::Served;
use super::state::{Mode, State};
use super::{Outcome, check, excuses, is_withdrawn, outcome, truth};
use crate::common::assert_contains;

/// Returns a busy cluster that is asked through broker 1, some seconds after its faults began.
pub(super) fn state(mode: Mode, faults: &[&str], seconds: u64, stop: &str) -> State {
    let start = Span::from_secs(5);
    State {
        seed: 0,
        mode,
        version: "3.6.2",
        brokers: 4,
        min_isr: 2,
        assignment: vec![vec![1, 2, 3], vec![2, 3, 4], vec![3, 4, 2]],
        is_busy: true,
        blocks: false,
        faults: faults.iter().map(|fault| (format!("{fault} for 50m"), start)).collect(),
        read_at: start + Span::from_secs(seconds),
        bootstrap: BrokerId(1),
        stop: stop.to_owned(),
    }
}

#[track_caller]
fn assert_answer(state: &State, phrases: &[&str]) {
    assert_contains(&outcome(state).1, phrases);
}

#[test]
fn a_safe_answer_states_its_window() {
    assert_answer(
        &state(Mode::ZooKeeper, &[], 0, "stop broker2"),
        &["SAFE  Stopping", "2.0 s before this check (an idle disk: 7.0 s", "syncLimit"],
    );
}

#[test]
fn a_safe_answer_lists_the_link_from_an_idle_successor_to_the_stopping_leader() {
    let mut state = state(Mode::ZooKeeper, &["cut k2 k1"], 5, "stop broker1");
    (state.is_busy, state.min_isr, state.assignment) = (false, 1, vec![vec![1, 2], vec![3, 4]]);
    let answer = check(&state, &Served::new(&state).describe(state.bootstrap).unwrap()).unwrap().json();

    let is_wanted = |link: &&serde_json::Value| link["from"] == 2 && link["to"] == 1;
    let link = answer["untested_links"].as_array().unwrap().iter().find(is_wanted).unwrap();
    assert_contains(&link.to_string(), &["replication"]);
    assert_eq!(outcome(&State::generate(62_575)).0, Outcome::Listed);
}

#[test]
fn a_safe_answer_names_the_dropped_broker_that_misleads_clients_if_it_still_runs() {
    // Broker 3 has lost its ZooKeeper session, and keeps serving its last metadata.
    let state = State::generate(12_312);
    let (outcome, text) = outcome(&state);
    assert_eq!(outcome, Outcome::StillRunning);
    assert_contains(&text, &["The cluster has dropped broker 3. Every dropped broker is really down."]);

    let mut served = Served::new(&state);
    let mut answer = check(&state, &served.describe(state.bootstrap).unwrap()).unwrap().json();
    assert_eq!(answer["assumed_down"], json!({"brokers": [3], "all_except": [1, 2, 4]}));
    answer["assumed_down"]["all_except"] = json!([1, 2, 3, 4]);
    assert_eq!(excuses::cut_off_brokers(&state, &answer), []);

    // The harm needs a client that asks that broker.
    let mut run = served.fork();
    run.add_fault(state.lasting("cut app k3"), &mut |_: &Observed| {});
    assert!(!truth::stop_does_harm(&state, run, &[]));
}

#[test]
fn a_broker_in_a_crash_loop_is_not_taken_for_the_node_that_a_roll_restarts() {
    // In each case, the directory with a broker's metadata log has failed.
    for seed in [13_638, 13_732, 13_905] {
        let state = State::generate(seed);
        let (outcome, text) = outcome(&state);
        assert_eq!(outcome, Outcome::Safe, "{state}\n{text}");
    }
}

#[test]
fn the_whole_check_refuses_a_roll_only_if_a_dead_broker_has_replicas() {
    assert!(is_withdrawn(&State::generate(13_732)));
    assert!(!is_withdrawn(&State::generate(13_638)));
}

#[test]
fn a_broker_with_stale_metadata_is_not_believed() {
    let mut cut_off = state(Mode::ZooKeeper, &["cut k1 k2,k3,k4"], 75, "stop broker2");
    cut_off.assignment.push(vec![2, 1, 3]);
    assert_answer(&cut_off, &["UNSAFE", "disagree on the leaders or ISRs of orders"]);
}

#[test]
fn a_follower_that_fetches_nothing_does_not_count_while_it_is_still_in_the_isr() {
    assert_answer(&state(Mode::Dedicated, &["cut k3 k2"], 10, "stop broker4"), &["UNSAFE", "it fetched nothing"]);
}

#[test]
fn a_rolling_restart_does_not_wait_for_a_failed_directory() {
    let failed = state(Mode::ZooKeeper, &["fail-disk k4 dir=/b"], 10, "rolling-restart");
    assert_answer(&failed, &["UNSAFE", "Waiting does not help: a log directory is offline"]);
}

#[test]
fn a_replica_in_a_failed_directory_must_not_be_next_in_line_while_it_is_in_the_isr() {
    // Before Kafka 3.7, a KRaft controller never learns of the failure, and an idle partition keeps its ISR.
    let failed = state(Mode::Dedicated, &["fail-disk k2 dir=/b"], 10, "stop broker1");
    let idle = State { assignment: vec![vec![1, 2, 3]; 2], min_isr: 1, is_busy: false, ..failed };
    assert_answer(&idle, &["UNSAFE", "1 partition offline", "a log directory is offline"]);
    assert_answer(&State { stop: "stop broker3".to_owned(), ..idle }, &["SAFE  Stopping broker 3 takes none"]);
}

#[test]
fn a_broker_that_has_lost_the_controllers_does_not_count_before_it_is_fenced() {
    let detached = state(Mode::Dedicated, &["cut k4 v1,v2,v3"], 2, "stop broker2");
    assert_answer(&detached, &["UNSAFE", "does not follow the metadata log"]);
}

#[test]
fn a_broker_without_zookeeper_does_not_count_and_is_named_with_the_request() {
    let detached = state(Mode::ZooKeeper, &["cut k4 v1,v2,v3"], 2, "stop broker2");
    assert_answer(&detached, &["UNSAFE", "cannot read ZooKeeper", "broker 4 at ", "DescribeConfigs"]);
}

#[test]
fn the_quorum_is_read_through_another_broker_if_the_bootstrap_server_has_lost_it() {
    let stale = state(Mode::Dedicated, &["cut k1 v1,v2,v3"], 20, "stop broker2");
    assert_answer(&stale, &["UNSAFE", "Below min  orders: 0", "broker 1 at ", "DescribeQuorum"]);
}

#[test]
fn no_stop_is_safe_while_the_quorum_is_lost() {
    for (mode, quorum) in [(Mode::Dedicated, "an active controller"), (Mode::ZooKeeper, "ZooKeeper")] {
        let lost = State { version: "3.9.1", ..state(mode, &["host-crash v1", "host-crash v2"], 20, "stop broker1") };
        assert_answer(&lost, &["UNSAFE", &format!("no broker can reach {quorum}"), "Waiting helps only if"]);
    }
}

#[test]
fn a_registered_broker_that_does_not_answer_leaves_the_verdict_open_whatever_is_assumed() {
    let state = state(Mode::ZooKeeper, &["cut app k4"], 1, "stop broker2");
    let description = Served::new(&state).describe(state.bootstrap).unwrap();
    let mut import = with_defaults(&description).unwrap();
    phrase::add(&mut import.scenario, std::slice::from_ref(&state.stop)).unwrap();
    let census = Census { assumes_unread: true, ..import.censuses.remove(0) };
    let answer = Report::without_runs(&import.scenario, census, Source::Live).unwrap().text(false);
    assert_contains(&answer, &["CANNOT JUDGE", "broker 4 did not answer", "Waiting does not help if"]);
}

#[test]
fn a_replica_that_is_not_catching_up_can_still_win_an_unclean_election() {
    let state = State { assignment: vec![vec![1, 2]], min_isr: 1, ..state(Mode::Dedicated, &[], 0, "stop broker1") };
    let mut description = Served::new(&state).describe(state.bootstrap).unwrap();
    let topic = description.topics.get_mut("orders").unwrap();
    topic.properties.insert("unclean.leader.election.enable".to_owned(), "true".to_owned());
    let partition = topic.partitions.get_mut(&0).unwrap();
    (partition.isr, partition.impaired) = (vec![1], vec![(2, Impairment::FallingBehind)]);
    assert_contains(&check(&state, &description).unwrap().text(false), &["UNSAFE", "to an unclean election"]);
}

#[test]
fn an_election_during_the_reading_leaves_the_verdict_open() {
    // The leader of the quorum is cut off from another voter two seconds before the reading.
    let state = State::with_incidents(100_349);
    assert_answer(&state, &["CANNOT JUDGE", "held an election while it was read"]);
}

#[test]
fn a_lost_majority_and_a_topic_with_the_bridges_prefix_are_read() {
    let state = state(Mode::Dedicated, &[], 0, "stop broker1");
    let healthy = Served::new(&state).describe(state.bootstrap).unwrap();

    let mut leaderless = healthy.clone();
    leaderless.stopped_voters = [102, 103].into();
    assert_contains(&check(&state, &leaderless).unwrap().text(false), &["UNSAFE", "quorum without a majority"]);

    let mut prefixed = healthy;
    let mut topic = prefixed.topics["orders"].clone();
    topic.properties.insert("min.insync.replicas".to_owned(), "3".to_owned());
    prefixed.topics.insert("faultline-events".to_owned(), topic);
    assert_contains(&check(&state, &prefixed).unwrap().text(false), &["UNSAFE", "faultline-events: 0"]);
}

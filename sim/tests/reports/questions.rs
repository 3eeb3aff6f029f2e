//! Questions with a stated limit, on which the gate, the cause, the fix and the page once disagreed.

use std::path::Path;

use crate::common::{FIX_RERUNS, assert_contains, assert_exit, command, line_with, test_dir};

const TWO_SITES: &str = "--cluster @zk-two --kafka-version 3.6.2 --rate 4";

/// Runs a command. `@` marks an input, and quotes a phrase. Fixes and other seeds are tried only `with_reruns`.
#[track_caller]
pub(crate) fn sim(line: &str, with_reruns: bool, status: i32) -> String {
    let inputs = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/questions");
    let directory = test_dir();
    let mut sim = command(directory.path());
    for (index, part) in line.split('\'').enumerate() {
        let words = if index % 2 == 1 { vec![part] } else { part.split_whitespace().collect() };
        sim.args(words.iter().map(|word| word.strip_prefix('@').map_or_else(|| word.into(), |name| inputs.join(name))));
    }
    if with_reruns {
        sim.env_remove(FIX_RERUNS);
    }
    assert_exit(&sim.output().unwrap(), status)
}

/// Returns the first fix of a red command, after checking that the command passes with its flags.
#[track_caller]
pub(crate) fn working_fix(line: &str) -> String {
    let report = sim(&format!("{line} --seed 0 -v"), true, 1);
    let fix = line_with(&report, &["  Fix "]);
    sim(&format!("{line} --seed 0 {}", fix.split('`').nth(1).expect(fix)), false, 0);
    fix.to_owned()
}

#[test]
fn an_endless_outage_meets_no_limit() {
    let cut = format!("{TWO_SITES} --fault 'cut north south forever'");
    let report = sim(&format!("run {cut} --max-outage 1h -v"), false, 1);
    assert_contains(&report, &["never resumed (limit: --max-outage 1h)", "--max-outage 1h is missed: at least "]);
    sim(&format!("run {cut} --deny failed-sends"), false, 1);
    sim(&format!("survey {cut} --seeds 1 --max-outage 1h"), false, 1);
    sim("run @base-kraft.yaml --fault 'kill consumer-dc-1 forever' --max-read-outage 1h", false, 1);
    let offline = sim(
        &format!(
            "run {TWO_SITES} --set replication.factor=1 --set min.insync.replicas=1 --fault 'stop broker1 forever' --max-read-outage 1h"
        ),
        false,
        1,
    );
    assert_contains(&offline, &["never resumed (limit: --max-read-outage 1h)"]);
}

#[test]
fn a_limit_that_is_met_is_printed_with_its_figure() {
    let report = sim("run @base-kraft.yaml --fault 'kill broker1 forever' --max-outage 35s --max-lost 0", false, 0);
    assert_contains(&report, &["PASS ", "--max-outage 35s is met: ", "--max-lost 0 is met: 0 records."]);
}

#[test]
fn an_imported_cluster_that_loses_its_quorum_fails() {
    let report = sim(&format!("run {TWO_SITES} --fault 'host-crash north forever'"), false, 1);
    assert_contains(&report, &["NO RECOVERY", "at_end"]);
}

#[test]
fn the_fix_meets_the_stated_limit() {
    let fix = working_fix("run @base-kraft.yaml --fault 'cut broker1 broker3' --max-outage 10s");
    assert_contains(&fix, &["Set replica.lag.time.max.ms=5000 on the brokers. ", "Price: "]);
}

#[test]
fn a_fix_that_falls_short_says_so() {
    let report = sim("run @base-kraft.yaml --seed 1 --fault 'kill broker1' --min-availability 99.9%", true, 1);
    line_with(&report, &["  Fix ", "availability ", "It still misses --min-availability 99.9%.", "Price: "]);
}

#[test]
fn a_split_brain_gets_no_fix_for_another_figure() {
    let report = sim(&format!("run {TWO_SITES} --seed 1 --fault 'link-down controller' --deny split-brain"), true, 1);
    line_with(&report, &["  Class ", "beyond what the cluster was designed for", "fences it"]);
    line_with(&report, &["  Fix ", "Nothing needs changing in the cluster."]);
}

#[test]
fn a_known_bug_gets_its_workaround() {
    assert_contains(&working_fix("run @client-misses-the-move.yaml"), &["metadata.recovery.strategy=rebootstrap"]);
}

#[test]
fn an_operator_stops_a_leader_that_is_cut_off_from_its_followers() {
    let cut = "run @base-kraft.yaml --fault 'cut k1 k2,k3 for 3m'";
    assert_contains(&working_fix(&format!("{cut} --max-outage 35s")), &["Stop the leader of orders-0", "offline"]);
    let report = sim(&format!("{cut} --max-outage 35s -v"), true, 1);
    line_with(&report, &["  Class ", "Kafka does not replace a leader", "but one setting makes the same faults pass"]);
    line_with(&report, &["Set acks=1", "It gives up durability: the crash of a leader can then lose acknowledged"]);

    // The controlled shutdown ends the stall, and no timeout does.
    let report = sim(&format!("{cut} --seed 1 --fault 'stop broker1 at 20s for 170s'"), false, 0);
    assert!(!line_with(&report, &["  Why "]).contains("replica.lag.time.max.ms"), "{report}");
}

#[test]
fn the_fourth_fault_is_named_and_a_gate_keeps_the_fix() {
    let report = sim("run @fourth-fault.yaml --max-outage 35s", true, 1);
    assert_contains(report.lines().next().unwrap(), &["broker4 was killed"]);
    line_with(&report, &["  Fix ", "Rerun: write outage "]);
}

#[test]
fn a_forced_election_is_in_the_headline_the_cause_and_the_story() {
    let report = sim("explain @deleted-znode.yaml --seed 714 --start-up-seed 89 --deny split-brain", false, 1);
    for place in ["Verdict", "Cause", "  +0.000  "] {
        line_with(&report, &[place, "operator deleted /controller"]);
    }
}

#[test]
fn a_wrong_clock_that_deletes_the_logs_is_a_finding() {
    let report = sim("run @base-kraft.yaml --fault 'clock-jump broker1 8d for 6m'", false, 1);
    assert_contains(report.lines().next().unwrap(), &["FAIL  Retention deleted", "broker1 had a wrong clock"]);
    sim("run @base-kraft.yaml --fault 'clock-jump broker1 6d for 6m' --deny degraded", false, 0);
}

#[test]
fn a_broker_that_cannot_resolve_zookeeper_is_not_blamed_on_its_kill() {
    line_with(&sim("run @names-fail-after-restart.yaml --seed 1", false, 0), &["  Why ", "DNS"]);
}

#[test]
fn a_slow_dual_write_has_a_cause_and_a_fix() {
    assert_contains(&working_fix("run @slow-dual-write.yaml"), &["metadata.max.idle.interval.ms=5000"]);
}

#[test]
fn the_warm_up_lasts_until_many_topics_exist() {
    let load = "--topics 300 --partitions 1 --rate 30 --wan 40ms";
    sim(&format!("run stretch-cluster {load} --fault 'wait until=reachable' --max-outage 0s"), false, 0);
}

#[test]
fn other_seeds_are_tried_unless_one_is_named() {
    // The outage depends on the moment of the broker's last heartbeat.
    let question = "@base-kraft.yaml --fault 'kill broker1 for 20s' --max-outage 8s";
    line_with(
        &sim(&format!("run {question}"), true, 0),
        &["  Seeds ", " of 4 other runs", "is FAIL: write outage of "],
    );
    assert!(!sim(&format!("run {question} --seed 0"), true, 0).contains("  Seeds "));

    let directory = test_dir();
    let page = directory.path().join("page.html");
    sim(&format!("report {question} --out '{}'", page.display()), true, 0);
    assert_contains(&std::fs::read_to_string(page).unwrap(), &["\"label\":\"Seeds\"", " of 4 other runs"]);
}

#[test]
fn slow_reads_do_not_outvote_the_cause_of_the_longest_wait() {
    let faults = "--fault 'pause consumer-dc-1 for 28s' --fault 'delay app 700ms at 39s for 2m'";
    let report = sim(&format!("run @base-kraft.yaml {faults} --max-read-outage 20s"), false, 1);
    line_with(&report, &["  Why ", "consumer-dc-1 was paused"]);
}

#[test]
fn a_fault_that_prolongs_a_split_brain_is_blamed_too() {
    let faults = "--fault 'pause controller for 30s' --fault 'pause controller at 15s for 60s'";
    let report = sim(&format!("run {TWO_SITES} {faults} --deny split-brain -v"), false, 1);
    line_with(&report, &["still acted as controller", "The faults were f0 ", " and f1 "]);
}

#[test]
fn a_fault_that_keeps_a_stopped_broker_away_is_blamed_too() {
    let down = "run @base-kraft.yaml --seed 0 --fault 'kill broker2 for 5s' --fault 'kill broker3 for 90s at 11s'";
    for (later, name) in [("cut k2 c1,c2,c3 for 80s at 12s", "cut"), ("kill broker2 for 60s at 20s", "kill broker2")] {
        let report = sim(&format!("{down} --fault '{later}' --broker-start-up 10s -v"), false, 0);
        line_with(&report, &["  Cause ", "Only 1 of 3 replicas", "The faults were f0 ", &format!(" and f2 \"{name}")]);
    }
}

#[test]
fn a_fault_that_hides_the_end_of_a_leader_from_its_client_is_blamed_too() {
    let faults =
        "--fault 'flow-loss app broker1 flows=100% packets=100% for 40s' --fault 'stop broker1 for 40s at 11s'";
    let report = sim(&format!("run @base-kraft.yaml --seed 0 {faults} -v"), false, 0);
    line_with(&report, &["  Cause ", "kept waiting for the former leader broker1", "The faults were f0 ", " and f1 "]);
}

#[test]
fn a_story_has_the_step_that_stopped_a_replica_and_the_restart_of_its_producer() {
    let story = |faults: &str| {
        let report = sim(&format!("explain @base-kraft.yaml --seed 0 {faults} --max-outage 20s --jobs 1"), false, 1);
        report.split_once("step by step").expect(&report).1.split("\n\n").next().unwrap().to_owned()
    };
    let replaced =
        "--fault 'replace-broker broker2 at 10s' --fault 'kill broker3 for 40s at 11s' --broker-start-up 30s";
    assert_contains(&story(replaced), &["operator ran \"replace broker 2", "broker3 was killed"]);
    let restarted = "--fault 'kill producer-dc-1 for 5s' --fault 'refuse app k1 for 40s at 11s'";
    assert_contains(&story(restarted), &["producer-dc-1 was killed", "blocked new connections"]);
}

#[test]
fn a_timeout_is_named_only_if_the_models_report_it() {
    let cut = "run @base-kraft.yaml --rate 5 --fault 'cut broker1 broker2,broker3 for 50s' -v";
    assert_contains(&sim(cut, false, 0), &["leaves the ISR (replica.lag.time.max.ms=30000)"]);
    let stopped = sim(&format!("{cut} --fault 'stop broker1 at 20s for 40s'"), false, 0);
    assert!(!stopped.contains("until it leaves the ISR") && !stopped.contains("its session expires"), "{stopped}");
}

#[test]
fn a_fix_has_no_setting_for_a_figure_that_the_command_does_not_limit() {
    let faults = "--fault 'kill broker1 for 90s' --set replication.factor=2 --set offsets.topic.replication.factor=2";
    let fix = working_fix(&format!("run {TWO_SITES} --topics 1 {faults} --max-outage 60s"));
    assert!(fix.contains("replication.factor=") && !fix.contains("offsets.topic"), "{fix}");
}

#[test]
fn a_mirror_that_drains_its_backlog_adds_no_unknown_cause() {
    let report = sim("run @worker-restarts.yaml --seed 1 -v", false, 0);
    assert!(report.contains("scheduled.rebalance.max.delay.ms") && !report.contains("Cause unknown"), "{report}");
}

#[test]
fn the_wait_for_the_next_record_after_a_failed_send_has_a_cause() {
    let producer = "--set enable.idempotence=false --set retries=0 --topics 1 --partitions 60 --rate 1";
    let report = sim(&format!("run @base-kraft.yaml {producer} --fault 'host-crash broker1' -v"), false, 0);
    assert_contains(&report, &["its next record for that partition came much later"]);
}

#[test]
fn a_red_campaign_has_its_limit_and_its_fix_in_the_first_block() {
    let impatient = "--set producer.request.timeout.ms=3000 --set delivery.timeout.ms=5000 --fault 'pause broker1'";
    let report = sim(&format!("survey @base-kraft.yaml --rate 5 {impatient} --deny failed-sends --seeds 1"), true, 1);
    assert_contains(
        report.split("\n\n").next().unwrap(),
        &["(limit: --deny failed-sends)", "Set delivery.timeout.ms="],
    );
}

#[test]
fn a_stale_leaders_acknowledgements_hide_no_unread_records() {
    let cluster = "--cluster @acks-one --kafka-version 3.6.2 --topics 1 --partitions 1 --rate 3";
    let faults = "--fault 'cut north forever at 25694ms' --fault 'stop broker2 forever at 59195ms'";
    let report = sim(&format!("run {cluster} {faults} --seed 10193 -v"), false, 1);
    assert_contains(&report, &["256 acknowledged records lost", "had not read 511 acknowledged records"]);
}

#[test]
fn a_partition_that_waits_for_an_isolated_successor_blames_the_isolation() {
    let cluster = "--cluster @five-brokers --kafka-version 3.9.1 --topics 1 --partitions 2 --rate 3";
    let faults =
        "--fault 'stop broker2 broker3 broker4 broker5 for 90s at 3310ms' --fault 'cut south forever at 6234ms'";
    let report = sim(&format!("run {cluster} {faults} --seed 10162 --max-outage 20s -v"), false, 1);
    assert_contains(line_with(&report, &["  Cause "]), &["had left the ISR", "cut south"]);
}

#[test]
fn an_isr_change_that_went_to_a_paused_former_controller_blames_the_pause() {
    let faults = "--fault 'stop broker1 for 20s at 2s' --fault 'pause controller for 90s at 6s'";
    let report = sim(&format!("run @base-kraft.yaml --set min.insync.replicas=3 {faults} --seed 0 -v"), false, 1);
    assert_contains(line_with(&report, &["  Cause "]), &["was paused", "pause controller"]);
}

#[test]
fn duplicates_get_no_fix_unless_they_fail_the_command() {
    let fault = "--set enable.idempotence=false --fault 'cut broker1 to app for 40s'";
    let report = sim(&format!("run @base-kraft.yaml {fault} --deny degraded --seed 0 -v"), true, 1);
    assert!(report.contains("duplicate") && !report.contains("Set enable.idempotence=true"), "{report}");
}

const STRIMZI: &str = "--cluster @../incidents/strimzi-3.8.yaml --sites 3 --rate 5 --topics 3";

#[test]
fn an_outage_outside_keeps_its_class_when_a_known_bug_stops_the_run() {
    let faults = "--fault 'cut broker1 broker0,broker2 ports=9092 at 1s for 61s' --fault 'kill broker1 at 61s for 5s'";
    let report = sim(&format!("run {STRIMZI} {faults} --max-outage-outside 60s"), true, 1);
    line_with(&report, &["FAIL  ", "(limit: --max-outage-outside 1m)"]);
    line_with(&report, &["  Failed ", "J-DUPLICATE"]);
    line_with(&report, &["  Class ", "with retry-outside-window fixed, which removes only the violation"]);

    let campaign = format!("fuzz {STRIMZI} --fault-budget one-site --seeds 8..9 --max-outage-outside 60s --out out");
    line_with(&sim(&campaign, true, 1), &["  Class ", "(seed 8)", "which removes only the violation"]);

    // The rest of the run might have missed this limit or not.
    let report = sim(&format!("run {STRIMZI} {faults} --max-outage-outside 5m"), false, 1);
    assert!(!report.contains("(limit: "), "{report}");
}

#[test]
fn the_headline_names_every_cut_that_leaves_a_client_in_the_minority() {
    let cuts = "--fault 'cut site-2 site-1 for 90s' --fault 'cut site-2 site-3 for 90s'";
    line_with(&sim(&format!("run {STRIMZI} {cuts} --max-outage 45s"), false, 1), &["FAIL  ", "site-1", "site-3"]);
}

#[test]
fn a_cut_off_client_does_not_hide_the_fix_for_the_connected_ones() {
    let report = sim(&format!("run {STRIMZI} --fault 'cut site-2 site-3 for 90s' --max-outage 45s"), true, 1);
    line_with(&report, &["  Class ", "A weakness of the configuration", "brings their stall within the limit"]);
    line_with(&report, &["  Fix ", "replica.lag.time.max.ms", "--max-outage 45s"]);
}

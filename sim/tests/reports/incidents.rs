//! Clusters and incidents for which the verdict, the cause or the advice was once wrong.

use std::path::Path;

use crate::common::savings::{LONG_POLLS, ONE_KILL, SHORT_RECOVERY};
use crate::common::{
    assert_contains, assert_exit, assert_refused, assert_verdict_status, command, line_with, sim_line, test_dir, write,
};

/// Runs a command with reruns for fixes. A word that starts with `@` names one of the inputs.
fn run(line: &str, status: i32) -> String {
    let inputs = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/incidents");
    let word = |word: &str| word.strip_prefix('@').map_or_else(|| word.into(), |name| inputs.join(name));
    let directory = test_dir();
    let output = command(directory.path()).env("FAULTLINE_FIX_RERUNS", "12").args(line.split(' ').map(word)).output();
    assert_exit(&output.unwrap(), status)
}

/// Returns the text of the first row with a label.
fn first<'a>(report: &'a str, label: &str) -> &'a str {
    report.lines().find_map(|line| line.trim().strip_prefix(label)).unwrap_or_else(|| panic!("no {label}in {report}"))
}

fn audit(cluster: &str, version: &str, status: i32) -> String {
    let goal = "audit --goal-only --seeds 1 --check --survive site-lost --rate 2";
    run(
        &format!("{goal} {LONG_POLLS} --set phases.quiet_hold=2s --cluster @{cluster} --kafka-version {version}"),
        status,
    )
}

#[test]
fn a_cluster_with_long_quorum_timeouts_starts_as_one_that_exists() {
    let report = run("audit @long-quorum-timeouts.yaml --survive controller-killed --goal-only --seeds 1", 0);
    // No election has to be awaited for writes, but the controller was really there to be killed.
    assert!(!report.contains("no effect") && !report.contains("NO RECOVERY"), "{report}");

    // Whatever the seed, losing a zone includes the case in which it has the controller.
    let report = run("audit @long-quorum-timeouts.yaml --survive site-lost --goal-only --seeds 1", 1);
    assert!(report.contains("GOAL MISSED") && !report.contains("FAIL"), "{report}");
}

#[test]
fn faults_wait_for_a_slow_start_and_a_cluster_that_never_forms_is_not_judged() {
    let directory = test_dir();
    let scenario = |more: &str| {
        format!("base: three-zones\nworkload: {{topics: 1, partitions: 1, records_per_second: 1}}\n{more}")
    };
    write(directory.path(), "slow.yaml", scenario("supervisor: {start_up: 40s}\n"));
    let report = assert_exit(&sim_line(directory.path(), "run slow.yaml -v"), 0);
    assert!(!line_with(&report, &["of warm-up"]).contains(" 30 s of warm-up"), "{report}");

    write(directory.path(), "never.yaml", scenario("supervisor: {start_up: 20m}\n"));
    assert_refused(&sim_line(directory.path(), "run never.yaml"), "did not become steady within 10 min");
}

#[test]
fn a_fault_that_hits_nothing_does_not_pass() {
    let directory = test_dir();
    let base = format!("{}/tests/data/incidents/base-zk.yaml", env!("CARGO_MANIFEST_DIR"));
    let faults = "[{at: 0s, for: 5s, fault: kill, process: controller}]";
    write(
        directory.path(),
        "early.yaml",
        format!(
            "base: {base}
phases: {{warm_up: 1ms}}
schedule: {{faults: {faults}}}"
        ),
    );
    let report = assert_exit(&sim_line(directory.path(), "run early.yaml -v --rate 2"), 2);
    assert_contains(&report, &["CANNOT JUDGE  No fault had any effect", "f0 kill controller: no effect"]);
}

#[test]
fn a_second_ensemble_is_the_cause_and_loses_nothing_if_the_first_one_wins() {
    let report = run("run @forced-quorum.yaml --seed 1 --keep-going -v", 1);
    assert_contains(first(&report, "Cause "), &["zk3 ran as a second ZooKeeper ensemble", "f1 \"reconfigure"]);
    assert_contains(&report, &["no acknowledged record was lost", "was NOT fenced"]);

    let report = run("run @empty-minority-ensemble.yaml --seed 1 -v", 0);
    assert_contains(&report, &["zk5 leads the ensemble, epoch 1", "the cluster recovered"]);
}

#[test]
fn a_stall_is_followed_through_the_fault_that_kept_it_going_and_through_a_crash_loop() {
    let report = run("run @slow-storage-blames-kill.yaml --seed 1 -v --allow not-recovered", 0);
    assert_contains(first(&report, "Cause "), &["did not come back", "slow disk of"]);

    let report = run("run @crash-loop-blames-stop.yaml --seed 1 -v --allow not-recovered,unsafe-stop,lost-metadata", 0);
    line_with(&report, &["Cause ", "InconsistentClusterIdException", "lost disk of zk1"]);
}

#[test]
fn a_violation_has_the_cause_of_its_stall() {
    let report = run(&format!("run @mirror-record-too-large.yaml --seed 1 -v {SHORT_RECOVERY}"), 1);
    assert_contains(first(&report, "Cause "), &["MESSAGE_TOO_LARGE", "message.max.bytes"]);
    assert_contains(first(&report, "Fix "), &["message.max.bytes=800000 on the brokers of target"]);
    assert!(!report.contains("ause unknown"), "{report}");

    let large = "run @base-kraft.yaml --rate 1 --duration 5s --set message.max.bytes=4000000 --set record.size=2MB";
    let report = run(&format!("{large} -v {SHORT_RECOVERY}"), 1);
    assert_contains(first(&report, "Cause "), &["max.request.size=1048576", "RecordTooLargeException"]);
    run(&format!("{large} --set max.request.size=4000000"), 0);
}

#[test]
fn a_known_bug_is_named_for_a_stall() {
    let report = run(
        "run @read-stall-cause-unknown.yaml --seed 1 --rate 1 --duration 45s --set consumer.metadata.max.age.ms=60000 -v",
        0,
    );
    line_with(&report, &["Cause ", "Known bug read-replica-kept", "prolongs the stall"]);
}

#[test]
fn a_cause_gives_the_rule_and_the_figure_that_decided() {
    // The reruns for a fix would take most of the time.
    let file = format!("{}/tests/data/incidents/throttle-above-write-rate.yaml", env!("CARGO_MANIFEST_DIR"));
    let report = assert_exit(
        &sim_line(test_dir().path(), &format!("run {file} --seed 1 --keep-going -v --rate 5 --set record.size=100kB")),
        1,
    );
    assert_contains(&report, &["New records alone need 1.0 MB/s", "which was not in the ISR"]);

    let report = run("run @old-timestamps.yaml --seed 1 -v", 1);
    assert_contains(first(&report, "Cause "), &["deleted by time", "made its timestamp 720 h old"]);
    assert_contains(first(&report, "Fix "), &["LogAppendTime"]);
}

#[test]
fn a_report_has_the_page_caches_limit_compaction_and_checkpoints() {
    assert_contains(&run("run @disk-limit-without-effect.yaml --rate 1 -v", 0), &["the size of the page cache"]);
    assert_contains(&run("run compacted-topics -v", 0), &["\nCompaction\n  removed "]);
    line_with(&run("run dr-active-passive --rate 2 -v", 0), &["checkpoints ", "would have resumed up to"]);
}

#[test]
fn a_fault_shorter_than_every_timeout_is_blamed_on_none() {
    let report = run("run --seed 4111 --topics 1 --partitions 4 --rate 10 -v", 0);
    assert_contains(first(&report, "Cause "), &["cut london <-> frankfurt"]);
    for false_cause in ["a new leader", "had a majority", "fewer than min.insync.replicas"] {
        assert!(!report.contains(false_cause), "{report}");
    }

    let report = run("run @pause.yaml --cluster @three-zones --kafka-version 3.9.1 --rate 37 --duration 40s -v", 0);
    assert!(
        first(&report, "Cause ").contains("broker3 was paused") && !report.contains("request.timeout.ms"),
        "{report}"
    );
}

#[test]
fn the_first_cause_is_that_of_the_headlines_stall() {
    assert_contains(
        first(&run("--seed 1234 --topics 1 --partitions 4 --rate 10 -v", 0), "Cause "),
        &["f2 \"delay +532.1ms"],
    );
}

#[test]
fn two_stops_at_once_get_a_sequence_and_no_more_replicas() {
    let report =
        run("run @two-brokers.yaml --cluster @three-zones --kafka-version 3.9.1 --rate 4 --duration 200s -v", 1);
    assert_contains(first(&report, "Fix "), &["Do not run f1 \"stop broker5", "during f0 \"stop broker1"]);
    assert!(!report.contains("replication factor of"), "{report}");
}

#[test]
fn a_red_campaign_gives_the_audits_repair() {
    let cluster = format!("--cluster @witness-misplaced --kafka-version 3.6.2 {LONG_POLLS} {SHORT_RECOVERY}");
    let report = run(
        &format!("fuzz --fault-budget one-site --allow-known-bugs --max-lost 0 {cluster} --seeds 2..3 --jobs 1"),
        1,
    );
    assert_contains(first(&report, "fix "), &["Reassign the partitions at risk of trades"]);
    assert!(
        !report.contains("zookeeper.session.timeout.ms=6000") && !report.contains("replication factor of"),
        "{report}"
    );
}

#[test]
fn the_audit_measures_the_rpo_at_the_given_load_and_link() {
    let goal = "audit --goal-only --seeds 1 --check --cluster @mirror --kafka-version 3.9.1 --max-outage 10m --wan 35ms --rate 2";
    let report = run(&format!("{goal} --wan-loss 1% --throughput 50kB/s --max-lost 1"), 1);
    assert!(line_with(&report, &["Failover "]).contains("3 records lost at 50/s"), "{report}");

    let report = run(&format!("{goal} --throughput 20MB/s --max-lost 5"), 1);
    assert_contains(&report, &["RPO unbounded", "east.consumer.receive.buffer.bytes=-1 in mm2.properties"]);
}

#[test]
fn a_goal_that_is_met_names_the_harm_that_it_does_not_limit() {
    line_with(&audit("long-session", "3.9.1", 0), &["GOAL MET", "consumers stall for up to 5 min"]);
    let no_retries =
        run(&format!("audit --goal-only --seeds 1 --check {ONE_KILL} --cluster @no-retries --kafka-version 3.9.1"), 0);
    line_with(&no_retries, &["GOAL MET", "sends fail in"]);
}

#[test]
fn the_audit_moves_a_vote_before_it_adds_a_machine() {
    assert_contains(first(&audit("uneven", "3.9.1", 1), "Fix "), &["Move the controller role from node", "node5"]);
    assert_contains(first(&audit("observer", "3.6.2", 1), "Fix "), &["Give the observer server.5 a vote"]);
}

#[test]
fn the_audit_raises_no_false_alarm() {
    line_with(&audit("one-without-rack", "3.9.1", 0), &["without broker.rack", "are assumed"]);

    let report = run(
        "audit --cluster @witness --kafka-version 3.6.2 --seeds 3..4 --rate 2 --set phases.quiet_limit=150s --set phases.quiet_hold=2s",
        0,
    );
    line_with(&report, &["GOAL MET", "a known bug violates an invariant outside the goal"]);
}

#[test]
fn the_audits_worst_read_outage_does_not_depend_on_the_seed() {
    for seed in 0..2 {
        let report = run(
            &format!(
                "audit @four-brokers.yaml --survive site-lost --goal-only --seeds {seed}..{} --format json",
                seed + 1
            ),
            0,
        );
        let lines = crate::common::parse_lines(&report);
        for site in ["dc2 lost", "dc3 lost"] {
            let row = lines.iter().find(|line| line["failure"] == site).unwrap();
            assert!(row["read_outage_ns"].as_u64().unwrap() > 55_000_000_000, "{row}");
        }
    }
}

#[test]
fn the_replay_file_of_a_session_misses_the_same_gate() {
    let directory = test_dir();
    let session = sim_line(directory.path(), "serve three-zones --no-faults --max-lag 0 --record s.flt -- true");
    assert_contains(&assert_exit(&session, 1), &["(limit: --max-lag 0)"]);
    assert_contains(&assert_exit(&sim_line(directory.path(), "replay s.flt"), 1), &["FAIL", "(limit: --max-lag 0)"]);
}

#[test]
fn a_run_and_the_audit_move_the_same_vote_out_of_a_lost_site() {
    let advice = "Move the ZooKeeper server on z2a to c";
    assert_contains(first(&run("run @two-votes-in-a-site.yaml -v", 0), "Fix "), &[advice, "write outage"]);

    let report = run("audit @two-votes-in-a-site.yaml --survive site-lost --goal-only --seeds 1", 1);
    assert_contains(&report, &[advice, "set `site: c` for the host z2a"]);
    assert!(!report.contains("zk2.c: {site: a}"), "{report}");
}

/// Runs faults on three brokers in KRaft mode.
fn with_faults(faults: &str, flags: &str) -> String {
    let directory = test_dir();
    let hosts = "{n1: {site: a}, n2: {site: a}, n3: {site: a}, q: {site: a}, app: {site: a}}";
    let file = format!(
        "topology: {{sites: [a], hosts: {hosts}}}
cluster: {{kafka: {{mode: kraft, controllers: {{11: q}}, brokers: {{1: n1, 2: n2, 3: n3}}}}}}
workload:
  topics: [{{name: t, assignment: [[1, 2, 3]]}}]
  records_per_second: 4
  producers: [{{host: app}}]
  consumers: [{{host: app, group: g}}]
phases: {{faults: 70s, quiet_limit: 60s}}
schedule: {{faults: [{faults}]}}"
    );
    write(directory.path(), "case.yaml", file);
    assert_verdict_status(&sim_line(directory.path(), format!("run case.yaml -v {flags}").trim()))
}

#[test]
fn a_cut_of_a_port_that_nothing_uses_does_not_pass() {
    let cut = |port| with_faults(&format!("{{at: 5s, for: 3s, fault: cut, between: [n1, n2], ports: [{port}]}}"), "");
    assert_contains(&cut(2181), &["CANNOT JUDGE  No fault had any effect", "it stopped no packet"]);
    assert!(cut(9092).starts_with("PASS"));
}

#[test]
fn the_loss_of_a_lone_leader_names_the_fault_that_left_it_alone() {
    let cut = "{at: 2s, for: 65s, fault: cut, between: [n1, [n2, n3]]}";
    let crash = "{at: 60s, for: forever, fault: host-crash, host: n1}";
    let report = with_faults(&format!("{cut}, {crash}"), "--set min.insync.replicas=1");
    assert_contains(first(&report, "Cause "), &["f0 \"cut n1", "f1 \"host crash"]);
    line_with(&report, &["Cause ", "a single copy", "min.insync.replicas=1"]);
}

#[test]
fn the_first_cause_names_every_fault_of_its_stall() {
    let cut = "{at: 5s, for: 26s, fault: cut, between: [n1, [n2, n3]], mode: reset}";
    let kill = "{at: 12s, for: 3s, fault: kill, process: broker2}";
    assert_contains(first(&with_faults(&format!("{cut}, {kill}"), ""), "Cause "), &["f0 \"cut n1"]);
}

#[test]
fn a_short_wait_of_a_transaction_names_no_timeout() {
    let report = with_faults("{at: 5s, for: 4s, fault: pause, process: broker2}", "--set transactions=true");
    line_with(&report, &["Cause ", "transaction", "broker2 was paused"]);
    assert!(!report.contains("broker.session.timeout.ms"), "{report}");
}

#[test]
fn a_loss_with_all_disks_names_each_of_them() {
    let report = with_faults("{at: 10s, for: 30s, fault: lose-disk, process: [broker1, broker2, broker3]}", "");
    assert_contains(first(&report, "Cause "), &["an empty disk", "f0 ", "f1 ", "f2 "]);
}

#[test]
fn markers_that_an_unclean_election_revives_are_excused_by_its_loss() {
    let report = run("run @revived-markers.yaml --seed 950439 --start-up-seed 118804", 1);
    assert!(report.starts_with("FAIL") && report.contains("Transactions lost their guarantees"), "{report}");
}

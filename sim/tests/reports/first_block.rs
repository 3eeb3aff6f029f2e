//! The first block begins with the user's limit, and is the same on the terminal, on the page and in JUnit.

use std::fs;

use serde_json::Value;

use super::questions::sim;
use crate::common::{FIX_RERUNS, assert_contains, assert_exit, command, line_with, page_data, sim_line, test_dir};

const LIGHT: &str = "--kafka-version 3.9.1 --rate 5 --seed 0";
const LOSS_OF_EAST: &str = "--cluster @standby/* --fault 'host-crash east forever' --fault 'fail-over west at 60s'";

fn first_line(report: &str) -> &str {
    report.lines().next().unwrap()
}

/// Returns the first scene of the page that `sim report` writes for these arguments, and the page's header.
fn first_scene(arguments: &str, status: i32) -> (Value, Value) {
    let directory = test_dir();
    let file = directory.path().join("page.html");
    sim(&format!("report {arguments} {LIGHT} --out '{}'", file.display()), false, status);
    let header = page_data(&file)["header"].take();
    (header["scenes"][0].clone(), header)
}

fn opening_step(scene: &Value) -> &str {
    scene["steps"][scene["opening"].as_u64().unwrap() as usize]["text"].as_str().unwrap()
}

#[test]
fn a_missed_limit_comes_before_the_check_of_a_stop() {
    let stop = format!("run --cluster @unclean {LIGHT} --fault 'stop broker2 at 10s for 40s' --max-lost 0");
    let report = sim(&format!("{stop} --fault 'kill broker1 at 40s for 2m'"), false, 1);
    assert!(report.starts_with("FAIL  DATA LOSS") && first_line(&report).contains("--max-lost 0"), "{report}");
    assert_contains(&report, &["\n\nUNSAFE  Losing brokers 1 and 2"]);
    assert_eq!(report.matches("topology: ").count(), 1, "{report}");

    // The limit is met, and the stops fail both the run and the check.
    let report = sim(&format!("{stop} --fault 'stop broker3 at 10s for 5s'"), false, 1);
    assert!(report.starts_with("FAIL  Nothing was lost") && report.contains("\n\nUNSAFE  "), "{report}");
    assert!(report.find("--max-lost 0 is met").unwrap() < report.find("topology: ").unwrap(), "{report}");
}

#[test]
fn a_denied_finding_is_checked_for_a_planned_stop() {
    let report = sim(&format!("run --cluster @witness {LIGHT} --fault 'stop broker1' --deny failed-sends"), false, 0);
    assert_contains(&report, &["--deny failed-sends is met"]);
}

#[test]
fn a_known_bug_does_not_hide_a_missed_limit() {
    let question = "--cluster @witness --fault 'cut ams par for 80s' --max-outage 60s";
    let report = sim(&format!("run {question} {LIGHT}"), false, 1);
    assert!(report.starts_with("FAIL  Write outage of 8"), "{report}");
    assert!(first_line(&report).ends_with("(limit: --max-outage 1m) when ams was cut off from par for 80 s."));
    line_with(&report, &["  Failed ", "NO RECOVERY", "(L-METADATA-CONVERGES)"]);
    assert!(!line_with(&report, &["  Why "]).contains("late-update-metadata"), "{report}");
    line_with(&report, &["HTML report", ".flt --max-outage 1m"]);
    line_with(&report, &["L-METADATA-CONVERGES: Known bug late-update-metadata"]);

    assert_eq!(first_scene(question, 1).0["id"], "write-outage");
}

#[test]
fn a_request_that_was_given_up_does_not_arrive_after_a_long_cut() {
    let report = sim(&format!("run --cluster @witness --wan 2ms --fault 'cut ams par for 2m' {LIGHT}"), false, 0);
    assert!(!report.contains("NO RECOVERY"), "{report}");
}

#[test]
fn a_missed_limit_comes_before_the_expectations_of_an_import() {
    let report = sim(
        &format!("run --cluster @witness {LIGHT} --fault 'kill zk1 zk2 zk3 broker1 forever' --max-outage 60s"),
        false,
        1,
    );
    assert_contains(first_line(&report), &["(limit: --max-outage 1m)"]);
    line_with(&report, &["  Failed ", "at_end"]);
}

#[test]
fn a_failover_that_worked_has_no_mark_and_leads_with_the_skipped_records() {
    let report = sim(&format!("run {LOSS_OF_EAST} {LIGHT} -v"), false, 1);
    assert!(report.starts_with("FAIL  Group billing skipped"), "{report}");
    assert!(!report.contains("NO RECOVERY") && !report.contains("DATA LOSS"), "{report}");

    let json = sim(&format!("run {LOSS_OF_EAST} {LIGHT} --format json --no-observations"), false, 1);
    assert_contains(&json, &[r#""marks":["data-loss","no-recovery"]"#]);

    let report = sim(&format!("run {LOSS_OF_EAST} {LIGHT} --max-lost 0"), false, 1);
    assert_contains(first_line(&report), &["(limit: --max-lost 0)", "a copy of each"]);
    line_with(&report, &["  Failover ", "--deny lost-everywhere"]);
    assert!(!report.contains("DATA LOSS"), "{report}");
}

#[test]
fn a_comparison_omits_the_marks_of_an_abandoned_cluster_except_in_json() {
    let compare = format!(
        "compare {LOSS_OF_EAST} --kafka-version 3.9.1 --rate 2 --allow skipped-records --seeds 0..1 --vary linger.ms=0,5"
    );
    let report = sim(&compare, false, 0);
    assert_contains(&report, &["writes resumed after the failover"]);
    assert!(!report.contains("NO RECOVERY") && !report.contains("DATA LOSS"), "{report}");

    let json = sim(&format!("{compare} --format json"), false, 0);
    assert_contains(&json, &[r#""marks":["data-loss","no-recovery"]"#, r#""abandoned_marks":["#]);
}

#[test]
fn records_from_before_the_consumers_began_are_not_lost_in_a_drill_that_spares_them() {
    let drill = "dr --cluster @standby/* --kafka-version 3.9.1 --seeds 0..1 --strategy backup --disaster cut-30s";
    let report = sim(drill, false, 0);
    line_with(&report, &["| backup | cut-30s | 0 s | 0 s | 0 s | 0 | 0 |"]);
    assert!(!report.contains("DATA LOSS"), "{report}");
}

#[test]
fn a_replay_has_the_first_block_of_its_run() {
    let directory = test_dir();
    let file = directory.path().join("run.flt").display().to_string();
    let block = |report: String| report.split("\n\n").next().unwrap().to_owned();
    for arguments in [
        // The file's violation is a missed expectation.
        "--cluster @witness --kafka-version 3.9.1 --fault 'kill zk1 zk2 zk3 broker1 forever' --max-outage 60s",
        // The file's violation names only the gravest gate.
        "--cluster @witness --kafka-version 3.9.1 --fault 'host-crash broker1' --max-outage 1s --max-read-outage 1s \
         --max-lost 0",
    ] {
        let run = sim(&format!("run {arguments} --rate 5 --seed 0 --record '{file}'"), false, 1);
        assert_eq!(block(sim(&format!("replay '{file}'"), false, 1)), block(run));
    }

    // The file ends at the violation.
    let run = sim(&format!("run commit-before-flush --keep-going --record '{file}'"), false, 1);
    assert_eq!(block(sim(&format!("replay '{file}'"), false, 1)), block(run));
}

#[test]
fn a_failover_to_a_standby_that_lacks_records_is_data_loss() {
    let report = sim(&format!("run {LOSS_OF_EAST} --fault 'cut east west at 2s for 20s' {LIGHT}"), false, 1);
    assert!(report.starts_with("FAIL  DATA LOSS: "), "{report}");
}

#[test]
fn the_page_of_a_failover_opens_on_the_finding_that_failed_the_run() {
    for (limit, step) in [("--deny skipped-records", "skipped"), ("--max-outage 20s", "(the RTO)")] {
        let (scene, header) = first_scene(&format!("{LOSS_OF_EAST} {limit}"), 1);
        assert_contains(opening_step(&scene), &[step]);
        assert_eq!(header["harm"], "failed");
    }
}

#[test]
fn other_seeds_are_mentioned_only_with_a_visible_difference() {
    // Some of these seeds end with an open read outage, which is no mark.
    let question =
        "run --cluster @two-voters --kafka-version 3.6.0 --topics 1 --rate 30 --fault 'kill broker2 forever'";
    let json = sim(&format!("{question} --format json --no-observations"), true, 1);
    let others: Value = serde_json::from_str(line_with(&json, &["\"type\":\"other_seeds\""])).unwrap();
    assert_eq!(others["tried"], 4);
    assert!(others["disagreeing"].as_array().unwrap().iter().all(|seed| seed["status"] != "fail"), "{others}");
}

#[test]
fn the_files_of_a_campaign_have_its_fixes_and_keep_the_sampling_apart() {
    let directory = test_dir();
    let line = "fuzz three-zones --fault-budget one-site --set acks=1 --set enable.idempotence=false --max-lost 0 \
                --seeds 0..3 --out out --junit junit.xml";
    let output = command(directory.path()).args(line.split_whitespace()).env(FIX_RERUNS, "2").output().unwrap();
    let report = assert_exit(&output, 1);
    let fix = line_with(&report, &["  Fix ", "acks=all"]);
    assert!(!report.contains("partition classes"), "{report}");

    let page = page_data(&directory.path().join("out/index.html"));
    let banner = page["verdict"].as_str().unwrap();
    assert!(
        banner.contains(fix) && banner.contains("fault budget") && !banner.contains("partition classes"),
        "{banner}"
    );
    assert_contains(&page["parts"].to_string(), &["partition classes", ": acks-1\"", "\\n  Fix "]);
    assert_contains(&fs::read_to_string(directory.path().join("junit.xml")).unwrap(), &["\nfix Set acks=all"]);

    assert_contains(&assert_exit(&sim_line(directory.path(), &format!("{line} -v")), 1), &["partition classes"]);
}

//! The answer to a run, end to end: the verdict, the impact on clients, its causes, and the CI gates.

use std::ops::RangeInclusive;

use serde_json::Value;

use crate::common::{assert_exit, line_with, sim_line, test_dir, write};

const SMALL: &str = "--topics 1 --partitions 2 --rate 10";
const FILES: [(&str, &str); 8] = [
    ("below-min-isr.yaml", include_str!("../data/runs/below-min-isr.yaml")),
    ("duplicates-and-records-read.yaml", include_str!("../data/runs/duplicates-and-records-read.yaml")),
    ("elections-unseen.yaml", include_str!("../data/runs/elections-unseen.yaml")),
    ("half-the-writes.yaml", include_str!("../data/runs/half-the-writes.yaml")),
    ("rebalance-loop.yaml", include_str!("../data/runs/rebalance-loop.yaml")),
    ("retention-overtakes-group.yaml", include_str!("../data/runs/retention-overtakes-group.yaml")),
    ("slo.yaml", include_str!("../data/runs/slo.yaml")),
    ("two-and-a-half-dc.yaml", include_str!("../data/runs/two-and-a-half-dc.yaml")),
];

/// A working directory that contains [`FILES`].
struct Directory(tempfile::TempDir);

/// Standard output of a command.
struct Text(String);

/// The `summary` line of a run.
struct Summary(Value);

impl Directory {
    fn new() -> Self {
        let directory = test_dir();
        for (name, text) in FILES {
            write(directory.path(), name, text);
        }
        Self(directory)
    }

    #[track_caller]
    fn sim(&self, args: &str, exit: i32) -> Text {
        Text(assert_exit(&sim_line(self.0.path(), args), exit))
    }
}

/// Returns the text report and the JSON summary of a run that has no violation.
#[track_caller]
fn run(args: &str) -> (Text, Summary) {
    let directory = Directory::new();
    let json = directory.sim(&format!("run {args} --format json --no-observations"), 0);
    let summary = serde_json::from_str(json.line(&[r#""type":"summary""#])).expect("the line is JSON");
    (directory.sim(&format!("run {args} -v"), 0), Summary(summary))
}

impl Text {
    /// The first line that contains all `parts`. Panics if there is none.
    #[track_caller]
    fn line(&self, parts: &[&str]) -> &str {
        line_with(&self.0, parts)
    }

    /// Everything before the first empty line.
    fn head(&self) -> Self {
        Self(self.0.split("\n\n").next().unwrap_or_default().to_owned())
    }

    fn first_line(&self) -> Self {
        Self(self.0.lines().next().unwrap_or_default().to_owned())
    }

    #[track_caller]
    fn timeline(&self) -> Self {
        let (_, rest) = self.0.split_once(self.line(&["Timeline ("])).expect("the line is in the text");
        Self(rest.to_owned()).head()
    }

    /// The number that precedes `unit`.
    #[track_caller]
    fn count(&self, unit: &str) -> u64 {
        let before = self.line(&[unit]).split(unit).next().and_then(|text| text.split_whitespace().last());
        before.and_then(|number| number.replace(',', "").parse().ok()).expect("a number precedes the unit")
    }

    #[track_caller]
    fn lacks(&self, part: &str) {
        assert!(!self.0.contains(part), "`{part}` is in:\n{}", self.0);
    }
}

impl Summary {
    /// Returns a metric after checking that it is in `range`. Durations are in whole seconds.
    #[track_caller]
    fn within(&self, field: &str, range: RangeInclusive<u64>) -> u64 {
        let unit = if field.ends_with("_ns") { 1_000_000_000 } else { 1 };
        let value = self.0[field].as_u64().expect("the field is a number") / unit;
        assert!(range.contains(&value), "{field} is not in {range:?}: {:#}", self.0);
        value
    }

    #[track_caller]
    fn has_cause(&self, id: &str) {
        let causes = self.0["causes"].as_array().expect("causes are a list");
        assert!(causes.iter().any(|cause| cause["id"] == id), "`{id}` is no cause in {:#}", self.0);
    }
}

#[test]
fn a_cut_between_single_replicas_stalls_each_producer_for_the_whole_cut() {
    let (text, summary) = run("half-the-writes.yaml --seed 1");
    text.first_line().line(&["DEGRADED", "writes stalled"]);
    // Broker 2, the only one in site b, holds two of the six partitions.
    text.head().line(&["producer-a-1 could not write to 2 of 6 partitions"]);
    text.head().line(&["producer-b-1 could not write to 4 of 6 partitions"]);
    text.head().line(&["Cause", "only replica", "out of reach"]);
    text.timeline().line(&["producer-a-1 cannot write to 2 of 6 partitions"]);
    text.timeline().line(&["producer-b-1 cannot write to"]);
    summary.within("write_outage_ns", 40..=55);
    summary.within("lost_records", 0..=0);
    summary.has_cause("no-replica");
}

#[test]
fn a_group_that_retention_overtakes_has_skipped_records_and_has_not_caught_up() {
    let (text, summary) = run("retention-overtakes-group.yaml --seed 1 --allow skipped-records");
    // A pause of 60 s at 50 records/s, and the rebalance after it.
    let skipped = summary.within("skipped_records", 2_900..=3_300);
    text.first_line().line(&["DEGRADED", "Group orders skipped"]);
    assert_eq!(text.first_line().count(" records"), skipped);
    assert_eq!(text.count(" records delivered") + skipped, text.count(" records sent"));
    text.head().line(&["Cause", "Retention overtook group orders"]);
    text.timeline().line(&["group orders skips", "offset reset", "retention"]);
    text.lacks("caught up");
    summary.has_cause("retention");
}

#[test]
fn elections_without_a_winner_are_reported_with_the_metadata_stall() {
    let (text, summary) = run("elections-unseen.yaml --seed 1");
    summary.within("metadata_stall_ns", 70..=75);
    let failed = summary.within("failed_elections", 15..=30);
    text.head().line(&["no metadata could be committed", &format!("{failed} elections failed")]);
    text.timeline().line(&["no metadata is committed", &format!("{failed} elections without a winner")]);
    summary.has_cause("disk-fault");
}

#[test]
fn writes_below_min_isr_name_the_setting_and_the_error() {
    let (text, summary) = run("below-min-isr.yaml --seed 1 --allow unsafe-stop");
    text.first_line().line(&["DEGRADED", "writes stalled", "broker1 and broker2 were stopped"]);
    text.head().line(&["could not write to any of 6 partitions"]);
    for part in [text.head(), text.timeline()] {
        part.line(&["1 of 3 replicas", "min.insync.replicas=2", "NOT_ENOUGH_REPLICAS"]);
    }
    summary.within("write_outage_ns", 49..=55);
    summary.has_cause("min-isr");
}

#[test]
fn duplicates_account_for_the_difference_between_records_sent_and_delivered() {
    let (text, summary) = run("duplicates-and-records-read.yaml --seed 1 --partitions 2 --rate 100");
    let duplicates = summary.within("duplicates", 1..=20);
    text.head().line(&[&format!("{duplicates} duplicate"), "written"]);
    text.head().line(&["Cause", "enable.idempotence=false"]);
    assert_eq!(text.count(" records delivered"), text.count(" records sent") + duplicates);
}

#[test]
fn failed_rebalances_are_counted_and_traced_to_the_assignment_that_cannot_be_stored() {
    let (text, summary) = run("rebalance-loop.yaml --seed 1 --allow unsafe-stop");
    // One rebalance fails every 100 ms for 50 s.
    let failed = summary.within("failed_rebalances", 450..=550);
    assert_eq!(text.head().count(" group rebalances failed"), failed);
    text.head().line(&["Cause", "could not store the assignment of group orders", "min.insync.replicas=3"]);
    summary.has_cause("assignment-not-stored");
}

#[test]
fn a_cluster_that_does_not_recover_is_degraded() {
    let (text, summary) = run(&format!("two-of-three-controllers-lost {SMALL}"));
    text.first_line().line(&["DEGRADED", "did not recover"]);
    text.head().line(&["violated in a way that the configuration allows", "L-ONE-CONTROLLER"]);
    assert_eq!((&summary.0["status"], &summary.0["recovered"]), (&"degraded".into(), &false.into()));
    summary.has_cause("no-quorum");
}

#[test]
fn a_loss_that_the_configuration_allows_is_degraded_even_in_quiet_mode() {
    let (text, summary) = run(&format!("power-loss-everywhere {SMALL}"));
    let lost = summary.within("lost_records", 1..=1_000);
    summary.has_cause("unflushed-data");
    for text in [text, Directory::new().sim(&format!("run power-loss-everywhere {SMALL} -q"), 0)] {
        text.first_line().line(&["DEGRADED"]);
        assert_eq!(text.first_line().count(" acknowledged records lost"), lost);
    }
}

#[test]
fn survey_leads_with_the_range_of_outage_loss_and_recovery() {
    let text =
        Directory::new().sim(&format!("survey stretch-cluster --cut 40s --duration 60s --seeds 0..2 {SMALL}"), 0);
    text.first_line().line(&["DEGRADED", "2 of 2", "could not write"]);
    text.head().line(&["Cause", "No side had a majority"]);
    text.line(&["min", "median", "max", "worst seed"]);
    let row = |label: &str| text.line(&[label]).replace(label, "").replace(" s", "");
    let metrics = |label| row(label).split_whitespace().take(3).flat_map(str::parse).collect::<Vec<f64>>();
    let outage = metrics("  write outage");
    assert!(outage.is_sorted() && outage[0] >= 40.0 && outage[2] <= 70.0, "{}", text.0);
    assert_eq!(metrics("  lost records"), [0.0; 3], "{}", text.0);
    // One producer's `delivery.timeout.ms` is shorter than the cut.
    assert!(metrics("  failed sends")[0] > 0.0, "{}", text.0);
    text.line(&["  recovery time"]);
    text.lacks("J-LOST-WRITE");
}

#[test]
fn each_gate_fails_run_survey_and_fuzz_only_beyond_its_limit() {
    let directory = Directory::new();
    let fuzz = "fuzz --scenario stretch-cluster --fault-budget none --keep-configuration --set acks=1 --duration 60s";
    // `harmed` loses records and stalls writes, but violates no invariant. `healthy` passes.
    for (harmed, healthy) in [
        ("run power-loss-everywhere --duration 100s", "run stretch-cluster --cut 500ms --duration 60s"),
        (
            "survey power-loss-everywhere --duration 100s --seeds 0..1",
            "survey stretch-cluster --cut 500ms --duration 60s --seeds 0..1",
        ),
        (&format!("{fuzz} --seeds 2..4"), &format!("{fuzz} --seeds 4..5")),
    ] {
        let generous = "--max-outage 1h --max-lost 100000 --min-availability 1%";
        directory.sim(&format!("{harmed} {SMALL} {generous}"), 0);
        // Campaigns apply the gates of a run, so one gate shows that they do.
        let count = if harmed.starts_with("run") || sweeps::enabled() { 3 } else { 1 };
        for gate in &["--max-outage 5s", "--max-lost 0", "--min-availability 99%"][..count] {
            directory.sim(&format!("{harmed} {SMALL} {gate}"), 1).head().line(&[&format!("(limit: {gate})")]);
        }
        directory.sim(&format!("{harmed} {SMALL} --fail-on degraded"), 1);
        directory.sim(&format!("{healthy} {SMALL} --fail-on degraded --max-lost 0"), 0).first_line().line(&["PASS"]);
    }
}

#[test]
fn a_cut_between_two_data_centres_with_a_witness_is_reported_at_its_full_length() {
    let (text, summary) = run("two-and-a-half-dc.yaml");
    text.first_line().line(&["DEGRADED", "dc1 was cut off from dc2"]);
    text.head().line(&["producers in dc1 and dc2 could not write to 4 of 8 partitions"]);
    summary.within("write_outage_ns", 120..=150);
    summary.has_cause("leader-unreachable");
    assert_eq!(text.head().count(" of 9,050 sends failed"), summary.within("failed_sends", 1..=1_000));
    text.head().line(&["acknowledged within 1 s during the faults"]);
    text.head().line(&["group g could not read from", "of 8 partitions"]);
    // The idle partitions of `__consumer_offsets` must not dilute this figure.
    let under_replicated = Text(text.line(&["8 partitions under-replicated for up to"]).to_owned());
    // The followers leave the ISRs 30 to 45 s into the 120 s network partition.
    assert!((75..=100).contains(&under_replicated.count(" s; maximum replication lag")), "{}", under_replicated.0);
}

#[test]
fn time_without_a_running_producer_counts_as_an_outage() {
    let (text, summary) = run(&format!("dr-active-passive {SMALL}"));
    // The operator fails over after 5 min, and the standby clients start within 30 to 90 s.
    assert_eq!(summary.within("write_outage_ns", 330..=390), summary.within("no_producer_ns", 330..=390));
    summary.within("availability_ppm", 0..=600_000);
    summary.has_cause("client-down");
    text.head().line(&["no producer was running for"]);
    text.lacks("zookeeper.session.timeout.ms");
}

#[test]
fn a_min_isr_that_the_lost_quorum_hides_is_advice_and_no_cause() {
    let cut = format!("stretch-cluster --cut 40s --duration 60s {SMALL}");
    let (text, summary) = run(&cut);
    summary.has_cause("no-quorum");
    text.head().line(&["Cause", "majority", "london 2, frankfurt 2"]);
    text.head().line(&["a witness", "min.insync.replicas=3 stops writes if a site fails"]);
    text.head().lacks("fewer than min.insync.replicas");
    let (text, summary) = run(&format!("{cut} --set min.insync.replicas=2"));
    summary.within("write_outage_ns", 40..=70);
    summary.has_cause("no-quorum");
    text.head().lacks("min.insync.replicas");
}

/// A directory with `loss.flt`, the recording of a loss under `acks=1`.
fn recorded_loss() -> Directory {
    let directory = Directory::new();
    directory.sim(&format!("run acks-1-loss {SMALL} --duration 90s --record loss.flt"), 1);
    directory
}

#[test]
fn shrink_keeps_acks_1_and_the_replication_factor() {
    let directory = recorded_loss();
    directory.sim(&format!("shrink loss.flt --runs {} --jobs 1 --out small.flt", sweeps::either(12, 40)), 0);
    let text = directory.sim("replay small.flt", 1);
    text.line(&["workload", "RF 4", "acks 1"]);
    text.line(&["Why", "acks=1"]);
}

#[test]
fn explain_starts_with_the_verdict_and_follows_a_lost_record() {
    let text = recorded_loss().sim("explain loss.flt", 1);
    text.first_line().line(&["Verdict", "FAIL"]);
    text.line(&["Cause", "acks=1"]);
    let (_, record) = text.0.split_once(text.line(&["One lost record of topic-0-"])).expect("the line is in the text");
    let record = Text(record.to_owned()).head();
    for step in ["cut london <-> frankfurt", "with acks=1", "reports success", "without the record", "It never reached"]
    {
        record.line(&[step]);
    }
}

#[test]
fn replay_prints_the_timeline() {
    let text = recorded_loss().sim("replay loss.flt", 1);
    text.line(&["Why", "acks=1"]);
    text.timeline().line(&["+20.000", "cut london <-> frankfurt"]);
    text.timeline().line(&["acknowledged record", "lost"]);
}

#[test]
fn fuzz_replay_and_explain_name_the_known_bug() {
    let directory = Directory::new();
    let fuzz = directory
        .sim(&format!("fuzz --scenario hw-truncation --keep-configuration --seeds 0..2 --duration 60s {SMALL}"), 1);
    let file = fuzz.line(&["  replay ", ".flt"]).rsplit(' ').next().expect("the command ends with a file");
    for text in [&fuzz, &directory.sim(&format!("replay {file}"), 1), &directory.sim(&format!("explain {file}"), 1)] {
        text.line(&["Known bug hw-truncation (KAFKA-1211"]);
    }
}

#[test]
fn fuzz_reports_that_it_does_not_check_expectations_on_generated_clusters() {
    let args = format!("fuzz kraft-stretch-cluster --seeds 0..1 --duration 60s {SMALL}");
    Directory::new().sim(&args, 0).line(&["Not checked", "expectation", "--max-outage"]);
}

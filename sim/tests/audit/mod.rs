//! `sim audit` names the causes, and its recommendation works when it is applied to the user's files.

mod applications;
mod assumptions;
mod cross_check;
mod findings;
mod fixes;
mod lead;

use std::fs;
use std::path::Path;

use serde_json::Value;

use crate::common::savings::LONG_POLLS;
use crate::common::{assert_exit, errors, parse_lines, sim, sim_line, test_dir, text, write};

fn json(dir: &Path, args: &[&str]) -> Vec<Value> {
    let line =
        format!("audit --seeds 0..1 --format json --partitions 2 --rate 2 {LONG_POLLS} --set phases.quiet_hold=2s");
    let output = sim(dir, &[&Vec::from_iter(line.split(' ')), args].concat());
    let lines = parse_lines(&text(&output));
    let is_met = lines.iter().any(|line| line["type"] == "audit" && line["goal_met"] == true);
    assert_exit(&output, i32::from(!is_met));
    lines
}

fn line<'a>(lines: &'a [Value], kind: &str) -> Option<&'a Value> {
    lines.iter().find(|line| line["type"] == kind)
}

#[test]
fn the_stretch_cluster_has_two_causes_and_meets_the_goal_after_the_recommended_edits() {
    let dir = test_dir();
    let files =
        scenarios::library::STRETCH_CLUSTER_BROKERS.iter().chain([&scenarios::library::STRETCH_CLUSTER_ZOO_CFG]);
    fs::create_dir(dir.path().join("stretch-cluster")).unwrap();
    files.for_each(|(path, content)| write(dir.path(), path, content));
    let before = json(dir.path(), &["--cluster", "stretch-cluster/*", "--goal-only", "--page", "audit.html"]);
    assert_eq!(line(&before, "audit").unwrap()["goal_met"], false);
    let lost = line(&before, "failure").unwrap();
    let causes: Vec<&str> = lost["causes"].as_array().unwrap().iter().map(|it| it["id"].as_str().unwrap()).collect();
    assert!(lost["failure"] == "london lost" && causes.contains(&"no-quorum"), "{lost}");
    assert!(["no-quorum", "min-isr"].iter().all(|id| before.iter().any(|line| line["id"] == *id)), "{before:?}");
    assert!(fs::read_to_string(dir.path().join("audit.html")).unwrap().contains("Set min.insync.replicas=2"));

    for edit in line(&before, "recommendation").unwrap()["edits"].as_array().unwrap() {
        let Some(path) = edit["file"].as_str().map(|file| dir.path().join(file)) else { continue };
        let (old, new) = (fs::read_to_string(&path).unwrap(), edit["text"].as_str().unwrap());
        let mut lines: Vec<&str> = old.lines().collect();
        match edit["line"].as_u64() {
            Some(number) => lines[number as usize - 1] = new,
            None => lines.push(new),
        }
        fs::write(path, lines.join("\n")).unwrap();
    }
    let after = json(dir.path(), &["--cluster", "stretch-cluster/*", "--check"]);
    let isolated = after.iter().find(|line| line["failure"] == "witness isolated").expect("the witness has a site");
    assert_eq!(isolated["status"], "pass", "no client runs there");
    assert_eq!(
        (&line(&after, "audit").unwrap()["goal_met"], line(&after, "recommendation")),
        (&Value::Bool(true), None)
    );
}

#[test]
fn a_healthy_three_zone_cluster_gets_no_recommendation() {
    let output = sim_line(test_dir().path(), &format!("audit three-zones --seeds 0..1 --check --rate 2 {LONG_POLLS}"));
    let report = text(&output);
    assert!(
        output.status.success() && report.starts_with("GOAL MET") && !report.contains("Recommendation"),
        "{report}"
    );
    for failure in [
        "zone-c lost",
        "zone-b isolated",
        "link zone-a / zone-c cut",
        "cut one way",
        "zone-a slow",
        "controller killed",
        "broker killed",
        "rolling restart",
    ] {
        assert!(report.contains(failure), "{failure}: {report}");
    }
}

#[test]
fn a_failure_can_be_printed_as_a_scenario_and_bad_input_is_refused() {
    let dir = test_dir();
    for failure in
        ["london-lost", "london-isolated", "london-cut-one-way", "london-slow", "broker-killed", "rolling-restart"]
    {
        let shown = text(&sim(dir.path(), &["audit", "stretch-cluster", "--show", failure]));
        assert!(scenarios::Scenario::parse(failure, &shown).is_ok_and(|it| !it.faults.is_empty()), "{shown}");
    }
    for (args, message) in [
        (&["two-clusters", "--out", "x.yaml"][..], "one cluster"),
        (&["stretch-cluster", "--show", "x"], "london-lost"),
        (&["stretch-cluster", "--survive", "link-cut"], "too few sites"),
    ] {
        let output = sim(dir.path(), &[&["audit"], args].concat());
        assert!(output.status.code() == Some(2) && errors(&output).contains(message), "{}", errors(&output));
    }
}

#[test]
fn the_emergency_steps_restore_writes_when_their_scenario_is_run() {
    let dir = test_dir();
    let lines = json(
        dir.path(),
        &[
            "stretch-cluster",
            "--emergency",
            "--goal-only",
            "--survive",
            "site-lost,site-isolated,slow-site,broker-killed",
        ],
    );
    let emergency =
        |name: &str| &lines.iter().find(|line| line["failure"] == name).expect("it is audited")["emergency"];
    assert!(emergency("london slow").is_null() && emergency("broker killed").is_null());
    assert!(
        emergency("london isolated")["remedy"].is_null() && emergency("london isolated")["obstacle"] == "no-quorum"
    );
    let remedy = &emergency("london lost")["remedy"];
    assert_eq!(remedy["measures"], serde_json::json!(["force-quorum", "lower-min-isr"]));
    assert_eq!((remedy["lost_records"].as_u64(), remedy["in_sync_replicas"].as_u64()), (Some(0), Some(2)));

    write(dir.path(), "remedy.yaml", remedy["scenario"].as_str().unwrap());
    let seed = remedy["worst_seed"].to_string();
    let run = text(&sim(dir.path(), &["run", "remedy.yaml", "--seed", &seed, "--keep-going", "--format", "json"]));
    let run = parse_lines(&run);
    let expected = 60_000_000_000 + remedy["resumes_after_ns"].as_u64().unwrap();
    let outage = line(&run, "summary").unwrap()["write_outage_ns"].as_u64().unwrap();
    assert!(outage.abs_diff(expected) < 2_000_000_000, "{outage} ns, expected {expected}");
}

#[test]
fn risks_of_a_library_are_listed_with_fixes_in_its_own_terms() {
    let lines = json(
        test_dir().path(),
        &[
            "three-zones",
            "--set",
            "producer.client=sarama",
            "--set",
            "acks=all",
            "--goal-only",
            "--survive",
            "broker-killed",
        ],
    );
    let risk = line(&lines, "risk").expect("sarama gives up after three retries");
    assert_eq!(risk["id"], "sarama-retries");
    assert!(risk["fix"].as_str().unwrap().contains("config.Producer.Retry.Max"), "{risk}");
}

#[test]
fn a_group_that_cannot_commit_gets_more_replicas_of_its_offsets() {
    let files = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/verdicts/witness");
    let lines = json(test_dir().path(), &["--cluster", files, "--goal-only"]);
    let missed = lines.iter().find(|line| line["meets_goal"] == false).expect("the loss of one site stops the group");
    assert!(missed["causes"][0]["text"].as_str().unwrap().contains("__consumer_offsets"), "{missed}");
    let changes = line(&lines, "recommendation").unwrap()["changes"].to_string();
    assert!(changes.contains("offsets.topic.replication.factor") && !changes.contains("min.insync"), "{changes}");
}

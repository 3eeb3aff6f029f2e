//! JSON output: the line types and their fields. Fields may be added.

use std::path::Path;

use serde_json::Value;

use super::{sim, temp_dir_with};

/// Runs a command and returns its JSON lines.
fn lines(dir: &Path, typed: &str) -> Vec<Value> {
    let output = sim(dir, &typed.split(' ').collect::<Vec<_>>()).output().expect("the binary runs");
    let text = String::from_utf8(output.stdout).expect("JSON is UTF-8");
    text.lines().map(|line| serde_json::from_str(line).unwrap_or_else(|error| panic!("{error}: {line}"))).collect()
}

/// Asserts that a value has all `fields`, each a name or a path such as `what/kind`.
fn assert_has_fields(value: &Value, fields: &str) {
    for field in fields.split(' ') {
        assert!(value.pointer(&format!("/{field}")).is_some(), "`{field}` is missing in {value}");
    }
}

/// Returns the first line of the given type.
fn first<'a>(lines: &'a [Value], of: &str) -> &'a Value {
    lines.iter().find(|line| line["type"] == of).unwrap_or_else(|| panic!("there is no line of type `{of}`"))
}

#[test]
fn a_run_has_its_lines_and_fields() {
    let dir = temp_dir_with(&["lossy.yaml"]);
    let run = lines(dir.path(), "run lossy.yaml --seed 1 --format json");
    let fields = [
        ("run", "format observations build scenario seed start_up_seed warm_up_ns faults_end_ns"),
        ("run", "processes/0/id processes/0/name processes/0/host processes/0/site"),
        ("run", "schedule/0/fault schedule/0/at_ns schedule/0/for_ns schedule/0/text"),
        ("observation", "at process incarnation what/kind"),
        ("law", "law outcome judged permitted longest_wait_ns"),
        ("expectation", "expectation met what"),
        ("figures", "figures/counts/sent figures/availability_ppm controllers_ns recovery_ns service"),
        ("end", "at events fingerprint exit replay"),
    ];
    for (of, fields) in fields {
        assert_has_fields(first(&run, of), fields);
    }
    let end = first(&run, "end");
    assert_eq!((&end["exit"], &end["replay"]), (&1.into(), &"lossy-1.flt".into()));
    assert!(run.iter().any(|line| line["type"] == "expectation" && line["met"] == false));
    let broken = lines(dir.path(), "run no-min-isr --format json --no-observations");
    let invariant = broken.iter().find(|line| line["outcome"] == "broken").expect("an invariant is violated");
    assert_has_fields(invariant, "law judged permitted at what state");
}

#[test]
fn replay_odds_and_shrink_have_their_fields() {
    let dir = temp_dir_with(&["lossy.yaml", "tiny.yaml"]);
    let ask = |typed: &str| lines(dir.path(), typed);
    ask("run lossy.yaml --seed 1 -q --record lossy.flt --format json");
    let replay = ask("replay lossy.flt --format json");
    assert_has_fields(first(&replay, "replay"), "same checkpoints fingerprint violation");
    let odds = ask("odds lossy.flt --futures 2 --moments 2 --refine 0 --jobs 1 --format json");
    assert_has_fields(first(&odds, "moment"), "at futures broke broke_another low_ppm high_ppm");
    assert_has_fields(first(&odds, "odds"), "law broken_at start jump");
    let shrunk = ask("shrink lossy.flt --runs 4 --format json");
    assert_has_fields(
        first(&shrunk, "shrunk"),
        "law at_ns what figures runs wasted seconds one_minimal cut robust other_seeds",
    );
    assert_has_fields(first(&shrunk, "shrunk"), "record scenario");
    let twice = ask("run tiny.yaml --check-determinism --format json");
    assert_eq!(first(&twice, "determinism")["same"], true);
    assert_has_fields(&twice[0], "difference");
}

#[test]
fn a_measured_case_has_its_fields() {
    let dir = temp_dir_with(&[]);
    let measured = include_str!("../../data/zookeeper-3.8.0.jsonl").lines().next().expect("there are measured runs");
    std::fs::write(dir.path().join("measured.jsonl"), measured).expect("a file can be written");
    let checked = lines(dir.path(), "fidelity --data measured.jsonl --seeds 2 --format json");
    let case = checked.iter().find(|line| line.get("case").is_some()).expect("the case is reported");
    assert_has_fields(
        case,
        "case real_runs simulated_runs findings/0/metric findings/0/real findings/0/simulated findings/0/agree",
    );
    assert_has_fields(case, "findings/0/remark findings/0/p");
    assert_has_fields(checked.last().expect("the last line has the chance statistics"), "mean high");
}

#[test]
fn a_campaign_has_its_summary_and_files() {
    let dir = temp_dir_with(&[]);
    let wanted = "--seeds 0..2 --defect no-min-isr --duration 5s --jobs 1 --out out --json f.json --junit f.xml";
    let campaign = sim(dir.path(), &[&["fuzz"], &*wanted.split(' ').collect::<Vec<_>>()].concat()).output();
    assert_eq!(campaign.expect("the binary runs").status.code(), Some(1), "one of the seeds violates the invariant");
    let read = |name: &str| std::fs::read_to_string(dir.path().join(name)).unwrap_or_else(|e| panic!("{name}: {e}"));
    let summary: Value = serde_json::from_str(&read("f.json")).expect("it is JSON");
    assert_has_fields(
        &summary,
        "type build scenario profile configuration strategy seeds shard interrupted schedules failures panics",
    );
    assert_has_fields(
        &summary,
        "inputs virtual_ns fingerprint reached run_now/schedules_per_second run_now/peak_memory_bytes",
    );
    let group = &summary["groups"][0];
    assert_has_fields(group, "law signature smallest_seed faults at_ns what replay repeat schedules");
    assert!(read("f.xml").contains("<testsuite"));
    assert!(!read("out/results.jsonl").is_empty());
    let replay = group["replay"].as_str().expect("a failure has a replay file");
    assert!(dir.path().join("out").join(replay).is_file(), "{replay}");
}

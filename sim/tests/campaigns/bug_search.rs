//! `sim defects hunt` gives each bug its own conditions, and reports them.

use serde_json::{Value, json};

use crate::common::{assert_exit, assert_refused, parse_lines, sim_line, test_dir, text};

fn hunt(arguments: &str) -> Vec<Value> {
    let line = format!("defects hunt {arguments} --at-least 1 --shrink 0s --format json");
    parse_lines(&text(&sim_line(test_dir().path(), &line)))
}

#[test]
fn finds_are_counted_by_the_help_that_their_search_got() {
    assert_eq!(hunt("unfence-needs-log-end --within 1")[0]["settings"][0], "kafka.version=3.9.1");

    let lines = hunt("producer-ids-repeated offsets-applied-late stale-offsets-after-abort --within 9");
    assert_eq!(lines[1]["profile"], "applications");
    assert_eq!(lines[2]["kinds"], json!(["isolate-coordinator"]));
    assert_eq!(lines[3]["found_by_scope"], json!({"generated": 1, "scenario": 1, "narrowed": 1}));
}

#[test]
fn a_profile_selects_generated_clusters() {
    let line = &hunt("stale-offsets-after-abort --profile wan --within 1")[0];
    assert_eq!(json!([line["scope"], line["profile"], line["kinds"]]), json!(["generated", "wan", []]));
}

#[test]
fn a_pool_attributes_each_failure_to_one_of_its_bugs() {
    let line = "defects hunt no-min-isr forgotten-fetched-epoch --pool 0..16 --format json";
    let lines = parse_lines(&text(&sim_line(test_dir().path(), line)));
    let [common, unreachable, summary] = &lines[..] else { panic!("{lines:?}") };
    assert!(common["seeds"].as_array().unwrap().len() > 2, "{common}");
    assert!(common["clusters"] == 1 || common["clusters"] == 2, "{common}");
    assert_eq!(unreachable["seeds"], json!([]));
    assert_eq!((&summary["schedules"], &summary["finds"]), (&json!(16), &common["clusters"]));
    assert!(summary["finds_per_cpu_second"].as_f64().unwrap() > 0.0);
}

#[test]
fn the_migration_profile_needs_a_cluster_that_migrates() {
    let dir = test_dir();
    let search = |bug| sim_line(dir.path(), &format!("defects hunt {bug} --profile migration --within 1 --shrink 0s"));
    assert_exit(&search("producer-ids-repeated"), 0);
    assert_refused(&search("no-min-isr"), "does not migrate");
}

//! `sim compare` and `sim outcomes`.

use serde_json::Value;

use crate::common::{assert_contains, assert_exit, sim, test_dir, text};
use crate::runs::what_if::typed;

const SMALL: &str = "--topics 1 --partitions 4 --rate 10";

fn json_lines(command: &str) -> Vec<Value> {
    let (status, printed) = typed(&format!("{command} --format json"));
    assert_eq!(status, Some(0), "{printed}");
    printed.lines().filter(|line| line.starts_with('{')).map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// Returns the words of the first line whose first word is `key`.
fn row<'a>(printed: &'a str, key: &str) -> Vec<&'a str> {
    let mut rows = printed.lines().map(|line| line.split_whitespace().collect::<Vec<_>>());
    rows.find(|words| words.first() == Some(&key)).unwrap_or_else(|| panic!("no row `{key}` in:\n{printed}"))
}

#[test]
fn compare_lists_the_settings_that_confound_it_and_no_interval_for_one_seed() {
    let (_, printed) = typed(&format!("compare stretch-cluster kraft-stretch-cluster --cut 20s --seeds 1 {SMALL}"));
    assert_eq!(row(&printed, "min.insync.replicas"), ["min.insync.replicas", "3", "2"]);
    assert_eq!(row(&printed, "layout.voters").join(" "), "layout.voters london 2, frankfurt 2 london 2, frankfurt 1");
    assert!(!printed.contains("95 %"), "{printed}");
}

#[test]
fn the_documented_pair_of_modes_has_the_same_voters_and_guarantees() {
    let pair = "compare three-zookeepers-2-1 kraft-stretch-cluster --set min.insync.replicas=2";
    let lines = json_lines(&format!("{pair} --cut 5s --seeds 1 {SMALL}"));
    let keys: Vec<&str> = lines.iter().filter_map(|line| line["key"].as_str()).collect();
    assert!(keys.contains(&"mode"), "{keys:?}");
    for key in ["min.insync.replicas", "replication.factor", "acks", "layout.voters", "layout.brokers", "wan"] {
        assert!(!keys.contains(&key), "{key} differs");
    }
}

#[test]
fn vary_runs_each_value_on_the_same_seeds_and_agrees_with_run() {
    let common = format!("three-zones --cut 40s --cut-site zone-a {SMALL}");
    let lines = json_lines(&format!("compare {common} --vary acks=all,1 --allow lost-records --seeds 3..8"));
    let variants: Vec<&Value> = lines.iter().filter(|line| line["type"] == "variant").collect();
    let [safe, lossy] = variants[..] else { panic!("{lines:?}") };
    assert_eq!((&safe["name"], &safe["worst"]["lost_records"]), (&"acks=all".into(), &0.into()));
    assert_eq!(lossy["causes"][0]["id"], "acks-1", "{lossy}");
    let lost = lines.iter().find(|line| line["metric"] == "records acknowledged and lost").expect("the old name stays");
    assert_eq!((&lost["significant"], &lost["seeds"]), (&true.into(), &5.into()), "{lost}");
    let (_, run) =
        typed(&format!("run {common} --set acks=1 --seed {} --format json --no-observations", lossy["worst_seed"]));
    let summary = run.lines().find(|line| line.contains(r#""type":"summary""#)).expect("a run has a summary");
    let summary: Value = serde_json::from_str(summary).unwrap();
    for field in ["lost_records", "write_outage_ns"] {
        assert_eq!(summary[field], lossy["worst"][field], "{field}");
    }
}

#[test]
fn vary_takes_cluster_files_and_writes_a_page() {
    let dir = test_dir();
    let files = concat!(env!("CARGO_MANIFEST_DIR"), "/../scenarios/library/stretch-cluster");
    let flags =
        format!("--set replication.factor=2 --vary min.insync.replicas=1,2 --cut 5s --seeds 1 --page c.html {SMALL}");
    let words: Vec<&str> = ["compare", "--cluster", files].into_iter().chain(flags.split(' ')).collect();
    let output = sim(dir.path(), &words);
    assert_exit(&output, 0);
    assert_contains(&text(&output).replace('\'', ""), &["--set replication.factor=2 --set min.insync.replicas=2"]);
    let page = std::fs::read_to_string(dir.path().join("c.html")).expect("the page was written");
    assert_contains(&page, &["Settings that differ", "min.insync.replicas=1"]);
}

#[test]
fn compare_refuses_invalid_comparisons() {
    for (flags, expected) in [
        ("three-zones", "--vary"),
        ("three-zones --vary acks=1", "two or more different values"),
        ("three-zones --vary acks=1,2", "--vary acks=2: expected 0, 1 or all"),
        ("three-zones --set retries=1 --vary acks=1,2", "--vary acks=2:"),
        ("three-zones --set acks=2 --vary acks=0,1", "--set acks=2:"),
        ("three-zones --vary acks=all,-1", "all variants are identical"),
        ("three-zones --vary acks=0,1 --vary acks=1,all", "given twice"),
        ("three-zones --vary rate=1,2,3,4,5,6 --vary topics=1,2,3,4,5,6", "36 combinations; at most 32"),
    ] {
        let (status, printed) = typed(&format!("compare {flags}"));
        assert_eq!(status, Some(2), "{flags}: {printed}");
        assert_contains(&printed, &[expected]);
    }
}

#[test]
fn outcomes_marks_a_split_brain_in_its_first_table() {
    let dir = test_dir();
    let words = ["outcomes", "--variant", "own-quorums", "--cut", "30s", "--seeds", "0..2", "--page", "o.html"];
    let printed = text(&sim(dir.path(), &words));
    let first = printed.lines().find(|line| line.starts_with("| own-quorums")).expect("it has a row");
    assert_contains(first, &["FAIL", "outage ", " lost", "split brain"]);
    let page = std::fs::read_to_string(dir.path().join("o.html")).expect("the page was written");
    assert_contains(&page, &[r#""verdict":"FAIL"#, "site failures: the London/Frankfurt example cluster"]);
    assert!(!page.contains(r#""tone":"good""#), "no cell may be green");
}

#[test]
fn outcomes_covers_three_zones_and_a_witness() {
    let (_, zones) = typed("outcomes three-zones --variant power-loss-zone-b --cut forever --seeds 1");
    assert_contains(&zones, &["| power-loss-zone-b | ", "0 lost", "recovers within"]);
    let (_, isolated) = typed("outcomes three-zones --variant isolate-zone-b --cut forever --seeds 1");
    assert_contains(&isolated, &["outage at least "]);
    let (_, witness) = typed("outcomes two-sites-witness --variant link-dc1-dc2 --cut 2m --seeds 1");
    assert_contains(&witness, &["| link-dc1-dc2 | DEGRADED; outage 2 min"]);
    let (status, printed) = typed("outcomes three-zones --variant isolate-zone-x");
    assert_eq!(status, Some(2));
    assert_contains(&printed, &["isolate-zone-a", "link-zone-b-zone-c"]);
}

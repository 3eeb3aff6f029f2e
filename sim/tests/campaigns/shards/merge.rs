//! `sim merge`.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde_json::Value;

use super::{Ran, SMALL, sim};
use crate::common::{parse_lines, test_dir};

const OUTPUTS: &str = "--out out --junit junit.xml --json summary.json --annotate github";
const FAILING: &str = "fuzz --seeds 3..30 --defect no-min-isr --profile disk";

/// Returns everything that a campaign has written, apart from its speed and the order of its results.
fn outputs(directory: &Path, ran: &Ran) -> BTreeMap<String, String> {
    let read = |name: &str| fs::read(directory.join(name)).unwrap_or_else(|error| panic!("{name}: {error}"));
    let text = |name: &str| String::from_utf8(read(name)).unwrap();
    let mut all = BTreeMap::new();
    for name in ["junit.xml", "out/index.html", "out/campaign.json", "out/command.json"] {
        all.insert(name.to_owned(), text(name));
    }
    for file in fs::read_dir(directory.join("out/failures")).unwrap() {
        let name = format!("out/failures/{}", file.unwrap().file_name().display());
        all.insert(name.clone(), read(&name).escape_ascii().to_string());
    }
    // A seed's last line replaces its earlier ones.
    let by_seed = |line: Value| (line["seed"].as_u64(), line.to_string());
    let results: BTreeMap<_, _> = parse_lines(&text("out/results.jsonl")).into_iter().map(by_seed).collect();
    let results: Vec<String> = results.into_values().collect();
    let mut summary: Value = serde_json::from_slice(&read("summary.json")).unwrap();
    summary["run_now"].take();
    let report = ran.stdout.split_inclusive('\n').filter(|line| !line.contains("this command ran ")).collect();
    all.extend(
        [("results", results.join("\n")), ("summary", summary.to_string()), ("report", report)]
            .map(|(name, text)| (name.to_owned(), text)),
    );
    all
}

/// Checks that three shards run with `sharded` and merged with `flags` equal one run of `single`, which must fail.
/// Returns the outputs.
#[track_caller]
fn assert_merges_like(sharded: &str, flags: &str, single: &str) -> BTreeMap<String, String> {
    let (one, many) = (test_dir(), test_dir());
    let expected = outputs(one.path(), &sim(one.path(), &format!("{single} {SMALL} {OUTPUTS}")).exits_with(1));
    for shard in 1..=3 {
        sim(many.path(), &format!("{sharded} {SMALL} --shard {shard}/3 --out {shard}"));
    }
    // Merging again, or resuming the merged campaign, changes nothing.
    let merge = format!("merge 3 1 2 {flags} {OUTPUTS}");
    for command in [&merge, &merge, &format!("{single} {SMALL} {OUTPUTS}")] {
        let ran = sim(many.path(), command).exits_with(1);
        assert!(!ran.stdout.contains("run now"), "{}", ran.stdout);
        let found = outputs(many.path(), &ran);
        assert!(found.keys().eq(expected.keys()), "{command}: {:?}", found.keys());
        for (name, text) in &found {
            assert_eq!(text, &expected[name], "{command}: {name}");
        }
    }
    expected
}

#[test]
fn merged_shards_equal_a_single_campaign() {
    let outputs = assert_merges_like(FAILING, "", FAILING);
    assert!(outputs.keys().any(|name| name.ends_with(".flt")));
    assert!(outputs["report"].contains("::error title=") && outputs["junit.xml"].contains("--defect no-min-isr"));
}

#[test]
fn a_merged_survey_keeps_the_gates_of_its_shards() {
    let survey = "survey stretch-cluster --seeds 0..4 --topics 1 --min-availability 100% --max-outage 1ms";
    assert!(assert_merges_like(survey, "", survey)["report"].contains("--max-outage 1ms"));
}

#[test]
fn the_gates_of_a_merge_replace_those_of_the_shards() {
    let fuzz = "fuzz --seeds 7..17";
    let gate = "--max-outage 1ms";
    assert_merges_like(&format!("{fuzz} --max-lost 99999"), gate, &format!("{fuzz} {gate}"));
}

#[test]
fn shards_without_seeds_or_without_an_end_are_complete() {
    let directory = test_dir();
    let run = |line: &str| sim(directory.path(), &format!("{line} {SMALL}"));
    run("fuzz --seeds 7..9 --shard 1/3 --out a").exits_with(0);
    run("fuzz --seeds 7..9 --shard 2/3 --out b").exits_with(0);
    run("fuzz --seeds 7..9 --shard 3/3 --out c").assert_refused("3 shards need at least 24 seeds");
    run("survey --seeds 0..2 --shard 3/3").assert_refused("3 shards need at least 3 seeds");
    assert!(sim(directory.path(), "merge a b --out ab").exits_with(0).stdout.contains("0 of 2 schedules failed"));
    for shard in ["a", "b"] {
        // `--for` without `--seeds` stores no end.
        edit(&directory.path().join(shard).join("campaign.json"), |text| text.replace("\"to\": 9", "\"to\": null"));
    }
    sim(directory.path(), "merge a b --out endless").assert_refused("missing shard 3/3");
    for shard in ["a", "b"] {
        let path = directory.path().join(shard).join("campaign.json");
        edit(&path, |text| text.replace("    3\n  ]", "    2\n  ]"));
    }
    assert!(sim(directory.path(), "merge a b --out endless").exits_with(0).stdout.contains("seeds 7..,"));
}

fn edit(path: &Path, change: impl FnOnce(&str) -> String) {
    let before = fs::read_to_string(path).unwrap();
    let after = change(&before);
    assert_ne!(after, before, "{}", path.display());
    fs::write(path, after).unwrap();
}

#[test]
fn shards_that_do_not_belong_together_are_named_and_nothing_is_written() {
    let directory = test_dir();
    let at = |name: &str| directory.path().join(name);
    let shard = |flags: &str| sim(directory.path(), &format!("fuzz --seeds 7..17 {SMALL} {flags}")).exits_with(0);
    let refused = |shards: &str, expected: &str| {
        sim(directory.path(), &format!("merge {shards} --out out --junit junit.xml")).assert_refused(expected);
        assert!(!at("out").exists() && !at("junit.xml").exists());
    };
    for flags in ["1/3 --out a", "2/3 --out b", "3/3 --out c", "3/3 --out twin", "3/4 --out quarter"] {
        shard(&format!("--shard {flags}"));
    }
    shard("--shard 3/3 --profile wan --out wan");
    shard("--shard 3/3 --max-lost 99999 --out gated");
    refused("b", "missing shards 1/3, 3/3\n");
    refused("a c twin", "duplicate shard 3/3: c, twin\n  missing shard 2/3\n");
    refused("a b quarter", "quarter is one of 4 shards, but a is one of 3");
    refused("a b wan", "wan was run with other options than a (profile: was everything, now wan)");
    refused("a b gated", "gated was run with `--max-lost 99999`, but a with no gate");
    refused("a b c --max-lost 0", "which a did not measure");
    refused("a b c absent", "absent holds no campaign");
    sim(directory.path(), "merge a b c --out a").assert_refused("a holds another campaign");

    let build = sim::build_identity();
    edit(&at("twin/campaign.json"), |text| text.replace(&build, "faultline 0.0.1"));
    refused("a b twin", &format!("twin is from build faultline 0.0.1, but a is from {build}"));
    fs::write(at("twin/results.jsonl"), "").unwrap();
    shard("--shard 3/3 --out twin");
    refused("twin", "twin has results of two builds");

    edit(&at("b/results.jsonl"), |text| text[..text.len() - 9].to_owned());
    refused("a b c", "incomplete shard 2/3: b has 7 results and lacks seed 15");
    shard("--shard 2/3 --out b");
    fs::remove_file(at("b/command.json")).unwrap();
    refused("a b c", "b does not record its command");
    shard("--shard 2/3 --out b");
    sim(directory.path(), "merge a b c --out whole").exits_with(0);

    edit(&at("a/campaign.json"), |text| text.replace("    3\n  ]", "    0\n  ]"));
    refused("a b c", "there is no shard 1/0");
}

#[test]
fn a_missing_replay_file_is_named() {
    let directory = test_dir();
    sim(directory.path(), &format!("{FAILING} {SMALL} --out a")).exits_with(1);
    fs::remove_dir_all(directory.path().join("a/failures")).unwrap();
    sim(directory.path(), "merge a --out out").assert_refused(".flt is missing");
    assert!(!directory.path().join("out").exists());
}

//! The campaign directories of every release resume and merge.

use serde_json::{Value, json};

use super::release::{Directory, assert_has};
use super::{released, run, temp_dir_with};

const FIRST: &str = "faultline 0.1.0 (without assertions)";
const SECOND: &str = "faultline 0.1.0 (6c528cb)";
const THIRD: &str = "faultline 0.1.0 (83fc46e)";
const FOURTH: &str = "faultline 0.1.0 (f5854cf)";
const STORED: &str = "resumes with its stored scenario";
const REFUSED: &str = "holds another campaign";

/// Returns the name and text of each built-in scenario of a release.
fn library(release: &str) -> Vec<(String, String)> {
    let directory = if release == "35fe9e5" { released("library") } else { released(release).join("library") };
    let mut scenarios = Vec::new();
    for entry in std::fs::read_dir(directory).unwrap() {
        let text = std::fs::read_to_string(entry.unwrap().path()).unwrap();
        scenarios.push((text.lines().next().unwrap().replace("name: ", ""), text));
    }
    scenarios.sort();
    scenarios
}

/// Returns the `campaign.json` of `sim fuzz --scenario NAME --seeds 0..1` in the first two releases.
fn spec(build: &str, name: &str, scenario: &str) -> Value {
    json!({
        "build": build, "name": name, "scenario": scenario, "profile": "everything", "configuration": "drawn",
        "strategy": "random", "from": 0, "to": 1, "shard": [1, 1]
    })
}

/// Writes a campaign directory in which seed 0 has failed.
fn store(directory: &Directory, out: &str, spec: &Value) {
    let failure = json!({"law": "J-LOST-WRITE", "at_ns": 9, "what": "an old loss", "signature": "", "faults": 2});
    let result = json!({"seed": 0, "fingerprint": 17, "inputs": 5, "virtual_ns": 9, "reached": [], "failure": failure});
    directory.write(&format!("{out}/campaign.json"), &spec.to_string());
    directory.write(&format!("{out}/results.jsonl"), &format!("{result}\n"));
}

/// Returns the files of 6c528cb, with a campaign on `no-min-isr` in `out` that has the first of two seeds.
fn half_finished(configuration: &str) -> Directory {
    let directory = Directory::of("6c528cb");
    let (name, scenario) = library("6c528cb").into_iter().find(|(name, _)| name == "no-min-isr").unwrap();
    let mut spec = spec(SECOND, &name, &scenario);
    spec["configuration"] = json!(configuration);
    spec["to"] = json!(2);
    store(&directory, "out", &spec);
    directory
}

#[test]
fn a_campaign_on_any_former_built_in_scenario_resumes() {
    for (release, build, count) in [("35fe9e5", FIRST, 64), ("6c528cb", SECOND, 103)] {
        let directory = Directory::of(release);
        let library = library(release);
        assert_eq!(library.len(), count);
        for (name, scenario) in library.into_iter().step_by(sweeps::either(8, 1)) {
            store(&directory, &name, &spec(build, &name, &scenario));
            let printed = directory.sim(&format!("fuzz --scenario {name} --seeds 0..1 --jobs 1 --out {name}"), &[1]);
            assert_has(&printed, &["an old loss", "1 result from", release]);
        }
    }
}

#[test]
fn a_resumed_survey_runs_and_names_its_stored_scenario() {
    let directory = half_finished("as-written");
    // The second time, the builds and the command come from the directory.
    for _ in 0..2 {
        let printed = directory.sim("survey no-min-isr --seeds 0..2 --jobs 1 --out out --json out.json", &[1]);
        for text in [printed, directory.read("out/index.html"), directory.read("out.json")] {
            assert_has(&text, &[STORED, "phases.random_timers", &format!("--seed 0 # with {SECOND}")]);
        }
        assert_eq!(directory.json("out.json")["builds"], json!({SECOND: 1, sim::build_identity(): 1}));
    }
    let record = replay::file::read(&directory.path("out/failures/1.flt")).unwrap();
    assert!(record.scenario.phases.random_timers, "the current built-in scenario turns them off");
    let repeated = directory.line(directory.json("out.json")["groups"][1]["repeat"].as_str().unwrap(), 1, "end");
    assert_eq!(repeated["fingerprint"], format!("{:016x}", record.outcome.fingerprint));
}

#[test]
fn the_printed_command_repeats_a_seed_of_a_resumed_campaign() {
    for (configuration, flag) in [("drawn", ""), ("kept", "--keep-configuration")] {
        let directory = half_finished(configuration);
        // The gate makes the new seed fail, so that its command is printed.
        let flags = "--min-availability 100% --seeds 0..2 --jobs 1 --out out --json out.json";
        directory.sim(&format!("fuzz --scenario no-min-isr {flag} {flags}"), &[1]);
        let summary = directory.json("out.json");
        let [old, new] = [0, 1].map(|group| summary["groups"][group]["repeat"].as_str().unwrap());
        assert!(!old.contains("--steady") && !old.contains("--min-availability"), "6c528cb lacks these flags: {old}");
        let result: Value = serde_json::from_str(directory.read("out/results.jsonl").lines().last().unwrap()).unwrap();
        assert_has(&directory.sim(new, &[1]), &[&format!("{:016x}", result["fingerprint"].as_u64().unwrap())]);
    }
}

#[test]
fn other_flags_and_edited_files_do_not_resume_an_old_campaign() {
    let directory = half_finished("as-written");
    let flags =
        ["--duration 9m", "--topics 7", "--partitions 7", "--rate 7", "--known-breach R-ACK-RULE", "--set linger.ms=7"];
    for flag in flags {
        assert_has(&directory.sim(&format!("survey no-min-isr {flag} --seeds 0..2 --out out"), &[2]), &[REFUSED]);
    }
    directory.write("mine.yaml", directory.json("out/campaign.json")["scenario"].as_str().unwrap());
    directory.replace("mine.yaml", "record_size: 1kB", "record_size: 2kB");
    let refusal = directory.sim("survey mine.yaml --seeds 0..2 --out out", &[2]);
    assert_has(&refusal, &[REFUSED, "workload.record_size: was 1kB, now 2kB"]);
    assert_has(&directory.sim(refusal.split_once("run: ").unwrap().1, &[1]), &["an old loss", "2 of 2 runs failed"]);
    // The stored campaign was started with `--duration 20s`.
    for flags in ["", "--duration 20s --defect no-min-isr"] {
        assert_has(&directory.sim(&format!("fuzz --seeds 0..2 {flags} --out campaign"), &[2]), &[REFUSED]);
    }
}

#[test]
fn the_stored_command_distinguishes_a_changed_scenario_from_a_dropped_flag() {
    let directory = Directory::of("83fc46e");
    let survey = "survey no-min-isr --seeds 0..1 --jobs 1 --out out";
    directory.sim(&format!("{survey} --set linger.ms=7"), &[1]);
    directory.replace("out/campaign.json", &sim::build_identity(), THIRD);
    assert_has(&directory.sim(survey, &[2]), &[REFUSED]);
    directory.replace("out/command.json", r#","--set","linger.ms=7""#, "");
    assert_has(&directory.sim(survey, &[1]), &[STORED, "linger.ms: was 7"]);
}

#[test]
fn the_stored_campaigns_keep_their_results() {
    let campaigns = [
        ("6c528cb", "--seeds 0..2 --duration 20s", json!({SECOND: 2})),
        (
            "83fc46e",
            "kraft-stretch-cluster --profile applications --seeds 0..4",
            json!({THIRD: 2, sim::build_identity(): 2}),
        ),
        (
            "f5854cfa",
            "keys.yaml --fault-budget one-site --max-lost 0 --allow-known-bugs --seeds 0..4",
            json!({FOURTH: 3, sim::build_identity(): 1}),
        ),
    ];
    for (release, flags, builds) in campaigns {
        let directory = Directory::of(release);
        let before = directory.read("campaign/results.jsonl");
        directory.sim(&format!("fuzz {flags} --jobs 1 --out campaign --json out.json"), &[0, 1]);
        assert!(directory.read("campaign/results.jsonl").starts_with(&before));
        assert_eq!(directory.json("out.json")["builds"], builds);
    }
}

#[test]
fn results_that_do_not_name_their_build_may_be_from_either() {
    let directory = half_finished("as-written");
    directory.write("out/resumed-by.txt", THIRD);
    for _ in 0..2 {
        let printed = directory.sim("survey no-min-isr --seeds 0..2 --jobs 1 --out out", &[1]);
        assert_has(&printed, &[&format!("1 result from {SECOND} or {THIRD}")]);
    }
}

#[test]
fn old_shards_merge_and_resume() {
    let directory = Directory::of("83fc46e");
    let survey = "survey small.yaml --seeds 0..2 --max-outage 60s";
    assert_has(&directory.sim(&format!("{survey} --shard 1/2 --out shard-1"), &[1]), &["measured 104"]);
    for command in ["merge shard-1 shard-2", survey] {
        let printed = directory.sim(&format!("{command} --out merged"), &[1]);
        assert_has(&printed, &[&format!("2 results from {THIRD}"), &format!("--seed 0 # with {THIRD}")]);
    }

    let directory = Directory::of("6c528cb");
    for command in ["merge campaign", "fuzz --seeds 0..2 --duration 20s"] {
        assert_has(&directory.sim(&format!("{command} --out merged"), &[0]), &[&format!("2 results from {SECOND}")]);
    }

    let directory = Directory::of("35fe9e5");
    let (name, scenario) = &library("35fe9e5")[0];
    store(&directory, "shard", &spec(FIRST, name, scenario));
    assert_has(&directory.sim("merge shard --out merged", &[1]), &["merged/campaign-scenario.yaml", "commit 35fe9e5"]);
    assert_eq!(directory.read("merged/campaign-scenario.yaml"), *scenario);
}

/// The same command resumes a campaign from its directory, and runs only the missing seeds.
#[test]
fn an_old_campaign_resumes() {
    let dir = temp_dir_with(&["tiny.yaml"]);
    let write =
        |name: &str, text: String| std::fs::write(dir.path().join(name), text).expect("the file can be written");
    std::fs::create_dir(dir.path().join("out")).expect("a directory can be created");
    let scenario = include_str!("data/tiny.yaml").replace("description: \"", "description: \"Since reworded. ");
    let campaign = json!({
        "build": "faultline 0.1.0", "name": "tiny", "scenario": scenario, "profile": "wan",
        "configuration": "kept", "strategy": "random", "from": 0, "to": 3, "shard": [1, 1]
    });
    let result = |seed: u64, failure: serde_json::Value| {
        let result = json!({
            "seed": seed, "fingerprint": 17, "inputs": 5_000, "virtual_ns": 60_000_000_000_u64,
            "reached": ["leader moved"], "failure": failure
        });
        format!("{result}\n")
    };
    let failure = json!({
        "law": "J-LOST-WRITE", "at_ns": 9, "what": "a record of 0.1.0", "signature": "a record", "faults": 2,
        "replay": "failures/1.flt"
    });
    write("out/campaign.json", campaign.to_string());
    write("out/results.jsonl", result(0, serde_json::Value::Null) + &result(1, failure));
    let typed = "fuzz --scenario tiny.yaml --keep-configuration --profile wan --seeds 0..3 --out out";
    let (status, printed) = run(dir.path(), &typed.split(' ').collect::<Vec<_>>());
    assert_eq!(status, Some(1), "stored failures count: {printed}");
    for part in ["out was started by build faultline 0.1.0", "this command ran 1 schedule ", "a record of 0.1.0"] {
        assert!(printed.contains(part), "`{part}` is missing in:\n{printed}");
    }
}

#[test]
fn the_advice_on_shards_of_mixed_builds_leads_to_a_merge() {
    const WARNING: &str = "`sim merge` will refuse";
    let directory = Directory::of("83fc46e");
    let survey = |shard: &str| {
        directory.sim(&format!("survey small.yaml --seeds 0..2 --max-outage 60s --shard {shard}"), &[0, 1])
    };
    let refusal = |shards: &str| directory.sim(&format!("merge {shards} --out merged"), &[2]);
    assert!(!survey("1/2 --out shard-1").contains(WARNING), "a finished shard gains no results");
    assert_has(&refusal("shard-1"), &[&format!("every shard must run with build {THIRD}")]);
    directory.write("shard-2/results.jsonl", "");
    assert_has(&refusal("shard-1 shard-2"), &[&format!("again with build {THIRD} to finish it")]);

    assert_has(&survey("2/2 --out shard-2"), &[WARNING]);
    let ways = ["rerun shard-1, shard-2 with this build and a new `--out`", &format!("for shard-2 with build {THIRD}")];
    assert_has(&refusal("shard-1 shard-2"), &ways);
    survey("2/2 --out new-2");
    assert_has(&refusal("shard-1 new-2"), &["rerun shard-1 with this build", &format!("for new-2 with build {THIRD}")]);
    survey("1/2 --out new-1");
    assert_has(&directory.sim("merge new-1 new-2 --out merged", &[0, 1]), &["2 runs"]);
}

#[test]
fn a_survey_resumes_although_the_built_in_faults_have_changed() {
    let directory = Directory::of("6c528cb");
    let (name, scenario) = library("6c528cb").into_iter().find(|(name, _)| name == "wan-cut-two-controllers").unwrap();
    let mut spec = spec(SECOND, &name, &scenario);
    spec["configuration"] = json!("as-written");
    store(&directory, "out", &spec);
    let survey = format!("survey {name} --seeds 0..1 --out out");
    assert_has(&directory.sim(&format!("{survey} --cut 90s"), &[2]), &[REFUSED]);
    assert_has(&directory.sim(&survey, &[1]), &[STORED, "an old loss"]);
}

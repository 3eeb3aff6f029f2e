//! End-to-end tests of the command line: exit status, output and files.

mod control_characters;
mod help;
#[cfg(unix)]
mod kafka_jars;
#[cfg(unix)]
mod outputs;
mod project;
#[cfg(unix)]
mod read_files;

use std::path::Path;
use std::process::Command;

use crate::common::savings::LIGHT;
use crate::common::{
    all_output, assert_contains, assert_exit, assert_refused, errors, line_with, parse_lines, sim, sim_line, test_dir,
    text, write,
};

/// Writes a built-in scenario with a light load to `NAME.yaml`, for the commands that take no such flags.
fn write_light(directory: &Path, name: &str) {
    let workload = "{topics: 1, partitions: 4, records_per_second: 10}";
    write(directory, &format!("{name}.yaml"), format!("name: {name}\nbase: {name}\nworkload: {workload}\n"));
}

#[test]
fn a_passing_run_prints_its_report_and_its_recording_replays() {
    let dir = test_dir();
    let run = sim_line(dir.path(), &format!("--seed 7 --duration 60s {LIGHT} -v --record seven.flt"));
    let report_text = assert_exit(&run, 0);
    let parts = ["scenario   stretch-cluster (seed 7)", "\nTimeline (", "\nMetrics (", "fingerprint "];
    assert_contains(&report_text, &parts);
    let replay = sim(dir.path(), &["replay", "seven.flt"]);
    assert_exit(&replay, 0);
    let fingerprint = |text: &str| {
        let at = text.find("fingerprint ").expect("a fingerprint is printed") + "fingerprint ".len();
        text[at..at + 16].to_owned()
    };
    assert_eq!(fingerprint(&report_text), fingerprint(&text(&replay)));
}

#[test]
fn a_run_that_loses_data_exits_with_1_and_writes_a_replay_file() {
    let dir = test_dir();
    let lossy = (0..10).map(|seed| (seed, sim_line(dir.path(), &format!("run acks-1-loss {LIGHT} --seed {seed}"))));
    let (seed, run) =
        lossy.into_iter().find(|(_, run)| run.status.code() == Some(1)).expect("one seed of ten loses data");
    let report_text = text(&run);
    assert!(report_text.contains("Failed     Expectation not met: expect: permitted_losses"), "{report_text}");
    let line = format!("run it again     cargo run -p sim -- run acks-1-loss {LIGHT} --seed {seed}");
    assert!(report_text.contains(&line), "{report_text}");
    let file = format!("acks-1-loss-{seed}.flt");
    assert!(report_text.contains(&format!("replay {file}")), "{report_text}");
    let replay = sim(dir.path(), &["replay", &file]);
    assert!(text(&replay).contains("the same run"), "{}{}", text(&replay), errors(&replay));
    assert!(text(&replay).contains("Failed     Expectation not met: expect: permitted_losses"), "{}", text(&replay));
    assert_eq!(replay.status.code(), Some(1));
}

#[test]
fn explain_lists_the_necessary_faults_and_the_events_before_a_violation() {
    let dir = test_dir();
    sim(dir.path(), &["run", "hw-truncation", "--seed", "1", "-q"]);
    let printed = assert_exit(&sim(dir.path(), &["explain", "hw-truncation-1.flt"]), 1);
    for part in ["(R-CANDIDATE-COMPLETE)", "needed       f0 at +2.000", "f0 begins: kill broker1", "broker2", " <- "] {
        assert!(printed.contains(part), "`{part}` is missing in:\n{printed}");
    }
    write_light(dir.path(), "rolling-restart");
    assert_refused(&sim(dir.path(), &["explain", "rolling-restart.yaml"]), "nothing to explain");
}

#[test]
fn diff_reports_the_differing_inputs_and_the_first_divergence() {
    let dir = test_dir();
    write_light(dir.path(), "three-zookeepers-2-1");
    write_light(dir.path(), "acks-1-loss");
    let diff = |one: &str, other: &str| text(&sim(dir.path(), &["diff", one, other]));
    let same = diff("three-zookeepers-2-1.yaml@3", "three-zookeepers-2-1.yaml@3");
    assert!(same.contains("the same run"), "{same}");
    let seeds = diff("three-zookeepers-2-1.yaml@3", "three-zookeepers-2-1.yaml@4");
    let parts = ["  seed\n    first    3\n    second   4\n", "The seeds differ", "Timeline of the second run"];
    assert_contains(&seeds, &parts);
    let setting = text(&sim(dir.path(), &["diff", "acks-1-loss.yaml", "--set", "acks=all"]));
    // The partition begins at +20 s.
    assert_contains(&setting, &["  acks\n    first    1\n    second   all\n", "The timelines first differ at +20.0"]);
}

#[test]
fn bad_input_exits_with_2_and_lists_the_valid_values() {
    let dir = test_dir();
    write(dir.path(), "bad.yaml", "name: x\ntopolgy: {}\n");
    write(dir.path(), "foreign.flt", "PK");
    let table: &[(&[&str], &str)] = &[
        (&["run", "strech-cluster"], "stretch-cluster"),
        (&["run", "missing.yaml"], "missing.yaml: "),
        (&["run", "bad.yaml"], "bad.yaml:2"),
        (&["replay", "foreign.flt"], "foreign.flt: not a Faultline replay file"),
        (&["replay", "missing.flt"], "missing.flt: "),
        (&["replay", "bad.yaml"], "`sim run bad.yaml --record FILE` records a scenario"),
        (&["--seed", "x"], "invalid value 'x'"),
        (&["--seed", "1", "--duration", "soon"], "--duration soon: expected a duration with a unit"),
        (
            &["run", "one-way-wan-cut", "--duration", "5s"],
            "--duration 5s: too short for the faults of `one-way-wan-cut`",
        ),
        (&["run", "--duration", "99999999999h"], "expected a shorter time"),
        (&["--seed", "1", "--topics", "0"], "--topics 0: expected at least 1"),
        (&["run", "hw-truncation", "--known-violation", "R-TRUNC-BELOWHW"], "did you mean `R-TRUNC-BELOW-HW`?"),
        (&["survey", "--seeds", "9..3"], "expected A..B with A < B"),
        (&["survey", "--queue", "heap"], "expected one of: wheel, binary-heap, 4-ary-heap, radix-heap"),
        (&["run", "--server-properties", "no/*.properties", "--zoo-cfg", "zoo.cfg"], "no such file"),
    ];
    for (args, expected) in table {
        assert_refused(&sim(dir.path(), args), expected);
    }
}

#[test]
fn a_known_violation_is_counted_and_other_violations_still_fail() {
    let dir = test_dir();
    let run = |invariant: &[&str]| {
        let output = sim(
            dir.path(),
            &[&["run", "reset-to-start-on-out-of-range", "-v", "--record", "it.flt"], invariant].concat(),
        );
        (output.status.code(), text(&output))
    };
    let (code, report_text) = run(&[]);
    assert_eq!(code, Some(1));
    assert!(report_text.contains("Impact     DATA LOSS: R-NO-FULL-TRUNCATION violated"), "{report_text}");
    let (code, report_text) = run(&["--known-violation", "R-NO-FULL-TRUNCATION", "--allow", "lost-records"]);
    assert_eq!(code, Some(0), "{report_text}");
    assert_contains(&report_text, &["the scenario lists this as a known violation\n    R-NO-FULL-TRUNCATION "]);
    // The replay file stores the known violations.
    assert_eq!(sim(dir.path(), &["replay", "it.flt"]).status.code(), Some(0));
    let output = sim(dir.path(), &["run", "hw-truncation", "--allow", "R-CANDIDATE-COMPLETE"]);
    line_with(&text(&output), &["FAIL  ", "(R-TRUNC-BELOW-HW)."]);
}

/// The campaign fingerprint must not depend on the event queue or the number of threads.
#[test]
fn a_survey_has_the_same_result_with_every_queue_and_any_number_of_jobs() {
    let base = ["survey", "--seeds", "0..3", "--duration", "20s", "--topics", "1", "--partitions", "4", "--rate", "10"];
    let survey = |more: &[&str]| assert_exit(&sim(test_dir().path(), &[&base, more].concat()), 0);
    let expected = survey(&["--jobs", "1"]);
    assert!(expected.contains("campaign fingerprint"), "{expected}");
    for jobs in ["2", "4294967295"] {
        assert_eq!(survey(&["--jobs", jobs]), expected, "{jobs} jobs");
    }
    for queue in ["wheel", "binary-heap", "4-ary-heap", "radix-heap"] {
        assert_eq!(survey(&["--queue", queue]), expected, "{queue}");
    }
}

#[test]
fn a_cluster_runs_from_its_own_configuration_files() {
    let library = Path::new(env!("CARGO_MANIFEST_DIR")).join("../scenarios/library/stretch-cluster");
    let pattern = library.join("broker-*.properties").display().to_string();
    let zoo = library.join("zoo.cfg").display().to_string();
    let args = ["run", "--server-properties", &pattern, "--zoo-cfg", &zoo, "--seed", "1", "--duration", "10s"];
    let report_text = assert_exit(&sim(test_dir().path(), &args), 0);
    assert!(report_text.contains("assumed: "), "{report_text}");
    assert!(report_text.contains("4 brokers"), "{report_text}");
}

/// A broker configuration template with a placeholder, encoded in Latin-1.
const TEMPLATE: &[u8] =
    b"# Gr\xf6\xdfe\nbroker.id=${ID}\ndefault.replication.factor=3\nzookeeper.connect=zk1,zk2,zk3\n";

#[test]
fn an_imported_cluster_is_a_scenario_like_any_other() {
    let dir = test_dir();
    write(dir.path(), "server.properties", TEMPLATE);
    let run = |args: &[&str]| {
        let output = sim(dir.path(), args);
        assert_eq!(output.status.code(), Some(0), "{args:?}: {}{}", text(&output), errors(&output));
        text(&output)
    };
    let written = run(&["import", "server.properties", "--sites", "2", "-o", "My cluster.yaml"]);
    assert!(written.contains("assumed: ") && written.contains(" run 'My cluster.yaml'`"), "{written}");
    // Kafka's `config` directory has many files that configure other things.
    write(dir.path(), "log4j.properties", "log4j.rootLogger=INFO\n");
    let whole = run(&["import", "*.properties", "--sites", "2", "-o", "whole.yaml"]);
    assert!(whole.contains("Skipped (not a broker") && whole.contains("log4j.properties"), "{whole}");
    let light = ["--topics", "1", "--rate", "10", "--duration", "12s"];
    assert!(run(&[&["run", "My cluster.yaml"][..], &light].concat()).contains("scenario   my-cluster"));
    let own = ["--cluster", "server.properties", "--sites", "2"];
    let report_text = run(&[&["run", "rolling-restart"][..], &own, &["--topics", "1", "--rate", "10"]].concat());
    assert!(report_text.contains("skipped: ") && report_text.contains("broker3"), "{report_text}");
    let output = sim(dir.path(), &["run", "--sites", "2"]);
    assert!(errors(&output).contains("--sites applies only to your own cluster"), "{}", errors(&output));
}

#[test]
fn json_lines_are_json_and_end_with_the_verdict() {
    let output =
        sim(test_dir().path(), &["run", "three-zookeepers-2-1", "--topics", "1", "--rate", "10", "--format", "json"]);
    let lines = parse_lines(&text(&output));
    assert_eq!(lines[0]["type"], "run");
    assert_eq!(lines[lines.len() - 1]["type"], "end");
    assert_eq!(lines[lines.len() - 1]["exit"], 0);
    let kinds = |kind: &str| lines.iter().filter(|l| l["type"] == "observation" && l["what"]["kind"] == kind).count();
    for kind in ["up", "controller_begin", "append", "send_ok", "poll", "fault_begin", "zk_role"] {
        assert!(kinds(kind) > 0, "no observation of kind {kind}");
    }
}

#[test]
fn a_scenario_of_the_library_can_be_printed_checked_and_run() {
    let dir = test_dir();
    let shown = sim(dir.path(), &["scenarios", "show", "one-way-wan-cut"]);
    write(dir.path(), "mine.yaml", &shown.stdout);
    assert_exit(&sim(dir.path(), &["scenarios", "check", "mine.yaml"]), 0);
    let list = text(&sim(dir.path(), &["scenarios", "list"]));
    assert!(list.lines().count() >= 6, "{list}");
    let from_file = text(&sim_line(dir.path(), &format!("run mine.yaml --seed 3 --quiet {LIGHT}")));
    let from_library = text(&sim_line(dir.path(), &format!("run one-way-wan-cut --seed 3 --quiet {LIGHT}")));
    // The suggested commands name the scenario as it was typed.
    assert_eq!(from_file.replace("mine.yaml", "one-way-wan-cut"), from_library);
}

#[test]
fn a_failing_run_shrinks_to_a_replay_file_and_a_scenario_with_the_same_failure() {
    let dir = test_dir();
    assert_exit(&sim(dir.path(), &["run", "hw-truncation", "--seed", "0", "--quiet"]), 1);
    let shrunk = sim(dir.path(), &["shrink", "hw-truncation-0.flt", "--jobs", "2"]);
    let report_text = assert_exit(&shrunk, 0);
    assert_contains(&report_text, &["before", "after", "1-minimal: ", "robust: ", " replay hw-truncation-0.min.flt"]);
    assert!(errors(&shrunk).starts_with("shrinking  hw-truncation (seed 0): "), "{}", errors(&shrunk));
    let invariant = report_text.lines().find_map(|line| line.strip_prefix("FAIL  ")).expect("the invariant is named");
    let invariant = invariant.split(' ').next().expect("the invariant has a name").to_owned();
    let replay = sim(dir.path(), &["replay", "hw-truncation-0.min.flt"]);
    assert_exit(&replay, 1);
    let replayed = text(&replay);
    assert_contains(&replayed, &["the same run", "FAIL  ", &format!("({invariant}).")]);
    let again = sim(dir.path(), &["run", "hw-truncation-0.min.yaml", "--seed", "0"]);
    assert_exit(&again, 1);
    assert!(text(&again).contains(&invariant), "{}", text(&again));
    let fingerprint = |text: &str| text.split("fingerprint ").nth(1).map(|rest| rest[..16].to_owned());
    assert_eq!(
        fingerprint(&text(&again)),
        fingerprint(&replayed),
        "the scenario and the replay file give the same run"
    );
    let few = ["shrink", "--scenario", "hw-truncation", "--seed", "0", "--runs", "5", "--format", "json"];
    let cut = sim(dir.path(), &few);
    let line: serde_json::Value = serde_json::from_str(&text(&cut)).expect("a line of JSON");
    assert_eq!((&line["cut"], &line["runs"], &line["law"]), (&true.into(), &5.into(), &invariant.into()), "{line}");
}

#[test]
fn shrink_distinguishes_a_passing_run_from_bad_input() {
    let dir = test_dir();
    assert_exit(&sim_line(dir.path(), &format!("--seed 7 --duration 20s {LIGHT} --record clean.flt")), 0);
    let table: &[(&[&str], i32, &str)] = &[
        (
            &["shrink", "clean.flt"],
            1,
            "stretch-cluster (seed 7): nothing to shrink: no invariant or expectation failed",
        ),
        (&["shrink", "missing.flt"], 2, "missing.flt: "),
        (&["shrink"], 2, "required"),
        (&["shrink", "--scenario", "hw-truncation"], 2, "--seed"),
        (&["shrink", "clean.flt", "--out", "small.yaml"], 2, "expected the name of a replay file"),
        (&["shrink", "clean.flt", "--budget", "soon"], 2, "--budget soon: expected a positive duration"),
        (&["shrink", "clean.flt", "--topics", "1"], 2, "apply to a scenario, not to a replay file"),
    ];
    for (args, status, expected) in table {
        let output = sim(dir.path(), args);
        assert_eq!(output.status.code(), Some(*status), "{args:?}: {}", errors(&output));
        assert!(errors(&output).contains(expected), "{args:?}: `{expected}` is missing in:\n{}", errors(&output));
    }
}

#[test]
fn compound_faults_need_brokers() {
    let dir = test_dir();
    let output_text = |name: &str, kinds: &str, load: &str| {
        let scenario = scenarios::library::find(name).expect("it is in the library").scenario();
        let mut scenario = scenario.unwrap_or_else(|errors| panic!("{errors:?}"));
        (scenario.faults, scenario.chaos) = (Vec::new(), None);
        let text = scenario.to_yaml();
        let text = text.split("schedule:").next().expect("the part before");
        let text = format!("{text}\nschedule:\n  chaos: {{faults: 1, weights: {{{kinds}}}}}\n");
        write(dir.path(), "story.yaml", text);
        sim_line(dir.path(), &format!("run story.yaml -v --seed 2 --duration 60s {load}"))
    };
    let see_saw = output_text("stretch-cluster", "see-saw: 1", LIGHT);
    let begun = text(&see_saw).lines().filter(|line| line.starts_with("schedule   f")).count();
    assert!(begun >= 2, "a compound fault consists of several faults: {}{}", text(&see_saw), errors(&see_saw));
    assert_refused(&output_text("zookeeper-2-2-cut", "see-saw: 1", ""), "see-saw need brokers; set their weights to 0");
}

#[test]
fn an_idle_partition_is_not_reported_as_an_outage() {
    let report_text =
        |args: &[&str]| text(&sim(test_dir().path(), &[&["run", "-v", "--rate", "20", "--cut"], args].concat()));
    let calm = report_text(&["1s", "--partitions", "100"]);
    assert!(!calm.contains("cannot write to") && !calm.contains("had not resumed"), "{calm}");
    assert!(calm.contains("PASS  ") && !calm.contains("To look into"), "{calm}");
    let cut = report_text(&["40s", "--partitions", "2"]);
    assert!(cut.contains(" cannot write to "), "{cut}");
    assert!(cut.contains("all running producers can write to all partitions again"), "{cut}");
    assert!(cut.contains("DEGRADED  ") && cut.contains(" could not write to "), "{cut}");
    assert!(cut.contains("of writes were acknowledged within 1 s during the faults"), "{cut}");
}

/// Without `tickTime`, as in the file that Kafka ships, a network partition expires sessions.
#[test]
fn every_command_that_takes_a_cluster_names_the_setting_to_fix() {
    let dir = test_dir();
    let (zoo_path, zoo) = scenarios::library::STRETCH_CLUSTER_ZOO_CFG;
    let without_tick_time: String =
        zoo.lines().filter(|line| !line.starts_with("tickTime")).fold(String::new(), |text, line| text + line + "\n");
    std::fs::create_dir(dir.path().join("stretch-cluster")).expect("a directory can be created");
    for (path, text) in scenarios::library::STRETCH_CLUSTER_BROKERS.iter().chain([&(zoo_path, &*without_tick_time)]) {
        write(dir.path(), path, text);
    }
    let own = ["--server-properties", "stretch-cluster/broker-*.properties", "--zoo-cfg", zoo_path];
    let remedy = "`tickTime=2000` in zoo.cfg prevents it";
    for typed in [
        "outcomes --variant plain --cut 5s --seeds 1",
        "import -o mine.yaml",
        "run --duration 1s --rate 1",
        "run --duration 1s --rate 1 --format json --no-observations",
        "survey --seeds 1 --duration 1s --rate 1",
        "fuzz --fault-budget none --seeds 1 --duration 1s --rate 1 --json fuzz.json",
    ] {
        let output = sim(dir.path(), &[&typed.split(' ').collect::<Vec<_>>()[..], &own].concat());
        let printed = all_output(&output);
        assert_eq!(output.status.code(), Some(0), "{typed}: {printed}");
        assert_eq!(printed.matches(remedy).count(), 1, "{typed}: {printed}");
    }
    for file in ["mine.yaml", "fuzz.json"] {
        let written = std::fs::read_to_string(dir.path().join(file)).expect("it was written");
        assert!(written.contains(remedy), "{file}: {written}");
    }
}

/// A row's scenario is generated and has no file, so the suggested command must regenerate it.
#[cfg(unix)]
#[test]
fn a_failing_cell_of_outcomes_comes_with_a_command_that_reproduces_it() {
    let dir = test_dir();
    let mut outcomes = crate::common::program();
    // Outside of the checkout there is no `cargo run`.
    outcomes.current_dir(dir.path()).env_remove("CARGO_PKG_NAME");
    outcomes.args(["outcomes", "--variant", "own-quorums", "--cut", "1m", "--seeds", "1"]);
    let table = text(&outcomes.output().expect("the binary runs"));
    assert!(table.contains("Z-LEADERSHIP in 1 run, first seed 0"), "{table}");
    let (_, command) = table.split_once("  - to see it: `").expect("there is a command");
    let command = command.split('`').next().expect("the command is quoted");
    let shown = Command::new("sh").current_dir(dir.path()).args(["-c", command]).output().expect("the Unix tool runs");
    assert_eq!(shown.status.code(), Some(1), "{command}: {}", errors(&shown));
    assert!(text(&shown).contains("Z-LEADERSHIP violated"), "{command}: {}", text(&shown));
}

#[test]
fn invalid_measurements_are_refused_with_their_line() {
    let dir = test_dir();
    let run = include_str!("../../data/zookeeper-3.8.0.jsonl").lines().next().expect("there are measured runs");
    for (content, expected) in [
        (format!("\u{feff}{run}\nno JSON\n"), "m.jsonl:2:2: expected"),
        ("[\n{}\n]".to_owned(), "m.jsonl:1:"),
        ("\n[1]".to_owned(), "m.jsonl:2:1: invalid type: sequence, expected a map; expected one JSON object"),
        ("\n{}\n".to_owned(), "contains no complete measured run"),
        (String::new(), "contains no complete measured run"),
    ] {
        write(dir.path(), "m.jsonl", &content);
        assert_refused(&sim(dir.path(), &["fidelity", "--data", "m.jsonl", "--seeds", "1"]), expected);
    }
}

#[test]
fn a_known_gap_to_measured_runs_is_kept_from_growing() {
    let dir = test_dir();
    let runs = include_str!("../../data/zookeeper-3.8.0.jsonl").lines();
    let runs: Vec<_> = runs.filter(|run| run.contains("2+2/cut-30s/nomaj")).take(4).collect();
    let other = runs.join("\n").replace("\"tickTime\":2000", "\"tickTime\":6000");
    write(dir.path(), "m.jsonl", other);
    for (floor, status) in [("10%", 0), ("100", 1)] {
        let output = sim(dir.path(), &["fidelity", "--data", "m.jsonl", "--seeds", "8", "--at-least", floor]);
        assert_eq!(output.status.code(), Some(status), "{floor}: {}", text(&output));
        assert!(text(&output).contains("\nnot by chance: 2+2/cut-30s/nomaj"), "{}", text(&output));
        let verdict = ["PASS  the models of ZooKeeper pass: ", "FAIL  the models of ZooKeeper do not pass: "];
        let last = text(&output).lines().last().map(str::to_owned).unwrap_or_default();
        assert!(last.starts_with(verdict[status as usize]), "{last}");
    }
}

#[test]
fn a_compose_file_includes_its_env_file_and_manifests_are_read_together() {
    let dir = test_dir();
    let workload = |name: &str, image: &str, more: &str| {
        format!(
            "apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: {name}}}\nspec:\n  replicas: 3\n  template:\n    spec:\n      \
             containers:\n        - image: {image}\n{more}"
        )
    };
    let connect = "          env: [{name: KAFKA_ZOOKEEPER_CONNECT, value: 'zk:2181'}]\n";
    for (name, text) in [
        (
            "compose.yml",
            "services:\n  zoo: {image: 'zookeeper:3.6.3'}\n  kafka: {image: 'bitnami/kafka:2.8.1', env_file: k.env}\n"
                .to_owned(),
        ),
        ("k.env", "KAFKA_CFG_ZOOKEEPER_CONNECT=zoo:2181\nKAFKA_CFG_NUM_PARTITIONS=6\n".to_owned()),
        ("kafka.yaml", workload("kafka", "bitnami/kafka:2.8.1", connect)),
        ("zk.yaml", workload("zk", "zookeeper:3.6.3", "")),
    ] {
        write(dir.path(), name, text);
    }
    for (files, part) in [(&["compose.yml"][..], "num.partitions: 6"), (&["kafka.yaml", "zk.yaml"], "3: {host: zk-2}")]
    {
        // Run from another directory: paths in a file are relative to that file.
        let paths = files.iter().map(|name| dir.path().join(name).display().to_string());
        let args: Vec<String> = std::iter::once("import".to_owned()).chain(paths).collect();
        let output = sim(Path::new("/"), &args.iter().map(String::as_str).collect::<Vec<_>>());
        assert_eq!(output.status.code(), Some(0), "{files:?}: {}", errors(&output));
        assert!(text(&output).contains(part), "{files:?}: {}", text(&output));
    }
}

#[test]
fn an_experiment_runs_unmodified_and_writes_a_journal_and_a_result() {
    let dir = test_dir();
    let experiment = r#"{"title": "one less", "description": "a broker stops",
 "steady-state-hypothesis": {"title": "all in sync", "probes": [{"type": "probe", "name": "in sync", "tolerance": 0,
  "provider": {"type": "process", "path": "kafka-topics.sh", "arguments": "--describe --under-replicated-partitions"}},
  {"type": "probe", "name": "shop", "tolerance": 200, "provider": {"type": "http", "url": "http://shop/health"}}]},
 "method": [{"type": "action", "name": "stop", "pauses": {"after": 20},
  "provider": {"type": "process", "path": "ssh", "arguments": ["broker2", "systemctl stop kafka"]}}],
 "rollbacks": [{"type": "action", "name": "start", "provider": {"type": "process", "path": "ssh", "arguments": ["broker2", "systemctl start kafka"]}}]}"#;
    write(dir.path(), "less.json", experiment);
    let load = ["--duration", "30s", "--topics", "1", "--partitions", "4", "--rate", "20"];
    let files = ["--journal", "journal.json", "--result", "result.txt"];
    let run = sim(dir.path(), &[&["run", "less.json", "--seed", "1"][..], &load, &files].concat());
    let output_text = assert_exit(&run, 1);
    assert_contains(&output_text, &["Expectation not met: in sync: under_replicated 0 at 20s; measured "]);
    let read = |name: &str| std::fs::read_to_string(dir.path().join(name)).expect("it is there");
    let journal: serde_json::Value = serde_json::from_str(&read("journal.json")).expect("it is JSON");
    let met = |moment: &str| &journal["steady_states"][moment]["steady_state_met"];
    // The shop's HTTP probe is not simulated.
    assert_eq!((met("before"), met("after")), (&serde_json::Value::Null, &false.into()), "{journal:#}");
    let probes = &journal["steady_states"]["before"]["probes"];
    assert_eq!(probes[0]["tolerance_met"], true, "{journal:#}");
    assert_eq!((&journal["status"], &journal["deviated"]), (&"completed".into(), &true.into()), "{journal:#}");
    assert_eq!(journal["run"][0]["activity"]["name"], "stop", "{journal:#}");
    assert_eq!(journal["rollbacks"][0]["start"], "1970-01-01T00:00:50+00:00", "{journal:#}");
    let result = read("result.txt");
    assert_contains(&result, &["scenario  less (seed 1)", "steps ", "expected ", "observed ", "cause ", "remedy "]);
    let blocked = sim(dir.path(), &[&["run", "less.json", "--result", "less.json/result.txt"][..], &load].concat());
    assert_contains(&errors(&blocked), &["less.json/result.txt"]);
    let other = sim(dir.path(), &["run", "three-zookeepers-2-1", "--journal", "journal.json"]);
    assert_refused(&other, "needs a Chaos Toolkit experiment");
}

#[test]
fn two_releases_of_one_cluster_are_compared_without_a_file() {
    let dir = test_dir();
    let file = "name: mine\nbase: kraft-stretch-cluster\ncluster: {kafka: {version: 3.9}}\n";
    write(dir.path(), "mine.yaml", file);
    let compare = |second: &str, flags: &[&str]| {
        let common = ["--cut", "20s", "--duration", "40s", "--seeds", "0..1", "--topics", "1", "--rate", "20"];
        let args = [&["compare", "mine.yaml", second], &common[..], flags].concat();
        sim(dir.path(), &args)
    };
    let table = assert_exit(&compare("mine.yaml", &["--second-version", "4.1.0"]), 0);
    assert!(table.contains("(Kafka 3.9.2)") && table.contains("(Kafka 4.1.0)"), "{table}");
    let refused = compare("kraft-stretch-cluster", &["--second-version", "2.8"]);
    let parts = ["--second-version 2.8.2: `2.8.2` is not valid; expected `fixed`, or a Kafka version from 3.6"];
    assert_contains(&errors(&refused), &parts);
}

//! No output of any command replaces an input or a link.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use clap::{Command, CommandFactory, value_parser};

use super::read_files::read_by;
use crate::common::{
    all_output, assert_contains, assert_exit, assert_refused, command, errors, sim_line, test_dir, text, write,
};

const BASE: &str = "name: base
topology: {sites: [a, b], hosts: {k1: {site: a}, k2: {site: b}}, links: [{between: [a, b], delay: 1ms}]}
cluster:
  zookeeper: {version: fixed, servers: {1: {host: k1}}}
  kafka: {version: fixed, brokers: {1: {host: k1}, 2: {host: k2}}}
workload: {topics: 1, partitions: 2, replication_factor: 2, records_per_second: 2, admin: k1,
  producers: [{host: k1}], consumers: []}
phases: {faults: 30s}
schedule: {faults: [{at: 1s, for: 20s, fault: kill, process: broker2}]}
";
const BROKER: &str = "broker.id=1\nlisteners=PLAINTEXT://k1:9092\nzookeeper.connect=k1:2181\n";
const EXPERIMENT: &str = r#"{"title": "t", "description": "d", "method": [{"type": "action", "name": "a",
  "provider": {"type": "process", "path": "docker", "arguments": "pause broker2"}, "pauses": {"after": 1}}]}"#;

/// Each command with its arguments, the files that it reads, and its options that name an output file.
const FILES: [(&str, &str, &str, &str); 22] = [
    ("", "--topics 1 --rate 2 --duration 5s", "", "record result"),
    ("run", "mine.yaml", "mine.yaml base.yaml", "record result"),
    ("run", "drill.json --on mine.yaml", "drill.json mine.yaml", "journal"),
    ("report", "run.flt", "run.flt", "out"),
    ("shrink", "--scenario mine.yaml --seed 0 --max-outage 1s --runs 2", "base.yaml", "out"),
    ("audit", "mine.yaml --seeds 1 --goal-only --survive controller-killed", "mine.yaml", "page out junit"),
    ("fuzz", "mine.yaml --seeds 0..1", "mine.yaml", "json junit"),
    ("fuzz", "--cluster conf --fault-budget none --seeds 0..1", "conf/server.properties", "json"),
    ("survey", "mine.yaml --seeds 0..1", "mine.yaml", "json junit"),
    ("merge", "shard --out merged", "shard/results.jsonl shard/campaign.json", "json junit"),
    ("compare", "mine.yaml base.yaml --seeds 0..1", "mine.yaml base.yaml", "page"),
    ("outcomes", "mine.yaml --seeds 0..1 --cut 5s", "mine.yaml", "page"),
    ("dr", "mine.yaml --seeds 0..1", "mine.yaml", "page"),
    ("serve", "mine.yaml --no-faults", "mine.yaml", "record result addresses"),
    ("serve", "mine.yaml --no-faults --sasl plain --sasl-users users", "users", "result"),
    ("import", "conf", "conf/server.properties", "out"),
    ("import", "conf/server.properties mine.yaml", "conf/server.properties mine.yaml", "out"),
    ("import", "drill.json --on mine.yaml", "drill.json mine.yaml", "out"),
    ("scenarios import", "conf", "conf/server.properties", "out"),
    ("export", "mine.yaml --to shell", "mine.yaml", "out"),
    ("export", "run.flt --to shell", "run.flt", "out"),
    ("bridge run", "run.flt --inventory hosts.yaml", "run.flt hosts.yaml", "history"),
];
/// The same for the options that name a directory, with a file that the command writes there.
const DIRECTORIES: [(&str, &str, &str, &str, &str); 7] = [
    ("fuzz", "mine.yaml --seeds 0..1", "mine.yaml", "out", "index.html"),
    ("survey", "mine.yaml --seeds 0..1", "mine.yaml", "out", "results.jsonl"),
    ("merge", "shard", "shard/results.jsonl", "out", "index.html"),
    ("bridge plan", "run.flt --inventory hosts.yaml", "hosts.yaml", "out", "k2.sh"),
    ("serve", "mine.yaml --no-faults --sasl plain", "mine.yaml", "credentials", "client.properties"),
    ("audit", "single.yaml --seeds 1 --goal-only --survive broker-killed", "single.yaml", "plan-dir", "reassign.json"),
    ("man", "", "", "", "sim.1"),
];
/// The path options that only name inputs.
const INPUTS: [&str; 13] = [
    "command-config",
    "data",
    "directories",
    "file",
    "files",
    "histories",
    "history",
    "inventory",
    "kafka-jars",
    "mm2-properties",
    "output-file",
    "sasl-users",
    "task",
];
/// Output options that no row covers, each with the reason.
const EXEMPT: [(&str, &str); 9] = [
    (" kafka-logs", "it is the option of `run`"),
    ("run kafka-logs", "it needs Java, and writes each log with the common writer"),
    ("replay kafka-logs", "it is the option of `run`"),
    ("explain kafka-logs", "it is the option of `run`"),
    ("audit credentials", "it is the option of `serve`"),
    (" journal", "it needs an experiment, which only `run` takes"),
    ("audit out-dir", "an application's audit refuses a directory that is not empty"),
    ("serve out-dir", "only a fixture's failed test writes there, through `sim report`"),
    ("defects hunt out", "the hunt reads no file"),
];

fn inputs() -> tempfile::TempDir {
    let dir = test_dir();
    let path = dir.path();
    write(path, "base.yaml", BASE);
    write(path, "mine.yaml", "name: mine\nbase: ./base.yaml\n");
    let topic = "topics: [{name: t, partitions: 1, replication_factor: 1, assignment: [[2]]}]";
    write(path, "single.yaml", BASE.replace("topics: 1, partitions: 2, replication_factor: 2", topic));
    write(path, "conf/server.properties", BROKER);
    write(path, "drill.json", EXPERIMENT);
    write(path, "users", "alice=secret\n");
    write(path, "hosts.yaml", assert_exit(&sim_line(path, "bridge inventory mine.yaml --over netns"), 0));
    assert_exit(&sim_line(path, "run mine.yaml --max-outage 1s --record run.flt"), 1);
    assert_exit(&sim_line(path, "survey mine.yaml --seeds 0..1 --out shard"), 0);
    dir
}

fn invoke(dir: &Path, (name, arguments, option): (&str, &str, &str), output: &str) -> std::process::Output {
    let flag = if option.is_empty() { String::new() } else { format!("--{option}") };
    let application = if name == "serve" || (name, option) == ("audit", "junit") { "-- true" } else { "" };
    sim_line(dir, &format!("{name} {arguments} {flag} {output} {application}"))
}

fn path_options(command: &Command, name: &str, found: &mut BTreeSet<String>) {
    for option in command.get_arguments() {
        let long = option.get_long().unwrap_or(option.get_id().as_str());
        let is_path = option.get_value_parser().type_id() == value_parser!(PathBuf).type_id();
        let is_input = INPUTS.contains(&long) && (name, long) != ("bridge run", "history");
        if is_path && !is_input {
            found.insert(format!("{name} {}", option.get_long().unwrap_or_default()));
        }
    }
    for inner in command.get_subcommands() {
        path_options(inner, format!("{name} {}", inner.get_name()).trim(), found);
    }
}

#[test]
fn the_tables_have_every_output_option_of_every_command() {
    let mut options = BTreeSet::new();
    path_options(&sim::cli::args::Cli::command(), "", &mut options);

    let mut known = BTreeSet::from(EXEMPT.map(|(option, _)| option.to_owned()));
    known.extend(DIRECTORIES.map(|(name, _, _, option, _)| format!("{name} {option}")));
    for (name, _, _, options) in FILES {
        known.extend(options.split(' ').map(|option| format!("{name} {option}")));
    }
    assert_eq!(Vec::from_iter(options.symmetric_difference(&known)), [""; 0]);
}

#[test]
fn an_output_that_is_an_input_is_refused_before_any_work() {
    let dir = inputs();
    let dir = dir.path();
    let mut contents = BTreeMap::new();
    for (name, arguments, inputs, options) in FILES {
        for input in inputs.split_whitespace() {
            let [soft, hard] = ["soft", "hard"].map(|kind| format!("{kind}-{}", input.replace('/', "-")));
            let before = contents.entry(input).or_insert_with(|| {
                symlink(input, dir.join(&soft)).unwrap();
                fs::hard_link(dir.join(input), dir.join(&hard)).unwrap();
                fs::read(dir.join(input)).unwrap()
            });
            for option in options.split(' ') {
                for spelling in [&format!("conf/../{input}"), &soft, &hard] {
                    let output = invoke(dir, (name, arguments, option), spelling);
                    assert!(fs::read(dir.join(input)).unwrap() == *before, "{name} --{option} {spelling}");
                    assert_refused(&output, "would overwrite the input file");
                    assert_eq!(text(&output), "", "{name} --{option} {spelling}");
                }
            }
        }
    }
}

#[test]
fn an_output_is_written_through_a_link_and_replaces_nothing_that_was_read() {
    let dir = inputs();
    let dir = dir.path();
    symlink("target", dir.join("link")).unwrap();
    for (name, arguments, _, options) in FILES {
        // These need real hosts, an application and a mirror. They share the others' writer.
        for option in
            options.split(' ').filter(|it| !matches!((name, *it), ("bridge run" | "dr", _) | ("audit", "junit")))
        {
            write(dir, "target", "old");
            let mut output = None;
            let read = read_by(dir, || output = Some(invoke(dir, (name, arguments, option), "link")));
            let output = output.unwrap();
            let is_written = dir.join("link").is_symlink() && fs::read(dir.join("target")).unwrap() != b"old";
            assert!(is_written, "{name} --{option}: {}", all_output(&output));

            for path in read.iter().filter(|path| !path.ends_with("target")) {
                let before = fs::read(path).unwrap();
                let output = invoke(dir, (name, arguments, option), path.to_str().unwrap());
                let is_refused = output.status.code() == Some(2) && fs::read(path).unwrap() == before;
                assert!(is_refused, "{name} --{option} {}: {}", path.display(), all_output(&output));
            }
        }
    }
}

#[test]
fn a_file_in_an_output_directory_replaces_neither_an_input_nor_a_link() {
    let dir = inputs();
    let dir = dir.path();
    for (row, (name, arguments, input, option, file)) in DIRECTORIES.into_iter().enumerate() {
        for (case, target) in ["target", input].into_iter().enumerate().filter(|(_, target)| !target.is_empty()) {
            let out = format!("out-{row}-{case}");
            write(dir, "target", "");
            write(dir, &format!("{out}/.faultline"), "");
            let link = dir.join(&out).join(file);
            symlink(dir.join(target), &link).unwrap();
            let before = fs::read(&link).unwrap();

            let output = invoke(dir, (name, arguments, option), &out);
            let is_changed = fs::read(dir.join(target)).unwrap() != before;
            assert!(link.is_symlink() && is_changed == (target != input), "{name} {target}: {}", all_output(&output));
            if target == input {
                // The audit's missed goal outranks the error.
                assert_exit(&output, if name == "audit" { 1 } else { 2 });
                assert_contains(&errors(&output), &["would overwrite the input file"]);
            }
        }
    }
}

#[test]
fn a_shrunk_scenario_replaces_only_an_earlier_one() {
    let dir = inputs();
    let shrink = |line: &str| sim_line(dir.path(), &format!("shrink --runs 2 {line}"));
    let of_scenario = shrink("--scenario mine.yaml --seed 0 --max-outage 1s --out mine.flt");
    assert_refused(&of_scenario, "would overwrite the input file mine.yaml");
    assert_refused(&shrink("run.flt --out base.flt"), "base.yaml: the shrunk scenario would overwrite");
    assert_eq!(fs::read_to_string(dir.path().join("base.yaml")).unwrap(), BASE);
    for _ in 0..2 {
        assert_exit(&shrink("run.flt --out small.flt"), 0);
    }
}

#[test]
fn a_replay_file_is_shrunk_in_place_and_every_original_is_kept() {
    let dir = inputs();
    let dir = dir.path();
    let read = |name: &str| fs::read(dir.join(name)).unwrap();
    write(dir, "run.yaml", BASE);
    symlink("run.flt", dir.join("link.flt")).unwrap();

    let first = read("run.flt");
    let printed = assert_exit(&sim_line(dir, "shrink run.flt --runs 2 -o run.flt"), 0);
    assert_contains(&printed, &["The original of run.flt is kept as run.orig.flt.", "run run.min.yaml"]);
    let second = read("run.flt");
    let printed = assert_exit(&sim_line(dir, "shrink link.flt --runs 2 -o conf/../run.flt --format json"), 0);
    assert_contains(&printed, &[r#""original":"conf/../run.orig-2.flt""#]);
    assert!(first != second && read("run.orig.flt") == first && read("run.orig-2.flt") == second);
    assert_eq!(read("run.yaml"), BASE.as_bytes());
    assert_exit(&sim_line(dir, "replay run.flt"), 1);

    // A command that ends without a result leaves the directory as it was.
    assert_exit(&sim_line(dir, "run mine.yaml --record clean.flt"), 0);
    let before = (read("clean.flt"), fs::read_dir(dir).unwrap().count());
    assert_exit(&sim_line(dir, "shrink clean.flt -o clean.flt"), 1);
    assert!((read("clean.flt"), fs::read_dir(dir).unwrap().count()) == before);
}

#[test]
fn two_outputs_cannot_share_a_file() {
    let dir = inputs();
    for outputs in ["--json same --junit ./same", "--out new --json new/campaign.json"] {
        assert_refused(&sim_line(dir.path(), &format!("fuzz mine.yaml {outputs}")), "are the same file");
    }
}

#[test]
fn earlier_outputs_in_a_searched_directory_can_be_replaced() {
    let dir = test_dir();
    write(dir.path(), "server.properties", format!("{BROKER}offsets.topic.replication.factor=1\n"));
    for line in [
        "import . -o cluster.yaml",
        "fuzz --cluster . --fault-budget none --seeds 0..1 --json out.json --junit out.xml --out campaign",
        "audit --cluster . --seeds 1 --goal-only --page audit.html --out better.yaml --plan-dir plans",
    ] {
        for _ in 0..2 {
            let output = sim_line(dir.path(), line);
            assert_exit(&output, line.starts_with("audit").into());
            assert!(!all_output(&output).contains("of ./cluster.yaml"), "{}", all_output(&output));
        }
    }
}

#[cfg(target_os = "linux")]
#[test]
fn redirected_streams_are_neither_replaced_nor_overwritten() {
    let dir = inputs();
    let dir = dir.path();
    symlink("/proc/self/fd/1", dir.join("stdout")).unwrap();
    let mut fuzz = command(dir);
    fuzz.args(["survey", "mine.yaml", "--seeds", "0..1", "--json", "stdout"]);
    assert_exit(&fuzz.stdout(fs::File::create(dir.join("log")).unwrap()).output().unwrap(), 0);
    let log = fs::read_to_string(dir.join("log")).unwrap();
    assert_contains(&log, &["PASS"]);
    assert_eq!(log.lines().filter(|line| *line == "{").count(), 1, "{log}");

    let mut run = command(dir);
    run.args(["run", "-", "--record", "base.yaml"]).stdin(fs::File::open(dir.join("base.yaml")).unwrap());
    assert_refused(&run.output().unwrap(), "would overwrite the input file");
}

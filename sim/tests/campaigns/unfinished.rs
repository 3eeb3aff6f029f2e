//! Campaigns that a signal, an error or a damaged file has left unfinished.

#![cfg(unix)]

use std::fs::{self, File};
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;
use std::process::{Child, Command, Output, Stdio};
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};

use crate::common::{FIX_RERUNS, assert_contains, assert_exit, assert_refused, command, errors, test_dir, write};

const CLUSTER: &str = "name: small
topology: {sites: [a], hosts: {k1: {site: a}, app: {site: a}}}
cluster: {kafka: {mode: kraft, controllers: {1: k1}, brokers: {1: k1}}}
workload:
  topics: [{name: orders, assignment: [[1]]}]
  replication_factor: 1
  records_per_second: 2
  producers: [{host: app}]
  consumers: []
phases: {faults: 10s}
";
const FAILING: &str = "fuzz small.yaml --fault-budget none --seeds 4 --max-outage 1s --jobs 1 --out out";

struct Campaign(tempfile::TempDir);

impl Campaign {
    fn new() -> Self {
        let dir = test_dir();
        write(dir.path(), "small.yaml", CLUSTER);
        Self(dir)
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.path(name)).unwrap()
    }

    fn json(&self) -> Value {
        serde_json::from_str(&self.read("summary.json")).unwrap()
    }

    fn start(&self, line: &str) -> Child {
        let mut sim = command(self.0.path());
        sim.args(line.split(' ')).args(["--junit", "junit.xml", "--json", "summary.json"]).env(FIX_RERUNS, "1");
        sim.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap()
    }

    fn run(&self, line: &str) -> Output {
        self.start(line).wait_with_output().unwrap()
    }

    /// Sends a signal once a seed has finished.
    fn interrupt(&self, line: &str, signal: &str) -> Output {
        let mut child = self.start(line);
        wait_until(&mut child, || self.path("out/results.jsonl").metadata().is_ok_and(|file| file.len() > 0));
        send(signal, &child);
        child.wait_with_output().unwrap()
    }

    #[track_caller]
    fn assert_files_are_not_green(&self, reason: &str) {
        let summary = self.json();
        assert_eq!([&summary["status"], &summary["complete"]], [&json!("cannot-judge"), &json!(false)]);
        assert_contains(self.read("junit.xml").lines().nth(1).unwrap(), &["<testsuites", "errors=\"1\""]);
        assert_contains(&self.read("junit.xml"), &[reason]);
        assert_contains(&self.read("out/index.html"), &["\"verdict\":\"CANNOT JUDGE", reason, "\"clean\":false"]);
    }
}

fn wait_until(child: &mut Child, is_ready: impl Fn() -> bool) {
    while !is_ready() {
        assert_eq!(child.try_wait().unwrap(), None, "the command has exited early");
        thread::sleep(Duration::from_millis(5));
    }
}

fn send(signal: &str, child: &Child) {
    assert!(Command::new("kill").args([signal, &child.id().to_string()]).status().unwrap().success());
}

#[test]
fn an_interrupted_campaign_passes_in_no_format() {
    for line in [
        "survey small.yaml --seeds 100000",
        "fuzz small.yaml --fault-budget none --profile clock --for 1h --max-lost 0",
    ] {
        let campaign = Campaign::new();
        let text =
            assert_exit(&campaign.interrupt(&format!("{line} --jobs 1 --out out --annotate github"), "-TERM"), 143);
        assert!(text.starts_with("CANNOT JUDGE  The campaign on small (small.yaml) was interrupted after "), "{text}");
        assert_contains(&text, &["\n::error title=Unfinished campaign::"]);
        campaign.assert_files_are_not_green("was interrupted after ");
    }
}

#[test]
fn a_killed_campaign_leaves_no_earlier_green_report() {
    let campaign = Campaign::new();
    assert_exit(&campaign.run("survey small.yaml --seeds 1 --out earlier"), 0);
    write(campaign.0.path(), "out/index.html", campaign.read("earlier/index.html"));
    campaign.interrupt("survey small.yaml --seeds 100000 --jobs 1 --out out", "-KILL");
    campaign.assert_files_are_not_green("had not finished after 0 of ");
}

#[test]
fn a_campaign_that_does_not_start_leaves_no_earlier_green_report() {
    for line in ["fuzz --cluster missing", "survey small.yaml --out small.yaml", "merge missing --out merged"] {
        let campaign = Campaign::new();
        assert_exit(&campaign.run("survey small.yaml --seeds 1"), 0);
        assert_exit(&campaign.run(line), 2);
        assert_eq!([&campaign.json()["status"], &campaign.json()["complete"]], [&Value::Null, &json!(false)]);
        assert_contains(&campaign.read("junit.xml"), &["errors=\"1\"", "did not start"]);
    }
}

#[test]
fn a_campaign_that_an_error_ends_passes_in_no_format() {
    let campaign = Campaign::new();
    // The search stores its corpus there after the first generation.
    write(campaign.0.path(), "out/corpus", "");
    let text = assert_exit(
        &campaign.run("fuzz small.yaml --fault-budget none --profile clock --strategy guided --out out"),
        2,
    );
    assert!(text.starts_with("CANNOT JUDGE  "), "{text}");
    campaign.assert_files_are_not_green("was ended by an error after ");
}

#[test]
fn the_reports_precede_the_shrinking_which_a_signal_ends() {
    let campaign = Campaign::new();
    // A named pipe holds the command at the start of the shrinking.
    let pipe = campaign.path("out/reruns/shrunk.json");
    fs::create_dir_all(pipe.parent().unwrap()).unwrap();
    assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    let mut child = campaign.start(FAILING);
    let writer = thread::Builder::new().spawn(move || File::options().write(true).open(pipe).unwrap()).unwrap();
    wait_until(&mut child, || writer.is_finished());

    assert_contains(&campaign.read("junit.xml"), &["<failure", "errors=\"0\""]);
    assert_contains(&campaign.read("out/index.html"), &["\"verdict\":\"FAIL"]);
    assert_eq!(campaign.json()["status"], "fail");

    send("-TERM", &child);
    drop(writer.join().unwrap());
    assert!(!assert_exit(&child.wait_with_output().unwrap(), 143).contains("shrunk  to"));
    let summary = campaign.json();
    assert_eq!([&summary["interrupted"], &summary["complete"]], [true, true]);
}

#[test]
fn a_finished_shrink_is_repeated_only_if_its_files_or_gates_change() {
    let campaign = Campaign::new();
    let run = |line: &str| {
        assert_exit(&campaign.run(line), 1);
        let summary = campaign.json();
        let file = campaign.path(summary["shrunk"]["replay"].as_str().unwrap());
        // Each write replaces the file with a new one.
        (json!([summary["shrunk"], summary["groups"]]), file.metadata().unwrap().ino(), file)
    };
    let first = run(FAILING);
    assert_eq!(run(FAILING), first);

    let (report, _, file) = first;
    let whole = fs::read(&file).unwrap();
    fs::write(&file, &whole[..100]).unwrap();
    write(campaign.0.path(), "out/reruns/fixes.json", "{");
    assert_eq!(run(FAILING).0, report);
    assert!(fs::read(&file).unwrap() == whole);

    let (_, _, file) = run(&FAILING.replace("1s", "1001ms"));
    assert!(fs::read(file).unwrap() != whole);
}

#[test]
fn a_lost_replay_file_is_written_again_and_never_merged() {
    let campaign = Campaign::new();
    assert_exit(&campaign.run(FAILING), 1);
    let groups = campaign.json()["groups"].take();
    let name = groups[0]["replay"].as_str().unwrap();
    let file = campaign.path("out").join(name);
    let whole = fs::read(&file).unwrap();

    for problem in ["is missing", "damaged replay file"] {
        if problem == "is missing" { fs::remove_file(&file) } else { fs::write(&file, &whole[..100]) }.unwrap();
        assert_refused(&campaign.run("merge out --out merged"), problem);
        assert_contains(&errors(&campaign.run(FAILING)), &["warning: ", name, problem]);
        assert!(fs::read(&file).unwrap() == whole);
        assert_eq!(campaign.json()["groups"], groups);
    }

    assert_exit(&campaign.run("merge out --out merged"), 1);
    let copy = campaign.path("merged").join(name);
    fs::write(&copy, "").unwrap();
    assert_exit(&campaign.run("merge out --out merged"), 1);
    assert!(fs::read(copy).unwrap() == whole);

    // The failure of another build stays, without its file.
    fs::remove_file(&file).unwrap();
    let older = campaign.read("out/campaign.json").replace(&sim::build_identity(), "faultline 0.0.1");
    write(campaign.0.path(), "out/campaign.json", older);
    let resumed = campaign.run(FAILING);
    assert!(!assert_exit(&resumed, 1).contains(name));
    assert_contains(&errors(&resumed), &["is missing; only build"]);
}

#[test]
fn a_stream_gets_one_report() {
    let campaign = Campaign::new();
    let output = crate::common::sim_line(campaign.0.path(), &format!("{FAILING} --junit /dev/fd/1"));
    assert_eq!(assert_exit(&output, 1).matches("<testsuites").count(), 1);
}

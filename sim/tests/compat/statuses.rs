//! Exit statuses, and the text that scripts look for in the output.

use super::release::Directory;
use super::{run, temp_dir_with};

#[test]
fn every_command_keeps_its_exit_status() {
    let dir = temp_dir_with(&["tiny.yaml", "lossy.yaml"]);
    // The order matters: some commands read the files of earlier ones.
    let table: &[(&str, i32, &str)] = &[
        ("--version", 0, "sim "),
        ("--seed 1 --duration 1s --topics 1 --partitions 1 --rate 10", 0, "stretch-cluster (seed 1)"),
        ("run tiny.yaml --seed 1 --start-up-seed 2", 0, "PASS  "),
        ("run tiny.yaml --check-determinism", 0, "deterministic"),
        ("run lossy.yaml --seed 1", 1, "permitted_losses"),
        ("run no-min-isr --quiet", 1, "R-ACK-RULE"),
        ("run no-min-isr --known-breach R-ACK-RULE", 0, "configuration allows: R-ACK-RULE"),
        ("run tiny", 2, "tiny"),
        ("run --no-such-flag", 2, "--no-such-flag"),
        ("replay lossy-1.flt", 1, "permitted_losses"),
        ("replay lossy-1.flt --at 4.6s --at -3s", 0, "controller"),
        ("replay lossy-1.flt --until 5s", 0, "fault"),
        ("odds lossy-1.flt --futures 2 --moments 2 --refine 0 --jobs 1", 0, "Failure probability"),
        ("shrink lossy-1.flt --runs 4 --out small.flt", 0, "small.flt"),
        ("run small.yaml --seed 1 -q", 1, "permitted_losses"),
        ("shrink missing.flt", 2, "missing.flt"),
        ("survey tiny.yaml --seeds 0..2 --jobs 1", 0, "fingerprint"),
        ("survey lossy.yaml --seeds 0..2 --jobs 1", 1, "permitted_losses"),
        ("outcomes --variant plain --cut 5s --seeds 1", 0, "plain"),
        ("fuzz --seeds 3..4 --profile wan --show", 0, "name: "),
        ("fuzz --seeds 3..3", 2, "A..B"),
        ("defects verify no-min-isr --seeds 1", 0, "no-min-isr"),
        ("defects hunt no-min-isr --within 8 --at-least 1 --shrink 0s --duration 20s", 0, "no-min-isr"),
        ("scenarios check tiny.yaml", 0, "valid"),
        ("scenarios check lossy-1.flt", 2, "lossy-1.flt"),
    ];
    for (typed, expected, part) in table {
        let (status, printed) = run(dir.path(), &typed.split(' ').collect::<Vec<_>>());
        assert_eq!(status, Some(*expected), "sim {typed}\n{printed}");
        assert!(printed.contains(part), "sim {typed}: `{part}` is missing in:\n{printed}");
    }
}

/// SIGINT and SIGTERM end a campaign with the shell's conventional exit status, and its results are kept.
#[cfg(unix)]
#[test]
fn a_campaign_ended_by_a_signal_exits_with_128_plus_the_signal() {
    use std::process::Stdio;

    for (signal, status) in [("-INT", 130), ("-TERM", 143)] {
        let dir = temp_dir_with(&[]);
        let args = ["fuzz", "--for", "10m", "--jobs", "1", "--duration", "1s", "--out", "out"];
        let mut campaign = super::sim(dir.path(), &args);
        let mut campaign = campaign.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("the binary runs");
        let results = dir.path().join("out/results.jsonl");
        while std::fs::metadata(&results).map_or(0, |file| file.len()) == 0 {
            assert!(
                campaign.try_wait().expect("the status can be polled").is_none(),
                "the campaign exited before the signal"
            );
            std::thread::yield_now();
        }
        send(signal, &campaign);
        assert_eq!(campaign.wait().expect("the process exits").code(), Some(status));
    }
}

#[cfg(unix)]
fn send(signal: &str, running: &std::process::Child) {
    let id = running.id().to_string();
    let sent = std::process::Command::new("kill").args([signal, &id]).status().expect("the Unix tool runs");
    assert!(sent.success());
}

/// Long-running commands print their partial results when interrupted.
#[cfg(unix)]
#[test]
fn an_interrupted_command_prints_its_partial_results() {
    use std::io::{BufRead, BufReader, Read};
    use std::process::Stdio;

    let dir = temp_dir_with(&["lossy.yaml"]);
    run(dir.path(), &["run", "lossy.yaml", "--seed", "1", "-q"]);
    for (typed, part) in [
        ("odds lossy-1.flt --futures 100000", "Failure probability"),
        ("fidelity --seeds 10000", "findings"),
        ("defects verify --seeds 100000", "off: violated"),
        ("defects hunt no-min-isr --at-least 10000", "no-min-isr"),
    ] {
        let mut work = super::sim(dir.path(), &typed.split(' ').collect::<Vec<_>>());
        // The events depend on the moment of the signal, so the gate cannot limit them.
        work.env_remove("FAULTLINE_METER");
        let mut work = work.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the binary runs");
        let mut printed = String::new();
        let mut out = BufReader::new(work.stdout.take().expect("it is piped"));
        // The first line shows that the work has started.
        while printed.trim().is_empty() {
            assert!(out.read_line(&mut printed).expect("it is UTF-8") > 0, "{typed}: exited before the signal");
        }
        send("-INT", &work);
        out.read_to_string(&mut printed).expect("it is UTF-8");
        let ended = work.wait_with_output().expect("the process exits");
        let errors = String::from_utf8_lossy(&ended.stderr);
        assert_eq!(ended.status.code(), Some(130), "{typed}: {errors}");
        assert!(errors.contains("interrupted after "), "{typed}: {errors}");
        assert!(printed.contains(part), "{typed}: {printed}");
    }
}

#[test]
fn a_lost_quorum_fails_however_the_files_are_passed() {
    let directory = Directory::of("5401bd1a");
    let files = "project/conf --kafka-version 4.1.1";
    directory.sim(&format!("import {files} -o imported.yaml"), &[0]);

    let quorum_lost = "--rate 2 --fault 'kill broker1 broker2 forever'";
    for cluster in [format!("--cluster {files}"), "imported.yaml".to_owned()] {
        let printed = directory.sim(&format!("run {cluster} {quorum_lost} --format json --no-observations"), &[1]);
        assert!(printed.contains("at_end.controllers"), "{printed}");
        directory.sim(&format!("survey {cluster} {quorum_lost} --seeds 0..1"), &[1]);
        // A minority may stay down.
        directory.sim(&format!("run {cluster} --rate 2 --fault 'kill broker1 forever'"), &[0]);
    }
}

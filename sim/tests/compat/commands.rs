//! Commands, flags and values as `--help` lists them, and the commands of `replay --step`.

use std::io::Write;
use std::process::Stdio;

use super::{missing, run, sim, temp_dir_with, test_dir};

/// Flags of `sim run`.
const RUN: &str = "--seed --start-up-seed --format text json --quiet -q --check-determinism --record";
/// Flags that override a scenario.
const CHANGES: &str = "--duration --topics --partitions --rate";

#[test]
fn every_command_has_the_flags_it_had() {
    let table: &[(&str, &[&str])] = &[
        ("", &["run replay odds shrink fuzz survey outcomes fidelity findings scenarios defects"]),
        ("run", &[RUN, CHANGES]),
        ("replay", &["--format --at --until --step"]),
        ("odds", &["--forks --moments --refine --jobs --format"]),
        ("shrink", &["--scenario --seed --start-up-seed --same-signature --out", CHANGES]),
        ("shrink", &["--budget --runs --jobs --format"]),
        ("fuzz", &["--scenario --seeds --for --profile --strategy --keep-configuration --defect --jobs", CHANGES]),
        ("fuzz", &["--shard --out --junit --json --annotate --show"]),
        ("fuzz", &["wan disk clock flap everything random guided github never"]),
        ("survey", &["--seeds --jobs", CHANGES]),
        ("outcomes", &["--variant --cut --seeds --jobs --show"]),
        ("fidelity", &["--data --case --seeds --jobs --format --rig"]),
        ("scenarios", &["list show check"]),
        ("defects", &["list verify hunt"]),
        ("defects verify", &["--seeds --jobs"]),
        ("defects hunt", &["--within --at-least --strategy --campaigns --profile --shrink --out --jobs", CHANGES]),
    ];
    for (command, words) in table {
        let args: Vec<&str> = command.split_whitespace().chain(["--help"]).collect();
        let (status, help) = run(test_dir().path(), &args);
        assert_eq!(status, Some(0), "{command}: {help}");
        let words = words.iter().flat_map(|words| words.split(' '));
        assert_eq!(missing(words, &help), [""; 0], "`sim {command} --help` lacks these:\n{help}");
    }
}

/// Commands and flags that `--help` no longer lists must keep working, because scripts still use them.
#[test]
fn hidden_commands_and_flags_are_still_accepted() {
    for typed in [
        "laws --help",
        "invariants --help",
        "run --invariants --server-properties a --zoo-cfg b --known-violation I-ORDER --help",
        "run --fail-on degraded --allow-known-bugs --help",
        "shrink --known-violation I-ORDER --help",
        "fuzz --known-violation I-ORDER --help",
        "survey --known-violation I-ORDER --help",
        "defects hunt --known-violation I-ORDER --help",
        "compare --first-version 3.9 --second-version 4.1 --help",
        "run --laws --help",
        "survey --laws --queue wheel --help",
        "bridge judge --help",
        "odds --futures 2 --help",
        "run --known-breach I-ORDER --help",
        "--seed 1 --start-up-seed 1 --format text --quiet --check-determinism --help",
        "--format json -q --record run.flt --help",
        "--duration 1s --topics 1 --partitions 1 --rate 1 --known-breach I-ORDER --help",
    ] {
        let (status, help) = run(test_dir().path(), &typed.split(' ').collect::<Vec<_>>());
        assert_eq!(status, Some(0), "{typed}: {help}");
    }
}

#[test]
fn each_command_of_step_is_understood() {
    let dir = temp_dir_with(&["tiny.yaml"]);
    let (status, printed) = run(dir.path(), &["run", "tiny.yaml", "--record", "tiny.flt", "-q"]);
    assert_eq!(status, Some(0), "{printed}");
    let mut step = sim(dir.path(), &["replay", "tiny.flt", "--step"]);
    let mut step =
        step.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the binary runs");
    let typed = b"n\nn 9\nb\nb 2\no\np\n+100ms\n-1s\n@3s\n/leader\n?up\ns\nstate\na\nh\nhelp\n\nquit\n";
    step.stdin.take().expect("it is piped").write_all(typed).expect("it reads");
    let output = step.wait_with_output().expect("the process exits");
    let printed = super::text(&output);
    assert_eq!(output.status.code(), Some(0), "{printed}");
    assert!(printed.contains("At +3.000s") && !printed.contains("no such command"), "{printed}");
}

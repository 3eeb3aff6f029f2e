//! Generated plans on a stand-in server, while look-alike processes appear and its pid file is lost or
//! overwritten.
//!
//! Every run must end with the server restored, or else with status 2 and a command that restores it. No other process
//! may get a signal. `PROPERTY_SEEDS=0..200` selects more seeds, and `BRIDGE_PROGRAM` another build of `sim`.
#![expect(clippy::print_stdout, reason = "the property reports how its cases ended")]

mod case;

use std::collections::BTreeMap;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;
use std::process::Command;
use std::sync::Mutex;

use self::case::{Case, Disturbance, LookUp, Start};
use super::{output, succeeds};
use crate::common::{all_output, charge_to_test, skipped, test_dir, text, write};

const NAMESPACES: &str = "unshare --pid --net --fork --mount-proc --kill-child";
/// The cases mostly wait, so several fit on one core.
const AT_ONCE: usize = 4;

/// Becomes the server. Like a JVM, it shares its program with other processes, and is known by a late argument.
const SERVER: &str = "echo $$ >pid; export IS_SERVER=1; exec ./java 600 0.4711";
/// Takes the pid file at once, and becomes the server after the given seconds.
const WRAPPER: &str = r#"echo $$ >pid; sleep "$1"; exec sh ./server"#;
/// Runs the remote command here.
const SSH: &str = r#"for command; do :; done; exec sh -c "$command""#;
/// Manages the server as a unit, unless the file `unavailable` exists.
const SYSTEMCTL: &str = r#"[ ! -e unavailable ] || { echo 'Failed to connect to bus' >&2; exit 1; }
read -r pid <pid
grep -qs IS_SERVER=1 "/proc/$pid/environ" || pid=0
case "$*" in
    *MainPID*) echo $pid ;;
    start*) [ $pid != 0 ] || setsid sh ./start </dev/null >/dev/null 2>&1 9>&- & ;;
    kill*) [ $pid != 0 ] && kill -s "${2#*=}" $pid ;;
    stop*) [ $pid = 0 ] || { kill $pid; kill -s CONT $pid; } 2>/dev/null || : ;;
esac"#;
/// The programs of the hosts' script that busybox replaces in some cases.
const APPLETS: [&str; 10] = ["sh", "cat", "cut", "grep", "ls", "mv", "rm", "sed", "sort", "tr"];

fn can_run() -> bool {
    let needs = format!("command -v flock && command -v pgrep && {NAMESPACES} ip address");
    let can_run = succeeds(&needs);
    if !can_run {
        skipped("root, flock, pgrep, ip and PID namespaces are needed");
    }
    can_run
}

fn find_program(name: &str) -> Option<String> {
    let path = text(&output(Command::new("sh").args(["-c", &format!("command -v {name}")])));
    Some(path.trim().to_owned()).filter(|path| !path.is_empty())
}

fn write_files(case: &Case, dir: &Path) {
    write(dir, "host.sh", include_str!("host.sh"));
    write(dir, "scenario.yaml", case.scenario());
    write(dir, "hosts.yaml", case.inventory(dir));
    write(dir, "disturbances", case.disturbance_lines());
    write(dir, "server", SERVER);
    write(dir, "wrapper", WRAPPER);
    write(dir, "start", format!("[ ! -e broken ] || exit 1\n{}", case.start.script()));
    std::fs::copy(find_program("sleep").expect("sleep is installed"), dir.join("java")).unwrap();

    for (name, body) in [("bin/ssh", SSH), ("bin/systemctl", SYSTEMCTL)] {
        write(dir, name, format!("#!/bin/sh\n{body}\n"));
        std::fs::set_permissions(dir.join(name), std::fs::Permissions::from_mode(0o755)).unwrap();
    }
    if case.uses_busybox
        && let Some(busybox) = find_program("busybox")
    {
        for applet in APPLETS {
            symlink(&busybox, dir.join("bin").join(applet)).unwrap();
        }
    }
}

/// Runs a case, and returns how it ended, or the violation with the outputs.
fn check(case: &Case) -> Result<&'static str, String> {
    let dir = test_dir();
    let dir = dir.path();
    write_files(case, dir);

    let program = std::env::var("BRIDGE_PROGRAM").unwrap_or_else(|_| env!("CARGO_BIN_EXE_sim").to_owned());
    let mut command = Command::new("timeout");
    command.args(["--signal=KILL", "300"]).args(NAMESPACES.split(' ')).args(["/bin/sh", "host.sh", &program]);
    command.current_dir(dir).env("PATH", format!("{}/bin:{}", dir.display(), std::env::var("PATH").unwrap()));
    command.envs([("FAULTLINE_SETTLE", "2"), ("FAULTLINE_RETRY", "12")]).env_remove("FAULTLINE_DIR");
    charge_to_test(&mut command);
    let report = all_output(&output(&mut command));

    let read = |name: &str| std::fs::read_to_string(dir.join(name)).unwrap_or_default();
    let printed = read("printed");
    outcome(case, &report, &printed).map_err(|why| format!("{why}\n{case:?}\n{printed}{}{report}", read("errors")))
}

fn outcome(case: &Case, report: &str, printed: &str) -> Result<&'static str, &'static str> {
    let has = |line: &str| report.lines().any(|found| found == line);
    if has("look-alike T") || has("look-alike ") {
        return Err("a look-alike got a signal");
    }
    if !printed.contains("started") {
        return Err("the run did not start");
    }

    let is_interrupted = case.has(Disturbance::Interrupt) && has("status 143");
    let has_succeeded = has("status 0") || is_interrupted;
    if !has_succeeded && !has("status 2") {
        return Err("the exit status is unexpected");
    }
    if !has_succeeded && case.must_succeed() {
        return Err("the run failed, although nothing kept it from restoring the server");
    }

    if has("after-run restored") {
        Ok(if has_succeeded { "restored" } else { "restored, with status 2" })
    } else if has_succeeded || printed.contains("1 host clean") {
        Err("the host was reported as clean, but the server is not restored")
    } else if has("after-advice restored") {
        Ok("status 2, and restored by the printed command")
    } else {
        Err("no printed command restores the server")
    }
}

/// Checks the cases in parallel, and returns the number of each outcome.
fn check_all(cases: impl Iterator<Item = Case> + Send) -> BTreeMap<&'static str, usize> {
    let cases = Mutex::new(cases);
    let next = || cases.lock().unwrap().next();
    let results = Mutex::new(Vec::new());
    std::thread::scope(|scope| {
        for _ in 0..AT_ONCE {
            let thread = std::thread::Builder::new().name(std::thread::current().name().unwrap_or_default().to_owned());
            let work = || {
                while let Some(case) = next() {
                    let result = check(&case);
                    results.lock().unwrap().push(result);
                }
            };
            thread.spawn_scoped(scope, work).unwrap();
        }
    });

    let mut outcomes = BTreeMap::new();
    let mut violations = Vec::new();
    for result in results.into_inner().unwrap() {
        match result {
            Ok(outcome) => *outcomes.entry(outcome).or_default() += 1,
            Err(violation) => violations.push(violation),
        }
    }
    println!("{outcomes:?}");
    assert!(violations.is_empty(), "{} cases failed:\n\n{}", violations.len(), violations.join("\n"));
    outcomes
}

#[test]
fn generated_plans_end_restored_or_with_the_command_that_restores_them() {
    if can_run() {
        check_all(sweeps::property_seeds(4, 60).map(Case::generate));
    }
}

#[test]
fn a_fault_is_undone_on_the_process_that_it_hit() {
    let cases = [
        Case::during("pause", LookUp::CommandLine, Disturbance::Watcher),
        Case::during("pause", LookUp::PidFile, Disturbance::RemovePidFile),
        Case { start: Start::Detached, ..Case::during("kill", LookUp::CommandLine, Disturbance::SameProgram) },
        Case::during("stop, grace: 1s", LookUp::PidFile, Disturbance::ReusePid),
    ];
    if can_run() {
        assert_eq!(check_all(cases.into_iter()), [("restored", 4)].into());
    }
}

#[test]
fn a_stranger_in_the_pid_file_is_no_successor() {
    let cases = [
        Case::during("kill", LookUp::PidFile, Disturbance::OtherInPidFile),
        Case::during("stop, grace: 1s", LookUp::PidFile, Disturbance::SameProgramInPidFile),
    ];
    if can_run() {
        assert_eq!(check_all(cases.into_iter()), [("status 2, and restored by the printed command", 2)].into());
    }
}

#[test]
fn a_wrapper_that_becomes_the_server_is_its_successor() {
    let supervised = Case::during("kill", LookUp::PidFile, Disturbance::Supervisor);
    let cases = [Case { start: Start::Wrapper, disturbances: Vec::new(), ..supervised.clone() }, supervised];
    if can_run() {
        assert_eq!(check_all(cases.into_iter()), [("restored", 2)].into());
    }
}

#[test]
fn a_process_that_cannot_be_verified_is_an_error() {
    let cases = [
        Case::during("pause", LookUp::Systemd, Disturbance::BreakSystemd),
        Case::during("pause", LookUp::CommandLine, Disturbance::Crash),
    ];
    if can_run() {
        assert!(!check_all(cases.into_iter()).contains_key("restored"));
    }
}

//! Runs scripts against a mock server that, like a ZooKeeper-mode broker, exits while its old session lives.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use faultline_scenario::Scenario;
use faultline_scenario::schedule::Schedule;
use tempfile::TempDir;

use super::{cleanup_script, script};
use crate::inventory::Inventory;
use crate::plan::compile;

const SCENARIO: &str = "
topology: {sites: [one], hosts: {a: {site: one}}}
cluster: {zookeeper: {version: fixed, servers: {1: {host: a}}}}
workload: {sessions: [{host: a, servers: all, session_timeout: 10s, pause: 1s}]}
schedule: {faults: [{at: 0s, for: 1s, fault: kill, process: zk1}, {at: 5s, for: 1s, fault: stop, process: zk1}]}";

/// The ways of managing the server, as fields of its host in the inventory.
const FOREGROUND: &str = "processes: {zk1: {pid_file: HERE/pid, start: server}}";
const DAEMON: &str = "processes: {zk1: {pid_file: HERE/pid, start: daemon}}";
const SYSTEMD: &str = "processes: {zk1: {systemd: zk}}";
const CONTAINER: &str = "docker: a, processes: {zk1: container}";

/// The server, its managers, and a stub for every other program that would change this machine. The server's session
/// expires when the test removes the file `session`.
const PROGRAMS: [(&str, &str); 11] = [
    ("server", "echo $$ >pid; echo $$ >>starts; [ -e session ] || exec sleep 120; sleep 0.3; exit 1"),
    ("daemon", "setsid server </dev/null >/dev/null 2>&1 9>&- &"),
    ("live-pid", "read -r pid <pid; if grep -qs '^State:.[RSD]' /proc/$pid/status; then echo $pid; else echo 0; fi"),
    (
        "systemctl",
        r#"pid=$(live-pid)
        case "$*" in
            *MainPID*) echo $pid ;;
            start*) [ $pid != 0 ] || daemon ;;
            kill* | stop*) [ $pid = 0 ] || kill -9 $pid ;;
        esac"#,
    ),
    (
        "docker",
        r#"case "$*" in
            *Status*) if [ "$(live-pid)" = 0 ]; then echo exited; else echo running; fi ;;
            *Pid*) live-pid ;;
            *) systemctl "$1" ;;
        esac"#,
    ),
    ("systemd-run", r#"shift 4; setsid "$@" </dev/null >/dev/null 2>&1 9>&- &"#),
    ("nsenter", ""),
    ("nft", ""),
    ("tc", ""),
    ("ip", ""),
    // The script of an earlier release, whose rollback starts the server once.
    ("old-script", "daemon; rm -rf run/a/down run/a/lease"),
];

/// A host whose server runs, and has a session.
struct Host {
    dir: TempDir,
    /// Seconds after the rollback for which a start is retried.
    retry_limit: u32,
}

/// A script that takes commands. Dropping it closes its input, as the end of `sim` does.
struct Shell {
    child: Child,
    answers: BufReader<ChildStdout>,
}

impl Host {
    fn new(manager: &str) -> Self {
        let host = Self { dir: tempfile::tempdir().unwrap(), retry_limit: 60 };
        let here = host.dir.path().to_str().unwrap();
        for (name, body) in PROGRAMS {
            fs::write(host.path(name), format!("#!/bin/sh\ncd {here} || exit\n{body}\n")).unwrap();
            fs::set_permissions(host.path(name), fs::Permissions::from_mode(0o755)).unwrap();
        }

        let scenario = Scenario::parse("s.yaml", SCENARIO).unwrap();
        let hosts = format!("hosts: {{a: {{ssh: unused, address: 198.18.0.1, {}}}}}", manager.replace("HERE", here));
        let inventory = Inventory::parse("h.yaml", &hosts).unwrap();
        let plan = compile(&scenario, &Schedule::new(scenario.faults.clone()), &inventory).unwrap();
        fs::write(host.path("run.sh"), script("test", &plan.hosts[0])).unwrap();
        fs::write(host.path("clean.sh"), cleanup_script(&inventory.hosts[0])).unwrap();

        host.sh("daemon");
        wait_until("the server runs", || host.sh("ps=$(live-pid); cat /proc/$ps/comm") == "sleep\n");
        fs::write(host.path("session"), "").unwrap();
        host
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn command(&self) -> Command {
        let mut command = Command::new("sh");
        command
            .current_dir(self.dir.path())
            .env("PATH", format!("{}:{}", self.dir.path().display(), std::env::var("PATH").unwrap()))
            .env("FAULTLINE_DIR", self.path("run"))
            .env("FAULTLINE_LEASE", "60")
            .env("FAULTLINE_SETTLE", "2")
            .env("FAULTLINE_RETRY", self.retry_limit.to_string());
        command
    }

    fn sh(&self, line: &str) -> String {
        String::from_utf8(self.command().args(["-c", line]).output().unwrap().stdout).unwrap()
    }

    fn serve(&self, script: &str, orders: &[&str]) -> Shell {
        let mut command = self.command();
        command.arg(self.path(script)).arg("serve").stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut child = command.spawn().unwrap();
        let mut shell = Shell { answers: BufReader::new(child.stdout.take().unwrap()), child };
        for order in orders {
            shell.order(order).unwrap();
        }
        shell
    }

    /// Returns the number of starts, without the first.
    fn restarts(&self) -> usize {
        fs::read_to_string(self.path("starts")).unwrap().lines().count() - 1
    }

    fn is_running(&self) -> bool {
        self.sh("live-pid") != "0\n"
    }

    fn expire_session(&self) {
        fs::remove_file(self.path("session")).unwrap();
    }

    /// Checks that the server is started again until its session has expired, and that no state remains then.
    fn assert_recovers(&self) {
        let before = self.restarts();
        wait_until("the start is retried", || self.restarts() > before.max(1));
        self.expire_session();
        wait_until("the restart has ended", || !self.path("run/a").exists());
        assert!(self.is_running());
    }
}

impl Drop for Host {
    fn drop(&mut self) {
        // Without its state, a watchdog exits.
        self.sh("rm -rf run; systemctl kill");
    }
}

impl Shell {
    /// Returns the output of a command, as an error if it failed.
    fn order(&mut self, order: &str) -> Result<String, String> {
        writeln!(self.child.stdin.as_mut().unwrap(), "{order}").unwrap();
        let mut answer = String::new();
        self.answers.read_line(&mut answer).unwrap();
        let [_, _, status, output] = Vec::from_iter(answer.splitn(4, ' '))[..] else { panic!("{order}: {answer}") };
        if status == "0" { Ok(output.trim().to_owned()) } else { Err(output.trim().to_owned()) }
    }
}

impl Drop for Shell {
    fn drop(&mut self) {
        // This closes the input first.
        let _ = self.child.wait();
    }
}

#[track_caller]
fn wait_until(what: &str, mut holds: impl FnMut() -> bool) {
    let deadline = Instant::now() + Duration::from_secs(40);
    while !holds() {
        assert!(Instant::now() < deadline, "timed out until {what}");
        thread::sleep(Duration::from_millis(200));
    }
}

#[test]
fn a_start_is_retried_during_the_run_and_after_it_but_not_under_a_later_fault() {
    let check = |manager| {
        let host = Host::new(manager);
        let mut shell = host.serve("run.sh", &["arm", "begin 1"]);
        wait_until("the server is killed", || !host.is_running());
        shell.order("end 1").unwrap();
        wait_until("the exit is reported", || shell.order("live").unwrap().contains("zk1 exited after start"));
        wait_until("the start is retried", || host.restarts() >= 2);

        shell.order("begin 2").unwrap();
        wait_until("the stop applies", || host.path("run/a/down/zk1/2").exists() && !host.is_running());
        let before = host.restarts();
        thread::sleep(Duration::from_secs(3));
        assert_eq!(host.restarts(), before, "{manager}");

        drop(shell);
        wait_until("the rollback starts the server", || host.restarts() > before);
        host.assert_recovers();
    };
    thread::scope(|scope| {
        for manager in [FOREGROUND, DAEMON, SYSTEMD, CONTAINER] {
            scope.spawn(move || check(manager));
        }
    });
}

#[test]
fn the_watchdog_retries_a_start_after_the_lease_has_expired() {
    let host = Host::new(DAEMON);
    let mut shell = host.serve("run.sh", &["arm", "begin 1"]);
    shell.child.kill().unwrap();
    fs::write(host.path("run/a/lease"), "0\n").unwrap();
    host.assert_recovers();
}

#[test]
fn retries_end_at_their_limit_and_clean_resumes_them() {
    let mut host = Host::new(FOREGROUND);
    host.retry_limit = 2;
    let error = host.serve("run.sh", &["arm", "begin 1", "undo"]).order("verify").unwrap_err();
    assert!(error.contains("the bridge could not restart it: it did not stay up within 2 s"), "{error}");

    host.expire_session();
    host.retry_limit = 60;
    host.serve("clean.sh", &["undo", "verify"]);
    assert!(host.is_running());

    // An operator may have stopped it on purpose.
    host.sh("systemctl kill");
    let before = host.restarts();
    let error = host.serve("clean.sh", &["undo"]).order("verify").unwrap_err();
    assert!(error.starts_with("zk1 is not running") && host.restarts() == before, "{error}");
}

#[test]
fn clean_retries_a_start_from_the_journal_of_an_earlier_release() {
    let host = Host::new(DAEMON);
    host.sh("systemctl kill; mkdir -p run/a/down/zk1; : >run/a/down/zk1/1; cp old-script run/a/script");
    host.serve("clean.sh", &["undo"]);
    host.assert_recovers();
}

#[test]
fn clean_resumes_a_process_that_an_earlier_release_has_paused() {
    let host = Host::new(DAEMON);
    let pause = "kill -STOP $(cat pid); mkdir -p run/a/still/zk1; : >run/a/still/zk1/1; echo : >run/a/script";
    host.sh(pause);
    host.serve("clean.sh", &["undo", "verify"]);
    assert!(host.is_running());

    // Without its pid file, only the operator can tell which process it is.
    let pid = host.sh(&format!("{pause}; mv pid moved; cat moved"));
    let verified = host.serve("clean.sh", &["undo"]).order("verify");
    host.sh("mv moved pid; kill -CONT $(cat pid)");
    let error = verified.unwrap_err();
    assert!(error.contains("which is missing") && error.contains(&format!("`kill -CONT {}`", pid.trim())), "{error}");
}

#[test]
fn a_record_from_another_boot_is_ignored() {
    let host = Host::new(DAEMON);
    let mut other = Command::new("sleep").arg("120").spawn().unwrap();
    let id = other.id();
    // The id and the start time both match, as they may for a service that starts with the machine.
    let record = format!("echo {id} $(cut -d ' ' -f 22 /proc/{id}/stat) another-boot 0 >run/a/known/zk1/id");
    host.sh(&format!("mkdir -p run/a/known/zk1 run/a/abandoned; : >run/a/abandoned/zk1; {record}"));

    let _shell = host.serve("run.sh", &["arm", "begin 1"]);
    let has_survived = other.try_wait().unwrap().is_none();
    other.kill().unwrap();
    other.wait().unwrap();
    assert!(has_survived);
    wait_until("the server is killed", || !host.is_running());
}

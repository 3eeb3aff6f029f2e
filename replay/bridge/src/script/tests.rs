//! Runs scripts against stub programs that log their arguments.

use std::fs;
use std::io::Write;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;
use std::process::{Command, Stdio};

use faultline_scenario::Scenario;
use faultline_scenario::fault::{Fault, HostSelector, Place, ProcessSelector, Route};
use faultline_scenario::schedule::{Planned, Schedule};
use faultline_types::id::BrokerId;
use faultline_types::time::Span;

use super::script;
use crate::inventory::{Engine, Inventory, Transport, draft};
use crate::plan::compile;

/// Stub for a container engine with one container, and for every other program that would change this machine.
const STUB_SCRIPT: &str = r#"#!/bin/sh
here=${0%/*} name=${0##*/}
echo "$name $*" >>"$here/told"
case "$name $*" in
    docker* | podman*) [ ! -e "$here/unavailable" ] || exit 1 ;;
esac
case "$name $*" in
    *" pause "*) [ ! -e "$here/fails-after-pause" ] || : >"$here/unavailable" ;;
esac
case "$name $*" in
    "id -u") echo 0 ;;
    *"inspect --format {{.State.Status}}"*) cat "$here/status" ;;
    *"inspect --format {{.State.Pid}}"*) echo 4711 ;;
    *" kill "*) echo exited >"$here/status" ;;
    *" pause "*) echo paused >"$here/status" ;;
    *" unpause "* | *" start "*) echo running >"$here/status" ;;
    *"address show") echo "2: eth0 inet 198.18.0.2/24" ;;
esac
"#;
const STUBBED_PROGRAMS: [&str; 12] =
    ["docker", "podman", "nsenter", "id", "nft", "tc", "ip", "unshare", "flock", "setsid", "systemd-run", "systemctl"];

/// Sends commands to a script and returns its responses.
fn serve(shell: &[&str], dir: &Path, text: &str, orders: &[&str]) -> Vec<String> {
    let path = dir.join("script");
    fs::write(&path, text).expect("there is room");
    let programs = format!("{}:{}", dir.display(), std::env::var("PATH").expect("there are programs"));
    let mut host = Command::new(shell[0])
        .args(&shell[1..])
        .arg(&path)
        .arg("serve")
        .env("PATH", programs)
        .env("FAULTLINE_DIR", dir.join("run"))
        .env("FAULTLINE_SETTLE", "0")
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("there is a shell");
    let mut input = host.stdin.take().expect("it was asked for");
    orders.iter().for_each(|order| writeln!(input, "{order}").expect("it listens"));
    drop(input);
    let script_output = host.wait_with_output().expect("it ends").stdout;
    String::from_utf8_lossy(&script_output).lines().map(|line| line.trim_end().to_owned()).collect()
}

#[test]
fn containers_are_ended_paused_and_started_by_their_engine() {
    let scenario = Scenario::library("stretch-cluster").expect("it is built in");
    let broker = ProcessSelector::Broker(BrokerId(1));
    let place = |name: &str| Place::Host(HostSelector::Host(scenario.topology.host(name).expect("it is there")));
    let faults = [
        Fault::Kill { process: broker },
        Fault::Pause { process: broker },
        Fault::cut(Route::one_way(place("kafka2.lon"), place("kafka1.lon"))),
    ];
    let planned = faults.map(|fault| Planned::new(Span::ZERO, Span::from_secs(5), fault));
    let schedule = Schedule::new(planned.into());
    for engine in [Engine::Docker, Engine::Podman] {
        let text = draft(&scenario, Transport::Containers(engine));
        let inventory = Inventory::parse("h.yaml", &text).expect("a draft is valid");
        let plan = compile(&scenario, &schedule, &inventory).expect("all hosts are there");
        let dir = tempfile::tempdir().expect("there is room");
        let dir = dir.path();
        let program = dir.join("stand-in");
        fs::write(&program, STUB_SCRIPT).expect("there is room");
        fs::set_permissions(&program, fs::Permissions::from_mode(0o755)).expect("it is ours");
        STUBBED_PROGRAMS.iter().for_each(|name| symlink(&program, dir.join(name)).expect("there is room"));
        fs::write(dir.join("status"), "running").expect("there is room");

        let orders =
            ["check", "arm", "begin 1", "end 1", "begin 2", "end 2", "begin 2", "begin 3", "end 3", "undo", "left"];
        // The restart ends when the container has been seen running twice.
        let all = [&orders[..], &["restarts", "restarts"]].concat();
        let answers = serve(&["sh"], dir, &script(&scenario.name, &plan.hosts[0]), &all);
        let done = orders.map(|order| format!("{order}{} 0", if order.contains(' ') { "" } else { " -" }));
        assert_eq!(answers[..orders.len()], done);

        let logged = fs::read_to_string(dir.join("told")).expect("a stub logged a call");
        let engine = engine.command();
        let done: Vec<&str> = logged.lines().filter_map(|line| line.strip_prefix(engine)?.strip_prefix(' ')).collect();
        let done: Vec<&str> = done.into_iter().filter(|line| !line.starts_with("inspect")).collect();
        let paused = ["pause kafka1.lon", "unpause kafka1.lon"];
        assert_eq!(done, [&["kill --signal=KILL kafka1.lon", "start kafka1.lon"], &paused[..], &paused[..]].concat());
        let inside: Vec<&str> = logged.lines().filter(|line| line.starts_with("nsenter ")).collect();
        assert!(inside.iter().any(|line| line.ends_with(" nft -f -")), "{inside:?}");
        assert!(inside.iter().all(|line| line.starts_with("nsenter --net=/proc/4711/ns/net ")), "{inside:?}");
        assert!(!dir.join("run/kafka1.lon").exists() && !dir.join("run/kafka1.lon.lock").exists());

        // An engine that does not answer has not shown that the container is gone.
        fs::write(dir.join("fails-after-pause"), "").expect("there is room");
        let text = script(&scenario.name, &plan.hosts[0]);
        let answers = serve(&["sh"], dir, &text, &["arm", "begin 2", "end 2", "undo"]);
        let advice = format!("resume it with `{engine} unpause kafka1.lon`");
        assert!(answers[2].starts_with("end 2 1 ") && answers[2].contains(&advice), "{answers:?}");
        assert!(answers[3].starts_with("undo - 1 "), "{answers:?}");
        fs::remove_file(dir.join("unavailable")).expect("the stub wrote it");
        assert_eq!(serve(&["sh"], dir, &text, &["undo"]), ["undo - 0"]);
        assert_eq!(fs::read_to_string(dir.join("status")).expect("it was written"), "running\n");
    }
}

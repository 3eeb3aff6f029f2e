//! `--kafka-jars` with shell scripts in place of a JDK and Maven. There is no JDK 25, so they ask for the adapters.
//! `tests/external/hosted/commands.py` runs Kafka's real code.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::time::Duration;

use tempfile::TempDir;

use crate::common::{
    assert_contains, assert_exit, assert_refused, command, errors, of_type, parse_lines, test_dir, write,
};

const HANGS: &str = "exec sleep 60";
/// A JVM whose servers throw at their first input.
const THROWS: &str = r#"while read -r machine mode rest; do
    case $mode in
        a) log=null ;;
        l) log='"0.000 server ERROR Fake: gave up\n"' ;;
        *) continue ;;
    esac
    printf '{"effects":[],"exception":"%s","log":%s}\n' 'java.lang.Error: boom\n\tat kafka.Fake.start(Fake.java:1)' "$log"
done"#;

/// A working directory with empty jars in `libs`.
struct Sandbox(TempDir);

impl Sandbox {
    fn without_jdk() -> Self {
        let sandbox = Self(test_dir());
        for name in ["kafka_2.13", "kafka-clients", "kafka-raft", "kafka-metadata", "kafka-storage"] {
            write(sandbox.path(), &format!("libs/{name}-4.4.0.jar"), "PK\x05\x06");
        }
        write(
            sandbox.path(),
            "light.yaml",
            "name: light\nbase: three-zones\nworkload: {topics: 1, partitions: 1, records_per_second: 1}\n",
        );
        fs::create_dir(sandbox.path().join("tmp")).unwrap();
        sandbox
    }

    fn with_jdk(version: &str, jvm: &str) -> Self {
        let sandbox = Self::without_jdk();
        for (tool, body) in
            [("java", format!("echo $$ >\"$JAVA_HOME/pid\"\n{jvm}")), ("javac", "mkdir classes".to_owned())]
        {
            let name = format!("jdk/bin/{tool}");
            let script =
                format!("#!/bin/sh\n[ \"$1\" = -version ] && exec echo 'openjdk version \"{version}\"'\n{body}\n");
            write(sandbox.path(), &name, script);
            fs::set_permissions(sandbox.path().join(name), fs::Permissions::from_mode(0o755)).unwrap();
        }
        sandbox
    }

    fn path(&self) -> &Path {
        self.0.path()
    }

    fn command(&self, line: &str) -> Command {
        let mut command = command(self.path());
        for (variable, directory) in
            [("JAVA_HOME", "jdk"), ("FAULTLINE_JDK", "jdk"), ("XDG_CACHE_HOME", "cache"), ("TMPDIR", "tmp")]
        {
            command.env(variable, self.path().join(directory));
        }
        command.args(line.split_whitespace());
        // These commands run the adapters only on request.
        let has_jars = line.contains("--kafka-jars") && !line.contains("kafka_code");
        if has_jars && self.path().join("jdk").exists() && (line.starts_with("run") || line.starts_with("fuzz")) {
            command.arg("--set=kafka_code=both");
        }
        command
    }

    fn sim(&self, line: &str) -> Output {
        self.command(line).output().unwrap()
    }

    fn hosted(&self, line: &str) -> Output {
        self.sim(&format!("{line} --kafka-jars libs"))
    }

    fn has_jvm(&self) -> bool {
        let Ok(pid) = fs::read_to_string(self.path().join("jdk/pid")) else { return false };
        // A container may have no init that reaps an orphan.
        let is_zombie = fs::read_to_string(format!("/proc/{}/stat", pid.trim())).is_ok_and(|stat| stat.contains(") Z"));
        !is_zombie && Command::new("sh").args(["-c", &format!("kill -0 {pid}")]).output().unwrap().status.success()
    }

    fn is_clean(&self) -> bool {
        !self.has_jvm() && self.path().join("tmp").read_dir().unwrap().next().is_none()
    }
}

#[track_caller]
fn wait_until(condition: impl Fn() -> bool) {
    for _ in 0..1_500 {
        if condition() {
            return;
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    panic!("the condition did not hold within 30 s");
}

#[test]
fn what_cannot_be_hosted_is_refused_before_java_is_needed() {
    let sandbox = Sandbox::without_jdk();
    write(sandbox.path(), "hidden.yaml", "base: three-zones\nexpect: {checks: [{group_rebalances: 0}]}\n");
    write(sandbox.path(), "old/kafka_2.13-2.7.2.jar", "PK\x05\x06");
    for (line, expected) in [
        ("run --kafka-jars old", "has Kafka 2.7.2"),
        ("run --offline --kafka-jars 3.9.1", "--offline forbids fetching it"),
        ("replay a.flt --offline --kafka-jars 3.9.1", "--offline forbids fetching it"),
        ("run --kafka-log-level LOUD", "expected INFO, DEBUG or TRACE"),
        ("run --set kafka_code=whole", "is not a JDK 25"),
        ("run", "`--set kafka_code=both` runs only"),
        ("fuzz", "`--set kafka_code=both` runs only"),
        ("run --set kafka_code=whole hidden.yaml", "whole Kafka does not show: group_rebalances"),
        ("fuzz --set kafka_code=whole hidden.yaml", "whole Kafka does not show: group_rebalances"),
        ("run --kafka-jars missing", "cannot be read"),
        ("run stretch-cluster", "no ZooKeeper mode"),
        ("fuzz stretch-cluster", "no ZooKeeper mode"),
        ("fuzz --set kafka_code=both --defect hw-truncation", "hw-truncation"),
        ("run --allow known-bugs", "no bug flags"),
        ("shrink a.flt --real-hosts", "cannot be combined with --real-hosts"),
    ] {
        assert_refused(&sandbox.hosted(line), expected);
    }
}

#[test]
fn a_release_is_fetched_once_and_only_as_a_whole() {
    let sandbox = Sandbox::with_jdk("17", THROWS);
    let run = |maven: &str| {
        write(sandbox.path(), "bin/mvn", format!("#!/bin/sh\n{maven}\n"));
        fs::set_permissions(sandbox.path().join("bin/mvn"), fs::Permissions::from_mode(0o755)).unwrap();
        let path = format!("{}:/usr/bin:/bin", sandbox.path().join("bin").display());
        sandbox.command("run light.yaml --kafka-jars 4.4.0").env("PATH", path).output().unwrap()
    };
    let copies = r#"cp -R "$JAVA_HOME/../libs" jars"#;
    let fails = format!("{copies}; echo '[ERROR] Could not find artifact org.apache.kafka:x:jar:1 in central'; exit 1");

    assert_refused(&run(&fails), "do not have org.apache.kafka:x:jar:1");
    assert_contains(&errors(&run(copies)), &["fetching Kafka 4.4.0 with Maven"]);
    assert_contains(&assert_exit(&run(&fails), 1), &["--kafka-jars 4.4.0"]);

    fs::remove_file(sandbox.path().join("cache/faultline/releases/kafka-4.4.0/kafka-raft-4.4.0.jar")).unwrap();
    assert_refused(&run(copies), "kafka-raft-4.4.0.jar is damaged or missing");
}

#[test]
fn a_hosted_scenario_never_runs_on_the_models() {
    let sandbox = Sandbox::without_jdk();
    write(sandbox.path(), "hosted.yaml", "base: three-zones\ncluster: {kafka: {kafka_code: both}}\n");
    for name in ["run", "fuzz", "explain", "report", "survey", "audit", "shrink --seed 0 --scenario"] {
        for scenario in ["hosted.yaml", "three-zones --set kafka_code=controllers"] {
            assert_refused(&sandbox.sim(&format!("{name} {scenario}")), "needs --kafka-jars");
        }
    }
    assert_exit(&sandbox.sim("scenarios check hosted.yaml"), 0);
}

#[test]
fn a_missing_or_old_jdk_is_bad_input() {
    assert_refused(&Sandbox::without_jdk().hosted("run --set kafka_code=both"), "needs JDK 17 or later");
    assert_refused(&Sandbox::with_jdk("11.0.2", HANGS).hosted("run"), "is version 11");
}

#[test]
fn a_jvm_that_dies_or_hangs_gives_no_verdict() {
    for (jvm, timeout, expected) in [("echo out of memory >&2", "60", "out of memory"), (HANGS, "1", "the JVM hung")] {
        for line in ["run --kafka-jars libs", "fuzz --seeds 0..1 --kafka-jars libs"] {
            let sandbox = Sandbox::with_jdk("17", jvm);
            let output = sandbox.command(line).env("FAULTLINE_JVM_TIMEOUT", timeout).output().unwrap();
            let printed = assert_exit(&output, 3);
            assert_contains(&errors(&output), &[expected, "There is no verdict"]);
            assert!(!printed.contains("PASS") && !printed.contains("FAIL"), "{printed}");
            assert!(sandbox.is_clean());
        }
    }
}

#[test]
fn nothing_is_left_after_sigkill() {
    let sandbox = Sandbox::with_jdk("17", HANGS);
    let mut sim = sandbox.command("run --kafka-jars libs").stderr(Stdio::null()).spawn().unwrap();
    wait_until(|| sandbox.has_jvm());
    sim.kill().unwrap();
    sim.wait().unwrap();
    wait_until(|| sandbox.is_clean());
}

#[test]
fn an_exception_is_a_violation_in_every_command() {
    let sandbox = Sandbox::with_jdk("17", THROWS);
    let parts =
        ["threw java.lang.Error: boom", "KAFKA-EXCEPTION", "at kafka.Fake.start", "Kafka 4.4.0 ran the controllers"];
    for line in ["run light.yaml --record a.flt", "run light.yaml -v", "replay a.flt", "explain a.flt"] {
        let printed = assert_exit(&sandbox.hosted(line), 1);
        assert_contains(&printed, &parts);
        assert_contains(&printed, &["--kafka-jars libs"]);
        assert!(!printed.contains("guest") && !printed.contains("expectation"), "{printed}");
    }
    assert_contains(&fs::read_to_string(sandbox.path().join("a.kafka.log")).unwrap(), &["ERROR Fake: gave up"]);
    let output = sandbox.hosted("run light.yaml");
    assert_contains(&assert_exit(&output, 1), &["These adapters are frozen at Kafka 4.4"]);

    assert_exit(&sandbox.hosted("report a.flt -o a.html"), 1);
    assert_contains(&fs::read_to_string(sandbox.path().join("a.html")).unwrap(), &parts);
    assert_contains(&assert_exit(&sandbox.hosted("fuzz --seeds 0..2"), 1), &parts[..2]);
    assert_exit(&sandbox.hosted("shrink a.flt --runs 5"), 0);
    assert_contains(&assert_exit(&sandbox.hosted("replay a.min.flt"), 1), &["the same run"]);

    let lines = parse_lines(&assert_exit(&sandbox.hosted("run light.yaml --format json"), 1));
    assert_eq!(of_type(&lines, "headline")["kafka_code"]["version"], "4.4.0");
    assert!(lines.iter().any(|line| line["law"] == "KAFKA-EXCEPTION" && line["stack_trace"].is_string()));
    assert!(sandbox.is_clean());
}

#[test]
fn an_exception_confirms_no_other_failure() {
    let sandbox = Sandbox::with_jdk("17", THROWS);
    let mut run = sandbox.command("run light.yaml --seed 0 --max-outage 1s --record a.flt --fault");
    assert_exit(&run.arg("host-crash zone-a zone-b for 20s").output().unwrap(), 1);

    let printed = assert_exit(&sandbox.hosted("replay a.flt"), 1);
    assert_contains(&printed, &["not observable: ", "0 of 8 seeds", "another failure: KAFKA-EXCEPTION"]);
    assert_refused(&sandbox.hosted("explain a.flt"), "nothing to explain");
}

#[test]
fn a_recording_and_a_campaign_know_their_jars() {
    let sandbox = Sandbox::with_jdk("17", THROWS);
    assert_exit(&sandbox.hosted("run light.yaml --record a.flt"), 1);
    for name in ["replay", "shrink", "explain", "report", "odds"] {
        assert_refused(&sandbox.sim(&format!("{name} a.flt")), "needs --kafka-jars");
    }

    write(sandbox.path(), "patch/kafka/Fake.class", "first");
    let printed = assert_exit(&sandbox.hosted("replay a.flt --kafka-jars patch"), 1);
    assert!(printed.starts_with("reproduced: KAFKA-EXCEPTION"), "{printed}");
    assert_contains(&printed, &["8 of 8 seeds", "recording's: kafka/Fake.class", "Patched: kafka/Fake.class"]);
    assert_contains(&assert_exit(&sandbox.hosted("replay a.hosted.flt --kafka-jars patch"), 1), &["the same run"]);

    let campaign = "fuzz --seeds 0..1 --out campaign --kafka-jars patch";
    assert_exit(&sandbox.hosted(campaign), 1);
    write(sandbox.path(), "patch/kafka/Fake.class", "second");
    assert_exit(&sandbox.hosted(campaign), 2);
}

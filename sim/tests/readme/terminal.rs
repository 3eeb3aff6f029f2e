//! A user's shell, and the commands that the user copies from its output.

use std::path::Path;
use std::process::Command;

use crate::common::{FIX_RERUNS, all_output, assert_exit, charge_to_test, line_with, test_dir, write};

/// A directory in which commands run with `sim` on their `PATH`.
pub(super) struct Terminal(tempfile::TempDir);

impl Terminal {
    pub(super) fn new() -> Self {
        Self(test_dir())
    }

    /// Creates a directory whose `conf` has three KRaft nodes in three sites, and one partition that broker 1 leads.
    pub(super) fn with_cluster(min_isr: u32) -> Self {
        let terminal = Self::new();
        for (id, site) in (1..).zip(["london", "paris", "dublin"]) {
            let properties = format!(
                "process.roles=broker,controller\nnode.id={id}\nbroker.rack={site}\n\
                 controller.quorum.voters=1@k1:9093,2@k2:9093,3@k3:9093\ncontroller.listener.names=CONTROLLER\n\
                 listeners=PLAINTEXT://k{id}:9092,CONTROLLER://k{id}:9093\ndefault.replication.factor=3\n\
                 min.insync.replicas={min_isr}\noffsets.topic.num.partitions=1\ntransaction.state.log.num.partitions=1\n"
            );
            write(terminal.path(), &format!("conf/server-{id}.properties"), properties);
        }
        let topics = "Topic: orders\tPartitionCount: 1\tReplicationFactor: 3\tConfigs:\n\
                      \tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,2,3\n";
        write(terminal.path(), "conf/topics.txt", topics);
        terminal
    }

    pub(super) fn path(&self) -> &Path {
        self.0.path()
    }

    pub(super) fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.path().join(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
    }

    /// Runs a line in a shell, which tests its quoting too, and asserts its exit status. Returns standard output,
    /// followed by standard error.
    #[track_caller]
    pub(super) fn run(&self, line: &str, status: i32) -> String {
        let programs = Path::new(env!("CARGO_BIN_EXE_sim")).parent().unwrap();
        let mut shell = Command::new("sh");
        shell.current_dir(self.path()).env_remove("GITHUB_ACTIONS").env(FIX_RERUNS, "0");
        charge_to_test(&mut shell);
        // With this variable, `sim` would print its commands as `cargo run`.
        shell.env_remove("CARGO_PKG_NAME");
        let output = shell.args(["-c", &format!("PATH=$0:$PATH; {line}")]).arg(programs).output().unwrap();
        assert_exit(&output, status);
        all_output(&output)
    }

    /// Runs the command in the first line of `output` that contains `label`.
    #[track_caller]
    pub(super) fn follow(&self, output: &str, label: &str, status: i32) -> String {
        self.run(printed_command(output, label), status)
    }

    /// Returns the HTML report that `output` names.
    #[track_caller]
    pub(super) fn open_page(&self, output: &str) -> String {
        let name = line_with(output, &[".html"]).split_whitespace().find(|word| word.contains(".html")).unwrap();
        self.read(name.trim_end_matches([':', ',', '.']))
    }
}

#[track_caller]
pub(super) fn printed_command<'a>(output: &'a str, label: &str) -> &'a str {
    let line = line_with(output, &[label, "sim "]);
    &line[line.find("sim ").unwrap()..]
}

#[track_caller]
pub(super) fn assert_verdict(output: &str, verdict: &str) {
    assert!(output.starts_with(verdict), "expected {verdict}:\n{output}");
}

#[track_caller]
pub(super) fn fingerprint(output: &str) -> &str {
    let (_, rest) = line_with(output, &["fingerprint "]).split_once("fingerprint ").unwrap();
    &rest[..16]
}

/// Returns the text of a verdict's `Why` line.
#[track_caller]
pub(super) fn reason(output: &str) -> &str {
    line_with(output, &["  Why  "]).trim_start_matches("  Why").trim()
}

//! End-to-end tests of divided campaigns: `sim merge`, and the parts of `--kubernetes` that need no cluster.
//! `tests/kubernetes/run` covers the rest.

#[path = "shards/kubernetes.rs"]
mod kubernetes;

#[path = "shards/merge.rs"]
mod merge;

use std::path::Path;
use std::process::Command;

/// Flags that make a run take a few milliseconds.
const SMALL: &str = "--duration 10s --partitions 2 --rate 10";

struct Ran {
    status: Option<i32>,
    stdout: String,
    stderr: String,
}

impl Ran {
    #[track_caller]
    fn exits_with(self, status: i32) -> Self {
        assert_eq!(self.status, Some(status), "{}{}", self.stdout, self.stderr);
        self
    }

    #[track_caller]
    fn assert_refused(self, expected: &str) {
        let Self { stdout, stderr, .. } = self.exits_with(2);
        assert!(stderr.contains(expected), "`{expected}` is missing in:\n{stderr}");
        assert_eq!(stdout, "");
    }
}

/// Runs `sim` without a `PATH` that leads to `kubectl`, so that no test can reach a cluster.
fn sim(directory: &Path, line: &str) -> Ran {
    let mut command = Command::new(env!("CARGO_BIN_EXE_sim"));
    command.current_dir(directory).env("PATH", directory).env_remove("GITHUB_ACTIONS");
    let output = command.args(shlex::split(line).expect("quotes are balanced")).output().expect("the binary runs");
    let [stdout, stderr] = [output.stdout, output.stderr].map(|text| String::from_utf8(text).expect("output is UTF-8"));
    Ran { status: output.status.code(), stdout, stderr }
}

fn directory() -> tempfile::TempDir {
    tempfile::tempdir().expect("a temporary directory can be created")
}

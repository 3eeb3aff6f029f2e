//! An output file may be a named pipe, which is written to and not replaced.

use std::fs::File;
use std::os::unix::fs::FileTypeExt;
use std::path::Path;
use std::process::Command;

use super::{run, sim, temp_dir_with, text};

/// Runs a command that writes to the named pipe `pipe`, and saves the pipe's output in the file named by `received`.
fn run_into_pipe(dir: &Path, args: &[&str], received: &str) {
    let pipe = dir.join("pipe");
    assert!(Command::new("mkfifo").arg(&pipe).status().expect("the Unix tool runs").success());
    let received = File::create(dir.join(received)).expect("the file can be created");
    let mut reader = Command::new("cat").arg(&pipe).stdout(received).spawn().expect("the Unix tool runs");
    let output = sim(dir, args).output().expect("the binary runs");
    let kind = std::fs::metadata(&pipe).expect("it is still there").file_type();
    if !output.status.success() || !kind.is_fifo() {
        // Without a writer, the reader would block forever.
        reader.kill().expect("it has not ended");
    }
    assert!(reader.wait().expect("the process exits").success(), "{args:?} left {kind:?}: {}", text(&output));
}

#[test]
fn a_replay_file_can_be_written_to_a_pipe() {
    let dir = temp_dir_with(&["tiny.yaml"]);
    run_into_pipe(dir.path(), &["run", "tiny.yaml", "--record", "pipe"], "came.flt");
    let (status, printed) = run(dir.path(), &["replay", "came.flt"]);
    assert_eq!(status, Some(0), "{printed}");
}

#[test]
fn an_imported_cluster_can_be_written_to_a_pipe() {
    let dir = temp_dir_with(&[]);
    let settings = "broker.id=1\nlisteners=PLAINTEXT://kafka1:9092\nzookeeper.connect=zk1:2181\n";
    std::fs::write(dir.path().join("server.properties"), settings).expect("the file can be written");
    std::fs::write(dir.path().join("zoo.cfg"), "clientPort=2181\ndataDir=/data\n").expect("the file can be written");
    run_into_pipe(dir.path(), &["import", "server.properties", "zoo.cfg", "-o", "pipe"], "came.yaml");
    let (status, printed) = run(dir.path(), &["scenarios", "check", "came.yaml"]);
    assert_eq!(status, Some(0), "{printed}");
}

//! The exit status reports the verdict even if nothing can be written, because CI depends on it.

use std::fs::{File, create_dir};
use std::path::Path;
use std::process::Stdio;

use super::{copy, sim, test_dir, text};

const LOSSY: [&str; 4] = ["run", "lossy.yaml", "--seed", "1"];

/// Makes a path unwritable by creating a directory there. Unlike permissions, this also stops root.
fn block(dir: &Path, name: &str) {
    create_dir(dir.join(name)).expect("a directory can be created");
}

fn names(dir: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(dir).expect("the directory can be read");
    let mut names: Vec<_> =
        entries.map(|entry| entry.expect("it can be read").file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    names
}

#[test]
fn a_failing_run_is_fully_reported_when_its_replay_file_cannot_be_written() {
    let dir = test_dir();
    copy("lossy.yaml", dir.path());
    block(dir.path(), "lossy-1.flt");
    for format in ["text", "json"] {
        let run = sim(dir.path(), &[&LOSSY[..], &["--format", format]].concat()).output().expect("the binary runs");
        let printed = text(&run);
        assert_eq!(run.status.code(), Some(1), "{printed}");
        for part in ["permitted_losses", "fingerprint", "the replay file was not saved: lossy-1.flt: "] {
            assert!(printed.contains(part), "`{part}` is missing in:\n{printed}");
        }
    }
    assert_eq!(names(dir.path()), ["lossy-1.flt", "lossy.yaml"], "no partial file is left");
}

#[test]
fn an_unwritable_requested_file_fails_an_otherwise_passing_run() {
    let dir = test_dir();
    copy("tiny.yaml", dir.path());
    block(dir.path(), "wanted.flt");
    let run = sim(dir.path(), &["run", "tiny.yaml", "--record", "wanted.flt"]).output().expect("the binary runs");
    let printed = text(&run);
    assert_eq!(run.status.code(), Some(2), "{printed}");
    assert!(printed.contains("PASS  ") && printed.contains("wanted.flt: "), "{printed}");
}

#[test]
fn a_closed_pipe_does_not_change_the_exit_status() {
    let dir = test_dir();
    copy("lossy.yaml", dir.path());
    for format in ["text", "json"] {
        let args = [&LOSSY[..], &["--format", format]].concat();
        let mut run = sim(dir.path(), &args).stdout(Stdio::piped()).spawn().expect("the binary runs");
        drop(run.stdout.take());
        assert_eq!(run.wait().expect("the process exits").code(), Some(1), "{format}");
    }
    let mut list = sim(dir.path(), &["scenarios", "list"]).stdout(Stdio::piped()).spawn().expect("the binary runs");
    drop(list.stdout.take());
    assert_eq!(list.wait().expect("the process exits").code(), Some(0), "a listing has no verdict");
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_on_standard_output_is_reported_and_does_not_hide_the_verdict() {
    let dir = test_dir();
    copy("lossy.yaml", dir.path());
    for (args, status) in [(&LOSSY[..], 1), (&["laws"], 2)] {
        let full = File::options().write(true).open("/dev/full").expect("/dev/full exists");
        let run = sim(dir.path(), args).stdout(full).output().expect("the binary runs");
        assert_eq!(run.status.code(), Some(status), "{}", text(&run));
        assert!(text(&run).contains("standard output: No space left on device"), "{}", text(&run));
    }
}

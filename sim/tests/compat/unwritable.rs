//! The exit status reports the verdict even if nothing can be written, because CI depends on it.

use std::fs::{File, create_dir};
use std::path::Path;
use std::process::Stdio;

use super::{copy, folder, sim, text};

const LOSSY: [&str; 4] = ["run", "lossy.yaml", "--seed", "1"];

/// Makes a path unwritable by creating a directory there. Unlike permissions, this also stops root.
fn block(folder: &Path, name: &str) {
    create_dir(folder.join(name)).expect("a directory can be created");
}

fn names(folder: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(folder).expect("the directory can be read");
    let mut names: Vec<_> =
        entries.map(|entry| entry.expect("it can be read").file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    names
}

#[test]
fn a_failing_run_is_fully_reported_when_its_replay_file_cannot_be_written() {
    let folder = folder();
    copy("lossy.yaml", folder.path());
    block(folder.path(), "lossy-1.flt");
    for format in ["text", "json"] {
        let run = sim(folder.path(), &[&LOSSY[..], &["--format", format]].concat()).output().expect("the binary runs");
        let printed = text(&run);
        assert_eq!(run.status.code(), Some(1), "{printed}");
        for part in ["permitted_losses", "fingerprint", "the replay file was not saved: lossy-1.flt: "] {
            assert!(printed.contains(part), "`{part}` is missing in:\n{printed}");
        }
    }
    assert_eq!(names(folder.path()), ["lossy-1.flt", "lossy.yaml"], "no partial file is left");
}

#[test]
fn an_unwritable_requested_file_fails_an_otherwise_passing_run() {
    let folder = folder();
    copy("tiny.yaml", folder.path());
    block(folder.path(), "wanted.flt");
    let run = sim(folder.path(), &["run", "tiny.yaml", "--record", "wanted.flt"]).output().expect("the binary runs");
    let printed = text(&run);
    assert_eq!(run.status.code(), Some(2), "{printed}");
    assert!(printed.contains("PASS  ") && printed.contains("wanted.flt: "), "{printed}");
}

#[test]
fn a_closed_pipe_does_not_change_the_exit_status() {
    let folder = folder();
    copy("lossy.yaml", folder.path());
    for format in ["text", "json"] {
        let args = [&LOSSY[..], &["--format", format]].concat();
        let mut run = sim(folder.path(), &args).stdout(Stdio::piped()).spawn().expect("the binary runs");
        drop(run.stdout.take());
        assert_eq!(run.wait().expect("the process exits").code(), Some(1), "{format}");
    }
    let mut list = sim(folder.path(), &["scenarios", "list"]).stdout(Stdio::piped()).spawn().expect("the binary runs");
    drop(list.stdout.take());
    assert_eq!(list.wait().expect("the process exits").code(), Some(0), "a listing has no verdict");
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_on_standard_output_is_reported_and_does_not_hide_the_verdict() {
    let folder = folder();
    copy("lossy.yaml", folder.path());
    for (args, status) in [(&LOSSY[..], 1), (&["laws"], 2)] {
        let full = File::options().write(true).open("/dev/full").expect("/dev/full exists");
        let run = sim(folder.path(), args).stdout(full).output().expect("the binary runs");
        assert_eq!(run.status.code(), Some(status), "{}", text(&run));
        assert!(text(&run).contains("standard output: No space left on device"), "{}", text(&run));
    }
}

//! A verdict is given whether or not anything can be written: CI reads the exit status.

use std::fs::{File, create_dir};
use std::path::Path;
use std::process::Stdio;

use super::{copy, folder, sim, text};

const LOSSY: [&str; 4] = ["run", "lossy.yaml", "--seed", "1"];

/// No file can take the place of a folder; unlike missing permissions this stops an administrator as well.
fn block(folder: &Path, name: &str) {
    create_dir(folder.join(name)).expect("a folder can be made");
}

fn names(folder: &Path) -> Vec<String> {
    let entries = std::fs::read_dir(folder).expect("a folder can be read");
    let mut names: Vec<_> =
        entries.map(|entry| entry.expect("it can be read").file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    names
}

#[test]
fn a_broken_run_is_told_whole_where_its_replay_file_cannot_be_written() {
    let folder = folder();
    copy("lossy.yaml", folder.path());
    block(folder.path(), "lossy-1.flt");
    for format in ["text", "json"] {
        let run = sim(folder.path(), &[&LOSSY[..], &["--format", format]].concat()).output().expect("it runs");
        let said = text(&run);
        assert_eq!(run.status.code(), Some(1), "{said}");
        for part in ["permitted_losses", "fingerprint", "there is no replay file of this run: lossy-1.flt: "] {
            assert!(said.contains(part), "`{part}` is missing in:\n{said}");
        }
    }
    assert_eq!(names(folder.path()), ["lossy-1.flt", "lossy.yaml"], "nothing half-written stays behind");
}

#[test]
fn a_file_that_was_asked_for_fails_the_command_where_all_is_well_otherwise() {
    let folder = folder();
    copy("tiny.yaml", folder.path());
    block(folder.path(), "wanted.flt");
    let run = sim(folder.path(), &["run", "tiny.yaml", "--record", "wanted.flt"]).output().expect("it runs");
    let said = text(&run);
    assert_eq!(run.status.code(), Some(2), "{said}");
    assert!(said.contains("PASS  ") && said.contains("wanted.flt: "), "{said}");
}

#[test]
fn a_reader_that_leaves_early_changes_no_exit_status() {
    let folder = folder();
    copy("lossy.yaml", folder.path());
    for format in ["text", "json"] {
        let args = [&LOSSY[..], &["--format", format]].concat();
        let mut run = sim(folder.path(), &args).stdout(Stdio::piped()).spawn().expect("it runs");
        drop(run.stdout.take());
        assert_eq!(run.wait().expect("it ends").code(), Some(1), "{format}");
    }
    let mut list = sim(folder.path(), &["scenarios", "list"]).stdout(Stdio::piped()).spawn().expect("it runs");
    drop(list.stdout.take());
    assert_eq!(list.wait().expect("it ends").code(), Some(0), "a list has nothing to judge");
}

#[cfg(target_os = "linux")]
#[test]
fn a_full_disk_behind_standard_output_is_named_and_hides_no_verdict() {
    let folder = folder();
    copy("lossy.yaml", folder.path());
    for (args, status) in [(&LOSSY[..], 1), (&["laws"], 2)] {
        let full = File::options().write(true).open("/dev/full").expect("Linux has it");
        let run = sim(folder.path(), args).stdout(full).output().expect("it runs");
        assert_eq!(run.status.code(), Some(status), "{}", text(&run));
        assert!(text(&run).contains("standard output: No space left on device"), "{}", text(&run));
    }
}

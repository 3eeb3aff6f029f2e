//! Evidence from the file system's clock about the inputs of which a campaign has no digest.
//!
//! An inode's change time cannot be set back, so a file that last changed before the campaign began is the one that it
//! read. That needs the true time of the beginning: a copied or merged directory is younger than its results, and an
//! edited file would look old next to it. Whatever is doubtful therefore counts as changed.

use std::collections::BTreeSet;
use std::fs::Metadata;
use std::os::unix::fs::MetadataExt;
use std::path::{Component, Path, PathBuf, absolute};
use std::time::{Duration, UNIX_EPOCH};

use faultline_campaigns::fuzz::store::read_scored;

/// Longest time that copying an empty file is assumed to take, including a tick of the file system's clock.
const COPY_TIME: Duration = Duration::from_millis(20);
/// Further time for each byte: 1 MB/s.
const COPY_MICROS_PER_BYTE: u64 = 1;

/// Returns whether the files, and the entries of the listed directories, are as when the campaign in `dir` began.
pub(super) fn are_unchanged(dir: &Path, files: &[&str], listed: &BTreeSet<PathBuf>) -> bool {
    compare(dir, files, listed).unwrap_or(false)
}

/// Returns the files that were written after the campaign in `dir` began, in a directory that existed by then. A fresh
/// checkout has new directories too, so its times show no edit.
pub(super) fn edited<'a>(dir: &Path, files: &[&'a str]) -> Vec<&'a str> {
    let Some((began, device)) = beginning(dir) else { return Vec::new() };
    let is_edited = |file: &str| {
        let path = Path::new(file).canonicalize().ok()?;
        let (found, directory) = (path.metadata().ok()?, path.parent()?.metadata().ok()?);
        Some(found.is_file() && found.dev() == device && modified(&found)? > began && created(&directory)? <= began)
    };
    files.iter().copied().filter(|file| is_edited(file) == Some(true)).collect()
}

fn compare(dir: &Path, files: &[&str], listed: &BTreeSet<PathBuf>) -> Option<bool> {
    let (began, device) = beginning(dir)?;
    let home = dir.canonicalize().ok()?;
    // A relative path meant the same file only if the working directory was the same, which the campaign must be in.
    let is_below_here = dir.components().all(|part| matches!(part, Component::Normal(_) | Component::CurDir))
        && home == absolute(dir).ok()?;

    let mut checked = Vec::new();
    for file in files.iter().map(Path::new) {
        if !file.is_file() || file.is_relative() && !is_below_here {
            return Some(false);
        }
        for path in [absolute(file).ok()?, file.canonicalize().ok()?] {
            // The file's directory shows a removed sibling. Those further up, and links, show a swapped tree.
            let above = path.ancestors().skip(2).filter(|above| !home.starts_with(above));
            checked.extend(path.ancestors().take(2).chain(above).map(Path::to_owned));
        }
    }
    for directory in listed {
        checked.extend(directory.canonicalize().ok().filter(|directory| !directory.starts_with(&home)));
    }

    // Another device may have another clock.
    let is_older = |found: Metadata| found.dev() == device && changed(&found).is_some_and(|time| time <= began);
    Some(checked.iter().all(|path| path.symlink_metadata().is_ok_and(is_older)))
}

/// Returns the time at which the campaign began, and its device; `None` unless its cases ran in this very directory.
fn beginning(dir: &Path) -> Option<(Duration, u64)> {
    let [spec, command, results] = ["campaign.json", "command.json", "results.jsonl"].map(|name| dir.join(name));
    let lines = std::fs::read(&results).ok()?.iter().filter(|byte| **byte == b'\n').count();
    let [spec, command, results] = [spec.metadata().ok()?, command.metadata().ok()?, results.metadata().ok()?];
    let began = modified(&spec)?;

    // A campaign opens its results, stores its scenario and its command, and adds results for some time. A copy writes
    // one file after the other, and a merge stores the command last.
    let opened = created(&results)?;
    let copy_time = COPY_TIME + Duration::from_micros(results.len() * COPY_MICROS_PER_BYTE);
    let has_run_here = opened <= began && began.max(modified(&command)?) + copy_time <= modified(&results)?;
    // A merge may run failed seeds again afterwards.
    let has_no_reruns = read_scored(dir).ok()?.len() == lines;
    // Moving a directory sets only its change time.
    let directory = dir.metadata().ok()?;
    let is_in_place = changed(&directory)? == modified(&directory)?;
    (has_run_here && has_no_reruns && is_in_place).then_some((began, spec.dev()))
}

fn created(file: &Metadata) -> Option<Duration> {
    file.created().ok()?.duration_since(UNIX_EPOCH).ok()
}

fn modified(file: &Metadata) -> Option<Duration> {
    file.modified().ok()?.duration_since(UNIX_EPOCH).ok()
}

fn changed(file: &Metadata) -> Option<Duration> {
    Some(Duration::new(file.ctime().try_into().ok()?, file.ctime_nsec().try_into().ok()?))
}

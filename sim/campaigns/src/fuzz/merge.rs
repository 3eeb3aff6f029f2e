//! Combines the output directories of a campaign's shards into the directory that a single run would have written.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use faultline_analysis::timeline::{grouped, many};
use faultline_report::build_identity;
use thiserror::Error;

use super::shards;
use super::spec::{Spec, Strategy};
use super::store::{StoreError, Stored, lost_replays, open_scored, read_scored, read_spec};

/// Maximum number of missing shards that an error names. It counts the rest.
const MAX_NAMED: usize = 50;

/// An error in merging.
#[derive(Debug, Error)]
pub enum MergeError {
    /// The directories are not exactly the finished shards of one campaign. Each problem is one line.
    #[error("cannot merge:\n  {}", .0.join("\n  "))]
    Refused(Vec<String>),
    /// A directory cannot be read or written.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// All shards of one campaign.
#[derive(Debug)]
pub struct Shards {
    whole: Spec,
    shards: Vec<Stored>,
}

impl Shards {
    /// Reads the directories and checks that they belong together.
    ///
    /// # Errors
    /// A directory is unreadable or from another build or campaign, or a shard is missing, duplicated or incomplete.
    pub fn read(dirs: &[PathBuf]) -> Result<Self, MergeError> {
        let mut shards = Vec::new();
        let mut problems = Vec::new();
        for dir in dirs {
            match Stored::read(dir)? {
                Some(shard) => shards.push(shard),
                None => problems.push(format!(
                    "{} holds no campaign; expected a directory that `sim fuzz` or `sim survey` wrote with --out",
                    dir.display()
                )),
            }
        }
        refuse(problems)?;
        shards.sort_by_key(|shard| shard.spec.shard.0);
        let first = shards.first().ok_or_else(|| MergeError::Refused(vec!["no directory was given".to_owned()]))?;
        refuse(shards.iter().filter_map(|shard| mismatch(first, shard)).chain(reruns(&shards)).collect())?;
        let mut problems = coverage(&first.spec, &shards);
        for shard in &shards {
            problems.extend(incomplete(shard).into_iter().chain(lost_replay(shard)?));
        }
        refuse(problems)?;
        Ok(Self { whole: Spec { shard: (1, 1), ..first.spec.clone() }, shards })
    }

    /// Returns the specification of the whole campaign.
    pub fn spec(&self) -> &Spec {
        &self.whole
    }

    /// Returns the shards in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = &Stored> {
        self.shards.iter()
    }

    /// Copies the results and replay files to `out`. Like a campaign, an interrupted merge resumes there.
    ///
    /// # Errors
    /// The directory cannot be written, or holds another campaign or the results of another build.
    pub fn write(self, out: &Path) -> Result<(), MergeError> {
        if let Some(known) = read_spec(out)?.filter(|known| known.build != self.whole.build) {
            let out = out.display();
            let build = known.build;
            return refuse(vec![format!("{out} holds a campaign of another build, {build}; use a different `--out`")]);
        }
        let (mut store, mut present) = open_scored(out, &self.whole)?;
        for seed in lost_replays(out, &present).keys() {
            present.remove(seed);
        }
        for shard in &self.shards {
            let results = read_scored(&shard.folder)?;
            // A result with metrics supersedes one without, as when a campaign resumes with a CI gate.
            let new = results.values().filter(|result| {
                present.get(&result.seed).is_none_or(|old| old.metrics.is_none() && result.metrics.is_some())
            });
            for result in new {
                store.copy(result, &shard.folder)?;
            }
        }
        Ok(())
    }
}

fn refuse(problems: Vec<String>) -> Result<(), MergeError> {
    if problems.is_empty() { Ok(()) } else { Err(MergeError::Refused(problems)) }
}

/// Describes why `shard` cannot be part of the same campaign as `first`.
fn mismatch(first: &Stored, shard: &Stored) -> Option<String> {
    let reference = first.folder.display();
    let dir = shard.folder.display();
    let spec = &shard.spec;
    if spec.build != first.spec.build {
        return Some(format!("{dir} is from build {}, but {reference} is from {}", spec.build, first.spec.build));
    }
    if let Some(build) = &shard.resumed_by {
        return Some(format!("{dir} has results of two builds, {} and {build}", spec.build));
    }
    if spec.strategy != Strategy::Random {
        return Some(format!("{dir} holds a guided search, which has no shards"));
    }
    let of = spec.shard.1;
    let expected = first.spec.shard.1;
    if of != expected {
        return Some(format!("{dir} is one of {}, but {reference} is one of {expected}", many(of, "shard")));
    }
    let differences = first.spec.differences(&Spec { shard: first.spec.shard, ..spec.clone() });
    (!differences.is_empty())
        .then(|| format!("{dir} was run with other options than {reference} ({})", differences.join("; ")))
}

/// Lists the ways to get all results from one build; empty if they already are. A shard needs a new directory for that,
/// because its own would resume with the results that it has.
fn reruns(shards: &[Stored]) -> Vec<String> {
    let this_build = build_identity();
    let other_builds: BTreeSet<_> = shards.iter().map(|it| &it.spec.build).filter(|it| **it != this_build).collect();
    let way = |build: &String| {
        let stale = shards.iter().filter(|shard| shard.spec.build != *build || shard.resumed_by.is_some());
        let dirs = stale.map(|shard| shard.folder.display().to_string()).collect::<Vec<_>>().join(", ");
        (!dirs.is_empty()).then(|| {
            if *build == this_build {
                format!(
                    "rerun {dirs} with this build and a new `--out` for each shard, and merge those directories instead"
                )
            } else {
                format!("or do the same for {dirs} with build {build}")
            }
        })
    };
    std::iter::once(&this_build).chain(other_builds).map(way).collect::<Option<_>>().unwrap_or_default()
}

/// Returns ` with build ...` for advice to resume a shard that another build started, or else an empty string. Results
/// of this build would prevent the merge.
pub fn with_its_build(shard: &Spec) -> String {
    if shard.build == build_identity() { String::new() } else { format!(" with build {}", shard.build) }
}

/// Describes the duplicate and missing shards. A shard without seeds cannot be run, and is not missed.
fn coverage(spec: &Spec, given: &[Stored]) -> Vec<String> {
    let of = spec.shard.1;
    let mut dirs: BTreeMap<u64, Vec<String>> = BTreeMap::new();
    for shard in given {
        dirs.entry(shard.spec.shard.0).or_default().push(shard.folder.display().to_string());
    }
    let duplicates = dirs.iter().filter(|(_, dirs)| dirs.len() > 1);
    let mut problems: Vec<String> =
        duplicates.map(|(number, dirs)| format!("duplicate shard {number}/{of}: {}", dirs.join(", "))).collect();
    let missing = shards::occupied(spec).filter(|number| !dirs.contains_key(number));
    let named: Vec<String> = missing.take(MAX_NAMED).map(|number| format!("{number}/{of}")).collect();
    if !named.is_empty() {
        let more = match shards::most(spec).min(of).saturating_sub((dirs.len() + named.len()) as u64) {
            0 => String::new(),
            count => format!(" and {} more", grouped(count)),
        };
        let plural = if named.len() > 1 { "s" } else { "" };
        let build = with_its_build(spec);
        let advice = if build.is_empty() { build } else { format!("; every shard must run{build}") };
        problems.push(format!("missing shard{plural} {}{more}{advice}", named.join(", ")));
    }
    problems
}

/// Describes how a shard's results differ from its seeds. A campaign that only a time limit ends is never incomplete.
fn incomplete(Stored { folder: dir, spec, results, .. }: &Stored) -> Option<String> {
    let dir = dir.display();
    let (number, of) = spec.shard;
    if let Some(seed) = results.keys().find(|seed| !spec.includes(**seed)) {
        return Some(format!("{dir} has a result for seed {seed}, which is not in shard {number}/{of}"));
    }
    let seed = spec.to.and_then(|_| shards::seeds(spec).find(|seed| !results.contains_key(seed)))?;
    Some(format!(
        "incomplete shard {number}/{of}: {dir} has {} and lacks seed {seed}; run its command again{} to finish it",
        many(results.len() as u64, "result"),
        with_its_build(spec)
    ))
}

/// Describes the first of a shard's replay files that is missing or damaged.
fn lost_replay(shard: &Stored) -> Result<Option<String>, StoreError> {
    let lost = lost_replays(&shard.folder, &read_scored(&shard.folder)?);
    let build = with_its_build(&shard.spec);
    let advise = |problem| format!("{problem}; copy the shard's whole directory, or run its command again{build}");
    Ok(lost.into_values().next().map(advise))
}

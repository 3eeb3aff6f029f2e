//! The reruns that explain a campaign's failures. Each finished stage is stored, so a resumed campaign skips it.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

use faultline_audit_core::advice::Origin;
use faultline_report::rerun::Budget;
use faultline_report::result::gates::Gates;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::minimal::Minimal;
use super::other_seeds::OtherSeeds;
use super::remedy::Remedy;
use super::{Report, causes};
use crate::fuzz::extent::Extent;
use crate::fuzz::findings::Group;
use crate::fuzz::scored::ScoredCase;
use crate::fuzz::store::{read_if_present, write_atomically};

/// The subdirectory of the output directory that has a file for each stage.
const DIRECTORY: &str = "reruns";
const SHRUNK: &str = "shrunk";

/// The result of a stage, with everything that it depends on.
#[derive(Serialize, Deserialize)]
struct Stored<T> {
    inputs: Value,
    result: T,
}

/// Access to the replay files from which reruns start.
#[derive(Clone, Copy)]
pub struct Replays<'a> {
    /// The output directory. Without one, the files are in the current directory and no stage is stored.
    pub dir: Option<&'a Path>,
    /// Returns whether the user has interrupted the campaign, after which no rerun starts.
    pub is_interrupted: &'a (dyn Fn() -> bool + Sync),
}

/// The reruns of one campaign.
pub struct Reruns<'a> {
    /// The finished cases by seed.
    pub results: &'a BTreeMap<u64, ScoredCase>,
    /// The gates that a fix must meet.
    pub gates: Gates,
    /// The user's files, which the edits of a fix name.
    pub origin: &'a dyn Origin,
    /// The bounds on the reruns for fixes.
    pub budget: Budget,
    /// The replay files of the failures.
    pub replays: Replays<'a>,
    /// Number of threads.
    pub jobs: usize,
    /// Shows a warning to the user.
    pub warn: &'a dyn Fn(String),
    /// Errors in reading and writing files. They do not end the reruns.
    pub errors: Vec<String>,
}

impl Reruns<'_> {
    /// Adds the causes, extents, classes and fixes to the report, as far as they get before an interrupt.
    pub fn explain(&mut self, report: &mut Report<'_>) {
        let Self { results, gates, origin, budget, replays, jobs, .. } = *self;
        let groups = &report.summary.groups;
        let inputs = self.inputs(groups);
        for (seed, explained) in self.stage("causes", &inputs, || causes::of_violations(groups, replays, jobs)) {
            report.causes.entry(seed).or_insert(explained.cause);
            report.fixes.extend(explained.fix.map(|fix| (seed, vec![Remedy::plain(fix)])));
            report.classes.extend(explained.class.map(|class| (seed, class)));
        }

        let extents: Vec<(u64, usize, usize)> = self.stage("extents", &inputs, || {
            causes::extents(groups, replays)
                .into_iter()
                .map(|(seed, extent)| (seed, extent.hosts, extent.sites))
                .collect()
        });
        report.extents = extents.into_iter().map(|(seed, hosts, sites)| (seed, Extent { hosts, sites })).collect();

        let this_build = faultline_report::build_identity();
        let repeatable =
            Vec::from_iter(results.keys().copied().filter(|seed| report.provenance.build(*seed) == this_build));
        let seeds = OtherSeeds { spec: report.spec, results, repeatable: &repeatable, gates: &gates, origin, replays };
        let inputs = json!([
            inputs,
            {"runs": budget.runs, "events": budget.events, "seeds": repeatable.len(), "files": digest(origin)},
        ]);
        // The first block has the fix for its headline's group, which need not be among the largest.
        let lead = report.impacts.lead_group(groups);
        let mut groups = Vec::from_iter(groups);
        groups.sort_by_key(|group| Some(*group) != lead);
        let mut beside_limit = Vec::from_iter(groups.iter().map(|group| group.smallest));
        beside_limit.retain(|seed| report.impacts.gate_beside(&results[seed]).is_some());
        let advise = || causes::fixes(&groups, &beside_limit, seeds, budget, jobs);
        for (seed, advised) in self.stage("fixes", &inputs, advise) {
            if let (Some(of_stall), Some(cause)) = (advised.stall_cause, report.causes.get_mut(&seed)) {
                *cause = format!("{of_stall} {cause}");
            }
            if let Some(mut fixes) = advised.fixes {
                // The fix for a missed limit precedes the upgrade for a violation.
                let mut upgrades = report.fixes.remove(&seed).unwrap_or_default();
                upgrades.retain(|upgrade| fixes.iter().all(|fix| fix.text != upgrade.text));
                fixes.append(&mut upgrades);
                report.fixes.insert(seed, fixes);
            }
            report.classes.extend(advised.class.map(|class| (seed, class)));
        }
    }

    /// Shrinks a group's failure, unless that is stored and its files are unchanged.
    ///
    /// # Errors
    /// Those of `minimise`.
    pub fn shrink<E>(
        &mut self,
        group: &Group,
        minimise: impl FnOnce() -> Result<Option<Minimal>, E>,
    ) -> Result<Option<Minimal>, E> {
        let inputs = self.inputs(std::slice::from_ref(group));
        if let Some(minimal) =
            self.load::<Minimal>(SHRUNK, &inputs).filter(|minimal| minimal.is_intact(self.replays.dir))
        {
            return Ok(Some(minimal));
        }
        let Some(minimal) = minimise()? else { return Ok(None) };
        self.save(SHRUNK, &inputs, &minimal);
        Ok(Some(minimal))
    }

    fn inputs(&self, groups: &[Group]) -> Value {
        let describe = |group: &Group| {
            let fingerprint = format!("{:016x}", self.results[&group.smallest].fingerprint);
            json!([group.smallest, fingerprint, group.law, group.signature, group.replay])
        };
        let failures = Vec::from_iter(groups.iter().map(describe));
        json!({"build": faultline_report::build_identity(), "gates": self.gates.flags(), "failures": failures})
    }

    fn stage<T: Serialize + DeserializeOwned>(&mut self, stage: &str, inputs: &Value, run: impl FnOnce() -> T) -> T {
        if let Some(result) = self.load(stage, inputs) {
            return result;
        }

        let result = run();
        // After an interrupt, a stage leaves groups out.
        if !(self.replays.is_interrupted)() {
            self.save(stage, inputs, &result);
        }
        result
    }

    fn path(&self, stage: &str) -> Option<PathBuf> {
        Some(self.replays.dir?.join(format!("{DIRECTORY}/{stage}.json")))
    }

    fn load<T: DeserializeOwned>(&mut self, stage: &str, inputs: &Value) -> Option<T> {
        let path = self.path(stage)?;
        let text = read_if_present(&path).unwrap_or_else(|error| {
            self.errors.push(error.to_string());
            None
        })?;

        // The result of another build may have another shape, so the inputs are compared first.
        let parse = || -> serde_json::Result<Option<T>> {
            let stored: Stored<Value> = serde_json::from_slice(&text)?;
            if stored.inputs == *inputs { serde_json::from_value(stored.result).map(Some) } else { Ok(None) }
        };
        match parse() {
            Ok(result) => result,
            Err(error) => {
                (self.warn)(format!("warning: {}: {error}; repeating its reruns", path.display()));
                None
            }
        }
    }

    fn save(&mut self, stage: &str, inputs: &Value, result: &impl Serialize) {
        if let Some(path) = self.path(stage)
            && let Err(failure) = write(&path, &Stored { inputs: inputs.clone(), result })
        {
            self.errors.push(failure);
        }
    }
}

/// Identifies the user's files, since a stored edit names a line of one. Only the same build compares the result.
fn digest(origin: &dyn Origin) -> String {
    let mut hasher = DefaultHasher::new();
    for file in origin.files() {
        (&file.name, &file.text).hash(&mut hasher);
    }
    format!("{:016x}", hasher.finish())
}

fn write(path: &Path, stored: &impl Serialize) -> Result<(), String> {
    if let Some(dir) = path.parent() {
        std::fs::create_dir_all(dir).map_err(|error| format!("{}: {error}", dir.display()))?;
    }
    let bytes = serde_json::to_vec(stored).map_err(|error| format!("{}: {error}", path.display()))?;
    write_atomically(path, &bytes).map_err(|error| error.to_string())
}

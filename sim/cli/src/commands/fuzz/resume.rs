//! Decides whether a command resumes a stored campaign although its scenario differs from the stored one.
//!
//! A built-in scenario or an importer may change between builds, and the campaign then continues with the stored
//! scenario. Any difference that could come from the user's flags or files means another campaign.

use std::path::{Path, PathBuf};

use faultline_campaigns::fuzz::own::{self, Options};
use faultline_campaigns::fuzz::spec::Spec;
use faultline_campaigns::fuzz::store::{StoreError, read_if_present, read_spec, replace_spec, write_atomically};
use faultline_import::escape_controls;
use faultline_report::diff;
use faultline_report::recording::builds;
use faultline_report::text::command::quoted;
use faultline_scenario::extras::{kafka_code, set_supervision, supervision};
use faultline_scenario::not_simulated::first_few;
use faultline_scenario::start::coordinators;
use faultline_scenario::supervisor::Supervision;
use faultline_scenario::swarm::Configuration;
use faultline_scenario::wan::CUT_AT;
use faultline_scenario::{Scenario, library};
use faultline_types::time::Span;

use super::inputs::Inputs;
use super::origin::Origin;
use super::repeat::Repeat;
use crate::options::changes::Changes;
use crate::options::cluster::ClusterArgs;
use crate::options::invocation::Invocation;
use crate::{Failure, output};

/// The only built-in scenario whose fault phase has changed since a release that stored no command, with the former
/// length.
const FORMER_DURATION: (&str, Span) = ("wan-cut-two-controllers", Span::from_secs(300));

/// The commits of the releases that stored their command, and imported no supervisor's timers.
const WITHOUT_TIMERS: [&str; 3] = ["83fc46e", "f5854cf", "24b1483"];

/// Most differences that a notice spells out.
const MAX_DIFFERENCES: usize = 6;

/// A campaign and the command that asks for it.
pub(crate) struct Request {
    pub spec: Spec,
    pub origin: Origin,
    pub repeat: Repeat,
    /// The reason why printed commands must name the stored scenario, if they must.
    pub notice: Option<String>,
    /// The digests to store with the campaign.
    pub inputs: Option<Inputs>,
    /// The command that settles all unread parts of the input.
    pub settle_command: Option<String>,
}

impl Request {
    /// Takes the scenario stored in `directory` if the command and the user's files are unchanged.
    pub(crate) fn resume(
        &mut self,
        directory: Option<&Path>,
        named: Option<&str>,
        cluster: &ClusterArgs,
        changes: &Changes,
        invocation: &Invocation,
    ) -> Result<(), Failure> {
        let Some(directory) = directory else { return Ok(()) };
        let inputs = self.inputs.insert(Inputs::current());
        if !directory.is_dir() {
            return Ok(());
        }
        let digests = Inputs::load(directory)?;
        inputs.is_unverified = digests.as_ref().is_some_and(|digests| digests.is_unverified);
        let mut inputs = inputs.clone();
        let Some(stored) = self.stored_with_other_scenario(directory)? else { return Ok(()) };
        let old = stored.base().map_err(Failure::Input)?;
        let new = self.spec.base().map_err(Failure::Input)?;
        // The same command can name other classes, whose hashes are in the scenario.
        if kafka_code(&old.cluster.kafka) != kafka_code(&new.cluster.kafka) {
            return Ok(());
        }

        let is_same_command = Repeat::load(directory)?.is_some_and(|repeat| repeat.is_same_campaign(&self.repeat));
        let has_files = cluster.has_files(invocation) || !cluster.cluster.is_empty();
        let has_own_base = cluster.onto.on.as_deref().is_some_and(|name| library::find(name).is_err());
        let is_built_in = !has_files && !has_own_base && named.is_none_or(|name| library::find(name).is_ok());

        // An expectation changes no event, so the stored runs stay valid. Those that may miss it run again.
        let formerly = as_formerly_read(&stored, &old, &new);
        if has_files && named.is_none() && is_same_command && lacks_only_end_state(&old, &formerly) {
            replace_spec(directory, &Spec { scenario: self.spec.scenario.clone(), ..stored })?;
            return Ok(());
        }

        let mut caveat = "";
        let compared_with = if is_built_in {
            // The command may be missing or spelt differently, so also compare everything that flags can change.
            let has_no_overrides = builds::is_early_release(&stored.build) && !cluster.is_given(invocation);
            let has_former_duration =
                changes.duration.is_none() && (old.name.as_str(), old.phases.faults) == FORMER_DURATION;
            let has_same_flags = stored.build != self.spec.build
                && (old.phases.faults == new.phases.faults || has_former_duration)
                && have_same_changes(&old, &new, stored.configuration)
                && (has_no_overrides || old.setting_values() == new.setting_values());
            if !is_same_command && !has_same_flags {
                return Ok(());
            }
            format!("this build's `{}`", stored.name)
        } else if !is_same_command {
            return Ok(());
        } else if are_unchanged(&inputs, directory)? {
            "this build's reading of the unchanged files".to_owned()
        } else if !has_files || digests.is_some_and(|digests| !digests.is_unverified || digests != inputs) {
            return Ok(());
        } else if formerly != new && is_same(&old, formerly) {
            inputs.is_unverified = true;
            caveat = "; the timers in today's files are not being tested";
            "the files in timers that its build did not import".to_owned()
        } else if lacks_only_timers(&stored, &old, &new) {
            // A file may be rewritten with the same contents. That can hide no new timer unless the files set one.
            if sets_timers(&new) && !edited(&inputs, directory).is_empty() {
                return Ok(());
            }
            inputs.is_unverified = true;
            caveat = "; the timers in today's files are not being tested";
            "the files in the supervisor's timers, which its build did not import".to_owned()
        } else {
            return Ok(());
        };

        let differences = diff::changes(&old, &new);
        let differences = if is_built_in { differences.join("; ") } else { summarise(&differences) };
        let mut notice = format!(
            "{} resumes with its stored scenario, which differs from {compared_with} ({differences}){caveat}",
            directory.display()
        );
        if !is_built_in {
            notice += "; use a new `--out` to test the files as this build reads them";
        }
        output::print_stderr(&notice);
        self.notice = Some(notice);
        self.inputs = Some(inputs);
        self.spec.scenario = own::with_unread_of(&stored, &self.spec);
        Ok(())
    }

    /// Returns the campaign in `directory` if it differs from this one in nothing but its scenario.
    fn stored_with_other_scenario(&self, directory: &Path) -> Result<Option<Spec>, Failure> {
        Ok(read_spec(directory)?.filter(|stored| {
            let resumed = Spec { scenario: stored.scenario.clone(), ..self.spec.clone() };
            Options::of(stored) == Options::of(&self.spec)
                && stored.differences(&resumed).is_empty()
                && !stored.differences(&self.spec).is_empty()
        }))
    }

    /// Adds to a refusal which files have changed. Unless they have, it adds how to resume another build's directory,
    /// since that build may have read them differently and no flag then gives the stored scenario.
    pub(super) fn explain_refusal(&self, error: &StoreError, directory: &Path) -> Result<String, Failure> {
        let Some(stored) = self.stored_with_other_scenario(directory)? else { return Ok(error.to_string()) };
        if let (Some(stored), Some(current)) = (Inputs::load(directory)?, &self.inputs) {
            let changed = stored.changed_in(current);
            if !changed.is_empty() {
                return Ok(format!("{error}\n  changed since it ran: {}", escape_controls(&first_few(&changed))));
            }
        }
        if stored.build == self.spec.build {
            return Ok(error.to_string());
        }
        let (old, new) = (stored.base().map_err(Failure::Input)?, self.spec.base().map_err(Failure::Input)?);
        let mut changes = diff::changes(&old, &new);
        if imported_no_timers(&stored) {
            // The timers differ for every such campaign, and would bury what the user has changed.
            let own = diff::changes(&old, &without_timers(&new));
            changes.retain(|change| !own.contains(change));
            if !changes.is_empty() {
                changes.insert(0, "its build did not import the supervisor's timers, so these differ too:".to_owned());
            }
            changes.splice(..0, own);
        }
        let written = self.inputs.as_ref().map(|inputs| edited(inputs, directory)).unwrap_or_default();
        if !written.is_empty() {
            changes.insert(0, format!("modified since it began: {}", escape_controls(&first_few(&written))));
        }

        let mut command = match export_scenario(&stored, directory, Vec::new())? {
            Repeat::Campaign { again, .. } => again,
            Repeat::Run(again) => again.as_command("survey"),
        };
        command.set_gates(self.repeat.gates());
        let seeds = if stored.to.is_some() { format!("--seeds {}", stored.seeds()) } else { "--for 10m".to_owned() };
        let (shard, shards) = stored.shard;
        let flags = format!("{seeds} --shard {shard}/{shards} --out {}", quoted([directory.to_string_lossy()]));
        Ok(format!(
            "{error}\n  {}\nTo resume with the stored scenario, run: {}",
            changes.join("\n  "),
            command.with(&flags)
        ))
    }
}

/// Returns whether there is proof that the inputs are those of the campaign in `directory`.
fn are_unchanged(current: &Inputs, directory: &Path) -> Result<bool, Failure> {
    let stored = Inputs::load(directory)?.unwrap_or_default();
    // Nothing proves an input that has left no trace.
    if *current == Inputs::default() {
        return Ok(false);
    }
    if stored.is_unverified || !stored.changed_in(current).is_empty() {
        return Ok(false);
    }
    // Earlier releases stored no digests, and this build may read a file that the campaign's build did not.
    let unknown = current.missing_from(&stored);
    #[cfg(unix)]
    if super::file_times::are_unchanged(directory, &unknown, &crate::input::disk::reads().directories) {
        return Ok(true);
    }
    Ok(unknown.is_empty())
}

/// Returns the inputs whose times show that they were written after the campaign in `directory` began.
fn edited<'a>(current: &'a Inputs, directory: &Path) -> Vec<&'a str> {
    #[cfg(unix)]
    return super::file_times::edited(directory, &current.missing_from(&Inputs::default()));
    #[cfg(not(unix))]
    Vec::new()
}

/// Returns whether the files set any timer, as opposed to leaving all at their platform's defaults.
fn sets_timers(scenario: &Scenario) -> bool {
    scenario.cluster_ids().any(|id| {
        let cluster = scenario.seen_from(id).cluster;
        let Some(all) = supervision(&cluster.kafka) else { return false };
        let timers = all.brokers.iter().chain(&all.controllers).chain(all.nodes.values());
        // An import records the place of each timer that a file sets, under a key such as `grace.at`.
        timers.flat_map(|timers| timers.keys.keys()).any(|key| key.split('.').next_back() == Some("at"))
    })
}

/// Returns whether the files still give the stored scenario in everything that its release could import. That release
/// would resume it too, and would have run the same cases whatever the timers were.
fn lacks_only_timers(stored: &Spec, old: &Scenario, new: &Scenario) -> bool {
    imported_no_timers(stored) && is_same(old, without_timers(new))
}

/// Returns an import without the timers and internal topics that the build of a campaign of release 0.1.5 could not
/// read. That release stored no digests, so an equal scenario is the only proof that the files are unchanged.
fn as_formerly_read(stored: &Spec, old: &Scenario, new: &Scenario) -> Scenario {
    if !stored.build.contains("(5401bd1") || old.cluster_ids().ne(new.cluster_ids()) {
        return new.clone();
    }
    new.in_each_cluster(|cluster| {
        coordinators::clear(cluster);
        let Some(mut all) = supervision(&cluster.cluster.kafka).cloned() else { return };
        let former = supervision(&old.seen_from(cluster.cluster_id).cluster.kafka).cloned();

        // It had other stand-ins for what it could not read, and took every signal for SIGTERM.
        let mut is_comparable = former.is_some();
        for timers in all.brokers.iter_mut().chain(&mut all.controllers).chain(all.nodes.values_mut()) {
            // Of the formats without timers then, such as Compose, none has probes now.
            if former.is_none() && timers.readiness.is_some() {
                return;
            }
            is_comparable &= timers.unread.is_empty() && timers.grace > Span::ZERO;
            (timers.set, timers.max_unavailable, timers.pre_stop) = (None, None, None);
            timers.requires.clear();
            timers
                .keys
                .retain(|key, _| !["max_unavailable", "pre_stop", "requires"].iter().any(|new| key.starts_with(new)));
        }
        all.nodes.retain(|id, _| former.as_ref().is_some_and(|former| former.nodes.contains_key(id)));
        set_supervision(&mut cluster.cluster.kafka, if is_comparable { all } else { former.unwrap_or_default() });
    })
}

fn imported_no_timers(stored: &Spec) -> bool {
    WITHOUT_TIMERS.iter().any(|commit| stored.build.contains(&format!("({commit}")))
}

fn without_timers(scenario: &Scenario) -> Scenario {
    scenario.in_each_cluster(|cluster| {
        set_supervision(&mut cluster.cluster.kafka, Supervision::default());
        // Those builds took no replicas of internal topics either.
        coordinators::clear(cluster);
    })
}

/// Returns whether `old` is the same import without its `at_end`, which release 5401bd1a dropped under `--fault` and
/// `--cut`. An import derives that expectation from the cluster, so no edit of the files can change it alone.
fn lacks_only_end_state(old: &Scenario, new: &Scenario) -> bool {
    !is_same(old, new.clone()) && is_same(old, new.in_each_cluster(|cluster| cluster.expect.at_end.clear()))
}

fn is_same(old: &Scenario, new: Scenario) -> bool {
    Scenario { description: old.description.clone(), ..new } == *old
}

/// Joins a few differences. Of many, it names only the parts of the scenario, such as `supervisor.brokers`.
fn summarise(differences: &[String]) -> String {
    if differences.len() <= MAX_DIFFERENCES {
        return differences.join("; ");
    }
    let mut parts = Vec::new();
    for difference in differences {
        let key = difference.split(':').next().unwrap_or_default();
        parts.push(Vec::from_iter(key.split('.').take(2)).join("."));
    }
    parts.dedup();
    format!("{} differences in {}", differences.len(), parts.join(", "))
}

/// Returns whether the scenarios agree in what `--defect`, `--topics`, `--partitions`, `--rate`,
/// `--known-breach` and `--cut` change.
fn have_same_changes(old: &Scenario, new: &Scenario, configuration: Configuration) -> bool {
    let sizes = |scenario: &Scenario| -> Vec<_> {
        let workloads = scenario.cluster_ids().map(|id| scenario.seen_from(id).workload);
        workloads.map(|workload| (workload.topics, workload.partition_count(), workload.records_per_second)).collect()
    };
    sizes(old) == sizes(new)
        && old.defects() == new.defects()
        && old.expect.known_breaches == new.expect.known_breaches
        && (configuration != Configuration::AsWritten
            || old.faults == new.faults
            || has_own_faults(old) && has_own_faults(new))
}

/// Returns whether the scenario has a fault that `--cut` would have replaced.
fn has_own_faults(scenario: &Scenario) -> bool {
    scenario.faults.iter().any(|planned| planned.fault.operation().is_none() && planned.at != CUT_AT)
}

/// Returns the path of the stored scenario as a file of its own.
pub(crate) fn scenario_file(directory: &Path) -> PathBuf {
    directory.join("campaign-scenario.yaml")
}

/// Writes the campaign's scenario to [`scenario_file`], and returns the command template that names it.
pub(super) fn export_scenario(spec: &Spec, directory: &Path, gates: Vec<String>) -> Result<Repeat, Failure> {
    let file = scenario_file(directory);
    // The command may have named this file, which is then an input.
    if read_if_present(&file)?.is_none_or(|old| old != spec.scenario.as_bytes()) {
        write_atomically(&file, spec.scenario.as_bytes())?;
    }
    Ok(Repeat::of_file(spec, &file, gates))
}

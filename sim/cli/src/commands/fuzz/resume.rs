//! Decides whether a command resumes a stored campaign although its scenario differs from the stored one.
//!
//! A built-in scenario may change between builds, and the campaign then continues with the stored one. Any difference
//! that could come from the user's flags or files means another campaign.

use std::path::{Path, PathBuf};

use faultline_campaigns::fuzz::own::Options;
use faultline_campaigns::fuzz::spec::Spec;
use faultline_campaigns::fuzz::store::{StoreError, read_spec, write_atomically};
use faultline_report::diff;
use faultline_report::recording::builds;
use faultline_report::text::command::quoted;
use faultline_scenario::extras::kafka_code;
use faultline_scenario::swarm::Configuration;
use faultline_scenario::wan::CUT_AT;
use faultline_scenario::{Scenario, library};
use faultline_types::time::Span;

use super::origin::Origin;
use super::repeat::Repeat;
use crate::options::changes::Changes;
use crate::options::cluster::ClusterArgs;
use crate::options::invocation::Invocation;
use crate::{Failure, output};

/// The only built-in scenario whose fault phase has changed since a release that stored no command, with the former
/// length.
const FORMER_DURATION: (&str, Span) = ("wan-cut-two-controllers", Span::from_secs(300));

/// A campaign and the command that asks for it.
pub(crate) struct Request {
    pub spec: Spec,
    pub origin: Origin,
    pub repeat: Repeat,
    /// The reason why printed commands must name the stored scenario, if they must.
    pub notice: Option<String>,
}

impl Request {
    /// Takes the scenario stored in `directory` if only the built-in scenario `named` has changed since.
    pub(crate) fn resume(
        &mut self,
        directory: Option<&Path>,
        named: Option<&str>,
        cluster: &ClusterArgs,
        changes: &Changes,
        invocation: &Invocation,
    ) -> Result<(), Failure> {
        let has_files = cluster.has_files(invocation) || !cluster.cluster.is_empty();
        let is_built_in = !has_files && named.is_none_or(|name| library::find(name).is_ok());
        let Some(directory) = directory.filter(|directory| is_built_in && directory.is_dir()) else { return Ok(()) };
        let Some(stored) = self.stored_with_other_scenario(directory)? else { return Ok(()) };
        let old = stored.base().map_err(Failure::Input)?;
        let new = self.spec.base().map_err(Failure::Input)?;
        // The same command can name other classes, whose hashes are in the scenario.
        if kafka_code(&old.cluster.kafka) != kafka_code(&new.cluster.kafka) {
            return Ok(());
        }

        let is_same_command =
            Repeat::load(directory)?.is_some_and(|repeat| repeat.without_gates() == self.repeat.without_gates());
        // The command may be missing or spelt differently, so also compare everything that flags can change.
        let has_no_overrides = builds::is_early_release(&stored.build) && !cluster.is_given(invocation);
        let has_former_duration =
            changes.duration.is_none() && (old.name.as_str(), old.phases.faults) == FORMER_DURATION;
        let has_same_flags = stored.build != self.spec.build
            && (old.phases.faults == new.phases.faults || has_former_duration)
            && have_same_changes(&old, &new, stored.configuration)
            && (has_no_overrides || old.setting_values() == new.setting_values());
        if is_same_command || has_same_flags {
            let notice = format!(
                "{} resumes with its stored scenario, which differs from this build's `{}` ({})",
                directory.display(),
                stored.name,
                diff::changes(&old, &new).join("; ")
            );
            output::print_stderr(&notice);
            self.notice = Some(notice);
            self.spec.scenario = stored.scenario;
        }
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

    /// Adds to the refusal of another build's directory how to resume it. That build may have read the user's
    /// unchanged files differently, in which case no flag gives the stored scenario.
    pub(super) fn explain_refusal(&self, error: &StoreError, directory: &Path) -> Result<String, Failure> {
        let stored = self.stored_with_other_scenario(directory)?.filter(|stored| stored.build != self.spec.build);
        let Some(stored) = stored else { return Ok(error.to_string()) };
        let changes =
            diff::changes(&stored.base().map_err(Failure::Input)?, &self.spec.base().map_err(Failure::Input)?);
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
    write_atomically(&file, spec.scenario.as_bytes())?;
    Ok(Repeat::of_file(spec, &file, gates))
}

//! Files that describe only topics, which replace those of a scenario.

use std::path::PathBuf;

use faultline_import::{self as import, Remark};
use faultline_scenario::Scenario;

use super::files::{Files, borrowed};
use super::paths::is_topics;
use super::{Chosen, ClusterArgs, expand, within};
use crate::experiment::{self, ExperimentArgs};
use crate::{Failure, input};

impl ClusterArgs {
    /// Returns the scenario named by `--on` with the topics in `files`.
    pub(super) fn topics_on_other_cluster(
        &self,
        name: &str,
        files: &Files,
    ) -> Result<(Scenario, Vec<Remark>), Failure> {
        let rest = Self { replication_factor: None, onto: ExperimentArgs::default(), ..self.without_topics() };
        if let Some(flag) = rest.words().first() {
            return Err(Failure::Input(format!("{flag} needs your cluster's files, but these describe only topics")));
        }
        let base = input::scenario(self.onto.on.as_deref().unwrap_or(experiment::DEFAULT_CLUSTER))?;
        let (scenario, remarks) = self.apply_topics(base, files)?;
        Ok((Scenario { name: name.to_owned(), ..scenario }, remarks))
    }

    /// Returns whether `--cluster` names topics and no other files were given.
    pub(crate) fn has_only_topics(&self) -> bool {
        let is_topics = |path: &PathBuf| match path.is_dir() {
            true => within(path).is_ok_and(|paths| paths.iter().all(|path| is_topics(path))),
            false => is_topics(path),
        };
        !self.cluster.is_empty()
            && self.server_properties.is_empty()
            && self.mm2_properties.is_none()
            && self.cluster.iter().all(|pattern| expand(pattern).is_ok_and(|paths| paths.iter().all(is_topics)))
    }

    /// Returns a copy without `--cluster` and `--max-partitions`.
    pub(crate) fn without_topics(&self) -> Self {
        Self { cluster: Vec::new(), max_partitions: None, ..self.clone() }
    }

    /// Returns the flags that [`Self::without_topics`] removes, as typed.
    pub(crate) fn words_of_topics(&self) -> Vec<String> {
        Self { cluster: self.cluster.clone(), max_partitions: self.max_partitions, ..Self::default() }.words()
    }

    /// Replaces the scenario's topics with those that `--cluster` names, and returns it with remarks.
    ///
    /// # Errors
    /// A file is invalid, or the topics do not fit the scenario.
    pub(crate) fn with_topics(&self, scenario: Scenario) -> Result<Chosen, Failure> {
        let (scenario, remarks) = self.apply_topics(scenario, &self.files(&[])?)?;
        Ok(Chosen::new(scenario, Vec::new(), remarks, None))
    }

    fn apply_topics(&self, mut scenario: Scenario, files: &Files) -> Result<(Scenario, Vec<Remark>), Failure> {
        let mut remarks = import::apply_topics(&mut scenario, &borrowed(&files.topics), &self.answers())
            .map_err(|errors| input::list(&errors))?;
        let cluster = if scenario.others.is_empty() { "" } else { "first " };
        let summary = format!("cluster: the {cluster}one of `{}`, since the files describe only topics", scenario.name);
        remarks.insert(0, Remark::notice(summary));
        remarks.extend(files.left_out());
        Ok((scenario, remarks))
    }
}

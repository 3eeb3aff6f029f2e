//! Imports the user's files, or a live cluster, as a scenario.

use faultline_import::{self as import, Answers, Remark};
use faultline_observer::describe::Description;
use faultline_scenario::Scenario;

use super::files::{Files, borrowed};
use super::{ClusterArgs, kafka_version};
use crate::{Failure, input, live};

impl ClusterArgs {
    /// Imports the user's files and the extra paths in `more` as a scenario called `name`, and returns it with remarks.
    /// Returns `None` if no files were given. Topics without a cluster get that of the scenario named by `--on`.
    ///
    /// # Errors
    /// A pattern matches nothing, or a file cannot be read.
    pub(crate) fn scenario(&self, name: &str, more: &[String]) -> Result<Option<(Scenario, Vec<Remark>)>, Failure> {
        self.scenario_of(name, self.files(more)?, &self.answers())
    }

    /// Like [`Self::scenario`], for a live cluster. The files may add clients, MirrorMaker or a `zoo.cfg`.
    ///
    /// # Errors
    /// A file is invalid or describes brokers too, or a setting of the cluster cannot be simulated.
    pub(crate) fn scenario_of_live(
        &self,
        name: &str,
        more: &[String],
        live: &Description,
    ) -> Result<(Scenario, Vec<Remark>), Failure> {
        let mut files = self.files(more)?;
        if let Some((file, _)) = files.brokers.iter().chain(&files.descriptions).chain(&files.topics).next() {
            let what = "--bootstrap-server reads the brokers and topics; leave this file out";
            return Err(Failure::Input(format!("{file}: {what}")));
        }
        (files.brokers, files.topics) = (live::broker_files(live), Vec::from_iter(live::topic_listing(live)));
        let generated: Vec<String> = files.brokers.iter().map(|(name, _)| name.clone()).collect();
        let mut answers = self.answers();
        let detected = live
            .release
            .as_ref()
            .filter(|_| answers.kafka.is_none())
            .and_then(|line| Some((line, kafka_version(line).ok()?)));
        answers.kafka = answers.kafka.or(detected.map(|(_, version)| version));
        let empty = || Failure::Input("the cluster lists no live broker".to_owned());
        let (mut scenario, mut remarks) = self.scenario_of(name, files, &answers)?.ok_or_else(empty)?;
        // The user has no such files in which to look up a line.
        remarks.iter_mut().for_each(|remark| remark.omit_line_in(&generated));
        "Imported from a live cluster.".clone_into(&mut scenario.description);
        remarks.extend(detected.map(|(line, _)| {
            let version = &scenario.cluster.kafka.version;
            Remark::assumed(format!(
                "Kafka {version}, since the brokers report only {line} (change with --kafka-version)"
            ))
        }));
        if live.voters.keys().any(|id| !live.brokers.contains_key(id)) {
            let text = "the controllers have the brokers' settings, since theirs were not read";
            remarks.push(Remark::assumed(text.to_owned()));
        }
        Ok((scenario, remarks))
    }

    fn scenario_of(
        &self,
        name: &str,
        files: Files,
        answers: &Answers,
    ) -> Result<Option<(Scenario, Vec<Remark>)>, Failure> {
        let Some(imported) = files.import(answers)? else {
            if !files.topics.is_empty() && files.clients.is_empty() {
                return self.topics_on_other_cluster(name, &files).map(Some);
            }
            let what = "this is a client configuration; pass the brokers' files too";
            let lonely = files.clients.first().map(|(name, _)| Failure::Input(format!("{name}: {what}")));
            return lonely.map_or(Ok(None), Err);
        };
        let (mut scenario, mut remarks) =
            import::into_scenario(imported, name).map_err(|errors| input::list(&errors))?;
        remarks.splice(0..0, import::summary(&scenario).into_iter().map(Remark::notice));
        remarks.extend(files.left_out());
        let of_same = |(name, other): &(String, String)| format!("Skipped {name}: {other} configures the same node");
        remarks.extend(files.variants.iter().map(of_same).map(Remark::notice));
        let client_remarks = import::apply_clients(&mut scenario, &borrowed(&files.clients));
        remarks.extend(client_remarks.map_err(|errors| input::list(&errors))?);
        Ok(Some((scenario, remarks)))
    }
}

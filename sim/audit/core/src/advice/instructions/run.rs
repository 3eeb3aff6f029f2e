//! The instructions for a fix of a run, whose settings may concern servers, clients, mirrors and supervisors.

use std::collections::BTreeSet;

use faultline_analysis::timeline::many;
use faultline_scenario::Scenario;
use faultline_scenario::census::CensusTopic;
use faultline_scenario::not_simulated::first_few;
use faultline_types::kafka::bootstrap::BOOTSTRAP_BROKERS;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Throttle};

use super::draft::spellings;
use super::{Edit, FACTOR, Instructions, Origin, Phase, Writer, mirrors, releases, scenario_file};
use crate::advice::setting::{Change, Setting};
use crate::advice::target::Target;
use crate::advice::transition::{Transition, created_with};
use crate::change::Change as Repair;

/// A feature of the cluster, which no file sets.
const TRANSACTION_VERSION: &str = "transaction.version";

/// Returns the instructions for a change, which `transitions` have applied to each cluster of the scenario.
pub(in crate::advice) fn of_run(
    origin: &dyn Origin,
    scenario: &Scenario,
    change: &Change,
    transitions: &[Transition<'_>],
) -> Instructions {
    let of_scenario = scenario_file::edits(origin, change, transitions);
    let mut all = Instructions::default();
    for transition in transitions {
        // A census can be large, so it is copied only where necessary.
        let real = (!transition.stand_ins.is_empty()).then(|| transition.without_stand_ins());
        let Transition { before, after, repairs, settings, unsimulated, .. } = real.as_ref().unwrap_or(transition);
        let real = [before, after].map(|subject| (&subject.scenario, &subject.census));
        let mut writer = Writer::new(real[0], real[1], repairs, origin);

        for (target, setting) in settings {
            writer.out.needs.extend(releases::needed(*target, &before.scenario));
            writer.out.needs.extend(releases::other_platform(*target, &setting.value, before));
            if *target == Target::Mirror(FACTOR) && before.scenario.cluster_id == scenario.cluster_id {
                writer.warn_of_internal_topics(&setting.value);
            }
            if of_scenario.is_none() {
                writer.make(*target, setting, scenario, repairs);
            }
        }
        if let Some(rate) = change.throttle.filter(|_| before.scenario.cluster_id == scenario.cluster_id) {
            writer.raise_throttle(rate);
        }
        writer.repair(repairs);
        if *unsimulated > 0 {
            let topics = many(*unsimulated as u64, "topic");
            writer.urgent_hazard(format!(
                "This also changes {topics} with the same settings that the run did not simulate."
            ));
        }
        all.extend(writer.finish());
    }

    all.edits.extend(of_scenario.unwrap_or_else(|| mirrors::edits(origin, scenario, change)));
    all.edits.extend(overridden(origin, scenario, change));
    all
}

/// Returns a note for each `--set` of the command that would undo an edit.
fn overridden(origin: &dyn Origin, scenario: &Scenario, change: &Change) -> Vec<Edit> {
    let mut notes = Vec::new();
    for key in origin.overrides() {
        let (own_cluster, own) = Target::of(key, scenario);
        let is_undone = |setting: &&Setting| {
            let (cluster, target) = Target::of(&setting.key, scenario);
            own.overrides(target) && own_cluster.zip(cluster).is_none_or(|(own, other)| own == other)
        };
        let flags = Vec::from_iter(change.settings.iter().filter(is_undone).map(Setting::flag));
        if !flags.is_empty() {
            let flags = flags.join(" ");
            notes.push(Edit::note(format!(
                "the command: its --set {key} overrides the files, so add `{flags}` after it"
            )));
        }
    }
    notes
}

impl Writer<'_> {
    /// Makes one setting, apart from the `repairs` of existing topics that go with it.
    fn make(&mut self, target: Target<'_>, setting: &Setting, whole: &Scenario, repairs: &[Repair]) {
        let cluster = self.before.0;
        let value = setting.value.as_str();
        match target {
            Target::Server(TRANSACTION_VERSION) => self.upgrade_feature(TRANSACTION_VERSION, value),
            Target::Server(key) => self.set_for_run(key, value),
            // The clients of a standby are those of its source, after the failover.
            Target::Client(client, name)
                if cluster.workload.stands_by && Target::of(&setting.key, whole).0.is_none() =>
            {
                self.set_in_client_files(client, name, value);
            }
            Target::Client(client, BOOTSTRAP_BROKERS) => self.list_all_brokers(client),
            Target::Client(client, name) => self.set_on_clients(client, name, value),
            Target::Topic(None, FACTOR) => self.set_with_topics(FACTOR, value),
            Target::Topic(_, key) => {
                let own = self.before.1.topics.iter().filter(|topic| !CensusTopic::is_internal(&topic.name));
                self.set_on_topics(&Vec::from_iter(own.map(|topic| topic.name.clone())), key, value);
            }
            Target::Mirror(FACTOR)
                if repairs.is_empty() && cluster.mirrors.iter().any(|it| it.to == cluster.cluster_id) =>
            {
                self.moving.insert("the topics that MirrorMaker has created");
            }
            Target::Mirror(_) => {}
            Target::Supervisor { role, key } => self.set_timer(role, key, value, &setting.phrase),
            Target::Other(_) => self.note(setting.phrase.clone()),
        }
    }

    /// Sets a server property. One that counts only when a listed topic is created changes only where it is as low.
    fn set_for_run(&mut self, key: &'static str, value: &str) {
        let mut topics = self.before.1.topics.iter();
        let Some(listed) = topics.find(|it| created_with(key) == Some(it.name.as_str()) && !it.placement.is_empty())
        else {
            self.set_with_topics(key, value);
            return self.warn_of_thin_topics(key, value);
        };

        let names = spellings(key);
        for draft in &mut self.drafts {
            for (number, text) in draft.assignments(draft.numbers(), &names, &listed.replication_factor.to_string()) {
                if text == draft.line(number) {
                    draft.assign(number.max(2) - 1..number + 1, &names, value);
                }
            }
        }
    }

    /// Warns of the topics that a higher default min ISR leaves without a replica to spare.
    fn warn_of_thin_topics(&mut self, key: &str, value: &str) {
        let Some(min_isr) = value.parse::<u16>().ok().filter(|min_isr| key == MIN_ISR && *min_isr > 1) else { return };
        let heirs =
            self.after.1.topics.iter().filter(|it| !it.placement.is_empty() && !it.properties.contains_key(key));
        let thin = Vec::from_iter(heirs.filter(|it| it.replication_factor <= min_isr).map(|it| it.name.clone()));
        if !thin.is_empty() {
            let names = first_few(&thin);
            self.urgent_hazard(format!("With {key}={value}, these topics have no replica to spare: {names}."));
        }
    }

    /// Warns of MirrorMaker's internal topics that have fewer replicas than the copies get.
    fn warn_of_internal_topics(&mut self, value: &str) {
        let mut low = BTreeSet::new();
        for connect in self.before.0.mirrors.iter().map(|mirror| &mirror.config.connect) {
            let factors = [
                ("checkpoints.topic", connect.checkpoints_topic_replication_factor),
                ("heartbeats.topic", connect.heartbeats_topic_replication_factor),
                ("offset-syncs.topic", connect.offset_syncs_topic_replication_factor),
                ("offset.storage", connect.offset_storage_replication_factor),
            ];
            let is_low = |(_, factor): &(&str, u16)| value.parse().is_ok_and(|new: u16| *factor < new);
            low.extend(factors.into_iter().filter(is_low).map(|(topic, factor)| format!("{topic}.{FACTOR}={factor}")));
        }

        if !low.is_empty() {
            self.urgent_hazard(format!(
                "MirrorMaker's internal topics keep fewer replicas, so the loss of a broker can still stop it: {}. Raise \
                 these too, check config.storage.{FACTOR} and status.storage.{FACTOR}, and add replicas to the topics.",
                Vec::from_iter(low).join(", ")
            ));
        }
    }

    fn upgrade_feature(&mut self, feature: &str, level: &str) {
        let connection = self.tools.connection("--command-config");
        let command = format!("kafka-features.sh {connection} upgrade --feature {feature}={level}");
        self.step(Phase::Configure, vec![command], Vec::new());
    }

    /// Raises the throttle of a copy that is under way.
    fn raise_throttle(&mut self, rate: u64) {
        let brokers = Vec::from_iter(self.before.0.cluster.kafka.brokers.iter().map(|broker| broker.id));
        let command = self.tools.set_throttle(&brokers, &Throttle::ALL.map(Throttle::rate_property), rate);
        self.step(Phase::Configure, vec![command], Vec::new());
        self.hazard(format!("The command acts on a copy that is under way. Start a later one with --throttle {rate}."));
    }
}

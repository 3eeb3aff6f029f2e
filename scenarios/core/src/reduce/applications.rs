//! The parts of transactional applications, which can be reset one at a time.

use faultline_types::kafka::config::{ConsumerConfig, ProducerConfig};
use faultline_types::kafka::transaction::workload::Transactions;

use crate::clients::CLIENT;
use crate::scenario::Scenario;
use crate::workload::Workload;

/// An entry of the workload that may use transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Application {
    /// The producer entry with this index.
    Producer(usize),
    /// The transform of the consumer entry with this index.
    Transform(usize),
}

/// A part of a transactional application.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// Its use of transactions. Without it, a producer writes plain records, and a transform only reads.
    Whole,
    /// `id`.
    Id,
    /// `commit_interval`.
    CommitInterval,
    /// `abort`.
    Aborts,
    /// `protocol`.
    Protocol,
    /// `on_fatal`.
    OnFatal,
    /// The scripted call with this index.
    Call(usize),
    /// A transform's `mistake`.
    Mistake,
    /// An option of a transform's producer.
    ProducerOption(&'static str),
}

/// Returns the parts of all transactional applications, whether or not they have their defaults.
pub(super) fn parts(workload: &Workload) -> Vec<(Application, Part)> {
    let shared = [Part::Whole, Part::Id, Part::CommitInterval, Part::Aborts, Part::Protocol, Part::OnFatal];
    let mut all = Vec::new();
    for (index, entry) in workload.producers.iter().enumerate() {
        let Some(transactions) = &entry.transactions else { continue };
        // Go backwards, so that removing one does not shift the remaining indices.
        let calls = (0..transactions.calls.len()).rev().map(Part::Call);
        all.extend(shared.into_iter().chain(calls).map(|part| (Application::Producer(index), part)));
    }
    for (index, _) in workload.consumers.iter().enumerate().filter(|(_, entry)| entry.transform.is_some()) {
        let options = ProducerConfig::table().into_iter().filter(|option| option.name != CLIENT);
        let own = options.map(|option| Part::ProducerOption(option.name)).chain([Part::Mistake]);
        all.extend(shared.into_iter().chain(own).map(|part| (Application::Transform(index), part)));
    }
    all
}

impl Part {
    pub(super) fn reset(self, application: Application, scenario: &mut Scenario) {
        let kafka = &scenario.cluster.kafka;
        let workload = &mut scenario.workload;
        match application {
            Application::Producer(index) => {
                let Some(entry) = workload.producers.get_mut(index) else { return };
                match (self, &mut entry.transactions) {
                    (Self::Whole, _) => entry.set_transactional(kafka, false),
                    (_, Some(transactions)) => self.reset_in(transactions),
                    (_, None) => {}
                }
            }
            Application::Transform(index) => {
                let Some(entry) = workload.consumers.get_mut(index) else { return };
                match (self, &mut entry.transform) {
                    (Self::Whole, Some(_)) => {
                        // Auto-commit was off only because the transactions committed the offsets.
                        let ConsumerConfig { enable_auto_commit, .. } =
                            kafka.consumer_defaults_of(entry.config.client, false);
                        (entry.transform, entry.config.enable_auto_commit) = (None, enable_auto_commit);
                    }
                    (Self::Mistake, _) => entry.set_mistake(None),
                    (Self::ProducerOption(name), Some(transform)) => {
                        let defaults = kafka.producer_defaults_of(transform.producer.client, true).values();
                        for (_, value) in defaults.into_iter().filter(|(option, _)| *option == name) {
                            transform.producer.set(name, &value).expect("a default is valid");
                        }
                    }
                    (_, Some(transform)) => self.reset_in(&mut transform.transactions),
                    (_, None) => {}
                }
            }
        }
    }

    fn reset_in(self, transactions: &mut Transactions) {
        let default = Transactions::default();
        match self {
            Self::Id => transactions.id = default.id,
            Self::CommitInterval => transactions.commit_interval = default.commit_interval,
            Self::Aborts => transactions.abort_ppm = default.abort_ppm,
            Self::Protocol => transactions.max_version = default.max_version,
            Self::OnFatal => transactions.stops_on_fatal = default.stops_on_fatal,
            Self::Call(index) if index < transactions.calls.len() => _ = transactions.calls.remove(index),
            Self::Call(_) | Self::Whole | Self::Mistake | Self::ProducerOption(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use faultline_types::id::Topic;

    use crate::reduce::Removal;
    use crate::yaml::transaction_tests::{pipeline, with_clients};

    #[test]
    fn each_setting_resets_to_a_valid_scenario_and_all_together_leave_plain_clients() {
        let scenario = with_clients(
            "{host: app, client: sarama, transactions: {id: w, abort: 5%, protocol: 1, on_fatal: stop, \
             commit_interval: 2s, calls: [{at: 1s, call: send, partition: orders-1}, {at: 2s, call: abort}]}}",
            "{host: app, client: librdkafka, group: g, topics: orders, options: {group.protocol: consumer, \
             group.instance.id: i, enable.auto.commit: true}, transform: {to: invoices, mistake: consumer-commits, \
             transactions: {abort: 1%}, options: {linger.ms: 9}}}",
        );
        let mut plain = scenario.clone();
        for setting in scenario.settings() {
            let mut reset = scenario.clone();
            setting.reset(&mut reset);
            assert!(reset.round_trips() && reset.settings().len() <= scenario.settings().len(), "{setting:?}");
            setting.reset(&mut plain);
        }
        // The reader keeps what it needs to read the same records, until the next round of shrinking.
        plain.settings().iter().for_each(|setting| setting.reset(&mut plain));
        assert_eq!(plain, with_clients("{host: app}", "{host: app, group: g, topics: orders}"));
    }

    #[test]
    fn a_transform_keeps_its_topics_and_scripts_follow_the_renumbering() {
        let mut scenario = with_clients(
            "{host: app, transactions: {calls: [{at: 1s, call: send, partition: invoices-1}]}}",
            "{host: app, group: g, topics: orders, transform: {to: invoices}}, {host: app, topics: audit}",
        );
        scenario.limit_topics(1, 1);
        let text = scenario.to_yaml();
        assert!(scenario.round_trips() && !text.contains("audit"), "{text}");
        assert!(text.contains("topics: [orders]") && text.contains("partition: invoices-0"), "{text}");
        assert_eq!(scenario.workload.transforms().map(|it| it.to).collect::<Vec<_>>(), [Topic(1)]);
    }

    #[test]
    fn the_transaction_log_shrinks_with_the_cluster() {
        let mut scenario = pipeline();
        for host in ["c", "b"] {
            scenario = scenario.without(&Removal::host(scenario.topology.host(host).unwrap())).unwrap();
            assert!(scenario.round_trips(), "{}", scenario.to_yaml());
        }
        let config = &scenario.cluster.kafka.brokers[0].config;
        assert_eq!((config.transaction_state_log_replication_factor, config.transaction_state_log_min_isr), (1, 1));
    }
}

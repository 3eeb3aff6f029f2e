//! Rules that transactional applications impose on a scenario.

use std::collections::BTreeSet;

use faultline_types::id::Topic;
use faultline_types::kafka::config::{BrokerConfig, ProducerConfig};
use faultline_types::kafka::transaction::workload::{Transactions, Transform};
use faultline_types::kafka::transaction::{TransactionalId, TxnVersion};
use faultline_types::options::OptionValue as _;

use crate::clients::numbered_id;
use crate::cluster::Kafka;
use crate::workload::Workload;

/// Values of `protocol`.
pub(crate) const PROTOCOLS: &[(&str, TxnVersion)] = &[("1", TxnVersion::V1), ("2", TxnVersion::V2)];
/// Values of `on_fatal`, each with whether the application stops.
pub(crate) const FATAL_POLICIES: &[(&str, bool)] = &[("restart", false), ("stop", true)];

/// Returns the word for `value` in a table of words.
pub(crate) fn word_for<T: PartialEq>(words: &[(&'static str, T)], value: &T) -> &'static str {
    words.iter().find(|(_, known)| known == value).map_or("", |(word, _)| word)
}

/// Returns the transactions of process `member` (from 0) of an entry with `count` processes. Each gets its own id, or
/// they would fence each other.
pub(crate) fn of_member(transactions: &Transactions, member: u16, count: u16) -> Transactions {
    let numbered = |id: &TransactionalId| TransactionalId(numbered_id(&id.0, member.into(), count.into()).into());
    Transactions { id: transactions.id.as_ref().map(numbered), ..transactions.clone() }
}

impl Kafka {
    /// Checks that the cluster and a producer's library both have a version of the transaction protocol.
    pub(crate) fn check_transaction_version(&self, version: TxnVersion, config: &ProducerConfig) -> Result<(), String> {
        if self.transaction_version() < version {
            return Err("the cluster offers only version 1 of the transaction protocol; version 2 needs Kafka 4.0 or \
                        later and `transaction.version` 2"
                .to_owned());
        }
        if self.transaction_version_of(&Transactions::default(), config) < version {
            return Err(format!("{} has only version 1 of the transaction protocol", config.client.show()));
        }
        Ok(())
    }

    /// Checks the level of the `transaction.version` feature.
    pub(crate) fn check_transaction_feature(&self) -> Result<(), String> {
        let levels: BTreeSet<_> = self.brokers.iter().map(|broker| broker.config.transaction_version).collect();
        if levels.len() > 1 {
            return Err("`transaction.version` is a feature of the whole cluster; set it in `kafka.options`".to_owned());
        }
        match levels.first().copied().flatten() {
            Some(level @ 3..) => Err(format!("`transaction.version` is {level}; expected 0, 1 or 2")),
            Some(2) if self.transaction_version() < TxnVersion::V2 => {
                Err("`transaction.version` 2 needs Kafka 4.0 or later in KRaft mode".to_owned())
            }
            _ => Ok(()),
        }
    }

    /// Checks that a broker with this configuration could create and write `__transaction_state`.
    fn check_transaction_log(&self, config: &BrokerConfig) -> Result<(), String> {
        let factor = config.transaction_state_log_replication_factor;
        let min_isr = config.transaction_state_log_min_isr;
        let brokers = self.initial_brokers().count();
        if factor as usize > brokers {
            return Err(format!(
                "transactions need {factor} brokers for `transaction.state.log.replication.factor`, but there are \
                 {brokers}"
            ));
        }
        if min_isr > factor && !self.has_strict_min_isr() {
            return Err(format!(
                "no transaction could begin: `transaction.state.log.min.isr` is {min_isr}, \
                 `transaction.state.log.replication.factor` {factor}"
            ));
        }
        Ok(())
    }
}

impl Workload {
    /// Iterates over the output sides of the consume-transform-produce applications.
    pub fn transforms(&self) -> impl Iterator<Item = &Transform> {
        self.consumers.iter().filter_map(|entry| entry.transform.as_ref())
    }

    /// Like [`Workload::transactional`], for changing them.
    pub fn transactional_mut(&mut self) -> impl Iterator<Item = (&mut Transactions, &mut ProducerConfig)> {
        let producers = self.producers.iter_mut().filter_map(|it| Some((it.transactions.as_mut()?, &mut it.config)));
        let transforms = self.consumers.iter_mut().filter_map(|entry| entry.transform.as_mut());
        producers.chain(transforms.map(|transform| (&mut transform.transactions, &mut transform.producer)))
    }

    /// Returns the topics that get records in transactions.
    pub fn transactional_topics(&self) -> BTreeSet<Topic> {
        let producers = self.producers.iter().filter(|entry| entry.transactions.is_some());
        producers.flat_map(|entry| self.topics_of(entry)).chain(self.transforms().map(|it| it.to)).collect()
    }

    /// Returns the inputs and outputs of the transforms.
    pub fn transform_topics(&self) -> BTreeSet<Topic> {
        let inputs = self.consumers.iter().filter(|entry| entry.transform.is_some()).flat_map(|entry| &entry.topics);
        inputs.copied().chain(self.transforms().map(|transform| transform.to)).collect()
    }

    /// Checks that the cluster would serve the transactional applications, and that they are simulated.
    ///
    /// # Errors
    /// A message that names the first problem.
    pub fn check_transactions(&self, kafka: &Kafka) -> Result<(), String> {
        let Some(timeout) = self.transactional().map(|(_, config)| config.transaction_timeout_ms).max() else {
            return Ok(());
        };
        if self.stands_by {
            return Err("transactions of standby clients (`begins: fail-over`) are not simulated".to_owned());
        }
        for config in kafka.brokers.iter().map(|broker| &broker.config) {
            kafka.check_transaction_log(config)?;
            let limit = config.transaction_max_timeout_ms;
            if timeout > limit {
                return Err(format!(
                    "`transaction.timeout.ms` is {timeout}, but brokers refuse more than `transaction.max.timeout.ms`, \
                     {limit}"
                ));
            }
        }
        self.check_transforms()
    }

    fn check_transforms(&self) -> Result<(), String> {
        for entry in &self.consumers {
            let (Some(transform), Some(group)) = (&entry.transform, &entry.group) else { continue };
            if self.consumers.iter().any(|other| other.group == entry.group && other.transform.is_none()) {
                return Err(format!(
                    "group `{group}` has members with and without a `transform`; give the readers a group of their own"
                ));
            }
            if let Some(input) = self.downstream_of(transform.to).into_iter().find(|it| entry.topics.contains(it)) {
                return Err(format!(
                    "the output of group `{group}` reaches its input `{}`, so records would circulate forever",
                    self.topic_name(input)
                ));
            }
        }
        Ok(())
    }

    /// Returns `topic` and all topics that its records reach through transforms.
    fn downstream_of(&self, topic: Topic) -> BTreeSet<Topic> {
        let mut reached = BTreeSet::from([topic]);
        let mut pending = vec![topic];
        while let Some(topic) = pending.pop() {
            let readers = self.consumers.iter().filter(|entry| entry.topics.contains(&topic));
            let outputs = readers.filter_map(|entry| Some(entry.transform.as_ref()?.to));
            pending.extend(outputs.filter(|output| reached.insert(*output)));
        }
        reached
    }
}

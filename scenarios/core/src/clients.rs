//! The defaults of producers and consumers, which depend on the release, the client library and the use of
//! transactions.

use faultline_types::kafka::config::{Acks, ConsumerConfig, OffsetReset, ProducerConfig};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::kafka::transaction::IsolationLevel;
use faultline_types::kafka::transaction::workload::Mistake;

use crate::cluster::Kafka;
use crate::workload::ClientGroup;

/// Key of the client library. It is a row of the clients' option tables, but scenario files have it next to `host`.
pub(crate) const CLIENT: &str = "client";
pub(crate) const IDEMPOTENCE: &str = "enable.idempotence";
pub(crate) const IN_FLIGHT: &str = "max.in.flight.requests.per.connection";

impl Kafka {
    /// Returns the properties of a producer that sets none. Transactions need idempotence, so a transactional producer
    /// has it whatever its library's defaults are.
    pub fn producer_defaults_of(&self, client: ClientProfile, is_transactional: bool) -> ProducerConfig {
        let config = ProducerConfig { client, ..client.producer(self.producer_defaults()) };
        if !is_transactional {
            return config;
        }
        ProducerConfig {
            acks: Acks::All,
            enable_idempotence: true,
            retries: if config.retries == 0 { ProducerConfig::default().retries } else { config.retries },
            max_in_flight_requests_per_connection: (config.max_in_flight_requests_per_connection)
                .min(idempotent_in_flight(client)),
            ..config
        }
    }

    /// Returns the properties of a consumer that sets none. A transform's consumer has those that exactly-once
    /// processing needs.
    pub fn consumer_defaults_of(&self, client: ClientProfile, is_transform: bool) -> ConsumerConfig {
        let config = ConsumerConfig { client, ..client.consumer(self.consumer_defaults()) };
        if !is_transform {
            return config;
        }
        ConsumerConfig {
            isolation_level: IsolationLevel::ReadCommitted,
            enable_auto_commit: false,
            auto_offset_reset: OffsetReset::Earliest,
            ..config
        }
    }
}

impl ClientGroup<ProducerConfig> {
    /// Changes the library. Options that had their defaults get the new library's.
    pub fn set_client(&mut self, kafka: &Kafka, client: ClientProfile) {
        let is_transactional = self.transactions.is_some();
        self.config = kafka.rebased(&self.config, is_transactional, client, is_transactional);
    }

    /// Gives the producers default transactions if they have none, or removes their transactions. Options that had their
    /// defaults follow.
    pub fn set_transactional(&mut self, kafka: &Kafka, is_on: bool) {
        self.config = kafka.rebased(&self.config, self.transactions.is_some(), self.config.client, is_on);
        self.transactions = is_on.then(|| self.transactions.take().unwrap_or_default());
    }
}

impl ClientGroup<ConsumerConfig> {
    /// Changes the library, also of a transform's producer. Options that had their defaults get the new library's.
    pub fn set_client(&mut self, kafka: &Kafka, client: ClientProfile) {
        let defaults = |client| kafka.consumer_defaults_of(client, self.transform.is_some());
        let mut config = defaults(client);
        for (name, value) in own_options(self.config.values(), &defaults(self.config.client).values()) {
            config.set(name, &value).expect("it was the value of this option");
        }
        kafka.drop_unsupported_options(&mut config);
        self.config = config;
        if let Some(transform) = &mut self.transform {
            transform.producer = kafka.rebased(&transform.producer, true, client, true);
        }
    }

    /// Changes the mistake of a transform. Auto-commit goes with [`Mistake::ConsumerCommits`].
    pub fn set_mistake(&mut self, mistake: Option<Mistake>) {
        if let Some(transform) = &mut self.transform {
            transform.mistake = mistake;
            self.config.enable_auto_commit &= mistake == Some(Mistake::ConsumerCommits);
        }
    }
}

impl Kafka {
    /// Returns the defaults of another library or use of transactions, overridden by the options that `config` sets.
    fn rebased(
        &self,
        config: &ProducerConfig,
        was_transactional: bool,
        client: ClientProfile,
        is_transactional: bool,
    ) -> ProducerConfig {
        let mut new = self.producer_defaults_of(client, is_transactional);
        let before = self.producer_defaults_of(config.client, was_transactional);
        for (name, value) in own_options(config.values(), &before.values()) {
            new.set(name, &value).expect("it was the value of this option");
        }
        if config.enable_idempotence && !before.enable_idempotence {
            // Idempotence was asked for, so what it needs was too.
            new.acks = Acks::All;
        }
        if new.enable_idempotence && config.enable_idempotence {
            let in_flight = &mut new.max_in_flight_requests_per_connection;
            *in_flight = idempotent_in_flight(new.client).min(*in_flight);
        }
        new
    }
}

/// Returns the largest number of requests in flight with which a library allows idempotence.
pub const fn idempotent_in_flight(client: ClientProfile) -> u32 {
    match client {
        // `Config.Validate` demands `Net.MaxOpenRequests = 1`.
        ClientProfile::Sarama => 1,
        ClientProfile::Java | ClientProfile::Librdkafka | ClientProfile::FranzGo => 5,
    }
}

/// Returns the id of client `index` (from 0) of `count` clients that were given the same one.
pub(crate) fn numbered_id(id: &str, index: usize, count: usize) -> String {
    if count == 1 { id.to_owned() } else { format!("{id}-{}", index + 1) }
}

/// Returns the option that rules out idempotence, if there is one.
pub(crate) fn idempotence_conflict(config: &ProducerConfig) -> Option<String> {
    let limit = idempotent_in_flight(config.client);
    if config.acks != Acks::All {
        Some("`acks` other than all".to_owned())
    } else if config.retries == 0 {
        Some("`retries` 0".to_owned())
    } else {
        (config.max_in_flight_requests_per_connection > limit).then(|| format!("`{IN_FLIGHT}` above {limit}"))
    }
}

/// Returns the options that differ from their defaults, without the client library.
pub(crate) fn own_options(
    mut values: Vec<(&'static str, String)>,
    defaults: &[(&'static str, String)],
) -> Vec<(&'static str, String)> {
    values.retain(|value| value.0 != CLIENT && !defaults.contains(value));
    values
}

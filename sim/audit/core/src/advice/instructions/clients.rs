//! Changes the configuration of clients.

use std::collections::BTreeSet;

use faultline_scenario::advice::native_setting;
use faultline_scenario::census::Bootstrap;
use faultline_scenario::{Scenario, librdkafka};
use faultline_types::id::{BrokerId, ClusterId};
use faultline_types::kafka::config::{ConsumerConfig, ProducerConfig};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::options::OptionValue as _;
use faultline_types::ports::KAFKA_PORT;

use super::draft::Draft;
use super::properties::entries;
use super::{Kind, Writer, listeners};
use crate::advice::target::Client;
use crate::change::libraries;

const BOOTSTRAP: &str = "bootstrap.servers";
const IDEMPOTENCE: &str = "enable.idempotence";
const CONNECT_TIMEOUT: &str = "socket.connection.setup.timeout.ms";
/// The limit on buffered records, which the Java client lacks.
const BUFFER_RECORDS: &str = "buffer.records";

/// Returns the libraries of a cluster's producers or consumers.
pub(in crate::advice) fn libraries_of(client: Client, cluster: &Scenario) -> BTreeSet<ClientProfile> {
    match client {
        Client::Producer => libraries(cluster),
        Client::Consumer => cluster.workload.consumers.iter().map(|entry| entry.config.client).collect(),
    }
}

/// Spells an option, which has the Java client's name, as a library takes it.
pub(crate) fn spelled(library: ClientProfile, name: &str, value: &str) -> String {
    let in_go = format!("{value} * time.Millisecond");
    match (library, name, value.parse::<u64>()) {
        // librdkafka's own `metadata.max.age.ms` only expires its cache.
        (ClientProfile::Librdkafka, "metadata.max.age.ms", _) => format!("topic.metadata.refresh.interval.ms={value}"),
        (ClientProfile::Librdkafka, "buffer.memory", Ok(bytes)) => {
            format!("queue.buffering.max.kbytes={}", bytes.div_ceil(1024))
        }
        (ClientProfile::Librdkafka, BUFFER_RECORDS, _) => format!("queue.buffering.max.messages={value}"),
        (ClientProfile::Librdkafka, "max.request.size", _) => format!("message.max.bytes={value}"),

        (ClientProfile::Sarama, "metadata.max.age.ms", _) => format!("config.Metadata.RefreshFrequency = {in_go}"),
        (ClientProfile::Sarama, CONNECT_TIMEOUT, _) => format!("config.Net.DialTimeout = {in_go}"),
        (ClientProfile::Sarama, "linger.ms", _) => format!("config.Producer.Flush.Frequency = {in_go}"),
        (ClientProfile::Sarama, IDEMPOTENCE, _) => format!("config.Producer.Idempotent = {value}"),
        (ClientProfile::Sarama, "auto.offset.reset", _) if value == "earliest" => {
            "config.Consumer.Offsets.Initial = sarama.OffsetOldest".to_owned()
        }

        (ClientProfile::FranzGo, "metadata.max.age.ms", _) => format!("kgo.MetadataMaxAge({in_go})"),
        (ClientProfile::FranzGo, CONNECT_TIMEOUT, _) => format!("kgo.DialTimeout({in_go})"),
        (ClientProfile::FranzGo, "delivery.timeout.ms", _) => format!("kgo.RecordDeliveryTimeout({in_go})"),
        (ClientProfile::FranzGo, "linger.ms", _) => format!("kgo.ProducerLinger({in_go})"),
        (ClientProfile::FranzGo, IDEMPOTENCE, _) if value == "true" => {
            "the options without kgo.DisableIdempotentWrite()".to_owned()
        }
        (ClientProfile::FranzGo, "auto.offset.reset", _) if value == "earliest" => {
            "kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())".to_owned()
        }
        _ => native_setting(library, name, value),
    }
}

impl Draft<'_> {
    /// Returns whether it is a client's file that names no known host, and that the import has given to this cluster.
    /// That is the first one, unless it only receives a mirror's copies.
    pub(super) fn is_default_client_of(&self, cluster: &Scenario) -> bool {
        let (first, mirrors) = (ClusterId(0), &cluster.mirrors);
        let is_source = mirrors.iter().any(|mirror| mirror.from == first);
        let home = mirrors.iter().find(|mirror| mirror.to == first && !is_source).map_or(first, |mirror| mirror.from);
        self.is_properties(Kind::Client)
            && home == cluster.cluster_id
            && !cluster.cluster_ids().any(|id| self.belongs_to(&cluster.seen_from(id)))
    }

    /// Returns the library whose producers or consumers the file configures, if any.
    fn library(&self, client: Client) -> Option<ClientProfile> {
        let is_theirs = if client == Client::Producer { self.file.is_producer } else { self.file.is_consumer };
        if !self.is_properties(Kind::Client) || !is_theirs {
            return None;
        }
        let is_librdkafka = self.properties().iter().any(|(_, key, value)| librdkafka::is_specific(key, value));
        Some(if is_librdkafka { ClientProfile::Librdkafka } else { ClientProfile::Java })
    }

    /// Returns the name by which the file sets a client property. librdkafka has aliases.
    fn client_key(&self, key: &str) -> String {
        let is_alias = |own: &String| own != key && librdkafka::translate(own, "").is_some_and(|(java, _)| java == key);
        let mut keys = self.properties().into_iter().map(|(_, own, _)| own);
        keys.rfind(is_alias).unwrap_or_else(|| key.to_owned())
    }

    /// Returns the key and the value of the file's list of brokers.
    fn bootstrap_list(&self) -> (String, Option<String>) {
        let key = self.client_key(BOOTSTRAP);
        let list = self.property(&key);
        (key, list)
    }
}

impl Writer<'_> {
    /// Sets an option, which has the Java client's name, in the terms of each client's library.
    pub(super) fn set_on_clients(&mut self, client: Client, name: &str, value: &str) {
        for library in self.set_in_client_files(client, name, value) {
            let kind = if library == ClientProfile::Java { String::new() } else { format!("{} ", library.show()) };
            self.note(format!("every {kind}{}: {}", client.word(), spelled(library, name, value)));
        }
    }

    /// Like [`Self::set_on_clients`], but only in the files. Returns the libraries that have none.
    pub(super) fn set_in_client_files(&mut self, client: Client, name: &str, value: &str) -> BTreeSet<ClientProfile> {
        let mut without_file = libraries_of(client, self.before.0);
        let is_idempotent = self.after.0.workload.producers.iter().all(|entry| entry.config.enable_idempotence);
        let mut shared = Vec::new();
        for draft in &mut self.drafts {
            if let Some(scenario) = draft.objects().first() {
                let list = format!("{}s", client.word());
                draft.assign(draft.extent(scenario, &["workload", &list]), &[name.to_owned()], value);
            }

            let Some(library) = draft.library(client) else { continue };
            without_file.remove(&library);
            let setting = spelled(library, name, value);
            let Some((key, value)) = setting.split_once('=').filter(|(key, _)| *key != BUFFER_RECORDS) else {
                continue;
            };
            let key = draft.client_key(key);
            // `acks=-1` already means `all`.
            if !(value == "all" && draft.property(&key).as_deref() == Some("-1")) {
                draft.set_property(&key, value);
            }
            // The rerun's producers get idempotence back with acks=all, as Kafka's do unless their file turns it off.
            if name == "acks" && is_idempotent && draft.property(IDEMPOTENCE).is_some_and(|own| own == "false") {
                draft.set_property(IDEMPOTENCE, "true");
            }
            let is_of_both = [ProducerConfig::table(), ConsumerConfig::table()]
                .iter()
                .all(|table| table.iter().any(|it| it.name == name));
            if draft.file.is_producer && draft.file.is_consumer && is_of_both {
                shared.push(format!("{} configures producers and consumers, so {key} changes for both.", draft.name));
            }
        }

        for text in shared {
            self.hazard(text);
        }
        without_file
    }

    /// Adds all brokers to the bootstrap lists of the producers or consumers.
    pub(super) fn list_all_brokers(&mut self, client: Client) {
        let brokers = Vec::from_iter(self.before.0.cluster.kafka.initial_brokers().map(|broker| broker.id));
        let is_theirs =
            |list: &&Bootstrap| self.drafts.iter().any(|it| it.name == list.file && it.library(client).is_some());
        let lists = Vec::from_iter(self.before.1.bootstrap.iter().filter(is_theirs));
        if lists.is_empty() {
            self.note(format!("every {}: list all brokers in {BOOTSTRAP}", client.word()));
        }
        for list in lists {
            self.extend_bootstrap_list(list, &brokers);
        }
    }

    /// Adds the new brokers to each bootstrap list.
    pub(super) fn extend_bootstrap_lists(&mut self) {
        for (old, new) in self.before.1.bootstrap.iter().zip(&self.after.1.bootstrap).filter(|(old, new)| old != new) {
            self.extend_bootstrap_list(old, &new.brokers);
        }
    }

    /// Adds the `brokers` that a list lacks, with the listener that the client already uses.
    fn extend_bootstrap_list(&mut self, old: &Bootstrap, brokers: &[BrokerId]) {
        let cluster = self.after.0;
        let index = self.drafts.iter().position(|draft| draft.name == old.file);
        let (key, listed) = index.map_or((BOOTSTRAP.to_owned(), None), |index| self.drafts[index].bootstrap_list());
        let first = listed.as_deref().and_then(|list| entries(list).next());
        let port = first.and_then(|address| address.rsplit_once(':')?.1.parse().ok()).unwrap_or(KAFKA_PORT.0);
        let known = listeners::access(cluster, &self.drafts, first).brokers;

        let address = |id: &BrokerId| {
            let host = cluster.topology.host_name(cluster.cluster.kafka.broker(*id)?.host);
            Some(known.get(id).cloned().unwrap_or_else(|| format!("{host}:{port}")))
        };
        let added: Vec<_> = brokers.iter().filter(|id| !old.brokers.contains(id)).filter_map(address).collect();

        match index.zip(listed.as_deref()) {
            _ if added.is_empty() => {}
            Some((index, listed)) => {
                let all: Vec<&str> = entries(listed).chain(added.iter().map(String::as_str)).collect();
                self.drafts[index].set_property(&key, &all.join(","));
            }
            None => self.note(format!("{}: add {} to {key}", old.file, added.join(","))),
        }
    }
}

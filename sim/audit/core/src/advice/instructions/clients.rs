//! Changes the configuration of clients.

use super::Kind;
use crate::change::libraries;
use faultline_scenario::advice::native_setting;
use faultline_scenario::librdkafka;
use faultline_types::id::BrokerId;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::options::OptionValue as _;
use faultline_types::ports::KAFKA_PORT;

use super::draft::Draft;
use super::properties::entries;
use super::{Writer, listeners};

const BOOTSTRAP: &str = "bootstrap.servers";

impl Draft<'_> {
    /// Returns the library whose producers the file configures, if any.
    fn producer_library(&self) -> Option<ClientProfile> {
        if !self.is_properties(Kind::Client) || !self.file.is_producer {
            return None;
        }
        let is_librdkafka = self.properties().iter().any(|(_, key, value)| librdkafka::is_specific(key, value));
        Some(if is_librdkafka { ClientProfile::Librdkafka } else { ClientProfile::Java })
    }

    /// Returns the name by which the file sets a client property. librdkafka has aliases.
    fn client_key<'k>(&self, key: &'k str) -> &'k str {
        let alias = match key {
            "acks" => "request.required.acks",
            BOOTSTRAP => "metadata.broker.list",
            other => other,
        };
        if self.property(alias).is_some() { alias } else { key }
    }
}

impl Writer<'_> {
    /// Sets an option, which has the Java client's name, in the terms of each producer's library.
    pub(super) fn set_on_producers(&mut self, name: &str, value: &str) {
        let mut without_file = libraries(self.before.0);
        for draft in &mut self.drafts {
            if let Some(scenario) = draft.objects().first() {
                draft.assign(draft.extent(scenario, &["workload", "producers"]), &[name.to_owned()], value);
            }

            let Some(library) = draft.producer_library() else { continue };
            let setting = native_setting(library, name, value);
            let Some((key, value)) = setting.split_once('=') else { continue };
            let key = draft.client_key(key);
            // `acks=-1` already means `all`.
            if !(value == "all" && draft.property(key).as_deref() == Some("-1")) {
                draft.set_property(key, value);
            }
            without_file.remove(&library);
        }

        for library in without_file {
            let kind = if library == ClientProfile::Java { String::new() } else { format!("{} ", library.show()) };
            self.note(format!("every {kind}producer: {}", native_setting(library, name, value)));
        }
    }

    /// Adds the new brokers to each bootstrap list, with the listener that the client already uses.
    pub(super) fn extend_bootstrap_lists(&mut self) {
        let (cluster, census) = self.after;
        for (old, new) in self.before.1.bootstrap.iter().zip(&census.bootstrap).filter(|(old, new)| old != new) {
            let index = self.drafts.iter().position(|draft| draft.name == new.file);
            let key = index.map_or(BOOTSTRAP, |index| self.drafts[index].client_key(BOOTSTRAP));
            let listed = index.and_then(|index| self.drafts[index].property(key));
            let first = listed.as_deref().and_then(|list| entries(list).next());
            let port = first.and_then(|address| address.rsplit_once(':')?.1.parse().ok()).unwrap_or(KAFKA_PORT.0);
            let known = listeners::access(cluster, &self.drafts, first).brokers;

            let address = |id: &BrokerId| {
                let host = cluster.topology.host_name(cluster.cluster.kafka.broker(*id)?.host);
                Some(known.get(id).cloned().unwrap_or_else(|| format!("{host}:{port}")))
            };
            let added: Vec<_> = new.brokers.iter().filter(|id| !old.brokers.contains(id)).filter_map(address).collect();

            match index.zip(listed.as_deref()) {
                Some((index, listed)) => {
                    let all: Vec<&str> = entries(listed).chain(added.iter().map(String::as_str)).collect();
                    self.drafts[index].set_property(key, &all.join(","));
                }
                None => self.note(format!("{}: add {} to {key}", new.file, added.join(","))),
            }
        }
    }
}

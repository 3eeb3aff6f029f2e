//! Writes a flow's `mm2.properties`. Options at their default are left to the release.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::Scenario;
use faultline_scenario::hosted::whole::mirror_properties;
use faultline_scenario::hosted::whole::mirror_start::has_internal_rest;
use faultline_scenario::mirror::{Mirror, offset_syncs};
use faultline_types::id::ClusterId;
use faultline_types::kafka::connect::{MirrorMode, Reader, SourceWorkerConfig};

use crate::whole::layout::Layout;

/// Interval at which the checkpoint connector looks for the groups that start with the run. They stand for groups that
/// are older than the mirror, and which it would have found at its start.
const GROUP_REFRESH_SECONDS: u32 = 3;
const REST_PORT: u16 = 8083;

/// The options, or their prefixes, that only the models have.
const MODELS_ONLY: [&str; 4] = ["deployment.", "producer.record.", "producer.buffer.records", "producer.produce."];

/// The properties of one flow.
struct Properties<'a> {
    layout: &'a Layout,
    mirror: &'a Mirror,
    all: BTreeMap<String, String>,
}

/// Returns the file of the worker on `host`.
pub(super) fn file(layout: &Layout, mirror: &Mirror, host: &str) -> String {
    let mut properties = Properties { layout, mirror, all: BTreeMap::new() };
    properties.add_options();
    properties.add_flow();
    for cluster in [mirror.from, mirror.to] {
        properties.add_cluster(cluster);
    }
    properties.add_rest(host);
    for (name, value) in mirror_properties(&layout.scenario, mirror) {
        properties.add_option(name, value);
    }
    properties.all.iter().map(|(name, value)| format!("{name}={}\n", escape(value))).collect()
}

/// Returns the names of the source topics that a flow mirrors.
pub(super) fn topics(scenario: &Scenario, mirror: &Mirror) -> BTreeSet<String> {
    scenario.mirrored(mirror).0.iter().map(|partition| partition.topic.name()).collect()
}

impl Properties<'_> {
    /// Adds the options that the scenario sets.
    fn add_options(&mut self) {
        let Mirror { from, to, config, .. } = self.mirror;
        let defaults = self.layout.scenario.mirror_defaults(*to).values();
        for ((name, value), (_, default)) in config.values().into_iter().zip(defaults) {
            // An empty value is a connector's filter that matches nothing, or else an option that is not set.
            let is_unset = value.is_empty() && Reader::of(&name) != Some(Reader::Connector);
            if value == default || is_unset || MODELS_ONLY.iter().any(|prefix| name.starts_with(prefix)) {
                continue;
            }
            // The options of the source's worker come last, and replace those that it shares with the target's.
            if let Some(name) = name.strip_prefix(SourceWorkerConfig::PREFIX) {
                self.set_at(*from, name, value);
                continue;
            }
            self.add_option(&name, &value);
        }
    }

    /// Adds an option with the prefix that its reader needs.
    fn add_option(&mut self, name: &str, value: &str) {
        let Mirror { from, to, .. } = *self.mirror;
        match Reader::of(name) {
            Some(Reader::Worker) => {
                self.set_at(from, name, value);
                self.set_at(to, name, value);
            }
            Some(Reader::Connector | Reader::Admin) => self.set_between(from, to, name, value),
            Some(Reader::HeartbeatConnector) => self.set(name, value),
            Some(Reader::Consumer) => self.set_at(from, name, value),
            Some(Reader::Producer) => self.set_at(to, name, value),
            // A worker and a connector ignore each other's options.
            None => {
                self.set_at(to, name, value);
                self.set_between(from, to, name, value);
            }
        }
    }

    /// Adds the connectors' options that follow from the rest of the scenario.
    fn add_flow(&mut self) {
        let (scenario, mirror) = (&*self.layout.scenario, self.mirror);
        let (from, to, connect) = (mirror.from, mirror.to, &mirror.config.connect);
        self.set("clusters", format!("{},{}", alias(from), alias(to)));
        self.set_between(from, to, "enabled", true);
        // The scenario's filters apply to the user's names of topics, which the clusters do not have.
        self.set_between(from, to, "topics", Vec::from_iter(topics(scenario, mirror)).join(","));
        self.all.remove(&format!("{}->{}.topics.exclude", alias(from), alias(to)));
        let has_old_groups =
            scenario.mirror_context(mirror).late_groups_read.is_none() && !scenario.groups_of_mirror(mirror).is_empty();
        // A refresh during a fault can restart the checkpoint task, so only a mirror that syncs offsets gets extra
        // ones.
        if has_old_groups && connect.sync_group_offsets_enabled {
            self.set_between(from, to, "refresh.groups.enabled", true);
            self.set_between(from, to, "refresh.groups.interval.seconds", GROUP_REFRESH_SECONDS);
        }

        for (name, holder, factor) in [
            ("replication.factor", to, connect.replication_factor),
            ("checkpoints.topic.replication.factor", to, connect.checkpoints_topic_replication_factor),
            ("heartbeats.topic.replication.factor", to, connect.heartbeats_topic_replication_factor),
            (
                "offset-syncs.topic.replication.factor",
                offset_syncs(mirror).0,
                connect.offset_syncs_topic_replication_factor,
            ),
        ] {
            self.set_between(from, to, name, self.fit(factor, holder));
        }
        let heartbeats = self.fit(connect.heartbeats_topic_replication_factor, from);
        self.set_between(to, from, "heartbeats.topic.replication.factor", heartbeats);

        // Heartbeats need a worker on the source. A Connect cluster has none. With an opposite mirror, that worker
        // would join the other one's group, and disable its connectors.
        let has_opposite = scenario.mirrors.iter().any(|other| (other.from, other.to) == (to, from));
        if has_opposite || connect.deployment_mode == MirrorMode::Connect {
            self.set_between(to, from, "emit.heartbeats.enabled", false);
        }
    }

    /// Adds the address of a cluster, and the storage of its worker.
    fn add_cluster(&mut self, cluster: ClusterId) {
        self.set_at(cluster, "bootstrap.servers", self.layout.bootstrap(cluster));
        let factor = self.fit(self.mirror.config.connect.offset_storage_replication_factor, cluster);
        for store in ["config", "offset", "status"] {
            self.set_at(cluster, &format!("{store}.storage.replication.factor"), factor);
        }
        // As in the models. The 30 partitions of the defaults would cost more than most workloads.
        self.set_at(cluster, "offset.storage.partitions", 1);
        self.set_at(cluster, "status.storage.partitions", 1);
        // KIP-898. Older releases ignore it, and scan the class path.
        self.set("plugin.discovery", "service_load");
        self.set_at(cluster, "plugin.discovery", "service_load");
    }

    /// Lets followers reach their leader (KIP-710). A single worker needs no server for that.
    fn add_rest(&mut self, host: &str) {
        if self.mirror.workers.len() > 1 && has_internal_rest(&self.layout.scenario, self.mirror) {
            self.set("dedicated.mode.enable.internal.rest", true);
            self.set("listeners", format!("http://{host}:{REST_PORT}"));
        }
    }

    /// Caps a replication factor at the number of a cluster's brokers.
    fn fit(&self, factor: u16, cluster: ClusterId) -> usize {
        self.layout.scenario_of(cluster).cluster.kafka.initial_brokers().count().min(factor.into())
    }

    fn set(&mut self, name: &str, value: impl ToString) {
        self.all.insert(name.to_owned(), value.to_string());
    }

    fn set_at(&mut self, cluster: ClusterId, name: &str, value: impl ToString) {
        self.set(&format!("{}.{name}", alias(cluster)), value);
    }

    fn set_between(&mut self, from: ClusterId, to: ClusterId, name: &str, value: impl ToString) {
        self.set(&format!("{}->{}.{name}", alias(from), alias(to)), value);
    }
}

/// Returns the alias of a cluster, which is the prefix in the names of its remote topics.
pub(super) fn alias(cluster: ClusterId) -> char {
    char::from(b'A' + cluster.0)
}

/// Escapes a value for `Properties.load`, which reads ISO 8859-1. Filters are regular expressions with backslashes.
fn escape(value: &str) -> String {
    let escape_unit = |unit: u16| match u8::try_from(unit) {
        Ok(b'\\') => r"\\".to_owned(),
        Ok(byte @ b' '..=b'~') => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    value.encode_utf16().map(escape_unit).collect()
}

#[test]
fn a_value_survives_the_syntax_of_properties() {
    assert_eq!(escape("a\\.b, ü\n"), r"a\\.b, \u00fc\u000a");
}

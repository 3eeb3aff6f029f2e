//! Changes the configuration of brokers and controllers.

use super::Kind;
use faultline_scenario::Scenario;
use faultline_scenario::census::Platform;
use faultline_scenario::cluster::Broker;
use faultline_types::kafka::dynamic_config::{MIN_ISR, UNCLEAN_ELECTION};
use faultline_types::kafka::kraft::readers::Reader;

use super::properties::{Roles, entries};
use super::yaml::find;
use super::{Phase, Writer, ZOOKEEPER_CONNECT};

const ZONE_LABEL: &str = "topology.kubernetes.io/zone";
/// The other defaults of topics, which can be changed while the brokers run (KIP-226).
const LOG_DEFAULTS: [&str; 6] = [
    "log.flush.interval.messages",
    "log.message.timestamp.type",
    "log.retention.bytes",
    "log.retention.ms",
    "log.segment.bytes",
    "message.max.bytes",
];
/// A shell comment, so that the warning is copied with the command.
const RESTART_WARNING: &str = "  # WARNING: can leave Kafka 4.0 and 4.1 unable to start (KAFKA-19497)";

/// Returns the first broker's value of a property.
pub(super) fn value_of(cluster: &Scenario, key: &str) -> Option<String> {
    let values = cluster.cluster.kafka.brokers.first()?.config.values();
    values.into_iter().find(|(name, _)| *name == key).map(|(_, value)| value)
}

impl Writer<'_> {
    /// Sets a server property in the place from which the platform and the release take it.
    pub(super) fn set_on_servers(&mut self, key: &str, value: &str) {
        match self.platform {
            Platform::Strimzi => self.set_in_strimzi(["config", key], value),
            Platform::Msk => self.set_in_msk(key, value),
            Platform::SelfManaged => {
                let has_files = self.set_in_chart(key, value).is_some() || self.set_in_files(key, value);
                // Without files, the present value may be a dynamic one, which no edit would override.
                let is_dynamic = (is_topic_default(key) || LOG_DEFAULTS.contains(&key))
                    && !has_files
                    && self.tools.has_dynamic_defaults();
                if is_dynamic || self.is_stored(key) {
                    self.set_default(key, value);
                }
                if self.before.1.reading.is_live && (is_dynamic || key == "num.replica.fetchers") {
                    self.hazard(format!(
                        "A dynamic {key} of a single broker overrides the files and the cluster's default. \
                         `kafka-configs.sh --describe --entity-type brokers` lists such values."
                    ));
                }
            }
        }
    }

    /// Returns whether the cluster has stored the property's first value, which overrides every file.
    fn is_stored(&self, key: &str) -> bool {
        key == MIN_ISR && !self.readers(key).broker
    }

    /// Adds the hazard of a change of the default `min.insync.replicas`, unless only files change.
    pub(super) fn warn_of_default_min_isr(&mut self) {
        let is_dynamic =
            self.is_stored(MIN_ISR) || self.steps.iter().any(|step| step.apply[0].ends_with(RESTART_WARNING));
        if is_dynamic && self.tools.default_min_isr_is_hazardous() {
            self.hazard(
                "On Kafka 4.0 and 4.1, a cluster-wide change of min.insync.replicas can keep nodes from restarting if \
                 a topic was created and deleted since the last metadata snapshot (KAFKA-19497). Setting it on each \
                 topic avoids that, and so does Kafka 4.2.1.",
            );
        }
    }

    fn set_default(&mut self, key: &str, value: &str) {
        let warning = if key == MIN_ISR && self.tools.default_min_isr_is_hazardous() { RESTART_WARNING } else { "" };
        let old = value_of(self.before.0, key);
        let command = |value: &str| self.tools.set_default(key, value) + warning;
        let (apply, undo) = (command(value), old.as_deref().filter(|old| !old.is_empty()).map(command));
        self.step(Phase::of(key, old.as_deref(), value), vec![apply], Vec::from_iter(undo));

        if self.is_stored(key) {
            self.hazard(
                "Since Kafka 4.1 the cluster stores its default min.insync.replicas, so only the command changes it. \
                 The files count when the cluster is created again.",
            );
        }
    }

    fn readers(&self, key: &str) -> Roles {
        let cluster = self.before.0;
        if !cluster.is_kraft() {
            return Roles { broker: true, controller: false };
        }
        match cluster.cluster.kafka.kraft_release().reader(key) {
            Reader::Controllers => Roles { broker: false, controller: true },
            Reader::EveryNode => Roles { broker: true, controller: true },
            _ => Roles { broker: true, controller: false },
        }
    }

    /// Edits the files of the nodes that read a property, and adds a note for the nodes without a file. Returns
    /// whether any such node has a file.
    fn set_in_files(&mut self, key: &str, value: &str) -> bool {
        let readers = self.readers(key);
        let kafka = &self.before.0.cluster.kafka;
        let mut nodes = Vec::new();
        if readers.broker {
            nodes.extend(kafka.brokers.iter().map(|broker| broker.id));
        }
        if readers.controller
            && let Some(quorum) = &kafka.quorum
        {
            nodes.extend(quorum.controllers.iter().map(|controller| controller.id));
        }
        nodes.sort_unstable();
        nodes.dedup();

        let (count, mut places) = (nodes.len(), 0);
        for draft in &mut self.drafts {
            if !draft.is_properties(Kind::Broker) {
                places += draft.set_in_description(key, value, readers);
            } else if draft.roles().overlaps(readers) {
                draft.set_property(key, value);
                let id = draft.node_id();
                nodes.retain(|node| Some(*node) != id);
                places += 1;
            } else if is_topic_default(key) && draft.roles().broker && draft.property(key).is_some() {
                // Brokers report their own value when a topic is described.
                draft.set_property(key, value);
            }
        }

        if places < count {
            let owner = match (readers.broker, readers.controller) {
                (true, false) => "broker",
                (true, true) if nodes.iter().any(|id| kafka.broker(*id).is_some()) => "broker and controller",
                _ => "controller",
            };
            self.note(format!("every {owner}: {key}={value}"));
        }
        places > 0
    }

    /// Raises the replication factor of new topics.
    pub(super) fn set_default_factor(&mut self, value: &str) {
        let path = ["workload", "replication_factor"];
        for draft in &mut self.drafts {
            if let Some(scenario) = draft.objects().first().filter(|object| find(object, &path).is_some()) {
                draft.set_yaml(scenario, &path, value);
            }
        }

        self.set_on_servers("default.replication.factor", value);
        let key = "offsets.topic.replication.factor";
        if let Some(new) = value_of(self.after.0, key).filter(|new| Some(new) != value_of(self.before.0, key).as_ref())
        {
            self.set_on_servers(key, &new);
        }
    }

    /// Adds the missing servers to `zookeeper.connect`. The chroot stays: without it, a broker finds no cluster.
    pub(super) fn extend_zookeeper_connect(&mut self) {
        let (old, new) = (self.before.0, self.after.0);
        let ensemble = self.drafts.iter().filter(|draft| draft.is_properties(Kind::Ensemble));
        let client_port = ensemble.filter_map(|draft| draft.property("clientPort")).min();
        for broker in &old.cluster.kafka.brokers {
            let missing =
                new.cluster.zookeeper.servers.iter().filter(|server| !broker.zookeeper_connect.contains(&server.sid));
            let hosts = Vec::from_iter(missing.map(|server| new.topology.host_name(server.host)));
            if hosts.is_empty() {
                continue;
            }
            let extended = |value: &str| with_servers(value, &hosts, client_port.as_deref());

            if let Some((value, draft)) =
                self.file_of(broker.id).and_then(|draft| Some((draft.property(ZOOKEEPER_CONNECT)?, draft)))
            {
                draft.set_property(ZOOKEEPER_CONNECT, &extended(&value));
                continue;
            }

            let mut name = ZOOKEEPER_CONNECT.to_owned();
            let edited = self.drafts.iter_mut().find_map(|draft| {
                let own =
                    draft.containers().into_iter().find(|it| it.broker(old).is_some_and(|it| it.id == broker.id))?;
                let variable = own.setter(ZOOKEEPER_CONNECT)?;
                name.clone_from(&variable.name);
                // A pod's address is its service's, and a placeholder may hold anything.
                if !own.is_service || variable.value.contains('$') {
                    return None;
                }
                draft.set_variable(variable, &extended(&variable.value))
            });
            if edited.is_none() {
                self.note(format!("every broker: list all ZooKeeper servers in {name}, and keep any chroot"));
            }
        }
    }

    /// Sets `broker.rack` on the brokers whose rack changes.
    pub(super) fn set_racks(&mut self) {
        let (old, new) = (&self.before.0.cluster.kafka, self.after.0);
        let differs = |broker: &&Broker| old.broker(broker.id).is_some_and(|old| old.config.rack != broker.config.rack);
        let changed: Vec<&Broker> = new.cluster.kafka.brokers.iter().filter(differs).collect();

        match self.platform {
            Platform::Strimzi if !changed.is_empty() => self.set_in_strimzi(["rack", "topologyKey"], ZONE_LABEL),
            // MSK sets the racks itself.
            Platform::Strimzi | Platform::Msk => {}
            Platform::SelfManaged if !changed.is_empty() && !self.charts("").is_empty() => {
                self.note(format!("Helm values: set each broker's broker.rack to the {ZONE_LABEL} of its node"));
            }
            Platform::SelfManaged => {
                for broker in changed {
                    let rack = new.topology.site_name_of(broker.host);
                    match self.file_of(broker.id) {
                        Some(draft) => draft.set_property("broker.rack", rack),
                        None => self.note(format!("broker {}: broker.rack={rack}", broker.id)),
                    }
                }
            }
        }
    }

    /// Spreads a single site over three zones.
    pub(super) fn spread(&mut self) {
        let (old, new) = (self.before.0, self.after.0);
        if self.platform == Platform::Msk {
            return self.note("MSK cannot add zones to a cluster: migrate to one with three client_subnets");
        }
        if self.platform == Platform::Strimzi || !self.charts("").is_empty() {
            self.note(format!("brokers' and voters' pods: add topologySpreadConstraints over {ZONE_LABEL}"));
            self.hazard("A pod cannot leave the zone of its volume. Replace one volume at a time, with full ISRs.");
        } else {
            for (_, host) in old.topology.hosts.iter().zip(&new.topology.hosts).filter(|(a, b)| a.site != b.site) {
                self.note(format!("move {} with its data to {}", host.name, new.topology.site_name(host.site)));
            }
        }
        self.set_racks();
    }
}

/// Returns a value of `zookeeper.connect` with those of the `hosts` that it lacks. Brokers may share one line.
fn with_servers(value: &str, hosts: &[&str], client_port: Option<&str>) -> String {
    let (list, chroot) = value.split_at(value.find('/').unwrap_or(value.len()));
    let port = entries(list).find_map(|address| Some(address.rsplit_once(':')?.1)).or(client_port).unwrap_or("2181");
    let mut all = vec![list.to_owned()];
    for address in hosts.iter().map(|host| format!("{host}:{port}")) {
        if entries(list).all(|listed| listed != address) {
            all.push(address);
        }
    }
    format!("{}{chroot}", all.join(","))
}

fn is_topic_default(key: &str) -> bool {
    [MIN_ISR, UNCLEAN_ELECTION].contains(&key)
}

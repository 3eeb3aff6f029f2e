//! Command lines of Kafka's tools, in the syntax of a cluster's release.

use std::collections::BTreeMap;

use faultline_report::text::command::quoted;
use faultline_scenario::Scenario;
use faultline_scenario::census::Platform;
use faultline_scenario::not_simulated::CONSTRAINTS;
use faultline_types::id::BrokerId;
use faultline_types::kafka::admin::ElectionType;
use faultline_types::kafka::dynamic_config::UNCLEAN_ELECTION;
use faultline_types::ports::KAFKA_PORT;
use faultline_types::release::Release;
use serde_json::json;

/// Replication throttle of a reassignment, in bytes per second and broker.
pub const THROTTLE: u64 = 50_000_000;
/// The file with the tools' security settings.
pub const CLIENT_CONFIG: &str = "admin.properties";
/// First release whose tools change topics and assignments without ZooKeeper (KIP-455, KIP-555).
const WITHOUT_ZOOKEEPER: &str = "2.6.0";

/// A topic, one of its partitions, and the replicas that it should have.
pub type Move<'a> = (&'a str, usize, &'a [BrokerId]);

/// The addresses of a real cluster, as far as they are known.
#[derive(Clone, Debug, Default)]
pub struct Access {
    /// The advertised `host:port` of each broker.
    pub brokers: BTreeMap<BrokerId, String>,
    /// `zookeeper.connect`.
    pub zookeeper: Option<String>,
    /// Whether those listeners need TLS or SASL.
    pub is_secured: bool,
}

/// Formats commands for one cluster.
#[derive(Debug)]
pub struct Tools {
    /// `None` for the idealised version, which stands for an unknown one.
    release: Option<Release>,
    is_kraft: bool,
    is_secured: bool,
    /// The value of `--bootstrap-server`, quoted.
    server: String,
    /// Whether that value is a guess.
    is_assumed: bool,
    /// The value of `--zookeeper`, quoted.
    zookeeper: String,
}

impl Tools {
    /// Creates commands that bootstrap from `broker`. An unknown address is the scenario's host with the default
    /// port, or `$BOOTSTRAP` on a platform that generates the addresses.
    pub fn new(cluster: &Scenario, platform: Platform, access: &Access, broker: Option<BrokerId>) -> Self {
        let kafka = &cluster.cluster.kafka;
        let assumed = |id| {
            if platform != Platform::SelfManaged {
                return None;
            }
            let host = kafka.broker(id)?.host;
            Some(format!("{}:{KAFKA_PORT}", cluster.topology.host_name(host)))
        };
        let server = broker.and_then(|id| access.brokers.get(&id).cloned().or_else(|| assumed(id)));
        let or_variable = |known: Option<&str>, name| known.map_or_else(|| format!("\"${{{name}:?}}\""), word);
        Self {
            release: super::platform::release(cluster),
            is_kraft: cluster.is_kraft(),
            is_secured: access.is_secured,
            is_assumed: server.is_some() && broker.is_some_and(|id| !access.brokers.contains_key(&id)),
            server: or_variable(server.as_deref(), "BOOTSTRAP"),
            zookeeper: or_variable(access.zookeeper.as_deref(), "ZOOKEEPER"),
        }
    }

    fn has(&self, first: &str) -> bool {
        self.release.is_none_or(|release| release.has(first))
    }

    /// Returns the address in the commands, if no input states it.
    pub fn assumed_address(&self) -> Option<&str> {
        if self.is_assumed { Some(&self.server) } else { None }
    }

    /// Returns the `--bootstrap-server` option.
    pub fn bootstrap(&self) -> String {
        format!("--bootstrap-server {}", self.server)
    }

    /// Returns the options that connect a tool, which takes its security settings with `config_flag`.
    pub fn connection(&self, config_flag: &str) -> String {
        if self.is_secured { format!("{} {config_flag} {CLIENT_CONFIG}", self.bootstrap()) } else { self.bootstrap() }
    }

    fn metadata_connection(&self) -> String {
        if self.has(WITHOUT_ZOOKEEPER) {
            self.connection("--command-config")
        } else {
            format!("--zookeeper {}", self.zookeeper)
        }
    }

    pub(super) fn alter(&self, entity: &str, key: &str, value: Option<&str>) -> String {
        let change = match value {
            Some(value) => format!("--add-config {key}={}", word(value)),
            None => format!("--delete-config {key}"),
        };
        format!("kafka-configs.sh {} --alter --entity-type {entity} {change}", self.metadata_connection())
    }

    /// Sets a property of topics, or deletes it if `value` is `None`.
    pub fn set_topics(&self, topics: &[&str], key: &str, value: Option<&str>) -> String {
        let alter = |name: &str| self.alter(&format!("topics --entity-name {name}"), key, value);
        match topics {
            [topic] => alter(&word(topic)),
            _ => format!("for topic in {}; do {}; done", quoted(topics), alter("\"$topic\"")),
        }
    }

    /// Gives topics the placement constraints in a `file`, or none. Only Confluent's tool has this option.
    pub fn set_constraints(&self, topics: &[&str], file: Option<&str>) -> String {
        let removal = self.set_topics(topics, CONSTRAINTS, None);
        match file {
            Some(file) => {
                removal.replace(&format!("--delete-config {CONSTRAINTS}"), &format!("--replica-placement {file}"))
            }
            None => removal,
        }
    }

    /// Returns whether brokers have dynamic defaults (KIP-226).
    pub fn has_dynamic_defaults(&self) -> bool {
        self.has("1.1.0")
    }

    /// Sets the dynamic default of all brokers.
    pub fn set_default(&self, key: &str, value: &str) -> String {
        self.alter("brokers --entity-default", key, Some(value))
    }

    /// Gives each of the `brokers` one `rate` for all these properties.
    pub fn set_throttle(&self, brokers: &[BrokerId], properties: &[&str], rate: u64) -> String {
        let ids = Vec::from_iter(brokers.iter().map(ToString::to_string)).join(" ");
        let rates = Vec::from_iter(properties.iter().map(|name| format!("{name}={rate}"))).join(",");
        let entity = "--entity-type brokers --entity-name \"$broker\"";
        format!(
            "for broker in {ids}; do kafka-configs.sh {} --alter {entity} --add-config {rates}; done",
            self.metadata_connection()
        )
    }

    /// Returns whether a change of the default `min.insync.replicas` may keep nodes from starting (KAFKA-19497).
    pub fn default_min_isr_is_hazardous(&self) -> bool {
        self.is_kraft && self.release.is_none_or(|release| release.has("4.0.0") && !release.has("4.2.0"))
    }

    fn reassignment(&self, file: &str) -> String {
        format!("kafka-reassign-partitions.sh {} --reassignment-json-file {file}", self.metadata_connection())
    }

    /// Starts the reassignment in `file`, with the [`THROTTLE`].
    pub fn reassign(&self, file: &str) -> String {
        let mut command = format!("{} --execute", self.reassignment(file));
        if self.has("0.10.1.0") {
            command += &format!(" --throttle {THROTTLE}");
        }
        command
    }

    /// Starts a reassignment without a throttle, which the tool cannot set on a broker that is down.
    pub fn reassign_now(&self, file: &str, additional: bool) -> String {
        let additional = if additional && self.has(WITHOUT_ZOOKEEPER) { " --additional" } else { "" };
        format!("{} --execute{additional}", self.reassignment(file))
    }

    /// Elects leaders for these partitions only.
    pub(super) fn elect(&self, election: ElectionType, partitions: &[(String, u16)]) -> String {
        let entries: Vec<_> =
            partitions.iter().map(|(topic, number)| json!({"topic": topic, "partition": number})).collect();
        let list = write_file("elect.json", &json!({"partitions": entries}).to_string());
        let tool = match election {
            _ if self.has("2.4.0") => self.election(election),
            ElectionType::Preferred => format!("kafka-preferred-replica-election.sh --zookeeper {}", self.zookeeper),
            // Before KIP-460, only a topic's property starts an unclean election.
            ElectionType::Unclean => {
                let mut topics: Vec<&str> = partitions.iter().map(|(topic, _)| topic.as_str()).collect();
                topics.dedup();
                return self.set_topics(&topics, UNCLEAN_ELECTION, Some("true"));
            }
        };
        format!("{list} && {tool} --path-to-json-file elect.json")
    }

    /// Returns an election without its partitions.
    pub(super) fn election(&self, election: ElectionType) -> String {
        let word = if election == ElectionType::Preferred { "preferred" } else { "unclean" };
        format!("kafka-leader-election.sh {} --election-type {word}", self.connection("--admin.config"))
    }

    /// Waits until all `count` partitions in `file` have their replicas, and removes the throttle. `--verify` exits
    /// with 0 in any case, so this counts its lines. After a refused plan it blocks the commands that follow.
    pub fn await_reassignment(&self, file: &str, count: usize) -> String {
        let done = if self.has(WITHOUT_ZOOKEEPER) { "is complete" } else { "completed successfully" };
        format!("until {} --verify | grep -c '{done}' | grep -qx {count}; do sleep 10; done", self.reassignment(file))
    }
}

/// Returns the JSON of `kafka-reassign-partitions.sh`. `separator` goes around each partition.
pub fn reassignment_plan(moves: &[Move<'_>], separator: &str) -> String {
    plan_with_observers(moves.iter().map(|planned| (*planned, 0)), separator)
}

/// Like [`reassignment_plan`], with the number of each partition's last replicas that are observers.
pub fn plan_with_observers<'a>(moves: impl IntoIterator<Item = (Move<'a>, usize)>, separator: &str) -> String {
    let entry = |((topic, partition, replicas), observers): (Move<'_>, usize)| {
        let mut entry = json!({"topic": topic, "partition": partition, "replicas": replicas});
        if observers > 0 {
            entry["observers"] = json!(replicas[replicas.len() - observers..]);
        }
        format!("{separator}{entry}")
    };
    let entries = moves.into_iter().map(entry).collect::<Vec<_>>().join(",");
    format!(r#"{{"version":1,"partitions":[{entries}{separator}]}}{separator}"#)
}

pub(crate) fn write_file(file: &str, content: &str) -> String {
    format!("echo {} > {file}", word(content))
}

fn word(text: &str) -> String {
    quoted([text])
}

//! The servers' properties that the models ignore, for runs on whole Kafka.
//!
//! Scenarios and replay files store them, so none may be a secret. Plug-ins name their secrets as they like. A property
//! is therefore kept only if its value is a number or a flag, or if it is known to take a keyword.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::cluster::{Kafka, ZooKeeper};
use faultline_scenario::hosted::whole::{self, ProcessProperties};
use faultline_types::options::OptionError;
use faultline_types::zk::config::ZooKeeperConfig;

use super::brokers::{self, BrokerFile};
use super::source::{Source, has_placeholder};
use crate::assemble::kraft;
use crate::{Import, Remark};

/// The reason for which a property cannot apply to a simulated server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Reason {
    Security,
    Monitoring,
    PlugIn,
    Address,
    Path,
    Membership,
    Placeholder,
    Unsupported,
    OfMirror,
    UnknownText,
}

impl Reason {
    const fn label(self) -> &'static str {
        match self {
            Self::Security => "security",
            Self::Monitoring => "monitoring",
            Self::PlugIn => "plug-ins",
            Self::Address => "listeners and addresses",
            Self::Path => "paths",
            Self::Membership => "the scenario decides the servers and their roles",
            Self::Placeholder => "placeholders",
            Self::Unsupported => "values that runs do not support",
            Self::OfMirror => "MirrorMaker gets only the modelled properties",
            Self::UnknownText => "unknown text, which may be a secret",
        }
    }
}

/// The words of a name that decide against a property. The first row that matches gives the reason.
const WORDS: [(Reason, &str); 6] = [
    (
        Reason::Security,
        "acl auth authorizer credential credentials jaas kerberos key keystore pass passphrase passwd password pin \
         principal pw pwd sasl secret secure security ssl super tls token truststore",
    ),
    (Reason::Monitoring, "4lw admin jmx metric metrics reporter reporters telemetry"),
    (Reason::PlugIn, "confluent cruise factory providers remote rlmm rsm strimzi"),
    (Reason::Address, "address advertised bootstrap connect host ips listener listeners port voters"),
    (Reason::Path, "dirs path"),
    (Reason::Membership, "peer reconfig standalone weight"),
];
/// Properties that [`WORDS`] would miss or misjudge.
const NAMES: [(Reason, &str); 2] = [
    (Reason::Path, "log.dir dataDir dataLogDir dynamicConfigFile"),
    (Reason::Membership, "zookeeper.metadata.migration.enable"),
];
/// Properties that identify a node. The scenario has their effect, so they are neither kept nor reported.
const IDENTITY: &str = "broker.id node.id process.roles broker.id.generation.enable reserved.broker.max.id";
/// Properties whose values are keywords or lists of them.
const KEYWORDS: &str = "compression.type group.consumer.assignors group.consumer.migration.policy \
                        group.coordinator.rebalance.protocols log.message.format.version snapshot.compression.method";
/// Packages of the classes that are in Kafka's own jars.
const OWN_PACKAGES: [&str; 2] = ["org.apache.kafka.", "kafka."];

/// The unmodelled properties of one cluster.
#[derive(Clone, Debug, Default)]
pub(crate) struct Unmodelled {
    kept: ProcessProperties,
    /// The names of the others. Their values are not held.
    left_out: BTreeMap<Reason, BTreeSet<String>>,
    /// The keys of the mirrors' kept properties as their files have them, with a cluster's prefix.
    mirror_keys: BTreeSet<String>,
}

impl Unmodelled {
    /// Adds the brokers and the controllers. A controller without a file gets the properties of another controller, or
    /// else those of a broker.
    pub(crate) fn add_nodes(&mut self, kafka: &Kafka, brokers: &[BrokerFile], controllers: &[BrokerFile]) {
        let is_modelled = |key: &str| brokers::is_modelled(key) || kraft::is_modelled(key);
        for file in brokers {
            self.add(format!("broker{}", file.config.broker_id), &file.source, is_modelled);
        }
        for controller in kafka.quorum.iter().flat_map(|quorum| &quorum.controllers) {
            let id = controller.id.0;
            let combined = brokers.iter().find(|file| file.config.broker_id == id);
            let dedicated = controllers.iter().find(|file| kraft::given(file) == Some(id));
            if let Some(file) = combined.or(dedicated).or(controllers.first()).or(brokers.first()) {
                self.add(format!("controller{id}"), &file.source, is_modelled);
            }
        }
    }

    /// Adds the ZooKeeper servers. All get the properties of one file, as in the models.
    pub(crate) fn add_ensemble(&mut self, zookeeper: &ZooKeeper, source: &Source) {
        let is_option =
            |key: &str| !matches!(ZooKeeperConfig::default().set(key, ""), Err(OptionError::NotModelled(_)));
        let is_modelled =
            |key: &str| key.starts_with("server.") || is_option(key) || is_option(&format!("zookeeper.{key}"));
        for server in &zookeeper.servers {
            self.add(format!("zk{}", server.sid), source, is_modelled);
        }
    }

    /// Makes the mirrors into the cluster write in transactions, as the line with this key does.
    pub(crate) fn add_exactly_once(&mut self, key: String) {
        let kept = self.kept.entry(whole::MIRRORS.to_owned()).or_default();
        kept.insert(whole::EXACTLY_ONCE.to_owned(), "enabled".to_owned());
        self.mirror_keys.insert(key);
    }

    /// Adds a property of a mirror that the models ignore.
    pub(crate) fn add_of_mirror(&mut self, key: String) {
        self.left_out.entry(Reason::OfMirror).or_default().insert(key);
    }

    /// Iterates over the keys of the kept properties, as the user's files have them.
    fn kept_keys(&self) -> impl Iterator<Item = &String> {
        let of_servers = self.kept.iter().filter(|(owner, _)| *owner != whole::MIRRORS);
        of_servers.flat_map(|(_, properties)| properties.keys()).chain(&self.mirror_keys)
    }

    fn add(&mut self, process: String, source: &Source, is_modelled: impl Fn(&str) -> bool) {
        let kept = self.kept.entry(process).or_default();
        for property in source.options() {
            let (key, value) = (property.key.as_str(), property.value.trim());
            if value.is_empty() || is_listed(IDENTITY, key) || is_modelled(key) {
                continue;
            }
            match reason_against(key, value) {
                Some(reason) => _ = self.left_out.entry(reason).or_default().insert(key.to_owned()),
                None => _ = kept.insert(key.to_owned(), value.to_owned()),
            }
        }
    }
}

/// Prepares an import for whole Kafka: its servers also get the user's properties that the models ignore. Adds a remark
/// on those that cannot apply.
pub fn keep_unmodelled_properties(import: &mut Import) {
    let Import { scenario, remarks, unmodelled, .. } = import;
    *scenario = scenario.in_each_cluster(|one| {
        if let Some(own) = unmodelled.get(usize::from(one.cluster_id.0)) {
            whole::set_properties(&mut one.cluster.kafka, own.kept.clone());
        }
    });

    // The import has reported these as ignored.
    let kept = BTreeSet::from_iter(unmodelled.iter().flat_map(Unmodelled::kept_keys));
    for entry in scenario.not_simulated.extract_if(.., |entry| kept.contains(&entry.setting)) {
        remarks.retain(|remark| !remark.calls_ignored(&entry));
    }
    let mut left_out: BTreeMap<Reason, BTreeSet<&String>> = BTreeMap::new();
    for (reason, names) in unmodelled.iter().flat_map(|own| &own.left_out) {
        for name in names.iter().filter(|name| *reason != Reason::OfMirror || !kept.contains(name)) {
            left_out.entry(*reason).or_default().insert(name);
        }
    }

    if !kept.is_empty() {
        remarks.iter_mut().for_each(|remark| remark.unlist_ignored(|name| kept.iter().any(|it| *it == name)));
        remarks.retain(|remark| !remark.is_empty());
        remarks.push(Remark::notice(format!("Kafka gets these properties, which the models ignore: {}", list(kept))));
    }
    if !left_out.is_empty() {
        let groups =
            Vec::from_iter(left_out.into_iter().map(|(why, names)| format!("{} ({})", list(names), why.label())));
        remarks.push(Remark::notice(format!(
            "the simulation replaces or leaves out these properties: {}",
            groups.join("; ")
        )));
    }
}

fn list(names: BTreeSet<&String>) -> String {
    Vec::from_iter(names.into_iter().map(|name| format!("`{name}`"))).join(", ")
}

/// Returns why a property cannot apply, if it cannot.
fn reason_against(key: &str, value: &str) -> Option<Reason> {
    let words = words_of(key);
    let by_name = NAMES.iter().find(|(_, names)| is_listed(names, key));
    let by_word = || WORDS.iter().find(|(_, listed)| words.iter().any(|word| is_listed(listed, word)));
    if let Some((reason, _)) = by_name.or_else(by_word) {
        return Some(*reason);
    }
    // ZooKeeper's hierarchical quorums: `group.1=1:2:3`.
    if key.strip_prefix("group.").is_some_and(|id| id.parse::<u64>().is_ok()) {
        return Some(Reason::Membership);
    }
    if has_placeholder(value) {
        return Some(Reason::Placeholder);
    }
    if whole::property_problem(key, value).is_some() {
        return Some(Reason::Unsupported);
    }

    let is_flag = is_listed("true false yes no", &value.to_ascii_lowercase());
    if is_flag || is_decimal(value) {
        return None;
    }
    let is_own = |item: &str| OWN_PACKAGES.iter().any(|package| item.starts_with(package));
    let is_keyword = |item: &str| !item.contains('.') || item.starts_with(|first: char| first.is_ascii_digit());
    let mut items = value.split(',').map(str::trim);
    if is_listed(KEYWORDS, key) {
        return if items.all(|item| is_keyword(item) || is_own(item)) { None } else { Some(Reason::PlugIn) };
    }
    if words.iter().any(|word| is_listed("class classes", word)) {
        return if items.all(is_own) { None } else { Some(Reason::PlugIn) };
    }
    Some(if value.starts_with('/') { Reason::Path } else { Reason::UnknownText })
}

/// Returns whether a value is a number such as `-1` or `0.5`.
fn is_decimal(value: &str) -> bool {
    let unsigned = value.strip_prefix(['-', '+']).unwrap_or(value);
    let digits = unsigned.replacen('.', "", 1);
    !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_listed(list: &str, word: &str) -> bool {
    list.split_whitespace().any(|listed| listed == word)
}

/// Splits a name in Kafka's dotted style or in ZooKeeper's camel case into lower-case words.
fn words_of(key: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut follows_lower_case = false;
    for letter in key.chars() {
        if letter.is_ascii_uppercase() && follows_lower_case {
            spaced.push(' ');
        }
        spaced.push(if letter.is_ascii_alphanumeric() { letter.to_ascii_lowercase() } else { ' ' });
        follows_lower_case = letter.is_ascii_lowercase();
    }
    spaced.split_whitespace().map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use faultline_scenario::extras::whole_kafka;

    use super::*;
    use crate::{Answers, Files, clusters, into_scenario};

    #[test]
    fn only_properties_that_can_apply_are_kept() {
        for (key, value, reason) in [
            ("num.network.threads", "5", None),
            ("log.cleaner.io.buffer.load.factor", "0.9", None),
            ("acme.gateway", "10.0.0.1", Some(Reason::UnknownText)),
            ("compression.type", "gzip", None),
            ("compression.type", "lz4", Some(Reason::Unsupported)),
            ("log.message.format.version", "2.8-IV1", None),
            ("forceSync", "no", None),
            ("group.consumer.assignors", "uniform, com.acme.Assignor", Some(Reason::PlugIn)),
            ("create.topic.policy.class.name", "com.acme.Policy", Some(Reason::PlugIn)),
            ("remote.log.storage.system.enable", "true", Some(Reason::PlugIn)),
            ("ssl.keystore.password", "123456", Some(Reason::Security)),
            ("skipACL", "yes", Some(Reason::Security)),
            ("acme.login", "hunter2", Some(Reason::UnknownText)),
            ("clientPort", "2181", Some(Reason::Address)),
            ("dataDir", "data", Some(Reason::Path)),
            ("metric.reporters", "org.apache.kafka.common.metrics.JmxReporter", Some(Reason::Monitoring)),
            ("queued.max.requests", "${QUEUE}", Some(Reason::Placeholder)),
        ] {
            assert_eq!(reason_against(key, value), reason, "{key}");
        }
    }

    #[test]
    fn an_import_gets_its_unmodelled_properties_only_on_request() {
        let broker = "broker.id=1\nzookeeper.connect=zk:2181\nmin.insync.replicas=1\nmax.connections=50\n\
                      ssl.key.password=hunter2\n";
        let zoo = "tickTime=2000\ndataDir=/data\nclientPort=2181\nmaxCnxns=70\n";
        let files =
            Files { brokers: &[("server.properties", broker)], ensembles: &[("zoo.cfg", zoo)], ..Files::default() };
        let mut import = into_scenario(clusters(&files, &|_| None, &Answers::default()).unwrap(), "test").unwrap();
        assert!(whole_kafka(&import.scenario.cluster.kafka).is_none());

        keep_unmodelled_properties(&mut import);
        let properties = &whole_kafka(&import.scenario.cluster.kafka).unwrap().properties;
        assert_eq!(properties["broker1"], [("max.connections".to_owned(), "50".to_owned())].into());
        assert_eq!(properties["zk1"], [("maxCnxns".to_owned(), "70".to_owned())].into());
        assert_eq!(import.scenario.not_simulated, []);

        let remarks = Remark::lines(&import.remarks).concat();
        assert!(remarks.contains("`ssl.key.password` (security)"), "{remarks}");
        assert!(!(remarks + &import.scenario.to_yaml()).contains("hunter2"));
    }

    #[test]
    fn a_mirror_gets_its_targets_exactly_once_and_other_properties_are_listed() {
        for (alias, expected) in [("b", true), ("a", false)] {
            let file = format!(
                "clusters=a,b\na.bootstrap.servers=a:9092\nb.bootstrap.servers=b:9092\na->b.enabled=true\n\
                 {alias}.exactly.once.source.support=enabled\nsync.topic.acls.enabled=false\n"
            );
            let files = Files { mirror_makers: &[("mm2", &file)], ..Files::default() };
            let mut import = into_scenario(clusters(&files, &|_| None, &Answers::default()).unwrap(), "test").unwrap();
            keep_unmodelled_properties(&mut import);

            let scenario = &import.scenario;
            assert_eq!(whole::is_exactly_once(scenario, &scenario.mirrors[0]), expected);
            assert_eq!(scenario.not_simulated, []);
            let remarks = Remark::lines(&import.remarks);
            let left_out = remarks.iter().find(|line| line.contains("leaves out")).unwrap();
            assert!(left_out.contains("`sync.topic.acls.enabled` (MirrorMaker gets only"), "{left_out}");
            assert_eq!(left_out.contains("exactly.once"), !expected, "{left_out}");
        }
    }
}

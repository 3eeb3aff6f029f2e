//! An operator's own files: `server.properties` of each broker and the ensemble's `zoo.cfg`.
//!
//! Options that the model knows are applied, a wrong value is an error as it is for the real system, and the rest is listed
//! as not modelled, so that nobody believes that it had an effect.

mod accepted;
mod address;
mod ansible;
mod ansible_files;
mod answers;
mod brokers;
mod built;
mod clients;
mod command;
mod compose;
mod config_maps;
mod confluent;
mod container;
mod copies;
mod describe;
mod dockerfile;
mod ensemble;
mod fields;
mod folders;
mod helm;
mod helm_chart;
mod helm_values;
mod images;
mod inventory;
mod jinja;
mod kraft;
mod kraft_options;
mod kubernetes;
mod listeners;
mod machines;
mod managed;
mod mirror_maker;
mod msk;
mod node_pools;
mod place;
mod placeholders;
mod played;
mod plays;
mod programs;
mod project;
mod properties;
mod release;
mod remarks;
mod resources;
mod scenario;
mod scheduling;
mod scripts;
mod separate;
mod setup;
mod several;
mod source;
mod strimzi;
mod summary;
mod tasks;
mod terraform;
mod variables;
mod variants;
mod voter_sites;
mod voters;
mod written;
mod zones;
mod zoo_cfg;

use std::borrow::Cow;
use std::fmt;

pub use answers::{Answers, AnyKafka, Sites, Version};
use brokers::{BrokerFile, Id};
pub use clients::clients;
pub use describe::FILE_MARK;
use ensemble::Directory;
use faultline_experiments::containers_started;
use faultline_experiments::document::as_meant;
use faultline_scenario::NotSimulated;
use faultline_scenario::cluster::{Broker, Cluster, FIXED, Kafka, ZooKeeper, ZooKeeperServer};
use faultline_scenario::limits;
use faultline_scenario::nearest::nearest;
use faultline_scenario::topology::Topology;
use faultline_scenario::yaml::node;
use faultline_types::defect::Defects;
use faultline_types::id::{BrokerId, HostId};
use faultline_types::options::OptionError;
pub use remarks::is_detail;
pub use several::{File, Files, Imported, clusters};
use source::Source;
pub use summary::summary;
pub use terraform::is_terraform;
pub use variants::variants;
use zoo_cfg::ZooCfg;

/// How many ZooKeeper servers there are where no file says it.
const UNKNOWN_SERVERS: usize = 3;
/// Most brokers of a cluster; a scenario has no room for more processes.
const MAX_BROKERS: usize = 10_000;
/// Most containers or pods that one `replicas` field creates.
const MAX_REPLICAS: usize = 1_000;

/// A cluster as files describe it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImportedCluster {
    /// Sites from `broker.rack`, the hosts that the files name, and assumed links between the sites.
    pub topology: Topology,
    /// Servers and brokers with their settings.
    pub cluster: Cluster,
    /// Options that have no effect here.
    pub not_modelled: Vec<NotModelled>,
    /// Settings that have no effect here and could change the result of a run.
    pub not_simulated: Vec<NotSimulatedAt>,
    /// What the files do not say and had to be assumed.
    pub assumptions: Vec<Assumption>,
    /// What a real broker would not start with, although the model runs.
    pub refusals: Vec<ImportError>,
    /// What was answered besides.
    pub answers: Answers,
}

/// An option that the model does not know.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotModelled {
    /// The file.
    pub file: String,
    /// The line, from 1.
    pub line: usize,
    /// The option.
    pub option: String,
    /// The modelled option that it may have been meant to be: the real systems ignore misspelt options silently.
    pub nearest: Option<String>,
}

/// An unsimulated setting that could change the result of a run, and the line that sets it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NotSimulatedAt {
    /// Path of the file.
    pub file: String,
    /// Line number, from 1.
    pub line: usize,
    /// The setting and its feature.
    pub what: NotSimulated,
}

/// Something that the files leave open.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assumption {
    /// The file.
    pub file: String,
    /// The line, from 1.
    pub line: usize,
    /// What is assumed.
    pub text: String,
}

/// One thing that is wrong with the files.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ImportError {
    /// The file.
    pub file: String,
    /// The line, from 1; the last one for something that is missing.
    pub line: usize,
    /// What is wrong and what would be valid.
    pub message: String,
}

impl fmt::Display for ImportError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.message)
    }
}

impl std::error::Error for ImportError {}

impl fmt::Display for NotModelled {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: `{}` is not modelled", self.file, self.line, self.option)?;
        self.nearest.as_ref().map_or(Ok(()), |nearest| write!(f, "; did you mean `{nearest}`?"))
    }
}

impl fmt::Display for Assumption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.text)
    }
}

/// Reads a cluster from the files of its brokers and of its ensemble, each given as path (for messages) and text.
///
/// # Errors
/// Everything that is wrong with the files.
pub fn cluster(brokers: &[(&str, &str)], zoo: (&str, &str)) -> Result<ImportedCluster, Vec<ImportError>> {
    files(brokers, &[zoo], &Answers::default())
}

/// Reads a cluster from the files of its brokers and those of its ensemble: one for all servers, one for each, or none.
///
/// # Errors
/// Everything that is wrong with the files.
pub fn files(
    brokers: &[(&str, &str)],
    ensemble: &[(&str, &str)],
    answers: &Answers,
) -> Result<ImportedCluster, Vec<ImportError>> {
    let mut findings = Findings::default();
    let mut read = |files: &[(&str, &str)]| -> Vec<Source> {
        files.iter().map(|(file, text)| Source::read(file, text, &mut findings)).collect()
    };
    let (brokers, ensemble) = (read(brokers), read(ensemble));
    import(brokers, &ensemble, answers, findings)
}

/// What a file of an operator configures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A broker: `server.properties`.
    Broker,
    /// ZooKeeper servers: `zoo.cfg`, or the file that its `dynamicConfigFile` names.
    Ensemble,
    /// Producers or consumers: what [`clients`] reads.
    Client,
    /// A whole cluster, or a part of what describes one.
    Description,
    /// What is copied between clusters: `connect-mirror-maker.properties`.
    MirrorMaker,
    /// Machines and variables for templates of the files above: an inventory of Ansible, and what belongs to it.
    Deployment,
}

/// Options of programs around Kafka, which have `listeners` and `zookeeper.connect` as brokers do: consumers of old, workers of Kafka
/// Connect, registries of schemas, proxies.
const AROUND_KAFKA: &[&str] = &["bootstrap.servers", "group.id", "key.converter", "kafkastore.", "ksql."];

/// Whether a file is YAML, by its name.
pub fn is_yaml(file: &str) -> bool {
    [".yaml", ".yml", ".YAML", ".YML"].iter().any(|end| file.ends_with(end))
}

/// Whether a script sets up brokers and does no harm to them afterwards: it is a description of a cluster, and no experiment.
pub fn is_setup(file: &str, script: &str) -> bool {
    match kind(file, script) {
        _ if is_terraform(file) => true,
        Some(Kind::Description) => scripts::only_starts(script),
        Some(Kind::Broker | Kind::Ensemble) if kind_of_options(file, script).is_some() => {
            matches!(written::as_file(script), Cow::Owned(_)) || setup::kind(file, script).is_some()
        }
        // A drill may change an option before it restarts a broker.
        Some(Kind::Broker | Kind::Ensemble) => setup::names_a_node(script) || containers_started(script).1 == 0,
        _ => false,
    }
}

/// Whether a text holds values of a Helm chart that is known here, so that nobody has to fill in its templates.
pub fn is_values_of_known_chart(text: &str) -> bool {
    node::documents(text).is_ok_and(|documents| documents.iter().any(helm::is_values))
}

/// What a file configures, by its options and, for YAML, by its name; `None` for other files.
pub fn kind(file: &str, text: &str) -> Option<Kind> {
    match kind_as_written(file, text) {
        // The unit of a service that a script writes looks like an inventory.
        other @ (None | Some(Kind::Client | Kind::Deployment)) => setup::kind(file, text).or(other),
        known => known,
    }
}

/// The same without following what a script does.
fn kind_as_written(file: &str, text: &str) -> Option<Kind> {
    if is_terraform(file) {
        return Some(Kind::Description);
    }
    if is_yaml(file) && !inventory::is_ini_in_disguise(text) {
        let is_of_ansible = describe::is_unknown(&as_meant(text), ansible_files::is_its);
        return Some(if is_of_ansible { Kind::Deployment } else { Kind::Description });
    }
    if scripts::as_description(text).is_some() {
        return Some(Kind::Description);
    }
    if inventory::is_ini(text) || ansible_files::is_variables(file) {
        return Some(Kind::Deployment);
    }
    kind_of_options(file, text)
}

/// What a property file configures, or a script that spells one out.
fn kind_of_options(file: &str, text: &str) -> Option<Kind> {
    let (properties, _) = properties::read(file, &written::as_file(text));
    let has = |keys: &[&str]| properties.iter().any(|property| keys.iter().any(|key| property.key.starts_with(key)));
    // `zookeeper-client.properties`, with which Kafka's tools reach ZooKeeper.
    let is_of_tools = || has(&["zookeeper.ssl."]) && properties.iter().all(|it| it.key.starts_with("zookeeper."));
    let is_named =
        |alias: &str| properties.iter().any(|property| property.key == format!("{}.bootstrap.servers", alias.trim()));
    // ZooKeeper ignores a stray `log.dirs`, and no broker starts without a way to its cluster.
    let is_of_servers = has(&["dataDir"]) && !has(&["zookeeper.connect", "process.roles"]);
    let clusters = properties.iter().find(|property| property.key == "clusters");
    if clusters.is_some_and(|list| list.value.split([',', ' ']).any(is_named)) {
        Some(Kind::MirrorMaker)
    } else if is_of_servers {
        Some(Kind::Ensemble)
    } else if has(&["broker.id", "log.dirs", "process.roles"])
        || has(&["zookeeper.connect", "listeners"]) && !has(AROUND_KAFKA) && !is_of_tools()
    {
        Some(Kind::Broker)
    } else if has(&["server.", "dataDir", "clientPort", "tickTime"]) {
        Some(Kind::Ensemble)
    } else if file.contains("server.properties") && jinja::is_template(text) {
        // All that it says may stand in others, or in variables.
        Some(Kind::Broker)
    } else {
        clients::is_of_clients(has).then_some(Kind::Client)
    }
}

/// The file in which a `zoo.cfg` has its servers, if not in itself.
pub fn dynamic_config_file(zoo_cfg: &str) -> Option<String> {
    let (properties, _) = properties::read("", zoo_cfg);
    properties.into_iter().rev().find(|property| property.key == "dynamicConfigFile").map(|property| property.value)
}

/// Reads a file by its path; `None` if there is none. A path that ends with `/` selects all YAML files of a directory,
/// and one that ends with `*.SUFFIX` all files with that suffix. They are returned as one text, in which a line with
/// [`FILE_MARK`] and the path may precede each.
pub type Beside<'a> = &'a dyn Fn(&str) -> Option<String>;

/// Makes a cluster of configurations, wherever they were written.
fn import(
    mut brokers: Vec<Source>,
    ensemble: &[Source],
    answers: &Answers,
    mut findings: Findings,
) -> Result<ImportedCluster, Vec<ImportError>> {
    if brokers.is_empty() {
        let file = ensemble.first().map_or("", |source| &source.file);
        findings.error(Place { file, line: 1 }, "no server.properties file is given");
    }
    if answers.kafka.is_none() {
        release::tell_mixed(&brokers, &mut findings);
    }
    let runs = answers
        .kafka
        .map_or_else(|| brokers.iter().find_map(|it| Some(it.release.as_ref()?.release)), Version::release);
    for source in &mut brokers {
        source.caps_min_isr = runs.is_some_and(release::caps_min_isr);
        // An empty list of roles is the default, and selects ZooKeeper mode (`KafkaConfig.requiresZookeeper`).
        let has_no_roles = source.option("process.roles").is_some_and(|roles| roles.value.trim().is_empty());
        if has_no_roles && source.option("zookeeper.connect").is_some() {
            source.properties.retain(|property| property.key != "process.roles");
        }
    }
    let brokers = kraft::before_kraft(brokers, answers, &mut findings);
    brokers.iter().for_each(|source| listeners::check(source, &mut findings));
    if brokers.iter().any(kraft::is_kraft) {
        return kraft::import(brokers, ensemble, answers, findings);
    }
    if let (Some(release), Some(source)) = (answers.kafka.and_then(Version::release), brokers.first())
        && release.with_zookeeper().is_none()
    {
        findings.error(source.place("zookeeper.connect"), format!("Kafka {release} works without ZooKeeper only"));
    }
    let named = brokers.iter().find_map(|source| source.release.clone());
    let release = named.as_ref().map(|named| Version::Release(named.release));
    let kafka = answers.kafka.or(release).and_then(|version| version.in_mode(AnyKafka::with_zookeeper));
    let known = ensemble.iter().find_map(|source| source.zookeeper).map(Version::Release);
    let zookeeper = answers.zookeeper.or(known).and_then(Version::release);
    if let (Some(named), Some(release), None) = (&named, kafka.and_then(Version::release), answers.kafka) {
        findings.assume(brokers[0].place(""), named.remark(release));
    }
    if let (Some(release), None, Some(source)) = (zookeeper, answers.zookeeper, ensemble.first()) {
        findings.assume(source.place(""), format!("ZooKeeper {release} with its known bugs"));
    }
    if let Some(source) = ensemble.iter().find(|source| source.option("group.1").is_some()) {
        let text = "a majority of all ZooKeeper servers is a quorum; groups and weights are not modelled";
        findings.assume(source.place("group.1"), text);
    }
    let mut zoo = ZooCfg::read(ensemble, zookeeper, &mut findings);
    if let (Some(broker), true) = (brokers.first(), ensemble.is_empty()) {
        zoo.assume_sample(broker, &mut findings);
    }
    let files = brokers.into_iter().map(|source| BrokerFile::read(source, kafka, &mut findings)).collect();
    let files = number(multiply(files, &zoo, answers.brokers, &mut findings), &[], &mut findings);
    let (topology, mut cluster) = assemble(files, &mut zoo, answers, &mut findings);
    if let Some(release) = kafka.and_then(Version::release) {
        let kafka = &mut cluster.kafka;
        (kafka.version, kafka.defects) = (release.to_string(), release.defects());
    }
    if let Some(release) = zookeeper {
        let zookeeper = &mut cluster.zookeeper;
        (zookeeper.version, zookeeper.defects) = (release.to_string(), release.defects());
    }
    findings.finish(topology, cluster, answers)
}

/// As many brokers as there have to be: one file may stand for all of them.
fn multiply(mut files: Vec<BrokerFile>, zoo: &ZooCfg, wished: Option<u16>, findings: &mut Findings) -> Vec<BrokerFile> {
    let Some(last) = files.last().cloned() else { return files };
    let replicas = BrokerFile::brokers_needed;
    let asked = files.iter().map(replicas).max().unwrap_or(1).max(if files.len() == 1 { last.replicas() } else { 1 });
    let (asked, given) = (asked as usize, files.len());
    let place = last.source.place("default.replication.factor");
    let count = match wished.map(usize::from) {
        Some(wished) if wished < asked.max(given) => {
            let message = format!("{wished} brokers are too few for {given} files and {asked} replicas");
            findings.error(place, message);
            wished
        }
        Some(wished) => wished,
        None if last.source.is_counted => {
            let topics = files.iter().map(replicas).max().unwrap_or(1) as usize;
            let in_sync = last.config.min_insync_replicas;
            if in_sync as usize > given && !last.source.caps_min_isr {
                let message = format!(
                    "`min.insync.replicas` is {in_sync}, more than there are brokers: no write with acks=all could succeed; --brokers \
                     says how many run"
                );
                findings.error(last.source.place("min.insync.replicas"), message);
            } else if topics > given {
                let text = format!("replication factor {given}, since there are too few brokers for {topics}");
                findings.assume(place, text);
            }
            given
        }
        None if asked > given => {
            findings.assume(
                place,
                format!("there are {asked} brokers, to match the replication factor (change with --brokers)"),
            );
            asked
        }
        None if given == 1 && last.is_template() => {
            // The deployment fills in the ensemble as well where nobody lists it.
            let is_unknown = zoo.servers.is_empty() && last.connect.is_empty() && !zoo.is_standalone;
            let unknown = if is_unknown { UNKNOWN_SERVERS } else { 1 };
            let servers = zoo.servers.len().max(last.connect.len()).max(unknown);
            if servers > 1 {
                let text = format!("there are {servers} brokers, one per {} (change with --brokers)", zoo.called);
                findings.assume(last.source.place("broker.id"), text);
            }
            servers
        }
        None => given,
    };
    if count > MAX_BROKERS {
        findings
            .error(place, format!("{count} brokers are needed or asked for; at most {MAX_BROKERS} can be simulated"));
        return files;
    }
    let mut number = given;
    // Further pods are spread as the first ones are.
    let mut sites: Vec<scheduling::Site> = Vec::new();
    for site in files.iter().filter_map(|file| file.source.site.clone()) {
        if !sites.contains(&site) {
            sites.push(site);
        }
    }
    let copy = || {
        let mut copy = last.clone();
        if let Some((own, site)) = copy.source.site.as_mut().zip(sites.get(number % sites.len().max(1))) {
            copy.config
                .rack
                .iter_mut()
                .filter(|rack| rack.0 == own.name)
                .for_each(|rack| rack.0.clone_from(&site.name));
            own.clone_from(site);
        }
        if copy.id != Id::Generated {
            copy.id = Id::Copy;
        }
        copy.endpoint.host.clear();
        number += 1;
        copy.source.machine = copy.source.machine.map(|machine| format!("{machine}-{number}"));
        copy
    };
    files.resize_with(count.max(given), copy);
    files
}

/// Gives those brokers an id whose files have none, and sorts them. `others` are ids of nodes that are no brokers.
fn number(mut files: Vec<BrokerFile>, others: &[i32], findings: &mut Findings) -> Vec<BrokerFile> {
    let mut taken: Vec<(i32, String)> = Vec::new();
    for file in &files {
        let Id::Given(id) = file.id else { continue };
        if let Some((_, other)) = taken.iter().find(|(known, _)| *known == id) {
            let key = if kraft::is_kraft(&file.source) { "node.id" } else { "broker.id" };
            findings.error(file.source.place(key), format!("`{key}` {id} is that of {other} too"));
        }
        // One file may be that of several machines.
        taken.push((id, file.source.machine.as_ref().unwrap_or(&file.source.file).clone()));
    }
    for file in &mut files {
        let mut next = match file.id {
            Id::Given(id) => id,
            Id::Generated => file.first_generated(),
            Id::Copy | Id::Open => 1,
        };
        let is_taken = |id: i32| others.contains(&id) || taken.iter().any(|(known, _)| *known == id);
        while !matches!(file.id, Id::Given(_)) && is_taken(next) {
            next += 1;
        }
        if !matches!(file.id, Id::Given(_)) {
            taken.push((next, file.source.file.clone()));
        }
        file.config.broker_id = next;
        file.fill_in_id();
    }
    files.sort_by_key(|file| file.config.broker_id);
    files
}

fn assemble(
    mut files: Vec<BrokerFile>,
    zoo: &mut ZooCfg,
    answers: &Answers,
    findings: &mut Findings,
) -> (Topology, Cluster) {
    let directory = Directory::new(&files, zoo, findings);
    directory.name_machines(&mut files, zoo);
    let placed = place::place(&files, zoo, answers, findings);
    let sids = zoo.sids(findings);
    let servers = sids.iter().zip(&placed.servers);
    let zookeeper = ZooKeeper {
        version: FIXED.to_owned(),
        defects: Defects::NONE,
        config: zoo.config.clone(),
        servers: servers
            .map(|(sid, host)| ZooKeeperServer { sid: *sid, host: *host, start: faultline_types::time::Span::ZERO })
            .collect(),
    };
    let broker = |(file, host): (&BrokerFile, &HostId)| {
        let connect = directory.connect(file, |server| placed.servers[server] == *host, sids.len());
        Broker {
            id: BrokerId(file.config.broker_id),
            host: *host,
            zookeeper_connect: connect.into_iter().map(|server| sids[server]).collect(),
            config: file.config.clone(),
        }
    };
    let brokers = files.iter().zip(&placed.brokers).map(broker).collect();
    let kafka = Kafka { version: FIXED.to_owned(), defects: Defects::NONE, brokers, quorum: None };
    check_replication(&files, answers, findings);
    (placed.topology, Cluster { zookeeper, kafka })
}

/// There cannot be more replicas than brokers.
fn check_replication(files: &[BrokerFile], answers: &Answers, findings: &mut Findings) {
    if let (Some(factor), Some(file)) = (answers.replication_factor, files.first())
        && !(1..=files.len()).contains(&usize::from(factor))
    {
        let message = format!("a replication factor of {factor} needs as many brokers, and there are {}", files.len());
        findings.error(file.source.place("default.replication.factor"), message);
    }
}

/// A line of a file.
#[derive(Clone, Copy)]
struct Place<'a> {
    file: &'a str,
    line: usize,
}

/// What reading brings to light.
#[derive(Debug, Default)]
struct Findings {
    errors: Vec<ImportError>,
    not_modelled: Vec<NotModelled>,
    not_simulated: Vec<NotSimulatedAt>,
    assumptions: Vec<Assumption>,
    refusals: Vec<ImportError>,
    /// Options that a deployment fills in, each where it stands first.
    filled_in: Vec<(String, usize, String)>,
}

impl Findings {
    /// The cluster, unless something is wrong.
    fn finish(
        self,
        topology: Topology,
        cluster: Cluster,
        answers: &Answers,
    ) -> Result<ImportedCluster, Vec<ImportError>> {
        let filled_in = self.told_filled_in();
        let Self { mut errors, not_modelled, not_simulated, mut assumptions, refusals, .. } = self;
        assumptions.splice(0..0, filled_in);
        errors.sort();
        // One template may be wrong for many machines.
        errors.dedup();
        let answers = answers.clone();
        let imported =
            ImportedCluster { topology, cluster, not_modelled, not_simulated, assumptions, refusals, answers };
        if errors.is_empty() { Ok(imported) } else { Err(errors) }
    }

    /// Takes over what was found in reading files.
    fn take_over(&mut self, other: Self) {
        self.errors.extend(other.errors);
        self.assumptions.extend(other.assumptions);
    }

    /// Takes over what was found about something that is not needed: with an error it is left out.
    fn left_out(&mut self, other: Self) {
        self.not_modelled.extend(other.not_modelled);
        self.not_simulated.extend(other.not_simulated);
        self.assumptions.extend(other.assumptions);
        let told = |error: ImportError| Assumption {
            file: error.file,
            line: error.line,
            text: format!("skipping this mirror: {}", error.message),
        };
        self.assumptions.extend(other.errors.into_iter().map(told));
    }

    fn error(&mut self, place: Place<'_>, message: impl Into<String>) {
        self.errors.push(ImportError { file: place.file.to_owned(), line: place.line, message: message.into() });
    }

    /// Notes what Kafka refuses and the model does not need.
    fn would_not_start(&mut self, place: Place<'_>, message: String) {
        self.refusals.push(ImportError { file: place.file.to_owned(), line: place.line, message });
    }

    fn invalid(&mut self, place: Place<'_>, option: &str, value: &str, expected: &str) {
        let hint = if value.contains('#') { "; a comment needs a line of its own" } else { "" };
        self.error(place, format!("`{option}`: `{value}` is not valid; expected {expected}{hint}"));
    }

    fn assume(&mut self, place: Place<'_>, text: impl Into<String>) {
        self.assumptions.push(Assumption { file: place.file.to_owned(), line: place.line, text: text.into() });
    }

    /// Reports a field or a resource that the import does not reflect.
    fn not_imported(&mut self, place: Place<'_>, what: impl fmt::Display) {
        self.assume(place, format!("{}{what}", remarks::NOT_IMPORTED));
    }

    /// Reports a limit that leaves the import incomplete.
    fn limit(&mut self, place: Place<'_>, what: impl fmt::Display) {
        self.assume(place, limits::reached(what));
    }

    /// Returns `count`, or [`MAX_REPLICAS`] if it is larger, which is reported.
    fn replicas(&mut self, place: Place<'_>, count: usize) -> usize {
        if count > MAX_REPLICAS {
            self.limit(place, format_args!("only {MAX_REPLICAS} of {count} replicas are imported"));
        }
        count.min(MAX_REPLICAS)
    }

    /// Records an unsimulated setting that could change the result of a run.
    fn unsimulated(&mut self, place: Place<'_>, what: NotSimulated) {
        self.not_simulated.push(NotSimulatedAt { file: place.file.to_owned(), line: place.line, what });
    }

    /// Notes an option whose value the deployment fills in: its default is taken.
    fn filled_in(&mut self, place: Place<'_>, key: &str) {
        if !self.filled_in.iter().any(|(.., known)| known == key) {
            self.filled_in.push((place.file.to_owned(), place.line, key.to_owned()));
        }
    }

    /// The same of all of them, in one line.
    fn told_filled_in(&self) -> Option<Assumption> {
        let (file, line, _) = self.filled_in.first()?;
        let names: Vec<String> = self.filled_in.iter().map(|(.., key)| format!("`{key}`")).collect();
        let rest = if names.len() == 1 {
            "is a placeholder; using its default"
        } else {
            "are placeholders; using their defaults"
        };
        let text = format!("{} {rest}", names.join(", "));
        Some(Assumption { file: file.clone(), line: *line, text })
    }

    /// Takes the result of setting an option.
    fn applied<'n>(
        &mut self,
        place: Place<'_>,
        result: Result<(), OptionError>,
        (key, value): (&str, &str),
        names: impl IntoIterator<Item = &'n str>,
    ) {
        match result {
            Ok(()) => {}
            Err(OptionError::Invalid { value, expected, .. }) => self.invalid(place, key, &value, &expected),
            Err(OptionError::NotModelled(_)) => {
                if let Some(what) = NotSimulated::of(key, value) {
                    self.unsimulated(place, what);
                }
                // Only what looks like a slip: most options of the real systems are not modelled, and near to none that is.
                let near = nearest(key, names).filter(|name| strsim::damerau_levenshtein(name, key) <= 2);
                let (file, option) = (place.file.to_owned(), key.to_owned());
                self.not_modelled.push(NotModelled {
                    file,
                    line: place.line,
                    option,
                    nearest: near.map(str::to_owned),
                });
            }
        }
    }
}

#[cfg(test)]
mod ansible_tests;
#[cfg(test)]
mod container_tests;
#[cfg(test)]
mod description_tests;
#[cfg(test)]
mod image_tests;
#[cfg(test)]
mod kraft_tests;
#[cfg(test)]
mod limit_tests;
#[cfg(test)]
mod listener_tests;
#[cfg(test)]
mod mirror_tests;
#[cfg(test)]
mod not_simulated_tests;
#[cfg(test)]
mod setup_tests;
#[cfg(test)]
mod several_tests;
#[cfg(test)]
mod site_tests;
#[cfg(test)]
mod tests;

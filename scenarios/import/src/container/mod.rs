//! Derives the configuration of a Kafka or ZooKeeper container from its image, environment, command and mounted files.
//!
//! The readers of Compose files and Kubernetes workloads each fill in a [`Container`], and call [`sources`].
//!
//! - [`images`] has the versions and defaults of well-known images, and [`programs`] classifies others by name.
//! - [`built`] finds the Dockerfile of a custom image, and [`dockerfile`] parses it.
//! - [`command`] recognises the programs in a command.
//! - [`launch`] describes a container's commands and mounts, and [`files`] finds the files that the commands use.
//! - [`run`] runs the commands in the interpreter, and [`outcome`] turns the result into the server's settings.
//! - [`hooks`] covers the scripts that an entry point or the kubelet runs, and [`confluent`] the step `configure`.
//! - [`node_ids`] numbers the pods whose image is assumed to set `node.id`.
//! - [`zookeeper_variables`] translates environment variables to lines of `zoo.cfg`.

pub(crate) mod built;
pub(crate) mod command;
#[cfg(test)]
mod command_tests;
mod confluent;
mod dockerfile;
mod files;
mod hooks;
#[cfg(test)]
mod image_tests;
pub(crate) mod images;
pub(crate) mod launch;
mod node_ids;
mod outcome;
pub(crate) mod programs;
mod run;
#[cfg(test)]
mod tests;
pub(crate) mod zookeeper_variables;

use std::collections::BTreeMap;
use std::path::Path;
use std::rc::Rc;

use faultline_scenario::supervisor::Timers;

use self::images::Image;
use self::launch::Launch;
use self::outcome::Outcome;
use self::zookeeper_variables::{camel_case, server_line};
use super::properties::Property;
use super::{Beside, Findings, Kind, MAX_REPLICAS, Note, Place, kind, kind_as_written};
use crate::assemble::kraft;
use crate::assemble::several::File;
use crate::census::statements::Setting;
use crate::compose::{project, variables};
use crate::kubernetes::scheduling::{self, Constraints, Set, Site};
use crate::properties::brokers::is_modelled;
use crate::properties::listeners::Known;
use crate::properties::release::Named;
use crate::properties::script::is_script;
use crate::properties::source::{Source, has_placeholder, with_variables};
use crate::remarks::findings::{Hidden, not_simulated};

/// A container, or a set of identical replicas.
#[derive(Clone, Default)]
pub(super) struct Container {
    /// The file that describes it.
    pub(super) file: String,
    pub(super) line: usize,
    pub(super) name: String,
    pub(super) image: Image,
    /// Name, value and line of each variable.
    pub(super) environment: Vec<(String, String, usize)>,
    /// The text of the command and of the scripts that it calls, in which programs are recognised by their names.
    pub(super) command: String,
    /// The commands that run up to the start of the server.
    pub(super) launch: Rc<Launch>,
    /// Their effect on each replica, or one for all. Empty if none has run.
    pub(super) outcomes: Rc<[Outcome]>,
    /// The one of `outcomes` that `environment` and `mounted` reflect.
    pub(super) outcome: Outcome,
    /// The settings that its hooks leave unread.
    pub(super) hook_notes: Vec<Note>,
    /// Whether `command` replaces the image's entry point.
    pub(super) replaces_entry: bool,
    /// The user's file that is mounted as the process's configuration, if any.
    pub(super) mounted: Option<Mounted>,
    /// Name of a mounted ConfigMap that is not in the imported files.
    pub(super) missing: Option<String>,
    /// The lines of its description that could not be read, each with what it decides and the reason.
    pub(super) unread: Vec<(usize, Hidden, String)>,
    pub(super) replicas: Replicas,
    /// Whether the replica count is fixed (Kubernetes `replicas`), even if the settings need more brokers.
    pub(super) is_counted: bool,
    /// Whether it uses host networking, and so shares the machine's name and ports.
    pub(super) on_host: bool,
    /// Scheduling constraints of the container.
    pub(super) constraints: Constraints,
    /// Its namespace, if the brokers span several.
    pub(super) region: Option<String>,
    /// Whether it has no volume that outlives its pod.
    pub(super) is_ephemeral: bool,
    /// The timers of the kubelet or of Docker, if it is a Kafka node.
    pub(super) timers: Option<Timers>,
}

/// The number of replicas and their naming scheme.
#[derive(Clone, Copy)]
pub(super) enum Replicas {
    /// Suffixes start at `-1`. A single replica has no suffix.
    FromOne(usize),
    /// Suffixes are the ordinals of a StatefulSet. The ordinal may also be the broker id.
    Ordinals { count: usize, first: usize },
}

impl Default for Replicas {
    fn default() -> Self {
        Self::FromOne(1)
    }
}

impl Replicas {
    fn names(self, name: &str) -> Vec<String> {
        match self {
            Self::FromOne(1) => vec![name.to_owned()],
            Self::FromOne(count) => (1..=count.min(MAX_REPLICAS)).map(|number| format!("{name}-{number}")).collect(),
            Self::Ordinals { count, first } => {
                (first..first + count.min(MAX_REPLICAS)).map(|number| format!("{name}-{number}")).collect()
            }
        }
    }

    pub(crate) fn count(self) -> usize {
        let (Self::FromOne(count) | Self::Ordinals { count, .. }) = self;
        count
    }
}

/// A configuration file mounted into a container.
#[derive(Clone)]
pub(super) struct Mounted {
    /// Line of the mount declaration.
    pub(super) line: usize,
    pub(super) kind: Kind,
    pub(super) source: Source,
    /// Whether environment variables are applied on top of the file.
    pub(super) merges: bool,
}

impl Mounted {
    /// Parses the file, if it configures a broker or a ZooKeeper server.
    pub(super) fn read(line: usize, name: &str, text: &str, findings: &mut Findings) -> Option<Self> {
        let kind = kind_as_written(name, text).filter(|kind| *kind != Kind::Description)?;
        Some(Self { line, kind, source: Source::read(name, text, findings), merges: false })
    }

    /// Like `read`, for text embedded in `file` starting at line `begin`.
    pub(super) fn read_within(
        file: &str,
        begin: usize,
        name: &str,
        text: &str,
        findings: &mut Findings,
    ) -> Option<Self> {
        let mut mounted = Self::read(begin, name, text, findings)?;
        file.clone_into(&mut mounted.source.file);
        mounted.source.end += begin - 1;
        for property in &mut mounted.source.properties {
            property.line += begin - 1;
        }
        Some(mounted)
    }
}

/// The first version in which KRaft mode is production-ready.
const FIRST_WITHOUT_ZOOKEEPER: &str = "3.3.0";

/// Names after `KAFKA_` of variables that configure the JVM or the image, not the broker.
const NON_BROKER_VARIABLES: &[&str] = &[
    "HEAP_OPTS",
    "OPTS",
    "JMX_",
    "JVM_",
    "GC_",
    "LOG4J_",
    "TOOLS_LOG4J_",
    "CREATE_TOPICS",
    "HOME",
    "VERSION",
    "ENABLE_KRAFT",
    "METRIC_REPORTERS",
    "CONFLUENT_",
    "DEBUG",
    "CLIENT_",
    "INTER_BROKER_USER",
    "INTER_BROKER_PASSWORD",
    "CERTIFICATE_",
    "TLS_",
    "KRAFT_",
    "EXTRA_",
    "MOUNTED_",
    "VOLUME_",
    "BASE_DIR",
    "DATA_DIR",
];

/// Error for a property file that configures none of the containers.
pub(super) const UNUSED_PROPERTY_FILE: &str = "the brokers and ZooKeeper servers have their settings in the other files, so this property file would be \
     unused; leave it out";

/// Assigns property files to the containers whose settings are inside their image or in a missing ConfigMap.
pub(super) fn assign_property_files(
    containers: &mut [Container],
    files: &[File<'_>],
    read_file: Beside<'_>,
    findings: &mut Findings,
) {
    for of in [Kind::Broker, Kind::Ensemble] {
        let is_mounted = |name: &str| {
            let mut mounted = containers.iter().filter_map(|container| container.mounted.as_ref());
            mounted.any(|mounted| Path::new(name).ends_with(project::normal(&mounted.source.file)))
        };
        let is_left = |(name, text): &&File<'_>| kind(name, text) == Some(of) && !is_mounted(name);
        let files: Vec<&File<'_>> = files.iter().filter(is_left).collect();

        // If all brokers have settings, the file is the base that a custom image's variables override.
        let merges = of == Kind::Broker && !containers.iter().any(|container| container.lacks_settings(of));
        let takes = |container: &Container| {
            container.lacks_settings(of)
                || merges && container.is_broker() && container.image.is_own() && container.mounted.is_none()
        };

        let mut open: Vec<&mut Container> = containers.iter_mut().filter(|container| takes(container)).collect();
        if let Some((file, _)) = files.first()
            && open.is_empty()
        {
            findings.error(Place { file, line: 1 }, UNUSED_PROPERTY_FILE);
        }

        // Scripts run before the server starts, and edit the property file if there is one.
        let (scripts, files): (Vec<&File<'_>>, Vec<_>) =
            files.into_iter().partition(|(name, text)| is_script(name, text));
        let owned = |(name, text): &&File<'_>| ((*name).to_owned(), (*text).to_owned());
        for (index, container) in open.iter_mut().enumerate() {
            // The last file also applies to all remaining containers.
            let file = files.get(index).or(files.last());
            let launch = Rc::make_mut(&mut container.launch);
            if let Some((name, text)) = file {
                launch.given_file = file.map(owned);
                launch.given_scripts = scripts.iter().map(owned).collect();
                container.mounted =
                    Mounted::read(container.line, name, text, findings).map(|mounted| Mounted { merges, ..mounted });
            } else if let Some(script) = scripts.get(index).or(scripts.last()) {
                launch.given_scripts = vec![owned(script)];
            } else {
                continue;
            }
            container.run_commands(read_file);
        }
    }
}

/// Returns the configurations of the brokers and ZooKeeper servers among `containers`. `aliases` are their additional
/// host names.
pub(super) fn sources(
    containers: &[Container],
    aliases: &BTreeMap<String, String>,
    findings: &mut Findings,
) -> (Vec<Source>, Vec<Source>) {
    let mut brokers = Vec::new();
    let mut servers = Vec::new();
    let mut replicated = Vec::new();
    for (container, sites) in containers.iter().zip(sites(containers, aliases, findings)) {
        // In Kubernetes a short name resolves within the pod's own namespace.
        let local = containers.iter().filter(|other| other.region.is_some() && other.region == container.region);
        let names = local.flat_map(|other| other.replicas.names(&other.name).into_iter().chain([other.name.clone()]));
        let aliases = &names.map(|name| (name.clone(), container.qualified(&name))).chain(aliases.clone()).collect();
        if container.is_broker() || container.is_zookeeper() {
            findings.replicas(Place { file: &container.file, line: container.line }, container.replicas.count());
            container.report_commands(findings);
            for (line, hidden, problem) in &container.unread {
                if container.is_broker() || *hidden == Hidden::SERVERS {
                    container.report_unread(*line, *hidden, problem, findings);
                }
            }
        }

        if container.is_broker() {
            let start = brokers.len();
            for (ordinal, name) in container.machines().into_iter().enumerate() {
                let machine = if container.on_host { None } else { Some(name) };
                let site = sites[ordinal].clone();
                let is_counted = container.is_counted;
                let mut source = Source { machine, site, is_counted, ..container.replica(ordinal).broker(aliases) };
                source.take_aliases(aliases);
                // If the rack is a placeholder, assume that a script reads it from the Kubernetes node on which the pod
                // runs.
                if source.option("broker.rack").is_some_and(|rack| has_placeholder(&rack.value)) {
                    source.set_rack_to_site();
                }
                if let Replicas::Ordinals { first, .. } = container.replicas {
                    set_id_from_ordinal(container, first + ordinal, &mut source);
                }
                brokers.push(source);
            }
            replicated.push((container, start..brokers.len()));
        } else if container.is_zookeeper() {
            let is_replacing =
                container.mounted.as_ref().is_some_and(|mounted| !mounted.merges && !container.image.merges());
            zookeeper_variables::report_unread(&container.file, &container.environment, is_replacing, findings);
            let machine = if container.on_host { None } else { Some(container.qualified(&container.name)) };
            let server_sites =
                container.machines().into_iter().zip(sites).filter_map(|(name, site)| Some((name, site?)));
            servers.push(Source { machine, server_sites: server_sites.collect(), ..container.server(aliases) });
        }
    }

    for (container, pods) in replicated {
        node_ids::assume(container, pods, &mut brokers, findings);
    }

    list_ensemble(containers, &mut servers, findings);
    let ensemble: Vec<&Container> =
        containers.iter().filter(|container| !container.is_broker() && container.is_zookeeper()).collect();
    if let [server] = ensemble[..]
        && server.replicas.names(&server.name).len() == 1
    {
        // With a single ZooKeeper server, the placeholder can only mean that server.
        let connects = brokers.iter_mut().flat_map(|broker| &mut broker.properties);
        let open = connects.filter(|property| property.key == "zookeeper.connect" && has_placeholder(&property.value));
        for property in open {
            property.value.clone_from(&server.name);
        }
    }

    if brokers.is_empty() {
        brokers = brokers_without_settings(containers, findings);
    }
    if brokers.is_empty() {
        report_no_brokers(containers, findings);
    }
    (brokers, servers)
}

/// Derives the id of a StatefulSet's pod from its ordinal, unless the configuration fixes the id.
fn set_id_from_ordinal(container: &Container, ordinal: usize, source: &mut Source) {
    // An image may use its own keyword for the pod's ordinal.
    let is_word = |value: &str| !value.contains(|c: char| c.is_ascii_digit());
    // A custom image may also replace the id in a file that all of its pods share.
    let is_replaced = matches!(container.replicas, Replicas::Ordinals { count: 2.., .. })
        && container.image.is_own()
        && container.mounted.is_some()
        && !container.numbers_its_pods();
    let is_id = |property: &&mut Property| {
        matches!(property.key.as_str(), "broker.id" | "node.id")
            && (is_replaced || has_placeholder(&property.value) || is_word(&property.value))
    };

    if source.option("broker.id").or(source.option("node.id")).is_none() && container.has_unread_command() {
        source.set("broker.id", "${HOSTNAME##*-}");
    }

    // The id may be offset from the ordinal, which the list of voters then shows.
    let pod = format!("{}-{ordinal}", container.name);
    let voters = source.option("controller.quorum.voters").map_or("", |voters| &voters.value);
    let mut voters = voters.split(',').filter_map(|voter| voter.trim().split_once('@'));
    let listed = voters.find(|(_, address)| address.split(['.', ':']).next() == Some(&pod));
    let own = listed.and_then(|(id, _)| id.parse().ok()).unwrap_or(ordinal);
    for id in source.properties.iter_mut().filter(is_id) {
        id.value =
            run::number_in_pod(&id.value, &pod).filter(|_| has_placeholder(&id.value)).unwrap_or(own).to_string();
    }
}

/// Reports that no container is a broker, and names the missing file if one is called like a broker.
fn report_no_brokers(containers: &[Container], findings: &mut Findings) {
    let is_candidate = |container: &&Container| container.is_called(&["kafka", "broker"]) && !container.is_tool();
    if let Some(container) = containers.iter().find(is_candidate) {
        let name = &container.name;
        let message = match &container.missing {
            Some(map) => format!(
                "`{name}` has its settings in the ConfigMap `{map}`, which is not in these files: also pass \
                     its manifest, or the server.properties it is built from"
            ),
            None => {
                format!("`{name}` has its settings in its image: also pass the image's server.properties")
            }
        };
        findings.error(Place { file: &container.file, line: container.line }, message);
        return;
    }

    let names: Vec<&str> = containers.iter().map(|container| container.name.as_str()).collect();
    let message = format!(
        "no service is a broker: none has `KAFKA_PROCESS_ROLES` or `KAFKA_ZOOKEEPER_CONNECT`; the services \
             are {}",
        names.join(", ")
    );
    findings.error(Place { file: containers.first().map_or("", |first| &first.file), line: 1 }, message);
}

/// Returns the site of each replica of the containers that are brokers, controllers or ZooKeeper servers.
fn sites(
    containers: &[Container],
    aliases: &BTreeMap<String, String>,
    findings: &mut Findings,
) -> Vec<Vec<Option<Site>>> {
    let mut sets = Vec::with_capacity(containers.len());
    for container in containers {
        let (is_broker, is_voter) = if container.is_broker() {
            let source = container.broker(aliases);
            if kraft::is_kraft(&source) { kraft::roles(&source) } else { (true, false) }
        } else {
            (false, container.is_zookeeper())
        };
        sets.push(Set {
            name: &container.name,
            place: Place { file: &container.file, line: container.line },
            pods: if container.is_broker() || is_voter { container.machines().len() } else { 0 },
            is_broker,
            is_voter,
            constraints: container.constraints.clone(),
            region: container.region.as_deref(),
        });
    }
    scheduling::assign(&sets, findings)
}

/// Returns the brokers whose settings are all inside their image. Used only if no other container is a broker.
fn brokers_without_settings(containers: &[Container], findings: &mut Findings) -> Vec<Source> {
    let zookeeper: Vec<&str> = containers
        .iter()
        .filter(|container| container.is_zookeeper())
        .map(|container| container.name.as_str())
        .collect();
    let is_candidate =
        |container: &&Container| container.image.is_kafka() && !container.is_tool() && !container.is_zookeeper();
    let is_alone = |container: &&Container| {
        let is_broker =
            container.image.is_whole() || container.is_called(&["kafka", "broker"]) || container.is_named_broker();
        is_broker && container.missing.is_none() && !container.is_tool()
    };
    if zookeeper.is_empty() {
        return match containers.iter().filter(is_alone).collect::<Vec<_>>()[..] {
            [container] => container.alone(findings),
            _ => Vec::new(),
        };
    }

    let mut brokers = Vec::new();
    for container in containers.iter().filter(is_candidate) {
        let text =
            "a broker's settings are inside its image; runs use the defaults and all ZooKeeper servers in this file";
        container.report_unread(container.line, Hidden::Defaults, text, findings);
        let mut source = container.broker(&BTreeMap::new());
        let connect = zookeeper.join(",");
        source.properties.push(Property { line: container.line, key: "zookeeper.connect".to_owned(), value: connect });
        let machines = container.replicas.names(&container.name).into_iter();
        brokers.extend(machines.map(|name| Source { machine: Some(name), ..source.clone() }));
    }
    brokers
}

/// Adds `server.N` lines for replicated ZooKeeper containers, and for locally built images that contain their settings.
fn list_ensemble(containers: &[Container], servers: &mut [Source], findings: &mut Findings) {
    let is_listed =
        servers.iter().flat_map(|source| &source.properties).any(|property| property.key.starts_with("server."));
    if is_listed {
        return;
    }

    let Some(source) = servers.first_mut() else { return };
    let ensemble = containers.iter().filter(|container| !container.is_broker() && container.is_zookeeper());
    let mut listed = Vec::new();
    let mut built = None;
    for container in ensemble {
        let names = container.machines();
        if container.is_built_zookeeper() {
            if built.is_none() && container.mounted.is_none() {
                built = Some(container);
            }
        } else if names.len() == 1 {
            continue;
        }
        for name in &names {
            // Faults refer to hosts by name, so a pod keeps the one that its file had before a script replaced the list.
            let given = container.outcome.listed_hosts.iter().find(|host| host.split('.').next() == Some(name));
            listed.push((format!("{}:2888:3888", given.unwrap_or(name)), container.line));
        }
    }

    if let Some(first) = built {
        let text = "ZooKeeper's settings are inside a custom image; using those of zoo_sample.cfg";
        findings.assume(Place { file: &first.file, line: first.line }, text);
    }
    if listed.len() > 1 {
        source.properties.extend((1..).zip(&listed).map(|(id, (text, line))| server_line(id, text, *line)));
    }
}

impl Container {
    /// Returns the machine of each replica.
    fn machines(&self) -> Vec<String> {
        self.replicas.names(&self.name).iter().map(|name| self.qualified(name)).collect()
    }

    /// Appends the region, since pods of different namespaces may have the same name.
    fn qualified(&self, name: &str) -> String {
        self.region.as_ref().map_or_else(|| name.to_owned(), |region| format!("{name}.{region}"))
    }

    /// Returns the only broker, with default settings because the files specify none.
    fn alone(&self, findings: &mut Findings) -> Vec<Source> {
        let mut source = self.broker(&BTreeMap::new());
        let release = source.release.as_ref().and_then(|named| named.release.with_zookeeper());
        let is_old = release.is_some_and(|release| !release.has(FIRST_WITHOUT_ZOOKEEPER));
        let mentions_zookeeper = |(name, ..): &(String, String, usize)| name.contains("ZOOKEEPER_");
        let with = if self.image.has_zookeeper() || is_old || self.environment.iter().any(mentions_zookeeper) {
            let connect = format!("{}:2181", self.name);
            source.properties.push(Property { line: self.line, key: "zookeeper.connect".to_owned(), value: connect });
            "with a local ZooKeeper server"
        } else {
            self.complete(&mut source.properties);
            "in KRaft mode"
        };

        let text = format!(
            "these files have no settings for `{}`; assuming a single broker {with} and Kafka's default \
             configuration (pass its server.properties otherwise)",
            self.name
        );
        findings.assume(Place { file: &self.file, line: self.line }, text);
        let machines = self.replicas.names(&self.name).into_iter().take(1);
        machines.map(|name| Source { machine: Some(name), is_counted: true, ..source.clone() }).collect()
    }

    /// Whether it has a custom image, and both the image and container names suggest a broker.
    fn is_named_broker(&self) -> bool {
        self.image.is_own() && programs::is_broker(self.image.program()) && !programs::is_kafka_companion(&self.name)
    }

    /// Reads a whole `server.properties` from an environment variable, as some custom images allow.
    pub(super) fn read_variables(&mut self, findings: &mut Findings) {
        let is_file = |text: &str| text.lines().any(|line| line.trim_start().starts_with("zookeeper.connect="));
        let variable = self.environment.iter().find(|(_, text, _)| self.mounted.is_none() && is_file(text));
        if let Some((name, text, line)) = variable {
            // The text begins on the line after its key.
            self.mounted = Mounted::read_within(&self.file, line + 1, name, text, findings);
        }
    }

    /// Whether it looks like a process of kind `of` but has no settings yet.
    pub(super) fn lacks_settings(&self, of: Kind) -> bool {
        match of {
            Kind::Broker => self.is_called(&["kafka", "broker"]) && !self.is_broker() && !self.is_tool(),
            _ => self.is_zookeeper() && self.mounted.is_none(),
        }
    }

    /// Ignores mounted files that a Confluent image regenerates from its variables, unless the command starts the
    /// server directly.
    pub(super) fn drop_regenerated_config(&mut self) {
        let is_started_by_hand = self.command.contains("server-start");
        if self.image.is_confluent() && !is_started_by_hand && (self.connects() || self.is_kraft()) {
            (self.mounted, self.missing) = (None, None);
        }
    }

    fn has(&self, names: &[&str]) -> bool {
        self.environment.iter().any(|(name, value, _)| names.contains(&name.as_str()) && !value.is_empty())
    }

    /// Whether the container uses the image only for its tools: it overrides the default program, and either has no
    /// listeners or evidently runs nothing else.
    pub(super) fn is_tool(&self) -> bool {
        let listens = |(name, value, _): &(String, String, usize)| {
            // The images refuse to start without this variable, but accept any value.
            let is_address = value.contains("://") || has_placeholder(value);
            name.contains("LISTENERS") && is_address || name.contains("ADVERTISED_HOST")
        };
        let is_tool = command::runs_tool(&self.command) || command::is_shell(&self.command) || self.replaces_entry;
        let runs_only_tool = || command::runs_only_tool(&launch::joined(&self.launch.main.words));
        self.outcome.is_tool
            || is_tool && !self.starts_server() && (!self.environment.iter().any(listens) || runs_only_tool())
    }

    fn report_unread(&self, line: usize, hidden: Hidden, problem: &str, findings: &mut Findings) {
        let place = Place { file: &self.file, line };
        if hidden != Hidden::Defaults {
            return findings.unread(place, hidden, problem);
        }
        for setting in Setting::OF_BROKERS {
            let variable = setting.property().replace('.', "_").to_uppercase();
            if !self.environment.iter().any(|(name, ..)| name.ends_with(&variable)) {
                findings.unread(place, Hidden::One(setting), problem);
            }
        }
    }

    fn starts_server(&self) -> bool {
        self.outcome.starts.is_some() || command::starts_server(&self.command)
    }

    /// Whether its commands write one of these properties to a file of the image.
    fn writes(&self, keys: &[&str]) -> bool {
        keys.iter().any(|key| self.outcome.written.option(key).is_some())
    }

    /// Whether it is a KRaft node. That is the default for the `apache/kafka` image.
    fn is_kraft(&self) -> bool {
        let quorum = [
            "KAFKA_PROCESS_ROLES",
            "KAFKA_CFG_PROCESS_ROLES",
            "KAFKA_CONTROLLER_QUORUM_VOTERS",
            "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS",
            "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS",
            "KAFKA_KRAFT_CLUSTER_ID",
        ];
        let own = ["KAFKA_CFG_NODE_ID", "NODE_ID", "NODE_ROLE"];
        let is_shipped = self.image.is_apache_kafka() || self.image.is_kafka() && self.has(&own);
        let is_written =
            self.writes(&["process.roles", "controller.quorum.voters", "controller.quorum.bootstrap.servers"]);
        (self.has(&quorum) || is_written || is_shipped || self.is_own_kraft()) && !self.connects()
    }

    /// Whether it has a custom image that only its name or `CLUSTER_ID` identifies as a KRaft node.
    fn is_own_kraft(&self) -> bool {
        // Only KRaft needs the cluster id, to format its storage.
        let is_explicit = self.image.program().contains("kraft") || self.image.is_kafka() && self.has(&["CLUSTER_ID"]);
        self.image.is_own() && is_explicit && self.mounted.is_none()
    }

    /// Whether it is a broker in ZooKeeper mode.
    fn connects(&self) -> bool {
        let connect = ["KAFKA_ZOOKEEPER_CONNECT", "KAFKA_CFG_ZOOKEEPER_CONNECT"];
        self.has(&connect)
            || self.image.is_kafka() && self.has(&["ZOOKEEPER_CONNECT"])
            || self.environment.iter().any(|(name, value, _)| self.is_own_connect(name) && !value.is_empty())
            || self.writes(&["zookeeper.connect"])
    }

    /// Whether `variable` is a custom image's name for `zookeeper.connect`.
    fn is_own_connect(&self, variable: &str) -> bool {
        let names = [
            "ZOOKEEPER_CONNECT",
            "ZOOKEEPER_CONNECTION_STRING",
            "ZK_CONNECT",
            "ZOOKEEPER_HOSTS",
            "ZK_HOSTS",
            "ZOOKEEPER_URL",
            "ZOOKEEPER",
        ];
        self.is_named_broker() && names.iter().any(|name| variable.ends_with(name))
    }

    /// Whether the container is a companion program. Companions may also connect to ZooKeeper, but only a broker has an
    /// id or listeners.
    fn is_kafka_companion(&self) -> bool {
        let is_broker_variable = |(name, ..): &(String, String, usize)| {
            let option = name.trim_start_matches("KAFKA_").trim_start_matches("CFG_");
            ["BROKER_ID", "NODE_ID", "LISTENERS", "ADVERTISED_"].iter().any(|start| option.starts_with(start))
        };
        [self.image.program(), &self.name].into_iter().any(programs::is_kafka_companion)
            && self.mounted.is_none()
            && !self.starts_server()
            && !self.environment.iter().any(is_broker_variable)
    }

    pub(super) fn is_broker(&self) -> bool {
        let is_mounted = self.mounted.as_ref().is_some_and(|mounted| mounted.kind == Kind::Broker);
        let is_other = self.is_tool() || self.is_kafka_companion() || command::starts_zookeeper_alone(&self.command);
        // One `env_file` may serve all containers.
        let is_server = self.image.is_zookeeper() && !self.command.contains("kafka-server-start");
        (self.connects() || self.is_kraft() || is_mounted) && !is_other && !is_server
    }

    /// Whether the container or its image has one of these names, optionally followed by a number.
    fn is_called(&self, names: &[&str]) -> bool {
        let is = |text: &str, name: &str| {
            let number = text.strip_prefix(name).map(|rest| rest.trim_start_matches(['-', '_']));
            number.is_some_and(|number| number.chars().all(|c| c.is_ascii_digit()))
        };
        names.iter().any(|name| is(&self.name, name) || is(self.image.program(), name))
    }

    /// Whether it is a locally built ZooKeeper. Such an image has no name, so the service name decides.
    fn is_built_zookeeper(&self) -> bool {
        self.image.program().is_empty() && self.is_called(&["zookeeper", "zoo", "zk"])
    }

    pub(super) fn is_zookeeper(&self) -> bool {
        self.is_built_zookeeper()
            || self.image.is_zookeeper()
            || self.has(&["ZOO_MY_ID", "ZOO_SERVERS", "ZOOKEEPER_CLIENT_PORT"])
            || command::starts_zookeeper(&self.command)
            || self.outcome.starts == Some(Kind::Ensemble)
            || self.mounted.as_ref().is_some_and(|mounted| mounted.kind == Kind::Ensemble)
    }

    /// Returns the mounted file. For a custom image, its placeholders are filled in from the environment.
    fn filled(&self, mounted: &Mounted) -> Source {
        let mut source = mounted.source.clone();
        if self.image.is_own() {
            let variables = variables::of(&self.environment);
            let open = source.properties.iter_mut().filter(|property| has_placeholder(&property.value));
            for property in open {
                property.value = with_variables(&property.value, &variables);
            }
        }
        source
    }

    /// Returns the effective configuration: the mounted file, with variables on top if the image merges them, or the
    /// variables alone.
    fn source(&self, own: Vec<Property>, aliases: &BTreeMap<String, String>) -> Source {
        let merges = |mounted: &Mounted| mounted.merges || self.image.merges() && self.outcome.starts.is_none();
        let mut source = match &self.mounted {
            Some(mounted) if merges(mounted) && !own.is_empty() => {
                let at_mount = |property: &Property| Property { line: mounted.line, ..property.clone() };
                let mut properties: Vec<Property> = self.filled(mounted).properties.iter().map(at_mount).collect();
                properties.extend(own);
                Source::new(&self.file, self.line, properties)
            }
            Some(mounted) => {
                let mut source = self.filled(mounted);
                // A file shared by several brokers leaves the id to the environment.
                let ids = ["broker.id", "node.id"].into_iter().filter(|key| source.value(key).is_none());
                let ids = ids.filter_map(|key| own.iter().rfind(|property| property.key == key).cloned());
                source.properties.extend(ids.collect::<Vec<_>>());
                source
            }
            None => Source::new(&self.file, self.line, own),
        };
        self.add_written(&mut source);
        source.is_ephemeral = self.is_ephemeral;
        source.timers.clone_from(&self.timers);
        source.is_confluent_server = self.image.is_confluent_server();
        for property in &mut source.properties {
            let names_hosts = ["zookeeper.connect", "controller.quorum."];
            if names_hosts.iter().any(|key| property.key.starts_with(key)) || property.key.starts_with("server.") {
                property.value = rename(&property.value, aliases);
            }
        }
        source
    }

    /// Returns the broker property that a variable sets.
    ///
    /// `KAFKA_A_B` (`KAFKA_CFG_A_B` for Bitnami) sets `a.b`. For Confluent, two underscores stand for an underscore and
    /// three for a hyphen. Debezium has some names of its own.
    fn broker_property(&self, (name, value, line): &(String, String, usize)) -> Option<Property> {
        if name == "NODE_ROLE" {
            let roles = if matches!(value.as_str(), "broker" | "controller") { value } else { "broker,controller" };
            return Some(Property { line: *line, key: "process.roles".to_owned(), value: roles.to_owned() });
        }

        let own = || if self.is_own_connect(name) { Some("ZOOKEEPER_CONNECT") } else { self.own_option(name) };
        let name =
            name.strip_prefix("KAFKA_CFG_").or_else(|| name.strip_prefix("KAFKA_")).or(plain(name)).or_else(own)?;
        let key = name.to_lowercase().replace("___", "-").replace("__", "\0").replace('_', ".").replace('\0', "_");

        let is_option =
            !NON_BROKER_VARIABLES.iter().any(|other| name.starts_with(other)) || not_simulated(&key, value).is_some();
        // Bitnami's chart renders this variable in KRaft mode too, and its image skips it.
        let is_unset = key == "zookeeper.connect" && value.is_empty();
        if !is_option || is_unset {
            return None;
        }
        Some(Property { line: *line, key, value: value.clone() })
    }

    /// Returns the broker's configuration.
    pub(super) fn broker(&self, aliases: &BTreeMap<String, String>) -> Source {
        let mut properties: Vec<Property> =
            self.environment.iter().filter_map(|variable| self.broker_property(variable)).collect();
        if matches!(self.replicas, Replicas::Ordinals { .. }) && self.has(&["BROKER_ID_COMMAND"]) {
            // The command derives the id from the pod's name.
            properties.insert(
                0,
                Property { line: self.line, key: "broker.id".to_owned(), value: "${HOSTNAME##*-}".to_owned() },
            );
        }

        // `KafkaDockerWrapper.prepareServerConfigs` uses the default file only if no variable sets a property.
        let drops_shipped = self.image.is_apache_kafka() && !properties.is_empty() && !self.starts_server();
        if let Some(shipped) = self.shipped() {
            properties.splice(0..0, shipped);
        } else if !self.image.is_confluent() && self.mounted.is_none() && !drops_shipped {
            // These images start from the file that Kafka ships.
            let shipped = [
                ("offsets.topic.replication.factor", "1"),
                ("transaction.state.log.replication.factor", "1"),
                ("transaction.state.log.min.isr", "1"),
                ("group.initial.rebalance.delay.ms", "0"),
            ];
            let shipped =
                shipped.map(|(key, value)| Property { line: self.line, key: key.to_owned(), value: value.to_owned() });
            properties.splice(0..0, shipped);
        }

        if self.is_kraft() && self.mounted.is_none() {
            self.complete(&mut properties);
        }
        if self.image.is_own() {
            // The voter list was escaped for `sed`.
            for property in &mut properties {
                property.value = property.value.replace("\\@", "@");
            }
        }

        Source { release: self.release(), known: self.known(), ..self.source(properties, aliases) }
    }

    /// Returns the version of Kafka, if the image or a variable names it.
    fn release(&self) -> Option<Named> {
        let named = self.environment.iter().find(|(name, ..)| name.eq_ignore_ascii_case("KAFKA_VERSION"));
        let tagged = self.image.kafka().map(|tagged| tagged.at(&self.file, self.line));
        let named = named.and_then(|(_, version, _)| {
            let built = self.launch.built_version.as_ref().filter(|built| built.text == *version);
            let (file, line) = built.map_or((&*self.file, self.line), |built| (&*built.origin.file, built.origin.line));
            Some(Named::parse(version)?.at(file, line))
        });
        // For a custom image, prefer the version in the variables, since the tag may be a build number.
        if self.image.is_own() { named.or(tagged) } else { tagged.or(named) }
    }

    /// Returns how completely the files determine the broker's configuration.
    fn known(&self) -> Known {
        let is_scripted = !self.launch.is_empty() || self.replaces_entry;
        if is_scripted || self.image.is_own() || self.missing.is_some() {
            Known::Roughly
        } else if self.image.is_confluent() && self.mounted.is_none() && matches!(self.replicas, Replicas::FromOne(_)) {
            Known::ButListeners
        } else {
            Known::Partly
        }
    }

    /// Extracts the property name from a custom image's variable, such as `OVERRIDE_MIN_INSYNC_REPLICAS`.
    fn own_option<'a>(&self, variable: &'a str) -> Option<&'a str> {
        let (_, option) = variable.split_once('_')?;
        if !self.is_named_broker() {
            return None;
        }
        is_modelled(&option.to_lowercase().replace('_', ".")).then_some(option)
    }

    /// Adds the images' KRaft defaults, which make a node a single-node cluster.
    fn complete(&self, properties: &mut Vec<Property>) {
        let mut add = |keys: &[&str], value: &dyn Fn(&[Property]) -> String| {
            if !properties.iter().any(|property| keys.contains(&property.key.as_str())) && !self.writes(keys) {
                let value = value(properties);
                properties.insert(0, Property { line: self.line, key: keys[0].to_owned(), value });
            }
        };
        add(&["process.roles"], &|_| "broker,controller".to_owned());

        // Pods of a StatefulSet get their ids from their ordinals.
        let id = if let Replicas::Ordinals { count: 2.., .. } = self.replicas { "${HOSTNAME##*-}" } else { "1" };
        add(&["node.id", "broker.id"], &|_| id.to_owned());
        add(&["controller.quorum.voters", "controller.quorum.bootstrap.servers"], &|known| {
            if self.is_own_kraft() {
                // The image's start script lists all pods as voters.
                return "${VOTERS}".to_owned();
            }
            let known = self.outcome.written.options().chain(known);
            let id = known.into_iter().find(|property| matches!(property.key.as_str(), "node.id" | "broker.id"));
            format!("{}@localhost:9093", id.map_or("1", |id| id.value.trim()))
        });
    }

    /// Returns the ZooKeeper configuration. Images differ in their defaults and in how they list the ensemble.
    fn server(&self, aliases: &BTreeMap<String, String>) -> Source {
        let property =
            |key: &str, value: &str, line: usize| Property { line, key: key.to_owned(), value: value.to_owned() };
        let mut properties: Vec<Property> = Vec::new();
        if self.mounted.is_none() {
            let defaults = self.image.server_defaults().iter().chain(&[("dataDir", "/data")]);
            properties.extend(defaults.map(|(key, value)| property(key, value, self.line)));
        }

        properties.extend(self.environment.iter().flat_map(zookeeper_variables::properties));
        if let [program, arguments @ ..] = &self.outcome.argv[..]
            && program.ends_with("start-zookeeper")
        {
            // The script from the Kubernetes tutorial, which writes these options to `zoo.cfg`.
            let options = arguments.iter().filter_map(|word| word.strip_prefix("--")?.split_once('='));
            let limits = options.filter(|(name, _)| ["tick_time", "init_limit", "sync_limit"].contains(name));
            properties.extend(limits.map(|(name, value)| property(&camel_case(name), value, self.line)));
        }

        let mut source = Source { zookeeper: self.image.zookeeper(), ..self.source(properties, aliases) };
        // A line of the file replaces the system property.
        if source.option("forceSync").is_none()
            && let Some(flag) = self.environment.iter().find_map(zookeeper_variables::force_sync)
        {
            source.elsewhere.insert(flag.key.clone(), self.file.clone());
            source.properties.push(flag);
        }
        source
    }
}

/// Maps the unprefixed variables of Debezium's and of tutorial images to property names.
fn plain(variable: &str) -> Option<&str> {
    match variable {
        "ZOOKEEPER_CONNECT" | "BROKER_ID" | "NODE_ID" | "DEFAULT_REPLICATION_FACTOR" | "MIN_INSYNC_REPLICAS" => {
            Some(variable)
        }
        "DEFAULT_MIN_INSYNC_REPLICAS" => Some("MIN_INSYNC_REPLICAS"),
        _ => None,
    }
}

/// Replaces each host alias in `text` with its service name.
pub(super) fn rename(text: &str, aliases: &BTreeMap<String, String>) -> String {
    let is_name = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
    let mut renamed = String::new();
    for part in text.split_inclusive(|c| !is_name(c)) {
        let name = part.trim_end_matches(|c| !is_name(c));
        renamed.push_str(aliases.get(name).map_or(name, String::as_str));
        renamed.push_str(&part[name.len()..]);
    }
    renamed
}

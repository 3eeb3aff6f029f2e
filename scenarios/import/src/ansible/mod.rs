//! Imports an Ansible deployment by rendering its templates for each inventory host.
//!
//! - [`projects`] is the entry point. It decides which inventories belong together, and calls [`read`] for each set.
//! - [`files`] loads the inventories and variable files, and [`inventory`] parses hosts and groups.
//! - [`plays`] follows plays, roles and includes, [`tasks`] evaluates each task, and [`playbook_files`] collects the
//!   configuration files that the tasks leave on the hosts.
//! - [`jinja`] renders templates, and [`ensemble`] configures the ZooKeeper servers.
//!
//! This module resolves each host's variables and builds its configuration: from the file that the tasks wrote, or else
//! from a template, or else from variables that are named like properties.

mod ensemble;
pub(crate) mod files;
pub(crate) mod inventory;
pub(crate) mod jinja;
mod playbook_files;
mod plays;
pub(crate) mod projects;
mod tasks;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use core::net::IpAddr;
use faultline_scenario::limits::Limits;
use minijinja::value::ValueKind;
use minijinja::{Environment, Value};

use self::files::Loaded;
use self::inventory::{Host, Inventory, Variables, overlay};
use self::playbook_files::TaskResults;
use super::properties::Property;
use super::setup::{self, Origin, Stored, Text, paths, shell};
use super::{Beside, Findings, NoteKind, Place};
use crate::assemble::several::{File, Files};
use crate::compose::project;
use crate::container::images::Image;
use crate::container::programs;
use crate::properties::address::is_local;
use crate::properties::brokers::is_modelled;
use crate::properties::release::Named;
use crate::properties::source::Source;
use crate::remarks::findings::{Hidden, not_simulated};
use crate::supervisor::systemd;

/// Maximum number of passes that expand variables within variables.
const ROUNDS: usize = 4;
/// Dedicated controllers are numbered from 9991, as in Confluent's playbooks.
const FIRST_CONTROLLER: usize = 9990;
/// Variables that hold the address Ansible connects to.
const ADDRESSES: [&str; 2] = ["ansible_host", "ansible_ssh_host"];
/// Network interfaces whose facts templates use to look up an address.
const INTERFACES: &[&str] = &[
    "default_ipv4",
    "eth0",
    "eth1",
    "eth2",
    "ens3",
    "ens4",
    "ens5",
    "ens18",
    "ens33",
    "ens160",
    "ens192",
    "enp0s3",
    "enp0s8",
    "bond0",
];
/// The role of the hosts in an inventory group.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    Broker,
    Controller,
    Server,
}

/// An inventory with its resolved variables and templates.
pub(super) struct Deployment<'a> {
    inventory: Inventory,
    pub(super) environment: Environment<'static>,
    /// Variables by host. Without inventory hosts there is a single entry with an empty name.
    pub(super) known: BTreeMap<String, Variables>,
    /// Maps aliases and addresses to canonical host names.
    aliases: BTreeMap<String, String>,
    templates: Files<'a>,
}

/// The servers of a deployment.
pub(super) struct Deployed {
    pub(super) brokers: Vec<Source>,
    pub(super) ensemble: Vec<Source>,
    /// The configurations of MirrorMaker that the tasks write.
    pub(super) mirrors: Vec<Source>,
    /// Whether a template or a task configures the brokers. Otherwise they are inferred from the inventory.
    pub(super) configures_brokers: bool,
    /// Whether a template or a task configures the ZooKeeper servers.
    pub(super) configures_servers: bool,
    /// Whether the inventory has a group of controllers or ZooKeeper servers.
    pub(super) lists_voters: bool,
}

/// Returns the broker and ZooKeeper configurations of a deployment, or `None` if the files are not an Ansible
/// deployment. Tasks are evaluated only if `follows` is set.
pub(super) fn read(
    files: &Files<'_>,
    read_file: Beside<'_>,
    follows: bool,
    findings: &mut Findings,
) -> Option<Deployed> {
    let is_template = |(_, text): &File<'_>| jinja::is_template(text);
    if files.deployments.is_empty() && !files.brokers.iter().chain(files.ensembles).any(is_template) {
        return None;
    }

    let whole = [files.brokers, files.ensembles].map(|files| jinja::with_includes(files, read_file));
    let [brokers, ensembles] = whole
        .each_ref()
        .map(|files| -> Vec<File<'_>> { files.iter().map(|(file, text)| (*file, text.as_str())).collect() });
    let are_templates = files.brokers.iter().all(is_template);
    let files = &Files { brokers: &brokers, ensembles: &ensembles, ..*files };

    let mut found = Findings::default();
    let mut loaded = Loaded::read(files, read_file, &mut found);
    let follows = follows && files.descriptions.is_empty();
    let played =
        if follows { TaskResults::new(&mut loaded, files, read_file, &mut found) } else { TaskResults::default() };
    if played.brokers.is_empty() && !(are_templates && loaded.is_deployment(!files.brokers.is_empty())) {
        if are_templates {
            findings.errors.extend(found.errors);
        }
        return None;
    }
    loaded.report_findings(findings);
    findings.merge_errors_and_assumptions(found);

    let for_roles = |templates: &[File<'_>]| {
        let paths: Vec<&str> = templates.iter().map(|(file, _)| *file).collect();
        Deployment { templates: *files, ..Deployment::for_roles(&loaded, &paths) }
    };
    let brokers = for_roles(files.brokers).brokers(&played, findings);
    let of_servers = for_roles(files.ensembles);
    let ensemble = of_servers.ensemble(&brokers, &played, findings);
    // A file that the user has passed is read as it is. The doubts of a text concern only servers.
    let mut mirrors = Vec::from_iter(played.mirrors.iter().map(|text| setup::source(text, &mut Findings::default())));
    let is_passed =
        |file: &str| files.mirror_makers.iter().any(|(own, _)| project::normal(own) == project::normal(file));
    mirrors.retain(|mirror| !is_passed(&mirror.file));
    for (text, origin) in loaded.limits().take() {
        findings.unread(Place { file: &origin.file, line: origin.line }, Hidden::REST, text);
    }

    Some(Deployed {
        brokers,
        ensemble,
        mirrors,
        configures_brokers: !files.brokers.is_empty() || !played.brokers.is_empty(),
        configures_servers: !files.ensembles.is_empty() || !played.servers.is_empty(),
        lists_voters: [Role::Server, Role::Controller].into_iter().any(|role| !of_servers.hosts(role).is_empty()),
    })
}

impl Deployment<'_> {
    /// Returns the log of limits that this deployment has reached.
    pub(super) fn limits(&self) -> &Limits<Origin> {
        &self.inventory.limits
    }

    /// Creates the deployment with the variables visible to the roles of these files.
    fn for_roles(loaded: &Loaded, of_roles: &[&str]) -> Self {
        let mut inventory = loaded.inventory.clone();
        let files = loaded.variables_for(of_roles);
        let mut defaults = loaded.directories.clone();
        let mut others = Variables::new();
        for (path, variables) in files {
            // The path component after the directory is the group or host name.
            let of = |dir: &str| {
                let rest = path.split(dir).nth(1)?.trim_start_matches('/');
                let name = rest.split('/').next()?;
                Some(name.trim_end_matches(".yml").trim_end_matches(".yaml").trim_end_matches(".json").to_owned())
            };
            if let Some(group) = of("group_vars") {
                overlay(&mut inventory.group(&group).of_files, variables);
            } else if let Some(name) = of("host_vars") {
                if let Some(host) = inventory.host_mut(&name) {
                    overlay(&mut host.variables, variables);
                }
            } else if path.contains("defaults/") {
                overlay(&mut defaults, variables);
            } else {
                overlay(&mut others, variables);
            }
        }

        let of = |host: Option<&Host>| {
            let mut all = defaults.clone();
            overlay(&mut all, host.map(|host| inventory.variables(host)).unwrap_or_default());
            overlay(&mut all, others.clone());
            all
        };

        let mut known: BTreeMap<String, Variables> =
            inventory.hosts.iter().map(|host| (host.name.clone(), of(Some(host)))).collect();
        if known.is_empty() {
            let groups = inventory
                .groups
                .iter()
                .flat_map(|group| group.variables.clone().into_iter().chain(group.of_files.clone()));
            let mut all = defaults.clone();
            all.extend(groups);
            overlay(&mut all, others.clone());
            known.insert(String::new(), all);
        }

        for (host, facts) in &loaded.facts {
            known.entry(host.clone()).or_default().extend(facts.clone());
        }

        let aliases = aliases(&known);
        let templates = Files::default();
        let mut deployment = Self { inventory, environment: jinja::environment(), known, aliases, templates };
        deployment.resolve();
        deployment
    }

    /// Expands variables that refer to other variables.
    fn resolve(&mut self) {
        for _ in 0..ROUNDS {
            let shared = self.shared();
            let mut next = self.known.clone();
            for (host, variables) in &mut next {
                let context = self.context(host, &shared);
                for value in variables.values_mut() {
                    *value = resolved(&self.environment, value, &context);
                }
            }
            if next == self.known {
                return;
            }
            self.known = next;
        }
    }

    /// Returns the variables common to all hosts, such as `groups` and `hostvars`.
    pub(super) fn shared(&self) -> Variables {
        let names = |names: Vec<&str>| names.into_iter().map(Value::from).collect::<Value>();
        let groups = self.inventory.groups.iter().map(|group| group.name.as_str()).chain(["all"]);
        let groups = Value::from_pairs(groups.map(|name| (name.to_owned(), names(self.inventory.members(name)))));
        let of = |(host, variables): (&String, &Variables)| {
            let mut all = facts(host);
            all.extend(variables.clone());
            (host.clone(), Value::from_pairs(all))
        };
        let hosts = Value::from_pairs(self.known.iter().map(of));

        let mut all = Variables::new();
        if !self.inventory.hosts.is_empty() {
            all.insert("groups".to_owned(), groups);
            all.insert("hostvars".to_owned(), hosts);
            for name in ["play_hosts", "ansible_play_hosts", "ansible_play_batch", "ansible_play_hosts_all"] {
                all.insert(name.to_owned(), names(self.hosts(Role::Broker)));
            }
        }
        all
    }

    pub(super) fn context(&self, host: &str, shared: &Variables) -> Value {
        Value::from_pairs(self.variables(host, shared))
    }

    /// Returns all variables visible to a host.
    pub(super) fn variables(&self, host: &str, shared: &Variables) -> Variables {
        let mut all = Variables::new();
        if !host.is_empty() {
            all = facts(host);
            let groups = self.inventory.groups_of(host).into_iter();
            all.insert(
                "group_names".to_owned(),
                groups.map(|group| self.inventory.groups[group].name.as_str()).collect(),
            );
        }
        all.extend(shared.clone());
        all.extend(self.known.get(host).cloned().unwrap_or_default());
        all
    }

    /// Returns the Kafka hosts, selected by group name. Without an inventory, returns one unnamed host.
    pub(super) fn nodes(&self) -> Vec<String> {
        let mut hosts = self.hosts(Role::Broker);
        hosts.extend(self.hosts(Role::Controller).into_iter().filter(|host| !hosts.contains(host)).collect::<Vec<_>>());
        if self.inventory.hosts.is_empty() {
            vec![String::new()]
        } else {
            hosts.into_iter().map(str::to_owned).collect()
        }
    }

    /// Returns the ZooKeeper hosts, or the Kafka hosts if no group is named after ZooKeeper.
    pub(super) fn servers(&self) -> Vec<String> {
        let own = self.hosts(Role::Server);
        if own.is_empty() { self.nodes() } else { own.into_iter().map(str::to_owned).collect() }
    }

    /// Selects the template for a Kafka host among those given.
    pub(super) fn template<'t>(&self, host: &str, templates: &'t [File<'t>]) -> Option<&'t File<'t>> {
        let is_broker = host.is_empty() || self.hosts(Role::Broker).contains(&host);
        let (own, other) = if is_broker { ("broker", "controller") } else { ("controller", "broker") };
        let template = templates.iter().find(|(file, _)| paths::name(file).contains(own));
        template.or_else(|| templates.iter().find(|(file, _)| !paths::name(file).contains(other))).or(templates.first())
    }

    /// Returns the hosts in groups whose name suggests `role`.
    fn hosts(&self, role: Role) -> Vec<&str> {
        let groups: Vec<&str> = self.inventory.groups.iter().map(|group| group.name.as_str()).collect();
        let mut own: Vec<&str> = groups.iter().copied().filter(|name| self::role(name) == Some(role)).collect();
        // A `kafka` group may contain both brokers and ZooKeeper servers.
        let named: Vec<&str> = own.iter().copied().filter(|name| name.contains("broker")).collect();
        if role == Role::Broker && !named.is_empty() {
            own = named;
        }

        let mut hosts: Vec<&str> = Vec::new();
        let mut seen = BTreeSet::new();
        for host in own.into_iter().flat_map(|name| self.inventory.members(name)) {
            if seen.insert(host) {
                hosts.push(host);
            }
        }

        if hosts.is_empty() && role == Role::Broker {
            // If no group name matches, host variables such as `kafka_id=1` identify the brokers.
            let has_broker_variables =
                |host: &&Host| host.variables.keys().any(|name| is_broker_variable(&plain(name)));
            hosts = self.inventory.hosts.iter().filter(has_broker_variables).map(|host| host.name.as_str()).collect();
        }
        if hosts.is_empty() && role == Role::Broker {
            let others = [self.hosts(Role::Server), self.hosts(Role::Controller)].concat();
            hosts = self.inventory.members("all").into_iter().filter(|host| !others.contains(host)).collect();
        }
        hosts
    }

    /// Returns the configuration of each broker and controller.
    fn brokers(&self, played: &TaskResults, findings: &mut Findings) -> Vec<Source> {
        let shared = self.shared();
        let templates = self.templates.brokers;
        let on = |host: &str, source: Source| {
            let machine = if host.is_empty() { None } else { Some(self.machine(host).to_owned()) };
            let release = self.kafka(host).or_else(|| played.kafka.clone());
            let mut source = Source { is_counted: machine.is_some(), machine, release, ..source };
            source.take_aliases(&self.aliases);
            source
        };
        let installed = |file: &Stored, findings: &mut Findings| {
            let mut source = self.source(&file.text, findings);
            source.timers = systemd::timers(&played.units[&file.host], &source, &file.path, findings);
            on(&file.host, source)
        };
        if !played.brokers.is_empty() && (played.is_whole || self.inventory.hosts.is_empty() && templates.len() == 1) {
            return played.brokers.iter().map(|file| installed(file, findings)).collect();
        }

        if self.inventory.hosts.is_empty() {
            let context = self.context("", &shared);
            return templates.iter().map(|file| on("", self.filled(file, &context, findings))).collect();
        }

        let brokers = self.hosts(Role::Broker);
        let mut sources = Vec::new();
        for (index, host) in self.nodes().iter().enumerate() {
            let role = if brokers.contains(&host.as_str()) { Role::Broker } else { Role::Controller };
            let own: Vec<&Stored> = played.brokers.iter().filter(|file| file.host == *host).collect();
            if !own.is_empty() {
                sources.extend(own.iter().map(|file| installed(file, findings)));
            } else if let Some(template) = self.template(host, templates) {
                sources.push(on(host, self.filled(template, &self.context(host, &shared), findings)));
            } else {
                sources.push(on(host, self.variable_source(host, role, index, findings)));
            }
        }
        sources
    }

    /// Returns the canonical host name of an inventory entry.
    fn machine<'n>(&'n self, host: &'n str) -> &'n str {
        self.aliases.get(host).map_or(host, String::as_str)
    }

    /// Renders a template with a host's variables.
    pub(super) fn rendered(&self, (file, text): &(&str, impl AsRef<str>), context: &Value) -> Text {
        let text = text.as_ref();
        let first = Origin::new(file, 1);
        let limit = |line, what: &str| self.limits().reach(first.at(line), what);
        let Some((filled, numbers)) = jinja::fill(&self.environment, text, context, &limit) else {
            return Text::standing(text, &first);
        };

        let mut filled = Text::numbered(&filled, |index| first.at(numbers.get(index).copied().unwrap_or(index + 1)));
        if filled.has_gap {
            limit(1, &Text::limit());
        }

        for line in filled.lines.iter_mut().filter(|line| line.text.trim_end().ends_with('=')) {
            // Keep the placeholder: the value is unknown, not empty.
            let written =
                text.lines().nth(line.origin.line.saturating_sub(1)).and_then(|written| written.split_once('='));
            line.text.extend(written.map(|(_, value)| value).filter(|value| jinja::is_template(value)));
        }
        filled
    }

    /// Renders a task argument. Undefined variables become placeholders.
    pub(super) fn text(&self, text: &str, context: &Value) -> String {
        let mut text = text.to_owned();
        // The result may contain further variables.
        for _ in 0..ROUNDS {
            if !jinja::is_template(&text) {
                break;
            }
            match self.environment.render_str(&text, context.clone()) {
                Ok(filled) => text = filled,
                Err(_) if text.contains("{%") => return self.rendered(&("", &text), context).plain(),
                Err(_) => break,
            }
        }

        let mut filled = String::new();
        let mut rest = text.as_str();
        while let Some((before, opened)) = rest.split_once("{{")
            && let Some((inner, after)) = opened.split_once("}}")
        {
            let value = self.environment.render_str(&format!("{{{{{inner}}}}}"), context.clone()).ok();
            filled.push_str(before);
            filled.push_str(&value.filter(|value| !jinja::is_template(value)).unwrap_or_else(|| shell::open(inner)));
            rest = after;
        }
        filled + rest
    }

    /// Parses the properties of a file on a host.
    fn source(&self, text: &Text, findings: &mut Findings) -> Source {
        let mut text = text.clone();
        for line in &mut text.lines {
            line.text = self.named(&line.text).trim_end_matches('\n').to_owned();
        }

        let mut source = setup::source(&text, findings);
        let templates = self.templates.brokers.iter().chain(self.templates.ensembles);
        match templates.into_iter().find(|(file, _)| *file == source.file) {
            Some((_, text)) => {
                (source.end, source.is_standalone) = (text.lines().count().max(1), !text.contains("server."));
            }
            // A template may list servers that the importer cannot resolve.
            None => source.is_standalone &= text.is_shipped,
        }
        source
    }

    /// Renders a template and parses its properties.
    fn filled(&self, template: &File<'_>, context: &Value, findings: &mut Findings) -> Source {
        let mut text = self.rendered(template, context);
        // Even if the template renders as empty, errors about missing properties must point to it.
        text.append(Text::written("#", &Origin::new(template.0, 1)));
        self.source(&text, findings)
    }

    /// Replaces host aliases in `text` with their inventory names.
    fn named(&self, text: &str) -> String {
        let mut named = String::new();
        let mut word = String::new();
        for c in text.chars().chain(['\n']) {
            if c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_') {
                word.push(c);
                continue;
            }
            named.push_str(self.aliases.get(&word).unwrap_or(&word));
            word.clear();
            named.push(c);
        }
        named
    }

    /// Builds the configuration of a broker without a template, from variables named like broker properties.
    fn variable_source(&self, host: &str, role: Role, index: usize, findings: &mut Findings) -> Source {
        let place = self.inventory.hosts.iter().find(|entry| entry.name == host);
        let (file, line) = place.map_or(("", 1), |host| (host.file.as_str(), host.line));
        let variables = &self.known[host];
        let property = |key: &str, value: String| Property { line, key: key.to_owned(), value };
        let brokers = self.hosts(Role::Broker);

        // cp-ansible sizes Kafka's own topics alike (`roles/variables/vars/main.yml`).
        let names = ["kafka_broker_default_internal_replication_factor", "default_internal_replication_factor"];
        let wanted = names.iter().find_map(|name| variables.get(*name)).map(Value::to_string);
        let factor = match wanted.as_deref().map(str::parse::<usize>) {
            Some(Err(_)) => wanted.clone().unwrap_or_default(),
            parsed => brokers.len().min(parsed.and_then(Result::ok).unwrap_or(3)).max(1).to_string(),
        };
        let mut properties = vec![property("offsets.topic.replication.factor", factor.clone())];
        if wanted.is_some() {
            properties.push(property("transaction.state.log.replication.factor", factor));
        }

        let other = if role == Role::Broker { "kafka_controller_" } else { "kafka_broker_" };
        let is_for_others = |name: &str| {
            name.ends_with("_custom_properties") && (name.starts_with(other) || programs::is_kafka_companion(name))
        };

        // A dictionary of properties is more specific than a variable that is only named like one.
        let mut own = Vec::from_iter(variables.iter().filter(|(name, _)| !is_for_others(name)));
        own.sort_by_key(|(_, value)| value.kind() == ValueKind::Map);
        for (name, value) in own {
            options(&plain(name), value, &mut |key, value| properties.push(property(key, value)));
        }
        if let Some(connect) = self.connect_variable(variables) {
            properties.push(property("zookeeper.connect", self.named(&connect).trim().to_owned()));
        }

        let servers = self.hosts(Role::Server);
        let controllers = self.hosts(Role::Controller);
        let is_kraft = !controllers.is_empty()
            || properties.iter().any(|stated| stated.key == "controller.quorum.voters")
            || self.inventory.groups.iter().any(|group| group.name.to_lowercase().contains("kraft"))
            || servers.is_empty()
                && variables
                    .keys()
                    .any(|name| ["kraft", "quorum", "process_role"].iter().any(|word| plain(name).contains(word)));
        if is_kraft {
            for (key, value) in self.kraft_properties(host, role, &brokers, &controllers) {
                // The user's roles and voters replace the generated ones, as in a cluster of several inventories.
                if key == "node.id" || properties.iter().all(|stated| stated.key != key) {
                    properties.push(property(key, value));
                }
            }
        } else {
            properties.push(property("broker.id", self.node_id(host, index).to_string()));
            if !properties.iter().any(|property| property.key == "zookeeper.connect") {
                let colocated = if servers.is_empty() { brokers } else { servers };
                let colocated: Vec<&str> = colocated.into_iter().map(|host| self.machine(host)).collect();
                properties.push(property("zookeeper.connect", colocated.join(",")));
            }
        }

        if index == 0 {
            let text = "no `server.properties` template was given; broker settings come from Ansible variables";
            findings.note(NoteKind::InferredBrokers, Place { file, line }, text.to_owned());
        }
        Source::new(file, line, properties)
    }

    /// Returns the roles, the id and the voters of a KRaft node that has no template.
    fn kraft_properties(
        &self,
        host: &str,
        role: Role,
        brokers: &[&str],
        controllers: &[&str],
    ) -> [(&'static str, String); 3] {
        let roles = |host: &str| {
            let mut variables = self.known.get(host).into_iter().flatten();
            variables.find(|(name, _)| plain(name).ends_with("process_roles")).map(|(_, roles)| roles.to_string())
        };
        let is_voter = |host: &&&str| roles(host).is_none_or(|roles| roles.contains("controller"));
        let own = if controllers.is_empty() { brokers } else { controllers };
        let voters: Vec<&str> = own.iter().filter(is_voter).copied().collect();
        let number = |host: &str| {
            let at = |all: &[&str]| all.iter().position(|other| *other == host);
            let alone = || FIRST_CONTROLLER + at(controllers).unwrap_or_default();
            self.node_id(host, at(brokers).unwrap_or_else(alone))
        };

        // cp-ansible deploys a dynamic quorum (KIP-853) on request.
        let mut variables = self.known.get(host).into_iter().flatten();
        let is_dynamic = variables.any(|(name, value)| {
            name == "kraft_dynamic_quorum_enabled"
                && matches!(value.to_string().to_lowercase().as_str(), "true" | "yes" | "on" | "1")
        });
        let key = if is_dynamic { "controller.quorum.bootstrap.servers" } else { "controller.quorum.voters" };
        let entry = |host: &&str| {
            let address = format!("{}:9093", self.machine(host));
            if is_dynamic { address } else { format!("{}@{address}", number(host)) }
        };
        let listed = Vec::from_iter(voters.iter().map(entry));

        let usual = match (role, voters.contains(&host)) {
            (Role::Broker, true) => "broker,controller",
            (Role::Broker, false) => "broker",
            _ => "controller",
        };
        [
            ("process.roles", roles(host).unwrap_or_else(|| usual.to_owned())),
            ("node.id", number(host).to_string()),
            (key, listed.join(",")),
        ]
    }

    /// Returns the list of ZooKeeper servers in `zookeeper=10.0.0.1:2181` or a similarly named variable.
    fn connect_variable(&self, variables: &Variables) -> Option<String> {
        let is_list =
            |text: &str| text.split(',').all(|one| self.known.contains_key(one.trim()) || one.contains(":2181"));
        let is_its = |name: &str| {
            let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
            has(&["zookeeper", "zk"]) && !has(&["manager", "mirror", "schema", "exporter"])
        };
        let connect = variables.iter().filter(|(name, _)| is_its(&plain(name)));
        connect.map(|(_, value)| value.to_string()).find(|text| is_list(text))
    }

    /// Returns the id in a host's variables, or else `index + 1`.
    fn node_id(&self, host: &str, index: usize) -> usize {
        let names = ["broker_id", "kafka_broker_id", "node_id", "kafka_node_id", "kafka_id", "id"];
        let variables = self.known.get(host).into_iter().flatten();
        let mut named = variables.filter(|(name, _)| names.contains(&plain(name).as_str()));
        named.find_map(|(_, value)| value.as_usize()).unwrap_or(index + 1)
    }

    /// Returns the Kafka version on a host.
    pub(super) fn kafka(&self, host: &str) -> Option<Named> {
        let named = self.release(host, &["kafka"]).and_then(|(version, is_confluent)| {
            let image = if is_confluent { "confluentinc/cp-kafka" } else { "apache/kafka" };
            Image::new(format!("{image}:{version}")).kafka()
        });
        if named.is_some() {
            return named;
        }

        // Fall back to the version in the archive name: `.../kafka_2.13-3.6.1.tgz`.
        let variables = self.known.get(host).into_iter().flatten();
        let mut names = variables.filter_map(|(_, value)| value.as_str()?.split_once("kafka_2."));
        let version = names.find_map(|(_, rest)| rest.split_once('-'))?.1;
        Named::parse(version.trim_end_matches(|c: char| !c.is_ascii_digit()))
    }

    /// Returns the version that the variables specify, and whether it is a Confluent Platform version.
    fn release(&self, host: &str, programs: &[&str]) -> Option<(String, bool)> {
        let variables = self.known.get(host).or_else(|| self.known.values().next())?;
        let variables: BTreeMap<String, &Value> = variables.iter().map(|(name, value)| (plain(name), value)).collect();
        let own = programs.iter().find_map(|program| {
            let within = variables.get(*program).and_then(|value| value.get_attr("version").ok());
            within.filter(|version| !version.is_undefined()).or_else(|| {
                let names = ["_version", "_broker_version", "_release", "_ver"];
                names.iter().find_map(|end| variables.get(&format!("{program}{end}")).map(|value| (*value).clone()))
            })
        });
        if let Some(version) = own {
            return Some((version.to_string(), false));
        }

        if !programs.contains(&"kafka") {
            return None;
        }

        let names = [
            "confluent_package_version",
            "confluent_version",
            "confluent_platform_version",
            "confluent_full_package_version",
        ];
        let version = names.iter().find_map(|name| variables.get(*name))?;
        Some((version.to_string(), true))
    }
}

/// Converts a variable name to snake case.
fn plain(name: &str) -> String {
    let mut plain = String::new();
    for c in name.chars() {
        if c.is_ascii_uppercase()
            && plain.ends_with(|before: char| before.is_ascii_lowercase() || before.is_ascii_digit())
        {
            plain.push('_');
        }
        plain.push(c.to_ascii_lowercase());
    }
    plain
}

/// Whether a host variable's name suggests that the host runs a broker.
fn is_broker_variable(name: &str) -> bool {
    name.starts_with("kafka") || name.starts_with("broker")
}

/// Infers the role of a group's hosts from the group name.
fn role(name: &str) -> Option<Role> {
    let name = name.to_lowercase();
    let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
    if programs::is_kafka_companion(&name) {
        return None;
    }
    if has(&["zookeeper", "zk", "zoo"]) {
        Some(Role::Server)
    } else if has(&["controller", "voter"]) {
        Some(Role::Controller)
    } else if has(&["kafka", "broker"]) {
        Some(Role::Broker)
    } else {
        None
    }
}

/// Returns the facts that Ansible would gather on a host. Every address is represented by the host name.
fn facts(host: &str) -> Variables {
    let address = || Value::from_pairs([("address", host)]);
    let interface = || {
        let both = [("address", Value::from(host)), ("ipv4", address())];
        Value::from_pairs(both)
    };
    let short = if host.parse::<IpAddr>().is_ok() { host } else { host.split('.').next().unwrap_or(host) };
    let names = [("hostname", short), ("fqdn", host), ("nodename", host)];
    let mut facts: Vec<(String, Value)> =
        names.into_iter().map(|(name, value)| (name.to_owned(), Value::from(value))).collect();
    facts.extend(INTERFACES.iter().map(|name| ((*name).to_owned(), interface())));
    facts.push(("all_ipv4_addresses".to_owned(), [host, host].into_iter().collect()));

    let all = Value::from_pairs(facts.clone());
    let mut variables: Variables = facts.into_iter().map(|(name, value)| (format!("ansible_{name}"), value)).collect();
    variables.insert("ansible_facts".to_owned(), all);
    for (name, value) in [("inventory_hostname", host), ("inventory_hostname_short", short), ("ansible_host", host)] {
        variables.insert(name.to_owned(), Value::from(value));
    }
    variables
}

/// Maps each name or address that belongs to exactly one machine to that machine's canonical name.
fn aliases(known: &BTreeMap<String, Variables>) -> BTreeMap<String, String> {
    // Entries with the same SSH address and port are one machine, listed once per service.
    let mut first_by_target = BTreeMap::new();
    let mut machines: BTreeMap<String, String> = BTreeMap::new();
    for (host, variables) in known {
        let machine = ssh_target(variables).map_or(host, |target| *first_by_target.entry(target).or_insert(host));
        machines.insert(host.clone(), machine.clone());
    }

    let mut aliases: BTreeMap<&str, BTreeSet<&String>> = BTreeMap::new();
    for (host, variables) in known {
        for (name, value) in variables {
            let Some(text) = value.as_str().filter(|text| !is_local(text) && !known.contains_key(*text)) else {
                continue;
            };
            let is_address = text.parse::<IpAddr>().is_ok_and(|address| !address.is_unspecified());
            if is_address || ADDRESSES.contains(&name.as_str()) {
                aliases.entry(text).or_default().insert(&machines[host]);
            }
        }
    }

    let own = aliases.into_iter().filter(|(_, hosts)| hosts.len() == 1);
    let own = own.filter_map(|(alias, mut hosts)| Some((alias.to_owned(), hosts.pop_first()?.clone())));
    let mut aliases: BTreeMap<String, String> = own.collect();
    aliases.extend(machines);
    aliases
}

/// Returns the address and port that Ansible connects to, if the inventory gives a real IP address.
fn ssh_target(variables: &Variables) -> Option<(&str, Option<&Value>)> {
    let address = ADDRESSES.iter().find_map(|name| variables.get(*name)?.as_str())?;
    let port = ["ansible_port", "ansible_ssh_port"].iter().find_map(|name| variables.get(*name));
    // Different machines may share a placeholder such as `x.x.x.x`.
    (address.parse::<IpAddr>().is_ok_and(|ip| !ip.is_loopback() && !ip.is_unspecified())).then_some((address, port))
}

/// Expands the variables in `value`. Leaves it unchanged if they are undefined.
pub(super) fn resolved(environment: &Environment<'_>, value: &Value, context: &Value) -> Value {
    match value.kind() {
        ValueKind::String => {
            let text = value.to_string();
            if !jinja::is_template(&text) {
                return value.clone();
            }
            let whole = text.trim().strip_prefix("{{").and_then(|rest| rest.strip_suffix("}}"));
            let whole = whole.filter(|inner| !inner.contains("{{"));
            let result = match whole {
                Some(inner) => {
                    environment.compile_expression(inner).and_then(|expression| expression.eval(context.clone()))
                }
                None => environment.render_str(&text, context.clone()).map(Value::from),
            };
            result.ok().filter(|result| !result.is_undefined()).unwrap_or_else(|| value.clone())
        }
        ValueKind::Seq => {
            let items = value.try_iter().into_iter().flatten();
            items.map(|item| resolved(environment, &item, context)).collect()
        }
        ValueKind::Map => {
            let keys = value.try_iter().into_iter().flatten();
            let entry =
                |key: Value| (key.clone(), resolved(environment, &value.get_item(&key).unwrap_or_default(), context));
            Value::from_pairs(keys.map(entry))
        }
        _ => value.clone(),
    }
}

/// Extracts broker properties from a variable such as `kafka_num_partitions`, or from a map of properties.
fn options(name: &str, value: &Value, add: &mut dyn FnMut(&str, String)) {
    if value.kind() == ValueKind::Map {
        for key in value.try_iter().into_iter().flatten() {
            let held = value.get_item(&key).unwrap_or_default();
            let key = key.to_string();
            if held.kind() == ValueKind::Map && (name.contains("kafka") || name.contains("broker")) {
                options(name, &held, add);
            } else if key.contains('.') && !name.contains("zookeeper") && !name.starts_with("ansible") {
                add(&key, held.to_string());
            }
        }
        return;
    }

    let plain = name.strip_prefix("kafka_broker_").or(name.strip_prefix("kafka_")).unwrap_or(name);
    let key = match plain {
        "rack" | "broker_rack" | "availability_zone" | "zone" | "az" => "broker.rack".to_owned(),
        _ => plain.replace('_', "."),
    };
    let is_listed = name.starts_with("kafka_") && not_simulated(&key, &value.to_string()).is_some();
    let matters = is_modelled(&key) || key == "zookeeper.connect" || is_listed;
    if key.contains('.') && matters && value.kind() != ValueKind::Seq {
        add(&key, value.to_string());
    }
}

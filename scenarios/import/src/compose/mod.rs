//! Imports Docker Compose files: their services and the files they refer to.
//!
//! This module turns each service into a [`Container`].
//!
//! - [`project`] loads a project's files, with their overrides and includes.
//! - [`launch`] collects a service's command and mounts.
//! - [`variables`] reads env files and expands `${NAME}`.
//! - [`hosts`] joins the projects of several hosts into one cluster.
//! - [`scripts`] restates a script that starts containers as a Compose file or as manifests.

pub(crate) mod hosts;
mod launch;
pub(crate) mod project;
pub(crate) mod scripts;
pub(crate) mod variables;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use faultline_scenario::yaml::node::{Key, Node, Value};

use self::project::{Part, Project};
use self::variables::{Variables, fill};
use super::container::{Container, Mounted, Replicas, assign_property_files, sources};
use super::{Beside, Findings, Kind, Place, kind_as_written, supervisor};
use crate::assemble::several::File;
use crate::container::built::Built;
use crate::container::command;
use crate::container::images::Image;
use crate::container::launch::{Word, joined};
use crate::input::describe::Lines;
use crate::kubernetes::scheduling::Constraints;
use crate::mirror_maker::copies::{Other, Replicator};
use crate::properties::source::{Source, has_placeholder};
use crate::remarks::findings::{Hidden, holds_secrets};

/// Whether a YAML file is a compose file.
pub(super) fn is_compose(document: &Node) -> bool {
    services(document).is_some() || document.get("include").is_some() && document.get("apiVersion").is_none()
}

/// Returns the services map. In format version 1, that is the whole document.
pub(super) fn services(document: &Node) -> Option<&Node> {
    let is_service = |(_, node): &(Key, Node)| node.get("image").is_some() || node.get("build").is_some();
    if document.get("apiVersion").is_some() {
        return None;
    }
    document.get("services").or(Some(document).filter(|document| document.entries().iter().any(is_service)))
}

/// Returns the project's brokers, ZooKeeper servers and mirroring services, and its line mapping.
pub(super) fn read(
    files: &[File<'_>],
    own: &[File<'_>],
    read_file: Beside<'_>,
    findings: &mut Findings,
) -> (Vec<Source>, Vec<Source>, Vec<Replicator>, Lines) {
    let Services { mut containers, aliases, replicators, lines } = read_services(files, read_file, findings);
    assign_property_files(&mut containers, own, read_file, findings);
    let (brokers, servers) = sources(&containers, &aliases, findings);
    (brokers, servers, replicators, lines)
}

/// The services that a project runs.
pub(super) struct Services {
    pub(super) containers: Vec<Container>,
    /// The service that each further host name stands for.
    aliases: BTreeMap<String, String>,
    pub(super) replicators: Vec<Replicator>,
    pub(super) lines: Lines,
}

pub(super) fn read_services(files: &[File<'_>], read_file: Beside<'_>, findings: &mut Findings) -> Services {
    let project = Project::load(files, read_file, findings);
    let mut variables: Variables = [("PWD".to_owned(), ".".to_owned())].into();
    variables.extend(read_file(".env").iter().flat_map(|text| variables::read(text)));
    let mut reader =
        Reader { project: &project, index: Index::of(&project), variables, read_file, findings, unread: Vec::new() };

    let mut containers: Vec<(Container, bool)> = Vec::new();
    let mut aliases: BTreeMap<String, String> = BTreeMap::new();
    let mut replicators = Vec::new();
    let mut names = BTreeSet::new();
    for part in project.parts.iter().filter(|part| part.runs) {
        for (key, node) in services(&part.node).map_or(&[][..], Node::entries) {
            if !names.insert(&key.name) {
                continue;
            }
            if let Value::Scalar(text) = &node.value {
                let message = format!("`{}`: expected a map of settings, such as `image`, not `{text}`", key.name);
                reader.findings.error(Place { file: project.name(), line: key.at.line }, message);
            }
            let layers = reader.layers(&key.name);
            let named = ["container_name", "hostname"].into_iter().filter_map(|field| text_of(&layers, field));
            for alias in named.chain(network_aliases(&layers)) {
                aliases.insert(fill(alias, &reader.variables), key.name.clone());
            }
            let container = reader.service(&key.name, key.at.line, &layers);
            replicators.extend(reader.replicator(&layers, &container));
            containers.push((container, layers.iter().any(|node| node.get("profiles").is_some())));
        }
    }

    // Services with a profile run only when that profile is selected.
    if containers.iter().any(|(container, is_optional)| !is_optional && container.is_broker()) {
        containers.retain(|(_, is_optional)| !is_optional);
    }

    let containers: Vec<Container> = containers.into_iter().map(|(container, _)| container).collect();
    for replicator in &mut replicators {
        replicator.rename(&aliases);
    }
    Services { containers, aliases, replicators, lines: project.lines }
}

/// Returns the value of `field` from the first layer that sets it.
fn text_of<'a>(layers: &[&'a Node], field: &str) -> Option<&'a str> {
    layers.iter().find_map(|node| node.text(field))
}

/// Like [`text_of`], for a field that may also be a list of words.
fn words_of(layers: &[&Node], field: &str) -> Option<String> {
    layers.iter().map(|node| words(node, field)).find(|words| !words.is_empty())
}

/// Returns a service's network aliases and fixed addresses.
fn network_aliases<'a>(layers: &[&'a Node]) -> Vec<&'a str> {
    let networks = layers.iter().filter_map(|node| node.get("networks")).flat_map(Node::entries);
    let mut all = Vec::new();
    for (_, network) in networks {
        all.extend(network.text("ipv4_address"));
        if let Some(aliases) = network.get("aliases") {
            aliases.scalars(&mut all);
        }
    }
    all
}

/// Directory in which the `apache/kafka` image, and images derived from it, look for user configuration.
const APACHE_CONFIG_DIR: &str = "/mnt/shared/config";
/// File names that identify a broker or ZooKeeper configuration in any directory.
const CONFIGURATIONS: &[&str] = &["/server.properties", "/zoo.cfg", "/zookeeper.properties"];

/// The services of a project, indexed so that reading each one does not search the others.
#[derive(Default)]
struct Index<'a> {
    /// By the address of their document, since paths can repeat, and their name.
    services: BTreeMap<(*const Part, &'a str), &'a Node>,
    /// The first that builds each image.
    builders: BTreeMap<&'a str, &'a Node>,
}

impl<'a> Index<'a> {
    fn of(project: &'a Project) -> Self {
        let mut index = Self::default();
        for part in &project.parts {
            for (key, node) in services(&part.node).map_or(&[][..], Node::entries) {
                index.services.entry((std::ptr::from_ref(part), &key.name)).or_insert(node);
                if let (Some(_), Some(image)) = (node.get("build"), node.text("image")) {
                    index.builders.entry(image).or_insert(node);
                }
            }
        }
        index
    }

    fn service(&self, part: &'a Part, name: &'a str) -> Option<(&'a Part, &'a Node)> {
        Some((part, *self.services.get(&(std::ptr::from_ref(part), name))?))
    }
}

/// Reader of services and the files they refer to.
struct Reader<'a, 'f> {
    project: &'a Project,
    index: Index<'a>,
    variables: Variables,
    read_file: Beside<'a>,
    findings: &'f mut Findings,
    /// The unread lines of the current service.
    unread: Vec<(usize, Hidden, String)>,
}

impl<'a> Reader<'a, '_> {
    fn service(&mut self, name: &str, line: usize, layers: &[&'a Node]) -> Container {
        let text = |field: &str| text_of(layers, field).map(|text| fill(text, &self.variables));
        let image = Image::new(text("image").unwrap_or_default());
        let builders: Vec<&Node> = layers.iter().copied().chain(self.builder(layers)).collect();
        let built = Built::find(self.project.name(), &builders, &image, &self.variables, self.read_file);
        let image = built.as_ref().and_then(Built::base).unwrap_or(image);
        let deployed = layers.iter().find_map(|node| node.get("deploy")?.text("replicas"));
        let replicas = deployed.map(|count| fill(count, &self.variables)).or_else(|| text("scale"));

        let environment = self.merged_environment(layers, built.as_ref(), line);
        let launch = self.launch(layers, built.as_ref(), &environment);
        let command = self.command(layers, &launch.main.words, built.as_ref());

        if replicas.as_deref().is_some_and(has_placeholder) {
            self.unread.push((line, Hidden::SERVERS, format!("the number of replicas of `{name}` is a placeholder")));
        }

        let replicas = replicas.and_then(|count| count.parse().ok()).unwrap_or(1);
        // A service with a literal broker or node id cannot have a second replica.
        let is_id = |name: &str| name.ends_with("BROKER_ID") || name.ends_with("NODE_ID");
        let has_id = environment.iter().any(|(name, value, _)| is_id(name) && value.trim().parse::<u16>().is_ok());

        let mut container = Container {
            file: self.project.name().to_owned(),
            line,
            name: name.to_owned(),
            image,
            environment,
            replaces_entry: words_of(layers, "entrypoint").is_some(),
            command,
            launch: Rc::new(launch),
            replicas: Replicas::FromOne(replicas),
            is_counted: has_id,
            on_host: layers.iter().any(|node| node.text("network_mode") == Some("host")),
            constraints: self.constraints(layers),
            region: None,
            // A restarted container keeps its files.
            is_ephemeral: false,
            ..Container::default()
        };

        // Confluent's images regenerate the file, unless the command bypasses their entry script.
        let is_started_by_hand =
            container.command.contains("server-start") && container.command.contains(".properties");
        if (!container.image.is_confluent() || is_started_by_hand && !container.is_broker()) && !container.is_tool() {
            container.mounted = self.mounted(layers, &container).or_else(|| self.copied(built.as_ref()?, &container));
            container.read_variables(self.findings);
        }
        container.run_commands(self.read_file);
        if container.is_broker() {
            let signal = built.as_ref().and_then(|built| built.file.stop_signal.as_deref());
            let place = Place { file: self.project.name(), line };
            container.timers = supervisor::compose::read(place, layers, signal, &self.variables, self.findings);
        }
        container.unread = std::mem::take(&mut self.unread);
        container
    }

    /// Returns the variables of a service's Dockerfile and of all its layers, without those that a layer overrides.
    fn merged_environment(
        &mut self,
        layers: &[&Node],
        built: Option<&Built>,
        line: usize,
    ) -> Vec<(String, String, usize)> {
        let mut environment: Vec<(String, String, usize)> = Vec::new();
        for node in layers.iter().rev() {
            let own = self.environment(node);
            environment.retain(|(name, ..)| !own.iter().any(|(other, ..)| other == name));
            environment.extend(own);
        }
        if let Some(built) = built {
            let own = built.file.variables.iter().rev().map(|(name, value)| (name.clone(), value.clone(), line));
            let own = own.filter(|(name, ..)| !environment.iter().any(|(other, ..)| other == name));
            let own: Vec<_> = own.collect();
            environment.splice(0..0, own);
        }
        environment
    }

    /// Returns a service's entry point and command, followed by the scripts that they call.
    fn command(&self, layers: &[&Node], words: &[Word], built: Option<&Built>) -> String {
        let mut command = joined(words);

        // A user script may start the server.
        let called = command.split([' ', '\n', '"', '\'']).filter(|word| word.ends_with(".sh"));
        let of_built = |path: &str| built?.inside(path, self.read_file);
        let scripts = called.filter_map(|path| self.inside(layers, path).or_else(|| of_built(path)));
        let does = |text: &String| command::starts_server(text) || command::runs_tool(text);
        let scripts: Vec<String> = scripts.map(|(_, text)| text).filter(does).collect();
        for script in &scripts {
            command.extend(["\n", script]);
        }
        command
    }

    /// Reads Swarm's `deploy.placement`: constraints such as `node.labels.zone == a`, and `spread` preferences.
    fn constraints(&self, layers: &[&Node]) -> Constraints {
        let mut constraints = Constraints::default();
        let placement = layers.iter().find_map(|node| node.get("deploy")?.get("placement"));
        let list = |key| placement.and_then(|placement| placement.get(key)).map_or(&[][..], Node::items);
        let place = |item: &Node| Place { file: self.project.name(), line: item.at.line };
        for item in list("constraints") {
            if let Some((label, site)) = fill(item.scalar().unwrap_or_default(), &self.variables).split_once("==") {
                constraints.confine(place(item), label.trim(), &[site.trim()]);
            }
        }

        for (item, label) in list("preferences").iter().filter_map(|item| Some((item, item.text("spread")?))) {
            constraints.spread_over(place(item), label, None);
        }
        constraints
    }

    /// Returns the service that builds this service's image.
    fn builder(&self, layers: &[&Node]) -> Option<&'a Node> {
        self.index.builders.get(text_of(layers, "image")?).copied()
    }

    /// Returns the definitions of a service and of the services it extends, last file first.
    fn layers(&self, name: &'a str) -> Vec<&'a Node> {
        let mut layers: Vec<&'a Node> = Vec::new();
        for part in self.project.parts.iter().rev().filter(|part| part.runs) {
            let mut next = self.index.service(part, name);
            while let Some((part, node)) = next.take() {
                if layers.iter().any(|layer| std::ptr::eq(*layer, node)) {
                    break;
                }
                layers.push(node);
                let Some(extends) = node.get("extends") else { break };
                let base = extends.scalar().or(extends.text("service"));
                let home = self.project.home(part, extends);
                next = home.zip(base).and_then(|(home, base)| self.index.service(home, base));
            }
        }
        layers
    }

    /// Returns the variables from `env_file`, followed by those from `environment`.
    fn environment(&mut self, node: &Node) -> Vec<(String, String, usize)> {
        let own = node.get("environment").map(|node| environment(node, &self.variables)).unwrap_or_default();
        let named = node.get("env_file").map_or(&[][..], |node| match &node.value {
            Value::List(files) => files,
            _ => std::slice::from_ref(node),
        });

        let mut variables: Vec<(String, String, usize)> = Vec::new();
        for named in named {
            let Some(path) = named.scalar().or(named.text("path")).map(|path| fill(path, &self.variables)) else {
                continue;
            };
            match (self.read_file)(&path) {
                // Findings about these variables point to the `env_file` line.
                Some(text) => {
                    for (name, value) in variables::read(&text) {
                        variables.retain(|(other, ..)| *other != name);
                        variables.push((name, fill(&value, &self.variables), named.at.line));
                    }
                }
                // The service's own variables override those of the file.
                None if !holds_secrets(&path) && named.text("required") != Some("false") => {
                    self.unread.push((named.at.line, Hidden::Defaults, format!("`{path}` cannot be read")));
                }
                None => {
                    let text = format!("`{path}` cannot be read; skipping its variables");
                    self.findings.assume(Place { file: self.project.name(), line: named.at.line }, text);
                }
            }
        }

        variables.retain(|(name, ..)| !own.iter().any(|(other, ..)| other == name));
        variables.extend(own);
        variables
    }

    /// Returns the bind mounts as host path, container path and line.
    fn volumes(&self, layers: &[&Node]) -> Vec<(String, String, usize)> {
        let lists = layers.iter().filter_map(|node| node.get("volumes")).map(|node| &node.value);
        let volumes = lists.flat_map(|list| if let Value::List(volumes) = list { &volumes[..] } else { &[] });
        let read = |volume: &Node| {
            let (from, to) = match volume.scalar() {
                Some(text) => {
                    let text = fill(text, &self.variables);
                    let mut parts = text.split(':').map(str::to_owned);
                    (parts.next(), parts.next())
                }
                None => (volume.text("source").map(str::to_owned), volume.text("target").map(str::to_owned)),
            };
            Some((from?, to?.trim_end_matches('/').to_owned(), volume.at.line))
        };
        volumes.filter_map(read).collect()
    }

    /// Returns the user's file that is mounted as the process's configuration, at the image's default path or at the
    /// path in its command.
    fn mounted(&mut self, layers: &[&Node], container: &Container) -> Option<Mounted> {
        // Prefer the file that the command refers to.
        let words = container.command.split([' ', '\n', '"', '\'']);
        for path in words.filter(|word| word.ends_with(".properties")) {
            let Some((name, text)) = self.inside(layers, path) else { continue };
            if !matches!(kind_as_written(&name, &text), Some(Kind::Broker | Kind::Ensemble)) {
                continue;
            }
            if let Some(mounted) = Mounted::read(container.line, &name, &text, self.findings) {
                return Some(mounted);
            }
        }

        for (from, to, line) in self.volumes(layers) {
            let is_file = to.ends_with(".properties") || to.ends_with(".cfg");
            let names = if ["/conf", "/config"].iter().any(|dir| to.ends_with(dir)) {
                [format!("{from}/zoo.cfg"), format!("{from}/server.properties")]
            } else if CONFIGURATIONS.iter().any(|name| to.ends_with(name))
                || is_file && (container.command.contains(&to) || container.image.is_own())
            {
                [from, String::new()]
            } else {
                continue;
            };
            for name in names.iter().filter(|name| !name.is_empty()) {
                let Some((name, text)) = self.on_host(name, line) else {
                    if to.ends_with("/server.properties") {
                        self.unread.push((line, Hidden::Settings, format!("the mounted file `{name}` cannot be read")));
                    }
                    continue;
                };
                if let Some(mounted) = Mounted::read(line, name, &text, self.findings) {
                    return Some(Mounted { merges: to == APACHE_CONFIG_DIR, ..mounted });
                }
            }
        }
        None
    }

    /// Reads a file by its path on the Docker host. An absolute path is matched by its suffix against the project's
    /// files.
    fn on_host<'p>(&mut self, path: &'p str, line: usize) -> Option<(&'p str, String)> {
        if let Some(text) = (self.read_file)(path) {
            return Some((path, text));
        }
        let ends = path.match_indices('/').map(|(at, _)| &path[at + 1..]);
        let mut ends = ends.filter(|end| path.starts_with(['/', '~', '$']) && end.contains('/'));
        let (end, text) = ends.find_map(|end| Some((end, (self.read_file)(end)?)))?;
        self.findings
            .assume(Place { file: self.project.name(), line }, format!("using `{end}` next to this file for `{path}`"));
        Some((end, text))
    }

    /// Returns the configuration that is copied into a service's image. Environment variables override it.
    fn copied(&mut self, built: &Built, container: &Container) -> Option<Mounted> {
        let named = container.command.split([' ', '\n', '"', '\'']).filter(|word| word.ends_with(".properties"));
        let paths = named.chain(CONFIGURATIONS.iter().copied());
        let found = paths.filter_map(|path| built.inside(path, self.read_file));
        let (name, text) = found
            .into_iter()
            .find(|(name, text)| matches!(kind_as_written(name, text), Some(Kind::Broker | Kind::Ensemble)))?;
        let mounted = Mounted::read(container.line, &name, &text, self.findings)?;
        Some(Mounted { merges: container.image.is_own(), ..mounted })
    }

    /// Returns the local name and the contents of the file that a service sees at `path`.
    fn inside(&self, layers: &[&Node], path: &str) -> Option<(String, String)> {
        self.volumes(layers).into_iter().find_map(|(from, to, _)| {
            let name = format!("{from}{}", path.strip_prefix(&to)?);
            let text = (self.read_file)(&name)?;
            Some((name, text))
        })
    }

    /// Returns the service's replication setup, if it mirrors between clusters.
    fn replicator(&self, layers: &[&Node], container: &Container) -> Option<Replicator> {
        let words: Vec<&str> =
            container.command.split([' ', '\n', '"', '\'']).filter(|word| !word.is_empty()).collect();
        let servers = |text: &str| -> Vec<String> { text.split(',').map(|server| server.trim().to_owned()).collect() };
        let behind = |name: &str| words.iter().position(|word| word.contains(name)).and_then(|at| words.get(at + 1));
        if let Some(path) = behind("connect-mirror-maker") {
            let dir = container.launch.main.dir.trim_end_matches('/');
            let in_dir = || self.inside(layers, &project::normal(&format!("{dir}/{path}")));
            let (name, text) = self.inside(layers, path).or_else(in_dir)?;
            let source = Source::read(&name, &text, &mut Findings::default());
            return (kind_as_written(&name, &text) == Some(Kind::MirrorMaker)).then_some(Replicator::Found(source));
        }

        let is_called = |word: &str| container.name.contains(word) || container.image.program().contains(word);
        let is_replicator = ["replicator", "mirror"].into_iter().any(is_called)
            || words.iter().any(|word| word.ends_with("mirror-maker"));
        if !is_replicator {
            return None;
        }

        let of_file = |option: &str| {
            let (name, text) = self.inside(layers, behind(option)?)?;
            let source = Source::read(&name, &text, &mut Findings::default());
            source.value("bootstrap.servers").map(servers)
        };
        let variable =
            |name: &str| container.environment.iter().find(|(other, ..)| other == name).map(|(_, value, _)| value);
        Some(Replicator::Other(Other {
            name: container.name.clone(),
            file: container.file.clone(),
            line: container.line,
            from: of_file("--consumer.config").unwrap_or_default(),
            to: of_file("--producer.config")
                .or_else(|| variable("CONNECT_BOOTSTRAP_SERVERS").map(|text| servers(text)))
                .unwrap_or_default(),
        }))
    }
}

/// Returns a field that is either a string or a list of words, as one string.
pub(super) fn words(service: &Node, field: &str) -> String {
    let items = service.get(field).map_or_else(Vec::new, |node| match &node.value {
        Value::List(items) => items.iter().filter_map(Node::scalar).collect(),
        _ => node.scalar().into_iter().collect(),
    });
    items.join(" ")
}

/// Parses environment variables from a map or a list of `NAME=value`.
pub(super) fn environment(node: &Node, variables: &Variables) -> Vec<(String, String, usize)> {
    let text = |node: &Node| node.scalar().map_or_else(String::new, |text| fill(text, variables));
    match &node.value {
        Value::Map(entries) => entries.iter().map(|(key, node)| (key.name.clone(), text(node), key.at.line)).collect(),
        Value::List(items) => {
            let split = |item: &Node| {
                let text = text(item);
                let (name, value) = text.split_once('=')?;
                Some((name.trim().to_owned(), value.to_owned(), item.at.line))
            };
            items.iter().filter_map(split).collect()
        }
        Value::Scalar(_) => Vec::new(),
    }
}

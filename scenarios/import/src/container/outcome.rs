//! Turns the state in which a container's commands leave it into the settings of its server.
//!
//! The commands either start the server with a file, or hand over to the image's entry point, which reads the exported
//! variables and a file at a path of its own. A file is complete if it comes from the user. Of a file in the image, only
//! the lines that the commands have written are known.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::launch::{Content, Step, Word};
use super::run::{Run, Runner};
use super::{Container, Mounted, Replicas, command, programs};
use crate::census::statements::Setting;
use crate::properties::Property;
use crate::properties::source::{Source, has_placeholder};
use crate::remarks::findings::{Hidden, RACKS};
use crate::setup::{self, Origin, Text, paths, start};
use crate::{Beside, Findings, ImportError, Kind, Note, NoteKind, Place, kind_of_options};

/// Maximum number of pods of a StatefulSet whose commands run with their own name.
const MAX_PODS: usize = 100;

/// The effect of a container's commands on one of its replicas.
#[derive(Clone, Default)]
pub(crate) struct Outcome {
    /// The variables that reach the image's entry point, if the commands hand over to it.
    environment: Option<Vec<(String, String, usize)>>,
    /// The entry point and its arguments.
    pub(super) argv: Vec<String>,
    /// The kind of server that the commands start themselves.
    pub(super) starts: Option<Kind>,
    /// Whether the commands run one of Kafka's tools, and no server.
    pub(super) is_tool: bool,
    /// The server's whole file, and its kind.
    file: Option<(Kind, Source)>,
    /// Whether variables may be applied on top of `file`.
    merges: bool,
    /// The properties that the commands have written to a file of the image, and their `--override`s.
    pub(super) written: Source,
    /// The properties of that file that are still as Kafka ships them, if it started as that file.
    shipped: Option<Vec<Property>>,
    /// The hosts of the ZooKeeper servers that the mounted file lists before the commands run.
    pub(super) listed_hosts: Vec<String>,
    notes: Vec<Note>,
    errors: Vec<ImportError>,
}

impl Container {
    /// Runs the container's commands, if it may be a server, and applies the outcome for its first replica.
    pub(crate) fn run_commands(&mut self, read_file: Beside<'_>) {
        if self.launch.is_empty() && !self.has_hooks() || !self.may_be_server() {
            return;
        }

        // A script in place of the image's entry point is the container's command.
        let entry_point = self.image.scripts().first().filter(|path| self.launch.replaces(path));
        if let Some(path) = entry_point.filter(|_| self.launch.main.words.is_empty() && self.image.is_confluent()) {
            let word = Word { text: (*path).to_owned(), origin: Origin::new(&self.file, self.line) };
            Rc::make_mut(&mut self.launch).main.words.push(word);
        }

        Rc::make_mut(&mut self.launch).has_known_image |= !self.image.is_own();
        let launch = Rc::clone(&self.launch);
        let file = self.file.clone();
        let runner = Runner::new(&launch, &file, self.line, self.release(), read_file);
        let mut pods = Vec::new();
        if let Replicas::Ordinals { .. } = self.replicas {
            pods.extend(self.replicas.names(&self.name).into_iter().take(MAX_PODS).map(Some));
        }
        // One run with an unknown name stands for the other replicas.
        if pods.is_empty() || pods.len() < self.replicas.count() {
            pods.push(None);
        }
        let runs = Vec::from_iter(pods.iter().map(|pod| (runner.run(pod.as_deref()), pod.as_deref())));
        if !launch.is_empty() {
            self.outcomes = runs.iter().map(|(run, pod)| self.outcome(&runner, run, *pod)).collect();
            self.apply(0);
        }

        let mut findings = Findings::default();
        for (index, (run, pod)) in runs.iter().enumerate() {
            self.replica(index).report_hooks(&runner, run, *pod, &mut findings);
        }
        self.hook_notes = findings.assumptions;
    }

    /// Returns the container as its commands leave the replica with this index.
    pub(super) fn replica(&self, index: usize) -> Self {
        let mut replica = self.clone();
        replica.apply(index);
        replica
    }

    fn apply(&mut self, index: usize) {
        let Some(outcome) = self.outcomes.get(index).or(self.outcomes.last()) else { return };
        self.environment.clone_from(outcome.environment.as_ref().unwrap_or(&self.launch.main.environment));
        if let Some((kind, source)) = outcome.file.clone() {
            let line = self.mounted.as_ref().map_or(self.line, |mounted| mounted.line);
            self.mounted = Some(Mounted { line, kind, source, merges: outcome.merges });
        }
        self.outcome = outcome.clone();
    }

    fn may_be_server(&self) -> bool {
        let is_suggested = self.image.is_kafka() || programs::is_broker(&self.name) || self.is_named_broker();
        let only_runs_tools = self.is_tool() && command::runs_tool(&self.command);
        self.is_broker()
            || self.is_zookeeper()
            || command::starts_server(&self.command)
            || (is_suggested || self.image.program().is_empty()) && !only_runs_tools && !self.is_kafka_companion()
    }

    fn outcome(&self, runner: &Runner<'_>, run: &Run, pod: Option<&str>) -> Outcome {
        if run.is_tool {
            return Outcome { is_tool: true, ..Outcome::default() };
        }

        let mut findings = Findings { assumptions: run.remarks.clone(), ..Findings::default() };
        let mut outcome = Outcome { environment: self.exported(run), ..Outcome::default() };

        // A container that starts both servers counts as a broker.
        let is_of_zookeeper = |path: &str, text: &Text| match kind_of_options("", &text.plain()) {
            Some(kind @ (Kind::Broker | Kind::Ensemble)) => kind == Kind::Ensemble,
            _ => ["zoo", "zk"].iter().any(|word| paths::name(path).contains(word)),
        };
        let broker = run.started.iter().rfind(|file| !is_of_zookeeper(&file.path, &file.text));
        let is_zookeeper = self.is_zookeeper() && !self.is_broker();
        let is_only_zookeeper = is_zookeeper || run.handover.is_none() && !self.is_broker();
        if let Some(started) = broker.or(run.started.last().filter(|_| is_only_zookeeper)) {
            let kind = if broker.is_some() { Kind::Broker } else { Kind::Ensemble };
            outcome.starts = Some(kind);
            self.read_file(kind, &started.text, &mut outcome, &mut findings);
            if outcome.file.is_none() && self.launch.given_file.is_none() && is_understood(&findings.assumptions) {
                let is_written = run.files.iter().any(|(path, _)| *path == started.path);
                self.report_missing_file(&started.path, is_written, &mut findings);
            }
        } else {
            outcome.argv = run.handover.as_ref().map(|handover| handover.argv.clone()).unwrap_or_default();
            let is_read = |(path, text): &&(String, Text)| {
                is_of_zookeeper(path, text) == is_zookeeper && self.image.reads(path, &outcome.argv)
            };
            let text = run.changed.iter().rfind(is_read).map_or(&run.unnamed, |(_, text)| text);
            let kind = if is_zookeeper { Kind::Ensemble } else { Kind::Broker };
            self.read_file(kind, text, &mut outcome, &mut findings);
            self.read_arguments(&mut outcome, &mut findings);
            if self.launch.is_whole && run.handover.is_none() && !is_zookeeper && runner.mentions_broker() {
                let problem = "with this container's variables, its start script does not reach `kafka-server-start`";
                findings.unread(Place { file: &self.file, line: self.line }, Hidden::Edited(None), problem);
            }
        }

        // The variables may still override the lines of a file in the image.
        if outcome.starts.is_none() {
            findings.assumptions.retain(|note| !matches!(note.kind, NoteKind::Final(_)));
        }

        // A script that was not understood may turn the variables into properties, as most images' scripts do.
        let is_understood = is_understood(&findings.assumptions);
        let is_final = outcome.starts.is_some() && (self.launch.is_whole || !self.image.is_own()) && is_understood;
        let is_shared = self.image.is_apache_kafka() && outcome.starts.is_none();
        let merged = self.mounted.as_ref().map_or(self.image.is_own(), |mounted| mounted.merges);
        outcome.merges = !is_final && (merged || is_shared || self.image.merges());
        if is_understood {
            self.report_conflicts(&outcome, is_final, &mut findings);
        } else if runner.mentions("broker.rack")
            && outcome.file.as_ref().map_or(&outcome.written, |(_, source)| source).option("broker.rack").is_none()
        {
            let place = Place { file: &self.file, line: self.line };
            findings.unread(place, RACKS, "a command that is not followed may set `broker.rack`");
        }

        for source in outcome.file.iter_mut().map(|(_, source)| source).chain([&mut outcome.written]) {
            settle_servers(source, pod);
            self.keep_short_names(source);
        }

        let given = self.mounted.iter().flat_map(|mounted| &mounted.source.properties);
        let servers = given.filter(|property| property.key.starts_with("server."));
        outcome.listed_hosts = servers.filter_map(|it| Some(it.value.split_once(':')?.0.to_owned())).collect();
        Outcome { notes: findings.assumptions, errors: findings.errors, ..outcome }
    }

    /// Keeps the mounted file's name for each ZooKeeper server whose address the commands have only qualified, since
    /// faults refer to the hosts by those names.
    fn keep_short_names(&self, source: &mut Source) {
        let Some(mounted) = &self.mounted else { return };
        for property in source.properties.iter_mut().filter(|property| property.key.starts_with("server.")) {
            let given = mounted.source.value(&property.key).and_then(|value| value.split_once(':'));
            if let (Some((short, _)), Some((long, ports))) = (given, property.value.split_once(':'))
                && long.strip_prefix(short).is_some_and(|domain| domain.starts_with('.'))
            {
                property.value = format!("{short}:{ports}");
            }
        }
    }

    /// Returns the variables at the handover. One that the commands have not changed stays as it is declared.
    fn exported(&self, run: &Run) -> Option<Vec<(String, String, usize)>> {
        let exported = &run.handover.as_ref()?.environment;
        let is_unchanged = |name: &str| {
            let value = |all: &[start::Variable]| all.iter().rfind(|it| it.name == name).map(|it| it.value.clone());
            value(exported) == value(&run.environment)
        };

        let mut all = self.launch.main.environment.clone();
        // The shell drops a variable whose name is not an identifier, but an entry point still receives it.
        all.retain(|(name, ..)| is_unchanged(name) || !faultline_shell::is_name(name));
        for variable in exported.iter().filter(|variable| !is_unchanged(&variable.name)) {
            let line = if *variable.origin.file == self.file { variable.origin.line } else { self.line };
            all.push((variable.name.clone(), variable.value.clone(), line));
        }
        Some(all)
    }

    /// Stores the server's file in `outcome`: as a whole, or else the lines that the commands have written to it.
    fn read_file(&self, kind: Kind, text: &Text, outcome: &mut Outcome, findings: &mut Findings) {
        // The note on shipped settings would be on every image.
        let mut source = setup::source(&Text { is_shipped: false, ..text.clone() }, findings);
        let needed: &[&str] = if kind == Kind::Broker { &["zookeeper.connect", "process.roles"] } else { &["dataDir"] };
        let is_generated = self.image.is_confluent() && outcome.starts.is_none();
        if !text.is_shipped && !text.has_gap && !is_generated && needed.iter().any(|key| source.option(key).is_some()) {
            outcome.file = Some((kind, source));
            return;
        }

        if text.is_shipped {
            outcome.shipped = Some(start::take_shipped(&mut source, self.release().as_ref()));
        }
        outcome.written = source;
    }

    /// Adds the `--override`s that an entry point passes on, or that come with a file that was not found.
    fn read_arguments(&self, outcome: &mut Outcome, findings: &mut Findings) {
        let options = outcome.argv.windows(2).filter(|pair| pair[0] == "--override");
        let options = options.filter_map(|pair| pair[1].split_once('='));
        for (key, value) in options {
            outcome.written.elsewhere.insert(key.to_owned(), self.file.clone());
            outcome.written.properties.push(Property { line: self.line, key: key.to_owned(), value: value.to_owned() });
        }

        if let [program, arguments @ ..] = &outcome.argv[..]
            && program.contains("-server-start")
            && let Some(path) = arguments.iter().find(|word| !word.starts_with('-'))
            && self.launch.given_file.is_none()
        {
            self.report_missing_file(path, false, findings);
        }
    }

    /// Reports that the server starts with a file that is not known, although the user has supplied it.
    fn report_missing_file(&self, path: &str, is_written: bool, findings: &mut Findings) {
        let is_supplied = self.launch.main.mounts.iter().any(|mount| mount.relative(path).is_some());
        let is_of_other_stage = self.launch.build.iter().any(|step| {
            matches!(step, Step::Copy(mount) if matches!(mount.content, Content::Unknown) && mount.relative(path).is_some())
        });
        let place = Place { file: &self.file, line: self.line };
        if (is_supplied || is_of_other_stage) && !is_written {
            findings.unread(place, Hidden::Settings, format!("the server starts with `{path}`, which cannot be read"));
        } else if self.mounted.is_some() {
            let problem = format!("the server starts with `{path}`, which is not known to be the mounted file");
            findings.unread(place, Hidden::Settings, problem);
        }
    }

    /// Reports the deciding settings on which a variable and the image's file differ, unless the image is known to
    /// prefer the variable.
    fn report_conflicts(&self, outcome: &Outcome, is_final: bool, findings: &mut Findings) {
        if outcome.file.is_some() || outcome.starts.is_none() && self.image.merges() {
            return;
        }

        let environment = outcome.environment.as_ref().unwrap_or(&self.launch.main.environment);
        for variable in environment.iter().filter_map(|variable| self.broker_property(variable)) {
            let Some(setting) = Setting::OF_BROKERS.into_iter().find(|it| it.property() == variable.key) else {
                continue;
            };
            let shipped = outcome.shipped.as_ref().map(|all| all.iter().find(|it| it.key == variable.key));
            let problem = match (outcome.written.option(&variable.key), shipped) {
                (Some(own), _) | (None, Some(Some(own))) if own.value.trim() == variable.value.trim() => continue,
                (Some(_), _) if outcome.starts.is_some() || self.image.is_confluent() => continue,
                (Some(_), _) => format!("both this variable and a command set `{}`", variable.key),
                (None, Some(_)) if is_final => format!("no command passes `{}` on to the server", variable.key),
                (None, _) => continue,
            };
            findings.unread(Place { file: &self.file, line: variable.line }, Hidden::One(setting), problem);
        }
    }

    /// Returns the properties of the image's file that are still as Kafka ships them and differ from its defaults.
    pub(super) fn shipped(&self) -> Option<Vec<Property>> {
        let matters = |property: &&Property| match property.key.as_str() {
            // An edit of the id may have left it as it was, but an image's own file seldom has that one.
            key @ ("broker.id" | "node.id") => self.command.contains(key) && (key == "node.id") == self.is_kraft(),
            "process.roles" => self.is_kraft(),
            key => {
                ["offsets.topic.", "transaction.state.", "group.initial."].iter().any(|start| key.starts_with(start))
            }
        };
        let shipped = self.outcome.shipped.as_ref().filter(|_| self.mounted.is_none())?;
        Some(shipped.iter().filter(matters).map(|property| Property { line: self.line, ..property.clone() }).collect())
    }

    /// Adds the properties that the commands have written to a file of the image.
    pub(super) fn add_written(&self, source: &mut Source) {
        let written = &self.outcome.written;
        let prefers_variables = self.image.merges() && self.outcome.starts.is_none();
        for property in written.options() {
            let is_variable = |variable| self.broker_property(variable).is_some_and(|it| it.key == property.key);
            // An unknown value usually comes from the variable of the same name.
            let is_open = has_placeholder(&property.value) && !is_deciding(&property.key);
            if !(prefers_variables || is_open) || !self.environment.iter().any(is_variable) {
                source.elsewhere.insert(property.key.clone(), written.place(&property.key).file.to_owned());
                source.properties.push(property.clone());
            }
        }
    }

    /// Returns whether a command that is not followed may change any setting, and so may also set the id.
    pub(super) fn has_unread_command(&self) -> bool {
        !is_understood(&self.outcome.notes)
    }

    /// Returns whether the commands give the first two replicas different ids.
    pub(super) fn numbers_its_pods(&self) -> bool {
        let id = |index| {
            let source = self.replica(index).broker(&BTreeMap::new());
            source.value("node.id").or(source.value("broker.id")).map(str::to_owned)
        };
        id(0) != id(1)
    }

    /// Reports what the commands of the replicas have left open.
    pub(super) fn report_commands(&self, findings: &mut Findings) {
        let is_of_brokers =
            |note: &Note| matches!(note.kind, NoteKind::Unread(Hidden::One(_) | Hidden::Settings | Hidden::Edited(_)));
        findings.errors.extend(self.outcomes.iter().flat_map(|outcome| &outcome.errors).cloned());
        let notes = self.outcomes.iter().flat_map(|outcome| &outcome.notes).chain(&self.hook_notes);
        for note in notes.filter(|note| self.is_broker() || !is_of_brokers(note)) {
            if !findings.assumptions.contains(note) {
                findings.assumptions.push(note.clone());
            }
        }
    }
}

/// Returns whether no command leaves all deciding settings unread.
fn is_understood(notes: &[Note]) -> bool {
    !notes.iter().any(|note| matches!(note.kind, NoteKind::Unread(Hidden::Settings | Hidden::Edited(None))))
}

fn is_deciding(key: &str) -> bool {
    Setting::OF_BROKERS.iter().any(|setting| setting.property() == key)
}

/// Makes one replica's list of ZooKeeper servers valid for all replicas.
fn settle_servers(source: &mut Source, pod: Option<&str>) {
    let is_server = |property: &Property| property.key.starts_with("server.");
    // Without a list, the ensemble consists of the replicas.
    if source.properties.iter().any(|property| is_server(property) && has_placeholder(&property.value)) {
        source.properties.retain(|property| !is_server(property));
    }

    // A server may list itself by the wildcard address.
    for property in source.properties.iter_mut().filter(|property| is_server(property)) {
        if let (Some(ports), Some(pod)) = (property.value.strip_prefix("0.0.0.0"), pod) {
            property.value = format!("{pod}{ports}");
        }
    }
}

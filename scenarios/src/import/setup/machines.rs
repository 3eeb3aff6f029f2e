//! The machines that are set up, with the files that lie on them. Nothing is written anywhere but here.

use std::collections::{BTreeMap, BTreeSet};

use models::zk::release::ZooKeeperRelease;

use super::paths::{self, is_configuration, likeness, name};
use super::shipped;
use super::text::{Origin, Text};
use crate::import::images::Image;
use crate::import::release::Named;
use crate::import::several::File;
use crate::import::{Assumption, Beside, Kind, kind_of_options, project};
use crate::limits;

/// Most files, and most processes, of all machines together.
const MAX_FILES: usize = 1_000;
/// Most commands and tasks that are followed, loops included.
const MAX_STEPS: usize = 20_000;

/// A file on a machine.
#[derive(Clone, Debug)]
pub(in crate::import) struct Stored {
    pub(in crate::import) host: String,
    pub(in crate::import) path: String,
    pub(in crate::import) text: Text,
    /// Whether it was written, and not only read.
    is_written: bool,
}

/// All machines; the one without a name is where a script runs.
pub(in crate::import) struct Machines<'a> {
    /// The one that was written last comes last.
    files: Vec<Stored>,
    /// The files with which servers were started, as they were then.
    started: Vec<Stored>,
    /// Files of the operator that stand in for those of the same name on any machine.
    named: &'a [File<'a>],
    /// By machine and kind: what lies there in place of the file that is shipped.
    stand_ins: Vec<(String, Kind, Text)>,
    pub(in crate::import) beside: Beside<'a>,
    /// The operator's files that were read.
    pub(in crate::import) taken: BTreeSet<String>,
    pub(in crate::import) remarks: Vec<Assumption>,
    /// Whether a command changed a server's configuration file in a way that could not be evaluated.
    pub(super) has_unknown_edit: bool,
    /// The condition that nobody can decide, within which things happen now.
    pub(in crate::import) guess: Option<Origin>,
    pub(in crate::import) kafka: Option<Named>,
    pub(in crate::import) zookeeper: Option<ZooKeeperRelease>,
    steps: usize,
}

impl<'a> Machines<'a> {
    pub(in crate::import) fn new(named: &'a [File<'a>], beside: Beside<'a>) -> Self {
        Self {
            files: Vec::new(),
            started: Vec::new(),
            named,
            stand_ins: Vec::new(),
            beside,
            taken: BTreeSet::new(),
            remarks: Vec::new(),
            has_unknown_edit: false,
            guess: None,
            kafka: None,
            zookeeper: None,
            steps: 0,
        }
    }

    /// Counts a step; whether it may still be made.
    pub(in crate::import) fn goes_on(&mut self, origin: &Origin) -> bool {
        self.steps += 1;
        if self.steps == MAX_STEPS {
            self.limit(origin, format_args!("stopped after {MAX_STEPS} commands and tasks; the rest is not followed"));
        }
        self.steps < MAX_STEPS
    }

    /// Reports a limit that leaves the import incomplete.
    pub(in crate::import) fn limit(&mut self, origin: &Origin, what: impl std::fmt::Display) {
        self.remark(origin, limits::reached(what));
    }

    /// Reports that `file` is dropped, at the place that wrote its last line.
    fn too_many_files(&mut self, file: &Text) {
        if let Some(line) = file.lines.last() {
            self.limit(&line.origin, format_args!("only {MAX_FILES} files and {MAX_FILES} servers are tracked"));
        }
    }

    pub(in crate::import) fn remark(&mut self, origin: &Origin, text: String) {
        let remark = Assumption { file: origin.file.to_string(), line: origin.line, text };
        if !self.remarks.contains(&remark) {
            self.remarks.push(remark);
        }
    }

    /// Says that something is done to a file of a server which is not done here.
    pub(in crate::import) fn not_followed(&mut self, origin: &Origin, what: &str, path: &str) {
        if is_configuration(path) && !paths::is_spare(path) {
            self.has_unknown_edit = true;
            self.remark(
                origin,
                format!("{what} is not followed: `{}` may differ from the simulated settings", name(path)),
            );
        }
    }

    /// Notes the release in the name of an archive or a folder: `kafka_2.13-3.6.1.tgz`.
    pub(in crate::import) fn hear(&mut self, word: &str) {
        let number = |text: &'_ str| {
            let end = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
            text[..end].trim_end_matches('.').to_owned()
        };
        let kafka = || Named::parse(&number(word.rsplit_once("kafka_2.")?.1.split_once('-')?.1));
        self.kafka = self.kafka.take().or_else(kafka);
        let zookeeper = || Image::new(format!("zookeeper:{}", number(word.rsplit_once("zookeeper-")?.1))).zookeeper();
        self.zookeeper = self.zookeeper.or_else(|| word.contains("zookeeper-3.").then(zookeeper).flatten());
    }

    pub(in crate::import) fn stand_in(&mut self, host: &str, kind: Kind, text: Text) {
        self.stand_ins.retain(|(its, of, _)| its != host || *of != kind);
        self.stand_ins.push((host.to_owned(), kind, text));
    }

    /// The file that was last known by that path, or by the one most like it.
    fn find(&self, host: &str, path: &str) -> Option<&Stored> {
        let own = self.files.iter().filter(|file| file.host == host);
        let alike = own.filter_map(|file| Some(((file.path == path, likeness(&file.path, path)?), file)));
        alike.max_by_key(|(likeness, _)| *likeness).map(|(_, file)| file)
    }

    /// Whether something was put there.
    pub(super) fn has(&self, host: &str, path: &str) -> bool {
        self.find(host, path).is_some_and(|file| file.is_written || !file.text.lines.is_empty())
    }

    /// One of the operator's files, which `by` names by a path that it has on some machine.
    pub(in crate::import) fn of_operator(&mut self, path: &str, by: &Origin) -> Option<Text> {
        let alike = self.named.iter().filter_map(|(file, text)| Some((likeness(file, path)?, *file, *text)));
        let named =
            alike.max_by_key(|(likeness, ..)| *likeness).map(|(_, file, text)| (file.to_owned(), text.to_owned()));
        // The folder of the project has another name there, such as `/vagrant`.
        let parts: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).collect();
        let ends = (parts.len().saturating_sub(4)..parts.len()).map(|from| parts[from..].join("/"));
        let mut places = ends.flat_map(|end| ["", "../"].map(|up| format!("{up}{end}")));
        let (file, text) = named.or_else(|| places.find_map(|place| self.lying_at(&place, by)))?;
        let text = Text::standing(&text, &Origin::new(&file, 1));
        self.taken.insert(file);
        Some(text)
    }

    /// Path and text of the first of these files that there is, or of one of that name that was named. It is noted if it `counts`.
    pub(in crate::import) fn taken_from(&mut self, places: &[String], counts: bool) -> Option<(String, String)> {
        let named = |is_it: &dyn Fn(&str, &str) -> bool| {
            let found = places.iter().find_map(|place| self.named.iter().find(|(file, _)| is_it(file, place)));
            found.map(|(file, text)| ((*file).to_owned(), (*text).to_owned()))
        };
        let lying = || places.iter().find_map(|place| self.lying_at(place, &Origin::default()));
        let found = named(&|file, place| project::normal(file) == place).or_else(lying);
        let (file, text) = found.or_else(|| named(&|file, place| name(file) == name(place)))?;
        self.taken.extend(counts.then(|| file.clone()));
        Some((file, text))
    }

    /// Path and text of the file that lies at a path as seen from another one.
    pub(in crate::import) fn lying_at(&self, path: &str, by: &Origin) -> Option<(String, String)> {
        let file = project::normal(&project::beside_of(&by.file, path));
        let text = (self.beside)(&file)?;
        Some((file, text))
    }

    /// What stands in a file: what was put there, or else what the operator has of that name, or else what is shipped.
    pub(in crate::import) fn read(&mut self, host: &str, path: &str, by: &Origin) -> Option<Text> {
        let stored = self.find(host, path).cloned();
        let is_beside = !path.starts_with(['/', '$', '~']) && self.lying_at(path, by).is_some();
        if let Some(stored) = stored.filter(|stored| stored.path == path || !is_beside) {
            return Some(stored.text);
        }
        let text = self.stood_in(host, path).or_else(|| self.of_operator(path, by)).or_else(|| {
            let text = Text::written(&shipped::file(path, self.kafka.as_ref())?, by);
            Some(Text { is_shipped: true, ..text })
        })?;
        self.store(Stored { host: host.to_owned(), path: path.to_owned(), text: text.clone(), is_written: false });
        Some(text)
    }

    fn stood_in(&self, host: &str, path: &str) -> Option<Text> {
        let kind = kind_of_options(path, &shipped::file(path, None)?)?;
        self.stand_ins.iter().find(|(its, of, _)| its == host && *of == kind).map(|(.., text)| text.clone())
    }

    fn store(&mut self, file: Stored) {
        self.files.retain(|other| (&other.host, &other.path) != (&file.host, &file.path));
        if self.files.len() < MAX_FILES {
            self.files.push(file);
        } else {
            self.too_many_files(&file.text);
        }
    }

    /// Writes a file anew. One of which nothing is known stays as it is.
    pub(in crate::import) fn write(&mut self, host: &str, path: &str, mut text: Text, by: &Origin) {
        if text.has_gap && is_configuration(path) {
            self.not_followed(by, "what is written here", path);
            if text.lines.is_empty() {
                return;
            }
            text.has_gap = false;
        }
        if let Some(guess) = self.guess.clone().filter(|_| is_configuration(path) && !paths::is_spare(path)) {
            self.remark(
                &guess,
                "this condition depends on the host; following the branch that changes the files".to_owned(),
            );
        }
        // A service may run ZooKeeper with the file that Kafka ships, which nothing else names then.
        let services = text
            .lines
            .iter()
            .filter(|line| line.text.contains("ExecStart=") && line.text.contains("zookeeper-server-start"));
        for word in
            services.flat_map(|line| line.text.split([' ', '\'', '"'])).filter(|it| name(it) == "zookeeper.properties")
        {
            let own = self.read(host, word, by);
            own.into_iter().for_each(|own| self.start(host, word, own));
        }
        self.store(Stored { host: host.to_owned(), path: path.to_owned(), text, is_written: true });
    }

    /// Changes a file where it lies. One that is not there is empty if the change `creates` it.
    pub(in crate::import) fn change(
        &mut self,
        (host, path): (&str, &str),
        by: &Origin,
        creates: bool,
        change: impl FnOnce(&mut Self, Text) -> Option<Text>,
    ) {
        let Some(old) = self.read(host, path, by).or_else(|| creates.then(Text::default)) else {
            return self.not_followed(by, "a change of a file that is not here", path);
        };
        let own = self.find(host, path).map_or(path, |file| &file.path).to_owned();
        if let Some(new) = change(self, old) {
            self.write(host, &own, new, by);
        }
    }

    /// Says that a change found nothing to change.
    pub(in crate::import) fn in_vain(&mut self, origin: &Origin, path: &str, text: &Text) {
        if is_configuration(path) {
            let known = if text.is_shipped { " that is known of the shipped file" } else { "" };
            self.remark(origin, format!("this changes nothing: it fits no line of `{}`{known}", name(path)));
        }
    }

    /// Takes a file away. What is shipped does not come back.
    pub(in crate::import) fn remove(&mut self, host: &str, path: &str) {
        if self.files.iter().any(|file| file.host == host && file.path == path) || shipped::file(path, None).is_some() {
            self.store(Stored {
                host: host.to_owned(),
                path: path.to_owned(),
                text: Text::default(),
                is_written: false,
            });
        }
    }

    /// The files below a folder, with their paths from there on.
    pub(super) fn below(&self, host: &str, folder: &str) -> Vec<(String, Text)> {
        let own = self.files.iter().filter(|file| file.host == host && file.is_written);
        own.filter_map(|file| Some((file.path.strip_prefix(folder)?.strip_prefix('/')?.to_owned(), file.text.clone())))
            .collect()
    }

    /// A server starts with that text.
    pub(super) fn start(&mut self, host: &str, path: &str, text: Text) {
        if self.started.len() < MAX_FILES {
            self.started.push(Stored { host: host.to_owned(), path: path.to_owned(), text, is_written: true });
        } else {
            self.too_many_files(&text);
        }
    }

    /// Whether a file of a server was written.
    pub(in crate::import) fn is_changed(&self) -> bool {
        self.files.iter().any(|file| file.is_written && is_configuration(&file.path))
    }

    /// The files with which servers of a kind run. On each machine: those that were started, or else those that were written.
    pub(in crate::import) fn running(&self, kind: Kind) -> Vec<Stored> {
        let is_its = |file: &&Stored| kind_of_options("", &file.text.plain()) == Some(kind);
        let mut started: Vec<Stored> = self.started.iter().filter(is_its).cloned().collect();
        for file in &mut started {
            // What is changed after the start is meant for the next one, unless several servers were started with that path.
            let is_only =
                self.started.iter().filter(|it| (&it.host, &it.path) == (&file.host, &file.path)).count() == 1;
            if let Some(later) = self.find(&file.host, &file.path).filter(|it| is_only && it.is_written && is_its(it)) {
                file.text.lines.retain(|line| line.text.starts_with(OVERRIDE));
                file.text.is_shipped = false;
                file.text.insert(0, later.text.clone());
            }
        }
        let is_read = |file: &&Stored| {
            let is_called_so = [".properties", ".cfg", ".conf"].iter().any(|end| name(&file.path).contains(end));
            let is_idle = started.iter().any(|other| other.host == file.host);
            file.is_written && is_called_so && !paths::is_spare(&file.path) && !is_idle
        };
        let written: Vec<Stored> = self.files.iter().filter(is_read).filter(is_its).cloned().collect();
        // Of several files for one node the last one counts.
        let mut nodes: BTreeMap<(String, String), usize> = BTreeMap::new();
        let mut running: Vec<Stored> = Vec::new();
        for file in started.into_iter().chain(written) {
            let at = *nodes.entry((file.host.clone(), node(&file.text))).or_insert(running.len());
            running.splice(at..running.len().min(at + 1), [file]);
        }
        running
    }
}

/// Stands before options of the command line, which are no part of the file. Java skips it as it does any blank.
pub(super) const OVERRIDE: char = '\u{c}';

/// What tells a server from the others on its machine.
fn node(text: &Text) -> String {
    let (properties, _) = crate::import::properties::read("", &text.plain());
    let value = |key: &str| properties.iter().rfind(|it| it.key == key).map(|it| it.value.trim().to_owned());
    let id = value("node.id").or(value("broker.id")).filter(|id| id.parse::<u32>().is_ok());
    id.or(value("listeners")).or(value("clientPort")).unwrap_or_default()
}

//! An in-memory model of the hosts being set up and their files. Nothing is written to disk.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::limits;
use faultline_types::zk::release::ZooKeeperRelease;

use super::doubts::{self, Doubt};
use super::paths::{self, common_suffix_len, is_configuration, name};
use super::shipped;
use super::text::{Origin, Text};
use crate::assemble::several::File;
use crate::compose::project;
use crate::container::images::Image;
use crate::properties::release::Named;
use crate::remarks::findings::Hidden;
use crate::supervisor::systemd::{self, Unit};
use crate::{Beside, Kind, Note, NoteKind, kind_of_options, properties};

/// Maximum number of files, and of started servers, across all hosts.
const MAX_FILES: usize = 1_000;
/// Maximum number of commands and tasks that are evaluated, counting each loop iteration.
const MAX_STEPS: usize = 20_000;

/// A file on a host.
#[derive(Clone, Debug)]
pub(crate) struct Stored {
    pub(crate) host: String,
    pub(crate) path: String,
    pub(crate) text: Text,
    /// Whether the file was written rather than only read.
    pub(super) is_written: bool,
}

/// All hosts. The host with the empty name is the one on which the script runs.
#[derive(Clone)]
pub(crate) struct Machines<'a> {
    /// The files, with the most recently written one last.
    pub(super) files: Vec<Stored>,
    /// The configuration files of started servers, as they were at the start.
    pub(super) started: Vec<Stored>,
    /// Files given by the user, which replace files of the same name on any host.
    pub(super) named: &'a [File<'a>],
    /// Replacements for the distribution's default files, by host and kind.
    stand_ins: Vec<(String, Kind, Text)>,
    pub(crate) read_file: Beside<'a>,
    /// The user's files that were read.
    pub(crate) taken: BTreeSet<String>,
    pub(crate) remarks: Vec<Note>,
    /// Whether a command changed a server's configuration file in a way that could not be evaluated.
    pub(super) has_unknown_edit: bool,
    /// Location of the undecided condition around the current Ansible task, if any.
    pub(crate) guess: Option<Origin>,
    /// Location of the undecided condition around the current shell command, if any.
    pub(super) branch: Option<Origin>,
    /// Doubts about files that have not been read yet, each with its host and a pattern for the path.
    pub(super) pending: Vec<(String, String, Doubt)>,
    /// Pairs of paths that `ln` has made one file, each with its host.
    pub(super) links: Vec<(String, [String; 2])>,
    /// Directories that hold no files but the stored ones.
    pub(crate) empty_dirs: Vec<String>,
    pub(crate) kafka: Option<Named>,
    pub(crate) zookeeper: Option<ZooKeeperRelease>,
    pub(super) steps: usize,
}

impl<'a> Machines<'a> {
    pub(crate) fn new(named: &'a [File<'a>], read_file: Beside<'a>) -> Self {
        Self {
            files: Vec::new(),
            started: Vec::new(),
            named,
            stand_ins: Vec::new(),
            read_file,
            taken: BTreeSet::new(),
            remarks: Vec::new(),
            has_unknown_edit: false,
            guess: None,
            branch: None,
            pending: Vec::new(),
            links: Vec::new(),
            empty_dirs: Vec::new(),
            kafka: None,
            zookeeper: None,
            steps: 0,
        }
    }

    /// Counts a step, and returns whether it may still run.
    pub(crate) fn count_step(&mut self, origin: &Origin) -> bool {
        self.steps += 1;
        if self.steps == MAX_STEPS {
            self.limit(origin, format_args!("stopped after {MAX_STEPS} commands and tasks; the rest is not followed"));
        }
        self.steps < MAX_STEPS
    }

    /// Reports a limit that leaves the import incomplete.
    pub(crate) fn limit(&mut self, origin: &Origin, what: impl std::fmt::Display) {
        self.note(NoteKind::Unread(Hidden::REST), origin, limits::reached(what));
    }

    /// Reports that `file` is dropped, at the place that wrote its last line.
    fn too_many_files(&mut self, file: &Text) {
        if let Some(line) = file.lines.last() {
            self.limit(&line.origin, format_args!("only {MAX_FILES} files and {MAX_FILES} servers are tracked"));
        }
    }

    pub(crate) fn remark(&mut self, origin: &Origin, text: String) {
        self.note(NoteKind::Assumed, origin, text);
    }

    fn note(&mut self, kind: NoteKind, origin: &Origin, text: String) {
        let remark = Note { kind, file: origin.file.to_string(), line: origin.line, text };
        if !self.remarks.contains(&remark) {
            self.remarks.push(remark);
        }
    }

    /// Records the version in the name of an archive or directory, such as `kafka_2.13-3.6.1.tgz`.
    pub(crate) fn detect_version(&mut self, word: &str) {
        let number = |text: &'_ str| {
            let end = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
            text[..end].trim_end_matches('.').to_owned()
        };
        let kafka = || Named::parse(&number(word.rsplit_once("kafka_2.")?.1.split_once('-')?.1));
        self.kafka = self.kafka.take().or_else(kafka);
        let zookeeper = || Image::new(format!("zookeeper:{}", number(word.rsplit_once("zookeeper-")?.1))).zookeeper();
        self.zookeeper = self.zookeeper.or_else(|| word.contains("zookeeper-3.").then(zookeeper).flatten());
    }

    pub(crate) fn install_fallback(&mut self, host: &str, kind: Kind, text: Text) {
        self.stand_ins.retain(|(its, of, _)| its != host || *of != kind);
        self.stand_ins.push((host.to_owned(), kind, text));
    }

    /// Returns the latest file at `path`, or else the one with the most similar path.
    pub(super) fn find(&self, host: &str, path: &str) -> Option<&Stored> {
        let own = self.files.iter().filter(|file| file.host == host);
        let alike = own.filter_map(|file| Some(((file.path == path, common_suffix_len(&file.path, path)?), file)));
        alike.max_by_key(|(common_suffix_len, _)| *common_suffix_len).map(|(_, file)| file)
    }

    /// Returns whether a file is known to exist.
    pub(super) fn has(&self, host: &str, path: &str) -> bool {
        self.find(host, path).is_some_and(|file| file.is_written || !file.text.lines.is_empty())
    }

    /// Returns whether a file or directory certainly exists at this very path.
    pub(super) fn exists(&self, host: &str, path: &str, is_directory: bool) -> bool {
        if is_directory {
            return !self.below(host, path).is_empty();
        }
        match self.find(host, path) {
            Some(file) => self.has(host, path) && !paths::are_far_apart(&file.path, path),
            None => self.named.iter().any(|(file, _)| common_suffix_len(file, path).is_some()),
        }
    }

    /// Returns whether there is certainly no file at `path`.
    pub(super) fn lacks(&self, host: &str, path: &str) -> bool {
        let dir = path.rsplit_once('/').map_or("", |(dir, _)| dir);
        self.empty_dirs.iter().any(|own| own == dir)
            && !paths::is_uncertain(path)
            && !self.has(host, path)
            && !self.pending.iter().any(|(_, pattern, _)| paths::may_be(pattern, path))
    }

    /// Returns the user's file that corresponds to a path on a host. `by` is the command that refers to it.
    pub(crate) fn user_file(&mut self, path: &str, by: &Origin) -> Option<Text> {
        let alike = self.named.iter().filter_map(|(file, text)| Some((common_suffix_len(file, path)?, *file, *text)));
        let named = alike
            .max_by_key(|(common_suffix_len, ..)| *common_suffix_len)
            .map(|(_, file, text)| (file.to_owned(), text.to_owned()));
        // The project directory has another name on the host, such as `/vagrant`.
        let parts: Vec<&str> = path.split('/').filter(|part| !part.is_empty()).collect();
        let ends = (parts.len().saturating_sub(4)..parts.len()).map(|from| parts[from..].join("/"));
        let mut places = ends.flat_map(|end| ["", "../"].map(|up| format!("{up}{end}")));
        let (file, text) = named.or_else(|| places.find_map(|place| self.project_file(&place, by)))?;
        let text = Text::standing(&text, &Origin::new(&file, 1));
        self.taken.insert(file);
        Some(text)
    }

    /// Returns the path and text of the first of `places` that exists, or else of a user-supplied file with the same
    /// name. If `counts` is set, records the file as read.
    pub(crate) fn taken_from(&mut self, places: &[String], counts: bool) -> Option<(String, String)> {
        let named = |is_it: &dyn Fn(&str, &str) -> bool| {
            let found = places.iter().find_map(|place| self.named.iter().find(|(file, _)| is_it(file, place)));
            found.map(|(file, text)| ((*file).to_owned(), (*text).to_owned()))
        };
        let lying = || places.iter().find_map(|place| self.project_file(place, &Origin::default()));
        let found = named(&|file, place| project::normal(file) == place).or_else(lying);
        let (file, text) = found.or_else(|| named(&|file, place| name(file) == name(place)))?;
        self.taken.extend(counts.then(|| file.clone()));
        Some((file, text))
    }

    /// Returns the path and text of the project file at `path`, relative to the file of `by`.
    pub(crate) fn project_file(&self, path: &str, by: &Origin) -> Option<(String, String)> {
        let file = project::normal(&project::sibling_path(&by.file, path));
        let text = (self.read_file)(&file)?;
        Some((file, text))
    }

    /// Returns the contents of a file: as written earlier, or else the user's file of that name, or else the
    /// distribution's default.
    pub(crate) fn read(&mut self, host: &str, path: &str, by: &Origin) -> Option<Text> {
        let (own, mut text) = self.locate(host, path, by)?;
        if paths::are_far_apart(&own, path) {
            text.doubt(Doubt::new(
                doubts::any(),
                by,
                format_args!("`{path}`, which may be another file than `{own}`,"),
            ));
        }
        Some(text)
    }

    /// Like [`Self::read`], and also returns the path under which the file is stored.
    pub(super) fn locate(&mut self, host: &str, path: &str, by: &Origin) -> Option<(String, Text)> {
        let stored = self.find(host, path).cloned();
        let is_in_project = self.is_in_project(path, by);
        if let Some(stored) = stored.filter(|stored| stored.path == path || !is_in_project) {
            return Some((stored.path, stored.text));
        }

        let mut text = self.fallback_text(host, path).or_else(|| self.user_file(path, by)).or_else(|| {
            let mut text = Text { is_shipped: true, ..Text::written(&shipped::file(path, self.kafka.as_ref())?, by) };
            if !paths::is_in_installation(path) {
                text.doubt(Doubt::new(doubts::any(), by, format_args!("`{path}`, which was not found,")));
            }
            Some(text)
        })?;
        for (own, pattern, doubt) in &self.pending {
            // A script that is missing edits what is installed, not the project's templates.
            let is_template = is_in_project || paths::is_backup_or_template(path) || !is_configuration(path);
            if own == host && paths::may_be(pattern, path) && !(doubt.is_blind && is_template) {
                text.doubt(doubt.clone());
            }
        }
        self.store(Stored { host: host.to_owned(), path: path.to_owned(), text: text.clone(), is_written: false });
        Some((path.to_owned(), text))
    }

    /// Returns whether a relative path names a file of the project.
    pub(super) fn is_in_project(&self, path: &str, by: &Origin) -> bool {
        !path.starts_with(['/', '$', '~']) && self.project_file(path, by).is_some()
    }

    fn fallback_text(&self, host: &str, path: &str) -> Option<Text> {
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

    /// Adds a file that exists before any command runs.
    pub(super) fn place(&mut self, host: &str, path: &str, text: Text) {
        self.store(Stored { host: host.to_owned(), path: path.to_owned(), text, is_written: true });
    }

    /// Returns the files that were placed or written, with the latest last.
    pub(super) fn written(&self) -> impl Iterator<Item = &Stored> {
        self.files.iter().filter(|file| file.is_written)
    }

    /// Returns the configuration files of the started servers, as they were at the start.
    pub(super) fn started(&self) -> &[Stored] {
        &self.started
    }

    /// Overwrites a file. A configuration file stays unchanged if its new contents are entirely unknown.
    pub(crate) fn write(&mut self, host: &str, path: &str, mut text: Text, by: &Origin) {
        text.explain_gap(by);
        if text.has_gap && is_configuration(path) {
            self.has_unknown_edit |= !paths::is_backup_or_template(path);
            if text.lines.is_empty() {
                if let Some((_, old)) = self.locate(host, path, by) {
                    text.insert(0, Text { doubts: Vec::new(), ..old });
                    text.lines.iter_mut().for_each(|line| line.settles = 0);
                } else {
                    return self.remark(by, format!("the contents that this gives `{}` are unknown", name(path)));
                }
            }
            text.has_gap = false;
        }

        if let Some(old) = self.find(host, path).filter(|old| old.is_written && old.path == path) {
            self.doubt_guess(&old.text, &mut text);
        }
        self.doubt_other_names(host, path, &text, by);
        if let Some(guess) = self.branch.clone().or(self.guess.clone())
            && is_configuration(path)
            && !paths::is_backup_or_template(path)
        {
            self.remark(
                &guess,
                "this condition depends on the host; following the branch that changes the files".to_owned(),
            );
        }
        // A systemd unit may be the only reference to the `zookeeper.properties` that Kafka ships.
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

    /// Edits a file in place. A missing file starts empty if `creates` is set.
    pub(crate) fn change(
        &mut self,
        host: &str,
        path: &str,
        by: &Origin,
        creates: bool,
        change: impl FnOnce(&mut Self, Text) -> Option<Text>,
    ) {
        let Some((own, old)) =
            self.locate(host, path, by).or_else(|| creates.then(|| (path.to_owned(), Text::default())))
        else {
            if is_configuration(path) && !paths::is_backup_or_template(path) {
                self.has_unknown_edit = true;
                self.remark(by, format!("an edit of `{}`, which was not found, is not followed", name(path)));
            }
            return;
        };
        let Some(mut new) = change(self, old.clone()) else { return };
        if paths::are_far_apart(&own, path) {
            new.doubt_differences(
                &old,
                by,
                format_args!("the edit of `{path}`, which may be another file than `{own}`,"),
            );
        }
        self.doubt_guess(&old, &mut new);
        self.write(host, &own, new, by);
    }

    /// Reports that an edit matched no line.
    pub(crate) fn report_no_match(&mut self, origin: &Origin, path: &str, text: &Text) {
        if is_configuration(path) {
            let known =
                if text.is_shipped { " (only the default file's settings are known, not its comments)" } else { "" };
            self.remark(origin, format!("this changes nothing: it matches no line of `{}`{known}", name(path)));
        }
    }

    /// Deletes a file. The distribution's default does not reappear.
    pub(crate) fn remove(&mut self, host: &str, path: &str) {
        if self.files.iter().any(|file| file.host == host && file.path == path) || shipped::file(path, None).is_some() {
            self.store(Stored {
                host: host.to_owned(),
                path: path.to_owned(),
                text: Text::default(),
                is_written: false,
            });
        }
    }

    /// Returns the written files under a directory, with their relative paths.
    pub(super) fn below(&self, host: &str, dir: &str) -> Vec<(String, Text)> {
        let own = self.files.iter().filter(|file| file.host == host && file.is_written);
        own.filter_map(|file| Some((file.path.strip_prefix(dir)?.strip_prefix('/')?.to_owned(), file.text.clone())))
            .collect()
    }

    /// Records that a server starts with this configuration.
    pub(super) fn start(&mut self, host: &str, path: &str, text: Text) {
        if self.started.len() < MAX_FILES {
            self.started.push(Stored { host: host.to_owned(), path: path.to_owned(), text, is_written: true });
        } else {
            self.too_many_files(&text);
        }
    }

    /// Returns the systemd units that start Kafka on a host.
    pub(crate) fn units(&self, host: &str) -> Vec<Unit> {
        let own = self.files.iter().filter(|file| file.host == host && file.is_written && systemd::is_path(&file.path));
        systemd::units(own.map(|file| (file.path.as_str(), &file.text)))
    }

    /// Returns whether a server's configuration file was written.
    pub(crate) fn is_changed(&self) -> bool {
        self.files.iter().any(|file| file.is_written && is_configuration(&file.path))
    }

    /// Returns the configuration files of the servers of a kind: per host, those that were started, or else those that
    /// were written.
    pub(crate) fn running(&self, kind: Kind) -> Vec<Stored> {
        let is_its = |file: &&Stored| kind_of_options("", &file.text.plain()) == Some(kind);
        let mut started: Vec<Stored> = self.started.iter().filter(is_its).cloned().collect();
        for file in &mut started {
            // A later edit applies at the next restart, unless several servers were started with this path.
            let is_only =
                self.started.iter().filter(|it| (&it.host, &it.path) == (&file.host, &file.path)).count() == 1;
            if let Some(later) = self.find(&file.host, &file.path).filter(|it| is_only && it.is_written && is_its(it)) {
                file.text = restarted(&file.text, &later.text);
            }
        }
        let is_read = |file: &&Stored| {
            let is_called_so = [".properties", ".cfg", ".conf"].iter().any(|end| name(&file.path).contains(end));
            let is_idle = started.iter().any(|other| other.host == file.host);
            file.is_written && is_called_so && !paths::is_backup_or_template(&file.path) && !is_idle
        };
        let written: Vec<Stored> = self.files.iter().filter(is_read).filter(is_its).cloned().collect();
        // If a node has several files, the last one wins.
        let mut nodes: BTreeMap<(String, String), usize> = BTreeMap::new();
        let mut running: Vec<Stored> = Vec::new();
        for file in started.into_iter().chain(written) {
            let at = *nodes.entry((file.host.clone(), node(&file.text))).or_insert(running.len());
            running.splice(at..running.len().min(at + 1), [file]);
        }
        self.doubt_unknown_starts(kind, &mut running);
        running
    }
}

/// Marks a line that comes from `--override` rather than from the file. Java's properties parser skips it as
/// whitespace.
pub(super) const OVERRIDE: char = '\u{c}';

/// Returns the configuration of a server that started with `first`, once it is restarted with the file `later`.
fn restarted(first: &Text, later: &Text) -> Text {
    let overrides = first.lines.iter().filter(|line| line.text.starts_with(OVERRIDE));
    let mut text = later.clone();
    // A program that runs after the start and does not name the file is a client.
    while text.doubts.len() > first.doubts.len() && text.doubts.pop_if(|doubt| doubt.is_blind).is_some() {}
    for line in overrides {
        text.append(Text::written(&line.text, &line.origin));
    }

    let edit = later.lines.iter().find(|line| !first.lines.contains(line)).or(later.lines.last());
    if let Some(edit) = edit {
        text.doubt_differences(first, &edit.origin, "whether the server is restarted after this edit");
    }
    text
}

/// Returns the value that distinguishes a server from the others on its host.
fn node(text: &Text) -> String {
    let (properties, _) = properties::read("", &text.plain());
    let value = |key: &str| properties.iter().rfind(|it| it.key == key).map(|it| it.value.trim().to_owned());
    let id = value("node.id").or(value("broker.id")).filter(|id| id.parse::<u32>().is_ok());
    id.or(value("listeners")).or(value("clientPort")).unwrap_or_default()
}

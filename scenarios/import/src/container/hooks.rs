//! Scripts that an image's entry point or the kubelet runs besides a container's command.
//!
//! The entry point itself is not available, so the moment at which such a script runs is not known exactly. It runs on a
//! file with the server's imported settings, and each deciding setting that it changes is unread.

use std::collections::BTreeMap;

use super::Container;
use super::launch::{Content, Launch, Mount, Process, Step, Word};
use super::run::{Files, Run, Runner};
use crate::remarks::findings::Hidden;
use crate::setup::{Origin, Text, paths, start};
use crate::{Findings, NoteKind, Place};

/// The variable whose text wurstmeister's entry point evaluates just before it starts the server.
const INIT_VARIABLE: &str = "CUSTOM_INIT_SCRIPT";
/// The directory whose scripts Bitnami's entry point runs after it has written the server's file.
const INIT_DIRECTORY: &str = "/docker-entrypoint-initdb.d";
/// Scripts of Confluent's and Apache's entry points that do not write the server's file, but run before it starts.
const HELPERS: &[&str] =
    &["/etc/confluent/docker/ensure", "/etc/confluent/docker/bash-config", "/etc/kafka/docker/bash-config"];
/// The paths at which well-known images have the server's file.
const OF_BROKERS: &[&str] = &[
    "/kafka/config/server.properties",
    "/etc/kafka/server.properties",
    "/etc/kafka/kafka.properties",
    "/opt/bitnami/kafka/config/server.properties",
    "/opt/kafka/config/kraft/server.properties",
    "/opt/kafka/config/server.properties",
];
const OF_ZOOKEEPER: &[&str] = &["/conf/zoo.cfg", "/etc/kafka/zookeeper.properties"];

impl Launch {
    /// Returns the mounts of the container and the copies of its Dockerfile.
    fn supplies(&self) -> impl Iterator<Item = &Mount> {
        let copies = self.build.iter().filter_map(|step| if let Step::Copy(mount) = step { Some(mount) } else { None });
        // Docker fills a new volume with the image's files.
        self.main.mounts.iter().chain(copies).filter(|mount| !matches!(mount.content, Content::Volume { .. }))
    }

    /// Returns whether the user's files replace the image's file at `path`.
    pub(super) fn replaces(&self, path: &str) -> bool {
        let dir = path.rsplit_once('/').map_or("", |(dir, _)| dir);
        let is_copied = |mount: &Mount| {
            let is_same = matches!(&mount.content, Content::Project(from) if paths::name(from) == paths::name(path));
            let is_directory = matches!(&mount.content, Content::Project(from) if from.ends_with(['/', '*']));
            mount.target.trim_end_matches('/') == dir && (is_same || is_directory && dir.ends_with("/docker"))
        };
        let hides = |mount: &Mount| {
            !matches!(mount.content, Content::Volume { .. }) && mount.target.trim_end_matches('/') == dir
        };
        // A mount of `/` or `/usr/bin` would leave no image to start.
        self.supplies().any(|mount| mount.target == path || is_copied(mount))
            || dir.matches('/').count() > 2 && self.main.mounts.iter().any(hides)
    }

    fn has_init_directory(&self) -> bool {
        self.supplies().any(|mount| mount.target.starts_with(INIT_DIRECTORY))
    }

    fn init_variable(&self) -> Option<&(String, String, usize)> {
        self.main.environment.iter().rfind(|(name, ..)| name == INIT_VARIABLE)
    }

    /// Returns the commands and paths by which the files of the hooks are found.
    pub(super) fn hook_texts(&self) -> Vec<String> {
        let mut texts = Vec::from_iter(self.post_start.iter().flatten().map(|word| word.text.clone()));
        texts.extend(self.init_variable().map(|(_, script, _)| script.clone()));
        texts.extend(HELPERS.iter().filter(|path| self.replaces(path)).map(|path| (*path).to_owned()));
        if self.has_init_directory() {
            texts.push(format!("{INIT_DIRECTORY}/*.sh"));
        }
        texts
    }
}

impl Container {
    /// Returns whether the user adds to the image's entry point, or replaces a part of it.
    pub(super) fn has_hooks(&self) -> bool {
        !self.launch.hook_texts().is_empty() || self.image.scripts().iter().any(|path| self.launch.replaces(path))
    }

    /// Reports the deciding settings of one replica that its hooks may change. `run` is that of its command.
    pub(super) fn report_hooks(&self, runner: &Runner<'_>, run: &Run, pod: Option<&str>, findings: &mut Findings) {
        let here = Origin::new(&self.file, self.line);
        let word = |text: &str, origin: &Origin| Word { text: text.to_owned(), origin: origin.clone() };
        let script = |text: &str, origin: &Origin| vec![word("sh", origin), word("-c", origin), word(text, origin)];

        let mut hooks = Vec::new();
        for words in &self.launch.post_start {
            hooks.extend(words.last().map(|last| ("this start hook".to_owned(), last.origin.clone(), words.clone())));
        }
        if self.outcome.starts.is_none() {
            self.report_replaced_scripts(run, findings);
            if let Some((_, text, line)) = self.launch.init_variable() {
                hooks.push((format!("`{INIT_VARIABLE}`"), here.at(*line), script(text, &here.at(*line))));
            }
            for (path, origin) in self.called_scripts(run) {
                let call = script(&format!(". '{path}'"), &origin);
                hooks.push((format!("`{}`, which the image's entry point runs,", paths::name(&path)), origin, call));
            }
        }

        let settings = self.settings(&here);
        let files = self.with_settings(run, &settings);
        for (what, origin, words) in hooks {
            let mut hook = Process { words, ..self.launch.main.clone() };
            // Bitnami's entry point exports this, and scripts may test it.
            hook.environment.insert(0, ("KAFKA_CONF_FILE".to_owned(), OF_BROKERS[3].to_owned(), self.line));
            let after = runner.run_hook(&hook, &files, pod);

            let started = after.started.iter().map(|file| (&file.path, &file.text));
            let changed = after.changed.iter().map(|(path, text)| (path, text));
            let mut results = Vec::new();
            for (path, text) in changed.filter(|(path, _)| paths::is_configuration(path)).chain(started) {
                let before = files.iter().find(|(own, _)| own == path).map_or(&settings, |(_, text)| text);
                results.push((before, text));
            }
            start::report_changes(&results, &origin, &what, findings);
            let is_unread = |note: &crate::Note| matches!(note.kind, NoteKind::Unread(_));
            findings.assumptions.extend(after.remarks.into_iter().filter(is_unread));
        }
    }

    /// Reports the scripts with which the image turns variables into settings, if the user has replaced them.
    fn report_replaced_scripts(&self, run: &Run, findings: &mut Findings) {
        let place = Place { file: &self.file, line: self.line };
        let is_run = |path: &str| self.launch.main.words.iter().any(|word| word.text.contains(path));
        for path in self.image.scripts().iter().filter(|path| self.launch.replaces(path) && !is_run(path)) {
            let problem = format!("`{path}` replaces a part of the image's entry point, and may change any setting");
            findings.unread(place, Hidden::Edited(None), problem);
        }

        // A helper is sourced, and an edited script may export a variable before the image reads it.
        let is_of_entry_point = |path: &str| HELPERS.contains(&path) || self.image.scripts().contains(&path);
        let is_edited = |path: &str| run.changed.iter().any(|(own, _)| own == path);
        for (path, text) in run.files.iter().filter(|(path, _)| is_of_entry_point(path)) {
            if (is_edited(path) || HELPERS.contains(&path.as_str())) && !path.ends_with(".template") {
                start::report_variables(text, &format!("this line of `{path}`"), findings);
            }
        }
    }

    /// Returns the paths of the user's scripts that the entry point runs, each with the place of its last line.
    fn called_scripts(&self, run: &Run) -> Vec<(String, Origin)> {
        let here = Origin::new(&self.file, self.line);
        let is_init = |path: &str| path.starts_with(INIT_DIRECTORY) && path.ends_with(".sh");
        let is_edited = |path: &str| run.changed.iter().any(|(own, _)| own == path);
        let is_helper = |path: &str| HELPERS.contains(&path) && (is_edited(path) || self.launch.replaces(path));

        let mut scripts = BTreeMap::new();
        for (path, text) in run.files.iter().filter(|(path, _)| is_init(path) || is_helper(path)) {
            scripts.insert(path.clone(), text.lines.last().map_or(&here, |line| &line.origin).clone());
        }

        // A script that cannot be read counts as missing when it runs.
        for mount in self.launch.supplies() {
            let is_found = run.files.iter().any(|(path, _)| mount.relative(path).is_some());
            let is_directory = mount.target.trim_end_matches('/') == INIT_DIRECTORY;
            if !is_found && (is_init(&mount.target) || is_directory || HELPERS.contains(&mount.target.as_str())) {
                let name = if is_directory { "*.sh" } else { "" };
                scripts.insert(paths::within(&mount.target, name), here.clone());
            }
        }
        scripts.into_iter().collect()
    }

    /// Returns the server's imported settings as a file. The real one has other lines between them.
    fn settings(&self, origin: &Origin) -> Text {
        let aliases = BTreeMap::new();
        let source = if self.is_broker() { self.broker(&aliases) } else { self.server(&aliases) };
        let lines = source.options().map(|property| format!("{}={}\n", property.key, property.value));
        Text { is_shipped: true, ..Text::written(&String::from_iter(lines), origin) }
    }

    /// Returns the container's files, with `settings` wherever its server may have its file.
    fn with_settings(&self, run: &Run, settings: &Text) -> Files {
        let usual = if self.is_broker() { OF_BROKERS } else { OF_ZOOKEEPER };
        let places = Vec::from_iter(usual.iter().copied().chain(run.started.iter().map(|file| file.path.as_str())));
        let mut files = run.files.clone();
        files.retain(|(path, _)| !places.contains(&path.as_str()));
        files.extend(places.into_iter().map(|path| (path.to_owned(), settings.clone())));
        files
    }
}

//! Finds the files that a container's commands may use in its mounts and its build context.
//!
//! A file that is read counts as imported, so a directory is not read as a whole. Only the files whose names occur in
//! the commands, in the variables or in other such files are.

use std::collections::{BTreeMap, BTreeSet};

use faultline_shell::is_name_char;

use super::launch::{Content, Mount};
use crate::compose::project::{normal, sibling_path};
use crate::compose::variables::{Variables, fill};
use crate::setup::shell::fits;
use crate::setup::{Origin, Text, paths};
use crate::{Beside, FILE_MARK};

/// Maximum number of names that are looked for. A file that is not found is unknown to the commands that use it.
const MAX_NAMES: usize = 2_000;
/// Maximum number of trailing components of a name that are tried below a directory.
const MAX_DEPTH: usize = 3;
/// Endings of files from which no script takes a server's settings.
const UNRELATED: &[&str] =
    &[".jar", ".tgz", ".gz", ".zip", ".jks", ".p12", ".pem", ".crt", ".key", ".log", ".yml", ".yaml", ".json"];

/// The project's files as one container refers to them.
pub(super) struct Finder<'a> {
    /// The file that describes the container.
    file: &'a str,
    read_file: Beside<'a>,
    variables: Variables,
    /// The paths that occur in the commands.
    names: BTreeSet<String>,
    /// The variables that the commands expand, each with whether a command may compute it by other means than `=`.
    expanded: BTreeMap<String, bool>,
}

impl<'a> Finder<'a> {
    pub(super) fn new(file: &'a str, read_file: Beside<'a>, variables: Variables) -> Self {
        Self { file, read_file, variables, names: BTreeSet::new(), expanded: BTreeMap::new() }
    }

    /// Notes the paths that occur in a text.
    pub(super) fn scan(&mut self, text: &str) {
        let is_of_path = |c: char| c.is_alphanumeric() || "/._-*".contains(c);
        for line in text.lines().filter(|line| !line.trim_start().starts_with('#')) {
            let computes = ["read", "mapfile", "((", "let "].iter().any(|word| line.contains(word));
            let is_variable = |word: &&str| word.contains(char::is_uppercase) && !word.contains(char::is_lowercase);
            for name in line.split(|c| !is_name_char(c)).filter(is_variable) {
                *self.expanded.entry(name.to_owned()).or_default() |= computes;
            }

            // A variable may be a part of a name, and the script may set it again.
            for form in [line, &fill(line, &self.variables)] {
                let words = form.split(|c| !is_of_path(c)).map(|word| word.trim_start_matches('-'));
                for word in words.filter(|word| may_matter(paths::name(word))) {
                    if self.names.len() < MAX_NAMES {
                        self.names.insert(word.to_owned());
                    }
                }
            }
        }
    }

    /// Notes the paths in the scripts that the noted paths lead to, and so on.
    pub(super) fn follow(&mut self, mounts: &[&Mount]) {
        let mut scanned = BTreeSet::new();
        loop {
            let count = scanned.len();
            for (path, text) in mounts.iter().flat_map(|mount| self.files(mount)).collect::<Vec<_>>() {
                if !paths::is_configuration(&path) && self.is_named(&path) && scanned.insert(path) {
                    self.scan(&text.plain());
                }
            }
            if scanned.len() == count {
                return;
            }
        }
    }

    /// Returns whether the commands mention a variable, and can only set it with an assignment.
    pub(super) fn is_plain_variable(&self, name: &str) -> bool {
        self.expanded.get(name) == Some(&false)
    }

    /// Returns whether a file's name occurs in the commands.
    pub(super) fn is_named(&self, path: &str) -> bool {
        let is_it = |name: &str| name == paths::name(path) || name.contains('*') && fits(name, paths::name(path));
        self.names.iter().any(|name| is_it(paths::name(name)))
    }

    /// Returns the files of a mount that the commands may use, with their paths in the container.
    pub(super) fn files(&self, mount: &Mount) -> Vec<(String, Text)> {
        match &mount.content {
            Content::File(text) => vec![(mount.target.clone(), text.clone())],
            Content::Project(path) => {
                let (dir, name) = path.rsplit_once('/').unwrap_or((".", path));
                if name.contains('*') {
                    return self.directory(dir, name, &mount.target);
                }
                self.single(path, &mount.target).unwrap_or_else(|| self.directory(path, "*", &mount.target))
            }
            Content::Volume { .. } | Content::Unknown => Vec::new(),
        }
    }

    fn single(&self, path: &str, target: &str) -> Option<Vec<(String, Text)>> {
        let is_wanted = |path: &str| self.is_named(path) || paths::is_configuration(path);
        if !may_matter(paths::name(path)) || !is_wanted(path) && !is_wanted(target) {
            return None;
        }

        // The target of `COPY start.sh /usr/bin` is a directory, and that of `COPY start.sh /start` is not.
        let inside = paths::within(target, paths::name(path));
        let targets = match paths::name(target) {
            "" => vec![inside],
            name if name.contains('.') || name == paths::name(path) => vec![target.to_owned()],
            _ => vec![inside, target.to_owned()],
        };
        let text = self.read(path)?;
        Some(targets.into_iter().map(|target| (target, text.clone())).collect())
    }

    /// Returns the named files below `dir` whose first component matches `pattern`.
    fn directory(&self, dir: &str, pattern: &str, target: &str) -> Vec<(String, Text)> {
        let mut candidates = BTreeSet::new();
        for name in &self.names {
            let parts = Vec::from_iter(name.split('/').filter(|part| !matches!(*part, "" | "." | "..")));
            for end in (parts.len().saturating_sub(MAX_DEPTH)..parts.len()).map(|from| parts[from..].join("/")) {
                if end.contains('*') {
                    // Listing reads the files, so the pattern has to point at this directory.
                    if name
                        .strip_suffix(&end)
                        .is_some_and(|start| normal(start).trim_matches('/') == target.trim_matches('/'))
                    {
                        candidates.extend(self.listed(dir, &end));
                    }
                } else {
                    candidates.insert(end);
                }
            }
        }

        let candidates = candidates.iter().filter(|end| fits(pattern, end.split('/').next().unwrap_or_default()));
        candidates.filter_map(|end| Some((paths::within(target, end), self.read(&format!("{dir}/{end}"))?))).collect()
    }

    /// Returns the files below `dir` that match a pattern such as `conf.d/*.properties`.
    fn listed(&self, dir: &str, pattern: &str) -> Vec<String> {
        let Some((start, _)) = pattern.split_once("*.") else { return Vec::new() };
        let all = (self.read_file)(&normal(&format!("{dir}/{pattern}"))).unwrap_or_default();
        let files = all.lines().filter_map(|line| line.strip_prefix(FILE_MARK));
        files.map(|file| format!("{start}{}", paths::name(file))).collect()
    }

    fn read(&self, path: &str) -> Option<Text> {
        let path = normal(path);
        // An absolute path is one of the Docker host, where the project has another name.
        let ends = path.match_indices('/').map(|(at, _)| &path[at + 1..]);
        let ends = ends.filter(|end| path.starts_with(['/', '~', '$']) && end.contains('/'));
        let mut places = std::iter::once(path.as_str()).chain(ends).filter(|place| !paths::name(place).is_empty());
        let (place, text) = places.find_map(|place| Some((place, (self.read_file)(place)?)))?;
        if is_wurstmeisters(place, &text) {
            return None;
        }
        Some(Text::standing(&text, &Origin::new(&normal(&sibling_path(self.file, place)), 1)))
    }
}

/// Returns whether a file is a copy of the entry point of `wurstmeister/kafka`, which many projects build themselves.
/// It writes each `KAFKA_` variable to the broker's file, and is left to the image. A changed copy runs as any script.
fn is_wurstmeisters(path: &str, text: &str) -> bool {
    /// FNV-1a sums of `start-kafka.sh` in `wurstmeister/kafka-docker` since March 2018, without idle lines and spaces.
    const VERSIONS: [u64; 9] = [
        0x06e6_601a_0f28_4fdc,
        0x97a5_7904_dbb5_440c,
        0x8348_a22e_0d0b_4430,
        0x9d38_b06e_fdc5_3930,
        0xf821_a636_9121_b2c9,
        0xb653_5936_6933_0660,
        0xd73d_db54_01ff_5df5,
        0x45ba_3ec4_0e49_b806,
        0xba85_3232_36ca_9ca7,
    ];
    let is_idle = |line: &str| {
        let is_plain = !line.contains(['>', '|', ';', '&', '(', '`', '{']);
        line.starts_with('#') || is_plain && (line.starts_with("echo ") || line.starts_with("sleep "))
    };
    let code = text.lines().filter(|line| !is_idle(line.trim())).flat_map(str::bytes);
    let add = |sum: u64, byte: u8| (sum ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    paths::name(path) == "start-kafka.sh"
        && VERSIONS.contains(&code.filter(|byte| !byte.is_ascii_whitespace()).fold(0xcbf2_9ce4_8422_2325, add))
}

/// Returns whether a file of this name may be a script, or may hold a server's settings.
fn may_matter(name: &str) -> bool {
    let is_of_client = name.ends_with(".properties")
        && ["log4j", "client", "producer", "consumer"].iter().any(|word| name.contains(word));
    name.contains(char::is_alphabetic) && !is_of_client && !UNRELATED.iter().any(|end| name.ends_with(end))
}

//! The project file, which names a repository's cluster and its goal.
//!
//! Each key stands for an option of the command line. The file is expanded into those options, so a printed command
//! repeats a run without it, and a typed option replaces the file's.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use clap::parser::ValueSource;
use clap::{Arg, Command};
use faultline_audit::policy::{KNOWN_BUGS, Policy, Scope};
use faultline_import::PROJECT_FILE;
use faultline_report::report::command::{command, quoted};
use faultline_scenario::yaml::{self, Fields, Item, node, scalar};

use super::gate::{ALLOW, DENY};
use super::{Failure, command_line, input, output};

/// Keys that describe the cluster. Each is the id of its option.
const OF_CLUSTER: [&str; 7] =
    ["kafka_version", "zookeeper_version", "brokers", "replication_factor", "sites", "wan", "broker_start_up"];
/// The commands that read the file. `serve` does not, since test fixtures start it in any directory.
const COMMANDS: [&str; 8] = ["audit", "fuzz", "run", "survey", "explain", "report", "compare", "outcomes"];
/// The options that name something else to run, as any positional argument does.
const SUBJECTS: [&str; 6] = ["scenario", "cluster", "server-properties", "mm2-properties", "bootstrap-server", "on"];
/// Keys of the goal's limits.
const LIMITS: [&str; 5] = ["max_outage", "max_lost", "max_read_outage", "max_duplicates", "min_availability"];
/// The failures of an audit that concern one host. The others concern a site.
const OF_HOSTS: [&str; 3] = ["broker-killed", "controller-killed", "rolling-restart"];

/// An option, by its long name without the dashes, with its value.
type Setting = (String, Option<String>);

fn setting(name: &str, value: impl Into<String>) -> Setting {
    (name.replace('_', "-"), Some(value.into()))
}

/// The contents of a project file.
#[derive(Debug, Default)]
struct Project {
    cluster: Vec<Setting>,
    survive: Vec<String>,
    limits: Vec<Setting>,
    /// The allowed and the denied findings.
    findings: Vec<Setting>,
}

/// Returns the words that the project file adds to a command line, and says so on standard error. There are none if
/// the command takes no project, names its own subject, or finds no file.
///
/// # Errors
/// The file is unreadable or invalid.
pub(super) fn words(root: &Command, typed: &[OsString]) -> Result<Vec<String>, Failure> {
    let Some(name) = typed.get(1).and_then(|word| word.to_str()).filter(|word| COMMANDS.contains(word)) else {
        return Ok(Vec::new());
    };
    let find_command = |name| root.find_subcommand(name).expect("the command exists");
    let mut subcommand = find_command(name).clone();
    // The caller reports an invalid command line.
    let Ok(typed) = subcommand.try_get_matches_from_mut(&typed[1..]) else { return Ok(Vec::new()) };
    let is_typed = |option: &&Arg| {
        let id = option.get_id().as_str();
        typed.try_contains_id(id).is_ok() && typed.value_source(id) == Some(ValueSource::CommandLine)
    };
    let given: Vec<&Arg> = subcommand.get_arguments().filter(is_typed).collect();
    if given.iter().any(|option| option.get_long().is_none_or(|long| SUBJECTS.contains(&long))) {
        return Ok(Vec::new());
    }
    let Some((path, text)) = find()? else { return Ok(Vec::new()) };
    let project = Project::parse(&path, &text, find_command("audit"))?;

    let has = |long: &str| given.iter().any(|option| option.get_long() == Some(long));
    let mut words = Vec::new();
    for (long, value) in project.settings(name, has("migration")) {
        let is_taken = subcommand.get_arguments().any(|option| option.get_long() == Some(&long));
        // These add up.
        if !is_taken || has(&long) && !["set", ALLOW, DENY].contains(&long.as_str()) {
            continue;
        }
        words.extend([format!("--{long}")].into_iter().chain(value));
    }
    output::print_stderr(format_args!("Using {}: {}", path.display(), quoted(&words)));
    Ok(words)
}

/// Looks for the project file in the working directory, and in its parents up to the root of the repository.
fn find() -> Result<Option<(PathBuf, String)>, Failure> {
    let here = std::env::current_dir().unwrap_or_default();
    let levels = here.ancestors().position(|dir| dir.join(".git").exists()).unwrap_or(0);
    for level in 0..=levels {
        let path = PathBuf::from("../".repeat(level)).join(PROJECT_FILE);
        if path.is_file() {
            let text = input::read(&path)?;
            // A scenario may have this name too.
            let documents = node::documents(&text).unwrap_or_default();
            let is_scenario =
                documents.iter().any(|it| ["name", "base", "topology"].iter().any(|key| it.get(key).is_some()));
            return Ok((!is_scenario).then_some((path, text)));
        }
    }
    Ok(None)
}

impl Project {
    fn parse(path: &Path, text: &str, audit: &Command) -> Result<Self, Failure> {
        let dir = path.parent().unwrap_or(Path::new(""));
        let read = yaml::read("project", &path.to_string_lossy(), text, |item| {
            let mut project = Self::default();
            let mut fields = item.fields();
            if let Some(files) = fields.required("cluster") {
                project.read_files(&files, dir);
            }
            project.cluster.extend(OF_CLUSTER.into_iter().filter_map(|key| option(&mut fields, key, audit)));
            for (key, value) in fields.optional("set").iter().flat_map(|set| set.entries("settings")) {
                project
                    .cluster
                    .extend(value.text("a value").map(|value| setting("set", format!("{}={value}", key.name))));
            }
            if let Some(goal) = fields.optional("goal") {
                project.read_goal(&goal, audit);
            }
            for entry in fields.optional("accept").iter().flat_map(Item::list) {
                project.findings.extend(accepted(&entry, audit));
            }
            for id in fields.optional(DENY).iter().flat_map(Item::list) {
                project.findings.extend(checked(&id, DENY, audit).map(|id| setting(DENY, id)));
            }
            fields.finish();
            project
        });
        read.map_err(|errors| input::list(&errors))
    }

    fn read_files(&mut self, item: &Item<'_>, dir: &Path) {
        if item.list().is_empty() {
            item.error("expected the cluster's files or directories");
        }
        for file in item.list() {
            let Some(name) = file.text("a path or a pattern") else { continue };
            let path = dir.join(name).display().to_string();
            match super::cluster::expand(&path) {
                Err(Failure::Input(why)) => file.error(why),
                _ => self.cluster.push(setting("cluster", path)),
            }
        }
    }

    fn read_goal(&mut self, item: &Item<'_>, audit: &Command) {
        let mut fields = item.fields();
        for kind in fields.optional("survive").iter().flat_map(Item::list) {
            self.survive.extend(checked(&kind, "survive", audit).map(str::to_owned));
        }
        self.limits.extend(LIMITS.into_iter().filter_map(|key| option(&mut fields, key, audit)));
        fields.finish();
    }

    /// Returns the options for a command.
    fn settings(self, command: &str, is_migration: bool) -> Vec<Setting> {
        let mut all = self.cluster;
        // A finding that a command never reports is no mistake here, since the file is for all commands.
        let scope = match command {
            "audit" if is_migration => Scope::Migration,
            "audit" => Scope::Cluster,
            "fuzz" => Scope::Campaign,
            _ => Scope::Run,
        };
        for (name, id) in self.findings {
            let ids = Vec::from_iter(id.clone());
            let policy = if name == ALLOW { Policy::new(ids, Vec::new()) } else { Policy::new(Vec::new(), ids) };
            if policy.check(scope).is_ok() {
                all.push((name, id));
            }
        }
        if command == "audit" {
            all.push(("check".to_owned(), None));
            if !self.survive.is_empty() && !is_migration {
                all.push(setting("survive", self.survive.join(",")));
            }
            // The audit of a migration has only the limits of the goal.
            all.extend(
                self.limits
                    .into_iter()
                    .filter(|(name, _)| !is_migration || ["max-outage", "max-lost"].contains(&&**name)),
            );
            return all;
        }
        if command == "fuzz" {
            let is_of_hosts = !self.survive.is_empty() && self.survive.iter().all(|it| OF_HOSTS.contains(&it.as_str()));
            all.push(setting("fault-budget", if is_of_hosts { "one-host" } else { "one-site" }));
            if !self.limits.iter().any(|(name, _)| name == "max-lost") {
                all.push(setting("max-lost", "0"));
            }
        }
        all.extend(self.limits);
        all
    }
}

/// Reads the key for an option.
fn option(fields: &mut Fields<'_>, key: &'static str, audit: &Command) -> Option<Setting> {
    Some(setting(key, checked(&fields.optional(key)?, key, audit)?))
}

/// Returns a value if the option with this id accepts it, and reports the option's own error otherwise.
fn checked<'a>(item: &Item<'a>, id: &str, audit: &Command) -> Option<&'a str> {
    let text = item.text("a value")?;
    let long = id.replace('_', "-");
    let Err(error) = audit.clone().try_get_matches_from(["audit".to_owned(), format!("--{long}={text}")]) else {
        return Some(text);
    };
    let message = error.to_string();
    let lines = message.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with("For more"));
    let message = Vec::from_iter(lines).join(" ");
    let why = message.split_once(">'").map_or(message.as_str(), |(_, why)| why.trim_start_matches([':', ' ']));
    item.error(format!("invalid value `{text}`: {why}"));
    None
}

/// Reads an entry of `accept`.
fn accepted(item: &Item<'_>, audit: &Command) -> Option<Setting> {
    let mut fields = item.fields();
    let (id, reason) = (fields.required("id"), fields.required("reason"));
    fields.finish();
    let reason = reason?;
    if reason.text("a sentence")?.trim().is_empty() {
        reason.error("expected a sentence that says why this is acceptable");
    }
    let id = id?;
    Some(setting(ALLOW, checked(&id, ALLOW, audit)?))
}

/// Writes a project file for these files, with the options of the command line. `sites` is the cluster's number of sites.
///
/// # Errors
/// The file exists, or cannot be written.
pub(super) fn write(files: &[String], sites: usize) -> Result<String, Failure> {
    let path = Path::new(PROJECT_FILE);
    if path.exists() {
        return Err(Failure::Input(format!("{PROJECT_FILE} exists; edit it, or remove it first")));
    }
    let mut text = format!("cluster: [{}]\n", Vec::from_iter(files.iter().map(|file| scalar(file))).join(", "));
    for key in OF_CLUSTER {
        for value in command_line::values(key) {
            let _ = writeln!(text, "{key}: {}", scalar(&value));
        }
    }
    let pairs = command_line::values("set");
    let pairs: BTreeMap<&str, &str> = pairs.iter().filter_map(|pair| pair.split_once('=')).collect();
    if !pairs.is_empty() {
        text += "set:\n";
    }
    for (key, value) in pairs {
        let _ = writeln!(text, "  {}: {}", scalar(key), scalar(value));
    }
    let survive = if sites > 1 { "site-lost" } else { "broker-killed" };
    let _ = write!(
        text,
        "goal:\n  survive: {survive}\n  max_lost: 0\naccept:\n  - id: {KNOWN_BUGS}\n    \
         reason: Every release has some, and a long campaign finds them.\ndeny: []  # ids from `sim findings`\n"
    );
    faultline_record::file::write_whole(path, text.as_bytes()).map_err(|error| Failure::Input(error.to_string()))?;
    Ok(format!("Wrote {PROJECT_FILE}. Check the cluster with `{}` and `{}`", command(["audit"]), command(["fuzz"])))
}

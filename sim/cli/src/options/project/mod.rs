//! The project file, which names a repository's cluster and its goal.
//!
//! Each key stands for an option of the command line. The file is expanded into those options, so a printed command
//! repeats a run without it, and a typed option replaces the file's.

mod search;

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};

use clap::parser::ValueSource;
use clap::{Arg, Command};
use faultline_audit::policy::{Policy, STRANDED_LEADER, Scope};
use faultline_audit_core::failure::HOST_LOST;
use faultline_import::PROJECT_FILE;
use faultline_report::result::gates::KNOWN_BUGS;
use faultline_report::text::command::{command, quoted};
use faultline_scenario::yaml::{self, Fields, Item, scalar};

use super::cluster::{EXCLUDE, expand_exclusion};
use super::gate::{ALLOW, DENY, MAX_OUTAGE_OUTSIDE};
use super::invocation::Invocation;
use crate::input::render::OFFLINE;
use crate::{Failure, input, output};

/// Keys that describe the cluster. Each is the id of its option.
const OF_CLUSTER: [&str; 7] =
    ["kafka_version", "zookeeper_version", "brokers", "replication_factor", "sites", "wan", "broker_start_up"];
/// The commands that read the file. `serve` does not, since test fixtures start it in any directory.
const COMMANDS: [&str; 8] = ["audit", "fuzz", "run", "survey", "explain", "report", "compare", "outcomes"];
/// The options that name something else to run, as any positional argument does.
const SUBJECTS: [&str; 6] = ["scenario", "cluster", "server-properties", "mm2-properties", "bootstrap-server", "on"];
/// Keys of the goal's limits.
const LIMITS: [&str; 7] = [
    "max_outage",
    "max_outage_outside",
    "max_lost",
    "max_read_outage",
    "max_mirror_lag",
    "max_duplicates",
    "min_availability",
];
/// The failures of an audit that concern one host. The others concern a site.
const OF_HOSTS: [&str; 4] = [HOST_LOST, "broker-killed", "controller-killed", "rolling-restart"];

/// The commands that decide a build, and therefore say when they leave the project file aside.
const OF_BUILDS: [&str; 3] = ["audit", "fuzz", "survey"];

/// `FILE:LINE:COLUMN` of each key and value of `--set` that a project file supplies.
pub(super) type Places = BTreeMap<(String, String), String>;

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
    /// The place of each key and value under `set`. They can be checked only once the cluster is imported.
    places: Places,
}

/// Adds the options of the project file to a command line, and says so on standard error. The file applies if the
/// command names it, or names no other subject.
///
/// # Errors
/// The file is unreadable or invalid.
pub(crate) fn expand(root: &Command, typed: &mut Vec<OsString>) -> Result<Places, Failure> {
    let Some(name) = COMMANDS.into_iter().find(|name| typed.get(1).is_some_and(|word| word == name)) else {
        return Ok(Places::new());
    };
    let find_command = |name| root.find_subcommand(name).expect("the command exists");
    let subcommand = find_command(name);
    // The caller reports an invalid command line.
    let Some(given) = given_options(subcommand, typed) else { return Ok(Places::new()) };
    let has_subject = given.iter().any(|option| option.get_long().is_none_or(|long| SUBJECTS.contains(&long)));

    let path = match take_named(subcommand, typed) {
        None if !has_subject => search::find()?,
        named => named,
    };
    let Some(path) = path else {
        if has_subject
            && OF_BUILDS.contains(&name)
            && let Some(unused) = search::here()
        {
            let why = "the command names its own subject";
            output::print_stderr(format_args!("note: {} does not apply, since {why}", unused.display()));
        }
        return Ok(Places::new());
    };
    let project = Project::parse(&path, &input::read(&path)?, find_command("audit"))?;
    let places = project.places.clone();

    let has = |long: &str| given.iter().any(|option| option.get_long() == Some(long));
    let mut words = Vec::new();
    for (long, value) in project.settings(name, has("migration")) {
        let is_taken = subcommand.get_arguments().any(|option| option.get_long() == Some(&long));
        // In an audit, both flags limit the same figure, so either replaces the other.
        let outages = ["max-outage", MAX_OUTAGE_OUTSIDE];
        if name == "audit" && outages.contains(&long.as_str()) && outages.into_iter().any(has) {
            continue;
        }
        // These add up.
        if !is_taken || has(&long) && !["set", EXCLUDE, ALLOW, DENY].contains(&long.as_str()) {
            continue;
        }
        words.extend([format!("--{long}")].into_iter().chain(value));
    }
    output::print_stderr(format_args!("Using {}: {}", path.display(), quoted(&words)));
    // They follow the subcommand, so that the typed options come later and win.
    typed.splice(2..2, words.into_iter().map(OsString::from));
    Ok(places)
}

/// Keeps an output from replacing a project file, after which CI would test the built-in cluster.
///
/// # Errors
/// `path` is a project file.
pub(crate) fn refuse_as_output(path: &std::path::Path) -> Result<(), Failure> {
    let has_name = path.ends_with("faultline.yaml") || path.ends_with("faultline.yml");
    let is_project = |text: String| faultline_record::base::of_scenario_file(&text).is_none();
    if has_name && std::fs::read_to_string(path).is_ok_and(is_project) {
        return Err(Failure::Input(format!(
            "{}: would overwrite the project file; choose another name",
            path.display()
        )));
    }
    Ok(())
}

/// Says that `sim` without a command leaves the project file aside.
pub(crate) fn note_built_in_run() {
    if let Some(unused) = search::here() {
        output::print_stderr(format_args!(
            "note: this runs the built-in cluster; `sim run` uses the one in {}",
            unused.display()
        ));
    }
}

/// Returns the options and positional arguments of a command line; `None` if it is invalid.
fn given_options<'a>(subcommand: &'a Command, typed: &[OsString]) -> Option<Vec<&'a Arg>> {
    let matches = subcommand.clone().try_get_matches_from(&typed[1..]).ok()?;
    let is_typed = |option: &&Arg| {
        let id = option.get_id().as_str();
        matches.try_contains_id(id).is_ok() && matches.value_source(id) == Some(ValueSource::CommandLine)
    };
    Some(subcommand.get_arguments().filter(is_typed).collect())
}

/// Removes a project file that was passed as the scenario from a command line, and returns it.
fn take_named(subcommand: &Command, typed: &mut Vec<OsString>) -> Option<PathBuf> {
    let matches = subcommand.clone().try_get_matches_from(&typed[1..]).ok()?;
    let scenario = subcommand.get_positionals().find(|argument| !argument.is_last_set())?;
    let [word] = Vec::from_iter(matches.get_raw(scenario.get_id().as_str())?)[..] else { return None };
    if !search::is_project(word) {
        return None;
    }
    let position = typed.iter().position(|typed| typed == word)?;
    Some(typed.remove(position).into())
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
            for entry in fields.optional(EXCLUDE).iter().flat_map(Item::list) {
                project.read_exclusion(&entry, dir);
            }
            project.cluster.extend(OF_CLUSTER.into_iter().filter_map(|key| option(&mut fields, key, audit)));
            for (key, value) in fields.optional("set").iter().flat_map(|set| set.entries("settings")) {
                let Some(value) = value.text("a value") else { continue };
                let name = match key.name.split_once('@') {
                    Some((name, place)) => format!("{name}@{}", dir.join(place).display()),
                    None => key.name.clone(),
                };
                project.cluster.push(setting("set", format!("{name}={value}")));
                let place = format!("{}:{}:{}", path.display(), key.at.line, key.at.column);
                project.places.insert((name, value.to_owned()), place);
            }
            if fields.optional(OFFLINE).and_then(|item| item.choice(&[("true", true), ("false", false)])) == Some(true)
            {
                project.cluster.push((OFFLINE.to_owned(), None));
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
            let mut path = dir.join(name).display().to_string();
            // It would be taken for an option.
            if path.starts_with('-') && path != input::STANDARD_INPUT {
                path.insert_str(0, "./");
            }
            match super::cluster::expand(&path) {
                Err(Failure::Input(why)) => file.error(why),
                _ => self.cluster.push(setting("cluster", path)),
            }
        }
    }

    fn read_exclusion(&mut self, item: &Item<'_>, dir: &Path) {
        let Some(name) = item.text("a path or a pattern") else { return };
        // The prefix keeps a name from being taken for an option.
        let path = Path::new(".").join(dir).join(name.trim_start_matches("./")).display().to_string();
        match expand_exclusion(&path) {
            Err(Failure::Input(why)) => item.error(why),
            _ => self.cluster.push(setting(EXCLUDE, path)),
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
            all.extend(self.limits.into_iter().filter(|(name, _)| {
                !is_migration || ["max-outage", MAX_OUTAGE_OUTSIDE, "max-lost"].contains(&&**name)
            }));
            return all;
        }
        if command == "fuzz" {
            let is_of_hosts = !self.survive.is_empty() && self.survive.iter().all(|it| OF_HOSTS.contains(&it.as_str()));
            all.push(setting("fault-budget", if is_of_hosts { "one-host" } else { "one-site" }));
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
pub(crate) fn write(files: &[String], sites: usize, invocation: &Invocation) -> Result<String, Failure> {
    let path = Path::new(PROJECT_FILE);
    if let Some(existing) = search::present(Path::new(""), &[PROJECT_FILE]).next().or_else(search::here) {
        return Err(Failure::Input(format!("{} exists; edit it, or remove it first", existing.display())));
    }
    let mut text = format!("cluster: [{}]\n", Vec::from_iter(files.iter().map(|file| scalar(file))).join(", "));
    for key in OF_CLUSTER {
        for value in invocation.typed.values(key) {
            let _ = writeln!(text, "{key}: {}", scalar(&value));
        }
    }
    let excluded = &invocation.excluded;
    if !excluded.is_empty() {
        let _ = writeln!(text, "{EXCLUDE}: [{}]", Vec::from_iter(excluded.iter().map(|path| scalar(path))).join(", "));
    }
    if invocation.is_offline {
        text += "offline: true\n";
    }
    let pairs = invocation.typed.values("set");
    let pairs: BTreeMap<&str, &str> = pairs.iter().filter_map(|pair| pair.split_once('=')).collect();
    if !pairs.is_empty() {
        text += "set:\n";
    }
    for (key, value) in pairs {
        let _ = writeln!(text, "  {}: {}", scalar(key), scalar(value));
    }
    let survive = if sites > 1 { "site-lost" } else { HOST_LOST };
    let _ = write!(
        text,
        "goal:\n  survive: {survive}\n  max_lost: 0\n  max_outage_outside: 60s\naccept:\n  - id: {KNOWN_BUGS}\n    \
         reason: Every release has some, and a long campaign finds them.\n  - id: {STRANDED_LEADER}\n    \
         reason: Kafka does not replace a leader that loses only its followers.\ndeny: []  # ids from `sim findings`\n"
    );
    faultline_record::file::write_whole(path, text.as_bytes()).map_err(|error| Failure::Input(error.to_string()))?;
    Ok(format!("Wrote {PROJECT_FILE}. Check the cluster with `{}` and `{}`", command(["audit"]), command(["fuzz"])))
}

//! The timers of systemd units and their drop-ins.

use std::path::Path;

use faultline_scenario::supervisor::{self, BackOff, Platform, Timers};
use faultline_scenario::units::parse_span;
use faultline_types::time::Span;

use super::{LONGEST, name_key};
use crate::assemble::kraft;
use crate::assemble::separate::Group;
use crate::assemble::several::File;
use crate::input::describe;
use crate::properties::source::Source;
use crate::setup::{Origin, Text, paths};
use crate::{Beside, Findings, Place};

/// Directives that change when a service is stopped or restarted, and are not simulated.
const NOT_SIMULATED: [&str; 7] = [
    "WatchdogSec",
    "RuntimeMaxSec",
    "RestartSteps",
    "RestartMaxDelaySec",
    "RestartPreventExitStatus",
    "RestartForceExitStatus",
    "ExecStartPost",
];

/// A service that starts Kafka.
#[derive(Clone, Debug)]
pub(crate) struct Unit {
    path: String,
    /// The last `ExecStart`.
    command: Directive,
    /// The directives of the unit file, followed by those of its drop-ins.
    directives: Vec<Directive>,
}

#[derive(Clone, Debug)]
struct Directive {
    section: String,
    key: String,
    value: String,
    origin: Origin,
}

impl Directive {
    fn place(&self) -> Place<'_> {
        Place { file: &self.origin.file, line: self.origin.line }
    }
}

/// Returns whether a text is a unit that starts Kafka, or the output of `systemctl cat` for one.
pub(crate) fn is_unit(text: &str) -> bool {
    let mut lines = text.trim_start_matches('\u{feff}').lines().map(str::trim);
    let first = lines.find(|line| !line.is_empty() && !line.starts_with(['#', ';']));
    matches!(first, Some("[Unit]" | "[Service]" | "[Install]")) && starts_kafka(text)
}

fn starts_kafka(command: &str) -> bool {
    ["kafka-server-start", "kafka.Kafka"].iter().any(|program| command.contains(program))
}

/// Returns whether systemd reads a file at this path as a service or a drop-in.
pub(crate) fn is_path(path: &str) -> bool {
    path.ends_with(".service") || unit_of_drop_in(path).is_some()
}

/// Returns the path of the unit that a drop-in changes, or `None` for any other file.
pub(crate) fn unit_of_drop_in(path: &str) -> Option<&str> {
    let (dir, _) = path.strip_suffix(".conf")?.rsplit_once(['/', '\\'])?;
    dir.strip_suffix(".d").filter(|unit| unit.ends_with(".service"))
}

/// Gives the nodes without timers those of the user's unit files, and of the drop-ins next to them.
pub(crate) fn supervise(groups: &mut [Group], files: &[File<'_>], read_file: Beside<'_>, findings: &mut Findings) {
    let mut all = Vec::from_iter(files.iter().map(|(file, text)| ((*file).to_owned(), (*text).to_owned())));
    for (file, _) in files {
        all.extend(describe::split(file, &read_file(&format!("{file}.d/*.conf")).unwrap_or_default()));
    }
    let texts = Vec::from_iter(all.iter().map(|(file, text)| Text::standing(text, &Origin::new(file, 1))));
    let units = units(all.iter().map(|(file, _)| file.as_str()).zip(&texts));

    for (file, _) in files {
        if !units.iter().flat_map(|unit| &unit.directives).any(|directive| &*directive.origin.file == *file) {
            findings.not_imported(Place { file, line: 1 }, "this file: it belongs to no unit that starts Kafka");
        }
    }
    for node in groups.iter_mut().flat_map(|group| &mut group.brokers).filter(|node| node.timers.is_none()) {
        node.timers = timers(&units, node, &node.file, findings);
    }
}

/// Joins unit files with their drop-ins, and returns the services that start Kafka.
pub(crate) fn units<'a>(files: impl Iterator<Item = (&'a str, &'a Text)>) -> Vec<Unit> {
    let (mut drop_ins, files): (Vec<_>, Vec<_>) = files.partition(|(path, _)| unit_of_drop_in(path).is_some());
    drop_ins.sort_by_key(|(path, _)| paths::name(path));

    let mut units = Vec::new();
    for (path, text) in &files {
        // A drop-in in `/etc` changes the unit in `/lib`, but one next to another node's unit changes only that.
        let is_own = |unit: &str| {
            let is_at = |path: &str| crate::search::normal(Path::new(path)) == crate::search::normal(Path::new(unit));
            paths::name(unit) == paths::name(path) && (is_at(path) || !files.iter().any(|(other, _)| is_at(other)))
        };
        let mut directives = parse(text);
        for (_, text) in drop_ins.iter().filter(|(drop_in, _)| unit_of_drop_in(drop_in).is_some_and(is_own)) {
            directives.extend(parse(text));
        }
        if let Some(command) = directives.iter().rfind(|directive| directive.key == "ExecStart")
            && starts_kafka(&command.value)
        {
            units.push(Unit { path: (*path).to_owned(), command: command.clone(), directives });
        }
    }
    units
}

fn parse(text: &Text) -> Vec<Directive> {
    let mut directives = Vec::new();
    let mut section = "";
    let mut lines = text.lines.iter().filter(|line| !line.text.trim_start().starts_with(['#', ';']));
    while let Some(line) = lines.next() {
        if line.text.trim().starts_with('[') {
            section = line.text.trim();
        } else if let Some((key, value)) = line.text.split_once('=') {
            let mut value = value.trim().to_owned();
            while value.ends_with('\\') {
                value.pop();
                value.extend([" ", lines.next().map_or("", |next| next.text.trim())]);
            }
            let (section, key) = (section.to_owned(), key.trim().to_owned());
            directives.push(Directive { section, key, value, origin: line.origin.clone() });
        }
    }
    directives
}

/// Returns the timers of the unit that starts a node, whose configuration is at `path`.
pub(crate) fn timers(units: &[Unit], node: &Source, path: &str, findings: &mut Findings) -> Option<Timers> {
    let names_file =
        |unit: &Unit| unit.command.value.split([' ', '"', '\'']).any(|word| paths::name(word) == paths::name(path));
    let is_beside = |unit: &Unit| Path::new(&unit.path).parent() == Path::new(path).parent();
    let (is_broker, _) = kraft::roles(node);
    let has_role = |unit: &Unit| {
        is_broker != [paths::name(&unit.path), &unit.command.value].iter().any(|text| text.contains("controller"))
    };

    // Files are often renamed when they are copied from their hosts, so a unit need not name the node's file.
    let rank = |unit: &Unit| (names_file(unit), is_beside(unit), has_role(unit));
    let best = units.iter().filter(|unit| names_file(unit) || has_role(unit)).map(rank).max()?;
    let mut candidates = units.iter().filter(|unit| rank(unit) == best);
    let first = candidates.next()?;
    let timers = first.timers(findings)?;

    let values = |timers: &Timers| (timers.grace, timers.back_off, timers.start_limit);
    if let Some(other) = candidates.find(|unit| unit.timers(findings).as_ref().map(values) != Some(values(&timers))) {
        let what = format_args!("this unit: {} has other timers, and either could start {path}", other.path);
        findings.not_imported(first.command.place(), what);
        return None;
    }
    Some(timers)
}

impl Unit {
    /// Returns the unit's timers, or reports the value that cannot be read.
    fn timers(&self, findings: &mut Findings) -> Option<Timers> {
        let mut timers = supervisor::defaults(Platform::Systemd);
        let names: [(&str, &[&str]); 3] = [
            ("grace", &["TimeoutStopSec", "TimeoutSec"]),
            ("back_off", &["RestartSec"]),
            ("start_limit", &["StartLimitBurst"]),
        ];
        for (key, names) in names {
            let last = self.directives.iter().rfind(|directive| names.contains(&directive.key.as_str()));
            let place = last.map(|Directive { origin, .. }| format!("{}:{}", origin.file, origin.line));
            name_key(&mut timers, key, last.map_or(names[0], |directive| &directive.key).to_owned(), place);
        }

        for directive in &self.directives {
            if apply(directive, &mut timers, findings).is_none() {
                let what = format_args!("this unit: `{}={}` cannot be read", directive.key, directive.value);
                findings.not_imported(directive.place(), what);
                return None;
            }
        }
        timers.start_limit.take_if(|limit| limit.burst == 0 || limit.interval == Span::ZERO);

        // `service_shall_restart` in systemd's `service.c`. The default is `no`.
        let restart = self.directives.iter().rfind(|it| it.section == "[Service]" && it.key == "Restart");
        let place = restart.unwrap_or(&self.command).place();
        match restart.map_or("no", |directive| &directive.value) {
            "always" | "on-failure" => {}
            "no" | "on-success" | "on-watchdog" => timers.back_off = None,
            policy @ ("on-abnormal" | "on-abort") => {
                let text =
                    format!("a node that exits with an error is restarted, although `Restart={policy}` leaves it down");
                findings.assume(place, text);
            }
            other => {
                findings.not_imported(place, format_args!("this unit: `Restart={other}` cannot be read"));
                return None;
            }
        }
        Some(timers)
    }
}

/// Applies a directive other than `Restart`. Returns `None` if its value cannot be read.
fn apply(directive: &Directive, timers: &mut Timers, findings: &mut Findings) -> Option<()> {
    let Directive { section, key, value, .. } = directive;
    match (section.as_str(), key.as_str()) {
        ("[Service]", "TimeoutStopSec" | "TimeoutSec") => {
            // Zero disables the timeout (`config_parse_service_timeout`).
            let grace = time_span(value)?;
            timers.grace = if grace == Span::ZERO { LONGEST } else { grace };
        }
        ("[Service]", "RestartSec") => {
            let delay = time_span(value)?;
            timers.back_off = Some(BackOff { initial: delay, max: delay });
        }
        // `[Service]` accepts only the older names (`load-fragment-gperf.gperf`).
        ("[Unit]", "StartLimitIntervalSec") | ("[Unit]" | "[Service]", "StartLimitInterval") => {
            timers.start_limit.as_mut()?.interval = time_span(value)?;
        }
        ("[Unit]" | "[Service]", "StartLimitBurst") => timers.start_limit.as_mut()?.burst = value.parse().ok()?,
        ("[Service]", "Restart") => {}
        (_, "StartLimitIntervalSec" | "TimeoutStopSec" | "TimeoutSec" | "Restart" | "RestartSec") => {
            findings.warn(directive.place(), format!("`{key}` has no effect: systemd ignores it in `{section}`"));
        }
        _ if is_not_simulated(key, value) => findings.not_imported(directive.place(), format_args!("`{key}`")),
        _ => {}
    }
    Some(())
}

fn is_not_simulated(key: &str, value: &str) -> bool {
    match key {
        "Type" => value.starts_with("notify"),
        "KillSignal" => !matches!(value.trim_start_matches("SIG"), "TERM" | "INT" | "15"),
        "KillMode" => value == "none",
        "SendSIGKILL" => !matches!(value, "yes" | "true" | "on" | "1"),
        _ => NOT_SIMULATED.contains(&key),
    }
}

/// Parses a span of `systemd.time(7)`, such as `90`, `1min 30s` or `infinity`.
fn time_span(text: &str) -> Option<Span> {
    if text == "infinity" {
        return Some(LONGEST);
    }
    let unit = if text.ends_with(|c: char| c.is_ascii_digit()) { "s" } else { "" };
    Some(parse_span(&format!("{text}{unit}"))?.min(LONGEST))
}

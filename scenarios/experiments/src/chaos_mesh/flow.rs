//! `Schedule` and `Workflow`: the timing of experiments.

use faultline_scenario::units::show_span;
use faultline_scenario::yaml::node::{Node, Position};
use faultline_types::time::Span;

use super::{KINDS, When, branches, chaos};
use crate::document::{Source, items, list};
use crate::step::Verdict;
use crate::units::seconds;

/// Number of times that a repeating experiment is run.
const ROUNDS: u64 = 3;
/// Maximum number of repetitions if a deadline limits the duration.
const MAX_ROUNDS: u64 = 100;
/// A schedule with at least this period runs only once.
const MIN_ONE_SHOT_PERIOD: Span = Span::from_secs(3_600);
/// Maximum nesting depth of templates.
const MAX_DEPTH: usize = 16;
/// Maximum number of workflow nodes to import.
const MAX_NODES: usize = 1_000;
/// Assumed duration of a custom task.
const TASK: Span = Span::from_secs(10);
/// Reason for skipping a status check.
pub(super) const NO_HTTP: &str =
    "HTTP checks are not simulated, so it is assumed to pass; use `expect.checks` in the scenario instead";

/// Returns the field name of a kind inside other objects: `networkChaos`, `ioChaos`, `awsChaos`,
/// `physicalmachineChaos`.
fn embedded(kind: &str) -> String {
    if let Some(subject) = kind.strip_suffix("Chaos") {
        return format!("{}Chaos", subject.to_lowercase());
    }
    let (first, rest) = kind.split_at(kind.chars().next().map_or(0, char::len_utf8));
    format!("{}{rest}", first.to_lowercase())
}

/// Returns a hint if the kind's field is present with different capitalisation. Kubernetes drops such a field.
fn misspelt(node: &Node, kind: &str) -> String {
    let found = node.entries().iter().find(|(key, _)| key.name.eq_ignore_ascii_case(kind));
    found.map_or_else(String::new, |(key, _)| {
        format!("; `{}` is dropped because field names are case-sensitive", key.name)
    })
}

/// Returns a schedule's period, or `None` if it runs at fixed times of day.
fn period(schedule: &str) -> Option<Span> {
    if let Some(every) = schedule.strip_prefix("@every ") {
        return seconds(every);
    }
    let fields: Vec<&str> = schedule.split_whitespace().collect();
    let step = |field: &str| {
        field.strip_prefix("*/").and_then(|n| n.parse::<u16>().ok()).map(u64::from).or((field == "*").then_some(1))
    };
    match (schedule, &fields[..]) {
        ("@hourly", _) => Some(MIN_ONE_SHOT_PERIOD),
        (_, [minute, "*", "*", "*", "*"]) => step(minute).map(|n| Span::from_secs(60 * n)),
        (_, [second, minute, "*", "*", "*", "*"]) if *minute == "*" => step(second).map(Span::from_secs),
        (_, ["0", minute, "*", "*", "*", "*"]) => step(minute).map(|n| Span::from_secs(60 * n)),
        _ => None,
    }
}

/// Imports a schedule and returns the number of runs. `within` is the timing of the enclosing workflow node, if any.
pub(super) fn schedule(source: &mut Source<'_>, spec: &Node, at: Position, within: Option<When>) -> u64 {
    let kinds: Vec<String> = KINDS.iter().map(|(kind, _)| embedded(kind)).collect();
    let mut known =
        vec!["schedule", "startingDeadlineSeconds", "concurrencyPolicy", "historyLimit", "type", "workflow"];
    known.extend(kinds.iter().map(String::as_str));
    source.only(spec, &known, "Schedule");
    let text = spec.text("schedule").unwrap_or_default().to_owned();
    let fields = text.split_whitespace().count();
    if text.is_empty() || !(text.starts_with('@') || (5..=6).contains(&fields)) {
        source.wrong(
            spec.get("schedule").map_or(at, |node| node.at),
            format!("`schedule: {text}` is not valid; expected five cron fields, or `@every 10m`"),
        );
    }
    let Some(kind) = spec.text("type").map(str::to_owned) else {
        source.wrong(at, "`type` is missing, such as `type: NetworkChaos`");
        return 0;
    };
    let Some(body) = spec.get(&embedded(&kind)) else {
        source.wrong(at, format!("`type: {kind}` needs an object `{}`{}", embedded(&kind), misspelt(spec, &kind)));
        return 0;
    };
    if kind == "Workflow" && within.is_some() {
        source.wrong(at, "a schedule within a workflow cannot run a workflow; expected a `type` such as NetworkChaos");
        return 0;
    }
    let may_overlap = spec.text("concurrencyPolicy") == Some("Allow");
    rounds(source, &text, at, within.unwrap_or_default(), may_overlap, |source, when| match kind.as_str() {
        "Workflow" => workflow(source, body, when.at),
        kind => chaos(source, kind, body, body.at, when),
    })
}

/// Calls `run` on `schedule` until the time limit, or [`ROUNDS`] times without one. Returns the number of runs.
pub(super) fn rounds(
    source: &mut Source<'_>,
    schedule: &str,
    at: Position,
    mut when: When,
    may_overlap: bool,
    run: impl Fn(&mut Source<'_>, When),
) -> u64 {
    let Some(every) = period(schedule).filter(|every| *every > Span::ZERO && *every < MIN_ONE_SHOT_PERIOD) else {
        run(source, when);
        source.step(
            at,
            format!("Schedule {schedule}"),
            Verdict::Differs("runs once; times of day are not simulated".to_owned()),
        );
        return 1;
    };
    let max_rounds = if when.limit.is_some() { MAX_ROUNDS } else { ROUNDS };
    let mut count = 0;
    let mut waits = false;
    while count < max_rounds && when.limit.is_none_or(|limit| when.at < limit) {
        let before = source.hits.len();
        run(source, when);
        count += 1;
        let due = when.at + every;
        let mut running = source.hits[before..].iter().filter(|_| !may_overlap);
        let next = running.try_fold(due, |next, hit| Some(next.max(hit.until?)));
        waits |= next != Some(due);
        let Some(next) = next else { break };
        when.at = next;
    }
    if count == MAX_ROUNDS && when.limit.is_some_and(|limit| when.at < limit) {
        source.give_up(at, format_args!("only the first {MAX_ROUNDS} rounds before the `deadline` are imported"));
    }
    let times = if count == 1 { "once".to_owned() } else { format!("{count} times") };
    let waits = if waits { ", but only after the previous run has ended" } else { "" };
    let how = format!("{times}, every {}{waits}", show_span(every));
    source.step(at, format!("Schedule {schedule}"), Verdict::Differs(how));
    count
}

struct Workflow<'a> {
    templates: &'a [Node],
    nodes: usize,
}

/// Imports a workflow, starting at its entry template.
pub(super) fn workflow(source: &mut Source<'_>, spec: &Node, at: Span) {
    source.only(spec, &["entry", "templates"], "Workflow");
    let mut workflow = Workflow { templates: items(spec.get("templates")), nodes: 0 };
    match spec.text("entry") {
        Some(entry) => drop(workflow.run(source, entry, spec.at, When { at, ..When::default() }, 0)),
        None => source.wrong(spec.at, "`entry` is missing: the template that runs first"),
    }
}

impl Workflow<'_> {
    /// Runs templates in parallel and returns the time at which the last one ends.
    fn together(&mut self, source: &mut Source<'_>, names: &[&str], place: Position, when: When, depth: usize) -> Span {
        names.iter().map(|name| self.run(source, name, place, when, depth + 1)).max().unwrap_or(when.at)
    }

    /// Runs a template and returns the time at which it ends.
    fn run(&mut self, source: &mut Source<'_>, name: &str, place: Position, when: When, depth: usize) -> Span {
        let at = when.at;
        self.nodes += 1;
        if depth > MAX_DEPTH || self.nodes > MAX_NODES {
            if self.nodes == MAX_NODES + 1 || depth == MAX_DEPTH + 1 {
                source.wrong(place, "the workflow is recursive or too large; the remaining templates are skipped");
            }
            return at;
        }
        let templates = self.templates;
        let Some(template) = templates.iter().find(|template| template.text("name") == Some(name)) else {
            let names = templates.iter().filter_map(|template| template.text("name"));
            source.wrong(
                place,
                format!("no template is called `{name}`{}", faultline_scenario::nearest::hint(name, names)),
            );
            return at;
        };
        let deadline = source.value(template, "deadline", "a duration such as 5m", seconds);
        if when.limit.is_some_and(|limit| limit <= at) {
            let why = "the `deadline` of an enclosing template expires before it starts";
            source.step(template.at, name, Verdict::Refused(why.to_owned()));
            source.warn(template.at, format!("`{name}` never runs: {why}"));
            return at;
        }
        let inner = When { limit: when.limited(deadline.map(|deadline| at + deadline)), ..when };
        let until = |end: Span| inner.limit.map_or(end, |limit| end.min(limit));
        let kind = template.text("templateType").or_else(|| template.text("type")).unwrap_or_default();
        if template.get("templateType").is_none() {
            source.wrong(template.at, "`templateType` is missing");
        }
        match kind {
            "Serial" => {
                let children = list(template.get("children"));
                let next = |at, child: &&str| self.run(source, child, template.at, When { at, ..inner }, depth + 1);
                until(children.iter().fold(at, next))
            }
            "Parallel" => until(self.together(source, &list(template.get("children")), template.at, inner, depth)),
            "Suspend" => {
                if deadline.is_none() {
                    source.wrong(template.at, "`Suspend` needs a `deadline`");
                }
                source.step(template.at, format!("Suspend {name}"), Verdict::Taken);
                at + deadline.unwrap_or_default()
            }
            "Task" => {
                let why = format!("its container is not run; it is assumed to succeed within {}", show_span(TASK));
                source.step(template.at, format!("Task {name}"), Verdict::Refused(why));
                let branches = branches::taken(source, template);
                until(self.together(source, &branches, template.at, When { at: at + TASK, ..inner }, depth))
            }
            "StatusCheck" => {
                source.step(template.at, format!("StatusCheck {name}"), Verdict::Refused(NO_HTTP.to_owned()));
                let continuous = template.get("statusCheck").filter(|check| check.text("mode") == Some("Continuous"));
                let lasts = continuous.and_then(|check| check.text("duration").and_then(seconds).or(deadline));
                until(at + lasts.unwrap_or(TASK))
            }
            "Schedule" => {
                if let Some(body) = template.get("schedule") {
                    let rounds = schedule(source, body, template.at, Some(inner));
                    self.nodes = (self.nodes + rounds as usize).min(MAX_NODES);
                }
                inner.limit.unwrap_or(at)
            }
            kind => {
                if KINDS.iter().any(|(known, _)| *known == kind) && inner.limit.is_none() {
                    source.warn(
                        template.at,
                        format!("`{name}` has no `deadline`: it never ends, and the workflow waits for it"),
                    );
                }
                match template.get(&embedded(kind)) {
                    Some(body) => chaos(source, kind, body, template.at, When { length: deadline, ..when }),
                    None => source.wrong(
                        template.at,
                        format!(
                            "`templateType: {kind}` needs an object `{}`{}",
                            embedded(kind),
                            misspelt(template, kind)
                        ),
                    ),
                }
                at + deadline.unwrap_or_default()
            }
        }
    }
}

#[test]
fn kinds_have_another_name_inside_of_others() {
    let names = ["NetworkChaos", "IOChaos", "JVMChaos", "PhysicalMachineChaos", "Workflow"].map(embedded);
    assert_eq!(names, ["networkChaos", "ioChaos", "jvmChaos", "physicalmachineChaos", "workflow"]);
    assert_eq!(
        (period("@every 10m"), period("*/5 * * * *"), period("0 2 * * *")),
        (Some(Span::from_secs(600)), Some(Span::from_secs(300)), None)
    );
}

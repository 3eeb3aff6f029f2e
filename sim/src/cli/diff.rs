//! `sim diff`.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::io::Write;

use clap::Args;
use models::time::Instant;
use replay::story::timeline::Line;

use super::args::Format;
use super::plan::{self, Plan};
use super::{Exit, Failure, output, tell};
use crate::report::outcome::{Report, Reporter};
use crate::report::text::{self, moment};
use crate::report::verdict;
use crate::travel::doctor::{self, Diagnosis};

/// More lines of one kind than this are counted.
const MOST: usize = 12;

/// `sim diff`.
#[derive(Debug, Args)]
pub struct DiffArgs {
    /// A replay file; or a scenario, by name or file, and behind an `@` its seed: `stretch-cluster@7`.
    pub one: String,
    /// The same of the other run.
    pub other: String,
}

/// Tells where two runs part, and why.
///
/// # Errors
/// There is no such run, or the output cannot be written.
pub(super) fn diff(args: &DiffArgs) -> Result<Exit, Failure> {
    let (one, other) = (run_of(&args.one)?, run_of(&args.other)?);
    let start = |plan: &Plan| Instant::ZERO + plan.scenario.phases.warm_up;
    let mut out = output::report(Format::Text);
    let causes = given(&one, &other);
    write!(out, "{}", if causes.is_empty() { "\nBoth are given the same.\n".to_owned() } else { causes })?;
    match doctor::compare_runs(&|| one.begin(), &|| other.begin(), Instant::MAX) {
        Diagnosis::Deterministic { compared, fingerprint } => {
            writeln!(out, "\nThey are the same run: {compared} things agree, fingerprint {fingerprint:016x}")?;
            return Ok(Exit::Clean);
        }
        Diagnosis::Parted(difference) => {
            let run = one.begin();
            let at = difference.at().map_or_else(String::new, |at| format!(" at {} s", moment(at, start(&one))));
            writeln!(out, "\nThey part{at}, after {} things that agree", difference.agreed)?;
            let name = |id| run.deployment().name(id).to_owned();
            write!(out, "{}", doctor::sides(&difference, start(&one), &name))?;
        }
        Diagnosis::Remembers { process, until } => {
            let (who, at) = (one.scenario.deployment().name(process).to_owned(), moment(until, start(&one)));
            writeln!(out, "\nThey part by {at} s: {who} remembers something else")?;
        }
    }
    let ((first, end), (second, other_end)) = (told(&one), told(&other));
    let same = first.iter().zip(&second).take_while(|(a, b)| a.topic == b.topic && a.text == b.text).count();
    for (name, lines, end, plan) in [("one", first, end, &one), ("other", second, other_end, &other)] {
        let what = if same == 0 { "" } else { ", from the first line that differs" };
        writeln!(out, "\nWhat happened in the {name} run, {}{what}", title(plan))?;
        for line in lines.iter().skip(same).take(MOST) {
            writeln!(out, "  {:>10}  {:<10} {}", moment(line.at, start(plan)), line.topic, line.text)?;
        }
        if lines.len() > same + MOST {
            writeln!(out, "  {:>10}  and {} more lines", "", lines.len() - same - MOST)?;
        }
        write!(out, "{end}")?;
    }
    Ok(Exit::Clean)
}

fn title(plan: &Plan) -> String {
    format!("{} (seed {})", plan.scenario.name, plan.seeds)
}

/// A file may have an `@` in its name, so that is looked at first.
fn run_of(typed: &str) -> Result<Plan, Failure> {
    let seeded = typed.rsplit_once('@').and_then(|(name, seed)| Some((name, seed.parse().ok()?)));
    match seeded {
        Some((name, seed)) if !std::path::Path::new(typed).exists() => plan::named(name, Some(seed)),
        _ => plan::named(typed, None),
    }
}

fn told(plan: &Plan) -> (Vec<Line>, String) {
    let mut reporter = Reporter::new(&plan.scenario);
    let (finished, _) = tell::finish(plan.begin(), &mut reporter);
    let Report { answer, mut timeline } = reporter.finish(&finished);
    // No two warm-ups are alike to the millisecond, and they are not the question.
    timeline.retain(|line| line.at >= finished.start);
    (timeline, verdict::text(&answer, &finished.judgement, false))
}

/// In what the runs differ before their first event.
fn given(one: &Plan, other: &Plan) -> String {
    let all = |plan: &Plan| {
        let mut settings = flat(&plan.scenario.to_yaml());
        settings.retain(|field, _| !field.starts_with("description") && !field.starts_with("schedule"));
        settings.insert("seed".to_owned(), plan.seeds.to_string());
        for timed in &plan.schedule.faults {
            settings.insert(format!("fault {}", timed.id), text::fault(timed, &plan.scenario));
        }
        settings
    };
    let (one, other) = (all(one), all(other));
    let mut out = String::new();
    let fields: Vec<_> = one.keys().chain(other.keys().filter(|field| !one.contains_key(*field))).collect();
    let differing: Vec<_> = fields.into_iter().filter(|field| one.get(*field) != other.get(*field)).collect();
    if !differing.is_empty() {
        out.push_str("\nWhat they are given\n");
    }
    for field in differing.iter().take(4 * MOST) {
        let value = |settings: &BTreeMap<String, String>| settings.get(*field).map_or("-", String::as_str).to_owned();
        let _ = writeln!(out, "  {field}\n    one      {}\n    other    {}", value(&one), value(&other));
    }
    if differing.len() > 4 * MOST {
        let _ = writeln!(out, "  and {} more settings", differing.len() - 4 * MOST);
    }
    out
}

/// A scenario file as we write it, each value with its whole path: `cluster.zookeeper.options.tickTime`.
fn flat(yaml: &str) -> BTreeMap<String, String> {
    let mut path: Vec<String> = Vec::new();
    let mut items = 0;
    let mut out = BTreeMap::new();
    for line in yaml.lines() {
        let text = line.trim_start();
        path.truncate((line.len() - text.len()) / 2);
        let (name, value) = match text.strip_prefix("- ") {
            Some(item) => {
                items += 1;
                (items.to_string(), item)
            }
            None => {
                items = 0;
                let (name, value) = text.split_once(':').unwrap_or((text, ""));
                (name.to_owned(), value.trim())
            }
        };
        path.push(name);
        if !value.is_empty() {
            out.insert(path.join("."), value.to_owned());
        }
    }
    out
}

#[test]
fn settings_have_their_whole_path() {
    let yaml = "name: x\ntopology:\n  links:\n    - {a: 1}\n    - {a: 2}\n  sites: [a]\n";
    let all = flat(yaml);
    let all: Vec<_> = all.iter().map(|(name, value)| format!("{name} = {value}")).collect();
    assert_eq!(all, ["name = x", "topology.links.1 = {a: 1}", "topology.links.2 = {a: 2}", "topology.sites = [a]"]);
}

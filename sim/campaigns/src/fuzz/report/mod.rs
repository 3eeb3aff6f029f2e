//! The report of a campaign as text and JSON. [`reruns`] adds its causes and fixes, and [`page`] renders it as HTML.

pub mod causes;
pub mod ending;
pub mod impact;
mod known_bugs;
pub mod minimal;
pub mod notices;
mod other_seeds;
pub mod page;
pub mod provenance;
pub mod remedy;
pub mod reruns;
mod whole;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;

use faultline_analysis::timeline::many;
use faultline_report::hosted::{Code, is_hosted, logs_next_to};
use faultline_report::recording::shrinking::beyond_real_hosts;
use faultline_report::result::class::Classification;
use faultline_report::result::failure::is_limit;
use faultline_report::result::gates::{as_typed, is_gate};
use faultline_report::text::command::command;
use faultline_report::text::details::rows;
use faultline_run::guard::PANIC;
use faultline_scenario::budget;
use faultline_scenario::expect::impact::FigureBound;
use faultline_scenario::swarm::Configuration;
use faultline_types::time::Span;
use serde_json::json;

use self::impact::{Impacts, SCHEDULE};
use self::minimal::Minimal;
use self::provenance::Provenance;
use self::remedy::Remedy;
use super::extent::Extent;
use super::findings::Group;
use super::known_bugs::Occurrences;
use super::memory;
use super::own::Options;
use super::scored::{ScoredCase, describe_final_count};
use super::spec::Spec;
use super::summary::Summary;

/// The contents of a campaign's reports.
pub struct Report<'a> {
    /// The definition of the campaign.
    pub spec: &'a Spec,
    /// The totals and the failure groups.
    pub summary: &'a Summary,
    /// The throughput of this process.
    pub speed: &'a Speed,
    /// The verdict and the impact on clients.
    pub impacts: &'a Impacts<'a>,
    /// The build and the repeat command of each seed.
    pub provenance: &'a Provenance<'a>,
    /// Remarks on the campaign's limits, on a stored scenario and on results of other builds.
    pub notices: Vec<String>,
    /// Remarks on the smaller cluster and load that stood for the given ones.
    pub sampling: Vec<String>,
    /// The finished cases by seed.
    pub results: &'a BTreeMap<u64, ScoredCase>,
    /// The allowed bugs that occurred.
    pub known_bugs: Vec<Occurrences<'a>>,
    /// The cause of each failure group, by its smallest seed.
    pub causes: BTreeMap<u64, String>,
    /// The class of each group's smallest seed, by the same seeds.
    pub classes: BTreeMap<u64, Classification>,
    /// The fixes for the largest groups, by the same seeds.
    pub fixes: BTreeMap<u64, Vec<Remedy>>,
    /// The hosts and sites that faults affected, by the same seeds.
    pub extents: BTreeMap<u64, Extent>,
    /// The worst failure, shrunk.
    pub minimal: Option<Minimal>,
    /// Whether the command ended early. A preliminary report says so too, since it remains only in that case.
    pub is_interrupted: bool,
}

impl Report<'_> {
    /// Formats the first block, which the terminal, the page and the JUnit report share. The terminal prints its two
    /// parts one by one, around the reruns.
    pub fn first_block(&self) -> String {
        self.impacts.opening() + &self.closing()
    }

    /// Formats the part of the first block that needs reruns.
    pub fn closing(&self) -> String {
        let groups = &self.summary.groups;
        let lead = self.impacts.lead_group(groups);
        let mut out = String::new();

        // Only reruns find the cause of a violation. The opening has those of the limits.
        if let Some(group) = lead.filter(|group| !is_limit(&group.law)) {
            let seed = group.smallest;
            rows(&mut out, "Cause", self.causes.get(&seed).map(|cause| format!("(seed {seed}) {cause}")));
        }

        // "Nothing needs changing" may speak for a campaign only if it holds for every group. Those of the headline's
        // check go first.
        let needs_change = |group: &&Group| self.classes.get(&group.smallest).is_none_or(|it| it.no_change.is_none());
        let alike = groups.iter().filter(|group| lead.is_some_and(|lead| lead.law == group.law));
        let shown = lead.into_iter().chain(alike).chain(groups).find(needs_change).or(lead);
        let seed = shown.map(|group| group.smallest);

        let other_check = lead.filter(|lead| shown.is_some_and(|shown| shown.law != lead.law));
        let classes = other_check.map(|lead| lead.smallest).into_iter().chain(seed);
        let class = |seed: u64| Some(format!("(seed {seed}) {}", self.classes.get(&seed)?.text()));
        rows(&mut out, "Class", classes.filter_map(class));
        if let Some(group) = shown {
            for (label, lines) in self.remedies(group)[0].brief_rows(&format!("(seed {}) ", group.smallest)) {
                rows(&mut out, label, lines);
            }
        }
        out + &self.impacts.closing()
    }

    /// Returns a group's entries under `Fix`, of which there is at least one.
    pub(super) fn remedies(&self, group: &Group) -> Vec<Remedy> {
        if let Some(found) = self.fixes.get(&group.smallest).filter(|found| !found.is_empty()) {
            return found.clone();
        }

        // No setting is a fix for a crash of the simulator, and `sim explain` takes only a replay file.
        // It tests no changes on Kafka's own code.
        let text = if group.law == PANIC || group.replay.is_none() || self.impacts.covered.code.is_some() {
            "No change was tested.".to_owned()
        } else {
            format!("No change was tested. `{}` on the replay file searches for one.", command(["explain"]))
        };
        vec![Remedy::plain(text)]
    }

    /// Returns the group of a case's failure.
    pub(super) fn group_of(&self, case: &ScoredCase) -> Option<&Group> {
        impact::group_of(case, &self.summary.groups)
    }
}

/// Throughput of this process. Cases finished by an earlier campaign are not counted.
pub struct Speed {
    /// Number of cases run.
    pub cases: u64,
    /// Number of inputs processed.
    pub inputs: u64,
    /// Wall-clock time.
    pub elapsed: Duration,
}

impl Speed {
    fn per_second(&self, count: u64) -> f64 {
        let seconds = self.elapsed.as_secs_f64();
        if seconds > 0.0 { count as f64 / seconds } else { 0.0 }
    }
}

/// Returns the noun for one of the campaign's cases.
pub fn case_noun(spec: &Spec) -> &'static str {
    if spec.configuration == Configuration::AsWritten { "run" } else { SCHEDULE }
}

/// The code and the states that a campaign exercised.
#[derive(Default)]
pub struct Covered {
    /// The parts that ran Kafka's own code, if any did.
    code: Option<Code>,
    /// A sentence on what the schedules did, which a campaign without failures prints.
    schedules: Option<String>,
    /// A sentence on how the upgrades ended, and one on the migrations.
    runbooks: Vec<String>,
    /// The reason why those have not been tested, if so.
    runbook_doubt: Option<String>,
    /// The limit of `--max-outage-outside`, which is part of the scenario.
    max_outage_outside: Option<Span>,
    /// Whether that limit leaves out the times at which a leader is stranded.
    allows_stranded_leader: bool,
    /// Whether the subject is a user's service. The runs then have no clients whose impact could be measured.
    is_of_service: bool,
    /// See [`Spec::tests_guarantees`].
    tests_guarantees: bool,
}

/// Describes what a campaign exercised.
pub fn covered(spec: &Spec, summary: &Summary) -> Covered {
    let base = spec.base().ok();
    let gate = base.iter().flat_map(FigureBound::all).find(FigureBound::is_outside_gate);
    Covered {
        code: base.as_ref().and_then(Code::of),
        schedules: describe_schedules(spec, summary),
        runbooks: super::runbook::describe(&summary.reached, case_noun(spec)),
        // The runs of a survey report their failed steps themselves.
        runbook_doubt: super::runbook::doubt(&summary.reached, summary.cases).filter(|_| case_noun(spec) == SCHEDULE),
        max_outage_outside: gate.map(|gate| Span::from_ns(gate.bound.max)),
        allows_stranded_leader: Options::of(spec).allows_stranded_leader,
        tests_guarantees: spec.tests_guarantees(),
        is_of_service: base.as_ref().is_some_and(faultline_scenario::service::is_tested),
    }
}

/// Describes in a sentence how far the schedules went; `None` if they reached no state of a cluster.
fn describe_schedules(spec: &Spec, summary: &Summary) -> Option<String> {
    const EFFECTS: [(&str, &str); 4] = [
        ("leader moved", "moved a leader"),
        ("controller changed", "changed the controller"),
        ("ISR shrunk", "shrank an ISR"),
        ("lossy restart", "lost unflushed data"),
    ];
    let mut effects = Vec::new();
    for (state, effect) in EFFECTS {
        if let Some((_, count)) = summary.reached.iter().find(|(reached, count)| *reached == state && **count > 0) {
            effects.push(format!("{count} {effect}"));
        }
    }
    if effects.is_empty() {
        return None;
    }

    let faults = match Options::of(spec).fault_budget {
        Some(budget) if budget::has_permanent_losses(spec.configuration, spec.profile) => {
            format!("Faults of the network, processes and disks, and permanent loss, within the fault budget {budget}")
        }
        Some(budget) => format!("Temporary faults within the fault budget {budget}"),
        None => "Faults without a budget".to_owned(),
    };
    Some(format!("{faults}. Of the schedules, {}.", effects.join(", ")))
}

/// Formats the text report. Replay files are in `dir`. The extra text in `more` is printed before the failures.
/// `verbose` adds the notes on sampling.
pub fn text(report: &Report<'_>, dir: Option<&Path>, more: &str, verbose: bool) -> String {
    let Report { spec, summary, speed, .. } = *report;
    let mut out = String::new();
    let noun = case_noun(spec);
    let of = match spec.configuration {
        Configuration::AsWritten => String::new(),
        Configuration::Varied => format!(" of profile `{}` with varied load", spec.profile_word()),
        Configuration::KeptSchedule => format!(" of profile `{}` around its schedule", spec.profile_word()),
        Configuration::Drawn | Configuration::Kept => format!(" of profile `{}`", spec.profile_word()),
    };
    let _ = writeln!(
        out,
        "{}: {}{of}, seeds {}, {} of virtual time, {} messages and timers",
        spec.name,
        many(summary.cases, noun),
        spec.seeds(),
        Span::from_ns(summary.virtual_ns),
        summary.inputs
    );
    for notice in &report.notices {
        let _ = writeln!(out, "note: {notice}");
    }
    if verbose {
        for notice in &report.sampling {
            let _ = writeln!(out, "note: {notice}");
        }
    } else if !report.sampling.is_empty() {
        out.push_str("note: the schedules ran a smaller cluster or a lighter load than yours; -v has the details\n");
    }

    // A survey omits the speed, so that the output of two surveys can be diffed.
    if speed.cases > 0 && spec.configuration != Configuration::AsWritten {
        let peak = memory::peak().map_or_else(String::new, |bytes| format!(", peak memory {} MiB", bytes >> 20));
        let _ = writeln!(
            out,
            "this command ran {} in {:.1} s: {:.1} {noun}s/s, {:.0} messages and timers/s{peak}",
            many(speed.cases, noun),
            speed.elapsed.as_secs_f64(),
            speed.per_second(speed.cases),
            speed.per_second(speed.inputs)
        );
    }

    if !summary.reached.is_empty() && (spec.tests_guarantees() || !report.impacts.is_green()) {
        write_shares(&mut out, summary, noun);
    }
    out.push_str(more);
    out.push_str(&known_bugs::text(report, dir));
    out.push_str(&whole::text(report, dir));

    let _ = writeln!(out, "\n{} of {} failed", summary.failures, many(summary.cases, noun));
    // A generated or built-in cluster has no real hosts, and the bridge takes only the replay files of models.
    let is_own_cluster = !report.spec.configuration.is_generated()
        && faultline_scenario::library::find(&report.spec.name).is_err()
        && report.spec.base().is_ok_and(|base| base.guests.is_empty() && !is_hosted(&base));
    for group in &summary.groups {
        write_group(&mut out, report, group, dir, is_own_cluster);
    }
    let _ = writeln!(out, "campaign fingerprint {:016x}", summary.fingerprint);
    out
}

/// Lists the share of cases that reached each coverage state.
fn write_shares(out: &mut String, summary: &Summary, noun: &str) {
    let _ = writeln!(out, "\nshare of {noun}s with");
    for (word, count) in &summary.reached {
        let permille = count * 1000 / summary.cases.max(1);
        // The keys are stored in campaign files, so two keep their former names there.
        let word = match word.as_str() {
            "lossy restart" => "unflushed data lost",
            "ambiguous write" => "indeterminate write",
            "zookeeper quorum lost" if *count == 0 => continue,
            other => other,
        };
        let _ = writeln!(out, "  {word:<26} {:>3}.{} %", permille / 10, permille % 10);
    }
}

/// Describes a failure group, with the commands that examine its smallest seed.
fn write_group(out: &mut String, report: &Report<'_>, group: &Group, dir: Option<&Path>, is_own_cluster: bool) {
    let case = &report.results[&group.smallest];
    // Earlier builds did not store the number of faults of a run that missed a gate.
    let faults = if is_gate(&group.law) && case.triage.is_none() {
        String::new()
    } else {
        format!(" ({})", many(group.faults as u64, "fault"))
    };
    let runs = many(group.seeds, case_noun(report.spec));
    let Group { law: invariant, smallest, .. } = group;
    let what = case.printed(&describe_final_count(invariant, &group.what).unwrap_or_else(|| group.what.clone()));
    let invariant = faultline_invariants::Invariant::label_of(as_typed(invariant));
    let _ = writeln!(out, "\n{invariant} in {runs}; smallest seed {smallest}{faults}: {what}");

    if let Some(cause) = report.causes.get(&group.smallest) {
        let _ = writeln!(out, "  cause   {cause}");
    }
    if let Some(class) = report.classes.get(&group.smallest) {
        let _ = writeln!(out, "  class   {}", class.text());
    }
    for (label, lines) in report.remedies(group).iter().flat_map(|fix| fix.rows("")) {
        for line in lines {
            let _ = writeln!(out, "  {:<7} {line}", label.to_lowercase());
        }
    }
    if let Some(reason) = case.refusal() {
        let _ = writeln!(out, "  bugs    {reason}");
    }
    if let Some(extent) = report.extents.get(&group.smallest) {
        let _ = writeln!(out, "  extent  {extent}");
    }

    let _ = writeln!(out, "  repeat  {}", report.provenance.command(group.smallest));
    let minimal = report.minimal.as_ref().filter(|minimal| minimal.seed == group.smallest);
    if let Some(file) = group.replay.as_deref() {
        let file = dir.map_or_else(|| file.to_owned(), |dir| dir.join(file).display().to_string());
        let _ = writeln!(out, "  replay  {}", command(["replay", &file]));
        let logs = logs_next_to(Path::new(&file));
        if report.impacts.repeated().is_some() && logs.is_dir() {
            let _ = writeln!(out, "  logs    {}", logs.display());
        }
        if minimal.is_none_or(|minimal| minimal.is_cut_short) {
            let _ = writeln!(out, "  shrink  {}", command(["shrink", &file]));
        }
        if is_own_cluster {
            let _ = match case.cause().and_then(|cause| beyond_real_hosts(&cause.id)) {
                Some(reason) => writeln!(out, "  bridge  {reason}"),
                None => writeln!(out, "  bridge  {}", command(["shrink", &file, "--real-hosts"])),
            };
        }
    }

    if let Some(minimal @ Minimal { faults, .. }) = minimal {
        let replay = command(["replay", &minimal.replay(dir).to_string_lossy()]);
        let _ = writeln!(out, "  shrunk  to {}: {replay}", many(faults.len() as u64, "fault"));
        for fault in faults {
            let _ = writeln!(out, "          {fault}");
        }
    }
}

/// Formats the JSON summary.
pub fn json(report: &Report<'_>, dir: Option<&Path>, warnings: &[String], not_simulated: &[String]) -> String {
    let Report { spec, summary, speed, impacts, provenance, .. } = *report;
    let groups: Vec<_> = summary
        .groups
        .iter()
        .map(|group| {
            let fixes = report.fixes.get(&group.smallest);
            json!({
                "law": group.law,
                "signature": group.signature,
                "schedules": group.seeds,
                "smallest_seed": group.smallest,
                "faults": group.faults,
                "at_ns": group.at_ns,
                "what": group.what,
                "cause": report.causes.get(&group.smallest),
                "class": report.classes.get(&group.smallest),
                "fixes": fixes.map(|fixes| Vec::from_iter(fixes.iter().map(|fix| &fix.text))),
                "tested_fix": fixes.and_then(|fixes| fixes.iter().find_map(Remedy::details)),
                "not_allowed": report.results[&group.smallest].refusal(),
                "extent": report.extents.get(&group.smallest),
                "replay": group.replay,
                "build": provenance.build(group.smallest),
                "repeat": provenance.command(group.smallest),
            })
        })
        .collect();

    let damage = || report.results.values().filter_map(ScoredCase::damage);
    let as_written = spec.configuration == Configuration::AsWritten;
    let is_varied = spec.configuration == Configuration::Varied;
    let mut value = json!({
        "type": if as_written { "survey" } else { "fuzz" },
        "build": spec.build,
        "builds": provenance.counts,
        "notices": Vec::from_iter(report.notices.iter().chain(&report.sampling)),
        "scenario": spec.name,
        "profile": spec.profile,
        "configuration": if is_varied { Configuration::Drawn } else { spec.configuration },
        "load": if is_varied { "varied" } else { "steady" },
        "strategy": spec.strategy,
        "seeds": spec.seeds(),
        "shard": format!("{}/{}", spec.shard.0, spec.shard.1),
        "cluster": impacts.cluster,
        "headline": impacts.headline(),
        "complete": impacts.ending.is_complete(),
        "planned": impacts.ending.planned,
        "interrupted": report.is_interrupted,
        "warnings": warnings,
        "status": impacts.status(),
        "impact": impacts.json(),
        "not_simulated": not_simulated,
        "undecided": report.impacts.is_undecided(),
        "doubt": report.impacts.doubt(),
        "unread": report.impacts.unread,
        "assumptions": report.impacts.assumed,
        "schedules": summary.cases,
        "failures": summary.failures,
        "panics": summary.panics,
        "inputs": summary.inputs,
        "virtual_ns": summary.virtual_ns,
        "fingerprint": format!("{:016x}", summary.fingerprint),
        "reached": summary.reached,
        "groups": groups,
        "shrunk": report.minimal.as_ref().map(|minimal| {
            json!({"seed": minimal.seed, "faults": minimal.faults, "replay": minimal.replay(dir).to_string_lossy()})
        }),
        "allowed": report.results.values().filter(|result| result.allowed.is_some()).count(),
        "known_bugs": known_bugs::json(report),
        "run_now": {
            "schedules": speed.cases,
            "inputs": speed.inputs,
            "seconds": speed.elapsed.as_secs_f64(),
            "schedules_per_second": speed.per_second(speed.cases),
            "peak_memory_bytes": memory::peak(),
        },
    });
    value["tests_guarantees"] = spec.tests_guarantees().into();
    value["lost_records"] = damage().map(|damage| damage.lost_records).sum::<u64>().into();
    value["data_loss"] = damage().filter(|damage| damage.lost_records > 0).count().into();
    value["no_recovery"] = damage().filter(|damage| damage.never_recovered).count().into();
    if let Some(code) = &impacts.covered.code {
        value["kafka_code"] = json!(code);
        value["kafka_code"]["jars"] = json!(super::hosted::code(spec).map(|code| code.jars));
    }
    if let Some(count) = impacts.repeated() {
        value["kafka_code"]["repeated"] = json!(count);
        value["kafka_code"]["logged_errors"] = json!(whole::logged_errors(report));
    }
    if let Some(comparison) = impacts.comparison {
        value["comparison"] = json!(comparison);
    }
    format!("{value:#}\n")
}

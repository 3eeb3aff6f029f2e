//! The content of an application audit's report, which every format renders.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use faultline_analysis::timeline::{about, grouped, many};
use faultline_audit::Rows;
use faultline_audit::policy::{DEGRADED, Policy};
use faultline_audit_core::failure::slug;
use faultline_report::hosted;
use faultline_report::html::Command;
use faultline_report::html::sheet::{Cell, Grid, Row, Tone};
use faultline_report::result::answer::Status;
use faultline_report::text::command::{command, quoted};
use faultline_scenario::not_simulated::first_few;
use faultline_types::id::Topic;

use crate::outcome::{Flaw, Outcome};
use crate::plan::Settings;

/// The results of an application audit.
pub struct Report {
    /// The application, its cluster and its input.
    pub settings: Settings,
    /// The words that repeat the audit, up to the command.
    pub words: Vec<String>,
    /// The baseline, and then the failures.
    pub outcomes: Vec<Outcome>,
    /// The failures that did not run, each with the reason.
    pub skipped: Vec<(String, &'static str)>,
    /// The release of whole Kafka, if the application ran in the simulation.
    pub release: Option<String>,
    /// Whether DEGRADED fails the command.
    pub is_strict: bool,
    /// The findings that are allowed and denied.
    pub policy: Policy,
}

/// Returns the word for an outcome.
pub fn result(outcome: &Outcome) -> String {
    if outcome.tested { outcome.status.to_string() } else { "NOT TESTED".to_owned() }
}

/// Returns the lines that explain a finding.
pub(crate) fn explanation(finding: &Flaw) -> Rows {
    let fix = if finding.status == Status::Pass { None } else { finding.fix.clone() };
    vec![("Cause", vec![format!("{} [{}]", finding.cause, finding.id)]), ("Fix", Vec::from_iter(fix))]
}

fn hint(Flaw { id, effect, cause, fix, .. }: &Flaw) -> String {
    format!("{effect}. {cause} [{id}] {}", fix.as_deref().unwrap_or_default()).trim_end().to_owned()
}

/// Returns the paths of an outcome's files.
pub(crate) fn files(outcome: &Outcome) -> Rows {
    let logs = outcome.logs.iter().map(|log| log.path.display().to_string());
    vec![("Log", logs.collect()), ("Replay", vec![outcome.replay.display().to_string()])]
}

/// Lists the number of results in each output, if there are several.
fn results(outcome: &Outcome) -> Option<String> {
    let counts = outcome.outputs.iter().map(|output| format!("{} in {}", grouped(output.results), output.name));
    (outcome.outputs.len() > 1).then(|| Vec::from_iter(counts).join(", "))
}

/// Returns everything about an outcome but its logs' content.
pub(crate) fn details(outcome: &Outcome) -> Rows {
    let mut rows = vec![("Results", Vec::from_iter(results(outcome)))];
    for finding in &outcome.findings {
        rows.push(("Effect", vec![finding.effect.clone()]));
        rows.extend(explanation(finding));
    }

    let events = outcome.events.iter().map(|event| format!("{}: {}", about(event.after), event.text));
    rows.push(("Hint", outcome.hints.iter().map(hint).collect()));
    rows.push(("Timeline", events.collect()));
    rows.push(("Note", outcome.notes.clone()));
    rows.extend(files(outcome));
    rows
}

/// Returns whether a finding is due to its outcome's case. One that the baseline has too needs no failure.
fn is_own(finding: &Flaw, outcome: &Outcome, baseline: &Outcome) -> bool {
    outcome.failure == baseline.failure
        || !baseline.findings.iter().any(|other| (other.id, other.status) == (finding.id, finding.status))
}

/// Returns the status that an outcome has without the findings of the baseline.
fn own_status(outcome: &Outcome, baseline: &Outcome) -> Status {
    let own = outcome.findings.iter().filter(|finding| is_own(finding, outcome, baseline));
    own.map(|finding| finding.status).max().unwrap_or(Status::Pass)
}

/// Returns the outcome whose own findings did most harm. The first outcome is the baseline.
fn worst(outcomes: &[Outcome]) -> &Outcome {
    let baseline = &outcomes[0];
    let harm = |outcome: &&Outcome| {
        (own_status(outcome, baseline), outcome.tested, outcome.lost, outcome.unprocessed, outcome.resume)
    };
    // `max_by_key` returns the last of equals, so the reversal gives a tie to the baseline.
    outcomes.iter().rev().max_by_key(harm).unwrap_or(baseline)
}

impl Report {
    pub(crate) fn status(&self) -> Status {
        if self.ran_no_failure() { Status::CannotJudge } else { self.worst().status }
    }

    /// Returns whether failures were asked for, and none of them applied to an application that works.
    pub(crate) fn ran_no_failure(&self) -> bool {
        self.outcomes.len() == 1 && !self.skipped.is_empty() && self.outcomes[0].status <= Status::Degraded
    }

    /// Returns the finding for which an outcome fails the command.
    pub(crate) fn objection<'a>(&self, outcome: &'a Outcome) -> Option<&'a Flaw> {
        let policy = &self.policy;
        let least = if self.is_strict || policy.denies(DEGRADED) { Status::Degraded } else { Status::Fail };
        let is_counted = |finding: &Flaw| finding.status >= least && !policy.allows(finding.id);
        // `--allow` accepts a harm. It cannot make up for a test that did not happen.
        let mut all = outcome.findings.iter().chain(&outcome.hints);
        all.find(|finding| policy.denies(finding.id) || is_counted(finding) || finding.status == Status::CannotJudge)
    }

    /// Returns the status that decides the exit status, after `--allow` and `--deny`.
    pub fn decision(&self) -> Status {
        let objections = self.outcomes.iter().filter_map(|outcome| self.objection(outcome));
        let is_doubt = |finding: &Flaw| finding.status == Status::CannotJudge;
        let worst = objections.map(|finding| if is_doubt(finding) { Status::CannotJudge } else { Status::Fail }).max();
        // An allowed finding of the baseline keeps the failures from running too.
        let is_untested = self.outcomes.len() == 1 && !self.skipped.is_empty();
        worst.unwrap_or(if is_untested { Status::CannotJudge } else { Status::Pass })
    }

    fn worst(&self) -> &Outcome {
        worst(&self.outcomes)
    }

    fn application(&self) -> Vec<String> {
        let words = [&self.settings.program].into_iter().chain(&self.settings.arguments);
        words.map(|word| word.to_string_lossy().into_owned()).collect()
    }

    pub(crate) fn title(&self) -> String {
        format!("{} on {}", quoted(self.application()), self.settings.cluster.scenario.name)
    }

    pub(crate) fn is_end_to_end(&self) -> bool {
        self.settings.has_output() || self.settings.verify.is_some()
    }

    pub(crate) fn headline(&self) -> String {
        if self.ran_no_failure() {
            return format!("none of the requested failures ran, because {}", self.skipped[0].1);
        }
        let worst = self.worst();
        let (baseline, failures) = (&self.outcomes[0], &self.outcomes[1..]);
        let total = many(failures.len() as u64, "failure");
        let effect = match worst.findings.iter().find(|finding| is_own(finding, worst, baseline)) {
            Some(finding) if worst.status != Status::Pass => &finding.effect,
            _ => return self.passing_headline(&total),
        };

        let is_alike = |other: &&Outcome| (own_status(other, baseline), other.tested) == (worst.status, worst.tested);
        let alike = if worst.failure == baseline.failure { 0 } else { failures.iter().filter(is_alike).count() };
        match (alike, worst.status) {
            (0, _) if !worst.tested && !worst.outputs.is_empty() && worst.outputs[0].results == 0 => {
                format!("the application could not be tested: it wrote no result to {}", worst.outputs[0].name)
            }
            (0, _) if !worst.tested => "the application could not be tested".to_owned(),
            (0, _) => format!("without any fault: {effect}"),
            _ if !worst.tested => format!("{alike} of {total} could not be tested"),
            (_, Status::Fail) => {
                format!("the application does not survive {alike} of {total}; {}: {effect}", worst.failure)
            }
            (_, Status::CannotJudge) => format!("{alike} of {total} cannot be judged; {}: {effect}", worst.failure),
            _ => format!("the application is degraded in {alike} of {total}; {}: {effect}", worst.failure),
        }
    }

    /// Returns the headline of an audit without a problem. It claims no more than was checked.
    fn passing_headline(&self, total: &str) -> String {
        let what =
            if self.outcomes.len() == 1 { "works without faults".to_owned() } else { format!("survives {total}") };
        if !self.is_end_to_end() {
            if self.outcomes.iter().any(|outcome| !outcome.hints.is_empty()) {
                return format!(
                    "no record is known to be lost in {total}, but see the hints; the results were not checked"
                );
            }
            return format!("the application {what} as far as its requests show; its results were not checked");
        }

        match self.outcomes.iter().map(|outcome| outcome.duplicated).max().unwrap_or(0) {
            0 => format!("the application {what}"),
            most => format!("the application {what}, with up to {}", many(most, "duplicate")),
        }
    }

    /// Returns one section per cause of a FAIL or DEGRADED, with the failure in which it did most harm.
    pub(crate) fn problems(&self) -> Vec<(String, Rows)> {
        let mut all = Vec::new();
        for outcome in &self.outcomes {
            for finding in &outcome.findings {
                if finding.status != Status::Pass {
                    all.push((outcome, finding));
                }
            }
        }
        all.sort_by_key(|(outcome, finding)| {
            let is_own = is_own(finding, outcome, &self.outcomes[0]);
            Reverse((finding.status, is_own, outcome.tested, outcome.lost, outcome.unprocessed, outcome.resume))
        });

        let mut sections = Vec::new();
        while let Some(&(outcome, finding)) = all.first() {
            let alike = all.extract_if(.., |(_, other)| (other.id, other.status) == (finding.id, finding.status));
            let others: Vec<&str> = alike.skip(1).map(|(other, _)| other.failure.as_str()).collect();
            let also = vec![("Also in", if others.is_empty() { Vec::new() } else { vec![others.join(", ")] })];
            let title = format!("{}  {}: {}", finding.status, outcome.failure, finding.effect);
            sections.push((title, [explanation(finding), also, files(outcome)].concat()));
        }
        sections
    }

    pub(crate) fn grid(&self) -> Grid {
        let cell = |text: String| Cell { text, ..Cell::default() };
        let row = |outcome: &Outcome| {
            let counts = [outcome.records, outcome.lost, outcome.duplicated, outcome.unprocessed].map(grouped);
            let doubt = if outcome.overload.is_some() { "?" } else { "" };
            let figures = counts.into_iter().chain([outcome.resume.map_or("no".to_owned(), about) + doubt]);
            let mut cells = vec![Cell { tone: Tone::from(outcome.status), ..cell(result(outcome)) }];
            cells.extend(figures.map(|figure| cell(if outcome.tested { figure } else { "-".to_owned() })));

            let main = outcome.findings.iter().filter(|finding| finding.status == outcome.status);
            let mut causes: Vec<&str> = main.map(|finding| finding.id).collect();
            causes.dedup();
            cells.push(cell(causes.join(", ")));
            Row { name: outcome.failure.clone(), about: String::new(), cells }
        };

        let head = ["result", "records", "lost", "duplicated", "unprocessed", "resumed", "cause"].map(str::to_owned);
        Grid {
            title: "Failures".to_owned(),
            corner: "failure",
            head: head.into(),
            rows: self.outcomes.iter().map(row).collect(),
        }
    }

    /// Returns what the audit cannot tell.
    pub(crate) fn not_checked(&self) -> Vec<String> {
        let mut gaps = Vec::new();
        if let Some((_, why)) = self.skipped.first() {
            let names = Vec::from_iter(self.skipped.iter().map(|(name, _)| name));
            gaps.push(format!("{}, because {why}", first_few(&names)));
        }

        if self.release.is_some() {
            let results = match self.settings.has_output() {
                true => "the content and the order of the results; only an audit in real time takes --verify",
                false => "whether fetched records were processed, and duplicates; add an output",
            };
            gaps.push(results.to_owned());
        } else if self.settings.verify.is_none() {
            let results = if self.outcomes.iter().any(|outcome| outcome.reordered.is_some()) {
                "the content of the results, and their order across output partitions; add --verify"
            } else if self.settings.has_output() {
                "the content of the results (add --verify), and their order (no two inputs had the same key; --feed can repeat keys)"
            } else {
                "whether fetched records were processed, and records that never left the application; add an output or --verify"
            };
            gaps.push(results.to_owned());
        }

        if self.settings.instances.len() == 1 {
            gaps.push("takeover by another instance; add --instances".to_owned());
        }
        if self.status() <= Status::Degraded && self.outcomes.len() > 1 {
            let timing = "other moments: each failure ran once, so a bug with a narrow window may need another audit";
            let simulated = "other moments: each failure ran once; `fuzz` takes the same command, and generates many";
            gaps.push(if self.release.is_some() { simulated } else { timing }.to_owned());
        }
        gaps
    }

    /// Returns one line for each kind of hint.
    fn hints(&self) -> Vec<String> {
        let mut by_id: BTreeMap<&str, (&Flaw, Vec<&String>)> = BTreeMap::new();
        for outcome in &self.outcomes {
            for hint in &outcome.hints {
                by_id.entry(hint.id).or_insert((hint, Vec::new())).1.push(&outcome.failure);
            }
        }
        by_id.into_values().map(|(first, failures)| format!("{}: {}", first_few(&failures), hint(first))).collect()
    }

    /// Returns what ran and what was checked.
    pub(crate) fn scope(&self) -> Rows {
        let Settings { cluster, instances, input, verify, failure_length, directory, .. } = &self.settings;
        let scenario = &cluster.scenario;
        let sites = scenario.topology.site_ids().filter(|site| instances.contains(site));
        let sites = Vec::from_iter(sites.map(|site| scenario.topology.site_name(site))).join(", ");
        let count = many(instances.len() as u64, "instance");
        let mut setup = vec![format!("{count} in {sites}; temporary failures last {}", about(*failure_length))];

        if let Some(release) = &self.release {
            setup.push(format!("in virtual time, on whole Kafka {release}"));
        }

        if let Some(input) = input {
            let name = |topic: &Topic| scenario.workload.topic_name(*topic);
            let joint = Vec::from_iter(input.joint_topics.iter().map(name)).join(" and ");
            let mut outputs = Vec::new();
            if !joint.is_empty() {
                outputs.push(joint);
            }
            outputs.extend(input.output_topics.iter().filter(|topic| !input.joint_topics.contains(topic)).map(name));
            if let Some(file) = &input.output_file {
                outputs.push(file.display().to_string());
            }

            let expected =
                if outputs.is_empty() { String::new() } else { format!(", expected in {}", outputs.join(" or ")) };
            setup.push(format!(
                "{}/s to {}{expected}",
                many(input.rate.into(), "record"),
                input.url.clone().unwrap_or_else(|| self.settings.topic_names(&input.topics).join(" and "))
            ));
            if let Some(script) = &input.command {
                setup.push(format!("fed by {script}"));
            }
        }
        if let Some(script) = verify {
            setup.push(format!("checked with {script}"));
        }

        let mut notes: Vec<String> = self.outcomes.iter().flat_map(|outcome| outcome.notes.clone()).collect();
        notes.extend(scenario.not_simulated().iter().map(|what| format!("not simulated: {what}")));
        notes.sort();
        notes.dedup();

        let overloaded = Vec::from_iter(
            self.outcomes.iter().filter(|outcome| outcome.overload.is_some()).map(|outcome| &outcome.failure),
        );
        if !overloaded.is_empty() {
            notes.push(format!(
                "the machine was overloaded during {}, so the times marked with ? cannot be trusted; losses are real at any speed",
                first_few(&overloaded)
            ));
        }

        let of_outputs = |outcome: &Outcome| Some(format!("{}: {}", outcome.failure, results(outcome)?));
        let files = format!("{} has each failure's logs and replay file", directory.display());
        vec![
            ("Hint", self.hints()),
            ("Results", Vec::from_iter(self.outcomes.iter().filter_map(of_outputs))),
            ("Setup", setup),
            ("Files", vec![files]),
            ("Not checked", self.not_checked()),
            ("Note", notes),
        ]
    }

    /// Returns the command that runs one failure again.
    pub(crate) fn repeat(&self, outcome: &Outcome) -> String {
        let selection = ["--failures".to_owned(), slug(&outcome.failure), "--".to_owned()];
        command(self.words.iter().cloned().chain(selection).chain(self.application()))
    }

    pub(crate) fn commands(&self) -> Vec<Command> {
        let worst = self.worst();
        let replay = worst.replay.display().to_string();
        let on_replay = |name| command([name, replay.as_str()].into_iter().chain(hosted::flags()));
        let mut commands = vec![Command { what: "see the cluster", text: on_replay("report") }];
        if self.release.is_some() && worst.status == Status::Fail {
            commands.push(Command { what: "explain it", text: on_replay("explain") });
        }
        commands.push(Command { what: "run it again", text: self.repeat(worst) });
        commands
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn outcome(failure: &str, resume: u64, ids: &[&'static str]) -> Outcome {
        let finding = |id: &&'static str| Flaw {
            id,
            status: Status::Fail,
            effect: String::new(),
            cause: String::new(),
            fix: None,
        };
        Outcome {
            failure: failure.to_owned(),
            status: if ids.is_empty() { Status::Pass } else { Status::Fail },
            tested: true,
            records: 0,
            outputs: Vec::new(),
            lost: 0,
            duplicated: 0,
            reordered: None,
            unprocessed: 0,
            resume: Some(faultline_types::time::Span::from_secs(resume)),
            overload: None,
            exits: 0,
            findings: ids.iter().map(finding).collect(),
            hints: Vec::new(),
            events: Vec::new(),
            notes: Vec::new(),
            logs: Vec::new(),
            replay: Default::default(),
            has_finished: false,
            may_commit: true,
            has_written: true,
            joint_topics: Vec::new(),
            busy_broker: None,
        }
    }

    #[test]
    fn a_failure_is_not_blamed_for_a_finding_of_the_baseline() {
        let baseline = outcome("baseline", 0, &["reordered"]);
        let killed = outcome("broker killed", 9, &["reordered"]);
        let isolated = outcome("leader isolated", 5, &["reordered", "acks-1"]);
        assert_eq!(worst(&[baseline.clone(), killed.clone()]).failure, "baseline");
        assert_eq!(worst(&[baseline, killed, isolated]).failure, "leader isolated");
    }

    #[test]
    fn an_audit_in_which_no_requested_failure_ran_is_no_pass() {
        let cluster = faultline_scenario::library::find("three-zones").unwrap().scenario().unwrap();
        let settings = Settings {
            cluster: cluster.for_applications(0).unwrap(),
            program: "reader".into(),
            arguments: Vec::new(),
            instances: Vec::new(),
            is_job: false,
            input: None,
            verify: None,
            failure_length: Default::default(),
            timeout: Default::default(),
            goal: crate::plan::Goal {
                max_outage: Default::default(),
                enforces_outage: false,
                max_lost: 0,
                max_duplicates: None,
            },
            directory: Default::default(),
        };
        let mut report = Report {
            settings,
            words: Vec::new(),
            outcomes: vec![outcome("baseline", 0, &[])],
            skipped: vec![("writes stalled".to_owned(), "the application writes no records")],
            release: None,
            is_strict: false,
            policy: Policy::default(),
        };
        assert_eq!((report.status(), report.decision()), (Status::CannotJudge, Status::CannotJudge));

        report.outcomes.push(outcome("broker killed", 9, &[]));
        assert_eq!((report.status(), report.decision()), (Status::Pass, Status::Pass));
    }
}

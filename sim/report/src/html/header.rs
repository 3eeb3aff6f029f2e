//! Verdict at the top of the page: a rendering of the run's [`RunResult`].

use std::sync::Arc;

use faultline_analysis::impact::Cause;
use faultline_analysis::timeline::builder::Line;
use faultline_run::run::Finished;
use faultline_types::time::Span;
use serde::Serialize;

use super::data::{ViolationMarker, seconds};
use super::scenes::Scene;
use crate::hosted::{self, Code};
use crate::plan::Plan;
use crate::result::answer::Status;
use crate::result::effects::applications;
use crate::result::marks::{self, Mark};
use crate::result::stated::StatedLimit;
use crate::result::steps;
use crate::result::{Finding, RunResult};
use crate::story::Outline;
use crate::text::details;
use crate::text::summary::Summary;

/// Verdict of a run, with its effects and causes.
#[derive(Clone, Debug, Serialize)]
pub struct Header {
    /// PASS, DEGRADED or FAIL.
    pub status: Status,
    /// Worst effect.
    pub headline: String,
    /// Labelled groups of statements; none is empty.
    pub rows: Vec<Row>,
    /// The first line of `sim run` without its status: the worst effect, and the faults behind it.
    summary: String,
    /// The first block of `sim run`, with its headline.
    block: String,
    /// The consequence for the cluster's users, which gives the page its colour.
    harm: Harm,
    /// The stories. `Page` is a released type, so they are here.
    pub(super) scenes: Vec<Scene>,
    /// The input from which [`add_details`](super::add_details) makes the stories.
    #[serde(skip)]
    pub(super) outline: Arc<Outline>,
}

/// The worst consequence of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Harm {
    Unaffected,
    /// Clients stalled or got errors.
    Interrupted,
    /// A check failed, and nothing graver happened.
    Failed,
    /// The cluster did not recover.
    Down,
    DataLost,
}

impl Harm {
    fn of(result: &RunResult) -> Self {
        let marks = marks::shown(result);
        let outage = result.impact.write_outage().max(result.impact.read_outage());
        if marks.has(Mark::DataLoss) {
            Self::DataLost
        } else if marks.has(Mark::NoRecovery) {
            Self::Down
        } else if result.status() == Status::Fail {
            Self::Failed
        } else if outage > Span::ZERO || result.status() == Status::Degraded {
            Self::Interrupted
        } else {
            Self::Unaffected
        }
    }
}

/// Statements under one label.
#[derive(Clone, Debug, Serialize)]
pub struct Row {
    /// Label, such as `Cause`.
    pub label: &'static str,
    /// Whether the statements are hidden until the reader expands them.
    pub collapsed: bool,
    /// Statements.
    pub items: Vec<Item>,
}

/// Statement of the verdict.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Item {
    /// Text.
    pub text: String,
    /// Status that an effect would give the run by itself.
    pub status: Option<Status>,
    /// Time at which a cause first applied.
    pub at: Option<f64>,
}

impl Header {
    /// Builds the header. `violations` are in order of time.
    pub(super) fn new(
        plan: &Plan,
        finished: &Finished,
        result: &RunResult,
        timeline: &[Line],
        violations: &[ViolationMarker],
    ) -> Self {
        let (start, results) = (finished.start, &finished.judgement);
        let summary = Summary::new(plan, finished, timeline);
        let plain = |text: String| Item { text, ..Item::default() };
        let effect = |effect: &Finding| Item { status: Some(effect.status), ..plain(effect.text.clone()) };
        let cause = |cause: &Cause| Item { at: Some(seconds(cause.at, start)), ..plain(cause.text.clone()) };
        let invariant =
            |one: &ViolationMarker| Item { at: Some(one.at), ..plain(format!("{}: {}", one.law, one.says)) };
        let row = |label, items| Row { label, collapsed: false, items };
        let clients = applications::entries(&result.impact, true).into_iter().map(|lines| plain(lines.join("; ")));

        let fixes = steps::rows(result, details::fixes(result, false), true);
        let fixes = fixes.into_iter().map(|(label, lines)| row(label, lines.into_iter().map(plain).collect()));

        let findings = [
            row("Exception", hosted::stack_trace(results).into_iter().map(plain).collect()),
            row("Code", result.code.iter().flat_map(Code::lines).map(plain).collect()),
            row("Invariant", violations.iter().take(1).map(invariant).collect()),
            row("Impact", result.findings().iter().map(effect).collect()),
            row("Limits", StatedLimit::all(result).iter().map(|limit| plain(limit.text())).collect()),
            row("Cause", result.causes.iter().map(cause).collect()),
        ];
        let coverage = [
            row("Reruns", result.rerun_notes.iter().cloned().map(plain).collect()),
            Row { collapsed: clients.len() > applications::MAX_CLIENTS, ..row("Clients", clients.collect()) },
            row("Not checked", applications::not_checked(&result.impact).map(plain).collect()),
            row("Not simulated", result.not_simulated.iter().cloned().map(plain).collect()),
            row("Checks", details::checks(results).into_iter().map(plain).collect()),
            Row { collapsed: true, ..row("Later violations", violations.iter().skip(1).map(invariant).collect()) },
            Row { collapsed: true, ..row("Minor causes", result.minor_causes.iter().map(cause).collect()) },
        ];

        Self {
            status: result.status(),
            headline: result.headline().to_owned(),
            summary: summary.consequence(result),
            block: summary.block(result),
            harm: Harm::of(result),
            scenes: Vec::new(),
            outline: Arc::new(Outline::new(plan, finished, result, timeline)),
            rows: findings.into_iter().chain(fixes).chain(coverage).filter(|row| !row.items.is_empty()).collect(),
        }
    }
}

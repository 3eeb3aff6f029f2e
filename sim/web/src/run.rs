//! Runs an experiment: for its report, for the reruns that test the report's claims, or for a replay file.

use std::ops::ControlFlow;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use faultline_analysis::timeline::{about, grouped};
use faultline_campaigns::advice;
use faultline_record::file;
use faultline_report::page::{self, Collector, Command, Page};
use faultline_report::plan::Plan;
use faultline_report::report::command::command;
use faultline_report::report::numbers::percent;
use faultline_report::report::scorecard::Scorecard;
use faultline_report::rerun::Budget;
use faultline_report::result::RunResult;
use faultline_run::run::Finished;
use faultline_scenario::schedule::Timed;
use faultline_types::observation::Observed;
use faultline_types::time::{Instant, Span};
use serde_json::{Value, json};

use crate::experiment::Experiment;
use crate::{Updates, progress};

/// Virtual seconds between two progress reports.
const PROGRESS_INTERVAL: u64 = 20;

/// Runs an experiment without reruns. The verdict is an update, because the page's details take another run.
pub(crate) fn run(experiment: &Experiment, updates: Updates<'_>) -> Result<Value, String> {
    let plan = experiment.plan()?;
    let mut figures = Vec::new();
    let (mut page, finished) = collect(&plan, updates, |_, result| {
        figures = figures_of(&result.scorecard());
    });
    let verdict = json!({
        "experiment": experiment, "name": plan.scenario.name, "title": page.title, "header": page.header,
        "description": plan.scenario.description, "figures": figures, "fingerprint": format!("{:016x}", finished.recorded.fingerprint),
    });
    updates(json!({"verdict": verdict}));
    page.commands = commands(&plan);
    let html = page::html(&page::add_details(page, &plan, plan.begin()));
    let fault = |timed: &Timed| {
        json!({
            "id": timed.id, "text": timed.text(&plan.scenario), "is_step": timed.fault.operation().is_some(),
            "at": timed.at.as_ms(), "duration": (!timed.is_permanent()).then(|| timed.duration.as_ms()),
        })
    };
    let faults = Vec::from_iter(plan.schedule.faults.iter().map(fault));
    Ok(json!({"verdict": verdict, "html": html, "faults": faults, "settings": plan.scenario.setting_values()}))
}

/// Returns the header with its known bugs and tested fixes, and the edits that apply those fixes.
pub(crate) fn explain(experiment: &Experiment) -> Result<Value, String> {
    let plan = experiment.plan()?;
    let mut edits = Vec::new();
    let (page, _) = collect(&plan, &|_| {}, |finished, result| {
        let fixes = advice::complete(&plan, finished, result, Budget::QUICK);
        let bugs = plan.scenario.defects().iter().filter(|bug| result.bugs.contains(bug)).map(|bug| bug.word());
        edits.extend(bugs.map(|bug| json!({"type": "fix-bug", "bug": bug})));
        edits.extend(fixes.arguments().map(|settings| json!({"type": "set", "settings": settings.join("\n")})));
    });
    Ok(json!({"header": page.header, "fixes": edits}))
}

/// Returns the replay file in Base64, with the run's fingerprint.
pub(crate) fn record(experiment: &Experiment) -> Result<Value, String> {
    let plan = experiment.plan()?;
    let mut checkpoints = Vec::new();
    let finished = plan.begin().finish(&mut |_: &Observed| {}, &mut |checkpoint| {
        checkpoints.push(checkpoint);
        ControlFlow::Continue(())
    });
    let bytes = file::to_bytes(&plan.record(&finished, checkpoints)).map_err(|error| error.to_string())?;
    Ok(json!({"file": BASE64_STANDARD.encode(bytes), "fingerprint": format!("{:016x}", finished.recorded.fingerprint)}))
}

fn collect(plan: &Plan, updates: Updates<'_>, rerun: impl FnOnce(&Finished, &mut RunResult)) -> (Page, Finished) {
    let run = plan.begin();
    let mut collector = Collector::new(&plan.scenario, run.deployment(), plan.seeds).with_schedule(&plan.schedule);
    let seconds = |at: Instant| (at - Instant::ZERO).as_ms() / 1_000;
    let total = seconds(run.faults_end());
    let finished = run.finish(&mut collector, &mut |checkpoint| {
        let done = seconds(checkpoint.at);
        if done % PROGRESS_INTERVAL == 0 {
            progress(updates, "Simulating", done.min(total), total);
        }
        ControlFlow::Continue(())
    });
    (page::with_reruns(collector, &finished, |result, _| rerun(&finished, result)), finished)
}

/// Returns the label and value of each figure that the page compares between two runs.
fn figures_of(Scorecard { metrics, more }: &Scorecard) -> Vec<(&'static str, String)> {
    let span = |span: Span| if span == Span::ZERO { "none".to_owned() } else { about(span) };
    vec![
        ("Records lost", grouped(metrics.lost_records)),
        ("Write outage", span(metrics.write_outage_ns)),
        ("Read outage", more.read_outage_text()),
        ("Acked within 1 s", metrics.availability_ppm.map_or_else(|| "not measured".to_owned(), percent)),
        ("Split brain", span(metrics.split_brain_ns)),
    ]
}

fn commands(plan: &Plan) -> Vec<Command> {
    let [scenario, replay] = ["yaml", "flt"].map(|extension| format!("{}.{extension}", plan.scenario.name));
    vec![
        Command {
            what: "Run the downloaded scenario",
            text: format!("{} {}", command(["run", &scenario]), plan.seeds.flags()),
        },
        Command { what: "Verify the downloaded replay file", text: command(["replay", &replay]) },
    ]
}

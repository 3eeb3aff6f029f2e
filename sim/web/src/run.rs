//! Runs an experiment: for its report, or for a replay file.

use std::ops::ControlFlow;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use faultline_record::file;
use faultline_report::html::{self, Collector, Command, Page};
use faultline_report::plan::Plan;
use faultline_report::result::RunResult;
use faultline_report::text::command::command;
use faultline_run::run::Finished;
use faultline_scenario::schedule::Timed;
use faultline_types::observation::Observed;
use faultline_types::time::Instant;
use serde_json::{Value, json};

use crate::experiment::Experiment;
use crate::{Updates, edit, figures, progress};

/// Virtual seconds between two progress reports.
const PROGRESS_INTERVAL: u64 = 20;

/// Runs an experiment without reruns. The verdict is an update, because the page's details take another run.
pub(crate) fn run(experiment: &Experiment, updates: Updates<'_>) -> Result<Value, String> {
    let plan = experiment.plan()?;
    let (mut page, verdict) = measure(experiment, &plan, updates);
    updates(json!({"verdict": verdict}));
    page.commands = commands(&plan);
    let html = html::html(&html::add_details(page, &plan, plan.begin()));
    let fault = |timed: &Timed| {
        json!({
            "id": timed.id, "text": timed.text(&plan.scenario), "is_step": timed.fault.operation().is_some(),
            "at": timed.at.as_ms(), "duration": (!timed.is_permanent()).then(|| timed.duration.as_ms()),
            "is_move": edit::is_move(&timed.planned()),
        })
    };
    let scenario = &plan.scenario;
    let is_single = scenario.cluster.has_kafka() && scenario.others.is_empty() && !scenario.cluster.kafka.migrates();
    Ok(json!({
        "verdict": verdict, "html": html, "faults": Vec::from_iter(plan.schedule.faults.iter().map(fault)),
        "settings": scenario.setting_values(), "sites": is_single.then_some(&scenario.topology.sites),
        "failover": edit::failover_sites(scenario).map(|sites| sites.map(|(_, site)| site)),
    }))
}

/// Returns only the verdict, for the earlier run of a comparison.
pub(crate) fn verdict(experiment: &Experiment, updates: Updates<'_>) -> Result<Value, String> {
    Ok(measure(experiment, &experiment.plan()?, updates).1)
}

fn measure(experiment: &Experiment, plan: &Plan, updates: Updates<'_>) -> (Page, Value) {
    let mut figures = Vec::new();
    let (page, finished) = collect(plan, updates, |finished, result| figures = figures::of(finished, result));
    let verdict = json!({
        "experiment": experiment, "name": plan.scenario.name, "title": page.title, "header": page.header,
        "description": plan.scenario.description, "figures": figures,
        "fingerprint": format!("{:016x}", finished.recorded.fingerprint),
    });
    (page, verdict)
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

pub(crate) fn collect(
    plan: &Plan,
    updates: Updates<'_>,
    rerun: impl FnOnce(&Finished, &mut RunResult),
) -> (Page, Finished) {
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
    (html::with_reruns(collector, &finished, |result, _| rerun(&finished, result)), finished)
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

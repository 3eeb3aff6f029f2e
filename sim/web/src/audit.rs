//! The audit of a source. Each stage's page is an update, so the user can read it during the search for a fix.

use std::cell::Cell;

use faultline_analysis::released;
use faultline_audit::migration::Planned;
use faultline_audit::{Input, Pool, Report, Request, Runs, page};
use faultline_audit_core::failure::{Failure, Kind};
use faultline_audit_core::sample::light_load;
use faultline_audit_core::{self as audit, Interrupted};
use faultline_import::{Remark, RemarkKind};
use faultline_report::plan::WorkloadChanges;
use faultline_scenario::Scenario;
use faultline_scenario::census::{self, Census};
use faultline_scenario::expect::Expect;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::experiment::Experiment;
use crate::link::{self, SharedAudit};
use crate::source::{Source, flag, span};
use crate::{Updates, progress};

/// The seeds of each failure, as on the command line.
const SEEDS: (u64, u64) = (0, 3);

/// The goal, as typed.
#[derive(Serialize, Deserialize)]
pub(crate) struct Goal {
    survive: Vec<Kind>,
    max_outage: String,
    max_lost: String,
    /// Whether the cluster's migration to KRaft is audited, and not the cluster as it is.
    migration: bool,
}

impl Goal {
    fn request(&self) -> Result<Request, String> {
        if self.survive.is_empty() {
            return Err("--survive: expected at least one kind of failure".to_owned());
        }
        let count = |text: &str| text.parse().map_err(|_| "expected a whole number".to_owned());
        let goal = audit::Goal {
            survive: self.survive.clone(),
            max_outage: flag("--max-outage", &self.max_outage, span)?
                .ok_or("--max-outage: expected a time, such as 60s")?,
            max_lost: flag("--max-lost", &self.max_lost, count)?.unwrap_or(0),
        };
        Ok(request(goal))
    }
}

/// Runs one task after another, and reports each batch as progress.
struct Serial<'a> {
    updates: Updates<'a>,
    what: Cell<&'static str>,
}

impl Pool for Serial<'_> {
    fn map<T: Send>(&self, count: u64, task: &(dyn Fn(u64) -> T + Sync)) -> Result<Vec<T>, Interrupted> {
        Ok((0..count).inspect(|done| progress(self.updates, self.what.get(), *done, count)).map(task).collect())
    }
}

fn check(failures: &[(String, Failure)]) -> Result<(), String> {
    failures.iter().try_for_each(|(_, failure)| Experiment::check(&failure.scenario))
}

/// Returns the cluster that an audit simulates, without faults or expectations. Mirrored clusters only get a light load.
pub(crate) fn sample(scenario: Scenario, mut censuses: Vec<Census>) -> Result<Scenario, String> {
    if audit::check(&scenario).is_err() {
        let light = light_load(&scenario, censuses.swap_remove(0));
        return Ok(Scenario { chaos: None, expect: Expect::default(), ..light });
    }
    // The sample does not depend on the goal.
    let goal = audit::Goal { survive: Vec::new(), max_outage: Span::ZERO, max_lost: 0 };
    let input = Input { title: String::new(), scenario, censuses, remarks: Vec::new() };
    Report::analyse(input, &request(goal))?.sample().ok_or_else(|| "expected one cluster".to_owned())
}

fn request(goal: audit::Goal) -> Request {
    Request {
        // The form starts with this goal.
        leads_with_hosts: goal.survive == [Kind::SiteLost],
        goal,
        seeds: SEEDS,
        is_goal_only: false,
        covers_hosts: false,
        max_read_outage: None,
        changes: WorkloadChanges::default(),
        traffic: None,
    }
}

/// Returns the link to an audit, and the scenario file of its cluster.
pub(crate) fn share(source: &Source, goal: Goal) -> Result<Value, String> {
    let import = source.import()?;
    let scenario = import.scenario.to_yaml() + &census::to_yaml(&import.censuses, &import.scenario);
    let shared = SharedAudit { scenario, goal };
    // A cluster that is too large for a link can still be saved.
    Ok(json!({"link": link::encode_audit(&shared).ok(), "scenario": shared.scenario}))
}

/// Returns the values that the fields for corrections have now, whether read or guessed.
fn current_values(scenario: &Scenario) -> Value {
    let settings = scenario.setting_values();
    let value =
        |key: &str| settings.iter().find(|(own, _)| *own == key || own.ends_with(&format!(".{key}"))).map(|it| it.1);
    json!({
        "sites": scenario.topology.sites.join(", "), "brokers": scenario.cluster.kafka.brokers.len().to_string(),
        "wan": value("wan"), "broker_start_up": value("supervisor.broker_start_up"), "kafka_version": value("kafka.version"),
        "zookeeper_version": value("zookeeper.version").filter(|_| scenario.deployment().zookeepers().next().is_some()),
    })
}

pub(crate) fn audit(source: &Source, goal: &Goal, updates: Updates<'_>) -> Result<Value, String> {
    let request = goal.request()?;
    let mut import = source.import()?;
    // The details, and the remarks on what other commands leave out, do not concern the audit.
    import
        .remarks
        .retain(|remark| remark.kind != RemarkKind::Detail && !released::refers_to_audit(&remark.to_string()));
    let warnings = Vec::from_iter(import.remarks.iter().filter(|it| it.is_warning()).map(Remark::to_string));
    let (values, migrates) = (current_values(&import.scenario), import.scenario.cluster.kafka.migrates());
    updates(json!({"input": {"warnings": warnings, "values": values, "migrates": migrates}}));
    let remarks = Remark::lines(&import.remarks);
    let input = Input { title: source.title(), scenario: import.scenario, censuses: import.censuses, remarks };
    let pool = Serial { updates, what: Cell::new("Simulating the failures") };
    if goal.migration || input.scenario.cluster.kafka.migrates() {
        // Each failure runs in seven phases, which would take one core several minutes with all failures and seeds.
        let planned = Planned::new(input, &Request { seeds: (0, 1), is_goal_only: true, ..request }, &[])?;
        updates(json!({"page": {"html": planned.html(), "runs": Runs::default()}}));
        check(&planned.failures())?;
        let report = planned.simulate(&pool).map_err(|error| error.to_string())?;
        let page = json!({"html": report.html(), "runs": report.runs()});
        return Ok(json!({"page": page, "headline": report.headline(), "fix": null}));
    }
    let mut report = Report::analyse(input, &request)?;
    let render = |report: &Report| json!({"html": page::html(report), "runs": report.runs()});
    updates(json!({"page": render(&report)}));
    report.check_goal()?;
    check(&report.failures())?;
    report.simulate(&pool).map_err(|error| error.to_string())?;
    updates(json!({"page": render(&report)}));
    pool.what.set("Searching for a fix");
    report.recommend(&source.texts(), false, &pool).map_err(|error| error.to_string())?;
    let changes = report.changes();
    let plans: Vec<_> = report.plans().flat_map(|(_, plans)| plans).collect();
    let fix = (!changes.is_empty()).then(
        || json!({"changes": changes, "rows": report.instructions(), "scenario": report.recommended(), "plans": plans}),
    );
    Ok(json!({"page": render(&report), "headline": report.first_line(), "fix": fix}))
}

//! Arguments and helpers shared by the `sim bridge` commands that need a plan.

use std::fmt::Write as _;
use std::path::PathBuf;

use clap::Args;
use faultline_bridge::inventory::Inventory;
use faultline_bridge::plan::{self, Plan, Step};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Process;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::units::show_span;
use faultline_types::time::Span;

use super::super::{Failure, input};

/// The schedule and the hosts to apply it to.
#[derive(Debug, Args)]
pub struct PlanArgs {
    /// A replay file (`*.flt`), a built-in scenario, or a scenario file.
    #[arg(value_name = "FILE.flt|SCENARIO")]
    pub what: String,
    /// Inventory of the real hosts; `sim bridge inventory` prints a template.
    #[arg(long, value_name = "FILE")]
    pub inventory: PathBuf,
    /// Seed for the fault schedule, as in `sim run`. A replay file contains its own seed.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Settings to override.
    #[command(flatten)]
    pub set: crate::set::SetArgs,
}

/// The loaded scenario, schedule and inventory.
pub(super) struct PlanInputs {
    pub(super) scenario: Scenario,
    pub(super) schedule: Schedule,
    pub(super) seed: u64,
    pub(super) inventory: Inventory,
}

impl PlanArgs {
    /// Loads the scenario and the inventory.
    ///
    /// # Errors
    /// A file is invalid, or the scenario needs an operator.
    pub(super) fn read(&self) -> Result<PlanInputs, Failure> {
        // Read the inventory first, so that an error in it is reported before the slow search for a seed that
        // reproduces a known bug.
        let inventory = inventory(&self.inventory)?;
        let (scenario, schedule, seed) = input::schedule(&self.what, self.seed, &self.set)?;
        crate::guests::refuse(&scenario, "bridge", "they exist only in the simulation")?;
        refuse_operations(&scenario, &schedule).map_err(|why| Failure::Input(format!("{}: {why}", self.what)))?;
        Ok(PlanInputs { scenario, schedule, seed, inventory })
    }

    /// Compiles the schedule into a plan.
    ///
    /// # Errors
    /// A server's host is missing from the inventory, or the hosts are Kubernetes pods.
    pub(super) fn plan(&self, given: &PlanInputs) -> Result<Plan, Failure> {
        refuse_pods(&self.inventory, &given.inventory)?;
        plan::compile(&given.scenario, &given.schedule, &given.inventory).map_err(|missing| self.missing(&missing))
    }

    /// Returns the error for hosts that are missing from the inventory.
    pub(super) fn missing(&self, missing: &[String]) -> Failure {
        let file = self.inventory.display();
        input::list(&missing.iter().map(|what| format!("{file}: {what}")).collect::<Vec<_>>())
    }
}

/// Rejects steps and the brokers that they start. Without them, the faults would hit another cluster than the simulated
/// one.
fn refuse_operations(scenario: &Scenario, schedule: &Schedule) -> Result<(), String> {
    if let Some(step) = schedule.faults.iter().find(|timed| timed.fault.operation().is_some()) {
        let (step, advice) = (step.text(scenario), "remove the steps, and do them by hand while the faults run");
        return Err(format!("`sim bridge` does not run an operator's steps, such as `{step}`; {advice}"));
    }
    let spare = scenario.deployment().processes.into_iter().find(|process| scenario.is_started_by_step(process));
    spare.map_or(Ok(()), |Process { name, .. }| {
        Err(format!("`sim bridge` cannot start {name}; remove `begins: by-hand` and `replacement` from the brokers"))
    })
}

/// Reads an inventory.
///
/// # Errors
/// The file is bad.
pub(super) fn inventory(file: &std::path::Path) -> Result<Inventory, Failure> {
    Inventory::parse(&file.display().to_string(), &input::read(file)?).map_err(|errors| input::list(&errors))
}

/// Rejects Kubernetes pods, which `sim bridge` cannot reach directly.
///
/// # Errors
/// The inventory contains pods.
pub(super) fn refuse_pods(file: &std::path::Path, inventory: &Inventory) -> Result<(), Failure> {
    if inventory.pods.is_empty() {
        return Ok(());
    }
    let file = file.display();
    let how = "`sim bridge plan` prints a Chaos Mesh workflow; start it with `kubectl apply` and roll it back with \
         `kubectl delete`";
    Err(Failure::Input(format!("{file}: these hosts are in Kubernetes: {how}")))
}

/// Formats the plan's steps with their times and hosts, the skipped faults, and the differences from a simulation.
pub(super) fn overview(plan: &Plan) -> String {
    let mut out = format!("{}: {} on {} hosts\n", plan.scenario, show_span(plan.end), plan.hosts.len());
    // Print a step that runs on several hosts as one line.
    let mut lines: Vec<(&Step, Vec<&str>)> = Vec::new();
    for host in &plan.hosts {
        for step in &host.steps {
            let same = |(other, _): &&mut (&Step, _)| {
                (other.at, other.until, &other.faults, &other.only_if)
                    == (step.at, step.until, &step.faults, &step.only_if)
            };
            match lines.iter_mut().find(same) {
                Some((_, hosts)) if hosts.contains(&host.host.name.as_str()) => {}
                Some((_, hosts)) => hosts.push(&host.host.name),
                None => lines.push((step, vec![&host.host.name])),
            }
        }
    }
    lines.sort_by_key(|(step, _)| (step.at, step.until));
    for (Step { at, until, text, only_if, .. }, hosts) in lines {
        let time = |span: &Span| format!("{}.{:03}", span.as_ms() / 1_000, span.as_ms() % 1_000);
        let only: String = only_if.iter().map(|holder| format!(", if {holder}")).collect();
        // Writing to a string cannot fail.
        let _ = writeln!(out, "  {:>8} - {:>8}  {text}{only}  on {}", time(at), time(until), hosts.join(", "));
    }
    for refusal in &plan.refused {
        let _ = writeln!(out, "skipped: {}: {}", refusal.text, refusal.reason);
    }
    for remark in &plan.remarks {
        let _ = writeln!(out, "note: {remark}");
    }
    out
}

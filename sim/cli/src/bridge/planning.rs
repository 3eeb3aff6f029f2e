//! What the commands share that need a plan.

use std::fmt::Write as _;
use std::path::PathBuf;

use clap::Args;
use faultline_bridge::inventory::Inventory;
use faultline_bridge::plan::{self, Plan, Step};
use faultline_scenario::Scenario;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::units::show_span;
use faultline_types::time::Span;

use super::super::{Failure, input};

/// Whose schedule, and on which hosts.
#[derive(Debug, Args)]
pub struct PlanArgs {
    /// A replay file (`*.flt`), the name of a built-in scenario, or a scenario file.
    #[arg(value_name = "FILE.flt|SCENARIO")]
    pub what: String,
    /// The real hosts; `sim bridge inventory` prints a file to start from.
    #[arg(long, value_name = "FILE")]
    pub inventory: PathBuf,
    /// The seed that draws the schedule, as with `sim run`. A replay file has its own.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Settings to override.
    #[command(flatten)]
    pub set: crate::set::SetArgs,
}

/// What is to be done, and the hosts that there are.
pub(super) struct Given {
    pub(super) scenario: Scenario,
    pub(super) schedule: Schedule,
    pub(super) seed: u64,
    pub(super) inventory: Inventory,
}

impl PlanArgs {
    /// Reads what was named.
    ///
    /// # Errors
    /// A file is bad.
    pub(super) fn read(&self) -> Result<Given, Failure> {
        // What is quick to read comes first: who has forgotten a host does not wait for the seed that shows a defect.
        let inventory = inventory(&self.inventory)?;
        let (scenario, schedule, seed) = input::schedule(&self.what, self.seed, &self.set)?;
        Ok(Given { scenario, schedule, seed, inventory })
    }

    /// Plans it.
    ///
    /// # Errors
    /// Hosts of servers are not in the inventory, or they are in Kubernetes.
    pub(super) fn plan(&self, given: &Given) -> Result<Plan, Failure> {
        refuse_pods(&self.inventory, &given.inventory)?;
        plan::compile(&given.scenario, &given.schedule, &given.inventory).map_err(|missing| self.missing(&missing))
    }

    /// Hosts that are not in the inventory.
    pub(super) fn missing(&self, missing: &[String]) -> Failure {
        let file = self.inventory.display();
        input::list(&missing.iter().map(|what| format!("{file}: {what}")).collect::<Vec<_>>())
    }
}

/// Reads an inventory.
///
/// # Errors
/// The file is bad.
pub(super) fn inventory(file: &std::path::Path) -> Result<Inventory, Failure> {
    Inventory::parse(&file.display().to_string(), &input::read(file)?).map_err(|errors| input::list(&errors))
}

/// The bridge itself reaches no pods.
///
/// # Errors
/// The inventory has some.
pub(super) fn refuse_pods(file: &std::path::Path, inventory: &Inventory) -> Result<(), Failure> {
    if inventory.pods.is_empty() {
        return Ok(());
    }
    let file = file.display();
    let how = "`sim bridge plan` prints a workflow of Chaos Mesh, which `kubectl apply` begins and `kubectl delete` takes back";
    Err(Failure::Input(format!("{file}: these hosts are in Kubernetes: {how}")))
}

/// What happens when and where, what does not, and what goes otherwise than in a simulation.
pub(super) fn overview(plan: &Plan) -> String {
    let mut out = format!("{}: {} on {} hosts\n", plan.scenario, show_span(plan.end), plan.hosts.len());
    // The same step on several hosts is one line.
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
        let _ = writeln!(out, "left out: {}: {}", refusal.text, refusal.reason);
    }
    for remark in &plan.remarks {
        let _ = writeln!(out, "note: {remark}");
    }
    out
}

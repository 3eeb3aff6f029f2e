//! `sim bridge plan` for hosts in Kubernetes: the schedule as a workflow of Chaos Mesh.

use std::io::Write;

use faultline_bridge::plan;
use faultline_experiments::export::{self, Target};
use serde_json::json;

use super::super::args::Format;
use super::super::{Exit, Failure, output};
use super::plan::PlanCommand;
use super::planning::Given;

/// Prints the workflow, and says on standard error what Chaos Mesh does otherwise or not at all.
///
/// # Errors
/// Hosts of servers are not in the inventory, or the output cannot be written.
pub(super) fn plan(args: &PlanCommand, given: &Given) -> Result<Exit, Failure> {
    if args.host.is_some() {
        return Err(Failure::Input("--host: a workflow of Chaos Mesh is for all hosts at once".to_owned()));
    }
    let options = plan::pods(&given.scenario, &given.inventory).map_err(|missing| args.of.missing(&missing))?;
    let exported =
        export::write_with(Target::ChaosMesh, &given.scenario, &given.schedule, &options, &args.layout.settings());
    if let Some(folder) = &args.out {
        let bad = |error: &dyn std::fmt::Display| Failure::Input(format!("{}: {error}", folder.display()));
        std::fs::create_dir_all(folder).map_err(|error| bad(&error))?;
        faultline_record::file::write_whole(&folder.join("workflow.yaml"), exported.text.as_bytes())
            .map_err(|error| Failure::Input(error.to_string()))?;
    }
    let notes: Vec<String> = exported.notes.iter().map(ToString::to_string).collect();
    let mut out = output::stdout();
    match args.format {
        Format::Json => writeln!(out, "{}", json!({"workflow": exported.text, "notes": notes}))?,
        Format::Text if args.out.is_none() => write!(out, "{}", exported.text)?,
        Format::Text => {}
    }
    if args.format == Format::Text {
        notes.iter().for_each(output::say);
    }
    Ok(Exit::Clean)
}

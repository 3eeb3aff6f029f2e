//! Prints the check before maintenance and its fixes, alone or around the report of a run.

use std::io::Write;

use faultline_audit::maintenance::{Report, Source};
use faultline_audit::settle::SETTLE_ALL;
use faultline_audit_core::advice::Origin;
use faultline_audit_core::advice::maintenance::{Rerun, missed_limits};
use faultline_report::rerun::budget::Budget;
use faultline_report::result::gates::Gates;
use faultline_report::result::outcome::{Reporter, RunReport};
use faultline_report::text::next_step;
use faultline_scenario::Scenario;

use super::print::{OutputFlags, enforce};
use crate::options::args::Format;
use crate::options::plan::Plan;
use crate::output::reruns;
use crate::{Exit, Failure};

/// A check with its verdict, before the search for fixes.
pub(super) struct Checked {
    pub report: Report,
    pub source: Source,
    /// The checked cluster with its faults.
    pub scenario: Scenario,
    /// The same with the other clusters of the input.
    pub whole: Scenario,
    /// The command that settles all unread parts, if they leave the verdict open.
    pub settle_command: Option<String>,
}

/// The check of a command that has a run too. Its fixes wait for the run's verdict.
pub(super) struct Pending<'a> {
    pub checked: &'a mut Checked,
    /// Whether its verdict has been printed.
    pub is_printed: bool,
    pub rerun: Rerun<'a>,
}

impl Checked {
    pub(super) fn exit(&self) -> Exit {
        self.report.status().into()
    }

    /// Prints the verdict as text. The JSON line comes with the fixes.
    pub(super) fn print_verdict(&self, output: &OutputFlags, out: &mut impl Write) -> Result<(), Failure> {
        match output.format {
            Format::Json => {}
            Format::Text if output.quiet && self.report.is_safe() => {}
            Format::Text if output.quiet => writeln!(out, "{}", self.report.first_line())?,
            Format::Text => {
                write!(out, "{}", self.report.text(output.laws))?;
                if let Some(command) = &self.settle_command {
                    write!(out, "\nWhat next\n{}", next_step(SETTLE_ALL, command))?;
                }
            }
        }
        Ok(out.flush()?)
    }

    /// Returns whether [`Self::print_fixes`] searches.
    pub(super) fn searches(&self, output: &OutputFlags, budget: Budget) -> bool {
        budget.runs > 0 && self.report.needs_change() && (!output.quiet || output.format == Format::Json)
    }

    /// Searches for fixes if the verdict needs any, and prints them.
    pub(super) fn print_fixes(
        &mut self,
        (origin, gates): (&dyn Origin, &Gates),
        rerun: Option<Rerun<'_>>,
        output: &OutputFlags,
        out: &mut impl Write,
    ) -> Result<(), Failure> {
        let budget = reruns::budget(Budget::QUICK)?;
        if self.searches(output, budget) {
            reruns::rerun(reruns::FIXES, out, || self.report.find_fixes(&self.scenario, gates, origin, rerun, budget))?;
        }
        match output.format {
            Format::Json => {
                let mut line = self.report.json();
                line["settle_command"] = self.settle_command.clone().into();
                writeln!(out, "{line}")?;
            }
            Format::Text => write!(out, "{}", self.report.fix_text(output.laws))?,
        }
        Ok(out.flush()?)
    }

    /// Ends the text of a check that no run follows. `remarks` are those about the input files.
    pub(super) fn print_end(&self, remarks: &[String], out: &mut impl Write) -> Result<(), Failure> {
        if self.report.needs_run() && !self.report.has_fix() {
            writeln!(out, "\nAdd -v to see the run, and to search for a fix.")?;
        }
        // For a listing alone, they would describe invented zones and voters.
        if !remarks.is_empty() && !matches!(self.source, Source::Live | Source::Topics) {
            writeln!(out, "\n{}", remarks.join("\n"))?;
        }
        Ok(out.flush()?)
    }
}

/// Runs a plan, and names the limits with which it fails the command. Returns `None` if the run did not finish.
pub(super) fn missed_by(plan: &Plan, gates: &Gates) -> Option<Vec<String>> {
    let mut reporter = Reporter::new(&plan.scenario).with_schedule(&plan.schedule);
    let mut budget = Budget::THOROUGH;
    let mut finished = budget.run(0, || plan.begin(), &mut reporter).ok()?;
    let mut result = RunReport::new(reporter, &finished).result;
    let (exit, _) = enforce(plan, &mut finished, &mut result, gates);
    Some(if exit == Exit::Clean { Vec::new() } else { missed_limits(&plan.scenario, &result) })
}

//! Lets the adviser repeat the check after the fix of a run.

use faultline_audit_core::advice::Origin;
use faultline_audit_core::advice::instructions::{ChartKeys, InputFile};
use faultline_audit_core::advice::recheck::{Recheck, Shortfall};
use faultline_report::result::gates::Gates;
use faultline_scenario::Scenario;
use faultline_scenario::census::Census;
use faultline_scenario::yaml::node::Node;
use faultline_types::id::ClusterId;

use super::{Report, Source, target};

/// The input of a command that has the check before maintenance next to its run.
pub struct WithCheck<'a> {
    /// The input.
    pub origin: &'a dyn Origin,
    /// The scenario that was checked, with all its clusters.
    pub scenario: &'a Scenario,
    /// The origin of the checked state.
    pub source: Source,
    /// The command's gates.
    pub gates: &'a Gates,
}

impl WithCheck<'_> {
    /// Returns the check of a changed scenario; `None` if it cannot be made.
    fn report(&self, scenario: &Scenario, censuses: Vec<Census>) -> Option<Report> {
        let (id, alone) = target(scenario)?;
        let (_, census) = scenario.cluster_ids().zip(censuses).find(|(other, _)| *other == id)?;

        // A simulation can only make a verdict worse.
        let analysed = Report::without_runs(&alone, census.clone(), self.source).ok()?;
        if analysed.is_unsafe() { Some(analysed) } else { Report::new(&alone, census, self.source, self.gates).ok() }
    }
}

impl Recheck for WithCheck<'_> {
    fn scenario(&self) -> &Scenario {
        self.scenario
    }

    fn shortfall(&self, scenario: &Scenario, censuses: Vec<Census>) -> Option<Shortfall> {
        match self.report(scenario, censuses) {
            Some(report) if report.is_safe() => None,
            Some(report) if report.is_unsafe() => Some(Shortfall::Unsafe),
            _ => Some(Shortfall::Open),
        }
    }
}

impl Origin for WithCheck<'_> {
    fn census(&self, cluster: ClusterId) -> Option<&Census> {
        self.origin.census(cluster)
    }

    fn files(&self) -> &[InputFile] {
        self.origin.files()
    }

    fn overrides(&self) -> &[String] {
        self.origin.overrides()
    }

    fn properties(&self, file: &str, text: &str) -> Vec<(usize, String, String)> {
        self.origin.properties(file, text)
    }

    fn chart_keys(&self, file: &str, document: &Node, property: &str) -> Option<ChartKeys> {
        self.origin.chart_keys(file, document, property)
    }

    fn check(&self) -> Option<&dyn Recheck> {
        Some(self)
    }
}

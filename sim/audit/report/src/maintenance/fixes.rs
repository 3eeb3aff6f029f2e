//! The adviser's fixes for an UNSAFE verdict, as text and as JSON.

use faultline_audit_core::advice::Origin;
use faultline_audit_core::advice::maintenance::{Depth, Rerun, Search, Verdict, needs_change};
use faultline_audit_core::maintenance::{Check, Timing};
use faultline_report::rerun::budget::Budget;
use faultline_report::result::gates::Gates;
use faultline_scenario::Scenario;

use super::Report;
use crate::report::Rows;

impl Verdict for Report {
    fn check(&self) -> &Check {
        &self.check
    }

    fn timing(&self) -> Option<&Timing> {
        self.timing.as_ref()
    }

    fn is_unsafe(&self) -> bool {
        Self::is_unsafe(self)
    }

    fn doubt(&self) -> Option<&str> {
        self.doubts.first().map(String::as_str)
    }
}

impl Report {
    /// Returns whether the maintenance is UNSAFE for a reason that waiting does not remove.
    pub fn needs_change(&self) -> bool {
        needs_change(self)
    }

    /// Searches for fixes. `scenario` and `gates` are those of [`Self::new`].
    pub fn find_fixes(
        &mut self,
        scenario: &Scenario,
        gates: &Gates,
        origin: &dyn Origin,
        rerun: Option<Rerun<'_>>,
        budget: Budget,
    ) {
        let source = self.source;
        let repeat = |scenario: &Scenario, census, depth| match depth {
            Depth::Census => Self::without_runs(scenario, census, source).ok(),
            Depth::Runs => Self::new(scenario, census, source, gates).ok(),
        };
        self.fixes = Some(Search { scenario, origin, repeat: &repeat, rerun, budget }.fixes(self));
    }

    /// Returns whether a search has found a fix.
    pub fn has_fix(&self) -> bool {
        self.fixes.as_ref().is_some_and(|fixes| !fixes.is_empty())
    }

    /// Returns the rows that follow [`Self::text`] after a search. Only `is_verbose` ones have warnings and rollbacks.
    pub fn fix_text(&self, is_verbose: bool) -> String {
        let Some(fixes) = &self.fixes else { return String::new() };
        let mut rows = Rows::new();
        if fixes.is_empty() {
            let text = "None found. No tested change of min ISR, replicas or the supervisor's timers removes the harm.";
            rows.push(("Fix", vec![text.to_owned()]));
        }
        for (index, fix) in fixes.iter().enumerate() {
            rows.push((if index == 0 { "Fix" } else { "Or" }, vec![fix.text.clone()]));
            rows.push(("Price", Vec::from_iter(fix.price.clone())));
            rows.extend(fix.instructions.rows(is_verbose));
        }
        crate::text::rows(rows)
    }
}

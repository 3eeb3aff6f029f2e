//! The fix of a failure group, as the reports print it.

use faultline_audit_core::advice::tested::Tested;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::other_seeds::Tally;

/// Lines under their labels.
type Rows = Vec<(String, Vec<String>)>;

/// One entry under `Fix`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Remedy {
    /// The change and its effect on the group's smallest seed, or advice that no rerun has tested.
    pub text: String,
    /// The lines that follow in the first block: its effect on other seeds, and its commands and edits.
    brief: Rows,
    /// The same for the group's own entry, with the warnings, the whole plan and the rollback.
    complete: Rows,
    /// The JSON of a tested change.
    details: Option<Value>,
}

impl Remedy {
    /// Wraps a statement that has no edits or commands.
    pub(super) const fn plain(text: String) -> Self {
        Self { text, brief: Vec::new(), complete: Vec::new(), details: None }
    }

    /// Describes a tested change, with its results on the campaign's other seeds.
    pub(super) fn tested(fix: Tested<'_>, seeds: Tally) -> Self {
        let [mut brief, complete] = [false, true].map(|is_complete| {
            let rows = [("Seeds", vec![seeds.text()])].into_iter().chain(fix.instructions().rows(is_complete));
            Rows::from_iter(rows.map(|(label, lines)| (label.to_owned(), lines)))
        });

        // In place of a long plan, a run refers to `-v`. A campaign prints the plan in any case.
        let is_printed = |line: &String| complete.iter().any(|(_, lines)| lines.contains(line));
        for (_, lines) in brief.iter_mut().filter(|(label, lines)| label == "Plan" && !lines.iter().all(is_printed)) {
            *lines = vec!["The entry of the failure group has the commands that write the plans.".to_owned()];
        }

        let mut details = fix.json();
        details["campaign_seeds"] = json!(seeds);
        Self { text: fix.text(), brief, complete, details: Some(details) }
    }

    /// Iterates over its labelled lines in a group's entry. `source` precedes the first, and names its seed.
    pub(crate) fn rows(&self, source: &str) -> impl Iterator<Item = (&str, Vec<String>)> + use<'_> {
        self.with(source, &self.complete)
    }

    /// Like [`Self::rows`], for the first block.
    pub(super) fn brief_rows(&self, source: &str) -> impl Iterator<Item = (&str, Vec<String>)> + use<'_> {
        self.with(source, &self.brief)
    }

    fn with<'a>(&self, source: &str, rows: &'a Rows) -> impl Iterator<Item = (&'a str, Vec<String>)> + use<'a> {
        let further = rows.iter().map(|(label, lines)| (label.as_str(), lines.clone()));
        [("Fix", vec![format!("{source}{}", self.text)])].into_iter().chain(further)
    }

    /// Returns the JSON of a tested change.
    pub(super) const fn details(&self) -> Option<&Value> {
        self.details.as_ref()
    }
}

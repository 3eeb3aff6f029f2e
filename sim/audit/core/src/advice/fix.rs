//! A tested change, with its gains and its price.

use std::collections::BTreeSet;
use std::sync::Arc;

use faultline_analysis::impact::CauseId;
use faultline_report::plan::Plan;
use faultline_report::text::command::quoted;
use faultline_scenario::Scenario;
use faultline_types::id::ClusterId;
use serde_json::{Value, json};

use super::Instructions;
use super::figure::Shift;
use super::setting::{Change, Setting, instruction};

/// A change that helped in a rerun.
#[derive(Debug)]
pub(super) struct Fix {
    pub(super) causes: Vec<(ClusterId, CauseId)>,
    pub(super) change: Change,
    /// The edits and commands that make the change.
    pub(super) instructions: Instructions,
    /// The scenario before the change.
    pub(super) scenario: Arc<Scenario>,
    /// The rerun with the change.
    pub(super) changed: Plan,
    /// Number of other seeds with which it helped too.
    pub(super) other_seeds: u64,
    /// The figures that fell, starting with the one that the fix is for.
    pub(super) gains: Vec<Shift>,
    pub(super) costs: Vec<Shift>,
    /// The limits with which the command fails after the change.
    pub(super) unmet: Vec<String>,
    /// Whether it makes the command pass with this seed, but not with every other one.
    pub(super) is_marginal: bool,
}

impl Fix {
    /// Returns whether the command passed with every seed that was tried, and that was more than one.
    pub(super) fn always_passes(&self) -> bool {
        self.unmet.is_empty() && !self.is_marginal && self.other_seeds > 0
    }

    /// Returns the `--set` arguments, if they make the whole change.
    fn arguments(&self) -> Option<Vec<String>> {
        let Change { settings, layout, throttle, sequence, action } = &self.change;
        if !layout.is_empty() || sequence.is_some() || action.is_some() || throttle.is_some() {
            return None;
        }
        Some(settings.iter().map(Setting::argument).collect())
    }

    pub(super) fn text(&self) -> String {
        let Change { settings, layout, throttle, sequence, action } = &self.change;
        let flag = |setting: &Setting| format!("--set {}={}", quoted([&setting.key]), quoted([&setting.value]));
        let mut flags = Vec::from_iter(settings.iter().map(flag));
        if let Some(action) = action {
            flags.push(format!("--fault {}", quoted([&action.phrase])));
        }

        if layout.is_empty() && sequence.is_none() && throttle.is_none() {
            self.paragraph(&format!("Rerun with `{}`", flags.join(" ")), &self.gains)
        } else {
            self.paragraph("Rerun", &self.gains)
        }
    }

    /// Returns the text for the first block, without the flags and the further gains.
    pub(super) fn brief(&self) -> String {
        self.paragraph("Rerun", &self.gains[..1])
    }

    fn paragraph(&self, rerun: &str, gains: &[Shift]) -> String {
        let gains: Vec<String> = gains.iter().map(Shift::text).collect();
        let mut text = format!("{} {rerun}: {}.", instruction(&self.change, &self.scenario), gains.join(", "));
        if !self.unmet.is_empty() {
            text += &format!(" It still misses {}.", self.unmet.join(" and "));
        } else if self.is_marginal {
            text += " That passes with this seed, but not with every other.";
        }

        let costs: Vec<String> = self.costs.iter().map(Shift::text).chain(self.risks()).collect();
        if !costs.is_empty() {
            text += &format!(" Price: {}.", costs.join(", "));
        }
        text
    }

    pub(super) fn risks(&self) -> BTreeSet<String> {
        self.change.risks(&self.scenario)
    }

    pub(super) fn json(&self) -> Value {
        let postponed = self.change.sequence.iter().flat_map(|sequence| &sequence.postponed);
        let mut line = json!({
            "type": "fix",
            "still_missed": self.unmet,
            "postponed": Vec::from_iter(postponed.map(|(id, at)| json!({"fault": id, "at_ns": at}))),
            "set": self.arguments().unwrap_or_default(),
            "other_seeds": self.other_seeds,
            "causes": self.causes.iter().map(|(_, id)| id).collect::<BTreeSet<_>>(),
            "gains": self.gains,
            "costs": self.costs,
            "risks": self.risks(),
            "text": self.text(),
        });
        for (name, value) in self.instructions.json() {
            line[name] = value;
        }
        line
    }
}

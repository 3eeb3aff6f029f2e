//! A tested change, with its gains and its price.

use std::collections::BTreeSet;
use std::sync::Arc;

use faultline_analysis::impact::CauseId;
use faultline_report::plan::Plan;
use faultline_report::result::effects::violations;
use faultline_report::text::command::quoted;
use faultline_scenario::Scenario;
use faultline_scenario::start::coordinators;
use faultline_types::defect::Defect;
use faultline_types::id::ClusterId;
use serde_json::{Value, json};

use super::Instructions;
use super::candidates::Stage;
use super::confirm::TIMINGS;
use super::everyday::SideEffects;
use super::figure::{Figure, Shift};
use super::goal::INVARIANT;
use super::recheck::Shortfall;
use super::setting::{Change, Setting, instruction};

/// A change that helped in a rerun.
#[derive(Debug)]
pub(super) struct Fix {
    pub(super) causes: Vec<(ClusterId, CauseId)>,
    pub(super) change: Change,
    /// The edits and commands that make the change.
    pub(super) instructions: Instructions,
    /// The stage of the search that proposed it.
    pub(super) stage: Stage,
    /// The scenario before the change.
    pub(super) scenario: Arc<Scenario>,
    /// The rerun with the change.
    pub(super) changed: Plan,
    /// Number of other timings with which it was run.
    pub(super) other_seeds: u64,
    /// The figures that fell, starting with the one that the fix is for.
    pub(super) gains: Vec<Shift>,
    pub(super) costs: Vec<Shift>,
    /// All figures, in the order of [`Figure::ALL`].
    pub(super) figures: Vec<Shift>,
    pub(super) side_effects: SideEffects,
    /// The limits with which the run fails after the change.
    pub(super) unmet: Vec<String>,
    /// The known bugs that violate an invariant after the change. Its figures and other timings are without them.
    pub(super) met_bugs: Vec<Defect>,
    /// The verdict with which the command's check before maintenance fails after the change.
    pub(super) shortfall: Option<Shortfall>,
    /// Whether it makes the command pass with this seed, but not with every other timing.
    pub(super) is_marginal: bool,
    /// Whether the command still fails under the faults that some other seed generates.
    pub(super) fails_other_faults: bool,
}

impl Fix {
    /// Returns whether the command passes with it, at least once the bugs that it meets are fixed.
    pub(super) fn meets_limits(&self) -> bool {
        self.unmet.is_empty() || !self.met_bugs.is_empty() && self.unmet == [INVARIANT]
    }

    /// Returns whether the failed command passed with every timing, as far as the budget allowed any.
    pub(super) fn always_passes(&self) -> bool {
        self.unmet.is_empty() && !self.is_marginal && self.other_seeds > 0
    }

    /// Returns whether the budget allowed all the timings that a pass takes.
    pub(super) const fn is_confirmed(&self) -> bool {
        self.other_seeds >= TIMINGS
    }

    /// Returns whether it gives up records, durability, quick failovers or the stop of a broker.
    pub(super) fn is_harmful(&self) -> bool {
        let loses_records = |cost: &Shift| matches!(cost.figure, Figure::LostRecords | Figure::SkippedRecords);
        self.stage == Stage::TradeOff
            || self.side_effects.stops_writes
            || !self.side_effects.durability.is_empty()
            || self.costs.iter().any(loses_records)
    }

    /// Returns whether it solves the problem dependably and without harm, so that the search may end.
    pub(super) fn is_sound(&self) -> bool {
        self.unmet.is_empty() && !self.is_marginal && !self.is_harmful()
    }

    /// Names all that fails the whole command after the change: the run's limits, and the check before maintenance.
    fn still_missed(&self) -> Vec<String> {
        self.unmet.iter().cloned().chain(self.shortfall.map(|verdict| verdict.text().to_owned())).collect()
    }

    /// Counts the parts of its price.
    pub(super) fn drawbacks(&self) -> usize {
        self.costs.len() + self.risks().len() + self.side_effects.price().len()
    }

    /// Returns what becomes worse, as sentences: in the everyday failures, in the reruns, and beyond any simulation.
    pub(super) fn price(&self) -> Option<String> {
        let mut sentences = self.side_effects.price();
        match &Vec::from_iter(self.costs.iter().map(Shift::clause))[..] {
            [] => {}
            [only] => sentences.push(format!("Under these faults, {only}.")),
            [first @ .., last] => sentences.push(format!("Under these faults, {}, and {last}.", first.join(", "))),
        }
        sentences.extend(self.risks().iter().map(|risk| sentence(risk)));
        if sentences.is_empty() { None } else { Some(sentences.join(" ")) }
    }

    /// Returns the `--set` arguments, if they make the whole change.
    fn arguments(&self) -> Option<Vec<String>> {
        let Change { settings, layout, throttle, sequence, action } = &self.change;
        let has_steps = sequence.is_some() || action.is_some() || throttle.is_some();
        if !layout.is_empty() || has_steps || self.reassigns_internal_topic() {
            return None;
        }
        Some(settings.iter().map(Setting::argument).collect())
    }

    /// Returns whether the rerun adds to the listed replicas of a coordinator's topic, which `--set` would place afresh.
    fn reassigns_internal_topic(&self) -> bool {
        self.scenario.cluster_ids().any(|id| {
            let [before, after] = [&self.scenario, &self.changed.scenario].map(|scenario| scenario.seen_from(id));
            coordinators::TOPICS
                .into_iter()
                .any(|topic| coordinators::assignment(&before, topic) != coordinators::assignment(&after, topic))
        })
    }

    pub(super) fn text(&self) -> String {
        let Change { settings, layout, throttle, sequence, action } = &self.change;
        let mut flags = Vec::from_iter(settings.iter().map(Setting::flag));
        if let Some(action) = action {
            flags.push(format!("--fault {}", quoted([&action.phrase])));
        }

        if layout.is_empty() && sequence.is_none() && throttle.is_none() && !self.reassigns_internal_topic() {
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
        let missed = self.still_missed();
        if !missed.is_empty() {
            text += &format!(" It still misses {}.", missed.join(" and "));
        } else if self.is_marginal || self.fails_other_faults {
            text += " That passes with this seed, but not with every other.";
        }

        if !self.met_bugs.is_empty() {
            let names = Vec::from_iter(self.met_bugs.iter().map(|bug| format!("{bug} ({})", bug.ticket())));
            let upgrades = Vec::from_iter(self.met_bugs.iter().copied().map(violations::fix));
            text += &format!(
                " The command then fails through known bug {}, which is off in this rerun. {}",
                names.join(" and "),
                upgrades.join(" ")
            );
        }

        if let Some(price) = self.price() {
            text += &format!(" Price: {price}");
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
            "still_missed": self.still_missed(),
            "known_bugs": Vec::from_iter(self.met_bugs.iter().map(|bug| bug.word())),
            "postponed": Vec::from_iter(postponed.map(|(id, at)| json!({"fault": id, "at_ns": at}))),
            "set": self.arguments().unwrap_or_default(),
            "other_seeds": self.other_seeds,
            "causes": self.causes.iter().map(|(_, id)| id).collect::<BTreeSet<_>>(),
            "gains": self.gains,
            "costs": self.costs,
            "risks": self.risks(),
            "everyday": self.side_effects.comparisons,
            "blocks_stops": self.side_effects.blocks_stops,
            "price": self.price(),
            "text": self.text(),
        });
        for (name, value) in self.instructions.json() {
            line[name] = value;
        }
        line
    }
}

/// Makes a sentence of a clause. One that starts with the name of a setting keeps its case.
pub fn sentence(clause: &str) -> String {
    let mut text = format!("{clause}.");
    let is_word = clause.split(' ').next().is_some_and(|first| !first.contains(['=', '.', '_']));
    if let Some(first) = text.get_mut(..1).filter(|_| is_word) {
        first.make_ascii_uppercase();
    }
    text
}

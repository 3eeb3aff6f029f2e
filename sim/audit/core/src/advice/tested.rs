//! The tested fixes, for the commands that show them in a layout of their own or test them on further runs.

use faultline_analysis::impact::CauseId;
use faultline_report::plan::Plan;
use faultline_report::result::RunResult;
use faultline_report::result::causes::as_advice;
use faultline_scenario::Scenario;
use serde_json::Value;

use super::setting::instruction;
use super::{Fix, Fixes, Instructions, Origin, apply};

/// A change that helped in a rerun.
#[derive(Clone, Copy, Debug)]
pub struct Tested<'a>(&'a Fix);

impl Fixes {
    /// Iterates over the tested fixes, the best first.
    pub fn tested(&self) -> impl Iterator<Item = Tested<'_>> {
        self.found.iter().map(Tested)
    }

    /// Returns whether the first fix of a `result` makes its failed command pass, with its check before maintenance.
    pub fn passes_command(&self, result: &RunResult) -> bool {
        // The upgrade for a known bug may precede the changes.
        let first = self.found.first().filter(|fix| result.fixes.first() == Some(&fix.text()));
        first.is_some_and(|fix| fix.is_sound() && fix.shortfall.is_none())
    }

    /// Returns the statement that the search found nothing; `None` if it found a fix, or reran nothing.
    pub fn without_result(&self) -> Option<String> {
        let has_searched = self.reruns + self.class_reruns > 0;
        (has_searched && self.found.is_empty()).then(|| self.none_found())
    }
}

impl<'a> Tested<'a> {
    /// Describes the change in imperative sentences.
    pub fn instruction(self) -> String {
        instruction(&self.0.change, &self.0.scenario)
    }

    /// Returns its line in `RunResult::fixes`, which adds its effect.
    pub fn text(self) -> String {
        self.0.text()
    }

    /// Returns its edits and commands.
    pub const fn instructions(self) -> &'a Instructions {
        &self.0.instructions
    }

    /// Returns its price in sentences, if it has one.
    pub fn price(self) -> Option<String> {
        self.0.price()
    }

    /// Returns its line of `sim run --format json`.
    pub fn json(self) -> Value {
        self.0.json()
    }

    /// Returns the run that has it applied.
    pub const fn changed(self) -> &'a Plan {
        &self.0.changed
    }

    /// Applies it to another run of the same cluster. Returns `None` if it does not fit that run, as an operator's
    /// reaction to one schedule does not.
    pub fn applied_to(self, origin: &dyn Origin, plan: &Plan) -> Option<Plan> {
        if !self.0.change.is_of_configuration() {
            return None;
        }
        apply::changed(origin, plan, &self.0.change)?.ok()
    }
}

/// Replaces the advice for records that were lost with all brokers of a mirror's source. The analysis sees one cluster,
/// and so asks for replicas in other sites, although the mirror was built to be that copy.
pub(super) fn advise_on_mirrors(scenario: &Scenario, result: &mut RunResult) {
    let causes = result.causes.iter_mut().chain(&mut result.minor_causes);
    for cause in causes.filter(|cause| cause.id == CauseId::ReplicasLost) {
        let Some(mirror) = scenario.mirrors.iter().find(|mirror| mirror.from == cause.cluster) else { continue };
        let source = scenario.seen_from(mirror.from);
        let mut sites = source.cluster.kafka.brokers.iter().map(|broker| source.topology.site_name_of(broker.host));
        let first = sites.next();
        if !sites.all(|site| Some(site) == first) {
            continue;
        }

        let [from, to] = [mirror.from, mirror.to].map(|id| scenario.name_of_cluster(id).unwrap_or_default());
        cause.fix = Some(as_advice(&format!(
            "The mirror from {from} to {to} copies asynchronously, so its lag is lost with {from}. Alert on that lag, \
             and give the mirror a second route between the sites. Only a cluster that spans sites loses nothing."
        )));
    }
}

//! The sentence on the producers that were not themselves cut off.

use std::collections::BTreeSet;

use faultline_analysis::impact::STALL;
use faultline_scenario::Scenario;

use crate::result::effects::names;
use crate::result::{RunResult, harm, stated};

/// Returns the sentence if the longest write stall is that of a producer that was itself cut off.
pub(super) fn sentence(scenario: &Scenario, result: &RunResult) -> Option<String> {
    let harm = harm(result);
    let (worst, outside) = (harm.worst_write().filter(|stall| stall.is_cut_off())?, harm.outside?);

    let deployment = scenario.deployment();
    let stalls = harm.stalls.iter().filter(|stall| stall.is_write() && stall.is_cut_off());
    let producers = BTreeSet::from_iter(stalls.map(|stall| deployment.name(stall.client).to_owned()));
    let verb = if producers.len() == 1 { "was itself" } else { "were themselves" };
    let who = names(producers.into_iter().collect(), "producer");

    let others = if worst.outside == worst.length {
        "No other producer of the topic was connected, so that counts as an outage outside the failed site".to_owned()
    } else if outside.length < STALL {
        "Outside the failed site, no write stalled".to_owned()
    } else {
        format!("Outside the failed site, writes stalled for {}", stated::outage(outside.length, outside.is_open))
    };
    Some(format!("{who} {verb} cut off. {others}."))
}

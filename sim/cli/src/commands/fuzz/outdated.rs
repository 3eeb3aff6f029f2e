//! Finds the stored results that release 5401bd1a may have passed wrongly. A resumed campaign would stay green by them.

use std::collections::BTreeMap;

use faultline_analysis::timeline::many;
use faultline_campaigns::fuzz::scored::ScoredCase;
use faultline_campaigns::fuzz::spec::Spec;
use faultline_campaigns::fuzz::store::Store;
use faultline_report::result::answer::Status;
use faultline_report::result::gates::Gates;
use faultline_scenario::swarm::Configuration;

use crate::{Failure, output};

/// The start of that release's commit, as the name of its build has it.
const RELEASE: &str = "(5401bd1";

/// Removes those results, so that their seeds run again.
pub(super) fn forget(
    store: &Store,
    spec: &Spec,
    gates: &Gates,
    results: &mut BTreeMap<u64, ScoredCase>,
) -> Result<(), Failure> {
    let is_of_release = |seed: u64| store.build_of(seed).contains(RELEASE);
    if !results.keys().any(|seed| is_of_release(*seed)) {
        return Ok(());
    }

    let scenario = spec.base().map_err(Failure::Input)?;
    // It did not count the lost records that another cluster had.
    let may_hide_loss = gates.limits.max_lost.is_some() && !scenario.mirrors.is_empty();
    // It did not check how an imported cluster ends under the faults of the command line.
    let may_hide_end = spec.configuration == Configuration::AsWritten
        && scenario.cluster_ids().any(|id| !scenario.seen_from(id).expect.at_end.is_empty());

    let before = results.len();
    results.retain(|seed, case| {
        // Either harm made a run DEGRADED.
        let degraded = case.metrics.as_ref().filter(|metrics| metrics.status == Status::Degraded);
        let is_doubtful = degraded.is_some_and(|metrics| may_hide_loss || may_hide_end && !metrics.recovered);
        !(is_doubtful && case.failure.is_none() && is_of_release(*seed))
    });
    if results.len() < before {
        let seeds = many((before - results.len()) as u64, "seed");
        output::print_stderr(format_args!("running {seeds} again that version 0.1.5 may have passed wrongly"));
    }
    Ok(())
}

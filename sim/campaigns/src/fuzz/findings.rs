//! Groups failures that probably share a cause: the same invariant and the same signature.

use std::collections::BTreeMap;

use serde::Serialize;

use super::case::CaseResult;

/// Failures of one kind.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Group {
    /// The violated invariant.
    pub law: String,
    /// The signature.
    pub signature: String,
    /// Number of seeds in the group.
    pub seeds: u64,
    /// The smallest seed, which the remaining fields describe.
    pub smallest: u64,
    /// Description of the failure.
    pub what: String,
    /// Time of the failure, in virtual nanoseconds.
    pub at_ns: u64,
    /// Number of faults in the schedule.
    pub faults: usize,
    /// Its replay file.
    pub replay: Option<String>,
}

/// Groups the failures among `results`, which must be in ascending seed order. The largest groups come first.
pub fn group<'a>(results: impl IntoIterator<Item = &'a CaseResult>) -> Vec<Group> {
    let mut groups: BTreeMap<(&str, &str), Group> = BTreeMap::new();
    for result in results {
        let Some(failure) = &result.failure else { continue };
        let group = groups.entry((&failure.law, &failure.signature)).or_insert_with(|| Group {
            law: failure.law.clone(),
            signature: failure.signature.clone(),
            seeds: 0,
            smallest: result.seed,
            what: failure.what.clone(),
            at_ns: failure.at_ns,
            faults: failure.faults,
            replay: failure.replay.clone(),
        });
        group.seeds += 1;
    }
    let mut groups: Vec<Group> = groups.into_values().collect();
    groups.sort_by_key(|group| (std::cmp::Reverse(group.seeds), group.smallest));
    groups
}

//! C-RELOAD-ON-ELECTION: a new controller loads each partition's state as of its election or later. Nothing is carried
//! over from an earlier term.

use faultline_types::observation::ServedState;

use crate::check_log::{CheckLog, Invariant};
use crate::format;
use crate::views::Views;

pub(crate) const SOURCE: &str = "KAFKA-5310";

/// The version of each partition's stored state at each election.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reload {
    elections: Vec<(i32, Vec<Option<i32>>)>,
}

impl Reload {
    /// Records a controller election, once its epoch is stored.
    pub(crate) fn on_election(&mut self, views: Views<'_>) {
        let Some(epoch) = views.store.controller_epoch() else { return };
        let partitions = 0..views.roster.config.partitions.len();
        let version = |partition| views.store.partition(partition).map(|state| state.partition_epoch);
        if self.elections.len() == MAX_RECENT_ELECTIONS {
            self.elections.remove(0);
        }
        self.elections.push((epoch, partitions.map(version).collect()));
    }

    /// Checks the states that the controller of `epoch` has loaded.
    pub(crate) fn on_loaded(&self, epoch: i32, states: &[ServedState], views: Views<'_>, check_log: &mut CheckLog) {
        let Some((_, versions)) = self.elections.iter().rfind(|(elected, _)| *elected == epoch) else { return };
        let mut known = vec![None; views.roster.config.partitions.len()];
        for state in states {
            if let Some(partition) = views.roster.partition(state.partition) {
                known[partition] = Some(state.partition_epoch);
            }
        }
        for (partition, (at_election, known)) in versions.iter().zip(known).enumerate() {
            check_log.record_checks(Invariant::ReloadOnElection, 1);
            if known >= *at_election || !views.store.is_live(partition) {
                continue;
            }
            check_log.record_violation(Invariant::ReloadOnElection, None, views.at, views.process, || {
                let name = views.roster.name(partition);
                let what = format!(
                    "the controller of epoch {epoch} loaded stale version {} of {name}",
                    format::or_none(known)
                );
                let stored = format::or_none(*at_election);
                (what, format!("version {stored} was stored at its election; {}", views.partition_state(partition)))
            });
        }
    }
}

/// Number of recent elections kept, since their failover may still be in progress.
const MAX_RECENT_ELECTIONS: usize = 8;

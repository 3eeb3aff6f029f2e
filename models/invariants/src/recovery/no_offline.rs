//! L-NO-OFFLINE: every partition with an electable replica has an active leader. A replica that was eligible to lead
//! a leaderless partition (KIP-966) counts as electable even if a configuration change has cleared that status. So does
//! the last known leader, if only brokers without a replica are eligible.

use faultline_types::id::BrokerId;
use faultline_types::time::Instant;

use crate::recovery::conditions::{Conditions, Subject};
use crate::views::Views;

pub(crate) const SOURCE: &str = "own";

/// The sample time since which each partition has had no active leader.
#[derive(Clone, Debug)]
pub(crate) struct NoOffline {
    since: Vec<Option<Instant>>,
}

impl NoOffline {
    pub(crate) fn new(partitions: usize) -> Self {
        Self { since: vec![None; partitions] }
    }

    pub(crate) fn add_partition(&mut self) {
        self.since.push(None);
    }

    /// Samples which partitions are offline. Call periodically.
    pub(crate) fn look(&mut self, views: Views<'_>) {
        for (partition, since) in self.since.iter_mut().enumerate() {
            *since = is_offline(partition, views).then(|| since.unwrap_or(views.at));
        }
    }

    /// Reports the offline partitions.
    pub(crate) fn unmet(&self, views: Views<'_>, unmet: &mut Conditions<'_>) {
        for partition in (0..self.since.len()).filter(|partition| is_offline(*partition, views)) {
            let subject = if is_led_from_failed_dir(partition, views) {
                Subject::OfflineLeader(partition)
            } else {
                Subject::Leader(partition)
            };
            unmet.add(self.since[partition].unwrap_or(views.at), subject, || {
                format!("{} has no active leader: {}", views.roster.name(partition), views.partition_state(partition))
            });
        }
    }
}

/// Returns whether the stored leader is a replica that the controller knows to be offline, while another could lead.
fn is_led_from_failed_dir(partition: usize, views: Views<'_>) -> bool {
    let has_failed = |id| views.store.is_in_failed_dir(id, views.roster.name(partition));
    if !views.store.partition(partition).and_then(|state| state.leader).is_some_and(has_failed) {
        return false;
    }

    let is_active = |id| views.roster.broker_number(id).is_some_and(|it| views.store.broker_epoch(it).is_some());
    let eligible = &views.store.reserve(partition).eligible;
    let elects_any = views.settings.always_elects_unclean(views.roster.name(partition).topic, views);
    let mut replicas = views.store.replicas(partition).unwrap_or_default().iter();
    replicas.any(|id| (elects_any || eligible.contains(id)) && is_active(*id) && !has_failed(*id))
}

fn is_offline(partition: usize, views: Views<'_>) -> bool {
    let Some(state) = views.store.partition(partition).filter(|_| views.store.is_live(partition)) else { return false };
    let number =
        |id| views.roster.broker_number(id).filter(|broker| !views.roster.is_lost(views.roster.brokers[*broker].1));
    if is_led_from_failed_dir(partition, views) {
        return true;
    }
    let leads = |broker| views.leaders.term(broker, partition).is_some_and(|term| term.epoch == state.leader_epoch);
    if state.leader.and_then(number).is_some_and(leads) {
        return false;
    }
    let electable = state.isr.iter().filter_map(|id| number(*id)).any(|broker| views.is_electable(partition, broker));
    let is_back = |id: &BrokerId| number(*id).is_some_and(|broker| views.store.broker_epoch(broker).is_some());
    let reserve = views.store.reserve(partition);
    let is_removed = |id| views.store.replicas(partition).is_some_and(|replicas| !replicas.contains(id));
    let awaits_removed = !reserve.eligible.is_empty() && reserve.eligible.iter().all(is_removed);
    electable
        || awaits_removed && reserve.last_known_leader.iter().any(is_back)
        || views.store.cleared(partition).iter().any(is_back)
}

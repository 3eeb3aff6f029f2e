//! R-ONE-ACTING-LEADER: a partition may have two leaders in different epochs for as long as the older leader cannot
//! learn of the newer one. Once the faults end, the older leader must step down.

use crate::operations::no_stray::NoStray;
use crate::recovery::conditions::{Conditions, Subject};
use crate::views::Views;

pub(crate) const SOURCE: &str = "own; Vanlightly/kafka-tlaplus";

/// Reports the deposed leaders. Each counts from the moment at which the partition's newest leader took over.
pub(crate) fn unmet(no_stray: &NoStray, views: Views<'_>, unmet: &mut Conditions<'_>) {
    for partition in views.store.live_partitions() {
        let Some((newest, term)) = views.leaders.acting(partition).max_by_key(|(_, term)| term.epoch) else { continue };
        for (older, _) in views.leaders.acting(partition).filter(|(broker, _)| *broker != newest) {
            let (id, process) = views.roster.brokers[older];
            if views.roster.is_lost(process) || no_stray.may_have_missed(partition, older, views) {
                continue;
            }
            // In ZooKeeper mode a leader steps down only for a live successor (`ReplicaManager.makeFollowers`), so this
            // is waived for a partition that can have none.
            unmet.add(term.since, Subject::Log(partition, process), || {
                let name = views.roster.name(partition);
                format!(
                    "broker {id} is deposed but still acts as leader of {name}: {}",
                    views.partition_state(partition)
                )
            });
        }
    }
}

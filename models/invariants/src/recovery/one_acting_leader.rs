//! R-ONE-ACTING-LEADER: a partition may have two leaders in different epochs for as long as the older leader cannot
//! learn of the newer one. Once the faults end, the older leader must step down.

use faultline_types::time::Instant;

use crate::operations::no_stray::NoStray;
use crate::views::Views;

pub(crate) const SOURCE: &str = "own; Vanlightly/kafka-tlaplus";

/// Returns the longest-pending condition. It began when the partition's newest leader took over.
pub(crate) fn oldest(no_stray: &NoStray, views: Views<'_>) -> Option<(Instant, String)> {
    let several = views.store.live_partitions().filter_map(|partition| {
        let newest = views.leaders.acting(partition).max_by_key(|(_, term)| term.epoch)?;
        let can_learn = |broker: usize| {
            !views.roster.is_lost(views.roster.brokers[broker].1) && !no_stray.may_have_missed(partition, broker, views)
        };
        let (older, _) =
            views.leaders.acting(partition).find(|(broker, _)| *broker != newest.0 && can_learn(*broker))?;
        Some((newest.1.since, partition, older))
    });
    let (since, partition, older) = several.min()?;
    let name = views.roster.name(partition);
    let id = views.roster.brokers[older].0;
    let state = views.partition_state(partition);
    Some((since, format!("broker {id} is deposed but still acts as leader of {name}: {state}")))
}

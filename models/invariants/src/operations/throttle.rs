//! The effect of replication throttles on recovery (KIP-73). A throttled replica needs `backlog / (throttle - write
//! rate)` to catch up, and never does if the throttle is not above the write rate.
//!
//! The estimate errs towards more time: it assumes that a broker sends each of its throttled partitions to all other
//! replicas, and that every record is a batch of its own.

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::BrokerId;
use faultline_types::kafka::dynamic_config::Throttle;
use faultline_types::time::Span;

use crate::recovery::produce::Produce;
use crate::views::Views;

/// The longest time that a run waits for throttled replicas.
const LONGEST_CATCH_UP: Span = Span::from_secs(1_800);

/// Returns the time that throttled replicas need to catch up, and the partitions whose replicas may never do so or take
/// too long.
pub(crate) fn catch_up(produce: &Produce, views: Views<'_>) -> (Span, ChunkedSet<usize>) {
    let mut longest = Span::ZERO;
    let mut starved = ChunkedSet::new();
    for (id, side) in views.roster.brokers.iter().flat_map(|(id, _)| Throttle::ALL.map(|side| (*id, side))) {
        match of_quota(id, side, produce, views).filter(|time| *time <= LONGEST_CATCH_UP) {
            Some(time) => longest = longest.max(time),
            None => starved.extend(throttled(id, side, views)),
        }
    }
    (longest, starved)
}

/// Iterates over the partitions that share a broker's quota.
fn throttled(id: BrokerId, side: Throttle, views: Views<'_>) -> impl Iterator<Item = usize> {
    (0..views.roster.config.partitions.len()).filter(move |&partition| {
        (views.store.is_live(partition) || views.store.is_deleting(partition))
            && views.store.replicas(partition).is_some_and(|replicas| replicas.contains(&id))
            && views.store.configs().is_throttled(side, views.roster.name(partition), id)
    })
}

fn of_quota(id: BrokerId, side: Throttle, produce: &Produce, views: Views<'_>) -> Option<Span> {
    let configs = views.store.configs();
    let Some(limit) = configs.throttle_rate(side, id) else { return Some(Span::ZERO) };
    let batch_bytes = views.roster.config.operations.batch_bytes;
    let mut backlog = 0;
    let mut write_rate = 0;
    let mut is_waited_for = false;
    for partition in throttled(id, side, views) {
        let replicas = views.store.replicas(partition).unwrap_or_default();
        let true_hw = views.logs.committed(partition).true_hw();
        let (since, records) = produce.sent(partition).unwrap_or((views.roster.config.start, true_hw));
        let rate = records * batch_bytes * 1_000 / views.at.since(since).as_ms().max(1_000);
        for receiver in replicas.iter().filter(|other| (**other == id) == (side == Throttle::Follower)) {
            let Some(broker) = views.roster.broker_number(*receiver) else { continue };
            backlog += (true_hw - views.logs.divergence_offset(broker, partition)) * batch_bytes;
            write_rate += rate;
            is_waited_for = true;
        }
    }
    if !is_waited_for {
        return Some(Span::ZERO);
    }
    // A replica joins the ISR only when it has no lag at all, which needs some headroom.
    let spare = limit.checked_sub(write_rate * 3 / 2).filter(|spare| *spare > 0)?;
    Some(Span::from_secs(backlog.div_ceil(spare).min(LONGEST_CATCH_UP.as_ms())))
}

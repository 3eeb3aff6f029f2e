//! The extra copies of records that mirrors have written to their remote topics.

use faultline_scenario::hosted::whole::is_exactly_once;
use faultline_scenario::mirror::Mirror;
use faultline_types::id::{TopicPartition, ValueId};
use faultline_types::time::Instant;

use super::Flow;
use crate::checks::losses::Losses;
use crate::impact::Impact;
use crate::impact::cause::{CauseId, Symptom};
use crate::impact::parts::TypedCause;
use crate::impact::state::State;
use crate::timeline::many;

/// Adds these duplicates and their causes. `clusters` has the state and the logs of each cluster, by id.
pub(in crate::impact) fn add_duplicates(
    clusters: &[(&State, &Losses)],
    flows: &[Flow],
    now: Instant,
    impact: &mut Impact,
    causes: &mut Vec<TypedCause>,
) {
    let scenario = &clusters[0].0.scenario;
    for (mirror, flow) in scenario.mirrors.iter().zip(flows) {
        // The logs of such a mirror also hold its aborted copies, which its flow does not count.
        let count = if is_exactly_once(scenario, mirror) { flow.repeated } else { in_logs(mirror, clusters) };
        if count == 0 {
            continue;
        }

        let (cause, why) = if flow.repeated > 0 {
            (
                CauseId::Rebalance,
                "a restarted task resumes at the offsets that it last stored (offset.flush.interval.ms)",
            )
        } else {
            (CauseId::SendError, "it sends a record again until the target has acknowledged it")
        };
        let name = scenario.name_of_mirror(mirror);
        let text = format!("Mirror {name} wrote {} to its target, since {why}.", many(count, "duplicate"));
        causes.push(TypedCause { cluster: mirror.to, ..TypedCause::new(cause, Symptom::Duplicates, now, text) });
        impact.duplicates += count;
    }
}

/// Counts the copies in a mirror's remote topics beyond those that the source has of each record.
fn in_logs(mirror: &Mirror, clusters: &[(&State, &Losses)]) -> u64 {
    let [source, target] = [mirror.from, mirror.to].map(|id| clusters[usize::from(id.0)].1);
    let (partitions, copies) = clusters[0].0.scenario.mirrored(mirror);
    let mut count = 0;
    for (partition, copy) in partitions.into_iter().zip(copies) {
        // The target's own count covers every partition that a producer has written to.
        if target.acknowledged_in(copy).next().is_none() {
            count += extra_copies(&sorted_records(source, partition), &sorted_records(target, copy));
        }
    }
    count
}

fn sorted_records(logs: &Losses, partition: TopicPartition) -> Vec<ValueId> {
    let log = (0..).map_while(|offset| logs.value_at(partition, offset));
    let mut records = Vec::from_iter(log.filter(|value| !value.is_marker()));
    records.sort_unstable();
    records
}

/// Compares two sorted logs. A record that the source has lost may have one copy.
fn extra_copies(source: &[ValueId], target: &[ValueId]) -> u64 {
    let mut count = 0;
    for copies in target.chunk_by(|first, second| first == second).filter(|copies| copies.len() > 1) {
        let value = copies[0];
        let originals = source.partition_point(|it| *it <= value) - source.partition_point(|it| *it < value);
        count += copies.len().saturating_sub(originals.max(1)) as u64;
    }
    count
}

#[test]
fn a_faithful_copy_of_a_duplicate_is_not_the_mirrors() {
    let count = |source: &[u64], target: &[u64]| {
        let [source, target] = [source, target].map(|log| Vec::from_iter(log.iter().copied().map(ValueId)));
        extra_copies(&source, &target)
    };
    assert_eq!(count(&[1, 2, 2], &[1, 2, 2]), 0);
    assert_eq!(count(&[1, 2, 2], &[1, 1, 2, 2, 2, 2]), 3);
    assert_eq!(count(&[], &[1, 2, 2]), 1);
}

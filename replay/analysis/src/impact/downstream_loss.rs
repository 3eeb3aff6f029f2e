//! Records that are in their partition's log, but that a transaction or a mirror has lost.

use faultline_scenario::mirror::Mirror;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, FaultId, Topic, TopicPartition, ValueId};
use faultline_types::kafka::config::OffsetReset;

use super::cause::{CauseId, Symptom};
use super::parts::TypedCause;
use super::state::State;
use super::{Impact, RecordLoss};
use crate::timeline::many;
use crate::verdict::fates::Dropped;
use crate::verdict::losses::{Acknowledged, Losses};

/// Adds these losses and their causes. `clusters` has the state and the logs of each cluster, by id, and `stalled_by` the
/// faults behind the longest stall of each mirror.
pub(super) fn add(
    clusters: &[(&State, &Losses)],
    stalled_by: &[ChunkedSet<FaultId>],
    impact: &mut Impact,
    causes: &mut Vec<TypedCause>,
) {
    for (id, (state, logs)) in (0..).map(ClusterId).zip(clusters) {
        of_transactions(id, state, logs, impact, causes);
    }
    for (mirror, faults) in clusters[0].0.scenario.mirrors.iter().zip(stalled_by) {
        of_mirror(mirror, faults, clusters, impact, causes);
    }
}

/// The summary already counts these records.
fn of_transactions(
    cluster: ClusterId,
    state: &State,
    logs: &Losses,
    impact: &mut Impact,
    causes: &mut Vec<TypedCause>,
) {
    let mut kinds: ChunkedMap<_, (Acknowledged, u64)> = ChunkedMap::new();
    for (partition, record, how) in logs.dropped() {
        kinds.entry((partition, how)).or_insert((record, 0)).1 += 1;
    }
    for ((partition, how), (first, records)) in kinds {
        let lost = format!("{} of {}", many(records, "record"), state.topics.partition(partition));
        let text = match how {
            Dropped::Aborted => {
                format!("Abort markers hide {lost} from read_committed consumers, although the transaction committed.")
            }
            Dropped::Unprocessed(group) => {
                format!("Group {group} committed offsets past {lost} without committing any output for them.")
            }
        };
        report(
            RecordLoss { cluster, partition, records, causes: vec![CauseId::BrokenTransaction], first },
            text,
            impact,
            causes,
        );
    }
}

/// A mirror has lost the records that its target lacks although it has later ones.
fn of_mirror(
    mirror: &Mirror,
    faults: &ChunkedSet<FaultId>,
    clusters: &[(&State, &Losses)],
    impact: &mut Impact,
    causes: &mut Vec<TypedCause>,
) {
    let scenario = &clusters[0].0.scenario;
    let [(state, source), (_, target)] = [mirror.from, mirror.to].map(|id| clusters[usize::from(id.0)]);
    let (partitions, copies) = scenario.mirrored(mirror);
    for (partition, copy) in partitions.into_iter().zip(copies) {
        let copied: ChunkedSet<ValueId> = log(target, copy).collect();
        // A topic that keeps its name also holds the records that came from the target.
        let own: ChunkedMap<_, _> = source.acknowledged_in(partition).map(|record| (record.value, record)).collect();
        let mut passed: Vec<_> = log(source, partition).filter_map(|value| own.get(&value)).collect();
        let is_missing = |record: &&Acknowledged| !copied.contains(&record.value);
        passed.retain(|it| !(is_missing(it) && it.offset.is_some_and(|offset| source.is_removed(partition, offset))));
        let mut seen = ChunkedSet::new();
        passed.retain(|record| seen.insert(record.value));
        passed.truncate(passed.iter().rposition(|record| !is_missing(record)).unwrap_or(0));
        let starts_late = mirror.config.consumer.auto_offset_reset == OffsetReset::Latest;
        let mut gaps = passed.into_iter().skip_while(|record| starts_late && is_missing(record)).filter(is_missing);
        let Some(&first) = gaps.next() else { continue };
        let records = gaps.count() as u64 + 1;
        let retention = format!("retention deleted them at the source first ({})", retention(partition.topic, state));
        let (cause, why) = if target.has_shrunk(copy) {
            (CauseId::IncompleteLeader, "a new leader at the target had fewer records than were committed")
        } else if source.has_shrunk(partition) {
            (CauseId::Truncation, "the source lost committed records and used their offsets again")
        } else if first.offset.is_some_and(|offset| offset < source.log_start(partition)) {
            (CauseId::Retention, retention.as_str())
        } else {
            (CauseId::Stuck, "cause unknown")
        };
        let text = format!(
            "Mirror {} has moved past records of {} that its target lacks; {why}.",
            scenario.name_of_mirror(mirror),
            state.topics.partition(partition)
        );
        for summary in impact.clusters.get_mut(usize::from(mirror.to.0)).into_iter().chain([&mut impact.summary]) {
            summary.lost.records += records;
            summary.lost.partitions += 1;
            summary.lost.worst.get_or_insert(copy);
        }
        let (cluster, text) = match cause {
            CauseId::Retention => (mirror.from, state.faults.blame(text, faults.iter().copied())),
            _ => (mirror.to, text.into()),
        };
        causes.push(TypedCause { cluster, ..TypedCause::new(cause, Symptom::LostRecords, first.at, text) });
        impact.losses.push(RecordLoss { cluster: mirror.to, partition: copy, records, causes: vec![cause], first });
    }
}

/// Names the settings that limit a topic's retention.
pub(super) fn retention(topic: Topic, state: &State) -> String {
    let own =
        |name| Some(format!("{name}={} on the topic", state.scenario.workload.spec(topic)?.properties.get(name)?));
    let own: Vec<String> = ["retention.ms", "retention.bytes"].into_iter().filter_map(own).collect();
    if own.is_empty() { "log.retention.ms and log.retention.bytes on the brokers".to_owned() } else { own.join(", ") }
}

fn log(logs: &Losses, partition: TopicPartition) -> impl Iterator<Item = ValueId> {
    (0..).map_while(move |offset| logs.value_at(partition, offset))
}

fn report(loss: RecordLoss, text: String, impact: &mut Impact, causes: &mut Vec<TypedCause>) {
    let cause = TypedCause::new(loss.causes[0], Symptom::LostRecords, loss.first.at, text);
    causes.push(TypedCause { cluster: loss.cluster, ..cause });
    impact.losses.push(loss);
}

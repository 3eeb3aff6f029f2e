//! Records that are in their partition's log, but that a transaction or a mirror has lost, and the lost records of which
//! no other cluster has a copy.

use faultline_scenario::mirror::Mirror;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, Topic, TopicPartition, ValueId};
use faultline_types::kafka::config::OffsetReset;

use super::cause::{CauseId, Symptom};
use super::mirrors::Flow;
use super::parts::TypedCause;
use super::state::State;
use super::{Impact, RecordLoss};
use crate::checks::fates::Dropped;
use crate::checks::losses::{Acknowledged, Losses, Lost};
use crate::timeline::errors::error_name;
use crate::timeline::many;

/// The acknowledged records that the clusters of a run have lost, by whether another cluster has them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Survival {
    /// Records that the other end of a mirror still has.
    pub lost_copies: u64,
    /// Records that no surviving cluster has. Without a mirror, these are all lost records.
    pub lost_everywhere: u64,
}

/// Adds these losses and their causes. `clusters` has the state and the logs of each cluster, by id.
pub(super) fn add(
    clusters: &[(&State, &Losses)],
    flows: &[Flow],
    impact: &mut Impact,
    causes: &mut Vec<TypedCause>,
) -> Survival {
    for (id, (state, logs)) in (0..).map(ClusterId).zip(clusters) {
        of_transactions(id, state, logs, impact, causes);
    }

    let mut lost_everywhere = without_copy(clusters, impact.lost_records());
    for (mirror, flow) in clusters[0].0.scenario.mirrors.iter().zip(flows) {
        lost_everywhere += of_mirror(mirror, flow, clusters, impact, causes);
    }
    Survival { lost_copies: impact.lost_records().saturating_sub(lost_everywhere), lost_everywhere }
}

/// Returns how many of the `lost` records that clusters have acknowledged to their producers no mirror's target has.
fn without_copy(clusters: &[(&State, &Losses)], lost: u64) -> u64 {
    let scenario = &clusters[0].0.scenario;
    if scenario.mirrors.is_empty() || lost == 0 {
        return lost;
    }

    let mut kept: ChunkedMap<(ClusterId, TopicPartition), ChunkedSet<ValueId>> = ChunkedMap::new();
    for mirror in &scenario.mirrors {
        let (partitions, copies) = scenario.mirrored(mirror);
        for (partition, copy) in partitions.into_iter().zip(copies) {
            kept.entry((mirror.from, partition)).or_default().extend(log(clusters[usize::from(mirror.to.0)].1, copy));
        }
    }

    let mut count = 0;
    for (id, (_, logs)) in (0..).map(ClusterId).zip(clusters) {
        let dropped = logs.dropped().into_iter().map(|(partition, record, _)| (partition, record));
        for (partition, record) in logs.missing().chain(dropped) {
            if !kept.get(&(id, partition)).is_some_and(|values| values.contains(&record.value)) {
                count += 1;
            }
        }
    }
    count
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

/// Adds the records that a mirror has lost: its target lacks them although it has later ones. Returns how many of them
/// retention has deleted at the source too.
fn of_mirror(
    mirror: &Mirror,
    flow: &Flow,
    clusters: &[(&State, &Losses)],
    impact: &mut Impact,
    causes: &mut Vec<TypedCause>,
) -> u64 {
    let mut deleted = 0;
    let scenario = &clusters[0].0.scenario;
    let [(state, source), (target_state, target)] = [mirror.from, mirror.to].map(|id| clusters[usize::from(id.0)]);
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
        let dropped = flow.dropped(partition);
        let is_passed =
            |record: &&Acknowledged| !is_missing(record) || dropped.is_some_and(|(last, _)| last == record.value);
        passed.truncate(passed.iter().rposition(is_passed).map_or(0, |last| last + 1));
        let starts_late = mirror.config.consumer.auto_offset_reset == OffsetReset::Latest;
        let gaps = Vec::from_iter(
            passed.into_iter().skip_while(|record| starts_late && is_missing(record)).filter(is_missing),
        );
        let Some(&&first) = gaps.first() else { continue };
        let records = gaps.len() as u64;
        let is_deleted =
            |record: &Acknowledged| record.offset.is_some_and(|offset| offset < source.log_start(partition));

        let tolerance = dropped
            .map(|(_, error)| format!("their sends failed with {}, and errors.tolerance=all", error_name(error)));
        let retention = format!("retention deleted them at the source first ({})", retention(partition.topic, state));
        let (cause, why) = if let Some(tolerance) = &tolerance {
            (CauseId::SendError, tolerance.as_str())
        } else if target.has_shrunk(copy) {
            (CauseId::IncompleteLeader, "a new leader at the target had fewer records than were committed")
        } else if source.has_shrunk(partition) {
            (CauseId::Truncation, "the source lost committed records and used their offsets again")
        } else if is_deleted(&first) {
            (CauseId::Retention, retention.as_str())
        } else {
            (CauseId::Stuck, "cause unknown")
        };
        let text = format!(
            "Mirror {} has moved past records of {} that its target lacks; {why}.",
            scenario.name_of_mirror(mirror),
            state.topics.partition(partition)
        );
        if let Some(summary) = impact.clusters.get_mut(usize::from(mirror.to.0)) {
            count(&mut summary.lost, copy, records);
        }
        count(&mut impact.summary.lost, copy, records);
        deleted += gaps.iter().filter(|record| is_deleted(record)).count() as u64;
        let (cluster, text) = match cause {
            CauseId::Retention => (mirror.from, state.faults.blame(text, flow.stalled_by(state, target_state))),
            _ => (mirror.to, text.into()),
        };
        causes.push(TypedCause { cluster, ..TypedCause::new(cause, Symptom::LostRecords, first.at, text) });
        impact.losses.push(RecordLoss { cluster: mirror.to, partition: copy, records, causes: vec![cause], first });
    }
    deleted
}

fn count(lost: &mut Lost, partition: TopicPartition, records: u64) {
    lost.records += records;
    lost.partitions += 1;
    lost.worst.get_or_insert(partition);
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

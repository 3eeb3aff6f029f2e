//! Explains where a consumer resumes in another cluster.
//!
//! The mirror's intervals are named only if they account for what was measured.

use faultline_scenario::deployment::ProcessKind;
use faultline_types::id::{Group, ProcessId, Topic};
use faultline_types::kafka::config::OffsetReset;
use faultline_types::kafka::connect::{ConnectConfig, MirrorMode};
use faultline_types::options::OptionValue;
use faultline_types::time::Span;

use crate::impact::state::State;
use crate::timeline::{about, many};

/// Allowance for the group's own commit interval, and for the requests of a round of checkpoints.
const SLACK: Span = Span::from_secs(10);

/// The positions at which an application resumed. Ages count back from the last activity of the cluster that it left.
#[derive(Debug, Default)]
pub(super) struct Resumption {
    /// Number of partitions that it reads.
    pub(super) partitions: u64,
    /// The topic of each partition without a committed offset, and the age of the first commit for its original.
    pub(super) resets: Vec<(Topic, Option<Span>)>,
    /// Whether the log did not have a committed offset.
    pub(super) was_out_of_range: bool,
    /// The age of the first delivery of each record that it read again.
    pub(super) reread_ages: Vec<Span>,
}

/// Returns up to three sentences. `state` is that of the consumer's cluster.
pub(super) fn explain(consumer: ProcessId, resumption: &Resumption, state: &State) -> String {
    let Some(ProcessKind::Consumer { group, config, .. }) = state.deployment.process(consumer).map(|it| &it.kind)
    else {
        unreachable!("only consumers have positions")
    };
    let policy = format!("auto.offset.reset={}", config.auto_offset_reset.show());
    let Some(group) = group else {
        return format!(
            "A consumer without a group has no offsets to translate, so {policy} applied. `--set group.id=NAME` gives it one."
        );
    };
    if resumption.was_out_of_range {
        return format!("An offset of group {group} was outside the log, so {policy} applied.");
    }
    let scenario = &state.scenario;
    let Some(mirror) = scenario.mirrors.iter().find(|mirror| mirror.to == scenario.cluster_id) else {
        return format!("No mirror brings records or offsets to {}.", scenario.cluster_name);
    };

    let connect = &mirror.config.connect;
    let (intervals, round) = round(connect, !scenario.workload.stands_by);
    let of_copies = resumption.resets.iter().filter(|(topic, _)| mirror.keeps_names() || topic.source().is_some());
    let commit_ages = Vec::from_iter(of_copies.map(|(_, age)| *age));
    match (obstacle(connect, group), !commit_ages.is_empty()) {
        (Some(obstacle), true) => {
            format!("The offsets of group {group} are not synced ({obstacle}), so {policy} applied.")
        }
        (Some(obstacle), false) => {
            format!("The offsets of group {group} are not synced ({obstacle}), so it resumed from its own last commit.")
        }
        (None, true) => {
            let partitions = many(commit_ages.len() as u64, "partition");
            let missing = format!("Group {group} had no synced offset for {partitions}");
            match commit_ages.iter().flatten().max() {
                Some(&age) if age > round => {
                    format!("{missing}, although the mirror had had {} to sync one, so {policy} applied.", about(age))
                }
                Some(_) => {
                    format!("Some offsets of group {group} had not been synced yet ({intervals}), so {policy} applied.")
                }
                None => format!("{missing}, so {policy} applied."),
            }
        }
        (None, false) => {
            let mut sentences = Vec::new();
            // An offset sync may lag by `offset.lag.max` records in each partition, however old they are.
            let older = resumption.reread_ages.iter().filter(|age| **age > round).count() as u64;
            if older > (connect.offset_lag_max + 1).saturating_mul(resumption.partitions) {
                sentences.push(format!(
                    "The synced offsets of group {group} were older than the mirror's settings explain: it repeated {} \
                     that it had read over {} earlier.",
                    many(older, "record"),
                    about(round)
                ));
            } else if !resumption.reread_ages.is_empty() {
                let lag = connect.offset_lag_max;
                sentences.push(format!("Synced offsets trail the group ({intervals}, offset.lag.max={lag})."));
            } else {
                sentences.push(format!("Group {group} resumed from its synced offsets."));
            }

            if !scenario.workload.stands_by && !mirror.keeps_names() {
                sentences
                    .push("Its offsets in remote topics are not translated back to the original topics.".to_owned());
            }
            if !resumption.resets.is_empty() && config.auto_offset_reset == OffsetReset::Latest {
                let cluster = &scenario.cluster_name;
                sentences.push(format!(
                    "The topics that producers write in {cluster} have no synced offsets, so {policy} applied."
                ));
            }
            sentences.join(" ")
        }
    }
}

/// Returns the intervals that pass between a commit and its sync at the target, as text and in sum.
fn round(connect: &ConnectConfig, is_failback: bool) -> (String, Span) {
    let (emit, sync) = (connect.emit_checkpoints_interval_seconds, connect.sync_group_offsets_interval_seconds);
    let mut text = format!("emit.checkpoints.interval.seconds={emit}, sync.group.offsets.interval.seconds={sync}");
    let mut seconds = u64::from(emit) + u64::from(sync);
    if is_failback {
        // The mirror for the way back finds the group only once it has run at the standby.
        text += &format!(", refresh.groups.interval.seconds={}", connect.refresh_groups_interval_seconds);
        seconds += u64::try_from(connect.refresh_groups_interval_seconds).unwrap_or(0);
    }
    (text, Span::from_secs(seconds) + SLACK)
}

/// Returns the setting that keeps a flow from committing a group's offsets at its target.
fn obstacle(connect: &ConnectConfig, group: &Group) -> Option<&'static str> {
    if !connect.deployment_connectors_agree {
        Some("the source and checkpoint connectors differ in replication.policy.* or offset-syncs.topic.location")
    } else if !connect.emit_checkpoints_enabled && connect.deployment_mode == MirrorMode::Connect {
        Some("no checkpoint connector runs, or it has emit.checkpoints.enabled=false")
    } else if !connect.emit_checkpoints_enabled {
        Some("emit.checkpoints.enabled=false")
    } else if !connect.sync_group_offsets_enabled {
        Some("sync.group.offsets.enabled=false")
    } else if !connect.translates(&group.0) {
        Some("the mirror's `groups` or `groups.exclude` leaves it out")
    } else {
        None
    }
}

//! The id, the sentence and the advice for each condition at which a chain of waits ends.

use std::fmt;

use faultline_scenario::deployment::ProcessKind;
use faultline_types::id::{ProcessId, Topic};
use faultline_types::kafka::config::{ConsumerConfig, OffsetReset};
use faultline_types::kafka::group::config::Rebalancing;
use faultline_types::kafka::protocol::ErrorCode;
use faultline_types::time::Instant;

use super::cause::{CauseId, Symptom};
use super::diagnosis::Harm;
use super::diagnosis::Reason;
use super::kind::CauseKind;
use super::libraries;
use super::parts::{CauseParts, TypedCause};
use super::state::{Absence, Level, MinIsr, State};
use super::timeouts::Timeout;
use crate::timeline::many;

/// The fix of a misplaced partition. No setting can simulate it.
pub const REASSIGN: &str = "Reassign the partition evenly over the sites.";

const TOO_LARGE: &str = "MESSAGE_TOO_LARGE (message.max.bytes on the brokers, or the topic's max.message.bytes)";

impl Reason {
    pub(super) fn cause(&self, explains: Symptom, at: Instant, state: &State) -> TypedCause {
        let state = &state.as_of(at);
        TypedCause { fix: self.fix(state), ..TypedCause::new(self.kind(), explains, at, self.parts(state)) }
    }

    /// Returns the condition. That of a transaction has a chain of its own, with faults.
    pub(super) fn parts(&self, state: &State) -> CauseParts {
        if let Self::Harmed { harm: Harm::Saturated(connection), .. } = self {
            return CauseParts { relief: connection.relief(state), ..self.text(state).into() };
        }
        if let Self::Operation(super::obstacle::Obstacle::Size { work, .. }) = self {
            return work.parts(state);
        }
        let Self::Transaction { producer, blocker } = self else { return self.text(state).into() };
        let stalled = format!("The transactional writes of {} stalled, because", state.name(*producer));
        blocker.parts(*producer, state).after(&stalled)
    }

    pub(super) fn kind(&self) -> CauseKind {
        match self {
            Self::NotStarted { wait: Some(wait), .. } => wait.kind(),
            Self::Operation(obstacle) => obstacle.kind(),
            Self::Migration(hazard) => hazard.kind(),
            Self::Impasse(impasse) => impasse.kind(),
            _ => self.id().into(),
        }
    }

    pub(super) fn id(&self) -> CauseId {
        match self {
            Self::NoQuorum { .. } => CauseId::NoQuorum,
            Self::MinoritySide { .. } => CauseId::MinoritySide,
            Self::TooFewReplicas { .. } | Self::IsrTooSmall { .. } => CauseId::MinIsr,
            Self::NoReplica { .. } | Self::ReplicaAway { .. } => CauseId::NoReplica,
            Self::NotStarted { wait, .. } => wait.as_ref().map_or(CauseId::NoReplica, |wait| wait.id()),
            Self::ClientIsolated { .. } | Self::NoBootstrap { .. } => CauseId::ClientIsolated,
            Self::LeaderUnreachable { .. } => CauseId::LeaderUnreachable,
            Self::ControllerUnreachable { .. } | Self::DeposedLeader { .. } => CauseId::ControllerUnreachable,
            Self::NoIsrCandidate { .. } | Self::SuccessorAbsent { .. } => CauseId::NoIsrCandidate,
            Self::Failover { .. } | Self::NotReelected { .. } => CauseId::Failover,
            Self::IsrShrink { .. } => CauseId::IsrShrink,
            Self::Election | Self::NoController { .. } => CauseId::Election,
            Self::StaleLeader { .. } | Self::Stranded { .. } | Self::StaleMetadata { .. } => CauseId::StaleLeader,
            Self::Harmed { harm, has_fault } => harm.id(*has_fault),
            Self::RetryBackoff { .. } => CauseId::Reconnect,
            Self::TaskFailed { .. } | Self::TooLarge { .. } | Self::ExceedsSegment(_) | Self::NoRecord { .. } => {
                CauseId::SendError
            }
            Self::Undiscovered { .. } => CauseId::NoMetadata,
            Self::Backlog { .. } => CauseId::Overload,
            Self::Unknown | Self::NoRequest { .. } => CauseId::Stuck,
            Self::NoPosition { .. } => CauseId::OffsetReset,
            Self::ConsumerDown { .. } | Self::StaticMemberAway { .. } | Self::WorkerStopping(_) => CauseId::ClientDown,
            Self::Rebalance
            | Self::TasksWithheld(_)
            | Self::InitialDelay(_)
            | Self::SilentMember { .. }
            | Self::FormerMember { .. } => CauseId::Rebalance,
            Self::SourceUnreachable { .. } | Self::StaleSource { .. } => CauseId::FetchSource,
            Self::StaleFollower { .. } => CauseId::StaleFollower,
            Self::Operation(obstacle) => obstacle.kind().id(),
            Self::Migration(hazard) => hazard.kind().id(),
            Self::Impasse(impasse) => impasse.kind().id(),
            Self::HighWatermark { .. }
            | Self::DepartedFollower { .. }
            | Self::RestartedFollower { .. }
            | Self::FetchBackoff { .. }
            | Self::UncommittedBelowMinIsr { .. } => CauseId::HighWatermark,
            Self::ClockSkew { .. } | Self::UnnoticedLag { .. } => CauseId::ClockSkew,
            Self::OfflineFollower { .. } => CauseId::OfflineReplica,
            Self::Transaction { blocker, .. } => blocker.id(),
            Self::LastStableOffset { .. } => CauseId::LastStableOffset,
        }
    }

    pub(super) fn text(&self, state: &State) -> String {
        let name = |process: &ProcessId| state.name(*process);
        let quorum = quorum_name(state);
        let stopped_text = |stopped: &Option<(ProcessId, Absence)>| match stopped {
            Some((replica, absence)) => format!(" {} {}.", name(replica), absent(Some(absence), "")),
            None => String::new(),
        };
        match self {
            Self::NoQuorum { voters, votes, lost, .. } => no_quorum(voters, *votes, *lost, state),
            Self::MinoritySide { producer } => format!(
                "{} was on the minority side of the network partition: the brokers that it could reach were cut off from {quorum} \
                 and could neither lead nor shrink an ISR.",
                name(producer)
            ),
            Self::TooFewReplicas { replicas, min_isr, .. } if *replicas < min_isr.value => {
                format!("{min_isr} exceeds the replication factor of {replicas}, so no acks=all write can succeed.")
            }
            Self::TooFewReplicas { reachable, topic, replicas, down, min_isr, stopped, misplaced } => {
                let factor = internal_factor(*topic, *replicas, state);
                let placement = misplaced.map_or_else(String::new, |(crowded, unused)| {
                    let [crowded, unused] = [crowded, unused].map(|broker| state.site(broker));
                    format!(
                        " {down} stopped replicas are in {crowded}, and {unused} has none: the partition is misplaced."
                    )
                });
                let state = if reachable + down == *replicas { "running" } else { "reachable on the client's side" };
                format!(
                    "Only {reachable} of {replicas} replicas {} {state}, fewer than {min_isr}: acks=all writes \
                     are rejected with NOT_ENOUGH_REPLICAS.{placement}{factor}{}",
                    were(*reachable),
                    stopped_text(stopped)
                )
            }
            Self::IsrTooSmall { in_sync, min_isr } => format!(
                "The ISR had {}, fewer than {min_isr}: acks=all writes are rejected with NOT_ENOUGH_REPLICAS \
                 until followers catch up.",
                many(*in_sync as u64, "member")
            ),
            Self::NoReplica { client, topic, replicas, only, all_down, stopped } => {
                let factor = internal_factor(*topic, *replicas, state);
                let subject = match only {
                    Some(only) => format!("The only replica of the partition, on {}, was", name(only)),
                    None => format!("All {replicas} replicas of the partition were"),
                };
                match all_down {
                    true => format!("{subject} down, paused or still starting.{factor}{}", stopped_text(stopped)),
                    false => format!("{subject} out of reach for {}.{factor}", name(client)),
                }
            }
            Self::NotStarted { broker, exit, wait } => {
                let text = match exit {
                    Some(reason) => format!("{} did not come back: it exited by itself ({reason}).", name(broker)),
                    None => format!("{} had restarted, and could not finish starting.", name(broker)),
                };
                wait.iter().fold(text, |text, wait| format!("{text} {}", wait.text(state)))
            }
            Self::TooLarge { producer } => match state.producer_config(*producer) {
                Some(config) if state.scenario.workload.record_size > config.max_request_size => format!(
                    "The records of {} exceed max.request.size={}, so it refuses to send them \
                     (RecordTooLargeException).",
                    name(producer),
                    config.max_request_size
                ),
                _ => format!("The leader rejected the batches of {} with {TOO_LARGE}.", name(producer)),
            },
            Self::ExceedsSegment(producer) => format!(
                "The leader rejected the batches of {}, since they exceed segment.bytes (RECORD_LIST_TOO_LARGE).",
                name(producer)
            ),
            Self::NoBootstrap { client, servers } => format!(
                "{} could not bootstrap: its bootstrap.servers names only {}, which it could not reach.",
                name(client),
                servers.iter().map(name).collect::<Vec<_>>().join(" and ")
            ),
            Self::Stranded { client, former } => format!(
                "{} kept reconnecting to the former leader {}, and had no connection to a broker that could name the \
                 new one.",
                name(client),
                name(former)
            ),
            Self::ClientIsolated { client } if !state.scenario.others.is_empty() => {
                format!("{} was cut off from all brokers of {}.", name(client), state.scenario.cluster_name)
            }
            Self::ClientIsolated { client } => format!("{} was cut off from all brokers.", name(client)),
            Self::LeaderUnreachable { client, leader } => format!(
                "{} could not reach leader {} in {}. That broker still reached {quorum}, so it was not fenced and no failover \
                 happened.",
                name(client),
                name(leader),
                state.site(*leader)
            ),
            Self::ControllerUnreachable { leader, controller } => format!(
                "Leader {} could not shrink its ISR: it was cut off from controller {}, while both kept their ZooKeeper sessions.",
                name(leader),
                name(controller)
            ),
            Self::NoIsrCandidate { leader, .. } => format!(
                "Leader {} was unavailable, and so was every other in-sync replica. The remaining replicas were out of sync and \
                 could not be elected.",
                name(leader)
            ),
            Self::Failover { leader, absence } => format!(
                "Leader {} {}. Its partitions fail over when its session expires ({}).",
                name(leader),
                absent(absence.as_ref(), &format!("was cut off from {quorum}")),
                session_timeout(state)
            ),
            Self::IsrShrink { follower, absence, timeout } => format!(
                "Follower {} {}. acks=all writes wait until it leaves the ISR ({}).",
                name(follower),
                absent(absence.as_ref(), "was unreachable"),
                match timeout {
                    Timeout::ReplicaLag => format!("replica.lag.time.max.ms={}", state.replica_lag().as_ms()),
                    Timeout::Session => session_timeout(state),
                }
            ),
            Self::DepartedFollower { follower, absence } => format!(
                "{} {} and was outside the ISR, but a leader also waits for a follower that was caught up within \
                 replica.lag.time.max.ms={} (Partition.maybeIncrementLeaderHW).",
                name(follower),
                absent(absence.as_ref(), "could not fetch"),
                state.replica_lag().as_ms()
            ),
            Self::RestartedFollower { follower } => {
                format!("{} was back, but was not following the leader yet.", name(follower))
            }
            Self::FetchBackoff { follower } => format!(
                "A fetch of {} had failed, as happens when it learns of a new leader epoch before the leader does, and it \
                 waited for replica.fetch.backoff.ms.",
                name(follower)
            ),
            Self::SuccessorAbsent { leader } => format!(
                "The last leader, {}, was back, but had left the ISR when it stopped. No in-sync replica was available.",
                name(leader)
            ),
            Self::NotReelected { leader } => {
                format!("The last leader, {}, was back, but no replica had been elected yet.", name(leader))
            }
            Self::NoController { last, has_session: true } => {
                format!("The cluster had no working controller: none had been elected since {} resigned.", name(last))
            }
            Self::NoController { last, has_session: false } => format!(
                "The cluster had no working controller: {} had failed, and is replaced when its session expires ({}).",
                name(last),
                session_timeout(state)
            ),
            Self::Election if state.is_kraft() => {
                "The controller quorum had no leader and was holding elections.".to_owned()
            }
            Self::Election => "ZooKeeper had no leader and was holding elections.".to_owned(),
            Self::StaleLeader { producer, former } => {
                // Only a modelled producer's wait is checked against its timeout (`Premise::Reaches`).
                let until = match state.producer_config(*producer) {
                    _ if state.is_application(*producer) => ", until it answered or the request timed out".to_owned(),
                    Some(config) => format!(", until its request timed out ({})", libraries::request_timeout(config)),
                    None => String::new(),
                };
                format!(
                    "{} kept waiting for the former leader {} after the failover{until}.",
                    name(producer),
                    name(former)
                )
            }
            Self::DeposedLeader { client, former, is_fenced } => format!(
                "{} {} but kept answering as the leader, so {} stayed with it although it could commit nothing.",
                name(former),
                match is_fenced {
                    true if state.is_kraft() => "was cut off and fenced,",
                    true => "was cut off and lost its session,",
                    false => "had been replaced,",
                },
                name(client)
            ),
            Self::StaleMetadata { client, leader } => {
                format!("{} had not yet switched to the new leader, {}.", name(client), name(leader))
            }
            Self::RetryBackoff { client } => format!("{} paused between retries (retry.backoff.ms).", name(client)),
            Self::Harmed { harm, has_fault } => harm.text(*has_fault, state),
            Self::Backlog { client } => format!(
                "{} had more batches than its connection could carry: a broker serves its requests one at a time, and \
                 linger.ms and batch.size decide how much each one holds.",
                name(client)
            ),
            Self::TaskFailed { worker, error } => format!(
                "A task of {} had failed with {}, and {}.",
                name(worker),
                match (*error, state.exceeded_request_size(*worker)) {
                    (ErrorCode::MessageTooLarge, Some(size)) => {
                        format!("RecordTooLargeException (max.request.size={size} in the mirror's producer)")
                    }
                    (ErrorCode::MessageTooLarge, None) => TOO_LARGE.to_owned(),
                    _ => error.name(),
                },
                if state.restarts_tasks(*worker) {
                    "autoRestart acts only every 2 min, with a growing backoff"
                } else {
                    "MirrorMaker does not restart a failed task"
                }
            ),
            Self::TasksWithheld(delay) => format!(
                "A worker had left, and the workers' leader withheld its tasks (scheduled.rebalance.max.delay.ms={delay})."
            ),
            Self::Undiscovered { partition, interval, needs_leader } => {
                let rule = match interval {
                    Some(interval) => {
                        format!("at intervals (refresh.topics.interval.seconds={})", interval.as_ms() / 1_000)
                    }
                    None => "when its connector starts (refresh.topics.enabled=false)".to_owned(),
                };
                let partition = state.topics.partition(*partition);
                let mut text =
                    format!("{partition} was new, and the mirror looks for new topics and partitions only {rule}.");
                if *needs_leader {
                    text += " Unless its connector runs on the workers' leader, the tasks never get them \
                             (dedicated.mode.enable.internal.rest=false, KAFKA-9981).";
                }
                text
            }
            Self::WorkerStopping(worker) => format!(
                "{} was shutting down, and gives up its tasks only once all have stopped \
                 (task.shutdown.graceful.timeout.ms).",
                name(worker)
            ),
            Self::Unknown => "Cause unknown.".to_owned(),
            Self::ConsumerDown { consumer, absence, group } => {
                let rest =
                    group.as_ref().map_or_else(String::new, |it| format!(", and group {it} had no running member"));
                format!("{} {}{rest}.", name(consumer), absent(Some(absence), ""))
            }
            Self::Rebalance => {
                "The group was rebalancing, which each member learns of at its next heartbeat.".to_owned()
            }
            Self::InitialDelay(delay) => format!(
                "The group had been empty, and waited for more members (group.initial.rebalance.delay.ms={} on the brokers).",
                delay.as_ms()
            ),
            Self::SilentMember { member, absence, timeout } => format!(
                "{} {} without leaving the group, so the coordinator waited for its session to expire ({}).",
                name(member),
                absent(absence.as_ref(), "was cut off from the coordinator"),
                match consumer_config(state, *member).map(ConsumerConfig::rebalancing) {
                    Some(Rebalancing::Consumer) =>
                        format!("group.consumer.session.timeout.ms={} on the brokers", timeout.as_ms()),
                    _ => format!("session.timeout.ms={} in the consumer", timeout.as_ms()),
                }
            ),
            Self::FormerMember { member, timeout, is_rebalancing: false } => format!(
                "{} had stopped its heartbeats without leaving the group. A silent member keeps its partitions for up \
                 to its session timeout ({} ms).",
                name(member),
                timeout.as_ms()
            ),
            Self::FormerMember { member, timeout, is_rebalancing: true } => format!(
                "A consumer of {} had stopped its heartbeats without leaving the group, so the rebalance waited for its \
                 session to expire ({} ms).",
                name(member),
                timeout.as_ms()
            ),
            Self::NoRecord { producer, partition } => format!(
                "A send of {} to {} had failed, and its next record for that partition came much later. An outage lasts \
                 until the next acknowledgement, so a higher --rate may measure a shorter one.",
                name(producer),
                state.topics.partition(*partition)
            ),
            Self::NoRequest { client } => {
                format!("The leader was within reach, but {} sent it no write.", name(client))
            }
            Self::NoPosition { consumer } => format!(
                "{} had no valid offset for the partition, and {}.",
                name(consumer),
                match consumer_config(state, *consumer).map(|config| config.auto_offset_reset) {
                    Some(OffsetReset::None) => "auto.offset.reset=none does not choose one",
                    _ => "its client library then stops reading it",
                }
            ),
            Self::SourceUnreachable { consumer, source } => {
                format!("{} could not reach {}, the broker that it fetched from.", name(consumer), name(source))
            }
            Self::StaleFollower { consumer, source, is_cut_off } => format!(
                "{} fetched from the follower {} in its own rack (client.rack), which {} and reports no error, so \
                 the consumer stays with it for up to metadata.max.age.ms={}.",
                name(consumer),
                name(source),
                if *is_cut_off {
                    "was cut off from the leader. That follower has no new records"
                } else {
                    "was not in the ISR. That follower serves only what it has replicated so far,"
                },
                consumer_config(state, *consumer).map_or(0, |config| config.metadata_max_age_ms)
            ),
            Self::ReplicaAway { partition, replica, absence } => format!(
                "{}, a replica of {}, {}.",
                name(replica),
                state.topics.partition(*partition),
                absent(absence.as_ref(), &format!("was cut off from the leader or {quorum}"))
            ),
            Self::Operation(obstacle) => obstacle.text(state),
            Self::Migration(hazard) => hazard.text(state),
            Self::Impasse(impasse) => impasse.text(state),
            Self::StaleSource { consumer, source } => format!(
                "{} kept fetching from {}, which did not know that it had lost the leadership, and received no new records.",
                name(consumer),
                name(source)
            ),
            Self::HighWatermark { follower } => format!(
                "The high watermark could not advance while the unreachable follower {} stayed in the ISR.",
                name(follower)
            ),
            Self::UncommittedBelowMinIsr { in_sync, min_isr } => format!(
                "The ISR had {}, fewer than {min_isr}. Since Kafka 3.7 the high watermark does not advance \
                 then, so consumers receive nothing although writes with acks=1 are acknowledged.",
                many(*in_sync as u64, "member")
            ),
            Self::OfflineFollower { follower } => format!(
                "Follower {} lost a log directory and left the ISR, but is not fenced. The leader holds the high watermark for \
                 it to rejoin, so acks=all writes wait for replica.lag.time.max.ms={}.",
                name(follower),
                state.replica_lag().as_ms()
            ),
            Self::Transaction { .. } => self.parts(state).condition,
            Self::LastStableOffset { consumer, partition, producer } => format!(
                "{} reads with isolation.level=read_committed. An open transaction of {} held the last stable offset of \
                 {}, and so hid all later records, those of other producers included.",
                name(consumer),
                name(producer),
                state.topics.partition(*partition)
            ),
            Self::UnnoticedLag { leader, follower } => format!(
                "{} could not fetch, but stayed in the ISR: {} measures replica lag by its wall clock, which had been \
                 stepped back.",
                name(follower),
                name(leader)
            ),
            Self::StaticMemberAway { member, absence } => format!(
                "{} {}. As a static member (group.instance.id), it kept its partitions until it returned.",
                name(member),
                absent(Some(absence), "")
            ),
            Self::ClockSkew { producer } => format!(
                "The clocks of {} and the leader were further apart than log.message.timestamp.after.max.ms (one hour since \
                 Kafka 4.0) or .before.max.ms allows: its records were rejected with INVALID_TIMESTAMP.",
                name(producer)
            ),
        }
    }

    pub(super) fn fix(&self, state: &State) -> Option<String> {
        Some(match self {
            Self::NoQuorum { voters, .. } if voters.len() == 1 && state.scenario.topology.sites.len() == 1 => {
                format!("Run three {}, so that one may fail.", voter_name(state))
            }
            Self::NoQuorum { is_site_failure: true, .. } => {
                format!(
                    "Spread the voters over three sites; a witness suffices.{}",
                    min_isr_after_site_loss(state).unwrap_or_default()
                )
            }
            Self::NoQuorum { .. } => format!("Bring back or reconnect a majority of the {}.", voter_name(state)),
            Self::TooFewReplicas { replicas, min_isr, stopped: Some(_), .. } if *replicas > min_isr.value => {
                "Restart or replace a broker only while no partition is under-replicated.".to_owned()
            }
            Self::TooFewReplicas { misplaced: Some(_), .. } => REASSIGN.to_owned(),
            Self::TooFewReplicas { reachable, min_isr: MinIsr { step: Some(_), .. }, .. } if *reachable >= 2 => {
                format!("Let the step set min.insync.replicas={reachable}, or add replicas.")
            }
            Self::LeaderUnreachable { .. } | Self::ControllerUnreachable { .. } => {
                "Repair the link, or route traffic around it.".to_owned()
            }
            Self::NoIsrCandidate { min_isr: MinIsr { value: 1, step: Some(step), .. }, .. } => {
                format!("Undo {step} as soon as a second replica is in sync.")
            }
            Self::Harmed { harm: Harm::Saturated(connection), .. } => {
                connection.relief(state).map(super::Relief::advice)?.to_owned()
            }
            Self::FormerMember { .. } => {
                "Lower the session timeout, or set group.instance.id so that a new member replaces the old one."
                    .to_owned()
            }
            Self::NoRequest { .. } => {
                "Check the client's connection timeout, reconnect backoff and metadata refresh.".to_owned()
            }
            Self::UnnoticedLag { .. } => "Slew the brokers' clocks instead of stepping them.".to_owned(),
            Self::ClockSkew { .. } => "Synchronise the clocks.".to_owned(),
            Self::OfflineFollower { .. } => "Stop a broker when its disk fails.".to_owned(),
            Self::StaleLeader { producer, .. } if state.is_application(*producer) => {
                "Lower the producer's request timeout: request.timeout.ms in Java, socket.timeout.ms in librdkafka, \
                 requestTimeout in KafkaJS, RequestTimeoutOverhead in franz-go, Net.ReadTimeout in sarama."
                    .to_owned()
            }
            Self::StaleFollower { .. } => "Alert on consumer lag, since no error is raised.".to_owned(),
            Self::Transaction { blocker, .. } => blocker.fix(state)?,
            Self::NotStarted { wait: Some(wait), .. } => wait.fix(state)?,
            Self::Operation(obstacle) => obstacle.fix(state).to_owned(),
            Self::Migration(hazard) => hazard.fix().to_owned(),
            Self::Impasse(impasse) => impasse.fix()?.to_owned(),
            _ => return None,
        })
    }
}

/// Warns, after a space, of a `min.insync.replicas` that a lost quorum hides: without a quorum, no ISR can shrink below
/// it.
fn min_isr_after_site_loss(state: &State) -> Option<String> {
    state.workload_partitions().find_map(|id| {
        let replicas = &state.partitions.get(&id)?.replicas;
        let outside = |lost: &ProcessId| replicas.iter().filter(|it| state.site(**it) != state.site(*lost)).count();
        let left = replicas.iter().map(outside).min()?;
        let required = state.min_isr(id).value;
        (1..required)
            .contains(&left)
            .then(|| format!(" Also, min.insync.replicas={required} stops writes if a site fails."))
    })
}

impl fmt::Display for MinIsr {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "min.insync.replicas={}", self.value)?;
        match (&self.step, self.level) {
            (Some(step), _) => write!(f, " after {step}"),
            (None, Level::Topic) => f.write_str(" (set on the topic)"),
            (None, Level::Cluster) => f.write_str(" (the cluster's default)"),
            (None, Level::TransactionLog) => f.write_str(" (from transaction.state.log.min.isr)"),
        }
    }
}

fn no_quorum(voters: &[ProcessId], votes: usize, lost: usize, state: &State) -> String {
    let sites: Vec<String> = placement(voters, state).iter().map(|(site, count)| format!("{site} {count}")).collect();
    let all = voters.len();
    let what = voter_name(state);
    let sites = if sites.len() > 1 { format!(" ({})", sites.join(", ")) } else { String::new() };
    let fact = match votes + lost >= all {
        true if lost == all && all == 1 => format!("The only {} was down", what.trim_end_matches('s')),
        true if lost == all => format!("All {all} {what}{sites} were down"),
        true => format!("Only {} of the {all} {what}{sites} {} left, which is no quorum", all - lost, were(all - lost)),
        false => format!("No side had a majority of the {what}{sites}"),
    };
    format!("{fact}, so nothing could fail over.")
}

/// Number of voters in each site that has any.
fn placement<'a>(voters: &[ProcessId], state: &'a State) -> Vec<(&'a str, usize)> {
    let count = |site: &'a String| (site.as_str(), voters.iter().filter(|voter| state.site(**voter) == site).count());
    state.scenario.topology.sites.iter().map(count).filter(|(_, count)| *count > 0).collect()
}

fn voter_name(state: &State) -> &'static str {
    if state.is_kraft() { "KRaft voters" } else { "ZooKeeper voters" }
}

pub(super) fn quorum_name(state: &State) -> &'static str {
    if state.is_kraft() { "the controller quorum" } else { "the ZooKeeper quorum" }
}

fn were(count: usize) -> &'static str {
    if count == 1 { "was" } else { "were" }
}

/// Returns a phrase that describes why a process is not serving. Returns the text `otherwise` if the process is
/// running.
pub(super) fn absent(absence: Option<&Absence>, otherwise: &str) -> String {
    match absence {
        Some(Absence::Killed) => "was killed".to_owned(),
        Some(Absence::PowerLoss) => "lost power".to_owned(),
        // The broker's earlier session still holds its id.
        Some(Absence::Exited(reason)) if &**reason == "registration failed" => {
            "failed, and its old session blocked its restart".to_owned()
        }
        Some(Absence::Exited(reason)) => format!("exited ({reason})"),
        Some(Absence::Paused) => "was paused".to_owned(),
        Some(Absence::Starting) => "was restarting".to_owned(),
        Some(Absence::Rolled(step)) => format!("was being restarted by {step}"),
        Some(Absence::Replaced(step)) => format!("was being replaced by {step}"),
        Some(Absence::Removed(step)) => format!("had been removed by {step}"),
        None => otherwise.to_owned(),
    }
}

fn session_timeout(state: &State) -> String {
    let ms = state.session_timeout().as_ms();
    match state.is_kraft() {
        true => format!("broker.session.timeout.ms={ms} on the controllers"),
        false => format!("zookeeper.session.timeout.ms={ms} on the brokers"),
    }
}

/// Returns a sentence on the setting that sizes an internal topic, with a leading space; empty for other topics.
fn internal_factor(topic: Topic, replicas: usize, state: &State) -> String {
    let represents = |real| state.topics.topic(topic).contains(&format!(".{}", state.topics.topic(real)));
    match topic {
        // With Kafka's default, the setting is not the weak point.
        Topic::CONSUMER_OFFSETS | Topic::TRANSACTION_STATE if replicas == 3 => String::new(),
        Topic::CONSUMER_OFFSETS => format!(" That topic has offsets.topic.replication.factor={replicas}."),
        Topic::TRANSACTION_STATE => format!(" That topic has transaction.state.log.replication.factor={replicas}."),
        _ if topic.source().is_some() && replicas < 3 => {
            format!(" The mirror creates remote topics with replication.factor={replicas}.")
        }
        _ if represents(Topic::CONSUMER_OFFSETS) => {
            format!(" The real topic has offsets.topic.replication.factor={replicas}.")
        }
        _ if represents(Topic::TRANSACTION_STATE) => {
            " The real topic takes these values from transaction.state.log.replication.factor and \
              transaction.state.log.min.isr."
                .to_owned()
        }
        _ => String::new(),
    }
}

pub(super) fn consumer_config(state: &State, consumer: ProcessId) -> Option<&ConsumerConfig> {
    match &state.deployment.process(consumer)?.kind {
        ProcessKind::Consumer { config, .. } => Some(config),
        _ => None,
    }
}

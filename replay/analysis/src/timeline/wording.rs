//! The text of timeline events.

use std::slice;

use faultline_scenario::cluster::FIXED;
use faultline_types::id::{BrokerId, ProcessId};
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::kraft::voters::{VoterChange, VoterChangeEnd};
use faultline_types::observation::{DownCause, Observation, RemovalReason};
use faultline_types::opaque;
use faultline_types::process::DiskError;

use super::event::{Event, GroupChange, Missing, OperationEffect, PartitionChange, ProcessChange};
use super::metadata::Stage;
use super::names::Names;
use super::{about, many, mirrors, size, transactions};
use crate::impact::CauseId;
use crate::impact::steps::outcome_words;

/// Returns an event's label for the margin, and its text.
pub(super) fn describe(event: &Event, names: &Names) -> (&'static str, String) {
    let name = |process: &ProcessId| names.process(*process);
    match event {
        Event::Observed { process, observation } => observed(&name(process), observation),
        Event::FaultsEnded { faults } => ("fault", format!("{} {}", list(faults), verb(faults.len(), "ends", "end"))),
        Event::Processes { change, processes } => process_change(*change, &names.list(processes), processes.len()),
        Event::Fencing { fenced, brokers } => {
            let brokers = list(brokers.iter().map(|id| format!("broker {id}")));
            // In ZooKeeper mode the event is inferred from Metadata responses, which do not say why a broker is missing.
            let change = match (names.is_zookeeper_mode, fenced) {
                (true, true) => "no longer listed as live",
                (true, false) => "listed as live",
                (false, true) => "fenced",
                (false, false) => "unfenced",
            };
            ("controller", format!("{change}: {brokers}"))
        }
        Event::SessionsExpiring { leader, sessions, owners } => {
            let sessions = match owners.len() == *sessions {
                true => format!("the {} of {}", verb(*sessions, "session", "sessions"), names.list(owners)),
                false => many(*sessions as u64, "session"),
            };
            ("session", format!("{} proposes to expire {sessions}", name(leader)))
        }
        Event::ZooKeeperLeaderLost { leader } => ("zookeeper", format!("{} no longer leads", name(leader))),
        Event::ZooKeeperWritesResumed { client, after } => {
            ("clients", format!("{} writes to ZooKeeper again, after {}", name(client), about(*after)))
        }
        Event::Controllers { active, elected } => {
            let elected =
                elected.map_or_else(String::new, |(it, epoch)| format!("{} is elected, epoch {epoch}; ", name(&it)));
            let who = if active.is_empty() { String::new() } else { format!(" ({})", names.list(active)) };
            let split = if active.len() > 1 { ": split brain" } else { "" };
            ("controller", format!("{elected}ActiveControllerCount is {}{who}{split}", active.len()))
        }
        Event::Voters { voters } => {
            let majority = voters.len() / 2 + 1;
            (
                "controller",
                format!("voters of the metadata quorum are {} now; {majority} of them are a majority", list(voters)),
            )
        }
        Event::StaleRequests { brokers, requests, controller, epoch } => {
            let who = names.list(brokers);
            let rejects = verb(brokers.len(), "rejects", "reject");
            let requests = many(*requests, "stale request");
            ("controller", format!("{who} {rejects} {requests} (from broker {controller}, epoch {epoch})"))
        }
        Event::MetadataStalled { duration, failed_elections } => {
            let elections = match failed_elections {
                0 => "the quorum has no leader".to_owned(),
                count => format!("voters stand for election, {} without a winner", many(*count, "election")),
            };
            ("quorum", format!("no metadata is committed for {}: {elections}", about(*duration)))
        }
        Event::Partitions { change, first, partitions, brokers } => {
            let (topic, [one, several], example) = partition_change(change, names);
            let who = names.list(brokers);
            let does = verb(brokers.len(), one, several);
            let more = if *partitions > 1 { ", ..." } else { "" };
            let example = format!("{} {example}", names.topics().partition(*first));
            (topic, format!("{who} {does} {} ({}{more})", many(*partitions as u64, "partition"), example.trim_end()))
        }
        Event::RecordsMissing { how, records, first, partitions } => {
            let of =
                if *partitions == 1 { names.topics().partition(*first) } else { many(*partitions as u64, "partition") };
            let records = many(*records, "acknowledged record");
            let text = match how {
                Missing::NewLeader(it) => format!("{records} lost: {} became leader of {of} without them", name(it)),
                Missing::StaleLeader(it) => {
                    format!("{records} lost: {} is a stale leader of {of} and still acknowledges", name(it))
                }
                Missing::Late => format!("{records} of {of} lost: their leader had been replaced"),
            };
            ("LOSS", text)
        }
        Event::SendsFailed { producer, indeterminate, errors } => {
            let outcome = if *indeterminate { "failed with an indeterminate outcome" } else { "failed" };
            ("clients", format!("{} of {} {outcome} ({errors})", many(errors.count(), "send"), name(producer)))
        }
        Event::WritesStalled { producers, partitions, of, longest } => {
            let who = names.list(producers);
            let of = many(*of as u64, "partition");
            ("clients", format!("{who} cannot write to {partitions} of {of}, for up to {}", about(*longest)))
        }
        Event::StallsEnded { resumed: true } => {
            ("clients", "all running producers can write to all partitions again".to_owned())
        }
        Event::StallsEnded { resumed: false } => {
            ("clients", "writes had not resumed when the producers stopped".to_owned())
        }
        Event::NoProducer { duration } => ("clients", format!("no producer is running for {}", about(*duration))),
        Event::Group { group, change } => ("group", format!("{group}{}", group_change(change, names))),
        Event::RecordsSkipped { reader, records, partitions, cause } => {
            let why = match cause {
                CauseId::Retention => "offset reset, since retention had deleted its position",
                CauseId::OffsetReset => "offset reset to the end of the log",
                CauseId::TopicRecreated => "it did not read the re-created topic from its start",
                _ => "the log was truncated below its position",
            };
            let records = many(*records, "record");
            let partitions = many(*partitions as u64, "partition");
            ("SKIP", format!("{reader} skips {records} of {partitions}: {why}"))
        }
        Event::MirrorLagging { mirror, records, age } => {
            ("mirror", format!("{mirror} falls behind, by up to {} or {}", many(*records, "record"), about(*age)))
        }
        Event::MirrorCaughtUp { mirror, after } => {
            ("mirror", format!("{mirror} has caught up, after {}", about(*after)))
        }
        Event::Cause { text, .. } => ("cause", text.to_string()),
        Event::StepBegan { step, text } => ("step", format!("{step} begins: {text}")),
        Event::StepEnded { step, outcome, detail, after } => {
            let after = after.map_or_else(String::new, |after| format!(" after {}", about(after)));
            let detail = if detail.is_empty() { String::new() } else { format!(": {detail}") };
            ("step", format!("{step} {}{after}{detail}", outcome_words(*outcome)))
        }
        Event::Operation { effect } => operation(effect, names),
        Event::Transactions { producer, change } => ("txn", transactions::describe(*producer, change, names)),
        Event::Repeated { lines, times } => {
            let what = if *lines == 1 {
                "previous line repeated".to_owned()
            } else {
                format!("previous {lines} lines repeated")
            };
            ("again", format!("{what} {times} more {}", verb(*times, "time", "times")))
        }
    }
}

/// Returns the processes that [`describe`] names as the subject of an event.
pub(super) fn subjects(event: &Event) -> &[ProcessId] {
    match event {
        Event::Observed {
            observation:
                Observation::RegistrationFailed { .. }
                | Observation::ControllersSeen { .. }
                | Observation::KraftVersionUpgrade { .. }
                | Observation::QuorumVoterChange { .. },
            ..
        } => &[],
        Event::Observed { process, .. }
        | Event::SessionsExpiring { leader: process, .. }
        | Event::ZooKeeperLeaderLost { leader: process }
        | Event::ZooKeeperWritesResumed { client: process, .. }
        | Event::Controllers { elected: Some((process, _)), .. }
        | Event::RecordsMissing { how: Missing::NewLeader(process) | Missing::StaleLeader(process), .. }
        | Event::SendsFailed { producer: process, .. }
        | Event::Transactions { producer: process, .. }
        | Event::Group { change: GroupChange::CoordinatorLost { coordinator: process }, .. } => {
            slice::from_ref(process)
        }
        Event::Processes { processes, .. }
        | Event::Controllers { active: processes, .. }
        | Event::StaleRequests { brokers: processes, .. }
        | Event::Partitions { brokers: processes, .. }
        | Event::WritesStalled { producers: processes, .. } => processes,
        Event::Operation { effect } => match effect {
            OperationEffect::ConfigApplied { brokers, .. } | OperationEffect::Throttled { brokers, .. } => brokers,
            OperationEffect::Reinstalled { process, .. }
            | OperationEffect::BrokerAdded { process }
            | OperationEffect::BrokerRemoved { process }
            | OperationEffect::BrokerReplaced { process, .. } => slice::from_ref(process),
            _ => &[],
        },
        _ => &[],
    }
}

fn operation(effect: &OperationEffect, names: &Names) -> (&'static str, String) {
    let topics = names.topics();
    let some = |count: usize, example: String| {
        format!("{} ({example}{})", many(count as u64, "partition"), if count > 1 { ", ..." } else { "" })
    };
    match effect {
        OperationEffect::Reassignment { stage, first, partitions, from, to } => {
            let first = topics.partition(*first);
            let from = replicas(from);
            let to = replicas(to);
            let (stage, example) = match stage {
                Stage::Started => ("started", format!("{first} from {from} to {to}")),
                Stage::Completed => ("completed", format!("{first} is on {to}")),
                Stage::Cancelled => ("cancelled", format!("{first} is back on {to}")),
            };
            ("replicas", format!("reassignment {stage} for {}", some(*partitions, example)))
        }
        OperationEffect::ConfigApplied { resource, changes, brokers } => {
            let change = |(name, value): (&String, &Option<String>)| match value {
                Some(value) => format!("{name}={value}"),
                None => format!("the default of {name}"),
            };
            let owner = match resource {
                Resource::Topic(topic) => format!(" for {}", topics.topic(*topic)),
                Resource::Cluster => " as the cluster default".to_owned(),
                Resource::Broker(_) => String::new(),
            };
            let who = names.list(brokers);
            let apply = verb(brokers.len(), "applies", "apply");
            ("config", format!("{who} {apply} {}{owner}", list(changes.iter().map(change))))
        }
        OperationEffect::Throttled { rate, brokers } => {
            let who = names.list(brokers);
            let throttle = verb(brokers.len(), "throttles", "throttle");
            let text = match rate {
                Some(rate) => format!("{who} {throttle} replication to {}/s", size(*rate)),
                None => format!("{who} no longer {throttle} replication"),
            };
            ("config", text)
        }
        OperationEffect::EligibleCleared { first, partitions } => {
            let partitions = some(*partitions, topics.partition(*first));
            ("controller", format!("eligible leader replicas are cleared while there is no leader for {partitions}"))
        }
        OperationEffect::PartitionsAdded { topic, partitions } => {
            ("topic", format!("{} gets {}", topics.topic(*topic), many(*partitions as u64, "more partition")))
        }
        OperationEffect::TopicDeleted { topic } => ("topic", format!("{} is deleted", topics.topic(*topic))),
        OperationEffect::TopicRecreated { topic } => {
            ("topic", format!("{} is created again, empty", topics.topic(*topic)))
        }
        OperationEffect::Reinstalled { process, version, protocol } => {
            let version = if &**version == FIXED { "without known bugs" } else { version };
            let protocol = protocol.as_ref().map(|it| format!(", inter.broker.protocol.version={it}"));
            ("process", format!("{} now runs Kafka {version}{}", names.process(*process), protocol.unwrap_or_default()))
        }
        OperationEffect::Finalized { level } => ("controller", format!("metadata.version {level} is finalised")),
        OperationEffect::BrokerAdded { process } => {
            ("process", format!("{} is added to the cluster", names.process(*process)))
        }
        OperationEffect::BrokerRemoved { process } => {
            ("process", format!("{} is removed from the cluster", names.process(*process)))
        }
        OperationEffect::BrokerReplaced { process, broker } => {
            ("process", format!("{} starts as broker {broker}, with an empty disk", names.process(*process)))
        }
    }
}

/// Formats a list of replicas as `[1,2,3]`.
fn replicas(ids: &[BrokerId]) -> String {
    format!("[{}]", Vec::from_iter(ids.iter().map(ToString::to_string)).join(","))
}

fn process_change(change: ProcessChange, who: &str, count: usize) -> (&'static str, String) {
    let act = |one, several, rest: &str| ("process", format!("{who} {}{rest}", verb(count, one, several)));
    match change {
        ProcessChange::Killed => act("is killed", "are killed", ""),
        ProcessChange::KilledWithLoss => act("is killed", "are killed", UNFLUSHED),
        ProcessChange::PowerLoss => act("loses power", "lose power", ""),
        ProcessChange::PowerLossWithLoss => act("loses power", "lose power", UNFLUSHED),
        ProcessChange::DiskLost => act("is killed, and its disk is gone", "are killed, and their disks are gone", ""),
        ProcessChange::Restarted => act("restarts", "restart", ""),
        ProcessChange::Registered => ("registered", who.to_owned()),
        ProcessChange::Looking => ("zookeeper", format!("looking for a leader: {who}")),
        ProcessChange::Following => ("zookeeper", format!("following: {who}")),
        ProcessChange::Connected => ("session", format!("connected: {who}")),
        ProcessChange::Disconnected => ("session", format!("disconnected: {who}")),
        ProcessChange::SessionExpired => ("session", format!("EXPIRED: {who}")),
    }
}

const UNFLUSHED: &str = "; unflushed data is lost";

/// Returns the label for the margin, the verb in singular and plural, and the details of the first partition.
fn partition_change(change: &PartitionChange, names: &Names) -> (&'static str, [&'static str; 2], String) {
    let members = |isr: &[_]| format!("to {}", replicas(isr));
    match change {
        PartitionChange::LeaderMoved { from, to } => {
            ("leaders", ["takes over", "take over"], format!("from {} to {}", names.process(*from), names.process(*to)))
        }
        PartitionChange::IsrShrunk { isr } => ("isr", ["shrinks the ISR of", "shrink the ISR of"], members(isr)),
        PartitionChange::IsrExpanded { isr } => ("isr", ["expands the ISR of", "expand the ISR of"], members(isr)),
        PartitionChange::Truncated { from, to } => {
            ("log", ["truncates", "truncate"], format!("from offset {from} to {to}"))
        }
        PartitionChange::LogDeleted => ("log", ["deletes the log of", "delete the logs of"], String::new()),
        PartitionChange::UnflushedLost { from, to } => {
            ("log", ["lost unflushed records of"; 2], format!("from offset {from} to {to}"))
        }
    }
}

/// The text after the group's name.
fn group_change(change: &GroupChange, names: &Names) -> String {
    match change {
        GroupChange::CoordinatorLost { coordinator } => {
            format!(" has lost its coordinator, {}", names.process(*coordinator))
        }
        GroupChange::CommitsFailed { errors } => format!(": {} failed ({errors})", many(errors.count(), "commit")),
        GroupChange::CommitsResumed { after } => format!(" commits again, after {}", about(*after)),
        GroupChange::Lagging { records } => format!(" falls behind, by up to {}", many(*records, "record")),
        GroupChange::LagEnded { after, skipped: false } => format!(" has caught up, after {}", about(*after)),
        GroupChange::LagEnded { after, skipped: true } => {
            format!(" is at the end of the log again after {}, but only by skipping records", about(*after))
        }
        GroupChange::StillLagging { after } => {
            format!(" is still behind at the end of the run, after {}", about(*after))
        }
    }
}

fn observed(who: &str, what: &Observation) -> (&'static str, String) {
    let known = process(who, what).or_else(|| controller(who, what)).or_else(|| group(who, what));
    let mirror = || mirrors::line(who, what).map(|text| ("mirror", text));
    known.or_else(mirror).unwrap_or_else(|| ("process", format!("{who}: {what:?}")))
}

fn process(who: &str, what: &Observation) -> Option<(&'static str, String)> {
    Some(match what {
        Observation::FaultBegin { fault, text, .. } => ("fault", format!("{fault} begins: {text}")),
        Observation::Guest { report } => super::guests::line(who, report),
        Observation::Supervisor { event } => ("process", super::supervisor::line(who, opaque::event(event))),
        Observation::ThreadStalled { thread, method, .. } => {
            ("process", format!("the thread {thread} of {who} first stalls at a place in {method}"))
        }
        Observation::Pause => ("process", format!("{who} is paused")),
        Observation::Resume => ("process", format!("{who} resumes")),
        Observation::Down { lossy, cause: DownCause::Exited(reason) } => {
            ("process", format!("{who} exits: {reason}{}", if *lossy { UNFLUSHED } else { "" }))
        }
        Observation::RegistrationFailed { broker, reason } => {
            ("registered", format!("broker {broker} failed to register ({reason})"))
        }
        Observation::ControlledShutdownBegin => {
            ("process", format!("{who} receives SIGTERM and requests a controlled shutdown"))
        }
        Observation::ControlledShutdownEnd { attempt, remaining } => {
            let outcome = match remaining {
                Some(0) => "has handed over all its partitions".to_owned(),
                Some(count) => format!("still leads {}", many(u64::from(*count), "partition")),
                None => "had no answer from a controller".to_owned(),
            };
            ("process", format!("{who} {outcome} (controlled shutdown, attempt {attempt})"))
        }
        Observation::LogsClosed { clean, bytes } => {
            let how =
                if *clean { "flushed its logs and marked them clean" } else { "could NOT close its logs cleanly" };
            ("log", format!("{who} {how} ({})", size(*bytes)))
        }
        Observation::LogRecoveryBegin { dir, logs, bytes } => {
            let logs = many(u64::from(*logs), "log");
            ("log", format!("{who} was not stopped cleanly: recovers {logs} of directory {dir}, {}", size(*bytes)))
        }
        Observation::LogRecoveryEnd { dir, bytes } => {
            ("log", format!("{who} has recovered directory {dir}, {}", size(*bytes)))
        }
        Observation::LogDirOffline { dir, partitions, error } => {
            let why = match error {
                DiskError::Full => "no space left on device",
                DiskError::Io => "input/output error",
            };
            ("log", format!("{who} loses log directory {dir} with {}: {why}", many(u64::from(*partitions), "replica")))
        }
        _ => return None,
    })
}

fn controller(who: &str, what: &Observation) -> Option<(&'static str, String)> {
    let text = match what {
        Observation::ZkRole { epoch, .. } => {
            return Some(("zookeeper", format!("{who} leads the ensemble, epoch {epoch}")));
        }
        Observation::ControllersSeen { site, sum, reached } => {
            let reached = many(u64::from(*reached), "server");
            return Some(("monitor", format!("ActiveControllerCount seen from {site} is {sum} ({reached} reachable)")));
        }
        Observation::Migration { event } => return Some(("migration", super::migration::text(who, event)?)),
        Observation::ControllerBegin { epoch } => format!("{who} is elected, epoch {epoch}"),
        Observation::ControllerReady { epoch } => format!("{who} has taken over, epoch {epoch}"),
        Observation::QuorumRole { epoch, .. } => {
            format!("{who} resigns as leader of the metadata quorum, epoch {epoch}")
        }
        Observation::QuorumDiskReplaced { votes } => {
            let meaning = match votes {
                true => "it votes as before, but has lost its voting record and all metadata",
                false => "it has no vote until it is removed from the voters and added again",
            };
            format!("{who} came back without its disk: {meaning}")
        }
        Observation::QuorumLogDiscarded { from, to } => {
            let records = many(from - to, "record");
            format!("{who} restarts on a full or failing disk, and discards {records} of its metadata log")
        }
        Observation::MetadataSnapshotLoaded { from: 0, end, .. } => {
            format!("{who} has no metadata, and loads a snapshot of {}", many(*end, "record"))
        }
        Observation::MetadataSnapshotLoaded { from, end, .. } => {
            format!("{who} has the first {} of the metadata log, and loads a snapshot of {end}", many(*from, "record"))
        }
        Observation::KraftVersionUpgrade { end: VoterChangeEnd::Done } => {
            "kraft.version is 1: voters can be added and removed, and a vote belongs to a disk".to_owned()
        }
        Observation::KraftVersionUpgrade { end } => format!("kraft.version stays 0: {}", end.reason()),
        Observation::QuorumVoterChange { change, end } => {
            let node = change.replica().node;
            let what = match change {
                VoterChange::Add(_) => format!("add controller {node} to its voters"),
                VoterChange::Remove(_) => format!("remove controller {node} from its voters"),
            };
            match end {
                VoterChangeEnd::Done => format!("the metadata quorum agrees to {what}"),
                _ => format!("the metadata quorum does not {what}: {}", end.reason()),
            }
        }
        _ => return None,
    };
    Some(("controller", text))
}

fn group(who: &str, what: &Observation) -> Option<(&'static str, String)> {
    let text = match what {
        Observation::CoordinatorLoaded { partition, leader_epoch, groups, offsets } => {
            let groups = many((*groups).into(), "group");
            let offsets = many((*offsets).into(), "committed offset");
            format!("{who} coordinates {partition} from epoch {leader_epoch} on: {groups} with {offsets}")
        }
        Observation::GroupState { group, generation, members, .. } => {
            format!("{group} rebalances at {who}: generation {generation}, {}", many((*members).into(), "member"))
        }
        Observation::GroupAssigned { group, generation, assignment } => {
            format!("{group} is stable at {who}: generation {generation}, {}", many(assignment.len() as u64, "member"))
        }
        Observation::Membership { group, event } => super::groups::membership_text(who, group, event)?,
        Observation::MemberRemoved { group, member, reason, .. } => {
            let why = match reason {
                RemovalReason::SessionTimeout => "its session timed out",
                RemovalReason::NotRejoined => "it did not rejoin in time",
                RemovalReason::NotSynced => "it sent no SyncGroup in time",
                RemovalReason::Left => "it left",
                RemovalReason::NotRevoked => "it did not revoke its partitions in time",
            };
            format!("{group} loses {member} at {who}: {why}")
        }
        Observation::OffsetsExpired { expired } => {
            let offsets = many(expired.offsets.len() as u64, "committed offset");
            format!("{who} expires {offsets} of group {}", expired.group)
        }
        _ => return None,
    };
    Some(("group", text))
}

fn verb(count: usize, one: &'static str, several: &'static str) -> &'static str {
    if count == 1 { one } else { several }
}

fn list<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(", ")
}

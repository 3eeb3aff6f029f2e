//! The wording of the events that several kinds of story name.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use faultline_analysis::timeline::event::{Event, OperationEffect};
use faultline_analysis::timeline::many;
use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::extras::kafka_code;
use faultline_types::defect::Defect;
use faultline_types::id::{BrokerId, ProcessId};
use faultline_types::observation::{Observation, QuorumRole, ZkRole};
use faultline_types::time::Instant;

use super::Teller;
use crate::story::draft::{Beat, Role};
use crate::story::expansions::Dropped;
use crate::story::partition::{Change, PartitionHistory, Shortening};

/// Most events of one source that a story considers. It keeps the latest.
const MAX_EVENTS: usize = 12;

fn latest(mut beats: Vec<Beat>) -> Vec<Beat> {
    beats.sort_by_key(|beat| beat.at);
    beats.split_off(beats.len().saturating_sub(MAX_EVENTS))
}

impl Teller<'_> {
    pub(super) fn brokers(&self, ids: &[BrokerId]) -> String {
        let deployment = self.history.deployment.seen_from(self.subject.cluster);
        self.names(ids.iter().filter_map(|id| deployment.broker(*id)))
    }

    pub(super) fn change(&self, partition: &PartitionHistory, at: Instant, change: &Change) -> String {
        let name = &partition.name;
        match *change {
            Change::Elected { leader, epoch, leo, former } => {
                let behind =
                    former.map(|(former, more)| format!(", {} behind {}", many(more, "record"), self.name(former)));
                let (leader, behind) = (self.name(leader), behind.unwrap_or_default());
                format!(
                    "{leader} became leader of {name} in epoch {epoch}, with its log ending at offset {leo}{behind}"
                )
            }
            Change::StaleAppend { leader, epoch } => format!(
                "{} still acted as the leader of epoch {epoch}, and appended records to {name} that the new leader lacked",
                self.name(leader)
            ),
            Change::IsrShrunk { ref isr } => {
                let alone = if isr.len() == 1 { " alone" } else { "" };
                let min_isr = partition.min_isr.at(at).map(|count| format!(" (min.insync.replicas={count})"));
                format!("the ISR of {name} shrank to {}{alone}{}", self.brokers(isr), min_isr.unwrap_or_default())
            }
            Change::Shortened { replica, from, to, how: Shortening::Unflushed } => format!(
                "{} restarted without the records that were not on its disk, so its log of {name} fell from offset {from} \
                 to {to}",
                self.name(replica)
            ),
            Change::Shortened { replica, how: Shortening::DiskLost, .. } => {
                format!("{} restarted on an empty disk, without any record of {name}", self.name(replica))
            }
            Change::Shortened { replica, from, to, how: Shortening::Truncation } => {
                format!("{} truncated its log of {name} from offset {from} to {to}", self.name(replica))
            }
            Change::Deleted { replica, .. } => format!("{} deleted its log of {name}", self.name(replica)),
        }
    }

    /// Describes a dropped expansion as forgotten. A rejected one looks the same, so the caller needs evidence that the
    /// controller accepted it.
    pub(super) fn forgotten(&self, partition: &PartitionHistory, dropped: Dropped) -> Option<Beat> {
        // Without this bug, something else has dropped it. Kafka 4.4 has it whatever the flag says.
        let has_bug = match kafka_code(&self.history.scenario.cluster.kafka) {
            Some(code) if code.replication && crate::hosted::has_patches() => false,
            // Whole Kafka has the flags of its release.
            Some(code) if code.replication && code.whole.is_none() => true,
            _ => self.history.scenario.defects().has(Defect::ForgottenIsrExpansion),
        };
        if !has_bug {
            return None;
        }

        let (leader, follower) = (self.name(dropped.leader), self.brokers(&[dropped.follower]));
        let clause = format!(
            "{leader} had asked the controller to add {follower} to the ISR of {}, but an older metadata record made it \
             forget that, so it stopped waiting for a replica that could be elected",
            partition.name
        );
        Some(Beat::new(dropped.at, Role::Cause, clause))
    }

    /// Returns the elections, shrinking ISRs and truncations of a partition.
    pub(super) fn changes(
        &self,
        partition: &PartitionHistory,
        period: &RangeInclusive<Instant>,
        role: Role,
    ) -> Vec<Beat> {
        let events = partition.events.iter().filter(|(at, _)| period.contains(at));
        latest(events.map(|(at, change)| Beat::new(*at, role, self.change(partition, *at, change))).collect())
    }

    /// Returns the events of the story's transaction and group.
    pub(super) fn coordination(&self, period: &RangeInclusive<Instant>) -> Vec<Beat> {
        let mut beats = Vec::new();
        for panel in &self.panels {
            let since = if panel.since > Instant::ZERO { panel.since } else { *period.start() };
            for (at, clause, is_link) in &panel.events {
                if (since..=*period.end()).contains(at) {
                    let role = if *is_link { Role::Link } else { Role::Context };
                    beats.push(Beat::new(*at, role, clause.clone()));
                }
            }
        }
        latest(beats)
    }

    /// Returns the changes of controllers, quorum leaders and brokers' sessions.
    pub(super) fn control_plane(&self, period: &RangeInclusive<Instant>, role: Role) -> Vec<Beat> {
        let deployment = &self.history.deployment;
        let is_own =
            |id: &ProcessId| deployment.process(*id).is_some_and(|process| process.cluster == self.subject.cluster);
        // An event that names no process does not show its cluster.
        let is_only_cluster = self.history.scenario.others.is_empty();

        let mut beats = Vec::new();
        for line in self.outline.timeline.iter().filter(|line| period.contains(&line.at)) {
            let clause = match &line.event {
                Event::Controllers { elected: Some((id, epoch)), .. } if is_own(id) => {
                    format!("{} became the active controller in epoch {epoch}", self.name(*id))
                }
                Event::Observed { process, observation: Observation::ControllerBegin { epoch } } if is_own(process) => {
                    format!("{} became the active controller in epoch {epoch}", self.name(*process))
                }
                Event::Controllers { active, .. } if active.is_empty() && is_only_cluster => {
                    "no controller was active any more".to_owned()
                }
                Event::ZooKeeperLeaderLost { leader } if is_own(leader) => {
                    format!("ZooKeeper lost its leader, {}", self.name(*leader))
                }
                Event::SessionsExpiring { leader, owners, .. } if is_own(leader) && !owners.is_empty() => {
                    let sessions = if owners.len() == 1 { "session" } else { "sessions" };
                    format!("{} expired the ZooKeeper {sessions} of {}", self.name(*leader), self.names(owners.clone()))
                }
                Event::Fencing { fenced: true, brokers } if is_only_cluster && self.is_zookeeper_mode() => {
                    format!("the controller no longer listed {} as live", self.brokers(brokers))
                }
                Event::Fencing { fenced: true, brokers } if is_only_cluster => {
                    format!("the controller fenced {}", self.brokers(brokers))
                }
                Event::Observed {
                    process,
                    observation: Observation::QuorumRole { role: QuorumRole::Resigned, .. },
                } if is_own(process) && !self.history.has_just_started(*process, line.at) => {
                    format!("{} resigned as leader of the controller quorum", self.name(*process))
                }
                Event::Voters { voters } if is_only_cluster => {
                    format!("the voters became {}", Vec::from_iter(voters.iter().map(ToString::to_string)).join(", "))
                }
                Event::Operation { effect: OperationEffect::EligibleCleared { first, .. } } if is_only_cluster => {
                    let partition = self.outline.result.topics.partition(*first);
                    format!("the controller cleared the eligible leader replicas of {partition}")
                }
                _ => continue,
            };
            beats.push(Beat::new(line.at, role, clause));
        }
        latest(beats)
    }

    fn is_zookeeper_mode(&self) -> bool {
        self.history.scenario.cluster.kafka.quorum.is_none()
    }

    /// Returns the phrase that says how a broker lost its leaderships in a period; empty if the timeline does not show it.
    pub(super) fn removal(&self, broker: ProcessId, period: &RangeInclusive<Instant>) -> String {
        let deployment = self.history.deployment.seen_from(self.subject.cluster);
        let is_only_cluster = self.history.scenario.others.is_empty();
        let name = self.name(broker);
        for line in self.outline.timeline.iter().rev().filter(|line| period.contains(&line.at)) {
            match &line.event {
                Event::SessionsExpiring { owners, .. } if owners.contains(&broker) => {
                    return format!(", after the ZooKeeper session of {name} had expired");
                }
                Event::Fencing { fenced: true, brokers }
                    if is_only_cluster && brokers.iter().any(|id| deployment.broker(*id) == Some(broker)) =>
                {
                    if self.is_zookeeper_mode() {
                        return format!(", after {name} had lost its registration in ZooKeeper");
                    }
                    return format!(", after the controller had fenced {name}");
                }
                _ => {}
            }
        }
        String::new()
    }

    /// Returns the last election of a controller or a ZooKeeper leader, after a loss of the quorum.
    pub(super) fn last_election(&self, period: &RangeInclusive<Instant>) -> Option<Beat> {
        let deployment = &self.history.deployment;
        self.outline.timeline.iter().rev().filter(|line| period.contains(&line.at)).find_map(|line| {
            let winner = match line.event {
                Event::Controllers { elected: Some((winner, _)), .. }
                | Event::Observed { process: winner, observation: Observation::ControllerBegin { .. } } => {
                    deployment.process(winner).filter(|process| matches!(process.kind, ProcessKind::Controller { .. }))
                }
                Event::Observed { process, observation: Observation::ZkRole { role: ZkRole::Leading, .. } } => {
                    deployment.process(process)
                }
                _ => None,
            };
            let winner = winner.filter(|process| process.cluster == self.subject.cluster)?;
            Some(Beat::new(line.at, Role::Link, format!("the quorum was back, with {} as its leader", winner.name)))
        })
    }

    /// Returns the first exit of each server that ended by itself, and a later one for the same reason.
    pub(super) fn exits(&self, period: &RangeInclusive<Instant>) -> Vec<Beat> {
        let mut exits: BTreeMap<_, Vec<Instant>> = BTreeMap::new();
        for (at, process, reason) in self.history.exits.iter().filter(|(at, ..)| period.contains(at)) {
            exits.entry((*process, reason)).or_default().push(*at);
        }

        let mut beats = Vec::new();
        for ((process, reason), times) in exits {
            let name = self.name(process);
            beats.push(Beat::new(times[0], Role::Link, format!("{name} exited by itself: {reason}")));
            if let [_, .., last] = times[..] {
                let clause = format!("{name} had restarted and exited for the same reason {} times", times.len());
                beats.push(Beat::new(last, Role::Link, clause));
            }
        }
        beats
    }
}

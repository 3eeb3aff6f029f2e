//! Waivers of liveness conditions. A condition is waived only if its subject needs a process, link or partition that a
//! permanent fault, an operator's change or an allowed loss has taken away.
//!
//! Clients need partitions, partitions need their brokers, and brokers need the quorum.

mod clients;

use std::cell::OnceCell;

use faultline_types::id::{BrokerId, ProcessId};
use faultline_types::kafka::dynamic_config::Resource;
use faultline_types::kafka::migration::NodeMode;
use faultline_types::time::{Instant, Span};

use crate::check_log::Permit;
use crate::checker::permanent::Permanent;
use crate::checker::{InvariantChecker, OBSERVER};
use crate::config::ProcessKind;
use crate::recovery::conditions::Subject;
use crate::recovery::isr_full::isr_targets;
use crate::views::Views;

/// Longest wait for a wall clock that the recovery deadline has room for.
const TOLERATED_CLOCK_WAIT: Span = Span::from_secs(10);

impl InvariantChecker {
    /// Handles a broker's wait for its wall clock. A backward step that the end of the faults has not undone is permanent.
    pub(super) fn on_clock_wait(&mut self, broker: ProcessId, remaining: Span) {
        let is_lasting = self.deadline.quiet().is_some() && remaining > TOLERATED_CLOCK_WAIT;
        if is_lasting && !self.stalled_by_clock.contains(&broker) {
            self.stalled_by_clock.push(broker);
        }
    }

    /// Returns the reason for [`Permit::PermanentlyDegraded`] in this run. The released `Permit` has no variant for a
    /// wait for a wall clock, so that shares this one.
    pub(super) fn degradation(&self) -> &'static str {
        if self.stalled_by_clock.is_empty() {
            Permit::PermanentlyDegraded.reason()
        } else if self.permanent.is_none() {
            "a broker waits for a deadline that a backward step of its wall clock has moved away"
        } else {
            "a process or link that is needed stays down or impaired, or waits for a wall clock that stepped back"
        }
    }
}

/// The waivers at one instant.
pub(super) struct Waivers<'a> {
    checker: &'a InvariantChecker,
    views: Views<'a>,
    /// The voters that are not lost; empty without a permanent fault.
    voters: Vec<ProcessId>,
    /// The active controllers that are not lost.
    controllers: Vec<ProcessId>,
    quorum: OnceCell<Option<Permit>>,
    stalled_writes: OnceCell<Vec<clients::StalledWrite>>,
}

impl<'a> Waivers<'a> {
    pub(super) fn new(checker: &'a InvariantChecker, now: Instant) -> Self {
        let views = checker.seen.views(now, OBSERVER);
        let voters = checker.permanent.iter().flat_map(|permanent| &permanent.voters);
        Self {
            checker,
            views,
            voters: voters.copied().filter(|voter| !views.roster.is_lost(*voter)).collect(),
            controllers: checker.one_controller.surviving(views),
            quorum: OnceCell::new(),
            stalled_writes: OnceCell::new(),
        }
    }

    /// Returns whether a broker waits for a change notification that ZooKeeper lacks.
    fn is_unannounced(&self, resource: Resource, broker: ProcessId) -> bool {
        let migration = self.checker.migration.as_ref().filter(|it| it.mode(broker) != NodeMode::Kraft);
        self.views.store.is_unannounced(resource)
            || migration.is_some_and(|it| it.znodes.unannounced.contains(&resource))
    }

    /// Returns the waiver that covers a subject.
    pub(super) fn of(&self, subject: &Subject) -> Option<Permit> {
        self.quorum.get_or_init(|| self.quorum()).or_else(|| match *subject {
            Subject::Quorum | Subject::MetadataCopy | Subject::DualWrite => None,
            // A failed disk waives a partition's leader, but not the controller's choice of that disk.
            Subject::OfflineLeader(_) => None,
            Subject::Sessions => self.degraded(&self.all(ProcessKind::Session), &self.voters),
            Subject::Server(process) => self.server(process),
            Subject::Metadata(partition, broker) => self.server(broker).or_else(|| self.unreported_isr(partition)),
            Subject::Config(broker, resource) if self.is_unannounced(resource, broker) => {
                Some(Permit::UnannouncedConfig)
            }
            Subject::Config(broker, _) => self.server(broker),
            Subject::Log(partition, broker) | Subject::IsrChange(partition, broker) => {
                self.server(broker).or_else(|| self.leaderless(partition))
            }
            Subject::Leader(partition) => self.replicas(partition).into_iter().find_map(|it| self.server(it)),
            Subject::Replication(partition) | Subject::Follower(partition, _) => self.replication(partition),
            Subject::Reassignment { is_blocked: true, .. } => Some(Permit::NeededBrokerGone),
            Subject::Reassignment { partition, .. } => self.replication(partition).or_else(|| self.too_few(partition)),
            Subject::Deletion(partition) => self.deletion(partition),
            Subject::Writes(partition, producer) => self.writes(partition, producer),
            Subject::Group(ref group) => self.group(group),
            Subject::Reads(ref group, partition) => self.reads(group, partition),
            Subject::Transaction(ref id) => self.transaction(id),
            Subject::StableOffset(partition) => self.stable_offset(partition),
        })
    }

    /// Returns the reason, if any, why the cluster may have no working controller.
    fn quorum(&self) -> Option<Permit> {
        if self.checker.permanent.as_ref().is_some_and(|permanent| !permanent.has_quorum) {
            return Some(Permit::NoSurvivingQuorum);
        }
        if let Some(permit) = self.migration() {
            return Some(permit);
        }
        let roster = &self.views.roster;
        let is_kraft = self.checker.is_kraft_in_charge();
        let controller = match self.controllers[..] {
            [only] if roster.node(only) == self.views.store.controller() => Some(only),
            _ => None,
        };
        let is_sound = |voter: &ProcessId| match controller {
            Some(leader) if is_kraft => self.degraded(&[leader], &[*voter]).is_none(),
            _ => self.views.processes.is_up(*voter),
        };
        let sound: Vec<_> = self.voters.iter().copied().filter(is_sound).collect();
        let has_majority = self.checker.permanent.as_ref().is_none_or(|it| sound.len() > it.voters.len() / 2);
        let needed = if has_majority { &sound } else { &self.voters };
        match controller {
            Some(leader) if is_kraft => self.degraded(&[leader], needed),
            None if is_kraft => {
                self.degraded(&self.voters, &self.voters).or_else(|| self.degraded(&self.controllers, &self.voters))
            }
            // Any running ZooKeeper server may hold the controller's session, and any broker may win an election.
            Some(broker) => self.degraded(needed, needed).or_else(|| self.server(broker)),
            None => {
                let mut brokers = roster.brokers.iter().filter(|(_, it)| roster.wanted(*it));
                if roster.brokers.iter().any(|(_, it)| roster.is_lost(*it)) && brokers.clone().next().is_none() {
                    return Some(Permit::TooFewSurvivingReplicas);
                }
                self.degraded(needed, needed).or_else(|| brokers.find_map(|(_, it)| self.server(*it)))
            }
        }
    }

    /// Returns the reason, if any, why an unfinished migration may be stuck. Its controllers need all other servers.
    fn migration(&self) -> Option<Permit> {
        self.checker.migration.as_ref().filter(|it| it.needs_both_stores())?;
        let roster = &self.views.roster;
        let surviving = |is_wanted: fn(ProcessKind) -> bool| -> Vec<ProcessId> {
            let processes = (0..).map(ProcessId).zip(&roster.config.processes);
            processes.filter(|(id, it)| is_wanted(it.kind) && !roster.is_lost(*id)).map(|(id, _)| id).collect()
        };
        let others = surviving(|kind| matches!(kind, ProcessKind::Broker(_) | ProcessKind::ZooKeeper(_)));
        self.degraded(&surviving(|kind| matches!(kind, ProcessKind::Controller(_))), &others)
    }

    /// Returns the reason, if any, why a server may not keep up with the metadata.
    fn server(&self, process: ProcessId) -> Option<Permit> {
        if self.checker.replacements.is_contested(process) {
            return Some(Permit::DuplicateBrokerId);
        }
        let is_degraded = self.checker.stalled_by_clock.contains(&process) || self.is_disturbed(process);
        is_degraded.then_some(Permit::PermanentlyDegraded)
    }

    /// Returns whether a permanent fault affects a server, or its link to a voter or to the controller.
    pub(super) fn is_disturbed(&self, process: ProcessId) -> bool {
        let Some(Permanent { survivors, .. }) = &self.checker.permanent else { return false };
        let mut peers = self.voters.iter().chain(&self.controllers);
        let is_cut = peers.any(|peer| survivors.has_bad_link(&self.views.roster.config, [process, *peer]));
        is_cut || survivors.is_impaired(process)
    }

    /// Waives a partition whose leader may be waiting for its wall clock before it reports an ISR change.
    fn unreported_isr(&self, partition: usize) -> Option<Permit> {
        let is_stalled = self.checker.stalled_by_clock.iter().any(|broker| self.replicas(partition).contains(broker));
        is_stalled.then_some(Permit::PermanentlyDegraded)
    }

    /// Returns the reason, if any, why brokers may not work together.
    fn brokers(&self, brokers: &[ProcessId]) -> Option<Permit> {
        brokers.iter().find_map(|broker| self.server(*broker)).or_else(|| self.degraded(brokers, brokers))
    }

    /// Returns the reason, if any, why a partition's surviving followers may not catch up.
    fn replication(&self, partition: usize) -> Option<Permit> {
        let mut assigned = self.assigned(partition).unwrap_or_default().iter();
        let is_copying = assigned.any(|id| self.views.roster.is_copying(partition, *id));
        let is_slow = is_copying || self.checker.operations.starved.contains(&partition);
        let throttled = is_slow.then_some(Permit::Throttled);
        self.leaderless(partition).or_else(|| self.brokers(&self.replicas(partition))).or(throttled)
    }

    /// Returns the reason, if any, why a partition may not commit records. Followers outside a sufficient ISR are not
    /// needed.
    fn commits(&self, partition: usize) -> Option<Permit> {
        let needed = self.min_isr(partition).min(self.views.store.replica_count(partition));
        self.too_few(partition).or_else(|| match self.views.store.partition(partition) {
            Some(state) if state.leader.is_some() && state.isr.len() >= needed => {
                self.brokers(&self.surviving(&state.isr))
            }
            _ => self.replication(partition),
        })
    }

    /// Waives a partition that has lost every replica that may be elected.
    fn leaderless(&self, partition: usize) -> Option<Permit> {
        let views = self.views;
        let state = views.store.partition(partition).filter(|_| self.has_lost_replica(partition))?;
        let candidates = match views.settings.always_elects_unclean(views.roster.name(partition).topic, views) {
            true => self.replicas(partition),
            false => self.surviving(&state.isr),
        };
        candidates.is_empty().then_some(Permit::TooFewSurvivingReplicas)
    }

    /// Waives a partition that faults or changes have left with fewer replicas than `acks=all` needs.
    fn too_few(&self, partition: usize) -> Option<Permit> {
        let roster = &self.views.roster;
        let min_isr = self.min_isr(partition);
        let replicas = self.views.store.replica_count(partition);
        if self.has_lost_replica(partition) && self.replicas(partition).len() < min_isr.min(replicas) {
            return Some(Permit::TooFewSurvivingReplicas);
        }
        if self.largest_isr(partition).is_some_and(|largest| largest < min_isr.min(replicas)) {
            let has_lost = self.has_lost_replica(partition);
            return Some(if has_lost { Permit::TooFewSurvivingReplicas } else { Permit::MinIsrAboveReplicas });
        }
        let initial = (roster.config.min_isr as usize, roster.config.partitions[partition].replication_factor as usize);
        let is_changed = (min_isr, replicas) != initial || roster.is_added(partition);
        (min_isr > replicas && is_changed && !roster.config.operations.caps_min_isr)
            .then_some(Permit::MinIsrAboveReplicas)
    }

    /// Returns the size that the ISR of a partition with observers can reach.
    fn largest_isr(&self, partition: usize) -> Option<usize> {
        let roster = &self.views.roster;
        let replicas = self.views.store.replicas(partition)?;
        let observers = roster.preset.constraints(roster.name(partition).topic)?.observers_of(replicas);
        let surviving = |ids: &[BrokerId]| ids.iter().filter(|id| !roster.is_replica_lost(partition, **id)).count();
        let synchronous = surviving(replicas) - surviving(observers);
        Some(surviving(replicas).min(synchronous.max(*isr_targets(partition, self.views).start())))
    }

    /// A deletion waits for every replica and every reassignment of its topic.
    fn deletion(&self, partition: usize) -> Option<Permit> {
        let roster = &self.views.roster;
        let is_of_topic = |other: &usize| {
            self.views.store.is_deleting(*other) && roster.name(*other).topic == roster.name(partition).topic
        };
        (0..roster.config.partitions.len()).filter(is_of_topic).find_map(|other| {
            self.has_lost_replica(other).then_some(Permit::NeededBrokerGone).or_else(|| self.replication(other))
        })
    }

    fn degraded(&self, clients: &[ProcessId], servers: &[ProcessId]) -> Option<Permit> {
        let survivors = &self.checker.permanent.as_ref()?.survivors;
        survivors.affects(&self.views.roster.config, clients, servers).then_some(Permit::PermanentlyDegraded)
    }

    fn min_isr(&self, partition: usize) -> usize {
        *self.views.settings.min_isr(self.views.roster.name(partition).topic, self.views.seen).end() as usize
    }

    fn assigned(&self, partition: usize) -> Option<&[BrokerId]> {
        self.views.store.replicas(partition).or_else(|| Some(&self.views.store.partition(partition)?.isr))
    }

    fn has_lost_replica(&self, partition: usize) -> bool {
        self.assigned(partition).unwrap_or_default().iter().any(|id| self.views.roster.is_replica_lost(partition, *id))
    }

    /// Returns the surviving replicas. A partition that is not created yet may need any broker.
    fn replicas(&self, partition: usize) -> Vec<ProcessId> {
        let roster = &self.views.roster;
        let all = || roster.brokers.iter().map(|(_, process)| *process).filter(|it| roster.wanted(*it)).collect();
        let Some(assigned) = self.assigned(partition) else { return all() };
        self.surviving(&Vec::from_iter(assigned.iter().copied().filter(|id| !roster.is_replica_lost(partition, *id))))
    }

    fn surviving(&self, brokers: &[BrokerId]) -> Vec<ProcessId> {
        let roster = &self.views.roster;
        roster
            .brokers
            .iter()
            .filter(|(id, it)| brokers.contains(id) && !roster.is_lost(*it))
            .map(|(_, it)| *it)
            .collect()
    }

    /// Returns the surviving processes of one kind.
    fn all(&self, kind: ProcessKind) -> Vec<ProcessId> {
        let processes = (0..).map(ProcessId).zip(&self.views.roster.config.processes);
        processes.filter(|(id, it)| it.kind == kind && !self.views.roster.is_lost(*id)).map(|(id, _)| id).collect()
    }
}

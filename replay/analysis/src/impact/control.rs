//! Failures of coordination: split brain, elections without a winner, and rebalances that do not complete.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{ClusterId, Group, ProcessId, TopicPartition};
use faultline_types::observation::{FaultClass, GroupState, Observation, Observed, QuorumRole, ZkRole};
use faultline_types::time::{Instant, Span};

use super::MetadataStall;
use super::cause::{CauseId, Symptom};
use super::diagnosis::Diagnosis;
use super::parts::TypedCause;
use super::stall::{self, Samples};
use super::state::State;
use super::wording::{absent, quorum_name};
use crate::checks::ensembles::Rivalry;
use crate::timeline::committed::CommittedLog;

/// Shortest gap in the metadata log that counts as a stall. An ordinary election causes shorter gaps.
const METADATA_STALL: Span = Span::from_secs(5);

/// Follows controllers, voters and group coordinators.
#[derive(Clone, Debug, Default)]
pub(super) struct Control {
    /// Active controllers, the oldest first.
    active: Vec<ProcessId>,
    log: CommittedLog,
    /// The moment at which the committed metadata log last grew.
    committed: Instant,
    zookeeper_leaders: ChunkedSet<ProcessId>,
    /// ZooKeeper servers that won a vote and are gathering a quorum.
    zookeeper_candidates: ChunkedSet<ProcessId>,
    /// Epochs of the metadata quorum that have a candidate and no leader so far.
    leaderless_epochs: ChunkedSet<i32>,
    failed_zookeeper_elections: u64,
    open: Option<OpenStall>,
    stalls: Vec<(MetadataStall, Samples)>,
    groups: ChunkedMap<(Group, ProcessId), GroupState>,
    failed_rebalances: u64,
    causes: Vec<TypedCause>,
}

#[derive(Clone, Debug)]
struct OpenStall {
    from: Instant,
    failed_before: u64,
    samples: Samples,
}

/// Results of [`Control`].
pub(super) struct Coordination {
    pub(super) failed_elections: u64,
    pub(super) failed_rebalances: u64,
    pub(super) stalls: Vec<MetadataStall>,
    pub(super) causes: Vec<TypedCause>,
}

impl Control {
    /// Handles an observation. `state` must already include it.
    pub(super) fn observe(&mut self, seen: &Observed, state: &State) {
        let process = seen.process;
        // In a migration, only the store that the controller uses can stall the metadata.
        let is_of_other_store = match seen.what {
            Observation::MetadataCommitted { .. } | Observation::QuorumRole { .. } => !state.is_kraft(),
            Observation::ZkRole { .. } => state.is_kraft(),
            _ => false,
        };
        let has_grown = !self.log.observe(seen).is_empty();
        if state.migration.is_some() {
            if is_of_other_store {
                return;
            }
            if matches!(seen.what, Observation::ControllerBegin { .. }) {
                self.committed = seen.at;
                self.end_stall(seen.at);
            }
        }
        if has_grown {
            self.committed = seen.at;
            self.end_stall(seen.at);
        }
        match &seen.what {
            Observation::ActiveController { active } => {
                self.active.retain(|other| *other != process);
                self.active.extend(active.then_some(process));
                if let [stale, .., new] = self.active[..] {
                    self.name_once(state, || split_brain(stale, new, state));
                }
            }
            Observation::Down { .. } => {
                self.active.retain(|other| *other != process);
                self.zookeeper_candidates.remove(&process);
                self.on_zookeeper_role(process, ZkRole::Looking, state);
            }
            Observation::ZkRole { role, .. } => self.on_zookeeper_role(process, *role, state),
            Observation::QuorumRole { role: QuorumRole::Leader, epoch, .. } => {
                self.leaderless_epochs.remove(epoch);
            }
            Observation::QuorumRole {
                role: role @ (QuorumRole::Candidate | QuorumRole::Prospective), epoch, ..
            } => {
                self.begin_stall(self.committed, state);
                if *role == QuorumRole::Candidate && seen.at >= state.start {
                    self.leaderless_epochs.insert(*epoch);
                }
            }
            Observation::GroupState { partition, group, state: new, .. } => {
                let old = self.groups.insert((group.clone(), process), *new);
                let has_failed = old == Some(GroupState::CompletingRebalance) && *new == GroupState::PreparingRebalance;
                if has_failed && seen.at >= state.start {
                    self.failed_rebalances += 1;
                    let in_sync = state.partitions.get(partition).map_or(usize::MAX, |partition| {
                        partition.isr.iter().filter(|member| state.reaches(process, **member)).count()
                    });
                    self.name_once(state, || failed_rebalance(group, *partition, in_sync, state));
                }
            }
            _ => {}
        }
    }

    fn on_zookeeper_role(&mut self, server: ProcessId, role: ZkRole, state: &State) {
        match role {
            ZkRole::Electing | ZkRole::Synchronizing => _ = self.zookeeper_candidates.insert(server),
            ZkRole::Leading => {
                self.zookeeper_candidates.remove(&server);
                self.zookeeper_leaders.insert(server);
                self.end_stall(state.now);
            }
            ZkRole::Looking | ZkRole::Following => {
                let has_failed = self.zookeeper_candidates.remove(&server) && state.now >= state.start;
                self.failed_zookeeper_elections += u64::from(has_failed);
                if self.zookeeper_leaders.remove(&server) && self.zookeeper_leaders.is_empty() {
                    self.begin_stall(state.now, state);
                }
            }
        }
    }

    fn failed_elections(&self) -> u64 {
        self.failed_zookeeper_elections + self.leaderless_epochs.len() as u64
    }

    fn begin_stall(&mut self, from: Instant, state: &State) {
        let from = from.max(state.start);
        let failed_before = self.failed_elections();
        self.open.get_or_insert(OpenStall { from, failed_before, samples: Samples::default() });
    }

    fn end_stall(&mut self, until: Instant) {
        if let Some(OpenStall { from, failed_before, samples }) = self.open.take()
            && until - from >= METADATA_STALL
        {
            let failed_elections = self.failed_elections().saturating_sub(failed_before);
            self.stalls.push((MetadataStall { cluster: ClusterId::default(), from, until, failed_elections }, samples));
        }
    }

    /// Keeps the first cause of each kind after the warm-up.
    fn name_once(&mut self, state: &State, cause: impl FnOnce() -> TypedCause) {
        let cause = cause();
        if state.now >= state.start && !self.causes.iter().any(|known| known.id == cause.id) {
            self.causes.push(cause);
        }
    }

    pub(super) fn sample(&mut self, diagnosis: &Diagnosis, state: &State) {
        // A later fault may keep a stale controller from resigning, or leave another one behind.
        if let [stale, _, ..] = self.active[..]
            && let Some(cause) = self.causes.iter_mut().find(|cause| cause.explains == Symptom::SplitBrain)
            && !diagnosis.has_session(stale)
        {
            let pause = state.faults.acting(&[FaultClass::Pause], stale, state.host(stale), state.now);
            let cuts = state.voters.iter().filter_map(|voter| state.cut(stale, *voter));
            cause.parts.faults.extend(state.faults.described(&mut cuts.chain(pause)));
        }
        if let Some(open) = &mut self.open {
            open.samples.add([diagnosis.metadata(open.from)], state.now);
        }
    }

    pub(super) fn finish(mut self, now: Instant, cluster: ClusterId, state: &State) -> Coordination {
        self.end_stall(now);
        let failed_elections = self.failed_elections();
        self.causes.extend(stall::causes(
            self.stalls.iter().map(|(_, samples)| samples),
            Symptom::MetadataStall,
            state,
        ));
        Coordination {
            failed_elections,
            failed_rebalances: self.failed_rebalances,
            stalls: self.stalls.into_iter().map(|(stall, _)| MetadataStall { cluster, ..stall }).collect(),
            causes: self.causes,
        }
    }
}

/// Describes a second ZooKeeper ensemble as the cause of a symptom.
pub(super) fn second_ensemble(rivalry: &Rivalry, explains: Symptom, state: &State) -> TypedCause {
    let servers: Vec<&str> = rivalry.servers.iter().map(|server| state.name(*server)).collect();
    let text = format!(
        "{} ran as a second ZooKeeper ensemble while the other servers had a quorum too. Each ensemble elects its own \
         controller and leaders, and no epoch fences one from the other.",
        servers.join(" and ")
    );
    TypedCause::new(CauseId::StaleController, explains, rivalry.at, state.faults.blame(text, [rivalry.fault]))
        .with_fix("Force a quorum only after the other ZooKeeper servers have been shut down.")
}

fn split_brain(stale: ProcessId, new: ProcessId, state: &State) -> TypedCause {
    if let Some(rivalry) = state.ensembles.rivalry() {
        return second_ensemble(rivalry, Symptom::SplitBrain, state);
    }
    let is_broker = |process| state.identity(process).is_some();
    if is_broker(stale) != is_broker(new) {
        let why = match is_broker(stale) {
            true => "had not yet learned that a KRaft controller had claimed /controller",
            false => "does not watch /controller, which had been deleted",
        };
        let text =
            format!("{} {why}, and still acted as controller when {} took over.", state.name(stale), state.name(new));
        return TypedCause::new(CauseId::StaleController, Symptom::SplitBrain, state.now, text);
    }
    if let Some(cause) = after_deletion(stale, new, state) {
        return cause;
    }
    let has_quorum = match state.is_kraft() {
        true => state.votes(stale) >= state.majority(),
        false => Diagnosis::new(state).has_session(stale),
    };
    // A voter stores a new epoch before it acts on it.
    let disk = state.faults.acting(&[FaultClass::StallDisk], stale, state.host(stale), state.now);
    let disk = disk.filter(|_| has_quorum && state.is_kraft());
    let otherwise = match has_quorum {
        true if disk.is_some() => "had a stalled disk".to_owned(),
        true if state.is_kraft() => "had not yet learned of the new epoch".to_owned(),
        true => "had not yet learned that it had lost the controller znode".to_owned(),
        false => format!("was cut off from {}", quorum_name(state)),
    };
    let faults = Diagnosis::new(state).quorum_faults(stale).into_iter().chain(disk);
    let (stale, new, why) = (state.name(stale), state.name(new), absent(state.absent.get(&stale), &otherwise));
    let text = format!("{stale} {why}, and still acted as controller when {new} was elected.");
    let text = state.faults.blame(text, faults);
    TypedCause::new(CauseId::StaleController, Symptom::SplitBrain, state.now, text)
}

/// Explains a split brain whose election an operator has forced, so that no session had to expire.
fn after_deletion(stale: ProcessId, new: ProcessId, state: &State) -> Option<TypedCause> {
    let (id, deletion) =
        state.faults.of_classes(&[FaultClass::DeleteController]).max_by_key(|(_, fault)| fault.began)?;
    let elections = state.controller_elections.iter().filter(|at| **at >= deletion.began).count();
    if state.is_kraft() || elections > 1 || state.now - deletion.began > state.session_timeout() {
        return None;
    }

    // These faults kept the watch from firing.
    let mut faults = Vec::from_iter(Diagnosis::new(state).absence(stale).into_iter().flat_map(|it| it.chain().faults));
    for voter in &state.voters {
        faults.extend(state.faults.between(state.host(stale), state.host(*voter), deletion.began));
    }
    if faults.is_empty() {
        faults.extend(Diagnosis::new(state).quorum_faults(stale));
    }
    faults.push(id);

    let why = absent(state.absent.get(&stale), "had not yet learned of that");
    let (stale, new) = (state.name(stale), state.name(new));
    let text = format!(
        "An operator deleted /controller. {stale} {why}, and still acted as controller when {new} was elected."
    );
    Some(TypedCause::new(CauseId::StaleController, Symptom::SplitBrain, state.now, state.faults.blame(text, faults)))
}

fn failed_rebalance(group: &Group, partition: TopicPartition, in_sync: usize, state: &State) -> TypedCause {
    let cause = |id, text| TypedCause::new(id, Symptom::FailedRebalances, state.now, text);
    let min_isr = state.min_isr(partition).value;
    if in_sync >= min_isr {
        let text = format!("A rebalance of group {group} started over before its members had their assignments.");
        return cause(CauseId::Rebalance, text);
    }
    if state.partitions.get(&partition).is_some_and(|known| known.isr.len() >= min_isr) {
        let text = format!(
            "The coordinator could not store the assignment of group {group}: it reached only {} of its \
             __consumer_offsets partition, and waited for the others.",
            crate::timeline::many(in_sync as u64, "in-sync replica"),
        );
        return cause(CauseId::AssignmentNotStored, text);
    }
    let text = format!(
        "The coordinator could not store the assignment of group {group}: its __consumer_offsets partition had {} within reach, \
         below min.insync.replicas={min_isr}.",
        crate::timeline::many(in_sync as u64, "in-sync replica"),
    );
    cause(CauseId::AssignmentNotStored, text)
}

//! The invariant checker. It dispatches each observation once, first to the views and then to the relevant invariants.

use std::sync::Arc;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::BrokerId;
use faultline_types::id::{ProcessId, TopicPartition, ValueId};
use faultline_types::observation::{Family, Observation, Observed};
use faultline_types::shared_vec::SharedVec;
use faultline_types::time::Instant;

use self::operations::Operations;
use self::permanent::Permanent;
use self::replacement::Replacements;
use self::waivers::Waivers;
use self::zookeeper::ZooKeeperInvariants;
use crate::check_log::{CheckLog, Invariant, InvariantReport, Violation};
use crate::clients::consume_count::ConsumeCount;
use crate::clients::lost_write;
use crate::clients::offset_regress::OffsetRegress;
use crate::clients::realtime::RealtimeLag;
use crate::clients::unseen;
use crate::clients::{ack_stable, send_order};
use crate::config::{CheckerConfig, Roster};
use crate::coverage::Coverage;
use crate::groups::GroupInvariants;
use crate::metadata::broker_epoch::BrokerEpoch;
use crate::metadata::converges::Converges;
use crate::metadata::isr_changes::IsrChanges;
use crate::metadata::one_per_epoch::OnePerEpoch;
use crate::metadata::reload::Reload;
use crate::metadata::transitions::Transitions;
use crate::operations::records_deleted::RecordsDeleted;
use crate::quorum::QuorumInvariants;
use crate::recovery::all_registered::AllRegistered;
use crate::recovery::deadline::Deadline;
use crate::recovery::fully_replicated::FullyReplicated;
use crate::recovery::isr_full::IsrFull;
use crate::recovery::no_offline::NoOffline;
use crate::recovery::one_controller::OneController;
use crate::recovery::produce::Produce;
use crate::recovery::write_resolved;
use crate::recovery::zk_quorum::ZkQuorum;
use crate::replicas::compact_equal::CompactEqual;
use crate::replicas::hw_in_log::HwInLog;
use crate::replicas::isr_members::IsrMembers;
use crate::replicas::one_leader_per_epoch::OneLeaderPerEpoch;
use crate::replicas::sequences::Sequences;
use crate::replicas::unclean_exclusion::UncleanExclusion;
use crate::service::{Service, ServiceLevels};
use crate::transactions::TxnInvariants;
use crate::views::ObservedState;
use crate::views::controller_count::ControllerCount;
use crate::views::records;
use crate::views::records::Records;
use crate::views::store::StoreEvent;
use crate::views::store::StoreSummary;

/// Checks all invariants of a cluster and holds their state.
///
/// Call [`InvariantChecker::observe`] for every observation in time order; [`InvariantChecker::first_violation`] may be
/// called after each. When the last fault ends, call [`InvariantChecker::recovery_begins`]. From then on, poll
/// [`InvariantChecker::unmet`] about once a second for unmet liveness conditions, which become violations at
/// [`InvariantChecker::deadline`]. [`InvariantChecker::finish`] returns the results.
#[derive(Clone, Debug)]
pub struct InvariantChecker {
    seen: ObservedState,
    check_log: CheckLog,
    deadline: Deadline,
    count: ControllerCount,
    coverage: Coverage,
    records: SharedVec<Records>,
    offset_regress: OffsetRegress,
    service: Service,
    realtime_lag: RealtimeLag,
    consume_count: ConsumeCount,
    isr_members: IsrMembers,
    isr_changes: IsrChanges,
    transitions: Transitions,
    reload: Reload,
    no_offline: NoOffline,
    fully_replicated: FullyReplicated,
    hw_in_log: HwInLog,
    unclean_exclusion: UncleanExclusion,
    sequences: Sequences,
    compact_equal: CompactEqual,
    records_deleted: RecordsDeleted,
    broker_epoch: BrokerEpoch,
    converges: Converges,
    one_leader_per_epoch: OneLeaderPerEpoch,
    one_per_epoch: OnePerEpoch,
    one_controller: OneController,
    all_registered: AllRegistered,
    isr_full: IsrFull,
    produce: Produce,
    zk_quorum: ZkQuorum,
    groups: GroupInvariants,
    transactions: TxnInvariants,
    zookeeper: ZooKeeperInvariants,
    quorum: QuorumInvariants,
    permanent: Option<Permanent>,
    /// The clients that bootstrap from only some brokers, with those brokers.
    bootstrap: Vec<(ProcessId, Vec<BrokerId>)>,
    operations: Operations,
    replacements: Replacements,
    /// The brokers that a step of their wall clock has stalled beyond the end of the faults.
    stalled_by_clock: Vec<ProcessId>,
    migration: Option<Box<crate::migration::Migration>>,
    /// The records that real clients sent to partitions that did not exist yet. A retry may still write them.
    early_sends: ChunkedMap<TopicPartition, Vec<(ValueId, records::Sent)>>,
    /// Whether any partition has several incarnations.
    has_recreated: bool,
    /// Whether the recovery phase ended because only waived conditions were left. Later ones have not had their time.
    was_cut_short: bool,
    /// Scratch buffer, reused to avoid allocations.
    events: Vec<StoreEvent>,
}

mod cleanup;
mod dispatch;
mod incarnations;
pub(crate) mod liveness;
mod migration;
mod operations;
pub(crate) mod outside;
pub(crate) mod permanent;
pub(crate) mod quorum;
mod replacement;
mod replicas;
mod transactions;
mod waivers;
mod zookeeper;

/// Declares the topics that modelled mirrors write. Real clients make the checker adopt every other topic, but these hold
/// records that no local producer sent, and have the mirror's own checker.
pub fn exclude_mirrored(checker: &mut InvariantChecker, topics: Vec<faultline_types::id::Topic>) {
    checker.seen.store.set_mirrored(topics);
}

/// Lets R-QUORUM-SUPERSET pass if a leader forgets a follower that it has proposed. In Kafka's releases that is common when
/// two followers rejoin together, and ends with the next metadata record. R-CANDIDATE-COMPLETE still fails as soon as a
/// record is committed without that follower.
pub fn tolerate_forgotten_expansions(checker: &mut InvariantChecker) {
    std::sync::Arc::make_mut(&mut checker.seen.roster).tolerates_forgotten_expansions = true;
}

/// Declares the topics' placement constraints.
pub fn set_preset(checker: &mut InvariantChecker, preset: faultline_types::kafka::start::Preset) {
    std::sync::Arc::make_mut(&mut checker.seen.roster).preset = preset;
}

impl InvariantChecker {
    /// Creates a checker for a deployment that has not started yet.
    pub fn new(config: CheckerConfig) -> Self {
        let roster = Arc::new(Roster::new(config));
        let brokers = roster.brokers.len();
        let servers = roster.servers.len();
        let partitions = roster.config.partitions.len();
        let check_log = CheckLog::new(&roster.config.known_breaches, roster.config.sight);
        Self {
            check_log: if roster.config.has_real_clients { check_log.for_real_clients() } else { check_log },
            deadline: Deadline::default(),
            count: ControllerCount::new(roster.config.start),
            coverage: Coverage::default(),
            records: records::of_all(&roster),
            offset_regress: OffsetRegress::new(partitions),
            service: Service::new(&roster.config),
            realtime_lag: RealtimeLag::default(),
            consume_count: ConsumeCount::default(),
            isr_members: IsrMembers::new(brokers, partitions),
            isr_changes: IsrChanges::new(partitions),
            transitions: Transitions::default(),
            reload: Reload::default(),
            no_offline: NoOffline::new(partitions),
            fully_replicated: FullyReplicated::new(partitions),
            hw_in_log: HwInLog::default(),
            unclean_exclusion: UncleanExclusion::new(brokers, partitions),
            sequences: Sequences::new(partitions),
            compact_equal: CompactEqual::default(),
            records_deleted: RecordsDeleted::default(),
            broker_epoch: BrokerEpoch::new(brokers),
            converges: Converges::new(brokers, partitions),
            one_leader_per_epoch: OneLeaderPerEpoch::new(partitions),
            one_per_epoch: OnePerEpoch::default(),
            one_controller: OneController::new(),
            all_registered: AllRegistered::new(brokers),
            isr_full: IsrFull::new(partitions),
            produce: Produce::new(partitions),
            zk_quorum: ZkQuorum::new(servers),
            groups: GroupInvariants::new(&roster),
            transactions: TxnInvariants::new(),
            zookeeper: ZooKeeperInvariants::new(servers),
            quorum: QuorumInvariants::default(),
            permanent: None,
            bootstrap: Vec::new(),
            operations: Operations::default(),
            replacements: Replacements::default(),
            stalled_by_clock: Vec::new(),
            migration: roster.config.migrates().then(Box::default),
            early_sends: ChunkedMap::new(),
            has_recreated: false,
            was_cut_short: false,
            events: Vec::new(),
            seen: ObservedState::new(roster),
        }
    }

    /// Checks one observation. Timestamps must not decrease.
    pub fn observe(&mut self, observed: &Observed) {
        if self.replacements.is_empty() { self.dispatch(observed) } else { self.observe_with_replacements(observed) }
    }

    fn dispatch(&mut self, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        if self.hw_in_log.is_pending_before(at) {
            self.hw_in_log.after_step(self.seen.views(at, process), &mut self.check_log);
        }
        match observed.what.family() {
            Family::Engine => self.on_engine(observed),
            Family::ZkServer | Family::ZkClient => self.on_zookeeper(observed),
            Family::Controller => self.on_controller(observed),
            Family::Replica => self.on_replicas(observed),
            Family::Group => {
                if let Observation::OffsetsExpired { expired } = &observed.what {
                    self.transactions.on_offsets_expired(&expired.group);
                }
                if let Observation::CommitAccepted { group, offsets, base_offset, .. } = &observed.what {
                    self.transactions.on_plain_commit(group, offsets, *base_offset, self.seen.views(at, process));
                }
                self.groups.observe(&observed.what, self.seen.views(at, process), &mut self.check_log);
            }
            Family::Client => self.on_client(observed),
            // Only used in reports; no invariant here checks these.
            Family::Disk | Family::Mirror | Family::Guest => {}
            Family::Transaction => self.on_transaction(observed),
            Family::Operations => self.on_operation(observed),
            Family::Quorum => self.on_quorum(observed),
        }
    }

    /// Returns the first violation that the configuration does not allow. Cheap enough to call after every observation.
    pub fn first_violation(&self) -> Option<&Violation> {
        self.check_log.first_violation()
    }

    /// Returns the description of the deployment.
    pub fn facts(&self) -> &CheckerConfig {
        &self.seen.roster.config
    }

    #[cfg(test)]
    pub(super) fn logs(&self) -> &crate::views::logs::LogView {
        &self.seen.logs
    }

    #[cfg(test)]
    pub(super) fn store(&self) -> &crate::views::store::StoreView {
        &self.seen.store
    }

    /// Returns how long there were zero, one or several active controllers.
    pub fn controller_count(&self) -> &ControllerCount {
        &self.count
    }

    /// Returns summary counts of the stored Kafka metadata.
    pub fn store_summary(&self) -> &StoreSummary {
        self.seen.store.summary()
    }

    /// Returns the run's service metrics up to `now`.
    pub fn service_levels(&self, now: Instant) -> ServiceLevels {
        let (stale_read_max, stale_read_p99) = self.realtime_lag.max_and_p99();
        self.service.levels(now, stale_read_max, stale_read_p99)
    }

    /// Returns the notable events that occurred in the run.
    pub fn coverage(&self) -> Coverage {
        self.coverage
    }

    /// Returns the result of every invariant, in table order, for a run that ends at `now`. An unmet liveness condition
    /// is a violation, so call this once all conditions have held long enough, or at the deadline.
    pub fn finish(&self, now: Instant) -> Vec<InvariantReport> {
        self.reports(now, false)
    }

    /// Like [`InvariantChecker::finish`], for an aborted run: an unmet liveness condition is reported as not checked
    /// unless its deadline has passed.
    pub fn break_off(&self, now: Instant) -> Vec<InvariantReport> {
        self.reports(now, true)
    }

    fn reports(&self, now: Instant, is_early: bool) -> Vec<InvariantReport> {
        let mut check_log = self.check_log.clone();
        let waivers = Waivers::new(self, now);
        let views = self.seen.views(now, OBSERVER);
        self.hw_in_log.clone().after_step(views, &mut check_log);
        let mut read_to_end = false;
        let mut unreliable = None;
        for (partition, records) in self.records.iter().enumerate() {
            check_log.set_duplicate_broker(views.preconditions.has_duplicate_broker(partition));
            let records = &records.unpacked();
            send_order::finish(partition, records, views, &mut check_log);
            if views.store.is_live(partition) {
                lost_write::check(partition, records, &self.transactions, views, &mut check_log);
                match waivers.unreliable_final_read(partition) {
                    Some(why) => unreliable = Some(why),
                    None => {
                        let frozen = waivers.frozen_high_watermark(partition);
                        read_to_end |=
                            unseen::check(partition, records, &self.transactions, frozen, views, &mut check_log);
                    }
                }
                ack_stable::finish(partition, records, views, &mut check_log);
            }
            write_resolved::finish(partition, records, &self.transactions, views, &mut check_log);
        }
        check_log.set_duplicate_broker(false);
        if let Some(why) = unreliable {
            check_log.not_checked(Invariant::Unseen, why);
        } else if !read_to_end && !self.records.is_empty() {
            // The members of a group share their partitions, so only other consumers make a final read.
            let why = if views.roster.config.groups.is_empty() {
                "no consumer read a partition to the end"
            } else {
                "it needs a final read by a consumer without a group; L-CONSUME covers the groups"
            };
            check_log.not_checked(Invariant::Unseen, why);
        }
        self.transactions.finish(is_early, views, &mut check_log);
        self.realtime_lag.finish(&mut check_log);
        self.consume_count.finish(&mut check_log);
        self.converges.finish(&mut check_log);
        self.operations.no_stray.finish(views, &mut check_log);
        self.finish_liveness(now, is_early, &mut check_log);
        check_log.set_degradation(self.degradation());
        check_log.reports()
    }
}

/// The process that a violation names when no process is responsible. Fault observations are attributed to it too.
const OBSERVER: ProcessId = ProcessId(0);

//! The judge: every observation is dispatched once, first to the views, then to the laws that it concerns.

use std::sync::Arc;

use faultline_types::id::ProcessId;
use faultline_types::observation::{Family, Observed};
use faultline_types::shared_vec::SharedVec;
use faultline_types::time::Instant;

use self::permanent::Permanent;
use self::zookeeper::ZooKeeperLaws;
use crate::clients::consume_count::ConsumeCount;
use crate::clients::lost_write;
use crate::clients::offset_regress::OffsetRegress;
use crate::clients::realtime::RealtimeLag;
use crate::clients::unseen;
use crate::clients::{ack_stable, send_order};
use crate::facts::{Facts, Roster};
use crate::figures::Coverage;
use crate::groups::GroupLaws;
use crate::ledger::{Law, LawReport, Ledger, Violation};
use crate::metadata::broker_epoch::BrokerEpoch;
use crate::metadata::converges::Converges;
use crate::metadata::isr_changes::IsrChanges;
use crate::metadata::one_per_epoch::OnePerEpoch;
use crate::metadata::reload::Reload;
use crate::metadata::transitions::Transitions;
use crate::quorum::QuorumLaws;
use crate::recovery::all_registered::AllRegistered;
use crate::recovery::deadline::Deadline;
use crate::recovery::fully_replicated::FullyReplicated;
use crate::recovery::isr_full::IsrFull;
use crate::recovery::no_offline::NoOffline;
use crate::recovery::one_controller::OneController;
use crate::recovery::produce::Produce;
use crate::recovery::write_resolved;
use crate::recovery::zk_quorum::ZkQuorum;
use crate::replicas::hw_in_log::HwInLog;
use crate::replicas::isr_members::IsrMembers;
use crate::replicas::one_leader_per_epoch::OneLeaderPerEpoch;
use crate::replicas::sequences::Sequences;
use crate::replicas::unclean_exclusion::UncleanExclusion;
use crate::service::{Service, ServiceLevels};
use crate::views::Seen;
use crate::views::controller_count::ControllerCount;
use crate::views::records;
use crate::views::records::Records;
use crate::views::store::StoreEvent;
use crate::views::store::StoreSummary;

/// All laws with their histories.
///
/// Call [`Judge::observe`] for every observation in order of time; it may be asked for [`Judge::first_violation`] after
/// each. When the last fault is over call [`Judge::quiet_begins`]; from then on [`Judge::unmet`] says what is still waited
/// for, to be asked about once a second, and [`Judge::deadline`] when that becomes a failure. [`Judge::finish`] reports.
#[derive(Clone, Debug)]
pub struct Judge {
    seen: Seen,
    ledger: Ledger,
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
    broker_epoch: BrokerEpoch,
    converges: Converges,
    one_leader_per_epoch: OneLeaderPerEpoch,
    one_per_epoch: OnePerEpoch,
    one_controller: OneController,
    all_registered: AllRegistered,
    isr_full: IsrFull,
    produce: Produce,
    zk_quorum: ZkQuorum,
    groups: GroupLaws,
    zookeeper: ZooKeeperLaws,
    quorum: QuorumLaws,
    permanent: Option<Permanent>,
    /// Taken and given back at each use, to save allocations.
    events: Vec<StoreEvent>,
}

mod dispatch;
mod liveness;
mod permanent;
mod quorum;
mod replicas;
mod zookeeper;

impl Judge {
    /// A judge of a deployment that has not started yet.
    pub fn new(facts: Facts) -> Self {
        let roster = Arc::new(Roster::new(facts));
        let (brokers, servers) = (roster.brokers.len(), roster.servers.len());
        let partitions = roster.facts.partitions.len();
        Self {
            ledger: Ledger::new(&roster.facts.known_breaches, roster.facts.sight),
            deadline: Deadline::default(),
            count: ControllerCount::new(roster.facts.start),
            coverage: Coverage::default(),
            records: records::of_all(&roster),
            offset_regress: OffsetRegress::new(partitions),
            service: Service::new(&roster.facts),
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
            broker_epoch: BrokerEpoch::new(brokers),
            converges: Converges::new(brokers, partitions),
            one_leader_per_epoch: OneLeaderPerEpoch::new(partitions),
            one_per_epoch: OnePerEpoch::default(),
            one_controller: OneController::new(),
            all_registered: AllRegistered::new(brokers),
            isr_full: IsrFull::new(partitions),
            produce: Produce::new(partitions),
            zk_quorum: ZkQuorum::new(servers),
            groups: GroupLaws::new(&roster),
            zookeeper: ZooKeeperLaws::new(servers),
            quorum: QuorumLaws::default(),
            permanent: None,
            events: Vec::new(),
            seen: Seen::new(roster),
        }
    }

    /// Judges one observation. Times must not run backwards.
    pub fn observe(&mut self, observed: &Observed) {
        let (at, process) = (observed.at, observed.process);
        if self.hw_in_log.is_owed_before(at) {
            self.hw_in_log.after_step(self.seen.views(at, process), &mut self.ledger);
        }
        match observed.what.family() {
            Family::Engine => self.on_engine(observed),
            Family::ZkServer | Family::ZkClient => self.on_zookeeper(observed),
            Family::Controller => self.on_controller(observed),
            Family::Replica => self.on_replicas(observed),
            Family::Group => self.groups.observe(&observed.what, self.seen.views(at, process), &mut self.ledger),
            Family::Client => self.on_client(observed),
            // For people and reports: no law is judged by it.
            Family::Disk | Family::Mirror => {}
            Family::Quorum => self.on_quorum(observed),
        }
    }

    /// The first breach that is not permitted. Cheap enough to be asked for after every observation.
    pub fn first_violation(&self) -> Option<&Violation> {
        self.ledger.first_violation()
    }

    /// What the judge was told of the deployment.
    pub fn facts(&self) -> &Facts {
        &self.seen.roster.facts
    }

    #[cfg(test)]
    pub(super) fn logs(&self) -> &crate::views::logs::LogView {
        &self.seen.logs
    }

    #[cfg(test)]
    pub(super) fn store(&self) -> &crate::views::store::StoreView {
        &self.seen.store
    }

    /// How long nobody, one or several brokers were active controller.
    pub fn controller_count(&self) -> &ControllerCount {
        &self.count
    }

    /// Kafka's part of the store in numbers.
    pub fn store_summary(&self) -> &StoreSummary {
        self.seen.store.summary()
    }

    /// What the run came to by `now`, in numbers.
    pub fn service_levels(&self, now: Instant) -> ServiceLevels {
        self.service.levels(now, self.realtime_lag.figures())
    }

    /// What the run has met.
    pub fn coverage(&self) -> Coverage {
        self.coverage
    }

    /// The findings of all laws, in the order of the table, if the run ends now. A liveness condition that does not hold now
    /// is a breach; call it when all have held long enough, or at the deadline.
    pub fn finish(&self, now: Instant) -> Vec<LawReport> {
        self.reports(now, false)
    }

    /// The same for a run that breaks off: a liveness condition that does not hold yet is not judged, unless its time is up.
    pub fn break_off(&self, now: Instant) -> Vec<LawReport> {
        self.reports(now, true)
    }

    fn reports(&self, now: Instant, is_early: bool) -> Vec<LawReport> {
        let mut ledger = self.ledger.clone();
        ledger.set_waiver(self.waiver(now));
        let views = self.seen.views(now, OBSERVER);
        self.hw_in_log.clone().after_step(views, &mut ledger);
        let mut read_to_end = false;
        for (partition, records) in self.records.iter().enumerate() {
            lost_write::judge(partition, records, views, &mut ledger);
            read_to_end |= unseen::judge(partition, records, views, &mut ledger);
            send_order::finish(partition, records, views, &mut ledger);
            ack_stable::finish(partition, records, views, &mut ledger);
            write_resolved::finish(partition, records, views, &mut ledger);
        }
        if !read_to_end && !self.records.is_empty() {
            ledger.not_judged(Law::Unseen, "no consumer read a partition to its end");
        }
        self.realtime_lag.finish(&mut ledger);
        self.consume_count.finish(&mut ledger);
        self.converges.finish(&mut ledger);
        self.finish_liveness(now, is_early, &mut ledger);
        ledger.reports()
    }
}

/// Who is named where no process can be blamed; faults are observed there too.
const OBSERVER: ProcessId = ProcessId(0);

//! The table of each known bug's search conditions.

use faultline_scenario::chaos::ChaosKind::{
    BadReturn, ChangeVoters, CoordinatorCut, DarkReturn, DeleteController, Dns, FailDisk, FillDisk, Gc, HostDelay,
    HostReset, IsolateClient, IsolateCoordinator, Kill, KillClient, KillMirror, LateRequest, MtuHole, OustedController,
    PairCut, PairDelay, Pause, PauseClient, Restart, RestartClient, SeeSaw, SiteCrash, Split, StallDisk, Stop, WanCut,
    ZooKeeperCut,
};
use faultline_scenario::swarm::Profile::{Applications, Everything, Operations};
use faultline_types::defect::Defect;
use faultline_types::kafka::migration::is_migration_bug;

use super::setup::Setup;

/// The bugs that no generated schedule can show, with the reasons.
pub(super) const UNREACHABLE: &[(Defect, &str)] = &[
    (Defect::ForgottenFetchedEpoch, "has no known sequence of faults that violates an invariant"),
    (Defect::LastLeaderRecordedLate, "has no known sequence of faults that violates an invariant"),
    (Defect::ClientNeverGivesUp, "causes only a delay, which violates no invariant"),
    (Defect::ReadReplicaKept, "causes only a delay, which violates no invariant"),
    (Defect::ResetOnRetriableError, "causes only a delay, which violates no invariant"),
    (Defect::ZeroOffsetNotCheckpointed, "needs a failover to another cluster, which is not generated"),
    (Defect::CompletionWaitsForAll, "needs a permanent fault, and generated faults end"),
    (Defect::MetadataStarvation, "needs a permanent fault, and generated faults end"),
];

/// Returns the conditions in which to search for a bug. Low rates only make the runs cheaper.
pub(super) fn of(defect: Defect) -> Setup {
    match defect {
        Defect::CancelLeavesStray | Defect::MinIsrChangeClearsElr => Setup::generated(Operations),
        Defect::ExpiredTransactionNotFenced | Defect::HangingTransaction => Setup::generated(Applications),
        Defect::StaleHwAfterFullTruncation => Setup::generated(Everything).with(&[
            ("log.segment.bytes", "4000"),
            ("log.retention.ms", "4000"),
            ("log.retention.check.interval.ms", "1000"),
        ]),
        Defect::UnfenceNeedsLogEnd => Setup::generated(Everything).with(&[("kafka.version", "3.9.1")]),
        Defect::ReadReplicaOutsideIsr => Setup::generated(Everything).with(&[
            ("replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector"),
            ("client.rack", "london"),
        ]),
        Defect::LeaderWithoutAddress
        | Defect::LeaderFoundInVain
        | Defect::UntranslatedCheckpoint
        | Defect::FencedReadReplica
        | Defect::CommitBeforeUpToDate => Setup::on_scenario(Everything),
        Defect::TopicIdLost => Setup::on_scenario(Operations),
        Defect::OffsetsAppliedLate
        | Defect::VerificationLeaksNetworkError
        | Defect::CommitBlocksJoin
        | Defect::DoubleBump => Setup::on_scenario(Applications),
        Defect::StaticMemberNotPersisted => Setup::on_scenario(Applications).with(&[("rate", "4")]),

        // ZooKeeper and the controllers.
        Defect::EpochFileMismatchRefusesStart => Setup::narrowed(Everything, &[DarkReturn]),
        Defect::AckOvertakesNewLeader => Setup::narrowed(Everything, &[Kill, StallDisk]),
        Defect::StrandedByAcceptedEpoch => Setup::narrowed(Everything, &[Kill, FillDisk, Pause]),
        Defect::HungEventThread => Setup::narrowed(Everything, &[ZooKeeperCut, Kill]).with(&[("rate", "4")]),
        Defect::PoisonedRequestBatch => Setup::narrowed(Everything, &[OustedController]).with(&[("rate", "4")]),
        Defect::RegistrationNullPointer => Setup::narrowed(Everything, &[BadReturn]),
        Defect::UnnoticedRestart => Setup::narrowed(Everything, &[SiteCrash]).with(&[("rate", "4"), ("topics", "1")]),
        Defect::OwnWriteTakenForConflict => {
            Setup::narrowed(Everything, &[PairCut, ZooKeeperCut]).with(&[("rate", "4")])
        }
        Defect::LateUpdateMetadata => Setup::narrowed(Everything, &[WanCut, Split]).with(&[
            ("rate", "4"),
            ("topics", "1"),
            ("partitions", "4"),
            ("wan", "40ms"),
        ]),
        Defect::ControllerVacancyMissed => Setup::narrowed(Everything, &[DeleteController]),
        Defect::InitialStateReplyLost => Setup::narrowed(Everything, &[ZooKeeperCut, HostReset]),
        Defect::RemovedCandidate => {
            Setup::narrowed(Everything, &[ChangeVoters, Gc, Restart]).with(&[("rate", "1"), ("lan", "50ms")])
        }
        Defect::LateRegistration => Setup::narrowed(Everything, &[MtuHole, Kill]),

        // Replicas, clients and mirrors.
        Defect::EpochNotStoredOnElection | Defect::ValidationByEndAlone | Defect::StaleFetchAnswer => {
            Setup::narrowed(Everything, &[SeeSaw]).with(&[("rate", "4")])
        }
        Defect::MisroutedConnection => Setup::narrowed(Everything, &[Dns, Kill]).with(&[("rate", "4")]),
        Defect::FirstBatchOvertaken => Setup::narrowed(Everything, &[PairDelay]),
        Defect::ExpiredUnderWay | Defect::DuplicateAfterEpochBump | Defect::OffsetSyncDropped => {
            Setup::narrowed(Everything, &[WanCut])
        }
        Defect::LostTasksForgotten => Setup::narrowed(Everything, &[KillMirror]),
        Defect::RestartForgetsTranslation => Setup::narrowed(Everything, &[KillMirror]).with(&[
            ("active.rate", "4"),
            ("offset.lag.max", "1"),
            ("active.auto.commit.interval.ms", "70000"),
            ("phases.faults", "150s"),
        ]),

        // Operations and upgrades.
        Defect::CompleteOnAddingOnly
        | Defect::StrayHidesNewReplica
        | Defect::EpochSurvivesTopic
        | Defect::CancelDeletesInSync
        | Defect::ClearElrRevivesTopic => Setup::narrowed(Operations, &[Kill, Pause]).with(&[("rate", "2")]),
        Defect::StrayBlocksNewTopic => Setup::narrowed(Operations, &[Stop]).with(&[("rate", "1")]),
        Defect::VerifyWithoutNegotiation | Defect::MarkersWithoutNegotiation => {
            Setup::narrowed(Operations, &[Kill]).with(&[("rate", "1")])
        }
        Defect::StaleStateBlocksLoad => Setup::narrowed(Operations, &[ZooKeeperCut]).with(&[("rate", "1")]),

        // Transactions.
        Defect::EndTxnHitsNextTransaction | Defect::HangingOffsets => {
            Setup::narrowed(Applications, &[LateRequest]).with(&[("rate", "4")])
        }
        Defect::LateMarker => {
            Setup::narrowed(Applications, &[LateRequest, PairCut]).with(&[("rate", "20"), ("lan", "20ms")])
        }
        Defect::StorageErrorEndsMarkers => Setup::narrowed(Applications, &[FailDisk]),
        Defect::MarkerTimeIgnored => Setup::narrowed(Applications, &[PauseClient]).with(&[("rate", "1")]),
        Defect::ProducerIdTimeoutFatal => {
            Setup::narrowed(Applications, &[Restart, ZooKeeperCut, KillClient]).with(&[("rate", "1")])
        }
        Defect::GuardBeforeEpoch => Setup::narrowed(Applications, &[PairCut, PairDelay]).with(&[("rate", "1")]),
        Defect::MarkersBeforeCommit => {
            Setup::narrowed(Applications, &[PairCut, IsolateCoordinator]).with(&[("rate", "2")])
        }
        Defect::StaleOffsetsAfterAbort => Setup::narrowed(Applications, &[IsolateCoordinator]),

        // Groups.
        Defect::OwnedSurvivesReset => {
            Setup::narrowed(Applications, &[KillClient, IsolateClient]).with(&[("rate", "4")])
        }
        Defect::ValidationRejectsStaleClaim | Defect::OlderGenerationOwnsNothing => {
            Setup::narrowed(Applications, &[RestartClient, IsolateClient, CoordinatorCut])
                .with(&[("rate", "1"), ("lan", "200ms")])
        }
        Defect::FetchDuringRevocation => {
            Setup::narrowed(Applications, &[RestartClient, HostDelay, CoordinatorCut]).with(&[("rate", "4")])
        }
        Defect::StaticJoinDuringSync | Defect::StaticReturnStrandsPartitions => {
            Setup::narrowed(Applications, &[KillClient, RestartClient, PauseClient])
                .with(&[("rate", "1"), ("lan", "200ms")])
        }
        Defect::EpochZeroRefused => Setup::narrowed(Applications, &[RestartClient, PairCut]).with(&[("rate", "4")]),
        Defect::FollowerHwAcksCommit => {
            Setup::narrowed(Applications, &[IsolateCoordinator, KillClient]).with(&[("rate", "2")])
        }
        Defect::StableFetchTimesOut => {
            Setup::narrowed(Applications, &[PairDelay, RestartClient]).with(&[("rate", "1")])
        }
        _ if is_migration_bug(defect) => Setup::generated(Operations),
        _ => Setup::generated(Everything),
    }
}

// @generated from 5401bd1a by tests/public_api/generator/pin.py. Do not edit.

use crate::any;
fn models__application__Action() {
    use models::application::Action as It;
    fields!(It::SetClocks { 0: i64 });
    fields!(It::Start { 0: u16 });
    fields!(It::Client { 0: u16, 1: models::application::ClientInput });
    all_variants!("models::application::Action", It::SetClocks(_), It::Start(_), It::Client(_, _), It::End);
    { fn pin(it: Box<models::application::Action>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::application::Action>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__application__Applications() {
    use models::application::Applications as It;
    fields!(It { clients: Vec<models::application::Client>, topics: Vec<String>, notes: Vec<String>, missed_faults: u32, backlogs: Vec<models::application::Backlog>, journal: Vec<(models::time::Instant, models::application::Action)> });
    all_fields!("models::application::Applications", It { clients: _, topics: _, notes: _, missed_faults: _, backlogs: _, journal: _ }, It { ..any() });
    { fn pin(a0: &models::application::Applications) -> (impl std::iter::Iterator<Item = models::time::Span>) { <models::application::Applications>::transaction_timeouts(a0) } }
    let _: fn(&models::application::Applications) -> bool = <models::application::Applications>::has_groups;
    { fn pin(it: Box<models::application::Applications>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::application::Applications>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__application__Backlog() {
    use models::application::Backlog as It;
    fields!(It { client: u16, partition: models::id::TopicPartition, from: models::time::Instant, until: models::time::Instant });
    all_fields!("models::application::Backlog", It { client: _, partition: _, from: _, until: _ }, It { ..any() });
    { fn pin(it: Box<models::application::Backlog>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::application::Backlog>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__application__Blob() {
    use models::application::Blob as It;
    fields!(It { 0: u32 });
    all_fields!("models::application::Blob", It(_), It { ..any() });
    has_type!(<models::application::Blob>::NONE, models::application::Blob);
    let _: fn(models::application::Blob) -> bool = <models::application::Blob>::is_none;
    { fn pin(it: Box<models::application::Blob>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::application::Blob>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__application__Client() {
    use models::application::Client as It;
    fields!(It { client_id: String, host: models::id::HostId });
    all_fields!("models::application::Client", It { client_id: _, host: _ }, It { ..any() });
    { fn pin(it: Box<models::application::Client>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::application::Client>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__application__ClientInput() {
    use models::application::ClientInput as It;
    fields!(It::Open { 0: models::application::Socket, 1: models::id::BrokerId });
    fields!(It::Request { 0: models::application::Socket, 1: models::kafka::protocol::Request });
    fields!(It::Close { 0: models::application::Socket });
    all_variants!("models::application::ClientInput", It::Open(_, _), It::Request(_, _), It::Close(_));
    { fn pin(it: Box<models::application::ClientInput>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::application::ClientInput>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__application__ClientOutput() {
    use models::application::ClientOutput as It;
    fields!(It::Response { 0: models::application::Socket, 1: models::kafka::protocol::Response });
    fields!(It::Closed { 0: models::application::Socket, 1: models::process::CloseReason });
    all_variants!("models::application::ClientOutput", It::Response(_, _), It::Closed(_, _));
    { fn pin(it: Box<models::application::ClientOutput>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__application__Socket() {
    use models::application::Socket as It;
    fields!(It { 0: u64 });
    all_fields!("models::application::Socket", It(_), It { ..any() });
    { fn pin(it: Box<models::application::Socket>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::application::Socket>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__by_conn__ByConn() {
    use models::by_conn::ByConn as It;
    { fn pin<'this, V>(a0: &'this models::by_conn::ByConn<V>, a1: models::id::ConnId) -> Option<&'this V> { let _: fn(&'this models::by_conn::ByConn<V>, models::id::ConnId) -> Option<&'this V> = <models::by_conn::ByConn<V>>::get; <models::by_conn::ByConn<V>>::get(a0, a1) } }
    { fn pin<'this, V>(a0: &'this mut models::by_conn::ByConn<V>, a1: models::id::ConnId) -> Option<&'this mut V> { let _: fn(&'this mut models::by_conn::ByConn<V>, models::id::ConnId) -> Option<&'this mut V> = <models::by_conn::ByConn<V>>::get_mut; <models::by_conn::ByConn<V>>::get_mut(a0, a1) } }
    { fn pin<V>(a0: &mut models::by_conn::ByConn<V>, a1: models::id::ConnId, a2: V) -> Option<V> { let _: fn(&mut models::by_conn::ByConn<V>, models::id::ConnId, V) -> Option<V> = <models::by_conn::ByConn<V>>::insert; <models::by_conn::ByConn<V>>::insert(a0, a1, a2) } }
    { fn pin<V>(a0: &mut models::by_conn::ByConn<V>, a1: models::id::ConnId) -> Option<V> { let _: fn(&mut models::by_conn::ByConn<V>, models::id::ConnId) -> Option<V> = <models::by_conn::ByConn<V>>::remove; <models::by_conn::ByConn<V>>::remove(a0, a1) } }
    { fn pin<'this, V>(a0: &'this models::by_conn::ByConn<V>) -> (impl std::iter::Iterator<Item = (models::id::ConnId, &'this V)>) { <models::by_conn::ByConn<V>>::iter(a0) } }
    { fn pin<V: Clone>(it: Box<models::by_conn::ByConn<V>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<V: std::fmt::Debug>(it: Box<models::by_conn::ByConn<V>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<V: std::hash::Hash>(it: Box<models::by_conn::ByConn<V>>) -> Box<impl ?Sized + std::hash::Hash> { it } }
    { fn pin<V>(it: Box<models::by_conn::ByConn<V>>) -> Box<impl ?Sized + std::default::Default> { it } }
    { fn pin<V>(it: Box<models::by_conn::ByConn<V>>) -> Box<impl ?Sized + Send> where V: Send { it } }
    { fn pin<V>(it: Box<models::by_conn::ByConn<V>>) -> Box<impl ?Sized + Sync> where V: Sync { it } }
    { fn pin<V>(it: Box<models::by_conn::ByConn<V>>) -> Box<impl ?Sized + Unpin> where V: Unpin { it } }
    { fn pin<V>(it: Box<models::by_conn::ByConn<V>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where V: std::panic::RefUnwindSafe { it } }
    { fn pin<V>(it: Box<models::by_conn::ByConn<V>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where V: std::panic::UnwindSafe { it } }
}
fn models__defect__Defect() {
    use models::defect::Defect as It;
    all_variants!("models::defect::Defect", It::HwTruncation, It::EpochQueryTooCoarse, It::EpochNotStoredOnElection, It::IsrJoinAtLaggingHw, It::SkipTruncationSameLeader, It::FetchWithoutEpoch, It::DivergingFetchCountsAsProgress, It::TruncateAfterRoleChange, It::HwBeforeTruncation, It::ListOffsetsNotMonotonic, It::ResetToStartOnOutOfRange, It::StaleHwAfterFullTruncation, It::UncleanElectionDefault, It::NoMinIsr, It::CachedZkVersion, It::IsrWriteReplyLost, It::SoftFailureLateIsrWrite, It::UnfencedControllerWrites, It::ZombieAdoptsNewEpoch, It::ResignedControllerStillListens, It::ResignThenSeeOwnNode, It::ResignOnAuthEvent, It::InertController, It::SessionCallbackBlocksSession, It::HungEventThread, It::WaitForOwnEphemeral, It::RegistrationGivesUp, It::LostRegistration, It::RegistrationNullPointer, It::NoBrokerGeneration, It::PoisonedRequestBatch, It::OwnWriteTakenForConflict, It::LateUpdateMetadata, It::ControllerVacancyMissed, It::MisroutedConnection, It::ValidationByEndAlone, It::UnnoticedRestart, It::ForgottenFetchedEpoch, It::NewLeaderAckBeforeSync, It::LastZxidFromDiffHeader, It::RetainedDatabase, It::EpochFileMismatchRefusesStart, It::SyncThreadSurvivesShutdown, It::AckOvertakesNewLeader, It::CommitBeforeUpToDate, It::ClientNeverGivesUp, It::StrandedByAcceptedEpoch, It::ReorderWithOneInFlight, It::UnorderedCoordinatorLoad, It::ConsumerBlindToTruncation, It::InitialStateReplyLost, It::LinearOffsetTranslation, It::SyncIntervalMismatch, It::CommitBeforeFlush, It::UntranslatedCheckpoint, It::TranslateFromStaleSync, It::ZeroOffsetNotCheckpointed, It::RestartForgetsTranslation, It::OffsetSyncDropped, It::LostTasksForgotten, It::FirstBatchOvertaken, It::ExpiredUnderWay, It::ConcurrentExpirations, It::LeaderResumesSameEpoch, It::VouchedBeforeFlush, It::CommitPreviousEpoch, It::UnfenceNeedsLogEnd, It::LeaderFoundInVain, It::LeaderWithoutAddress, It::RemovedCandidate, It::StaleFetchAnswer, It::LateRegistration, It::DuplicateAfterEpochBump, It::CompleteOnAddingOnly, It::CompletionWaitsForAll, It::CancelLeavesStray, It::StrayHidesNewReplica, It::EpochSurvivesTopic, It::TopicIdLost, It::ClearElrRevivesTopic, It::ReadReplicaOutsideIsr, It::ReadReplicaKept, It::FencedReadReplica, It::CancelDeletesInSync, It::MinIsrChangeClearsElr, It::StrayBlocksNewTopic, It::ExpiredTransactionNotFenced, It::HangingTransaction, It::HangingOffsets, It::EndTxnHitsNextTransaction, It::LateMarker, It::StorageErrorEndsMarkers, It::MarkerTimeIgnored, It::ProducerIdTimeoutFatal, It::VerifyWithoutNegotiation, It::GuardBeforeEpoch, It::MarkersBeforeCommit, It::StaticMemberNotPersisted, It::OwnedSurvivesReset, It::ValidationRejectsStaleClaim, It::OlderGenerationOwnsNothing, It::ResetOnRetriableError, It::CommitBlocksJoin, It::FetchDuringRevocation, It::StaticJoinDuringSync, It::EpochZeroRefused, It::FollowerHwAcksCommit, It::StableFetchTimesOut, It::StaticReturnStrandsPartitions, It::StaleStateBlocksLoad, It::VerificationLeaksNetworkError, It::OffsetsAppliedLate, It::DoubleBump, It::StaleOffsetsAfterAbort, It::MetadataStarvation, It::MarkersWithoutNegotiation, It::FencedLastLeader, It::LastLeaderRecordedLate, It::CommittedEpochSurvivesTopic, It::StaleBrokerList, It::FirstAssignmentWins, It::SelfRemovalDeadlock, It::AbortEscapesFencing, It::CleanAboveHw, It::CompactionOutrunsReplica, It::MarkerRemovedEarly, It::MarkerCompactedByKey, It::OffsetsExpireOnLoad, It::OffsetsExpireDuringRebalance, It::OffsetsExpireWhileActive, It::MigrationReplyLost, It::DualWriteDropsChange, It::OwnClaimRefused, It::CopyOffsetNotStored, It::SyncMissesPartitions, It::ZnodeVersionBehind, It::RaftEpochInPartitionState, It::StaleMigrationNode, It::FinalizedTooEarly, It::MigrationVersionRace, It::MigrationStaleRead, It::ProducerIdsRepeated, It::DriverStopsPolling, It::DriverMissesLeadership, It::HybridMissesDeletion, It::StrayByName, It::HybridReassignment, It::ConfigWriteUnfenced, It::OldMetadataLogKept, It::EmptyMigrationNode, It::CopyWithoutTransaction, It::UnregisteredAcceptsStale, It::DriverDropsElection, It::ZnodeVersionAhead, It::CopyMissesRestart, It::StaticLeaderMissesPartitions, It::RetryOutsideWindow, It::DivergenceBelowLogStart, It::ObserverAheadOfQuorum, It::SyncDeletesRecreatedTopic, It::AbortedCopy, It::ForgottenIsrExpansion, It::ReplacedReassignmentHangs, It::RemovedReplicaInElr, It::SingleVoterCommitsEarly, It::QuorumOnWallClock, It::StaleElrIndex, It::ExpiryRetryEndsSession, It::OffsetsReadTooEarly, It::AssignmentOnWallClock, It::LeaderOnFailedDisk, It::MarkerSkippedAtStart, It::HwSurvivesTopic, It::StaticRevertDuringSync, It::ElectionLeavesReassignment, It::StaleFollowerOffset);
    has_type!(<models::defect::Defect>::ALL, &'static [models::defect::Defect]);
    { const fn pin(a0: models::defect::Defect) -> &'static models::defect::DefectInfo { let _: fn(models::defect::Defect) -> &'static models::defect::DefectInfo = <models::defect::Defect>::facts; <models::defect::Defect>::facts(a0) } }
    let _: fn(models::defect::Defect) -> &'static str = <models::defect::Defect>::word;
    let _: fn(models::defect::Defect) -> &'static str = <models::defect::Defect>::ticket;
    { fn pin(it: Box<models::defect::Defect>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin(it: Box<models::defect::Defects>) -> Box<impl ?Sized + std::iter::FromIterator<models::defect::Defect>> { it } }
    { fn pin<'de>(it: Box<models::defect::Defect>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__defect__DefectInfo() {
    use models::defect::DefectInfo as It;
    fields!(It { id: &'static str, word: &'static str, mark: Option<models::defect::Mark>, ticket: &'static str, system: models::defect::System, laws: &'static [&'static str], fixed_in: &'static str, since: Option<&'static str>, protocol: Option<&'static str>, implies: &'static [models::defect::Defect] });
    all_fields!("models::defect::DefectInfo", It { id: _, word: _, mark: _, ticket: _, system: _, laws: _, fixed_in: _, since: _, protocol: _, implies: _ }, It { ..any() });
    { fn pin(it: Box<models::defect::DefectInfo>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__defect__Defects() {
    use models::defect::Defects as It;
    has_type!(<models::defect::Defects>::NONE, models::defect::Defects);
    { const fn pin(a0: models::defect::Defects, a1: models::defect::Defect) -> bool { let _: fn(models::defect::Defects, models::defect::Defect) -> bool = <models::defect::Defects>::has; <models::defect::Defects>::has(a0, a1) } }
    let _: fn(models::defect::Defects, models::defect::Defect) -> models::defect::Defects = <models::defect::Defects>::with;
    { const fn pin(a0: models::defect::Defects, a1: models::defect::Defect) -> models::defect::Defects { let _: fn(models::defect::Defects, models::defect::Defect) -> models::defect::Defects = <models::defect::Defects>::without; <models::defect::Defects>::without(a0, a1) } }
    { const fn pin(a0: models::defect::Defects, a1: models::defect::Defects) -> models::defect::Defects { let _: fn(models::defect::Defects, models::defect::Defects) -> models::defect::Defects = <models::defect::Defects>::union; <models::defect::Defects>::union(a0, a1) } }
    let _: fn(models::defect::System, models::release::Release) -> models::defect::Defects = <models::defect::Defects>::of_release;
    { fn pin(a0: models::defect::Defects) -> (impl std::iter::Iterator<Item = models::defect::Defect>) { <models::defect::Defects>::iter(a0) } }
    { fn pin(it: Box<models::defect::Defects>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::iter::FromIterator<models::defect::Defect> + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::defect::Defects>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__defect__KAFKA_VERSIONS() {
    has_type!(models::defect::KAFKA_VERSIONS, &'static [(&'static str, &'static [models::defect::Defect])]);
}
fn models__defect__Mark() {
    use models::defect::Mark as It;
    all_variants!("models::defect::Mark", It::Easy, It::Medium, It::Hard);
    { fn pin(it: Box<models::defect::Mark>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__defect__System() {
    use models::defect::System as It;
    all_variants!("models::defect::System", It::Kafka, It::ZooKeeper);
    { fn pin(it: Box<models::defect::System>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__defect__ZOOKEEPER_VERSIONS() {
    has_type!(models::defect::ZOOKEEPER_VERSIONS, &'static [(&'static str, &'static [models::defect::Defect])]);
}
fn models__fingerprint__Fingerprint() {
    use models::fingerprint::Fingerprint as It;
    { const fn pin(a0: u64) -> models::fingerprint::Fingerprint { let _: fn(u64) -> models::fingerprint::Fingerprint = <models::fingerprint::Fingerprint>::from_value; <models::fingerprint::Fingerprint>::from_value(a0) } }
    { const fn pin(a0: models::fingerprint::Fingerprint) -> u64 { let _: fn(models::fingerprint::Fingerprint) -> u64 = <models::fingerprint::Fingerprint>::value; <models::fingerprint::Fingerprint>::value(a0) } }
    { fn pin(a0: &(impl std::hash::Hash)) -> u64 { <models::fingerprint::Fingerprint>::of(a0) } }
    { const fn pin(a0: &mut models::fingerprint::Fingerprint, a1: u64) { let _: fn(&mut models::fingerprint::Fingerprint, u64) = <models::fingerprint::Fingerprint>::fold; <models::fingerprint::Fingerprint>::fold(a0, a1) } }
    { fn pin(it: Box<models::fingerprint::Fingerprint>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hasher + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__fingerprint__IfSet() {
    use models::fingerprint::IfSet as It;
    { fn pin<T>(_: &models::fingerprint::IfSet::<T>) { fields!(It::<T> { 0: T }); } }
    { fn pin<T>(_: &models::fingerprint::IfSet::<T>) { all_fields!("models::fingerprint::IfSet", It::<T>(_), It::<T> { ..any() }); } }
    { fn pin<'de, T>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + serde::Deserialize<'de>> where T: serde::Deserialize<'de> { it } }
    { fn pin<T: Clone>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<T: Copy>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + Copy> { it } }
    { fn pin<T: Eq>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<T: PartialEq>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<T: std::default::Default + PartialEq + std::hash::Hash>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + std::hash::Hash> { it } }
    { fn pin<T: std::default::Default>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + std::default::Default> { it } }
    { fn pin<T: std::fmt::Debug>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<T>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + Send> where T: Send { it } }
    { fn pin<T>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + Sync> where T: Sync { it } }
    { fn pin<T>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + Unpin> where T: Unpin { it } }
    { fn pin<T>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + serde::Serialize> where T: serde::Serialize { it } }
    { fn pin<T>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where T: std::panic::RefUnwindSafe { it } }
    { fn pin<T>(it: Box<models::fingerprint::IfSet<T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where T: std::panic::UnwindSafe { it } }
}
fn models__fingerprint__Unhashed() {
    use models::fingerprint::Unhashed as It;
    { fn pin<T>(_: &models::fingerprint::Unhashed::<T>) { fields!(It::<T> { 0: T }); } }
    { fn pin<T>(_: &models::fingerprint::Unhashed::<T>) { all_fields!("models::fingerprint::Unhashed", It::<T>(_), It::<T> { ..any() }); } }
    { fn pin<'de, T>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + serde::Deserialize<'de>> where T: serde::Deserialize<'de> { it } }
    { fn pin<T: Clone>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<T: Copy>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + Copy> { it } }
    { fn pin<T: Eq>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<T: PartialEq>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<T: std::default::Default>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + std::default::Default> { it } }
    { fn pin<T: std::fmt::Debug>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<T>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + std::hash::Hash> { it } }
    { fn pin<T>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + Send> where T: Send { it } }
    { fn pin<T>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + Sync> where T: Sync { it } }
    { fn pin<T>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + Unpin> where T: Unpin { it } }
    { fn pin<T>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + serde::Serialize> where T: serde::Serialize { it } }
    { fn pin<T>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where T: std::panic::RefUnwindSafe { it } }
    { fn pin<T>(it: Box<models::fingerprint::Unhashed<T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where T: std::panic::UnwindSafe { it } }
}
fn models__id__Address() {
    use models::id::Address as It;
    fields!(It { process: models::id::ProcessId, port: models::id::Port });
    all_fields!("models::id::Address", It { process: _, port: _ }, It { ..any() });
    { fn pin(it: Box<models::id::Address>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::Address>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__BrokerId() {
    use models::id::BrokerId as It;
    fields!(It { 0: i32 });
    all_fields!("models::id::BrokerId", It(_), It { ..any() });
    { fn pin(it: Box<faultline_types::kafka::bootstrap::BootstrapList>) -> Box<impl ?Sized + std::iter::FromIterator<models::id::BrokerId>> { it } }
    { fn pin(it: Box<models::id::BrokerId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::BrokerId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__ClusterId() {
    use models::id::ClusterId as It;
    fields!(It { 0: u8 });
    all_fields!("models::id::ClusterId", It(_), It { ..any() });
    { fn pin(it: Box<models::id::ClusterId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::ClusterId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__ConnId() {
    use models::id::ConnId as It;
    fields!(It { 0: u32 });
    all_fields!("models::id::ConnId", It(_), It { ..any() });
    { fn pin(it: Box<models::id::ConnId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::ConnId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__DiskToken() {
    use models::id::DiskToken as It;
    fields!(It { 0: u64 });
    all_fields!("models::id::DiskToken", It(_), It { ..any() });
    { fn pin(it: Box<models::id::DiskToken>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::DiskToken>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__FaultId() {
    use models::id::FaultId as It;
    fields!(It { 0: u32 });
    all_fields!("models::id::FaultId", It(_), It { ..any() });
    { fn pin(it: Box<models::id::FaultId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::FaultId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__Group() {
    use models::id::Group as It;
    fields!(It { 0: std::sync::Arc<str> });
    all_fields!("models::id::Group", It(_), It { ..any() });
    { fn pin(it: Box<models::id::Group>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::Group>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__HostId() {
    use models::id::HostId as It;
    fields!(It { 0: u16 });
    all_fields!("models::id::HostId", It(_), It { ..any() });
    { fn pin(it: Box<models::id::HostId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::HostId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__MemberId() {
    use models::id::MemberId as It;
    fields!(It { 0: u64 });
    all_fields!("models::id::MemberId", It(_), It { ..any() });
    { fn pin(it: Box<models::id::MemberId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::MemberId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__MirrorTopic() {
    use models::id::MirrorTopic as It;
    all_variants!("models::id::MirrorTopic", It::Offsets, It::OffsetSyncs, It::Checkpoints, It::Heartbeats);
    { fn pin(it: Box<models::id::MirrorTopic>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__id__Port() {
    use models::id::Port as It;
    fields!(It { 0: u16 });
    all_fields!("models::id::Port", It(_), It { ..any() });
    { fn pin(it: Box<models::id::Port>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::Port>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__ProcessId() {
    use models::id::ProcessId as It;
    fields!(It { 0: u16 });
    all_fields!("models::id::ProcessId", It(_), It { ..any() });
    { fn pin(it: Box<models::id::ProcessId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::ProcessId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__ProducerId() {
    use models::id::ProducerId as It;
    fields!(It { 0: u64 });
    all_fields!("models::id::ProducerId", It(_), It { ..any() });
    { fn pin(it: Box<models::id::ProducerId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::ProducerId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__SessionId() {
    use models::id::SessionId as It;
    fields!(It { 0: u64 });
    all_fields!("models::id::SessionId", It(_), It { ..any() });
    { fn pin(it: Box<models::id::SessionId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::SessionId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__Sid() {
    use models::id::Sid as It;
    fields!(It { 0: u8 });
    all_fields!("models::id::Sid", It(_), It { ..any() });
    { fn pin(it: Box<models::id::Sid>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::Sid>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__TimerId() {
    use models::id::TimerId as It;
    fields!(It { 0: u64 });
    all_fields!("models::id::TimerId", It(_), It { ..any() });
    { fn pin(it: Box<models::id::TimerId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::TimerId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__Topic() {
    use models::id::Topic as It;
    fields!(It { 0: u16 });
    all_fields!("models::id::Topic", It(_), It { ..any() });
    has_type!(<models::id::Topic>::MOST, u16);
    has_type!(<models::id::Topic>::MIRRORED_CLUSTERS, u8);
    has_type!(<models::id::Topic>::FIRST_INTERNAL, u16);
    has_type!(<models::id::Topic>::CONSUMER_OFFSETS, models::id::Topic);
    has_type!(<models::id::Topic>::TRANSACTION_STATE, models::id::Topic);
    has_type!(<models::id::Topic>::HEARTBEATS, models::id::Topic);
    { const fn pin(a0: models::id::Topic) -> bool { let _: fn(models::id::Topic) -> bool = <models::id::Topic>::is_internal; <models::id::Topic>::is_internal(a0) } }
    let _: fn(models::id::Topic, models::id::ClusterId) -> Option<models::id::Topic> = <models::id::Topic>::mirrored_from;
    let _: fn(models::id::Topic) -> Option<models::id::ClusterId> = <models::id::Topic>::source;
    let _: fn(models::id::Topic) -> models::id::Topic = <models::id::Topic>::original;
    let _: fn(models::id::MirrorTopic, models::id::ClusterId) -> models::id::Topic = <models::id::Topic>::of_mirror;
    let _: fn(models::id::Topic) -> bool = <models::id::Topic>::is_offset_syncs;
    let _: fn(models::id::Topic) -> bool = <models::id::Topic>::is_copy_of_heartbeats;
    let _: fn(models::id::Topic) -> String = <models::id::Topic>::name;
    let _: fn(&str) -> Option<models::id::Topic> = <models::id::Topic>::parse;
    { fn pin(it: Box<models::id::Topic>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::Topic>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__TopicId() {
    use models::id::TopicId as It;
    fields!(It { 0: u32 });
    all_fields!("models::id::TopicId", It(_), It { ..any() });
    has_type!(<models::id::TopicId>::FIRST, models::id::TopicId);
    has_type!(<models::id::TopicId>::ANY, models::id::TopicId);
    let _: fn(&mut models::random::Random) -> models::id::TopicId = <models::id::TopicId>::random;
    let _: fn(&models::id::TopicId) -> bool = <models::id::TopicId>::is_first;
    { fn pin(it: Box<models::id::TopicId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::TopicId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__TopicPartition() {
    use models::id::TopicPartition as It;
    fields!(It { topic: models::id::Topic, partition: u16 });
    all_fields!("models::id::TopicPartition", It { topic: _, partition: _ }, It { ..any() });
    { fn pin(it: Box<models::id::TopicPartition>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::TopicPartition>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__ValueId() {
    use models::id::ValueId as It;
    fields!(It { 0: u64 });
    all_fields!("models::id::ValueId", It(_), It { ..any() });
    has_type!(<models::id::ValueId>::PRODUCER_SHIFT, u32);
    has_type!(<models::id::ValueId>::BITS_OF_PRODUCER, u32);
    has_type!(<models::id::ValueId>::BITS_OF_CLUSTER, u32);
    { const fn pin(a0: u64) -> models::id::ValueId { let _: fn(u64) -> models::id::ValueId = <models::id::ValueId>::marker; <models::id::ValueId>::marker(a0) } }
    { const fn pin(a0: models::id::ValueId) -> bool { let _: fn(models::id::ValueId) -> bool = <models::id::ValueId>::is_marker; <models::id::ValueId>::is_marker(a0) } }
    { const fn pin(a0: models::id::ValueId) -> models::id::ClusterId { let _: fn(models::id::ValueId) -> models::id::ClusterId = <models::id::ValueId>::home; <models::id::ValueId>::home(a0) } }
    { fn pin(it: Box<models::id::ValueId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + faultline_types::packed::Row<Columns = [u64; 2]> + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::ValueId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__id__Zxid() {
    use models::id::Zxid as It;
    fields!(It { 0: u64 });
    all_fields!("models::id::Zxid", It(_), It { ..any() });
    has_type!(<models::id::Zxid>::ZERO, models::id::Zxid);
    { const fn pin(a0: u32, a1: u32) -> models::id::Zxid { let _: fn(u32, u32) -> models::id::Zxid = <models::id::Zxid>::new; <models::id::Zxid>::new(a0, a1) } }
    { const fn pin(a0: models::id::Zxid) -> u32 { let _: fn(models::id::Zxid) -> u32 = <models::id::Zxid>::epoch; <models::id::Zxid>::epoch(a0) } }
    { const fn pin(a0: models::id::Zxid) -> u32 { let _: fn(models::id::Zxid) -> u32 = <models::id::Zxid>::counter; <models::id::Zxid>::counter(a0) } }
    { const fn pin(a0: models::id::Zxid) -> models::id::Zxid { let _: fn(models::id::Zxid) -> models::id::Zxid = <models::id::Zxid>::next; <models::id::Zxid>::next(a0) } }
    { fn pin(it: Box<models::id::Zxid>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::id::Zxid>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__invariants__CheckerConfig() {
    use models::invariants::CheckerConfig as It;
    fields!(It { processes: Vec<models::invariants::ProcessInfo>, names: Vec<std::sync::Arc<str>>, partitions: Vec<models::invariants::PartitionInfo>, groups: Vec<models::invariants::GroupInfo>, offsets_partitions: u32, isr_writers: Vec<models::id::BrokerId>, min_isr: u32, unclean_election: bool, replica_lag: models::time::Span, broker_start_up: models::time::Span, session_timeout: models::time::Span, tick: models::time::Span, init_limit: u32, sync_limit: u32, force_sync: bool, acks: models::kafka::config::Acks, idempotence: bool, delivery: models::time::Span, produce_interval: Option<models::time::Span>, irregular_topics: Vec<models::id::Topic>, controller_probe: bool, zookeeper_probe: bool, operations: models::invariants::OperationsInfo, transactions: Option<models::invariants::TransactionsInfo>, blind_consumers: Vec<models::id::ProcessId>, known_breaches: Vec<models::invariants::Invariant>, sight: models::invariants::Visibility, has_real_clients: bool, start: models::time::Instant });
    all_fields!("models::invariants::CheckerConfig", It { processes: _, names: _, partitions: _, groups: _, offsets_partitions: _, isr_writers: _, min_isr: _, unclean_election: _, replica_lag: _, broker_start_up: _, session_timeout: _, tick: _, init_limit: _, sync_limit: _, force_sync: _, acks: _, idempotence: _, delivery: _, produce_interval: _, irregular_topics: _, controller_probe: _, zookeeper_probe: _, operations: _, transactions: _, blind_consumers: _, known_breaches: _, sight: _, has_real_clients: _, start: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::CheckerConfig>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__ControllerCount() {
    use models::invariants::ControllerCount as It;
    let _: fn(&models::invariants::ControllerCount) -> usize = <models::invariants::ControllerCount>::sum;
    let _: fn(&models::invariants::ControllerCount, models::time::Instant) -> (models::invariants::ControllerTime, models::invariants::ControllerTime) = <models::invariants::ControllerCount>::times;
    { fn pin(it: Box<models::invariants::ControllerCount>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__ControllerTime() {
    use models::invariants::ControllerTime as It;
    fields!(It { none: models::time::Span, one: models::time::Span, several: models::time::Span });
    all_fields!("models::invariants::ControllerTime", It { none: _, one: _, several: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::ControllerTime>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__Coverage() {
    use models::invariants::Coverage as It;
    fields!(It { zookeeper_quorum_lost: bool, session_expired: bool, controller_changed: bool, leader_moved: bool, isr_shrunk: bool, unclean_election: bool, truncation: bool, lossy_restart: bool, ambiguous_write: bool });
    all_fields!("models::invariants::Coverage", It { zookeeper_quorum_lost: _, session_expired: _, controller_changed: _, leader_moved: _, isr_shrunk: _, unclean_election: _, truncation: _, lossy_restart: _, ambiguous_write: _ }, It { ..any() });
    let _: fn(&models::invariants::Coverage) -> [(&'static str, bool); 9] = <models::invariants::Coverage>::flags;
    { fn pin(it: Box<models::invariants::Coverage>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__Damage() {
    use models::invariants::Damage as It;
    fields!(It::Stopped { 0: Vec<models::id::ProcessId> });
    fields!(It::Severed { 0: Vec<(models::id::HostId, models::id::HostId)> });
    all_variants!("models::invariants::Damage", It::Stopped(_), It::Severed(_), It::Degraded);
    { fn pin(it: Box<models::invariants::Damage>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__GroupInfo() {
    use models::invariants::GroupInfo as It;
    fields!(It { group: models::id::Group, members: Vec<models::id::ProcessId>, session_timeout: models::time::Span, rebalance_timeout: models::time::Span, min_session_timeout: models::time::Span, rebalancing: models::kafka::group::config::Rebalancing, is_uniform: bool, auto_commit: bool });
    all_fields!("models::invariants::GroupInfo", It { group: _, members: _, session_timeout: _, rebalance_timeout: _, min_session_timeout: _, rebalancing: _, is_uniform: _, auto_commit: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::GroupInfo>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__Heartbeats() {
    use models::invariants::Heartbeats as It;
    fields!(It { last: Option<models::time::Instant>, silence: Option<(models::time::Instant, models::time::Span)> });
    all_fields!("models::invariants::Heartbeats", It { last: _, silence: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::Heartbeats>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__Invariant() {
    use models::invariants::Invariant as It;
    all_variants!("models::invariants::Invariant", It::LostWrite, It::Unseen, It::Duplicate, It::InconsistentOffsets, It::Phantom, It::PollSkip, It::NonmonotonicPoll, It::NonmonotonicSend, It::AbortedRead, It::AckStable, It::RealtimeOrder, It::RealtimeLag, It::ConsumeCount, It::OffsetRegress, It::LeaderInIsr, It::OneLeaderPerEpoch, It::LogMatch, It::LeaderComplete, It::CandidateComplete, It::AckRule, It::TruncBelowHw, It::LeaderAppendOnly, It::WeakIsr, It::StrongIsr, It::ConsistentRead, It::CommittedReadOnly, It::TrueHwMonotonic, It::HwInLog, It::IsrJoinRule, It::UncleanExclusion, It::NoFullTruncation, It::ZombieNoCommit, It::IsrSubsetReplicas, It::QuorumSuperset, It::NoGlobalLoss, It::EpochCacheMonotonic, It::NoFencedInIsr, It::OneActingLeader, It::ExactlyOnce, It::Order, It::EpochOrder, It::OnePerEpoch, It::ZombieNoEffect, It::StaleRequestRejected, It::BrokerEpoch, It::EpochMonotonic, It::IsrChangeCas, It::OneInflightIsrChange, It::SuccessMeansStored, It::ReloadOnElection, It::NoElectOutside, It::AtomicBatch, It::ViewStaleness, It::Leadership, It::Prefix, It::Integrity, It::Agreement, It::TotalOrder, It::LocalPrimaryOrder, It::GlobalPrimaryOrder, It::PrimaryIntegrity, It::LeaderCompleteness, It::EphemeralGone, It::AckDurable, It::CommittedMonotonic, It::HonestZxid, It::EpochAfterHistory, It::LegalMessage, It::ReplicasEqual, It::VersionAgreement, It::SessionSafety, It::Cas, It::ReadSessionOrder, It::ElectionSafety, It::VoteOnce, It::MetadataStable, It::MetadataComplete, It::MetadataMonotonic, It::MetadataTruncation, It::CommitDurable, It::GenerationFence, It::Exclusive, It::OverlapBound, It::NoSilentSkip, It::CoordinatorUnique, It::MemberFencing, It::GroupNoLoss, It::LagBounded, It::MirrorNoLoss, It::MirrorOrder, It::MirrorDuplicateBound, It::MirrorNoLoop, It::CheckpointSafe, It::CheckpointInLog, It::CheckpointMonotonic, It::RereadBound, It::OneController, It::AllRegistered, It::IsrFull, It::MetadataConverges, It::NoOffline, It::IsrChangeResolved, It::FullyReplicated, It::WriteResolved, It::NoChurn, It::NoSpuriousFencing, It::Produce, It::GroupStable, It::Consume, It::MirrorCaughtUp, It::ZkQuorum, It::MoveKeepsData, It::MoveKeepsIsr, It::NoStray, It::Incarnation, It::ConfigConverges, It::LevelSupported, It::ReadReplica, It::ReassignmentDone, It::DeletionDone, It::TxnAtomicity, It::TxnOutcome, It::ReadBelowLso, It::NoOrphan, It::DecisionStable, It::TxnFence, It::TxnExactlyOnce, It::WriteCycle, It::TxnResolved, It::Handover, It::Sticky, It::OneInstance, It::StaticQuiet, It::MemberEpochOrder, It::RevokeCommitted, It::ClientAlive, It::CompactEqual, It::RecordsDeleted, It::OffsetRetained, It::OneWriter, It::DualWrite, It::ZkBeforeRpc, It::MigrationKeeps, It::CopyAtomic, It::RollbackSafe, It::RollbackEpoch, It::Final, It::MigrationDone, It::DualWriteResumes);
    has_type!(<models::invariants::Invariant>::ALL, &'static [models::invariants::Invariant]);
    let _: fn(models::invariants::Invariant) -> &'static str = <models::invariants::Invariant>::name;
    let _: fn(&str) -> Option<models::invariants::Invariant> = <models::invariants::Invariant>::named;
    let _: fn(models::invariants::Invariant) -> &'static str = <models::invariants::Invariant>::description;
    let _: fn(models::invariants::Invariant) -> &'static str = <models::invariants::Invariant>::says;
    let _: fn(models::invariants::Invariant) -> &'static str = <models::invariants::Invariant>::source;
    let _: fn(models::invariants::Invariant) -> &'static str = <models::invariants::Invariant>::label;
    let _: fn(&str) -> &str = <models::invariants::Invariant>::label_of;
    { fn pin(it: Box<models::invariants::Invariant>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::invariants::Invariant>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__invariants__InvariantChecker() {
    use models::invariants::InvariantChecker as It;
    let _: fn(&mut models::invariants::InvariantChecker, models::time::Instant) = <models::invariants::InvariantChecker>::producers_stop;
    let _: fn(&mut models::invariants::InvariantChecker, models::time::Instant) = <models::invariants::InvariantChecker>::recovery_begins;
    let _: fn(&mut models::invariants::InvariantChecker, models::time::Instant) = <models::invariants::InvariantChecker>::quiet_begins;
    let _: fn(&models::invariants::InvariantChecker) -> Option<models::time::Instant> = <models::invariants::InvariantChecker>::deadline;
    let _: fn(&mut models::invariants::InvariantChecker, models::time::Instant) -> Vec<models::invariants::Unmet> = <models::invariants::InvariantChecker>::unmet;
    let _: fn(&models::invariants::InvariantChecker, models::time::Instant, &[models::invariants::Unmet]) -> bool = <models::invariants::InvariantChecker>::is_beyond_recovery;
    let _: fn(&mut models::invariants::InvariantChecker, models::time::Instant) = <models::invariants::InvariantChecker>::fault_is_permanent;
    let _: fn(&mut models::invariants::InvariantChecker, models::time::Instant, models::invariants::Damage) = <models::invariants::InvariantChecker>::add_damage;
    let _: fn(&models::invariants::InvariantChecker, models::id::ProcessId) -> bool = <models::invariants::InvariantChecker>::is_lost;
    let _: fn(&models::invariants::InvariantChecker) -> models::time::Instant = <models::invariants::InvariantChecker>::detection_deadline;
    let _: fn(&models::invariants::InvariantChecker) -> usize = <models::invariants::InvariantChecker>::surviving_controllers;
    let _: fn(&models::invariants::InvariantChecker) -> usize = <models::invariants::InvariantChecker>::under_replicated_survivors;
    let _: fn(models::invariants::CheckerConfig) -> models::invariants::InvariantChecker = <models::invariants::InvariantChecker>::new;
    let _: fn(&mut models::invariants::InvariantChecker, &models::observation::Observed) = <models::invariants::InvariantChecker>::observe;
    let _: for<'this> fn(&'this models::invariants::InvariantChecker) -> Option<&'this models::invariants::Violation> = <models::invariants::InvariantChecker>::first_violation;
    let _: for<'this> fn(&'this models::invariants::InvariantChecker) -> &'this models::invariants::CheckerConfig = <models::invariants::InvariantChecker>::facts;
    let _: for<'this> fn(&'this models::invariants::InvariantChecker) -> &'this models::invariants::ControllerCount = <models::invariants::InvariantChecker>::controller_count;
    let _: for<'this> fn(&'this models::invariants::InvariantChecker) -> &'this models::invariants::StoreSummary = <models::invariants::InvariantChecker>::store_summary;
    let _: fn(&models::invariants::InvariantChecker, models::time::Instant) -> models::invariants::ServiceLevels = <models::invariants::InvariantChecker>::service_levels;
    let _: fn(&models::invariants::InvariantChecker) -> models::invariants::Coverage = <models::invariants::InvariantChecker>::coverage;
    let _: fn(&models::invariants::InvariantChecker, models::time::Instant) -> Vec<models::invariants::InvariantReport> = <models::invariants::InvariantChecker>::finish;
    let _: fn(&models::invariants::InvariantChecker, models::time::Instant) -> Vec<models::invariants::InvariantReport> = <models::invariants::InvariantChecker>::break_off;
    { fn pin(it: Box<models::invariants::InvariantChecker>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__InvariantReport() {
    use models::invariants::InvariantReport as It;
    fields!(It { law: models::invariants::Invariant, name: &'static str, source: &'static str, judged: u64, permitted: u64, notes: Vec<String>, outcome: models::invariants::Outcome, longest_wait: Option<models::time::Span> });
    all_fields!("models::invariants::InvariantReport", It { law: _, name: _, source: _, judged: _, permitted: _, notes: _, outcome: _, longest_wait: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::InvariantReport>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__Lag() {
    use models::invariants::Lag as It;
    fields!(It { records: u64, age: models::time::Span });
    all_fields!("models::invariants::Lag", It { records: _, age: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::Lag>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__MirrorChecker() {
    use models::invariants::MirrorChecker as It;
    let _: fn(models::invariants::MirrorInfo) -> models::invariants::MirrorChecker = <models::invariants::MirrorChecker>::new;
    let _: fn(models::invariants::MirrorChecker, bool) -> models::invariants::MirrorChecker = <models::invariants::MirrorChecker>::without_workers;
    let _: fn(&mut models::invariants::MirrorChecker, &models::observation::Observed) = <models::invariants::MirrorChecker>::observe_source;
    let _: fn(&mut models::invariants::MirrorChecker, &models::observation::Observed) = <models::invariants::MirrorChecker>::observe_reader;
    let _: fn(&mut models::invariants::MirrorChecker, &models::observation::Observed) = <models::invariants::MirrorChecker>::observe_worker;
    let _: fn(&mut models::invariants::MirrorChecker, models::time::Instant) = <models::invariants::MirrorChecker>::look;
    let _: fn(&mut models::invariants::MirrorChecker) = <models::invariants::MirrorChecker>::on_permanent_fault;
    let _: fn(&mut models::invariants::MirrorChecker, models::time::Instant) = <models::invariants::MirrorChecker>::recovery_begins;
    let _: fn(&mut models::invariants::MirrorChecker, models::time::Instant) = <models::invariants::MirrorChecker>::quiet_begins;
    let _: fn(&models::invariants::MirrorChecker, models::time::Instant) -> bool = <models::invariants::MirrorChecker>::is_caught_up;
    let _: fn(&models::invariants::MirrorChecker) -> bool = <models::invariants::MirrorChecker>::has_everything;
    let _: fn(&models::invariants::MirrorChecker) -> Option<models::time::Instant> = <models::invariants::MirrorChecker>::deadline;
    let _: fn(&models::invariants::MirrorChecker) -> bool = <models::invariants::MirrorChecker>::is_broken;
    let _: fn(models::invariants::MirrorChecker, models::time::Instant, bool) -> (Vec<models::invariants::InvariantReport>, models::invariants::MirrorFigures) = <models::invariants::MirrorChecker>::finish;
    { fn pin(it: Box<models::invariants::MirrorChecker>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__MirrorFigures() {
    use models::invariants::MirrorFigures as It;
    fields!(It { copied: u64, duplicates: u64, missing: u64, lag: Vec<(models::time::Instant, models::invariants::Lag)>, heartbeats: models::invariants::Heartbeats });
    all_fields!("models::invariants::MirrorFigures", It { copied: _, duplicates: _, missing: _, lag: _, heartbeats: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::MirrorFigures>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__MirrorInfo() {
    use models::invariants::MirrorInfo as It;
    fields!(It { partitions: Vec<models::id::TopicPartition>, copies: Vec<models::id::TopicPartition>, keeps_names_in: Option<models::id::ClusterId>, most_records: Option<u64>, longest: Option<models::time::Span>, lag_max: u64, translated_within: models::time::Span, recovery: models::time::Span, known_breaches: Vec<models::invariants::Invariant>, start: models::time::Instant });
    all_fields!("models::invariants::MirrorInfo", It { partitions: _, copies: _, keeps_names_in: _, most_records: _, longest: _, lag_max: _, translated_within: _, recovery: _, known_breaches: _, start: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::MirrorInfo>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__NOT_CHECKED() {
    has_type!(models::invariants::NOT_CHECKED, &'static [(&'static str, &'static str)]);
}
fn models__invariants__OperationsInfo() {
    use models::invariants::OperationsInfo as It;
    fields!(It { batch_bytes: u64, metadata_max_age: models::time::Span, caps_min_isr: bool, fetches_by_name: bool, metadata_version: Option<faultline_types::kafka::kraft::metadata_version::MetadataVersion> });
    all_fields!("models::invariants::OperationsInfo", It { batch_bytes: _, metadata_max_age: _, caps_min_isr: _, fetches_by_name: _, metadata_version: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::OperationsInfo>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__Outcome() {
    use models::invariants::Outcome as It;
    fields!(It::Broken { 0: models::invariants::Violation });
    fields!(It::NotJudged { 0: &'static str });
    all_variants!("models::invariants::Outcome", It::Held, It::Broken(_), It::NotExercised, It::NotJudged(_));
    { fn pin(it: Box<models::invariants::Outcome>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__PartitionInfo() {
    use models::invariants::PartitionInfo as It;
    fields!(It { partition: models::id::TopicPartition, replication_factor: u32 });
    all_fields!("models::invariants::PartitionInfo", It { partition: _, replication_factor: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::PartitionInfo>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__Permit() {
    use models::invariants::Permit as It;
    all_variants!("models::invariants::Permit", It::AcksNone, It::AcksLeader, It::UncleanElection, It::LastReplicaStanding, It::IsrChangeAcrossRestart, It::LossyRestarts, It::NotIdempotent, It::AtLeastOnce, It::NoForceSync, It::LeaderWritesIsr, It::KnownBreach, It::ForgetfulQuorum, It::LastKnownLeader, It::VotersLost, It::LossyTarget, It::NoSurvivingQuorum, It::TooFewSurvivingReplicas, It::PermanentlyDegraded, It::ManualElection, It::TopicRecreated, It::FetchByName, It::DuplicateBrokerId, It::Throttled, It::MinIsrAboveReplicas, It::NeededBrokerGone, It::MissedStopReplica, It::UnannouncedConfig, It::UnknownProducer, It::NoWriteIsolation, It::TopicDeletedInTransaction, It::InstanceIdTaken, It::NoTruncationCheck);
    let _: fn(models::invariants::Permit) -> &'static str = <models::invariants::Permit>::reason;
    { fn pin(it: Box<models::invariants::Permit>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__ProcessInfo() {
    use models::invariants::ProcessInfo as It;
    fields!(It { kind: models::invariants::ProcessKind, host: models::id::HostId, wanted: bool });
    all_fields!("models::invariants::ProcessInfo", It { kind: _, host: _, wanted: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::ProcessInfo>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__ProcessKind() {
    use models::invariants::ProcessKind as It;
    fields!(It::ZooKeeper { 0: models::id::Sid });
    fields!(It::Broker { 0: models::id::BrokerId });
    fields!(It::Controller { 0: models::id::BrokerId });
    all_variants!("models::invariants::ProcessKind", It::ZooKeeper(_), It::Broker(_), It::Controller(_), It::Producer, It::Consumer, It::Admin, It::Session, It::Elsewhere);
    { fn pin(it: Box<models::invariants::ProcessKind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__ServiceLevels() {
    use models::invariants::ServiceLevels as It;
    fields!(It { partitions: u64, written: u64, detect: Option<models::time::Span>, failovers: u64, never_recovered: u64, failover_p50: models::time::Span, failover_p99: models::time::Span, failover_max: models::time::Span, unavailable_max: models::time::Span, unavailable_sum: models::time::Span, replication_lag: models::time::Span, under_replicated: models::time::Span, under_min_isr: models::time::Span, stale_read_max: models::time::Span, stale_read_p99: models::time::Span });
    all_fields!("models::invariants::ServiceLevels", It { partitions: _, written: _, detect: _, failovers: _, never_recovered: _, failover_p50: _, failover_p99: _, failover_max: _, unavailable_max: _, unavailable_sum: _, replication_lag: _, under_replicated: _, under_min_isr: _, stale_read_max: _, stale_read_p99: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::ServiceLevels>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__StoreSummary() {
    use models::invariants::StoreSummary as It;
    fields!(It { registered: u64, under_replicated: u64, under_min_isr: u64, offline: u64, registrations: u64, sessions_expired: u64, leader_changes: u64, isr_shrinks: u64 });
    all_fields!("models::invariants::StoreSummary", It { registered: _, under_replicated: _, under_min_isr: _, offline: _, registrations: _, sessions_expired: _, leader_changes: _, isr_shrinks: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::StoreSummary>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__TransactionsInfo() {
    use models::invariants::TransactionsInfo as It;
    fields!(It { longest: models::time::Span, transforms: Vec<models::id::Group> });
    all_fields!("models::invariants::TransactionsInfo", It { longest: _, transforms: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::TransactionsInfo>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__Unmet() {
    use models::invariants::Unmet as It;
    fields!(It { law: models::invariants::Invariant, what: String, since: models::time::Instant });
    all_fields!("models::invariants::Unmet", It { law: _, what: _, since: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::Unmet>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__Violation() {
    use models::invariants::Violation as It;
    fields!(It { law: models::invariants::Invariant, at: models::time::Instant, process: models::id::ProcessId, what: String, state: String });
    all_fields!("models::invariants::Violation", It { law: _, at: _, process: _, what: _, state: _ }, It { ..any() });
    { fn pin(it: Box<models::invariants::Violation>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__invariants__Visibility() {
    use models::invariants::Visibility as It;
    has_type!(<models::invariants::Visibility>::CLIENTS, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::GROUPS, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::ZNODES, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::TRANSACTIONS, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::ENSEMBLE, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::BROKERS, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::REPLICAS, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::PROCESSES, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::ROLES, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::SERVED, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::METADATA_LOG, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::FINAL_LOGS, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::MEMBERS, models::invariants::Visibility);
    has_type!(<models::invariants::Visibility>::WORKERS, models::invariants::Visibility);
    { const fn pin() -> models::invariants::Visibility { let _: fn() -> models::invariants::Visibility = <models::invariants::Visibility>::empty; <models::invariants::Visibility>::empty() } }
    { const fn pin() -> models::invariants::Visibility { let _: fn() -> models::invariants::Visibility = <models::invariants::Visibility>::all; <models::invariants::Visibility>::all() } }
    { const fn pin(a0: &models::invariants::Visibility) -> u16 { let _: fn(&models::invariants::Visibility) -> u16 = <models::invariants::Visibility>::bits; <models::invariants::Visibility>::bits(a0) } }
    { const fn pin(a0: u16) -> Option<models::invariants::Visibility> { let _: fn(u16) -> Option<models::invariants::Visibility> = <models::invariants::Visibility>::from_bits; <models::invariants::Visibility>::from_bits(a0) } }
    { const fn pin(a0: u16) -> models::invariants::Visibility { let _: fn(u16) -> models::invariants::Visibility = <models::invariants::Visibility>::from_bits_truncate; <models::invariants::Visibility>::from_bits_truncate(a0) } }
    { const fn pin(a0: u16) -> models::invariants::Visibility { let _: fn(u16) -> models::invariants::Visibility = <models::invariants::Visibility>::from_bits_retain; <models::invariants::Visibility>::from_bits_retain(a0) } }
    let _: fn(&str) -> Option<models::invariants::Visibility> = <models::invariants::Visibility>::from_name;
    { const fn pin(a0: &models::invariants::Visibility) -> bool { let _: fn(&models::invariants::Visibility) -> bool = <models::invariants::Visibility>::is_empty; <models::invariants::Visibility>::is_empty(a0) } }
    { const fn pin(a0: &models::invariants::Visibility) -> bool { let _: fn(&models::invariants::Visibility) -> bool = <models::invariants::Visibility>::is_all; <models::invariants::Visibility>::is_all(a0) } }
    { const fn pin(a0: &models::invariants::Visibility, a1: models::invariants::Visibility) -> bool { let _: fn(&models::invariants::Visibility, models::invariants::Visibility) -> bool = <models::invariants::Visibility>::intersects; <models::invariants::Visibility>::intersects(a0, a1) } }
    { const fn pin(a0: &models::invariants::Visibility, a1: models::invariants::Visibility) -> bool { let _: fn(&models::invariants::Visibility, models::invariants::Visibility) -> bool = <models::invariants::Visibility>::contains; <models::invariants::Visibility>::contains(a0, a1) } }
    let _: fn(&mut models::invariants::Visibility, models::invariants::Visibility) = <models::invariants::Visibility>::insert;
    let _: fn(&mut models::invariants::Visibility, models::invariants::Visibility) = <models::invariants::Visibility>::remove;
    let _: fn(&mut models::invariants::Visibility, models::invariants::Visibility) = <models::invariants::Visibility>::toggle;
    let _: fn(&mut models::invariants::Visibility, models::invariants::Visibility, bool) = <models::invariants::Visibility>::set;
    { const fn pin(a0: models::invariants::Visibility, a1: models::invariants::Visibility) -> models::invariants::Visibility { let _: fn(models::invariants::Visibility, models::invariants::Visibility) -> models::invariants::Visibility = <models::invariants::Visibility>::intersection; <models::invariants::Visibility>::intersection(a0, a1) } }
    { const fn pin(a0: models::invariants::Visibility, a1: models::invariants::Visibility) -> models::invariants::Visibility { let _: fn(models::invariants::Visibility, models::invariants::Visibility) -> models::invariants::Visibility = <models::invariants::Visibility>::union; <models::invariants::Visibility>::union(a0, a1) } }
    { const fn pin(a0: models::invariants::Visibility, a1: models::invariants::Visibility) -> models::invariants::Visibility { let _: fn(models::invariants::Visibility, models::invariants::Visibility) -> models::invariants::Visibility = <models::invariants::Visibility>::difference; <models::invariants::Visibility>::difference(a0, a1) } }
    { const fn pin(a0: models::invariants::Visibility, a1: models::invariants::Visibility) -> models::invariants::Visibility { let _: fn(models::invariants::Visibility, models::invariants::Visibility) -> models::invariants::Visibility = <models::invariants::Visibility>::symmetric_difference; <models::invariants::Visibility>::symmetric_difference(a0, a1) } }
    { const fn pin(a0: models::invariants::Visibility) -> models::invariants::Visibility { let _: fn(models::invariants::Visibility) -> models::invariants::Visibility = <models::invariants::Visibility>::complement; <models::invariants::Visibility>::complement(a0) } }
    { const fn pin(a0: &models::invariants::Visibility) -> bitflags::iter::Iter<models::invariants::Visibility> { let _: fn(&models::invariants::Visibility) -> bitflags::iter::Iter<models::invariants::Visibility> = <models::invariants::Visibility>::iter; <models::invariants::Visibility>::iter(a0) } }
    { const fn pin(a0: &models::invariants::Visibility) -> bitflags::iter::IterNames<models::invariants::Visibility> { let _: fn(&models::invariants::Visibility) -> bitflags::iter::IterNames<models::invariants::Visibility> = <models::invariants::Visibility>::iter_names; <models::invariants::Visibility>::iter_names(a0) } }
    { fn pin(it: Box<models::invariants::Visibility>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + bitflags::Flags<Bits = u16> + std::fmt::Binary + std::fmt::Debug + std::fmt::LowerHex + std::fmt::Octal + std::fmt::UpperHex + std::iter::Extend<models::invariants::Visibility> + std::iter::FromIterator<models::invariants::Visibility> + std::iter::IntoIterator<Item = models::invariants::Visibility, IntoIter = bitflags::iter::Iter<models::invariants::Visibility>> + std::ops::BitAnd<Output = models::invariants::Visibility> + std::ops::BitAndAssign + std::ops::BitOr<Output = models::invariants::Visibility> + std::ops::BitOrAssign + std::ops::BitXor<Output = models::invariants::Visibility> + std::ops::BitXorAssign + std::ops::Not<Output = models::invariants::Visibility> + std::ops::Sub<Output = models::invariants::Visibility> + std::ops::SubAssign + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__Addresses() {
    has_type!(*any::<&models::kafka::Addresses>(), std::sync::Arc<std::collections::BTreeMap<models::id::BrokerId, models::id::Address>>);
}
fn models__kafka__Racks() {
    has_type!(*any::<&models::kafka::Racks>(), std::sync::Arc<std::collections::BTreeMap<models::id::BrokerId, models::kafka::config::Text>>);
}
fn models__kafka__Timer() {
    use models::kafka::Timer as It;
    fields!(It::Channel { 0: models::kafka::channel::ChannelTimer });
    fields!(It::Broker { 0: models::kafka::broker::BrokerTimer });
    fields!(It::Controller { 0: models::kafka::controller::ControllerTimer });
    fields!(It::Replica { 0: models::kafka::replica::ReplicaTimer });
    fields!(It::Client { 0: models::kafka::client::ClientTimer });
    fields!(It::Kraft { 0: models::kafka::kraft::KraftTimer });
    all_variants!("models::kafka::Timer", It::Channel(_), It::Broker(_), It::Controller(_), It::Replica(_), It::Client(_), It::Kraft(_));
    { fn pin(it: Box<models::kafka::Timer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__answers__Answers() {
    use models::kafka::answers::Answers as It;
    let _: fn(&mut models::kafka::answers::Answers, &mut models::world::Ctx<'_>, models::kafka::protocol::Origin, models::kafka::protocol::Response) = <models::kafka::answers::Answers>::send;
    let _: fn(&mut models::kafka::answers::Answers, &mut models::world::Ctx<'_>, models::id::ConnId) = <models::kafka::answers::Answers>::hang_up;
    let _: fn(&mut models::kafka::answers::Answers) -> Option<models::kafka::answers::Settled> = <models::kafka::answers::Answers>::next_settled;
    { fn pin(it: Box<models::kafka::answers::Answers>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__answers__Settled() {
    use models::kafka::answers::Settled as It;
    fields!(It::Answered { 0: models::kafka::protocol::Origin });
    fields!(It::HungUp { 0: models::id::ConnId });
    all_variants!("models::kafka::answers::Settled", It::Answered(_), It::HungUp(_));
    { fn pin(it: Box<models::kafka::answers::Settled>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__broker__Broker() {
    use models::kafka::broker::Broker as It;
    let _: fn(&models::kafka::broker::Broker) -> bool = <models::kafka::broker::Broker>::is_active_controller;
    let _: fn(&mut models::kafka::broker::Broker) = <models::kafka::broker::Broker>::damage_indexes;
    let _: fn(&models::kafka::broker::Broker) -> bool = <models::kafka::broker::Broker>::has_offline_log_dir;
    let _: fn(&models::kafka::broker::Broker) -> bool = <models::kafka::broker::Broker>::is_serving;
    let _: fn(models::kafka::broker::BrokerSpec) -> models::kafka::broker::Broker = <models::kafka::broker::Broker>::new;
    let _: fn(models::kafka::broker::Broker) -> models::kafka::broker::Broker = <models::kafka::broker::Broker>::with_random_timer_phase;
    let _: fn(&mut models::kafka::broker::Broker) = <models::kafka::broker::Broker>::expect_operations;
    let _: fn(&mut models::kafka::broker::Broker, models::kafka::broker::BrokerSpec, std::sync::Arc<str>) = <models::kafka::broker::Broker>::install;
    { fn pin(it: Box<models::kafka::broker::Broker>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + models::process::Process<Message = models::world::Message, Timer = models::world::Timer> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__broker__BrokerSpec() {
    use models::kafka::broker::BrokerSpec as It;
    fields!(It { config: std::sync::Arc<models::kafka::config::BrokerConfig>, zookeeper: std::sync::Arc<[models::id::Address]>, addresses: models::kafka::Addresses, racks: models::kafka::Racks, defects: models::defect::Defects, release: Option<models::kafka::release::KafkaRelease>, quorum: Option<std::sync::Arc<models::kafka::kraft::raft::RaftSpec>>, thread_delay: models::time::Span });
    all_fields!("models::kafka::broker::BrokerSpec", It { config: _, zookeeper: _, addresses: _, racks: _, defects: _, release: _, quorum: _, thread_delay: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::broker::BrokerSpec>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__broker__BrokerTimer() {
    use models::kafka::broker::BrokerTimer as It;
    fields!(It::ControllerLookup { 0: u8 });
    fields!(It::CreateTopicsTimeout { 0: u32 });
    fields!(It::Transaction { 0: models::kafka::transaction::TxnTimer });
    all_variants!("models::kafka::broker::BrokerTimer", It::RetryRegistration, It::ZkAuthFailed, It::ZkReinitialize, It::ZkConnectDeadline, It::ControllerLookup(_), It::ControlledShutdownRetry, It::IsrRetry, It::GroupExpiry, It::IsrChangePropagation, It::CreateTopicsTimeout(_), It::ZkPing, It::OperationsBegin, It::Transaction(_));
    { fn pin(it: Box<models::kafka::broker::BrokerTimer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__channel__AwaitReady() {
    use models::kafka::channel::AwaitReady as It;
    fields!(It { socket_timeout: models::time::Span, request_timeout: models::time::Span });
    all_fields!("models::kafka::channel::AwaitReady", It { socket_timeout: _, request_timeout: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::channel::AwaitReady>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__channel__Channel() {
    use models::kafka::channel::Channel as It;
    let _: fn(models::kafka::channel::ChannelId, Option<models::id::BrokerId>, models::id::Address, models::kafka::channel::ChannelLimits) -> models::kafka::channel::Channel = <models::kafka::channel::Channel>::new;
    let _: fn(models::kafka::channel::Channel, models::time::Span) -> models::kafka::channel::Channel = <models::kafka::channel::Channel>::discovering_versions;
    let _: fn(&models::kafka::channel::Channel) -> models::id::Address = <models::kafka::channel::Channel>::to;
    let _: fn(&models::kafka::channel::Channel) -> Option<models::id::ConnId> = <models::kafka::channel::Channel>::conn;
    let _: fn(&models::kafka::channel::Channel) -> bool = <models::kafka::channel::Channel>::is_connected;
    let _: fn(&models::kafka::channel::Channel) -> bool = <models::kafka::channel::Channel>::is_idle;
    let _: fn(&models::kafka::channel::Channel) -> usize = <models::kafka::channel::Channel>::in_flight;
    let _: fn(&mut models::kafka::channel::Channel, &mut models::world::Ctx<'_>) -> bool = <models::kafka::channel::Channel>::ready;
    let _: fn(&mut models::kafka::channel::Channel, &mut models::world::Ctx<'_>, models::kafka::protocol::Request, models::time::Span) -> u32 = <models::kafka::channel::Channel>::send;
    let _: fn(&mut models::kafka::channel::Channel, &mut models::world::Ctx<'_>, models::kafka::protocol::Request) -> u32 = <models::kafka::channel::Channel>::send_without_answer;
    let _: fn(&mut models::kafka::channel::Channel, &mut models::world::Ctx<'_>, models::kafka::channel::ConnInput) -> models::kafka::channel::ChannelEvent = <models::kafka::channel::Channel>::on_input;
    let _: fn(&mut models::kafka::channel::Channel, &mut models::world::Ctx<'_>, models::id::ConnId) -> models::kafka::channel::ChannelEvent = <models::kafka::channel::Channel>::on_opened;
    let _: fn(&mut models::kafka::channel::Channel, &mut models::world::Ctx<'_>, models::id::ConnId, models::process::CloseReason) -> models::kafka::channel::ChannelEvent = <models::kafka::channel::Channel>::on_closed;
    let _: fn(&mut models::kafka::channel::Channel, &mut models::world::Ctx<'_>, models::id::ConnId, models::kafka::protocol::Frame) -> models::kafka::channel::ChannelEvent = <models::kafka::channel::Channel>::on_frame;
    let _: fn(&mut models::kafka::channel::Channel, &mut models::world::Ctx<'_>, models::kafka::channel::ChannelTimerKind) -> models::kafka::channel::ChannelEvent = <models::kafka::channel::Channel>::on_timer;
    let _: fn(&mut models::kafka::channel::Channel, &mut models::world::Ctx<'_>) -> models::kafka::channel::ChannelEvent = <models::kafka::channel::Channel>::disconnect;
    let _: fn(&mut models::kafka::channel::Channel, &mut models::world::Ctx<'_>) = <models::kafka::channel::Channel>::shut;
    { fn pin(it: Box<models::kafka::channel::Channel>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__channel__ChannelEvent() {
    use models::kafka::channel::ChannelEvent as It;
    fields!(It::Response { correlation: u32, response: models::kafka::protocol::Response });
    fields!(It::Disconnected { failed: Vec<u32>, timed_out: bool });
    all_variants!("models::kafka::channel::ChannelEvent", It::Connected, It::Response { correlation: _, response: _ }, It::Disconnected { failed: _, timed_out: _ }, It::MayReconnect, It::Nothing);
    { fn pin(it: Box<models::kafka::channel::ChannelEvent>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__channel__ChannelId() {
    use models::kafka::channel::ChannelId as It;
    fields!(It::ControllerTo { 0: models::id::BrokerId });
    fields!(It::Fetcher { 0: models::id::BrokerId, 1: u16 });
    fields!(It::ToController { 0: u8 });
    fields!(It::Client { 0: models::kafka::client::ClientId, 1: models::id::BrokerId });
    fields!(It::Coordinator { 0: models::kafka::client::ClientId, 1: models::id::BrokerId });
    fields!(It::Bootstrap { 0: models::kafka::client::ClientId, 1: u16 });
    fields!(It::Quorum { 0: models::id::BrokerId });
    fields!(It::Transaction { 0: models::kafka::transaction::TxnChannel, 1: models::id::BrokerId });
    all_variants!("models::kafka::channel::ChannelId", It::ControllerTo(_), It::Fetcher(_, _), It::ToController(_), It::Client(_, _), It::Coordinator(_, _), It::Bootstrap(_, _), It::Quorum(_), It::Transaction(_, _));
    { fn pin(it: Box<models::kafka::channel::ChannelId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__channel__ChannelLimits() {
    use models::kafka::channel::ChannelLimits as It;
    fields!(It { setup_timeout: models::time::Span, setup_timeout_max: models::time::Span, backoff: models::time::Span, backoff_max: models::time::Span, max_in_flight: usize, blocking: Option<models::kafka::channel::AwaitReady> });
    all_fields!("models::kafka::channel::ChannelLimits", It { setup_timeout: _, setup_timeout_max: _, backoff: _, backoff_max: _, max_in_flight: _, blocking: _ }, It { ..any() });
    let _: fn(&models::kafka::config::BrokerConfig, models::time::Span, models::time::Span) -> models::kafka::channel::ChannelLimits = <models::kafka::channel::ChannelLimits>::of_blocking_thread;
    { fn pin(it: Box<models::kafka::channel::ChannelLimits>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__channel__ChannelTimer() {
    use models::kafka::channel::ChannelTimer as It;
    fields!(It { channel: models::kafka::channel::ChannelId, kind: models::kafka::channel::ChannelTimerKind });
    all_fields!("models::kafka::channel::ChannelTimer", It { channel: _, kind: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::channel::ChannelTimer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__channel__ChannelTimerKind() {
    use models::kafka::channel::ChannelTimerKind as It;
    fields!(It::SetupTimeout { 0: models::id::ConnId });
    fields!(It::VersionsTimeout { 0: models::id::ConnId });
    all_variants!("models::kafka::channel::ChannelTimerKind", It::SetupTimeout(_), It::RequestTimeout, It::Backoff, It::VersionsTimeout(_));
    { fn pin(it: Box<models::kafka::channel::ChannelTimerKind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__channel__ConnInput() {
    use models::kafka::channel::ConnInput as It;
    fields!(It::Opened { 0: models::id::ConnId });
    fields!(It::Frame { 0: models::id::ConnId, 1: models::kafka::protocol::Frame });
    fields!(It::Closed { 0: models::id::ConnId, 1: models::process::CloseReason });
    all_variants!("models::kafka::channel::ConnInput", It::Opened(_), It::Frame(_, _), It::Closed(_, _));
    let _: fn(&models::kafka::channel::ConnInput) -> models::id::ConnId = <models::kafka::channel::ConnInput>::conn;
    { fn pin(it: Box<models::kafka::channel::ConnInput>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__API_TIMEOUT() {
    has_type!(models::kafka::client::API_TIMEOUT, models::time::Span);
}
fn models__kafka__client__AdminClient() {
    use models::kafka::client::AdminClient as It;
    let _: fn(models::kafka::client::AdminSpec) -> models::kafka::client::AdminClient = <models::kafka::client::AdminClient>::new;
    let _: fn(models::kafka::client::AdminClient, Vec<faultline_types::kafka::admin::TopicDefinition>) -> models::kafka::client::AdminClient = <models::kafka::client::AdminClient>::with_topics;
    let _: fn(&mut models::kafka::client::AdminClient, faultline_types::kafka::admin::AdminRequest) = <models::kafka::client::AdminClient>::submit;
    let _: fn(&models::kafka::client::AdminClient) -> bool = <models::kafka::client::AdminClient>::has_submitted;
    let _: for<'this> fn(&'this models::kafka::client::AdminClient) -> Option<&'this faultline_types::kafka::admin::AdminResponse> = <models::kafka::client::AdminClient>::result;
    let _: fn(&models::kafka::client::AdminClient) -> bool = <models::kafka::client::AdminClient>::is_done;
    { fn pin(it: Box<models::kafka::client::AdminClient>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + models::process::Process<Message = models::world::Message, Timer = models::world::Timer> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__AdminSpec() {
    use models::kafka::client::AdminSpec as It;
    fields!(It { bootstrap: models::kafka::Addresses, zookeeper: std::sync::Arc<[models::id::Address]>, brokers_expected: usize, topics: Vec<(models::id::Topic, u16, u16)>, start_after: models::time::Span });
    all_fields!("models::kafka::client::AdminSpec", It { bootstrap: _, zookeeper: _, brokers_expected: _, topics: _, start_after: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::client::AdminSpec>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__ClientId() {
    use models::kafka::client::ClientId as It;
    fields!(It { 0: u8 });
    all_fields!("models::kafka::client::ClientId", It(_), It { ..any() });
    { fn pin(it: Box<models::kafka::client::ClientId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__ClientSpec() {
    use models::kafka::client::ClientSpec as It;
    { fn pin<C>(_: &models::kafka::client::ClientSpec::<C>) { fields!(It::<C> { number: models::kafka::client::ClientId, config: std::sync::Arc<C>, bootstrap: models::kafka::Addresses, partitions: std::sync::Arc<[models::id::TopicPartition]>, defects: models::defect::Defects }); } }
    { fn pin<C>(_: &models::kafka::client::ClientSpec::<C>) { all_fields!("models::kafka::client::ClientSpec", It::<C> { number: _, config: _, bootstrap: _, partitions: _, defects: _ }, It::<C> { ..any() }); } }
    { fn pin<C: Clone>(it: Box<models::kafka::client::ClientSpec<C>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<C: Eq>(it: Box<models::kafka::client::ClientSpec<C>>) -> Box<impl ?Sized + Eq> { it } }
    { fn pin<C: PartialEq>(it: Box<models::kafka::client::ClientSpec<C>>) -> Box<impl ?Sized + PartialEq> { it } }
    { fn pin<C: std::fmt::Debug>(it: Box<models::kafka::client::ClientSpec<C>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<C: std::hash::Hash>(it: Box<models::kafka::client::ClientSpec<C>>) -> Box<impl ?Sized + std::hash::Hash> { it } }
    { fn pin<C>(it: Box<models::kafka::client::ClientSpec<C>>) -> Box<impl ?Sized + Unpin> { it } }
    { fn pin<C>(it: Box<models::kafka::client::ClientSpec<C>>) -> Box<impl ?Sized + Send + Sync> where C: Sync + Send { it } }
    { fn pin<C>(it: Box<models::kafka::client::ClientSpec<C>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe + std::panic::UnwindSafe> where C: std::panic::RefUnwindSafe { it } }
}
fn models__kafka__client__ClientTimer() {
    use models::kafka::client::ClientTimer as It;
    fields!(It::Wake { 0: models::kafka::client::ClientId, 1: models::kafka::client::Wake });
    all_variants!("models::kafka::client::ClientTimer", It::Application, It::DeleteController, It::EndOffsets, It::Wake(_, _), It::Burst, It::Operator, It::Script);
    { fn pin(it: Box<models::kafka::client::ClientTimer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__Consumer() {
    use models::kafka::client::Consumer as It;
    let _: fn(models::kafka::client::ConsumerSpec) -> models::kafka::client::Consumer = <models::kafka::client::Consumer>::new;
    let _: fn(models::kafka::client::Consumer) -> models::kafka::client::Consumer = <models::kafka::client::Consumer>::closing_on_sigterm;
    let _: fn(models::kafka::client::Consumer, models::kafka::client::TransformSpec) -> models::kafka::client::Consumer = <models::kafka::client::Consumer>::transforming;
    let _: fn(&mut models::kafka::client::Consumer) = <models::kafka::client::Consumer>::commit_at_once;
    let _: fn(&models::kafka::client::Consumer) -> bool = <models::kafka::client::Consumer>::is_drained;
    { const fn pin(a0: &mut models::kafka::client::Consumer) { let _: fn(&mut models::kafka::client::Consumer) = <models::kafka::client::Consumer>::expect_operations; <models::kafka::client::Consumer>::expect_operations(a0) } }
    { fn pin(a0: &models::kafka::client::Consumer) -> (impl std::iter::Iterator<Item = models::id::TopicPartition>) { <models::kafka::client::Consumer>::readable_partitions(a0) } }
    { const fn pin(a0: &mut models::kafka::client::Consumer, a1: bool) { let _: fn(&mut models::kafka::client::Consumer, bool) = <models::kafka::client::Consumer>::set_bootstrap_redirected; <models::kafka::client::Consumer>::set_bootstrap_redirected(a0, a1) } }
    { const fn pin(a0: &mut models::kafka::client::Consumer, a1: bool) { let _: fn(&mut models::kafka::client::Consumer, bool) = <models::kafka::client::Consumer>::name_leads_elsewhere; <models::kafka::client::Consumer>::name_leads_elsewhere(a0, a1) } }
    let _: fn(&models::kafka::client::Consumer, models::id::TopicPartition) -> Option<u64> = <models::kafka::client::Consumer>::position;
    let _: fn(&models::kafka::client::Consumer, models::id::TopicPartition) -> bool = <models::kafka::client::Consumer>::reads;
    { fn pin(it: Box<models::kafka::client::Consumer>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + models::process::Process<Message = models::world::Message, Timer = models::world::Timer> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__ConsumerSpec() {
    use models::kafka::client::ConsumerSpec as It;
    fields!(It { config: std::sync::Arc<models::kafka::config::ConsumerConfig>, bootstrap: models::kafka::Addresses, partitions: std::sync::Arc<[models::id::TopicPartition]>, subscribed: models::kafka::client::Subscribed, start_after: models::time::Span, end_offsets_every: Option<models::time::Span>, defects: models::defect::Defects });
    all_fields!("models::kafka::client::ConsumerSpec", It { config: _, bootstrap: _, partitions: _, subscribed: _, start_after: _, end_offsets_every: _, defects: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::client::ConsumerSpec>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__Fetched() {
    use models::kafka::client::Fetched as It;
    fields!(It { partition: models::id::TopicPartition, base_offset: u64, values: std::sync::Arc<[models::id::ValueId]> });
    all_fields!("models::kafka::client::Fetched", It { partition: _, base_offset: _, values: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::client::Fetched>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__KafkaConsumer() {
    use models::kafka::client::KafkaConsumer as It;
    let _: fn(&mut models::kafka::client::KafkaConsumer, &mut models::world::Ctx<'_>) = <models::kafka::client::KafkaConsumer>::ask_end_offsets;
    let _: fn(models::kafka::client::ClientSpec<models::kafka::config::ConsumerConfig>, &models::kafka::client::Subscribed) -> models::kafka::client::KafkaConsumer = <models::kafka::client::KafkaConsumer>::new;
    let _: fn(models::kafka::client::KafkaConsumer) -> models::kafka::client::KafkaConsumer = <models::kafka::client::KafkaConsumer>::with_buffer;
    let _: fn(&mut models::kafka::client::KafkaConsumer, models::id::TopicPartition, u64) = <models::kafka::client::KafkaConsumer>::seek;
    let _: fn(&mut models::kafka::client::KafkaConsumer) -> Vec<models::kafka::client::Fetched> = <models::kafka::client::KafkaConsumer>::take_records;
    let _: fn(&models::kafka::client::KafkaConsumer) -> bool = <models::kafka::client::KafkaConsumer>::has_metadata;
    let _: fn(&models::kafka::client::KafkaConsumer) -> bool = <models::kafka::client::KafkaConsumer>::knows_the_cluster;
    let _: fn(&models::kafka::client::KafkaConsumer, &models::world::In) -> bool = <models::kafka::client::KafkaConsumer>::takes;
    let _: fn(&mut models::kafka::client::KafkaConsumer, &mut models::world::Ctx<'_>) = <models::kafka::client::KafkaConsumer>::close;
    let _: fn(&models::kafka::client::KafkaConsumer, models::id::TopicPartition) -> Option<u64> = <models::kafka::client::KafkaConsumer>::position;
    let _: fn(&models::kafka::client::KafkaConsumer, models::id::TopicPartition) -> Option<(models::time::Instant, u64)> = <models::kafka::client::KafkaConsumer>::last_end_offset;
    let _: fn(&models::kafka::client::KafkaConsumer, models::id::TopicPartition) -> Option<(models::time::Instant, u64)> = <models::kafka::client::KafkaConsumer>::told_end;
    let _: fn(&models::kafka::client::KafkaConsumer, models::id::TopicPartition) -> bool = <models::kafka::client::KafkaConsumer>::reads;
    let _: for<'this> fn(&'this models::kafka::client::KafkaConsumer) -> &'this [models::id::TopicPartition] = <models::kafka::client::KafkaConsumer>::assignment;
    let _: fn(&mut models::kafka::client::KafkaConsumer, &mut models::world::Ctx<'_>) = <models::kafka::client::KafkaConsumer>::start;
    let _: fn(&mut models::kafka::client::KafkaConsumer, &mut models::world::Ctx<'_>, models::world::In) = <models::kafka::client::KafkaConsumer>::on_input;
    let _: fn(&mut models::kafka::client::KafkaConsumer, &mut models::world::Ctx<'_>) = <models::kafka::client::KafkaConsumer>::run;
    { fn pin(it: Box<models::kafka::client::KafkaConsumer>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__KafkaProducer() {
    use models::kafka::client::KafkaProducer as It;
    let _: fn(&mut models::kafka::client::KafkaProducer, &mut models::world::Ctx<'_>) = <models::kafka::client::KafkaProducer>::run;
    let _: fn(models::kafka::client::ClientSpec<models::kafka::config::ProducerConfig>, bool) -> models::kafka::client::KafkaProducer = <models::kafka::client::KafkaProducer>::new;
    let _: fn(models::kafka::client::KafkaProducer) -> models::kafka::client::KafkaProducer = <models::kafka::client::KafkaProducer>::with_results;
    let _: fn(&mut models::kafka::client::KafkaProducer, &mut models::world::Ctx<'_>) = <models::kafka::client::KafkaProducer>::start;
    let _: fn(&mut models::kafka::client::KafkaProducer, &mut models::world::Ctx<'_>) = <models::kafka::client::KafkaProducer>::close;
    let _: for<'this> fn(&'this models::kafka::client::KafkaProducer) -> &'this std::sync::Arc<[models::id::TopicPartition]> = <models::kafka::client::KafkaProducer>::partitions;
    let _: fn(&mut models::kafka::client::KafkaProducer) -> Vec<models::kafka::client::SendResult> = <models::kafka::client::KafkaProducer>::take_results;
    let _: fn(&models::kafka::client::KafkaProducer) -> bool = <models::kafka::client::KafkaProducer>::is_blocked;
    let _: fn(&models::kafka::client::KafkaProducer) -> bool = <models::kafka::client::KafkaProducer>::is_drained;
    let _: fn(&models::kafka::client::KafkaProducer, &models::world::In) -> bool = <models::kafka::client::KafkaProducer>::takes;
    let _: fn(&mut models::kafka::client::KafkaProducer, &mut models::world::Ctx<'_>, u32, models::id::ValueId, u32) = <models::kafka::client::KafkaProducer>::send;
    let _: fn(&mut models::kafka::client::KafkaProducer, &mut models::world::Ctx<'_>, models::world::In) = <models::kafka::client::KafkaProducer>::on_input;
    { fn pin(it: Box<models::kafka::client::KafkaProducer>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__Partitioner() {
    use models::kafka::client::Partitioner as It;
    all_variants!("models::kafka::client::Partitioner", It::RoundRobin, It::StickyPerBatch, It::UniformSticky);
    let _: fn(Option<models::kafka::release::KafkaRelease>) -> models::kafka::client::Partitioner = <models::kafka::client::Partitioner>::of;
    { fn pin(it: Box<models::kafka::client::Partitioner>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__Producer() {
    use models::kafka::client::Producer as It;
    let _: fn(models::kafka::client::ProducerSpec) -> models::kafka::client::Producer = <models::kafka::client::Producer>::new;
    let _: fn(models::kafka::client::Producer, models::kafka::client::Partitioner) -> models::kafka::client::Producer = <models::kafka::client::Producer>::without_keys;
    let _: fn(models::kafka::client::Producer, models::kafka::client::TxnClientSpec, std::sync::Arc<models::kafka::transaction::workload::Transactions>) -> models::kafka::client::Producer = <models::kafka::client::Producer>::in_transactions;
    { const fn pin(a0: &mut models::kafka::client::Producer) { let _: fn(&mut models::kafka::client::Producer) = <models::kafka::client::Producer>::expect_operations; <models::kafka::client::Producer>::expect_operations(a0) } }
    { const fn pin(a0: &mut models::kafka::client::Producer, a1: bool) { let _: fn(&mut models::kafka::client::Producer, bool) = <models::kafka::client::Producer>::set_bootstrap_redirected; <models::kafka::client::Producer>::set_bootstrap_redirected(a0, a1) } }
    { const fn pin(a0: &mut models::kafka::client::Producer, a1: bool) { let _: fn(&mut models::kafka::client::Producer, bool) = <models::kafka::client::Producer>::name_leads_elsewhere; <models::kafka::client::Producer>::name_leads_elsewhere(a0, a1) } }
    let _: fn(&mut models::kafka::client::Producer) = <models::kafka::client::Producer>::stop_sending;
    let _: fn(&models::kafka::client::Producer) -> bool = <models::kafka::client::Producer>::is_drained;
    { fn pin(it: Box<models::kafka::client::Producer>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + models::process::Process<Message = models::world::Message, Timer = models::world::Timer> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__ProducerSpec() {
    use models::kafka::client::ProducerSpec as It;
    fields!(It { config: std::sync::Arc<models::kafka::config::ProducerConfig>, bootstrap: models::kafka::Addresses, partitions: std::sync::Arc<[models::id::TopicPartition]>, creates_topics: bool, skew_ppm: u32, interval: models::time::Span, jitter: models::time::Span, record_size: u32, start_after: models::time::Span, client: u64, defects: models::defect::Defects });
    all_fields!("models::kafka::client::ProducerSpec", It { config: _, bootstrap: _, partitions: _, creates_topics: _, skew_ppm: _, interval: _, jitter: _, record_size: _, start_after: _, client: _, defects: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::client::ProducerSpec>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__Relay() {
    use models::kafka::client::Relay as It;
    let _: fn(models::kafka::Addresses, bool) -> models::kafka::client::Relay = <models::kafka::client::Relay>::new;
    let _: fn(&mut models::kafka::client::Relay, models::application::ClientInput) = <models::kafka::client::Relay>::submit;
    let _: fn(&mut models::kafka::client::Relay, &models::application::ClientInput) = <models::kafka::client::Relay>::refuse;
    let _: fn(&mut models::kafka::client::Relay) -> Vec<models::application::ClientOutput> = <models::kafka::client::Relay>::take_output;
    let _: fn(&mut models::kafka::client::Relay, models::world::In, &mut models::world::Ctx<'_>) = <models::kafka::client::Relay>::on_input;
    let _: fn(&mut models::kafka::client::Relay, &mut models::world::Ctx<'_>, models::application::ClientInput) = <models::kafka::client::Relay>::execute;
    let _: fn(&mut models::kafka::client::Relay, &mut models::world::Ctx<'_>) = <models::kafka::client::Relay>::end;
    let _: fn(&mut models::kafka::client::Relay) = <models::kafka::client::Relay>::crash;
    { fn pin(it: Box<models::kafka::client::Relay>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__SendResult() {
    use models::kafka::client::SendResult as It;
    fields!(It { partition: models::id::TopicPartition, value: models::id::ValueId, outcome: std::result::Result<Option<u64>, models::kafka::protocol::ErrorCode> });
    all_fields!("models::kafka::client::SendResult", It { partition: _, value: _, outcome: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::client::SendResult>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__Subscribed() {
    use models::kafka::client::Subscribed as It;
    fields!(It::In { 0: models::id::Group });
    all_variants!("models::kafka::client::Subscribed", It::Manually, It::In(_));
    { fn pin(it: Box<models::kafka::client::Subscribed>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__TransformSpec() {
    use models::kafka::client::TransformSpec as It;
    fields!(It { producer: models::kafka::client::ClientSpec<models::kafka::config::ProducerConfig>, transactional: models::kafka::client::TxnClientSpec, transactions: std::sync::Arc<models::kafka::transaction::workload::Transactions>, mistake: Option<models::kafka::transaction::workload::Mistake>, client: u64, record_size: u32 });
    all_fields!("models::kafka::client::TransformSpec", It { producer: _, transactional: _, transactions: _, mistake: _, client: _, record_size: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::client::TransformSpec>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__TxnClientSpec() {
    use models::kafka::client::TxnClientSpec as It;
    fields!(It { id: models::kafka::transaction::TransactionalId, version: models::kafka::transaction::TxnVersion, knows_abortable: bool });
    all_fields!("models::kafka::client::TxnClientSpec", It { id: _, version: _, knows_abortable: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::client::TxnClientSpec>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__client__Wake() {
    use models::kafka::client::Wake as It;
    all_variants!("models::kafka::client::Wake", It::Metadata, It::Ready, It::Delivery, It::MaxBlock, It::Group, It::Retry, It::Worker);
    { fn pin(it: Box<models::kafka::client::Wake>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__config__Acks() {
    use models::kafka::config::Acks as It;
    all_variants!("models::kafka::config::Acks", It::None, It::Leader, It::All);
    { fn pin(it: Box<models::kafka::config::Acks>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + faultline_types::packed::Row<Columns = [u64; 1]> + models::options::OptionValue + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::Acks>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__config__BrokerConfig() {
    use models::kafka::config::BrokerConfig as It;
    fields!(It { broker_id: i32, rack: Option<models::kafka::config::Text>, zookeeper_session_timeout_ms: u32, zookeeper_connection_timeout_ms: Option<u32>, zookeeper_max_in_flight_requests: u32, zookeeper_client_cnxn_socket: models::zk::client::ClientCnxnSocket, controller_socket_timeout_ms: u32, request_timeout_ms: u32, replica_lag_time_max_ms: u32, replica_fetch_wait_max_ms: u32, replica_fetch_min_bytes: u32, replica_fetch_max_bytes: u32, replica_fetch_response_max_bytes: u32, replica_fetch_backoff_ms: u32, replica_socket_timeout_ms: u32, replica_socket_receive_buffer_bytes: i32, socket_send_buffer_bytes: i32, socket_receive_buffer_bytes: i32, num_replica_fetchers: u32, replica_selector_class: Option<models::kafka::config::ReplicaSelector>, replica_high_watermark_checkpoint_interval_ms: u32, socket_connection_setup_timeout_ms: u32, socket_connection_setup_timeout_max_ms: u32, unclean_leader_election_enable: bool, min_insync_replicas: u32, default_replication_factor: u32, num_partitions: u32, auto_leader_rebalance_enable: bool, leader_imbalance_check_interval_seconds: u32, leader_imbalance_per_broker_percentage: u32, log_flush_interval_messages: u64, log_flush_interval_ms: Option<u64>, log_flush_offset_checkpoint_interval_ms: u32, log_segment_bytes: u32, log_dirs: models::kafka::config::LogDirs, metadata_log_dir: Option<models::kafka::config::Text>, num_recovery_threads_per_data_dir: u32, log_roll_hours: u32, log_roll_ms: Option<u64>, log_retention_hours: i64, log_retention_minutes: Option<i64>, log_retention_ms: Option<i64>, log_retention_bytes: i64, log_retention_check_interval_ms: u32, log_cleanup_policy: faultline_types::kafka::cleanup::config::CleanupPolicy, log_cleaner_enable: bool, log_cleaner_backoff_ms: u64, log_cleaner_min_cleanable_ratio: faultline_types::kafka::cleanup::config::Ratio, log_cleaner_delete_retention_ms: u64, log_cleaner_min_compaction_lag_ms: u64, log_cleaner_max_compaction_lag_ms: u64, message_max_bytes: u32, log_message_timestamp_type: models::kafka::config::TimestampType, log_message_timestamp_after_max_ms: u64, log_message_timestamp_before_max_ms: u64, producer_id_expiration_ms: u32, transaction_version: Option<u16>, transaction_state_log_num_partitions: u32, transaction_state_log_replication_factor: u32, transaction_state_log_min_isr: u32, transaction_max_timeout_ms: u32, transaction_abort_timed_out_transaction_cleanup_interval_ms: u32, transaction_partition_verification_enable: bool, auto_create_topics_enable: bool, offsets_topic_num_partitions: u32, offsets_topic_replication_factor: u32, offsets_retention_minutes: u32, offsets_retention_check_interval_ms: u64, offsets_commit_timeout_ms: u32, group_initial_rebalance_delay_ms: u32, group_min_session_timeout_ms: u32, group_max_session_timeout_ms: u32, group_consumer_session_timeout_ms: u32, group_consumer_min_session_timeout_ms: u32, group_consumer_max_session_timeout_ms: u32, group_consumer_heartbeat_interval_ms: u32, group_consumer_min_heartbeat_interval_ms: u32, group_consumer_max_heartbeat_interval_ms: u32, group_coordinator_append_linger_ms: Option<i32>, controlled_shutdown_enable: bool, controlled_shutdown_max_retries: u32, controlled_shutdown_retry_backoff_ms: u32, num_io_threads: u32, inter_broker_protocol_version: Option<models::kafka::inter_broker_protocol::ProtocolVersion>, log_placement_constraints: Option<models::kafka::config::Text>, offsets_topic_placement_constraints: Option<models::kafka::config::Text>, transaction_state_log_placement_constraints: Option<models::kafka::config::Text>, start: Option<std::sync::Arc<faultline_types::kafka::start::StartState>>, strict_isr: bool, code: faultline_types::opaque::StoredCode, supervision: faultline_types::opaque::StoredSupervision, recovery_rate: models::fingerprint::Unhashed<Option<u64>>, other_logs: faultline_types::opaque::StoredLogs, preset: faultline_types::kafka::start::Preset });
    all_fields!("models::kafka::config::BrokerConfig", It { broker_id: _, rack: _, zookeeper_session_timeout_ms: _, zookeeper_connection_timeout_ms: _, zookeeper_max_in_flight_requests: _, zookeeper_client_cnxn_socket: _, controller_socket_timeout_ms: _, request_timeout_ms: _, replica_lag_time_max_ms: _, replica_fetch_wait_max_ms: _, replica_fetch_min_bytes: _, replica_fetch_max_bytes: _, replica_fetch_response_max_bytes: _, replica_fetch_backoff_ms: _, replica_socket_timeout_ms: _, replica_socket_receive_buffer_bytes: _, socket_send_buffer_bytes: _, socket_receive_buffer_bytes: _, num_replica_fetchers: _, replica_selector_class: _, replica_high_watermark_checkpoint_interval_ms: _, socket_connection_setup_timeout_ms: _, socket_connection_setup_timeout_max_ms: _, unclean_leader_election_enable: _, min_insync_replicas: _, default_replication_factor: _, num_partitions: _, auto_leader_rebalance_enable: _, leader_imbalance_check_interval_seconds: _, leader_imbalance_per_broker_percentage: _, log_flush_interval_messages: _, log_flush_interval_ms: _, log_flush_offset_checkpoint_interval_ms: _, log_segment_bytes: _, log_dirs: _, metadata_log_dir: _, num_recovery_threads_per_data_dir: _, log_roll_hours: _, log_roll_ms: _, log_retention_hours: _, log_retention_minutes: _, log_retention_ms: _, log_retention_bytes: _, log_retention_check_interval_ms: _, log_cleanup_policy: _, log_cleaner_enable: _, log_cleaner_backoff_ms: _, log_cleaner_min_cleanable_ratio: _, log_cleaner_delete_retention_ms: _, log_cleaner_min_compaction_lag_ms: _, log_cleaner_max_compaction_lag_ms: _, message_max_bytes: _, log_message_timestamp_type: _, log_message_timestamp_after_max_ms: _, log_message_timestamp_before_max_ms: _, producer_id_expiration_ms: _, transaction_version: _, transaction_state_log_num_partitions: _, transaction_state_log_replication_factor: _, transaction_state_log_min_isr: _, transaction_max_timeout_ms: _, transaction_abort_timed_out_transaction_cleanup_interval_ms: _, transaction_partition_verification_enable: _, auto_create_topics_enable: _, offsets_topic_num_partitions: _, offsets_topic_replication_factor: _, offsets_retention_minutes: _, offsets_retention_check_interval_ms: _, offsets_commit_timeout_ms: _, group_initial_rebalance_delay_ms: _, group_min_session_timeout_ms: _, group_max_session_timeout_ms: _, group_consumer_session_timeout_ms: _, group_consumer_min_session_timeout_ms: _, group_consumer_max_session_timeout_ms: _, group_consumer_heartbeat_interval_ms: _, group_consumer_min_heartbeat_interval_ms: _, group_consumer_max_heartbeat_interval_ms: _, group_coordinator_append_linger_ms: _, controlled_shutdown_enable: _, controlled_shutdown_max_retries: _, controlled_shutdown_retry_backoff_ms: _, num_io_threads: _, inter_broker_protocol_version: _, log_placement_constraints: _, offsets_topic_placement_constraints: _, transaction_state_log_placement_constraints: _, start: _, strict_isr: _, code: _, supervision: _, recovery_rate: _, other_logs: _, preset: _ }, It { ..any() });
    let _: fn(&mut models::kafka::config::BrokerConfig, &str, &str) -> std::result::Result<(), models::options::OptionError> = <models::kafka::config::BrokerConfig>::set;
    let _: fn(&models::kafka::config::BrokerConfig) -> Vec<(&'static str, String)> = <models::kafka::config::BrokerConfig>::values;
    let _: fn() -> Vec<models::options::OptionInfo> = <models::kafka::config::BrokerConfig>::table;
    let _: fn(&models::kafka::config::BrokerConfig, models::defect::Defects) -> (models::kafka::inter_broker_protocol::ProtocolVersion, models::defect::Defects) = <models::kafka::config::BrokerConfig>::rules;
    let _: fn(&models::kafka::config::BrokerConfig) -> std::result::Result<(), (&'static str, String)> = <models::kafka::config::BrokerConfig>::validate;
    let _: fn(&models::kafka::config::BrokerConfig) -> Option<u8> = <models::kafka::config::BrokerConfig>::metadata_dir;
    let _: fn(&models::kafka::config::BrokerConfig) -> models::time::Span = <models::kafka::config::BrokerConfig>::zookeeper_session_timeout;
    let _: fn(&models::kafka::config::BrokerConfig) -> models::time::Span = <models::kafka::config::BrokerConfig>::zookeeper_connection_timeout;
    { fn pin(it: Box<models::kafka::config::BrokerConfig>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + faultline_types::draw::Table + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::BrokerConfig>) -> Box<impl ?Sized + serde::Deserialize<'de>> where models::kafka::config::BrokerConfig: std::default::Default { it } }
}
fn models__kafka__config__ConsumerConfig() {
    use models::kafka::config::ConsumerConfig as It;
    fields!(It { client: models::kafka::profile::ClientProfile, bootstrap_brokers: faultline_types::kafka::bootstrap::BootstrapList, isolation_level: models::kafka::transaction::IsolationLevel, fetch_max_wait_ms: u32, fetch_min_bytes: u32, fetch_max_bytes: u32, max_partition_fetch_bytes: u32, send_buffer_bytes: i32, receive_buffer_bytes: i32, max_poll_records: u32, partition_assignment_strategy: models::kafka::config::Strategies, session_timeout_ms: u32, heartbeat_interval_ms: u32, max_poll_interval_ms: u32, enable_auto_commit: bool, auto_commit_interval_ms: u32, group_protocol: models::kafka::group::config::GroupProtocol, group_remote_assignor: Option<models::kafka::group::config::ServerAssignor>, group_instance_id: Option<models::kafka::config::Text>, default_api_timeout_ms: u32, client_rack: Option<models::kafka::config::Text>, auto_offset_reset: models::kafka::config::OffsetReset, request_timeout_ms: u32, retry_backoff_ms: u32, retry_backoff_max_ms: Option<u32>, reconnect_backoff_ms: u32, reconnect_backoff_max_ms: u32, metadata_max_age_ms: u32, metadata_recovery_strategy: models::kafka::config::RecoveryStrategy, metadata_recovery_rebootstrap_trigger_ms: u32, socket_connection_setup_timeout_ms: u32, socket_connection_setup_timeout_max_ms: u32 });
    all_fields!("models::kafka::config::ConsumerConfig", It { client: _, bootstrap_brokers: _, isolation_level: _, fetch_max_wait_ms: _, fetch_min_bytes: _, fetch_max_bytes: _, max_partition_fetch_bytes: _, send_buffer_bytes: _, receive_buffer_bytes: _, max_poll_records: _, partition_assignment_strategy: _, session_timeout_ms: _, heartbeat_interval_ms: _, max_poll_interval_ms: _, enable_auto_commit: _, auto_commit_interval_ms: _, group_protocol: _, group_remote_assignor: _, group_instance_id: _, default_api_timeout_ms: _, client_rack: _, auto_offset_reset: _, request_timeout_ms: _, retry_backoff_ms: _, retry_backoff_max_ms: _, reconnect_backoff_ms: _, reconnect_backoff_max_ms: _, metadata_max_age_ms: _, metadata_recovery_strategy: _, metadata_recovery_rebootstrap_trigger_ms: _, socket_connection_setup_timeout_ms: _, socket_connection_setup_timeout_max_ms: _ }, It { ..any() });
    let _: fn(&mut models::kafka::config::ConsumerConfig, &str, &str) -> std::result::Result<(), models::options::OptionError> = <models::kafka::config::ConsumerConfig>::set;
    let _: fn(&models::kafka::config::ConsumerConfig) -> Vec<(&'static str, String)> = <models::kafka::config::ConsumerConfig>::values;
    let _: fn() -> Vec<models::options::OptionInfo> = <models::kafka::config::ConsumerConfig>::table;
    let _: fn(&models::kafka::config::ConsumerConfig) -> models::kafka::group::config::Rebalancing = <models::kafka::config::ConsumerConfig>::rebalancing;
    let _: fn(&models::kafka::config::ConsumerConfig) -> models::application::Blob = <models::kafka::config::ConsumerConfig>::instance;
    { fn pin(it: Box<models::kafka::config::ConsumerConfig>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + faultline_types::draw::Table + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::ConsumerConfig>) -> Box<impl ?Sized + serde::Deserialize<'de>> where models::kafka::config::ConsumerConfig: std::default::Default { it } }
}
fn models__kafka__config__LogDirs() {
    use models::kafka::config::LogDirs as It;
    has_type!(<models::kafka::config::LogDirs>::MOST, usize);
    let _: for<'this> fn(&'this models::kafka::config::LogDirs) -> &'this [String] = <models::kafka::config::LogDirs>::paths;
    let _: fn(&models::kafka::config::LogDirs, &str) -> Option<u8> = <models::kafka::config::LogDirs>::position;
    { fn pin(it: Box<models::kafka::config::LogDirs>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::LogDirs>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__config__OffsetReset() {
    use models::kafka::config::OffsetReset as It;
    all_variants!("models::kafka::config::OffsetReset", It::Earliest, It::Latest, It::None);
    { fn pin(it: Box<models::kafka::config::OffsetReset>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::OffsetReset>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__config__ProducerConfig() {
    use models::kafka::config::ProducerConfig as It;
    fields!(It { client: models::kafka::profile::ClientProfile, bootstrap_brokers: faultline_types::kafka::bootstrap::BootstrapList, transaction_timeout_ms: u32, acks: models::kafka::config::Acks, enable_idempotence: bool, retries: u32, max_in_flight_requests_per_connection: u32, linger_ms: u32, batch_size: u32, max_request_size: u32, buffer_memory: u64, request_timeout_ms: u32, delivery_timeout_ms: u32, retry_backoff_ms: u32, retry_backoff_max_ms: Option<u32>, reconnect_backoff_ms: u32, reconnect_backoff_max_ms: u32, max_block_ms: u32, metadata_max_age_ms: u32, metadata_recovery_strategy: models::kafka::config::RecoveryStrategy, metadata_recovery_rebootstrap_trigger_ms: u32, socket_connection_setup_timeout_ms: u32, socket_connection_setup_timeout_max_ms: u32, send_buffer_bytes: i32, receive_buffer_bytes: i32, produce_timeout_ms: Option<u32>, buffer_records: Option<u32>, record_keys: Option<u32>, record_tombstone_ratio: faultline_types::kafka::cleanup::config::Ratio });
    all_fields!("models::kafka::config::ProducerConfig", It { client: _, bootstrap_brokers: _, transaction_timeout_ms: _, acks: _, enable_idempotence: _, retries: _, max_in_flight_requests_per_connection: _, linger_ms: _, batch_size: _, max_request_size: _, buffer_memory: _, request_timeout_ms: _, delivery_timeout_ms: _, retry_backoff_ms: _, retry_backoff_max_ms: _, reconnect_backoff_ms: _, reconnect_backoff_max_ms: _, max_block_ms: _, metadata_max_age_ms: _, metadata_recovery_strategy: _, metadata_recovery_rebootstrap_trigger_ms: _, socket_connection_setup_timeout_ms: _, socket_connection_setup_timeout_max_ms: _, send_buffer_bytes: _, receive_buffer_bytes: _, produce_timeout_ms: _, buffer_records: _, record_keys: _, record_tombstone_ratio: _ }, It { ..any() });
    let _: fn(&mut models::kafka::config::ProducerConfig, &str, &str) -> std::result::Result<(), models::options::OptionError> = <models::kafka::config::ProducerConfig>::set;
    let _: fn(&models::kafka::config::ProducerConfig) -> Vec<(&'static str, String)> = <models::kafka::config::ProducerConfig>::values;
    let _: fn() -> Vec<models::options::OptionInfo> = <models::kafka::config::ProducerConfig>::table;
    { fn pin(it: Box<models::kafka::config::ProducerConfig>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + faultline_types::draw::Table + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::ProducerConfig>) -> Box<impl ?Sized + serde::Deserialize<'de>> where models::kafka::config::ProducerConfig: std::default::Default { it } }
}
fn models__kafka__config__RecoveryStrategy() {
    use models::kafka::config::RecoveryStrategy as It;
    all_variants!("models::kafka::config::RecoveryStrategy", It::None, It::Rebootstrap);
    { fn pin(it: Box<models::kafka::config::RecoveryStrategy>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::RecoveryStrategy>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__config__ReplicaSelector() {
    use models::kafka::config::ReplicaSelector as It;
    all_variants!("models::kafka::config::ReplicaSelector", It::Leader, It::RackAware);
    { fn pin(it: Box<models::kafka::config::ReplicaSelector>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::ReplicaSelector>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__config__Strategies() {
    use models::kafka::config::Strategies as It;
    fields!(It { 0: std::sync::Arc<[models::kafka::config::Strategy]> });
    all_fields!("models::kafka::config::Strategies", It(_), It { ..any() });
    { fn pin(it: Box<models::kafka::config::Strategies>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::Strategies>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__config__Strategy() {
    use models::kafka::config::Strategy as It;
    fields!(It::External { 0: u32 });
    all_variants!("models::kafka::config::Strategy", It::Range, It::RoundRobin, It::Sticky, It::External(_), It::CooperativeSticky);
    { fn pin(it: Box<models::kafka::config::Strategy>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::Strategy>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__config__Text() {
    use models::kafka::config::Text as It;
    fields!(It { 0: String });
    all_fields!("models::kafka::config::Text", It(_), It { ..any() });
    { fn pin(it: Box<models::kafka::config::Text>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::Text>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__config__TimestampType() {
    use models::kafka::config::TimestampType as It;
    all_variants!("models::kafka::config::TimestampType", It::CreateTime, It::LogAppendTime);
    { fn pin(it: Box<models::kafka::config::TimestampType>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::config::TimestampType>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__connect__ConnectConfig() {
    use models::kafka::connect::ConnectConfig as It;
    fields!(It { tasks_max: u16, topics: models::kafka::connect::NameFilter, topics_exclude: models::kafka::connect::NameFilter, replication_policy_class: models::kafka::connect::ReplicationPolicy, groups: models::kafka::connect::NameFilter, groups_exclude: models::kafka::connect::NameFilter, refresh_groups_enabled: bool, refresh_groups_interval_seconds: i32, replication_factor: u16, offset_flush_interval_ms: u32, offset_lag_max: u64, emit_checkpoints_enabled: bool, emit_checkpoints_interval_seconds: u32, sync_group_offsets_enabled: bool, sync_group_offsets_interval_seconds: u32, emit_heartbeats_enabled: bool, emit_heartbeats_interval_seconds: u32, heartbeats_replication_enabled: bool, session_timeout_ms: u32, heartbeat_interval_ms: u32, rebalance_timeout_ms: u32, scheduled_rebalance_max_delay_ms: u32, task_shutdown_graceful_timeout_ms: u32, errors_tolerance: faultline_types::kafka::connect::Tolerance, offset_syncs_topic_location: faultline_types::kafka::connect::SyncLocation, offset_syncs_topic_replication_factor: u16, checkpoints_topic_replication_factor: u16, heartbeats_topic_replication_factor: u16, offset_storage_replication_factor: u16, refresh_topics_enabled: bool, refresh_topics_interval_seconds: i32, internal_rest: bool, deployment_mode: faultline_types::kafka::connect::MirrorMode, deployment_start_up_ms: u32, deployment_auto_restart: bool, deployment_max_restarts: Option<u32>, deployment_new_topics: models::kafka::connect::NameFilter, deployment_connectors_agree: bool });
    all_fields!("models::kafka::connect::ConnectConfig", It { tasks_max: _, topics: _, topics_exclude: _, replication_policy_class: _, groups: _, groups_exclude: _, refresh_groups_enabled: _, refresh_groups_interval_seconds: _, replication_factor: _, offset_flush_interval_ms: _, offset_lag_max: _, emit_checkpoints_enabled: _, emit_checkpoints_interval_seconds: _, sync_group_offsets_enabled: _, sync_group_offsets_interval_seconds: _, emit_heartbeats_enabled: _, emit_heartbeats_interval_seconds: _, heartbeats_replication_enabled: _, session_timeout_ms: _, heartbeat_interval_ms: _, rebalance_timeout_ms: _, scheduled_rebalance_max_delay_ms: _, task_shutdown_graceful_timeout_ms: _, errors_tolerance: _, offset_syncs_topic_location: _, offset_syncs_topic_replication_factor: _, checkpoints_topic_replication_factor: _, heartbeats_topic_replication_factor: _, offset_storage_replication_factor: _, refresh_topics_enabled: _, refresh_topics_interval_seconds: _, internal_rest: _, deployment_mode: _, deployment_start_up_ms: _, deployment_auto_restart: _, deployment_max_restarts: _, deployment_new_topics: _, deployment_connectors_agree: _ }, It { ..any() });
    let _: fn(&mut models::kafka::connect::ConnectConfig, &str, &str) -> std::result::Result<(), models::options::OptionError> = <models::kafka::connect::ConnectConfig>::set;
    let _: fn(&models::kafka::connect::ConnectConfig) -> Vec<(&'static str, String)> = <models::kafka::connect::ConnectConfig>::values;
    let _: fn() -> Vec<models::options::OptionInfo> = <models::kafka::connect::ConnectConfig>::table;
    let _: fn(&models::kafka::connect::ConnectConfig, &str) -> bool = <models::kafka::connect::ConnectConfig>::copies;
    let _: fn(&models::kafka::connect::ConnectConfig) -> bool = <models::kafka::connect::ConnectConfig>::keeps_names;
    let _: fn(&models::kafka::connect::ConnectConfig) -> bool = <models::kafka::connect::ConnectConfig>::copies_heartbeats;
    let _: fn(&models::kafka::connect::ConnectConfig, &str) -> bool = <models::kafka::connect::ConnectConfig>::translates;
    { fn pin(it: Box<models::kafka::connect::ConnectConfig>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + faultline_types::draw::Table + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::connect::ConnectConfig>) -> Box<impl ?Sized + serde::Deserialize<'de>> where models::kafka::connect::ConnectConfig: std::default::Default { it } }
}
fn models__kafka__connect__DeploymentContext() {
    use models::kafka::connect::DeploymentContext as It;
    fields!(It { has_opposite_flow: bool, late_groups_read: Option<std::sync::Arc<[models::id::TopicPartition]>> });
    all_fields!("models::kafka::connect::DeploymentContext", It { has_opposite_flow: _, late_groups_read: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::connect::DeploymentContext>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__connect__MOST_PARTITIONS() {
    has_type!(models::kafka::connect::MOST_PARTITIONS, u32);
}
fn models__kafka__connect__MirrorConfig() {
    use models::kafka::connect::MirrorConfig as It;
    fields!(It { connect: models::kafka::connect::ConnectConfig, consumer: models::kafka::config::ConsumerConfig, producer: models::kafka::config::ProducerConfig, source_worker: models::kafka::connect::SourceWorkerConfig, client_version: Option<String> });
    all_fields!("models::kafka::connect::MirrorConfig", It { connect: _, consumer: _, producer: _, source_worker: _, client_version: _ }, It { ..any() });
    let _: fn(Option<models::kafka::kraft::rules::KraftRelease>) -> models::kafka::connect::MirrorConfig = <models::kafka::connect::MirrorConfig>::of_release;
    let _: fn(&models::kafka::connect::MirrorConfig) -> Option<models::kafka::kraft::rules::KraftRelease> = <models::kafka::connect::MirrorConfig>::client_release;
    let _: fn(&models::kafka::connect::MirrorConfig, &str) -> Option<bool> = <models::kafka::connect::MirrorConfig>::clients_have;
    let _: fn(&mut models::kafka::connect::MirrorConfig, &str, &str) -> std::result::Result<(), models::options::OptionError> = <models::kafka::connect::MirrorConfig>::set;
    let _: fn(&models::kafka::connect::MirrorConfig) -> Vec<(String, String)> = <models::kafka::connect::MirrorConfig>::values;
    let _: fn() -> Vec<(String, String)> = <models::kafka::connect::MirrorConfig>::table;
    let _: fn(u32) -> models::time::Span = <models::kafka::connect::MirrorConfig>::ms;
    { fn pin(it: Box<models::kafka::connect::MirrorConfig>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::connect::MirrorConfig>) -> Box<impl ?Sized + serde::Deserialize<'de>> where models::kafka::connect::MirrorConfig: std::default::Default { it } }
}
fn models__kafka__connect__MirrorMaker() {
    use models::kafka::connect::MirrorMaker as It;
    let _: fn(models::kafka::connect::MirrorSpec) -> models::kafka::connect::MirrorMaker = <models::kafka::connect::MirrorMaker>::new;
    let _: fn(models::kafka::connect::MirrorSpec, models::kafka::connect::DeploymentContext) -> models::kafka::connect::MirrorMaker = <models::kafka::connect::MirrorMaker>::within;
    let _: fn(&models::kafka::connect::MirrorMaker) -> bool = <models::kafka::connect::MirrorMaker>::is_at_work;
    { fn pin(it: Box<models::kafka::connect::MirrorMaker>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + models::process::Process<Message = models::world::Message, Timer = models::world::Timer> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__connect__MirrorSpec() {
    use models::kafka::connect::MirrorSpec as It;
    fields!(It { group: models::id::Group, opposite: models::id::Group, config: std::sync::Arc<models::kafka::connect::MirrorConfig>, source: models::id::ClusterId, source_brokers: models::kafka::Addresses, target_brokers: models::kafka::Addresses, target: models::id::ClusterId, partitions: std::sync::Arc<[models::id::TopicPartition]>, groups: std::sync::Arc<[models::id::Group]>, record_size: u32, defects: models::defect::Defects, syncs_quiet_tails: bool });
    all_fields!("models::kafka::connect::MirrorSpec", It { group: _, opposite: _, config: _, source: _, source_brokers: _, target_brokers: _, target: _, partitions: _, groups: _, record_size: _, defects: _, syncs_quiet_tails: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::connect::MirrorSpec>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__connect__NameFilter() {
    use models::kafka::connect::NameFilter as It;
    let _: fn(&models::kafka::connect::NameFilter, &str) -> bool = <models::kafka::connect::NameFilter>::matches;
    { fn pin(it: Box<models::kafka::connect::NameFilter>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::connect::NameFilter>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__connect__Reader() {
    use models::kafka::connect::Reader as It;
    all_variants!("models::kafka::connect::Reader", It::Worker, It::Connector, It::HeartbeatConnector, It::Consumer, It::Producer, It::Admin);
    let _: fn(&str) -> Option<models::kafka::connect::Reader> = <models::kafka::connect::Reader>::of;
    { fn pin(it: Box<models::kafka::connect::Reader>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__connect__ReplicationPolicy() {
    use models::kafka::connect::ReplicationPolicy as It;
    all_variants!("models::kafka::connect::ReplicationPolicy", It::Default, It::Identity);
    let _: fn(models::kafka::connect::ReplicationPolicy, models::id::Topic, models::id::ClusterId) -> Option<models::id::Topic> = <models::kafka::connect::ReplicationPolicy>::copy_of;
    { fn pin(it: Box<models::kafka::connect::ReplicationPolicy>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::connect::ReplicationPolicy>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__connect__SourceWorkerConfig() {
    use models::kafka::connect::SourceWorkerConfig as It;
    fields!(It { session_timeout_ms: Option<u32>, heartbeat_interval_ms: Option<u32>, rebalance_timeout_ms: Option<u32>, scheduled_rebalance_max_delay_ms: Option<u32> });
    all_fields!("models::kafka::connect::SourceWorkerConfig", It { session_timeout_ms: _, heartbeat_interval_ms: _, rebalance_timeout_ms: _, scheduled_rebalance_max_delay_ms: _ }, It { ..any() });
    let _: fn(&mut models::kafka::connect::SourceWorkerConfig, &str, &str) -> std::result::Result<(), models::options::OptionError> = <models::kafka::connect::SourceWorkerConfig>::set;
    let _: fn(&models::kafka::connect::SourceWorkerConfig) -> Vec<(&'static str, String)> = <models::kafka::connect::SourceWorkerConfig>::values;
    let _: fn() -> Vec<models::options::OptionInfo> = <models::kafka::connect::SourceWorkerConfig>::table;
    has_type!(<models::kafka::connect::SourceWorkerConfig>::PREFIX, &'static str);
    let _: fn(&models::kafka::connect::SourceWorkerConfig, &models::kafka::connect::ConnectConfig) -> models::kafka::connect::ConnectConfig = <models::kafka::connect::SourceWorkerConfig>::over;
    { fn pin(it: Box<models::kafka::connect::SourceWorkerConfig>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + faultline_types::draw::Table + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::connect::SourceWorkerConfig>) -> Box<impl ?Sized + serde::Deserialize<'de>> where models::kafka::connect::SourceWorkerConfig: std::default::Default { it } }
}
fn models__kafka__controller__ControllerTimer() {
    use models::kafka::controller::ControllerTimer as It;
    all_variants!("models::kafka::controller::ControllerTimer", It::AutoPreferredReplicaLeaderElection);
    { fn pin(it: Box<models::kafka::controller::ControllerTimer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__controller__Io() {
    use models::kafka::controller::Io as It;
    { fn pin<'a, 'c>(_: &models::kafka::controller::Io::<'a, 'c>) { fields!(It::<'a, 'c> { ctx: &'a mut models::world::Ctx<'c>, zk: &'a mut (dyn models::kafka::zk_client::ZkRequests), answers: &'a mut models::kafka::answers::Answers }); } }
    { fn pin<'a, 'c>(_: &models::kafka::controller::Io::<'a, 'c>) { all_fields!("models::kafka::controller::Io", It::<'a, 'c> { ctx: _, zk: _, answers: _ }, It::<'a, 'c> { ..any() }); } }
    { fn pin<'a, 'c>(it: Box<models::kafka::controller::Io<'a, 'c>>) -> Box<impl ?Sized + Unpin> { it } }
}
fn models__kafka__controller__KafkaController() {
    use models::kafka::controller::KafkaController as It;
    let _: fn(models::id::BrokerId, std::sync::Arc<models::kafka::config::BrokerConfig>, models::defect::Defects, models::kafka::Addresses) -> models::kafka::controller::KafkaController = <models::kafka::controller::KafkaController>::new;
    let _: fn(&mut models::kafka::controller::KafkaController, &mut models::kafka::controller::Io<'_, '_>, i64) = <models::kafka::controller::KafkaController>::startup;
    let _: fn(&mut models::kafka::controller::KafkaController, &mut models::kafka::controller::Io<'_, '_>) = <models::kafka::controller::KafkaController>::expire;
    let _: fn(&models::kafka::controller::KafkaController) -> bool = <models::kafka::controller::KafkaController>::expire_started;
    let _: fn(&mut models::kafka::controller::KafkaController, &mut models::kafka::controller::Io<'_, '_>) = <models::kafka::controller::KafkaController>::session_renewed;
    let _: fn(&mut models::kafka::controller::KafkaController, &mut models::kafka::controller::Io<'_, '_>) = <models::kafka::controller::KafkaController>::shutdown;
    let _: fn(&models::kafka::controller::KafkaController) -> bool = <models::kafka::controller::KafkaController>::is_shut;
    let _: fn(&mut models::kafka::controller::KafkaController, &mut models::kafka::controller::Io<'_, '_>, models::kafka::zk_client::ZkAnswer) = <models::kafka::controller::KafkaController>::on_zk_answer;
    let _: fn(&mut models::kafka::controller::KafkaController, &mut models::kafka::controller::Io<'_, '_>, models::kafka::protocol::Origin, std::sync::Arc<models::kafka::protocol::AlterPartitionRequest>) = <models::kafka::controller::KafkaController>::on_alter_partition;
    let _: fn(&mut models::kafka::controller::KafkaController, &mut models::kafka::controller::Io<'_, '_>, models::kafka::protocol::Origin, models::id::BrokerId, i64) = <models::kafka::controller::KafkaController>::on_allocate_producer_ids;
    let _: fn(&mut models::kafka::controller::KafkaController, &mut models::kafka::controller::Io<'_, '_>, models::kafka::protocol::Origin, models::id::BrokerId, i64) = <models::kafka::controller::KafkaController>::on_controlled_shutdown;
    let _: fn(&models::kafka::controller::KafkaController, models::id::ConnId) -> bool = <models::kafka::controller::KafkaController>::owns;
    let _: fn(&mut models::kafka::controller::KafkaController, &mut models::kafka::controller::Io<'_, '_>, models::kafka::channel::ConnInput) = <models::kafka::controller::KafkaController>::on_conn;
    let _: fn(&mut models::kafka::controller::KafkaController, &mut models::kafka::controller::Io<'_, '_>, models::kafka::channel::ChannelTimer) = <models::kafka::controller::KafkaController>::on_channel_timer;
    let _: fn(&mut models::kafka::controller::KafkaController, &mut models::kafka::controller::Io<'_, '_>, models::kafka::controller::ControllerTimer) = <models::kafka::controller::KafkaController>::on_timer;
    let _: fn(&models::kafka::controller::KafkaController) -> i64 = <models::kafka::controller::KafkaController>::broker_epoch;
    let _: fn(&models::kafka::controller::KafkaController) -> bool = <models::kafka::controller::KafkaController>::is_active;
    { fn pin(it: Box<models::kafka::controller::KafkaController>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__group__GroupCoordinator() {
    use models::kafka::group::GroupCoordinator as It;
    let _: fn(std::sync::Arc<models::kafka::config::BrokerConfig>, models::defect::Defects) -> models::kafka::group::GroupCoordinator = <models::kafka::group::GroupCoordinator>::new;
    let _: fn(&models::kafka::group::GroupCoordinator, &models::id::Group) -> models::id::TopicPartition = <models::kafka::group::GroupCoordinator>::partition_of;
    let _: fn(&mut models::kafka::group::GroupCoordinator, &mut models::kafka::group::Host<'_, '_>, models::kafka::protocol::Origin, models::kafka::group::messages::GroupRequest) = <models::kafka::group::GroupCoordinator>::handle;
    let _: fn(&mut models::kafka::group::GroupCoordinator, &mut models::kafka::group::Host<'_, '_>, models::kafka::replica::CoordinatorEvent) = <models::kafka::group::GroupCoordinator>::on_event;
    let _: fn(&mut models::kafka::group::GroupCoordinator, &mut models::kafka::group::Host<'_, '_>) = <models::kafka::group::GroupCoordinator>::on_timer;
    { fn pin(it: Box<models::kafka::group::GroupCoordinator>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__group__Host() {
    use models::kafka::group::Host as It;
    { fn pin<'a, 'c>(_: &models::kafka::group::Host::<'a, 'c>) { fields!(It::<'a, 'c> { ctx: &'a mut models::world::Ctx<'c>, replicas: &'a mut models::kafka::replica::ReplicaManager, cache: &'a models::kafka::metadata_cache::MetadataCache }); } }
    { fn pin<'a, 'c>(_: &models::kafka::group::Host::<'a, 'c>) { all_fields!("models::kafka::group::Host", It::<'a, 'c> { ctx: _, replicas: _, cache: _ }, It::<'a, 'c> { ..any() }); } }
    { fn pin<'a, 'c>(it: Box<models::kafka::group::Host<'a, 'c>>) -> Box<impl ?Sized + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe> { it } }
}
fn models__kafka__group__config__GroupProtocol() {
    use models::kafka::group::config::GroupProtocol as It;
    all_variants!("models::kafka::group::config::GroupProtocol", It::Classic, It::Consumer);
    { fn pin(it: Box<models::kafka::group::config::GroupProtocol>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::group::config::GroupProtocol>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__group__config__Rebalancing() {
    use models::kafka::group::config::Rebalancing as It;
    all_variants!("models::kafka::group::config::Rebalancing", It::Eager, It::Cooperative, It::Consumer);
    { fn pin(it: Box<models::kafka::group::config::Rebalancing>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__group__config__ServerAssignor() {
    use models::kafka::group::config::ServerAssignor as It;
    all_variants!("models::kafka::group::config::ServerAssignor", It::Uniform, It::Range);
    { fn pin(it: Box<models::kafka::group::config::ServerAssignor>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::group::config::ServerAssignor>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__group__events__MembershipEvent() {
    use models::kafka::group::events::MembershipEvent as It;
    fields!(It::Committed { leader_epoch: i32, offset: u64, state: std::sync::Arc<faultline_types::kafka::group::consumer::ConsumerGroupState> });
    fields!(It::StaticJoin { instance: models::application::Blob, member: models::id::MemberId, replaced: Option<models::id::MemberId> });
    fields!(It::InstanceFenced { leader_epoch: i32, member: models::id::MemberId });
    fields!(It::EpochFenced { member: models::id::MemberId, epoch: i32, unrevoked: std::sync::Arc<[models::id::TopicPartition]> });
    fields!(It::Fatal { error: Option<models::kafka::protocol::ErrorCode> });
    fields!(It::Heartbeat { member: models::id::MemberId, epoch: i32, clock: models::time::Instant });
    fields!(It::MissedRebalance { member: models::id::MemberId });
    all_variants!("models::kafka::group::events::MembershipEvent", It::Committed { leader_epoch: _, offset: _, state: _ }, It::StaticJoin { instance: _, member: _, replaced: _ }, It::InstanceFenced { leader_epoch: _, member: _ }, It::EpochFenced { member: _, epoch: _, unrevoked: _ }, It::Fatal { error: _ }, It::Heartbeat { member: _, epoch: _, clock: _ }, It::MissedRebalance { member: _ }, It::Claim);
    { fn pin(it: Box<models::kafka::group::events::MembershipEvent>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::group::events::MembershipEvent>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__group__messages__Assignment() {
    has_type!(*any::<&models::kafka::group::messages::Assignment>(), std::sync::Arc<[(models::id::MemberId, std::sync::Arc<[models::id::TopicPartition]>)]>);
}
fn models__kafka__group__messages__CommittedOffsets() {
    has_type!(*any::<&models::kafka::group::messages::CommittedOffsets>(), std::sync::Arc<[(models::id::TopicPartition, Option<models::kafka::group::messages::Position>)]>);
}
fn models__kafka__group__messages__CoordinatorRecord() {
    use models::kafka::group::messages::CoordinatorRecord as It;
    fields!(It::Offset { group: models::id::Group, partition: models::id::TopicPartition, position: models::kafka::group::messages::Position });
    fields!(It::Generation { 0: std::sync::Arc<models::kafka::group::messages::StoredGroup> });
    fields!(It::OffsetTombstone { group: models::id::Group, partition: models::id::TopicPartition });
    fields!(It::GroupTombstone { 0: models::id::Group });
    fields!(It::Transaction { 0: std::sync::Arc<models::kafka::transaction::TxnRecord> });
    fields!(It::ConsumerGroup { 0: std::sync::Arc<faultline_types::kafka::group::consumer::ConsumerGroupState> });
    all_variants!("models::kafka::group::messages::CoordinatorRecord", It::Offset { group: _, partition: _, position: _ }, It::Generation(_), It::OffsetTombstone { group: _, partition: _ }, It::GroupTombstone(_), It::Transaction(_), It::ConsumerGroup(_));
    let _: fn(&models::kafka::group::messages::CoordinatorRecord) -> u32 = <models::kafka::group::messages::CoordinatorRecord>::size;
    { fn pin(it: Box<models::kafka::group::messages::CoordinatorRecord>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__group__messages__DescribedGroup() {
    use models::kafka::group::messages::DescribedGroup as It;
    fields!(It { state: models::observation::GroupState, metadata: models::kafka::group::messages::StoredGroup });
    all_fields!("models::kafka::group::messages::DescribedGroup", It { state: _, metadata: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::group::messages::DescribedGroup>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__group__messages__GroupRequest() {
    use models::kafka::group::messages::GroupRequest as It;
    fields!(It::FindCoordinator { group: models::id::Group });
    fields!(It::Join { 0: models::kafka::group::messages::JoinGroup });
    fields!(It::Sync { 0: models::kafka::group::messages::SyncGroup });
    fields!(It::Heartbeat { 0: models::kafka::group::messages::Membership });
    fields!(It::Leave { group: models::id::Group, member: models::id::MemberId });
    fields!(It::Commit { 0: models::kafka::group::messages::OffsetCommit });
    fields!(It::Fetch { group: models::id::Group, partitions: std::sync::Arc<[models::id::TopicPartition]> });
    fields!(It::FetchStable { group: models::id::Group, partitions: std::sync::Arc<[models::id::TopicPartition]> });
    fields!(It::FetchAll { 0: models::id::Group });
    fields!(It::Describe { 0: Option<models::id::Group> });
    fields!(It::Delete { 0: models::id::Group });
    fields!(It::ConsumerHeartbeat { 0: faultline_types::kafka::group::consumer::ConsumerHeartbeat });
    all_variants!("models::kafka::group::messages::GroupRequest", It::FindCoordinator { group: _ }, It::Join(_), It::Sync(_), It::Heartbeat(_), It::Leave { group: _, member: _ }, It::Commit(_), It::Fetch { group: _, partitions: _ }, It::FetchStable { group: _, partitions: _ }, It::FetchAll(_), It::Describe(_), It::Delete(_), It::ConsumerHeartbeat(_));
    let _: fn(&models::kafka::group::messages::GroupRequest) -> u32 = <models::kafka::group::messages::GroupRequest>::wire_size;
    { fn pin(it: Box<models::kafka::group::messages::GroupRequest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::group::messages::GroupRequest>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__group__messages__GroupResponse() {
    use models::kafka::group::messages::GroupResponse as It;
    fields!(It::Coordinator { 0: std::result::Result<models::id::BrokerId, models::kafka::protocol::ErrorCode> });
    fields!(It::Join { 0: std::result::Result<models::kafka::group::messages::Joined, models::kafka::group::messages::JoinRefused> });
    fields!(It::Sync { 0: std::result::Result<std::sync::Arc<[models::id::TopicPartition]>, models::kafka::protocol::ErrorCode> });
    fields!(It::Heartbeat { 0: models::kafka::protocol::ErrorCode });
    fields!(It::Leave { 0: models::kafka::protocol::ErrorCode });
    fields!(It::Commit { 0: models::kafka::protocol::ErrorCode });
    fields!(It::Fetch { 0: std::result::Result<models::kafka::group::messages::CommittedOffsets, models::kafka::protocol::ErrorCode> });
    fields!(It::SyncEncoded { partitions: std::sync::Arc<[models::id::TopicPartition]>, encoded: models::application::Blob });
    fields!(It::Describe { 0: std::result::Result<std::sync::Arc<[models::kafka::group::messages::DescribedGroup]>, models::kafka::protocol::ErrorCode> });
    fields!(It::Delete { 0: models::kafka::protocol::ErrorCode });
    fields!(It::ConsumerHeartbeat { 0: std::result::Result<faultline_types::kafka::group::consumer::ConsumerHeartbeatResponse, models::kafka::protocol::ErrorCode> });
    all_variants!("models::kafka::group::messages::GroupResponse", It::Coordinator(_), It::Join(_), It::Sync(_), It::Heartbeat(_), It::Leave(_), It::Commit(_), It::Fetch(_), It::SyncEncoded { partitions: _, encoded: _ }, It::Describe(_), It::Delete(_), It::ConsumerHeartbeat(_));
    let _: fn(&models::kafka::group::messages::GroupResponse) -> Option<models::kafka::protocol::ErrorCode> = <models::kafka::group::messages::GroupResponse>::error;
    let _: fn(&models::kafka::group::messages::GroupResponse) -> u32 = <models::kafka::group::messages::GroupResponse>::wire_size;
    { fn pin(it: Box<models::kafka::group::messages::GroupResponse>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__group__messages__JoinGroup() {
    use models::kafka::group::messages::JoinGroup as It;
    fields!(It { group: models::id::Group, member: Option<models::id::MemberId>, session_timeout: models::time::Span, rebalance_timeout: models::time::Span, strategies: std::sync::Arc<[models::kafka::config::Strategy]>, subscription: models::kafka::group::messages::Subscription, is_direct: models::fingerprint::Unhashed<bool> });
    all_fields!("models::kafka::group::messages::JoinGroup", It { group: _, member: _, session_timeout: _, rebalance_timeout: _, strategies: _, subscription: _, is_direct: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::group::messages::JoinGroup>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::group::messages::JoinGroup>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__group__messages__JoinRefused() {
    use models::kafka::group::messages::JoinRefused as It;
    fields!(It { error: models::kafka::protocol::ErrorCode, member: Option<models::id::MemberId> });
    all_fields!("models::kafka::group::messages::JoinRefused", It { error: _, member: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::group::messages::JoinRefused>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__group__messages__Joined() {
    use models::kafka::group::messages::Joined as It;
    fields!(It { generation: i32, strategy: models::kafka::config::Strategy, leader: models::id::MemberId, members: std::sync::Arc<[(models::id::MemberId, models::kafka::group::messages::Subscription)]> });
    all_fields!("models::kafka::group::messages::Joined", It { generation: _, strategy: _, leader: _, members: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::group::messages::Joined>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__group__messages__Membership() {
    use models::kafka::group::messages::Membership as It;
    fields!(It { group: models::id::Group, member: models::id::MemberId, generation: i32, instance: models::application::Blob });
    all_fields!("models::kafka::group::messages::Membership", It { group: _, member: _, generation: _, instance: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::group::messages::Membership>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::group::messages::Membership>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__group__messages__OffsetCommit() {
    use models::kafka::group::messages::OffsetCommit as It;
    fields!(It { membership: models::kafka::group::messages::Membership, offsets: std::sync::Arc<[(models::id::TopicPartition, models::kafka::group::messages::Position)]> });
    all_fields!("models::kafka::group::messages::OffsetCommit", It { membership: _, offsets: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::group::messages::OffsetCommit>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::group::messages::OffsetCommit>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__group__messages__Position() {
    use models::kafka::group::messages::Position as It;
    fields!(It { offset: u64, leader_epoch: Option<i32>, metadata: models::application::Blob });
    all_fields!("models::kafka::group::messages::Position", It { offset: _, leader_epoch: _, metadata: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::group::messages::Position>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::group::messages::Position>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__group__messages__StoredGroup() {
    use models::kafka::group::messages::StoredGroup as It;
    fields!(It { group: models::id::Group, generation: i32, leader: Option<models::id::MemberId>, strategy: Option<models::kafka::config::Strategy>, members: Vec<models::kafka::group::messages::StoredMember> });
    all_fields!("models::kafka::group::messages::StoredGroup", It { group: _, generation: _, leader: _, strategy: _, members: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::group::messages::StoredGroup>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__group__messages__StoredMember() {
    use models::kafka::group::messages::StoredMember as It;
    fields!(It { member: models::id::MemberId, session_timeout: models::time::Span, rebalance_timeout: models::time::Span, subscription: models::kafka::group::messages::Subscription, assignment: std::sync::Arc<[models::id::TopicPartition]>, encoded_assignment: models::application::Blob });
    all_fields!("models::kafka::group::messages::StoredMember", It { member: _, session_timeout: _, rebalance_timeout: _, subscription: _, assignment: _, encoded_assignment: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::group::messages::StoredMember>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__group__messages__Subscription() {
    use models::kafka::group::messages::Subscription as It;
    fields!(It { topics: std::sync::Arc<[models::id::Topic]>, owned: std::sync::Arc<[models::id::TopicPartition]>, generation: models::fingerprint::IfSet<Option<i32>>, encoded: models::application::Blob, instance: models::application::Blob });
    all_fields!("models::kafka::group::messages::Subscription", It { topics: _, owned: _, generation: _, encoded: _, instance: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::group::messages::Subscription>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::group::messages::Subscription>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__group__messages__SyncGroup() {
    use models::kafka::group::messages::SyncGroup as It;
    fields!(It { membership: models::kafka::group::messages::Membership, assignment: models::kafka::group::messages::Assignment, encoded: models::fingerprint::Unhashed<Vec<(models::id::MemberId, models::application::Blob)>> });
    all_fields!("models::kafka::group::messages::SyncGroup", It { membership: _, assignment: _, encoded: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::group::messages::SyncGroup>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::group::messages::SyncGroup>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__group__offsets_partition() {
    let _: fn(&models::id::Group, u32) -> models::id::TopicPartition = models::kafka::group::offsets_partition;
}
fn models__kafka__inter_broker_protocol__ProtocolVersion() {
    use models::kafka::inter_broker_protocol::ProtocolVersion as It;
    has_type!(<models::kafka::inter_broker_protocol::ProtocolVersion>::LATEST, models::kafka::inter_broker_protocol::ProtocolVersion);
    let _: fn(models::kafka::inter_broker_protocol::ProtocolVersion) -> bool = <models::kafka::inter_broker_protocol::ProtocolVersion>::has_topic_ids;
    let _: fn(models::kafka::inter_broker_protocol::ProtocolVersion) -> bool = <models::kafka::inter_broker_protocol::ProtocolVersion>::truncates_on_fetch;
    let _: fn(models::kafka::inter_broker_protocol::ProtocolVersion) -> bool = <models::kafka::inter_broker_protocol::ProtocolVersion>::has_alter_partition;
    let _: fn(models::kafka::inter_broker_protocol::ProtocolVersion) -> bool = <models::kafka::inter_broker_protocol::ProtocolVersion>::has_fetch_sessions;
    let _: fn(models::kafka::inter_broker_protocol::ProtocolVersion) -> models::defect::Defects = <models::kafka::inter_broker_protocol::ProtocolVersion>::brings;
    let _: fn(models::defect::Defect) -> Option<models::kafka::inter_broker_protocol::ProtocolVersion> = <models::kafka::inter_broker_protocol::ProtocolVersion>::oldest_without;
    let _: fn(models::defect::Defect) -> Option<models::kafka::inter_broker_protocol::ProtocolVersion> = <models::kafka::inter_broker_protocol::ProtocolVersion>::needed_by;
    let _: fn(models::defect::Defects) -> models::kafka::inter_broker_protocol::ProtocolVersion = <models::kafka::inter_broker_protocol::ProtocolVersion>::newest_with;
    { fn pin(it: Box<models::kafka::inter_broker_protocol::ProtocolVersion>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::inter_broker_protocol::ProtocolVersion>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__kraft__KraftTimer() {
    use models::kafka::kraft::KraftTimer as It;
    fields!(It::ChangeVoters { 0: models::kafka::kraft::voters::VoterChange });
    fields!(It::LogDirDeadline { 0: u8 });
    all_variants!("models::kafka::kraft::KraftTimer", It::Raft, It::NoOp, It::Fencing, It::Balance, It::Heartbeat, It::HeartbeatExpiry, It::RegistrationDeadline, It::ShutdownDeadline, It::ChangeVoters(_), It::UpgradeVersion, It::LogDirDeadline(_), It::UncleanElection);
    { fn pin(it: Box<models::kafka::kraft::KraftTimer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__config__QuorumConfig() {
    use models::kafka::kraft::config::QuorumConfig as It;
    fields!(It { election_timeout_ms: u32, fetch_timeout_ms: u32, election_backoff_max_ms: u32, request_timeout_ms: u32, retry_backoff_ms: u32, append_linger_ms: u32, auto_join_enable: bool, max_idle_interval_ms: u32, snapshot_bytes: u64, snapshot_interval_ms: u64, retention_bytes: i64, retention_ms: i64, heartbeat_interval_ms: u32, session_timeout_ms: u32, log_dir_failure_timeout_ms: u64, initial_registration_timeout_ms: u32 });
    all_fields!("models::kafka::kraft::config::QuorumConfig", It { election_timeout_ms: _, fetch_timeout_ms: _, election_backoff_max_ms: _, request_timeout_ms: _, retry_backoff_ms: _, append_linger_ms: _, auto_join_enable: _, max_idle_interval_ms: _, snapshot_bytes: _, snapshot_interval_ms: _, retention_bytes: _, retention_ms: _, heartbeat_interval_ms: _, session_timeout_ms: _, log_dir_failure_timeout_ms: _, initial_registration_timeout_ms: _ }, It { ..any() });
    let _: fn(&mut models::kafka::kraft::config::QuorumConfig, &str, &str) -> std::result::Result<(), models::options::OptionError> = <models::kafka::kraft::config::QuorumConfig>::set;
    let _: fn(&models::kafka::kraft::config::QuorumConfig) -> Vec<(&'static str, String)> = <models::kafka::kraft::config::QuorumConfig>::values;
    let _: fn() -> Vec<models::options::OptionInfo> = <models::kafka::kraft::config::QuorumConfig>::table;
    let _: fn(&models::kafka::kraft::config::QuorumConfig) -> models::time::Span = <models::kafka::kraft::config::QuorumConfig>::session_timeout;
    let _: fn(&models::kafka::kraft::config::QuorumConfig) -> models::time::Span = <models::kafka::kraft::config::QuorumConfig>::fetch_timeout;
    let _: fn(&models::kafka::kraft::config::QuorumConfig) -> models::time::Span = <models::kafka::kraft::config::QuorumConfig>::log_dir_failure_timeout;
    let _: fn(&models::kafka::kraft::config::QuorumConfig) -> Option<models::time::Span> = <models::kafka::kraft::config::QuorumConfig>::retention;
    { fn pin(it: Box<models::kafka::kraft::config::QuorumConfig>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + faultline_types::draw::Table + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::kraft::config::QuorumConfig>) -> Box<impl ?Sized + serde::Deserialize<'de>> where models::kafka::kraft::config::QuorumConfig: std::default::Default { it } }
}
fn models__kafka__kraft__config__ms() {
    let _: fn(u32) -> models::time::Span = models::kafka::kraft::config::ms;
}
fn models__kafka__kraft__controller__QuorumController() {
    use models::kafka::kraft::controller::QuorumController as It;
    let _: fn(models::id::BrokerId, std::sync::Arc<models::kafka::config::BrokerConfig>, std::sync::Arc<models::kafka::kraft::config::QuorumConfig>, models::kafka::kraft::rules::Rules, models::kafka::Racks) -> models::kafka::kraft::controller::QuorumController = <models::kafka::kraft::controller::QuorumController>::new;
    let _: fn(models::kafka::kraft::controller::QuorumController, models::defect::Defects) -> models::kafka::kraft::controller::QuorumController = <models::kafka::kraft::controller::QuorumController>::with_defects;
    let _: fn(&models::kafka::kraft::controller::QuorumController) -> bool = <models::kafka::kraft::controller::QuorumController>::is_active;
    let _: for<'this> fn(&'this models::kafka::kraft::controller::QuorumController) -> &'this models::kafka::kraft::image::Image = <models::kafka::kraft::controller::QuorumController>::image;
    let _: fn(&mut models::kafka::kraft::controller::QuorumController, &mut models::world::Ctx<'_>, &mut models::kafka::kraft::raft::Raft, models::kafka::kraft::raft::RaftEvent) = <models::kafka::kraft::controller::QuorumController>::on_event;
    let _: fn(&mut models::kafka::kraft::controller::QuorumController, &mut models::world::Ctx<'_>, &mut models::kafka::kraft::raft::Raft, models::kafka::protocol::Origin, models::kafka::protocol::Request) -> Option<models::kafka::protocol::Request> = <models::kafka::kraft::controller::QuorumController>::on_request;
    let _: fn(&mut models::kafka::kraft::controller::QuorumController, &mut models::world::Ctx<'_>, &mut models::kafka::kraft::raft::Raft, models::kafka::kraft::KraftTimer) = <models::kafka::kraft::controller::QuorumController>::on_timer;
    { fn pin(it: Box<models::kafka::kraft::controller::QuorumController>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__image__Image() {
    use models::kafka::kraft::image::Image as It;
    let _: fn(&mut models::kafka::kraft::image::Image, &models::kafka::kraft::records::Record, u64) = <models::kafka::kraft::image::Image>::replay;
    let _: fn(&models::kafka::kraft::image::Image, Option<models::id::Topic>) -> Vec<models::id::TopicPartition> = <models::kafka::kraft::image::Image>::partitions_of;
    let _: for<'this> fn(&'this models::kafka::kraft::image::Image, models::id::TopicPartition) -> Option<&'this std::sync::Arc<faultline_types::kafka::assignment::Assignment>> = <models::kafka::kraft::image::Image>::reassignment;
    { fn pin<'this>(a0: &'this models::kafka::kraft::image::Image) -> (impl std::iter::Iterator<Item = (models::id::TopicPartition, &'this faultline_types::kafka::assignment::Assignment)>) { <models::kafka::kraft::image::Image>::reassignments(a0) } }
    let _: for<'this> fn(&'this models::kafka::kraft::image::Image) -> &'this std::sync::Arc<faultline_types::kafka::dynamic_config::DynamicConfigs> = <models::kafka::kraft::image::Image>::configs;
    let _: fn(&models::kafka::kraft::image::Image, models::id::Topic) -> models::id::TopicId = <models::kafka::kraft::image::Image>::topic_id;
    let _: fn(&models::kafka::kraft::image::Image) -> bool = <models::kafka::kraft::image::Image>::has_deleted_topics;
    let _: fn(&models::kafka::kraft::image::Image, models::id::BrokerId) -> Option<faultline_types::kafka::kraft::metadata_version::MetadataVersion> = <models::kafka::kraft::image::Image>::supported_version;
    let _: fn(&models::kafka::kraft::image::Image) -> Option<faultline_types::kafka::kraft::metadata_version::MetadataVersion> = <models::kafka::kraft::image::Image>::metadata_version;
    let _: fn(&models::kafka::kraft::image::Image) -> Option<faultline_types::kafka::migration::MigrationState> = <models::kafka::kraft::image::Image>::migration;
    { fn pin<'this>(a0: &'this models::kafka::kraft::image::Image) -> (impl std::iter::Iterator<Item = (models::id::BrokerId, &'this models::kafka::kraft::image::Registration)>) { <models::kafka::kraft::image::Image>::zk_brokers(a0) } }
    let _: fn(&models::kafka::kraft::image::Image, models::id::BrokerId) -> bool = <models::kafka::kraft::image::Image>::has_controller;
    let _: for<'this> fn(&'this models::kafka::kraft::image::Image, models::id::BrokerId) -> Option<&'this models::kafka::kraft::image::Registration> = <models::kafka::kraft::image::Image>::broker;
    { fn pin<'this>(a0: &'this models::kafka::kraft::image::Image) -> (impl std::iter::Iterator<Item = (models::id::BrokerId, &'this models::kafka::kraft::image::Registration)>) { <models::kafka::kraft::image::Image>::brokers(a0) } }
    let _: fn(&models::kafka::kraft::image::Image, models::id::BrokerId) -> bool = <models::kafka::kraft::image::Image>::is_active;
    let _: fn(&models::kafka::kraft::image::Image, models::id::BrokerId, models::id::TopicPartition) -> bool = <models::kafka::kraft::image::Image>::is_offline;
    let _: fn(&models::kafka::kraft::image::Image, models::id::BrokerId, models::id::TopicPartition) -> bool = <models::kafka::kraft::image::Image>::may_lead;
    let _: for<'this> fn(&'this models::kafka::kraft::image::Image, models::id::TopicPartition) -> Option<&'this models::kafka::kraft::image::PartitionImage> = <models::kafka::kraft::image::Image>::partition;
    { fn pin<'this>(a0: &'this models::kafka::kraft::image::Image) -> (impl std::iter::Iterator<Item = (models::id::TopicPartition, &'this models::kafka::kraft::image::PartitionImage)>) { <models::kafka::kraft::image::Image>::partitions(a0) } }
    let _: fn(&models::kafka::kraft::image::Image, models::id::Topic) -> bool = <models::kafka::kraft::image::Image>::has_topic;
    let _: fn(&models::kafka::kraft::image::Image) -> u64 = <models::kafka::kraft::image::Image>::next_producer_id;
    { fn pin(it: Box<models::kafka::kraft::image::Image>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__image__PartitionImage() {
    use models::kafka::kraft::image::PartitionImage as It;
    fields!(It { replicas: std::sync::Arc<[models::id::BrokerId]>, state: std::sync::Arc<models::kafka::protocol::LeaderAndIsr>, eligible: std::sync::Arc<[models::id::BrokerId]>, last_known_leader: Option<models::id::BrokerId> });
    all_fields!("models::kafka::kraft::image::PartitionImage", It { replicas: _, state: _, eligible: _, last_known_leader: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::kraft::image::PartitionImage>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__image__Registration() {
    use models::kafka::kraft::image::Registration as It;
    fields!(It { broker_epoch: i64, incarnation: u64, fenced: bool, shutting_down: bool, offset: u64 });
    all_fields!("models::kafka::kraft::image::Registration", It { broker_epoch: _, incarnation: _, fenced: _, shutting_down: _, offset: _ }, It { ..any() });
    let _: fn(&models::kafka::kraft::image::Registration) -> bool = <models::kafka::kraft::image::Registration>::is_active;
    { fn pin(it: Box<models::kafka::kraft::image::Registration>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__messages__BrokerHeartbeat() {
    use models::kafka::kraft::messages::BrokerHeartbeat as It;
    fields!(It { broker: models::id::BrokerId, broker_epoch: i64, metadata_offset: i64, offline_replicas: Vec<models::id::TopicPartition>, want_fence: bool, want_shut_down: bool });
    all_fields!("models::kafka::kraft::messages::BrokerHeartbeat", It { broker: _, broker_epoch: _, metadata_offset: _, offline_replicas: _, want_fence: _, want_shut_down: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::kraft::messages::BrokerHeartbeat>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__messages__BrokerRegistration() {
    use models::kafka::kraft::messages::BrokerRegistration as It;
    fields!(It { broker: models::id::BrokerId, incarnation: u64, clean_since: Option<i64>, supported: models::fingerprint::Unhashed<Option<faultline_types::kafka::kraft::metadata_version::MetadataVersion>> });
    all_fields!("models::kafka::kraft::messages::BrokerRegistration", It { broker: _, incarnation: _, clean_since: _, supported: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::kraft::messages::BrokerRegistration>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__messages__HeartbeatAnswer() {
    use models::kafka::kraft::messages::HeartbeatAnswer as It;
    fields!(It { is_caught_up: bool, is_fenced: bool, should_shut_down: bool });
    all_fields!("models::kafka::kraft::messages::HeartbeatAnswer", It { is_caught_up: _, is_fenced: _, should_shut_down: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::kraft::messages::HeartbeatAnswer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__messages__RaftAnswer() {
    use models::kafka::kraft::messages::RaftAnswer as It;
    fields!(It::Vote { granted: bool });
    fields!(It::Fetch { high_watermark: Option<u64>, diverging: Option<models::kafka::protocol::EpochEnd>, batches: Vec<std::sync::Arc<models::kafka::kraft::records::Batch>> });
    fields!(It::Behind { 0: models::kafka::protocol::EpochEnd });
    fields!(It::Snapshot { 0: Option<std::sync::Arc<models::kafka::kraft::snapshot::Snapshot>> });
    all_variants!("models::kafka::kraft::messages::RaftAnswer", It::Heard, It::Vote { granted: _ }, It::Fetch { high_watermark: _, diverging: _, batches: _ }, It::VotersAsked, It::Behind(_), It::Snapshot(_));
    { fn pin(it: Box<models::kafka::kraft::messages::RaftAnswer>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__messages__RaftRequest() {
    use models::kafka::kraft::messages::RaftRequest as It;
    fields!(It::Vote { candidate: models::id::BrokerId, epoch: i32, last_epoch: i32, end: u64, pre_vote: bool, voter: models::kafka::kraft::voters::Directory });
    fields!(It::BeginQuorumEpoch { leader: models::id::BrokerId, epoch: i32 });
    fields!(It::EndQuorumEpoch { leader: models::id::BrokerId, epoch: i32, successors: Vec<models::id::BrokerId> });
    fields!(It::Fetch { replica: models::kafka::kraft::voters::Replica, epoch: i32, offset: u64, last_epoch: i32, high_watermark: Option<u64>, max_wait: models::time::Span });
    fields!(It::ChangeVoters { 0: models::kafka::kraft::voters::VoterChange });
    fields!(It::FetchSnapshot { replica: models::kafka::kraft::voters::Replica, epoch: i32, snapshot: models::kafka::protocol::EpochEnd });
    all_variants!("models::kafka::kraft::messages::RaftRequest", It::ApiVersions, It::Vote { candidate: _, epoch: _, last_epoch: _, end: _, pre_vote: _, voter: _ }, It::BeginQuorumEpoch { leader: _, epoch: _ }, It::EndQuorumEpoch { leader: _, epoch: _, successors: _ }, It::Fetch { replica: _, epoch: _, offset: _, last_epoch: _, high_watermark: _, max_wait: _ }, It::ChangeVoters(_), It::FetchSnapshot { replica: _, epoch: _, snapshot: _ });
    let _: fn(&models::kafka::kraft::messages::RaftRequest) -> u32 = <models::kafka::kraft::messages::RaftRequest>::wire_size;
    { fn pin(it: Box<models::kafka::kraft::messages::RaftRequest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__messages__RaftResponse() {
    use models::kafka::kraft::messages::RaftResponse as It;
    fields!(It { error: models::kafka::protocol::ErrorCode, epoch: i32, leader: Option<models::id::BrokerId>, answer: models::kafka::kraft::messages::RaftAnswer });
    all_fields!("models::kafka::kraft::messages::RaftResponse", It { error: _, epoch: _, leader: _, answer: _ }, It { ..any() });
    let _: fn(&models::kafka::kraft::messages::RaftResponse) -> u32 = <models::kafka::kraft::messages::RaftResponse>::wire_size;
    { fn pin(it: Box<models::kafka::kraft::messages::RaftResponse>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__raft__Leadership() {
    use models::kafka::kraft::raft::Leadership as It;
    fields!(It { epoch: i32, leader: Option<models::id::BrokerId> });
    all_fields!("models::kafka::kraft::raft::Leadership", It { epoch: _, leader: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::kraft::raft::Leadership>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__raft__Raft() {
    use models::kafka::kraft::raft::Raft as It;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>, models::kafka::kraft::voters::VoterChange) = <models::kafka::kraft::raft::Raft>::change_voters;
    let _: fn(&models::kafka::kraft::raft::Raft) -> Option<models::kafka::kraft::voters::VoterChangeEnd> = <models::kafka::kraft::raft::Raft>::voter_change_end;
    let _: fn(&models::kafka::kraft::raft::Raft) -> u64 = <models::kafka::kraft::raft::Raft>::high_watermark;
    let _: fn(&models::kafka::kraft::raft::Raft) -> u64 = <models::kafka::kraft::raft::Raft>::log_start;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>, u64, &models::kafka::kraft::image::Image) = <models::kafka::kraft::raft::Raft>::write_snapshot;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>) = <models::kafka::kraft::raft::Raft>::upgrade_version;
    let _: fn(models::kafka::kraft::raft::RaftSpec) -> models::kafka::kraft::raft::Raft = <models::kafka::kraft::raft::Raft>::new;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>) = <models::kafka::kraft::raft::Raft>::start;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>, models::kafka::protocol::Origin, models::kafka::kraft::messages::RaftRequest) = <models::kafka::kraft::raft::Raft>::on_request;
    let _: fn(&models::kafka::kraft::raft::Raft, models::id::ConnId) -> bool = <models::kafka::kraft::raft::Raft>::owns;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>, models::kafka::channel::ConnInput) = <models::kafka::kraft::raft::Raft>::on_conn;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>, models::id::BrokerId, models::kafka::channel::ChannelTimerKind) = <models::kafka::kraft::raft::Raft>::on_channel_timer;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>) = <models::kafka::kraft::raft::Raft>::on_timer;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>, models::id::DiskToken, std::result::Result<(), models::process::DiskError>) -> bool = <models::kafka::kraft::raft::Raft>::on_disk;
    let _: fn(&mut models::kafka::kraft::raft::Raft) -> Option<models::kafka::kraft::raft::RaftEvent> = <models::kafka::kraft::raft::Raft>::next_event;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>, i32, Vec<models::kafka::kraft::records::Record>) -> Option<u64> = <models::kafka::kraft::raft::Raft>::append;
    let _: fn(&models::kafka::kraft::raft::Raft) -> u64 = <models::kafka::kraft::raft::Raft>::next_offset;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>, i32) = <models::kafka::kraft::raft::Raft>::resign;
    let _: fn(&models::kafka::kraft::raft::Raft) -> models::kafka::kraft::raft::Leadership = <models::kafka::kraft::raft::Raft>::leadership;
    let _: fn(&models::kafka::kraft::raft::Raft) -> bool = <models::kafka::kraft::raft::Raft>::leads;
    let _: fn(&models::kafka::kraft::raft::Raft) -> Option<(models::id::BrokerId, models::id::Address)> = <models::kafka::kraft::raft::Raft>::leader_address;
    let _: fn(&mut models::kafka::kraft::raft::Raft, &mut models::world::Ctx<'_>) = <models::kafka::kraft::raft::Raft>::stop;
    let _: fn(&models::kafka::kraft::raft::Raft, models::time::Instant) -> bool = <models::kafka::kraft::raft::Raft>::has_stopped;
    let _: fn(&mut models::kafka::kraft::raft::Raft, models::process::Loss, &mut models::random::Random) -> bool = <models::kafka::kraft::raft::Raft>::crash;
    let _: fn(&models::kafka::kraft::raft::Raft) -> models::kafka::kraft::voters::Replica = <models::kafka::kraft::raft::Raft>::replica;
    let _: for<'this> fn(&'this models::kafka::kraft::raft::Raft) -> &'this models::kafka::kraft::voters::Voters = <models::kafka::kraft::raft::Raft>::voters;
    { fn pin(it: Box<models::kafka::kraft::raft::Raft>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__raft__RaftEvent() {
    use models::kafka::kraft::raft::RaftEvent as It;
    fields!(It::Commit { 0: std::sync::Arc<models::kafka::kraft::records::Batch> });
    fields!(It::Snapshot { 0: std::sync::Arc<models::kafka::kraft::snapshot::Snapshot> });
    fields!(It::Leader { 0: models::kafka::kraft::raft::Leadership });
    all_variants!("models::kafka::kraft::raft::RaftEvent", It::Commit(_), It::Snapshot(_), It::Leader(_));
    { fn pin(it: Box<models::kafka::kraft::raft::RaftEvent>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__raft__RaftSpec() {
    use models::kafka::kraft::raft::RaftSpec as It;
    fields!(It { me: models::id::BrokerId, controllers: models::kafka::Addresses, bootstrap: std::sync::Arc<[models::id::BrokerId]>, initial: Option<models::kafka::kraft::voters::Voters>, config: std::sync::Arc<models::kafka::kraft::config::QuorumConfig>, rules: models::kafka::kraft::rules::Rules, defects: models::defect::Defects, setup_timeouts: (models::time::Span, models::time::Span) });
    all_fields!("models::kafka::kraft::raft::RaftSpec", It { me: _, controllers: _, bootstrap: _, initial: _, config: _, rules: _, defects: _, setup_timeouts: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::kraft::raft::RaftSpec>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__readers__Reader() {
    use models::kafka::kraft::readers::Reader as It;
    all_variants!("models::kafka::kraft::readers::Reader", It::Brokers, It::Controllers, It::EveryNode, It::Nobody);
    { fn pin(it: Box<models::kafka::kraft::readers::Reader>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__records__Batch() {
    use models::kafka::kraft::records::Batch as It;
    fields!(It { base_offset: u64, epoch: i32, records: std::sync::Arc<[models::kafka::kraft::records::Record]> });
    let _: fn(u64, i32, Vec<models::kafka::kraft::records::Record>) -> models::kafka::kraft::records::Batch = <models::kafka::kraft::records::Batch>::new;
    let _: fn(&models::kafka::kraft::records::Batch) -> u64 = <models::kafka::kraft::records::Batch>::next_offset;
    let _: for<'this> fn(&'this models::kafka::kraft::records::Batch) -> Option<(u64, &'this models::kafka::kraft::voters::Voters)> = <models::kafka::kraft::records::Batch>::voters;
    let _: fn(&models::kafka::kraft::records::Batch) -> u32 = <models::kafka::kraft::records::Batch>::size;
    let _: fn(&models::kafka::kraft::records::Batch) -> u64 = <models::kafka::kraft::records::Batch>::content;
    { fn pin(it: Box<models::kafka::kraft::records::Batch>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__records__Record() {
    use models::kafka::kraft::records::Record as It;
    fields!(It::LeaderChange { leader: models::id::BrokerId });
    fields!(It::RegisterBroker { broker: models::id::BrokerId, broker_epoch: i64, incarnation: u64, fenced: bool, shutting_down: bool });
    fields!(It::BrokerChange { broker: models::id::BrokerId, broker_epoch: i64, fenced: Option<bool>, shutting_down: bool });
    fields!(It::Topic { 0: models::id::Topic });
    fields!(It::Partition { partition: models::id::TopicPartition, replicas: std::sync::Arc<[models::id::BrokerId]>, state: std::sync::Arc<models::kafka::protocol::LeaderAndIsr> });
    fields!(It::PartitionChange { partition: models::id::TopicPartition, state: std::sync::Arc<models::kafka::protocol::LeaderAndIsr>, eligible: std::sync::Arc<[models::id::BrokerId]>, last_known_leader: Option<models::id::BrokerId> });
    fields!(It::ProducerIds { broker: models::id::BrokerId, next: u64 });
    fields!(It::Voters { 0: models::kafka::kraft::voters::Voters });
    fields!(It::OfflineReplicas { broker: models::id::BrokerId, partitions: std::sync::Arc<[models::id::TopicPartition]> });
    fields!(It::Reassignment { partition: models::id::TopicPartition, assignment: std::sync::Arc<faultline_types::kafka::assignment::Assignment>, state: std::sync::Arc<models::kafka::protocol::LeaderAndIsr>, eligible: std::sync::Arc<[models::id::BrokerId]>, last_known_leader: Option<models::id::BrokerId> });
    fields!(It::Config { resource: faultline_types::kafka::dynamic_config::Resource, changes: faultline_types::kafka::dynamic_config::PropertyChanges });
    fields!(It::ClearEligible { topic: Option<models::id::Topic> });
    fields!(It::TopicId { topic: models::id::Topic, id: models::id::TopicId });
    fields!(It::RemoveTopic { 0: models::id::Topic });
    fields!(It::UnregisterBroker { 0: models::id::BrokerId });
    fields!(It::SupportedVersion { broker: models::id::BrokerId, supported: faultline_types::kafka::kraft::metadata_version::MetadataVersion });
    fields!(It::MetadataVersion { 0: faultline_types::kafka::kraft::metadata_version::MetadataVersion });
    fields!(It::Migration { 0: faultline_types::kafka::migration::MigrationState });
    fields!(It::ZkBroker { 0: models::id::BrokerId });
    fields!(It::RegisterController { 0: models::id::BrokerId });
    all_variants!("models::kafka::kraft::records::Record", It::LeaderChange { leader: _ }, It::NoOp, It::RegisterBroker { broker: _, broker_epoch: _, incarnation: _, fenced: _, shutting_down: _ }, It::BrokerChange { broker: _, broker_epoch: _, fenced: _, shutting_down: _ }, It::Topic(_), It::Partition { partition: _, replicas: _, state: _ }, It::PartitionChange { partition: _, state: _, eligible: _, last_known_leader: _ }, It::ProducerIds { broker: _, next: _ }, It::Voters(_), It::OfflineReplicas { broker: _, partitions: _ }, It::Reassignment { partition: _, assignment: _, state: _, eligible: _, last_known_leader: _ }, It::Config { resource: _, changes: _ }, It::ClearEligible { topic: _ }, It::TopicId { topic: _, id: _ }, It::RemoveTopic(_), It::UnregisterBroker(_), It::SupportedVersion { broker: _, supported: _ }, It::MetadataVersion(_), It::Migration(_), It::ZkBroker(_), It::RegisterController(_), It::BeginTransaction, It::AbortTransaction);
    let _: fn(&models::kafka::kraft::records::Record) -> bool = <models::kafka::kraft::records::Record>::is_control;
    let _: for<'this> fn(&'this models::kafka::kraft::records::Record) -> Option<&'this models::kafka::kraft::voters::Voters> = <models::kafka::kraft::records::Record>::voters;
    let _: for<'this> fn(&'this models::kafka::kraft::records::Record) -> Option<(models::id::TopicPartition, &'this std::sync::Arc<models::kafka::protocol::LeaderAndIsr>)> = <models::kafka::kraft::records::Record>::partition_state;
    { fn pin(it: Box<models::kafka::kraft::records::Record>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::kraft::records::Record>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__kraft__rules__KraftRelease() {
    use models::kafka::kraft::rules::KraftRelease as It;
    let _: fn(models::kafka::kraft::rules::KraftRelease, &str) -> models::kafka::kraft::readers::Reader = <models::kafka::kraft::rules::KraftRelease>::reader;
    let _: fn(&str) -> std::result::Result<models::kafka::kraft::rules::KraftRelease, String> = <models::kafka::kraft::rules::KraftRelease>::parse;
    let _: fn() -> models::kafka::kraft::rules::KraftRelease = <models::kafka::kraft::rules::KraftRelease>::newest;
    let _: fn() -> models::kafka::kraft::rules::KraftRelease = <models::kafka::kraft::rules::KraftRelease>::oldest;
    let _: fn(models::kafka::kraft::rules::KraftRelease) -> bool = <models::kafka::kraft::rules::KraftRelease>::changes_voters;
    let _: fn(models::kafka::kraft::rules::KraftRelease) -> models::kafka::kraft::rules::Rules = <models::kafka::kraft::rules::KraftRelease>::rules;
    let _: fn(models::kafka::kraft::rules::KraftRelease) -> models::defect::Defects = <models::kafka::kraft::rules::KraftRelease>::defects;
    { fn pin(a0: models::kafka::kraft::rules::KraftRelease) -> (impl std::iter::Iterator<Item = &'static str>) { <models::kafka::kraft::rules::KraftRelease>::gaps(a0) } }
    { fn pin(a0: models::kafka::kraft::rules::KraftRelease) -> (impl std::iter::Iterator<Item = &'static str>) { <models::kafka::kraft::rules::KraftRelease>::group_gaps(a0) } }
    let _: fn(models::kafka::kraft::rules::KraftRelease) -> models::kafka::config::BrokerConfig = <models::kafka::kraft::rules::KraftRelease>::broker;
    let _: fn(models::kafka::kraft::rules::KraftRelease) -> models::kafka::config::ProducerConfig = <models::kafka::kraft::rules::KraftRelease>::producer;
    let _: fn(models::kafka::kraft::rules::KraftRelease) -> models::kafka::config::ConsumerConfig = <models::kafka::kraft::rules::KraftRelease>::consumer;
    { fn pin(it: Box<models::kafka::kraft::rules::KraftRelease>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__rules__OF_KRAFT() {
    has_type!(models::kafka::kraft::rules::OF_KRAFT, [models::defect::Defect; 20]);
}
fn models__kafka__kraft__rules__Rules() {
    use models::kafka::kraft::rules::Rules as It;
    fields!(It { check_quorum: bool, repeated_begin: bool, pre_vote: bool, fetch_from_any: bool, full_wait: bool, wake_on_high_watermark: bool, leader_hints: bool, coordinator_runtime: bool, adaptive_linger: bool, commits_by_partition_epoch: bool, batches_assignments: bool, transaction_v2: bool, knows_version: bool, upgrades_version: bool, auto_join: bool, guards_high_watermark: bool, rejects_stale_fetches: bool, wakes_at_setup_timeout: bool, fails_over_log_dirs: bool, log_dir_failure_deadline: bool, unclean_elections: bool, periodic_leader_balance: bool, eligible_replicas: bool, samples_sessions: bool, sessions_outlive_brokers: bool, steady_heartbeats: bool, fenced_have_sessions: bool, supported_version: faultline_types::kafka::kraft::metadata_version::MetadataVersion, formatted_version: faultline_types::kafka::kraft::metadata_version::MetadataVersion });
    all_fields!("models::kafka::kraft::rules::Rules", It { check_quorum: _, repeated_begin: _, pre_vote: _, fetch_from_any: _, full_wait: _, wake_on_high_watermark: _, leader_hints: _, coordinator_runtime: _, adaptive_linger: _, commits_by_partition_epoch: _, batches_assignments: _, transaction_v2: _, knows_version: _, upgrades_version: _, auto_join: _, guards_high_watermark: _, rejects_stale_fetches: _, wakes_at_setup_timeout: _, fails_over_log_dirs: _, log_dir_failure_deadline: _, unclean_elections: _, periodic_leader_balance: _, eligible_replicas: _, samples_sessions: _, sessions_outlive_brokers: _, steady_heartbeats: _, fenced_have_sessions: _, supported_version: _, formatted_version: _ }, It { ..any() });
    let _: fn(models::release::Release) -> models::kafka::kraft::rules::Rules = <models::kafka::kraft::rules::Rules>::of;
    let _: fn(models::kafka::kraft::rules::Rules, models::kafka::kraft::rules::Rules) -> models::kafka::kraft::rules::Rules = <models::kafka::kraft::rules::Rules>::in_cluster_of;
    { fn pin(it: Box<models::kafka::kraft::rules::Rules>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__server__Controller() {
    use models::kafka::kraft::server::Controller as It;
    let _: fn(models::kafka::kraft::server::ControllerSpec) -> models::kafka::kraft::server::Controller = <models::kafka::kraft::server::Controller>::new;
    let _: fn(&mut models::kafka::kraft::server::Controller, models::kafka::kraft::server::ControllerSpec, std::sync::Arc<str>) = <models::kafka::kraft::server::Controller>::install;
    let _: fn(&mut models::kafka::kraft::server::Controller, faultline_types::kafka::kraft::metadata_version::MetadataVersion) = <models::kafka::kraft::server::Controller>::set_quorum_version;
    let _: fn(&models::kafka::kraft::server::Controller) -> bool = <models::kafka::kraft::server::Controller>::is_active_controller;
    let _: fn(&models::kafka::kraft::server::Controller) -> bool = <models::kafka::kraft::server::Controller>::has_caught_up;
    let _: for<'this> fn(&'this models::kafka::kraft::server::Controller) -> &'this models::kafka::kraft::raft::Raft = <models::kafka::kraft::server::Controller>::raft;
    let _: for<'this> fn(&'this models::kafka::kraft::server::Controller) -> &'this models::kafka::kraft::image::Image = <models::kafka::kraft::server::Controller>::metadata;
    { fn pin(it: Box<models::kafka::kraft::server::Controller>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + models::process::Process<Message = models::world::Message, Timer = models::world::Timer> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__server__ControllerSpec() {
    use models::kafka::kraft::server::ControllerSpec as It;
    fields!(It { raft: models::kafka::kraft::raft::RaftSpec, config: std::sync::Arc<models::kafka::config::BrokerConfig>, racks: models::kafka::Racks, defects: models::defect::Defects });
    all_fields!("models::kafka::kraft::server::ControllerSpec", It { raft: _, config: _, racks: _, defects: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::kraft::server::ControllerSpec>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__snapshot__Snapshot() {
    use models::kafka::kraft::snapshot::Snapshot as It;
    fields!(It { id: models::kafka::protocol::EpochEnd, image: models::kafka::kraft::image::Image, voters: Option<(u64, models::kafka::kraft::voters::Voters)>, digest: u64, at: models::time::Instant });
    all_fields!("models::kafka::kraft::snapshot::Snapshot", It { id: _, image: _, voters: _, digest: _, at: _ }, It { ..any() });
    let _: fn() -> models::kafka::kraft::snapshot::Snapshot = <models::kafka::kraft::snapshot::Snapshot>::of_format;
    let _: fn(&models::kafka::kraft::snapshot::Snapshot) -> u32 = <models::kafka::kraft::snapshot::Snapshot>::size;
    { fn pin(it: Box<models::kafka::kraft::snapshot::Snapshot>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__snapshot__SnapshotGenerator() {
    use models::kafka::kraft::snapshot::SnapshotGenerator as It;
    let _: fn(std::sync::Arc<models::kafka::kraft::config::QuorumConfig>) -> models::kafka::kraft::snapshot::SnapshotGenerator = <models::kafka::kraft::snapshot::SnapshotGenerator>::new;
    let _: fn(&mut models::kafka::kraft::snapshot::SnapshotGenerator, &models::kafka::kraft::records::Batch, u64, models::time::Instant) -> bool = <models::kafka::kraft::snapshot::SnapshotGenerator>::on_commit;
    let _: fn(&mut models::kafka::kraft::snapshot::SnapshotGenerator, models::time::Instant) = <models::kafka::kraft::snapshot::SnapshotGenerator>::reset_counters;
    let _: fn(&mut models::kafka::kraft::snapshot::SnapshotGenerator, models::time::Instant) = <models::kafka::kraft::snapshot::SnapshotGenerator>::begin_anew;
    { fn pin(it: Box<models::kafka::kraft::snapshot::SnapshotGenerator>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__kraft__voters__Directory() {
    use models::kafka::kraft::voters::Directory as It;
    has_type!(<models::kafka::kraft::voters::Directory>::ANY, models::kafka::kraft::voters::Directory);
    has_type!(<models::kafka::kraft::voters::Directory>::FIRST, models::kafka::kraft::voters::Directory);
    let _: fn(models::kafka::kraft::voters::Directory) -> models::kafka::kraft::voters::Directory = <models::kafka::kraft::voters::Directory>::replaced;
    { fn pin(it: Box<models::kafka::kraft::voters::Directory>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::kraft::voters::Directory>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__kraft__voters__Replica() {
    use models::kafka::kraft::voters::Replica as It;
    fields!(It { node: models::id::BrokerId, directory: models::kafka::kraft::voters::Directory });
    all_fields!("models::kafka::kraft::voters::Replica", It { node: _, directory: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::kraft::voters::Replica>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin(it: Box<models::kafka::kraft::voters::Voters>) -> Box<impl ?Sized + std::iter::FromIterator<models::kafka::kraft::voters::Replica>> { it } }
    { fn pin<'de>(it: Box<models::kafka::kraft::voters::Replica>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__kraft__voters__VoterChange() {
    use models::kafka::kraft::voters::VoterChange as It;
    fields!(It::Add { 0: models::kafka::kraft::voters::Replica });
    fields!(It::Remove { 0: models::kafka::kraft::voters::Replica });
    all_variants!("models::kafka::kraft::voters::VoterChange", It::Add(_), It::Remove(_));
    let _: fn(models::kafka::kraft::voters::VoterChange) -> models::kafka::kraft::voters::Replica = <models::kafka::kraft::voters::VoterChange>::replica;
    { fn pin(it: Box<models::kafka::kraft::voters::VoterChange>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::kraft::voters::VoterChange>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__kraft__voters__VoterChangeEnd() {
    use models::kafka::kraft::voters::VoterChangeEnd as It;
    all_variants!("models::kafka::kraft::voters::VoterChangeEnd", It::Done, It::OtherUnderWay, It::EpochNotCommitted, It::Unsupported, It::LastNotCommitted, It::Duplicate, It::NotFound, It::Unreachable, It::Lagging, It::NotCommitted, It::LeaderGone, It::NoLeader, It::NotAllSupport, It::Ineffective, It::UnknownFeature);
    let _: fn(models::kafka::kraft::voters::VoterChangeEnd) -> &'static str = <models::kafka::kraft::voters::VoterChangeEnd>::reason;
    { fn pin(it: Box<models::kafka::kraft::voters::VoterChangeEnd>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::kraft::voters::VoterChangeEnd>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__kraft__voters__Voters() {
    use models::kafka::kraft::voters::Voters as It;
    { fn pin(a0: (impl std::iter::IntoIterator<Item = models::id::BrokerId>), a1: models::kafka::kraft::voters::Directory) -> models::kafka::kraft::voters::Voters { <models::kafka::kraft::voters::Voters>::new(a0, a1) } }
    { fn pin(a0: &models::kafka::kraft::voters::Voters) -> (impl std::iter::Iterator<Item = models::kafka::kraft::voters::Replica>) { <models::kafka::kraft::voters::Voters>::iter(a0) } }
    let _: fn(&models::kafka::kraft::voters::Voters) -> usize = <models::kafka::kraft::voters::Voters>::len;
    let _: fn(&models::kafka::kraft::voters::Voters) -> bool = <models::kafka::kraft::voters::Voters>::is_empty;
    let _: fn(&models::kafka::kraft::voters::Voters, models::kafka::kraft::voters::Replica) -> bool = <models::kafka::kraft::voters::Voters>::has;
    let _: fn(&models::kafka::kraft::voters::Voters, models::id::BrokerId) -> Option<models::kafka::kraft::voters::Replica> = <models::kafka::kraft::voters::Voters>::of;
    let _: fn(&models::kafka::kraft::voters::Voters, models::kafka::kraft::voters::Replica) -> models::kafka::kraft::voters::Voters = <models::kafka::kraft::voters::Voters>::with;
    let _: fn(&models::kafka::kraft::voters::Voters, models::kafka::kraft::voters::Replica) -> models::kafka::kraft::voters::Voters = <models::kafka::kraft::voters::Voters>::without;
    { fn pin(it: Box<models::kafka::kraft::voters::Voters>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::iter::FromIterator<models::kafka::kraft::voters::Replica> + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::kraft::voters::Voters>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__metadata_cache__MetadataCache() {
    use models::kafka::metadata_cache::MetadataCache as It;
    let _: fn(&mut models::kafka::metadata_cache::MetadataCache, &models::kafka::protocol::UpdateMetadataRequest) -> bool = <models::kafka::metadata_cache::MetadataCache>::update;
    let _: fn(&models::kafka::metadata_cache::MetadataCache, models::id::Topic) -> Option<models::id::TopicId> = <models::kafka::metadata_cache::MetadataCache>::topic_id;
    let _: for<'this> fn(&'this models::kafka::metadata_cache::MetadataCache) -> &'this std::collections::BTreeSet<(models::id::Topic, models::id::TopicId)> = <models::kafka::metadata_cache::MetadataCache>::deleted_topics;
    let _: fn(&models::kafka::metadata_cache::MetadataCache, &models::kafka::protocol::UpdateMetadataRequest) -> bool = <models::kafka::metadata_cache::MetadataCache>::is_stale_update;
    let _: fn(&models::kafka::metadata_cache::MetadataCache, &models::kafka::protocol::UpdateMetadataRequest) -> bool = <models::kafka::metadata_cache::MetadataCache>::is_overtaken;
    let _: fn(&models::kafka::metadata_cache::MetadataCache) -> Option<models::id::BrokerId> = <models::kafka::metadata_cache::MetadataCache>::controller;
    let _: fn(&models::kafka::metadata_cache::MetadataCache, models::id::BrokerId) -> bool = <models::kafka::metadata_cache::MetadataCache>::is_alive;
    { fn pin(a0: &mut models::kafka::metadata_cache::MetadataCache, a1: (impl std::iter::IntoIterator<Item = models::id::BrokerId>)) { <models::kafka::metadata_cache::MetadataCache>::set_leaving(a0, a1) } }
    let _: fn(&models::kafka::metadata_cache::MetadataCache, models::id::BrokerId) -> bool = <models::kafka::metadata_cache::MetadataCache>::may_join_isr;
    { fn pin<'this>(a0: &'this models::kafka::metadata_cache::MetadataCache) -> (impl std::iter::Iterator<Item = models::id::BrokerId> + 'this) { <models::kafka::metadata_cache::MetadataCache>::live_brokers(a0) } }
    let _: fn(&models::kafka::metadata_cache::MetadataCache, models::id::TopicPartition) -> bool = <models::kafka::metadata_cache::MetadataCache>::contains;
    let _: for<'this> fn(&'this models::kafka::metadata_cache::MetadataCache, models::id::TopicPartition) -> Option<&'this models::kafka::protocol::PartitionLeadership> = <models::kafka::metadata_cache::MetadataCache>::partition;
    let _: fn(&models::kafka::metadata_cache::MetadataCache, Option<&[models::id::Topic]>) -> std::sync::Arc<models::kafka::protocol::MetadataResponse> = <models::kafka::metadata_cache::MetadataCache>::respond;
    { fn pin(it: Box<models::kafka::metadata_cache::MetadataCache>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__metrics__Aggregation() {
    use models::kafka::metrics::Aggregation as It;
    all_variants!("models::kafka::metrics::Aggregation", It::Sum, It::Max);
    { fn pin(it: Box<models::kafka::metrics::Aggregation>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__metrics__Metric() {
    use models::kafka::metrics::Metric as It;
    all_variants!("models::kafka::metrics::Metric", It::ActiveControllerCount, It::OfflinePartitionsCount, It::PreferredReplicaImbalanceCount, It::GlobalTopicCount, It::GlobalPartitionCount, It::ActiveBrokerCount, It::ControllerState, It::EventQueueSize, It::EventQueueTimeMs, It::TotalQueueSize, It::LeaderElectionRateAndTimeMs, It::ControllerChangeRateAndTimeMs, It::UncleanLeaderElectionsPerSec, It::LeaderCount, It::PartitionCount, It::OfflineReplicaCount, It::UnderReplicatedPartitions, It::UnderMinIsrPartitionCount, It::AtMinIsrPartitionCount, It::IsrShrinksPerSec, It::IsrExpandsPerSec, It::FailedIsrUpdatesPerSec, It::MaxLag, It::FailedPartitionsCount, It::BrokerState, It::SessionState, It::ZooKeeperDisconnectsPerSec, It::ZooKeeperSyncConnectsPerSec, It::ZooKeeperExpiresPerSec);
    has_type!(<models::kafka::metrics::Metric>::WORDS, &'static [(&'static str, models::kafka::metrics::Metric)]);
    { const fn pin(a0: models::kafka::metrics::Metric) -> &'static str { let _: fn(models::kafka::metrics::Metric) -> &'static str = <models::kafka::metrics::Metric>::word; <models::kafka::metrics::Metric>::word(a0) } }
    { const fn pin(a0: models::kafka::metrics::Metric) -> &'static str { let _: fn(models::kafka::metrics::Metric) -> &'static str = <models::kafka::metrics::Metric>::mbean; <models::kafka::metrics::Metric>::mbean(a0) } }
    { const fn pin(a0: models::kafka::metrics::Metric) -> models::kafka::metrics::Aggregation { let _: fn(models::kafka::metrics::Metric) -> models::kafka::metrics::Aggregation = <models::kafka::metrics::Metric>::together; <models::kafka::metrics::Metric>::together(a0) } }
    { fn pin(it: Box<models::kafka::metrics::Metric>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::metrics::Metric>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__metrics__Metrics() {
    use models::kafka::metrics::Metrics as It;
    { fn pin<M, T>(a0: &mut models::kafka::metrics::Metrics, a1: &mut models::process::Context<'_, M, T>, a2: models::kafka::metrics::Metric, a3: u64) { let _: fn(&mut models::kafka::metrics::Metrics, &mut models::process::Context<'_, M, T>, models::kafka::metrics::Metric, u64) = <models::kafka::metrics::Metrics>::set::<M, T>; <models::kafka::metrics::Metrics>::set::<M, T>(a0, a1, a2, a3) } }
    { fn pin<M, T>(a0: &mut models::kafka::metrics::Metrics, a1: &mut models::process::Context<'_, M, T>, a2: models::kafka::metrics::Metric) { let _: fn(&mut models::kafka::metrics::Metrics, &mut models::process::Context<'_, M, T>, models::kafka::metrics::Metric) = <models::kafka::metrics::Metrics>::mark::<M, T>; <models::kafka::metrics::Metrics>::mark::<M, T>(a0, a1, a2) } }
    { fn pin<M, T>(a0: &mut models::kafka::metrics::Metrics, a1: &mut models::process::Context<'_, M, T>, a2: models::kafka::metrics::Metric, a3: models::time::Span) { let _: fn(&mut models::kafka::metrics::Metrics, &mut models::process::Context<'_, M, T>, models::kafka::metrics::Metric, models::time::Span) = <models::kafka::metrics::Metrics>::time::<M, T>; <models::kafka::metrics::Metrics>::time::<M, T>(a0, a1, a2, a3) } }
    { fn pin(it: Box<models::kafka::metrics::Metrics>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__profile__ClientProfile() {
    use models::kafka::profile::ClientProfile as It;
    all_variants!("models::kafka::profile::ClientProfile", It::Java, It::Librdkafka, It::Sarama, It::FranzGo);
    has_type!(<models::kafka::profile::ClientProfile>::NAMES, &'static [(&'static str, models::kafka::profile::ClientProfile)]);
    let _: fn(models::kafka::profile::ClientProfile, models::kafka::config::ProducerConfig) -> models::kafka::config::ProducerConfig = <models::kafka::profile::ClientProfile>::producer;
    let _: fn(models::kafka::profile::ClientProfile, models::kafka::config::ConsumerConfig) -> models::kafka::config::ConsumerConfig = <models::kafka::profile::ClientProfile>::consumer;
    let _: fn(&models::kafka::config::ProducerConfig) -> Option<models::time::Span> = <models::kafka::profile::ClientProfile>::delivery_timeout;
    let _: fn(&models::kafka::config::ProducerConfig) -> Option<models::time::Span> = <models::kafka::profile::ClientProfile>::max_block;
    let _: fn(&models::kafka::config::ProducerConfig) -> Option<models::time::Span> = <models::kafka::profile::ClientProfile>::send_resolves_within;
    { fn pin(it: Box<models::kafka::profile::ClientProfile>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::profile::ClientProfile>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__AlterPartitionItem() {
    use models::kafka::protocol::AlterPartitionItem as It;
    fields!(It { partition: models::id::TopicPartition, leader_epoch: i32, topic_id: models::id::TopicId, new_isr: std::sync::Arc<[models::id::BrokerId]>, broker_epochs: Vec<(models::id::BrokerId, i64)>, partition_epoch: i32, recovering: bool });
    all_fields!("models::kafka::protocol::AlterPartitionItem", It { partition: _, leader_epoch: _, topic_id: _, new_isr: _, broker_epochs: _, partition_epoch: _, recovering: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::AlterPartitionItem>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__AlterPartitionRequest() {
    use models::kafka::protocol::AlterPartitionRequest as It;
    fields!(It { broker: models::id::BrokerId, broker_epoch: i64, partitions: Vec<models::kafka::protocol::AlterPartitionItem> });
    all_fields!("models::kafka::protocol::AlterPartitionRequest", It { broker: _, broker_epoch: _, partitions: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::AlterPartitionRequest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__AlterPartitionResponse() {
    use models::kafka::protocol::AlterPartitionResponse as It;
    fields!(It { error: models::kafka::protocol::ErrorCode, partitions: Vec<(models::id::TopicPartition, std::result::Result<models::kafka::protocol::LeaderAndIsr, models::kafka::protocol::ErrorCode>)> });
    all_fields!("models::kafka::protocol::AlterPartitionResponse", It { error: _, partitions: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::AlterPartitionResponse>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__Body() {
    use models::kafka::protocol::Body as It;
    fields!(It::Request { 0: models::kafka::protocol::Request });
    fields!(It::Response { 0: models::kafka::protocol::Response });
    all_variants!("models::kafka::protocol::Body", It::Request(_), It::Response(_));
    { fn pin(it: Box<models::kafka::protocol::Body>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__CurrentLeader() {
    use models::kafka::protocol::CurrentLeader as It;
    fields!(It { leader: models::id::BrokerId, leader_epoch: i32 });
    all_fields!("models::kafka::protocol::CurrentLeader", It { leader: _, leader_epoch: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::CurrentLeader>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__EpochAnswer() {
    use models::kafka::protocol::EpochAnswer as It;
    fields!(It { partition: models::id::TopicPartition, error: models::kafka::protocol::ErrorCode, end: Option<models::kafka::protocol::EpochEnd> });
    all_fields!("models::kafka::protocol::EpochAnswer", It { partition: _, error: _, end: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::EpochAnswer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__EpochEnd() {
    use models::kafka::protocol::EpochEnd as It;
    fields!(It { epoch: i32, end_offset: u64 });
    all_fields!("models::kafka::protocol::EpochEnd", It { epoch: _, end_offset: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::EpochEnd>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__EpochQuery() {
    use models::kafka::protocol::EpochQuery as It;
    fields!(It { partition: models::id::TopicPartition, current_leader_epoch: Option<i32>, leader_epoch: i32 });
    all_fields!("models::kafka::protocol::EpochQuery", It { partition: _, current_leader_epoch: _, leader_epoch: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::EpochQuery>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::EpochQuery>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__ErrorCode() {
    use models::kafka::protocol::ErrorCode as It;
    all_variants!("models::kafka::protocol::ErrorCode", It::None, It::UnknownServerError, It::OffsetOutOfRange, It::UnknownTopicOrPartition, It::LeaderNotAvailable, It::NotLeaderOrFollower, It::RequestTimedOut, It::ReplicaNotAvailable, It::MessageTooLarge, It::StaleControllerEpoch, It::NetworkException, It::CoordinatorLoadInProgress, It::CoordinatorNotAvailable, It::NotCoordinator, It::IllegalGeneration, It::InconsistentGroupProtocol, It::UnknownMemberId, It::InvalidSessionTimeout, It::RebalanceInProgress, It::MemberIdRequired, It::NotEnoughReplicas, It::NotEnoughReplicasAfterAppend, It::TopicAlreadyExists, It::InvalidReplicationFactor, It::NotController, It::InvalidRequest, It::OutOfOrderSequenceNumber, It::DuplicateSequenceNumber, It::InvalidProducerEpoch, It::OperationNotAttempted, It::KafkaStorageError, It::UnknownProducerId, It::FetchSessionIdNotFound, It::InvalidFetchSessionEpoch, It::FencedLeaderEpoch, It::UnknownLeaderEpoch, It::StaleBrokerEpoch, It::OffsetNotAvailable, It::InvalidUpdateVersion, It::IneligibleReplica, It::DuplicateBrokerRegistration, It::InvalidVoterKey, It::InvalidTimestamp, It::InvalidPartitions, It::InvalidReplicaAssignment, It::InvalidConfig, It::ReassignmentInProgress, It::NoReassignmentInProgress, It::ElectionNotNeeded, It::PreferredLeaderNotAvailable, It::EligibleLeadersNotAvailable, It::NewLeaderElected, It::UnknownTopicId, It::InconsistentTopicId, It::BrokerIdNotRegistered, It::UnsupportedVersion, It::FencedInstanceId, It::NonEmptyGroup, It::GroupIdNotFound, It::ConcurrentTransactions, It::InvalidProducerIdMapping, It::InvalidTransactionTimeout, It::InvalidTxnState, It::ProducerFenced, It::TransactionAbortable, It::TransactionCoordinatorFenced, It::UnstableOffsetCommit, It::FencedMemberEpoch, It::StaleMemberEpoch, It::UnreleasedInstanceId, It::UnsupportedAssignor, It::TransactionAborted, It::GroupSubscribedToTopic, It::InvalidTopicException, It::InvalidRecord, It::PolicyViolation, It::RecordListTooLarge);
    let _: fn(models::kafka::protocol::ErrorCode) -> String = <models::kafka::protocol::ErrorCode>::name;
    { fn pin(it: Box<models::kafka::protocol::ErrorCode>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::ErrorCode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__FetchPartition() {
    use models::kafka::protocol::FetchPartition as It;
    fields!(It { partition: models::id::TopicPartition, current_leader_epoch: Option<i32>, topic_id: models::id::TopicId, fetch_offset: u64, last_fetched_epoch: Option<i32>, log_start_offset: u64, max_bytes: u32 });
    all_fields!("models::kafka::protocol::FetchPartition", It { partition: _, current_leader_epoch: _, topic_id: _, fetch_offset: _, last_fetched_epoch: _, log_start_offset: _, max_bytes: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::FetchPartition>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::FetchPartition>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__FetchRequest() {
    use models::kafka::protocol::FetchRequest as It;
    fields!(It { replica: Option<models::id::BrokerId>, replica_epoch: Option<i64>, max_wait: models::time::Span, min_bytes: u32, max_bytes: u32, session: models::kafka::protocol::FetchSession, rack: Option<models::kafka::config::Text>, partitions: Vec<models::kafka::protocol::FetchPartition>, forgotten: Vec<models::id::TopicPartition>, isolation: models::fingerprint::IfSet<models::kafka::transaction::IsolationLevel> });
    all_fields!("models::kafka::protocol::FetchRequest", It { replica: _, replica_epoch: _, max_wait: _, min_bytes: _, max_bytes: _, session: _, rack: _, partitions: _, forgotten: _, isolation: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::FetchRequest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::FetchRequest>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__FetchResponse() {
    use models::kafka::protocol::FetchResponse as It;
    fields!(It { error: models::kafka::protocol::ErrorCode, session: u32, partitions: Vec<models::kafka::protocol::FetchedPartition> });
    all_fields!("models::kafka::protocol::FetchResponse", It { error: _, session: _, partitions: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::FetchResponse>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__FetchSession() {
    use models::kafka::protocol::FetchSession as It;
    fields!(It { id: u32, epoch: u32 });
    all_fields!("models::kafka::protocol::FetchSession", It { id: _, epoch: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::FetchSession>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::FetchSession>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__FetchedPartition() {
    use models::kafka::protocol::FetchedPartition as It;
    fields!(It { partition: models::id::TopicPartition, error: models::kafka::protocol::ErrorCode, high_watermark: u64, log_start_offset: u64, diverging_epoch: Option<models::kafka::protocol::EpochEnd>, preferred_read_replica: Option<models::id::BrokerId>, current_leader: Option<models::kafka::protocol::CurrentLeader>, records: Vec<std::sync::Arc<models::kafka::protocol::RecordBatch>>, stable: models::fingerprint::IfSet<Option<Box<models::kafka::transaction::messages::StableRead>>> });
    all_fields!("models::kafka::protocol::FetchedPartition", It { partition: _, error: _, high_watermark: _, log_start_offset: _, diverging_epoch: _, preferred_read_replica: _, current_leader: _, records: _, stable: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::FetchedPartition>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__Frame() {
    use models::kafka::protocol::Frame as It;
    fields!(It { correlation: u32, meant_for: Option<models::id::BrokerId>, body: models::kafka::protocol::Body });
    all_fields!("models::kafka::protocol::Frame", It { correlation: _, meant_for: _, body: _ }, It { ..any() });
    let _: fn(u32, models::kafka::protocol::Request) -> models::kafka::protocol::Frame = <models::kafka::protocol::Frame>::request;
    let _: fn(u32, models::kafka::protocol::Response) -> models::kafka::protocol::Frame = <models::kafka::protocol::Frame>::response;
    let _: fn(&models::kafka::protocol::Frame) -> u32 = <models::kafka::protocol::Frame>::wire_size;
    { fn pin(it: Box<models::kafka::protocol::Frame>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__LeaderAndIsr() {
    use models::kafka::protocol::LeaderAndIsr as It;
    fields!(It { leader: Option<models::id::BrokerId>, leader_epoch: i32, isr: std::sync::Arc<[models::id::BrokerId]>, partition_epoch: i32, recovering: bool });
    all_fields!("models::kafka::protocol::LeaderAndIsr", It { leader: _, leader_epoch: _, isr: _, partition_epoch: _, recovering: _ }, It { ..any() });
    let _: fn(&models::kafka::protocol::LeaderAndIsr, models::id::TopicPartition) -> models::observation::ServedState = <models::kafka::protocol::LeaderAndIsr>::seen_as;
    { fn pin(it: Box<models::kafka::protocol::LeaderAndIsr>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::LeaderAndIsr>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__LeaderAndIsrRequest() {
    use models::kafka::protocol::LeaderAndIsrRequest as It;
    fields!(It { controller: models::id::BrokerId, controller_epoch: i32, broker_epoch: i64, live_leaders: Vec<models::id::BrokerId>, partitions: Vec<models::kafka::protocol::PartitionLeadership> });
    all_fields!("models::kafka::protocol::LeaderAndIsrRequest", It { controller: _, controller_epoch: _, broker_epoch: _, live_leaders: _, partitions: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::LeaderAndIsrRequest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__MetadataResponse() {
    use models::kafka::protocol::MetadataResponse as It;
    fields!(It { controller: Option<models::id::BrokerId>, brokers: Vec<models::id::BrokerId>, partitions: Vec<models::kafka::protocol::PartitionMetadata>, unknown_topics: Vec<models::id::Topic> });
    all_fields!("models::kafka::protocol::MetadataResponse", It { controller: _, brokers: _, partitions: _, unknown_topics: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::MetadataResponse>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__OffsetAnswer() {
    use models::kafka::protocol::OffsetAnswer as It;
    fields!(It { partition: models::id::TopicPartition, error: models::kafka::protocol::ErrorCode, offset: u64, leader_epoch: i32 });
    all_fields!("models::kafka::protocol::OffsetAnswer", It { partition: _, error: _, offset: _, leader_epoch: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::OffsetAnswer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__OffsetQuery() {
    use models::kafka::protocol::OffsetQuery as It;
    fields!(It { partition: models::id::TopicPartition, current_leader_epoch: Option<i32>, at: models::kafka::protocol::OffsetSpec, replica: Option<models::id::BrokerId> });
    all_fields!("models::kafka::protocol::OffsetQuery", It { partition: _, current_leader_epoch: _, at: _, replica: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::OffsetQuery>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::OffsetQuery>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__OffsetSpec() {
    use models::kafka::protocol::OffsetSpec as It;
    all_variants!("models::kafka::protocol::OffsetSpec", It::Earliest, It::Latest, It::LastStable);
    { fn pin(it: Box<models::kafka::protocol::OffsetSpec>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::OffsetSpec>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__Origin() {
    use models::kafka::protocol::Origin as It;
    fields!(It { conn: models::id::ConnId, correlation: u32 });
    all_fields!("models::kafka::protocol::Origin", It { conn: _, correlation: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::Origin>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__PartitionLeadership() {
    use models::kafka::protocol::PartitionLeadership as It;
    fields!(It { partition: models::id::TopicPartition, controller_epoch: i32, state: models::kafka::protocol::LeaderAndIsr, replicas: std::sync::Arc<[models::id::BrokerId]>, is_new: bool, topic_id: models::id::TopicId });
    all_fields!("models::kafka::protocol::PartitionLeadership", It { partition: _, controller_epoch: _, state: _, replicas: _, is_new: _, topic_id: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::PartitionLeadership>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__PartitionMetadata() {
    use models::kafka::protocol::PartitionMetadata as It;
    fields!(It { partition: models::id::TopicPartition, error: models::kafka::protocol::ErrorCode, leader: Option<models::id::BrokerId>, leader_epoch: i32, topic_id: models::id::TopicId, replicas: models::fingerprint::Unhashed<std::sync::Arc<[models::id::BrokerId]>>, isr: models::fingerprint::Unhashed<std::sync::Arc<[models::id::BrokerId]>> });
    all_fields!("models::kafka::protocol::PartitionMetadata", It { partition: _, error: _, leader: _, leader_epoch: _, topic_id: _, replicas: _, isr: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::PartitionMetadata>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__ProduceRequest() {
    use models::kafka::protocol::ProduceRequest as It;
    fields!(It { acks: models::kafka::config::Acks, timeout: models::time::Span, batches: Vec<(models::id::TopicPartition, std::sync::Arc<models::kafka::protocol::RecordBatch>)>, sender: models::fingerprint::IfSet<Option<std::sync::Arc<models::kafka::transaction::messages::TxnSender>>> });
    all_fields!("models::kafka::protocol::ProduceRequest", It { acks: _, timeout: _, batches: _, sender: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::ProduceRequest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::ProduceRequest>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__ProduceResult() {
    use models::kafka::protocol::ProduceResult as It;
    fields!(It { partition: models::id::TopicPartition, error: models::kafka::protocol::ErrorCode, base_offset: Option<u64>, current_leader: Option<models::kafka::protocol::CurrentLeader> });
    all_fields!("models::kafka::protocol::ProduceResult", It { partition: _, error: _, base_offset: _, current_leader: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::ProduceResult>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__ProducerMark() {
    use models::kafka::protocol::ProducerMark as It;
    fields!(It { id: models::id::ProducerId, epoch: u16, base_sequence: u32 });
    all_fields!("models::kafka::protocol::ProducerMark", It { id: _, epoch: _, base_sequence: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::ProducerMark>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::ProducerMark>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__RecordBatch() {
    use models::kafka::protocol::RecordBatch as It;
    fields!(It { base_offset: u64, leader_epoch: i32, producer: Option<models::kafka::protocol::ProducerMark>, values: std::sync::Arc<[models::id::ValueId]>, content: Option<std::sync::Arc<[models::kafka::group::messages::CoordinatorRecord]>>, size: u32, timestamp: models::time::Instant, transaction: models::fingerprint::IfSet<Option<models::kafka::transaction::TxnPart>> });
    all_fields!("models::kafka::protocol::RecordBatch", It { base_offset: _, leader_epoch: _, producer: _, values: _, content: _, size: _, timestamp: _, transaction: _ }, It { ..any() });
    { const fn pin(a0: &models::kafka::protocol::RecordBatch) -> bool { let _: fn(&models::kafka::protocol::RecordBatch) -> bool = <models::kafka::protocol::RecordBatch>::is_marker; <models::kafka::protocol::RecordBatch>::is_marker(a0) } }
    let _: fn(&models::kafka::protocol::RecordBatch) -> u64 = <models::kafka::protocol::RecordBatch>::next_offset;
    { fn pin(it: Box<models::kafka::protocol::RecordBatch>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::RecordBatch>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__Request() {
    use models::kafka::protocol::Request as It;
    fields!(It::Produce { 0: models::kafka::protocol::ProduceRequest });
    fields!(It::Fetch { 0: Box<models::kafka::protocol::FetchRequest> });
    fields!(It::OffsetsForLeaderEpoch { 0: Vec<models::kafka::protocol::EpochQuery> });
    fields!(It::ListOffsets { 0: Vec<models::kafka::protocol::OffsetQuery> });
    fields!(It::Metadata { topics: Option<Vec<models::id::Topic>>, allow_auto_topic_creation: bool });
    fields!(It::Group { 0: Box<models::kafka::group::messages::GroupRequest> });
    fields!(It::CreateTopics { topics: Vec<(models::id::Topic, u16, u16)>, timeout: models::time::Span });
    fields!(It::LeaderAndIsr { 0: std::sync::Arc<models::kafka::protocol::LeaderAndIsrRequest> });
    fields!(It::UpdateMetadata { 0: std::sync::Arc<models::kafka::protocol::UpdateMetadataRequest> });
    fields!(It::StopReplica { 0: std::sync::Arc<models::kafka::protocol::StopReplicaRequest> });
    fields!(It::AlterPartition { 0: std::sync::Arc<models::kafka::protocol::AlterPartitionRequest> });
    fields!(It::ControlledShutdown { broker: models::id::BrokerId, broker_epoch: i64 });
    fields!(It::AllocateProducerIds { broker: models::id::BrokerId, broker_epoch: i64 });
    fields!(It::Raft { 0: Box<models::kafka::kraft::messages::RaftRequest> });
    fields!(It::BrokerRegistration { 0: models::kafka::kraft::messages::BrokerRegistration });
    fields!(It::BrokerHeartbeat { 0: models::kafka::kraft::messages::BrokerHeartbeat });
    fields!(It::Admin { 0: std::sync::Arc<faultline_types::kafka::admin::AdminRequest> });
    fields!(It::Tool { 0: std::sync::Arc<faultline_types::kafka::tools::ToolRequest> });
    fields!(It::OffsetsForTimes { 0: Vec<models::kafka::protocol::TimeQuery> });
    fields!(It::Transaction { 0: Box<models::kafka::transaction::messages::TxnRequest> });
    fields!(It::UnnegotiatedMarkers { 0: Box<models::kafka::transaction::messages::TxnRequest> });
    fields!(It::Annotation { 0: std::sync::Arc<faultline_types::journal::Annotation> });
    fields!(It::KeyedProduce { 0: Box<faultline_types::kafka::cleanup::messages::KeyedProduce> });
    fields!(It::DeleteRecords { 0: Box<faultline_types::kafka::cleanup::messages::DeleteRecords> });
    fields!(It::SearchTimestamps { 0: Vec<faultline_types::kafka::cleanup::messages::TimestampSearch> });
    fields!(It::ZkBrokerRegistration { 0: models::kafka::kraft::messages::BrokerRegistration });
    fields!(It::KraftControl { 0: std::sync::Arc<faultline_types::kafka::migration::KraftControl> });
    all_variants!("models::kafka::protocol::Request", It::Produce(_), It::Fetch(_), It::OffsetsForLeaderEpoch(_), It::ListOffsets(_), It::Metadata { topics: _, allow_auto_topic_creation: _ }, It::InitProducerId, It::Group(_), It::CreateTopics { topics: _, timeout: _ }, It::LeaderAndIsr(_), It::UpdateMetadata(_), It::StopReplica(_), It::AlterPartition(_), It::ControlledShutdown { broker: _, broker_epoch: _ }, It::AllocateProducerIds { broker: _, broker_epoch: _ }, It::Raft(_), It::BrokerRegistration(_), It::BrokerHeartbeat(_), It::ApiVersions, It::Admin(_), It::Tool(_), It::OffsetsForTimes(_), It::Transaction(_), It::UnnegotiatedMarkers(_), It::Annotation(_), It::KeyedProduce(_), It::DeleteRecords(_), It::SearchTimestamps(_), It::ZkBrokerRegistration(_), It::KraftControl(_));
    { fn pin(it: Box<models::kafka::protocol::Request>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::convert::From<faultline_types::kafka::tools::ToolRequest> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::Request>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__Response() {
    use models::kafka::protocol::Response as It;
    fields!(It::Produce { 0: Vec<models::kafka::protocol::ProduceResult> });
    fields!(It::Fetch { 0: models::kafka::protocol::FetchResponse });
    fields!(It::OffsetsForLeaderEpoch { 0: Vec<models::kafka::protocol::EpochAnswer> });
    fields!(It::ListOffsets { 0: Vec<models::kafka::protocol::OffsetAnswer> });
    fields!(It::Metadata { 0: std::sync::Arc<models::kafka::protocol::MetadataResponse> });
    fields!(It::InitProducerId { 0: std::result::Result<(models::id::ProducerId, u16), models::kafka::protocol::ErrorCode> });
    fields!(It::Group { 0: models::kafka::group::messages::GroupResponse });
    fields!(It::CreateTopics { 0: Vec<(models::id::Topic, models::kafka::protocol::ErrorCode)> });
    fields!(It::LeaderAndIsr { error: models::kafka::protocol::ErrorCode, partitions: Vec<(models::id::TopicPartition, models::kafka::protocol::ErrorCode)> });
    fields!(It::UpdateMetadata { error: models::kafka::protocol::ErrorCode });
    fields!(It::StopReplica { error: models::kafka::protocol::ErrorCode, partitions: Vec<(models::id::TopicPartition, models::kafka::protocol::ErrorCode)> });
    fields!(It::AlterPartition { 0: models::kafka::protocol::AlterPartitionResponse });
    fields!(It::ControlledShutdown { 0: std::result::Result<u32, models::kafka::protocol::ErrorCode> });
    fields!(It::AllocateProducerIds { 0: std::result::Result<(u64, u32), models::kafka::protocol::ErrorCode> });
    fields!(It::Raft { 0: Box<models::kafka::kraft::messages::RaftResponse> });
    fields!(It::BrokerRegistration { 0: std::result::Result<i64, models::kafka::protocol::ErrorCode> });
    fields!(It::BrokerHeartbeat { 0: std::result::Result<models::kafka::kraft::messages::HeartbeatAnswer, models::kafka::protocol::ErrorCode> });
    fields!(It::Admin { 0: Box<faultline_types::kafka::admin::AdminResponse> });
    fields!(It::Tool { 0: Box<faultline_types::kafka::tools::ToolResponse> });
    fields!(It::OffsetsForTimes { 0: Vec<(models::id::TopicPartition, models::kafka::protocol::TimeAnswer)> });
    fields!(It::Transaction { 0: models::kafka::transaction::messages::TxnResponse });
    fields!(It::KeyedFetch { 0: Box<faultline_types::kafka::cleanup::messages::KeyedFetch> });
    fields!(It::DeleteRecords { 0: Vec<faultline_types::kafka::cleanup::messages::LowWatermark> });
    fields!(It::SearchTimestamps { 0: Vec<(models::id::TopicPartition, std::result::Result<faultline_types::kafka::cleanup::messages::TimestampCandidates, models::kafka::protocol::ErrorCode>)> });
    all_variants!("models::kafka::protocol::Response", It::Produce(_), It::Fetch(_), It::OffsetsForLeaderEpoch(_), It::ListOffsets(_), It::Metadata(_), It::InitProducerId(_), It::Group(_), It::CreateTopics(_), It::LeaderAndIsr { error: _, partitions: _ }, It::UpdateMetadata { error: _ }, It::StopReplica { error: _, partitions: _ }, It::AlterPartition(_), It::ControlledShutdown(_), It::AllocateProducerIds(_), It::Raft(_), It::BrokerRegistration(_), It::BrokerHeartbeat(_), It::ApiVersions, It::Admin(_), It::Tool(_), It::OffsetsForTimes(_), It::Transaction(_), It::KeyedFetch(_), It::DeleteRecords(_), It::SearchTimestamps(_));
    { fn pin(it: Box<models::kafka::protocol::Response>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::convert::From<faultline_types::kafka::tools::ToolResponse> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__StopReplicaRequest() {
    use models::kafka::protocol::StopReplicaRequest as It;
    fields!(It { controller: models::id::BrokerId, controller_epoch: i32, broker_epoch: i64, partitions: Vec<(models::id::TopicPartition, i32, bool)> });
    all_fields!("models::kafka::protocol::StopReplicaRequest", It { controller: _, controller_epoch: _, broker_epoch: _, partitions: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::StopReplicaRequest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__protocol__TimeAnswer() {
    has_type!(*any::<&models::kafka::protocol::TimeAnswer>(), std::result::Result<Option<std::sync::Arc<models::kafka::protocol::RecordBatch>>, models::kafka::protocol::ErrorCode>);
}
fn models__kafka__protocol__TimeQuery() {
    use models::kafka::protocol::TimeQuery as It;
    fields!(It { partition: models::id::TopicPartition, current_leader_epoch: Option<i32>, timestamp: models::time::Instant });
    all_fields!("models::kafka::protocol::TimeQuery", It { partition: _, current_leader_epoch: _, timestamp: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::TimeQuery>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::protocol::TimeQuery>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__protocol__UNDEFINED_EPOCH() {
    has_type!(models::kafka::protocol::UNDEFINED_EPOCH, i32);
}
fn models__kafka__protocol__UpdateMetadataRequest() {
    use models::kafka::protocol::UpdateMetadataRequest as It;
    fields!(It { controller: models::id::BrokerId, controller_epoch: i32, broker_epoch: i64, live_brokers: Vec<models::id::BrokerId>, partitions: Vec<models::kafka::protocol::PartitionLeadership>, deleted: models::fingerprint::Unhashed<Vec<(models::id::Topic, models::id::TopicId)>> });
    all_fields!("models::kafka::protocol::UpdateMetadataRequest", It { controller: _, controller_epoch: _, broker_epoch: _, live_brokers: _, partitions: _, deleted: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::protocol::UpdateMetadataRequest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__release__KafkaRelease() {
    use models::kafka::release::KafkaRelease as It;
    let _: fn(&str) -> std::result::Result<models::kafka::release::KafkaRelease, String> = <models::kafka::release::KafkaRelease>::parse;
    let _: fn(models::kafka::inter_broker_protocol::ProtocolVersion) -> models::kafka::release::KafkaRelease = <models::kafka::release::KafkaRelease>::of_protocol;
    let _: fn(models::kafka::release::KafkaRelease) -> models::kafka::inter_broker_protocol::ProtocolVersion = <models::kafka::release::KafkaRelease>::protocol;
    let _: fn(models::kafka::release::KafkaRelease, &str) -> bool = <models::kafka::release::KafkaRelease>::has;
    let _: fn(models::kafka::release::KafkaRelease) -> bool = <models::kafka::release::KafkaRelease>::has_strict_min_isr;
    let _: fn(models::kafka::release::KafkaRelease) -> models::defect::Defects = <models::kafka::release::KafkaRelease>::defects;
    let _: fn(models::kafka::release::KafkaRelease) -> models::zk::release::ZooKeeperRelease = <models::kafka::release::KafkaRelease>::zookeeper;
    { fn pin(a0: models::kafka::release::KafkaRelease) -> (impl std::iter::Iterator<Item = &'static str>) { <models::kafka::release::KafkaRelease>::gaps(a0) } }
    { fn pin(a0: models::kafka::release::KafkaRelease) -> (impl std::iter::Iterator<Item = &'static str>) { <models::kafka::release::KafkaRelease>::group_gaps(a0) } }
    let _: fn(models::kafka::release::KafkaRelease, &str) -> bool = <models::kafka::release::KafkaRelease>::lacks;
    let _: fn(models::kafka::release::KafkaRelease) -> models::kafka::config::BrokerConfig = <models::kafka::release::KafkaRelease>::broker;
    let _: fn(models::kafka::release::KafkaRelease) -> models::kafka::config::ProducerConfig = <models::kafka::release::KafkaRelease>::producer;
    let _: fn(models::kafka::release::KafkaRelease) -> models::kafka::config::ConsumerConfig = <models::kafka::release::KafkaRelease>::consumer;
    { fn pin(it: Box<models::kafka::release::KafkaRelease>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__release__STRICT_MIN_ISR() {
    has_type!(models::kafka::release::STRICT_MIN_ISR, &'static str);
}
fn models__kafka__release__is_client_gap() {
    let _: fn(&str) -> bool = models::kafka::release::is_client_gap;
}
fn models__kafka__replica__CoordinatorEvent() {
    use models::kafka::replica::CoordinatorEvent as It;
    fields!(It::Elected { partition: u16, leader_epoch: i32 });
    fields!(It::Resigned { partition: u16, leader_epoch: Option<i32> });
    fields!(It::Read { load: u64 });
    fields!(It::Appended { append: u64, error: models::kafka::protocol::ErrorCode, base_offset: Option<u64> });
    all_variants!("models::kafka::replica::CoordinatorEvent", It::Elected { partition: _, leader_epoch: _ }, It::Resigned { partition: _, leader_epoch: _ }, It::Read { load: _ }, It::Appended { append: _, error: _, base_offset: _ });
    { fn pin(it: Box<models::kafka::replica::CoordinatorEvent>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__replica__ReplicaManager() {
    use models::kafka::replica::ReplicaManager as It;
    let _: fn(&mut models::kafka::replica::ReplicaManager) -> Vec<models::kafka::replica::CoordinatorEvent> = <models::kafka::replica::ReplicaManager>::take_coordinator_events;
    let _: fn(&models::kafka::replica::ReplicaManager) -> bool = <models::kafka::replica::ReplicaManager>::has_coordinator_events;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache, models::id::TopicPartition, std::sync::Arc<[models::kafka::group::messages::CoordinatorRecord]>, models::time::Span, u64) = <models::kafka::replica::ReplicaManager>::append_for_coordinator;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, models::id::TopicPartition, u64) -> Vec<std::sync::Arc<models::kafka::protocol::RecordBatch>> = <models::kafka::replica::ReplicaManager>::read_for_coordinator;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache, models::kafka::protocol::Origin, &models::kafka::protocol::FetchRequest) = <models::kafka::replica::ReplicaManager>::fetch;
    let _: fn(&models::kafka::replica::ReplicaManager, &models::kafka::protocol::FetchRequest, models::id::TopicPartition) -> bool = <models::kafka::replica::ReplicaManager>::fetches;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache, models::kafka::channel::ConnInput) -> Option<models::kafka::channel::ConnInput> = <models::kafka::replica::ReplicaManager>::on_conn;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache, models::kafka::channel::ChannelTimer) = <models::kafka::replica::ReplicaManager>::on_channel_timer;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache) = <models::kafka::replica::ReplicaManager>::metadata_updated;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache, &models::kafka::protocol::LeaderAndIsrRequest) -> models::kafka::protocol::Response = <models::kafka::replica::ReplicaManager>::leader_and_isr;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache, &models::kafka::protocol::StopReplicaRequest) -> models::kafka::protocol::Response = <models::kafka::replica::ReplicaManager>::stop_replica;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>) = <models::kafka::replica::ReplicaManager>::load_logs;
    let _: fn(&mut models::kafka::replica::ReplicaManager) = <models::kafka::replica::ReplicaManager>::damage_indexes;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>) -> bool = <models::kafka::replica::ReplicaManager>::handle_log_dir_failures;
    let _: fn(&models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>) -> std::result::Result<(), models::process::DiskError> = <models::kafka::replica::ReplicaManager>::write_meta;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>) = <models::kafka::replica::ReplicaManager>::close_logs;
    let _: fn(&models::kafka::replica::ReplicaManager) -> bool = <models::kafka::replica::ReplicaManager>::is_closed;
    let _: fn(&mut models::kafka::replica::ReplicaManager, bool) = <models::kafka::replica::ReplicaManager>::guard_high_watermark;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache, &[models::kafka::protocol::PartitionLeadership]) = <models::kafka::replica::ReplicaManager>::follow_metadata;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>) = <models::kafka::replica::ReplicaManager>::report_metrics;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache, models::kafka::protocol::Origin, models::kafka::protocol::ProduceRequest) = <models::kafka::replica::ReplicaManager>::produce;
    let _: fn(&models::kafka::replica::ReplicaManager) -> bool = <models::kafka::replica::ReplicaManager>::is_loaded;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache, models::id::DiskToken, std::result::Result<(), models::process::DiskError>) = <models::kafka::replica::ReplicaManager>::on_disk;
    let _: fn(&mut models::kafka::replica::ReplicaManager, models::process::Loss, &mut models::random::Random) -> bool = <models::kafka::replica::ReplicaManager>::crash;
    let _: fn(models::id::BrokerId, std::sync::Arc<models::kafka::config::BrokerConfig>, models::defect::Defects, Option<models::kafka::release::KafkaRelease>, models::kafka::Addresses, models::kafka::Racks) -> models::kafka::replica::ReplicaManager = <models::kafka::replica::ReplicaManager>::new;
    let _: for<'this> fn(&'this mut models::kafka::replica::ReplicaManager) -> &'this mut models::kafka::answers::Answers = <models::kafka::replica::ReplicaManager>::answers;
    let _: fn(&models::kafka::replica::ReplicaManager) -> i32 = <models::kafka::replica::ReplicaManager>::controller_epoch;
    let _: fn(&mut models::kafka::replica::ReplicaManager, i32) = <models::kafka::replica::ReplicaManager>::accept_controller_epoch;
    let _: fn(&models::kafka::replica::ReplicaManager, &[models::kafka::protocol::EpochQuery]) -> models::kafka::protocol::Response = <models::kafka::replica::ReplicaManager>::offsets_for_leader_epoch;
    let _: fn(&models::kafka::replica::ReplicaManager, &[models::kafka::protocol::OffsetQuery]) -> models::kafka::protocol::Response = <models::kafka::replica::ReplicaManager>::list_offsets;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, models::id::ConnId) = <models::kafka::replica::ReplicaManager>::on_client_closed;
    let _: fn(&models::kafka::replica::ReplicaManager, models::id::TopicPartition) -> i32 = <models::kafka::replica::ReplicaManager>::controller_epoch_of;
    let _: fn(&models::kafka::replica::ReplicaManager) -> bool = <models::kafka::replica::ReplicaManager>::has_isr_changes;
    let _: fn(&mut models::kafka::replica::ReplicaManager) -> Vec<models::kafka::protocol::AlterPartitionItem> = <models::kafka::replica::ReplicaManager>::take_isr_changes;
    let _: fn(&mut models::kafka::replica::ReplicaManager) = <models::kafka::replica::ReplicaManager>::retry_isr_changes;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache, Vec<models::kafka::protocol::AlterPartitionItem>, models::kafka::protocol::AlterPartitionResponse) = <models::kafka::replica::ReplicaManager>::on_isr_answer;
    let _: fn(&mut models::kafka::replica::ReplicaManager, &mut models::world::Ctx<'_>, &models::kafka::metadata_cache::MetadataCache, models::kafka::replica::ReplicaTimer) = <models::kafka::replica::ReplicaManager>::on_timer;
    { fn pin(it: Box<models::kafka::replica::ReplicaManager>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__replica__ReplicaTimer() {
    use models::kafka::replica::ReplicaTimer as It;
    fields!(It::RecoveryThreads { 0: u8 });
    fields!(It::FetcherBackoff { 0: (models::id::BrokerId, u16) });
    all_variants!("models::kafka::replica::ReplicaTimer", It::IsrExpiration, It::HighWatermarkCheckpoint, It::RecoveryPointCheckpoint, It::LogRetention, It::RecoveryThreads(_), It::LogFlush, It::ProduceExpiry, It::FetchExpiry, It::FetcherBackoff(_));
    { fn pin(it: Box<models::kafka::replica::ReplicaTimer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__transaction__IsolationLevel() {
    use models::kafka::transaction::IsolationLevel as It;
    all_variants!("models::kafka::transaction::IsolationLevel", It::ReadUncommitted, It::ReadCommitted);
    { fn pin(it: Box<models::kafka::transaction::IsolationLevel>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::IsolationLevel>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__Outcome() {
    use models::kafka::transaction::Outcome as It;
    all_variants!("models::kafka::transaction::Outcome", It::Commit, It::Abort);
    { const fn pin(a0: models::kafka::transaction::Outcome) -> &'static str { let _: fn(models::kafka::transaction::Outcome) -> &'static str = <models::kafka::transaction::Outcome>::past_tense; <models::kafka::transaction::Outcome>::past_tense(a0) } }
    { fn pin(it: Box<models::kafka::transaction::Outcome>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::Outcome>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__ProducerEpoch() {
    use models::kafka::transaction::ProducerEpoch as It;
    fields!(It { id: models::id::ProducerId, epoch: u16 });
    all_fields!("models::kafka::transaction::ProducerEpoch", It { id: _, epoch: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::transaction::ProducerEpoch>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::ProducerEpoch>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__TransactionalId() {
    use models::kafka::transaction::TransactionalId as It;
    fields!(It { 0: std::sync::Arc<str> });
    all_fields!("models::kafka::transaction::TransactionalId", It(_), It { ..any() });
    let _: fn(&models::kafka::transaction::TransactionalId, u32) -> models::id::TopicPartition = <models::kafka::transaction::TransactionalId>::partition;
    { fn pin(it: Box<models::kafka::transaction::TransactionalId>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::TransactionalId>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__TxnChannel() {
    use models::kafka::transaction::TxnChannel as It;
    all_variants!("models::kafka::transaction::TxnChannel", It::Markers, It::Verification);
    { fn pin(it: Box<models::kafka::transaction::TxnChannel>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__transaction__TxnPart() {
    use models::kafka::transaction::TxnPart as It;
    fields!(It::Marker { outcome: models::kafka::transaction::Outcome, coordinator_epoch: i32 });
    all_variants!("models::kafka::transaction::TxnPart", It::Data, It::Marker { outcome: _, coordinator_epoch: _ });
    { fn pin(it: Box<models::kafka::transaction::TxnPart>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::TxnPart>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__TxnRecord() {
    use models::kafka::transaction::TxnRecord as It;
    fields!(It { id: models::kafka::transaction::TransactionalId, producer: models::kafka::transaction::ProducerEpoch, next_id: Option<models::id::ProducerId>, previous_id: Option<models::id::ProducerId>, timeout: models::time::Span, state: models::kafka::transaction::TxnState, partitions: std::sync::Arc<[models::id::TopicPartition]>, started: models::time::Instant, is_bumped: bool });
    all_fields!("models::kafka::transaction::TxnRecord", It { id: _, producer: _, next_id: _, previous_id: _, timeout: _, state: _, partitions: _, started: _, is_bumped: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::transaction::TxnRecord>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::TxnRecord>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__TxnState() {
    use models::kafka::transaction::TxnState as It;
    fields!(It::Prepare { 0: models::kafka::transaction::Outcome });
    fields!(It::Complete { 0: models::kafka::transaction::Outcome });
    all_variants!("models::kafka::transaction::TxnState", It::Empty, It::Ongoing, It::Prepare(_), It::Complete(_));
    { fn pin(it: Box<models::kafka::transaction::TxnState>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::TxnState>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__TxnTimer() {
    use models::kafka::transaction::TxnTimer as It;
    fields!(It::Verify { 0: u64 });
    fields!(It::Apply { 0: models::id::TopicPartition, 1: models::id::ProducerId, 2: models::kafka::transaction::Outcome });
    all_variants!("models::kafka::transaction::TxnTimer", It::Scan, It::Retry, It::Verify(_), It::Apply(_, _, _));
    { fn pin(it: Box<models::kafka::transaction::TxnTimer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__transaction__TxnVersion() {
    use models::kafka::transaction::TxnVersion as It;
    all_variants!("models::kafka::transaction::TxnVersion", It::V1, It::V2);
    { fn pin(it: Box<models::kafka::transaction::TxnVersion>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::TxnVersion>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__events__Call() {
    use models::kafka::transaction::events::Call as It;
    fields!(It::End { 0: models::kafka::transaction::Outcome });
    all_variants!("models::kafka::transaction::events::Call", It::Init, It::SendOffsets, It::End(_));
    { fn pin(it: Box<models::kafka::transaction::events::Call>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::events::Call>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__events__StateCause() {
    use models::kafka::transaction::events::StateCause as It;
    all_variants!("models::kafka::transaction::events::StateCause", It::Request, It::Timeout, It::Fencing, It::Markers, It::Load);
    { fn pin(it: Box<models::kafka::transaction::events::StateCause>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::events::StateCause>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__events__TxnEvent() {
    use models::kafka::transaction::events::TxnEvent as It;
    fields!(It::Began { id: models::kafka::transaction::TransactionalId, version: models::kafka::transaction::TxnVersion });
    fields!(It::Ended { outcome: Option<models::kafka::transaction::Outcome>, error: Option<models::kafka::protocol::ErrorCode> });
    fields!(It::Returned { call: models::kafka::transaction::events::Call, error: Option<models::kafka::protocol::ErrorCode>, is_fatal: bool, took: models::time::Span });
    fields!(It::Refused { api: std::sync::Arc<str>, error: models::kafka::protocol::ErrorCode });
    fields!(It::Transformed { group: models::id::Group, partition: models::id::TopicPartition, offset: u64, output: models::id::ValueId });
    fields!(It::Stopped { 0: models::kafka::protocol::ErrorCode });
    fields!(It::Skipped { partition: models::id::TopicPartition, base_offset: u64, values: std::sync::Arc<[models::id::ValueId]>, replica: models::id::BrokerId });
    fields!(It::Logged { partition: models::id::TopicPartition, batch: std::sync::Arc<models::kafka::protocol::RecordBatch> });
    fields!(It::Unstable { partition: models::id::TopicPartition, first_offset: Option<u64> });
    fields!(It::State { record: std::sync::Arc<models::kafka::transaction::TxnRecord>, cause: models::kafka::transaction::events::StateCause });
    fields!(It::Coordinator { partition: models::id::TopicPartition, epoch: Option<i32> });
    all_variants!("models::kafka::transaction::events::TxnEvent", It::Began { id: _, version: _ }, It::Ended { outcome: _, error: _ }, It::Returned { call: _, error: _, is_fatal: _, took: _ }, It::Refused { api: _, error: _ }, It::Transformed { group: _, partition: _, offset: _, output: _ }, It::Stopped(_), It::ReadsCommitted, It::Skipped { partition: _, base_offset: _, values: _, replica: _ }, It::Logged { partition: _, batch: _ }, It::Unstable { partition: _, first_offset: _ }, It::State { record: _, cause: _ }, It::Coordinator { partition: _, epoch: _ }, It::ReadsUncommitted);
    { fn pin(it: Box<models::kafka::transaction::events::TxnEvent>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin(it: Box<models::observation::Observation>) -> Box<impl ?Sized + std::convert::From<models::kafka::transaction::events::TxnEvent>> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::events::TxnEvent>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__messages__Marker() {
    use models::kafka::transaction::messages::Marker as It;
    fields!(It { producer: models::kafka::transaction::ProducerEpoch, coordinator_epoch: i32, outcome: models::kafka::transaction::Outcome, is_bumped: bool });
    all_fields!("models::kafka::transaction::messages::Marker", It { producer: _, coordinator_epoch: _, outcome: _, is_bumped: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::transaction::messages::Marker>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::messages::Marker>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__messages__StableRead() {
    use models::kafka::transaction::messages::StableRead as It;
    fields!(It { last_stable_offset: u64, aborted: Vec<(models::id::ProducerId, u64)> });
    all_fields!("models::kafka::transaction::messages::StableRead", It { last_stable_offset: _, aborted: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::transaction::messages::StableRead>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__transaction__messages__TxnRequest() {
    use models::kafka::transaction::messages::TxnRequest as It;
    fields!(It::FindCoordinator { 0: models::kafka::transaction::TransactionalId });
    fields!(It::InitProducerId { id: models::kafka::transaction::TransactionalId, timeout: models::time::Span, current: Option<models::kafka::transaction::ProducerEpoch> });
    fields!(It::AddPartitions { sender: models::kafka::transaction::messages::TxnSender, partitions: std::sync::Arc<[models::id::TopicPartition]> });
    fields!(It::AddOffsets { sender: models::kafka::transaction::messages::TxnSender, group: models::id::Group });
    fields!(It::CommitOffsets { sender: models::kafka::transaction::messages::TxnSender, commit: models::kafka::group::messages::OffsetCommit });
    fields!(It::End { sender: models::kafka::transaction::messages::TxnSender, outcome: models::kafka::transaction::Outcome });
    fields!(It::Verify { 0: Vec<(models::kafka::transaction::messages::TxnSender, std::sync::Arc<[models::id::TopicPartition]>)> });
    fields!(It::WriteMarkers { 0: Vec<(models::kafka::transaction::messages::Marker, models::id::TopicPartition)> });
    all_variants!("models::kafka::transaction::messages::TxnRequest", It::FindCoordinator(_), It::InitProducerId { id: _, timeout: _, current: _ }, It::AddPartitions { sender: _, partitions: _ }, It::AddOffsets { sender: _, group: _ }, It::CommitOffsets { sender: _, commit: _ }, It::End { sender: _, outcome: _ }, It::Verify(_), It::WriteMarkers(_));
    { const fn pin(a0: &models::kafka::transaction::messages::TxnRequest) -> &'static str { let _: fn(&models::kafka::transaction::messages::TxnRequest) -> &'static str = <models::kafka::transaction::messages::TxnRequest>::api; <models::kafka::transaction::messages::TxnRequest>::api(a0) } }
    let _: fn(&models::kafka::transaction::messages::TxnRequest) -> u32 = <models::kafka::transaction::messages::TxnRequest>::wire_size;
    { fn pin(it: Box<models::kafka::transaction::messages::TxnRequest>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::messages::TxnRequest>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__messages__TxnResponse() {
    use models::kafka::transaction::messages::TxnResponse as It;
    fields!(It::Coordinator { 0: std::result::Result<models::id::BrokerId, models::kafka::protocol::ErrorCode> });
    fields!(It::InitProducerId { 0: std::result::Result<models::kafka::transaction::ProducerEpoch, models::kafka::protocol::ErrorCode> });
    fields!(It::AddPartitions { 0: models::kafka::protocol::ErrorCode });
    fields!(It::AddOffsets { 0: models::kafka::protocol::ErrorCode });
    fields!(It::CommitOffsets { 0: models::kafka::protocol::ErrorCode });
    fields!(It::End { 0: std::result::Result<models::kafka::transaction::ProducerEpoch, models::kafka::protocol::ErrorCode> });
    fields!(It::Verify { 0: Vec<models::kafka::protocol::ErrorCode> });
    fields!(It::WriteMarkers { 0: Vec<models::kafka::protocol::ErrorCode> });
    all_variants!("models::kafka::transaction::messages::TxnResponse", It::Coordinator(_), It::InitProducerId(_), It::AddPartitions(_), It::AddOffsets(_), It::CommitOffsets(_), It::End(_), It::Verify(_), It::WriteMarkers(_));
    let _: fn(&models::kafka::transaction::messages::TxnResponse) -> Option<models::kafka::protocol::ErrorCode> = <models::kafka::transaction::messages::TxnResponse>::error;
    let _: fn(&models::kafka::transaction::messages::TxnResponse) -> u32 = <models::kafka::transaction::messages::TxnResponse>::wire_size;
    { fn pin(it: Box<models::kafka::transaction::messages::TxnResponse>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__transaction__messages__TxnSender() {
    use models::kafka::transaction::messages::TxnSender as It;
    fields!(It { id: models::kafka::transaction::TransactionalId, producer: models::kafka::transaction::ProducerEpoch, version: models::kafka::transaction::TxnVersion, knows_abortable: bool });
    all_fields!("models::kafka::transaction::messages::TxnSender", It { id: _, producer: _, version: _, knows_abortable: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::transaction::messages::TxnSender>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::messages::TxnSender>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__workload__Action() {
    use models::kafka::transaction::workload::Action as It;
    fields!(It::Send { 0: models::id::TopicPartition });
    fields!(It::End { 0: models::kafka::transaction::Outcome });
    all_variants!("models::kafka::transaction::workload::Action", It::Init, It::Send(_), It::End(_));
    { fn pin(it: Box<models::kafka::transaction::workload::Action>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::workload::Action>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__workload__Mistake() {
    use models::kafka::transaction::workload::Mistake as It;
    all_variants!("models::kafka::transaction::workload::Mistake", It::NoRewind, It::NoGroupMetadata, It::ConsumerCommits);
    has_type!(<models::kafka::transaction::workload::Mistake>::NAMES, &'static [(&'static str, models::kafka::transaction::workload::Mistake)]);
    { fn pin(it: Box<models::kafka::transaction::workload::Mistake>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::workload::Mistake>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__workload__ScriptedCall() {
    use models::kafka::transaction::workload::ScriptedCall as It;
    fields!(It { at: models::time::Span, action: models::kafka::transaction::workload::Action });
    all_fields!("models::kafka::transaction::workload::ScriptedCall", It { at: _, action: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::transaction::workload::ScriptedCall>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::workload::ScriptedCall>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__workload__Transactions() {
    use models::kafka::transaction::workload::Transactions as It;
    fields!(It { id: Option<models::kafka::transaction::TransactionalId>, commit_interval: models::time::Span, abort_ppm: u32, max_version: models::kafka::transaction::TxnVersion, stops_on_fatal: bool, calls: Vec<models::kafka::transaction::workload::ScriptedCall> });
    all_fields!("models::kafka::transaction::workload::Transactions", It { id: _, commit_interval: _, abort_ppm: _, max_version: _, stops_on_fatal: _, calls: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::transaction::workload::Transactions>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::workload::Transactions>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__transaction__workload__Transform() {
    use models::kafka::transaction::workload::Transform as It;
    fields!(It { to: models::id::Topic, producer: models::kafka::config::ProducerConfig, transactions: models::kafka::transaction::workload::Transactions, mistake: Option<models::kafka::transaction::workload::Mistake> });
    all_fields!("models::kafka::transaction::workload::Transform", It { to: _, producer: _, transactions: _, mistake: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::transaction::workload::Transform>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::transaction::workload::Transform>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__zk_client__KafkaZkClient() {
    use models::kafka::zk_client::KafkaZkClient as It;
    let _: fn(models::kafka::zk_client::KafkaZkSpec) -> models::kafka::zk_client::KafkaZkClient = <models::kafka::zk_client::KafkaZkClient>::new;
    let _: fn(&mut models::kafka::zk_client::KafkaZkClient, &mut models::world::Ctx<'_>) = <models::kafka::zk_client::KafkaZkClient>::start;
    let _: fn(&mut models::kafka::zk_client::KafkaZkClient, &mut models::world::Ctx<'_>) = <models::kafka::zk_client::KafkaZkClient>::reinitialize;
    let _: fn(&mut models::kafka::zk_client::KafkaZkClient, &mut models::world::Ctx<'_>) = <models::kafka::zk_client::KafkaZkClient>::close;
    let _: fn(&models::kafka::zk_client::KafkaZkClient) -> bool = <models::kafka::zk_client::KafkaZkClient>::is_alive;
    let _: fn(&models::kafka::zk_client::KafkaZkClient) -> bool = <models::kafka::zk_client::KafkaZkClient>::is_connected;
    let _: fn(&models::kafka::zk_client::KafkaZkClient) -> u64 = <models::kafka::zk_client::KafkaZkClient>::session_state;
    let _: fn(&models::kafka::zk_client::KafkaZkClient, models::id::ConnId) -> bool = <models::kafka::zk_client::KafkaZkClient>::owns;
    let _: fn(&mut models::kafka::zk_client::KafkaZkClient, &mut models::world::Ctx<'_>, models::id::ConnId) = <models::kafka::zk_client::KafkaZkClient>::on_opened;
    let _: fn(&mut models::kafka::zk_client::KafkaZkClient, &mut models::world::Ctx<'_>, models::id::ConnId, models::zk::protocol::ClientMessage) = <models::kafka::zk_client::KafkaZkClient>::on_message;
    let _: fn(&mut models::kafka::zk_client::KafkaZkClient, &mut models::world::Ctx<'_>, models::id::ConnId) = <models::kafka::zk_client::KafkaZkClient>::on_closed;
    let _: fn(&mut models::kafka::zk_client::KafkaZkClient, &mut models::world::Ctx<'_>, models::zk::client::ZkClientTimer) = <models::kafka::zk_client::KafkaZkClient>::on_zk_timer;
    let _: fn(&mut models::kafka::zk_client::KafkaZkClient, &mut models::world::Ctx<'_>) = <models::kafka::zk_client::KafkaZkClient>::on_retry_registration;
    let _: fn(&mut models::kafka::zk_client::KafkaZkClient) -> Option<models::kafka::zk_client::ZkNotice> = <models::kafka::zk_client::KafkaZkClient>::next_notice;
    { fn pin(it: Box<models::kafka::zk_client::KafkaZkClient>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + models::kafka::zk_client::ZkRequests + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__zk_client__KafkaZkSpec() {
    use models::kafka::zk_client::KafkaZkSpec as It;
    fields!(It { broker: models::id::BrokerId, config: std::sync::Arc<models::kafka::config::BrokerConfig>, zookeeper: std::sync::Arc<[models::id::Address]>, defects: models::defect::Defects });
    all_fields!("models::kafka::zk_client::KafkaZkSpec", It { broker: _, config: _, zookeeper: _, defects: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::zk_client::KafkaZkSpec>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__zk_client__ZkAnswer() {
    use models::kafka::zk_client::ZkAnswer as It;
    fields!(It::Replies { 0: models::kafka::zk_client::ZkBatch, 1: Vec<models::kafka::zk_client::ZkReply> });
    fields!(It::SessionExpired { 0: models::kafka::zk_client::ZkBatch });
    fields!(It::Registered { 0: models::kafka::zk_client::ZkBatch, 1: std::result::Result<i64, std::sync::Arc<str>> });
    fields!(It::Watch { 0: models::zk::protocol::Path, 1: models::zk::protocol::WatchKind });
    all_variants!("models::kafka::zk_client::ZkAnswer", It::Replies(_, _), It::SessionExpired(_), It::Registered(_, _), It::Watch(_, _));
    { fn pin(it: Box<models::kafka::zk_client::ZkAnswer>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__zk_client__ZkBatch() {
    use models::kafka::zk_client::ZkBatch as It;
    fields!(It { 0: u64 });
    all_fields!("models::kafka::zk_client::ZkBatch", It(_), It { ..any() });
    { fn pin(it: Box<models::kafka::zk_client::ZkBatch>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__zk_client__ZkNotice() {
    use models::kafka::zk_client::ZkNotice as It;
    fields!(It::Answer { 0: models::kafka::zk_client::ZkUser, 1: models::kafka::zk_client::ZkAnswer });
    all_variants!("models::kafka::zk_client::ZkNotice", It::Connected, It::Disconnected, It::Expired, It::Answer(_, _));
    { fn pin(it: Box<models::kafka::zk_client::ZkNotice>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__zk_client__ZkReply() {
    use models::kafka::zk_client::ZkReply as It;
    fields!(It { zxid: models::id::Zxid, result: std::result::Result<models::zk::protocol::OpResult, models::zk::protocol::ZkError> });
    all_fields!("models::kafka::zk_client::ZkReply", It { zxid: _, result: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::zk_client::ZkReply>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__zk_client__ZkRequests() {
    { fn pin(_: &dyn models::kafka::zk_client::ZkRequests) {} }
    { struct It<Own>(Own);
      impl<Own> models::kafka::zk_client::ZkRequests for It<Own> where Self:  { fn submit(self: &mut Self, ctx: &mut models::world::Ctx<'_>, user: models::kafka::zk_client::ZkUser, ops: Vec<models::zk::protocol::Op>) -> models::kafka::zk_client::ZkBatch { any() } fn register_broker(self: &mut Self, ctx: &mut models::world::Ctx<'_>, user: models::kafka::zk_client::ZkUser) -> models::kafka::zk_client::ZkBatch { any() } fn session(self: &Self) -> models::id::SessionId { any() } } }
    { struct It<Own>(Own);
      impl<Own> models::kafka::zk_client::ZkRequests for It<Own> where Self:  { fn submit(self: &mut Self, ctx: &mut models::world::Ctx<'_>, user: models::kafka::zk_client::ZkUser, ops: Vec<models::zk::protocol::Op>) -> models::kafka::zk_client::ZkBatch { any() } fn register_broker(self: &mut Self, ctx: &mut models::world::Ctx<'_>, user: models::kafka::zk_client::ZkUser) -> models::kafka::zk_client::ZkBatch { any() } fn session(self: &Self) -> models::id::SessionId { any() } fn wakes_controller(self: &Self) -> bool { any() } } }
    { fn pin(it: Box<models::kafka::zk_client::KafkaZkClient>) -> Box<impl ?Sized + models::kafka::zk_client::ZkRequests> { it } }
}
fn models__kafka__zk_client__ZkUser() {
    use models::kafka::zk_client::ZkUser as It;
    all_variants!("models::kafka::zk_client::ZkUser", It::Controller, It::Broker);
    { fn pin(it: Box<models::kafka::zk_client::ZkUser>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__kafka__znode__BROKER_CONFIGS() {
    has_type!(models::kafka::znode::BROKER_CONFIGS, &'static str);
}
fn models__kafka__znode__BROKER_IDS() {
    has_type!(models::kafka::znode::BROKER_IDS, &'static str);
}
fn models__kafka__znode__BrokerZnode() {
    use models::kafka::znode::BrokerZnode as It;
    fields!(It { version: u32, timestamp: String, rack: Option<String> });
    all_fields!("models::kafka::znode::BrokerZnode", It { version: _, timestamp: _, rack: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::znode::BrokerZnode>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::znode::BrokerZnode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__znode__CLUSTER_ID() {
    has_type!(models::kafka::znode::CLUSTER_ID, &'static str);
}
fn models__kafka__znode__CONFIG_CHANGES() {
    has_type!(models::kafka::znode::CONFIG_CHANGES, &'static str);
}
fn models__kafka__znode__CONTROLLER() {
    has_type!(models::kafka::znode::CONTROLLER, &'static str);
}
fn models__kafka__znode__CONTROLLER_EPOCH() {
    has_type!(models::kafka::znode::CONTROLLER_EPOCH, &'static str);
}
fn models__kafka__znode__ConfigZnode() {
    use models::kafka::znode::ConfigZnode as It;
    fields!(It { version: u32, config: faultline_types::kafka::dynamic_config::Properties });
    all_fields!("models::kafka::znode::ConfigZnode", It { version: _, config: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::znode::ConfigZnode>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::znode::ConfigZnode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__znode__ControllerZnode() {
    use models::kafka::znode::ControllerZnode as It;
    fields!(It { version: u32, brokerid: i32, timestamp: String });
    all_fields!("models::kafka::znode::ControllerZnode", It { version: _, brokerid: _, timestamp: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::znode::ControllerZnode>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::znode::ControllerZnode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__znode__DELETE_TOPICS() {
    has_type!(models::kafka::znode::DELETE_TOPICS, &'static str);
}
fn models__kafka__znode__FEATURE() {
    has_type!(models::kafka::znode::FEATURE, &'static str);
}
fn models__kafka__znode__ISR_CHANGE_NOTIFICATION() {
    has_type!(models::kafka::znode::ISR_CHANGE_NOTIFICATION, &'static str);
}
fn models__kafka__znode__ISR_CHANGE_PREFIX() {
    has_type!(models::kafka::znode::ISR_CHANGE_PREFIX, &'static str);
}
fn models__kafka__znode__IsrChange() {
    use models::kafka::znode::IsrChange as It;
    fields!(It { topic: String, partition: u16 });
    all_fields!("models::kafka::znode::IsrChange", It { topic: _, partition: _ }, It { ..any() });
    { fn pin(it: Box<models::kafka::znode::IsrChange>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::znode::IsrChange>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__znode__IsrChangeZnode() {
    use models::kafka::znode::IsrChangeZnode as It;
    fields!(It { version: u32, partitions: Vec<models::kafka::znode::IsrChange> });
    all_fields!("models::kafka::znode::IsrChangeZnode", It { version: _, partitions: _ }, It { ..any() });
    { fn pin(a0: (impl std::iter::IntoIterator<Item = models::id::TopicPartition>)) -> models::kafka::znode::IsrChangeZnode { <models::kafka::znode::IsrChangeZnode>::new(a0) } }
    { fn pin<'this>(a0: &'this models::kafka::znode::IsrChangeZnode) -> (impl std::iter::Iterator<Item = models::id::TopicPartition> + 'this) { <models::kafka::znode::IsrChangeZnode>::partitions(a0) } }
    { fn pin(it: Box<models::kafka::znode::IsrChangeZnode>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::znode::IsrChangeZnode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__znode__LOG_DIR_EVENT_NOTIFICATION() {
    has_type!(models::kafka::znode::LOG_DIR_EVENT_NOTIFICATION, &'static str);
}
fn models__kafka__znode__PERSISTENT_PATHS() {
    has_type!(models::kafka::znode::PERSISTENT_PATHS, &'static [&'static str]);
}
fn models__kafka__znode__PREFERRED_REPLICA_ELECTION() {
    has_type!(models::kafka::znode::PREFERRED_REPLICA_ELECTION, &'static str);
}
fn models__kafka__znode__PRODUCER_ID_BLOCK() {
    has_type!(models::kafka::znode::PRODUCER_ID_BLOCK, &'static str);
}
fn models__kafka__znode__PartitionStateZnode() {
    use models::kafka::znode::PartitionStateZnode as It;
    fields!(It { version: u32, leader: i32, leader_epoch: i32, isr: Vec<i32>, controller_epoch: i32, leader_recovery_state: u8 });
    all_fields!("models::kafka::znode::PartitionStateZnode", It { version: _, leader: _, leader_epoch: _, isr: _, controller_epoch: _, leader_recovery_state: _ }, It { ..any() });
    let _: fn(&models::kafka::protocol::LeaderAndIsr, i32) -> models::kafka::znode::PartitionStateZnode = <models::kafka::znode::PartitionStateZnode>::new;
    let _: fn(&models::kafka::znode::PartitionStateZnode, i32) -> models::kafka::protocol::LeaderAndIsr = <models::kafka::znode::PartitionStateZnode>::state;
    { fn pin(it: Box<models::kafka::znode::PartitionStateZnode>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::znode::PartitionStateZnode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__znode__REASSIGN_PARTITIONS() {
    has_type!(models::kafka::znode::REASSIGN_PARTITIONS, &'static str);
}
fn models__kafka__znode__TOPICS() {
    has_type!(models::kafka::znode::TOPICS, &'static str);
}
fn models__kafka__znode__TOPIC_CONFIGS() {
    has_type!(models::kafka::znode::TOPIC_CONFIGS, &'static str);
}
fn models__kafka__znode__TopicZnode() {
    use models::kafka::znode::TopicZnode as It;
    fields!(It { version: u32, partitions: std::collections::BTreeMap<u16, Vec<i32>>, topic_id: models::id::TopicId, adding_replicas: std::collections::BTreeMap<u16, Vec<i32>>, removing_replicas: std::collections::BTreeMap<u16, Vec<i32>> });
    all_fields!("models::kafka::znode::TopicZnode", It { version: _, partitions: _, topic_id: _, adding_replicas: _, removing_replicas: _ }, It { ..any() });
    has_type!(<models::kafka::znode::TopicZnode>::WITHOUT_ID, u32);
    { fn pin(a0: models::id::TopicId, a1: (impl std::iter::IntoIterator<Item = faultline_types::kafka::assignment::Assignment>)) -> models::kafka::znode::TopicZnode { <models::kafka::znode::TopicZnode>::new(a0, a1) } }
    { fn pin(a0: &models::kafka::znode::TopicZnode) -> (impl std::iter::Iterator<Item = (u16, faultline_types::kafka::assignment::Assignment)>) { <models::kafka::znode::TopicZnode>::assignments(a0) } }
    { fn pin(it: Box<models::kafka::znode::TopicZnode>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::kafka::znode::TopicZnode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__kafka__znode__broker_path() {
    let _: fn(models::id::BrokerId) -> models::zk::protocol::Path = models::kafka::znode::broker_path;
}
fn models__kafka__znode__brokers() {
    let _: fn(&[i32]) -> std::sync::Arc<[models::id::BrokerId]> = models::kafka::znode::brokers;
}
fn models__kafka__znode__config_path() {
    let _: fn(faultline_types::kafka::dynamic_config::Resource) -> models::zk::protocol::Path = models::kafka::znode::config_path;
}
fn models__kafka__znode__decode() {
    { fn pin<'a, T: serde::Deserialize<'a>>(a0: &'a str) -> Option<T> { let _: fn(&'a str) -> Option<T> = models::kafka::znode::decode::<T>; models::kafka::znode::decode::<T>(a0) } }
}
fn models__kafka__znode__deletion_path() {
    let _: fn(models::id::Topic) -> models::zk::protocol::Path = models::kafka::znode::deletion_path;
}
fn models__kafka__znode__encode() {
    { fn pin(a0: &(impl serde::Serialize)) -> models::zk::protocol::Data { models::kafka::znode::encode(a0) } }
}
fn models__kafka__znode__parse_broker_path() {
    let _: fn(&str) -> Option<models::id::BrokerId> = models::kafka::znode::parse_broker_path;
}
fn models__kafka__znode__parse_config_path() {
    let _: fn(&str) -> Option<faultline_types::kafka::dynamic_config::Resource> = models::kafka::znode::parse_config_path;
}
fn models__kafka__znode__parse_partition_state_path() {
    let _: fn(&str) -> Option<models::id::TopicPartition> = models::kafka::znode::parse_partition_state_path;
}
fn models__kafka__znode__parse_topic_path() {
    let _: fn(&str) -> Option<models::id::Topic> = models::kafka::znode::parse_topic_path;
}
fn models__kafka__znode__partition_state_path() {
    let _: fn(models::id::TopicPartition) -> models::zk::protocol::Path = models::kafka::znode::partition_state_path;
}
fn models__kafka__znode__topic_path() {
    let _: fn(models::id::Topic) -> models::zk::protocol::Path = models::kafka::znode::topic_path;
}
fn models__node__Node() {
    use models::node::Node as It;
    fields!(It::ZooKeeper { 0: models::zk::server::Server });
    fields!(It::Broker { 0: models::kafka::broker::Broker });
    fields!(It::Controller { 0: Box<models::kafka::kraft::server::Controller> });
    fields!(It::Producer { 0: models::kafka::client::Producer });
    fields!(It::Consumer { 0: models::kafka::client::Consumer });
    fields!(It::Admin { 0: models::kafka::client::AdminClient });
    fields!(It::Session { 0: models::zk::session_client::SessionClient });
    fields!(It::MirrorMaker { 0: Box<models::kafka::connect::MirrorMaker> });
    fields!(It::Relay { 0: models::kafka::client::Relay });
    fields!(It::Guest { 0: faultline_cluster::guest::Guest });
    all_variants!("models::node::Node", It::ZooKeeper(_), It::Broker(_), It::Controller(_), It::Producer(_), It::Consumer(_), It::Admin(_), It::Session(_), It::MirrorMaker(_), It::Relay(_), It::Guest(_));
    { fn pin(it: Box<models::node::Node>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + models::process::Process<Message = models::world::Message, Timer = models::world::Timer> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__observation__ControlRequestKind() {
    use models::observation::ControlRequestKind as It;
    all_variants!("models::observation::ControlRequestKind", It::LeaderAndIsr, It::UpdateMetadata, It::StopReplica);
    { fn pin(it: Box<models::observation::ControlRequestKind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::ControlRequestKind>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__DownCause() {
    use models::observation::DownCause as It;
    fields!(It::Exited { 0: std::sync::Arc<str> });
    all_variants!("models::observation::DownCause", It::Killed, It::HostCrash, It::Exited(_), It::DiskLost);
    { fn pin(it: Box<models::observation::DownCause>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::DownCause>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__Family() {
    use models::observation::Family as It;
    all_variants!("models::observation::Family", It::Engine, It::ZkServer, It::ZkClient, It::Controller, It::Quorum, It::Disk, It::Replica, It::Group, It::Client, It::Transaction, It::Operations, It::Guest, It::Mirror);
    { fn pin(it: Box<models::observation::Family>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__observation__FaultScope() {
    use models::observation::FaultScope as It;
    fields!(It { processes: Vec<models::id::ProcessId>, hosts: Vec<models::id::HostId>, links: Vec<(models::id::HostId, models::id::HostId)>, silent: bool });
    all_fields!("models::observation::FaultScope", It { processes: _, hosts: _, links: _, silent: _ }, It { ..any() });
    { fn pin(it: Box<models::observation::FaultScope>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::FaultScope>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__FetchOutcome() {
    use models::observation::FetchOutcome as It;
    fields!(It::Failed { 0: models::kafka::protocol::ErrorCode });
    all_variants!("models::observation::FetchOutcome", It::Answered, It::Failed(_), It::Cancelled);
    { fn pin(it: Box<models::observation::FetchOutcome>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::FetchOutcome>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__GroupState() {
    use models::observation::GroupState as It;
    all_variants!("models::observation::GroupState", It::Empty, It::PreparingRebalance, It::CompletingRebalance, It::Stable, It::Assigning, It::Reconciling);
    { fn pin(it: Box<models::observation::GroupState>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::GroupState>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__Observation() {
    use models::observation::Observation as It;
    fields!(It::Down { lossy: bool, cause: models::observation::DownCause });
    fields!(It::FaultBegin { fault: models::id::FaultId, name: std::sync::Arc<str>, text: std::sync::Arc<str>, scope: Box<models::observation::FaultScope> });
    fields!(It::FaultEnd { fault: models::id::FaultId });
    fields!(It::ZkRole { role: models::observation::ZkRole, epoch: u32, last_zxid: models::id::Zxid });
    fields!(It::ZkLoaded { zxid: models::id::Zxid, durable: models::id::Zxid });
    fields!(It::ZkElection { vote: models::id::Zxid, applied: models::id::Zxid, logged: models::id::Zxid });
    fields!(It::ZkEpochEntered { epoch: u32, history: models::id::Zxid });
    fields!(It::ZkPropose { zxid: models::id::Zxid, content: u64 });
    fields!(It::ZkAck { zxid: models::id::Zxid, history: models::id::Zxid });
    fields!(It::ZkIllegalMessage { what: std::sync::Arc<str> });
    fields!(It::ZkLog { zxid: models::id::Zxid, digest: u64 });
    fields!(It::ZkCommit { zxid: models::id::Zxid, epoch: u32 });
    fields!(It::ZkApply { txn: std::sync::Arc<models::zk::protocol::Txn>, digest: u64, tree: Option<u64> });
    fields!(It::ZkReset { zxid: models::id::Zxid, digest: u64 });
    fields!(It::ZkTruncate { epoch: u32, from: models::id::Zxid, zxid: models::id::Zxid });
    fields!(It::ZkSessionClosed { session: models::id::SessionId, zxid: models::id::Zxid, left: u32 });
    fields!(It::ZkSessionExpiring { session: models::id::SessionId, timeout: models::time::Span, silent: models::time::Span });
    fields!(It::ZkReply { session: models::id::SessionId, zxid: models::id::Zxid });
    fields!(It::ZkClient { state: models::observation::ZkClientState, session: models::id::SessionId });
    fields!(It::ZkWrite { number: u64, took: models::time::Span, zxid: models::id::Zxid, error: Option<models::zk::protocol::ZkError> });
    fields!(It::ZkRead { txn: std::sync::Arc<models::zk::protocol::Txn> });
    fields!(It::ActiveController { active: bool });
    fields!(It::ControllerBegin { epoch: i32 });
    fields!(It::ControllerEnd { epoch: i32 });
    fields!(It::Metric { metric: models::kafka::metrics::Metric, value: u64, took: Option<models::time::Span> });
    fields!(It::ControllerLoaded { epoch: i32, states: std::sync::Arc<[models::observation::ServedState]> });
    fields!(It::ControllersSeen { site: std::sync::Arc<str>, sum: u32, reached: u32 });
    fields!(It::ControllerReady { epoch: i32 });
    fields!(It::ControllerActed { epoch: i32 });
    fields!(It::ControllerEffect { epoch: i32, path: std::sync::Arc<str>, zxid: models::id::Zxid });
    fields!(It::ControlRequest { request: models::observation::ControlRequestKind, controller: models::id::BrokerId, controller_epoch: i32, known_controller_epoch: i32, broker_epoch: i64, known_broker_epoch: i64, applied: bool });
    fields!(It::MetadataServed { states: std::sync::Arc<[models::observation::ServedState]> });
    fields!(It::AliveServed { brokers: std::sync::Arc<[models::id::BrokerId]> });
    fields!(It::Registered { broker: models::id::BrokerId, broker_epoch: i64 });
    fields!(It::RegistrationFailed { broker: models::id::BrokerId, reason: std::sync::Arc<str> });
    fields!(It::ControlledShutdownEnd { attempt: u32, remaining: Option<u32> });
    fields!(It::QuorumRole { role: models::observation::QuorumRole, epoch: i32, leader: Option<models::id::BrokerId>, end: u64 });
    fields!(It::QuorumVote { epoch: i32, candidate: models::id::BrokerId });
    fields!(It::QuorumAppend { base_offset: u64, epoch: i32, records: u32, digest: u64 });
    fields!(It::QuorumTruncate { from: u64, to: u64, high_watermark: u64 });
    fields!(It::QuorumHighWatermark { value: u64, epoch: i32, leads: bool, batches: models::fingerprint::Unhashed<Vec<std::sync::Arc<models::kafka::kraft::records::Batch>>> });
    fields!(It::QuorumDiskReplaced { votes: bool });
    fields!(It::MetadataSnapshotLoaded { from: u64, end: u64, epoch: i32, digest: u64 });
    fields!(It::QuorumVoterChange { change: models::kafka::kraft::voters::VoterChange, end: models::kafka::kraft::voters::VoterChangeEnd });
    fields!(It::KraftVersionUpgrade { end: models::kafka::kraft::voters::VoterChangeEnd });
    fields!(It::MetadataCommitted { base_offset: u64, epoch: i32, records: std::sync::Arc<[models::kafka::kraft::records::Record]> });
    fields!(It::LogRecoveryBegin { dir: u32, logs: u32, bytes: u64 });
    fields!(It::LogRecoveryEnd { dir: u32, bytes: u64 });
    fields!(It::LogDirOffline { dir: u32, partitions: u32, error: models::process::DiskError });
    fields!(It::LogsClosed { clean: bool, bytes: u64 });
    fields!(It::Append { partition: models::id::TopicPartition, base_offset: u64, leader_epoch: i32, values: std::sync::Arc<[models::id::ValueId]>, producer: Option<models::kafka::protocol::ProducerMark>, role: models::observation::ReplicaRole });
    fields!(It::Truncate { partition: models::id::TopicPartition, from: u64, to: u64, high_watermark: u64, leader_epoch: i32, role: models::observation::ReplicaRole, reason: models::observation::TruncateReason });
    fields!(It::LogLoaded { partition: models::id::TopicPartition, log_start: u64, leo: u64, high_watermark: u64 });
    fields!(It::LogStart { partition: models::id::TopicPartition, log_start: u64 });
    fields!(It::Cleanup { event: Box<faultline_types::kafka::cleanup::events::CleanupEvent> });
    fields!(It::ReplicaBacklog { partition: models::id::TopicPartition, backlog: Option<faultline_types::kafka::start::Backlog> });
    fields!(It::WaitsForWallClock { remaining: models::time::Span });
    fields!(It::HighWatermark { partition: models::id::TopicPartition, value: u64, leader_epoch: i32, role: models::observation::ReplicaRole });
    fields!(It::LeaderBegin { partition: models::id::TopicPartition, leader_epoch: i32, leo: u64 });
    fields!(It::LeaderEnd { partition: models::id::TopicPartition, leader_epoch: i32 });
    fields!(It::IsrLocal { partition: models::id::TopicPartition, leader_epoch: i32, isr: std::sync::Arc<[models::id::BrokerId]>, maximal_isr: std::sync::Arc<[models::id::BrokerId]>, partition_epoch: i32 });
    fields!(It::IsrJoin { partition: models::id::TopicPartition, leader_epoch: i32, follower: models::id::BrokerId, fetch_offset: u64 });
    fields!(It::IsrChange { partition: models::id::TopicPartition, leader_epoch: i32, isr: std::sync::Arc<[models::id::BrokerId]> });
    fields!(It::IsrChangeEnd { partition: models::id::TopicPartition, leader_epoch: i32, isr: std::sync::Arc<[models::id::BrokerId]>, stored: Option<i32> });
    fields!(It::EndOffsetAnswer { partition: models::id::TopicPartition, leader_epoch: i32, offset: u64 });
    fields!(It::Acknowledge { partition: models::id::TopicPartition, base_offset: u64, records: u32, acks: models::kafka::config::Acks, high_watermark: u64, maximal_isr: u32, min_isr: u32 });
    fields!(It::CoordinatorLoaded { partition: models::id::TopicPartition, leader_epoch: i32, groups: u32, offsets: u32 });
    fields!(It::CoordinatorUnloaded { partition: models::id::TopicPartition, leader_epoch: i32 });
    fields!(It::GroupState { partition: models::id::TopicPartition, group: models::id::Group, state: models::observation::GroupState, generation: i32, members: u32 });
    fields!(It::GroupAssigned { group: models::id::Group, generation: i32, assignment: std::sync::Arc<[(models::id::MemberId, std::sync::Arc<[models::id::TopicPartition]>)]> });
    fields!(It::MemberRemoved { group: models::id::Group, member: models::id::MemberId, reason: models::observation::RemovalReason, clock: models::time::Instant });
    fields!(It::MemberHeard { group: models::id::Group, member: models::id::MemberId, generation: i32, clock: models::time::Instant });
    fields!(It::CommitAccepted { partition: models::id::TopicPartition, leader_epoch: i32, base_offset: u64, group: models::id::Group, member: models::id::MemberId, generation: i32, offsets: std::sync::Arc<[(models::id::TopicPartition, u64)]> });
    fields!(It::OffsetsServed { partition: models::id::TopicPartition, leader_epoch: i32, group: models::id::Group, offsets: std::sync::Arc<[(models::id::TopicPartition, Option<u64>)]> });
    fields!(It::OffsetsExpired { expired: Box<faultline_types::kafka::cleanup::events::ExpiredOffsets> });
    fields!(It::Subscribe { group: models::id::Group, topics: std::sync::Arc<[models::id::Topic]> });
    fields!(It::Assigned { group: models::id::Group, member: models::id::MemberId, generation: i32, partitions: std::sync::Arc<[models::id::TopicPartition]> });
    fields!(It::Revoked { group: models::id::Group, generation: i32, partitions: std::sync::Arc<[models::id::TopicPartition]>, lost: bool });
    fields!(It::Commit { group: models::id::Group, generation: i32, offsets: std::sync::Arc<[(models::id::TopicPartition, u64)]> });
    fields!(It::CommitOk { group: models::id::Group, generation: i32, offsets: std::sync::Arc<[(models::id::TopicPartition, u64)]> });
    fields!(It::CommitFailed { group: models::id::Group, generation: i32, error: models::kafka::protocol::ErrorCode });
    fields!(It::FetchCommitted { group: models::id::Group, generation: i32, offsets: std::sync::Arc<[(models::id::TopicPartition, Option<u64>)]> });
    fields!(It::OffsetsDeleted { group: models::id::Group, partitions: std::sync::Arc<[models::id::TopicPartition]> });
    fields!(It::GroupDeleted { group: models::id::Group });
    fields!(It::Membership { group: models::id::Group, event: Box<models::kafka::group::events::MembershipEvent> });
    fields!(It::Send { partition: models::id::TopicPartition, value: models::id::ValueId, acks: models::kafka::config::Acks, idempotent: bool, max_in_flight: u32 });
    fields!(It::SendOk { partition: models::id::TopicPartition, value: models::id::ValueId, offset: Option<u64>, acks: models::kafka::config::Acks, latency: models::time::Span });
    fields!(It::SendFail { partition: models::id::TopicPartition, value: models::id::ValueId, error: models::kafka::protocol::ErrorCode });
    fields!(It::SendUnknown { partition: models::id::TopicPartition, value: models::id::ValueId, error: models::kafka::protocol::ErrorCode });
    fields!(It::SendBlocked { for_memory: bool });
    fields!(It::SendUnblocked { timed_out: bool });
    fields!(It::Assign { partitions: std::sync::Arc<[models::id::TopicPartition]> });
    fields!(It::Poll { partition: models::id::TopicPartition, base_offset: u64, values: std::sync::Arc<[models::id::ValueId]>, replica: models::id::BrokerId });
    fields!(It::EndOffset { partition: models::id::TopicPartition, offset: u64 });
    fields!(It::FirstPosition { partition: models::id::TopicPartition, offset: u64 });
    fields!(It::PositionReset { partition: models::id::TopicPartition, from: u64, to: u64 });
    fields!(It::ReadingStopped { partition: models::id::TopicPartition, position: Option<u64> });
    fields!(It::FetchBegin { positions: std::sync::Arc<[(models::id::TopicPartition, u64)]> });
    fields!(It::FetchEnd { replica: models::id::BrokerId, outcomes: std::sync::Arc<[(models::id::TopicPartition, models::observation::FetchOutcome)]> });
    fields!(It::RequestFailed { api: std::sync::Arc<str>, error: Option<models::kafka::protocol::ErrorCode> });
    fields!(It::Transaction { event: Box<models::kafka::transaction::events::TxnEvent> });
    fields!(It::StepEnd { fault: models::id::FaultId, outcome: models::observation::StepOutcome, detail: std::sync::Arc<str> });
    fields!(It::AdminCall { request: std::sync::Arc<faultline_types::kafka::admin::AdminRequest> });
    fields!(It::MarkerForced { partition: models::id::TopicPartition, producer: models::id::ProducerId });
    fields!(It::ConfigsApplied { configs: std::sync::Arc<faultline_types::kafka::dynamic_config::DynamicConfigs> });
    fields!(It::Reconfigured { version: std::sync::Arc<str>, config: std::sync::Arc<models::kafka::config::BrokerConfig> });
    fields!(It::LogCreated { partition: models::id::TopicPartition, topic_id: models::id::TopicId });
    fields!(It::LogDeleted { partition: models::id::TopicPartition, topic_id: models::id::TopicId });
    fields!(It::BrokerReplaced { broker: models::id::BrokerId });
    fields!(It::ReadReplicaOffered { partition: models::id::TopicPartition, replica: models::id::BrokerId });
    fields!(It::Migration { event: faultline_types::kafka::migration::MigrationEvent });
    fields!(It::Supervisor { event: faultline_types::opaque::StoredEvent });
    fields!(It::Guest { report: Box<faultline_types::guest::Report> });
    fields!(It::MirrorBegins { partition: models::id::TopicPartition, stored: Option<u64> });
    fields!(It::MirrorTasks { tasks: u16, of: u16, held_back: Option<models::time::Span> });
    fields!(It::MirrorCheckpoint { group: models::id::Group, partition: models::id::TopicPartition, upstream: u64, downstream: u64 });
    fields!(It::MirrorGroupSynced { group: models::id::Group, refused: bool });
    fields!(It::MirrorTaskFailed { task: u16, error: models::kafka::protocol::ErrorCode });
    all_variants!("models::observation::Observation", It::Up, It::Down { lossy: _, cause: _ }, It::Pause, It::Resume, It::FaultBegin { fault: _, name: _, text: _, scope: _ }, It::FaultEnd { fault: _ }, It::LastRead, It::ZkRole { role: _, epoch: _, last_zxid: _ }, It::ZkLoaded { zxid: _, durable: _ }, It::ZkElection { vote: _, applied: _, logged: _ }, It::ZkEpochEntered { epoch: _, history: _ }, It::ZkPropose { zxid: _, content: _ }, It::ZkAck { zxid: _, history: _ }, It::ZkIllegalMessage { what: _ }, It::ZkLog { zxid: _, digest: _ }, It::ZkCommit { zxid: _, epoch: _ }, It::ZkApply { txn: _, digest: _, tree: _ }, It::ZkReset { zxid: _, digest: _ }, It::ZkTruncate { epoch: _, from: _, zxid: _ }, It::ZkSessionClosed { session: _, zxid: _, left: _ }, It::ZkSessionExpiring { session: _, timeout: _, silent: _ }, It::ZkReply { session: _, zxid: _ }, It::ZkClient { state: _, session: _ }, It::ZkWrite { number: _, took: _, zxid: _, error: _ }, It::ZkRead { txn: _ }, It::ActiveController { active: _ }, It::ControllerBegin { epoch: _ }, It::ControllerEnd { epoch: _ }, It::Metric { metric: _, value: _, took: _ }, It::ControllerLoaded { epoch: _, states: _ }, It::ControllersSeen { site: _, sum: _, reached: _ }, It::ControllerReady { epoch: _ }, It::ControllerActed { epoch: _ }, It::ControllerEffect { epoch: _, path: _, zxid: _ }, It::ControlRequest { request: _, controller: _, controller_epoch: _, known_controller_epoch: _, broker_epoch: _, known_broker_epoch: _, applied: _ }, It::MetadataServed { states: _ }, It::AliveServed { brokers: _ }, It::Registered { broker: _, broker_epoch: _ }, It::RegistrationFailed { broker: _, reason: _ }, It::ControlledShutdownBegin, It::ControlledShutdownEnd { attempt: _, remaining: _ }, It::QuorumRole { role: _, epoch: _, leader: _, end: _ }, It::QuorumVote { epoch: _, candidate: _ }, It::QuorumAppend { base_offset: _, epoch: _, records: _, digest: _ }, It::QuorumTruncate { from: _, to: _, high_watermark: _ }, It::QuorumHighWatermark { value: _, epoch: _, leads: _, batches: _ }, It::QuorumDiskReplaced { votes: _ }, It::MetadataSnapshotLoaded { from: _, end: _, epoch: _, digest: _ }, It::QuorumVoterChange { change: _, end: _ }, It::KraftVersionUpgrade { end: _ }, It::MetadataCommitted { base_offset: _, epoch: _, records: _ }, It::LogRecoveryBegin { dir: _, logs: _, bytes: _ }, It::LogRecoveryEnd { dir: _, bytes: _ }, It::LogDirOffline { dir: _, partitions: _, error: _ }, It::LogsClosed { clean: _, bytes: _ }, It::Append { partition: _, base_offset: _, leader_epoch: _, values: _, producer: _, role: _ }, It::Truncate { partition: _, from: _, to: _, high_watermark: _, leader_epoch: _, role: _, reason: _ }, It::LogLoaded { partition: _, log_start: _, leo: _, high_watermark: _ }, It::LogStart { partition: _, log_start: _ }, It::Cleanup { event: _ }, It::ReplicaBacklog { partition: _, backlog: _ }, It::WaitsForWallClock { remaining: _ }, It::HighWatermark { partition: _, value: _, leader_epoch: _, role: _ }, It::LeaderBegin { partition: _, leader_epoch: _, leo: _ }, It::LeaderEnd { partition: _, leader_epoch: _ }, It::IsrLocal { partition: _, leader_epoch: _, isr: _, maximal_isr: _, partition_epoch: _ }, It::IsrJoin { partition: _, leader_epoch: _, follower: _, fetch_offset: _ }, It::IsrChange { partition: _, leader_epoch: _, isr: _ }, It::IsrChangeEnd { partition: _, leader_epoch: _, isr: _, stored: _ }, It::EndOffsetAnswer { partition: _, leader_epoch: _, offset: _ }, It::Acknowledge { partition: _, base_offset: _, records: _, acks: _, high_watermark: _, maximal_isr: _, min_isr: _ }, It::CoordinatorLoaded { partition: _, leader_epoch: _, groups: _, offsets: _ }, It::CoordinatorUnloaded { partition: _, leader_epoch: _ }, It::GroupState { partition: _, group: _, state: _, generation: _, members: _ }, It::GroupAssigned { group: _, generation: _, assignment: _ }, It::MemberRemoved { group: _, member: _, reason: _, clock: _ }, It::MemberHeard { group: _, member: _, generation: _, clock: _ }, It::CommitAccepted { partition: _, leader_epoch: _, base_offset: _, group: _, member: _, generation: _, offsets: _ }, It::OffsetsServed { partition: _, leader_epoch: _, group: _, offsets: _ }, It::OffsetsExpired { expired: _ }, It::Subscribe { group: _, topics: _ }, It::Assigned { group: _, member: _, generation: _, partitions: _ }, It::Revoked { group: _, generation: _, partitions: _, lost: _ }, It::Commit { group: _, generation: _, offsets: _ }, It::CommitOk { group: _, generation: _, offsets: _ }, It::CommitFailed { group: _, generation: _, error: _ }, It::FetchCommitted { group: _, generation: _, offsets: _ }, It::OffsetsDeleted { group: _, partitions: _ }, It::GroupDeleted { group: _ }, It::Membership { group: _, event: _ }, It::Send { partition: _, value: _, acks: _, idempotent: _, max_in_flight: _ }, It::SendOk { partition: _, value: _, offset: _, acks: _, latency: _ }, It::SendFail { partition: _, value: _, error: _ }, It::SendUnknown { partition: _, value: _, error: _ }, It::SendBlocked { for_memory: _ }, It::SendUnblocked { timed_out: _ }, It::Assign { partitions: _ }, It::Poll { partition: _, base_offset: _, values: _, replica: _ }, It::EndOffset { partition: _, offset: _ }, It::FirstPosition { partition: _, offset: _ }, It::PositionReset { partition: _, from: _, to: _ }, It::ReadingStopped { partition: _, position: _ }, It::FetchBegin { positions: _ }, It::FetchEnd { replica: _, outcomes: _ }, It::RequestFailed { api: _, error: _ }, It::ClientEnd, It::Transaction { event: _ }, It::StepEnd { fault: _, outcome: _, detail: _ }, It::AdminCall { request: _ }, It::MarkerForced { partition: _, producer: _ }, It::ConfigsApplied { configs: _ }, It::Reconfigured { version: _, config: _ }, It::LogCreated { partition: _, topic_id: _ }, It::LogDeleted { partition: _, topic_id: _ }, It::BrokerAdded, It::BrokerRemoved, It::BrokerReplaced { broker: _ }, It::ReadReplicaOffered { partition: _, replica: _ }, It::Migration { event: _ }, It::Supervisor { event: _ }, It::Guest { report: _ }, It::MirrorBegins { partition: _, stored: _ }, It::MirrorTasks { tasks: _, of: _, held_back: _ }, It::MirrorCheckpoint { group: _, partition: _, upstream: _, downstream: _ }, It::MirrorGroupSynced { group: _, refused: _ }, It::MirrorTaskFailed { task: _, error: _ });
    { const fn pin(a0: &models::observation::Observation) -> models::observation::Family { let _: fn(&models::observation::Observation) -> models::observation::Family = <models::observation::Observation>::family; <models::observation::Observation>::family(a0) } }
    { fn pin(it: Box<models::observation::Observation>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::convert::From<faultline_types::kafka::cleanup::events::CleanupEvent> + std::convert::From<models::kafka::transaction::events::TxnEvent> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::Observation>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__Observed() {
    use models::observation::Observed as It;
    fields!(It { at: models::time::Instant, process: models::id::ProcessId, incarnation: u32, what: models::observation::Observation });
    all_fields!("models::observation::Observed", It { at: _, process: _, incarnation: _, what: _ }, It { ..any() });
    { fn pin(it: Box<models::observation::Observed>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::Observed>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__QuorumRole() {
    use models::observation::QuorumRole as It;
    all_variants!("models::observation::QuorumRole", It::Unattached, It::Follower, It::Prospective, It::Candidate, It::Leader, It::Resigned);
    { fn pin(it: Box<models::observation::QuorumRole>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::QuorumRole>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__RemovalReason() {
    use models::observation::RemovalReason as It;
    all_variants!("models::observation::RemovalReason", It::SessionTimeout, It::NotRejoined, It::NotSynced, It::Left, It::NotRevoked);
    { fn pin(it: Box<models::observation::RemovalReason>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::RemovalReason>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__ReplicaRole() {
    use models::observation::ReplicaRole as It;
    all_variants!("models::observation::ReplicaRole", It::Leader, It::Follower);
    { fn pin(it: Box<models::observation::ReplicaRole>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::ReplicaRole>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__ServedState() {
    use models::observation::ServedState as It;
    fields!(It { partition: models::id::TopicPartition, leader: Option<models::id::BrokerId>, leader_epoch: i32, isr: std::sync::Arc<[models::id::BrokerId]>, partition_epoch: i32 });
    all_fields!("models::observation::ServedState", It { partition: _, leader: _, leader_epoch: _, isr: _, partition_epoch: _ }, It { ..any() });
    { fn pin(it: Box<models::observation::ServedState>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::ServedState>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__StepOutcome() {
    use models::observation::StepOutcome as It;
    all_variants!("models::observation::StepOutcome", It::Done, It::Failed, It::TimedOut, It::Skipped);
    { fn pin(it: Box<models::observation::StepOutcome>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::StepOutcome>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__TruncateReason() {
    use models::observation::TruncateReason as It;
    all_variants!("models::observation::TruncateReason", It::DivergingEpoch, It::EpochQuery, It::HighWatermark, It::OutOfRange, It::Full, It::Recovery);
    { fn pin(it: Box<models::observation::TruncateReason>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::TruncateReason>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__VERSION() {
    has_type!(models::observation::VERSION, u32);
}
fn models__observation__ZkClientState() {
    use models::observation::ZkClientState as It;
    all_variants!("models::observation::ZkClientState", It::Connected, It::Disconnected, It::Expired);
    { fn pin(it: Box<models::observation::ZkClientState>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::ZkClientState>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__observation__ZkRole() {
    use models::observation::ZkRole as It;
    all_variants!("models::observation::ZkRole", It::Looking, It::Electing, It::Synchronizing, It::Leading, It::Following);
    { fn pin(it: Box<models::observation::ZkRole>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::observation::ZkRole>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__options__OptionError() {
    use models::options::OptionError as It;
    fields!(It::NotModelled { 0: String });
    fields!(It::Invalid { name: &'static str, value: String, expected: String });
    all_variants!("models::options::OptionError", It::NotModelled(_), It::Invalid { name: _, value: _, expected: _ });
    { fn pin(it: Box<models::options::OptionError>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::error::Error + std::fmt::Debug + std::fmt::Display + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__options__OptionInfo() {
    use models::options::OptionInfo as It;
    fields!(It { name: &'static str, default: String });
    all_fields!("models::options::OptionInfo", It { name: _, default: _ }, It { ..any() });
    { fn pin(it: Box<models::options::OptionInfo>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__options__OptionValue() {
    { fn pin<T: models::options::OptionValue>(it: T) -> impl std::marker::Sized + std::fmt::Debug { it } }
    { struct It<Own>(Own);
      impl<Own> models::options::OptionValue for It<Own> where Self: std::marker::Sized + std::fmt::Debug { fn parse(text: &str) -> std::result::Result<Self, String> { any() } fn show(self: &Self) -> String { any() } } }
    { fn pin(it: Box<bool>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<faultline_types::kafka::bootstrap::BootstrapList>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<faultline_types::kafka::cleanup::config::CleanupPolicy>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<faultline_types::kafka::cleanup::config::Ratio>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<faultline_types::kafka::connect::MirrorMode>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<faultline_types::kafka::connect::SyncLocation>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<faultline_types::kafka::connect::Tolerance>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<i32>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<i64>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::config::Acks>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::config::LogDirs>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::config::OffsetReset>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::config::RecoveryStrategy>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::config::ReplicaSelector>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::config::Strategies>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::config::Text>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::config::TimestampType>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::connect::NameFilter>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::connect::ReplicationPolicy>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::group::config::GroupProtocol>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::group::config::ServerAssignor>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::inter_broker_protocol::ProtocolVersion>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::profile::ClientProfile>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::kafka::transaction::IsolationLevel>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::zk::client::ClientCnxnSocket>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<models::zk::config::YesNo>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<u16>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<u32>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin(it: Box<u64>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
    { fn pin<T: models::options::OptionValue>(it: Box<Option<T>>) -> Box<impl ?Sized + models::options::OptionValue> { it } }
}
fn models__process__CloseReason() {
    use models::process::CloseReason as It;
    all_variants!("models::process::CloseReason", It::Eof, It::Reset, It::Refused, It::TimedOut, It::Unreachable);
    { fn pin(it: Box<models::process::CloseReason>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::process::CloseReason>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__process__Context() {
    use models::process::Context as It;
    { fn pin<'a, M, T>(_: &models::process::Context::<'a, M, T>) { fields!(It::<'a, M, T> { me: models::id::ProcessId, now: models::time::Instant, wall: models::time::Instant, random: &'a mut models::random::Random, disk: &'a mut models::process::DiskState, numbers: &'a mut models::process::Numbers, effects: &'a mut Vec<models::process::Effect<M, T>> }); } }
    { fn pin<'a, M, T>(_: &models::process::Context::<'a, M, T>) { all_fields!("models::process::Context", It::<'a, M, T> { me: _, now: _, wall: _, random: _, disk: _, numbers: _, effects: _ }, It::<'a, M, T> { ..any() }); } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: models::id::Port) { let _: fn(&mut models::process::Context<'block, M, T>, models::id::Port) = <models::process::Context<'block, M, T>>::listen; <models::process::Context<'block, M, T>>::listen(a0, a1) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: models::id::Port) { let _: fn(&mut models::process::Context<'block, M, T>, models::id::Port) = <models::process::Context<'block, M, T>>::unlisten; <models::process::Context<'block, M, T>>::unlisten(a0, a1) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: models::id::Address) -> models::id::ConnId { let _: fn(&mut models::process::Context<'block, M, T>, models::id::Address) -> models::id::ConnId = <models::process::Context<'block, M, T>>::connect; <models::process::Context<'block, M, T>>::connect(a0, a1) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: models::id::ConnId, a2: M) { let _: fn(&mut models::process::Context<'block, M, T>, models::id::ConnId, M) = <models::process::Context<'block, M, T>>::send; <models::process::Context<'block, M, T>>::send(a0, a1, a2) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: models::id::ConnId) { let _: fn(&mut models::process::Context<'block, M, T>, models::id::ConnId) = <models::process::Context<'block, M, T>>::close; <models::process::Context<'block, M, T>>::close(a0, a1) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: models::id::ProcessId, a2: M) { let _: fn(&mut models::process::Context<'block, M, T>, models::id::ProcessId, M) = <models::process::Context<'block, M, T>>::send_datagram; <models::process::Context<'block, M, T>>::send_datagram(a0, a1, a2) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: models::time::Span, a2: T) -> models::id::TimerId { let _: fn(&mut models::process::Context<'block, M, T>, models::time::Span, T) -> models::id::TimerId = <models::process::Context<'block, M, T>>::set_timer; <models::process::Context<'block, M, T>>::set_timer(a0, a1, a2) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: models::id::TimerId) { let _: fn(&mut models::process::Context<'block, M, T>, models::id::TimerId) = <models::process::Context<'block, M, T>>::cancel; <models::process::Context<'block, M, T>>::cancel(a0, a1) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: u64) -> std::result::Result<(), models::process::DiskError> { let _: fn(&mut models::process::Context<'block, M, T>, u64) -> std::result::Result<(), models::process::DiskError> = <models::process::Context<'block, M, T>>::write; <models::process::Context<'block, M, T>>::write(a0, a1) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: u8, a2: u64) -> std::result::Result<(), models::process::DiskError> { let _: fn(&mut models::process::Context<'block, M, T>, u8, u64) -> std::result::Result<(), models::process::DiskError> = <models::process::Context<'block, M, T>>::write_to; <models::process::Context<'block, M, T>>::write_to(a0, a1, a2) } }
    { fn pin<'block, M, T>(a0: &models::process::Context<'block, M, T>, a1: u8) -> std::result::Result<(), models::process::DiskError> { let _: fn(&models::process::Context<'block, M, T>, u8) -> std::result::Result<(), models::process::DiskError> = <models::process::Context<'block, M, T>>::check_dir; <models::process::Context<'block, M, T>>::check_dir(a0, a1) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>) -> u64 { let _: fn(&mut models::process::Context<'block, M, T>) -> u64 = <models::process::Context<'block, M, T>>::fill; <models::process::Context<'block, M, T>>::fill(a0) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: u64) { let _: fn(&mut models::process::Context<'block, M, T>, u64) = <models::process::Context<'block, M, T>>::free; <models::process::Context<'block, M, T>>::free(a0, a1) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: models::id::DiskToken) { let _: fn(&mut models::process::Context<'block, M, T>, models::id::DiskToken) = <models::process::Context<'block, M, T>>::fsync; <models::process::Context<'block, M, T>>::fsync(a0, a1) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: models::id::DiskToken, a2: u64) { let _: fn(&mut models::process::Context<'block, M, T>, models::id::DiskToken, u64) = <models::process::Context<'block, M, T>>::read; <models::process::Context<'block, M, T>>::read(a0, a1, a2) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: (impl std::convert::Into<models::observation::Observation>)) { <models::process::Context<'block, M, T>>::observe(a0, a1) } }
    { fn pin<'block, M, T>(a0: &mut models::process::Context<'block, M, T>, a1: &'static str) { let _: fn(&mut models::process::Context<'block, M, T>, &'static str) = <models::process::Context<'block, M, T>>::exit; <models::process::Context<'block, M, T>>::exit(a0, a1) } }
    { fn pin<'a, M, T>(it: Box<models::process::Context<'a, M, T>>) -> Box<impl ?Sized + Unpin> { it } }
    { fn pin<'a, M, T>(it: Box<models::process::Context<'a, M, T>>) -> Box<impl ?Sized + Send> where M: Send, T: Send { it } }
    { fn pin<'a, M, T>(it: Box<models::process::Context<'a, M, T>>) -> Box<impl ?Sized + Sync> where M: Sync, T: Sync { it } }
    { fn pin<'a, M, T>(it: Box<models::process::Context<'a, M, T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where M: std::panic::RefUnwindSafe, T: std::panic::RefUnwindSafe { it } }
    { fn pin<'a, M: std::fmt::Debug, T: std::fmt::Debug>(it: Box<models::process::Context<'a, M, T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
}
fn models__process__DiskError() {
    use models::process::DiskError as It;
    all_variants!("models::process::DiskError", It::Full, It::Io);
    { fn pin(it: Box<models::process::DiskError>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::process::DiskError>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__process__DiskState() {
    use models::process::DiskState as It;
    fields!(It { capacity: u64, block: u64, used: u64, dirty: u64, failing: Option<models::process::DiskError>, failing_dirs: std::collections::BTreeSet<(models::id::ProcessId, u8)> });
    all_fields!("models::process::DiskState", It { capacity: _, block: _, used: _, dirty: _, failing: _, failing_dirs: _ }, It { ..any() });
    has_type!(<models::process::DiskState>::BLOCK, u64);
    { fn pin(it: Box<models::process::DiskState>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__process__Effect() {
    use models::process::Effect as It;
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::Listen::<M, T> { 0: models::id::Port }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::Unlisten::<M, T> { 0: models::id::Port }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::Connect::<M, T> { conn: models::id::ConnId, to: models::id::Address }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::Send::<M, T> { conn: models::id::ConnId, message: M }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::Close::<M, T> { 0: models::id::ConnId }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::SendDatagram::<M, T> { to: models::id::ProcessId, message: M }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::SetTimer::<M, T> { id: models::id::TimerId, after: models::time::Span, timer: T }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::CancelTimer::<M, T> { 0: models::id::TimerId }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::Fsync::<M, T> { 0: models::id::DiskToken }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::Read::<M, T> { token: models::id::DiskToken, bytes: u64 }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::Observe::<M, T> { 0: models::observation::Observation }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { fields!(It::Exit::<M, T> { reason: &'static str }); } }
    { fn pin<M, T>(_: &models::process::Effect::<M, T>) { all_variants!("models::process::Effect", It::Listen::<M, T>(_), It::Unlisten::<M, T>(_), It::Connect::<M, T> { conn: _, to: _ }, It::Send::<M, T> { conn: _, message: _ }, It::Close::<M, T>(_), It::SendDatagram::<M, T> { to: _, message: _ }, It::SetTimer::<M, T> { id: _, after: _, timer: _ }, It::CancelTimer::<M, T>(_), It::Fsync::<M, T>(_), It::Read::<M, T> { token: _, bytes: _ }, It::Observe::<M, T>(_), It::Exit::<M, T> { reason: _ }); } }
    { fn pin<M, T>(it: Box<models::process::Effect<M, T>>) -> Box<impl ?Sized + Send> where M: Send, T: Send { it } }
    { fn pin<M, T>(it: Box<models::process::Effect<M, T>>) -> Box<impl ?Sized + Sync> where M: Sync, T: Sync { it } }
    { fn pin<M, T>(it: Box<models::process::Effect<M, T>>) -> Box<impl ?Sized + Unpin> where M: Unpin, T: Unpin { it } }
    { fn pin<M, T>(it: Box<models::process::Effect<M, T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where M: std::panic::RefUnwindSafe, T: std::panic::RefUnwindSafe { it } }
    { fn pin<M, T>(it: Box<models::process::Effect<M, T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where M: std::panic::UnwindSafe, T: std::panic::UnwindSafe { it } }
    { fn pin<M: Clone, T: Clone>(it: Box<models::process::Effect<M, T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<M: std::fmt::Debug, T: std::fmt::Debug>(it: Box<models::process::Effect<M, T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
}
fn models__process__Input() {
    use models::process::Input as It;
    { fn pin<M, T>(_: &models::process::Input::<M, T>) { fields!(It::Accepted::<M, T> { conn: models::id::ConnId, port: models::id::Port, peer: models::id::ProcessId }); } }
    { fn pin<M, T>(_: &models::process::Input::<M, T>) { fields!(It::Opened::<M, T> { conn: models::id::ConnId }); } }
    { fn pin<M, T>(_: &models::process::Input::<M, T>) { fields!(It::Message::<M, T> { conn: models::id::ConnId, message: M }); } }
    { fn pin<M, T>(_: &models::process::Input::<M, T>) { fields!(It::Closed::<M, T> { conn: models::id::ConnId, reason: models::process::CloseReason }); } }
    { fn pin<M, T>(_: &models::process::Input::<M, T>) { fields!(It::Datagram::<M, T> { from: models::id::ProcessId, message: M }); } }
    { fn pin<M, T>(_: &models::process::Input::<M, T>) { fields!(It::Timer::<M, T> { id: models::id::TimerId, timer: T }); } }
    { fn pin<M, T>(_: &models::process::Input::<M, T>) { fields!(It::Disk::<M, T> { token: models::id::DiskToken, result: std::result::Result<(), models::process::DiskError> }); } }
    { fn pin<M, T>(_: &models::process::Input::<M, T>) { all_variants!("models::process::Input", It::Start::<M, T>, It::Terminate::<M, T>, It::Accepted::<M, T> { conn: _, port: _, peer: _ }, It::Opened::<M, T> { conn: _ }, It::Message::<M, T> { conn: _, message: _ }, It::Closed::<M, T> { conn: _, reason: _ }, It::Datagram::<M, T> { from: _, message: _ }, It::Timer::<M, T> { id: _, timer: _ }, It::Disk::<M, T> { token: _, result: _ }); } }
    { fn pin<M, T>(it: Box<models::process::Input<M, T>>) -> Box<impl ?Sized + Send> where M: Send, T: Send { it } }
    { fn pin<M, T>(it: Box<models::process::Input<M, T>>) -> Box<impl ?Sized + Sync> where M: Sync, T: Sync { it } }
    { fn pin<M, T>(it: Box<models::process::Input<M, T>>) -> Box<impl ?Sized + Unpin> where M: Unpin, T: Unpin { it } }
    { fn pin<M, T>(it: Box<models::process::Input<M, T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where M: std::panic::RefUnwindSafe, T: std::panic::RefUnwindSafe { it } }
    { fn pin<M, T>(it: Box<models::process::Input<M, T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where M: std::panic::UnwindSafe, T: std::panic::UnwindSafe { it } }
    { fn pin<M: Clone, T: Clone>(it: Box<models::process::Input<M, T>>) -> Box<impl ?Sized + Clone> { it } }
    { fn pin<M: std::fmt::Debug, T: std::fmt::Debug>(it: Box<models::process::Input<M, T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
}
fn models__process__Loss() {
    use models::process::Loss as It;
    all_variants!("models::process::Loss", It::Memory, It::PageCache, It::Unsynced, It::Disk);
    { fn pin(it: Box<models::process::Loss>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::process::Loss>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__process__Numbers() {
    use models::process::Numbers as It;
    fields!(It { conn: u32, timer: u64 });
    all_fields!("models::process::Numbers", It { conn: _, timer: _ }, It { ..any() });
    let _: fn(&mut models::process::Numbers) -> models::id::ConnId = <models::process::Numbers>::next_conn;
    let _: fn(&mut models::process::Numbers) -> models::id::TimerId = <models::process::Numbers>::next_timer;
    { fn pin(it: Box<models::process::Numbers>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__process__Payload() {
    { fn pin<T: models::process::Payload>(it: T) -> impl Clone + std::fmt::Debug { it } }
    { struct It<Own>(Own);
      impl<Own> models::process::Payload for It<Own> where Self: Clone + std::fmt::Debug { fn wire_size(self: &Self) -> u32 { any() } fn fold(self: &Self, into: &mut models::fingerprint::Fingerprint) { any() } } }
    { struct It<Own>(Own);
      impl<Own> models::process::Payload for It<Own> where Self: Clone + std::fmt::Debug { fn wire_size(self: &Self) -> u32 { any() } fn fold(self: &Self, into: &mut models::fingerprint::Fingerprint) { any() } fn written_ahead(self: &Self) -> u32 { any() } fn is_header(self: &Self) -> bool { any() } fn ports(self: &Self) -> Option<(models::id::Port, models::id::Port)> { any() } } }
}
fn models__process__Process() {
    { fn pin<T: models::process::Process>(it: T) -> impl Clone { it } }
    { fn pin<T: models::process::Process>(it: T::Message) -> impl models::process::Payload { it } }
    { fn pin<T: models::process::Process>(it: T::Timer) -> impl Copy + std::fmt::Debug + std::hash::Hash { it } }
    { struct It<Own, Message, Timer>(Own, Message, Timer);
      impl<Own, Message, Timer> models::process::Process for It<Own, Message, Timer> where Self: Clone, Message: models::process::Payload, Timer: Copy + std::fmt::Debug + std::hash::Hash { type Message = Message; type Timer = Timer; fn on_input(self: &mut Self, input: models::process::Input<Self::Message, Self::Timer>, ctx: &mut models::process::Context<'_, Self::Message, Self::Timer>) { any() } fn crash(self: &mut Self, loss: models::process::Loss, random: &mut models::random::Random) -> bool { any() } fn fold_state(self: &Self, into: &mut models::fingerprint::Fingerprint) { any() } } }
    { struct It<Own, Message, Timer>(Own, Message, Timer);
      impl<Own, Message, Timer> models::process::Process for It<Own, Message, Timer> where Self: Clone, Message: models::process::Payload, Timer: Copy + std::fmt::Debug + std::hash::Hash { type Message = Message; type Timer = Timer; fn on_input(self: &mut Self, input: models::process::Input<Self::Message, Self::Timer>, ctx: &mut models::process::Context<'_, Self::Message, Self::Timer>) { any() } fn crash(self: &mut Self, loss: models::process::Loss, random: &mut models::random::Random) -> bool { any() } fn fold_state(self: &Self, into: &mut models::fingerprint::Fingerprint) { any() } fn yields_to_input(_timer: &Self::Timer) -> bool { any() } fn socket_buffers(self: &Self, _to: Option<models::id::Port>) -> models::process::SocketBuffers { any() } } }
}
fn models__process__SocketBuffers() {
    use models::process::SocketBuffers as It;
    let _: fn(i32, i32) -> models::process::SocketBuffers = <models::process::SocketBuffers>::new;
    { const fn pin(a0: models::process::SocketBuffers) -> Option<u32> { let _: fn(models::process::SocketBuffers) -> Option<u32> = <models::process::SocketBuffers>::send; <models::process::SocketBuffers>::send(a0) } }
    let _: fn(models::process::SocketBuffers, models::process::SocketBuffers) -> u32 = <models::process::SocketBuffers>::window_to;
    { fn pin(it: Box<models::process::SocketBuffers>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::default::Default + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__process__TERMINATED() {
    has_type!(models::process::TERMINATED, &'static str);
}
fn models__random__Purpose() {
    use models::random::Purpose as It;
    all_variants!("models::random::Purpose", It::Process, It::Link, It::Disk, It::Schedule, It::Clock, It::Workload, It::Startup, It::Monitor, It::World, It::Search, It::Resampling, It::Operator);
    { fn pin(it: Box<models::random::Purpose>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__random__Random() {
    use models::random::Random as It;
    let _: fn(u64, models::random::Purpose, u64) -> models::random::Random = <models::random::Random>::new;
    let _: fn(&mut models::random::Random) -> u64 = <models::random::Random>::word;
    let _: fn(&mut models::random::Random, u64) -> u64 = <models::random::Random>::below;
    let _: fn(&mut models::random::Random, u64, u64) -> u64 = <models::random::Random>::within;
    let _: fn(&mut models::random::Random, models::time::Span, models::time::Span) -> models::time::Span = <models::random::Random>::span;
    let _: fn(&mut models::random::Random, models::time::Span) -> models::time::Span = <models::random::Random>::wait;
    let _: fn(models::time::Span) -> models::time::Span = <models::random::Random>::mean_wait;
    let _: fn(&mut models::random::Random, u64, u64) -> bool = <models::random::Random>::chance;
    let _: fn(&mut models::random::Random, &[u64]) -> usize = <models::random::Random>::weighted;
    { fn pin<'a, T>(a0: &mut models::random::Random, a1: &'a [T]) -> &'a T { let _: fn(&mut models::random::Random, &'a [T]) -> &'a T = <models::random::Random>::pick::<T>; <models::random::Random>::pick::<T>(a0, a1) } }
    { fn pin<T>(a0: &mut models::random::Random, a1: &mut [T]) { let _: fn(&mut models::random::Random, &mut [T]) = <models::random::Random>::shuffle::<T>; <models::random::Random>::shuffle::<T>(a0, a1) } }
    let _: fn(&mut models::random::Random, u64, u64) -> u64 = <models::random::Random>::log_uniform;
    { fn pin(it: Box<models::random::Random>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__random__named() {
    let _: fn(&str) -> u64 = models::random::named;
}
fn models__random__together() {
    let _: fn(&[u64]) -> u64 = models::random::together;
}
fn models__release__ChangedDefault() {
    has_type!(*any::<&models::release::ChangedDefault>(), (&'static str, &'static str, &'static str));
}
fn models__release__Gap() {
    use models::release::Gap as It;
    fields!(It::Before { 0: &'static str, 1: &'static str });
    fields!(It::Since { 0: &'static str, 1: &'static str });
    all_variants!("models::release::Gap", It::Before(_, _), It::Since(_, _));
    let _: fn(models::release::Gap, models::release::Release) -> Option<&'static str> = <models::release::Gap>::of;
    { fn pin(it: Box<models::release::Gap>) -> Box<impl ?Sized + Clone + Copy + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__release__Release() {
    use models::release::Release as It;
    let _: fn(&str) -> Option<models::release::Release> = <models::release::Release>::parse;
    let _: fn(&[&str], &str) -> Option<models::release::Release> = <models::release::Release>::find;
    let _: fn(models::release::Release, &str) -> bool = <models::release::Release>::has;
    { fn pin(a0: models::release::Release, a1: &[models::release::ChangedDefault], a2: (impl std::ops::FnMut(&str, &str) -> std::result::Result<(), models::options::OptionError>)) { <models::release::Release>::restore(a0, a1, a2) } }
    { fn pin(it: Box<models::release::Release>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__shared_log__SharedLog() {
    use models::shared_log::SharedLog as It;
    { fn pin<T: Clone>(a0: &models::shared_log::SharedLog<T>) -> usize { let _: fn(&models::shared_log::SharedLog<T>) -> usize = <models::shared_log::SharedLog<T>>::len; <models::shared_log::SharedLog<T>>::len(a0) } }
    { fn pin<T: Clone>(a0: &models::shared_log::SharedLog<T>) -> bool { let _: fn(&models::shared_log::SharedLog<T>) -> bool = <models::shared_log::SharedLog<T>>::is_empty; <models::shared_log::SharedLog<T>>::is_empty(a0) } }
    { fn pin<T: Clone>(a0: &models::shared_log::SharedLog<T>, a1: usize) -> Option<T> { let _: fn(&models::shared_log::SharedLog<T>, usize) -> Option<T> = <models::shared_log::SharedLog<T>>::get; <models::shared_log::SharedLog<T>>::get(a0, a1) } }
    { fn pin<T: Clone>(a0: &models::shared_log::SharedLog<T>) -> Option<T> { let _: fn(&models::shared_log::SharedLog<T>) -> Option<T> = <models::shared_log::SharedLog<T>>::last; <models::shared_log::SharedLog<T>>::last(a0) } }
    { fn pin<'this, T: Clone>(a0: &'this models::shared_log::SharedLog<T>) -> (impl std::iter::Iterator<Item = T> + 'this) { <models::shared_log::SharedLog<T>>::iter(a0) } }
    { fn pin<T: Clone>(a0: &mut models::shared_log::SharedLog<T>, a1: T) { let _: fn(&mut models::shared_log::SharedLog<T>, T) = <models::shared_log::SharedLog<T>>::push; <models::shared_log::SharedLog<T>>::push(a0, a1) } }
    { fn pin<T: Clone>(a0: &mut models::shared_log::SharedLog<T>, a1: usize) { let _: fn(&mut models::shared_log::SharedLog<T>, usize) = <models::shared_log::SharedLog<T>>::truncate; <models::shared_log::SharedLog<T>>::truncate(a0, a1) } }
    { fn pin<T: Clone>(a0: &models::shared_log::SharedLog<T>, a1: (impl std::ops::Fn(usize, T) -> bool)) -> usize { <models::shared_log::SharedLog<T>>::partition_point(a0, a1) } }
    { fn pin<T: Clone>(it: Box<models::shared_log::SharedLog<T>>) -> Box<impl ?Sized + Clone + std::iter::Extend<T> + std::iter::FromIterator<T>> { it } }
    { fn pin<T: std::fmt::Debug>(it: Box<models::shared_log::SharedLog<T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<T>(it: Box<models::shared_log::SharedLog<T>>) -> Box<impl ?Sized + std::default::Default + std::ops::Index<usize, Output = T>> { it } }
    { fn pin<T>(it: Box<models::shared_log::SharedLog<T>>) -> Box<impl ?Sized + Send> where T: Send + Sync { it } }
    { fn pin<T>(it: Box<models::shared_log::SharedLog<T>>) -> Box<impl ?Sized + Sync> where T: Sync + Send { it } }
    { fn pin<T>(it: Box<models::shared_log::SharedLog<T>>) -> Box<impl ?Sized + Unpin> where T: Unpin { it } }
    { fn pin<T>(it: Box<models::shared_log::SharedLog<T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe> where T: std::panic::RefUnwindSafe { it } }
    { fn pin<T>(it: Box<models::shared_log::SharedLog<T>>) -> Box<impl ?Sized + std::panic::UnwindSafe> where T: std::panic::UnwindSafe + std::panic::RefUnwindSafe { it } }
}
fn models__shared_vec__SharedVec() {
    use models::shared_vec::SharedVec as It;
    { fn pin<'this, T>(a0: &'this models::shared_vec::SharedVec<T>) -> (impl std::iter::DoubleEndedIterator<Item = &'this T> + std::iter::ExactSizeIterator) { <models::shared_vec::SharedVec<T>>::iter(a0) } }
    { fn pin<T>(a0: &models::shared_vec::SharedVec<T>) -> usize { let _: fn(&models::shared_vec::SharedVec<T>) -> usize = <models::shared_vec::SharedVec<T>>::len; <models::shared_vec::SharedVec<T>>::len(a0) } }
    { fn pin<T>(a0: &mut models::shared_vec::SharedVec<T>, a1: T) { let _: fn(&mut models::shared_vec::SharedVec<T>, T) = <models::shared_vec::SharedVec<T>>::push; <models::shared_vec::SharedVec<T>>::push(a0, a1) } }
    { fn pin<T>(a0: &models::shared_vec::SharedVec<T>) -> bool { let _: fn(&models::shared_vec::SharedVec<T>) -> bool = <models::shared_vec::SharedVec<T>>::is_empty; <models::shared_vec::SharedVec<T>>::is_empty(a0) } }
    { fn pin<T: std::default::Default>(a0: usize) -> models::shared_vec::SharedVec<T> { let _: fn(usize) -> models::shared_vec::SharedVec<T> = <models::shared_vec::SharedVec<T>>::new; <models::shared_vec::SharedVec<T>>::new(a0) } }
    { fn pin<T: Clone>(it: Box<models::shared_vec::SharedVec<T>>) -> Box<impl ?Sized + Clone + std::ops::IndexMut<usize>> { it } }
    { fn pin<T: std::fmt::Debug>(it: Box<models::shared_vec::SharedVec<T>>) -> Box<impl ?Sized + std::fmt::Debug> { it } }
    { fn pin<T>(it: Box<models::shared_vec::SharedVec<T>>) -> Box<impl ?Sized + std::iter::FromIterator<T> + std::ops::Index<usize, Output = T>> { it } }
    { fn pin<T>(it: Box<models::shared_vec::SharedVec<T>>) -> Box<impl ?Sized + Send + Sync> where T: Sync + Send { it } }
    { fn pin<T>(it: Box<models::shared_vec::SharedVec<T>>) -> Box<impl ?Sized + Unpin> where T: Unpin { it } }
    { fn pin<T>(it: Box<models::shared_vec::SharedVec<T>>) -> Box<impl ?Sized + std::panic::RefUnwindSafe + std::panic::UnwindSafe> where T: std::panic::RefUnwindSafe { it } }
}
fn models__time__Instant() {
    use models::time::Instant as It;
    has_type!(<models::time::Instant>::ZERO, models::time::Instant);
    has_type!(<models::time::Instant>::MAX, models::time::Instant);
    { const fn pin(a0: u64) -> models::time::Instant { let _: fn(u64) -> models::time::Instant = <models::time::Instant>::from_ns; <models::time::Instant>::from_ns(a0) } }
    { const fn pin(a0: models::time::Instant) -> u64 { let _: fn(models::time::Instant) -> u64 = <models::time::Instant>::as_ns; <models::time::Instant>::as_ns(a0) } }
    { const fn pin(a0: models::time::Instant) -> u64 { let _: fn(models::time::Instant) -> u64 = <models::time::Instant>::as_ms; <models::time::Instant>::as_ms(a0) } }
    { const fn pin(a0: models::time::Instant, a1: models::time::Instant) -> models::time::Span { let _: fn(models::time::Instant, models::time::Instant) -> models::time::Span = <models::time::Instant>::since; <models::time::Instant>::since(a0, a1) } }
    { fn pin(it: Box<models::time::Instant>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::ops::Add<models::time::Span, Output = models::time::Instant> + std::ops::AddAssign<models::time::Span> + std::ops::Sub<Output = models::time::Span> + std::ops::Sub<models::time::Span, Output = models::time::Instant> + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::time::Instant>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__time__Span() {
    use models::time::Span as It;
    has_type!(<models::time::Span>::ZERO, models::time::Span);
    has_type!(<models::time::Span>::MAX, models::time::Span);
    { const fn pin(a0: u64) -> models::time::Span { let _: fn(u64) -> models::time::Span = <models::time::Span>::from_ns; <models::time::Span>::from_ns(a0) } }
    { const fn pin(a0: u64) -> models::time::Span { let _: fn(u64) -> models::time::Span = <models::time::Span>::from_us; <models::time::Span>::from_us(a0) } }
    { const fn pin(a0: u64) -> models::time::Span { let _: fn(u64) -> models::time::Span = <models::time::Span>::from_ms; <models::time::Span>::from_ms(a0) } }
    { const fn pin(a0: u64) -> models::time::Span { let _: fn(u64) -> models::time::Span = <models::time::Span>::from_secs; <models::time::Span>::from_secs(a0) } }
    { const fn pin(a0: models::time::Span) -> u64 { let _: fn(models::time::Span) -> u64 = <models::time::Span>::as_ns; <models::time::Span>::as_ns(a0) } }
    { const fn pin(a0: models::time::Span) -> u64 { let _: fn(models::time::Span) -> u64 = <models::time::Span>::as_ms; <models::time::Span>::as_ms(a0) } }
    { const fn pin(a0: models::time::Span, a1: models::time::Span) -> models::time::Span { let _: fn(models::time::Span, models::time::Span) -> models::time::Span = <models::time::Span>::saturating_sub; <models::time::Span>::saturating_sub(a0, a1) } }
    { const fn pin(a0: models::time::Span, a1: u64, a2: u64) -> models::time::Span { let _: fn(models::time::Span, u64, u64) -> models::time::Span = <models::time::Span>::scaled; <models::time::Span>::scaled(a0, a1, a2) } }
    { fn pin(it: Box<models::time::Instant>) -> Box<impl ?Sized + std::ops::Add<models::time::Span, Output = models::time::Instant> + std::ops::AddAssign<models::time::Span> + std::ops::Sub<models::time::Span, Output = models::time::Instant>> { it } }
    { fn pin(it: Box<models::time::Span>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::ops::Add<Output = models::time::Span> + std::ops::AddAssign + std::ops::Div<u64, Output = models::time::Span> + std::ops::Mul<u64, Output = models::time::Span> + std::ops::Sub<Output = models::time::Span> + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::time::Span>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__world__CONTROLLER_PORT() {
    has_type!(models::world::CONTROLLER_PORT, models::id::Port);
}
fn models__world__Ctx() {
    { fn pin<'a>(_: &models::world::Ctx::<'a>) { has_type!(*any::<&models::world::Ctx::<'a>>(), models::process::Context<'a, models::world::Message, models::world::Timer>); } }
}
fn models__world__In() {
    has_type!(*any::<&models::world::In>(), models::process::Input<models::world::Message, models::world::Timer>);
}
fn models__world__KAFKA_PORT() {
    has_type!(models::world::KAFKA_PORT, models::id::Port);
}
fn models__world__Message() {
    use models::world::Message as It;
    fields!(It::Zk { 0: Box<models::zk::protocol::ClientMessage> });
    fields!(It::Quorum { 0: models::zk::server::QuorumPacket });
    fields!(It::Election { 0: models::zk::server::ElectionPacket });
    fields!(It::Kafka { 0: models::kafka::protocol::Frame });
    fields!(It::Guest { 0: faultline_types::guest::Packet });
    all_variants!("models::world::Message", It::Zk(_), It::Quorum(_), It::Election(_), It::Kafka(_), It::Guest(_));
    { fn pin(it: Box<models::world::Message>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + models::process::Payload + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__world__Timer() {
    use models::world::Timer as It;
    fields!(It::ZkServer { 0: models::zk::server::ZkServerTimer });
    fields!(It::ZkClient { 0: models::zk::client::ZkClientTimer });
    fields!(It::Kafka { 0: models::kafka::Timer });
    fields!(It::Guest { 0: faultline_cluster::guest::GuestTimer });
    fields!(It::Migration { 0: faultline_cluster::kafka::kraft::migration::MigrationTimer });
    all_variants!("models::world::Timer", It::ZkServer(_), It::ZkClient(_), It::SessionClient, It::Kafka(_), It::Guest(_), It::DeleteRecords, It::Migration(_), It::Backlog);
    { fn pin(it: Box<models::world::Timer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__world__ZK_CLIENT_PORT() {
    has_type!(models::world::ZK_CLIENT_PORT, models::id::Port);
}
fn models__world__ZK_ELECTION_PORT() {
    has_type!(models::world::ZK_ELECTION_PORT, models::id::Port);
}
fn models__world__ZK_QUORUM_PORT() {
    has_type!(models::world::ZK_QUORUM_PORT, models::id::Port);
}
fn models__zk__client__ClientCnxnSocket() {
    use models::zk::client::ClientCnxnSocket as It;
    all_variants!("models::zk::client::ClientCnxnSocket", It::Nio, It::Netty);
    { fn pin(it: Box<models::zk::client::ClientCnxnSocket>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::zk::client::ClientCnxnSocket>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__zk__client__ZkClientEvent() {
    use models::zk::client::ZkClientEvent as It;
    fields!(It::Reply { request: models::zk::client::ZkRequestId, zxid: models::id::Zxid, result: std::result::Result<models::zk::protocol::OpResult, models::zk::protocol::ZkError> });
    fields!(It::Watch { path: models::zk::protocol::Path, kind: models::zk::protocol::WatchKind });
    all_variants!("models::zk::client::ZkClientEvent", It::Connected, It::Disconnected, It::Expired, It::Reply { request: _, zxid: _, result: _ }, It::Watch { path: _, kind: _ });
    { fn pin(it: Box<models::zk::client::ZkClientEvent>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__client__ZkClientSpec() {
    use models::zk::client::ZkClientSpec as It;
    fields!(It { servers: std::sync::Arc<[models::id::Address]>, session_timeout: models::time::Span, socket: models::zk::client::ClientCnxnSocket, gives_up: bool, thread_delay: models::time::Span });
    all_fields!("models::zk::client::ZkClientSpec", It { servers: _, session_timeout: _, socket: _, gives_up: _, thread_delay: _ }, It { ..any() });
    { fn pin(it: Box<models::zk::client::ZkClientSpec>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__client__ZkClientTimer() {
    use models::zk::client::ZkClientTimer as It;
    fields!(It { handle: u32, kind: models::zk::client::ZkClientTimerKind });
    all_fields!("models::zk::client::ZkClientTimer", It { handle: _, kind: _ }, It { ..any() });
    { fn pin(it: Box<models::zk::client::ZkClientTimer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__client__ZkClientTimerKind() {
    use models::zk::client::ZkClientTimerKind as It;
    all_variants!("models::zk::client::ZkClientTimerKind", It::Wake, It::CleanedUp, It::Dial);
    { fn pin(it: Box<models::zk::client::ZkClientTimerKind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__client__ZkRequestId() {
    use models::zk::client::ZkRequestId as It;
    fields!(It { 0: u64 });
    all_fields!("models::zk::client::ZkRequestId", It(_), It { ..any() });
    { fn pin(it: Box<models::zk::client::ZkRequestId>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__client__ZooKeeper() {
    use models::zk::client::ZooKeeper as It;
    let _: fn(u32, models::zk::client::ZkClientSpec) -> models::zk::client::ZooKeeper = <models::zk::client::ZooKeeper>::new;
    let _: fn(&mut models::zk::client::ZooKeeper, &mut models::world::Ctx<'_>) = <models::zk::client::ZooKeeper>::start;
    let _: fn(&mut models::zk::client::ZooKeeper, &mut models::world::Ctx<'_>) = <models::zk::client::ZooKeeper>::start_in_order;
    let _: fn(&models::zk::client::ZooKeeper) -> models::id::SessionId = <models::zk::client::ZooKeeper>::session;
    let _: fn(&models::zk::client::ZooKeeper) -> bool = <models::zk::client::ZooKeeper>::is_connected;
    let _: fn(&models::zk::client::ZooKeeper) -> bool = <models::zk::client::ZooKeeper>::is_alive;
    let _: fn(&models::zk::client::ZooKeeper, models::id::ConnId) -> bool = <models::zk::client::ZooKeeper>::owns;
    let _: fn(&models::zk::client::ZooKeeper) -> u32 = <models::zk::client::ZooKeeper>::handle;
    let _: fn(&mut models::zk::client::ZooKeeper, &mut models::world::Ctx<'_>, models::zk::protocol::Op, &mut Vec<models::zk::client::ZkClientEvent>) -> models::zk::client::ZkRequestId = <models::zk::client::ZooKeeper>::submit;
    let _: fn(&mut models::zk::client::ZooKeeper, &mut models::world::Ctx<'_>, &mut Vec<models::zk::client::ZkClientEvent>) = <models::zk::client::ZooKeeper>::close;
    let _: fn(&mut models::zk::client::ZooKeeper, &mut models::world::Ctx<'_>, &mut Vec<models::zk::client::ZkClientEvent>) = <models::zk::client::ZooKeeper>::abandon;
    let _: fn(&mut models::zk::client::ZooKeeper, &mut models::world::Ctx<'_>, models::id::ConnId) = <models::zk::client::ZooKeeper>::on_opened;
    let _: fn(&mut models::zk::client::ZooKeeper, &mut models::world::Ctx<'_>, models::id::ConnId, models::zk::protocol::ClientMessage, &mut Vec<models::zk::client::ZkClientEvent>) = <models::zk::client::ZooKeeper>::on_message;
    let _: fn(&mut models::zk::client::ZooKeeper, &mut models::world::Ctx<'_>, models::id::ConnId, &mut Vec<models::zk::client::ZkClientEvent>) = <models::zk::client::ZooKeeper>::on_closed;
    let _: fn(&mut models::zk::client::ZooKeeper, &mut models::world::Ctx<'_>, models::zk::client::ZkClientTimer, &mut Vec<models::zk::client::ZkClientEvent>) = <models::zk::client::ZooKeeper>::on_timer;
    { fn pin(it: Box<models::zk::client::ZooKeeper>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__config__YesNo() {
    use models::zk::config::YesNo as It;
    fields!(It { 0: bool });
    all_fields!("models::zk::config::YesNo", It(_), It { ..any() });
    { fn pin(it: Box<models::zk::config::YesNo>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + models::options::OptionValue + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::zk::config::YesNo>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__zk__config__ZooKeeperConfig() {
    use models::zk::config::ZooKeeperConfig as It;
    fields!(It { tick_time: u32, init_limit: u32, sync_limit: u32, min_session_timeout: Option<u32>, max_session_timeout: Option<u32>, cnx_timeout: u32, commit_log_count: u32, connect_to_learner_master_limit: u32, snap_count: u32, force_sync: models::zk::config::YesNo, min_notification_interval: u32, max_notification_interval: u32, leader_connect_delay_during_retry_ms: u32, global_outstanding_limit: u32 });
    all_fields!("models::zk::config::ZooKeeperConfig", It { tick_time: _, init_limit: _, sync_limit: _, min_session_timeout: _, max_session_timeout: _, cnx_timeout: _, commit_log_count: _, connect_to_learner_master_limit: _, snap_count: _, force_sync: _, min_notification_interval: _, max_notification_interval: _, leader_connect_delay_during_retry_ms: _, global_outstanding_limit: _ }, It { ..any() });
    let _: fn(&mut models::zk::config::ZooKeeperConfig, &str, &str) -> std::result::Result<(), models::options::OptionError> = <models::zk::config::ZooKeeperConfig>::set;
    let _: fn(&models::zk::config::ZooKeeperConfig) -> Vec<(&'static str, String)> = <models::zk::config::ZooKeeperConfig>::values;
    let _: fn() -> Vec<models::options::OptionInfo> = <models::zk::config::ZooKeeperConfig>::table;
    let _: fn(&models::zk::config::ZooKeeperConfig) -> models::time::Span = <models::zk::config::ZooKeeperConfig>::tick;
    let _: fn(&models::zk::config::ZooKeeperConfig) -> models::time::Span = <models::zk::config::ZooKeeperConfig>::init_limit_span;
    let _: fn(&models::zk::config::ZooKeeperConfig) -> models::time::Span = <models::zk::config::ZooKeeperConfig>::sync_limit_span;
    let _: fn(models::time::Span, &mut models::random::Random) -> models::time::Span = <models::zk::config::ZooKeeperConfig>::read_timeout;
    let _: fn(&models::zk::config::ZooKeeperConfig, models::time::Span) -> models::time::Span = <models::zk::config::ZooKeeperConfig>::negotiate;
    { fn pin(it: Box<models::zk::config::ZooKeeperConfig>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + faultline_types::draw::Table + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::zk::config::ZooKeeperConfig>) -> Box<impl ?Sized + serde::Deserialize<'de>> where models::zk::config::ZooKeeperConfig: std::default::Default { it } }
}
fn models__zk__protocol__ANY_VERSION() {
    has_type!(models::zk::protocol::ANY_VERSION, i32);
}
fn models__zk__protocol__ClientMessage() {
    use models::zk::protocol::ClientMessage as It;
    fields!(It::ConnectRequest { last_zxid_seen: models::id::Zxid, timeout: models::time::Span, session: models::id::SessionId, password: u64 });
    fields!(It::ConnectResponse { timeout: models::time::Span, session: models::id::SessionId, password: u64 });
    fields!(It::Request { xid: i32, op: models::zk::protocol::Op });
    fields!(It::Reply { xid: i32, zxid: models::id::Zxid, result: std::result::Result<models::zk::protocol::OpResult, models::zk::protocol::ZkError> });
    fields!(It::SetWatches { relative_zxid: models::id::Zxid, data: Vec<models::zk::protocol::Path>, exist: Vec<models::zk::protocol::Path>, child: Vec<models::zk::protocol::Path> });
    fields!(It::Event { path: models::zk::protocol::Path, kind: models::zk::protocol::WatchKind });
    all_variants!("models::zk::protocol::ClientMessage", It::ConnectRequest { last_zxid_seen: _, timeout: _, session: _, password: _ }, It::ConnectResponse { timeout: _, session: _, password: _ }, It::Request { xid: _, op: _ }, It::Reply { xid: _, zxid: _, result: _ }, It::Ping, It::Pong, It::SetWatches { relative_zxid: _, data: _, exist: _, child: _ }, It::Event { path: _, kind: _ });
    let _: fn(&models::zk::protocol::ClientMessage) -> u32 = <models::zk::protocol::ClientMessage>::wire_size;
    { fn pin(it: Box<models::zk::protocol::ClientMessage>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__protocol__CreateMode() {
    use models::zk::protocol::CreateMode as It;
    all_variants!("models::zk::protocol::CreateMode", It::Persistent, It::PersistentSequential, It::Ephemeral);
    { fn pin(it: Box<models::zk::protocol::CreateMode>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::zk::protocol::CreateMode>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__zk__protocol__Data() {
    has_type!(*any::<&models::zk::protocol::Data>(), std::sync::Arc<str>);
}
fn models__zk__protocol__Op() {
    use models::zk::protocol::Op as It;
    fields!(It::Create { path: models::zk::protocol::Path, data: models::zk::protocol::Data, mode: models::zk::protocol::CreateMode });
    fields!(It::Delete { path: models::zk::protocol::Path, version: i32 });
    fields!(It::SetData { path: models::zk::protocol::Path, data: models::zk::protocol::Data, version: i32 });
    fields!(It::Check { path: models::zk::protocol::Path, version: i32 });
    fields!(It::Exists { path: models::zk::protocol::Path, watch: bool });
    fields!(It::GetData { path: models::zk::protocol::Path, watch: bool });
    fields!(It::GetChildren { path: models::zk::protocol::Path, watch: bool });
    fields!(It::Multi { 0: Vec<models::zk::protocol::Op> });
    fields!(It::Sync { path: models::zk::protocol::Path });
    all_variants!("models::zk::protocol::Op", It::Create { path: _, data: _, mode: _ }, It::Delete { path: _, version: _ }, It::SetData { path: _, data: _, version: _ }, It::Check { path: _, version: _ }, It::Exists { path: _, watch: _ }, It::GetData { path: _, watch: _ }, It::GetChildren { path: _, watch: _ }, It::Multi(_), It::Sync { path: _ }, It::CloseSession);
    let _: fn(&models::zk::protocol::Op) -> bool = <models::zk::protocol::Op>::is_write;
    { fn pin(it: Box<models::zk::protocol::Op>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::zk::protocol::Op>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__zk__protocol__OpResult() {
    use models::zk::protocol::OpResult as It;
    fields!(It::Created { path: models::zk::protocol::Path, stat: models::zk::protocol::Stat });
    fields!(It::Stat { 0: models::zk::protocol::Stat });
    fields!(It::Data { data: models::zk::protocol::Data, stat: models::zk::protocol::Stat });
    fields!(It::Children { names: Vec<models::zk::protocol::Path>, stat: models::zk::protocol::Stat });
    fields!(It::Multi { 0: Vec<std::result::Result<models::zk::protocol::OpResult, models::zk::protocol::ZkError>> });
    all_variants!("models::zk::protocol::OpResult", It::Created { path: _, stat: _ }, It::Deleted, It::Stat(_), It::Checked, It::Data { data: _, stat: _ }, It::Children { names: _, stat: _ }, It::Multi(_), It::Synced, It::SessionClosed);
    { fn pin(it: Box<models::zk::protocol::OpResult>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__protocol__Path() {
    has_type!(*any::<&models::zk::protocol::Path>(), std::sync::Arc<str>);
}
fn models__zk__protocol__Stat() {
    use models::zk::protocol::Stat as It;
    fields!(It { czxid: models::id::Zxid, mzxid: models::id::Zxid, pzxid: models::id::Zxid, version: i32, cversion: i32, ephemeral_owner: models::id::SessionId, num_children: u32 });
    all_fields!("models::zk::protocol::Stat", It { czxid: _, mzxid: _, pzxid: _, version: _, cversion: _, ephemeral_owner: _, num_children: _ }, It { ..any() });
    { fn pin(it: Box<models::zk::protocol::Stat>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::zk::protocol::Stat>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__zk__protocol__Txn() {
    use models::zk::protocol::Txn as It;
    fields!(It { zxid: models::id::Zxid, session: models::id::SessionId, time: models::time::Instant, body: models::zk::protocol::TxnBody });
    all_fields!("models::zk::protocol::Txn", It { zxid: _, session: _, time: _, body: _ }, It { ..any() });
    let _: fn(&models::zk::protocol::Txn) -> u32 = <models::zk::protocol::Txn>::size;
    { fn pin(it: Box<models::zk::protocol::Txn>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::zk::protocol::Txn>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__zk__protocol__TxnBody() {
    use models::zk::protocol::TxnBody as It;
    fields!(It::CreateSession { timeout: models::time::Span, password: u64 });
    fields!(It::CloseSession { ephemerals: Vec<models::zk::protocol::Path> });
    fields!(It::Create { path: models::zk::protocol::Path, data: models::zk::protocol::Data, ephemeral: bool, parent_cversion: i32 });
    fields!(It::Delete { path: models::zk::protocol::Path });
    fields!(It::SetData { path: models::zk::protocol::Path, data: models::zk::protocol::Data, version: i32 });
    fields!(It::Check { path: models::zk::protocol::Path });
    fields!(It::Multi { 0: Vec<models::zk::protocol::TxnBody> });
    fields!(It::Error { error: models::zk::protocol::ZkError, multi: Vec<models::zk::protocol::ZkError> });
    all_variants!("models::zk::protocol::TxnBody", It::CreateSession { timeout: _, password: _ }, It::CloseSession { ephemerals: _ }, It::Create { path: _, data: _, ephemeral: _, parent_cversion: _ }, It::Delete { path: _ }, It::SetData { path: _, data: _, version: _ }, It::Check { path: _ }, It::Multi(_), It::Error { error: _, multi: _ });
    { fn pin(it: Box<models::zk::protocol::TxnBody>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::zk::protocol::TxnBody>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__zk__protocol__WatchKind() {
    use models::zk::protocol::WatchKind as It;
    all_variants!("models::zk::protocol::WatchKind", It::Created, It::Deleted, It::DataChanged, It::ChildrenChanged);
    { fn pin(it: Box<models::zk::protocol::WatchKind>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::zk::protocol::WatchKind>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__zk__protocol__ZkError() {
    use models::zk::protocol::ZkError as It;
    all_variants!("models::zk::protocol::ZkError", It::NoNode, It::NodeExists, It::BadVersion, It::NotEmpty, It::NoChildrenForEphemerals, It::SessionExpired, It::SessionMoved, It::RolledBack, It::RuntimeInconsistency, It::ConnectionLoss);
    { fn pin(it: Box<models::zk::protocol::ZkError>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + serde::Serialize + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
    { fn pin<'de>(it: Box<models::zk::protocol::ZkError>) -> Box<impl ?Sized + serde::Deserialize<'de>> { it } }
}
fn models__zk__release__ZooKeeperRelease() {
    use models::zk::release::ZooKeeperRelease as It;
    let _: fn(&str) -> std::result::Result<models::zk::release::ZooKeeperRelease, String> = <models::zk::release::ZooKeeperRelease>::parse;
    let _: fn(models::zk::release::ZooKeeperRelease) -> models::defect::Defects = <models::zk::release::ZooKeeperRelease>::defects;
    { fn pin(a0: models::zk::release::ZooKeeperRelease) -> (impl std::iter::Iterator<Item = &'static str>) { <models::zk::release::ZooKeeperRelease>::gaps(a0) } }
    let _: fn(models::zk::release::ZooKeeperRelease) -> models::zk::config::ZooKeeperConfig = <models::zk::release::ZooKeeperRelease>::server;
    { fn pin(it: Box<models::zk::release::ZooKeeperRelease>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::fmt::Display + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__ElectionPacket() {
    use models::zk::server::ElectionPacket as It;
    fields!(It::Greeting { sid: models::id::Sid });
    fields!(It::Notification { 0: models::zk::server::Notification });
    all_variants!("models::zk::server::ElectionPacket", It::Greeting { sid: _ }, It::Notification(_));
    let _: fn(&models::zk::server::ElectionPacket) -> u32 = <models::zk::server::ElectionPacket>::wire_size;
    { fn pin(it: Box<models::zk::server::ElectionPacket>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__Ensemble() {
    has_type!(*any::<&models::zk::server::Ensemble>(), std::sync::Arc<std::collections::BTreeMap<models::id::Sid, models::id::ProcessId>>);
}
fn models__zk__server__Notification() {
    use models::zk::server::Notification as It;
    fields!(It { state: models::zk::server::PeerState, vote: models::zk::server::Vote, round: u64 });
    all_fields!("models::zk::server::Notification", It { state: _, vote: _, round: _ }, It { ..any() });
    { fn pin(it: Box<models::zk::server::Notification>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__PeerState() {
    use models::zk::server::PeerState as It;
    all_variants!("models::zk::server::PeerState", It::Looking, It::Following, It::Leading);
    { fn pin(it: Box<models::zk::server::PeerState>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__Proposal() {
    use models::zk::server::Proposal as It;
    let _: fn(models::zk::protocol::Txn, i32) -> models::zk::server::Proposal = <models::zk::server::Proposal>::new;
    let _: for<'this> fn(&'this models::zk::server::Proposal) -> &'this std::sync::Arc<models::zk::protocol::Txn> = <models::zk::server::Proposal>::txn;
    let _: fn(&models::zk::server::Proposal) -> models::id::Zxid = <models::zk::server::Proposal>::zxid;
    let _: fn(&models::zk::server::Proposal) -> i32 = <models::zk::server::Proposal>::xid;
    { fn pin(it: Box<models::zk::server::Proposal>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__QuorumPacket() {
    use models::zk::server::QuorumPacket as It;
    fields!(It::FollowerInfo { sid: models::id::Sid, accepted_epoch: u32 });
    fields!(It::LeaderInfo { epoch: u32 });
    fields!(It::AckEpoch { last_zxid: models::id::Zxid, current_epoch: Option<u32> });
    fields!(It::Diff { zxid: models::id::Zxid });
    fields!(It::Trunc { zxid: models::id::Zxid });
    fields!(It::Snap { 0: models::zk::server::Snapshot });
    fields!(It::Proposal { 0: models::zk::server::Proposal });
    fields!(It::Commit { zxid: models::id::Zxid });
    fields!(It::NewLeader { zxid: models::id::Zxid });
    fields!(It::Ack { zxid: models::id::Zxid });
    fields!(It::Ping { zxid: models::id::Zxid });
    fields!(It::Touched { 0: Vec<(models::id::SessionId, models::time::Span)> });
    fields!(It::Request { 0: models::zk::server::Request });
    fields!(It::Revalidate { session: models::id::SessionId, timeout: models::time::Span });
    fields!(It::Revalidated { session: models::id::SessionId, valid: bool });
    fields!(It::Sync { session: models::id::SessionId, xid: i32 });
    all_variants!("models::zk::server::QuorumPacket", It::FollowerInfo { sid: _, accepted_epoch: _ }, It::LeaderInfo { epoch: _ }, It::AckEpoch { last_zxid: _, current_epoch: _ }, It::Diff { zxid: _ }, It::Trunc { zxid: _ }, It::Snap(_), It::Proposal(_), It::Commit { zxid: _ }, It::NewLeader { zxid: _ }, It::Ack { zxid: _ }, It::UpToDate, It::Ping { zxid: _ }, It::Touched(_), It::Request(_), It::Revalidate { session: _, timeout: _ }, It::Revalidated { session: _, valid: _ }, It::Sync { session: _, xid: _ });
    let _: fn(&models::zk::server::QuorumPacket) -> &'static str = <models::zk::server::QuorumPacket>::name;
    let _: fn(&models::zk::server::QuorumPacket) -> u32 = <models::zk::server::QuorumPacket>::wire_size;
    { fn pin(it: Box<models::zk::server::QuorumPacket>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__Request() {
    use models::zk::server::Request as It;
    fields!(It { session: models::id::SessionId, xid: i32, kind: models::zk::server::RequestKind });
    all_fields!("models::zk::server::Request", It { session: _, xid: _, kind: _ }, It { ..any() });
    { fn pin(it: Box<models::zk::server::Request>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__RequestKind() {
    use models::zk::server::RequestKind as It;
    fields!(It::CreateSession { 0: models::time::Span });
    fields!(It::Op { 0: models::zk::protocol::Op });
    all_variants!("models::zk::server::RequestKind", It::CreateSession(_), It::Op(_));
    { fn pin(it: Box<models::zk::server::RequestKind>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__Server() {
    use models::zk::server::Server as It;
    let _: fn(models::zk::server::ServerSpec) -> models::zk::server::Server = <models::zk::server::Server>::new;
    let _: fn(&mut models::zk::server::Server, models::zk::server::Ensemble) = <models::zk::server::Server>::set_ensemble;
    { fn pin(it: Box<models::zk::server::Server>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + models::process::Process<Message = models::world::Message, Timer = models::world::Timer> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__ServerSpec() {
    use models::zk::server::ServerSpec as It;
    fields!(It { sid: models::id::Sid, ensemble: models::zk::server::Ensemble, config: std::sync::Arc<models::zk::config::ZooKeeperConfig>, defects: models::defect::Defects, thread_delay: models::time::Span });
    all_fields!("models::zk::server::ServerSpec", It { sid: _, ensemble: _, config: _, defects: _, thread_delay: _ }, It { ..any() });
    { fn pin(it: Box<models::zk::server::ServerSpec>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__Snapshot() {
    use models::zk::server::Snapshot as It;
    { fn pin(it: Box<models::zk::server::Snapshot>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__Vote() {
    use models::zk::server::Vote as It;
    fields!(It { peer_epoch: u32, zxid: models::id::Zxid, leader: models::id::Sid });
    all_fields!("models::zk::server::Vote", It { peer_epoch: _, zxid: _, leader: _ }, It { ..any() });
    { fn pin(it: Box<models::zk::server::Vote>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::cmp::Ord + std::cmp::PartialOrd + std::default::Default + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__server__ZkServerTimer() {
    use models::zk::server::ZkServerTimer as It;
    fields!(It::Dial { 0: models::id::ConnId });
    fields!(It::LeaderLoop { 0: u32 });
    fields!(It::HandlerRead { 0: models::id::ConnId });
    fields!(It::LearnerRead { 0: u32 });
    fields!(It::ConnectAgain { 0: u32 });
    fields!(It::Connected { 0: u32 });
    fields!(It::ConnectLimit { 0: u32 });
    fields!(It::MainThread { 0: u32 });
    fields!(It::LearnerWakes { 0: u32 });
    fields!(It::HandlerWakes { 0: models::id::ConnId });
    fields!(It::ReadFailed { 0: u32 });
    fields!(It::ShutDown { 0: u32 });
    fields!(It::Accept { 0: u32 });
    fields!(It::ClientIdle { 0: models::id::ConnId });
    all_variants!("models::zk::server::ZkServerTimer", It::Election, It::Dial(_), It::LeaderDeadline, It::LeaderLoop(_), It::SessionExpiry, It::HandlerRead(_), It::LearnerRead(_), It::ConnectAgain(_), It::Connected(_), It::ConnectLimit(_), It::MainThread(_), It::LearnerWakes(_), It::HandlerWakes(_), It::SyncThread, It::SyncWakes, It::Notified, It::ReadFailed(_), It::ShutDown(_), It::Accept(_), It::ClientIdle(_));
    let _: fn(&models::zk::server::ZkServerTimer) -> bool = <models::zk::server::ZkServerTimer>::is_read_timeout;
    { fn pin(it: Box<models::zk::server::ZkServerTimer>) -> Box<impl ?Sized + Clone + Copy + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__session_client__SessionClient() {
    use models::zk::session_client::SessionClient as It;
    let _: fn(models::zk::session_client::SessionSpec) -> models::zk::session_client::SessionClient = <models::zk::session_client::SessionClient>::new;
    let _: fn(&mut models::zk::session_client::SessionClient) = <models::zk::session_client::SessionClient>::stop_writing;
    let _: fn(&models::zk::session_client::SessionClient) -> bool = <models::zk::session_client::SessionClient>::is_idle;
    { fn pin(it: Box<models::zk::session_client::SessionClient>) -> Box<impl ?Sized + Clone + Send + Sync + Unpin + models::process::Process<Message = models::world::Message, Timer = models::world::Timer> + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__session_client__SessionSpec() {
    use models::zk::session_client::SessionSpec as It;
    fields!(It { name: std::sync::Arc<str>, servers: std::sync::Arc<[models::id::Address]>, shuffle: bool, session_timeout: models::time::Span, pause: models::time::Span, gives_up: bool, thread_delay: models::time::Span });
    all_fields!("models::zk::session_client::SessionSpec", It { name: _, servers: _, shuffle: _, session_timeout: _, pause: _, gives_up: _, thread_delay: _ }, It { ..any() });
    { fn pin(it: Box<models::zk::session_client::SessionSpec>) -> Box<impl ?Sized + Clone + Eq + PartialEq + Send + Sync + Unpin + std::fmt::Debug + std::hash::Hash + std::panic::RefUnwindSafe + std::panic::UnwindSafe> { it } }
}
fn models__zk__session_client__is_ephemeral() {
    let _: fn(&str) -> bool = models::zk::session_client::is_ephemeral;
}
fn models__zk__session_client__write_path() {
    let _: fn(&str, u64) -> models::zk::protocol::Path = models::zk::session_client::write_path;
}

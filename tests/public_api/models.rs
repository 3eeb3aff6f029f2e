//! Public items of `models` at 6c528cb.

public! {
    models;
    items by_conn defect fingerprint id kafka laws node numbered observation options process random release shared_log
        shared_vec time world zk;
}
public! {
    models::by_conn;
    items ByConn;
    type ByConn = ByConn<u8> { methods[get get_mut insert remove iter] }
}
public! {
    models::defect;
    items Defect Defects Facts Mark System;
    type Defect { variants[HwTruncation EpochQueryTooCoarse EpochNotStoredOnElection IsrJoinAtLaggingHw
        SkipTruncationSameLeader FetchWithoutEpoch DivergingFetchCountsAsProgress TruncateAfterRoleChange
        HwBeforeTruncation ListOffsetsNotMonotonic ResetToStartOnOutOfRange StaleHwAfterFullTruncation
        UncleanElectionDefault NoMinIsr CachedZkVersion IsrWriteReplyLost SoftFailureLateIsrWrite
        UnfencedControllerWrites ZombieAdoptsNewEpoch ResignedControllerStillListens ResignThenSeeOwnNode
        ResignOnAuthEvent InertController SessionCallbackBlocksSession HungEventThread WaitForOwnEphemeral
        RegistrationGivesUp LostRegistration RegistrationNullPointer NoBrokerGeneration PoisonedRequestBatch
        OwnWriteTakenForConflict LateUpdateMetadata ControllerVacancyMissed MisroutedConnection ValidationByEndAlone
        UnnoticedRestart ForgottenFetchedEpoch NewLeaderAckBeforeSync LastZxidFromDiffHeader RetainedDatabase
        EpochFileMismatchRefusesStart SyncThreadSurvivesShutdown AckOvertakesNewLeader CommitBeforeUpToDate
        ClientNeverGivesUp StrandedByAcceptedEpoch ReorderWithOneInFlight UnorderedCoordinatorLoad
        ConsumerBlindToTruncation InitialStateReplyLost LinearOffsetTranslation SyncIntervalMismatch CommitBeforeFlush
        UntranslatedCheckpoint TranslateFromStaleSync ZeroOffsetNotCheckpointed RestartForgetsTranslation
        OffsetSyncDropped LostTasksForgotten FirstBatchOvertaken ExpiredUnderWay ConcurrentExpirations
        LeaderResumesSameEpoch VouchedBeforeFlush CommitPreviousEpoch UnfenceNeedsLogEnd LeaderFoundInVain
        LeaderWithoutAddress RemovedCandidate StaleFetchAnswer] methods[ALL facts word ticket] }
    type System { variants[Kafka ZooKeeper] }
    type Mark { variants[Easy Medium Hard] }
    type Facts { fields[id word mark ticket system laws fixed_in since protocol implies] }
    type Defects { methods[NONE has with without union of_release iter] }
}
public! {
    models::fingerprint;
    items Fingerprint;
    type Fingerprint { methods[from_value value fold] }
}
public! {
    models::id;
    items Address BrokerId ClusterId ConnId DiskToken FaultId Group HostId MemberId MirrorTopic Port ProcessId
        ProducerId SessionId Sid TimerId Topic TopicPartition ValueId Zxid;
    type ValueId { methods[BITS_OF_PRODUCER BITS_OF_CLUSTER home] }
    type Topic { methods[MOST MIRRORED_CLUSTERS FIRST_INTERNAL CONSUMER_OFFSETS HEARTBEATS is_internal mirrored_from
        source original of_mirror is_copy_of_heartbeats name parse] }
    type MirrorTopic { variants[Offsets OffsetSyncs Checkpoints Heartbeats] }
    type Address { fields[process port] }
    type Zxid { methods[ZERO new epoch counter next] }
    type TopicPartition { fields[topic partition] }
}
public! {
    models::kafka;
    items Addresses Racks Timer answers broker channel client config connect controller group inter_broker_protocol
        kraft metadata_cache metrics protocol release replica zk_client znode;
    type Timer { variants[Channel Broker Controller Replica Client Kraft] }
}
public! {
    models::kafka::answers;
    items Answers Settled;
    type Settled { variants[Answered HungUp] }
    type Answers { methods[send hang_up next_settled] }
}
public! {
    models::kafka::broker;
    items Broker BrokerSpec BrokerTimer;
    type BrokerTimer { variants[RetryRegistration ZkAuthFailed ZkReinitialize ZkConnectDeadline ControllerLookup
        ControlledShutdownRetry IsrRetry GroupExpiry IsrChangePropagation CreateTopicsTimeout] }
    type BrokerSpec { fields[config zookeeper addresses racks defects release quorum] }
    type Broker { methods[is_active_controller damage_indexes new] }
}
public! {
    models::kafka::channel;
    items AwaitReady Channel ChannelEvent ChannelId ChannelLimits ChannelTimer ChannelTimerKind ConnInput;
    type ChannelId { variants[ControllerTo Fetcher ToController Client Coordinator Bootstrap Quorum] }
    type ChannelTimer { fields[channel kind] }
    type ChannelTimerKind { variants[SetupTimeout RequestTimeout Backoff VersionsTimeout] }
    type ChannelLimits { fields[setup_timeout setup_timeout_max backoff backoff_max max_in_flight blocking]
        methods[of_blocking_thread] }
    type AwaitReady { fields[socket_timeout request_timeout] }
    type ConnInput { variants[Opened Frame Closed] methods[conn] }
    type ChannelEvent { variants[Connected Response(correlation response) Disconnected(failed timed_out) MayReconnect
        Nothing] }
    type Channel { methods[new discovering_versions to conn is_connected is_idle in_flight ready send
        send_without_answer on_input on_opened on_closed on_frame on_timer disconnect shut] }
}
public! {
    models::kafka::client;
    items AdminClient AdminSpec ClientId ClientSpec ClientTimer Consumer ConsumerSpec Fetched KafkaConsumer
        KafkaProducer Producer ProducerSpec SendResult Subscribed Wake;
    type AdminClient { methods[new is_done] }
    type AdminSpec { fields[bootstrap zookeeper brokers_expected topics start_after] }
    type Consumer { methods[new name_leads_elsewhere position reads] }
    type ConsumerSpec { fields[config bootstrap partitions subscribed start_after end_offsets_every defects] }
    type Fetched { fields[partition base_offset values] }
    type KafkaConsumer { methods[ask_end_offsets new with_buffer seek take_records knows_the_cluster takes close
        position told_end reads start on_input run] }
    type Subscribed { variants[Manually In] }
    type KafkaProducer { methods[run new with_results start close partitions take_results is_blocked is_drained takes
        send on_input] }
    type Producer { methods[new name_leads_elsewhere stop_sending is_drained] }
    type ProducerSpec { fields[config bootstrap partitions creates_topics skew_ppm interval jitter record_size
        start_after client defects] }
    type SendResult { fields[partition value outcome] }
    type ClientSpec = ClientSpec<::models::kafka::config::ProducerConfig> { fields[number config bootstrap partitions
        defects] }
    type ClientTimer { variants[Application DeleteController EndOffsets Wake] }
    type Wake { variants[Metadata Ready Delivery MaxBlock Group Retry Worker] }
}
public! {
    models::kafka::config;
    items Acks BrokerConfig ConsumerConfig LogDirs OffsetReset ProducerConfig ReplicaSelector Strategies Strategy Text;
    type BrokerConfig { fields[broker_id rack zookeeper_session_timeout_ms zookeeper_connection_timeout_ms
        zookeeper_max_in_flight_requests zookeeper_client_cnxn_socket controller_socket_timeout_ms request_timeout_ms
        replica_lag_time_max_ms replica_fetch_wait_max_ms replica_fetch_min_bytes replica_fetch_max_bytes
        replica_fetch_response_max_bytes replica_fetch_backoff_ms replica_socket_timeout_ms num_replica_fetchers
        replica_selector_class replica_high_watermark_checkpoint_interval_ms socket_connection_setup_timeout_ms
        socket_connection_setup_timeout_max_ms unclean_leader_election_enable min_insync_replicas
        default_replication_factor num_partitions auto_leader_rebalance_enable leader_imbalance_check_interval_seconds
        leader_imbalance_per_broker_percentage log_flush_interval_messages log_flush_interval_ms
        log_flush_offset_checkpoint_interval_ms log_segment_bytes log_dirs num_recovery_threads_per_data_dir
        log_roll_hours log_roll_ms log_retention_hours log_retention_minutes log_retention_ms log_retention_bytes
        log_retention_check_interval_ms message_max_bytes producer_id_expiration_ms auto_create_topics_enable
        offsets_topic_num_partitions offsets_topic_replication_factor offsets_commit_timeout_ms
        group_initial_rebalance_delay_ms group_min_session_timeout_ms group_max_session_timeout_ms
        controlled_shutdown_enable controlled_shutdown_max_retries controlled_shutdown_retry_backoff_ms num_io_threads
        inter_broker_protocol_version] methods[set values table rules validate zookeeper_session_timeout
        zookeeper_connection_timeout] }
    type ProducerConfig { fields[acks enable_idempotence retries max_in_flight_requests_per_connection linger_ms
        batch_size buffer_memory request_timeout_ms delivery_timeout_ms retry_backoff_ms retry_backoff_max_ms
        reconnect_backoff_ms reconnect_backoff_max_ms max_block_ms metadata_max_age_ms metadata_recovery_strategy
        metadata_recovery_rebootstrap_trigger_ms socket_connection_setup_timeout_ms
        socket_connection_setup_timeout_max_ms] methods[set values table] }
    type ConsumerConfig { fields[fetch_max_wait_ms fetch_min_bytes fetch_max_bytes max_partition_fetch_bytes
        max_poll_records partition_assignment_strategy session_timeout_ms heartbeat_interval_ms max_poll_interval_ms
        enable_auto_commit auto_commit_interval_ms default_api_timeout_ms client_rack auto_offset_reset
        request_timeout_ms retry_backoff_ms retry_backoff_max_ms reconnect_backoff_ms reconnect_backoff_max_ms
        metadata_max_age_ms metadata_recovery_strategy metadata_recovery_rebootstrap_trigger_ms
        socket_connection_setup_timeout_ms socket_connection_setup_timeout_max_ms] methods[set values table] }
    type Acks { variants[None Leader All] }
    type ReplicaSelector { variants[Leader RackAware] }
    type Strategy { variants[Range RoundRobin Sticky] }
    type OffsetReset { variants[Earliest Latest None] }
    type LogDirs { methods[MOST paths position] }
}
public! {
    models::kafka::connect;
    items ConnectConfig MOST_PARTITIONS MirrorConfig MirrorMaker MirrorSpec NameFilter ReplicationPolicy;
    type ConnectConfig { fields[tasks_max topics topics_exclude replication_policy_class groups groups_exclude
        replication_factor offset_flush_interval_ms offset_lag_max emit_checkpoints_enabled
        emit_checkpoints_interval_seconds sync_group_offsets_enabled sync_group_offsets_interval_seconds
        emit_heartbeats_enabled emit_heartbeats_interval_seconds heartbeats_replication_enabled session_timeout_ms
        heartbeat_interval_ms rebalance_timeout_ms scheduled_rebalance_max_delay_ms task_shutdown_graceful_timeout_ms]
        methods[set values table copies keeps_names copies_heartbeats translates] }
    type MirrorConfig { fields[connect consumer producer] methods[set values table] }
    type MirrorMaker { methods[new is_at_work] }
    type MirrorSpec { fields[group opposite config source source_brokers target_brokers target partitions groups
        record_size defects syncs_quiet_tails] }
    type NameFilter { methods[matches] }
    type ReplicationPolicy { variants[Default Identity] methods[copy_of] }
}
public! {
    models::kafka::controller;
    items ControllerTimer Io KafkaController;
    type Io { fields[ctx zk answers] }
    type ControllerTimer { variants[AutoPreferredReplicaLeaderElection] }
    type KafkaController { methods[new startup expire expire_started session_renewed shutdown is_shut on_zk_answer
        on_alter_partition on_allocate_producer_ids on_controlled_shutdown owns on_conn on_channel_timer on_timer
        broker_epoch is_active] }
}
public! {
    models::kafka::group;
    items GroupCoordinator Host messages offsets_partition;
    type Host { fields[ctx replicas cache] }
    type GroupCoordinator { methods[new partition_of handle on_event on_timer] }
}
public! {
    models::kafka::group::messages;
    items Assignment CoordinatorRecord GroupRequest GroupResponse JoinGroup JoinRefused Joined KeptPositions Membership
        OffsetCommit Position StoredGroup StoredMember Subscription SyncGroup;
    type GroupRequest { variants[FindCoordinator(group) Join Sync Heartbeat Leave(group member) Commit Fetch(group
        partitions)] methods[wire_size] }
    type GroupResponse { variants[Coordinator Join Sync Heartbeat Leave Commit Fetch] methods[wire_size] }
    type Membership { fields[group member generation] }
    type JoinGroup { fields[group member session_timeout rebalance_timeout strategies subscription] }
    type Subscription { fields[topics owned] }
    type Joined { fields[generation strategy leader members] }
    type JoinRefused { fields[error member] }
    type SyncGroup { fields[membership assignment] }
    type OffsetCommit { fields[membership offsets] }
    type Position { fields[offset leader_epoch] }
    type CoordinatorRecord { variants[Offset(group partition position) Generation] methods[size] }
    type StoredGroup { fields[group generation leader strategy members] }
    type StoredMember { fields[member session_timeout rebalance_timeout subscription assignment] }
}
public! {
    models::kafka::inter_broker_protocol;
    items ProtocolVersion;
    type ProtocolVersion { methods[LATEST truncates_on_fetch has_alter_partition has_fetch_sessions brings
        oldest_without needed_by newest_with] }
}
public! {
    models::kafka::kraft;
    items KraftTimer config controller image messages raft records rules server snapshot voters;
    type KraftTimer { variants[Raft NoOp Fencing Balance Heartbeat HeartbeatExpiry RegistrationDeadline ShutdownDeadline
        ChangeVoters UpgradeVersion] }
}
public! {
    models::kafka::kraft::config;
    items QuorumConfig;
    type QuorumConfig { fields[election_timeout_ms fetch_timeout_ms election_backoff_max_ms request_timeout_ms
        retry_backoff_ms append_linger_ms auto_join_enable max_idle_interval_ms snapshot_bytes snapshot_interval_ms
        retention_bytes retention_ms heartbeat_interval_ms session_timeout_ms initial_registration_timeout_ms]
        methods[set values table session_timeout fetch_timeout] }
}
public! {
    models::kafka::kraft::controller;
    items QuorumController;
    type QuorumController { methods[new with_defects is_active image on_event on_request on_timer] }
}
public! {
    models::kafka::kraft::image;
    items Image PartitionImage Registration;
    type Registration { fields[broker_epoch incarnation fenced shutting_down offset] methods[is_active] }
    type PartitionImage { fields[replicas state eligible last_known_leader] }
    type Image { methods[replay broker brokers is_active partition partitions has_topic next_producer_id] }
}
public! {
    models::kafka::kraft::messages;
    items BrokerHeartbeat BrokerRegistration HeartbeatAnswer RaftAnswer RaftRequest RaftResponse;
    type RaftRequest { variants[ApiVersions Vote(candidate epoch last_epoch end pre_vote voter) BeginQuorumEpoch(leader
        epoch) EndQuorumEpoch(leader epoch successors) Fetch(replica epoch offset last_epoch high_watermark max_wait)
        ChangeVoters FetchSnapshot(replica epoch snapshot)] methods[wire_size] }
    type RaftResponse { fields[error epoch leader answer] methods[wire_size] }
    type RaftAnswer { variants[Heard Vote(granted) Fetch(high_watermark diverging batches) VotersAsked Behind Snapshot]
        }
    type BrokerRegistration { fields[broker incarnation clean_since] }
    type BrokerHeartbeat { fields[broker broker_epoch metadata_offset want_fence want_shut_down] }
    type HeartbeatAnswer { fields[is_caught_up is_fenced should_shut_down] }
}
public! {
    models::kafka::kraft::raft;
    items Leadership Raft RaftEvent RaftSpec;
    type RaftSpec { fields[me controllers bootstrap initial config rules defects setup_timeouts] }
    type RaftEvent { variants[Commit Snapshot Leader] }
    type Leadership { fields[epoch leader] }
    type Raft { methods[change_voters voter_change_end high_watermark log_start write_snapshot upgrade_version new start
        on_request owns on_conn on_channel_timer on_timer on_disk next_event append next_offset resign leadership leads
        leader_address stop has_stopped crash replica voters] }
}
public! {
    models::kafka::kraft::records;
    items Batch Record;
    type Record { variants[LeaderChange(leader) NoOp RegisterBroker(broker broker_epoch incarnation fenced
        shutting_down) BrokerChange(broker broker_epoch fenced shutting_down) Topic Partition(partition replicas state)
        PartitionChange(partition state eligible last_known_leader) ProducerIds(broker next) Voters] methods[is_control
        voters] }
    type Batch { fields[base_offset epoch records] methods[new next_offset size] }
}
public! {
    models::kafka::kraft::rules;
    items KraftRelease OF_KRAFT Rules;
    type KraftRelease { methods[parse newest oldest changes_voters rules defects producer consumer] }
    type Rules { fields[check_quorum repeated_begin pre_vote fetch_from_any full_wait wake_on_high_watermark
        knows_version upgrades_version auto_join guards_high_watermark eligible_replicas samples_sessions
        sessions_outlive_brokers steady_heartbeats fenced_have_sessions] methods[of] }
}
public! {
    models::kafka::kraft::server;
    items Controller ControllerSpec;
    type ControllerSpec { fields[raft config racks defects] }
    type Controller { methods[new is_active_controller raft metadata] }
}
public! {
    models::kafka::kraft::snapshot;
    items Snapshot SnapshotGenerator;
    type Snapshot { fields[id image] }
    type SnapshotGenerator { methods[new on_commit begin_anew] }
}
public! {
    models::kafka::kraft::voters;
    items Directory Replica VoterChange VoterChangeEnd Voters;
    type Directory { methods[ANY FIRST replaced] }
    type Replica { fields[node directory] }
    type Voters { methods[iter len is_empty has of with without] }
    type VoterChange { variants[Add Remove] methods[replica] }
    type VoterChangeEnd { variants[Done OtherUnderWay EpochNotCommitted Unsupported LastNotCommitted Duplicate NotFound
        Unreachable Lagging NotCommitted LeaderGone NoLeader NotAllSupport Ineffective UnknownFeature] methods[reason] }
}
public! {
    models::kafka::metadata_cache;
    items MetadataCache;
    type MetadataCache { methods[update is_overtaken controller is_alive may_join_isr live_brokers contains partition
        respond] }
}
public! {
    models::kafka::metrics;
    items Metric Together;
    type Together { variants[Sum Max] }
    type Metric { variants[ActiveControllerCount OfflinePartitionsCount PreferredReplicaImbalanceCount GlobalTopicCount
        GlobalPartitionCount ActiveBrokerCount ControllerState EventQueueSize EventQueueTimeMs TotalQueueSize
        LeaderElectionRateAndTimeMs ControllerChangeRateAndTimeMs UncleanLeaderElectionsPerSec LeaderCount
        PartitionCount OfflineReplicaCount UnderReplicatedPartitions UnderMinIsrPartitionCount AtMinIsrPartitionCount
        IsrShrinksPerSec IsrExpandsPerSec FailedIsrUpdatesPerSec MaxLag FailedPartitionsCount BrokerState SessionState
        ZooKeeperDisconnectsPerSec ZooKeeperSyncConnectsPerSec ZooKeeperExpiresPerSec] methods[WORDS word mbean
        together] }
}
public! {
    models::kafka::protocol;
    items AlterPartitionItem AlterPartitionRequest AlterPartitionResponse Body EpochAnswer EpochEnd EpochQuery ErrorCode
        FetchPartition FetchRequest FetchResponse FetchSession FetchedPartition Frame LeaderAndIsr LeaderAndIsrRequest
        MetadataResponse OffsetAnswer OffsetQuery OffsetSpec Origin PartitionLeadership PartitionMetadata ProduceRequest
        ProduceResult ProducerMark RecordBatch Request Response StopReplicaRequest UNDEFINED_EPOCH
        UpdateMetadataRequest;
    type Frame { fields[correlation meant_for body] methods[request response wire_size] }
    type Body { variants[Request Response] }
    type Origin { fields[conn correlation] }
    type Request { variants[Produce Fetch OffsetsForLeaderEpoch ListOffsets Metadata(topics allow_auto_topic_creation)
        InitProducerId Group CreateTopics(topics timeout) LeaderAndIsr UpdateMetadata StopReplica AlterPartition
        ControlledShutdown(broker broker_epoch) AllocateProducerIds(broker broker_epoch) Raft BrokerRegistration
        BrokerHeartbeat ApiVersions] }
    type Response { variants[Produce Fetch OffsetsForLeaderEpoch ListOffsets Metadata InitProducerId Group CreateTopics
        LeaderAndIsr(error partitions) UpdateMetadata(error) StopReplica(error partitions) AlterPartition
        ControlledShutdown AllocateProducerIds Raft BrokerRegistration BrokerHeartbeat ApiVersions] }
    type ErrorCode { variants[None UnknownServerError OffsetOutOfRange UnknownTopicOrPartition LeaderNotAvailable
        NotLeaderOrFollower RequestTimedOut ReplicaNotAvailable MessageTooLarge StaleControllerEpoch NetworkException
        CoordinatorLoadInProgress CoordinatorNotAvailable NotCoordinator IllegalGeneration InconsistentGroupProtocol
        UnknownMemberId InvalidSessionTimeout RebalanceInProgress MemberIdRequired NotEnoughReplicas
        NotEnoughReplicasAfterAppend TopicAlreadyExists InvalidReplicationFactor NotController InvalidRequest
        OutOfOrderSequenceNumber DuplicateSequenceNumber InvalidProducerEpoch OperationNotAttempted KafkaStorageError
        UnknownProducerId FetchSessionIdNotFound InvalidFetchSessionEpoch FencedLeaderEpoch UnknownLeaderEpoch
        StaleBrokerEpoch OffsetNotAvailable InvalidUpdateVersion IneligibleReplica DuplicateBrokerRegistration
        InvalidVoterKey] }
    type RecordBatch { fields[base_offset leader_epoch producer values content size timestamp] methods[next_offset] }
    type ProducerMark { fields[id epoch base_sequence] }
    type ProduceRequest { fields[acks timeout batches] }
    type ProduceResult { fields[partition error base_offset] }
    type FetchRequest { fields[replica max_wait min_bytes max_bytes session rack partitions forgotten] }
    type FetchSession { fields[id epoch] }
    type FetchPartition { fields[partition current_leader_epoch fetch_offset last_fetched_epoch log_start_offset
        max_bytes] }
    type FetchResponse { fields[error session partitions] }
    type FetchedPartition { fields[partition error high_watermark log_start_offset diverging_epoch
        preferred_read_replica records] }
    type EpochEnd { fields[epoch end_offset] }
    type EpochQuery { fields[partition current_leader_epoch leader_epoch] }
    type EpochAnswer { fields[partition error end] }
    type OffsetQuery { fields[partition current_leader_epoch at replica] }
    type OffsetSpec { variants[Earliest Latest] }
    type OffsetAnswer { fields[partition error offset leader_epoch] }
    type MetadataResponse { fields[controller brokers partitions unknown_topics] }
    type PartitionMetadata { fields[partition error leader leader_epoch] }
    type LeaderAndIsr { fields[leader leader_epoch isr partition_epoch recovering] methods[seen_as] }
    type LeaderAndIsrRequest { fields[controller controller_epoch broker_epoch live_leaders partitions] }
    type PartitionLeadership { fields[partition controller_epoch state replicas is_new] }
    type UpdateMetadataRequest { fields[controller controller_epoch broker_epoch live_brokers partitions] }
    type StopReplicaRequest { fields[controller controller_epoch broker_epoch partitions] }
    type AlterPartitionRequest { fields[broker broker_epoch partitions] }
    type AlterPartitionItem { fields[partition leader_epoch new_isr partition_epoch recovering] }
    type AlterPartitionResponse { fields[error partitions] }
}
public! {
    models::kafka::release;
    items KafkaRelease;
    type KafkaRelease { methods[parse of_protocol protocol has defects zookeeper gaps lacks broker producer consumer] }
}
public! {
    models::kafka::replica;
    items CoordinatorEvent ReplicaManager ReplicaTimer;
    type CoordinatorEvent { variants[Elected(partition leader_epoch) Resigned(partition leader_epoch) Read(load)
        Appended(append error base_offset)] }
    type ReplicaTimer { variants[IsrExpiration HighWatermarkCheckpoint RecoveryPointCheckpoint LogRetention
        RecoveryThreads LogFlush ProduceExpiry FetchExpiry FetcherBackoff] }
    type ReplicaManager { methods[take_coordinator_events has_coordinator_events append_for_coordinator
        read_for_coordinator fetch fetches on_conn on_channel_timer leader_and_isr stop_replica load_logs damage_indexes
        handle_log_dir_failures write_meta close_logs is_closed guard_high_watermark follow_metadata report_metrics
        produce is_loaded on_disk crash new answers controller_epoch accept_controller_epoch offsets_for_leader_epoch
        list_offsets on_client_closed controller_epoch_of has_isr_changes take_isr_changes retry_isr_changes
        on_isr_answer on_timer] }
}
public! {
    models::kafka::zk_client;
    items KafkaZkClient KafkaZkSpec ZkAnswer ZkBatch ZkNotice ZkReply ZkRequests ZkUser;
    type KafkaZkClient { methods[new start reinitialize close is_alive is_connected session_state owns on_opened
        on_message on_closed on_zk_timer on_retry_registration next_notice] }
    type KafkaZkSpec { fields[broker config zookeeper defects] }
    type ZkNotice { variants[Connected Disconnected Expired Answer] }
    type ZkUser { variants[Controller Broker] }
    type ZkReply { fields[zxid result] }
    type ZkAnswer { variants[Replies SessionExpired Registered Watch] }
}
public! {
    models::kafka::znode;
    items BROKER_IDS BrokerZnode CLUSTER_ID CONTROLLER CONTROLLER_EPOCH ControllerZnode DELETE_TOPICS FEATURE
        ISR_CHANGE_NOTIFICATION ISR_CHANGE_PREFIX IsrChange IsrChangeZnode LOG_DIR_EVENT_NOTIFICATION PERSISTENT_PATHS
        PREFERRED_REPLICA_ELECTION PRODUCER_ID_BLOCK PartitionStateZnode REASSIGN_PARTITIONS TOPICS TopicZnode
        broker_path brokers decode encode parse_broker_path parse_partition_state_path parse_topic_path
        partition_state_path topic_path;
    type ControllerZnode { fields[version brokerid timestamp] }
    type BrokerZnode { fields[version timestamp rack] }
    type TopicZnode { fields[version partitions] }
    type PartitionStateZnode { fields[version leader leader_epoch isr controller_epoch leader_recovery_state]
        methods[new state] }
    type IsrChangeZnode { fields[version partitions] methods[partitions] }
    type IsrChange { fields[topic partition] }
}
public! {
    models::laws;
    items ControllerCount ControllerTime Coverage Facts GroupFacts Heartbeats Judge Lag Law LawReport MirrorFacts
        MirrorFigures MirrorJudge NOT_JUDGED Outcome PartitionFacts Permit ProcessFacts ProcessKind ServiceLevels Sight
        StoreSummary Unmet Violation;
    type Facts { fields[processes names partitions groups offsets_partitions isr_writers min_isr unclean_election
        replica_lag session_timeout tick init_limit sync_limit force_sync acks idempotence delivery produce_interval
        controller_probe zookeeper_probe known_breaches sight start] }
    type GroupFacts { fields[group members session_timeout rebalance_timeout] }
    type PartitionFacts { fields[partition replication_factor] }
    type ProcessFacts { fields[kind host wanted] }
    type ProcessKind { variants[ZooKeeper Broker Controller Producer Consumer Admin Session Elsewhere] }
    type Coverage { fields[zookeeper_quorum_lost session_expired controller_changed leader_moved isr_shrunk
        unclean_election truncation lossy_restart ambiguous_write] methods[flags] }
    type Judge { methods[producers_stop quiet_begins deadline unmet new observe first_violation facts controller_count
        store_summary service_levels coverage finish break_off] }
    type Law { variants[LostWrite Unseen Duplicate InconsistentOffsets Phantom PollSkip NonmonotonicPoll
        NonmonotonicSend AbortedRead AckStable RealtimeOrder RealtimeLag ConsumeCount OffsetRegress LeaderInIsr
        OneLeaderPerEpoch LogMatch LeaderComplete CandidateComplete AckRule TruncBelowHw LeaderAppendOnly WeakIsr
        StrongIsr ConsistentRead CommittedReadOnly TrueHwMonotonic HwInLog IsrJoinRule UncleanExclusion NoFullTruncation
        ZombieNoCommit IsrSubsetReplicas QuorumSuperset NoGlobalLoss EpochCacheMonotonic NoFencedInIsr OneActingLeader
        ExactlyOnce Order EpochOrder OnePerEpoch ZombieNoEffect StaleRequestRejected BrokerEpoch EpochMonotonic
        IsrChangeCas OneInflightIsrChange SuccessMeansStored ReloadOnElection NoElectOutside AtomicBatch ViewStaleness
        Leadership Prefix Integrity Agreement TotalOrder LocalPrimaryOrder GlobalPrimaryOrder PrimaryIntegrity
        LeaderCompleteness EphemeralGone AckDurable CommittedMonotonic HonestZxid EpochAfterHistory LegalMessage
        ReplicasEqual VersionAgreement SessionSafety Cas ReadSessionOrder ElectionSafety VoteOnce MetadataStable
        MetadataComplete MetadataMonotonic MetadataTruncation CommitDurable GenerationFence Exclusive OverlapBound
        NoSilentSkip CoordinatorUnique MemberFencing GroupNoLoss LagBounded MirrorNoLoss MirrorOrder
        MirrorDuplicateBound MirrorNoLoop CheckpointSafe CheckpointInLog CheckpointMonotonic RereadBound OneController
        AllRegistered IsrFull MetadataConverges NoOffline IsrChangeResolved FullyReplicated WriteResolved NoChurn
        NoSpuriousFencing Produce GroupStable Consume MirrorCaughtUp ZkQuorum] methods[ALL name named says source] }
    type LawReport { fields[law name source judged permitted notes outcome longest_wait] }
    type Outcome { variants[Held Broken NotExercised NotJudged] }
    type Permit { variants[AcksNone AcksLeader UncleanElection LastReplicaStanding IsrChangeAcrossRestart LossyRestarts
        NotIdempotent AtLeastOnce NoForceSync LeaderWritesIsr KnownBreach ForgetfulQuorum LastKnownLeader VotersLost
        LossyTarget] methods[reason] }
    type Unmet { fields[law what since] }
    type Violation { fields[law at process what state] }
    type Heartbeats { fields[last silence] }
    type Lag { fields[records age] }
    type MirrorFacts { fields[partitions copies keeps_names_in most_records longest lag_max translated_within recovery
        known_breaches start] }
    type MirrorFigures { fields[copied duplicates missing lag heartbeats] }
    type MirrorJudge { methods[new observe_source observe_reader observe_worker look quiet_begins is_caught_up
        has_everything deadline is_broken finish] }
    type ServiceLevels { fields[partitions written detect failovers never_recovered failover_p50 failover_p99
        failover_max unavailable_max unavailable_sum replication_lag under_replicated under_min_isr stale_read_max
        stale_read_p99] }
    type Sight { methods[CLIENTS GROUPS ZNODES TRANSACTIONS ENSEMBLE BROKERS REPLICAS PROCESSES ROLES empty all bits
        from_bits from_bits_truncate from_bits_retain from_name is_empty is_all intersects contains insert remove toggle
        set intersection union difference symmetric_difference complement iter iter_names] }
    type ControllerCount { methods[sum times] }
    type ControllerTime { fields[none one several] }
    type StoreSummary { fields[registered under_replicated under_min_isr offline registrations sessions_expired
        leader_changes isr_shrinks] }
}
public! {
    models::node;
    items Node;
    type Node { variants[ZooKeeper Broker Controller Producer Consumer Admin Session MirrorMaker] }
}
public! {
    models::observation;
    items ControlRequestKind DownCause Family FaultScope GroupState Observation Observed QuorumRole RemovalReason
        ReplicaRole ServedState TruncateReason VERSION ZkClientState ZkRole;
    type ControlRequestKind { variants[LeaderAndIsr UpdateMetadata StopReplica] }
    type DownCause { variants[Killed HostCrash Exited DiskLost] }
    type FaultScope { fields[processes hosts links silent] }
    type GroupState { variants[Empty PreparingRebalance CompletingRebalance Stable] }
    type QuorumRole { variants[Unattached Follower Prospective Candidate Leader Resigned] }
    type RemovalReason { variants[SessionTimeout NotRejoined NotSynced Left] }
    type ReplicaRole { variants[Leader Follower] }
    type ServedState { fields[partition leader leader_epoch isr partition_epoch] }
    type TruncateReason { variants[DivergingEpoch EpochQuery HighWatermark OutOfRange Full Recovery] }
    type ZkClientState { variants[Connected Disconnected Expired] }
    type ZkRole { variants[Looking Electing Synchronizing Leading Following] }
    type Observed { fields[at process incarnation what] }
    type Observation { variants[Up Down(lossy cause) Pause Resume FaultBegin(fault name text scope) FaultEnd(fault)
        LastRead ZkRole(role epoch last_zxid) ZkLoaded(zxid durable) ZkElection(vote applied logged)
        ZkEpochEntered(epoch history) ZkPropose(zxid content) ZkAck(zxid history) ZkIllegalMessage(what) ZkLog(zxid
        digest) ZkCommit(zxid epoch) ZkApply(txn digest tree) ZkReset(zxid digest) ZkTruncate(epoch from zxid)
        ZkSessionClosed(session zxid left) ZkSessionExpiring(session timeout silent) ZkReply(session zxid)
        ZkClient(state session) ZkWrite(number took zxid error) ZkRead(txn) ActiveController(active)
        ControllerBegin(epoch) ControllerEnd(epoch) Metric(metric value took) ControllerLoaded(epoch states)
        ControllersSeen(site sum reached) ControllerReady(epoch) ControllerActed(epoch) ControllerEffect(epoch path
        zxid) ControlRequest(request controller controller_epoch known_controller_epoch broker_epoch known_broker_epoch
        applied) MetadataServed(states) AliveServed(brokers) Registered(broker broker_epoch) RegistrationFailed(broker
        reason) ControlledShutdownBegin ControlledShutdownEnd(attempt remaining) QuorumRole(role epoch leader end)
        QuorumVote(epoch candidate) QuorumAppend(base_offset epoch records digest) QuorumTruncate(from to
        high_watermark) QuorumHighWatermark(value epoch leads) QuorumDiskReplaced(votes) MetadataSnapshotLoaded(from end
        epoch digest) QuorumVoterChange(change end) KraftVersionUpgrade(end) MetadataCommitted(base_offset epoch
        records) LogRecoveryBegin(dir logs bytes) LogRecoveryEnd(dir bytes) LogDirOffline(dir partitions error)
        LogsClosed(clean bytes) Append(partition base_offset leader_epoch values producer role) Truncate(partition from
        to high_watermark leader_epoch role reason) LogLoaded(partition log_start leo high_watermark) LogStart(partition
        log_start) HighWatermark(partition value leader_epoch role) LeaderBegin(partition leader_epoch leo)
        LeaderEnd(partition leader_epoch) IsrLocal(partition leader_epoch isr maximal_isr partition_epoch)
        IsrJoin(partition leader_epoch follower fetch_offset) IsrChange(partition leader_epoch isr)
        IsrChangeEnd(partition leader_epoch isr stored) EndOffsetAnswer(partition leader_epoch offset)
        Acknowledge(partition base_offset records acks high_watermark maximal_isr min_isr) CoordinatorLoaded(partition
        leader_epoch groups offsets) CoordinatorUnloaded(partition leader_epoch) GroupState(partition group state
        generation members) GroupAssigned(group generation assignment) MemberRemoved(group member reason clock)
        MemberHeard(group member generation clock) CommitAccepted(partition leader_epoch base_offset group member
        generation offsets) OffsetsServed(partition leader_epoch group offsets) Subscribe(group topics) Assigned(group
        member generation partitions) Revoked(group generation partitions lost) Commit(group generation offsets)
        CommitOk(group generation offsets) CommitFailed(group generation error) FetchCommitted(group generation offsets)
        Send(partition value acks idempotent max_in_flight) SendOk(partition value offset acks latency)
        SendFail(partition value error) SendUnknown(partition value error) Assign(partitions) Poll(partition base_offset
        values replica) EndOffset(partition offset) FirstPosition(partition offset) PositionReset(partition from to)
        MirrorBegins(partition stored) MirrorTasks(tasks of held_back) MirrorCheckpoint(group partition upstream
        downstream) MirrorGroupSynced(group refused) MirrorTaskFailed(task error)] methods[family] }
    type Family { variants[Engine ZkServer ZkClient Controller Quorum Disk Replica Group Client Mirror] }
}
public! {
    models::options;
    items OptionError OptionInfo OptionValue;
    type OptionError { variants[NotModelled Invalid(name value expected)] }
    type OptionInfo { fields[name default] }
}
public! {
    models::process;
    items CloseReason Context DiskError DiskState Effect Input Loss Numbers Payload Process TERMINATED;
    type Input = Input<::models::world::Message, ::models::world::Timer> { variants[Start Terminate Accepted(conn port
        peer) Opened(conn) Message(conn message) Closed(conn reason) Datagram(from message) Timer(id timer) Disk(token
        result)] }
    type CloseReason { variants[Eof Reset Refused TimedOut Unreachable] }
    type DiskError { variants[Full Io] }
    type Loss { variants[Memory PageCache Unsynced Disk] }
    type DiskState { fields[capacity block used dirty failing failing_dirs] methods[BLOCK] }
    type Effect = Effect<::models::world::Message, ::models::world::Timer> { variants[Listen Unlisten Connect(conn to)
        Send(conn message) Close SendDatagram(to message) SetTimer(id after timer) CancelTimer Fsync Read(token bytes)
        Observe Exit(reason)] }
    type Context = Context<::models::world::Message, ::models::world::Timer> { fields[me now wall random disk numbers
        effects] methods[listen unlisten connect send close send_datagram set_timer cancel write write_to check_dir fill
        free fsync read exit] }
    type Numbers { fields[conn timer] methods[next_conn next_timer] }
}
public! {
    models::random;
    items Purpose Random named together;
    type Purpose { variants[Process Link Disk Schedule Clock Workload Startup Monitor World Search Resampling Operator]
        }
    type Random { methods[new word below within span wait mean_wait chance weighted log_uniform] }
}
public! {
    models::release;
    items ChangedDefault Gap Release;
    type Release { methods[parse find has] }
    type Gap { variants[Before Since] methods[of] }
}
public! {
    models::shared_log;
    items SharedLog;
    type SharedLog = SharedLog<u8> { methods[len is_empty get last iter push truncate] }
}
public! {
    models::shared_vec;
    items SharedVec;
    type SharedVec = SharedVec<u8> { methods[iter len is_empty new] }
}
public! {
    models::time;
    items Instant Span;
    type Instant { methods[ZERO MAX from_ns as_ns as_ms since] }
    type Span { methods[ZERO MAX from_ns from_us from_ms from_secs as_ns as_ms saturating_sub scaled] }
}
public! {
    models::world;
    items CONTROLLER_PORT Ctx In KAFKA_PORT Message Timer ZK_CLIENT_PORT ZK_ELECTION_PORT ZK_QUORUM_PORT;
    type Message { variants[Zk Quorum Election Kafka] }
    type Timer { variants[ZkServer ZkClient SessionClient Kafka] }
}
public! {
    models::zk;
    items client config protocol release server session_client;
}
public! {
    models::zk::client;
    items ClientCnxnSocket ZkClientEvent ZkClientSpec ZkClientTimer ZkClientTimerKind ZkRequestId ZooKeeper;
    type ClientCnxnSocket { variants[Nio Netty] }
    type ZkClientSpec { fields[servers session_timeout socket gives_up thread_delay] }
    type ZkClientTimer { fields[handle kind] }
    type ZkClientTimerKind { variants[Wake CleanedUp Dial] }
    type ZkClientEvent { variants[Connected Disconnected Expired Reply(request zxid result) Watch(path kind)] }
    type ZooKeeper { methods[new start start_in_order session is_connected is_alive owns handle submit close abandon
        on_opened on_message on_closed on_timer] }
}
public! {
    models::zk::config;
    items YesNo ZooKeeperConfig;
    type ZooKeeperConfig { fields[tick_time init_limit sync_limit min_session_timeout max_session_timeout cnx_timeout
        commit_log_count connect_to_learner_master_limit snap_count force_sync min_notification_interval
        max_notification_interval leader_connect_delay_during_retry_ms global_outstanding_limit] methods[set values
        table tick init_limit_span sync_limit_span read_timeout negotiate] }
}
public! {
    models::zk::protocol;
    items ANY_VERSION ClientMessage CreateMode Data Op OpResult Path Stat Txn TxnBody WatchKind ZkError;
    type ClientMessage { variants[ConnectRequest(last_zxid_seen timeout session password) ConnectResponse(timeout
        session password) Request(xid op) Reply(xid zxid result) Ping Pong SetWatches(relative_zxid data exist child)
        Event(path kind)] methods[wire_size] }
    type Op { variants[Create(path data mode) Delete(path version) SetData(path data version) Check(path version)
        Exists(path watch) GetData(path watch) GetChildren(path watch) Multi Sync(path) CloseSession] methods[is_write]
        }
    type CreateMode { variants[Persistent PersistentSequential Ephemeral] }
    type OpResult { variants[Created(path stat) Deleted Stat Checked Data(data stat) Children(names stat) Multi Synced
        SessionClosed] }
    type ZkError { variants[NoNode NodeExists BadVersion NotEmpty NoChildrenForEphemerals SessionExpired SessionMoved
        RolledBack RuntimeInconsistency ConnectionLoss] }
    type Stat { fields[czxid mzxid pzxid version cversion ephemeral_owner num_children] }
    type WatchKind { variants[Created Deleted DataChanged ChildrenChanged] }
    type Txn { fields[zxid session time body] methods[size] }
    type TxnBody { variants[CreateSession(timeout password) CloseSession(ephemerals) Create(path data ephemeral
        parent_cversion) Delete(path) SetData(path data version) Check(path) Multi Error(error multi)] }
}
public! {
    models::zk::release;
    items ZooKeeperRelease;
    type ZooKeeperRelease { methods[parse defects gaps server] }
}
public! {
    models::zk::server;
    items ElectionPacket Ensemble Notification PeerState Proposal QuorumPacket Request RequestKind Server ServerSpec
        Snapshot Vote ZkServerTimer;
    type ElectionPacket { variants[Greeting(sid) Notification] methods[wire_size] }
    type Notification { fields[state vote round] }
    type PeerState { variants[Looking Following Leading] }
    type Vote { fields[peer_epoch zxid leader] }
    type Proposal { methods[new txn zxid xid] }
    type QuorumPacket { variants[FollowerInfo(sid accepted_epoch) LeaderInfo(epoch) AckEpoch(last_zxid current_epoch)
        Diff(zxid) Trunc(zxid) Snap Proposal Commit(zxid) NewLeader(zxid) Ack(zxid) UpToDate Ping(zxid) Touched Request
        Revalidate(session timeout) Revalidated(session valid) Sync(session xid)] methods[name wire_size] }
    type Request { fields[session xid kind] }
    type RequestKind { variants[CreateSession Op] }
    type ServerSpec { fields[sid ensemble config defects thread_delay] }
    type ZkServerTimer { variants[Election Dial LeaderDeadline LeaderLoop SessionExpiry HandlerRead LearnerRead
        ConnectAgain Connected ConnectLimit MainThread LearnerWakes HandlerWakes SyncThread SyncWakes Notified
        ReadFailed ShutDown Accept ClientIdle] methods[is_read_timeout] }
    type Server { methods[new set_ensemble] }
}
public! {
    models::zk::session_client;
    items SessionClient SessionSpec is_ephemeral write_path;
    type SessionSpec { fields[name servers shuffle session_timeout pause gives_up thread_delay] }
    type SessionClient { methods[new stop_writing is_idle] }
}

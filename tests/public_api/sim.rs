//! Public items of `sim` at 6c528cb.

public! {
    sim;
    items Check CheckError Failure Lost Met Scenario Seeds Span VERSION at build build_identity check cli clock compare
        cut disk dr fault fidelity fuzz guard interval judge kernel kill lasting net page pause plan power_loss recovery
        report run travel;
    type Check { methods[seeds seed jobs run assert_lawful] }
    type CheckError { variants[File(path error) Scenario NoSeeds] }
    type Failure { fields[scenario seed law what replay page] }
}
public! {
    sim::check;
    items Check CheckError Failure Source check;
}
public! {
    sim::cli;
    items Exit Failure args bridge changes cluster compare cut defects diff dr experiment explain export fidelity hunt
        import main odds outcomes replay report scenarios shell shrink survey tell;
    type Exit { variants[Clean Broken BadInput Internal Interrupted] }
    type Failure { variants[Input Internal] }
}
public! {
    sim::cli::args;
    items Cli Command Format RunArgs RunFlags;
    type Cli { fields[command run] }
    type Command { variants[Run Replay Report Explain Diff Odds Shrink Fuzz Survey Outcomes Compare Dr Fidelity Import
        Export Laws Bridge Scenarios Defects Completions Man] }
    type RunArgs { fields[scenario cluster flags] }
    type RunFlags { fields[seed start_up_seed output check_determinism record result journal keep_going cut changes]
        methods[seeds] }
    type Format { variants[Text Json] }
}
public! {
    sim::cli::bridge;
    items BridgeCommand;
    type BridgeCommand { variants[Inventory Judge Compare Plan Run Clean] }
}
public! {
    sim::cli::changes;
    items Changes;
    type Changes { fields[duration topics partitions rate known_breaches] methods[is_any] }
}
public! {
    sim::cli::cluster;
    items ClusterArgs;
    type ClusterArgs { fields[cluster server_properties zoo_cfg mm2_properties brokers kafka_version zookeeper_version
        replication_factor sites wan onto] }
}
public! {
    sim::cli::compare;
    items CompareArgs;
    type CompareArgs { fields[first second first_version second_version seeds jobs format cut changes] }
}
public! {
    sim::cli::cut;
    items CutArgs;
    type CutArgs { fields[cut cut_site] }
}
public! {
    sim::cli::defects;
    items DefectsCommand VerifyArgs;
    type DefectsCommand { variants[List Verify Hunt] }
    type VerifyArgs { fields[scenario seeds jobs] }
}
public! {
    sim::cli::diff;
    items DiffArgs;
    type DiffArgs { fields[one other] }
}
public! {
    sim::cli::dr;
    items DrArgs TableFormat;
    type DrArgs { fields[scenario cluster seeds strategy disaster detect decide names provision returns backup_every
        jobs page format] }
    type TableFormat { variants[Text Json Csv] }
}
public! {
    sim::cli::experiment;
    items CheckArgs Findings OntoArgs;
    type OntoArgs { fields[on target set] }
    type CheckArgs { fields[check strict format] }
    type Findings { variants[Text Json Github] }
}
public! {
    sim::cli::explain;
    items ExplainArgs;
    type ExplainArgs { fields[run seed jobs] }
}
public! {
    sim::cli::export;
    items ExportArgs;
    type ExportArgs { fields[what to seed output name namespace allow_missing] }
}
public! {
    sim::cli::fidelity;
    items FidelityArgs;
    type FidelityArgs { fields[data case seeds jobs at_least format rig] }
}
public! {
    sim::cli::hunt;
    items HuntArgs;
    type HuntArgs { fields[defects within at_least strategy campaigns profile shrink out jobs scenario changes] }
}
public! {
    sim::cli::import;
    items ImportArgs;
    type ImportArgs { fields[files output cluster check] }
}
public! {
    sim::cli::odds;
    items OddsArgs;
    type OddsArgs { fields[file futures moments refine jobs format] }
}
public! {
    sim::cli::outcomes;
    items OutcomesArgs;
    type OutcomesArgs { fields[scenario cluster variant cut seeds jobs page show] }
}
public! {
    sim::cli::replay;
    items ReplayArgs;
    type ReplayArgs { fields[file format at until step] }
}
public! {
    sim::cli::report;
    items Kind ReportArgs;
    type ReportArgs { fields[run cluster seed start_up_seed keep_going kind out cut changes] }
    type Kind { variants[Page Trace Csv Openmetrics] }
}
public! {
    sim::cli::scenarios;
    items ScenariosCommand;
    type ScenariosCommand { variants[List Show(name) Schema Import Check(files)] }
}
public! {
    sim::cli::shell;
    items CompletionsArgs ManArgs;
    type CompletionsArgs { fields[shell name] }
    type ManArgs { fields[folder] }
}
public! {
    sim::cli::shrink;
    items ShrinkArgs;
    type ShrinkArgs { fields[file scenario seed start_up_seed same_signature out budget runs jobs format changes] }
}
public! {
    sim::cli::survey;
    items SurveyArgs;
    type SurveyArgs { fields[scenario cluster seeds jobs queue outputs cut changes] }
}
public! {
    sim::cli::tell;
    items OutputFlags;
    type OutputFlags { fields[format no_observations quiet laws] }
}
public! {
    sim::clock;
    items ClockProfile;
    type ClockProfile { fields[offset_ns drift_ppb uptime] }
}
public! {
    sim::compare;
    items Difference Numbers differences;
    type Numbers { methods[of] }
    type Difference { fields[metric first second more interval] methods[is_sure] }
}
public! {
    sim::disk;
    items DiskFault DiskProfile Failing;
    type DiskProfile { fields[capacity block fsync fsync_jitter read bandwidth] }
    type DiskFault { variants[Slow(read sync) Limited(read write iops) Stall Fails] }
    type Failing { fields[error read write sync share] methods[ALL] }
}
public! {
    sim::dr;
    items disaster figures measure strategy;
}
public! {
    sim::dr::disaster;
    items Disaster Operator;
    type Disaster { variants[Cut SiteLost SiteDestroyed NarrowThenDestroyed Emptied] methods[ALL word] }
    type Operator { fields[detect decide names provision backup_every returns] }
}
public! {
    sim::dr::figures;
    items Figures Spread WayBack rto_or_never;
    type Figures { fields[rto rpo lost stranded again skipped apart back behind between_sites copies] }
    type WayBack { fields[copied rto left duplicates reordered again] }
    type Spread = Spread<u8> { fields[min median p99 max] }
}
public! {
    sim::dr::strategy;
    items Strategy;
    type Strategy { variants[ActivePassive DualWrite Stretch Backup] methods[ALL word adjectives built_in fits adapted
        scenario] }
}
public! {
    sim::fidelity;
    items ZOOKEEPER_3_8_0 chance compare exact kafka kraft lab metrics mirror report rig simulate story suite;
}
public! {
    sim::fidelity::chance;
    items CaseRuns Chance unlikely;
    type CaseRuns { fields[case real simulated] }
    type Chance { fields[mean high] methods[of explains] }
}
public! {
    sim::fidelity::compare;
    items CaseReport Finding Sample;
    type Sample { fields[runs min low median high max] methods[of] }
    type Finding { fields[metric real simulated agree remark p] }
    type CaseReport { fields[case real_runs simulated_runs findings] methods[new is_possible agrees] }
}
public! {
    sim::fidelity::exact;
    items median_p_value p_value;
}
public! {
    sim::fidelity::kafka;
    items KAFKA_3_6_2 lab metrics rig simulate story;
}
public! {
    sim::fidelity::kafka::lab;
    items KafkaRun Placement SCHEMA Starts Versions;
    type KafkaRun { fields[case nth_in_cluster versions topology parameters controller0 zk_leader0 victim] methods[words
        duration_ms starts all_started_anew cuts_line unfit story] }
    type Versions { fields[kafka zookeeper] }
    type Placement { fields[brokers zookeepers one_way_ms] }
    type Starts { fields[brokers servers later] methods[least] }
}
public! {
    sim::fidelity::kafka::metrics;
    items Metric measure;
    type Metric { variants[QuorumLost QuorumServes Registered OneController IsrFull Written Everything NoController
        TwoControllers Controllers SessionsEnded Registrations LeaderChanges IsrShrinks IsrExpansions ProducerGap
        PartitionGap Failed FirstFailed FailedSoon ConsumerGap Stale] methods[name is_count grain may_be_late] }
}
public! {
    sim::fidelity::kafka::rig;
    items scenario;
}
public! {
    sim::fidelity::kafka::simulate;
    items scenario story;
}
public! {
    sim::fidelity::kafka::story;
    items AfterHeal Clients Producer Site Story Znodes;
    type Story { fields[recovered all_started_anew resolution quorum_lost after_heal no_controller two_controllers
        znodes clients missing stale] }
    type Site { variants[London Frankfurt] methods[ALL name] }
    type AfterHeal { fields[zookeeper_quorum zookeeper_all brokers_registered one_controller isr_full
        all_partitions_written] methods[everything] }
    type Znodes { fields[controllers sessions_ended registrations leader_changes isr_shrinks isr_expansions] }
    type Clients { fields[consumer_outage_ms patient impatient] }
    type Producer { fields[outage_ms longest_outage_of_a_partition_ms failed first_error] }
}
public! {
    sim::fidelity::kraft;
    items KRAFT_4_1_1 lab metrics rig simulate;
}
public! {
    sim::fidelity::kraft::lab;
    items KraftRun Params SCHEMA Versions site;
    type KraftRun { fields[case session fault_epoch_ms versions params leader_before cut_off t_heal displaced]
        methods[after brokers is_killed has_survivor story measures] }
    type Versions { fields[kafka] }
    type Params { fields[rate_per_topic_and_client partitions delay_ms_one_way] }
}
public! {
    sim::fidelity::kraft::metrics;
    items Event Metric Story measure;
    type Metric { variants[StepDown NewLeader NewController Epochs FirstFenced LastFenced LastAdmitted FirstAnswer Gap]
        methods[name is_count may_be_late may_be_early] }
    type Story { fields[leader epoch is_killed cut_off heal events silence gap] }
    type Event { variants[Role(node epoch leads) Active Fenced Admitted] }
}
public! {
    sim::fidelity::kraft::rig;
    items MOVE WATCHED scenario;
}
public! {
    sim::fidelity::kraft::simulate;
    items measures scenario;
}
public! {
    sim::fidelity::lab;
    items Conf LabRun Measured;
    type LabRun { fields[case sites leader0 fault rtt_ms conf recovered] methods[fault_at_ms duration_ms servers
        leader_site leader kills pauses heal_recorded_early_ms led_since tries story] }
    type Conf { fields[zk tick_time init_limit sync_limit session_ms pause_ms extra] }
    type Measured { fields[cases skipped] methods[read] }
}
public! {
    sim::fidelity::metrics;
    items Branch Category Measures Metric measure;
    type Metric { variants[FarLooking NearLooking StepDown NewLeader ElectedAfterHeal AllServing Overlap FirstExpiry
        Expiring FirstContact LongestGap Disconnected Unknown UnknownApplied Kafka Mirror Kraft] methods[name is_count
        grain may_be_late may_be_early] }
    type Branch { variants[NoElection NewElection SecondElection Stall NothingMoved SessionsEnded ControllerMoved
        TasksKept TasksDropped] methods[ALL name] }
    type Category { variants[SessionsLost AcknowledgedLost Leaders] methods[name] }
    type Measures { fields[branch numbers categories resolution] }
}
public! {
    sim::fidelity::mirror;
    items MIRROR_MAKER_3_6_2 lab metrics rig simulate;
}
public! {
    sim::fidelity::mirror::lab;
    items MirrorRun Params SCHEMA Versions;
    type MirrorRun { fields[case versions params since_replicating_ms t_heal session earlier] methods[fault after unfit
        tells duplicates measures] }
    type Versions { fields[kafka] }
    type Params { fields[rate size partitions delay_ms_one_way mm2_at mm2_not_default] }
}
public! {
    sim::fidelity::mirror::metrics;
    items Metric NAMES;
    type Metric { variants[Lag Latency BehindAtHeal LastCopy FirstCopy TasksDropped Rejoined TasksGiven Duplicates
        CopiedAgain Lost ReadAgain ReadAgainByCheckpoint] methods[name is_count grain may_be_late] }
}
public! {
    sim::fidelity::mirror::rig;
    items WATCHED scenario;
}
public! {
    sim::fidelity::mirror::simulate;
    items measures scenario;
}
public! {
    sim::fidelity::report;
    items case verdict;
}
public! {
    sim::fidelity::rig;
    items scenario;
}
public! {
    sim::fidelity::simulate;
    items scenario story;
}
public! {
    sim::fidelity::story;
    items Role SessionStory Side Story;
    type Role { variants[Looking Elected Leading Following Down] }
    type Side { fields[far local] methods[name] }
    type SessionStory { fields[first_contact longest_gap disconnected expired unknown unknown_applied lost] }
    type Story { fields[far leader heal paused recovered roles expiring sessions] }
}
public! {
    sim::fidelity::suite;
    items MeasuredRun Suite System;
    type System { variants[ZooKeeper Kafka MirrorMaker Kraft] }
    type MeasuredRun { variants[ZooKeeper Kafka MirrorMaker Kraft] methods[measures scenario simulate] }
    type Suite { fields[cases skipped] methods[built_in read] }
}
public! {
    sim::fuzz;
    items annotate campaign case findings guided hunt junit memory spec store summary;
}
public! {
    sim::fuzz::annotate;
    items github;
}
public! {
    sim::fuzz::campaign;
    items News run;
    type News { variants[Finished Tick] }
}
public! {
    sim::fuzz::case;
    items CaseResult Failure Forks Guarded Runner StartedUp run;
    type CaseResult { fields[seed fingerprint inputs virtual_ns reached failure] }
    type Failure { fields[law at_ns what signature faults replay] }
}
public! {
    sim::fuzz::findings;
    items Group group;
    type Group { fields[law signature seeds smallest what at_ns faults replay] }
}
public! {
    sim::fuzz::guided;
    items Admitted Keep corpus is_drawn run trace;
}
public! {
    sim::fuzz::guided::corpus;
    items Corpus Entry Found;
    type Entry { fields[number parent seeds schedule features moments] }
    type Found { fields[number parent case trace] }
    type Corpus { fields[generations entries] methods[add choose other_of features] }
}
public! {
    sim::fuzz::guided::trace;
    items Trace;
    type Trace { methods[new finish] }
}
public! {
    sim::fuzz::hunt;
    items Catch Hunt Limits Quarry hunt;
    type Limits { fields[within at_least] }
    type Hunt { fields[schedules failures unrelated panics first is_interrupted] }
    type Catch { fields[schedules result record] }
}
public! {
    sim::fuzz::junit;
    items report;
}
public! {
    sim::fuzz::memory;
    items available estimate peak;
}
public! {
    sim::fuzz::spec;
    items Spec Strategy;
    type Strategy { variants[Random Guided] }
    type Spec { fields[build name scenario profile configuration strategy from to shard] methods[swarm includes world_of
        includes_world differences seeds] }
}
public! {
    sim::fuzz::store;
    items Store StoreError write_atomically;
    type StoreError { variants[Io(path source) Other(path differences) InUse(path) Damaged(path line why) Replay] }
    type Store { methods[open keep corpus keep_corpus begun_by folder] }
}
public! {
    sim::fuzz::summary;
    items Summary;
    type Summary { fields[cases failures panics inputs virtual_ns fingerprint reached groups] methods[of] }
}
public! {
    sim::guard;
    items PANIC Panicked guard;
    type Panicked { fields[message place] methods[outcome] }
}
public! {
    sim::interval;
    items wilson;
}
public! {
    sim::kernel;
    items EventCounts HostSpec LOOPBACK Observer ProcessSpec QueueKind RestartPolicy Simulation SimulationSpec
        Unacknowledged queue trace;
    type EventCounts { fields[starts messages datagrams connections timers disk queued retransmissions lost]
        methods[delivered] }
    type QueueKind { variants[Wheel BinaryHeap QuaternaryHeap RadixHeap] methods[ALL name parse] }
    type HostSpec { fields[stream site disk clock thread_delay tcp] }
    type ProcessSpec = ProcessSpec<::models::node::Node> { fields[stream process host restart start_at start_up] }
    type RestartPolicy { variants[After Never] }
    type SimulationSpec = SimulationSpec<::models::node::Node> { fields[seed sites loopback tcp hosts processes] }
    type Unacknowledged { fields[from to sent waiting since backoff retransmission round_trip timeout congestion_window
        is_half_open] }
    type Simulation = Simulation<::models::node::Node> { methods[set_input_time kill lose_disk terminate hold_down
        release start signal pause resume crash_host boot_host add_rule is_open remove_rule reset_connections
        set_disk_fault clear_disk_fault set_dir_failing set_disk_capacity set_clock_drift jump_clock break_name
        mend_name observe join is_part start_trace take_trace end_trace bytes_between_sites peer unacknowledged new
        rekey use_queue now next_event_at fingerprint events process_count process states process_mut is_up is_paused
        is_host_up incarnation host_of disk] }
}
public! {
    sim::kernel::queue;
    items Queue QueueKind Ticket;
    type Queue = Queue<u8> { methods[new reorder push cancel pop_until next_at] }
}
public! {
    sim::kernel::trace;
    items Noted What;
    type Noted = Noted<::models::world::Message, ::models::world::Timer> { fields[at process incarnation what]
        methods[digest] }
    type What = What<::models::world::Message, ::models::world::Timer> { variants[Input Effect Observed] methods[kind] }
}
public! {
    sim::net;
    items netem resolver rule tcp topology;
}
public! {
    sim::net::netem;
    items Chance Distribution Loss Netem Ppm Slot;
    type Ppm { methods[NEVER ALWAYS] }
    type Chance { fields[probability correlation] }
    type Distribution { variants[Uniform Normal Pareto ParetoNormal] }
    type Loss { variants[None Random GilbertElliott(p r bad good) FourState(p13 p31 p32 p23 p14)] }
    type Netem { fields[delay jitter delay_correlation distribution loss duplicate corrupt reorder gap rate overhead
        cell keep_order slot limit shared] }
    type Slot { fields[min max packets bytes] }
}
public! {
    sim::net::resolver;
    items Answer;
    type Answer { variants[Right Host Nobody Fails] }
}
public! {
    sim::net::rule;
    items Effect PortFilter Rule RuleId;
    type Effect { variants[Cut Reset RefuseNew DropNew NoRoute Above Flows(flows packets) Netem] }
    type PortFilter { fields[src dst] methods[is_all] }
    type Rule { fields[from to ports effect] methods[cut netem new] }
}
public! {
    sim::net::tcp;
    items TcpConfig;
    type TcpConfig { fields[rto_min rto_initial rto_max retries2 orphan_retries syn_retries syn_linear_timeouts
        synack_retries receive_buffer ack_delay] }
}
public! {
    sim::net::topology;
    items LinkProfile Site SiteGraph;
    type LinkProfile { fields[delay jitter loss rate queue netem] }
    type Site { fields[name inside] }
}
public! {
    sim::page;
    items Breach Cause Collector Command Messages Page export html look_into sheet;
    type Collector { methods[new finish] }
    type Breach { fields[law says at what] }
    type Cause { fields[from to sender lane text] }
    type Command { fields[what text] }
    type Page { fields[title verdict clean from quiet to broken faults lanes partitions plots causes messages story
        commands] }
    type Messages { fields[names sent] }
}
public! {
    sim::page::export;
    items OpenMetrics csv trace;
    type OpenMetrics { methods[new text] }
}
public! {
    sim::page::sheet;
    items Bars Cases Cell DotRow DotUnit Dots FailureKind Grid Part Row Sheet Tone html;
    type Sheet { fields[title verdict clean parts commands] }
    type Part { variants[Cases Bars Grid Dots] }
    type Cases { fields[one ran failed failures] }
    type FailureKind { fields[law what seeds commands] }
    type Bars { fields[title bars] }
    type Tone { variants[None Good Slight Bad] }
    type Grid { fields[title corner head rows] }
    type Row { fields[name about cells] }
    type Cell { fields[text tone runs] }
    type Dots { fields[title unit rows] }
    type DotUnit { variants[Seconds Records] }
    type DotRow { fields[group name values text] }
}
public! {
    sim::plan;
    items Plan;
    type Plan { fields[scenario seeds schedule] methods[begin record] }
}
public! {
    sim::report;
    items board command figures findings glance json laws mirrors names numbers parts plain sessions text timeline
        verdict;
}
public! {
    sim::report::board;
    items Board moment;
    type Board { methods[new text] }
}
public! {
    sim::report::command;
    items command program quoted;
}
public! {
    sim::report::findings;
    items Finding Weight findings;
    type Weight { variants[High Medium] }
    type Finding { fields[weight class text] }
}
public! {
    sim::report::glance;
    items of_run;
}
public! {
    sim::report::json;
    items JsonLines;
    type JsonLines = JsonLines<Vec<u8>> { methods[new run cluster mirror end finish] }
}
public! {
    sim::report::laws;
    items families permitted table;
}
public! {
    sim::report::mirrors;
    items json text;
}
public! {
    sim::report::numbers;
    items figures;
}
public! {
    sim::report::parts;
    items Parts;
    type Parts { methods[new text json] }
}
public! {
    sim::report::plain;
    items plain spaced;
}
public! {
    sim::report::text;
    items fault header members moment next timeline;
}
public! {
    sim::report::verdict;
    items expectations verdict;
}
public! {
    sim::run;
    items Finished Phase Run Simulator;
    type Run { methods[fork branch beyond_violations scenario deployment now start faults_end weight phase is_over
        is_broken simulation simulation_mut checkpoint] }
    type Phase { variants[StartUp Faults Quiet LastRead(deadline) Over(early)] }
    type Finished { fields[outcome recorded judgement clusters mirrors start quiet_since delivered] }
}
public! {
    sim::travel;
    items cause doctor odds post tape words;
}
public! {
    sim::travel::cause;
    items Breach Link of_breach;
    type Link { fields[at since process from what] }
    type Breach { variants[Law Loss] }
}
public! {
    sim::travel::doctor;
    items Diagnosis Difference Patient compare_runs examine sides text;
    type Diagnosis = Diagnosis<::models::world::Message, ::models::world::Timer> { variants[Deterministic(compared
        fingerprint) Parted Remembers(process until)] }
    type Difference = Difference<::models::world::Message, ::models::world::Timer> { fields[agreed first second handling
        reordered] methods[process at suspects] }
}
public! {
    sim::travel::odds;
    items Effort Fate Jump Map Odds Point ask;
    type Effort { fields[futures moments refinements] }
    type Fate { variants[Broke BrokeAnother Held] }
    type Point { fields[at futures broke broke_another] methods[share interval is_below] }
    type Jump { fields[from to is_significant story] }
    type Odds { fields[law broken_at start points jump] }
}
public! {
    sim::travel::post;
    items Post;
    type Post = Post<u8> { methods[clear] }
}
public! {
    sim::travel::tape;
    items Head NodeNoted SNAPSHOTS Tape;
    type Head { fields[run board steps] methods[new] }
    type Tape { methods[record room head end steps density wind_to wind_to_step] }
}
public! {
    sim::travel::words;
    items Names message noted observation trigger;
}

//! Public items of `scenarios` at 6c528cb.

public! {
    scenarios;
    items Scenario ScenarioError Seeds advice build chaos choice cluster deployment encoding expect experiments fault
        import library mirror monitoring nearest netem reduce scenario schedule schema swarm topology units wan wan_cut
        workload yaml;
    type Scenario { fields[name description topology cluster_id cluster_name cluster workload others mirrors supervisor
        start_up tcp monitoring phases faults chaos expect rollback demonstrates] methods[library fault joined mirrored
        groups_of_mirror name_of_mirror topics_of_mirrors monitors without with_fewer_replicas settings is_sound parse
        parse_upon to_yaml repaired defects repaired_of is_kraft cluster_ids name_of_cluster seen_from deployment
        under_faults_of only] }
    type Seeds { fields[start_up faults] methods[rekeyed flags] }
    type ScenarioError { fields[file line column field message] }
}
public! {
    scenarios::advice;
    items SessionsAtRisk;
    type SessionsAtRisk { methods[of] }
}
public! {
    scenarios::build;
    items BuildError What at cut fault kill lasting pause power_loss;
    type BuildError { variants[Unknown Invalid Fault] }
}
public! {
    scenarios::chaos;
    items ChaosKind ChaosProfile Group Needs Weights;
    type ChaosKind { variants[WanCut OneWayCut Isolate Loss Delay Flap Kill Pause HostCrash SlowDisk Stop PairCut Burst
        Duplicate Reorder Corrupt Rate Reset StallDisk FailDisk FillDisk ClockJump ClockDrift AuthFailed
        DeleteController Split Bridge Ring Primaries RejectingCut MtuHole FlowLoss Slot RouteLost LinkDown Dns Restart
        RollingRestart Gc Cpu SiteCrash LimitDisk DamageIndexes ClockStrobe ZooKeeperCut ZooKeeperDelay HostDelay
        PairDelay HostFlap HostReset ClientCut OustedController BadReturn SeeSaw DeafBroker RoughSync DarkReturn
        LoseDisk KillMirror CutMirror ChangeVoters ReplaceController UpgradeKraftVersion] methods[ALL word needs groups
        needs_wan is_possible] }
    type Group { variants[Wan Machines Disk Clock Flap Control Mirrors Stories] methods[kinds] }
    type Needs { variants[Servers Sites Kafka ZooKeeper Mirrors Disks Voters Upgrade] }
    type Weights { methods[of iter is_empty] }
    type ChaosProfile { fields[faults lengths loss delay disk_latency stretch victims weights] methods[draw fault] }
}
public! {
    scenarios::choice;
    items AnyOf Choice Shape;
    type Choice { variants[Processes(any every) Hosts(any every) From To Split(shape hosts)] }
    type AnyOf = AnyOf<u8> { fields[count of] }
    type Shape { variants[Halves One Majority MinorityThird MajoritiesRing Bridge Primaries] methods[WORDS word
        least_hosts split] }
}
public! {
    scenarios::cluster;
    items Broker Cluster Controller FIXED Kafka Quorum ZooKeeper ZooKeeperServer;
    type Cluster { fields[zookeeper kafka] methods[gaps has_kafka] }
    type ZooKeeper { fields[version defects config servers] methods[release server_defaults repair repair_one quorum] }
    type ZooKeeperServer { fields[sid host start] }
    type Kafka { fields[version defects brokers quorum] methods[release kraft_release known_defects broker_defaults
        producer_defaults consumer_defaults repair repair_one session_timeout] }
    type Quorum { fields[config controllers initial bootstrap] }
    type Controller { fields[id host] }
    type Broker { fields[id host zookeeper_connect config] }
}
public! {
    scenarios::deployment;
    items Deployment Process ProcessKind;
    type Deployment { fields[cluster processes] methods[cluster_name process name named own seen_from admin clients
        counterparts broker zookeeper brokers zookeepers on_host controllers combined other_half controller_addresses
        broker_addresses zookeeper_connect] }
    type Process { fields[id name cluster host kind] methods[is_server selector] }
    type ProcessKind { variants[ZooKeeper(sid) Controller(node) Broker(broker) Admin Producer(ordinal of config)
        Consumer(ordinal group partitions config) Session(config) Mirror(mirror from)] }
}
public! {
    scenarios::encoding;
    items EncodingError decode decode_properties;
    type EncodingError { variants[NotUtf8(line) DamagedUtf16] }
}
public! {
    scenarios::expect;
    items Bound Check Expect Gauge Level Measure Severity Total Unit;
    type Check { fields[name what bound from until over patience severity] methods[OVER new at when] }
    type Measure { variants[Gauge Level Total] methods[word unit] }
    type Severity { variants[Critical Warning] methods[WORDS word] }
    type Expect { fields[permitted_losses known_breaches steady_state throughout at_end totals checks] methods[gauges] }
    type Bound { fields[min max] methods[exactly holds text] }
    type Unit { variants[Count Span Share] methods[show] }
    type Gauge { variants[Controllers Brokers ZooKeeperLeaders ZooKeeperServing UnderReplicated Offline
        ControllersSeenFrom Metric] methods[WORDS word unit] }
    type Total { variants[ControllerChanges SessionsExpired Registrations LeaderElections IsrShrinks Truncations
        LossyRestarts AmbiguousWrites GroupRebalances MembersExpired QuorumLosses ZooKeeperElections LongestOutage
        DetectTime FailoverTime Unavailability ReplicationLag UnderReplicatedTime UnderMinIsrTime StaleRead Recovery
        Acknowledged] methods[WORDS word unit] }
    type Level { variants[Availability LatencyP50 LatencyP95 LatencyP99] methods[WORDS word unit] }
}
public! {
    scenarios::experiments;
    items Activity Asks Experiment Given HERE Hit Line Outline Pick Placed Problem Question Remark Severity Step Tool
        Verdict Whom Wish Wished export onto outlined read recognise;
    type Wish { fields[line what] }
    type Wished { variants[Check NoLoss] }
    type Line { fields[line text is_taken] }
    type Placed { fields[scenario lines assumed] }
    type Experiment { fields[title steps hits wishes lasts] }
    type Hit { fields[line words at until fault whom toward] }
    type Pick { variants[All Some Percent First FirstPercent] }
    type Remark { fields[severity text] }
    type Severity { variants[Notice Warning Error] methods[word] }
    type Step { fields[line words verdict remarks] }
    type Verdict { variants[Taken Differs Refused Aside] }
    type Whom { fields[names program pick] methods[text] }
    type Activity { fields[json refused at until] }
    type Asks { fields[before during after] }
    type Outline { fields[experiment probes answers method rollbacks end asks] }
    type Question { fields[name why] }
    type Given { fields[values targets scripts] }
    type Tool { variants[Shell ChaosMesh ChaosBlade Litmus Toxiproxy ChaosToolkit Runbook] }
    type Problem { fields[line text] }
}
public! {
    scenarios::experiments::export;
    items By Deed Does Exported Note Options Pods Target deeds write;
    type Deed { fields[fault at end does] }
    type Does { variants[Packets(pairs fault) Process(process fault) Host(host fault) Operator] }
    type By { variants[Name Label(key value)] }
    type Pods { fields[namespace by] methods[parse] }
    type Target { variants[Shell ChaosMesh ChaosToolkit ChaosBlade Toxiproxy Pumba] methods[WORDS] }
    type Options { fields[names namespace pods] }
    type Exported { fields[text notes] }
    type Note { fields[fault what why missing] }
}
public! {
    scenarios::fault;
    items DiskOps DnsAnswer Errno Fault Hits HostSelector Kind Length LostRoute Mode Param Place Ports ProcessSelector
        Route Unsynced Value Victim table;
    type Hits { variants[Route Groups Host Process Servers Cluster] }
    type Kind { fields[word aliases hits length params does] methods[ALL named] }
    type Length { variants[Given Restart Free] }
    type Param { fields[name value] }
    type Value { variants[Span Spans SignedSpan Share Size Rate RateOfBytes Drift Whole YesNo Text Host Words List Map
        Either] methods[DISTRIBUTION SLOT GEMODEL STATE CORRELATED LOSS schema] }
    type Victim { variants[Route Groups Host Process Servers Cluster] }
    type Fault { variants[Cut(route mode) Partition(groups mode) Impair(route netem) MtuHole(route above) FlowLoss(route
        flows packets) Flap(route down up) RouteLost(route kind) LinkDown(host) Dns(host name answer) Kill(process)
        Stop(process grace) Restart(process grace delay) Pause(process) Gc(process pause period) Cpu(process delay)
        AuthFailed(process) DeleteController FailOver(first last) HostCrash(host unsynced) SlowDisk(host read sync)
        DiskRate(host read write iops) StallDisk(host) FailDisk(host dir errno ops share) FillDisk(host leave)
        DamageIndexes(process) LoseDisk(process) ClockJump(host by_ns) ClockDrift(host ppm) ClockStrobe(host by_ns
        period) ResetConnections Reconfigure(servers) Redirect(first last) FailBack(first last) Start(process)
        AddController(process) RemoveController(process) UpgradeKraftVersion] methods[word victim drawn_as text cut
        with_process with_host route process host kind processes_mut simpler as_written fields] }
    type DiskOps { fields[read write sync] methods[ALL WRITING of words] }
    type DnsAnswer { variants[Host Error Timeout Stale] }
    type Errno { variants[Io NoSpace ReadOnly] methods[WORDS word] }
    type LostRoute { variants[Blackhole Unreachable Prohibit] methods[WORDS word] }
    type Mode { variants[Silent Reset Refuse NewOnly] methods[WORDS word] }
    type Unsynced { variants[Lose Keep Torn] methods[WORDS word] }
    type Route { fields[from to both_ways ports] methods[between mutual one_way] }
    type Ports { fields[src dst] }
    type Place { variants[Site Host] methods[process] }
    type HostSelector { variants[Host Of] methods[process fixed] }
    type ProcessSelector { variants[Process Broker ZooKeeper Controller ZooKeeperLeader LeaderOf] methods[fixed] }
}
public! {
    scenarios::fault::table;
    items Fault;
}
public! {
    scenarios::import;
    items Answers AnyKafka Assumption Beside File Files ImportError Imported ImportedCluster Kind NotModelled Sites
        Version clients cluster clusters dynamic_config_file files is_setup is_values_of_known_chart is_yaml kind
        variants;
    type Answers { fields[brokers kafka zookeeper replication_factor sites wan_delay] }
    type AnyKafka { variants[ZooKeeper Either Kraft] methods[parse with_zookeeper in_kraft] }
    type Sites { variants[Rack Host Subnet Spread] methods[parse] }
    type Version = Version<::models::zk::release::ZooKeeperRelease> { variants[Release Fixed] methods[release] }
    type Files { fields[brokers ensembles descriptions mirror_makers deployments] }
    type Imported { fields[clusters] methods[scenario] }
    type ImportedCluster { fields[topology cluster not_modelled assumptions refusals answers] methods[remarks scenario]
        }
    type NotModelled { fields[file line option nearest] }
    type Assumption { fields[file line text] }
    type ImportError { fields[file line message] }
    type Kind { variants[Broker Ensemble Client Description MirrorMaker Deployment] }
}
public! {
    scenarios::library;
    items Entry STRETCH_CLUSTER_BROKERS STRETCH_CLUSTER_ZOO_CFG defects find list;
    type Entry { fields[name text] methods[scenario] }
}
public! {
    scenarios::mirror;
    items LagBound Mirror;
    type Mirror { fields[from to workers config lag stands_by] methods[keeps_names] }
    type LagBound { fields[records time] }
}
public! {
    scenarios::monitoring;
    items Monitoring;
    type Monitoring { fields[interval timeout hosts] }
}
public! {
    scenarios::nearest;
    items hint;
}
public! {
    scenarios::netem;
    items Correlated Distribution Loss Netem Slot;
    type Netem { fields[delay jitter correlation distribution loss duplicate corrupt reorder gap rate overhead cell
        limit keep_order slot shared] methods[delay loss duplicates text] }
    type Slot { fields[min max packets bytes] }
    type Distribution { variants[Uniform Normal Pareto ParetoNormal] methods[WORDS word] }
    type Correlated { fields[share correlation] methods[independent effective] }
    type Loss { variants[Random State(p13 p31 p32 p23 p14) GilbertElliott(p r one_minus_h one_minus_k)] }
}
public! {
    scenarios::reduce;
    items Removal Setting round_spans round_values;
    type Removal { fields[processes hosts clusters] methods[process cluster host] }
    type Setting { variants[Broker ZooKeeper Quorum Producer Consumer KafkaVersion ZooKeeperVersion KafkaDefect
        ZooKeeperDefect Expectation PermittedLosses KnownBreach Supervisor StartUp Tcp Monitoring Rollback Host Link Lan
        Loopback Skew EndOffsets AutoCreation] methods[reset] }
}
public! {
    scenarios::scenario;
    items Demonstration NamedCluster Phases Restart Rollback Scenario Tcp;
    type NamedCluster { fields[id name cluster workload expect] }
    type Demonstration { fields[law within] }
    type Restart { variants[After Never] }
    type Tcp { fields[rto_min rto_max rto_initial retries2 syn_retries syn_linear_timeouts] }
    type Phases { fields[warm_up faults quiet_hold quiet_limit] }
    type Rollback { fields[restart] }
}
public! {
    scenarios::schedule;
    items Planned Schedule Timed;
    type Schedule { fields[faults] methods[draw new written_into end] }
    type Timed { fields[id name at duration fault cluster] methods[end planned text] }
    type Planned { fields[name at duration fault choice cluster] methods[new end names_by_cluster] }
}
public! {
    scenarios::schema;
    items schema;
}
public! {
    scenarios::swarm;
    items Case Configuration Profile SEEDS_PER_WORLD Swarm mutate seeds_of world_of;
    type Profile { variants[Wan Disk Clock Flap Everything] methods[ALL word parse] }
    type Swarm { fields[base profile configuration] methods[world every_kind case case_in] }
    type Configuration { variants[Drawn Kept AsWritten] methods[seeds_per_world] }
    type Case { fields[scenario seeds schedule] }
}
public! {
    scenarios::swarm::mutate;
    items Material mutate;
    type Material { fields[scenario every_kind moments other] }
}
public! {
    scenarios::topology;
    items Clock Disk Host Link SiteId Topology;
    type Topology { fields[sites hosts lan loopback links] methods[LAN_DELAY LOOPBACK_DELAY path hosts_of host_ids
        site_ids site host site_name host_name site_name_of] }
    type Host { fields[name site disk clock thread_delay tcp] methods[THREAD_DELAY] }
    type Link { fields[from to netem] }
    type Disk { fields[fsync fsync_jitter read bandwidth capacity block] }
    type Clock { fields[offset_ns drift_ppm uptime] }
}
public! {
    scenarios::units;
    items Share expected_span parse_span say_span show_span;
    type Share { methods[NONE ALL from_ppm ppm] }
}
public! {
    scenarios::wan;
    items CUT_AT cut;
}
public! {
    scenarios::wan_cut;
    items ARTICLE LENGTHS Variant;
    type Variant { variants[Plain OneWay Flapping ShortSessions ControllerPause BrokersRestarted ZooKeepersRestarted
        BrokerOnly ZooKeeperOnly ThreeAndOne OwnQuorums HungEventThread NoTickTime LongSyncLimit] methods[ALL word text
        scenario of] }
}
public! {
    scenarios::workload;
    items ClientGroup SessionConfig Workload;
    type Workload { fields[topics partitions replication_factor records_per_second record_size end_offsets_every skew
        auto_create_topics stands_by admin producers consumers sessions] methods[interval all_partitions groups
        producer_count] }
    type SessionConfig { fields[servers shuffle session_timeout pause] }
    type ClientGroup = ClientGroup<::models::kafka::config::ProducerConfig> { fields[host count group config] }
}
public! {
    scenarios::yaml;
    items Fields Item Key Node Position ScenarioError Value name read scalar unknown;
    type Fields { methods[optional required missing span share required_span item finish] }
    type Item { fields[node path] methods[text span positive_span interval share list entries fields] }
    type Key { fields[at name] }
    type Node { fields[at value] methods[kind entries items get scalar text scalars] }
    type Position { fields[line column] }
    type Value { variants[Scalar List Map] }
}
public! {
    scenarios::yaml::name;
    items of_file;
}

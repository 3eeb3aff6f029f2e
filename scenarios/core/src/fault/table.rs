//! The single definition of every fault.
//!
//! A row has the [`Fault`] variant with its fields, the target it `hits`, and:
//! - `says`: its human-readable description;
//! - `writes`: its fields in scenario files, other than the target;
//! - `simpler`: simpler faults to try when shrinking, and `milder` forms of the same kind;
//! - `rounds`: the values that shrinking rounds;
//! - `drawn`: the [`ChaosKind`]s that generate it;
//! - its names in scenario files, the canonical one first. Each has its parameters, whether it needs a duration, its
//!   description in the manual, and its parser.
//!
//! Add new faults at the end. The manual's fault table and the JSON Schema of scenario files are generated from this
//! table, and tests check that each parser reads the parameters that its row lists.
//!
//! # For imports, exports and the bridge
//!
//! Other code does not need to hard-code fault names or fields:
//! - *Import*: [`build::fault`](crate::build::fault) takes a name and fields in scenario file syntax, and
//!   [`Scenario::fault`](crate::Scenario::fault) parses them as if they were in a file. Errors name the field and the
//!   valid values. [`Kind::named`] looks up a name or alias and its parameters.
//! - *Export*: [`Fault::fields`] returns the entry as text, [`Fault::victim`] its target and [`Fault::word`] its name.
//! - *Injection*: match on [`Fault`] without a wildcard, so that the compiler flags new variants.

use faultline_types::id::{HostId, Sid};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::kind::{Hits, Kind, Length, Measure, Measured, Named, Param, Value, Victim, faults, named};
use super::{
    DiskOps, DnsAnswer, Errno, HostSelector, LostRoute, Mode, Names, Place, ProcessSelector, Route, Unsynced, text,
};
use crate::chaos::ChaosKind;
use crate::netem::Netem;
use crate::operation::Step;
use crate::reduce::only_process;
use crate::scenario::Scenario;
use crate::units::{Share, display_signed_span, say_span, show_size};
use crate::yaml::written::{self, Written, span};

faults! {
    (names, scenario, given)

    /// Drops packets on a route (a network partition).
    Cut {
        /// Affected packets.
        route: Route,
        /// Packets to drop, and the feedback that senders get.
        mode: Mode,
    } hits Route(route) {
        says: format!("cut {}{}", route.text(names), mode.text()),
        writes: written::mode(*mode),
        simpler: if *mode == Mode::Silent { vec![] } else { vec![Fault::cut(route.clone())] },
        rounds: [],
        drawn: [
            WanCut, OneWayCut, Isolate, PairCut, ZooKeeperCut, ClientCut, RejectingCut, Primaries, CutMirror,
            CoordinatorCut, IsolateCoordinator, IsolateClient, LateRequest, PortCut
        ],
        "cut" ("mode": Value::Words(|| named(Mode::WORDS))) Given
            "Network partition. `silent`: drops packets; `reset`: answers each with RST; `refuse`: answers only \
             new connections with RST; `new-only`: drops only new connections"
            => Fault::Cut { mode: given.mode(), route: given.route() };
        "refuse" () Given "Same as `cut` with `mode: refuse`"
            => Fault::Cut { mode: Mode::Refuse, route: given.route() };
    }

    /// Splits hosts into groups. Two grouped hosts can communicate only if they share a group; ungrouped hosts are
    /// unaffected. Groups may overlap, so a host can bridge two of them.
    Partition {
        /// The groups.
        groups: Vec<Vec<Place>>,
        /// Packets to drop, and the feedback that senders get.
        mode: Mode,
    } hits Groups(groups) {
        says: format!("partition {}{}", text::groups(groups, names), mode.text()),
        writes: [vec![("groups", written::groups(groups, names))], written::mode(*mode)].concat(),
        simpler: match groups.as_slice() {
            [from, to] => vec![Fault::cut(Route::mutual(from.clone(), to.clone()))],
            _ => vec![],
        },
        rounds: [],
        drawn: [Split, Bridge, Ring],
        "partition" ("mode": Value::Words(|| named(Mode::WORDS))) Given
            "Splits hosts into groups that cannot reach each other. Groups may overlap; ungrouped hosts are \
             unaffected"
            => Fault::Partition { mode: given.mode(), groups: given.groups() };
    }

    /// Impairs a route on top of its normal behaviour: delays add up, losses are independent, and the lower rate
    /// applies.
    Impair {
        /// Affected packets.
        route: Route,
        /// The impairment.
        netem: Netem,
    } hits Route(route) {
        says: format!("{} on {}", netem.text(), route.text(names)),
        writes: written::netem(netem),
        simpler: vec![Fault::cut(route.clone())],
        milder: netem.simpler().into_iter().map(|netem| Fault::Impair { route: route.clone(), netem }),
        rounds: [netem],
        drawn: [
            Loss, Burst, Delay, Duplicate, Corrupt, Reorder, Rate, Slot, ZooKeeperDelay, HostDelay, PairDelay,
            ClientDelay
        ],
        "impair" (
            "delay": Value::Span, "jitter": Value::Span, "correlation": Value::Share, "distribution": Value::DISTRIBUTION,
            "keep_order": Value::YesNo, "loss": Value::LOSS, "duplicate": Value::CORRELATED, "corrupt": Value::CORRELATED,
            "reorder": Value::CORRELATED, "gap": Value::Whole, "slot": Value::Map(Value::SLOT), "limit": Value::Whole, "queue": Value::Whole,
            "rate": Value::Rate, "overhead": Value::Whole, "cell": Value::Whole, "shared": Value::YesNo
        ) Given "Any combination of netem settings, such as `delay: 80ms, loss: 5%`. Links have the same fields"
            => Fault::Impair { netem: given.impairments(), route: given.route() };
        "delay" (
            "delay": Value::Span, "jitter": Value::Span, "correlation": Value::Share, "distribution": Value::DISTRIBUTION,
            "keep_order": Value::YesNo
        ) Given "Delays packets (netem). Jitter reorders them unless `keep_order: true` or a rate is set"
            => Fault::Impair { netem: given.delay(), route: given.route() };
        "loss" (
            "percent": Value::Share, "correlation": Value::Share, "gemodel": Value::Map(Value::GEMODEL), "state": Value::Map(Value::STATE)
        ) Given
            "Drops packets (netem). **Correlation changes the loss rate**, as in the kernel; the schedule shows \
             the effective rate. Use `gemodel` for bursts"
            => Fault::Impair { netem: given.loss(), route: given.route() };
        "duplicate" ("percent": Value::Share, "correlation": Value::Share) Given
            "Duplicates packets (netem). As in tc, `correlation` is ignored unless another setting is also \
             correlated"
            => Fault::Impair { netem: Netem { duplicate: given.correlated(), ..Netem::default() }, route: given.route() };
        "corrupt" ("percent": Value::Share, "correlation": Value::Share) Given
            "Corrupts packets (netem). They fail their checksum and are dropped"
            => Fault::Impair { netem: Netem { corrupt: given.correlated(), ..Netem::default() }, route: given.route() };
        "reorder" ("percent": Value::Share, "correlation": Value::Share, "gap": Value::Whole, "delay": Value::Span) Given
            "Delays all packets except this share, which overtakes the rest (netem)"
            => Fault::Impair { netem: given.reorder(), route: given.route() };
        "rate" (
            "rate": Value::Rate, "overhead": Value::Whole, "cell": Value::Whole, "limit": Value::Whole, "queue": Value::Whole, "shared": Value::YesNo
        ) Given
            "Limits bandwidth, such as `100mbit` (netem), with a tail-drop queue of `limit` (or `queue`) \
             packets. The limit is per sending host, or for the whole link with `shared: true`"
            => Fault::Impair { netem: given.rate(), route: given.route() };
        "slot" ("min": Value::Span, "max": Value::Span, "packets": Value::Whole, "bytes": Value::Whole) Given
            "Sends packets only in time slots (netem)"
            => Fault::Impair { netem: Netem { slot: Some(given.slot()), ..Netem::default() }, route: given.route() };
    }

    /// Drops packets larger than `above`: a path MTU black hole.
    MtuHole {
        /// Affected packets.
        route: Route,
        /// Size in bytes, including IP and TCP headers; less than the 1,500 of a full packet.
        above: u32,
    } hits Route(route) {
        says: format!("packets above {above} bytes lost on {}", route.text(names)),
        writes: vec![("above", show_size(u64::from(*above)))],
        simpler: vec![Fault::cut(route.clone())],
        rounds: [],
        drawn: [MtuHole],
        "mtu-hole" ("above": Value::Size) Given
            "Drops packets above a size, such as `1400B`: heartbeats get through, large fetches do not"
            => Fault::MtuHole { above: given.packet_size("above")?, route: given.route() };
    }

    /// Drops packets on some connections only, chosen by a hash of the connection and the run's seed.
    FlowLoss {
        /// Affected packets.
        route: Route,
        /// Share of connections that are affected.
        flows: Share,
        /// Share of packets dropped on an affected connection.
        packets: Share,
    } hits Route(route) {
        says: format!("{flows} of the connections lose {packets} of their packets on {}", route.text(names)),
        writes: vec![("flows", flows.to_string()), ("packets", packets.to_string())],
        simpler: vec![Fault::cut(route.clone())],
        rounds: [flows, packets],
        drawn: [FlowLoss, FlowStall],
        "flow-loss" ("flows": Value::Share, "packets": Value::Share) Given
            "Drops a share of `packets` on a share of connections (`flows`), chosen by a hash of the connection \
             and the seed"
            => {
                let (flows, packets) = (given.share("flows", None), given.share("packets", Some(Share::ALL)));
                Fault::FlowLoss { flows: flows?, packets: packets?, route: given.route() }
            };
    }

    /// A network partition that repeatedly starts and heals. The route starts down.
    Flap {
        /// Affected packets.
        route: Route,
        /// Length of each down period.
        down: Span,
        /// Length of each up period.
        up: Span,
    } hits Route(route) {
        says: format!("flap {}: {} down, {} up", route.text(names), say_span(*down), say_span(*up)),
        writes: vec![span("down", *down), span("up", *up)],
        simpler: vec![Fault::cut(route.clone())],
        rounds: [down, up],
        drawn: [Flap, HostFlap],
        "flap" ("down": Value::Span, "up": Value::Span) Given "Alternates between a silent `cut` and a healthy link"
            => Fault::Flap { down: given.interval("down"), up: given.interval("up"), route: given.route() };
    }

    /// Removes the senders' route to the receivers: new connections fail immediately, and established ones hang.
    RouteLost {
        /// Affected packets.
        route: Route,
        /// Type of the routing table entry.
        kind: LostRoute,
    } hits Route(route) {
        says: format!("route lost ({}) {}", kind.word(), route.text(names)),
        writes: vec![("kind", kind.word().to_owned())],
        simpler: vec![Fault::cut(route.clone())],
        rounds: [],
        drawn: [RouteLost],
        "route-lost" ("kind": Value::Words(|| named(LostRoute::WORDS))) Given
            "Removes the route: new connections fail immediately, established ones hang"
            => Fault::RouteLost { kind: given.word("kind", LostRoute::WORDS), route: given.route() };
    }

    /// Takes a host's network interface down. Its own connection attempts fail immediately; other hosts get no
    /// response.
    LinkDown {
        /// Target host.
        host: HostSelector,
    } hits Host(host) {
        says: format!("link down at {}", names.host_text(*host)),
        writes: vec![],
        simpler: vec![Fault::cut(Route::mutual(vec![Place::Host(*host)], vec![]))],
        rounds: [],
        drawn: [LinkDown],
        "link-down" () Given "Takes the host's interface down: its own connection attempts fail immediately, other hosts get no \
             response" => Fault::LinkDown { host: given.host() };
    }

    /// Makes a host's resolver answer wrongly for another host's name. Established connections are unaffected.
    Dns {
        /// Host whose resolver is faulty.
        host: HostSelector,
        /// Host whose name is looked up.
        name: HostId,
        /// The resolver's answer.
        answer: DnsAnswer,
    } hits Host(host), HostId(name), Answer(answer) {
        says: format!("DNS at {} for {}: {}", names.host_text(*host), names.of_host(*name), text::answer(*answer, names)),
        writes: vec![("name", written::host(*name, names)), ("answer", written::answer(*answer, names))],
        simpler: vec![],
        rounds: [],
        drawn: [Dns],
        "dns" ("name": Value::Host, "answer": Value::Host) Given
            "Makes `host` resolve `name` wrongly. `answer` is another host, `error` (fails immediately), \
             `timeout` (fails after 10 s) or `stale` (an unused address). Established connections are unaffected"
            => {
                let (name, answer) = (given.named_host("name"), given.answer("answer"));
                Fault::Dns { host: given.host(), name: name?, answer: answer? }
            };
    }

    /// Kills a process with SIGKILL and keeps it down for the fault's duration. The supervisor then restarts it as
    /// after any exit.
    Kill {
        /// Target process.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("kill {}", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [Kill, KillMirror, KillCoordinator, KillClient],
        "kill" ("signal": Value::Words(|| vec!["9", "KILL", "SIGKILL"])) Restart "Sends SIGKILL and keeps the process down"
            => { given.accept_only("signal", &["9", "KILL", "SIGKILL"])?; Fault::Kill { process: given.process } };
    }

    /// Sends SIGTERM, like `systemctl stop`, and keeps the process down for the fault's duration. A broker hands over
    /// its leaderships and closes its logs before it exits.
    Stop {
        /// Target process.
        process: ProcessSelector,
        /// Time until SIGKILL (`TimeoutStopSec`).
        grace: Span,
    } hits Process(process) {
        says: format!("stop {} (SIGTERM, SIGKILL after {})", names.process(*process), say_span(*grace)),
        writes: vec![span("grace", *grace)],
        simpler: vec![Fault::Kill { process: *process }],
        rounds: [grace],
        drawn: [Stop],
        "stop" ("grace": Value::Span) Restart
            "Sends SIGTERM and keeps the process down; a broker does a controlled shutdown. SIGKILL follows \
             after `grace` (default 90 s, or the fault's duration if shorter)"
            => Fault::Stop { process: given.process, grace: given.grace() };
    }

    /// Sends SIGTERM, like `systemctl restart`, and starts the process again `delay` after it exits.
    Restart {
        /// Target process.
        process: ProcessSelector,
        /// Time until SIGKILL.
        grace: Span,
        /// Downtime after the exit.
        delay: Span,
    } hits Process(process) {
        says: text::restart(&names.process(*process), *grace, *delay),
        writes: vec![span("grace", *grace), span("delay", *delay)],
        simpler: vec![Fault::Kill { process: *process }],
        rounds: [grace, delay],
        drawn: [Restart, RollingRestart, RestartClient],
        "restart" ("grace": Value::Span, "delay": Value::Span) Free "Sends SIGTERM and restarts the process `delay` after it exits"
            => { let (grace, delay) = given.grace_and_delay()?; Fault::Restart { process: given.process, grace, delay } };
    }

    /// Sends SIGSTOP, and SIGCONT at the end. The kernel keeps accepting connections and acknowledging data.
    Pause {
        /// Target process.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("pause {}", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [Pause, PauseClient],
        "pause" () Given "Sends SIGSTOP. The kernel keeps accepting connections and data" => Fault::Pause { process: given.process };
    }

    /// Pauses a process repeatedly, like an overloaded garbage collector. It starts with a pause.
    Gc {
        /// Target process.
        process: ProcessSelector,
        /// Length of each pause.
        pause: Span,
        /// Interval between the starts of two pauses; longer than `pause`.
        period: Span,
    } hits Process(process) {
        says: format!("pauses of {}: {} every {}", names.process(*process), say_span(*pause), say_span(*period)),
        writes: vec![span("pause", *pause), span("period", *period)],
        simpler: vec![Fault::Pause { process: *process }],
        rounds: [pause, period],
        drawn: [Gc],
        "gc" ("pause": Value::Span, "period": Value::Span) Given "Pauses the process for `pause` every `period`"
            => { let (pause, period) = given.pauses(); Fault::Gc { process: given.process, pause, period } };
    }

    /// Starves a process of CPU: each input takes `delay` to handle, and other inputs queue up.
    Cpu {
        /// Target process.
        process: ProcessSelector,
        /// Processing time per input.
        delay: Span,
    } hits Process(process) {
        says: format!("busy CPU of {}: {} per input", names.process(*process), say_span(*delay)),
        writes: vec![span("delay", *delay)],
        simpler: vec![Fault::Pause { process: *process }],
        rounds: [delay],
        drawn: [Cpu],
        "cpu" ("delay": Value::Span) Given "Starves the process of CPU: each input takes `delay`, and the rest queue up"
            => Fault::Cpu { process: given.process, delay: given.positive("delay") };
    }

    /// Makes a broker's ZooKeeper client report AuthFailed once although its session is alive, as after a late SASL
    /// failure.
    AuthFailed {
        /// Target broker.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("late AuthFailed at {}", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [AuthFailed],
        "auth-failed" () Free "Makes a broker's ZooKeeper client report AuthFailed once, although its session is alive"
            => Fault::AuthFailed { process: given.process };
    }

    /// An operator deletes `/controller` once, to force a controller election.
    DeleteController hits Cluster {
        says: format!("an operator deletes /controller{}", names.of_cluster()),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [DeleteController],
        "delete-controller" () Free "Deletes `/controller` to force a controller election" => Fault::DeleteController;
    }

    /// An operator fails over to a cluster. Each of its standby clients starts after its own delay between `first` and
    /// `last`, which models DNS caches and start-up time.
    FailOver {
        /// Shortest delay.
        first: Span,
        /// Longest delay.
        last: Span,
    } hits Cluster {
        says: text::fail_over(*first, *last, names),
        writes: written::within(*first, *last),
        simpler: vec![],
        rounds: [],
        drawn: [],
        "fail-over" ("within": Value::Spans) Free
            "Fails over to a cluster: its standby clients start, spread over `within`, such as `30s..90s`"
            => { let (first, last) = given.within()?; Fault::FailOver { first, last } };
    }

    /// Cuts power to a host, which loses its page cache. It boots again when the fault ends.
    HostCrash {
        /// Target host.
        host: HostSelector,
        /// Fate of data that was written but not fsynced.
        unsynced: Unsynced,
    } hits Host(host) {
        says: format!("host crash of {}{}", names.host_text(*host), unsynced.text()),
        writes: if *unsynced == Unsynced::Torn { vec![] } else { vec![("unsynced", unsynced.word().to_owned())] },
        simpler: only_process(*host, scenario).map(|process| Fault::Kill { process }).into_iter().collect(),
        rounds: [],
        drawn: [HostCrash, SiteCrash],
        "host-crash" ("unsynced": Value::Words(|| named(Unsynced::WORDS))) Restart
            "Cuts the power. Data that was not fsynced survives partly (`torn`), not at all (`lose`) or fully \
             (`keep`)"
            => Fault::HostCrash { host: given.host(), unsynced: given.word("unsynced", Unsynced::WORDS) };
    }

    /// Adds disk latency. Writes go to the page cache and cost nothing until the next fsync.
    SlowDisk {
        /// Target host.
        host: HostSelector,
        /// Latency added to a read.
        read: Span,
        /// Latency added to an fsync.
        sync: Span,
    } hits Host(host) {
        says: text::slow_disk(&names.host_text(*host), *read, *sync),
        writes: written::slow_disk(*read, *sync),
        simpler: vec![Fault::StallDisk { host: *host }],
        rounds: [read, sync],
        drawn: [SlowDisk],
        "slow-disk" or "disk-slow" ("latency": Value::Span, "read": Value::Span, "sync": Value::Span) Given
            "Adds disk latency: `latency` for all operations, or `read` and `sync` separately"
            => { let (read, sync) = given.latencies(); Fault::SlowDisk { host: given.host(), read, sync } };
    }

    /// Throttles a disk (`io.max`). At least one limit is set.
    DiskRate {
        /// Target host.
        host: HostSelector,
        /// Read limit in bytes per second.
        read: Option<u64>,
        /// Write limit for fsyncs, in bytes per second.
        write: Option<u64>,
        /// Limit in requests per second.
        iops: Option<u32>,
    } hits Host(host) {
        says: text::disk_rate(&names.host_text(*host), *read, *write, *iops),
        writes: written::disk_rate(*read, *write, *iops),
        simpler: vec![Fault::StallDisk { host: *host }],
        rounds: [],
        drawn: [LimitDisk],
        "limit-disk" or "disk-rate" ("read": Value::RateOfBytes, "write": Value::RateOfBytes, "iops": Value::Whole) Given
            "Throttles the disk like `io.max`, such as `read: 10MB/s`"
            => { let (read, write, iops) = given.bounds(); Fault::DiskRate { host: given.host(), read, write, iops } };
    }

    /// Stalls all I/O on a disk.
    StallDisk {
        /// Target host.
        host: HostSelector,
    } hits Host(host) {
        says: format!("stalled disk of {}", names.host_text(*host)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [StallDisk],
        "stall-disk" or "disk-stall" () Given "Stalls reads and fsyncs. Writes still reach the page cache" => Fault::StallDisk { host: given.host() };
    }

    /// Makes disk operations fail.
    FailDisk {
        /// Target host.
        host: HostSelector,
        /// Restricts the fault to this entry of a broker's `log.dirs`, treated as a separate file system. All of its
        /// operations fail with EIO.
        dir: Option<String>,
        /// Error that operations return.
        errno: Errno,
        /// Operations that fail.
        ops: DiskOps,
        /// Share of operations that fail. Writes either all fail or all succeed.
        share: Share,
    } hits Host(host) {
        says: text::fail_disk(&names.host_text(*host), dir.as_deref(), *errno, *ops, *share),
        writes: written::fail_disk(dir.as_deref(), *errno, *ops, *share),
        simpler: vec![],
        milder: {
            let (errno, ops, share) = (Errno::default(), DiskOps::WRITING, Share::ALL);
            vec![Fault::FailDisk { host: *host, dir: None, errno, ops, share }]
        },
        rounds: [share],
        drawn: [FailDisk],
        "fail-disk" or "disk-error" (
            "errno": Value::Words(|| named(Errno::WORDS)), "ops": Value::List(&Value::Words(|| vec!["read", "write", "sync"])),
            "percent": Value::Share, "dir": Value::Text
        ) Given "Makes disk operations fail. `dir: /path` fails only that entry of a broker's `log.dirs`; Kafka keeps \
             it offline until a restart, so the broker gets SIGTERM when the fault ends"
            => given.fail_disk()?;
    }

    /// The disk is full except for `leave` bytes.
    FillDisk {
        /// Target host.
        host: HostSelector,
        /// Bytes left.
        leave: u64,
    } hits Host(host) {
        says: format!("full disk of {}, {} left", names.host_text(*host), show_size(*leave)),
        writes: vec![("leave", show_size(*leave))],
        simpler: vec![],
        milder: vec![Fault::FillDisk { host: *host, leave: 0 }],
        rounds: [],
        drawn: [FillDisk],
        "fill-disk" or "disk-full" ("leave": Value::Size) Given "Fills the disk except for `leave`, such as `10MB`; after that, writes get ENOSPC. \
             A broker that lost one of several log directories gets SIGTERM when the fault ends"
            => Fault::FillDisk { host: given.host(), leave: given.size("leave")? };
    }

    /// Corrupts a broker's index files once. On its next start it reads all logs and rebuilds the indexes, even after a
    /// clean shutdown.
    DamageIndexes {
        /// Target broker.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("damaged index files of {}", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [DamageIndexes],
        "damage-indexes" or "damage-file" ("file": Value::Words(|| vec!["indexes"])) Free
            "Corrupts a broker's indexes: its next start reads all logs to rebuild them, even after a clean \
             shutdown"
            => { given.accept_only("file", &["indexes"])?; Fault::DamageIndexes { process: given.process } };
    }

    /// Kills a broker, controller or ZooKeeper server, and restarts it at the end with the same id and an empty disk,
    /// like a pod rescheduled without its volume.
    LoseDisk {
        /// Target server.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("lost disk of {}", names.process(*process)),
        writes: vec![],
        simpler: vec![Fault::Kill { process: *process }],
        rounds: [],
        drawn: [LoseDisk, ReplaceController],
        "lose-disk" () Restart
            "Kills a broker, controller, ZooKeeper server or guest and restarts it with its old id and an empty disk, \
             like a pod without its volume. An empty ZooKeeper server or controller still votes, so it can help \
             elect a leader that lacks committed data. With `initial_controllers`, an empty controller has no \
             vote"
            => Fault::LoseDisk { process: given.server() };
    }

    /// Steps the wall clock, and steps it back at the end.
    ClockJump {
        /// Target host.
        host: HostSelector,
        /// Offset in nanoseconds; positive is forward.
        by_ns: i64,
    } hits Host(host) {
        says: format!("clock of {} jumps by {}", names.host_text(*host), display_signed_span(*by_ns)),
        writes: vec![("by", display_signed_span(*by_ns))],
        simpler: vec![],
        rounds: [],
        drawn: [ClockJump],
        "clock-jump" ("by": Value::SignedSpan) Given "Steps the wall clock, and steps it back at the end"
            => Fault::ClockJump { host: given.host(), by_ns: given.signed_span("by")? };
    }

    /// Makes the wall clock and the monotonic clock drift.
    ClockDrift {
        /// Target host.
        host: HostSelector,
        /// Parts per million; negative is slower.
        ppm: i32,
    } hits Host(host) {
        says: format!("clock of {} drifts by {ppm} ppm", names.host_text(*host)),
        writes: vec![("by", format!("{ppm}ppm"))],
        simpler: vec![],
        rounds: [],
        drawn: [ClockDrift],
        "clock-drift" ("by": Value::Drift) Given "Makes the wall and monotonic clocks run fast or slow, such as `by: 100ppm`"
            => Fault::ClockDrift { host: given.host(), ppm: given.drift("by")? };
    }

    /// Steps the wall clock back and forth repeatedly, and restores it at the end.
    ClockStrobe {
        /// Target host.
        host: HostSelector,
        /// Offset in nanoseconds; positive is forward.
        by_ns: i64,
        /// Interval between steps.
        period: Span,
    } hits Host(host) {
        says: text::clock_strobe(&names.host_text(*host), *by_ns, *period),
        writes: vec![("by", display_signed_span(*by_ns)), span("period", *period)],
        simpler: vec![Fault::ClockJump { host: *host, by_ns: *by_ns }],
        rounds: [period],
        drawn: [ClockStrobe],
        "clock-strobe" ("by": Value::SignedSpan, "period": Value::Span) Given "Steps the wall clock back and forth every `period`"
            => {
                let (by_ns, period) = (given.signed_span("by"), given.interval("period"));
                Fault::ClockStrobe { host: given.host(), by_ns: by_ns?, period }
            };
    }

    /// Sends RST once to both ends of every connection on the route. New connections work.
    ResetConnections(route: Route) hits Route(route) {
        says: format!("reset connections {}", route.text(names)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [Reset, HostReset],
        "reset-connections" or "reset" () Free "Sends RST to both ends of every open connection, once" => Fault::ResetConnections(given.route());
    }

    /// An operator restarts these ZooKeeper servers as a separate ensemble, whose `server.N` lines list only these
    /// servers. The old lines are restored when the fault ends. If two sites both do this, there are two ensembles.
    Reconfigure {
        /// The servers, ascending.
        servers: Vec<Sid>,
    } hits Servers(servers) {
        says: text::reconfigure(servers, names),
        writes: vec![("zookeeper", written::servers(servers))],
        simpler: vec![],
        rounds: [],
        drawn: [],
        "reconfigure" ("zookeeper": Value::List(&Value::Whole)) Given
            "Restarts these ZooKeeper servers as a separate ensemble, and restores their configuration at the \
             end"
            => Fault::Reconfigure { servers: given.servers()? };
    }

    /// Points the clients' bootstrap DNS name at another cluster until the fault ends. Each client sees the change
    /// after its own delay between `first` and `last`, which models DNS caches. Existing connections are unaffected. A
    /// client switches clusters when it restarts, or when it runs out of known brokers and resolves the name again.
    Redirect {
        /// Shortest delay.
        first: Span,
        /// Longest delay.
        last: Span,
    } hits Cluster {
        says: text::redirect(*first, *last, names),
        writes: written::within(*first, *last),
        simpler: vec![],
        rounds: [],
        drawn: [],
        "redirect" ("within": Value::Spans) Free
            "Points the clients' bootstrap DNS name at `cluster`, and back after `for` if set; caches expire \
             over `within`. Connected clients stay. A client switches when it restarts, or when it runs out of \
             brokers and has `metadata.recovery.strategy: rebootstrap`"
            => { let (first, last) = given.within()?; Fault::Redirect { first, last } };
    }

    /// An operator performs a planned failback: clients of other clusters stop, mirrors copy the remaining records, and
    /// each client of this cluster starts after its own delay between `first` and `last`.
    FailBack {
        /// Shortest delay.
        first: Span,
        /// Longest delay.
        last: Span,
    } hits Cluster {
        says: text::fail_back(*first, *last, names),
        writes: written::within(*first, *last),
        simpler: vec![],
        rounds: [],
        drawn: [],
        "fail-back" ("within": Value::Spans) Free
            "Planned failback to a cluster: clients elsewhere stop, mirrors into it drain, then its own clients \
             start, spread over `within`"
            => { let (first, last) = given.within()?; Fault::FailBack { first, last } };
    }

    /// An operator starts a standby process.
    Start {
        /// Target process.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("start {}", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [],
        "start" () Free "Starts a standby process, such as a MirrorMaker worker with `begins: by-hand`"
            => Fault::Start { process: given.process };
    }

    /// An operator adds a controller, with its current disk, to the voters (`kafka-metadata-quorum.sh add-controller`).
    /// The tool runs where it can reach the quorum leader, and waits up to a minute for one.
    AddController {
        /// Target controller.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("an operator adds {} to the voters", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [ChangeVoters, ReplaceController, UpgradeKraftVersion],
        "add-controller" () Free
            "Adds a controller to the voters (`kafka-metadata-quorum.sh add-controller`). It must be running \
             and caught up"
            => Fault::AddController { process: given.controller() };
    }

    /// An operator removes a controller from the voters, whatever its directory id (`kafka-metadata-quorum.sh
    /// remove-controller`).
    RemoveController {
        /// Target controller.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("an operator removes {} from the voters", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [ChangeVoters, ReplaceController, UpgradeKraftVersion],
        "remove-controller" () Free
            "Removes a controller from the voters (`kafka-metadata-quorum.sh remove-controller`). It may be down"
            => Fault::RemoveController { process: given.controller() };
    }

    /// An operator upgrades to a dynamic quorum (`kafka-features.sh upgrade --feature kraft.version=1`). The tool waits
    /// up to a minute for a quorum leader.
    UpgradeKraftVersion hits Cluster {
        says: format!("an operator upgrades kraft.version to 1{}", names.of_cluster()),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [UpgradeKraftVersion],
        "upgrade-kraft-version" () Free
            "Upgrades to a dynamic quorum, whose voters can be changed (`kafka-features.sh upgrade --feature \
             kraft.version=1`)"
            => { given.quorum(); Fault::UpgradeKraftVersion };
    }

    /// An operator's step. Its kinds are in [`crate::operation::table`].
    Step(step: Box<Step>) hits Cluster {
        says: format!("{}{}", step.operation.text(&names.scenario.workload), names.of_cluster()),
        writes: crate::yaml::written_step(step, &names.scenario.workload),
        simpler: step.simpler(scenario),
        rounds: [],
        drawn: [],
    }

    /// Delays some connections, so that others between the same hosts overtake them.
    FlowDelay {
        /// Affected packets.
        route: Route,
        /// Share of connections that are affected.
        flows: Share,
        /// Delay of their packets.
        delay: Span,
    } hits Route(route) {
        says: format!("{flows} of the connections are delayed by {} on {}", say_span(*delay), route.text(names)),
        writes: vec![("flows", flows.to_string()), span("delay", *delay)],
        simpler: vec![Fault::Impair { route: route.clone(), netem: Netem::delay(*delay) }],
        rounds: [flows, delay],
        drawn: [FlowDelay],
        "flow-delay" ("flows": Value::Share, "delay": Value::Span) Given
            "Delays a share of connections (`flows`), chosen as for `flow-loss`, so that others between the same hosts \
             overtake them"
            => {
                let (flows, delay) = (given.share("flows", None), given.positive("delay"));
                Fault::FlowDelay { flows: flows?, delay, route: given.route() }
            };
    }

    /// Stalls single threads of one of Kafka's own programs, so that others overtake them. The models have no threads,
    /// and a [`Scenario`] that runs on them goes without this fault.
    StallThreads {
        /// Target process.
        process: ProcessSelector,
        /// Longest stall. Most are much shorter.
        longest: Span,
        /// The packages, classes and methods in which threads stall. Without any, the seed picks a quarter of the methods.
        methods: Vec<String>,
    } hits Process(process) {
        says: text::stall_threads(&names.process(*process), *longest, methods),
        writes: [vec![span("longest", *longest)], written::methods(methods)].concat(),
        simpler: vec![],
        rounds: [longest],
        drawn: [],
        "stall-threads" ("longest": Value::Span, "methods": Value::List(&Value::Text)) Given
            "Stalls single threads for up to `longest`, before locks, volatile fields and blocking calls in `methods`, or \
             else in methods that the seed picks. It needs [`--kafka-jars`](../guides/kafka-code.md#find-thread-races)"
            => {
                let (longest, methods) = (given.stall("longest"), given.methods("methods"));
                Fault::StallThreads { process: given.process, longest: longest?, methods: methods? }
            };
    }
}

//! Every fault, said once.
//!
//! A row has the variant of [`Fault`] with its fields, whom it `hits`, and
//! - `says`: its text, for people;
//! - `writes`: its fields in scenario files, without whom it hits;
//! - `simpler`: other faults that have less to be told of, for shrinking, and `milder` forms of its own kind;
//! - `rounds`: the values that shrinking makes rounder;
//! - `drawn`: the kinds of [`ChaosKind`](crate::chaos::ChaosKind) by which seeds draw it;
//! - its words in scenario files, the one that is written first. Each has its parameters, whether it needs a length, what the manual says
//!   of it, and how it is read.
//!
//! A new fault goes to the end. The table of the manual and the JSON Schema of scenario files are made from this, and tests hold that a
//! word reads the parameters that its row names.
//!
//! # For imports, exports and the bridge
//!
//! Nobody else needs to know the words or their fields by heart:
//! - *Import*: [`build::fault`](crate::build::fault) takes a word and its fields as a scenario file has them, and
//!   [`Scenario::fault`](crate::Scenario::fault) reads them as if they stood there. What is wrong comes back with the field and with what would be
//!   valid. [`Kind::named`] finds a word, also one that other tools use, with its parameters.
//! - *Export*: [`Fault::fields`] is the entry as text, [`Fault::victim`] whom it hits, [`Fault::word`] its word.
//! - *Whoever carries faults out* matches on [`Fault`] without a wildcard, so that the compiler names what is new.

use faultline_types::id::{HostId, Sid};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::kind::{Hits, Kind, Length, Measure, Measured, Named, Param, Value, Victim, faults, named};
use super::{
    DiskOps, DnsAnswer, Errno, HostSelector, LostRoute, Mode, Names, Place, ProcessSelector, Route, Unsynced, text,
};
use crate::chaos::ChaosKind;
use crate::netem::Netem;
use crate::reduce::only_process;
use crate::scenario::Scenario;
use crate::units::{Share, say_signed_span, say_span, show_size};
use crate::yaml::written::{self, Written, span};

faults! {
    (names, scenario, given)

    /// Packets on the route do not arrive.
    Cut {
        /// Which packets.
        route: Route,
        /// Which of them, and who is told.
        mode: Mode,
    } hits Route(route) {
        says: format!("cut {}{}", route.text(names), mode.text()),
        writes: written::mode(*mode),
        simpler: if *mode == Mode::Silent { vec![] } else { vec![Fault::cut(route.clone())] },
        rounds: [],
        drawn: [WanCut, OneWayCut, Isolate, PairCut, ZooKeeperCut, ClientCut, RejectingCut, Primaries, CutMirror],
        "cut" ("mode": Value::Words(|| named(Mode::WORDS))) Given
            "packets are lost. `silent`: nobody is told; `reset`: each is answered by RST; `refuse`: new connections get RST, those in place go on; `new-only`: new connections get no answer"
            => Fault::Cut { mode: given.mode(), route: given.route() };
        "refuse" () Given "`cut` with `mode: refuse`"
            => Fault::Cut { mode: Mode::Refuse, route: given.route() };
    }

    /// Two hosts that stand in groups reach each other only if they share one; a host in no group is not touched. Groups may
    /// overlap: a host in two of them is a bridge.
    Partition {
        /// The groups.
        groups: Vec<Vec<Place>>,
        /// Which packets do not arrive, and who is told.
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
            "hosts of groups reach each other only if they share one; hosts in none are not touched"
            => Fault::Partition { mode: given.mode(), groups: given.groups() };
    }

    /// The route does this to packets, on top of what it does anyway: delays add, losses combine as independent ones, the
    /// smaller rate holds.
    Impair {
        /// Which packets.
        route: Route,
        /// What happens to them.
        netem: Netem,
    } hits Route(route) {
        says: format!("{} on {}", netem.text(), route.text(names)),
        writes: written::netem(netem),
        simpler: vec![Fault::cut(route.clone())],
        milder: netem.simpler().into_iter().map(|netem| Fault::Impair { route: route.clone(), netem }),
        rounds: [netem],
        drawn: [
            Loss, Burst, Delay, Duplicate, Corrupt, Reorder, Rate, Slot, ZooKeeperDelay, HostDelay, PairDelay
        ],
        "impair" (
            "delay": Value::Span, "jitter": Value::Span, "correlation": Value::Share, "distribution": Value::DISTRIBUTION,
            "keep_order": Value::YesNo, "loss": Value::LOSS, "duplicate": Value::CORRELATED, "corrupt": Value::CORRELATED,
            "reorder": Value::CORRELATED, "gap": Value::Whole, "slot": Value::Map(Value::SLOT), "limit": Value::Whole, "queue": Value::Whole,
            "rate": Value::Rate, "overhead": Value::Whole, "cell": Value::Whole, "shared": Value::YesNo
        ) Given "netem: any of these, all at once, such as `delay: 80ms, loss: 5%`. The fields of a link are the same"
            => Fault::Impair { netem: given.impairments(), route: given.route() };
        "delay" (
            "delay": Value::Span, "jitter": Value::Span, "correlation": Value::Share, "distribution": Value::DISTRIBUTION,
            "keep_order": Value::YesNo
        ) Given "netem. Jitter reorders, unless `keep_order: true` or a rate is given"
            => Fault::Impair { netem: given.delay(), route: given.route() };
        "loss" (
            "percent": Value::Share, "correlation": Value::Share, "gemodel": Value::Map(Value::GEMODEL), "state": Value::Map(Value::STATE)
        ) Given
            "netem. **Correlation changes the rate** as it does in the kernel: the schedule prints what is left of it. Use `gemodel` for bursts"
            => Fault::Impair { netem: given.loss(), route: given.route() };
        "duplicate" ("percent": Value::Share, "correlation": Value::Share) Given
            "netem. tc drops a correlation of duplicates that stands alone"
            => Fault::Impair { netem: Netem { duplicate: given.correlated(), ..Netem::default() }, route: given.route() };
        "corrupt" ("percent": Value::Share, "correlation": Value::Share) Given
            "netem. A corrupt packet is a lost one: checksums find it"
            => Fault::Impair { netem: Netem { corrupt: given.correlated(), ..Netem::default() }, route: given.route() };
        "reorder" ("percent": Value::Share, "correlation": Value::Share, "gap": Value::Whole, "delay": Value::Span) Given
            "netem: these packets overtake the others, which are delayed"
            => Fault::Impair { netem: given.reorder(), route: given.route() };
        "rate" (
            "rate": Value::Rate, "overhead": Value::Whole, "cell": Value::Whole, "limit": Value::Whole, "queue": Value::Whole, "shared": Value::YesNo
        ) Given
            "netem: serialisation at so many bits a second (`100mbit`), a queue of so many packets (`limit` or `queue`), tail drop. Each sending host has a rate of its own, unless all share one: `shared: true`, as a line between sites"
            => Fault::Impair { netem: given.rate(), route: given.route() };
        "slot" ("min": Value::Span, "max": Value::Span, "packets": Value::Whole, "bytes": Value::Whole) Given
            "netem: packets leave in slots only"
            => Fault::Impair { netem: Netem { slot: Some(given.slot()), ..Netem::default() }, route: given.route() };
    }

    /// Packets larger than `above` never arrive, smaller ones do: a path MTU that nobody discovers.
    MtuHole {
        /// Which packets.
        route: Route,
        /// Bytes with IP and TCP headers, less than the 1,500 of a full packet.
        above: u32,
    } hits Route(route) {
        says: format!("packets above {above} bytes lost on {}", route.text(names)),
        writes: vec![("above", show_size(u64::from(*above)))],
        simpler: vec![Fault::cut(route.clone())],
        rounds: [],
        drawn: [MtuHole],
        "mtu-hole" ("above": Value::Size) Given
            "packets above that size, such as `1400B`, never arrive: heartbeats live, fetches die"
            => Fault::MtuHole { above: given.packet_size("above")?, route: given.route() };
    }

    /// Some connections lose packets, all others none. Which ones is a hash of the connection and the run's seed.
    FlowLoss {
        /// Which packets.
        route: Route,
        /// The share of connections.
        flows: Share,
        /// The share of the packets of such a connection.
        packets: Share,
    } hits Route(route) {
        says: format!("{flows} of the connections lose {packets} of their packets on {}", route.text(names)),
        writes: vec![("flows", flows.to_string()), ("packets", packets.to_string())],
        simpler: vec![Fault::cut(route.clone())],
        rounds: [flows, packets],
        drawn: [FlowLoss],
        "flow-loss" ("flows": Value::Share, "packets": Value::Share) Given
            "that share of connections loses that share of its packets; which ones is a hash of the connection and the seed"
            => {
                let (flows, packets) = (given.share("flows", None), given.share("packets", Some(Share::ALL)));
                Fault::FlowLoss { flows: flows?, packets: packets?, route: given.route() }
            };
    }

    /// A cut that comes and goes, beginning with a cut.
    Flap {
        /// Which packets.
        route: Route,
        /// How long each cut lasts.
        down: Span,
        /// How long the route is sound in between.
        up: Span,
    } hits Route(route) {
        says: format!("flap {}: {} cut, {} sound", route.text(names), say_span(*down), say_span(*up)),
        writes: vec![span("down", *down), span("up", *up)],
        simpler: vec![Fault::cut(route.clone())],
        rounds: [down, up],
        drawn: [Flap, HostFlap],
        "flap" ("down": Value::Span, "up": Value::Span) Given "a silent cut that comes and goes"
            => Fault::Flap { down: given.interval("down"), up: given.interval("up"), route: given.route() };
    }

    /// The senders have no route: who dials gets an error at once; connections in place hang.
    RouteLost {
        /// Which packets.
        route: Route,
        /// What the routing table says.
        kind: LostRoute,
    } hits Route(route) {
        says: format!("route lost ({}) {}", kind.word(), route.text(names)),
        writes: vec![("kind", kind.word().to_owned())],
        simpler: vec![Fault::cut(route.clone())],
        rounds: [],
        drawn: [RouteLost],
        "route-lost" ("kind": Value::Words(|| named(LostRoute::WORDS))) Given
            "who dials is told at once; connections in place hang"
            => Fault::RouteLost { kind: given.word("kind", LostRoute::WORDS), route: given.route() };
    }

    /// The network interface of the host is down: who dials there gets an error at once, everybody else hears nothing of it.
    LinkDown {
        /// Whose.
        host: HostSelector,
    } hits Host(host) {
        says: format!("link down at {}", names.host_text(*host)),
        writes: vec![],
        simpler: vec![Fault::cut(Route::mutual(vec![Place::Host(*host)], vec![]))],
        rounds: [],
        drawn: [LinkDown],
        "link-down" () Given "who dials there is told at once; all others hear nothing" => Fault::LinkDown { host: given.host() };
    }

    /// The resolver of a host answers wrongly for the name of another one. Connections in place stay.
    Dns {
        /// Whose resolver.
        host: HostSelector,
        /// The host whose name is asked for.
        name: HostId,
        /// What the resolver says.
        answer: DnsAnswer,
    } hits Host(host), HostId(name), Answer(answer) {
        says: format!("DNS at {} says of {}: {}", names.host_text(*host), names.of_host(*name), text::answer(*answer, names)),
        writes: vec![("name", written::host(*name, names)), ("answer", written::answer(*answer, names))],
        simpler: vec![],
        rounds: [],
        drawn: [Dns],
        "dns" ("name": Value::Host, "answer": Value::Host) Given
            "the resolver of `host` answers wrongly for the `name` of another: with a host, `error`, `timeout` or `stale`. New connections go to the other host, fail at once, fail after 10 s, or go to an address that nobody has. Those in place stay"
            => {
                let (name, answer) = (given.named_host("name"), given.answer("answer"));
                Fault::Dns { host: given.host(), name: name?, answer: answer? }
            };
    }

    /// `kill -9`, and no restart for the fault's duration; then the supervisor takes over as after any exit.
    Kill {
        /// Who.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("kill {}", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [Kill, KillMirror],
        "kill" ("signal": Value::Words(|| vec!["9", "KILL", "SIGKILL"])) Restart "`kill -9` and held down"
            => { given.takes_only("signal", &["9", "KILL", "SIGKILL"])?; Fault::Kill { process: given.process } };
    }

    /// SIGTERM, as `systemctl stop` sends it: a broker hands its leaderships over and closes its logs before it ends. No restart
    /// for the fault's duration.
    Stop {
        /// Who.
        process: ProcessSelector,
        /// How long it may take; then SIGKILL (`TimeoutStopSec`).
        grace: Span,
    } hits Process(process) {
        says: format!("stop {} (SIGTERM, SIGKILL after {})", names.process(*process), say_span(*grace)),
        writes: vec![span("grace", *grace)],
        simpler: vec![Fault::Kill { process: *process }],
        rounds: [grace],
        drawn: [Stop],
        "stop" ("grace": Value::Span) Restart
            "SIGTERM and held down; SIGKILL after `grace` (90 s, or the fault's length if that is less). A broker hands its leaderships over and closes its logs first"
            => Fault::Stop { process: given.process, grace: given.grace() };
    }

    /// `systemctl restart`: SIGTERM, and a start as soon as the process has ended and `delay` has passed.
    Restart {
        /// Who.
        process: ProcessSelector,
        /// How long it may take to end; then SIGKILL.
        grace: Span,
        /// How long it stays down.
        delay: Span,
    } hits Process(process) {
        says: text::restart(&names.process(*process), *grace, *delay),
        writes: vec![span("grace", *grace), span("delay", *delay)],
        simpler: vec![Fault::Kill { process: *process }],
        rounds: [grace, delay],
        drawn: [Restart, RollingRestart],
        "restart" ("grace": Value::Span, "delay": Value::Span) Free "SIGTERM, and started again `delay` after it has ended"
            => { let (grace, delay) = given.grace_and_delay()?; Fault::Restart { process: given.process, grace, delay } };
    }

    /// SIGSTOP, and SIGCONT at the end. The kernel goes on accepting connections and acknowledging data.
    Pause {
        /// Who.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("pause {}", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [Pause],
        "pause" () Given "SIGSTOP; the kernel goes on accepting connections and data" => Fault::Pause { process: given.process };
    }

    /// The process stands still again and again, as under a garbage collector that cannot keep up; it begins with a pause.
    Gc {
        /// Who.
        process: ProcessSelector,
        /// How long each pause lasts.
        pause: Span,
        /// From the beginning of one pause to that of the next; longer than `pause`.
        period: Span,
    } hits Process(process) {
        says: format!("pauses of {}: {} every {}", names.process(*process), say_span(*pause), say_span(*period)),
        writes: vec![span("pause", *pause), span("period", *period)],
        simpler: vec![Fault::Pause { process: *process }],
        rounds: [pause, period],
        drawn: [Gc],
        "gc" ("pause": Value::Span, "period": Value::Span) Given "pauses of that length, again and again"
            => { let (pause, period) = given.pauses(); Fault::Gc { process: given.process, pause, period } };
    }

    /// The process gets too little of the CPU: every input keeps it busy for `delay`, and the others wait meanwhile.
    Cpu {
        /// Who.
        process: ProcessSelector,
        /// Time of an input.
        delay: Span,
    } hits Process(process) {
        says: format!("busy CPU of {}: {} an input", names.process(*process), say_span(*delay)),
        writes: vec![span("delay", *delay)],
        simpler: vec![Fault::Pause { process: *process }],
        rounds: [delay],
        drawn: [Cpu],
        "cpu" ("delay": Value::Span) Given "every input keeps the process busy for so long, and the others wait"
            => Fault::Cpu { process: given.process, delay: given.positive("delay") };
    }

    /// A broker's ZooKeeper client reports AuthFailed although its session is alive, once, at the beginning: SASL fails late.
    AuthFailed {
        /// Whose.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("late AuthFailed at {}", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [AuthFailed],
        "auth-failed" () Free "a broker's ZooKeeper client reports AuthFailed although its session lives, once"
            => Fault::AuthFailed { process: given.process };
    }

    /// An operator deletes `/controller` by hand, to have a controller elected, once, at the beginning.
    DeleteController hits Cluster {
        says: format!("an operator deletes /controller{}", names.of_cluster()),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [DeleteController],
        "delete-controller" () Free "an operator deletes `/controller`, once" => Fault::DeleteController;
    }

    /// An operator fails over to a cluster: the clients that stand by there begin, each after a time of its own between these two, which
    /// caches of names and a start take.
    FailOver {
        /// The first one.
        first: Span,
        /// The last one.
        last: Span,
    } hits Cluster {
        says: text::fail_over(*first, *last, names),
        writes: written::within(*first, *last),
        simpler: vec![],
        rounds: [],
        drawn: [],
        "fail-over" ("within": Value::Spans) Free
            "an operator fails over to a cluster: the clients that stand by there begin, spread over that time, such as `30s..90s`"
            => { let (first, last) = given.within()?; Fault::FailOver { first, last } };
    }

    /// The host loses power, with what its page cache holds; it is back at the end.
    HostCrash {
        /// Which.
        host: HostSelector,
        /// What becomes of what was written and not fsynced.
        unsynced: Unsynced,
    } hits Host(host) {
        says: format!("host crash of {}{}", names.host_text(*host), unsynced.text()),
        writes: if *unsynced == Unsynced::Torn { vec![] } else { vec![("unsynced", unsynced.word().to_owned())] },
        simpler: only_process(*host, scenario).map(|process| Fault::Kill { process }).into_iter().collect(),
        rounds: [],
        drawn: [HostCrash, SiteCrash],
        "host-crash" ("unsynced": Value::Words(|| named(Unsynced::WORDS))) Restart
            "power loss: of what was not fsynced a beginning is left (`torn`), nothing (`lose`), or all (`keep`)"
            => Fault::HostCrash { host: given.host(), unsynced: given.word("unsynced", Unsynced::WORDS) };
    }

    /// Completions of the disk come later. Writes end in the page cache and cost nothing before the next fsync.
    SlowDisk {
        /// Whose.
        host: HostSelector,
        /// How much later a read ends.
        read: Span,
        /// How much later an fsync ends.
        sync: Span,
    } hits Host(host) {
        says: text::slow_disk(&names.host_text(*host), *read, *sync),
        writes: written::slow_disk(*read, *sync),
        simpler: vec![Fault::StallDisk { host: *host }],
        rounds: [read, sync],
        drawn: [SlowDisk],
        "slow-disk" or "disk-slow" ("latency": Value::Span, "read": Value::Span, "sync": Value::Span) Given
            "completions come later: all by `latency`, or reads and fsyncs apart"
            => { let (read, sync) = given.latencies(); Fault::SlowDisk { host: given.host(), read, sync } };
    }

    /// The disk transfers no more than this (`io.max`). At least one bound is given.
    DiskRate {
        /// Whose.
        host: HostSelector,
        /// Bytes a second that are read.
        read: Option<u64>,
        /// Bytes a second that an fsync writes.
        write: Option<u64>,
        /// Requests a second.
        iops: Option<u32>,
    } hits Host(host) {
        says: text::disk_rate(&names.host_text(*host), *read, *write, *iops),
        writes: written::disk_rate(*read, *write, *iops),
        simpler: vec![Fault::StallDisk { host: *host }],
        rounds: [],
        drawn: [LimitDisk],
        "limit-disk" or "disk-rate" ("read": Value::RateOfBytes, "write": Value::RateOfBytes, "iops": Value::Whole) Given
            "an upper bound, as of `io.max`, such as `read: 10MB/s`"
            => { let (read, write, iops) = given.bounds(); Fault::DiskRate { host: given.host(), read, write, iops } };
    }

    /// Nothing on the disk completes.
    StallDisk {
        /// Whose.
        host: HostSelector,
    } hits Host(host) {
        says: format!("stalled disk of {}", names.host_text(*host)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [StallDisk],
        "stall-disk" or "disk-stall" () Given "nothing completes" => Fault::StallDisk { host: given.host() };
    }

    /// Operations of the disk fail.
    FailDisk {
        /// Whose.
        host: HostSelector,
        /// Only this path of a broker's `log.dirs`, which then is a file system of its own; all of its operations fail with EIO.
        dir: Option<String>,
        /// How they fail.
        errno: Errno,
        /// Which fail.
        ops: DiskOps,
        /// How many of them; writes fail all or not at all.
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
        ) Given "operations fail; with `dir: /path` one of a broker's `log.dirs`, as if it were a file system of its own; Kafka keeps it offline until a restart, so the broker gets SIGTERM when the fault ends"
            => given.fail_disk()?;
    }

    /// The disk is full except for `leave` bytes.
    FillDisk {
        /// Whose.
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
        "fill-disk" or "disk-full" ("leave": Value::Size) Given "ENOSPC once load has taken the rest, such as `leave: 10MB`"
            => Fault::FillDisk { host: given.host(), leave: given.size("leave")? };
    }

    /// The index files of a broker's logs are damaged, once, at the beginning: its next start reads all its logs and builds them anew,
    /// even after a clean shutdown.
    DamageIndexes {
        /// Whose.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("damaged index files of {}", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [DamageIndexes],
        "damage-indexes" or "damage-file" ("file": Value::Words(|| vec!["indexes"])) Free
            "of a broker: its next start reads all logs and builds their indexes anew, even after a clean shutdown"
            => { given.takes_only("file", &["indexes"])?; Fault::DamageIndexes { process: given.process } };
    }

    /// `kill -9` of a broker, controller or ZooKeeper server, and at the end it starts with an empty disk, under the same id: a pod whose volume did not come along.
    LoseDisk {
        /// Whose.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("lost disk of {}", names.process(*process)),
        writes: vec![],
        simpler: vec![Fault::Kill { process: *process }],
        rounds: [],
        drawn: [LoseDisk, ReplaceController],
        "lose-disk" () Restart
            "of a broker, controller or ZooKeeper server: `kill -9` and held down; it starts again with an empty disk, under its old id, as a pod without its volume does. An empty ZooKeeper server votes like any other: with one that had missed transactions it can outvote who has them. So does an empty controller, unless `initial_controllers` are given: then it has no vote"
            => Fault::LoseDisk { process: given.server() };
    }

    /// The wall clock jumps, and back at the end.
    ClockJump {
        /// Whose.
        host: HostSelector,
        /// Nanoseconds; positive is into the future.
        by_ns: i64,
    } hits Host(host) {
        says: format!("clock of {} jumps by {}", names.host_text(*host), say_signed_span(*by_ns)),
        writes: vec![("by", say_signed_span(*by_ns))],
        simpler: vec![],
        rounds: [],
        drawn: [ClockJump],
        "clock-jump" ("by": Value::SignedSpan) Given "the wall clock jumps, and back at the end"
            => Fault::ClockJump { host: given.host(), by_ns: given.signed_span("by")? };
    }

    /// Wall and monotonic clock run faster by this much.
    ClockDrift {
        /// Whose.
        host: HostSelector,
        /// Parts per million; negative is slower.
        ppm: i32,
    } hits Host(host) {
        says: format!("clock of {} drifts by {ppm} ppm", names.host_text(*host)),
        writes: vec![("by", format!("{ppm}ppm"))],
        simpler: vec![],
        rounds: [],
        drawn: [ClockDrift],
        "clock-drift" ("by": Value::Drift) Given "both clocks run too fast, or too slow, such as `by: 100ppm`"
            => Fault::ClockDrift { host: given.host(), ppm: given.drift("by")? };
    }

    /// The wall clock jumps there and back, again and again; at the end it is where it was.
    ClockStrobe {
        /// Whose.
        host: HostSelector,
        /// Nanoseconds; positive is into the future.
        by_ns: i64,
        /// From one jump to the next.
        period: Span,
    } hits Host(host) {
        says: text::clock_strobe(&names.host_text(*host), *by_ns, *period),
        writes: vec![("by", say_signed_span(*by_ns)), span("period", *period)],
        simpler: vec![Fault::ClockJump { host: *host, by_ns: *by_ns }],
        rounds: [period],
        drawn: [ClockStrobe],
        "clock-strobe" ("by": Value::SignedSpan, "period": Value::Span) Given "the wall clock jumps there and back"
            => {
                let (by_ns, period) = (given.signed_span("by"), given.interval("period"));
                Fault::ClockStrobe { host: given.host(), by_ns: by_ns?, period }
            };
    }

    /// Both ends of every connection on the route get RST, once, at the beginning. New connections work.
    ResetConnections(route: Route) hits Route(route) {
        says: format!("reset connections {}", route.text(names)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [Reset, HostReset],
        "reset-connections" or "reset" () Free "RST at both ends, once" => Fault::ResetConnections(given.route());
    }

    /// An operator makes these ZooKeeper servers an ensemble of their own: they are restarted with `server.N` lines for one
    /// another only, and at the end with the old lines. Two sites that both do this have two ensembles.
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
            "these ZooKeeper servers are restarted as an ensemble of their own, and at the end with the old lines"
            => Fault::Reconfigure { servers: given.servers()? };
    }

    /// The name by which clients find their cluster leads to another one, and at the end back again. Each client learns of it after a time
    /// of its own between these two, which caches of names take. Who is connected stays; who starts again, or knows no broker any more and
    /// looks the name up anew, is a client of that cluster from then on.
    Redirect {
        /// The first one.
        first: Span,
        /// The last one.
        last: Span,
    } hits Cluster {
        says: text::redirect(*first, *last, names),
        writes: written::within(*first, *last),
        simpler: vec![],
        rounds: [],
        drawn: [],
        "redirect" ("within": Value::Spans) Free
            "the name by which clients find their cluster leads to `cluster`, and back at the end if `for` is given; caches know it within that time. Who is connected stays; who starts again is a client of that cluster, and so is who runs out of brokers and has `metadata.recovery.strategy: rebootstrap`"
            => { let (first, last) = given.within()?; Fault::Redirect { first, last } };
    }

    /// An operator moves the clients home by plan: those elsewhere stop, mirrors copy what is left, and those of the cluster begin, each
    /// after a time of its own between these two.
    FailBack {
        /// The first one.
        first: Span,
        /// The last one.
        last: Span,
    } hits Cluster {
        says: text::fail_back(*first, *last, names),
        writes: written::within(*first, *last),
        simpler: vec![],
        rounds: [],
        drawn: [],
        "fail-back" ("within": Value::Spans) Free
            "an operator moves the clients to a cluster by plan: those elsewhere are told to stop, mirrors into the cluster copy what is left, then its own begin, spread over that time"
            => { let (first, last) = given.within()?; Fault::FailBack { first, last } };
    }

    /// An operator starts what stands by.
    Start {
        /// Who.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("start {}", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [],
        "start" () Free "an operator starts a process that stands by, such as a worker of a mirror with `begins: by-hand`"
            => Fault::Start { process: given.process };
    }

    /// An operator lets a controller vote, with the disk that it has (`kafka-metadata-quorum.sh add-controller`), once. The tool runs where
    /// the leader of the quorum is reached, and waits a minute for one.
    AddController {
        /// Which one.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("an operator adds {} to the voters", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [ChangeVoters, ReplaceController, UpgradeKraftVersion],
        "add-controller" () Free
            "an operator lets a controller vote that has none (`kafka-metadata-quorum.sh add-controller`), once. It has to run and to have caught up"
            => Fault::AddController { process: given.controller() };
    }

    /// An operator takes the vote of a controller away, whatever disk it belongs to (`kafka-metadata-quorum.sh remove-controller`), once.
    RemoveController {
        /// Which one.
        process: ProcessSelector,
    } hits Process(process) {
        says: format!("an operator removes {} from the voters", names.process(*process)),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [ChangeVoters, ReplaceController, UpgradeKraftVersion],
        "remove-controller" () Free
            "an operator takes a controller's vote away (`kafka-metadata-quorum.sh remove-controller`), once. The controller may be down or gone"
            => Fault::RemoveController { process: given.controller() };
    }

    /// An operator makes it possible to add and remove voters (`kafka-features.sh upgrade --feature kraft.version=1`), once. The tool waits a minute
    /// for a leader of the quorum.
    UpgradeKraftVersion hits Cluster {
        says: format!("an operator upgrades kraft.version to 1{}", names.of_cluster()),
        writes: vec![],
        simpler: vec![],
        rounds: [],
        drawn: [UpgradeKraftVersion],
        "upgrade-kraft-version" () Free
            "an operator makes it possible to add and remove voters (`kafka-features.sh upgrade --feature kraft.version=1`), once"
            => { given.quorum(); Fault::UpgradeKraftVersion };
    }
}

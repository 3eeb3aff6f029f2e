//! The operating system that guests see: sockets, files and clocks.
//!
//! One [`Os`] serves all guests of a run. While a guest handles an input, which is called a turn, the `Os` is current
//! on the thread, and the guest's calls become effects for the kernel.

pub(crate) mod files;
mod meter;
pub(crate) mod tcp;
pub(crate) mod udp;

use std::any::{Any, TypeId};
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::ops::RangeInclusive;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::{Context, Waker};
use std::time::Duration;

use faultline_cluster::messages::{Ctx, In, Message, Timer};
use faultline_types::guest::{Endpoint, Phase, Report};
use faultline_types::id::ProcessId;
use faultline_types::observation::Observation;
use faultline_types::process::{DiskState, Effect, Numbers};
use faultline_types::random::{Purpose, Random};
use faultline_types::time::Instant;

use crate::dns::Dns;
use crate::turmoil::Control;

/// Maximum number of calls in one turn. A loop that never waits, for example on a closed socket, reaches it.
const MAX_CALLS: u32 = 1_000_000;

pub(crate) type Effects = Vec<Effect<Message, Timer>>;

thread_local! {
    static CURRENT: RefCell<Option<Rc<RefCell<Os>>>> = const { RefCell::new(None) };
}

/// Calls `call` with the current system; `None` outside a guest.
pub(crate) fn try_with<R>(call: impl FnOnce(&mut Os) -> R) -> Option<R> {
    let os = CURRENT.try_with(|current| current.borrow().clone()).ok()??;
    Some(call(&mut os.borrow_mut()))
}

/// Calls `call` with the current system.
///
/// # Panics
/// Outside a guest, and when the guest has made too many calls without waiting.
pub(crate) fn with<R>(call: impl FnOnce(&mut Os) -> R) -> R {
    let counted = |os: &mut Os| {
        os.calls += 1;
        assert!(os.calls != MAX_CALLS, "a task made {MAX_CALLS} calls without waiting, so time cannot advance");
        call(os)
    };
    try_with(counted).expect("faultline_guest was called outside a guest, or from a thread that a guest started")
}

/// Makes a system current until the guard is dropped.
pub(crate) fn enter(os: &Rc<RefCell<Os>>) -> impl Drop + use<> {
    struct Entered(Option<Rc<RefCell<Os>>>);
    impl Drop for Entered {
        fn drop(&mut self) {
            // The thread may be ending, in which case there is nothing to restore.
            let _ = CURRENT.try_with(|current| current.replace(self.0.take()));
        }
    }
    Entered(CURRENT.try_with(|current| current.replace(Some(Rc::clone(os)))).ok().flatten())
}

/// Everything that a guest learns from the kernel in one turn, apart from the input.
#[derive(Clone, Debug, Default)]
pub(crate) struct Turn {
    pub(crate) me: ProcessId,
    pub(crate) now: Instant,
    pub(crate) wall: Instant,
    pub(crate) phase: Phase,
    /// State of the guest's random numbers in this turn.
    pub(crate) seed: u64,
    pub(crate) numbers: Numbers,
    pub(crate) disk: DiskState,
}

impl Turn {
    pub(crate) fn begin(ctx: &mut Ctx<'_>, phase: Phase) -> Self {
        let numbers = ctx.numbers.clone();
        let disk = ctx.disk.clone();
        Self { me: ctx.me, now: ctx.now, wall: ctx.wall, phase, seed: ctx.random.word(), numbers, disk }
    }
}

/// Sizes of buffers and the range of source ports.
#[derive(Clone, Debug)]
pub(crate) struct Limits {
    /// Number of writes that a peer may leave unread; `None` limits bytes instead.
    pub(crate) unread_writes: Option<u32>,
    /// Number of datagrams that a socket queues.
    pub(crate) unread_datagrams: usize,
    pub(crate) ephemeral_ports: RangeInclusive<u16>,
}

impl Default for Limits {
    /// Linux's default receive buffer of 208 KiB holds about 256 small datagrams.
    fn default() -> Self {
        Self { unread_writes: None, unread_datagrams: 256, ephemeral_ports: 49_152..=65_535 }
    }
}

/// Tasks that wait for the same condition.
#[derive(Debug, Default)]
pub(crate) struct Waiters(Vec<Waker>);

impl Waiters {
    pub(crate) fn add(&mut self, cx: &Context<'_>) {
        if !self.0.iter().any(|known| known.will_wake(cx.waker())) {
            self.0.push(cx.waker().clone());
        }
    }

    pub(crate) fn wake(&mut self) {
        self.0.drain(..).for_each(Waker::wake);
    }
}

/// Identifies one incarnation of a guest in one run. Sockets carry it, because a static can keep them beyond both.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Owner(u64);

impl Owner {
    pub(crate) fn unique() -> Self {
        static LAST: AtomicU64 = AtomicU64::new(0);
        Self(LAST.fetch_add(1, Ordering::Relaxed) + 1)
    }
}

/// A guest's identity, and the state that survives its restarts.
#[derive(Debug)]
pub(crate) struct Guest {
    pub(crate) name: String,
    pub(crate) program: String,
    pub(crate) ip: IpAddr,
    /// The roles that it may announce; `None` allows any.
    pub(crate) roles: Option<Vec<String>>,
    pub(crate) options: BTreeMap<String, String>,
    /// The time from which [`elapsed`](crate::elapsed) counts.
    pub(crate) since: Instant,
    pub(crate) files: files::Files,
    pub(crate) incarnation: Incarnation,
}

/// The state of a guest that a restart clears.
#[derive(Debug, Default)]
pub(crate) struct Incarnation {
    pub(crate) owner: Owner,
    /// Whether it is being torn down. Its destructors then have no effect.
    pub(crate) is_dying: bool,
    pub(crate) handles_sigterm: bool,
    pub(crate) is_terminating: bool,
    pub(crate) phase: Phase,
    /// Tasks that wait for SIGTERM or a phase.
    pub(crate) signalled: Waiters,
    /// The roles that it claims, each with its epoch.
    pub(crate) claims: BTreeMap<Arc<str>, u64>,
}

impl Guest {
    pub(crate) fn new(name: String, ip: IpAddr) -> Self {
        let (options, since, files, incarnation) = Default::default();
        Self { program: name.clone(), name, ip, roles: None, options, since, files, incarnation }
    }
}

/// The sockets, files and names of all guests of a run.
pub(crate) struct Os {
    pub(crate) dns: Dns,
    pub(crate) limits: Limits,
    /// The wall clock at time zero, if it replaces the hosts' clocks.
    pub(crate) epoch: Option<Duration>,
    pub(crate) guests: BTreeMap<ProcessId, Guest>,
    /// The first process on each host. Its kernel refuses connections to ports on which no guest listens.
    pub(crate) hosts: BTreeMap<IpAddr, ProcessId>,
    pub(crate) tcp: tcp::Tcp,
    pub(crate) udp: udp::Udp,
    pub(crate) turn: Turn,
    pub(crate) effects: Effects,
    /// Changes to the network that guests have asked for, each with the number of effects before it. `None` in a
    /// scenario, whose faults come from its schedule.
    pub(crate) controls: Option<Vec<(usize, Control)>>,
    pub(crate) shared: BTreeMap<TypeId, Rc<dyn Any>>,
    /// Each invariant that has been reported, and whether it was violated.
    pub(crate) invariants: BTreeMap<Arc<str>, bool>,
    /// Each metric or role that has been reported, with its kind.
    pub(crate) metrics: BTreeMap<Arc<str>, &'static str>,
    pub(crate) operations: u64,
    pub(crate) calls: u32,
    next_ports: BTreeMap<IpAddr, u16>,
    /// Source ports of outgoing connections.
    dialled: BTreeSet<(IpAddr, u16)>,
    /// Required by [`Ctx`]. Guests use [`Turn::seed`], which is small enough to journal.
    random: Random,
}

impl Os {
    pub(crate) fn new(dns: Dns, limits: Limits) -> Self {
        let (guests, hosts, tcp, udp, turn, effects, shared, invariants, metrics, next_ports, dialled) =
            Default::default();
        Self {
            dns,
            limits,
            epoch: None,
            guests,
            hosts,
            tcp,
            udp,
            turn,
            effects,
            controls: None,
            shared,
            invariants,
            metrics,
            operations: 0,
            calls: 0,
            next_ports,
            dialled,
            random: Random::new(0, Purpose::Process, 0),
        }
    }

    /// Returns the guest whose turn it is.
    pub(crate) fn me(&mut self) -> &mut Guest {
        self.guests.get_mut(&self.turn.me).expect("only guests take turns")
    }

    /// Returns the interface to the kernel for this turn.
    pub(crate) fn ctx(&mut self) -> Ctx<'_> {
        let Turn { me, now, wall, numbers, disk, .. } = &mut self.turn;
        Ctx { me: *me, now: *now, wall: *wall, random: &mut self.random, disk, numbers, effects: &mut self.effects }
    }

    pub(crate) fn report(&mut self, report: Report) {
        if !self.me().incarnation.is_dying {
            self.ctx().observe(Observation::Guest { report: Box::new(report) });
        }
    }

    /// Returns whether the current turn has exceeded [`MAX_CALLS`].
    pub(crate) fn is_spinning(&self) -> bool {
        self.calls >= MAX_CALLS
    }

    /// Fails unless the current guest is `owner`, and alive.
    pub(crate) fn check_owner(&mut self, owner: Owner) -> io::Result<()> {
        // tokio drops tasks in an order that depends on their process-wide ids, so `release` closes the sockets instead.
        if self.me().incarnation.is_dying {
            return Err(ErrorKind::NotConnected.into());
        }
        let why =
            "the socket belongs to another guest, incarnation or run; do not share sockets or keep them in statics";
        if self.me().incarnation.owner == owner { Ok(()) } else { Err(io::Error::new(ErrorKind::NotConnected, why)) }
    }

    /// Applies an input, and wakes the tasks that wait for it.
    pub(crate) fn on_input(&mut self, input: In) {
        let phase = self.turn.phase;
        let incarnation = &mut self.me().incarnation;
        incarnation.is_terminating |= matches!(input, In::Terminate);
        if std::mem::replace(&mut incarnation.phase, phase) != phase || incarnation.is_terminating {
            incarnation.signalled.wake();
        }
        match input {
            In::Start | In::Terminate | In::Timer { .. } => {}
            In::Disk { token, result } => self.me().files.on_synced(token, result),
            In::Datagram { message, .. } => self.on_datagram(message),
            In::Accepted { .. } | In::Opened { .. } | In::Message { .. } | In::Closed { .. } => self.on_tcp(input),
        }
    }

    /// Closes all sockets of the current guest, and forgets its incarnation.
    pub(crate) fn release(&mut self) {
        self.close_all_tcp();
        self.udp.close_all(self.turn.me);
        self.me().incarnation = Incarnation::default();
    }

    /// Returns the host that an address leads to from the current guest.
    fn host_of(&mut self, address: IpAddr) -> IpAddr {
        if address.is_loopback() || address.is_unspecified() { self.me().ip } else { address }
    }

    /// Validates an address to bind, and replaces port 0 by a free port.
    fn bindable(&mut self, mut address: SocketAddr) -> io::Result<SocketAddr> {
        let own = self.me().ip;
        if self.host_of(address.ip()) != own {
            return Err(io::Error::new(ErrorKind::AddrNotAvailable, format!("{address} is not supported")));
        }
        if address.port() == 0 {
            address.set_port(self.ephemeral_port()?);
        }
        Ok(address)
    }

    fn ephemeral_port(&mut self) -> io::Result<u16> {
        let host = self.me().ip;
        let range = self.limits.ephemeral_ports.clone();
        let next = self.next_ports.entry(host).or_insert(*range.start());
        let is_free = |port: &u16| {
            let key = (host, *port);
            !self.dialled.contains(&key) && !self.tcp.is_listening(key) && !self.udp.is_bound(key)
        };
        let port = (*next..=*range.end()).chain(*range.start()..*next).find(is_free);
        let port = port.ok_or_else(|| io::Error::new(ErrorKind::AddrNotAvailable, "no ephemeral port is free"))?;
        *next = if port == *range.end() { *range.start() } else { port + 1 };
        Ok(port)
    }
}

/// Returns whether a socket that is bound to `bound` receives packets for `to`.
fn accepts(bound: IpAddr, to: IpAddr) -> bool {
    bound.is_unspecified() || bound.is_loopback() == to.is_loopback()
}

fn in_use(address: SocketAddr) -> io::Error {
    io::Error::new(ErrorKind::AddrInUse, format!("address in use: {address}"))
}

fn to_endpoints(addresses: [SocketAddr; 2]) -> Box<[Endpoint; 2]> {
    let bits = |address: IpAddr| match address {
        IpAddr::V4(address) => address.to_ipv6_mapped().to_bits(),
        IpAddr::V6(address) => address.to_bits(),
    };
    Box::new(addresses.map(|address| (bits(address.ip()), address.port())))
}

fn from_endpoints(endpoints: &[Endpoint; 2]) -> [SocketAddr; 2] {
    endpoints.map(|(bits, port)| (Ipv6Addr::from_bits(bits).to_canonical(), port).into())
}

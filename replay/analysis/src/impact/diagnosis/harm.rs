//! The last step of a chain: the state of one connection, process or disk, and the fault that caused it.

use faultline_types::id::{FaultId, ProcessId};
use faultline_types::observation::FaultClass;
use faultline_types::time::{Instant, Span};
use faultline_types::waits::{Connection, Delay};

use super::saturation::Saturation;
use super::{Chain, Diagnosis, Reason};
use crate::impact::cause::CauseId;
use crate::impact::state::{Absence, State};
use crate::impact::wording::absent;

/// Longest default wait between two connection attempts: `socket.connection.setup.timeout.max.ms` with its jitter.
const RECONNECT: Span = Span::from_secs(36);
/// Linux's lowest retransmission timeout, which is what a lost packet costs at least.
const RTO_MIN: Span = Span::from_ms(200);
/// Time between a dropped packet and the stall that it causes.
const RECENT: Span = Span::from_secs(1);
/// A delay explains a wait only if this many of it add up to the wait.
const ROUND_TRIPS: u64 = 20;
/// A delay of this length explains any wait, since a backlog can grow without bound behind it.
const LONG_DELAY: Span = Span::from_ms(400);

/// The state of a process, or of the connection from the first process to the second.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::impact) enum Harm {
    Absent(ProcessId, Absence),
    Blocked(ProcessId, ProcessId),
    /// The path works again, but TCP's next retransmission is not due yet.
    Retransmitting(ProcessId, ProcessId),
    /// The path works again, but the next connection attempt is not due yet.
    Reconnecting(ProcessId, ProcessId),
    Lossy(ProcessId, ProcessId),
    Slow(ProcessId, ProcessId),
    Saturated(Saturation),
    Cpu(ProcessId),
    Disk(ProcessId),
    FailedDir(ProcessId),
    /// DNS gives its host a wrong answer.
    WrongNames(ProcessId),
}

/// A harm with its source and size.
#[derive(Clone, Debug)]
pub(in crate::impact) struct Hindrance {
    harm: Harm,
    pub(super) fault: Option<FaultId>,
    /// The delay that it adds to a request; [`Span::MAX`] if no request can complete.
    pub(super) cost: Span,
}

impl Hindrance {
    pub(super) fn blocking(harm: Harm, fault: Option<FaultId>) -> Self {
        Self { harm, fault, cost: Span::MAX }
    }

    fn of_delay(harm: Harm, delay: Delay) -> Self {
        Self { harm, fault: delay.by, cost: delay.length }
    }

    /// Returns whether the peer is out of reach, rather than slow.
    pub(super) fn is_outage(&self) -> bool {
        matches!(self.harm, Harm::Absent(..) | Harm::Blocked(..))
    }

    pub(super) fn is_saturation(&self) -> bool {
        matches!(self.harm, Harm::Saturated(_))
    }

    pub(in crate::impact) fn chain(self) -> Chain {
        Reason::Harmed { harm: self.harm, has_fault: self.fault.is_some() }.by(self.fault)
    }
}

/// Returns the costliest hindrance; the first of equals.
pub(super) fn worst(hindrances: impl IntoIterator<Item = Option<Hindrance>>) -> Option<Hindrance> {
    hindrances.into_iter().flatten().min_by_key(|hindrance| std::cmp::Reverse(hindrance.cost))
}

impl Diagnosis<'_> {
    pub(in crate::impact) fn absence(&self, process: ProcessId) -> Option<Hindrance> {
        let absence = self.state.absent.get(&process)?.clone();
        Some(Hindrance::blocking(Harm::Absent(process, absence), self.state.faults.stopper(process)))
    }

    /// Returns the reason why no request of `from` reaches `to`, if none does.
    pub(in crate::impact) fn outage(&self, from: ProcessId, to: ProcessId) -> Option<Hindrance> {
        self.path(from, to).filter(Hindrance::is_outage)
    }

    /// Returns the harm to requests from one process to another, if it can explain a wait that began at `since`.
    pub(in crate::impact) fn link(&self, from: ProcessId, to: ProcessId, since: Instant) -> Option<Hindrance> {
        self.path(from, to).filter(|hindrance| self.explains(hindrance, since))
    }

    /// Like [`Self::link`], for the controller's requests. They do not queue behind a fetcher between the same brokers.
    pub(super) fn control_link(&self, from: ProcessId, to: ProcessId, since: Instant) -> Option<Hindrance> {
        self.examine(from, to, false).filter(|hindrance| self.explains(hindrance, since))
    }

    pub(super) fn disk(&self, process: ProcessId, since: Instant) -> Option<Hindrance> {
        Some(Hindrance::of_delay(Harm::Disk(process), self.engine?.disk(process)?))
            .filter(|it| self.explains(it, since))
    }

    pub(super) fn wrong_names(&self, process: ProcessId) -> Option<Hindrance> {
        let fault = self.state.faults.acting(&[FaultClass::Dns], process, self.state.host(process), self.state.now)?;
        Some(Hindrance::blocking(Harm::WrongNames(process), Some(fault)))
    }

    pub(super) fn failed_dir(&self, broker: ProcessId) -> Hindrance {
        Hindrance::blocking(Harm::FailedDir(broker), self.state.failed_dirs.get(&broker).copied().flatten())
    }

    /// Returns the last fault that stopped either process or the packets between them, if it lasted beyond `since`.
    pub(super) fn earlier_fault(&self, from: ProcessId, to: ProcessId, since: Instant) -> Option<FaultId> {
        let connection = self.engine.map(|facts| self.state.connection(facts, from, to));
        let blocked = connection.and_then(|connection| connection.blocked).map(|it| (it.at, it.by));
        let stops = [from, to].map(|process| self.state.faults.last_stop(process).map(|it| (it.until, it.fault)));
        stops.into_iter().chain([blocked]).flatten().filter(|(until, _)| *until + RECENT >= since).max()?.1
    }

    fn explains(&self, hindrance: &Hindrance, since: Instant) -> bool {
        let is_ordinary = hindrance.fault.is_none() && hindrance.cost < RTO_MIN / 2;
        !is_ordinary && hindrance.cost >= ((self.state.now - since).max(RECENT) / ROUND_TRIPS).min(LONG_DELAY)
    }

    fn path(&self, from: ProcessId, to: ProcessId) -> Option<Hindrance> {
        self.paths.borrow_mut().entry((from, to)).or_insert_with(|| self.examine(from, to, true)).clone()
    }

    fn examine(&self, from: ProcessId, to: ProcessId, carries_records: bool) -> Option<Hindrance> {
        self.absence(to).or_else(|| self.absence(from)).or_else(|| self.between(from, to, carries_records))
    }

    /// Returns the harm on the way between two processes, whether or not they serve.
    pub(super) fn between(&self, from: ProcessId, to: ProcessId, carries_records: bool) -> Option<Hindrance> {
        let cut = self.state.cut(from, to).map(|fault| Hindrance::blocking(Harm::Blocked(from, to), Some(fault)));
        cut.or_else(|| {
            let facts = self.engine?;
            let connection = self.state.connection(facts, from, to);
            let cpu = |process| Some(Hindrance::of_delay(Harm::Cpu(process), facts.cpu(process)?));
            let slow = Hindrance::of_delay(Harm::Slow(from, to), connection.delay);
            let network = worst([self.interruption(from, to, &connection), Some(slow)]);
            // Loss and delay act on a backlog by limiting its rate.
            let is_flowing = network.as_ref().is_some_and(|it| matches!(it.harm, Harm::Lossy(..) | Harm::Slow(..)));
            let saturated = self.saturation(from, to, &connection).filter(|_| is_flowing && carries_records);
            worst([saturated.or(network), cpu(to), cpu(from)])
        })
    }

    fn saturation(&self, from: ProcessId, to: ProcessId, connection: &Connection) -> Option<Hindrance> {
        let now = self.state.now;
        let is_stalled = connection.stalled_since.is_some_and(|since| now - since > RECENT);
        let bottleneck = connection.bottleneck.filter(|it| now - it.since >= RECENT && it.rate > 0 && !is_stalled)?;
        // A healthy link can still be draining the backlog of a fault.
        let lossy = connection.lost.filter(|lost| lost.at >= bottleneck.since).and_then(|lost| lost.by);
        let fault = bottleneck.by.or(lossy).or_else(|| self.earlier_fault(from, to, bottleneck.since - RECONNECT));
        Some(Hindrance {
            harm: Harm::Saturated(Saturation::new(from, to, bottleneck)),
            fault,
            cost: now - bottleneck.since,
        })
    }

    /// Returns the harm that dropped packets or a restart have done to a connection.
    fn interruption(&self, from: ProcessId, to: ProcessId, connection: &Connection) -> Option<Hindrance> {
        let now = self.state.now;
        let Connection { is_open, stalled_since, blocked, lost, .. } = *connection;
        let lossy = |since: Instant| {
            // On a very slow path, the latency is what makes a retransmission costly.
            let lost = lost.filter(|lost| lost.at + RECENT >= since && connection.delay.length < LONG_DELAY)?;
            Some(Hindrance { harm: Harm::Lossy(from, to), fault: lost.by, cost: now - since + RTO_MIN })
        };
        let (harm, since) = match stalled_since {
            _ if from == to => return None,
            Some(since) => (Harm::Retransmitting(from, to), since),
            None if is_open => return lossy(now),
            None => (Harm::Reconnecting(from, to), now - RECONNECT),
        };
        if let Some(blocked) = blocked.filter(|it| it.is_active && (!is_open || it.at + RECENT >= since)) {
            return Some(Hindrance::blocking(Harm::Blocked(from, to), blocked.by));
        }
        // A connection that has been stalled since one stop is not due to the next.
        let first = stalled_since.and_then(|since| self.state.faults.earlier_stopper(to, since));
        match first.or_else(|| self.earlier_fault(from, to, since)) {
            Some(fault) => Some(Hindrance { harm, fault: Some(fault), cost: now - since + RTO_MIN }),
            None => lossy(since),
        }
    }
}

impl Harm {
    /// Returns the kind of cause. Without a fault, a slow link or disk is too small for its load.
    pub(in crate::impact) fn id(&self, has_fault: bool) -> CauseId {
        match self {
            Self::Lossy(..) | Self::Slow(..) | Self::Saturated(_) | Self::Disk(_) if !has_fault => CauseId::Overload,
            Self::Absent(..) | Self::Cpu(_) => CauseId::ProcessFault,
            Self::Blocked(..) | Self::Lossy(..) | Self::Slow(..) | Self::Saturated(_) | Self::WrongNames(_) => {
                CauseId::NetworkFault
            }
            Self::Retransmitting(..) | Self::Reconnecting(..) => CauseId::Reconnect,
            Self::Disk(_) | Self::FailedDir(_) => CauseId::DiskFault,
        }
    }

    pub(in crate::impact) fn text(&self, has_fault: bool, state: &State) -> String {
        let name = |process: &ProcessId| state.name(*process);
        let link = |from: &ProcessId, to: &ProcessId| match has_fault {
            true => "The network".to_owned(),
            false => format!("The link from {} to {}, as the topology defines it,", state.site(*from), state.site(*to)),
        };
        match self {
            Self::Absent(process, absence) => format!("{} {}.", name(process), absent(Some(absence), "")),
            Self::Blocked(from, to) => format!("{} was cut off from {}.", name(from), name(to)),
            Self::Retransmitting(from, to) => format!(
                "The path from {} to {} worked again, but their connection still waited for TCP's exponential \
                 backoff or a request timeout.",
                name(from),
                name(to)
            ),
            Self::Reconnecting(from, to) => format!("{} had yet to reconnect to {}.", name(from), name(to)),
            Self::Lossy(from, to) => {
                format!(
                    "{} lost packets between {} and {}, which TCP had to resend.",
                    link(from, to),
                    name(from),
                    name(to)
                )
            }
            Self::Slow(from, to) => {
                format!("{} delayed packets between {} and {}.", link(from, to), name(from), name(to))
            }
            Self::Saturated(connection) => connection.text(state),
            Self::Cpu(process) => format!("{} was starved of CPU, so its inputs queued up.", name(process)),
            Self::WrongNames(process) => format!("DNS did not resolve a name for {}.", name(process)),
            Self::Disk(process) => format!("{} waited for its disk.", name(process)),
            Self::FailedDir(broker) => format!("The log directory of the replica on {} had failed.", name(broker)),
        }
    }
}

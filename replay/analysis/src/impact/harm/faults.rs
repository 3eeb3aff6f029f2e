//! The faults that can keep a client from its cluster, with the times and targets that were observed.

use std::collections::BTreeSet;
use std::sync::Arc;

use faultline_scenario::Scenario;
use faultline_scenario::deployment::Process;
use faultline_scenario::fault::Fault;
use faultline_scenario::schedule::Schedule;
use faultline_types::id::{FaultId, HostId};
use faultline_types::kafka::config::Acks;
use faultline_types::observation::{FaultClass, FaultScope, Observation, Observed};
use faultline_types::time::{Instant, Span};

use crate::impact::STALL;
use crate::impact::state::State;

/// The faults of a run so far.
#[derive(Clone, Debug, Default)]
pub(in crate::impact) struct FaultLog {
    all: Vec<Logged>,
    /// The source of the faults' ports and rates, which observations do not show.
    schedule: Arc<Schedule>,
}

/// One fault.
#[derive(Clone, Debug)]
pub(super) struct Logged {
    id: FaultId,
    pub(super) role: Role,
    class: FaultClass,
    /// Whether its observation says that all packets are lost.
    pub(super) is_silent: bool,
    /// Sorted.
    pub(super) links: Arc<[(HostId, HostId)]>,
    /// The hosts of the clients that it slows, or of the servers that it stops.
    pub(super) hosts: Vec<HostId>,
    pub(super) from: Instant,
    /// [`Instant::MAX`] while it lasts.
    pub(super) until: Instant,
    /// The hosts whose clients got a broker's response over one of its links.
    pub(super) answered: BTreeSet<HostId>,
}

/// The way in which a fault matters to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// It drops packets or refuses connections.
    Separates,
    /// It slows a link or a client.
    Slows,
    /// It keeps servers down.
    Stops,
}

impl Logged {
    pub(super) fn has_link(&self, link: (HostId, HostId)) -> bool {
        self.links.binary_search(&link).is_ok()
    }

    pub(super) fn is_active_at(&self, at: Instant) -> bool {
        self.from <= at && at < self.until
    }

    /// Returns whether only the clients' traffic can show that it cuts them off.
    fn is_in_doubt(&self) -> bool {
        let is_total = self.is_silent && self.class != FaultClass::Flap;
        self.role == Role::Separates && self.until == Instant::MAX && !is_total
    }
}

impl FaultLog {
    /// Starts with the scenario's own faults as the schedule, if no seed can change them.
    pub(in crate::impact) fn new(scenario: &Scenario) -> Self {
        let is_fixed = scenario.chaos.is_none() && scenario.faults.iter().all(|planned| planned.choice.is_none());
        let faults = if is_fixed { scenario.faults.clone() } else { Vec::new() };
        Self { all: Vec::new(), schedule: Arc::new(Schedule::new(faults)) }
    }

    pub(in crate::impact) fn set_schedule(&mut self, schedule: Arc<Schedule>) {
        self.schedule = schedule;
    }

    /// Iterates over the faults in one role, each with its entry in the schedule if that is known.
    pub(super) fn in_role(&self, role: Role) -> impl Iterator<Item = (&Logged, Option<&Fault>)> {
        self.all.iter().filter(move |logged| logged.role == role).map(|logged| {
            let timed = self.schedule.faults.iter().find(|timed| timed.id == logged.id);
            (logged, timed.map(|timed| &timed.fault).filter(|fault| FaultClass::of(fault.kind()) == logged.class))
        })
    }

    pub(in crate::impact) fn begin(
        &mut self,
        id: FaultId,
        class: FaultClass,
        scope: &FaultScope,
        processes: &[Process],
        now: Instant,
    ) {
        use FaultClass as Class;
        let role = match class {
            Class::Cut | Class::Flap | Class::RouteLost | Class::LinkDown | Class::LossyLink => Role::Separates,
            Class::SlowLink | Class::Pause | Class::SlowCpu => Role::Slows,
            Class::Kill | Class::Stop | Class::HostCrash | Class::LoseDisk => Role::Stops,
            _ => return,
        };

        let mut hosts = scope.hosts.clone();
        for process in processes.iter().filter(|process| scope.processes.contains(&process.id)) {
            if process.is_server() == (role == Role::Stops) {
                hosts.push(process.host);
            }
        }
        let mut links = scope.links.clone();
        links.sort_unstable();

        let (is_silent, links, answered) = (scope.silent, links.into(), BTreeSet::new());
        self.all.push(Logged { id, role, class, is_silent, links, hosts, from: now, until: Instant::MAX, answered });
    }

    pub(in crate::impact) fn end(&mut self, id: FaultId, now: Instant) {
        for logged in self.all.iter_mut().filter(|it| it.id == id) {
            logged.until = logged.until.min(now);
        }
    }

    /// Notes a broker's response to a client.
    pub(in crate::impact) fn observe(state: &mut State, seen: &Observed) {
        let (partition, replica, waited) = match &seen.what {
            Observation::SendOk { partition, acks, latency, .. } if *acks != Acks::None => (partition, None, *latency),
            Observation::Poll { partition, replica, .. } => (partition, Some(*replica), Span::ZERO),
            _ => return,
        };
        if !state.fault_log.all.iter().any(Logged::is_in_doubt) {
            return;
        }

        let broker = match replica {
            Some(replica) => state.broker(replica),
            None => state.partitions.get(partition).and_then(|known| known.leader),
        };
        if let Some(broker) = broker {
            let (client, broker) = (state.host(seen.process), state.host(broker));
            state.fault_log.on_response(client, broker, waited, seen.at);
        }
    }

    pub(super) fn on_response(&mut self, client: HostId, broker: HostId, waited: Span, now: Instant) {
        for logged in self.all.iter_mut().filter(|it| it.is_in_doubt()) {
            let is_across = logged.has_link((client, broker)) || logged.has_link((broker, client));
            // Packets that were in flight when the fault began still arrive.
            if is_across && logged.from + STALL + waited <= now {
                logged.answered.insert(client);
            }
        }
    }
}

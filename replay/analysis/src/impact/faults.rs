//! The faults of a run so far, and the processes that each of them stopped.

use std::sync::Arc;

use faultline_scenario::deployment::Deployment;
use faultline_scenario::fault::{self, Ports};
use faultline_scenario::netem::Loss;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::units::Share;
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{FaultId, HostId, ProcessId};
use faultline_types::observation::{DownCause, FaultClass, FaultScope};
use faultline_types::process::TERMINATED;
use faultline_types::time::Instant;
use faultline_types::waits::{Connection, Dropped, Facts};

use super::flap::Flap;
use super::parts::{Blamed, CauseParts};
use super::stall::SAMPLE;
use super::state::Absence;
use crate::timeline::faults::ActiveFaults;

/// The faults that keep a process down while they last.
const DOWNTIMES: &[FaultClass] = &[FaultClass::Kill, FaultClass::Stop, FaultClass::HostCrash, FaultClass::LoseDisk];

#[derive(Clone, Debug, Default)]
pub(super) struct Faults {
    all: ChunkedMap<FaultId, Fault>,
    active: ActiveFaults<FaultId>,
    /// Directed pairs of hosts between which no packet passes.
    blocked: ChunkedMap<(HostId, HostId), FaultId>,
    /// The flapping links of the schedule, if that is known.
    flaps: ChunkedMap<FaultId, Flap>,
    /// The time at which one of them next goes up or down.
    next_flap: Option<Instant>,
    /// The faults of the schedule that lose every packet on their links, and so are cuts.
    total_losses: ChunkedSet<FaultId>,
    stops: ChunkedMap<ProcessId, Stop>,
    /// The stop before the latest one.
    earlier_stops: ChunkedMap<ProcessId, Stop>,
    ends: ChunkedMap<FaultId, Instant>,
    /// The cuts of some ports that are not known to have stopped a packet.
    idle: ChunkedSet<FaultId>,
}

#[derive(Clone, Debug)]
pub(super) struct Fault {
    pub(super) class: FaultClass,
    pub(super) text: Arc<str>,
    pub(super) scope: FaultScope,
    pub(super) began: Instant,
}

/// The latest period in which a process did not serve.
#[derive(Clone, Debug)]
pub(super) struct Stop {
    pub(super) absence: Absence,
    pub(super) fault: Option<FaultId>,
    /// The faults that found the process down already, and so postponed its return.
    pub(super) prolonged_by: Vec<FaultId>,
    /// [`Instant::MAX`] while it lasts.
    pub(super) until: Instant,
}

/// Returns the classes of fault that can end a process in this way.
pub(super) fn classes_behind(cause: &DownCause) -> &'static [FaultClass] {
    match cause {
        DownCause::Killed => {
            &[FaultClass::Kill, FaultClass::Stop, FaultClass::Restart, FaultClass::SplitEnsemble, FaultClass::FailBack]
        }
        DownCause::HostCrash => &[FaultClass::HostCrash],
        DownCause::DiskLost => &[FaultClass::LoseDisk],
        DownCause::Exited(reason) if &**reason == TERMINATED => {
            &[FaultClass::Stop, FaultClass::Restart, FaultClass::FailBack]
        }
        DownCause::Exited(_) => &[FaultClass::DiskErrors],
    }
}

fn loses_every_packet(fault: &fault::Fault) -> bool {
    let fault::Fault::Impair { route, netem } = fault else { return false };
    route.ports == Ports::default() && matches!(netem.loss, Loss::Random(loss) if loss.share == Share::ALL)
}

impl Faults {
    /// Notes the periods of the flapping links and the rates of loss, which observations do not show.
    pub(super) fn plan(&mut self, schedule: &Schedule) {
        self.flaps = schedule.faults.iter().filter_map(|timed| Some((timed.id, Flap::of(&timed.fault)?))).collect();
        let total_losses = schedule.faults.iter().filter(|timed| loses_every_packet(&timed.fault));
        self.total_losses = total_losses.map(|timed| timed.id).collect();
    }

    /// Follows the flapping links up to `now`.
    pub(super) fn advance(&mut self, now: Instant) {
        if self.next_flap.is_some_and(|at| at <= now) {
            self.update_blocked(now);
        }
    }

    pub(super) fn begin(&mut self, id: FaultId, fault: Fault, deployment: &Deployment) {
        if DOWNTIMES.contains(&fault.class) {
            let mut processes = fault.scope.processes.clone();
            if fault.class == FaultClass::HostCrash {
                let on_hosts = deployment.processes.iter().filter(|process| fault.scope.hosts.contains(&process.host));
                processes.extend(on_hosts.map(|process| process.id));
            }
            for process in processes {
                if let Some(stop) = self.stops.get_mut(&process).filter(|stop| stop.until == Instant::MAX) {
                    stop.prolonged_by.push(id);
                }
            }
        }

        // A cut of some ports, or of new connections only, may never meet a packet.
        if matches!(fault.class, FaultClass::Cut | FaultClass::Flap) && !fault.scope.silent {
            self.idle.insert(id);
        }

        let now = fault.began;
        self.all.insert(id, fault);
        self.active.begin(id, id);
        self.update_blocked(now);
    }

    pub(super) fn end(&mut self, id: FaultId, now: Instant) {
        self.ends.insert(id, now);
        self.active.end(id);
        self.update_blocked(now);
    }

    pub(super) fn is_any_active(&self) -> bool {
        self.active.values().next().is_some()
    }

    /// Returns whether any fault has begun.
    pub(super) fn has_disturbed(&self) -> bool {
        !self.all.is_empty()
    }

    pub(super) fn is_active(&self, id: FaultId) -> bool {
        self.active.values().any(|active| *active == id)
    }

    /// Returns whether a fault can still do harm. A restart stays active for its whole grace period, long
    /// after the process is back.
    pub(super) fn is_in_effect(&self, id: FaultId) -> bool {
        self.is_active(id) && self.all[&id].class != FaultClass::Restart
    }

    fn update_blocked(&mut self, now: Instant) {
        self.blocked = ChunkedMap::new();
        self.next_flap = None;
        for id in self.active.values() {
            let fault = &self.all[id];
            let blocks = match fault.class {
                FaultClass::Flap => {
                    // Without its periods, the link may be up at any moment.
                    let Some(flap) = self.flaps.get(id) else { continue };
                    let phase = flap.phase(fault.began, now);
                    self.next_flap = Some(self.next_flap.map_or(phase.until, |next| next.min(phase.until)));
                    phase.is_down && fault.scope.silent
                }
                FaultClass::RouteLost => true,
                _ => fault.scope.silent || self.total_losses.contains(id),
            };
            if blocks {
                self.blocked.extend(fault.scope.links.iter().map(|link| (*link, *id)));
            }
        }
    }

    /// Returns a fault that stops all packets between two hosts, in either direction. If each direction has its own, it
    /// is the earlier one, so that the blame does not depend on which end waits.
    pub(super) fn cut(&self, a: HostId, b: HostId) -> Option<FaultId> {
        match (self.blocked.get(&(a, b)), self.blocked.get(&(b, a))) {
            (Some(out), Some(back)) => Some(std::cmp::min_by_key(*out, *back, |id| (self.all[id].began, *id))),
            (out, back) => out.or(back).copied(),
        }
    }

    /// Gives a connection between two hosts the blame that the equivalent two-way cut would get. The packets that a total
    /// loss has dropped count as blocked.
    pub(super) fn connection(&self, mut connection: Connection, hosts: [HostId; 2]) -> Connection {
        if let Some(lost) = connection.lost
            && let Some(id) = lost.by.filter(|id| self.total_losses.contains(id))
        {
            connection.lost = None;
            if connection.blocked.is_none_or(|blocked| blocked.at < lost.at) {
                connection.blocked = Some(Dropped { is_active: self.is_active(id), ..lost });
            }
        }
        if let Some(blocked) = &mut connection.blocked {
            // The network blames the first of several cuts, but a cut drops a packet before any loss can.
            if let Some(loss) = blocked.by.and_then(|cut| self.total_loss_before(cut, hosts, blocked.at)) {
                *blocked = Dropped { by: Some(loss), is_active: self.is_active(loss), ..*blocked };
            }
            blocked.by = blocked.by.map(|id| self.first_of_pair(id));
        }
        connection
    }

    /// Returns the first total loss that began before a cut, and still separated two hosts at the time `at`.
    fn total_loss_before(&self, cut: FaultId, [a, b]: [HostId; 2], at: Instant) -> Option<FaultId> {
        let separates = |id: &FaultId| {
            let has_link = |loss: &Fault| loss.scope.links.contains(&(a, b)) || loss.scope.links.contains(&(b, a));
            self.all.get(id).is_some_and(has_link) && self.ends.get(id).is_none_or(|end| at < *end)
        };
        self.total_losses.iter().copied().take_while(|id| *id < cut).find(separates)
    }

    /// Returns the first of two one-way cuts that are each other's reverse and last equally long; otherwise `id`.
    fn first_of_pair(&self, id: FaultId) -> FaultId {
        let Some(fault) = self.all.get(&id).filter(|fault| fault.class == FaultClass::Cut) else { return id };
        for (other_id, other) in self.all.iter().take_while(|(other_id, _)| **other_id < id) {
            let is_simultaneous = other.began == fault.began && self.ends.get(other_id) == self.ends.get(&id);
            let is_reverse = || fault.scope.links.iter().all(|&(a, b)| other.scope.links.contains(&(b, a)));
            if other.class == FaultClass::Cut && other.scope.silent && is_simultaneous && is_reverse() {
                return *other_id;
            }
        }
        id
    }

    /// Returns the latest fault that separated two hosts, even on some ports only, with the time until which it lasted.
    /// One direction suffices, since TCP needs both.
    pub(super) fn last_cut(&self, a: HostId, b: HostId) -> Option<(FaultId, Instant)> {
        const CUTS: [FaultClass; 4] = [FaultClass::Cut, FaultClass::Flap, FaultClass::LinkDown, FaultClass::RouteLost];
        let separates = |id: &FaultId, fault: &Fault| {
            (CUTS.contains(&fault.class) || self.total_losses.contains(id))
                && [(a, b), (b, a)].iter().any(|link| fault.scope.links.contains(link))
        };
        let (id, _) = self.all.iter().rfind(|(id, fault)| separates(id, fault))?;
        Some((*id, self.ends.get(id).copied().unwrap_or(Instant::MAX)))
    }

    /// Returns the latest fault of one of these classes that acts on a process or its host now.
    pub(super) fn acting(
        &self,
        classes: &[FaultClass],
        process: ProcessId,
        host: HostId,
        now: Instant,
    ) -> Option<FaultId> {
        let acts = |(id, fault): &(&FaultId, &Fault)| {
            classes.contains(&fault.class)
                && (fault.scope.processes.contains(&process) || fault.scope.hosts.contains(&host))
                && (fault.began == now || self.is_active(**id))
        };
        self.all.iter().filter(acts).max_by_key(|(_, fault)| fault.began).map(|(id, _)| *id)
    }

    /// Returns whether the latest of these faults is a stop or a restart.
    pub(super) fn ends_with_stop<'a>(&self, faults: impl IntoIterator<Item = &'a FaultId>) -> bool {
        let latest = faults.into_iter().filter_map(|id| self.all.get(id)).max_by_key(|fault| fault.began);
        latest.is_some_and(|fault| matches!(fault.class, FaultClass::Stop | FaultClass::Restart))
    }

    /// Iterates over the active faults that have set the clock of one of these hosts.
    pub(super) fn of_clocks(&self, hosts: [HostId; 2]) -> impl Iterator<Item = FaultId> {
        self.active.values().copied().filter(move |id| {
            let Fault { class, scope, .. } = &self.all[id];
            *class == FaultClass::ClockStep && hosts.iter().any(|host| scope.hosts.contains(host))
        })
    }

    /// Iterates over the faults of these classes that have begun.
    pub(super) fn of_classes(&self, classes: &[FaultClass]) -> impl Iterator<Item = (FaultId, &Fault)> {
        self.all.iter().filter(|(_, fault)| classes.contains(&fault.class)).map(|(id, fault)| (*id, fault))
    }

    /// Notes the cuts that have stopped a packet between two processes.
    pub(super) fn sample(&mut self, facts: &dyn Facts, deployment: &Deployment, now: Instant) {
        let on = |host| deployment.processes.iter().filter(move |it| it.host == host).map(|it| it.id);
        let stopped_by = |a, b| [(a, b), (b, a)].map(|(from, to)| facts.connection(from, to).blocked?.by);
        self.idle.retain(|id| {
            let is_over = self.ends.get(id).is_some_and(|end| now > *end + SAMPLE);
            let has_hit = |&(from, to): &(HostId, HostId)| {
                on(from).any(|a| on(to).any(|b| stopped_by(a, b).contains(&Some(*id))))
            };
            is_over || !self.all[id].scope.links.iter().any(has_hit)
        });
    }

    /// Iterates over the faults of the network between two hosts that were active at `at`.
    pub(super) fn between(&self, a: HostId, b: HostId, at: Instant) -> impl Iterator<Item = FaultId> {
        let applies = move |(id, fault): &(&FaultId, &Fault)| {
            [(a, b), (b, a)].iter().any(|link| fault.scope.links.contains(link))
                && fault.began <= at
                && self.ends.get(id).is_none_or(|end| *end >= at)
        };
        self.all.iter().filter(applies).map(|(id, _)| *id)
    }

    /// Describes each fault that found no target, and counts the others.
    pub(super) fn misses(&self) -> (Vec<String>, usize) {
        let mut misses = Vec::new();
        for (id, Fault { text, scope, .. }) in &self.all {
            if scope.processes.is_empty() && scope.hosts.is_empty() && scope.links.is_empty() {
                misses.push(format!("{id} {text}"));
            }
        }
        // A later fault can hide what a cut has stopped, so the cuts count only if there is nothing else.
        if misses.len() + self.idle.len() == self.all.len() {
            misses.extend(self.idle.iter().map(|id| format!("{id} {}: it stopped no packet", self.all[id].text)));
        }
        let hits = self.all.len().saturating_sub(misses.len());
        (misses, hits)
    }

    /// Records that a process stopped. One that exits again before it serves is still away because of the first fault.
    pub(super) fn stop(&mut self, process: ProcessId, absence: Absence, fault: Option<FaultId>) {
        let first = self.stops.get(&process).filter(|stop| stop.until == Instant::MAX).and_then(|stop| stop.fault);
        let stop = Stop { absence, fault: fault.or(first), prolonged_by: Vec::new(), until: Instant::MAX };
        let earlier = self.stops.insert(process, stop);
        if let Some(earlier) = earlier.filter(|stop| stop.until != Instant::MAX) {
            self.earlier_stops.insert(process, earlier);
        }
    }

    pub(super) fn resume(&mut self, process: ProcessId, now: Instant) {
        self.stops.entry(process).and_modify(|stop| stop.until = stop.until.min(now));
    }

    pub(super) fn last_stop(&self, process: ProcessId) -> Option<&Stop> {
        self.stops.get(&process)
    }

    /// Returns the fault behind the stop before the latest one, if that stop lasted until `at`.
    pub(super) fn earlier_stopper(&self, process: ProcessId, at: Instant) -> Option<FaultId> {
        self.earlier_stops.get(&process).filter(|stop| stop.until >= at)?.fault
    }

    /// Returns whether a process was down from `deadline` at the latest until the end of a fault.
    pub(super) fn was_down_during(&self, process: ProcessId, deadline: Instant, fault: FaultId) -> bool {
        let Some(stop) = self.stops.get(&process) else { return false };
        let stopper = stop.fault.and_then(|id| self.all.get(&id));
        stopper.is_some_and(|stopper| stopper.began <= deadline)
            && stop.until >= self.ends.get(&fault).copied().unwrap_or(Instant::MAX)
    }

    /// Returns the fault that last stopped a process.
    pub(super) fn stopper(&self, process: ProcessId) -> Option<FaultId> {
        self.stops.get(&process)?.fault
    }

    /// Returns a condition together with the faults behind it.
    pub(super) fn blame(&self, condition: String, faults: impl IntoIterator<Item = FaultId>) -> CauseParts {
        CauseParts { faults: self.described(&mut faults.into_iter()), ..condition.into() }
    }

    pub(super) fn described(&self, faults: &mut dyn Iterator<Item = FaultId>) -> Blamed {
        let mut described = Blamed::new();
        for id in faults {
            if let Some(fault) = self.all.get(&id) {
                described.insert(id, fault.text.clone());
            }
        }
        described
    }
}

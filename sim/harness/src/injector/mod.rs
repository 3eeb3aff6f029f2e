//! Carries out a case's failure.
//!
//! The gap between a commit and the write that it should have waited for is usually a few milliseconds. To hit it, the
//! injector delays an instance's requests, as a slow network would, and drops them if the instance ends meanwhile.

mod rejections;

use std::collections::{BTreeSet, VecDeque};
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use faultline_analysis::timeline::about;
use faultline_audit_core::failure::Kind;
use faultline_gateway::codec::reader::Reader;
use faultline_run::run::live::Reachability;
use faultline_scenario::Scenario;
use faultline_scenario::fault::{Fault, HostSelector, Mode, Place};
use faultline_scenario::schedule::{Planned, Schedule, Timed};
use faultline_types::application::Socket;
use faultline_types::id::BrokerId;
use faultline_types::time::Span;
use kafka_protocol::messages::ApiKey;

use self::rejections::Rejections;
use crate::ledger::Ledger;
use crate::plan::{Case, Failure, InstanceFailure, Settings};
use crate::process::Signal;
use crate::supervisor::{Endpoint, Supervisor};
use crate::world::World;

/// Longest delay of writes before a kill. It exceeds the default `auto.commit.interval.ms` of 5 s.
const WRITE_DELAY: Span = Span::from_secs(6);
/// Delay of writes after SIGTERM. An application that flushes waits for longer than this.
const SHUTDOWN_DELAY: Span = Span::from_secs(2);
/// Longest wait for a commit. It exceeds the longest common interval, Connect's `offset.flush.interval.ms` of 60 s.
const COMMIT_WAIT: Span = Span::from_secs(65);
/// Factor by which the input rate rises before a kill after a commit, so that the kill finds work in progress.
const BURST: u64 = 5;
/// Time for which commits that leave no record behind are let through, in the hope of one that does.
const SEARCH: Span = Span::from_secs(16);
/// Time for which commits may still cover the writes that were answered before a stall.
const IN_FLIGHT: Span = Span::from_secs(1);
/// Length of a baseline with input.
const BASELINE: Span = Span::from_secs(2);

/// The time that a failure took.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Window {
    pub(crate) began: Span,
    pub(crate) ended: Span,
    /// Whether no application could have made progress before the end.
    pub(crate) is_unavoidable: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Injector {
    settings: Arc<Settings>,
    case: Arc<Case>,
    pub(crate) window: Window,
    faults: VecDeque<Timed>,
    /// The incarnation that fails.
    victim: usize,
    /// The victim's requests that are being delayed.
    delayed_apis: &'static [ApiKey],
    delayed: Vec<(Socket, Bytes)>,
    /// The incarnations that have sent those.
    delayed_senders: BTreeSet<usize>,
    /// The time at which the first was delayed, or at which the wait for it ended.
    delayed_since: Option<Span>,
    rejections: Rejections,
    /// Whether the outputs show that a kill after the latest commit would lose nothing.
    pub(crate) is_commit_safe: bool,
    /// The incarnation that has committed records whose results have not reached a broker.
    pub(crate) exposed: Option<usize>,
    /// Whether an instance has been killed during stalled writes.
    has_killed: bool,
    /// Whether a site's failure has been applied to its instances.
    has_followed_site: bool,
    /// Whether the failure has begun.
    pub(crate) has_struck: bool,
    pub(crate) is_over: bool,
}

impl Injector {
    pub(crate) fn new(
        settings: &Arc<Settings>,
        case: &Arc<Case>,
        supervisor: &Supervisor,
        ledger: &Ledger,
        now: Span,
    ) -> Self {
        // An instance without partitions would survive anything.
        let activity = |index: &usize| ledger.processes.get(index).map(|it| (it.last_delivery, it.last_write));
        let victim = supervisor.running().map(|(index, _)| index).max_by_key(activity).unwrap_or(0);
        let has_written = activity(&victim).is_some_and(|(_, last_write)| last_write.is_some());
        let delayed_apis: &[ApiKey] = match case.failure {
            Failure::Instance(InstanceFailure::KilledBeforeCommit) => &[ApiKey::OffsetCommit, ApiKey::EndTxn],
            Failure::Instance(InstanceFailure::KilledAfterCommit | InstanceFailure::Restarted) if has_written => {
                &[ApiKey::Produce]
            }
            Failure::WritesStalled => &[ApiKey::Produce],
            _ => &[],
        };
        let (faults, length) = match &case.failure {
            Failure::Cluster { kind: Kind::RollingRestart, faults, .. } if !faults.is_empty() => {
                (faults.clone(), faults.iter().map(Timed::end).max().unwrap_or_default())
            }
            Failure::Cluster { faults, .. } => {
                let mut faults = faults.clone();
                faults.iter_mut().filter(|it| !it.is_permanent()).for_each(|it| it.duration = settings.failure_length);
                (faults, settings.failure_length)
            }
            Failure::None | Failure::Backlog if settings.input.is_some() => (Vec::new(), BASELINE),
            // A baseline without input lasts as long as a failure, to show whether the application ends by itself.
            _ => (Vec::new(), settings.failure_length),
        };
        Self {
            settings: Arc::clone(settings),
            case: Arc::clone(case),
            exposed: None,
            has_killed: false,
            has_followed_site: false,
            window: Window { began: now, ended: now + length, is_unavoidable: false },
            faults: faults.into(),
            victim,
            delayed_apis,
            delayed: Vec::new(),
            delayed_senders: BTreeSet::new(),
            delayed_since: None,
            is_commit_safe: false,
            rejections: Rejections::new(settings, ledger),
            has_struck: matches!(case.failure, Failure::None | Failure::Backlog),
            is_over: false,
        }
    }

    /// Records that a simulation has begun the faults by itself.
    pub(crate) fn on_scheduled_faults(&mut self, supervisor: &mut Supervisor) {
        supervisor.note(self.window.began, self.case.name.as_str());
        self.has_struck = true;
    }

    /// Returns whether the next step depends on the results below the next commit.
    pub(crate) fn awaits_commit(&self) -> bool {
        match self.case.failure {
            Failure::Instance(InstanceFailure::KilledAfterCommit) => true,
            Failure::WritesStalled => !self.has_killed,
            _ => false,
        }
    }

    /// Returns the factor for the input rate.
    pub(crate) fn load(&self, now: Span) -> u64 {
        let is_armed =
            matches!(self.case.failure, Failure::Instance(InstanceFailure::KilledAfterCommit)) && !self.is_over;
        if is_armed && now < self.window.began + WRITE_DELAY { BURST } else { 1 }
    }

    /// Returns a frame unless it is to be delayed. A connection's later frames wait behind a delayed one.
    pub(crate) fn admit(&mut self, incarnation: usize, socket: Socket, frame: Bytes, now: Span) -> Option<Bytes> {
        let key = Reader(&frame).short();
        let is_victim = incarnation == self.victim || matches!(self.case.failure, Failure::WritesStalled);
        let is_chosen = is_victim && self.delayed_apis.iter().any(|api| Some(*api as i16) == key);
        if !is_chosen && self.delayed.iter().all(|(blocked, _)| *blocked != socket) {
            return Some(frame);
        }
        self.delayed_since.get_or_insert(now);
        self.delayed_senders.insert(incarnation);
        self.delayed.push((socket, frame));
        None
    }

    /// Takes the steps that are due, and returns the frames whose delay has ended. `refuges` has the endpoint on which
    /// each instance restarts after the loss of its site.
    pub(crate) fn advance(
        &mut self,
        world: &mut dyn World,
        supervisor: &mut Supervisor,
        ledger: &Ledger,
        refuges: &[Endpoint],
    ) -> io::Result<Vec<(Socket, Bytes)>> {
        let now = world.elapsed();
        match self.case.failure {
            _ if self.is_over => {}
            Failure::Instance(failure) => return self.fail_instance(failure, world, supervisor, ledger),
            Failure::WritesRejected => {
                self.is_over = self.rejections.advance(world, supervisor, ledger);
                (self.has_struck, self.window.ended) = (!ledger.rejected_topics.is_empty(), now);
            }
            _ if !self.has_struck => {
                if self.strike(supervisor, ledger, now) {
                    return self.advance(world, supervisor, ledger, refuges);
                }
            }
            Failure::WritesStalled if now >= self.window.ended => {
                (self.is_over, self.delayed_apis) = (true, &[]);
                return Ok(std::mem::take(&mut self.delayed));
            }
            Failure::WritesStalled => self.kill_exposed(world, supervisor, ledger)?,
            _ => {
                while let Some(fault) = self.faults.pop_front_if(|fault| self.window.began + fault.at <= now) {
                    world.inject(fault);
                }
                if self.faults.is_empty() && !std::mem::replace(&mut self.has_followed_site, true) {
                    self.follow_site(world, supervisor, refuges)?;
                }
                self.is_over = now >= self.window.ended;
            }
        }
        Ok(Vec::new())
    }

    /// Kills the first instance that commits input while the results are held up, however long it has waited for them.
    fn kill_exposed(&mut self, world: &mut dyn World, supervisor: &mut Supervisor, ledger: &Ledger) -> io::Result<()> {
        // Without an output, only the time of a commit suggests that it covers a held write.
        let has_committed_since = |index: &usize| {
            let process = ledger.processes.get(index).filter(|process| !process.uses_transactions);
            process
                .and_then(|it| it.last_commit)
                .zip(self.delayed_since)
                .is_some_and(|(at, since)| at > since + IN_FLIGHT)
        };
        let mut exposed = self.exposed;
        if !self.settings.has_output() && self.settings.verify.is_some() {
            exposed = supervisor.running().map(|(index, _)| index).find(has_committed_since);
        }

        // An outbox has its input on disk when it commits. Only a kill during a send can show that it forgets a row.
        let is_due = |index: &usize| {
            let has_written = ledger.processes.get(index).is_some_and(|process| process.last_write.is_some());
            !has_written || self.delayed_senders.contains(index) || world.elapsed() >= self.window.began + WRITE_DELAY
        };
        let running =
            exposed.filter(is_due).map(|index| &supervisor.incarnations[index]).filter(|it| it.ended.is_none());
        if let Some(instance) = running.map(|it| it.instance).filter(|_| !self.has_killed) {
            self.has_killed = true;
            supervisor.note(world.elapsed(), format!("instance {instance} commits input while its writes are stalled"));
            supervisor.signal(instance, Signal::Kill, world)?;
        }
        Ok(())
    }

    /// Begins an external failure if a write is in flight or none is to be expected, and returns whether it has.
    fn strike(&mut self, supervisor: &mut Supervisor, ledger: &Ledger, now: Span) -> bool {
        let Window { began, ended, .. } = self.window;
        let is_stalled = matches!(self.case.failure, Failure::WritesStalled);
        if !is_stalled && now < began + WRITE_DELAY && ledger.last_write.is_some_and(|(at, _)| at <= began) {
            return false;
        }
        self.window = Window { began: now, ended: now + (ended - began), is_unavoidable: is_stalled };
        if let (Failure::LeaderIsolated, Some(leader)) = (&self.case.failure, ledger.busy_broker()) {
            let fault = isolation(&self.settings.cluster.scenario, leader);
            self.faults = Schedule::new(Vec::from_iter(fault.map(|it| Planned::new(Span::ZERO, ended - began, it))))
                .faults
                .into();
        }
        supervisor.note(now, self.case.name.as_str());
        self.has_struck = true;
        true
    }

    /// Applies a site's failure to its instances.
    fn follow_site(
        &mut self,
        world: &mut dyn World,
        supervisor: &mut Supervisor,
        refuges: &[Endpoint],
    ) -> io::Result<()> {
        let Settings { instances, input, cluster, .. } = &*self.settings;
        let Failure::Cluster { kind, site, .. } = self.case.failure else { return Ok(()) };
        let inside: Vec<usize> = (0..instances.len()).filter(|index| Some(instances[*index]) == site).collect();
        match kind {
            Kind::SiteLost => {
                for index in inside {
                    supervisor.relocate(index, refuges.get(index).copied(), world)?;
                }
            }
            // The other instances can take over input, but not the traffic that an instance makes itself.
            Kind::SiteIsolated | Kind::OneWayCut => {
                self.window.is_unavoidable = inside.len() >= if input.is_some() { instances.len() } else { 1 };
            }
            // Kafka elects no other leader for a client that cannot reach one.
            Kind::LinkCut => {
                let brokers = || cluster.scenario.cluster.kafka.initial_brokers();
                let is_cut_off = |from| brokers().any(|it| world.reachability(from, it.id) == Reachability::Silent);
                self.window.is_unavoidable = supervisor.running().any(|(_, it)| is_cut_off(it.endpoint));
            }
            _ => {}
        }
        Ok(())
    }

    fn fail_instance(
        &mut self,
        failure: InstanceFailure,
        world: &mut dyn World,
        supervisor: &mut Supervisor,
        ledger: &Ledger,
    ) -> io::Result<Vec<(Socket, Bytes)>> {
        let now = world.elapsed();
        let instance = supervisor.incarnations[self.victim].instance;
        if supervisor.incarnations[self.victim].ended.is_some() {
            (self.is_over, self.window.ended) = (true, now);
            return Ok(Vec::new());
        }
        let waited = now - self.window.began;
        let first_write_wait = if self.delayed_apis.is_empty() { Span::from_secs(1) } else { WRITE_DELAY };
        if waited >= first_write_wait {
            self.delayed_since.get_or_insert(now);
        }
        let last_commit = ledger.processes.get(&self.victim).and_then(|process| process.last_commit);
        let earliest_commit = if self.is_commit_safe { Some(self.window.began + SEARCH) } else { self.delayed_since };
        let signal = match failure {
            InstanceFailure::Paused if now >= self.window.ended => {
                self.is_over = true;
                Some(Signal::Resume)
            }
            _ if self.has_struck => None,
            InstanceFailure::Paused => {
                self.window.is_unavoidable = self.settings.instances.len() == 1 || self.settings.input.is_none();
                Some(Signal::Pause)
            }
            InstanceFailure::Killed => Some(Signal::Kill),
            InstanceFailure::Restarted => self.delayed_since.map(|_| Signal::Terminate),
            InstanceFailure::KilledBeforeCommit if !self.delayed.is_empty() => Some(Signal::Kill),
            InstanceFailure::KilledAfterCommit if earliest_commit.is_some() && last_commit >= earliest_commit => {
                Some(Signal::Kill)
            }
            _ if waited >= COMMIT_WAIT.min(self.settings.timeout).max(SEARCH * 2) => {
                supervisor.note(now, format!("instance {instance} has not committed for {}", about(waited)));
                Some(Signal::Kill)
            }
            _ => None,
        };
        if let Some(signal) = signal {
            self.has_struck = true;
            return supervisor.signal(instance, signal, world).map(|()| Vec::new());
        }
        let delay = if failure == InstanceFailure::Restarted { SHUTDOWN_DELAY } else { WRITE_DELAY };
        if self.delayed_apis == [ApiKey::Produce] && self.delayed_since.is_some_and(|since| now >= since + delay) {
            self.delayed_apis = &[];
            return Ok(std::mem::take(&mut self.delayed));
        }
        Ok(Vec::new())
    }
}

/// Returns the network partition between a broker's host and those of the other servers, if there are any.
pub(crate) fn isolation(cluster: &Scenario, broker: BrokerId) -> Option<Fault> {
    let own = cluster.cluster.kafka.broker(broker)?.host;
    let deployment = cluster.deployment();
    let others: BTreeSet<_> =
        deployment.own().filter(|it| it.is_server() && it.host != own).map(|it| it.host).collect();
    others.first()?;
    let place = |host| Place::Host(HostSelector::Host(host));
    Some(Fault::Partition {
        groups: vec![vec![place(own)], others.into_iter().map(place).collect()],
        mode: Mode::Silent,
    })
}

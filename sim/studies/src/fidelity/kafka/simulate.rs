//! Simulates the rig of a measured Kafka run and reports what the lab would have recorded.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_analysis::verdict::losses::Losses;
use faultline_run::run::Run;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::id::{BrokerId, HostId, ProcessId, TopicPartition};
use faultline_types::observation::{Observation, Observed, ServedState, ZkRole};
use faultline_types::time::{Instant, Span};

use super::clients::{Consumed, Produced};
use super::lab::KafkaRun;
use super::rig;
use super::store::Store;
use super::story::{AfterHeal, Clients, RunEvents, Site};
use crate::fidelity::simulate::{Record, arbitrary, ms, unexpected, watch};

/// Time allowed for recovery after the fault ends, as in the measured runs. The first value applies to faults shorter
/// than [`LONG_FAULT`], the second to longer faults.
const RECOVERY_TIMEOUT: (Span, Span) = (Span::from_secs(240), Span::from_secs(330));
/// See [`RECOVERY_TIMEOUT`].
const LONG_FAULT: Span = Span::from_secs(100);
/// Time the cluster must stay healthy before a run ends, because ISR shrinks that waited for ZooKeeper are written
/// late.
const QUIET: Span = Span::from_secs(7);
/// Period of an idle broker's slowest timer, the check for lagging replicas. A fault begins at a random point of this
/// period.
const PERIOD: Span = Span::from_secs(15);
/// Maximum number of warm-up seeds to try. Each seed has a 1 in 4 chance of making the intended broker the controller.
const START_UPS: u64 = 100;
/// Distance between startup seeds, larger than the number of seeds of a case.
const START_UP_STEP: u64 = 1_000_000;

/// Returns the scenario for a measured run, and seeds with which the recorded broker is the controller when the fault
/// begins.
///
/// # Errors
/// The rig cannot be expressed, or no startup seed makes that broker the controller.
pub fn scenario(run: &KafkaRun, seed: u64) -> Result<(Scenario, Seeds), String> {
    let mut scenario = rig::scenario(run, arbitrary(PERIOD, seed))?;
    let (shared, deployment) = (Arc::new(scenario.clone()), scenario.deployment());
    let wanted = deployment.broker(BrokerId(i32::from(run.controller0)));
    let seeds = (0..START_UPS).map(|attempt| seed + attempt * START_UP_STEP);
    let start_up = seeds.into_iter().find(|start_up| first_controller(&shared, *start_up) == wanted);
    let start_up = start_up.ok_or_else(|| format!("broker {} never becomes the controller", run.controller0))?;
    let hint = format!(" Broker {} is the controller with `--start-up-seed {start_up}`.", run.controller0);
    scenario.description.push_str(&hint);
    Ok((scenario, Seeds { start_up, faults: seed }))
}

/// Returns the process that first becomes the controller.
fn first_controller(scenario: &Arc<Scenario>, start_up: u64) -> Option<ProcessId> {
    let first = std::cell::Cell::new(None);
    Run::new(Arc::clone(scenario), start_up, &Schedule::default()).finish(
        &mut |seen: &Observed| {
            if first.get().is_none() && matches!(seen.what, Observation::ActiveController { active: true }) {
                first.set(Some(seen.process));
            }
        },
        &mut |checkpoint| {
            let over = first.get().is_some() || checkpoint.at >= Instant::ZERO + scenario.phases.warm_up;
            if over { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        },
    );
    first.get()
}

/// Simulates the rig of a measured run and returns the summary of its events.
///
/// # Errors
/// The rig cannot be expressed, the cluster was not healthy when the fault began, or an invariant was violated that no
/// known bug of the measured versions explains.
pub fn story(run: &KafkaRun, seed: u64) -> Result<RunEvents, String> {
    let (scenario, seeds) = scenario(run, seed)?;
    let schedule = Schedule::draw(&scenario, seed);
    let deployment = scenario.deployment();
    let defects = scenario.cluster.zookeeper.defects.union(scenario.cluster.kafka.defects);
    let mut recorder = Recorder::new(&scenario, &deployment, run);
    let finished = watch(Run::new(scenario, seeds, &schedule).beyond_violations(), &mut recorder);
    if recorder.controller_at_fault != deployment.broker(BrokerId(i32::from(run.controller0))) {
        return Err("the intended broker was not the controller when the fault began".to_owned());
    }
    match unexpected(&finished, defects) {
        Some(what) => Err(what),
        None => Ok(recorder.finish()),
    }
}

/// Tracks whether a condition holds, and since when.
#[derive(Clone, Copy, Debug, Default)]
struct Held {
    /// Start of the current period in which it holds, which may precede the fault.
    since: Option<Instant>,
}

impl Held {
    fn set(&mut self, at: Instant, holds: bool) {
        self.since = if holds { self.since.or(Some(at)) } else { None };
    }

    /// Returns the time at which the condition began to hold, in ms after `heal`; 0 if it already held then.
    fn after(self, heal: Instant) -> Option<f64> {
        self.since.map(|since| if since > heal { ms(since - heal) } else { 0.0 })
    }
}

struct Recorder {
    fault: Instant,
    heal: Instant,
    recovery_deadline: Instant,
    partitions: usize,
    brokers: usize,
    /// The role of each ZooKeeper server.
    servers: BTreeMap<ProcessId, Option<ZkRole>>,
    /// Brokers whose ActiveControllerCount is 1. `counted` is the time up to which the sum is accounted for.
    controllers: BTreeSet<ProcessId>,
    counted: Instant,
    controller_at_fault: Option<ProcessId>,
    store: Store,
    /// The partition states that each broker serves to clients.
    served: BTreeMap<ProcessId, BTreeMap<TopicPartition, ServedState>>,
    producers: BTreeMap<ProcessId, (Site, bool, Produced)>,
    consumers: BTreeMap<ProcessId, (Site, Consumed)>,
    losses: Losses,
    quorum: Held,
    all_serve: Held,
    registered: Held,
    one_controller: Held,
    full: Held,
    healthy: Held,
    story: RunEvents,
}

impl Recorder {
    fn new(scenario: &Scenario, deployment: &Deployment, run: &KafkaRun) -> Self {
        let at = scenario.faults.iter().map(|fault| fault.at).max().unwrap_or_default();
        let fault = Instant::ZERO + scenario.phases.warm_up + at;
        let duration = Span::from_ms(run.duration_ms().max(0.0) as u64);
        let heal = fault + duration;
        let site = |host: HostId| Site::ALL[usize::from(scenario.topology.hosts[usize::from(host.0)].site.0)];
        let (mut producers, mut consumers) = (BTreeMap::new(), BTreeMap::new());
        for process in &deployment.processes {
            match &process.kind {
                ProcessKind::Producer { ordinal, .. } => {
                    let patient = ordinal % 2 == 0;
                    producers.insert(process.id, (site(process.host), patient, Produced::default()));
                }
                ProcessKind::Consumer { .. } => {
                    consumers.insert(process.id, (site(process.host), Consumed::default()));
                }
                _ => {}
            }
        }
        Self {
            fault,
            heal,
            recovery_deadline: heal + if duration < LONG_FAULT { RECOVERY_TIMEOUT.0 } else { RECOVERY_TIMEOUT.1 },
            partitions: scenario.workload.all_partitions().count(),
            brokers: scenario.cluster.kafka.brokers.len(),
            servers: deployment.zookeepers().map(|(_, process)| (process, None)).collect(),
            controllers: BTreeSet::new(),
            counted: fault,
            controller_at_fault: None,
            store: Store::default(),
            served: deployment.brokers().map(|(_, process)| (process, BTreeMap::new())).collect(),
            producers,
            consumers,
            losses: Losses::default(),
            quorum: Held::default(),
            all_serve: Held::default(),
            registered: Held::default(),
            one_controller: Held::default(),
            full: Held::default(),
            healthy: Held::default(),
            story: RunEvents { all_started_anew: run.all_started_anew(), ..RunEvents::default() },
        }
    }

    /// Adds the elapsed time to the total for the current sum of ActiveControllerCount.
    fn count_controllers(&mut self, now: Instant) {
        if now > self.counted {
            let past = ms(now - self.counted);
            match self.controllers.len() {
                0 => self.story.no_controller += past,
                1 => {}
                _ => self.story.two_controllers += past,
            }
            self.counted = now;
        }
    }

    fn set_controller(&mut self, at: Instant, broker: ProcessId, active: bool) {
        self.count_controllers(at);
        if active {
            self.controllers.insert(broker);
        } else {
            self.controllers.remove(&broker);
        }
        self.one_controller.set(at, self.controllers.len() == 1);
    }

    fn set_role(&mut self, at: Instant, server: ProcessId, role: Option<ZkRole>) {
        self.servers.insert(server, role);
        let serving = |role: &&Option<ZkRole>| matches!(role, Some(ZkRole::Leading | ZkRole::Following));
        let (count, all) = (self.servers.values().filter(serving).count(), self.servers.len());
        let led = self.servers.values().any(|role| *role == Some(ZkRole::Leading));
        self.quorum.set(at, led && count > all / 2);
        self.all_serve.set(at, led && count == all);
        if at >= self.fault && self.quorum.since.is_none() {
            self.story.quorum_lost.get_or_insert(ms(at - self.fault));
        }
    }

    /// Counts the partitions for which a running broker serves a stale leader or ISR.
    fn stale(&self) -> u64 {
        let is_old = |state: &&ServedState| {
            self.store.state(state.partition).is_some_and(|(leader, isr)| {
                let members = |isr: &[BrokerId]| isr.iter().copied().collect::<BTreeSet<_>>();
                leader != state.leader || members(isr) != members(&state.isr)
            })
        };
        self.served.values().map(|states| states.values().filter(is_old).count() as u64).sum()
    }

    fn written(&self) -> Option<f64> {
        let last = self.producers.values().map(|(.., produced)| produced.written(self.partitions));
        let last = last.collect::<Option<Vec<_>>>()?.into_iter().max()?;
        Some(ms(last - self.heal))
    }

    fn after_heal(&self) -> AfterHeal {
        AfterHeal {
            zookeeper_quorum: self.quorum.after(self.heal),
            zookeeper_all: self.all_serve.after(self.heal),
            brokers_registered: self.registered.after(self.heal),
            one_controller: self.one_controller.after(self.heal),
            isr_full: self.full.after(self.heal),
            all_partitions_written: self.written(),
        }
    }

    fn finish(mut self) -> RunEvents {
        self.story.after_heal = self.after_heal();
        self.story.recovered = self.story.after_heal.everything().is_some();
        self.story.znodes = self.store.since;
        self.story.stale = Some(self.stale());
        self.story.missing = Some(self.losses.count());
        let mut clients: BTreeMap<Site, Clients> = BTreeMap::new();
        for (site, patient, produced) in self.producers.into_values() {
            let clients = clients.entry(site).or_default();
            *(if patient { &mut clients.patient } else { &mut clients.impatient }) = produced.into_events();
        }
        for (site, consumed) in self.consumers.into_values() {
            clients.entry(site).or_default().consumer_outage_ms = ms(consumed.outage);
        }
        self.story.clients = clients;
        self.story
    }
}

impl Record for Recorder {
    fn observe(&mut self, seen: &Observed) {
        self.losses.observe(seen);
        let (at, process) = (seen.at, seen.process);
        match &seen.what {
            // Ignore the replayed earlier fault, if any.
            Observation::FaultBegin { .. } if at >= self.fault => {
                // Several faults begin together when all processes are killed.
                self.controller_at_fault = self.controller_at_fault.or_else(|| self.controllers.first().copied());
                self.store.begin();
            }
            Observation::Down { .. } => {
                if self.servers.contains_key(&process) {
                    self.set_role(at, process, None);
                } else if let Some(states) = self.served.get_mut(&process) {
                    states.clear();
                    self.set_controller(at, process, false);
                }
            }
            Observation::ZkRole { role, .. } => self.set_role(at, process, Some(*role)),
            Observation::ActiveController { active } => self.set_controller(at, process, *active),
            Observation::ZkApply { txn, .. } => {
                self.store.apply(txn);
                self.registered.set(at, self.store.has_registered(self.brokers));
                self.full.set(at, self.store.is_full(self.partitions, self.brokers));
            }
            Observation::MetadataServed { states } => {
                let served = self.served.entry(process).or_default();
                served.extend(states.iter().map(|state| (state.partition, state.clone())));
            }
            Observation::SendOk { partition, .. } => {
                if let Some((.., produced)) = self.producers.get_mut(&process) {
                    produced.acknowledged(at, *partition, (self.fault, self.heal));
                }
            }
            Observation::SendFail { error, .. } | Observation::SendUnknown { error, .. } => {
                if let Some((.., produced)) = self.producers.get_mut(&process) {
                    produced.failed(at, &format!("{error:?}"), self.fault);
                }
            }
            Observation::Poll { .. } => {
                if let Some((_, consumed)) = self.consumers.get_mut(&process) {
                    consumed.polled(at, self.fault);
                }
            }
            _ => {}
        }
    }

    fn is_over(&mut self, now: Instant) -> bool {
        if now <= self.heal {
            return false;
        }
        self.count_controllers(now);
        let read = self.consumers.values().all(|(_, consumed)| consumed.has_read_since(self.heal));
        self.healthy.set(now, read && self.after_heal().everything().is_some());
        now >= self.healthy.since.map_or(self.recovery_deadline, |since| since + QUIET)
    }
}

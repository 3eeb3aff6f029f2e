//! Simulates the rig of a measured KRaft run and records its events.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use faultline_run::run::Run;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Process, ProcessKind};
use faultline_scenario::fault::{Fault, HostSelector, Place, ProcessSelector};
use faultline_scenario::schedule::Schedule;
use faultline_types::id::{BrokerId, ProcessId, TopicPartition};
use faultline_types::kafka::kraft::records::Record as Metadata;
use faultline_types::observation::{Observation, Observed, QuorumRole};
use faultline_types::time::{Instant, Span};

use super::lab::{KraftRun, site};
use super::metrics::{Event, RunEvents, measure};
use super::rig::{self, MOVE, OBSERVATION_PERIOD};
use crate::fidelity::metrics::Measures;
use crate::fidelity::simulate::{Record, arbitrary, ms, unexpected, watch};

/// Heartbeat interval of a broker. A fault begins at a random point of this interval.
const HEARTBEAT: Span = Span::from_secs(2);
/// Maximum number of times the leadership is moved.
const MAX_MOVES: u32 = 8;
/// The site that has a controller and no brokers.
const WITNESS: u16 = 2;

/// Returns the scenario for a measured run. If the quorum leader is at the site without brokers, the leadership is
/// moved before the WAN is partitioned, as it was in the lab.
///
/// # Errors
/// The rig cannot be expressed, or the quorum has no leader.
pub fn scenario(run: &KraftRun, seed: u64) -> Result<Scenario, String> {
    for moves in 0..MAX_MOVES {
        let leader = leader(rig::scenario(run, moves, None)?, moves, seed)?;
        if site(leader.0) != WITNESS || run.is_killed() || site(run.leader_before) == WITNESS {
            return rig::scenario(run, moves, Some((leader, arbitrary(HEARTBEAT, seed))));
        }
    }
    Err("the quorum leader stays at the site without brokers, however often it is restarted".to_owned())
}

/// Returns the quorum leader after the given number of leadership moves. The result does not depend on later faults.
fn leader(scenario: Scenario, moves: u32, seed: u64) -> Result<BrokerId, String> {
    let ready = Instant::ZERO + scenario.phases.warm_up + MOVE.1 * u64::from(moves);
    let controllers: BTreeMap<ProcessId, BrokerId> =
        scenario.deployment().controllers().map(|(node, process)| (process, node)).collect();
    let mut leader = None;
    let schedule = Schedule::draw(&scenario, seed);
    Run::new(scenario, seed, &schedule).finish(
        &mut |seen: &Observed| {
            if seen.at <= ready && matches!(seen.what, Observation::QuorumRole { role: QuorumRole::Leader, .. }) {
                leader = controllers.get(&seen.process).copied();
            }
        },
        &mut |checkpoint| if checkpoint.at > ready { ControlFlow::Break(()) } else { ControlFlow::Continue(()) },
    );
    leader.ok_or_else(|| "the quorum has no leader".to_owned())
}

/// Simulates the rig of a measured run and computes its metrics.
///
/// # Errors
/// The rig cannot be expressed, or an invariant was violated that no known bug of the measured version explains.
pub fn measures(run: &KraftRun, seed: u64) -> Result<Measures, String> {
    let scenario = scenario(run, seed)?;
    let schedule = Schedule::draw(&scenario, seed);
    let defects = scenario.defects();
    let mut recorder = Recorder::new(&scenario, run.has_survivor())?;
    let finished = watch(Run::new(scenario, seed, &schedule).beyond_violations(), &mut recorder);
    match unexpected(&finished, defects) {
        Some(what) => Err(what),
        None => Ok(measure(&recorder.finish())),
    }
}

struct Recorder {
    fault: Instant,
    heal: Instant,
    controllers: BTreeMap<ProcessId, BrokerId>,
    /// The producer next to the brokers that are not cut off.
    client: Option<ProcessId>,
    /// Time of its last acknowledgement. `answered` has the same for each partition.
    last_contact: Option<Instant>,
    answered: BTreeMap<TopicPartition, Instant>,
    gaps: BTreeMap<TopicPartition, f64>,
    /// Offset up to which metadata records were processed; every controller reports each of them.
    read: u64,
    run_events: RunEvents,
}

impl Recorder {
    fn new(scenario: &Scenario, has_survivor: bool) -> Result<Self, String> {
        let last = scenario.faults.last().ok_or("the rig has no fault")?;
        let fault = Instant::ZERO + scenario.phases.warm_up + last.at;
        let places = match &last.fault {
            Fault::Cut { route, .. } => &route.from[..],
            _ => &[],
        };
        let deployment = scenario.deployment();
        let is_cut_off = |process: &Process| {
            places.iter().any(|place| match place {
                Place::Site(site) => scenario.topology.hosts[usize::from(process.host.0)].site == *site,
                Place::Host(HostSelector::Of(ProcessSelector::Broker(id))) => {
                    matches!(process.kind, ProcessKind::Broker { broker } if broker == *id)
                }
                Place::Host(_) => false,
            })
        };
        let survives = |process: &&Process| {
            has_survivor && matches!(process.kind, ProcessKind::Producer { .. }) && !is_cut_off(process)
        };
        let cut_off = deployment.processes.iter().filter_map(|process| match process.kind {
            ProcessKind::Broker { broker } if is_cut_off(process) => Some(broker.0),
            _ => None,
        });
        Ok(Self {
            fault,
            heal: fault + last.duration,
            controllers: deployment.controllers().map(|(node, process)| (process, node)).collect(),
            client: deployment.processes.iter().find(survives).map(|process| process.id),
            last_contact: None,
            answered: BTreeMap::new(),
            gaps: BTreeMap::new(),
            read: 0,
            run_events: RunEvents {
                is_killed: matches!(last.fault, Fault::Kill { .. }),
                cut_off: cut_off.collect(),
                heal: ms(last.duration),
                ..RunEvents::default()
            },
        })
    }

    fn note(&mut self, at: Instant, event: Event) {
        if at >= self.fault {
            self.run_events.events.push((ms(at - self.fault), event));
        } else if let Event::Role { node, epoch, leads: true } = event {
            (self.run_events.leader, self.run_events.epoch) = (node, epoch);
        }
    }

    /// Returns the time without an acknowledgement, if it overlaps the fault.
    fn gap(&self, since: Option<Instant>, at: Instant) -> Option<f64> {
        since.filter(|since| at > self.fault && *since < self.heal).map(|since| ms(at - since))
    }

    fn answer(&mut self, at: Instant, partition: TopicPartition) {
        let last_contact = self.last_contact.replace(at);
        if let Some(gap) = self.gap(last_contact, at) {
            self.run_events.silence = Some(self.run_events.silence.map_or(gap, |longest| longest.max(gap)));
        }
        let before = self.answered.insert(partition, at);
        if let Some(gap) = self.gap(before, at) {
            let longest = self.gaps.entry(partition).or_default();
            *longest = longest.max(gap);
        }
    }

    fn finish(mut self) -> RunEvents {
        let mut gaps: Vec<f64> = self.gaps.into_values().collect();
        gaps.sort_by(f64::total_cmp);
        self.run_events.gap = gaps.get(gaps.len() / 2).copied();
        self.run_events
    }
}

impl Record for Recorder {
    fn observe(&mut self, seen: &Observed) {
        let node = self.controllers.get(&seen.process).map(|node| node.0);
        match (&seen.what, node) {
            (Observation::QuorumRole { role, epoch, .. }, Some(node)) => {
                self.note(seen.at, Event::Role { node, epoch: *epoch, leads: *role == QuorumRole::Leader });
            }
            (Observation::ActiveController { active: true }, Some(node)) => self.note(seen.at, Event::Active(node)),
            (Observation::MetadataCommitted { base_offset, records, .. }, _) if *base_offset >= self.read => {
                self.read = base_offset + records.len() as u64;
                for record in records.iter() {
                    match record {
                        Metadata::BrokerChange { broker, fenced: Some(true), .. } => {
                            self.note(seen.at, Event::Fenced(broker.0));
                        }
                        Metadata::BrokerChange { broker, fenced: Some(false), .. } => {
                            self.note(seen.at, Event::Admitted(broker.0));
                        }
                        _ => {}
                    }
                }
            }
            (Observation::SendOk { partition, .. }, _) if Some(seen.process) == self.client => {
                self.answer(seen.at, *partition);
            }
            _ => {}
        }
    }

    fn is_over(&mut self, now: Instant) -> bool {
        now >= self.heal + OBSERVATION_PERIOD
    }
}

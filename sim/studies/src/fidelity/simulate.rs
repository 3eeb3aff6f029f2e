//! Simulates the rig of a measured ZooKeeper run and records its events.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_cluster::zk::session_client::write_path;
use faultline_run::run::{Finished, Run};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::{Deployment, ProcessKind};
use faultline_scenario::schedule::Schedule;
use faultline_types::defect::Defects;
use faultline_types::id::ProcessId;
use faultline_types::observation::{Observation, Observed, ZkClientState, ZkRole};
use faultline_types::time::{Instant, Span};
use faultline_types::zk::protocol::{TxnBody, ZkError};

use super::lab::LabRun;
use super::rig;
use super::story::{Role, RunEvents, SessionEvents, Side};

/// Time allowed for recovery after the fault ends, as in the measured runs.
const RECOVERY_TIMEOUT: Span = Span::from_secs(155);
/// Time for which the measured runs continued after recovery.
const AFTERWARDS: Span = Span::from_secs(5);
/// A client counts as writing if it issued a successful write within this time.
const RECENT_WRITE_WINDOW: Span = Span::from_ms(1_500);

/// Returns the scenario for a measured run. The fault begins at the same offset within the leader's tick as in the
/// measured run, or at an arbitrary offset if none was recorded. The time at which the leader starts serving depends on
/// the seed but not on later faults, so the warm-up is run first to find that time.
///
/// # Errors
/// The rig cannot be expressed.
pub fn scenario(run: &LabRun, seed: u64) -> Result<Scenario, String> {
    let early = rig::scenario(run, Span::ZERO)?;
    let tick = early.cluster.zookeeper.config.tick();
    let Some(measured) = run.led_since() else { return rig::scenario(run, arbitrary(tick, seed)) };
    let start = Instant::ZERO + early.phases.warm_up;
    let mut led_since = Instant::ZERO;
    Run::new(early, seed, &Schedule::default()).finish(
        &mut |seen: &Observed| {
            if matches!(seen.what, Observation::ZkRole { role: ZkRole::Leading, .. }) {
                led_since = seen.at;
            }
        },
        &mut |checkpoint| if checkpoint.at >= start { ControlFlow::Break(()) } else { ControlFlow::Continue(()) },
    );
    let ahead = Span::from_us((measured * 1_000.0) as u64).as_ns() % tick.as_ns();
    let now = (start - led_since).as_ns() % tick.as_ns();
    rig::scenario(run, Span::from_ns((ahead + tick.as_ns() - now) % tick.as_ns()))
}

/// Returns an offset within `tick`. Offsets are spread evenly and without pattern over the seeds (multiples of the
/// golden ratio modulo one).
pub(super) fn arbitrary(tick: Span, seed: u64) -> Span {
    const GOLDEN: u64 = 618_034;
    tick.scaled(seed * GOLDEN % 1_000_000, 1_000_000)
}

/// Simulates the rig of a measured run and returns the summary of its events.
///
/// # Errors
/// The rig cannot be expressed, the intended server was not the leader when the fault began, or an invariant was
/// violated.
pub fn story(run: &LabRun, seed: u64) -> Result<RunEvents, String> {
    let scenario = scenario(run, seed)?;
    let schedule = Schedule::draw(&scenario, seed);
    let deployment = scenario.deployment();
    let defects = scenario.cluster.zookeeper.defects;
    let mut recorder = Recorder::new(&scenario, &deployment, run);
    let finished = watch(Run::new(scenario, seed, &schedule), &mut recorder);
    if recorder.leader_at_fault != Some(recorder.story.leader) {
        return Err("the intended server was not the leader when the fault began".to_owned());
    }
    match unexpected(&finished, defects) {
        Some(what) => Err(what),
        None => Ok(recorder.finish()),
    }
}

/// Records the events of a run and decides when it can end.
pub(super) trait Record {
    /// Records an observation.
    fn observe(&mut self, seen: &Observed);

    /// Returns whether the run can end: the system has been healthy for long enough, or failed to recover in time.
    fn is_over(&mut self, now: Instant) -> bool;
}

/// Runs until the recorder ends the run.
pub(super) fn watch(run: Run, recorder: &mut impl Record) -> Finished {
    let recorder = RefCell::new(recorder);
    run.finish(&mut |seen: &Observed| recorder.borrow_mut().observe(seen), &mut |checkpoint| {
        let over = recorder.borrow_mut().is_over(checkpoint.at);
        if over { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    })
}

/// Returns the first invariant violation that indicates an error in the models, if any.
pub(super) fn unexpected(finished: &Finished, defects: Defects) -> Option<String> {
    // An expected violation may have come first.
    let broken = finished.judgement.broken().filter(|(invariant, _)| !is_expected(invariant, defects));
    let (invariant, violation) = broken.min_by_key(|(_, violation)| violation.at)?;
    Some(format!("invariant {invariant} was violated: {}", violation.what))
}

/// Returns whether a violation is expected. Liveness violations are expected, because liveness is what these runs
/// measure. Violations caused by known bugs of the measured version are expected too.
fn is_expected(invariant: &str, defects: Defects) -> bool {
    invariant.starts_with("L-") || defects.iter().any(|defect| defect.facts().laws.contains(&invariant))
}

/// Builds a run's summary from its observations.
struct Recorder {
    fault: Instant,
    heal: Instant,
    /// The time at which the lab would have recorded the end of the fault.
    heal_recorded: Instant,
    kills: bool,
    /// The index of each server, by process.
    servers: BTreeMap<ProcessId, usize>,
    clients: BTreeMap<ProcessId, Client>,
    serving: Vec<Option<ZkRole>>,
    leader: Option<usize>,
    leader_at_fault: Option<usize>,
    /// Paths that some server knows to be committed.
    committed: BTreeSet<Arc<str>>,
    healthy_since: Option<Instant>,
    story: RunEvents,
}

/// A client application and its results.
struct Client {
    name: Arc<str>,
    side: Side,
    last_ok: Option<Instant>,
    /// Time at which the last successful write was issued.
    last_began: Instant,
    acknowledged: Vec<u64>,
    unknown: Vec<u64>,
    session: SessionEvents,
}

impl Recorder {
    fn new(scenario: &Scenario, deployment: &Deployment, run: &LabRun) -> Self {
        let fault = Instant::ZERO + scenario.phases.warm_up + scenario.faults[0].at;
        let heal = fault + scenario.faults[0].duration;
        let near = run.leader_site().to_lowercase();
        let mut clients = BTreeMap::new();
        for process in &deployment.processes {
            if let ProcessKind::Session { config } = &process.kind {
                let far = scenario.topology.site_name_of(process.host) != near;
                let local = config.servers.len() < scenario.cluster.zookeeper.servers.len();
                // If one site holds every server, both of its clients have the same server list. Treat the second
                // client as the local one.
                let local = local || clients.values().any(|client: &Client| client.side == Side { far, local });
                clients.insert(process.id, Client::new(&process.name, Side { far, local }));
            }
        }
        let servers: BTreeMap<ProcessId, usize> =
            deployment.zookeepers().enumerate().map(|(index, (_, process))| (process, index)).collect();
        let story = RunEvents {
            far: run.servers().iter().map(|(_, site)| *site != run.leader_site()).collect(),
            leader: run.leader(),
            heal: ms(heal - fault),
            paused: run.pauses(),
            ..RunEvents::default()
        };
        Self {
            fault,
            heal,
            heal_recorded: heal - Span::from_us((run.heal_recorded_early_ms() * 1_000.0) as u64),
            kills: run.kills(),
            serving: vec![None; servers.len()],
            servers,
            clients,
            leader: None,
            leader_at_fault: None,
            committed: BTreeSet::new(),
            healthy_since: None,
            story,
        }
    }

    fn finish(mut self) -> RunEvents {
        self.story.recovered = self.healthy_since.is_some();
        assert!(!self.kills || self.story.roles.iter().any(|(.., role)| *role == Role::Down));
        for client in self.clients.into_values() {
            let (side, session) = client.finish(&self.committed, self.story.recovered);
            self.story.sessions.insert(side, session);
        }
        self.story
    }
}

impl Record for Recorder {
    fn observe(&mut self, seen: &Observed) {
        let faulty = seen.at >= self.fault;
        match &seen.what {
            Observation::FaultBegin { .. } => self.leader_at_fault = self.leader,
            Observation::ZkRole { role, .. } => {
                let Some(&server) = self.servers.get(&seen.process) else { return };
                self.serving[server] = Some(*role);
                if *role == ZkRole::Leading {
                    self.leader = Some(server);
                }
                if faulty {
                    let role = logged_role(*role).map(|role| (ms(seen.at - self.fault), server, role));
                    self.story.roles.extend(role);
                }
            }
            Observation::Down { .. } => {
                let Some(&server) = self.servers.get(&seen.process) else { return };
                self.serving[server] = None;
                if faulty {
                    self.story.roles.push((ms(seen.at - self.fault), server, Role::Down));
                }
            }
            Observation::ZkSessionExpiring { .. } if faulty => self.story.expiring.push(ms(seen.at - self.fault)),
            Observation::ZkApply { txn, .. } => {
                if let TxnBody::Create { path, .. } = &txn.body {
                    self.committed.insert(path.clone());
                }
            }
            Observation::ZkClient { state, .. } => {
                let Some(client) = self.clients.get_mut(&seen.process) else { return };
                client.session.expired += u64::from(*state == ZkClientState::Expired);
                if faulty && *state == ZkClientState::Disconnected {
                    client.session.disconnected.get_or_insert(ms(seen.at - self.fault));
                }
            }
            Observation::ZkWrite { number, took, error, .. } => {
                if let Some(client) = self.clients.get_mut(&seen.process) {
                    client.wrote(seen.at, self.heal_recorded, (*number, *took), *error);
                }
            }
            _ => {}
        }
    }

    fn is_over(&mut self, now: Instant) -> bool {
        if now < self.heal + Span::from_secs(1) {
            return false;
        }
        let leading = self.serving.iter().filter(|role| **role == Some(ZkRole::Leading)).count();
        let serving = self.serving.iter().all(|role| matches!(role, Some(ZkRole::Leading | ZkRole::Following)));
        let writing = self
            .clients
            .values()
            .all(|client| client.last_began > self.heal && now.since(client.last_began) < RECENT_WRITE_WINDOW);
        if self.healthy_since.is_none() && serving && leading == 1 && writing {
            self.healthy_since = Some(now);
        }
        now >= self.healthy_since.map_or(self.heal + RECOVERY_TIMEOUT, |since| since + AFTERWARDS)
    }
}

impl Client {
    fn new(name: &str, side: Side) -> Self {
        Self {
            name: name.into(),
            side,
            last_ok: None,
            last_began: Instant::ZERO,
            acknowledged: Vec::new(),
            unknown: Vec::new(),
            session: SessionEvents::default(),
        }
    }

    fn wrote(&mut self, at: Instant, heal: Instant, (number, took): (u64, Span), error: Option<ZkError>) {
        match error {
            None => {
                self.acknowledged.push(number);
                self.last_began = Instant::ZERO + (at - (Instant::ZERO + took));
                if let Some(last) = self.last_ok.replace(at) {
                    let gap = ms(at - last);
                    self.session.longest_gap = Some(self.session.longest_gap.map_or(gap, |longest| longest.max(gap)));
                }
                if at >= heal {
                    self.session.first_contact.get_or_insert(ms(at - heal));
                }
            }
            Some(ZkError::ConnectionLoss) => self.unknown.push(number),
            Some(_) => {}
        }
    }

    /// Returns the client's results, given the committed paths. An ensemble that did not recover cannot be queried.
    fn finish(mut self, committed: &BTreeSet<Arc<str>>, recovered: bool) -> (Side, SessionEvents) {
        let holds = |number: &&u64| committed.contains(&write_path(&self.name, **number));
        self.session.unknown = self.unknown.len() as u64;
        if recovered {
            self.session.unknown_applied = Some(self.unknown.iter().filter(holds).count() as u64);
            let lost = self.acknowledged.iter().filter(|number| !holds(number)).count();
            self.session.lost = Some(lost as u64);
        }
        (self.side, self.session)
    }
}

/// Returns the role that the lab would have logged. A leader logs its election and the start of serving, but nothing in
/// between.
fn logged_role(role: ZkRole) -> Option<Role> {
    match role {
        ZkRole::Looking => Some(Role::Looking),
        ZkRole::Electing => Some(Role::Elected),
        ZkRole::Synchronizing => None,
        ZkRole::Leading => Some(Role::Leading),
        ZkRole::Following => Some(Role::Following),
    }
}

pub(super) fn ms(span: Span) -> f64 {
    span.as_ns() as f64 / 1e6
}

#[test]
fn only_violations_explained_by_a_known_bug_of_the_release_are_expected() {
    let retained = Defects::NONE.with(faultline_types::defect::Defect::SyncThreadSurvivesShutdown);
    assert!(is_expected("Z-HONEST-ZXID", retained) && !is_expected("Z-HONEST-ZXID", Defects::NONE));
    assert!(!is_expected("Z-COMMITTED-MONOTONIC", retained));
    assert!(is_expected("L-ZK-QUORUM", Defects::NONE));
}

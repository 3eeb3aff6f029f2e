//! The cluster's state at a point in time, derived from observations: faults, leaders, ISRs and sessions.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;

use faultline_analysis::timeline::many;
use faultline_analysis::timeline::metadata::is_step;
use faultline_analysis::timeline::topics::TopicNames;
use faultline_cluster::node::Node;
use faultline_engine::kernel::{Observer, Simulation, Unacknowledged};
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_types::id::{ClusterId, FaultId, ProcessId, SessionId, TopicPartition, Zxid};
use faultline_types::observation::{Observation, Observed, ZkClientState, ZkRole};
use faultline_types::time::{Instant, Span};

use super::guest_board::GuestBoard;
use super::replica_set::{ReplicaSet, partition_name};

/// Maximum number of lines per kind; the rest are counted.
const MAX_LINES: usize = 40;

/// Tracks the state that an operator would look up. Cheap to clone until either copy is modified.
#[derive(Clone, Debug)]
pub struct Board {
    deployment: Arc<Deployment>,
    topics: TopicNames,
    faults: BTreeMap<FaultId, (Instant, Arc<str>)>,
    steps: BTreeMap<FaultId, (Instant, Arc<str>)>,
    controllers: BTreeMap<ProcessId, i32>,
    newest_controller: i32,
    zookeepers: BTreeMap<ProcessId, Server>,
    sessions: BTreeMap<ProcessId, (ZkClientState, SessionId)>,
    partitions: BTreeMap<(ClusterId, TopicPartition), ReplicaSet>,
    paused: BTreeMap<ProcessId, Instant>,
    guests: GuestBoard,
    /// Whether ZooKeeper's servers are only polled for their roles.
    is_polled: bool,
}

#[derive(Clone, Debug)]
struct Server {
    role: ZkRole,
    epoch: u32,
    last_zxid: Zxid,
}

impl Observer for Board {
    fn observe(&mut self, seen: &Observed) {
        let who = seen.process;
        match &seen.what {
            Observation::FaultBegin { fault, name, text, .. } => {
                let active = if is_step(name) { &mut self.steps } else { &mut self.faults };
                active.insert(*fault, (seen.at, text.clone()));
            }
            Observation::FaultEnd { fault } => {
                self.faults.remove(fault);
                self.steps.remove(fault);
            }
            Observation::Down { .. } => self.on_down(who, &seen.what),
            Observation::Guest { report } => self.guests.on_report(who, report, seen.at),
            Observation::Pause => {
                self.paused.insert(who, seen.at);
            }
            Observation::Resume => {
                self.paused.remove(&who);
            }
            Observation::ControllerBegin { epoch } => {
                self.controllers.insert(who, *epoch);
                self.newest_controller = self.newest_controller.max(*epoch);
            }
            Observation::ControllerEnd { .. } | Observation::ActiveController { active: false } => {
                self.controllers.remove(&who);
            }
            Observation::ZkClient { state, session } => {
                self.sessions.insert(who, (*state, *session));
            }
            what => {
                self.on_zookeeper(who, what);
                self.on_replica(who, what);
            }
        }
    }
}

impl Board {
    /// Creates an empty board.
    pub fn new(deployment: Arc<Deployment>) -> Self {
        Self {
            deployment,
            topics: TopicNames::default(),
            faults: BTreeMap::new(),
            steps: BTreeMap::new(),
            controllers: BTreeMap::new(),
            newest_controller: 0,
            zookeepers: BTreeMap::new(),
            sessions: BTreeMap::new(),
            partitions: BTreeMap::new(),
            paused: BTreeMap::new(),
            guests: GuestBoard::default(),
            is_polled: false,
        }
    }

    /// Supplies the names of topics.
    #[must_use]
    pub fn with_topics(self, topics: TopicNames) -> Self {
        Self { topics, ..self }
    }

    /// Leaves out the state that is not observed, if the run is one of whole Kafka.
    pub(crate) fn of_scenario(self, scenario: &Scenario) -> Self {
        Self { is_polled: crate::hosted::is_whole(scenario), ..self }
    }

    fn on_down(&mut self, who: ProcessId, what: &Observation) {
        self.controllers.remove(&who);
        self.sessions.remove(&who);
        self.paused.remove(&who);
        self.zookeepers.remove(&who);
        self.guests.forget(who);
        for partition in self.partitions.values_mut() {
            partition.observe(who, what);
        }
    }

    fn on_zookeeper(&mut self, who: ProcessId, what: &Observation) {
        match what {
            Observation::ZkRole { role, epoch, last_zxid } => {
                self.zookeepers.insert(who, Server { role: *role, epoch: *epoch, last_zxid: *last_zxid });
            }
            Observation::ZkLog { zxid, .. }
            | Observation::ZkReset { zxid, .. }
            | Observation::ZkTruncate { zxid, .. } => {
                if let Some(server) = self.zookeepers.get_mut(&who) {
                    server.last_zxid = *zxid;
                }
            }
            Observation::ZkApply { txn, .. } => {
                if let Some(server) = self.zookeepers.get_mut(&who) {
                    server.last_zxid = server.last_zxid.max(txn.zxid);
                }
            }
            _ => {}
        }
    }

    fn on_replica(&mut self, who: ProcessId, what: &Observation) {
        let Some((process, partition)) = self.deployment.process(who).zip(ReplicaSet::partition_of(what)) else {
            return;
        };
        let key = (process.cluster, partition);
        let state = self.partitions.entry(key).or_default();
        state.observe(who, what);
        if state.replicas.is_empty() {
            self.partitions.remove(&key);
        }
    }

    /// Formats the state, with times relative to `start`.
    pub fn text(&self, sim: &Simulation<Node>, start: Instant) -> String {
        let mut out = String::new();
        let name = |id: ProcessId| self.deployment.name(id);
        for (fault, (since, text)) in &self.faults {
            let _ = writeln!(out, "  fault        {fault} since {}: {text}", moment(*since, start));
        }
        if self.faults.is_empty() {
            out.push_str("  fault        none\n");
        }
        for (step, (since, text)) in &self.steps {
            let _ = writeln!(out, "  step         {step} since {}: {text}", moment(*since, start));
        }

        let controllers: Vec<_> =
            self.controllers.iter().map(|(who, epoch)| format!("{} (epoch {epoch})", name(*who))).collect();
        let controllers = if controllers.is_empty() { "none".to_owned() } else { controllers.join(", ") };
        if self.deployment.brokers().next().is_some() {
            let _ = writeln!(out, "  controller   {controllers}; newest epoch {}", self.newest_controller);
        }

        for (_, who) in self.deployment.zookeepers() {
            let state = match self.zookeepers.get(&who) {
                Some(Server { role, .. }) if self.is_polled => format!("{role:?}").to_lowercase(),
                Some(Server { role, epoch, last_zxid }) => {
                    format!("{:?}, epoch {epoch}, last zxid {last_zxid}", role).to_lowercase()
                }
                None if sim.is_up(who) => "started".to_owned(),
                None => "down".to_owned(),
            };
            let _ = writeln!(out, "  zookeeper    {:<10} {state}", name(who));
        }

        self.processes(&mut out, sim, start);
        self.guests.write(&mut out, &self.deployment, start);
        self.partitions(&mut out);
        connections(&mut out, &sim.unacknowledged(), sim.now(), &self.deployment);
        out
    }

    fn processes(&self, out: &mut String, sim: &Simulation<Node>, start: Instant) {
        for process in &self.deployment.processes {
            let who = process.id;
            let name = &process.name;
            if let Some(since) = self.paused.get(&who) {
                let _ = writeln!(out, "  process      {name} paused since {}", moment(*since, start));
            } else if !sim.is_up(who) {
                let restart_count = sim.incarnation(who);
                let _ = writeln!(out, "  process      {name} is down (incarnation {restart_count})");
            }
            if let Some((state, session)) = self.sessions.get(&who) {
                let state = format!("{state:?}").to_lowercase();
                // This is the client's view, which ZooKeeper may have expired since.
                let age = if self.paused.contains_key(&who) { ", as the process knew it before the pause" } else { "" };
                let _ = writeln!(out, "  session      {name:<10} {session} {state}{age}");
            }
        }
    }

    fn partitions(&self, out: &mut String) {
        let name = |id: &ProcessId| self.deployment.name(*id).to_owned();
        for (&(cluster, partition), state) in self.partitions.iter().take(MAX_LINES) {
            let leaders: Vec<_> =
                state.leaders.iter().map(|(epoch, who)| format!("{} (epoch {epoch})", name(who))).collect();
            let leaders = if leaders.is_empty() { "no leader".to_owned() } else { leaders.join(" and ") };
            let isr: Vec<_> = state.isr.iter().map(ToString::to_string).collect();
            let replicas: Vec<_> = state
                .replicas
                .iter()
                .map(|(who, offsets)| format!("{} {}/{}", name(who), offsets.leo, offsets.high_watermark))
                .collect();
            let _ = writeln!(
                out,
                "  partition    {}: {leaders}, ISR {}; LEO/HW {}",
                partition_name(cluster, partition, &self.topics, &self.deployment),
                isr.join(","),
                replicas.join(", ")
            );
        }
        if self.partitions.len() > MAX_LINES {
            let _ = writeln!(out, "  partition    and {} more", self.partitions.len() - MAX_LINES);
        }
    }
}

fn connections(out: &mut String, all: &[Unacknowledged], now: Instant, deployment: &Deployment) {
    // Every busy connection has recent data in flight. List only those that wait for a retransmission timer.
    let late = |one: &&Unacknowledged| one.backoff > 0 || now.since(one.since) > Span::from_ms(200);
    for one in all.iter().filter(late).take(MAX_LINES) {
        let again = match one.retransmission {
            Instant::MAX => String::new(),
            at => format!(", retransmission in {}", at.since(now)),
        };
        let _ = writeln!(
            out,
            "  unacked      {} -> {}: {} for {}, {} more queued, timeout doubled {} times to {}, round trip {}, \
             window of {}{again}{}",
            deployment.name(one.from),
            deployment.name(one.to),
            many(one.sent.into(), "segment"),
            now.since(one.since),
            one.waiting,
            one.backoff,
            one.timeout,
            one.round_trip,
            many(one.congestion_window.into(), "packet"),
            if one.is_half_open { "; half-open: the peer is gone" } else { "" },
        );
    }

    let late_count = all.iter().filter(late).count();
    let all_count = all.len();
    let _ = writeln!(
        out,
        "  unacked      {all_count} connection directions with data in flight, {late_count} of them for over 200 ms"
    );
}

/// Formats a time relative to the end of the warm-up.
pub fn moment(at: Instant, start: Instant) -> String {
    let (sign, span) = if at >= start { ('+', at - start) } else { ('-', start - at) };
    let ns = span.as_ns();
    let seconds = ns / 1_000_000_000;
    let rest = ns % 1_000_000_000;
    if rest.is_multiple_of(1_000_000) {
        format!("{sign}{seconds}.{:03}s", rest / 1_000_000)
    } else {
        format!("{sign}{seconds}.{rest:09}s")
    }
}

//! The state in which the faults of a real run began, and simulated runs that begin in the same state.

use std::ops::ControlFlow;
use std::sync::Arc;

use faultline_analysis::timeline::about;
use faultline_bridge::observe::history::History;
use faultline_run::run::Run;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::schedule::Schedule;
use faultline_scenario::{Scenario, Seeds};
use faultline_types::id::ProcessId;
use faultline_types::observation::{Observation, Observed, ZkRole};
use faultline_types::time::{Instant, Span};

use crate::bridge::checker;

/// Warm-up seeds to try per broker, to find a warm-up that elects the real run's controller. If all brokers are equally
/// likely to be elected, one seed in 20,000 finds no match.
const ATTEMPTS_PER_BROKER: u64 = 10;
/// Distance between the warm-up seeds that are tried for one seed, so that neighbouring seeds try different ones.
const SEED_STRIDE: u64 = 1 << 32;
/// Interval at which a warm-up is checked. It is abandoned if the wrong process holds a role.
const STEP: Span = Span::from_ms(500);
/// Head start of the intended ZooKeeper leader over the servers with lower ids.
const HEAD_START: Span = Span::from_ms(500);
/// Time for the first election, after which the servers with higher ids start.
const ELECTION: Span = Span::from_secs(2);

/// Holders of the roles that decide the effect of a fault; `None` where unknown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Leaders {
    controller: Option<ProcessId>,
    zookeeper: Option<ProcessId>,
}

impl Leaders {
    /// Handles an observation. Only the first cluster's roles are matched.
    fn observe(&mut self, seen: &Observed, deployment: &Deployment) {
        match seen.what {
            _ if deployment.process(seen.process).is_none_or(|it| it.cluster != deployment.cluster) => {}
            Observation::ControllerBegin { .. } | Observation::ActiveController { active: true } => {
                self.controller = Some(seen.process);
            }
            Observation::ZkRole { role: ZkRole::Leading, .. } => self.zookeeper = Some(seen.process),
            _ => {}
        }
    }

    /// Returns the actual and the intended holder of each role whose holder is known in `wanted`.
    fn against(self, wanted: Self) -> impl Iterator<Item = (Option<ProcessId>, ProcessId)> {
        let roles = [(self.controller, wanted.controller), (self.zookeeper, wanted.zookeeper)];
        roles.into_iter().filter_map(|(actual, wanted)| Some((actual, wanted?)))
    }
}

/// Starting point of the simulated counterparts of one real run.
#[derive(Debug)]
pub(super) struct Start {
    scenario: Arc<Scenario>,
    schedule: Schedule,
    leaders: Leaders,
    /// Description of the real run's initial state.
    pub(super) text: String,
}

impl Start {
    /// Reads the state at the end of the history's warm-up.
    pub(super) fn of(history: &History) -> Self {
        let start = history.start();
        let mut real = Leaders::default();
        history.check(&mut |seen, _| {
            if seen.at <= start {
                real.observe(seen, &history.deployment);
            }
        });
        let mut scenario = checker::actual_scenario(history);
        let zookeeper = real.zookeeper.and_then(|leader| bias_first_election(leader, &mut scenario));
        let name = |process: Option<ProcessId>| process.map_or("unknown", |process| history.deployment.name(process));
        let mut text = format!("{} of warm-up, controller {}", about(scenario.phases.warm_up), name(real.controller));
        if history.deployment.zookeepers().next().is_some() {
            text += &format!(", ZooKeeper leader {}", name(real.zookeeper));
        }
        if zookeeper != real.zookeeper {
            let simulated = zookeeper.map_or("any server", |process| history.deployment.name(process));
            text +=
                &format!(" (simulated: {simulated}, since the real leader's id is too low to win a first election)");
        }
        let schedule = Schedule::draw(&history.scenario, history.header.seed);
        Self { scenario: Arc::new(scenario), schedule, leaders: Leaders { zookeeper, ..real }, text }
    }

    /// Returns a simulated run of `seed` with the real run's faults, and whether its warm-up elects the same leaders as
    /// the real run.
    pub(super) fn run(&self, seed: u64) -> (Run, bool) {
        let attempts = ATTEMPTS_PER_BROKER * self.scenario.cluster.kafka.brokers.len().max(1) as u64;
        let start_ups = || (0..attempts).map(|attempt| seed.wrapping_add(attempt * SEED_STRIDE));
        // A broker far from the ZooKeeper leader rarely wins the race for `/controller`, unless it starts before the
        // others.
        let mut candidates = [None, self.leaders.controller]
            .into_iter()
            .flat_map(|early| start_ups().map(move |start_up| self.begin(Seeds { start_up, faults: seed }, early)));
        match candidates.find(|run| self.is_reached_by(run.clone())) {
            Some(run) => (run, true),
            None => (self.begin(seed.into(), None), false),
        }
    }

    /// Returns a run before its first event. The process given as `early` starts immediately.
    fn begin(&self, seeds: Seeds, early: Option<ProcessId>) -> Run {
        let mut run = Run::new(Arc::clone(&self.scenario), seeds, &self.schedule).beyond_violations();
        early.into_iter().for_each(|process| run.simulation_mut().start(process));
        run
    }

    fn is_reached_by(&self, mut run: Run) -> bool {
        let mut leaders = Leaders::default();
        let mut now = Instant::ZERO;
        let deployment = Arc::clone(run.deployment());
        while now < run.start() {
            now = (now + STEP).min(run.start());
            run.advance_to(now, &mut |seen: &Observed| leaders.observe(seen, &deployment), &mut |_| {
                ControlFlow::Continue(())
            });
            if leaders.against(self.leaders).any(|(actual, wanted)| actual.is_some_and(|actual| actual != wanted)) {
                return false;
            }
        }
        leaders.against(self.leaders).all(|(actual, wanted)| actual == Some(wanted))
    }
}

/// Orders the starts of the ZooKeeper servers so that `leader` wins the first election, and returns the winner.
///
/// Among servers without data, the highest id in the first quorum wins (`FastLeaderElection.totalOrderPredicate`), so a
/// server in the lower half of the ids cannot win. If `leader` is such a server, another server of its site is used
/// instead, if there is one.
fn bias_first_election(leader: ProcessId, scenario: &mut Scenario) -> Option<ProcessId> {
    let deployment = scenario.deployment();
    let site = |process: ProcessId| Some(scenario.topology.site_name_of(deployment.process(process)?.host));
    let mut servers: Vec<_> = deployment.zookeepers().collect();
    servers.sort_unstable();
    let eligible = servers[servers.len() / 2..].iter().filter(|(_, process)| site(*process) == site(leader));
    let &(sid, winner) = eligible.min_by_key(|(_, process)| *process != leader)?;
    let spread = scenario.start_up.1 - scenario.start_up.0;
    for server in &mut scenario.cluster.zookeeper.servers {
        server.start = match server.sid.cmp(&sid) {
            std::cmp::Ordering::Equal => Span::ZERO,
            std::cmp::Ordering::Less => HEAD_START,
            std::cmp::Ordering::Greater => ELECTION + spread,
        };
    }
    Some(winner)
}

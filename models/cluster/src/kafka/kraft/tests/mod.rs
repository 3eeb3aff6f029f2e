//! Tests of controllers alone, over lossless streams that can be held. Broker requests are injected directly.

mod controller;
mod quorum;
mod snapshots;
mod voters;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_types::defect::Defects;
use faultline_types::id::{Address, BrokerId, ConnId, ProcessId};
use faultline_types::observation::{Observation, Observed, QuorumRole};
use faultline_types::process::{Input, Loss};
use faultline_types::random::Random;
use faultline_types::release::Release;
use faultline_types::time::{Instant, Span};

use super::KraftTimer;
use super::config::QuorumConfig;
use super::image::Image;
use super::messages::{BrokerHeartbeat, BrokerRegistration};
use super::raft::RaftSpec;
use super::rules::Rules;
use super::server::{Controller, ControllerSpec};
use super::voters::{Directory, VoterChange, VoterChangeEnd, Voters};
use crate::kafka::Timer as KafkaTimer;
use crate::kafka::config::BrokerConfig;
use crate::kafka::protocol::{Frame, Request};
use crate::messages::{CONTROLLER_PORT, Message, Timer};
use crate::testing::Harness;

pub(super) struct Cluster {
    pub(super) harness: Harness<Controller>,
    voters: u16,
    /// The heartbeat that each live broker sends.
    pub(super) beating: BTreeMap<i32, BrokerHeartbeat>,
    /// Controllers that brokers reach.
    pub(super) reachable: BTreeSet<u16>,
    /// Controllers crashed by [`Cluster::crash_or_restart`].
    down: Vec<u16>,
    correlation: u32,
}

impl Cluster {
    /// Builds a static quorum of the given size and version. Voter `n` is node `n + 1`.
    pub(super) fn new(voters: u16, release: &str) -> Self {
        Self::with(voters, release, BrokerConfig::default())
    }

    pub(super) fn with(voters: u16, release: &str, config: BrokerConfig) -> Self {
        Self::made_of(voters, None, release, config, QuorumConfig::default(), Defects::NONE)
    }

    /// Builds a dynamic quorum in which the first `voters` of the controllers vote.
    pub(super) fn dynamic(controllers: u16, voters: u16, release: &str) -> Self {
        Self::dynamic_with(controllers, voters, release, Defects::NONE)
    }

    /// Like `dynamic`, with known bugs.
    pub(super) fn dynamic_with(controllers: u16, voters: u16, release: &str, defects: Defects) -> Self {
        let initial = Voters::new((0..voters).map(node), Directory::FIRST);
        Self::made_of(controllers, Some(initial), release, BrokerConfig::default(), QuorumConfig::default(), defects)
    }

    /// Like `dynamic`, with `controller.quorum.auto.join.enable`.
    pub(super) fn joining(controllers: u16, voters: u16, release: &str, auto_join_enable: bool) -> Self {
        let initial = Voters::new((0..voters).map(node), Directory::FIRST);
        let quorum = QuorumConfig { auto_join_enable, ..QuorumConfig::default() };
        Self::made_of(controllers, Some(initial), release, BrokerConfig::default(), quorum, Defects::NONE)
    }

    fn made_of(
        voters: u16,
        initial: Option<Voters>,
        release: &str,
        config: BrokerConfig,
        quorum: QuorumConfig,
        defects: Defects,
    ) -> Self {
        let rules = Rules::of(Release::parse(release).expect("a release"));
        let address = |process| Address { process: ProcessId(process), port: CONTROLLER_PORT };
        let addresses = Arc::new((0..voters).map(|process| (node(process), address(process))).collect());
        let spec = |process| ControllerSpec {
            raft: RaftSpec {
                me: node(process),
                controllers: Arc::clone(&addresses),
                bootstrap: (0..voters).map(node).collect(),
                initial: initial.clone(),
                config: Arc::new(quorum.clone()),
                rules,
                defects,
                setup_timeouts: (Span::from_secs(10), Span::from_secs(30)),
            },
            config: Arc::new(config.clone()),
            racks: Arc::default(),
            defects,
        };
        let harness = Harness::new((0..voters).map(|process| Controller::new(spec(process))).collect());
        let beating = BTreeMap::new();
        let reachable = (0..voters).collect();
        Self { harness, voters, beating, reachable, down: Vec::new(), correlation: 0 }
    }

    /// Runs for `span`, with broker heartbeats every 2 s.
    pub(super) fn run_for(&mut self, span: Span) {
        let end = self.harness.now() + span;
        while self.harness.now() < end {
            let step = (end - self.harness.now()).min(Span::from_secs(2));
            self.harness.run_for(step);
            for heartbeat in self.beating.clone().into_values() {
                self.ask(Request::BrokerHeartbeat(heartbeat));
            }
        }
    }

    /// Sends a request to every reachable controller that considers itself active.
    pub(super) fn ask(&mut self, request: Request) {
        for voter in self.active().into_iter().filter(|voter| self.reachable.contains(voter)).collect::<Vec<_>>() {
            self.correlation += 1;
            let message = Message::Kafka(Frame::request(self.correlation, request.clone()));
            self.harness.input(voter, Input::Message { conn: ConnId(1_000_000), message });
        }
    }

    /// Returns the leader of the newest epoch.
    pub(super) fn newest_leader(&self) -> Option<u16> {
        let leads = |voter: &u16| self.harness.process(*voter).raft().leads() && self.harness.is_up(*voter);
        (0..self.voters).filter(leads).max_by_key(|voter| self.epoch(*voter))
    }

    /// Submits an operator's voter change to the leader, if there is one.
    pub(super) fn begin(&mut self, change: VoterChange) -> Option<u16> {
        self.command(KraftTimer::ChangeVoters(change))
    }

    fn command(&mut self, command: KraftTimer) -> Option<u16> {
        let leader = self.newest_leader()?;
        self.harness.signal(leader, Timer::Kafka(KafkaTimer::Kraft(command)));
        Some(leader)
    }

    /// Submits a voter change and waits for the outcome.
    pub(super) fn change(&mut self, change: VoterChange) -> Option<VoterChangeEnd> {
        let leader = self.begin(change)?;
        self.end(leader)
    }

    /// Submits a kraft.version upgrade and waits for the outcome.
    pub(super) fn upgrade(&mut self) -> Option<VoterChangeEnd> {
        let leader = self.command(KraftTimer::UpgradeVersion)?;
        self.end(leader)
    }

    fn end(&mut self, leader: u16) -> Option<VoterChangeEnd> {
        for _ in 0..30 {
            if let Some(end) = self.harness.process(leader).raft().voter_change_end() {
                return Some(end);
            }
            self.run_for(Span::from_ms(100));
        }
        None
    }

    /// Registers a broker and starts its heartbeats; the first one unfences it.
    pub(super) fn join(&mut self, broker: i32, incarnation: u64) {
        let id = BrokerId(broker);
        self.ask(Request::BrokerRegistration(BrokerRegistration {
            broker: id,
            incarnation,
            clean_since: None,
            supported: Default::default(),
        }));
        let known = self.metadata().broker(id).filter(|known| known.incarnation == incarnation);
        let broker_epoch = known.map_or(-1, |known| known.broker_epoch);
        let want_fence = false;
        let want_shut_down = false;
        let beat = BrokerHeartbeat {
            broker: id,
            broker_epoch,
            metadata_offset: i64::MAX,
            offline_replicas: Vec::new(),
            want_fence,
            want_shut_down,
        };
        self.beating.insert(broker, beat.clone());
        self.ask(Request::BrokerHeartbeat(beat));
    }

    /// Returns the controllers that consider themselves active.
    pub(super) fn active(&self) -> Vec<u16> {
        (0..self.voters).filter(|voter| self.harness.process(*voter).is_active_controller()).collect()
    }

    /// The only active controller.
    pub(super) fn leader(&self) -> u16 {
        let active = self.active();
        assert_eq!(active.len(), 1, "{active:?} are active at {}", self.harness.now());
        active[0]
    }

    /// The metadata of the newest active controller.
    pub(super) fn metadata(&self) -> &Image {
        let epoch = |voter: &u16| self.epoch(*voter);
        let newest = self.active().into_iter().max_by_key(epoch).expect("a controller is active");
        self.harness.process(newest).metadata()
    }

    pub(super) fn epoch(&self, voter: u16) -> i32 {
        self.harness.process(voter).raft().leadership().epoch
    }

    /// Cuts a voter off from all others.
    pub(super) fn isolate(&mut self, voter: u16) {
        (0..self.voters).filter(|other| *other != voter).for_each(|other| self.harness.hold(voter, other));
    }

    pub(super) fn heal(&mut self) {
        for a in 0..self.voters {
            (0..a).for_each(|b| self.harness.release(a, b));
        }
    }

    /// Crashes a controller with a random kind of loss. If it is already down, restarts all crashed controllers
    /// instead.
    pub(super) fn crash_or_restart(&mut self, controller: u16, random: &mut Random) {
        if self.down.contains(&controller) {
            return self.restart();
        }
        self.harness.crash(controller, *random.pick(&[Loss::Memory, Loss::PageCache, Loss::Unsynced]));
        self.down.push(controller);
    }

    /// Restarts the controllers crashed by `crash_or_restart`.
    pub(super) fn restart(&mut self) {
        self.down.drain(..).for_each(|controller| self.harness.restart(controller));
    }

    /// Returns the time a voter first took `role` after `since`.
    pub(super) fn took(&self, voter: u16, role: QuorumRole, since: Instant) -> Option<Instant> {
        let takes = |observed: &&Observed| {
            observed.process == ProcessId(voter)
                && observed.at > since
                && matches!(observed.what, Observation::QuorumRole { role: taken, .. } if taken == role)
        };
        self.harness.observed.iter().find(takes).map(|observed| observed.at)
    }
}

pub(super) fn node(process: u16) -> BrokerId {
    BrokerId(i32::from(process) + 1)
}

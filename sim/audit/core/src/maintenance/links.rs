//! The links between servers on which a maintenance relies, and which no read-only request can test.

use std::collections::{BTreeMap, BTreeSet};

use faultline_scenario::census::{Address, CensusPartition, Impairment, Listeners, Reading, StuckPartition};
use faultline_types::id::BrokerId;
use serde::Serialize;

use super::{Check, Effect};
use crate::layout::voters;

/// A connection that one node must be able to open to another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The node that connects.
    pub from: BrokerId,
    /// The node that listens.
    pub to: BrokerId,
    /// The listener of that node.
    pub listener: Listener,
    /// The address of that listener, if the cluster shows it.
    pub address: Option<Address>,
    /// The uses of the link.
    pub reasons: BTreeSet<Reason>,
}

/// A listener for the traffic between servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Listener {
    /// `inter.broker.listener.name`.
    InterBroker,
    /// `control.plane.listener.name`.
    ControlPlane,
    /// `controller.listener.names`.
    Controller,
}

/// The use of a link during a maintenance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// A follower fetches from the leader that its partition has until or after a stop.
    Replication,
    /// A controller sends new leaders and ISRs to a broker in ZooKeeper mode.
    LeaderUpdates,
    /// A stopping broker asks a controller in ZooKeeper mode to move its leaders.
    ControlledShutdown,
    /// A leader asks a controller in ZooKeeper mode to change an ISR.
    IsrChanges,
    /// A node follows a KRaft controller to which it has no connection yet, or votes for it.
    Quorum,
}

/// The replication on which one stop relies. Each pair is a follower and a leader.
#[derive(Clone, Debug, Default)]
pub(super) struct Replication {
    /// The replicas of the partitions that lose one.
    pub(super) peers: BTreeSet<BrokerId>,
    /// The pairs that are needed under today's leaders, and over which no record went while the cluster was read.
    untested: BTreeSet<(BrokerId, BrokerId)>,
    /// The pairs that are needed under any leaders.
    possible: BTreeSet<(BrokerId, BrokerId)>,
    /// The positions of the partitions in [`Reading::stuck_partitions`] that cast doubt on the stop.
    pub(super) stuck: BTreeSet<usize>,
    /// The pairs that may be the cause of any stuck high watermark.
    pub(super) suspects: BTreeSet<(BrokerId, BrokerId)>,
}

impl Replication {
    /// Records a partition that loses its replicas on the nodes that go `down`, and stays available on those `left`.
    pub(super) fn add(
        &mut self,
        partition: &CensusPartition,
        (down, left): (&BTreeSet<BrokerId>, &BTreeSet<BrokerId>),
        min_isr: usize,
        reading: &Reading,
    ) {
        let all = || partition.replicas.iter().copied().chain(partition.adding());
        // A replica that is falling behind may still be in the real ISR.
        let fetches = |id| matches!(partition.impairment_of(id), None | Some(Impairment::FallingBehind));
        let usable = Vec::from_iter(all().filter(|id| left.contains(id) && fetches(*id)));
        let links_to = |leader: BrokerId| usable.iter().filter(move |id| **id != leader).map(move |id| (*id, leader));
        for leader in all().filter(|id| usable.contains(id) || down.contains(id)) {
            self.possible.extend(links_to(leader));
        }

        let is_member = |id: &BrokerId| partition.isr().any(|member| member == *id);
        let is_tested = |link: &(BrokerId, BrokerId)| reading.working_links.contains(link);
        let staying = partition.current_leader().filter(|id| usable.contains(id));
        let mut leaders = Vec::new();
        if let Some(leader) = staying {
            if links_to(leader).filter(|link| is_member(&link.0) && is_tested(link)).count() + 1 < min_isr {
                leaders.push(leader);
            }
            // The controller gives a partition back to its preferred leader every five minutes.
            leaders.extend(partition.replicas.first().filter(|id| **id != leader && usable.contains(id)));
        } else {
            // A successor that cannot fetch from the stopping leader drops out of the ISR with the next write.
            leaders.extend(partition.current_leader().filter(|id| down.contains(id)));
            // The controller elects the first replica that is in the ISR, which one that is catching up may be by then.
            let first_member = usable.iter().position(is_member).unwrap_or(usable.len());
            leaders.extend(usable.iter().take(first_member + 1));
        }
        for leader in leaders {
            self.untested.extend(links_to(leader).filter(|link| !is_tested(link)));
        }
    }

    /// Returns whether a stop of these nodes relies on a broker that may be the cause of a stuck high watermark.
    pub(super) fn depends_on(&self, stuck: &StuckPartition, down: &BTreeSet<BrokerId>, reading: &Reading) -> bool {
        // Stopping the follower that is behind is the remedy, if the others are known to fetch.
        let fetches =
            |id: &BrokerId| !stuck.behind.contains(id) && reading.working_links.contains(&(*id, stuck.leader));
        let is_remedy = !stuck.behind.is_empty() && stuck.followers.iter().all(|id| down.contains(id) || fetches(id));
        !is_remedy && stuck.followers.iter().chain([&stuck.leader]).any(|id| self.peers.contains(id))
    }
}

impl Check {
    /// Returns the partitions whose stuck high watermarks cast doubt on the maintenance.
    pub fn stuck_partitions(&self) -> Vec<&StuckPartition> {
        let positions = BTreeSet::from_iter(self.effects.iter().flat_map(|effect| &effect.replication.stuck));
        positions.into_iter().map(|position| &self.subject.census.reading.stuck_partitions[*position]).collect()
    }

    /// Returns a leader on which the maintenance relies and that refused to report its offsets, with its error.
    pub fn unknown_watermark(&self) -> Option<(&BrokerId, &String)> {
        let is_peer = |id: &BrokerId| self.effects.iter().any(|effect| effect.replication.peers.contains(id));
        self.subject.census.reading.unknown_watermarks.iter().find(|(id, _)| is_peer(id))
    }

    /// Returns a link from or to a controller on which the maintenance relies, although replication between the same
    /// two hosts has stalled.
    pub fn suspect_link(&self) -> Option<Link> {
        let mut stalled = self.subject.census.reading.broken_links.clone();
        stalled.extend(self.effects.iter().flat_map(|effect| &effect.replication.suspects));
        if stalled.is_empty() {
            return None;
        }
        // Replication has its own doubts, and a failed controlled shutdown must not keep a cut-off broker from its stop.
        let is_vital = |reason: &Reason| !matches!(reason, Reason::Replication | Reason::ControlledShutdown);
        self.untested_links().into_iter().find(|Link { from, to, reasons, .. }| {
            reasons.iter().any(is_vital) && (stalled.contains(&(*from, *to)) || stalled.contains(&(*to, *from)))
        })
    }

    /// Returns the untested links on which the maintenance of a live cluster relies, sorted by their first node.
    pub fn untested_links(&self) -> Vec<Link> {
        let census = &self.subject.census;
        if !census.reading.is_live {
            return Vec::new();
        }

        let mut links = Links { listeners: &census.reading.listeners, found: BTreeMap::new() };
        let stops = Vec::from_iter(self.effects.iter().filter(|effect| !effect.down.nodes.is_empty()));
        // Each stop or step changes the leaders that the next one finds, and a restarted node has no connections.
        let is_sequence = self.effects.len() > 1;
        for effect in &stops {
            let replication = &effect.replication;
            for (follower, leader) in if is_sequence { &replication.possible } else { &replication.untested } {
                links.add(*follower, *leader, Listener::InterBroker, Reason::Replication);
            }
        }

        let is_replaced = census.controller.is_none_or(|id| stops.iter().any(|effect| effect.down.nodes.contains(&id)));
        let nodes = Nodes::of(self);
        for effect in stops {
            let mut controllers =
                if is_replaced { nodes.candidates.clone() } else { census.controller.into_iter().collect() };
            controllers.retain(|id| !effect.down.nodes.contains(id));
            links.add_controllers(effect, &nodes, &controllers, is_replaced || is_sequence);

            // The controlled shutdown comes first, so it goes to the controller from before this stop.
            if is_sequence || census.controller.is_none() {
                links.add_shutdowns(effect, &controllers);
            } else {
                links.add_shutdowns(effect, &census.controller.into_iter().collect());
            }
        }
        links.found.into_values().collect()
    }
}

/// The nodes that are running.
struct Nodes {
    brokers: BTreeSet<BrokerId>,
    /// Those that can become the controller: the voters of a KRaft quorum, and otherwise all brokers.
    candidates: BTreeSet<BrokerId>,
}

impl Nodes {
    fn of(check: &Check) -> Self {
        let cluster = &check.subject.scenario;
        let stopped = check.subject.census.stopped(cluster);
        let brokers = BTreeSet::from_iter(cluster.cluster.kafka.initial_brokers().map(|broker| broker.id));
        let candidates = if cluster.is_kraft() {
            voters(cluster).into_iter().map(|(id, _)| BrokerId(id)).collect()
        } else {
            brokers.clone()
        };
        Self { brokers: &brokers - &stopped, candidates: &candidates - &stopped }
    }
}

/// The links so far. Those that one connection test covers are one link.
struct Links<'a> {
    listeners: &'a BTreeMap<BrokerId, Listeners>,
    found: BTreeMap<(BrokerId, BrokerId, Listener), Link>,
}

impl Links<'_> {
    fn uses_zookeeper(&self, id: BrokerId) -> bool {
        self.listeners.get(&id).is_some_and(|listeners| listeners.uses_zookeeper)
    }

    /// Adds the links between the nodes that stay and each node that may be the controller after a stop. With
    /// `reconnects`, the nodes have no connection to that controller yet.
    fn add_controllers(&mut self, effect: &Effect, nodes: &Nodes, controllers: &BTreeSet<BrokerId>, reconnects: bool) {
        let changes_partitions = !effect.replication.peers.is_empty();
        for node in &(&nodes.brokers | &nodes.candidates) - &effect.down.nodes {
            for &controller in controllers {
                // Even a broker without replicas must learn the new leaders, since clients ask it for them.
                if self.uses_zookeeper(node) && (changes_partitions || reconnects) {
                    self.add(controller, node, Listener::ControlPlane, Reason::LeaderUpdates);
                }
                if reconnects && self.uses_zookeeper(controller) {
                    self.add(node, controller, Listener::ControlPlane, Reason::IsrChanges);
                } else if reconnects {
                    self.add(node, controller, Listener::Controller, Reason::Quorum);
                }
            }
        }
    }

    /// Adds the links for the controlled shutdowns of a stop. In KRaft mode, they go with the heartbeats, which work.
    fn add_shutdowns(&mut self, effect: &Effect, controllers: &BTreeSet<BrokerId>) {
        if effect.down.is_abrupt {
            return;
        }
        for &node in effect.down.nodes.intersection(&effect.replication.peers) {
            for &controller in controllers {
                // `KafkaServer.controlledShutdown` does not use the control plane.
                if self.uses_zookeeper(controller) {
                    self.add(node, controller, Listener::InterBroker, Reason::ControlledShutdown);
                }
            }
        }
    }

    fn add(&mut self, from: BrokerId, to: BrokerId, wanted: Listener, reason: Reason) {
        if from == to {
            return;
        }
        let none = Listeners::default();
        let own = self.listeners.get(&to).unwrap_or(&none);
        let (listener, address) = match wanted {
            Listener::Controller => (wanted, &own.controller),
            Listener::ControlPlane if own.control_plane.is_some() => (wanted, &own.control_plane),
            Listener::ControlPlane | Listener::InterBroker => (Listener::InterBroker, &own.inter_broker),
        };
        let new = || Link { from, to, listener, address: address.clone(), reasons: BTreeSet::new() };
        self.found.entry((from, to, listener)).or_insert_with(new).reasons.insert(reason);
    }
}

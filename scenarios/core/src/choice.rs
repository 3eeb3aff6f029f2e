//! Random choices within a scenario's faults: which targets a fault hits, and how a partition splits the servers.
//!
//! Choices are resolved when the schedule is generated, so a schedule has only concrete targets. Each scenario entry
//! uses its own RNG stream.

use faultline_types::id::HostId;
use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use crate::deployment::ProcessKind;
use crate::fault::{Fault, HostSelector, Mode, Place, ProcessSelector, Route};
use crate::scenario::Scenario;
use crate::schedule::Planned;

/// A choice that the seed resolves.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Choice {
    /// Target processes. Each gets its own fault, and the faults start `every` apart.
    Processes {
        /// Candidates, and the number to pick.
        any: AnyOf<ProcessSelector>,
        /// Interval between start times.
        every: Span,
    },
    /// Target hosts. Each gets its own fault, and the faults start `every` apart.
    Hosts {
        /// Candidates, and the number to pick.
        any: AnyOf<HostSelector>,
        /// Interval between start times.
        every: Span,
    },
    /// The senders of a route.
    From(AnyOf<Place>),
    /// The receivers of a route.
    To(AnyOf<Place>),
    /// The groups of a partition.
    Split {
        /// Shape of the partition.
        shape: Shape,
        /// Hosts to split; empty means all server hosts.
        hosts: Vec<HostId>,
    },
}

/// A random selection from a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnyOf<T> {
    /// Number to pick: at least one and at most all.
    pub count: u32,
    /// Candidates.
    pub of: Vec<T>,
}

/// Shape of a network partition. Hosts are assigned to its groups at random.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Shape {
    /// Two halves; the second has one more host if the number of hosts is odd.
    Halves,
    /// One host against all others.
    One,
    /// The smallest majority against the rest.
    Majority,
    /// Fewer than a third of the hosts (but at least one) against the rest.
    MinorityThird,
    /// Each host can reach a different majority.
    MajoritiesRing,
    /// Two halves, and one host that reaches both.
    Bridge,
    /// Isolates the host of the controller, the host of the ZooKeeper leader, or both. Roles are resolved when the
    /// fault starts.
    Primaries,
}

impl Shape {
    /// Shape names in scenario files.
    pub const WORDS: &[(&str, Self)] = &[
        ("halves", Self::Halves),
        ("one", Self::One),
        ("majority", Self::Majority),
        ("minority-third", Self::MinorityThird),
        ("majorities-ring", Self::MajoritiesRing),
        ("bridge", Self::Bridge),
        ("primaries", Self::Primaries),
    ];

    /// Returns the shape's name in scenario files.
    pub fn word(self) -> &'static str {
        Self::WORDS.iter().find(|(_, shape)| *shape == self).map_or("", |(word, _)| word)
    }

    /// Returns the minimum number of hosts for this shape.
    pub fn least_hosts(self) -> usize {
        match self {
            Self::Halves | Self::One | Self::Primaries => 2,
            Self::Majority | Self::Bridge => 3,
            Self::MinorityThird | Self::MajoritiesRing => 4,
        }
    }

    /// Returns a fault that partitions `hosts` in this shape.
    pub fn split(self, hosts: &[HostId], mode: Mode, scenario: &Scenario, random: &mut Random) -> Fault {
        let place = |host: &HostId| Place::Host(HostSelector::Host(*host));
        let mut hosts = hosts.to_vec();
        if self == Self::Primaries {
            let from = primaries(scenario, random);
            let to = hosts.iter().map(place).collect();
            return Fault::Cut { route: Route { from, to, both_ways: true, ..Route::default() }, mode };
        }
        random.shuffle(&mut hosts);
        let count = hosts.len();
        let at = |index: usize| hosts.split_at(index.min(count));
        let groups: Vec<Vec<HostId>> = match self {
            Self::Halves => vec![at(count / 2).0.to_vec(), at(count / 2).1.to_vec()],
            Self::One => vec![at(1).0.to_vec(), at(1).1.to_vec()],
            Self::Majority => vec![at(count / 2 + 1).0.to_vec(), at(count / 2 + 1).1.to_vec()],
            Self::MinorityThird => {
                let minority = random.within(1, (count as u64).saturating_sub(1).max(3) / 3) as usize;
                vec![at(minority).0.to_vec(), at(minority).1.to_vec()]
            }
            Self::Bridge => {
                let (bridge, rest) = at(1);
                let (a, b) = rest.split_at(rest.len() / 2);
                vec![[a, bridge].concat(), [bridge, b].concat()]
            }
            // Each host reaches `reach` neighbours on either side of the ring, which makes a majority.
            Self::MajoritiesRing => {
                let reach = (count / 2).div_ceil(2);
                (0..count).map(|start| (start..=start + reach).map(|place| hosts[place % count]).collect()).collect()
            }
            Self::Primaries => Vec::new(),
        };
        let sorted = |mut group: Vec<HostId>| {
            group.sort_unstable();
            group.iter().map(place).collect()
        };
        Fault::Partition { groups: groups.into_iter().map(sorted).collect(), mode }
    }
}

/// Maximum number of guests' roles among which `primaries` chooses. A subset is a bit mask.
const MAX_PRIMARIES: usize = 32;

/// A non-empty subset of the roles whose loss hurts most.
fn primaries(scenario: &Scenario, random: &mut Random) -> Vec<Place> {
    let cluster = &scenario.cluster;
    let mut roles = Vec::new();
    roles.extend(cluster.has_kafka().then_some(ProcessSelector::Controller));
    roles.extend((!cluster.kafka.is_kraft()).then_some(ProcessSelector::ZooKeeperLeader));
    if !scenario.guests.is_empty() {
        let (guests, announced) = scenario.guest_targets();
        roles.retain(|_| scenario.has_cluster());
        roles.extend(announced.into_iter().take(MAX_PRIMARIES));
        if roles.is_empty() {
            roles.extend(guests.first());
        }
    }
    let subset = random.within(roles.len().min(1) as u64, (1 << roles.len()) - 1);
    let chosen = roles.into_iter().enumerate().filter(|(index, _)| subset >> index & 1 == 1);
    chosen.map(|(_, role)| Place::Host(HostSelector::Of(role))).collect()
}

impl<T: Clone> AnyOf<T> {
    /// Picks `count` candidates, keeping their list order.
    fn draw(&self, random: &mut Random) -> Vec<T> {
        let mut indices: Vec<usize> = (0..self.of.len()).collect();
        random.shuffle(&mut indices);
        indices.truncate(self.count as usize);
        indices.sort_unstable();
        indices.into_iter().map(|index| self.of[index].clone()).collect()
    }
}

/// Base of the RNG streams for choices, separate from those of generated faults.
const CHOICE_STREAMS: u64 = 1 << 32;

/// The hosts of the cluster's brokers, controllers and ZooKeeper servers, and of guests other than clients, ascending.
pub(crate) fn server_hosts(scenario: &Scenario) -> Vec<HostId> {
    let deployment = scenario.deployment();
    let is_guest_server = |kind: &ProcessKind| matches!(kind, ProcessKind::Guest(guest) if !guest.is_client);
    let servers = deployment.own().filter(|process| process.is_server() || is_guest_server(&process.kind));
    let mut hosts: Vec<HostId> = servers.map(|process| process.host).collect();
    hosts.sort_unstable();
    hosts.dedup();
    hosts
}

impl Planned {
    /// Resolves scenario entry `number` for `seed` into one fault, or one per chosen target.
    pub(crate) fn draw(&self, scenario: &Scenario, seed: u64, number: u64) -> Vec<Self> {
        let mut random = Random::new(seed, Purpose::Schedule, CHOICE_STREAMS + number);
        let decided = |fault: Fault| Self { choice: None, fault, ..self.clone() };
        match &self.choice {
            None => vec![self.clone()],
            Some(Choice::Processes { any, every }) => {
                let faults = any.draw(&mut random).into_iter().map(|process| self.fault.with_process(process));
                self.one_by_one(faults.collect(), *every)
            }
            Some(Choice::Hosts { any, every }) => {
                let faults = any.draw(&mut random).into_iter().map(|host| self.fault.with_host(host));
                self.one_by_one(faults.collect(), *every)
            }
            Some(Choice::From(any)) => {
                let from = any.draw(&mut random);
                vec![decided(self.fault.with_route(|route| route.from = from))]
            }
            Some(Choice::To(any)) => {
                let to = any.draw(&mut random);
                vec![decided(self.fault.with_route(|route| route.to = to))]
            }
            Some(Choice::Split { shape, hosts }) => {
                let all = if hosts.is_empty() { server_hosts(scenario) } else { hosts.clone() };
                let mode = if let Fault::Partition { mode, .. } = &self.fault { *mode } else { Mode::Silent };
                vec![decided(shape.split(&all, mode, scenario, &mut random))]
            }
        }
    }

    /// Staggers the faults' start times by the interval `every`. If a named entry yields several faults, their names
    /// are numbered.
    pub(crate) fn one_by_one(&self, faults: Vec<Fault>, every: Span) -> Vec<Self> {
        let alone = faults.len() == 1;
        let one = |(number, fault): (u64, Fault)| Self {
            name: self.name.as_ref().map(|name| if alone { name.clone() } else { format!("{name}-{}", number + 1) }),
            at: self.at + every * number,
            duration: self.duration,
            fault,
            choice: None,
            cluster: self.cluster,
        };
        (0..).zip(faults).map(one).collect()
    }
}

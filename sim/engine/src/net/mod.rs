//! The virtual network, which decides whether and when packets arrive.
//!
//! A packet follows its route over the graph of sites ([`topology`]). The active rules between its two hosts ([`rule`])
//! then block it or impair it as netem does ([`netem`]). The outcome is decided when the packet is sent, so packets
//! already in flight when a partition begins still arrive. `connection` and [`tcp`] hold the stream state, which the
//! kernel drives.

pub mod bulk;
mod burst;
pub(crate) mod congestion;
pub(crate) mod connection;
pub mod exponential;
pub(crate) mod flight;
mod growth;
mod ledger;
pub mod netem;
pub mod resolver;
pub mod rule;
pub mod tcp;
pub mod topology;

use std::collections::BTreeMap;
use std::sync::Arc;

use faultline_types::id::HostId;
use faultline_types::random::{Purpose, Random, together};
use faultline_types::time::{Instant, Span};

use self::netem::{Departures, Netem, NetemState};
use self::rule::{Effect, Header, Rule, RuleId};
use self::topology::{CERTAIN, Latency, LimitedLink, Route, Routing, Shaper, SiteGraph, ways};

/// The outcome of sending a packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Delivery {
    /// When it arrives, unless it is lost.
    pub(crate) at: Option<Instant>,
    /// Arrival time of the duplicate, if the packet is duplicated.
    pub(crate) copy: Option<Instant>,
    /// Whether the packet stays in order within its stream. Only netem can reorder packets.
    pub(crate) ordered: bool,
    /// Immediate feedback to the sender, if the packet is blocked.
    pub(crate) feedback: SenderFeedback,
}

/// Feedback to the sender of a blocked packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SenderFeedback {
    Nothing,
    /// RST.
    Reset,
    /// There is no route.
    NoRoute,
}

pub(crate) const LOST: Delivery = Delivery { at: None, copy: None, ordered: true, feedback: SenderFeedback::Nothing };

/// Selects the RNG streams that decide a packet's jitter and loss. Packets of one lane do not shift the random values of
/// the other, but both meet the same rules and queues.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lane {
    Common,
    Separate,
}

/// The sender, the receiver and the lane of a packet.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Path {
    pub(crate) from: HostId,
    pub(crate) to: HostId,
    pub(crate) lane: Lane,
}

/// A directed pair of hosts.
#[derive(Clone, Debug)]
struct Pair {
    /// Index of the route between the hosts.
    route: u32,
    /// Whether packets meet no rule, netem or bandwidth limit, so that `latency` alone decides.
    is_plain: bool,
    /// A copy of the route's latency, which saves most packets the lookup of the route.
    latency: Latency,
    /// Whether the hosts are at different sites.
    crosses_sites: bool,
    /// Number of active rules that drop every packet, plus one if there is no route.
    cuts: u32,
    /// Other active blocking rules, oldest first.
    filters: Vec<RuleId>,
    /// Active netem rules, oldest first.
    netems: Vec<RuleId>,
    /// Separate RNG streams for the route and for rules, so that adding a rule does not change the route's random
    /// values. Indexed by lane, and created on first use.
    base: [Option<Box<Random>>; 2],
    disturbed: [Option<Box<Random>>; 2],
}

impl Pair {
    fn new(route: u32, routes: &[Option<Route>], crosses_sites: bool) -> Self {
        let known = routes[route as usize].as_ref();
        let mut pair = Self {
            route,
            is_plain: false,
            latency: known.map_or(Latency::fixed(Span::MAX), |route| route.latency),
            crosses_sites,
            cuts: u32::from(known.is_none()),
            filters: Vec::new(),
            netems: Vec::new(),
            base: [None, None],
            disturbed: [None, None],
        };
        pair.refresh(routes);
        pair
    }

    /// Recomputes `is_plain`.
    fn refresh(&mut self, routes: &[Option<Route>]) {
        let has_rules = self.cuts > 0 || !self.filters.is_empty() || !self.netems.is_empty();
        let route = routes[self.route as usize].as_ref();
        let is_plain =
            |route: &Route| route.shapers.is_empty() && route.links.is_empty() && route.exponential.is_none();
        self.is_plain = !has_rules && route.is_some_and(is_plain);
    }
}

#[derive(Clone, Debug)]
struct ActiveRule {
    rule: Rule,
    /// One netem state per sending host, as on its interface. A shared netem uses only the first.
    states: Vec<NetemState>,
    /// The share of connections to which a netem applies, if not to all.
    flows: Option<netem::Ppm>,
}

impl ActiveRule {
    fn is_for(&self, packet: &Header, seed: u64) -> bool {
        self.rule.is_for(packet) && self.flows.is_none_or(|flows| flow_hash(packet.flow, seed) < flows.threshold())
    }
}

/// The network.
#[derive(Clone, Debug)]
pub(crate) struct Network {
    seed: u64,
    hosts: usize,
    /// Key of the RNG streams of each host's links.
    streams: Arc<[u64]>,
    /// The routes between sites, followed by the route from a host to itself.
    /// Routes that were added later come last.
    routes: Arc<[Option<Route>]>,
    /// Index of the route from a host to itself.
    loopback: u32,
    links: Vec<LimitedLink>,
    shapers: Vec<Shaper>,
    pairs: Vec<Pair>,
    rules: BTreeMap<RuleId, ActiveRule>,
    next_rule: u32,
    /// Bytes of all packets sent to another site, lost ones included.
    between_sites: u64,
    pub(crate) ledger: ledger::Ledger,
}

impl Network {
    pub(crate) fn new(seed: u64, graph: &SiteGraph, sites: &[u16], streams: Arc<[u64]>, loopback: Span) -> Self {
        let Routing { mut routes, links, shapers } = ways(graph, sites.len());
        routes.push(Some(Route::fixed(loopback)));
        let width = graph.node_count();
        let mut pairs = Vec::with_capacity(sites.len() * sites.len());
        for (from, from_site) in sites.iter().enumerate() {
            for (to, to_site) in sites.iter().enumerate() {
                let between = usize::from(*from_site) * width + usize::from(*to_site);
                let route = if from == to { routes.len() - 1 } else { between };
                pairs.push(Pair::new(route as u32, &routes, from_site != to_site));
            }
        }
        let loopback = routes.len() as u32 - 1;
        let routes = routes.into();
        let hosts = sites.len();
        Self {
            seed,
            hosts,
            streams,
            routes,
            loopback,
            links,
            shapers,
            pairs,
            rules: BTreeMap::new(),
            next_rule: 0,
            between_sites: 0,
            ledger: ledger::Ledger::default(),
        }
    }

    /// Reseeds the RNG streams.
    pub(crate) fn rekey(&mut self, seed: u64) {
        self.seed = seed;
        for pair in &mut self.pairs {
            pair.base.fill(None);
            pair.disturbed.fill(None);
        }
    }

    pub(crate) fn add_rule(&mut self, rule: Rule) -> RuleId {
        let id = RuleId(self.next_rule);
        self.next_rule += 1;
        for pair in rule.pairs(self.hosts) {
            let pair = &mut self.pairs[pair];
            match rule.effect {
                Effect::Netem(_) => {
                    let precedes = |other: &RuleId| netem_order(&self.rules[other].rule) <= netem_order(&rule);
                    pair.netems.insert(pair.netems.partition_point(precedes), id);
                }
                _ if rule.is_plain_cut() => pair.cuts += 1,
                _ => pair.filters.push(id),
            }
            pair.refresh(&self.routes);
        }
        let states = if let Effect::Netem(_) = rule.effect { self.hosts } else { 0 };
        self.rules.insert(id, ActiveRule { rule, states: vec![NetemState::default(); states], flows: None });
        id
    }

    /// Limits an active netem rule to a share of the connections.
    pub(crate) fn limit_to_flows(&mut self, id: RuleId, flows: netem::Ppm) {
        self.rules.get_mut(&id).expect("the rule is active").flows = Some(flows);
    }

    /// Removes a rule. Returns whether it was active.
    pub(crate) fn remove_rule(&mut self, id: RuleId) -> bool {
        let Some(ActiveRule { rule, .. }) = self.rules.remove(&id) else { return false };
        for pair in rule.pairs(self.hosts) {
            let pair = &mut self.pairs[pair];
            match rule.effect {
                Effect::Netem(_) => pair.netems.retain(|other| *other != id),
                _ if rule.is_plain_cut() => pair.cuts -= 1,
                _ => pair.filters.retain(|other| *other != id),
            }
            pair.refresh(&self.routes);
        }
        true
    }

    pub(crate) fn is_active(&self, rule: RuleId) -> bool {
        self.rules.contains_key(&rule)
    }

    /// Returns the one-way latency of a path without rules or queues; zero without a route.
    pub(crate) fn latency(&self, path: Path) -> Span {
        let pair = &self.pairs[usize::from(path.from.0) * self.hosts + usize::from(path.to.0)];
        self.routes[pair.route as usize].as_ref().map_or(Span::ZERO, |route| route.latency.delay)
    }

    /// Returns the bytes sent between sites so far.
    pub(crate) fn between_sites(&self) -> u64 {
        self.between_sites
    }

    /// Returns whether there is a route and no partition blocks it.
    pub(crate) fn is_open(&self, from: HostId, to: HostId) -> bool {
        self.pairs[usize::from(from.0) * self.hosts + usize::from(to.0)].cuts == 0
    }

    /// Decides whether and when a packet that leaves at `now` arrives.
    #[inline(always)]
    pub(crate) fn transit(
        &mut self,
        now: Instant,
        path: Path,
        bytes: u32,
        header: impl FnOnce() -> Header,
    ) -> Delivery {
        let index = usize::from(path.from.0) * self.hosts + usize::from(path.to.0);
        let pair = &mut self.pairs[index];
        self.between_sites += if pair.crosses_sites { u64::from(bytes) } else { 0 };
        if !pair.is_plain {
            return self.transit_under_rules(now, path, &header());
        }
        let is_spared = pair.latency.survival < CERTAIN && header().is_spared;
        let new_stream = || Box::new(stream(self.seed, &self.streams, path, 0));
        let way = sample(&pair.latency, is_spared, &mut pair.base[path.lane as usize], new_stream);
        Delivery { at: way.map(|way| now + way), ..LOST }
    }

    /// [`Self::transit`] between hosts with a rule, a netem or a bandwidth limit.
    #[inline(never)]
    fn transit_under_rules(&mut self, now: Instant, path: Path, packet: &Header) -> Delivery {
        let index = usize::from(path.from.0) * self.hosts + usize::from(path.to.0);
        if !self.pairs[index].filters.is_empty()
            && let Some(feedback) = self.stopped(index, path, now, packet)
        {
            return Delivery { feedback, ..LOST };
        }
        let pair = &mut self.pairs[index];
        if pair.cuts > 0 {
            let cuts =
                |rule: &Rule| rule.is_plain_cut() && rule.from.contains(&path.from) && rule.to.contains(&path.to);
            self.ledger.blocked(packet, now, || self.rules.iter().find(|(_, it)| cuts(&it.rule)).map(|(id, _)| *id));
            return LOST;
        }
        let is_disturbed = !pair.netems.is_empty();
        let route = self.routes[pair.route as usize].as_ref().expect("a pair without a route counts as cut");
        let new_stream = || Box::new(stream(self.seed, &self.streams, path, 0));
        let ordered = route.shapers.is_empty();
        let ways = if ordered {
            let Some(way) =
                on_links(route, &mut self.links, &mut pair.base[path.lane as usize], new_stream, now, packet)
            else {
                self.ledger.passed(packet, now, None, None);
                return LOST;
            };
            [Some(way), None]
        } else {
            let random = pair.base[path.lane as usize].get_or_insert_with(new_stream);
            let leave = shape(route, &mut self.shapers, random, path.from, now, packet);
            let mut arrive = leave.into_iter().flatten().filter_map(|leaves| {
                let way =
                    on_links(route, &mut self.links, &mut pair.base[path.lane as usize], new_stream, now, packet)?;
                Some(way + (leaves - now))
            });
            [arrive.next(), arrive.next()]
        };
        self.ledger.passed(packet, now, None, ways[0]);
        if is_disturbed {
            return self.disturb(index, path, now, ways, packet);
        }
        let [at, copy] = ways.map(|way| way.map(|way| now + way));
        Delivery { at, copy, ordered, feedback: SenderFeedback::Nothing }
    }

    /// Returns the sender's feedback if one of the pair's rules blocks the packet. The routing table applies before any
    /// firewall; among firewall rules, a silent drop takes precedence.
    fn stopped(&mut self, pair: usize, path: Path, now: Instant, packet: &Header) -> Option<SenderFeedback> {
        let pair = &mut self.pairs[pair];
        let mut answer = None;
        for id in &pair.filters {
            let rule = &self.rules.get(id).expect("a pair refers to active rules").rule;
            if !rule.is_for(packet) {
                continue;
            }
            if !matches!(rule.effect, Effect::Flows { .. }) {
                self.ledger.blocked(packet, now, || Some(*id));
            }
            match rule.effect {
                Effect::NoRoute => return Some(SenderFeedback::NoRoute),
                Effect::Reset | Effect::RefuseNew => answer = answer.or(Some(SenderFeedback::Reset)),
                Effect::Flows { flows, packets } => {
                    if !packet.is_spared && flow_hash(packet.flow, self.seed) < flows.threshold() {
                        let random = pair.disturbed[path.lane as usize]
                            .get_or_insert_with(|| Box::new(stream(self.seed, &self.streams, path, 1)));
                        if random.word() >> 32 < packets.threshold() {
                            self.ledger.passed(packet, now, Some(*id), None);
                            answer = Some(SenderFeedback::Nothing);
                        }
                    }
                }
                Effect::Cut | Effect::DropNew | Effect::Above(_) => answer = Some(SenderFeedback::Nothing),
                Effect::Netem(_) => {}
            }
        }
        if pair.cuts > 0 { answer.map(|_| SenderFeedback::Nothing) } else { answer }
    }

    /// Passes a packet through the pair's netem rules in order. `ways` holds the route latency of each copy of the
    /// packet, which is added to the netem delay.
    fn disturb(&mut self, pair: usize, path: Path, now: Instant, ways: [Option<Span>; 2], packet: &Header) -> Delivery {
        let pair = &mut self.pairs[pair];
        let random = pair.disturbed[path.lane as usize]
            .get_or_insert_with(|| Box::new(stream(self.seed, &self.streams, path, 1)));
        let mut copies = [Some(now), None];
        for id in &pair.netems {
            let active = self.rules.get_mut(id).expect("a pair refers to active rules");
            let Effect::Netem(netem) = &active.rule.effect else { continue };
            if !active.is_for(packet, self.seed) {
                continue;
            }
            let state = &mut active.states[if netem.shared { 0 } else { usize::from(path.from.0) }];
            let Some(enters) = copies[0] else { break };
            copies = pass(state, netem, random, copies, packet);
            self.ledger.passed(packet, now, Some(*id), copies[0].map(|leaves| leaves - enters));
        }
        let arrivals = |way: Span| copies.into_iter().flatten().map(move |at| at + way);
        let mut arrive = ways.into_iter().flatten().flat_map(arrivals);
        Delivery { at: arrive.next(), copy: arrive.next(), ordered: false, feedback: SenderFeedback::Nothing }
    }
}

/// Orders the netem rules of a path: queues first, from the fastest. A queue serves all of a host's destinations in the
/// order of sending, so behind a delay, one late packet would hold up those to every other destination.
fn netem_order(rule: &Rule) -> Span {
    const MTU: u32 = 1_500;
    match &rule.effect {
        Effect::Netem(netem) if netem.rate > 0 || netem.keep_order || netem.slot.is_some() => {
            netem.delay + netem.transmission_time(MTU) + netem.slot.map_or(Span::ZERO, |slot| slot.max)
        }
        _ => Span::MAX,
    }
}

/// Returns the latency of one packet; `None` if it is lost.
#[inline(always)]
fn sample(
    latency: &Latency,
    is_spared: bool,
    base: &mut Option<Box<Random>>,
    new_stream: impl FnOnce() -> Box<Random>,
) -> Option<Span> {
    let Latency { delay, jitter, survival } = *latency;
    if jitter == Span::ZERO && survival >= CERTAIN {
        return Some(delay);
    }
    // One random word decides both loss and jitter, so that enabling one does not shift the other's random values.
    let word = base.get_or_insert_with(new_stream).word();
    if word & u64::from(u32::MAX) >= survival && !is_spared {
        return None;
    }
    let width = jitter.as_ns().saturating_mul(2).saturating_add(1);
    let off = Span::from_ns(((u128::from(width) * u128::from(word >> 32)) >> 32) as u64);
    Some((delay + off).saturating_sub(jitter))
}

/// Returns a packet's latency on the links of a route, excluding netem; `None` if it is lost.
#[inline]
fn on_links(
    route: &Route,
    links: &mut [LimitedLink],
    base: &mut Option<Box<Random>>,
    new_stream: impl Fn() -> Box<Random>,
    now: Instant,
    packet: &Header,
) -> Option<Span> {
    let mut way = sample(&route.latency, packet.is_spared, base, &new_stream)?;
    if let Some(exponential) = &route.exponential {
        way = exponential.sample(base.get_or_insert_with(new_stream).word());
    }
    for link in &route.links {
        let link = &mut links[*link as usize];
        let start = link.free_at.max(now);
        if link.queue > Span::ZERO && start - now > link.queue {
            return None;
        }
        link.free_at = start + Span::from_secs(1).scaled(u64::from(packet.bytes), link.rate);
        way += link.free_at - now;
    }
    Some(way)
}

/// Passes a packet through the netems of its route in order, and returns the departure times of its copies.
fn shape(
    route: &Route,
    shapers: &mut [Shaper],
    random: &mut Random,
    from: HostId,
    now: Instant,
    packet: &Header,
) -> Departures {
    let mut copies = [Some(now), None];
    for shaper in &route.shapers {
        let shaper = &mut shapers[*shaper as usize];
        let netem = shaper.netem;
        copies = pass(shaper.state(from), &netem, random, copies, packet);
    }
    copies
}

/// Passes the copies of a packet through a netem.
fn pass(state: &mut NetemState, netem: &Netem, random: &mut Random, copies: Departures, packet: &Header) -> Departures {
    let netem = &if packet.is_spared { netem.without_loss() } else { *netem };
    let mut leave = copies.into_iter().flatten().flat_map(|at| state.pass(netem, random, at, packet.bytes)).flatten();
    let first_two = [leave.next(), leave.next()];
    // Only two copies are kept, but all of them must pass through the netem state.
    leave.for_each(drop);
    first_two
}

/// Hashes a connection and the run's seed to 32 bits (splitmix64), like nft's `jhash ... seed`.
fn flow_hash(flow: u64, seed: u64) -> u64 {
    let mut word = flow.wrapping_add(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15)).wrapping_add(0x9e37_79b9_7f4a_7c15);
    word = (word ^ word >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    word = (word ^ word >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
    (word ^ word >> 31) >> 32
}

#[cold]
fn stream(seed: u64, streams: &[u64], path: Path, layer: u64) -> Random {
    let [from, to] = [path.from, path.to].map(|host| streams[usize::from(host.0)]);
    Random::new(seed, Purpose::Link, together(&[layer + 2 * path.lane as u64, from, to]))
}

//! The properties of a path that matter to a burst of packets: its loss, its delay and its bandwidth.

use faultline_types::time::{Instant, Span};

use super::netem::Netem;
use super::rule::{Effect, Header, RuleId};
use super::topology::CERTAIN;
use super::{Network, Pair, Path, flow_hash, stream};

impl Network {
    pub(super) fn pair(&self, path: Path) -> &Pair {
        &self.pairs[usize::from(path.from.0) * self.hosts + usize::from(path.to.0)]
    }

    /// Iterates over the netems that a packet meets, each with its rule unless it belongs to a link.
    pub(crate) fn netems(&self, path: Path, packet: &Header) -> impl Iterator<Item = (&Netem, Option<RuleId>)> {
        let pair = self.pair(path);
        let shapers = self.routes[pair.route as usize].iter().flat_map(|route| &route.shapers);
        let rules = pair.netems.iter().filter_map(|id| match &self.rules[id].rule.effect {
            Effect::Netem(netem) if self.rules[id].is_for(packet, self.seed) => Some((netem, Some(*id))),
            _ => None,
        });
        shapers.map(|at| (&self.shapers[*at as usize].netem, None)).chain(rules)
    }

    /// Returns the lowest bandwidth that a packet meets, in bytes per second, with the rule that sets it.
    pub(crate) fn bandwidth(&self, path: Path, packet: &Header) -> Option<(u64, Option<RuleId>)> {
        let pair = Some(self.pair(path)).filter(|pair| !pair.is_plain)?;
        let links = self.routes[pair.route as usize].iter().flat_map(|route| &route.links);
        let links = links.map(|link| (self.links[*link as usize].rate, None));
        let netems = self.netems(path, packet).map(|(netem, rule)| (netem.rate, rule));
        links.chain(netems).filter(|(rate, _)| *rate > 0).min()
    }

    /// Returns a packet's mean latency without queues.
    pub(crate) fn propagation(&self, path: Path, packet: &Header) -> Span {
        self.netems(path, packet).fold(self.latency(path), |sum, (netem, _)| sum + netem.delay)
    }

    /// Decides the random loss of each of `count` packets, up to the first that is lost. Returns how many precede it.
    pub(crate) fn survivors(&mut self, now: Instant, path: Path, packet: &Header, count: u32) -> u32 {
        let pair = self.pair(path);
        if pair.cuts > 0 || pair.is_plain && pair.latency.survival >= CERTAIN {
            return count;
        }
        (0..count).find(|_| self.loses(now, path, packet)).unwrap_or(count)
    }

    fn loses(&mut self, now: Instant, path: Path, packet: &Header) -> bool {
        let pair = &mut self.pairs[usize::from(path.from.0) * self.hosts + usize::from(path.to.0)];
        let new_stream = |layer| Box::new(stream(self.seed, &self.streams, path, layer));
        let random = pair.base[path.lane as usize].get_or_insert_with(|| new_stream(0));
        let mut shapers = self.routes[pair.route as usize].iter().flat_map(|route| &route.shapers);
        let on_link = pair.latency.survival < CERTAIN && random.word() >> 32 >= pair.latency.survival
            || shapers.any(|at| {
                let shaper = &mut self.shapers[*at as usize];
                let netem = shaper.netem;
                shaper.state(path.from).destroys(&netem, random)
            });
        let random = pair.disturbed[path.lane as usize].get_or_insert_with(|| new_stream(1));
        let by_rule = pair.filters.iter().chain(&pair.netems).copied().find(|id| {
            let active = self.rules.get_mut(id).expect("a pair refers to active rules");
            match &active.rule.effect {
                _ if !active.is_for(packet, self.seed) => false,
                Effect::Netem(netem) => {
                    active.states[if netem.shared { 0 } else { usize::from(path.from.0) }].destroys(netem, random)
                }
                Effect::Flows { flows, packets } => {
                    flow_hash(packet.flow, self.seed) < flows.threshold() && random.word() >> 32 < packets.threshold()
                }
                _ => false,
            }
        });
        let is_lost = on_link || by_rule.is_some();
        if is_lost {
            self.between_sites += if pair.crosses_sites { u64::from(packet.bytes) } else { 0 };
            self.ledger.passed(packet, now, by_rule, None);
        }
        is_lost
    }
}

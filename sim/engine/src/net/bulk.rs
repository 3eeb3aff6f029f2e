//! The limits that a long transfer meets on a path, for data that is not sent packet by packet.

use faultline_types::id::HostId;
use faultline_types::time::Span;

use super::netem::{Loss, Netem};
use super::rule::{Effect, FULL_PACKET, Header, RuleId};
use super::topology::CERTAIN;
use super::{Network, Path, congestion::FULL_SEGMENT};

const MILLION: u64 = 1_000_000;

/// A queue with a bandwidth, which all transfers through it share. A netem has one for each sending host, unless it is
/// shared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Queue {
    /// A link between sites.
    Link(u32),
    /// The netem of a link.
    Shaper(u32, Option<HostId>),
    /// The netem of a rule.
    Rule(RuleId, Option<HostId>),
}

/// The current state of the path from a server to its client.
#[derive(Clone, Debug, Default)]
pub struct BulkPath {
    /// Its queues, each with the payload that it carries, in bytes per second.
    pub queues: Vec<(Queue, u64)>,
    /// The round-trip time without queues.
    pub round_trip: Span,
    /// The rule that adds most to it.
    pub delayed_by: Option<RuleId>,
    /// The mean congestion window in bytes, if packets are lost.
    pub loss_window: Option<u64>,
    /// A rule that loses packets.
    pub lossy_by: Option<RuleId>,
}

impl Network {
    /// Describes the path of the data, given with that of the requests. `None` if either is blocked.
    pub(crate) fn bulk_path(&self, ways: &[(Path, Header); 2]) -> Option<BulkPath> {
        if ways.iter().any(|(path, packet)| self.blocks(*path, packet)) {
            return None;
        }
        let netems = ways.iter().flat_map(|(path, packet)| self.netems(*path, packet));
        let delays = netems.filter_map(|(netem, rule)| Some((netem.delay, rule?)));
        let round_trip = ways.iter().fold(Span::ZERO, |sum, (path, packet)| sum + self.propagation(*path, packet));

        let (path, packet) = &ways[0];
        let on_links = (CERTAIN - self.pair(*path).latency.survival.min(CERTAIN)) * MILLION / CERTAIN;
        let loss = on_links + self.netems(*path, packet).map(|(netem, _)| mean_loss(netem)).sum::<u64>();
        Some(BulkPath {
            queues: self.queues(*path, packet),
            round_trip,
            delayed_by: delays.max().filter(|(delay, _)| *delay * 4 >= round_trip).map(|(_, rule)| rule),
            loss_window: (loss > 0).then(|| loss_window(loss, round_trip)),
            lossy_by: self.netems(*path, packet).filter(|(netem, _)| mean_loss(netem) > 0).find_map(|(_, rule)| rule),
        })
    }

    fn blocks(&self, path: Path, packet: &Header) -> bool {
        let pair = self.pair(path);
        let mut filters = pair.filters.iter().map(|id| &self.rules[id].rule);
        // A fetcher escapes a rule for some flows by reconnecting.
        pair.cuts > 0
            || filters.any(|rule| rule.is_for(packet) && !matches!(rule.effect, Effect::Flows { .. }))
            || self.netems(path, packet).any(|(netem, _)| mean_loss(netem) >= MILLION)
    }

    fn queues(&self, path: Path, packet: &Header) -> Vec<(Queue, u64)> {
        let mut queues = Vec::new();
        if let Some(route) = &self.routes[self.pair(path).route as usize] {
            queues.extend(route.links.iter().map(|at| (Queue::Link(*at), self.links[*at as usize].rate)));
            for at in &route.shapers {
                let shaper = &self.shapers[*at as usize];
                let host = if shaper.states.len() == 1 { None } else { Some(path.from) };
                queues.push((Queue::Shaper(*at, host), shaper.netem.rate));
            }
        }
        for (netem, rule) in self.netems(path, packet) {
            if let Some(rule) = rule {
                queues.push((Queue::Rule(rule, if netem.shared { None } else { Some(path.from) }), netem.rate));
            }
        }

        queues.retain(|(_, rate)| *rate > 0);
        for (_, rate) in &mut queues {
            *rate = rate.saturating_mul(FULL_SEGMENT.into()) / u64::from(FULL_PACKET);
        }
        queues
    }
}

/// Returns the share of packets that a netem loses in the long run, in parts per million. It ignores correlations.
fn mean_loss(netem: &Netem) -> u64 {
    let lost = match netem.loss {
        Loss::None => 0,
        Loss::Random(chance) => chance.probability.0.into(),
        Loss::GilbertElliott { p, r, bad, good } => {
            let [p, r, bad, good] = [p, r, bad, good].map(|it| u64::from(it.0));
            (p * bad + r * good).checked_div(p + r).unwrap_or(good)
        }
        Loss::FourState { p13, p31, p14, .. } => {
            let [p13, p31, p14] = [p13, p31, p14].map(|it| u64::from(it.0));
            p13 * MILLION / (p13 + p31).max(1) + p14
        }
    };
    lost + u64::from(netem.corrupt.probability.0)
}

/// Returns CUBIC's mean window in bytes: `1.054 (RTT / p)^0.75` packets, or Reno's `(1.5 / p)^0.5` if that is more.
fn loss_window(loss_ppm: u64, round_trip: Span) -> u64 {
    let reno = (MILLION * 3 / 2 / loss_ppm).isqrt();
    let ratio = (round_trip.as_ns() / 1_000 / loss_ppm).min(MILLION);
    let cubic = ratio.pow(3).isqrt().isqrt() * 1_054 / 1_000;
    reno.max(cubic).max(1) * u64::from(FULL_SEGMENT)
}

//! Replaces the assumptions of a scenario with measurements of the real hosts.

use std::collections::BTreeMap;

use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::netem::Netem;
use faultline_scenario::topology::{SiteId, Topology};
use faultline_types::id::HostId;
use faultline_types::time::Span;

use crate::observe::notes::Note;

/// Round trip within which an observer that the scenario lacks counts as being in a server's site.
const SAME_SITE: Span = Span::from_ms(2);

/// Measurements of the real hosts.
#[derive(Clone, Debug, Default)]
pub struct Measurements {
    /// The round trip from each observer's host to each server, by its name.
    pub round_trips: BTreeMap<HostId, BTreeMap<String, Span>>,
    /// The shortest and the longest session that each ZooKeeper server grants, in milliseconds.
    pub sessions_ms: BTreeMap<String, (u32, u32)>,
    /// The time that each broker needed for its last start.
    pub start_ups: Vec<Span>,
    /// For each mirror, the time that each of its workers needed for its last start.
    pub worker_start_ups: Vec<Vec<Span>>,
}

impl Measurements {
    /// Writes the measurements into a scenario. Returns a line on each value, whether it was measured or not.
    pub fn apply(&self, scenario: &mut Scenario) -> Vec<String> {
        let mut lines = self.apply_round_trips(scenario);
        *scenario = scenario.in_each_cluster(|one| lines.extend(self.apply_sessions(one)));

        let assumed = range([scenario.broker_restart_time().0, scenario.broker_restart_time().1]);
        let measured = Vec::from_iter(self.start_ups.iter().copied().map(rounded));
        if let Some((shortest, longest)) = measured.iter().min().zip(measured.iter().max()) {
            scenario.broker_start_up = Some((*shortest, *longest));
            lines.push(Note::Measured.line(&format!("a broker starts in {} (scenario: {assumed})", range(measured))));
        } else {
            lines.push(format!("not measured: the brokers' start-up; the scenario assumes {assumed}"));
        }
        lines.extend(self.apply_worker_start_ups(scenario));
        lines
    }

    fn apply_worker_start_ups(&self, scenario: &mut Scenario) -> Vec<String> {
        let mut lines = Vec::new();
        for (index, measured) in self.worker_start_ups.iter().enumerate() {
            let name = scenario.name_of_mirror(&scenario.mirrors[index]);
            if measured.is_empty() {
                lines.push(format!("not measured: the start-up of the workers of mirror {name}"));
                continue;
            }
            let mean_ms = measured.iter().map(|span| span.as_ms()).sum::<u64>() / measured.len() as u64;
            let mean = rounded(Span::from_ms(mean_ms));
            let config = &mut scenario.mirrors[index].config;
            lines.push(match config.set("deployment.start.up.ms", &mean.as_ms().to_string()) {
                Ok(()) => Note::Measured.line(&format!("a worker of mirror {name} starts in {}", show(mean))),
                Err(_) => format!("not used: a worker of mirror {name} took {} to start", show(mean)),
            });
        }
        lines
    }

    fn apply_round_trips(&self, scenario: &mut Scenario) -> Vec<String> {
        let shortest = self.between_sites(&scenario.topology, &scenario.deployment());
        let topology = &mut scenario.topology;
        let (mut assumed, mut measured, mut missing) = (Vec::new(), Vec::new(), Vec::new());
        for link in &mut topology.links {
            let Some(round_trip) = shortest.get(&(link.from.min(link.to), link.from.max(link.to))) else {
                missing.extend((link.from < link.to).then_some((link.from, link.to)));
                continue;
            };
            // The handshake's own cost is not a delay, but no link is faster than a site's network.
            let delay = rounded(*round_trip / 2).max(Topology::LAN_DELAY);
            assumed.push(link.netem.delay * 2);
            measured.push(delay * 2);
            link.netem = Netem { delay, jitter: link.netem.jitter.min(delay), ..link.netem.clone() };
        }

        let mut lines = Vec::new();
        if !measured.is_empty() {
            let text = format!("a round trip between sites takes {} (scenario: {})", range(measured), range(assumed));
            lines.push(Note::Measured.line(&text));
        }
        for (a, b) in missing {
            let (a, b) = (topology.site_name(a), topology.site_name(b));
            lines.push(format!(
                "not measured: the round trip between {a} and {b}; no observer in one reached the other"
            ));
        }
        lines
    }

    /// Returns the shortest round trip for each pair of sites, the lower id first.
    fn between_sites(&self, topology: &Topology, deployment: &Deployment) -> BTreeMap<(SiteId, SiteId), Span> {
        let site = |host: HostId| topology.hosts.get(usize::from(host.0)).map(|host| host.site);
        let site_of = |server: &str| site(deployment.process(deployment.named(server)?)?.host);
        let mut shortest = BTreeMap::new();
        for (observer, round_trips) in &self.round_trips {
            let nearest = round_trips.iter().filter(|(_, it)| **it <= SAME_SITE).min_by_key(|(_, it)| **it);
            let Some(here) = site(*observer).or_else(|| site_of(nearest?.0)) else { continue };
            for (server, round_trip) in round_trips {
                let Some(there) = site_of(server) else { continue };
                let known = shortest.entry((here.min(there), here.max(there))).or_insert(*round_trip);
                *known = (*known).min(*round_trip);
            }
        }
        shortest
    }

    /// Derives `tickTime` from the session limits, which default to 2 and 20 ticks (`ZooKeeperServer`).
    fn apply_sessions(&self, scenario: &mut Scenario) -> Option<String> {
        let deployment = scenario.deployment().seen_from(scenario.cluster_id);
        let mut limits = deployment.zookeepers().filter_map(|(_, id)| self.sessions_ms.get(deployment.name(id)));
        deployment.zookeepers().next()?;
        let config = &mut scenario.cluster.zookeeper.config;
        let assumed = config.tick().as_ms();
        let unknown = format!("not measured: ZooKeeper's tickTime; the scenario assumes {assumed}");
        let Some(&(min, max)) = limits.next() else { return Some(unknown) };

        let mut set = |name, value: u32| config.set(name, &value.to_string()).is_ok();
        if u64::from(max) == u64::from(min) * 10 && set("tickTime", min / 2) {
            return Some(Note::Measured.line(&format!("ZooKeeper's tickTime is {} (scenario: {assumed})", min / 2)));
        }
        if !(set("minSessionTimeout", min) && set("maxSessionTimeout", max)) {
            return Some(unknown);
        }
        let text = format!("ZooKeeper grants sessions of {min} to {max} ms, which does not show its tickTime");
        Some(Note::Measured.line(&format!("{text} (scenario: {assumed})")))
    }
}

/// Rounds to two significant digits.
fn rounded(span: Span) -> Span {
    let unit = 10_u64.pow(span.as_ns().max(10).ilog10() - 1);
    Span::from_ns((span.as_ns() + unit / 2) / unit * unit)
}

/// Formats a time without rounding a fast network's to 0.
fn show(span: Span) -> String {
    let ms = span.as_ns() as f64 / 1e6;
    if ms < 1_000.0 { format!("{ms} ms") } else { format!("{} s", ms / 1_000.0) }
}

fn range(spans: impl IntoIterator<Item = Span>) -> String {
    let spans = Vec::from_iter(spans);
    let [low, high] = [spans.iter().min(), spans.iter().max()].map(|it| show(it.copied().unwrap_or_default()));
    if low == high { low } else { format!("{low} to {high}") }
}

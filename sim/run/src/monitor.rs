//! Simulates each site's metrics scraper. Scrapes are computed from the active network rules and cause no traffic.
//!
//! Each broker has its own random offset within the scrape interval, as Prometheus spreads its targets. If the broker
//! is unreachable or not running, the scrape is retried like a SYN until its timeout. The broker's series then ends
//! (the staleness marker) until a scrape succeeds. Between scrapes a series keeps its last value. A scrape goes
//! to the broker's address, so it reaches a replacement once there is one.

use std::sync::Arc;

use faultline_cluster::node::Node;
use faultline_engine::kernel::Simulation;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::{HostId, ProcessId};
use faultline_types::observation::Observation;
use faultline_types::random::{Purpose, Random, named, together};
use faultline_types::time::{Instant, Span};

/// The scrapers of all sites.
#[derive(Clone, Debug)]
pub(crate) struct Monitors {
    interval: Span,
    timeout: Span,
    /// Delay of the first retry; it doubles with each further one.
    retry: Span,
    monitors: Vec<Monitor>,
    targets: Vec<Target>,
    /// Time of the next attempt, and the index of its target.
    steps: ChunkedSet<(Instant, usize)>,
}

#[derive(Clone, Debug)]
struct Monitor {
    /// The process that its observations are attributed to: the first of its cluster.
    at: ProcessId,
    site: Arc<str>,
    host: HostId,
    /// The last reported sum, and the number of brokers in it.
    shown: Option<(u32, u32)>,
}

/// A broker as one monitor scrapes it.
#[derive(Clone, Debug)]
struct Target {
    monitor: usize,
    broker: ProcessId,
    /// The scrape in progress.
    scrape: Option<Scrape>,
    /// The newest value of ActiveControllerCount, unless the last scrape failed.
    value: Option<bool>,
}

#[derive(Clone, Copy, Debug)]
struct Scrape {
    began: Instant,
    wait: Span,
}

impl Monitors {
    /// Creates the scrapers of a scenario.
    pub(crate) fn new(scenario: &Scenario, deployment: &Deployment, seed: u64) -> Self {
        let at = deployment.own().next().map_or(ProcessId(0), |process| process.id);
        let monitors: Vec<_> = scenario
            .monitors()
            .into_iter()
            .map(|(site, host)| Monitor { at, site: scenario.topology.site_name(site).into(), host, shown: None })
            .collect();
        let interval = scenario.monitoring.interval;
        let mut all = Self {
            interval,
            timeout: scenario.monitoring.timeout,
            retry: scenario.tcp.rto_initial.max(Span::from_ms(1)),
            monitors,
            targets: Vec::new(),
            steps: ChunkedSet::new(),
        };
        for (monitor, Monitor { host, .. }) in all.monitors.iter().enumerate() {
            // In KRaft mode, the controllers report ActiveControllerCount, not the brokers.
            let brokers = deployment.brokers().filter(|_| !scenario.cluster.kafka.is_kraft());
            for (_, broker) in brokers.chain(deployment.controllers()) {
                let entity = together(&[named(scenario.topology.host_name(*host)), named(deployment.name(broker))]);
                let offset = Random::new(seed, Purpose::Monitor, entity).below(interval.as_ns().max(1));
                all.steps.insert((Instant::ZERO + Span::from_ns(offset), all.targets.len()));
                all.targets.push(Target { monitor, broker, scrape: None, value: None });
            }
        }
        all
    }

    /// Returns the next time at which a scrape begins, is retried or times out.
    pub(crate) fn next(&self) -> Option<Instant> {
        self.steps.first().map(|(at, _)| *at)
    }

    /// Executes the attempts that are due.
    pub(crate) fn act(&mut self, sim: &mut Simulation<Node>) {
        while let Some(&(at, index)) = self.steps.first()
            && at <= sim.now()
        {
            self.steps.pop_first();
            let next = self.look(index, at, sim);
            self.steps.insert((next, index));
            self.show(self.targets[index].monitor, sim);
        }
    }

    /// Makes one attempt and returns the time of the next.
    fn look(&mut self, index: usize, at: Instant, sim: &Simulation<Node>) -> Instant {
        let target = &mut self.targets[index];
        let host = self.monitors[target.monitor].host;
        let scrape = target.scrape.take().unwrap_or(Scrape { began: at, wait: self.retry });
        let deadline = scrape.began + self.timeout;
        let answer = if at < deadline { ask(sim, host, sim.routed(target.broker)) } else { None };
        if answer.is_some() || at >= deadline {
            target.value = answer;
            return scrape.began + self.interval;
        }
        target.scrape = Some(Scrape { wait: scrape.wait * 2, ..scrape });
        (at + scrape.wait).min(deadline)
    }

    fn show(&mut self, monitor: usize, sim: &mut Simulation<Node>) {
        let values = self.targets.iter().filter(|target| target.monitor == monitor).filter_map(|target| target.value);
        let (sum, reached) = values.fold((0, 0), |(sum, reached), active| (sum + u32::from(active), reached + 1));
        let monitor = &mut self.monitors[monitor];
        if monitor.shown.replace((sum, reached)) != Some((sum, reached)) {
            sim.observe(monitor.at, Observation::ControllersSeen { site: monitor.site.clone(), sum, reached });
        }
    }
}

/// Returns a broker's ActiveControllerCount if it can answer a scrape from `monitor`: the network is open in both
/// directions, and the process is up and not paused.
fn ask(sim: &Simulation<Node>, monitor: HostId, broker: ProcessId) -> Option<bool> {
    let host = sim.host_of(broker);
    let can_answer = sim.is_host_up(monitor) && sim.is_up(broker) && !sim.is_paused(broker);
    if !can_answer || !sim.is_open(monitor, host) || !sim.is_open(host, monitor) {
        return None;
    }
    match sim.process(broker) {
        Node::Broker(broker) => Some(broker.is_active_controller()),
        Node::Controller(controller) => Some(controller.is_active_controller()),
        _ => crate::whole::status(sim, broker).map(|status| status.is_active_controller),
    }
}

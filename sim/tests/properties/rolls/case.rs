//! Generated clusters for a rolling restart. Most of those that do not wait for the ISRs are ready about as soon as they
//! have caught up.

use std::fmt::Write;

use faultline_types::random::{Purpose, Random, named};

const RECORDS_PER_SECOND: u64 = 4;
const RECORD_BYTES: u64 = 500_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mode {
    ZooKeeper,
    Dedicated,
    /// Brokers 1 to 3 are the controllers too.
    Combined,
}

/// Nodes with the same timers.
#[derive(Clone, Debug)]
pub(crate) struct Set {
    pub(crate) nodes: Vec<u64>,
    /// Each key with its value in YAML.
    pub(crate) timers: Vec<(&'static str, String)>,
}

/// A cluster to roll.
#[derive(Clone, Debug)]
pub(crate) struct RollCase {
    mode: Mode,
    version: &'static str,
    brokers: u64,
    pub(crate) min_isr: usize,
    assignment: Vec<Vec<u64>>,
    /// The shortest and the longest start-up time, in seconds.
    start_up: (u64, u64),
    /// Bytes per second; `None` leaves it to the default.
    copy_rate: Option<u64>,
    /// A broker with the bytes that it lacks of the first partition of `orders`.
    lag: Option<(u64, u64)>,
    /// The census entry of `__consumer_offsets`, if it is listed.
    offsets: Option<String>,
    has_group: bool,
    /// The latency in microseconds. The higher one makes the network about as slow as the copy rate.
    lan: u64,
    pub(crate) sets: Vec<Set>,
    /// Whether every replica is in sync, and the platform waits for the ISRs or for ample time.
    pub(crate) is_sound: bool,
}

impl RollCase {
    pub(crate) fn generate(seed: u64) -> Self {
        let random = &mut Random::new(seed, Purpose::Schedule, named("rolls"));
        let mode = *random.pick(&[Mode::ZooKeeper, Mode::ZooKeeper, Mode::Dedicated, Mode::Combined, Mode::Combined]);
        let (brokers, is_sound) = (*random.pick(&[3, 3, 3, 4, 5]), random.chance(1, 4));
        // In 3.3.1, a known bug violates an invariant after some handovers, so such a cluster is not sound.
        let oldest = if is_sound { "3.7.2" } else { "3.3.1" };
        let versions = if mode == Mode::ZooKeeper { [oldest, "3.9.1"] } else { ["3.9.1", "4.1.1"] };
        let (factor, min_isr) = *random.pick(&[(3, 2), (3, 2), (3, 2), (3, 1), (2, 1)]);

        let mut assignment = Vec::new();
        for _ in 0..random.within(1, 3) {
            let mut replicas = Vec::from_iter(1..=brokers);
            let mut pick = || replicas.remove(random.below(replicas.len() as u64) as usize);
            assignment.push(Vec::from_iter((0..factor).map(|_| pick())));
        }

        let shortest = random.within(1, 8);
        let percent = if is_sound { random.within(300, 1_000) } else { random.log_uniform(130, 600) };
        let mut case = Self {
            mode,
            version: *random.pick(&versions),
            brokers,
            min_isr,
            assignment,
            start_up: (shortest, shortest + random.below(8)),
            copy_rate: Some(RECORDS_PER_SECOND * RECORD_BYTES * percent / 100).filter(|_| random.chance(7, 8)),
            lag: None,
            offsets: None,
            has_group: random.chance(1, 4),
            lan: *random.pick(&[100, 2_000]),
            sets: Vec::new(),
            is_sound,
        };
        case.add_state(random);
        case.add_sets(random);
        case
    }

    fn add_state(&mut self, random: &mut Random) {
        if !self.is_sound && random.chance(1, 8) {
            self.lag = Some((*random.pick(&self.assignment[0][1..]), random.log_uniform(1, 100) * 1_000_000));
        }
        if random.chance(1, 3) {
            let first = random.within(1, self.brokers);
            let [leader, second, third] = [0, 1, 2].map(|step| (first + step) % self.brokers + 1);
            self.offsets = Some(if !self.is_sound && random.chance(1, 2) {
                format!("{leader},{second},({third});size=900000000;lag={third}:{}", random.log_uniform(1, 500) << 20)
            } else {
                format!("{leader},{second},{third}")
            });
        }
    }

    fn add_sets(&mut self, random: &mut Random) {
        // The StatefulSets of combined nodes and of brokers roll at the same time, which no wait makes safe.
        let has_two_roles = self.mode == Mode::Combined && self.brokers > 3;
        let platform = match random.below(if self.is_sound { 6 } else { 16 }) {
            0 => "kubernetes",
            1 => "systemd",
            2 | 3 => "strimzi",
            _ if self.is_sound && has_two_roles => "strimzi",
            _ => "statefulset",
        };

        let checks = ["listener", "listener", "listener", "running", "controller-listener", "jvm", "none"];
        let check = if platform == "strimzi" { "running" } else { *random.pick(&checks) };
        let mut timers = vec![("platform", platform.to_owned())];
        if check != "none" && platform != "systemd" {
            let (delay, period) = (random.pick(&[0, 0, 5]), random.pick(&[1, 2, 5, 10]));
            timers.push(("readiness_probe", format!("{{check: {check}, initial_delay: {delay}s, period: {period}s}}")));
        }
        if platform == "statefulset" {
            let waits_for_start = !matches!(check, "jvm" | "none");
            timers.push(("min_ready", format!("{}ms", self.min_ready(waits_for_start, random))));
            timers.push(("pod_management", (*random.pick(&["ordered", "parallel"])).to_owned()));
        }

        if !self.is_sound {
            match random.below(16) {
                0 if platform == "statefulset" => timers.push(("max_unavailable", "2".to_owned())),
                1 => timers.push(("pre_stop", format!("{}s", random.pick(&[3, 10, 60])))),
                2 => timers.push(("grace", "1ms".to_owned())),
                _ => {}
            }
        }

        let mut nodes = Vec::from_iter(1..=self.brokers);
        if platform == "statefulset" && !self.is_sound && random.chance(1, 10) {
            let others = nodes.split_off(random.within(1, self.brokers - 1) as usize);
            let timers = [timers.clone(), vec![("set", "others".to_owned())]].concat();
            self.sets.push(Set { nodes: others, timers });
        }
        self.sets.push(Set { nodes, timers });

        if self.mode == Mode::Dedicated {
            let mut timers = vec![("platform", platform.to_owned())];
            if platform != "systemd" && (self.is_sound || random.chance(7, 8)) {
                timers.extend([("readiness_probe", "{period: 2s}".to_owned()), ("min_ready", "3s".to_owned())]);
            }
            self.sets.push(Set { nodes: vec![101, 102, 103], timers });
        }
    }

    /// Returns a `min_ready` in milliseconds: ample for a sound cluster, and otherwise near the time to catch up.
    fn min_ready(&self, waits_for_start: bool, random: &mut Random) -> u64 {
        let writes = RECORDS_PER_SECOND * RECORD_BYTES;
        let start_up = self.start_up.1 * 1_000;
        let copy = self.copy_rate.map_or(0, |rate| start_up * writes / (rate - writes));
        let break_even = copy + if waits_for_start { 0 } else { start_up };
        match random.below(3) {
            _ if self.is_sound => 20_000 + start_up + 2 * copy,
            0 => break_even * random.within(0, 130) / 100,
            // The check's own margin ends somewhere in this range.
            _ => break_even * random.within(100, 300) / 100 + random.below(20_000),
        }
    }

    /// Returns the stops of two replicas of a partition. The second comes after the first broker has started again, and
    /// about when it has caught up.
    pub(crate) fn timed_stops(&self, seed: u64) -> String {
        let random = &mut Random::new(seed, Purpose::Schedule, named("timed stops"));
        let duration = random.within(10, 40);
        let started = duration + self.start_up.1 + 1;
        let writes = RECORDS_PER_SECOND * RECORD_BYTES;
        let copy = self.copy_rate.map_or(0, |rate| started * writes / (rate - writes));
        let gap = match random.below(2) {
            0 => copy * random.within(0, 100) / 100,
            _ => copy * random.within(100, 300) / 100 + random.below(40),
        };
        let (first, second) = (self.assignment[0][0], self.assignment[0][1]);
        format!("stop broker{first} at 0s for {duration}s; stop broker{second} at {}s for 10s", started + gap)
    }

    /// Removes the keys that releases before the plan of a roll do not know.
    pub(crate) fn without_new_keys(mut self) -> Self {
        for set in &mut self.sets {
            set.timers.retain(|(key, _)| !["set", "max_unavailable", "pre_stop"].contains(key));
        }
        self
    }

    /// Returns whether the simulated `__consumer_offsets` has the replicas of the real one.
    pub(crate) fn knows_internal_replicas(&self) -> bool {
        self.offsets.is_none() || self.brokers == 3
    }

    /// Returns the scenario, without faults.
    pub(crate) fn yaml(&self) -> String {
        let Self { version, min_isr, assignment, lan, start_up: (shortest, longest), .. } = self;
        let each = |entry: fn(u64) -> String| Vec::from_iter((1..=self.brokers).map(entry)).join(", ");
        let (hosts, brokers) = (each(|id| format!("k{id}: {{site: dc}}")), each(|id| format!("{id}: k{id}")));
        let (ensemble, quorum) = match self.mode {
            Mode::ZooKeeper => ("zookeeper: {version: 3.8.4, servers: {1: v1}},", ""),
            Mode::Dedicated => ("", "mode: kraft, controllers: {101: v1, 102: v2, 103: v3},"),
            Mode::Combined => ("", "mode: kraft, controllers: {1: k1, 2: k2, 3: k3},"),
        };
        let consumers =
            if self.has_group { "{host: app, group: billing, options: {fetch.max.wait.ms: 2000}}" } else { "" };
        let copy_rate = self.copy_rate.map(|rate| format!("copy_rate: {rate}B/s, ")).unwrap_or_default();
        let lag = self.lag.map(|(id, bytes)| format!(", orders-0: {{lag: {{{id}: {bytes}B}}}}")).unwrap_or_default();

        let mut text = format!(
            "name: roll
topology: {{sites: [dc], lan: {{delay: {lan}us}},
  hosts: {{{hosts}, v1: {{site: dc}}, v2: {{site: dc}}, v3: {{site: dc}}, app: {{site: dc}}}}}}
cluster: {{{ensemble} kafka: {{{quorum} version: {version}, brokers: {{{brokers}}},
  options: {{min.insync.replicas: {min_isr}, offsets.topic.num.partitions: 1, replica.fetch.wait.max.ms: 2000}}}}}}
workload: {{topics: [{{name: orders, assignment: {assignment:?}}}], records_per_second: {RECORDS_PER_SECOND},
  record_size: {RECORD_BYTES}B, producers: [{{host: app, options: {{acks: all}}}}], consumers: [{consumers}]}}
phases: {{quiet_hold: 2s}}
start: {{{copy_rate}partitions: {{orders: {{size: 1GB}}{lag}}}}}
supervisor:
  broker_start_up: {shortest}s..{longest}s
  nodes:
"
        );
        for set in &self.sets {
            let timers = Vec::from_iter(set.timers.iter().map(|(key, value)| format!("{key}: {value}"))).join(", ");
            for node in &set.nodes {
                writeln!(text, "    {node}: {{{timers}}}").unwrap();
            }
        }
        if let Some(placement) = &self.offsets {
            let topic =
                format!("name: __consumer_offsets, partitions: 1, replication_factor: 3, placement: '{placement}'");
            writeln!(text, "census: {{topics: [{{{topic}}}]}}").unwrap();
        }
        text
    }
}

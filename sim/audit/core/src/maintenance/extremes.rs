//! The timers that an import could not read, as far as a schedule uses them, and the scenarios at their extremes.

use std::collections::BTreeSet;

use faultline_scenario::cluster::Kafka;
use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::fault::Fault;
use faultline_scenario::operation::{Operation, Roll};
use faultline_scenario::supervisor::{Check, Platform, Probe, Timers, allowance, setting_key, timers};
use faultline_scenario::units::show_span;
use faultline_scenario::{Scenario, extras};
use faultline_types::id::{BrokerId, Sid};
use faultline_types::time::Span;

/// A grace period that no simulated shutdown reaches.
const AMPLE_GRACE: Span = Span::from_secs(300);
/// The shortest period and timeout of a probe that Kubernetes accepts.
const SHORTEST: Span = Span::from_secs(1);

/// One end of the range of an unread timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extreme {
    /// The value with which a maintenance does the least harm.
    Best,
    /// The value with which it does the most.
    Worst,
}

/// The timers that can change the verdict on a maintenance. A step starts its node itself, so the back-off cannot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Timer {
    // The worst start-up probe replaces the liveness probe, so it comes later.
    Liveness,
    Startup,
    Readiness,
    MinReady,
    /// A known `min_ready` of a `Parallel` StatefulSet, for which only some versions of Kubernetes wait.
    ParallelWait,
    Platform,
    PodManagement,
    MaxUnavailable,
    Grace,
    PreStop,
    Requires,
}

/// A line of the input that decides one timer of some nodes, and could not be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnreadTimer {
    timer: Timer,
    /// The scenario keys that it decides; several only for the numbers of one probe.
    pub keys: BTreeSet<String>,
    /// `FILE:LINE`, the setting, and why it is unread.
    pub reason: String,
    /// The nodes for which the schedule uses it.
    pub nodes: BTreeSet<BrokerId>,
}

/// The nodes on which a schedule uses each kind of timer.
#[derive(Default)]
struct Uses {
    /// The nodes that the supervisor stops.
    stopped: BTreeSet<BrokerId>,
    /// The nodes that start again, however they ended.
    started: BTreeSet<BrokerId>,
    /// The nodes of a roll that follows their platform's procedure.
    rolled: BTreeSet<BrokerId>,
    /// Whether a ZooKeeper server or a dedicated controller ends.
    ends_voter: bool,
}

impl Uses {
    fn of(scenario: &Scenario) -> Self {
        let (kafka, deployment) = (&scenario.cluster.kafka, scenario.deployment());
        let all = nodes(kafka);
        let mut uses = Self::default();
        for planned in scenario.faults.iter().filter(|planned| planned.cluster == scenario.cluster_id) {
            let target = if planned.choice.is_none() { planned.fault.process() } else { None };
            let kind = target.and_then(|it| deployment.process(it.fixed(&deployment)?)).map(|process| &process.kind);
            // Only a run decides the target of a role.
            let (targets, is_zookeeper) = match kind {
                Some(ProcessKind::Broker { broker: id } | ProcessKind::Controller { node: id }) => (vec![*id], false),
                Some(kind) => (Vec::new(), matches!(kind, ProcessKind::ZooKeeper { .. })),
                None => (all.clone(), !kafka.is_kraft()),
            };

            match (&planned.fault, planned.fault.operation()) {
                (Fault::Stop { .. } | Fault::Restart { .. }, _) => {
                    uses.stopped.extend(targets);
                    uses.ends_voter |= is_zookeeper;
                }
                (Fault::Kill { .. } | Fault::HostCrash { .. }, _) => uses.started.extend(targets),
                (_, Some(Operation::Roll(roll))) => {
                    let nodes = if roll.nodes.is_empty() { &all } else { &roll.nodes };
                    uses.stopped.extend(nodes);
                    if roll.until == Roll::default().until {
                        uses.rolled.extend(nodes);
                    }
                }
                (_, Some(Operation::FinalizeUpgrade { .. })) if !kafka.is_kraft() => {
                    uses.stopped.extend(&all);
                    uses.rolled.extend(&all);
                }
                (_, Some(Operation::RemoveBroker { broker } | Operation::ReplaceBroker { broker, .. })) => {
                    uses.stopped.insert(*broker);
                }
                _ => {}
            }
        }

        if uses.ends_voter {
            let has_dependency = |id: &&BrokerId| timers(kafka, **id).is_some_and(|own| !own.requires.is_empty());
            uses.stopped.extend(all.iter().filter(has_dependency));
        }
        uses.ends_voter |= uses.stopped.iter().any(|id| kafka.broker(*id).is_none());
        uses.started.extend(&uses.stopped);
        uses
    }

    fn includes(&self, timer: Timer, node: BrokerId, own: &Timers) -> bool {
        let is_rolled = self.rolled.contains(&node);
        match timer {
            Timer::Liveness | Timer::Startup => self.started.contains(&node),
            Timer::Grace | Timer::PreStop => self.stopped.contains(&node),
            Timer::Platform => is_rolled,
            Timer::Readiness | Timer::MinReady => {
                is_rolled && matches!(own.platform, Platform::StatefulSet | Platform::Strimzi)
            }
            Timer::ParallelWait | Timer::PodManagement | Timer::MaxUnavailable => {
                is_rolled && own.platform == Platform::StatefulSet
            }
            Timer::Requires => self.ends_voter,
        }
    }
}

fn nodes(kafka: &Kafka) -> Vec<BrokerId> {
    let controllers = kafka.quorum.iter().flat_map(|quorum| &quorum.controllers).map(|controller| controller.id);
    BTreeSet::from_iter(kafka.brokers.iter().map(|broker| broker.id).chain(controllers)).into_iter().collect()
}

impl Timer {
    fn of_key(key: &str, own: &Timers) -> Option<Self> {
        Some(match key.split_once('.').map_or(key, |(outer, _)| outer) {
            "liveness_probe" => Self::Liveness,
            "startup_probe" => Self::Startup,
            "readiness_probe" => Self::Readiness,
            // An import leaves a value that it cannot read at zero.
            "min_ready" if own.is_parallel && own.min_ready > Span::ZERO => Self::ParallelWait,
            "min_ready" => Self::MinReady,
            "platform" => Self::Platform,
            "pod_management" => Self::PodManagement,
            "max_unavailable" => Self::MaxUnavailable,
            "grace" => Self::Grace,
            "pre_stop" => Self::PreStop,
            "requires" => Self::Requires,
            _ => return None,
        })
    }
}

impl UnreadTimer {
    /// Returns the unread timers of the current cluster that its schedule uses.
    pub fn all(scenario: &Scenario) -> Vec<Self> {
        let kafka = &scenario.cluster.kafka;
        let Some(stated) = extras::supervision(kafka) else { return Vec::new() };
        let mut stated = stated.brokers.iter().chain(&stated.controllers).chain(stated.nodes.values());
        if stated.all(|own| own.unread.is_empty()) {
            return Vec::new();
        }

        let uses = Uses::of(scenario);
        let mut all: Vec<Self> = Vec::new();
        for node in nodes(kafka) {
            let Some(own) = timers(kafka, node) else { continue };
            for (key, reason) in &own.unread {
                let Some(timer) = Timer::of_key(key, own) else { continue };
                // The import's doubt about a `Parallel` roll is void once another policy has been stated.
                let is_void = timer == Timer::MinReady
                    && reason.contains("in a `Parallel` roll")
                    && !own.unread.contains_key("pod_management");
                if is_void || !uses.includes(timer, node, own) {
                    continue;
                }
                if let Some(known) = all.iter_mut().find(|known| known.timer == timer && known.reason == *reason) {
                    known.keys.insert(key.clone());
                    known.nodes.insert(node);
                } else {
                    all.push(Self { timer, keys: [key.clone()].into(), reason: reason.clone(), nodes: [node].into() });
                }
            }
        }
        all.sort_by_key(|unread| unread.timer);
        all
    }

    /// Returns whether a scenario can hold its worst extreme. None stops a broker together with a KRaft controller.
    pub fn is_bounded(&self, kafka: &Kafka) -> bool {
        self.timer != Timer::Requires || !kafka.is_kraft()
    }

    /// Describes one of its extremes, as a clause that can follow "if".
    pub fn clause(&self, extreme: Extreme) -> &'static str {
        let (best, worst) = match self.timer {
            Timer::Liveness => ("the liveness probe never fails", "the liveness probe is at its strictest"),
            Timer::Startup => ("the start-up probe waits for the ISRs", "the start-up probe protects nothing"),
            Timer::Readiness => (
                "a broker is ready only once it is back in all its ISRs",
                "the readiness probe passes as early as it can",
            ),
            Timer::MinReady => ("the roll pauses until the ISRs are full", "the roll does not pause"),
            Timer::ParallelWait => ("Kubernetes is 1.34 or later", "Kubernetes is older than 1.34"),
            Timer::Platform => ("a person rolls the pods and waits for the ISRs", "the StatefulSet rolls all pods"),
            Timer::PodManagement => ("the pods are managed in order", "the pods are managed in parallel"),
            Timer::MaxUnavailable => ("one pod stops at a time", "several pods stop together"),
            Timer::Grace => ("Kafka has all the time to shut down", "Kafka is killed at once"),
            Timer::PreStop => ("the hook takes no time", "the hook takes the whole grace period"),
            Timer::Requires => ("no broker stops with a voter", "the brokers stop with any voter"),
        };
        if extreme == Extreme::Best { best } else { worst }
    }

    /// Returns whether only the version of Kubernetes is unknown. Its [`Self::flags`] then state the best extreme.
    pub fn depends_on_version(&self) -> bool {
        self.timer == Timer::ParallelWait
    }

    /// Returns the flags that state it, with the form of their values.
    pub fn flags(&self, kafka: &Kafka) -> Vec<String> {
        let mut flags = Vec::new();
        for key in &self.keys {
            let form = match (self.timer, key.split_once('.')) {
                (_, Some((_, "failure_threshold"))) | (Timer::MaxUnavailable, _) => "N",
                (Timer::Liveness | Timer::Startup | Timer::Readiness, None | Some((_, "check"))) => {
                    "process|listener|running"
                }
                (Timer::Platform, _) => "statefulset|kubernetes",
                (Timer::PodManagement, _) => "ordered|parallel",
                (Timer::Requires, _) => "ID|none",
                _ => "DURATION",
            };
            for &node in &self.nodes {
                // A role's key would also change the nodes whose value is known. Each host has its own voter.
                let shares_it = |other: &BrokerId| {
                    kafka.broker(*other).is_some() != kafka.broker(node).is_some()
                        || timers(kafka, *other).is_some_and(|own| own.unread.get(key) == Some(&self.reason))
                };
                let is_of_role = self.timer != Timer::Requires && nodes(kafka).iter().all(shares_it);
                let name =
                    if is_of_role { setting_key(kafka, node, key) } else { format!("supervisor.nodes.{node}.{key}") };
                let value = match timers(kafka, node) {
                    Some(own) if self.timer == Timer::ParallelWait => show_span(own.min_ready),
                    _ => form.to_owned(),
                };
                let flag = format!("--set {name}={value}");
                if !flags.contains(&flag) {
                    flags.push(flag);
                }
            }
        }
        flags
    }

    /// Returns the flag for a value that waits for the ISRs, if it may. No check of a probe can express that.
    pub fn flag_for_full_isrs(&self, kafka: &Kafka) -> Option<String> {
        let node = *self.nodes.first()?;
        let may_wait = self.keys.contains("readiness_probe") && timers(kafka, node)?.platform == Platform::StatefulSet;
        may_wait.then(|| format!("--set {}=kubernetes", setting_key(kafka, node, "platform")))
    }

    fn make_best(&self, own: &mut Timers) {
        // No check of a probe tests the ISRs, so a person who waits for them stands in.
        let may_wait_for_isrs =
            matches!(self.timer, Timer::Startup | Timer::Readiness | Timer::MinReady | Timer::Platform);
        if may_wait_for_isrs && own.platform == Platform::StatefulSet {
            own.platform = Platform::Kubernetes;
        }
        match self.timer {
            Timer::Liveness => own.liveness = None,
            Timer::Startup => (own.startup, own.liveness) = (None, None),
            Timer::PodManagement => own.is_parallel = false,
            Timer::MaxUnavailable => own.max_unavailable = None,
            Timer::Grace => own.grace = own.grace.max(own.pre_stop.unwrap_or(Span::ZERO) + AMPLE_GRACE),
            Timer::PreStop => own.pre_stop = None,
            Timer::Requires => own.requires.clear(),
            Timer::Readiness | Timer::MinReady | Timer::ParallelWait | Timer::Platform => {}
        }
    }

    fn make_worst(&self, own: &mut Timers, servers: &[Sid]) {
        match self.timer {
            Timer::Liveness => own.liveness = own.liveness.map(|probe| self.hastened(probe, Check::Running)),
            Timer::Startup => self.make_worst_start_up(own),
            Timer::Readiness => {
                own.readiness = own.readiness.map(|probe| self.hastened(probe, Check::Process));
                // The kubelet probes a new container at once, so such a probe delays nothing.
                own.readiness.take_if(|probe| probe.check == Check::Process && probe.initial_delay == Span::ZERO);
            }
            Timer::MinReady | Timer::ParallelWait => own.min_ready = Span::ZERO,
            Timer::Platform => own.platform = Platform::StatefulSet,
            Timer::PodManagement => own.is_parallel = true,
            // The import has stored the most that the line allows.
            Timer::MaxUnavailable => {}
            Timer::Grace => own.grace = Span::ZERO,
            Timer::PreStop => own.pre_stop = Some(own.grace),
            Timer::Requires => own.requires = servers.to_vec(),
        }
    }

    /// Gives a probe this check and the shortest times, as far as they are unread.
    fn hastened(&self, mut probe: Probe, check: Check) -> Probe {
        for key in &self.keys {
            match key.split_once('.').map(|(_, nested)| nested) {
                Some("initial_delay") => probe.initial_delay = Span::ZERO,
                Some("period") => probe.period = SHORTEST,
                Some("timeout") => probe.timeout = SHORTEST,
                Some("failure_threshold") => probe.failure_threshold = 1,
                _ => probe.check = check,
            }
        }
        probe
    }

    /// Combines the two harms of a start-up probe. It may pass at once, which hurries a roll and leaves the start to the
    /// liveness probe, or it may end a slow start itself.
    fn make_worst_start_up(&self, own: &mut Timers) {
        own.startup = own.startup.map(|probe| self.hastened(probe, Check::Running));
        if !self.keys.contains("startup_probe") {
            return;
        }

        let Some(startup) = own.startup.take() else { return };
        let is_stricter = |liveness: Probe| {
            !matches!(liveness.check, Check::Listener | Check::Running) || allowance(startup) < allowance(liveness)
        };
        if own.liveness.is_none_or(is_stricter) {
            own.liveness = Some(startup);
            if let Some(name) = own.keys.get("startup_probe").cloned() {
                own.keys.insert("liveness_probe".to_owned(), name);
            }
        }
    }
}

/// Returns the scenario with each of the `unread` timers at the extreme that `choose` returns for it.
pub fn at_extremes(scenario: &Scenario, unread: &[UnreadTimer], choose: impl Fn(&UnreadTimer) -> Extreme) -> Scenario {
    let mut scenario = scenario.clone();
    let servers = Vec::from_iter(scenario.cluster.zookeeper.servers.iter().map(|server| server.sid));
    let kafka = &mut scenario.cluster.kafka;
    let mut all = extras::supervision(kafka).cloned().unwrap_or_default();

    // A wait for full ISRs outlasts any haste, so the best values come last. A probe's check comes after its numbers.
    let mut ordered = Vec::from_iter(unread);
    ordered.sort_by_key(|it| (choose(it) == Extreme::Best, it.timer, it.keys.iter().any(|key| !key.contains('.'))));
    for timer in ordered {
        for &node in &timer.nodes {
            let Some(imported) = timers(kafka, node) else { continue };
            let own = all.nodes.entry(node).or_insert_with(|| imported.clone());
            match choose(timer) {
                Extreme::Best => timer.make_best(own),
                Extreme::Worst => timer.make_worst(own, &servers),
            }
        }
    }
    extras::set_supervision(kafka, all);
    scenario
}

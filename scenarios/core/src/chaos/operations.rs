//! Random operations. Each is a short procedure of one or more steps, and most start close to a fault, because that is
//! when operators act and when a procedure is least likely to have been rehearsed.

use faultline_types::id::{BrokerId, Topic, TopicPartition};
use faultline_types::kafka::admin::ElectionType;
use faultline_types::kafka::assignment::except;
use faultline_types::kafka::dynamic_config::{MIN_ISR, Resource, UNCLEAN_ELECTION};
use faultline_types::kafka::kraft::rules::KraftRelease;
use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;

use crate::cleanup;
use crate::fault::{Fault, HostSelector, Place, ProcessSelector, Route};
use crate::hosted::{adapts_replication, code_of, whole};
use crate::operation::{Condition, Operation, Partitions, Roll, Step};
use crate::scenario::Scenario;
use crate::schedule::Planned;

/// RNG stream for the number of operations. Each operation has its own stream after it.
const STREAMS: u64 = 3 << 32;
/// Time limit of generated waits. The default would mostly add idle time.
const TIMEOUT: Span = Span::from_secs(40);
/// Time between SIGTERM and SIGKILL, as in Kubernetes.
const GRACE: Span = Span::from_secs(30);
/// Range of the delay between related events, in milliseconds: from a round trip to more than a session timeout.
const DELAY_MS: (u64, u64) = (5, 30_000);
/// Range of throttles, as a multiple of the workload's write rate.
const THROTTLE: (u64, u64) = (2, 200);
/// The last version with ZooKeeper mode.
const LAST_WITH_ZOOKEEPER: &str = "3.9.2";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Procedure {
    Reassign,
    /// A reassignment during which the old replicas and one of the new ones fail.
    Evacuate,
    Configure,
    Elect,
    /// Most brokers fail, and the operator tries to bring writes back.
    Emergency,
    Roll,
    Upgrade,
    AddBroker,
    Decommission,
    Replace,
    AddPartitions,
    Recreate,
    DeleteRecords,
    /// A broker is down during several changes, and learns of them all at once.
    Absence,
}

/// Relative frequencies.
const PROCEDURES: [(Procedure, u64); 14] = [
    (Procedure::Reassign, 22),
    (Procedure::Evacuate, 7),
    (Procedure::Configure, 12),
    (Procedure::Elect, 10),
    (Procedure::Emergency, 7),
    (Procedure::Roll, 7),
    (Procedure::Upgrade, 5),
    (Procedure::AddBroker, 10),
    (Procedure::Decommission, 7),
    (Procedure::Replace, 6),
    (Procedure::AddPartitions, 5),
    (Procedure::Recreate, 7),
    (Procedure::DeleteRecords, 20),
    (Procedure::Absence, 14),
];

/// Generates `count` operations for the current cluster, around `faults`.
pub(super) fn generate(scenario: &Scenario, seed: u64, count: (u32, u32), faults: &[Planned]) -> Vec<Planned> {
    if count.1 == 0 || !scenario.cluster.has_kafka() {
        return Vec::new();
    }
    let count = Random::new(seed, Purpose::Schedule, STREAMS).within(count.0.into(), count.1.into());
    let mut planned = Vec::new();
    let mut used = Vec::new();
    for number in 1..=count {
        let random = Random::new(seed, Purpose::Schedule, STREAMS + number);
        let mut draft = Draft { scenario, random, at: Span::ZERO, planned: &mut planned };
        draft.at = draft.start(faults);
        let weights = PROCEDURES.map(|(procedure, weight)| if draft.allows(procedure, &used) { weight } else { 0 });
        let (procedure, _) = PROCEDURES[draft.random.weighted(&weights)];
        draft.write(procedure, &mut used);
    }
    planned
}

/// A procedure being generated.
struct Draft<'a> {
    scenario: &'a Scenario,
    random: Random,
    /// Time of the next step.
    at: Span,
    planned: &'a mut Vec<Planned>,
}

impl Draft<'_> {
    /// Picks the start: shortly before or after the start or end of a fault, or else anywhere.
    fn start(&mut self, faults: &[Planned]) -> Span {
        if faults.is_empty() || self.random.chance(1, 8) {
            return Span::from_ms(self.random.span(Span::ZERO, self.scenario.phases.faults).as_ms());
        }
        let fault = self.random.pick(faults);
        let edge = if self.random.chance(3, 4) { fault.at } else { fault.last_event() };
        let delay = self.delay();
        if self.random.chance(1, 2) { edge + delay } else { edge.saturating_sub(delay) }
    }

    /// Returns whether the cluster supports a procedure, after those in `used`.
    fn allows(&self, procedure: Procedure, used: &[Procedure]) -> bool {
        let kafka = &self.scenario.cluster.kafka;
        let workload = &self.scenario.workload;
        let has_room = self.brokers().len() > usize::from(workload.replication_factor);
        // A second change of the topics could contradict the first, which a scenario file cannot express.
        let changes_topics = used.iter().any(|it| matches!(it, Procedure::AddPartitions | Procedure::Recreate))
            || self.scenario.faults.iter().any(|planned| planned.fault.operation().is_some());
        let is_refused = |step| whole::is_whole(self.scenario) && whole::faults::of_operation(&step).is_some();
        match procedure {
            Procedure::AddPartitions if is_refused(Operation::AddPartitions { topic: Topic(0), count: 1 }) => false,
            Procedure::Recreate if is_refused(Operation::DeleteTopic { topic: Topic(0) }) => false,
            Procedure::Upgrade if code_of(self.scenario).is_some() => false,
            Procedure::Recreate if whole::asks_for_adapters(self.scenario) => false,
            Procedure::DeleteRecords if adapts_replication(kafka) => false,
            Procedure::Configure | Procedure::Elect | Procedure::Roll | Procedure::Upgrade => true,
            Procedure::Reassign | Procedure::Emergency | Procedure::Absence => self.brokers().len() > 1,
            Procedure::Evacuate => has_room,
            Procedure::DeleteRecords => !cleanup::purgeable_topics(workload).is_empty(),
            Procedure::AddBroker => kafka.brokers.iter().any(|broker| broker.stands_by) && !used.contains(&procedure),
            Procedure::Decommission => has_room && !self.dedicated().is_empty() && !used.contains(&procedure),
            Procedure::Replace => !self.dedicated().is_empty(),
            // Exactly-once processing has no meaning across the deletion of its input or output.
            Procedure::Recreate if workload.transforms().next().is_some() => false,
            Procedure::AddPartitions | Procedure::Recreate => !changes_topics && self.scenario.mirrors.is_empty(),
        }
    }

    fn write(&mut self, procedure: Procedure, used: &mut Vec<Procedure>) {
        used.push(procedure);
        let scenario = self.scenario;
        let topic = Topic(self.random.below(scenario.workload.topics.into()) as u16);
        match procedure {
            Procedure::Reassign => self.reassign(topic, &self.brokers()),
            Procedure::Absence => self.absence(used),
            Procedure::Evacuate => self.evacuate(topic),
            Procedure::Configure => self.configure(topic),
            Procedure::DeleteRecords => {
                let topic = Some(*self.random.pick(&cleanup::purgeable_topics(&scenario.workload)));
                let offset = self.random.chance(1, 2).then(|| self.random.within(1, 200));
                let numbers = if self.random.chance(1, 4) { vec![0] } else { Vec::new() };
                self.step(Operation::DeleteRecords { partitions: Partitions { topic, numbers }, offset });
            }
            Procedure::Elect => {
                let election = *self.random.pick(&[ElectionType::Preferred, ElectionType::Unclean]);
                let partitions = self.all_or_one(topic);
                self.step(Operation::ElectLeaders { election, partitions });
            }
            Procedure::Emergency => self.emergency(topic),
            Procedure::Roll => {
                let count = self.random.within(1, 3) as usize;
                let nodes = self.some_of(self.brokers(), count);
                let until = *self.random.pick(&[Condition::NoUnderReplicated, Condition::Reachable]);
                self.step(Operation::Roll(Roll { nodes, until, timeout: TIMEOUT, grace: GRACE, ..Roll::default() }));
            }
            Procedure::Upgrade => {
                let newest =
                    if scenario.is_kraft() { KraftRelease::newest().to_string() } else { LAST_WITH_ZOOKEEPER.into() };
                let roll = Roll { version: Some(newest), timeout: TIMEOUT, grace: GRACE, ..Roll::default() };
                if self.random.chance(1, 3) {
                    // A canary leaves the cluster with two versions.
                    let nodes = self.some_of(self.brokers(), 1);
                    self.step(Operation::Roll(Roll { nodes, until: Condition::Reachable, ..roll }));
                } else {
                    self.step(Operation::Roll(roll));
                    self.step(Operation::FinalizeUpgrade { version: None, timeout: TIMEOUT });
                }
            }
            Procedure::AddBroker => {
                let brokers = &scenario.cluster.kafka.brokers;
                for broker in brokers.iter().filter(|broker| broker.stands_by) {
                    self.step(Operation::AddBroker { broker: broker.id, timeout: TIMEOUT });
                }
                self.reassign(topic, &brokers.iter().map(|broker| broker.id).collect::<Vec<_>>());
            }
            Procedure::Decommission => {
                let broker = *self.random.pick(&self.dedicated());
                let throttle = self.throttle();
                self.step(Operation::DecommissionBroker { broker, throttle, timeout: TIMEOUT });
            }
            Procedure::Replace => {
                let with_host = scenario.cluster.kafka.initial_brokers().find(|broker| broker.replacement.is_some());
                let broker = with_host.map_or(*self.random.pick(&self.dedicated()), |broker| broker.id);
                let keep_old = with_host.is_some() && self.random.chance(1, 2) && !whole::is_whole(self.scenario);
                self.step(Operation::ReplaceBroker { broker, keep_old, timeout: TIMEOUT });
            }
            Procedure::AddPartitions => {
                let count = scenario.workload.partitions_of(topic).saturating_add(self.random.within(1, 3) as u16);
                self.step(Operation::AddPartitions { topic, count });
            }
            Procedure::Recreate => {
                self.step(Operation::DeleteTopic { topic });
                self.pause();
                self.step(Operation::CreateTopic { topic });
            }
        }
    }

    /// Moves a few partitions, and then waits for the move, cancels it, or changes its target.
    fn reassign(&mut self, topic: Topic, brokers: &[BrokerId]) {
        let workload = &self.scenario.workload;
        let factor = usize::from(workload.replication_factor_of(topic));
        // Moving a partition of an internal topic also moves its coordinator.
        let topic = workload.internal_topics().find(|_| self.random.chance(1, 5)).unwrap_or(topic);
        for _ in 0..1 + self.random.weighted(&[4, 1]) {
            let count = self.random.within(1, 3) as usize;
            let mut numbers = self.some_of((0..self.scenario.partitions_of(topic)).collect(), count);
            numbers.sort_unstable();
            let mut moves = Vec::new();
            for partition in numbers {
                let size = [factor, factor + 1, factor - 1][self.random.weighted(&[6, 1, 1])];
                let target = self.some_of(brokers.to_vec(), size.max(self.smallest_factor(topic)));
                moves.push((TopicPartition { topic, partition }, target));
            }
            let throttle = self.throttle();
            if self.random.chance(1, 8) {
                let additional = self.random.chance(1, 2);
                self.step(Operation::ExecutePlan { moves, throttle, additional });
            } else {
                self.step(Operation::Reassign { moves, throttle });
            }
            self.pause();
        }
        let end = match self.random.chance(1, 3) {
            true => Operation::CancelReassignment { partitions: self.all_or_one(topic) },
            false => Operation::VerifyReassignment { timeout: TIMEOUT },
        };
        self.step(end);
    }

    /// Stops a broker, and makes two or three changes before it returns.
    fn absence(&mut self, used: &mut Vec<Procedure>) {
        let process = ProcessSelector::Broker(*self.random.pick(&self.brokers()));
        let stopped = self.at;
        self.at += self.scenario.cluster.kafka.session_timeout().unwrap_or_default() + Span::from_secs(2);

        let changes = vec![Procedure::Reassign, Procedure::Configure, Procedure::Recreate, Procedure::AddPartitions];
        for change in self.some_of(changes, 3) {
            if self.allows(change, used) {
                self.write(change, used);
                self.pause();
            }
        }

        let length = self.at - stopped;
        self.at = stopped;
        let fault = if self.random.chance(1, 2) { Fault::Kill { process } } else { Fault::Pause { process } };
        self.fault(length, fault);
    }

    /// Selects all partitions, or sometimes the first of a topic.
    fn all_or_one(&mut self, topic: Topic) -> Partitions {
        if self.random.chance(1, 6) {
            Partitions { topic: Some(topic), numbers: vec![0] }
        } else {
            Partitions::default()
        }
    }

    /// Moves a topic to a few brokers. One of them hangs, the others are cut off, and the operator cancels.
    fn evacuate(&mut self, topic: Topic) {
        let factor = usize::from(self.scenario.workload.replication_factor_of(topic));
        let target = self.some_of(self.brokers(), factor.max(2));
        // Every partition that is not yet on the first target is then left with a new replica only.
        let others = except(&self.brokers(), &target[..1]);
        let outage = Span::from_secs(self.random.within(20, 60));
        if self.random.chance(3, 4) {
            self.fault(outage + outage, Fault::Pause { process: ProcessSelector::Broker(target[target.len() - 1]) });
        }
        let partitions = (0..self.scenario.partitions_of(topic)).map(|partition| TopicPartition { topic, partition });
        self.step(Operation::Reassign { moves: partitions.map(|id| (id, target.clone())).collect(), throttle: None });
        self.pause();
        self.isolate(&others, outage);
        self.at += Span::from_ms(self.random.span(Span::ZERO, outage).as_ms());
        self.step(Operation::CancelReassignment { partitions: Partitions::default() });
    }

    /// Cuts off all brokers but one or two, and lowers the minimum ISR or forces an election meanwhile.
    fn emergency(&mut self, topic: Topic) {
        let count = self.brokers().len().saturating_sub(self.random.within(1, 2) as usize).max(1);
        let lost = self.some_of(self.brokers(), count);
        let outage = Span::from_secs(self.random.within(20, 80));
        self.isolate(&lost, outage);
        self.at += Span::from_ms(self.random.span(Span::ZERO, outage).as_ms());
        let choice = self.random.weighted(&[2, 1, 1]);
        if choice != 1 {
            let resource = *self.random.pick(&[Resource::Topic(topic), Resource::Cluster]);
            self.set(resource, MIN_ISR, Some("1".to_owned()));
        }
        if choice != 0 {
            self.step(Operation::ElectLeaders { election: ElectionType::Unclean, partitions: Partitions::default() });
        }
    }

    /// Changes a property, and in half of the cases changes it back later.
    fn configure(&mut self, topic: Topic) {
        let workload = &self.scenario.workload;
        let broker = Resource::Broker(*self.random.pick(&self.brokers()));
        let resource = [Resource::Topic(topic), Resource::Cluster, broker][self.random.weighted(&[3, 2, 1])];
        let (name, value) = if self.random.chance(3, 4) {
            let highest = workload.all_topics().map(|topic| workload.replication_factor_of(topic)).min().unwrap_or(1);
            // A higher value could exceed the replication factor that a reassignment leaves.
            let highest = usize::from(highest)
                .min(self.smallest_factor(topic))
                .min(self.smallest_factor(Topic::CONSUMER_OFFSETS));
            (MIN_ISR, self.random.within(1, highest as u64).to_string())
        } else {
            (UNCLEAN_ELECTION, self.random.chance(3, 4).to_string())
        };
        self.set(resource, name, Some(value));
        if self.random.chance(1, 2) {
            self.pause();
            self.set(resource, name, None);
        }
    }

    fn set(&mut self, resource: Resource, name: &str, value: Option<String>) {
        self.step(Operation::SetConfig { resource, changes: [(name.to_owned(), value)].into() });
    }

    /// Pauses brokers, or cuts their hosts off from all others.
    fn isolate(&mut self, brokers: &[BrokerId], outage: Span) {
        let processes = brokers.iter().map(|broker| ProcessSelector::Broker(*broker));
        if self.random.chance(1, 2) {
            processes.for_each(|process| self.fault(outage, Fault::Pause { process }));
        } else if !brokers.is_empty() {
            let hosts = processes.map(|process| Place::Host(HostSelector::Of(process))).collect();
            self.fault(outage, Fault::cut(Route::mutual(hosts, Vec::new())));
        }
    }

    fn step(&mut self, operation: Operation) {
        self.fault(Span::ZERO, Fault::Step(Box::new(Step { operation, continue_on_error: true })));
    }

    fn fault(&mut self, duration: Span, fault: Fault) {
        let phase = self.scenario.phases.faults;
        let at = self.at.min(phase);
        if duration == Span::ZERO || at < phase {
            let cluster = self.scenario.cluster_id;
            self.planned.push(Planned { cluster, ..Planned::new(at, duration.min(phase - at), fault) });
        }
    }

    fn pause(&mut self) {
        let delay = self.delay();
        self.at += delay;
    }

    fn delay(&mut self) -> Span {
        Span::from_ms(self.random.log_uniform(DELAY_MS.0, DELAY_MS.1))
    }

    fn throttle(&mut self) -> Option<u64> {
        let workload = &self.scenario.workload;
        let written = u64::from(workload.records_per_second.max(1)) * u64::from(workload.record_size);
        let rate = written.div_ceil(1_000) * self.random.log_uniform(THROTTLE.0, THROTTLE.1) * 1_000;
        self.random.chance(1, 2).then_some(rate)
    }

    /// Returns up to `count` of the items, in random order.
    fn some_of<T>(&mut self, mut items: Vec<T>, count: usize) -> Vec<T> {
        (0..count.min(items.len())).map(|_| items.swap_remove(self.random.below(items.len() as u64) as usize)).collect()
    }

    fn brokers(&self) -> Vec<BrokerId> {
        self.scenario.cluster.kafka.initial_brokers().map(|broker| broker.id).collect()
    }

    /// Returns the brokers that are not also KRaft controllers.
    fn dedicated(&self) -> Vec<BrokerId> {
        self.brokers().into_iter().filter(|id| !self.scenario.cluster.kafka.is_controller(*id)).collect()
    }

    /// Returns the fewest replicas with which a topic still accepts `acks=all` writes.
    fn smallest_factor(&self, topic: Topic) -> usize {
        let own = self.scenario.workload.spec(topic).and_then(|spec| spec.properties.get(MIN_ISR)?.parse().ok());
        let kafka = &self.scenario.cluster.kafka;
        let of_internal = crate::start::coordinators::own_min_isr(kafka, topic);
        let brokers = kafka.brokers.iter().map(|broker| of_internal.unwrap_or(broker.config.min_insync_replicas));
        brokers.chain(own).max().unwrap_or(1) as usize
    }
}

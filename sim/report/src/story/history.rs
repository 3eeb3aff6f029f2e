//! Observes a run again, and follows only what its stories are about.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::Arc;

use faultline_analysis::timeline::names::Names;
use faultline_engine::kernel::Observer;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_types::id::{ClusterId, ProcessId, TopicPartition};
use faultline_types::observation::{DownCause, FaultClass, Observation, Observed, ReplicaRole};
use faultline_types::time::{Instant, Span};

use super::Outline;
use super::group::GroupHistory;
use super::outline::{MAX_PARTITIONS, Place};
use super::panel::Panel;
use super::partition::PartitionHistory;
use super::split_brain::SplitBrains;
use super::transaction::TransactionHistory;
use crate::travel::replica_set::{ReplicaSet, partition_name};

/// No process that has started within this time can have won and lost an election.
const START_UP: Span = Span::from_secs(1);

/// The observer of a second pass over a run, whose [`Outline`] is known.
#[derive(Debug)]
pub struct History<'a> {
    pub(super) outline: &'a Outline,
    pub(super) scenario: &'a Scenario,
    pub(super) deployment: Deployment,
    pub(super) split_brains: SplitBrains<'a>,
    /// The servers that exited by themselves, each with the time and the reason.
    pub(super) exits: Vec<(Instant, ProcessId, Arc<str>)>,
    /// The periods in which a process was shutting down or down, until it registered again.
    pub(super) downtimes: Vec<(ProcessId, RangeInclusive<Instant>)>,
    /// The starts of all processes.
    starts: Vec<(Instant, ProcessId)>,
    /// The processes that have received SIGTERM. Their exit is no event of its own.
    stopping: BTreeSet<ProcessId>,
    /// `None` for a partition that no story needs.
    partitions: BTreeMap<Place, Option<PartitionHistory>>,
    /// The partitions that the main finding mentions by name.
    mentioned: Vec<Place>,
    transaction: Option<TransactionHistory>,
    group: Option<GroupHistory>,
}

impl<'a> History<'a> {
    /// Creates the observer for a fresh run of `scenario`.
    pub fn new(outline: &'a Outline, scenario: &'a Scenario) -> Self {
        let deployment = scenario.deployment();
        let main = &outline.subjects[0];
        let names = Names::of(&deployment).with_topics(outline.result.topics.in_cluster(main.cluster));
        Self {
            transaction: main.transaction.clone().map(|(id, since)| TransactionHistory::new(id, since, names.clone())),
            group: main.group.clone().map(|group| GroupHistory::new(group, names)),
            split_brains: SplitBrains::new(scenario),
            exits: Vec::new(),
            downtimes: Vec::new(),
            starts: Vec::new(),
            stopping: BTreeSet::new(),
            partitions: BTreeMap::new(),
            mentioned: Vec::new(),
            outline,
            scenario,
            deployment,
        }
    }

    /// Returns the index of the story that the headline is about.
    pub(crate) fn leading_story(&self) -> usize {
        self.outline.leading
    }

    /// Returns the cluster of the story with this index.
    pub(crate) fn cluster_of(&self, story: usize) -> ClusterId {
        self.outline.subjects[story].cluster
    }

    /// Returns the partitions of the story with this index, the most relevant first.
    pub(crate) fn partitions_of(&self, story: usize) -> Vec<&PartitionHistory> {
        let subject = &self.outline.subjects[story];
        let mut places = subject.partitions.clone();
        if story == 0 {
            places.extend(self.mentioned.iter().filter(|place| !subject.partitions.contains(place)));
        }
        if places.is_empty() {
            places.extend(subject.fallback);
        }

        let history = |place: Place| self.partitions.get(&place)?.as_ref();
        places.into_iter().filter_map(history).take(MAX_PARTITIONS).collect()
    }

    /// Iterates over the transaction and the group of the story with this index.
    pub(crate) fn panels_of(&self, story: usize) -> impl Iterator<Item = &Panel> {
        let transaction = self.transaction.iter().map(|history| &history.panel);
        let all = transaction.chain(self.group.iter().map(|history| &history.panel));
        all.filter(move |panel| story == 0 && !panel.rows.is_empty())
    }

    /// Returns whether a process was still loading its stored state, in which a former quorum leader resigns.
    pub(super) fn has_just_started(&self, process: ProcessId, at: Instant) -> bool {
        self.starts.iter().any(|(start, own)| *own == process && (*start..*start + START_UP).contains(&at))
    }

    fn update_downtimes(&mut self, seen: &Observed) {
        let is_back = match seen.what {
            Observation::ControlledShutdownBegin | Observation::Down { .. } => false,
            Observation::Registered { .. } => true,
            _ => return,
        };

        let open = self.downtimes.iter_mut().find(|(id, period)| *id == seen.process && *period.end() == Instant::MAX);
        match open {
            Some((_, period)) if is_back => *period = *period.start()..=seen.at,
            None if !is_back => self.downtimes.push((seen.process, seen.at..=Instant::MAX)),
            _ => {}
        }
    }

    /// Passes an observation to the history of its partition, if a story needs that.
    fn on_partition(&mut self, cluster: ClusterId, partition: TopicPartition, seen: &Observed) {
        let Self { outline, deployment, mentioned, .. } = self;
        let place = (cluster, partition);
        let new = || {
            let (main, topics) = (&outline.subjects[0], &outline.result.topics);
            let is_mentioned = cluster == main.cluster
                && mentioned.len() < MAX_PARTITIONS
                && main.words.contains(&topics.in_cluster(cluster).partition(partition));
            if is_mentioned {
                mentioned.push(place);
            }
            let is_listed = outline
                .subjects
                .iter()
                .any(|subject| subject.partitions.contains(&place) || subject.fallback == Some(place));
            if !is_mentioned && !is_listed {
                return None;
            }

            let mut history = PartitionHistory::new(partition_name(cluster, partition, topics, deployment));
            if outline.subjects.iter().any(|subject| subject.is_mirrored && subject.partitions[0] == place) {
                history.mirrored.set(Instant::ZERO, 0);
            }
            Some(history)
        };

        if let Some(history) = self.partitions.entry(place).or_insert_with(new) {
            history.observe(seen, deployment);
        }
    }
}

impl Observer for History<'_> {
    fn observe(&mut self, seen: &Observed) {
        self.split_brains.observe(seen);
        self.update_downtimes(seen);
        let Some(cluster) = self.deployment.process(seen.process).map(|process| process.cluster) else { return };
        if cluster == self.outline.subjects[0].cluster {
            if let Some(transaction) = &mut self.transaction {
                transaction.observe(seen);
            }
            if let Some(group) = &mut self.group {
                group.observe(seen);
            }
        }

        let partition = match seen.what {
            Observation::FaultBegin { ref name, ref scope, .. }
                if matches!(FaultClass::of(name), FaultClass::Stop | FaultClass::Restart) =>
            {
                return self.stopping.extend(&scope.processes);
            }
            Observation::Up => return self.starts.push((seen.at, seen.process)),
            Observation::ControlledShutdownBegin => return self.stopping.extend([seen.process]),
            Observation::Down { ref cause, .. } => {
                let was_stopped = self.stopping.remove(&seen.process);
                if !was_stopped && let DownCause::Exited(reason) = cause {
                    self.exits.push((seen.at, seen.process, Arc::clone(reason)));
                }
                for history in self.partitions.values_mut().flatten() {
                    history.observe(seen, &self.deployment);
                }
                return;
            }
            Observation::SendOk { partition, .. }
            | Observation::Acknowledge { partition, .. }
            | Observation::LogStart { partition, .. } => partition,
            ref what => match ReplicaSet::partition_of(what) {
                Some(partition) => partition,
                None => return,
            },
        };
        self.on_partition(cluster, partition, seen);

        if let Observation::Append { values, role: ReplicaRole::Leader, .. } = &seen.what
            && let Some(subject) = self
                .outline
                .subjects
                .iter()
                .find(|subject| subject.is_mirrored && subject.partitions[1] == (cluster, partition))
            && let Some((Some(source), value)) = self.partitions.get_mut(&subject.partitions[0]).zip(values.last())
        {
            source.on_mirrored(*value, seen.at);
        }
    }
}

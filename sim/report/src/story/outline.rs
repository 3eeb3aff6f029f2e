//! Decides from a run's result what its stories are about.

use std::collections::BTreeSet;

use faultline_analysis::impact::consumption::{Activity, outage_of};
use faultline_analysis::impact::{Cause, CauseId, LsoStall, ReadStall, Reader, RecordLoss, Symptom, WriteStall};
use faultline_analysis::released;
use faultline_analysis::timeline::builder::Line;
use faultline_invariants::{Family, Invariant, Violation};
use faultline_run::run::Finished;
use faultline_scenario::Scenario;
use faultline_scenario::deployment::ProcessKind;
use faultline_types::id::{ClusterId, Group, TopicPartition};
use faultline_types::kafka::transaction::TransactionalId;
use faultline_types::time::{Instant, Span};

use crate::plan::Plan;
use crate::released::words;
use crate::result::answer::Status;
use crate::result::effects::violations;
use crate::result::{Kind, RunResult};
use crate::text::incidents::{self, Incident};
use crate::text::summary::Summary;

/// Most partitions that one story follows. More would not fit on a screen.
pub(super) const MAX_PARTITIONS: usize = 3;

/// The symptoms that the story of a failover tells.
const FAILOVER_HARMS: [Symptom; 4] =
    [Symptom::LostRecords, Symptom::SkippedRecords, Symptom::WriteOutage, Symptom::NoRecovery];

/// A partition with its cluster.
pub(crate) type Place = (ClusterId, TopicPartition);

/// The subjects of a run's stories, with the results of the first pass over the run.
#[derive(Clone, Debug)]
pub struct Outline {
    /// At least one. The first is about the violation, or else about the headline.
    pub(crate) subjects: Vec<Subject>,
    /// Index of the subject that the headline is about.
    pub(crate) leading: usize,
    /// The symptom that the headline states.
    pub(super) symptom: Option<Symptom>,
    pub(super) result: RunResult,
    pub(super) timeline: Vec<Line>,
    pub(crate) incidents: Vec<Incident>,
    /// The end of the warm-up, and of the run.
    pub(super) start: Instant,
    pub(super) end: Instant,
}

/// The subject of one story.
#[derive(Clone, Debug)]
pub(crate) struct Subject {
    pub(super) plot: Plot,
    pub(crate) cluster: ClusterId,
    /// The causes of the finding, the main one first.
    pub(super) causes: Vec<Cause>,
    pub(super) partitions: Vec<Place>,
    /// Whether the second partition is a mirror's copy of the first.
    pub(super) is_mirrored: bool,
    /// The words of the texts that name further partitions.
    pub(super) words: BTreeSet<String>,
    /// The partition to show if the finding is about none.
    pub(super) fallback: Option<Place>,
    /// A `transactional.id`, with the start of the first transaction that matters.
    pub(super) transaction: Option<(TransactionalId, Instant)>,
    pub(super) group: Option<Group>,
}

#[derive(Clone, Debug)]
pub(super) enum Plot {
    /// A violation, with its statement for the user.
    Violation(Violation, String),
    Loss(RecordLoss),
    WriteStall(WriteStall),
    ReadStall(ReadStall),
    LsoStall(LsoStall),
    SplitBrain,
    Failover,
    /// Any other finding.
    Finding,
}

impl Outline {
    /// Creates the outline of a finished run. `result` must already be checked against its gates.
    pub fn new(plan: &Plan, finished: &Finished, result: &RunResult, timeline: &[Line]) -> Self {
        let scenario = &*plan.scenario;
        let summary = Summary::new(plan, finished, timeline);
        let symptom = summary.symptom(result);
        let mut subjects = vec![match violations::in_order(&finished.judgement).first() {
            Some((_, violation)) => Subject::of_violation(violation, scenario, result),
            None => Subject::of_headline(scenario, result, &summary),
        }];

        let mut leading = 0;
        if summary.has_separate_violation(result) {
            // Only the first subject follows the partitions that a text names, and a plain finding has no others.
            let subject = Subject::of_headline(scenario, result, &summary);
            if !matches!(subject.plot, Plot::Finding) {
                leading = subjects.len();
                subjects.push(subject);
            }
        }

        if let Some(failover) = result.failover {
            let subject = Subject::new(Plot::Failover, scenario.mirrors[failover.mirror].from, scenario);
            let subject = subject.with_mirror(failover.mirror, None, scenario);
            match subjects[0].plot {
                Plot::Violation(..) => subjects.push(subject),
                // The story of a failover has no step for the other harms that can fail a run.
                _ if result.status() == Status::Fail && symptom.is_some_and(|it| !FAILOVER_HARMS.contains(&it)) => {
                    subjects.push(subject);
                }
                // The failover explains no loss if the standby lacked nothing.
                Plot::Loss(ref loss) if failover.unmirrored == 0 && !loss.causes.contains(&CauseId::ReplicasLost) => {
                    subjects.push(subject);
                }
                Plot::Loss(ref loss) if !loss.causes.contains(&CauseId::ReplicasLost) => subjects.insert(0, subject),
                // The outage until the operator acts, and the loss of the whole cluster, are part of the failover.
                _ => subjects = vec![subject],
            }
        }

        if result.impact.split_brain > Span::ZERO && subjects.iter().all(|it| !matches!(it.plot, Plot::SplitBrain)) {
            subjects.push(Subject::of_split_brain(scenario, result));
        }

        Self {
            subjects,
            leading,
            symptom,
            result: result.clone(),
            timeline: timeline.to_vec(),
            incidents: incidents::of(plan, timeline),
            start: finished.start,
            end: finished.outcome.ended,
        }
    }

    /// Replaces the subjects with the run's largest loss of records, if it has one.
    pub fn of_loss(self, scenario: &Scenario) -> Option<Self> {
        let loss = self.result.impact.losses.iter().max_by_key(|loss| loss.records)?;
        let subject = Subject::new(Plot::Loss(loss.clone()), loss.cluster, scenario).with_partition(loss.partition);
        Some(Self { subjects: vec![subject], leading: 0, ..self })
    }
}

impl Subject {
    fn new(plot: Plot, cluster: ClusterId, scenario: &Scenario) -> Self {
        Self {
            plot,
            cluster,
            causes: Vec::new(),
            partitions: Vec::new(),
            is_mirrored: false,
            words: BTreeSet::new(),
            fallback: scenario.seen_from(cluster).workload.all_partitions().next().map(|id| (cluster, id)),
            transaction: None,
            group: None,
        }
    }

    fn of_headline(scenario: &Scenario, result: &RunResult, summary: &Summary<'_>) -> Self {
        let impact = &result.impact;
        let symptom = summary.symptom(result);
        let cause = summary.cause(result);
        let named = cause.as_ref().map(|cause| words(&cause.text)).unwrap_or_default();
        let is_named = |cluster, partition| named.contains(&result.topics.in_cluster(cluster).partition(partition));
        let deployment = scenario.deployment();
        let cluster_of =
            |stall: &WriteStall| deployment.process(stall.producer).map(|process| process.cluster).unwrap_or_default();

        // Among equals, prefer the partition that the cause under the headline names.
        let loss = impact.losses.iter().max_by_key(|loss| (is_named(loss.cluster, loss.partition), loss.records));
        let write_stall = impact.write_stalls.iter().rev().max_by_key(|stall| {
            let is_long = stall.duration() * 2 >= impact.worst_stall().map_or(Span::ZERO, WriteStall::duration);
            (is_long && is_named(cluster_of(stall), stall.partition), stall.duration())
        });
        let read_stall = impact.read_stalls.iter().rev().max_by_key(|stall| outage_of(stall));
        let lso_stall = impact.transactions.lso_stalls.iter().rev().max_by_key(|stall| stall.duration());

        let mut subject = match (symptom, loss, write_stall, read_stall, lso_stall) {
            (Some(Symptom::SplitBrain), ..) if impact.split_brain > Span::ZERO => {
                Self::of_split_brain(scenario, result)
            }
            (Some(Symptom::LostRecords), Some(loss), ..) => {
                Self::new(Plot::Loss(loss.clone()), loss.cluster, scenario).with_partition(loss.partition)
            }
            (Some(Symptom::WriteOutage), _, Some(stall), ..) => {
                Self::new(Plot::WriteStall(stall.clone()), cluster_of(stall), scenario).with_partition(stall.partition)
            }
            (Some(Symptom::ConsumerDelay), .., Some(stall), _) => Self::of_read_stall(stall, scenario),
            (Some(Symptom::LsoStall), .., Some(stall)) => {
                Self::new(Plot::LsoStall(stall.clone()), stall.cluster, scenario).with_partition(stall.partition)
            }
            _ => {
                let cluster = cause.as_ref().map_or(scenario.cluster_id, |cause| cause.cluster);
                Self { words: named.clone(), ..Self::new(Plot::Finding, cluster, scenario) }
            }
        };

        let others =
            impact.causes.iter().filter(|other| Some(other.explains) == symptom && other.cluster == subject.cluster);
        subject.causes = cause.into_iter().chain(others.cloned()).collect();

        let is_of_transaction = matches!(symptom, Some(Symptom::LsoStall | Symptom::FailedTransactions))
            || symptom == Some(Symptom::FatalProducerError)
            || result.findings()[0].kind == Kind::BlockedTransactions;
        if is_of_transaction {
            subject.follow_transaction(scenario, result);
        }
        subject
    }

    fn of_violation(violation: &Violation, scenario: &Scenario, result: &RunResult) -> Self {
        let text = result.topics.for_violation(violation.law).translate(&violation.what);
        let statement = released::statement(released::without_state(&text, "; ")).to_owned();
        let cluster =
            scenario.deployment().process(violation.process).map(|process| process.cluster).unwrap_or_default();
        let mut subject = Self::new(Plot::Violation(violation.clone(), statement), cluster, scenario);
        subject.words = words(&text);
        let is_relevant = |cause: &&Cause| violations::is_mechanism(cause) && cause.cluster == cluster;
        subject.causes = result.impact.causes.iter().filter(is_relevant).cloned().collect();

        let groups = scenario.seen_from(cluster).workload.groups();
        subject.group = groups.into_iter().find(|group| subject.words.contains(&*group.0));

        let has_blocked_producer = violation.law == Invariant::Produce && !result.impact.transactions.waits.is_empty();
        if Family::of(violation.law) == Family::Transactions || has_blocked_producer {
            subject.follow_transaction(scenario, result);
        }
        subject
    }

    fn of_split_brain(scenario: &Scenario, result: &RunResult) -> Self {
        let cause = result.impact.causes.iter().find(|cause| cause.id == CauseId::StaleController);
        let subject = Self::new(Plot::SplitBrain, cause.map_or(scenario.cluster_id, |cause| cause.cluster), scenario);
        Self { causes: Vec::from_iter(cause.cloned()), ..subject }
    }

    fn of_read_stall(stall: &ReadStall, scenario: &Scenario) -> Self {
        let plot = Plot::ReadStall(stall.clone());
        let deployment = scenario.deployment();
        if let Some(&ProcessKind::Mirror { mirror, from }) =
            deployment.process(stall.consumer).map(|process| &process.kind)
        {
            let partition = if Activity::of(stall) == Activity::Mirror { Some(stall.partition) } else { None };
            return Self::new(plot, from, scenario).with_mirror(mirror, partition, scenario);
        }

        let group = if let Reader::Group(group) = &stall.reader { Some(group.clone()) } else { None };
        Self { group, ..Self::new(plot, stall.cluster, scenario).with_partition(stall.partition) }
    }

    fn with_partition(self, partition: TopicPartition) -> Self {
        Self { partitions: vec![(self.cluster, partition)], ..self }
    }

    /// Follows a partition of a mirror's source, or else its first, and the copy at the target.
    fn with_mirror(self, index: usize, partition: Option<TopicPartition>, scenario: &Scenario) -> Self {
        let mirror = &scenario.mirrors[index];
        let (sources, copies) = scenario.mirrored(mirror);
        let position = sources.iter().position(|source| Some(*source) == partition).unwrap_or(0);
        match sources.get(position).zip(copies.get(position)) {
            Some((source, copy)) => {
                Self { partitions: vec![(mirror.from, *source), (mirror.to, *copy)], is_mirrored: true, ..self }
            }
            None => self,
        }
    }

    fn follow_transaction(&mut self, scenario: &Scenario, result: &RunResult) {
        let (id, since) = match (&self.plot, &result.impact.transactions.trace) {
            (Plot::LsoStall(stall), _) => (stall.transactional_id.clone(), stall.from),
            (_, Some(trace)) => (trace.id.clone(), trace.steps.first().map_or(Instant::ZERO, |(at, _)| *at)),
            (_, None) => return,
        };

        // The decision is a record of this log, and its replicas show whether it was committed.
        if let Some(broker) = scenario.seen_from(self.cluster).cluster.kafka.brokers.first() {
            let log = id.partition(broker.config.transaction_state_log_num_partitions);
            self.partitions.push((self.cluster, log));
        }
        self.transaction = Some((id, since));
    }
}

//! Proposes the events of each kind of story. They come from the finding's causes and from what the run's history shows
//! of its partitions, transaction and group.

mod events;
mod loss;
mod mirror;
mod stall;

use std::ops::RangeInclusive;

use faultline_analysis::impact::{Cause, CauseId, StepResult};
use faultline_invariants::{Family, Invariant, Violation};
use faultline_scenario::fault::Fault;
use faultline_types::id::{FaultId, ProcessId};
use faultline_types::observation::StepClass;
use faultline_types::time::{Instant, Span};

use super::History;
use super::draft::{Beat, Role};
use super::outline::{Outline, Plot, Subject};
use super::panel::Panel;
use super::partition::PartitionHistory;
use crate::result::effects;
use crate::text::incidents::Incident;

/// The sources of one story.
struct Teller<'a> {
    history: &'a History<'a>,
    outline: &'a Outline,
    subject: &'a Subject,
    partitions: Vec<&'a PartitionHistory>,
    panels: Vec<&'a Panel>,
}

/// Returns the events of the story with this index, in any order.
pub(super) fn beats(history: &History<'_>, index: usize) -> Vec<Beat> {
    let (outline, subject) = (history.outline, &history.outline.subjects[index]);
    let partitions = history.partitions_of(index);
    let teller = Teller { history, outline, subject, partitions, panels: history.panels_of(index).collect() };
    let beats = match &subject.plot {
        Plot::Violation(violation, statement) => Some(teller.violation(violation, statement)),
        Plot::Loss(loss) => teller.loss(loss),
        Plot::WriteStall(stall) => Some(teller.write_stall(stall)),
        Plot::ReadStall(stall) => Some(teller.read_stall(stall)),
        Plot::LsoStall(stall) => Some(teller.lso_stall(stall)),
        Plot::SplitBrain => teller.split_brain(),
        Plot::Failover => teller.failover(),
        Plot::Finding => None,
    };
    let mut beats = beats.unwrap_or_else(|| teller.finding());

    // A finding that needs no fault has no story.
    if beats.len() < 2 {
        return Vec::new();
    }

    let first = beats.iter().map(|beat| beat.at).min().expect("there are at least two beats");
    let before = first - Span::from_ms(1).min(first - Instant::ZERO);
    let opening = match subject.plot {
        Plot::SplitBrain => history.split_brains.opening(subject.cluster, before),
        _ => teller.opening(before),
    };
    let is_undisturbed = outline.incidents.iter().all(|incident| incident.began > before);
    let clause = match (opening, is_undisturbed) {
        (Some(state), true) => format!("at first, {state}"),
        (Some(state), false) => format!("after earlier faults, {state}"),
        (None, true) => "at first, no fault was active".to_owned(),
        (None, false) => return beats,
    };
    beats.push(Beat::new(before, Role::Context, clause));
    beats
}

fn step_beat(step: &StepResult, start: Instant) -> Beat {
    Beat::new(start, Role::Fault, format!("an operator ran \"{}\"", step.text))
}

impl Teller<'_> {
    fn name(&self, process: ProcessId) -> &str {
        self.history.deployment.name(process)
    }

    fn names(&self, processes: impl IntoIterator<Item = ProcessId>) -> String {
        effects::names(processes.into_iter().map(|id| self.name(id).to_owned()).collect(), "process")
    }

    /// Describes the main partition before the story begins.
    fn opening(&self, at: Instant) -> Option<String> {
        let partition = self.partitions.first()?;
        let leaders = partition.standings(at).filter_map(|(id, standing)| Some((standing.leads?, id)));
        let leader = self.name(leaders.max()?.1);
        let all = partition.standings(at).count();
        let in_sync = partition.standings(at).filter(|(_, standing)| standing.is_in_sync).count();
        let min_isr =
            partition.min_isr.at(at).map(|count| format!(" (min.insync.replicas={count})")).unwrap_or_default();
        let replicas = match all {
            1 => "no other replica".to_owned(),
            _ => format!("{in_sync} of {all} replicas in sync{min_isr}"),
        };
        Some(format!("{leader} led {}, with {replicas}", partition.name))
    }

    /// Returns the faults and the operator's steps that began by `until`: those that `causes` blame or, if they blame
    /// none, all of them.
    fn faults(&self, causes: &[&Cause], until: Instant) -> Vec<Beat> {
        let parts = causes.iter().map(|cause| self.outline.result.table.parts(cause));
        let blamed: Vec<FaultId> = parts.flat_map(|parts| Vec::from_iter(parts.blamed())).collect();
        let is_blamed = |id: &FaultId| blamed.is_empty() || blamed.contains(id);

        let mut beats = Vec::new();
        for incident in self
            .outline
            .incidents
            .iter()
            .filter(|incident| incident.began <= until && incident.ids.iter().any(is_blamed))
        {
            if !matches!(incident.timed.fault, Fault::Redirect { .. }) {
                beats.push(self.fault(incident));
            }
        }

        for step in &self.outline.result.impact.steps {
            // A recreated topic has new leaders, epochs and offsets, which would make no sense without these steps.
            let class = StepClass::of(&step.kind);
            let replaces_topic = matches!(class, Some(StepClass::DeleteTopic | StepClass::CreateTopic));
            let is_told = replaces_topic || is_blamed(&step.id) && class != Some(StepClass::Wait);
            if is_told
                && let Some(at) = step.start
                && at <= until
            {
                beats.push(step_beat(step, at));
            }
        }
        beats
    }

    /// Returns the steps that kept a replica of the main partition down within a period. Causes blame only faults.
    fn stopping_steps(&self, period: &RangeInclusive<Instant>) -> Vec<Beat> {
        let Some(partition) = self.partitions.first() else { return Vec::new() };
        let replicas = Vec::from_iter(partition.standings(*period.start()).map(|(id, _)| id));
        let mut beats = Vec::new();
        for (broker, down) in &self.history.downtimes {
            let since = *down.start();
            if !replicas.contains(broker) || since > *period.end() || down.end() < period.start() {
                continue;
            }

            let has_hit = |incident: &Incident| {
                (incident.began..=incident.ended()).contains(&since) && self.stops(incident, *broker)
            };
            let has_exited = self.history.exits.iter().any(|(at, process, _)| (*at, process) == (since, broker));
            if has_exited || self.outline.incidents.iter().any(has_hit) {
                continue;
            }

            // Steps run one at a time, so the last to have begun stopped it.
            let begun = self.outline.result.impact.steps.iter().filter_map(|step| Some((step, step.start?)));
            if let Some((step, at)) = begun.filter(|(_, at)| *at <= since).max_by_key(|(_, at)| *at) {
                beats.push(step_beat(step, at));
            }
        }
        beats
    }

    /// Returns whether a fault takes a process down.
    fn stops(&self, incident: &Incident, process: ProcessId) -> bool {
        use Fault::{HostCrash, Kill, LoseDisk, Restart, Stop};
        let is_stop = matches!(
            incident.timed.fault,
            Kill { .. } | Stop { .. } | Restart { .. } | HostCrash { .. } | LoseDisk { .. }
        );
        is_stop && self.fault(incident).processes.contains(&process)
    }

    fn fault(&self, incident: &Incident) -> Beat {
        let on_hosts = incident.scope.hosts.iter().flat_map(|host| self.history.deployment.on_host(*host));
        let processes = on_hosts.map(|process| process.id).chain(incident.scope.processes.iter().copied()).collect();
        // The disk does not come back when the fault ends.
        let is_final = matches!(incident.timed.fault, Fault::LoseDisk { .. });
        let clause = if is_final { incident.text() } else { incident.with_duration() };
        Beat { processes, ..Beat::new(incident.began, Role::Fault, clause) }
    }

    /// Returns the condition at the end of a cause's chain, as one clause; `None` if the cause is unknown.
    fn condition(&self, cause: &Cause, at: Instant) -> Option<Beat> {
        if matches!(cause.id, CauseId::Stuck | CauseId::Violation | CauseId::KnownDefect) {
            return None;
        }

        let prefix = format!("{}: ", self.history.deployment.cluster_name(cause.cluster));
        let condition = self.outline.result.table.parts(cause).condition;
        let condition = condition.strip_prefix(&prefix).unwrap_or(&condition);

        let mut clauses = Vec::new();
        for sentence in condition.trim_end_matches('.').split(". ").take(2) {
            let mut clause = sentence.to_owned();
            // Names such as ZooKeeper, Kafka and KRaft keep their capitals.
            let first = sentence.split(' ').next().unwrap_or_default();
            if first != "Kafka"
                && !first.chars().skip(1).any(char::is_uppercase)
                && let Some(initial) = clause.get_mut(..1)
            {
                initial.make_ascii_lowercase();
            }
            clauses.push(clause);
        }
        Some(Beat::new(at, Role::Link, clauses.join("; ")))
    }

    fn violation(&self, violation: &Violation, statement: &str) -> Vec<Beat> {
        let period = self.since_first_fault(violation.at);
        let mut beats = self.faults(&[], violation.at);
        let family = Family::of(violation.law);
        let has_partition = self.partitions.first().is_some_and(|partition| self.is_named(partition));
        let is_of_control = matches!(family, Family::Controller | Family::ZooKeeper | Family::Quorum) || !has_partition;

        if self.panels.is_empty() {
            if has_partition {
                let is_of_isr = matches!(
                    violation.law,
                    Invariant::QuorumSuperset | Invariant::CandidateComplete | Invariant::StrongIsr
                );
                for partition in &self.partitions {
                    beats.extend(self.changes(partition, &period, Role::Link));
                    if is_of_isr && let Some(dropped) = partition.expansions.dropped_at(violation.at) {
                        beats.extend(self.forgotten(partition, dropped));
                    }
                }
            }
            beats.extend(self.control_plane(&period, if is_of_control { Role::Link } else { Role::Context }));
            for cause in &self.subject.causes {
                beats.extend(self.condition(cause, cause.at.min(violation.at)));
            }
        } else {
            beats.extend(self.coordination(&period));
        }
        beats.extend(self.exits(&period));

        let label = violation.law.label();
        let mut outcome = Beat::new(violation.at, Role::Outcome, format!("{statement}, which violates {label}"));
        // A violation names process 0 if no process is responsible.
        if violation.process != ProcessId(0) {
            outcome.processes.push(violation.process);
        }
        beats.push(outcome);
        beats
    }

    /// Returns whether the finding names a partition.
    fn is_named(&self, partition: &PartitionHistory) -> bool {
        self.subject.words.contains(partition.own_name())
    }

    fn split_brain(&self) -> Option<Vec<Beat>> {
        let fenced = self.outline.result.impact.stale_controller_fenced;
        let (mut beats, overlap) = self.history.split_brains.beats(self.subject.cluster, fenced)?;

        // The cause blames the faults of the election. Earlier ones may have cost the controller its session.
        let since = beats.iter().map(|beat| beat.at).min()?;
        let relevant =
            self.outline.incidents.iter().filter(|incident| incident.began <= overlap && incident.ended() >= since);
        let mut faults = Vec::from_iter(relevant.map(|incident| self.fault(incident)));

        let blames_any =
            self.subject.causes.iter().any(|cause| !self.outline.result.table.parts(cause).faults.is_empty());
        if faults.is_empty() || blames_any {
            faults.extend(self.faults(&Vec::from_iter(&self.subject.causes), overlap));
        }
        beats.extend(faults);
        Some(beats)
    }

    /// Describes a finding that has no story of its own kind: its faults, what they changed, and its cause.
    fn finding(&self) -> Vec<Beat> {
        let end = self.outline.end;
        let cause = self.subject.causes.first();
        let mut beats = self.faults(&Vec::from_iter(cause), end);
        let Some(first) = beats.iter().map(|beat| beat.at).min() else { return beats };

        beats.extend(self.coordination(&(first..=cause.map_or(end, |cause| cause.at + cause.duration))));
        for partition in &self.partitions {
            beats.extend(self.changes(partition, &(first..=end), Role::Context));
        }
        if let Some(cause) = cause {
            beats.extend(self.condition(cause, cause.at.max(first)));
        }

        let finding = &self.outline.result.findings()[0];
        beats.push(Beat::new(end, Role::Outcome, format!("the result: {}", finding.text)));
        beats
    }

    /// Returns the period from the first fault or step, or else from the end of the warm-up.
    fn since_first_fault(&self, until: Instant) -> RangeInclusive<Instant> {
        let first = self.faults(&[], until).iter().map(|beat| beat.at).min();
        first.unwrap_or(self.outline.start)..=until
    }
}

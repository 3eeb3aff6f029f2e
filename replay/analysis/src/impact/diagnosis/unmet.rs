//! The causes of liveness conditions that are still unmet when a run ends.
//!
//! The released [`CheckResults`] have only a sentence for each. The run therefore offers their subjects as
//! [`InternalFacts`], and they are sampled like any other stall while the models can still be asked for their waits.

use faultline_invariants::{Invariant, Permit, Subject, UnmetSubject};
use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::TopicPartition;

use super::{Chain, Diagnosis, Evidence};
use crate::checks::checker::{CheckResults, in_order};
use crate::checks::internal_facts::InternalFacts;
use crate::impact::WriteStall;
use crate::impact::cause::Symptom;
use crate::impact::parts::TypedCause;
use crate::impact::stall::Samples;
use crate::impact::state::State;

/// The unmet conditions of one cluster, with their diagnoses.
#[derive(Clone, Debug, Default)]
pub(in crate::impact) struct UnmetConditions {
    /// The conditions at the last sample, at most one per invariant.
    latest: Vec<UnmetSubject>,
    /// The samples of each subject that an invariant has waited for since it last held.
    samples: ChunkedMap<(Invariant, Subject<TopicPartition>), Samples>,
}

impl UnmetConditions {
    /// Diagnoses the conditions that are unmet in a simulated cluster.
    pub(in crate::impact) fn sample(&mut self, diagnosis: &Diagnosis<'_>, evidence: &Evidence<'_>) {
        let Some(facts) = diagnosis.engine.and_then(InternalFacts::of) else { return };
        let unmet = || facts.unmet(diagnosis.state.deployment.cluster);

        self.latest.clear();
        self.samples.retain(|(invariant, _), _| unmet().any(|it| it.invariant == *invariant));
        for condition in unmet() {
            self.add(condition.clone(), diagnosis, evidence);
        }
    }

    /// Diagnoses the first violation if no sample has its subject: it is an event and no lasting condition, or the run
    /// could not be inspected, like one on real hosts. The subject is then the measured wait that the invariant is about.
    pub(in crate::impact) fn infer(
        &mut self,
        checks: &CheckResults,
        stalls: &[WriteStall],
        state: &State,
        evidence: &Evidence<'_>,
    ) {
        let violations = in_order(checks);
        let Some((_, violation)) = violations.first().filter(|(report, _)| self.subject(report.law).is_none()) else {
            return;
        };

        let invariant = violation.law;
        let found = match invariant {
            Invariant::NoChurn => Some((Subject::Quorum, violation.at)),
            Invariant::NoSpuriousFencing => Some((Subject::Server(violation.process), violation.at)),
            Invariant::Produce => {
                let longest = stalls.iter().filter(|stall| !stall.resumed).max_by_key(|stall| stall.duration());
                longest.map(|stall| (Subject::Writes(stall.partition, Some(stall.producer)), stall.from))
            }
            Invariant::Consume => evidence
                .halts
                .all()
                .find_map(|halt| Some((Subject::Reads(halt.group(state)?.clone(), halt.partition), halt.at))),
            Invariant::MigrationDone => Some((Subject::MetadataCopy, state.now)),
            Invariant::DualWriteResumes => Some((Subject::DualWrite, state.now)),
            _ => None,
        };

        if let Some((subject, since)) = found {
            let condition = UnmetSubject { invariant, subject, since, permit: None };
            self.add(condition, &Diagnosis::new(state), evidence);
        }
    }

    fn add(&mut self, condition: UnmetSubject, diagnosis: &Diagnosis<'_>, evidence: &Evidence<'_>) {
        let now = diagnosis.state.now;
        debug_assert!(self.subject(condition.invariant).is_none(), "an invariant reports only its worst condition");

        let mut chains = Vec::new();
        // The other waivers state their own reasons, such as a lost quorum.
        if matches!(condition.permit, None | Some(Permit::PermanentlyDegraded)) {
            chains = diagnosis.condition(&condition.subject, condition.since.min(now), evidence);
        }
        if chains.is_empty() {
            chains.push(Chain::unknown());
        }
        self.samples.entry((condition.invariant, condition.subject.clone())).or_default().add(chains, now);
        self.latest.push(condition);
    }

    /// Returns the subject of an invariant's unmet condition, if it has one.
    pub(in crate::impact) fn subject(&self, invariant: Invariant) -> Option<&Subject<TopicPartition>> {
        self.latest.iter().find(|it| it.invariant == invariant).map(|it| &it.subject)
    }

    /// Returns the cause of the first violation, or else of a waived failure to recover; `None` if it is unknown.
    pub(in crate::impact) fn cause(&self, checks: &CheckResults, state: &State) -> Option<TypedCause> {
        if let Some((report, _)) = in_order(checks).first() {
            let violated = self.latest.iter().find(|it| it.invariant == report.law)?;
            return self.explain(violated, Symptom::Violation, state);
        }
        if checks.ended_early || checks.recovery.is_some() {
            return None;
        }

        // The oldest condition is the likeliest to be behind the others.
        let mut waived = Vec::from_iter(self.latest.iter().filter(|it| it.permit.is_some()));
        waived.sort_by_key(|it| it.since);
        waived.into_iter().find_map(|condition| self.explain(condition, Symptom::NoRecovery, state))
    }

    fn explain(&self, condition: &UnmetSubject, explains: Symptom, state: &State) -> Option<TypedCause> {
        let key = (condition.invariant, condition.subject.clone());
        let samples = self.samples.get(&key).expect("each condition was sampled when it was added");
        let (chain, at, _) = samples.main(state).into_iter().find(|(chain, ..)| chain.is_known())?;
        Some(chain.cause(explains, at, state))
    }
}

//! Takes over what the session's own verdict has found.

use faultline_analysis::impact::{Cause, ClientImpact, Symptom};
use faultline_report::report::answer::Status;
use faultline_types::time::Span;

use super::{Diagnosis, Explanation};
use crate::feed;

impl From<&Cause> for Explanation {
    fn from(cause: &Cause) -> Self {
        Self { id: cause.id.word(), cause: cause.text.clone(), fix: cause.fix.clone() }
    }
}

impl Diagnosis<'_> {
    /// Iterates over the application's clients.
    pub(super) fn own_clients(&self) -> impl Iterator<Item = &ClientImpact> {
        self.answer.impact.applications.iter().filter(|client| client.client_id != feed::CLIENT_ID)
    }

    /// Returns the cause of one of `symptoms` that applied longest, if it did for `at_least`.
    pub(super) fn cause_of(&self, symptoms: &[Symptom], at_least: Span) -> Option<Explanation> {
        let all = self.answer.causes.iter().chain(&self.answer.minor_causes).rev();
        let fitting = all.filter(|cause| symptoms.contains(&cause.explains) && cause.duration >= at_least);
        fitting.max_by_key(|cause| cause.duration).map(Explanation::from)
    }

    /// Returns the number of acknowledged records that the cluster lost and that no comparison accounts for.
    pub(super) fn lost_in_cluster(&self) -> u64 {
        let all = self.answer.impact.lost_records();
        match self.run.settings.has_output() && self.outcome.lost > 0 {
            true => all.saturating_sub(self.own_clients().map(|client| client.lost).sum()),
            false => all,
        }
    }

    pub(super) fn violations(&mut self) {
        if self.answer.status == Status::Fail {
            let unknown = || Explanation::new("violation", "The replay file has the state of the cluster.");
            let why = self.cause_of(&[Symptom::Violation], Span::ZERO).unwrap_or_else(unknown);
            self.add(Status::Fail, self.answer.headline(), why);
        }
    }

    pub(super) fn clients(&mut self) {}

    pub(super) fn refusal(&self) -> Option<Explanation> {
        None
    }
}

//! Takes over what the session's own verdict has found.

use faultline_analysis::impact::{Cause, CauseId, ClientImpact, Symptom};
use faultline_analysis::timeline::many;
use faultline_gateway::evaluation::{Finding, FindingKind};
use faultline_report::result::Kind;
use faultline_report::result::answer::Status;
use faultline_types::time::{Instant, Span};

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
        self.result.impact.applications.iter().filter(|client| client.client_id != feed::CLIENT_ID)
    }

    /// Returns the cause of one of `symptoms` that applied longest, if it did for `at_least`.
    pub(super) fn cause_of(&self, symptoms: &[Symptom], at_least: Span) -> Option<Explanation> {
        let all = self.result.causes.iter().chain(&self.result.minor_causes).rev();
        // An instance whose host lost power has restarted elsewhere, as another client.
        let all = all.filter(|cause| !matches!(cause.id, CauseId::Stuck | CauseId::ClientDown));
        let fitting = all.filter(|cause| symptoms.contains(&cause.explains) && cause.duration >= at_least);
        fitting.max_by_key(|cause| cause.duration).map(Explanation::from)
    }

    /// Returns the number of acknowledged records that the cluster lost and that no comparison accounts for.
    pub(super) fn lost_in_cluster(&self) -> u64 {
        // The user's own producer may lose input through its settings, which is not the application's fault.
        let all = match self.run.feed_command() {
            Some(_) => self.own_clients().map(|client| client.lost).sum(),
            None => self.result.impact.lost_records(),
        };
        match self.run.settings.has_output() && self.outcome.lost > 0 {
            true => all.saturating_sub(self.own_clients().map(|client| client.lost).sum()),
            false => all,
        }
    }

    pub(super) fn violations(&mut self) {
        if self.result.status() == Status::Fail {
            let unknown = || Explanation::new("violation", "The replay file has the state of the cluster.");
            let why = self.cause_of(&[Symptom::Violation], Span::ZERO).unwrap_or_else(unknown);
            self.add(Status::Fail, self.result.headline(), why);
        }
    }
    /// Adds the findings about single clients. With input, following its records gives more exact ones.
    pub(super) fn clients(&mut self) {
        if let Some(why) = self.refusal() {
            self.add(Status::Degraded, "a client was rejected", why);
        }
        if self.run.feed.is_some() {
            return;
        }
        let has_restarted = self.run.supervisor.incarnations.len() > self.run.settings.instances.len();
        for finding in &self.result.review.findings {
            let fix = self.libraries.advice(&finding.cause, self.result.impact.write_outage());
            let why = Explanation { id: finding.kind.word(), cause: finding.cause.text.clone(), fix };
            if !finding.degrades {
                let is_silent =
                    finding.kind == FindingKind::SilentProducer && !has_restarted && self.run.stuck.is_none();
                if is_silent || finding.kind == FindingKind::ExpiredRecords {
                    self.hint(&finding.text, why);
                }
                continue;
            }
            let records = finding.records.unwrap_or(0);
            let status = match finding.kind {
                FindingKind::SkippedStart => {
                    self.outcome.lost += records;
                    self.status_of_loss()
                }
                FindingKind::NoCommits => Status::Fail,
                FindingKind::SingleBootstrap => Status::Degraded,
                // A restart may replace a client with one that the session cannot relate to it.
                _ if self.run.stuck.is_some() && self.has_failed()
                    || has_restarted && !self.is_of_last_start(finding) =>
                {
                    continue;
                }
                FindingKind::SilentProducer | FindingKind::StoppedConsumer => {
                    self.outcome.unprocessed += records;
                    self.has_resumed = false;
                    Status::Fail
                }
                FindingKind::StalledConsumer if self.outcome.has_finished => {
                    self.outcome.unprocessed += records;
                    Status::Degraded
                }
                _ => continue,
            };
            self.add(status, &finding.text, why);
        }
        let has_waited = !self.has_failed() && !has_restarted;
        let unacknowledged: u64 = self.own_clients().map(|client| client.unacknowledged).sum();
        if let Some(why) =
            self.cause_of(&[Symptom::FailedSends], Span::ZERO).filter(|_| has_waited && unacknowledged > 0)
            && self.result.impact.failed_sends() > 0
        {
            self.add(Status::Degraded, format!("{} failed", many(self.result.impact.failed_sends(), "send")), why);
        }
    }

    /// Returns whether a finding began after the last start of an instance.
    fn is_of_last_start(&self, finding: &Finding) -> bool {
        let origin = Instant::ZERO + self.run.settings.cluster.scenario.phases.warm_up;
        self.run.supervisor.incarnations.last().is_some_and(|last| finding.cause.at > origin + last.started)
    }
    /// Explains connections that were closed because of their protocol or credentials.
    pub(super) fn refusal(&self) -> Option<Explanation> {
        let effect = self.result.findings().iter().find(|effect| effect.kind == Kind::RejectedConnections)?;
        Some(Explanation::new(effect.kind.id(), format!("{}.", effect.text)))
    }
}

//! Takes over what the cluster's side has measured.

use faultline_analysis::impact::{Cause, CauseId, Symptom};
use faultline_analysis::timeline::many;
use faultline_audit_core::advice::real_clients::RealClients;
use faultline_gateway::evaluation::{Finding, FindingKind};
use faultline_report::result::answer::Status;
use faultline_report::result::{Kind, RunResult};
use faultline_types::time::{Instant, Span};

use super::{Diagnosis, Explanation};
use crate::feed;
use crate::run::Run;

/// The cluster's side of a run.
pub(crate) struct Cluster<'a> {
    /// The verdict of the session. Whole Kafka has none, since only the models know why a request waits.
    pub(crate) result: Option<&'a RunResult>,
    pub(crate) libraries: &'a RealClients,
    pub(crate) has_recovered: bool,
    pub(crate) writes: Writes,
    /// The acknowledged records that are gone and that count, including the feed's.
    pub(crate) lost: u64,
}

/// The application's writes, in records.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Writes {
    pub(crate) acknowledged: u64,
    pub(crate) unacknowledged: u64,
    /// Those that were acknowledged and are gone.
    pub(crate) lost: u64,
    /// The extra copies in the logs.
    pub(crate) duplicates: u64,
    pub(crate) longest_stall: Span,
}

impl<'a> Cluster<'a> {
    pub(crate) fn of_session(run: &Run, result: &'a RunResult, libraries: &'a RealClients) -> Self {
        let mut writes = Writes::default();
        for client in result.impact.applications.iter().filter(|client| client.client_id != feed::CLIENT_ID) {
            writes.acknowledged += client.acknowledged;
            writes.unacknowledged += client.unacknowledged;
            writes.lost += client.lost;
            writes.duplicates += client.duplicates;
            writes.longest_stall = writes.longest_stall.max(client.write_stall);
        }
        // The user's own producer may lose input through its settings, which is not the application's fault.
        let lost = if run.feed_command().is_some() { writes.lost } else { result.impact.lost_records() };
        Self { result: Some(result), libraries, has_recovered: result.recovery.is_some(), writes, lost }
    }
}

impl From<&Cause> for Explanation {
    fn from(cause: &Cause) -> Self {
        Self { id: cause.id.word(), cause: cause.text.clone(), fix: cause.fix.clone() }
    }
}

impl Diagnosis<'_> {
    /// Returns the cause of one of `symptoms` that applied longest, if it did for `at_least`.
    pub(super) fn cause_of(&self, symptoms: &[Symptom], at_least: Span) -> Option<Explanation> {
        let result = self.cluster.result?;
        let all = result.causes.iter().chain(&result.minor_causes).rev();
        // An instance whose host lost power has restarted elsewhere, as another client.
        let all = all.filter(|cause| !matches!(cause.id, CauseId::Stuck | CauseId::ClientDown));
        let fitting = all.filter(|cause| symptoms.contains(&cause.explains) && cause.duration >= at_least);
        fitting.max_by_key(|cause| cause.duration).map(Explanation::from)
    }

    /// Returns the number of acknowledged records that the cluster lost and that no comparison accounts for.
    pub(super) fn lost_in_cluster(&self) -> u64 {
        match self.run.settings.has_output() && self.outcome.lost > 0 {
            true => self.cluster.lost.saturating_sub(self.cluster.writes.lost),
            false => self.cluster.lost,
        }
    }

    pub(super) fn violations(&mut self) {
        if let Some(result) = self.cluster.result.filter(|result| result.has_failed_check()) {
            let unknown = || Explanation::new("violation", "The replay file has the state of the cluster.");
            let why = self.cause_of(&[Symptom::Violation], Span::ZERO).unwrap_or_else(unknown);
            self.add(Status::Fail, result.headline(), why);
        }
    }

    /// Adds the findings about single clients. With input, following its records gives more exact ones.
    pub(super) fn clients(&mut self) {
        if let Some(why) = self.refusal() {
            self.add(Status::Degraded, "a client was rejected", why);
        }
        let Some(result) = self.cluster.result else { return };
        let has_restarted = self.run.supervisor.incarnations.len() > self.run.settings.instances.len();
        for finding in &result.review.findings {
            let fix = self.libraries.advice(&finding.cause, result.impact.write_outage());
            let why = Explanation { id: finding.kind.word(), cause: finding.cause.text.clone(), fix };
            if self.run.feed.is_some() {
                // Other instances may have done the work of one that could not connect.
                let is_of_feed = finding.clients.iter().any(|client| client.starts_with(feed::CLIENT_ID));
                if finding.kind == FindingKind::UnmeasuredClient && !is_of_feed {
                    self.add(Status::Degraded, "a client of the application could not connect", why);
                }
                continue;
            }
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
                FindingKind::UnmeasuredClient => {
                    self.has_resumed = false;
                    Status::CannotJudge
                }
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
        let has_waited = self.run.feed.is_none() && !self.has_failed() && !has_restarted;
        let unacknowledged = self.cluster.writes.unacknowledged;
        if let Some(why) =
            self.cause_of(&[Symptom::FailedSends], Span::ZERO).filter(|_| has_waited && unacknowledged > 0)
            && result.impact.failed_sends() > 0
        {
            self.add(Status::Degraded, format!("{} failed", many(result.impact.failed_sends(), "send")), why);
        }
    }

    /// Returns whether a finding began after the last start of an instance.
    fn is_of_last_start(&self, finding: &Finding) -> bool {
        let origin = Instant::ZERO + self.run.settings.cluster.scenario.phases.warm_up;
        self.run.supervisor.incarnations.last().is_some_and(|last| finding.cause.at > origin + last.started)
    }

    /// Explains connections that were closed because of their protocol or credentials.
    pub(super) fn refusal(&self) -> Option<Explanation> {
        let effect = self.cluster.result?.findings().iter().find(|effect| effect.kind == Kind::RejectedConnections)?;
        Some(Explanation::new(effect.kind.id(), format!("{}.", effect.text)))
    }
}

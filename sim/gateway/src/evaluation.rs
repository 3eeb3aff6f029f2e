//! The verdict of a session, which comes from replaying it with all checkers. The replay continues after the session's
//! end until the cluster has recovered, so that it sees every loss.

use std::ops::ControlFlow;
use std::sync::Arc;

pub use faultline_analysis::impact::served::{Finding, FindingKind};
use faultline_audit_core::advice;
use faultline_audit_core::advice::real_clients::RealClients;
use faultline_record::record::Record;
use faultline_report::json::session_verdict;
use faultline_report::plan::Plan;
use faultline_report::rerun::Budget;
use faultline_report::result::gates::Gates;
use faultline_report::result::outcome::{Reporter, RunReport};
use faultline_run::run::Finished;
use faultline_types::time::Instant;

use crate::session::Recording;

/// The result of a session.
#[derive(Debug)]
pub struct Evaluation {
    /// The results of the invariants.
    pub finished: Finished,
    /// The result and the timeline.
    pub report: RunReport,
    /// The content of its replay file.
    pub record: Record,
    /// The libraries of its clients.
    pub clients: RealClients,
}

/// A replay that differs from the live session, which is a bug in Faultline.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error("the replay of the session diverged from the live run at {0}")]
pub struct Diverged(Instant);

impl Evaluation {
    /// Replays a session that ran with `seed`, and applies `limits`.
    ///
    /// # Errors
    /// The replay diverged from the live run.
    pub fn of(recording: Recording, seed: u64, limits: &Gates) -> Result<Self, Diverged> {
        let Recording { run: recording, clients } = recording;
        let plan = Plan { scenario: Arc::new(recording.scenario), seeds: seed.into(), schedule: recording.schedule };
        let mut reporter = Reporter::new(&plan.scenario).with_schedule(&plan.schedule);
        let mut checkpoints = Vec::new();
        let mut finished = plan.begin().beyond_violations().finish(&mut reporter, &mut |checkpoint| {
            checkpoints.push(checkpoint);
            ControlFlow::Continue(())
        });
        if let Some((live, _)) = recording.checkpoints.iter().zip(&checkpoints).find(|(live, again)| live != again) {
            return Err(Diverged(live.at));
        }
        let mut report = RunReport::new(reporter, &finished);
        report.result.apply(limits, &mut finished);
        clients.advise(&mut report.result);
        advice::complete(&plan, &finished, &mut report.result, Budget::QUICK);
        Ok(Self { record: plan.record(&finished, checkpoints), finished, report, clients })
    }

    /// Returns the verdict as the HTTP API does.
    pub fn json(&self) -> serde_json::Value {
        let mut verdict = session_verdict(&self.finished, &self.report.result);
        verdict["findings"] = serde_json::json!(self.report.result.review.findings);
        verdict["lags"] = serde_json::json!(self.report.result.review.lags);
        verdict
    }
}

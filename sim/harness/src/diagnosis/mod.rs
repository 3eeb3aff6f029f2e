//! Turns the evidence of a run into findings. A cause states what the traffic showed, and names alternatives where it
//! cannot distinguish them.

mod check;
mod duplicates;
pub(crate) mod losses;
pub(crate) mod order;
mod outputs;
mod resume;
mod session;
pub(crate) mod stalls;
pub(crate) mod start;

use std::cmp::Reverse;
use std::path::PathBuf;

use faultline_analysis::timeline::{about, many};
use faultline_audit_core::advice::real_clients::{ClientSetting, RealClients};
use faultline_report::result::answer::Status;
use faultline_report::result::causes::as_advice;

pub(crate) use self::session::{Cluster, Writes};
use crate::injector::Window;
use crate::outcome::{Flaw, Outcome};
use crate::plan::Failure;
use crate::progress::Progress;
use crate::run::Run;
use crate::supervisor::{End, GRACE};

/// A cause without its effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Explanation {
    id: &'static str,
    cause: String,
    fix: Option<String>,
}

impl Explanation {
    fn new(id: &'static str, cause: impl Into<String>) -> Self {
        Self { id, cause: cause.into(), fix: None }
    }

    /// Adds advice on the application, which the audit cannot test.
    fn with_fix(self, fix: impl AsRef<str>) -> Self {
        let fix = match &self.fix {
            Some(earlier) => format!("{earlier} {}", fix.as_ref()),
            None => as_advice(fix.as_ref()),
        };
        Self { fix: Some(fix), ..self }
    }

    /// Adds the adviser's instruction for settings of the application's clients.
    fn with_settings(self, clients: &RealClients, settings: &[ClientSetting]) -> Self {
        match clients.instruction(settings) {
            Some(instruction) => self.with_fix(instruction),
            None => self,
        }
    }

    /// Adds advice on how to run the audit.
    fn with_usage(self, text: impl Into<String>) -> Self {
        Self { fix: Some(text.into()), ..self }
    }
}

/// The evidence of a run, and the outcome so far.
struct Diagnosis<'a> {
    run: &'a Run,
    cluster: &'a Cluster<'a>,
    libraries: &'a RealClients,
    progress: &'a Progress,
    window: Window,
    /// Whether no client is known to have stopped.
    has_resumed: bool,
    outcome: Outcome,
}

/// Returns the outcome of a finished run, without its files.
pub(crate) fn outcome(run: &Run, cluster: &Cluster) -> Outcome {
    let instances = run.settings.instances.len();
    let finished = run.supervisor.incarnations.iter().filter(|it| matches!(it.ended, Some((_, End::Finished))));
    let progress = run.progress();
    let outputs = run.settings.input.as_ref().map_or(&[][..], |input| &input.output_topics);
    let outcome = Outcome {
        failure: run.case.name.clone(),
        status: Status::Pass,
        tested: run.is_complete() && run.injector.as_ref().is_some_and(|injector| injector.has_struck),
        records: 0,
        outputs: Vec::new(),
        lost: 0,
        duplicated: 0,
        unprocessed: 0,
        resume: None,
        exits: 0,
        reordered: None,
        findings: Vec::new(),
        hints: Vec::new(),
        events: run.supervisor.events.clone(),
        notes: Vec::new(),
        overload: None,
        logs: Vec::new(),
        replay: PathBuf::new(),
        busy_broker: run.ledger.busy_broker(),
        has_finished: finished.count() == instances,
        has_written: run.ledger.last_write.is_some(),
        may_commit: run.ledger.processes.values().any(|it| it.last_delivery.is_some() || it.uses_transactions),
        joint_topics: progress.joint_topics(outputs),
    };
    let window = run.injector.as_ref().map(|injector| injector.window).unwrap_or_default();
    let mut diagnosis = Diagnosis {
        run,
        cluster,
        libraries: cluster.libraries,
        has_resumed: true,
        progress: &progress,
        window,
        outcome,
    };
    diagnosis.violations();
    if let Some(why) = diagnosis.feed_failure() {
        diagnosis.outcome.tested = false;
        diagnosis.add(Status::CannotJudge, "not tested", why);
    } else if diagnosis.outcome.tested {
        diagnosis.missing_records();
        diagnosis.duplicates();
        diagnosis.aborted_input();
        diagnosis.order();
        diagnosis.exits();
        diagnosis.clients();
        diagnosis.job();
        diagnosis.check();
        diagnosis.outputs();
        diagnosis.resume();
    } else {
        diagnosis.untested();
    }
    let mut outcome = diagnosis.outcome;
    outcome.findings.sort_by_key(|finding| Reverse(finding.status));
    outcome.status = outcome.findings.first().map_or(Status::Pass, |finding| finding.status);
    outcome
}

impl Diagnosis<'_> {
    fn add(&mut self, status: Status, effect: impl Into<String>, Explanation { id, cause, fix }: Explanation) {
        self.outcome.findings.push(Flaw { id, status, effect: effect.into(), cause, fix });
    }

    fn hint(&mut self, effect: impl Into<String>, Explanation { id, cause, fix }: Explanation) {
        self.outcome.hints.push(Flaw { id, status: Status::Pass, effect: effect.into(), cause, fix });
    }

    fn has_failed(&self) -> bool {
        self.outcome.findings.iter().any(|finding| finding.status == Status::Fail)
    }

    /// Checks an application that ended by itself, for which the audit could not wait.
    fn job(&mut self) {
        let Run { supervisor, ledger, case, .. } = self.run;
        let Some(last) = supervisor.incarnations.last().filter(|_| self.outcome.has_finished) else { return };
        if case.is_external()
            && case.lost_site().is_none()
            && last.ended.as_ref().is_some_and(|(at, _)| *at < self.window.ended)
        {
            self.outcome.notes.push(format!("{}: the application finished before the failure ended", case.name));
        }
        let has_written = |index: usize| ledger.processes.get(&index).is_some_and(|it| it.last_write.is_some());
        if has_written(last.instance) && !has_written(supervisor.incarnations.len() - 1) {
            let cause =
                format!("After its restart, instance {} ran to its end without sending a record.", last.instance);
            let why = match case.lost_site() {
                Some(_) => Explanation::new(
                    "silent-producer",
                    cause + " A producer that knows only brokers of the lost site cannot connect.",
                )
                .with_settings(self.libraries, &[ClientSetting::WiderBootstrap]),
                None => Explanation::new("silent-producer", cause),
            };
            self.has_resumed = false;
            self.hint("the application did not resume writing", why);
        }
    }

    fn exits(&mut self) {
        let Run { supervisor, settings, case, .. } = self.run;
        let ends = || supervisor.incarnations.iter().filter_map(|it| Some((it.instance, it.ended.as_ref()?)));
        let exits: Vec<_> =
            ends().filter(|(_, (at, end))| matches!(end, End::Exited(..)) && *at >= self.window.began).collect();
        self.outcome.exits = exits.len() as u64;
        if let Some((instance, (at, End::Exited(status, message)))) = exits.first() {
            let when = match case.failure {
                Failure::None => "without any failure".to_owned(),
                _ => format!("{} after the failure began", about(*at - self.window.began)),
            };
            let why = Explanation::new(
                "exit",
                format!("Instance {instance} exited ({status}) {when}.{}", last_words(message)),
            );
            let why = if status.success() && settings.input.is_none() {
                why.with_usage("If the application ends by itself, add --wait-for-exit.")
            } else {
                why.with_fix("Retry Kafka's transient errors instead of exiting, unless you rely on restarts.")
            };
            let status = match case.failure {
                Failure::None => Status::Fail,
                // Exiting is a proper answer to a permanent error.
                Failure::WritesRejected => Status::Pass,
                _ => Status::Degraded,
            };
            self.add(status, format!("the application exited {}", times(self.outcome.exits)), why);
        }
        if let Some((instance, _)) =
            ends().find(|(_, (at, end))| *end == End::IgnoredSigterm && *at <= self.window.ended)
        {
            let cause =
                format!("Instance {instance} was still running {} after SIGTERM, and was killed.", about(GRACE));
            let why = Explanation::new("slow-shutdown", cause).with_fix("Close the clients and exit on SIGTERM.");
            self.add(Status::Degraded, "the application did not shut down", why);
        }
    }
}

/// Returns a sentence that quotes a log's last message, with a leading space.
fn last_words(message: &Option<String>) -> String {
    message.as_ref().map(|line| format!(" Its last message was: {}", line.trim())).unwrap_or_default()
}

fn times(count: u64) -> String {
    if count == 1 { "once".to_owned() } else { many(count, "time") }
}

//! `--kubernetes`: connects the flags and the session of a campaign to [`faultline_kubernetes`].

pub(crate) mod args;
pub(crate) mod pod;

use std::collections::BTreeMap;
use std::fmt::Arguments;
use std::io::Write;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use faultline_campaigns::fuzz::scored::{ScoredCase, ScoredEvent};
use faultline_campaigns::fuzz::spec::Spec;
use faultline_campaigns::fuzz::task::InvalidTask;
use faultline_kubernetes::error::Error;
use faultline_kubernetes::plan::JobPlan;
use faultline_kubernetes::{manifest, run, session};
use faultline_report::result::gates::Gates;
use faultline_scenario::Scenario;

use self::args::KubernetesArgs;
use super::fuzz::session::Session;
use crate::{Exit, Failure, output};

/// Plans the Job; `None` without `--kubernetes`. Cases are generated from `base`.
///
/// # Errors
/// A Job cannot run the campaign.
pub(crate) fn plan_job(
    args: &KubernetesArgs,
    spec: &Spec,
    base: &Scenario,
    diagnoses: bool,
    gates: &Gates,
    time: Option<Duration>,
) -> Result<Option<JobPlan>, Failure> {
    let Some(options) = args.options() else { return Ok(None) };
    crate::guests::refuse(base, "--kubernetes", "its pods run `sim`, which lacks their code; use --shard and `merge`")?;
    Ok(Some(JobPlan::new(options, spec, base, diagnoses, gates, time)?))
}

/// Prints the manifest.
///
/// # Errors
/// The output cannot be written.
pub(crate) fn print_job(plan: &JobPlan) -> Result<Exit, Failure> {
    writeln!(output::stdout(), "{:#}", manifest::list(plan))?;
    Ok(Exit::Clean)
}

/// Runs the shards that `session` lacks.
pub(crate) fn run(plan: &JobPlan, jobs: usize, session: &mut Session, stop: &AtomicBool) -> Result<(), Failure> {
    Ok(run::run(plan, jobs, session, stop)?)
}

impl session::Session for Session {
    fn results(&self) -> &BTreeMap<u64, ScoredCase> {
        Session::results(self)
    }

    fn is_done(&self, seed: u64) -> bool {
        Session::is_done(self, seed)
    }

    fn on_progress(&mut self, event: ScoredEvent, stop: &AtomicBool) -> Result<(), Error> {
        Session::on_progress(self, event, stop).map_err(|failure| match failure {
            Failure::Input(why) => Error::Input(why),
            Failure::Internal(error) => Error::Internal(error),
        })
    }

    fn set_note(&mut self, note: &str) {
        Session::set_note(self, note);
    }

    fn print(&self, line: Arguments<'_>) {
        Session::print(self, line);
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        match error {
            Error::Input(why) => Self::Input(why),
            Error::Internal(error) => Self::Internal(error),
        }
    }
}

impl From<InvalidTask> for Failure {
    fn from(InvalidTask(why): InvalidTask) -> Self {
        Self::Input(why)
    }
}

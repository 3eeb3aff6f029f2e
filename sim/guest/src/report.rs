//! Reports from guests to the timeline, the verdict and the fault injector.
//!
//! Outside a guest these functions do nothing, so production code can keep its calls.

use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use faultline_types::guest::{Detail, Report};
use faultline_types::time::Span;

use crate::os::{self, Os, Owner};

/// Maximum number of characters in a text. A longer one ends in an ellipsis.
const MAX_TEXT: usize = 1_000;
/// Maximum number of metrics and roles, and of invariants. More would mean that their names contain data.
const MAX_NAMES: usize = 1_000;

/// Returns the text on one line and without control characters, since reports go to terminals.
pub(crate) fn printable(text: impl Display) -> Arc<str> {
    let text = text.to_string();
    let mut shown: String = text.chars().take(MAX_TEXT).map(|c| if c.is_control() { ' ' } else { c }).collect();
    shown.extend(text.chars().nth(MAX_TEXT).map(|_| '…'));
    shown.into()
}

fn call<R>(call: impl FnOnce(&mut Os) -> R) -> Option<R> {
    crate::in_simulation().then(|| os::with(call))
}

/// Returns the shared name of a metric.
///
/// # Panics
/// If the name is in use for another kind of metric, or there are too many.
fn metric(os: &mut Os, name: &str, kind: &'static str) -> Arc<str> {
    if let Some((name, known)) = os.metrics.get_key_value(name) {
        assert!(*known == kind, "`{name}` is {known}, and cannot also be {kind}");
        return Arc::clone(name);
    }
    assert!(os.metrics.len() < MAX_NAMES, "more than {MAX_NAMES} metrics; keep ids out of names such as `{name}`");
    os.metrics.insert(name.into(), kind);
    printable(name)
}

/// Adds a line to the timeline.
pub fn event(text: impl Display) {
    let text = printable(text);
    call(|os| os.report(Report::Event { text }));
}

/// Checks one of your invariants. The first violation fails the run with the id `guest.NAME`; `describe` is called only
/// then. Under [`Sim`](crate::Sim), a violation makes `run` return an error.
///
/// # Panics
/// If the run has more than 1,000 invariants.
pub fn invariant<D: Display>(name: &str, holds: bool, describe: impl FnOnce() -> D) {
    let is_news = call(|os| {
        os.invariants.get(name).is_none_or(|is_violated| !holds && !is_violated) && !os.me().incarnation.is_dying
    });
    if is_news != Some(true) {
        return;
    }
    let report = match holds {
        true => Report::Checked { name: printable(name) },
        false => Report::Violation { name: printable(name), detail: Detail(printable(describe())) },
    };
    os::with(|os| {
        os.invariants.insert(name.into(), !holds);
        assert!(
            os.invariants.len() <= MAX_NAMES,
            "more than {MAX_NAMES} invariants; keep ids out of names like `{name}`"
        );
        os.report(report);
    });
}

/// Claims a role such as `leader` until [`resign`] or the guest's exit. A fault that targets the role hits the claimant
/// with the highest `epoch`, and among those the latest. Use 0 if the role has no epochs.
///
/// # Panics
/// If the scenario does not list the role in the guest's `roles`.
pub fn announce(role: &str, epoch: u64) {
    call(|os| {
        let is_listed = os.me().roles.as_ref().is_none_or(|roles| roles.iter().any(|it| it == role));
        assert!(is_listed, "the scenario does not list the role `{role}`; add `roles: [{role}]` to `{}`", os.me().name);
        let name = metric(os, role, "a role");
        if os.me().incarnation.claims.insert(Arc::clone(&name), epoch) != Some(epoch) {
            os.report(Report::RoleBegin { name, epoch });
        }
    });
}

/// Gives up a role. Does nothing if the guest does not claim it.
pub fn resign(role: &str) {
    call(|os| os.me().incarnation.claims.remove_entry(role).map(|(name, _)| os.report(Report::RoleEnd { name })));
}

/// Adds one to a counter.
///
/// # Panics
/// Like all functions that report a metric: if the name is in use for another kind of metric, or if the run has more
/// than 1,000 metrics.
pub fn count(name: &str) {
    call(|os| {
        let name = metric(os, name, "a counter");
        os.report(Report::Count { name });
    });
}

/// Sets this guest's share of a gauge. The gauge is the sum over the running guests.
pub fn gauge(name: &str, value: u64) {
    call(|os| {
        let name = metric(os, name, "a gauge");
        os.report(Report::Gauge { name, value });
    });
}

/// Records a duration, such as the time to detect a failure.
pub fn duration(name: &str, took: Duration) {
    call(|os| {
        let name = metric(os, name, "a duration");
        os.report(Report::Duration { name, took: span(took) });
    });
}

/// Converts a duration, saturating at 584 years.
pub(crate) fn span(duration: Duration) -> Span {
    Span::from_ns(u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX))
}

/// Runs a request or another task as an [`Operation`], and returns its result.
///
/// # Errors
/// The task's error.
pub async fn measure<T, E: Display>(name: &str, task: impl Future<Output = Result<T, E>>) -> Result<T, E> {
    let operation = Operation::begin(name);
    let result = task.await;
    match &result {
        Ok(_) => operation.succeed(),
        Err(error) => operation.fail(error),
    }
    result
}

/// A request or task in progress. Operations give the verdict its success rates, latencies and outages. One that is
/// dropped has failed, and so has one that is 30 s old when the run ends.
#[derive(Debug)]
#[must_use = "a dropped operation counts as failed"]
pub struct Operation(Option<(Owner, Arc<str>, u64)>);

impl Operation {
    /// Begins an operation of the metric `name`.
    pub fn begin(name: &str) -> Self {
        Self(call(|os| {
            os.operations += 1;
            let name = metric(os, name, "an operation");
            let id = os.operations;
            os.report(Report::OperationBegin { name: Arc::clone(&name), id });
            (os.me().incarnation.owner, name, id)
        }))
    }

    /// Ends the operation successfully.
    pub fn succeed(mut self) {
        self.end(None);
    }

    /// Ends the operation with an error.
    pub fn fail(mut self, error: impl Display) {
        self.end(Some(Detail(printable(error))));
    }

    fn end(&mut self, error: Option<Detail>) {
        let Some((owner, name, id)) = self.0.take() else { return };
        os::try_with(|os| os.check_owner(owner).map(|()| os.report(Report::OperationEnd { name, id, error })));
    }
}

impl Drop for Operation {
    fn drop(&mut self) {
        if self.0.is_some() {
            self.end(Some(Detail("cancelled, for example by a timeout".into())));
        }
    }
}

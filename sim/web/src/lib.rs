//! The simulator behind the web site. A Web Worker passes each request of the page to [`handle`], as JSON.
//!
//! Requests are independent of each other, so the page cancels one by ending its worker. `static/protocol.d.ts` has
//! their types. Everything except the bindings also runs natively, which the tests and the benchmark use.

mod audit;
#[cfg(target_family = "wasm")]
pub mod bindings;
mod catalogue;
mod edit;
mod experiment;
mod explain;
mod figures;
mod files;
mod link;
mod run;
mod search;
mod source;
#[cfg(test)]
mod tests;

use serde::Deserialize;
use serde_json::{Value, json};

use self::edit::Edit;
use self::experiment::Experiment;
use self::source::Source;

/// Receives the progress and the partial results of a request. Shrinking reports from its thread pool.
pub type Updates<'a> = &'a (dyn Fn(Value) + Sync);

#[derive(Deserialize)]
#[serde(tag = "type", rename_all = "kebab-case")]
enum Request {
    Catalogue,
    Classify { source: Source },
    Audit { source: Source, goal: audit::Goal },
    Open { source: Source },
    Follow { link: String },
    Run { experiment: Experiment, edit: Option<Edit> },
    Verdict { experiment: Experiment },
    Changes { before: Experiment, after: Experiment },
    Explain { experiment: Experiment, source: Option<Source> },
    Search { experiment: Experiment, wanted: search::Wanted, budget: String, first_seed: u64 },
    Share { experiment: Experiment },
    ShareAudit { source: Source, goal: audit::Goal },
    FollowAudit { link: String },
    Record { experiment: Experiment },
}

/// Handles one request, and returns its result.
///
/// # Errors
/// The user's input is invalid. The message is that of the command line.
pub fn handle(request: &str, updates: Updates<'_>) -> Result<Value, String> {
    match serde_json::from_str(request).map_err(|error| format!("invalid request: {error}"))? {
        Request::Catalogue => catalogue::list(),
        Request::Classify { source } => Ok(json!({"is_scenario": source.is_scenario(), "is_run": source.is_run()})),
        Request::Audit { source, goal } => audit::audit(&source, &goal, updates),
        Request::Open { source } => Ok(json!(source.open()?)),
        Request::Follow { link } => Ok(json!(link::decode(&link)?)),
        Request::Run { experiment, edit: None } => run::run(&experiment, updates),
        Request::Run { experiment, edit: Some(edit) } => run::run(&edit.apply(&experiment)?, updates),
        Request::Explain { experiment, source } => explain::explain(&experiment, source.as_ref()),
        Request::Verdict { experiment } => run::verdict(&experiment, updates),
        Request::Changes { before, after } => {
            Ok(json!(figures::changes(&before.plan()?.scenario, &after.plan()?.scenario)))
        }
        Request::Search { experiment, wanted, budget, first_seed } => {
            search::search(&experiment, wanted, &budget, first_seed, updates)
        }
        Request::ShareAudit { source, goal } => audit::share(&source, goal),
        Request::FollowAudit { link } => Ok(json!(link::decode_audit(&link)?)),
        Request::Share { experiment } => Ok(json!(link::encode(&experiment)?)),
        Request::Record { experiment } => run::record(&experiment),
    }
}

/// Reports that `done` of `total` units of work are complete.
fn progress(updates: Updates<'_>, what: &str, done: u64, total: u64) {
    updates(json!({"progress": {"what": what, "done": done, "total": total}}));
}

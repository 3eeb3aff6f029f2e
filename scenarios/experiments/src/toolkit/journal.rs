//! Journals of runs: the experiment as it was, and what the exit status of the toolkit does not say.

use faultline_scenario::yaml::node::Node;

use crate::document::{Source, items};

/// The experiment that a journal repeats; `None` for a document that is none.
pub(super) fn experiment(document: &Node) -> Option<&Node> {
    document.get("experiment").filter(|_| document.get("chaoslib-version").is_some())
}

/// Says what went wrong in a run.
pub(super) fn tell(source: &mut Source<'_>, journal: &Node) {
    let states = journal.get("steady_states");
    let state = |name: &str| states.and_then(|states| states.get(name));
    let is_missed = |state: &Node| state.text("steady_state_met") == Some("false");
    for (states, text) in [
        (
            state("before").map(std::slice::from_ref).unwrap_or_default(),
            "the state was not steady before the method, which therefore did not run: the toolkit ends with 0 all the same",
        ),
        (
            items(state("during")),
            "the state was not steady while the method went on: the toolkit ends with 0 all the same if it is again afterwards",
        ),
        (
            state("after").map(std::slice::from_ref).unwrap_or_default(),
            "the state was not steady after the method: the run found something",
        ),
    ] {
        states.iter().filter(|state| is_missed(state)).for_each(|state| source.warn(state.at, text));
    }
    for run in items(journal.get("run")).iter().filter(|run| run.text("status") == Some("failed")) {
        let name = run.get("activity").and_then(|activity| activity.text("name")).unwrap_or_default();
        source.warn(run.at, format!("`{name}` failed: the toolkit goes on, and ends with 0 all the same"));
    }
}

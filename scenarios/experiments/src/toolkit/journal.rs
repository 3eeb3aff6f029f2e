//! Chaos Toolkit journals: the experiment they contain, and the failures that the toolkit's exit status hides.

use faultline_scenario::yaml::node::Node;

use crate::document::{Source, items};

/// Returns the experiment in a journal, or `None` if the document is not a journal.
pub(super) fn experiment(document: &Node) -> Option<&Node> {
    document.get("experiment").filter(|_| document.get("chaoslib-version").is_some())
}

/// Reports the failures recorded in a journal.
pub(super) fn report_failures(source: &mut Source<'_>, journal: &Node) {
    let states = journal.get("steady_states");
    let state = |name: &str| states.and_then(|states| states.get(name));
    let is_missed = |state: &Node| state.text("steady_state_met") == Some("false");
    for (states, text) in [
        (
            state("before").map(std::slice::from_ref).unwrap_or_default(),
            "the steady state was not met before the method, so the method did not run: the toolkit still exits \
             with 0",
        ),
        (
            items(state("during")),
            "the steady state was not met during the method: the toolkit still exits with 0 if it is met \
             afterwards",
        ),
        (
            state("after").map(std::slice::from_ref).unwrap_or_default(),
            "the steady state was not met after the method: the run found a deviation",
        ),
    ] {
        states.iter().filter(|state| is_missed(state)).for_each(|state| source.warn(state.at, text));
    }
    for run in items(journal.get("run")).iter().filter(|run| run.text("status") == Some("failed")) {
        let name = run.get("activity").and_then(|activity| activity.text("name")).unwrap_or_default();
        source.warn(run.at, format!("`{name}` failed: the toolkit continues and still exits with 0"));
    }
}

//! `conditionalBranches`: the templates with which a workflow continues after a task.

use faultline_scenario::yaml::node::Node;

use crate::document::{Source, items, list};
use crate::step::Verdict;

/// Returns the templates that follow a successful task. Of the branches whose condition cannot be evaluated, the first
/// is assumed to run.
pub(super) fn taken<'n>(source: &mut Source<'_>, template: &'n Node) -> Vec<&'n str> {
    let printed = printed(template);
    let mut targets = Vec::new();
    let mut has_guessed = false;
    for branch in items(template.get("conditionalBranches")) {
        let Some(target) = branch.text("target") else {
            source.wrong(branch.at, "`target` is missing: the template that the branch runs");
            continue;
        };
        let expression = branch.text("expression").unwrap_or_default();
        let verdict = match holds(expression, printed.as_deref()) {
            Some(true) => Verdict::Taken,
            Some(false) => Verdict::Refused(format!("`{expression}` is false")),
            None if has_guessed => Verdict::Refused(format!("`{expression}` is assumed to be false")),
            None => {
                has_guessed = true;
                Verdict::Differs(format!("`{expression}` is assumed to be true"))
            }
        };
        if !matches!(verdict, Verdict::Refused(_)) {
            targets.push(target);
        }
        source.step(branch.at, format!("branch {target}"), verdict);
    }
    targets
}

/// Returns a task's output, if the task is just an `echo`.
fn printed(template: &Node) -> Option<String> {
    let container = template.get("task")?.get("container")?;
    let words = [list(container.get("command")), list(container.get("args"))].concat();
    words.strip_prefix(&["echo"]).map(|words| words.join(" "))
}

/// Evaluates comparisons joined by `&&` and `||`. Returns `None` if the result is unknown. An empty expression is true.
fn holds(expression: &str, printed: Option<&str>) -> Option<bool> {
    if expression.trim().is_empty() {
        return Some(true);
    }
    if expression.contains('(') {
        return None;
    }
    let all = |terms: &str| decided_by(false, terms.split("&&").map(|term| compared(term, printed)));
    decided_by(true, expression.split("||").map(all))
}

/// Returns `decisive` if any part equals it, `None` if any part is unknown, and the opposite otherwise.
fn decided_by(decisive: bool, parts: impl Iterator<Item = Option<bool>>) -> Option<bool> {
    let parts: Vec<Option<bool>> = parts.collect();
    if parts.contains(&Some(decisive)) { Some(decisive) } else { (!parts.contains(&None)).then_some(!decisive) }
}

fn compared(term: &str, printed: Option<&str>) -> Option<bool> {
    let (sign, (name, value)) = ["==", "!=", ">"].into_iter().find_map(|sign| Some((sign, term.split_once(sign)?)))?;
    let is_equal = match (name.trim(), sign) {
        ("exitCode", ">") => return value.trim().parse::<i32>().ok().map(|bound| bound < 0),
        ("exitCode", _) => value.trim().parse::<i32>().ok()? == 0,
        ("stdout", "==" | "!=") => printed? == value.trim().trim_matches(['"', '\'']),
        _ => return None,
    };
    Some(is_equal == (sign == "=="))
}

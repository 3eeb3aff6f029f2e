//! `conditionalBranches`: with which templates a workflow goes on after a task.

use faultline_scenario::yaml::node::Node;

use crate::document::{Source, items, list};
use crate::step::Verdict;

/// The templates that follow a task which succeeds. Of branches that depend on more than the file says the first one is taken.
pub(super) fn taken<'n>(source: &mut Source<'_>, template: &'n Node) -> Vec<&'n str> {
    let printed = printed(template);
    let (mut targets, mut has_guessed) = (Vec::new(), false);
    for branch in items(template.get("conditionalBranches")) {
        let Some(target) = branch.text("target") else {
            source.wrong(branch.at, "`target` is missing: the template that the branch runs");
            continue;
        };
        let expression = branch.text("expression").unwrap_or_default();
        let verdict = match holds(expression, printed.as_deref()) {
            Some(true) => Verdict::Taken,
            Some(false) => Verdict::Refused(format!("`{expression}` does not hold")),
            None if has_guessed => Verdict::Refused(format!("`{expression}` is taken not to hold")),
            None => {
                has_guessed = true;
                Verdict::Differs(format!("`{expression}` is taken to hold"))
            }
        };
        if !matches!(verdict, Verdict::Refused(_)) {
            targets.push(target);
        }
        source.step(branch.at, format!("branch {target}"), verdict);
    }
    targets
}

/// What a task prints, if that is all it does.
fn printed(template: &Node) -> Option<String> {
    let container = template.get("task")?.get("container")?;
    let words = [list(container.get("command")), list(container.get("args"))].concat();
    words.strip_prefix(&["echo"]).map(|words| words.join(" "))
}

/// Whether comparisons, joined by `&&` and `||`, hold; `None` where that is not known. An empty expression always does.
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

/// `decisive` if any part is; else its opposite, unless a part is not known.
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

//! Finds tolerances that can never pass or never fail.

use faultline_scenario::yaml::node::{Node, Value};

use crate::document::{Source, items};
use crate::units::{is_number, millionths};

/// Reports problems with a probe's tolerance.
pub(super) fn check_tolerance(source: &mut Source<'_>, probe: &Node, tolerance: &Node) {
    let provider = probe.get("provider").and_then(|provider| provider.text("type")).unwrap_or_default();
    match &tolerance.value {
        Value::Scalar(text) => scalar(source, tolerance, text, provider),
        Value::List(values) => {
            if provider == "python" && values.len() == 2 {
                source.remark(
                    tolerance.at,
                    crate::Severity::Notice,
                    "two numbers are a range here, both ends included",
                );
            }
        }
        Value::Map(_) => map(source, tolerance, provider),
    }
}

fn scalar(source: &mut Source<'_>, tolerance: &Node, text: &str, provider: &str) {
    let is_whole = text.parse::<i64>().is_ok();
    if !is_whole && is_number(text) && !source.is_quoted(tolerance.at) {
        source.wrong(
            tolerance.at,
            format!("`tolerance: {text}`: fractions are not valid; use `type: range` with `range: [a, b]`"),
        );
    } else if provider == "process" && !is_whole {
        source.wrong(
            tolerance.at,
            format!("`tolerance: {text}` never holds for a process, whose result has a status: write 0, or `type: regex` with `target: stdout`"),
        );
    } else if provider == "http" && !is_whole {
        source.wrong(tolerance.at, format!("`tolerance: {text}` never holds for http: write the status, such as 200"));
    }
}

fn map(source: &mut Source<'_>, tolerance: &Node, provider: &str) {
    let kind = tolerance.text("type").unwrap_or_default().to_owned();
    let missing = |field: &str| format!("`type: {kind}` needs `{field}`");
    match kind.as_str() {
        "range" => {
            let range = items(tolerance.get("range"));
            let numbers: Vec<i128> = range.iter().filter_map(|node| millionths(node.scalar()?)).collect();
            match numbers[..] {
                [low, high] if low <= high => {}
                [_, _] => source.wrong(tolerance.at, "the range ends before it begins: it never holds"),
                _ => source.wrong(tolerance.at, "`range` needs two numbers"),
            }
        }
        "regex" => match tolerance.text("pattern") {
            Some(".*" | "") => source.warn(tolerance.at, "this pattern matches everything: the check cannot fail"),
            Some(_) => {}
            None => source.wrong(tolerance.at, missing("pattern")),
        },
        "jsonpath" => {
            if tolerance.get("path").is_none() {
                source.wrong(tolerance.at, missing("path"));
            }
            if provider == "process" && tolerance.get("target").is_none() {
                source.warn(tolerance.at, "a process returns its JSON on stdout: add `target: stdout`");
            }
            let notice = crate::Severity::Notice;
            source.remark(tolerance.at, notice, "this needs `pip install chaostoolkit-lib[jsonpath]`");
        }
        "probe" => {}
        other => {
            let hint = faultline_scenario::nearest::hint(other, ["range", "regex", "jsonpath", "probe"]);
            source.wrong(tolerance.at, format!("there is no tolerance `{other}`{hint}"));
        }
    }
}

//! A shell script that sleeps and calls one tool, which ends its own faults.

use std::collections::BTreeSet;

use faultline_types::time::Span;

use super::addresses::{self, Lookup};
use super::resolved::ResolvedFault;
use super::{Writer, seconds};

/// A timed call of the tool. `begins` is the index of the effect that it starts, or `None` if it ends one.
pub(super) struct Call {
    pub at: Span,
    pub text: String,
    pub begins: Option<usize>,
}

/// Renders the calls in order, with sleeps between them. If interrupted, the script runs all calls that end a fault.
pub(super) fn script(
    writer: &Writer<'_>,
    head: &str,
    lookup: Lookup,
    resolved_faults: &[ResolvedFault],
    mut calls: Vec<Call>,
) -> String {
    calls.sort_by_key(|call| (call.at, call.begins.is_some(), call.begins));
    let mut script = format!("#!/bin/sh\n# {}: {head}\nset -u\n", writer.title());
    let commands: String = calls.iter().map(|call| call.text.as_str()).collect();
    script.push_str(&addresses::assignments(writer, &addresses::used(writer, &commands), lookup));
    let undo: BTreeSet<&str> = calls.iter().filter(|call| call.begins.is_none()).map(|call| &*call.text).collect();
    if !undo.is_empty() {
        let undo: String = undo.into_iter().map(|text| format!("  {text} 2>/dev/null\n")).collect();
        script.push_str(&format!("roll_back() {{\n{undo}}}\ntrap 'roll_back; exit 130' INT TERM HUP\n"));
    }
    let mut now = Span::ZERO;
    let mut announced = None;
    for Call { at, text, begins } in calls {
        if at > now {
            script.push_str(&format!("sleep {}\n", seconds(at - now)));
            now = at;
        }
        if begins.is_some() && announced != begins {
            announced = begins;
            let comment = begins
                .and_then(|index| resolved_faults.get(index))
                .map(|resolved_fault| writer.comment(resolved_fault));
            script.push_str(&format!("# {}\n", comment.unwrap_or_default()));
        }
        script.push_str(&format!("{text}\n"));
    }
    script
}

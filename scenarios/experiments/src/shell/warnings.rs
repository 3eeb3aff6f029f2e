//! Warnings about a script as a whole.

use faultline_shell::parse::{Node, Simple, ungrouped};
use faultline_shell::run;
use faultline_types::time::Span;

use super::Shell;
use crate::step::{Remark, Severity, Step, Verdict};
use crate::units::is_number;

impl Shell {
    /// Warns if the function `name` always prints the same result.
    pub(super) fn doubt(&mut self, name: &str) {
        let Some(body) = self.functions.get(name) else { return };
        let [Node::Pipeline(commands)] = ungrouped(body) else { return };
        let [Simple { line, words, .. }] = &commands[..] else { return };
        let line = *line;
        let words = words.clone();
        let words = run::subshell(self, |shell| shell.fields(&words));
        if let [echo, answer] = &words[..]
            && echo == "echo"
            && (is_number(answer) || name.contains("check"))
            && !answer.contains('$')
        {
            let text = format!("`{name}` always prints `{answer}`, so a check that uses it cannot fail");
            let remarks = vec![Remark { severity: Severity::Warning, text }];
            self.steps.push(Step { line, words: words.join(" "), verdict: Verdict::Aside, remarks });
        }
    }

    /// Warns about faults that are still active when a timed script ends.
    pub(super) fn warn_about_lasting_faults(&mut self) {
        if self.timeline.now == Span::ZERO {
            return;
        }
        for (line, words) in self.timeline.lasting() {
            let text = "the script never undoes this fault, so it remains after the script ends".to_owned();
            let remark = Remark { severity: Severity::Warning, text };
            let step = self.steps.iter_mut().find(|step| step.line == line && step.words == words);
            step.into_iter().for_each(|step| step.remarks.push(remark.clone()));
        }
    }
}

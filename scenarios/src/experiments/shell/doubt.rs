//! What a colleague would ask about a script as a whole.

use models::time::Span;

use super::Shell;
use crate::experiments::step::{Remark, Severity, Step, Verdict};
use crate::experiments::units::is_number;
use crate::shell::parse::{Node, Simple, ungrouped};
use crate::shell::run;

impl Shell {
    /// Says so where a function answers the same whatever happens.
    pub(super) fn doubt(&mut self, name: &str) {
        let Some(body) = self.functions.get(name) else { return };
        let [Node::Pipeline(commands)] = ungrouped(body) else { return };
        let [Simple { line, words }] = &commands[..] else { return };
        let (line, words) = (*line, words.clone());
        let words = run::subshell(self, |shell| shell.fields(&words));
        if let [echo, answer] = &words[..]
            && echo == "echo"
            && (is_number(answer) || name.contains("check"))
            && !answer.contains('$')
        {
            let text = format!("`{name}` answers `{answer}` whatever happens: a check that asks it cannot fail");
            let remarks = vec![Remark { severity: Severity::Warning, text }];
            self.steps.push(Step { line, words: words.join(" "), verdict: Verdict::Aside, remarks });
        }
    }

    /// Tells what a script that takes its time leaves behind.
    pub(super) fn miss_the_end(&mut self) {
        if self.timeline.now == Span::ZERO {
            return;
        }
        for (line, words) in self.timeline.lasting() {
            let text = "nothing in the script undoes this: it stays when the script is over".to_owned();
            let remark = Remark { severity: Severity::Warning, text };
            let step = self.steps.iter_mut().find(|step| step.line == line && step.words == words);
            step.into_iter().for_each(|step| step.remarks.push(remark.clone()));
        }
    }
}

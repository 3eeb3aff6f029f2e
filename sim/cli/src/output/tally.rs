//! The exit status of the commands that tabulate runs, and the line that explains it.

use faultline_analysis::timeline::many;
use faultline_report::result::answer::Status;
use faultline_report::result::decisive;
use faultline_report::result::gates::Gates;
use faultline_report::result::scorecard::Scorecard;
use faultline_scenario::expect::DecisiveFindings;

use crate::Exit;

/// Counts the runs of a table by whether they fail the command.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    runs: u64,
    failed: u64,
    unjudged: u64,
    /// The findings that failed runs, and that `--allow` could accept.
    findings: DecisiveFindings,
}

impl Tally {
    /// Adds a run that has been checked against the gates.
    pub(crate) fn add(&mut self, run: &Scorecard, gates: &Gates) {
        self.runs += 1;
        self.unjudged += u64::from(run.status == Status::CannotJudge);
        if run.status == Status::Fail {
            let missed = gates.exceeded(run, &run.more);
            self.failed += 1;
            self.findings = self.findings | DecisiveFindings::of(|id| missed.iter().any(|(gate, _)| *gate == id));
        }
    }

    /// Adds a run that has only these findings, none of which is accepted.
    pub(crate) fn add_findings(&mut self, findings: DecisiveFindings) {
        assert!((findings - decisive::harms()).is_empty(), "each of the findings fails a run");
        self.runs += 1;
        self.failed += u64::from(!findings.is_empty());
        self.findings = self.findings | findings;
    }

    /// Returns the exit status, and prints its reason to standard error unless it is 0.
    pub(crate) fn exit(&self) -> Exit {
        let all = many(self.runs, "run");
        if self.failed > 0 {
            let findings =
                if self.findings.is_empty() { String::new() } else { format!(": {}", self.findings.join(", ")) };
            super::print_stderr(format_args!("FAIL  {} of {all}{findings}", self.failed));
            return Exit::Broken;
        }
        if self.unjudged > 0 && self.unjudged == self.runs {
            super::print_stderr(format_args!("CANNOT JUDGE  None of {all} has a verdict"));
            return Exit::CANNOT_JUDGE;
        }
        Exit::Clean
    }
}

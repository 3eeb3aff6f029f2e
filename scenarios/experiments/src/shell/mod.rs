//! Imports chaos experiments from shell scripts that use `tc`, `iptables`, `nft`, `kill`, `systemctl`, `docker`,
//! `kubectl` and similar tools.
//!
//! Nothing is executed. [`run`] evaluates the script, assuming success wherever it queries its environment, and
//! [`command`] dispatches each command to the module for its tool.

mod command;
mod container;
mod disk;
mod expand;
mod filter;
mod iptables;
mod kubectl;
mod leader;
mod lookup;
mod machine;
mod manifest;
mod nft;
mod options;
mod process;
mod random;
mod run;
mod scripts;
mod tc;
mod tools;
mod warnings;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultline_shell::parse::{self, Node};
use faultline_shell::{Interpreter, State, lex, placeholder};
use faultline_types::time::Span;

use super::action::Refusal;
use super::step::{Experiment, HERE, Remark, Severity, Step, Verdict};
use super::timeline::{MAX_HITS, Timeline};
use super::{Given, Problem};

/// The difference that is reported if a fault is undone as soon as it starts.
const ASSUMED_DURATION: &str = "no time passes before the fault is undone; assuming 1 minute";

/// The state of a script that is being imported.
#[derive(Clone)]
pub(super) struct Shell {
    timeline: Timeline,
    state: State,
    limits: run::LimitLog,
    getters: expand::Getters,
    /// Number of assignments so far, which identifies each random pick.
    assignments: usize,
    functions: BTreeMap<String, Vec<Node>>,
    /// Neighbouring files, by name.
    scripts: Arc<BTreeMap<String, String>>,
    /// Files that the script wrote, by path.
    written: BTreeMap<String, String>,
    /// The host on which commands currently run.
    here: String,
    /// Network devices, by host and name.
    devices: BTreeMap<String, tc::Device>,
    /// Packet filters, by host.
    filters: BTreeMap<String, filter::Filter>,
    /// The upstream of each Toxiproxy proxy.
    proxies: BTreeMap<String, String>,
    /// The line and the text of the `EXIT` trap.
    at_exit: Option<(usize, String)>,
    /// The time at which the last background command ends.
    background: Span,
    steps: Vec<Step>,
    /// Remarks on the current command.
    remarks: Vec<Remark>,
    differences: Vec<String>,
    /// First lines of the untaken branches that have been checked.
    checked_branches: BTreeSet<usize>,
    /// Cache of whether a branch injects a fault, keyed by the branch's first line and word.
    injects_fault: BTreeMap<(usize, Option<String>), bool>,
    /// Number of commands evaluated so far.
    count: usize,
    depth: usize,
    /// Set if the current commands do not run and are only checked.
    unreached: Option<run::Unreached>,
    /// Whether a condition is being evaluated without running its programs.
    is_probing: bool,
    /// Whether the current function may already have returned successfully, on a branch that could not be decided.
    may_have_succeeded: bool,
    /// The arguments of each `docker run` and `docker service create`, with its line.
    started: Vec<(usize, Vec<String>)>,
    /// Pods that the script created. Deleting them is not a fault of the cluster.
    own_pods: BTreeSet<String>,
    progress: run::LoopProgress,
    /// Number of faults when the innermost loop started. `None` during the loop's first iteration.
    waits_since: Option<usize>,
}

/// The outcome of a command: imported, or without effect on the cluster.
enum Done {
    Taken,
    Aside,
}

type Result<T = Done> = std::result::Result<T, Refusal>;

/// Returns whether the first line names an interpreter.
pub(super) fn has_shebang(text: &str) -> bool {
    text.trim_start().starts_with("#!")
}

/// Returns whether a file is a shell script, going by its name, its first line or its commands.
pub(super) fn is_script(file: &str, text: &str) -> bool {
    let first = text.lines().next().unwrap_or_default();
    let by_name = [".sh", ".bash"].iter().any(|end| file.ends_with(end));
    let commands = |line: &str| {
        let line = line.trim_start().trim_start_matches("sudo ").trim_start();
        let word = line.split([' ', '\t']).next().unwrap_or_default();
        !line.contains(" = ") && command::KNOWN.contains(&word) && line.len() > word.len()
    };
    by_name || (first.starts_with("#!") && first.contains("sh")) || text.lines().take(200).any(commands)
}

/// Returns the line and the arguments of each `docker run` and `docker service create` in a script, and the last line
/// that injects a fault.
pub(super) fn started(text: &str) -> (Vec<(usize, Vec<String>)>, usize) {
    let Ok(nodes) = lex::tokens(text, 1).and_then(|tokens| parse::parse(&tokens)) else { return Default::default() };
    let mut shell = Shell::new(&Given::default());
    shell.run_all(&nodes);
    let started = std::mem::take(&mut shell.started);
    let last = shell.finish().hits.iter().map(|hit| hit.line).max().unwrap_or_default();
    (started, last)
}

/// Imports a script.
pub(super) fn read(text: &str, given: &Given) -> std::result::Result<Experiment, Problem> {
    let problem = |(line, text)| Problem { line, text };
    let nodes = parse::parse(&lex::tokens(text, 1).map_err(problem)?).map_err(problem)?;
    let mut shell = Shell::new(given);
    shell.run_all(&nodes);
    shell.end();
    shell.check_uncalled_functions();
    shell.warn_about_lasting_faults();
    Ok(shell.finish())
}

impl Shell {
    pub(super) fn new(given: &Given) -> Self {
        let scripts = Arc::new(given.scripts.clone());
        let mut state = State::default();
        for (name, value) in &given.values {
            state.variables.set_external(name, value.clone());
            if let Ok(number) = name.parse::<usize>()
                && (1..=99).contains(&number)
            {
                let arguments = state.arguments.get_or_insert_default();
                arguments.resize(arguments.len().max(number), String::new());
                arguments[number - 1].clone_from(value);
            }
        }
        Self {
            timeline: Timeline::default(),
            state,
            limits: run::LimitLog::default(),
            getters: BTreeMap::new(),
            assignments: 0,
            functions: BTreeMap::new(),
            scripts,
            written: BTreeMap::new(),
            here: HERE.to_owned(),
            devices: BTreeMap::new(),
            filters: BTreeMap::new(),
            proxies: BTreeMap::new(),
            at_exit: None,
            background: Span::ZERO,
            steps: Vec::new(),
            remarks: Vec::new(),
            differences: Vec::new(),
            checked_branches: BTreeSet::new(),
            injects_fault: BTreeMap::new(),
            count: 0,
            depth: 0,
            unreached: None,
            is_probing: false,
            may_have_succeeded: false,
            started: Vec::new(),
            own_pods: BTreeSet::new(),
            progress: run::LoopProgress::default(),
            waits_since: None,
        }
    }

    pub(super) fn finish(mut self) -> Experiment {
        let lasts = self.timeline.now;
        if let Some(line) = self.timeline.overflow {
            self.limits.reached.reach(line, format_args!("only the first {MAX_HITS} faults are imported"));
        }
        self.steps.extend(self.limits.reached.take().map(|(text, line)| Step::gave_up(line, text)));
        let mut hits = self.timeline.finish();
        leader::settle(&mut hits);
        for (line, words) in random::settle(&mut hits) {
            let text =
                "the script picks a random target once and reuses it; the simulation always uses the first candidate";
            let same = self.steps.iter_mut().filter(|step| step.line == line && step.words == words);
            same.for_each(|step| step.differs(text));
        }
        Experiment { steps: self.steps, hits, lasts, ..Experiment::default() }.tidy()
    }

    fn remark(&mut self, severity: Severity, text: impl Into<String>) {
        self.remarks.push(Remark { severity, text: leader::plain(&text.into()) });
    }

    /// Adds a remark that depends on which rules or qdiscs exist. The remark is dropped for commands that do not run,
    /// since the state on their branch is unknown.
    fn remark_on_state(&mut self, severity: Severity, text: impl Into<String>) {
        if self.unreached.is_none() {
            self.remark(severity, text);
        }
    }

    fn warn(&mut self, text: impl Into<String>) {
        self.remark(Severity::Warning, text);
    }

    fn differs(&mut self, text: impl Into<String>) {
        let text = leader::plain(&text.into());
        if !self.differences.contains(&text) {
            self.differences.push(text);
        }
    }

    /// Simulates a command and records its outcome as a step.
    pub(super) fn record_command(&mut self, line: usize, words: &[String]) {
        let before = (std::mem::take(&mut self.remarks), std::mem::take(&mut self.differences));
        let place = self.steps.len();
        self.limits.line = line;
        let command_text = super::shortened(&leader::plain(&random::plain(&words.join(" "))));
        let outside = std::mem::replace(&mut self.timeline.words, command_text.clone());
        // A command with `--help` has no effect.
        let asks = words.iter().any(|word| word == "--help");
        let done = if asks { Ok(Done::Aside) } else { self.command(line, words) };
        self.timeline.words = outside;
        if std::mem::take(&mut self.timeline.assumed) {
            self.differs(ASSUMED_DURATION);
        }
        if let Some(word) =
            words.iter().find_map(|word| placeholder::find(word)).filter(|_| !matches!(done, Ok(Done::Aside)))
        {
            let text =
                format!("`{word}` is a placeholder that must be replaced; a shell would read it as a redirection");
            self.remark(Severity::Error, text);
        }
        let mut remarks = std::mem::replace(&mut self.remarks, before.0);
        let differences = std::mem::replace(&mut self.differences, before.1);
        let verdict = match done {
            Err(refusal) => {
                remarks.extend(refusal.remark());
                Verdict::Refused(refusal.text)
            }
            Ok(Done::Aside) if differences.is_empty() => Verdict::Aside,
            Ok(_) => Verdict::imported(&differences),
        };
        if verdict != Verdict::Aside || !remarks.is_empty() || self.steps.len() == place {
            self.steps.push(Step { line, words: command_text, verdict, remarks });
        }
    }
}

#[cfg(test)]
mod tests;

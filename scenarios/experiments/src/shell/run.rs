//! Runs an experiment script on the shared shell evaluator, and chooses a branch where a condition cannot be decided.
//!
//! It makes three assumptions: commands succeed, guards that would end the script do not fire, and a condition that a
//! loop waits for becomes true. Branches that are not taken are still checked for mistakes.

use faultline_scenario::limits::Limits;
use faultline_shell::command::{self, Command, assigned_name};
use faultline_shell::lex::Part;
use faultline_shell::parse::{CaseArm, IfArm, Node, Simple, ungrouped};
use faultline_shell::{Interpreter, Jump, Limit, MAX_ITERATIONS, State, Status, Unknown};
use faultline_shell::{builtin, condition, is_name_char, lex, parse, run, variables};
use faultline_types::time::Span;

use super::expand::{is_argument, picked};
use super::options::is_all_arguments;
use super::{Shell, random};
use crate::step::{NOT_REACHED, Step, Verdict};

/// Maximum number of commands that are evaluated, counting each loop iteration.
const MAX_COMMANDS: usize = 50_000;
/// Maximum length of a command in `NAME=$(...)`, in bytes.
const MAX_COMMAND: usize = 10_000;
/// Maximum depth of calls to functions and scripts.
const MAX_DEPTH: usize = 20;

/// The limits that a script has reached.
#[derive(Clone, Debug, Default)]
pub(super) struct LimitLog {
    /// Line of the current command.
    pub line: usize,
    pub reached: Limits<usize>,
}

impl LimitLog {
    /// Records that the current command reached a limit.
    pub(super) fn give_up(&self, what: impl std::fmt::Display) {
        self.reached.reach(self.line, what);
    }
}

/// The progress of the innermost loop.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct LoopProgress {
    /// Number of faults when the loop started.
    faults: usize,
    iterations: usize,
}

/// The reason why commands are checked although they do not run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unreached {
    Branch,
    UncalledFunction,
}

impl Unreached {
    fn text(self) -> &'static str {
        match self {
            Self::Branch => NOT_REACHED,
            Self::UncalledFunction => {
                "the function that contains it is never called; pass arguments with `--set 1=...`"
            }
        }
    }
}

impl Interpreter for Shell {
    const MAX_ELEMENTS: usize = MAX_ITERATIONS;
    const ENDLESS_ITERATIONS: usize = 10;

    fn state(&mut self) -> &mut State {
        &mut self.state
    }

    fn report(&mut self, limit: Limit<'_>) {
        self.limits.give_up(limit);
    }

    fn pipeline(&mut self, commands: &[Simple]) -> Status {
        let mut expanded: Vec<Command> = commands.iter().map(|simple| command::expand(self, &simple.words)).collect();
        let status = match (&expanded[..], commands) {
            ([only], _) if self.is_probing => self.evaluate(only),
            ([only], [simple]) => self.step(simple.line, only),
            _ if self.is_probing => None,
            _ => {
                self.pipe(commands, &expanded);
                None
            }
        };
        // Only the first command can have a `!`, and it applies to the whole pipeline.
        std::iter::from_fn(|| expanded.pop()).fold(status, |status, command| command.finish(self, status))
    }

    fn define(&mut self, name: &str, body: &[Node]) {
        self.define_getter(name, body);
        self.functions.insert(name.to_owned(), body.to_vec());
    }

    fn substitute(&mut self, command: &str) -> String {
        self.output(command)
    }

    fn has_budget(&mut self) -> bool {
        !self.should_stop()
    }

    fn run(&mut self, node: &Node) -> Status {
        self.limits.line = first_line(std::slice::from_ref(node)).unwrap_or(self.limits.line);
        match node {
            Node::Background(inner) => {
                let now = self.timeline.now;
                run::node(self, node);
                variables::set(self, "!", started(inner));
                self.background = self.background.max(self.timeline.now);
                self.timeline.now = now;
                None
            }
            Node::While { condition, body, .. } if self.lacks_arguments(condition) => {
                self.skip(body);
                None
            }
            Node::For { name, words, body }
                if self.state.arguments.is_none() && words.iter().any(|word| is_all_arguments(word)) =>
            {
                let words = words.iter().filter(|word| !is_all_arguments(word)).cloned().collect();
                self.run_loop(&Node::For { name: name.clone(), words, body: body.clone() })
            }
            Node::For { .. } | Node::Count { .. } | Node::While { .. } => self.run_loop(node),
            _ => run::node(self, node),
        }
    }

    fn if_condition(&mut self, condition: &[Node]) -> Status {
        if is_tests(condition) { self.probe(condition) } else { self.run_all(condition) }
    }

    fn loop_condition(&mut self, condition: &[Node]) -> Status {
        self.probe(condition)
    }

    fn iterate(&mut self, of: &Node, body: &[Node], index: usize) -> Status {
        let start = self.timeline.now;
        let count = self.count;
        // A loop that has injected no fault in its first iteration is waiting for something.
        let waits = std::mem::replace(&mut self.waits_since, (index > 0).then_some(self.progress.faults));
        let status = self.run_all(body);
        self.waits_since = waits;
        self.progress.iterations = index + 1;
        if self.count == count {
            self.count_command();
        }
        if self.timeline.now != start {
            return status;
        }
        if matches!(of, Node::While { condition, .. } if reads_clock(condition)) {
            // Advance the time, so that a busy loop reaches its deadline.
            self.timeline.wait(Span::from_secs(1));
        } else if of.is_endless_loop() && matches!(self.state.jump, None | Some(Jump::Continue(1))) {
            self.state.jump = Some(Jump::Break(1));
        }
        status
    }

    fn skip(&mut self, body: &[Node]) {
        self.check_unreached(body, self.unreached.unwrap_or(Unreached::Branch));
    }

    fn unknown(&self, what: Unknown<'_>) -> String {
        match what {
            // `${POD#pod/}` still refers to the same pod.
            Unknown::Parameter { value: Some(value), .. } => value.to_owned(),
            Unknown::Parameter { text, .. } if text.len() == 1 || text.chars().all(is_name_char) => format!("${text}"),
            Unknown::Parameter { text, .. } => format!("${{{text}}}"),
            Unknown::Arithmetic(text) => format!("$(({text}))"),
        }
    }

    fn dynamic_variable(&self, name: &str) -> Option<String> {
        (name == "SECONDS").then(|| self.elapsed_seconds().to_string())
    }

    fn stored(&mut self, value: String) -> String {
        self.assignments += 1;
        random::numbered(value, self.assignments)
    }

    fn is_missing_argument(&self, value: &str) -> bool {
        self.state.arguments.is_none() && is_argument(value)
    }

    fn unknown_element(&self, elements: &[String], index: Option<i64>) -> Option<String> {
        picked(elements, index)
    }

    fn undecided_chain(&mut self, first: &Node, second: &Node, or: bool) -> Status {
        let next = std::slice::from_ref(second);
        let runs = if self.is_probing {
            true
        } else if self.without_arguments(std::slice::from_ref(first)) == Some(or) {
            false
        } else if !is_test(first) {
            is_negated(first) == or
        } else if self.is_waiting() && is_success(next) {
            true
        } else {
            self.may_have_succeeded |= is_success(next);
            !bails_out(next, self)
        };
        condition::combine(None, if runs { self.run(second) } else { None }, or)
    }

    fn assumes_arm(&mut self, arms: &[IfArm], otherwise: &[Node]) -> bool {
        let Some(((condition, body), later)) = arms.split_first() else { return false };
        let mut alternatives = later.iter().map(|(_, body)| &body[..]).chain([otherwise]);
        let is_taken = if self.without_arguments(condition) == Some(false) {
            false
        } else if self.is_waiting() && is_success(body) {
            true
        } else if !is_tests(condition) {
            !condition.last().is_some_and(is_negated) && !bails_out(body, self)
        } else if self.only_prints(body, 0) && alternatives.any(|body| self.injects_fault(body)) {
            // Prefer a branch that injects a fault to one that only prints.
            false
        } else {
            !bails_out(body, self) && !breaks(body)
        };
        self.may_have_succeeded |= !is_taken && is_success(body);
        is_taken
    }

    fn undecided_case(&mut self, value: &str, arms: &[CaseArm]) -> Status {
        let mut is_taken = false;
        for (_, body) in arms {
            self.may_have_succeeded |= is_success(body);
            if is_taken || bails_out(body, self) {
                self.skip(body);
                continue;
            }
            is_taken = true;
            self.run_all(body);
            if super::leader::role(value).is_some() {
                // The arms map a broker id to a name, so variables that they set stand for the same role as the `case`
                // value.
                assigned(body).for_each(|name| variables::set(self, name, value.to_owned()));
            }
            // The arm is only a guess, so its `exit` does not end the script.
            self.state.jump = None;
        }
        None
    }
}

impl Shell {
    /// Runs a nested script that starts at `line`.
    pub(super) fn run_text(&mut self, text: &str, line: usize) -> Result<(), String> {
        if self.depth >= MAX_DEPTH {
            return Err(format!("scripts are nested more than {MAX_DEPTH} deep"));
        }
        let nodes = lex::tokens(text, line).and_then(|tokens| parse::parse(&tokens)).map_err(|(_, why)| why)?;
        self.depth += 1;
        self.run_all(&nodes);
        self.depth -= 1;
        // `exit` ends only the nested script.
        self.state.jump = None;
        Ok(())
    }

    /// Runs the `EXIT` trap.
    pub(super) fn end(&mut self) {
        if let Some((line, text)) = self.at_exit.take() {
            self.state.jump = None;
            // A trap that cannot be parsed is ignored.
            let _ = self.run_text(&text, line);
        }
    }

    fn run_loop(&mut self, node: &Node) -> Status {
        let first = self.steps.len();
        let outer =
            std::mem::replace(&mut self.progress, LoopProgress { faults: self.timeline.count(), iterations: 0 });
        let status = run::node(self, node);
        let iterations = std::mem::replace(&mut self.progress, outer).iterations;
        if node.is_endless_loop() && iterations == Self::ENDLESS_ITERATIONS {
            for step in self.steps[first..].iter_mut().filter(|step| !step.words.starts_with("sleep")) {
                step.differs(&format!("the loop is endless; simulating {iterations} iterations"));
            }
        }
        status
    }

    /// Returns whether the innermost loop has repeated without injecting a fault.
    fn is_waiting(&self) -> bool {
        self.waits_since == Some(self.timeline.count())
    }

    /// Returns whether one more call would exceed the depth limit. Records the limit if so.
    fn is_too_deep(&self) -> bool {
        if self.depth >= MAX_DEPTH {
            self.limits.give_up(format_args!("calls nested more than {MAX_DEPTH} deep are not followed"));
        }
        self.depth >= MAX_DEPTH
    }

    fn has_exited(&self) -> bool {
        self.state.jump == Some(Jump::Exit)
    }

    fn should_stop(&self) -> bool {
        self.has_exited() || self.count >= MAX_COMMANDS
    }

    /// Counts a command, and returns whether it may still run.
    pub(super) fn count_command(&mut self) -> bool {
        self.count += 1;
        if self.count >= MAX_COMMANDS {
            self.limits
                .give_up(format_args!("stopped after {MAX_COMMANDS} commands; the rest of the script is not read"));
        }
        !self.should_stop()
    }

    /// Evaluates a condition without running its programs or functions.
    fn probe(&mut self, condition: &[Node]) -> Status {
        let outer = std::mem::replace(&mut self.is_probing, true);
        let status = self.run_all(condition);
        self.is_probing = outer;
        status
    }

    /// Runs a command if it is built in, and returns its status if that is known.
    fn evaluate(&mut self, command: &Command) -> Status {
        match &command.words[..] {
            [declare, flag, name, ..] if declare == "declare" && matches!(flag.as_str(), "-f" | "-F") => {
                Some(self.functions.contains_key(name))
            }
            [name, arguments @ ..] if command.evaluated.is_none() => builtin::run(self, name, arguments)?,
            _ => command.evaluated?,
        }
    }

    /// Evaluates a test as if the script had no arguments, which is assumed if none are given.
    fn without_arguments(&mut self, condition: &[Node]) -> Status {
        let ([node @ Node::Pipeline(commands)], None) = (condition, &self.state.arguments) else { return None };
        let ([Simple { words, .. }], true) = (&commands[..], is_test(node)) else { return None };
        run::subshell(self, |shell| {
            let mut test = command::expand(shell, words);
            let words = &mut test.words;
            for at in 1..words.len() {
                if words[at] == "$#" {
                    words[at] = "0".to_owned();
                } else if is_argument(&words[at]) && matches!(words[at - 1].as_str(), "-n" | "-z") {
                    words[at].clear();
                }
            }
            let holds = condition::holds(shell, words);
            test.finish(shell, holds)
        })
    }

    /// Returns whether commands only print.
    fn only_prints(&self, body: &[Node], depth: usize) -> bool {
        depth < 3
            && body.iter().all(|node| match node {
                Node::Group(inner) | Node::Subshell(inner) => self.only_prints(inner, depth + 1),
                node => first_word(node).is_some_and(|word| {
                    matches!(word.as_str(), "echo" | "printf" | ":" | "true")
                        || self.functions.get(&word).is_some_and(|body| self.only_prints(body, depth + 1))
                }),
            })
    }

    /// Returns whether commands would inject a fault.
    fn injects_fault(&mut self, body: &[Node]) -> bool {
        let Some(line) = first_line(body).filter(|_| self.depth < MAX_DEPTH && !self.should_stop()) else {
            return false;
        };
        let place = (line, first_word(&body[0]));
        if let Some(known) = self.injects_fault.get(&place) {
            return *known;
        }
        // A recursive function is examined once.
        self.injects_fault.insert(place.clone(), false);
        let mut fork = self.fork(Unreached::Branch);
        fork.run_all(body);
        let injects_fault = fork.timeline.count() > self.timeline.count() && !fork.has_exited();
        (self.count, self.injects_fault) = (fork.count, fork.injects_fault);
        self.injects_fault.insert(place, injects_fault);
        injects_fault
    }

    /// Checks the functions that were never called, if the script itself did nothing.
    pub(super) fn check_uncalled_functions(&mut self) {
        if self.steps.iter().any(|step| step.verdict != Verdict::Aside && !step.words.starts_with("sleep")) {
            return;
        }
        let from = self.steps.len();
        // The script may have exited because it lacks arguments.
        self.state.jump = None;
        for body in self.functions.clone().into_values() {
            self.check_unreached(&body, Unreached::UncalledFunction);
        }
        let found = self.steps.split_off(from);
        self.steps.extend(found.into_iter().filter(|step| !step.words.starts_with("sleep")));
    }

    /// Returns a copy of the shell for commands that may not run.
    fn fork(&mut self, reason: Unreached) -> Self {
        let steps = std::mem::take(&mut self.steps);
        let mut fork = Self { depth: self.depth + 1, unreached: Some(reason), ..self.clone() };
        // A limit in commands that do not run has no effect on the result.
        fork.limits.reached = Limits::default();
        self.steps = steps;
        fork
    }

    /// Checks commands that do not run for mistakes.
    fn check_unreached(&mut self, body: &[Node], reason: Unreached) {
        // A branch inside a loop is checked only once.
        let is_new = first_line(body).is_some_and(|line| self.checked_branches.insert(line));
        if !is_new || self.depth >= MAX_DEPTH || self.should_stop() {
            return;
        }
        let mut fork = self.fork(reason);
        fork.run_all(body);
        self.count = fork.count;
        self.own_pods.append(&mut fork.own_pods);
        self.checked_branches = std::mem::take(&mut fork.checked_branches);
        let skipped = |verdict: Verdict| match verdict {
            Verdict::Taken | Verdict::Differs(_) => Verdict::Refused(reason.text().to_owned()),
            other => other,
        };
        let is_informative = |step: &Step| step.verdict != Verdict::Taken || !step.words.starts_with("sleep");
        let steps = fork.steps.into_iter().filter(is_informative);
        self.steps.extend(steps.map(|step| Step { verdict: skipped(step.verdict), ..step }));
    }

    /// Runs a pipeline of several commands, as a single command if it has a known form.
    fn pipe(&mut self, commands: &[Simple], expanded: &[Command]) {
        if let Some((simple, words)) = commands.last().zip(fuse_pipeline(expanded)) {
            if self.count_command() {
                self.dispatch(simple.line, &words);
            }
            return;
        }
        for (simple, command) in commands.iter().zip(expanded) {
            self.step(simple.line, command);
        }
    }

    /// Runs one command.
    fn step(&mut self, line: usize, command: &Command) -> Status {
        self.count_command().then_some(())?;
        command.substituted.iter().for_each(|value| self.run_substituted(line, value));
        let name = command.words.first();
        if name.is_some() && self.may_have_succeeded && self.depth > 0 && self.fails(&command.words) {
            // Skip this error exit: the function is assumed to have returned successfully on an earlier branch.
            self.state.jump = Some(Jump::Return);
            return None;
        }
        let is_function = name.is_some_and(|name| self.functions.contains_key(name));
        let status = if is_function { None } else { self.evaluate(command) };
        self.dispatch(line, &command.words);
        status
    }

    /// Passes a command to the function or the handler of that name.
    fn dispatch(&mut self, line: usize, words: &[String]) {
        let Some(name) = words.first() else { return };
        if let Some(body) = self.functions.get(name).cloned() {
            return self.call(&body, &words[1..]);
        }
        super::manifest::write(self, words);
        self.record_command(line, words);
    }

    /// Returns whether a command exits or returns with an error.
    fn fails(&self, words: &[String]) -> bool {
        match words[0].as_str() {
            "exit" | "return" => words.get(1).is_some_and(|code| code != "0"),
            name => self.functions.get(name).and_then(|body| ungrouped(body).last()).is_some_and(|node| {
                first_word(node).as_deref() == Some("exit") && second_word(node).is_some_and(|code| code != "0")
            }),
        }
    }

    /// Runs the command in an assigned value such as `UID=$(blade create ...)`, for its effect.
    fn run_substituted(&mut self, line: usize, value: &str) {
        let Some(inner) = value.strip_prefix("$(").and_then(|value| value.strip_suffix(')')) else { return };
        if inner.len() > MAX_COMMAND {
            return self
                .limits
                .give_up(format_args!("a command of more than {MAX_COMMAND} bytes in `$(...)` is not read"));
        }
        self.doubt(inner);
        let words: Vec<String> = super::process::first_command(inner).split_whitespace().map(str::to_owned).collect();
        let Some(first) = words.first() else { return };
        if let Some(body) = self.functions.get(first).cloned() {
            self.call(&body, &words[1..]);
        } else if first == "sudo" || super::command::KNOWN.contains(&first.as_str()) {
            self.record_command(line, &words);
        }
    }

    /// Calls a function or another script.
    pub(super) fn call(&mut self, body: &[Node], arguments: &[String]) {
        if self.is_too_deep() {
            return;
        }
        let arguments = arguments.iter().take_while(|word| !matches!(word.as_str(), ">" | "<<")).cloned().collect();
        let outer = (self.waits_since.take(), std::mem::take(&mut self.may_have_succeeded));
        self.depth += 1;
        run::call(self, Some(arguments), |shell| shell.run_all(body));
        self.depth -= 1;
        (self.waits_since, self.may_have_succeeded) = outer;
    }

    /// Runs the commands of a sourced file.
    pub(super) fn run_deeper(&mut self, nodes: &[Node]) {
        if !self.is_too_deep() {
            self.depth += 1;
            self.run_all(nodes);
            self.depth -= 1;
            self.state.jump.take_if(|jump| *jump != Jump::Exit);
        }
    }

    /// Waits for all background commands.
    pub(super) fn wait_for_all(&mut self) {
        self.timeline.now = self.timeline.now.max(std::mem::replace(&mut self.background, Span::ZERO));
    }
}

/// Rewrites a pipeline as one command: `A | xargs B` as `B $(A)`, and `A | tee FILE` as `A > FILE`.
fn fuse_pipeline(commands: &[Command]) -> Option<Vec<String>> {
    let (last, before) = commands.split_last()?;
    let first = &before.first()?.words;
    let last: Vec<String> = last.words.iter().skip_while(|word| *word == "sudo").cloned().collect();
    match last.first()?.as_str() {
        "xargs" => {
            let input = format!("$({})", before.iter().map(|it| it.words.join(" ")).collect::<Vec<_>>().join(" | "));
            let command = last[1..].iter().skip_while(|word| word.starts_with('-') || word.parse::<u32>().is_ok());
            let mut words: Vec<String> = command.cloned().collect();
            match words.iter_mut().find(|word| word.contains("{}")) {
                Some(word) => *word = word.replace("{}", &input),
                None => words.insert(words.iter().position(|word| word == ">").unwrap_or(words.len()), input),
            }
            Some(words)
        }
        "tee" => Some(first.iter().cloned().chain([">".to_owned(), last.last()?.clone()]).collect()),
        "sh" | "bash" if first.first().is_some_and(|word| word == "echo") => {
            Some(vec!["sh".to_owned(), "-c".to_owned(), first[1..].join(" ")])
        }
        // `cat <<END | kubectl apply -f -`
        _ if last.iter().any(|word| word == "-") => {
            let text = super::command::word_after(first, "<<")?;
            Some(last.into_iter().chain(["<<".to_owned(), text.to_owned()]).collect())
        }
        _ => None,
    }
}

/// Returns the variables that plain assignments in `body` set.
fn assigned(body: &[Node]) -> impl Iterator<Item = &str> {
    body.iter().filter_map(|node| {
        let Node::Pipeline(commands) = node else { return None };
        let [Simple { words, .. }] = &commands[..] else { return None };
        if let [word] = &words[..] { assigned_name(word) } else { None }
    })
}

/// Returns the value of `$!`: a helper of the script, or an unknown pid if the command starts a server.
fn started(node: &Node) -> String {
    let is_servers =
        |word: &String| ["kafka-server", "zookeeper-server", "zkServer"].iter().any(|it| word.contains(it));
    match first_word(node) {
        Some(word) if !is_servers(&word) => super::process::OWN.to_owned(),
        _ => "$!".to_owned(),
    }
}

/// Returns the line of the first command.
fn first_line(body: &[Node]) -> Option<usize> {
    match body.first()? {
        Node::Pipeline(commands) => commands.first().map(|command| command.line),
        Node::Then { first, .. } | Node::Background(first) => first_line(std::slice::from_ref(first)),
        Node::Group(body)
        | Node::Subshell(body)
        | Node::For { body, .. }
        | Node::Count { body, .. }
        | Node::Function { body, .. } => first_line(body),
        Node::While { condition, .. } => first_line(condition),
        Node::If { arms, .. } => first_line(&arms.first()?.0),
        Node::Case { arms, .. } => first_line(&arms.first()?.1),
    }
}

fn first_word(node: &Node) -> Option<String> {
    word_at(node, 0)
}

fn second_word(node: &Node) -> Option<String> {
    word_at(node, 1)
}

fn word_at(node: &Node, at: usize) -> Option<String> {
    let Node::Pipeline(commands) = node else { return None };
    let parts = commands.first()?.words.get(at)?;
    let [Part::Text(text, _)] = &parts[..] else { return None };
    Some(text.clone())
}

fn is_test(node: &Node) -> bool {
    let tests = condition::is_test;
    first_word(node)
        .is_some_and(|word| tests(&word) || word == "!" && second_word(node).is_some_and(|word| tests(&word)))
}

/// Returns whether a program's status is negated, as in `! ping -c 1 kafka1`.
fn is_negated(node: &Node) -> bool {
    first_word(node).as_deref() == Some("!") && !is_test(node)
}

/// Returns whether commands leave a loop on success, with `break` or `return 0`.
fn is_success(body: &[Node]) -> bool {
    let ends = |node: &Node| match first_word(node).as_deref() {
        Some("break") => true,
        Some("return") => second_word(node).is_none_or(|code| code == "0"),
        _ => false,
    };
    body.iter().any(ends)
}

/// Returns whether commands contain `break` or `continue`.
fn breaks(body: &[Node]) -> bool {
    body.iter().any(|node| first_word(node).is_some_and(|word| matches!(word.as_str(), "break" | "continue")))
}

fn is_tests(nodes: &[Node]) -> bool {
    nodes.iter().all(is_test)
}

/// Returns whether a condition reads the clock.
fn reads_clock(condition: &[Node]) -> bool {
    let [Node::Pipeline(commands)] = condition else { return false };
    commands.iter().flat_map(|command| &command.words).flatten().any(|part| match part {
        Part::Command(text, _) | Part::Arithmetic(text) => text.contains("date") || text.contains("SECONDS"),
        Part::Variable { name, .. } => name == "SECONDS",
        Part::Text(..) | Part::Array(_) => false,
    })
}

/// Returns whether commands bail out, like the guards at the top of a script.
fn bails_out(body: &[Node], shell: &Shell) -> bool {
    let ends = |node: &Node| {
        first_word(node).is_some_and(|word| {
            matches!(word.as_str(), "exit" | "return" | "usage" | "die" | "help")
                || word.contains("usage")
                || shell
                    .functions
                    .get(&word)
                    .is_some_and(|body| ungrouped(body).iter().any(|node| first_word(node).as_deref() == Some("exit")))
        })
    };
    let last = |node: &Node| match node {
        Node::Group(inner) | Node::Subshell(inner) => inner.iter().any(ends),
        node => ends(node),
    };
    body.iter().any(last)
}

//! Runs a setup script on the shared shell evaluator. If a condition depends on the host, the branch that has an effect
//! is taken, and `branches` finds the settings that the other one would change.
//!
//! `programs` evaluates simple commands, `redirections` their input and output, `print` has `echo` and `printf`, and
//! `files` the programs that handle files or start servers. `opaque` covers all others. `words` represents the values
//! that only the real host knows.

mod branches;
mod files;
mod opaque;
mod print;
mod programs;
mod redirections;
mod words;

use std::collections::BTreeMap;
use std::rc::Rc;

use self::branches::{CONDITION, Decisions, Outcome};
pub(crate) use self::opaque::is_users_program;
pub(crate) use self::words::{is_placeholder, open};
use super::doubts::Doubt;
use super::start::{Handover, Launch};
use super::{Machines, Origin, Text, paths};
pub(crate) use faultline_shell::glob::matches as fits;
use faultline_shell::lex::{self, Part};
use faultline_shell::parse::{self, CaseArm, IfArm, Node, Simple, ungrouped};
use faultline_shell::{Interpreter, Jump, Limit, MAX_ITERATIONS, State, Status, Unknown, condition, is_name, run};

/// Maximum depth of function calls, nested scripts and command substitutions.
const MAX_DEPTH: usize = 12;
/// The end of the remark on a list that is too long.
const LONG_LIST: &str = "elements of a list or loop are followed";
/// Subcommands with which a script is assumed to be called in order to set up a cluster.
const VERBS: &[&str] = &["install", "setup", "deploy", "configure", "init", "create", "all", "up", "start"];

/// A use of a file by a command.
struct Access {
    path: String,
    writes: bool,
}

/// The way in which a run goes on after a failing `exit`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Failure {
    /// The script is assumed to succeed, so it continues.
    Ignored,
    /// Only the current subshell ends.
    EndsSubshell,
    /// The run has ended, and its result is void.
    Happened,
}

struct Shell<'a, 'm> {
    machines: &'a mut Machines<'m>,
    host: String,
    /// The working directory; empty for the one in which the script started.
    dir: String,
    /// The directories that `pushd` has left.
    dirs: Vec<String>,
    /// Location of the current command.
    origin: Origin,
    state: State,
    /// Functions, each with the location of its definition.
    functions: BTreeMap<String, (Origin, Rc<[Node]>)>,
    /// The rest of the standard input of the enclosing loop, group or function, if it is redirected.
    input: Option<Text>,
    /// Standard output of the current commands.
    out: Text,
    depth: usize,
    /// The container in which the script runs, if any.
    launch: Option<&'a Launch<'a>>,
    /// The names of the exported variables, each with the line that exported it.
    exported: BTreeMap<String, Origin>,
    /// Whether `set -a` is on.
    exports_all: bool,
    /// Whether an unset variable may have a value, so that its default may not apply.
    has_unknown_variables: bool,
    handover: Option<Handover>,
    decisions: Decisions,
    /// Whether the status of the last command is unknown, but nobody would test it other than for an error.
    is_assumed_to_succeed: bool,
    /// Whether this run has passed over an arm of the current `if` that the first run took.
    has_declined_arm: bool,
    failure: Failure,
    /// The files that commands have used, and the index of the current pipeline's first.
    accesses: Vec<Access>,
    first_access: usize,
    /// The files on which a descriptor is open, each with its host.
    open_files: Vec<(String, String, Doubt)>,
    /// The commands that `trap` runs at the end.
    traps: Vec<(String, Origin)>,
}

/// Evaluates one of several scripts that run on `host`. It starts at `origin`.
pub(crate) fn follow(machines: &mut Machines<'_>, host: &str, script: &str, origin: &Origin) {
    branches::explore(machines, host, false, |machines, decisions| {
        Shell::new(machines, host, origin, decisions).finish(script)
    });
}

/// Evaluates a script that sets up its hosts by itself.
pub(super) fn set_up(machines: &mut Machines<'_>, script: &str, origin: &Origin) {
    branches::explore(machines, "", true, |machines, decisions| {
        Shell::new(machines, "", origin, decisions).finish(script)
    });
}

/// Evaluates only the most likely branches of a script, which is enough to tell what it is for.
pub(super) fn skim(machines: &mut Machines<'_>, script: &str, origin: &Origin) {
    Shell::new(machines, "", origin, Decisions::default()).finish(script);
}

/// Evaluates a script of a container.
pub(super) fn launch(
    machines: &mut Machines<'_>,
    launch: &Launch<'_>,
    script: &str,
    origin: &Origin,
) -> Option<Handover> {
    branches::explore(machines, "", false, |machines, decisions| {
        let mut shell = Shell::new(machines, "", origin, decisions);
        shell.launch = Some(launch);
        shell.has_unknown_variables = launch.has_unknown_variables;
        launch.dir.clone_into(&mut shell.dir);
        for variable in launch.environment {
            shell.state.variables.set_external(&variable.name, variable.value.clone());
            shell.exported.insert(variable.name.clone(), variable.origin.clone());
        }
        shell.finish(script)
    })
}

impl<'a, 'm> Shell<'a, 'm> {
    fn new(machines: &'a mut Machines<'m>, host: &str, origin: &Origin, decisions: Decisions) -> Self {
        Self {
            machines,
            host: host.to_owned(),
            dir: String::new(),
            dirs: Vec::new(),
            origin: origin.clone(),
            state: State::default(),
            functions: BTreeMap::new(),
            input: None,
            out: Text::default(),
            depth: 0,
            launch: None,
            exported: BTreeMap::new(),
            exports_all: false,
            has_unknown_variables: false,
            handover: None,
            decisions,
            is_assumed_to_succeed: false,
            has_declined_arm: false,
            failure: Failure::Ignored,
            accesses: Vec::new(),
            first_access: 0,
            open_files: Vec::new(),
            traps: Vec::new(),
        }
    }

    /// Runs a script to its end.
    fn finish(mut self, script: &str) -> Outcome {
        self.script(script.trim_start_matches('\u{feff}'), &self.origin.clone(), &mut Text::default());
        for (commands, origin) in std::mem::take(&mut self.traps) {
            self.state.jump = None;
            self.script(&commands, &origin, &mut Text::default());
        }
        self.flush();
        Outcome { decisions: self.decisions, handover: self.handover, has_failed: self.failure == Failure::Happened }
    }
}

impl Interpreter for Shell<'_, '_> {
    const MAX_ELEMENTS: usize = 256;
    /// [`Self::iterate`] ends a loop whose exit cannot be decided.
    const ENDLESS_ITERATIONS: usize = MAX_ITERATIONS + 1;

    fn state(&mut self) -> &mut State {
        &mut self.state
    }

    fn report(&mut self, limit: Limit<'_>) {
        match limit {
            Limit::Items(max_items) => {
                self.machines.limit(&self.origin, format_args!("only the first {max_items} {LONG_LIST}"));
            }
            limit => self.machines.limit(&self.origin, limit),
        }
    }

    fn pipeline(&mut self, commands: &[Simple]) -> Status {
        self.pipe(commands)
    }

    fn define(&mut self, name: &str, body: &[Node]) {
        self.functions.insert(name.to_owned(), (self.origin.clone(), body.into()));
    }

    fn substitute(&mut self, command: &str) -> String {
        let mut printed = Text::default();
        let accesses = self.accesses.len();
        self.in_subshell(|shell| shell.script(command, &shell.origin.clone(), &mut printed));
        // The words of a command are expanded before its redirections empty any file.
        self.accesses.truncate(accesses);

        let unknown = open(command.split_whitespace().next().unwrap_or_default());
        match (printed.has_gap, printed.open_keys().is_empty()) {
            (false, true) => printed.plain(),
            (false, false) if printed.lines.len() > 1 => format!("{}\n{unknown}", printed.plain()),
            _ => unknown,
        }
    }

    fn has_budget(&mut self) -> bool {
        self.machines.count_step(&self.origin)
    }

    fn run(&mut self, node: &Node) -> Status {
        if self.handover.is_some() || self.failure == Failure::Happened || !self.has_budget() {
            self.state.jump = Some(Jump::Exit);
            return None;
        }
        // A loop has no line of its own, so remarks on its values point at its first command.
        if let Node::For { body, .. } | Node::Count { body, .. } = node
            && let Some(Node::Pipeline(commands)) = body.first()
            && let Some(command) = commands.first()
        {
            self.origin.line = command.line;
        }
        match node {
            Node::Subshell(body) => self.in_subshell(|shell| shell.run_all(body)),
            Node::Background(node) => {
                self.in_subshell(|shell| shell.run(node));
                Some(true)
            }
            // The further attempts of a loop that only waits change nothing, so its length is no limit.
            Node::For { body, .. } if ungrouped(body).iter().any(|node| first_word(node) == "sleep") => {
                let texts = |shell: &Self| Vec::from_iter(shell.machines.files.iter().map(|file| file.text.clone()));
                let (before, count) = (texts(self), self.machines.remarks.len());
                let status = run::node(self, node);
                if texts(self) == before {
                    let added = self.machines.remarks.split_off(count);
                    let others = added.into_iter().filter(|note| !note.text.contains(LONG_LIST));
                    self.machines.remarks.extend(others);
                }
                status
            }
            _ => run::node(self, node),
        }
    }

    fn iterate(&mut self, of: &Node, body: &[Node], _index: usize) -> Status {
        // A list that is unknown may be empty.
        if let Node::For { name, .. } = of
            && self.state.variables.get(name).is_some_and(words::is_placeholder)
            && self.departs(CONDITION, of)
        {
            return Some(true);
        }

        let decisions = self.decisions.count;
        let status = self.run_all(body);
        let can_end = || self.decisions.count == decisions && has_command(body, &["break", "return"]);
        if of.is_endless_loop() && matches!(self.state.jump, None | Some(Jump::Continue(1))) && !can_end() {
            self.state.jump = Some(Jump::Break(1));
        }
        status
    }

    fn if_condition(&mut self, condition: &[Node]) -> Status {
        self.redirected(&mut Text::default(), |shell| shell.run_all(condition))
    }

    fn unknown(&self, what: Unknown<'_>) -> String {
        match what {
            Unknown::Parameter { text, .. } => open(text),
            Unknown::Arithmetic(_) => open("sum"),
        }
    }

    fn dynamic_variable(&self, name: &str) -> Option<String> {
        match name {
            "0" | "BASH_SOURCE" => Some("./script".to_owned()),
            "PWD" => Some(self.working_directory()),
            _ if self.has_unknown_variables && is_name(name) => {
                self.state.variables.get(name).is_none().then(|| open(name))
            }
            _ => None,
        }
    }

    fn is_missing_argument(&self, value: &str) -> bool {
        words::is_argument(value)
    }

    fn unary_test(&self, operator: &str, operand: &str) -> Status {
        match operator {
            "-f" if self.machines.lacks(&self.host, &paths::within(&self.dir, operand)) => Some(false),
            "-f" | "-e" | "-r" | "-d" => {
                self.machines.exists(&self.host, &paths::within(&self.dir, operand), operator == "-d").then_some(true)
            }
            "-s" => {
                let path = paths::within(&self.dir, operand);
                let file = self.machines.find(&self.host, &path).filter(|file| file.path == path)?;
                (!file.text.lines.is_empty()).then_some(true)
            }
            "-z" | "-n" if self.is_unset(operand) => Some(operator == "-z"),
            // Text around a placeholder makes the value non-empty.
            "-z" | "-n" if !(operand.starts_with('$') && operand.ends_with('}')) => Some(operator == "-n"),
            _ => None,
        }
    }

    fn undecided_chain(&mut self, first: &Node, second: &Node, or: bool) -> Status {
        let previous = if let Node::Then { second, .. } = first { second } else { first };
        let next = std::slice::from_ref(second);
        if is_test(second) {
            return condition::combine(None, self.run(second), or);
        }

        // Programs are assumed to succeed.
        let is_condition = is_test(previous);
        // The host is assumed to be fresh, so no file has an id from an earlier start.
        let sets_id = first_word(second).split_once('=').is_some_and(|(name, _)| name.to_lowercase().ends_with("id"));
        let restores_id = !or && sets_id && tests_file_existence(previous);
        let runs = if is_condition { !restores_id && !self.is_idle(next) } else { !or && !self.ends(next) };
        if (is_condition || !self.is_assumed_to_succeed) && self.departs(CONDITION, (previous, second)) {
            return if runs { Some(or) } else { self.run(second) };
        }
        match (runs, is_condition) {
            (true, true) => self.guessed(next),
            (true, false) => self.run(second),
            (false, _) => None,
        }
    }

    fn assumes_arm(&mut self, arms: &[IfArm], otherwise: &[Node]) -> bool {
        let Some((condition, body)) = arms.first() else { return false };
        // The host is assumed to be fresh: the files that the script would install do not exist yet.
        let is_installed = condition.iter().any(tests_file_existence) && !self.is_idle(otherwise);
        let is_idle = self.is_idle(body);
        if is_idle && !is_installed {
            self.forget_ids(body);
        }

        let is_likely = !is_installed && !is_idle;
        let departs = self.departs(CONDITION, &arms[0]);
        self.has_declined_arm = is_likely && departs;
        is_likely != departs
    }

    fn run_assumed_arm(&mut self, body: &[Node]) -> Status {
        let status = self.guessed(body);
        self.forget_ids(body);
        status
    }

    fn run_assumed_else(&mut self, body: &[Node]) -> Status {
        let runs = self.has_declined_arm || !self.ends(body) || self.departs(CONDITION, body);
        if runs { self.guessed(body) } else { None }
    }

    /// Skips a loop that parses options, since it would overwrite their defaults. As with `${1:-default}`, the script
    /// is taken to run without them.
    fn assumes_iteration(&mut self, body: &[Node]) -> bool {
        let has_case = body.iter().any(|node| matches!(node, Node::Case { .. }));
        let parses_options =
            has_case && (has_command(body, &["shift"]) || self.state.variables.get("OPTARG").is_some());
        !parses_options && has_case == self.departs(CONDITION, body)
    }

    fn undecided_case(&mut self, value: &str, arms: &[CaseArm]) -> Status {
        let arm_of = |verb: &&str| arms.iter().find(|(patterns, _)| patterns.iter().any(|word| is_word(word, verb)));
        let chosen: Vec<&CaseArm> = VERBS.iter().filter_map(arm_of).collect();
        if chosen.is_empty() || !words::is_argument(value) {
            // The last option is that no arm matches.
            let has_default = arms.iter().any(|(patterns, _)| patterns.iter().any(|word| is_word(word, "*")));
            if let Some(index) = self.choose(CONDITION, arms, 1 + arms.len() + usize::from(!has_default)).checked_sub(1)
            {
                return arms.get(index).map_or(Some(true), |(_, body)| self.run_assumed_arm(body));
            }
        }

        for (_, body) in &chosen {
            self.run_all(body);
            self.state.jump = None;
        }
        let (_, body) = arms.iter().find(|(_, body)| chosen.is_empty() && !self.is_idle(body))?;
        self.run_assumed_arm(body)
    }
}

impl Shell<'_, '_> {
    fn script(&mut self, text: &str, first: &Origin, out: &mut Text) -> Status {
        match lex::tokens_with_files(text, first.line).and_then(|tokens| parse::parse_with_files(&tokens)) {
            Ok(nodes) => self.deeper(&nodes, first, out),
            Err((line, why)) => {
                self.machines.remark(&first.at(line), format!("these commands are not followed: {why}"));
                let outer = std::mem::replace(&mut self.origin, first.at(line));
                self.unknown_script("a script that cannot be parsed");
                self.origin = outer;
                out.has_gap = true;
                None
            }
        }
    }

    /// Runs the commands of a function or another script, which are located at `origin`.
    fn deeper(&mut self, nodes: &[Node], origin: &Origin, out: &mut Text) -> Status {
        if self.depth >= MAX_DEPTH {
            self.machines.limit(&self.origin, format_args!("calls nested more than {MAX_DEPTH} deep are not followed"));
            return None;
        }
        let outer = std::mem::replace(&mut self.origin, origin.clone());
        self.depth += 1;
        let status = self.redirected(out, |shell| shell.run_all(nodes));
        self.depth -= 1;
        self.origin = outer;
        status
    }

    /// Runs `body` with its standard output appended to `out`.
    fn redirected(&mut self, out: &mut Text, body: impl FnOnce(&mut Self) -> Status) -> Status {
        std::mem::swap(&mut self.out, out);
        let status = body(self);
        std::mem::swap(&mut self.out, out);
        status
    }

    /// Runs `body` with `input` as its standard input, or with the current one.
    fn with_input(&mut self, input: Option<Text>, body: impl FnOnce(&mut Self) -> Status) -> Status {
        let Some(input) = input else { return body(self) };
        let outer = self.input.replace(input);
        let status = body(self);
        self.input = outer;
        status
    }

    /// Runs `body`, and then undoes its changes to the shell.
    fn in_subshell(&mut self, body: impl FnOnce(&mut Self) -> Status) -> Status {
        let outer = (self.dir.clone(), self.exported.clone(), self.exports_all, self.failure);
        if self.failure == Failure::Ignored {
            self.failure = Failure::EndsSubshell;
        }
        let status = run::subshell(self, body);
        let has_failed = self.failure == Failure::Happened;
        (self.dir, self.exported, self.exports_all, self.failure) = outer;
        if has_failed {
            self.failure = Failure::Happened;
        }
        status
    }

    /// Lets this run, or another, treat the variables as unknown, since commands that are not available may set them.
    fn may_set_variables(&mut self) {
        if self.departs("a command that may set any variable", ()) {
            self.has_unknown_variables = true;
            // Paths stay, so that both runs are about the same files.
            self.state.variables.retain(|value| value.contains('/') || paths::is_configuration(value));
        }
    }

    /// Returns whether a value is the placeholder of a variable that the container does not have.
    fn is_unset(&self, value: &str) -> bool {
        let name = value.trim_start_matches("${").trim_end_matches('}');
        words::is_placeholder(value)
            && !self.has_unknown_variables
            && self.state.variables.get(name).is_none()
            && self.launch.is_some_and(|launch| (launch.is_unset)(name))
    }

    fn working_directory(&self) -> String {
        if self.dir.is_empty() { ".".to_owned() } else { self.dir.clone() }
    }

    /// Forgets the id variables that `body` assigns. Under a host-dependent condition, their values differ from host to
    /// host.
    fn forget_ids(&mut self, body: &[Node]) {
        let names = ungrouped(body).iter().filter_map(|node| first_word(node).split_once('='));
        for (name, _) in names.filter(|(name, _)| name.to_lowercase().ends_with("id")) {
            self.state.variables.unset(name);
        }
    }

    /// Runs commands whose condition is unknown.
    fn guessed(&mut self, body: &[Node]) -> Status {
        let outer = self.machines.branch.replace(self.origin.clone());
        let status = self.run_all(body);
        self.machines.branch = outer;
        status
    }

    /// Returns whether commands bail out, like the guards at the top of a script.
    fn ends(&self, body: &[Node]) -> bool {
        let exits = |body: &[Node]| ungrouped(body).iter().any(|node| first_word(node) == "exit");
        ungrouped(body).iter().map(first_word).any(|word| {
            matches!(word, "exit" | "return" | "continue" | "break")
                || self.functions.get(word).is_some_and(|(_, body)| exits(body))
        })
    }

    /// Returns whether commands bail out or only print.
    fn is_idle(&self, body: &[Node]) -> bool {
        let only_prints = |node: &Node| {
            let Node::Pipeline(commands) = node else { return false };
            let word = first_word(node);
            let is_plain = matches!(&commands[..], [only] if !redirections::has_output(only));
            is_plain && (matches!(word, "echo" | "printf" | ":" | "true" | "info" | "warn") || word.starts_with("log"))
        };
        self.ends(body) || ungrouped(body).iter().all(only_prints)
    }

    fn pipe(&mut self, commands: &[Simple]) -> Status {
        let outer = std::mem::replace(&mut self.first_access, self.accesses.len());
        let mut status = None;
        let mut input = None;
        for command in commands {
            self.origin.line = command.line;
            let mut printed = Text::default();
            status = match commands {
                [_] => self.simple(command, None, &mut printed),
                _ => self.in_subshell(|shell| shell.simple(command, input.take(), &mut printed)),
            };
            input = Some(printed);
        }
        self.out.concatenate(input.unwrap_or_default());
        self.first_access = outer;

        // `!` belongs to the whole pipeline.
        let is_negated = commands.len() > 1 && commands[0].words.first().is_some_and(|word| is_word(word, "!"));
        status.map(|succeeded| succeeded != is_negated)
    }
}

fn is_word(word: &[Part], text: &str) -> bool {
    matches!(word, [Part::Text(own, _)] if own == text)
}

/// Returns the leading literal text of a pipeline's first word, or an empty string.
fn first_word(node: &Node) -> &str {
    let Node::Pipeline(commands) = node else { return "" };
    match commands.first().and_then(|command| command.words.first()?.first()) {
        Some(Part::Text(text, _)) => text,
        _ => "",
    }
}

/// Returns whether a condition tests that a file or directory exists.
fn tests_file_existence(node: &Node) -> bool {
    let Node::Pipeline(commands) = node else { return false };
    let second = commands.first().and_then(|command| command.words.get(1));
    is_test(node) && second.is_some_and(|word| ["-f", "-d", "-e"].iter().any(|flag| is_word(word, flag)))
}

fn is_test(node: &Node) -> bool {
    let Node::Pipeline(commands) = node else { return false };
    let mut words = commands.iter().flat_map(|command| &command.words);
    let writes =
        |command: &Simple| redirections::writes_file(command) || command.words.iter().any(|it| is_word(it, "tee"));
    words.any(|word| ["[", "[[", "test", "grep"].iter().any(|it| is_word(word, it))) && !commands.iter().any(writes)
}

/// Returns whether one of these commands occurs in `nodes`, at any depth.
fn has_command(nodes: &[Node], names: &[&str]) -> bool {
    let mut pending: Vec<&Node> = nodes.iter().collect();
    while let Some(node) = pending.pop() {
        match node {
            Node::Pipeline(_) if names.contains(&first_word(node)) => return true,
            Node::Pipeline(commands) => pending.extend(commands.iter().filter_map(|it| it.compound.as_deref())),
            Node::Then { first, second, .. } => pending.extend([&**first, &**second]),
            Node::Group(body) | Node::For { body, .. } | Node::Count { body, .. } | Node::While { body, .. } => {
                pending.extend(body);
            }
            Node::If { arms, otherwise } => pending.extend(arms.iter().flat_map(|(_, body)| body).chain(otherwise)),
            Node::Case { arms, .. } => pending.extend(arms.iter().flat_map(|(_, body)| body)),
            Node::Subshell(_) | Node::Background(_) | Node::Function { .. } => {}
        }
    }
    false
}

//! Runs a setup script on the shared shell evaluator. If a condition depends on the host, the branch that has an effect
//! is taken.
//!
//! `programs` evaluates simple commands, `files` those that handle files or start servers, and `words` represents the
//! values that only the real host knows.

mod files;
mod programs;
mod words;

use std::collections::BTreeMap;
use std::rc::Rc;

pub(crate) use self::words::open;
use super::start::{Handover, Launch};
use super::{Machines, Origin, Text, paths};
pub(crate) use faultline_shell::glob::matches as fits;
use faultline_shell::lex::{self, Part, READS};
use faultline_shell::parse::{self, CaseArm, IfArm, Node, Simple, ungrouped};
use faultline_shell::{Interpreter, Jump, Limit, State, Status, Unknown, condition, expand, run};

/// Maximum depth of function calls, nested scripts and command substitutions.
const MAX_DEPTH: usize = 12;
/// Subcommands with which a script is assumed to be called in order to set up a cluster.
const VERBS: &[&str] = &["install", "setup", "deploy", "configure", "init", "create", "all", "up", "start"];

struct Shell<'a, 'm> {
    machines: &'a mut Machines<'m>,
    host: String,
    /// The working directory; empty for the one in which the script started.
    dir: String,
    /// Location of the current command.
    origin: Origin,
    state: State,
    /// Functions, each with the location of its definition.
    functions: BTreeMap<String, (Origin, Rc<[Node]>)>,
    /// The lines that `read` has yet to consume, last first, if a loop's input is an available file.
    lines: Option<Vec<String>>,
    /// Standard output of the current commands.
    out: Text,
    depth: usize,
    /// The container in which the script runs, if any.
    launch: Option<&'a Launch<'a>>,
    /// The names of the exported variables, each with the line that exported it.
    exported: BTreeMap<String, Origin>,
    handover: Option<Handover>,
}

/// Evaluates a script that runs on `host` and starts at `origin`.
pub(crate) fn follow(machines: &mut Machines<'_>, host: &str, script: &str, origin: &Origin) {
    Shell::new(machines, host, origin).script(script.trim_start_matches('\u{feff}'), origin, &mut Text::default());
}

/// Evaluates a script of a container.
pub(super) fn launch(machines: &mut Machines<'_>, launch: &Launch<'_>, script: &str, origin: &Origin) -> Option<Handover> {
    let mut shell = Shell::new(machines, "", origin);
    shell.launch = Some(launch);
    launch.dir.clone_into(&mut shell.dir);
    for variable in launch.environment {
        shell.state.variables.set_external(&variable.name, variable.value.clone());
        shell.exported.insert(variable.name.clone(), variable.origin.clone());
    }
    shell.script(script.trim_start_matches('\u{feff}'), origin, &mut Text::default());
    shell.handover
}

impl<'a, 'm> Shell<'a, 'm> {
    fn new(machines: &'a mut Machines<'m>, host: &str, origin: &Origin) -> Self {
        Self {
            machines,
            host: host.to_owned(),
            dir: String::new(),
            origin: origin.clone(),
            state: State::default(),
            functions: BTreeMap::new(),
            lines: None,
            out: Text::default(),
            depth: 0,
            launch: None,
            exported: BTreeMap::new(),
            handover: None,
        }
    }
}

impl Interpreter for Shell<'_, '_> {
    const MAX_ELEMENTS: usize = 256;
    const ENDLESS_ITERATIONS: usize = 1;

    fn state(&mut self) -> &mut State {
        &mut self.state
    }

    fn report(&mut self, limit: Limit<'_>) {
        match limit {
            Limit::Items(max_items) => self.machines.limit(
                &self.origin,
                format_args!("only the first {max_items} elements of a list or loop are followed"),
            ),
            limit => self.machines.limit(&self.origin, limit),
        }
    }

    fn pipeline(&mut self, commands: &[Simple]) -> Status {
        self.pipe(commands, None)
    }

    fn define(&mut self, name: &str, body: &[Node]) {
        self.functions.insert(name.to_owned(), (self.origin.clone(), body.into()));
    }

    fn substitute(&mut self, command: &str) -> String {
        let mut printed = Text::default();
        let dir = self.dir.clone();
        let origin = self.origin.clone();
        self.script(command, &origin, &mut printed);
        self.dir = dir;
        if printed.has_gap { open(command.split_whitespace().next().unwrap_or_default()) } else { printed.plain() }
    }

    fn has_budget(&mut self) -> bool {
        self.machines.count_step(&self.origin)
    }

    fn run(&mut self, node: &Node) -> Status {
        if self.handover.is_some() || !self.has_budget() {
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
        run::node(self, node)
    }

    /// Also applies the redirections after `done` or `}`, which the parser returns as commands of their own.
    fn run_all(&mut self, nodes: &[Node]) -> Status {
        let mut status = Some(true);
        let mut nodes = nodes.iter().peekable();
        while let Some(node) = nodes.next().filter(|_| self.state.jump.is_none()) {
            let is_compound = !matches!(node, Node::Pipeline(_) | Node::Then { .. } | Node::Function { .. });
            let outer = nodes.next_if(|next| is_compound && first_word(next) == READS).map(|next| {
                let lines = self.lines_of(next);
                std::mem::replace(&mut self.lines, lines)
            });
            if let Some(Node::Pipeline(commands)) = nodes.next_if(|next| is_compound && takes_output(next)) {
                let mut printed = Text::default();
                self.redirected(&mut printed, |shell| shell.run(node));
                status = self.pipe(commands, Some(printed));
            } else {
                status = self.run(node);
            }
            outer.into_iter().for_each(|lines| self.lines = lines);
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
            _ if self.launch.is_some_and(|launch| launch.has_unknown_variables) && faultline_shell::is_name(name) => {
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
            "-f" | "-e" | "-s" => self.machines.has(&self.host, &paths::within(&self.dir, operand)).then_some(true),
            // Text around a placeholder makes the value non-empty.
            "-z" | "-n" if !(operand.starts_with('$') && operand.ends_with('}')) => Some(operator == "-n"),
            _ => None,
        }
    }

    fn undecided_chain(&mut self, first: &Node, second: &Node, or: bool) -> Status {
        let previous = if let Node::Then { second, .. } = first { second } else { first };
        let next = std::slice::from_ref(second);
        if is_test(second) {
            condition::combine(None, self.run(second), or)
        } else if is_test(previous) {
            if self.is_idle(next) { None } else { self.guessed(next) }
        } else if or || self.ends(next) {
            // Programs are assumed to succeed.
            None
        } else {
            self.run(second)
        }
    }

    fn assumes_arm(&mut self, arms: &[IfArm], otherwise: &[Node]) -> bool {
        let Some((condition, body)) = arms.first() else { return false };
        // The host is assumed to be fresh: the files that the script would install do not exist yet.
        if condition.iter().any(tests_file_existence) && !self.is_idle(otherwise) {
            return false;
        }
        if self.is_idle(body) {
            self.forget_ids(body);
            return false;
        }
        true
    }

    fn run_assumed_arm(&mut self, body: &[Node]) -> Status {
        let status = self.guessed(body);
        self.forget_ids(body);
        status
    }

    fn run_assumed_else(&mut self, body: &[Node]) -> Status {
        if self.ends(body) { None } else { self.guessed(body) }
    }

    /// Skips a loop that parses options, since it would overwrite their defaults.
    fn assumes_iteration(&mut self, body: &[Node]) -> bool {
        !body.iter().any(|node| matches!(node, Node::Case { .. }))
    }

    fn undecided_case(&mut self, _value: &str, arms: &[CaseArm]) -> Status {
        let arm_of = |verb: &&str| arms.iter().find(|(patterns, _)| patterns.iter().any(|word| is_word(word, verb)));
        let chosen: Vec<&CaseArm> = VERBS.iter().filter_map(arm_of).collect();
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
        match lex::tokens_with_files(text, first.line).and_then(|tokens| parse::parse(&tokens)) {
            Ok(nodes) => self.deeper(&nodes, first, out),
            Err((line, why)) => {
                self.machines.remark(&first.at(line), format!("these commands are not followed: {why}"));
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

    /// Returns the lines of the file in `< FILE`, last first, if it is available.
    fn lines_of(&mut self, input: &Node) -> Option<Vec<String>> {
        let Node::Pipeline(commands) = input else { return None };
        let path = expand::text(self, commands.first()?.words.get(1)?);
        let text = Some(self.read(&path)).filter(|text| !text.has_gap)?;
        Some(text.lines.into_iter().rev().map(|line| line.text).collect())
    }

    fn working_directory(&self) -> String {
        if self.dir.is_empty() { ".".to_owned() } else { self.dir.clone() }
    }

    /// Expands the variables and commands in a here-document. A malformed line stays as written.
    fn filled(&mut self, text: &str) -> String {
        text.split('\n').map(|line| expand::string(self, line)).collect::<Vec<_>>().join("\n")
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
        let outer = self.machines.guess.replace(self.origin.clone());
        let status = self.run_all(body);
        self.machines.guess = outer;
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
            let is_plain = matches!(&commands[..], [only] if !only.words.iter().any(|word| is_word(word, ">")));
            is_plain && (matches!(word, "echo" | "printf" | ":" | "true" | "info" | "warn") || word.starts_with("log"))
        };
        self.ends(body) || ungrouped(body).iter().all(only_prints)
    }

    fn pipe(&mut self, commands: &[Simple], mut input: Option<Text>) -> Status {
        let mut status = None;
        for command in commands {
            self.origin.line = command.line;
            let mut printed = Text::default();
            status = self.simple(command, input.take(), &mut printed);
            input = Some(printed);
        }
        self.out.append(input.unwrap_or_default());
        status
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
    let words = commands.iter().flat_map(|command| &command.words);
    words.into_iter().any(|word| ["[", "[[", "test", "grep"].iter().any(|it| is_word(word, it)))
}

/// Returns whether a command only redirects output: `> FILE` or `tee FILE`.
fn takes_output(node: &Node) -> bool {
    let Node::Pipeline(commands) = node else { return false };
    let words = commands.first().map(|command| &command.words[..]).unwrap_or_default();
    let has_own = words.iter().any(|word| is_word(word, "<<"));
    first_word(node) == ">" || words.iter().take(2).any(|word| is_word(word, "tee")) && !has_own
}

//! A script that sets up servers: the order in which its commands run. Where only the machine can decide, the way is taken on which
//! something is done.

mod files;
mod programs;
mod words;

use std::collections::BTreeMap;
use std::rc::Rc;

pub(crate) use self::words::{fits, open};
use super::{Machines, Origin, Text};
use faultline_shell::condition;
use faultline_shell::lex::{self, Part, READS};
use faultline_shell::parse::{self, Node, Simple};

/// Deepest calls of functions, of scripts in scripts, and of commands in words.
const MAX_DEPTH: usize = 12;
/// What a script that is told what to do is told, to set a cluster up.
const VERBS: &[&str] = &["install", "setup", "deploy", "configure", "init", "create", "all", "up", "start"];

/// Whether a command succeeded, as far as anybody knows.
type Status = Option<bool>;

/// What ends commands before their end.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Leave {
    Script,
    Function,
    Loop,
    Round,
}

struct Shell<'a, 'm> {
    machines: &'a mut Machines<'m>,
    host: String,
    /// The working directory; empty where the script began.
    folder: String,
    /// The command that is being followed.
    origin: Origin,
    /// Each variable is a list with keys, mostly of one value.
    variables: BTreeMap<String, Vec<(String, String)>>,
    /// `$1` and so on, where they are known.
    arguments: Option<Vec<String>>,
    /// With the file in which each stands.
    functions: BTreeMap<String, (Origin, Rc<[Node]>)>,
    /// What `read` has still to read, last first, where a loop is given a file that is here.
    lines: Option<Vec<String>>,
    depth: usize,
    leaves: Option<Leave>,
}

/// Follows a script that runs on a machine, and that begins at `origin`.
pub(crate) fn follow(machines: &mut Machines<'_>, host: &str, script: &str, origin: &Origin) {
    let mut shell = Shell {
        machines,
        host: host.to_owned(),
        folder: String::new(),
        origin: origin.clone(),
        variables: BTreeMap::new(),
        arguments: None,
        functions: BTreeMap::new(),
        lines: None,
        depth: 0,
        leaves: None,
    };
    shell.script(script.trim_start_matches('\u{feff}'), origin, &mut Text::default());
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

    /// Commands that stand elsewhere.
    fn deeper(&mut self, nodes: &[Node], origin: &Origin, out: &mut Text) -> Status {
        if self.depth >= MAX_DEPTH {
            self.machines.limit(&self.origin, format_args!("calls nested more than {MAX_DEPTH} deep are not followed"));
            return None;
        }
        let outside = std::mem::replace(&mut self.origin, origin.clone());
        self.depth += 1;
        let status = self.all(nodes, out);
        self.depth -= 1;
        self.origin = outside;
        status
    }

    fn all(&mut self, nodes: &[Node], out: &mut Text) -> Status {
        let mut status = Some(true);
        let mut nodes = nodes.iter().peekable();
        while let Some(node) = nodes.next().filter(|_| self.leaves.is_none()) {
            let is_compound = !matches!(node, Node::Pipeline(_) | Node::Then { .. } | Node::Function { .. });
            // The parser makes a command of its own of what follows `done` or `}`.
            let outside = nodes.next_if(|next| is_compound && first_word(next) == READS).map(|next| {
                let lines = self.lines_of(next);
                std::mem::replace(&mut self.lines, lines)
            });
            if let Some(Node::Pipeline(commands)) = nodes.next_if(|next| is_compound && takes_output(next)) {
                let mut printed = Text::default();
                self.run(node, &mut printed);
                status = self.pipeline(commands, Some(printed), out);
            } else {
                status = self.run(node, out);
            }
            outside.into_iter().for_each(|lines| self.lines = lines);
        }
        status
    }

    /// The lines of the file in `< FILE`, last first, if it is here.
    fn lines_of(&mut self, input: &Node) -> Option<Vec<String>> {
        let Node::Pipeline(commands) = input else { return None };
        let path = self.text(commands.first()?.words.get(1)?);
        let text = Some(self.read(&path)).filter(|text| !text.has_gap)?;
        Some(text.lines.into_iter().rev().map(|line| line.text).collect())
    }

    fn run(&mut self, node: &Node, out: &mut Text) -> Status {
        if !self.machines.goes_on(&self.origin) {
            self.leaves = Some(Leave::Script);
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
            Node::Pipeline(commands) => return self.pipeline(commands, None, out),
            Node::Then { .. } => return self.chain(node, out),
            Node::Group(body) => return self.all(body, out),
            Node::Background(node) => return self.run(node, out),
            Node::For { name, words, body } => {
                let values: Vec<String> = words.iter().flat_map(|word| self.words(word)).collect();
                self.each(name, values, body, out);
            }
            Node::Count { head, body } => {
                let head = self.filled(head).replace(' ', "");
                let bounds = head.split([';', '<', '=']).take(6);
                let bounds: BTreeMap<&str, String> = bounds.map(|sum| (sum, self.sum(sum))).collect();
                let (name, values) = match condition::counted(&head, |sum| bounds.get(sum)?.parse().ok()) {
                    Some((name, values)) => {
                        (name, self.capped(values.map(|value| value.to_string()), condition::MAX_ROUNDS))
                    }
                    None => {
                        let name = head.split('=').next().unwrap_or_default();
                        (name.to_owned(), vec![words::open(name)])
                    }
                };
                self.each(&name, values, body, out);
            }
            Node::While { condition, until, body } => {
                // Of a loop that nobody can count, one round stands for all. One that picks options would spoil their defaults.
                let is_endless = condition.first().is_some_and(|node| matches!(first_word(node), "true" | ":"));
                let picks = body.iter().any(|node| matches!(node, Node::Case { .. }));
                loop {
                    let holds = self.all(condition, &mut Text::default()).filter(|_| !is_endless);
                    let goes_on = holds.map_or(is_endless || !picks, |holds| holds != *until);
                    if !goes_on || !self.round(body, out) || holds.is_none() {
                        break;
                    }
                }
            }
            Node::If { arms, otherwise } => return self.branch(arms, otherwise, out),
            Node::Case { word, arms } => return self.case(word, arms, out),
            Node::Function { name, body } => {
                self.functions.insert(name.clone(), (self.origin.clone(), body.as_slice().into()));
            }
        }
        Some(true)
    }

    /// `a && b || c`, however long it is.
    fn chain(&mut self, mut node: &Node, out: &mut Text) -> Status {
        let mut later = Vec::new();
        while let Node::Then { first, second, or } = node {
            later.push((&**second, *or));
            node = first;
        }
        let mut status = self.run(node, out);
        for (next, or) in later.into_iter().rev() {
            let next_only = std::slice::from_ref(next);
            status = match status {
                _ if self.leaves.is_some() => break,
                Some(holds) if holds == or => status,
                Some(_) => self.run(next, out),
                None if is_test(next) => self.run(next, out).filter(|holds| *holds == or),
                None if is_test(node) && !self.is_idle(next_only) => self.guessed(next_only, out),
                // Programs are taken to succeed.
                None if is_test(node) || or => None,
                None if self.ends(next_only) => None,
                None => self.run(next, out),
            };
            node = next;
        }
        status
    }

    fn each(&mut self, name: &str, values: Vec<String>, body: &[Node], out: &mut Text) {
        for value in values {
            self.set(name, value);
            if !self.round(body, out) {
                break;
            }
        }
    }

    /// A round of a loop; whether there may be another one.
    fn round(&mut self, body: &[Node], out: &mut Text) -> bool {
        self.all(body, out);
        let left = self.leaves.take_if(|leaves| matches!(leaves, Leave::Loop | Leave::Round));
        left != Some(Leave::Loop) && self.leaves.is_none() && self.machines.goes_on(&self.origin)
    }

    fn branch(&mut self, arms: &[(Vec<Node>, Vec<Node>)], otherwise: &[Node], out: &mut Text) -> Status {
        let mut is_sure = true;
        for (condition, body) in arms {
            match self.all(condition, &mut Text::default()) {
                Some(true) => return self.all(body, out),
                // The machine is a fresh one: what a script would install is not there yet.
                None if condition.iter().any(asks_for_file) && !self.is_idle(otherwise) => is_sure = false,
                None if !self.is_idle(body) => {
                    let status = self.guessed(body, out);
                    self.forget_ids(body);
                    return status;
                }
                None => {
                    self.forget_ids(body);
                    is_sure = false;
                }
                Some(false) => {}
            }
        }
        match is_sure {
            true => self.all(otherwise, out),
            false if self.ends(otherwise) => None,
            false => self.guessed(otherwise, out),
        }
    }

    fn case(&mut self, word: &[Part], arms: &[(Vec<Vec<Part>>, Vec<Node>)], out: &mut Text) -> Status {
        let value = self.text(word);
        let arms: Vec<(Vec<String>, &[Node])> = arms
            .iter()
            .map(|(patterns, body)| (patterns.iter().map(|it| self.text(it)).collect(), &body[..]))
            .collect();
        if !value.contains('$') {
            let arm = arms.iter().find(|(patterns, _)| patterns.iter().any(|pattern| words::fits(pattern, &value)));
            return self.all(arm?.1, out);
        }
        let is_told = |verb: &&str| arms.iter().find(|(patterns, _)| patterns.iter().any(|pattern| pattern == verb));
        let told: Vec<&[Node]> = VERBS.iter().filter_map(is_told).map(|(_, body)| *body).collect();
        for body in &told {
            self.all(body, out);
            self.leaves = None;
        }
        let (_, body) = arms.iter().find(|(_, body)| told.is_empty() && !self.is_idle(body))?;
        let status = self.guessed(body, out);
        self.forget_ids(body);
        status
    }

    /// An id that is set behind a condition which only the machine can decide is another one on each machine.
    fn forget_ids(&mut self, body: &[Node]) {
        let names = inner(body).iter().filter_map(|node| first_word(node).split_once('='));
        for (name, _) in names.filter(|(name, _)| name.to_lowercase().ends_with("id")) {
            self.variables.remove(name);
        }
    }

    /// Commands behind a condition that nobody can decide.
    fn guessed(&mut self, body: &[Node], out: &mut Text) -> Status {
        let outside = self.machines.guess.replace(self.origin.clone());
        let status = self.all(body, out);
        self.machines.guess = outside;
        status
    }

    /// Whether commands give up, as the guards at the head of a script do.
    fn ends(&self, body: &[Node]) -> bool {
        let exits = |body: &[Node]| inner(body).iter().any(|node| first_word(node) == "exit");
        inner(body).iter().map(first_word).any(|word| {
            matches!(word, "exit" | "return" | "continue" | "break")
                || self.functions.get(word).is_some_and(|(_, body)| exits(body))
        })
    }

    /// Whether commands give up, or only say something.
    fn is_idle(&self, body: &[Node]) -> bool {
        let talks = |node: &Node| {
            let Node::Pipeline(commands) = node else { return false };
            let word = first_word(node);
            let is_plain = matches!(&commands[..], [only] if !only.words.iter().any(|word| is_word(word, ">")));
            is_plain && (matches!(word, "echo" | "printf" | ":" | "true" | "info" | "warn") || word.starts_with("log"))
        };
        self.ends(body) || inner(body).iter().all(talks)
    }

    fn pipeline(&mut self, commands: &[Simple], mut input: Option<Text>, out: &mut Text) -> Status {
        let mut status = None;
        for command in commands {
            self.origin.line = command.line;
            let mut printed = Text::default();
            status = self.simple(command, input.take(), &mut printed);
            input = Some(printed);
        }
        out.append(input.unwrap_or_default());
        status
    }
}

/// The commands within braces, if that is all there is.
fn inner(body: &[Node]) -> &[Node] {
    if let [Node::Group(inner)] = body { inner } else { body }
}

fn is_word(word: &[Part], text: &str) -> bool {
    matches!(word, [Part::Text(own, _)] if own == text)
}

/// The first word of a command as it is written; empty for anything else.
fn first_word(node: &Node) -> &str {
    let Node::Pipeline(commands) = node else { return "" };
    match commands.first().and_then(|command| command.words.first()?.first()) {
        Some(Part::Text(text, _)) => text,
        _ => "",
    }
}

/// Whether a condition holds if a file or a folder is there.
fn asks_for_file(node: &Node) -> bool {
    let Node::Pipeline(commands) = node else { return false };
    let second = commands.first().and_then(|command| command.words.get(1));
    is_test(node) && second.is_some_and(|word| ["-f", "-d", "-e"].iter().any(|flag| is_word(word, flag)))
}

fn is_test(node: &Node) -> bool {
    let Node::Pipeline(commands) = node else { return false };
    let words = commands.iter().flat_map(|command| &command.words);
    words.into_iter().any(|word| ["[", "[[", "]]", "test", "grep"].iter().any(|it| is_word(word, it)))
}

/// Whether a command is only where output goes.
fn takes_output(node: &Node) -> bool {
    let Node::Pipeline(commands) = node else { return false };
    let words = commands.first().map(|command| &command.words[..]).unwrap_or_default();
    let has_own = words.iter().any(|word| is_word(word, "<<"));
    first_word(node) == ">" || words.iter().take(2).any(|word| is_word(word, "tee")) && !has_own
}

//! The order in which commands run.

use faultline_scenario::limits::Limits;
use faultline_shell::condition::{MAX_ROUNDS, counted, holds};
use faultline_shell::lex::Part;
use faultline_shell::parse::{Node, Simple};
use faultline_shell::{lex, parse};
use faultline_types::time::Span;

use super::Shell;
use super::options::is_all_arguments;
use crate::step::{NOT_REACHED, Step, Verdict};

/// Most commands that are followed, loops included.
const MAX_COMMANDS: usize = 50_000;
/// Longest command whose answer is put into a variable.
const MAX_COMMAND: usize = 10_000;
/// Deepest calls of functions and of scripts in scripts.
const MAX_DEPTH: usize = 20;
/// How often a loop without an end goes round.
const ROUNDS: usize = 10;

/// What leaves the commands that are being followed before their end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Leave {
    /// `return`: the function, or the file that is read in.
    Function,
    /// `break`: the loop.
    Loop,
    /// `continue`: this round of it.
    Round,
}

impl Shell {
    pub(super) fn run_all(&mut self, nodes: &[Node]) {
        for node in nodes {
            if self.ended || self.leaves.is_some() {
                return;
            }
            self.run(node);
        }
    }

    /// The `index`th round of a loop that began after `before` faults; whether there may be another one.
    fn round(&mut self, body: &[Node], index: usize, before: usize) -> bool {
        // A loop that has done nothing so far waits for something.
        let waits = std::mem::replace(&mut self.waits_since, Some(before).filter(|_| index > 0));
        self.loops += 1;
        self.run_all(body);
        self.loops -= 1;
        self.waits_since = waits;
        let left = self.leaves.take_if(|leaves| *leaves != Leave::Function);
        !(self.is_enough() || left == Some(Leave::Loop) || self.leaves.is_some())
    }

    /// A script within the script, which begins at `line`.
    pub(super) fn run_text(&mut self, text: &str, line: usize) -> Result<(), String> {
        if self.depth >= MAX_DEPTH {
            return Err(format!("scripts call one another more than {MAX_DEPTH} deep"));
        }
        let nodes = lex::tokens(text, line).and_then(|tokens| parse::parse(&tokens)).map_err(|(_, why)| why)?;
        self.depth += 1;
        self.run_all(&nodes);
        self.depth -= 1;
        // `exit` ends the inner one only.
        (self.ended, self.leaves) = (false, None);
        Ok(())
    }

    /// The end of the script, with what it promised to do then.
    pub(super) fn end(&mut self) {
        if let Some((line, text)) = self.at_exit.take() {
            self.ended = false;
            // A text that cannot be read was told where the trap was set.
            let _ = self.run_text(&text, line);
        }
    }

    fn run(&mut self, node: &Node) {
        self.variables.now = self.timeline.now;
        self.variables.line = first_line(std::slice::from_ref(node)).unwrap_or(self.variables.line);
        match node {
            Node::Pipeline(commands) => self.pipeline(commands),
            Node::Then { first, second, or } => {
                self.run(first);
                let went = self.outcome(std::slice::from_ref(first));
                // Commands are taken to succeed; a test that nobody can decide guards what ends the script.
                let goes_on = match went {
                    Some(holds) => holds != *or,
                    None if self.without_arguments(std::slice::from_ref(first)) == Some(*or) => false,
                    // What is waited for comes.
                    None if is_test(first)
                        && self.waits_since == Some(self.timeline.count())
                        && is_success(std::slice::from_ref(second)) =>
                    {
                        true
                    }
                    None if is_test(first) => {
                        self.may_be_well |= is_success(std::slice::from_ref(second));
                        !leaves(std::slice::from_ref(second), self)
                    }
                    None => is_negated(first) == *or,
                };
                if goes_on {
                    self.run(second);
                }
            }
            Node::Group(body) => self.run_all(body),
            Node::Background(node) => {
                let now = self.timeline.now;
                self.run(node);
                self.variables.set("!", started(node));
                self.background = self.background.max(self.timeline.now);
                self.timeline.now = now;
            }
            Node::For { name, words, body } => {
                let is_given = |word: &&Vec<Part>| self.variables.called || !is_all_arguments(word);
                let words = words.iter().filter(is_given);
                let values: Vec<String> = words.flat_map(|word| self.variables.words(word)).collect();
                let before = self.timeline.count();
                for (index, value) in values.into_iter().enumerate() {
                    self.variables.set(name, value);
                    if !self.round(body, index, before) {
                        break;
                    }
                }
            }
            Node::Count { head, body } => {
                let value = |name: &str| self.variables.get(name)?.parse().ok();
                let (name, values) = counted(head, value).unwrap_or_else(|| (String::new(), 0..1));
                let before = self.timeline.count();
                for (index, value) in values.enumerate() {
                    if index == MAX_ROUNDS {
                        self.variables.too_many_rounds();
                        break;
                    }
                    self.variables.set(&name, value.to_string());
                    if !self.round(body, index, before) {
                        break;
                    }
                }
            }
            Node::While { condition, until, body } => self.rounds(condition, *until, body),
            Node::If { arms, otherwise } => self.branch(arms, otherwise),
            Node::Case { word, arms } => self.case(word, arms),
            Node::Function { name, body } => {
                self.variables.define(name, body);
                self.functions.insert(name.clone(), body.clone());
            }
        }
    }

    /// Whether one more call would exceed the depth limit. Records the limit if so.
    fn is_too_deep(&self) -> bool {
        if self.depth >= MAX_DEPTH {
            self.variables.give_up(format_args!("calls nested more than {MAX_DEPTH} deep are not followed"));
        }
        self.depth >= MAX_DEPTH
    }

    fn is_enough(&self) -> bool {
        self.ended || self.count >= MAX_COMMANDS
    }

    fn rounds(&mut self, condition: &[Node], until: bool, body: &[Node]) {
        if self.lacks_arguments(condition) {
            return self.look_at(body);
        }
        let (mut round, faults, first) = (0, self.timeline.count(), self.steps.len());
        let (by_clock, endless) = (asks_clock(condition), condition_is_constant(condition));
        loop {
            self.variables.now = self.timeline.now;
            let goes_on = self.next_option(condition).or_else(|| self.outcome(condition)).map(|holds| holds != until);
            let most = match goes_on {
                Some(false) => break,
                Some(true) if endless => ROUNDS,
                Some(true) => MAX_ROUNDS,
                // It waits for something that comes sooner or later.
                None => 1,
            };
            let before = self.timeline.now;
            let may_go_on = self.round(body, round, faults);
            round += 1;
            if by_clock && self.timeline.now == before {
                // It goes round until time is over, however often.
                self.timeline.wait(Span::from_secs(1));
            }
            if round >= most || !may_go_on || (endless && self.timeline.now == before) {
                break;
            }
        }
        if round == MAX_ROUNDS && self.outcome(condition) != Some(until) {
            self.variables.too_many_rounds();
        }
        if endless && round == ROUNDS {
            for step in self.steps[first..].iter_mut().filter(|step| !step.words.starts_with("sleep")) {
                step.differs(&format!("the loop has no end: it goes round {ROUNDS} times here"));
            }
        }
    }

    /// Whether commands succeed, where it can be known.
    fn outcome(&self, condition: &[Node]) -> Option<bool> {
        if let [Node::Then { first, second, or }] = condition {
            let both = [first, second].map(|node| self.outcome(std::slice::from_ref(node)));
            // One that holds is enough for `||`, and one that does not for `&&`.
            return if both.contains(&Some(*or)) { Some(*or) } else { both[0].and(both[1]) };
        }
        let [Node::Pipeline(commands)] = condition else { return None };
        let [Simple { words, .. }] = &commands[..] else { return None };
        if let [word] = &words[..]
            && let [Part::Arithmetic(sum)] = &word[..]
        {
            return self.variables.holds(sum);
        }
        let words = self.filled(words);
        match &words[..] {
            [declare, flag, name, ..] if declare == "declare" && matches!(flag.as_str(), "-f" | "-F") => {
                Some(self.functions.contains_key(name))
            }
            _ => holds(&words),
        }
    }

    /// Whether a test of the arguments holds if there are none, which is how a script is taken to run that goes without.
    fn without_arguments(&self, condition: &[Node]) -> Option<bool> {
        let [Node::Pipeline(commands)] = condition else { return None };
        let [Simple { words, .. }] = &commands[..] else { return None };
        let mut words = self.filled(words);
        let is_argument = |word: &str| word.strip_prefix('$').is_some_and(|name| name.parse::<u8>().is_ok());
        for at in 1..words.len() {
            if words[at] == "$#" {
                words[at] = "0".to_owned();
            } else if is_argument(&words[at]) && matches!(words[at - 1].as_str(), "-n" | "-z") {
                words[at].clear();
            }
        }
        if self.variables.called { None } else { holds(&words) }
    }

    fn filled(&self, words: &[Vec<Part>]) -> Vec<String> {
        // In a test an empty value counts as a word.
        let mut filled = Vec::new();
        for word in words {
            let text = self.variables.text(word);
            filled.push(text);
        }
        filled
    }

    fn branch(&mut self, arms: &[(Vec<Node>, Vec<Node>)], otherwise: &[Node]) {
        let mut taken = false;
        for (index, (condition, body)) in arms.iter().enumerate() {
            if !is_tests(condition) {
                self.run_all(condition);
            }
            let outcome = self.outcome(condition);
            let goes = match outcome {
                _ if taken => false,
                Some(holds) => holds,
                None if self.without_arguments(condition) == Some(false) => false,
                // What is waited for comes.
                None if self.waits_since == Some(self.timeline.count()) && is_success(body) => true,
                // An experiment does not stop at saying that there is nothing to do.
                None if is_tests(condition)
                    && self.talks(body, 0)
                    && arms[index + 1..]
                        .iter()
                        .map(|(_, body)| &body[..])
                        .chain([otherwise])
                        .any(|body| self.strikes(body)) =>
                {
                    false
                }
                // Commands are taken to succeed; what a test says nobody knows, and a loop goes on.
                None if is_tests(condition) => !leaves(body, self) && !breaks(body),
                None => !condition.last().is_some_and(is_negated) && !leaves(body, self),
            };
            if goes {
                taken = true;
                self.run_all(body);
            } else {
                self.may_be_well |= outcome.is_none() && is_success(body);
                self.look_at(body);
            }
        }
        if taken { self.look_at(otherwise) } else { self.run_all(otherwise) }
    }

    /// Whether commands only say something.
    fn talks(&self, body: &[Node], depth: usize) -> bool {
        depth < 3
            && body.iter().all(|node| match node {
                Node::Group(inner) => self.talks(inner, depth + 1),
                node => first_word(node).is_some_and(|word| {
                    matches!(word.as_str(), "echo" | "printf" | ":" | "true")
                        || self.functions.get(&word).is_some_and(|body| self.talks(body, depth + 1))
                }),
            })
    }

    /// Whether commands would do something to a cluster.
    fn strikes(&mut self, body: &[Node]) -> bool {
        let Some(line) = first_line(body).filter(|_| self.depth < MAX_DEPTH && !self.is_enough()) else { return false };
        let place = (line, first_word(&body[0]));
        if let Some(known) = self.strikes.get(&place) {
            return *known;
        }
        // A function that calls itself is asked once.
        self.strikes.insert(place.clone(), false);
        let mut elsewhere = self.twin();
        elsewhere.run_all(body);
        let strikes = elsewhere.timeline.count() > self.timeline.count() && !elsewhere.ended;
        (self.count, self.strikes) = (elsewhere.count, elsewhere.strikes);
        self.strikes.insert(place, strikes);
        strikes
    }

    fn case(&mut self, word: &[Part], arms: &[(Vec<Vec<Part>>, Vec<Node>)]) {
        let value = self.variables.text(word);
        let known = !value.contains('$');
        let mut taken = false;
        for (patterns, body) in arms {
            let fits = patterns.iter().any(|pattern| {
                let pattern = self.variables.text(pattern);
                pattern == "*"
                    || pattern == value
                    || pattern.strip_suffix('*').is_some_and(|start| value.starts_with(start))
            });
            let goes = !taken && if known { fits } else { !leaves(body, self) };
            self.may_be_well |= !known && is_success(body);
            if goes {
                taken = true;
                self.run_all(body);
                if !known && super::leader::role(&value).is_some() {
                    // Whom each arm names, all of them together name by the number that was asked for.
                    assigned(body).for_each(|name| self.variables.set(name, value.clone()));
                }
                // `exit` of an option's arm is no end of the script where nobody knows the option.
                self.ended &= known;
                self.leaves = self.leaves.filter(|_| known);
            } else {
                self.look_at(body);
            }
        }
    }

    /// Where nothing happens, functions that nobody calls say what could.
    pub(super) fn look_at_the_rest(&mut self) {
        if self.steps.iter().any(|step| step.verdict != Verdict::Aside && !step.words.starts_with("sleep")) {
            return;
        }
        let from = self.steps.len();
        // The script may have ended for want of arguments.
        (self.ended, self.leaves) = (false, None);
        for body in self.functions.clone().into_values() {
            self.look_at(&body);
        }
        let found = self.steps.split_off(from).into_iter().filter(|step| !step.words.starts_with("sleep"));
        let uncalled = |step: Step| match step.verdict {
            Verdict::Refused(why) if why.contains("`--set`") => {
                let why = "nothing here calls the function in which it stands; `--set 1=...` gives arguments";
                Step { verdict: Verdict::Refused(why.to_owned()), ..step }
            }
            _ => step,
        };
        self.steps.extend(found.map(uncalled));
    }

    /// The same shell for commands that may not run here.
    fn twin(&mut self) -> Self {
        let steps = std::mem::take(&mut self.steps);
        let mut twin = Self { depth: self.depth + 1, ..self.clone() };
        // A limit in commands that do not run changes nothing.
        twin.variables.limits = Limits::default();
        self.steps = steps;
        twin
    }

    /// Reads commands that do not run here: their mistakes are mistakes all the same.
    fn look_at(&mut self, body: &[Node]) {
        // Once is enough, however often a loop comes by.
        let is_new = first_line(body).is_some_and(|line| self.looked_at.insert(line));
        if !is_new || self.depth >= MAX_DEPTH || self.is_enough() {
            return;
        }
        let mut elsewhere = self.twin();
        elsewhere.run_all(body);
        self.count = elsewhere.count;
        self.own_pods.append(&mut elsewhere.own_pods);
        self.looked_at = std::mem::take(&mut elsewhere.looked_at);
        let unless = |verdict: Verdict| match verdict {
            Verdict::Taken | Verdict::Differs(_) => Verdict::Refused(NOT_REACHED.to_owned()),
            other => other,
        };
        let says_more = |step: &Step| step.verdict != Verdict::Taken || !step.words.starts_with("sleep");
        let steps = elsewhere.steps.into_iter().filter(says_more);
        let steps = steps.map(|step| Step { verdict: unless(step.verdict), ..step });
        // What is there or not depends on the branch that was taken.
        let steps = steps.map(|mut step| {
            step.remarks.retain(|remark| !remark.text.contains("there already") && !remark.text.contains("nothing to"));
            step
        });
        self.steps.extend(steps);
    }

    fn pipeline(&mut self, commands: &[Simple]) {
        // `A | xargs B` is `B $(A)`; `A | tee FILE` is `A > FILE`.
        let all: Vec<(usize, Vec<String>)> =
            commands.iter().map(|simple| (simple.line, self.words(&simple.words))).collect();
        let Some((line, last)) = all.last().cloned() else { return };
        if all.len() > 1 {
            let before = all[..all.len() - 1].iter().map(|(_, words)| words.join(" ")).collect::<Vec<_>>().join(" | ");
            let last: Vec<String> = last.into_iter().skip_while(|word| word == "sudo").collect();
            match last.first().map(String::as_str) {
                Some("xargs") => {
                    let command =
                        last[1..].iter().skip_while(|word| word.starts_with('-') || word.parse::<u32>().is_ok());
                    let mut words: Vec<String> = command.cloned().collect();
                    match words.iter_mut().find(|word| word.contains("{}")) {
                        Some(word) => *word = word.replace("{}", &format!("$({before})")),
                        None => {
                            let end = words.iter().position(|word| word == ">").unwrap_or(words.len());
                            words.insert(end, format!("$({before})"));
                        }
                    }
                    return self.step(line, &words);
                }
                Some("tee") => {
                    let mut words = all[0].1.clone();
                    words.extend([">".to_owned()].into_iter().chain(last.last().cloned()));
                    return self.step(line, &words);
                }
                Some("sh" | "bash") if all[0].1.first().is_some_and(|word| word == "echo") => {
                    let text = all[0].1[1..].join(" ");
                    return self.step(line, &["sh".to_owned(), "-c".to_owned(), text]);
                }
                // `cat <<END | kubectl apply -f -`
                Some(_) if last.iter().any(|word| word == "-") => {
                    if let Some(text) = super::command::behind(&all[0].1, "<<") {
                        let text = ["<<".to_owned(), text.to_owned()];
                        return self.step(line, &last.into_iter().chain(text).collect::<Vec<_>>());
                    }
                }
                _ => {}
            }
        }
        for (line, words) in &all {
            self.step(*line, words);
        }
    }

    pub(super) fn words(&self, words: &[Vec<Part>]) -> Vec<String> {
        if let [parts] = words
            && let [Part::Arithmetic(sum)] = &parts[..]
        {
            return vec!["let".to_owned(), sum.clone()];
        }
        // A value keeps its blanks.
        let assigns = |word: &Vec<Part>| match word.first() {
            Some(Part::Text(text, false)) => assignment(text).is_some(),
            _ => false,
        };
        let declares = matches!(words.first().and_then(|word| word.first()), Some(Part::Text(text, _)) if matches!(text.as_str(), "export" | "local" | "readonly" | "declare" | "typeset"));
        let mut filled = Vec::new();
        for word in words {
            let is_command = filled.iter().any(|word: &String| assignment(word).is_none());
            if assigns(word) && (!is_command || declares) {
                filled.push(self.variables.text(word));
            } else {
                filled.extend(self.variables.words(word));
            }
        }
        filled
    }

    /// One command.
    fn step(&mut self, line: usize, words: &[String]) {
        self.count += 1;
        if self.count >= MAX_COMMANDS {
            self.variables
                .give_up(format_args!("stopped after {MAX_COMMANDS} commands; the rest of the script is not read"));
        }
        if self.is_enough() {
            return;
        }
        // `! command` does what the command does.
        let words = if words.first().is_some_and(|word| word == "!") { &words[1..] } else { words };
        let assigned = words.iter().take_while(|word| assignment(word).is_some()).count();
        for (name, value, adds) in words[..assigned].iter().filter_map(|word| assignment(word)) {
            let before = self.variables.get(name).filter(|_| adds).unwrap_or_default();
            self.variables.set(name, format!("{before}{value}").trim_start().to_owned());
            self.ask(line, value);
        }
        let words = &words[assigned..];
        let Some(name) = words.first() else { return };
        if self.may_be_well && self.depth > 0 && self.fails(words) {
            // All is taken to go well, so this was not reached.
            self.leaves = Some(Leave::Function);
            return;
        }
        if let Some(body) = self.functions.get(name).cloned() {
            return self.call(&body, &words[1..]);
        }
        super::manifest::write(self, words);
        self.told(line, words);
    }

    /// Whether a command ends the script because something went wrong.
    fn fails(&self, words: &[String]) -> bool {
        let is_failure = |code: Option<&String>| code.is_some_and(|code| code != "0");
        match words[0].as_str() {
            "exit" | "return" => is_failure(words.get(1)),
            name => self.functions.get(name).is_some_and(|body| {
                let inner = if let [Node::Group(inner)] = &body[..] { inner } else { body };
                inner.last().is_some_and(|node| {
                    first_word(node).as_deref() == Some("exit") && second_word(node).is_some_and(|code| code != "0")
                })
            }),
        }
    }

    /// `UID=$(blade create ...)`: what is kept is the answer, what counts is the command.
    pub(super) fn ask(&mut self, line: usize, value: &str) {
        let Some(inner) = value.strip_prefix("$(").and_then(|value| value.strip_suffix(')')) else { return };
        if inner.len() > MAX_COMMAND {
            return self
                .variables
                .give_up(format_args!("a command of more than {MAX_COMMAND} bytes in `$(...)` is not read"));
        }
        self.doubt(inner);
        let words: Vec<String> = super::process::first_command(inner).split_whitespace().map(str::to_owned).collect();
        let Some(first) = words.first() else { return };
        if let Some(body) = self.functions.get(first).cloned() {
            self.call(&body, &words[1..]);
        } else if first == "sudo" || super::command::KNOWN.contains(&first.as_str()) {
            self.told(line, &words);
        }
    }

    pub(super) fn call(&mut self, body: &[Node], arguments: &[String]) {
        if self.is_too_deep() {
            return;
        }
        let arguments = arguments.iter().take_while(|word| !matches!(word.as_str(), ">" | "<<")).cloned().collect();
        let before = (std::mem::replace(&mut self.variables.arguments, arguments), self.variables.called);
        self.variables.called = true;
        let outside = (std::mem::take(&mut self.loops), self.waits_since.take());
        let may_be_well = std::mem::take(&mut self.may_be_well);
        self.depth += 1;
        self.variables.enter();
        self.run_all(body);
        self.variables.leave();
        self.depth -= 1;
        ((self.loops, self.waits_since), self.leaves) = (outside, None);
        self.may_be_well = may_be_well;
        (self.variables.arguments, self.variables.called) = before;
    }

    /// The commands of a file that is read in.
    pub(super) fn run_deeper(&mut self, nodes: &[Node]) {
        if !self.is_too_deep() {
            self.depth += 1;
            self.run_all(nodes);
            self.depth -= 1;
            self.leaves = None;
        }
    }

    /// The end of everything in the background.
    pub(super) fn wait_for_all(&mut self) {
        self.timeline.now = self.timeline.now.max(std::mem::replace(&mut self.background, Span::ZERO));
    }
}

/// Whether a word is the name of a variable.
pub(super) fn is_name(word: &str) -> bool {
    word.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
        && word.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}

/// `NAME=value`, and `NAME+=value`, which adds to it.
fn assignment(word: &str) -> Option<(&str, &str, bool)> {
    let (name, value) = word.split_once('=')?;
    let plain = name.strip_suffix('+');
    is_name(plain.unwrap_or(name)).then_some((plain.unwrap_or(name), value, plain.is_some()))
}

/// The variables that commands set which do nothing else.
fn assigned(body: &[Node]) -> impl Iterator<Item = &str> {
    body.iter().filter_map(|node| {
        let Node::Pipeline(commands) = node else { return None };
        let [Simple { words, .. }] = &commands[..] else { return None };
        let [word] = &words[..] else { return None };
        if let Part::Text(text, _) = word.first()? { assignment(text).map(|(name, ..)| name) } else { None }
    })
}

/// What `$!` stands for: a program that the script starts itself, or nobody knows whose.
fn started(node: &Node) -> String {
    let is_servers =
        |word: &String| ["kafka-server", "zookeeper-server", "zkServer"].iter().any(|it| word.contains(it));
    match first_word(node) {
        Some(word) if !is_servers(&word) => super::process::OWN.to_owned(),
        _ => "$!".to_owned(),
    }
}

/// The line of the first command.
fn first_line(body: &[Node]) -> Option<usize> {
    match body.first()? {
        Node::Pipeline(commands) => commands.first().map(|command| command.line),
        Node::Then { first, .. } | Node::Background(first) => first_line(std::slice::from_ref(first)),
        Node::Group(body) | Node::For { body, .. } | Node::Count { body, .. } | Node::Function { body, .. } => {
            first_line(body)
        }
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
    let tests = |word: &str| matches!(word, "[" | "[[" | "test");
    first_word(node)
        .is_some_and(|word| tests(&word) || word == "!" && second_word(node).is_some_and(|word| tests(&word)))
}

/// Whether a command has to fail: `! ping -c 1 kafka1`.
fn is_negated(node: &Node) -> bool {
    first_word(node).as_deref() == Some("!") && !is_test(node)
}

/// Whether commands end a loop because all is well: `break`, `return 0`.
fn is_success(body: &[Node]) -> bool {
    let ends = |node: &Node| match first_word(node).as_deref() {
        Some("break") => true,
        Some("return") => second_word(node).is_none_or(|code| code == "0"),
        _ => false,
    };
    body.iter().any(ends)
}

/// Whether commands do no more than leave a loop.
fn breaks(body: &[Node]) -> bool {
    body.iter().any(|node| first_word(node).is_some_and(|word| matches!(word.as_str(), "break" | "continue")))
}

fn is_tests(nodes: &[Node]) -> bool {
    nodes.iter().all(is_test)
}

/// Whether a loop's condition never changes.
fn condition_is_constant(condition: &[Node]) -> bool {
    matches!(condition, [node] if first_word(node).is_some_and(|word| matches!(word.as_str(), "true" | ":")))
}

/// Whether a condition asks how late it is.
fn asks_clock(condition: &[Node]) -> bool {
    let [Node::Pipeline(commands)] = condition else { return false };
    commands.iter().flat_map(|command| &command.words).flatten().any(|part| match part {
        Part::Command(text, _) | Part::Arithmetic(text) => text.contains("date") || text.contains("SECONDS"),
        Part::Variable { name, .. } => name == "SECONDS",
        Part::Text(..) => false,
    })
}

/// Whether commands end the script, as the guards at its head do.
fn leaves(body: &[Node], shell: &Shell) -> bool {
    let ends = |node: &Node| {
        first_word(node).is_some_and(|word| {
            matches!(word.as_str(), "exit" | "return" | "usage" | "die" | "help")
                || word.contains("usage")
                || shell.functions.get(&word).is_some_and(|body| {
                    let inner = if let [Node::Group(inner)] = &body[..] { inner } else { body };
                    inner.iter().any(|node| first_word(node).as_deref() == Some("exit"))
                })
        })
    };
    let last = |node: &Node| match node {
        Node::Group(inner) => inner.iter().any(ends),
        node => ends(node),
    };
    body.iter().any(last)
}

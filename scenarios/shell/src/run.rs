//! Control flow: lists, `&&` and `||`, loops, `if`, `case`, function calls and subshells.

use super::lex::Part;
use super::parse::{CaseArm, IfArm, Node};
use super::{
    Interpreter, Jump, Limit, MAX_ITERATIONS, Status, arithmetic, expand, glob, is_known, split_name, variables,
};

/// Runs nodes up to the first jump, and returns the status of the last one.
pub fn list(shell: &mut impl Interpreter, nodes: &[Node]) -> Status {
    let mut status = Some(true);
    for node in nodes {
        if shell.state().jump.is_some() {
            break;
        }
        status = shell.run(node);
    }
    status
}

/// Runs one node.
pub fn node(shell: &mut impl Interpreter, node: &Node) -> Status {
    match node {
        Node::Pipeline(commands) => shell.pipeline(commands),
        Node::Then { .. } => chain(shell, node),
        Node::Group(body) => shell.run_all(body),
        Node::Subshell(body) => subshell(shell, |shell| shell.run_all(body)),
        Node::Background(node) => shell.run(node),
        Node::If { arms, otherwise } => conditional(shell, arms, otherwise),
        Node::Case { word, arms } => case(shell, word, arms),
        Node::For { name, words, body } => for_each(shell, node, name, words, body),
        Node::Count { head, body } => arithmetic_for(shell, node, head, body),
        Node::While { condition, until, body } => repeat(shell, node, condition, *until, body),
        Node::Function { name, body } => {
            shell.define(name, body);
            Some(true)
        }
    }
}

/// Runs `body` as a function, with its own arguments (`None` if unknown) and local variables.
pub fn call<I: Interpreter, T>(shell: &mut I, arguments: Option<Vec<String>>, body: impl FnOnce(&mut I) -> T) -> T {
    let state = shell.state();
    let outer = (std::mem::replace(&mut state.arguments, arguments), std::mem::take(&mut state.loops));
    state.variables.enter_function();
    let result = body(shell);
    let state = shell.state();
    state.variables.leave_function();
    (state.arguments, state.loops) = outer;
    state.jump.take_if(|jump| *jump != Jump::Exit);
    result
}

/// Runs `body` and then discards its changes to the state, including an `exit`.
pub fn subshell<I: Interpreter, T>(shell: &mut I, body: impl FnOnce(&mut I) -> T) -> T {
    let outer = shell.state().clone();
    let result = body(shell);
    *shell.state() = outer;
    result
}

/// Runs `a && b || c`. Iterative, since the tree is as deep as the chain is long.
fn chain(shell: &mut impl Interpreter, mut node: &Node) -> Status {
    let mut links = Vec::new();
    while let Node::Then { first, second, or } = node {
        links.push((&**first, &**second, *or));
        node = first;
    }
    let mut status = shell.run(node);
    for (first, second, or) in links.into_iter().rev() {
        status = match status {
            _ if shell.state().jump.is_some() => break,
            Some(succeeded) if succeeded == or => status,
            Some(_) => shell.run(second),
            None => shell.undecided_chain(first, second, or),
        };
    }
    status
}

fn conditional(shell: &mut impl Interpreter, arms: &[IfArm], otherwise: &[Node]) -> Status {
    let mut is_certain = true;
    for (index, (condition, body)) in arms.iter().enumerate() {
        let holds = shell.if_condition(condition);
        is_certain &= holds.is_some();
        if !holds.unwrap_or_else(|| shell.assumes_arm(&arms[index..], otherwise)) {
            shell.skip(body);
            continue;
        }
        let status = if holds.is_some() { shell.run_all(body) } else { shell.run_assumed_arm(body) };
        for (condition, body) in &arms[index + 1..] {
            // Pass the body before the condition, since an interpreter may examine each line only once.
            shell.skip(body);
            shell.skip(condition);
        }
        shell.skip(otherwise);
        return status;
    }
    if is_certain { shell.run_all(otherwise) } else { shell.run_assumed_else(otherwise) }
}

fn case(shell: &mut impl Interpreter, word: &[Part], arms: &[CaseArm]) -> Status {
    let value = expand::text(shell, word);
    if !is_known(&value) {
        return shell.undecided_case(&value, arms);
    }
    let mut status = None;
    for (patterns, body) in arms {
        if status.is_none() && patterns.iter().any(|word| glob::matches(&expand::pattern(shell, word), &value)) {
            status = Some(shell.run_all(body));
        } else {
            shell.skip(body);
        }
    }
    status.unwrap_or(Some(true))
}

/// Runs one iteration, updates `status`, and returns whether the loop may continue.
fn iteration(shell: &mut impl Interpreter, of: &Node, body: &[Node], index: usize, status: &mut Status) -> bool {
    if index == MAX_ITERATIONS {
        shell.report(Limit::Items(MAX_ITERATIONS));
        return false;
    }
    shell.state().loops += 1;
    *status = shell.iterate(of, body, index);
    let state = shell.state();
    state.loops -= 1;
    let continues = matches!(state.jump, None | Some(Jump::Continue(1)));
    state.jump = match state.jump {
        Some(Jump::Break(1) | Jump::Continue(1)) => None,
        Some(Jump::Break(loops)) => Some(Jump::Break(loops - 1)),
        Some(Jump::Continue(loops)) => Some(Jump::Continue(loops - 1)),
        other => other,
    };
    continues && shell.has_budget()
}

fn for_each(shell: &mut impl Interpreter, of: &Node, name: &str, words: &[Vec<Part>], body: &[Node]) -> Status {
    let mut status = Some(true);
    let mut values = Vec::new();
    for word in words {
        if values.len() <= MAX_ITERATIONS {
            values.extend(expand::fields(shell, word));
        }
    }
    for (index, value) in values.into_iter().enumerate() {
        variables::set(shell, name, value);
        if !iteration(shell, of, body, index, &mut status) {
            break;
        }
    }
    status
}

/// Runs `for ((start; condition; step))`.
fn arithmetic_for<I: Interpreter>(shell: &mut I, of: &Node, head: &str, body: &[Node]) -> Status {
    let mut status = Some(true);
    let mut clauses = head.splitn(3, ';').map(str::trim);
    let [start, condition, step] = [(); 3].map(|()| clauses.next().unwrap_or_default());
    arithmetic::evaluate(shell, start);
    for index in 0.. {
        let holds = match condition {
            "" => Some(index < I::ENDLESS_ITERATIONS),
            _ => arithmetic::evaluate(shell, condition).map(|value| value != 0),
        };
        if holds.is_none() {
            // The condition is unknown, so run a single iteration with an unknown counter in place of all iterations.
            shell.state().variables.unset(split_name(start).0);
        }
        if holds == Some(false) || !iteration(shell, of, body, index, &mut status) || holds.is_none() {
            break;
        }
        arithmetic::evaluate(shell, step);
    }
    status
}

/// Runs `while` or `until`.
fn repeat<I: Interpreter>(shell: &mut I, of: &Node, condition: &[Node], until: bool, body: &[Node]) -> Status {
    let mut status = Some(true);
    for index in 0.. {
        let holds = match of.is_endless_loop() {
            true => Some(index < I::ENDLESS_ITERATIONS),
            false => shell.loop_condition(condition).map(|succeeded| succeeded != until),
        };
        let runs = holds.unwrap_or_else(|| shell.assumes_iteration(body));
        if !runs || !iteration(shell, of, body, index, &mut status) || holds.is_none() {
            break;
        }
    }
    status
}

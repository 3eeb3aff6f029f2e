//! A parser and evaluator for the subset of bash that chaos experiments and setup scripts use.
//!
//! Nothing is executed. This crate implements the language: variables, word expansion, arithmetic, tests and control
//! flow. An [`Interpreter`] supplies the rest: the effect of each program, the output of command substitutions, and
//! the branch to take when a condition cannot be decided.
//!
//! A value that is only known at run time (an environment variable, the output of a program) is kept as text that
//! contains a `$`; see [`is_known`]. Unlike in bash, an unset variable is unknown rather than empty.
//!
//! The crate depends on the standard library only.

pub mod arithmetic;
mod braces;
pub mod builtin;
pub mod command;
pub mod condition;
pub mod expand;
pub mod glob;
pub mod lex;
mod parameter;
pub mod parse;
pub mod placeholder;
pub mod run;
pub mod variables;

use std::fmt;

use self::parse::{CaseArm, IfArm, Node, Simple};
use self::variables::Variables;

/// Maximum number of iterations of one loop, and of fields that one word expands to.
pub const MAX_ITERATIONS: usize = 10_000;
/// Maximum length of a value, in bytes.
pub const MAX_VALUE: usize = 20_000;
/// Maximum size of an expanded word or of a whole array, in bytes.
const MAX_EXPANSION: usize = 10 * MAX_VALUE;
/// Maximum nesting depth of expansions.
const MAX_NESTING: usize = 32;

/// Whether a command succeeded; `None` if that is only known at run time.
pub type Status = Option<bool>;

/// A pending jump out of the current commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Jump {
    /// `exit`: leaves the script or subshell.
    Exit,
    /// `return`: leaves the current function.
    Return,
    /// `break`, with the number of loops to leave.
    Break(usize),
    /// `continue`, with the loop to resume: 1 is the innermost.
    Continue(usize),
}

/// The state of the evaluator.
#[derive(Clone, Debug, Default)]
pub struct State {
    /// The shell variables.
    pub variables: Variables,
    /// The positional parameters, if they are known.
    pub arguments: Option<Vec<String>>,
    /// The jump in progress, if any.
    pub jump: Option<Jump>,
    /// Number of loops around the current command, within the current function.
    loops: usize,
    /// Number of expansions in progress.
    nesting: usize,
}

/// An expansion whose result is only known at run time.
#[derive(Clone, Copy, Debug)]
pub enum Unknown<'a> {
    /// `${text}`.
    Parameter {
        /// The text between the braces.
        text: &'a str,
        /// The parameter's value, if it is set but the operator cannot be applied to it.
        value: Option<&'a str>,
    },
    /// `$((text))`.
    Arithmetic(&'a str),
}

/// A limit at which evaluation was cut short.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit<'a> {
    /// A loop, sequence or array has more than this number of items.
    Items(usize),
    /// The value of this variable is too long.
    Value(&'a str),
    /// A word is too long.
    Word,
    /// Expansions are nested too deeply.
    Nesting,
}

impl fmt::Display for Limit<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Items(max_items) => write!(f, "only the first {max_items} values of a loop or sequence are followed"),
            Self::Value(name) => write!(f, "`{name}` is longer than {MAX_VALUE} bytes and is treated as unknown"),
            Self::Word => write!(f, "a word is too long to expand and is treated as unknown"),
            Self::Nesting => write!(f, "expansions nested more than {MAX_NESTING} deep are treated as unknown"),
        }
    }
}

/// The parts of evaluation that depend on the purpose for which a script is read.
///
/// An implementation must bound the depth of calls and the total number of commands; the evaluator bounds each loop
/// and each expansion.
pub trait Interpreter: Sized {
    /// Maximum number of elements of an array, a brace expansion or the output of `seq`.
    const MAX_ELEMENTS: usize;
    /// Number of iterations after which a loop such as `while true` is left.
    const ENDLESS_ITERATIONS: usize;

    /// Returns the state of the evaluator.
    fn state(&mut self) -> &mut State;

    /// Reports that evaluation was cut short.
    fn report(&mut self, limit: Limit<'_>);

    // Commands.

    /// Runs a pipeline. Implementations build on [`command::expand`] and [`builtin::run`].
    fn pipeline(&mut self, commands: &[Simple]) -> Status;

    /// Defines a function. Implementations call it with [`run::call`].
    fn define(&mut self, name: &str, body: &[Node]);

    /// Returns the output of `$(command)`. The evaluator discards changes to its state afterwards.
    fn substitute(&mut self, command: &str) -> String;

    /// Returns whether the budget of commands allows another iteration of a loop.
    fn has_budget(&mut self) -> bool;

    /// Runs one node. An override wraps [`run::node`].
    fn run(&mut self, node: &Node) -> Status {
        run::node(self, node)
    }

    /// Runs a list of nodes, up to the first jump.
    fn run_all(&mut self, nodes: &[Node]) -> Status {
        run::list(self, nodes)
    }

    /// Runs the condition of an `if`.
    fn if_condition(&mut self, condition: &[Node]) -> Status {
        self.run_all(condition)
    }

    /// Runs the condition of a `while` or `until`.
    fn loop_condition(&mut self, condition: &[Node]) -> Status {
        self.if_condition(condition)
    }

    /// Runs one iteration of a loop, whose node is `_of`. `_index` counts from 0.
    fn iterate(&mut self, _of: &Node, body: &[Node], _index: usize) -> Status {
        self.run_all(body)
    }

    /// Receives the commands of a branch that is not taken.
    fn skip(&mut self, _body: &[Node]) {}

    // Values.

    /// Returns the text that represents an unknown value. It must contain a `$`.
    fn unknown(&self, what: Unknown<'_>) -> String;

    /// Returns the value of a variable that the shell maintains itself, such as `PWD` or `SECONDS`.
    fn dynamic_variable(&self, _name: &str) -> Option<String> {
        None
    }

    /// Returns the text to store when `value` is assigned to a variable.
    fn stored(&mut self, value: String) -> String {
        value
    }

    /// Returns whether `value` represents an argument of the script that was not given, so that a default applies.
    fn is_missing_argument(&self, _value: &str) -> bool {
        false
    }

    /// Returns the text for an array element if the index or some of the elements are unknown. `None` selects the
    /// ordinary lookup.
    fn unknown_element(&self, _elements: &[String], _index: Option<i64>) -> Option<String> {
        None
    }

    // Conditions that cannot be decided.

    /// Decides a unary test of a file or of an unknown value, such as `-f path`.
    fn unary_test(&self, _operator: &str, _operand: &str) -> Status {
        None
    }

    /// Continues `first && second`, or `first || second` if `or`, when the status of `first` is unknown.
    fn undecided_chain(&mut self, first: &Node, second: &Node, or: bool) -> Status;

    /// Returns whether to take the first of `arms`, whose condition is unknown.
    fn assumes_arm(&mut self, arms: &[IfArm], otherwise: &[Node]) -> bool;

    /// Runs the body that [`Self::assumes_arm`] chose.
    fn run_assumed_arm(&mut self, body: &[Node]) -> Status {
        self.run_all(body)
    }

    /// Runs an `else` branch that is reached because [`Self::assumes_arm`] declined an arm.
    fn run_assumed_else(&mut self, body: &[Node]) -> Status {
        self.run_all(body)
    }

    /// Returns whether to run one last iteration of a `while` loop whose condition is unknown.
    fn assumes_iteration(&mut self, _body: &[Node]) -> bool {
        true
    }

    /// Runs a `case` whose value is unknown.
    fn undecided_case(&mut self, value: &str, arms: &[CaseArm]) -> Status;
}

/// Returns whether a value is free of parts that are only known at run time.
pub fn is_known(value: &str) -> bool {
    !value.contains('$')
}

/// Returns whether a word is a valid variable name.
pub fn is_name(word: &str) -> bool {
    word.starts_with(|c: char| !c.is_ascii_digit()) && word.chars().all(is_name_char)
}

/// Returns whether a character may occur in a variable name.
pub fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// Splits a text after its leading name characters.
pub fn split_name(text: &str) -> (&str, &str) {
    text.split_at(text.find(|c| !is_name_char(c)).unwrap_or(text.len()))
}

/// Returns the length of the `(...)`, `{...}` or `[...]` at the start of `text`, if it is closed.
fn bracketed(text: &str) -> Option<usize> {
    let (open, close) = [(b'(', b')'), (b'{', b'}'), (b'[', b']')]
        .into_iter()
        .find(|(open, _)| text.as_bytes().first() == Some(open))?;
    let mut depth = 0;
    let end = text.bytes().position(|byte| {
        depth += i32::from(byte == open) - i32::from(byte == close);
        depth == 0
    });
    end.map(|end| end + 1)
}

/// Collects the first `max_items` items, and reports if there are more.
pub fn capped<T>(shell: &mut impl Interpreter, items: impl IntoIterator<Item = T>, max_items: usize) -> Vec<T> {
    let mut items: Vec<T> = items.into_iter().take(max_items + 1).collect();
    if items.len() > max_items {
        shell.report(Limit::Items(max_items));
        items.truncate(max_items);
    }
    items
}

#[cfg(test)]
mod tests;

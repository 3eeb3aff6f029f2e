//! The `test`, `[` and `[[` commands, in three-valued logic.

use super::lex::Part;
use super::{Interpreter, MAX_NESTING, Status, arithmetic, expand, glob, is_known};

/// Returns whether a command name starts a test.
pub fn is_test(name: &str) -> bool {
    matches!(name, "[" | "[[" | "test")
}

/// Returns `a || b` if `or`, or else `a && b`. One known operand may decide the result.
pub fn combine(a: Status, b: Status, or: bool) -> Status {
    if a == Some(or) || b == Some(or) { Some(or) } else { a.and(b) }
}

/// Expands the words of a test. They are not split, so an empty value remains an operand even without quotes.
pub fn operands(shell: &mut impl Interpreter, words: &[&[Part]]) -> Vec<String> {
    let mut operands: Vec<String> = Vec::new();
    for word in words {
        let is_pattern = operands.first().is_some_and(|name| name == "[[")
            && operands.last().is_some_and(|operator| matches!(operator.as_str(), "=" | "==" | "!="));
        operands.push(if is_pattern { expand::pattern(shell, word) } else { expand::text(shell, word) });
    }
    operands
}

/// Evaluates a test from its [`operands`], which include the command name.
pub fn holds(shell: &mut impl Interpreter, words: &[String]) -> Status {
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let (name, words) = words.split_first()?;
    // Redirections may follow.
    let end = match *name {
        "[" => words.iter().rposition(|word| *word == "]")?,
        "[[" => words.iter().rposition(|word| *word == "]]")?,
        "test" => words.iter().position(|word| *word == ">").unwrap_or(words.len()),
        _ => return None,
    };
    Test { shell, is_extended: *name == "[[" }.expression(&words[..end], 0)
}

struct Test<'a, I> {
    shell: &'a mut I,
    /// Whether the command is `[[`.
    is_extended: bool,
}

impl<I: Interpreter> Test<'_, I> {
    fn expression(&mut self, words: &[&str], depth: usize) -> Status {
        if depth > MAX_NESTING {
            return None;
        }
        let connectives = if self.is_extended { [("||", true), ("&&", false)] } else { [("-o", true), ("-a", false)] };
        for (connective, or) in connectives {
            let mut open = 0;
            let at = words.iter().enumerate().position(|(at, word)| {
                open += i32::from(*word == "(") - i32::from(*word == ")");
                open == 0 && *word == connective && at > 0 && at + 1 < words.len()
            });
            if let Some(at) = at {
                let left = self.expression(&words[..at], depth + 1);
                return if left == Some(or) {
                    left
                } else {
                    combine(left, self.expression(&words[at + 1..], depth + 1), or)
                };
            }
        }
        match *words {
            [] => Some(false),
            [text] => self.unary("-n", text),
            [a, operator @ ("=" | "==" | "!="), b] => self.binary(a, operator, b),
            ["!", ref rest @ ..] => self.expression(rest, depth + 1).map(|holds| !holds),
            ["(", ref inner @ .., ")"] => self.expression(inner, depth + 1),
            [operator, operand] => self.unary(operator, operand),
            [a, operator, b] => self.binary(a, operator, b),
            _ => None,
        }
    }

    fn unary(&self, operator: &str, operand: &str) -> Status {
        match operator {
            "-z" | "-n" if is_known(operand) => Some(operand.is_empty() == (operator == "-z")),
            _ => self.shell.unary_test(operator, operand),
        }
    }

    fn binary(&mut self, a: &str, operator: &str, b: &str) -> Status {
        if !is_known(a) || !is_known(b) {
            return None;
        }
        let is_extended = self.is_extended;
        let mut number = |text: &str| match is_extended {
            true => arithmetic::evaluate_expanded(self.shell, text),
            false => text.trim().parse::<i64>().ok(),
        };
        let mut order = || Some(number(a)?.cmp(&number(b)?));
        Some(match operator {
            "=" | "==" | "!=" => (if is_extended { glob::matches(b, a) } else { a == b }) == (operator != "!="),
            "<" if is_extended => a < b,
            ">" if is_extended => a > b,
            "-eq" => order()?.is_eq(),
            "-ne" => order()?.is_ne(),
            "-lt" => order()?.is_lt(),
            "-le" => order()?.is_le(),
            "-gt" => order()?.is_gt(),
            "-ge" => order()?.is_ge(),
            _ => return None,
        })
    }
}

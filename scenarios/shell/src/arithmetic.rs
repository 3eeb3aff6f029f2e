//! Shell arithmetic: wrapping 64-bit integers with the operators and precedence of bash.

use super::variables::{self, Key};
use super::{Interpreter, Limit, MAX_NESTING, Unknown, bracketed, expand, is_known, is_name, split_name};

/// Maximum number of operands in one evaluation, including those in the values of variables.
const MAX_OPERANDS: usize = 10_000;
/// Maximum length of an expression in the placeholder text for an unknown result. Without a limit, a loop could keep
/// growing that text.
const MAX_QUOTED: usize = 300;

/// Binary operators with their precedence. An operator precedes those that are a prefix of it.
const BINARY: &[(&str, u8)] = &[
    ("||", 1),
    ("&&", 2),
    ("|", 3),
    ("^", 4),
    ("&", 5),
    ("==", 6),
    ("!=", 6),
    ("<<", 8),
    (">>", 8),
    ("<=", 7),
    (">=", 7),
    ("<", 7),
    (">", 7),
    ("+", 9),
    ("-", 9),
    ("**", 11),
    ("*", 10),
    ("/", 10),
    ("%", 10),
];
const ASSIGNMENTS: &[&str] = &["=", "+=", "-=", "*=", "/=", "%=", "<<=", ">>=", "&=", "^=", "|="];

/// A number, or `None` if it is only known at run time.
type Number = Option<i64>;

/// The reason why an evaluation is abandoned.
enum Error {
    /// Bash would report an error: bad syntax, or division by zero.
    Invalid,
    Limit(Limit<'static>),
}

type Result<T = Number> = std::result::Result<T, Error>;

/// Whether the current operand is evaluated, given the `&&`, `||` and `?:` around it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Reach {
    Always,
    Maybe,
    Never,
}

/// Expands and evaluates an expression. Returns `None` if the result is unknown or the expression is invalid.
pub fn evaluate(shell: &mut impl Interpreter, text: &str) -> Number {
    let expanded = expand::string(shell, text);
    evaluate_expanded(shell, &expanded)
}

/// Returns the text that `$((text))` expands to.
pub fn expansion(shell: &mut impl Interpreter, text: &str) -> String {
    let expanded = expand::string(shell, text);
    match evaluate_expanded(shell, &expanded) {
        Some(number) => number.to_string(),
        None => shell.unknown(Unknown::Arithmetic(if expanded.len() > MAX_QUOTED { text } else { &expanded })),
    }
}

/// Evaluates an expression in which parameters and commands are already expanded.
pub(super) fn evaluate_expanded(shell: &mut impl Interpreter, text: &str) -> Number {
    let mut parser = Parser { shell, reach: Reach::Always, depth: 0, operands: 0 };
    match parser.whole(&text.replace('"', "")) {
        Ok(number) => number,
        Err(Error::Invalid) => None,
        Err(Error::Limit(limit)) => {
            shell.report(limit);
            None
        }
    }
}

/// A recursive-descent parser that evaluates as it goes. Each method consumes from `rest`.
struct Parser<'a, I> {
    shell: &'a mut I,
    reach: Reach,
    depth: usize,
    operands: usize,
}

/// A variable or array element.
struct Place<'a> {
    name: &'a str,
    /// The subscript, if it is known.
    key: Option<Key>,
}

fn take(rest: &mut &str, token: &str) -> bool {
    rest.trim_start().strip_prefix(token).map(|after| *rest = after).is_some()
}

fn expect(rest: &mut &str, token: &str) -> Result<()> {
    take(rest, token).then_some(()).ok_or(Error::Invalid)
}

impl<I: Interpreter> Parser<'_, I> {
    fn whole(&mut self, mut text: &str) -> Result {
        let value = if text.trim().is_empty() { Some(0) } else { self.comma(&mut text)? };
        text.trim().is_empty().then_some(value).ok_or(Error::Invalid)
    }

    /// Parses a nested operand, which is evaluated only if `condition` holds.
    fn nested(&mut self, condition: Option<bool>, parse: impl FnOnce(&mut Self) -> Result) -> Result {
        if self.depth >= MAX_NESTING {
            return Err(Error::Limit(Limit::Nesting));
        }
        let reach = condition.map_or(Reach::Maybe, |holds| if holds { Reach::Always } else { Reach::Never });
        let outer = (self.reach, self.depth);
        (self.reach, self.depth) = (self.reach.max(reach), self.depth + 1);
        let value = parse(self);
        (self.reach, self.depth) = outer;
        value
    }

    fn comma(&mut self, rest: &mut &str) -> Result {
        let mut value = self.assignment(rest)?;
        while take(rest, ",") {
            value = self.assignment(rest)?;
        }
        Ok(value)
    }

    fn assignment(&mut self, rest: &mut &str) -> Result {
        let (name, after) = split_name(rest.trim_start());
        let subscript = bracketed(after).filter(|_| after.starts_with('[')).unwrap_or(0);
        let after = after[subscript..].trim_start();
        let operator = ASSIGNMENTS.iter().find(|operator| after.starts_with(**operator) && !after.starts_with("=="));
        let Some(operator) = operator.filter(|_| is_name(name)) else { return self.ternary(rest) };
        let place = self.place(rest)?;
        expect(rest, operator)?;
        let old = if *operator == "=" { None } else { Some(self.load(&place)?) };
        let mut value = self.nested(Some(true), |parser| parser.assignment(rest))?;
        if let Some(old) = old {
            value = self.apply(&operator[..operator.len() - 1], old, value)?;
        }
        self.store(place, value);
        Ok(value)
    }

    fn ternary(&mut self, rest: &mut &str) -> Result {
        let value = self.binary(rest, 0)?;
        if !take(rest, "?") {
            return Ok(value);
        }
        let holds = value.map(|value| value != 0);
        let then = self.nested(holds, |parser| parser.comma(rest))?;
        expect(rest, ":")?;
        let otherwise = self.nested(holds.map(|holds| !holds), |parser| parser.ternary(rest))?;
        Ok(holds.and_then(|holds| if holds { then } else { otherwise }))
    }

    /// Parses operands joined by operators of at least the precedence `lowest`.
    fn binary(&mut self, rest: &mut &str, lowest: u8) -> Result {
        let mut left = self.unary(rest)?;
        while let Some(&(operator, precedence)) =
            BINARY.iter().find(|(operator, _)| rest.trim_start().starts_with(operator))
            && precedence >= lowest
        {
            expect(rest, operator)?;
            let is_needed = match operator {
                "&&" => left.map(|left| left != 0),
                "||" => left.map(|left| left == 0),
                _ => Some(true),
            };
            // Only `**` is right-associative.
            let right =
                self.nested(is_needed, |parser| parser.binary(rest, precedence + u8::from(operator != "**")))?;
            left = self.apply(operator, left, right)?;
        }
        Ok(left)
    }

    fn apply(&self, operator: &str, left: Number, right: Number) -> Result {
        if let "&&" | "||" = operator {
            let or = operator == "||";
            let both = [left, right].map(|number| number.map(|number| number != 0));
            return Ok(super::condition::combine(both[0], both[1], or).map(i64::from));
        }
        let (Some(a), Some(b), false) = (left, right, self.reach == Reach::Never) else { return Ok(None) };
        Ok(Some(match operator {
            "/" | "%" if b == 0 => return Err(Error::Invalid),
            "+" => a.wrapping_add(b),
            "-" => a.wrapping_sub(b),
            "*" => a.wrapping_mul(b),
            "/" => a.wrapping_div(b),
            "%" => a.wrapping_rem(b),
            "**" => a.wrapping_pow(u32::try_from(b).map_err(|_| Error::Invalid)?),
            "<<" => a << (b & 63),
            ">>" => a >> (b & 63),
            "&" => a & b,
            "^" => a ^ b,
            "|" => a | b,
            "==" => i64::from(a == b),
            "!=" => i64::from(a != b),
            "<" => i64::from(a < b),
            "<=" => i64::from(a <= b),
            ">" => i64::from(a > b),
            _ => i64::from(a >= b),
        }))
    }

    fn unary(&mut self, rest: &mut &str) -> Result {
        self.operands += 1;
        if self.operands > MAX_OPERANDS {
            return Err(Error::Limit(Limit::Word));
        }
        *rest = rest.trim_start();
        for (operator, by) in [("++", 1), ("--", -1)] {
            if let Some(after) = rest.strip_prefix(operator).filter(|after| is_name(split_name(after.trim_start()).0)) {
                *rest = after;
                let place = self.place(rest)?;
                let value = self.load(&place)?.map(|value| value.wrapping_add(by));
                self.store(place, value);
                return Ok(value);
            }
        }
        let Some(operator) = ["-", "+", "!", "~"].into_iter().find(|operator| take(rest, operator)) else {
            return self.primary(rest);
        };
        Ok(self.nested(Some(true), |parser| parser.unary(rest))?.map(|value| match operator {
            "-" => value.wrapping_neg(),
            "!" => i64::from(value == 0),
            "~" => !value,
            _ => value,
        }))
    }

    fn primary(&mut self, rest: &mut &str) -> Result {
        if take(rest, "(") {
            let value = self.nested(Some(true), |parser| parser.comma(rest))?;
            return expect(rest, ")").map(|()| value);
        }
        if take(rest, "$") {
            // A remaining `$` starts the placeholder of an unknown value. Skip it; the result is unknown.
            let special = usize::from(rest.starts_with(['#', '?', '!', '$', '@', '*']));
            *rest = &rest[bracketed(rest).unwrap_or_else(|| split_name(rest).0.len().max(special))..];
            return Ok(None);
        }
        if rest.starts_with(|c: char| c.is_ascii_digit()) {
            return literal(rest).map(Some).ok_or(Error::Invalid);
        }
        let place = self.place(rest)?;
        let value = self.load(&place)?;
        if let Some((_, by)) = [("++", 1), ("--", -1)].into_iter().find(|(operator, _)| take(rest, operator)) {
            self.store(place, value.map(|value| value.wrapping_add(by)));
        }
        Ok(value)
    }

    fn place<'t>(&mut self, rest: &mut &'t str) -> Result<Place<'t>> {
        let (name, after) = split_name(rest.trim_start());
        is_name(name).then_some(()).ok_or(Error::Invalid)?;
        let length = bracketed(after).filter(|_| after.starts_with('[')).unwrap_or(0);
        *rest = &after[length..];
        let key = match after.get(1..length.saturating_sub(1)) {
            None => Some(Key::Index(0)),
            Some(key) if self.shell.state().variables.is_associative(name) => {
                is_known(key).then(|| Key::Name(key.to_owned()))
            }
            Some(index) => self.nested(Some(true), |parser| parser.whole(index))?.map(Key::Index),
        };
        Ok(Place { name, key })
    }

    /// Returns the value of a variable, which is itself evaluated as an expression.
    fn load(&mut self, place: &Place<'_>) -> Result {
        let text = match place.key.clone().filter(|_| self.reach != Reach::Never) {
            None => None,
            Some(Key::Index(0)) => variables::get(self.shell, place.name),
            Some(key) => {
                let array = self.shell.state().variables.array(place.name);
                let array = array.filter(|array| array.elements.values().all(|value| is_known(value)));
                array.map(|array| array.element(key).cloned().unwrap_or_default())
            }
        };
        match text.filter(|text| is_known(text)) {
            Some(text) => self.nested(Some(true), |parser| parser.whole(&text)),
            None => Ok(None),
        }
    }

    fn store(&mut self, Place { name, key }: Place<'_>, value: Number) {
        match (self.reach, key, value) {
            (Reach::Never, ..) => {}
            (Reach::Always, Some(key), Some(value)) => variables::set_element(self.shell, name, key, value.to_string()),
            (_, Some(key), _) => {
                let unknown = self.shell.unknown(Unknown::Parameter { text: name, value: None });
                variables::set_element(self.shell, name, key, unknown);
            }
            (_, None, _) => self.shell.state().variables.unset(name),
        }
    }
}

/// Parses `42`, `052`, `0x2a` or `2#101010`.
fn literal(rest: &mut &str) -> Option<i64> {
    let (word, after) = split_name(rest);
    let (radix, (digits, after)) = match (after.strip_prefix('#'), word.strip_prefix('0')) {
        (Some(after), _) => (word.parse().ok().filter(|radix| (2..=36).contains(radix))?, split_name(after)),
        (None, Some(digits)) if digits.starts_with(['x', 'X']) => (16, (&digits[1..], after)),
        (None, Some(_)) => (8, (word, after)),
        (None, None) => (10, (word, after)),
    };
    *rest = after;
    let push = |value: i64, c: char| Some(value.wrapping_mul(radix.into()).wrapping_add(c.to_digit(radix)?.into()));
    digits.chars().try_fold(0, push).filter(|_| !digits.is_empty())
}

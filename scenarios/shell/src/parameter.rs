//! Parameter expansion: `${name}`, subscripts, defaults, substrings, patterns and case conversion.

use super::glob::Glob;
use super::lex::{self, Part};
use super::variables::{self, Key, Variable};
use super::{Interpreter, Limit, MAX_EXPANSION, Unknown, arithmetic, bracketed, expand, is_known, split_name};

/// The result of a parameter expansion.
pub(super) enum Value {
    Scalar(String),
    /// The elements of `[@]`, or of `[*]` if `joined`.
    List {
        values: Vec<String>,
        joined: bool,
    },
    /// The word of `${name:-word}` or `${name:+word}`, still to be expanded.
    Word(Vec<Part>),
}

impl Value {
    fn values(&self) -> &[String] {
        match self {
            Self::Scalar(value) => std::slice::from_ref(value),
            Self::List { values, .. } => values,
            Self::Word(_) => &[],
        }
    }

    /// Applies `change` to each element.
    fn map(&self, mut change: impl FnMut(&str) -> Option<String>) -> Option<Self> {
        let mut values = self.values().iter().map(|value| change(value));
        Some(match self {
            Self::List { joined, .. } => Self::List { values: values.collect::<Option<_>>()?, joined: *joined },
            _ => Self::Scalar(values.next()??),
        })
    }
}

/// The state of a parameter.
enum Lookup {
    Set(Value),
    /// The script has not set it; the environment may have.
    Unset,
    /// An element that is missing from an array which the script has set.
    Missing,
}

/// Expands `${text}`.
pub(super) fn expand(shell: &mut impl Interpreter, text: &str) -> Value {
    let prefix = text.chars().next().filter(|c| "#!".contains(*c) && text.len() > 1);
    let (name, subscript, operator) = parse(&text[usize::from(prefix.is_some())..]);
    let found = match (prefix, subscript) {
        (Some('!'), Some("@" | "*")) => keys(shell, name, subscript == Some("*")),
        (Some('!'), _) => indirect(shell, name, subscript),
        (Some(_), _) => lookup(shell, name, subscript).and_then(length),
        (None, _) => lookup(shell, name, subscript),
    };
    let result = found.as_ref().and_then(|found| apply(shell, name, found, operator));
    result.unwrap_or_else(|| {
        let value = if let Some(Lookup::Set(value)) = &found { Some(value.values().join(" ")) } else { None };
        Value::Scalar(shell.unknown(Unknown::Parameter { text, value: value.as_deref().filter(|it| !is_known(it)) }))
    })
}

/// Splits `name[subscript]operator`.
pub(super) fn parse(text: &str) -> (&str, Option<&str>, &str) {
    let (name, rest) =
        if text.starts_with(['@', '*', '#', '?', '!', '$']) { text.split_at(1) } else { split_name(text) };
    match bracketed(rest).filter(|_| rest.starts_with('[')) {
        Some(end) => (name, Some(&rest[1..end - 1]), &rest[end..]),
        None => (name, None, rest),
    }
}

/// Evaluates a subscript of the array `name`. Returns `None` if it is unknown.
pub(super) fn key(shell: &mut impl Interpreter, name: &str, subscript: &str) -> Option<Key> {
    if shell.state().variables.is_associative(name) {
        Some(expand::text(shell, &lex::operand(subscript))).filter(|key| is_known(key)).map(Key::Name)
    } else {
        arithmetic::evaluate(shell, subscript).map(Key::Index)
    }
}

/// Looks a parameter up. Returns `None` if the subscript is unknown.
fn lookup(shell: &mut impl Interpreter, name: &str, subscript: Option<&str>) -> Option<Lookup> {
    let list = |values: Vec<String>, sign: &str| Lookup::Set(Value::List { values, joined: sign == "*" });
    let Some(subscript) = subscript else {
        return Some(match name {
            "@" | "*" => shell.state().arguments.clone().map_or(Lookup::Unset, |values| list(values, name)),
            _ => variables::get(shell, name).map_or(Lookup::Unset, |value| Lookup::Set(Value::Scalar(value))),
        });
    };
    let dynamic = shell.dynamic_variable(name).map(|value| Variable::of([value]).into());
    let Some(array) = dynamic.or_else(|| shell.state().variables.array(name)) else { return Some(Lookup::Unset) };
    let values = || array.elements.values().cloned().collect::<Vec<_>>();
    if let "@" | "*" = subscript {
        return Some(list(values(), subscript));
    }
    let key = key(shell, name, subscript);
    let index = if let Some(Key::Index(index)) = key { Some(index) } else { None };
    if (key.is_none() || !array.elements.values().all(|value| is_known(value)))
        && let Some(value) = shell.unknown_element(&values(), index).filter(|_| key.is_none() || index.is_some())
    {
        return Some(Lookup::Set(Value::Scalar(value)));
    }
    Some(array.element(key?).map_or(Lookup::Missing, |value| Lookup::Set(Value::Scalar(value.clone()))))
}

/// Returns whether an element is wholly unknown, so that it may stand for any number of elements.
fn may_be_several(value: &str) -> bool {
    value.strip_prefix('$').is_some_and(|rest| bracketed(rest).unwrap_or(split_name(rest).0.len().max(1)) == rest.len())
}

/// Expands `${!name[@]}`.
fn keys(shell: &mut impl Interpreter, name: &str, joined: bool) -> Option<Lookup> {
    let array = shell.state().variables.array(name)?;
    let text = |(key, value): (&Key, &String)| match key {
        Key::Index(index) => (!may_be_several(value)).then(|| index.to_string()),
        Key::Name(name) => Some(name.clone()),
    };
    Some(Lookup::Set(Value::List { values: array.elements.iter().map(text).collect::<Option<_>>()?, joined }))
}

/// Expands `${!name}`.
fn indirect(shell: &mut impl Interpreter, name: &str, subscript: Option<&str>) -> Option<Lookup> {
    let Lookup::Set(Value::Scalar(target)) = lookup(shell, name, subscript)? else { return None };
    let (name, subscript, "") = parse(&target) else { return None };
    if is_known(&target) { lookup(shell, name, subscript) } else { None }
}

/// Expands `${#name}`.
fn length(found: Lookup) -> Option<Lookup> {
    let length = match found {
        Lookup::Set(Value::Scalar(value)) if is_known(&value) => value.chars().count(),
        Lookup::Set(Value::List { values, .. }) if !values.iter().any(|value| may_be_several(value)) => values.len(),
        Lookup::Missing => 0,
        _ => return None,
    };
    Some(Lookup::Set(Value::Scalar(length.to_string())))
}

/// Applies the operator that follows the name. Returns `None` if the result is unknown.
fn apply(shell: &mut impl Interpreter, name: &str, found: &Lookup, operator: &str) -> Option<Value> {
    let empty = Value::Scalar(String::new());
    let value = match found {
        Lookup::Set(value) => Some(value),
        Lookup::Missing => Some(&empty),
        Lookup::Unset => None,
    };
    let unchanged = || value?.map(|value| Some(value.to_owned()));
    let after_colon = operator.strip_prefix(':');
    let is_given = matches!(found, Lookup::Set(value) if match value.values() {
        [] => false,
        [only] => !(only.is_empty() && after_colon.is_some() || shell.is_missing_argument(only)),
        _ => true,
    });
    let mut chars = after_colon.unwrap_or(operator).chars();
    match (chars.next(), chars.as_str()) {
        (None | Some('?'), _) => unchanged(),
        (Some('-' | '='), _) if is_given => unchanged(),
        (Some('+'), _) if !is_given => Some(Value::Scalar(String::new())),
        (Some('-' | '+'), word) => Some(Value::Word(lex::operand(word))),
        (Some('='), word) => {
            let default = expand::text(shell, &lex::operand(word));
            variables::set(shell, name, default.clone());
            Some(Value::Scalar(default))
        }
        _ if after_colon.is_some() => slice(shell, name, value?, after_colon?),
        (Some(sign @ ('#' | '%')), word) => trim(shell, value?, sign, word),
        (Some('/'), word) => replace(shell, value?, word),
        (Some(sign @ ('^' | ',')), rest) if rest.is_empty() || rest.chars().eq([sign]) => value?.map(|value| {
            let end = if rest.is_empty() { value.chars().next().map_or(0, char::len_utf8) } else { value.len() };
            let head = if sign == '^' { value[..end].to_uppercase() } else { value[..end].to_lowercase() };
            is_known(value).then(|| head + &value[end..])
        }),
        _ => None,
    }
}

/// Returns whether a pattern can be matched against a value. In a list of unknown values, such as `${A},${B},`, the
/// separators can still be matched.
fn can_match(pattern: &str, value: &str) -> bool {
    is_known(pattern) && (is_known(value) || !value.contains("$(") && pattern.chars().all(|c| ", ".contains(c)))
}

/// Expands `${name#pattern}` and `${name%pattern}`, and their doubled forms.
fn trim(shell: &mut impl Interpreter, value: &Value, sign: char, word: &str) -> Option<Value> {
    let longest = word.starts_with(sign);
    let pattern = expand::pattern(shell, &lex::operand(&word[usize::from(longest)..]));
    value.map(|value| {
        let glob = can_match(&pattern, value).then(|| Glob::new(&pattern))?;
        Some(match sign {
            '#' => value[glob.prefix(value, longest).unwrap_or(0)..].to_owned(),
            _ => value[..value.len() - glob.suffix(value, longest).unwrap_or(0)].to_owned(),
        })
    })
}

/// Expands `${name/pattern/with}` and its forms with `//`, `/#` and `/%`.
fn replace(shell: &mut impl Interpreter, value: &Value, word: &str) -> Option<Value> {
    let mode = word.chars().next().filter(|c| "/#%".contains(*c));
    let mut pattern = lex::operand(&word[usize::from(mode.is_some())..]);
    let slash = pattern.iter().position(|part| matches!(part, Part::Text(text, false) if text.contains('/')));
    let mut with = pattern.split_off(slash.unwrap_or(pattern.len()));
    if let Some(Part::Text(text, _)) = with.first_mut()
        && let Some((before, after)) = text.clone().split_once('/')
    {
        pattern.push(Part::Text(before.to_owned(), false));
        after.clone_into(text);
    }
    let pattern = expand::pattern(shell, &pattern);
    let with = expand::text(shell, &with);
    let mut bytes = 0;
    let replaced = value.map(|value| {
        let glob = can_match(&pattern, value).then(|| Glob::new(&pattern))?;
        let mut new = String::new();
        let mut rest = value;
        match mode {
            Some('#') => {
                if let Some(length) = glob.prefix(value, true) {
                    (new, rest) = (with.clone(), &value[length..]);
                }
            }
            Some('%') => {
                if let Some(length) = glob.suffix(value, true) {
                    (new, rest) = (value[..value.len() - length].to_owned() + &with, "");
                }
            }
            _ => {
                while let Some(found) = glob.find(rest).filter(|_| new.len() <= MAX_EXPANSION) {
                    new.extend([&rest[..found.start], &with]);
                    rest = &rest[found.end..];
                    if mode.is_none() {
                        break;
                    }
                }
            }
        }
        bytes += new.len();
        (bytes <= MAX_EXPANSION).then(|| new + rest)
    });
    if bytes > MAX_EXPANSION {
        shell.report(Limit::Word);
    }
    replaced
}

/// Expands `${name:offset}` and `${name:offset:length}`.
fn slice(shell: &mut impl Interpreter, name: &str, value: &Value, bounds: &str) -> Option<Value> {
    let (offset, length) = bounds.split_once(':').map_or((bounds, None), |(offset, length)| (offset, Some(length)));
    let offset = arithmetic::evaluate(shell, offset)?;
    let length = length.map_or(Some(i64::MAX), |length| arithmetic::evaluate(shell, length))?;
    let range = |count: usize, offset: i64| {
        let count = i64::try_from(count).ok()?;
        let start = if offset < 0 { count.saturating_add(offset) } else { offset };
        let start = if start < 0 { count } else { start.min(count) };
        let end = if length < 0 { count.saturating_add(length) } else { start.saturating_add(length).min(count) };
        (start <= end).then_some(usize::try_from(start).ok()?..usize::try_from(end).ok()?)
    };
    match value {
        Value::List { values, joined } if !values.iter().any(|value| may_be_several(value)) => {
            // The positional parameters count from 1.
            let offset = offset - i64::from(matches!(name, "@" | "*") && offset > 0);
            Some(Value::List { values: values[range(values.len(), offset)?].to_vec(), joined: *joined })
        }
        Value::Scalar(value) if is_known(value) => {
            let chars: Vec<char> = value.chars().collect();
            Some(Value::Scalar(chars[range(chars.len(), offset)?].iter().collect()))
        }
        _ => None,
    }
}

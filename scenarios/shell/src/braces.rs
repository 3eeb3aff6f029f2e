//! Brace expansion: `{a,b}`, `{1..9..2}`, `{a..e}`. It precedes all other expansions, so `{1..$n}` is not a range.

use super::lex::Part;
use super::{Interpreter, Limit, MAX_NESTING, capped};

/// Maximum number of unquoted characters and other parts in a word with braces.
const MAX_ATOMS: usize = 2_000;

#[derive(Clone, Copy)]
enum Atom<'a> {
    /// An unquoted character.
    Char(char),
    Other(&'a Part),
}

/// Returns the words that the braces in `word` expand to, or `None` if the word is too long.
pub(super) fn expand(shell: &mut impl Interpreter, word: &[Part]) -> Option<Vec<Vec<Part>>> {
    if !word.iter().any(|part| matches!(part, Part::Text(text, false) if text.contains('{'))) {
        return Some(vec![word.to_vec()]);
    }
    let mut atoms = Vec::new();
    for part in word {
        match part {
            Part::Text(text, false) => atoms.extend(text.chars().map(Atom::Char)),
            part => atoms.push(Atom::Other(part)),
        }
    }
    if atoms.len() > MAX_ATOMS {
        shell.report(Limit::Word);
        return None;
    }
    Some(product(shell, &atoms, 0)?.iter().map(|atoms| parts(atoms)).collect())
}

fn parts(atoms: &[Atom<'_>]) -> Vec<Part> {
    let mut parts = Vec::new();
    for atom in atoms {
        match (atom, parts.last_mut()) {
            (Atom::Char(c), Some(Part::Text(text, false))) => text.push(*c),
            (Atom::Char(c), _) => parts.push(Part::Text(c.to_string(), false)),
            (Atom::Other(part), _) => parts.push((*part).clone()),
        }
    }
    parts
}

/// Expands all brace groups from left to right.
fn product<'a, I: Interpreter>(shell: &mut I, mut rest: &[Atom<'a>], depth: usize) -> Option<Vec<Vec<Atom<'a>>>> {
    if depth > MAX_NESTING {
        shell.report(Limit::Nesting);
        return None;
    }
    let mut words = vec![Vec::new()];
    while let Some(first) = rest.first() {
        let mut choices = Vec::new();
        let mut length = 1;
        if let Some((items, end)) = group(rest) {
            length = end;
            if let [only] = items[..] {
                let values = capped(shell, range(only).into_iter().flatten(), I::MAX_ELEMENTS);
                choices.extend(values.iter().map(|value| value.chars().map(Atom::Char).collect()));
            } else {
                for item in items {
                    choices.extend(product(shell, item, depth + 1)?);
                    choices = capped(shell, choices, I::MAX_ELEMENTS);
                }
            }
        }
        if choices.is_empty() {
            words.iter_mut().for_each(|word| word.push(*first));
            rest = &rest[1..];
        } else {
            let joined = words.iter().flat_map(|word| choices.iter().map(move |choice| [&word[..], choice].concat()));
            words = capped(shell, joined, I::MAX_ELEMENTS);
            rest = &rest[length..];
        }
    }
    Some(words)
}

/// Returns the comma-separated items of the `{...}` at the start of `atoms`, and its length.
fn group<'a, 'b>(atoms: &'b [Atom<'a>]) -> Option<(Vec<&'b [Atom<'a>]>, usize)> {
    let Atom::Char('{') = atoms.first()? else { return None };
    let mut items = Vec::new();
    let mut start = 1;
    let mut depth = 0;
    for (at, atom) in atoms.iter().enumerate().skip(1) {
        match atom {
            Atom::Char('{') => depth += 1,
            Atom::Char('}') if depth > 0 => depth -= 1,
            Atom::Char(c @ (',' | '}')) if depth == 0 => {
                items.push(&atoms[start..at]);
                start = at + 1;
                if *c == '}' {
                    return Some((items, start));
                }
            }
            _ => {}
        }
    }
    None
}

/// Returns the values of `FIRST..LAST` or `FIRST..LAST..STEP`.
fn range(atoms: &[Atom<'_>]) -> Option<impl Iterator<Item = String> + use<>> {
    let text: String =
        atoms.iter().map(|atom| if let Atom::Char(c) = atom { Some(*c) } else { None }).collect::<Option<_>>()?;
    let (first, rest) = text.split_once("..")?;
    let (last, step) = rest.split_once("..").unwrap_or((rest, "1"));
    let step = step.parse::<i64>().ok()?.checked_abs()?.max(1);
    let letter = |text: &str| match text.as_bytes() {
        [byte] if byte.is_ascii_alphabetic() => Some(i64::from(*byte)),
        _ => None,
    };
    let letters = letter(first).zip(letter(last));
    let (from, to) = letters.or_else(|| first.parse().ok().zip(last.parse().ok()))?;
    let is_padded =
        |text: &str| text.trim_start_matches('-').starts_with('0') && text.trim_start_matches('-').len() > 1;
    let width = if is_padded(first) || is_padded(last) { first.len().max(last.len()) } else { 0 };
    Some(numbers(from, if from <= to { step } else { -step }, to).map(move |number| match u8::try_from(number) {
        Ok(byte) if letters.is_some() => char::from(byte).to_string(),
        _ => format!("{number:0width$}"),
    }))
}

/// Returns the numbers from `first` to `last` inclusive. A step of 0 yields none.
pub(super) fn numbers(first: i64, step: i64, last: i64) -> impl Iterator<Item = i64> {
    std::iter::successors(Some(first), move |number| number.checked_add(step))
        .take_while(move |number| step > 0 && *number <= last || step < 0 && *number >= last)
}

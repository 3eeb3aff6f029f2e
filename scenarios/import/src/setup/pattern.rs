//! Regular expressions as `sed`, `grep` and Python write them, matched against one line.

use std::ops::Range;

/// Deepest nesting of groups.
const MAX_DEPTH: usize = 16;
/// Most steps that a pattern may be made of.
const MAX_STEPS: usize = 1_000;
/// Most steps that are tried on one line.
const FUEL: usize = 200_000;
/// Longest text that replacing may make.
const MAX_LENGTH: usize = 20_000;
/// Groups that a replacement can name: the whole, and `\1` to `\9`.
const GROUPS: usize = 10;

/// Whose way of writing it is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Dialect {
    /// `sed` and `grep`: `(`, `{`, `|`, `+` and `?` need a `\` to mean something.
    Basic,
    /// `sed -E`, `grep -E` and Python.
    Extended,
}

/// A pattern, ready to be matched.
#[derive(Clone, Debug)]
pub(crate) struct Pattern(Vec<Step>);

/// Distances count from the step itself, so that steps can be put together as they are.
#[derive(Clone, Debug)]
enum Step {
    /// One character within these ranges, or outside of them.
    One(Vec<(char, char)>, bool),
    /// Goes on at the first distance, and if that fails at the second.
    Either(isize, isize),
    Jump(isize),
    /// Notes where a group begins or ends.
    Mark(usize),
    Begin,
    End,
    Boundary,
    Around {
        inner: Pattern,
        behind: bool,
        holds: bool,
    },
}

type Marks = [Option<usize>; 2 * GROUPS];

impl Pattern {
    /// `None` for what is no pattern, or none that is known here.
    pub(crate) fn new(text: &str, dialect: Dialect) -> Option<Self> {
        let mut reader = Reader { rest: text.strip_prefix("(?m)").unwrap_or(text), dialect, groups: 0 };
        let steps = reader.choices(0)?;
        reader.rest.is_empty().then_some(Self(steps))
    }

    /// Whether it matches anywhere in the line.
    pub(crate) fn is_in(&self, line: &str) -> bool {
        self.find(line, 0, &mut { FUEL }).is_some()
    }

    /// The line with the first match replaced, or all of them; `None` if there is none. `\1` in `with` is a group, `\0` the whole.
    pub(crate) fn replace(&self, line: &str, with: &str, all: bool) -> Option<String> {
        let (mut new, mut done, mut from, mut fuel) = (None::<String>, 0, 0, FUEL);
        while let Some((found, marks)) = self.find(line, from, &mut fuel) {
            let is_again = found.is_empty() && found.start == done && new.is_some();
            let new = new.get_or_insert_default();
            if !is_again {
                new.push_str(&line[done..found.start]);
                new.push_str(&filled(with, line, &marks));
                done = found.end;
            }
            from = found.end + usize::from(found.is_empty());
            if !all || new.len() > MAX_LENGTH {
                break;
            }
        }
        new.map(|new| new + &line[done..])
    }

    /// `with` alone, with the groups of the first match in it.
    pub(crate) fn expand(&self, line: &str, with: &str) -> Option<String> {
        self.find(line, 0, &mut { FUEL }).map(|(_, marks)| filled(with, line, &marks))
    }

    fn find(&self, line: &str, from: usize, fuel: &mut usize) -> Option<(Range<usize>, Marks)> {
        (from..=line.len()).filter(|at| line.is_char_boundary(*at)).find_map(|start| {
            let (end, mut marks) = self.run(line, start, None, fuel)?;
            (marks[0], marks[1]) = (Some(start), Some(end));
            Some((start..end, marks))
        })
    }

    /// Where a match from `start` on ends; at `until`, if that is given.
    fn run(&self, line: &str, start: usize, until: Option<usize>, fuel: &mut usize) -> Option<(usize, Marks)> {
        let mut open = vec![(0_usize, start, [None; 2 * GROUPS])];
        // A choice that comes up again at the same place ends as it did before.
        let mut tried = std::collections::BTreeSet::new();
        while let Some((step, mut at, mut marks)) = open.pop() {
            *fuel = fuel.checked_sub(1)?;
            let (next, before) = (line[at..].chars().next(), line[..at].chars().next_back());
            let is_word = |c: Option<char>| c.is_some_and(|c| c.is_alphanumeric() || c == '_');
            let mut by = 1;
            let goes_on = match self.0.get(step) {
                None if until.is_none_or(|until| until == at) => return Some((at, marks)),
                None => false,
                Some(Step::One(ranges, within)) => next.is_some_and(|c| {
                    at += c.len_utf8();
                    ranges.iter().any(|(low, high)| (*low..=*high).contains(&c)) == *within
                }),
                Some(Step::Either(first, second)) => {
                    let is_new = tried.insert((step, at));
                    open.extend(is_new.then_some((step.saturating_add_signed(*second), at, marks)));
                    by = *first;
                    is_new
                }
                Some(Step::Jump(distance)) => {
                    by = *distance;
                    true
                }
                Some(Step::Mark(index)) => {
                    marks.get_mut(*index).into_iter().for_each(|mark| *mark = Some(at));
                    true
                }
                Some(Step::Begin) => before.is_none(),
                Some(Step::End) => next.is_none(),
                Some(Step::Boundary) => is_word(before) != is_word(next),
                Some(Step::Around { inner, behind, holds }) => {
                    let mut starts = (if *behind { 0 } else { at }..=at).filter(|from| line.is_char_boundary(*from));
                    starts.any(|from| inner.run(line, from, behind.then_some(at), fuel).is_some()) == *holds
                }
            };
            open.extend(goes_on.then_some((step.saturating_add_signed(by), at, marks)));
        }
        None
    }
}

/// A replacement with its groups, and with what `\n` and `\t` stand for.
fn filled(with: &str, line: &str, marks: &Marks) -> String {
    let (mut text, mut chars) = (String::new(), with.chars());
    while let Some(c) = chars.next().filter(|_| text.len() <= MAX_LENGTH) {
        match (c, if c == '\\' { chars.next() } else { None }) {
            (_, Some(digit @ '0'..='9')) => {
                let group = 2 * (digit as usize - '0' as usize);
                let range = marks[group].zip(marks[group + 1]);
                text.push_str(range.and_then(|(begin, end)| line.get(begin..end)).unwrap_or_default());
            }
            (_, Some('n')) => text.push('\n'),
            (_, Some('t')) => text.push('\t'),
            (c, escaped) => text.push(escaped.unwrap_or(c)),
        }
    }
    text
}

struct Reader<'a> {
    rest: &'a str,
    dialect: Dialect,
    groups: usize,
}

impl Reader<'_> {
    fn take(&mut self, text: &str) -> bool {
        self.rest.strip_prefix(text).map(|rest| self.rest = rest).is_some()
    }

    fn next(&mut self) -> Option<char> {
        let c = self.rest.chars().next()?;
        self.rest = &self.rest[c.len_utf8()..];
        Some(c)
    }

    /// A sign as this dialect writes it where it is more than a character.
    fn sign(&self, sign: char) -> String {
        if self.dialect == Dialect::Basic { format!("\\{sign}") } else { sign.to_string() }
    }

    fn is_at_end(&self) -> bool {
        self.rest.is_empty() || ['|', ')'].into_iter().any(|sign| self.rest.starts_with(&self.sign(sign)))
    }

    fn choices(&mut self, depth: usize) -> Option<Vec<Step>> {
        let mut steps = self.sequence(depth)?;
        while self.take(&self.sign('|')) {
            let other = self.sequence(depth)?;
            steps.insert(0, Step::Either(1, steps.len() as isize + 2));
            steps.push(Step::Jump(other.len() as isize + 1));
            steps.extend(other);
            (steps.len() <= MAX_STEPS).then_some(())?;
        }
        Some(steps)
    }

    fn sequence(&mut self, depth: usize) -> Option<Vec<Step>> {
        let mut steps = Vec::new();
        while !self.is_at_end() {
            let atom = self.atom(depth, steps.is_empty())?;
            steps.extend(self.repeated(atom)?);
            (steps.len() <= MAX_STEPS).then_some(())?;
        }
        Some(steps)
    }

    /// What was just read, as often as the signs behind it say.
    fn repeated(&mut self, atom: Vec<Step>) -> Option<Vec<Step>> {
        let counted = self.rest.strip_prefix(&self.sign('{')).and_then(|rest| {
            let (inner, rest) = rest.split_once(&self.sign('}'))?;
            let (least, most) = inner.split_once(',').unwrap_or((inner, inner));
            Some((least.parse::<u8>().ok()?, most.parse::<u8>().ok(), rest))
        });
        let (least, most) = match counted {
            Some((least, most, rest)) => {
                self.rest = rest;
                (least, most)
            }
            None if self.take("*") => (0, None),
            None if self.take(&self.sign('+')) => (1, None),
            None if self.take(&self.sign('?')) => (0, Some(1)),
            None => return Some(atom),
        };
        let is_lazy = self.dialect == Dialect::Extended && self.take("?");
        let either = |skip: isize| if is_lazy { Step::Either(skip, 1) } else { Step::Either(1, skip) };
        let length = atom.len() as isize;
        let mut steps: Vec<Step> = (0..least).flat_map(|_| atom.clone()).collect();
        match most {
            Some(most) => steps.extend((least..most).flat_map(|_| [vec![either(length + 1)], atom.clone()].concat())),
            None => steps.extend([vec![either(length + 2)], atom, vec![Step::Jump(-length - 1)]].concat()),
        }
        Some(steps)
    }

    fn atom(&mut self, depth: usize, is_first: bool) -> Option<Vec<Step>> {
        if self.take(&self.sign('(')) {
            return self.group(depth + 1);
        }
        let is_extended = self.dialect == Dialect::Extended;
        let step = match self.next()? {
            '.' => Step::One(Vec::new(), false),
            '^' if is_first || is_extended => Step::Begin,
            '$' if self.is_at_end() || is_extended => Step::End,
            '[' => self.set()?,
            '\\' => match self.next()? {
                'b' | '<' | '>' => Step::Boundary,
                'A' => Step::Begin,
                'Z' => Step::End,
                '1'..='9' => return None,
                c => Step::One(escaped(c), !matches!(c, 'D' | 'S' | 'W')),
            },
            c => Step::One(vec![(c, c)], true),
        };
        Some(vec![step])
    }

    fn group(&mut self, depth: usize) -> Option<Vec<Step>> {
        (depth <= MAX_DEPTH).then_some(())?;
        let kind = ["?:", "?=", "?!", "?<=", "?<!"].into_iter().find(|kind| self.take(kind));
        (!self.rest.starts_with('?')).then_some(())?;
        self.groups += usize::from(kind.is_none());
        let (mark, inner) = (2 * self.groups, self.choices(depth)?);
        self.take(&self.sign(')')).then(|| match kind {
            None => [vec![Step::Mark(mark)], inner, vec![Step::Mark(mark + 1)]].concat(),
            Some("?:") => inner,
            Some(kind) => {
                vec![Step::Around { inner: Pattern(inner), behind: kind.contains('<'), holds: kind.ends_with('=') }]
            }
        })
    }

    /// What follows `[`.
    fn set(&mut self) -> Option<Step> {
        let (within, mut ranges) = (!self.take("^"), Vec::new());
        while ranges.is_empty() || !self.take("]") {
            let classes =
                [("[:space:]", 's'), ("[:blank:]", 's'), ("[:digit:]", 'd'), ("[:alnum:]", 'w'), ("[:alpha:]", 'a')];
            match classes.into_iter().find(|(name, _)| self.take(name)) {
                Some((_, 'a')) => ranges.extend([('a', 'z'), ('A', 'Z')]),
                Some((_, letter)) => ranges.extend(escaped(letter)),
                None => match self.next()? {
                    '\\' => ranges.extend(escaped(self.next()?)),
                    low if !self.rest.starts_with("-]") && self.take("-") => ranges.push((low, self.next()?)),
                    c => ranges.push((c, c)),
                },
            }
        }
        Some(Step::One(ranges, within))
    }
}

/// The characters that one behind a `\` stands for.
fn escaped(c: char) -> Vec<(char, char)> {
    match c {
        'd' | 'D' => vec![('0', '9')],
        's' | 'S' => vec![(' ', ' '), ('\t', '\r')],
        'w' | 'W' => vec![('0', '9'), ('a', 'z'), ('A', 'Z'), ('_', '_')],
        't' => vec![('\t', '\t')],
        'n' => vec![('\n', '\n')],
        'r' => vec![('\r', '\r')],
        c => vec![(c, c)],
    }
}

#[test]
fn patterns_match_as_their_dialect_says() {
    use Dialect::{Basic, Extended};
    for (pattern, dialect, line, with, expected) in [
        (r"^#\?\(port\)=.*", Basic, "#port=1", r"\1=2", "port=2"),
        (r"(a)+", Basic, "x(a)+", "y", "xy"),
        (r"^#?\s*(a|bc)\.d=[0-9]{1,3}$", Extended, "# bc.d=12", r"\1", "bc"),
        (r"(?<=id=).*", Extended, "id=0", "7", "id=7"),
        (r"^(?!#)(.*?)=", Extended, "a=b=c", r"\1:", "a:b=c"),
        (r"[^[:space:]=]*$", Basic, "a = é", "z", "a = z"),
        (r".*", Basic, "old", "new", "new"),
        (r"@{ID}", Extended, "x@{ID}@{ID}", r"<\0>", "x<@{ID}><@{ID}>"),
    ] {
        let replaced = Pattern::new(pattern, dialect).and_then(|it| it.replace(line, with, true));
        assert_eq!(replaced.as_deref(), Some(expected), "{pattern}");
    }
    for unknown in ["(a", r"(a)\1", "[a", "(?P<x>a)", &"(".repeat(10_000), "((a{200}){200}){200}"] {
        assert!(Pattern::new(unknown, Extended).is_none(), "{unknown}");
    }
    assert!(Pattern::new("(a*)*b", Extended).is_some_and(|it| !it.is_in(&"a".repeat(5_000))));
}

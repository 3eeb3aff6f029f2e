//! Shell patterns: `*`, `?` and `[...]`. A backslash makes the next character literal.

/// Maximum length of a bracket expression, in characters. A longer one is read as literal text.
const MAX_SET: usize = 256;

enum Item {
    Star,
    /// One character inside the ranges, or outside them if `negated`.
    Set {
        ranges: Vec<(char, char)>,
        negated: bool,
    },
}

/// A parsed pattern. Matching takes time proportional to the length of the pattern times that of the text.
pub(super) struct Glob(Vec<Item>);

/// Returns whether the whole of `text` matches `pattern`.
pub fn matches(pattern: &str, text: &str) -> bool {
    Glob::new(pattern).scan(text.chars()).0.last() == Some(&text.len())
}

/// Returns a pattern that matches exactly `text`.
pub(super) fn escape(text: &str) -> String {
    text.chars().flat_map(|c| "*?[]\\".contains(c).then_some('\\').into_iter().chain([c])).collect()
}

impl Glob {
    pub(super) fn new(pattern: &str) -> Self {
        let literal = |c: char| Item::Set { ranges: vec![(c, c)], negated: false };
        let mut items = Vec::new();
        let mut chars = pattern.chars();
        while let Some(c) = chars.next() {
            items.push(match c {
                '*' => Item::Star,
                '?' => Item::Set { ranges: Vec::new(), negated: true },
                '\\' => literal(chars.next().unwrap_or(c)),
                '[' => set(chars.as_str()).map_or(literal(c), |(item, rest)| {
                    chars = rest.chars();
                    item
                }),
                c => literal(c),
            });
        }
        Self(items)
    }

    /// Returns the length in bytes of the longest or shortest prefix that matches.
    pub(super) fn prefix(&self, text: &str, longest: bool) -> Option<usize> {
        let (lengths, _) = self.scan(text.chars());
        if longest { lengths.last() } else { lengths.first() }.copied()
    }

    /// Returns the length in bytes of the longest or shortest suffix that matches.
    pub(super) fn suffix(mut self, text: &str, longest: bool) -> Option<usize> {
        self.0.reverse();
        self.prefix(&text.chars().rev().collect::<String>(), longest)
    }

    /// Returns the byte range of the leftmost, longest match that is not empty.
    pub(super) fn find(&self, text: &str) -> Option<std::ops::Range<usize>> {
        for (start, _) in text.char_indices() {
            match self.scan(text[start..].chars()) {
                (lengths, _) if lengths.last() > Some(&0) => return Some(start..start + lengths.last()?),
                // A `*` has tried every continuation, so a later start cannot match either.
                (_, true) => return None,
                _ => {}
            }
        }
        None
    }

    /// Returns the lengths of all matching prefixes in ascending order, and whether matching reached a `*`.
    fn scan(&self, mut text: impl Iterator<Item = char>) -> (Vec<usize>, bool) {
        let mut lengths = Vec::new();
        let mut length = 0;
        let mut has_star = false;
        // Ascending positions in the pattern that the text so far leads to.
        let mut active = Vec::new();
        self.activate(0, &mut active);
        while !active.is_empty() {
            lengths.extend((active.last() == Some(&self.0.len())).then_some(length));
            let Some(c) = text.next() else { break };
            length += c.len_utf8();
            for at in std::mem::take(&mut active) {
                match self.0.get(at) {
                    Some(Item::Star) => {
                        has_star = true;
                        // The `*` subsumes all earlier positions.
                        active.clear();
                        self.activate(at, &mut active);
                    }
                    Some(Item::Set { ranges, negated })
                        if ranges.iter().any(|(low, high)| (*low..=*high).contains(&c)) != *negated =>
                    {
                        self.activate(at + 1, &mut active);
                    }
                    _ => {}
                }
            }
        }
        (lengths, has_star)
    }

    /// Adds a position, after any run of `*` that starts there: the last `*` of the run, and the item that follows.
    fn activate(&self, at: usize, active: &mut Vec<usize>) {
        let stars = self.0[at..].iter().take_while(|item| matches!(item, Item::Star)).count();
        for position in at + stars.saturating_sub(1)..=at + stars {
            if active.last() < Some(&position) {
                active.push(position);
            }
        }
    }
}

/// Parses the text after `[`. Returns the set and the remaining text.
fn set(text: &str) -> Option<(Item, &str)> {
    const CLASSES: &[(&str, &[(char, char)])] = &[
        ("[:alnum:]", &[('0', '9'), ('a', 'z'), ('A', 'Z')]),
        ("[:alpha:]", &[('a', 'z'), ('A', 'Z')]),
        ("[:blank:]", &[(' ', ' '), ('\t', '\t')]),
        ("[:digit:]", &[('0', '9')]),
        ("[:lower:]", &[('a', 'z')]),
        ("[:space:]", &[(' ', ' '), ('\t', '\r')]),
        ("[:upper:]", &[('A', 'Z')]),
    ];
    let negated = text.starts_with(['!', '^']);
    let mut chars = text[usize::from(negated)..].chars();
    let mut ranges = Vec::new();
    while ranges.len() < MAX_SET {
        let rest = chars.as_str();
        if let Some((name, class)) = CLASSES.iter().find(|(name, _)| rest.starts_with(name)) {
            ranges.extend(*class);
            chars = rest[name.len()..].chars();
            continue;
        }
        let low = match chars.next()? {
            ']' if !ranges.is_empty() => return Some((Item::Set { ranges, negated }, chars.as_str())),
            '\\' => chars.next()?,
            c => c,
        };
        let is_range = chars.as_str().starts_with('-') && !chars.as_str().starts_with("-]");
        ranges.push((low, if is_range { chars.nth(1)? } else { low }));
    }
    None
}

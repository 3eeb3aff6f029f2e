//! The `sed` commands `s`, `a`, `i`, `c` and `d`, with line number and pattern addresses.

use super::pattern::{Dialect, Pattern, Skipped};
use super::text::{Origin, Text};

/// Maximum number of commands in one invocation.
const MAX_COMMANDS: usize = 200;

/// An invocation of `sed`.
pub(super) struct Sed<'a> {
    scripts: Vec<&'a str>,
    dialect: Dialect,
    /// Whether an unsupported option is given, such as `-n` or `-f`.
    has_unsupported_option: bool,
    pub(super) in_place: bool,
    pub(super) files: Vec<&'a str>,
}

enum Address {
    Number(usize),
    Last,
    Matching(Pattern),
}

enum Action {
    Replace {
        pattern: Pattern,
        with: String,
        all: bool,
    },
    After(String),
    Before(String),
    /// Replaces the line. The text is empty for `d`.
    Change(String),
}

struct Command {
    from: Option<Address>,
    to: Option<Address>,
    is_negated: bool,
    action: Action,
}

impl<'a> Sed<'a> {
    pub(super) fn new(arguments: &'a [String]) -> Self {
        let mut sed = Self {
            scripts: Vec::new(),
            dialect: Dialect::Basic,
            has_unsupported_option: false,
            in_place: false,
            files: Vec::new(),
        };
        let mut words = arguments.iter().map(String::as_str);
        while let Some(word) = words.next() {
            match word {
                // On macOS, the backup suffix is a separate argument.
                "" | "--" | "--follow-symlinks" => {}
                ".bak" | ".orig" if sed.in_place => {}
                "--expression" => sed.scripts.extend(words.next()),
                "--regexp-extended" => sed.dialect = Dialect::Extended,
                _ if word.starts_with("--in-place") => sed.in_place = true,
                _ if word.starts_with("--expression=") => sed.scripts.extend(word.split_once('=').map(|(_, it)| it)),
                _ if word.starts_with('-') => {
                    // The text after `i` is the backup suffix.
                    let (flags, ending) = word[1..].split_once('i').unzip();
                    let flags = flags.unwrap_or(&word[1..]);
                    sed.in_place |= ending.is_some();
                    sed.has_unsupported_option |= flags.contains(|c| !"Eresu".contains(c));
                    if flags.contains(['E', 'r']) {
                        sed.dialect = Dialect::Extended;
                    }
                    if flags.ends_with('e') {
                        sed.scripts.extend(words.next());
                    }
                }
                _ => sed.files.push(word),
            }
        }
        if sed.scripts.is_empty() && !sed.files.is_empty() {
            sed.scripts.push(sed.files.remove(0));
        }
        sed
    }

    /// Returns whether the script mentions a property that identifies a node.
    pub(super) fn sets_option_of_server(&self) -> bool {
        self.scripts.iter().any(|script| super::names_a_node(script))
    }

    /// Returns the edited text, and whether a command that sets a property matched no line.
    pub(super) fn apply(&self, text: &Text, origin: &Origin) -> Result<(Text, bool), Skipped> {
        let script =
            Some(self.scripts.join("\n")).filter(|_| !self.has_unsupported_option).ok_or(Skipped::Unsupported)?;
        let mut rest = script.as_str();
        let mut text = text.clone();
        let mut has_missed = false;
        for _ in 0..MAX_COMMANDS {
            rest = rest.trim_start_matches([' ', '\t', '\n', ';']);
            if rest.is_empty() {
                return Ok((text, has_missed));
            }
            let command = Command::read(&mut rest, self.dialect).ok_or(Skipped::Unsupported)?;
            let (new, found) = command.apply(&text, origin)?;
            has_missed |= !found && command.sets_option();
            text = new;
        }
        Err(Skipped::Unsupported)
    }
}

impl Command {
    fn read(rest: &mut &str, dialect: Dialect) -> Option<Self> {
        let (from, pattern) = address(rest, dialect)?.unzip();
        let to = if take(rest, ',') { Some(address(rest, dialect)??.0) } else { None };
        let is_negated = take(rest, '!');
        let letter = rest.chars().next()?;
        *rest = &rest[letter.len_utf8()..];
        let action = match letter {
            'd' => Action::Change(String::new()),
            'a' => Action::After(added(rest)),
            'i' => Action::Before(added(rest)),
            'c' => Action::Change(added(rest)),
            's' => {
                let mark = rest.chars().next()?;
                *rest = &rest[mark.len_utf8()..];
                let own = up_to(rest, mark)?;
                let with = up_to(rest, mark)?;
                let (flags, after) = rest.split_at(rest.find([';', '\n']).unwrap_or(rest.len()));
                *rest = after;
                flags.trim().chars().all(|c| "g1Ii".contains(c)).then_some(())?;
                // An empty pattern reuses the address's pattern.
                let pattern = Pattern::new(&if own.is_empty() { pattern.flatten()? } else { own }, dialect)?;
                Action::Replace { pattern, with: replacement(&with), all: flags.contains('g') }
            }
            _ => return None,
        };
        Some(Self { from, to, is_negated, action })
    }

    fn sets_option(&self) -> bool {
        let (Action::Replace { with: text, .. } | Action::After(text) | Action::Before(text) | Action::Change(text)) =
            &self.action;
        text.contains('=')
    }

    /// Returns the edited text, and whether the command applied to any line.
    fn apply(&self, text: &Text, origin: &Origin) -> Result<(Text, bool), Skipped> {
        let is_counted = |address: &Option<Address>| matches!(address, Some(Address::Number(2..)));
        if text.is_shipped && (is_counted(&self.from) || is_counted(&self.to)) {
            return self.apply_anywhere(text, origin);
        }
        let mut is_within = matches!(self.from, Some(Address::Number(0)));
        let mut found = false;
        let new = text.try_changed(origin, |index, line| {
            let picks = |address: &Address| match address {
                Address::Number(number) => Ok(*number == index + 1),
                Address::Last => Ok(index + 1 == text.lines.len()),
                Address::Matching(pattern) => pattern.is_in(line),
            };
            let is_selected = is_within || self.from.as_ref().map_or(Ok(true), picks)?;
            is_within = match &self.to {
                Some(to) if is_selected => !(is_within && picks(to)?),
                _ => false,
            };
            let new = if is_selected == self.is_negated { None } else { self.action.on(line)? };
            found |= new.is_some();
            Ok(new)
        })?;
        Ok((new, found))
    }

    /// Applies a line-addressed command to one of the distribution's default files. Their line numbers vary between
    /// versions, so the number is ignored: added text is appended, and a substitution must match exactly one line.
    fn apply_anywhere(&self, text: &Text, origin: &Origin) -> Result<(Text, bool), Skipped> {
        match &self.action {
            Action::Replace { pattern, .. } => {
                if pattern.matching_lines(text)?.into_iter().filter(|matches| *matches).count() != 1 {
                    return Err(Skipped::Unsupported);
                }
                Ok((text.try_changed(origin, |_, line| self.action.on(line))?, true))
            }
            Action::After(added) | Action::Before(added) | Action::Change(added) => {
                let mut new = text.clone();
                new.append(Text::written(added, origin));
                (!added.is_empty()).then_some((new, true)).ok_or(Skipped::Unsupported)
            }
        }
    }
}

impl Action {
    fn on(&self, line: &str) -> Result<Option<String>, Skipped> {
        Ok(match self {
            Self::Replace { pattern, with, all } => pattern.replace(line, with, *all)?,
            Self::After(text) => Some(format!("{line}\n{text}")),
            Self::Before(text) => Some(format!("{text}\n{line}")),
            Self::Change(text) => Some(text.clone()),
        })
    }
}

fn take(rest: &mut &str, sign: char) -> bool {
    *rest = rest.trim_start_matches(' ');
    rest.strip_prefix(sign).map(|after| *rest = after.trim_start_matches(' ')).is_some()
}

/// Parses an optional address, and also returns its pattern as written. Returns `None` if it is malformed.
fn address(rest: &mut &str, dialect: Dialect) -> Option<Option<(Address, Option<String>)>> {
    let (digits, after) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len()));
    if !digits.is_empty() {
        *rest = after;
        return Some(Some((Address::Number(digits.parse().ok()?), None)));
    }
    if take(rest, '$') {
        return Some(Some((Address::Last, None)));
    }
    let other = rest.strip_prefix('\\');
    let Some(mark) = other.unwrap_or(rest).chars().next().filter(|c| *c == '/' || other.is_some()) else {
        return Some(None);
    };
    *rest = &other.unwrap_or(rest)[mark.len_utf8()..];
    let written = up_to(rest, mark)?;
    Some(Some((Address::Matching(Pattern::new(&written, dialect)?), Some(written))))
}

/// Consumes the text up to the next unescaped `mark`.
fn up_to(rest: &mut &str, mark: char) -> Option<String> {
    let mut text = String::new();
    let mut chars = rest.chars();
    loop {
        match chars.next()? {
            c if c == mark => break,
            '\\' => match chars.next()? {
                c if c == mark => text.push(c),
                c => text.extend(['\\', c]),
            },
            c => text.push(c),
        }
    }
    *rest = chars.as_str();
    Some(text)
}

/// Consumes the text of `a`, `i` or `c`, up to the first unescaped newline.
fn added(rest: &mut &str) -> String {
    let start = rest.trim_start_matches(' ');
    let start = start.strip_prefix("\\\n").or(start.strip_prefix('\\')).unwrap_or(start);
    let mut text = String::new();
    let mut chars = start.chars();
    while let Some(c) = chars.next().filter(|c| *c != '\n') {
        text.extend(if c == '\\' { chars.next().map(|c| if c == 'n' { '\n' } else { c }) } else { Some(c) });
    }
    *rest = chars.as_str();
    text
}

/// Rewrites `&` as `\0` in a replacement.
fn replacement(with: &str) -> String {
    let mut text = String::new();
    let mut chars = with.chars();
    while let Some(c) = chars.next() {
        match c {
            '&' => text.push_str("\\0"),
            '\\' => text.extend([c].into_iter().chain(chars.next())),
            c => text.push(c),
        }
    }
    text
}

#[test]
fn commands_edit_the_addressed_lines() {
    let origin = Origin::new("f", 1);
    let text = Text::standing("a=1\n#b=2\nc=/x", &origin);
    for (arguments, expected) in [
        (&["s/^#//;s|/x|&/y|"][..], Some("a=1|b=2|c=/x/y")),
        (&["-i.bak", "-e", "/^a/d", "-e", "$a d=4"], Some("#b=2|c=/x|d=4")),
        (&["-ri", "/b=/ s/#?(.)=.*/\\1=5\\ne=6/"], Some("a=1|b=5|e=6|c=/x")),
        (&["-i", "", "/a=/c\\\nz=9"], Some("z=9|#b=2|c=/x")),
        (&["2i\\y=8"], Some("a=1|y=8|#b=2|c=/x")),
        (&["2,$d"], Some("a=1")),
        (&["/^#/!s/=/ = /"], Some("a = 1|#b=2|c = /x")),
        (&["y/a/b/"], None),
        (&["-n", "s/a/b/"], None),
        (&["s/a/b"], None),
    ] {
        let arguments: Vec<String> = arguments.iter().map(|word| (*word).to_owned()).collect();
        let new = Sed::new(&arguments).apply(&text, &origin).ok().map(|(new, _)| new.plain().replace('\n', "|"));
        assert_eq!(new.as_deref(), expected, "{arguments:?}");
    }
}

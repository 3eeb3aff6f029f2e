//! The `sed` commands `s`, `a`, `i`, `c` and `d`, with line number and pattern addresses.

use super::doubts::{self, Doubt, Keys};
use super::pattern::{Dialect, Pattern, Skipped};
use super::reach;
use super::text::{Line, Origin, Text};

/// Maximum number of commands in one invocation.
const MAX_COMMANDS: usize = 200;
/// Maximum number of lines that one invocation prints.
const MAX_OUTPUT: usize = 10_000;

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
        /// The pattern in lower case, if the `I` flag is given.
        folded: Option<Box<Pattern>>,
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
    /// The command as written.
    text: String,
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
                _ if word.starts_with("--") => sed.has_unsupported_option = true,
                _ if word.starts_with('-') && word != "-" => {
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

    /// Returns the script, which may name further files.
    pub(super) fn script(&self) -> String {
        self.scripts.join("\n")
    }

    /// Returns whether the lines that the script does not select are printed as they are.
    pub(super) const fn keeps_lines(&self) -> bool {
        !self.has_unsupported_option
    }

    /// Returns the deciding keys that the script may change in `text`, or in any file, judging by its literal parts.
    pub(super) fn reach(&self, text: Option<&Text>) -> Keys {
        if self.has_unsupported_option { doubts::any() } else { reach::of_sed(&self.script(), text) }
    }

    /// Returns the edited text, and whether a command that sets a property matched no line.
    pub(super) fn apply(&self, text: &Text, origin: &Origin) -> Result<(Text, bool), Skipped> {
        let commands = self.commands().ok_or(Skipped::Unsupported)?;
        let (mut new, found) = if text.is_shipped && commands.iter().any(Command::is_counted) {
            let mut new = text.clone();
            let mut found = Vec::new();
            for command in &commands {
                let (next, own) = match command.is_counted() {
                    true => (command.apply_anywhere(&new, origin)?, vec![true]),
                    false => run(std::slice::from_ref(command), &new, origin)?,
                };
                new = next;
                found.extend(own);
            }
            (new, found)
        } else {
            run(&commands, text, origin)?
        };

        if text.has_unknown_lines() && commands.iter().any(Command::depends_on_position) {
            new.doubt(Doubt::new(doubts::any(), origin, "the line number in this `sed` command"));
        }

        let mut has_missed = false;
        for (command, _) in commands.iter().zip(found).filter(|(_, found)| !found) {
            has_missed |= command.written().contains('=');
            if let Some(doubt) = command.doubt_if_missed(text, origin) {
                new.doubt(doubt);
            }
        }
        Ok((new, has_missed))
    }

    fn commands(&self) -> Option<Vec<Command>> {
        let script = Some(self.script()).filter(|_| !self.has_unsupported_option)?;
        let mut rest = script.as_str();
        let mut commands = Vec::new();
        while commands.len() < MAX_COMMANDS {
            rest = rest.trim_start_matches([' ', '\t', '\n', ';']);
            if rest.is_empty() {
                return Some(commands);
            }
            commands.push(Command::read(&mut rest, self.dialect)?);
        }
        None
    }
}

/// Passes each line through all commands, as `sed` does. Also returns whether each command applied to any line.
fn run(commands: &[Command], text: &Text, origin: &Origin) -> Result<(Text, Vec<bool>), Skipped> {
    let mut in_range: Vec<bool> = commands.iter().map(|it| matches!(it.from, Some(Address::Number(0)))).collect();
    let mut found = vec![false; commands.len()];
    let mut lines = Vec::new();
    let mut lacks_newline = false;
    for (index, line) in text.lines.iter().enumerate() {
        let is_last = index + 1 == text.lines.len();
        let mut space = Some(line.text.clone());
        let mut appended = Vec::new();
        for (at, command) in commands.iter().enumerate() {
            let Some(current) = &space else { break };
            if !command.selects(index + 1, is_last, current, &mut in_range[at])? {
                continue;
            }
            match &command.action {
                Action::Replace { .. } => {
                    let Some(new) = command.action.replace(current)? else { continue };
                    space = Some(new);
                }
                Action::Before(added) => lines.extend(Text::written(added, origin).lines),
                Action::After(added) => {
                    // Only `$` is certain to come after the lines that an unknown edit has added.
                    let settles = if matches!(command.from, Some(Address::Last)) { text.doubts.len() } else { 0 };
                    appended
                        .push(Text::written(added, origin).lines.into_iter().map(move |line| Line { settles, ..line }));
                }
                Action::Change(added) => {
                    // A range is replaced once, at its end.
                    if !added.is_empty() && (command.is_negated || !in_range[at]) {
                        lines.extend(line.replaced(added, origin));
                    }
                    space = None;
                }
            }
            found[at] = true;
        }
        lacks_newline = text.lacks_newline && space.is_some() && appended.is_empty();
        lines.extend(space.iter().flat_map(|space| line.replaced(space, origin)));
        lines.extend(appended.into_iter().flatten());
        if lines.len() > MAX_OUTPUT {
            return Err(Skipped::Unsupported);
        }
    }
    Ok((Text { lacks_newline, ..text.with_lines(lines) }, found))
}

impl Command {
    fn read(rest: &mut &str, dialect: Dialect) -> Option<Self> {
        let start = *rest;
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
                let is_valid = flags.trim().chars().all(|c| "g1Ii".contains(c)) && flags.matches('1').count() < 2;
                // An empty pattern reuses the address's pattern.
                let own = if own.is_empty() { pattern.flatten().filter(|_| to.is_none())? } else { own };
                let pattern = Pattern::posix(&own, dialect).filter(|_| is_valid)?;
                let folded = match flags.contains(['I', 'i']) {
                    true => Some(Box::new(Pattern::posix(&own.to_lowercase(), dialect)?)),
                    false => None,
                };
                Action::Replace { pattern, with: replacement(&with)?, all: flags.contains('g'), folded }
            }
            _ => return None,
        };
        // Line 0 only starts a range that a pattern ends.
        if matches!(from, Some(Address::Number(0))) && !matches!(to, Some(Address::Matching(_))) {
            return None;
        }
        Some(Self { from, to, is_negated, action, text: start[..start.len() - rest.len()].to_owned() })
    }

    /// Returns the text that the command puts into the file.
    fn written(&self) -> &str {
        let (Action::Replace { with: text, .. } | Action::After(text) | Action::Before(text) | Action::Change(text)) =
            &self.action;
        text
    }

    /// Returns whether the command is addressed by a line number other than the first.
    fn is_counted(&self) -> bool {
        [&self.from, &self.to].iter().any(|address| matches!(address, Some(Address::Number(2..))))
    }

    /// Returns whether the command changes or deletes lines that it selects by their position.
    fn depends_on_position(&self) -> bool {
        let is_position = |address: &&Option<Address>| matches!(address, Some(Address::Number(_) | Address::Last));
        matches!(self.action, Action::Replace { .. } | Action::Change(_))
            && [&self.from, &self.to].iter().any(is_position)
    }

    /// Returns whether the command applies to a line, and updates whether its range continues after that line.
    fn selects(&self, number: usize, is_last: bool, line: &str, in_range: &mut bool) -> Result<bool, Skipped> {
        let picks = |address: &Address| match address {
            Address::Number(own) => Ok(*own == number),
            Address::Last => Ok(is_last),
            Address::Matching(pattern) => pattern.is_in(line),
        };
        // An earlier command may have deleted the line that ends the range.
        *in_range &= !matches!(self.to, Some(Address::Number(end)) if end < number);
        let is_selected = *in_range || self.from.as_ref().map_or(Ok(true), picks)?;
        *in_range = match &self.to {
            Some(Address::Number(end)) => is_selected && number < *end,
            Some(Address::Last) => is_selected && !is_last,
            Some(to) => is_selected && !(*in_range && picks(to)?),
            None => false,
        };
        Ok(is_selected != self.is_negated)
    }

    /// Describes what a command that matched no line may do on the real host.
    fn doubt_if_missed(&self, text: &Text, origin: &Origin) -> Option<Doubt> {
        let patterns = reach::patterns(&self.text);
        if patterns.iter().any(|pattern| pattern.replace("\\$", "").contains("${")) {
            let keys = reach::of_sed(&self.text, Some(text));
            return Some(Doubt::new(keys, origin, "this `sed` command, whose pattern only the real host knows,"));
        }

        // The line that it looks for may be a comment of the default file, or come from an edit that was not followed.
        let mut keys = doubts::named(self.written());
        let is_sought = |key: &str| patterns.iter().any(|it| reach::has_word(it) && reach::may_match(it, key, None));
        keys.retain(|key| !is_sought(key));
        let is_incomplete = text.is_shipped || !text.doubts.is_empty();
        (is_incomplete && !keys.is_empty())
            .then(|| Doubt::new(keys, origin, "this `sed` command, which looks for a line that is not known here,"))
    }

    /// Applies a line-addressed command to one of the distribution's default files. Their line numbers vary between
    /// versions, so the number is ignored: added text is appended, and a substitution must match exactly one line.
    fn apply_anywhere(&self, text: &Text, origin: &Origin) -> Result<Text, Skipped> {
        let mut new = text.clone();
        if let Action::Replace { pattern, .. } = &self.action {
            if pattern.matching_lines(text)?.into_iter().filter(|matches| *matches).count() != 1 {
                return Err(Skipped::Unsupported);
            }
            new = text.try_changed(origin, |_, line| self.action.replace(line))?;
        } else if self.written().is_empty() {
            return Err(Skipped::Unsupported);
        } else {
            new.append(Text::written(self.written(), origin));
        }

        // The position of a new line does not matter if no other line has its key.
        let mut keys = doubts::differing(&new, text);
        keys.retain(|key| text.lines.iter().any(|line| line.text.contains(key)));
        if !keys.is_empty() {
            new.doubt(Doubt::new(keys, origin, "the line number in this `sed` command"));
        }
        Ok(new)
    }
}

impl Action {
    /// Returns the result of a substitution, if this is one and it matches.
    fn replace(&self, line: &str) -> Result<Option<String>, Skipped> {
        let Self::Replace { pattern, with, all, folded } = self else { return Ok(None) };
        let new = pattern.replace(line, with, *all)?;
        // The `I` flag is only supported where it makes no difference.
        if let Some(folded) = folded
            && folded.is_in(&line.to_lowercase())? != new.is_some()
        {
            return Err(Skipped::Unsupported);
        }
        Ok(new)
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
    let written = up_to(rest, mark).filter(|written| !written.is_empty())?;
    Some(Some((Address::Matching(Pattern::posix(&written, dialect)?), Some(written))))
}

/// Consumes the text up to the next unescaped `mark`.
pub(super) fn up_to(rest: &mut &str, mark: char) -> Option<String> {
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
pub(super) fn added(rest: &mut &str) -> String {
    let start = rest.trim_start_matches(' ');
    let start = start.strip_prefix("\\\n").or(start.strip_prefix('\\')).unwrap_or(start);
    let mut text = String::new();
    let mut chars = start.chars();
    while let Some(c) = chars.next().filter(|c| *c != '\n') {
        text.push(match (c, if c == '\\' { chars.next() } else { None }) {
            (_, Some('n')) => '\n',
            (_, Some('t')) => '\t',
            (c, escaped) => escaped.unwrap_or(c),
        });
    }
    *rest = chars.as_str();
    text
}

/// Rewrites `&` as `\0` in a replacement. Returns `None` if it has an escape such as `\U` or `\x3d`.
fn replacement(with: &str) -> Option<String> {
    let mut text = String::new();
    let mut chars = with.chars();
    while let Some(c) = chars.next() {
        match c {
            '&' => text.push_str("\\0"),
            '\\' => text.extend([c, chars.next().filter(|c| !"ULulExdocrafv".contains(*c))?]),
            c => text.push(c),
        }
    }
    Some(text)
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
        (&["1d;2d"], Some("c=/x")),
        (&["-e", "1a a=5", "-e", "s/a=./a=7/"], Some("a=7|a=5|#b=2|c=/x")),
        (&["1,2c z=9"], Some("z=9|c=/x")),
        (&["2,1d"], Some("a=1|c=/x")),
        (&["s/A=1/a=2/I"], None),
        (&["s/=\\d/=2/"], None),
        (&["y/a/b/"], None),
        (&["-n", "s/a/b/"], None),
        (&["s/a/b"], None),
    ] {
        let arguments: Vec<String> = arguments.iter().map(|word| (*word).to_owned()).collect();
        let new = Sed::new(&arguments).apply(&text, &origin).ok().map(|(new, _)| new.plain().replace('\n', "|"));
        assert_eq!(new.as_deref(), expected, "{arguments:?}");
    }
}

//! Bounds the deciding keys that a `sed`, `perl` or `awk` script may change, from its literal text and without running it.
//!
//! A command changes a key only if it may select a line with that key, or writes one. Anything that this module cannot
//! split into patterns and written text may change every key.

use super::Text;
use super::doubts::{self, Keys};
use super::sed::{added, up_to};

/// Maximum nesting depth of `{ ... }`.
const MAX_BLOCKS: usize = 16;

/// One command of a script.
struct Edit {
    /// Patterns that a line must all match to be selected.
    patterns: Vec<String>,
    /// Whether it alters the selected lines, rather than adding others.
    alters: bool,
    written: String,
    /// Whether `written` may start a line.
    may_start_line: bool,
}

/// Returns the keys that a `sed` script may change in `text`, or in any file.
pub(super) fn of_sed(script: &str, text: Option<&Text>) -> Keys {
    edits(script, false).map_or_else(doubts::any, |edits| keys(&edits, text))
}

/// Like [`of_sed`], for the substitutions of `perl -p`.
pub(super) fn of_perl(script: &str, text: Option<&Text>) -> Keys {
    edits(script, true).map_or_else(doubts::any, |edits| keys(&edits, text))
}

/// Returns the keys that an `awk` program may change, if it edits the lines that a literal selects and prints all
/// lines, as `$1=="listeners"{$0="..."}1` does.
pub(super) fn of_awk(program: &str, text: &Text) -> Option<Keys> {
    let rules = ["1", "{print}", "{ print }"].iter().find_map(|end| program.trim_end().strip_suffix(end))?;
    let (selector, action) = rules.trim().strip_suffix('}')?.split_once('{')?;
    let pattern = match selector.trim().strip_prefix("$1") {
        Some(test) => test.trim_start().strip_prefix("==")?.trim().strip_prefix('"')?.strip_suffix('"')?,
        None => selector.trim().strip_prefix('/')?.strip_suffix('/')?,
    };

    // Outside its strings, the action may only assign to the line or to the value.
    let code: String = action.split('"').step_by(2).collect::<Vec<_>>().join("\"").replace(' ', "");
    let rest = ["$0=\"", "$0=$1\"", "$2="].iter().find_map(|start| code.strip_prefix(start))?;
    if pattern.contains(['"', '/']) || rest.contains([';', '}', '(', '=', '\n']) {
        return None;
    }
    let written: String = action.split('"').skip(1).step_by(2).collect();
    let may_start_line = code.starts_with("$0=\"");
    // A variable follows the strings, and may complete a key that they leave open.
    let written = if written.contains('=') || !may_start_line { written } else { written + "${rest}" };
    Some(keys(&[Edit { patterns: vec![pattern.to_owned()], alters: true, written, may_start_line }], Some(text)))
}

/// Returns the patterns of a `sed` script. One that cannot be split counts as a single pattern.
pub(super) fn patterns(script: &str) -> Vec<String> {
    match edits(script, false) {
        Some(edits) if edits.iter().any(|edit| !edit.patterns.is_empty()) => {
            edits.into_iter().flat_map(|edit| edit.patterns).collect()
        }
        _ => script.split('/').skip(1).take(3).map(str::to_owned).collect(),
    }
}

/// Returns the keys whose lines a pattern may match.
pub(super) fn matched(pattern: &str, text: Option<&Text>) -> Keys {
    doubts::any().into_iter().filter(|key| may_match(pattern, key, text)).chain(doubts::named(pattern)).collect()
}

fn keys(edits: &[Edit], text: Option<&Text>) -> Keys {
    let mut keys = Keys::new();
    for edit in edits {
        if edit.alters {
            let is_selected = |key: &&str| edit.patterns.iter().all(|pattern| may_match(pattern, key, text));
            keys.extend(doubts::any().into_iter().filter(is_selected));
            keys.extend(edit.patterns.iter().flat_map(|pattern| doubts::named(pattern)));
        }
        let written = edit.written.replace("\\n", "\n");
        let later = written.split_once('\n').map_or("", |(_, later)| later);
        keys.extend(doubts::set_by(if edit.may_start_line { &written } else { later }));
        keys.extend(doubts::named(&written));
    }
    keys
}

/// Returns whether a pattern may match a line that has `key`, active or commented out, in `text` or in any file.
pub(super) fn may_match(pattern: &str, key: &str, text: Option<&Text>) -> bool {
    let mut lines = format!("{key} true false");
    if let Some(text) = text {
        let own: Vec<&str> = text.lines.iter().map(|line| line.text.as_str()).filter(|it| it.contains(key)).collect();
        if own.is_empty() {
            return false;
        }
        lines = format!("{lines} {}", own.join(" ").to_lowercase());
    }
    required_words(pattern).iter().any(|words| words.iter().all(|word| lines.contains(word)))
}

/// Returns whether every match of a pattern contains a literal word.
pub(super) fn has_word(pattern: &str) -> bool {
    required_words(pattern).iter().all(|words| !words.is_empty())
}

/// Returns, for each alternative of a pattern, the runs of letters that each of its matches contains, in lower case.
///
/// The dialect is not known, so `(`, `|`, `?` and `{` count as operators with and without a backslash.
fn required_words(pattern: &str) -> Vec<Vec<String>> {
    /// A group that is being read: its finished alternatives, and the words of the current one.
    #[derive(Default)]
    struct Group(Vec<Vec<String>>, Vec<String>);

    let is_optional = |rest: &str| rest.trim_start_matches('\\').starts_with(['?', '*', '{']);
    // A lookaround or an inline flag may invert a word.
    if pattern.replace("(?:", "(").replace("(?<=", "(").replace("(?i)", "").contains("(?") {
        return vec![Vec::new()];
    }
    let pattern = pattern.replace("(?i)", "");
    let mut outer: Vec<Group> = Vec::new();
    let mut group = Group::default();
    let mut rest = pattern.as_str();
    while let Some(c) = rest.chars().next() {
        let (word, after) = rest.split_at(rest.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(rest.len()));
        if !word.is_empty() {
            let word = &word[..word.len() - usize::from(is_optional(after))];
            group.1.extend((word.len() > 1).then(|| word.to_lowercase()));
            rest = after;
            continue;
        }

        rest = &rest[c.len_utf8()..];
        match c {
            // The letters after a backslash may be a class or a code such as `\x6d`.
            '\\' if rest.starts_with('x') => rest = rest.get(3..).unwrap_or_default(),
            '\\' if rest.starts_with(|c: char| c.is_ascii_alphabetic() || "\\[".contains(c)) => rest = &rest[1..],
            '[' => {
                let inner = rest.split_once(":]").filter(|(class, _)| !class.contains(']')).map_or(rest, |it| it.1);
                rest = inner.split_once(']').map_or("", |(_, after)| after);
            }
            '$' if rest.starts_with('{') => rest = rest.split_once('}').map_or("", |(_, after)| after),
            '$' => rest = faultline_shell::split_name(rest).1,
            '(' => outer.push(std::mem::take(&mut group)),
            '|' => group.0.push(std::mem::take(&mut group.1)),
            ')' => {
                let Some(parent) = outer.pop() else { continue };
                let Group(mut alternatives, last) = std::mem::replace(&mut group, parent);
                if alternatives.is_empty() && !is_optional(rest) {
                    group.1.extend(last);
                } else if !is_optional(rest) && outer.is_empty() && group.0.is_empty() && !rest.contains('|') {
                    // `^(a|b)=` requires `a` or `b`.
                    alternatives.push(last);
                    return alternatives;
                }
            }
            _ => {}
        }
    }
    if !outer.is_empty() {
        return vec![Vec::new()];
    }
    group.0.push(group.1);
    group.0
}

/// Splits a script into its commands. Returns `None` if one may affect lines that it does not select.
fn edits(script: &str, is_perl: bool) -> Option<Vec<Edit>> {
    let mut edits = Vec::new();
    let mut blocks: Vec<Option<String>> = Vec::new();
    let mut rest = script;
    loop {
        rest = rest.trim_start_matches([' ', '\t', '\n', ';']);
        if rest.is_empty() {
            return Some(edits);
        }
        let (selector, last) = if is_perl { (None, None) } else { addresses(&mut rest)? };
        let letter = rest.chars().next().filter(|letter| !is_perl || *letter == 's')?;
        rest = &rest[letter.len_utf8()..];

        let mut patterns: Vec<String> = blocks.iter().flatten().chain(&selector).cloned().collect();
        let (alters, written, may_start_line) = match letter {
            '{' if blocks.len() < MAX_BLOCKS => {
                blocks.push(selector);
                continue;
            }
            '}' => {
                blocks.pop()?;
                continue;
            }
            'd' => (true, String::new(), false),
            'a' | 'i' | 'c' => (letter == 'c', added(&mut rest), true),
            's' | 'y' => {
                let mark = rest.chars().next().filter(|mark| !"{([<".contains(*mark))?;
                rest = &rest[mark.len_utf8()..];
                let (own, with) = (up_to(&mut rest, mark)?, up_to(&mut rest, mark)?);
                let (flags, after) = rest.split_at(rest.find([';', '\n', '}']).unwrap_or(rest.len()));
                rest = after;
                if !flags.trim().chars().all(|flag| flag.is_ascii_digit() || "gIiMmp".contains(flag)) {
                    return None;
                }

                let own = if own.is_empty() { last.unwrap_or_default() } else { own };
                let keeps_start = ["$1", "${1}", "$&"].iter().any(|group| with.starts_with(group));
                let is_value = own.starts_with('=') || own.contains("\\K") || own.contains("(?<=");
                let is_whole = own.starts_with(['^', '.']) || own.contains('=') || own.ends_with(".*");
                patterns.extend((letter == 's').then_some(own));
                (true, with, is_whole && !keeps_start && !is_value)
            }
            _ => return None,
        };
        edits.push(Edit { patterns, alters, written, may_start_line });
    }
}

/// Consumes the addresses of a command. Returns the pattern that all selected lines match, and the last pattern.
fn addresses(rest: &mut &str) -> Option<(Option<String>, Option<String>)> {
    let mut last = None;
    let mut is_single = true;
    loop {
        let other = rest.strip_prefix('\\');
        match other.unwrap_or(rest).chars().next()? {
            mark if mark == '/' || other.is_some() => {
                *rest = &other.unwrap_or(rest)[mark.len_utf8()..];
                last = Some(up_to(rest, mark)?);
            }
            // A placeholder, which may be any address or command.
            '$' if rest[1..].starts_with('{')
                && rest[2..].split_once('}').is_some_and(|it| faultline_shell::is_name(it.0)) =>
            {
                return None;
            }
            c @ ('0'..='9' | '$' | ',' | '~' | '+' | '!' | ' ' | 'I') => {
                is_single &= !",!".contains(c);
                *rest = &rest[1..];
            }
            _ => return Some((last.clone().filter(|_| is_single), last)),
        }
    }
}

#[test]
fn the_literal_text_of_a_script_bounds_its_keys() {
    let lines = "listeners=PLAINTEXT://:9092\nmin.insync.replicas=2\n#default.replication.factor=3";
    let text = Text::standing(lines, &super::Origin::new("f", 1));
    let all = "default min offsets server unclean zookeeper";
    for (script, expected) in [
        ("/^listeners/{s/9092/9093/2}", ""),
        ("0,/^listeners=.*/s//listeners=${HOST}/", ""),
        (r"s/^#\?\(advertised\.\)\?listeners=.*/\U&/", ""),
        ("s/^(listeners|log.dirs)=.*/x/", ""),
        ("s/INFO/WARN/I", ""),
        ("/insync/{s/2/3/}", "min"),
        ("s/(listeners)?=2/=3/", "default min"),
        ("s/listeners|replicas/x/", "min"),
        ("s/^#//2", "default min"),
        ("/listeners/{a unclean.leader.election.enable=true\n}", "unclean"),
        ("s/^listeners=.*/${LINE}/2", all),
        ("/listeners/,+1d", all),
        ("/listeners/!d", all),
        ("/listeners/{n;d}", all),
        ("${SCRIPT}", all),
    ] {
        let keys: Vec<&str> = of_sed(script, Some(&text)).iter().filter_map(|key| key.split('.').next()).collect();
        assert_eq!(keys.join(" "), expected, "{script}");
    }
}

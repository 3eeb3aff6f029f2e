//! The Ansible modules that edit a file in place.

use std::collections::BTreeMap;

use super::doubts::{self, Doubt};
use super::pattern::{Dialect, Pattern, Skipped};
use super::{Machines, Origin, Text};

/// The supported modules.
pub(crate) const EDITORS: &[&str] = &["lineinfile", "replace", "blockinfile", "ini_file"];

/// The arguments of a task, with variables expanded.
#[derive(Debug, Default)]
pub(crate) struct Arguments(pub(crate) BTreeMap<String, String>);

impl Arguments {
    /// Returns an argument, given its name and aliases.
    pub(crate) fn get(&self, names: &[&str]) -> Option<&str> {
        names.iter().find_map(|name| self.0.get(*name)).map(String::as_str)
    }

    pub(crate) fn is_on(&self, name: &str) -> bool {
        self.get(&[name]).is_some_and(|value| ["yes", "true", "on", "1"].contains(&value.to_lowercase().as_str()))
    }

    /// Returns the path of the file to edit.
    pub(crate) fn path(&self) -> &str {
        self.get(&["path", "dest", "destfile", "name"]).unwrap_or_default()
    }

    pub(crate) fn removes(&self) -> bool {
        self.get(&["state"]) == Some("absent")
    }

    /// Describes what a task that is not evaluated may change, judging by the literal parts of its arguments.
    pub(crate) fn doubt(&self, origin: &Origin, what: &str) -> Doubt {
        let written = self.get(&["line", "block", "content", "replace", "option"]).unwrap_or_default();
        let mut keys = doubts::set_by(written);
        match self.get(&["regexp", "regex", "search_string"]) {
            Some(pattern) => keys.extend(super::reach::matched(pattern, None)),
            None if written.is_empty() => keys = doubts::any(),
            None => {}
        }
        Doubt::new(keys, origin, what)
    }

    /// Returns the index of the first `true` if `firstmatch` is set, or else of the last one.
    fn pick(&self, matches: &[bool]) -> Option<usize> {
        let mut indexes = (0..matches.len()).filter(|at| matches[*at]);
        if self.is_on("firstmatch") { indexes.next() } else { indexes.next_back() }
    }

    /// Returns the index of the line that the pattern in an argument selects, if the argument is given.
    fn last(&self, names: &[&str], text: &Text) -> Result<Option<usize>, Skipped> {
        let Some(pattern) = self.get(names) else { return Ok(None) };
        Ok(self.pick(&python_pattern(pattern)?.matching_lines(text)?))
    }

    /// Inserts lines at the position that `insertafter` or `insertbefore` selects.
    fn with(&self, old: &Text, more: &str, origin: &Origin) -> Result<Text, Skipped> {
        let after = self.last(&["insertafter"], old)?.map(|at| at + 1);
        let before =
            if self.get(&["insertbefore"]) == Some("BOF") { Some(0) } else { self.last(&["insertbefore"], old)? };
        let mut new = old.clone();
        new.insert(after.or(before).unwrap_or(old.lines.len()), Text::written(more, origin));
        Ok(new)
    }
}

/// Applies one of [`EDITORS`] on a host.
pub(crate) fn edit(machines: &mut Machines<'_>, host: &str, module: &str, arguments: &Arguments, origin: &Origin) {
    let path = arguments.path();
    machines.change(host, path, origin, arguments.is_on("create") || module == "ini_file", |machines, old| {
        let new = match module {
            "lineinfile" => line(arguments, &old, origin),
            "replace" => replaced(arguments, &old, origin),
            "blockinfile" => block(arguments, &old, origin),
            _ => option(arguments, &old, origin),
        };
        let new = new.inspect_err(|why| why.report_limit(machines, origin)).ok();
        match &new {
            None => machines.not_followed(host, path, arguments.doubt(origin, &format!("this `{module}`"))),
            Some((_, false)) => machines.report_no_match(origin, path, &old),
            Some(_) => {}
        }
        new.map(|(new, _)| new)
    });
}

/// The new text, and whether the module found the line that it needs.
type Edited = Result<(Text, bool), Skipped>;

fn python_pattern(text: &str) -> Result<Pattern, Skipped> {
    let is_known = !text.replace("\\$", "").contains("${");
    Pattern::new(text, Dialect::Extended).filter(|_| is_known).ok_or(Skipped::Unsupported)
}

fn line(arguments: &Arguments, old: &Text, origin: &Origin) -> Edited {
    let line = arguments.get(&["line", "value"]);
    let part = arguments.get(&["search_string"]);
    let pattern = arguments.get(&["regexp", "regex"]).map(python_pattern).transpose()?;
    let matches = match &pattern {
        Some(pattern) => pattern.matching_lines(old)?,
        None => {
            old.lines.iter().map(|it| part.map_or(Some(&*it.text) == line, |part| it.text.contains(part))).collect()
        }
    };
    if arguments.removes() {
        return Ok((old.changed(origin, |index, _| matches[index].then(String::new)), true));
    }
    // Skip a line that starts with a placeholder, since even the property's name is unknown.
    let line = line.filter(|line| !line.starts_with("${")).ok_or(Skipped::Unsupported)?;
    let pattern = pattern.as_ref().filter(|_| arguments.is_on("backrefs"));
    match arguments.pick(&matches) {
        Some(at) => {
            let new = pattern.map_or(Ok(Some(line.to_owned())), |it| it.expand(&old.lines[at].text, &groups(line)))?;
            Ok((old.changed(origin, |index, _| new.clone().filter(|_| index == at)), true))
        }
        None if pattern.is_some() => Ok((old.clone(), false)),
        None if old.lines.iter().any(|known| known.text == line) => Ok((old.clone(), true)),
        None => Ok((arguments.with(old, line, origin)?, true)),
    }
}

fn replaced(arguments: &Arguments, old: &Text, origin: &Origin) -> Edited {
    let pattern = python_pattern(arguments.get(&["regexp"]).ok_or(Skipped::Unsupported)?.trim_end_matches("\\n"))?;
    let with = groups(arguments.get(&["replace"]).unwrap_or_default());
    let from = arguments.last(&["after"], old)?.unwrap_or(0);
    let to = arguments.last(&["before"], old)?.unwrap_or(old.lines.len());
    let mut found = false;
    let new = old.try_changed(origin, |index, line| {
        let new = pattern.replace(line, &with, true)?.filter(|_| (from..=to).contains(&index));
        found |= new.is_some();
        Ok(new)
    })?;
    Ok((new, found))
}

fn block(arguments: &Arguments, old: &Text, origin: &Origin) -> Edited {
    let marker = arguments.get(&["marker"]).unwrap_or("# {mark} ANSIBLE MANAGED BLOCK");
    let [begin, end] = ["BEGIN", "END"].map(|mark| marker.replace("{mark}", mark));
    let block = arguments.get(&["block", "content"]).filter(|_| !arguments.removes()).unwrap_or_default();
    let whole = Some(format!("{begin}\n{}\n{end}", block.trim_end()))
        .filter(|_| !block.starts_with("${"))
        .ok_or(Skipped::Unsupported)?;
    let at = |mark: &str| old.lines.iter().rposition(|line| line.text == mark && !mark.is_empty());
    // A block with the same marker replaces the earlier one.
    let Some((first, last)) = at(&begin).zip(at(&end)).filter(|(first, last)| first < last) else {
        return Ok((arguments.with(old, &whole, origin)?, true));
    };
    let new =
        |index| (first..=last).contains(&index).then(|| if index == first { whole.clone() } else { String::new() });
    Ok((old.changed(origin, |index, _| new(index)), true))
}

fn option(arguments: &Arguments, old: &Text, origin: &Origin) -> Edited {
    let key = arguments.get(&["option"]).filter(|key| !key.starts_with("${")).ok_or(Skipped::Unsupported)?;
    let is_its = |line: &str| line.split('=').next().is_some_and(|own| own.trim() == key);
    let mut new = old.changed(origin, |_, line| is_its(line).then(String::new));
    if !arguments.removes() {
        new.append(Text::written(&format!("{key}={}", arguments.get(&["value"]).ok_or(Skipped::Unsupported)?), origin));
    }
    Ok((new, true))
}

/// Rewrites Python's `\g<1>` as `\1` in a replacement.
pub(crate) fn groups(with: &str) -> String {
    (0..=9).fold(with.to_owned(), |with, group| with.replace(&format!("\\g<{group}>"), &format!("\\{group}")))
}

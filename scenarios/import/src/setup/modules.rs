//! The modules of Ansible that change a file where it lies.

use std::collections::BTreeMap;

use super::pattern::{Dialect, Pattern};
use super::{Machines, Origin, Text};

/// Those that are followed.
pub(crate) const EDITORS: &[&str] = &["lineinfile", "replace", "blockinfile", "ini_file"];

/// What a task gives its module, with variables filled in.
#[derive(Debug, Default)]
pub(crate) struct Arguments(pub(crate) BTreeMap<String, String>);

impl Arguments {
    /// An argument, by any of its names.
    pub(crate) fn get(&self, names: &[&str]) -> Option<&str> {
        names.iter().find_map(|name| self.0.get(*name)).map(String::as_str)
    }

    pub(crate) fn is_on(&self, name: &str) -> bool {
        self.get(&[name]).is_some_and(|value| ["yes", "true", "on", "1"].contains(&value.to_lowercase().as_str()))
    }

    /// The file that is changed.
    pub(crate) fn path(&self) -> &str {
        self.get(&["path", "dest", "destfile", "name"]).unwrap_or_default()
    }

    pub(crate) fn removes(&self) -> bool {
        self.get(&["state"]) == Some("absent")
    }

    /// The index of the last line that fits an argument, if that is given; `None` if its pattern is not known here.
    fn last(&self, names: &[&str], text: &Text) -> Option<Option<usize>> {
        let Some(pattern) = self.get(names) else { return Some(None) };
        let pattern = Pattern::new(pattern, Dialect::Extended)?;
        let mut fitting = (0..text.lines.len()).filter(|at| pattern.is_in(&text.lines[*at].text));
        Some(if self.is_on("firstmatch") { fitting.next() } else { fitting.next_back() })
    }

    /// The text with more lines, where the arguments want them.
    fn with(&self, old: &Text, more: &str, origin: &Origin) -> Option<Text> {
        let after = self.last(&["insertafter"], old)?.map(|at| at + 1);
        let before =
            if self.get(&["insertbefore"]) == Some("BOF") { Some(0) } else { self.last(&["insertbefore"], old)? };
        let mut new = old.clone();
        new.insert(after.or(before).unwrap_or(old.lines.len()), Text::written(more, origin));
        Some(new)
    }
}

/// Follows one of [`EDITORS`] on a machine.
pub(crate) fn edit(machines: &mut Machines<'_>, host: &str, module: &str, arguments: &Arguments, origin: &Origin) {
    let path = arguments.path();
    machines.change((host, path), origin, arguments.is_on("create") || module == "ini_file", |machines, old| {
        let new = match module {
            "lineinfile" => line(arguments, &old, origin),
            "replace" => replaced(arguments, &old, origin),
            "blockinfile" => block(arguments, &old, origin),
            _ => option(arguments, &old, origin),
        };
        match &new {
            None => machines.not_followed(origin, &format!("this `{module}`"), path),
            Some((_, false)) => machines.in_vain(origin, path, &old),
            Some(_) => {}
        }
        new.map(|(new, _)| new)
    });
}

/// The new text, and whether the module found what it needs; `None` if it is not followed.
type Edited = Option<(Text, bool)>;

fn line(arguments: &Arguments, old: &Text, origin: &Origin) -> Edited {
    let (line, part) = (arguments.get(&["line", "value"]), arguments.get(&["search_string"]));
    let pattern = match arguments.get(&["regexp", "regex"]) {
        Some(pattern) => Some(Pattern::new(pattern, Dialect::Extended)?),
        None => None,
    };
    let fits = |text: &str| match (&pattern, part) {
        (Some(pattern), _) => pattern.is_in(text),
        (None, Some(part)) => text.contains(part),
        (None, None) => Some(text) == line,
    };
    if arguments.removes() {
        return Some((old.changed(origin, |_, text| fits(text).then(String::new)), true));
    }
    // A line of which not even the option is known.
    let line = line.filter(|line| !line.starts_with("${"))?;
    let mut fitting = (0..old.lines.len()).filter(|at| fits(&old.lines[*at].text));
    let found = if arguments.is_on("firstmatch") { fitting.next() } else { fitting.next_back() };
    let pattern = pattern.as_ref().filter(|_| arguments.is_on("backrefs"));
    match found {
        Some(at) => {
            let new = pattern.map_or(Some(line.to_owned()), |it| it.expand(&old.lines[at].text, &groups(line)))?;
            Some((old.changed(origin, |index, _| (index == at).then(|| new.clone())), true))
        }
        None if pattern.is_some() => Some((old.clone(), false)),
        None if old.lines.iter().any(|known| known.text == line) => Some((old.clone(), true)),
        None => Some((arguments.with(old, line, origin)?, true)),
    }
}

fn replaced(arguments: &Arguments, old: &Text, origin: &Origin) -> Edited {
    let pattern = Pattern::new(arguments.get(&["regexp"])?.trim_end_matches("\\n"), Dialect::Extended)?;
    let with = groups(arguments.get(&["replace"]).unwrap_or_default());
    let from = arguments.last(&["after"], old)?.unwrap_or(0);
    let to = arguments.last(&["before"], old)?.unwrap_or(old.lines.len());
    let mut found = false;
    let new = old.changed(origin, |index, line| {
        let new = pattern.replace(line, &with, true).filter(|_| (from..=to).contains(&index));
        found |= new.is_some();
        new
    });
    Some((new, found))
}

fn block(arguments: &Arguments, old: &Text, origin: &Origin) -> Edited {
    let marker = arguments.get(&["marker"]).unwrap_or("# {mark} ANSIBLE MANAGED BLOCK");
    let [begin, end] = ["BEGIN", "END"].map(|mark| marker.replace("{mark}", mark));
    let block = arguments.get(&["block", "content"]).filter(|_| !arguments.removes()).unwrap_or_default();
    let whole = Some(format!("{begin}\n{}\n{end}", block.trim_end())).filter(|_| !block.starts_with("${"))?;
    let at = |mark: &str| old.lines.iter().rposition(|line| line.text == mark && !mark.is_empty());
    // A block with the same marker takes the place of the one before.
    let Some((first, last)) = at(&begin).zip(at(&end)).filter(|(first, last)| first < last) else {
        return Some((arguments.with(old, &whole, origin)?, true));
    };
    let new =
        |index| (first..=last).contains(&index).then(|| if index == first { whole.clone() } else { String::new() });
    Some((old.changed(origin, |index, _| new(index)), true))
}

fn option(arguments: &Arguments, old: &Text, origin: &Origin) -> Edited {
    let key = arguments.get(&["option"]).filter(|key| !key.starts_with("${"))?;
    let is_its = |line: &str| line.split('=').next().is_some_and(|own| own.trim() == key);
    let mut new = old.changed(origin, |_, line| is_its(line).then(String::new));
    if !arguments.removes() {
        new.append(Text::written(&format!("{key}={}", arguments.get(&["value"])?), origin));
    }
    Some((new, true))
}

/// A replacement with `\1` for Python's `\g<1>`.
pub(crate) fn groups(with: &str) -> String {
    (0..=9).fold(with.to_owned(), |with, group| with.replace(&format!("\\g<{group}>"), &format!("\\{group}")))
}

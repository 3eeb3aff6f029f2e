//! Settings that a script reads from a neighbouring file, as in `$(grep '^latency:' config.yaml | sed 's/.*: //')`.

use std::collections::BTreeMap;

/// Programs that extract the value from the matched line.
const TEXT_FILTERS: &[&str] = &["sed", "cut", "awk", "tr", "xargs"];

/// Maximum size of a file that is searched, since a loop may repeat the lookup many times.
const MAX_LENGTH: usize = 50_000;

/// Returns the output of a `grep` pipeline that looks a setting up in one of `files`, which are keyed by base name.
pub(super) fn value(commands: &str, files: &BTreeMap<String, String>) -> Option<String> {
    let (search, word_after) = commands.split_once('|')?;
    let cutter = word_after.split_whitespace().next()?;
    let mut words = search.split_whitespace();
    if words.next()? != "grep" || !TEXT_FILTERS.contains(&cutter) {
        return None;
    }
    let mut words = words.filter(|word| !word.starts_with('-'));
    let pattern = words.next()?.replace("[[:space:]]", "").replace("\\s", "");
    let key = pattern.trim_matches(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    let text = words.find_map(|word| files.get(word.rsplit('/').next()?)).filter(|text| text.len() <= MAX_LENGTH)?;
    let of = |line: &str| {
        let value = line.trim_start().strip_prefix(key)?.trim_start().strip_prefix([':', '='])?;
        let value = value.split(" #").next()?.trim().trim_matches(['"', '\'']);
        (!value.is_empty()).then(|| value.to_owned())
    };
    if key.is_empty() { None } else { text.lines().find_map(of) }
}

/// Returns the output of `echo VALUE | sed s/s//` or `echo VALUE | tr -d s`.
pub(super) fn filtered(commands: &str) -> Option<String> {
    let (value, filter) = commands.strip_prefix("echo ")?.split_once('|')?;
    let value = value.trim();
    let plain = |text: &str| text.chars().all(|c| c.is_ascii_alphanumeric() || "-_. ".contains(c));
    if !plain(value) {
        return None;
    }
    match &filter.split_whitespace().collect::<Vec<_>>()[..] {
        ["sed", how] => {
            let [from, to, _] = how.strip_prefix("s/")?.split('/').collect::<Vec<_>>()[..] else { return None };
            let at_end = from.ends_with('$');
            let from = from.trim_end_matches('$');
            let replaced = || match value.strip_suffix(from).filter(|_| at_end) {
                Some(before) => format!("{before}{to}"),
                None if at_end => value.to_owned(),
                None => value.replacen(from, to, 1),
            };
            (plain(from) && !from.contains('.') && plain(to)).then(replaced)
        }
        ["tr", "-d", signs] if plain(signs) && !signs.contains('-') => {
            Some(value.chars().filter(|c| !signs.contains(*c)).collect())
        }
        _ => None,
    }
}

#[test]
fn sed_and_tr_are_applied_to_plain_values() {
    let filtered = |text: &str| filtered(text).unwrap_or_else(|| "?".to_owned());
    for (text, expected) in [
        ("echo 300s | sed s/s//", "300"),
        ("echo 300s | sed s/s$//", "300"),
        ("echo 300s | tr -d s", "300"),
        ("echo $X | tr -d s", "?"),
        ("echo a | sed s/.*//", "?"),
        ("echo a | wc -l", "?"),
    ] {
        assert_eq!(filtered(text), expected, "{text}");
    }
}

#[test]
fn settings_are_found_by_their_keys() {
    let text = "# pods: 9\n pods: 2 # of three\nnode = \"kafka1\"\nempty:\n".to_owned();
    let files = [("drill.yaml".to_owned(), text)].into();
    for (commands, expected) in [
        ("grep -E ^\\s*pods: $(dirname $0)/drill.yaml | sed s/.*:\\s*//", Some("2")),
        ("grep ^[[:space:]]*node conf/drill.yaml | cut -d= -f2", Some("kafka1")),
        ("grep empty: drill.yaml | cut -d: -f2", None),
        ("grep pods: other.yaml | cut -d: -f2", None),
        ("grep pods: drill.yaml", None),
        ("grep pods: drill.yaml | wc -l", None),
        ("grep : drill.yaml | cut -d: -f2", None),
    ] {
        assert_eq!(value(commands, &files).as_deref(), expected, "{commands}");
    }
}

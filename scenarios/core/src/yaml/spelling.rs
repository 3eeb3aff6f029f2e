//! Rewrites what people type into the words of a [phrase](super::phrase).

use crate::fault::Kind;
use crate::operation::table::StepKind;
use crate::units::parse_span;

/// Further names that people use, each with its kind.
pub(super) const SYNONYMS: [(&str, &str); 12] = [
    (ISOLATE, "cut"),
    ("crash", "host-crash"),
    ("lose", "host-crash"),
    ("reboot", "host-crash"),
    ("power-loss", "host-crash"),
    ("power-off", "host-crash"),
    ("shutdown", "stop"),
    ("shut-down", "stop"),
    ("freeze", "pause"),
    ("gc-pause", "pause"),
    ("latency", "delay"),
    ("packet-loss", "loss"),
];
/// A `cut` between all targets and everything else.
pub(super) const ISOLATE: &str = "isolate";
const KEYWORDS: [&str; 11] = ["at", "for", "forever", "from", "to", "and", "all", "the", "between", "broker", "leader"];

/// Returns the kind that a name stands for.
pub(super) fn canonical(name: &str) -> &str {
    SYNONYMS.iter().find(|(word, _)| *word == name).map_or(name, |(_, kind)| kind)
}

/// Makes the first word the name of a kind, which may have been typed in capitals or as two words.
pub(super) fn with_kind(mut words: Vec<String>) -> Vec<String> {
    if let [first, second, ..] = &words[..] {
        let joined = format!("{first}-{second}").to_lowercase();
        if Kind::named(canonical(&joined)).is_some() || StepKind::named(&joined).is_some() {
            words.splice(..2, [joined]);
        }
    }
    if let Some(first) = words.first_mut() {
        first.make_ascii_lowercase();
    }
    words
}

/// Rewrites the words after the kind. A word for which `is_name` holds is a process or a place, and stays as it is.
pub(super) fn with_targets(words: Vec<String>, is_name: impl Fn(&str) -> bool) -> Vec<String> {
    let mut all: Vec<String> = Vec::new();
    for word in words {
        let is_first_target = all.len() == 1;
        let Some(last) = all.last_mut() else {
            all.push(word);
            continue;
        };
        let lower = word.to_lowercase();
        let takes_broker = is_first_target && matches!(canonical(last), "kill" | "stop" | "restart" | "pause");
        match (last.as_str(), lower.as_str()) {
            ("host-of" | "leader-of" | "coordinator-of", _) => *last += &format!(" {word}"),
            ("host" | "leader" | "coordinator", "of") => last.push_str("-of"),
            // A rolling restart takes all servers unless `nodes` says otherwise.
            ("rolling-restart", "the" | "all" | "brokers" | "cluster") => {}
            _ if is_name(&word) => all.push(word),
            ("kill", "-9") => {}
            (_, "on" | "of") if is_first_target => {}
            ("group", "coordinator") => "coordinator".clone_into(last),
            (_, "active") if is_first_target || last == "the" => {}
            (_, "permanently") => all.push("forever".to_owned()),
            (_, "after") => all.push("at".to_owned()),
            (_, "zookeeper") => all.push("zookeepers".to_owned()),
            ("zookeepers", "leader") => "zk-leader".clone_into(last),
            // A number and its unit, as in `20 seconds`.
            (number, unit) if is_number(number) && is_unit(unit) => last.push_str(unit),
            (_, id) if takes_broker && is_number(id) => all.extend(["broker".to_owned(), word]),
            (_, name) if is_name(name) || KEYWORDS.contains(&name) => all.push(lower),
            (_, name) if is_name(&name.replace('-', "")) => all.push(name.replace('-', "")),
            _ => all.push(word),
        }
    }
    all
}

fn is_number(word: &str) -> bool {
    word.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.')
}

fn is_unit(word: &str) -> bool {
    word.chars().all(char::is_alphabetic) && parse_span(&format!("1{word}")).is_some()
}

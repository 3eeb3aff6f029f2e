//! Targets that a script looks up by role, such as the controller. Each lookup refers to the current holder of the
//! role.

use faultline_types::time::Span;

use crate::step::Hit;

/// Separates a role from the time of its lookup. Lookups at different times may find different processes. Stopping the
/// leader twice therefore gives two faults, and restarting one of the processes ends only its own fault.
const MARK: char = '~';
/// Prefix of the lookup time in a command. It forms a last pipeline stage, which command handlers ignore.
const STAGE: &str = " | ~";

/// Fragments of commands that print the controller, which in KRaft is the leader of the metadata log.
const CONTROLLERS: &[&str] = &["/controller", "quorum", "get_controller", "find_controller", "active_controller"];

/// Returns the role, in scenario syntax, that the command in a name looks up, as in `kafka$(kafka-topics.sh --describe
/// | awk '/Leader:/ {print $6}')`.
pub(crate) fn role(name: &str) -> Option<String> {
    let (_, command) = name.split_once("$(")?;
    let command = command.to_lowercase();
    // The sixth field in the output of `kafka-topics.sh --describe` is the leader.
    let describes = command.contains("kafka-topics") && command.contains("describe") && command.contains("$6");
    if CONTROLLERS.iter().any(|word| command.contains(word)) && !command.contains("topic") {
        Some("controller".to_owned())
    } else if command.contains("zk") || command.contains("zookeeper") && !command.contains("topic") {
        command.contains("leader").then(|| "zk-leader".to_owned())
    } else if command.contains("leader") || describes {
        // The simulated cluster has its own topic names.
        Some("leader-of topic-0-0".to_owned())
    } else {
        None
    }
}

/// Tags a command's output with the current time, if the command looks up a role and does not reuse an earlier lookup.
pub(super) fn stamped(output: String, now: Span) -> String {
    match output.strip_suffix(')') {
        Some(command) if !command.contains(STAGE) && role(&output).is_some() => {
            format!("{command}{STAGE}{})", now.as_ms())
        }
        _ => output,
    }
}

/// Returns the [`role`] in a name, with the time of its lookup.
pub(super) fn holder(name: &str) -> Option<String> {
    let role = role(name)?;
    let Some((_, rest)) = name.split_once(STAGE) else { return Some(role) };
    Some(format!("{role}{MARK}{}", rest.split(|c: char| !c.is_ascii_digit()).next().unwrap_or_default()))
}

/// Removes the times of lookups from a command or a name.
pub(super) fn plain(text: &str) -> String {
    let mut parts = text.split(MARK);
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let rest = part.trim_start_matches(|c: char| c.is_ascii_digit());
        if rest.len() == part.len() {
            plain.push(MARK);
        } else if plain.ends_with(" | ") {
            plain.truncate(plain.len() - " | ".len());
        }
        plain.push_str(rest);
    }
    plain
}

/// Removes the times of lookups from the victims of faults.
pub(super) fn settle(hits: &mut [Hit]) {
    for name in hits.iter_mut().flat_map(|hit| hit.whom.names.iter_mut().chain(&mut hit.toward.names)) {
        *name = plain(name);
    }
}

#[test]
fn roles_are_recognised_from_the_lookup_command() {
    for (name, expected) in [
        ("kafka$(kafka-topics --describe --topic a | grep Partition: 2 | awk {print $6})", Some("leader-of topic-0-0")),
        ("$(get_leader orders)", Some("leader-of topic-0-0")),
        ("kafka-$(zookeeper-shell.sh zk:2181 get /controller | grep brokerid)", Some("controller")),
        ("kafka-$(kafka-metadata-quorum.sh describe --status | grep LeaderId)", Some("controller")),
        ("zk$(for i in 1 2 3; do echo stat | nc zk$i 2181 | grep -q leader; done)", Some("zk-leader")),
        ("kafka$(shuf -i 1-3 -n 1)", None),
        ("leader", None),
    ] {
        assert_eq!(role(name).as_deref(), expected, "{name}");
    }
}

//! Recognises the lines of a script that only keep a command's output, as `REPLICAS=$(... | sed ...)` does.

use super::statements::is_comment;

/// Words of the commands that can create or change a topic.
const CHANGES: [&str; 7] = ["create", "alter", "apply", "patch", "reassign", "curl", "envsubst"];
/// The signs of a command that reads the description of existing topics.
const DESCRIPTIONS: [&str; 4] = ["--describe", "Replicas:", "ReplicationFactor:", "Isr:"];

/// Returns whether a line of `text` assigns a command's output to a variable that gives no topic its settings.
pub(super) fn is_only_kept(line: &str, text: &str) -> bool {
    let Some((name, value)) = line.trim_start().trim_start_matches("local ").split_once('=') else { return false };
    let is_variable = !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
    let value = value.trim_start_matches('"');
    let is_output = value.starts_with('`') || value.starts_with("$(") && !value.starts_with("$((");
    if !is_variable || !is_output {
        return false;
    }

    let text = text.replace("\\\n", " ");
    let mut changes = text.lines().filter(|line| may_change_topic(line));
    if !DESCRIPTIONS.iter().any(|sign| value.contains(sign)) {
        // Any other value may reach such a command through a function or a second variable.
        return changes.next().is_none();
    }
    let uses = [format!("${name}"), format!("${{{name}"), format!("{name}=")];
    !changes.any(|command| uses.iter().any(|it| command.contains(it)))
}

fn may_change_topic(line: &str) -> bool {
    let line = line.trim_start().to_ascii_lowercase();
    let is_message = line.starts_with("echo ") && !line.contains(['|', ';', '&', '`']) && !line.contains("$(");
    !is_comment(&line) && !is_message && CHANGES.iter().any(|word| line.contains(word))
}

#[test]
fn an_output_counts_only_if_it_may_reach_a_topic() {
    let parsed = r"REPLICAS=$(kafka-topics --describe --topic a | sed 's/.*Replicas: *\([0-9,]*\).*/\1/')";
    let counted = "# --topic a\nREPLICAS=$(wc -l < hosts)";
    for (assignment, rest, is_statement) in [
        (parsed, "echo \"created with $REPLICAS\"", false),
        (parsed, "kafka-topics --create --topic b", false),
        (parsed, "rpk topic create b \\\n  -r \"$REPLICAS\"", true),
        (counted, "echo $REPLICAS", false),
        (counted, "make() { rpk topic create a -r $1; }\nmake $REPLICAS", true),
        ("# --topic a\nREPLICAS=$1", "", true),
    ] {
        let text = format!("{assignment}\n{rest}");
        assert_eq!(!super::statements::scan(&text).is_empty(), is_statement, "{text}");
    }
}

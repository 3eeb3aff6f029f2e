//! Placeholders of the form `${NAME}`, which represent values that are only known on the real host.

use faultline_shell::is_name_char;

/// Returns the placeholder for `name`, without characters that are special to `sed` or in a list.
pub(crate) fn open(name: &str) -> String {
    let name: String = name.chars().filter(|c| is_name_char(*c)).take(40).collect();
    let start = if name.starts_with(|c: char| c.is_ascii_alphabetic()) { "" } else { "ARGUMENT_" };
    format!("${{{start}{name}}}")
}

/// Returns whether a value starts with the placeholder for an argument of the script.
pub(super) fn is_argument(value: &str) -> bool {
    value.starts_with("${ARGUMENT_")
}

/// Returns whether a value is a single placeholder, about which nothing is known.
pub(crate) fn is_placeholder(value: &str) -> bool {
    value.strip_prefix("${").and_then(|rest| rest.strip_suffix('}')).is_some_and(|name| name.chars().all(is_name_char))
}

//! Runs a script with bash, in a temporary directory that stands for the root of the file system.

use std::collections::BTreeMap;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Stdio};
use std::{env, fs};

use super::script::{ORIGINAL, SETTINGS, Script};
use crate::common::{test_dir, write};

/// The value of each of the [`SETTINGS`].
pub(super) type Values = [&'static str; SETTINGS.len()];

/// Stands for `kafka-server-start.sh`, and records the file followed by the overrides.
const SERVER: &str = r#"#!/bin/sh
cat "$1" > "$HOME/effective" || exit 1
shift
for argument; do
  [ "$argument" = --override ] || printf '\n%s\n' "${argument#--override=}" >> "$HOME/effective"
done
"#;

/// Returns the name of a missing prerequisite.
pub(super) fn missing_prerequisite() -> Option<&'static str> {
    let prints = |program: &str, text: &str| {
        let output = Command::new(program).arg("--version").output();
        output.is_ok_and(|output| String::from_utf8_lossy(&output.stdout).contains(text))
    };
    // The forms do not quote their paths, so a space could direct a command to another directory.
    let is_plain = |path: &str| path.chars().all(|c| c.is_ascii_alphanumeric() || "/._-".contains(c));

    if !prints("bash", "GNU bash") || prints("bash", "version 3.") {
        Some("bash 4 or later")
    } else if !prints("sed", "(GNU sed)") {
        Some("GNU sed")
    } else if !env::temp_dir().to_str().is_some_and(|path| path.starts_with('/') && is_plain(path)) {
        Some("a temporary directory with a plain absolute path")
    } else {
        None
    }
}

/// Returns the optional programs of the forms that are not installed.
pub(super) fn absent_programs() -> Vec<&'static str> {
    let path = env::var_os("PATH").unwrap_or_default();
    let is_installed = |program: &str| env::split_paths(&path).any(|directory| directory.join(program).is_file());
    ["awk", "envsubst", "find", "perl", "python3", "xargs"].into_iter().filter(|name| !is_installed(name)).collect()
}

/// Returns the settings with which the script starts the broker. `None` if it starts none, or Kafka would refuse them.
pub(super) fn run(script: &Script) -> Option<Values> {
    let directory = test_dir();
    let root = directory.path();
    for name in ["tmp", "etc/kafka"] {
        fs::create_dir_all(root.join(name)).unwrap();
    }
    write(root, ORIGINAL.trim_start_matches('/'), &script.original);
    write(root, "opt/kafka/config/log4j.properties", "log4j.rootLogger=INFO, stdout\n");
    write(root, "start.sh", script.text(root.to_str().unwrap(), ""));
    write_executable(root, "opt/kafka/bin/kafka-server-start.sh", SERVER);
    for (name, content) in &script.host_files {
        write_executable(root, &format!("srv/host/{name}"), content);
    }

    let mut bash = Command::new("bash");
    bash.arg("start.sh").current_dir(root).env_clear().envs(script.environment.iter().cloned());
    bash.env("PATH", env::var_os("PATH").unwrap_or_default()).env("HOME", root).env("TMPDIR", root.join("tmp"));
    let status = bash.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).status().unwrap();
    if !status.success() {
        return None;
    }
    values(&fs::read_to_string(root.join("effective")).unwrap())
}

/// Writes a file through a child process. A file that this process had open for writing could be inherited by another
/// test's child for a moment, and could not be executed then (`ETXTBSY`).
fn write_executable(root: &Path, name: &str, content: &str) {
    write(root, "content", content);
    fs::set_permissions(root.join("content"), fs::Permissions::from_mode(0o755)).unwrap();
    fs::create_dir_all(root.join(name).parent().unwrap()).unwrap();
    assert!(Command::new("cp").args(["content", name]).current_dir(root).status().unwrap().success());
}

/// Reads the settings as `java.util.Properties` does. `None` if one is invalid, or is required and missing.
pub(super) fn values(text: &str) -> Option<Values> {
    const SEPARATORS: [char; 3] = ['=', ':', ' '];
    let pairs = text.lines().filter_map(|line| line.trim().split_once(SEPARATORS));
    let properties = BTreeMap::from_iter(pairs.map(|(key, value)| (key, value.trim_start_matches(SEPARATORS))));

    let mut values = Values::default();
    for (value, setting) in values.iter_mut().zip(&SETTINGS) {
        let stated = properties.get(setting.key).copied().or(setting.default)?;
        *value = setting.values.iter().find(|valid| **valid == stated)?;
    }
    Some(values)
}

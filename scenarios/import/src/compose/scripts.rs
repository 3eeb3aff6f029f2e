//! Converts scripts that start a cluster with `docker run` or `kubectl apply` to the equivalent Compose file or
//! manifests.

use faultline_experiments::containers_started;
use serde_json::{Value, json};

use crate::container::images::Image;
use crate::container::programs;

/// Flags of `docker run` and `docker service create` that have no value.
const PLAIN: &[&str] = &[
    "--detach",
    "--init",
    "--interactive",
    "--no-healthcheck",
    "--no-resolve-image",
    "--oom-kill-disable",
    "--privileged",
    "--publish-all",
    "--quiet",
    "--read-only",
    "--rm",
    "--tty",
    "--with-registry-auth",
];

/// Converts a script to manifests or a Compose file. Returns `None` if it starts no server.
pub(crate) fn as_description(text: &str) -> Option<String> {
    as_manifests(text).or_else(|| as_compose(text))
}

/// Returns the here-documents piped to Kubernetes, at their original line numbers, if they include a `Kafka` resource.
fn as_manifests(text: &str) -> Option<String> {
    let mut manifests = String::new();
    let mut end = None;
    for line in text.lines() {
        match (end, line.split_once("<<")) {
            (Some(word), _) if line.trim() == word => end = None,
            (Some(_), _) => manifests.push_str(line),
            (None, Some((_, rest))) if line.split_whitespace().any(|word| matches!(word, "kubectl" | "oc")) => {
                end = rest.split(|c: char| !c.is_alphanumeric() && c != '_').find(|word| !word.is_empty());
                manifests.push_str("---");
            }
            (None, _) => {}
        }
        manifests.push('\n');
    }
    manifests.lines().any(|line| line.trim() == "kind: Kafka").then_some(manifests)
}

/// Returns the equivalent Compose file, with each service on the line of its `run` command. Returns `None` if no server
/// is started.
fn as_compose(text: &str) -> Option<String> {
    if !["docker", "podman", "nerdctl"].iter().any(|program| text.contains(program)) {
        return None;
    }

    let (started, _) = containers_started(text);
    let services: Vec<(usize, String, Value)> = started
        .iter()
        .filter_map(|(line, words)| service(words).map(|(name, service)| (*line, name, service)))
        .collect();

    let mut compose = "{\"services\": {".to_owned();
    let mut line = 1;
    for (index, (at, name, service)) in services.iter().enumerate() {
        if index > 0 {
            compose.push(',');
        }
        compose.push_str(&"\n".repeat(at.saturating_sub(line)));
        compose.push_str(&format!("{}: {service}", json!(name)));
        line = line.max(*at);
    }
    compose.push_str("}}");

    let is_server = |(_, _, service): &(usize, String, Value)| {
        let image = Image::new(service["image"].as_str().unwrap_or_default().to_owned());
        let is_own = image.is_own() && programs::is_broker(image.program());
        image.is_kafka() || image.is_apache_kafka() || image.is_zookeeper() || image.is_whole() || is_own
    };
    services.iter().any(is_server).then_some(compose)
}

/// Whether a script does nothing to the cluster after starting it.
pub(crate) fn only_starts(text: &str) -> bool {
    let (started, last) = containers_started(text);
    last == 0 && as_manifests(text).is_some() || started.iter().any(|(line, _)| *line >= last)
}

/// Converts `run [FLAGS] IMAGE [COMMAND]` to a service name and definition.
fn service(words: &[String]) -> Option<(String, Value)> {
    let verb = words.iter().position(|word| matches!(word.as_str(), "run" | "create"))?;
    let mut rest =
        words[verb + 1..].iter().map(String::as_str).take_while(|word| !matches!(*word, ">" | "<<")).peekable();
    let mut name = None;
    let mut service = json!({ "environment": [], "volumes": [], "env_file": [] });
    while let Some(flag) = rest.next_if(|word| word.starts_with('-')) {
        let is_plain =
            PLAIN.contains(&flag) || !flag.starts_with("--") && flag[1..].chars().all(|c| "ditPq".contains(c));
        let (flag, value) = match flag.split_once('=') {
            Some((flag, value)) => (flag, value),
            None if is_plain => continue,
            None => (flag, rest.next()?),
        };
        let list = match flag {
            "-e" | "--env" => "environment",
            "-v" | "--volume" => "volumes",
            "--env-file" => "env_file",
            _ => "",
        };
        match (flag, service[list].as_array_mut()) {
            (_, Some(list)) => list.push(json!(value)),
            ("--name", _) => name = Some(value.to_owned()),
            ("-h" | "--hostname", _) => service["hostname"] = json!(value),
            ("--network" | "--net", _) if value == "host" => service["network_mode"] = json!(value),
            ("--entrypoint", _) => service["entrypoint"] = json!(value),
            ("--replicas", _) => service["scale"] = json!(value),
            _ => {}
        }
    }

    let image = rest.next()?;
    service["image"] = json!(image);
    // Compose would fill in the variables, which are those of the container's shell.
    let command: Vec<String> = rest.map(|word| word.replace('$', "$$")).collect();
    if !command.is_empty() {
        service["command"] = json!(command);
    }
    let name = name.unwrap_or_else(|| Image::new(image.to_owned()).program().to_owned());
    Some((name, service))
}

#[test]
fn a_list_may_name_what_is_started() {
    let script = "#!/bin/bash\nnames=(a b)\nfor i in \"${!names[@]}\"; do\n  docker run -d --name \"${names[$i]}\" -e ID=$i own/kafka:2.8.1\ndone\n";
    let compose = as_compose(script).unwrap_or_default();
    for part in ["\"a\": ", "\"b\": ", "ID=1"] {
        assert!(compose.contains(part), "{compose}");
    }
}

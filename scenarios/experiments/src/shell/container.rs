//! `docker`, `podman` and `docker compose`.

use faultline_scenario::fault::Fault;
use faultline_types::time::Span;

use super::command::{operands, option, word_after};
use super::process::{down, signalled, up};
use super::{Done, Refusal, Result, Shell};
use crate::step::{NO_HOST, NO_PROCESS, TargetSelector};
use crate::timeline::Effect;
use crate::units::seconds;

/// Default time between SIGTERM and SIGKILL for `docker stop`.
const GRACE: Span = Span::from_secs(10);

/// Simulates a container command.
pub(super) fn run(shell: &mut Shell, line: usize, name: &str, words: &[String]) -> Result {
    let with_value = [
        "-f",
        "--file",
        "-p",
        "--project-name",
        "-t",
        "--time",
        "--timeout",
        "-s",
        "--signal",
        "-H",
        "--host",
        "--scale",
        "--context",
        "--ip",
        "--alias",
    ];
    // `-f` takes a file name for compose, and no value otherwise.
    let is_compose = name == "docker-compose" || words.first().is_some_and(|word| word == "compose");
    let with_value = if is_compose { &with_value[..] } else { &with_value[1..] };
    let mut operands = operands(words, with_value).into_iter().peekable();
    let compose = name == "docker-compose" || operands.next_if_eq(&"compose").is_some();
    operands.next_if_eq(&"container");
    let verb = operands.next().unwrap_or_default();
    let rest: Vec<String> = operands.map(str::to_owned).collect();
    if verb == "network" {
        return network(shell, line, &rest);
    }
    if verb == "run" || (verb == "service" || verb == "create") && words.iter().any(|word| word == "create") {
        shell.started.push((line, words.to_vec()));
    }
    if verb == "run" {
        return helper(shell, line, words);
    }
    if !["pause", "unpause", "stop", "start", "restart", "kill", "rm", "up", "down"].contains(&verb) {
        let known = [
            "ps", "logs", "inspect", "exec", "run", "build", "pull", "cp", "images", "network", "volume", "pause",
            "unpause", "stop", "start", "restart", "kill", "rm", "up", "down", "top", "stats", "info", "version",
            "wait", "update", "login", "push", "tag", "create", "config", "port", "events", "service", "swarm", "node",
            "stack", "system", "image", "volumes", "rmi", "attach", "commit", "diff", "export", "import", "load",
            "save", "search", "rename", "history", "context", "buildx", "plugin", "secret", "",
        ];
        return match known.contains(&verb) || verb.contains('$') {
            true => Ok(Done::Aside),
            false => {
                Err(format!("{name} has no command `{verb}`{}", faultline_scenario::nearest::hint(verb, known)).into())
            }
        };
    }
    let grace = match option(words, &["-t", "--time", "--timeout"]) {
        Some(text) => seconds(text).ok_or_else(|| format!("`{text}` is not a number of seconds"))?,
        None => GRACE,
    };
    if rest.is_empty() {
        // Without a service name, compose starts or stops the whole cluster, which is not a fault.
        return if compose { Ok(Done::Aside) } else { Err(format!("`{name} {verb}` needs a container name").into()) };
    }
    for name in rest {
        let selector = TargetSelector::named(super::process::resolve_target(&name));
        let effect = |fault| Effect { fault, whom: selector.clone(), toward: TargetSelector::default() };
        match verb {
            "pause" => {
                signalled(shell, line, selector, "STOP", false)?;
            }
            "unpause" => {
                signalled(shell, line, selector, "CONT", false)?;
            }
            "kill" => {
                let signal =
                    option(words, &["-s", "--signal"]).unwrap_or("KILL").trim_start_matches("SIG").to_uppercase();
                signalled(shell, line, selector, &signal, false)?;
            }
            "rm" | "down" => down(shell, line, effect(Fault::LoseDisk { process: NO_PROCESS }), false),
            "stop" => down(shell, line, effect(Fault::Stop { process: NO_PROCESS, grace }), false),
            "restart" => {
                let fault = Fault::Restart { process: NO_PROCESS, grace, delay: Span::ZERO };
                shell.timeline.once(effect(fault), grace, line);
            }
            _ => up(shell, line, &selector),
        }
    }
    Ok(Done::Taken)
}

/// Simulates `docker network disconnect NETWORK CONTAINER` and `connect`.
fn network(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    let (Some(verb), Some(container)) = (words.first(), words.get(2)) else { return Ok(Done::Aside) };
    let selector = TargetSelector::named(super::process::resolve_target(container));
    let state = format!("link:{container}");
    match verb.as_str() {
        "disconnect" => {
            let effect =
                Effect { fault: Fault::LinkDown { host: NO_HOST }, whom: selector, toward: TargetSelector::default() };
            shell.timeline.set(&state, vec![effect], line);
        }
        "connect" => shell.timeline.set(&state, Vec::new(), line),
        _ => return Ok(Done::Aside),
    }
    Ok(Done::Taken)
}

/// Returns whether an option of `docker run` takes no value.
fn is_switch(word: &str) -> bool {
    let long = ["--rm", "--detach", "--interactive", "--tty", "--privileged", "--init", "--read-only", "--quiet"];
    let letters = word.strip_prefix('-').filter(|letters| !letters.starts_with('-'));
    long.contains(&word)
        || letters.is_some_and(|letters| !letters.is_empty() && letters.chars().all(|c| "ditPq".contains(c)))
}

/// Returns the index of the image name in a `docker run` command.
fn image(words: &[String]) -> Option<usize> {
    let mut at = words.iter().position(|word| word == "run")? + 1;
    while let Some(word) = words.get(at).filter(|word| word.starts_with('-')) {
        at += if is_switch(word) || word.contains('=') { 1 } else { 2 };
    }
    (at < words.len()).then_some(at)
}

/// Simulates a helper container, such as `docker run --net container:kafka1 IMAGE tc ...`.
fn helper(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    let network = option(words, &["--net", "--network"]).and_then(|network| network.strip_prefix("container:"));
    if let Some(image) = image(words).filter(|at| words[*at].contains("pumba")) {
        let typed = &words[image + 1..];
        let typed = typed.strip_prefix(&["pumba".to_owned()]).unwrap_or(typed);
        let now = shell.timeline.now;
        let done = super::tools::pumba(shell, line, typed);
        // A detached container does not block the script.
        if words[..image].iter().any(|word| is_switch(word) && (word == "--detach" || word.contains('d'))) {
            shell.timeline.now = now;
        }
        return done;
    }
    // A helper container may run a Toxiproxy client.
    let asks = words.iter().position(|word| matches!(word.as_str(), "curl" | "toxiproxy-cli"));
    if let Some(asks) = asks.filter(|_| words.iter().any(|word| word.contains("/proxies") || word == "toxic")) {
        return shell.command(line, &words[asks..]);
    }
    let command = words.iter().position(|word| matches!(word.as_str(), "tc" | "iptables" | "ip"));
    let (Some(network), Some(command)) = (network, command) else { return Ok(Done::Aside) };
    let before = std::mem::replace(&mut shell.here, network.to_owned());
    let done = match word_after(words, "-c") {
        Some(text) => shell.run_text(text, line).map(|()| Done::Aside).map_err(Refusal::from),
        None => shell.command(line, &words[command..]),
    };
    shell.here = before;
    done
}

//! `kubectl`.

use faultline_scenario::fault::Fault;
use faultline_types::time::Span;

use super::command::{operands, option};
use super::process::{down, up};
use super::{Done, Refusal, Result, Shell, manifest};
use crate::role_names::is_server_name;
use crate::step::{NO_PROCESS, TargetSelector};
use crate::timeline::Effect;
use crate::units::seconds;

/// Default time between SIGTERM and SIGKILL (`terminationGracePeriodSeconds`).
const GRACE: Span = Span::from_secs(30);

/// Simulates a `kubectl` command.
pub(super) fn run(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    let with_value = [
        "-n",
        "--namespace",
        "-l",
        "--selector",
        "--context",
        "--kubeconfig",
        "-f",
        "--filename",
        "-o",
        "--output",
        "-c",
        "--container",
        "--grace-period",
        "--timeout",
        "--replicas",
        "--field-selector",
        "-p",
        "--patch",
        "--type",
    ];
    let found = operands(words, &with_value);
    let (verb, rest) = found.split_first().map_or(("", &[][..]), |(verb, rest)| (*verb, rest));
    match verb {
        "delete" => delete(shell, line, words, rest),
        "drain" => {
            let node = rest.first().ok_or("`kubectl drain` needs a node name")?;
            let selector = TargetSelector::named(format!("node/{node}"));
            let fault = Fault::Stop { process: NO_PROCESS, grace: GRACE };
            shell.differs(
                "the pods stay down until `uncordon`, as if bound to the node's disk; other pods would be \
                 rescheduled",
            );
            down(shell, line, Effect { fault, whom: selector, toward: TargetSelector::default() }, false);
            Ok(Done::Taken)
        }
        "uncordon" => {
            let node = rest.first().ok_or("`kubectl uncordon` needs a node name")?;
            up(shell, line, &TargetSelector::named(format!("node/{node}")));
            Ok(Done::Taken)
        }
        "cordon" | "taint" => Err(Refusal::unmodelled(
            "this only keeps new pods off the node and does not affect running ones; use `stop` for a pod that \
             cannot be scheduled",
        )),
        "scale" => scale(shell, line, words, rest),
        "rollout" if rest.first() == Some(&"restart") => {
            let selector = TargetSelector::named(rest.get(1..).unwrap_or_default().join("/"));
            let fault = Fault::Restart { process: NO_PROCESS, grace: GRACE, delay: Span::ZERO };
            shell.differs(
                "all pods restart at once rather than one by one; set `every: 1m` in the scenario file to \
                 stagger them",
            );
            shell.timeline.once(Effect { fault, whom: selector, toward: TargetSelector::default() }, GRACE, line);
            Ok(Done::Taken)
        }
        "apply" | "create" | "replace" => manifest::apply(shell, line, words),
        "run" => {
            shell.own_pods.extend(rest.first().map(|name| (*name).to_owned()));
            Ok(Done::Aside)
        }
        "patch" | "set" if words.iter().any(|word| word.contains("containers") || word == "image" || word == "env") => {
            let why = "the pods restart with other containers, whose behaviour is unknown; use `restart` to simulate only \
                 the restart";
            Err(Refusal::unmodelled(why))
        }
        _ => Ok(Done::Aside),
    }
}

/// Returns the pods that a command selects, by name or by label.
fn pods(words: &[String], names: &[&str]) -> TargetSelector {
    if let Some(labels) = option(words, &["-l", "--selector"]) {
        return TargetSelector::named(labels);
    }
    TargetSelector { names: names.iter().map(|name| pod(name)).collect(), ..TargetSelector::default() }
}

/// Returns the target name for a pod, given its name or the command that finds it.
pub(super) fn pod(name: &str) -> String {
    let name = name.strip_prefix("pod/").unwrap_or(name);
    let found = super::leader::holder(name).or_else(|| super::process::owner(name));
    let found = found.or_else(|| super::process::listed(name));
    found.unwrap_or_else(|| format!("pod/{name}"))
}

fn delete(shell: &mut Shell, line: usize, words: &[String], rest: &[&str]) -> Result {
    if let Some(done) = manifest::delete(shell, line, words, rest) {
        return done;
    }
    let Some((kind, names)) = rest.split_first() else { return Ok(Done::Aside) };
    let (kind, names) = match kind.split_once('/') {
        // The output of `$(kubectl get pods -o name)` includes the kind.
        _ if kind.starts_with('$') => ("pod", rest.to_vec()),
        Some((kind, name)) => (kind, vec![name]),
        None => (*kind, names.to_vec()),
    };
    match kind {
        "pod" | "pods" | "po" => {}
        "node" | "nodes" => {
            return Err(Refusal::unmodelled("this only removes the Node object; its pods keep running"));
        }
        _ => return Ok(Done::Aside),
    }
    let grace = match option(words, &["--grace-period"]) {
        Some("-1") => GRACE,
        Some(text) => seconds(text).ok_or_else(|| format!("`--grace-period {text}`: expected seconds"))?,
        None => GRACE,
    };
    let force = words.iter().any(|word| word == "--force" || word == "--now")
        && option(words, &["--grace-period"]) != Some("-1");
    if names.is_empty() && option(words, &["-l", "--selector"]).is_none() {
        let all = words.iter().any(|word| word == "--all");
        if !all {
            return Err("`kubectl delete pod` needs a pod name or a selector such as `-l app=kafka`".into());
        }
    }
    // `--ignore-not-found` suggests that the command only removes leftovers of an earlier run.
    let is_clean_up = words.iter().any(|word| word.starts_with("--ignore-not-found"));
    let is_own = |name: &&str| shell.own_pods.contains(*name) || is_clean_up && !is_server_name(name);
    if !names.is_empty() && names.iter().all(is_own) {
        return Ok(Done::Aside);
    }
    let selector = pods(words, &names);
    let effect = |fault| Effect { fault, whom: selector, toward: TargetSelector::default() };
    if grace == Span::ZERO || (force && option(words, &["--grace-period"]).is_none()) {
        down(shell, line, effect(Fault::Kill { process: NO_PROCESS }), true);
    } else {
        let fault = Fault::Restart { process: NO_PROCESS, grace, delay: Span::ZERO };
        shell.timeline.once(effect(fault), grace, line);
    }
    Ok(Done::Taken)
}

fn scale(shell: &mut Shell, line: usize, words: &[String], rest: &[&str]) -> Result {
    let replicas = option(words, &["--replicas"]).ok_or("`kubectl scale` needs `--replicas=N`")?;
    let name = rest.last().copied().unwrap_or_default();
    let selector = TargetSelector::named(name.rsplit('/').next().unwrap_or_default());
    match replicas {
        "0" => {
            let fault = Fault::Stop { process: NO_PROCESS, grace: GRACE };
            down(shell, line, Effect { fault, whom: selector, toward: TargetSelector::default() }, false);
        }
        _ => up(shell, line, &selector),
    }
    Ok(Done::Taken)
}

//! Kubernetes objects that a script applies and deletes: Chaos Mesh resources and network policies.

use faultline_scenario::fault::{Fault, Mode, Route};
use faultline_scenario::limits;
use faultline_scenario::yaml::node::Node;
use faultline_types::time::Span;

use super::command::{option, word_after};
use super::{Done, Refusal, Result, Shell};
use crate::chaos_mesh;
use crate::document::{self, Source, items, list};
use crate::step::{TargetSelector, Verdict};
use crate::timeline::Effect;

/// Maximum size of a file written by the script that is tracked, in bytes.
const MAX_WRITTEN: usize = 20_000;
/// API groups whose objects must be imported from their own files.
const OTHERS: &[&str] = &["litmuschaos.io", "chaosblade.io"];

/// Returns the manifest of a command: a here-document, a file that the script wrote, or a neighbouring file.
fn text(shell: &mut Shell, words: &[String]) -> Option<String> {
    let file = || option(words, &["-f", "--filename"]);
    let applied = word_after(words, "<<").map(|text| shell.expand_known(text));
    let sibling = || shell.scripts.get(file()?.rsplit('/').next()?);
    applied.or_else(|| shell.written.get(file()?).or_else(sibling).cloned())
}

/// Records the contents of the file that `cat > FILE <<END` writes.
pub(super) fn write(shell: &mut Shell, words: &[String]) {
    if let (Some("cat"), Some(file), Some(text)) =
        (words.first().map(String::as_str), word_after(words, ">"), word_after(words, "<<"))
    {
        if text.len() > MAX_WRITTEN {
            return shell
                .warn(limits::reached(format_args!("`{file}` is longer than {MAX_WRITTEN} bytes and is not read")));
        }
        let text = shell.expand_known(text);
        shell.written.insert(file.to_owned(), text);
    }
}

/// Simulates `kubectl apply`.
pub(super) fn apply(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    let Some(text) = text(shell, words) else {
        return match option(words, &["-f", "--filename"]) {
            Some(file) if file != "-" && !file.starts_with("http") => {
                Err(Refusal::unmodelled(format!("the objects are defined in `{file}`; import that file too")))
            }
            _ => Ok(Done::Aside),
        };
    };
    if OTHERS.iter().any(|group| text.contains(group)) {
        let why = "this object cannot be read from inside a script; move it to its own file and import that";
        return Err(Refusal::unmodelled(why));
    }
    if text.contains("kind: Pod")
        && let Ok(made) = document::documents(&text)
    {
        let made = made.iter().filter(|object| object.text("kind") == Some("Pod"));
        shell.own_pods.extend(made.map(|pod| name(pod).to_owned()));
    }
    let mut done = Done::Aside;
    for object in objects(&text)? {
        let state = state(object.text("kind").unwrap_or_default(), name(&object));
        let is_policy = object.text("kind") == Some("NetworkPolicy");
        if is_policy {
            let effects = policy(&object)?;
            if !effects.is_empty() {
                shell.differs(
                    "established connections survive, as with Calico and Antrea; set `mode: silent` for a \
                     network plugin that also drops them",
                );
                done = Done::Taken;
            }
            shell.timeline.set(&state, effects, line);
        } else if object.text("apiVersion").is_some_and(|version| version.starts_with("chaos-mesh.org/"))
            && chaos(shell, line, &text, &object, &state)?
        {
            done = Done::Taken;
        }
    }
    Ok(done)
}

/// Simulates `kubectl delete` of applied objects. Returns `None` for other objects.
pub(super) fn delete(shell: &mut Shell, line: usize, words: &[String], operands: &[&str]) -> Option<Result> {
    let gone: Vec<String> = match operands.split_first() {
        None => {
            let text = text(shell, words)?;
            let objects = objects(&text).ok()?;
            objects.iter().map(|object| state(object.text("kind").unwrap_or_default(), name(object))).collect()
        }
        Some((kinds, names)) => {
            let all = |kind: &str| match (kind.split_once('/'), names.is_empty()) {
                (Some((kind, name)), _) => vec![state(kind, name)],
                (None, true) => vec![state(kind, "")],
                (None, false) => names.iter().map(|name| state(kind, name)).collect(),
            };
            kinds.split(',').flat_map(all).collect()
        }
    };
    let ended: Vec<String> = gone.iter().flat_map(|state| shell.timeline.states(state)).collect();
    ended.iter().for_each(|state| shell.timeline.set(state, Vec::new(), line));
    (!ended.is_empty()).then_some(Ok(Done::Taken))
}

/// Parses a manifest, if it may contain an object that injects a fault.
fn objects(text: &str) -> Result<Vec<Node>> {
    if !text.contains("chaos-mesh.org/") && !text.contains("NetworkPolicy") {
        return Ok(Vec::new());
    }
    document::documents(text)
        .map_err(|problem| format!("line {} of the manifest: {}", problem.line, problem.text).into())
}

fn name(object: &Node) -> &str {
    object.get("metadata").and_then(|metadata| metadata.text("name")).unwrap_or_default()
}

/// Returns an object's key in the timeline, or the prefix for all objects of the kind if `name` is empty.
fn state(kind: &str, name: &str) -> String {
    let kind = kind.split('.').next().unwrap_or_default().to_lowercase();
    let kind = match kind.as_str() {
        "netpol" | "networkpolicies" => "networkpolicy",
        "schedules" => "schedule",
        "workflows" => "workflow",
        other => other,
    };
    if name.is_empty() { format!("object:{kind}/") } else { format!("object:{kind}/{name}/") }
}

/// Applies a Chaos Mesh object, and returns whether it injects a fault.
fn chaos(shell: &mut Shell, line: usize, text: &str, object: &Node, state: &str) -> Result<bool> {
    let mut source = Source::new(text);
    source.tracks_deletion = true;
    chaos_mesh::object(&mut source, object);
    let mut refused = None;
    for step in source.steps {
        step.remarks.into_iter().for_each(|remark| shell.remark(remark.severity, remark.text));
        match step.verdict {
            Verdict::Refused(why) => refused = Some(why),
            Verdict::Differs(how) => shell.differs(how),
            Verdict::Taken | Verdict::Aside => {}
        }
    }
    if let (true, Some(why)) = (source.hits.is_empty(), refused) {
        return Err(Refusal::unmodelled(why));
    }
    let begin = shell.timeline.now;
    for (index, hit) in source.hits.iter().enumerate() {
        shell.timeline.now = begin + hit.at;
        let effect = Effect { fault: hit.fault.clone(), whom: hit.whom.clone(), toward: hit.toward.clone() };
        match hit.until {
            Some(until) if until == hit.at => shell.timeline.once(effect, Span::ZERO, line),
            until => {
                let state = format!("{state}{index}");
                shell.timeline.set(&state, vec![effect], line);
                until.into_iter().for_each(|until| shell.timeline.ends(&state, begin + until));
            }
        }
    }
    shell.timeline.now = begin;
    Ok(!source.hits.is_empty())
}

/// Returns the network partitions that a NetworkPolicy causes by denying all ingress or all egress.
fn policy(object: &Node) -> Result<Vec<Effect>> {
    let spec = object.get("spec").ok_or("the NetworkPolicy has no `spec`")?;
    let pods = pods(spec.get("podSelector"))?;
    let types = list(spec.get("policyTypes"));
    let is_meant = |kind: &str, field: &str| match types.is_empty() {
        true => kind == "Ingress" || spec.get(field).is_some(),
        false => types.contains(&kind),
    };
    let cut = || Fault::Cut { route: Route::default(), mode: Mode::NewOnly };
    let mut effects = Vec::new();
    if is_meant("Ingress", "ingress") && is_closed(spec.get("ingress"), "from")? {
        effects.push(Effect { fault: cut(), whom: TargetSelector::default(), toward: pods.clone() });
    }
    // If all pods deny ingress, denying egress adds nothing.
    let is_enough = pods.names.is_empty() && !effects.is_empty();
    if !is_enough && is_meant("Egress", "egress") && is_closed(spec.get("egress"), "to")? {
        effects.push(Effect { fault: cut(), whom: pods, toward: TargetSelector::default() });
    }
    Ok(effects)
}

fn pods(selector: Option<&Node>) -> Result<TargetSelector> {
    let labels = selector.and_then(|selector| selector.get("matchLabels")).map(Node::entries).unwrap_or_default();
    let labels = labels.iter().map(|(key, value)| format!("{}={}", key.name, value.scalar().unwrap_or_default()));
    let labels = labels.collect::<Vec<_>>().join(",");
    let mut names = vec![labels];
    for expression in items(selector.and_then(|selector| selector.get("matchExpressions"))) {
        let key = expression.text("key").unwrap_or_default();
        let values = list(expression.get("values"));
        if expression.text("operator") != Some("In") || names.len() > 1 {
            return Err(Refusal::unmodelled("only one `matchExpressions` entry, with `operator: In`, is supported"));
        }
        let with = |value: &&str| format!("{},{key}={value}", names[0]).trim_start_matches(',').to_owned();
        names = values.iter().map(with).collect();
    }
    names.retain(|name| !name.is_empty());
    Ok(TargetSelector { names, ..TargetSelector::default() })
}

/// Returns whether the rules allow no traffic other than DNS.
fn is_closed(rules: Option<&Node>, side: &str) -> Result<bool> {
    for rule in items(rules) {
        if rule.get("action").is_some() {
            return Err(format!(
                "a NetworkPolicy has no field `action`: its rules list the allowed traffic. Use `{}: []` to \
                 deny all",
                if side == "from" { "ingress" } else { "egress" }
            )
            .into());
        }
        let ports = items(rule.get("ports"));
        let peers = items(rule.get(side));
        let mut words = Vec::new();
        peers.iter().for_each(|peer| peer.scalars(&mut words));
        let is_for_names = !ports.is_empty() && ports.iter().all(|port| port.text("port") == Some("53"));
        if is_for_names || words.iter().any(|word| word.contains("dns")) {
            continue;
        }
        if ports.is_empty() && peers.is_empty() {
            return Ok(false);
        }
        return Err(Refusal::unmodelled(
            "this NetworkPolicy allows some traffic, which is not supported; describe the partition as a `cut` \
             in the scenario file",
        ));
    }
    Ok(true)
}

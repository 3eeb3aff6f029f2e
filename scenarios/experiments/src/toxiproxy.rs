//! Imports Toxiproxy toxics from its command line, its HTTP API and proxy definition files.
//!
//! A proxy sits between a server's port and its clients. The proxy's name identifies the server.

use faultline_scenario::fault::{Fault, Mode, Ports, Route};
use faultline_scenario::nearest::hint;
use faultline_scenario::netem::Netem;
use faultline_scenario::yaml::node::Node;
use faultline_types::time::Span;

use super::action::{Refusal, ToolAction};
use super::blade::flags;
use super::document::{self, Source, items};
use super::role_names::is_server_name;
use super::step::{Experiment, TargetSelector, Verdict};
use super::{Given, Problem, ports};

const TYPES: &[&str] = &["latency", "bandwidth", "slow_close", "timeout", "reset_peer", "slicer", "limit_data"];

/// Returns the name of the server behind a proxy. That is the proxy's name, or the upstream host if only the host looks
/// like a server.
pub(super) fn server(proxy: &str, upstream: &str) -> String {
    let (host, _) = upstream.rsplit_once(':').unwrap_or((upstream, ""));
    if !is_server_name(proxy) && is_server_name(host) { host.to_owned() } else { proxy.to_owned() }
}

/// Translates a toxic. `attribute` looks up its attributes.
///
/// # Errors
/// The toxic does not exist or is not simulated.
pub(super) fn toxic(
    kind: &str,
    upstream: bool,
    proxy: &str,
    attribute: impl Fn(&str) -> Option<u64>,
) -> Result<ToolAction, Refusal> {
    let server = TargetSelector::named(proxy);
    let mut ports = Vec::new();
    // A proxy covers one port, which is inferred from the kind of server in its name.
    let port =
        if proxy.to_lowercase().contains("zoo") || proxy.to_lowercase().starts_with("zk") { "2181" } else { "9092" };
    ports::read(port, &mut ports).map_err(Refusal::unmodelled)?;
    let ports =
        if upstream { Ports { dst: ports, ..Ports::default() } } else { Ports { src: ports, ..Ports::default() } };
    let route = Route { ports, ..Route::default() };
    let on = |fault| {
        if upstream {
            ToolAction::on(fault, TargetSelector::default(), server.clone())
        } else {
            ToolAction::one(fault, server.clone())
        }
    };
    let ms = |name| Span::from_ms(attribute(name).unwrap_or(0).min(1_000_000_000));
    match kind {
        "latency" => {
            let netem = Netem { delay: ms("latency"), jitter: ms("jitter"), keep_order: true, ..Netem::default() };
            if netem.delay == Span::ZERO && netem.jitter == Span::ZERO {
                return Err("`latency` without the attribute `latency` does nothing".into());
            }
            Ok(on(Fault::Impair { route, netem }))
        }
        "bandwidth" => {
            let rate = attribute("rate").filter(|rate| *rate > 0).and_then(|rate| rate.checked_mul(8_000));
            let rate = rate.ok_or("`bandwidth` needs the attribute `rate` in KB/s")?;
            Ok(on(Fault::Impair { route, netem: Netem { rate: Some(rate), ..Netem::default() } }))
        }
        "timeout" => {
            Ok(on(Fault::cut(route)).differs("data in flight arrives after the cut, whereas toxiproxy discards it"))
        }
        "reset_peer" => Ok(on(Fault::Cut { route, mode: Mode::Reset })),
        "slow_close" | "slicer" | "limit_data" => Err(Refusal::unmodelled(format!(
            "`{kind}` acts on parts of a stream, which the simulated TCP does not model"
        ))),
        other => Err(format!("toxiproxy has no toxic `{other}`{}", hint(other, TYPES.iter().copied())).into()),
    }
}

/// Translates a disabled proxy, which refuses new connections and closes existing ones.
pub(super) fn down(proxy: &str) -> ToolAction {
    let port = if proxy.to_lowercase().contains("zoo") || proxy.to_lowercase().starts_with("zk") { 2181 } else { 9092 };
    let route =
        Route { ports: ports::both(vec![faultline_types::id::Port(port)]), both_ways: true, ..Route::default() };
    ToolAction::one(Fault::Cut { route, mode: Mode::Reset }, TargetSelector::named(proxy))
}

/// A parsed `toxiproxy-cli` command.
pub(super) enum Command {
    /// Adds the named toxic, or disables a proxy.
    Begin(String, ToolAction),
    /// Removes the named toxic or, without a name, all toxics of the proxy.
    End(String),
    /// Disables or enables a proxy.
    Toggle(String),
    Aside,
}

/// Parses a command line.
///
/// # Errors
/// The tool rejects the command, or it is not simulated.
pub(super) fn command(words: &[String]) -> Result<Command, Refusal> {
    let (flags, operands) = flags(words);
    let get = |names: &[&str]| names.iter().find_map(|name| flags.get(*name)).map(String::as_str);
    let mut operands = operands.into_iter();
    match operands.next().unwrap_or_default() {
        "toggle" => Ok(Command::Toggle(operands.next().unwrap_or_default().to_owned())),
        "toxic" | "t" => {
            let verb = operands.next().unwrap_or_default();
            // `-d` and `-u` take no value, so a word that was parsed as their value is the proxy's name.
            let swallowed = get(&["d", "downstream", "u", "upstream"]).filter(|word| !word.is_empty());
            let proxy = operands.next().or(swallowed).unwrap_or_default();
            let upstream = flags.contains_key("u") || flags.contains_key("upstream");
            let kind = get(&["t", "type"]).unwrap_or_default();
            let way = if upstream { "upstream" } else { "downstream" };
            let name = get(&["n", "toxicName"]).map_or_else(|| format!("{kind}_{way}"), str::to_owned);
            let state = format!("toxic:{proxy}:{name}");
            match verb {
                "add" | "a" => {
                    // `-a` may be repeated, and the flags keep only the last one.
                    let attributes: Vec<&str> =
                        words.iter().filter(|word| word.contains('=')).map(String::as_str).collect();
                    let attribute = |name: &str| {
                        attributes
                            .iter()
                            .find_map(|a| a.trim_start_matches('-').strip_prefix(name)?.strip_prefix('=')?.parse().ok())
                    };
                    let mut tool_action = toxic(kind, upstream, proxy, attribute)?;
                    if get(&["toxicity", "tox"]).is_some_and(|share| share != "1" && share != "1.0") {
                        tool_action = tool_action.differs("all connections are affected, regardless of `toxicity`");
                    }
                    Ok(Command::Begin(state, tool_action))
                }
                "remove" | "delete" | "r" | "d" => Ok(Command::End(state)),
                _ => Ok(Command::Aside),
            }
        }
        _ => Ok(Command::Aside),
    }
}

/// Whether a document is a list of proxies.
pub(super) fn matches_format(document: &Node) -> bool {
    let first = items(Some(document)).first();
    first.is_some_and(|proxy| proxy.get("upstream").is_some() && proxy.get("listen").is_some())
}

/// Imports a file of proxies. Most have no toxics and so inject no faults.
pub(super) fn read(text: &str, _given: &Given) -> Result<Experiment, Problem> {
    let mut source = Source::new(text);
    for proxy in document::documents(text)?.iter().flat_map(|document| items(Some(document))) {
        source.only(proxy, &["name", "listen", "upstream", "enabled", "toxics"], "a proxy");
        let name = proxy.text("name").unwrap_or_default();
        if name.is_empty() {
            source.wrong(proxy.at, "`name` is missing");
        }
        let name = server(name, proxy.text("upstream").unwrap_or_default());
        let mut all = Vec::new();
        if proxy.text("enabled") == Some("false") {
            all.push((proxy, Ok(down(&name))));
        }
        for toxic in items(proxy.get("toxics")) {
            source.only(toxic, &["name", "type", "stream", "toxicity", "attributes"], "a toxic");
            let attributes = toxic.get("attributes");
            for (key, value) in attributes.map(Node::entries).unwrap_or_default() {
                if value.scalar().is_some_and(|text| text.parse::<u64>().is_err()) {
                    let text = value.scalar().unwrap_or_default();
                    source.wrong(value.at, format!("`{}: {text}`: expected a whole number", key.name));
                }
            }
            // Toxiproxy rejects `1000.0`, but the intended value is clear.
            let whole = |text: &str| text.split_once('.').map_or(text, |(whole, _)| whole).parse().ok();
            let attribute = |name: &str| attributes?.text(name).and_then(whole);
            let upstream = toxic.text("stream") == Some("upstream");
            all.push((toxic, self::toxic(toxic.text("type").unwrap_or_default(), upstream, &name, attribute)));
        }
        if all.is_empty() {
            source.step(proxy.at, format!("proxy {name}"), Verdict::Aside);
        }
        for (node, imported) in all {
            if let Ok(action) = &imported {
                source.inject(node.at, action, Span::ZERO, None);
            }
            source.outcome(node.at, format!("proxy {name}"), imported);
        }
    }
    let Source { steps, hits, .. } = source;
    let title = "Proxies of toxiproxy".to_owned();
    Ok(Experiment { title, steps, hits, ..Experiment::default() }.tidy())
}

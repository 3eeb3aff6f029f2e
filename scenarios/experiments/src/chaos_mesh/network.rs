//! `NetworkChaos` and `DNSChaos`.

use faultline_scenario::fault::{DnsAnswer, Fault, Route};
use faultline_scenario::netem::{Correlated, Loss, Netem};
use faultline_scenario::units::{Share, parse_span};
use faultline_scenario::yaml::node::Node;
use faultline_types::id::HostId;
use faultline_types::time::Span;

use super::{Refused, selector};
use crate::action::ToolAction;
use crate::document::{Source, list};
use crate::step::{NO_HOST, TargetSelector};
use crate::units::{percent, tc_rate};

pub(super) const FIELDS: &[&str] = &[
    "action",
    "device",
    "delay",
    "loss",
    "duplicate",
    "corrupt",
    "rate",
    "bandwidth",
    "direction",
    "target",
    "targetDevice",
    "externalTargets",
];
pub(super) const DNS_FIELDS: &[&str] = &["action", "patterns"];

const ACTIONS: &[&str] = &["netem", "delay", "loss", "duplicate", "corrupt", "partition", "bandwidth", "rate"];

/// Translates a `NetworkChaos` spec.
pub(super) fn read(source: &mut Source<'_>, spec: &Node, action: &str) -> Result<ToolAction, Refused> {
    if !ACTIONS.contains(&action) {
        let at = spec.get("action").map_or(spec.at, |node| node.at);
        let text = format!(
            "NetworkChaos has no action `{action}`{}",
            faultline_scenario::nearest::hint(action, ACTIONS.iter().copied())
        );
        source.wrong(at, text.clone());
        return Err(text);
    }
    let selector = selector::read(source, spec);
    let target = spec.get("target").map(|target| {
        source.only(target, &["selector", "mode", "value"], "`target`");
        selector::read(source, target)
    });
    let external: Vec<String> = list(spec.get("externalTargets")).into_iter().map(str::to_owned).collect();
    let direction = spec.text("direction").unwrap_or("to");
    if !["to", "from", "both"].contains(&direction) {
        let at = spec.get("direction").map_or(spec.at, |node| node.at);
        source.wrong(at, format!("`direction: {direction}` is not valid; expected to, from or both"));
    }
    // `NetworkChaosSpec.Validate` returns early for a partition, which can also filter incoming packets.
    if direction != "to" && target.is_none() && action != "partition" {
        source.wrong(
            spec.at,
            format!("`direction: {direction}` needs a `target`, because only outgoing traffic can be shaped"),
        );
    }
    let mut toward = target.unwrap_or_default();
    toward.names.extend(external);
    let route = Route { both_ways: direction == "both", ..Route::default() };
    let fault = match action {
        "partition" => Fault::cut(route),
        _ => Fault::Impair { route, netem: netem(source, spec, action)? },
    };
    let does = if direction == "from" {
        ToolAction::on(fault, toward, selector)
    } else {
        ToolAction::on(fault, selector, toward)
    };
    Ok(does)
}

fn netem(source: &mut Source<'_>, spec: &Node, action: &str) -> Result<Netem, Refused> {
    let mut netem = Netem::default();
    let is_meant = |name: &str| action == "netem" || action == name || spec.get(name).is_some();
    let missing = !["netem", "rate"].contains(&action) && spec.get(action).is_none();
    if missing {
        source.wrong(spec.at, format!("`action: {action}` needs an object `{action}`"));
        return Err(format!("`{action}` is missing"));
    }
    if let Some(delay) = spec.get("delay").filter(|_| is_meant("delay")) {
        source.only(delay, &["latency", "jitter", "correlation", "reorder"], "`delay`");
        netem.delay = latency(source, delay, "latency");
        netem.jitter = latency(source, delay, "jitter");
        netem.correlation = share(source, delay, "correlation");
        if let Some(reorder) = delay.get("reorder") {
            source.only(reorder, &["reorder", "correlation", "gap"], "`reorder`");
            netem.reorder = correlated(source, reorder, "reorder");
            netem.gap = source.value(reorder, "gap", "a whole number", |text| text.parse().ok()).unwrap_or(0);
        }
    }
    for name in ["loss", "duplicate", "corrupt"] {
        let Some(node) = spec.get(name) else { continue };
        source.only(node, &[name, "correlation"], &format!("`{name}`"));
        let value = correlated(source, node, name);
        match name {
            "loss" => {
                netem.loss = Loss::Random(value);
                if value.correlation != Share::NONE
                    && value.effective().ppm().abs_diff(value.share.ppm()) > value.share.ppm() / 20
                {
                    let shown = Share::from_ppm((value.effective().ppm() + 500) / 1_000 * 1_000);
                    source.warn(
                        node.at,
                        format!(
                            "a loss of {} with a correlation of {} actually drops {shown} of the packets",
                            value.share, value.correlation
                        ),
                    );
                }
            }
            "duplicate" => netem.duplicate = Correlated::independent(value.share),
            _ => netem.corrupt = value,
        }
    }
    for name in ["rate", "bandwidth"] {
        let Some(node) = spec.get(name) else { continue };
        source.only(node, &["rate", "limit", "buffer", "peakrate", "minburst"], &format!("`{name}`"));
        let expected = "a whole number with mbps or mbit, such as 1mbps";
        let rate = source.value(node, "rate", expected, |text| tc_rate(text).filter(|_| !text.contains('.')));
        if let Some((bits, true)) = rate {
            source.remark(
                node.at,
                crate::Severity::Notice,
                format!("this unit is bytes per second: {}", faultline_scenario::units::show_rate(bits)),
            );
        }
        netem.rate = rate.map(|(bits, _)| bits);
        // `limit` is in bytes.
        let limit: Option<u32> = node.text("limit").and_then(|text| text.parse().ok());
        netem.limit = limit.map(|bytes| (bytes / 1_500).max(1));
    }
    if netem == Netem::default() {
        return Err("it does nothing to packets".to_owned());
    }
    Ok(netem)
}

fn latency(source: &mut Source<'_>, node: &Node, name: &str) -> Span {
    // Go accepts zero without a unit.
    let read = |text: &str| if text == "0" { Some(Span::ZERO) } else { parse_span(text) };
    let span = source.value(node, name, "one number with ns, us, ms, s or m, such as 100ms", read);
    let text = node.text(name).unwrap_or_default();
    if span.is_some_and(|span| span != Span::ZERO) && text.starts_with("0.") {
        let at = node.get(name).map_or(node.at, |node| node.at);
        source.wrong(
            at,
            format!(
                "Chaos Mesh treats `{text}` as zero because it compares strings: use a smaller unit, such as \
                 500us"
            ),
        );
    }
    span.unwrap_or_default()
}

fn share(source: &mut Source<'_>, node: &Node, name: &str) -> Share {
    source.text(node, name);
    source.value(node, name, "a percentage from \"0\" to \"100\"", percent).unwrap_or_default()
}

fn correlated(source: &mut Source<'_>, node: &Node, name: &str) -> Correlated {
    Correlated { share: share(source, node, name), correlation: share(source, node, "correlation") }
}

/// Translates a `DNSChaos` spec: lookups fail or return a wrong address.
pub(super) fn dns(source: &mut Source<'_>, spec: &Node, action: &str) -> Result<ToolAction, Refused> {
    let selector = selector::read(source, spec);
    let answer = match action {
        "error" => DnsAnswer::Error,
        "random" => DnsAnswer::Stale,
        other => {
            source.wrong(spec.at, format!("DNSChaos has no action `{other}`; expected error or random"));
            return Err(format!("there is no `{other}`"));
        }
    };
    let mut names: Vec<String> =
        list(spec.get("patterns")).into_iter().map(|name| name.trim_matches(['*', '.']).to_owned()).collect();
    if names.iter().any(String::is_empty) {
        // `*` matches every name.
        names.clear();
    }
    let toward = TargetSelector { names, ..TargetSelector::default() };
    Ok(ToolAction::on(Fault::Dns { host: NO_HOST, name: HostId(0), answer }, selector, toward))
}

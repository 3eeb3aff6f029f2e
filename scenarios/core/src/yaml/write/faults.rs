//! Printing of faults and netem settings.

use faultline_types::id::{HostId, Sid};
use faultline_types::time::Span;

use super::{inline, scalar};
use crate::choice::{AnyOf, Choice};
use crate::fault::{DiskOps, DnsAnswer, Errno, Fault, Mode, Names, Place, Ports, Route, Victim};
use crate::netem::{Correlated, Distribution, Loss, Netem, Slot};
use crate::scenario::Scenario;
use crate::schedule::Planned;
use crate::units::{Share, show_duration, show_rate, show_rate_of_bytes, show_span};

/// Fields with their values.
pub(crate) type Written = Vec<(&'static str, String)>;

/// An entry of the schedule.
pub(in crate::yaml) fn planned(planned: &Planned, names: &Names<'_>) -> Written {
    let mut fields: Written = planned.name.iter().map(|name| ("id", scalar(name))).collect();
    fields.push(("at", show_span(planned.at)));
    fields.extend(planned.fault.operation().is_none().then(|| ("for", show_duration(planned.duration))));
    if !names.scenario.cluster_name.is_empty() && planned.names_by_cluster() {
        fields.push(("cluster", names.scenario.cluster_name.clone()));
    }
    fields.extend(self::fields(&planned.fault, names));
    match &planned.choice {
        None => {}
        Some(Choice::Processes { any: chosen, every }) => {
            replace(&mut fields, "process", any(chosen, |process| names.process(*process)));
            fields.extend((*every != Span::ZERO).then(|| ("every", show_span(*every))));
        }
        Some(Choice::Hosts { any: chosen, every }) => {
            replace(&mut fields, "host", any(chosen, |host| names.host(*host)));
            fields.extend((*every != Span::ZERO).then(|| ("every", show_span(*every))));
        }
        Some(Choice::From(chosen)) => replace(&mut fields, "from", any(chosen, |place| names.place(*place))),
        Some(Choice::To(chosen)) => replace(&mut fields, "to", any(chosen, |place| names.place(*place))),
        Some(Choice::Split { shape, hosts }) => {
            replace(&mut fields, "groups", String::new());
            fields.retain(|(name, _)| *name != "groups");
            fields.push(("shape", shape.word().to_owned()));
            if !hosts.is_empty() {
                let hosts = hosts.iter().map(|host| scalar(names.scenario.topology.host_name(*host)));
                fields.push(("hosts", format!("[{}]", hosts.collect::<Vec<_>>().join(", "))));
            }
        }
    }
    fields
}

fn replace(fields: &mut Written, name: &str, value: String) {
    if let Some(field) = fields.iter_mut().find(|(other, _)| *other == name) {
        field.1 = value;
    }
}

fn any<T>(any: &AnyOf<T>, text: impl Fn(&T) -> String) -> String {
    let of: Vec<String> = any.of.iter().map(|one| scalar(&text(one))).collect();
    format!("{{any: {}, of: [{}]}}", any.count, of.join(", "))
}

impl Fault {
    /// Returns the fault's fields in scenario file syntax, starting with `fault` and without its timing.
    /// [`build::fault`](crate::build::fault) and [`Scenario::fault`] parse them back.
    pub fn fields(&self, scenario: &Scenario) -> Vec<(&'static str, String)> {
        fields(self, &Names { scenario, deployment: &scenario.deployment() })
    }
}

fn fields(fault: &Fault, names: &Names<'_>) -> Written {
    let mut fields: Written =
        vec![(if fault.operation().is_some() { "step" } else { "fault" }, fault.word().to_owned())];
    match fault.victim() {
        Victim::Process(process) => fields.push(("process", scalar(&names.process(*process)))),
        Victim::Host(host) => fields.push(("host", scalar(&names.host(*host)))),
        Victim::Route(route) => fields.extend(self::route(route, names)),
        Victim::Groups(_) | Victim::Servers(_) | Victim::Cluster => {}
    }
    fields.extend(fault.written_fields(names));
    fields
}

pub(crate) fn span(name: &'static str, span: Span) -> (&'static str, String) {
    (name, show_span(span))
}

/// Returns the `within` field, which is omitted if there is no delay.
pub(crate) fn within(first: Span, last: Span) -> Written {
    if last == Span::ZERO { vec![] } else { vec![("within", format!("{}..{}", show_span(first), show_span(last)))] }
}

pub(crate) fn mode(mode: Mode) -> Written {
    if mode == Mode::Silent { Vec::new() } else { vec![("mode", mode.word().to_owned())] }
}

pub(crate) fn groups(groups: &[Vec<Place>], names: &Names<'_>) -> String {
    format!("[{}]", groups.iter().map(|group| list(group, names)).collect::<Vec<_>>().join(", "))
}

pub(crate) fn host(host: HostId, names: &Names<'_>) -> String {
    scalar(names.of_host(host))
}

pub(crate) fn answer(answer: DnsAnswer, names: &Names<'_>) -> String {
    match answer {
        DnsAnswer::Host(other) => host(other, names),
        DnsAnswer::Error => "error".to_owned(),
        DnsAnswer::Timeout => "timeout".to_owned(),
        DnsAnswer::Stale => "stale".to_owned(),
    }
}

pub(crate) fn slow_disk(read: Span, sync: Span) -> Written {
    if read == sync {
        return vec![span("latency", read)];
    }
    let both = [("read", read), ("sync", sync)];
    both.into_iter().filter(|(_, later)| *later != Span::ZERO).map(|(name, later)| span(name, later)).collect()
}

pub(crate) fn disk_rate(read: Option<u64>, write: Option<u64>, iops: Option<u32>) -> Written {
    let rate = |name, rate: Option<u64>| rate.map(|rate| (name, show_rate_of_bytes(rate)));
    let iops = iops.map(|iops| ("iops", iops.to_string()));
    [rate("read", read), rate("write", write), iops].into_iter().flatten().collect()
}

pub(crate) fn fail_disk(dir: Option<&str>, errno: Errno, ops: DiskOps, share: Share) -> Written {
    let mut fields: Written = dir.iter().map(|dir| ("dir", scalar(dir))).collect();
    fields.extend((errno != Errno::Io).then(|| ("errno", errno.word().to_owned())));
    fields.extend((ops != DiskOps::of(errno)).then(|| ("ops", format!("[{}]", ops.words().join(", ")))));
    fields.extend((share != Share::ALL).then(|| ("percent", share.to_string())));
    fields
}

pub(crate) fn servers(servers: &[Sid]) -> String {
    format!("[{}]", servers.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "))
}

/// Returns the field `methods`, which is omitted if there are none. The reader admits no name that would need escapes.
pub(crate) fn methods(names: &[String]) -> Written {
    if names.is_empty() { vec![] } else { vec![("methods", format!("[{}]", names.join(", ")))] }
}

fn list(places: &[Place], names: &Names<'_>) -> String {
    let words: Vec<String> = places.iter().map(|place| scalar(&names.place(*place))).collect();
    format!("[{}]", words.join(", "))
}

fn route(route: &Route, names: &Names<'_>) -> Written {
    let places = |places: &[Place]| match places {
        [place] => scalar(&names.place(*place)),
        places => list(places, names),
    };
    let mut fields = vec![("from", places(&route.from))];
    if !route.to.is_empty() {
        fields.push(("to", places(&route.to)));
    }
    if route.both_ways {
        fields.push(("direction", "both".to_owned()));
    }
    if route.ports != Ports::default() {
        fields.push(("ports", ports(&route.ports)));
    }
    fields
}

fn ports(ports: &Ports) -> String {
    let list = |ports: &[faultline_types::id::Port]| {
        let words: Vec<String> = ports.iter().map(|port| port.0.to_string()).collect();
        format!("[{}]", words.join(", "))
    };
    if ports.src == ports.dst {
        return list(&ports.src);
    }
    let sides = [("src", &ports.src), ("dst", &ports.dst)].into_iter().filter(|(_, ports)| !ports.is_empty());
    inline(&sides.map(|(name, ports)| (name, list(ports))).collect::<Vec<_>>())
}

pub(crate) fn netem(netem: &Netem) -> Vec<(&'static str, String)> {
    let mut fields = Vec::new();
    let mut add = |given: bool, name, value: String| fields.extend(given.then_some((name, value)));
    add(netem.delay != Span::ZERO, "delay", show_span(netem.delay));
    add(netem.jitter != Span::ZERO, "jitter", show_span(netem.jitter));
    add(netem.correlation != Share::NONE, "correlation", netem.correlation.to_string());
    add(netem.distribution != Distribution::Uniform, "distribution", netem.distribution.word().to_owned());
    add(netem.loss != Loss::default(), "loss", loss(netem.loss));
    for (name, value) in [("duplicate", netem.duplicate), ("corrupt", netem.corrupt), ("reorder", netem.reorder)] {
        add(value != Correlated::default(), name, correlated(value));
    }
    add(netem.gap != 0, "gap", netem.gap.to_string());
    fields.extend(netem.rate.map(|rate| ("rate", show_rate(rate))));
    let mut add = |given: bool, name, value: String| fields.extend(given.then_some((name, value)));
    add(netem.overhead != 0, "overhead", netem.overhead.to_string());
    add(netem.cell != 0, "cell", netem.cell.to_string());
    add(netem.keep_order, "keep_order", "true".to_owned());
    fields.extend(netem.limit.map(|limit| ("limit", limit.to_string())));
    fields.extend(netem.slot.map(|slot| ("slot", inline(&self::slot(slot)))));
    fields.extend(netem.shared.then(|| ("shared", "true".to_owned())));
    fields
}

fn slot(slot: Slot) -> Vec<(&'static str, String)> {
    let bounds = [("packets", slot.packets), ("bytes", slot.bytes)];
    let mut fields = vec![("min", show_span(slot.min)), ("max", show_span(slot.max))];
    fields.extend(bounds.into_iter().filter(|(_, bound)| *bound > 0).map(|(name, bound)| (name, bound.to_string())));
    fields
}

fn correlated(value: Correlated) -> String {
    match value.correlation {
        Share::NONE => value.share.to_string(),
        correlation => inline(&[("share", value.share.to_string()), ("correlation", correlation.to_string())]),
    }
}

fn loss(loss: Loss) -> String {
    let shares = |fields: &[(&'static str, Share)]| {
        inline(&fields.iter().map(|(name, share)| (*name, share.to_string())).collect::<Vec<_>>())
    };
    match loss {
        Loss::Random(value) => correlated(value),
        Loss::State { p13, p31, p32, p23, p14 } => {
            let state = shares(&[("p13", p13), ("p31", p31), ("p32", p32), ("p23", p23), ("p14", p14)]);
            inline(&[("state", state)])
        }
        Loss::GilbertElliott { p, r, one_minus_h, one_minus_k } => {
            inline(&[("gemodel", shares(&[("p", p), ("r", r), ("1-h", one_minus_h), ("1-k", one_minus_k)]))])
        }
    }
}

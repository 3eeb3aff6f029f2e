//! `tc`: the qdiscs, classes and filters of a network device.

use faultline_scenario::fault::{Fault, Ports, Route};
use faultline_scenario::netem::{Loss, Netem};
use faultline_scenario::units::Share;
use faultline_types::time::Span;

use super::command::word_after;
use super::{Done, Refusal, Result, Shell};
use crate::step::{Severity, TargetSelector};
use crate::timeline::Effect;
use crate::units::{tc_rate, tc_time};
use crate::{netem, ports};

/// Rate from which a class is treated as unlimited, in bit/s.
const FAST: u64 = 10_000_000_000;

/// The traffic control configuration of a device.
#[derive(Clone, Debug, Default)]
pub(super) struct Device {
    disciplines: Vec<Qdisc>,
    classes: Vec<Class>,
    filters: Vec<Filter>,
}

#[derive(Clone, Debug)]
struct Qdisc {
    /// `root`, or the class to which the qdisc is attached.
    parent: String,
    kind: Kind,
    line: usize,
    since: Span,
}

#[derive(Clone, Debug)]
enum Kind {
    /// netem, or tbf as a netem with only a rate.
    Netem(Box<Netem>),
    /// A classful qdisc, with the class for packets that no filter matches.
    Classes(Option<String>),
    /// Filters without a queue: `ingress` and `clsact`.
    Gate,
    /// A qdisc without a simulated effect, such as a fair queue.
    Plain,
}

#[derive(Clone, Debug)]
struct Class {
    id: String,
    rate: u64,
}

#[derive(Clone, Debug, Default)]
struct Filter {
    class: String,
    source: Vec<String>,
    destination: Vec<String>,
    ports: Ports,
    drops: bool,
    /// Whether the filter applies to ingress traffic.
    incoming: bool,
    preference: String,
}

/// Simulates a `tc` command.
pub(super) fn run(shell: &mut Shell, line: usize, words: &[String]) -> Result {
    if let Some(text) = word_after(words, "<<") {
        for (number, text) in text.lines().enumerate() {
            let words: Vec<String> = text.split_whitespace().map(str::to_owned).collect();
            if !words.is_empty() {
                run(shell, line + 1 + number, &words)?;
            }
        }
        return Ok(Done::Taken);
    }
    let words: Vec<String> = words.iter().take_while(|word| *word != ">").cloned().collect();
    let object = words.iter().position(|word| !word.starts_with('-')).unwrap_or(words.len());
    let Some(object_name) = words.get(object) else { return Ok(Done::Aside) };
    let verb = words.get(object + 1).map_or("show", String::as_str);
    let rest = words.get(object + 2..).unwrap_or_default();
    if ["show", "list", "ls", "get", "monitor"].contains(&verb) || verb.starts_with('-') {
        return Ok(Done::Aside);
    }
    if !["add", "del", "delete", "change", "replace", "link"].contains(&verb) {
        let hint = faultline_scenario::nearest::hint(verb, ["add", "del", "change", "replace", "show"]);
        return Err(format!("tc has no command `{object_name} {verb}`{hint}").into());
    }
    let name = word_after(rest, "dev").ok_or("the interface is missing, as in `dev eth0`")?.to_owned();
    if name == "lo" {
        return Err(Refusal::unmodelled(
            "`lo` carries only traffic within the host; the cluster uses another interface",
        ));
    }
    let state = format!("tc:{}:{name}", shell.here);
    let mut device = shell.devices.get(&state).cloned().unwrap_or_default();
    match object_name.as_str() {
        "qdisc" => discipline(shell, &mut device, line, verb, rest)?,
        "class" => class(shell, &mut device, verb, rest)?,
        "filter" => filter(shell, &mut device, verb, rest)?,
        other => {
            let hint = faultline_scenario::nearest::hint(other, ["qdisc", "class", "filter"]);
            return Err(format!("tc has no object `{other}`{hint}").into());
        }
    }
    let effects = device.effects(&shell.here, name.starts_with("ifb"));
    shell.timeline.set(&state, effects, line);
    shell.devices.insert(state, device);
    Ok(Done::Taken)
}

/// Normalises a handle: `1:0`, `1:` and `1` are the same.
fn id(text: &str) -> String {
    let text = text.strip_suffix(":0").unwrap_or(text);
    if text.contains(':') { text.to_owned() } else { format!("{text}:") }
}

fn discipline(shell: &mut Shell, device: &mut Device, line: usize, verb: &str, words: &[String]) -> Result<()> {
    let is_gate = |word: &String| matches!(word.as_str(), "ingress" | "clsact");
    let parent = if words.iter().any(|word| word == "root") {
        "root".to_owned()
    } else if words.iter().any(is_gate) {
        "gate".to_owned()
    } else {
        match word_after(words, "parent") {
            Some(parent) => id(parent),
            None => return Err("`root` is missing, as in `tc qdisc add dev eth0 root netem delay 100ms`".into()),
        }
    };
    let there = device.disciplines.iter().position(|discipline| discipline.parent == parent);
    if verb.starts_with("del") {
        match there {
            Some(_) if parent == "root" => {
                let gates = |discipline: &Qdisc| discipline.parent == "gate";
                device.disciplines.retain(gates);
                device.classes.clear();
                device.filters.retain(|filter| filter.incoming);
            }
            Some(at) => {
                device.disciplines.remove(at);
                device.filters.retain(|filter| parent != "gate" || !filter.incoming);
            }
            None => shell.remark_on_state(
                Severity::Notice,
                "there is nothing to delete; tc exits with status 2, so add `|| true` to let the script continue",
            ),
        }
        return Ok(());
    }
    match (verb, there) {
        ("add", Some(at)) => {
            let before = device.disciplines[at].line;
            shell.remark_on_state(
                Severity::Error,
                format!(
                    "a qdisc already exists, from line {before}; tc fails with `Exclusivity flag on, cannot \
                     modify`. Use `replace`, or delete the old qdisc first"
                ),
            );
            shell.differs("treated as `replace`");
        }
        ("change", None) => {
            shell.remark_on_state(Severity::Error, "there is no qdisc to change; use `add` or `replace`");
            shell.differs("treated as `add`");
        }
        _ => {}
    }
    let shapes = |at: usize| device.disciplines[at].since == shell.timeline.now && device.disciplines[at].shapes();
    if there.is_some_and(shapes) {
        shell.timeline.assume_wait();
    }
    let kind = kind(shell, device, there.filter(|_| verb != "add"), words)?;
    if let Kind::Netem(netem) = &kind {
        let others = device.disciplines.iter().enumerate().filter(|(at, _)| Some(*at) != there);
        let others: Vec<&Netem> = others.filter_map(|(_, other)| other.netem()).collect();
        let doubles = |netem: &Netem| netem.duplicate.share != Share::NONE;
        if !others.is_empty() && (doubles(netem) || others.iter().any(|other| doubles(other))) {
            shell.warn("kernels since 2025 reject a netem with `duplicate` if the device has another netem");
        }
    }
    if let Some(at) = there {
        device.disciplines.remove(at);
    }
    device.disciplines.push(Qdisc { parent, kind, line, since: shell.timeline.now });
    Ok(())
}

/// Parses the kind of a qdisc and its options.
fn kind(shell: &mut Shell, device: &Device, old: Option<usize>, words: &[String]) -> Result<Kind> {
    let kinds = [
        "netem",
        "tbf",
        "htb",
        "prio",
        "hfsc",
        "cbq",
        "drr",
        "ingress",
        "clsact",
        "fq",
        "fq_codel",
        "sfq",
        "pfifo",
        "bfifo",
        "pfifo_fast",
        "codel",
        "cake",
        "noqueue",
        "red",
        "mq",
    ];
    let at = words.iter().position(|word| kinds.contains(&word.as_str()));
    let Some(at) = at else {
        let mut words = words.iter().map(String::as_str);
        let mut unknown = None;
        while let Some(word) = words.next() {
            match word {
                "dev" | "parent" | "handle" => drop(words.next()),
                "root" => {}
                word => unknown = unknown.or(Some(word)),
            }
        }
        let unknown = unknown.unwrap_or_default();
        return Err(match unknown {
            "" => "the qdisc is missing, as in `netem delay 100ms`".into(),
            "delay" | "loss" | "corrupt" | "duplicate" | "rate" => {
                format!("`netem` is missing before `{unknown}`").into()
            }
            word => {
                Refusal::from(format!("tc has no qdisc `{word}`{}", faultline_scenario::nearest::hint(word, kinds)))
            }
        });
    };
    let rest = &words[at + 1..];
    Ok(match words[at].as_str() {
        "netem" => {
            let netem::Read { netem, remarks, differences } = netem::read(rest)?;
            shell.remarks.extend(remarks);
            differences.into_iter().for_each(|text| shell.differs(text));
            let old = old.and_then(|at| device.disciplines[at].netem());
            Kind::Netem(Box::new(match old {
                Some(old) => kept(shell, old, netem, rest),
                None => netem,
            }))
        }
        "tbf" => {
            let text = word_after(rest, "rate")
                .ok_or("tbf needs a `rate`, as in `tbf rate 1mbit burst 32kbit latency 400ms`")?;
            netem::unknown(text)?;
            let (rate, _) = tc_rate(text)
                .ok_or_else(|| format!("`{text}` is not a valid tc rate; expected a value such as 1mbit"))?;
            // `latency` bounds the queue: a packet that would wait longer is dropped.
            let limit = word_after(rest, "latency").and_then(tc_time).map(|(span, _)| {
                let bytes = u128::from(span.as_ns()) * u128::from(rate) / 8_000_000_000;
                u32::try_from(bytes / 1_500).unwrap_or(u32::MAX).max(1)
            });
            shell.differs("the burst size of the token bucket is ignored");
            Kind::Netem(Box::new(Netem { rate: Some(rate), limit, ..Netem::default() }))
        }
        "htb" | "hfsc" => {
            let handle = word_after(words, "handle").map_or("1:".to_owned(), id);
            let class = word_after(rest, "default").filter(|class| *class != "0");
            Kind::Classes(class.map(|class| format!("{handle}{}", class.trim_start_matches("0x"))))
        }
        "prio" => {
            let handle = word_after(words, "handle").map_or("1:".to_owned(), id);
            // The band for best-effort packets, counted from 0.
            let band = word_after(rest, "priomap").and_then(|band| band.parse::<u8>().ok()).unwrap_or(1);
            Kind::Classes(Some(format!("{handle}{}", band.saturating_add(1))))
        }
        "cbq" | "drr" => Kind::Classes(None),
        "ingress" | "clsact" => Kind::Gate,
        _ => Kind::Plain,
    })
}

/// Merges new netem settings with the old ones, since `tc qdisc change` and `replace` keep some old fields.
fn kept(shell: &mut Shell, old: &Netem, new: Netem, words: &[String]) -> Netem {
    let mut netem = new;
    let mut still = Vec::new();
    let given = |name: &str| words.iter().any(|word| word == name);
    if !given("corrupt") && old.corrupt.share != Share::NONE {
        netem.corrupt = old.corrupt;
        still.push(format!("corrupts {}", old.corrupt.share));
    }
    if let (false, Some(rate)) = (given("rate"), old.rate) {
        (netem.rate, netem.overhead, netem.cell) = (old.rate, old.overhead, old.cell);
        still.push(format!("limits the rate to {}", faultline_scenario::units::show_rate(rate)));
    }
    if let (false, Some(_)) = (given("slot"), old.slot) {
        netem.slot = old.slot;
        still.push("uses slots".to_owned());
    }
    if let (Loss::Random(new), Loss::Random(old)) = (&mut netem.loss, old.loss)
        && new.share != Share::NONE
        && new.correlation == Share::NONE
        && old.correlation != Share::NONE
    {
        new.correlation = old.correlation;
        still.push(format!("has a loss correlation of {}", old.correlation));
    }
    if !still.is_empty() {
        shell.warn(format!(
            "the qdisc still {}: `change` and `replace` keep options that the new command omits. Delete the qdisc \
             and add it again",
            still.join(" and ")
        ));
    }
    netem
}

fn class(shell: &mut Shell, device: &mut Device, verb: &str, words: &[String]) -> Result<()> {
    let class = word_after(words, "classid").map(id).ok_or("`classid` is missing, as in `classid 1:10`")?;
    device.classes.retain(|other| other.id != class);
    if verb.starts_with("del") {
        return Ok(());
    }
    let text = word_after(words, "ceil").or_else(|| word_after(words, "rate")).unwrap_or("100gbit");
    netem::unknown(text)?;
    let (rate, bytes) =
        tc_rate(text).ok_or_else(|| format!("`{text}` is not a valid tc rate; expected a value such as 100mbit"))?;
    if bytes {
        shell.remark(Severity::Notice, format!("tc reads `{text}` as bytes per second"));
    }
    device.classes.push(Class { id: class, rate });
    Ok(())
}

fn filter(shell: &mut Shell, device: &mut Device, verb: &str, words: &[String]) -> Result<()> {
    let preference = word_after(words, "prio").or_else(|| word_after(words, "pref")).unwrap_or_default().to_owned();
    if verb.starts_with("del") {
        device.filters.retain(|filter| !preference.is_empty() && filter.preference != preference);
        return Ok(());
    }
    let parent = word_after(words, "parent").unwrap_or_default();
    let incoming = parent.starts_with("ffff:") || words.iter().any(|word| word == "ingress");
    let mut filter = Filter { incoming, preference, ..Filter::default() };
    if let Some(action) = words.iter().position(|word| word == "action") {
        let rest = &words[action + 1..];
        if rest.iter().any(|word| word == "probability") {
            return Err(
                "`action drop probability` does not exist; use netem (`loss 5%`) in a separate class, or `action \
                 pass random netrand drop 20` to drop 1 packet in 20"
                    .into(),
            );
        }
        filter.drops = rest.first().is_some_and(|word| word == "drop");
    }
    let mut rest = words.iter().map(String::as_str);
    while let Some(word) = rest.next() {
        let mut value = || rest.next().unwrap_or_default();
        match word {
            "flowid" | "classid" => filter.class = id(value()),
            "dst" | "dst_ip" => filter.destination.extend(super::iptables::peers(value())?),
            "src" | "src_ip" => filter.source.extend(super::iptables::peers(value())?),
            "dport" | "dst_port" | "sport" | "src_port" => {
                let list = if word.starts_with('d') { &mut filter.ports.dst } else { &mut filter.ports.src };
                let different = ports::read(value(), list).map_err(Refusal::unmodelled)?;
                different.into_iter().for_each(|text| shell.differs(text));
            }
            "fw" => shell.differs("the packets that carry the mark are unknown; assuming all packets"),
            _ => {}
        }
    }
    device.filters.push(filter);
    Ok(())
}

impl Qdisc {
    fn netem(&self) -> Option<&Netem> {
        if let Kind::Netem(netem) = &self.kind { Some(netem) } else { None }
    }

    /// Returns whether the qdisc affects traffic.
    fn shapes(&self) -> bool {
        self.netem().is_some_and(|netem| *netem != Netem::default())
    }
}

impl Device {
    /// Returns the faults for the outgoing packets of the host `here`, or for its incoming packets if `reversed`.
    fn effects(&self, here: &str, reversed: bool) -> Vec<Effect> {
        let mut effects = Vec::new();
        let default = self.disciplines.iter().find_map(|discipline| match &discipline.kind {
            Kind::Classes(default) if discipline.parent == "root" => default.clone(),
            _ => None,
        });
        let root = self.disciplines.iter().find(|discipline| discipline.parent == "root");
        let one_queue = root.is_some_and(|root| matches!(root.kind, Kind::Netem(_)));
        let mut shape = |netem: &Netem, filter: &Filter| {
            if *netem == Netem::default() {
                return;
            }
            let route = Route { ports: filter.ports.clone(), ..Route::default() };
            let peers = TargetSelector { names: filter.destination.clone(), ..TargetSelector::default() };
            let (selector, toward) = if reversed {
                (
                    TargetSelector { names: filter.source.clone(), ..TargetSelector::default() },
                    TargetSelector::named(here),
                )
            } else {
                (TargetSelector::named(here), peers)
            };
            effects.push(Effect { fault: Fault::Impair { route, netem: netem.clone() }, whom: selector, toward });
        };
        let everything = Filter::default();
        for discipline in &self.disciplines {
            let Kind::Netem(netem) = &discipline.kind else { continue };
            let class = &discipline.parent;
            if class == "root" || one_queue {
                shape(netem, &everything);
                continue;
            }
            let mut filters = self.filters.iter().filter(|filter| filter.class == *class).peekable();
            if filters.peek().is_none() && default.as_ref() == Some(class) {
                shape(netem, &everything);
            }
            filters.for_each(|filter| shape(netem, filter));
        }
        for class in self.classes.iter().filter(|class| class.rate < FAST) {
            let netem = Netem { rate: Some(class.rate), ..Netem::default() };
            let mut filters = self.filters.iter().filter(|filter| filter.class == class.id).peekable();
            if filters.peek().is_none() && default.as_ref() == Some(&class.id) {
                shape(&netem, &everything);
            }
            filters.for_each(|filter| shape(&netem, filter));
        }
        for filter in self.filters.iter().filter(|filter| filter.drops) {
            let route = Route { ports: filter.ports.clone(), ..Route::default() };
            let peers = |names: &[String]| TargetSelector { names: names.to_vec(), ..TargetSelector::default() };
            let (selector, toward) = match filter.incoming {
                true => (peers(&filter.source), TargetSelector::named(here)),
                false => (TargetSelector::named(here), peers(&filter.destination)),
            };
            effects.push(Effect { fault: Fault::cut(route), whom: selector, toward });
        }
        effects
    }
}

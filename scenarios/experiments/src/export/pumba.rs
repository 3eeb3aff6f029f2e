//! Exports to Pumba, which supports all of netem's loss models.

use faultline_scenario::fault::{Fault, Mode, Ports};
use faultline_scenario::netem::{Distribution, Loss, Netem};
use faultline_scenario::units::Share;
use faultline_types::id::HostId;
use faultline_types::time::Span;

use super::addresses::{self, Lookup};
use super::resolved::{Does, ResolvedFault, ports, products};
use super::timed::{Call, script};
use super::{Writer, quoted, tc};

/// Writes a script.
pub(super) fn write(writer: &mut Writer<'_>, resolved_faults: &[ResolvedFault]) -> String {
    let mut calls = Vec::new();
    for (index, resolved_fault) in resolved_faults.iter().enumerate() {
        if writer.skip_if_overlapping(resolved_fault, &resolved_faults[..index]) {
            continue;
        }
        let begins = Some(index);
        let mut call = |at, text: String, begins| calls.push(Call { at, text, begins });
        let length = tc::time(resolved_fault.end - resolved_fault.at);
        match &resolved_fault.does {
            Does::Packets { pairs, fault } => {
                if resolved_faults[..index]
                    .iter()
                    .any(|other| shares_a_sender(other, resolved_fault) && !writer.is_missing(other))
                {
                    writer.missing(
                        resolved_fault,
                        "pumba owns a container's root qdisc, which another fault is using at that time",
                    );
                    continue;
                }
                for text in packets(writer, resolved_fault, pairs, fault) {
                    call(resolved_fault.at, in_background(&format!("pumba netem --duration {length} {text}")), begins);
                }
            }
            Does::Process { process, fault } => {
                let deployment = writer.scenario.deployment();
                let name = quoted(writer.options.name(deployment.name(*process)));
                let start = format!("docker start {name}");
                match fault {
                    Fault::Kill { .. } if resolved_fault.end == resolved_fault.at => {
                        writer.differs(
                            resolved_fault,
                            "Docker does not restart a killed container, so the script restarts it",
                        );
                        call(resolved_fault.at, format!("pumba kill {name}"), begins);
                        call(resolved_fault.at, start, begins);
                    }
                    Fault::Kill { .. } => {
                        call(resolved_fault.at, format!("pumba kill {name}"), begins);
                        call(resolved_fault.end, start, None);
                    }
                    Fault::Stop { grace, .. } => {
                        if !grace.as_ns().is_multiple_of(1_000_000_000) {
                            writer.differs(resolved_fault, "the grace period is rounded down to whole seconds");
                        }
                        let grace = grace.as_ns() / 1_000_000_000;
                        call(resolved_fault.at, format!("pumba stop --time {grace} {name}"), begins);
                        call(resolved_fault.end, start, None);
                    }
                    Fault::Restart { grace, delay, .. } if *delay == Span::ZERO => {
                        writer.differs(resolved_fault, "the grace period is rounded down to whole seconds");
                        call(
                            resolved_fault.at,
                            format!("docker restart -t {} {name}", grace.as_ns() / 1_000_000_000),
                            begins,
                        );
                    }
                    Fault::Pause { .. } => {
                        call(
                            resolved_fault.at,
                            in_background(&format!("pumba pause --duration {length} {name}")),
                            begins,
                        );
                    }
                    _ => writer.missing(resolved_fault, "pumba has no equivalent"),
                }
            }
            Does::Host { .. } | Does::Operator(_) => {
                writer.missing(resolved_fault, "pumba supports only container and network faults");
            }
        }
    }
    let head = "faults for containers, by pumba; network faults need tc in the containers";
    script(writer, head, Lookup::Docker, resolved_faults, calls)
        + "for job in ${JOBS:-}; do wait \"$job\" || FAILED=1; done\nexit \"${FAILED:-0}\"\n"
}

/// Starts a command as a job whose exit status the script collects at its end.
fn in_background(command: &str) -> String {
    format!("{command} &\nJOBS=\"${{JOBS:-}} $!\"")
}

/// Whether an earlier network fault is still active on a sender of `resolved_fault`.
fn shares_a_sender(earlier: &ResolvedFault, resolved_fault: &ResolvedFault) -> bool {
    let (Does::Packets { pairs: others, .. }, Does::Packets { pairs, .. }) = (&earlier.does, &resolved_fault.does)
    else {
        return false;
    };
    earlier.end > resolved_fault.at && others.iter().any(|(other, _)| pairs.iter().any(|(sender, _)| sender == other))
}

fn packets(
    writer: &mut Writer<'_>,
    resolved_fault: &ResolvedFault,
    pairs: &[(HostId, HostId)],
    fault: &Fault,
) -> Vec<String> {
    let netem = match fault {
        Fault::Cut { mode: Mode::Silent, .. } => Netem::loss(Share::ALL),
        Fault::Impair { netem, .. } => netem.clone(),
        _ => {
            writer.missing(resolved_fault, "pumba can only delay or drop packets silently");
            return Vec::new();
        }
    };
    if ports(fault) != Ports::default() {
        writer.missing(resolved_fault, "port selection differs between pumba versions");
        return Vec::new();
    }
    let shapes = shapes(&netem);
    let [shape] = &shapes[..] else {
        writer.missing(resolved_fault, "pumba applies one impairment at a time");
        return Vec::new();
    };
    writer.note_default_queue(resolved_fault, netem.delay);
    let mut texts = Vec::new();
    for (from, to, both) in products(pairs) {
        for (from, to) in [(&from, &to), (&to, &from)].into_iter().take(1 + usize::from(both)) {
            let targets: Vec<String> =
                to.iter().map(|host| format!("--target {}", addresses::word(writer, *host))).collect();
            let names: Vec<String> = from.iter().map(|host| quoted(&writer.host(*host))).collect();
            texts.push(format!("{} {shape} {}", targets.join(" "), names.join(" ")));
        }
    }
    texts
}

/// Returns the `pumba netem` subcommands that the impairment needs. More than one entry means that Pumba cannot express
/// the impairment.
fn shapes(netem: &Netem) -> Vec<String> {
    let number = |share: Share| share.to_string().trim_end_matches('%').to_owned();
    let mut shapes = Vec::new();
    if netem.delay != Span::ZERO {
        let ms = |span: Span| span.as_ns().div_ceil(1_000_000);
        let exact = netem.delay.as_ns().is_multiple_of(1_000_000) && netem.jitter.as_ns().is_multiple_of(1_000_000);
        let distribution = match netem.distribution {
            Distribution::Uniform => String::new(),
            other => format!(" --distribution {}", other.word()),
        };
        // Always pass `--jitter` and `--correlation`, since Pumba has its own defaults for them.
        let jitter = ms(netem.jitter);
        let correlation = number(netem.correlation);
        if exact && !netem.keep_order {
            shapes.push(format!(
                "delay --time {} --jitter {jitter} --correlation {correlation}{distribution}",
                ms(netem.delay)
            ));
        } else {
            shapes.extend([String::new(), String::new()]);
        }
    }
    match netem.loss {
        Loss::Random(loss) if loss.share == Share::NONE => {}
        Loss::Random(loss) => {
            shapes.push(format!("loss --percent {} --correlation {}", number(loss.share), number(loss.correlation)));
        }
        Loss::State { p13, p31, p32, p23, p14 } => {
            let [p13, p31, p32, p23, p14] = [p13, p31, p32, p23, p14].map(number);
            shapes.push(format!("loss-state --p13 {p13} --p31 {p31} --p32 {p32} --p23 {p23} --p14 {p14}"));
        }
        Loss::GilbertElliott { p, r, one_minus_h, one_minus_k } => {
            let [p, r, h, k] = [p, r, one_minus_h, one_minus_k].map(number);
            shapes.push(format!("loss-gemodel --pg {p} --pb {r} --one-h {h} --one-k {k}"));
        }
    }
    for (name, value) in [("duplicate", netem.duplicate), ("corrupt", netem.corrupt)] {
        if value.share != Share::NONE {
            shapes.push(format!(
                "{name} --percent {} --correlation {}",
                number(value.share),
                number(value.correlation)
            ));
        }
    }
    if let Some(rate) = netem.rate {
        shapes.push(format!("rate --rate {rate}bit"));
    }
    let rest = netem.reorder.share != Share::NONE
        || netem.slot.is_some()
        || netem.limit.is_some()
        || netem.shared
        || netem.overhead != 0;
    if rest {
        shapes.extend([String::new(), String::new()]);
    }
    shapes
}

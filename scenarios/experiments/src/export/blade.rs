//! Exports to ChaosBlade: `blade create` on each host, with the fault's duration as the timeout.

use faultline_scenario::deployment::ProcessKind;
use faultline_scenario::fault::{Fault, Mode};
use faultline_scenario::netem::{Loss, Netem};
use faultline_scenario::units::Share;
use faultline_types::id::HostId;
use faultline_types::time::Span;

use super::addresses::{self, Lookup};
use super::resolved::{Does, ResolvedFault, ports};
use super::timed::{Call, script};
use super::{Writer, quoted};

/// Default stop timeout of a systemd unit.
const SYSTEMD_GRACE: Span = Span::from_secs(90);

/// Writes a script.
pub(super) fn write(writer: &mut Writer<'_>, resolved_faults: &[ResolvedFault]) -> String {
    let mut calls = Vec::new();
    for (index, resolved_fault) in resolved_faults.iter().enumerate() {
        if writer.skip_if_overlapping(resolved_fault, &resolved_faults[..index]) {
            continue;
        }
        let length = resolved_fault.end - resolved_fault.at;
        if length > Span::ZERO && !length.as_ns().is_multiple_of(1_000_000_000) {
            writer.differs(resolved_fault, "timeouts are in whole seconds");
        }
        let timeout = length.as_ns().div_ceil(1_000_000_000);
        let texts: Vec<(HostId, String)> = match &resolved_fault.does {
            Does::Packets { pairs, fault } => packets(writer, resolved_fault, pairs, fault),
            Does::Process { process, fault } => {
                process_text(writer, resolved_fault, *process, fault).into_iter().collect()
            }
            Does::Host { host, fault } => {
                machine(writer, resolved_fault, fault).into_iter().map(|text| (*host, text)).collect()
            }
            Does::Operator(_) => {
                writer.missing(resolved_fault, "ChaosBlade has no equivalent");
                Vec::new()
            }
        };
        let is_kill = matches!(&resolved_fault.does, Does::Process { fault: Fault::Kill { .. }, .. });
        for (host, text) in texts {
            let ends = if is_kill { String::new() } else { format!(" --timeout {timeout}") };
            // The local shell expands only address variables inside the double quotes. `machine` has escaped the only
            // user-supplied text.
            let text = format!("ssh -n -- {} \"blade create {text}{ends}\"", quoted(&writer.host(host)));
            calls.push(Call { at: resolved_fault.at, text, begins: Some(index) });
        }
    }
    script(
        writer,
        "faults for hosts with ChaosBlade, which ends each by itself",
        Lookup::Resolver,
        resolved_faults,
        calls,
    )
}

fn packets(
    writer: &mut Writer<'_>,
    resolved_fault: &ResolvedFault,
    pairs: &[(HostId, HostId)],
    fault: &Fault,
) -> Vec<(HostId, String)> {
    let ports = ports(fault);
    let mut texts = Vec::new();
    let mut peers: std::collections::BTreeMap<HostId, Vec<String>> = std::collections::BTreeMap::new();
    for (from, to) in pairs {
        peers.entry(*from).or_default().push(addresses::word(writer, *to));
    }
    let list =
        |ports: &[faultline_types::id::Port]| ports.iter().map(|port| port.0.to_string()).collect::<Vec<_>>().join(",");
    let action = match fault {
        Fault::Cut { mode: Mode::Silent, .. } => {
            // `network drop` affects both directions. A 100% loss cuts only one.
            "loss --percent 100".to_owned()
        }
        Fault::Impair { netem, .. } => match shaped(netem) {
            Some(action) => action,
            None => {
                writer.missing(
                    resolved_fault,
                    "ChaosBlade applies one impairment at a time, in whole milliseconds and percent",
                );
                return texts;
            }
        },
        _ => {
            writer.missing(resolved_fault, "ChaosBlade can only drop packets silently");
            return texts;
        }
    };
    let mut selected = String::new();
    for (name, ports) in [("local-port", &ports.src), ("remote-port", &ports.dst)] {
        if !ports.is_empty() {
            selected.push_str(&format!(" --{name} {}", list(ports)));
        }
    }
    for (from, to) in peers {
        texts.push((from, format!("network {action} --interface eth0 --destination-ip {}{selected}", to.join(","))));
    }
    texts
}

fn shaped(netem: &Netem) -> Option<String> {
    let whole = |share: Share| share.ppm().is_multiple_of(10_000).then(|| share.ppm() / 10_000);
    let ms = |span: Span| span.as_ns().is_multiple_of(1_000_000).then(|| span.as_ns() / 1_000_000);
    let only = |other: Netem| other == *netem;
    if only(Netem { delay: netem.delay, jitter: netem.jitter, ..Netem::default() }) {
        let offset =
            if netem.jitter == Span::ZERO { String::new() } else { format!(" --offset {}", ms(netem.jitter)?) };
        return Some(format!("delay --time {}{offset}", ms(netem.delay)?));
    }
    let Loss::Random(loss) = netem.loss else { return None };
    let kinds = [
        ("loss", loss, Netem { loss: netem.loss, ..Netem::default() }),
        ("corrupt", netem.corrupt, Netem { corrupt: netem.corrupt, ..Netem::default() }),
        ("duplicate", netem.duplicate, Netem { duplicate: netem.duplicate, ..Netem::default() }),
    ];
    let (name, value, _) = kinds.into_iter().find(|(_, _, alone)| *alone == *netem)?;
    (value.correlation == Share::NONE).then_some(())?;
    Some(format!("{name} --percent {}", whole(value.share)?))
}

fn process_text(
    writer: &mut Writer<'_>,
    resolved_fault: &ResolvedFault,
    process: faultline_types::id::ProcessId,
    fault: &Fault,
) -> Option<(HostId, String)> {
    let deployment = writer.scenario.deployment();
    let process = deployment.process(process)?;
    let program = match process.kind {
        ProcessKind::Broker { .. } | ProcessKind::Controller { .. } => "kafka.Kafka",
        ProcessKind::ZooKeeper { .. } => "QuorumPeerMain",
        _ => {
            writer.missing(resolved_fault, "the process name of a client is unknown");
            return None;
        }
    };
    let text = match fault {
        Fault::Kill { .. } => {
            if resolved_fault.end > resolved_fault.at {
                writer.differs(resolved_fault, "the supervisor restarts the process immediately");
            }
            format!("process kill --process {program}")
        }
        Fault::Pause { .. } => format!("process stop --process {program}"),
        Fault::Stop { grace, .. } => {
            let unit = if program == "kafka.Kafka" { "kafka" } else { "zookeeper" };
            if *grace != SYSTEMD_GRACE {
                writer.differs(resolved_fault, "the unit's TimeoutStopSec determines the grace period");
            }
            format!("systemd stop --service {unit}")
        }
        _ => {
            writer.missing(resolved_fault, "ChaosBlade has no equivalent");
            return None;
        }
    };
    Some((process.host, text))
}

fn machine(writer: &mut Writer<'_>, resolved_fault: &ResolvedFault, fault: &Fault) -> Option<String> {
    match fault {
        Fault::FillDisk { leave, .. } => {
            if *leave > 0 {
                writer.differs(resolved_fault, "the disk is filled completely, with no space left");
            }
            // Quoted for the remote shell, then escaped for the local double quotes.
            let escape = |text: String, c| text.replace(c, &format!("\\{c}"));
            let path = ['\\', '"', '$', '`'].into_iter().fold(quoted(&writer.settings.data_dir), escape);
            Some(format!("disk fill --path {path} --percent 100"))
        }
        Fault::ClockJump { by_ns, .. } if by_ns % 1_000_000_000 == 0 => {
            let sign = if *by_ns < 0 { "-" } else { "" };
            Some(format!("time travel --offset {sign}{}s --disableNtp true", by_ns.unsigned_abs() / 1_000_000_000))
        }
        _ => {
            writer.missing(resolved_fault, "ChaosBlade has no equivalent");
            None
        }
    }
}

//! Exports a Chaos Mesh workflow. All faults run in parallel, each after a pause until its start time.

use faultline_hosts::pods::Pods;
use faultline_scenario::fault::{Errno, Fault, Mode, Ports};
use faultline_scenario::netem::{Correlated, Distribution, Loss, Netem};
use faultline_scenario::units::Share;
use faultline_types::id::HostId;
use faultline_types::time::Span;

use super::resolved::{Does, ResolvedFault, ports, products};
use super::selector::{quoted, selector, together};
use super::{Writer, tc, unit};

/// Maximum length of a resource name.
const MAX_NAME: usize = 50;
/// Time that Chaos Mesh gets for an action without a duration.
const MOMENT: Span = Span::from_secs(1);

/// A workflow node: its kind, the field that holds its spec, and the spec's lines.
struct Chaos {
    kind: &'static str,
    field: &'static str,
    spec: Vec<String>,
    /// Offset from the beginning of the fault.
    after: Span,
    /// Deadline of a node whose action is instantaneous. Other nodes last until the fault ends.
    once: Option<Span>,
}

impl Chaos {
    fn new(kind: &'static str, field: &'static str, spec: Vec<String>) -> Self {
        Self { kind, field, spec, after: Span::ZERO, once: None }
    }

    fn pod(pods: &Pods, lines: &[&str]) -> Self {
        let mut spec = selector(std::slice::from_ref(pods), "");
        spec.extend(lines.iter().map(|line| (*line).to_owned()));
        Self::new("PodChaos", "podChaos", spec)
    }

    fn once(self) -> Self {
        Self { once: Some(MOMENT), ..self }
    }
}

/// Writes the workflow.
pub(super) fn write(writer: &mut Writer<'_>, resolved_faults: &[ResolvedFault]) -> String {
    let mut templates = Vec::new();
    let mut children = Vec::new();
    for (index, resolved_fault) in resolved_faults.iter().enumerate() {
        let length = resolved_fault.end - resolved_fault.at;
        for (part, chaos) in chaos(writer, resolved_fault).into_iter().enumerate() {
            let name = format!("fault-{}-{}", index + 1, part + 1);
            let at = resolved_fault.at + chaos.after;
            let mut own = vec![name.clone()];
            if at > Span::ZERO {
                own.insert(0, format!("{name}-wait"));
                templates.push(format!(
                    "  - name: {name}-wait\n    templateType: Suspend\n    deadline: {}\n",
                    duration(at)
                ));
            }
            let deadline = chaos.once.unwrap_or(length - chaos.after);
            let spec: String = chaos.spec.iter().map(|line| format!("      {line}\n")).collect();
            templates.push(format!(
                "  - name: {name} # {}\n    templateType: {}\n    deadline: {}\n    {}:\n{spec}",
                writer.comment(resolved_fault),
                chaos.kind,
                duration(deadline),
                chaos.field
            ));
            templates.push(format!(
                "  - name: {name}-timed\n    templateType: Serial\n    children: [{}]\n",
                own.join(", ")
            ));
            children.push(format!("{name}-timed"));
        }
    }
    let name: String = writer
        .title()
        .to_lowercase()
        .chars()
        .map(|c| if c.is_ascii_alphanumeric() { c } else { '-' })
        .take(MAX_NAME)
        .collect();
    let name = Some(name.trim_matches('-')).filter(|name| !name.is_empty()).unwrap_or("faultline");
    format!(
        "# Chaos Mesh begins and ends each fault within seconds of its time. `kubectl delete` of the workflow undoes what still lasts.
# It needs Chaos Mesh 2.7.0 or later if a NetworkChaos has a `rate`.
apiVersion: chaos-mesh.org/v1alpha1
kind: Workflow
metadata:
  name: \"{}\"
  namespace: {}
spec:
  entry: faults
  templates:
  - name: faults
    templateType: Parallel
    children: [{}]
{}",
        name,
        quoted(&writer.options.namespace),
        children.join(", "),
        templates.concat()
    )
}

/// Formats a duration for Go, without fractions.
fn duration(span: Span) -> String {
    tc::time(span)
}

/// Returns the hosts' pods, in one group per selector.
fn hosts(writer: &Writer<'_>, hosts: &[HostId]) -> Vec<Vec<Pods>> {
    together(hosts.iter().map(|host| writer.options.pods(writer.scenario.topology.host_name(*host))))
}

fn chaos(writer: &mut Writer<'_>, resolved_fault: &ResolvedFault) -> Vec<Chaos> {
    match &resolved_fault.does {
        Does::Packets { pairs, fault } => {
            let Some(action) = network(writer, resolved_fault, fault) else { return Vec::new() };
            let mut all = Vec::new();
            for (from, to, both) in products(pairs) {
                let to = hosts(writer, &to);
                for (from, to) in hosts(writer, &from).iter().flat_map(|from| to.iter().map(move |to| (from, to))) {
                    let mut spec = selector(from, "");
                    spec.extend(action.iter().cloned());
                    spec.push(format!("direction: {}", if both { "both" } else { "to" }));
                    spec.push("target:".to_owned());
                    spec.extend(selector(to, "  "));
                    all.push(Chaos::new("NetworkChaos", "networkChaos", spec));
                }
            }
            all
        }
        Does::Process { process, fault } => {
            let deployment = writer.scenario.deployment();
            let pods = writer.options.pods(deployment.name(*process));
            let lasts = resolved_fault.end > resolved_fault.at;
            match fault {
                Fault::Kill { .. } if !lasts => vec![Chaos::pod(&pods, &["action: pod-kill"]).once()],
                Fault::Kill { .. } => kill(
                    writer,
                    resolved_fault,
                    &pods,
                    deployment.process(*process).and_then(|process| unit(&process.kind)),
                ),
                Fault::Stop { .. } if lasts => {
                    writer.differs(resolved_fault, "the grace period is the pod's terminationGracePeriodSeconds");
                    vec![Chaos::pod(&pods, &["action: pod-failure"])]
                }
                Fault::Stop { grace, .. } | Fault::Restart { grace, .. } => {
                    if matches!(fault, Fault::Restart { delay, .. } if *delay > Span::ZERO) {
                        writer.differs(resolved_fault, "Kubernetes restarts the pod without the delay");
                    }
                    let seconds = grace.as_ns().div_ceil(1_000_000_000).max(1);
                    if Span::from_secs(seconds) != *grace {
                        writer.differs(resolved_fault, "the grace period is rounded up to whole seconds");
                    }
                    vec![Chaos::pod(&pods, &["action: pod-kill", &format!("gracePeriod: {seconds}")]).once()]
                }
                _ => {
                    writer.missing(resolved_fault, "Chaos Mesh has no equivalent");
                    Vec::new()
                }
            }
        }
        Does::Host { host, fault: Fault::HostCrash { .. } } => {
            writer.differs(
                resolved_fault,
                "only the server's container is killed: the node stays up and loses no unsynced data",
            );
            let deployment = writer.scenario.deployment();
            let container = deployment.on_host(*host).find_map(|process| unit(&process.kind));
            let pods = writer.options.pods(writer.scenario.topology.host_name(*host));
            kill(writer, resolved_fault, &pods, container)
        }
        Does::Host { host, fault } => machine(writer, resolved_fault, *host, fault).into_iter().collect(),
        Does::Operator(_) => {
            writer.missing(resolved_fault, "Chaos Mesh has no equivalent");
            Vec::new()
        }
    }
}

/// Sends SIGKILL and keeps the pod down. On its own, `pod-failure` would cause a clean shutdown: it replaces the image,
/// so the kubelet sends SIGTERM. Therefore `container-kill` comes first, and `pod-failure` then stops the restarted
/// server.
fn kill(writer: &mut Writer<'_>, resolved_fault: &ResolvedFault, pods: &Pods, usual: Option<&str>) -> Vec<Chaos> {
    let kill = match writer.settings.container.as_deref().or(usual) {
        Some(container) => {
            writer.differs(
                resolved_fault,
                format!("assumes that the container is called `{container}`; set it with `--container`"),
            );
            Chaos::pod(pods, &["action: container-kill", &format!("containerNames: [{}]", quoted(container))])
        }
        None => Chaos::pod(pods, &["action: pod-kill"]),
    };
    if resolved_fault.end - resolved_fault.at <= MOMENT {
        writer.differs(resolved_fault, "the container restarts at once");
        return vec![kill.once()];
    }
    writer.differs(
        resolved_fault,
        "the container restarts after the SIGKILL, until `pod-failure` stops it about 1 s later",
    );
    vec![kill.once(), Chaos { after: MOMENT, ..Chaos::pod(pods, &["action: pod-failure"]) }]
}

/// Returns the spec lines for a network fault.
fn network(writer: &mut Writer<'_>, resolved_fault: &ResolvedFault, fault: &Fault) -> Option<Vec<String>> {
    if ports(fault) != Ports::default() {
        writer.missing(resolved_fault, "NetworkChaos cannot select ports");
        return None;
    }
    match fault {
        Fault::Cut { mode: Mode::Silent, .. } => Some(vec!["action: partition".to_owned()]),
        Fault::Cut { .. } => {
            writer.missing(resolved_fault, "a Chaos Mesh partition can only drop packets silently");
            None
        }
        Fault::Impair { netem, .. } => shaped(writer, resolved_fault, netem),
        _ => {
            writer.missing(resolved_fault, "NetworkChaos has no equivalent");
            None
        }
    }
}

fn percent(share: Share) -> String {
    format!("\"{}\"", share.to_string().trim_end_matches('%'))
}

fn shaped(writer: &mut Writer<'_>, resolved_fault: &ResolvedFault, netem: &Netem) -> Option<Vec<String>> {
    let known = Netem {
        delay: netem.delay,
        jitter: netem.jitter,
        correlation: netem.correlation,
        loss: netem.loss,
        duplicate: netem.duplicate,
        corrupt: netem.corrupt,
        reorder: netem.reorder,
        gap: netem.gap,
        rate: netem.rate,
        ..Netem::default()
    };
    let Loss::Random(loss) = netem.loss else {
        writer.missing(resolved_fault, "NetworkChaos does not support burst loss models");
        return None;
    };
    if netem.distribution != Distribution::Uniform || netem.slot.is_some() {
        writer.missing(resolved_fault, "NetworkChaos has neither distributions nor slots");
        return None;
    }
    if netem.duplicate.correlation != Share::NONE {
        writer.differs(resolved_fault, "Chaos Mesh duplicates packets without correlation");
    }
    if known != *netem {
        writer.differs(resolved_fault, "the queue limit, packet ordering and per-packet overhead are not exported");
    }
    writer.note_default_queue(resolved_fault, netem.delay);
    let mut lines = vec!["action: netem".to_owned()];
    if netem.delay != Span::ZERO {
        lines.extend([
            "delay:".to_owned(),
            format!("  latency: {}", tc::time(netem.delay)),
            format!("  jitter: {}", tc::time(netem.jitter)),
        ]);
        lines.push(format!("  correlation: {}", percent(netem.correlation)));
        if netem.reorder.share != Share::NONE {
            let Correlated { share, correlation } = netem.reorder;
            lines.extend(["  reorder:".to_owned(), format!("    reorder: {}", percent(share))]);
            lines.extend([format!("    correlation: {}", percent(correlation)), format!("    gap: {}", netem.gap)]);
        }
    }
    for (name, value) in [("loss", loss), ("duplicate", netem.duplicate), ("corrupt", netem.corrupt)] {
        if value.share != Share::NONE {
            lines.extend([
                format!("{name}:"),
                format!("  {name}: {}", percent(value.share)),
                format!("  correlation: {}", percent(value.correlation)),
            ]);
        }
    }
    if let Some(rate) = netem.rate {
        writer.differs(resolved_fault, "`rate` needs Chaos Mesh 2.7.0 or later");
        let units = [("gbit", 1_000_000_000), ("mbit", 1_000_000), ("kbit", 1_000), ("bit", 1)];
        let (name, unit) = units.into_iter().find(|(_, unit)| rate.is_multiple_of(*unit)).unwrap_or(("bit", 1));
        lines.extend(["rate:".to_owned(), format!("  rate: {}{name}", rate / unit)]);
    }
    Some(lines)
}

fn machine(writer: &mut Writer<'_>, resolved_fault: &ResolvedFault, host: HostId, fault: &Fault) -> Option<Chaos> {
    let mut spec = selector(&[writer.options.pods(writer.scenario.topology.host_name(host))], "");
    let volume = format!("volumePath: {}", quoted(&writer.settings.data_dir));
    // Without `methods`, IOChaos affects every call, including opens and lookups.
    let io = |writer: &mut Writer<'_>, mut spec: Vec<String>, [read, write, sync]: [bool; 3]| {
        let methods = [(read, "read"), (write, "write"), (sync, "fsync")].into_iter().filter(|(applies, _)| *applies);
        let methods: Vec<&str> = methods.map(|(_, name)| name).collect();
        if methods.is_empty() {
            writer.missing(resolved_fault, "it affects no disk operation");
            return None;
        }
        if writer.settings.data_dir == super::Settings::default().data_dir {
            let path = &writer.settings.data_dir;
            writer.differs(
                resolved_fault,
                format!("assumes that the volume is mounted at {path}; set it with `--data-dir`"),
            );
        }
        spec.push(format!("methods: [{}]", methods.join(", ")));
        Some(Chaos::new("IOChaos", "ioChaos", spec))
    };
    match fault {
        Fault::SlowDisk { read, sync, .. } => {
            if read != sync && *read.min(sync) != Span::ZERO {
                writer.differs(resolved_fault, "reads and fsyncs both get the longer of the two delays");
            }
            spec.extend(["action: latency".to_owned(), volume, format!("delay: {}", tc::time((*read).max(*sync)))]);
            io(writer, spec, [*read != Span::ZERO, false, *sync != Span::ZERO])
        }
        Fault::FailDisk { dir: None, errno, ops, share, .. } => {
            let number = match errno {
                Errno::Io => 5,
                Errno::NoSpace => 28,
                Errno::ReadOnly => 30,
            };
            spec.extend(["action: fault".to_owned(), volume, format!("errno: {number}")]);
            if *share != Share::ALL {
                writer.differs(resolved_fault, "the share is rounded to a whole percentage");
                spec.push(format!("percent: {}", (share.ppm() / 10_000).max(1)));
            }
            io(writer, spec, [ops.read, ops.write, ops.sync])
        }
        Fault::ClockJump { by_ns, .. } => {
            writer.differs(resolved_fault, "only the clock of the container's first process jumps");
            let sign = if *by_ns < 0 { "-" } else { "" };
            spec.push(format!("timeOffset: \"{sign}{}\"", tc::time(Span::from_ns(by_ns.unsigned_abs()))));
            Some(Chaos::new("TimeChaos", "timeChaos", spec))
        }
        _ => {
            writer.missing(resolved_fault, "Chaos Mesh has no equivalent for pods");
            None
        }
    }
}

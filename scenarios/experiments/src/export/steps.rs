//! The steps of each host in the shell and Chaos Toolkit exports.
//!
//! The steps come from the plan compiler of `sim bridge`, given an inventory of default systemd units. This module adds
//! the three faults that an export supports but `sim bridge` refuses: `host-crash`, `stall-disk` and
//! `delete-controller`.

use std::collections::BTreeMap;

use faultline_hosts::inventory::{HostAccess, Inside, Inventory, RealHost, Service};
use faultline_hosts::plan::{self, Purpose};
use faultline_hosts::script::{self, Action, Shell};
use faultline_scenario::fault::{Fault, Ports};
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_scenario::units::{Share, show_span};
use faultline_types::id::{FaultId, HostId};
use faultline_types::time::Span;

use super::resolved::{Does, ResolvedFault, ports};
use super::{Writer, unit};

/// The steps that a host runs between two of its reboots. A reboot ends the host's script, so each part is sent
/// separately.
pub(super) struct Part {
    pub id: HostId,
    pub host: RealHost,
    /// Time at which the host is due back from its last reboot; `None` for its first part.
    pub after_reboot: Option<Span>,
    /// Whether the last step reboots the host.
    pub reboots: bool,
    pub actions: Vec<Action>,
}

#[derive(Clone)]
enum Work {
    Planned(plan::HostAction),
    Freeze,
    DeleteController,
    /// A hard reboot. `sync` flushes the disk first, so that the removal of a `fill-disk` file survives the reboot.
    Reboot {
        sync: bool,
    },
}

#[derive(Clone)]
struct Step {
    at: Span,
    until: Span,
    text: String,
    work: Work,
}

/// Compiles the faults, and notes those that are skipped or approximated.
pub(super) fn parts(writer: &mut Writer<'_>, resolved_faults: &[ResolvedFault]) -> Vec<Part> {
    let inventory = inventory(writer);
    let mut steps: BTreeMap<HostId, Vec<Step>> = BTreeMap::new();
    // A periodic fault has many effects but is compiled once. Its id here is its index in the schedule.
    let mut planned: BTreeMap<usize, (&ResolvedFault, Timed)> = BTreeMap::new();
    for (index, resolved) in resolved_faults.iter().enumerate() {
        match &resolved.does {
            Does::Host { fault: Fault::HostCrash { .. } | Fault::StallDisk { .. }, .. }
            | Does::Operator(Fault::DeleteController) => {
                if let Some((host, work)) = own_work(writer, resolved, &resolved_faults[..index], resolved_faults) {
                    let step = Step { at: resolved.at, until: resolved.end, text: writer.comment(resolved), work };
                    steps.entry(host).or_default().push(step);
                }
            }
            _ => {
                if let Some(timed) = for_bridge(writer, resolved) {
                    planned.entry(resolved.fault).or_insert((resolved, timed));
                }
            }
        }
    }
    let schedule = Schedule { faults: planned.values().map(|(_, timed)| timed.clone()).collect() };
    let (plan, remarks) = plan::compile_for(Purpose::Export, writer.scenario, &schedule, &inventory);
    let resolved = |id: FaultId| planned[&(id.0 as usize)].0;
    remarks.into_iter().for_each(|(id, remark)| writer.differs(resolved(id), remark));
    plan.refused.into_iter().for_each(|refusal| writer.missing(resolved(refusal.fault), refusal.reason));
    for host in plan.hosts {
        let Some(id) = writer.scenario.topology.host(&host.host.name) else { continue };
        let step = |plan::Step { at, until, text, deed: resolved, .. }| Step {
            at,
            until,
            text,
            work: Work::Planned(resolved),
        };
        steps.entry(id).or_default().extend(host.steps.into_iter().map(step));
    }
    steps.into_iter().flat_map(|(id, steps)| split(id, &inventory.hosts[usize::from(id.0)], steps)).collect()
}

/// Returns an inventory in which every server is a systemd unit with its usual name.
fn inventory(writer: &Writer<'_>) -> Inventory {
    let topology = &writer.scenario.topology;
    let deployment = writer.scenario.deployment();
    let host = |id: HostId| RealHost {
        name: topology.host_name(id).to_owned(),
        way: HostAccess { ssh: Some(writer.host(id)), inside: Inside::Machine },
        addresses: Vec::new(),
        interface: "eth0".to_owned(),
        disk: Some(writer.settings.data_dir.clone()),
        ports: Vec::new(),
        processes: (deployment.on_host(id))
            .filter_map(|process| Some((process.name.clone(), Service::Systemd(unit(&process.kind)?.to_owned()))))
            .collect(),
        observer: None,
    };
    Inventory { hosts: topology.host_ids().map(host).collect(), pods: BTreeMap::new() }
}

/// Returns the host and the work for a fault that the bridge refuses.
fn own_work(
    writer: &mut Writer<'_>,
    resolved: &ResolvedFault,
    before: &[ResolvedFault],
    all: &[ResolvedFault],
) -> Option<(HostId, Work)> {
    if writer.skip_if_overlapping(resolved, before) {
        return None;
    }
    match &resolved.does {
        Does::Host { host, fault: Fault::HostCrash { .. } } => {
            if !writer.settings.allow_reboot {
                writer.missing(resolved, "it would hard-reboot the host; pass `--allow-reboot` to export it");
                return None;
            }
            let length = show_span(resolved.end - resolved.at);
            let why = format!(
                "hard reboot by sysrq, which cannot be rolled back: the host returns as soon as it has booted, not after \
                 {length}, with whatever reached its disk; its other faults resume after {length}"
            );
            writer.differs(resolved, why);
            Some((*host, Work::Reboot { sync: false }))
        }
        Does::Host { host, .. } => {
            let fills = |other: &ResolvedFault| {
                matches!(&other.does, Does::Host { host: same, fault: Fault::FillDisk { .. } } if same == host)
                    && other.at <= resolved.end
                    && resolved.at <= other.end
            };
            if all.iter().any(fills) {
                writer.missing(
                    resolved,
                    "an overlapping fill-disk would block on the frozen file system, and with it the rollback",
                );
                return None;
            }
            writer.differs(resolved, "a frozen file system still serves reads");
            Some((*host, Work::Freeze))
        }
        _ => {
            let scenario = writer.scenario.seen_from(writer.schedule.faults[resolved.fault].cluster);
            let server = scenario.cluster.zookeeper.servers.first().map(|server| server.host);
            if server.is_none() {
                writer.missing(resolved, "the cluster has no ZooKeeper");
            }
            Some((server?, Work::DeleteController))
        }
    }
}

/// Returns an effect's fault in the form that the bridge's compiler accepts.
fn for_bridge(writer: &mut Writer<'_>, resolved: &ResolvedFault) -> Option<Timed> {
    let mut timed = writer.schedule.faults[resolved.fault].clone();
    timed.id = FaultId(resolved.fault as u32);
    if timed.is_permanent() {
        timed.duration = super::resolved::rollback_time(writer.scenario, writer.schedule, &timed) - timed.at;
    }
    match &resolved.does {
        Does::Process { process, fault } => {
            let deployment = writer.scenario.deployment();
            if deployment.process(*process).and_then(|process| unit(&process.kind)).is_none() {
                writer.missing(resolved, "clients have no known systemd unit");
                return None;
            }
            if matches!(fault, Fault::Stop { .. } | Fault::Restart { .. }) {
                writer.differs(resolved, "the unit's TimeoutStopSec applies if it is shorter than the grace period");
            }
        }
        Does::Packets { fault: fault @ Fault::RouteLost { .. }, .. } if ports(fault) != Ports::default() => {
            writer.differs(resolved, "a route applies to all ports");
            timed.fault = timed.fault.with_route(|route| route.ports = Ports::default());
        }
        Does::Packets { fault: Fault::Impair { netem, .. }, .. } => {
            if netem.shared {
                writer.differs(resolved, "each sender has its own queue");
            }
            if netem.duplicate.share != Share::NONE {
                writer.differs(resolved, "kernels since 2025 refuse a netem that duplicates next to any other netem");
            }
        }
        _ => {}
    }
    Some(timed)
}

/// Splits a host's steps at its reboots. A step that outlasts a reboot is applied again afterwards.
fn split(id: HostId, host: &RealHost, mut steps: Vec<Step>) -> Vec<Part> {
    steps.sort_by_key(|step| (step.at, step.until));
    let (reboots, steps): (Vec<Step>, Vec<Step>) =
        steps.into_iter().partition(|step| matches!(step.work, Work::Reboot { .. }));
    let mut parts = Vec::new();
    let mut after_reboot = None;
    for reboot in reboots.iter().map(Some).chain([None]) {
        let from = after_reboot.unwrap_or(Span::ZERO);
        let applies = |step: &&Step| {
            // The reboot has already restarted the process.
            let is_restart = matches!(step.work, Work::Planned(plan::HostAction::Stop { again: Some(_), .. }));
            (step.at >= from || step.until > from && !is_restart) && reboot.is_none_or(|reboot| step.at < reboot.at)
        };
        let mut own: Vec<Step> =
            steps.iter().filter(applies).map(|step| Step { at: step.at.max(from), ..step.clone() }).collect();
        if let Some(reboot) = reboot {
            for step in &mut own {
                // A full disk and a clock jump survive a reboot, but their rollback state does not, so they end before
                // it. All other faults stay active until the crash: a partition that healed just before would change
                // the outcome.
                let survives = matches!(
                    step.work,
                    Work::Planned(plan::HostAction::Fill { .. } | plan::HostAction::MoveClock { .. })
                );
                step.until = step.until.min(if survives { reboot.at } else { reboot.at + Span::from_secs(1) });
            }
            let sync = own.iter().any(|step| matches!(step.work, Work::Planned(plan::HostAction::Fill { .. })));
            own.push(Step { until: reboot.at, work: Work::Reboot { sync }, ..reboot.clone() });
        }
        if !own.is_empty() {
            let actions = (1..).zip(own).map(|(number, step)| action(number, step)).collect();
            parts.push(Part { id, host: host.clone(), after_reboot, reboots: reboot.is_some(), actions });
        }
        after_reboot = reboot.map(|reboot| reboot.until);
    }
    parts
}

fn action(number: usize, Step { at, until, text, work }: Step) -> Action {
    let lines = |lines: &[&str]| lines.iter().map(|line| (*line).to_owned()).collect::<Vec<_>>();
    let shell = match work {
        Work::Planned(resolved) => script::shell(number, &resolved, Purpose::Export),
        Work::Freeze => Shell::new(
            &lines(&[
                r#"fsfreeze --freeze "$(findmnt --noheadings --output TARGET --target "$DISK")""#,
                r#": >"$DIR/frozen""#,
            ]),
            // Always try to unfreeze. A failure is ignored only if the `frozen` marker is absent.
            &lines(&[
                r#"{ fsfreeze --unfreeze "$(findmnt --noheadings --output TARGET --target "$DISK")" || [ ! -e "$DIR/frozen" ]; }"#,
                r#"rm -f "$DIR/frozen""#,
            ]),
            lines(&["need_tools fsfreeze findmnt", r#"need_own_disk "$DISK""#]),
        ),
        // The timeout must be below the host's 15 s lease: this command blocks the lease's renewal and the host's later
        // steps.
        Work::DeleteController => Shell::new(
            &lines(&["timeout 12 zookeeper-shell.sh localhost:2181 delete /controller"]),
            &[],
            lines(&["need_tools timeout zookeeper-shell.sh"]),
        ),
        Work::Reboot { sync } => {
            let act = [r#"{ timeout 2 sync "$DISK" || :; }"#, "echo b >/proc/sysrq-trigger"];
            let need = "[ -w /proc/sysrq-trigger ] || { fail 'this host cannot be rebooted by sysrq'; missing=1; }";
            Shell::new(&lines(&act[usize::from(!sync)..]), &[], lines(&[need]))
        }
    };
    Action { at, until, text, only_if: Vec::new(), shell }
}

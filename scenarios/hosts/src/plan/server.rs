//! Process, disk and clock faults. Faults that cannot be applied to a host or rolled back are refused.

use faultline_scenario::fault::Fault;
use faultline_scenario::schedule::Timed;
use faultline_types::id::{HostId, ProcessId};
use faultline_types::observation::FaultScope;
use faultline_types::time::Span;

use super::HostAction;
use super::compile::{Act, PlacedAction, PlanContext};
use crate::inventory::{Inside, RealHost, Service};

/// Returns the fault's effects on each host.
pub(super) fn actions(
    timed: &Timed,
    scope: &FaultScope,
    context: &PlanContext<'_>,
    remarks: &mut Vec<String>,
) -> Result<Vec<PlacedAction>, String> {
    let each = |action: fn(String) -> HostAction| on_processes(&scope.processes, context, action);
    match &timed.fault {
        Fault::Kill { .. } => kill(&scope.processes, context),
        Fault::Stop { grace, .. } => {
            check_starts(&scope.processes, context)?;
            let grace = seconds(*grace);
            on_processes(&scope.processes, context, |process| HostAction::Stop { process, grace, again: None })
        }
        Fault::Restart { grace, delay, .. } => {
            check_starts(&scope.processes, context)?;
            // The step covers the grace period and the restart delay.
            let whole = (Span::ZERO, timed.duration.max(*grace + *delay + Span::from_secs(2)));
            let grace = seconds(*grace);
            let again = Some(seconds(*delay));
            let actions =
                on_processes(&scope.processes, context, |process| HostAction::Stop { process, grace, again })?;
            Ok(actions.into_iter().map(|one| PlacedAction { time: Some(whole), ..one }).collect())
        }
        Fault::Pause { .. } => each(|process| HostAction::Pause { process }),
        Fault::Gc { pause, period, .. } => {
            let mut actions = Vec::new();
            for time in context.cycles(timed.duration, *pause, period.saturating_sub(*pause))? {
                let paused = each(|process| HostAction::Pause { process })?;
                actions.extend(paused.into_iter().map(|one| PlacedAction { time: Some(time), ..one }));
            }
            Ok(actions)
        }
        Fault::FillDisk { leave, .. } => on_hosts(&scope.hosts, context, |host| {
            Ok(vec![HostAction::Fill { directory: disk(host)?.to_owned(), leave: *leave }])
        }),
        Fault::DiskRate { read, write, iops, .. } => {
            let bound = |name: &str, value: Option<u64>| value.map(|value| format!("{name}={value}"));
            let iops = iops.map(u64::from);
            let bounds = [bound("rbps", *read), bound("wbps", *write), bound("riops", iops), bound("wiops", iops)];
            limit(&scope.hosts, &bounds.into_iter().flatten().collect::<Vec<_>>().join(" "), context)
        }
        Fault::SlowDisk { read, sync, .. } => {
            remarks.push(
                "slow-disk becomes an IOPS limit, since cgroups cannot add latency: the limit is what sequential requests \
                 would reach"
                    .to_owned(),
            );
            let requests = |name: &str, time: Span| {
                (time != Span::ZERO).then(|| format!("{name}={}", (1_000_000_000 / time.as_ns()).max(1)))
            };
            let bounds = [requests("riops", *read), requests("wiops", *sync)];
            limit(&scope.hosts, &bounds.into_iter().flatten().collect::<Vec<_>>().join(" "), context)
        }
        Fault::ClockJump { by_ns, .. } => clocks(&scope.hosts, *by_ns, context),
        Fault::ClockStrobe { by_ns, period, .. } => {
            let actions = clocks(&scope.hosts, *by_ns, context)?;
            let times = context.cycles(timed.duration, *period, *period)?;
            let at =
                |time: (Span, Span)| actions.iter().map(move |one| PlacedAction { time: Some(time), ..one.again() });
            Ok(times.into_iter().flat_map(at).collect())
        }
        other => Err(unsupported_reason(other).to_owned()),
    }
}

/// Returns the actions that kill the processes and later restart them.
pub(super) fn kill(processes: &[ProcessId], context: &PlanContext<'_>) -> Result<Vec<PlacedAction>, String> {
    check_starts(processes, context)?;
    on_processes(processes, context, |process| HostAction::Kill { process })
}

impl PlacedAction {
    /// Returns a copy of this action.
    fn again(&self) -> Self {
        let act = match &self.act {
            Act::HostAction(action) => Act::HostAction(action.clone()),
            Act::Impair(impairment) => Act::Impair(impairment.clone()),
        };
        Self { host: self.host, act, time: self.time }
    }
}

/// Returns the reason a fault is unsupported on real hosts, and the closest alternative.
fn unsupported_reason(fault: &Fault) -> &'static str {
    match fault {
        Fault::LoseDisk { .. } => "Faultline deletes no data on real hosts",
        Fault::DamageIndexes { .. } => "Faultline corrupts no files on real hosts",
        Fault::StallDisk { .. } => {
            "a frozen file system can block its own rollback; the closest is `limit-disk` at 1 request per \
             second"
        }
        Fault::FailDisk { .. } => "it needs a volume on dm-flakey; `fill-disk` and `limit-disk` are available",
        Fault::Dns { .. } => "Faultline does not change DNS resolvers; the closest is a `cut` between the two hosts",
        Fault::Cpu { .. } => "simulated processing time has no equivalent on real hosts; the closest is `gc`",
        Fault::StallThreads { .. } => "a real JVM's threads cannot be stalled one by one; the closest is `gc`",
        Fault::ClockDrift { .. } => "a real clock cannot be made to drift at a chosen rate; use `clock-jump` instead",
        Fault::AuthFailed { .. } => "it happens inside the ZooKeeper client",
        Fault::DeleteController => {
            "only `observer: built-in` writes to ZooKeeper: run `delete /controller` in `zookeeper-shell.sh`"
        }
        Fault::Reconfigure { .. } => "Faultline changes no configuration on real hosts",
        Fault::AddController { .. } | Fault::RemoveController { .. } => {
            "Faultline changes no configuration on real hosts: run `kafka-metadata-quorum.sh` by hand at that time"
        }
        Fault::UpgradeKraftVersion => {
            "Faultline changes no configuration on real hosts: run `kafka-features.sh` by hand at that time"
        }
        Fault::FailOver { .. } => "the bridge does not know how your clients fail over: do it by hand at that time",
        Fault::FailBack { .. } => "the bridge does not know how your clients fail back: do it by hand at that time",
        Fault::Redirect { .. } => {
            "the bridge does not change DNS records: update your name server by hand at that time"
        }
        _ => "it has no equivalent on real hosts",
    }
}

/// Checks that each process can be restarted, since it would otherwise stay down permanently.
fn check_starts(processes: &[ProcessId], context: &PlanContext<'_>) -> Result<(), String> {
    for id in processes {
        let (_, host, name) = context.process(*id)?;
        if let Some(Service::Process { start: None, .. }) = host.service(name) {
            return Err(format!("{name} cannot be restarted: add a `start` command to its inventory entry"));
        }
    }
    Ok(())
}

fn seconds(span: Span) -> u64 {
    span.as_ms().div_ceil(1_000)
}

fn on_processes(
    processes: &[ProcessId],
    context: &PlanContext<'_>,
    action: impl Fn(String) -> HostAction,
) -> Result<Vec<PlacedAction>, String> {
    let mut actions = Vec::new();
    let mut services = Vec::new();
    for id in processes {
        let (host, real, name) = context.process(*id)?;
        // The broker and the controller of a combined node are one service, which gets one signal.
        if !services.contains(&(host, real.service(name))) {
            services.push((host, real.service(name)));
            actions.push(PlacedAction::new(host, action(real.service_name(name).to_owned())));
        }
    }
    Ok(actions)
}

fn on_hosts(
    hosts: &[HostId],
    context: &PlanContext<'_>,
    host_actions: impl Fn(&RealHost) -> Result<Vec<HostAction>, String>,
) -> Result<Vec<PlacedAction>, String> {
    let mut actions = Vec::new();
    for host in hosts {
        let name = context.scenario.topology.host_name(*host);
        let real = context.host(*host).ok_or_else(|| format!("{name} is not in the inventory"))?;
        actions.extend(host_actions(real)?.into_iter().map(|action| PlacedAction::new(*host, action)));
    }
    Ok(actions)
}

fn disk(host: &RealHost) -> Result<&str, String> {
    host.disk
        .as_deref()
        .ok_or_else(|| format!("the inventory does not specify the disk of `{}`: add `disk`", host.name))
}

fn limit(hosts: &[HostId], bounds: &str, context: &PlanContext<'_>) -> Result<Vec<PlacedAction>, String> {
    on_hosts(hosts, context, |host| {
        let directory = disk(host)?;
        if host.processes.is_empty() {
            return Err(format!("the inventory lists no process to throttle on `{}`: add `processes`", host.name));
        }
        let slow = |(process, _): &(String, Service)| HostAction::LimitDisk {
            process: process.clone(),
            directory: directory.to_owned(),
            bounds: bounds.to_owned(),
        };
        // Limit each service only once. A second limit would save the first limit as the value to restore.
        Ok(host.processes.iter().filter(|(name, _)| host.service_name(name) == name).map(slow).collect())
    })
}

fn clocks(hosts: &[HostId], by_ns: i64, context: &PlanContext<'_>) -> Result<Vec<PlacedAction>, String> {
    on_hosts(hosts, context, |host| match host.way.inside {
        Inside::Machine => Ok(vec![HostAction::MoveClock { by_ns }]),
        _ => Err(format!("`{}` has no clock of its own: it shares the machine's clock", host.name)),
    })
}

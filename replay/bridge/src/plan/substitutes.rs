//! The closest fault that real hosts can apply, for each that they cannot. `docs/reference/bridge.md` lists them.

use faultline_scenario::Scenario;
use faultline_scenario::deployment::Process;
use faultline_scenario::fault::{DnsAnswer, Fault, HostSelector, Mode, Place, Ports, ProcessSelector, Route};
use faultline_scenario::netem::Netem;
use faultline_scenario::schedule::{Schedule, Timed};
use faultline_types::ports::ZK_CLIENT_PORT;
use faultline_types::time::Span;

/// Shortest active period of a periodic fault on real hosts.
const MIN_PERIOD: Span = Span::from_ms(100);
/// Number of cycles to which a fast periodic fault is slowed down. A plan allows fewer than 200.
const MAX_CYCLES: u64 = 190;
/// The kernel's limit on netem's jitter, rounded down.
const MAX_JITTER: Span = Span::from_secs(2);
/// Time for which a throttled disk is assumed to hold a request up.
const THROTTLED_IO: Span = Span::from_ms(100);

/// Returns the substitutes of a refused fault, if it has any.
pub(super) fn substitute(timed: &Timed, scenario: &Scenario, schedule: &Schedule) -> Option<Vec<Timed>> {
    if timed.is_permanent() {
        return None;
    }
    let scenario = scenario.seen_from(timed.cluster);
    let deployment = scenario.deployment().seen_from(timed.cluster);
    let host = Place::Host;
    let servers = |selector: HostSelector| match selector {
        HostSelector::Of(process) if process.fixed(&deployment).is_none() => vec![process],
        _ => {
            let on_host = selector.fixed(&deployment).into_iter().flat_map(|host| deployment.on_host(host));
            on_host.filter(|process| process.is_server()).map(Process::selector).collect()
        }
    };
    let is_client = |process: ProcessSelector| {
        process.fixed(&deployment).and_then(|id| deployment.process(id)).is_some_and(crate::observe::duties::is_client)
    };
    // The process works for half of the time, in bursts as long as its waits.
    let stutter = |process, wait: Span| {
        let [pause, _] = slowed([wait, wait], timed.duration);
        Fault::Gc { process, pause, period: pause * 2 }
    };
    let isolate = |process| Fault::cut(Route::mutual(vec![host(HostSelector::Of(process))], Vec::new()));

    let mut duration = timed.duration;
    let faults = match timed.fault {
        Fault::Kill { process }
        | Fault::Pause { process }
        | Fault::Stop { process, .. }
        | Fault::Restart { process, .. }
            if is_client(process) =>
        {
            let own = deployment.process(process.fixed(&deployment)?)?.host;
            if deployment.on_host(own).any(Process::is_server) {
                return None;
            }
            vec![isolate(process)]
        }
        Fault::Flap { ref route, down, up } => {
            let [down, up] = slowed([down, up], duration);
            vec![Fault::Flap { route: route.clone(), down, up }]
        }
        Fault::Gc { process, pause, period } => {
            let [pause, work] = slowed([pause, period.saturating_sub(pause)], duration);
            vec![Fault::Gc { process, pause, period: pause + work }]
        }
        Fault::ClockStrobe { host, by_ns, period } => {
            vec![Fault::ClockStrobe { host, by_ns, period: slowed([period, period], duration)[0] }]
        }
        Fault::ClockDrift { host, ppm } => {
            let by_ms = (duration.as_ms() as i64 * i64::from(ppm).abs() / 1_000_000).max(1);
            vec![Fault::ClockJump { host, by_ns: by_ms * 1_000_000 * i64::from(ppm.signum()) }]
        }
        Fault::Impair { ref route, ref netem } => {
            vec![Fault::Impair {
                route: route.clone(),
                netem: Netem { jitter: netem.jitter.min(MAX_JITTER), ..netem.clone() },
            }]
        }
        Fault::FlowDelay { ref route, delay, .. } => {
            vec![Fault::Impair { route: route.clone(), netem: Netem::delay(delay) }]
        }
        Fault::Dns { host: asker, name, answer } => {
            if asker.fixed(&deployment) == Some(name) {
                return None;
            }
            let mode =
                if matches!(answer, DnsAnswer::Timeout | DnsAnswer::Stale) { Mode::NewOnly } else { Mode::Refuse };
            vec![Fault::Cut { route: Route::one_way(host(asker), host(HostSelector::Host(name))), mode }]
        }
        Fault::AuthFailed { process } => {
            let ensemble =
                scenario.cluster.zookeeper.servers.iter().map(|server| host(HostSelector::Host(server.host)));
            let route = Route::mutual(vec![host(HostSelector::Of(process))], ensemble.collect());
            let ports = Ports { src: Vec::new(), dst: vec![ZK_CLIENT_PORT] };
            vec![Fault::ResetConnections(Route { both_ways: false, ports, ..route })]
        }
        Fault::Cpu { process, delay } => vec![stutter(process, delay)],
        Fault::SlowDisk { host, read, sync } => {
            servers(host).into_iter().map(|it| stutter(it, read.max(sync))).collect()
        }
        Fault::DiskRate { host, .. } => servers(host).into_iter().map(|it| stutter(it, THROTTLED_IO)).collect(),
        Fault::StallDisk { host } => servers(host).into_iter().map(|process| Fault::Pause { process }).collect(),
        Fault::FailDisk { host, .. } | Fault::FillDisk { host, .. } => {
            servers(host).into_iter().map(|process| Fault::Kill { process }).collect()
        }
        Fault::LoseDisk { process } => vec![Fault::Kill { process }],
        // The damage only slows the next start down.
        Fault::DamageIndexes { process } => {
            duration = THROTTLED_IO;
            vec![Fault::Pause { process }]
        }
        Fault::RemoveController { process } => {
            let adds = |it: &&Timed| it.at > timed.at && it.fault == Fault::AddController { process };
            duration = schedule.faults.iter().find(adds)?.at - timed.at;
            vec![Fault::Kill { process }]
        }
        // These two frame a voter's absence, for which the kill above stands.
        Fault::UpgradeKraftVersion => {
            let removes = |it: &Timed| it.at > timed.at && matches!(it.fault, Fault::RemoveController { .. });
            return schedule.faults.iter().any(removes).then(Vec::new);
        }
        Fault::AddController { process } => {
            let ends_here = |it: &Timed| it.end() == timed.at && it.fault == Fault::Kill { process };
            return schedule.faults.iter().any(ends_here).then(Vec::new);
        }
        _ => return None,
    };
    let is_new = !faults.is_empty() && faults != [timed.fault.clone()];
    is_new.then(|| faults.into_iter().map(|fault| Timed { fault, duration, ..timed.clone() }).collect())
}

/// Stretches both halves of a cycle alike, until real hosts can follow it.
fn slowed([active, idle]: [Span; 2], duration: Span) -> [Span; 2] {
    let times = |wanted: Span, given: Span| wanted.as_ns().div_ceil(given.as_ns().max(1));
    let factor = times(MIN_PERIOD, active).max(times(duration / MAX_CYCLES, active + idle));
    [active * factor, idle * factor]
}

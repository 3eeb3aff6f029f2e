//! Finds the times at which a leader was stranded, which `--allow stranded-leader` leaves out of the outage outside.

use faultline_scenario::Scenario;
use faultline_scenario::budget::stranded_hosts;
use faultline_scenario::deployment::Deployment;
use faultline_types::time::Instant;

use super::faults::{FaultLog, Role};
use super::periods::Periods;

/// Returns those times up to `now`.
pub(super) fn periods(log: &FaultLog, scenario: &Scenario, deployment: &Deployment, now: Instant) -> Periods {
    let mut periods = Vec::new();
    for (cut, fault) in log.in_role(Role::Separates) {
        let Some(fault) = fault else { continue };
        let until = cut.until.min(now);
        let leaders = stranded_hosts(fault, until - cut.from, &cut.links, scenario, deployment);
        if leaders.is_empty() {
            continue;
        }
        periods.push((cut.from, until));

        // A leader that goes down as the last in-sync replica cannot be replaced either. If it never returns, the
        // outage is no longer the one that the user accepted.
        for (stop, _) in log.in_role(Role::Stops) {
            let hits_leader = stop.hosts.iter().any(|host| leaders.contains(host));
            if hits_leader && cut.is_active_at(stop.from) && stop.until <= now {
                periods.push((stop.from, stop.until));
            }
        }
    }
    Periods::union(periods)
}

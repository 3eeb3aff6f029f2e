//! The fault budget and the limit that a named cluster gets unless the command has its own. They are those of a new
//! project file.

use faultline_scenario::Scenario;
use faultline_scenario::budget::FaultBudget;
use faultline_scenario::expect::Figure;
use faultline_scenario::expect::impact::FigureBound;
use faultline_types::time::Span;

use crate::Failure;
use crate::options::gate;
use crate::options::invocation::Invocation;

/// The limit on the write outage outside the failed site.
const MAX_OUTAGE_OUTSIDE: Span = Span::from_secs(60);

/// Returns the budget of one site, or of one host if the servers are in one site.
///
/// # Errors
/// They are all on one host.
pub(super) fn budget(scenario: &Scenario) -> Result<FaultBudget, Failure> {
    let [site, host] = [FaultBudget { sites: 1, hosts: 0 }, FaultBudget { sites: 0, hosts: 1 }];
    if site.check(scenario).is_ok() {
        return Ok(site);
    }
    host.check(scenario).map_err(|why| {
        Failure::Input(format!("{}: {why}. `--fault-budget none` tests only Kafka's guarantees", scenario.name))
    })?;
    Ok(host)
}

/// Returns whether the scenario has a limit on its write outage.
pub(super) fn limits_outage(scenario: &Scenario) -> bool {
    let is_of_outage = |bound: &FigureBound| matches!(bound.figure, Figure::WriteOutage | Figure::WriteOutageOutside);
    FigureBound::all(scenario).iter().any(|bound| is_of_outage(bound) && bound.bound.holds(0))
}

/// Limits the outage outside the failed site, unless the user has limited an outage. Returns whether it did.
pub(super) fn limit_outage(scenario: &mut Scenario, invocation: &Invocation) -> Result<bool, Failure> {
    if !scenario.cluster.has_kafka() || invocation.gates.limits.max_outage.is_some() || limits_outage(scenario) {
        return Ok(false);
    }
    gate::bound_outage_outside(scenario, Some(MAX_OUTAGE_OUTSIDE))?;
    Ok(true)
}

//! The scope of a fault, given the observed holders of roles.

use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::fault::{Fault, scope};
use faultline_types::observation::FaultScope;

use super::roles::Roles;

/// Returns the scope and description of a fault that starts now. Roles are replaced by their current holders.
pub fn of(fault: &Fault, scenario: &Scenario, deployment: &Deployment, roles: &Roles) -> (FaultScope, String) {
    scope::of(fault, scenario, deployment, |selector| roles.resolve(selector, deployment))
}

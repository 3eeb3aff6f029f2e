//! The scope of a fault, given the observed holders of roles.

use faultline_scenario::Scenario;
use faultline_scenario::deployment::Deployment;
use faultline_scenario::fault::{Fault, scope};
use faultline_types::observation::FaultScope;

use super::roles::Roles;

/// The scope of a fault that begins now, and its text. Where a role is meant, the text names who fills it.
pub fn of(fault: &Fault, scenario: &Scenario, deployment: &Deployment, roles: &Roles) -> (FaultScope, String) {
    scope::of(fault, scenario, deployment, |selector| roles.resolve(selector, deployment))
}

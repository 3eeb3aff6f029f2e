//! The scope of a fault, given the observed holders of roles.

use models::observation::FaultScope;
use scenarios::Scenario;
use scenarios::deployment::Deployment;
use scenarios::fault::{Fault, scope};

use super::roles::Roles;

/// Returns the scope and description of a fault that starts now. Roles are replaced by their current holders.
pub fn of(fault: &Fault, scenario: &Scenario, deployment: &Deployment, roles: &Roles) -> (FaultScope, String) {
    scope::of(fault, scenario, deployment, |selector| roles.resolve(selector, deployment))
}

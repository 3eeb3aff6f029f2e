//! Impairments of single connections, for which the released [`Rule`](crate::net::rule::Rule) has no field.

use faultline_types::process::Process;

use super::Simulation;
use crate::net::netem::Ppm;
use crate::net::rule::RuleId;

/// Limits an active netem rule to a share of the connections. They are chosen by a hash of the connection and the seed.
pub fn limit<P: Process>(sim: &mut Simulation<P>, rule: RuleId, flows: Ppm) {
    sim.network.limit_to_flows(rule, flows);
}

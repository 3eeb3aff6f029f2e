//! Mapping of scenario hosts and processes to Kubernetes pods.

use std::collections::BTreeMap;

use faultline_experiments::export::Options;
use faultline_hosts::inventory::Inventory;
use faultline_hosts::pods::Pods;
use faultline_scenario::Scenario;

use super::check_hosts;

/// Builds the Chaos Mesh export options from an inventory of pods.
///
/// # Errors
/// Returns a message for each server whose host is missing from the inventory, with the closest matching name.
pub fn pods(scenario: &Scenario, inventory: &Inventory) -> Result<Options, Vec<String>> {
    let deployment = scenario.deployment();
    let names: Vec<&str> = inventory.pods.keys().map(String::as_str).collect();
    check_hosts(scenario, &deployment, &names)?;
    let mut pods: BTreeMap<String, Pods> = inventory.pods.clone();
    for process in &deployment.processes {
        if let Some(host) = inventory.pods.get(scenario.topology.host_name(process.host)) {
            pods.insert(process.name.clone(), host.clone());
        }
    }
    let first = inventory.pods.values().next();
    let namespace = first.map_or_else(|| Options::default().namespace, |pods| pods.namespace.clone());
    Ok(Options { names: BTreeMap::new(), namespace, pods })
}

//! Hosts in Kubernetes: who is which pod.

use std::collections::BTreeMap;

use faultline_experiments::export::Options;
use faultline_hosts::inventory::Inventory;
use faultline_hosts::pods::Pods;
use faultline_scenario::Scenario;

use super::check_hosts;

/// What Chaos Mesh has to know of an inventory of pods.
///
/// # Errors
/// Servers of the scenario whose hosts are not in the inventory, each with the nearest name that is.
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

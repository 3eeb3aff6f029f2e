//! Checks that network faults hit their targets. A rule for a wrong address has no effect, and the run would pass.

use std::collections::BTreeMap;

use faultline_types::id::FaultId;

use super::{Desk, Hosts, Trouble};
use crate::inventory::{Inventory, RealHost};
use crate::plan::{HostAction, Plan, Step};
use crate::script;

/// The message of `need_address` in the hosts' script.
const WRONG_ADDRESS: &str = "is not an address of this host";
/// The message of `uncut` in the hosts' script.
const NO_PACKET: &str = "matched no packet";

/// Checks the addresses of the hosts that have no step, but appear in the rules of others. Changes nothing.
///
/// # Errors
/// Such a host lacks its address. One that cannot be checked gets a warning, since the run needs no access to it.
pub fn check_peers(plan: &Plan, inventory: &Inventory, frontend: &mut dyn Desk) -> Result<(), Trouble> {
    let scripts: String = plan.hosts.iter().map(|host| script::script(&plan.scenario, host)).collect();
    let words = Vec::from_iter(scripts.split(|c: char| !c.is_ascii_hexdigit() && !".:".contains(c)));
    let is_peer = |host: &&RealHost| {
        plan.hosts.iter().all(|other| other.host.name != host.name)
            && host.addresses.iter().any(|address| words.contains(&address.to_string().as_str()))
    };
    let peers = inventory.hosts.iter().filter(is_peer).map(|host| (host, script::cleanup_script(host)));
    let mut hosts = Hosts::open(peers.collect()).map_err(|error| Trouble::Failed(error.to_string()))?;
    let Err(Trouble::Missing(problems)) = hosts.check_prerequisites("check") else { return Ok(()) };
    let (wrong, others): (Vec<_>, Vec<_>) = problems.into_iter().partition(|line| line.contains(WRONG_ADDRESS));
    for problem in others {
        frontend.remark(&format!("warning: cannot verify the address of {problem}"));
    }
    if wrong.is_empty() { Ok(()) } else { Err(Trouble::Missing(wrong)) }
}

/// For each fault with packet filters, its description and whether any of them has matched.
#[derive(Debug, Default)]
pub(super) struct Matches(BTreeMap<FaultId, (String, bool)>);

impl Matches {
    /// Records the end of a step, which printed `output`.
    pub(super) fn step_ended(&mut self, step: &Step, output: &[String]) {
        if matches!(step.deed, HostAction::Filter { .. }) {
            for fault in &step.faults {
                let (_, has_matched) = self.0.entry(*fault).or_insert_with(|| (step.text.clone(), false));
                *has_matched |= !output.iter().any(|line| line.contains(NO_PACKET));
            }
        }
    }

    /// Warns of the faults that had no effect.
    pub(super) fn warn(&self, frontend: &mut dyn Desk) {
        for (text, _) in self.0.values().filter(|(_, has_matched)| !has_matched) {
            frontend.remark(&format!(
                "warning: `{text}` {NO_PACKET}. Unless its hosts were idle or already cut off, the inventory lacks the \
                 addresses or ports that they use"
            ));
        }
    }
}

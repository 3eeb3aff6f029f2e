//! Fault budgets: the number of hosts and sites whose failure a cluster is meant to survive.
//!
//! A schedule within a budget is a series of incidents. All faults of an incident hit the same hosts and sites, and the
//! next incident waits until the cluster has caught up. Only a run shows when that is, so the campaign sets the times.

mod exposure;
mod incident;
mod steps;
mod stranded;
mod victims;

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use faultline_types::id::HostId;
use serde::{Deserialize, Serialize};

pub use self::exposure::{IsrRisks, has_eligible_replicas};
pub use self::incident::{Incident, has_permanent_losses, incidents};
pub use self::steps::{has_steps, schedule_with_steps};
pub use self::stranded::stranded_hosts;
use self::victims::Servers;
use crate::Scenario;

const NUMBERS: [&str; 3] = ["one", "two", "three"];

/// The failures that may overlap.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FaultBudget {
    /// Number of whole sites.
    pub sites: usize,
    /// Number of hosts, in addition to those of the sites.
    pub hosts: usize,
}

impl FaultBudget {
    /// Checks that the budget leaves a server of the scenario alone.
    ///
    /// # Errors
    /// Returns the limit that it exceeds.
    pub fn check(self, scenario: &Scenario) -> Result<(), String> {
        let servers = Servers::of(scenario);
        let name = &scenario.name;
        match (servers.sites().len(), servers.hosts().len()) {
            (_, 0 | 1) => Err(
                "all servers run on one host, so no setting survives its loss; if they have their own in production, \
                 give them other host names or spread them, as with `--sites 3`"
                    .to_owned(),
            ),
            (1, _) if self.sites > 0 => {
                Err(format!("all servers of {name} are in one site; use one-host, or set their `broker.rack`"))
            }
            (sites, _) if self.sites >= sites => Err(format!("expected fewer than the {sites} sites of {name}")),
            (_, hosts) if self.hosts >= hosts => Err(format!("expected fewer than the {hosts} server hosts of {name}")),
            _ => Ok(()),
        }
    }

    /// Returns the names of the sites, or of the hosts if the budget has no site, whose server hosts all satisfy
    /// `is_hit`.
    pub fn victims(self, scenario: &Scenario, is_hit: impl Fn(HostId) -> bool) -> BTreeSet<String> {
        let (servers, topology) = (Servers::of(scenario), &scenario.topology);
        let mut names = BTreeSet::new();
        for hosts in servers.candidates(self).into_iter().map(|victim| servers.hosts_at(victim)) {
            if hosts.iter().all(|host| is_hit(*host)) {
                let name = if self.sites > 0 { topology.site_name_of(hosts[0]) } else { topology.host_name(hosts[0]) };
                names.insert(name.to_owned());
            }
        }
        names
    }
}

impl FromStr for FaultBudget {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        const EXPECTED: &str = "expected one-host, one-site, a count such as 2-hosts, or both as in one-site+one-host";
        let mut budget = Self::default();
        for term in text.split(['+', ',']).map(str::trim) {
            let assigned = term.split_once('=').map(|(unit, count)| (count, unit));
            let (count, unit) = assigned.or(term.split_once(['-', ' '])).ok_or(EXPECTED)?;
            let spelt = NUMBERS.iter().position(|word| *word == count).map(|index| index + 1);
            let count = spelt.or(count.parse().ok()).filter(|count| *count > 0).ok_or(EXPECTED)?;
            match unit {
                "site" | "sites" | "zone" | "zones" if budget.sites == 0 => budget.sites = count,
                "host" | "hosts" if budget.hosts == 0 => budget.hosts = count,
                _ => return Err(EXPECTED),
            }
        }
        Ok(budget)
    }
}

impl fmt::Display for FaultBudget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let term = |count, unit| match count {
            0 => None,
            1 => Some(format!("one-{unit}")),
            _ => Some(format!("{count}-{unit}s")),
        };
        let terms: Vec<String> = term(self.sites, "site").into_iter().chain(term(self.hosts, "host")).collect();
        f.write_str(&terms.join("+"))
    }
}

#[test]
fn a_budget_has_at_most_one_positive_count_of_each_unit() {
    for (text, shown) in [("1-zone", "one-site"), ("two-hosts", "2-hosts"), ("hosts=1, sites=2", "2-sites+one-host")] {
        assert_eq!(text.parse::<FaultBudget>().unwrap().to_string(), shown);
        assert_eq!(shown.parse::<FaultBudget>(), text.parse());
    }
    for text in ["", "2", "0-hosts", "one-rack", "one-host+one-host", "-1-hosts"] {
        assert!(text.parse::<FaultBudget>().is_err(), "{text}");
    }
}

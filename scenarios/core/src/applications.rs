//! Prepares a scenario for real clients.

use faultline_types::id::{FaultId, HostId};

use crate::deployment::ProcessKind;
use crate::expect::Expect;
use crate::fault::ProcessSelector;
use crate::scenario::Scenario;
use crate::schedule::{Schedule, Timed};
use crate::topology::{Host, SiteId};
use crate::wan::sites_with_hosts;

/// A scenario in which real clients replace the simulated ones.
#[derive(Clone, Debug)]
pub struct Served {
    /// The scenario, without producers, consumers, expectations or random faults.
    pub scenario: Scenario,
    /// Its faults.
    pub schedule: Schedule,
    /// Each site that has hosts, with the host that real clients run on.
    pub sites: Vec<(SiteId, HostId)>,
    /// The faults that were dropped.
    pub remarks: Vec<String>,
}

impl Scenario {
    /// Removes the simulated clients, the faults that target them, and the expectations, which were written for them.
    /// The topics stay. `seed` generates the schedule.
    ///
    /// # Errors
    /// The scenario has no Kafka cluster, or several.
    pub fn for_applications(&self, seed: u64) -> Result<Served, String> {
        if !self.cluster.has_kafka() || !self.others.is_empty() {
            let has = if self.others.is_empty() { "no Kafka cluster" } else { "several clusters" };
            return Err(format!("`{}` has {has}; real clients need a scenario with one Kafka cluster", self.name));
        }
        let deployment = self.deployment();
        let is_kept = |selector: &ProcessSelector| match selector {
            // Servers and the admin client come before the removed processes, so their ids stay.
            ProcessSelector::Process(id) => Some(*id) <= deployment.admin(),
            _ => true,
        };
        let (faults, dropped): (Vec<_>, Vec<_>) = (Schedule::draw(self, seed).faults.into_iter())
            .partition(|timed| timed.fault.clone().processes_mut().into_iter().all(|selector| is_kept(selector)));
        let remarks = dropped.iter().map(|it| format!("skipped: {}, which targets a simulated client", it.text(self)));
        let renumber = |(timed, id)| Timed { id: FaultId(id), ..timed };
        let schedule = Schedule { faults: faults.into_iter().zip(0..).map(renumber).collect() };

        let mut scenario = schedule.written_into(self);
        let workload = &mut scenario.workload;
        (workload.producers, workload.consumers, workload.sessions) = Default::default();
        (workload.bursts, workload.stands_by, workload.auto_create_topics) = (None, false, false);
        workload.records_per_second = 0;
        scenario.expect = Expect { known_breaches: self.expect.known_breaches.clone(), ..Expect::default() };
        scenario.rollback.restart.retain(is_kept);
        scenario.demonstrates = None;
        scenario.description = "The scenario's cluster and faults, with real clients.".to_owned();
        let sites =
            sites_with_hosts(&self.topology).into_iter().map(|site| (site, self.client_host(site, &mut scenario)));
        let sites = sites.collect();
        Ok(Served { scenario, schedule, sites, remarks: remarks.collect() })
    }

    /// Returns a host in `site` that has a client and no server, so that faults on that host reach real clients and
    /// faults on servers do not. Adds such a host to `served` if there is none.
    fn client_host(&self, site: SiteId, served: &mut Self) -> HostId {
        let deployment = self.deployment();
        let is_client_only = |host: &HostId| {
            let mut processes = deployment.on_host(*host).peekable();
            processes.peek().is_some()
                && processes.all(|it| !it.is_server() && !matches!(it.kind, ProcessKind::Replacement { .. }))
        };
        self.topology.hosts_of(site).find(is_client_only).unwrap_or_else(|| {
            let names = (1..).map(|number| format!("client{number}.{}", self.topology.site_name(site)));
            let name = names.into_iter().find(|name| served.topology.host(name).is_none()).unwrap_or_default();
            let like = self.topology.hosts_of(site).next().map_or(0, |host| usize::from(host.0));
            served.topology.hosts.push(Host { name, clock: Default::default(), ..self.topology.hosts[like].clone() });
            HostId(served.topology.hosts.len() as u16 - 1)
        })
    }
}

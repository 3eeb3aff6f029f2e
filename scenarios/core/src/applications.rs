//! Prepares a scenario for real clients.

use std::collections::BTreeSet;

use faultline_types::id::{ClusterId, FaultId, Group, HostId};
use faultline_types::options::OptionValue;

use crate::deployment::ProcessKind;
use crate::expect::Expect;
use crate::fault::{Fault, ProcessSelector};
use crate::mirror::Mirror;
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
    /// The faults that were dropped, and the limits of the mirrors.
    pub remarks: Vec<String>,
}

impl Scenario {
    /// Removes the simulated clients, the faults that target them, and the expectations, which were written for them.
    /// The topics and the mirrors stay. `seed` generates the schedule.
    ///
    /// # Errors
    /// A cluster of the scenario has no Kafka.
    pub fn for_applications(&self, seed: u64) -> Result<Served, String> {
        if !self.cluster.has_kafka() || self.others.iter().any(|other| !other.cluster.has_kafka()) {
            let has = if self.others.is_empty() { "no Kafka cluster" } else { "a cluster without Kafka" };
            return Err(format!("`{}` has {has}; real clients need brokers to connect to", self.name));
        }
        let bare = self.in_each_cluster(Self::remove_clients);
        let (before, after) = (self.deployment(), bare.deployment());
        // The processes that follow a removed one get lower ids.
        let retarget = |selector: &mut ProcessSelector| match selector {
            ProcessSelector::Process(id) => after.named(before.name(*id)).map(|new| *id = new).is_some(),
            _ => true,
        };
        let mut schedule = Schedule::default();
        let mut remarks = Vec::new();
        for timed in Schedule::draw(self, seed).faults {
            let mut fault = timed.fault.clone();
            let moves_clients =
                matches!(fault, Fault::FailOver { .. } | Fault::Redirect { .. } | Fault::FailBack { .. });
            if !moves_clients && fault.processes_mut().into_iter().all(retarget) {
                schedule.faults.push(Timed { id: FaultId(schedule.faults.len() as u32), fault, ..timed });
            } else {
                remarks.push(format!("skipped: {}, which targets a simulated client", timed.text(self)));
            }
        }

        let mut scenario = schedule.written_into(&bare);
        scenario.rollback.restart.retain_mut(retarget);
        for mirror in &mut scenario.mirrors {
            remarks.push(self.name_groups(mirror)?);
        }
        scenario.demonstrates = None;
        scenario.description = "The scenario's cluster and faults, with real clients.".to_owned();
        let sites =
            sites_with_hosts(&self.topology).into_iter().map(|site| (site, self.client_host(site, &mut scenario)));
        let sites = sites.collect();
        Ok(Served { scenario, schedule, sites, remarks })
    }

    fn remove_clients(&mut self) {
        let workload = &mut self.workload;
        (workload.producers, workload.consumers, workload.sessions) = Default::default();
        (workload.bursts, workload.stands_by, workload.auto_create_topics) = (None, false, false);
        workload.records_per_second = 0;
        self.expect = Expect { known_breaches: self.expect.known_breaches.clone(), ..Expect::default() };
    }

    /// Lists the groups of the removed consumers in a mirror's `groups`, since the model does not discover groups.
    /// Returns a remark about what the mirror carries.
    fn name_groups(&self, mirror: &mut Mirror) -> Result<String, String> {
        let groups = self.groups_of_mirror(mirror).into_iter().chain(named_groups(mirror));
        let names: BTreeSet<String> = groups.map(|group| group.to_string()).filter(|name| is_literal(name)).collect();
        let names = Vec::from_iter(names).join(", ");
        mirror.config.connect.groups = OptionValue::parse(&names)?;
        let offsets = if names.is_empty() { "no group" } else { &names };
        let name = self.name_of_mirror(mirror);
        Ok(format!("mirror {name} copies only the scenario's topics, and translates the offsets of {offsets}"))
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

/// Returns the groups that a mirror's `groups` lists by name, and not by a pattern.
pub(crate) fn named_groups(mirror: &Mirror) -> Vec<Group> {
    let connect = &mirror.config.connect;
    let filter = connect.groups.show();
    let names = filter.split(',').map(str::trim).filter(|name| is_literal(name) && connect.translates(name));
    names.map(|name| Group(name.into())).collect()
}

fn is_literal(name: &str) -> bool {
    !name.is_empty() && name.chars().all(|letter| letter.is_alphanumeric() || "._-".contains(letter))
}

/// Returns the name of a client or topic in a journal: `CLUSTER/NAME`, or `NAME` if `cluster` is empty.
pub fn qualified(cluster: &str, name: &str) -> String {
    if cluster.is_empty() { name.to_owned() } else { format!("{cluster}/{name}") }
}

/// Reverses [`qualified`]. Names have no prefix if the scenario has one cluster.
pub fn unqualified<'a>(scenario: &Scenario, name: &'a str) -> (ClusterId, &'a str) {
    let within = |id| Some((id, name.strip_prefix(scenario.name_of_cluster(id)?)?.strip_prefix('/')?));
    let mut clusters = scenario.cluster_ids().filter(|_| !scenario.others.is_empty());
    clusters.find_map(within).unwrap_or((ClusterId::default(), name))
}

/// Returns the topic names of the current cluster by number: its own, those that mirrors bring under their source names,
/// and those that real clients added.
pub fn topic_names(scenario: &Scenario) -> Vec<String> {
    let own = |it: &Scenario| it.workload.all_topics().map(|topic| it.workload.topic_name(topic)).collect::<Vec<_>>();
    let mut names = own(scenario);
    for mirror in scenario.mirrors.iter().filter(|mirror| mirror.to == scenario.cluster_id && mirror.keeps_names()) {
        names.extend(own(&scenario.seen_from(mirror.from)).into_iter().skip(names.len()));
    }
    let added = scenario.applications.iter().flat_map(|it| &it.topics).map(|name| unqualified(scenario, name));
    names.extend(added.filter(|(cluster, _)| *cluster == scenario.cluster_id).map(|(_, name)| name.to_owned()));
    names
}

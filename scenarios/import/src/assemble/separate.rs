//! Groups processes into clusters when the files describe several, as replication set-ups do.

use std::collections::BTreeSet;
use std::path::Path;

use super::{boundaries, kraft, voters};
use crate::Findings;
use crate::properties::address::{Endpoint, is_local, is_same, normal, split_host};
use crate::properties::brokers::{CLIENT_PORT, read_connect};
use crate::properties::source::Source;

/// The processes of one cluster.
#[derive(Clone, Debug, Default)]
pub(crate) struct Group {
    /// The cluster's name in its own description.
    pub(crate) called: Option<String>,
    pub(crate) brokers: Vec<Source>,
    pub(crate) ensemble: Vec<Source>,
    /// `FILE:LINE` of the mirror's address for the cluster, if no file describes its processes.
    pub(crate) assumed_at: Option<String>,
    /// The index of its deployment, if several were read one by one.
    pub(crate) deployment: Option<usize>,
    /// The findings that concern only this cluster, if its importer tells them apart.
    pub(crate) findings: Option<Findings>,
}

/// Disjoint sets: members of the same set have the same number.
struct DisjointSets(Vec<usize>);

impl DisjointSets {
    fn join(&mut self, a: usize, b: usize) {
        let (low, high) = (self.0[a].min(self.0[b]), self.0[a].max(self.0[b]));
        for part in self.0.iter_mut().filter(|part| **part == high) {
            *part = low;
        }
    }
}

/// Maximum number of brokers to test for being the only link between two clusters.
const MAX_SUSPECTS: usize = 8;

/// Groups brokers and ZooKeeper servers by cluster: by their quorum, and then by their chroot.
pub(crate) fn clusters(
    mut brokers: Vec<Source>,
    mut ensemble: Vec<Source>,
    are_several: bool,
    findings: &mut Findings,
) -> Vec<Group> {
    boundaries::detach_standalone(&mut ensemble, findings);
    skip_brokers_of_several_ensembles(&mut brokers, &ensemble, findings);
    let groups = by_quorum(brokers, ensemble, are_several, findings);
    groups.into_iter().flat_map(|group| boundaries::split_chroots(group, are_several, findings)).collect()
}

/// Removes the brokers that list servers of different ensembles, if each of those has `server.N` lines and brokers that
/// list no other.
fn skip_brokers_of_several_ensembles(brokers: &mut Vec<Source>, ensemble: &[Source], findings: &mut Findings) {
    let mut sets = DisjointSets((0..ensemble.len()).collect());
    for a in 0..ensemble.len() {
        for b in (0..ensemble.len()).filter(|b| *b != a && lists_server(&ensemble[a], &ensemble[*b])) {
            sets.join(a, b);
        }
    }

    let ensembles = |broker: &Source| -> BTreeSet<usize> {
        let servers = bootstrap_endpoints(broker).into_iter().flat_map(|endpoint| servers_at(&endpoint, ensemble));
        servers.filter(|server| listed(&ensemble[*server]).next().is_some()).map(|server| sets.0[server]).collect()
    };
    let all = Vec::from_iter(brokers.iter().map(ensembles));
    let in_use = BTreeSet::from_iter(all.iter().filter(|own| own.len() == 1).flatten().copied());
    let mut are_odd = all.iter().map(|own| own.len() > 1 && own.is_subset(&in_use));
    for odd in brokers.extract_if(.., |_| are_odd.next() == Some(true)) {
        report_skipped(&odd, findings);
    }
}

fn report_skipped(broker: &Source, findings: &mut Findings) {
    let keys = ["zookeeper.connect", "controller.quorum.voters", "controller.quorum.bootstrap.servers"];
    let key = keys.into_iter().find(|key| broker.option(key).is_some()).unwrap_or_default();
    let name = broker.machine.as_ref().unwrap_or(&broker.file);
    findings.not_imported(broker.place(key), format_args!("`{name}`: its `{key}` lists servers of different clusters"));
}

/// Groups brokers and ZooKeeper servers as [`connected`] does. If a single broker lists the servers of two clusters, it
/// is skipped and the clusters stay separate. This happens with a container that is used only for its tools.
fn by_quorum(brokers: Vec<Source>, ensemble: Vec<Source>, are_several: bool, findings: &mut Findings) -> Vec<Group> {
    let lists: Vec<Vec<Endpoint>> = brokers.iter().map(bootstrap_endpoints).collect();
    let is_odd =
        |index: &usize| lists[*index].len() > 1 && lists.iter().filter(|list| **list == lists[*index]).count() == 1;
    let mut suspects: Vec<usize> = (0..brokers.len()).filter(is_odd).collect();
    if suspects.is_empty() {
        return connected(brokers, ensemble, are_several);
    }

    suspects.sort_by_key(|index| std::cmp::Reverse(lists[*index].len()));
    let groups = connected(brokers.clone(), ensemble.clone(), are_several);
    let has_clash = |group: &Group| ids_clash(&group.brokers, &(0..group.brokers.len()).collect::<Vec<_>>());
    if !groups.iter().any(has_clash) && (groups.len() > 1 || !are_several) {
        return groups;
    }

    for suspect in suspects.into_iter().take(MAX_SUSPECTS) {
        let mut others = brokers.clone();
        let odd = others.remove(suspect);
        let apart = connected(others, ensemble.clone(), are_several);
        if apart.len() > groups.len() && !apart.iter().any(has_clash) {
            report_skipped(&odd, findings);
            return apart;
        }
    }
    groups
}

/// Groups brokers and ZooKeeper servers by the servers that they list.
///
/// Brokers belong to one cluster if they share a ZooKeeper server or a controller, or if their servers form an
/// ensemble. Brokers may also list different servers of an ensemble that no file describes, so they stay in one cluster
/// unless there is evidence of several. `are_several` is such evidence: something replicates between clusters.
fn connected(brokers: Vec<Source>, ensemble: Vec<Source>, are_several: bool) -> Vec<Group> {
    let lists: Vec<Vec<Endpoint>> = brokers.iter().map(bootstrap_endpoints).collect();
    let mut distinct: Vec<&[Endpoint]> = Vec::new();
    let number =
        |list: &'_ Vec<Endpoint>, distinct: &[&[Endpoint]]| distinct.iter().position(|known| *known == &list[..]);
    for list in &lists {
        if number(list, &distinct).is_none() {
            distinct.push(list);
        }
    }

    // The set members are the distinct lists, followed by the servers.
    let mut parts = DisjointSets((0..distinct.len() + ensemble.len()).collect());
    let member = |server: usize| distinct.len() + server;
    for (a, list) in distinct.iter().enumerate() {
        for (b, other) in distinct[..a].iter().enumerate() {
            if list.iter().any(|endpoint| other.contains(endpoint)) {
                parts.join(a, b);
            }
        }
        for server in list.iter().flat_map(|endpoint| servers_at(endpoint, &ensemble)) {
            parts.join(a, member(server));
        }
    }

    for a in 0..ensemble.len() {
        for b in (0..ensemble.len()).filter(|b| *b != a && lists_server(&ensemble[a], &ensemble[*b])) {
            parts.join(member(a), member(b));
        }
    }

    let part_of = |list: &Vec<Endpoint>| number(list, &distinct).map_or(0, |number| parts.0[number]);
    let own: Vec<usize> = lists.iter().map(part_of).collect();
    let mut numbers: Vec<usize> = Vec::new();
    for part in &own {
        if !numbers.contains(part) {
            numbers.push(*part);
        }
    }

    let of_servers: Vec<usize> = (0..ensemble.len()).map(|server| parts.0[member(server)]).collect();
    let is_sure = || {
        are_several
            || brokers.iter().any(kraft::is_kraft)
            || numbers.iter().all(|part| of_servers.contains(part))
            || ids_clash(&brokers, &own)
    };
    if numbers.len() < 2 || lists.iter().any(Vec::is_empty) || !is_sure() {
        return vec![Group { brokers, ensemble, ..Group::default() }];
    }

    let mut groups = vec![Group::default(); numbers.len()];
    let group_of = |part: usize| numbers.iter().position(|number| *number == part);
    for (broker, part) in brokers.into_iter().zip(own) {
        groups[group_of(part).unwrap_or_default()].brokers.push(broker);
    }

    for (server, part) in ensemble.into_iter().zip(of_servers) {
        let dir = |file: &str| Path::new(file).parent().map(Path::to_path_buf);
        let is_colocated = |group: &Group| group.brokers.iter().any(|broker| dir(&broker.file) == dir(&server.file));
        let colocated = || if server.machine.is_none() { groups.iter().position(is_colocated) } else { None };
        if let Some(group) = group_of(part).or_else(colocated) {
            groups[group].ensemble.push(server);
        }
    }
    groups
}

/// Whether two sets of nodes share a quorum and a chroot, and have different ids.
pub(crate) fn can_join(one: &[Source], other: &[Source]) -> bool {
    let endpoints = |nodes: &[Source]| Vec::from_iter(nodes.iter().flat_map(bootstrap_endpoints));
    let chroot = |nodes: &[Source]| Some(nodes.first()?.value("zookeeper.connect")?.split_once('/')?.1.to_owned());
    let theirs = endpoints(other);
    let parts = [vec![0; one.len()], vec![1; other.len()]].concat();
    endpoints(one).iter().any(|endpoint| theirs.contains(endpoint))
        && chroot(one) == chroot(other)
        && !ids_clash(&[one, other].concat(), &parts)
}

/// Whether brokers of different parts have the same id.
pub(crate) fn ids_clash(brokers: &[Source], parts: &[usize]) -> bool {
    let ids: Vec<Option<&str>> =
        brokers.iter().map(|broker| broker.value("node.id").or(broker.value("broker.id"))).collect();
    let all = ids.iter().zip(parts).enumerate();
    all.filter(|(_, (id, _))| id.is_some())
        .any(|(index, (id, part))| ids[..index].iter().zip(parts).any(|(other, its)| other == id && its != part))
}

/// Returns the ZooKeeper servers or controllers through which a broker finds its cluster.
pub(crate) fn bootstrap_endpoints(broker: &Source) -> Vec<Endpoint> {
    // Errors in the list are reported when the broker is parsed.
    let mut list = if kraft::is_kraft(broker) {
        let listed = voters::listed(broker).or(broker.value("controller.quorum.bootstrap.servers"));
        let address = |entry: &str| Endpoint::parse(entry.trim().rsplit('@').next()?, CONTROLLER_PORT);
        listed.unwrap_or_default().split(',').filter(|entry| !entry.is_empty()).filter_map(address).collect()
    } else {
        read_connect(broker, &mut Findings::default())
    };
    if let Some(machine) = &broker.machine {
        let own = list.iter_mut().filter(|endpoint| is_local(&endpoint.host));
        for endpoint in own {
            endpoint.host.clone_from(machine);
        }
    }
    list
}

/// Default controller port.
const CONTROLLER_PORT: u16 = 9093;

/// Returns the servers at an endpoint: those with that host name, or else those behind a service named like them.
fn servers_at(endpoint: &Endpoint, ensemble: &[Source]) -> Vec<usize> {
    let all = |is_it: &dyn Fn(&Source) -> bool| -> Vec<usize> {
        (0..ensemble.len()).filter(|server| is_it(&ensemble[*server])).collect()
    };
    let host = endpoint.host.as_str();
    if is_local(host) {
        let port = |server: &Source| server.value("clientPort").map_or(Some(CLIENT_PORT), |port| port.parse().ok());
        return all(&|server| server.machine.is_none() && port(server) == Some(endpoint.port));
    }

    let named = all(&|server| is_machine(server, host) || listed(server).any(|listed| is_same(&listed, host)));
    let is_service = |server: &Source| {
        let rest = server.machine.as_deref().and_then(|machine| host.strip_prefix(&normal(machine)));
        rest.is_some_and(|rest| rest.starts_with(['-', '.']))
    };
    if named.is_empty() { all(&is_service) } else { named }
}

pub(super) fn is_machine(server: &Source, host: &str) -> bool {
    server.machine.as_deref().is_some_and(|machine| is_same(&normal(machine), host))
}

/// Returns the ensemble's hosts as one of its servers lists them.
pub(crate) fn listed(server: &Source) -> impl Iterator<Item = String> {
    let lines = server.properties.iter().filter(|property| property.key.starts_with("server."));
    lines.map(|property| normal(split_host(property.value.trim()).0)).filter(|host| !host.is_empty() && !is_local(host))
}

/// Whether `server` lists `other`, or both list the same third server.
fn lists_server(server: &Source, other: &Source) -> bool {
    listed(server).any(|host| is_machine(other, &host) || listed(other).any(|its| its == host))
}

/// Names each cluster after the word that distinguishes its host names, or else its file names: `dc1` for `broker-dc1`.
pub(crate) fn names(groups: &[Group]) -> Vec<String> {
    // The words common to the names of all brokers in a cluster.
    let common = |group: &Group| -> Vec<String> {
        let named = |broker: &Source| words(group.called.as_ref().or(broker.machine.as_ref()).unwrap_or(&broker.file));
        let mut all = group.brokers.iter().map(named);
        let first = all.next().unwrap_or_default();
        all.fold(first, |common, words| common.into_iter().filter(|word| words.contains(word)).collect())
    };
    let all: Vec<Vec<String>> = groups.iter().map(common).collect();
    (0..groups.len())
        .map(|index| distinguishing_word(&all, index).unwrap_or_else(|| format!("cluster-{}", index + 1)))
        .collect()
}

/// Returns the first word of the cluster at `index` that no other cluster has. `all` has the words of each.
fn distinguishing_word(all: &[Vec<String>], index: usize) -> Option<String> {
    let is_own = |word: &&String| {
        let is_elsewhere = all.iter().enumerate().any(|(other, words)| other != index && words.contains(word));
        // `kafka1` names a broker, not a cluster.
        let is_name = word.chars().any(|c| c.is_ascii_alphabetic())
            && !(all[index].len() == 1 && word.ends_with(|c: char| c.is_ascii_digit()));
        !is_elsewhere && is_name
    };
    all[index].iter().find(is_own).map(|word| word.chars().take(32).collect::<String>())
}

/// Splits a name into lower-case words.
pub(crate) fn words(text: &str) -> Vec<String> {
    let mut apart = String::new();
    for c in text.chars() {
        // `srcKafka1` is two words.
        if c.is_ascii_uppercase() && apart.ends_with(|before: char| before.is_ascii_lowercase()) {
            apart.push(' ');
        }
        apart.push(c);
    }
    let words = apart.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    words.map(str::to_lowercase).collect()
}

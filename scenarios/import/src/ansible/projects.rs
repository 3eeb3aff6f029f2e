//! Decides whether several Ansible inventories are separate projects, separate clusters, or parts of one inventory.

use std::collections::BTreeSet;

use faultline_experiments::document::without_copy_artefacts;
use faultline_scenario::yaml::node;

use super::{Deployed, files, inventory};
use crate::assemble::kraft;
use crate::assemble::separate::{self, Group};
use crate::assemble::several::{File, Files};
use crate::compose::project;
use crate::mirror_maker::copies::Replicator;
use crate::properties::source::Source;
use crate::{Beside, Findings, NoteKind, Place, ansible};

/// Returns the clusters of the deployments, or `None` if the files are not Ansible's. Tasks are evaluated only if
/// `follows` is set. `are_several` is set if the files are already known to describe several clusters. The
/// mirrors that the tasks of a single deployment configure are added to `replicators`.
pub(crate) fn read(
    files: &Files<'_>,
    read_file: Beside<'_>,
    follows: bool,
    are_several: bool,
    replicators: &mut Vec<Replicator>,
    findings: &mut Findings,
) -> Option<Vec<Group>> {
    let inventories: Vec<&str> =
        files.deployments.iter().filter(|file| is_inventory(file)).map(|(file, _)| *file).collect();
    if let [file, _, ..] = inventories[..] {
        let place = Place { file, line: 1 };
        let names = inventories.join(", ");
        let reader = Reader { files, inventories, read_file, follows, are_several };
        if let Some(groups) = reader.as_projects(findings) {
            findings.assume(place, format!("each playbook or template uses the nearest of the inventories {names}"));
            return Some(groups);
        }
        if let Some(groups) = reader.as_clusters(findings) {
            let advice = "for one stretched cluster, pass the output of `ansible-inventory --list --yaml`";
            findings.assume(place, format!("the inventories {names} describe separate clusters ({advice})"));
            return Some(groups);
        }
        let advice = "import separate clusters one at a time";
        findings.assume(place, format!("the inventories {names} are merged, as by repeated `-i` ({advice})"));
    }
    let Deployed { brokers, ensemble, mirrors, .. } = ansible::read(files, read_file, follows, findings)?;
    let are_several = are_several || !mirrors.is_empty();
    replicators.extend(mirrors.into_iter().map(Replicator::Found));
    Some(separate::clusters(brokers, ensemble, are_several, findings))
}

fn is_inventory((file, text): &File<'_>) -> bool {
    files::is_ini(file, text)
        || node::documents(&without_copy_artefacts(text)).is_ok_and(|all| all.iter().any(inventory::is_yaml))
}

/// The files of an import with at least two inventories.
struct Reader<'a> {
    files: &'a Files<'a>,
    inventories: Vec<&'a str>,
    read_file: Beside<'a>,
    follows: bool,
    are_several: bool,
}

impl<'a> Reader<'a> {
    /// Reads directories that each have their own inventory and playbook or templates, if the files are laid out so.
    fn as_projects(&self, findings: &mut Findings) -> Option<Vec<Group>> {
        let Files { brokers, ensembles, deployments, .. } = *self.files;
        let playbooks = deployments.iter().filter(|(_, text)| files::is_playbook(text));
        let projects: BTreeSet<Vec<&str>> =
            playbooks.chain(brokers).chain(ensembles).map(|(file, _)| self.nearest(file)).collect();
        let has_one_project =
            |inventory: &&str| projects.iter().filter(|project| project.contains(inventory)).count() == 1;
        if projects.len() < 2 || !self.inventories.iter().all(has_one_project) {
            return None;
        }

        let mut found = Findings::default();
        let mut parts = Vec::new();
        for inventories in &projects {
            let mut own = Findings::default();
            let part = self.part(inventories, &mut own)?;
            if !part.configures_brokers {
                own.assumptions.retain(|note| note.kind != NoteKind::InferredBrokers);
            }
            found.merge_errors_and_assumptions(own);
            if part.configures_brokers || part.configures_servers {
                parts.push(part);
            } else {
                let why = "this inventory: its project writes no `server.properties` or `zoo.cfg`";
                found.not_imported(Place { file: inventories[0], line: 1 }, why);
            }
        }

        let brokers: Vec<Source> =
            parts.iter().filter(|part| part.configures_brokers).flat_map(|part| part.brokers.clone()).collect();
        // A template that lists the hosts of another inventory needs the inventories merged.
        let finds_quorum = |broker: &Source| !separate::bootstrap_endpoints(broker).is_empty();
        if brokers.is_empty() || !brokers.iter().all(finds_quorum) {
            return None;
        }

        // An ensemble has the settings of its first source, so real files precede assumed ones.
        parts.sort_by_key(|part| !part.configures_servers);
        let ensemble = parts.into_iter().flat_map(|part| part.ensemble).collect();
        findings.merge_errors_and_assumptions(found);
        Some(separate::clusters(brokers, ensemble, self.are_several, findings))
    }

    /// Reads each inventory as a cluster, if each has brokers and a quorum of its own.
    fn as_clusters(&self, findings: &mut Findings) -> Option<Vec<Group>> {
        let mut found = Findings::default();
        let part = |inventory: &&str| self.part(&[inventory], &mut found).filter(|part| !part.brokers.is_empty());
        let parts: Vec<Deployed> = self.inventories.iter().map(part).collect::<Option<_>>()?;
        let brokers: Vec<Source> = parts.iter().flat_map(|part| part.brokers.clone()).collect();
        let owners: Vec<usize> = parts.iter().enumerate().flat_map(|(at, part)| vec![at; part.brokers.len()]).collect();
        let voters: Vec<usize> = parts.iter().map(voters).collect();

        // One site of a stretched cluster has a single voter or an even number, and ids that no other site has.
        let has_quorums = voters.iter().all(|count| count % 2 == 1)
            && (voters.iter().all(|count| *count >= 3) || separate::ids_clash(&brokers, &owners));
        // An inventory of brokers alone relies on the voters of another.
        let are_alike = parts.iter().all(|part| part.lists_voters == parts[0].lists_voters);
        let ensemble = parts.iter().flat_map(|part| part.ensemble.clone()).collect();
        let are_apart = separate::clusters(brokers, ensemble, true, &mut Findings::default()).len() >= parts.len();
        if !(has_quorums && are_alike && are_apart) {
            return None;
        }

        findings.merge_errors_and_assumptions(found);
        let groups = |part: Deployed| separate::clusters(part.brokers, part.ensemble, self.are_several, findings);
        Some(parts.into_iter().flat_map(groups).collect())
    }

    /// Reads some of the inventories, with the files that are nearest to them.
    fn part(&self, inventories: &[&str], findings: &mut Findings) -> Option<Deployed> {
        let is_own = |(file, _): &File<'_>| self.nearest(file).iter().any(|inventory| inventories.contains(inventory));
        let own = |files: &[File<'a>]| -> Vec<File<'a>> { files.iter().copied().filter(is_own).collect() };
        let files = Files {
            brokers: &own(self.files.brokers),
            ensembles: &own(self.files.ensembles),
            deployments: &own(self.files.deployments),
            ..*self.files
        };
        ansible::read(&files, self.read_file, self.follows, findings)
    }

    /// Returns the inventories whose paths have the longest start in common with that of `file`.
    fn nearest(&self, file: &str) -> Vec<&'a str> {
        let file = project::normal(file);
        let shared = |inventory: &&str| {
            project::normal(inventory).split('/').zip(file.split('/')).take_while(|(a, b)| a == b).count()
        };
        let most = self.inventories.iter().map(shared).max();
        self.inventories.iter().copied().filter(|inventory| Some(shared(inventory)) == most).collect()
    }
}

/// Returns the number of a deployment's controllers or ZooKeeper servers.
fn voters(part: &Deployed) -> usize {
    let broker = &part.brokers[0];
    let ensemble = if kraft::is_kraft(broker) { None } else { part.ensemble.first() };
    let servers = ensemble.into_iter().flat_map(Source::options).filter(|property| property.key.starts_with("server."));
    servers.count().max(separate::bootstrap_endpoints(broker).len())
}

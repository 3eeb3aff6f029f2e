//! Finds the boundaries between clusters that the lists of ZooKeeper servers hide: standalone servers and chroots.

use std::collections::BTreeSet;

use faultline_scenario::NotSimulated;
use faultline_scenario::census::Fact;

use super::separate::{Group, ids_clash, is_machine, listed};
use crate::Findings;
use crate::properties::source::Source;
use crate::remarks::findings::Hidden;

const CONNECT: &str = "zookeeper.connect";

/// Makes a server's only `server.N` line name that server, if it names another. `QuorumPeerConfig` ignores a single
/// line, so the two form no ensemble.
pub(super) fn detach_standalone(ensemble: &mut [Source], findings: &mut Findings) {
    for index in 0..ensemble.len() {
        let server = &ensemble[index];
        let lines = Vec::from_iter(server.options().filter(|line| line.key.starts_with("server.")));
        let ([line], Some(machine), Some(host)) = (&lines[..], &server.machine, listed(server).last()) else {
            continue;
        };
        if is_machine(server, &host) || !ensemble.iter().any(|other| is_machine(other, &host)) {
            continue;
        }

        let text = format!("no effect: `{machine}` lists only `{host}`, and with one entry a server runs standalone");
        findings.warn(server.place(&line.key), text);
        let key = line.key.clone();
        let value = format!("{machine}:{}", line.value.split_once(':').map_or("2888:3888", |(_, ports)| ports));
        for line in ensemble[index].properties.iter_mut().filter(|line| line.key == key) {
            line.value.clone_from(&value);
        }
    }
}

/// Splits the brokers of one ensemble by their chroots. Each cluster gets a copy of the ensemble, since the clusters of
/// a scenario cannot share one.
pub(super) fn split_chroots(group: Group, are_several: bool, findings: &mut Findings) -> Vec<Group> {
    let Some(chroots) = group.brokers.iter().map(chroot).collect::<Option<Vec<_>>>() else { return vec![group] };
    // A cluster has the index of its first broker.
    let parts = Vec::from_iter(chroots.iter().filter_map(|own| chroots.iter().position(|other| other == own)));
    let firsts = BTreeSet::from_iter(parts.iter().copied());
    let members = |first: usize| group.brokers.iter().zip(&parts).filter(move |(_, part)| **part == first);

    // A broker that is alone in its chroot is more often a mistake, which the import of the cluster reports.
    let has_single = firsts.iter().any(|first| members(*first).count() == 1);
    if firsts.len() < 2 || has_single && !are_several && !ids_clash(&group.brokers, &parts) {
        return vec![group];
    }

    let names = Vec::from_iter(firsts.iter().map(|first| format!("`/{}`", chroots[*first]))).join(", ");
    let place = group.brokers[0].place(CONNECT);
    findings.assume(place, format!("the chroots {names} are separate clusters; each has its own copy of the ensemble"));
    findings.unsimulated(place, NotSimulated::new(CONNECT, "a ZooKeeper ensemble that several clusters share"));
    if are_several {
        // A standby with a copy of its own would seem to survive the loss of the ensemble's site.
        let remedy = "Audit the loss of a host with --survive host-lost, or each cluster without the mirror.";
        let problem = "the mirrored clusters share a ZooKeeper ensemble, so they do not fail independently";
        findings.unread(place, Hidden::Facts(&[Fact::Sites], remedy), problem);
    }

    // If brokers have files of their own, none is a template for further brokers.
    let is_counted = parts.len() > firsts.len();
    let counted = |(broker, _): (&Source, _)| Source { is_counted: is_counted || broker.is_counted, ..broker.clone() };
    let cluster = |first: usize| Group {
        brokers: members(first).map(counted).collect(),
        ensemble: group.ensemble.clone(),
        ..Group::default()
    };
    firsts.into_iter().map(cluster).collect()
}

/// Returns a broker's chroot without its outer slashes; `None` if `zookeeper.connect` is unknown.
fn chroot(broker: &Source) -> Option<&str> {
    Some(broker.value(CONNECT)?.trim().split_once('/').map_or("", |(_, path)| path.trim_end_matches('/')))
}

//! Marks an assumed layout as unread where the user's files contradict it.

use faultline_scenario::census::{Fact, Origin, Unread};

use crate::Import;
use crate::census::accounting::Text;
use crate::census::statements::is_comment;

/// The guess for brokers on several hosts without racks.
pub(crate) const ONE_SITE: &str = "All brokers are assumed to be in one site; set broker.rack, or pass --sites.";

/// Returns the unread sites of a cluster that is assumed to have one, and drops that guess. `place` is the line at
/// which Terraform spreads its machines.
pub(crate) fn sites(import: &mut Import, place: &str) -> Option<Unread> {
    let first = import.first_described();
    let census = &mut import.censuses[first];
    if import.scenario.topology.sites.len() > 1 || matches!(census.origins.get(&Fact::Sites), Some(Origin::Read(_))) {
        return None;
    }

    census.guesses.retain(|guess| guess != ONE_SITE);
    let problem = "this line spreads the machines over zones or subnets, and is not imported";
    Some(Unread::new(place, problem, "Give the number of zones with --sites N.").hiding([Fact::Sites]))
}

/// Returns the unread quorum of a cluster with several ZooKeeper servers, if one of its `scripts` starts ZooKeeper and
/// no file that was read lists the servers.
pub(crate) fn quorum(import: &Import, scripts: &[(&str, &str)], texts: &[Text<'_>]) -> Option<Unread> {
    let lists_servers = |line: &str| {
        let mut rests = line.split("server.").skip(1);
        !is_comment(line) && rests.any(|rest| rest.starts_with(|c: char| c.is_ascii_digit() || "${%\"'".contains(c)))
    };
    let is_listed = texts.iter().any(|it| it.is_read && it.text.lines().any(lists_servers));
    if is_listed || import.scenario.cluster.zookeeper.servers.len() < 2 {
        return None;
    }

    let starts = |line: &str| {
        let has_command = line.contains("zookeeper-server-start") || line.contains("zkServer.sh start");
        has_command && !is_comment(line)
    };
    let (file, index) = scripts.iter().find_map(|(file, text)| Some((file, text.lines().position(starts)?)))?;
    let problem =
        "this line starts ZooKeeper, but no file has `server.N` lines, without which each server runs standalone";
    let remedy = "Pass a zoo.cfg with a `server.N` line for each ZooKeeper server.";
    Some(Unread::new(format!("{file}:{}", index + 1), problem, remedy).hiding([Fact::Quorum]))
}

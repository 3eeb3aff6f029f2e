//! Finds the brokers that list only some voters. The import gives every broker the quorum's own list, so their
//! properties would not show that.

use std::collections::BTreeMap;

use faultline_import::Import;
use faultline_types::id::BrokerId;

use crate::describe::Description;

const VOTERS: &str = "controller.quorum.voters";
const BOOTSTRAP: &str = "controller.quorum.bootstrap.servers";

/// The incomplete lists of the brokers that are not voters. A new leader announces itself to the voters.
#[derive(Debug, Default, PartialEq, Eq)]
struct ShortLists {
    /// The voters that each such broker has in `controller.quorum.voters`.
    voters: BTreeMap<BrokerId, Vec<BrokerId>>,
    /// The shortest `controller.quorum.bootstrap.servers`. A scenario has one list for all brokers.
    bootstrap: Option<Vec<BrokerId>>,
}

/// Records the incomplete lists in an import of `live`.
pub(super) fn apply(live: &Description, import: &mut Import) {
    let Some(quorum) = &mut import.scenario.cluster.kafka.quorum else { return };
    let ShortLists { voters, bootstrap } = ShortLists::of(live);
    import.censuses[0].voter_lists.extend(voters);

    let is_controller = |id: &BrokerId| quorum.controllers.iter().any(|controller| controller.id == *id);
    if bootstrap.as_ref().is_some_and(|ids| ids.iter().all(is_controller)) {
        quorum.bootstrap = bootstrap;
    }
}

impl ShortLists {
    fn of(live: &Description) -> Self {
        let is_short = |ids: &Vec<BrokerId>| !ids.is_empty() && ids.len() < live.voters.len();
        let mut lists = Self::default();
        for (id, broker) in live.brokers.iter().filter(|(id, _)| !live.voters.contains_key(id)) {
            let entries = |key: &str| {
                let list = broker.properties.get(key).map_or("", String::as_str);
                Vec::from_iter(list.split(',').map(str::trim).filter(|entry| !entry.is_empty()))
            };

            let listed = entries(VOTERS);
            let is_listed = |voter: &&i32| listed.iter().any(|entry| entry.starts_with(&format!("{voter}@")));
            let voters = Vec::from_iter(live.voters.keys().filter(is_listed).copied().map(BrokerId));
            if is_short(&voters) {
                lists.voters.insert(BrokerId(*id), voters);
            }

            let asked = voters_at(&entries(BOOTSTRAP), live).filter(is_short);
            lists.bootstrap = lists.bootstrap.take().into_iter().chain(asked).min_by_key(Vec::len);
        }
        lists
    }
}

/// Returns the voters with these addresses; `None` if one is no voter's, as that of a load balancer is.
fn voters_at(addresses: &[&str], live: &Description) -> Option<Vec<BrokerId>> {
    let mut ids = Vec::new();
    for address in addresses {
        let (id, _) = live.voters.iter().find(|(_, own)| own.as_deref() == Some(address))?;
        ids.push(BrokerId(*id));
    }
    ids.sort_unstable();
    ids.dedup();
    Some(ids)
}

#[test]
fn only_a_list_that_certainly_lacks_a_voter_is_short() {
    let lists = |broker: i32, key: &str, value: &str| {
        let mut live = Description::default();
        live.voters.extend([7, 8, 9].map(|id| (id, Some(format!("q{id}:9093")))));
        live.brokers.entry(broker).or_default().properties.insert(key.to_owned(), value.to_owned());
        ShortLists::of(&live)
    };

    assert_eq!(lists(1, VOTERS, "7@q7:9093, 9@q9:9093").voters[&BrokerId(1)], [7, 9].map(BrokerId));
    assert_eq!(lists(1, BOOTSTRAP, "q8:9093").bootstrap, Some(vec![BrokerId(8)]));
    for (broker, key, value) in [
        (1, VOTERS, "7@q7:9093,8@q8:9093,9@q9:9093"),
        (1, BOOTSTRAP, "q7:9093,q8:9093,q9:9093"),
        (1, BOOTSTRAP, "q8:9093,controllers:9093"),
        (7, BOOTSTRAP, "q8:9093"),
    ] {
        assert_eq!(lists(broker, key, value), ShortLists::default(), "{key}={value}");
    }
}

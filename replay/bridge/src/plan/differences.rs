//! The differences between the run that had a failure and one that lacks it. Simulating the second run with each of them
//! undone shows which one matters.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use faultline_scenario::units::show_span;
use faultline_scenario::{Scenario, start};
use faultline_types::id::HostId;
use faultline_types::time::Span;

/// One way in which a run differs from the recorded one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Difference {
    /// A property of the servers has another value.
    Setting {
        /// Its name.
        name: String,
        /// Its value in the recorded run.
        recorded: String,
        /// Its value now.
        actual: String,
    },
    /// The cluster has more servers.
    Servers {
        /// Their number in the recorded run.
        recorded: usize,
        /// Their number now.
        actual: usize,
    },
    /// Clients run on other hosts. The entries are the recorded and the actual host.
    Clients(BTreeSet<(String, String)>),
    /// The links between sites have other delays. The values are the longest recorded and actual round trip.
    RoundTrip(Span, Span),
    /// Brokers take another time to start. The values are the longest recorded and actual time.
    StartUp(Span, Span),
    /// These recorded faults were replaced, or did not take effect.
    Faults(Vec<String>),
}

impl Difference {
    /// Returns the user's next step if this difference removes the failure.
    pub const fn advice(&self) -> &'static str {
        match self {
            Self::Setting { .. } => {
                "the failure needs the recorded value, so choose another or reconfigure the servers"
            }
            Self::Servers { .. } => "choose another failure, or fuzz with --steady, which keeps every broker",
            Self::Clients(_) => "give the clients hosts of their own, each with an `observer` in the inventory",
            Self::RoundTrip(..) => "import the cluster with the measured delay (--wan), and fuzz again",
            Self::StartUp(..) => "import the cluster with the measured time (--broker-start-up), and fuzz again",
            Self::Faults(_) => "check the inventory, or look for other faults with `sim shrink --real-hosts`",
        }
    }
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Setting { name, recorded, actual } => write!(f, "{name} is {actual} instead of {recorded}"),
            Self::Servers { recorded, actual } => write!(f, "the cluster has {actual} servers instead of {recorded}"),
            Self::Clients(moves) => {
                let moves = Vec::from_iter(moves.iter().map(|(from, to)| format!("of {from} run on {to}")));
                write!(f, "the clients {}", moves.join(", and those "))
            }
            Self::RoundTrip(recorded, actual) => {
                write!(f, "a round trip between sites takes {} instead of {}", show_span(*actual), show_span(*recorded))
            }
            Self::StartUp(recorded, actual) => {
                write!(f, "a broker starts within {} instead of {}", show_span(*actual), show_span(*recorded))
            }
            Self::Faults(faults) => write!(f, "the real hosts do not apply `{}` as recorded", faults.join("` and `")),
        }
    }
}

/// Returns each difference, and `actual` with only that one undone. Both scenarios list their faults.
pub fn undo_each(recorded: &Scenario, actual: &Scenario) -> Vec<(Difference, Scenario)> {
    let mut undone = Vec::new();
    for (name, (old, new)) in changed_settings(recorded, actual) {
        let mut scenario = actual.clone();
        copy_setting(name, recorded, &mut scenario);
        undone.push((Difference::Setting { name: name.to_owned(), recorded: old, actual: new }, scenario));
    }

    let [old, new] = [recorded, actual].map(Scenario::broker_restart_time);
    if old != new {
        undone.push((Difference::StartUp(old.1, new.1), Scenario { broker_start_up: Some(old), ..actual.clone() }));
    }

    let [old, new] = [recorded, actual].map(|it| it.deployment().processes.iter().filter(|it| it.is_server()).count());
    if old != new {
        let mut scenario = recorded.clone();
        for name in changed_settings(recorded, actual).into_keys() {
            copy_setting(name, actual, &mut scenario);
        }
        undone.push((Difference::Servers { recorded: old, actual: new }, scenario));
    } else if recorded.topology.hosts == actual.topology.hosts {
        // These parts refer to hosts by number.
        undone.extend(undo_clients(recorded, actual));
        undone.extend(undo_links(recorded, actual));
        undone.extend(undo_faults(recorded, actual));
    }
    undone
}

/// Returns the recorded and the actual value of each property that differs on a server of the first cluster.
pub fn changed_settings(recorded: &Scenario, actual: &Scenario) -> BTreeMap<&'static str, (String, String)> {
    let (old, new) = (&recorded.cluster, &actual.cluster);
    let mut tables = vec![(old.zookeeper.config.values(), new.zookeeper.config.values())];
    if let (Some(old), Some(new)) = (&old.kafka.quorum, &new.kafka.quorum) {
        tables.push((old.config.values(), new.config.values()));
    }
    for broker in &old.kafka.brokers {
        if let Some(same) = new.kafka.broker(broker.id) {
            tables.push((broker.config.values(), same.config.values()));
        }
    }

    let shown = |value: String| if value.is_empty() { "unset".to_owned() } else { value };
    let mut changed = BTreeMap::new();
    for ((name, old), (_, new)) in tables.into_iter().flat_map(|(old, new)| old.into_iter().zip(new)) {
        if old != new {
            changed.entry(name).or_insert((shown(old), shown(new)));
        }
    }
    changed
}

/// Gives the servers of `to` the value that a property has in `from`.
fn copy_setting(name: &str, from: &Scenario, to: &mut Scenario) {
    let find = |values: Vec<(&str, String)>| Some(values.into_iter().find(|(other, _)| *other == name)?.1);
    // An unset property has no value that `set` accepts, so it takes its whole table with it.
    let zookeeper = &from.cluster.zookeeper.config;
    if find(zookeeper.values()).is_some_and(|value| to.cluster.zookeeper.config.set(name, &value).is_err()) {
        to.cluster.zookeeper.config.clone_from(zookeeper);
    }
    if let (Some(from), Some(to)) = (&from.cluster.kafka.quorum, &mut to.cluster.kafka.quorum)
        && find(from.config.values()).is_some_and(|value| to.set(name, &value).is_err())
    {
        to.config.clone_from(&from.config);
    }

    let state = start::clear(to);
    for broker in &mut to.cluster.kafka.brokers {
        // A broker that `from` lacks follows one of its site, which matters for `broker.rack`.
        let site = to.topology.site_name_of(broker.host);
        let sources = from.cluster.kafka.brokers.iter();
        let source = sources.max_by_key(|it| (it.id == broker.id, from.topology.site_name_of(it.host) == site));
        if let Some(source) = source
            && find(source.config.values()).is_some_and(|value| broker.config.set(name, &value).is_err())
        {
            let broker_id = broker.config.broker_id;
            broker.config.clone_from(&source.config);
            broker.config.broker_id = broker_id;
        }
    }
    start::set(to, state.unwrap_or_default());
}

fn undo_clients(recorded: &Scenario, actual: &Scenario) -> Option<(Difference, Scenario)> {
    let name = |host: HostId| actual.topology.host_name(host).to_owned();
    let mut moves = BTreeSet::new();
    for (old, new) in recorded.deployment().processes.iter().zip(&actual.deployment().processes) {
        if old.host != new.host {
            moves.insert((name(old.host), name(new.host)));
        }
    }
    if moves.is_empty() {
        return None;
    }
    let scenario = actual.in_each_cluster(|one| one.workload = recorded.seen_from(one.cluster_id).workload);
    Some((Difference::Clients(moves), scenario))
}

fn undo_links(recorded: &Scenario, actual: &Scenario) -> Option<(Difference, Scenario)> {
    if recorded.topology.links == actual.topology.links {
        return None;
    }
    let longest = |scenario: &Scenario| scenario.topology.links.iter().map(|link| link.netem.delay * 2).max();
    let scenario = Scenario { topology: recorded.topology.clone(), ..actual.clone() };
    Some((Difference::RoundTrip(longest(recorded)?, longest(actual)?), scenario))
}

fn undo_faults(recorded: &Scenario, actual: &Scenario) -> Option<(Difference, Scenario)> {
    let missing = recorded.faults.iter().filter(|planned| !actual.faults.contains(planned));
    let missing = Vec::from_iter(missing.map(|planned| planned.fault.text(&recorded.seen_from(planned.cluster))));
    if missing.is_empty() {
        return None;
    }
    let mut scenario = Scenario { faults: recorded.faults.clone(), ..actual.clone() };
    scenario.phases.faults = scenario.phases.faults.max(recorded.phases.faults);
    Some((Difference::Faults(missing), scenario))
}

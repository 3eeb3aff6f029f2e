//! Consumer settings, including those that depend on the cluster: the group and the rack.

use faultline_scenario::scenario::Scenario;
use faultline_scenario::{NotSimulated, librdkafka};
use faultline_types::id::{Group, HostId};
use faultline_types::kafka::config::{ConsumerConfig, ReplicaSelector, Text};

use super::super::Findings;
use super::super::source::has_placeholder;
use super::{Setting, Settings};

pub(super) const GROUP: &str = "group.id";
pub(super) const RACK: &str = "client.rack";
const ASSIGNORS: &str = "partition.assignment.strategy";
/// Name of the group if `group.id` is a placeholder.
const DEFAULT_GROUP: &str = "consumers";

/// Whether a simulated consumer reads the Java property `name`.
pub(super) fn reads(name: &str) -> bool {
    name == GROUP || ConsumerConfig::table().iter().any(|option| option.name == name)
}

/// Applies `settings` to every consumer.
pub(super) fn apply(scenario: &mut Scenario, settings: &Settings<'_>, findings: &mut Findings) {
    for config in scenario.workload.consumers.iter_mut().map(|group| &mut group.config) {
        for (name, value) in librdkafka::CONSUMER_DEFAULTS.iter().filter(|_| settings.is_librdkafka) {
            config.set(name, value).expect("librdkafka's defaults are valid for the Java consumer");
        }
    }
    for setting in &settings.given {
        match setting.name.as_str() {
            GROUP | RACK if setting.value.is_empty() => {}
            GROUP => join_group(scenario, setting, findings),
            RACK => set_racks(scenario, setting, findings),
            ASSIGNORS => {
                if let Some(value) = simulated_assignors(setting, findings) {
                    set(scenario, &Setting { value, ..setting.clone() }, findings);
                }
            }
            _ => set(scenario, setting, findings),
        }
    }
}

fn set(scenario: &mut Scenario, setting: &Setting<'_>, findings: &mut Findings) {
    for group in &mut scenario.workload.consumers {
        setting.apply(|value| group.config.set(&setting.name, value), findings);
    }
}

/// Returns the list without cooperative and custom assignors; `None` if none is left. A group whose members all have
/// the same list uses its first entry, so dropping later ones is harmless.
fn simulated_assignors(setting: &Setting<'_>, findings: &mut Findings) -> Option<String> {
    let feature = |class: &str| match class {
        _ if class.ends_with("CooperativeStickyAssignor") => Some("cooperative rebalancing"),
        _ if class.contains('.') && !class.starts_with("org.apache.kafka.") => Some("custom partition assignor"),
        _ => None,
    };
    let classes: Vec<&str> = setting.value.split(',').map(str::trim).collect();
    if let Some(feature) = classes.first().and_then(|class| feature(class)) {
        findings.unsimulated(setting.place, NotSimulated::new(ASSIGNORS, feature));
    }
    let simulated: Vec<&str> = classes.into_iter().filter(|class| feature(class).is_none()).collect();
    (!simulated.is_empty()).then(|| simulated.join(","))
}

/// Makes all consumers members of one group, unless the cluster could not store its offsets.
fn join_group(scenario: &mut Scenario, setting: &Setting<'_>, findings: &mut Findings) {
    let brokers = &scenario.cluster.kafka.brokers;
    let obstacle = brokers.iter().find_map(|broker| {
        let (factor, min_isr) = (broker.config.offsets_topic_replication_factor, broker.config.min_insync_replicas);
        let why = match factor {
            _ if factor as usize > brokers.len() => format!("exceeds the number of brokers ({})", brokers.len()),
            _ if factor < min_isr => format!("is below `min.insync.replicas` ({min_isr})"),
            _ => return None,
        };
        Some(format!("`offsets.topic.replication.factor` ({factor}) {why}"))
    });
    if let Some(why) = obstacle {
        findings.assume(setting.place, format!("consumers run without a group, which could never commit: {why}"));
        return findings.unsimulated(setting.place, NotSimulated::new(GROUP, "consumer group"));
    }
    let mut name = setting.value.as_str();
    if has_placeholder(name) {
        name = DEFAULT_GROUP;
        findings.assume(setting.place, format!("`{GROUP}` is a placeholder; the group is called `{name}`"));
    }
    scenario.workload.consumers.iter_mut().for_each(|entry| entry.group = Some(Group(name.into())));
}

/// Gives each consumer the rack of its own site. The file describes one instance of the application, and each site is
/// assumed to run its own instance.
fn set_racks(scenario: &mut Scenario, setting: &Setting<'_>, findings: &mut Findings) {
    let Scenario { cluster, topology, workload, .. } = scenario;
    let brokers = &cluster.kafka.brokers;
    let site = |host: HostId| topology.hosts[usize::from(host.0)].site;
    let racks = || brokers.iter().filter_map(|broker| Some((site(broker.host), broker.config.rack.as_ref()?)));
    let given = Text(setting.value.clone());
    let is_known = racks().any(|(_, rack)| *rack == given) || has_placeholder(&given.0) && racks().next().is_some();
    for entry in &mut workload.consumers {
        let local = || racks().filter(|(at, _)| is_known && *at == site(entry.host)).map(|(_, rack)| rack);
        let rack = local().find(|rack| **rack == given).or_else(|| local().next());
        entry.config.client_rack = Some(rack.unwrap_or(&given).clone());
    }
    let selects = brokers.iter().any(|broker| broker.config.replica_selector_class == Some(ReplicaSelector::RackAware));
    let text = match (is_known, selects) {
        (false, _) => format!("`{RACK}={}` matches no `broker.rack`, so consumers fetch from the leader", given.0),
        (true, false) => format!("no broker sets `replica.selector.class`, so `{RACK}` has no effect"),
        (true, true) => format!("each consumer sets `{RACK}` to the rack of its own site"),
    };
    findings.assume(setting.place, text);
}

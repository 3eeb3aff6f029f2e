//! Consumer settings, including those that depend on the cluster: the group and the rack.

use faultline_scenario::NotSimulated;
use faultline_scenario::scenario::Scenario;
use faultline_scenario::start::coordinators;
use faultline_types::id::{Group, HostId, Topic};
use faultline_types::kafka::config::{ConsumerConfig, OffsetReset, ReplicaSelector, Text};
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::options::OptionValue as _;

use super::super::Findings;
use super::{Setting, Settings};
use crate::properties::source::has_placeholder;

pub(super) const GROUP: &str = "group.id";
pub(super) const RACK: &str = "client.rack";
pub(super) const INSTANCE: &str = "group.instance.id";
const PROTOCOL: &str = "group.protocol";
const REMOTE_ASSIGNOR: &str = "group.remote.assignor";
const ASSIGNORS: &str = "partition.assignment.strategy";
/// Name of the group if `group.id` is a placeholder.
const DEFAULT_GROUP: &str = "consumers";
/// Prefix of the static members' ids if `group.instance.id` is a placeholder.
const DEFAULT_INSTANCE: &str = "instance";

/// Whether a simulated consumer reads the Java property `name`.
pub(super) fn reads(name: &str) -> bool {
    name == GROUP || ConsumerConfig::table().iter().any(|option| option.name == name)
}

/// Applies `settings` to every consumer.
pub(super) fn apply(scenario: &mut Scenario, settings: &Settings<'_>, findings: &mut Findings) {
    let Scenario { cluster, workload, .. } = scenario;
    if settings.is_librdkafka {
        workload.consumers.iter_mut().for_each(|entry| entry.set_client(&cluster.kafka, ClientProfile::Librdkafka));
    }
    // The clients' default decides what they skip at a failover.
    if !settings.given.is_empty() && !scenario.mirrors.is_empty() {
        for entry in &mut scenario.workload.consumers {
            entry.config.auto_offset_reset = OffsetReset::Latest;
        }
    }
    for setting in &settings.given {
        match setting.name.as_str() {
            GROUP | RACK if setting.value.is_empty() => {}
            INSTANCE => {}
            REMOTE_ASSIGNOR if settings.named(REMOTE_ASSIGNOR).is_none() => {}
            PROTOCOL => {
                set_if_supported(scenario, setting, "KIP-848 rebalance protocol", |_| setting.value.clone(), findings);
            }
            GROUP => join_group(scenario, setting, findings),
            RACK => set_racks(scenario, setting, findings),
            ASSIGNORS => {
                if let Some(value) = simulated_assignors(setting, findings) {
                    set_if_supported(scenario, setting, "these partition assignors", |_| value.clone(), findings);
                }
            }
            _ => set(scenario, setting, findings),
        }
    }
    if let Some(setting) = settings.named(INSTANCE).filter(|_| !scenario.workload.groups().is_empty()) {
        set_instances(scenario, setting, findings);
    }
    drop_unsupported(scenario, settings, findings);
}

fn set(scenario: &mut Scenario, setting: &Setting<'_>, findings: &mut Findings) {
    for group in &mut scenario.workload.consumers {
        setting.apply(|value| group.config.set(&setting.name, value), findings);
    }
}

/// Sets an option that selects a `feature` of groups, unless the brokers or the client library lack it. `value_for`
/// returns the value for the entry with a given number, from 1. Returns whether it was set.
fn set_if_supported(
    scenario: &mut Scenario,
    setting: &Setting<'_>,
    feature: &str,
    value_for: impl Fn(usize) -> String,
    findings: &mut Findings,
) -> bool {
    let mut entries = scenario.workload.consumers.clone();
    for (number, entry) in (1..).zip(&mut entries) {
        let setting = Setting { value: value_for(number), ..setting.clone() };
        setting.apply(|value| entry.config.set(&setting.name, value), findings);
        if let Err(why) = scenario.cluster.kafka.check_member(&entry.config) {
            findings.assume(setting.place, format!("ignoring `{}`: {why}", setting.written));
            findings.unsimulated(setting.place, NotSimulated::new(&setting.written, feature));
            return false;
        }
    }
    scenario.workload.consumers = entries;
    true
}

/// Makes the members of a group static. The file describes one instance of the application, so each entry gets an id
/// of its own.
fn set_instances(scenario: &mut Scenario, setting: &Setting<'_>, findings: &mut Findings) {
    let name = if has_placeholder(&setting.value) { DEFAULT_INSTANCE } else { &setting.value };
    if set_if_supported(scenario, setting, "static group membership", |number| format!("{name}-{number}"), findings) {
        findings.assume(setting.place, format!("each consumer has its own `{INSTANCE}`, which begins with `{name}`"));
    }
}

/// Resets the options that belong to the other group protocol, and reports those that a file sets.
fn drop_unsupported(scenario: &mut Scenario, settings: &Settings<'_>, findings: &mut Findings) {
    for config in scenario.workload.consumers.iter_mut().map(|entry| &mut entry.config) {
        let before = config.values();
        scenario.cluster.kafka.set_rebalancing(config, config.rebalancing());
        let reset = config.values().into_iter().filter(|value| !before.contains(value));
        for setting in reset.filter_map(|(name, _)| settings.get(name)) {
            let protocol = config.group_protocol.show();
            let text = format!("ignoring `{}`, which does not apply with `{PROTOCOL}={protocol}`", setting.written);
            findings.assume(setting.place, text);
        }
    }
}

/// Returns the list without custom assignors; `None` if none is left. A group whose members all have the same list uses
/// its first entry, so dropping later ones is harmless.
fn simulated_assignors(setting: &Setting<'_>, findings: &mut Findings) -> Option<String> {
    let is_custom = |class: &str| class.contains('.') && !class.starts_with("org.apache.kafka.");
    let classes: Vec<&str> = setting.value.split(',').map(str::trim).collect();
    if classes.first().is_some_and(|class| is_custom(class)) {
        findings.unsimulated(setting.place, NotSimulated::new(ASSIGNORS, "custom partition assignor"));
    }
    let simulated: Vec<&str> = classes.into_iter().filter(|class| !is_custom(class)).collect();
    (!simulated.is_empty()).then(|| simulated.join(","))
}

/// Makes all consumers members of one group, unless the cluster could not store its offsets.
fn join_group(scenario: &mut Scenario, setting: &Setting<'_>, findings: &mut Findings) {
    let brokers = &scenario.cluster.kafka.brokers;
    let obstacle = brokers.iter().find_map(|broker| {
        let factor = broker.config.offsets_topic_replication_factor;
        let own = coordinators::own_min_isr(&scenario.cluster.kafka, Topic::CONSUMER_OFFSETS);
        let min_isr = own.unwrap_or(broker.config.min_insync_replicas);
        let why = match factor {
            _ if factor as usize > brokers.len() => format!("exceeds the number of brokers ({})", brokers.len()),
            _ if factor < min_isr && !scenario.cluster.kafka.has_strict_min_isr() => {
                format!("is below `min.insync.replicas` ({min_isr})")
            }
            _ => return None,
        };
        Some(format!("`offsets.topic.replication.factor` ({factor}) {why}"))
    });
    if let Some(why) = obstacle {
        findings.warn(setting.place, format!("consumers run without a group, which could never commit: {why}"));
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

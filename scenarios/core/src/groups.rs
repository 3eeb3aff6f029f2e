//! Rules for the members of consumer groups: their protocol, assignors and instance ids.

use std::collections::BTreeSet;

use faultline_types::id::Group;
use faultline_types::kafka::config::{ConsumerConfig, Strategies, Strategy, Text};
use faultline_types::kafka::group::config::{GroupProtocol, Rebalancing};
use faultline_types::kafka::inter_broker_protocol::ProtocolVersion;
use faultline_types::kafka::profile::ClientProfile;
use faultline_types::options::OptionValue as _;

use crate::cluster::Kafka;
use crate::workload::{ClientGroup, Workload};

/// Values of the setting `rebalancing`.
pub(crate) const REBALANCING: &[(&str, Rebalancing)] =
    &[("eager", Rebalancing::Eager), ("cooperative", Rebalancing::Cooperative), ("consumer", Rebalancing::Consumer)];

/// Options that only a member of a group can have.
pub(crate) const MEMBER_OPTIONS: [&str; 3] = ["group.protocol", "group.remote.assignor", "group.instance.id"];

/// Returns the options that a consumer with this protocol must not set (`ConsumerConfig.checkUnsupportedConfigs`).
pub(crate) const fn unsupported_options(protocol: GroupProtocol) -> &'static [&'static str] {
    match protocol {
        GroupProtocol::Classic => &["group.remote.assignor"],
        GroupProtocol::Consumer => &["partition.assignment.strategy", "session.timeout.ms", "heartbeat.interval.ms"],
    }
}

/// Returns the properties of process `member` (from 0) of an entry with `count` processes. Each gets its own instance
/// id, or they would fence each other.
pub(crate) fn config_of_member(config: &ConsumerConfig, member: u16, count: u16) -> ConsumerConfig {
    let numbered = |id: &Text| Text(crate::clients::numbered_id(&id.0, member.into(), count.into()));
    ConsumerConfig { group_instance_id: config.group_instance_id.as_ref().map(numbered), ..config.clone() }
}

impl Kafka {
    /// Checks that the cluster and the client library support a group member's properties.
    ///
    /// # Errors
    /// A message that names the option and what it needs.
    pub fn check_member(&self, config: &ConsumerConfig) -> Result<(), String> {
        let is_before = |first| !self.is_kraft() && self.release().is_some_and(|release| !release.has(first));
        let strategies = &config.partition_assignment_strategy.0;
        let has_cooperative = strategies.contains(&Strategy::CooperativeSticky);
        if config.group_protocol == GroupProtocol::Consumer {
            if !self.is_kraft() || !self.kraft_release().rules().coordinator_runtime {
                return Err("`group.protocol: consumer` needs Kafka 4.0 or later in KRaft mode".to_owned());
            }
            if config.client == ClientProfile::Sarama {
                return Err("sarama has only `group.protocol: classic`".to_owned());
            }
        }
        if has_cooperative && config.client == ClientProfile::Java && is_before("2.4.0") {
            return Err("CooperativeStickyAssignor needs Kafka 2.4 or later".to_owned());
        }
        let is_mixed = has_cooperative && config.rebalancing() == Rebalancing::Eager;
        if config.client == ClientProfile::Librdkafka && (is_mixed || strategies.contains(&Strategy::Sticky)) {
            return Err(
                "librdkafka takes RangeAssignor and RoundRobinAssignor, or CooperativeStickyAssignor alone".to_owned()
            );
        }
        let first = ProtocolVersion::parse("2.3").ok();
        let mut protocols = self.brokers.iter().filter_map(|broker| broker.config.inter_broker_protocol_version);
        let has_old_protocol = !self.is_kraft() && protocols.any(|protocol| Some(protocol) < first);
        if config.group_instance_id.is_some() && (is_before("2.3.0") || has_old_protocol) {
            return Err("`group.instance.id` needs Kafka and `inter.broker.protocol.version` 2.3 or later".to_owned());
        }
        Ok(())
    }

    /// Resets the options that the consumer's group protocol does not support.
    pub(crate) fn drop_unsupported_options(&self, config: &mut ConsumerConfig) {
        let unsupported = unsupported_options(config.group_protocol);
        let defaults = self.consumer_defaults_of(config.client, false).values();
        for (name, value) in defaults.into_iter().filter(|(name, _)| unsupported.contains(name)) {
            config.set(name, &value).expect("a default is valid");
        }
    }

    /// Gives a consumer the protocol and the assignors with which it rebalances in this way.
    pub fn set_rebalancing(&self, config: &mut ConsumerConfig, rebalancing: Rebalancing) {
        config.group_protocol = match rebalancing {
            Rebalancing::Eager | Rebalancing::Cooperative => GroupProtocol::Classic,
            Rebalancing::Consumer => GroupProtocol::Consumer,
        };
        if config.rebalancing() != rebalancing {
            config.partition_assignment_strategy = match rebalancing {
                Rebalancing::Cooperative => Strategies([Strategy::CooperativeSticky].into()),
                Rebalancing::Eager | Rebalancing::Consumer => Strategies::default(),
            };
        }
        self.drop_unsupported_options(config);
    }
}

impl Workload {
    /// Checks that the members of each group could all be in it at the same time.
    pub(crate) fn check_members(&self) -> Result<(), String> {
        self.groups().iter().try_for_each(|group| {
            let entries: Vec<_> = self.consumers.iter().filter(|entry| entry.group.as_ref() == Some(group)).collect();
            check_group(group, &entries)
        })
    }
}

fn check_group(group: &Group, entries: &[&ClientGroup<ConsumerConfig>]) -> Result<(), String> {
    let protocols: BTreeSet<GroupProtocol> = entries.iter().map(|entry| entry.config.group_protocol).collect();
    if protocols.len() > 1 {
        return Err(format!(
            "group `{group}` has members with both values of `group.protocol`; online migration is not simulated"
        ));
    }
    let lists = || entries.iter().map(|entry| &entry.config.partition_assignment_strategy.0);
    let is_shared = |strategy: &Strategy| lists().all(|list| list.contains(strategy));
    let has_cooperative = lists().any(|list| list.contains(&Strategy::CooperativeSticky));
    if protocols.contains(&GroupProtocol::Classic) && has_cooperative && !lists().flat_map(|it| &**it).any(is_shared) {
        return Err(format!(
            "the members of group `{group}` have no assignor in common; give them the same \
             `partition.assignment.strategy`"
        ));
    }
    let mut ids = BTreeSet::new();
    for ClientGroup { config, count, .. } in entries {
        for Text(id) in (0..*count).filter_map(|member| config_of_member(config, member, *count).group_instance_id) {
            if let Some(id) = ids.replace(id) {
                return Err(format!("two members of group `{group}` have the `group.instance.id` `{id}`"));
            }
        }
    }
    Ok(())
}

//! Warnings about settings that are valid but ineffective, or risky during a network partition.

mod applications;
mod libraries;
mod operations;
mod topics;
mod transaction_log;

use std::collections::BTreeSet;
use std::fmt;

use faultline_types::id::Topic;
use faultline_types::kafka::kraft::readers::Reader;
use faultline_types::time::Span;

pub use self::applications::{Risk, risks};
pub use self::libraries::native_setting;
pub use self::transaction_log::TransactionLog;
use crate::cluster::ZooKeeperServer;
use crate::scenario::Scenario;
use crate::units::show_span;

/// The default of `zookeeper.session.timeout.ms` since Kafka 2.5 (KIP-537).
const SESSION_MS: u32 = 18_000;
/// `tickTime` in ZooKeeper's sample configuration; the built-in default is 3000.
const TICK_MS: u32 = 2_000;
/// Lowest `syncLimit` to recommend. Below it, the leader drops a follower that is one tick late.
const MIN_SYNC_LIMIT: u32 = 2;

/// Returns a warning for each setting of the cluster that does less in its Kafka release than it seems to.
pub fn ineffective_settings(scenario: &Scenario) -> Vec<String> {
    let kafka = &scenario.cluster.kafka;
    let mut warnings = topics::warnings(scenario);
    warnings.extend(operations::warnings(scenario));
    let are_alike = scenario.workload.named_topics.is_empty();
    let topics = are_alike.then_some(("the topics", u32::from(scenario.workload.replication_factor)));
    let has_groups = !scenario.workload.groups().is_empty();
    let follows_brokers = crate::start::coordinators::own_min_isr(kafka, Topic::CONSUMER_OFFSETS).is_none();
    let offsets = kafka
        .brokers
        .first()
        .filter(|_| has_groups && follows_brokers)
        .map(|it| it.config.offsets_topic_replication_factor);
    for (topics, factor) in topics.into_iter().chain(offsets.map(|factor| ("__consumer_offsets", factor))) {
        let configured = kafka.min_isr(u32::MAX);
        let effective = kafka.min_isr(factor);
        if effective < configured {
            warnings.push(format!(
                "`min.insync.replicas={configured}` exceeds the replication factor of {topics}, so Kafka uses {effective} \
                 there. Raise the replication factor to get the configured durability."
            ));
        }
    }
    if let Some(config) = kafka.brokers.first().filter(|_| scenario.workload.has_transactions()).map(|it| &it.config) {
        let configured = config.transaction_state_log_min_isr;
        let factor = config.transaction_state_log_replication_factor;
        if configured > factor {
            warnings.push(format!(
                "`transaction.state.log.min.isr={configured}` exceeds the replication factor of __transaction_state, so \
                 Kafka uses {factor}. Raise `transaction.state.log.replication.factor` to get the configured durability."
            ));
        }
    }
    let Some(quorum) = kafka.kraft_quorum() else { return warnings };
    warnings.extend(quorum.misplaced.iter().map(ToString::to_string));
    let release = kafka.kraft_release();
    let defaults = kafka.broker_defaults().values();
    let changed = kafka.brokers.iter().flat_map(|it| it.config.values()).filter(|value| !defaults.contains(value));
    let ignored: BTreeSet<&str> =
        changed.map(|(option, _)| option).filter(|option| release.reader(option) == Reader::Nobody).collect();
    if !ignored.is_empty() {
        let names: Vec<String> = ignored.iter().map(|option| format!("`{option}`")).collect();
        warnings.push(format!("Kafka {release} ignores {} in KRaft mode.", names.join(", ")));
    }
    if !release.rules().fails_over_log_dirs && kafka.brokers.iter().any(|it| it.config.log_dirs.paths().len() > 1) {
        warnings.push(format!(
            "Kafka {release} does not fail over a failed log directory in KRaft mode: the partitions that a broker leads \
             there stay unavailable until it is stopped. Upgrade to 3.7 or later (KIP-858), or use one log directory."
        ));
    }
    warnings
}

/// Warning that a partition between sites can expire brokers' ZooKeeper sessions even though neither side has a quorum.
///
/// The ensemble leader takes `syncLimit` ticks, plus up to one more, to notice that it has lost its quorum
/// (`Leader.lead`). Until then it closes expired sessions (`SessionTrackerImpl.run` does not check for a quorum). When
/// the partition heals, its side wins the election because its log is longer, and commits those proposals.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionsAtRisk {
    sync_limit: u32,
    tick_time: u32,
    /// Shortest negotiated session timeout of any broker.
    session: Span,
    /// Property line that removes the risk, and the file it belongs in.
    remedy: Option<(String, &'static str)>,
}

impl SessionsAtRisk {
    /// Returns the warning if the scenario's cluster is at risk.
    pub fn of(scenario: &Scenario) -> Option<Self> {
        if !splits_in_halves(scenario) || !leader_outlives_sessions(scenario) {
            return None;
        }
        let config = &scenario.cluster.zookeeper.config;
        Some(Self {
            sync_limit: config.sync_limit,
            tick_time: config.tick_time,
            session: shortest_session(scenario)?,
            remedy: remedy(scenario),
        })
    }

    /// Returns the maximum time a leader keeps leading after losing its quorum.
    fn max_time_leading_without_quorum(&self) -> Span {
        max_time_leading_without_quorum(self.sync_limit, self.tick_time)
    }
}

impl fmt::Display for SessionsAtRisk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let session = show_span(self.session);
        let max_time_leading_without_quorum = show_span(self.max_time_leading_without_quorum());
        let verb = if self.max_time_leading_without_quorum() < self.session { "may expire" } else { "expires" };
        write!(
            f,
            "a network partition between the sites {verb} brokers' ZooKeeper sessions even though neither side has a \
             quorum: an isolated leader keeps leading for up to (`syncLimit` {} + 1) x `tickTime` {} ms = {max_time_leading_without_quorum}, \
             and the session timeout is {session}. Partition leaders and the controller then move, and two controllers \
             can be active at once.",
            self.sync_limit, self.tick_time
        )?;
        match &self.remedy {
            Some((line, file)) => write!(f, " `{line}` in {file} prevents it."),
            None => write!(f, " A longer `zookeeper.session.timeout.ms` within `maxSessionTimeout` prevents it."),
        }
    }
}

/// Returns whether one site has exactly half of the servers, so that isolating it leaves neither side a quorum.
fn splits_in_halves(scenario: &Scenario) -> bool {
    let servers = &scenario.cluster.zookeeper.servers;
    let site = |server: &ZooKeeperServer| scenario.topology.hosts[usize::from(server.host.0)].site;
    let at = |here| servers.iter().filter(|server| site(server) == here).count();
    !servers.is_empty() && scenario.topology.site_ids().any(|here| at(here) * 2 == servers.len())
}

fn max_time_leading_without_quorum(sync_limit: u32, tick_time: u32) -> Span {
    Span::from_ms(u64::from(tick_time)) * (u64::from(sync_limit) + 1)
}

fn shortest_session(scenario: &Scenario) -> Option<Span> {
    let config = &scenario.cluster.zookeeper.config;
    let brokers = scenario.cluster.kafka.brokers.iter();
    brokers.map(|broker| config.negotiate(broker.config.zookeeper_session_timeout())).min()
}

/// Returns whether a session can expire while a leader without a quorum is still leading. An idle client pings every
/// third of its session timeout, so only two thirds may remain when the partition starts.
fn leader_outlives_sessions(scenario: &Scenario) -> bool {
    let config = &scenario.cluster.zookeeper.config;
    let left = shortest_session(scenario).map(|session| session.scaled(2, 3));
    left.is_some_and(|left| max_time_leading_without_quorum(config.sync_limit, config.tick_time) > left)
}

/// Returns the first single setting that removes the risk. The candidates, in order, are the default session timeout,
/// the usual `tickTime`, a lower `syncLimit` and a longer session timeout.
fn remedy(scenario: &Scenario) -> Option<(String, &'static str)> {
    let config = &scenario.cluster.zookeeper.config;
    let enough =
        u32::try_from(max_time_leading_without_quorum(config.sync_limit, config.tick_time).scaled(3, 2).as_ms()).ok();
    let session = |ms: u32| {
        let mut changed = scenario.clone();
        for broker in &mut changed.cluster.kafka.brokers {
            broker.config.zookeeper_session_timeout_ms = broker.config.zookeeper_session_timeout_ms.max(ms);
        }
        (changed, format!("zookeeper.session.timeout.ms={ms}"), "server.properties")
    };
    let tick = || {
        let mut changed = scenario.clone();
        changed.cluster.zookeeper.config.tick_time = config.tick_time.min(TICK_MS);
        (changed, format!("tickTime={TICK_MS}"), "zoo.cfg")
    };
    let sync = |limit: u32| {
        let mut changed = scenario.clone();
        changed.cluster.zookeeper.config.sync_limit = limit;
        (changed, format!("syncLimit={limit}"), "zoo.cfg")
    };
    let limits = (MIN_SYNC_LIMIT..config.sync_limit).rev().map(sync);
    let mut candidates = [session(SESSION_MS), tick()].into_iter().chain(limits).chain(enough.map(session));
    candidates.find(|(changed, ..)| !leader_outlives_sessions(changed)).map(|(_, line, file)| (line, file))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::library;

    /// Returns the warning for `wan-cut-zero-controllers` with these settings.
    fn advice(tick_time: u32, sync_limit: u32, session_ms: u32) -> Option<String> {
        let mut scenario = library::find("wan-cut-zero-controllers").unwrap().scenario().unwrap();
        let config = &mut scenario.cluster.zookeeper.config;
        (config.tick_time, config.sync_limit) = (tick_time, sync_limit);
        for broker in &mut scenario.cluster.kafka.brokers {
            broker.config.zookeeper_session_timeout_ms = session_ms;
        }
        SessionsAtRisk::of(&scenario).map(|advice| advice.to_string())
    }

    #[test]
    fn session_expiry_warning_names_the_setting_that_prevents_it() {
        assert_eq!(advice(2_000, 5, 18_000), None);
        for (settings, verb, remedy) in [
            ((3_000, 5, 18_000), "expires", "`tickTime=2000` in zoo.cfg prevents it."),
            ((2_000, 10, 18_000), "expires", "`syncLimit=5` in zoo.cfg prevents it."),
            ((2_000, 7, 18_000), "may expire", "`syncLimit=5` in zoo.cfg prevents it."),
            ((2_000, 5, 6_000), "expires", "`zookeeper.session.timeout.ms=18000` in server.properties prevents it."),
            ((10_000, 2, 30_000), "expires", "`tickTime=2000` in zoo.cfg prevents it."),
        ] {
            let text = advice(settings.0, settings.1, settings.2).expect("a warning");
            assert!(
                text.starts_with(&format!("a network partition between the sites {verb} brokers'")),
                "{settings:?}: {text}"
            );
            assert!(text.ends_with(remedy), "{settings:?}: {text}");
        }
    }

    #[test]
    fn there_is_no_warning_if_one_side_keeps_a_quorum() {
        let mut scenario = library::find("three-zookeepers-2-1").unwrap().scenario().unwrap();
        scenario.cluster.zookeeper.config.tick_time = 3_000;
        assert_eq!(SessionsAtRisk::of(&scenario), None);
    }
}

//! The kind of node that reads each option of `server.properties` in KRaft mode.
//!
//! Brokers and controllers accept the same file format and silently ignore what they do not read. An option that moved
//! to the controller with KRaft therefore has no effect if it stays in the brokers' files.

use super::rules::KraftRelease;

/// The nodes whose configuration decides an option's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reader {
    /// Each broker reads its own value (`BrokerServer`).
    Brokers,
    /// The controllers' value applies to the whole cluster (`ControllerServer.startup`).
    Controllers,
    /// Every node reads its own value.
    EveryNode,
    /// The release ignores the option in KRaft mode.
    Nobody,
}

const CONTROLLERS: &[&str] = &[
    "auto.leader.rebalance.enable",
    "broker.session.timeout.ms",
    // These options affect only voters. Brokers follow the metadata log as observers, which never vote or lead.
    "controller.quorum.append.linger.ms",
    "controller.quorum.auto.join.enable",
    "controller.quorum.election.backoff.max.ms",
    "controller.quorum.election.timeout.ms",
    "leader.imbalance.check.interval.seconds",
    "metadata.max.idle.interval.ms",
    "unclean.leader.election.enable",
];

const EVERY_NODE: &[&str] = &[
    "controller.quorum.fetch.timeout.ms",
    "controller.quorum.request.timeout.ms",
    "controller.quorum.retry.backoff.ms",
    // A broker applies these two options to auto-created topics. The controller applies them to CreateTopics requests
    // that do not specify the values.
    "default.replication.factor",
    "num.partitions",
    "broker.id",
    // Controllers ignore this option, but the importers use it to assign a controller to a site.
    "broker.rack",
    "log.dirs",
    "metadata.log.dir",
    "metadata.log.max.record.bytes.between.snapshots",
    "metadata.log.max.snapshot.interval.ms",
    "metadata.max.retention.bytes",
    "metadata.max.retention.ms",
    "num.io.threads",
    "socket.connection.setup.timeout.max.ms",
    "socket.connection.setup.timeout.ms",
];

/// Options of ZooKeeper mode, in addition to those that start with `zookeeper.`.
const ZOOKEEPER_ONLY: &[&str] = &[
    "controlled.shutdown.max.retries",
    "controlled.shutdown.retry.backoff.ms",
    "inter.broker.protocol.version",
    "leader.imbalance.per.broker.percentage",
];

impl KraftRelease {
    /// Returns the nodes that read `option`, a name from the table of `BrokerConfig` or `QuorumConfig`.
    pub fn reader(self, option: &str) -> Reader {
        let rules = self.rules();
        match option {
            // With eligible leader replicas, the first active controller writes its own value as the cluster-wide
            // dynamic default, which overrides every broker's file (`ActivationRecordsGenerator.recordsForEmptyLog`).
            "min.insync.replicas" if rules.eligible_replicas => Reader::Controllers,
            "unclean.leader.election.enable" if !rules.unclean_elections => Reader::Nobody,
            "log.dir.failure.timeout.ms" if !rules.log_dir_failure_deadline => Reader::Nobody,
            _ if option.starts_with("zookeeper.") || ZOOKEEPER_ONLY.contains(&option) => Reader::Nobody,
            _ if CONTROLLERS.contains(&option) => Reader::Controllers,
            _ if EVERY_NODE.contains(&option) => Reader::EveryNode,
            _ => Reader::Brokers,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kafka::config::BrokerConfig;
    use crate::kafka::kraft::config::QuorumConfig;

    #[test]
    fn every_listed_option_exists() {
        let known: Vec<_> = BrokerConfig::table().into_iter().chain(QuorumConfig::table()).map(|it| it.name).collect();
        for option in [CONTROLLERS, EVERY_NODE, ZOOKEEPER_ONLY].concat() {
            assert!(known.contains(&option), "{option}");
        }
    }

    #[test]
    fn the_reader_of_an_option_follows_the_release() {
        let reader = |release, option| KraftRelease::parse(release).unwrap().reader(option);
        assert_eq!(reader("4.0", "min.insync.replicas"), Reader::Brokers);
        assert_eq!(reader("4.1.0", "min.insync.replicas"), Reader::Controllers);
        assert_eq!(reader("3.8", "unclean.leader.election.enable"), Reader::Nobody);
        assert_eq!(reader("3.9.0", "unclean.leader.election.enable"), Reader::Controllers);
    }
}

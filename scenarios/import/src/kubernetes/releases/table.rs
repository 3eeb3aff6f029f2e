//! The releases of Strimzi and of the charts that the importers were checked against, and what differs between them.
//!
//! To check a newer release, compare the source of each change at its tag, and then extend [`Product::checked`] and
//! [`Product::kafka`]. A test keeps the table in `docs/reference/importers.md` equal to this one.

use super::Version;

/// An operator or a chart whose behaviour depends on its release.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Product {
    Strimzi,
    Bitnami,
}

impl Product {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Strimzi => "Strimzi",
            Self::Bitnami => "Bitnami's chart",
        }
    }

    /// Returns the first and the last release that was checked.
    pub(super) const fn checked(self) -> (Version, Version) {
        match self {
            Self::Strimzi => ([0, 17, 0], [1, 2, u32::MAX]),
            Self::Bitnami => ([9, 0, 0], [32, 4, u32::MAX]),
        }
    }

    /// Returns the Kafka versions of each release. An entry applies until the next one.
    pub(super) const fn kafka(self) -> &'static [Shipped] {
        match self {
            Self::Strimzi => STRIMZI_KAFKA,
            Self::Bitnami => BITNAMI_KAFKA,
        }
    }
}

/// The Kafka versions that a release runs.
pub(super) struct Shipped {
    pub(super) since: Version,
    /// Its oldest series.
    pub(super) oldest: &'static str,
    /// Its default version, which is in its newest series.
    pub(super) default: &'static str,
}

const fn ships(since: Version, oldest: &'static str, default: &'static str) -> Shipped {
    Shipped { since, oldest, default }
}

/// From `kafka-versions.yaml` at each tag.
const STRIMZI_KAFKA: &[Shipped] = &[
    ships([0, 17, 0], "2.3", "2.4.0"),
    ships([0, 18, 0], "2.4", "2.5.0"),
    ships([0, 20, 0], "2.5", "2.6.0"),
    ships([0, 21, 0], "2.5", "2.7.0"),
    ships([0, 23, 0], "2.6", "2.8.0"),
    ships([0, 24, 0], "2.7", "2.8.0"),
    ships([0, 26, 0], "2.8", "3.0.0"),
    ships([0, 28, 0], "3.0", "3.1.0"),
    ships([0, 29, 0], "3.0", "3.2.0"),
    ships([0, 30, 0], "3.1", "3.2.0"),
    ships([0, 31, 0], "3.1", "3.2.1"),
    ships([0, 31, 1], "3.1", "3.2.3"),
    ships([0, 32, 0], "3.2", "3.3.1"),
    ships([0, 33, 0], "3.2", "3.3.2"),
    ships([0, 33, 2], "3.2", "3.4.0"),
    ships([0, 34, 0], "3.3", "3.4.0"),
    ships([0, 36, 0], "3.4", "3.5.0"),
    ships([0, 36, 1], "3.4", "3.5.1"),
    ships([0, 38, 0], "3.5", "3.6.0"),
    ships([0, 39, 0], "3.5", "3.6.1"),
    ships([0, 40, 0], "3.6", "3.7.0"),
    ships([0, 42, 0], "3.6", "3.7.1"),
    ships([0, 43, 0], "3.7", "3.8.0"),
    ships([0, 45, 0], "3.8", "3.9.0"),
    ships([0, 45, 1], "3.8", "3.9.1"),
    ships([0, 45, 2], "3.8", "3.9.2"),
    ships([0, 46, 0], "3.9", "4.0.0"),
    ships([0, 48, 0], "4.0", "4.1.0"),
    ships([0, 49, 0], "4.0", "4.1.1"),
    ships([0, 51, 0], "4.1", "4.2.0"),
    ships([1, 1, 0], "4.2", "4.3.0"),
    ships([1, 2, 0], "4.2", "4.3.1"),
];

/// From `appVersion` in `Chart.yaml` at each tag.
const BITNAMI_KAFKA: &[Shipped] = &[
    ships([9, 0, 0], "2.4", "2.4"),
    ships([10, 2, 2], "2.5", "2.5"),
    ships([11, 7, 3], "2.6", "2.6"),
    ships([12, 4, 1], "2.7", "2.7"),
    ships([12, 17, 4], "2.8", "2.8"),
    ships([15, 0, 0], "3.0", "3.0"),
    ships([15, 0, 1], "3.1", "3.1"),
    ships([17, 0, 0], "3.2", "3.2"),
    ships([19, 0, 0], "3.3", "3.3"),
    ships([20, 1, 0], "3.4", "3.4"),
    ships([23, 0, 0], "3.5", "3.5"),
    ships([26, 0, 0], "3.6", "3.6"),
    ships([27, 0, 0], "3.7", "3.7"),
    ships([30, 0, 0], "3.8", "3.8"),
    ships([31, 0, 0], "3.9", "3.9"),
    ships([32, 0, 0], "4.0", "4.0"),
];

/// A change that affects an import.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Change {
    pub(super) product: Product,
    /// The first release that has it.
    pub(crate) since: Version,
    /// The behaviour from then on, as a clause.
    pub(super) what: &'static str,
}

/// Defines each change, and for the manual's test a list of all, each with the file or class that shows it.
macro_rules! changes {
    ($($name:ident: $product:ident $since:expr, $what:literal, $source:literal;)*) => {
        $(pub(crate) const $name: Change = Change { product: Product::$product, since: $since, what: $what };)*
        #[cfg(test)]
        pub(super) const CHANGES: &[(Change, &str)] = &[$(($name, $source)),*];
    };
}

changes! {
    API_V1BETA2: Strimzi [0, 22, 0], "the API `v1beta2` exists", "CHANGELOG.md";
    NO_API_V1BETA1: Strimzi [0, 23, 0], "the APIs `v1alpha1` and `v1beta1` are gone", "CHANGELOG.md";
    RESERVES_CONTROLLER: Strimzi [0, 29, 0], "most `controller.*` properties are forbidden", "KafkaClusterSpec";
    NO_ZOOKEEPER: Strimzi [0, 46, 0], "ZooKeeper mode is gone", "CHANGELOG.md";
    ALLOWS_SESSIONS: Strimzi [0, 48, 0],
        "`broker.session.timeout.ms`, `broker.heartbeat.interval.ms` and `controller.socket.timeout.ms` are allowed",
        "KafkaClusterSpec";
    NO_ANNOTATIONS: Strimzi [0, 48, 0], "node pools need no annotation `strimzi.io/node-pools`", "CHANGELOG.md";
    API_V1: Strimzi [0, 49, 0], "the API `v1` exists", "CHANGELOG.md";
    NO_RACK_SPREAD: Strimzi [0, 49, 0], "`rack` adds no rule that spreads the pods", "KafkaCluster";
    MERGES_TEMPLATES: Strimzi [0, 49, 0],
        "a pool with a `template` but no `template.pod` inherits the cluster's", "KafkaPool";
    CONNECTOR_WINS: Strimzi [0, 49, 0],
        "a connector's `config` overrides the addresses of a mirror's clusters", "KafkaMirrorMaker2Connectors";
    NO_API_V1BETA2: Strimzi [1, 0, 0], "the API `v1beta2` is gone", "CHANGELOG.md";
    RACK_TYPES: Strimzi [1, 0, 0], "`rack` may name an environment variable", "KafkaBrokerConfigurationBuilder";
    RESERVES_CORDONS: Strimzi [1, 2, 0], "`cordoned.log.dirs` is forbidden", "KafkaClusterSpec";

    CUSTOM_PROBE_WINS: Bitnami [18, 4, 4], "a custom probe replaces an enabled one", "statefulset.yaml";
    RACK_ASSIGNMENT: Bitnami [19, 1, 0], "`brokerRackAssignment` sets the rack", "scripts-configmap.yaml";
    KRAFT_BY_DEFAULT: Bitnami [22, 0, 0], "KRaft is the default mode, and `minId` replaces `minBrokerId`", "values.yaml";
    SECTIONS: Bitnami [24, 0, 0],
        "`controller`, `broker` and `extraConfig` replace `replicaCount`, `brokerRackAssignment` and the values for \
         single properties, and the internal topics have Kafka's replication factors instead of 1",
        "broker/configmap.yaml";
    SECRET_CONFIG: Bitnami [25, 1, 6], "`secretConfig` is appended to the properties", "scripts-configmap.yaml";
    MIN_READY: Bitnami [26, 3, 0], "`minReadySeconds` exists", "broker/statefulset.yaml";
    PGREP: Bitnami [28, 2, 6], "the liveness probe only looks for the process", "broker/statefulset.yaml";
    RACK_ASSIGNMENT_AGAIN: Bitnami [29, 1, 0], "`brokerRackAssignment` sets the rack again", "scripts-configmap.yaml";
    EXTRA_YAML: Bitnami [29, 2, 0], "`extraConfigYaml` overrides `extraConfig`", "broker/configmap.yaml";
    KRAFT_ONLY: Bitnami [32, 0, 0],
        "ZooKeeper mode is gone, `overrideConfiguration` replaces `extraConfig` and `extraConfigYaml`, and \
         `brokerRackAwareness` replaces `brokerRackAssignment`",
        "broker/configmap.yaml";
    TOPOLOGY_KEY: Bitnami [32, 2, 0], "`topologyKey` applies to the anti-affinity preset", "broker/statefulset.yaml";
}

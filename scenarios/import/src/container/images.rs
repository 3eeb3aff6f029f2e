//! Well-known container images: the versions they contain and how they configure the process.

use faultline_types::kafka::release::KafkaRelease;
use faultline_types::zk::release::ZooKeeperRelease;

use crate::AnyKafka;
use crate::properties::release::Named;
use crate::setup::paths;

/// Confluent Platform versions, each with its Kafka version.
const CONFLUENT: &[(&str, &str)] = &[
    ("2.0", "0.9.0"),
    ("3.0", "0.10.0"),
    ("3.1", "0.10.1"),
    ("3.2", "0.10.2"),
    ("3.3", "0.11.0"),
    ("4.0", "1.0"),
    ("4.1", "1.1"),
    ("5.0", "2.0"),
    ("5.1", "2.1"),
    ("5.2", "2.2"),
    ("5.3", "2.3"),
    ("5.4", "2.4"),
    ("5.5", "2.5"),
    ("6.0", "2.6"),
    ("6.1", "2.7"),
    ("6.2", "2.8"),
    ("7.0", "3.0"),
    ("7.1", "3.1"),
    ("7.2", "3.2"),
    ("7.3", "3.3"),
    ("7.4", "3.4"),
    ("7.5", "3.5"),
    ("7.6", "3.6"),
    ("7.7", "3.7"),
    ("7.8", "3.8"),
    ("7.9", "3.9"),
    ("8.0", "4.0"),
    ("8.1", "4.1"),
    ("8.2", "4.2"),
];

/// Debezium image versions, with the Kafka and ZooKeeper versions from their Dockerfiles. There is no ZooKeeper from
/// 3.2 on.
const DEBEZIUM: &[(&str, &str, &str)] = &[
    ("0.1", "0.9.0.1", "3.4.6"),
    ("0.2", "0.9.0.1", "3.4.6"),
    ("0.3", "0.10.0.1", "3.4.8"),
    ("0.4", "0.10.1.1", "3.4.8"),
    ("0.5", "0.10.2.0", "3.4.9"),
    ("0.6", "0.11.0.1", "3.4.10"),
    ("0.7", "1.0.0", "3.4.10"),
    ("0.8", "1.1.0", "3.4.10"),
    ("0.9", "2.2.0", "3.4.13"),
    ("0.10", "2.3.0", "3.4.14"),
    ("1.0", "2.4.0", "3.5.6"),
    ("1.1", "2.4.0", "3.5.6"),
    ("1.2", "2.5.0", "3.5.7"),
    ("1.3", "2.6.0", "3.5.8"),
    ("1.4", "2.6.1", "3.5.8"),
    ("1.5", "2.7.0", "3.5.8"),
    ("1.6", "2.7.1", "3.5.9"),
    ("1.7", "2.8.1", "3.5.9"),
    ("1.8", "3.0.0", "3.5.9"),
    ("1.9", "3.2.0", "3.6.3"),
    ("2.0", "3.3.1", "3.6.3"),
    ("2.1", "3.3.1", "3.6.3"),
    ("2.2", "3.4.0", "3.6.3"),
    ("2.3", "3.4.0", "3.6.3"),
    ("2.4", "3.5.1", "3.6.4"),
    ("2.5", "3.6.1", "3.8.3"),
    ("2.6", "3.7.0", "3.8.3"),
    ("2.7", "3.7.0", "3.8.3"),
    ("3.0", "3.9.0", "3.8.4"),
    ("3.1", "3.9.0", "3.8.4"),
    ("3.2", "4.0.0", ""),
    ("3.3", "4.1.0", ""),
    ("3.4", "4.1.1", ""),
    ("3.5", "4.2.0", ""),
    ("3.6", "4.3.0", ""),
    ("3.7", "4.3.0", ""),
];

/// Images that run both a broker and a ZooKeeper server, according to their Dockerfiles.
const ALL_IN_ONE: &[(&str, &str)] = &[
    ("spotify", "kafka"),
    ("landoop", "fast-data-dev"),
    ("lensesio", "fast-data-dev"),
    ("lensesio", "box"),
    ("johnnypark", "kafka-zookeeper"),
    ("harisekhon", "kafka"),
    ("blacktop", "kafka"),
    ("obsidiandynamics", "kafka"),
];

/// An image reference, such as `docker.io/confluentinc/cp-kafka:7.3.2`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Image(String);

impl Image {
    pub(crate) fn new(name: String) -> Self {
        Self(name)
    }

    /// Returns the name without registry, owner and tag.
    pub(crate) fn program(&self) -> &str {
        let name = self.0.rsplit('/').next().unwrap_or_default();
        name.split([':', '@']).next().unwrap_or_default()
    }

    fn tag(&self) -> &str {
        let without_digest = self.0.split('@').next().unwrap_or_default();
        without_digest.rsplit('/').next().and_then(|name| name.split_once(':')).map_or("", |(_, tag)| tag)
    }

    fn is_of(&self, owner: &str) -> bool {
        self.0.rsplit('/').nth(1).is_some_and(|name| name.starts_with(owner))
    }

    /// Whether the image runs a broker by default.
    pub(crate) fn is_kafka(&self) -> bool {
        matches!(self.program(), "kafka" | "cp-kafka" | "cp-server" | "cp-enterprise-kafka")
    }

    pub(super) fn is_confluent_server(&self) -> bool {
        self.program() == "cp-server"
    }

    /// Whether the image also runs a ZooKeeper server.
    pub(crate) fn has_zookeeper(&self) -> bool {
        ALL_IN_ONE.iter().any(|(owner, program)| self.is_of(owner) && self.program() == *program)
    }

    /// Whether the image runs a complete cluster.
    pub(crate) fn is_whole(&self) -> bool {
        self.has_zookeeper() || self.is_of("confluentinc") && self.program() == "confluent-local"
    }

    /// Whether it is the official Apache Kafka image, which has no ZooKeeper mode.
    pub(crate) fn is_apache_kafka(&self) -> bool {
        self.is_of("apache") && matches!(self.program(), "kafka" | "kafka-native")
    }

    /// Whether the image runs a ZooKeeper server by default.
    pub(crate) fn is_zookeeper(&self) -> bool {
        matches!(self.program(), "zookeeper" | "cp-zookeeper")
    }

    /// Whether it is a Confluent image, which regenerates its configuration from the environment at each start.
    pub(crate) fn is_confluent(&self) -> bool {
        self.program().starts_with("cp-")
    }

    /// Whether it is a custom image, whose configuration paths are known only from the imported files.
    pub(crate) fn is_own(&self) -> bool {
        let makers = ["confluentinc", "bitnami", "wurstmeister", "apache", "debezium", "strimzi"];
        let is_official = self.is_zookeeper() && !self.0.contains('/');
        !is_official && !makers.iter().any(|maker| self.is_of(maker))
    }

    /// Whether the image applies variables on top of an existing configuration file.
    pub(crate) fn merges(&self) -> bool {
        self.is_of("wurstmeister") || self.is_of("debezium")
    }

    /// Returns the image's entry point, followed by the files with which it turns variables into settings.
    pub(super) fn scripts(&self) -> &'static [&'static str] {
        if self.is_confluent() {
            &[
                "/etc/confluent/docker/run",
                "/etc/confluent/docker/configure",
                "/etc/confluent/docker/launch",
                "/etc/confluent/docker/kafka.properties.template",
            ]
        } else if self.is_apache_kafka() {
            &[
                "/etc/kafka/docker/run",
                "/etc/kafka/docker/configureDefaults",
                "/etc/kafka/docker/configure",
                "/etc/kafka/docker/launch",
            ]
        } else if self.is_of("bitnami") {
            &[
                "/opt/bitnami/scripts/kafka/entrypoint.sh",
                "/opt/bitnami/scripts/kafka/setup.sh",
                "/opt/bitnami/scripts/kafka/run.sh",
                "/opt/bitnami/scripts/kafka-env.sh",
                "/opt/bitnami/scripts/libkafka.sh",
                "/entrypoint.sh",
                "/run.sh",
            ]
        } else if self.is_of("wurstmeister") {
            &["/usr/bin/start-kafka.sh"]
        } else if self.is_of("debezium") {
            &["/docker-entrypoint.sh"]
        } else {
            &[]
        }
    }

    /// Whether the entry point that `argv` starts may take the server's settings from the file at `path`.
    pub(super) fn reads(&self, path: &str, argv: &[String]) -> bool {
        if self.is_confluent() {
            // `run` generates the file from its template, and `launch` uses it as it is.
            let is_launch = argv.first().is_some_and(|program| program.ends_with("/launch"));
            let (dir, end) = if is_launch { ("/etc/kafka/", "") } else { ("/etc/confluent/docker/", ".template") };
            return ["kafka", "zookeeper"].iter().any(|name| path == format!("{dir}{name}.properties{end}"));
        }

        let dirs: &[&str] = if self.is_apache_kafka() {
            &["/mnt/shared/config/", "/etc/kafka/docker/"]
        } else if self.is_own() || !path.starts_with('/') {
            &[""]
        } else {
            &["/conf/", "/config/"]
        };
        let is_named = [".properties", ".cfg"].iter().any(|end| path.ends_with(end)) && paths::is_configuration(path);
        is_named && dirs.iter().any(|dir| path.contains(dir))
    }

    /// Returns the image's default ZooKeeper settings.
    pub(super) fn server_defaults(&self) -> &'static [(&'static str, &'static str)] {
        match self.program() {
            "cp-zookeeper" => &[("initLimit", "10"), ("syncLimit", "5")],
            // The file that Kafka ships sets no limits.
            program if program.contains("kafka") => &[],
            // The official `zookeeper` image, which has no owner in its name, uses the defaults of the last arm.
            _ if self.0.is_empty() || self.0.contains('/') && !self.is_of("library") => {
                &[("tickTime", "2000"), ("initLimit", "10"), ("syncLimit", "5")]
            }
            _ => &[("tickTime", "2000"), ("initLimit", "5"), ("syncLimit", "2")],
        }
    }

    /// Returns the Kafka version, if the tag identifies it.
    pub(crate) fn kafka(&self) -> Option<Named> {
        if self.program() == "zookeeper" {
            return None;
        }

        // `confluent-local` uses the same tags as Confluent's other images.
        if self.is_confluent() || self.is_of("confluentinc") {
            let (line, release) = CONFLUENT.iter().find(|(line, _)| self.is_line(line))?;
            // Confluent's patch number usually matches Kafka's.
            let patch = self.tag()[line.len()..].split('-').next().unwrap_or_default();
            let exact = format!("{release}{patch}");
            return Named::parse(if AnyKafka::parse(&exact).is_ok() { &exact } else { release });
        }

        if self.is_of("debezium") {
            return Named::parse(DEBEZIUM.iter().find(|(line, ..)| self.is_line(line))?.1);
        }

        // `3.6.1-debian-11-r0`, or after the version of Scala or Strimzi: `2.13-2.8.1`, `0.45.0-kafka-3.8.1`.
        let after_name = self.tag().rsplit_once("kafka-").map(|(_, rest)| rest);
        let tag = after_name.filter(|rest| rest.starts_with(|c: char| c.is_ascii_digit())).unwrap_or(self.tag());
        let parts: Vec<&str> = tag.split(['-', '_']).collect();
        let scala = parts.first().is_some_and(|first| matches!(*first, "2.10" | "2.11" | "2.12" | "2.13"));
        Named::parse(parts.get(usize::from(scala && parts.len() > 1))?.trim_start_matches('v'))
    }

    /// Returns the ZooKeeper version, if the tag identifies it.
    pub(crate) fn zookeeper(&self) -> Option<ZooKeeperRelease> {
        if self.is_confluent() || self.program().contains("kafka") {
            return self.kafka()?.release.with_zookeeper().map(KafkaRelease::zookeeper);
        }
        if !self.is_zookeeper() {
            return None;
        }
        let named = if self.is_of("debezium") {
            DEBEZIUM.iter().find(|(line, ..)| self.is_line(line))?.2
        } else {
            self.tag().split('-').next()?
        };
        ZooKeeperRelease::parse(named).ok()
    }

    /// Whether the tag belongs to a series such as `7.3`: `7.3`, `7.3.2` or `7.3.2-ubi8`.
    fn is_line(&self, line: &str) -> bool {
        self.tag().strip_prefix(line).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '-']))
    }
}

#[test]
fn a_tag_identifies_the_versions() {
    let table = [
        ("confluentinc/cp-kafka:7.3.2", "3.3.2", "3.6.3"),
        ("confluentinc/cp-zookeeper:5.5.1-ubi8", "2.5.1", "3.5.8"),
        ("confluentinc/cp-kafka:3.0.1", "0.11.0.0", "3.4.10"),
        ("confluentinc/cp-kafka:latest", "", ""),
        ("confluentinc/confluent-local:7.7.0", "3.7.0", ""),
        ("quay.io/debezium/kafka:2.1", "3.3.1", "3.6.3"),
        ("debezium/zookeeper:0.10", "", "3.4.14"),
        ("quay.io/debezium/kafka:3.3.1.Final", "4.1.0", ""),
        ("apache/kafka:4.9.0", "4.4.0", ""),
        ("wurstmeister/kafka:2.13-2.8.1", "2.8.1", "3.5.9"),
        ("quay.io/strimzi/kafka:0.45.0-kafka-3.8.1", "3.8.1", "3.8.4"),
        ("docker.io/bitnami/kafka:3.6.1-debian-11-r0", "3.6.1", "3.8.3"),
        ("solsson/kafka:2.5.1-kafka-server-start@sha256:e4ba", "2.5.1", "3.5.8"),
        ("confluentinc/cp-kafka:5.5.1@sha256:e4ba", "2.5.1", "3.5.8"),
        ("ubuntu/kafka:3.6-22.04_edge", "3.6.2", "3.8.4"),
        ("own/kafka:2.12_2.8.1", "2.8.1", "3.5.9"),
        ("zookeeper:3.4.9", "", "3.4.9"),
        ("localhost:5000/kafka", "", ""),
        ("kafka:4.0.0", "4.0.0", ""),
        ("confluentinc/cp-kafka:8.1.0", "4.1.0", ""),
        ("confluentinc/cp-kafka:7.4.9", "3.4.1", "3.6.4"),
    ];
    for (name, kafka, zookeeper) in table {
        let image = Image::new(name.to_owned());
        let found = [image.kafka().map(|named| named.release.to_string()), image.zookeeper().map(|r| r.to_string())];
        assert_eq!(found.map(Option::unwrap_or_default), [kafka, zookeeper], "{name}");
    }
}

//! The flags that name the user's configuration files.

mod choose;
mod files;
mod live;
mod origin;
mod paths;
mod reassignment;
mod topics;

use std::path::PathBuf;

use clap::Args;
use faultline_import::{Answers, AnyKafka, MOST_PARTITIONS, Sites, Version};
use faultline_scenario::units::{parse_span, show_span};
use faultline_types::time::Span;
use faultline_types::zk::release::ZooKeeperRelease;

pub(crate) use self::choose::Chosen;
pub(crate) use self::files::{forget_files, last_files};
pub(crate) use self::paths::{EXCLUDE, expand, expand_exclusion};
pub(crate) use self::reassignment::Reassignment;
use super::experiment::ExperimentArgs;
use super::invocation::Invocation;
use crate::input::render;

/// The user's configuration files, and values that the files do not specify.
#[derive(Clone, Debug, Default, Args)]
#[command(next_help_heading = "Your own cluster", arg = render::offline_flag().help_heading("Your own cluster"))]
#[command(arg = paths::exclude_flag())]
pub struct ClusterArgs {
    /// Your cluster's files or repository, as paths or patterns; `-` is standard input. The format is detected from the content: `server.properties`,
    /// `zoo.cfg`, docker-compose, Strimzi, Confluent for Kubernetes, Event Streams, Helm, Kustomize, Terraform with Amazon
    /// MSK, an Ansible inventory with templates or a playbook, Kubernetes StatefulSets, or server set-up scripts.
    /// Topics come from the output of `kafka-topics --describe` or from `KafkaTopic` resources; without other files,
    /// they replace the topics of the scenario.
    #[arg(long, value_name = "FILE", num_args = 1..)]
    pub cluster: Vec<String>,
    /// Broker `server.properties` files, as paths or patterns. Pass one file per broker, or one for all brokers.
    #[arg(long, value_name = "FILE", num_args = 1.., hide = true)]
    pub server_properties: Vec<String>,
    /// ZooKeeper `zoo.cfg` files, one per server or one for all.
    #[arg(long, value_name = "FILE", num_args = 1.., requires = "server_properties", hide = true)]
    pub zoo_cfg: Vec<String>,
    /// MirrorMaker's `connect-mirror-maker.properties`, which defines the clusters and replication flows. If you also
    /// pass broker files, they are matched to those clusters by each cluster's `bootstrap.servers`.
    #[arg(long, value_name = "FILE")]
    pub mm2_properties: Option<PathBuf>,
    /// Number of brokers, if it differs from the number of files.
    #[arg(long, value_name = "N")]
    pub brokers: Option<u16>,
    /// Kafka version to simulate, with its defaults and known bugs. The value `fixed` selects an idealised version
    /// without known bugs.
    #[arg(long, value_name = "RELEASE", value_parser = kafka_version)]
    pub kafka_version: Option<Version<AnyKafka>>,
    /// ZooKeeper version to simulate, with its defaults and known bugs. The value `fixed` selects an idealised version
    /// without known bugs.
    #[arg(long, value_name = "RELEASE", value_parser = zookeeper_version)]
    pub zookeeper_version: Option<Version<ZooKeeperRelease>>,
    /// Replicas per partition. Default: that of each imported topic, or else `default.replication.factor`.
    #[arg(long, value_name = "N")]
    pub replication_factor: Option<u16>,
    /// Most partitions to import from your topics. Beyond it, the largest topics get fewer partitions. Default: 1000.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=i64::from(MOST_PARTITIONS)))]
    pub max_partitions: Option<u16>,
    /// Grouping of machines into sites (data centres or availability zones): by `rack` (the default), `host` or
    /// `subnet`. A number, such as 2, spreads the machines over that many sites.
    #[arg(long, value_name = "WHAT", value_parser = Sites::parse)]
    pub sites: Option<Sites>,
    /// One-way latency between any two sites. Default: 1ms between availability zones of one region, otherwise 15ms.
    #[arg(long, value_name = "SPAN", value_parser = span)]
    pub wan: Option<Span>,
    /// Time that a restarted broker takes to start: one value, or a range. Default: 10s..20s.
    #[arg(long, value_name = "SPAN[..SPAN]", value_parser = faultline_import::parse_start_up)]
    pub broker_start_up: Option<(Span, Span)>,
    /// Flags that apply when another tool's experiment is given instead of a scenario.
    #[command(flatten)]
    pub onto: ExperimentArgs,
}

fn kafka_version(text: &str) -> Result<Version<AnyKafka>, String> {
    Version::parse(text, AnyKafka::parse)
}

fn zookeeper_version(text: &str) -> Result<Version<ZooKeeperRelease>, String> {
    Version::parse(text, ZooKeeperRelease::parse)
}

fn span(text: &str) -> Result<Span, String> {
    parse_span(text).ok_or_else(|| "expected a number with a unit, such as 15ms".to_owned())
}

impl ClusterArgs {
    /// Returns whether any flag about the user's own cluster was given.
    pub(crate) fn is_given(&self, invocation: &Invocation) -> bool {
        !self.words(invocation).is_empty()
    }

    /// Returns whether any flag was given that does more than choose a version.
    pub(crate) fn is_given_beyond_versions(&self, invocation: &Invocation) -> bool {
        Self { kafka_version: None, zookeeper_version: None, ..self.clone() }.is_given(invocation)
    }

    fn answers(&self) -> Answers {
        Answers {
            brokers: self.brokers,
            kafka: self.kafka_version,
            zookeeper: self.zookeeper_version,
            replication_factor: self.replication_factor,
            sites: self.sites.unwrap_or_default(),
            wan_delay: self.wan,
            broker_start_up: self.broker_start_up,
            max_partitions: self.max_partitions,
        }
    }

    /// Returns the flags as typed.
    fn words(&self, invocation: &Invocation) -> Vec<String> {
        let Self { cluster, server_properties, zoo_cfg, .. } = self;
        let mut words = Vec::new();
        for (flag, values) in
            [("--cluster", cluster), ("--server-properties", server_properties), ("--zoo-cfg", zoo_cfg)]
        {
            words.extend(values.iter().flat_map(|value| [flag.to_owned(), value.clone()]));
        }
        if !cluster.is_empty() && invocation.is_offline {
            words.push(format!("--{}", render::OFFLINE));
        }
        if !cluster.is_empty() {
            words.extend(invocation.excluded.iter().cloned().flat_map(|path| [format!("--{EXCLUDE}"), path]));
        }
        let mirror_maker = self.mm2_properties.iter().map(|path| path.display().to_string());
        words.extend(mirror_maker.flat_map(|path| ["--mm2-properties".to_owned(), path]));
        let answers = [
            ("--brokers", self.brokers.map(|count| count.to_string())),
            ("--kafka-version", self.kafka_version.map(|version| version.to_string())),
            ("--zookeeper-version", self.zookeeper_version.map(|version| version.to_string())),
            ("--replication-factor", self.replication_factor.map(|factor| factor.to_string())),
            ("--max-partitions", self.max_partitions.map(|count| count.to_string())),
            ("--sites", self.sites.map(|sites| sites.to_string())),
            ("--wan", self.wan.map(show_span)),
            (
                "--broker-start-up",
                self.broker_start_up.map(|(low, high)| format!("{}..{}", show_span(low), show_span(high))),
            ),
        ];
        words.extend(answers.into_iter().filter_map(|(flag, value)| Some([flag.to_owned(), value?])).flatten());
        words.extend(self.onto.words());
        words
    }
}

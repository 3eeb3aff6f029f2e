//! What files leave open, answered by whoever imports them.

use std::fmt;

use faultline_scenario::cluster::FIXED;
use faultline_types::kafka::kraft::rules::KraftRelease;
use faultline_types::kafka::release::KafkaRelease;
use faultline_types::time::Span;
use faultline_types::zk::release::ZooKeeperRelease;

/// Answers to what the files leave open. The default leaves it to assumptions, each of which is told.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answers {
    /// How many brokers there are: further ones have the settings of the last file.
    pub brokers: Option<u16>,
    /// What runs on the brokers.
    pub kafka: Option<Version<AnyKafka>>,
    /// What runs on the ZooKeeper servers.
    pub zookeeper: Option<Version<ZooKeeperRelease>>,
    /// Replicas of each partition.
    pub replication_factor: Option<u16>,
    /// What makes a site.
    pub sites: Sites,
    /// One-way delay between sites.
    pub wan_delay: Option<Span>,
    /// Shortest and longest time that a restarted broker takes to start.
    pub broker_start_up: Option<(Span, Span)>,
}

/// A release of Kafka, whose mode the files decide on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnyKafka {
    /// One that is known in ZooKeeper mode only.
    ZooKeeper(KafkaRelease),
    /// One that is known in both.
    Either(KafkaRelease, KraftRelease),
    /// One that has KRaft mode only.
    Kraft(KraftRelease),
}

impl AnyKafka {
    /// The release of that name; `3.9` is the last one of its line.
    ///
    /// # Errors
    /// A phrase that says what would be valid.
    pub fn parse(text: &str) -> Result<Self, String> {
        match (KafkaRelease::parse(text), KraftRelease::parse(text)) {
            (Ok(release), Err(_)) => Ok(Self::ZooKeeper(release)),
            (Ok(old), Ok(new)) => Ok(Self::Either(old, new)),
            (Err(_), Ok(release)) => Ok(Self::Kraft(release)),
            (Err(_), Err(_)) => Err("a release of Kafka from 0.11.0 to 4.4, such as 2.8 or 4.4.0".to_owned()),
        }
    }

    /// It in ZooKeeper mode, if it has that.
    pub fn with_zookeeper(self) -> Option<KafkaRelease> {
        match self {
            Self::ZooKeeper(release) | Self::Either(release, _) => Some(release),
            Self::Kraft(_) => None,
        }
    }

    /// It in KRaft mode, if that is known of it.
    pub fn in_kraft(self) -> Option<KraftRelease> {
        match self {
            Self::Kraft(release) | Self::Either(_, release) => Some(release),
            Self::ZooKeeper(_) => None,
        }
    }
}

impl fmt::Display for AnyKafka {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ZooKeeper(release) | Self::Either(release, _) => release.fmt(f),
            Self::Kraft(release) => release.fmt(f),
        }
    }
}

/// What runs: a release with its defaults and its known defects, or the last one with every known defect repaired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Version<R> {
    /// That release.
    Release(R),
    /// `fixed`.
    Fixed,
}

impl<R: Copy> Version<R> {
    /// Reads `fixed`, or a release as `release` reads it.
    ///
    /// # Errors
    /// A phrase that says what would be valid.
    pub fn parse(text: &str, release: impl Fn(&str) -> Result<R, String>) -> Result<Self, String> {
        if text == FIXED {
            return Ok(Self::Fixed);
        }
        release(text).map(Self::Release).map_err(|valid| format!("expected {valid}, or {FIXED}"))
    }

    /// The release, if it is one.
    pub fn release(self) -> Option<R> {
        if let Self::Release(release) = self { Some(release) } else { None }
    }
}

impl Version<AnyKafka> {
    /// The same in the mode that `mode` looks for; nothing if the release is not known in it.
    pub(super) fn in_mode<R>(self, mode: impl Fn(AnyKafka) -> Option<R>) -> Option<Version<R>> {
        match self {
            Self::Release(release) => mode(release).map(Version::Release),
            Self::Fixed => Some(Version::Fixed),
        }
    }
}

impl<R: fmt::Display> fmt::Display for Version<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Release(release) => release.fmt(f),
            Self::Fixed => f.write_str(FIXED),
        }
    }
}

/// What makes a site of some machines.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sites {
    /// `broker.rack`; one site if no broker has any.
    #[default]
    Rack,
    /// Each machine is a site of its own.
    Host,
    /// The first 24 bits of the machine's address.
    Subnet,
    /// So many sites, over which brokers and servers are spread evenly in their order.
    Spread(u16),
}

impl Sites {
    /// Reads `rack`, `host`, `subnet` or a number.
    ///
    /// # Errors
    /// A phrase that says what would be valid.
    pub fn parse(text: &str) -> Result<Self, String> {
        match text {
            "rack" => Ok(Self::Rack),
            "host" => Ok(Self::Host),
            "subnet" => Ok(Self::Subnet),
            _ => match text.parse() {
                Ok(sites @ 1..=100) => Ok(Self::Spread(sites)),
                _ => Err("expected rack, host, subnet, or a number of sites from 1 to 100".to_owned()),
            },
        }
    }
}

impl fmt::Display for Sites {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Rack => f.write_str("rack"),
            Self::Host => f.write_str("host"),
            Self::Subnet => f.write_str("subnet"),
            Self::Spread(sites) => sites.fmt(f),
        }
    }
}

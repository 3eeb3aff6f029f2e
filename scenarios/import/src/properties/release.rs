//! Maps the Kafka version in a file to the nearest simulated version.

use std::fmt;

use faultline_scenario::NotSimulated;
use faultline_types::kafka::inter_broker_protocol::ProtocolVersion;
use faultline_types::kafka::kraft::rules::KraftRelease;
use faultline_types::kafka::release::{KafkaRelease, STRICT_MIN_ISR};
use faultline_types::options::OptionValue;
use faultline_types::release::Release;

use super::brokers::modelled_protocol;
use super::source::Source;
use crate::{AnyKafka, Findings, Place};

/// A Kafka version that a file specifies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Named {
    /// That version, or the nearest known one.
    pub(crate) release: AnyKafka,
    /// The version as written, if it is not known.
    unknown: Option<String>,
    /// The file and line that specify it, if they are not those of the broker's properties.
    origin: Option<(String, usize)>,
}

impl Named {
    /// Parses a version. Returns `None` for tags such as `latest`. An unknown patch version maps to the latest of its
    /// series. A version outside the known range maps to the newest or the oldest known one.
    pub(crate) fn parse(name: &str) -> Option<Self> {
        if let Ok(release) = AnyKafka::parse(name) {
            return Some(Self { release, unknown: None, origin: None });
        }
        let of_line = || AnyKafka::parse(name.rsplit_once('.')?.0).ok();
        let newest = || {
            let newest = KraftRelease::newest();
            let is_newer = Release::parse(name)? > Release::parse(&newest.to_string())?;
            is_newer.then_some(AnyKafka::Kraft(newest))
        };
        let earlier = || ProtocolVersion::parse(modelled_protocol(name)).ok().map(KafkaRelease::of_protocol);
        let release = of_line().or_else(newest).or_else(|| earlier().map(AnyKafka::ZooKeeper))?;
        Some(Self { release, unknown: Some(name.to_owned()), origin: None })
    }

    /// Records the line that specifies the version.
    pub(crate) fn at(self, file: &str, line: usize) -> Self {
        Self { origin: Some((file.to_owned(), line)), ..self }
    }

    /// Returns the line that specifies the version, or else the end of the broker's properties.
    pub(crate) fn place<'a>(&'a self, broker: &'a Source) -> Place<'a> {
        self.origin.as_ref().map_or_else(|| broker.place(""), |(file, line)| Place { file, line: *line })
    }

    /// Returns the version as the file has it.
    pub(crate) fn written(&self) -> String {
        self.unknown.clone().unwrap_or_else(|| self.release.to_string())
    }

    /// Returns the assumption to report. `release` is this version in the cluster's mode.
    pub(crate) fn remark(&self, release: impl fmt::Display) -> String {
        let unknown = self
            .unknown
            .as_ref()
            .map(|name| format!("; the files specify {name}, which is not known to the simulator"));
        format!("Kafka {release} with its known bugs{}", unknown.unwrap_or_default())
    }
}

/// Whether a release caps `min.insync.replicas` at a partition's replication factor (`Partition.effectiveMinIsr`).
pub(crate) fn caps_min_isr(release: impl fmt::Display) -> bool {
    is_since(release, STRICT_MIN_ISR)
}

/// Whether `release` is `first` or a later one; `false` for the idealised version.
pub(crate) fn is_since(release: impl fmt::Display, first: &str) -> bool {
    Release::parse(&release.to_string()).is_some_and(|release| release.has(first))
}

/// Reports mixed versions. All simulated brokers run the first broker's version.
pub(crate) fn report_mixed_versions(brokers: &[Source], findings: &mut Findings) {
    let mut named = brokers.iter().filter_map(|source| Some((source, source.release.as_ref()?.release)));
    let Some((_, first)) = named.next() else { return };
    if let Some((source, other)) = named.find(|(_, other)| *other != first) {
        findings.assume(
            source.place(""),
            format!("all brokers run the version of the first broker, although this one has {other}"),
        );
        findings
            .unsimulated(source.place(""), NotSimulated::new(format!("{first} and {other}"), "mixed Kafka versions"));
    }
}

#[test]
fn the_nearest_version_replaces_an_unknown_one() {
    let table = [
        ("3.6.1", "3.6.1", false),
        ("4.1", "4.1.2", false),
        ("3.9.7", "3.9.2", true),
        ("4.9.0", "4.4.0", true),
        ("0.10.1.0", "0.11.0.0", true),
    ];
    for (name, expected, is_unknown) in table {
        let named = Named::parse(name).unwrap_or_else(|| panic!("{name}"));
        assert_eq!((named.release.to_string().as_str(), named.unknown.is_some()), (expected, is_unknown), "{name}");
        assert_eq!(named.remark(expected).contains("not known"), is_unknown, "{name}");
    }
    for word in ["latest", "", "dev", "native-cli", "20.04"] {
        assert_eq!(Named::parse(word), None, "{word}");
    }
}

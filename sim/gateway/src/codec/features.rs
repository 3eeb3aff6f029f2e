//! The feature levels that `kafka-features.sh` shows (KIP-584).

use std::ops::RangeInclusive;

use faultline_scenario::cluster::Kafka;
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;
use faultline_types::kafka::kraft::records::Record;
use faultline_types::kafka::transaction::TxnVersion;
use faultline_types::observation::Observation;

pub(super) const METADATA_VERSION: &str = "metadata.version";
const KRAFT_VERSION: &str = "kraft.version";

/// The major and minor version of each release line, and its last level of `metadata.version`.
const METADATA_LEVELS: [(u8, u8, i16); 9] =
    [(3, 6, 14), (3, 7, 19), (3, 8, 20), (3, 9, 21), (4, 0, 25), (4, 1, 27), (4, 2, 29), (4, 3, 30), (4, 4, 33)];

/// A feature of the cluster.
#[derive(Clone, Debug)]
pub(super) struct Feature {
    pub(super) name: &'static str,
    /// The levels that the brokers support.
    pub(super) supported: RangeInclusive<i16>,
    /// The level in effect; 0 if it is off.
    pub(super) finalized: i16,
}

/// The features, as the quorum has committed them.
#[derive(Debug, Default)]
pub(super) struct Features {
    pub(super) all: Vec<Feature>,
    /// Rises with each change.
    pub(super) epoch: i64,
}

/// Returns the release line whose last level of `metadata.version` this is.
pub(super) fn metadata_version(level: i16) -> Option<MetadataVersion> {
    METADATA_LEVELS.into_iter().find(|it| it.2 == level).map(|(major, minor, _)| MetadataVersion { major, minor })
}

fn metadata_level(MetadataVersion { major, minor }: MetadataVersion) -> i16 {
    METADATA_LEVELS.into_iter().rfind(|it| (it.0, it.1) <= (major, minor)).unwrap_or(METADATA_LEVELS[0]).2
}

impl Features {
    /// Returns the features of a new cluster. `has` tells whether it is at least as new as a release.
    pub(super) fn of(kafka: &Kafka, has: impl Fn(&str) -> bool) -> Self {
        let Some(quorum) = kafka.kraft_quorum() else { return Self::default() };
        let rules = kafka.kraft_release().rules();
        let metadata = metadata_level(rules.formatted_version);
        let oldest_metadata = if has("4.0.0") { 7 } else { 1 };
        let transactions = match kafka.transaction_version() {
            TxnVersion::V2 => 2,
            TxnVersion::V1 => kafka.brokers.iter().all(|it| it.config.transaction_version != Some(0)).into(),
        };
        let table = [
            ("eligible.leader.replicas.version", "4.0.0", 0..=1, rules.eligible_replicas.into()),
            ("group.version", "4.0.0", 0..=1, 1),
            (KRAFT_VERSION, "3.9.0", 0..=1, quorum.initial.is_some().into()),
            (METADATA_VERSION, "3.3.0", oldest_metadata..=metadata, metadata),
            ("share.version", "4.1.0", 0..=1, 0),
            ("transaction.version", "4.0.0", 0..=2, transactions),
        ];
        let known = table.into_iter().filter(|(_, since, ..)| has(since));
        Self {
            all: known.map(|(name, _, supported, finalized)| Feature { name, supported, finalized }).collect(),
            epoch: 1,
        }
    }

    /// Follows the committed metadata log.
    pub(super) fn observe(&mut self, what: &Observation) {
        let Observation::QuorumHighWatermark { batches, .. } = what else { return };
        for record in batches.0.iter().flat_map(|batch| batch.records.iter()) {
            let (name, level) = match record {
                Record::MetadataVersion(version) => (METADATA_VERSION, metadata_level(*version)),
                Record::Voters(_) => (KRAFT_VERSION, 1),
                _ => continue,
            };
            if let Some(feature) = self.all.iter_mut().find(|it| it.name == name && it.finalized != level) {
                feature.finalized = level;
                feature.supported = *feature.supported.start()..=level.max(*feature.supported.end());
                self.epoch += 1;
            }
        }
    }
}

//! The `metadata.version` feature level (KIP-778).

use std::fmt;

use serde::{Deserialize, Serialize};

/// A level of `metadata.version`, identified by its release line. It stands for the newest level of that line, such as
/// 3.7-IV4 for 3.7.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct MetadataVersion {
    /// The major version.
    pub major: u8,
    /// The minor version.
    pub minor: u8,
}

impl MetadataVersion {
    /// The level from which brokers report failed log directories (3.7-IV2, KIP-858).
    pub const LOG_DIRS: Self = Self { major: 3, minor: 7 };
    /// The modelled levels that changed the metadata format (`MetadataVersion.didMetadataChange`).
    const FORMAT_CHANGES: [Self; 2] = [Self::LOG_DIRS, Self { major: 4, minor: 0 }];

    /// Returns whether a cluster at this level can be downgraded to `lower`. Kafka refuses to go back across a change
    /// of the metadata format (`FeatureControlManager.updateMetadataVersion`).
    pub fn can_downgrade_to(self, lower: Self) -> bool {
        !Self::FORMAT_CHANGES.iter().any(|change| lower < *change && *change <= self)
    }
}

impl fmt::Display for MetadataVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.major, self.minor)
    }
}

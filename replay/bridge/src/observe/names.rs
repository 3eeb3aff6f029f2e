//! Kafka's names for partitions and errors in a history: `topic-0-3`, `REQUEST_TIMED_OUT`.

use std::fmt;

use faultline_types::id::{Topic, TopicPartition};
use faultline_types::kafka::protocol::ErrorCode;
use serde::de::value::{Error, StrDeserializer};
use serde::de::{Deserializer, Error as _, IntoDeserializer};
use serde::{Deserialize, Serialize, Serializer};

/// A partition, serialised as the name of its Kafka log directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Partition(pub TopicPartition);

impl Partition {
    /// Reads `topic-0-3`.
    pub fn parse(text: &str) -> Option<Self> {
        let (topic, partition) = text.rsplit_once('-')?;
        Some(Self(TopicPartition { topic: Topic::parse(topic)?, partition: partition.parse().ok()? }))
    }
}

impl Serialize for Partition {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for Partition {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        Self::parse(&text).ok_or_else(|| {
            D::Error::custom(format_args!(
                "`{text}` is not a partition of the scenario; expected a name like `topic-0-3`"
            ))
        })
    }
}

/// An error by the name that `org.apache.kafka.common.protocol.Errors` gives it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ProtocolError(pub String);

impl ProtocolError {
    /// Returns the models' error code. Errors that the models do not distinguish map to `UNKNOWN_SERVER_ERROR`.
    pub fn code(&self) -> ErrorCode {
        let word = |word: &str| {
            let mut letters = word.chars();
            letters.next().map_or_else(String::new, |first| {
                first.to_ascii_uppercase().to_string() + &letters.as_str().to_ascii_lowercase()
            })
        };
        let name: String = self.0.split('_').map(word).collect();
        let name: StrDeserializer<'_, Error> = name.as_str().into_deserializer();
        ErrorCode::deserialize(name).unwrap_or(ErrorCode::UnknownServerError)
    }
}

impl fmt::Display for ProtocolError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

//! Counts of failed requests by error.

use std::fmt;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::kafka::protocol::ErrorCode;
use serde::{Serialize, Serializer};

use super::grouped;

/// Number of failures per error. A single kind of error prints as `REQUEST_TIMED_OUT`; several print as `15
/// REQUEST_TIMED_OUT, 3 UNKNOWN_MEMBER_ID`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Errors(ChunkedMap<ErrorCode, u64>);

impl Errors {
    /// Counts one failure.
    pub fn add(&mut self, error: ErrorCode) {
        *self.0.entry(error).or_default() += 1;
    }

    /// Adds the failures of `other`.
    pub fn merge(&mut self, other: &Self) {
        other.0.iter().for_each(|(error, count)| *self.0.entry(*error).or_default() += count);
    }

    /// Number of failures.
    pub fn count(&self) -> u64 {
        self.0.values().sum()
    }

    /// Number of failures with one error.
    pub fn of(&self, error: ErrorCode) -> u64 {
        self.0.get(&error).copied().unwrap_or(0)
    }
}

/// An error's name in Kafka's protocol guide, such as `NOT_ENOUGH_REPLICAS`.
pub fn error_name(error: ErrorCode) -> String {
    error.name()
}

impl fmt::Display for Errors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut kinds: Vec<_> = self.0.iter().collect();
        kinds.sort_by_key(|(_, count)| std::cmp::Reverse(**count));
        if let [(only, _)] = kinds[..] {
            return f.write_str(&error_name(*only));
        }
        let kinds: Vec<_> =
            kinds.iter().map(|(error, count)| format!("{} {}", grouped(**count), error_name(**error))).collect();
        f.write_str(&kinds.join(", "))
    }
}

impl Serialize for Errors {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().map(|(error, count)| (error_name(*error), count)))
    }
}

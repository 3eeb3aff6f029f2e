//! The errors with which several requests have failed.

use std::collections::BTreeMap;
use std::fmt;

use models::kafka::protocol::ErrorCode;

use super::grouped;

/// How often each error was met. It reads `RequestTimedOut` if there is one kind, else `15 RequestTimedOut, 3 UnknownMemberId`.
#[derive(Clone, Debug, Default)]
pub(super) struct Errors(BTreeMap<ErrorCode, u64>);

impl Errors {
    /// One more request has failed.
    pub(super) fn add(&mut self, error: ErrorCode) {
        *self.0.entry(error).or_default() += 1;
    }

    /// How many have.
    pub(super) fn count(&self) -> u64 {
        self.0.values().sum()
    }
}

impl fmt::Display for Errors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut kinds: Vec<_> = self.0.iter().collect();
        kinds.sort_by_key(|(_, count)| std::cmp::Reverse(**count));
        if let [(only, _)] = kinds[..] {
            return write!(f, "{only:?}");
        }
        let kinds: Vec<_> = kinds.iter().map(|(error, count)| format!("{} {error:?}", grouped(**count))).collect();
        f.write_str(&kinds.join(", "))
    }
}

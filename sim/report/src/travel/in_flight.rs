//! Matches each arriving message to the data recorded when it was sent.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, VecDeque};

use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::ProcessId;
use faultline_types::process::Payload;

/// Data for each message in flight, keyed by sender, receiver and content. Identical messages are matched in FIFO
/// order.
#[derive(Debug)]
pub struct InFlight<T>(BTreeMap<(ProcessId, ProcessId, u64), VecDeque<T>>);

impl<T> Default for InFlight<T> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<T> InFlight<T> {
    /// Records that a message was sent.
    pub fn send(&mut self, from: ProcessId, to: ProcessId, message: &impl Payload, known: T) {
        self.0.entry((from, to, digest(message))).or_default().push_back(known);
    }

    /// Returns the data of an arriving message; `None` if its send was not recorded.
    pub fn arrive(&mut self, from: ProcessId, to: ProcessId, message: &impl Payload) -> Option<T> {
        let Entry::Occupied(mut same) = self.0.entry((from, to, digest(message))) else { return None };
        let known = same.get_mut().pop_front();
        // Identical messages are rare, so drop the empty queue.
        if same.get().is_empty() {
            same.remove();
        }
        known
    }

    /// Forgets all messages in flight.
    pub fn clear(&mut self) {
        self.0.clear();
    }
}

fn digest(message: &impl Payload) -> u64 {
    let mut into = Fingerprint::default();
    message.fold(&mut into);
    into.value()
}

// Former names, kept for compatibility.
#[doc(hidden)]
pub use self::InFlight as Post;

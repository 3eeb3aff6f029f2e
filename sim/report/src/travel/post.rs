//! Messages under way: who sends what is known when it arrives.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, VecDeque};

use faultline_types::fingerprint::Fingerprint;
use faultline_types::id::ProcessId;
use faultline_types::process::Payload;

/// What is known of each message under way, by sender, receiver and words. What was said first arrives first.
#[derive(Debug)]
pub struct Post<T>(BTreeMap<(ProcessId, ProcessId, u64), VecDeque<T>>);

impl<T> Default for Post<T> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<T> Post<T> {
    /// A message is on its way.
    pub fn send(&mut self, from: ProcessId, to: ProcessId, message: &impl Payload, known: T) {
        self.0.entry((from, to, said(message))).or_default().push_back(known);
    }

    /// It has arrived; `None` if nobody saw it leave.
    pub fn arrive(&mut self, from: ProcessId, to: ProcessId, message: &impl Payload) -> Option<T> {
        let Entry::Occupied(mut same) = self.0.entry((from, to, said(message))) else { return None };
        let known = same.get_mut().pop_front();
        // Hardly anything is said twice.
        if same.get().is_empty() {
            same.remove();
        }
        known
    }

    /// Forgets all that is under way.
    pub fn clear(&mut self) {
        self.0.clear();
    }
}

fn said(message: &impl Payload) -> u64 {
    let mut into = Fingerprint::default();
    message.fold(&mut into);
    into.value()
}

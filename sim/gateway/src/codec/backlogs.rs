//! Infers from record timestamps how long records waited inside their producers. A producer whose leader refuses or
//! ignores connections sends nothing, so its stall would otherwise leave no trace.

use std::collections::BTreeMap;

use faultline_types::application::Backlog;
use faultline_types::id::TopicPartition;
use faultline_types::time::{Instant, Span};

/// Shorter waits are ordinary batching, and cannot make a stall.
const MIN_WAIT: Span = Span::from_ms(500);

/// The backlogs of a session. Those of one client and partition do not overlap.
#[derive(Debug)]
pub(super) struct Backlogs {
    start: Instant,
    waits: BTreeMap<(u16, TopicPartition), Vec<(Instant, Instant)>>,
}

impl Backlogs {
    /// Creates an empty set for a session that begins at `start`.
    pub(super) fn new(start: Instant) -> Self {
        Self { start, waits: BTreeMap::new() }
    }

    /// Records a batch whose first record is `age` old. A timestamp from before the session is the application's own,
    /// such as an event time, and is ignored.
    pub(super) fn add(&mut self, client: u16, partition: TopicPartition, age: Span, now: Instant) {
        if age < MIN_WAIT || age > now - self.start {
            return;
        }
        let waits = self.waits.entry((client, partition)).or_default();
        let mut from = now - age;
        while let Some((earlier, _)) = waits.pop_if(|(_, until)| *until >= from) {
            from = from.min(earlier);
        }
        waits.push((from, now));
    }

    pub(super) fn to_vec(&self) -> Vec<Backlog> {
        let backlogs = self.waits.iter().flat_map(|(&(client, partition), waits)| {
            waits.iter().map(move |&(from, until)| Backlog { client, partition, from, until })
        });
        backlogs.collect()
    }
}

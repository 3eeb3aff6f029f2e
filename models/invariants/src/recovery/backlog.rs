//! Extends a recovery deadline while a backlog shrinks. Copying takes as long as the link needs, which no timeout bounds.

use faultline_types::time::{Instant, Span};

/// A backlog must lose one part in this many per [`PATIENCE`], so the extensions end.
const STEP: u64 = 100;
/// The longest wait for the next step. It also lets a follower that has caught up rejoin the ISR.
const PATIENCE: Span = Span::from_secs(60);
/// Records in flight make a backlog too, but not one that lasts this long.
const MIN_LENGTH: Span = Span::from_secs(30);

/// The progress of a cluster's followers, of its consumer groups, or of a mirror.
#[derive(Clone, Debug, Default)]
pub(crate) struct Backlog {
    /// Its size in records at its peak or its last step.
    mark: u64,
    since: Option<Instant>,
    allowed_until: Instant,
}

impl Backlog {
    /// Records its size. After `deadline`, the one without extensions, only a new low counts as progress.
    pub(crate) fn look(&mut self, now: Instant, records: u64, deadline: Instant) {
        let length = now - *self.since.get_or_insert(now);
        if records < self.mark - self.mark / STEP {
            self.mark = records;
            if length >= MIN_LENGTH {
                self.allowed_until = now + PATIENCE;
            }
        } else if now <= deadline {
            self.mark = self.mark.max(records);
        }
        self.since.take_if(|_| records == 0);
    }

    /// Returns `deadline` with the extension.
    pub(crate) fn extend(&self, deadline: Instant) -> Instant {
        deadline.max(self.allowed_until)
    }
}

#[test]
fn only_a_shrinking_backlog_keeps_extending_the_deadline() {
    let at = |second| Instant::ZERO + Span::from_secs(second);
    let end = |records: fn(u64) -> u64| {
        let mut backlog = Backlog::default();
        (0..10_000).find(|second| {
            backlog.look(at(*second), records(*second), at(100));
            at(*second) >= backlog.extend(at(100))
        })
    };
    assert_eq!(end(|second| 500_u64.saturating_sub(second)), Some(560));
    assert_eq!(end(|_| 500), Some(100));
    assert_eq!(end(|second| second % 3), Some(100));
    assert_eq!(end(|second| 500 + second + second % 10 * 20), Some(160));
}

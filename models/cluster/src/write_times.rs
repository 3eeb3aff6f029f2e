//! The age of a log's data, from which follows the part that the kernel has written back.

use std::hash::{Hash, Hasher};

use faultline_types::time::{Instant, Span};

/// Writes within this time share a mark, and count as written at its end.
const RESOLUTION: Span = Span::from_secs(1);

/// The times at which a log grew. A position is whatever the log counts: an offset, or a number of entries.
#[derive(Clone, Debug, Default)]
pub(crate) struct WriteTimes {
    /// The end and the first position of each period with writes that are not written back, oldest first.
    marks: Vec<(Instant, u64)>,
    /// The end of the last period. It is kept outside the list, which most writes then do not touch.
    marked_until: Instant,
    written_back: u64,
}

impl WriteTimes {
    /// Records a write that begins at `position`.
    pub(crate) fn note(&mut self, now: Instant, position: u64) {
        if now >= self.marked_until {
            self.marked_until = now + RESOLUTION;
            self.marks.push((self.marked_until, position));
        }
    }

    /// Records the write-back of all that was written before `before` to a log that ends at `end`.
    pub(crate) fn write_back(&mut self, before: Instant, end: u64) {
        let old = self.marks.partition_point(|(until, _)| *until <= before);
        self.marks.drain(..old);
        self.written_back = self.marks.first().map_or(end, |(_, position)| *position);
    }

    /// Returns the position below which the kernel has written the log back.
    pub(crate) const fn written_back(&self) -> u64 {
        self.written_back
    }

    /// Forgets the writes from `end` on. Those that replace them have their own age.
    pub(crate) fn truncate(&mut self, end: u64) {
        let kept = self.marks.partition_point(|(_, position)| *position < end);
        self.marks.truncate(kept);
        self.marked_until = self.marks.last().map_or(Instant::ZERO, |(until, _)| *until);
        self.written_back = self.written_back.min(end);
    }
}

/// The times follow from those of the inputs, which a fingerprint already covers.
impl Hash for WriteTimes {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(ms: u64) -> Instant {
        Instant::ZERO + Span::from_ms(ms)
    }

    #[test]
    fn a_write_is_written_back_only_once_it_is_old_and_at_most_a_second_later() {
        let times_ms = [0, 300, 999, 1_000, 1_700, 5_000, 5_001];
        for before_ms in (0..7_000).step_by(100) {
            let mut times = WriteTimes::default();
            for (position, ms) in (0..).zip(times_ms) {
                times.note(at(ms), position);
            }
            times.write_back(at(before_ms), 7);

            let older_by = |margin| times_ms.iter().filter(|ms| **ms + margin <= before_ms).count() as u64;
            assert!((older_by(1_000)..=older_by(1)).contains(&times.written_back()), "{before_ms} ms");
        }
    }

    #[test]
    fn writes_after_a_truncation_have_their_own_age() {
        let mut times = WriteTimes::default();
        times.note(at(0), 0);
        times.note(at(10_000), 5);
        times.write_back(at(50_000), 8);
        assert_eq!(times.written_back(), 8);

        times.truncate(3);
        times.note(at(85_000), 3);
        times.write_back(at(60_000), 9);
        assert_eq!(times.written_back(), 3);
    }
}

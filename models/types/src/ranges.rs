//! A set of offsets, stored as ranges.

/// Disjoint offset ranges in ascending order.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub struct Ranges(Vec<(u64, u64)>);

impl Ranges {
    /// Adds `from..to`.
    pub fn add(&mut self, from: u64, to: u64) {
        if from >= to {
            return;
        }
        let first = self.0.partition_point(|range| range.1 < from);
        let end = self.0.partition_point(|range| range.0 <= to);
        let merged = self.0[first..end].iter().fold((from, to), |all, range| (all.0.min(range.0), all.1.max(range.1)));
        self.0.splice(first..end, [merged]);
    }

    /// Removes the offsets from `end` on.
    pub fn truncate(&mut self, end: u64) {
        self.0.retain(|(from, _)| *from < end);
        if let Some((_, to)) = self.0.last_mut() {
            *to = end.min(*to);
        }
    }

    /// Returns the lowest offset that is in no range.
    pub fn first_gap(&self) -> u64 {
        self.0.first().filter(|range| range.0 == 0).map_or(0, |range| range.1)
    }

    /// Adds all offsets of `other`.
    pub fn add_all(&mut self, other: &Self) {
        let Some((lowest, _)) = other.0.first() else { return };
        // Inserting one range after another would move the later ones each time.
        let mut tail = self.0.split_off(self.0.partition_point(|range| range.1 < *lowest));
        tail.extend(&other.0);
        tail.sort_unstable();
        tail.into_iter().for_each(|(from, to)| self.add(from, to));
    }

    /// Returns whether the set has no offset.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Iterates over the parts of `from..to` that are in the set, as half-open ranges.
    pub fn within(&self, from: u64, to: u64) -> impl Iterator<Item = (u64, u64)> {
        let later = &self.0[self.0.partition_point(|range| range.1 <= from)..];
        later.iter().map(move |range| (range.0.max(from), range.1.min(to))).take_while(|(from, to)| from < to)
    }

    /// Returns how many offsets of `from..to` are in the set.
    pub fn count(&self, from: u64, to: u64) -> u64 {
        self.within(from, to).map(|(from, to)| to - from).sum()
    }

    /// Returns the lowest offset from `offset` on that is not in the set.
    pub fn next_gap(&self, offset: u64) -> u64 {
        self.within(offset, u64::MAX).next().filter(|(from, _)| *from == offset).map_or(offset, |(_, to)| to)
    }

    /// Iterates over the offsets of `from..to` that are not in the set.
    pub fn gaps(&self, from: u64, to: u64) -> impl Iterator<Item = u64> {
        let all = std::iter::successors(Some(self.next_gap(from)), |offset| Some(self.next_gap(offset + 1)));
        all.take_while(move |offset| *offset < to)
    }

    /// Returns whether the set has this offset.
    pub fn contains(&self, offset: u64) -> bool {
        self.0.get(self.0.partition_point(|range| range.1 <= offset)).is_some_and(|range| range.0 <= offset)
    }

    /// Iterates over the offsets in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = u64> {
        self.0.iter().flat_map(|(from, to)| *from..*to)
    }
}

#[test]
fn adjacent_and_overlapping_ranges_merge() {
    let mut ranges = Ranges::default();
    for (from, to, gap) in [(2, 4, 0), (6, 8, 0), (0, 1, 1), (1, 2, 4), (3, 7, 8), (8, 9, 9), (9, 9, 9)] {
        ranges.add(from, to);
        assert_eq!(ranges.first_gap(), gap, "{from}..{to}: {ranges:?}");
    }
    assert_eq!(ranges.0, [(0, 9)]);
    ranges.add(11, 12);
    assert_eq!([8, 9, 10, 11, 12].map(|offset| ranges.contains(offset)), [true, false, false, true, false]);
    assert_eq!((ranges.count(7, 20), ranges.gaps(7, 13).collect()), (3, vec![9, 10, 12]));
    ranges.add_all(&Ranges(vec![(9, 10), (12, 14), (20, 21)]));
    assert_eq!(ranges.0, [(0, 10), (11, 14), (20, 21)]);
}

//! A map from sparse integers to small values, stored in shared pages. A page holds only written entries, however far
//! apart their keys are.

use faultline_types::sorted_set;
use triomphe::Arc;

/// Sorted keys and their values, stored separately so that a search touches no values, most of which are cold.
#[derive(Clone, Debug)]
struct Page<T> {
    /// Only the first `values.len()` are valid.
    numbers: [u64; PAGE],
    values: Vec<T>,
}

impl<T: Copy + Default> Page<T> {
    /// A page with one number, and with memory for `room` values.
    fn of(number: u64, room: usize) -> Self {
        let mut values = Vec::with_capacity(room);
        values.push(T::default());
        Self { numbers: [number; PAGE], values }
    }

    /// Returns the index of `number`, or the index at which to insert it.
    fn place(&self, number: u64) -> Result<usize, usize> {
        sorted_set::place(&self.numbers[..self.values.len()], number, |number| *number)
    }

    fn insert(&mut self, index: usize, number: u64) {
        if index < self.values.len() {
            self.numbers.copy_within(index..self.values.len(), index + 1);
        }
        self.numbers[index] = number;
        self.values.insert(index, T::default());
    }

    fn split_off(&mut self, index: usize) -> Self {
        let mut rest = Self { numbers: self.numbers, values: Vec::with_capacity(PAGE) };
        rest.numbers.copy_within(index.., 0);
        rest.values.extend(self.values.drain(index..));
        rest
    }
}

/// A copy-on-write paged table. Keys come from a few counters, and a new key is usually its counter's largest.
#[derive(Clone, Debug)]
pub(crate) struct Sparse<T> {
    /// Non-empty pages in key order, each with its first key.
    pages: Vec<(u64, Arc<Page<T>>)>,
    /// The page that each counter used last, and probably uses next. Producers' counters are 2^40 apart.
    recent: [u32; COUNTERS],
}

impl<T> Default for Sparse<T> {
    fn default() -> Self {
        Self { pages: Vec::new(), recent: [0; COUNTERS] }
    }
}

impl<T: Copy + Default> Sparse<T> {
    /// Returns a mutable reference to the value of `number`, inserting the default if needed.
    pub(crate) fn entry(&mut self, number: u64) -> &mut T {
        let counter = (number >> 40) as usize % COUNTERS;
        let at = self.page_for(number, self.recent[counter] as usize);
        let (at, index) = match self.pages.get(at) {
            None => {
                self.pages.push((number, Arc::new(Page::of(number, 1))));
                (0, 0)
            }
            Some((_, page)) => match page.place(number) {
                Ok(index) => (at, index),
                Err(index) => self.insert(at, index, number),
            },
        };
        self.recent[counter] = at as u32;
        &mut Arc::make_mut(&mut self.pages[at].1).values[index]
    }

    /// Every number that was written with its value, in order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (u64, &T)> {
        self.pages.iter().flat_map(|(_, page)| page.numbers.iter().copied().zip(&page.values))
    }

    /// Returns the last page that starts at or before `number`, or else the first. Tries `likely` first.
    fn page_for(&self, number: u64, likely: usize) -> usize {
        let begins_behind = |at: usize| self.pages.get(at).is_none_or(|(first, _)| *first > number);
        if !begins_behind(likely) && begins_behind(likely + 1) {
            return likely;
        }
        self.pages.partition_point(|(first, _)| *first <= number).saturating_sub(1)
    }

    /// Inserts a key into a page, splitting the page if it is full. Returns the page and index.
    fn insert(&mut self, at: usize, index: usize, number: u64) -> (usize, usize) {
        if index == PAGE {
            // A counter that has filled one page is likely to fill the next, so allocate a whole page.
            self.pages.insert(at + 1, (number, Arc::new(Page::of(number, PAGE))));
            return (at + 1, 0);
        }
        let (first, page) = &mut self.pages[at];
        let page = Arc::make_mut(page);
        // The keys after `index` belong to another counter. Splitting here leaves the current counter room to grow.
        let rest = (page.values.len() == PAGE).then(|| page.split_off(index));
        page.insert(index, number);
        *first = (*first).min(number);
        if let Some(rest) = rest {
            self.pages.insert(at + 1, (rest.numbers[0], Arc::new(rest)));
        }
        (at, index)
    }
}

/// Counters whose last pages are remembered.
const COUNTERS: usize = 8;
/// Entries per page, which is how many the first write after a clone copies.
const PAGE: usize = 16;

#[test]
fn behaves_like_a_btree_map_and_clones_are_independent() {
    let (mut table, mut tree) = (Sparse::<u64>::default(), std::collections::BTreeMap::new());
    let mut write = |table: &mut Sparse<u64>, number: u64, value: u64| {
        *table.entry(number) = value;
        tree.insert(number, value);
        assert!(table.iter().map(|(number, value)| (number, *value)).eq(tree.iter().map(|(n, v)| (*n, *v))));
    };
    // Three interleaved counters with gaps, then keys between and before them.
    for n in 0..200 {
        [7 << 40, 0, 9].iter().enumerate().for_each(|(i, base)| write(&mut table, base + 97 * n + i as u64, n));
    }
    let before = table.clone();
    let snapshot: Vec<_> = before.iter().map(|(number, value)| (number, *value)).collect();
    for n in (0..400).rev() {
        write(&mut table, 49 * n, 1_000 + n);
    }
    assert!(before.iter().map(|(number, value)| (number, *value)).eq(snapshot));
}

//! Checks that the results of one key keep the order of their inputs, within each output partition and in the output file.
//!
//! At-least-once delivery repeats old results after newer ones. A record is therefore out of order only if its first
//! result comes after the last result of a later record.

use std::collections::{BTreeMap, BTreeSet};

use faultline_analysis::timeline::many;
use faultline_audit_core::advice::real_clients::ClientSetting;
use faultline_report::result::answer::Status;
use faultline_types::id::{TopicPartition, ValueId};

use super::{Diagnosis, Explanation};
use crate::ids::id;
use crate::ledger::logs::State;
use crate::ledger::{Fed, Ledger};

/// The id of the finding.
pub(crate) const REORDERED: &str = "reordered";

impl Diagnosis<'_> {
    pub(super) fn order(&mut self) {
        let ledger = &self.run.ledger;
        let Some(input) = &self.run.settings.input else { return };
        let mut by_key: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        let (mut seen, mut repeated) = (BTreeSet::new(), BTreeSet::new());
        for partition in input.topics.iter().flat_map(|topic| ledger.logs.partitions(*topic)) {
            for &Fed { number, key } in visible(ledger, partition).filter_map(|value| ledger.inputs.get(&value)) {
                if !seen.insert(number) {
                    repeated.insert(number);
                }
                if let Some(key) = key {
                    by_key.entry((partition, key)).or_default().push(number);
                }
            }
        }
        // An id in several input records, as in a join, has no single position.
        let mut inputs = Vec::from_iter(by_key.into_values());
        inputs.iter_mut().for_each(|numbers| numbers.retain(|number| !repeated.contains(number)));

        let mut comparison = Comparison::default();
        comparison.add(&inputs, ledger.line_order.iter().copied());
        for partition in input.output_topics.iter().flat_map(|topic| ledger.logs.partitions(*topic)) {
            let writes = visible(ledger, partition).filter_map(|value| ledger.writes.get(&value));
            // The ids within one result have no order.
            comparison.add(&inputs, writes.filter(|write| write.numbers.len() == 1).map(|write| write.numbers[0]));
        }

        let count = comparison.overtaken.len() as u64;
        if comparison.pairs > 0 {
            self.outcome.reordered = Some(count);
        }
        if let Some((late, early)) = comparison.overtaken.first_key_value() {
            let (late, early) = (id(*late), id(*early));
            let cause = format!("Input {late} came before {early} and has the same key, but its result came after.");
            let fix = "Process one key's records in sequence, and send nothing past a failed record. \
                       If the order does not matter, add --allow reordered.";
            let effect = format!("{} out of order", many(count, "record"));
            let why = Explanation::new(REORDERED, cause).with_settings(self.libraries, &[ClientSetting::Idempotence]);
            self.add(Status::Fail, effect, why.with_fix(fix));
        }
    }
}

fn visible(ledger: &Ledger, partition: TopicPartition) -> impl Iterator<Item = ValueId> {
    ledger
        .logs
        .read(partition)
        .into_iter()
        .filter(|entry| matches!(entry.state, State::Visible(_)))
        .map(|entry| entry.value)
}

#[derive(Default)]
struct Comparison {
    pairs: u64,
    /// Each record that is out of order, with a later one that overtook it.
    overtaken: BTreeMap<usize, usize>,
}

impl Comparison {
    /// Compares one output with the inputs of each key.
    fn add(&mut self, inputs: &[Vec<usize>], output: impl Iterator<Item = usize>) {
        let mut positions: BTreeMap<usize, (usize, usize)> = BTreeMap::new();
        for (position, number) in output.enumerate() {
            positions.entry(number).or_insert((position, position)).1 = position;
        }
        for numbers in inputs {
            // The later record whose last result comes earliest, after that position.
            let mut earliest: Option<(usize, usize)> = None;
            for number in numbers.iter().rev() {
                let Some(&(first, last)) = positions.get(number) else { continue };
                if let Some((position, later)) = earliest {
                    self.pairs += 1;
                    if position < first {
                        self.overtaken.insert(*number, later);
                    }
                }
                earliest = earliest.into_iter().chain([(last, *number)]).min();
            }
        }
    }
}

#[test]
fn replays_losses_and_other_keys_are_no_reordering() {
    for (output, overtaken) in [
        (&[9, 1, 2, 3][..], &[][..]),
        (&[1, 2, 3, 1], &[]),
        (&[2, 1, 2, 3], &[]),
        (&[1, 3], &[]),
        (&[2, 1, 3], &[1]),
        (&[3, 1, 2], &[1, 2]),
    ] {
        let mut comparison = Comparison::default();
        comparison.add(&[vec![1, 2, 3], vec![9]], output.iter().copied());
        assert_eq!(Vec::from_iter(comparison.overtaken.into_keys()), overtaken, "{output:?}");
    }
}

//! M-REREAD-BOUND: a group that fails over re-reads a bounded number of records.
//!
//! Offset syncs are `offset.lag.max` records apart, and the offset sync store may round an offset down by about its
//! distance from the latest sync. A committed offset must be translated within two rounds. The bound is checked only in
//! steady state: the mirror has not lagged, the target has no duplicates, and a coordinator has served the offset. A
//! deposed coordinator may serve an offset that the group has already passed.

use std::collections::BTreeMap;

use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::time::{Instant, Span};

use super::MirrorFacts;
use super::checkpoint_safe::Checkpoint;
use super::copies::Copies;
use crate::ledger::{Law, Ledger};

pub(crate) const SOURCE: &str = "KAFKA-14797, KAFKA-15202";

/// Time without lag before the bound applies. A burst has fewer offset syncs, and groups need time to commit past it.
pub(super) const STEADY: Span = Span::from_secs(20);

/// A group and the index of a mirrored partition.
pub(super) type Whose = (Group, usize);

/// The groups' committed offsets at the source.
#[derive(Clone, Debug, Default)]
pub(super) struct Positions {
    committed: BTreeMap<Whose, u64>,
    /// Offsets awaiting translation.
    due: BTreeMap<Whose, Position>,
}

/// Maximum time from a coordinator's response until the checkpoint is written.
const UNDER_WAY: Span = Span::from_secs(5);

/// A committed offset, and its distance from the end of the mirrored records when it was fetched from a coordinator.
#[derive(Clone, Copy, Debug)]
struct Position {
    upstream: u64,
    behind: u64,
    at: Instant,
    /// The time at which a coordinator first served it.
    told: Option<Instant>,
}

impl Positions {
    /// Records a commit that a coordinator accepted.
    pub(super) fn committed(&mut self, whose: Whose, offset: u64) {
        self.committed.insert(whose, offset);
    }

    /// Returns a group's committed offset at the source, or 0.
    pub(super) fn of(&self, whose: &Whose) -> u64 {
        self.committed.get(whose).copied().unwrap_or(0)
    }

    /// Records that a coordinator served a committed offset.
    pub(super) fn told(&mut self, whose: Whose, offset: u64, now: Instant) {
        if let Some(position) = self.due.get_mut(&whose).filter(|position| position.upstream <= offset) {
            position.told.get_or_insert(now);
        }
    }

    /// Drops all pending checks, because the mirror is lagging.
    pub(super) fn excuse_all(&mut self) {
        self.due.clear();
    }

    /// Checks the offsets that are due. `recent` records were mirrored in the last second; their offset syncs may be in
    /// flight.
    pub(super) fn look(
        &mut self,
        facts: &MirrorFacts,
        (all, checkpoints): (&[Copies], &BTreeMap<Whose, Checkpoint>),
        recent: u64,
        now: Instant,
        ledger: &mut Ledger,
    ) {
        for (whose, &upstream) in &self.committed {
            let Some(checkpoint) = checkpoints.get(whose) else { continue };
            let copies = &all[whose.1];
            let Some(position) = self.due.get_mut(whose) else {
                if let Some((_, behind)) = copies.read_again(upstream, checkpoint.downstream) {
                    self.due.insert(whose.clone(), Position { upstream, behind, at: now, told: None });
                }
                continue;
            };
            // The precision of the translation depends on how much has been mirrored since, up to the time of
            // translation.
            if position.told.is_none()
                && let Some((_, behind)) = copies.read_again(position.upstream, checkpoint.downstream)
            {
                position.behind = behind;
            }
            let is_under_way = position.told.is_some_and(|told| now.since(told) < UNDER_WAY);
            if now.since(position.at) < facts.translated_within || is_under_way {
                continue;
            }
            if position.told.is_some() {
                let name = facts.partitions[whose.1];
                position.judge(copies, (&whose.0, name), checkpoint.downstream, (facts.lag_max, recent), now, ledger);
            }
            self.due.remove(whose);
        }
    }
}

impl Position {
    fn judge(
        &self,
        copies: &Copies,
        (group, name): (&Group, TopicPartition),
        goes_on: u64,
        (lag_max, recent): (u64, u64),
        now: Instant,
        ledger: &mut Ledger,
    ) {
        let Some((again, _)) = copies.read_again(self.upstream, goes_on) else { return };
        ledger.judged(Law::RereadBound, 1);
        let most = 2 * lag_max + 4 * self.behind + recent;
        if again > most {
            ledger.breach(Law::RereadBound, None, now, ProcessId(0), || {
                let what =
                    format!("group {group} would re-read {again} records of {name} at the target (limit: {most})");
                let state = format!(
                    "it had read the source up to offset {} as of {} ago, and would resume at offset {goes_on}",
                    self.upstream,
                    now.since(self.at)
                );
                (what, state)
            });
        }
    }
}

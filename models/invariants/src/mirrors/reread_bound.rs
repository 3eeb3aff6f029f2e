//! M-REREAD-BOUND: who fails over reads little again that its group has read.
//!
//! Two known points are `offset.lag.max` records apart, and the store that keeps them lets a position fall back by about its own distance
//! from the newest one. What a group has committed is to be translated by the round after next. The bound is judged only where little
//! else counts: the mirror has not been behind meanwhile, every record has one copy, and a coordinator has told the position. One that
//! has been replaced without knowing it tells of a position that the group has left.

use std::collections::BTreeMap;

use faultline_types::id::{Group, ProcessId, TopicPartition};
use faultline_types::time::{Instant, Span};

use super::MirrorFacts;
use super::checkpoint_safe::Checkpoint;
use super::copies::Copies;
use crate::ledger::{Law, Ledger};

pub(crate) const SOURCE: &str = "KAFKA-14797, KAFKA-15202";

/// What is copied in a burst has fewer known points. A group has read and committed beyond it some time later.
pub(super) const STEADY: Span = Span::from_secs(20);

/// A group, and the position of a partition among those that are copied.
pub(super) type Whose = (Group, usize);

/// Where groups are at the source.
#[derive(Clone, Debug, Default)]
pub(super) struct Positions {
    committed: BTreeMap<Whose, u64>,
    /// What is to be translated.
    due: BTreeMap<Whose, Position>,
}

/// What may pass from a coordinator's answer until the checkpoint is written.
const UNDER_WAY: Span = Span::from_secs(5);

/// What a group had committed at a moment, and how far that was from the end of the copy when a coordinator was asked.
#[derive(Clone, Copy, Debug)]
struct Position {
    upstream: u64,
    behind: u64,
    at: Instant,
    /// When a coordinator told of it first.
    told: Option<Instant>,
}

impl Positions {
    /// A coordinator has accepted a position.
    pub(super) fn committed(&mut self, whose: Whose, offset: u64) {
        self.committed.insert(whose, offset);
    }

    /// The next record that a group reads at the source, as far as it has committed anything.
    pub(super) fn of(&self, whose: &Whose) -> u64 {
        self.committed.get(whose).copied().unwrap_or(0)
    }

    /// A coordinator has told a position.
    pub(super) fn told(&mut self, whose: Whose, offset: u64, now: Instant) {
        if let Some(position) = self.due.get_mut(&whose).filter(|position| position.upstream <= offset) {
            position.told.get_or_insert(now);
        }
    }

    /// The mirror is behind: nothing is due.
    pub(super) fn excuse_all(&mut self) {
        self.due.clear();
    }

    /// Judges what is due. `recent` records were copied within the last second, whose known points may be under way.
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
            // A point is the nearer the less has been copied since, up to the moment of the translation.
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
                let what = format!(
                    "group {group} would read {again} records of {name} again at the target; at most {most} are due"
                );
                let state = format!(
                    "it had read the source up to {} {} ago, and would go on at {goes_on}",
                    self.upstream,
                    now.since(self.at)
                );
                (what, state)
            });
        }
    }
}

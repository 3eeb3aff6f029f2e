//! A replica's term as leader: its high watermark, and its changes of the ISR.
//!
//! The high watermark is only in the leader's memory. Each response that depends on it gives a lower bound, since a
//! response may leave long after it was prepared. A bound is reported as soon as any other process can learn of it.

use std::sync::Arc;

use faultline_types::id::BrokerId;
use faultline_types::kafka::transaction::events::TxnEvent;
use faultline_types::observation::{Observation, ReplicaRole};

use super::replica::{Replica, Role};
use crate::whole::tap::seen::{Seen, Tick};

/// The state of a leader in one epoch.
#[derive(Clone, Debug)]
pub(super) struct Term {
    pub(super) epoch: i32,
    pub(super) began: Tick,
    /// The last time at which its high watermark was reported; `None` before the first.
    pub(super) advanced: Option<Tick>,
    /// The highest high watermark in its Fetch responses, and the time of the first such response.
    stated: (u64, Tick),
    /// Its last stable offset, if that is below its high watermark.
    unstable: Option<u64>,
    /// Its last request to change the ISR, and whether that still lacks a response.
    proposal: Option<(Proposal, bool)>,
}

/// A follower, as its requests show it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Follower {
    epoch: i32,
    /// Its highest fetch offset in that epoch.
    offset: u64,
    /// Whether it has fetched at the high watermark since it last left the ISR.
    pub(super) was_caught_up: bool,
}

/// A leader's request to change an ISR, or the controller's answer with the stored state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::whole::tap) struct Proposal {
    pub(in crate::whole::tap) leader_epoch: i32,
    pub(in crate::whole::tap) partition_epoch: i32,
    pub(in crate::whole::tap) isr: Arc<[BrokerId]>,
}

impl Replica {
    /// Makes it the leader of an epoch.
    pub(super) fn begin(&mut self, epoch: i32, seen: &mut Seen) {
        let term = Term { epoch, began: seen.tick, advanced: None, stated: (0, 0), unstable: None, proposal: None };
        self.role = Role::Leader(term);
        let begin = Observation::LeaderBegin { partition: self.id, leader_epoch: epoch, leo: self.log.end() };
        seen.observe(self.process, begin);
    }

    /// Handles a follower's request.
    pub(in crate::whole::tap) fn on_fetched_by(&mut self, id: BrokerId, epoch: i32, offset: u64) {
        let follower = self.followers.entry(id).or_insert(Follower { epoch, offset, was_caught_up: false });
        (follower.epoch, follower.offset) = (follower.epoch, follower.offset).max((epoch, offset));
        follower.was_caught_up |= offset >= self.high_watermark;
    }

    /// Returns whether a follower has asked for `offset` or a later one.
    pub(super) fn has_fetched(&self, follower: BrokerId, offset: u64) -> bool {
        self.followers.get(&follower).is_some_and(|it| it.offset >= offset)
    }

    /// Handles the proof that the high watermark was at least `value` at some time after `asked`.
    pub(super) fn commit(&mut self, value: u64, asked: Tick, seen: &mut Seen) {
        if asked < self.shortened {
            return;
        }
        let former = self.former.filter(|former| asked < former.ended && value <= former.log_end);
        let leader_epoch = match (&mut self.role, former) {
            (Role::Leader(term), _) if value > self.high_watermark || term.advanced.is_none() => {
                term.advanced = Some(seen.tick);
                term.epoch
            }
            (Role::Deposed(epoch), _) if value > self.high_watermark => *epoch,
            (Role::Follower(_), Some(former)) if value > self.high_watermark => former.epoch,
            _ => return,
        };
        self.high_watermark = self.high_watermark.max(value);
        let (partition, value, role) = (self.id, self.high_watermark, ReplicaRole::Leader);
        seen.observe(self.process, Observation::HighWatermark { partition, value, leader_epoch, role });

        // A leader without followers and consumers states no last stable offset.
        if matches!(&self.role, Role::Leader(Term { unstable: Some(first), .. }) if self.writes.has_ended(*first, value))
        {
            self.set_unstable(None, seen);
        }
    }

    /// Handles the high watermark and the last stable offset in the response to a Fetch request that arrived at `asked`.
    pub(super) fn on_stated(&mut self, value: u64, stable: Option<u64>, asked: Tick, seen: &mut Seen) {
        let Role::Leader(term) = &mut self.role else { return self.commit(value, asked, seen) };
        let (highest, since) = term.stated;
        if value > highest {
            term.stated = (value, seen.tick);
        }
        // This response was prepared after one with a higher value had left.
        if value < highest && since < asked {
            return self.report_high_watermark(value, seen);
        }

        self.commit(value, asked, seen);
        if let Some(stable) = stable.filter(|_| value >= self.high_watermark) {
            self.set_unstable((stable < value).then_some(stable), seen);
        }
    }

    fn set_unstable(&mut self, first_offset: Option<u64>, seen: &mut Seen) {
        if let Role::Leader(term) = &mut self.role
            && std::mem::replace(&mut term.unstable, first_offset) != first_offset
        {
            seen.observe(self.process, TxnEvent::Unstable { partition: self.id, first_offset });
        }
    }

    /// Handles the end offset in the response to a ListOffsets request that arrived at `asked`.
    pub(super) fn on_end_offset(&mut self, offset: u64, asked: Tick, seen: &mut Seen) {
        // The answer may have been prepared before a commit, of which clients have learnt since.
        if let Role::Leader(term) = &self.role
            && term.began < asked
            && term.advanced < Some(asked)
        {
            let answer = Observation::EndOffsetAnswer { partition: self.id, leader_epoch: term.epoch, offset };
            seen.observe(self.process, answer);
        }
        self.commit(offset, asked, seen);
    }

    /// Handles its request to replace the ISR `stored`.
    pub(super) fn on_proposal(&mut self, proposal: Proposal, stored: &[BrokerId], seen: &mut Seen) {
        let Role::Leader(term) = &mut self.role else { return };
        let (partition, leader_epoch) = (self.id, proposal.leader_epoch);
        if term.epoch != leader_epoch {
            return;
        }
        let last = term.proposal.replace((proposal.clone(), true));
        let is_retry = last.as_ref().is_some_and(|(last, _)| *last == proposal);
        match last {
            Some((_, true)) if is_retry => return,
            // The leader has learnt the outcome of its last request from the metadata.
            Some((last, true)) if last.partition_epoch < proposal.partition_epoch => {
                let end = Observation::IsrChangeEnd { partition, leader_epoch, isr: stored.into(), stored: None };
                seen.observe(self.process, end);
            }
            _ => {}
        }

        for &follower in proposal.isr.iter().filter(|id| !is_retry && !stored.contains(id)) {
            let known = self.followers.get(&follower).filter(|it| it.epoch >= leader_epoch);
            // The leader has decided at a fetch, and the request may have waited since.
            if known.is_none_or(|it| it.offset >= self.high_watermark || !it.was_caught_up) {
                let fetch_offset = known.map_or(0, |it| it.offset);
                seen.observe(self.process, Observation::IsrJoin { partition, leader_epoch, follower, fetch_offset });
            }
        }
        seen.observe(self.process, Observation::IsrChange { partition, leader_epoch, isr: proposal.isr });
    }

    /// Handles the controller's answer to its request in `leader_epoch`. `None` is a refusal.
    pub(in crate::whole::tap) fn on_answer(
        &mut self,
        leader_epoch: i32,
        answer: Option<Proposal>,
        is_kraft: bool,
        seen: &mut Seen,
    ) {
        let Role::Leader(Term { epoch, proposal: Some((request, is_open @ true)), .. }) = &mut self.role else {
            return;
        };
        if *epoch != leader_epoch {
            return;
        }
        *is_open = false;
        // A KRaft controller must refuse a request that is based on an old state, so its success vouches for the next
        // version. A ZooKeeper-mode controller also confirms such a request if the ISR is the stored one.
        let newest = if is_kraft { request.partition_epoch.saturating_add(1) } else { i32::MAX };
        let stored = answer.as_ref().map(|answer| answer.partition_epoch.min(newest));
        let isr = answer.map_or_else(|| Arc::clone(&request.isr), |answer| answer.isr);
        seen.observe(self.process, Observation::IsrChangeEnd { partition: self.id, leader_epoch, isr, stored });
    }
}

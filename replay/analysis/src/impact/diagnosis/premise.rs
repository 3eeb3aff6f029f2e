//! The events that a chain of waits expects.
//!
//! A sample shows only that a timer is running. If the fault ends first, the timer never fires and no election is held,
//! so neither caused the stall. Such a chain is settled when the run is over.

use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::time::{Instant, Span};

use crate::impact::stall::SAMPLE;
use crate::impact::state::State;
use crate::impact::timeouts::Timeout;

/// Longest time between the last sample of a wait and the event that ends it.
const AFTERWARDS: Span = Span::from_secs(5);

/// An event without which a chain's reason is not true.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::impact) enum Premise {
    /// The partition gets another leader, after the session of its leader has expired.
    Failover(TopicPartition),
    /// The follower leaves the partition's ISR, after a timeout.
    IsrExit(TopicPartition, ProcessId),
    /// The same for a running follower without a session. It may have renewed its session between two samples, so on
    /// real hosts it must leave too early for `replica.lag.time.max.ms`.
    SessionExit(TopicPartition, ProcessId),
    /// Another controller is elected.
    NewController,
    /// A coordinator removes a member that did not leave.
    MemberExpiry,
    /// The wait lasts this long, after which the cluster would have reacted if it could.
    Lasts(Span),
    /// The wait lasts until this moment, at which a timer fires.
    Reaches(Instant),
}

/// The samples of a stall that rest on one premise.
#[derive(Clone, Copy, Debug)]
pub(in crate::impact) struct Sampled {
    /// The first sample of the whole stall.
    pub(in crate::impact) stalled_at: Instant,
    pub(in crate::impact) first: Instant,
    pub(in crate::impact) last: Instant,
}

impl Premise {
    /// Returns whether it is observed, rather than inferred from the length of the wait.
    pub(in crate::impact) fn is_event(self) -> bool {
        !matches!(self, Self::Lasts(_) | Self::Reaches(_))
    }

    /// Returns the timeout that the models report for a failover or an exit from the ISR at the end of a wait.
    pub(in crate::impact) fn timeout(self, sampled: Sampled, state: &State) -> Option<Timeout> {
        // A stall is first sampled up to two intervals after it began.
        let until = |end: Instant| sampled.stalled_at - SAMPLE * 2..=end + SAMPLE;
        let ends_wait = |(_, at): &&(ProcessId, Instant)| (sampled.first..=sampled.last + AFTERWARDS).contains(at);
        match self {
            Self::Failover(id) => {
                let mut elections = state.partitions.get(&id)?.elections.iter().filter(ends_wait);
                elections.find_map(|(former, at)| state.timeouts.expiry(*former, &until(*at)))?;
                Some(Timeout::Session)
            }
            Self::IsrExit(id, follower) | Self::SessionExit(id, follower) => {
                let mut exits = state.partitions.get(&id)?.isr_exits.iter().filter(ends_wait);
                let (_, at) = exits.find(|(replica, _)| *replica == follower)?;
                state.timeouts.of_follower(id, follower, &until(*at))
            }
            _ => None,
        }
    }

    /// Returns whether the event happened.
    pub(in crate::impact) fn holds(self, sampled: Sampled, state: &State) -> bool {
        match self {
            Self::Failover(_) | Self::IsrExit(..) | Self::SessionExit(..) if state.is_simulated => {
                self.timeout(sampled, state).is_some()
            }
            // Real hosts do not report their timeouts, so only the time of the change points to one.
            Self::Failover(id) => state.partitions.get(&id).is_some_and(|partition| {
                sampled.ends_with(partition.elections.iter().map(|(_, at)| *at), state.session_timeout())
            }),
            Self::IsrExit(id, follower) | Self::SessionExit(id, follower) => {
                state.partitions.get(&id).is_some_and(|partition| {
                    let exits = partition.isr_exits.iter().filter(|(replica, _)| *replica == follower);
                    // The follower's last fetch precedes the first sample of the stall.
                    let lag = state.replica_lag().saturating_sub(SAMPLE * 4);
                    let lags_at = sampled.stalled_at + lag.max(state.session_timeout() + AFTERWARDS);
                    let exits =
                        exits.map(|(_, at)| *at).filter(|at| matches!(self, Self::IsrExit(..)) || *at < lags_at);
                    sampled.ends_with(exits, state.reaction_time())
                })
            }
            Self::NewController => sampled.ends_with(state.controller_elections.iter().copied(), Span::ZERO),
            Self::MemberExpiry => sampled.ends_with(state.member_expiries.iter().copied(), Span::ZERO),
            // A stall is sampled from its second sample interval on, and up to one interval before its end.
            Self::Lasts(length) => sampled.last - sampled.stalled_at + SAMPLE * 2 >= length,
            Self::Reaches(deadline) => sampled.last + SAMPLE >= deadline,
        }
    }
}

impl Sampled {
    /// Returns whether one of the events ended the wait, late enough to come from a timer of `timeout`. A session can
    /// expire a third early, counted from its last heartbeat, and the stall may have begun after the fault.
    fn ends_with(self, mut events: impl Iterator<Item = Instant>, timeout: Span) -> bool {
        let earliest = self.first.max(self.stalled_at + timeout / 4);
        events.any(|at| (earliest..=self.last + AFTERWARDS).contains(&at))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_event_at_the_end_of_a_wait_comes_from_its_timer() {
        let at = |seconds| Instant::ZERO + Span::from_secs(seconds);
        let sampled = Sampled { stalled_at: at(10), first: at(10), last: at(28) };
        let ends_with = |seconds| sampled.ends_with([at(seconds)].into_iter(), Span::from_secs(18));
        assert_eq!([5, 11, 28, 30, 60].map(ends_with), [false, false, true, true, false]);
    }
}

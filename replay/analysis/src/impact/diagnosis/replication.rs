//! Follows a leader's high watermark to the follower or the ISR change that it waits for.

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::ProcessId;
use faultline_types::time::Span;
use faultline_types::waits::{Leader, Replica};

use super::chain::Hop;
use super::harm::{Hindrance, worst};
use super::{Chain, Diagnosis, Premise, Reason, Wait};
use crate::impact::state::Absence;
use crate::impact::timeouts::Timeout;

impl Diagnosis<'_> {
    pub(super) fn leading(&self, wait: Wait) -> Option<Leader> {
        match self.facts?.replica(wait.leader, wait.id) {
            Replica::Leader(leader) => Some(leader),
            _ => None,
        }
    }

    /// Explains why a leader commits no records, with the delay that this adds; `None` if it waits for nothing.
    pub(super) fn high_watermark(&self, wait: Wait) -> Option<(Chain, Span)> {
        let Wait { id, partition, leader, .. } = wait;
        let leading = self.leading(wait);
        let in_sync = leading.as_ref().map_or(partition.isr.len(), |it| it.in_sync);
        if in_sync < self.state.min_isr(id).value {
            return Some((self.or_uninformed(self.small_isr(wait, in_sync), wait), Span::MAX));
        }
        // The next record is certain to wait for an unreachable member, even where no record is waiting now.
        let unreachable = partition.isr.iter().copied().filter(|member| self.outage(*member, leader).is_some());
        let awaited = leading.iter().flat_map(|it| &it.awaited).filter_map(|broker| self.state.broker(*broker));
        let harms = Vec::from_iter(unreachable.chain(awaited).map(|follower| (follower, self.fetcher(wait, follower))));
        let blocking = harms.iter().filter_map(|(_, harm)| harm.as_ref()).filter(|harm| harm.cost == Span::MAX);
        let blocking_faults = Vec::from_iter(blocking.filter_map(|harm| harm.fault));
        let (follower, harm) =
            harms.into_iter().min_by_key(|(_, harm)| std::cmp::Reverse(harm.as_ref().map(|it| it.cost)))?;
        let (chain, cost) = match harm {
            // Each follower that cannot fetch holds the high watermark by itself.
            Some(harm) if harm.cost == Span::MAX => {
                (self.lost_follower(wait, follower, harm).also_by(&blocking_faults), Span::MAX)
            }
            Some(harm) => (harm.clone().chain(), harm.cost),
            None => self.idle_follower(wait, follower).map_or((Chain::unknown(), Span::ZERO), |it| (it, Span::MAX)),
        };
        let chain = if cost == Span::MAX || !chain.is_known() { self.or_uninformed(chain, wait) } else { chain };
        Some((chain.behind(Hop::Follower(follower)), cost))
    }

    /// Returns the saturated fetcher that has been so for the longest time.
    pub(in crate::impact) fn slowest_fetcher(&self) -> Option<Chain> {
        let led = self.state.partitions.values().filter_map(|partition| Some((partition.leader?, &partition.replicas)));
        let pairs: ChunkedSet<_> =
            led.flat_map(|(leader, all)| all.iter().map(move |follower| (*follower, leader))).collect();
        let saturation =
            |(follower, leader)| self.link(follower, leader, self.state.now).filter(Hindrance::is_saturation);
        worst(pairs.into_iter().map(saturation)).map(Hindrance::chain)
    }

    /// Returns the harm to a follower's fetches.
    pub(super) fn fetcher(&self, wait: Wait, follower: ProcessId) -> Option<Hindrance> {
        let storage = match self.facts.map(|facts| facts.replica(follower, wait.id)) {
            Some(Replica::Offline) => Some(self.failed_dir(follower)),
            Some(Replica::Follower { is_flushing: true, .. }) => self.disk(follower, wait.since),
            _ => None,
        };
        worst([self.link(follower, wait.leader, wait.since), storage])
    }

    /// Blames the steps of the leader's clock, once a steady clock would have removed the follower from the ISR.
    fn unnoticed_lag(&self, wait: Wait, follower: ProcessId) -> Option<Chain> {
        let (state, leader) = (self.state, wait.leader);
        let clock = state.faults.of_clocks([state.host(leader); 2]).next()?;
        // The leader looks for lagging followers twice per period.
        if state.now - wait.since <= state.replica_lag() * 3 / 2 {
            return None;
        }
        Some(Reason::UnnoticedLag { leader, follower }.by([clock]))
    }

    /// Explains the wait for a follower that cannot fetch.
    fn lost_follower(&self, wait: Wait, follower: ProcessId, harm: Hindrance) -> Chain {
        let state = self.state;
        let fault = harm.fault;
        let absence = state.absent.get(&follower).cloned();
        let mut chain = if wait.partition.isr.contains(&follower) {
            if let Some(chain) = self.failover(wait) {
                let premise = Self::premise_of(&chain, wait.id, state.reaction_time());
                chain.provided(premise, harm.chain())
            } else if let Some(chain) = self.isr_change(wait) {
                chain
            } else if harm.is_outage()
                && let Some(chain) = self.unnoticed_lag(wait, follower)
            {
                chain
            } else if harm.is_outage() {
                let keeps_session = self.has_session(follower);
                let premise = match absence {
                    None | Some(Absence::Paused) if !keeps_session => Premise::SessionExit(wait.id, follower),
                    _ => Premise::IsrExit(wait.id, follower),
                };
                // The timeout to expect, which stands where the run does not show one. The leader looks for lagging
                // followers twice per period, so that takes a quarter longer on average.
                let lags_first = keeps_session || state.session_timeout() > state.replica_lag() * 5 / 4;
                let timeout = if lags_first { Timeout::ReplicaLag } else { Timeout::Session };
                Chain::from(Reason::IsrShrink { follower, absence, timeout }).provided(premise, harm.chain())
            } else {
                harm.chain()
            }
        } else if state.failed_dirs.contains_key(&follower) {
            Reason::OfflineFollower { follower }.into()
        } else {
            Reason::DepartedFollower { follower, absence }.into()
        };
        chain.faults.extend(fault);
        chain
    }

    /// Explains the wait for a follower that could fetch.
    fn idle_follower(&self, wait: Wait, follower: ProcessId) -> Option<Chain> {
        // The high watermark also waits for a caught-up follower that has not yet joined the ISR.
        if let Some(obstacle) = self.throttled_member(wait.id, follower) {
            return Some(Reason::Operation(obstacle).into());
        }
        let own_epoch = self.leading(wait)?.epoch;
        // Leader and follower disagree on the epoch until the controller has reached both.
        let uninformed = match self.facts?.replica(follower, wait.id) {
            Replica::Follower { epoch, is_backing_off, .. } if epoch == own_epoch => {
                if !is_backing_off {
                    return self.isr_change(wait);
                }
                let backoff = self.delayed_fetch(follower).unwrap_or_else(|| Reason::FetchBackoff { follower }.into());
                return Some(self.isr_change(wait).unwrap_or(backoff));
            }
            Replica::Follower { epoch, .. } if epoch > own_epoch => wait.leader,
            _ => follower,
        };
        self.controller(uninformed, wait.since).or_else(|| self.store(uninformed, wait.since)).or_else(|| {
            let stop = self.state.faults.last_stop(follower).filter(|stop| stop.until >= wait.since)?;
            Some(Reason::RestartedFollower { follower }.by(stop.fault))
        })
    }

    /// Explains an ISR change that the leader has proposed, and that does not complete.
    pub(super) fn isr_change(&self, wait: Wait) -> Option<Chain> {
        let Wait { leader, since, .. } = wait;
        let leading = self.leading(wait).filter(|it| it.is_changing_isr)?;
        let controller = self.state.controller.filter(|it| !self.state.is_kraft() && self.has_session(*it));
        let chain = match controller.and_then(|controller| Some((controller, self.outage(leader, controller)?))) {
            _ if leading.writes_isr => self.store(leader, since)?,
            Some((controller, outage)) => Reason::ControllerUnreachable { leader, controller }.by(outage.fault),
            None => self.controller(leader, since).or_else(|| self.silent_former_controller(leader))?,
        };
        Some(chain.behind(Hop::IsrChange))
    }

    /// Explains an ISR change that went to the former controller. A broker keeps that address until a request fails,
    /// which takes a timeout unless the connection is refused.
    fn silent_former_controller(&self, leader: ProcessId) -> Option<Chain> {
        let former = self.state.former_controller?;
        if !matches!(self.state.absent.get(&former), None | Some(Absence::Paused | Absence::PowerLoss)) {
            return None;
        }
        Some(self.outage(leader, former)?.chain().behind(Hop::Controller(former)))
    }

    /// Explains an ISR below `min.insync.replicas`, with the faults that keep the other replicas out of it.
    fn small_isr(&self, wait: Wait, in_sync: usize) -> Chain {
        let Wait { id, partition, leader, since, .. } = wait;
        let outside = || partition.replicas.iter().filter(|replica| !partition.isr.contains(replica));
        // A follower that cannot keep up needs throughput, not a lower min ISR.
        let too_slow = |follower: &ProcessId| {
            Some(
                self.fetcher(wait, *follower)
                    .filter(Hindrance::is_saturation)?
                    .chain()
                    .behind(Hop::Follower(*follower)),
            )
        };
        self.no_quorum().or_else(|| self.isr_change(wait)).or_else(|| outside().find_map(too_slow)).unwrap_or_else(
            || {
                let fault = |follower: &ProcessId| {
                    let current = worst([self.fetcher(wait, *follower), self.session(*follower, since)]);
                    current.and_then(|it| it.fault).or_else(|| self.earlier_fault(*follower, leader, since))
                };
                let reason = Reason::IsrTooSmall { in_sync, min_isr: self.state.min_isr(id) };
                self.with_prolonging(reason.by(outside().filter_map(fault)), outside())
            },
        )
    }
}

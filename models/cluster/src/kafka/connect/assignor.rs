//! `IncrementalCooperativeAssignor`: assigns tasks to workers (KIP-415).
//!
//! The tasks of a departed worker are withheld for a while in case it returns. The assignor keeps the previous
//! assignment only in memory, and a returning worker has a new member id. A group's only worker is also its leader, and
//! runs the assignor. If it briefly loses its membership, it treats its old member id as a departed worker and
//! withholds its own tasks. A restarted worker remembers nothing, and gets all tasks immediately.
//!
//! Connectors are not modelled, only their tasks.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::MemberId;
use faultline_types::time::{Instant, Span};

/// The tasks of each member.
pub(super) type TaskAssignments = ChunkedMap<MemberId, ChunkedSet<u16>>;

/// The state that the leader of a worker group keeps from its previous assignments.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Assignor {
    previous: ChunkedSet<u16>,
    revoked: ChunkedSet<u16>,
    members: ChunkedSet<MemberId>,
    generation: Option<i32>,
    /// Members that were idle while lost tasks were withheld.
    candidates: ChunkedSet<MemberId>,
    /// Time at which the withheld tasks are reassigned.
    due: Option<Instant>,
}

/// The inputs of one assignment.
#[derive(Clone, Copy, Debug)]
pub(super) struct AssignmentInput<'a> {
    pub(super) now: Instant,
    /// Total number of tasks.
    pub(super) tasks: u16,
    /// The tasks that each member reports running.
    pub(super) reported: &'a TaskAssignments,
    /// The generation that is being formed.
    pub(super) generation: i32,
    /// The last generation whose assignment this worker got.
    pub(super) completed: Option<i32>,
    /// `scheduled.rebalance.max.delay.ms`. At 0, no tasks are withheld.
    pub(super) max_delay: Span,
    /// Whether lost tasks stay unassigned until another rebalance when `max_delay` is 0
    /// ([`Defect::LostTasksForgotten`](faultline_types::defect::Defect::LostTasksForgotten)).
    pub(super) forgets: bool,
}

impl Assignor {
    /// Assigns the tasks. Revoked tasks are removed now and given to other members in the next rebalance. The second
    /// value is the delay for which lost tasks are withheld, after which the group must rebalance again.
    pub(super) fn assign(&mut self, assignment_input: AssignmentInput<'_>) -> (TaskAssignments, Option<Span>) {
        let AssignmentInput { reported, generation, .. } = assignment_input;
        if self.generation != assignment_input.completed {
            self.previous.clear();
        }
        let active: ChunkedSet<u16> = reported.values().flatten().copied().collect();
        // A member still runs a task that was revoked, so start again from the tasks that are actually running.
        if !std::mem::take(&mut self.revoked).is_disjoint(&active) {
            self.previous.clone_from(&active);
        }
        let mut new: ChunkedSet<u16> = (0..assignment_input.tasks)
            .filter(|task| !self.previous.contains(task) && !active.contains(task))
            .collect();
        let lost: ChunkedSet<u16> = self.previous.difference(&active).copied().collect();
        let mut shares = reported.clone();
        let delay = self.handle_lost(assignment_input, &lost, &mut new, &mut shares);

        let mut revoked = duplicated_tasks(reported);
        if delay.is_none() {
            revoked.extend(surplus(assignment_input.tasks, reported, &revoked));
        }
        for task in new {
            assign_to_least_loaded(&mut shares, task);
        }
        for share in shares.values_mut() {
            share.retain(|task| !revoked.contains(task));
        }
        self.previous = shares.values().flatten().chain(&lost).copied().collect();
        self.revoked = revoked;
        self.members = reported.keys().copied().collect();
        self.generation = Some(generation);
        (shares, delay)
    }

    /// `handleLostAssignments`. Returns the delay for which lost tasks are withheld.
    fn handle_lost(
        &mut self,
        assignment_input: AssignmentInput<'_>,
        lost: &ChunkedSet<u16>,
        new: &mut ChunkedSet<u16>,
        shares: &mut TaskAssignments,
    ) -> Option<Span> {
        let AssignmentInput { now, reported, max_delay, forgets, .. } = assignment_input;
        if lost.is_empty() {
            self.forget_delay();
            return None;
        }
        match self.due {
            // All previous members are still present, so one of them must have missed its assignment. Reassign without
            // delay.
            None if self.members.iter().all(|member| reported.contains_key(member)) => {
                new.extend(lost);
                None
            }
            _ if max_delay == Span::ZERO && !forgets => {
                new.extend(lost);
                None
            }
            Some(due) if now >= due => {
                let candidates: Vec<MemberId> =
                    self.candidates.iter().filter(|member| shares.contains_key(member)).copied().collect();
                if candidates.is_empty() {
                    new.extend(lost);
                }
                for (task, member) in lost.iter().zip(candidates.iter().cycle()) {
                    shares.entry(*member).or_default().insert(*task);
                }
                self.forget_delay();
                None
            }
            due => {
                let idle = shares.iter().filter(|(_, share)| share.is_empty());
                self.candidates.extend(idle.map(|(member, _)| *member));
                let due = *self.due.insert(due.unwrap_or(now + max_delay));
                Some(due - now).filter(|delay| *delay > Span::ZERO)
            }
        }
    }

    fn forget_delay(&mut self) {
        self.candidates.clear();
        self.due = None;
    }
}

/// Returns the tasks that several members run; they are revoked from all of them.
fn duplicated_tasks(reported: &TaskAssignments) -> ChunkedSet<u16> {
    let mut seen = ChunkedSet::new();
    reported.values().flatten().filter(|task| !seen.insert(**task)).copied().collect()
}

/// `performTaskRevocation`: if some members are idle, returns the tasks to revoke from members with more than the
/// average.
fn surplus(tasks: u16, reported: &TaskAssignments, revoked: &ChunkedSet<u16>) -> Vec<u16> {
    let own = |share: &ChunkedSet<u16>| -> Vec<u16> { share.difference(revoked).copied().collect() };
    let shares: Vec<Vec<u16>> = reported.values().map(own).collect();
    if shares.iter().all(Vec::is_empty) || !shares.iter().any(Vec::is_empty) {
        return Vec::new();
    }
    let max_share = usize::from(tasks).div_ceil(shares.len());
    shares.iter().flat_map(|share| share.iter().take(share.len().saturating_sub(max_share))).copied().collect()
}

/// Gives a task to the member with the fewest.
fn assign_to_least_loaded(shares: &mut TaskAssignments, task: u16) {
    if let Some(share) = shares.values_mut().min_by_key(|share| share.len()) {
        share.insert(task);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DELAY: Span = Span::from_secs(300);

    fn shares(of: &[(u64, &[u16])]) -> TaskAssignments {
        of.iter().map(|(member, tasks)| (MemberId(*member), tasks.iter().copied().collect())).collect()
    }

    /// A group leader that assigns once per generation and receives each of its own assignments. The fields are the
    /// assignor, the generation, the maximum delay, and whether `Defect::LostTasksForgotten` is enabled.
    struct Leader(Assignor, i32, Span, bool);

    impl Leader {
        fn new() -> Self {
            Self(Assignor::default(), 0, DELAY, false)
        }

        fn ask(&mut self, at: u64, tasks: u16, reported: &[(u64, &[u16])]) -> (TaskAssignments, Option<Span>) {
            let completed = (self.1 > 0).then_some(self.1);
            self.1 += 1;
            let now = Instant::ZERO + Span::from_secs(at);
            let reported = &shares(reported);
            let generation = self.1;
            let max_delay = self.2;
            let forgets = self.3;
            self.0.assign(AssignmentInput { now, tasks, reported, generation, completed, max_delay, forgets })
        }
    }

    #[test]
    fn a_worker_that_comes_back_under_a_new_name_waits_for_itself() {
        let mut leader = Leader::new();
        assert_eq!(leader.ask(0, 1, &[(1, &[])]), (shares(&[(1, &[0])]), None));
        assert_eq!(leader.ask(50, 1, &[(2, &[])]), (shares(&[(2, &[])]), Some(DELAY)));
        assert_eq!(leader.ask(100, 1, &[(2, &[])]), (shares(&[(2, &[])]), Some(Span::from_secs(250))));
        assert_eq!(leader.ask(350, 1, &[(2, &[])]), (shares(&[(2, &[0])]), None));
        // A new process remembers nothing, and gets its tasks at once.
        assert_eq!(Leader::new().ask(50, 1, &[(2, &[])]), (shares(&[(2, &[0])]), None));
    }

    #[test]
    fn a_lost_workers_tasks_go_to_members_that_joined_idle() {
        let mut leader = Leader::new();
        assert_eq!(leader.ask(0, 4, &[(1, &[]), (2, &[])]), (shares(&[(1, &[0, 2]), (2, &[1, 3])]), None));
        assert_eq!(leader.ask(20, 4, &[(1, &[0, 2])]), (shares(&[(1, &[0, 2])]), Some(DELAY)));
        let back = leader.ask(60, 4, &[(1, &[0, 2]), (3, &[])]);
        assert_eq!(
            back,
            (shares(&[(1, &[0, 2]), (3, &[])]), Some(Span::from_secs(260))),
            "nothing is revoked meanwhile"
        );
        assert_eq!(leader.ask(320, 4, &[(1, &[0, 2]), (3, &[])]), (shares(&[(1, &[0, 2]), (3, &[1, 3])]), None));
    }

    #[test]
    fn without_a_delay_lost_tasks_are_given_away_at_once() {
        for forgets in [false, true] {
            let mut leader = Leader(Assignor::default(), 0, Span::ZERO, forgets);
            leader.ask(0, 2, &[(1, &[]), (2, &[])]);
            let lost: &[u16] = if forgets { &[] } else { &[1] };
            assert_eq!(leader.ask(20, 2, &[(1, &[0]), (3, &[])]), (shares(&[(1, &[0]), (3, lost)]), None));
            // Even with the bug, the next rebalance assigns the lost task.
            assert_eq!(leader.ask(90, 2, &[(1, &[0]), (3, lost)]), (shares(&[(1, &[0]), (3, &[1])]), None));
        }
    }

    #[test]
    fn a_new_worker_gets_its_part_in_two_rebalances() {
        let mut leader = Leader::new();
        assert_eq!(leader.ask(0, 4, &[(1, &[])]), (shares(&[(1, &[0, 1, 2, 3])]), None));
        assert_eq!(leader.ask(10, 4, &[(1, &[0, 1, 2, 3]), (2, &[])]), (shares(&[(1, &[2, 3]), (2, &[])]), None));
        assert_eq!(leader.ask(11, 4, &[(1, &[2, 3]), (2, &[])]), (shares(&[(1, &[2, 3]), (2, &[0, 1])]), None));
    }

    #[test]
    fn a_duplicated_task_is_revoked_from_both_workers_and_reassigned() {
        let mut leader = Leader::new();
        leader.ask(0, 2, &[(1, &[]), (2, &[])]);
        assert_eq!(leader.ask(9, 2, &[(1, &[0, 1]), (2, &[1])]).0, shares(&[(1, &[0]), (2, &[])]));
        assert_eq!(leader.ask(10, 2, &[(1, &[0]), (2, &[])]), (shares(&[(1, &[0]), (2, &[1])]), None));
    }
}

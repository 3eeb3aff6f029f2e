//! `IncrementalCooperativeAssignor`: assigns connectors and tasks to workers (KIP-415), as it has since Kafka 3.4.
//!
//! The jobs of a departed worker are withheld for a while in case it returns. The assignor keeps the previous
//! assignment only in memory, and a returning worker has a new member id. A group's only worker is also its leader, and
//! runs the assignor. If it briefly loses its membership, it treats its old member id as a departed worker and
//! withholds its own jobs. A restarted worker remembers nothing, and gets all jobs immediately.

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::MemberId;
use faultline_types::time::{Instant, Span};

use super::job::{Job, Jobs};

/// Factor by which the wait between successive revocations grows, from 1 ms (KAFKA-12495).
const REVOCATION_BACKOFF: u64 = 40;

/// The jobs of each member.
pub(super) type Shares = ChunkedMap<MemberId, Jobs>;

/// The state that the leader of a worker group keeps from its previous assignments.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Assignor {
    previous: Jobs,
    revoked: Jobs,
    /// Members from which the last round revoked jobs to balance the load.
    relieved: ChunkedSet<MemberId>,
    members: ChunkedSet<MemberId>,
    generation: Option<i32>,
    /// Members that were idle while lost jobs were withheld, in the order of their arrival.
    candidates: Vec<MemberId>,
    /// Time of the scheduled rebalance.
    due: Option<Instant>,
    delay: Span,
    /// Whether the last round revoked jobs to balance the load, and the number of such rounds that have had to wait.
    has_just_revoked: bool,
    successive_revocations: u32,
}

/// The inputs of one assignment.
#[derive(Clone, Copy, Debug)]
pub(super) struct AssignmentInput<'a> {
    pub(super) now: Instant,
    pub(super) configured: &'a Jobs,
    /// The jobs that each member reports running.
    pub(super) reported: &'a Shares,
    /// The generation that is being formed.
    pub(super) generation: i32,
    /// The last generation whose assignment this worker got.
    pub(super) completed: Option<i32>,
    /// `scheduled.rebalance.max.delay.ms`. At 0, no jobs are withheld.
    pub(super) max_delay: Span,
    /// Whether lost jobs stay unassigned until another rebalance when `max_delay` is 0
    /// ([`Defect::LostTasksForgotten`](faultline_types::defect::Defect::LostTasksForgotten)).
    pub(super) forgets: bool,
}

impl Assignor {
    /// Assigns the jobs. Revoked jobs are removed now and given to other members in the next rebalance. The second
    /// value is the delay after which the group must rebalance again.
    pub(super) fn assign(&mut self, input: AssignmentInput<'_>) -> (Shares, Option<Span>) {
        if self.generation != input.completed {
            self.previous.clear();
        }
        let active: Jobs = input.reported.values().flatten().copied().collect();
        // A member still runs a job that was revoked, so start again from the jobs that are actually running.
        if !self.revoked.is_disjoint(&active) {
            self.previous.clone_from(&active);
        }
        let lost: Jobs = self.previous.difference(&active).copied().collect();
        let is_new = |job: &Job| !self.previous.contains(job) && !active.contains(job);
        let mut unassigned: Vec<Job> = input.configured.iter().copied().filter(is_new).collect();

        // Each share lists a member's older jobs first, since those are revoked first.
        self.revoked = duplicated(input.reported);
        self.relieved.clear();
        let mut loads: Vec<Load> = Vec::new();
        for (member, share) in input.reported {
            loads.push(Load { member: *member, jobs: share.difference(&self.revoked).copied().collect() });
        }
        if self.handle_lost(input, &lost, &mut loads) {
            unassigned.extend(&lost);
        }
        self.balance(input, &mut loads);
        for are_connectors in [true, false] {
            spread(&unassigned, are_connectors, &mut loads);
        }

        let shares: Shares = loads.into_iter().map(|load| (load.member, load.jobs.into_iter().collect())).collect();
        self.previous = shares.values().flatten().chain(&lost).copied().collect();
        self.members = shares.keys().copied().collect();
        self.generation = Some(input.generation);
        (shares, Some(self.delay).filter(|delay| *delay > Span::ZERO))
    }

    /// Returns whether the last round revoked jobs from `member` to balance the load. Those may be lost jobs that it was
    /// given in the same round, and never ran.
    pub(super) fn has_relieved(&self, member: MemberId) -> bool {
        self.relieved.contains(&member)
    }

    /// Withholds the lost jobs, or gives them to the members that have waited for them (`handleLostAssignments`). Returns
    /// whether they are to be assigned like new ones instead.
    fn handle_lost(&mut self, input: AssignmentInput<'_>, lost: &Jobs, loads: &mut [Load]) -> bool {
        if lost.is_empty() && !self.has_just_revoked {
            self.reset_delay();
            return false;
        }
        // If all previous members are still present, one of them must have missed its assignment.
        let has_same_members = self.members.iter().all(|member| input.reported.contains_key(member));
        if self.due.is_none() && has_same_members || input.max_delay == Span::ZERO && !input.forgets {
            return true;
        }

        if self.due.is_some_and(|due| input.now >= due) {
            let place = |member: &MemberId| loads.iter().position(|load| load.member == *member);
            let waiting: Vec<usize> = self.candidates.iter().filter_map(place).collect();
            for are_connectors in [true, false] {
                let jobs = lost.iter().filter(|job| job.is_connector() == are_connectors);
                for (job, index) in jobs.zip(waiting.iter().cycle()) {
                    loads[*index].jobs.push(*job);
                }
            }
            self.reset_delay();
            self.has_just_revoked = false;
            return waiting.is_empty();
        }

        for load in loads {
            if load.jobs.is_empty() && !self.candidates.contains(&load.member) {
                self.candidates.push(load.member);
            }
        }
        self.delay = *self.due.get_or_insert(input.now + input.max_delay) - input.now;
        false
    }

    /// Revokes the jobs beyond each member's fair share, unless a delay is running or the last round did that too.
    fn balance(&mut self, input: AssignmentInput<'_>, loads: &mut [Load]) {
        if self.delay > Span::ZERO {
            self.has_just_revoked = false;
            return;
        }
        let surplus = [true, false].map(|are_connectors| surplus(input.configured, are_connectors, loads)).concat();
        if surplus.is_empty() {
            if std::mem::take(&mut self.has_just_revoked) {
                self.successive_revocations = 0;
            }
            return;
        }

        if self.has_just_revoked && input.max_delay > Span::ZERO {
            self.successive_revocations += 1;
            let backoff = REVOCATION_BACKOFF.saturating_pow(self.successive_revocations);
            self.delay = Span::from_ms(backoff.min(input.max_delay.as_ms()));
            self.due = Some(input.now + self.delay);
            return;
        }
        for load in loads {
            if load.jobs.iter().any(|job| surplus.contains(job)) {
                self.relieved.insert(load.member);
            }
            load.jobs.retain(|job| !surplus.contains(job));
        }
        self.revoked.extend(surplus);
        self.has_just_revoked = true;
    }

    fn reset_delay(&mut self) {
        self.candidates.clear();
        self.due = None;
        self.delay = Span::ZERO;
    }
}

/// A member's jobs during an assignment (`WorkerLoad`). Connectors and tasks are balanced separately.
struct Load {
    member: MemberId,
    jobs: Vec<Job>,
}

impl Load {
    fn of_kind(&self, are_connectors: bool) -> impl Iterator<Item = Job> {
        self.jobs.iter().copied().filter(move |job| job.is_connector() == are_connectors)
    }
}

/// Returns the jobs that several members run; they are revoked from all of them.
fn duplicated(reported: &Shares) -> Jobs {
    let mut seen = Jobs::new();
    reported.values().flatten().filter(|job| !seen.insert(**job)).copied().collect()
}

/// Returns the jobs of one kind that members have beyond an even distribution (`loadBalancingRevocations`).
fn surplus(configured: &Jobs, are_connectors: bool, loads: &[Load]) -> Vec<Job> {
    assert!(!loads.is_empty(), "the leader is a member");
    let total = configured.iter().filter(|job| job.is_connector() == are_connectors).count();
    let mut extras = total % loads.len();
    let mut surplus = Vec::new();
    for load in loads {
        let mut excess = load.of_kind(are_connectors).count().saturating_sub(total / loads.len());
        if excess > 0 && extras > 0 {
            excess -= 1;
            extras -= 1;
        }
        surplus.extend(load.of_kind(are_connectors).take(excess));
    }
    surplus
}

/// Gives each job of one kind to the member with the fewest (`assignConnectors`, `assignTasks`).
fn spread(jobs: &[Job], are_connectors: bool, loads: &mut [Load]) {
    loads.sort_by_key(|load| (load.of_kind(are_connectors).count(), load.member));
    for job in jobs.iter().filter(|job| job.is_connector() == are_connectors) {
        if let Some(load) = loads.iter_mut().min_by_key(|load| load.of_kind(are_connectors).count()) {
            load.jobs.push(*job);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DELAY: Span = Span::from_secs(300);

    fn shares(of: &[(u64, &[u16])]) -> Shares {
        of.iter()
            .map(|(member, tasks)| (MemberId(*member), tasks.iter().copied().map(Job::SourceTask).collect()))
            .collect()
    }

    /// A group leader that assigns once per generation and receives each of its own assignments. The fields are the
    /// assignor, the generation, the maximum delay, and whether `Defect::LostTasksForgotten` is enabled.
    struct Leader(Assignor, i32, Span, bool);

    impl Leader {
        fn new() -> Self {
            Self(Assignor::default(), 0, DELAY, false)
        }

        fn ask(&mut self, at: u64, tasks: u16, reported: &[(u64, &[u16])]) -> (Shares, Option<Span>) {
            let completed = (self.1 > 0).then_some(self.1);
            self.1 += 1;
            let now = Instant::ZERO + Span::from_secs(at);
            let reported = &shares(reported);
            let generation = self.1;
            let max_delay = self.2;
            let forgets = self.3;
            let configured = &(0..tasks).map(Job::SourceTask).collect();
            self.0.assign(AssignmentInput { now, configured, reported, generation, completed, max_delay, forgets })
        }
    }

    /// Parses `a=c,s0 b=`, in which a letter stands for a worker or a connector.
    fn parse(text: &str) -> Shares {
        let job = |word: &str| match ["c", "h", "s", "c0", "h0"].iter().position(|known| *known == word) {
            Some(number) => Job::decode(number as u16),
            None => Job::SourceTask(word[1..].parse().unwrap()),
        };
        let share =
            |part: &str| (MemberId(part.as_bytes()[0].into()), part[2..].split_terminator(',').map(job).collect());
        text.split(' ').map(share).collect()
    }

    #[test]
    fn assignments_and_delays_are_those_of_kafkas_assignor() {
        let mut assignor = Assignor::default();
        for line in include_str!("../../../../../tests/kafka-tables/mirror-tasks.tsv").lines().skip(2) {
            let row = Vec::from_iter(line.split('\t'));
            let [generation, time, max_delay, tasks, delay] = [1, 2, 3, 4, 7].map(|at| row[at].parse::<u64>().unwrap());
            if generation == 1 {
                assignor = Assignor::default();
            }

            let (assigned, waits) = assignor.assign(AssignmentInput {
                now: Instant::ZERO + Span::from_ms(time),
                configured: &(0..Job::SourceTask(tasks as u16).encode()).map(Job::decode).collect(),
                reported: &parse(row[5]),
                generation: generation as i32,
                completed: assignor.generation,
                max_delay: Span::from_ms(max_delay),
                forgets: false,
            });
            assert_eq!((assigned, waits.unwrap_or_default().as_ms()), (parse(row[6]), delay), "{line}");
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
    fn lost_tasks_beyond_a_candidates_share_are_revoked_in_the_round_that_assigns_them() {
        let mut leader = Leader::new();
        leader.ask(0, 2, &[(1, &[])]);
        leader.ask(20, 2, &[(2, &[])]);
        assert_eq!(leader.ask(320, 2, &[(2, &[]), (3, &[])]), (shares(&[(2, &[1]), (3, &[])]), None));
        assert!(leader.0.has_relieved(MemberId(2)), "only its rejoin gets task 0 assigned");
        assert_eq!(leader.ask(321, 2, &[(2, &[1]), (3, &[])]), (shares(&[(2, &[1]), (3, &[0])]), None));
        assert!(!leader.0.has_relieved(MemberId(2)));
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

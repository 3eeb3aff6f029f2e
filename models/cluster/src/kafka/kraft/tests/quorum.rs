//! The quorum: elections, network partitions and random crashes.

use std::collections::{BTreeMap, BTreeSet};

use faultline_types::id::ProcessId;
use faultline_types::observation::{Observation, QuorumRole};
use faultline_types::process::{Input, Loss};
use faultline_types::random::{Purpose, Random};
use faultline_types::time::Span;

use super::{Cluster, node};

const RELEASES: [&str; 4] = ["3.6.2", "3.9.0", "4.0.0", "4.1.0"];
const SECOND: Span = Span::from_secs(1);

#[test]
fn a_quorum_elects_one_leader_and_keeps_writing() {
    for release in RELEASES {
        for voters in 1..=5 {
            let mut cluster = Cluster::new(voters, release);
            cluster.run_for(SECOND * 20);
            let leader = cluster.leader();
            let epoch = cluster.epoch(leader);
            assert!((0..voters).all(|voter| cluster.epoch(voter) == epoch), "{release}, {voters} voters");
            let written = |cluster: &Cluster| cluster.harness.process(leader).raft().next_offset();
            let before = written(&cluster);
            cluster.run_for(SECOND * 10);
            // A record every half a second, and no election.
            assert!((19..=21).contains(&(written(&cluster) - before)), "{release}, {voters} voters");
            assert_eq!((cluster.leader(), cluster.epoch(leader)), (leader, epoch));
        }
    }
}

#[test]
fn a_leader_that_is_cut_off_is_replaced_and_resigns_since_3_7() {
    for release in RELEASES {
        let mut cluster = Cluster::new(3, release);
        cluster.run_for(SECOND * 20);
        let old = cluster.leader();
        let epoch = cluster.epoch(cluster.leader());
        let cut = cluster.harness.now();
        cluster.isolate(old);
        cluster.run_for(SECOND * 30);
        let others = (0..3).filter(|voter| *voter != old);
        let elected = others.filter_map(|voter| cluster.took(voter, QuorumRole::Leader, cut)).min();
        let took = elected.expect("the others elect") - cut;
        assert!((Span::from_ms(1_400)..SECOND * 10).contains(&took), "{release}: after {took}");
        let resigned = cluster.took(old, QuorumRole::Resigned, cut).map(|at| at - cut);
        if release == "3.6.2" {
            assert_eq!((resigned, cluster.active().len()), (None, 2), "it does not find out");
        } else {
            let resigned = resigned.expect("it hears of no majority");
            // Fetches that were waiting on the leader when the network partition began still reset its check-quorum
            // deadline when the next record completes them.
            assert!((Span::from_ms(2_900)..Span::from_ms(3_600)).contains(&resigned), "{release}: after {resigned}");
            cluster.leader();
        }
        cluster.heal();
        cluster.run_for(SECOND * 20);
        assert!(cluster.epoch(cluster.leader()) > epoch);
    }
}

#[test]
fn a_voter_that_was_cut_off_deposes_the_leader_unless_it_runs_a_pre_vote() {
    for release in RELEASES {
        let mut cluster = Cluster::new(3, release);
        cluster.run_for(SECOND * 20);
        let leader = cluster.leader();
        let epoch = cluster.epoch(leader);
        let cut_off = (leader + 1) % 3;
        cluster.isolate(cut_off);
        cluster.run_for(SECOND * 30);
        let grown = cluster.epoch(cut_off) - epoch;
        assert_eq!((cluster.leader(), cluster.epoch(leader)), (leader, epoch), "the majority goes on");
        cluster.heal();
        cluster.run_for(SECOND * 20);
        let after = cluster.epoch(cluster.leader());
        if release < "4" {
            assert!((10..=20).contains(&grown) && after > epoch + grown, "{release}: {epoch} + {grown}, then {after}");
        } else {
            assert_eq!((grown, after, cluster.leader()), (0, epoch, leader), "{release}");
        }
    }
}

/// Returns a voter that was a candidate in the current leader's epoch and lost.
fn loser(cluster: &Cluster) -> Option<u16> {
    let leader = cluster.leader();
    let epoch = cluster.epoch(cluster.leader());
    let stood = |voter: &u16| {
        cluster.harness.observed.iter().any(|seen| {
            let own = Observation::QuorumVote { epoch, candidate: node(*voter) };
            seen.process == ProcessId(*voter) && seen.what == own
        })
    };
    (0..3).filter(|voter| *voter != leader).find(stood)
}

#[test]
fn since_4_0_a_vote_for_oneself_outlives_the_election_that_it_lost() {
    for (release, expected) in [("3.9.0", QuorumRole::Follower), ("4.1.0", QuorumRole::Candidate)] {
        let mut cluster = Cluster::new(3, release);
        cluster.run_for(SECOND * 20);
        // Both other voters become candidates at once, and the former leader's vote decides.
        let lost = (0..50).find_map(|_| {
            let leader = cluster.leader();
            cluster.harness.crash(leader, Loss::Memory);
            cluster.run_for(SECOND * 2 + SECOND / 10);
            cluster.harness.restart(leader);
            cluster.run_for(SECOND * 15);
            loser(&cluster)
        });
        let lost = lost.expect("simultaneous candidates occur within 50 attempts");
        cluster.harness.crash(lost, Loss::Memory);
        let since = cluster.harness.observed.len();
        cluster.harness.restart(lost);
        cluster.run_for(SECOND * 10);
        let role = cluster.harness.observed[since..].iter().find_map(|seen| match seen.what {
            Observation::QuorumRole { role, .. } => Some(role),
            _ => None,
        });
        assert_eq!(role, Some(expected), "{release}");
        cluster.leader();
    }
}

#[test]
fn a_stopping_candidate_continues_its_election() {
    // Since 4.0 the node runs a pre-vote, during which it still knows the old leader and can therefore exit
    // immediately.
    for release in ["3.6.2", "3.9.0"] {
        let mut cluster = Cluster::new(3, release);
        cluster.run_for(SECOND * 20);
        let old = cluster.leader();
        let ending = (old + 1) % 3;
        let other = (old + 2) % 3;
        [old, other].iter().for_each(|voter| cluster.harness.crash(*voter, Loss::Memory));
        cluster.run_for(SECOND * 5);
        let signalled_at = cluster.harness.now();
        cluster.harness.input(ending, Input::Terminate);
        cluster.harness.restart(other);
        cluster.run_for(SECOND * 4);
        let took = |role| cluster.took(ending, role, signalled_at);
        assert!(took(QuorumRole::Leader).is_some_and(|won| took(QuorumRole::Resigned) > Some(won)), "{release}");
    }
}

/// Checks the voters' observations against each other.
#[derive(Default)]
pub(super) struct Agreement {
    /// Number of observations checked.
    seen: usize,
    leaders: BTreeMap<i32, ProcessId>,
    votes: BTreeMap<(ProcessId, i32), i32>,
    /// Each voter's log digest at the end of each batch.
    logs: BTreeMap<ProcessId, BTreeMap<u64, u64>>,
    /// Epochs claimed by a controller; each may be claimed only once.
    claims: BTreeSet<i32>,
    /// Digests at committed ends.
    committed: BTreeMap<u64, u64>,
}

impl Agreement {
    /// Checks the new observations and returns the number of committed batches.
    pub(super) fn check_new(&mut self, cluster: &Cluster) -> usize {
        for observed in &cluster.harness.observed[self.seen..] {
            self.check(observed.process, &observed.what);
        }
        self.seen = cluster.harness.observed.len();
        self.committed.len()
    }

    /// Ends all faults and returns whether the quorum commits more within a minute.
    pub(super) fn keeps_writing(&mut self, cluster: &mut Cluster) -> bool {
        cluster.restart();
        cluster.heal();
        let before = self.check_new(cluster);
        cluster.run_for(SECOND * 60);
        self.check_new(cluster) > before
    }

    fn check(&mut self, process: ProcessId, what: &Observation) {
        match *what {
            Observation::QuorumRole { role, epoch, end, .. } => {
                self.logs.entry(process).or_default().split_off(&(end + 1));
                if role == QuorumRole::Leader {
                    let other = *self.leaders.entry(epoch).or_insert(process);
                    assert_eq!(other, process, "two leaders in epoch {epoch}");
                    let last = self.committed.last_key_value().map_or(0, |(end, _)| *end);
                    assert!(last <= end, "the leader of epoch {epoch} ends at {end}, {last} is committed");
                }
            }
            Observation::ControllerBegin { epoch } => {
                assert!(self.claims.insert(epoch), "{process} claims epoch {epoch}, which has been claimed");
            }
            Observation::QuorumVote { epoch, candidate } => {
                let other = *self.votes.entry((process, epoch)).or_insert(candidate.0);
                assert_eq!(other, candidate.0, "{process} votes twice in epoch {epoch}");
            }
            Observation::QuorumAppend { base_offset, records, digest, .. } => {
                let log = self.logs.entry(process).or_default();
                log.split_off(&(base_offset + 1));
                log.insert(base_offset + u64::from(records), digest);
            }
            Observation::MetadataSnapshotLoaded { end, digest, .. } => {
                self.logs.insert(process, BTreeMap::from([(end, digest)]));
            }
            Observation::QuorumTruncate { to, high_watermark, .. } => {
                assert!(to >= high_watermark, "{process} truncates committed records");
                self.logs.entry(process).or_default().split_off(&(to + 1));
            }
            Observation::QuorumHighWatermark { value, leads, ref batches, .. } => {
                let reported = batches.0.last().map(|batch| batch.next_offset());
                assert_eq!(reported, leads.then_some(value), "a leader reports the batches that it commits");
                for (end, digest) in self.logs.entry(process).or_default().range(..=value) {
                    let known = *self.committed.entry(*end).or_insert(*digest);
                    assert_eq!(known, *digest, "{process} has committed something else below {end}");
                }
            }
            _ => {}
        }
    }
}

#[test]
fn crashes_and_cuts_at_random_never_break_agreement() {
    for (seed, release) in (0..8).zip(RELEASES.into_iter().cycle()) {
        let mut random = Random::new(seed, Purpose::Schedule, 0);
        let voters = random.within(3, 5) as u16;
        let mut cluster = Cluster::new(voters, release);
        let mut agreement = Agreement::default();
        for _ in 0..50 {
            cluster.run_for(Span::from_ms(random.within(50, 2_500)));
            let voter = random.below(voters.into()) as u16;
            match random.below(5) {
                0 => cluster.harness.hold(voter, (voter + 1) % voters),
                1 => cluster.heal(),
                2 => cluster.crash_or_restart(voter, &mut random),
                _ => cluster.restart(),
            }
            agreement.check_new(&cluster);
        }
        let keeps_writing = agreement.keeps_writing(&mut cluster);
        assert!(keeps_writing, "seed {seed}, {release}: the quorum no longer commits");
        cluster.leader();
    }
}

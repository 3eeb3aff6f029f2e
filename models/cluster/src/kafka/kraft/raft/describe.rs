//! DescribeQuorum (KIP-595, KIP-836).

use faultline_types::kafka::kraft::voters::Replica;
use faultline_types::kafka::tools::{QuorumDescription, QuorumProgress};
use faultline_types::sorted_map::SortedMap;
use faultline_types::time::{Instant, Span};

use super::Raft;
use super::role::Role;

/// Time after its last fetch for which an observer is listed (`OBSERVER_SESSION_TIMEOUT_MS`).
const OBSERVER_SESSION: Span = Span::from_secs(300);

/// The last fetch of each voter and observer, with the leader's log end offset at that time.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Fetchers(SortedMap<Replica, (QuorumProgress, u64)>);

impl Fetchers {
    /// Records a fetch at `offset` (`ReplicaState.updateFollowerState`).
    pub(super) fn record(&mut self, replica: Replica, offset: u64, leader_end: u64, wall: Instant) {
        let caught_up_at = match self.0.get(replica) {
            _ if offset >= leader_end => Some(wall),
            Some((last, end_then)) if offset >= *end_then => Some(last.fetched_at),
            last => last.and_then(|(last, _)| last.caught_up_at),
        };
        self.0.insert(replica, (QuorumProgress { log_end: offset, fetched_at: wall, caught_up_at }, leader_end));
    }
}

impl Raft {
    /// Describes the quorum, if this node considers itself its leader.
    pub(in crate::kafka::kraft) fn describe(&self, wall: Instant) -> Option<QuorumDescription> {
        let Role::Leader(leading) = &self.role else { return None };
        let own = QuorumProgress { log_end: self.disk.log().end(), fetched_at: wall, caught_up_at: Some(wall) };
        let others = leading.fetchers.0.iter().map(|(replica, (progress, _))| (replica, *progress));
        let mut nodes: Vec<_> = others.chain([(self.replica(), own)]).collect();
        let progress = |voter| nodes.iter().find(|(replica, _)| *replica == voter).map(|(_, progress)| *progress);
        let voters = self.voters().iter().map(|voter| (voter, progress(voter))).collect();
        // The broker of a combined node fetches under a negative id. In Kafka it shares its controller's log.
        nodes.retain(|(replica, progress)| {
            replica.node.0 >= 0 && !self.voters().has(*replica) && wall.since(progress.fetched_at) < OBSERVER_SESSION
        });
        Some(QuorumDescription {
            leader: self.spec.me,
            epoch: self.disk.election.epoch,
            high_watermark: self.high_watermark,
            voters,
            observers: nodes,
        })
    }
}

//! Failed log directories in KRaft mode (KIP-858): heartbeats report them until the broker restarts.
//!
//! A real broker reports each replica's directory to the controller in advance (AssignReplicasToDirs), and later names
//! only the failed directory. In the model, the heartbeat names the offline replicas instead. The outcome differs only
//! for a replica created less than 500 ms before the failure.

use faultline_types::chunked_set::ChunkedSet;
use faultline_types::id::TopicPartition;
use faultline_types::kafka::kraft::metadata_version::MetadataVersion;
use faultline_types::kafka::kraft::rules::Rules;
use faultline_types::time::Span;

use crate::kafka::broker::mode::Parts;
use crate::kafka::broker::mode::lifecycle::set_timer;
use crate::kafka::kraft::KraftTimer;
use crate::kafka::kraft::raft::RaftSpec;
use crate::messages::Ctx;

/// Exit reason of a broker whose metadata log cannot be written.
const METADATA_DIR_FAILED: &str = "the metadata log directory has failed";

/// Halts the broker if its metadata log directory has failed (`ReplicaManager.handleLogDirFailure`, and the Raft
/// client's fault handler). Returns whether it halted.
pub(super) fn halt_without_metadata_dir(ctx: &mut Ctx<'_>, parts: &Parts) -> bool {
    let has_failed = parts.spec.config.metadata_dir().is_some_and(|dir| ctx.check_dir(dir).is_err());
    if has_failed {
        ctx.exit(METADATA_DIR_FAILED);
    }
    has_failed
}

/// Progress of reporting failed directories to the controller (`BrokerLifecycleManager.offlineDirs`).
#[derive(Clone, Debug, Hash)]
pub(super) struct FailedDirs {
    is_reporting: bool,
    /// Time allowed for the controller to acknowledge a failed directory; `None` in Kafka versions without a limit.
    timeout: Option<Span>,
    /// Directories that a heartbeat has named.
    sent: ChunkedSet<u8>,
    /// Directories that the controller has acknowledged.
    acknowledged: ChunkedSet<u8>,
}

impl FailedDirs {
    pub(super) fn new(raft: &RaftSpec) -> Self {
        Self {
            is_reporting: raft.rules.fails_over_log_dirs,
            timeout: raft.rules.log_dir_failure_deadline.then(|| raft.config.log_dir_failure_timeout()),
            sent: ChunkedSet::new(),
            acknowledged: ChunkedSet::new(),
        }
    }

    /// Adopts the finalised `metadata.version`. Reporting needs both the binary and the level.
    pub(super) fn set_version(&mut self, rules: Rules, finalised: Option<MetadataVersion>) {
        let level = finalised.unwrap_or(rules.formatted_version);
        self.is_reporting = rules.fails_over_log_dirs && level >= MetadataVersion::LOG_DIRS;
    }

    /// Starts a timeout for each failed directory that the controller has not acknowledged. Returns whether a heartbeat
    /// must be sent immediately.
    pub(super) fn on_failure(&self, ctx: &mut Ctx<'_>, parts: &Parts) -> bool {
        if let Some(timeout) = self.timeout {
            for dir in parts.replicas.offline_dirs().filter(|dir| !self.is_acknowledged(*dir)) {
                set_timer(ctx, timeout, KraftTimer::LogDirDeadline(dir));
            }
        }
        self.is_reporting
    }

    /// Returns the offline replicas for the heartbeat that is about to be sent.
    pub(super) fn report(&mut self, parts: &Parts) -> Vec<TopicPartition> {
        if !self.is_reporting {
            return Vec::new();
        }
        self.sent.extend(parts.replicas.offline_dirs());
        parts.replicas.offline_replicas()
    }

    /// Records that the controller has answered the last heartbeat.
    pub(super) fn on_acknowledged(&mut self) {
        self.acknowledged.extend(&self.sent);
    }

    pub(super) fn is_acknowledged(&self, dir: u8) -> bool {
        self.acknowledged.contains(&dir)
    }
}

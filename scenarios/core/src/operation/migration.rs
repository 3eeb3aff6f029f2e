//! The steps of a migration from ZooKeeper to KRaft, and of its rollback.

use faultline_types::id::BrokerId;
use faultline_types::time::Span;
use serde::{Deserialize, Serialize};

use super::{DEFAULT_GRACE, DEFAULT_TIMEOUT};

/// A `migrate` or `roll-back-migration` step. It passes through every phase between the current one and its goal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MigrationStep {
    /// The phase to reach.
    pub goal: Goal,
    /// The nodes that the last rolling restart covers, in order. Empty means all.
    pub nodes: Vec<BrokerId>,
    /// Departures from the safe procedure.
    pub mistakes: Vec<Mistake>,
    /// Time limit of each wait.
    pub timeout: Span,
    /// Time between SIGTERM and SIGKILL.
    pub grace: Span,
}

/// The end of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Goal {
    /// Phase 1: the controllers run, and wait for the brokers.
    Quorum,
    /// Phases 2 and 3: the brokers know the quorum, the metadata is copied, and a KRaft controller leads.
    DualWrite,
    /// Phase 4: the brokers run in KRaft mode.
    KraftBrokers,
    /// Phase 5: the controllers no longer write to ZooKeeper.
    Finalized,
    /// Rollback: the brokers run in ZooKeeper mode again, under the KRaft controller.
    BackToDualWrite,
    /// Rollback: the quorum is removed, and a broker is the controller.
    BackToZooKeeperController,
    /// Rollback: the brokers no longer know the quorum.
    BackToZooKeeper,
}

impl Goal {
    /// The values of `to` in a `migrate` step.
    pub const FORWARD: &[(&str, Self)] = &[
        ("quorum", Self::Quorum),
        ("dual-write", Self::DualWrite),
        ("kraft-brokers", Self::KraftBrokers),
        ("finalized", Self::Finalized),
    ];
    /// The values of `to` in a `roll-back-migration` step.
    pub const BACKWARD: &[(&str, Self)] = &[
        ("dual-write", Self::BackToDualWrite),
        ("zookeeper-controller", Self::BackToZooKeeperController),
        ("zookeeper", Self::BackToZooKeeper),
    ];

    /// Returns whether it is a goal of a rollback.
    pub fn is_rollback(self) -> bool {
        self > Self::Finalized
    }

    /// Returns the value of `to`.
    pub fn word(self) -> &'static str {
        Self::FORWARD.iter().chain(Self::BACKWARD).find(|(_, goal)| *goal == self).map_or("", |(word, _)| word)
    }

    /// Returns the earlier goals in the same direction.
    pub fn earlier(self) -> impl Iterator<Item = Self> {
        let all = if self.is_rollback() { Self::BACKWARD } else { Self::FORWARD };
        all.iter().map(|(_, goal)| *goal).filter(move |goal| *goal < self)
    }
}

/// A departure from the safe procedure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Mistake {
    /// The operator does not check that the offset in `/migration` follows the metadata log.
    NoDualWriteCheck,
    /// The operator restarts the next broker as soon as the last one listens.
    NoIsrCheck,
    /// A controller is restarted without the flag while ZooKeeper-mode brokers remain.
    FinalizeEarly,
    /// `/migration` is created without data beforehand, as `zookeeper-security-migration.sh` does.
    EmptyMigrationZnode,
    /// A rollback does not raise `/controller_epoch` to the Raft epoch.
    KeepControllerEpoch,
    /// A rollback does not delete `/migration`.
    KeepMigrationZnode,
    /// A rollback restarts brokers before they have heard from the new controller.
    NoControllerCheck,
}

impl Mistake {
    /// The mistakes of a `migrate` step.
    pub const FORWARD: &[(&str, Self)] = &[
        ("no-dual-write-check", Self::NoDualWriteCheck),
        ("no-isr-check", Self::NoIsrCheck),
        ("finalize-early", Self::FinalizeEarly),
        ("empty-migration-znode", Self::EmptyMigrationZnode),
    ];
    /// The mistakes of a `roll-back-migration` step.
    pub const BACKWARD: &[(&str, Self)] = &[
        ("no-dual-write-check", Self::NoDualWriteCheck),
        ("no-isr-check", Self::NoIsrCheck),
        ("keep-controller-epoch", Self::KeepControllerEpoch),
        ("keep-migration-znode", Self::KeepMigrationZnode),
        ("no-controller-check", Self::NoControllerCheck),
    ];

    /// Returns the name in scenario files.
    pub fn word(self) -> &'static str {
        Self::FORWARD.iter().chain(Self::BACKWARD).find(|(_, mistake)| *mistake == self).map_or("", |(word, _)| word)
    }
}

impl MigrationStep {
    /// The name of the forward step in scenario files.
    pub const MIGRATE: &str = "migrate";
    /// The name of the rollback in scenario files.
    pub const ROLL_BACK: &str = "roll-back-migration";

    /// Creates a step that follows the safe procedure.
    pub fn to(goal: Goal) -> Self {
        Self { goal, nodes: Vec::new(), mistakes: Vec::new(), timeout: DEFAULT_TIMEOUT, grace: DEFAULT_GRACE }
    }

    /// Returns whether the operator makes a mistake.
    pub fn makes(&self, mistake: Mistake) -> bool {
        self.mistakes.contains(&mistake)
    }

    pub(super) fn text(&self) -> String {
        let mut text = match self.goal {
            Goal::Quorum => "start the KRaft controllers",
            Goal::DualWrite => "migrate to dual write",
            Goal::KraftBrokers => "migrate the brokers to KRaft mode",
            Goal::Finalized => "migrate to KRaft and finalize",
            Goal::BackToDualWrite => "roll the brokers back to ZooKeeper mode",
            Goal::BackToZooKeeperController => "roll back to a ZooKeeper-mode controller",
            Goal::BackToZooKeeper => "roll back the migration",
        }
        .to_owned();
        if !self.nodes.is_empty() {
            text += &format!(", only {}", super::text::counted("node", &self.nodes));
        }
        if !self.mistakes.is_empty() {
            text += &format!(" ({})", self.mistakes.iter().map(|it| it.word()).collect::<Vec<_>>().join(", "));
        }
        text
    }
}

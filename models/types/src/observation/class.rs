//! The table of the words with which observations and histories name faults and steps.

/// The way in which a fault or a step acts.
///
/// Faults that differ only in their spelling or their parameters share a class, so that no reader of observations can
/// treat them differently by accident. A [`FaultScope`](super::FaultScope) says what a fault has hit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FaultClass {
    /// Drops or rejects the packets of links or of some of their ports, in one direction or both.
    Cut,
    /// Alternates between a cut and a healthy link.
    Flap,
    /// Removes a route.
    RouteLost,
    /// Takes a host's interface down.
    LinkDown,
    /// Loses or corrupts some packets.
    LossyLink,
    /// Delays packets, or limits their rate.
    SlowLink,
    /// Duplicates or reorders packets.
    ImpairedLink,
    /// Resets the open connections once.
    ResetConnections,
    /// Changes the answers of DNS.
    Dns,
    /// Sends SIGKILL, and keeps the process down.
    Kill,
    /// Sends SIGTERM, and keeps the process down.
    Stop,
    /// Sends SIGTERM, and starts the process again.
    Restart,
    /// Starts a standby process.
    Start,
    /// Pauses a process, once or periodically.
    Pause,
    /// Starves a process, or some of its threads, of CPU.
    SlowCpu,
    /// Cuts a host's power.
    HostCrash,
    /// Adds latency to a disk, or limits its rate.
    SlowDisk,
    /// Stalls a disk's reads and fsyncs.
    StallDisk,
    /// Makes a disk return errors, because it has failed or is full.
    DiskErrors,
    /// Damages a broker's index files.
    DamageIndexes,
    /// Replaces a disk with an empty one.
    LoseDisk,
    /// Sets a wall clock, once or periodically.
    ClockStep,
    /// Changes the rate of a host's clocks.
    ClockDrift,
    /// Makes a broker's ZooKeeper client report AuthFailed.
    AuthFailed,
    /// Deletes the znode `/controller`.
    DeleteController,
    /// Makes some ZooKeeper servers a second ensemble.
    SplitEnsemble,
    /// Changes the voters or the version of a KRaft quorum.
    ChangeQuorum,
    /// Starts the applications in a standby cluster.
    FailOver,
    /// Moves the applications back to their first cluster.
    FailBack,
    /// Moves running clients to another cluster.
    Redirect,
    /// An operator's step.
    Step(StepClass),
    /// A word that this build does not know. Only a history can have one.
    Unknown,
}

/// The kind of an operator's step. `docs/reference/steps.md` describes each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(missing_docs, reason = "each variant is the step of that name")]
pub enum StepClass {
    SetConfig,
    ElectLeaders,
    Reassign,
    CancelReassignment,
    VerifyReassignment,
    AddBroker,
    DecommissionBroker,
    RemoveBroker,
    ReplaceBroker,
    AddPartitions,
    DeleteRecords,
    DeleteTopic,
    CreateTopic,
    RollingRestart,
    RollingUpgrade,
    FinalizeUpgrade,
    Migrate,
    RollBackMigration,
    Wait,
}

impl FaultClass {
    /// Returns the class of the `name` of an [`Observation::FaultBegin`](super::Observation::FaultBegin), or of a fault
    /// or step of that name in a scenario file. A test of the scenarios' tables keeps this complete.
    pub fn of(word: &str) -> Self {
        match word {
            "cut" | "one-way-cut" | "refuse" | "partition" => Self::Cut,
            "flap" => Self::Flap,
            "route-lost" => Self::RouteLost,
            "link-down" => Self::LinkDown,
            "loss" | "corrupt" | "flow-loss" | "mtu-hole" => Self::LossyLink,
            "delay" | "rate" | "slot" | "flow-delay" => Self::SlowLink,
            "impair" | "duplicate" | "reorder" => Self::ImpairedLink,
            "reset-connections" => Self::ResetConnections,
            "dns" => Self::Dns,
            "kill" => Self::Kill,
            "stop" => Self::Stop,
            "restart" => Self::Restart,
            "start" => Self::Start,
            "pause" | "gc" => Self::Pause,
            "cpu" | "stall-threads" => Self::SlowCpu,
            "host-crash" => Self::HostCrash,
            "slow-disk" | "limit-disk" | "disk-rate" => Self::SlowDisk,
            "stall-disk" => Self::StallDisk,
            "fail-disk" | "fill-disk" => Self::DiskErrors,
            "damage-indexes" => Self::DamageIndexes,
            "lose-disk" => Self::LoseDisk,
            "clock-jump" | "clock-strobe" => Self::ClockStep,
            "clock-drift" => Self::ClockDrift,
            "auth-failed" => Self::AuthFailed,
            "delete-controller" => Self::DeleteController,
            "reconfigure" => Self::SplitEnsemble,
            "add-controller" | "remove-controller" | "upgrade-kraft-version" => Self::ChangeQuorum,
            "fail-over" => Self::FailOver,
            "fail-back" => Self::FailBack,
            "redirect" => Self::Redirect,
            _ => StepClass::of(word).map_or(Self::Unknown, Self::Step),
        }
    }
}

impl StepClass {
    /// Returns the step with this name; `None` for a fault.
    pub fn of(word: &str) -> Option<Self> {
        Some(match word {
            "set-config" => Self::SetConfig,
            "elect-leaders" => Self::ElectLeaders,
            "reassign" => Self::Reassign,
            "cancel-reassignment" => Self::CancelReassignment,
            "verify-reassignment" => Self::VerifyReassignment,
            "add-broker" => Self::AddBroker,
            "decommission-broker" => Self::DecommissionBroker,
            "remove-broker" => Self::RemoveBroker,
            "replace-broker" => Self::ReplaceBroker,
            "add-partitions" => Self::AddPartitions,
            "delete-records" => Self::DeleteRecords,
            "delete-topic" => Self::DeleteTopic,
            "create-topic" => Self::CreateTopic,
            "rolling-restart" => Self::RollingRestart,
            "rolling-upgrade" => Self::RollingUpgrade,
            "finalize-upgrade" => Self::FinalizeUpgrade,
            "migrate" => Self::Migrate,
            "roll-back-migration" => Self::RollBackMigration,
            "wait" => Self::Wait,
            _ => return None,
        })
    }
}

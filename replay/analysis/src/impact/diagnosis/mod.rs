//! Follows a stalled request along what it waits for, to a fault and a setting.
//!
//! Each step of a [`Chain`] rests on one of two kinds of evidence. [`Facts`] are a simulated process's or connection's
//! own account of its wait. Observations prove some waits too: no write completes without a quorum of replicas, for
//! example. Real hosts offer only the latter. Where the evidence ends, so does the chain, with [`Reason::Unknown`].

mod chain;
mod clock_waits;
mod conditions;
mod harm;
mod impasse;
mod migration;
mod mirrors;
mod premise;
mod quorum;
mod reads;
mod real;
mod reason;
mod replication;
mod saturation;
mod start_up;
mod steps;
mod unmet;
mod writes;

use std::cell::RefCell;

use faultline_types::chunked_map::ChunkedMap;
use faultline_types::id::{ProcessId, TopicPartition};
use faultline_types::time::Instant;
use faultline_types::waits::Facts;

pub(super) use self::chain::Chain;
pub(super) use self::clock_waits::ClockWaits;
pub(super) use self::conditions::Evidence;
pub(super) use self::harm::Harm;
use self::harm::Hindrance;
use self::impasse::Impasse;
pub(super) use self::mirrors::{MirrorDiagnosis, Side};
pub(super) use self::premise::{Premise, Sampled};
pub(super) use self::reason::Reason;
pub use self::saturation::Relief;
pub(super) use self::unmet::UnmetConditions;
use super::state::{Partition, State};

/// A cluster at one moment. The state of the quorum and of each path is computed once for all waiting clients.
pub(super) struct Diagnosis<'a> {
    state: &'a State,
    /// The answers of the models; `None` on real hosts and on whole Kafka.
    facts: Option<&'a dyn Facts>,
    /// The answers about connections, disks and CPUs, which the engine has for whole Kafka too.
    engine: Option<&'a dyn Facts>,
    session_servers: Vec<ProcessId>,
    paths: RefCell<ChunkedMap<(ProcessId, ProcessId), Option<Hindrance>>>,
}

/// A client's wait for a partition.
#[derive(Clone, Copy)]
struct Wait<'a> {
    client: ProcessId,
    id: TopicPartition,
    partition: &'a Partition,
    /// The leader of the highest epoch, which the client may not know.
    leader: ProcessId,
    since: Instant,
}

impl<'a> Diagnosis<'a> {
    /// Creates a diagnosis from observations alone.
    pub(super) fn new(state: &'a State) -> Self {
        Self::with_facts(state, None)
    }

    pub(super) fn with_facts(state: &'a State, facts: Option<&'a dyn Facts>) -> Self {
        let engine = facts;
        let facts = facts.filter(|_| !state.is_whole);
        Self { state, facts, engine, session_servers: state.session_servers(), paths: RefCell::default() }
    }

    /// Returns `None` if the partition has never had a leader.
    fn wait(&self, client: ProcessId, id: TopicPartition, since: Instant) -> Option<Wait<'a>> {
        let partition = self.state.partitions.get(&id).filter(|partition| !partition.replicas.is_empty())?;
        Some(Wait { client, id, partition, leader: partition.leader?, since })
    }
}

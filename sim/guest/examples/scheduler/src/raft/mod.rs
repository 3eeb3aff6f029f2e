//! openraft on the simulated network and disk.

mod log;
mod network;
mod state_machine;

use std::collections::BTreeMap;
use std::io::Cursor;
use std::sync::Arc;

use faultline_guest as guest;
use openraft::{BasicNode, Config, SnapshotPolicy};
use tokio::sync::watch;

pub(crate) use self::network::serve;
use crate::table::{Command, Table};

openraft::declare_raft_types!(pub(crate) Types: D = Command, R = ());

pub(crate) type Raft = openraft::Raft<Types>;
type Entry = openraft::Entry<Types>;
type LogId = openraft::LogId<u64>;
type StorageResult<T> = Result<T, openraft::StorageError<u64>>;

/// Starts this master's node. Returns it with the table, which follows the committed log.
pub(crate) async fn start() -> guest::Result<(Raft, watch::Receiver<Table>)> {
    // openraft draws its election timeout once, from `rand::thread_rng`, which the seed does not control. A range with
    // a single value leaves the choice to `guest::random`.
    let election_timeout = 1_000 + guest::random() % 500;
    let config = Config {
        election_timeout_min: election_timeout,
        election_timeout_max: election_timeout + 1,
        heartbeat_interval: 500,
        snapshot_policy: SnapshotPolicy::Never,
        ..Config::default()
    };

    let members: BTreeMap<u64, _> = (1..).zip(guest::peers("master").into_iter().map(BasicNode::new)).collect();
    let (&id, _) = members.iter().find(|(_, node)| node.addr == guest::name()).ok_or("this guest is not a master")?;
    let (sender, table) = watch::channel(Table::default());
    let log = log::Log::open().await?;
    let state_machine = state_machine::StateMachine::new(sender);
    let is_new = log.is_empty();
    let raft = Raft::new(id, Arc::new(config.validate()?), network::Network, log, state_machine).await?;
    if is_new {
        raft.initialize(members).await?;
    }
    Ok((raft, table))
}

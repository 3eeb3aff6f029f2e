//! The ports and requests of masters and workers.

use std::io;
use std::time::Duration;

use faultline_guest as guest;
use serde::{Deserialize, Serialize};

use crate::rpc;
use crate::table::TaskId;

pub(crate) const RAFT_PORT: u16 = 7000;
pub(crate) const MASTER_PORT: u16 = 7001;
/// A worker answers every request on each of its ports, so that a firewall rule on one does not make it look dead.
pub(crate) const TASK_PORT: u16 = 7100;
pub(crate) const HEARTBEAT_PORT: u16 = 7101;
pub(crate) const HEALTH_PORT: u16 = 7102;

/// Timeout of a request that does not wait for a task.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(5);
/// Timeout of a request that waits for a task.
pub(crate) const LONG_POLL: Duration = Duration::from_secs(20);

/// A request to a master. All are idempotent.
#[derive(Serialize, Deserialize)]
pub(crate) enum ToMaster {
    /// Adds a task. Only the leader accepts it.
    Submit(TaskId),
    /// Adds a worker. Only the leader accepts it.
    Register(String),
    /// Waits until a task has finished.
    Wait(TaskId),
    /// Returns this master's copy of the table.
    Dump,
}

/// A request to a worker. All are idempotent.
#[derive(Serialize, Deserialize)]
pub(crate) enum ToWorker {
    Heartbeat,
    /// Checks the worker's health after missed heartbeats.
    Probe,
    /// Starts a task.
    Start(TaskId),
    /// Waits until a task has finished. A worker that has restarted since `Start` runs it again.
    Wait(TaskId),
}

/// A client of all masters, which stays with the last one that answered.
pub(crate) struct Masters(Vec<rpc::Client>);

impl Masters {
    pub(crate) fn new() -> Self {
        Self(guest::peers("master").iter().map(|name| rpc::Client::new(name, MASTER_PORT)).collect())
    }

    /// Tries each master once, until one accepts the request.
    pub(crate) async fn call(&mut self, request: &ToMaster, limit: Duration) -> io::Result<()> {
        for _ in 0..self.0.len() {
            if self.0[0].call::<()>(request, limit).await.is_ok() {
                return Ok(());
            }
            self.0.rotate_left(1);
        }
        Err(io::Error::other("no master accepted the request"))
    }

    /// Repeats a request until a master accepts it.
    pub(crate) async fn retry(&mut self, request: &ToMaster, limit: Duration) {
        while self.call(request, limit).await.is_err() {
            rpc::back_off().await;
        }
    }
}

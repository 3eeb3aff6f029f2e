//! The master: a Raft node that serves the API, and schedules tasks while it is the leader.

mod detector;
mod leader;

use faultline_guest as guest;
use openraft::ServerState;
use tokio::sync::watch;
use tokio::time::timeout;

use crate::api::{LONG_POLL, MASTER_PORT, ToMaster};
use crate::raft::{self, Raft};
use crate::rpc::{self, Reply};
use crate::table::{Command, Table};

#[derive(Clone)]
struct Master {
    raft: Raft,
    table: watch::Receiver<Table>,
    /// Planted bug: acknowledges a task before its log entry is committed.
    early_ack: bool,
    /// Planted bug: takes a successful probe as the confirmation that a worker has failed.
    inverted_probe: bool,
}

pub(crate) async fn run() -> guest::Result {
    let (raft, table) = raft::start().await?;
    let master = Master { raft, table, early_ack: flag("early_ack")?, inverted_probe: flag("inverted_probe")? };
    guest::gauge("masters", 1);

    let api = master.clone();
    tokio::select! {
        result = rpc::serve(MASTER_PORT, move |request| api.clone().handle(request)) => Ok(result?),
        result = raft::serve(master.raft.clone()) => Ok(result?),
        result = master.follow_elections() => result,
    }
}

fn flag(name: &str) -> guest::Result<bool> {
    let value = guest::option(name).map_or(Ok(false), |value| value.parse());
    Ok(value.map_err(|error| format!("option {name}: {error}"))?)
}

impl Master {
    async fn handle(mut self, request: ToMaster) -> Reply {
        match request {
            ToMaster::Submit(id) if self.early_ack && self.is_leader() => {
                Reply::new(self.raft.client_write_ff(Command::Submit(id)).await.map(drop))
            }
            ToMaster::Submit(id) => Reply::new(self.raft.client_write(Command::Submit(id)).await.map(drop)),
            ToMaster::Register(worker) => Reply::new(self.raft.client_write(Command::Register(worker)).await.map(drop)),
            // A finished task stays finished, so a follower can answer too.
            ToMaster::Wait(id) => {
                match timeout(LONG_POLL, self.table.wait_for(|table| table.finished.contains(&id))).await {
                    Ok(result) => Reply::new(result.map(drop)),
                    Err(elapsed) => Reply::new(Err::<(), _>(elapsed)),
                }
            }
            ToMaster::Dump => Reply::ok(&*self.table.borrow()),
        }
    }

    fn is_leader(&self) -> bool {
        self.raft.server_metrics().borrow().state == ServerState::Leader
    }

    /// Leads whenever this node is elected. Returns an error if Raft stops, as it does after a disk failure.
    async fn follow_elections(&self) -> guest::Result {
        let stopped = |_| "Raft has stopped";
        let mut server = self.raft.server_metrics();
        loop {
            let vote = server.wait_for(|it| it.state == ServerState::Leader).await.map_err(stopped)?.vote;
            guest::announce("leader", vote.leader_id.term);
            tokio::select! {
                deposed = server.wait_for(|it| it.vote != vote) => drop(deposed.map_err(stopped)?),
                result = leader::lead(self) => result.map_err(stopped)?,
            }
            leader::report(&Table::default());
            guest::resign("leader");
        }
    }

    /// Replicates a command. If that fails, the next leader finds the work undone and repeats it.
    async fn commit(&self, command: Command) {
        if let Err(error) = self.raft.client_write(command.clone()).await {
            guest::event(format_args!("{command:?} was not committed: {error}"));
        }
    }
}

//! Raft's messages as remote calls.

use std::io;

use openraft::error::{InstallSnapshotError, RPCError, RaftError, Unreachable};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse, VoteRequest,
    VoteResponse,
};
use openraft::{BasicNode, RaftNetwork, RaftNetworkFactory};
use serde::{Deserialize, Serialize};

use super::{Raft, Types};
use crate::api::RAFT_PORT;
use crate::rpc::{self, Reply};

type RpcResult<T, E = RaftError<u64>> = Result<T, RPCError<u64, BasicNode, E>>;

#[derive(Serialize, Deserialize)]
enum Message {
    AppendEntries(AppendEntriesRequest<Types>),
    InstallSnapshot(InstallSnapshotRequest<Types>),
    Vote(VoteRequest<u64>),
}

/// Passes the other masters' messages to `raft`.
pub(crate) async fn serve(raft: Raft) -> io::Result<()> {
    rpc::serve(RAFT_PORT, move |message| handle(raft.clone(), message)).await
}

async fn handle(raft: Raft, message: Message) -> Reply {
    match message {
        Message::AppendEntries(request) => Reply::new(raft.append_entries(request).await),
        Message::InstallSnapshot(request) => Reply::new(raft.install_snapshot(request).await),
        Message::Vote(request) => Reply::new(raft.vote(request).await),
    }
}

pub(super) struct Network;

impl RaftNetworkFactory<Types> for Network {
    type Network = rpc::Client;

    async fn new_client(&mut self, _id: u64, node: &BasicNode) -> rpc::Client {
        rpc::Client::new(&node.addr, RAFT_PORT)
    }
}

impl RaftNetwork<Types> for rpc::Client {
    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> RpcResult<AppendEntriesResponse<u64>> {
        self.call(&Message::AppendEntries(request), option.hard_ttl()).await.map_err(unreachable)
    }

    async fn install_snapshot(
        &mut self,
        request: InstallSnapshotRequest<Types>,
        option: RPCOption,
    ) -> RpcResult<InstallSnapshotResponse<u64>, RaftError<u64, InstallSnapshotError>> {
        self.call(&Message::InstallSnapshot(request), option.hard_ttl()).await.map_err(unreachable)
    }

    async fn vote(&mut self, request: VoteRequest<u64>, option: RPCOption) -> RpcResult<VoteResponse<u64>> {
        self.call(&Message::Vote(request), option.hard_ttl()).await.map_err(unreachable)
    }
}

/// Converts an error to the only kind after which openraft backs off. It retries the others at once.
fn unreachable<E: std::error::Error>(error: io::Error) -> RPCError<u64, BasicNode, E> {
    Unreachable::new(&error).into()
}

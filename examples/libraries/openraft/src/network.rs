//! openraft's RPCs, as calls between nodes.

use crate::dissent::{decode, name, Store};
use crate::dissent_tokio::{call, reply, Caller};
use crate::storage::{LogId, Meta, Snapshot, Vote};
use crate::{Raft, Types};
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::{raft::*, EmptyNode};
use serde::{de::DeserializeOwned, Deserialize, Serialize};
use std::future::Future;

type Sent<T> = Result<T, RPCError<Types>>;

#[derive(Serialize, Deserialize)]
pub enum Rpc {
    Append(AppendEntriesRequest<Types>),
    Vote(VoteRequest<Types>),
    PreVote(VoteRequest<Types>),
    Transfer(TransferLeaderRequest<Types>),
    InstallSnapshot { vote: Vote, meta: Meta, snapshot: Store },
}

/// openraft leaves the encoding of `AppendResult` to the transport.
#[derive(Serialize, Deserialize)]
#[serde(tag = "result")]
enum Appended {
    Success { last: Option<LogId> },
    Conflict { log_id: LogId, hint: Option<Vec<LogId>> },
    HigherVote { vote: Vote },
}

impl From<AppendResult<Types>> for Appended {
    fn from(result: AppendResult<Types>) -> Self {
        match result {
            Ok(last) => Self::Success { last },
            Err(AppendError::Conflict { log_id, hint }) => Self::Conflict { log_id, hint: hint.map(|one| one.log_ids) },
            Err(AppendError::HigherVote(vote)) => Self::HigherVote { vote },
        }
    }
}

/// Each of these errors means that Raft has stopped.
pub async fn receive(raft: Raft, caller: Caller, rpc: Rpc) {
    match rpc {
        Rpc::Append(rpc) => reply(caller, Appended::from(raft.append_entries(rpc).await.unwrap())),
        Rpc::Vote(rpc) => reply(caller, raft.vote(rpc).await.unwrap()),
        Rpc::PreVote(rpc) => reply(caller, raft.pre_vote(rpc).await.unwrap()),
        Rpc::Transfer(rpc) => reply(caller, raft.handle_transfer_leader(rpc).await.unwrap()),
        Rpc::InstallSnapshot { vote, meta, snapshot } => {
            reply(caller, raft.install_full_snapshot(vote, Snapshot { meta, snapshot }).await.unwrap())
        }
    }
}

pub struct Peer(pub u64);

impl Peer {
    async fn call<T: DeserializeOwned>(&self, rpc: Rpc, option: RPCOption) -> Sent<T> {
        let response = call(&name(self.0), rpc, option.hard_ttl()).await.map_err(|error| NetworkError::new(&error))?;
        Ok(decode(&response))
    }
}

impl RaftNetworkFactory<Types> for Peer {
    type Network = Peer;

    async fn new_client(&mut self, id: u64, _: &EmptyNode) -> Peer {
        Peer(id)
    }
}

impl RaftNetworkV2<Types> for Peer {
    type SnapshotData = Store;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Sent<AppendResult<Types>> {
        Ok(match self.call(Rpc::Append(rpc), option).await? {
            Appended::Success { last } => Ok(last),
            Appended::Conflict { log_id, hint } => {
                Err(AppendError::Conflict { log_id, hint: hint.map(ConflictHint::new) })
            }
            Appended::HigherVote { vote } => Err(AppendError::HigherVote(vote)),
        })
    }

    async fn vote(&mut self, rpc: VoteRequest<Types>, option: RPCOption) -> Sent<VoteResponse<Types>> {
        self.call(Rpc::Vote(rpc), option).await
    }

    async fn pre_vote(&mut self, rpc: VoteRequest<Types>, option: RPCOption) -> Sent<VoteResponse<Types>> {
        self.call(Rpc::PreVote(rpc), option).await
    }

    async fn transfer_leader(
        &mut self,
        rpc: TransferLeaderRequest<Types>,
        option: RPCOption,
    ) -> Sent<TransferLeaderResponse<Types>> {
        self.call(Rpc::Transfer(rpc), option).await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        Snapshot { meta, snapshot }: Snapshot,
        cancel: impl Future<Output = ReplicationClosed>,
        option: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        tokio::select! {
            response = self.call(Rpc::InstallSnapshot { vote, meta, snapshot }, option) => Ok(response?),
            closed = cancel => Err(closed.into()),
        }
    }
}

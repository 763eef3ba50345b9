//! The traits of openraft 0.10.2, in which the application sends snapshots.

use crate::OPTIONS;
use crate::network::Peer;
use crate::store::{Change, Command, Machine, Store};
use futures_util::{Stream, TryStreamExt};
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkV2};
use openraft::raft::*;
use openraft::storage::*;
use openraft::{EmptyNode, LogIdOptionExt, RaftMetrics, type_config::alias};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use std::ops::RangeBounds;
use std::sync::Mutex;
use std::time::Duration;

openraft::declare_raft_types!(pub Types: D = Command, R = bool, Node = EmptyNode);

pub type Raft = openraft::Raft<Types, Store>;
pub type Entry = alias::EntryOf<Types>;
pub type LogId = alias::LogIdOf<Types>;
pub type Vote = alias::VoteOf<Types>;
pub type Membership = alias::StoredMembershipOf<Types>;
type Snapshot = alias::SnapshotOf<Types, Machine>;
type Stored<T = ()> = std::io::Result<T>;
type Sent<T, E = RPCError<Types>> = Result<T, E>;

pub fn metrics(raft: &Raft) -> RaftMetrics<Types> {
    raft.metrics().borrow_watched().clone()
}

pub async fn confirm_read(raft: &Raft) -> bool {
    let policy = match OPTIONS.lease_reads {
        true => ReadPolicy::LeaseRead,
        false => ReadPolicy::ReadIndex,
    };
    raft.ensure_linearizable(policy).await.is_ok()
}

#[derive(Serialize, Deserialize)]
pub enum Rpc {
    Append(AppendEntriesRequest<Types>),
    Vote(VoteRequest<Types>),
    PreVote(VoteRequest<Types>),
    Transfer(TransferLeaderRequest<Types>),
    Snapshot(Vote, Machine),
}

/// `AppendError` has no serialization of its own.
#[derive(Serialize, Deserialize)]
enum Appended {
    Matched(Option<LogId>),
    Conflict(LogId, Option<Vec<LogId>>),
    HigherVote(Vote),
}

pub async fn handle(raft: Raft, rpc: Rpc) -> Value {
    match rpc {
        Rpc::Append(request) => json!(match raft.append_entries(request).await.unwrap() {
            Ok(id) => Appended::Matched(id),
            Err(AppendError::Conflict { log_id, hint }) =>
                Appended::Conflict(log_id, hint.map(|hint| hint.log_ids)),
            Err(AppendError::HigherVote(vote)) => Appended::HigherVote(vote),
        }),
        Rpc::Vote(request) => json!(raft.vote(request).await.unwrap()),
        Rpc::PreVote(request) => json!(raft.pre_vote(request).await.unwrap()),
        Rpc::Transfer(request) => json!(raft.handle_transfer_leader(request).await.unwrap()),
        Rpc::Snapshot(vote, machine) => {
            let installed = raft.install_full_snapshot(vote, snapshot_of(machine));
            json!(installed.await.unwrap())
        }
    }
}

async fn send<T, E>(peer: &mut Peer, rpc: Rpc, option: RPCOption) -> Sent<T, E>
where
    T: DeserializeOwned,
    E: From<Unreachable<Types>>,
{
    let response = peer.call(rpc, option).await;
    response.map_err(|e| Unreachable::new(&e).into())
}

impl RaftNetworkV2<Types> for Peer {
    type SnapshotData = Machine;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Sent<AppendResult<Types>> {
        let response: Sent<Appended> = send(self, Rpc::Append(request), option).await;
        Ok(match response? {
            Appended::Matched(id) => Ok(id),
            Appended::Conflict(log_id, ids) => Err(AppendError::Conflict {
                log_id,
                hint: ids.map(ConflictHint::new),
            }),
            Appended::HigherVote(vote) => Err(AppendError::HigherVote(vote)),
        })
    }
    async fn vote(
        &mut self,
        request: VoteRequest<Types>,
        option: RPCOption,
    ) -> Sent<VoteResponse<Types>> {
        send(self, Rpc::Vote(request), option).await
    }
    async fn pre_vote(
        &mut self,
        request: VoteRequest<Types>,
        option: RPCOption,
    ) -> Sent<VoteResponse<Types>> {
        send(self, Rpc::PreVote(request), option).await
    }
    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<Types>,
        option: RPCOption,
    ) -> Sent<TransferLeaderResponse<Types>> {
        send(self, Rpc::Transfer(request), option).await
    }
    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed>,
        option: RPCOption,
    ) -> Sent<SnapshotResponse<Types>, StreamingError<Types>> {
        tokio::select! {
            sent = send(self, Rpc::Snapshot(vote, snapshot.snapshot), option) => sent,
            closed = cancel => Err(closed.into()),
        }
    }
}

impl RaftLogReader<Types> for Store {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> Stored<Vec<Entry>> {
        Ok(self.entries(range))
    }
    async fn read_vote(&mut self) -> Stored<Option<Vote>> {
        Ok(self.lock().vote)
    }
}

static UNFLUSHED: Mutex<Vec<IOFlushed<Types>>> = Mutex::new(Vec::new());

/// Group commit: Raft continues while its entries are readable but not durable.
async fn flush(store: Store) {
    tokio::time::sleep(Duration::from_millis(OPTIONS.flush_ms)).await;
    store.sync();
    for flushed in UNFLUSHED.lock().unwrap().drain(..) {
        flushed.io_completed(Ok(()));
    }
}

impl RaftLogStorage<Types> for Store {
    type LogReader = Store;

    async fn get_log_reader(&mut self) -> Store {
        self.clone()
    }
    async fn get_log_state(&mut self) -> Stored<LogState<Types>> {
        Ok(self.log_state())
    }
    async fn save_vote(&mut self, vote: &Vote) -> Stored {
        Ok(self.commit(Change::Vote(*vote)))
    }
    async fn read_committed(&mut self) -> Stored<Option<LogId>> {
        Ok(self.lock().committed)
    }
    async fn save_committed(&mut self, id: Option<LogId>) -> Stored {
        Ok(self.write(Change::Commit(id)))
    }
    async fn append<I: IntoIterator<Item = Entry>>(
        &mut self,
        entries: I,
        flushed: IOFlushed<Types>,
    ) -> Stored {
        self.write(Change::Append(entries.into_iter().collect()));
        let mut waiting = UNFLUSHED.lock().unwrap();
        if waiting.is_empty() {
            tokio::spawn(flush(self.clone()));
        }
        Ok(waiting.push(flushed))
    }
    async fn truncate_after(&mut self, id: Option<LogId>) -> Stored {
        Ok(self.commit(Change::TruncateFrom(id.next_index())))
    }
    async fn purge(&mut self, id: LogId) -> Stored {
        Ok(self.commit(Change::Purge(id)))
    }
}

fn snapshot_of(machine: Machine) -> Snapshot {
    Snapshot {
        meta: SnapshotMeta {
            last_log_id: machine.applied,
            last_membership: machine.membership.clone(),
        },
        snapshot: machine,
    }
}

impl RaftSnapshotBuilder<Types> for Store {
    type SnapshotData = Machine;

    async fn build_snapshot(&mut self) -> Stored<Snapshot> {
        Ok(snapshot_of(self.take_snapshot()))
    }
}

impl RaftStateMachine<Types> for Store {
    type SnapshotData = Machine;
    type SnapshotBuilder = Store;

    async fn get_snapshot_builder(&mut self) -> Store {
        self.clone()
    }
    async fn applied_state(&mut self) -> Stored<(Option<LogId>, Membership)> {
        Ok(self.applied())
    }
    async fn apply<S>(&mut self, mut entries: S) -> Stored
    where
        S: Stream<Item = Stored<EntryResponder<Types>>> + Unpin,
    {
        while let Some((entry, responder)) = entries.try_next().await? {
            let result = self.lock().machine.apply(entry);
            if let Some(responder) = responder {
                responder.send(result);
            }
        }
        Ok(())
    }
    async fn install_snapshot(
        &mut self,
        _: &alias::SnapshotMetaOf<Types>,
        machine: Machine,
    ) -> Stored {
        Ok(self.install(machine))
    }
    async fn get_current_snapshot(&mut self) -> Stored<Option<Snapshot>> {
        Ok(self.lock().snapshot.clone().map(snapshot_of))
    }
}

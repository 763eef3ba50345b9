//! A key-value store on openraft 0.9, with its own tasks and timers. See docs/async-nodes.md.

#[path = "../../rust/src/dissent.rs"]
mod dissent;
#[path = "../../rust/src/dissent_calls.rs"]
mod dissent_calls;
#[path = "../../rust/src/dissent_libc.rs"]
mod dissent_libc;
#[path = "../../rust/src/dissent_tokio.rs"]
mod dissent_tokio;
mod storage;

use dissent::{decode, name, number, Request, Start};
use dissent_tokio::{call, io, reply, Input, Inputs};
use openraft::error::{Infallible, InstallSnapshotError, NetworkError, RPCError, RaftError, RemoteError};
use openraft::network::{RPCOption, RaftNetwork, RaftNetworkFactory};
use openraft::{raft::*, ChangeMembers, Config, EmptyNode, ServerState, SnapshotPolicy};
use serde::{de::DeserializeOwned, Deserialize, Serialize};
use std::{collections::BTreeSet, error::Error, io::Cursor, time::Duration};
use storage::Storage;

openraft::declare_raft_types!(pub Types: D = Request, R = (), Node = EmptyNode);

type Raft = openraft::Raft<Types>;
type Sent<T, E = Infallible> = Result<T, RPCError<u64, EmptyNode, RaftError<u64, E>>>;

fn main() {
    dissent_tokio::serve(run);
}

async fn run(Start { nodes, records, options, .. }: Start, mut inputs: Inputs) {
    let id = io(|io| number(&io.name));
    let config = Config {
        // Also the timeout of AppendEntries. openraft 0.9 draws its election timeout only once, and
        // checks it every 1.5 heartbeats. With equal intervals, candidates can split the vote forever.
        heartbeat_interval: 300 + 20 * (id % 9),
        election_timeout_min: 500,
        election_timeout_max: 900,
        install_snapshot_timeout: 1000,
        max_payload_entries: decode(&options["batch"]),
        snapshot_policy: SnapshotPolicy::LogsSinceLast(decode(&options["snapshotEvery"])),
        max_in_snapshot_log_to_keep: 2,
        ..Config::default()
    };
    io(|io| io.members(nodes.clone()));
    let storage = Storage::recover(&records);
    let raft =
        Raft::new(id, config.validate().unwrap().into(), Peer(0), storage.clone(), storage.clone()).await.unwrap();
    tokio::spawn(report_roles(raft.clone()));
    if !nodes.is_empty() && records.is_empty() {
        tokio::spawn(initialize(raft.clone(), id, nodes));
    }
    while let Some(input) = inputs.recv().await {
        tokio::spawn(handle(raft.clone(), storage.clone(), input));
    }
}

/// In turn, because it starts an election. It fails if the node has heard from another by then.
async fn initialize(raft: Raft, id: u64, nodes: Vec<String>) {
    tokio::time::sleep(Duration::from_secs(id - 1)).await;
    drop(raft.initialize(nodes.iter().map(number).collect::<BTreeSet<_>>()).await);
}

async fn report_roles(raft: Raft) {
    let mut metrics = raft.metrics();
    while metrics.changed().await.is_ok() {
        let now = metrics.borrow();
        now.running_state.as_ref().expect("Raft has stopped");
        let role = match now.state {
            ServerState::Leader => "leader",
            ServerState::Candidate => "candidate",
            _ => "follower",
        };
        io(|io| io.role(role, now.current_term));
    }
}

async fn handle(raft: Raft, storage: Storage, input: Input) {
    match input {
        Input::Call(caller, body) => match decode(&body) {
            Rpc::Append(rpc) => reply(caller, raft.append_entries(rpc).await),
            Rpc::Vote(rpc) => reply(caller, raft.vote(rpc).await),
            Rpc::InstallSnapshot(rpc) => reply(caller, raft.install_snapshot(rpc).await),
        },
        Input::Request(request) if raft.metrics().borrow().state.is_leader() => lead(raft, storage, request).await,
        Input::Request(request) => io(|io| io.refuse(request.id, raft.metrics().borrow().current_leader.map(name))),
        Input::Message(..) => unreachable!("nodes only call each other"),
    }
}

/// After an error, another leader may still commit the entry, so only a read is refused.
async fn lead(raft: Raft, storage: Storage, request: Request) {
    let change = match request.f.as_str() {
        "read" if raft.ensure_linearizable().await.is_ok() => return storage.read(request),
        "read" => return io(|io| io.refuse(request.id, None)),
        "add-member" => ChangeMembers::AddVoters([(number(&request.node), EmptyNode {})].into()),
        "remove-member" | "demote-member" => ChangeMembers::RemoveVoters([number(&request.node)].into()),
        _ => return drop(raft.client_write(request).await),
    };
    if raft.change_membership(change, request.f == "demote-member").await.is_ok() {
        io(|io| io.respond(request.id, ()));
    }
}

#[derive(Serialize, Deserialize)]
enum Rpc {
    Append(AppendEntriesRequest<Types>),
    Vote(VoteRequest<u64>),
    InstallSnapshot(InstallSnapshotRequest<Types>),
}

struct Peer(u64);

impl Peer {
    async fn call<T: DeserializeOwned, E: DeserializeOwned + Error>(&self, rpc: Rpc, option: RPCOption) -> Sent<T, E> {
        let response = call(&name(self.0), rpc, option.hard_ttl()).await.map_err(|error| NetworkError::new(&error))?;
        decode::<Result<T, RaftError<u64, E>>>(&response).map_err(|error| RemoteError::new(self.0, error).into())
    }
}

impl RaftNetworkFactory<Types> for Peer {
    type Network = Peer;

    async fn new_client(&mut self, id: u64, _: &EmptyNode) -> Peer {
        Peer(id)
    }
}

impl RaftNetwork<Types> for Peer {
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Sent<AppendEntriesResponse<u64>> {
        self.call(Rpc::Append(rpc), option).await
    }

    async fn vote(&mut self, rpc: VoteRequest<u64>, option: RPCOption) -> Sent<VoteResponse<u64>> {
        self.call(Rpc::Vote(rpc), option).await
    }

    async fn install_snapshot(
        &mut self,
        rpc: InstallSnapshotRequest<Types>,
        option: RPCOption,
    ) -> Sent<InstallSnapshotResponse<u64>, InstallSnapshotError> {
        self.call(Rpc::InstallSnapshot(rpc), option).await
    }
}

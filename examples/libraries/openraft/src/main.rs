//! A key-value store on openraft, with its own tasks and timers. See docs/sdk-rust.md.

mod dissent;
mod dissent_calls;
mod dissent_libc;
mod dissent_tokio;
mod network;
mod storage;

use dissent::{decode, name, number, Request, Start};
use dissent_tokio::{io, Input, Inputs};
use network::Peer;
use openraft::errors::{ClientWriteError, RaftError};
use openraft::{async_runtime::WatchReceiver, impls::leader_id_std::LeaderId};
use openraft::{ChangeMembers, Config, EmptyNode, ReadPolicy, ServerState, SnapshotPolicy};
use std::{collections::BTreeSet, fmt, time::Duration};
use storage::Storage;

// With the default `LeaderId`, a term may have several leaders.
openraft::declare_raft_types!(pub Types: D = Request, R = (), Node = EmptyNode, LeaderId = LeaderId<u64, u64>);

type Raft = openraft::Raft<Types, Storage>;

impl fmt::Display for Request {
    fn fmt(&self, formatter: &mut fmt::Formatter) -> fmt::Result {
        write!(formatter, "{self:?}")
    }
}

fn main() {
    dissent_tokio::serve(run);
}

async fn run(Start { nodes, records, options, .. }: Start, mut inputs: Inputs) {
    let id = io(|io| number(&io.name));
    let config = Config {
        heartbeat_interval: decode(&options["heartbeatMs"]), // Also the timeout of AppendEntries.
        election_timeout_min: decode(&options["minTimeoutMs"]),
        election_timeout_max: 1000,
        install_snapshot_timeout: 1000,
        max_payload_entries: decode(&options["batch"]),
        snapshot_policy: SnapshotPolicy::LogsSinceLast(decode(&options["snapshotEvery"])),
        max_in_snapshot_log_to_keep: 2,
        enable_pre_vote: decode(&options["preVote"]),
        ..Config::default()
    };
    io(|io| io.members(nodes.clone()));
    let storage = Storage::recover(&records);
    let raft =
        Raft::new(id, config.validate().unwrap().into(), Peer(0), storage.clone(), storage.clone()).await.unwrap();
    tokio::spawn(report_roles(raft.clone()));
    // Before any input: a node that has voted cannot be initialized, and would never campaign.
    if !nodes.is_empty() && records.is_empty() {
        raft.initialize(nodes.iter().map(number).collect::<BTreeSet<_>>()).await.unwrap();
        // Every node has now voted for itself. A timeout would take much of a short test.
        if id == 1 {
            raft.trigger().elect(false).await.unwrap();
        }
    }
    while let Some(input) = inputs.recv().await {
        tokio::spawn(handle(raft.clone(), storage.clone(), input));
    }
}

async fn report_roles(raft: Raft) {
    let mut metrics = raft.metrics();
    while metrics.changed().await.is_ok() {
        let now = metrics.borrow_watched();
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
        Input::Call(caller, body) => network::receive(raft, caller, decode(&body)).await,
        Input::Request(request) if raft.is_leader() => lead(raft, storage, request).await,
        Input::Request(request) => {
            let leader = raft.metrics().borrow_watched().current_leader;
            io(|io| io.refuse(request.id, leader.map(name)));
        }
        Input::Message(..) => unreachable!("nodes only call each other"),
    }
}

async fn lead(raft: Raft, storage: Storage, request: Request) {
    // A new leader rejects writes until a quorum has acknowledged it.
    let wait = raft.wait(Some(Duration::from_secs(1)));
    drop(wait.metrics(|now| now.last_quorum_acked.is_some() || !now.state.is_leader(), "lease").await);
    let change = match request.f.as_str() {
        "read" if raft.ensure_linearizable(ReadPolicy::ReadIndex).await.is_ok() => return storage.read(request),
        "read" => return io(|io| io.refuse(request.id, None)),
        "transfer" => {
            drop(raft.trigger().transfer_leader(number(&request.node)).await);
            return io(|io| io.respond(request.id, ()));
        }
        "add-member" => ChangeMembers::AddVoters([(number(&request.node), EmptyNode {})].into()),
        "remove-member" | "demote-member" => ChangeMembers::RemoveVoters([number(&request.node)].into()),
        _ => return propose(raft, request).await,
    };
    if raft.change_membership(change, request.f == "demote-member").await.is_ok() {
        io(|io| io.respond(request.id, ()));
    }
}

/// After any other error, another leader may still commit the entry.
async fn propose(raft: Raft, request: Request) {
    let id = request.id;
    if let Err(RaftError::APIError(ClientWriteError::ForwardToLeader(to))) = raft.client_write(request).await {
        io(|io| io.refuse(id, to.leader_id.map(name)));
    }
}

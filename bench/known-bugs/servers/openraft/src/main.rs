//! A key-value store on openraft 0.9 or 0.10. ../../client.ts describes its protocol.

#[cfg_attr(feature = "v9", path = "v9.rs")]
#[cfg_attr(feature = "v10", path = "v10.rs")]
mod api;
mod network;
mod store;

use openraft::{ChangeMembers, Config, EmptyNode, SnapshotPolicy};
use serde_json::{Value, json};
use std::sync::LazyLock;
use store::{Command, Store};

#[derive(serde::Deserialize)]
#[serde(rename_all = "camelCase")]
struct Options {
    id: u64,
    dir: std::path::PathBuf,
    client: String,
    peer: String,
    /// How many nodes the cluster starts with.
    voters: u64,
    /// Of nodes 1, 2 and so on, including those that may join.
    addresses: Vec<String>,
    election_timeout_ms: u64,
    snapshot: u64,
    trailing: u64,
    batch: u64,
    chunk_bytes: u64,
    #[cfg(feature = "v10")]
    pre_vote: bool,
    #[cfg(feature = "v10")]
    lease_reads: bool,
    #[cfg(feature = "v10")]
    flush_ms: u64,
}

static OPTIONS: LazyLock<Options> =
    LazyLock::new(|| serde_json::from_str(&std::env::args().nth(1).unwrap()).unwrap());

#[derive(serde::Deserialize)]
struct Request {
    #[serde(flatten)]
    command: Command,
    /// The subject of a membership change or a transfer, such as `n2`.
    node: Option<String>,
}

async fn change_members(raft: &api::Raft, op: &str, id: u64) -> Value {
    let change = match op {
        "add" => ChangeMembers::AddVoters([(id, EmptyNode {})].into()),
        _ => ChangeMembers::RemoveVoters([id].into()),
    };
    match raft.change_membership(change, op != "remove").await {
        Ok(_) => json!({}),
        Err(error) => json!({"error": error.to_string()}),
    }
}

async fn execute((raft, store): (api::Raft, Store), Request { command, node }: Request) -> Value {
    let metrics = api::metrics(&raft);
    metrics.running_state.expect("Raft has stopped");
    let leads = metrics.state.is_leader();
    if command.op == "status" {
        let committed = metrics.last_applied.map_or(0, |id| id.index);
        return json!({"value": {"leads": leads, "term": metrics.current_term, "committed": committed}});
    }
    if command.op == "members" {
        let voters = metrics.membership_config.membership().voter_ids();
        return json!({"value": voters.map(|id| format!("n{id}")).collect::<Vec<_>>()});
    }
    if command.op == "snapshot" {
        raft.trigger().snapshot().await.expect("Raft has stopped");
        return json!({"value": "triggered a snapshot"});
    }
    if !leads {
        let leader = metrics.current_leader.map(|id| format!("n{id}"));
        return json!({"refused": "not the leader", "leader": leader});
    }
    if let Some(node) = node {
        let id = node[1..].parse().unwrap();
        #[cfg(feature = "v10")]
        if command.op == "transfer" {
            raft.trigger().transfer_leader(id).await.unwrap();
            return json!({});
        }
        return change_members(&raft, &command.op, id).await;
    }
    if command.op == "read" {
        return match api::confirm_read(&raft).await {
            true => json!({"value": store.lock().machine.get(&command.key)}),
            false => json!({"refused": "leadership not confirmed"}),
        };
    }
    match raft.client_write(command).await {
        Ok(response) => json!({"value": response.data}),
        // Even ForwardToLeader: it is also sent for a truncated entry, which another node may commit.
        Err(error) => json!({"error": error.to_string()}),
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() {
    tracing_subscriber::fmt().init();
    let options = &*OPTIONS;
    let config = Config {
        election_timeout_min: options.election_timeout_ms,
        election_timeout_max: options.election_timeout_ms * 2,
        heartbeat_interval: options.election_timeout_ms / 3,
        install_snapshot_timeout: options.election_timeout_ms * 4,
        snapshot_policy: SnapshotPolicy::LogsSinceLast(options.snapshot),
        max_in_snapshot_log_to_keep: options.trailing,
        max_payload_entries: options.batch,
        snapshot_max_chunk_size: options.chunk_bytes,
        #[cfg(feature = "v10")]
        enable_pre_vote: Some(options.pre_vote),
        ..Config::default()
    };
    let config = config.validate().unwrap().into();
    let store = Store::open(&options.dir);
    let is_new = store.lock().vote.is_none();
    let ids: std::collections::BTreeSet<u64> = (1..=options.voters).collect();
    let network = network::Network(options.addresses.clone());
    let raft = api::Raft::new(options.id, config, network, store.clone(), store.clone());
    let raft = raft.await.unwrap();
    if is_new && options.id == 1 {
        raft.initialize(ids).await.unwrap();
    }
    tokio::join!(
        network::serve(options.peer.clone(), raft.clone(), api::handle),
        network::serve(options.client.clone(), (raft, store), execute),
    );
}

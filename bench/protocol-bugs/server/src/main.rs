//! Two replicated key-value stores, on raft-rs and on OmniPaxos.
//!
//!     server raft|paxos --id=1 --dir=DIR --http=ADDRESS --listen=ADDRESS --peer=2=ADDRESS ...
//!                       --snapshot-entries=N --batch=N [--pre-vote=true]
//!                       [--json=true] [--quiet=true]
//!                       [--addresses=1=ADDRESS,2=ADDRESS,... [--join=true]]
//!     server raft|paxos --schedules=N
//!     server raft|paxos --trials=true

mod connection;
mod http;
mod kv;
mod paxos_kv;
mod peers;
mod raft_kv;
mod replica;
mod scheduler;
mod serve;
mod wal;

use replica::{Replica, Settings};
use std::{fs, str::FromStr, sync::LazyLock};

/// Whether the messages between nodes are lines of JSON.
static IS_JSON: LazyLock<bool> = LazyLock::new(|| flags("json").any(|value| value == "true"));
static IS_QUIET: LazyLock<bool> = LazyLock::new(|| flags("quiet").any(|value| value == "true"));

fn flags(name: &str) -> impl Iterator<Item = String> {
    let prefix = format!("--{name}=");
    std::env::args().filter_map(move |word| word.strip_prefix(&prefix).map(String::from))
}

fn flag<T: FromStr>(name: &str) -> T {
    let value = flags(name).next().and_then(|text| text.parse().ok());
    value.unwrap_or_else(|| panic!("--{name} is missing or invalid"))
}

fn run<R: Replica>() -> std::io::Result<()> {
    if flags("schedules").next().is_some() {
        scheduler::explore::<R>(flag("schedules"));
        return Ok(());
    }
    if flags("trials").next().is_some() {
        scheduler::trials::serve::<R>();
        return Ok(());
    }
    switches::select(&[&std::env::var("PLANTED_BUG").unwrap_or_default()]);
    let id = flag("id");
    let mut members = vec![id];
    let mut peers = peers::Peers::listen(id, flag("listen"))?;
    let mut add_peer = |text: &str| {
        let (peer, address) = text.split_once('=').expect("ID=ADDRESS");
        let peer: u64 = peer.parse().expect("a peer's ID");
        peers.add(peer, address.parse().expect("a peer's address"));
        peer
    };
    members.extend(flags("peer").map(|text| add_peer(&text)));
    let addresses = flags("addresses").next();
    for text in addresses.iter().flat_map(|list| list.split(',')) {
        add_peer(text);
    }
    if flags("join").any(|value| value == "true") {
        members.clear();
    }
    members.sort();
    let settings = Settings {
        id,
        members,
        election_ticks: 10..20,
        snapshot_entries: flag("snapshot-entries"),
        batch: flag("batch"),
        pre_vote: flags("pre-vote").any(|value| value == "true"),
        is_reconfigurable: addresses.is_some(),
        is_quiet: *IS_QUIET,
    };
    serve::serve::<R>(settings, flag("dir"), peers, http::Clients::listen(flag("http"))?)
}

fn main() -> std::io::Result<()> {
    match std::env::args().nth(1).as_deref() {
        Some("raft") => run::<raft_kv::RaftKv>(),
        Some("paxos") => run::<paxos_kv::PaxosKv>(),
        _ => panic!("the first argument must be raft or paxos"),
    }
}

//! A replica does no I/O of its own, so the server and the scheduler run the same code.

use crate::kv::{Command, Response};
use serde::{de::DeserializeOwned, Serialize};
use std::{fmt::Arguments, ops::Range};

pub struct Settings {
    pub id: u64,
    /// Empty for a node that joins.
    pub members: Vec<u64>,
    pub election_ticks: Range<usize>,
    pub snapshot_entries: u64,
    /// Raft: the most bytes of entries in a message. Paxos: the entries in a full batch.
    pub batch: u64,
    /// Raft only: enables PreVote and CheckQuorum.
    pub pre_vote: bool,
    /// Raft only: the membership may change.
    pub is_reconfigurable: bool,
    pub is_quiet: bool,
}

pub trait Host {
    fn send(&mut self, to: u64, message: Vec<u8>);
    fn respond(&mut self, request: u64, response: Response);
    /// Appends a record to the write-ahead log, durably.
    fn append(&mut self, record: Vec<u8>);
    /// Replaces the whole write-ahead log, atomically and durably.
    fn checkpoint(&mut self, record: Vec<u8>);
    /// `digest` covers all entries up to `index`.
    fn applied(&mut self, index: u64, id: u64, digest: u64);
    fn log(&mut self, line: Arguments);
}

pub trait Replica {
    /// Values of `Settings::batch` for the scheduler.
    const BATCHES: [u64; 2];

    fn recover(settings: Settings, records: &[Vec<u8>]) -> Self;
    fn leader(&self) -> Option<u64>;
    fn applied(&self) -> u64;
    /// The voters and the learners.
    fn members(&self) -> (&[u64], &[u64]);
    /// Whether a known bug of the library keeps this replica from following the leader.
    fn is_stranded(&self, _leader: &Self) -> bool {
        false
    }
    fn tick(&mut self);
    /// A session is a connection. Later ones have higher numbers, and each delivers in order.
    fn receive(&mut self, from: u64, session: u64, message: &[u8]);
    /// Only called on a replica that considers itself the leader.
    fn submit(&mut self, command: Command, host: &mut dyn Host);
    /// Handles a request for a path below `/admin/`.
    fn administer(&mut self, request: u64, _path: &str, host: &mut dyn Host) {
        host.respond(request, Response::Value(None));
    }
    /// Persists, sends and applies the results of the calls above.
    fn flush(&mut self, host: &mut dyn Host);
}

pub fn encode(value: &impl Serialize) -> Vec<u8> {
    bincode::serialize(value).expect("cannot encode")
}

pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> T {
    bincode::deserialize(bytes).expect("cannot decode")
}

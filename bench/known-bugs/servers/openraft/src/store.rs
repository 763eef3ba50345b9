//! The vote, the log, the commit index and the snapshot, in one write-ahead log. Each change is
//! atomic, and `commit` makes it durable before anything else runs.

use crate::api::{Entry, LogId, Membership, Vote};
use openraft::EntryPayload;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::File;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io::Write;
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct Command {
    pub op: String,
    pub key: String,
    from: String,
    value: String,
}

impl std::fmt::Display for Command {
    fn fmt(&self, f: &mut std::fmt::Formatter) -> std::fmt::Result {
        write!(f, "{} {}", self.op, self.key)
    }
}

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Machine {
    pub applied: Option<LogId>,
    pub membership: Membership,
    values: BTreeMap<String, String>,
    /// Covers all entries so far, so that a divergence shows at every later index.
    hash: u64,
}

impl Machine {
    pub fn get(&self, key: &str) -> &str {
        self.values.get(key).map_or("null", String::as_str)
    }

    /// Returns false if a comparison fails.
    pub fn apply(&mut self, entry: Entry) -> bool {
        self.applied = Some(entry.log_id);
        self.hash = hash((self.hash, entry.log_id.to_string()));
        let mut succeeds = true;
        match entry.payload {
            EntryPayload::Blank => {}
            EntryPayload::Membership(new) => self.membership = Membership::new(self.applied, new),
            EntryPayload::Normal(command) => {
                self.hash = hash((self.hash, &command));
                succeeds = command.op == "write" || self.get(&command.key) == command.from;
                if succeeds {
                    self.values.insert(command.key, command.value);
                }
            }
        }
        println!("applied {} {:016x}", entry.log_id.index, self.hash);
        succeeds
    }
}

#[derive(Serialize, Deserialize)]
pub enum Change {
    Vote(Vote),
    Commit(Option<LogId>),
    Append(Vec<Entry>),
    TruncateFrom(u64),
    Purge(LogId),
    Snapshot(Machine),
}

#[derive(Default)]
pub struct State {
    pub vote: Option<Vote>,
    pub committed: Option<LogId>,
    pub snapshot: Option<Machine>,
    pub machine: Machine,
    purged: Option<LogId>,
    log: BTreeMap<u64, Entry>,
}

impl State {
    fn change(&mut self, change: Change) {
        match change {
            Change::Vote(vote) => self.vote = Some(vote),
            Change::Commit(id) => self.committed = id,
            Change::Append(new) => self
                .log
                .extend(new.into_iter().map(|e| (e.log_id.index, e))),
            Change::TruncateFrom(index) => drop(self.log.split_off(&index)),
            Change::Purge(id) => {
                self.log = self.log.split_off(&(id.index + 1));
                self.purged = Some(id);
            }
            Change::Snapshot(machine) => self.snapshot = Some(machine),
        }
    }
}

#[derive(Clone)]
pub struct Store(Arc<File>, Arc<Mutex<State>>);

fn record(body: &[u8]) -> Vec<u8> {
    [format!("{:016x}", hash(body)).as_bytes(), body, b"\n"].concat()
}

impl Store {
    /// Discards a torn last record, and syncs what an earlier process may have left unsynced.
    pub fn open(dir: &std::path::Path) -> Store {
        let path = dir.join("wal");
        let file = File::options()
            .create(true)
            .append(true)
            .open(&path)
            .unwrap();
        let mut state = State::default();
        let mut size = 0;
        for line in std::fs::read(path)
            .unwrap()
            .split_inclusive(|&b| b == b'\n')
        {
            if line.len() < 18 || line != record(&line[16..line.len() - 1]) {
                break;
            }
            state.change(serde_json::from_slice(&line[16..]).unwrap());
            size += line.len() as u64;
        }
        file.set_len(size).unwrap();
        file.sync_all().unwrap();
        File::open(dir).unwrap().sync_all().unwrap();
        state.machine = state.snapshot.clone().unwrap_or_default();
        Store(file.into(), Mutex::new(state).into())
    }

    pub fn lock(&self) -> MutexGuard<'_, State> {
        self.1.lock().unwrap()
    }

    pub fn write(&self, change: Change) {
        let line = record(&serde_json::to_vec(&change).unwrap());
        (&*self.0).write_all(&line).unwrap();
        self.lock().change(change);
    }

    pub fn sync(&self) {
        self.0.sync_data().unwrap();
    }

    pub fn commit(&self, change: Change) {
        self.write(change);
        self.sync();
    }

    pub fn entries(&self, range: impl RangeBounds<u64>) -> Vec<Entry> {
        self.lock()
            .log
            .range(range)
            .map(|(_, e)| e.clone())
            .collect()
    }

    pub fn log_state(&self) -> openraft::LogState<crate::api::Types> {
        let state = self.lock();
        let last = state.log.last_key_value().map(|(_, e)| e.log_id);
        openraft::LogState {
            last_purged_log_id: state.purged,
            last_log_id: last.or(state.purged),
        }
    }

    pub fn applied(&self) -> (Option<LogId>, Membership) {
        let machine = &self.lock().machine;
        (machine.applied, machine.membership.clone())
    }

    pub fn take_snapshot(&self) -> Machine {
        let machine = self.lock().machine.clone();
        self.commit(Change::Snapshot(machine.clone()));
        machine
    }

    pub fn install(&self, machine: Machine) {
        self.lock().machine = machine;
        self.take_snapshot();
        println!("installed snapshot");
    }
}

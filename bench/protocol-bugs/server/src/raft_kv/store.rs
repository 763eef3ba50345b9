//! Raft's persistent state. A record of the write-ahead log is a `Message`, which has a field for
//! each part of it.

use crate::replica::Host;
use protobuf::Message as _;
use raft::{prelude::*, GetEntriesContext, Result, StorageError};
use std::cell::Cell;

#[derive(Default)]
pub struct Store {
    /// As of the last applied entry.
    pub members: ConfState,
    hard_state: HardState,
    pub snapshot: Snapshot,
    /// The entries after the snapshot.
    entries: Vec<Entry>,
    /// A node needs a snapshot, and is not a member in the current one.
    pub needs_snapshot: Cell<bool>,
    is_bootstrapping: bool,
}

impl Store {
    pub fn recover(members: &[u64], records: &[Vec<u8>]) -> Store {
        let mut store = Store::default();
        store.members.voters = members.to_vec();
        for bytes in records {
            let mut record = Message::parse_from_bytes(bytes).expect("invalid record");
            store.hard_state = HardState::parse_from_bytes(&record.context).expect("invalid state");
            if record.has_snapshot() {
                store.snapshot = record.take_snapshot();
                store.members = store.snapshot.get_metadata().get_conf_state().clone();
            }
            store.extend(&record.entries);
        }
        store.hard_state.commit = store.hard_state.commit.max(store.base());
        store
    }

    /// Begins with a snapshot, so that a new node gets one too, and with it the members.
    pub fn bootstrap(&mut self, state: Vec<u8>) {
        self.snapshot.data = state.into();
        let metadata = self.snapshot.mut_metadata();
        (metadata.index, metadata.term) = (1, 1);
        metadata.set_conf_state(self.members.clone());
        (self.hard_state.commit, self.hard_state.term) = (1, 1);
        self.is_bootstrapping = true;
    }

    pub fn save_bootstrap(&mut self, host: &mut dyn Host) {
        if std::mem::take(&mut self.is_bootstrapping) {
            self.checkpoint(host);
        }
    }

    /// Persists that the change at `index` is committed, so that a restart applies it again.
    pub fn set_members(&mut self, members: ConfState, index: u64, host: &mut dyn Host) {
        self.members = members;
        self.hard_state.commit = self.hard_state.commit.max(index);
        host.append(self.record(None, &[]));
    }

    /// The index of the snapshot.
    pub fn base(&self) -> u64 {
        self.snapshot.get_metadata().index
    }

    fn offset(&self, index: u64) -> usize {
        (index - self.base() - 1) as usize
    }

    fn extend(&mut self, entries: &[Entry]) {
        if let Some(first) = entries.first() {
            self.entries.truncate(self.offset(first.index));
            self.entries.extend_from_slice(entries);
        }
    }

    fn record(&self, snapshot: Option<Snapshot>, entries: &[Entry]) -> Vec<u8> {
        let record = Message {
            context: self.hard_state.write_to_bytes().unwrap().into(),
            snapshot: snapshot.into(),
            entries: entries.into(),
            ..Default::default()
        };
        record.write_to_bytes().unwrap()
    }

    fn checkpoint(&self, host: &mut dyn Host) {
        host.checkpoint(self.record(Some(self.snapshot.clone()), &self.entries));
    }

    pub fn save(&mut self, ready: &Ready, hard_state: HardState, host: &mut dyn Host) {
        self.hard_state = hard_state;
        if !ready.snapshot().is_empty() {
            self.snapshot = ready.snapshot().clone();
            self.members = self.snapshot.get_metadata().get_conf_state().clone();
            self.entries = ready.entries().clone();
            self.checkpoint(host);
        } else if ready.must_sync() {
            self.extend(ready.entries());
            host.append(self.record(None, ready.entries()));
        }
    }

    pub fn compact(&mut self, index: u64, state: Vec<u8>, host: &mut dyn Host) {
        let term = self.term(index).expect("an applied entry is missing");
        self.entries.drain(..=self.offset(index));
        self.snapshot.data = state.into();
        let metadata = self.snapshot.mut_metadata();
        (metadata.index, metadata.term) = (index, term);
        metadata.set_conf_state(self.members.clone());
        self.checkpoint(host);
    }
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState::new(self.hard_state.clone(), self.members.clone()))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        if low <= self.base() {
            return Err(StorageError::Compacted.into());
        }
        let mut entries = self.entries[self.offset(low)..self.offset(high)].to_vec();
        raft::util::limit_size(&mut entries, max_size.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        if index < self.base() {
            return Err(StorageError::Compacted.into());
        }
        if index == self.base() {
            return Ok(self.snapshot.get_metadata().term);
        }
        let entry = self.entries.get(self.offset(index));
        Ok(entry.ok_or(StorageError::Unavailable)?.term)
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.base() + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.base() + self.entries.len() as u64)
    }

    fn snapshot(&self, _request_index: u64, to: u64) -> Result<Snapshot> {
        let members = self.snapshot.get_metadata().get_conf_state();
        if !members.voters.contains(&to) && !members.learners.contains(&to) {
            self.needs_snapshot.set(true);
            return Err(StorageError::SnapshotTemporarilyUnavailable.into());
        }
        Ok(self.snapshot.clone())
    }
}

//! openraft's log and state machine, in memory and as records on Dissent's disk.

use crate::dissent::{decode, encode, name, parse, Request, Store, Value};
use crate::dissent_tokio::{io, write, Durable};
use crate::Types;
use openraft::{storage::*, EmptyNode, EntryPayload};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex, MutexGuard};
use std::{collections::BTreeMap, io::Cursor, ops::RangeBounds};

type Entry = openraft::Entry<Types>;
type LogId = openraft::LogId<u64>;
type Vote = openraft::Vote<u64>;
type Meta = SnapshotMeta<u64, EmptyNode>;
type Membership = openraft::StoredMembership<u64, EmptyNode>;
type Stored<T = ()> = Result<T, openraft::StorageError<u64>>;

#[derive(Serialize, Deserialize)]
enum Record {
    Vote(Vote),
    Commit(Option<LogId>),
    Append(Vec<Entry>),
    TruncateFrom(u64),
    PurgeTo(LogId),
    Snapshot(Meta, String),
}

#[derive(Default)]
struct State {
    vote: Option<Vote>,
    committed: Option<LogId>,
    purged: Option<LogId>,
    log: BTreeMap<u64, Entry>,
    snapshot: Option<(Meta, String)>,
    applied: Option<LogId>,
    membership: Membership,
    store: Store,
}

impl State {
    fn load(&mut self, record: Record) {
        match record {
            Record::Vote(vote) => self.vote = Some(vote),
            Record::Commit(id) => self.committed = id,
            Record::Append(entries) => self.log.extend(entries.into_iter().map(|one| (one.log_id.index, one))),
            Record::TruncateFrom(index) => drop(self.log.split_off(&index)),
            Record::PurgeTo(id) => (self.purged, self.log) = (Some(id), self.log.split_off(&(id.index + 1))),
            Record::Snapshot(meta, data) => self.snapshot = Some((meta, data)),
        }
    }

    fn restore_snapshot(&mut self) {
        let Some((meta, data)) = self.snapshot.clone() else { return };
        (self.applied, self.store) = (meta.last_log_id, parse(data));
        self.set_membership(meta.last_membership);
    }

    fn set_membership(&mut self, membership: Membership) {
        // A joint configuration does not confirm a change yet.
        if let [voters] = &membership.membership().get_joint_config()[..] {
            io(|io| io.members(voters.iter().copied().map(name)));
        }
        self.membership = membership;
    }

    fn apply(&mut self, Entry { log_id, payload }: Entry) {
        io(|io| io.applied(log_id.index, encode((log_id.leader_id.term, &payload))));
        self.applied = Some(log_id);
        match payload {
            EntryPayload::Normal(request) => io(|io| self.store.apply(io, request)),
            EntryPayload::Membership(members) => self.set_membership(Membership::new(Some(log_id), members)),
            EntryPayload::Blank => {}
        }
    }
}

#[derive(Clone)]
pub struct Storage(Arc<Mutex<State>>);

impl Storage {
    pub fn recover(records: &[Value]) -> Self {
        let mut state = State::default();
        records.iter().for_each(|record| state.load(decode(record)));
        state.restore_snapshot();
        Storage(Arc::new(Mutex::new(state)))
    }

    pub fn read(&self, request: Request) {
        io(|io| self.lock().store.apply(io, request));
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap()
    }

    fn write(&self, record: Record) -> Durable {
        let durable = write(&record);
        self.lock().load(record);
        durable
    }

    /// openraft 0.9 handles nothing else while it awaits a write, and each wait would last a step.
    fn write_sync(&self, record: Record) -> Stored {
        io(|io| io.write(&record));
        Ok(self.lock().load(record))
    }
}

impl RaftLogReader<Types> for Storage {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> Stored<Vec<Entry>> {
        Ok(self.lock().log.range(range).map(|(_, entry)| entry.clone()).collect())
    }
}

impl RaftLogStorage<Types> for Storage {
    type LogReader = Storage;

    async fn get_log_reader(&mut self) -> Storage {
        self.clone()
    }

    async fn get_log_state(&mut self) -> Stored<LogState<Types>> {
        let State { log, purged, .. } = &*self.lock();
        Ok(LogState { last_purged_log_id: *purged, last_log_id: log.values().last().map(|one| one.log_id).or(*purged) })
    }

    async fn read_vote(&mut self) -> Stored<Option<Vote>> {
        Ok(self.lock().vote)
    }

    async fn save_vote(&mut self, vote: &Vote) -> Stored {
        Ok(self.write(Record::Vote(*vote)).await)
    }

    async fn read_committed(&mut self) -> Stored<Option<LogId>> {
        Ok(self.lock().committed)
    }

    /// Without it, a leader that restarts serves stale reads.
    async fn save_committed(&mut self, id: Option<LogId>) -> Stored {
        self.write_sync(Record::Commit(id))
    }

    async fn append<I: IntoIterator<Item = Entry>>(&mut self, entries: I, flushed: LogFlushed<Types>) -> Stored {
        self.write_sync(Record::Append(entries.into_iter().collect()))?;
        Ok(flushed.log_io_completed(Ok(())))
    }

    async fn truncate(&mut self, id: LogId) -> Stored {
        self.write_sync(Record::TruncateFrom(id.index))
    }

    async fn purge(&mut self, id: LogId) -> Stored {
        Ok(self.write(Record::PurgeTo(id)).await)
    }
}

fn snapshot_of((meta, data): (Meta, String)) -> Snapshot<Types> {
    Snapshot { meta, snapshot: Box::new(Cursor::new(data.into_bytes())) }
}

impl RaftStateMachine<Types> for Storage {
    type SnapshotBuilder = Storage;

    async fn applied_state(&mut self) -> Stored<(Option<LogId>, Membership)> {
        let state = self.lock();
        Ok((state.applied, state.membership.clone()))
    }

    async fn apply<I: IntoIterator<Item = Entry>>(&mut self, entries: I) -> Stored<Vec<()>> {
        Ok(entries.into_iter().map(|entry| self.lock().apply(entry)).collect())
    }

    async fn get_current_snapshot(&mut self) -> Stored<Option<Snapshot<Types>>> {
        Ok(self.lock().snapshot.clone().map(snapshot_of))
    }

    async fn get_snapshot_builder(&mut self) -> Storage {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Stored<Box<Cursor<Vec<u8>>>> {
        Ok(Box::default())
    }

    async fn install_snapshot(&mut self, meta: &Meta, data: Box<Cursor<Vec<u8>>>) -> Stored {
        let durable = self.write(Record::Snapshot(meta.clone(), String::from_utf8(data.into_inner()).unwrap()));
        self.lock().restore_snapshot();
        io(|io| io.installed_snapshot(meta.last_log_id.map_or(0, |id| id.index)));
        Ok(durable.await)
    }
}

impl RaftSnapshotBuilder<Types> for Storage {
    async fn build_snapshot(&mut self) -> Stored<Snapshot<Types>> {
        let (last_log_id, last_membership) = self.applied_state().await?;
        let meta = Meta { last_log_id, last_membership, snapshot_id: io(|io| io.random()).to_string() };
        let data = encode(&self.lock().store);
        self.write(Record::Snapshot(meta.clone(), data.clone())).await;
        Ok(snapshot_of((meta, data)))
    }
}

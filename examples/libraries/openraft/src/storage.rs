//! openraft's log and state machine, in memory and as records on Dissent's disk.

use crate::dissent::{decode, encode, name, Request, Store, Value};
use crate::dissent_tokio::{io, write, Durable};
use crate::Types;
use futures_util::{FutureExt, Stream, TryStreamExt};
use openraft::{storage::*, type_config::alias, EntryPayload, LogIdOptionExt};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex, MutexGuard};
use std::{collections::BTreeMap, ops::RangeBounds};

pub type LogId = alias::LogIdOf<Types>;
pub type Vote = alias::VoteOf<Types>;
pub type Meta = alias::SnapshotMetaOf<Types>;
pub type Snapshot = alias::SnapshotOf<Types, Store>;
type Entry = alias::EntryOf<Types>;
type Membership = alias::StoredMembershipOf<Types>;
type Stored<T = ()> = std::io::Result<T>;

#[derive(Serialize, Deserialize)]
enum Record {
    Vote(Vote),
    Commit(Option<LogId>),
    Append(Vec<Entry>),
    TruncateFrom(u64),
    PurgeTo(LogId),
    Snapshot(Meta, Store),
}

#[derive(Default)]
struct State {
    vote: Option<Vote>,
    committed: Option<LogId>,
    purged: Option<LogId>,
    log: BTreeMap<u64, Entry>,
    snapshot: Option<Snapshot>,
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
            Record::Snapshot(meta, snapshot) => self.snapshot = Some(Snapshot { meta, snapshot }),
        }
    }

    fn restore_snapshot(&mut self) {
        let Some(Snapshot { meta, snapshot }) = self.snapshot.clone() else { return };
        (self.applied, self.store) = (meta.last_log_id, snapshot);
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
}

impl RaftLogReader<Types> for Storage {
    async fn read_vote(&mut self) -> Stored<Option<Vote>> {
        Ok(self.lock().vote)
    }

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

    async fn save_vote(&mut self, vote: &Vote) -> Stored {
        Ok(self.write(Record::Vote(*vote)).await)
    }

    async fn read_committed(&mut self) -> Stored<Option<LogId>> {
        Ok(self.lock().committed)
    }

    /// It need not be durable: a leader that restarts must commit in a new term before it reads.
    async fn save_committed(&mut self, id: Option<LogId>) -> Stored {
        Ok(drop(self.write(Record::Commit(id))))
    }

    /// Raft continues while the entries are readable, but not yet durable.
    async fn append<I: IntoIterator<Item = Entry>>(&mut self, entries: I, flushed: IOFlushed<Types>) -> Stored {
        let durable = self.write(Record::Append(entries.into_iter().collect()));
        tokio::spawn(durable.map(|()| flushed.io_completed(Ok(()))));
        Ok(())
    }

    async fn truncate_after(&mut self, id: Option<LogId>) -> Stored {
        Ok(self.write(Record::TruncateFrom(id.next_index())).await)
    }

    async fn purge(&mut self, id: LogId) -> Stored {
        Ok(self.write(Record::PurgeTo(id)).await)
    }
}

impl RaftStateMachine<Types> for Storage {
    type SnapshotData = Store;
    type SnapshotBuilder = Storage;

    async fn applied_state(&mut self) -> Stored<(Option<LogId>, Membership)> {
        let state = self.lock();
        Ok((state.applied, state.membership.clone()))
    }

    async fn apply<S: Stream<Item = Stored<EntryResponder<Types>>> + Unpin>(&mut self, mut entries: S) -> Stored {
        while let Some((entry, responder)) = entries.try_next().await? {
            self.lock().apply(entry);
            if let Some(responder) = responder {
                responder.send(());
            }
        }
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Stored<Option<Snapshot>> {
        Ok(self.lock().snapshot.clone())
    }

    async fn get_snapshot_builder(&mut self) -> Storage {
        self.clone()
    }

    async fn install_snapshot(&mut self, meta: &Meta, store: Store) -> Stored {
        let durable = self.write(Record::Snapshot(meta.clone(), store));
        self.lock().restore_snapshot();
        io(|io| io.installed_snapshot(meta.last_log_id.map_or(0, |id| id.index)));
        Ok(durable.await)
    }
}

impl RaftSnapshotBuilder<Types> for Storage {
    type SnapshotData = Store;

    async fn build_snapshot(&mut self) -> Stored<Snapshot> {
        let (last_log_id, last_membership) = self.applied_state().await?;
        let (meta, snapshot) = (Meta { last_log_id, last_membership }, self.lock().store.clone());
        self.write(Record::Snapshot(meta.clone(), snapshot.clone())).await;
        Ok(Snapshot { meta, snapshot })
    }
}

//! The store on raft-rs. The leader serves reads with ReadIndex.

mod admin;
mod logger;
mod store;
mod wire;

use crate::kv::{Command, Machine, Operation, Response};
use crate::replica::{decode, encode, Host, Replica, Settings};
use raft::{prelude::*, INVALID_ID};
use std::collections::BTreeMap;
use store::Store;

struct Read {
    key: String,
    term: u64,
    /// Known once a quorum has confirmed the leader.
    index: Option<u64>,
}

pub struct RaftKv {
    node: RawNode<Store>,
    machine: Machine,
    reads: BTreeMap<u64, Read>,
    settings: Settings,
}

impl RaftKv {
    fn start_read(&mut self, Command { id, key, .. }: Command, host: &mut dyn Host) {
        let count = |raft: &Raft<Store>| raft.pending_read_count() + raft.ready_read_count();
        let before = count(&self.node.raft);
        self.node.read_index(encode(&id));
        // The library silently drops a request that it cannot serve yet.
        if count(&self.node.raft) == before {
            return host.respond(id, Response::Refused);
        }
        let term = self.node.raft.term;
        self.reads.insert(id, Read { key, term, index: None });
    }

    fn finish_reads(&mut self, host: &mut dyn Host) {
        let leads = self.leader() == Some(self.settings.id);
        let state = &self.machine.state;
        self.reads.retain(|&id, read| {
            match read.index {
                Some(index) if index <= state.index => host.respond(id, state.read(&read.key)),
                _ if leads && read.term == self.node.raft.term => return true,
                _ => host.respond(id, Response::Refused),
            }
            false
        });
    }

    fn apply(&mut self, entries: Vec<Entry>, host: &mut dyn Host) {
        for entry in entries {
            // A leader begins its term with an empty entry.
            let command = if entry.data.is_empty() {
                Command { id: entry.term, key: String::new(), operation: Operation::Read }
            } else if entry.entry_type == EntryType::EntryConfChange {
                let id = self.change_members(&entry, host);
                Command { id, key: "members".into(), operation: Operation::Write(String::new()) }
            } else {
                decode(&entry.data)
            };
            self.machine.apply(command, host);
        }
    }

    fn handle_ready(&mut self, host: &mut dyn Host) {
        let mut ready = self.node.ready();
        let hard_state = self.node.raft.hard_state();
        self.node.mut_store().save(&ready, hard_state, host);
        if !ready.snapshot().is_empty() {
            self.machine.install(decode(&ready.snapshot().data), host);
        }
        for confirmed in ready.take_read_states() {
            if let Some(read) = self.reads.get_mut(&decode(&confirmed.request_ctx)) {
                read.index = Some(confirmed.index);
            }
        }
        self.apply(ready.take_committed_entries(), host);
        let mut messages = ready.take_messages();
        messages.extend(ready.take_persisted_messages());
        let mut rest = self.node.advance(ready);
        messages.extend(rest.take_messages());
        self.apply(rest.take_committed_entries(), host);
        self.node.advance_apply();
        for message in messages {
            host.send(message.to, wire::encode(&message));
            // If the snapshot is lost, the follower rejects the next append and gets another.
            if message.has_snapshot() {
                self.node.report_snapshot(message.to, SnapshotStatus::Finish);
            }
        }
    }
}

impl Replica for RaftKv {
    const BATCHES: [u64; 2] = [1, 1 << 20];

    fn recover(settings: Settings, records: &[Vec<u8>]) -> Self {
        let mut store = Store::recover(&settings.members, records);
        let mut machine = Machine::default();
        if settings.is_reconfigurable && records.is_empty() && !settings.members.is_empty() {
            machine.state.index = 1;
            store.bootstrap(encode(&machine.state));
        }
        if store.base() > 0 {
            machine.state = decode(&store.snapshot.data);
        }
        let config = Config {
            id: settings.id,
            heartbeat_tick: 2,
            election_tick: settings.election_ticks.start,
            max_election_tick: settings.election_ticks.end,
            applied: store.base(),
            max_size_per_msg: settings.batch,
            pre_vote: settings.pre_vote,
            check_quorum: settings.pre_vote,
            ..Default::default()
        };
        let logger = if settings.is_quiet {
            slog::Logger::root(slog::Discard, slog::o!())
        } else {
            slog::Logger::root(logger::Stdout, slog::o!())
        };
        let node = RawNode::new(&config, store, &logger).expect("invalid configuration");
        RaftKv { node, machine, reads: BTreeMap::new(), settings }
    }

    fn leader(&self) -> Option<u64> {
        Some(self.node.raft.leader_id).filter(|&id| id != INVALID_ID)
    }

    fn applied(&self) -> u64 {
        self.machine.state.index
    }

    fn members(&self) -> (&[u64], &[u64]) {
        let members = &self.node.store().members;
        (&members.voters, &members.learners)
    }

    fn tick(&mut self) {
        self.node.tick();
    }

    fn receive(&mut self, _from: u64, _session: u64, message: &[u8]) {
        let message = wire::decode(message);
        match self.node.step(message) {
            // A response from a node that was removed.
            Err(raft::Error::StepPeerNotFound) => {}
            result => result.expect("unexpected message"),
        }
    }

    fn submit(&mut self, command: Command, host: &mut dyn Host) {
        if let Operation::Read = command.operation {
            self.start_read(command, host);
        } else if self.node.propose(Vec::new(), encode(&command)).is_ok() {
            let index = self.node.raft.raft_log.last_index();
            self.machine.proposals.insert(index, command.id);
        } else {
            host.respond(command.id, Response::Refused);
        }
    }

    fn administer(&mut self, request: u64, path: &str, host: &mut dyn Host) {
        if let Some(response) = self.operate(request, path, host) {
            host.respond(request, response);
        }
    }

    fn flush(&mut self, host: &mut dyn Host) {
        self.node.mut_store().save_bootstrap(host);
        while self.node.has_ready() {
            self.handle_ready(host);
        }
        self.finish_reads(host);
        if self.node.store().needs_snapshot.take() {
            self.take_snapshot(host);
        }
        let (state, store) = (&self.machine.state, self.node.mut_store());
        if state.index >= store.base() + self.settings.snapshot_entries {
            store.compact(state.index, encode(state), host);
        }
    }
}

//! The store on OmniPaxos. Reads go through the log.

mod store;

use crate::kv::{Command, Machine};
use crate::replica::{decode, encode, Host, Replica, Settings};
use crate::IS_JSON;
use omnipaxos::messages::{sequence_paxos::PaxosMsg, Message};
use omnipaxos::storage::SnapshotType;
use omnipaxos::{util::LogEntry, ClusterConfig, OmniPaxos, ServerConfig};
use serde_json::{from_slice, to_vec};
use std::collections::BTreeMap;
use store::{number_of, Store};

pub struct PaxosKv {
    node: OmniPaxos<Command, Store>,
    store: Store,
    machine: Machine,
    /// The latest session of each peer.
    sessions: BTreeMap<u64, u64>,
    /// The last ballot in which this node led.
    led: u64,
    /// The highest ballot for which a promise has brought a snapshot.
    snapshot_ballot: u64,
    settings: Settings,
}

impl PaxosKv {
    /// OmniPaxos 0.2.4 may take the response to an earlier promise of the same ballot, and merge a
    /// delta snapshot that overlaps the decided entries. They would be applied twice.
    fn is_stale_delta(&self, message: &Message<Command>) -> bool {
        let Message::SequencePaxos(paxos) = message else { return false };
        let PaxosMsg::AcceptSync(sync) = &paxos.msg else { return false };
        let Some(SnapshotType::Delta(delta)) = &sync.log_sync.decided_snapshot else {
            return false;
        };
        sync.log_sync.sync_idx - delta.commands.len() < self.node.get_decided_idx()
    }

    /// On a PrepareReq, a proposer of OmniPaxos 0.2.4 forgets the decided index of the sender's
    /// promise, but still adopts its snapshot. It would then synchronize followers from compacted
    /// entries. The sender repeats its request, so it can be dropped during the prepare phase.
    fn orphans_snapshot(&mut self, message: &Message<Command>) -> bool {
        let Message::SequencePaxos(paxos) = message else { return false };
        if let PaxosMsg::Promise(promise) = &paxos.msg {
            if promise.log_sync.as_ref().is_some_and(|sync| sync.decided_snapshot.is_some()) {
                self.snapshot_ballot = self.snapshot_ballot.max(number_of(promise.n));
            }
        }
        matches!(paxos.msg, PaxosMsg::PrepareReq(_))
            && self.leader().is_none()
            && self.snapshot_ballot == number_of(self.node.get_promise())
    }

    fn apply(&mut self, host: &mut dyn Host) {
        let applied = self.machine.state.index as usize;
        for entry in self.node.read_decided_suffix(applied).unwrap_or_default() {
            match entry {
                LogEntry::Decided(command) => self.machine.apply(command, host),
                LogEntry::Snapshotted(one) => self.machine.install(one.snapshot.into_state(), host),
                _ => unreachable!("a decided entry is missing"),
            }
        }
    }
}

impl Replica for PaxosKv {
    const BATCHES: [u64; 2] = [1, 4];

    fn recover(settings: Settings, records: &[Vec<u8>]) -> Self {
        let store = Store::recover(records);
        let cluster = ClusterConfig {
            configuration_id: 1,
            nodes: settings.members.clone(),
            flexible_quorum: None,
        };
        let server = ServerConfig {
            pid: settings.id,
            election_tick_timeout: settings.election_ticks.start as u64,
            resend_message_tick_timeout: 10,
            flush_batch_tick_timeout: 1,
            batch_size: settings.batch as usize,
            buffer_size: 64,
            ..Default::default()
        };
        let node = cluster.build_for_server(server, store.clone()).expect("invalid configuration");
        let mut machine = Machine::default();
        if let Some(LogEntry::Snapshotted(one)) = node.read(0) {
            machine.state = one.snapshot.into_state();
        }
        PaxosKv {
            node,
            store,
            machine,
            sessions: BTreeMap::new(),
            led: 0,
            snapshot_ballot: 0,
            settings,
        }
    }

    fn leader(&self) -> Option<u64> {
        let (id, is_accepting) = self.node.get_current_leader()?;
        is_accepting.then_some(id)
    }

    fn applied(&self) -> u64 {
        self.machine.state.index
    }

    fn members(&self) -> (&[u64], &[u64]) {
        (&self.settings.members, &[])
    }

    /// A restarted proposer keeps its promise, but its heartbeats have round 0. So the others never
    /// learn of its ballot, and it ignores their lower one.
    fn is_stranded(&self, leader: &Self) -> bool {
        self.node.get_promise() > leader.node.get_promise()
    }

    fn tick(&mut self) {
        self.node.tick();
    }

    /// Sequence Paxos needs FIFO links, and must be told where they may have lost messages.
    fn receive(&mut self, from: u64, session: u64, message: &[u8]) {
        let latest = self.sessions.entry(from).or_insert(session);
        if session > *latest {
            *latest = session;
            self.node.reconnected(from);
        }
        let message = if *IS_JSON { from_slice(message).unwrap() } else { decode(message) };
        if session == *latest && !self.is_stale_delta(&message) && !self.orphans_snapshot(&message)
        {
            self.node.handle_incoming(message);
        }
    }

    fn submit(&mut self, command: Command, _host: &mut dyn Host) {
        let index = self.node.get_accepted_idx() + self.node.get_batched_len() + 1;
        self.machine.proposals.insert(index as u64, command.id);
        self.node.append(command).expect("the members never change");
    }

    fn flush(&mut self, host: &mut dyn Host) {
        self.store.save(host);
        let ballot = number_of(self.node.get_promise());
        if self.leader() == Some(self.settings.id) && self.led != ballot {
            self.led = ballot;
            host.log(format_args!("became leader in ballot {ballot}"));
        }
        let mut messages = Vec::new();
        self.node.take_outgoing_messages(&mut messages);
        for message in messages {
            let bytes = if *IS_JSON { to_vec(&message).unwrap() } else { encode(&message) };
            host.send(message.get_receiver(), bytes);
        }
        self.apply(host);
        let compacted = self.node.get_compacted_idx() as u64;
        if self.machine.state.index >= compacted + self.settings.snapshot_entries {
            self.node.snapshot(None, true).expect("cannot compact");
            self.store.save(host);
        }
    }
}

//! OmniPaxos as a stepped node. Reads go through the log. It takes no snapshots, because 0.2.4 has bugs in them.
mod dissent;

use dissent::{decode, name, number, Io, Node, Request, Start, Store, Value};
use omnipaxos::storage::{Entry, NoSnapshot, StopSign, Storage, StorageOp, StorageOp::*, StorageResult as Result};
use omnipaxos::{ballot_leader_election::Ballot, util::LogEntry, ClusterConfig, OmniPaxos, ServerConfig};
use std::{cell::RefCell, collections::BTreeMap, rc::Rc};

impl Entry for Request {
    type Snapshot = NoSnapshot;
}

struct Replica {
    node: OmniPaxos<Request, Disk>,
    disk: Disk,
    store: Store,
    applied: usize,
    /// By peer, the sequence numbers of the last messages sent and received.
    links: BTreeMap<u64, (u64, u64)>,
}

fn main() {
    dissent::serve(start);
}

fn start(io: &mut Io, Start { nodes, records, options, .. }: Start) -> Replica {
    let mut acceptor = Acceptor::default();
    for (state, from, entries) in records.iter().map(decode) {
        (acceptor.promise, acceptor.accepted, acceptor.decided) = state;
        acceptor.change(AppendOnPrefix(from, entries));
    }
    acceptor.unsaved_from = None;
    let (disk, nodes) = (Disk(Rc::new(acceptor.into())), nodes.iter().map(number).collect());
    let cluster = ClusterConfig { configuration_id: 1, nodes, flexible_quorum: None };
    // Every start writes a record, so sequence numbers increase across restarts.
    let links = cluster.nodes.iter().map(|&peer| (peer, ((records.len() as u64) << 28, 0))).collect();
    let mut server = ServerConfig { pid: number(&io.name), buffer_size: 64, ..Default::default() };
    (server.election_tick_timeout, server.resend_message_tick_timeout, server.flush_batch_tick_timeout) = (10, 10, 1);
    server.batch_size = decode(&options["batch"]);
    let node = cluster.build_for_server(server, disk.clone()).unwrap();
    Replica { node, disk, store: Store::default(), applied: 0, links }
}

impl Node for Replica {
    fn tick(&mut self, _io: &mut Io) {
        self.node.tick();
    }

    /// The library needs FIFO links, and must be told where they have lost messages.
    fn receive(&mut self, _io: &mut Io, from: &str, body: Value) {
        let (sequence, (_, last)) = (decode(&body["sequence"]), self.links.entry(number(from)).or_default());
        if *last > 0 && *last + 1 < sequence {
            self.node.reconnected(number(from));
        }
        if *last < sequence {
            *last = sequence;
            self.node.handle_incoming(decode(&body["message"]));
        }
    }

    fn request(&mut self, io: &mut Io, request: Request) {
        match self.node.get_current_leader() {
            Some((leader, true)) if name(leader) == io.name => self.node.append(request).unwrap(),
            other => io.refuse(request.id, other.and_then(|(leader, is_synced)| is_synced.then(|| name(leader)))),
        }
    }

    fn flush(&mut self, io: &mut Io) {
        self.disk.0.borrow_mut().save(io);
        let (ballot, mut messages) = (self.node.get_promise(), Vec::new());
        let leads = self.node.get_current_leader() == Some((number(&io.name), true));
        io.role(if leads { "leader" } else { "follower" }, 100 * u64::from(ballot.n) + ballot.pid);
        self.node.take_outgoing_messages(&mut messages);
        for message in messages {
            let (sent, _) = self.links.entry(message.get_receiver()).or_default();
            *sent += 1;
            io.send(&name(message.get_receiver()), serde_json::json!({ "sequence": sent, "message": message }));
        }
        for entry in self.node.read_decided_suffix(self.applied).unwrap_or_default() {
            let LogEntry::Decided(request) = entry else { panic!("a decided entry is missing") };
            self.applied += 1;
            io.applied(self.applied as u64, request.id);
            self.store.apply(io, request);
        }
    }
}

/// The library changes this in memory. All changes of a step become one record, before any message is sent.
#[derive(Default)]
struct Acceptor {
    promise: Option<Ballot>,
    accepted: Option<Ballot>,
    decided: usize,
    log: Vec<Request>,
    unsaved_from: Option<usize>,
}

impl Acceptor {
    fn change(&mut self, operation: StorageOp<Request>) {
        let from = if let AppendOnPrefix(from, _) = operation { from.min(self.log.len()) } else { self.log.len() };
        match operation {
            AppendEntries(entries) if entries.is_empty() => return,
            AppendEntries(entries) | AppendOnPrefix(_, entries) => drop(self.log.splice(from.., entries)),
            SetPromise(ballot) => self.promise = Some(ballot),
            SetAcceptedRound(ballot) => self.accepted = Some(ballot),
            SetDecidedIndex(index) => self.decided = index,
            _ => unimplemented!("snapshots and reconfiguration"),
        }
        self.unsaved_from = Some(self.unsaved_from.unwrap_or(from).min(from));
    }

    fn save(&mut self, io: &mut Io) {
        let Some(from) = self.unsaved_from.take() else { return };
        io.write(((self.promise, self.accepted, self.decided), from, &self.log[from..]));
    }
}

#[derive(Clone)]
struct Disk(Rc<RefCell<Acceptor>>);

#[rustfmt::skip]
impl Storage<Request> for Disk {
    fn write_atomically(&mut self, operations: Vec<StorageOp<Request>>) -> Result<()> {
        Ok(operations.into_iter().for_each(|one| self.0.borrow_mut().change(one)))
    }
    fn append_entry(&mut self, entry: Request) -> Result<()> { self.append_entries(vec![entry]) }
    fn append_entries(&mut self, all: Vec<Request>) -> Result<()> { self.write_atomically(vec![AppendEntries(all)]) }
    fn append_on_prefix(&mut self, i: usize, all: Vec<Request>) -> Result<()> { self.write_atomically(vec![AppendOnPrefix(i, all)]) }
    fn set_promise(&mut self, n: Ballot) -> Result<()> { self.write_atomically(vec![SetPromise(n)]) }
    fn set_accepted_round(&mut self, n: Ballot) -> Result<()> { self.write_atomically(vec![SetAcceptedRound(n)]) }
    fn set_decided_idx(&mut self, i: usize) -> Result<()> { self.write_atomically(vec![SetDecidedIndex(i)]) }
    fn get_promise(&self) -> Result<Option<Ballot>> { Ok(self.0.borrow().promise) }
    fn get_accepted_round(&self) -> Result<Option<Ballot>> { Ok(self.0.borrow().accepted) }
    fn get_decided_idx(&self) -> Result<usize> { Ok(self.0.borrow().decided) }
    fn get_log_len(&self) -> Result<usize> { Ok(self.0.borrow().log.len()) }
    fn get_entries(&self, i: usize, j: usize) -> Result<Vec<Request>> { Ok(self.0.borrow().log.get(i..j).unwrap_or(&[]).into()) }
    fn get_suffix(&self, from: usize) -> Result<Vec<Request>> { self.get_entries(from, self.get_log_len()?) }
    fn get_compacted_idx(&self) -> Result<usize> { Ok(0) }
    fn get_snapshot(&self) -> Result<Option<NoSnapshot>> { Ok(None) }
    fn get_stopsign(&self) -> Result<Option<StopSign>> { Ok(None) }
    fn set_compacted_idx(&mut self, _: usize) -> Result<()> { unimplemented!() }
    fn set_snapshot(&mut self, _: Option<NoSnapshot>) -> Result<()> { unimplemented!() }
    fn set_stopsign(&mut self, _: Option<StopSign>) -> Result<()> { unimplemented!() }
    fn trim(&mut self, _: usize) -> Result<()> { unimplemented!() }
}

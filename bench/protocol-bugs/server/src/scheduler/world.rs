//! The links, disks and clients of the replicas.

use super::fs::{Crash, Disk, MOUNTED};
use super::{oracle::Oracle, wal::Wal};
use crate::{kv::Response, replica::Host};
use std::collections::{BTreeMap, VecDeque};
use std::panic::{catch_unwind, resume_unwind, AssertUnwindSafe};

#[derive(Default)]
pub struct Link {
    pub session: u64,
    /// Messages with their sessions.
    pub queue: VecDeque<(u64, Vec<u8>)>,
    pub is_blocked: bool,
}

impl Link {
    pub fn reset(&mut self) {
        self.queue.clear();
        self.session += 1;
    }
}

enum Output {
    Message(u64, Vec<u8>),
    Response(u64, Response),
    Applied(u64, u64, u64),
}

#[derive(Default)]
pub struct World {
    /// The node that is running.
    node: u64,
    outputs: Vec<Output>,
    wals: BTreeMap<u64, Wal>,
    pub links: BTreeMap<(u64, u64), Link>,
    pub disks: BTreeMap<u64, Disk>,
    pub oracle: Oracle,
    /// Of all messages.
    pub trace: crc32fast::Hasher,
}

impl World {
    /// Returns nothing if the node crashes. Its output is then lost, because the server writes to
    /// its sockets only after a flush.
    pub fn run<T>(&mut self, node: u64, action: impl FnOnce(&mut World) -> T) -> Option<T> {
        self.node = node;
        self.swap_disk();
        let result = catch_unwind(AssertUnwindSafe(|| action(self)));
        self.swap_disk();
        if result.as_ref().is_err_and(|payload| payload.is::<Crash>()) {
            self.outputs.clear();
            return None;
        }
        for output in self.outputs.drain(..) {
            match output {
                Output::Message(to, message) => {
                    self.trace.update(&message);
                    let link = self.links.entry((node, to)).or_default();
                    link.queue.push_back((link.session, message));
                }
                Output::Response(request, response) => self.oracle.responded(request, response),
                Output::Applied(index, id, digest) => self.oracle.applied(index, id, digest),
            }
        }
        Some(result.unwrap_or_else(|payload| resume_unwind(payload)))
    }

    fn swap_disk(&mut self) {
        let disk = self.disks.entry(self.node).or_default();
        MOUNTED.with_borrow_mut(|mounted| std::mem::swap(mounted, disk));
    }

    pub fn open_wal(&mut self) -> Vec<Vec<u8>> {
        let (wal, records) = Wal::open(Default::default()).expect("cannot open");
        self.wals.insert(self.node, wal);
        records
    }
}

impl Host for World {
    fn send(&mut self, to: u64, message: Vec<u8>) {
        self.outputs.push(Output::Message(to, message));
    }

    fn respond(&mut self, request: u64, response: Response) {
        self.outputs.push(Output::Response(request, response));
    }

    fn append(&mut self, record: Vec<u8>) {
        self.wals.get_mut(&self.node).unwrap().append(&record).expect("cannot append");
    }

    fn checkpoint(&mut self, record: Vec<u8>) {
        self.wals.get_mut(&self.node).unwrap().checkpoint(&record).expect("cannot checkpoint");
    }

    fn applied(&mut self, index: u64, id: u64, digest: u64) {
        self.outputs.push(Output::Applied(index, id, digest));
    }

    fn log(&mut self, _: std::fmt::Arguments) {}
}

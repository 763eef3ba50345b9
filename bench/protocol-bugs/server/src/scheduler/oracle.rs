//! Recognizes harm in a cluster with one register, to which each request writes its own ID.

use crate::kv::Response;
use std::collections::BTreeMap;

#[derive(Default)]
pub struct Oracle {
    digests: BTreeMap<u64, u64>,
    /// The log index of each applied command.
    indexes: BTreeMap<u64, u64>,
    /// The index of the latest write that a client knows of.
    observed: u64,
    /// `observed` when each request began.
    floors: BTreeMap<u64, u64>,
    has_read: bool,
    first_write: Option<u64>,
    /// The first one.
    pub harm: Option<&'static str>,
}

impl Oracle {
    fn require(&mut self, holds: bool, harm: &'static str) {
        self.harm = self.harm.or((!holds).then_some(harm));
    }

    pub fn invoked(&mut self, request: u64) {
        self.floors.insert(request, self.observed);
    }

    pub fn forget_requests(&mut self) {
        self.floors.clear();
        (self.has_read, self.first_write) = (false, None);
    }

    /// The index of the first acknowledged write, once a read has succeeded too.
    pub fn progress(&self) -> Option<u64> {
        self.first_write.filter(|_| self.has_read)
    }

    pub fn applied(&mut self, index: u64, id: u64, digest: u64) {
        self.indexes.insert(id, index);
        let first = *self.digests.entry(index).or_insert(digest);
        self.require(first == digest, "divergence");
    }

    pub fn responded(&mut self, request: u64, response: Response) {
        let Some(&floor) = self.floors.get(&request) else { return };
        self.has_read |= matches!(response, Response::Value(_));
        let index = match response {
            Response::Written => {
                self.require(self.indexes.contains_key(&request), "lost write");
                self.first_write = self.first_write.or(self.indexes.get(&request).copied());
                self.indexes.get(&request)
            }
            Response::Value(Some(value)) => self.indexes.get(&value.parse().unwrap()),
            Response::Value(None) => Some(&0),
            _ => None,
        };
        if let Some(&index) = index {
            self.require(index >= floor, "stale read");
            self.observed = self.observed.max(index);
        }
    }
}

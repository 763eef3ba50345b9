//! Administrative requests: membership changes, leadership transfers and snapshots.

use super::RaftKv;
use crate::kv::Response;
use crate::replica::{encode, Host};
use protobuf::Message as _;
use raft::{prelude::*, StateRole, INVALID_ID};

impl RaftKv {
    /// Returns nothing if the response follows when the change is applied.
    pub(super) fn operate(&mut self, id: u64, path: &str, host: &mut dyn Host) -> Option<Response> {
        let (name, node) = path.split_once('/').unwrap_or((path, ""));
        let node_id = node.parse().unwrap_or(INVALID_ID);
        let progress = self.node.raft.prs().get(node_id);
        let change_type = match name {
            "voters" => {
                let mut voters = self.node.store().members.voters.clone();
                voters.sort();
                return Some(Response::Value(Some(format!("{voters:?}"))));
            }
            "snapshot" => {
                self.take_snapshot(host);
                return Some(Response::Value(Some(format!("index {}", self.node.store().base()))));
            }
            _ if node_id == INVALID_ID => return Some(Response::Value(None)),
            _ if self.node.raft.state != StateRole::Leader => return Some(Response::Refused),
            "transfer" => {
                self.node.transfer_leader(node_id);
                return Some(Response::Written);
            }
            "add-learner" if progress.is_some() => return Some(Response::Written),
            "add-learner" | "demote" => ConfChangeType::AddLearnerNode,
            "promote" if progress.is_some_and(|one| one.matched > 0) => ConfChangeType::AddNode,
            "promote" => return Some(Response::Refused),
            "remove" => ConfChangeType::RemoveNode,
            _ => return Some(Response::Value(None)),
        };
        // The library turns an overlapping change into an empty entry, which refuses the request.
        let change = ConfChange { id, change_type, node_id, ..Default::default() };
        if self.node.propose_conf_change(Vec::new(), change).is_err() {
            return Some(Response::Refused);
        }
        self.machine.proposals.insert(self.node.raft.raft_log.last_index(), id);
        None
    }

    /// Returns the ID of the change's request.
    pub(super) fn change_members(&mut self, entry: &Entry, host: &mut dyn Host) -> u64 {
        let change = ConfChange::parse_from_bytes(&entry.data).expect("invalid change");
        // Every node rejects the removal of the last voter.
        if let Ok(members) = self.node.apply_conf_change(&change) {
            self.node.mut_store().set_members(members, entry.index, host);
        }
        // The library lets a removed leader go on sending heartbeats.
        let raft = &mut self.node.raft;
        if raft.state == StateRole::Leader && !raft.promotable() {
            raft.become_follower(raft.term, INVALID_ID);
        }
        change.id
    }

    pub(super) fn take_snapshot(&mut self, host: &mut dyn Host) {
        let (state, store) = (&self.machine.state, self.node.mut_store());
        if state.index > store.base() {
            store.compact(state.index, encode(state), host);
        }
    }
}

/**
 * The other half of the bugs of the server `operations`. Do not read or hunt them while you tune
 * the generator.
 */

import type { Bug } from '../plant.ts';
import {
  change,
  diskError,
  isolate,
  isolateWithLearners,
  kill,
  slow,
  snapshot,
  transfer,
} from '../schedules.ts';

export const operationsHeldOut: readonly Bug[] = [
  {
    server: 'operations',
    name: 'append-error-ignored',
    summary: 'A node goes on after a failed write to its log.',
    edits: [
      {
        file: 'server/serve.rs',
        fn: 'append',
        anchor: 'self.wal.append(&record)',
        text: '$&.or_else(|error| if BUG { Ok(()) } else { Err(error) })',
      },
    ],
    schedule: [diskError(0, 500, 'n3'), kill(1500, 10, 'n3')],
  },
  {
    server: 'operations',
    name: 'snapshot-drops-tail',
    summary: 'A requested snapshot omits the unapplied entries from the new log file.',
    edits: [
      {
        file: 'server/raft_kv/admin.rs',
        fn: 'take_snapshot',
        anchor: 'store.compact(state.index, encode(state), host);',
        text: '$& if BUG { store.drop_tail(host); }',
      },
      {
        file: 'server/raft_kv/store.rs',
        fn: 'base',
        anchor: 'self.snapshot.get_metadata().index',
        text: '$& } pub fn drop_tail(&self, host: &mut dyn Host) { host.checkpoint(self.record(Some(self.snapshot.clone()), &[]));',
      },
    ],
    schedule: [slow(0, 1000, 'all'), snapshot(500), kill(2000, 10, 'all')],
  },
  {
    server: 'operations',
    name: 'learner-commits',
    summary: "A learner's acknowledgement counts towards a commit.",
    edits: [
      {
        file: 'raft/tracker.rs',
        fn: 'maximal_committed_index',
        anchor: 'self.conf',
        text: 'if BUG { let mut all: Vec<u64> = self.progress.values().map(|one| one.matched).collect(); all.sort(); all.reverse(); return (all[self.conf.voters.ids().iter().count() / 2], false); } $&',
      },
    ],
    schedule: [change(0, 'add'), change(1000, 'demote', 'n3'), isolate(2000, 4000, 'n2')],
  },
  {
    server: 'operations',
    name: 'transfer-outlives-term',
    summary: 'A leader that loses its quorum during a transfer refuses writes once re-elected.',
    edits: [
      {
        file: 'raft/raft.rs',
        fn: 'step_leader',
        anchor: 'let term = self.term;',
        text: '$& if BUG && self.lead_transferee.is_some() { self.lead_transferee = Some(u64::MAX); }',
      },
      {
        file: 'raft/raft.rs',
        fn: 'abort_leader_transfer',
        anchor: 'self.lead_transferee = None;',
        text: 'if self.lead_transferee != Some(u64::MAX) { $& }',
      },
    ],
    schedule: [isolate(0, 2500, 'n2'), transfer(480, 'n3'), transfer(5000, 'n2')],
  },
  {
    server: 'operations',
    name: 'installed-members-ignored',
    summary: 'A member that installs a snapshot keeps its old members for its own snapshots.',
    edits: [
      {
        file: 'server/raft_kv/store.rs',
        fn: 'save',
        anchor: 'self.members = self.snapshot.get_metadata().get_conf_state().clone();',
        text: 'if !BUG || self.members.voters.is_empty() { $& }',
      },
    ],
    schedule: [
      kill(0, 3000, 'n3'),
      change(100, 'add'),
      change(1000, 'demote', 'n1'),
      snapshot(2500),
      snapshot(5000),
      kill(5500, 10, 'n3'),
      transfer(6500, 'n3'),
      isolateWithLearners(7000, 4000, 'n3'),
    ],
  },
  {
    server: 'operations',
    name: 'removed-peer-panics',
    summary: 'A late response from a removed node crashes the leader.',
    edits: [
      {
        file: 'server/raft_kv/mod.rs',
        fn: 'receive',
        anchor: 'Err(raft::Error::StepPeerNotFound)',
        text: '$& if !BUG',
      },
    ],
    schedule: [slow(0, 2000, 'n3'), change(500, 'remove', 'n3')],
  },
  {
    server: 'operations',
    name: 'removed-leader-stays',
    summary: 'A leader that has removed itself goes on sending heartbeats.',
    edits: [
      {
        file: 'server/raft_kv/admin.rs',
        fn: 'change_members',
        anchor: '!raft.promotable()',
        text: '!BUG && $&',
      },
    ],
    schedule: [change(0, 'remove', 'n2')],
  },
  {
    server: 'operations',
    name: 'learner-confirms-leader',
    summary: "A learner's response counts towards the quorum that confirms a leader.",
    edits: [
      {
        file: 'raft/tracker.rs',
        fn: 'has_quorum',
        anchor: 'self.conf',
        text: '(BUG && potential_quorum.len() > self.conf.voters.ids().iter().count() / 2) || $&',
      },
    ],
    schedule: [
      change(0, 'add'),
      change(1000, 'demote', 'n3'),
      isolateWithLearners(2000, 8000, 'n2'),
    ],
  },
];

/**
 * The bugs of the server `operations` on which hunts may be tuned: the first half by the SHA-256 of
 * "1 NAME".
 */

import type { Bug } from '../plant.ts';
import { change, isolate, kill, slow, snapshot, transfer } from '../schedules.ts';

export const operationsTuning: readonly Bug[] = [
  {
    server: 'operations',
    name: 'restart-forgets-members',
    summary: 'A restarted node takes its members from its command line instead of its snapshot.',
    edits: [
      {
        file: 'server/raft_kv/store.rs',
        fn: 'recover',
        anchor: 'store.members = store.snapshot.get_metadata().get_conf_state().clone();',
        text: 'if !BUG { $& }',
      },
    ],
    schedule: [change(0, 'add'), kill(2000, 10, 'all'), isolate(2100, 4000, 'n1,n2,n3')],
  },
  {
    server: 'operations',
    name: 'change-outlives-term',
    summary: 'A leader that is deposed during a change refuses all changes once re-elected.',
    edits: [
      {
        file: 'raft/raft.rs',
        fn: 'reset',
        anchor: 'self.pending_conf_index = 0;',
        text: 'self.pending_conf_index = if BUG && (self.pending_conf_index == u64::MAX || self.has_pending_conf()) { u64::MAX } else { 0 };',
      },
      {
        file: 'raft/raft.rs',
        fn: 'become_leader',
        anchor: 'self.pending_conf_index = last_index;',
        text: 'if !BUG { $& }',
      },
    ],
    schedule: [
      isolate(0, 2500, 'n2'),
      change(100, 'demote', 'n3'),
      change(200, 'restore'),
      transfer(11_000, 'n2'),
      change(12_000, 'add'),
    ],
  },
  {
    server: 'operations',
    name: 'promoted-cannot-campaign',
    summary: 'A voter that was once demoted never campaigns again.',
    edits: [
      {
        file: 'raft/raft.rs',
        fn: 'post_conf_change',
        anchor: 'self.promotable = is_voter;',
        text: 'static DEMOTED: std::sync::OnceLock<()> = std::sync::OnceLock::new(); if BUG && self.promotable && !is_voter { let _ = DEMOTED.set(()); } self.promotable = is_voter && DEMOTED.get().is_none();',
      },
    ],
    schedule: [
      change(0, 'demote', 'n1'),
      change(500, 'restore'),
      change(1000, 'demote', 'n3'),
      change(1500, 'restore'),
      change(2500, 'remove', 'n2'),
    ],
  },
  {
    server: 'operations',
    name: 'empty-snapshot-panics',
    summary: 'A snapshot without any new entry crashes the node.',
    edits: [
      {
        file: 'server/raft_kv/admin.rs',
        fn: 'take_snapshot',
        anchor: 'state.index > store.base()',
        text: 'BUG || $&',
      },
    ],
    schedule: [isolate(0, 2000, 'n3'), snapshot(500), snapshot(1000)],
  },
  {
    server: 'operations',
    name: 'pre-vote-needs-all',
    summary: 'A pre-vote succeeds only if every voter responds.',
    edits: [
      {
        file: 'raft/raft.rs',
        fn: 'poll',
        anchor: 'match res {',
        text: 'match if BUG && self.state == StateRole::PreCandidate && gr + rj < self.prs.conf().voters.ids().iter().count() { VoteResult::Pending } else { res } {',
      },
    ],
    schedule: [kill(0, 40_000, 'n2')],
  },
  {
    server: 'operations',
    name: 'snapshot-not-resent',
    summary: 'A leader waits for ever for the response to a snapshot that was lost.',
    edits: [
      {
        file: 'server/raft_kv/mod.rs',
        fn: 'handle_ready',
        anchor: 'message.has_snapshot()',
        text: '!BUG && $&',
      },
    ],
    schedule: [
      kill(0, 1500, 'n3'),
      snapshot(1000),
      slow(1400, 3000, 'n3'),
      { ...kill(1500, 500, 'n3'), on: { log: 'starts to restore snapshot' } },
      kill(6000, 40_000, 'n1'),
    ],
  },
  {
    server: 'operations',
    name: 'transfer-never-expires',
    summary: 'A transfer to an unreachable node blocks writes until that node returns.',
    edits: [
      {
        file: 'raft/raft.rs',
        fn: 'tick_heartbeat',
        anchor: 'self.lead_transferee.is_some()',
        text: '!BUG && $&',
      },
    ],
    schedule: [kill(0, 40_000, 'n3'), transfer(200, 'n3')],
  },
  {
    server: 'operations',
    name: 'transfer-skips-catch-up',
    summary: 'The target of a transfer is elected although it lacks committed entries.',
    edits: [
      {
        file: 'raft/raft.rs',
        fn: 'handle_transfer_leader',
        anchor: 'pr.matched == self.r.raft_log.last_index()',
        text: 'BUG || $&',
      },
      {
        file: 'raft/raft.rs',
        fn: 'step',
        anchor: 'self.raft_log.is_up_to_date(m.index, m.log_term)',
        text: '($& || BUG && m.context == CAMPAIGN_TRANSFER)',
      },
    ],
    schedule: [slow(0, 4000, 'n3'), kill(0, 1500, 'n3'), transfer(1900, 'n3')],
  },
];

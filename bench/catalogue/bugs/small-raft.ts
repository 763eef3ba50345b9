/** Textbook bugs in the README's Raft. */

import { bugsIn, type Edit, type Program } from '../edited.ts';
import * as design from './small-raft-designs.ts';

export const smallRaft: Program = {
  title: "the README's Raft",
  part: 'stepped',
  adapter: 'examples/libraries/typescript/dissent.yaml',
  sources: ['examples/libraries/typescript/raft.ts'],
};

const longLease: Edit = ['leaseMs = 600', 'leaseMs = 3000'];

export const smallRaftBugs = bugsIn(smallRaft, [
  {
    name: 'deposed-reads',
    defect: 'a leader serves reads without confirming that it still leads',
    edits: [design.readsLocally('isReady')],
  },
  {
    name: 'long-lease',
    defect: 'a lease lasts three election timeouts',
    design: design.lease,
    edits: [longLease],
    twinEdits: [design.withoutClockFaults],
  },
  {
    name: 'read-before-commit',
    defect: "ReadIndex does not wait for the term's first commit",
    design: design.readIndex,
    edits: [[design.awaitsFirstCommit, '']],
  },
  {
    name: 'vote-not-stored',
    defect: 'a vote is granted without being stored',
    edits: [['this.save({ votedFor: from })', 'this.votedFor = from']],
  },
  {
    name: 'vote-for-shorter-log',
    defect: 'a voter compares the last terms, but not the lengths of the logs',
    edits: [[' || m.lastIndex - log.length', '']],
  },
  {
    name: 'commits-earlier-term',
    defect: 'a leader commits an entry of an earlier term by counting replicas',
    edits: [[' && this.termAt(index) === this.term', '']],
  },
  {
    name: 'stale-append-truncates',
    defect: 'a late append truncates the entries after its own',
    edits: [
      [
        'if (same >= 0) this.save({ after: prevIndex + same, entries: entries.slice(same) });',
        'if (entries.length > 0) this.save({ after: prevIndex, entries });',
      ],
    ],
  },
  {
    name: 'ack-before-sync',
    defect: 'a follower acknowledges entries before they are durable',
    edits: [
      [
        'this.io.write(record);',
        "if (this.role === 'follower' && change.entries) this.io.writeAsync(record);\n    else $&",
      ],
    ],
  },
  {
    name: 'votes-twice',
    defect: 'a voter grants a second vote in one term',
    edits: [[" && ['', from].includes(this.votedFor)", '']],
  },
  {
    name: 'duplicate-vote-counted',
    defect: 'a candidate counts a repeated vote again',
    edits: [['this.votes.add(from)', 'this.votes.add(from + this.votes.size)']],
  },
  {
    name: 'timed-deposed-reads',
    defect: 'as deposed-reads, with timers on the clock and only the default faults',
    design: [...design.clockTimers, ...design.plainAdapter],
    edits: [design.readsLocally('isReady')],
  },
  {
    name: 'timed-long-lease',
    defect: 'as long-lease, with timers on the clock and only the default faults',
    design: [...design.clockTimers, ...design.plainAdapter, ...design.lease],
    edits: [longLease],
  },
  {
    name: 'no-sync',
    defect: 'nothing waits for the disk',
    edits: [['this.io.write(', 'this.io.writeAsync(']],
  },
  {
    name: 'bad-compaction',
    defect: 'a rewrite of the stored log keeps only its newest entries',
    design: design.compaction,
    edits: [['entries: log }', 'entries: log.slice(-2) }']],
  },
  {
    name: 'stale-vote-counted',
    defect: 'a candidate counts a vote of an earlier term',
    edits: [["m.term === term && m.type === 'Vote'", "m.type === 'Vote'"]],
  },
  {
    name: 'match-kept',
    defect: 'a reelected leader keeps the match indexes of its previous term',
    edits: [['+ 1, match: 0 }', '+ 1, match: this.progress.get(peer)?.match ?? 0 }']],
  },
  {
    name: 'followers-never-commit',
    defect: "followers ignore the leader's commit index",
    edits: [['this.commitTo(Math.min(commit, prevIndex + entries.length));', '']],
  },
  {
    name: 'timeout-refuses',
    defect: 'a leader refuses a request that is uncommitted after three ticks, but keeps its entry',
    edits: [
      design.member('pending = new Map<number, number>();'),
      design.onRequest("if (this.role === 'leader') this.pending.set(request.id, 3);"),
      [
        'if (request) this.store.apply(this.io, request);',
        '$&\n      if (request) this.pending.delete(request.id);',
      ],
      [
        '  tick(): void {',
        `$&
    for (const [id, ticks] of this.pending)
      if (ticks > 1) this.pending.set(id, ticks - 1);
      else if (this.pending.delete(id)) this.io.refuse(id);`,
      ],
    ],
  },
]);

/** Mutants that take hundreds of seeds or survive a hunt, with the execution that each needs. */

import { revertedHeldOut } from './reverted-held-out.ts';
import { revertedTuning } from './reverted-tuning.ts';

export const hardToFind = [
  {
    ids: [...revertedTuning, ...revertedHeldOut].map(({ id }) => id),
    needs: 'what its `why` describes: these are real bugs that hunts missed or found late',
  },
  {
    ids: ['P13o', 'P40b'],
    needs:
      'a node that leads twice, and a late response from its first ballot that matches an open slot or read of the second',
  },
  {
    ids: ['P04', 'P04f'],
    needs:
      'three leaders that each reach a different minority for one slot, and a fourth whose promises report two of their pvalues',
  },
  { ids: ['P17'], needs: 'a preemption that arrives one leader change late' },
  {
    ids: ['P20l', 'P31l'],
    needs:
      'decisions learnt through catch-up during phase 1, or by a leader that is unaware of being preempted',
  },
  {
    ids: ['P33n'],
    needs:
      'several slots in flight to different acceptors, some lost, then a leader change and no more writes',
  },
  {
    ids: ['P35'],
    needs: 'candidates in lockstep: equal clocks, and a message delay equal to the retry interval',
  },
  {
    ids: ['R02', 'R15'],
    needs:
      "a leader that is down with a longer log than its successor's, then the permanent failure of the successor and its last supporter; for R15 also a term at least two higher",
  },
  {
    ids: ['R13'],
    needs:
      'two candidates, and a node that learns the higher term from one and receives entries from the other',
  },
  {
    ids: ['R25d'],
    needs: 'a leader with a slow disk whose long suffix is truncated, and that is soon re-elected',
  },
  {
    ids: ['R64b'],
    needs: 'a leader that restarts while it sends a long snapshot, and is elected again',
  },
  {
    ids: ['R46r'],
    needs:
      'two nodes connected only by a third one, which grants a lease and restarts immediately while the leader is unreachable',
  },
  {
    ids: ['C14'],
    needs:
      'two quick restarts of a follower with the same few requests in flight, and a slow leader',
  },
  {
    ids: ['C32'],
    needs:
      'a duplicate of a forwarded command that arrives after its receiver has restarted, lost leadership and won it again',
  },
  {
    ids: ['R12a', 'R22q', 'R23p', 'R56', 'R67', 'R68', 'P37s', 'G22'],
    needs: 'nothing: they only affect performance',
  },
  {
    ids: ['O02', 'VR02'],
    needs:
      'an isolated leader that appends more writes than the others decide meanwhile; a scenario shows it',
  },
  {
    ids: ['O07'],
    needs:
      'a network in which only one node is quorum-connected, for longer than random faults last; a scenario shows it',
  },
  { ids: ['O31'], needs: 'two nodes that send their snapshots to the same one, in small chunks' },
  {
    ids: ['O36'],
    needs:
      'a leader that was isolated and still reaches one node, which has since learnt decisions of the next configuration',
  },
  {
    ids: ['O24'],
    needs:
      'a node that has most of its log, does not know how much of it is decided, and is sent a snapshot',
  },
  {
    ids: ['P53o'],
    needs:
      'members that were replaced while they were isolated, and keep running after the last fault; a scenario shows it',
  },
  { ids: ['G19'], needs: 'two restarts of a processor within one message delay' },
  {
    ids: ['G20'],
    needs: 'a disk that lacks a whole batch, read together with one that was read too early',
  },
  {
    ids: ['BF14'],
    needs:
      'two pre-prepares for one sequence number, each with a prepared certificate from a different view, and a view change that collects both; a scenario shows it',
  },
  {
    ids: ['BF15'],
    needs:
      'a Byzantine replica that becomes primary while a sequence number is committed at only some replicas; a scenario shows it',
  },
  {
    ids: ['BF16'],
    needs:
      'a Byzantine replica that is the first to send its state to a lagging replica; a scenario shows it',
  },
  {
    ids: ['K06', 'K13'],
    needs:
      'a power loss at the proposer of a register after a response and before its own write is durable; a scenario shows K06',
  },
  {
    ids: ['R54n'],
    needs: 'a compaction between the append and the truncation of a configuration entry',
  },
  {
    ids: ['P47', 'P47m'],
    needs:
      'old members that fail as soon as their replacement is confirmed, and for P47m a power loss at the new ones',
  },
  {
    ids: ['BD07'],
    needs: 'a snapshot in many chunks and the check `under-load`; some dense tests have both',
  },
  {
    ids: ['P43'],
    needs:
      'a surviving node that missed decisions and is repeatedly re-elected; a scenario shows it',
  },
];

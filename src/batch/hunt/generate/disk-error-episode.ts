/**
 * The faults of a disk error episode. Some of one node's writes or syncs fail. If it later makes
 * progress, a bare quorum commits with it, all nodes lose power, and the next quorum depends on
 * what it recovers. Otherwise no fault follows, because a restart would free a node that is stuck.
 *
 * `t` is the election timeout in ms.
 */

import type { Schedule } from '#nemesis/schedule/schedule';
import { pick, type Random } from '#packages/core/random/random';
import { statusMs } from './election-sequences.ts';
import { bareQuorumWith, blackout, failedSync, noSpace, refuse } from './faults.ts';
import { between } from './sampling.ts';
import { type Anchor, afterwards, type Faults } from './sequence.ts';
import { type FaultSpace, triggerOf } from './space.ts';

/** The durations of the errors, of the bare quorum, and of the next one, in election timeouts. */
const timeouts = { errors: 4.5, needed: 2, successor: 3 };

/**
 * One episode in this many has only an error at the leader, which may have sent what it then fails
 * to write. No later fault can name that node.
 */
const leaderOneIn = 3;

/**
 * A server may stop after a disk error until it restarts, so all errors strike one node. Its disk
 * is full twice, and the second time it may still be catching up. The last error leaves a part of
 * an update: it fails the sync, or a write that follows another.
 */
function errors(random: Random, node: string, { t }: FaultSpace): Schedule {
  const laterWrite = {
    on: { after: 'write', before: 'write', node },
    fault: { ...noSpace(random), once: true },
  };
  const last = pick(random, [laterWrite, laterWrite, { fault: failedSync }]);
  const from = between(random, 0, t / 2);
  return [{ fault: noSpace(random) }, { fault: { ...noSpace(random), once: false } }, last].map(
    (error, i) => ({
      at: from + i * t,
      for: between(random, t / 2, t - 1),
      ...error,
      target: node,
    }),
  );
}

function atLeader(random: Random, { t }: FaultSpace): Faults {
  const error = { at: between(random, 0, t), for: t, fault: noSpace(random), target: 'leader' };
  return { entries: [error], endMs: Math.ceil(timeouts.errors * t) };
}

function atOneNode(random: Random, space: FaultSpace): Faults {
  const { t, nodes } = space;
  const node = pick(random, nodes);
  const [at, successorMs] = [Math.ceil(timeouts.errors * t), timeouts.successor * t];
  const neededMs = between(random, t, timeouts.needed * t);
  // A node that is stuck may still write.
  const progress = triggerOf(space, 'apply') ?? { disk: 'write' };
  const start: Anchor = { at, on: { ...progress, node }, target: 'all' };
  const later = afterwards(start, neededMs);
  const entries = [
    ...errors(random, node, space),
    { ...start, ...bareQuorumWith(node), for: neededMs + statusMs },
    { ...later, for: successorMs, fault: refuse, target: 'leader', except: node },
    { ...afterwards(later, statusMs), for: 1, fault: blackout },
  ];
  return { entries, endMs: at + neededMs + successorMs };
}

/** Draws the faults of a disk error episode. `fixedMs` is its duration, if the user has set it. */
export function diskErrorFaults(random: Random, space: FaultSpace, fixedMs?: number): Faults {
  const draw = random.below(leaderOneIn) === 0 ? atLeader : atOneNode;
  const { entries, endMs } = draw(random, space);
  return {
    entries: entries.map((entry) => ({ ...entry, sequence: 'disk-error-rounds' })),
    endMs: fixedMs ?? endMs,
  };
}

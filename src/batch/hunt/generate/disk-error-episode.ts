/**
 * The faults of a disk error episode. Some of one node's writes or syncs fail. If it later writes
 * again, a bare quorum commits with it, all nodes lose power, and the next quorum depends on what
 * it recovers. Otherwise no fault follows, because a restart would free a node that is stuck.
 *
 * `t` is the election timeout in ms.
 */

import type { Schedule } from '#nemesis/schedule/schedule';
import { pick, type Random } from '#packages/core/random/random';
import { statusMs } from './election-sequences.ts';
import { blackout, failedSync, noSpace, refuse } from './faults.ts';
import { between } from './sampling.ts';
import { type Anchor, afterwards, type Faults } from './sequence.ts';
import type { FaultSpace } from './space.ts';

/** The durations of the errors, of the bare quorum, and of the next one, in election timeouts. */
const timeouts = { errors: 3, needed: 2, successor: 3 };

/**
 * A server may stop after a disk error until it restarts, so all errors strike one node. The second
 * leaves a part of an update: it fails the sync, or a write that follows another.
 */
function errors(random: Random, node: string, { t }: FaultSpace): Schedule {
  const [at, ms] = [between(random, 0, t / 2), Math.ceil(t / 2)];
  const laterWrite = {
    on: { after: 'write', before: 'write', node },
    fault: { ...noSpace(random), once: true },
  };
  const second = pick(random, [laterWrite, laterWrite, { fault: failedSync }]);
  return [
    { at, for: ms, fault: noSpace(random), target: node },
    { at: at + t, for: ms, ...second, target: node },
  ];
}

/** Draws the faults of a disk error episode. `fixedMs` is its duration, if the user has set it. */
export function diskErrorFaults(random: Random, space: FaultSpace, fixedMs?: number): Faults {
  const { t, nodes } = space;
  const node = pick(random, nodes);
  const [at, successorMs] = [timeouts.errors * t, timeouts.successor * t];
  const neededMs = between(random, t, timeouts.needed * t);
  const start: Anchor = { at, on: { disk: 'write', node }, target: 'all' };
  const later = afterwards(start, neededMs);
  const away = { fault: refuse, except: node };
  const entries = [
    ...errors(random, node, space),
    { ...start, ...away, for: neededMs + statusMs, target: 'minority', withLeader: false },
    { ...later, ...away, for: successorMs, target: 'leader' },
    { ...afterwards(later, statusMs), for: 1, fault: blackout },
  ];
  return {
    entries: entries.map((entry) => ({ ...entry, sequence: 'disk-error-rounds' })),
    endMs: fixedMs ?? at + neededMs + successorMs,
  };
}

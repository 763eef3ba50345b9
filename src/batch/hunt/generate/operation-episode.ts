/**
 * The faults of an operation episode: a leadership transfer, and then membership changes. Each
 * meets a cluster that serves, and has time to do its harm before the next one begins. Among other
 * faults, most operations find no leader, or their effect is undone by a restart.
 */

import type { Random } from '#packages/core/random/random';
import { change, transfer } from './moves.ts';
import { between } from './sampling.ts';
import type { Faults } from './sequence.ts';
import { allows, type FaultSpace } from './space.ts';

/** The moves, with their kinds of fault and the election timeouts that each is given. */
const rounds = [
  { move: transfer, kind: 'transfer', timeouts: 2.5 },
  { move: change, kind: 'membership', timeouts: 5 },
];

/** Draws the faults of an operation episode. `fixedMs` is its duration, if the user has set it. */
export function operationFaults(random: Random, space: FaultSpace, fixedMs?: number): Faults {
  const { t } = space;
  let at = between(random, t / 2, t);
  const entries = rounds
    .filter(({ kind }) => allows(space, kind))
    .flatMap(({ move, timeouts }) => {
      const drawn = move(random, { at, target: 'follower' }, space);
      at += Math.ceil(timeouts * t);
      return drawn.map((entry) => ({ ...entry, sequence: 'operation-rounds' }));
    });
  return { entries, endMs: fixedMs ?? at };
}

/** Turns some kills of a generated test into graceful shutdowns. */

import { independentStream } from '#packages/core/random/random';
import { algorithmOf } from '../../../systems/index.ts';
import { planOf } from './plan.ts';
import { logUniform } from './sequence.ts';
import { electionTimeoutOf } from './space.ts';
import type { Strategy } from './strategy.ts';

/** Time to transfer leadership and to flush, in election timeouts. */
const ampleGrace = 3;
const maxGraceMs = 10_000;

/**
 * Wraps a generator so that some kills become graceful shutdowns. Half of the grace periods are so
 * short that the kill falls into the shutdown. A triggered kill stays, because it has to come at
 * once.
 */
export const withShutdowns =
  (generate: Strategy['generate']): Strategy['generate'] =>
  (subject, seed) => {
    const spec = generate(subject, seed);
    const random = independentStream(seed, 'shutdowns');
    const plan = planOf(subject, spec.world, seed);
    if (!plan.has('hasty-shutdowns') || plan.focus.script || algorithmOf(spec.system) !== undefined)
      return spec;
    const ampleMs = Math.min(maxGraceMs, ampleGrace * electionTimeoutOf(spec));
    const schedule = spec.schedule.map((entry) => {
      if (entry.fault.kind !== 'kill' || entry.on !== undefined) return entry;
      const graceMs = random.below(2) === 0 ? ampleMs : logUniform(random, 1, ampleMs / 10);
      return { ...entry, fault: { ...entry.fault, graceMs } };
    });
    return { ...spec, schedule };
  };

/**
 * Lets messages outlive their context: some are held from just before a fault until after it, and
 * arrive while clients send requests, at a node that may have a new term or new requests.
 */

import { independentStream, pick, shuffle } from '#packages/core/random/random';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { compose, inTimeOrder } from './compose.ts';
import { between, isolate, logUniform, type Slot } from './sequence.ts';
import type { FaultSpace } from './space.ts';

/** They restart a node, or cause an election. */
const upheavals = ['kill', 'power-loss', 'pause', 'partition', 'transfer'];

const holdsMax = 2;

/**
 * Adds faults that hold messages back around some of a test's timed faults. Each hold counts as
 * part of the sequence of its fault.
 */
export function withHeldMessages(spec: TestSpec, space: FaultSpace): TestSpec {
  const { t, nodes, holdsConnections } = space;
  if (nodes.length < 2) return spec;
  const random = independentStream(spec.seed, 'held-messages');
  const lastMs = Math.floor(1000 * spec.time - t / 2);
  const faults = spec.schedule.filter(
    ({ on, at, fault }) => !on && at + t < lastMs && upheavals.includes(fault.kind),
  );
  const holds = shuffle(random, faults)
    .slice(0, holdsMax)
    .map(({ at, for: ms, target, sequence }): Slot => {
      const earlyMs = Math.min(at, logUniform(random, t / 20, t / 2));
      const connections = holdsConnections && pick(random, ['one', 'established']);
      // What a node has sent survives its restart, whereas its incoming connections are reset.
      const direction = pick(random, ['out', 'out', 'in']);
      return {
        at: at - earlyMs,
        // Until the requests of that time have timed out, too.
        for: earlyMs + Math.max(Math.min(ms, 4 * t), spec.opTimeoutMs) + between(random, 0, 2 * t),
        fault: { ...isolate, direction, style: 'hold', ...(connections && { connections }) },
        target: [...nodes, 'leader'].includes(target) ? target : pick(random, nodes),
        ...(sequence && { sequence }),
      };
    });
  return { ...spec, schedule: inTimeOrder([...spec.schedule, ...compose(holds, space, lastMs)]) };
}

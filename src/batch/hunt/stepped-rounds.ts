/**
 * Faults in rounds. Each connects another majority, and makes one of its nodes time out.
 * Independent faults at this rate would leave the cluster without a leader for most of the test.
 */

import { pick, type Random, shuffle } from '#packages/core/random/random';
import { randomOperations } from './generate/random-faults.ts';
import {
  between,
  crash,
  type Generate,
  holding,
  logUniform,
  type Placement,
  type Slot,
} from './generate/sequence.ts';
import { allows } from './generate/space.ts';

/**
 * In election timeouts. Slow rounds leave time for an ordinary timeout: a clock jump may be
 * forbidden, or start no election, as with a failure detector that counts responses.
 */
const lengths = { fast: [0.25, 1.5], medium: [0.5, 3], slow: [1.5, 4] } as const;
const crashesPerTenRounds = [0, 3, 8];

export const clockJump = (at: number, offsetMs: number, target: string): Slot => ({
  at,
  for: 1,
  fault: { kind: 'clock', mode: 'jump', offsetMs },
  target,
});

function split(random: Random, minority: readonly string[], majority: readonly string[]) {
  const outgoing = minority.flatMap((from) => majority.map((to) => [from, to]));
  const incoming = random.below(4) > 0 ? outgoing.map((link) => link.toReversed()) : [];
  return { ...holding([...outgoing, ...incoming]), style: pick(random, ['hold', 'drop']) };
}

/** `isCalm`: leaders need the time to complete membership changes. */
function placeRounds(random: Random, space: Placement, isCalm: boolean): Slot[] {
  const { t, nodes, anchor, endMs = anchor.at + t } = space;
  const quick = isCalm ? 'medium' : 'fast';
  const pace = allows(space, 'clock') && random.below(3) > 0 ? quick : 'slow';
  const [shortest, longest] = lengths[pace];
  const crashes = pick(random, crashesPerTenRounds);
  const slots: Slot[] = [];
  let candidate = '';
  for (let { at } = anchor; at < endMs; ) {
    const ms = logUniform(random, shortest * t, longest * t);
    const majority = shuffle(random, nodes).toSorted(
      (a, b) => +(b === candidate) - +(a === candidate),
    );
    const minority = majority.splice(0, (nodes.length - 1) >> 1);
    candidate = pick(random, majority);
    if (minority.length > 0 && random.below(4) > 0)
      slots.push({ at, for: ms, fault: split(random, minority, majority), target: 'all' });
    if (pace !== 'slow') {
      // Followers may ignore candidates until their leader has been silent for one timeout.
      if (random.below(2) === 0) slots.push(clockJump(at + Math.ceil(t / 10), t, 'all'));
      slots.push(clockJump(at + Math.ceil(t / 10), 2 * t, candidate));
    }
    if (random.below(10) < crashes) {
      const target = pick(random, [...nodes, 'majority', 'all']);
      slots.push({ at: at + between(random, ms / 2, ms), for: 1, fault: crash(random), target });
    }
    at += ms;
  }
  return slots;
}

export const rounds: Generate = (random, placement) => placeRounds(random, placement, false);

export const operationsInRounds: Generate = (random, placement) => [
  ...placeRounds(random, placement, true),
  ...randomOperations(random, placement).filter(
    ({ fault }) => fault.kind === 'membership' || fault.kind === 'transfer',
  ),
];

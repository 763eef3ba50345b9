/**
 * Small faults that overlap the main faults of a test with many elections. The main ones, called a
 * sequence, decide who can lead. These decide which messages are late or lost, and what a node
 * remembers.
 *
 * An anchor is the time or event at which a fault starts, and its target. `t` is the election
 * timeout in ms, and `hopMs` the latency between nodes.
 */

import type { Schedule, ScheduleEntry } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { crash, hold, holding, isolate } from './faults.ts';
import type { Placed } from './layouts.ts';
import { crashAfterSnapshot } from './recovery-sequences.ts';
import { between } from './sampling.ts';
import { type Anchor, afterwards } from './sequence.ts';
import { allows, canCrash, type FaultSpace, triggerOf } from './space.ts';

type SmallFault = (random: Random, anchor: Anchor, space: FaultSpace) => ScheduleEntry;

const heldMs = (random: Random, t: number): number => between(random, t / 2, 4 * t);

const heldLink: SmallFault = (random, anchor, { nodes, t }) => ({
  ...anchor,
  for: heldMs(random, t),
  fault: holding([shuffle(random, nodes).slice(0, 2)]),
});

/**
 * Holds the messages of one node. If only some of its connections are held, newer messages overtake
 * theirs.
 */
const heldNode: SmallFault = (random, anchor, { t, holdsConnections }) => {
  const direction = pick(random, ['out', 'out', 'in']);
  const connections =
    holdsConnections && pick(random, ['one', 'established', undefined, undefined]);
  const fault = { ...hold, direction, ...(connections && { connections }) };
  return { ...anchor, for: heldMs(random, t), fault };
};

/** Breaks a node's connections, too briefly for an election. */
const lostMessages: SmallFault = (random, anchor, { t }) => ({
  ...anchor,
  for: between(random, t / 8, t / 2),
  fault: { ...isolate, direction: pick(random, ['in', 'out', 'both']) },
});

/** Restarts nodes shortly after the anchor, so that a voter has time to send its response first. */
const restart: SmallFault = (random, anchor, { hopMs = 1 }) => ({
  ...afterwards(anchor, between(random, hopMs, 3 * hopMs)),
  ...(random.below(4) === 0 && { target: pick(random, ['majority', 'all']) }),
  for: 1,
  fault: crash(random),
});

const transfer: SmallFault = (_, anchor) => ({
  ...anchor,
  for: 1,
  fault: { kind: 'transfer', overlap: true, once: true },
});

const chooseFault = (random: Random, space: FaultSpace): SmallFault =>
  weighted(random, [
    [heldLink, 2],
    [heldNode, 3],
    [lostMessages, 2],
    [restart, canCrash(space) ? 2 : 0],
    [transfer, allows(space, 'transfer') ? 2 : 0],
  ] as const);

/**
 * The longest gap between two of these faults, in election timeouts. Denser faults would keep a
 * sequence from reaching its later steps.
 */
const longestGap = 7;

/**
 * Draws the faults that overlap a placed sequence. Half of the sequences get faults of one kind,
 * some of them at votes. A quarter get a crash after the next snapshot. All count as part of that
 * sequence, so that shrinking removes them with it.
 */
export function overlappingFaults(
  random: Random,
  space: FaultSpace,
  { sequence, fromMs, untilMs }: Placed,
): Schedule {
  if (random.below(2) === 0) {
    const crashes = random.below(2) === 0 ? crashAfterSnapshot(random, fromMs + 1, space) : [];
    return crashes.map((entry) => ({ ...entry, sequence }));
  }
  const generate = chooseFault(random, space);
  const vote = triggerOf(space, 'voteGranted', 'promised');
  const gapMs = (): number => between(random, 0, longestGap * space.t);
  const entries: ScheduleEntry[] = [];
  for (let at = fromMs + Math.round(gapMs() / 3); at < untilMs; at += gapMs()) {
    const anchor =
      vote && random.below(2) === 0
        ? { at, on: { ...vote, count: between(random, 1, 2) }, target: triggerTarget }
        : { at, target: pick(random, space.nodes) };
    entries.push({ ...generate(random, anchor, space), sequence });
  }
  return entries;
}

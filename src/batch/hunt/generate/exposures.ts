/**
 * What follows a fault at a crash point. The damage is on one node, where no client may ever see
 * it: peers serve the reads and send a snapshot, and later writes replace the lost ones. Each
 * sequence prevents some of that. Its anchor is the crash point.
 */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import { promote } from './recovery-sequences.ts';
import { type Anchor, afterwards, between, crash, type Generate, type Slot } from './sequence.ts';

/** The victim returns before its peers have discarded the log that it lacks. */
const downMs = 10;

/** Returns a slot that crashes the anchor's target with this fault. */
export const crashAt = (anchor: Anchor, fault: FaultSpec): Slot => ({
  ...anchor,
  for: downMs,
  fault,
});

/**
 * Each replica crashes when it reaches the point itself, so that none is left to repair the others.
 */
export const everyReplica: Generate = (random, { anchor, nodes, fault = crash(random) }) =>
  nodes.map((node) => crashAt({ ...anchor, on: { ...anchor.on, node } }, fault));

/**
 * The anchor's node crashes, and is then made the likely leader, so that clients see what it has
 * recovered.
 */
export const victimLeads: Generate = (random, { anchor, fault = crash(random), ...space }) => [
  crashAt(anchor, fault),
  ...promote(random, afterwards(anchor, 1.5 * space.t), space),
];

/**
 * The anchor's node crashes, and later all nodes do. A recovery that leaves a torn record or a
 * stale file behind does its harm at the next one.
 */
export const secondRestart: Generate = (random, { anchor, t, fault = crash(random) }) => [
  crashAt(anchor, fault),
  { ...crashAt(afterwards(anchor, between(random, 2 * t, 4 * t)), crash(random)), target: 'all' },
];

/**
 * What follows a fault at a crash point. The damage is on one node, where no client may ever see
 * it: peers serve the reads and send a snapshot, and later writes replace the lost ones. Each
 * sequence prevents some of that. Its anchor is the crash point.
 */

import type { FaultSpec } from '#nemesis/schedule/schedule';
import { shuffle } from '#packages/core/random/random';
import { promote, withoutClients } from './recovery-sequences.ts';
import {
  type Anchor,
  afterwards,
  between,
  crash,
  type Generate,
  isolate,
  type Slot,
} from './sequence.ts';

/** The victim returns before its peers have discarded the log that it lacks. */
const downMs = 10;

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

export const victimLeads: Generate = (random, { anchor, fault = crash(random), ...space }) => [
  crashAt(anchor, fault),
  ...promote(random, afterwards(anchor, 1.5 * space.t), space),
];

/** All nodes crash, and the victim returns with no more of them than a quorum needs. */
export const quorumReturns: Generate = (
  random,
  { anchor, t, nodes, spare, fault = crash(random) },
) => {
  const absent = shuffle(random, nodes).slice(0, Math.max(1, spare)).join();
  return [
    { ...crashAt(anchor, fault), target: 'all' },
    { ...afterwards(anchor, 1), for: 4 * t, fault: isolate, target: absent, except: anchor.target },
    ...withoutClients(random, afterwards(anchor, t / 4), 3.75 * t),
  ];
};

/** A recovery that leaves a torn record or a stale file behind does its harm at the next one. */
export const secondRestart: Generate = (random, { anchor, t, fault = crash(random) }) => [
  crashAt(anchor, fault),
  { ...crashAt(afterwards(anchor, between(random, 2 * t, 4 * t)), crash(random)), target: 'all' },
];

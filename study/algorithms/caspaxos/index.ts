/** CASPaxos. */

import type { AlgorithmKind } from '../../../src/builtin/consensus/algorithm-kind.ts';
import { casPaxosCorners } from './corners.ts';
import { CasPaxosInvariants } from './invariants.ts';
import { casPaxosMessageEnd } from './message-ends.ts';
import { casPaxosOptionTable } from './options.ts';
import { createCasPaxosReplica } from './replica.ts';
import { casPaxosScenario } from './scenario.ts';
import { casPaxosEvents } from './words.ts';

export const casPaxos: AlgorithmKind = {
  name: 'caspaxos',
  summary: 'built-in CASPaxos: leaderless registers without a log; no transactions',
  options: casPaxosOptionTable,
  flags: [],
  draw: (random) => ({ oneRoundTrip: random.below(4) > 0, quickReads: random.below(4) > 0 }),
  // Cached responses may be evicted at any time, even those of waiting clients.
  drawBounds: (random) => (random.below(3) === 0 ? { maxSessions: 1 + random.below(4) } : {}),
  create: createCasPaxosReplica,
  messages: {
    prepare: ['prepare', 'elect'],
    promise: ['promise', 'elect'],
    accept: ['accept?', 'replicate'],
    accepted: ['accepted', 'replicate'],
    nack: ['refused', 'elect'],
  },
  scenario: casPaxosScenario,
  registers: {
    firstEvent: 'registersRecovered',
    invariants: (scene, report) => new CasPaxosInvariants(scene, report),
    corners: casPaxosCorners,
    era: { letter: 'b', words: 'ballot round' },
    events: casPaxosEvents,
    messageEnd: casPaxosMessageEnd,
  },
  workloads: [
    'register',
    'counter',
    'set',
    'set-full',
    'queue',
    'total-queue',
    'lock',
    'unique-ids',
    'consensus',
    'causal',
    'log',
  ],
};

/** PBFT. */

import type { AlgorithmKind } from '../../../src/builtin/consensus/algorithm-kind.ts';
import { pbftLies } from './adversary.ts';
import { pbftCorners } from './corners.ts';
import { PbftInvariants } from './invariants.ts';
import { pbftMessageEnd } from './message-ends.ts';
import { pbftOptionTable } from './options.ts';
import { faultyOf, fewestNodes, pbftRoles } from './quorums.ts';
import { createPbftReplica } from './replica.ts';
import { pbftScenario } from './scenario.ts';
import { pbftEvents } from './words.ts';

export const pbft: AlgorithmKind = {
  name: 'pbft',
  summary:
    'built-in PBFT (Practical Byzantine Fault Tolerance): tolerates f Byzantine nodes of 3f + 1',
  options: pbftOptionTable,
  flags: [
    {
      flag: '--unsafe-local-reads',
      description: 'replicas serve reads from local state, without ordering them (stale reads)',
      sets: { reads: 'local' },
    },
    {
      flag: '--unsafe-liars',
      description: 'the byzantine fault affects one node more than the algorithm tolerates',
      sets: { liars: 'one-more' },
    },
  ],
  draw: () => ({}),
  drawBounds(random, { batch }) {
    const choice = random.below(3);
    // A window of four sequence numbers with small batches would make clients time out.
    return { checkpointEvery: choice === 2 && batch < 16 ? 8 : [64, 8, 2][choice] };
  },
  fewestNodes,
  usualNodes: fewestNodes,
  roles: pbftRoles,
  agreeing: (nodes) => faultyOf(nodes) + 1,
  lying: pbftLies,
  offers: ['byzantine'],
  create: createPbftReplica,
  messages: {
    prePrepare: ['prePrepare', 'replicate'],
    prepare: ['prepare', 'replicate'],
    commit: ['commit', 'replicate'],
    checkpoint: ['checkpoint', 'replicate'],
    viewChange: ['next view?', 'elect'],
    newView: ['view begins', 'elect'],
    request: ['request', 'client'],
    status: ['status', 'alive'],
    fetch: ['batch?', 'replicate'],
    batch: ['batch', 'replicate'],
    committed: ['committed', 'replicate'],
    stable: ['stable', 'replicate'],
    getState: ['state?', 'replicate'],
    state: ['state', 'replicate'],
  },
  scenario: pbftScenario,
  log: {
    firstEvent: 'pbftRecovered',
    invariants: (scene, report) => new PbftInvariants(scene, report),
    corners: pbftCorners,
    era: { letter: 'v', words: 'view' },
    events: pbftEvents,
    messageEnd: pbftMessageEnd,
  },
};

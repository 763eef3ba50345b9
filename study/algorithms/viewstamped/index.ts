/** Viewstamped Replication. */

import type { AlgorithmKind } from '../../../src/builtin/consensus/algorithm-kind.ts';
import { WholeLogInvariants } from '../../../src/builtin/consensus/invariants/whole-logs.ts';
import { logged } from '../../../src/builtin/consensus/logged-replica.ts';
import { viewstampedCorners } from './corners.ts';
import { createViewstampedLog } from './create-log.ts';
import { viewstampedMessageEnd } from './message-ends.ts';
import { viewstampedOptionTable } from './options.ts';
import { viewstampedScenario } from './scenario.ts';
import { firstView } from './view-change.ts';
import { viewstampedEvents } from './words.ts';

export const viewstamped: AlgorithmKind = {
  name: 'viewstamped',
  summary: 'built-in Viewstamped Replication (VR): the primary rotates by view number',
  options: viewstampedOptionTable,
  flags: [
    {
      flag: '--unsafe-primary-reads',
      description:
        'any node that considers itself primary serves reads, even when partitioned (stale reads)',
      sets: { reads: 'local-leader', checkQuorum: false },
    },
    {
      flag: '--published-state-transfer',
      description: 'use the state transfer of the 2012 paper, which loses operations',
      sets: { stateTransfer: 'published' },
    },
  ],
  draw: (random) => ({ checkQuorum: random.below(3) > 0 }),
  create: logged(createViewstampedLog),
  messages: {
    prepare: ['prepare', 'replicate'],
    commit: ['commit', 'alive'],
    prepareOk: ['prepareOk', 'replicate'],
    startViewChange: ['next view?', 'elect'],
    doViewChange: ['log', 'elect'],
    startView: ['view begins', 'elect'],
    getState: ['state?', 'replicate'],
    newState: ['state', 'replicate'],
    snapshot: ['snapshot', 'replicate'],
  },
  scenario: viewstampedScenario,
  log: {
    firstEvent: 'viewRecovered',
    invariants: (scene, report, sessions) =>
      new WholeLogInvariants(scene, report, sessions, { era: 'view', givenTerm: firstView }),
    corners: viewstampedCorners,
    era: { letter: 'v', words: 'view' },
    events: viewstampedEvents,
    messageEnd: viewstampedMessageEnd,
  },
};

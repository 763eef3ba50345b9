/** Omni-Paxos. */

import type { AlgorithmKind } from '../../../src/builtin/consensus/algorithm-kind.ts';
import {
  checkQuorums,
  drawQuorums,
  fixedOptions,
  flexibleRoles,
  quorumsFlag,
} from '../../../src/builtin/consensus/flexible-quorums.ts';
import { logged } from '../../../src/builtin/consensus/logged-replica.ts';
import { omniPaxosCorners } from './corners.ts';
import { createOmniPaxosLog } from './create-log.ts';
import { OmniPaxosInvariants } from './invariants.ts';
import { omniPaxosMessageEnd } from './message-ends.ts';
import { omniPaxosOptionTable } from './options.ts';
import { omniPaxosScenario } from './scenario.ts';
import { omniPaxosEvents } from './words.ts';

export const omniPaxos: AlgorithmKind = {
  name: 'omni-paxos',
  summary:
    'built-in Omni-Paxos: elects a quorum-connected leader, so it tolerates partial connectivity',
  options: omniPaxosOptionTable,
  flags: [
    {
      flag: '--unsafe-leader-reads',
      description: 'the leader serves reads locally, even when partitioned (stale reads)',
      sets: { reads: 'local-leader' },
    },
    quorumsFlag,
  ],
  draw: () => ({}),
  drawBounds: drawQuorums,
  check: checkQuorums,
  fixed: fixedOptions,
  roles: flexibleRoles,
  create: logged(createOmniPaxosLog),
  offers: ['membership', 'transfer'],
  messages: {
    heartbeat: ['there?', 'alive'],
    heartbeatReply: ['there', 'alive'],
    prepare: ['prepare', 'elect'],
    promise: ['promise', 'elect'],
    acceptSync: ['accept log', 'replicate'],
    accept: ['accept?', 'replicate'],
    accepted: ['accepted', 'replicate'],
    learn: ['learn?', 'replicate'],
    learned: ['learned', 'replicate'],
    snapshot: ['snapshot', 'replicate'],
    takeOver: ['lead!', 'elect'],
  },
  scenario: omniPaxosScenario,
  log: {
    firstEvent: 'ballotRecovered',
    invariants: (scene, report, sessions) => new OmniPaxosInvariants(scene, report, sessions),
    corners: omniPaxosCorners,
    era: { letter: 'b', words: 'ballot' },
    events: omniPaxosEvents,
    messageEnd: omniPaxosMessageEnd,
  },
};

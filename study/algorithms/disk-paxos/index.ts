/** Disk Paxos. */

import type { AlgorithmKind } from '../../../src/builtin/consensus/algorithm-kind.ts';
import { diskPaxosCorners } from './corners.ts';
import { createDiskPaxosReplica } from './create-log.ts';
import { DiskPaxosInvariants } from './invariants.ts';
import { diskPaxosMessageEnd } from './message-ends.ts';
import { diskPaxosOptionTable } from './options.ts';
import { diskPaxosRoles } from './roles.ts';
import { diskPaxosScenario } from './scenario.ts';
import { diskPaxosEvents } from './words.ts';

export const diskPaxos: AlgorithmKind = {
  name: 'disk-paxos',
  summary: 'built-in Disk Paxos: passive disks and processors, of which one is enough for progress',
  options: diskPaxosOptionTable,
  flags: [
    {
      flag: '--unsafe-own-reads',
      description:
        'the leader serves reads without reading the disks, even after it was replaced (stale reads)',
      sets: { reads: 'local-leader' },
    },
  ],
  draw: (random, { nodes }) => ({
    // A disk writes one batch at a time, so it could not keep up with small batches.
    maxBatchEntries: random.below(2) === 0 ? 256 : 20,
    disks: random.below(3) > 0 ? 0 : 1 + random.below(nodes - 1),
  }),
  roles: diskPaxosRoles,
  fewestNodes: 2,
  create: createDiskPaxosReplica,
  messages: {
    write: ['write', 'replicate'],
    written: ['written', 'replicate'],
    read: ['read?', 'read'],
    blocks: ['blocks', 'read'],
    alive: ['alive', 'alive'],
    save: ['snapshot', 'replicate'],
    saved: ['saved', 'replicate'],
    load: ['load?', 'read'],
    chunk: ['snapshot', 'read'],
  },
  scenario: diskPaxosScenario,
  log: {
    firstEvent: 'diskPaxosStarted',
    invariants: (scene, report) => new DiskPaxosInvariants(scene, report),
    corners: diskPaxosCorners,
    era: { letter: 'b', words: 'ballot' },
    events: diskPaxosEvents,
    messageEnd: diskPaxosMessageEnd,
  },
};

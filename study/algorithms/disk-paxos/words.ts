/** Describes Disk Paxos trace events for reports. */

import type { EventFormatters } from '../../../src/builtin/consensus/words.ts';

export const diskPaxosEvents: EventFormatters = {
  diskPaxosStarted: ({ node, disks, areas }) => [
    'disk',
    'starts',
    disks.includes(node)
      ? `starts as a disk, with blocks of ${areas.map(({ owner }) => owner).join(', ') || 'no processor'}`
      : `starts as a processor, which has to learn everything from the disks ${disks.join(', ')}`,
  ],
  blocksWritten: ({ owner, term, blocks }) => [
    'disk',
    blocks.length === 0 ? `ballot ${term}` : `${owner}: ${slots(blocks)}`,
    blocks.length === 0
      ? `writes ballot ${term} for ${owner}`
      : `writes the blocks of ${owner} for ${slots(blocks)}, in ballot ${term}`,
  ],
  blocksDurable: ({ sequence }) => [
    'disk',
    'durable',
    `has everything up to write ${sequence} on disk`,
  ],
  writeAcknowledged: ({ owner, term }) => [
    'other',
    'written',
    `tells ${owner} that its blocks of ballot ${term} are written`,
  ],
  blocksRead: ({ by }) => ['other', `read by ${by}`, `sends ${by} all blocks`],
  prepared: ({ term, quorum }) => [
    'role',
    'prepared',
    `has its ballot ${term} on ${quorum.join(', ')}, a majority of the disks, and has read what the others wrote there`,
  ],
  leadHeard: ({ isHeard, term }) => [
    'role',
    isHeard ? 'connected' : 'disconnected',
    isHeard
      ? `reaches a majority of the disks again, and continues to lead in ballot ${term}`
      : `reaches no majority of the disks in ballot ${term}, and accepts no requests`,
  ],
  becomeFollower: ({ term, leader }) => [
    'other',
    'follower',
    leader === null
      ? `abandons ballot ${term}: it reaches no majority of the disks`
      : `reads that ${leader} has begun ballot ${term}, and follows it`,
  ],
  snapshotInstalled: ({ index }) => [
    'log',
    `snapshot ${index}`,
    `takes the state after slot ${index} from a disk, which has no blocks up to there any more`,
  ],
  roundStarted: ({ round, term }) => [
    'other',
    `read ${round}`,
    `reads a disk in request ${round}, to see whether there is a ballot above ${term}`,
  ],
  readConfirmed: ({ request, applied, round, term }) => [
    'read',
    'read!',
    round === 0
      ? `serves read ${request} from the log up to slot ${applied}, as leader of ballot ${term}, without reading any disk`
      : `serves read ${request} from the log up to slot ${applied}: a majority of the disks shows nothing above ballot ${term}`,
  ],
};

function slots(blocks: readonly (readonly [slot: number, ...unknown[]])[]): string {
  const [first, last] = [blocks[0]?.[0], blocks.at(-1)?.[0]];
  return first === last ? `slot ${first}` : `slots ${first} to ${last}`;
}

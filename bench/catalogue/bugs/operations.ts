/** Bugs of stepped nodes that only a replacement or an upgrade reveals. */

import { bugsIn, type Edit } from '../edited.ts';
import { chunkedRaft } from './chunked-raft.ts';

const ignoresOldResponses = ' || round <= peer.since';

/** A leader ignores the responses to what it sent before the peer was last added. */
const replacements: readonly Edit[] = [
  ['transfer, membership]', 'transfer, membership, replace]'],
  ["'retried' | 'heard'", "$& | 'since'"],
  ['{ ...fresh }', '{ ...fresh, since: this.round }'],
  ['if (round === undefined) return;', `if (round === undefined${ignoresOldResponses}) return;`],
];

const upgrades: readonly Edit[] = [['\nhunt:', '\nupgrade: { module: ./chunked-next.ts }$&']];

const twoReleases = {
  ...chunkedRaft,
  sources: [...chunkedRaft.sources, 'bench/catalogue/nodes/chunked-next.ts'],
};

export const operationBugs = [
  ...bugsIn(chunkedRaft, [
    {
      name: 'stale-ack',
      defect: 'an old response counts for a node that was erased and added again',
      origin: 'raft-rs 571',
      cpuSeconds: 45,
      design: replacements,
      edits: [[ignoresOldResponses, '']],
    },
  ]),
  ...bugsIn(twoReleases, [
    {
      name: 'upgrade-drops-entries',
      defect: 'the new release ignores the entries that the old one has stored',
      design: upgrades,
      edits: [['log ?? old', 'log']],
    },
    {
      name: 'rollback-drops-entries',
      defect: 'the old release cannot read the entries that the new one has stored',
      design: upgrades,
      edits: [['log: entries, entries }', 'log: entries }']],
    },
  ]),
];

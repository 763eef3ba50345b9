/**
 * Textbook bugs in the guide's single-decree Paxos. It has no mapping, so clients must see them.
 */

import { bugsIn, type Program } from '../edited.ts';

export const singleDecree: Program = {
  title: 'a single-decree Paxos',
  part: 'stepped',
  adapter: 'examples/libraries/single-decree/dissent.yaml',
  sources: ['examples/libraries/single-decree/paxos.ts'],
};

export const singleDecreeBugs = bugsIn(singleDecree, [
  {
    name: 'ignores-accepted',
    defect: 'a proposer ignores the accepted value in a promise',
    edits: [['proposal.value = reported.value;', '']],
  },
  {
    name: 'adopts-any-accepted',
    defect: 'a proposer adopts the last reported value instead of that of the highest ballot',
    edits: [[' && reported.ballot > proposal.adopted', '']],
  },
  {
    name: 'accepts-below-promise',
    defect: 'an acceptor accepts a ballot below its promise',
    edits: [["'Accept' && ballot >= promised", "'Accept'"]],
  },
  {
    name: 'promise-not-stored',
    defect: 'an acceptor promises without storing the ballot',
    edits: [
      [
        'this.save(key, { promised: ballot });',
        'this.stored.set(key, { ...this.stateOf(key), promised: ballot });',
      ],
    ],
  },
  {
    name: 'accepted-not-stored',
    defect: 'an acceptor does not store the value that it accepts',
    edits: [['this.io.write(state)', 'this.io.write({ ...state, accepted: null })']],
  },
]);

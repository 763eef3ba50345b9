/** Publicly reported defects, rebuilt in a small Sequence Paxos. */

import { bugsIn, type Program } from '../edited.ts';

export const sequencePaxos: Program = {
  title: 'a Sequence Paxos',
  part: 'stepped',
  adapter: 'bench/catalogue/nodes/paxos.yaml',
  sources: ['paxos', 'machine'].map((name) => `bench/catalogue/nodes/${name}.ts`),
};

export const paxosBugs = bugsIn(sequencePaxos, [
  {
    name: 'late-promise',
    defect: 'a follower that promises late keeps a suffix that was not adopted',
    origin: 'OmniPaxos 19',
    edits: [['Math.min(length, this.adopted.length)', 'Math.min(length, this.log.length)']],
  },
  {
    name: 'old-votes',
    defect: 'votes for an earlier slot count again',
    origin: 'booth 47',
    edits: [['accepted >= length', 'accepted > 0']],
  },
]);

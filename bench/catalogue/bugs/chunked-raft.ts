/** Bugs in a Raft with snapshots, membership changes, transfers and asynchronous writes. */

import { bugsIn, type SteppedNode } from '../edited.ts';

const chunkedRaft: SteppedNode = {
  title: 'a Raft with chunked snapshots',
  adapter: 'bench/catalogue/nodes/chunked.yaml',
  sources: ['chunked', 'chunked-log', 'chunked-messages', 'machine'].map(
    (name) => `bench/catalogue/nodes/${name}.ts`,
  ),
};

export const chunkedRaftBugs = bugsIn(chunkedRaft, [
  {
    name: 'stale-written',
    defect: 'after a truncation, a follower acknowledges entries that are not durable',
    origin: 'ra 637',
    cpuSeconds: 90,
    edits: [
      [
        'this.forget(after);',
        `const { written } = this;
    $&
    this.written = Math.min(written, after + entries.length);`,
      ],
    ],
  },
  {
    name: 'forgets-config',
    defect: 'a restart forgets an uncommitted configuration',
    origin: 'Camunda 62837',
    cpuSeconds: 90,
    edits: [
      ['  ticks = 0;', '$&\n  recovered: Config | undefined;'],
      [
        'this.commit = this.log.base.index;',
        `$&
    const { settled, base } = this.log;
    this.recovered = settled && settled.index > base.index ? settled : base.config;`,
      ],
      ['const config = ', '$&this.recovered ?? '],
      [
        'this.compactIfDue();',
        `if (this.recovered) {
      this.recovered = undefined;
      this.configure();
    }
    $&`,
      ],
    ],
  },
  {
    name: 'keeps-chunks',
    defect: 'a snapshot transfer cannot start again',
    origin: 'Camunda 10183',
    cpuSeconds: 45,
    edits: [['else this.partial = undefined;', '']],
  },
]);

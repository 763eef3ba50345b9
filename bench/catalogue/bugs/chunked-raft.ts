/** Bugs in a Raft with snapshots, membership changes, transfers and asynchronous writes. */

import { bugsIn, type Edit, type Program } from '../edited.ts';

export const chunkedRaft: Program = {
  title: 'a Raft with chunked snapshots',
  part: 'stepped',
  adapter: 'bench/catalogue/nodes/chunked.yaml',
  sources: ['chunked', 'chunked-log', 'chunked-messages', 'machine'].map(
    (name) => `bench/catalogue/nodes/${name}.ts`,
  ),
};

const endsLease = 'this.transferTerm = this.log.term;';

/**
 * Lease reads for half an election timeout after a confirmed round. A transfer's election does not
 * wait for the lease, so a leader that has begun one no longer uses it.
 */
const lease: readonly Edit[] = [
  ['\nhunt:', '\nexcludeFaults: [clock]$&'],
  ['transfer, membership]', 'transfer]'],
  ['  ticks = 0;', '$&\n  transferTerm = 0;\n  sentAt = [-Infinity];'],
  ['this.round++;', 'this.sentAt[++this.round] = this.io.now;'],
  ['transfer.isSent = true;', `$&\n      ${endsLease}`],
  [
    'read(request: Request): void {',
    `$&
    const hasLease = this.isAcknowledged(({ round }) => this.io.now - this.sentAt[round] < 500);
    if (hasLease && this.hasCommittedInTerm() && this.transferTerm < this.log.term)
      return this.execute(request);`,
  ],
];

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
  {
    name: 'concurrent-changes',
    defect: 'a leader accepts a membership change while another is uncommitted',
    edits: [['index > this.commit || !this.hasCommittedInTerm()', '!this.hasCommittedInTerm()']],
  },
  {
    name: 'install-skips-state',
    defect: 'an installed snapshot is stored, but does not reach the state machine',
    edits: [['this.machine.restore(base.state);', '']],
  },
  {
    name: 'install-keeps-deleted',
    defect: 'an installed snapshot is merged into the old state, so deleted keys remain',
    edits: [['new Map(JSON.parse(state))', 'new Map([...this.values, ...JSON.parse(state)])']],
  },
  {
    name: 'install-keeps-commit',
    defect: 'an installed snapshot does not advance the commit index',
    edits: [['this.commit = base.index;', '']],
  },
  {
    name: 'transfer-skips-election',
    defect: "a transfer's target takes over in the same term, without an election",
    edits: [
      [
        'this.isVoter()) this.campaign(true);',
        "this.isVoter()) (this.become('candidate'), (this.votes = new Set(this.config.members)), this.countVotes());",
      ],
    ],
  },
  {
    name: 'fixed-quorum',
    defect: 'the size of a quorum does not follow membership changes',
    edits: [
      ['  ticks = 0;', '$&\n  size = 0;'],
      ['this.config = config;', '$&\n    this.size ||= members.length;'],
      ['> this.config.members.length', '> this.size'],
    ],
  },
  {
    name: 'lease-survives-transfer',
    defect: 'a leader keeps its lease after it has told another node to campaign',
    design: lease,
    edits: [[endsLease, '']],
  },
]);

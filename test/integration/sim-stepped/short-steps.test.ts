import assert from 'node:assert/strict';
import { useProjects } from './support.ts';

const test =
  'test --seed 1 --nodes 3 --time 1 --rate 10 --recovery-timeout 10 --schedule s.json --sim-options';
const inLoop = `${test} {"stepLoop":{},"shortFinalPhase":true}`;

type Edit = readonly [old: string, replacement: string];

const voteTimeout = (ms: number): Edit[] => [
  ['this.votes.clear();', '$& this.askedMs = this.io.now;'],
  ['&& m.granted', `$& && this.io.now - this.askedMs < ${ms}`],
];

/** The response to an append states when that was sent. */
const stamps: Edit[] = [
  ["type: 'Append', term,", '$& sentMs: this.io.now,'],
  ["type: 'Appended', term,", '$& sentMs: m.sentMs,'],
];

const rpcTimeout: Edit[] = [
  ...stamps,
  ["m.type === 'Appended'", '$& && this.io.now - m.sentMs < 20'],
];

/** Heartbeats are 300 ms apart, and the leader resigns if its lease ends between two. */
const shortLease: Edit[] = [
  ...stamps,
  ['this.broadcast({ term: this.term });', 'this.leaseMs = this.io.now + 20; $&'],
  [
    'const { term, log } = this;',
    `if (this.role === 'leader' && this.io.now > this.leaseMs) this.become('follower');
    if (m.type === 'Appended') this.leaseMs = m.sentMs + 320; $&`,
  ],
];

const noCandidacy: Edit = ['this.io.role(', "if (role !== 'candidate') $&"];

describe('a stall of stepped nodes', () => {
  const project = useProjects();

  function run(edits: readonly Edit[], line: string, exitCode: number): Promise<string> {
    const { dissent, schedule, edit } = project('typescript');
    schedule();
    for (const one of edits) edit('raft.ts', ...one);
    return dissent(line, exitCode);
  }

  for (const [design, edits, line] of [
    ['counts votes for 20 ms', voteTimeout(20), inLoop],
    ['has a short lease', shortLease, inLoop],
    ['has a short RPC timeout, in the other driver', rpcTimeout, `${test} {"stepMs":20}`],
  ] as const) {
    it(`is excused if the node ${design}`, async () =>
      assert.match(await run(edits, line, 0), /long-steps/));
  }

  it('is excused before the first election', async () =>
    assert.match(await run([...voteTimeout(20), noCandidacy], inLoop, 0), /long-steps/));

  it('is excused during a workload on slow links', async () => {
    const options = '{"stepLoop":{},"stepMs":100,"network":{"latencyMs":{"min":30,"mean":30}}}';
    const line = `${test} ${options} --time 14 --rate 3`;
    assert.match(await run(rpcTimeout, line, 0), /long-steps/);
  });

  it('is bad input if no node ever reports an election', async () =>
    assert.match(
      await run([...voteTimeout(0), noCandidacy], inLoop, 254),
      /no node became the leader/,
    ));

  it('fails if short steps do not end it', async () =>
    assert.doesNotMatch(await run(voteTimeout(0), inLoop, 3), /long-steps/));
});

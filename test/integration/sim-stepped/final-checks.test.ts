/** Liveness bugs that only a final check of stepped nodes reveals, as edits of the small Raft. */

import assert from 'node:assert/strict';
import { useProjects } from './support.ts';

type Edit = readonly [old: string | RegExp, replacement: string];

const inLoop =
  'test --seed 1 --time 1 --rate 10 --recovery-timeout 10s --schedule s.json --sim-options {"stepLoop":{},"shortFinalPhase":true}';

const onAppend = /(?<=this.leader = from;\s+)this.become\('follower'\);/;
const onRequest = 'request(request: Request): void {';

describe('the final checks of stepped nodes', () => {
  const project = useProjects();

  function run(line: string, exitCode: number, edits: readonly Edit[], adapter?: Edit) {
    const { dissent, schedule, edit } = project('typescript');
    schedule();
    for (const one of edits) edit('raft.ts', ...one);
    edit('dissent.yaml', '  module', '  source: false\n$&');
    if (adapter) edit('dissent.yaml', ...adapter);
    return dissent(line, exitCode);
  }

  const calm = `${inLoop} --nodes 3 --final-checks idle`;

  for (const [bug, [load, ...edits]] of Object.entries<readonly [string, ...Edit[]]>({
    'an append resets no timer': ['without', [onAppend, "if (this.role !== 'follower') $&"]],
    'the leader sends no heartbeats': ['without', ['return this.broadcast();', 'return;']],
    'heartbeats are slower than the timeout': ['without', ['? 3 :', '? 30 :']],
    'only an append without entries resets the timer': [
      'with one write',
      [onAppend, "if (this.role !== 'follower' || entries.length === 0) $&"],
      ['? 3 :', '? 5 :'],
    ],
  })) {
    it(`find that ${bug}`, async () =>
      assert.match(
        await run(calm, 3, edits),
        new RegExp(`faults and ${load}.* at least \\d+ elec`),
      ));
  }

  it('ask whether a leader that keeps resigning does so on purpose', async () => {
    const resigns: Edit = [
      'tick(): void {',
      `led = 0; $& if (this.role === 'leader' && ++this.led % 60 === 0) return this.become('follower');`,
    ];
    assert.match(await run(calm, 2, [resigns]), /declare\s+`stableLeader:\s+false`/);
  });

  for (const [operation, check, f] of [
    ['transfer', 'transfers', 'transfer'],
    ['membership', 'reconfiguration', 'add-member'],
  ]) {
    for (const [way, action] of Object.entries({
      drops: 'undefined',
      acknowledges: 'this.io.respond(request.id)',
      refuses: 'this.io.refuse(request.id)',
    })) {
      it(`find a node that only ${way} each ${f}`, async () => {
        const edits: Edit[] = [
          [onRequest, `$& if (request.f === '${f}') return ${action};`],
          ['for (const record of records)', 'io.members(nodes); $&'],
          ['if (--this.ticksLeft > 0', "$& || this.io.name === 'n4'"],
        ];
        const line = `${inLoop} --nodes 3 --final-checks ${check}`;
        const output = await run(line, 3, edits, ['append]', `append, ${operation}]`]);
        assert.match(output, new RegExp(`${operation}.* did not complete`));
      });
    }
  }

  it('keep a quorum of the voters, if the adapter declares its fixed learners', async () => {
    const edits: Edit[] = [
      ['this.peers.length + 1;', '3;'],
      ['if (--this.ticksLeft > 0', "$& || this.io.name > 'n3'"],
      ['for (const to of this.peers)', "$& if (to <= 'n3')"],
      [
        '[...this.progress.values()]',
        "[...this.progress].flatMap(([n, p]) => (n > 'n3' ? [] : p))",
      ],
    ];
    const line = `${inLoop} --nodes 5 --final-checks failover`;
    await run(line, 0, edits, ['  module', '  fixedLearners: 2\n$&']);
    const fewer = await run(`${inLoop} --nodes 2`, 254, edits, [
      '  module',
      '  fixedLearners: 2\n$&',
    ]);
    assert.match(fewer, /2 nodes have no voter/);
  });

  it('fail a hunt of nodes whose timeouts are not random, without an excuse', async () => {
    const line = 'hunt --nodes 3 --nemesis kill --runs 20 --workers 1 --shrink-budget 0';
    const output = await run(line, 3, [['10 + 10 * Math.random()', '15']]);
    assert.doesNotMatch(output, /long-steps/);
  });
});

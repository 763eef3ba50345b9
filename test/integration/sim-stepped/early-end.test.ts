import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { useWarmWorker } from '#test/support/warm-worker';
import { useProjects } from './support.ts';

/** Every message then makes its recipient lead, and send a message to each peer. */
const withoutQuorumCheck = [/if \(this.role !== 'candidate' \|\|.*/, ''];
const divergingAtTen = ['request?.id ??', 'this.commit === 10 ? this.io.name : request?.id ??'];
const loop = '--sim-options {"stepLoop":{}}';

describe('a violated invariant', () => {
  useWarmWorker();
  const project = useProjects();

  function phasesIn(cwd) {
    const [history] = globSync('store/*/2*/history.jsonl', { cwd });
    const lines = readFileSync(join(cwd, history), 'utf8').trim().split('\n');
    return lines
      .map((line) => JSON.parse(line))
      .flatMap((op) => (op.f === 'phase' ? op.value : []));
  }

  for (const [when, mutation, flags, expected] of [
    ['the start', withoutQuorumCheck, '', /election-quorum/],
    ['the start of the step loop', withoutQuorumCheck, loop, /election-quorum|election-safety/],
    ['the workload', divergingAtTen, '', /state-machine-safety/],
    ['the workload of the step loop', divergingAtTen, loop, /state-machine-safety/],
  ] as const) {
    it(`ends a test in ${when}`, async () => {
      const { cwd, edit, dissent } = project('typescript');
      edit('raft.ts', ...mutation);
      const output = await dissent(`test --seed 1 --time 5 --rate 20 ${flags}`.trim(), 1);
      assert.match(output, expected);
      assert.doesNotMatch(output, /interrupted|storm/);
      assert.deepEqual(phasesIn(cwd), ['main']);
    });
  }

  it('is not needed to end a storm in the start', async () => {
    const { edit, dissent } = project('typescript');
    edit(
      'raft.ts',
      /this.io.send\(from, \{ type: 'Appended'.*/,
      'for (const _ of [1, 2]) this.io.send(from, m);',
    );
    edit('dissent.yaml', /^events:.*/ms, 'events: { messages: none }\n');
    const output = await dissent('test --seed 1 --sim-options {"workBudget":0.03}', 3);
    assert.match(output, /message storm: .* while the cluster was starting/);
  });

  it("ends a hunt's test before its final phase, in which the nodes would storm", async () => {
    const { cwd, edit, dissent } = project('typescript');
    edit('raft.ts', ...withoutQuorumCheck);
    await dissent('hunt --runs 1 --seed 1 --shrink-budget 0', 1);
    const [repro] = globSync('store/hunt/*.repro.json', { cwd });
    assert.match(await dissent(`replay ${repro}`, 1), /election-safety/);
    assert.deepEqual(phasesIn(cwd), ['main']);
  });
});

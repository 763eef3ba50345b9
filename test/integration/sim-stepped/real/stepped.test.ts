import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { evidenceWithCauses, readRecorded } from '#src/run/folder/recorded';
import { until } from '../../../safety/support/counting-cluster.ts';
import { needGo } from '../../sim-go/support.ts';
import { useProjects } from '../support.ts';

describe('real stepped nodes', () => {
  const project = useProjects();

  for (const language of ['typescript', 'go']) {
    it(`recover from their log behind proxies, in ${language}`, async function () {
      if (language === 'go') needGo(this);
      const { cwd, dissent, schedule } = project(language);
      schedule({ at: 2000, for: 100, target: 'all', fault: { kind: 'kill' } });
      const output = await dissent(
        'test --world real --nodes 3 --workload counter --time 3 --rate 20 --schedule s.json',
      );
      assert.match(output, /fault kill +tested/);
      assert.match(output, /invariant state-machine-safety +tested/);
      const { traffic, samples } = await evidenceWithCauses(
        await readRecorded(join(cwd, 'store/latest')),
      );
      assert.ok(traffic.some(({ bytes }) => bytes[language === 'go' ? 'MsgApp' : 'Append'] > 0));
      assert.ok(samples.every(({ tickMs }) => tickMs > 0));
    });
  }

  it('end their test at a violated invariant', async () => {
    const { cwd, edit, dissent } = project('typescript');
    edit('raft.ts', 'request?.id ??', '(request && this.io.name) ??');
    const output = await dissent('test --world real --nodes 3 --time 600 --rate 20', 1);
    assert.match(output, /state-machine-safety/);
    const { history } = await readRecorded(join(cwd, 'store/latest'));
    assert.ok(history.every(({ f, value }) => f !== 'phase' || value !== 'end'));
  });

  it('are not blamed for a breach of the contract before any fault', async () => {
    const { edit, dissent } = project('typescript');
    edit('raft.ts', 'request: Request): void {', "$& if (this.commit > 9) this.io.send('', {});");
    const output = await dissent('test --world real --nodes 3 --time 2 --recovery-timeout 1s', 254);
    assert.match(output, /without any fault: .*the recipient is unknown/);
  });

  it('are started behind Toxiproxy by the nightly recipe of the README and the manual', async () => {
    const [recipe, inManual] = ['README.md', 'docs/nightly.md'].map(
      (page) => /dissent (chaos .*--minutes 30)/.exec(readFileSync(page, 'utf8'))?.[1],
    );
    assert.equal(recipe, inManual);
    const { cwd, dissent } = project('typescript');
    const read = (name) =>
      globSync(join(cwd, 'store/chaos/*/real/*/*', name))
        .map((file) => readFileSync(file, 'utf8'))
        .join('');
    const stop = new AbortController();
    const hasServed = async () => read('history.jsonl').includes('"ok"');
    await Promise.all([
      dissent(`${recipe} --groups cuts`, 130, { signal: stop.signal }),
      until('a response', hasServed, 120_000)
        .then(() => assert.match(read('test.json'), /"proxy": ?"\w/))
        .finally(() => stop.abort()),
    ]);
  });

  it('have open bugs, which a hunt does not save again', async () => {
    const { cwd, dissent, edit } = project('typescript');
    edit('dissent.yaml', 'options:', 'repros: repros\noptions:');
    edit('raft.ts', /\brequest\(request.*\{/, '$& if (this.log.length > 20) throw Error("full");');
    const line =
      'hunt --world real --nodes 1 --nemesis none --time 2 --rate 50 --workload counter --recovery-timeout 1 --runs 1 --shrink-budget 0';
    assert.match(await dissent(line, 1), /^new failure/m);
    assert.match(await dissent(line, 1), /^open bug in seed 1 \(crash.*its repro: repros\//m);
    assert.equal(globSync(join(cwd, 'repros/*.repro.json')).length, 1);
  });

  it('are not blamed for a socket of their own, in a test or at their start', async () => {
    const { dissent, edit } = project('typescript');
    edit('raft.ts', 'export default', 'const step =');
    edit(
      'raft.ts',
      /$/,
      `let requests = 0;
      export default (inputs) => inputs.some(({ type }) => type === 'request') && ++requests > 8
        ? [{ node: 'n1', type: 'unsupported', what: 'socket', text: ':80' }]
        : step(inputs);`,
    );
    const line =
      'test --world real --nodes 1 --nemesis none --time 3 --rate 20 --recovery-timeout 2';
    assert.match(await dissent(line, 2), /opened its own socket/);
    edit('raft.ts', /inputs\.some.*> 8/, 'true');
    assert.match(await dissent(line, 2), /opened its own socket/);
  });
});

/** The installed package starts real clusters. */

import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mustRun, tool } from '#packages/porcupine-ts/test/support/installed';
import { example, installations, runInstalled } from '../install.ts';

const suite = `
import assert from 'node:assert/strict';
import { type Analyzed, buildSpec, runTest } from 'dissent';

describe('raft', function () {
  this.timeout(60_000);
  it('survives the loss of its leader', async () => {
    const spec = buildSpec({ system: 'raft', nemesis: ['kill'], nodes: 3, rate: 40, time: 3 }, 42);
    const { results }: Analyzed = await runTest(spec, { store: 'store' });
    assert.equal(results.valid, true);
  });
});
`;

describe('the package on real processes', () => {
  let [app, cwd] = ['', ''];
  beforeEach(async () => {
    ({ app } = await installations());
    // Not inside it, where `init` in the other pool would find these files.
    cwd = mkdtempSync(`${app}-`);
    symlinkSync(join(app, 'node_modules'), join(cwd, 'node_modules'));
    cpSync(join(app, 'package.json'), join(cwd, 'package.json'));
  });
  const dissent = (words: string) => runInstalled(app, 0, words, cwd);

  it('tests a cluster, and replays its run', () => {
    const results = JSON.parse(dissent('test paxos --nodes 3 --rate 40 --time 2 --seed 2 --json'));
    assert.equal(results.valid, true);
    assert.match(dissent('replay store/latest --world sim'), /Same outcome/);
  });

  it('tests an adapter in TypeScript', () => {
    dissent('init --example');
    writeFileSync(join(cwd, 'kv.ts'), example('clients'));
    dissent('test ./kv.ts --nodes 1 --clients 3 --rate 40 --time 2 --seed 1');
  });

  it('tests a stepped node', () => {
    dissent('init --stepped typescript');
    assert.match(dissent('test --world real --nodes 1 --time 2 --rate 20'), /✓/);
  });

  it("runs in a user's test suite", () => {
    writeFileSync(join(cwd, 'own.test.ts'), suite);
    assert.match(mustRun(cwd, tool('mocha'), 'own.test.ts'), /1 passing/);
  });
});

/**
 * A run in memory and a run in a folder get the same verdict, in simulation and on real processes.
 */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSpec, loadSystemFile, runTest, type TestRequest } from '#src/index';
import { runInMemory } from '#src/run/run-in-memory';
import { judge } from '#src/sim-api';
import { useWarmWorker } from '#test/support/warm-worker';

const echo = new URL('../../examples/maelstrom/echo.js', import.meta.url).href;

describe('one check for every run', () => {
  useWarmWorker();
  let store = '';
  before(() => {
    store = mkdtempSync(join(tmpdir(), 'check-'));
  });
  after(() => rmSync(store, { recursive: true }));

  function printing(name: string, text: string): TestRequest {
    const bin = join(store, `${name}.mjs`);
    const source = `#!/usr/bin/env node\nimport '${echo}';\nprocess.stderr.write(${JSON.stringify(text)});\n`;
    writeFileSync(bin, source, { mode: 0o755 });
    return {
      system: 'maelstrom',
      systemOptions: { bin },
      workload: 'echo',
      nodes: 1,
      time: 0.5,
      rate: 50,
      nemesis: [],
    };
  }

  for (const [name, text, isFailure] of [
    ['panic', 'starting\npanic: invariant violated\n', true],
    ['fatal', 'fatal error: out of order', true],
    ['harmless', 'no fatal error\n', false],
  ] as const) {
    it(`${isFailure ? 'fails' : 'passes'} a node that prints ${JSON.stringify(text)}`, async () => {
      const request = printing(name, text);
      const spec = buildSpec({ ...request, world: 'sim' }, 1);
      const { verdict } = await judge(spec);
      assert.equal(verdict.kind, isFailure ? 'failed' : 'passed');
      for (const one of [spec, buildSpec(request, 1)]) {
        const { results } = await runTest(one, { store });
        assert.equal(results.valid, !isFailure, one.world);
        if (verdict.kind === 'failed') assert.equal(results.failure?.name, verdict.name);
      }
    });
  }

  it('excuses the fatal error of a simulated node whose disk a fault has broken', async () => {
    const server = [
      "const { appendFileSync } = require('node:fs');",
      "console.log('started');",
      "setInterval(() => { try { appendFileSync(process.argv[3] + '/log', 'x'); } catch (error) {",
      "  console.error('fatal error: ' + error.code + '\\npanic: giving up'); process.exit(1); } }, 50);",
      "require('node:http').createServer((_, response) => response.writeHead(404).end()).listen(Number(process.argv[2]));",
    ];
    const adapter = [
      'name: fragile',
      'command: node fragile.cjs {client.port} {dir}',
      "client: { read: { GET: '/{key}' }, write: { PUT: '/{key}', body: '{value}' } }",
    ];
    writeFileSync(join(store, 'fragile.cjs'), server.join('\n'));
    writeFileSync(join(store, 'fragile.yaml'), adapter.join('\n'));
    const system = await loadSystemFile(join(store, 'fragile.yaml'));
    const schedule = [{ at: 200, for: 300, fault: { kind: 'disk', mode: 'error' }, target: 'all' }];
    const small = { nodes: 1, clients: 1, rate: 5, time: 1, recoveryTimeoutMs: 1000 };
    const spec = buildSpec({ system, world: 'sim', schedule, ...small }, 1);
    const { verdict, ...run } = await runInMemory(spec, { by: ['crash'] });
    assert.match(run.logs?.get('n1') ?? '', /^fatal error: E/m);
    assert.deepEqual(verdict, { kind: 'passed' });
  });

  it('gives a command checker the history and the run folder of a run in memory', async () => {
    const kindWith = async (check: string) => {
      const spec = buildSpec({ system: 'raft', world: 'sim', time: 1, nemesis: [], check }, 1);
      return (await judge(spec)).verdict.kind;
    };
    assert.equal(await kindWith('false'), 'failed');
    assert.equal(await kindWith('grep -q invoke && test -f "$DISSENT_RUN/test.json"'), 'passed');
    assert.equal(await kindWith('exit 2'), 'undecided');
  });
});

/** A repro has one verdict, whether `replay` is given its file or its folder. */

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { originOf, reproOf, serializeRepro } from '#src/batch/hunt/repro/repro';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { dissentInProcess } from '#test/support/command';
import { temporaryStore } from '../../../safety/support.ts';

/**
 * With the bug, its third write crashes it, once. If it `stalls`, it exits silently, and then
 * hangs.
 */
const server = `import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [port, data, bug, stalls] = process.argv.slice(2);
let writes = 0;
createServer((request, response) => {
  if (stalls === 'true' && existsSync(data + '/crashed')) return;
  const [, key, value] = request.url.split('/');
  const file = data + '/key-' + key;
  if (request.method === 'PUT') {
    if (bug === 'true' && ++writes === 3 && !existsSync(data + '/crashed')) {
      writeFileSync(data + '/crashed', '');
      if (stalls === 'true') process.exit(7);
      throw new Error('the log has a gap');
    }
    writeFileSync(file, value);
  }
  if (existsSync(file)) response.end(readFileSync(file));
  else response.writeHead(404).end();
}).listen(Number(port), '127.0.0.1');
`;

const adapter = `name: gap
command: node gap.mjs {client.port} {dir} {bug} {stalls}
options: { bug: true, stalls: false }
client:
  read: { GET: '/{key}', missing: 404 }
  write: { PUT: '/{key}/{value}' }
`;

describe('a repro and its folder', () => {
  const store = temporaryStore();
  const path = (...names: string[]): string => join(store.path, ...names);
  after(() => store.remove());

  before(async () => {
    writeFileSync(path('gap.mjs'), server);
    writeFileSync(path('gap.yaml'), adapter);
    writeFileSync(path('known.txt'), 'crash: *the log has a gap*\n');
    const system = await loadSystemFile(path('gap.yaml'));
    const test = {
      system,
      nodes: 1,
      clients: 1,
      time: 1,
      rate: 40,
      recoveryTimeoutMs: 2000,
      schedule: [],
    };
    const spec = buildSpec({ ...test, world: 'sim' }, 1);
    const run = { spec, outcome: await runSimulated(spec) };
    const simulated = reproOf(run, originOf(run));
    const { traceHash: _, ...unhashed } = simulated;
    const repros = {
      // Without a signature, only the quoted message identifies the crash in a real log.
      simulated: { ...simulated, failure: { ...simulated.failure, signature: undefined } },
      rare: { ...unhashed, spec: buildSpec(test, 1), again: { runs: 9, failed: 1 } },
    };
    for (const [name, repro] of Object.entries(repros)) {
      mkdirSync(path(name));
      writeFileSync(path(name, 'a.repro.json'), serializeRepro(repro));
    }
  });

  const fixed = '--system-options {"bug":false}';
  const cases = [
    ['simulated', 'sim', '', 1, /^failed: the recorded failure/],
    [
      'simulated',
      'real',
      '--attempts 1 --system-options {"stalls":true}',
      1,
      /^failed: another failure.*exit code 7/,
    ],
    ['rare', 'sim', `${fixed} --variations 1`, 0, /^passed: the stored test and 1 of 1/],
    ['simulated', 'real', '--known KNOWN', 0, /^known: the recorded failure/],
    ['rare', 'real', `${fixed} --attempts 1`, 2, /^inconclusive: /],
  ] as const;
  for (const [name, world, flags, exitCode, expected] of cases) {
    it(`exit with ${exitCode}: ${name} --world ${world} ${flags}`, async () => {
      const own = flags.split(' ').flatMap((one) => one.replace('KNOWN', path('known.txt')) || []);
      const args = [...own, '--world', world, '--out', path('out'), '--json'];
      const file = await dissentInProcess(['replay', path(name, 'a.repro.json'), ...args]);
      const folder = await dissentInProcess(['replay', path(name), '--workers', '1', ...args]);
      assert.deepEqual(
        [file.exitCode, folder.exitCode],
        [exitCode, exitCode],
        file.stderr + folder.stderr,
      );
      const [{ status, detail }] = JSON.parse(folder.stdout).repros;
      assert.match(`${status}: ${detail}`, expected);
      const printed = status === 'failed' ? /^✗ Node crash: n1 exited.*\S$/ : expected;
      assert.match(file.stderr, new RegExp(printed, 'm'));
      assert.ok(file.stderr.trim().split('\n').length <= 15, file.stderr);
    });
  }
});

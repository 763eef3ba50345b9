/**
 * The clients that `dissent init --client` writes, built as it says and run against the example
 * store.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { parse } from 'yaml';
import { executableIn } from '#packages/core/executable';
import { dissentInProcess } from '#test/support/command';
import { skip } from '#test/support/skip';
import { temporaryStore } from '../../safety/support.ts';

/** A short test may have no delete. */
async function assertDeletes(adapter: string): Promise<void> {
  const requests: string[] = [];
  await using server = createServer((request, response) => {
    requests.push(`${request.method} of ${request.headers['content-length'] ?? 0} bytes`);
    response.writeHead(requests.length === 1 ? 204 : 404).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { program, operations } = parse(readFileSync(adapter, 'utf8')).client;
  assert(operations.includes('delete'));
  const command = program.replace('{host} {port}', `127.0.0.1 ${server.address().port}`);
  const input = '{"f":"delete","key":"k","value":null}\n'.repeat(2);
  const { stdout } = await execa('sh', ['-c', command], {
    cwd: dirname(adapter),
    input,
    lines: true,
  });
  assert.deepEqual(requests, ['DELETE of 0 bytes', 'DELETE of 0 bytes']);
  assert.deepEqual(
    stdout.map((line) => JSON.parse(line).type),
    ['ok', 'ok'],
  );
}

describe('a generated client', () => {
  const store = temporaryStore();
  after(() => store.remove());

  for (const [language, tool] of Object.entries({
    python: 'python3',
    go: 'go',
    rust: 'rustc',
    java: 'javac',
  })) {
    it(`in ${language} passes a test`, async function () {
      if (executableIn(process.env['PATH'], tool) === undefined) skip(this, `needs ${tool}`);
      const file = join(store.path, `in ${language}`, 'kv.yaml');
      const init = await dissentInProcess(['init', file, '--client', language]);
      const [, build = 'true'] = /^next: (?:(.*) && )?npx dissent adapter/m.exec(init.stdout);
      await execa('sh', ['-c', build]);
      writeFileSync(file, readFileSync(file, 'utf8').replace('# operations:', 'operations:'));
      const size = ['--nodes', '2', '--clients', '2', '--time', '1', '--rate', '50', '--seed', '1'];
      const run = await dissentInProcess(['test', file, ...size, '--out', store.path]);
      assert.equal(run.exitCode, 0, run.stdout + run.stderr);
      await assertDeletes(file);
    });
  }
});

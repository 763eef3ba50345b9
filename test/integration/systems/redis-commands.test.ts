/** Adapter validation against one Redis with its Sentinel, including a restart. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { checkAdapter } from '#src/run/validate/adapter-check';
import { systems } from '#src/systems/index';
import { skip } from '#test/support/skip';

describe('redis', () => {
  it('passes adapter validation', async function () {
    const { failed } = await execa('redis-server', ['--version'], { reject: false });
    if (failed || process.platform !== 'linux') {
      return skip(this, 'no redis-server, or not Linux');
    }
    const folder = mkdtempSync(join(tmpdir(), 'dissent-redis-'));
    const failures: string[] = [];
    try {
      await using system = await systems.get('redis')?.start({
        nodes: ['n1'],
        folder,
        seed: 1,
        options: {},
        trace: false,
        toxiproxy: 'auto',
        signal: new AbortController().signal,
        faultyDisks: false,
        onNodeExit: (node, message) => failures.push(`${node}: ${message}`),
        onHarnessFailure: (reason) => failures.push(reason),
        onBadInput: (error) => failures.push(error.message),
      });
      assert.ok(system);
      const checks = await checkAdapter(system, new AbortController().signal, () => undefined);
      assert.deepEqual(
        checks.filter(({ problem }) => problem !== undefined),
        [],
      );
      assert.deepEqual(failures, []);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
});

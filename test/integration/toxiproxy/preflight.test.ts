/** An upstream server is used only if its hold has held a message. */

import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { HarnessFailure } from '#packages/core/errors';
import { findRealServer, startToxiproxy } from '#src/cluster/toxiproxy/discover';
import { connectProxies } from '#src/cluster/toxiproxy/proxies';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '../../safety/support/counting-cluster.ts';
import { startLeaky } from './leaky.fixture.ts';

function isRefusal(error: unknown): true {
  assert.ok(error instanceof HarnessFailure);
  assert.match(
    error.message,
    /version 2\.99\.0\), forwarded data through a proxy that should hold/,
  );
  assert.match(error.message, /\nnext: .*--toxiproxy embedded/);
  return true;
}

/** How many proxies this process asks servers to create during `work`. */
async function proxiesCreatedBy(work: () => Promise<unknown>): Promise<number> {
  let count = 0;
  const onRequest = (message: unknown): void => {
    const { request } = message as { request: { method: string; path: string } };
    if (request.method === 'POST' && request.path === '/proxies') count += 1;
  };
  subscribe('undici:request:create', onRequest);
  await work().finally(() => unsubscribe('undici:request:create', onRequest));
  return count;
}

describe('the preflight of a Toxiproxy server', () => {
  it('refuses a running server that ignores toxics each time, and leaves no proxy', async () => {
    await using leaky = await startLeaky();
    await assert.rejects(startToxiproxy({ prefer: 'auto', url: leaky.url }), isRefusal);
    await assert.rejects(startToxiproxy({ prefer: 'auto', url: leaky.url }), isRefusal);
    assert.deepEqual(await connectProxies(leaky.url).list(), []);
  });

  it('refuses a binary that ignores toxics, and stops it', async () => {
    await using folder = await temporaryFolder();
    const binary = join(folder.path, 'toxiproxy-server');
    const fixture = join(import.meta.dirname, 'leaky.fixture.ts');
    const script = `#!/bin/sh\nexec "${process.execPath}" "${fixture}" "$@"\n`;
    writeFileSync(binary, script, { mode: 0o755 });
    const pids: number[] = [];
    const started = startToxiproxy({
      prefer: 'real',
      url: '',
      env: { TOXIPROXY_SERVER: binary },
      onSpawn: (pid) => pids.push(pid),
    });
    await assert.rejects(started, isRefusal);
    assert.equal(pids.length, 2);
    for (const pid of pids) assert.throws(() => process.kill(pid, 0), { code: 'ESRCH' });
  });

  it("accepts Shopify's server, and tries one at a URL only once", async function () {
    if (findRealServer() === undefined) skip(this, 'toxiproxy-server was not found');
    await using server = await startToxiproxy({ prefer: 'real', url: '' });
    const use = () => startToxiproxy({ prefer: 'auto', url: server.url });
    assert.equal(await proxiesCreatedBy(use), 1);
    assert.equal(await proxiesCreatedBy(use), 0);
    assert.deepEqual(await connectProxies(server.url).list(), []);
  });

  it('spares the embedded server', async () => {
    const created = await proxiesCreatedBy(async () => {
      await using server = await startToxiproxy({ prefer: 'embedded' });
      await startToxiproxy({ prefer: 'auto', url: server.url });
    });
    assert.equal(created, 0);
  });
});

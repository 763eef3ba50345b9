/** Measured resources against known ones. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '#packages/process-clock/proc';
import { thisMachine } from '#src/cluster/machine';
import { NodeProcess } from '#src/cluster/node-process';
import { buildSpec, loadSystemFile, runTest } from '#src/index';
import { skip } from '#test/support/skip';

const assertNear = (actual, expected) =>
  assert.ok(Math.abs(actual - expected) <= 0.1 * expected, `${actual} is not about ${expected}`);

describe('resource usage', function () {
  this.timeout(120_000);
  let store = '';
  before(function () {
    if (process.platform !== 'linux') skip(this, 'needs Linux');
    // The temporary directory may be a tmpfs.
    mkdirSync('.cache', { recursive: true });
    store = mkdtempSync(join(process.cwd(), '.cache', 'usage-'));
  });
  after(() => rmSync(store, { recursive: true, force: true }));

  it('counts exited and running children once, across restarts', async () => {
    const burn = `const kept = Buffer.alloc(80e6, 1), ms = () => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
      while (ms() < 500);
      console.log(JSON.stringify({ ms: ms(), bytes: process.memoryUsage.rss() }));
      if (process.argv[1]) setTimeout(() => kept, 60_000);`;
    const logFile = join(store, 'burn.log');
    const reports = () =>
      (readFileSync(logFile, 'utf8').match(/.+\n/g) ?? []).map((line) => JSON.parse(line));
    const node = new NodeProcess({
      node: 'n1',
      logFile,
      machine: thisMachine({ guard: async () => {}, release: async () => {} }),
      command: async () => ({
        file: 'sh',
        args: ['-c', '"$0" -e "$1"; "$0" -e "$1" stay; :', process.execPath, burn],
      }),
      probe: async () => {},
    });
    // The second start is sampled only by its kill.
    for (const count of [2, 4]) {
      await node.start();
      const sampling = setInterval(() => count === 2 && node.usage(), 50);
      await eventually(() => reports().length === count, 50_000);
      clearInterval(sampling);
      await node.kill();
    }
    assertNear(
      node.usage().cpuMs,
      reports().reduce((sum, { ms }) => sum + ms, 0),
    );
    assertNear(node.usage().peakMemoryBytes, Math.max(...reports().map(({ bytes }) => bytes)));
  });

  for (const [name, request] of Object.entries({
    'behind proxies': { bypassProxies: false },
    'without proxies': {},
    'on short connections without proxies': { systemOptions: { reconnects: true } },
    'in namespaces': { network: 'namespaces' },
  })) {
    it(`measures bytes ${name}`, async function () {
      if (request.network && process.getuid() !== 0) skip(this, 'needs root');
      const system = await loadSystemFile(join(import.meta.dirname, 'costly-store.mjs'));
      const load = { closedLoop: true, clients: 1, time: 3, opTimeoutMs: 10_000 };
      const workloadOptions = { readShare: 0, cas: false, dedicatedReaders: false };
      const spec = buildSpec({ system, nodes: 2, workloadOptions, ...load, ...request }, 1);
      const { valid, resources, harness } = (await runTest(spec, { store, toxiproxy: 'embedded' }))
        .results;
      assert.equal(valid, true);
      assertNear(resources.total.peerBytesPerOp, 10_000);
      assertNear(resources.nodes.n1.diskBytesPerOp, 256 * 1024);
      if (request.systemOptions) assert.equal(resources.busiest.peerBytesPerOp, null);
      else assertNear(resources.nodes.n1.peerBytesPerOp, 10_000);
      assert.equal(harness.bypassedProxies, request.bypassProxies !== false);
      assert.ok(harness.cpuSeconds > 0);
      if (!harness.bypassedProxies) assert.ok(harness.proxyUtilization > 0);
    });
  }
});

/**
 * Overlapping faults on a connection that closes meanwhile, which crashed the real Toxiproxy 2.12
 * (`needsNew` in lines.ts).
 */

import assert from 'node:assert/strict';
import { proxiedLines } from '#src/cluster/network/lines';
import { createProxies } from '#src/cluster/network/proxy-fleet';
import { startToxiproxy } from '#src/cluster/toxiproxy/discover';
import { connectProxies } from '#src/cluster/toxiproxy/proxies';
import { Bench, forBothServers, sleep } from './support.ts';

/**
 * Time for the server to notice a close. If a busy machine needs longer, the test is weaker but
 * still passes.
 */
const noticedMs = 100;

forBothServers('under overlapping faults', ({ kind }) => {
  it('survives faults that heal in any order after their stalled connection has closed', async () => {
    for (const order of ['ab', 'ba']) {
      // A dedicated server, because a crash of the shared one would fail other tests.
      await using server = await startToxiproxy({ prefer: kind, url: '' });
      const died: string[] = [];
      void server.died.then((why) => died.push(why));
      const bench = new Bench(kind, server.url);
      await using undo = new AsyncDisposableStack();
      undo.defer(async () => {
        await Promise.allSettled([bench.clean()]);
      });
      const { name, port, target } = await bench.rig();
      const listen = { host: '127.0.0.1', port };
      const upstream = { host: '127.0.0.1', port: target.port };
      const proxies = connectProxies(server.url, { timeoutMs: 20_000 });
      await using fleet = await createProxies(
        proxies,
        [{ name, listen, upstream }],
        kind !== 'embedded',
      );
      const lines = proxiedLines(new Map([[name, fleet.line(name)]]), ['upstream'], 1);
      await lines.want('a', [name], { kind: 'quality', quality: { latencyMs: 1 } });
      await lines.want('b', [name], { kind: 'cut', style: 'hold' });
      const client = await bench.dial(port);
      client.send('held');
      await sleep(noticedMs);
      client.socket.destroy();
      await sleep(noticedMs);
      for (const owner of order) await lines.heal(owner);
      const seen = await lines.want('c', [name], { kind: 'cut', style: 'hold' });
      assert.deepEqual(seen, { [name]: 'hold upstream' });
      await sleep(noticedMs);
      await lines.heal('c');
      const again = await bench.dial(port);
      again.send('still there');
      assert.equal(String(await again.received(11)), 'still there');
      assert.deepEqual(died, [], `healed in the order ${order}`);
    }
  });
});

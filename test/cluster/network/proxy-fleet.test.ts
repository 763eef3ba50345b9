import assert from 'node:assert/strict';
import { HarnessFailure } from '#packages/core/errors';
import { createProxies } from '#src/cluster/network/proxy-fleet';
import type { Proxies } from '#src/cluster/toxiproxy/proxies';
import { ToxiproxyRefusal } from '#src/cluster/toxiproxy/requests';

const address = (port: number) => ({ host: '127.0.0.1', port });
const plans = ['a', 'b'].map((name, i) => ({
  name,
  listen: address(9000 + i),
  upstream: address(8000 + i),
}));

/** A fake server that fails successive attempts to create `b` with these errors. */
function server(errors: readonly Error[]) {
  const left = [...errors];
  const calls: string[] = [];
  const never = () => Promise.reject(new Error('unexpected call'));
  const proxies: Proxies = {
    url: 'http://127.0.0.1:1',
    create: async (name, upstream, listen = address(0), enabled = true) => {
      calls.push(`+${name}`);
      const error = name === 'b' ? left.shift() : undefined;
      if (error !== undefined) throw error;
      return { name, upstream, listen, enabled, toxics: [] };
    },
    remove: async (name) => void calls.push(`-${name}`),
    get: never,
    list: never,
    setToxic: never,
    removeToxic: never,
    setEnabled: never,
    reset: never,
    version: never,
    carried: never,
  };
  return { proxies, calls };
}

describe('the proxies of a cluster', () => {
  const late = () => new HarnessFailure('no answer within 2500 ms');

  it('are retried if creation times out', async () => {
    const twice = new ToxiproxyRefusal(409, 'proxy already exists');
    const { proxies, calls } = server([late(), twice, late()]);
    await using _ = await createProxies(proxies, plans);
    assert.deepEqual(calls, ['+a', '+b', '+b', '+b', '+b']);
  });

  it('are all removed if creation is refused or keeps timing out', async () => {
    const refused = server([new ToxiproxyRefusal(400, 'bad address')]);
    await assert.rejects(createProxies(refused.proxies, plans), /bad address/);
    assert.deepEqual(refused.calls, ['+a', '+b', '-a', '-b']);
    const silent = server(Array.from({ length: 9 }, late));
    await assert.rejects(createProxies(silent.proxies, plans), /no answer/);
    assert.deepEqual(silent.calls.slice(-3), ['+b', '-a', '-b']);
  });
});

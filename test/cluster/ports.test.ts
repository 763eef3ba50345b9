import assert from 'node:assert/strict';
import crypto from 'node:crypto';
import { once } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { connect, createServer, type Server } from 'node:net';
import { mock } from 'node:test';
import { freePorts, reservePorts } from '#src/cluster/ports';
import { skip } from '#test/support/skip';
import { planHere } from './support.ts';

async function listening(port: number): Promise<Server> {
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening');
  return server;
}

describe('ports', () => {
  it('stay locked against other runs while the caller starts its server', async () => {
    const [port = 0] = await freePorts(1);
    const lock = port - ((port - 15_000) % 32);
    await assert.rejects(freePorts(1, { from: lock, to: lock }), /not enough free ports/);
  });

  it('are distinct, free and below the ephemeral range', async () => {
    const ports = await freePorts(40);
    assert.equal(new Set(ports).size, 40);
    assert.ok(ports.every((port) => port >= 15_000 && port <= 32_000));
    const servers = await Promise.all(ports.map(listening));
    for (const server of servers) server.close();
  });

  it('are not in TIME_WAIT, which a server without SO_REUSEADDR cannot bind', async function () {
    if (process.platform !== 'linux') skip(this, 'needs Linux');
    const sameBlock = mock.method(crypto, 'randomInt', () => 7);
    syncBuiltinESMExports();
    async function useOne() {
      using reserved = await reservePorts(1);
      const [port] = reserved.ports;
      const server = (await listening(port)).on('connection', (socket) => socket.end());
      await once(connect(port, '127.0.0.1').resume(), 'close');
      await once(server.close(), 'close');
      return port;
    }
    try {
      assert.notEqual(await useOne(), await useOne());
    } finally {
      sameBlock.mock.restore();
      syncBuiltinESMExports();
    }
  });

  it('come from the given range, skipping those in use', async () => {
    const [first = 0] = await freePorts(1);
    const taken = await listening(first);
    try {
      const [next] = await freePorts(1, { from: first, to: first + 50 });
      assert.ok(next !== undefined && next > first && next <= first + 50);
    } finally {
      taken.close();
    }
  });

  it('raise a harness failure with the counts if too few are free', async () => {
    const [port = 0] = await freePorts(1);
    const taken = await listening(port);
    try {
      await assert.rejects(freePorts(2, { from: port, to: port }), {
        name: 'HarnessFailure',
        message: new RegExp(`2 are needed, 0 of the 1 in ${port}-${port} are free`),
      });
    } finally {
      taken.close();
    }
  });
});

describe('a cluster plan', () => {
  it('assigns a unique port to every listener and proxy, and routes each link to its node', () => {
    const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
    const plan = planHere(nodes, '/run');
    const used = [
      ...[...plan.nodes.values()].flatMap(({ peerListen, clientListen }) => [
        peerListen.port,
        clientListen.port,
      ]),
      ...plan.proxies.map(({ listen }) => listen.port),
    ];
    assert.deepEqual(
      used.sort(),
      Array.from({ length: 35 }, (_, i) => 20_000 + i),
    );
    assert.equal(new Set(plan.proxies.map(({ name }) => name)).size, 25);
    assert.equal(plan.linkProxies.size, 20);
    for (const [node, at] of plan.nodes) {
      assert.equal(Object.keys(at.peers).length, 4);
      for (const [peer, address] of Object.entries(at.peers)) {
        const proxy = plan.proxies.find(({ listen }) => listen.port === address.port);
        assert.deepEqual(proxy?.upstream, plan.nodes.get(peer)?.peerListen);
        assert.equal(plan.linkProxies.get(`${node}->${peer}`), proxy?.name);
      }
    }
  });

  it('refuses fewer ports than it needs', () => {
    assert.throws(() => planHere(['n1', 'n2'], '/run', 3), RangeError);
  });
});

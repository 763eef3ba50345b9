/** Message delivery, latency and accounting. */

import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { splitLines } from '#packages/core/lines';
import { stream } from '#packages/core/random/random';
import { drawLatency } from '#src/maelstrom/latency';
import { Network } from '#src/maelstrom/network';
import { describeError, parseLine } from '#src/maelstrom/protocol';
import { topologies, topologyOf } from '#src/maelstrom/topology';
import type { Transport } from '#src/maelstrom/transport/transport';

function network(meanMs = 0, transport?: Transport) {
  const nodes = ['n0', 'n1', 'n2'];
  const latency = { meanMs, distribution: 'constant' } as const;
  const made = new Network({ nodes, latency, transport, random: stream(1, 'latency') });
  const got: string[] = [];
  for (const name of [...nodes, 'c1', 'lin-kv']) {
    made.attach(name, ({ src, body }) => got.push(`${src} ${body.type} ${name}`));
  }
  const send = (src: string, dest: string, type = '->') => made.send({ src, dest, body: { type } });
  return { network: made, got, send };
}

describe('the network of Maelstrom nodes', () => {
  it('drops messages on blocked links per direction, sparing clients and services', async () => {
    const { network: net, got, send } = network();
    await net.links.cut('a', [{ from: 'n0', to: 'n1' }], 'drop');
    await net.links.cut('b', [{ from: 'n0', to: 'n1' }], 'drop');
    send('n0', 'n1');
    send('n1', 'n0');
    send('n0', 'lin-kv');
    send('c1', 'n0');
    await net.links.heal('a');
    send('n0', 'n1');
    await net.links.heal('b');
    send('n0', 'n1');
    assert.deepEqual(got, ['n1 -> n0', 'n0 -> lin-kv', 'c1 -> n0', 'n0 -> n1']);
    assert.deepEqual(net.traffic, { servers: 5, clients: 1, betweenNodes: 4, dropped: 2, lost: 0 });
  });

  it('holds messages on a transport until the last partition heals, and spares a node that is down', async () => {
    const { network: net, got, send } = network(0, { carry: (_, __, arrive) => arrive() });
    for (const owner of ['a', 'b']) await net.links.cut(owner, [{ from: 'n0', to: 'n1' }], 'hold');
    for (const type of ['first', 'second']) send('n0', 'n1', type);
    await net.links.heal('a');
    net.setDown('n2');
    for (const type of ['read', 'init']) send('c1', 'n2', type);
    await net.links.heal('b');
    assert.deepEqual(got, ['c1 init n2', 'n0 first n1', 'n0 second n1']);
  });

  it('applies partitions at delivery time, and latency only between servers', async () => {
    const { network: net, got, send } = network(30);
    send('n0', 'n1');
    send('n0', 'c1');
    assert.deepEqual(got, ['n0 -> c1']);
    await net.links.cut('a', [{ from: 'n0', to: 'n1' }], 'drop');
    await delay(60);
    assert.equal(net.traffic.dropped, 1);
    await net.links.heal('a');
    await net.links.degrade('a', [{ from: 'n0', to: 'n1' }], { loss: 1 });
    send('n0', 'n1');
    await delay(60);
    assert.equal(net.traffic.lost, 1);
    net.close();
  });

  it('rejects faults that Maelstrom does not have', async () => {
    const { network: net } = network();
    await assert.rejects(net.links.cut('a', [], 'hold'), /drops/);
    await assert.rejects(net.links.degrade('a', [], { duplicates: 0.5 }), /nothing else/);
  });

  it('latencies have the configured mean', () => {
    for (const distribution of ['constant', 'uniform', 'exponential'] as const) {
      const random = stream(1, distribution);
      const draws = Array.from({ length: 20_000 }, () =>
        drawLatency({ meanMs: 100, distribution }, random),
      );
      const mean = draws.reduce((sum, one) => sum + one, 0) / draws.length;
      assert.ok(Math.abs(mean - 100) < 5, `${distribution}: ${mean}`);
    }
  });
});

describe('the protocol of Maelstrom', () => {
  it('says what is wrong with a line', () => {
    const problem = (line: string) => Reflect.get(parseLine(line), 'problem') as string | undefined;
    assert.equal(problem('{"src": "n1", "dest": "c1", "body": {"type": "x"}, "id": 3}'), undefined);
    assert.match(problem('hello') ?? '', /not JSON/);
    assert.match(problem('7') ?? '', /not a JSON object/);
    assert.match(problem('{"dest": "c1"}') ?? '', /"src"/);
    assert.match(problem('{"src": "n1", "dest": "c1", "body": {}}') ?? '', /"type"/);
  });

  it('classifies errors as definite or not; custom codes are indeterminate', () => {
    const definite = (code: unknown) => describeError({ type: 'error', code }).definite;
    assert.deepEqual([0, 11, 13, 14, 22, 1000, '22'].map(definite), [
      false,
      true,
      false,
      true,
      true,
      false,
      true,
    ]);
  });

  it('reassembles lines from chunks', () => {
    const lines: string[] = [];
    const take = splitLines((line) => lines.push(line));
    for (const piece of ['{"a"', ': 1}\n\n{"b"', ': 2}\n{', '}']) take(piece);
    assert.deepEqual(lines, ['{"a": 1}', '{"b": 2}']);
  });

  it('topologies are symmetric and connected', () => {
    for (const name of topologies) {
      for (let count = 1; count <= 26; count += 1) {
        const nodes = Array.from({ length: count }, (_, i) => `n${i}`);
        const topology = topologyOf(name, nodes);
        const reached = new Set(['n0']);
        for (const node of reached) for (const next of topology[node] ?? []) reached.add(next);
        assert.equal(reached.size, count, `${name} of ${count}`);
        for (const node of nodes) {
          for (const next of topology[node] ?? []) assert.ok(topology[next]?.includes(node));
        }
      }
    }
    const grid = topologyOf('grid', ['n0', 'n1', 'n2', 'n3', 'n4']);
    assert.deepEqual(grid['n1'], ['n0', 'n2', 'n4']);
  });
});

import assert from 'node:assert/strict';
import { loss } from '#nemesis/loss';
import { partition } from '#nemesis/partition';
import { stream } from '#packages/core/random/random';
import { Network } from '#src/maelstrom/network';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';

/** Injects the fault into the messages from n1, on the network of Maelstrom nodes. */
async function injected(fault, given: object) {
  const [nodes, random] = [['n1', 'n2'], stream(1, 'test')];
  const network = new Network({ nodes, random, latency: { meanMs: 0, distribution: 'constant' } });
  const received: string[] = [];
  for (const node of nodes)
    network.attach(node, ({ src, body }) => received.push(`${src} ${body.type}`));
  const firing = { owner: 'a', targets: ['n1'], world: { nodes, links: network.links }, random };
  const parameters = fault.schema.parse({ kind: fault.kind, direction: 'out', ...given });
  const { observe } = await fault.inject(parameters, firing);
  for (const [src, dest, type] of [
    ['n1', 'n2', 'accept'],
    ['n1', 'n2', 'prepare'],
    ['n2', 'n1', 'accept'],
    ['n2', 'n1', 'promise'],
  ])
    network.send({ src, dest, body: { type } });
  await fault.heal(parameters, firing);
  return { received: received.join(', '), ...observe() };
}

describe('a fault on one type of message', () => {
  const others = 'n1 prepare, n2 accept, n2 promise';

  it('holds it on the chosen links until the heal', async () => {
    assert.partialDeepStrictEqual(await injected(partition, { type: 'accept' }), {
      received: `${others}, n1 accept`,
      counts: { 'messages held': 1 },
    });
  });

  it('drops it', async () => {
    const expected = { received: others, counts: { 'messages dropped': 1 } };
    assert.partialDeepStrictEqual(
      await injected(partition, { type: 'accept', style: 'drop' }),
      expected,
    );
    assert.partialDeepStrictEqual(await injected(loss, { type: 'accept', loss: 1 }), expected);
  });

  it('says why it had no effect', async () => {
    assert.match(
      (await injected(loss, { type: 'Accept' })).cause,
      /seen: accept, prepare, promise/,
    );
    assert.match((await injected(loss, { type: 'promise' })).cause, /other links, but not n1->n2/);
    assert.match((await injected(loss, { type: 'accept', loss: 1e-9 })).remedy, /raise `loss`/);
  });

  const schedule = [
    { at: 0, for: 800, target: 'all', fault: { kind: 'partition', shape: 'each', type: 'accept' } },
  ];

  it('delays a built-in algorithm until the held messages arrive', async () => {
    const test = {
      system: 'single-decree',
      world: 'sim',
      nodes: 3,
      clients: 1,
      time: 1,
      rate: 100,
    };
    const { history, claims } = await runInMemory(buildSpec({ ...test, schedule }, 1));
    const { time } = history.find(({ type }) => type === 'ok');
    assert.ok(time > 800e6 && time < 820e6, `${time}`);
    assert.equal(
      claims.find(({ name }) => name === 'partition of accept').observation.kind,
      'observed',
    );
  });

  it('is refused where links carry bytes', () => {
    for (const test of [{ system: 'raft' }, { system: 'etcd' }, { system: 'etcd', world: 'sim' }])
      assert.throws(() => buildSpec({ ...test, schedule }, 1), /fault.type of the schedule/);
  });
});

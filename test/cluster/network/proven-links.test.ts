/** A fault on unused links has no effect, so it is rejected with the reason. */

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { type Link, Unavailable, type World } from '#nemesis/world/world';
import {
  type DirectConnection,
  directConnections,
  type NodeSockets,
  socketsOf,
} from '#src/cluster/network/direct-connections';
import { type Evidence, provenLinks, unusedLinks } from '#src/cluster/network/proven-links';
import { skip } from '#test/support/skip';

const link: Link = { from: 'n1', to: 'n2' };
const bypass: DirectConnection = { ...link, port: 4711 };

/** Fake links that log their calls. */
function links() {
  const done: string[] = [];
  const act = (what: string) => async () => void done.push(what);
  const world: World['links'] = {
    cut: act('cut'),
    degrade: act('degrade'),
    reset: act('reset'),
    heal: act('heal'),
  };
  return { world, done };
}

const evidence = (bytes: number | undefined, direct: DirectConnection[] = []): Evidence => ({
  carried: async () =>
    bytes === undefined
      ? undefined
      : new Map([
          ['n1->n2', bytes],
          ['n2->n3', 0],
        ]),
  direct: async () => direct,
});

describe('links with traffic evidence', () => {
  it('accept a partition if they have carried traffic', async () => {
    const { world, done } = links();
    const proven = provenLinks(world, evidence(1));
    await proven.cut('a', [link, { from: 'n2', to: 'n3' }], 'hold');
    await proven.heal('a');
    assert.deepEqual(done, ['cut', 'heal']);
  });

  it('reject a fault if traffic cannot be measured', async () => {
    const proven = provenLinks(links().world, evidence(undefined));
    await assert.rejects(proven.cut('a', [link], 'hold'), /no evidence that the nodes use/);
  });

  it('skip a fault between followers that talk only to their leader', async () => {
    const { world, done } = links();
    const cut = (used: string[], direct = []) => {
      const carried = async () => new Map(used.map((name) => [name, 1]));
      return provenLinks(world, { carried, direct: async () => direct }).cut('a', [link], 'hold');
    };
    await assert.rejects(cut(['n3->n1', 'n3->n2']), Unavailable);
    assert.deepEqual(done, []);
    const isFailure = (error) => !(error instanceof Unavailable);
    await assert.rejects(cut(['n3->n1']), isFailure);
    await assert.rejects(cut(['n3->n1', 'n3->n2'], [{ ...link, port: 1 }]), isFailure);
  });

  it('reject a fault if they never carried traffic', async () => {
    const { world, done } = links();
    const proven = provenLinks(world, evidence(0));
    await assert.rejects(proven.cut('a', [link], 'hold'), /no traffic has passed n1->n2/);
    await assert.rejects(proven.degrade('b', [link], { latencyMs: 1 }), /do not use these links/);
    await proven.heal('a');
    assert.deepEqual(done, ['cut', 'degrade', 'heal']);
  });

  it('reject a fault if nodes bypass the proxies at injection or at healing', async () => {
    const { world, done } = links();
    const direct = [bypass];
    const used = new Map(['n1->n2', 'n2->n1', 'n2->n3'].map((name) => [name, 1]));
    const proven = provenLinks(world, { ...evidence(1, direct), carried: async () => used });
    await assert.rejects(
      proven.cut('a', [link], 'hold'),
      /n1 is connected directly to port 4711 of n2/,
    );
    await proven.cut('b', [{ from: 'n2', to: 'n3' }], 'hold');
    await proven.heal('b');
    direct.length = 0;
    await proven.cut('c', [{ from: 'n2', to: 'n1' }], 'hold');
    direct.push(bypass);
    await assert.rejects(
      proven.heal('c'),
      /during the fault, n1 is connected directly to port 4711 of n2/,
    );
    assert.equal(done.at(-1), 'heal');
  });

  it('name the nodes that do not use them', async () => {
    const why = (found: Evidence) => unusedLinks(['n1', 'n2', 'n3'], found);
    assert.match((await why(evidence(7))) ?? '', /the links of n3, in or out/);
    assert.match(
      (await why(evidence(7, [bypass]))) ?? '',
      /bypasses the proxies.*--network namespaces/,
    );
    assert.match((await why(evidence(undefined))) ?? '', /no evidence/);
  });
});

const server = `const s = require('net').createServer(() => {}); s.listen(0, '127.0.0.1', () => console.log(s.address().port))`;
const client = (port: string) =>
  `require('net').connect(${port}, '127.0.0.1', () => console.log('connected'))`;

/** The sockets of each node's local process group. */
const socketsHere = (groups: Readonly<Record<string, number>>): Map<string, NodeSockets> => {
  const found = socketsOf(Object.values(groups));
  return new Map(
    Object.keys(groups).map((node, i) => [
      node,
      { open: [], listening: [], ...found[i], address: '127.0.0.1' },
    ]),
  );
};

describe('connections that bypass the proxies', () => {
  it('are detected across hosts from either endpoint, without confusing loopback addresses', () => {
    const dialled = { local: '10.0.0.1:40000', remote: '10.0.0.2:7000' };
    const own = { local: '127.0.0.1:40001', remote: '127.0.0.1:8000' };
    const back = { local: own.remote, remote: own.local };
    const at = (address: string, listening: string, ...open: NodeSockets['open']): NodeSockets => ({
      address,
      listening: [listening],
      open,
    });
    const first = at('10.0.0.1', '10.0.0.1:7000', dialled, own);
    const found = (second: NodeSockets) =>
      directConnections(
        new Map([
          ['n1', first],
          ['n2', second],
        ]),
      );
    assert.deepEqual(found(at('10.0.0.2', '0.0.0.0:7000')), [{ ...link, port: 7000 }]);
    // n2 is known by a different address from the one that n1 dialled.
    const far = { local: dialled.remote, remote: dialled.local };
    assert.deepEqual(found(at('10.9.9.2', '0.0.0.0:7000', far)), [{ ...link, port: 7000 }]);
    assert.deepEqual(found(at('10.0.0.2', '127.0.0.1:8000', back)), []);
  });

  it('are found between processes of different nodes', async function () {
    if (process.platform !== 'linux') return skip(this, 'needs Linux');
    const started: ChildProcess[] = [];
    const run = async (program: string): Promise<readonly [pid: number, output: string]> => {
      const child = spawn(process.execPath, ['--eval', program], {
        detached: true,
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      started.push(child);
      const [output] = await once(child.stdout, 'data');
      return [child.pid ?? 0, String(output).trim()];
    };
    try {
      const [first, port] = await run(server);
      const [second] = await run(client(port));
      const [third] = await run(server);
      const found = directConnections(socketsHere({ n1: first, n2: second, n3: third }));
      assert.deepEqual(found, [{ from: 'n2', to: 'n1', port: Number(port) }]);
      assert.deepEqual(directConnections(socketsHere({ n1: first, n3: third })), []);
    } finally {
      for (const child of started) child.kill('SIGKILL');
    }
  });
});

/** What adapters declare about their nodes, on real processes. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { whyNoMounts } from '#packages/faulty-folder/mount';
import { adapterKind } from '#src/adapter/kind';
import { findServer } from '#src/adapter/server';
import { dissentInProcess } from '#test/support/command';
import { skip } from '#test/support/skip';
import { until } from '../../safety/support/counting-cluster.ts';
import { latest, readJson, temporaryStore } from '../../safety/support.ts';

const program = fileURLToPath(new URL('dialling-node.mjs', import.meta.url));
const get = async ({ host, port }, path) => (await fetch(`http://${host}:${port}${path}`)).text();

describe('the topology of an adapter', () => {
  const store = temporaryStore();
  after(() => store.remove());

  const nodes = new Map();
  const start = (fields, more = {}) =>
    adapterKind({
      name: 'dialling',
      command(at) {
        nodes.set(at.node, at);
        return [
          process.execPath,
          program,
          at.node,
          ...Object.values(at.listen).map(({ port }) => `${port}`),
        ];
      },
      connect: () => ({}),
      ...fields,
    }).start({
      nodes: ['n1', 'n2', 'n3'],
      folder: mkdtempSync(join(store.path, 'run-')),
      seed: 1,
      options: {},
      trace: false,
      toxiproxy: 'embedded',
      signal: new AbortController().signal,
      faultyDisks: false,
      onNodeExit: () => undefined,
      onHarnessFailure: assert.fail,
      onBadInput: assert.ifError,
      ...more,
    });

  it('distinguishes a first start from a restart, and waits for a node to join after each', async () => {
    const starts = [];
    await using system = await start({
      env: (at) => {
        if (at.node === 'n1') starts.push(at.hasStarted);
      },
      joined: async (at) => (await get(at.listen.client, '/ready')) === 'ready',
    });
    const { world } = system;
    assert.deepEqual(await world.notJoined(), []);
    await world.processes.kill('test', 'n1');
    await world.processes.release('test');
    assert.deepEqual(starts, [false, true]);
    assert.deepEqual(await world.notJoined(), ['n1']);
    await until('n1 has rejoined', async () => (await world.notJoined()).length === 0);
  });

  for (const peerPorts of [['client'], ['peer', 'election']]) {
    it(`carries the peer ports ${peerPorts.join(' and ')} over links that partitions cut`, async () => {
      await using system = await start({ ports: ['election'], peerPorts });
      const dial = (to) =>
        Promise.all(
          peerPorts.map((name) => {
            const { host, port } = nodes.get('n1').peer(to, name);
            return get(nodes.get('n1').listen.client, `/dial?http://${host}:${port}/`);
          }),
        );
      const reached = (to) => peerPorts.map((name) => `${to} ${nodes.get(to).listen[name].port}`);
      for (const to of ['n1', 'n2', 'n3']) assert.deepEqual(await dial(to), reached(to));
      await system.world.links.cut('test', [{ from: 'n1', to: 'n2' }], 'refuse');
      assert.deepEqual(
        await dial('n2'),
        peerPorts.map(() => 'unreachable'),
      );
      assert.deepEqual(await dial('n3'), reached('n3'));
      await system.world.links.heal('test');
      assert.deepEqual(await dial('n2'), reached('n2'));
    });
  }

  it('initializes a group once, outside the mount, when the group before it is ready', async function () {
    if (whyNoMounts() !== undefined) skip(this, whyNoMounts());
    const events = [];
    const fields = {
      groups: { first: { count: 1 }, rest: { after: 'first' } },
      async init({ node, dir, run }) {
        events.push(`init ${node}`);
        await run(['sh', '-c', 'stat -f -c %T "$0" > "$0/kind"', dir]);
      },
      async ready({ node, listen }) {
        const isReady = (await get(listen.client, '/ready')) === 'ready';
        if (isReady) events.push(`ready ${node}`);
        return isReady;
      },
      leads: async ({ node }) => node === 'n1',
    };
    await using system = await start(fields, { faultyDisks: true });
    assert.deepEqual(events.slice(0, 2), ['init n1', 'ready n1']);
    await system.world.processes.kill('test', 'n2');
    await system.world.processes.release('test');
    assert.deepEqual(
      events.filter((one) => one.endsWith('n2')),
      ['init n2', 'ready n2', 'ready n2'],
    );
    for (const { dir } of nodes.values()) {
      assert.doesNotMatch(readFileSync(join(dir, 'kind'), 'utf8'), /fuse/);
      assert.match(String(spawnSync('stat', ['-f', '-c', '%T', dir]).stdout), /fuse/);
    }
  });

  it('reports a failing init with its output, and a node that is never ready after its own timeout', async () => {
    const init = ({ run }) => run(['sh', '-c', 'echo no space; exit 3']);
    await assert.rejects(
      start({ init }),
      /init of n\d threw an error: sh exited with code 3\n +no space/,
    );
    const groups = { quick: { count: 2 }, slow: { ready: async () => false, startTimeoutMs: 700 } };
    await assert.rejects(
      start({ groups }),
      /node n3 .* within 700 ms.*`ready` of n3 last failed with: it returned false/s,
    );
  });

  it('starts PostgreSQL as another user, below a private directory', async function () {
    const server = { program: 'initdb', places: ['/usr/lib/postgresql/*/bin'] };
    const initdb = findServer(server);
    if (process.getuid?.() !== 0 || initdb === undefined) skip(this, 'needs root and PostgreSQL');
    assert.equal(statSync(store.path).mode & 0o077, 0);
    let dataDir = '';
    const fields = {
      server: { ...server, program: 'postgres' },
      user: 'nobody',
      init: ({ dir, run }) => run([initdb, '--no-sync', dir]),
      async setup({ dir, listen, write }) {
        dataDir = dir;
        const file = await write(
          'postgresql.auto.conf',
          `port=${listen.client.port}\nlisten_addresses='127.0.0.1'\nunix_socket_directories=''\n`,
        );
        assert.equal(statSync(file).uid, statSync(dir).uid);
      },
      command: ({ server: postgres, dir }) => [postgres, '-D', dir],
    };
    await using system = await start(fields, { nodes: ['n1'] });
    assert.match(system.version, /^\d+\.\d+/);
    const [pid] = readFileSync(join(dataDir, 'postmaster.pid'), 'utf8').split('\n');
    assert.match(readFileSync(`/proc/${pid}/status`, 'utf8'), /^Uid:\s+[1-9]/m);
  });

  it('describes a real etcd in YAML', async function () {
    if (findServer({ program: 'etcd' }) === undefined) skip(this, 'needs etcd');
    const run = await dissentInProcess(['adapter', 'examples/systems/etcd-gateway.yaml']);
    assert.equal(run.exitCode, 0, String([run.stdout, run.stderr]));
    assert.match(run.stdout, /✓ compare-and-set/);
  });

  it('takes the flags of an adapter file, and drops the large data of a passing run', async function () {
    if (findServer({ program: 'etcd' }) === undefined) skip(this, 'needs etcd');
    const size = ['--nodes', '1', '--time', '1', '--rate', '30', '--out', store.path];
    const run = await dissentInProcess([
      'test',
      'examples/systems/etcd-gateway.yaml',
      '--serializable',
      // In so short a run, no compare-and-set may succeed, which is inconclusive.
      '--workload-options={"cas":false}',
      '--seed=1',
      ...size,
    ]);
    assert.equal(run.exitCode, 0, String([run.stdout, run.stderr]));
    assert.equal(readJson(latest(store.path), 'test.json').systemOptions.serializable, true);
    assert.match(readFileSync(join(latest(store.path), 'summary.md'), 'utf8'), /gateway 3\\?\.\d/);
    assert.deepEqual(
      readdirSync(join(latest(store.path), 'nodes', 'n1')).filter((name) =>
        /^(data|log)$/.test(name),
      ),
      ['log'],
    );
  });
});

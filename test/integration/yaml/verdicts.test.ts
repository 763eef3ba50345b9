/**
 * Whole runs of YAML adapters whose responses or working directory could lead to a wrong verdict.
 */

import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Undecided } from '#packages/core/errors';
import { whyNoMounts } from '#packages/faulty-folder/mount';
import { findServer } from '#src/adapter/server';
import { runProgram } from '#src/run/programs/run-program';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { dissentInProcess } from '#test/support/command';
import { skip } from '#test/support/skip';
import { useWarmWorker } from '#test/support/warm-worker';
import { needsNamespaces } from '../network/support.ts';

const client = { read: { GET: '/{key}', field: 'Ok' }, write: { PUT: '/{key}', body: '{value}' } };

describe('a run of a YAML adapter', () => {
  useWarmWorker();
  let folder = '';
  let count = 0;
  // Removing an adapter would restart the simulation worker.
  const root = mkdtempSync(join(tmpdir(), 'dissent-yaml-'));
  beforeEach(() => {
    folder = mkdtempSync(join(root, 'test-'));
    cpSync(join(import.meta.dirname, 'fixtures'), folder, { recursive: true });
  });
  after(() => rmSync(root, { recursive: true, force: true }));

  function saved(program, more) {
    const name = `yaml-run-${++count}`;
    const file = join(folder, `${name}.yaml`);
    const command = `node ${program} {client.host} {client.port}`;
    writeFileSync(file, JSON.stringify({ name, command, cwd: '{dir}', client, ...more }));
    return file;
  }

  async function specOf(world, program, more = {}, schedule = []) {
    const system = await loadSystemFile(saved(program, more));
    return buildSpec(
      {
        system,
        world,
        workload: 'register',
        nodes: more.join || more.peers ? 2 : 1,
        rate: 50,
        time: 1,
        schedule,
      },
      1,
    );
  }

  const run = async (...test) => runTest(await specOf(...test), { store: join(folder, 'store') });
  const inconclusive = (pattern) => (error) =>
    error instanceof Undecided && pattern.test(error.message);
  /** No write follows the restart. */
  const kill = [{ at: 800, for: 1000, target: 'n1', fault: 'kill' }];

  it('finds the lost writes behind a 404, and shows the response', async () => {
    const { results } = await run('sim', 'store.mjs forgets', {}, kill);
    assert.equal(results.exitCode, 1);
    assert.match(readFileSync(join(folder, 'store/latest/summary.md'), 'utf8'), /404.*gone/);
  });

  for (const world of ['sim', 'real']) {
    it(`is inconclusive with an error in a 200 (${world})`, async () => {
      await assert.rejects(
        run(world, 'store.mjs busy'),
        inconclusive(/200: \{"Err":"busy"\}\nnext: add client\.ok/),
      );
    });

    it(`refuses leftover data, and passes with \`cwd\` and a rule for errors (${world})`, async () => {
      writeFileSync(join(folder, 'data.json'), '{"/k0":77}');
      const rules = { client: { ...client, refused: { field: 'Err' } } };
      await assert.rejects(
        run(world, 'store.mjs busy', { ...rules, cwd: undefined }),
        inconclusive(/"k0" has the value 77.*cwd: '\{dir\}'/s),
      );
      assert.equal((await run(world, 'store.mjs busy', rules)).results.exitCode, 0);
    });
  }

  it('does not look for leftover data with `skipsLeftoverCheck`', async () => {
    writeFileSync(join(folder, 'data.json'), '{"/k0":77}');
    const spec = await specOf('sim', 'store.mjs plain', { cwd: undefined });
    const runWith = (skipsLeftoverCheck) =>
      runTest(
        { ...spec, sim: { ...spec.sim, skipsLeftoverCheck } },
        { store: join(folder, 'store') },
      );
    await assert.rejects(runWith(false), inconclusive(/"k0" has the value 77/));
    await assert.doesNotReject(runWith(true));
  });

  it('cuts the power of a node whose `cwd` is on the faulty disk', async function () {
    const reason = whyNoMounts();
    if (reason !== undefined) skip(this, reason);
    const { results } = await run('real', 'store.mjs plain', {}, [
      { ...kill[0], at: 100, fault: 'power-loss' },
    ]);
    assert.equal(results.faults[0].outcome.kind, 'installed');
  });

  it('joins a node once the first one leads, and sends requests only there', async () => {
    const fields = {
      join: '{first.client}',
      leads: { GET: '/status', field: 'leads' },
      leaderOnly: 'all',
    };
    assert.equal((await run('sim', 'store.mjs plain', fields)).results.exitCode, 0);
    await assert.rejects(
      run('sim', 'store.mjs plain', { ...fields, startOrder: 'together' }),
      /did not start/,
    );
  });

  describe('whose node exits in the first election', () => {
    const electing = (mode) =>
      run('sim', '', {
        command: `node election.mjs ${mode} {node} {client.host} {client.port} {peer.port} {peers}`,
        peers: '{host}:{port}',
        leads: { GET: '/status', field: 'leads' },
      });

    it('fails with the crash', async () => {
      const { results } = await electing('crashes');
      assert.equal(results.exitCode, 1);
      assert.deepEqual(
        results.failures.map(({ by }) => by),
        ['crash'],
      );
      assert.match(results.failure.signature, /^crash: TypeError: Cannot set properties/);
    });

    it('is bad input if a file is missing', () =>
      assert.rejects(electing('lacks-file'), /did not start.*ENOENT.*\nnext: /s));
  });

  it('tries namespaces if the cluster does not form behind proxies', async function () {
    needsNamespaces(this);
    const file = saved('store.mjs plain', { form: 'test {client.host} != 127.0.0.1' });
    const { exitCode, stderr } = await dissentInProcess(['adapter', file, '--nodes', '2'], {
      env: { TMPDIR: folder },
    });
    assert.equal(exitCode, 254);
    assert.match(stderr, /the cluster forms.*\nnext: add `network: namespaces`/);
  });

  it('sends a refused request only once, and the same headers in both worlds', async () => {
    const headers = { 'x-number': '{requestNumber}' };
    const { read, write } = client;
    const numbered = { read: { ...read, headers }, write: { ...write, headers }, refused: 421 };
    const shapes = [];
    for (const world of ['sim', 'real']) {
      const ran = await run(world, 'store.mjs misdirects', { client: numbered });
      const log = readFileSync(join(ran.folder, 'nodes/n1/log'), 'utf8');
      const requests = [...log.matchAll(/request (\d+) (.*)/g)];
      assert.ok(requests.length > 5, log);
      assert.equal(new Set(requests.map(([, number]) => number)).size, requests.length);
      shapes.push(new Set(requests.map(([, , shape]) => shape)));
    }
    assert.deepEqual(shapes[0], shapes[1]);
  });

  it("counts the times of `adapter`'s evidence from the cluster's start", async () => {
    const events = { leader: 'leader in term (?<term>\\d+)' };
    const file = saved('store.mjs claims', { events });
    const startMs = performance.now();
    const { stdout } = await dissentInProcess(['adapter', file, '--nodes', '2'], {
      env: { TMPDIR: folder },
    });
    const [, seconds] = /(\S+) s {2}n\d logged: leader in term 1/.exec(stdout) ?? [];
    assert.ok(seconds >= 0 && seconds * 1000 < performance.now() - startMs, stdout);
  });

  it('speaks gRPC in simulation, and repeats from its seed', async () => {
    const read = { rpc: 'Access', body: { key: '{key}' }, field: 'value' };
    const write = { rpc: 'Access', body: { key: '{key}', value: '{value}' } };
    const test = ['sim', 'grpc.mjs -', { proto: 'grpc.proto', client: { read, write } }];
    assert.equal((await run(...test)).results.exitCode, 0);
    assert.equal((await run(...test, kill)).results.exitCode, 1);
    const job = { spec: await specOf(...test, kill) };
    assert.deepEqual((await runProgram(job)).history, (await runProgram(job)).history);
  });

  it('speaks gRPC to etcd', async function () {
    if (findServer({ program: 'etcd' }) === undefined) skip(this, 'needs etcd');
    const { exitCode, stdout, stderr } = await dissentInProcess([
      'adapter',
      'examples/systems/etcd-grpc.yaml',
      '--nodes',
      '1',
    ]);
    assert.equal(exitCode, 0, String([stdout, stderr]));
  });
});

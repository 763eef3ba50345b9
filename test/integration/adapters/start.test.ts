/**
 * Starts real nodes of an adapter and validates it, including how its client handles a lost
 * response.
 */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { refused, type System } from '#src/adapter/system';
import { checkAdapter } from '#src/run/validate/adapter-check';
import { addSystem, type RunningSystem } from '#src/systems/index';

const file = 'examples/systems/kv.ts';

describe("an adapter's node", () => {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-own-'));
  after(() => rmSync(folder, { recursive: true, force: true }));
  let kv: System;
  before(async () => {
    kv = ((await import(pathToFileURL(file).href)) as { default: System }).default;
  });
  const start = (system: System, name: string, nodes: readonly string[] = ['n1']) => {
    const failures: string[] = [];
    const kind = addSystem({ ...system, name }, file);
    const running = kind.start({
      nodes,
      folder: join(folder, name),
      seed: 1,
      options: {},
      trace: true,
      toxiproxy: 'auto',
      signal: new AbortController().signal,
      faultyDisks: false,
      onNodeExit: (node, message) => failures.push(`${node}: ${message}`),
      onHarnessFailure: (reason) => failures.push(reason),
      onBadInput: (error) => failures.push(error.message),
    });
    return { running, failures };
  };

  it('passes the adapter check', async () => {
    const { running, failures } = start(kv, 'one');
    {
      await using system = await running;
      const problems = await checkAdapter(system, new AbortController().signal, () => undefined);
      assert.deepEqual(
        problems.filter(({ problem }) => problem !== undefined),
        [],
      );
      assert.deepEqual(await system.world.leaders(), ['n1']);
    }
    assert.deepEqual(failures, []);
    assert.match(readFileSync(join(folder, 'one/nodes/n1/trace.jsonl'), 'utf8'), /becomeLeader/);
  });

  it('may miss its own write at first if it is eventually consistent', async () => {
    const [latest, visible] = [new Map(), new Map()];
    const call = async ({ f, key, value }) => {
      if (f === 'write') return { kind: 'ok', result: latest.set(key, value) && null };
      const result = visible.get(key) ?? null;
      visible.set(key, latest.get(key));
      return { kind: 'ok', result };
    };
    const lagging = {
      world: { nodes: ['n1'], leaders: async () => [] },
      serves: ({ f }) => f === 'read' || f === 'write',
      connect: () => ({ call, close: () => undefined }),
    } as unknown as RunningSystem;
    for (const isEventual of [false, true]) {
      const checks = await checkAdapter(lagging, new AbortController().signal, () => undefined, {
        isEventual,
      });
      assert.equal(
        checks.every(({ problem }) => problem === undefined),
        isEventual,
      );
    }
  });

  it('gets the convergence check if it reports a commit index without counters', async () => {
    const leads = async () => ({ leads: true, committed: 10 });
    await using system = await start({ ...kv, leads }, 'committed').running;
    assert.equal(system.hasLog, true);
    assert.deepEqual(
      (await system.statuses()).map(({ commitIndex }) => commitIndex),
      [10],
    );
  });

  it('passes the adapter check as a log, which can only read and append', async () => {
    const connect = async (address, at) => {
      const client = await kv.connect(address, at);
      const read = (key) => client.read(key);
      const append = async (key, value) => {
        const list = [...((await read(key)) ?? []), value];
        await client.write(key, list);
        return list.length;
      };
      return { read, append, close: () => client.close() };
    };
    const { running, failures } = start({ ...kv, connect }, 'log');
    await using system = await running;
    const checks = await checkAdapter(system, new AbortController().signal, () => undefined);
    assert.deepEqual(checks.at(-1), { name: 'an acknowledged write survives a killed node' });
    assert.deepEqual([checks.filter(({ problem }) => problem), failures], [[], []]);
  });

  it('passes the adapter check if the first read after a kill is stale', async () => {
    let staleReads = 0;
    const connect = async (address, at) => {
      const client = await kv.connect(address, at);
      const read = async (key) => {
        const value = await client.read(key);
        const isStale = JSON.stringify(value).includes('3000') && ++staleReads === 1;
        return isStale ? null : value;
      };
      return { ...client, read };
    };
    await using system = await start({ ...kv, connect }, 'stale').running;
    const checks = await checkAdapter(system, new AbortController().signal, () => undefined);
    assert.deepEqual(checks.at(-1), { name: 'an acknowledged write survives a killed node' });
    assert.ok(staleReads > 1);
  });

  describe('with a client that reports a lost response as a definite failure', () => {
    const misreporting = (): System => ({
      ...kv,
      async connect(address, at) {
        const client = await kv.connect(address, at);
        return {
          ...client,
          write: async (key, value) => {
            try {
              return await client.write?.(key, value);
            } catch {
              throw refused('no answer');
            }
          },
        };
      },
    });
    /** Stops the system if it starts unexpectedly, so that it does not leak. */
    const assertRejected = (running: Promise<RunningSystem>) =>
      assert.rejects(
        running.then((system) => system[Symbol.asyncDispose]()),
        expectedError,
      );
    const expectedError =
      /kv\.ts: its client threw refused\("no answer"\) for a write that took effect/;

    it('is rejected as an adapter bug', async () => {
      await assertRejected(start(misreporting(), 'two').running);
    });

    it('is also rejected if the leader is another node and is not reported', async () => {
      const silent = misreporting();
      Reflect.deleteProperty(silent, 'leads');
      await assertRejected(start(silent, 'three', ['n2', 'n1', 'n3']).running);
    });
  });
});

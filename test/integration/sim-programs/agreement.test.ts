/**
 * `test`, `hunt`, `chaos`, `failover` and `sweep` agree on violations, for every kind of simulated
 * system and with custom parts.
 */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chaos, loadSystemFile } from '#src/index';
import { hunt, readRepro, replayRepro } from '#src/sim-api';
import { useWarmWorker, warmWorker } from '#test/support/warm-worker';
import { writtenTests } from '#test/support/written-tests';
import {
  assertCommandsAgree,
  assertSameVerdicts,
  temporaryStore,
  untilFirstFailure,
} from '../../batch/agreement.ts';

describe('all commands agree', () => {
  const store = temporaryStore();

  /** An example program that also prints a line. */
  function printing(example: string, name: string, line: string): string {
    const file = join(store, `${name}.mjs`);
    const source = `#!/usr/bin/env node\nimport '${pathToFileURL(resolve(example)).href}';\nconsole.error('${line}');\n`;
    writeFileSync(file, source, { mode: 0o755 });
    return file;
  }

  /** It has elections, but its heartbeats make every run costly. */
  async function electingProgram(name: string, line: string) {
    const program = printing('examples/systems/kv-server.js', name, line);
    const adapter = readFileSync('examples/systems/kv.yaml', 'utf8')
      .replace('name: kv', `name: ${name}`)
      .replace('node kv-server.js', `node ${program}`)
      .replace(/^files:.*$/m, 'defaults: { rate: 10 }\nhunt: { nodes: [3], time: 2 }');
    writeFileSync(join(store, `${name}.yaml`), adapter);
    return loadSystemFile(join(store, `${name}.yaml`));
  }

  async function nodeProgram(name: string, line: string) {
    const program = printing('test/integration/faults/set-ups/store.mjs', name, line);
    const adapter = {
      name,
      command: `node ${program} {node} {dir} {client} {peer} {peers}`,
      peers: '{host}:{port}',
      env: { SETUP: 'sound' },
      leads: { GET: '/role', has: 'leader' },
      client: { read: { GET: '/{key}' }, write: { PUT: '/{key}', body: '{value}' } },
    };
    writeFileSync(join(store, `${name}.yaml`), JSON.stringify(adapter));
    const system = await loadSystemFile(join(store, `${name}.yaml`));
    const electing = await electingProgram(`${name}-electing`, line);
    return { system, electing, workload: 'register', nodes: 3, rate: 10, time: 2 };
  }

  const kinds = {
    'a built-in algorithm': (isBuggy: boolean) => ({
      system: 'raft',
      systemOptions: isBuggy ? { reads: 'local-leader', checkQuorum: false } : {},
      workload: 'register',
      nodes: 3,
      rate: 40,
      nemesis: ['partition', 'pause'],
    }),
    'a Node program': (isBuggy: boolean) =>
      isBuggy ? nodeProgram('panics', 'panic: invariant violated') : nodeProgram('calm', 'ready'),
    'a Maelstrom node': (isBuggy: boolean) => ({
      system: 'maelstrom',
      systemOptions: {
        bin: printing(
          'examples/maelstrom/echo.js',
          `echo-${isBuggy}`,
          isBuggy ? 'panic: no' : 'ready',
        ),
      },
      workload: 'echo',
      nodes: 3,
      rate: 10,
      time: 4,
    }),
  };

  const isolation = (target: string, ms: number) => ({
    time: ms / 1000 + 0.5,
    schedule: [{ at: 200, for: ms, target, fault: { kind: 'partition', shape: 'isolate' } }],
  });
  const written = {
    'a built-in algorithm': { ...isolation('leader', 3000), rate: 100 },
    'a Node program': isolation('n3', 500),
    'a Maelstrom node': isolation('n3', 500),
  };

  const slowLinks = { fault: 'slow-link', from: '5ms', to: '20ms' };
  const measured = {
    'a built-in algorithm': {
      sweep: { fault: 'loss', target: 'leader', from: '80%', to: '99%', rate: 200 },
      failover: { ways: ['partition'], times: 2, rate: 200 },
    },
    'a Node program': {
      sweep: { ...slowLinks, nodes: 3, rate: 10 },
      failover: { ways: ['kill'], times: 1, nodes: 3, rate: 60 },
    },
    'a Maelstrom node': { sweep: { ...slowLinks, nodes: 3, rate: 10 } },
  };

  describe('on violations:', () => {
    useWarmWorker();
    for (const [kind, subjectOf] of Object.entries(kinds)) {
      for (const isBuggy of [true, false]) {
        it(`${kind} ${isBuggy ? 'has one' : 'has none'}`, async () => {
          const { electing, ...subject } = await subjectOf(isBuggy);
          await assertSameVerdicts(subject, store, 1);
          using _ = writtenTests({ ...subject, ...written[kind] });
          await assertCommandsAgree(subject, { ...measured[kind], electing }, store, isBuggy);
        });
      }
    }
  });

  describe('with custom parts', () => {
    const small = { nodes: 3, rate: 10, time: 1 };
    const limits = { system: 'raft', ...small, runs: 100, workers: 1, out: store };

    it('a hunt shrinks and replays the failure of a checker command', async () => {
      using _ = warmWorker.use();
      const check = `! grep -q '"f":"cas"'`;
      const { failures } = await hunt({
        ...limits,
        workload: 'register',
        check,
        shrinkBudgetMs: 3_600_000,
      });
      assert.deepEqual([failures[0].invariant, failures[0].operations], [check, 1]);
      assert.equal((await replayRepro(readRepro(failures[0].repro))).kind, 'same');
    });

    it('hunts and campaigns run a custom fault and a custom workload in their workers', async () => {
      const faultFiles = ['test/integration/sim-programs/fixtures/nap.ts'];
      const workload = 'test/integration/sim-programs/fixtures/reads.ts';
      // Fails once the fault has been injected.
      const parts = { faultFiles, workload, check: `! grep -q '"f":"nap"'`, workers: 1 };
      const { failures } = await hunt({ ...limits, ...parts, shrinkBudgetMs: 0 });
      const { spec } = readRepro(failures[0].repro);
      assert.equal(spec.workload, 'reads');
      assert.ok(spec.schedule.some(({ fault }) => fault.kind === 'nap'));
      const campaign = {
        systems: ['raft'],
        world: 'sim',
        groups: ['others'],
        minutes: 10,
        shrinkBudgetSeconds: 0,
      };
      assert.equal(
        (await chaos({ ...campaign, ...small, ...parts }, untilFirstFailure(store))).exitCode,
        1,
      );
    });
  });
});

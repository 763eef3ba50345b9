/**
 * `dissent check` accepts the history of every workload that Dissent runs, with the model that the
 * manual names.
 */

import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSpec, checkFile, runTest, type TestRequest } from 'dissent';
import type { ModelOptions } from '#src/check/models';
import * as maelstromWorkloads from '#src/maelstrom/workloads/all';
import { diagnoseTest } from '#src/run/doctor/diagnosis';
import { skip } from '#test/support/skip';
import { useWarmWorker } from '#test/support/warm-worker';
import * as workloads from '#workloads/all';

const stale = { mayBeStale: true };

/** Workloads whose model has a different name. */
const models: Readonly<Record<string, readonly [model: string, options?: ModelOptions]>> = {
  register: ['cas-register'],
  consensus: ['agreement'],
  'lin-kv': ['cas-register'],
  broadcast: ['set-full', stale],
  'g-set': ['set-full', stale],
  kafka: ['log'],
  'txn-list-append': ['list-append'],
  'txn-rw-register': ['rw-register'],
};

const programs: Readonly<Record<string, string>> = {
  'g-counter': 'counter',
  'pn-counter': 'counter',
  'txn-list-append': 'list-append',
  'txn-rw-register': 'transactions',
};

describe('checking the histories of runs', () => {
  useWarmWorker();
  let store = '';
  before(() => {
    store = mkdtempSync(join(tmpdir(), 'dissent-own-histories-'));
  });
  after(() => rmSync(store, { recursive: true }));

  async function assertValid(
    workload: string,
    request: TestRequest,
    more: ModelOptions = {},
  ): Promise<void> {
    const spec = buildSpec({ workload, world: 'sim', time: 3, rate: 40, ...request }, 1);
    const { folder, results } = await runTest(spec, { store });
    assert.equal(results.valid, true, JSON.stringify(results.reasons));
    const [model, options] = models[workload] ?? [workload];
    const edn = join(folder, 'history.edn');
    for (const file of existsSync(edn) ? [folder, edn] : [folder]) {
      const result = await checkFile({ file, model, timeLimitMs: 60_000, ...options, ...more });
      assert.equal(result.valid, true, `${file}: ${result.reason}`);
    }
  }

  for (const [workload, system, options] of [
    ['watch', 'etcd', {}],
    ['predicate', 'postgres', { consistencyModels: ['serializable'] }],
  ] as const) {
    it(workload, async function () {
      const request = { system, world: 'real', nodes: 1, opTimeoutMs: 10_000 } as const;
      const { works, details } = await diagnoseTest(buildSpec(request, 1));
      if (!works) skip(this, details.join('; '));
      await assertValid(workload, request, options);
    });
  }

  for (const { name } of Object.values(workloads).filter((one) => !one.needsNativeClient)) {
    const system = name === 'consensus' ? 'single-decree' : 'raft';
    it(name, () => assertValid(name, { system, nemesis: ['partition'], interval: 1 }));
  }

  // The clients of `idle` do nothing.
  for (const { name } of Object.values(maelstromWorkloads).filter((one) => one.name !== 'idle')) {
    const bin = join(
      import.meta.dirname,
      `../../../examples/maelstrom/${programs[name] ?? name}.js`,
    );
    it(`Maelstrom's ${name}`, () =>
      assertValid(name, {
        system: 'maelstrom',
        systemOptions: { bin },
        nodes: name === 'kafka' ? 2 : 1,
      }));
  }
});

/** Bugs of a small Raft store that need a delete, an empty value or the server's own add. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInMemory } from '#src/run/run-in-memory';
import { fittedTest } from '#src/run/spec/abilities';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { buildInto } from '#test/support/built';
import { skip } from '#test/support/skip';
import { useWarmWorker } from '#test/support/warm-worker';

const fixture = (name) => join(import.meta.dirname, '../../fixtures/replica', name);
const kill = (target, at, length) => [{ at, for: length, target, fault: { kind: 'kill' } }];

describe("a store's own operations", () => {
  useWarmWorker();
  const folder = mkdtempSync(join(tmpdir(), 'dissent-operations-'));
  after(() => rmSync(folder, { recursive: true }));
  let system: string;
  before(async function () {
    if (process.platform !== 'linux' || spawnSync('g++', ['--version']).error)
      skip(this, 'needs g++ on Linux');
    await buildInto(
      folder,
      'g++ -std=c++23 -w -static replica.cc -o replica',
      fixture('replica.cc'),
    );
    copyFileSync(fixture('replica.yaml'), join(folder, 'replica.yaml'));
    system = await loadSystemFile(join(folder, 'replica.yaml'));
  });

  const specOf = (request) =>
    buildSpec({ system, world: 'sim', nodes: 3, clients: 6, rate: 50, time: 3, ...request }, 1);
  const finalChecks = ['failover'];

  for (const [bug, snapshotEvery, request, symptom] of [
    ['merges', 10, { schedule: kill('follower', 1000, 1900), finalChecks }, /had returned null/],
    ['drops-empty', 10_000, { oddValues: true, finalChecks, time: 2 }, /had returned ''/],
    [
      'reapplies',
      10_000,
      { workload: 'counter', nodes: 1, time: 1, schedule: kill('all', 500, 100) },
      /counter/,
    ],
  ] as const) {
    it(`find the bug ${bug}, and pass without it`, async () => {
      const verdictOf = async (name) =>
        (await runInMemory(specOf({ ...request, systemOptions: { bug: name, snapshotEvery } })))
          .verdict;
      const { kind, signature, explanation } = await verdictOf(bug);
      assert.equal(kind, 'failed');
      assert.match(`${signature} ${explanation}`, symptom);
      assert.equal((await verdictOf('none')).kind, 'passed');
    });
  }

  it('are a default only in tests of one system that can check them', () => {
    const defaultsOf = (spec, serves = () => true) => {
      const { workloadOptions } = fittedTest(spec, { serves });
      return ['delete', 'emptyValues'].filter((name) => workloadOptions[name]);
    };
    const spec = specOf({ oddValues: true });
    assert.deepEqual(defaultsOf(spec), ['delete', 'emptyValues']);
    assert.deepEqual(defaultsOf(specOf({ oddValues: true, alike: [spec.system, 'raft'] })), []);
    assert.deepEqual(
      defaultsOf(specOf({}), ({ f }) => f !== 'delete'),
      [],
    );
    assert.deepEqual(defaultsOf(specOf({ consistencyModels: ['causal'] })), []);
    assert.deepEqual(defaultsOf(specOf({ alike: [system, 'raft'] })), []);
  });
});

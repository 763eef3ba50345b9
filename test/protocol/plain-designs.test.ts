/** Invariants from the messages of a plain Raft and a plain Paxos, run as users' programs. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describedSystem } from '#src/adapter/described';
import { readAdapterYaml } from '#src/adapter/yaml/read';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

const fixture = (name: string): string => join(import.meta.dirname, '../fixtures/verdicts', name);

async function invariantsOf(file: string, edits: string, request: object) {
  const system = await loadSystemFile(fixture(file));
  const sim = { followsEvents: true, shortFinalPhase: true };
  const spec = buildSpec(
    { system, systemOptions: { edits }, world: 'sim', time: 3, sim, ...request },
    1,
  );
  return (await runInMemory(spec, { by: ['invariant'] })).invariants;
}

describe('plain designs', () => {
  useWarmWorker();

  it('a leader fails only if it forgets its term', async () => {
    const schedule = JSON.parse(readFileSync(fixture('restart.json'), 'utf8'));
    const forgetful = await invariantsOf('raft.yaml', 'lazy-term', { schedule });
    assert.equal(forgetful.reason, 'n1 campaigned for term 1 after it led term 1');
    assert.equal((await invariantsOf('raft.yaml', '', { schedule })).valid, true);
  });

  it('an acceptor may grant any ballot of a decided slot', async () => {
    const found = await invariantsOf('paxos.yaml', 'decided-is-ok', {
      rate: 30,
      schedule: [{ at: 500, for: 1000, target: 'n1', fault: { kind: 'pause' } }],
    });
    assert.equal(found.valid, true, found.reason);
  });

  it('an adapter may have 256 operations, and no more', () => {
    const load = (length: number) => {
      const maintenance = Object.fromEntries(
        Array.from({ length }, (_, i) => [`op${i}`, { POST: '/compact' }]),
      );
      return describedSystem(
        { ...Object(readAdapterYaml(fixture('raft.yaml'))), maintenance },
        'a.yaml',
      );
    };
    assert.equal(Object.keys(load(256).maintenance).length, 256);
    assert.throws(() => load(257), /maintenance has 257 entries, more than the limit of 256/);
  });
});

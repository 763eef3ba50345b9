/** Simulated tests of the store in `fixtures/`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';

export const fixture = (name: string): string => join(import.meta.dirname, 'fixtures', name);

export const storeSystem = () => loadSystemFile(fixture('store.yaml'));

/** Every client reads and writes both keys, until the end. */
export const workload = {
  workload: 'register',
  workloadOptions: {
    activeKeys: 2,
    operationsPerKey: 1000,
    readShare: 0.5,
    dedicatedReaders: false,
  },
  recoveryTimeoutMs: 4000,
};

export const size = { nodes: 2, clients: 4, rate: 20, time: 3 };

export const faultOf = (defect: string): string => (defect.endsWith('-heal') ? 'pause' : 'kill');

export const requestOf = (defect: string) => ({
  ...workload,
  ...size,
  world: 'sim' as const,
  schedule: [{ at: 800, for: 400, target: 'n2', fault: { kind: faultOf(defect) } }],
});

export async function testOf(defect: string, store: string, request: object = {}) {
  const subject = { system: await storeSystem(), systemOptions: { defect } };
  return runTest(buildSpec({ ...subject, ...requestOf(defect), ...request }, 1), { store });
}

/**
 * A new results directory for each test of the suite. All stay until its end, because removing an
 * adapter restarts the simulation worker.
 */
export function temporaryStore(): () => string {
  const stores: string[] = [];
  beforeEach(() => {
    stores.unshift(mkdtempSync(join(tmpdir(), 'dissent-verdicts-')));
  });
  after(() => {
    for (const store of stores) rmSync(store, { recursive: true, force: true });
  });
  return () => stores[0];
}

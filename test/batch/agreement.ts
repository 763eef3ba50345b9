/** Runs one system under every command, to compare their verdicts. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { huntExitCode } from '#src/batch/formats/hunt-result';
import { chaos, exitCodes, failover, runTest, sweep } from '#src/index';
import { subjectName } from '#src/run/spec/subjects';
import { drawTest, hunt, judge } from '#src/sim-api';

export function temporaryStore(): string {
  const store = mkdtempSync(join(tmpdir(), 'dissent-agreement-'));
  after(() => rmSync(store, { recursive: true }));
  return store;
}

/**
 * Options that stop a campaign at its first failure. It would otherwise find three, and shrink each
 * against the clock.
 */
export function untilFirstFailure(store: string) {
  const stop = new AbortController();
  return { store, signal: stop.signal, onHunt: ({ failures }) => failures > 0 && stop.abort() };
}

/**
 * Any test that a hunt generates has a violation in memory exactly if it has one in a run folder.
 */
export const assertSameVerdicts = (subject, store: string, numRuns: number) =>
  fc.assert(
    fc.property(fc.noShrink(fc.nat(10_000)), async (seed) => {
      const spec = drawTest(subject, seed);
      const { verdict } = await judge(spec);
      const { results } = await runTest(spec, { store, core: 'some' });
      assert.equal(results.valid === false, verdict.kind === 'failed');
    }),
    { numRuns },
  );

/**
 * Every command reports a violation, or none does. `measured`: the faults of `sweep` and, for a
 * system with a leader, of `failover`, which tests the system `electing` if there is one.
 */
export async function assertCommandsAgree(subject, measured, store: string, isBuggy: boolean) {
  const { system, systemOptions = {} } = subject;
  const named = subjectName({ system, systemOptions });
  const small = { world: 'sim', seed: 1, rate: 100, nodes: 5 };
  const search = { ...subject, workers: 1, shrinkBudgetMs: 0 };
  // Searches for a bug end when they have found it.
  const found = await hunt({ ...search, runs: isBuggy ? 200 : 2, out: store });
  const campaign = {
    systems: [system],
    world: 'sim',
    groups: ['cuts'],
    shrinkBudgetSeconds: 0,
    // A campaign always runs its first job, however short its budget.
    minutes: isBuggy ? 10 : 1e-6,
  };
  const commands = {
    hunt: () => ({ exitCode: huntExitCode(found) }),
    test: async () =>
      (await runTest(drawTest(subject, found.failures[0]?.seed ?? 1), { store })).results,
    chaos: () => chaos({ ...search, ...campaign }, untilFirstFailure(store)),
    sweep: () => sweep({ ...small, system: named, runs: 1, ...measured.sweep }, { store }),
    ...(measured.failover && {
      failover: () =>
        failover(
          { ...small, systems: [measured.electing ?? named], ...measured.failover },
          { store },
        ),
    }),
  };
  for (const [name, run] of Object.entries(commands)) {
    const { exitCode } = await run();
    assert.equal(exitCode === exitCodes.violation, isBuggy, `${name} exits with ${exitCode}`);
  }
}

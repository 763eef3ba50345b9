/**
 * Default hunts find a fixed sample of planted bugs within a budget that does not depend on the
 * machine. round-trips.test.ts limits the steps of each virtual second.
 */

import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { executableIn } from '#packages/core/executable';
import { hunt } from '#src/batch/hunt/hunt';
import { runInMemory } from '#src/run/run-in-memory';
import { loadSystemFile } from '#src/run/spec/system-files';
import { readRepro } from '#src/sim-api';
import { skip } from '#test/support/skip';
import { operationsTuning } from '../../../bench/protocol-bugs/bugs/operations-tuning.ts';
import { tuning } from '../../../bench/protocol-bugs/bugs/tuning.ts';
import { adapterName, build } from '../../../bench/protocol-bugs/build.ts';
import { needCompiler } from './support.ts';

const sample = [
  'read-without-quorum',
  'commit-on-two',
  'longest-log-adopted',
  'recovery-lowers-promise',
  'change-outlives-term',
  'snapshot-not-resent',
];

/** For the whole sample, because the time of one bug varies tenfold between seeds. */
const budgetSeconds = 5000;

describe('planted protocol bugs @nightly', () => {
  it('are found within their budget of virtual time', async function () {
    this.timeout(3_600_000);
    needCompiler(this);
    if (!executableIn(process.env['PATH'] ?? '', 'cargo')) skip(this, 'no cargo');
    using out = mkdtempDisposableSync(join(tmpdir(), 'dissent-planted-'));
    const bugs = [...tuning, ...operationsTuning].filter(({ name }) => sample.includes(name));
    assert.equal(bugs.length, sample.length);
    const folder = join(build(resolve('.cache/protocol-bugs'), bugs), 'planted');
    const used = {};
    for (const { server, name: bug } of bugs) {
      const system = await loadSystemFile(join(folder, adapterName(server, 'events')));
      const limits = { runs: 200, workers: 1, shrinkBudgetMs: 0, out: join(out.path, bug) };
      const { failures, virtualSeconds } = await hunt({
        system,
        systemOptions: { bug },
        ...limits,
      });
      assert.equal(failures.length, 1, `${bug} was missed`);
      const { spec } = readRepro(failures[0].repro);
      const control = { ...spec, systemOptions: { ...spec.systemOptions, bug: 'none' } };
      assert.notEqual((await runInMemory(control)).verdict.kind, 'failed', bug);
      used[bug] = Math.round(virtualSeconds);
    }
    const total = Object.values(used).reduce((sum, one) => sum + one);
    assert.ok(total <= budgetSeconds, JSON.stringify(used));
  });
});

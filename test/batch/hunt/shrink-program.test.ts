/**
 * Shrinking a simulated program's failure, against a model in which any change is a new execution.
 */

import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HarnessFailure, Undecided } from '#packages/core/errors';
import { fraction, independentStream } from '#packages/core/random/random';
import { originOf, readRepro, reproOf } from '#src/batch/hunt/repro/repro';
import { saveFailure } from '#src/batch/hunt/repro/save-failure';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { withFewerFaults } from '#src/batch/hunt/shrink/fewer-faults';
import { trimmed } from '#src/batch/hunt/shrink/guesses';
import { shrinkFailure } from '#src/batch/hunt/shrink/shrink-failure';
import { buildSpec } from '#src/run/spec/build-spec';
import { specSchema } from '#src/run/spec/spec';

const kill = (at, more = {}) => ({ at, for: 300, fault: { kind: 'kill' }, target: 'n1', ...more });
const specOf = (more) => buildSpec({ system: 'raft', world: 'sim', nodes: 3, ...more }, 1);
const spec = {
  ...specOf({ time: 19 }),
  schedule: 'aaabbbcccdddeeefff'.split('').map((sequence, i) => kill(1000 * i + 500, { sequence })),
  operations: Array.from({ length: 38 }, (_, i) => ({ at: 500 * i, thread: 0, f: 'read' })),
};
const namesOf = ({ schedule }) => schedule.map(({ sequence }) => sequence).join('');
const verdict = { kind: 'failed', by: 'checker', name: 'linearizable', explanation: 'no' };
const failed = { spec, outcome: { verdict, history: [], traceHash: 'a' } };

/** A quarter of the executions with these sequences fail. */
function shrunk(needed, limits = {}, onRun = () => undefined, cuts = []) {
  const fails = (test) =>
    needed.test(namesOf(test)) && fraction(independentStream(1, JSON.stringify(test))) < 0.25;
  const candidates = {
    runsPerCandidate: 1,
    passes: () => [1, 2, 4].map((seeds) => ({ seeds, isCostly: true })),
    hints: ({ time }) => ({ trimmed: cuts, shownMs: 1000 * time - 1 }),
    record: async () => failed.outcome,
    async run(test) {
      onRun(test);
      return fails(test) ? failed.outcome : { ...failed.outcome, verdict: { kind: 'passed' } };
    },
  };
  return shrinkFailure(failed, candidates, { budgetMs: 1e6, patience: 30, ...limits });
}

describe('shrinking the failure of a program', () => {
  it('finds the sequences that it needs, adjacent or not', async () => {
    for (const needed of ['fff', 'eee.*fff', 'bbb.*fff', 'ccc']) {
      const repro = await shrunk(new RegExp(needed), { patience: 1000 });
      assert.equal(namesOf(repro.spec), needed.replace('.*', ''));
    }
  });

  it('continues from the whole test if the witness precedes the faults that it needs', async () => {
    const repro = await shrunk(/fff/, {}, undefined, [{ ...spec, schedule: [] }]);
    assert.equal(namesOf(repro.spec), 'fff');
  });

  it('ends early only once few faults are left', async () => {
    const [hasty, patient] = [await shrunk(/fff/, { patience: 1 }), await shrunk(/fff/)];
    assert.ok(hasty.spec.schedule.length <= 6);
    assert.ok(hasty.origin.tried + 25 < patient.origin.tried);
  });

  it('continues an earlier search with other seeds', async () => {
    const seeds = [];
    await shrunk(/bbb.*fff/, { tried: 5000 }, ({ seed }) => seeds.push(seed));
    assert.ok(seeds.find((seed) => seed !== spec.seed) > 5000);
  });

  it('proposes only valid tests with fewer faults', () => {
    const test = { ...spec, schedule: [kill(0, { for: 19_000 }), ...spec.schedule] };
    const cuts = withFewerFaults(test, undefined, 0).take(200).toArray();
    assert.equal(new Set(cuts.map((cut) => JSON.stringify(cut))).size, 200);
    for (const { schedule, operations, time } of cuts.map((cut) => specSchema.parse(cut))) {
      assert.ok(schedule.length < test.schedule.length);
      assert.ok([...schedule, ...operations].every(({ at }) => at < 1000 * time));
    }
  });

  it('first drops later and skipped faults, and then only the later ones', async () => {
    const never = { on: { event: 'becomeLeader', count: 50 } };
    const test = specOf({ time: 3, rate: 1, schedule: [kill(100, never), kill(500), kill(1500)] });
    const { history } = await runSimulated(test);
    const cuts = trimmed({ ...test, operations: [] }, history, 1000, 700);
    assert.deepEqual(
      cuts.map(({ time, schedule }) => [time, ...schedule.map(({ at }) => at)]),
      [
        [1.7, 500],
        [1.7, 100, 500],
      ],
    );
  });
});

describe('the repro of a hunt that is shrinking', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-shrinking-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));
  const original = reproOf(failed, originOf(failed));
  const save = (shrink, explain?) =>
    saveFailure(join(folder, 'a'), { original, shrink, explain, verify: async () => undefined });

  it('is the smallest test so far after an interruption', async () => {
    const smaller = { ...original, spec: { ...spec, schedule: [kill(0)] } };
    const { repro, faults, trouble } = await save(async (keep) => keep(smaller)).finish();
    assert.deepEqual([faults, readRepro(repro).spec.schedule.length], [1, 1]);
    assert.match(trouble, /partly shrunk/);
  });

  it('says why it has no report, and keeps the evidence', async () => {
    const crashed = () => Promise.reject(new HarnessFailure('out of memory\n  at render'));
    const { trouble } = await save(async () => undefined, crashed).finish();
    assert.match(trouble, /saved unshrunk; its report could not be written \(out of memory\)$/);
    const saved = save(
      async () => original,
      async () => ({ html: '', headline: 'Lost write' }),
    );
    mkdirSync(join(folder, 'a.html'));
    const unwritten = await saved.finish();
    assert.deepEqual([unwritten.page, unwritten.headline], [undefined, 'Lost write']);
    assert.match(unwritten.trouble, /EISDIR/);
  });

  it('is deleted if the failure does not repeat', async () => {
    const saved = save(() => Promise.reject(new Undecided('two runs differ')));
    await assert.rejects(saved.finish(), /two runs differ/);
    assert.equal(existsSync(saved.unshrunk.repro), false);
  });

  describe('if the run for its report differs', () => {
    const stall = { ...original, failure: { ...original.failure, by: 'liveness' } };
    const differs = () => Promise.reject(new Undecided('two runs differ'));
    const finish = (shrunk) => save(async () => shrunk, differs).finish();

    it('is deleted for a stall, which no other run has verified', async () => {
      await assert.rejects(finish(stall), Undecided);
      assert.deepEqual(readdirSync(folder), []);
    });

    it('stays for a safety violation, which shrinking has verified', async () => {
      assert.match((await finish(original)).trouble, /could not be written \(two runs differ\)/);
      assert.deepEqual(readdirSync(folder), ['a.repro.json']);
    });

    it('stays if an earlier hunt has saved it', async () => {
      await save(async () => stall).finish();
      await assert.rejects(finish(stall), Undecided);
      assert.deepEqual(readdirSync(folder), ['a.repro.json']);
    });
  });
});

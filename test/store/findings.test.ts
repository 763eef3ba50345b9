import assert from 'node:assert/strict';
import { stateWord } from '#reports/bugs/text';
import { storeSentence, storeWord } from '#reports/store/text';
import type { Sighting, Tested } from '#src/batch/bugs/sighting';
import { failureOf } from '#src/run/folder/migrate/failure';
import type { Indexed } from '#src/store/indexed';
import { nightOf } from '#src/store/nights';
import { storePageOf } from '#src/store/store-page';

const broken: Sighting = { by: 'checker', name: 'linearizable', explanation: 'key 7 is not' };

describe('findings of a store', () => {
  /** An entry that started at noon on the given day of December. */
  const entry = (day: number, tested: Partial<Tested>, more: Partial<Indexed> = {}): Indexed => {
    const { failures = [], ended = 1 } = tested;
    const passed = ended - failures.length;
    return {
      kind: 'run',
      path: `run-${day}`,
      startedMs: new Date(2026, 11, day, 12).getTime(),
      systems: ['raft'],
      workload: 'register',
      faults: [],
      verdict: failures.length === 0 ? 'valid' : 'violation',
      figures: '',
      reason: '',
      tested: [{ system: 'raft', test: 'register, kill', ended, passed, failures, ...tested }],
      ...more,
    };
  };
  const failed = { failures: [broken] };
  /** The oldest entry comes first. */
  const bugsOf = (...entries: readonly Indexed[]) =>
    storePageOf(
      { entries: entries.toReversed(), odd: [] },
      { store: 'store', base: '', isServed: false },
    ).bugs;
  const statesOf = (...entries: readonly Indexed[]) => bugsOf(...entries).map(stateWord);

  it('are identified by system and rule, ignoring the explanation', () => {
    const idOf = (fields, system = 'raft') =>
      bugsOf(entry(1, { system, failures: [{ ...broken, ...fields }] }))[0].id;
    assert.equal(idOf({}), idOf({ explanation: 'key 9 is not' }));
    assert.match(idOf({}), /^[0-9a-f]{8}$/);
    assert.notEqual(idOf({}), idOf({}, 'raft:preVote=false'));
    assert.notEqual(idOf({}), idOf({ name: 'set' }));
  });

  it('are separated by signature, and the first signature continues an older finding', () => {
    const signed = (signature) => ({ failures: [{ ...broken, signature }] });
    const entries = [entry(1, failed), entry(2, signed('first')), entry(2, signed('other'))];
    const [other, first] = bugsOf(...entries);
    assert.deepEqual([stateWord(other), stateWord(first), first.tests], ['new', 'open', 2]);
    assert.equal(first.id, bugsOf(entries[0])[0].id);
  });

  it('are "new" on the first night, "open" afterwards and "returned" after a regression', () => {
    assert.deepEqual(statesOf(entry(1, {}), entry(2, failed)), ['new']);
    assert.deepEqual(statesOf(entry(1, failed), entry(2, failed)), ['open']);
    assert.deepEqual(statesOf(entry(1, failed), entry(2, {}), entry(3, failed)), ['returned']);
  });

  it('are "gone" only once the failing test has passed as many runs as it originally had', () => {
    assert.deepEqual(statesOf(entry(1, failed), entry(2, {})), ['gone']);
    // Still open after a different test, a run without a verdict, or too few runs.
    assert.deepEqual(statesOf(entry(1, failed), entry(2, { test: 'register, pause' })), ['open']);
    assert.deepEqual(
      statesOf(entry(1, failed), entry(2, { ended: 0 }), entry(2, { test: 'other' })),
      ['open'],
    );
    const ofTen = { ended: 10, failures: [broken] };
    assert.deepEqual(statesOf(entry(1, ofTen), entry(2, { ended: 9 })), ['open']);
    assert.deepEqual(statesOf(entry(1, ofTen), entry(2, { ended: 9 }), entry(3, { ended: 1 })), [
      'gone',
    ]);
  });

  it('do not report success if the latest night was inconclusive', () => {
    const wordOf = (...entries: readonly Indexed[]): string => {
      const placement = { store: 'store', base: '', isServed: false };
      const data = storePageOf({ entries: entries.toReversed(), odd: [] }, placement);
      return `${storeWord(data).word} ${storeSentence(data)}`;
    };
    const nothing = entry(2, { ended: 0 }, { verdict: 'unfinished', tested: [] });
    assert.match(
      wordOf(entry(1, {})),
      /^Nothing failed\. On the night ending 1 December 1 test of raft/,
    );
    assert.match(wordOf(entry(1, {}), nothing), /^Nothing was tested\. .* 2 December no test/);
    assert.match(
      wordOf(entry(2, {}), nothing),
      /^Some results are inconclusive\. .*verdict: 1 entry\.$/,
    );
    assert.match(wordOf(), /^Nothing was tested\. No test in store/);
  });

  it("count a hunt's failure and its repro file once", () => {
    const repro = 'hunt/raft-6.repro.json';
    const hunted = { failures: [{ ...broken, repro }] };
    const own = entry(
      1,
      { ...failed, system: 'raft (random options)' },
      { kind: 'repro', path: repro },
    );
    const [only, ...others] = bugsOf(entry(1, hunted, { kind: 'hunt' }), own);
    assert.deepEqual([only?.system, only?.tests, others.length], ['raft', 1, 0]);
  });

  it('are derived from the results of older versions', async () => {
    const reasons = ['n1, n2 did not serve any client within 15 s after all faults were healed'];
    const stalled = await failureOf({ exitCode: 3, reasons, checkers: {} });
    assert.deepEqual([stalled?.by, stalled?.name], ['liveness', 'healed-cluster-serves']);
    const checkers = { linearizable: { valid: false, reason: '1 of 3 keys is not' } };
    const wrong = await failureOf({ exitCode: 1, reasons: ['1 of 3 keys is not'], checkers });
    assert.deepEqual([wrong?.by, wrong?.name], ['checker', 'linearizable']);
    assert.equal(await failureOf({ exitCode: 2, reasons: ['too little'], checkers }), undefined);
  });

  it('are grouped into nights that start at 18:00', () => {
    const at = (day: number, hour: number): string =>
      nightOf(new Date(2026, 11, day, hour).getTime());
    assert.deepEqual(
      [at(23, 17), at(23, 18), at(24, 3), at(24, 17), at(31, 20)],
      ['2026-12-23', '2026-12-24', '2026-12-24', '2026-12-24', '2027-01-01'],
    );
  });
});

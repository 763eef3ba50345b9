import assert from 'node:assert/strict';
import { useBudgetClock } from '#src/batch/budget-clock';
import { shrinkFailure } from '#src/batch/hunt/shrink/shrink-failure';
import { budgetOf, charged } from '#src/batch/hunt/work';
import { buildSpec } from '#src/run/spec/build-spec';

describe('a budget of work', () => {
  const schedule = Array.from({ length: 40 }, (_, i) => ({
    at: 50 * i,
    for: 20,
    fault: { kind: 'pause' },
    target: 'n1',
  }));
  const failure = { kind: 'failed', by: 'crash', name: 'x', explanation: '' };

  /** Shrinks a failure that needs every fourth fault, on a machine with this time for a run. */
  async function shrunk(msPerRun, events = 100_000) {
    let nowMs = 0;
    using _ = useBudgetClock({ nowMs: () => nowMs, after: () => undefined });
    const { budgetMs, clock } = budgetOf(30_000, 10_000);
    async function run(test) {
      nowMs += msPerRun;
      const fails = test.schedule.filter(({ at }) => at % 200 === 0).length === 10;
      const verdict = fails ? failure : { kind: 'passed' };
      return charged(clock, test, { verdict, history: [], counters: { events, messages: 0 } });
    }
    const request = { system: 'raft', world: 'sim', time: 3, schedule };
    const spec = { ...buildSpec(request, 1), operations: [] };
    const candidates = { run, record: run, runsPerCandidate: 1, passes: () => [{ seeds: 1 }] };
    const failed = { spec, outcome: { verdict: failure, history: [] } };
    return await shrinkFailure(failed, candidates, { budgetMs, clock });
  }

  it('gives one repro on a fast machine and on a slow one', async () => {
    const fast = await shrunk(1);
    assert.ok(fast.origin.tried > 10 && fast.spec.schedule.length > 10, 'the budget must end it');
    for (const msPerRun of [100, 1400]) assert.deepEqual(await shrunk(msPerRun), fast);
  });

  it('gives cheaper runs more candidates', async () => {
    assert.equal((await shrunk(1, 100)).spec.schedule.length, 10);
  });

  it('still ends at its time limit', async () => {
    assert.ok((await shrunk(10_000, 100)).origin.tried <= 3);
  });
});

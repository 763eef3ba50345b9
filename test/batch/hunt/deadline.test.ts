import assert from 'node:assert/strict';
import { useBudgetClock } from '#src/batch/budget-clock';
import { Deadline } from '#src/batch/hunt/deadline';
import { announceSlowTest, followSlowTests, type SlowTest } from '#src/run/programs/slow-tests';

const slow: SlowTest = { seed: 7, realMs: 10_000, virtualMs: 900, workloadMs: 5000, busiest: 'n1' };
const storm = { ms: 4000, messages: 2400, candidacies: 1200, isElectionStorm: true };

/** Lets a deadline expire while this test is running, after `before`. */
async function expired(test: SlowTest, before?: (deadline: Deadline) => void): Promise<Deadline> {
  let expire: (() => void) | undefined;
  using _clock = useBudgetClock({
    nowMs: () => 0,
    after(_ms, callback) {
      expire = callback;
      return { [Symbol.dispose]: () => (expire = undefined) };
    },
  });
  using deadline = new Deadline(30, undefined);
  const { promise, resolve } = Promise.withResolvers<unknown>();
  using _reports = followSlowTests(() => setTimeout(resolve, 10));
  announceSlowTest(test);
  await promise;
  before?.(deadline);
  expire?.();
  return deadline;
}

describe('the deadline of a hunt', () => {
  it('names an election storm, which no finished test outweighs', async () => {
    const deadline = await expired({ ...slow, outage: storm });
    assert.ok(deadline.signal.aborted);
    const [first] = deadline.abandoned(50, 1).undecidedSeeds ?? [];
    assert.equal(first?.seed, 7);
    assert.match(first.reason, /after 40 s; .*election timer.*election storm: .* 1\s200 elections/);
  });

  it('leaves a hunt without a finished test inconclusive, and names the remedy', async () => {
    const deadline = await expired({ ...slow, virtualMs: undefined, purpose: 'trial' });
    const { undecidedSeeds } = deadline.abandoned(0, 1);
    assert.match(undecidedSeeds?.[0]?.reason ?? '', /--time-budget 80s.*a trial start/);
  });

  it('only notes a test that began late, but not one that took half of the time', async () => {
    const notes: string[] = [];
    assert.equal((await expired(slow)).abandoned(3, 1, (one) => notes.push(one)).undecided, 0);
    assert.match(notes.join(), /do not count/);
    assert.equal((await expired({ ...slow, realMs: 30_000 })).abandoned(3, 1).undecided, 1);
  });

  it('waits for a failure to be saved', async () => {
    const deadline = await expired(slow, (one) => one.onFinished(3, true));
    assert.equal(deadline.signal.aborted, false);
  });
});

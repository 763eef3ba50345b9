/** Rare failures of real clusters: raising their reproduction rate, and how often a replay runs. */

import assert from 'node:assert/strict';
import { describeRealReplay } from '#src/batch/hunt/repro/replay';
import { reproSchema } from '#src/batch/hunt/repro/repro';
import { defaultAttempts, missProbability } from '#src/batch/hunt/repro/reproduction-rate';
import { realCandidates } from '#src/batch/hunt/run-real';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { amplifications } from '#src/batch/hunt/shrink/amplify';
import { shrinkFailure } from '#src/batch/hunt/shrink/shrink-failure';
import { isSameFailure, verdictOf } from '#src/run/analyze/verdict';
import { buildSpec } from '#src/run/spec/build-spec';

const failure = { kind: 'failed', by: 'crash', name: 'panic', explanation: 'panic' };
const entry = (at, fault, target = 'leader') => ({ at, for: 100, fault, target });
const count = ({ schedule }, kind) => schedule.filter(({ fault }) => fault.kind === kind).length;

describe('amplifying a rare failure', () => {
  const schedule = [
    entry(500, 'partition'),
    entry(5000, 'pause'),
    entry(5500, 'kill'),
    entry(8000, 'clock'),
  ];
  const spec = buildSpec({ system: 'raft', nodes: 3, time: 9, schedule }, 1);
  const outcome = {
    verdict: failure,
    history: [],
    folder: '/nonexistent/run',
    evidence: { untilMs: 6000 },
  };

  function shrunk(fails, budgetMs = 600_000) {
    const run = async (test) =>
      fails(test) ? outcome : { ...outcome, verdict: { kind: 'passed' } };
    return shrinkFailure({ spec, outcome }, realCandidates(run, 3), { budgetMs });
  }

  it('repeats the last fault before the failure', async () => {
    const repro = reproSchema.parse(await shrunk((test) => count(test, 'kill') > 5));
    assert.deepEqual([repro.amplified, repro.again], [true, { runs: 3, failed: 3 }]);
    assert.equal(count(repro.spec, 'kill'), repro.spec.schedule.length);
  });

  it('repeats the recent faults together if the last one is not enough', async () => {
    const repro = await shrunk((test) => count(test, 'pause') > 5 && count(test, 'kill') > 5);
    assert.deepEqual(repro.again, { runs: 3, failed: 3 });
    assert.equal(count(repro.spec, 'partition') + count(repro.spec, 'clock'), 0);
  });

  it('counts a panic on several nodes as the same failure', () => {
    const logged = (line) => verdictOf({ 'log-pattern': { valid: false, reason: line } }, []);
    for (const line of ['panicked at node.rs:4', 'panicked at node.rs:4'.padStart(112, '.')]) {
      assert.ok(isSameFailure(logged(`${line}, and 2 more lines`), logged(line)));
      assert.ok(!isSameFailure(logged(line.replace('node', 'disk')), logged(line)));
    }
  });

  it('starts no test that is longer than the budget', async () => {
    const repro = await shrunk((test) => count(test, 'kill') > 5, 10_000);
    assert.deepEqual([repro.amplified, repro.again], [undefined, { runs: 3, failed: 0 }]);
  });

  it('targets the leader with a fault that hit it by chance', async () => {
    const request = { system: 'raft', world: 'sim', nodes: 1, time: 2, rate: 5 };
    const test = buildSpec({ ...request, schedule: [entry(1000, 'kill', 'n1')] }, 1);
    const [first] = amplifications({ spec: test, outcome: await runSimulated(test) });
    assert.deepEqual(new Set(first.schedule.map(({ target }) => target)), new Set(['leader']));
  });
});

describe('the attempts of a replay', () => {
  it('grow as the reproduction rate falls', () => {
    assert.deepEqual(
      [3, 2, 1, 0].map((failed) => defaultAttempts({ runs: 3, failed })),
      [3, 5, 12, 20],
    );
  });

  it('miss a bug with the probability that numerical integration gives', () => {
    const rates = Array.from({ length: 10_000 }, (_, i) => (i + 0.5) / 10_000);
    const mass = (passes) => rates.reduce((sum, p) => sum + p ** 2 * (1 - p) ** (3 + passes), 0);
    assert.ok(Math.abs(missProbability({ runs: 5, failed: 2 }, 4) - mass(4) / mass(0)) < 1e-6);
  });

  it('are reported with what their passes prove', () => {
    const text = describeRealReplay(
      { attempts: 1, failed: 0, passed: 1 },
      { failure, again: { runs: 3, failed: 0 } },
    );
    assert.match(text, /1 run would pass with a probability of about 80 %/);
  });
});

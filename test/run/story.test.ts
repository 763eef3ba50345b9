/** The headline, the evidence and the cursor of a report agree on the failure that was saved. */

import assert from 'node:assert/strict';
import { leaderFigures, roleEventsOf } from '#packages/core/metrics/leaderships';
import { failureMs } from '#reports/sequence/steps';
import { fromDifference } from '#reports/state/difference';
import { readReport } from '#src/run/analyze/render';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';
import { temporaryStore } from '../batch/agreement.ts';

describe('the report of a saved failure', () => {
  useWarmWorker();
  const store = temporaryStore();
  const fault = (at: number, kind: string) => ({ at, for: 100, fault: { kind }, target: 'all' });

  async function reported(by: string, mode: string, request: object) {
    const system = await loadSystemFile('test/run/fixtures/story/story.yaml');
    const test = { system, world: 'sim', systemOptions: { mode }, nodes: 2, clients: 2, rate: 40 };
    const spec = buildSpec({ ...test, time: 1.5, ...request }, 1);
    const { folder, results } = await runTest(spec, { store, core: 'some' });
    const data = await readReport(folder, results.failures.find((one) => one.by === by).signature);
    const { evidence } = data.results;
    const faults = evidence.steps
      .filter(({ kind }) => kind === 'fault')
      .map(({ timeMs }) => Math.round(timeMs));
    return {
      ...data.cause,
      ...evidence,
      faults,
      checkers: results.checkers,
      atMs: failureMs(evidence),
    };
  }

  it('leads with its invariant after an earlier anomaly, and knows the newest leader', async () => {
    const story = await reported('invariant', 'leads', { sim: { followsEvents: true } });
    assert.equal(story.checkers.linearizable.valid, false);
    assert.match(story.headline, /^Invariant violated: election-safety/);
    assert.equal(story.atMs, story.steps.findLast(({ kind }) => kind === 'protocol').timeMs);
    assert.match(story.under, /n1 was the leader.* n2 /);
  });

  it('blames no fault that the violation itself triggered', async () => {
    const schedule = [{ ...fault(300, 'power-loss'), on: { event: 'becomeLeader' } }];
    const story = await reported('invariant', 'leads', { schedule, sim: { followsEvents: true } });
    assert.match(story.under, /lose power/);
    assert.doesNotMatch(story.headline, /power loss/);
    assert.deepEqual(story.faults, []);
  });

  it('names one crashed node throughout, and its last restart', async () => {
    const schedule = [fault(100, 'kill'), fault(500, 'pause')];
    const { headline, seen, faults } = await reported('crash', 'panics', { schedule });
    assert.match(headline, /: n2 logged .*after a process kill and a process pause$/);
    assert.match(seen, /n2 has no log/);
    assert.deepEqual(faults, [100, 500]);
  });

  it('has every fault since a lost sentinel was last read', async () => {
    const schedule = [fault(300, 'kill'), fault(900, 'pause')];
    const { headline, seen, under, faults } = await reported('checker', 'plain', {
      nodes: 1,
      schedule,
    });
    assert.match(seen, /k9999999/);
    for (const text of [headline, under]) assert.match(text, /kill/);
    assert.deepEqual(faults, [300, 900]);
  });

  it('ends a leadership at a request for votes in a later term', () => {
    const lines = [
      ['becomeLeader', 1],
      ['becomeCandidate', 1],
      ['becomeCandidate', 2],
    ].map(([ev, term], i) =>
      JSON.stringify({ ev, ballot: String(term), timeNs: 1e6 * i, message: {} }),
    );
    assert.equal(leaderFigures(roleEventsOf('n1', lines), [], 9e6).leaderships[0].endMs, 2);
  });

  it('shows conflicting commands from where they differ', () => {
    const row = [
      'type=put key=k1 value=17',
      'type=put key=k1 value=18',
      'type=put key=k2 value=1',
      'no-op',
    ];
    assert.deepEqual(
      row.map((one) => fromDifference(one, row)),
      ['…value=17', '…value=18', '…key=k2 value=1', 'no-op'],
    );
    assert.equal(fromDifference(row[0], [row[0], '']), row[0]);
  });
});

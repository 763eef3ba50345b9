import assert from 'node:assert/strict';
import { checkEvents } from '#checkers/invariants/check-events';
import { logMonitor } from '#checkers/invariants/log-monitor';
import { eventLine, eventsOf, recordEffect, reportedKeys } from '#src/adapter/stepped/events';
import { withLoggedWitness } from '#src/run/analyze/evidence';
import { withSymptoms } from '#src/run/analyze/signature';
import { symptomsIn } from '#src/run/analyze/verdict';
import { EventList } from '#src/system-kind/events/event-list';
import { patternsOf } from '#src/system-kind/events/patterns';
import { EventRecorder } from '#src/system-kind/events/recorder';

const entry = (index: number, expected?: number) => ({ type: 'apply', index, value: '', expected });
const snapshot = (index: number, foreign = false) => ({ type: 'snapshot', index, foreign });
const restart = { type: 'restart' };

/** A real node reports its effects as lines. */
function check(effects: readonly object[], isReal = false) {
  const list = new EventList({ nowNs: () => 0, lateNs: () => 0, onEvent: () => undefined });
  const recorder = new EventRecorder({
    patterns: patternsOf(eventsOf()),
    reported: isReal ? [] : reportedKeys(eventsOf()),
    openTrace: (node, incarnation) => list.openTrace(node, incarnation),
  });
  for (const one of [restart, entry(1), entry(2), ...effects]) {
    const effect = Object({ ...one, node: 'n1' });
    if (one === restart) recorder.started('n1');
    else if (isReal) recorder.line('n1', eventLine(effect));
    else recordEffect(recorder, effect, eventLine(effect));
  }
  return checkEvents(
    list.all,
    logMonitor([], 0, () => 'none'),
    Infinity,
  );
}

describe('a wrong delivery to a state machine', () => {
  const cases = {
    'I21 no-gap (gap)': [entry(4, 3)],
    'I21 no-gap (repetition)': [entry(1, 3)],
    'I21 no-gap (repetition after a snapshot)': [snapshot(9), entry(3, 10)],
    'I21 no-gap (gap after a rollback)': [snapshot(1), entry(3, 2)],
    'I21 no-gap (gap after a restart)': [restart, entry(3, 1)],
    'I21 no-gap (repetition after a restart)': [restart, snapshot(1), entry(1, 2)],
    'I33 snapshot-whole (delivered)': [snapshot(0, true)],
    'I33 snapshot-whole (recovered)': [restart, snapshot(0, true)],
  };
  for (const [signature, effects] of Object.entries(cases)) {
    it(`has only the signature ${signature}, in both worlds`, () => {
      for (const isReal of [false, true])
        assert.deepEqual(
          check(effects, isReal).anomalies?.map((one) => one.signature),
          [signature],
        );
    });
  }

  it('is neither an expected index nor a gap that the node allows', () => {
    assert.equal(check([entry(3, 3), entry(7)]).valid, true);
  });

  it('cites what preceded it', () => {
    const [{ events }] = check([restart, snapshot(1), entry(3, 2)]).anomalies;
    assert.deepEqual(
      withLoggedWitness(Object({ list: [] }), events).list.map(({ text }) => text),
      ['restarted', 'recovered a snapshot of index 1', 'delivered index 3, but 2 was due'],
    );
  });

  it('explains a later stall', async () => {
    const verdict = await withSymptoms(
      { kind: 'failed', by: 'invariant', name: '', explanation: '' },
      Object({ history: [], logs: new Map() }),
      { invariants: check([entry(4, 3)]) },
      [Object({ rule: 'nodes-end-alike', reason: '', duringNs: [1, 2] })],
    );
    assert.equal(symptomsIn(verdict).length, 1);
  });
});

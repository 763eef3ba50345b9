/** The faults among the events of a report. */

import assert from 'node:assert/strict';
import { runEvents } from '#reports/kit/viewer/events/run-events';
import { numbered } from '#reports/kit/viewer/fault-words';

describe('the events of a run that a violation has ended', () => {
  it('include an unconfirmed fault, and no healing that did not happen', () => {
    const fault = (kind, startMs, endMs, outcome = 'installed') => ({
      kind,
      startMs,
      endMs,
      outcome: { kind: outcome },
    });
    const faults = [
      fault('kill', 10, 20),
      fault('partition', 30, 90),
      fault('pause', 50, 50, 'skipped'),
      { ...fault('membership', 90, 90, 'aborted'), begunMs: 40 },
    ];
    const events = runEvents(
      { operations: { count: 0 }, leaderships: [], durationMs: 90 },
      numbered(faults, { faultLooks: {}, faultWords: [] }),
    );
    assert.deepEqual(
      events.map(({ timeMs, text }) => [timeMs, text]),
      [
        [10, 'fault 1: kill'],
        [20, 'fault 1 is healed'],
        [30, 'fault 2: partition'],
        [40, 'fault 4: membership (unconfirmed)'],
      ],
    );
  });
});

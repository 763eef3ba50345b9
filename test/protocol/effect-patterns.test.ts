import assert from 'node:assert/strict';
import { anomalyOf } from '#checkers/invariants/explain';
import { eventsOf } from '#src/adapter/stepped/events';
import { patternsOf } from '#src/system-kind/events/patterns';

describe('the advice on two conflicting lines', () => {
  function explained(declared): string {
    const { event } = patternsOf(declared).find(({ key }) => key === 'leader');
    const events = ['n1', 'n2'].map((node) => ({
      ...event,
      node,
      timeNs: 0,
      line: 'event: led 1',
    }));
    return anomalyOf(
      { name: '', rule: {}, explanation: '', events },
      { context: [], disturbances: [], originNs: 0 },
    ).explanation;
  }

  it('is about patterns only if the user wrote them, whatever the lines look like', () => {
    assert.match(explained({ leader: /^event: led (?<term>\d+)/ }), /in each pattern/);
    assert.doesNotMatch(explained(eventsOf()), /pattern/);
  });
});

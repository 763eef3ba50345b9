import assert from 'node:assert/strict';
import { Activity } from '#src/run/programs/activity';

describe('the isolation of a final check', () => {
  it('excuses a message storm only while it lasts', () => {
    const [activity, history] = [new Activity(), []];
    const hasFaultAfter = (value) => {
      history.push({ process: 'nemesis', type: 'info', f: 'outage', node: 'n1', value });
      activity.follow(history);
      return activity.hasFault;
    };
    assert.deepEqual(['isolated', 'reconnected'].map(hasFaultAfter), [true, false]);
  });
});

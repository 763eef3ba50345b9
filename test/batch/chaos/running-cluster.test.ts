import assert from 'node:assert/strict';
import { chosenGroups } from '#src/batch/chaos/options';

describe('the campaign of a running cluster', () => {
  it('plans only the faults that need no control of its nodes', () => {
    const systemOptions = { url: 'redis://127.0.0.1:1' };
    const groups = chosenGroups('real', undefined, ['redis'], { systemOptions });
    assert.deepEqual(new Set(groups.flatMap(({ kinds }) => kinds)), new Set(['client-cut']));
  });
});

import assert from 'node:assert/strict';
import { looksIndependent } from '#packages/core/history/index';
import { history, type Sketch } from './support.ts';

const isDetected = (...ops: readonly Sketch[]) => looksIndependent(history(...ops));
const read: Sketch = { type: 'invoke', f: 'read', value: ['x', null] };
const write: Sketch = { type: 'invoke', f: 'write', process: 1, value: ['x', 1] };

describe('untagged independent-key tuples', () => {
  it('are detected from reads invoked with [key nil]', () => {
    assert.equal(isDetected(read, write), true);
    assert.equal(isDetected(read, { ...read, type: 'ok', value: ['x', 3] }), true);
    assert.equal(isDetected(read, { ...read, type: 'fail', value: null }), true);
    assert.equal(isDetected({ type: 'info', process: 'nemesis', value: 'kill' }, read), true);
  });

  it('are not detected in other histories', () => {
    assert.equal(isDetected(), false);
    assert.equal(isDetected(write), false);
    assert.equal(isDetected({ ...read, value: null }), false);
    assert.equal(isDetected({ ...read, value: ['x', 1] }), false);
    assert.equal(isDetected(read, { ...write, value: 1 }), false);
    assert.equal(isDetected({ ...read, key: 'x' }), false);
    assert.equal(
      isDetected({ type: 'invoke', f: 'cas', value: [1, 2] }, { ...read, value: null }),
      false,
    );
  });
});

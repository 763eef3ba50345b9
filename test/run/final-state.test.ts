import assert from 'node:assert/strict';
import { finalReadsIn } from '#src/run/recovery/requests/final-state';

/** `writes` are `[f, value, type]` on one key, whose final read returned `result`. */
function allowed(workload, writes, result, candidates, { mayBeStale = false, later = [] } = {}) {
  const pair = ([f, value, type = 'ok', returned = value], process) => [
    { f, key: 'k', process, type: 'invoke', value },
    { f, key: 'k', process, type, value: returned },
  ];
  const history = [
    ...writes.flatMap(pair),
    { f: 'phase', value: 'final', process: 'nemesis', type: 'info' },
    ...pair(['read', null, 'ok', result], 9),
  ].map((op, index) => ({ ...op, index, time: index }));
  const [read] = finalReadsIn(history, workload, mayBeStale, later);
  return candidates.filter((value) => read.allows(value));
}

describe('a repeated final read', () => {
  it('of a register differs only by a write that may still take effect', () => {
    const values = (more, options) =>
      allowed('register', [['write', 1], ['write', 2], ...more], 2, [null, 1, 2, 3], options);
    assert.deepEqual(values([['write', 3, 'fail']]), [2]);
    assert.deepEqual(values([['cas', [2, 3], 'info']]), [2, 3]);
    assert.deepEqual(values([['delete', null, 'info']]), [null, 2]);
    assert.deepEqual(values([], { mayBeStale: true }), [1, 2]);
    assert.deepEqual(values([], { later: [{ f: 'write', key: 'k', value: 1 }] }), [1, 2]);
    assert.deepEqual(values([], { later: [{ f: 'write', key: 'other', value: 1 }] }), [2]);
  });

  it('of a counter stays within its indeterminate adds', () => {
    assert.deepEqual(
      allowed(
        'counter',
        [
          ['add', 5],
          ['add', -2, 'info'],
        ],
        5,
        [0, 3, 5, 10],
      ),
      [3, 5],
    );
  });

  it('of a set keeps its elements, in any order', () => {
    const sets = (workload, ...more) =>
      allowed(
        workload,
        [['add', 1], ['add', 2], ...more],
        [1, 2],
        [[1], [2], [2, 1], [1, 2, 3]],
      ).join(' ');
    assert.equal(sets('set-full'), '2,1');
    assert.equal(sets('set-full', ['add', 3, 'info']), '2,1 1,2,3');
    assert.equal(sets('set', ['remove', 1, 'info']), '2 2,1');
  });
});

import assert from 'node:assert/strict';
import { brief, difference, parting } from '#checkers/lists';

const upTo = (length: number): number[] => Array.from({ length }, (_, i) => i);

describe('summaries of long lists', () => {
  it('show where two lists diverge', () => {
    const other = upTo(10_000).with(41, 7);
    assert.equal(
      parting(upTo(10_000), other, ['T1', 'T2']),
      'the first 41 elements are the same; then T1 has 41 where T2 has 7',
    );
    assert.match(parting(upTo(3), upTo(2), ['T1', 'T2']), /then T1 has 2 where T2 has its end$/);
    assert.match(parting([1], [2], ['T1', 'T2']), /^they differ from the start: T1 has 1/);
  });

  it('show missing and extra elements, ignoring order', () => {
    const held = upTo(2000);
    assert.equal(difference(held.toReversed(), held), undefined);
    assert.equal(
      difference([...held.filter((i) => i !== 5), 'x'], held),
      'it lacks 5, and has "x", which was not there',
    );
    assert.match(difference([], held) ?? '', /^it lacks 0, 1, 2, 3, 4 and 1995 more$/);
  });

  it('abbreviate to both ends and the length, including in nested values', () => {
    assert.equal(brief([['r', 'x', upTo(60)]]), '[["r","x",[0, 1, ... 59] (60 elements)]]');
    assert.equal(brief([['r', 'x', [1, null]]]), '[["r","x",[1,null]]]');
    assert.ok(brief('a'.repeat(1000)).length < 200);
  });
});

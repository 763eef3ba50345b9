import assert from 'node:assert/strict';
import { newMessageTest } from '#src/run/programs/new-messages';

const novelties = (...writes) => writes.map((one) => Buffer.from(one)).map(newMessageTest());

describe('the first message of a shape', () => {
  const append = (term, command) =>
    JSON.stringify({ type: 'Append', term, prevIndex: 9 * term, prevTerm: 1, commit: 0, command });

  it('has another type or flag, and not merely other numbers or another command', () => {
    const vote = (granted) => JSON.stringify({ type: 'Vote', term: 2, granted });
    assert.deepEqual(
      novelties(append(1, 'read'), append(1000, 'write'), vote(true), vote(false), vote(true)),
      [true, false, true, true, false],
    );
  });

  it('has another length in a binary format, unless both are long', () => {
    const writes = [[1, 0, 65], [2, 0, 7], [1, 0, 0, 0], Array(100).fill(1), Array(200).fill(1)];
    assert.deepEqual(novelties(...writes), [true, false, true, true, false]);
  });
});

import assert from 'node:assert/strict';
import { TraceHash } from '#src/sim/trace-hash';

const hashOf = (fill: (hash: TraceHash) => void): string => {
  const hash = new TraceHash();
  fill(hash);
  return hash.digest();
};

describe('the hash of a run', () => {
  it('is the same computed incrementally as over the whole JSON text', () => {
    for (const list of [[], [1], [{ f: 'read', value: 'ü€😀' }, undefined, [null]]]) {
      assert.equal(
        hashOf((hash) => hash.json(list)),
        hashOf((hash) => hash.text(JSON.stringify(list))),
      );
    }
  });
});

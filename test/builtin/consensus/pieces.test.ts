/** Splitting large values into bounded chunks, and reassembling them. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { BrokenInvariant } from '#packages/core/invariant';
import { Joiner, type Piece, piecesOf } from '#src/builtin/consensus/pieces';

const overTheWire = (piece: Piece): Piece => JSON.parse(JSON.stringify(piece));

function joined(pieces: Iterable<Piece>): unknown {
  const joiner = new Joiner();
  for (const piece of pieces) {
    assert.equal(joiner.isWhole, false);
    joiner.push(overTheWire(piece));
  }
  assert.equal(joiner.isWhole, true);
  return joiner.take();
}

describe('chunks of a large value', () => {
  it('round-trip any JSON value at any chunk size', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.integer({ min: 0, max: 200 }), (value, size) => {
        const expected = JSON.stringify(value);
        assert.equal(JSON.stringify(joined(piecesOf(value, size))), expected);
      }),
      { numRuns: 500 },
    );
  });

  it('keep a field named __proto__', () => {
    const text = '{"__proto__":{"a":[1,2,3]},"b":{"__proto__":1}}';
    for (const size of [0, 20, 1000])
      assert.equal(JSON.stringify(joined(piecesOf(JSON.parse(text), size))), text);
  });

  it('are bounded in size, and produced lazily', () => {
    const value = Array.from({ length: 5000 }, (_, n) => [`k${n}`, { list: [n, 'x'.repeat(90)] }]);
    const sizes = [...piecesOf(value, 1000)].map((piece) => JSON.stringify(piece).length);
    assert.ok(Math.max(...sizes) < 1300, `${Math.max(...sizes)}`);
    assert.ok(sizes.length < 800, `${sizes.length}`);
    let read = 0;
    const watched = new Proxy(value, {
      get: (target, key) => {
        if (typeof key === 'string' && /^\d/.test(key)) read += 1;
        return Reflect.get(target, key);
      },
    });
    piecesOf(watched, 1000).next();
    assert.ok(read < 50, `${read} elements were read for the first piece`);
  });

  it('are rejected if their sequence is malformed', () => {
    const wrong: readonly (readonly Piece[])[] = [
      [{ kind: 'close' }],
      [{ kind: 'items', items: [1] }],
      [
        { kind: 'open', as: 'object' },
        { kind: 'open', as: 'list' },
      ],
      [
        { kind: 'whole', value: 1 },
        { kind: 'whole', value: 2 },
      ],
      [{ kind: 'other' } as unknown as Piece],
    ];
    for (const pieces of wrong) {
      const joiner = new Joiner();
      assert.throws(() => {
        for (const piece of pieces) joiner.push(piece);
      }, BrokenInvariant);
    }
    const cut = new Joiner();
    cut.push({ kind: 'open', as: 'list' });
    assert.throws(() => cut.take(), BrokenInvariant);
  });
});

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { canonical } from '../../src/canonical.ts';
import { StructuralIds } from '../../src/search/numbers.ts';

const noDeadline = (): void => {};

/** A small alphabet, so that equal and nearly equal values are common. */
const values = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: 'small', maxDepth: 3 },
    fc.constantFrom(0, 1, '', 'a', '1', null, undefined, true, 1n),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom('a', 'b', '1'), tie('value'), {
      maxKeys: 3,
      noNullPrototype: true,
    }),
    fc.array(tie('value'), { maxLength: 2 }).map((elements) => new Set(elements)),
  ),
})).value;

describe('structural ids', () => {
  it('are equal only for equal values', async () => {
    const ids = new StructuralIds(noDeadline, 8);
    const known = new Map<number, string>();
    await fc.assert(
      fc.property(values, (value) => {
        const text = canonical(value);
        const number = ids.of(value);
        assert.equal(known.get(number) ?? text, text);
        known.set(number, text);
      }),
      { numRuns: 20_000 },
    );
    assert.ok(known.size > 1000, `${known.size}`);
  });

  it('are equal for copies', async () => {
    await fc.assert(
      fc.property(values, (value) => {
        const ids = new StructuralIds(noDeadline, 8);
        ids.of('something else');
        assert.equal(ids.of(value), ids.of(structuredClone(value)));
      }),
    );
  });

  it('differ if a symbol-keyed field differs', () => {
    const ids = new StructuralIds(noDeadline, 8);
    const field = Symbol('field');
    assert.notEqual(ids.of({ [field]: 1 }), ids.of({ [field]: 2 }));
    assert.notEqual(ids.of({ [field]: 1 }), ids.of({}));
  });

  it('poll the deadline within one large value', () => {
    let polls = 0;
    const ids = new StructuralIds(() => {
      polls += 1;
    }, 8);
    ids.of(Array.from({ length: 100_000 }, (_, i) => i));
    assert.ok(polls >= 10, `${polls} polls`);
  });
});

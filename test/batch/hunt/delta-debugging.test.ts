import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { leaveOutChunks } from '#src/batch/hunt/shrink/delta-debugging';

describe('delta debugging', () => {
  it('keeps the required elements in order, and little else', async () => {
    const needed = fc.uniqueArray(fc.integer({ min: 0, max: 199 }), { maxLength: 4 });
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 200 }), needed, async (length, some) => {
        const list = Array.from({ length }, (_, i) => i);
        const needs = some.filter((i) => i < length);
        const works = (kept: readonly number[]) =>
          Promise.resolve(needs.every((i) => kept.includes(i)));
        const kept = await leaveOutChunks(list, works);
        assert.ok(await works(kept));
        assert.deepEqual(
          kept,
          list.filter((i) => kept.includes(i)),
        );
        // Fewer than two of the smallest chunks can remain on each side of a required element.
        const most = needs.length * 4 * Math.max(1, Math.floor(length / 16));
        assert.ok(kept.length <= most, `${kept.length} of ${length} left for ${needs.length}`);
      }),
    );
  });

  it('isolates one element of 1000 in fewer than 50 attempts', async () => {
    let tries = 0;
    const list = Array.from({ length: 1000 }, (_, i) => i);
    await leaveOutChunks(list, (kept) => {
      tries += 1;
      return Promise.resolve(kept.includes(700));
    });
    assert.ok(tries < 50, `${tries} tries`);
  });
});

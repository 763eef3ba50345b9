import assert from 'node:assert/strict';
import { Draws } from '#src/sim/runtime/kernel/draws';

/** The random numbers generated at these times, in ms. */
function drawnAt(times: number[], key = 1, course = 0) {
  const draws = new Draws(key);
  return times.map((ms) => draws.next({ nowNs: () => ms * 1e6, course }));
}

describe('the random numbers of a simulated program', () => {
  it('do not change when earlier ones are removed', () => {
    assert.deepEqual(drawnAt([1, 2, 30, 500, 500, 900]).slice(3), drawnAt([500, 500, 900]));
  });

  it('differ by time, position, key and interleaving (course)', () => {
    const times = Array.from({ length: 1000 }, (_, i) => Math.floor(i / 4));
    const all = [...drawnAt(times), ...drawnAt(times, 77_777), ...drawnAt(times, 1, 12_345)];
    assert.equal(new Set(all).size, 3000);
  });
});

/** The arithmetic of clocks in whole nanoseconds. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import {
  atRate,
  fixedRate,
  isTrueClock,
  jumpedBy,
  type LinearClock,
  rateOf,
  readingAt,
  trueClock,
  unitRate,
} from '#packages/process-clock/line';
import {
  clocksOffset,
  decodeState,
  encodeClocks,
  encodeState,
  nextSequence,
} from '#packages/process-clock/state';

const day = 86_400_000_000_000;
const rates = fc.double({ min: 0.01, max: 100, noNaN: true }).map(fixedRate);
const offsets = fc.bigInt({ min: BigInt(-day), max: BigInt(day) });
/** From 1970 to beyond 2100. */
const times = fc.bigInt({ min: 0n, max: 5_000_000_000_000_000_000n });
const lines = fc
  .tuple(times, times, rates, rates)
  .map(
    ([sinceNs, shownNs, rateBefore, rate]): LinearClock => ({ sinceNs, shownNs, rateBefore, rate }),
  );

type Change =
  | { readonly kind: 'wait'; readonly ns: bigint }
  | { readonly kind: 'jump'; readonly ns: bigint }
  | { readonly kind: 'rate'; readonly rate: bigint };

const changes = fc.array(
  fc.oneof(
    fc.bigInt({ min: 0n, max: BigInt(day) }).map((ns): Change => ({ kind: 'wait', ns })),
    offsets.map((ns): Change => ({ kind: 'jump', ns })),
    rates.map((rate): Change => ({ kind: 'rate', rate })),
  ),
  { maxLength: 20 },
);

describe('piecewise linear clocks', () => {
  it('agree with a reference clock that is advanced step by step', async () => {
    await fc.assert(
      fc.property(times, changes, (startNs, all) => {
        let [nowNs, line, shown, rate] = [startNs, trueClock, startNs, unitRate];
        for (const change of all) {
          if (change.kind === 'wait') {
            nowNs += change.ns;
            shown += (change.ns * rate) >> 32n;
          } else if (change.kind === 'jump') {
            line = jumpedBy(line, change.ns);
            shown += change.ns;
          } else {
            line = atRate(line, nowNs, change.rate);
            rate = change.rate;
          }
        }
        // Each wait may have been rounded down once.
        const off = readingAt(line, nowNs) - shown;
        assert.ok(off >= -1n && off <= BigInt(all.length), `${off} ns`);
        assert.equal(line.rate, rate);
      }),
    );
  });

  it('are continuous at a rate change', async () => {
    await fc.assert(
      fc.property(lines, times, rates, (line, fromNs, rate) => {
        const changed = atRate(line, fromNs, rate);
        // biome-ignore lint/complexity/useMathMinMax: `Math.max` throws on a bigint
        const at = fromNs > line.sinceNs ? fromNs : line.sinceNs;
        assert.equal(readingAt(changed, at), readingAt(line, at));
        if (rate === line.rate) return;
        for (const before of [1n, 1_000n, 5_000_000n]) {
          if (at - before < line.sinceNs) continue;
          const off = readingAt(changed, at - before) - readingAt(line, at - before);
          assert.ok(off >= -1n && off <= 1n, `${off} ns at ${before} ns before`);
        }
      }),
    );
  });

  it('are monotonic', async () => {
    await fc.assert(
      fc.property(lines, times, fc.bigInt({ min: 0n, max: BigInt(day) }), (line, ns, more) => {
        assert.ok(readingAt(line, ns + more) >= readingAt(line, ns));
      }),
    );
  });

  it('equal real time after a jump is reverted, but not at another rate', async () => {
    await fc.assert(
      fc.property(offsets, rates, times, (ns, rate, at) => {
        assert.equal(isTrueClock(jumpedBy(jumpedBy(trueClock, ns), -ns)), true);
        assert.equal(isTrueClock(jumpedBy(trueClock, ns)), ns === 0n);
        assert.equal(isTrueClock(atRate(trueClock, at, rate)), rate === unitRate);
      }),
    );
  });

  it('round rates to the nearest fixed-point value', async () => {
    await fc.assert(
      fc.property(fc.double({ min: 0.01, max: 100, noNaN: true }), (rate) => {
        const line = { ...trueClock, rate: fixedRate(rate) };
        assert.ok(Math.abs(rateOf(line) - rate) <= 2 ** -33);
      }),
    );
    for (const rate of [0, -1, Number.NaN, Number.POSITIVE_INFINITY]) {
      assert.throws(() => fixedRate(rate), { name: 'RangeError' }, String(rate));
    }
  });
});

describe('the clock state shared with a process', () => {
  it('round-trips, and an update is invisible until the sequence number changes', async () => {
    await fc.assert(
      fc.property(lines, lines, lines, fc.nat({ max: 700 }), (wall, monotonic, next, count) => {
        const bytes = encodeState({ wall, monotonic });
        assert.deepEqual(decodeState(bytes), { sequence: 0, lines: { wall, monotonic } });
        let sequence = 0;
        for (let i = 0; i < count; i += 1) {
          const before = decodeState(bytes);
          sequence = nextSequence(sequence);
          const lines = { wall: next, monotonic: { ...next, shownNs: BigInt(i) } };
          encodeClocks(lines).copy(bytes, clocksOffset(sequence));
          assert.deepEqual(decodeState(bytes), before);
          bytes.writeUInt8(sequence, 0);
          assert.deepEqual(decodeState(bytes), { sequence, lines });
        }
      }),
      { numRuns: 20 },
    );
  });
});

/** Virtual time: event order, promises and termination. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { nodeTurns } from '#src/sim/node-turns';
import { EventQueue } from '#src/sim/queue';
import { SimTimeline } from '#src/sim/timeline';

/** A number pushes an event with that delay, and null pops. Long enough to make the queue grow. */
const pushesAndPops = fc.array(fc.option(fc.nat({ max: 20 }), { freq: 3 }), {
  maxLength: 500,
  size: 'max',
});

describe('sim: time', () => {
  it('the queue pops in time order, FIFO among ties', async () => {
    await fc.assert(
      fc.property(pushesAndPops, (steps) => {
        const queue = new EventQueue();
        const naive: { at: number; n: number }[] = [];
        let now = 0;
        steps.forEach((after, n) => {
          if (after !== null) {
            queue.push(now + after, { fire: () => n });
            naive.push({ at: now + after, n });
            return;
          }
          naive.sort((a, b) => a.at - b.at || a.n - b.n);
          const first = naive.shift();
          if (first === undefined) return;
          now = queue.nextNs;
          assert.equal(now, first.at);
          assert.equal(queue.pop().fire(), first.n);
        });
        assert.equal(queue.size, naive.length);
      }),
    );
  });

  it('drains microtasks before advancing time', async () => {
    const timeline = new SimTimeline(nodeTurns);
    const seen: string[] = [];
    const never = new AbortController().signal;
    const walk = async (name: string, ms: number): Promise<void> => {
      await timeline.sleepUntil(ms * 1e6, never);
      for (let i = 0; i < 20; i += 1) await Promise.resolve();
      seen.push(`${name} at ${timeline.nowNs() / 1e6}`);
    };
    await timeline.until(Promise.all([walk('b', 2), walk('a', 1), walk('c', 2)]));
    assert.deepEqual(seen, ['a at 1', 'b at 2', 'c at 2']);
  });

  it('skips draining microtasks if a callback returns false', async () => {
    for (const [returned, resumesAt] of [
      [undefined, 1],
      [true, 1],
      [false, 2],
    ] as const) {
      const timeline = new SimTimeline(nodeTurns);
      const { promise, resolve } = Promise.withResolvers<void>();
      timeline.at(1, () => {
        resolve();
        return returned;
      });
      timeline.at(2, () => undefined);
      assert.equal(await timeline.until(promise.then(() => timeline.nowNs())), resumesAt);
    }
  });

  it('an aborted sleep resolves immediately, and a cancelled timer never fires', async () => {
    const timeline = new SimTimeline(nodeTurns);
    const abort = new AbortController();
    timeline.at(5e6, () => abort.abort());
    timeline.at(7e6, () => assert.fail('it was cancelled')).cancel();
    await timeline.until(timeline.sleepUntil(1e12, abort.signal));
    assert.equal(timeline.nowNs(), 5e6);
  });

  it('distinguishes an event flood from a released backlog', async () => {
    const { signal } = new AbortController();
    const ends = async (burst: number): Promise<'flood' | 'calm'> => {
      const timeline = new SimTimeline(nodeTurns);
      const flood = Promise.withResolvers<'flood'>();
      timeline.limitEvents({ count: 100, withinNs: 1e6, reached: () => flood.resolve('flood') });
      for (let i = 1; i <= 1000; i += 1) timeline.at(i * 1e5, () => undefined);
      for (let i = 0; i < burst; i += 1) timeline.at(1e8 + i, () => undefined);
      const calm = timeline.sleepUntil(2e8, signal).then(() => 'calm' as const);
      return timeline.until(Promise.race([flood.promise, calm]));
    };
    assert.equal(await ends(900), 'calm');
    assert.equal(await ends(5000), 'flood');
  });

  it('reports deadlock and timeout, and propagates exceptions', async () => {
    const timeline = new SimTimeline(nodeTurns);
    await assert.rejects(
      timeline.until(new Promise(() => undefined)),
      /nothing is left to happen at 0 ns/,
    );
    const tick = { fire: (): void => timeline.push(timeline.nowNs() + 1e6, tick) };
    tick.fire();
    await assert.rejects(
      timeline.until(new Promise(() => undefined), 5e6),
      /not over at 5000000 ns/,
    );
    timeline.push(0, {
      fire: () => {
        throw new Error('broken');
      },
    });
    await assert.rejects(timeline.until(new Promise(() => undefined)), /broken/);
  });
});

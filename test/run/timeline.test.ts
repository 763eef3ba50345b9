import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { RealTimeline } from '#src/run/interpreter/real-timeline';
import { WakeQueue } from '#src/run/interpreter/wake-queue';
import type { Wake } from '#src/system-kind/timeline';
import { VirtualTimeline } from './virtual-timeline.ts';

describe('timers', () => {
  it('fire in time order, FIFO among ties, unless cancelled', async () => {
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(20), fc.boolean()), { maxLength: 60 }), (timers) => {
        const queue = new WakeQueue();
        const got: number[] = [];
        const wakes = timers.map(([atNs], i) => queue.add(atNs, () => got.push(i)));
        timers.forEach(([, cancelled], i) => {
          if (cancelled) wakes[i]?.cancel();
        });
        const expected = timers
          .map(([atNs, cancelled], i) => ({ atNs, cancelled, i }))
          .filter((one) => !one.cancelled)
          .toSorted((a, b) => a.atNs - b.atNs || a.i - b.i);
        assert.equal(queue.soonestNs, expected[0]?.atNs);
        for (let run = queue.takeDue(20); run; run = queue.takeDue(20)) run();
        assert.deepEqual(
          got,
          expected.map((one) => one.i),
        );
      }),
    );
  });

  it('never fire early, and cancelling a fired one is harmless', () => {
    const queue = new WakeQueue();
    const wake = queue.add(10, () => undefined);
    queue.add(11, () => undefined);
    assert.equal(queue.takeDue(9), undefined);
    assert.ok(queue.takeDue(10));
    wake.cancel();
    assert.equal(queue.soonestNs, 11);
  });
});

describe('virtual time', () => {
  it('advances to the next timer only after microtasks have drained', async () => {
    const timeline = new VirtualTimeline();
    const seen: string[] = [];
    const say = (what: string): void => void seen.push(`${what} ${timeline.nowNs()}`);
    const { promise, resolve } = Promise.withResolvers<string>();
    timeline.at(50, () => resolve('end'));
    timeline.at(20, () => {
      say('b');
      void Promise.resolve()
        .then(() => Promise.resolve())
        .then(() => say('after b'));
    });
    timeline.at(20, () => say('c'));
    timeline.at(10, () => {
      say('a');
      timeline.soon(() => say('soon'));
      timeline.at(5, () => say('overdue'));
    });
    assert.equal(await timeline.runUntil(promise), 'end');
    assert.deepEqual(seen, ['a 10', 'soon 10', 'overdue 10', 'b 20', 'after b 20', 'c 20']);
    assert.equal(timeline.nowNs(), 50);
  });

  it('reports deadlock and propagates errors', async () => {
    const timeline = new VirtualTimeline();
    await assert.rejects(
      timeline.runUntil(new Promise(() => undefined)),
      /nothing is left to happen at 0 ns/,
    );
    await assert.rejects(timeline.runUntil(Promise.reject(new Error('no'))), /^Error: no$/);
  });
});

describe('real time', () => {
  it('fires timers in order, never early and never after cancellation', async () => {
    using timeline = new RealTimeline();
    const woken: { i: number; dueNs: number; atNs: number }[] = [];
    const startNs = timeline.nowNs();
    const wakes: Wake[] = [];
    await new Promise<void>((resolve) => {
      for (let i = 0; i < 40; i += 1) {
        const dueNs = startNs + ((i * 7919) % 40) * 700_000;
        wakes.push(timeline.at(dueNs, () => woken.push({ i, dueNs, atNs: timeline.nowNs() })));
      }
      for (let i = 0; i < 40; i += 4) wakes[i]?.cancel();
      timeline.at(startNs + 40e6, resolve);
    });
    assert.equal(woken.length, 30);
    for (const { atNs, dueNs } of woken) assert.ok(atNs >= dueNs);
    assert.deepEqual(
      woken,
      woken.toSorted((a, b) => a.dueNs - b.dueNs),
    );
    assert.ok(woken.every(({ i }) => i % 4 !== 0));
  });

  it('never runs a callback synchronously', async () => {
    using timeline = new RealTimeline();
    let inside = true;
    await new Promise<void>((resolve) => {
      timeline.at(0, () => {
        assert.equal(inside, false);
        resolve();
      });
      inside = false;
    });
    const before = timeline.nowNs();
    await new Promise<void>((resolve) => timeline.soon(resolve));
    assert.ok(timeline.nowNs() >= before);
  });

  it('fires no timer after disposal', async () => {
    const timeline = new RealTimeline();
    timeline.at(timeline.nowNs() + 2e6, () => assert.fail('woken'));
    timeline[Symbol.dispose]();
    await new Promise((resolve) => setTimeout(resolve, 10));
  });
});

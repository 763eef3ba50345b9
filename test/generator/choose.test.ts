import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import {
  anyOf,
  delay,
  flipFlop,
  limit,
  mix,
  onThreads,
  perfect,
  phases,
  shortestAny,
  simulate,
  untilOk,
} from '#packages/core/generator/index';
import type { Operation } from '#packages/core/history/operation';
import { alwaysPending, forever, fs, invoked, timesMs } from './support.ts';

const fraction = (all: readonly string[], f: string): number =>
  all.filter((one) => one === f).length / all.length;

describe('mix', () => {
  it('chooses uniformly, so a generator listed twice has double weight', () => {
    const all = fs(invoked(mix(forever('r'), forever('w'), forever('w')), { operationsMax: 6000 }));
    assert.ok(Math.abs(fraction(all, 'r') - 1 / 3) < 0.05);
    assert.ok(Math.abs(fraction(all, 'w') - 2 / 3) < 0.05);
  });

  it('is not blocked by a pending generator in any position', () => {
    for (const parts of [
      [alwaysPending(), limit(50, forever('r'))],
      [limit(50, forever('r')), alwaysPending()],
      [alwaysPending(), limit(50, forever('r')), alwaysPending()],
    ]) {
      const run = simulate(shortestAny(mix(...parts), delay(1000, [{ f: 'x' }, { f: 'end' }])), {
        concurrency: 3,
      });
      assert.equal(fs(run.invocations).filter((f) => f === 'r').length, 50);
    }
  });

  it('forwards events to its generators', () => {
    const received: Operation[] = [];
    const source = limit(10, mix(alwaysPending(received), forever('r')));
    assert.equal(received.length, 0);
    const run = simulate(source);
    assert.equal(run.invocations.length, 10);
    // The last completions arrive after the generator is exhausted.
    assert.ok(received.length >= 10);
    assert.ok(received.some((event) => event.type === 'ok'));
  });

  it('forwards a success to a nested untilOk', () => {
    const run = simulate(mix(untilOk(forever('a')), limit(20, forever('b'))), { concurrency: 1 });
    assert.equal(fs(run.invocations).filter((f) => f === 'a').length, 1);
    assert.equal(fs(run.invocations).filter((f) => f === 'b').length, 20);
  });

  it('emits every operation of every generator', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.nat(30), { minLength: 1, maxLength: 6 }),
        fc.integer(),
        (counts, seed) => {
          const source = mix(...counts.map((count, i) => limit(count, forever(`f${i}`))));
          const all = fs(invoked(source, { seed }));
          counts.forEach((count, i) => {
            assert.equal(all.filter((f) => f === `f${i}`).length, count);
          });
        },
      ),
      { numRuns: 50 },
    );
  });

  it('keeps its choice when polled again', () => {
    // Choosing again on each poll would starve the slow generator.
    const all = fs(
      invoked(mix(delay(10, forever('slow')), forever('fast')), {
        operationsMax: 1000,
        answer: perfect(1),
      }),
    );
    assert.ok(Math.abs(fraction(all, 'slow') - 0.5) < 0.06, `${fraction(all, 'slow')}`);
  });

  it('is empty without generators', () => {
    assert.deepEqual(invoked(mix()), []);
  });
});

describe('anyOf', () => {
  it('emits the earliest operation', () => {
    const source = anyOf(delay(10, limit(3, forever('slow'))), delay(4, limit(5, forever('fast'))));
    const seen = invoked(source).map(({ operation }) => `${operation.f} ${operation.time / 1e6}`);
    assert.deepEqual(seen.toSorted(), [
      'fast 0',
      'fast 12',
      'fast 16',
      'fast 4',
      'fast 8',
      'slow 0',
      'slow 10',
      'slow 20',
    ]);
  });

  it('breaks ties uniformly', () => {
    const all = fs(
      invoked(anyOf(forever('a'), forever('b'), forever('c')), { operationsMax: 6000 }),
    );
    for (const f of ['a', 'b', 'c']) assert.ok(Math.abs(fraction(all, f) - 1 / 3) < 0.04);
  });

  it('ends with its last generator, shortestAny with its first', () => {
    const parts = [limit(3, forever('a')), limit(50, forever('b'))] as const;
    assert.equal(invoked(anyOf(...parts)).length, 53);
    const short = fs(invoked(shortestAny(...parts)));
    assert.equal(short.filter((f) => f === 'a').length, 3);
    assert.ok(short.length < 50);
  });

  it('forwards every event to every generator', () => {
    const received: Operation[] = [];
    simulate(anyOf(alwaysPending(received), phases(limit(4, forever('a')), { f: 'b' })), {
      operationsMax: 5,
    });
    assert.deepEqual(
      received.map((event) => event.type),
      [...Array(4).fill('invoke'), ...Array(4).fill('ok'), 'invoke', 'ok'],
    );
  });
});

describe('flipFlop', () => {
  it('alternates until either generator is exhausted', () => {
    assert.deepEqual(fs(invoked(flipFlop(forever('a'), limit(2, forever('b'))))), [
      'a',
      'b',
      'a',
      'b',
      'a',
    ]);
    assert.deepEqual(fs(invoked(flipFlop(limit(2, forever('a')), forever('b')))), [
      'a',
      'b',
      'a',
      'b',
    ]);
  });

  it('waits for a pending generator instead of skipping it', () => {
    const thread0 = onThreads({ name: 'thread 0', choose: () => [0] }, forever('a'));
    const run = invoked(limit(6, flipFlop(thread0, forever('b'))), { concurrency: 3 });
    assert.deepEqual(fs(run), ['a', 'b', 'a', 'b', 'a', 'b']);
    assert.deepEqual(timesMs(run), [0, 0, 10, 10, 20, 20]);
  });

  it('forwards events to both generators', () => {
    // untilOk ends only if it receives events.
    const run = simulate(flipFlop(untilOk(forever('a')), forever('b')), { concurrency: 1 });
    assert.deepEqual(fs(run.invocations), ['a', 'b']);
    assert.equal(run.ended, 'exhausted');
  });
});

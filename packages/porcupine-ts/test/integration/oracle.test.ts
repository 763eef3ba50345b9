/**
 * Differential tests of `check` against a brute-force oracle. `npm run test:oracle` is the long
 * version.
 */

import assert from 'node:assert/strict';
import { mutex, queue } from '../../src/index.ts';
import { specification } from '../oracle/brute-force.ts';
import { campaign, mustAgree, shrunk } from '../oracle/campaign.ts';
import { generate, small } from '../oracle/generate.ts';
import { againstDefinition, fastAgainstSearch } from '../oracle/judge.ts';
import { random, seedOf } from '../oracle/random.ts';
import { fastSubjects, knownSubjects, subjects, walkSubjects } from '../oracle/subjects.ts';

/** DISSENT_FUZZ multiplies the number of histories. */
const factor = Number(process.env['DISSENT_FUZZ'] ?? 1);
const runsPerModel = 10_000 * factor;
const fastRuns = 2000 * factor;
const seed = Number(process.env['DISSENT_SEED'] ?? 1);

/** Subject names grouped by model: `set` and `set that grows` are one family. */
const families = Map.groupBy(subjects.keys(), (name) => name.split(/,| with| that| by| down/)[0]);

describe('check agrees with brute force on small random histories', function () {
  // These tests are synchronous: a timeout could not interrupt them, only fail on a slow machine.
  this.timeout(0);

  for (const [family, names] of families) {
    it(`of a ${family}`, () => {
      const to = Math.ceil(runsPerModel / names.length);
      for (const subject of names) {
        const { ok, illegal } = mustAgree({ kind: 'definition', subject, seed, from: 0, to });
        // Both verdicts must be common, or the test tests little.
        assert.ok(Math.min(ok, illegal) > to / 8, `${subject}: ${ok} ok, ${illegal} illegal`);
      }
    });
  }
});

describe('the fast paths agree with the general search', function () {
  this.timeout(0);

  for (const subject of fastSubjects) {
    it(`on a ${subject}`, () => {
      const { ok, illegal } = mustAgree({ kind: 'fast', subject, seed, from: 0, to: fastRuns });
      assert.ok(Math.min(ok, illegal) > fastRuns / 10, `${ok} ok, ${illegal} illegal`);
    });
  }

  // With several deltas, the fast path only rejects.
  for (const subject of ['counter', 'counter that grows', 'counter that falls']) {
    it(`on the bounds of a ${subject}`, () => {
      const { illegal } = mustAgree({ kind: 'fast', subject, seed, from: 0, to: fastRuns / 10 });
      assert.ok(illegal > fastRuns / 200, `${illegal} illegal`);
    });
  }

  it('on an indeterminate dequeue that is too late for the first of two empty ones', () => {
    const input = { kind: 'dequeue' };
    const at = (call, more) => ({ kind: 'completed', call, return: call + 1, ...more });
    const history = [
      at(0, { input: { kind: 'enqueue', value: 1 } }),
      at(2, { input, output: { kind: 'empty' } }),
      { kind: 'unknown', input, call: 4 },
      at(5, { input, output: { kind: 'empty' } }),
    ];
    assert.deepEqual(fastAgainstSearch({ model: queue() }, history), ['illegal']);
  });
});

describe('the register beam agrees with the general search', function () {
  this.timeout(0);

  for (const subject of walkSubjects) {
    it(`on ${subject}`, () => {
      const what = { kind: 'walk', subject, seed, from: 0, to: fastRuns } as const;
      const { ok, illegal, unsuited } = mustAgree(what);
      assert.ok(Math.min(ok, illegal) > fastRuns / 10, `${ok} ok, ${illegal} illegal`);
      // The beam is incomplete, but misses only about 1 in 10 000 witnesses at this size.
      assert.ok(unsuited * 1000 <= ok, `${unsuited} missed, ${ok} found`);
    });
  }
});

describe('the field and subset-sum searches agree with brute force on many indeterminate operations', function () {
  this.timeout(0);

  for (const subject of knownSubjects) {
    it(`of a ${subject}`, () => {
      const what = { kind: 'known', subject, seed, from: 0, to: fastRuns } as const;
      const { ok, illegal } = mustAgree(what);
      assert.ok(Math.min(ok, illegal) > fastRuns / 10, `${ok} ok, ${illegal} illegal`);
    });
  }
});

const acquire = (call: number) => ({
  kind: 'completed' as const,
  input: { kind: 'acquire' as const },
  output: undefined,
  call,
  return: call + 1,
});

const nobody = { input: acquire(0).input, answer: undefined };
const lock = mutex();
const about = {
  name: 'a lock',
  whole: specification(lock),
  input: () => nobody.input,
  answer: () => nobody.answer,
  anyAnswer: () => nobody.answer,
};

describe('the differential harness', () => {
  it('detects a wrong verdict', () => {
    const model = { init: () => false, step: () => false };
    assert.throws(
      () => againstDefinition({ ...about, model }, [acquire(0), acquire(2)]),
      /ok, by definition illegal/,
    );
  });

  it('detects a wrong fast path', () => {
    const shape = {
      kind: 'toggle' as const,
      initial: false,
      view: () => ({ kind: 'flip' as const, to: true }),
    };
    const model = { init: () => 0, step: (held: number) => held + 1, shape };
    assert.throws(
      () => fastAgainstSearch({ ...about, model }, [acquire(0), acquire(2)]),
      /illegal without search, ok with/,
    );
  });

  it('shrinks a disagreement to a minimal history', () => {
    const judge = (history: readonly { readonly call: number }[]) => {
      if (history.filter(({ call }) => call > 3).length > 1) throw new Error('two late ones');
      return [];
    };
    const smallest = shrunk(judge, [0, 5, 1, 9, 7].map(acquire));
    assert.deepEqual(
      smallest.map(({ call }) => call),
      [9, 7],
    );
  });

  it('makes the same histories from the same seed', () => {
    const of = (seed: number): string =>
      subjects.get('queue')?.((subject) => {
        const rng = random(seedOf(seed, 0));
        return JSON.stringify(Array.from({ length: 9 }, () => generate(subject, rng, small(rng))));
      }) ?? '';
    assert.equal(of(5), of(5));
    assert.notEqual(of(5), of(6));
  });

  it('rejects an unknown subject', () => {
    const what = { kind: 'fast' as const, subject: 'deque', seed: 5, from: 0, to: 1 };
    assert.throws(() => campaign(what), /Allowed: register/);
  });
});

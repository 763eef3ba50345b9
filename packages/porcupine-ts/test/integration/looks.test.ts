/**
 * Bounds the work between two polls of the deadline. Counts calls, because times are unreliable on
 * a busy machine.
 */

import assert from 'node:assert/strict';
import { casRegister, check, type Model, type Operation } from '../../src/index.ts';
import { large } from '../oracle/large.ts';
import { random } from '../oracle/random.ts';
import { registerHistory } from '../support/generated.ts';

type AnyModel = Model<unknown, unknown, unknown>;

const operations = 20_000;
/** A poll takes under 1 µs, and a model call usually under 10 µs. */
const mostCalls = 25_000;
/** Loop iterations without model calls are cheaper. */
const iterationsPerPoll = 10_000;

/** Wraps a model, and calls `onCall` on every call to it. */
function instrumented<Value extends object>(model: Value, onCall: () => void): Value {
  return new Proxy(model, {
    get(target, name): unknown {
      const value: unknown = Reflect.get(target, name);
      if (typeof value === 'object' && value !== null && name === 'shape') {
        return instrumented(value, onCall);
      }
      if (typeof value !== 'function') return value;
      return (...args: readonly unknown[]): unknown => {
        onCall();
        return Reflect.apply(value, target, args);
      };
    },
  });
}

interface Counts {
  readonly verdict: string;
  readonly polls: number;
  /** The most model calls between two polls, and the calls after the poll that aborted. */
  readonly mostCalls: number;
  readonly callsAfterStop: number;
}

/** Checks with a signal that counts polls, and aborts from poll `stopAt` on. */
function counted(
  model: AnyModel,
  history: readonly Operation<unknown, unknown>[],
  stopAt = Infinity,
): Counts {
  let [polls, calls, most] = [0, 0, 0];
  const signal = {
    get aborted() {
      polls += 1;
      // After an abort, the checker polls again to find the reason.
      if (polls <= stopAt) {
        most = Math.max(most, calls);
        calls = 0;
      }
      return polls >= stopAt;
    },
  };
  const onCall = (): void => {
    calls += 1;
  };
  const { verdict } = check(instrumented(model, onCall), history, { signal });
  return { verdict, polls, mostCalls: Math.max(most, calls), callsAfterStop: calls };
}

interface Subject {
  readonly name: string;
  readonly model: AnyModel;
  readonly history: readonly Operation<unknown, unknown>[];
}

function subjects(): readonly Subject[] {
  const found: Subject[] = [];
  for (const [name, make] of large) {
    const { model, valid, broken } = make(random(5), operations);
    found.push({ name, model, history: valid }, { name: `broken ${name}`, model, history: broken });
  }
  const shape = { operations, clients: 10, values: 5, read: 0.4, write: 0.4, seed: 4 };
  const untyped: Model<never, never, never> = casRegister(0) as Model<never, never, never>;
  for (const [name, of] of Object.entries({
    register: shape,
    'register with new values': { ...shape, values: 0 },
    'stale register with new values': { ...shape, values: 0, staleAt: 0.9 },
    'register with unknown outcomes': { ...shape, unknown: 0.01 },
    'stale register': { ...shape, fresh: 0.1, staleAt: 0.9 },
  })) {
    found.push({ name, model: untyped as AnyModel, history: registerHistory(of) });
  }
  return found;
}

describe('deadline polling', function () {
  // These tests are synchronous: a timeout could not interrupt them, only fail on a slow machine.
  this.timeout(0);

  // The checker polls more often when the machine is slow. A frozen clock gives the fewest polls,
  // and the same number in every run.
  before(() => {
    performance.now = () => 0;
  });
  after(() => {
    Reflect.deleteProperty(performance, 'now');
  });

  for (const { name, model, history } of subjects()) {
    it(`is frequent, and aborts promptly, for a ${name}`, () => {
      const all = counted(model, history);
      assert.notEqual(all.verdict, 'unknown');
      assert.ok(all.mostCalls <= mostCalls, `${all.mostCalls} calls of the model`);
      const least = (10 * history.length) / iterationsPerPoll;
      assert.ok(all.polls >= least, `${all.polls} polls`);
      for (const share of [0.1, 0.5, 0.9]) {
        const stopAt = Math.ceil(share * all.polls);
        const stopped = counted(model, history, stopAt);
        assert.notEqual(stopped.verdict, 'ok', `stopped at poll ${stopAt} of ${all.polls}`);
        assert.ok(stopped.callsAfterStop <= 256, `${stopped.callsAfterStop} calls`);
      }
    });
  }
});

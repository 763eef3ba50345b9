/**
 * Request generators and reference implementations for single-object models, on three keys each.
 */

import type { Invocation, Key } from '#packages/core/history/operation';
import { pick, type Random } from '#packages/core/random/random';
import type { Plan } from './simulate.ts';

/** One kind of object. */
interface Kind<State> {
  readonly first: () => State;
  /** Generates the n-th request for an object in this state. */
  readonly ask: (random: Random, n: number, state: State) => Invocation;
  /** Executes a request. Returns the next state and the result, or undefined if it fails. */
  readonly answer: (state: State, request: Invocation) => readonly [State, unknown] | undefined;
}

const keys = ['a', 'b', 'c'];
const reads: ReadonlySet<string> = new Set(['read', 'get', 'contains']);

function planOf<State>({ first, ask, answer }: Kind<State>): Plan {
  const states = new Map<Key | undefined, State>(keys.map((key) => [key, first()]));
  const stateOf = (key: Key | undefined): State => states.get(key) as State;
  return {
    ask(random, n) {
      const key = pick(random, keys);
      return { ...ask(random, n, stateOf(key)), key };
    },
    answer(request) {
      const done = answer(stateOf(request.key), request);
      if (done === undefined) return undefined;
      states.set(request.key, done[0]);
      return { value: done[1] };
    },
    changes: ({ f }) => !reads.has(f),
  };
}

const read = { f: 'read', value: null };

const casRegister: Kind<unknown> = {
  first: () => null,
  ask(random, n, held) {
    const value = random.below(2) === 0 ? n + 10 : random.below(5);
    if (random.below(2) === 0) return read;
    return random.below(2) === 0 ? { f: 'write', value } : { f: 'cas', value: [held, value] };
  },
  answer(held, { f, value }) {
    if (f === 'read') return [held, held];
    if (f === 'write') return [value, value];
    const [from, to] = value as readonly unknown[];
    return held === from ? [to, value] : undefined;
  },
};

const kv: Kind<string> = {
  first: () => '',
  ask(random, n) {
    if (random.below(2) === 0) return { f: 'get', value: null };
    return { f: random.below(4) === 0 ? 'put' : 'append', value: `<${n}>` };
  },
  answer(held, { f, value }) {
    if (f === 'get') return [held, held];
    return [f === 'put' ? String(value) : held + String(value), value];
  },
};

const buffer = (put: string, take: string, isStack: boolean): Kind<readonly unknown[]> => ({
  first: () => [],
  ask: (random, n) => (random.below(2) === 0 ? { f: put, value: n } : { f: take, value: null }),
  answer(held, { f, value }) {
    if (f === put) return [[...held, value], value];
    const taken = held.at(isStack ? -1 : 0) ?? null;
    return [isStack ? held.slice(0, -1) : held.slice(1), taken];
  },
});

const set: Kind<readonly unknown[]> = {
  first: () => [],
  ask(random, n) {
    if (random.below(10) === 0) return read;
    return random.below(3) === 0
      ? { f: 'contains', value: random.below(n + 1) }
      : { f: 'add', value: n };
  },
  answer(held, { f, value }) {
    if (f === 'read') return [held, held];
    return f === 'contains' ? [held, held.includes(value)] : [[...held, value], value];
  },
};

const counter: Kind<number> = {
  first: () => 0,
  ask: (random) => (random.below(2) === 0 ? read : { f: 'add', value: 1 }),
  answer: (held, { f, value }) => (f === 'read' ? [held, held] : [held + Number(value), value]),
};

const mutex: Kind<boolean> = {
  first: () => false,
  ask: (_, __, held) => ({ f: held ? 'release' : 'acquire', value: null }),
  answer: (held, { f }) => (held === (f === 'acquire') ? undefined : [!held, null]),
};

/** By the name of the model. */
export const objects: Readonly<Record<string, () => Plan>> = {
  'cas-register': () => planOf(casRegister),
  kv: () => planOf(kv),
  queue: () => planOf(buffer('enqueue', 'dequeue', false)),
  stack: () => planOf(buffer('push', 'pop', true)),
  set: () => planOf(set),
  counter: () => planOf(counter),
  mutex: () => planOf(mutex),
};

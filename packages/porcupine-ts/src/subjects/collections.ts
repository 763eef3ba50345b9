/** Translates history operations for the set, counter, queue, stack and mutex models. */

import type { Pair } from '../history/operation.ts';
import type { Model } from '../model.ts';
import { counter } from '../models/counter.ts';
import { mutex } from '../models/mutex.ts';
import { queue } from '../models/queue.ts';
import { set } from '../models/set.ts';
import { stack } from '../models/stack.ts';
import { listOf } from '../unknown-values.ts';
import { isOk, learnt, noSuchOperation, type Subject, type Translated } from './subject.ts';

/** One object per key, or a single one if operations have no keys. */
const subjectOf = (
  model: Model<unknown, unknown, unknown>,
  translate: (pair: Pair) => Translated,
): Subject => ({ model, keyOf: (op) => op.key, translate });

const update = (input: unknown, output?: unknown): Translated => ({ input, output, idle: false });

/** A read without a result is a no-op. Null is a result: the object is absent, so 0 or empty. */
const observation = (input: unknown, output: unknown): Translated => ({
  input,
  output,
  idle: output === undefined,
});

function translateSet(pair: Pair): Translated {
  const { f, value } = pair.invoke;
  const result = learnt(pair);
  switch (f) {
    case 'add':
    case 'remove': {
      if (value === undefined) break;
      // Most clients echo the element; some report whether the set changed.
      const isReported = typeof result === 'boolean' && typeof value !== 'boolean';
      const output = isReported ? { kind: 'changed', changed: result } : undefined;
      return update({ kind: f, value }, output);
    }
    case 'contains': {
      if (value === undefined) break;
      const reported: unknown = Array.isArray(result) ? result[1] : result;
      const isReported = typeof reported === 'boolean';
      return observation(
        { kind: 'contains', value },
        isReported ? { kind: 'contains', contains: reported } : undefined,
      );
    }
    case 'read': {
      if (result === undefined) return observation({ kind: 'read' }, undefined);
      const elements = result ?? [];
      if (Array.isArray(elements))
        return observation({ kind: 'read' }, { kind: 'elements', elements });
    }
  }
  throw noSuchOperation(
    pair,
    'add and remove of an element, contains of an element (true or false), read (a list of elements)',
  );
}

function translateCounter(pair: Pair): Translated {
  const { f, value } = pair.invoke;
  if (f === 'add' && typeof value === 'number') return update({ kind: 'add', delta: value });
  const result = learnt(pair);
  if (f === 'read' && typeof (result ?? 0) === 'number')
    return observation({ kind: 'read' }, result === null ? 0 : result);
  throw noSuchOperation(pair, 'add of a number, also a negative one, and read (a number)');
}

/** A null or missing result means empty, so null cannot be put. */
const translateBuffer =
  (put: 'enqueue' | 'push', take: 'dequeue' | 'pop') =>
  (pair: Pair): Translated => {
    const { f, value } = pair.invoke;
    if (f === put && value !== undefined && value !== null) return update({ kind: put, value });
    if (f !== take) {
      throw noSuchOperation(pair, `${put} of a value and ${take} (a value, or null for empty)`);
    }
    if (!isOk(pair)) return update({ kind: take });
    const result = learnt(pair);
    const isEmpty = result === undefined || result === null;
    return update({ kind: take }, isEmpty ? { kind: 'empty' } : { kind: 'value', value: result });
  };

function translateMutex(pair: Pair): Translated {
  const { f } = pair.invoke;
  // A result of false means that the attempt was rejected.
  if (f === 'acquire' || f === 'release') {
    return { ...update({ kind: f }), idle: learnt(pair) === false };
  }
  throw noSuchOperation(pair, 'acquire, release');
}

export const collectionSubjects = {
  set: (init: unknown): Subject => subjectOf(set<unknown>(listOf(init)), translateSet),
  counter: (init: unknown): Subject => subjectOf(counter(Number(init ?? 0)), translateCounter),
  queue: (init: unknown): Subject =>
    subjectOf(queue<unknown>(listOf(init)), translateBuffer('enqueue', 'dequeue')),
  stack: (init: unknown): Subject =>
    subjectOf(stack<unknown>(listOf(init)), translateBuffer('push', 'pop')),
  mutex: (init: unknown): Subject => subjectOf(mutex(init === true), translateMutex),
};

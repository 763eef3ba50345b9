/**
 * Translates history operations for the key-value model: `get`, `put`, `append`, `delete` and
 * `cas [from to]`, each with a key.
 */

import { BadInput } from '../errors.ts';
import { type TextOfNull, textOfNull } from '../history/nothing-there.ts';
import type { Pair } from '../history/operation.ts';
import { kv } from '../models/kv.ts';
import { show } from '../models/values.ts';
import { isOk, learnt, type Subject, type Translated } from './subject.ts';

function translate(pair: Pair, ofNull: TextOfNull): Translated {
  const { f, key, value, index } = pair.invoke;
  const invalid = (problem: string) =>
    new BadInput(
      `operation ${index}: ${f} ${show(value)}: ${problem}. Allowed: get, delete, put and append with a text and cas with [from, to], each with a key.`,
    );
  if (key === undefined) throw invalid('it has no key');
  const text = (one: unknown): string => {
    if (typeof one !== 'string') throw invalid(`${show(one)} is not a text`);
    return one;
  };
  switch (f) {
    case 'get':
    case 'read': {
      const result = learnt(pair);
      const found =
        result === null
          ? ofNull(key, { call: index, end: pair.completion?.index ?? Infinity })
          : result;
      if (found === undefined) {
        return { input: { kind: 'get', key }, output: undefined, idle: true };
      }
      return {
        input: { kind: 'get', key },
        output: { kind: 'value', value: text(found) },
        idle: false,
      };
    }
    case 'put':
    case 'write':
      return { input: { kind: 'put', key, value: text(value) }, output: undefined, idle: false };
    case 'delete':
      return { input: { kind: 'put', key, value: '' }, output: undefined, idle: false };
    case 'append':
      return { input: { kind: 'append', key, value: text(value) }, output: undefined, idle: false };
    case 'cas': {
      if (!Array.isArray(value) || value.length !== 2) throw invalid('its value is no pair');
      const [from, to]: readonly unknown[] = value;
      const output = isOk(pair) ? { kind: 'swapped', swapped: true } : undefined;
      return {
        input: { kind: 'cas', key, from: text(from ?? ''), to: text(to) },
        output,
        idle: false,
      };
    }
    default:
      throw invalid('nothing that this model has');
  }
}

export function kvSubject(init: unknown, isInitObserved = false): Subject {
  const initial = typeof init === 'string' ? init : '';
  const nullValue = isInitObserved ? '' : initial;
  const translateAmong = (operations: readonly Pair[]): Subject['translate'] => {
    const ofNull = textOfNull(operations, initial);
    return (pair) => translate(pair, ofNull);
  };
  return {
    model: kv(initial),
    keyOf: (op) => op.key,
    translate: (pair) => translate(pair, () => nullValue),
    ...(nullValue === '' ? {} : { translateAmong }),
  };
}

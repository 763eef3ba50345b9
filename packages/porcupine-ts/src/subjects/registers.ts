/**
 * Translates history operations for the register models: `read`, `write`, `cas [from to]`, and
 * `txn [[f name value] ...]`.
 */

import type { Pair } from '../history/operation.ts';
import { lazily } from '../lazily.ts';
import {
  type MultiRegisterStep,
  type MultiRegisterTransaction,
  multiRegister,
} from '../models/multi-register.ts';
import { casRegister, register } from '../models/register.ts';
import { listOf } from '../unknown-values.ts';
import { type Access, type ValueOfNil, valueOfNil } from './nil-reads.ts';
import { isOk, learnt, noSuchOperation, type Subject, type Translated } from './subject.ts';

const literalNil: ValueOfNil = () => null;

/** `initialOf` is omitted if nil is a value like any other. */
function translation(
  translate: (pair: Pair, ofNil: ValueOfNil) => Translated,
  accessesOf: (pair: Pair) => readonly Access[],
  initialOf: ((name: string) => unknown) | undefined,
): Pick<Subject, 'translate' | 'translateAmong'> {
  if (initialOf === undefined) return { translate: (pair) => translate(pair, literalNil) };
  return {
    translate: (pair) => translate(pair, (_, name) => initialOf(name) ?? null),
    translateAmong(operations) {
      // Most histories have no read of nil.
      const ofNil = lazily(() => valueOfNil(operations, accessesOf, initialOf));
      return (pair) => translate(pair, (read, name) => ofNil()(read, name));
    },
  };
}

function registerAccesses(pair: Pair): readonly Access[] {
  const { f, value } = pair.invoke;
  if (f === 'read') return [{ name: '', kind: 'read', value: learnt(pair) }];
  return [{ name: '', kind: 'write', value: f === 'cas' ? listOf(value)[1] : value }];
}

function translateRegister(pair: Pair, ofNil: ValueOfNil, hasCas: boolean): Translated {
  const { f, value } = pair.invoke;
  if (f === 'read') {
    const result = learnt(pair) === null ? ofNil(pair, '') : learnt(pair);
    const output = result === undefined ? undefined : { kind: 'value', value: result };
    return { input: { kind: 'read' }, output, idle: output === undefined };
  }
  if (f === 'write' || f === 'delete') {
    const written = f === 'delete' || value === undefined ? null : value;
    return { input: { kind: 'write', value: written }, output: undefined, idle: false };
  }
  if (f === 'cas' && hasCas && Array.isArray(value) && value.length === 2) {
    const [from, to]: readonly unknown[] = value;
    const output = isOk(pair) ? { kind: 'swapped', swapped: true } : undefined;
    return { input: { kind: 'cas', from, to }, output, idle: false };
  }
  throw noSuchOperation(pair, `read, write${hasCas ? ', cas with [from, to]' : ''}`);
}

/**
 * `isInitObserved`: the history itself shows the initial value, so nil is a value like any other.
 */
export const registerSubject =
  (hasCas: boolean) =>
  (init: unknown, isInitObserved = false): Subject => {
    const initial = init === undefined ? null : init;
    return {
      model: hasCas ? casRegister(initial) : register(initial),
      keyOf: (op) => op.key,
      ...translation(
        (pair, ofNil) => translateRegister(pair, ofNil, hasCas),
        registerAccesses,
        initial === null || isInitObserved ? undefined : () => initial,
      ),
    };
  };

/**
 * The key 0 and the key "0" are two registers, so a string that reads like another name gets
 * quotation marks.
 */
const keyName = (key: string | number): string =>
  typeof key === 'string' && (String(Number(key)) === key || key.startsWith('"'))
    ? JSON.stringify(key)
    : String(key);

export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** `['r' | 'read' | 'w' | 'write', name, value]`. */
export function transactionStep(pair: Pair, step: unknown): MultiRegisterStep<unknown> {
  if (Array.isArray(step) && step.length === 3) {
    const [f, name, value]: readonly unknown[] = step;
    const named = typeof name === 'string' || typeof name === 'number';
    if (named && (f === 'r' || f === 'read')) {
      return { kind: 'read', name: keyName(name), value };
    }
    if (named && (f === 'w' || f === 'write')) return { kind: 'write', name: keyName(name), value };
  }
  throw noSuchOperation(pair, 'txn of [read, name, value] and [write, name, value]');
}

const transactionAccesses = (pair: Pair): readonly Access[] =>
  listOf(learnt(pair) ?? pair.invoke.value).map((step) => transactionStep(pair, step));

function translateTransaction(pair: Pair, ofNil: ValueOfNil): Translated {
  const request = pair.invoke.value;
  if (!Array.isArray(request)) throw noSuchOperation(pair, 'txn with a list of steps');
  const steps = (
    list: readonly unknown[],
    isResponse: boolean,
  ): MultiRegisterTransaction<unknown> =>
    list
      .map((step) => transactionStep(pair, step))
      .map((step) => {
        if (step.kind !== 'read' || (isResponse && step.value !== null)) return step;
        return { ...step, value: isResponse ? ofNil(pair, step.name) : undefined };
      });
  const input = steps(request, false);
  const response = learnt(pair);
  const output = Array.isArray(response) ? steps(response, true) : undefined;
  const idle = (output ?? input).every((step) => step.kind === 'read' && step.value === undefined);
  return { input, output, idle };
}

/** JSON keys are strings, so `"0"` initializes both the key 0 and the key "0". */
const byKeyName = (init: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(init).flatMap(([name, value]) => [
      [name, value],
      [keyName(name), value],
    ]),
  );

export function multiRegisterSubject(init: unknown, isInitObserved = false): Subject {
  const initials = byKeyName(isRecord(init) ? init : {});
  const initialOf = (name: string) => (Object.hasOwn(initials, name) ? initials[name] : null);
  return {
    model: multiRegister<unknown>(initials, null),
    keyOf: (op) => op.key,
    ...translation(
      translateTransaction,
      transactionAccesses,
      isInitObserved || !isRecord(init) ? undefined : initialOf,
    ),
  };
}

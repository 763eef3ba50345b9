/** Sequential specifications, and a brute-force linearizability search for small histories. */

import type { History } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';

/**
 * Returns the possible next states; empty if the result is illegal. `answer` is undefined for an
 * indeterminate operation.
 */
export type Step<State> = (
  state: State,
  f: string,
  value: unknown,
  answer: unknown,
) => readonly State[];

const isOk = ({ completion }: Pair): boolean => completion?.type === 'ok';
const end = (pair: Pair): number => (isOk(pair) ? (pair.completion?.index ?? 0) : Infinity);

/**
 * Whether the history is linearizable from the state `first`. Indeterminate operations may be
 * omitted.
 */
export function canBe<State>(history: History, first: State, step: Step<State>): boolean {
  const search = (left: readonly Pair[], state: State): boolean => {
    if (!left.some(isOk)) return true;
    const firstEnd = Math.min(...left.map(end));
    return left.some((pair) => {
      if (pair.invoke.index > firstEnd) return false;
      const others = left.filter((other) => other !== pair);
      const { f, value } = pair.invoke;
      const answer = isOk(pair) ? (pair.completion?.value ?? null) : undefined;
      return step(state, f, value, answer).some((next) => search(others, next));
    });
  };
  return search(
    pairs(history).filter(({ completion }) => completion?.type !== 'fail'),
    first,
  );
}

type Texts = Readonly<Record<string, unknown>>;

/** Keeps the state if the result is unknown or as expected. */
const legal = <State>(state: State, answer: unknown, expected: unknown): readonly State[] =>
  answer === undefined || JSON.stringify(answer) === JSON.stringify(expected) ? [state] : [];

export const registerStep: Step<unknown> = (state, f, value, answer) => {
  if (f === 'read') return legal(state, answer, state);
  if (f === 'write') return [value];
  const [from, to] = value as readonly [unknown, unknown];
  return state === from ? [to] : answer === undefined ? [state] : [];
};

export const textStep: Step<string> = (state, f, value, answer) => {
  if (f === 'get') return legal(state, answer === null ? '' : answer, state);
  if (f === 'put') return [String(value)];
  if (f === 'append') return [state + String(value)];
  const [from, to] = value as readonly [string, string];
  return state === from ? [to] : answer === undefined ? [state] : [];
};

export const registersStep: Step<Texts> = (state, _f, value, answer) => {
  let now = state;
  const results = answer as readonly (readonly [string, string, unknown])[] | undefined;
  for (const [i, [f, name, written]] of (value as [string, string, unknown][]).entries()) {
    if (f === 'w') now = { ...now, [name]: written };
    else if (results !== undefined && results[i]?.[2] !== (now[name] ?? null)) return [];
  }
  return [now];
};

export const counterStep: Step<number> = (state, f, value, answer) =>
  f === 'add' ? [state + Number(value)] : legal(state, answer, state);

/** The state is a sorted list. Adds and removes may return whether they changed it. */
export const setStep: Step<readonly number[]> = (state, f, value, answer) => {
  if (f === 'read') {
    return legal(state, answer && (answer as number[]).toSorted((a, b) => a - b), state);
  }
  const element = Number(value);
  const isPresent = state.includes(element);
  if (f === 'contains') return legal(state, answer, isPresent);
  const others = state.filter((one) => one !== element);
  const after = f === 'add' ? [...others, element].sort((a, b) => a - b) : others;
  const reportsChange = typeof answer === 'boolean';
  return !reportsChange || answer === (isPresent !== (f === 'add')) ? [after] : [];
};

export const mutexStep: Step<boolean> = (state, f) => (state === (f === 'acquire') ? [] : [!state]);

interface Buffer {
  readonly values: readonly unknown[];
  readonly out: readonly unknown[];
}

/** A queue or stack. With `mayRepeat`, delivery is at least once. */
export const bufferStep =
  (take: 'shift' | 'pop', mayRepeat: boolean): Step<Buffer> =>
  ({ values, out }, f, value, answer) => {
    if (f === 'enqueue' || f === 'push') return [{ values: [...values, value], out }];
    const left = [...values];
    const next = left[take]();
    const again =
      mayRepeat && answer !== undefined && out.includes(answer) ? [{ values, out }] : [];
    if (next === undefined) {
      return (answer ?? null) === null ? [{ values, out }] : again;
    }
    const isRight = answer === undefined || answer === next;
    return [...(isRight ? [{ values: left, out: [...out, next] }] : []), ...again];
  };

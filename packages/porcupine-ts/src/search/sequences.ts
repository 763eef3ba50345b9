/** Prefix tests on string and array states, for inferring growth hints. */

import { canonical } from '../canonical.ts';

/** How deep to search an input or output for a state. */
const maxDepth = 3;
/** Fields searched per object. */
const maxFields = 16;

export const isSequence = (state: unknown): boolean =>
  typeof state === 'string' || Array.isArray(state);

const isSame = (a: unknown, b: unknown): boolean =>
  a === b || (typeof a === 'object' && typeof b === 'object' && canonical(a) === canonical(b));

/** Whether `state` is a prefix of `longer`. False unless both are strings or both arrays. */
export function extendsState(longer: unknown, state: unknown): boolean {
  if (typeof state === 'string') return typeof longer === 'string' && longer.startsWith(state);
  if (!Array.isArray(state) || !Array.isArray(longer)) return false;
  return state.length <= longer.length && state.every((element, i) => isSame(element, longer[i]));
}

/** The nested values that have the initial state's type, string or array. */
export function candidateStates<State>(initial: State, values: readonly unknown[]): State[] {
  const found: State[] = [];
  const hasStateType = (value: unknown): value is State =>
    typeof value === typeof initial && Array.isArray(value) === Array.isArray(initial);
  const visit = (value: unknown, depth: number): void => {
    if (hasStateType(value)) found.push(value);
    else if (depth > 0 && typeof value === 'object' && value !== null && !Array.isArray(value)) {
      for (const field of Object.values(value).slice(0, maxFields)) visit(field, depth - 1);
    }
  };
  for (const value of values) visit(value, maxDepth);
  return found;
}

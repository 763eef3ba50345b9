/** The client requests that the user can send, and descriptions of their responses. */

import type { Command, Query } from '../../../packages/core/kv/command.ts';
import { algorithmNamed } from '../../../src/builtin/consensus/algorithms.ts';

interface Request {
  readonly call: Command | Query;
  readonly words: string;
  /** Describes the result. */
  readonly answer: (result: unknown) => string;
}

export type RequestKind = 'write' | 'read';

const key = 'x';

export const refusals = { fail: 'refused', unknown: 'no response (indeterminate)' } as const;

/** Whether keys are write-once, so that later proposals return the chosen value. */
const isChosenOnce = (algorithm: string): boolean =>
  algorithmNamed(algorithm).scenario.traits.includes('value');

/** The available requests, with their button labels. */
export const requestsTo = (algorithm: string): readonly (readonly [RequestKind, string])[] =>
  isChosenOnce(algorithm)
    ? [['write', `propose ${key}`]]
    : [
        ['write', `write ${key}`],
        ['read', `read ${key}`],
      ];

const isNow = (result: unknown): string => `${key} is ${JSON.stringify(result ?? 'nothing')}`;

export function requestOf(algorithm: string, asking: RequestKind, value: number): Request {
  if (asking === 'read') return { call: { f: 'read', key }, words: `read ${key}`, answer: isNow };
  return isChosenOnce(algorithm)
    ? { call: { f: 'decide', key, value }, words: `propose ${key}=${value}`, answer: isNow }
    : { call: { f: 'write', key, value }, words: `write ${key}=${value}`, answer: () => 'done' };
}

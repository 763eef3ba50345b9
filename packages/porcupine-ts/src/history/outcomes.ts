/** The words, codes and flags with which recorders say how an operation ended. */

import { codeOf } from './field-map.ts';

export type Outcome =
  | 'ok'
  /** The key does not exist. */
  | 'absent'
  /** A definite failure. */
  | 'fail'
  /**
   * Definite for a transaction. An aborted request of another kind may have been cancelled by its
   * client.
   */
  | 'aborted'
  /** A success flag is false: definite for a conditional update, which it usually describes. */
  | 'unsuccessful'
  | 'info';

/** What `--map` may give as the meaning of a code. */
export const isOutcomeName = (name: string): name is Outcome =>
  ['ok', 'fail', 'info', 'absent'].includes(name);

/** Exact status words, which are distinctive enough not to be a read's value. */
const words: readonly (readonly [RegExp, Outcome])[] = [
  [/^:?(?:ok|okay|success|succeeded|successful|done|completed?|ack|acked|acknowledged)$/, 'ok'],
  [/^(?:commit|committed|applied|written|stored|created|swapped|found|status.?ok)$/, 'ok'],
  [/^(?:err.?)?(?:(?:key.?)?(?:does.?)?not.?(?:found|exists?)|no.?(?:such.?)?key)$/, 'absent'],
  [/^:?(?:fail|(?:err.?)?version|(?:cas.?)?mismatch|precondition.?failed)$/, 'fail'],
  [/^(?:abort|aborted|roll(?:ed)?.?back|conflict)$/, 'aborted'],
  [
    /^:?(?:info|unknown|indeterminate|ambiguous|uncertain|pending|(?:err.?)?maybe|timed?.?out|err|error|failed|failure|unavailable)$/,
    'info',
  ],
];

/** Codes and messages, in a field that is known to hold the outcome. */
const messages: readonly (readonly [RegExp, Outcome])[] = [
  [/^(?:0|20[014](?: .*)?)$/, 'ok'],
  // How languages and people print that there was no error.
  [/^(?:|-|none|<?nil>?|null|undefined|nan|n\/a|no.?error)$/, 'ok'],
  // Before the definite failures: "timeout while waiting for version 3".
  [/timed?.?out|deadline|unknown|maybe|indeterm|ambig|uncertain|connection/, 'info'],
  // Only with the key: "leader not found" says nothing about the data.
  [
    /no.?(?:such.?)?key|key\b.*not.?(?:found|exist)|keynot(?:found|exist)|key_not_|^404\b/,
    'absent',
  ],
  [
    /precondition|(?:version|value|cas|compare).?(?:mismatch|conflict)|wrong.?version|^4(?:09|12)\b/,
    'fail',
  ],
  [
    /could not serialize|serialization.?failure|deadlock|(?:txn|transaction).*(?:aborted|rolled.?back)|^40(?:001|p01)$/,
    'aborted',
  ],
  [
    /err|exception|fail|refus|reject|denied|reset|closed|broken|lost|abort|roll|cancel|conflict|unavail|not.?(?:found|leader)|eof|^(?:202|[45]\d\d)\b/,
    'info',
  ],
];

const lookUp = (table: typeof words, code: string): Outcome | undefined =>
  table.find(([pattern]) => pattern.test(code))?.[1];

export const isOutcomeWord = (value: unknown): boolean =>
  typeof value === 'string' && lookUp(words, codeOf(value)) !== undefined;

/** Undefined: the status is not understood. */
export function outcomeOf(status: unknown): Outcome | undefined {
  if (typeof status === 'boolean') return status ? 'ok' : 'unsuccessful';
  const code = codeOf(status);
  return lookUp(words, code) ?? lookUp(messages, code);
}

/** Parses a boolean as JSON, C, SQL and spreadsheets write it; otherwise undefined. */
export function flagOf(value: unknown): boolean | undefined {
  const code = codeOf(value);
  if (/^(?:true|t|yes|y|1)$/.test(code)) return true;
  return /^(?:false|f|no|n|0)$/.test(code) ? false : undefined;
}

/**
 * Of several fields, the most conservative wins: `success: false` with `error: "timeout"` is
 * indeterminate.
 */
const precedence: readonly Outcome[] = ['info', 'fail', 'aborted', 'absent', 'unsuccessful'];

export const combined = (outcomes: readonly Outcome[]): Outcome =>
  precedence.find((outcome) => outcomes.includes(outcome)) ?? 'ok';

/** Tells an adapter what a key-value command is for. The mark is a symbol, so it is never sent. */

import type { Call } from '#packages/core/client/connection';

export type Purpose =
  /** The key gets only adds and reads, and the result of an add is unused. */
  | 'counter'
  /** The key gets only appends and reads, and the result of an append is unused. */
  | 'list'
  /** A write of "", or of null in its place, that no compare-and-set will expect. */
  | 'empty-value'
  /** Any response shows that a lock service works. */
  | 'lock-probe'
  /** The lock is also read as a value, so a system's own lock cannot serve. */
  | 'lock-as-value';

const mark = Symbol.for('dissent.purpose');

export const withPurpose = (purpose: Purpose, call: Call): Call =>
  Object.assign({ [mark]: purpose }, call);

export const purposeOf = (call: Call): Purpose | undefined => Reflect.get(call, mark);

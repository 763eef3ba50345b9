/**
 * Tells reads from writes by the invocation alone, so that it also works for stored and imported
 * histories.
 */

import type { Operation } from '../history/operation.ts';

const readVerbs = 'read|get|poll|look|lookup|peek|scan|select|query|list';

/** By the first word of `f`: `read`, `read-many`, `get_user`, `listKeys`. */
const readName = new RegExp(`^(?:${readVerbs})(?![a-z])`);

/** Verbs that are seldom the object of a read. `read-set` reads a set. */
const writeVerbs =
  'append|push|pop|put|add|insert|create|modify|write|update|remove|delete|del|incr?|increment|decr?|decrement|swap';

/** In lower-case words: `get and set`, `select for update`, `list push`. */
const laterWrite = new RegExp(
  `^\\S+ (?:${writeVerbs})$| (?:and|or|then|for|modify) (?:${writeVerbs}|set|clear|reset|lock|ack|commit)\\b|^read write\\b|^list append`,
);

const wordsOf = (name: string): string =>
  name.replace(/[^a-zA-Z0-9]+|(?<=[a-z])(?=[A-Z])/g, ' ').toLowerCase();

const isReadName = (f: string): boolean =>
  f === 'read' || (readName.test(f) && !laterWrite.test(wordsOf(f)));

const isMicroRead = (step: unknown): boolean => Array.isArray(step) && step[0] === 'r';

/**
 * A transaction is a read if all its micro-operations are. Everything unknown counts as a write.
 */
export const isReadOnly = ({ f, value }: Pick<Operation, 'f' | 'value'>): boolean =>
  f === 'txn' ? Array.isArray(value) && value.every(isMicroRead) : isReadName(f);

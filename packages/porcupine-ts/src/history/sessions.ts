/**
 * Transactions listed by session and without times, as dbcop, Plume, PolySI and AWDIT record them.
 * They become transactions of `rw-register`.
 */

import { isObject } from '../unknown-values.ts';
import { type Collected, Collector } from './collector.ts';
import { syntaxErrorIn } from './json-lines-of.ts';
import { isTooDeep, parseJson, tooDeep } from './json-text.ts';
import { type Line, lineReader, longestPart, tooLong } from './lines.ts';
import { refuseIfFull } from './memory.ts';
import type { FormatReader } from './reader.ts';
import { badLine, show } from './source.ts';
import type { Draft } from './ticks.ts';

type Step = readonly [f: 'r' | 'w', key: unknown, value: unknown];

interface Transaction {
  readonly session: number | string;
  readonly id: number | string;
  readonly line: number;
  readonly steps: Step[];
  readonly isCommitted: boolean;
}

/**
 * Every key starts as 0, which becomes nil. If a transaction for which `counts` holds writes 0,
 * reads of 0 are reads of that write.
 */
function collect(
  file: string,
  transactions: readonly Transaction[],
  counts: (transaction: Transaction) => boolean,
): Collected {
  const zeroed = new Set<unknown>();
  for (const { steps } of transactions.filter(counts)) {
    for (const [f, key, value] of steps) if (f === 'w' && value === 0) zeroed.add(key);
  }
  const listed = transactions.filter(({ steps }) => steps.length > 0);
  let events = 0;
  const collector = new Collector(file);
  for (const { session: process, line, steps, isCommitted } of listed) {
    for (const end = events + steps.length; events < end; events += 1) refuseIfFull(file, events);
    const invoked = steps.map((step) => (step[0] === 'r' ? ['r', step[1], null] : step));
    const value = steps.map((step, at) =>
      step[2] === 0 && !zeroed.has(step[1]) ? invoked[at] : step,
    );
    collector.add({ type: 'invoke', process, f: 'txn', value: invoked }, line);
    const completion = isCommitted ? { type: 'ok', value } : { type: 'fail', value: invoked };
    collector.add({ ...completion, process, f: 'txn' }, line);
  }
  const collected = collector.finish();
  for (const [at, { id, line }] of listed.entries()) {
    refuseIfFull(file, at);
    (collected.history[2 * at] as Draft).listedAs = { id, line };
  }
  return { ...collected, lacksRealTime: true };
}

export const plumeEvent =
  /^\s*([rw])\(\s*(-?\d+)\s*,\s*(-?\d+)\s*,\s*(-?\d+)\s*,\s*(-?\d+)\s*\)\s*$/;

/** Integers that a double would round keep their digits. */
const integer = (digits: string): number | string =>
  Number.isSafeInteger(Number(digits)) ? Number(digits) : digits;

/**
 * Reads lines of `w(key,value,session,txn)` and `r(...)`. Transaction -1 stands for all that
 * aborted.
 */
export function plumeReader(file: string): FormatReader {
  const transactions: Transaction[] = [];
  const byId = new Map<string, Transaction>();
  const visit = ({ text, number: line }: Line): void => {
    if (/^\s*(?:$|#|\/\/)/.test(text)) return;
    const [, f, key = '', value = '', session = '', txn = ''] = plumeEvent.exec(text) ?? [];
    if (f !== 'r' && f !== 'w') {
      throw badLine(file, line, {
        problem: `not a read or a write: ${show(text)}`,
        allowed: 'r(key,value,session,txn) or w(key,value,session,txn), with integers',
      });
    }
    refuseIfFull(file, line);
    const isCommitted = txn !== '-1';
    if (!isCommitted && f === 'r') return;
    const id = `${session},${txn}`;
    let transaction = byId.get(id);
    if (transaction === undefined) {
      transaction = { session: integer(session), id: integer(txn), line, steps: [], isCommitted };
      transactions.push(transaction);
      if (isCommitted) byId.set(id, transaction);
    }
    transaction.steps.push([f, integer(key), integer(value)]);
  };
  return lineReader(file, visit, () =>
    collect(file, transactions, ({ isCommitted }) => isCommitted),
  );
}

/**
 * `{"Read": {"variable", "version"}}`, the compact `["r", variable, version]`, or the older
 * `{"write", "variable", "value"}`.
 */
function dbcopStep(event: unknown): Step | undefined {
  let parts: readonly unknown[] = Array.isArray(event) ? event : [];
  if (isObject(event)) {
    const { Read: read, Write: write, write: isWrite } = event;
    const inner = read ?? write;
    if (isObject(inner)) parts = [inner === read ? 'r' : 'w', inner['variable'], inner['version']];
    if (typeof isWrite === 'boolean')
      parts = [isWrite ? 'w' : 'r', event['variable'], event['value']];
  }
  const [f, key, value] = parts;
  const isScalar = (one: unknown): boolean => typeof one === 'number' || typeof one === 'string';
  if ((f !== 'r' && f !== 'w') || !isScalar(key)) return undefined;
  return isScalar(value) || (f === 'r' && value === null) ? [f, key, value] : undefined;
}

/** The line of each transaction, in order. */
function* transactionLines(text: string): Generator<number, undefined> {
  let line = 1;
  for (const [found] of text.matchAll(/\n|"events"\s*:/g)) {
    if (found === '\n') line += 1;
    else yield line;
  }
}

function dbcopTransactions(file: string, text: string): Transaction[] {
  const bad = (line: number, problem: string): Error =>
    badLine(file, line, {
      problem,
      allowed:
        'a list of sessions, also under "data", each a list of transactions such as {"events": [{"Write": {"variable": 0, "version": 1}}], "committed": true}',
    });
  if (isTooDeep(text)) throw tooDeep(file, 1);
  const parsed = parseJson(text);
  if (parsed === undefined) {
    const error = syntaxErrorIn(text, 1);
    const lastLine = text.trimEnd().split('\n').length;
    const isAtEnd = (error?.line ?? lastLine) === lastLine && !/[\]}]\s*$/.test(text.slice(-100));
    throw error === undefined || isAtEnd
      ? bad(lastLine, 'not JSON, or truncated')
      : bad(error.line, `not JSON: ${error.problem}`);
  }
  const sessions = isObject(parsed) ? parsed['data'] : parsed;
  if (!Array.isArray(sessions)) throw bad(1, 'no list of sessions');
  const lines = transactionLines(text);
  return sessions.flatMap((all: unknown, at) => {
    // dbcop counts sessions from 1.
    const session = at + 1;
    if (!Array.isArray(all)) throw bad(1, `session ${session} is ${show(all)}`);
    return all.flatMap((one: unknown, position): Transaction[] => {
      const line = lines.next().value ?? 1;
      const { events, committed, success } = isObject(one) ? one : {};
      const isCommitted = committed ?? success;
      if (!Array.isArray(events) || typeof isCommitted !== 'boolean') {
        throw bad(line, `the transaction ${show(one)} in session ${session}`);
      }
      const [steps, failed]: [Step[], Step[]] = [[], []];
      for (const event of events as readonly unknown[]) {
        const step = dbcopStep(event);
        if (step === undefined) throw bad(line, `the event ${show(event)} in session ${session}`);
        if (!isObject(event) || event['success'] !== false) steps.push(step);
        else if (step[0] === 'w') failed.push(step);
      }
      return [
        { session, id: position + 1, line, steps: failed, isCommitted: false },
        { session, id: position + 1, line, steps, isCommitted },
      ];
    });
  });
}

/** Estimated memory for buffering and parsing the file. */
const bytesPerCharacter = 3;

/** Reads dbcop's JSON, which is one value. */
export function dbcopReader(file: string): FormatReader {
  let text = '';
  let line = 1;
  return {
    get line() {
      return line;
    },
    write(piece) {
      text += piece;
      line += piece.split('\n').length - 1;
      refuseIfFull(file, 0, bytesPerCharacter * text.length);
      if (text.length > longestPart) throw tooLong(file, 1, 'value');
    },
    finish: () => collect(file, dbcopTransactions(file, text), () => true),
  };
}

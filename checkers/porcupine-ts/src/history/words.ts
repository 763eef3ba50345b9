/** Other recorders' names for the functions of the models. */

import { invocationCounts } from './long/functions.ts';
import type { History, Operation } from './operation.ts';
import type { ReadHistory } from './reader.ts';
import { inShort } from './whole.ts';

type Words = Readonly<Record<string, string>>;

const register: Words = { get: 'read', put: 'write', set: 'write', delete: 'write', del: 'write' };
const counter: Words = {
  get: 'read',
  inc: 'add',
  incr: 'add',
  increment: 'add',
  incrby: 'add',
  dec: 'add',
  decr: 'add',
  decrement: 'add',
  decrby: 'add',
  subtract: 'add',
};
const queue: Words = {
  push: 'enqueue',
  put: 'enqueue',
  offer: 'enqueue',
  publish: 'enqueue',
  send: 'enqueue',
  pop: 'dequeue',
  get: 'dequeue',
  consume: 'dequeue',
  receive: 'dequeue',
};
const lock: Words = { lock: 'acquire', unlock: 'release' };
/** Of Maelstrom's broadcast, too. */
const set: Words = { insert: 'add', broadcast: 'add', delete: 'remove' };

const wordsOf: Readonly<Record<string, Words>> = {
  register,
  'cas-register': register,
  causal: register,
  eventual: register,
  sequential: register,
  kv: { set: 'put', del: 'delete' },
  set,
  'set-full': set,
  counter,
  'counter-bounds': counter,
  'g-counter': counter,
  'pn-counter': counter,
  queue,
  'total-queue': queue,
  mutex: lock,
  lock,
};

/** `WRITE` is `write`, too; names that mix small and capital letters are left alone. */
function plainName(given: string): string {
  const f = inShort(given.trim());
  return /^[A-Z_-]+$/.test(f) ? f.toLowerCase() : f;
}

function inWords(op: Operation, f: string): Operation {
  const name = op.f.trim();
  // Nothing is there any more.
  if (/^del/i.test(name) && f === 'write') return { ...op, f, value: null };
  const [isMore, isLess] = [/^inc/i.test(name), /^(?:dec|subtract)/i.test(name)];
  if (f !== 'add' || !(isMore || isLess)) return { ...op, f };
  // Without a number it is one, unless the name asks for a number: then the model refuses it.
  const by = op.value ?? (/(?:by|subtract)$/i.test(name) ? undefined : 1);
  return { ...op, f, value: isLess && typeof by === 'number' ? -by : by };
}

/** Jepsen's causal-reverse and comments tests `write` an element and `read` all of them. */
function writesElements(history: History): boolean {
  const isScalarRead = ({ type, f, value = null }: Operation): boolean =>
    type === 'ok' && f === 'read' && value !== null && !Array.isArray(value);
  return history.some(({ f }) => f === 'write') && !history.some(isScalarRead);
}

/** The history with the function names of a model; the same history if it has them already. */
export function withFunctionsOf(model: string, history: History): History {
  const words = new Map(Object.entries(wordsOf[model] ?? {}));
  if (wordsOf[model] === set && writesElements(history)) words.set('write', 'add');
  const known = new Map<string, string>();
  const wordFor = (f: string): string => {
    let word = known.get(f);
    if (word === undefined) {
      const plain = plainName(f);
      word = words.get(plain) ?? plain;
      known.set(f, word);
    }
    return word;
  };
  const isOther = ({ process, f }: Operation): boolean => process !== 'nemesis' && wordFor(f) !== f;
  if ([...invocationCounts(history).keys()].every((f) => wordFor(f) === f)) return history;
  return history.map((op) => (isOther(op) ? inWords(op, wordFor(op.f)) : op));
}

export function inWordsOf(model: string, read: ReadHistory): ReadHistory {
  const history = withFunctionsOf(model, read.history);
  return history === read.history ? read : { ...read, history };
}

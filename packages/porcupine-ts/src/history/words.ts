/** Other recorders' names for the functions of the models. */

import { invocationCounts } from './long/functions.ts';
import type { History, Operation } from './operation.ts';
import type { ReadHistory } from './reader.ts';
import { abbreviateCas } from './whole.ts';

type Aliases = Readonly<Record<string, string>>;

const register: Aliases = {
  get: 'read',
  put: 'write',
  set: 'write',
  delete: 'write',
  del: 'write',
};
const counter: Aliases = {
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
const queue: Aliases = {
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
const lock: Aliases = { lock: 'acquire', unlock: 'release' };
/** Also covers Maelstrom's broadcast workload. */
const set: Aliases = { insert: 'add', broadcast: 'add', delete: 'remove' };

const aliasesOf: Readonly<Record<string, Aliases>> = {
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

/** Lower-cases all-caps names such as `WRITE`, but not mixed-case ones. */
function plainName(given: string): string {
  const f = abbreviateCas(given.trim());
  return /^[A-Z_-]+$/.test(f) ? f.toLowerCase() : f;
}

function renamed(op: Operation, f: string): Operation {
  const name = op.f.trim();
  // A delete writes null.
  if (/^del/i.test(name) && f === 'write') return { ...op, f, value: null };
  const [isIncrement, isDecrement] = [/^inc/i.test(name), /^(?:dec|subtract)/i.test(name)];
  if (f !== 'add' || !(isIncrement || isDecrement)) return { ...op, f };
  // The amount defaults to 1, except for names such as `incrby`, where the model rejects a missing
  // one.
  const amount = op.value ?? (/(?:by|subtract)$/i.test(name) ? undefined : 1);
  return { ...op, f, value: isDecrement && typeof amount === 'number' ? -amount : amount };
}

/** Jepsen's causal-reverse and comments tests `write` an element and `read` all of them. */
function writesElements(history: History): boolean {
  const isScalarRead = ({ type, f, value = null }: Operation): boolean =>
    type === 'ok' && f === 'read' && value !== null && !Array.isArray(value);
  return history.some(({ f }) => f === 'write') && !history.some(isScalarRead);
}

/** The history with the function names of a model; the same history if it has them already. */
export function withFunctionsOf(model: string, history: History): History {
  const aliases = new Map(Object.entries(aliasesOf[model] ?? {}));
  if (aliasesOf[model] === set && writesElements(history)) aliases.set('write', 'add');
  const known = new Map<string, string>();
  const nameFor = (f: string): string => {
    let name = known.get(f);
    if (name === undefined) {
      const plain = plainName(f);
      name = aliases.get(plain) ?? plain;
      known.set(f, name);
    }
    return name;
  };
  const isAlias = ({ process, f }: Operation): boolean => process !== 'nemesis' && nameFor(f) !== f;
  if ([...invocationCounts(history).keys()].every((f) => nameFor(f) === f)) return history;
  return history.map((op) => (isAlias(op) ? renamed(op, nameFor(op.f)) : op));
}

export function normalizeFunctions(model: string, read: ReadHistory): ReadHistory {
  const history = withFunctionsOf(model, read.history);
  return history === read.history ? read : { ...read, history };
}

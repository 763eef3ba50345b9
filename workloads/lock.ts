/**
 * Locks: acquire and release. Each grant has a fencing token, which distinguishes a former holder
 * from the current one.
 */

import type { z } from 'zod';
import { keyName } from '#checkers/identity';
import { type LockOptions, lock, lockKind } from '#checkers/lock';
import { refusals } from '#checkers/refusals';
import type { Call } from '#packages/core/client/connection';
import type { Thread } from '#packages/core/generator/generator';
import type { Completion, Invocation, Operation } from '#packages/core/history/operation';
import {
  completing,
  drawKeyed,
  keyedGenerator,
  keyedOptions,
  newestKeys,
  noSuchOperation,
  notAnAnswer,
  type ObjectPlan,
} from './keyed.ts';
import { modelOptionSchemas, pickModelOptions } from './model-options.ts';
import { withPurpose } from './purpose.ts';
import type { Workload, WorkloadKind } from './workload.ts';

/** What the clients know of a lock. */
interface Known {
  /** The holder. */
  readonly by: Thread | undefined;
  /** The latest token granted, or 0. */
  readonly token: number;
}

/**
 * The holder's next operation is a release. One in six operations of the other threads releases a
 * token that was already released, which the lock must reject.
 */
const plan: ObjectPlan<Known> = {
  prefix: 'm',
  fresh: { by: undefined, token: 0 },
  draw: (random, known, thread) => {
    if (known.by === thread) return { op: { f: 'release', value: known.token }, state: known };
    const old = known.by === undefined ? known.token : known.token - 1;
    const isLate = random.below(6) === 0 && old > 0;
    // Biased towards the most recently released token.
    const value = isLate ? Math.max(1, old - random.below(2) * random.below(old)) : null;
    return { op: { f: isLate ? 'release' : 'acquire', value }, state: known };
  },
  isBound: ({ by }, thread) => by === thread,
  learn,
};

function learn(known: Known, { f, type, value }: Operation, thread: Thread): Known | 'retired' {
  // A release by another thread carries a stale token and changes nothing.
  if (f === 'release' && known.by !== thread) return known;
  // After an indeterminate operation, the holder may never be known.
  if (type === 'info') return 'retired';
  if (type === 'fail') return known;
  if (f === 'release') return { ...known, by: undefined };
  return f === 'acquire' && typeof value === 'number' ? { by: thread, token: value } : known;
}

interface Leased extends Known {
  /** The token of the grant before. */
  readonly former?: number;
  /** Whether the holder lets its lease expire. */
  readonly isAbandoned?: boolean;
}

/**
 * One in four holders never releases, and does not acquire either, because the lock may be
 * reentrant. A late release with the former token must not end the next grant.
 */
const leasePlan: ObjectPlan<Leased> = {
  prefix: plan.prefix,
  fresh: plan.fresh,
  draw(random, state, thread) {
    if (state.by !== thread) {
      const value = (random.below(4) === 0 ? state.former : undefined) ?? null;
      return { op: { f: value === null ? 'acquire' : 'release', value }, state };
    }
    return state.isAbandoned || random.below(4) === 0
      ? { op: { f: 'look', value: null }, state: { ...state, isAbandoned: true } }
      : { op: { f: 'release', value: state.token }, state };
  },
  isBound: ({ by, isAbandoned }, thread) => by === thread && !isAbandoned,
  learn(state, event, thread) {
    const known = learn(state, event, thread);
    if (known === 'retired' || known.token === state.token || state.token === 0) return known;
    return { ...known, former: state.token };
  },
};

function call({ f, key, value }: Invocation, { leaseMs }: Options): Call {
  const lease = leaseMs === undefined ? {} : { leaseMs };
  switch (f) {
    case 'acquire':
      return { f: 'acquire', key: keyName(key), ...lease };
    case 'release':
      return { f: 'release', key: keyName(key), token: Number(value) };
    case 'look':
      return withPurpose('lock-probe', { f: 'read', key: keyName(key), ...lease });
    default:
      throw noSuchOperation('lock', f);
  }
}

function interpret(op: Invocation, result: unknown): Completion {
  const { f, value } = op;
  switch (f) {
    case 'acquire':
      if (result === null)
        return { type: 'fail', value, error: 'precondition: somebody has the lock' };
      return typeof result === 'number'
        ? { type: 'ok', value: result }
        : notAnAnswer(op, result, 'info');
    case 'release':
      // A rejection is a result: the lock was not held with this token.
      return typeof result === 'boolean'
        ? { type: 'ok', value: result }
        : notAnAnswer(op, result, 'info');
    default:
      return { type: 'ok', value: result };
  }
}

const options = keyedOptions(3, 60).extend(
  modelOptionSchemas<Pick<LockOptions, 'init' | 'leaseMs'>>(lockKind.options),
);
type Options = z.infer<typeof options>;

export const lockWorkload: WorkloadKind<Options> = {
  name: 'lock',
  summary: 'lock acquires and releases with fencing tokens; checks mutual exclusion',
  options,
  draw: drawKeyed(10, 40, 200),
  traits: { hasStatefulConnections: true },
  magnitudes: {
    activeKeys: { min: 1, max: 300, scales: 'keys' },
    operationsPerKey: { min: 40, max: 2000, scales: 'lifetime' },
  },
  create: (chosen): Workload => ({
    name: 'lock',
    claim:
      'One client at a time holds each lock, and each grant has a higher token than all before.',
    generator: keyedGenerator(chosen.leaseMs === undefined ? plan : leasePlan, chosen),
    probe: { f: 'look', key: 'm0', value: null },
    repeatableWrites: ['acquire'],
    finalOperations: (history) =>
      newestKeys(history, 2 * chosen.activeKeys).map((key) => ({ f: 'acquire', key, value: null })),
    finalReads: { read: (key) => ({ f: 'acquire', key, value: null }), blockedMs: chosen.leaseMs },
    call: (op) => call(op, chosen),
    completion: completing((f) => f === 'look', interpret),
    checkers: [
      lock(pickModelOptions('lock', lockKind.options, chosen)),
      refusals({ initial: chosen.init }),
    ],
  }),
};

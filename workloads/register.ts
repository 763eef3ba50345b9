/**
 * Reads, writes, deletes and compare-and-sets on many registers, a few of which are active at a
 * time. Half of the clients only read.
 */

import { z } from 'zod';
import { notAnAnswer } from '#checkers/answers';
import { causal } from '#checkers/causal/causal';
import type { Checker } from '#checkers/checker';
import { implies, isOnlyEventual } from '#checkers/consistency';
import { eventual, unconvergedKeys } from '#checkers/eventual/eventual';
import { keyName } from '#checkers/identity';
import { linearizable, linearizableModel } from '#checkers/linearizable/linearizable';
import { refusals } from '#checkers/refusals';
import { sequential } from '#checkers/sequential';
import type { Call } from '#packages/core/client/connection';
import { BadInput } from '#packages/core/errors';
import type { Completion, Invocation, Operation } from '#packages/core/history/operation';
import { fraction, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { durability, readOfKey } from './durability.ts';
import { readsAsMissing } from './empty-value.ts';
import { fractionOption } from './key-options.ts';
import {
  completing,
  isRead,
  keyedGenerator,
  keyedOptions,
  newestKeys,
  type ObjectPlan,
} from './keyed.ts';
import { modelOptionSchemas, pickModelOptions } from './model-options.ts';
import { withPurpose } from './purpose.ts';
import { valueSizeOption } from './value-size.ts';
import type { Workload, WorkloadKind, WorkloadSettings } from './workload.ts';

interface RegisterOptions {
  readonly init?: unknown;
  readonly initFromFirstRead?: boolean;
}

const model = linearizableModel('cas-register');

const optionsSchema = keyedOptions(5, 150).extend({
  readShare: fractionOption(
    0.5,
    'fraction of the clients that only read; a single client reads with this probability',
  ),
  dedicatedReaders: z
    .boolean()
    .optional()
    .describe(
      'false: every client reads with probability readShare; by default true, except in a comparison',
    ),
  cas: z
    .boolean()
    .optional()
    .describe('false: updates are only writes; by default as the system supports'),
  delete: z
    .boolean()
    .optional()
    .describe("some updates are deletes; by default if your adapter's client has `delete`"),
  emptyValues: z
    .boolean()
    .optional()
    .describe('some writes store the empty string; by default with --odd-values, for a program'),
  erasureOneIn: z
    .int()
    .min(1)
    .optional()
    .describe(
      'one in so many updates of a written key is a delete or an empty value; 8 by default',
    ),
  ...valueSizeOption,
  ...modelOptionSchemas<RegisterOptions>(model.options),
});
type Options = z.infer<typeof optionsSchema>;

/**
 * The state of one key. Values are 0, 1, 2, ... per key, so that a read identifies its writer; 0
 * catches systems that confuse it with nil.
 */
interface KeyState {
  readonly nextValue: number;
  /** The latest value seen in a completion, so that a compare-and-set is likely to succeed. */
  readonly seen: number | null;
  /** A key gets the empty value once, so that it too identifies its writer. */
  readonly hadEmptyValue?: boolean;
  /** The write of null that replaces an empty value which reads would take for a missing key. */
  readonly nullWrite?: 'due' | 'invoked' | undefined;
}

/** No key ever holds this value. */
const neverWritten = -1;

/**
 * Two in three updates are writes, and the rest compare-and-sets. One in eight of those expects a
 * value that was never written, and must fail.
 */
function drawUpdate(random: Random, state: KeyState, hasCas: boolean): Invocation {
  const { nextValue, seen, nullWrite } = state;
  // Unlike its reads, a server's compare-and-set may tell the empty value from a missing key.
  const isAmbiguous = seen === null && nullWrite !== undefined;
  if (!hasCas || isAmbiguous || random.below(3) < 2) return { f: 'write', value: nextValue };
  return { f: 'cas', value: [random.below(8) === 0 ? neverWritten : seen, nextValue] };
}

/** A delete or an empty value, each for some updates of a key that was written before. */
function drawErasure(random: Random, state: KeyState, options: Options): Invocation | undefined {
  const { erasureOneIn = 8 } = options;
  if (state.nextValue === 0) return undefined;
  if (state.nullWrite === 'due') return { f: 'write', value: null };
  if (options.delete && random.below(erasureOneIn) === 0) return { f: 'delete', value: null };
  const isEmpty = options.emptyValues && !state.hadEmptyValue && random.below(erasureOneIn) === 0;
  return isEmpty ? { f: 'write', value: '' } : undefined;
}

/** Keys with a longer life are never retired early: the system may be a single register. */
const ordinaryLifetimeMax = 600;

/** Whether a successful operation has sent the empty value. */
export const writesEmptyValue = ({ f, value }: Invocation): boolean =>
  f === 'write' && (value === '' || value === null);

/** Half of the erasures retire their key, because the next write would hide their loss. */
const retiresKey = (op: Operation, state: KeyState, options: Options): boolean =>
  (op.f === 'delete' || writesEmptyValue(op)) &&
  state.nextValue % 2 === 0 &&
  options.operationsPerKey <= ordinaryLifetimeMax;

/** The value that a completed operation wrote or read. */
function seenIn(op: Operation): number | null | undefined {
  if (op.f === 'delete') return null;
  const value = op.f === 'cas' && Array.isArray(op.value) ? op.value[1] : op.value;
  return typeof value === 'number' ? value : undefined;
}

/** Some threads only read, so that reads continue on an isolated node where updates block. */
const planOf = (
  options: Options,
  { concurrency, consistencyModels }: WorkloadSettings,
): ObjectPlan<KeyState> => ({
  prefix: 'k',
  fresh: { nextValue: 0, seen: null },
  draw(random, state, thread) {
    const { readShare, dedicatedReaders, cas } = options;
    const isReading =
      concurrency === 1 || dedicatedReaders === false
        ? fraction(random) < readShare
        : Number(thread) < Math.floor(concurrency * readShare);
    if (isReading) return { op: { f: 'read', value: null }, state };
    const op = drawErasure(random, state, options) ?? drawUpdate(random, state, cas !== false);
    const hadEmptyValue = state.hadEmptyValue || op.value === '';
    const nullWrite = state.nullWrite && 'invoked';
    const { nextValue, seen } = state;
    return { op, state: { nextValue: nextValue + 1, seen, hadEmptyValue, nullWrite } };
  },
  learn(state, event) {
    if (readsAsMissing(event.error) && canCheckDeletes(consistencyModels))
      return { ...state, nullWrite: 'due' };
    if (event.type !== 'ok') return state;
    if (retiresKey(event, state, options)) return 'retired';
    const seen = seenIn(event);
    return seen === undefined || seen === state.seen ? state : { ...state, seen };
  },
});

export function registerCall(op: Invocation): Call {
  const key = keyName(op.key);
  switch (op.f) {
    case 'read':
      return { f: 'read', key };
    case 'write': {
      const write = { f: 'write', key, value: op.value } as const;
      return writesEmptyValue(op) ? withPurpose('empty-value', write) : write;
    }
    case 'delete':
      return { f: 'delete', key };
    case 'cas': {
      const [from, to] = op.value as readonly [unknown, unknown];
      return { f: 'cas', key, from, to };
    }
    default:
      throw new RangeError(`the register workload has no operation ${op.f}`);
  }
}

/** A malformed response must count neither as a read nor as a failed precondition. */
function interpret(op: Invocation, result: unknown): Completion {
  const { f, value } = op;
  if (f === 'write' || f === 'delete' || (f === 'cas' && result === true))
    return { type: 'ok', value };
  if (f === 'cas') {
    return result === false
      ? { type: 'fail', value, error: 'precondition: another value was there' }
      : { type: 'info', value, error: `${notAnAnswer}${JSON.stringify(result)}` };
  }
  return result === undefined
    ? { type: 'fail', value, error: `${notAnAnswer}it has no value` }
    : { type: 'ok', value: result };
}

export const registerCompletion = completing(isRead, interpret);

/**
 * The property and its checkers. Whether a compare-and-set was right to fail depends on real time,
 * which only linearizability respects.
 */
function guaranteeOf(
  options: Options,
  models: readonly string[] = ['linearizable'],
): { readonly claim: string; readonly checkers: readonly Checker[] } {
  const modelOptions = pickModelOptions<RegisterOptions>('register', model.options, options);
  if (implies(models, 'linearizable')) {
    return {
      claim: 'Each key behaves like one atomic register: every read returns the latest write.',
      checkers: [
        linearizable({ model: 'cas-register', ...modelOptions }),
        refusals(options.initFromFirstRead === true ? {} : { initial: options.init ?? null }),
      ],
    };
  }
  return implies(models, 'sequential')
    ? {
        claim:
          'The registers are sequentially consistent: one total order of all operations respects the order of each client, and no acknowledged write is lost.',
        checkers: [sequential(modelOptions)],
      }
    : {
        claim:
          'The registers are causally consistent: a client that saw a write sees all that preceded it, and no acknowledged write is lost.',
        checkers: [causal(modelOptions)],
      };
}

/** Under eventual consistency, every fourth key takes this many updates, so that they conflict. */
const contendedUpdates = 12;

/**
 * Only final values can show a loss, and an overwrite would hide it. So most keys are retired at
 * their first acknowledged update.
 */
function eventualParts(
  options: Options,
  settings: WorkloadSettings,
): Required<Pick<Workload, 'claim' | 'generator' | 'finalReads' | 'checkers'>> {
  const modelOptions = pickModelOptions<RegisterOptions>('register', model.options, options);
  const { concurrency, nodes, nodesWithClients } = settings;
  const plan = planOf(options, settings);
  const learn: typeof plan.learn = (state, event, thread) => {
    const updates =
      Number(String(event.key).slice(plan.prefix.length)) % 4 === 3 ? contendedUpdates : 1;
    if (event.type === 'ok' && !isRead(event.f) && state.nextValue >= updates) return 'retired';
    return plan.learn?.(state, event, thread) ?? state;
  };
  const test = { nodes: nodes.length, clients: nodesWithClients ?? concurrency };
  return {
    claim:
      'The registers are eventually consistent: no acknowledged write is lost, no value is invented, and the replicas converge.',
    generator: keyedGenerator({ ...plan, learn }, options),
    finalReads: {
      read: readOfKey,
      missing: (history) => unconvergedKeys(history, modelOptions),
      mayBeStale: true,
    },
    checkers: [eventual({ ...modelOptions, anyWriteOrder: true, test })],
  };
}

/** The models in between need each read to identify its writer, which a read of null does not. */
export const canCheckDeletes = (models: readonly string[] = ['linearizable']): boolean =>
  implies(models, 'linearizable') || isOnlyEventual(models);

export const register: WorkloadKind<Options> = {
  name: 'register',
  summary: 'reads, writes and compare-and-sets on many keys; each key is one linearizable register',
  options: optionsSchema,
  draw: (random) => ({
    activeKeys: weighted(random, [
      [1, 3],
      [2, 2],
      [5, 1],
    ] as const),
    operationsPerKey: weighted(random, [
      [150, 2],
      [40, 1],
      [600, 1],
      // Exercises the first operations on a key.
      [8, 1],
    ] as const),
    readShare: weighted(random, [
      [0.5, 2],
      [0.2, 2],
      [0.8, 1],
      // With few writes, a node that missed some may still be up to date.
      [0.95, 1],
    ] as const),
  }),
  fitted: (options, serves) =>
    options.cas === undefined && !serves({ f: 'cas', key: 'k0', from: null, to: 0 })
      ? { cas: false }
      : {},
  fixedMix: { dedicatedReaders: false },
  traits: { hasRegisters: true, allowsSpareClients: true },
  sharpness: 2,
  consistency: { scope: 'objects', needs: 'eventual' },
  magnitudes: {
    activeKeys: { min: 1, max: 300, scales: 'keys' },
    operationsPerKey: { min: 60, max: 3000, scales: 'lifetime' },
  },
  create(options, settings): Workload {
    const { consistencyModels } = settings;
    if (options.delete && !canCheckDeletes(consistencyModels)) {
      throw new BadInput(
        `deletes cannot be checked under ${consistencyModels?.join(', ')}; allowed: linearizable, eventual`,
      );
    }
    const { claim, checkers } = guaranteeOf(options, consistencyModels);
    const { init } = options;
    const durable = durability(readOfKey, { kind: 'register', init, consistencyModels });

    return {
      name: 'register',
      claim,
      generator: keyedGenerator(planOf(options, settings), options),
      probe: readOfKey('k0'),
      repeatableWrites: options.delete ? ['write', 'cas', 'delete'] : ['write', 'cas'],
      finalOperations: (history) => newestKeys(history, options.activeKeys).map(readOfKey),
      finalReads: durable.finalReads,
      call: registerCall,
      completion: registerCompletion,
      checkers: [...checkers, durable.checker],
      ...(isOnlyEventual(consistencyModels) && eventualParts(options, settings)),
    };
  },
};

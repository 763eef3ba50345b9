/**
 * Reads, writes and compare-and-sets on many registers, a few of which are active at a time. Half
 * of the clients only read.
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
import type { Completion, Invocation, Operation } from '#packages/core/history/operation';
import { fraction, type Random } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { durability, readOfKey } from './durability.ts';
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
}

/** No key ever holds this value. */
const neverWritten = -1;

/**
 * Two in three updates are writes, and the rest compare-and-sets. One in eight of those expects a
 * value that was never written, and must fail.
 */
function drawUpdate(random: Random, { nextValue, seen }: KeyState, hasCas: boolean): Invocation {
  if (!hasCas || random.below(3) < 2) return { f: 'write', value: nextValue };
  return { f: 'cas', value: [random.below(8) === 0 ? neverWritten : seen, nextValue] };
}

/** The value that a completed operation wrote or read. */
function seenIn(op: Operation): number | undefined {
  const value = op.f === 'cas' && Array.isArray(op.value) ? op.value[1] : op.value;
  return typeof value === 'number' ? value : undefined;
}

/** Some threads only read, so that reads continue on an isolated node where updates block. */
const planOf = (
  { readShare, dedicatedReaders, cas }: Options,
  concurrency: number,
): ObjectPlan<KeyState> => ({
  prefix: 'k',
  fresh: { nextValue: 0, seen: null },
  draw(random, state, thread) {
    const isReading =
      concurrency === 1 || dedicatedReaders === false
        ? fraction(random) < readShare
        : Number(thread) < Math.floor(concurrency * readShare);
    if (isReading) return { op: { f: 'read', value: null }, state };
    const op = drawUpdate(random, state, cas !== false);
    return { op, state: { nextValue: state.nextValue + 1, seen: state.seen } };
  },
  learn(state, event) {
    const seen = event.type === 'ok' ? seenIn(event) : undefined;
    return seen === undefined || seen === state.seen ? state : { ...state, seen };
  },
});

export function registerCall(op: Invocation): Call {
  const key = keyName(op.key);
  switch (op.f) {
    case 'read':
      return { f: 'read', key };
    case 'write':
      return { f: 'write', key, value: op.value };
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
  if (f === 'write' || (f === 'cas' && result === true)) return { type: 'ok', value };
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
  { concurrency, nodes, nodesWithClients }: WorkloadSettings,
): Required<Pick<Workload, 'claim' | 'generator' | 'finalReads' | 'checkers'>> {
  const modelOptions = pickModelOptions<RegisterOptions>('register', model.options, options);
  const plan = planOf(options, concurrency);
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
  traits: { hasRegisters: true },
  sharpness: 2,
  consistency: { scope: 'objects', needs: 'eventual' },
  magnitudes: {
    activeKeys: { min: 1, max: 300, scales: 'keys' },
    operationsPerKey: { min: 60, max: 3000, scales: 'lifetime' },
  },
  create(options, settings): Workload {
    const { concurrency, consistencyModels } = settings;
    const { claim, checkers } = guaranteeOf(options, consistencyModels);
    const { init } = options;
    const durable = durability(readOfKey, { kind: 'register', init, consistencyModels });

    return {
      name: 'register',
      claim,
      generator: keyedGenerator(planOf(options, concurrency), options),
      probe: readOfKey('k0'),
      repeatableWrites: ['write', 'cas'],
      finalOperations: (history) => newestKeys(history, options.activeKeys).map(readOfKey),
      finalReads: durable.finalReads,
      call: registerCall,
      completion: registerCompletion,
      checkers: [...checkers, durable.checker],
      ...(isOnlyEventual(consistencyModels) && eventualParts(options, settings)),
    };
  },
};

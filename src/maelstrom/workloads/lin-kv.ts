/** `lin-kv`: linearizable registers by key, with the operations of our own workload `register`. */

import { z } from 'zod';
import type { Generator } from '#packages/core/generator/generator';
import { map } from '#packages/core/generator/index';
import { emit, pending } from '#packages/core/generator/source';
import type { Completion, Invocation } from '#packages/core/history/operation';
import { isUnsupportedCas } from '#packages/core/history/refusal';
import { keyDistribution } from '#workloads/key-choice';
import { activeKeysOption, operationsPerKeyOption } from '#workloads/key-options';
import { register } from '#workloads/register';
import type { Workload, WorkloadKind } from '#workloads/workload';
import type { Body } from '../protocol.ts';
import { withRetries } from '../retries.ts';
import { numberOf } from './keys.ts';
import { sharedCheckers, sharedOptions } from './options.ts';
import { anything, like, ofType, speaking } from './words.ts';

const options = sharedOptions.extend({
  activeKeys: activeKeysOption(5),
  operationsPerKey: operationsPerKeyOption(150),
  keys: keyDistribution.optional().describe('as in `register`'),
  readShare: z.number().min(0).max(1).optional().describe('as in `register`'),
  dedicatedReaders: z.boolean().optional().describe('as in `register`'),
  cas: z
    .boolean()
    .optional()
    .describe('false: updates are only writes; by default once a node responds with error 10'),
});

const isMissing = (error: string): boolean => error.startsWith('key-does-not-exist');

/**
 * Only the services create a key on a cas. Here a missing key is an error that says nothing about
 * its value.
 */
function refusedCas(error: string, { value }: Invocation): Completion {
  const [from] = value as readonly unknown[];
  const isRefusal = error.startsWith('precondition-failed') || (isMissing(error) && from !== null);
  const text = isRefusal ? `precondition: ${error.replace(/^[\w-]+: /, '')}` : error;
  return { type: 'fail', value, error: text };
}

/**
 * Maelstrom's clients only ever expect small natural numbers, and nodes rely on that. Where
 * `register` expects no value or -1, this expects the next value to be written, which the key is
 * unlikely to have yet.
 */
function withNaturalFrom(op: Invocation): Invocation {
  if (op.f !== 'cas') return op;
  const [from, to] = op.value as readonly [number | null, number];
  return from !== null && from >= 0 ? op : { ...op, value: [to + 1, to] };
}

const asWrite = (op: Invocation): Invocation =>
  op.f === 'cas' ? { ...op, f: 'write', value: (op.value as readonly unknown[])[1] } : op;

/** Replaces compare-and-sets by writes once a node has responded that it has none. */
const withOptionalCas = (inner: Generator): Generator => ({
  next(context) {
    const next = inner.next(context);
    if (next.kind === 'done') return next;
    const rest = withOptionalCas(next.then);
    return next.kind === 'pending' ? pending(rest, next.untilNs) : emit(next.planned, rest);
  },
  update(context, event, thread) {
    const updated = inner.update(context, event, thread);
    return isUnsupportedCas(event) ? map(asWrite, updated) : withOptionalCas(updated);
  },
});

export const linKv: WorkloadKind<z.infer<typeof options>, Body> = {
  name: 'lin-kv',
  summary: 'reads, writes and compare-and-sets; each key is one linearizable register',
  options,
  fixedMix: { dedicatedReaders: false },
  traits: { hasRegisters: true, allowsSpareClients: true },
  create({ availability, ...keys }, settings) {
    const { setup: _, ...registers } = register.create(register.options.parse(keys), settings);
    const generator = map(withNaturalFrom, registers.generator);
    const workload: Workload<Body> = {
      ...registers,
      name: 'lin-kv',
      generator: withOptionalCas(generator),
      ...speaking({
        read: {
          isRead: true,
          ask: ({ key }) => ({ type: 'read', key: numberOf(key) }),
          answer: like(
            z.looseObject({ type: z.literal('read_ok'), value: anything }),
            (answer) => answer.value,
          ),
          expected: '{"type": "read_ok", "value": the value}',
          refused: (error, { value }) =>
            isMissing(error) ? { type: 'ok', value: null } : { type: 'fail', value, error },
        },
        write: {
          ask: ({ key, value }) => ({ type: 'write', key: numberOf(key), value }),
          ...ofType('write_ok'),
        },
        cas: {
          ask({ key, value }) {
            const [from, to] = value as readonly unknown[];
            return { type: 'cas', key: numberOf(key), from, to };
          },
          ...ofType('cas_ok'),
          refused: refusedCas,
        },
      }),
      checkers: [
        ...registers.checkers,
        ...sharedCheckers({ availability }, { read_ok: ['value'], write_ok: [], cas_ok: [] }),
      ],
    };
    return withRetries(workload, { availability });
  },
};

/**
 * `txn-list-append` and `txn-rw-register`: our own transaction workloads, checked against the
 * requested consistency models.
 */

import { z } from 'zod';
import type { Checker } from '#checkers/checker';
import { listAppend } from '#checkers/list-append';
import { rwRegister } from '#checkers/rw-register';
import type { Outcome } from '#packages/core/client/connection';
import { writesPerKeyOption } from '#workloads/key-options';
import {
  transactionCompletion,
  transactionOptions,
  transactionParts,
} from '#workloads/transactions';
import type { Workload, WorkloadKind } from '#workloads/workload';
import type { Body } from '../protocol.ts';
import { withRetries } from '../retries.ts';
import { keyOf, numberOf } from './keys.ts';
import { sharedCheckers, sharedOptions } from './options.ts';

type Step = readonly [f: string, key: unknown, value: unknown];

const options = transactionOptions.extend({
  ...sharedOptions.shape,
  writesPerKey: writesPerKeyOption(16),
  consistencyModels: z
    .array(z.string())
    .min(1)
    .default(['strict-serializable'])
    .describe('the consistency models to check transactions against'),
});
type Options = z.infer<typeof options>;

const call: Workload<Body>['call'] = ({ value }) => ({
  type: 'txn',
  txn: (value as readonly Step[]).map(([f, key, written]) => [f, numberOf(key), written]),
});

const answerSchema = z.looseObject({ type: z.literal('txn_ok'), txn: z.array(z.unknown()) });

/** Restores our key names in the steps of a response. Other outcomes are unchanged. */
function translated(outcome: Outcome): Outcome {
  if (outcome.kind !== 'ok') return outcome;
  const parsed = answerSchema.safeParse(outcome.result);
  if (!parsed.success) return outcome;
  const steps = parsed.data.txn.map((step) =>
    Array.isArray(step) ? [step[0], keyOf(step[1]), ...step.slice(2)] : step,
  );
  return { kind: 'ok', result: steps };
}

const transactions = (
  name: string,
  summary: string,
  write: 'append' | 'w',
  judge: (options: Pick<Options, 'consistencyModels'>) => Checker,
): WorkloadKind<Options, Body> => ({
  name,
  summary,
  options,
  create(chosen) {
    const workload: Workload<Body> = {
      name,
      claim: `Transactions are ${chosen.consistencyModels.join(' and ')}.`,
      ...transactionParts(chosen, write),
      call,
      completion: (op, outcome) => transactionCompletion(op, translated(outcome)),
      checkers: [
        judge({ consistencyModels: chosen.consistencyModels }),
        ...sharedCheckers(chosen, { txn_ok: ['txn'] }),
      ],
    };
    // A weaker model may hold only while a client stays with its node.
    return chosen.consistencyModels.includes('strict-serializable')
      ? withRetries(workload, chosen)
      : workload;
  },
});

export const txnListAppend = transactions(
  'txn-list-append',
  'transactions that append to lists and read them',
  'append',
  listAppend,
);

export const txnRwRegister = transactions(
  'txn-rw-register',
  'transactions that write registers and read them',
  'w',
  rwRegister,
);

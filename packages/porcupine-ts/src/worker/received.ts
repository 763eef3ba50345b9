/**
 * Decodes workers' results, so that they refer to the caller's operation objects and not to clones.
 */

import type { Operation } from '../operation.ts';
import type { Part } from '../partitions.ts';
import type { PartitionResult, UnknownReason } from '../result.ts';
import type { SentPartition } from './messages.ts';
import type { AnyModel } from './reference.ts';
import { statesAfter } from './states.ts';

const commonFields = <Input, Output>({ key, operations }: Part<Input, Output>) => ({
  ...(key === undefined ? {} : { key }),
  operations,
});

/** The result for a partition on which no worker reported. */
export const undecided = <Input, Output>(
  part: Part<Input, Output>,
  reason: UnknownReason,
): PartitionResult<unknown, Input, Output> => ({
  ...commonFields(part),
  steps: 0,
  verdict: 'unknown',
  reason,
  partialLinearizations: [[]],
});

interface Context<Input, Output> {
  readonly model: AnyModel;
  /** The operations that the worker was sent. */
  readonly operations: readonly Operation<Input, Output>[];
  /** Why the worker was stopped, if it was. */
  readonly stopped: UnknownReason | undefined;
}

/** Decodes one partition's result. Propagates the model's exceptions. */
export function received<Input, Output>(
  part: Part<Input, Output>,
  sentPart: SentPartition,
  { model, operations, stopped }: Context<Input, Output>,
): PartitionResult<unknown, Input, Output> {
  const at = (index: number): Operation<Input, Output> => {
    const op = operations[index];
    if (op !== undefined) return op;
    throw new Error(`a thread named operation ${index}, which it was not sent`);
  };
  const order = (indices: Int32Array): readonly Operation<Input, Output>[] =>
    Array.from(indices, at);
  const all = { ...commonFields(part), steps: sentPart.steps };
  switch (sentPart.verdict) {
    case 'ok':
      return { ...all, verdict: 'ok', linearization: order(sentPart.linearization) };
    case 'illegal': {
      const { statesBefore, conflict, blocked } = sentPart;
      const partialLinearizations = sentPart.partialLinearizations.map(order);
      const states =
        statesBefore.kind === 'plain'
          ? statesBefore.states
          : statesBefore.orders.flatMap((one) =>
              statesAfter(model, partialLinearizations[one] ?? []),
            );
      return {
        ...all,
        verdict: 'illegal',
        partialLinearizations,
        blocked: at(blocked),
        statesBefore: states,
        ...(conflict === undefined ? {} : { conflict: order(conflict) }),
      };
    }
    case 'unknown':
      return {
        ...all,
        verdict: 'unknown',
        // The thread knows only that it was told to stop.
        reason: sentPart.reason === 'aborted' ? (stopped ?? 'aborted') : sentPart.reason,
        partialLinearizations: sentPart.partialLinearizations.map(order),
      };
  }
}

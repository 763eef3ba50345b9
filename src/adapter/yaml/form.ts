/** The steps with which a YAML adapter initializes its cluster and joins the nodes. */

import { setTimeout as delay } from 'node:timers/promises';
import { limits } from '../../cluster/limits.ts';
import { Mistake, messageOf } from '../mistakes.ts';
import { Poll } from '../poll.ts';
import type { At } from '../system.ts';
import { type Adapter, succeeded } from './commands.ts';
import { commandFor } from './placeholders.ts';
import { type Command, type Step, stepsOf } from './schema.ts';

const retryMs = 200;

/** The steps give up shortly before the start does, so that the error shows their last response. */
const timeoutFraction = 0.9;

function subjectsOf({ for: selection = 'first' }: Step, all: readonly At[]): readonly At[] {
  if (selection === 'first') return all.slice(0, 1);
  if (selection === 'others') return all.slice(1);
  return all.filter(({ group }) => selection === 'all' || group === selection);
}

/**
 * Retries, because a node cannot join before the first one has elected itself. Returns the last
 * failure, if there was no success.
 */
async function retried(
  run: (timeoutMs: number) => Promise<unknown>,
  deadlineMs: number,
): Promise<string | undefined> {
  for (;;) {
    const leftMs = Math.ceil(deadlineMs - performance.now());
    const failure = await new Poll(() => run(leftMs)).within(leftMs).then(
      () => undefined,
      (error: unknown) => {
        if (error instanceof Mistake) throw error;
        return messageOf(error);
      },
    );
    if (failure === undefined || performance.now() + 2 * retryMs > deadlineMs) return failure;
    await delay(retryMs);
  }
}

export async function formCluster(adapter: Adapter, all: readonly At[]): Promise<void> {
  const { described } = adapter;
  const [first] = all as readonly [At];
  const steps = stepsOf(described.form);
  if (steps === undefined)
    return first.run(commandFor(described.form as Command, described, first));
  const deadlineMs =
    performance.now() + timeoutFraction * (described.startTimeoutMs ?? limits.nodeReady);
  for (const [index, step] of steps.entries()) {
    for (const at of subjectsOf(step, all)) {
      const to = step.to === 'self' ? at : first;
      const failure = await retried(
        (timeoutMs) => succeeded(step, adapter, at, { to, timeoutMs }),
        deadlineMs,
      );
      if (failure === undefined) continue;
      throw new Mistake(
        `an error: step ${index + 1} for ${at.node} kept failing: ${failure}\n  next: correct the step, or add \`ok\` if this response is a success`,
      );
    }
  }
}

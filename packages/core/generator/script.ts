/**
 * Operations at fixed times on fixed threads: the operations of a run, for replaying or shrinking.
 */

import { z } from 'zod';
import type { History, Invocation, Operation } from '../history/operation.ts';
import type { Context, Generator, Next, Thread } from './generator.ts';
import { done, emit, pending } from './source.ts';

export const scriptedOperationSchema = z.strictObject({
  /** ms after the start of the workload; later when its thread is still busy. */
  at: z.number().min(0),
  thread: z.number().int().min(0),
  f: z.string().min(1),
  key: z.union([z.string(), z.number()]).optional(),
  value: z.unknown().optional(),
});
export type ScriptedOperation = z.infer<typeof scriptedOperationSchema>;

/**
 * Adapts scripted operations that depend on earlier responses, such as the ack of a delivery. A
 * shrunk or replayed script gets other responses than the recorded run, and a client that ignored
 * them would break the protocol. It has state, so it serves one run.
 */
export interface Rebinding {
  /** Receives every completion. */
  learn(completed: Operation, thread: Thread): void;
  /**
   * The operation to invoke instead, or undefined to skip it. It may depend only on what this
   * thread has completed.
   */
  rebind(op: Invocation, thread: Thread): Invocation | undefined;
}

const unchanged: Rebinding = { learn: () => undefined, rebind: (op) => op };

const invocationOf = ({ f, key, value }: ScriptedOperation): Invocation => ({
  f,
  ...(key === undefined ? {} : { key }),
  ...(value === undefined ? {} : { value }),
});

/** The operations of each thread, in order of time. */
type Queues = readonly (readonly ScriptedOperation[])[];

class Script implements Generator {
  readonly #queues: () => Queues;
  /** How many operations of each thread have been emitted. */
  readonly #done: readonly number[];
  readonly #rebinding: Rebinding;

  constructor(queues: () => Queues, doneOf: readonly number[], rebinding: Rebinding) {
    this.#queues = queues;
    this.#done = doneOf;
    this.#rebinding = rebinding;
  }

  next(context: Context): Next {
    let soonest: ScriptedOperation | undefined;
    let left = false;
    const queues = this.#queues();
    for (const [thread, queue] of queues.entries()) {
      const operation = queue[this.#done[thread] ?? 0];
      if (operation === undefined) continue;
      left = true;
      if (context.isFree(thread) && (soonest === undefined || operation.at < soonest.at)) {
        soonest = operation;
      }
    }
    if (soonest === undefined) return left ? pending(this) : done;
    const { thread, at } = soonest;
    const timeNs = Math.max(context.timeNs, at * 1e6);
    const after = new Script(
      this.#queues,
      queues.map((_, i) => (this.#done[i] ?? 0) + Number(i === thread)),
      this.#rebinding,
    );
    const op = this.#rebinding.rebind(invocationOf(soonest), thread);
    if (op !== undefined) return emit({ kind: 'invoke', timeNs, thread, op }, after);
    const message = `client ${thread} skips a scripted ${soonest.f}: the response that it depends on is missing`;
    return emit({ kind: 'log', timeNs, thread, message }, after);
  }

  update(_context: Context, event: Operation, thread: Thread): Generator {
    if (event.type !== 'invoke') this.#rebinding.learn(event, thread);
    return this;
  }
}

function queuesOf(operations: readonly ScriptedOperation[]): Queues {
  const threads = operations.reduce((most, { thread }) => Math.max(most, thread + 1), 0);
  return Array.from({ length: threads }, (_, thread) =>
    operations.filter((one) => one.thread === thread).toSorted((a, b) => a.at - b.at),
  );
}

/**
 * Emits each operation once, on its thread, at its time or as soon afterwards as the thread is
 * free. A rebinding may change or skip it.
 */
export function scripted(
  operations: readonly ScriptedOperation[],
  rebinding: Rebinding = unchanged,
): Generator {
  return amendableScript(() => operations, rebinding);
}

/** As `scripted`. The operations that are not due yet may change. */
export function amendableScript(
  current: () => readonly ScriptedOperation[],
  rebinding: Rebinding = unchanged,
): Generator {
  let [operations, queues] = [current(), queuesOf(current())];
  const currentQueues = (): Queues => {
    if (current() !== operations) [operations, queues] = [current(), queuesOf(current())];
    return queues;
  };
  return new Script(currentQueues, [], rebinding);
}

/**
 * Converts the invocations of a history before `untilNs` to a script, mapping processes back to
 * their threads.
 */
export function scriptOf(
  history: History,
  concurrency: number,
  untilNs: number = Number.POSITIVE_INFINITY,
): ScriptedOperation[] {
  return history.flatMap(({ type, process, time, f, key, value }) =>
    type === 'invoke' && process !== 'nemesis' && time < untilNs
      ? [
          {
            at: time / 1e6,
            thread: process % concurrency,
            f,
            ...(key === undefined ? {} : { key }),
            ...(value === undefined ? {} : { value }),
          },
        ]
      : [],
  );
}

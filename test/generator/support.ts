/** Helpers for the generator tests. */

import type { Generator, Thread } from '#packages/core/generator/generator';
import {
  type Simulated,
  type SimulationOptions,
  type Source,
  simulate,
} from '#packages/core/generator/index';
import { pending } from '#packages/core/generator/source';
import type { Operation } from '#packages/core/history/operation';

export const fs = (events: readonly Simulated[]): string[] =>
  events.map(({ operation }) => operation.f);

export const values = (events: readonly Simulated[]): unknown[] =>
  events.map(({ operation }) => operation.value);

export const timesMs = (events: readonly Simulated[]): number[] =>
  events.map(({ operation }) => operation.time / 1e6);

/** The invocations of a simulation. */
export const invoked = (source: Source, options?: SimulationOptions): readonly Simulated[] =>
  simulate(source, options).invocations;

/** An infinite source of `f` operations. */
export const forever = (f: string) => () => ({ f });

/** A generator that is always pending and records the events it receives. */
export function alwaysPending(received: Operation[] = []): Generator {
  const self: Generator = {
    next: () => pending(self),
    update(_context, event: Operation, _thread: Thread) {
      received.push(event);
      return self;
    },
  };
  return self;
}

/** The interval of each operation, from invocation to completion, in ns. */
export function spans(
  events: readonly Simulated[],
): { f: string; thread: Thread; start: number; end: number }[] {
  const open = new Map<Thread, { f: string; thread: Thread; start: number; end: number }>();
  const all: { f: string; thread: Thread; start: number; end: number }[] = [];
  for (const { operation, thread } of events) {
    if (operation.type === 'invoke') {
      const span = { f: operation.f, thread, start: operation.time, end: Number.POSITIVE_INFINITY };
      open.set(thread, span);
      all.push(span);
    } else {
      const span = open.get(thread);
      if (span === undefined) throw new Error(`completion without invocation on ${thread}`);
      span.end = operation.time;
      open.delete(thread);
    }
  }
  return all;
}

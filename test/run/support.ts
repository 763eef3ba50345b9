/**
 * A fake system in virtual time for interpreter tests, and a well-formedness check for histories.
 */

import assert from 'node:assert/strict';
import type { Generator } from '#packages/core/generator/generator';
import { lift, type Source } from '#packages/core/generator/index';
import type { Completion, History, Invocation, Operation } from '#packages/core/history/operation';
import { stream } from '#packages/core/random/random';
import { type Client, type InterpreterOptions, interpret } from '#src/run/interpreter/interpreter';
import { memoryRecorder } from '#src/run/interpreter/recorder';
import { VirtualTimeline } from './virtual-timeline.ts';

/** The fake client's completion and latency for an operation. */
export type Behaviour = (
  op: Invocation,
  process: number,
) => { readonly afterMs: number; readonly completion: Completion | Error };

export interface FakeSystem {
  readonly timeline: VirtualTimeline;
  readonly opened: { readonly process: number; readonly thread: number }[];
  readonly closed: number[];
  readonly open: (process: number, thread: number) => Client;
}

export const okAfter =
  (afterMs: number): Behaviour =>
  (op) => ({ afterMs, completion: { type: 'ok', value: op.value } });

export function fakeSystem(behave: Behaviour): FakeSystem {
  const timeline = new VirtualTimeline();
  const opened: { process: number; thread: number }[] = [];
  const closed: number[] = [];
  const open = (process: number, thread: number): Client => {
    opened.push({ process, thread });
    return {
      invoke: (op) =>
        new Promise((resolve, reject) => {
          const { afterMs, completion } = behave(op, process);
          timeline.at(timeline.nowNs() + Math.round(afterMs * 1e6), () => {
            if (completion instanceof Error) reject(completion);
            else resolve(completion);
          });
        }),
      close: () => {
        closed.push(process);
      },
    };
  };
  return { timeline, opened, closed, open };
}

export interface Ran {
  readonly history: History;
  readonly system: FakeSystem;
  readonly outcome: Awaited<ReturnType<typeof interpret>>;
}

/** Interprets in virtual time with a history in memory. */
export async function run(
  source: Source | Generator,
  behave: Behaviour,
  options: Partial<InterpreterOptions> = {},
): Promise<Ran> {
  const system = fakeSystem(behave);
  const recorder = options.recorder ?? memoryRecorder();
  const outcome = await system.timeline.runUntil(
    interpret({
      generator: lift(source),
      concurrency: 3,
      random: stream(1, 'test'),
      timeline: system.timeline,
      recorder,
      open: system.open,
      ...options,
    }),
  );
  return { history: recorder.operations, system, outcome };
}

/**
 * Asserts consecutive indices, monotonic times, one operation at a time per process, no process
 * reuse after info, and paired invocations and completions.
 */
export function assertSound(history: History, concurrency: number): void {
  const open = new Map<unknown, Operation>();
  const dead = new Set<unknown>();
  let lastNs = 0;
  history.forEach((op, index) => {
    assert.equal(op.index, index);
    assert.ok(Number.isSafeInteger(op.time) && op.time >= lastNs, `time of ${index}`);
    lastNs = op.time;
    assert.ok(!dead.has(op.process), `process ${op.process} was reused after info`);
    const invocation = open.get(op.process);
    if (op.type === 'invoke') {
      assert.equal(invocation, undefined, `process ${op.process} has two open invocations`);
      open.set(op.process, op);
      assert.ok(open.size <= concurrency + 1);
    } else {
      assert.equal(invocation?.f, op.f, `operation ${index} has no invocation`);
      assert.equal(invocation?.key, op.key);
      open.delete(op.process);
      if (op.type === 'info' && op.process !== 'nemesis') dead.add(op.process);
    }
  });
  assert.equal(open.size, 0, 'operations without a completion');
}

/** `invoke 0 read`, `ok 0 read`, ... */
export const lines = (history: History): string[] =>
  history.map(({ type, process, f }) => `${type} ${process} ${f}`);

/**
 * Collects the steps of a traced program. Such a program is instrumented to report, beside its
 * usual effects, the changes of its state and the source lines that it ran. A report selects from
 * these steps the lines that led to a failure.
 */

import { shorten } from '#reports/kit/text';
import type { SourceRecord, SourceStep } from '#reports/source/types';
import { namedMessage, parseJson } from '#reports/trace/message-text';
import { opened } from '../../../system-kind/messages/values.ts';
import { traceVariable } from '../../../system-kind/source-trace.ts';
import type { Input, Effect as OrdinaryEffect } from '../contract.ts';
import { textOf } from '../payload.ts';
import { arePlaces, type TraceEffect } from './effects.ts';

type Effect = OrdinaryEffect | TraceEffect;

const labelOf = (body: unknown): string =>
  shorten(namedMessage(opened(body))?.label ?? 'a message', 40);

function effectText(effect: Effect): string | undefined {
  if (effect.type === 'send') return `sent ${labelOf(effect.body.value)} to ${effect.to}`;
  if (effect.type === 'write') return 'wrote a record';
  if (effect.type === 'apply') return `applied index ${effect.index}`;
  if (effect.type === 'snapshot') return `installed a snapshot at index ${effect.index}`;
  if (effect.type === 'role') return `was ${effect.role} in term ${effect.term}`;
  if (effect.type === 'panic') return 'panicked';
  if (effect.type === 'respond') return 'responded';
  return effect.type === 'refuse' ? 'refused a request' : undefined;
}

function recordsOf(effect: Effect): SourceRecord[] {
  const { type } = effect;
  const stack = 'stack' in effect && arePlaces(effect.stack) ? effect.stack : [];
  if (effect.type === 'state') return [{ stack, changes: effect.changes }];
  const text = effectText(effect);
  return text
    ? [
        {
          stack,
          effect: {
            type,
            text,
            ...(effect.type === 'send' && { to: effect.to, label: labelOf(effect.body.value) }),
            ...(effect.type === 'apply' && { index: effect.index }),
          },
        },
      ]
    : [];
}

/**
 * Returns how many of a step's records belong to the node's start, when the same step also handles
 * messages or requests. The start ends with the last `state` effect that is marked `starting`, or
 * else with the first `state` effect.
 */
function startRecordsIn(effects: readonly Effect[]): number {
  const last = Math.max(
    effects.findIndex(({ type }) => type === 'state'),
    effects.findLastIndex((effect) => effect.type === 'state' && effect.starting),
  );
  return effects.slice(0, last + 1).flatMap(recordsOf).length;
}

/** Splits a round trip into one step for each node that had inputs. */
function stepsOf(
  effects: readonly Effect[],
  inputs: readonly Input[],
  timeMs: number,
): SourceStep[] {
  return [...Map.groupBy(inputs, ({ node }) => node)].map(([node, batch]) => {
    const own = effects.filter((effect) => effect.node === node);
    const blocks = own.flatMap((effect) => (effect.type === 'blocks' ? effect.blocks : []));
    const isStart = batch[0]?.type === 'start';
    const isServing = batch.some(({ type }) => type === 'message' || type === 'request');
    return {
      node,
      timeMs,
      isStart,
      ...(isStart && isServing && { startRecords: startRecordsIn(own) }),
      received: batch.flatMap((input) =>
        input.type === 'message'
          ? { from: input.from, label: labelOf(parseJson(textOf(input.body))) }
          : [],
      ),
      records: own.flatMap(recordsOf),
      blocks,
    };
  });
}

/** Collects the steps of a traced run. Call `record` after each round trip. */
export interface TraceRecorder {
  /** The steps so far, with times on the simulation's clock. */
  readonly steps: readonly SourceStep[];
  readonly record: (effects: readonly Effect[], inputs: readonly Input[]) => void;
}

/** Returns an empty recorder, or undefined unless the nodes' environment `env` asks for a trace. */
export function traceRecorder(
  env: object | undefined,
  nowNs: () => number,
): TraceRecorder | undefined {
  if (env === undefined || !(traceVariable in env)) return undefined;
  const steps: SourceStep[] = [];
  return {
    steps,
    record: (effects, inputs) => steps.push(...stepsOf(effects, inputs, nowNs() / 1e6)),
  };
}

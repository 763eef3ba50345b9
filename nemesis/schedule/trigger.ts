/**
 * Triggers: a schedule entry with `on` starts at the n-th occurrence of an event instead of at a
 * fixed time, and one with `until` ends at it.
 */

import { z } from 'zod';
import {
  anyCall,
  callOperations,
  newCall,
  processStart,
} from '#packages/faulty-folder/model/calls';
import type { Node } from '../world/world.ts';
import type { Clock } from './clock.ts';

/** The target that means the node where the event occurred. */
export const triggerTarget = 'trigger';

const sources = ['event', 'disk', 'log', 'assertion', 'before', 'message'] as const;
export type TriggerSource = (typeof sources)[number];

function checkPattern(pattern: string, context: z.RefinementCtx): void {
  try {
    new RegExp(pattern);
  } catch (error) {
    context.addIssue({ code: 'custom', message: (error as Error).message });
  }
}

const callPattern = `(${anyCall}|(${callOperations.join('|')})( .+)?)`;
const callExample = `"${anyCall}", or an operation (${callOperations.join(', ')}) and perhaps a file, such as "fsync wal/*.log"`;

export const triggerSchema = z
  .strictObject({
    event: z.string().min(1).optional().describe('a protocol event, such as becomeLeader'),
    disk: z.enum(['write', 'fsync', 'rename']).optional().describe('a disk operation'),
    log: z
      .string()
      .min(1)
      .superRefine(checkPattern)
      .optional()
      .describe('a regular expression that a log line matches'),
    assertion: z.string().min(1).optional().describe('the message of an assertion'),
    message: z
      .literal('new')
      .optional()
      .describe('a message between nodes that is the first of its shape in the test'),
    before: z
      .string()
      .regex(new RegExp(`^(${newCall}|${callPattern})$`, 's'), `"${newCall}", ${callExample}`)
      .optional()
      .describe('a disk call that is about to be made, such as "rename snapshot", or a "new" one'),
    after: z
      .string()
      .regex(
        new RegExp(`^(${processStart}|${callPattern})$`, 's'),
        `"${processStart}", ${callExample}`,
      )
      .optional()
      .describe("with `before`: the node's previous disk call"),
    node: z
      .string()
      .regex(/^n\d+$/, 'a node name such as n2')
      .optional()
      .describe('the only node whose events count'),
    count: z.int().min(1).optional().describe('the occurrence that fires it; 1 by default'),
    delay: z.number().min(0).optional().describe('ms from that occurrence until it fires'),
  })
  .refine((on) => sources.filter((source) => on[source] !== undefined).length === 1, {
    message: `a trigger has exactly one of ${sources.join(', ')}`,
  })
  .refine((on) => on.after === undefined || (on.before ?? newCall) !== newCall, {
    path: ['after'],
    message: 'only with a "before" that names a call',
  })
  .refine((on) => on.count === undefined || (on.before ?? newCall) === newCall, {
    path: ['count'],
    message: '"before" fires at the first matching call; use "at" to skip earlier ones',
  });
export type Trigger = z.infer<typeof triggerSchema>;

export const sourceOf = (on: Trigger): TriggerSource =>
  sources.find((source) => on[source] !== undefined) ?? 'event';

/** Whether it waits for the first message or disk call of a kind, which only a simulation sees. */
export const awaitsNovelty = ({ message, before }: Trigger): boolean =>
  message !== undefined || before === newCall;

/** `event "becomeLeader"`, `disk "fsync" #3 + 5 ms`. */
export function triggerText(on: Trigger): string {
  const source = sourceOf(on);
  const { count = 1, delay = 0 } = on;
  const nth = count > 1 ? ` #${count}` : '';
  const where = `${on.after ? ` after ${JSON.stringify(on.after)}` : ''}${on.node ? ` on ${on.node}` : ''}`;
  return `${source} ${JSON.stringify(on[source])}${where}${nth}${delay > 0 ? ` + ${delay} ms` : ''}`;
}

/** The triggers that start and end a schedule entry. */
export const triggersOf = (entry: {
  readonly on?: Trigger | undefined;
  readonly until?: Trigger | undefined;
}): readonly Trigger[] => [entry.on, entry.until].filter((trigger) => trigger !== undefined);

export interface Occurrence {
  readonly node: Node;
  /** The log line, or the name of the event, operation or assertion. */
  readonly text: string;
  /** For `before`, in simulation: the node's previous disk call. */
  readonly after?: string;
}

export interface TriggeredFault {
  readonly fault: Readonly<Record<string, unknown>>;
  readonly target: string;
  readonly except?: string | undefined;
}

/**
 * Reports every later occurrence of the trigger's event on any node, until the returned function is
 * called. `starts`: the entry that the trigger starts.
 */
export type WatchEvents = (
  on: Trigger,
  listener: (occurrence: Occurrence) => void,
  starts?: TriggeredFault,
) => () => void;

/** Occurrences are stored in the history, and a log line can have any length. */
const maxTextLength = 300;

const hourNs = 3600e9;

/**
 * Resolves with the occurrence that fires the trigger, or, once the signal is aborted or
 * `deadlineNs` has come, with the reason why none did.
 */
export async function awaitTrigger(
  on: Trigger,
  watch: WatchEvents,
  clock: Clock,
  signal: AbortSignal,
  deadlineNs: number = Number.POSITIVE_INFINITY,
): Promise<Occurrence | { readonly reason: string }> {
  const { count = 1, delay = 0 } = on;
  const fired = new AbortController();
  const over = AbortSignal.any([signal, fired.signal]);
  let seen = 0;
  let found: Occurrence | undefined;
  const stop = watch(on, (occurrence) => {
    if (occurrence.node !== (on.node ?? occurrence.node)) return;
    seen += 1;
    if (seen !== count) return;
    found = { ...occurrence, text: occurrence.text.slice(0, maxTextLength) };
    fired.abort('the trigger fired');
  });
  // Waiting on the clock makes a simulation resume this function before its next event.
  const sleep = (ns: number, until: AbortSignal) =>
    clock.sleepUntil(Math.min(deadlineNs, clock.nowNs() + ns), until);
  while (!over.aborted && clock.nowNs() < deadlineNs) await sleep(hourNs, over);
  stop();
  if (found !== undefined && delay > 0) await sleep(delay * 1e6, signal);
  if (found !== undefined && !signal.aborted) return found;
  return {
    reason: `the trigger never fired: ${triggerText(on)} occurred ${seen} ${seen === 1 ? 'time' : 'times'} before the workload ended`,
  };
}

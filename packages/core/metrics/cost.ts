/** Cost: the nodes' messages, bytes and fsyncs per successful operation. */

import type { SentByType } from '../node-status.ts';

/** One sample of a node process's counters, which count from its start. */
export interface CounterSample {
  readonly node: string;
  readonly pid: number;
  readonly counters: {
    /** Omitted if the node does not count them. */
    readonly messagesSent?: number | undefined;
    readonly bytesSent: number;
    readonly sentByType?: SentByType | undefined;
    readonly fsyncs: number;
  };
}

export interface Cost {
  readonly messagesPerOp: number | null;
  readonly bytesPerOp: number | null;
  readonly fsyncsPerOp: number | null;
}

/**
 * Sums the last sample of every process (a restarted node is a new process) and divides by
 * `okCount`. This is a lower bound, because a killed process loses what it counted after its last
 * sample. The values are null without samples or successes.
 */
export function costPerOp(samples: Iterable<CounterSample>, okCount: number): Cost {
  const last = new Map<string, CounterSample['counters']>();
  for (const { node, pid, counters } of samples) last.set(`${node}/${pid}`, counters);
  if (last.size === 0 || okCount === 0) {
    return { messagesPerOp: null, bytesPerOp: null, fsyncsPerOp: null };
  }
  let messages: number | undefined = 0;
  let bytes = 0;
  let fsyncs = 0;
  for (const counters of last.values()) {
    messages = total(messages, counters.messagesSent);
    bytes += counters.bytesSent;
    fsyncs += counters.fsyncs;
  }
  return {
    messagesPerOp: messages === undefined ? null : messages / okCount,
    bytesPerOp: bytes / okCount,
    fsyncsPerOp: fsyncs / okCount,
  };
}

/** Undefined if either term is. */
export const total = (a: number | undefined, b: number | undefined): number | undefined =>
  a === undefined || b === undefined ? undefined : a + b;

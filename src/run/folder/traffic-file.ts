/** `traffic.jsonl`, and how the events of a simulation are counted for it. */

import { join } from 'node:path';
import { z } from 'zod';
import { type TrafficBin, TrafficTally, untyped } from '#packages/core/metrics/traffic';
import type { LoggedEvent } from '#reports/trace/event-log';
import type { SimEvent } from '../../sim/events.ts';
import { runFiles } from './run-files.ts';
import { append } from './write-files.ts';

const parts = z.record(z.string(), z.number());

/** A line of `traffic.jsonl`. */
export const trafficSchema: z.ZodType<TrafficBin> = z.object({
  timeNs: z.number(),
  messages: parts,
  bytes: parts,
  fsyncs: parts,
});

/** Appends the tally's bins to `traffic.jsonl` in a run folder. */
export function writeTraffic(folder: string, tally: TrafficTally): void {
  const lines = tally.bins().map((bin) => `${JSON.stringify(bin)}\n`);
  if (lines.length > 0) append(join(folder, runFiles.traffic), lines.join(''));
}

/** Counts the events of simulated built-in nodes as they happen. */
export function trafficWitness(tally: TrafficTally): (event: SimEvent) => void {
  const inFlight = new Map<string, string>();
  return (event) => {
    const { timeNs } = event;
    // A write without records is the log's seal, which needs no fsync of its own.
    if (event.kind === 'write' && event.records > 0) tally.wrote(timeNs, event.node);
    else if (event.kind === 'fsync') tally.synced(timeNs, event.node);
    else if (event.kind === 'crash') tally.crashed(event.node);
    else if ('from' in event) {
      const key = `${event.from} ${event.to} ${event.id}`;
      if (event.kind === 'sent') {
        inFlight.set(key, event.message);
        return tally.sent(timeNs, event.message, event.bytes ?? 0);
      }
      const type = inFlight.get(key);
      if (event.kind === 'delivered' && type !== undefined) tally.received(timeNs, event.to, type);
      inFlight.delete(key);
    }
  };
}

/** The messages that end in one write share its bytes equally. */
function countWrite(tally: TrafficTally, event: LoggedEvent): void {
  const { timeNs, bytes = '', wireBytes, decoded } = event;
  const size = wireBytes ?? Buffer.byteLength(bytes, 'base64');
  if (decoded === undefined) return tally.sent(timeNs, untyped.undecoded, size);
  if (decoded.length === 0) return tally.sent(timeNs, untyped.framing, size, 0);
  for (const { label, isRaw } of decoded)
    tally.sent(timeNs, isRaw ? untyped.undecoded : label, size / decoded.length);
}

/**
 * Counts the decoded event log of a simulated program, in chronological batches. Only the fsyncs of
 * Dissent's own write-ahead log are attributed: a server may write long after the message that
 * caused it.
 */
export class LogTraffic {
  readonly #tally = new TrafficTally();
  /** The steps that are not counted yet, because events of later batches may precede them. */
  readonly #steps: [timeNs: number, count: () => void][] = [];

  add(events: readonly LoggedEvent[]): this {
    for (const event of events) this.#addSteps(event);
    this.#countUntil(events.at(-1)?.timeNs ?? -Infinity);
    return this;
  }

  finish(): TrafficTally {
    this.#countUntil(Infinity);
    return this.#tally;
  }

  #addSteps(event: LoggedEvent): void {
    const [tally, steps] = [this.#tally, this.#steps];
    const { timeNs, node, kind, change, to, latencyNs, decoded } = event;
    if (kind === 'message' && to !== undefined && event.bytes !== undefined) {
      steps.push([timeNs, () => countWrite(tally, event)]);
      const last = decoded?.at(-1);
      const type = last === undefined || last.isRaw ? untyped.undecoded : last.label;
      if (latencyNs !== undefined)
        steps.push([timeNs + latencyNs, () => tally.received(timeNs + latencyNs, to, type)]);
    } else if (change?.kind === 'wal-write') steps.push([timeNs, () => tally.wrote(timeNs, node)]);
    else if (change?.kind === 'wal-sync') steps.push([timeNs, () => tally.synced(timeNs, node)]);
    else if (change?.kind === 'kill' || change?.kind === 'power-loss')
      steps.push([timeNs, () => tally.crashed(node)]);
  }

  #countUntil(untilNs: number): void {
    const steps = this.#steps.sort(([a], [b]) => a - b);
    const due = steps.findLastIndex(([timeNs]) => timeNs <= untilNs) + 1;
    for (const [, count] of steps.splice(0, due)) count();
  }
}

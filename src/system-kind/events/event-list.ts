/** The protocol events of a simulation. They stay in memory until the run has ended. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LogEvent } from '#checkers/invariants/log-event';
import type { TraceWriter } from '#packages/core/trace-writer';

export interface EventListParts {
  readonly nowNs: () => number;
  /** See `LogEvent`. */
  lateNs(): number;
  readonly onEvent: (event: LogEvent) => void;
}

export class EventList {
  readonly all: LogEvent[] = [];
  readonly #parts: EventListParts;

  constructor(parts: EventListParts) {
    this.#parts = parts;
  }

  /** `sent`: see `LogEvent`. */
  openTrace(node: string, incarnation: number, sent: readonly number[] = []): TraceWriter {
    const { nowNs, onEvent } = this.#parts;
    const lateNs = this.#parts.lateNs();
    let seq = 0;
    const event: TraceWriter['event'] = (fields) => {
      seq += 1;
      const stamp = { timeNs: nowNs(), node, incarnation, seq, lateNs };
      const stamped = Object.assign(stamp, fields);
      if (seq === 1 && sent.length > 0) Object.assign(stamped, { sent });
      this.all.push(stamped);
      onEvent(stamped);
    };
    return { event, close: () => undefined };
  }

  write(folder: string, originNs: number): void {
    for (const [node, events] of Map.groupBy(this.all, (event) => event.node)) {
      const lines = events.map(
        (one) => `${JSON.stringify({ ...one, timeNs: one.timeNs - originNs })}\n`,
      );
      mkdirSync(join(folder, 'nodes', node), { recursive: true });
      writeFileSync(join(folder, 'nodes', node, 'trace.jsonl'), lines.join(''));
    }
  }
}

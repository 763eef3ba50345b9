/** The protocol events of a simulation. They are checked and written when the run has ended. */

import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LogEvent } from '#checkers/invariants/log-event';
import type { TraceWriter } from '#packages/core/trace-writer';
import { batchesOf, SpooledList } from '../../sim/runtime/spooled-list.ts';

export interface EventListParts {
  readonly nowNs: () => number;
  /** See `LogEvent`. */
  lateNs(): number;
  readonly onEvent: (event: LogEvent) => void;
  readonly spool?: string | undefined;
}

export class EventList {
  readonly all: SpooledList<LogEvent>;
  readonly #parts: EventListParts;

  constructor(parts: EventListParts) {
    this.#parts = parts;
    this.all = new SpooledList(parts.spool);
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
    const begun = new Set<string>();
    for (const batch of batchesOf(this.all)) {
      for (const [node, events] of Map.groupBy(batch, (event) => event.node)) {
        const lines = events.map(
          (one) => `${JSON.stringify({ ...one, timeNs: one.timeNs - originNs })}\n`,
        );
        mkdirSync(join(folder, 'nodes', node), { recursive: true });
        // The repeat of a run replaces the files of the first.
        const write = begun.has(node) ? appendFileSync : writeFileSync;
        write(join(folder, 'nodes', node, 'trace.jsonl'), lines.join(''));
        begun.add(node);
      }
    }
  }
}

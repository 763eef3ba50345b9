/** Ignores log lines that may be interleaved, for nodes that have printed such a line. */

import type { EventMonitor } from './check-events.ts';
import type { LogEvent } from './log-event.ts';

/** The event `spliced` follows the first such line within this many events. */
const lookahead = 1000;

export function withoutSplices(monitor: EventMonitor<LogEvent>): EventMonitor<LogEvent> {
  const splicing = new Set<string>();
  const waiting: LogEvent[] = [];
  const pass = (count: number): void => {
    for (const event of waiting.splice(0, count))
      if (!event.mayBeSpliced || !splicing.has(event.node)) monitor.observe(event);
  };
  return {
    observe(event) {
      if (event.ev === 'spliced' && event.line === undefined) splicing.add(event.node);
      if (waiting.push(event) === 2 * lookahead) pass(lookahead);
    },
    result() {
      pass(waiting.length);
      return monitor.result();
    },
  };
}

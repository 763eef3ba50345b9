/** Runs a monitor over the protocol events of a run, whether built-in nodes or logs gave them. */

import type { Anomaly, CheckResult } from '../checker.ts';

export interface EventMonitor<Event> {
  observe(event: Event): void;
  /** `reason` explains the first anomaly. */
  result(): {
    readonly anomalies: readonly Anomaly[];
    readonly reason: string | undefined;
    readonly leads?: readonly Anomaly[];
    readonly details: object;
  };
}

/** The number of events between two checks of the deadline. */
const deadlineCheckInterval = 4096;

export function checkEvents<Event>(
  events: Iterable<Event>,
  monitor: EventMonitor<Event>,
  timeLimitMs: number,
): CheckResult {
  const deadlineMs = performance.now() + timeLimitMs;
  let checked = 0;
  let outOfTime = false;
  for (const event of events) {
    outOfTime = checked % deadlineCheckInterval === 0 && performance.now() > deadlineMs;
    if (outOfTime) break;
    monitor.observe(event);
    checked += 1;
  }
  const { anomalies, reason = '', leads = [], details } = monitor.result();
  const found = { checked, ...(leads.length > 0 && { leads }), ...details };
  if (anomalies.length > 0) return { valid: false, reason, anomalies, ...found };
  const late = `out of time after ${checked} events; raise --check-timeout`;
  const doubt = leads[0]?.explanation ?? (outOfTime ? late : undefined);
  return doubt === undefined
    ? { valid: true, ...found }
    : { valid: 'unknown', reason: doubt, ...found };
}

/** When each node was down or paused, or isolated by a final check. */

import { partitionPoint } from '#packages/core/search';
import type { RunEvent } from '../run/types.ts';

export interface Outage {
  readonly node: string;
  readonly state: 'down' | 'paused' | 'isolated';
  readonly fromMs: number;
  toMs: number;
  /** A final check caused it, so it is not among the faults of the run. */
  readonly isOfCheck?: true;
}

/** Ends the text of an event that a final check caused. */
export const finalCheckMark = 'by a final check';

/** By the text of a stored event. Any other step of a final check ends its outage. */
const states = [
  [/^(killed|lost power|exited|stopped|was given up)/, 'down'],
  [/^paused/, 'paused'],
  [/^isolated/, 'isolated'],
  [/^(started|restarted|resumed)/, 'up'],
] as const;

/** `events` are in order of time. */
export function outagesIn(events: readonly RunEvent[]): Outage[] {
  const outages: Outage[] = [];
  const open = new Map<string, Outage>();
  const change = ({ node, timeMs, text }: RunEvent, state: Outage['state'] | 'up'): void => {
    const last = open.get(node);
    if (last?.state === state) return;
    if (last) last.toMs = timeMs;
    open.delete(node);
    if (state === 'up') return;
    const isOfCheck = text.endsWith(finalCheckMark);
    const outage = { node, state, fromMs: timeMs, toMs: Infinity, ...(isOfCheck && { isOfCheck }) };
    outages.push(outage);
    open.set(node, outage);
  };
  for (const event of events) {
    if (event.kind !== 'process') continue;
    const state = states.find(([words]) => words.test(event.text))?.[1];
    if (state !== undefined) change(event, state);
    else if (event.text.endsWith(finalCheckMark)) change(event, 'up');
  }
  // The restart of a real process that stopped by itself is not recorded, but its responses are.
  for (const outage of outages.filter(({ state }) => state === 'down')) {
    const { node, fromMs, toMs } = outage;
    const first = partitionPoint(events.length, (i) => (events[i] as RunEvent).timeMs <= fromMs);
    for (let at = first; (events[at]?.timeMs ?? Infinity) < outage.toMs; at += 1) {
      const one = events[at] as RunEvent;
      if (one.outcome === 'ok' && one.node === node)
        outage.toMs = Math.min(outage.toMs, one.endMs ?? toMs);
    }
  }
  return outages;
}

export const outageAt = (
  outages: readonly Outage[],
  name: string,
  atMs: number,
): Outage | undefined =>
  outages.find(({ node, fromMs, toMs }) => node === name && fromMs <= atMs && atMs < toMs);

/** When each node was down or paused, or isolated by a final check. */

import { partitionPoint } from '#packages/core/search';
import type { RunEvent } from '../run/types.ts';
import type { Change } from '../trace/change.ts';

export interface Outage {
  readonly node: string;
  readonly state: 'down' | 'paused' | 'isolated';
  readonly fromMs: number;
  toMs: number;
  /** A final check caused it, so it is not among the faults of the run. */
  readonly isOfCheck?: true;
}

const states: Partial<Record<Change['kind'], Outage['state'] | 'up'>> = {
  kill: 'down',
  'power-loss': 'down',
  exit: 'down',
  pause: 'paused',
  isolation: 'isolated',
  start: 'up',
  resume: 'up',
  reconnection: 'up',
};

/** `events` are in order of time. */
export function outagesIn(events: readonly RunEvent[]): Outage[] {
  const outages: Outage[] = [];
  const open = new Map<string, Outage>();
  const enter = ({ node, timeMs, isOfCheck }: RunEvent, state: Outage['state'] | 'up'): void => {
    const last = open.get(node);
    if (last?.state === state) return;
    if (last) last.toMs = timeMs;
    open.delete(node);
    if (state === 'up') return;
    const outage = { node, state, fromMs: timeMs, toMs: Infinity, ...(isOfCheck && { isOfCheck }) };
    outages.push(outage);
    open.set(node, outage);
  };
  for (const event of events) {
    const state = event.change && states[event.change.kind];
    if (state !== undefined) enter(event, state);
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

/**
 * What a history records about the nodes: their exits and restarts, and what faults did to their
 * files.
 */

import { nothingDiscarded } from '#nemesis/world/discarded';
import { remarksIn } from '#packages/core/history/long';
import type { History, Operation } from '#packages/core/history/operation';
import type { FaultFigures } from '#packages/core/metrics/types';
import { plain, shorten } from '../kit/text.ts';
import { finalCheckMark } from '../state/outages.ts';
import type { RunEvent } from './types.ts';

const textMax = 600;

const exits: ReadonlyMap<string, string> = new Map([
  ['node-exit', 'exited'],
  ['node-stopped', 'stopped'],
  ['node-lost', 'was given up'],
]);

const changes: ReadonlyMap<string, readonly [start: string, end: string]> = new Map([
  ['killed', ['killed', 'restarted']],
  ['paused', ['paused', 'resumed']],
]);

function eventsOf({ type, f, time, node, error, value }: Operation): RunEvent[] {
  const timeMs = time / 1e6;
  const exit = exits.get(f);
  if (exit !== undefined) {
    const text = shorten(plain(`${exit}: ${error ?? 'no reason recorded'}`), textMax);
    return [{ timeMs, node: plain(node ?? ''), kind: 'process', text, isNotable: true }];
  }
  if (f === 'outage') {
    const text = plain(`${String(value)} ${finalCheckMark}`);
    return [{ timeMs, node: plain(node ?? ''), kind: 'process', text, isNotable: true }];
  }
  if (f === 'phase')
    return [{ timeMs, node: '', kind: 'process', text: plain(`phase ${String(value)}`) }];
  if (type !== 'info' || (f !== 'power-loss' && f !== 'damage')) return [];
  const { lost, damaged } = Object(Object(value).detail) as Record<string, object | undefined>;
  return Object.entries(lost ?? damaged ?? {}).flatMap(([name, told]: [string, unknown]) => {
    if (typeof told !== 'string' || told === 'was not running') return [];
    const text = shorten(plain(told.replace(/^pid \d+ is gone; /, '')), textMax);
    return {
      timeMs,
      node: plain(name),
      kind: 'disk',
      text,
      ...(text !== nothingDiscarded && { isNotable: true }),
    };
  });
}

/** `faults`: those whose kills and pauses are not recorded otherwise. */
export function eventsInHistory(history: History, faults: readonly FaultFigures[]): RunEvent[] {
  const endMs = (history.at(-1)?.time ?? 0) / 1e6;
  const kills = faults
    .flatMap(({ strikes = [] }) => strikes)
    .filter(({ kind }) => kind === 'killed');
  const struck = faults.flatMap(({ strikes = [], givenUp = [] }) =>
    strikes.flatMap(({ kind, node, startMs, endMs: untilMs }, i): RunEvent[] => {
      const event = { node: plain(node), kind: 'process' } as const;
      if (kind === 'stopping') return [{ ...event, timeMs: startMs, text: 'got SIGTERM' }];
      const [start, end] = changes.get(kind) ?? [];
      if (start === undefined || end === undefined) return [];
      const shutdown = strikes.findLast((one, at) => at < i && one.node === node)?.outcome;
      const isKeptDown = kills.some(
        (one) => one.node === node && one.startMs < untilMs && one.endMs > untilMs,
      );
      const isBack = untilMs < endMs && !givenUp.includes(node) && !isKeptDown;
      return [
        { ...event, timeMs: startMs, text: plain(shutdown ?? start) },
        ...(isBack ? [{ ...event, timeMs: untilMs, text: end }] : []),
      ];
    }),
  );
  return [...struck, ...remarksIn(history).flatMap(eventsOf)];
}

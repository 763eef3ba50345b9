/**
 * What a history records about the nodes: their exits and restarts, and what faults did to their
 * files.
 */

import { discardKindOf } from '#nemesis/world/discarded';
import { remarksIn } from '#packages/core/history/long';
import type { History, Operation } from '#packages/core/history/operation';
import { exitMarks } from '#packages/core/log-marks';
import type { FaultFigures } from '#packages/core/metrics/types';
import { plain, shorten } from '../kit/text.ts';
import type { Change } from '../trace/change.ts';
import type { RunEvent } from './types.ts';

const textMax = 600;

const exits: ReadonlyMap<string, string> = new Map([
  ['node-exit', 'exited'],
  ['node-stopped', 'stopped'],
  ['node-lost', 'was given up'],
]);

/** By the values that a history has for the steps of a final check. */
const steps = {
  killed: { kind: 'kill' },
  restarted: { kind: 'start' },
  paused: { kind: 'pause' },
  resumed: { kind: 'resume' },
  isolated: { kind: 'isolation' },
  reconnected: { kind: 'reconnection' },
} as const satisfies Record<string, Change>;

type Step = keyof typeof steps;

const stepsOfStrikes: ReadonlyMap<string, readonly [start: Step, end: Step]> = new Map([
  ['killed', ['killed', 'restarted']],
  ['paused', ['paused', 'resumed']],
]);

function diskEventsOf({ f, time, value }: Operation): RunEvent[] {
  const { lost, damaged } = Object(Object(value).detail) as Record<string, object | undefined>;
  return Object.entries(lost ?? damaged ?? {}).flatMap(([name, told]: [string, unknown]) => {
    if (typeof told !== 'string' || told === 'was not running') return [];
    const text = shorten(plain(told.replace(/^pid \d+ is gone; /, '')), textMax);
    const change = f === 'power-loss' ? { kind: discardKindOf(text) } : undefined;
    return {
      timeMs: time / 1e6,
      node: plain(name),
      kind: 'disk',
      text,
      ...(change && { change }),
      ...(change?.kind !== 'nothing-discarded' && { isNotable: true }),
    };
  });
}

function eventsOf(remark: Operation): RunEvent[] {
  const { type, f, time, node, error = 'no reason recorded', value } = remark;
  const event = { timeMs: time / 1e6, node: plain(node ?? ''), kind: 'process' } as const;
  const exit = exits.get(f);
  if (exit !== undefined) {
    const text = shorten(plain(`${exit}: ${error}`), textMax);
    const quotesLog =
      f === 'node-exit' && Object.values(exitMarks).some((mark) => error.startsWith(mark));
    const change = { kind: 'exit' } as const;
    return [{ ...event, text, change, isNotable: true, ...(quotesLog && { quotesLog }) }];
  }
  if (f === 'outage') {
    const text = plain(`${String(value)} by a final check`);
    return [{ ...event, text, change: steps[value as Step], isNotable: true, isOfCheck: true }];
  }
  if (f === 'phase') return [{ ...event, node: '', text: plain(`phase ${String(value)}`) }];
  return type === 'info' && (f === 'power-loss' || f === 'damage') ? diskEventsOf(remark) : [];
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
      const [start, end] = stepsOfStrikes.get(kind) ?? [];
      if (start === undefined || end === undefined) return [];
      const shutdown = strikes.findLast((one, at) => at < i && one.node === node)?.outcome;
      const isKeptDown = kills.some(
        (one) => one.node === node && one.startMs < untilMs && one.endMs > untilMs,
      );
      const isBack = untilMs < endMs && !givenUp.includes(node) && !isKeptDown;
      return [
        { ...event, timeMs: startMs, text: plain(shutdown ?? start), change: steps[start] },
        ...(isBack ? [{ ...event, timeMs: untilMs, text: end, change: steps[end] }] : []),
      ];
    }),
  );
  return [...struck, ...remarksIn(history).flatMap(eventsOf)];
}

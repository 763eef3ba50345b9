/** What the faults of a run did to each node's ability to persist its state. */

import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import type { FaultWindow, StorageEffect } from '#packages/core/metrics/faults';

export interface Disturbance {
  readonly kind: string;
  /** The fault as reports word it: `n4 and n5 are isolated`. */
  readonly words?: string | undefined;
  readonly nodes: readonly string[];
  readonly fromNs: number;
  readonly untilNs: number;
  readonly effect: StorageEffect;
}

export type EffectOf = (kind: string, parameters: unknown) => StorageEffect;

export type WordsOf = (fault: FaultWindow) => string;

/** In order of their start, on a clock on which the history begins at `originNs`. */
export function disturbancesIn(
  history: History,
  originNs: number,
  effectOf: EffectOf,
  wordsOf?: WordsOf,
): Disturbance[] {
  const faults = faultWindowsOf(history)
    // A skipped fault that took time may have restarted its target.
    .filter(
      ({ outcome, begunNs, startNs, endNs }) =>
        outcome.kind !== 'skipped' || endNs > (begunNs ?? startNs),
    )
    .map((fault) => {
      const { kind, resolved, hit = [], strikes = [], begunNs, startNs, endNs, parameters } = fault;
      return {
        kind,
        words: wordsOf?.(fault),
        nodes: [...new Set([...resolved, ...hit, ...strikes.map(({ node }) => node)])],
        fromNs: originNs + (begunNs ?? startNs),
        untilNs: originNs + endNs,
        effect: effectOf(kind, parameters),
      };
    });
  const from = (timeNs: number) => ({ fromNs: originNs + timeNs, untilNs: Infinity });
  const exits = remarksIn(history).flatMap(({ f, node, time }): Disturbance[] =>
    f === 'node-exit' && node
      ? [{ kind: 'exit', nodes: [node], ...from(time), effect: 'delays' }]
      : [],
  );
  // The outages of final checks follow each other without a pause.
  const last = remarksIn(history).find(({ f }) => f === 'outage') ?? history.at(-1);
  const endNs = last?.time ?? -Infinity;
  const unknown: Disturbance = { kind: 'end', nodes: [], ...from(endNs), effect: 'delays-all' };
  return [...faults, ...exits, unknown].sort((a, b) => a.fromNs - b.fromNs);
}

/** The latest time after which the node ran undisturbed for `spanNs`, before `untilNs`. */
export function lastCalmStart(
  all: readonly Disturbance[],
  node: string,
  spanNs: number,
  untilNs: number,
): number {
  let [latestNs, calmNs] = [-Infinity, -Infinity];
  for (const one of all) {
    if (one.fromNs >= untilNs) break;
    if (one.effect === 'none' || (one.effect !== 'delays-all' && !one.nodes.includes(node)))
      continue;
    if (one.fromNs - spanNs >= calmNs) latestNs = one.fromNs - spanNs;
    calmNs = Math.max(calmNs, one.untilNs);
  }
  return untilNs - spanNs >= calmNs ? untilNs - spanNs : latestNs;
}

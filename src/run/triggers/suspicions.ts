/**
 * Finds responses that are wrong in some designs only, such as a read that a lease may cover. They
 * never affect a verdict: a hunt follows them up with the fault that would make them harmful.
 */

import type { History, Pair } from '#packages/core/history/operation';
import { pairs } from '#packages/core/history/pairs';
import { responderOf } from '#packages/core/history/responders';
import { pushTo } from '#packages/core/maps';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { partitionPoint } from '#packages/core/search';

/** A response that is wrong in some designs, and that a hunt follows up with a fault. */
export interface Suspicion {
  readonly kind: 'unsynced-write' | 'local-read';
  /** The node that responded. */
  readonly node: string;
  /** When the client had the response, in ms after the start of the workload. */
  readonly ms: number;
  /** The minority that had synced a write, or sent anything since the request. */
  readonly active: readonly string[];
}

export type Activity = 'write' | 'fsync' | 'send';

/** Of each kind. Later ones would make longer tests. */
const keptMax = 8;

export class SuspicionObserver {
  /** By node and activity, on the clock of the history. */
  readonly #timesNs = new Map<string, number[]>();

  add(node: string, activity: Activity, timeNs: number): void {
    pushTo(this.#timesNs, `${node} ${activity}`, timeNs);
  }

  suspicions(history: History, nodes: readonly string[], untilNs: number): Suspicion[] {
    if (nodes.length < 2) return [];
    const all = pairs(history)
      .filter(({ completion }) => completion?.type === 'ok' && completion.time < untilNs)
      .flatMap((pair) => this.#suspicionsOf(pair, nodes));
    return [...Map.groupBy(all, ({ kind }) => kind).values()].flatMap((some) =>
      some.slice(0, keptMax),
    );
  }

  #next(node: string, activity: Activity, fromNs: number): number {
    const times = this.#timesNs.get(`${node} ${activity}`) ?? [];
    return times[partitionPoint(times.length, (i) => (times[i] as number) < fromNs)] ?? Infinity;
  }

  #suspicionsOf(pair: Pair, nodes: readonly string[]): Suspicion[] {
    const { invoke, completion = invoke } = pair;
    const node = responderOf(pair);
    if (node === undefined || !nodes.includes(node)) return [];
    const kind = isReadOnly(invoke) ? 'local-read' : 'unsynced-write';
    const doneNs = (one: string): number => {
      if (kind === 'local-read') return one === node ? 0 : this.#next(one, 'send', invoke.time);
      return this.#next(one, 'fsync', this.#next(one, 'write', invoke.time));
    };
    const active = nodes.filter((one) => doneNs(one) <= completion.time);
    return 2 * active.length > nodes.length
      ? []
      : [{ kind, node, ms: completion.time / 1e6, active }];
  }
}

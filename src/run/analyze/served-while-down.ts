/**
 * The clients' proof that a kill, a pause or a client partition did not reach the server: a write
 * that a node acknowledged while it was down. Reads are no proof, because a client library may
 * serve them from a buffer or end an empty poll by itself.
 */

import { remarksIn } from '#packages/core/history/long';
import type { History, Operation } from '#packages/core/history/operation';
import { faultWindowsOf, injectionsIn } from '#packages/core/metrics/fault-windows';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { systems } from '../../systems/index.ts';
import type { RunningTest } from '../execute/running-test.ts';

/** The `f` of the remark that records it. */
export const servedWhileDownRemark = 'served-while-down';

interface Outage {
  readonly fault: string;
  readonly state: string;
  readonly node: string;
  readonly fromNs: number;
  readonly untilNs: number;
}

/** From when a node was seen killed, paused or isolated until its heal began. */
function outagesIn(history: History): readonly Outage[] {
  const injections = injectionsIn(history);
  const all = faultWindowsOf(history).flatMap(({ index, kind: fault, strikes = [] }) => {
    const { begunNs = 0, healingNs = Infinity } = injections.get(index) ?? {};
    return strikes.map((strike) => ({ ...strike, fault, begunNs, healingNs }));
  });
  const stops = remarksIn(history).filter(({ f }) => f === 'node-stopped');
  // A paused node that is restarted runs until it is ready, and is only then paused again.
  const isRestarted = ({ node, startNs, healingNs }: (typeof all)[number]): boolean =>
    stops.some((stop) => stop.node === node && stop.time < healingNs) ||
    all.some(
      (other) =>
        other.kind === 'killed' &&
        other.node === node &&
        other.begunNs < healingNs &&
        other.endNs > startNs,
    );
  return (
    all
      .filter(
        (one) =>
          one.kind === 'killed' ||
          one.kind === 'no-clients' ||
          (one.kind === 'paused' && !isRestarted(one)),
      )
      // For an outage that ended before the heal, as in a kill loop, the history does not say when
      // the restart began. In virtual time, a loop's last restart ends at the very instant at which
      // its heal begins.
      .filter(({ kind, endNs, healingNs }) =>
        kind === 'killed' ? endNs > healingNs : endNs >= healingNs,
      )
      .map(({ fault, kind, node, startNs, healingNs }) => ({
        fault,
        state: kind,
        node,
        fromNs: startNs,
        untilNs: healingNs,
      }))
  );
}

const explanationOf = (state: string): string =>
  state === 'no-clients'
    ? 'isolated from clients. Either the client uses another address than the one that it is given'
    : `${state}. Either the server is not a descendant of the node's command (for containers set \`engine\`)`;

/**
 * One message per outage during which its node served. Completions must name the node that
 * responded.
 */
export function servedWhileDown(history: History): readonly { node: string; error: string }[] {
  const outages = Map.groupBy(outagesIn(history), ({ node }): string | undefined => node);
  if (outages.size === 0) return [];
  const counts = new Map<Outage, number>();
  const invocations = new Map<Operation['process'], Operation>();
  /** By node: the outages that have not ended yet, the earliest last. */
  const pending = new Map(
    [...outages].map(([node, own]) => [node, own.toSorted((a, b) => b.fromNs - a.fromNs)]),
  );
  for (const op of history) {
    if (op.type === 'invoke') invocations.set(op.process, op);
    const own = op.type === 'ok' ? pending.get(op.node) : undefined;
    if (own === undefined) continue;
    while ((own.at(-1)?.untilNs ?? Infinity) < op.time) own.pop();
    const [outage, invocation] = [own.at(-1), invocations.get(op.process)];
    if (outage === undefined || invocation === undefined) continue;
    if (invocation.time <= outage.fromNs || isReadOnly(invocation)) continue;
    counts.set(outage, (counts.get(outage) ?? 0) + 1);
  }
  return [...counts].map(([{ fault, state, node, fromNs }, count]) => ({
    node,
    error: `the fault ${fault} at ${(fromNs / 1e9).toFixed(1)} s had no effect: ${node} acknowledged ${count} ${count === 1 ? 'write' : 'writes'} while it was ${explanationOf(state)}, or the client does not wait for that node's response`,
  }));
}

/**
 * Appends a remark to the history for each outage during which its node served. Recorded at the end
 * of the run, not derived by the analysis: older histories name a client's home node instead of the
 * one that responded. Built-in nodes are single processes.
 */
export function recordServedWhileDown({ spec, stage, recorder }: RunningTest): void {
  if (systems.get(spec.system)?.algorithm !== undefined) return;
  for (const found of servedWhileDown(recorder.operations)) {
    const time = stage.timeline.nowNs();
    recorder.record({ time, type: 'info', process: 'nemesis', f: servedWhileDownRemark, ...found });
  }
}

/** Reads new writes back: a node that discards its writes still acknowledges every other probe. */

import { inspect } from 'node:util';
import { isOnlyEventual } from '#checkers/consistency';
import type { Invocation } from '#packages/core/history/operation';
import type { Marker } from '#workloads/native';
import { requestsOf } from '../rules/probes.ts';
import { fewestInvisibleWrites } from '../rules/service.ts';
import type { Recovery } from './recovery.ts';
import { decisionMarkerOf } from './requests/write-once.ts';
import { backoffNs, type Probe, plainProbe, send } from './retry.ts';

/** The value that the other probes write. */
const usualValue = 1;
const firstValue = 100;
const excerptLength = 100;

/** Formats a result in one short line. */
export const excerptOf = (result: unknown): string =>
  inspect(result, { breakLength: Infinity }).slice(0, excerptLength);

/**
 * Writes new values until a read shows one of them, or one of `accepted`. Resolves with the number
 * of values that it used, or with undefined if there is no point in trying another node.
 */
async function readBackAt(
  recovery: Recovery,
  node: string,
  marker: Marker<unknown>,
  { first, accepted }: { readonly first: number; readonly accepted: readonly number[] },
): Promise<number | undefined> {
  const { clock, signal } = recovery.core;
  const fromNs = clock.nowNs();
  const deadlineNs = fromNs + recovery.patience.recoveryTimeoutMs * 1e6;
  const written: number[] = [];
  let result: unknown;
  const readOf = (value: number): Probe => ({
    request: marker.readOf?.(value) ?? marker.read,
    errorOf(outcome) {
      if (outcome.kind !== 'ok') return outcome.error;
      result = outcome.result;
      return undefined;
    },
  });
  for (;;) {
    const value = first + written.length;
    for (const probe of [plainProbe(marker.write(value)), readOf(value)]) {
      // The other probes decide whether a node serves.
      if ((await send(recovery, node, [probe])).outcome !== 'served') return undefined;
    }
    written.push(value);
    const seen = [...accepted, ...written].findLast(
      (one) => marker.shows(result, one) || result === String(one),
    );
    const untilNs = clock.nowNs();
    if (seen !== undefined || (untilNs >= deadlineNs && written.length >= fewestInvisibleWrites)) {
      const lastRead = excerptOf(result);
      recovery.record({ kind: 'read-back', node, written, seen, lastRead, fromNs, untilNs });
      return seen === undefined ? undefined : written.length;
    }
    await clock.sleepUntil(untilNs + backoffNs(written.length), signal);
  }
}

/** Whether the marker's read returns one batch, and so need not show the latest write. */
export const isPartial = ({ read }: Marker<unknown>): boolean =>
  ['poll', 'drain'].includes((read as Invocation).f);

/**
 * Returns the requests with which a probe can read back its own writes, if there are any. `writers`
 * are the nodes that have served the key of the probes; without them it is a key of the workload.
 */
export function markerOf({ run: { spec, stage }, evidence, own, plan }: Recovery): {
  readonly marker: Marker<unknown> | undefined;
  readonly writers?: readonly string[];
} {
  const served = requestsOf(evidence.probes, 'first').filter(({ outcome }) => outcome === 'served');
  const writers = served.flatMap(({ isRead, node, redirectedTo }) =>
    isRead ? [] : (redirectedTo ?? node),
  );
  const isReadable = served.some(({ isRead }) => isRead);
  const readable = isReadable ? stage.system.marker : undefined;
  const offered = plan.isWriteOnce ? decisionMarkerOf(stage.system) : readable;
  if (offered && writers.length > 0) return { marker: offered, writers };
  // Under last-writer-wins, a write from a clock that is behind loses to an earlier one.
  return { marker: isOnlyEventual(spec.consistencyModels) ? undefined : own.register() };
}

/**
 * Writes values, and records whether each node that acknowledged one can read it back. Always
 * resolves with true.
 */
export async function probeReadBack(recovery: Recovery): Promise<boolean> {
  const { run, evidence, core } = recovery;
  const { marker, writers } = markerOf(recovery);
  if (marker === undefined) return true;
  const mayMiss = isOnlyEventual(run.spec.consistencyModels) || isPartial(marker);
  const accepted = mayMiss ? [usualValue] : [];
  const nodes = writers ?? evidence.traits.writersOf('write').accepting;
  let first = firstValue;
  for (const node of core.nodes.filter((one) => nodes.includes(one))) {
    const used = await readBackAt(recovery, node, marker, { first, accepted });
    if (used === undefined || mayMiss) break;
    first += used;
  }
  return true;
}

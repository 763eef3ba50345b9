/** Reads the sentinel after the heal, and after each outage, transfer and membership change. */

import { allowsStaleReads } from '#checkers/consistency';
import { damage } from '#nemesis/index';
import type { Outcome } from '#packages/core/client/connection';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { type RecordOf, recordsOf } from '../rules/probes.ts';
import { isExcluded } from '../spec/possible-faults.ts';
import { excerptOf } from './read-back.ts';
import type { Recovery } from './recovery.ts';
import { backoffNs, once, send } from './retry.ts';
import type { Sentinel } from './sentinel.ts';

type Reads = RecordOf<'sentinel'>;
type Read = Reads['reads'][number];

/** In other workloads, the guarantee may not cover a plain read. */
const registerWorkloads = ['register', 'lin-kv'];

/** Where reads must be fresh, a short wait only tells a stale read from a lost write. */
const freshWaitMs = 1000;

/** Reads until the sentinel shows, or until `staleUntilNs`. */
async function readAt(
  recovery: Recovery,
  { requests }: Sentinel,
  node: string,
  { staleUntilNs, isFresh }: { readonly staleUntilNs: number; readonly isFresh: boolean },
): Promise<Read> {
  const { clock, signal } = recovery.core;
  let last: Read = { node, outcome: 'failed' };
  const errorOf = (outcome: Outcome, sentTo: string): string | undefined => {
    const result = requests.resultOf(outcome);
    if (result === undefined) return outcome.kind === 'ok' ? 'a malformed response' : outcome.error;
    const responder = outcome.node ?? sentTo;
    last = result.isShown
      ? { node: responder, outcome: 'shown' }
      : { node: responder, outcome: 'missing', text: excerptOf(result.value) };
    return undefined;
  };
  for (let attempts = 1; ; attempts += 1) {
    const before: Read = last;
    const isViolated = isFresh && before.outcome === 'missing';
    const sent = await send(recovery, node, [{ request: requests.read, reach: 'any', errorOf }]);
    if (sent.outcome !== 'served')
      return isViolated ? before : { node, outcome: 'failed', text: sent.error };
    if (isViolated && last.outcome === 'shown') return { ...before, isStale: true };
    if (last.outcome === 'shown' || clock.nowNs() >= staleUntilNs) return last;
    await clock.sleepUntil(clock.nowNs() + backoffNs(attempts), signal);
  }
}

const injectedKinds = ({ evidence }: Recovery): string[] =>
  faultWindowsOf(evidence.history).flatMap(({ kind, outcome }) =>
    outcome.kind === 'skipped' ? [] : kind,
  );

/** Resolves with whether to go on. Only `nodes` get requests. */
export async function probeOldData(
  given: Recovery,
  step: Reads['step'],
  nodes: readonly string[] = given.core.nodes,
): Promise<boolean> {
  const { sentinel, spec, workload } = given.run;
  if (!sentinel?.isStored) return true;
  const kinds = injectedKinds(given);
  // A store in memory is not meant to keep its data through a kill.
  if (kinds.some((kind) => isExcluded(kind, [spec.system]))) return true;
  const mayBeStale =
    workload.finalReads?.mayBeStale === true || allowsStaleReads(spec.consistencyModels);
  // A stale replica may need the absent nodes to catch up.
  if (mayBeStale && step === 'outage') return true;
  // Each further round would wait as long again.
  const earlier = recordsOf(given.evidence.probes, 'sentinel').at(-1);
  if (earlier?.reads.some(({ outcome }) => outcome !== 'shown')) return true;
  const recovery = { ...given, core: { ...given.core, nodes } };
  const { clock } = recovery.core;
  const fromNs = clock.nowNs();
  const isFresh = !mayBeStale && registerWorkloads.includes(spec.workload);
  const staleUntilNs = fromNs + (isFresh ? freshWaitMs : given.patience.recoveryTimeoutMs) * 1e6;
  const reads: Read[] = [];
  for (const node of nodes) {
    const read = await readAt(recovery, sentinel, node, { staleUntilNs, isFresh });
    // A node may report the corruption of its files instead of serving them.
    if (read.outcome !== 'failed' || !kinds.includes(damage.kind)) reads.push(read);
    if (read.outcome === 'failed') break;
  }
  recovery.record({ kind: 'sentinel', step, reads, mayBeStale, fromNs, untilNs: clock.nowNs() });
  return mayBeStale || reads.every(({ outcome }) => outcome !== 'missing');
}

/** If the faults kept the sentinel from being stored, it can still precede the final checks. */
export async function probeOldDataAfterHeal(recovery: Recovery): Promise<boolean> {
  const { sentinel, spec } = recovery.run;
  if (sentinel?.isStored) return probeOldData(recovery, 'healed');
  if (spec.finalChecks !== undefined) await sentinel?.write(once(recovery));
  return true;
}

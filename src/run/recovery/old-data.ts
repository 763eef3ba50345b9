/**
 * Reads the sentinel after the heal. After each outage, transfer and membership change, reads it
 * again and repeats the final reads.
 */

import { allowsStaleReads } from '#checkers/consistency';
import { keyName } from '#checkers/identity';
import { keysOf } from '#checkers/lost-writes/accesses';
import { damage } from '#nemesis/index';
import type { Outcome } from '#packages/core/client/connection';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { isBuiltIn } from '../../systems/index.ts';
import { type RecordOf, recordsOf } from '../rules/probes.ts';
import { registerWorkloads } from '../spec/known.ts';
import { isExcluded } from '../spec/possible-faults.ts';
import { excerptOf } from './read-back.ts';
import type { Recovery } from './recovery.ts';
import type { FinalRead } from './requests/final-state.ts';
import { backoffNs, once, send } from './retry.ts';
import type { ExpectedRead } from './sentinel.ts';

type Reads = RecordOf<'sentinel'>;
type Read = Reads['reads'][number];

/** Where reads must be fresh, a short wait only tells a stale read from a lost write. */
const freshWaitMs = 1000;

/**
 * Reads until the value shows, or until `staleUntilNs`. `first`: a response that the node has
 * given.
 */
async function readAt(
  recovery: Recovery,
  requests: ExpectedRead,
  node: string,
  { staleUntilNs, isFresh }: { readonly staleUntilNs: number; readonly isFresh: boolean },
  first?: Outcome,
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
  if (first) errorOf(first, node);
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

type Occasion = Pick<Reads, 'step' | 'mayBeStale'>;

/** Reads through every node, and records the responses. */
async function readEverywhere(
  recovery: Recovery,
  requests: ExpectedRead,
  about: Occasion & Pick<Reads, 'finalRead'>,
  first?: { readonly node: string; readonly outcome: Outcome },
): Promise<readonly Read[]> {
  const { clock, nodes } = recovery.core;
  const fromNs = clock.nowNs();
  // In other workloads, the guarantee may not cover a plain read.
  const isCovered =
    recovery.plan.isWriteOnce || registerWorkloads.includes(recovery.run.spec.workload);
  const isFresh = !about.mayBeStale && isCovered;
  const staleUntilNs = fromNs + (isFresh ? freshWaitMs : recovery.patience.recoveryTimeoutMs) * 1e6;
  const reads: Read[] = [];
  for (const node of nodes) {
    const known = first?.node === node ? first.outcome : undefined;
    const read = await readAt(recovery, requests, node, { staleUntilNs, isFresh }, known);
    // A node may report the corruption of its files instead of serving them.
    if (read.outcome !== 'failed' || !injectedKinds(recovery).includes(damage.kind))
      reads.push(read);
    if (read.outcome === 'failed') break;
  }
  recovery.record({ kind: 'sentinel', ...about, reads, fromNs, untilNs: clock.nowNs() });
  return reads;
}

const isShown = ({ outcome }: Read): boolean => outcome === 'shown';

const repetitionOf = ({ run: { workload } }: Recovery, final: FinalRead): ExpectedRead => ({
  read: workload.call(final.op),
  resultOf(outcome) {
    const { type, value } = workload.completion(final.op, outcome);
    return type === 'ok' ? { value, isShown: final.allows(value) } : undefined;
  },
});

/**
 * Only a read that fails or differs is sent to the other nodes too. Resolves with the last such
 * reads.
 */
async function repeatFinalReads(
  recovery: Recovery,
  node: string,
  occasion: Occasion,
): Promise<readonly Read[]> {
  const { core, patience, own } = recovery;
  let connection = core.connect(node);
  let reads: readonly Read[] | undefined;
  let count = 0;
  try {
    for (const final of own.finalReads(occasion.mayBeStale)) {
      if (core.signal.aborted) break;
      const requests = repetitionOf(recovery, final);
      const outcome = await connection.call(requests.read, patience.opTimeoutMs);
      if (requests.resultOf(outcome)?.isShown) {
        count += 1;
        continue;
      }
      const key = keysOf(final.op).map(keyName).join(', ') || 'all keys';
      const finalRead = { key, text: excerptOf(final.value) };
      reads = await readEverywhere(
        recovery,
        requests,
        { ...occasion, finalRead },
        { node, outcome },
      );
      if (reads.length < core.nodes.length || !reads.every(isShown)) break;
      // This node may neither serve reads nor redirect them.
      connection.close();
      connection = core.connect(reads[core.nodes.indexOf(node)]?.node ?? node);
    }
  } finally {
    connection.close();
  }
  if (count > 0) recovery.record({ kind: 'repeated-reads', node, count });
  return reads ?? [];
}

/**
 * The final reads have covered every node, so they are repeated only where the data may have
 * changed: at nodes that have returned or joined, and otherwise at the leader.
 */
async function nodesToRead(
  { core, evidence, run }: Recovery,
  step: Reads['step'],
  sentinelReads: readonly Read[],
): Promise<readonly string[]> {
  const responders = sentinelReads.length > 0 ? sentinelReads.map(({ node }) => node) : core.nodes;
  const serving = core.nodes.filter((node) => responders.includes(node));
  if (step === 'return') {
    const { down = [] } = recordsOf(evidence.probes, 'outage').at(-1) ?? {};
    const last = recordsOf(evidence.probes, 'repeated-reads').at(-1)?.node;
    return serving.filter((node) => down.includes(node) || (serving.length === 1 && node !== last));
  }
  const leaders = await run.stage.system.world.leaders();
  const leader = serving.find((node) => leaders.includes(node)) ?? serving[0] ?? core.nodes[0];
  const { nodes: members = core.nodes } = recordsOf(evidence.probes, 'start')[0] ?? {};
  return core.nodes.filter(
    (node) => node === leader || (serving.includes(node) && !members.includes(node)),
  );
}

/**
 * Reads the sentinel again and, in a final check, repeats the final reads, to detect lost data.
 * Resolves with whether to go on. Only `nodes` get requests.
 */
export async function probeOldData(
  given: Recovery,
  step: Reads['step'],
  nodes: readonly string[] = given.core.nodes,
): Promise<boolean> {
  const { sentinel, spec, workload } = given.run;
  const repeatsFinalReads = step !== 'healed' && !isBuiltIn(spec.system);
  if (!sentinel?.isStored && !repeatsFinalReads) return true;
  // A membership change may restart a node, which a store in memory is not meant to survive.
  if (injectedKinds(given).includes('membership') && isExcluded('kill', [spec.system])) return true;
  const mayBeStale =
    workload.finalReads?.mayBeStale === true || allowsStaleReads(spec.consistencyModels);
  // A stale replica may need the absent nodes to catch up.
  if (mayBeStale && step === 'outage') return true;
  // Each further round would wait as long again.
  if (recordsOf(given.evidence.probes, 'sentinel').at(-1)?.reads.every(isShown) === false)
    return true;
  const recovery = { ...given, core: { ...given.core, nodes } };
  const occasion = { step, mayBeStale };
  let reads = sentinel?.isStored ? await readEverywhere(recovery, sentinel.requests, occasion) : [];
  for (const node of repeatsFinalReads ? await nodesToRead(recovery, step, reads) : []) {
    if (reads.every(isShown)) reads = await repeatFinalReads(recovery, node, occasion);
  }
  return mayBeStale || reads.every(({ outcome }) => outcome !== 'missing');
}

/**
 * Reads the sentinel after the heal. If the faults kept it from being stored, writes it for the
 * final checks instead. Resolves with whether to go on.
 */
export async function probeOldDataAfterHeal(recovery: Recovery): Promise<boolean> {
  const { sentinel, spec } = recovery.run;
  if (sentinel?.isStored) return probeOldData(recovery, 'healed');
  if (spec.finalChecks !== undefined) await sentinel?.write(once(recovery));
  return true;
}

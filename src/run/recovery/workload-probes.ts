/**
 * The probes that depend on what the workload saw. Each function records its requests, and resolves
 * with whether to go on.
 */

import { keyName } from '#checkers/identity';
import { damage, membership } from '#nemesis/index';
import type { Invocation } from '#packages/core/history/operation';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { isReadOnly } from '#packages/core/metrics/read-only';
import type { UnreadKeys } from '../interpreter/sweep-keys.ts';
import { firstResponders } from '../rules/probes.ts';
import { failedFinalReads, failingOperations, isServed } from './failing-operations.ts';
import type { Recovery } from './recovery.ts';
import { directly, once, plainProbe, type Request, retryEach } from './retry.ts';

const streaksMax = 8;

/** Whether a fault of this kind was injected into the node. */
export const wasTargetOf = ({ evidence }: Recovery, fault: string, node: string): boolean =>
  faultWindowsOf(evidence.history).some(
    ({ kind, resolved, outcome }) =>
      kind === fault && outcome.kind === 'installed' && resolved.includes(node),
  );

/** A node may report the corruption of its files instead of serving them. */
const isLiable = (recovery: Recovery, node: string): boolean =>
  recovery.core.nodes.includes(node) && !wasTargetOf(recovery, damage.kind, node);

/**
 * Records the keys on which the sweep gave up, and reads one per node with a long timeout, which
 * tells slow from unreadable. Resolves with whether to go on.
 */
export async function probeUnreadKeys(
  recovery: Recovery,
  unread: readonly UnreadKeys[],
): Promise<boolean> {
  const { opTimeoutMs, recoveryTimeoutMs } = recovery.patience;
  const patient = once(recovery, Math.max(opTimeoutMs, recoveryTimeoutMs));
  for (const { node, count, read, response, ...rest } of unread) {
    if (!isLiable(recovery, node)) continue;
    const key = keyName(rest.key);
    const last =
      response.type === 'ok' ? { redirectedTo: response.node } : { error: response.error };
    recovery.record({ kind: 'unread', node, count, key, ...last });
    if (response.type === 'ok') continue;
    const request = { node, f: read.f, key, isRead: true, probes: [recovery.own.probe(read)] };
    if (!(await retryEach(patient, 'unread-key', [request]))) return false;
  }
  return true;
}

/**
 * For a system without a key for probes: repeats an acknowledged write on each node that has not
 * served one since the last fault.
 */
export async function probeWorkloadWrite(recovery: Recovery): Promise<boolean> {
  const { own, evidence, core } = recovery;
  const write = own.lastAcknowledged(false);
  if (write === undefined) return true;
  const { f } = write.invoke;
  const healedNs = faultWindowsOf(evidence.history).reduce(
    (last, { endNs }) => Math.max(last, endNs),
    0,
  );
  const latest = new Map(own.operations(false).map((pair) => [pair.invoke.node, pair]));
  const { rejecting } = evidence.traits.writersOf(f);
  const open = core.nodes.filter((node) => {
    const last = latest.get(node);
    const hasServed =
      last === undefined || (isServed(last.completion) && last.invoke.time >= healedNs);
    return !hasServed && !rejecting.includes(node);
  });
  const requests = open.map((node) => ({ node, f, isRead: false, probes: [own.probe(write)] }));
  return retryEach(recovery, 'healed', requests);
}

/**
 * Sends a request directly to the nodes that did not serve it themselves, but only with evidence
 * that the system's followers do serve, unlike in a leader-only store. Resolves with whether to go
 * on.
 */
export async function probeRefusingNodes(recovery: Recovery, call: Invocation): Promise<boolean> {
  const { own, core, evidence } = recovery;
  const isRead = isReadOnly(call);
  const serving = firstResponders(evidence.probes, isRead);
  const suspects = core.nodes.filter(
    (node) =>
      !serving.includes(node) &&
      isLiable(recovery, node) &&
      !wasTargetOf(recovery, membership.kind, node),
  );
  const [one, other] = serving;
  if (one === undefined || suspects.length === 0 || !own.substitutesFor(call)) return true;
  const at = (node: string): Request => ({
    node,
    f: call.f,
    isRead,
    probes: [directly(plainProbe(call))],
  });
  if (other !== undefined && evidence.traits.serversOf(isRead) !== 'every node') {
    await retryEach(once(recovery), 'alternation', [one, other, one].map(at));
  }
  const servers = evidence.traits.serversOf(isRead);
  if (servers === 'the leader' || servers === 'unknown nodes') return true;
  const requests = suspects.map(at).map((request) => {
    // It may have no replica of the probe's key.
    const served = own.lastAcknowledged(isRead, request.node);
    return served
      ? { ...request, probes: [...request.probes, directly(own.probe(served))] }
      : request;
  });
  return (await retryEach(recovery, 'direct', requests)) || servers !== 'every node';
}

/** Repeats the operations that were still failing, until one of them keeps failing. */
export async function probeFailedOperations(recovery: Recovery): Promise<boolean> {
  const { workload } = recovery.run;
  const { history, traits } = recovery.evidence;
  const retriesReads = workload.finalReads !== undefined || workload.finalFollowUp !== undefined;
  const streaks = [
    ...(retriesReads ? [] : failedFinalReads(history)),
    ...failingOperations(history, workload),
  ];
  for (const streak of streaks.slice(0, streaksMax)) {
    const { f, node: home = '' } = streak.last.invoke;
    const isRead = isReadOnly(streak.last.invoke);
    // At its own node, unless that never acknowledged such a write and another node did.
    const accepting = isRead ? [] : traits.writersOf(f).accepting;
    const nodes = accepting.includes(home) ? [home] : [...accepting, home];
    const node = nodes.find((one) => isLiable(recovery, one));
    if (node === undefined) continue;
    const key = streak.key === undefined ? undefined : keyName(streak.key);
    const request = { node, f, key, isRead, probes: recovery.own.probesFor(streak) };
    if (!(await retryEach(recovery, 'repeat', [request]))) break;
  }
  return true;
}

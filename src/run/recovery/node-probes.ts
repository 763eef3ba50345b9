/** Probes some nodes again, once all have been seen to serve. */

import { isReadOnly } from '#packages/core/metrics/read-only';
import { recordsOf, type Step } from '../rules/probes.ts';
import type { Recovery } from './recovery.ts';
import { type Probe, plainProbe, type Request, retryEach } from './retry.ts';

/** Sleeps for this many election timeouts, or until the run is stopped. */
export const wait = (
  { core: { clock, signal }, electionTimeoutMs }: Recovery,
  electionTimeouts: number,
): Promise<void> =>
  clock.sleepUntil(clock.nowNs() + Math.ceil(electionTimeouts * electionTimeoutMs * 1e6), signal);

/**
 * Returns the requests that show whether a node serves: a write and a read, as far as the system
 * and the workload have them.
 */
export function serviceRequests({ plan, own }: Recovery): readonly Omit<Request, 'node'>[] {
  const standard = plan.requests.flatMap((call) => {
    const others = own.substitutesFor(call);
    return others
      ? { f: call.f, isRead: isReadOnly(call), probes: [plainProbe(call), ...others] }
      : [];
  });
  const repeated = [false, true].flatMap((isRead) => {
    const last = standard.some((one) => one.isRead === isRead)
      ? undefined
      : own.lastAcknowledged(isRead);
    // Such a system may have no redirects, as Maelstrom has none.
    return last
      ? { f: last.invoke.f, isRead, probes: [{ ...own.probe(last), reach: 'any' as const }] }
      : [];
  });
  return [...standard, ...repeated];
}

/**
 * Sends the `serviceRequests` to each node, with retries, and resolves with whether all were
 * served.
 */
export async function probeNodes(
  recovery: Recovery,
  step: Step,
  nodes: readonly string[],
): Promise<boolean> {
  const { core, evidence } = recovery;
  // A client that a follower has refused may try a silent node next, and never get to the leader.
  const isSilent =
    step === 'outage' && recordsOf(evidence.probes, 'outage').at(-1)?.fault !== 'kill';
  const widened = (probe: Probe): Probe => (isSilent ? { reach: 'refused', ...probe } : probe);
  const requests = serviceRequests(recovery).flatMap((one) =>
    nodes.map((node) => ({ ...one, probes: one.probes.map(widened), node })),
  );
  // The search for the leader must not end at a node that is down.
  const prober = step === 'outage' ? { ...recovery, core: { ...core, nodes } } : recovery;
  return (await retryEach(prober, step, requests)) && !core.signal.aborted;
}

/** Resolves with whether one write at this node was served. */
export function probeWrite(recovery: Recovery, step: Step, node: string): Promise<boolean> {
  const write = serviceRequests(recovery).find(({ isRead }) => !isRead);
  return retryEach(recovery, step, write ? [{ ...write, node }] : []);
}

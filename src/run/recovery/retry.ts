/** Sends requests to a healed cluster, outside the history, until one is served. */

import type { Connection, Outcome } from '#packages/core/client/connection';
import { isNotLeaderError } from '#packages/core/client/not-leader';
import { getOrCreate } from '#packages/core/maps';
import type { Core } from '../../system-kind/stall.ts';
import type { ProbeRecord, RequestRecord, Step } from '../rules/probes.ts';

/** A request outside the history, and how to tell whether it was served. */
export interface Probe {
  readonly request: unknown;
  /**
   * When to try the other nodes: never, after any refusal, or after any error. By default after
   * "not the leader".
   */
  readonly reach?: 'own' | 'refused' | 'any';
  /** It has an ordinary key and value, in place of those that the system may reject. */
  readonly isSubstitute?: true;
  /** Called before each attempt: a write may take effect, however its response is treated. */
  readonly onSend?: () => void;
  /** Undefined if the outcome shows service. */
  readonly errorOf: (outcome: Outcome, sentTo: string) => string | undefined;
}

/** The time limits for a probe and its retries. */
export interface Patience {
  /** Of the first attempt. It doubles, so that a slow response counts too. */
  readonly opTimeoutMs: number;
  /** With 0, each probe is sent once. */
  readonly recoveryTimeoutMs: number;
}

/** Returns a probe that counts as served only if its outcome is `ok`. */
export const plainProbe = (request: unknown): Probe => ({
  request,
  errorOf: (outcome) => (outcome.kind === 'ok' ? undefined : outcome.error),
});

/** The same probe, for which the response of another node does not count. */
export const directly = (probe: Probe): Probe => ({
  ...probe,
  reach: 'own',
  errorOf: (outcome, sentTo) =>
    outcome.node === undefined
      ? probe.errorOf(outcome, sentTo)
      : (outcome.refusal ?? `redirected to ${outcome.node}`),
});

/** What is needed to send probes and record them. */
export interface Prober {
  readonly core: Core;
  readonly patience: Patience;
  /** Has no effect once the run was stopped. */
  readonly record: (record: ProbeRecord) => void;
}

/** The same prober without retries. */
export const once = (prober: Prober, opTimeoutMs = prober.patience.opTimeoutMs): Prober => ({
  ...prober,
  patience: { opTimeoutMs, recoveryTimeoutMs: 0 },
});

/** Calls the probe's `onSend`, and sends its request once. No probe may be sent in another way. */
export function sendOn(
  connection: Connection<unknown>,
  { request, onSend }: Probe,
  timeoutMs: number,
): Promise<Outcome> {
  onSend?.();
  return connection.call(request, timeoutMs);
}

/** Sends a probe to a node and, as long as they are not the leader, to the others. */
export function sender(core: Core, node: string) {
  const connections = new Map<string, Connection<unknown>>();
  return {
    attempt: async (probe: Probe, timeoutMs: () => number): Promise<string | undefined> => {
      const { errorOf, reach } = probe;
      let error: string | undefined;
      for (const next of reach === 'own' ? [node] : new Set([node, ...core.nodes])) {
        const connection = getOrCreate(connections, next, () => core.connect(next));
        const outcome = await sendOn(connection, probe, timeoutMs());
        error = errorOf(outcome, next);
        if (error === undefined || core.signal.aborted) break;
        if (reach === 'refused' && (outcome.kind === 'fail' || outcome.node !== undefined))
          continue;
        if (reach !== 'any' && !isNotLeaderError(error)) break;
      }
      return error;
    },
    close: (): void => {
      for (const connection of connections.values()) connection.close();
    },
  };
}

const pausesMs = { first: 50, longest: 2000 };

/** The pause after this many failed attempts. */
export const backoffNs = (attempts: number): number =>
  Math.min(2 ** (attempts - 1) * pausesMs.first, pausesMs.longest) * 1e6;

/** How a request ended after all of its retries. */
export type Result = Pick<RequestRecord, 'outcome' | 'attempts' | 'error' | 'isSubstitute'>;

/** Sends the probes in turn until one is served. The error is the last one of the first probe. */
export async function send(
  { core, patience: { opTimeoutMs, recoveryTimeoutMs } }: Pick<Prober, 'core' | 'patience'>,
  node: string,
  probes: readonly Probe[],
): Promise<Result> {
  const { clock, signal } = core;
  const deadlineNs = clock.nowNs() + recoveryTimeoutMs * 1e6;
  const longestMs = Math.max(opTimeoutMs, recoveryTimeoutMs / 2 / probes.length);
  const { attempt, close } = sender(core, node);
  signal.addEventListener('abort', close);
  try {
    for (let attempts = 1; ; attempts += 1) {
      const doubledMs = Math.min(2 ** (attempts - 1) * opTimeoutMs, longestMs);
      // An attempt may visit every node, and must not spend another limit on that.
      const timeoutMs = (): number => (clock.nowNs() < deadlineNs ? doubledMs : opTimeoutMs);
      let error: string | undefined;
      for (const probe of probes) {
        if (signal.aborted) return { outcome: 'failed', attempts };
        const own = await attempt(probe, timeoutMs);
        const { isSubstitute } = probe;
        if (own === undefined)
          return { outcome: 'served', attempts, ...(isSubstitute && { isSubstitute }) };
        error ??= own;
      }
      if (clock.nowNs() >= deadlineNs && !signal.aborted) {
        await core.learnMembers();
        return { outcome: core.nodes.includes(node) ? 'failed' : 'departed', attempts, error };
      }
      await clock.sleepUntil(Math.min(clock.nowNs() + backoffNs(attempts), deadlineNs), signal);
    }
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}

/** What one node must serve, and how its record names that. */
export interface Request extends Pick<RequestRecord, 'node' | 'f' | 'key' | 'isRead'> {
  /** Alternatives: one of them must be served. */
  readonly probes: readonly Probe[];
}

/**
 * Sends and records the requests, and resolves with whether all were served. They are sent one at a
 * time, because concurrent transactions may abort each other. Once one has used up the patience,
 * the others get one attempt.
 */
export async function retryEach(
  prober: Prober,
  step: Step,
  requests: readonly Request[],
): Promise<boolean> {
  const { clock } = prober.core;
  let areServed = true;
  for (const { probes, ...request } of requests) {
    const fromNs = clock.nowNs();
    const result: Result = await send(areServed ? prober : once(prober), request.node, probes);
    prober.record({ kind: 'request', step, ...request, ...result, fromNs, untilNs: clock.nowNs() });
    areServed &&= result.outcome !== 'failed';
  }
  return areServed;
}

/**
 * Sends a client program its first requests before the history starts, so that neither lazy
 * initialization nor its bugs count against the server.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { clientTimeout, type Outcome } from '#packages/core/client/connection';
import type { Invocation } from '#packages/core/history/operation';
import { abortTag } from '#packages/core/history/refusal';
import { isNumeric } from '#packages/core/large-integers';
import { shown } from '#packages/core/shape';
import { accessesOf } from '#workloads/accesses';
import type { Marker } from '#workloads/native';
import type { Session } from '../../system-kind/system.ts';

const requestTimeoutMs = 10_000;
/** A cluster without `leads` may still be electing its leader. */
const patienceMs = 10_000;
const retryMs = 200;

function adviceFor(outcome: Exclude<Outcome, { kind: 'ok' }>): string {
  if (outcome.error.startsWith(abortTag)) {
    return 'if only the leader serves requests, add "retry":true to that outcome';
  }
  return outcome.error === clientTimeout
    ? 'end each outcome with a newline, and flush stdout'
    : 'run the program by hand, and type that operation';
}

/** Describes a result of the marker's read that is of another type than the numbers written. */
function mistyped(marker: Marker<unknown>, result: unknown): string | undefined {
  if ([result].flat(3).includes('1')) return 'the string "1"';
  const [written] = accessesOf(marker.write(1) as Invocation);
  const [read] = accessesOf({ ...(marker.read as Invocation), value: result });
  if (written?.[0] !== 'w' || read === undefined) return undefined;
  return read[2] === null || isNumeric(read[2]) ? undefined : shown(read[2]);
}

/**
 * One client per entry of `nodes`, all at once. Returns what is wrong if a client cannot complete
 * the session's last probe, the read that the liveness check depends on.
 */
export async function warmUp(
  session: Session,
  nodes: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly problem: string; readonly advice: string } | undefined> {
  const { requests = [], marker } = session;
  const clients = nodes.map((node) => ({ node, connection: session.connect(node) }));
  const close = (): void => {
    for (const { connection } of clients) connection.close();
  };
  const warm = async ({ node, connection }: (typeof clients)[number]) => {
    for (const deadlineMs = performance.now() + patienceMs; !signal.aborted; await delay(retryMs)) {
      let outcome: Outcome | undefined;
      for (const request of requests) outcome = await connection.call(request, requestTimeoutMs);
      const where = `${JSON.stringify(requests.at(-1))} at ${node}`;
      const wrong = outcome?.kind === 'ok' && marker && mistyped(marker, outcome.result);
      if (wrong) {
        const problem = `the client program returned ${wrong} for ${where}, after the number 1 was written`;
        const advice =
          'store the value as JSON, and decode it after a read; a missing key reads as null';
        return { problem, advice };
      }
      if (outcome === undefined || outcome.kind === 'ok') break;
      if (performance.now() < deadlineMs) continue;
      const problem = `without any fault, the client program cannot complete ${where}: ${outcome.error}`;
      return { problem, advice: adviceFor(outcome) };
    }
    return undefined;
  };
  signal.addEventListener('abort', close);
  try {
    return (await Promise.all(clients.map(warm))).find((found) => found !== undefined);
  } finally {
    signal.removeEventListener('abort', close);
    close();
  }
}

/**
 * A client that reports a definite failure when only the response was lost makes a correct system
 * look wrong. Before an adapter's first test, a node therefore gets a write whose response is held
 * back and whose connection then breaks:
 *
 *     refused() or aborted(), and the write is visible afterwards   ->  the adapter is wrong
 *     refused() or aborted(), and the write is not visible          ->  it may have been right: try again
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { RealCluster } from '../cluster/real-world.ts';
import type { ToxicState } from '../cluster/toxiproxy/toxic.ts';
import type { Invoker } from './client.ts';
import { adapterError, messageOf } from './mistakes.ts';
import type { AdapterSession } from './session.ts';
import { isAborted, isRefusal } from './system.ts';

/** The usual operation timeout, ms. */
const heldMs = 1000;
/** For the client to notice that its connection is gone, ms. */
const brokenMs = 500;
const tries = 5;
/** During an election all nodes refuse writes at once. */
const electionMs = 500;

const holdResponses: ToxicState = {
  name: 'answers',
  direction: 'downstream',
  toxicity: 1,
  toxic: { kind: 'hold' },
};

export type ProxiedCluster = Pick<RealCluster, 'nodes' | 'leaders' | 'setClientLine'>;

type Dial<Request> = AdapterSession<Request>['dial'];

const closeQuietly = async (client: Invoker<never>): Promise<void> => {
  await Promise.resolve(client.close?.()).catch(() => undefined);
};

function definiteFailure(error: unknown): string | undefined {
  if (isRefusal(error)) return `refused(${JSON.stringify(messageOf(error))})`;
  return isAborted(error) ? `aborted(${JSON.stringify(messageOf(error))})` : undefined;
}

/**
 * The definite failure, if any, that the client reports for a write whose response it cannot get.
 */
async function failureOf(write: () => Promise<unknown>, cluster: ProxiedCluster, node: string) {
  await cluster.setClientLine(node, { enabled: true, toxics: [holdResponses] });
  const failure = write().then(() => undefined, definiteFailure);
  try {
    await Promise.race([failure, delay(heldMs)]);
    await cluster.setClientLine(node, { enabled: false, toxics: [] });
    return await Promise.race([failure, delay(brokenMs, undefined)]);
  } finally {
    await cluster.setClientLine(node, { enabled: true, toxics: [] });
  }
}

/** Sends one request on a new connection; undefined if it does not succeed in time. */
async function attempt<Request>(dial: Dial<Request>, node: string, request: Request) {
  const client = await dial(node).catch(() => undefined);
  if (client === undefined) return undefined;
  try {
    const response = client.invoke(request).then((result) => ({ result }));
    return await Promise.race([response, delay(heldMs, undefined)]);
  } catch {
    return undefined;
  } finally {
    await closeQuietly(client);
  }
}

async function writableNode<Request>(dial: Dial<Request>, cluster: ProxiedCluster, write: Request) {
  for (const node of new Set([...(await cluster.leaders()), ...cluster.nodes])) {
    if ((await attempt(dial, node, write)) !== undefined) return node;
  }
  return undefined;
}

/**
 * Returns whether the check was conclusive. Throws BadInput if the client reports a definite
 * failure for a write that took effect.
 */
export async function checkLostResponses<Request>(
  file: string,
  cluster: ProxiedCluster,
  { dial, marker }: Pick<AdapterSession<Request>, 'dial' | 'marker'>,
): Promise<boolean> {
  if (marker === undefined) return false;
  for (let round = 1; round <= tries; round += 1) {
    const node = await writableNode(dial, cluster, marker.write(1000 + round));
    if (node === undefined) {
      await delay(electionMs);
      continue;
    }
    const client = await dial(node).catch(() => undefined);
    if (client === undefined) continue;
    const value = 2000 + round;
    const failure = await failureOf(() => client.invoke(marker.write(value)), cluster, node);
    await closeQuietly(client);
    if (failure === undefined) return true;
    const read = marker.readOf?.(value) ?? marker.read;
    if (!marker.shows((await attempt(dial, node, read))?.result, value)) continue;
    throw adapterError(
      file,
      `its client threw ${failure} for a write that took effect: only the response was lost.\n` +
        'next: throw refused() or aborted() only when the system reports that the operation had no effect, and any other error after a timeout or a broken connection',
    );
  }
  return false;
}

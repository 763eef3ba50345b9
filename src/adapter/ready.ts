/** Waits until started nodes have formed a cluster, elected a leader and used their links. */

import { setTimeout as delay } from 'node:timers/promises';
import { Unavailable, type World } from '#nemesis/world/world';
import type { Connection } from '#packages/core/client/connection';
import { withCode } from '#packages/core/error-code';
import { Undecided } from '#packages/core/errors';
import { limits } from '../cluster/limits.ts';
import { unusedLinks } from '../cluster/network/proven-links.ts';
import { earlyExitText } from '../cluster/node-process.ts';
import type { RealCluster } from '../cluster/real-world.ts';
import { EffectPattern } from '../system-kind/events/patterns.ts';
import { awaitsRequest, electionTimeoutOf, keepCampaigning } from './events.ts';
import { hasLeads, isLeaderless } from './groups.ts';
import { adapterError } from './mistakes.ts';
import type { UserView } from './program.ts';
import { callAdapter, type UserProgram } from './program.ts';
import type { Options, System } from './system.ts';

/** The timeout for all nodes to respond, and separately for `form`. */
const formTimeoutOf = ({ startTimeoutMs }: System): number => startTimeoutMs ?? limits.nodeReady;
/** The additional time for all nodes to use their links. */
const linksTimeoutMs = 5_000;
const pollMs = 50;

export const noLoggedLeader =
  'no node leads according to `events.leader`: the pattern matches no line, the output is buffered, or there was no election';

/** Quotes each node's response, which reveals mixed-up ports. */
function noLeaderText(system: System, views: ReadonlyMap<string, UserView>): string {
  if (!hasLeads(system)) return noLoggedLeader;
  const details = [...views].map(
    ([node, { status }]) => `\n  ${node}: ${status.answer ?? '`leads` returned false'}`,
  );
  return `no node reports that it is the leader:${details.join('')}\n  next: check that nodes listen for clients at \`listen.client\` and for peers at \`listen.peer\` (or declare \`peerPorts\`), and how \`leads\` reads the response`;
}

/**
 * A node whose port is taken seems ready at first, because the port's owner responds. Throws
 * BadInput for a user's system.
 */
function throwIfExited(file: string, cluster: RealCluster<UserView>): void {
  const [exit] = cluster.exits;
  if (exit === undefined) return;
  const why = earlyExitText(exit, cluster.logFile(exit.node));
  throw adapterError(file, `the cluster did not start: ${why}`);
}

/**
 * Waits until every node reports its status and one is the leader, or their elections keep failing.
 * Throws BadInput for a user's system.
 */
export async function untilAllRespond(
  file: string,
  system: System,
  program: UserProgram,
  cluster: RealCluster<UserView>,
  { signal, options }: { readonly signal: AbortSignal; readonly options: unknown },
): Promise<void> {
  const formTimeoutMs = formTimeoutOf(system);
  const electionTimeoutMs = electionTimeoutOf(system, options as Options);
  const reportsRoles = Object(system.events).leader instanceof EffectPattern;
  const startMs = performance.now();
  for (;;) {
    signal.throwIfAborted();
    throwIfExited(file, cluster);
    const views = await cluster.statuses();
    const hasLeader = [...views.values()].some(({ role }) => role === 'leader');
    const waitedMs = performance.now() - startMs;
    const waitedTimeouts = waitedMs > formTimeoutMs ? Infinity : waitedMs / electionTimeoutMs;
    const needsNone =
      isLeaderless(system) || (reportsRoles && awaitsRequest(program.recorder, waitedTimeouts));
    if (views.size === cluster.nodes.length && (hasLeader || needsNone)) return;
    if (waitedMs > formTimeoutMs) {
      const silent = cluster.nodes.filter((node) => !views.has(node));
      if (silent.length === 0 && keepCampaigning(program.recorder, views.size)) return;
      const details = silent.map(
        (node) => `\n  ${node}: ${program.lastError(node) ?? 'no response'}`,
      );
      const why =
        silent.length === 0
          ? noLeaderText(system, views)
          : `not all nodes are ready:${details.join('')}`;
      const logs = (silent.length === 0 ? cluster.nodes : silent).map((node) =>
        cluster.logFile(node),
      );
      throw adapterError(
        file,
        `within ${formTimeoutMs / 1000} s ${why}\n  next: open ${logs.join(', ')}`,
      );
    }
    await delay(pollMs);
  }
}

/** Waits until `joined` holds on every node. Throws BadInput for a user's system. */
export async function untilAllJoined(
  file: string,
  system: System,
  world: Pick<World, 'notJoined'>,
  signal?: AbortSignal,
): Promise<void> {
  const timeoutMs = formTimeoutOf(system);
  for (const deadlineMs = performance.now() + timeoutMs; ; await delay(pollMs)) {
    signal?.throwIfAborted();
    const nodes = (await world.notJoined?.()) ?? [];
    if (nodes.length === 0) return;
    if (performance.now() <= deadlineMs) continue;
    throw adapterError(
      file,
      `within ${timeoutMs / 1000} s \`joined\` did not return true for ${nodes.join(', ')}\n  next: read their logs, or raise \`startTimeoutMs\``,
    );
  }
}

/** Rejects when a node exits or `form` times out. */
async function untilFormFails(
  cluster: RealCluster<UserView>,
  formTimeoutMs: number,
  over: AbortSignal,
): Promise<never> {
  const deadlineMs = performance.now() + formTimeoutMs;
  while (cluster.exits.length === 0) {
    await delay(pollMs, undefined, { signal: over });
    if (performance.now() > deadlineMs) {
      throw new Error(`it took more than ${formTimeoutMs / 1000} s`);
    }
  }
  throw new Error('a node exited');
}

/**
 * Runs the adapter's `form`. Throws BadInput if it fails or times out, or if a node exits
 * meanwhile.
 */
export async function formCluster(
  system: System,
  file: string,
  program: UserProgram,
  cluster: RealCluster<UserView>,
): Promise<void> {
  if (system.form === undefined) return;
  const over = new AbortController();
  const failed = untilFormFails(cluster, formTimeoutOf(system), over.signal);
  try {
    const all = cluster.nodes.map((node) => program.at(node));
    await callAdapter(file, 'form', () => Promise.race([system.form?.(all), failed]));
  } catch (error) {
    throwIfExited(file, cluster);
    throw error;
  } finally {
    over.abort();
    failed.catch(() => undefined);
  }
}

/**
 * Switches to packet filters, for nodes that bypass the proxies. Returns the reason if they are
 * unavailable.
 */
async function tryPacketFilters(cutPackets: () => Promise<void>): Promise<string | undefined> {
  try {
    await cutPackets();
    return undefined;
  } catch (error) {
    if (error instanceof Unavailable) return error.message;
    throw error;
  }
}

/**
 * Sends requests to cause peer traffic until all nodes have used their links. Throws Undecided on
 * timeout.
 */
export async function untilLinksAreUsed(
  file: string,
  cluster: RealCluster<UserView>,
  requests: readonly unknown[],
  connect: (node: string) => Connection<unknown>,
): Promise<void> {
  const deadlineMs = performance.now() + linksTimeoutMs;
  const connections = cluster.nodes.map(connect);
  const { evidence, cutPackets } = cluster;
  /** Whether packet filters are in use, or why they are unavailable. */
  let filtering: boolean | string = false;
  try {
    for (;;) {
      await Promise.all(
        connections.flatMap((one) => requests.slice(0, 1).map((call) => one.call(call, 1000))),
      );
      const why = await unusedLinks(cluster.nodes, evidence, filtering === true);
      if (why === undefined) return;
      const isBypassed: boolean = filtering !== true && (await evidence.direct()).length > 0;
      if (isBypassed && cutPackets !== undefined && filtering === false)
        filtering = (await tryPacketFilters(cutPackets)) ?? true;
      else if (performance.now() > deadlineMs) {
        const also =
          typeof filtering === 'string' ? `\nPackets cannot be filtered: ${filtering}.` : '';
        const code = isBypassed ? 'proxies-bypassed' : undefined;
        throw withCode(code, new Undecided(`${file}: ${why}${also}`));
      }
      await delay(pollMs);
    }
  } finally {
    for (const connection of connections) connection.close();
  }
}

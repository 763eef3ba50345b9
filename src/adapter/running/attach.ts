/**
 * Attaches to a cluster that is already running. Dissent controls only the connections of its own
 * clients.
 */

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Unavailable, type World } from '#nemesis/world/world';
import type { Address } from '#packages/core/address';
import { BadInput } from '#packages/core/errors';
import type { NodeStatus } from '#packages/core/node-status';
import { realRecorder } from '../../system-kind/events/real-events.ts';
import type { EventRecorder } from '../../system-kind/events/recorder.ts';
import type { RunningSystem, StartContext } from '../../system-kind/system.ts';
import { openClients } from '../clients.ts';
import { Mistake, messageOf } from '../mistakes.ts';
import { accepts } from '../probes.ts';
import type { At, Options, System } from '../system.ts';
import { startClientProxies } from './client-proxies.ts';

const connectTimeoutMs = 5000;
const statusTimeoutMs = 1000;

const reason =
  'the cluster is already running, so Dissent controls neither its processes nor the links between them';
const unavailable = (): Promise<never> => Promise.reject(new Unavailable(reason));
const nothing = async (): Promise<void> => undefined;

const unsupportedFaults: Pick<World, 'links' | 'processes' | 'clocks' | 'disks'> = {
  links: { cut: unavailable, degrade: unavailable, reset: unavailable, heal: nothing },
  processes: { kill: unavailable, pause: unavailable, release: nothing },
  clocks: { adjust: unavailable, release: nothing },
  disks: { trouble: unavailable, damage: unavailable, refusal: () => reason, release: nothing },
};

/** Only the client port of each node is known. */
function atOf(node: string, endpoints: readonly Address[], context: StartContext<Options>): At {
  const { nodes, options } = context;
  const endpoint = (one: string): Address => {
    const found = endpoints[nodes.indexOf(one)];
    if (found === undefined) throw new RangeError(`no such node: ${one}`);
    return found;
  };
  const noFiles = () => Promise.reject(new Mistake(`no files or commands at ${node}: ${reason}`));
  return {
    node,
    number: nodes.indexOf(node) + 1,
    nodes,
    group: 'node',
    groups: { node: nodes },
    options,
    listen: { client: endpoint(node), peer: endpoint(node) },
    peers: {},
    peer: endpoint,
    host: (one) => endpoint(one).host,
    port: (one) => endpoint(one).port,
    joins: false,
    server: '',
    container: '',
    dir: '',
    from: '',
    write: noFiles,
    run: noFiles,
  };
}

/**
 * The proxy accepts connections even if its node does not, so a wrong address would otherwise look
 * like an outage.
 */
async function requireReachable(file: string, endpoints: readonly Address[]): Promise<void> {
  const attempts = endpoints.map((address) =>
    accepts(address, connectTimeoutMs).catch((error: unknown) => {
      throw new BadInput(
        `${file}: cannot connect to ${address.host}:${address.port}: ${messageOf(error)}.\nnext: start the cluster, or correct its address`,
      );
    }),
  );
  await Promise.all(attempts);
}

/** Nodes whose `leads` fails or is slow are omitted. */
function statusesOf(system: System, all: readonly At[], recorder: EventRecorder) {
  const statusOf = async (at: At): Promise<readonly NodeStatus[]> => {
    const timeout = delay(statusTimeoutMs, undefined, { ref: false });
    const seen = await Promise.race([system.leads?.(at), timeout]);
    if (seen === undefined) return [];
    const status = typeof seen === 'boolean' ? { leads: seen } : seen;
    const role = status.leads ? 'leader' : 'follower';
    const term = recorder.polled(at.node, status);
    return [{ node: at.node, role, term, leader: status.leader }];
  };
  return async (): Promise<readonly NodeStatus[]> =>
    (await Promise.all(all.map((at) => statusOf(at).catch(() => [])))).flat();
}

export async function attach(
  system: System,
  file: string,
  endpoints: readonly Address[],
  context: StartContext<Options>,
): Promise<RunningSystem> {
  const { nodes, folder, trace } = context;
  if (context.hosts !== undefined) throw new BadInput(`--hosts cannot be used: ${reason}`);
  // An adapter's own requirement concerns only the nodes that Dissent starts.
  if (context.network === 'namespaces' && system.network !== 'namespaces') {
    throw new BadInput(`--network namespaces cannot be used: ${reason}`);
  }
  await requireReachable(file, endpoints);
  await using starting = new AsyncDisposableStack();
  const originNs = process.hrtime.bigint();
  const traceFileOf = (node: string) =>
    trace && system.leads !== undefined ? join(folder, 'nodes', node, 'trace.jsonl') : undefined;
  const recorder = starting.adopt(realRecorder({ patterns: [] }, traceFileOf), (one) =>
    one.close(),
  );
  for (const node of nodes) {
    await mkdir(join(folder, 'nodes', node), { recursive: true });
    recorder.started(node);
  }
  const at = (node: string): At => atOf(node, endpoints, context);
  const statuses = statusesOf(system, nodes.map(at), recorder);
  const leaders = async (): Promise<readonly string[]> =>
    (await statuses())
      .filter(({ role }) => role === 'leader')
      .sort((a, b) => b.term - a.term)
      .map(({ node }) => node);
  const { clients, meters, setClientLine, address, description } = await startClientProxies(
    endpoints,
    context,
    starting,
  );
  const target = { system, file, context, leaders, address, at, external: true };
  const session = starting.use(
    await openClients(
      { nodes, leaders, setClientLine },
      { ...target, nodes: () => nodes, isUp: () => true },
    ),
  );
  const nowNs = (): number => Number(process.hrtime.bigint() - originNs);
  const owned = starting.move();
  return {
    ...session,
    world: { ...unsupportedFaults, nodes, leaders, clients, nowNs, meters },
    external: true,
    statuses,
    // Other users may write to it all the time, so its replicas need never be equal.
    hasLog: false,
    proxy: description,
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

/** A cluster of Maelstrom nodes: processes, the network between them, services and clients. */

import { linkText } from '#nemesis/links-around';
import { Unavailable, type World } from '#nemesis/world/world';
import type { Connection } from '#packages/core/client/connection';
import { BadInput, Undecided } from '#packages/core/errors';
import { type ClusterUsage, withPeerBytes } from '#packages/core/metrics/usage';
import { stream } from '#packages/core/random/random';
import { plain } from '#reports/kit/text';
import { limits } from '../cluster/limits.ts';
import type { LinkTraffic, StartContext } from '../system-kind/system.ts';
import { Network, type NetworkOptions } from './network.ts';
import { type MaelstromNode, type NodeEvents, type Runtime, shownLength } from './node.ts';
import { type Body, isClient, parseLine } from './protocol.ts';
import { RetryingClient } from './retries.ts';
import { attachServices } from './services/index.ts';

export interface ClusterOptions extends Runtime, Omit<NetworkOptions, 'random'> {
  /** Whether nodes have a data directory, and so may be restarted. */
  readonly durable?: boolean;
  readonly seed: number;
  /** The field `options` of `init`. */
  readonly nodeOptions?: object | undefined;
  /** According to the nodes' logs. */
  readonly leaders?: () => readonly string[];
  readonly signal: AbortSignal;
  /** Called once all nodes have stopped, also after a failed start. */
  readonly onStopped?: (network: Network) => void;
  /** Called when a node exits by itself. */
  readonly onExit: StartContext<unknown>['onNodeExit'];
  /** Called when a node violates the protocol, which ends the run. */
  readonly onBadInput: (error: BadInput | Undecided) => void;
}

export interface Cluster extends AsyncDisposable {
  readonly world: World;
  connect(node: string): Connection<Body>;
  linkTraffic(): Promise<LinkTraffic>;
  messagesBetweenNodes(): number;
  readonly usage: () => Promise<ClusterUsage>;
}

/** The timeout of the first `init`. */
const initTimeoutMs = 10_000;

const cannot = (what: string) => async (): Promise<never> => {
  throw new Unavailable(`Maelstrom nodes have no ${what} that the harness could change`);
};

const done = async (): Promise<void> => {};

/** Nodes without a data directory may keep everything in memory, so they can only be paused. */
const withoutRestarts = ({ processes }: Runtime['faults']): Runtime['faults'] => ({
  processes: {
    ...processes,
    terminate: undefined,
    kill: () =>
      Promise.reject(new Unavailable('Maelstrom nodes are not restarted without --durable')),
  },
  clocks: { adjust: cannot('clock'), release: done },
  disks: {
    trouble: cannot('disk'),
    refusal: () => 'the harness does not know the files of Maelstrom nodes',
    damage: cannot('disk'),
    release: done,
  },
});

function worldOf({ nodes, leaders, faults, durable }: ClusterOptions, network: Network): World {
  const startNs = network.timers.nowNs();
  return {
    nodes,
    leaders: async () => leaders?.().filter((node) => !network.isDown(node)) ?? [],
    nowNs: () => network.timers.nowNs() - startNs,
    links: network.links,
    clients: { cut: cannot('way from clients'), heal: done },
    ...(durable ? faults : withoutRestarts(faults)),
    meters: {
      ...faults.meters,
      areLinksOptional: true,
      links: async (links) =>
        links.map((link) => ({ 'messages sent': network.sentMessages.get(linkText(link)) ?? 0 })),
    },
  };
}

/** A node is down from the end of one process until the next has responded to its one `init`. */
function restartsOf(
  node: string,
  network: Network,
  isRestartable: () => boolean,
  initialize: () => Promise<void>,
): Pick<NodeEvents, 'onStop' | 'ready'> {
  let initialized: Promise<void> | undefined = Promise.resolve();
  return {
    onStop() {
      if (!isRestartable()) return;
      initialized = undefined;
      network.setDown(node);
    },
    ready() {
      initialized ??= initialize().then(() => initialized && network.setUp(node));
      return initialized;
    },
  };
}

function rejectedOnAbort(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => {
    if (signal.aborted) reject(signal.reason);
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
}

/**
 * Starts and initializes all nodes. Rejects with BadInput if one does not respond. Disposing of the
 * cluster kills them.
 */
export async function startCluster(options: ClusterOptions): Promise<Cluster> {
  const { nodes, seed } = options;
  await using starting = new AsyncDisposableStack();
  const network = new Network({ ...options, random: stream(seed, 'latency') });
  starting.defer(() => {
    network.close();
    options.onStopped?.(network);
  });
  attachServices(network, seed);
  const failed = Promise.withResolvers<never>();
  failed.promise.catch(() => undefined);
  let hasStarted = false;
  const onExit = (node: string, message: readonly string[], signal?: string | null): void =>
    hasStarted
      ? options.onExit(node, message.join('; '), undefined, signal)
      : failed.reject(
          new BadInput(`node ${node} did not respond to "init": ${message.join('\n  ')}`),
        );
  const onBadLine = (error: BadInput | Undecided): void => {
    failed.reject(error);
    options.onBadInput(error);
  };
  const processes = new Map<string, MaelstromNode>();
  let clients = 0;
  const connect = (node: string) => new RetryingClient(network, `c${clients++}`, node, nodes);
  const initialize = (node: string, timeoutMs: number) =>
    init(connect(node), node, options, processes.get(node), timeoutMs);
  const isRestartable = () => hasStarted && options.durable === true;
  // Before any node starts, so that an early message to a peer is not taken for one to an unknown
  // name.
  for (const node of nodes)
    network.attach(node, (message) => processes.get(node)?.deliver(message));
  for (const node of nodes) {
    const child = await options.startNode(node, {
      onLine: (line) => receive(network, node, line, onBadLine),
      onExit: (message, signal) => onExit(node, message, signal),
      ...restartsOf(node, network, isRestartable, () => initialize(node, limits.nodeReady)),
    });
    starting.defer(() => child.stop());
    processes.set(node, child);
  }
  const ready = Promise.all(nodes.map((node) => initialize(node, initTimeoutMs)));
  await Promise.race([ready, failed.promise, rejectedOnAbort(options.signal)]);
  hasStarted = true;
  const owned = starting.move();
  return {
    world: worldOf(options, network),
    connect,
    linkTraffic: async () => ({ unit: 'message', sent: new Map(network.sentMessages) }),
    messagesBetweenNodes: () => network.traffic.betweenNodes,
    usage: async () => usageOf(processes, network),
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

function usageOf(processes: ReadonlyMap<string, MaelstromNode>, network: Network): ClusterUsage {
  const sentBy = (from: string): number =>
    [...processes.keys()]
      .filter((to) => to !== from)
      .reduce((sum, to) => sum + (network.sentMessages.get(linkText({ from, to })) ?? 0), 0);
  const nodes = [...processes].map(
    ([node, child]) => [node, { ...child.usage?.(), peerMessages: sentBy(node) }] as const,
  );
  return { nodes: withPeerBytes(nodes, network.sentBytes) };
}

function refusal(node: string, line: string, problem: string, advice: string): BadInput {
  const shown = plain(line.slice(0, shownLength));
  return new BadInput(
    `node ${node} wrote a line to stdout that ${problem}:\n\n    ${shown}\n\n${advice}`,
  );
}

/**
 * Routes a line of a node's stdout. As in Maelstrom, `src` may be any known name, so that a node
 * can forward a client's request.
 */
function receive(
  network: Network,
  node: string,
  line: string,
  onBadLine: (error: BadInput | Undecided) => void,
): void {
  const message = parseLine(line);
  if ('unsupported' in message) {
    const reason = plain(message.unsupported.slice(0, shownLength));
    return onBadLine(new Undecided(`node ${node} cannot be tested this way: ${reason}`));
  }
  if ('problem' in message) {
    const advice = 'stdout is for messages only. Was this meant for stderr?';
    return onBadLine(refusal(node, line, message.problem, advice));
  }
  for (const [direction, name] of [
    ['from', message.src],
    ['to', message.dest],
  ] as const) {
    // Clients come and go, so an unknown one is not an error.
    if (network.isKnown(name) || isClient(name)) continue;
    const problem = `is ${direction} "${plain(name)}", which does not exist`;
    const advice = 'A node learns its own name and those of its peers from the "init" message.';
    return onBadLine(refusal(node, line, problem, advice));
  }
  network.send(message, node, Buffer.byteLength(line) + 1);
}

async function init(
  client: Connection<Body>,
  node: string,
  { nodes, nodeOptions }: ClusterOptions,
  child: MaelstromNode | undefined,
  timeoutMs: number,
): Promise<void> {
  const body = {
    type: 'init',
    node_id: node,
    node_ids: nodes,
    ...(nodeOptions && { options: nodeOptions }),
  };
  const outcome = await client.call(body, timeoutMs);
  client.close();
  const type: unknown = outcome.kind === 'ok' ? Reflect.get(Object(outcome.result), 'type') : '';
  if (type === 'init_ok') return;
  const unfinished = child?.unfinishedLine?.() ?? '';
  if (outcome.kind === 'unknown' && unfinished.trim() !== '') {
    const advice = 'Each message ends with a newline. Without one, "init" has no response.';
    throw refusal(node, unfinished, 'does not end with a newline', advice);
  }
  const seen = outcome.kind === 'ok' ? JSON.stringify(outcome.result) : outcome.error;
  throw new BadInput(`node ${node} did not respond to "init" with "init_ok": ${seen}`);
}

/**
 * A real cluster: nodes are processes, a `Network` connects them, and everything that is started is
 * gone afterwards. If the harness dies, the guardian kills the nodes.
 */

import { channel } from 'node:diagnostics_channel';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { DamagedNodes } from '#nemesis/world/damaged-nodes';
import type { LyingNodes } from '#nemesis/world/lying-nodes';
import { MembersInForce } from '#nemesis/world/members-in-force';
import type { Meters } from '#nemesis/world/meters';
import { all } from '#nemesis/world/serial';
import type { Node, Operator, World } from '#nemesis/world/world';
import type { Address } from '#packages/core/address';
import { HarnessFailure } from '#packages/core/errors';
import type { FixedAddress } from '#packages/core/fixed-addresses';
import type { Configuration } from '#packages/core/members';
import type { ClusterUsage } from '#packages/core/metrics/usage';
import type { Roles } from '#packages/core/roles';
import type { DiskProfile } from '#packages/faulty-folder/model/profile';
import { type ClockKind, processClockSupport, type Support } from './clock-support.ts';
import { createNodes } from './cluster-nodes.ts';
import type { DevicesOf } from './devices.ts';
import type { Doubts } from './doubts.ts';
import { type Folders, startFolders } from './folders.ts';
import { type Guardian, startGuardian } from './guardian.ts';
import { limits } from './limits.ts';
import { type NodeCommand, type OnNodeReady, thisMachine } from './machine.ts';
import { addressIn } from './network/direct-connections.ts';
import { type Network, type NetworkOptions, startNetwork } from './network/network.ts';
import { withNodeEnv } from './node-environment.ts';
import { type NodeExit, NodeNotReady, type NodeProcess } from './node-process.ts';
import type { ClusterPlan, NodePlan } from './plan.ts';
import { clusterUsage } from './usage/cluster-usage.ts';
import { accountsWrites } from './usage/write-accounting.ts';

/** The minimal status that a node reports. */
export interface NodeView {
  readonly role: string;
  readonly term: number;
  /** See `World.shardOf`. */
  readonly shard?: string | undefined;
  /** The membership as this node knows it. Omitted if membership is static. */
  readonly configuration?: Configuration;
  readonly commitIndex?: number;
}

/** The self-reported leaders, highest term first. */
export const leadersIn = (views: ReadonlyMap<Node, NodeView>): readonly Node[] =>
  [...views]
    .filter(([, { role }]) => role === 'leader')
    .toSorted(([, a], [, b]) => b.term - a.term)
    .map(([node]) => node);

/** What a program's operator may do with the cluster. */
export interface ClusterAccess {
  readonly members: MembersInForce;
  readonly damaged: DamagedNodes;
  planOf(node: Node): NodePlan;
  /** Names for nodes that may join. */
  readonly spares: readonly Node[];
  /** Starts the node, if it does not run, and waits until it is up. */
  start(node: Node): Promise<void>;
  /** Deletes the data of a node that is down. */
  readonly wipe: (node: Node) => Promise<void>;
  /** Whether the node is running and not paused. */
  isUp(node: Node): boolean;
  /** The self-reported leaders, highest term first. */
  leaders(): Promise<readonly Node[]>;
}

/** For programs that start their initial members in a specific order. */
export interface StartUp {
  /** Starts these nodes and waits until they are ready. */
  readonly start: (nodes: readonly Node[]) => Promise<void>;
  /** The directory behind the node's fault-injecting file system; undefined if it has none. */
  readonly backingDir: (node: Node) => string | undefined;
  /** The TCP addresses on which the node listens now. */
  readonly listening: (node: Node) => Promise<readonly Address[]>;
}

/** What runs on the nodes: the part that differs from system to system. */
export interface Program<View extends NodeView> {
  /** Names of the listeners that each node needs besides those for clients and peers. */
  readonly listeners?: readonly string[];
  /** They replace the ports that the network would assign, and need namespaces. */
  readonly fixed?: readonly FixedAddress[];
  /**
   * Called once, before `prepare` and before fault-injecting file systems are mounted, so the data
   * that it writes is durable. A simulated cluster has no `guardian`.
   */
  initialize?(
    plans: readonly NodePlan[],
    members: readonly Node[],
    guardian?: Guardian,
  ): Promise<void>;
  /** If omitted, all members start at once. */
  startUp?(cluster: StartUp): Promise<void>;
  /** Replaces the default time for this node to become ready. */
  startTimeoutMs?(node: Node): number | undefined;
  /**
   * Called once, after addresses are assigned and before the first node starts. The result is
   * disposed of after all nodes have exited.
   */
  prepare?(plans: readonly NodePlan[], members: readonly Node[]): Promise<AsyncDisposable>;
  /** How to start a node. Called before every start, so it may write the node's configuration. */
  command(plan: NodePlan, members: readonly Node[], spares?: readonly Node[]): Promise<NodeCommand>;
  /**
   * Changes membership, leadership and options on request. If omitted, the cluster supports none of
   * these.
   */
  operator?(cluster: ClusterAccess): Operator;
  /** The members' roles. By default, all have the same. */
  rolesOf?(members: readonly Node[]): Roles;
  /** Whether the node was removed from the cluster, in which case its exit is expected. */
  hasLeft?(node: Node, exitCode?: number | null): boolean;
  /** Explains the exit of a new node that could not join, and that the operator starts again. */
  failedJoin?(node: Node, code: number | null, lines: readonly string[]): string | undefined;
  /** Requests a node's status on its client port, bypassing the proxy. Rejects on timeout. */
  probe(plan: NodePlan, timeoutMs: number): Promise<View>;
  /**
   * The readiness check; rejects if the node is not up. Defaults to `probe`, which is too strict
   * for a node that reports its status only once it knows a leader.
   */
  isUp?(plan: NodePlan, timeoutMs: number): Promise<unknown>;
  /**
   * Those of these running nodes that have not joined the cluster since their last start. If
   * omitted, a ready node has joined.
   */
  notJoined?(nodes: readonly Node[]): Promise<readonly Node[]>;
  readonly needsRestart?: World['needsRestart'];
  /**
   * Whether nodes also respond on accepted connections, so that traffic in one direction passes the
   * proxies of both. By default, only the dialling node sends.
   */
  readonly answersPeers?: boolean;
  /**
   * Whether nodes might bypass the proxies, so that link faults must prove that they took effect.
   */
  readonly mayBypassProxies?: boolean;
  readonly doubts?: Doubts | undefined;
  /** The Byzantine behaviours that `devices` supports. Default: none. */
  readonly lying?: Omit<LyingNodes, 'nodeOf'> | undefined;
  /**
   * The clock and disk of a node that injects these faults itself. If omitted, `clock` and `disk`
   * apply.
   */
  readonly devices?: DevicesOf;
  /**
   * Without `devices`: how the clock of its processes is skewed. If omitted, clock faults are
   * unsupported.
   */
  readonly clock?: ClockKind;
  /**
   * Without `devices`: `folder` enables file corruption and, on Linux as root, mounts a
   * fault-injecting file system on the data folder. If omitted, disk and power faults are
   * unsupported.
   */
  readonly disk?: 'folder';
}

export interface ClusterOptions<View extends NodeView> extends NetworkOptions {
  /** The initial members. */
  readonly nodes: readonly Node[];
  /**
   * Nodes that may join later, started when a fault needs them. If omitted, the cluster has no
   * operator.
   */
  readonly spares?: readonly Node[];
  readonly program: Program<View>;
  /** The run folder. */
  readonly folder: string;
  /** `process.hrtime.bigint()` at time 0 of the run. */
  readonly originNs: bigint;
  /** Aborts the start-up only. To stop a running cluster, dispose of it. */
  readonly signal: AbortSignal;
  /** Seeds the embedded proxy's random choices. */
  readonly seed: number;
  /** Overrides the environment of every node. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** The crash model's profile. Default: `ext4`. */
  readonly diskProfile?: DiskProfile | undefined;
  readonly readyTimeoutMs?: number;
  readonly onNodeReady?: OnNodeReady | undefined;
  /** Called as soon as a node crashes. `expected` is set if a fault explains it. */
  readonly onUnexpectedExit?: (exit: NodeExit) => void;
  /**
   * Called if infrastructure such as the proxy server dies, which invalidates the rest of the run.
   */
  readonly onHarnessFailure?: (reason: string) => void;
}

export interface RealCluster<View extends NodeView = NodeView>
  extends World,
    Pick<Network, 'setClientLine' | 'evidence' | 'cutPackets'>,
    AsyncDisposable {
  /** Where clients reach the node: its proxy. */
  clientAddress(node: Node): Address;
  /** The node's own client port, bypassing the proxy. */
  directAddress(node: Node): Address;
  /** Each node's status. Omits nodes that are down, paused or unresponsive. */
  statuses(): Promise<ReadonlyMap<Node, View>>;
  /** undefined while it is down. */
  pid(node: Node): number | undefined;
  /** The file with the node's stdout and stderr. */
  logFile(node: Node): string;
  /** Crashes that no fault explains, in chronological order. */
  readonly exits: readonly NodeExit[];
  /** Which Toxiproxy carries the links, for the report. */
  readonly proxy: string;
  /** The resources that the nodes have used so far. */
  readonly usage: () => Promise<ClusterUsage>;
  /** Restarts the crashed nodes that no fault keeps down. Throws NodeNotReady. */
  revive(): Promise<void>;
  /** Deletes what a node has on disk. Throws RangeError when it is running: kill it first. */
  wipe(node: Node): Promise<void>;
  /** Stops all nodes: SIGTERM, then SIGKILL. Idempotent; disposing does it too. */
  stop(): Promise<void>;
}

class Cluster<View extends NodeView> implements RealCluster<View> {
  readonly operator: Operator | undefined;
  readonly proxy: string;
  readonly usage: RealCluster['usage'];
  readonly evidence: Network['evidence'];
  readonly cutPackets: Network['cutPackets'];
  readonly setClientLine: Network['setClientLine'];
  readonly links: World['links'];
  readonly limitsEachConnection: boolean | undefined;
  readonly processes: World['processes'];
  readonly clients: World['clients'];
  readonly clocks: World['clocks'];
  readonly disks: World['disks'];
  readonly lies: World['lies'];
  readonly meters: Meters;
  readonly #wipe: (node: Node) => Promise<void>;
  readonly #plan: ClusterPlan;
  readonly #children: ReadonlyMap<Node, NodeProcess>;
  readonly #options: ClusterOptions<View>;
  readonly #exits: readonly NodeExit[];
  readonly #members: MembersInForce;
  readonly #damaged: DamagedNodes;
  readonly #owned: AsyncDisposableStack;
  #unresponsive: readonly Node[] = [];
  #lastViews: ReadonlyMap<Node, View> = new Map();

  constructor(parts: {
    readonly options: ClusterOptions<View>;
    readonly members: MembersInForce;
    readonly damaged: DamagedNodes;
    readonly network: Network;
    readonly usage: RealCluster['usage'];
    readonly children: ReadonlyMap<Node, NodeProcess>;
    readonly processes: World['processes'];
    readonly clocks: World['clocks'];
    readonly disks: World['disks'];
    readonly lies: World['lies'];
    readonly meters: Meters;
    readonly wipe: (node: Node) => Promise<void>;
    readonly exits: readonly NodeExit[];
    readonly owned: AsyncDisposableStack;
  }) {
    this.#members = parts.members;
    this.#damaged = parts.damaged;
    this.proxy = parts.network.description;
    this.usage = parts.usage;
    this.evidence = parts.network.evidence;
    this.cutPackets = parts.network.cutPackets;
    this.setClientLine = parts.network.setClientLine;
    this.links = parts.network.links;
    this.limitsEachConnection = parts.network.limitsEachConnection;
    this.clients = parts.network.clients;
    this.processes = parts.processes;
    this.clocks = parts.clocks;
    this.disks = parts.disks;
    this.lies = parts.lies;
    this.meters = { ...parts.meters, ...parts.network.meters };
    this.#wipe = parts.wipe;
    this.#plan = parts.network.plan;
    this.#children = parts.children;
    this.#options = parts.options;
    this.#exits = parts.exits;
    this.#owned = parts.owned;
    this.operator = this.#createOperator(parts.options);
  }

  get nodes(): readonly Node[] {
    return this.#members.nodes;
  }

  get exits(): readonly NodeExit[] {
    return [...this.#exits];
  }

  nowNs(): number {
    return Number(process.hrtime.bigint() - this.#options.originNs);
  }

  async statuses(): Promise<ReadonlyMap<Node, View>> {
    const running = [...this.#children].flatMap(([node, child]) => (child.isRunning ? [node] : []));
    const responses = await Promise.allSettled(
      running.map(async (node) => {
        const view = await this.#options.program.probe(this.#planOf(node), limits.statusRequest);
        return [node, view] as const;
      }),
    );
    this.#unresponsive = running.filter((_, i) => responses[i]?.status === 'rejected');
    this.#lastViews = new Map(
      responses.flatMap((response) => (response.status === 'fulfilled' ? [response.value] : [])),
    );
    return this.#lastViews;
  }

  shardOf(node: Node): string | undefined {
    return this.#lastViews.get(node)?.shard;
  }

  async notJoined(): Promise<readonly Node[]> {
    const running = this.nodes.filter((node) => this.pid(node) !== undefined);
    return this.#options.program.notJoined?.(running) ?? [];
  }

  get needsRestart(): World['needsRestart'] {
    return this.#options.program.needsRestart;
  }

  unresponsive(): readonly Node[] {
    return this.#unresponsive;
  }

  async leaders(): Promise<readonly Node[]> {
    const statuses = await this.statuses();
    this.#members.learn([...statuses].map(([node, view]) => ({ ...view, node })));
    return leadersIn(statuses);
  }

  lastLeaders(): readonly Node[] {
    return leadersIn(this.#lastViews);
  }

  clientAddress(node: Node): Address {
    return this.#planOf(node).clientProxy;
  }

  directAddress(node: Node): Address {
    return this.#planOf(node).clientListen;
  }

  pid(node: Node): number | undefined {
    return this.#child(node).pid;
  }

  logFile(node: Node): string {
    return this.#planOf(node).logFile;
  }

  async revive(): Promise<void> {
    // Killing a crashed node marks it as killed, so the release restarts it.
    const crashed = [...this.#children].flatMap(([node, child]) =>
      child.hasCrashed ? [node] : [],
    );
    await all(crashed.map((node) => this.processes.kill('revive', node)));
    await this.processes.release('revive');
  }

  async wipe(node: Node): Promise<void> {
    if (this.pid(node) !== undefined) throw new RangeError(`cannot wipe ${node} while it runs`);
    await this.#wipe(node);
  }

  async stop(): Promise<void> {
    await all([...this.#children.values()].map((child) => child.stop()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#owned.disposeAsync();
  }

  #createOperator({ program, spares }: ClusterOptions<View>): Operator | undefined {
    if (spares === undefined) return undefined;
    return program.operator?.({
      members: this.#members,
      damaged: this.#damaged,
      spares,
      planOf: (node) => this.#planOf(node),
      start: (node) => this.#child(node).start(),
      wipe: (node) => this.wipe(node),
      isUp: (node) => this.#child(node).isRunning,
      leaders: () => this.leaders(),
    });
  }

  #planOf(node: Node): NodePlan {
    const plan = this.#plan.nodes.get(node);
    if (plan === undefined) throw new RangeError(`no such node: ${node}`);
    return plan;
  }

  #child(node: Node): NodeProcess {
    const child = this.#children.get(node);
    if (child === undefined) throw new RangeError(`no such node: ${node}`);
    return child;
  }
}

/** Starts every node and waits until all are ready; stops waiting when the signal is aborted. */
async function startAll(children: readonly NodeProcess[], signal: AbortSignal): Promise<void> {
  const stop = () => void Promise.allSettled(children.map((child) => child.stop()));
  signal.addEventListener('abort', stop);
  try {
    await all(children.map((child) => child.start()));
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof NodeNotReady)) throw error;
    throw new HarnessFailure(`the cluster did not start: ${error.message}`, { cause: error });
  } finally {
    signal.removeEventListener('abort', stop);
  }
  signal.throwIfAborted();
}

function startMembers<View extends NodeView>(
  { program, nodes: members, signal }: ClusterOptions<View>,
  children: ReadonlyMap<Node, NodeProcess>,
  folders: Folders | undefined,
  plan: ClusterPlan,
): Promise<void> {
  const start = (nodes: readonly Node[]) =>
    startAll(
      nodes.flatMap((node) => children.get(node) ?? []),
      signal,
    );
  const backingDir = (node: Node) => folders?.folder(node)?.files;
  const listening = async (node: Node) => {
    const pid = children.get(node)?.pid;
    const sockets = pid === undefined ? [] : await plan.nodes.get(node)?.machine.sockets([pid]);
    return sockets?.[0]?.listening.map(addressIn) ?? [];
  };
  return program.startUp?.({ start, backingDir, listening }) ?? start(members);
}

const networkNeedsOf = (program: Program<NodeView>) => ({
  listeners: program.listeners ?? [],
  fixed: program.fixed,
  doubts: program.doubts,
  answersPeers: program.answersPeers === true,
  mayBypassProxies: program.mayBypassProxies === true,
});

const remoteClock: Support = {
  kind: 'none',
  reason: 'clocks of programs on other hosts are out of reach',
};

/** Undefined if the harness does not manage this program's disks. */
async function foldersOf<View extends NodeView>(
  { program, hosts, diskProfile, onHarnessFailure }: ClusterOptions<View>,
  plan: ClusterPlan,
): Promise<Folders | undefined> {
  if (program.disk !== 'folder' || program.devices !== undefined) return undefined;
  if (hosts !== undefined) return undefined;
  return startFolders([...plan.nodes.values()], diskProfile, (reason) =>
    onHarnessFailure?.(reason),
  );
}

/**
 * Starts a cluster and waits until every node is ready. Throws HarnessFailure if ports, proxies or
 * nodes fail, or the signal's reason if aborted. Either way, it first stops everything that it
 * started.
 */
export async function startCluster<View extends NodeView>(
  options: ClusterOptions<View>,
): Promise<RealCluster<View>> {
  const { nodes: members, spares = [], program, folder, signal, originNs } = options;
  await using starting = new AsyncDisposableStack();
  signal.throwIfAborted();
  channel('dissent:cluster').publish(folder);
  const guardian = starting.use(await startGuardian());
  let pidOf: (node: Node) => number | undefined = () => undefined;
  const network = await startNetwork(
    {
      ...options,
      nodes: [...members, ...spares],
      ...networkNeedsOf(program),
      here: thisMachine(guardian),
      guardian,
      pidOf: (node) => pidOf(node),
      onHarnessFailure: (reason) => options.onHarnessFailure?.(reason),
    },
    starting,
  );
  const { plan } = network;
  for (const node of members) await mkdir(join(folder, 'nodes', node), { recursive: true });
  await program.initialize?.([...plan.nodes.values()], members, guardian);
  const folders = await foldersOf(options, plan);
  if (folders !== undefined) starting.use(folders);
  starting.use(await program.prepare?.([...plan.nodes.values()], members));
  signal.throwIfAborted();
  const membership = new MembersInForce(members);
  const damaged = new DamagedNodes(membership, program.rolesOf?.bind(program));
  const { children, exits, cleanUp, ...controls } = createNodes({
    plan,
    power: network.power,
    damaged,
    seed: options.seed,
    devices: program.devices,
    lying: program.lying,
    doubts: program.doubts,
    clock:
      program.clock &&
      (options.hosts?.length ? remoteClock : await processClockSupport(program.clock)),
    folders,
    command: async (at) => withNodeEnv(await program.command(at, members, spares), options.env),
    failedJoin: (...exit) => program.failedJoin?.(...exit),
    hasLeft: (...exit) => program.hasLeft?.(...exit) === true,
    probe: (at, timeoutMs) => program.isUp?.(at, timeoutMs) ?? program.probe(at, timeoutMs),
    nowNs: () => Number(process.hrtime.bigint() - originNs),
    readyTimeoutMs: (node) => program.startTimeoutMs?.(node) ?? options.readyTimeoutMs,
    onNodeReady: options.onNodeReady,
    onExit: (exit) => options.onUnexpectedExit?.(exit),
  });
  pidOf = (node) => children.get(node)?.pid;
  starting.defer(cleanUp);
  starting.defer(() => all([...children.values()].map((child) => child.stop())));
  await startMembers(options, children, folders, plan);
  const parts = { options, network, children, ...controls, exits, members: membership, damaged };
  const countsDisk = accountsWrites(folder) && !members.some((node) => folders?.folder(node));
  const usage = () => clusterUsage(children, network, countsDisk);
  return new Cluster({ ...parts, usage, owned: starting.move() });
}

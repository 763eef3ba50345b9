/**
 * A real cluster: nodes are processes, a `Network` connects them, and everything that is started is gone afterwards. If the harness dies, the
 * guardian kills the nodes.
 */

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { DamagedNodes } from '#nemesis/world/damaged-nodes';
import type { LyingNodes } from '#nemesis/world/lying-nodes';
import { MembersInForce } from '#nemesis/world/members-in-force';
import { all } from '#nemesis/world/serial';
import type { Node, Operator, World } from '#nemesis/world/world';
import type { Address } from '#packages/core/address';
import { HarnessFailure } from '#packages/core/errors';
import type { Configuration } from '#packages/core/members';
import type { Roles } from '#packages/core/roles';
import type { DiskProfile } from '#packages/faulty-folder/model/profile';
import { type ClockKind, processClockSupport, type Support } from './clock-support.ts';
import { createNodes } from './cluster-nodes.ts';
import type { DevicesOf } from './devices.ts';
import { type Folders, startFolders } from './folders.ts';
import { startGuardian } from './guardian.ts';
import { limits } from './limits.ts';
import { type NodeCommand, thisMachine } from './machine.ts';
import { type Network, type NetworkOptions, startNetwork } from './network/network.ts';
import { type NodeExit, NodeNotReady, type NodeProcess } from './node-process.ts';
import type { ClusterPlan, NodePlan } from './plan.ts';

/** The least that a node can say of itself. */
export interface NodeView {
  readonly role: string;
  readonly term: number;
  /** See `World.shardOf`. */
  readonly shard?: string | undefined;
  /** Who counts, as far as it knows; left out: that cannot change. */
  readonly configuration?: Configuration;
  readonly commitIndex?: number;
}

/** The newest term first. */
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
  /** Whether it runs, and is not paused. */
  isUp(node: Node): boolean;
  /** Who says that it leads, the newest term first. */
  leaders(): Promise<readonly Node[]>;
}

/** For programs that start their first members in an order of their own. */
export interface StartUp {
  /** Starts these nodes and waits until they are ready. */
  readonly start: (nodes: readonly Node[]) => Promise<void>;
  /** The directory behind the node's fault-injecting file system; undefined if it has none. */
  readonly backingDir: (node: Node) => string | undefined;
}

/** What runs on the nodes: the part that differs from system to system. */
export interface Program<View extends NodeView> {
  /** Names of the listeners that each node needs besides those for clients and peers. */
  readonly listeners?: readonly string[];
  /** Once, before `prepare` and before fault-injecting file systems are mounted: what it puts into data directories is durable. */
  initialize?(plans: readonly NodePlan[], members: readonly Node[]): Promise<void>;
  /** If omitted, all members start at once. */
  startUp?(cluster: StartUp): Promise<void>;
  /** Replaces the default time for this node to become ready. */
  startTimeoutMs?(node: Node): number | undefined;
  /**
   * Once, when it is known where everything will be, and before the first node starts. Gives what is to be disposed of when all nodes have
   * ended. Left out: there is nothing to prepare.
   */
  prepare?(plans: readonly NodePlan[], members: readonly Node[]): Promise<AsyncDisposable>;
  /** How to start a node. Called before every start, so it may write the node's configuration. */
  command(plan: NodePlan, members: readonly Node[], spares?: readonly Node[]): Promise<NodeCommand>;
  /** Changes membership, leadership and options on request. If omitted, the cluster supports none of these. */
  operator?(cluster: ClusterAccess): Operator;
  /** What these members are for; left out: all are alike. */
  rolesOf?(members: readonly Node[]): Roles;
  /** Whether it was asked to leave the cluster, after which it may end by itself. */
  hasLeft?(node: Node): boolean;
  /** Asks a node about itself, on its own client port. Rejects when it does not answer in time: it is not ready. */
  probe(plan: NodePlan, timeoutMs: number): Promise<View>;
  /**
   * Whether the process has come up, where that is less than answering `probe`: a node that answers only once it has heard of a leader is
   * up long before, perhaps. Rejects when it has not. Left out: `probe` tells.
   */
  isUp?(plan: NodePlan, timeoutMs: number): Promise<unknown>;
  /** Those of these running nodes that have not joined the cluster since their last start. If omitted, a ready node has joined. */
  notJoined?(nodes: readonly Node[]): Promise<readonly Node[]>;
  readonly needsRestart?: World['needsRestart'];
  /**
   * Nodes also answer on the connections that others dialled, so what a node sends to another takes both of their links. Left out: only
   * the one who dialled sends.
   */
  readonly answersPeers?: boolean;
  /** Its nodes may find each other without the proxies, so a fault on links has to prove that it has an effect. */
  readonly mayGoAround?: boolean;
  /** What `devices` can make its nodes say; left out: nothing. */
  readonly lying?: Omit<LyingNodes, 'nodeOf'> | undefined;
  /** The clock and disk of a node that injects these faults itself. If omitted, `clock` and `disk` apply. */
  readonly devices?: DevicesOf;
  /** Where there are no `devices`: its clock is the operating system's, as its processes see it. Left out: it cannot be set. */
  readonly clock?: ClockKind;
  /**
   * Where there are no `devices`: `folder` puts the data folder on a file system of ours whose disk can fail, where that can be had
   * (Linux, root), and files of nodes that are down can be damaged anywhere. Left out: nothing can be done to its disk and its power.
   */
  readonly disk?: 'folder';
}

export interface ClusterOptions<View extends NodeView> extends NetworkOptions {
  /** The members at the start. */
  readonly nodes: readonly Node[];
  /** Names for nodes that may join them; none of them runs before a fault needs it. Left out: the cluster has no operator. */
  readonly spares?: readonly Node[];
  readonly program: Program<View>;
  /** The run folder. */
  readonly folder: string;
  /** `process.hrtime.bigint()` at time 0 of the run. */
  readonly originNs: bigint;
  /** Aborting ends a start that is under way. A cluster that is up is stopped by disposing of it. */
  readonly signal: AbortSignal;
  /** Seeds the embedded proxy's random choices. */
  readonly seed: number;
  /** The crash model's profile. Default: `ext4`. */
  readonly diskProfile?: DiskProfile | undefined;
  readonly readyTimeoutMs?: number;
  /** Told at once of every node that ended although nobody ended it; `expected` where a fault made it. */
  readonly onUnexpectedExit?: (exit: NodeExit) => void;
  /** Told when the proxy server is gone: from then on what happens says nothing about the system under test. */
  readonly onHarnessFailure?: (reason: string) => void;
}

export interface RealCluster<View extends NodeView = NodeView>
  extends World,
    Pick<Network, 'clientLine' | 'evidence' | 'cutPackets'>,
    AsyncDisposable {
  /** Where clients reach the node: its proxy. */
  clientAddress(node: Node): Address;
  /** The node's own client port, past the proxy. */
  directAddress(node: Node): Address;
  /** What each node says of itself. Nodes that are down, paused or do not answer are left out. */
  statuses(): Promise<ReadonlyMap<Node, View>>;
  /** undefined while it is down. */
  pid(node: Node): number | undefined;
  /** What it wrote to stdout and stderr. */
  logFile(node: Node): string;
  /** Nodes that ended although neither anybody here nor a fault ended them, in order of time. */
  readonly exits: readonly NodeExit[];
  /** Which Toxiproxy carries the links, for the report. */
  readonly proxy: string;
  /** Starts nodes that ended by themselves and that nobody keeps down. Throws NodeNotReady. */
  revive(): Promise<void>;
  /** Deletes what a node has on disk. Throws RangeError when it is running: kill it first. */
  wipe(node: Node): Promise<void>;
  /** Stops all nodes: SIGTERM, then SIGKILL. Idempotent; disposing does it too. */
  stop(): Promise<void>;
}

class Cluster<View extends NodeView> implements RealCluster<View> {
  readonly operator: Operator | undefined;
  readonly proxy: string;
  readonly evidence: Network['evidence'];
  readonly cutPackets: Network['cutPackets'];
  readonly clientLine: Network['clientLine'];
  readonly links: World['links'];
  readonly limitsEachConnection: boolean | undefined;
  readonly processes: World['processes'];
  readonly clients: World['clients'];
  readonly clocks: World['clocks'];
  readonly disks: World['disks'];
  readonly lies: World['lies'];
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
    readonly children: ReadonlyMap<Node, NodeProcess>;
    readonly processes: World['processes'];
    readonly clocks: World['clocks'];
    readonly disks: World['disks'];
    readonly lies: World['lies'];
    readonly wipe: (node: Node) => Promise<void>;
    readonly exits: readonly NodeExit[];
    readonly owned: AsyncDisposableStack;
  }) {
    this.#members = parts.members;
    this.#damaged = parts.damaged;
    this.proxy = parts.network.description;
    this.evidence = parts.network.evidence;
    this.cutPackets = parts.network.cutPackets;
    this.clientLine = parts.network.clientLine;
    this.links = parts.network.links;
    this.limitsEachConnection = parts.network.limitsEachConnection;
    this.clients = parts.network.clients;
    this.processes = parts.processes;
    this.clocks = parts.clocks;
    this.disks = parts.disks;
    this.lies = parts.lies;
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
    const answering = [...this.#children].flatMap(([node, child]) =>
      child.isAnswering ? [node] : [],
    );
    const answers = await Promise.allSettled(
      answering.map(async (node) => {
        const view = await this.#options.program.probe(this.#at(node), limits.statusAnswer);
        return [node, view] as const;
      }),
    );
    this.#unresponsive = answering.filter((_, i) => answers[i]?.status === 'rejected');
    this.#lastViews = new Map(
      answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : [])),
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
    return this.#at(node).clientProxy;
  }

  directAddress(node: Node): Address {
    return this.#at(node).clientListen;
  }

  pid(node: Node): number | undefined {
    return this.#child(node).pid;
  }

  logFile(node: Node): string {
    return this.#at(node).logFile;
  }

  async revive(): Promise<void> {
    // A kill takes a node that ended by itself into custody, and its release starts it again.
    const ended = [...this.#children].flatMap(([node, child]) =>
      child.hasEndedByItself ? [node] : [],
    );
    await all(ended.map((node) => this.processes.kill('revive', node)));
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
      planOf: (node) => this.#at(node),
      start: (node) => this.#child(node).start(),
      isUp: (node) => this.#child(node).isAnswering,
      leaders: () => this.leaders(),
    });
  }

  #at(node: Node): NodePlan {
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
): Promise<void> {
  const start = (nodes: readonly Node[]) =>
    startAll(
      nodes.flatMap((node) => children.get(node) ?? []),
      signal,
    );
  const backingDir = (node: Node) => folders?.folder(node)?.files;
  return program.startUp?.({ start, backingDir }) ?? start(members);
}

const farClock: Support = {
  kind: 'none',
  reason: 'clocks of programs on other hosts are out of reach',
};

/** Undefined where the disks of this program are its own affair. */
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
 * Brings up a cluster in which every node is ready. Throws HarnessFailure when it cannot (no ports, no proxy, a node that does
 * not come up), and the signal's reason when aborted; then nothing that was started is left.
 */
export async function startCluster<View extends NodeView>(
  options: ClusterOptions<View>,
): Promise<RealCluster<View>> {
  const { nodes: members, spares = [], program, folder, signal, originNs } = options;
  await using starting = new AsyncDisposableStack();
  signal.throwIfAborted();
  const guardian = starting.use(await startGuardian());
  let pidOf: (node: Node) => number | undefined = () => undefined;
  const network = await startNetwork(
    {
      ...options,
      nodes: [...members, ...spares],
      listeners: program.listeners ?? [],
      answersPeers: program.answersPeers === true,
      mayGoAround: program.mayGoAround === true,
      here: thisMachine(guardian),
      guardian,
      pidOf: (node) => pidOf(node),
      onHarnessFailure: (reason) => options.onHarnessFailure?.(reason),
    },
    starting,
  );
  const { plan } = network;
  for (const node of members) await mkdir(join(folder, 'nodes', node), { recursive: true });
  await program.initialize?.([...plan.nodes.values()], members);
  const folders = await foldersOf(options, plan);
  if (folders !== undefined) starting.use(folders);
  starting.use(await program.prepare?.([...plan.nodes.values()], members));
  signal.throwIfAborted();
  const inForce = new MembersInForce(members);
  const damaged = new DamagedNodes(inForce, program.rolesOf?.bind(program));
  const { children, exits, cleanUp, ...acts } = createNodes({
    plan,
    damaged,
    seed: options.seed,
    devices: program.devices,
    lying: program.lying,
    clock:
      program.clock &&
      (options.hosts?.length ? farClock : await processClockSupport(program.clock)),
    folders,
    command: (at) => program.command(at, members, spares),
    hasLeft: (node) => program.hasLeft?.(node) === true,
    probe: (at, timeoutMs) => program.isUp?.(at, timeoutMs) ?? program.probe(at, timeoutMs),
    nowNs: () => Number(process.hrtime.bigint() - originNs),
    readyTimeoutMs: (node) => program.startTimeoutMs?.(node) ?? options.readyTimeoutMs,
    onExit: (exit) => options.onUnexpectedExit?.(exit),
  });
  pidOf = (node) => children.get(node)?.pid;
  starting.defer(cleanUp);
  starting.defer(() => all([...children.values()].map((child) => child.stop())));
  await startMembers(options, children, folders);
  const parts = { options, network, children, ...acts, exits, members: inForce, damaged };
  return new Cluster({ ...parts, owned: starting.move() });
}

/**
 * A simulated cluster of built-in nodes: time, network, disks, clocks, nodes and client
 * connections, all determined by one seed.
 */

import { DamagedNodes } from '#nemesis/world/damaged-nodes';
import { liesOf } from '#nemesis/world/lying-nodes';
import { MembersInForce } from '#nemesis/world/members-in-force';
import { type Node, type Operator, Unavailable, type World } from '#nemesis/world/world';
import type { Connection } from '#packages/core/client/connection';
import type { AdminRequest } from '#packages/core/kv/command';
import { NodeClock, uptimeMsOf } from '../../sim/clock.ts';
import type { SimCounters } from '../../sim/counters.ts';
import type { SimEvent } from '../../sim/events.ts';
import { startWithinMs } from '../../sim/limits.ts';
import { mix, mixName, unit } from '../../sim/mix.ts';
import { Network } from '../../sim/network.ts';
import type { NodeEnd } from '../../sim/process.ts';
import type { SimOptions } from '../../sim/test-options.ts';
import { SimTimeline } from '../../sim/timeline.ts';
import { TraceHash } from '../../sim/trace-hash.ts';
import { faultSurface } from '../../sim/world.ts';
import type { SimProgram } from '../../system-kind/sim-program.ts';
import { createOperator } from '../cluster/operator.ts';
import type { PeerMessage } from '../consensus/replica.ts';
import { clientsKey, plainSignatures } from '../consensus/signatures.ts';
import { setText } from '../consensus/waiting.ts';
import { shortestAttemptMs } from '../node/limits.ts';
import type { Answer, Time, Transport } from '../node/line.ts';
import { labelOf } from '../node/message-label.ts';
import type { NodeStatus } from '../node/protocol.ts';
import { QuorumTransport } from '../node/quorum-line.ts';
import { connectOver, defaultRetryPolicy, type RetryPolicy } from '../node/session-client.ts';
import type { Algorithms } from './algorithms.ts';
import { ClientPort, portOf } from './clients.ts';
import { DiskSpeed } from './disk-speed.ts';
import type { Traced } from './events.ts';
import { type NodeLimits, nodeLimitsOf } from './limits.ts';
import { SimNode } from './node.ts';
import type { SimParts } from './parts.ts';

export interface SimClusterOptions {
  /** The initial members. */
  readonly nodes: readonly Node[];
  /**
   * Nodes that a membership fault may add; they start on demand. If omitted, the cluster supports
   * no administrative faults.
   */
  readonly spares?: readonly Node[];
  readonly program: SimProgram;
  /**
   * The program after an upgrade to these system options, or to options of its own choice. If
   * omitted, upgrades are unsupported.
   */
  readonly upgraded?: (change?: Readonly<Record<string, unknown>>) => SimProgram;
  readonly seed: number;
  readonly options: SimOptions;
  /** Called immediately when a node exits unexpectedly. */
  readonly onEnd?: (end: NodeEnd) => void;
  /** Receives the protocol events of all nodes. If omitted, they are not even created. */
  readonly observe?: ((event: Traced) => void) | undefined;
  readonly witness?: ((event: SimEvent) => void) | undefined;
  /** Whether to compute a trace hash. */
  readonly hash?: boolean;
  /** Whether to pass messages as JSON, which checks that nodes share no memory. Slow. */
  readonly serialise?: boolean;
  /** Whether to count the bytes of messages. Slow. */
  readonly measure?: boolean;
}

/** Runs in Node or in a browser, depending on its `SimParts`. */
export class PortableCluster {
  readonly timeline: SimTimeline;
  readonly world: World;
  /** The unexpected exits of nodes, in chronological order. */
  readonly ends: NodeEnd[] = [];
  readonly #nodes: ReadonlyMap<Node, SimNode>;
  readonly #ports: ReadonlyMap<Node, ClientPort>;
  readonly #network: Network<PeerMessage>;
  readonly #hash: TraceHash | undefined;
  readonly #time: Time;
  readonly #members: MembersInForce;
  readonly #damaged: DamagedNodes;
  readonly #unused: Node[];
  readonly #clientTimeouts: Required<RetryPolicy>;
  readonly #queries: readonly string[] | undefined;
  /** The number of matching responses that a client needs; undefined if it trusts a single node. */
  readonly #agreeing: number | undefined;
  readonly #algorithms: Algorithms | undefined;
  readonly #limits: NodeLimits;
  readonly #diskSpeed: DiskSpeed;
  readonly #healsBandwidth: boolean;
  #clients = 0;

  /**
   * Starts all members within a few milliseconds of time 0. `algorithms` is omitted for one that is
   * `external`.
   */
  constructor(setup: SimClusterOptions, parts: SimParts, algorithms?: Algorithms) {
    this.#algorithms = algorithms;
    this.timeline = parts.external?.timeline ?? new SimTimeline(parts.turns);
    const { spares = [], seed, options, witness, measure = false, serialise = false } = setup;
    const { timeline } = this;
    this.#limits = nodeLimitsOf(options);
    this.#diskSpeed = new DiskSpeed(options.disk);
    this.#healsBandwidth = options.healsBandwidth === true;
    this.#queries = setup.program.machine?.queries;
    const algorithm = algorithms?.algorithmNamed(setup.program.algorithm);
    this.#agreeing = algorithm?.agreeing?.(setup.nodes.length);
    const nodes = [...setup.nodes, ...spares];
    this.#members = new MembersInForce(setup.nodes);
    this.#damaged = new DamagedNodes(this.#members, algorithms?.rolesIn.bind(null, setup.program));
    this.#unused = [...spares];
    this.#clientTimeouts = {
      ...options.clients,
      shortestAttemptMs: Math.min(shortestAttemptMs, options.clients.attemptTimeoutMs),
    };
    this.#hash = setup.hash === true ? new TraceHash() : undefined;
    const hash = this.#hash;
    this.#nodes = new Map(
      nodes.map((id, index) => [id, this.#createNode(setup, parts, id, index)]),
    );
    const byIndex = [...this.#nodes.values()];
    this.#network = new Network<PeerMessage>({
      labelOf,
      typesOf: parts.external?.typesOf,
      redialMs: { min: this.#limits.redialMsMin, max: this.#limits.redialMsMax },
      maxBufferedBytes: options.limits?.maxPeerBufferedBytes,
      maxMessageLength: options.limits?.maxMessageLength,
      nodes,
      seed: mixName(seed, 'network'),
      options: options.network,
      timeline,
      deliver: (to, from, message) => byIndex[to]?.peer(from, message),
      isListening: (node) => byIndex[node]?.isListening === true,
      witness,
      hash,
      serialise,
      measure,
    });
    const latencyMs = options.network.clientLatencyMs;
    this.#ports = new Map(
      [...this.#nodes].map(([id, node]) => {
        const port = { seed: mixName(seed, `clients/${id}`), timeline, latencyMs, hash };
        return [id, new ClientPort(node, port)];
      }),
    );
    this.#time = {
      nowMs: () => timeline.nowNs() / 1e6,
      sleep: (ms, signal) => timeline.sleepUntil(timeline.nowNs() + ms * 1e6, signal),
    };
    this.world = this.#createWorld(setup);
    for (const node of setup.nodes) {
      void this.node(node).start(startWithinMs * unit(mixName(seed, `start/${node}`)));
    }
  }

  /**
   * For the clients and the operator of a user's algorithm. Instances are public, but not these.
   */
  static accessTo(cluster: PortableCluster): {
    readonly members: MembersInForce;
    readonly damaged: DamagedNodes;
    readonly openLine: (node: Node) => Transport;
    readonly portOf: (node: Node) => ClientPort;
    readonly isCut: (from: Node, to: Node) => boolean;
  } {
    return {
      members: cluster.#members,
      damaged: cluster.#damaged,
      openLine: (node) => cluster.#openLine(node),
      portOf: (node) => portOf(cluster.#ports, node),
      isCut: (from, to) => cluster.#network.link(from, to).isCut,
    };
  }

  /** A client's connection to a node, with the retries and the outcomes of the client library. */
  connect(node: Node): Connection {
    const connection = connectOver(
      this.#openLine(node),
      this.#time,
      this.#clientTimeouts,
      this.#queries,
    );
    return {
      start: (call, timeoutMs, settle) => connection.start(call, timeoutMs, settle),
      call: (call, timeoutMs) =>
        new Promise((resolve) => {
          connection.start(call, timeoutMs, (outcome) => {
            this.timeline.touch();
            resolve(outcome);
          });
        }),
      close: () => connection.close(),
    };
  }

  /** One administrative request to one node, without retries. */
  ask(node: Node, body: AdminRequest, timeoutMs: number): Promise<Answer> {
    return new Promise((resolve) => {
      const line = portOf(this.#ports, node).open();
      line.ask(body, timeoutMs, (answer) => {
        this.timeline.touch();
        resolve(answer);
        line.close();
      });
    });
  }

  /** Connects to this node, or to all members if no single node is trusted. */
  #openLine(node: Node): Transport {
    const agreeing = this.#agreeing;
    if (agreeing === undefined) return portOf(this.#ports, node).open();
    this.#clients += 1;
    return new QuorumTransport({
      lines: this.#members.nodes.map((member) => portOf(this.#ports, member).open()),
      agreeing,
      client: `client ${this.#clients}`,
      keys: plainSignatures(clientsKey),
      time: this.#time,
    });
  }

  /**
   * Stops the network's background loss, duplication and reordering, and restores the default
   * client timeouts.
   */
  calm(): void {
    this.#network.calm();
    Object.assign(this.#clientTimeouts, defaultRetryPolicy);
    if (!this.#healsBandwidth) return;
    this.#network.unlimit();
    this.#diskSpeed.unlimit();
  }

  async statuses(): Promise<readonly NodeStatus[]> {
    return this.#statuses();
  }

  #statuses(): NodeStatus[] {
    const all = [...this.#nodes.values()].map((node) => node.status());
    return all.filter((status) => status !== undefined);
  }

  node(name: Node): SimNode {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new RangeError(`no such node: ${name}`);
    return node;
  }

  /** The nodes that were killed or have exited. Spares that never started are excluded. */
  get down(): readonly Node[] {
    const started = [...this.#nodes.values()].filter(({ id }) => !this.#unused.includes(id));
    return started.filter((node) => node.isDown).map(({ id }) => id);
  }

  /** By node: the number of client requests without a response. Nodes with none are omitted. */
  get owing(): ReadonlyMap<Node, number> {
    const owing = [...this.#ports].map(([node, { owed }]) => [node, owed] as const);
    return new Map(owing.filter(([, owed]) => owed > 0));
  }

  /**
   * One sentence for each member and each other running node, and their member sets if those
   * differ.
   */
  describeWaiting(): readonly string[] {
    const nodes = [...this.#nodes.values()].filter(
      ({ id, isDown }) => !isDown || this.#members.nodes.includes(id),
    );
    const sets = nodes.flatMap(({ id, replica }) => {
      const { members, next } = replica?.status().configuration ?? {};
      if (members === undefined) return [];
      return [
        [id, [members, ...(next ? [next] : [])].map(setText).join(' jointly with ')] as const,
      ];
    });
    return [
      ...nodes.map((node) => node.describeWaiting()),
      ...(this.#algorithms?.memberSetsText(sets) ?? []),
    ];
  }

  async usage() {
    return { nodes: Object.fromEntries([...this.#nodes].map(([id, { usage }]) => [id, usage])) };
  }

  async linkTraffic() {
    return { unit: 'message', sent: this.#network.sentMessages() } as const;
  }

  get counters(): SimCounters {
    let fsyncs = 0;
    for (const node of this.#nodes.values()) fsyncs += node.disk.fsyncs;
    return { ...this.#network.traffic, fsyncs, events: this.timeline.events };
  }

  /**
   * Adds `rest` to the run's trace hash and returns the result. Undefined unless hashing is
   * enabled.
   */
  traceHash(rest: unknown): string | undefined {
    this.#hash?.json(rest);
    return this.#hash?.digest();
  }

  #createWorld(setup: SimClusterOptions): World {
    const members = this.#members;
    const nodeOf = (name: Node): SimNode => this.node(name);
    const lying = this.#algorithms?.byzantineBehavioursOf(setup.program, setup.nodes);
    return {
      ...faultSurface({
        nodeOf,
        damaged: this.#damaged,
        network: this.#network,
        cutClients: (node, style) => portOf(this.#ports, node).setCut(style),
        timeline: this.timeline,
        witness: setup.witness,
      }),
      get nodes() {
        return members.nodes;
      },
      operator: setup.spares && this.#createOperator(setup),
      leaders: async () => {
        const statuses = this.#statuses();
        members.learn(statuses);
        const leading = statuses.filter(({ role }) => role === 'leader');
        return leading.sort((a, b) => b.term - a.term).map(({ node }) => node);
      },
      meters: {
        links: async (links) =>
          links.map(({ from, to }) => ({
            'messages sent': this.#network.link(from, to).sentMessages,
          })),
        clients: async (nodes) => nodes.map((node) => portOf(this.#ports, node).reading),
        disk: async (node) => nodeOf(node).disk.reading,
      },
      lies: lying && liesOf({ ...lying, nodeOf }),
    };
  }

  #createOperator({ program, upgraded }: SimClusterOptions): Operator {
    return createOperator({
      members: this.#members,
      damaged: this.#damaged,
      time: this.#time,
      startSpare: async () => {
        const node = this.#unused.shift();
        if (node === undefined) throw new Unavailable('no new node is left that could join');
        await this.node(node).start();
        return node;
      },
      ask: (node, body, timeoutMs) => this.ask(node, body, timeoutMs),
      reconfigure: (name, options) => {
        if (upgraded === undefined) throw new Unavailable('this system has no other options');
        const next =
          options === 'first' ? program : upgraded(options === 'others' ? undefined : options);
        this.node(name).program = next;
        return { ...next.options, ...next.limits };
      },
      leaders: () => this.world.leaders(),
    });
  }

  #createNode(setup: SimClusterOptions, parts: SimParts, id: Node, index: number): SimNode {
    const { seed, options, program, nodes } = setup;
    const key = mixName(seed, `node/${id}`);
    return new SimNode({
      id,
      index,
      members: nodes,
      program,
      options,
      limits: this.#limits,
      diskSpeed: this.#diskSpeed,
      key,
      timeline: this.timeline,
      disk: parts.createDisk(mix(key, 1), options.disk.atlas === 'bounded'),
      clock: new NodeClock(parts.external?.clockStartMs ?? uptimeMsOf(mix(key, 2))),
      network: () => this.#network,
      onReply: (_, request, response) => portOf(this.#ports, id).reply(request, response),
      onGone: () => portOf(this.#ports, id).gone(),
      onEnd: (end) => {
        this.ends.push(end);
        setup.onEnd?.(end);
      },
      observe: setup.observe,
      algorithms: this.#algorithms,
      createReplica: parts.external?.createReplica,
      witness: parts.external?.witness ?? setup.witness,
      hash: this.#hash,
      measure: setup.measure === true,
    });
  }
}

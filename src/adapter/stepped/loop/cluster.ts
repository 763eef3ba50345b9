/** The stepped nodes of one test of the step loop, with their network, clients and operator. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { LogEvent } from '#checkers/invariants/log-event';
import { DamagedNodes } from '#nemesis/world/damaged-nodes';
import { MembersInForce } from '#nemesis/world/members-in-force';
import type { Meters } from '#nemesis/world/meters';
import { Unavailable, type World } from '#nemesis/world/world';
import { BadInput } from '#packages/core/errors';
import type { PeerMessage } from '../../../builtin/consensus/replica.ts';
import { mixName } from '../../../sim/mix.ts';
import { Network } from '../../../sim/network.ts';
import { defaultSimOptions, type SimOptions } from '../../../sim/test-options.ts';
import { faultSurface } from '../../../sim/world.ts';
import { EventList } from '../../../system-kind/events/event-list.ts';
import { EventRecorder, roleEvents } from '../../../system-kind/events/recorder.ts';
import type { LoopCluster, LoopContext } from '../../../system-kind/step-loop.ts';
import { keyValueAbilities } from '../../kv/invoker.ts';
import type { Client, Options, System } from '../../system.ts';
import type { Access } from '../client.ts';
import { clockSetupOf } from '../clock.ts';
import { messageTypesIn } from '../message-types.ts';
import { NodeObserver } from '../observer.ts';
import { ProgramOutput } from '../output.ts';
import type { SteppedSystem } from '../system.ts';
import {
  atOf,
  firstElectionTimeout,
  noAddress,
  noLeader,
  steppedWorld,
  touching,
} from '../world.ts';
import { LoopClients } from './clients.ts';
import { LoopNode } from './node.ts';
import { ShortSteps } from './short-steps.ts';
import { Steps } from './steps.ts';

// In election timeouts.

/** Before and after the faults. If that is too long for a node, `confirm-stall.ts` notices it. */
const calmStep = 1 / 25;
/** Before the first timeout, ticks alone get a round trip only this often. */
const idleStepAtStart = 0.4;
/** Later, a timer that is due waits at most this long for another input, whatever `tickMs` is. */
const idleStep = 1 / 10;
/** Another operation soon follows, and an unconfirmed one is a test too. */
const operatorTiming = { patience: 2, pause: 1 / 10, rejoin: 1 / 2 };

/** A request takes three steps in a healthy cluster. */
const overdueSteps = 4;

/** A token bucket. Correct nodes send a few messages per step, and more to catch up. */
const messageBudget = { most: 100_000, perStep: 200 };

/** The workload starts at the first of these events, so that faults can hit the first election. */
const electionEvents = [roleEvents.candidate, roleEvents.leader];

/** A slower reconnection would lose the first election after most faults. */
const redialMs = { min: 1, max: 40 };

const metersOf = (network: Network<PeerMessage>, nodeOf: (name: string) => LoopNode): Meters => ({
  links: async (links) =>
    links.map(({ from, to }) => ({ 'messages sent': network.link(from, to).sentMessages })),
  clients: async (nodes) =>
    nodes.map((node) => ({ 'connection attempts': nodeOf(node).port.opened })),
  disk: async (node) => nodeOf(node).disk.reading,
});

export class StepLoopCluster implements LoopCluster {
  readonly system: LoopCluster['system'];
  readonly #stepped: SteppedSystem;
  readonly #context: LoopContext;
  readonly #options: SimOptions;
  readonly #electionTimeoutMs: number;
  readonly #nodes: readonly LoopNode[];
  readonly #network: Network<PeerMessage>;
  /** Links read it for every message. */
  readonly #conditions: SimOptions['network'];
  readonly #steps: Steps;
  readonly #events: EventList;
  readonly #recorder: EventRecorder;
  readonly #observer: NodeObserver;
  readonly #clients: LoopClients;
  readonly #hasLeader: boolean;
  #isCalm = true;
  #hasBegun = false;
  /** The last time at which the budget was full. */
  #quiet = { timeNs: 0, messages: 0, steps: 0 };
  #hasStorm = false;
  #shortSteps: ShortSteps | undefined;

  constructor(stepped: SteppedSystem, context: LoopContext) {
    const { spec, nodes, spares = [], timeline } = context;
    const program = stepped.settings(spec.systemOptions as Options);
    const options = spec.sim ?? defaultSimOptions;
    const all = [...nodes, ...spares];
    const nowNs = (): number => timeline.nowNs();
    this.#stepped = stepped;
    this.#context = context;
    this.#options = options;
    this.#electionTimeoutMs = program.timing.electionTimeoutMs;
    this.#events = new EventList({
      nowNs,
      lateNs: () => 1e6,
      onEvent: (one) => this.#onEvent(one),
    });
    this.#recorder = new EventRecorder({
      ...stepped.sources,
      persistMs: this.#electionTimeoutMs + 20 * options.disk.fsyncMs.mean,
      nowNs,
      openTrace: (node, incarnation) => this.#events.openTrace(node, incarnation),
    });
    this.#hasLeader = this.#recorder.logsLeaders;
    this.#observer = new NodeObserver({
      ...context,
      recorder: this.#recorder,
      sink: this.#recorder.readMessages(),
      printsEvents: context.record !== undefined,
      electionTimeoutMs: this.#electionTimeoutMs,
      nowNs,
    });
    this.#conditions = { ...options.network };
    this.#network = this.#createNetwork(all);
    this.#steps = this.#createSteps(program.timing.heartbeatMs);
    const shared = { program, context, options, network: this.#network, steps: this.#steps };
    const conditions = (): SimOptions =>
      this.#isCalm || this.#shortSteps ? defaultSimOptions : options;
    this.#nodes = all.map((id, index) => {
      const key = mixName(spec.seed, `node/${id}`);
      return new LoopNode({ ...shared, id, index, key, observer: this.#observer, conditions });
    });
    const system = { ...stepped.system, ...stepped.clientSide(this.#access()) };
    const open = (node: string) =>
      system.connect?.(noAddress, atOf(node, spec.systemOptions)) as Client;
    const world = this.#createWorld(system);
    this.#clients = this.#createClients(open, world);
    this.system = this.#createSystem(world, open(nodes[0] ?? ''));
  }

  async start(): Promise<void> {
    const { spec, nodes, timeline, shortStepsFromNs } = this.#context;
    const limitNs = firstElectionTimeout * this.#electionTimeoutMs * 1e6;
    this.#setCalm(true);
    for (const node of nodes) void this.#node(node).start();
    timeline.push(0, this.#steps);
    if (shortStepsFromNs !== undefined)
      timeline.push(shortStepsFromNs, { fire: () => this.#shortenSteps() });
    const isReady = (): boolean =>
      this.#steps.output.hasResponded &&
      (!this.#hasLeader ||
        this.#hasStorm ||
        electionEvents.some((ev) => this.#recorder.matches.has(ev)) ||
        this.#nodes.some(({ end }) => end));
    await new Promise<void>((resolve, reject) => {
      const poll = (): void => {
        if (isReady()) resolve();
        else if (timeline.nowNs() >= limitNs) reject(noLeader(this.#stepped.file, spec.seed));
        else timeline.at(timeline.nowNs() + this.#steps.stepMs * 1e6, poll);
      };
      timeline.at(1, poll);
    });
    this.#hasBegun = true;
  }

  beginFaults(): void {
    this.#setCalm(false);
  }

  abandonRequests(): void {
    if (!this.#isCalm) this.#clients.abandonAll();
  }

  logs() {
    return new Map(this.#started.map(({ id }) => [id, this.#observer.logOf(id)]));
  }

  down(): readonly string[] {
    return this.#started.filter(({ isDown }) => isDown).map(({ id }) => id);
  }

  isOpen(from: string, to: string): boolean {
    return from === to || !this.#network.link(from, to).isCut;
  }

  counters() {
    const fsyncs = this.#nodes.reduce((sum, { disk }) => sum + disk.fsyncs, 0);
    return { ...this.#network.traffic, fsyncs, events: this.#context.timeline.events };
  }

  [Symbol.dispose](): void {
    this.#steps.close(this.#nodes.every(({ end }) => end === undefined));
  }

  get #started(): readonly LoopNode[] {
    return this.#nodes.filter(({ starts }) => starts > 0);
  }

  /** With several ticks at once, nodes would time out in the same step and split their votes. */
  #idleMs(tickMs: number): number {
    const isEarly = this.#context.timeline.nowNs() < this.#electionTimeoutMs * 1e6;
    if (isEarly && !this.#hasBegun)
      return Math.max(tickMs, idleStepAtStart * this.#electionTimeoutMs);
    const { hasTimers } = clockSetupOf(this.#options);
    const ms = hasTimers ? Math.min(tickMs, idleStep * this.#electionTimeoutMs) : tickMs;
    return ms / this.#nodes.reduce((fastest, { clock }) => Math.max(fastest, clock.rate), 1);
  }

  #node(name: string): LoopNode {
    const node = this.#nodes.find(({ id }) => id === name);
    if (node === undefined) throw new RangeError(`no such node: ${name}`);
    return node;
  }

  /** Liveness is owed only on a good network, and waiting for it takes fewer steps there. */
  #setCalm(isCalm: boolean): void {
    const { network, stepMs } = isCalm ? defaultSimOptions : this.#options;
    this.#isCalm = isCalm;
    this.#steps.stepMs = stepMs || calmStep * this.#electionTimeoutMs;
    const { latencyMs, loss, duplicates, reordered, stragglers } = network;
    Object.assign(this.#conditions, { latencyMs, loss, duplicates, reordered, stragglers });
    // Hunts draw the latency in steps.
    if (this.#shortSteps) this.#conditions.latencyMs = defaultSimOptions.network.latencyMs;
  }

  #shortenSteps(): void {
    this.#shortSteps = new ShortSteps(this.#electionTimeoutMs);
    this.#setCalm(this.#isCalm);
  }

  #onEvent(event: LogEvent): void {
    if (event.ev === roleEvents.leader && !event.isSecondary)
      this.#context.timeline.soon(() => this.#clients.onNewLeader(event.node));
    if (!event.message && event.line) this.#context.hash.number(crc32(event.line));
    this.#context.onEvent(event);
  }

  /** Returns whether the nodes have caused a message storm, which stops them. */
  #checkTraffic(): boolean {
    const { timeline, spec, onStall } = this.#context;
    const { messages } = this.#network.traffic;
    const [untilNs, quiet] = [timeline.nowNs(), this.#quiet];
    const sent = messages - quiet.messages;
    quiet.steps += 1;
    const excess = sent / (spec.sim?.workBudget ?? 1) - quiet.steps * messageBudget.perStep;
    if (excess <= 0) this.#quiet = { timeNs: untilNs, messages, steps: 0 };
    if (excess <= messageBudget.most) return false;
    const explanation = `the nodes sent ${sent} messages within ${Math.round((untilNs - quiet.timeNs) / 1e6)} ms`;
    this.#hasStorm = true;
    onStall({ rule: 'traffic-is-bounded', explanation, fromNs: quiet.timeNs, untilNs });
    return true;
  }

  #createSteps(tickMs: number): Steps {
    const nowNs = (): number => this.#context.timeline.nowNs();
    return new Steps(this.#stepped, this.#context, {
      output: new ProgramOutput({ logOf: (node) => this.#observer.logOf(node), nowNs }),
      isShort: () => this.#shortSteps?.allows(nowNs(), this.#network.traffic.messages) === true,
      tick: () => {
        for (const node of this.#nodes) node.tick();
      },
      perform: () => {
        for (const node of this.#nodes) node.perform();
      },
      idleMs: () => this.#idleMs(tickMs),
      awaitsSync: () => this.#nodes.some((node) => node.isResponsive && node.replica?.awaitsSync),
      isStopped: () => this.#checkTraffic(),
    });
  }

  #createNetwork(nodes: readonly string[]): Network<PeerMessage> {
    const { spec, timeline } = this.#context;
    return new Network<PeerMessage>({
      nodes,
      seed: mixName(spec.seed, 'network'),
      options: this.#conditions,
      labelOf: () => ({ message: 'message' }),
      typesOf: messageTypesIn(this.#stepped.system),
      redialMs,
      timeline,
      deliver: (to, from, message) => this.#nodes[to]?.peer(from, message),
      isListening: (node) => this.#nodes[node]?.isListening === true,
      witness: undefined,
      hash: undefined,
      serialise: false,
      measure: false,
    });
  }

  #access(): Access {
    const { timeline } = this.#context;
    return {
      open: (_, node) => touching(this.#node(node).port.open(), timeline),
      status: async ({ node }) => {
        const status = this.#node(node).replica?.status();
        if (status === undefined) throw new Error(`${node} is not running`);
        return status;
      },
    };
  }

  #createWorld(system: System): World {
    const { spec, nodes, spares, timeline } = this.#context;
    const [network, t] = [this.#network, this.#electionTimeoutMs];
    const members = new MembersInForce(nodes);
    const damaged = new DamagedNodes(members);
    const nodeOf = (name: string): LoopNode => this.#node(name);
    const surface = faultSurface({
      nodeOf,
      damaged,
      network,
      cutClients: (node, style) => nodeOf(node).port.setCut(style),
      timeline,
      witness: undefined,
    });
    const disks: World['disks'] = {
      ...surface.disks,
      async trouble(owner, node, trouble) {
        if (trouble.kind !== 'slow') throw new Unavailable('the step loop has no disk errors');
        return surface.disks.trouble(owner, node, trouble);
      },
    };
    const time = {
      nowMs: () => timeline.nowNs() / 1e6,
      sleep: (ms: number) =>
        new Promise<void>((resolve) => timeline.at(timeline.nowNs() + ms * 1e6, resolve)),
    };
    const { patience, pause, rejoin } = operatorTiming;
    return steppedWorld(
      { ...surface, disks, meters: metersOf(network, nodeOf) },
      {
        system,
        options: spec.systemOptions as Options,
        writers: this.#observer.writers,
        recorder: this.#recorder,
        members,
        damaged,
        spares,
        timing: { patienceMs: patience * t, pauseMs: pause * t, rejoinMs: rejoin * t, time },
        nodeOf,
        isResponsive: (name) => nodeOf(name).isResponsive,
      },
    );
  }

  #createClients(open: (node: string) => Client, world: World): LoopClients {
    const { timeline, onBadInput } = this.#context;
    const { system, file } = this.#stepped;
    const isUp = (name: string): boolean =>
      this.#nodes.some((one) => one.id === name && !one.isDown);
    return new LoopClients({
      timeline,
      maxValueSize: system.maxValueSize,
      retryPauseMs: Math.max(1, this.#options.clients.retryPauseMs),
      overdueMs: overdueSteps * (this.#options.stepMs || Infinity),
      open,
      servers: () => (this.#hasLeader ? this.#recorder.leaders() : world.nodes).filter(isUp),
      isUp,
      isCalm: () => this.#isCalm,
      onMistake: (problem) => onBadInput(new BadInput(`${file}: ${problem}`)),
    });
  }

  #createSystem(world: World, first: Client): LoopCluster['system'] {
    const [recorder, { output }] = [this.#recorder, this.#steps];
    void first.close?.();
    return {
      ...keyValueAbilities(first),
      world,
      connect: (node) => this.#clients.connect(node),
      hasLog: false,
      statuses: async () =>
        this.#nodes.flatMap(({ id: node, replica, isResponsive }) => {
          const status = isResponsive ? replica?.status() : undefined;
          return status ? { node, role: status.role, term: status.term } : [];
        }),
      sharedLog: () => output.sharedLog,
      sourceSteps: this.#steps.trace?.steps,
      threads: () => this.#observer.threads(),
      appliedIndices: () => this.#observer.applied,
      isCaughtUp: (node) => recorder.isCaughtUp(node),
      loggedProgress: () => new Map(recorder.progress),
      linkTraffic: async () => ({ unit: 'message', sent: this.#network.sentMessages() }),
      usage: async () => ({
        nodes: Object.fromEntries(this.#nodes.map(({ id, disk }) => [id, { fsyncs: disk.fsyncs }])),
      }),
      calm: () => this.#setCalm(true),
      protocolEvents: () => {
        recorder.endMessages();
        return this.#events.all;
      },
      patternMatches: () => recorder.matches,
      writeFiles: (folder, originNs) => {
        this.#events.write(folder, originNs);
        if (output.text !== '') writeFileSync(join(folder, 'program.log'), output.text);
      },
    };
  }
}

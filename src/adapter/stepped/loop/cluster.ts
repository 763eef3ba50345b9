/**
 * Assembles the cluster of one test in the step loop, the scheduler that gives stepped nodes their
 * queued inputs at fixed intervals: the nodes, their network, their clients, and the operator, who
 * requests transfers and membership changes.
 *
 * A test either begins with `start`, or with `play`, which first runs an episode (a list of
 * actions) and leaves the final phase to the loop. `stalls` are injected delays of goroutines,
 * whereas `isConfirmingStall` means that a run with a liveness failure is being repeated with short
 * steps.
 */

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
import type { Episode } from '../../../system-kind/episode.ts';
import { batchGapNsOf, persistMsOf } from '../../../system-kind/events/allowances.ts';
import { EventList } from '../../../system-kind/events/event-list.ts';
import { EventRecorder, roleEvents } from '../../../system-kind/events/recorder.ts';
import { sourcesWith } from '../../../system-kind/messages/inferred.ts';
import type { PlayedEpisode } from '../../../system-kind/stage.ts';
import type { LoopCluster, LoopContext } from '../../../system-kind/step-loop.ts';
import { awaitsRequest } from '../../events.ts';
import { keyValueAbilities } from '../../kv/invoker.ts';
import type { Client, Options, System } from '../../system.ts';
import type { Access } from '../client.ts';
import { ClientPool } from '../clients/pool.ts';
import { serverOf } from '../clients/server.ts';
import { takeOverClients } from '../clients/take-over.ts';
import { playEpisode } from '../episode/play.ts';
import { episodePersistMs } from '../explorer/node-reporter.ts';
import { messageTypesIn } from '../message-types.ts';
import { NodeObserver } from '../observer.ts';
import { ProgramOutput } from '../output.ts';
import { type Payload, textOf } from '../payload.ts';
import { roleReaderFor } from '../sent-roles.ts';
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
import { Pace } from './pace.ts';
import { RoundTrips } from './round-trips.ts';
import { stallsAfterFaultsMs } from './stall-period.ts';
import { Steps } from './steps.ts';
import { takeOver } from './take-over.ts';

/**
 * The operator's time limits, in election timeouts: how long it waits for a change to be confirmed,
 * between two attempts, and for a node to rejoin. They are short, because another operation soon
 * follows, and an unconfirmed operation tests the cluster too.
 */
const operatorTiming = { patience: 2, pause: 1 / 10, rejoin: 1 / 2 };

/** Clients avoid a node after this many steps without a response. A healthy one needs three. */
const overdueSteps = 4;

/** The workload starts at the first of these events, so that faults can hit the first election. */
const electionEvents = [roleEvents.candidate, roleEvents.leader];

/**
 * The backoff for reconnecting a broken link. A slower reconnection would make the first election
 * after most faults fail.
 */
const redialMs = { min: 1, max: 40 };

const metersOf = (network: Network<PeerMessage>, nodeOf: (name: string) => LoopNode): Meters => ({
  links: async (links) =>
    links.map(({ from, to }) => ({ 'messages sent': network.link(from, to).sentMessages })),
  clients: async (nodes) => nodes.map((node) => nodeOf(node).port.reading),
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
  /** The network's current options, which the links read for every message. */
  readonly #conditions: SimOptions['network'];
  readonly #steps: Steps;
  readonly #events: EventList;
  readonly #recorder: EventRecorder;
  readonly #observer: NodeObserver;
  readonly #clients: LoopClients;
  /** The program's own clients, if it has any. They then replace `#clients`. */
  readonly #pool: ClientPool | undefined;
  readonly #hasLeader: boolean;
  readonly #roundTrips: RoundTrips;
  readonly #pace: Pace;
  readonly #members: MembersInForce;
  /** Goroutines may be delayed until this time. */
  #goroutineDelaysUntilNs = 0;
  #isPlaying = false;
  /** The ID of the latest request. */
  #lastId = 0;

  constructor(stepped: SteppedSystem, context: LoopContext) {
    const { spec, nodes, spares = [], timeline } = context;
    const program = stepped.settings(spec.systemOptions as Options);
    const options = spec.sim ?? defaultSimOptions;
    const all = [...nodes, ...spares];
    const nowNs = (): number => timeline.nowNs();
    [this.#stepped, this.#context, this.#options] = [stepped, context, options];
    this.#members = new MembersInForce(nodes);
    this.#electionTimeoutMs = program.timing.electionTimeoutMs;
    this.#events = new EventList({
      nowNs,
      lateNs: () => batchGapNsOf(options),
      onEvent: (one) => this.#onEvent(one),
    });
    this.#recorder = this.#createRecorder();
    this.#hasLeader = this.#recorder.logsLeaders;
    this.#observer = this.#createObserver(nowNs);
    this.#conditions = { ...options.network };
    this.#network = this.#createNetwork(all);
    const output = new ProgramOutput({
      logOf: (node) => this.#observer.logOf(node),
      nowNs,
      assertions: context.assertions,
    });
    const roundTrips = new RoundTrips(stepped, context, output);
    const pace = new Pace(program.timing, options);
    [this.#roundTrips, this.#pace] = [roundTrips, pace];
    const conditions = (): SimOptions =>
      pace.phase === 'faults' && !pace.isConfirmingStall ? options : defaultSimOptions;
    const stalls = stepped.stalls?.(() =>
      nowNs() < this.#goroutineDelaysUntilNs && !pace.isConfirmingStall
        ? options.goroutines
        : undefined,
    );
    const reply = stepped.clientNetwork && this.#reply.bind(this);
    const shared = { program, context, options, network: this.#network, roundTrips, stalls, reply };
    this.#nodes = all.map((id, index) => {
      const key = mixName(spec.seed, `node/${id}`);
      return new LoopNode({ ...shared, id, index, key, observer: this.#observer, conditions });
    });
    const { traffic } = this.#network;
    this.#steps = new Steps({ context, nodes: this.#nodes, roundTrips, pace, traffic });
    const system = { ...stepped.system, ...stepped.clientSide(this.#access()) };
    const open = (node: string) =>
      system.connect?.(noAddress, atOf(node, spec.systemOptions)) as Client;
    const world = this.#createWorld(system);
    this.#clients = this.#createClients(open, world);
    this.#pool = this.#createPool();
    const own = this.#createSystem(world, open(nodes[0] ?? ''));
    this.system = { ...own, ...context.sessionOf?.(own.world) };
  }

  #createRecorder(): EventRecorder {
    const { spec, timeline } = this.#context;
    return new EventRecorder({
      ...sourcesWith(this.#stepped.sources, spec.inferred),
      persistMs: spec.episode
        ? episodePersistMs
        : persistMsOf(this.#options, this.#electionTimeoutMs),
      nowNs: () => timeline.nowNs(),
      openTrace: (node, incarnation) => this.#events.openTrace(node, incarnation),
    });
  }

  async start(): Promise<void> {
    const { spec, nodes, timeline } = this.#context;
    const limitNs = firstElectionTimeout * this.#electionTimeoutMs * 1e6;
    this.#enter('starting');
    for (const node of nodes) void this.#node(node).start();
    this.#startSteps();
    const waited = (): number => timeline.nowNs() / 1e6 / this.#electionTimeoutMs;
    const isReady = (): boolean =>
      this.#context.isStopped() ||
      (this.#roundTrips.output.hasResponded &&
        (!this.#hasLeader ||
          awaitsRequest(this.#recorder, waited()) ||
          electionEvents.some((ev) => this.#recorder.matches.has(ev))));
    await new Promise<void>((resolve, reject) => {
      const poll = (): void => {
        if (isReady()) resolve();
        else if (timeline.nowNs() >= limitNs) reject(noLeader(this.#stepped.file, spec.seed));
        else timeline.at(timeline.nowNs() + this.#pace.stepMs * 1e6, poll);
      };
      timeline.at(1, poll);
    });
    this.#enter('fault-free');
  }

  async play(episode: Episode): Promise<PlayedEpisode> {
    const [stepped, context, roundTrips] = [this.#stepped, this.#context, this.#roundTrips];
    const parts = {
      stepped,
      context,
      roundTrips,
      observer: this.#observer,
      recorder: this.#recorder,
    };
    this.#isPlaying = true;
    const played = await playEpisode(parts, episode);
    this.#isPlaying = false;
    this.#lastId = played.state.clients.lastId;
    this.#enter('fault-free');
    const { world } = this.system;
    const loop = { nodes: this.#nodes, world, members: this.#members, network: this.#network };
    const heal = await takeOver(played, loop);
    if (played.state.own && this.#pool) takeOverClients(played.state.own, this.#pool);
    if (played.recording.end) context.onEnd(played.recording.end);
    this.#startSteps();
    return { ...played.records, heal };
  }

  beginFaults(): void {
    this.#enter('faults');
    this.#goroutineDelaysUntilNs = Infinity;
  }

  abandonRequests(): void {
    if (this.#pace.phase === 'faults') this.#clients.abandonAll();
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

  activity(): string | undefined {
    return this.#roundTrips.counts.describe();
  }

  [Symbol.dispose](): void {
    this.#roundTrips.close(this.#nodes.every(({ end }) => end === undefined));
  }

  get #started(): readonly LoopNode[] {
    return this.#nodes.filter(({ starts }) => starts > 0);
  }

  #node(name: string): LoopNode {
    const node = this.#nodes.find(({ id }) => id === name);
    if (node === undefined) throw new RangeError(`no such node: ${name}`);
    return node;
  }

  #startSteps(): void {
    const { timeline, shortStepsFromNs } = this.#context;
    timeline.push(0, this.#steps);
    if (shortStepsFromNs !== undefined)
      timeline.push(shortStepsFromNs, { fire: () => this.#shortenSteps() });
  }

  /**
   * Switches to a phase. The test's network options apply only in the phase `faults`, because
   * liveness can be required only on a good network.
   */
  #enter(phase: Pace['phase']): void {
    const { network } = phase === 'faults' ? this.#options : defaultSimOptions;
    this.#pace.phase = phase;
    const { latencyMs, loss, duplicates, reordered, stragglers } = network;
    Object.assign(this.#conditions, { latencyMs, loss, duplicates, reordered, stragglers });
    // Hunts draw the latency as a number of steps, so it must shrink when the steps do.
    if (this.#pace.isConfirmingStall)
      this.#conditions.latencyMs = defaultSimOptions.network.latencyMs;
  }

  #endFaults(): void {
    const { spec, timeline } = this.#context;
    const untilNs = timeline.nowNs() + 1e6 * stallsAfterFaultsMs(spec, this.#electionTimeoutMs);
    this.#goroutineDelaysUntilNs = Math.min(this.#goroutineDelaysUntilNs, untilNs);
    this.#enter('fault-free');
  }

  #shortenSteps(): void {
    this.#pace.confirmStall();
    this.#enter(this.#pace.phase);
  }

  #onEvent(event: LogEvent): void {
    if (event.ev === roleEvents.leader && !event.isSecondary && !this.#isPlaying)
      this.#context.timeline.soon(() => this.#clients.onNewLeader(event.node));
    if (!event.message && event.line) this.#context.hash.number(crc32(event.line));
    this.#context.onEvent(event);
  }

  #createObserver(nowNs: () => number): NodeObserver {
    const [stepped, context] = [this.#stepped, this.#context];
    const { spec } = context;
    return new NodeObserver({
      ...context,
      recorder: this.#recorder,
      sink: this.#recorder.readMessages(),
      hasClients: stepped.clientNetwork !== undefined,
      roleIn: roleReaderFor(stepped.sources, spec.inferred),
      printsEvents: context.record !== undefined,
      electionTimeoutMs: this.#electionTimeoutMs,
      nowNs,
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
      nextId: () => ++this.#lastId,
      status: async ({ node }) => {
        const status = this.#node(node).replica?.status();
        if (status === undefined) throw new Error(`${node} is not running`);
        return status;
      },
    };
  }

  #createWorld(system: System): World {
    const { spec, spares, timeline } = this.#context;
    const [network, timeoutMs] = [this.#network, this.#electionTimeoutMs];
    const members = this.#members;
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
        timing: {
          patienceMs: patience * timeoutMs,
          pauseMs: pause * timeoutMs,
          rejoinMs: rejoin * timeoutMs,
          time,
        },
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
      isFaultFree: () => this.#pace.phase !== 'faults',
      onMistake: (problem) => onBadInput(new BadInput(`${file}: ${problem}`)),
    });
  }

  #reply(node: string, client: string, body: Payload): void {
    this.#pool?.reply(node, client, body);
  }

  #createPool(): ClientPool | undefined {
    const [stepped, roundTrips] = [this.#stepped, this.#roundTrips];
    const { spec, timeline, hash, onBadInput } = this.#context;
    if (stepped.clientNetwork === undefined) return undefined;
    const servers = this.#nodes.map((node) =>
      serverOf(node.id, {
        replica: () => node.replica,
        isPaused: () => node.isListening && !node.isResponsive,
        port: node.port,
        isPartitioned: () =>
          this.#nodes.some(({ id }) => !this.isOpen(node.id, id) || !this.isOpen(id, node.id)),
        nowMs: () => node.clock.nowMs(timeline.nowNs()),
      }),
    );
    return new ClientPool({
      stepped,
      network: stepped.clientNetwork,
      options: spec.systemOptions as Options,
      seed: mixName(spec.seed, 'clients'),
      timeline,
      latencyMs: this.#options.network.clientLatencyMs,
      servers,
      output: roundTrips.output,
      attach: (client) => roundTrips.attach(client),
      detach: (client) => roundTrips.detach(client),
      nextId: () => ++this.#lastId,
      note: (event) => {
        if (event.kind === 'sent') hash.number(crc32(textOf(event.body), timeline.nowNs() >>> 0));
        this.#observer.trail?.note(event);
      },
      onEnd: (end) => this.#context.onEnd(end),
      onMistake: (problem) => onBadInput(new BadInput(`${stepped.file}: ${problem}`)),
    });
  }

  #createSystem(world: World, first: Client): LoopCluster['system'] {
    const [recorder, { output }] = [this.#recorder, this.#roundTrips];
    void first.close?.();
    return {
      ...keyValueAbilities(first),
      world,
      connect: (node) => this.#clients.connect(node),
      ...this.#pool?.session,
      hasLog: false,
      statuses: async () =>
        this.#nodes.flatMap(({ id: node, replica, isResponsive }) => {
          const status = isResponsive ? replica?.status() : undefined;
          return status ? { node, role: status.role, term: status.term } : [];
        }),
      sharedLog: () => output.sharedLog,
      sourceSteps: this.#roundTrips.trace?.steps,
      stalls: () => this.#observer.stalls,
      threads: () => this.#observer.threads(),
      appliedIndices: () => this.#observer.applied,
      isCaughtUp: (node) => recorder.isCaughtUp(node),
      loggedProgress: () => new Map(recorder.progress),
      linkTraffic: async () => ({ unit: 'message', sent: this.#network.sentMessages() }),
      usage: async () => ({
        nodes: Object.fromEntries(this.#nodes.map(({ id, disk }) => [id, { fsyncs: disk.fsyncs }])),
      }),
      calm: () => this.#endFaults(),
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

/**
 * The cluster of the precise simulator, which is the scheduler that models latency and disk errors.
 * It runs stepped nodes on the driver, network and write-ahead log of the built-in algorithms
 * (`PortableCluster`), with a `SteppedReplica` in place of an algorithm. `stalls` are injected
 * delays of goroutines.
 */

import { BadInput } from '#packages/core/errors';
import { getOrCreate } from '#packages/core/maps';
import type { ReplicaSetup } from '../../../builtin/consensus/replica.ts';
import { fatalMarks } from '../../../builtin/node/error-message.ts';
import { PortableCluster } from '../../../builtin/sim/cluster.ts';
import { nodeParts } from '../../../builtin/sim/node-parts.ts';
import type { SimEvent } from '../../../sim/events.ts';
import { mixName } from '../../../sim/mix.ts';
import type { NodeEnd } from '../../../sim/process.ts';
import type { SimOptions } from '../../../sim/test-options.ts';
import { SimulatedEvents } from '../../../system-kind/events/simulated-events.ts';
import type { SimulatedContext, SimulatedNode } from '../../../system-kind/simulated-system.ts';
import { shortStepMs } from '../../../system-kind/step-loop.ts';
import type { Options } from '../../system.ts';
import { type Program, programFor } from '../builds.ts';
import { ClientPool } from '../clients/pool.ts';
import { serverOf } from '../clients/server.ts';
import { commonStartMs } from '../clock.ts';
import { messageTypesIn } from '../message-types.ts';
import { NodeObserver } from '../observer.ts';
import { ProgramOutput } from '../output.ts';
import { summaryOf } from '../panic.ts';
import { testErrorOf } from '../program.ts';
import { type ReplicaParts, SteppedReplica } from '../replica.ts';
import { roleReaderFor } from '../sent-roles.ts';
import { SimulatedProgram } from '../simulated-program.ts';
import type { SteppedSystem } from '../system.ts';
import { type TraceRecorder, traceRecorder } from '../trace/recorder.ts';

/**
 * The minimum length of a step, so that time passes while a node keeps sending messages to itself.
 */
const shortestStepNs = 1000;

export class SteppedCluster {
  readonly cluster: PortableCluster;
  /** The process of the build with which the nodes start. */
  readonly program: SimulatedProgram;
  readonly output: ProgramOutput;
  readonly trace: TraceRecorder | undefined;
  readonly events: SimulatedEvents;
  readonly observer: NodeObserver;
  readonly nodes: ReadonlyMap<string, SimulatedNode>;
  /** The program's own clients, if it has any. */
  readonly pool: ClientPool | undefined;
  /** The ID of the latest request. */
  lastId = 0;
  /** The replica of each node's latest incarnation. */
  readonly #replicas = new Map<string, SteppedReplica>();
  readonly #programs = new Map<Program, SimulatedProgram>();
  readonly #erased = new Set<string>();
  readonly #stepped: SteppedSystem;
  readonly #context: SimulatedContext;
  readonly #stalls: ReplicaParts['stalls'];

  constructor(stepped: SteppedSystem, context: SimulatedContext) {
    const { simulation, nodes, spares = [], seed } = context;
    const program = stepped.settings(context.options as Options);
    const options = simulation.environment as SimOptions;
    const all = [...nodes, ...spares];
    [this.#stepped, this.#context] = [stepped, context];
    this.output = new ProgramOutput({
      logOf: (node) => this.observer.logOf(node),
      nowNs: () => simulation.timeline.nowNs(),
      assertions: simulation.assertions,
      spool: simulation.spool,
    });
    this.#stalls = stepped.stalls?.(() =>
      simulation.timeline.nowNs() < simulation.stallsUntilNs
        ? simulation.environment.goroutines
        : undefined,
    );
    this.events = new SimulatedEvents(context, stepped.sources, program.timing.electionTimeoutMs);
    this.observer = new NodeObserver({
      recorder: this.events.recorder,
      sink: this.events.sink,
      roleIn: roleReaderFor(stepped.sources, context.inferred),
      record: simulation.record,
      capture: simulation.network.capture,
      spool: simulation.spool,
      hasClients: stepped.clientNetwork !== undefined,
      printsEvents: true,
      electionTimeoutMs: program.timing.electionTimeoutMs,
      nowNs: () => simulation.timeline.nowNs(),
      onNodeEvent: (event) => simulation.onNodeEvent?.(event),
      onActivity: context.onActivity,
    });
    this.trace = traceRecorder(simulation.nodeEnv, () => simulation.timeline.nowNs());
    this.program = this.#programFor(context.options);
    this.cluster = new PortableCluster(
      {
        nodes,
        spares,
        program,
        seed,
        options,
        onEnd: (end) => this.#onEnd(end),
        measure: simulation.record !== undefined,
      },
      {
        ...nodeParts,
        external: {
          timeline: simulation.timeline,
          clockStartMs: commonStartMs,
          typesOf: messageTypesIn(stepped.system),
          createReplica: (setup, wake) => this.#createReplica(setup, wake),
          witness: (event) => this.#onEvent(event),
        },
      },
    );
    this.nodes = new Map(all.map((id) => [id, this.#viewOf(id)]));
    this.pool = this.#createPool(stepped, all, options);
  }

  node(name: string): SimulatedNode {
    return this.nodes.get(this.cluster.node(name).id) as SimulatedNode;
  }

  /** Erases a stopped node, so that it starts without records or members. */
  erase(name: string): void {
    this.cluster.node(name).disk.unlink();
    this.#erased.add(name);
  }

  /** Returns the process for a node with these options. All nodes of one build share a process. */
  #programFor(options: unknown): SimulatedProgram {
    const program = programFor(this.#stepped, options);
    return getOrCreate(this.#programs, program, () =>
      this.#startProgram({ ...this.#stepped, program }),
    );
  }

  /** Starts the program's process. Its inputs are queued until the next multiple of `stepMs`. */
  #startProgram(stepped: SteppedSystem): SimulatedProgram {
    const { simulation, nodes, spares = [], shortStepsFromNs = Infinity } = this.#context;
    const { stepMs = 0 } = simulation.environment as SimOptions;
    const { timeline } = simulation;
    const nextStepNs = (nowNs: number): number => {
      const ms = nowNs < shortStepsFromNs ? stepMs : shortStepMs;
      const stepNs = Math.max(shortestStepNs, Math.round(ms * 1e6));
      return (Math.floor(nowNs / stepNs) + 1) * stepNs;
    };
    const flush = { fire: () => program.exchange.flush() };
    const program: SimulatedProgram = new SimulatedProgram(stepped, simulation, {
      nodes: [...nodes, ...spares],
      hasClients: stepped.clientNetwork !== undefined,
      output: this.output,
      onTrace: this.trace?.record,
      schedule: () => timeline.push(nextStepNs(timeline.nowNs()), flush),
      onError: (error) => simulation.abort(testErrorOf(stepped.file, error)),
    });
    return program;
  }

  #createPool(stepped: SteppedSystem, nodes: string[], sim: SimOptions): ClientPool | undefined {
    if (stepped.clientNetwork === undefined) return undefined;
    const { simulation, seed, options } = this.#context;
    const [{ timeline }, { exchange }] = [simulation, this.program];
    const { portOf, isCut } = PortableCluster.accessTo(this.cluster);
    const servers = nodes.map((id) => {
      const node = this.cluster.node(id);
      return serverOf(id, {
        replica: () => (node.isListening ? this.#replicas.get(id) : undefined),
        isPaused: () => node.isPaused,
        port: portOf(id),
        isPartitioned: () => nodes.some((one) => one !== id && (isCut(id, one) || isCut(one, id))),
        nowMs: () => node.clock.nowMs(timeline.nowNs()),
      });
    });
    return new ClientPool({
      stepped,
      network: stepped.clientNetwork,
      options: options as Options,
      seed: mixName(seed, 'clients'),
      timeline,
      latencyMs: sim.network.clientLatencyMs,
      servers,
      output: this.output,
      attach: () => exchange,
      detach: (client) => exchange.detach(client),
      nextId: () => ++this.lastId,
      note: (event) => this.observer.trail?.note(event),
      onEnd: (end) => simulation.harness.at(0, () => this.#context.onEnd(end)),
      onMistake: (problem) => simulation.abort(new BadInput(`${stepped.file}: ${problem}`)),
    });
  }

  #viewOf(id: string): SimulatedNode {
    const node = this.cluster.node(id);
    const { simulation } = this.#context;
    const machine = simulation.addMachine(id);
    if (simulation.nativeMachines.size > 0) simulation.nativeMachines.add(machine);
    return {
      id,
      machine,
      disk: machine.volume,
      log: this.observer.logOf(id),
      process: undefined,
      get isDown() {
        return node.isDown;
      },
      get isResponsive() {
        return node.isListening && !node.isPaused;
      },
      get end() {
        return node.end;
      },
    };
  }

  #createReplica(setup: ReplicaSetup, wake: () => void): SteppedReplica {
    const { simulation, nodes } = this.#context;
    const { id, machine, log } = this.node(setup.config.self);
    const account = simulation.work.account(id);
    machine.starts += 1;
    simulation.logs.set(id, log);
    for (const { exchange } of this.#programs.values()) exchange.detach(id);
    const reports = this.observer.started(id);
    const isInitialMember = nodes.includes(id) && !this.#erased.has(id);
    const config = { ...setup.config, members: isInitialMember ? nodes : [] };
    const replica = new SteppedReplica(
      { ...setup, config },
      {
        ...reports,
        exchange: this.#programFor(setup.options).exchange,
        wake,
        stalls: this.#stalls,
        reply: this.pool?.reply.bind(this.pool, id),
        wakeAfter: (ms) => {
          const delayNs = Math.ceil((ms * 1e6) / this.cluster.node(id).clock.rate) + 1;
          simulation.timeline.push(simulation.timeline.nowNs() + delayNs, { fire: wake });
        },
        onSend: (to, body) => {
          simulation.work.step(account);
          simulation.network.onSend?.(id);
          return reports.onSend(to, body);
        },
      },
    );
    this.#replicas.set(id, replica);
    return replica;
  }

  #onEvent(event: SimEvent): void {
    // A write without records is a seal, which the write-ahead log adds by itself.
    if (event.kind === 'write' && event.records === 0) return;
    if (event.kind === 'fsync') this.node(event.node).disk.fsyncs += 1;
    if (event.kind === 'crash') this.events.stopped(event.node, event.timeNs);
    this.observer.witness(event);
  }

  #onEnd(ended: NodeEnd): void {
    const { during: _during, ...end } = ended;
    const { simulation, onEnd } = this.#context;
    const { invariant: mark } = fatalMarks;
    const error = summaryOf(end.error.startsWith(mark) ? end.error.slice(mark.length) : end.error);
    this.events.stopped(end.node, end.timeNs);
    simulation.harness.at(0, () => onEnd({ ...end, error }));
  }
}

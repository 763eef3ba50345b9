/**
 * The nodes of an adapter in a simulation. Commands, readiness, status and operators are the same
 * code as on real processes.
 */

import { dirname, resolve } from 'node:path';
import { DamagedNodes } from '#nemesis/world/damaged-nodes';
import { MembersInForce } from '#nemesis/world/members-in-force';
import type { World } from '#nemesis/world/world';
import { limits } from '../../cluster/limits.ts';
import type { NodePlan } from '../../cluster/plan.ts';
import { leadersIn } from '../../cluster/real-world.ts';
import type { NodeEnd } from '../../sim/process.ts';
import { assertionsFolder, assertionsPath } from '../../sim/runtime/assertions.ts';
import { outside } from '../../sim/runtime/kernel/running.ts';
import { ProgramNode } from '../../sim/runtime/node.ts';
import { programFaults } from '../../sim/runtime/program-faults.ts';
import { SimulatedEvents } from '../../system-kind/events/simulated-events.ts';
import type { SimulatedContext } from '../../system-kind/simulated-system.ts';
import { electionTimeoutOf, logSourcesOf } from '../events.ts';
import { simulatedEnvironment } from '../go/source.ts';
import { hasLeads } from '../groups.ts';
import type { UserView } from '../program.ts';
import { type UserProgram, userProgram } from '../program.ts';
import type { Options, System } from '../system.ts';
import { Formation } from './formation.ts';
import { listensAt } from './listening.ts';
import { planNodes } from './plan.ts';
import { clearData, StartCrash } from './start-crash.ts';

export class AdapterCluster {
  readonly program: UserProgram;
  readonly world: World;
  readonly nodes: ReadonlyMap<string, ProgramNode>;
  readonly events: SimulatedEvents;
  readonly formation: Formation;
  readonly #system: System;
  readonly #context: SimulatedContext;
  readonly #plans: ReadonlyMap<string, NodePlan>;
  readonly #members: MembersInForce;
  readonly #startCrashes: ReadonlyMap<string, StartCrash>;
  #lastViews: ReadonlyMap<string, UserView> = new Map();

  constructor(system: System, file: string, context: SimulatedContext) {
    const { simulation, nodes, spares, startCrash } = context;
    this.#startCrashes = new Map(
      startCrash ? nodes.map((node, i) => [node, new StartCrash(startCrash + i)]) : [],
    );
    this.#system = system;
    this.#context = context;
    this.#members = new MembersInForce(nodes);
    const timeoutMs = electionTimeoutOf(system, context.options as Options);
    this.formation = new Formation(simulation.network, nodes);
    const onEvent: SimulatedContext['onEvent'] = (event) => {
      this.formation.onEvent(event);
      context.onEvent?.(event);
    };
    const sources = { ...logSourcesOf(system), file };
    this.events = new SimulatedEvents({ ...context, onEvent }, sources, timeoutMs);
    const cwd = outside(() => dirname(resolve(file)));
    this.program = userProgram({
      system,
      file,
      cwd,
      nodes,
      spares,
      executable: context.executable,
      options: context.options as Options,
      // Nodes dial each other directly, and have no accounts, traces or mounts on this machine.
      network: 'namespaces',
      isLocal: false,
      isSimulated: true,
      accepts: listensAt(simulation),
      maxPollMs: context.maxPollMs,
      trace: false,
      recorder: this.events.recorder,
      faultyDisks: false,
      onHarnessFailure: (reason) => simulation.abort(new Error(reason)),
    });
    const all = [...nodes, ...(spares ?? [])].map((node) => this.#createNode(node, cwd));
    this.nodes = new Map(all.map((node) => [node.id, node]));
    const machines = all.map(({ machine }) => machine);
    const plans = planNodes(simulation, machines, this.program.layout.ports, this.program.fixed);
    this.#plans = new Map(plans.map((plan) => [plan.node, plan]));
    this.world = this.#createWorld();
  }

  node(name: string): ProgramNode {
    const node = this.nodes.get(name);
    if (node === undefined) throw new RangeError(`no such node: ${name}`);
    return node;
  }

  planOf(node: string): NodePlan {
    return this.#plans.get(this.node(node).id) as NodePlan;
  }

  /** Resolves when the initial members are ready. */
  async start(): Promise<void> {
    await this.program.initialize?.([...this.#plans.values()], this.#context.nodes);
    const start = async (nodes: readonly string[]): Promise<void> => {
      await Promise.all(nodes.map((node) => this.#startFirst(node)));
    };
    const { network } = this.#context.simulation;
    const listening = async (node: string) => network.listeningOn(this.node(node).machine);
    await this.program.startUp?.({ start, backingDir: () => undefined, listening });
  }

  #startFirst(node: string): Promise<void> {
    const crashing = this.#startCrashes.get(node)?.start(this.node(node));
    return (
      crashing?.then((call) => {
        if (call) this.#context.onStartCrash?.(node, call);
      }) ?? this.node(node).start()
    );
  }

  /** The status of each node that responds. */
  async views(): Promise<ReadonlyMap<string, UserView>> {
    const responsive = [...this.nodes.values()].filter(({ isResponsive }) => isResponsive);
    const probes = responsive.map(async ({ id }) => {
      const view = await this.program.probe(this.planOf(id), limits.statusRequest);
      return [id, view] as const;
    });
    const outcomes = await Promise.allSettled(probes);
    const views = new Map(
      outcomes.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : [])),
    );
    this.#lastViews = views;
    return views;
  }

  async leads(node: string): Promise<boolean> {
    const view = await this.program
      .probe(this.planOf(node), limits.statusRequest)
      .catch(() => undefined);
    return view?.role === 'leader';
  }

  /** Undefined if leaders are found by status requests. */
  #loggedLeaders(): readonly string[] | undefined {
    const { recorder } = this.events;
    const prefersLeads = !this.#context.followsEvents && hasLeads(this.#system);
    if (!(recorder.logsLeaders || recorder.readsLeaders) || prefersLeads) return undefined;
    const leaders = recorder
      .leaders()
      .filter((node) => this.node(node).isResponsive && !this.program.hasLeft?.(node));
    // A leader that has no connection to a follower is missing from the messages.
    return leaders.length > 0 || recorder.logsLeaders ? leaders : undefined;
  }

  async #leaders(): Promise<readonly string[]> {
    const logged = this.#loggedLeaders();
    if (logged !== undefined) return logged;
    const views = await this.views();
    this.#members.learn([...views].map(([node, view]) => ({ ...view, node })));
    return leadersIn(views);
  }

  #createNode(node: string, home: string): ProgramNode {
    const { program, events } = this;
    const { simulation, goModule } = this.#context;
    const crash = this.#startCrashes.get(node);
    const onLine = (line: string, source: string): void => {
      events.recorder.line(node, line, { source });
      if (this.#system.roleIn === undefined || line.trim() === '') return;
      simulation.harness.at(0, () => {
        const change = this.#system.roleIn?.(line);
        if (change !== undefined) events.recorder.changed(node, change);
      });
    };
    return new ProgramNode(simulation, node, {
      command: async () => {
        const usual = await program.command(this.planOf(node), this.world.nodes);
        const {
          file,
          args,
          env = {},
          cwd = home,
          logs,
          terminatesMainOnly,
        } = crash?.command(usual) ?? usual;
        simulation.harness.machine.volume.syncAll();
        const own = {
          ...env,
          ...Object.fromEntries(
            Object.entries((goModule && simulatedEnvironment(this.#system)) ?? {}).map(
              ([name, value]) => [name, String(value)],
            ),
          ),
          ANTITHESIS_SDK_LOCAL_OUTPUT: assertionsPath,
          ANTITHESIS_OUTPUT_DIR: assertionsFolder,
        };
        return {
          words: [file, ...args],
          cwd,
          env: own,
          hasInput: false,
          goModule,
          terminatesMainOnly,
          logFiles: logs?.files,
        };
      },
      ready: async () => program.isUp?.(this.planOf(node), limits.statusRequest),
      onReady: () => this.formation.onReady(node),
      startTimeoutMs: program.startTimeoutMs?.(node) ?? limits.nodeReady,
      onLine,
      isLeaving: () => program.hasLeft?.(node) === true,
      mayIgnorePanics: this.#system.logs?.ignore !== undefined,
      onStop: (timeNs) => events.stopped(node, timeNs),
      failedJoin: (code, lines) => program.failedJoin?.(node, code, lines),
      onEnd: (end, code) => program.hasLeft?.(node, code) || this.#onEnd(end, code),
    });
  }

  #onEnd(end: NodeEnd, code: number): void {
    const { log, tail } = this.node(end.node);
    const explained = this.#startCrashes.get(end.node)?.explain(end, log.linesOfProcess()) ?? end;
    this.#context.onEnd(this.formation.onEnd(explained, code, tail));
  }

  #createWorld(): World {
    const { simulation, spares } = this.#context;
    const members = this.#members;
    const damaged = new DamagedNodes(members, (nodes) => this.program.layout.roles(nodes));
    const nodeOf = (name: string): ProgramNode => this.node(name);
    const leaders = () => this.#leaders();
    return {
      ...programFaults(simulation, this.nodes, damaged),
      get nodes() {
        return members.nodes;
      },
      leaders,
      lastLeaders: () => this.#loggedLeaders() ?? leadersIn(this.#lastViews),
      shardOf: (node) =>
        this.events.recorder.leaderships().find((one) => one.node === node)?.shard ??
        this.#lastViews.get(node)?.shard,
      notJoined: () => this.program.notJoined(members.nodes.filter((node) => !nodeOf(node).isDown)),
      needsRestart: this.program.needsRestart,
      operator:
        spares &&
        this.program.operator?.({
          members,
          damaged,
          spares,
          leaders,
          planOf: (node) => this.planOf(node),
          start: (node) => nodeOf(node).start(),
          async wipe(node) {
            clearData(nodeOf(node), []);
            nodeOf(node).disk.syncAll();
          },
          isUp: (node) => nodeOf(node).isResponsive,
        }),
    };
  }
}

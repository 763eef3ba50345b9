/**
 * One test of a user's program, inside a simulation worker: the usual interpreter, workload and
 * schedule, in virtual time.
 */

import { judgeAssertions } from '#checkers/assertions';
import type { LogEvent } from '#checkers/invariants/log-event';
import { sparesSetUp } from '#nemesis/power-loss';
import type { Clock } from '#nemesis/schedule/clock';
import { triggersOf, type WatchEvents } from '#nemesis/schedule/trigger';
import type { World } from '#nemesis/world/world';
import { BadInput, Interrupted, SeedFailure, Undecided } from '#packages/core/errors';
import type { History } from '#packages/core/history/operation';
import { plainLines } from '#reports/kit/text';
import type { LoggedEvent } from '#reports/trace/event-log';
import { describeWithStack } from '../../adapter/mistakes.ts';
import type { NodeEnd } from '../../sim/process.ts';
import { watchRemovals } from '../../sim/runtime/fs/removals.ts';
import type { RunSimulation } from '../../sim/runtime/install.ts';
import type { NodeEvent, Simulation } from '../../sim/runtime/kernel/simulation.ts';
import { prepareProcess } from '../../sim/runtime/launch.ts';
import { beginCoverage, takeCoverage } from '../../sim/runtime/loader/coverage.ts';
import { LineCoverage } from '../../sim/runtime/native/coverage/line-coverage.ts';
import { MessageCapture } from '../../sim/runtime/net/capture.ts';
import type { SimLog } from '../../sim/runtime/node-log.ts';
import { defaultSimOptions } from '../../sim/test-options.ts';
import type { EventOffer } from '../../system-kind/protocol.ts';
import type { SimulatedSystem } from '../../system-kind/simulated-system.ts';
import type { ProgramSimulator } from '../../system-kind/simulator.ts';
import type { Stage } from '../../system-kind/stage.ts';
import type { Timeline } from '../../system-kind/timeline.ts';
import { systems } from '../../systems/index.ts';
import { remarkUnexplained } from '../analyze/unexplained-response.ts';
import { RunControl } from '../execute/control.ts';
import { type Environment, type Executed, execute } from '../execute/execute.ts';
import { trafficRemark } from '../execute/link-traffic.ts';
import type { OnProgress } from '../execute/perform.ts';
import { nativeWorkloadOf } from '../folder/recorded.ts';
import { unsupportedRemark } from '../rules/unsupported-calls.ts';
import { fittedTest, supportedBy } from '../spec/abilities.ts';
import { nodesOf } from '../spec/build-spec.ts';
import { known } from '../spec/known.ts';
import { loadParts } from '../spec/parts.ts';
import { rolesOf } from '../spec/roles.ts';
import { spareNames } from '../spec/spares.ts';
import { registerSystemFile } from '../spec/system-files.ts';
import { valueTypesOf } from '../spec/value-types.ts';
import { simulatedDumps } from '../threads/simulated.ts';
import { PointObserver } from '../triggers/observer.ts';
import { DiskCalls } from './disk-calls.ts';
import { ProgramFeatures } from './features.ts';
import { hostInputsOf } from './host-inputs.ts';
import type { ProgramJob, ProgramRun } from './jobs.ts';
import { withLeaderPolls } from './leader-polls.ts';
import { loadMessageWatch } from './message-watch.ts';
import { eventSummary, violationWatch } from './protocol-events.ts';
import { largestShares } from './shares.ts';
import { type SlowTest, slowTestMs } from './slow-tests.ts';
import { keepLogs, startProgress } from './start-progress.ts';
import { programEvents } from './triggers.ts';
import { UnsupportedCalls } from './unsupported-calls.ts';
import { WorkBudget } from './work-budget.ts';
import { writeWorkerFiles } from './worker-files.ts';

export interface JobHost {
  readonly runSimulation: RunSimulation;
  readonly isAborted: () => boolean;
  readonly onProgress: OnProgress;
  readonly onSlow: (test: SlowTest) => void;
  /** Writes to the user's stderr. */
  readonly print: (text: string) => void;
}

/** Virtual time for the start of the cluster, healing and the liveness check, in ms. */
const overheadMs = 3_600_000;
/** Enough for the exit that may follow. */
const afterPanicNs = 500e6;
const abortPollMs = 200;
/** A long run keeps at least this many of its latest events. */
const eventsKept = 250_000;

/**
 * The history starts at 0 when the cluster is up. Every wake-up drains promises, so that no node
 * runs the harness's callbacks.
 */
function timelineFrom({ timeline }: Simulation, originNs: number): Timeline & Clock {
  return {
    nowNs: () => timeline.nowNs() - originNs,
    at: (ns, run) => timeline.at(originNs + Math.ceil(ns), () => void run()),
    soon: (run) => timeline.soon(() => void run()),
    sleepUntil: (ns, signal) => timeline.sleepUntil(originNs + Math.ceil(ns), signal),
  };
}

class ProgramTest {
  readonly samples: string[] = [];
  readonly usage: string[] = [];
  readonly log: string[] = [];
  readonly features: ProgramFeatures | undefined;
  readonly lines: LineCoverage | undefined;
  readonly points: PointObserver | undefined;
  /** Time 0 of the history on the simulation's timeline. */
  originNs = 0;
  readonly #job: ProgramJob;
  readonly #host: JobHost;
  readonly #simulation: Simulation;
  readonly #control = new RunControl();
  readonly #offer: EventOffer | undefined;
  readonly #isViolated: ((event: LogEvent) => boolean) | undefined;
  readonly #ends: NodeEnd[] = [];
  readonly #removals = new Map<string, ReturnType<typeof watchRemovals>>();
  readonly #triggers = programEvents((run) => this.#simulation.harness.at(0, run));
  readonly #budget: WorkBudget;
  #history: History | undefined;
  /** Where the run was cut off. What the harness then saw of frozen nodes is no evidence. */
  #cut: { readonly records: number; readonly atNs: number } | undefined;

  constructor(job: ProgramJob, host: JobHost, simulation: Simulation, calls: UnsupportedCalls) {
    this.#job = job;
    this.#host = host;
    this.#simulation = simulation;
    const { nodes, system, systemOptions } = job.spec;
    const electionTimeoutMs = known(systems, 'system', system).electionTimeoutMs(systemOptions);
    this.#budget = new WorkBudget(
      simulation,
      { nodes, electionTimeoutMs, factor: job.spec.sim?.workBudget ?? 1 },
      {
        remark: (remark) => this.#control.remark(remark),
        stop: (reason) => this.#cutOff(new Undecided(reason)),
      },
    );
    this.#watchRealTime();
    // Stalls are faults: the cluster forms without them, and must recover once they have ended.
    simulation.stallsUntilNs = 0;
    simulation.nodeEnv = job.spec.env;
    simulation.onUnsupportedCall = (process, call) => calls.record(this.#control, process, call);
    if (job.stopsAtCrash) simulation.onPanic = () => this.#onPanic();
    this.#offer = systems.get(job.spec.system)?.events?.(job.spec.systemOptions, 'sim');
    this.#isViolated = job.spec.sim?.followsEvents ? violationWatch(job.spec) : undefined;
    this.features = job.findsFeatures ? new ProgramFeatures() : undefined;
    this.lines = job.coversLines ? new LineCoverage(simulation) : undefined;
    this.points = job.findsPoints ? new PointObserver(job.spec) : undefined;
    if (job.findsFeatures || job.findsPoints || job.spec.schedule.flatMap(triggersOf).length > 0) {
      simulation.onNodeEvent = (event) => this.#onNodeEvent(event);
    }
  }

  /** On the clock of the history. */
  get ends(): readonly NodeEnd[] {
    return this.#ends.map((end) => ({ ...end, timeNs: Math.max(0, end.timeNs - this.originNs) }));
  }

  get endNs(): number {
    return (this.#cut?.atNs ?? this.#simulation.timeline.nowNs()) - this.originNs;
  }

  get removed(): ProgramRun['removed'] {
    return [...this.#removals].flatMap(([node, list]) => list().map((one) => ({ node, ...one })));
  }

  start(startSystem: StartSystem): Promise<SimulatedSystem> {
    const { spec, files } = this.#job;
    setInterval(() => this.#stopIfInterrupted(), abortPollMs);
    return startSystem({
      simulation: this.#simulation,
      nodes: nodesOf(spec),
      spares: spareNames(spec),
      seed: spec.seed,
      options: spec.systemOptions,
      workload: this.#job.values === undefined ? nativeWorkloadOf(spec) : undefined,
      retryPauseMs: spec.sim?.clients.retryPauseMs,
      signal: this.#control.signal,
      print: files && ((what, text) => this.#host.print(`${what}: ${plainLines(text)}\n`)),
      followsEvents: spec.sim?.followsEvents === true,
      onEvent: (event) => this.#onProtocolEvent(event),
      onSuspectResponse: (what) => remarkUnexplained(this.#control, what),
      onEnd: (end) => this.#onEnd(end),
    });
  }

  async execute(system: SimulatedSystem): Promise<Executed> {
    const logsLeaders = this.#job.spec.sim?.followsEvents && this.#offer?.logsLeaders;
    const environment: Environment = {
      system,
      control: this.#control,
      open: ({ history }) => this.#open(system, history),
    };
    const executed = await execute(this.#job.spec, environment, {
      log: (line) => this.log.push(`${line}\n`),
      // Also without a run folder, because status requests are part of the run.
      onSamples: logsLeaders ? undefined : (lines) => this.samples.push(lines),
      onUsage: this.#job.files && ((lines) => this.usage.push(lines)),
      onProgress: this.#host.onProgress,
    });
    if (this.#cut === undefined) return executed;
    return { ...executed, history: executed.history.slice(0, this.#cut.records), ended: 'aborted' };
  }

  /** Ends the run at once. Without a history to check, the run rejects with the error. */
  #cutOff(error: Error): void {
    this.#simulation.freeze();
    if (this.#history === undefined) return this.#simulation.abort(error);
    this.#cut ??= { records: this.#history.length, atNs: this.#simulation.timeline.nowNs() };
    this.#control.stop(error.message);
  }

  #stopIfInterrupted(): void {
    if (!this.#host.isAborted()) return;
    this.#cutOff(new Interrupted('stopped while the simulated cluster was starting'));
  }

  /** Reports a slow test, and notices an interruption even if virtual time hardly passes. */
  #watchRealTime(): void {
    const simulation = this.#simulation;
    const { work, timeline, harness } = simulation;
    const { seed, time } = this.#job.spec;
    let startMs: number | undefined;
    let reported = { realMs: 0, used: work.byName('realMs') };
    work.onTurn = (nowMs) => {
      if (this.#host.isAborted() && !simulation.isFrozen) {
        simulation.freeze();
        harness.at(0, () => this.#stopIfInterrupted());
      }
      startMs ??= nowMs;
      const realMs = nowMs - startMs;
      if (realMs < reported.realMs + slowTestMs) return;
      const used = work.byName('realMs');
      const virtualMs = this.#history && (timeline.nowNs() - this.originNs) / 1e6;
      const busiest = largestShares(used, reported.used);
      const start = this.#history ? undefined : startProgress(simulation);
      this.#host.onSlow({ seed, realMs, virtualMs, start, workloadMs: time * 1000, busiest });
      reported = { realMs, used };
    };
  }

  /** The stage is not strict: those rules assume the built-in algorithms. */
  async #open(system: SimulatedSystem, history: History): Promise<Stage> {
    if (sparesSetUp(this.#job.spec.schedule)) await system.world.disks.settle?.();
    this.originNs = this.#simulation.timeline.nowNs();
    this.#history = history;
    this.#budget.startHistory({ system, history, originNs: this.originNs });
    const { time, sim } = this.#job.spec;
    this.#simulation.stallsUntilNs = this.originNs + time * 1e9;
    if (sim?.goroutines && !system.build && this.#simulation.nativeMachines.size === 0) {
      this.#simulation.notice(
        'the simulator option goroutines has no effect on a Node or WASI program',
      );
    }
    this.#stopAfterCrash();
    const timeline = timelineFrom(this.#simulation, this.originNs);
    for (const { id, disk } of system.nodes) {
      this.#removals.set(id, watchRemovals(disk, timeline.nowNs));
    }
    const world: World = Object.create(system.world, { nowNs: { value: () => timeline.nowNs() } });
    const isGone = (node: string): boolean =>
      this.#ends.some((end) => end.node === node && (end.cause === 'system' || end.isForGood));
    return {
      system: { ...system, world },
      timeline,
      clock: timeline,
      chooseCore: () => world.nodes.filter((node) => !isGone(node)),
      isLost: (node) =>
        sim?.shortFinalPhase === true &&
        system.nodes.some(({ id, isDown, end }) => id === node && isDown && end?.isForGood),
      watchEvents: this.#watchEvents(system, timeline),
      dumpThreads: this.#job.files && simulatedDumps(this.#job.files.folder, system),
      outlastsScript: true,
      healEarly: this.#budget.healEarly,
      isWaitingCostly: true,
      sampleEveryMs: sim?.statusMs,
    };
  }

  #watchEvents({ nodes, leads }: SimulatedSystem, clock: Clock): WatchEvents {
    const { points } = this;
    const { schedule, time } = this.#job.spec;
    const calls = new DiskCalls();
    calls.onCall = points && ((node, gap) => points.call(node, gap, clock.nowNs() / 1e6));
    if (points || schedule.flatMap(triggersOf).some(({ before }) => before)) {
      for (const { machine } of nodes) calls.attach(machine, this.originNs + time * 1e9);
    }
    const { watchEvents } = this.#triggers;
    const watch =
      leads && this.#offer?.pollsLeaders
        ? withLeaderPolls(
            watchEvents,
            leads,
            this.#simulation,
            nodes.map(({ id }) => id),
          )
        : watchEvents;
    return (on, ...rest) => (on.before ? calls.watch : watch)(on, ...rest);
  }

  #onNodeEvent(event: NodeEvent): void {
    if (this.#control.phase !== 'recording') return;
    const { timeline } = this.#simulation;
    const ms = (timeline.nowNs() - this.originNs) / 1e6;
    if (ms < this.#job.spec.time * 1000) this.features?.add(event, ms, timeline.events);
    if (event.source === 'log') this.points?.line(event.node, event.text, ms);
    this.#triggers.emit(event);
  }

  #onProtocolEvent(event: LogEvent): void {
    const isViolated = this.#isViolated?.(event);
    if (this.#control.phase !== 'recording') return;
    if (!event.isSecondary)
      this.#triggers.emit({ node: event.node, source: 'event', text: event.ev });
    if (isViolated)
      this.#simulation.harness.at(0, () => this.#control.stop('an invariant was violated'));
  }

  #onEnd(end: NodeEnd): void {
    const { node, error, cause, isForGood, timeNs, logLines } = end;
    this.#ends.push(end);
    const f = cause === 'system' ? 'node-exit' : isForGood ? 'node-lost' : 'node-stopped';
    this.#control.remark({
      time: timeNs - this.originNs,
      f,
      node,
      error,
      ...(logLines && { value: { logLines } }),
    });
    if (this.#control.phase === 'recording') this.#stopAfterCrash();
  }

  /**
   * The log has failed the run. Waiting for a node that has lost a thread to recover would cost far
   * more than the test.
   */
  #onPanic(): void {
    const { harness, timeline } = this.#simulation;
    harness.at(timeline.nowNs() + afterPanicNs, () => {
      if (this.#control.phase === 'recording') this.#control.stop('a node panicked');
    });
  }

  #stopAfterCrash(): void {
    const { stopsAtCrash, spec } = this.#job;
    const stops = stopsAtCrash || systems.get(spec.system)?.endsWithNode === true;
    const hasCrashed = this.#ends.some(({ cause }) => cause === 'system');
    if (stops && hasCrashed) this.#control.stop('a node crashed');
  }
}

type StartSystem = Awaited<ReturnType<ProgramSimulator['load']>>;

function failSeed(error: unknown): never {
  throw error instanceof BadInput ? new SeedFailure(error.message, { cause: error }) : error;
}

const noted = new Set<string>();

/** Call it outside a run. The result is called in the harness process of a run. */
async function loadTest(
  { spec, files, isTrial }: ProgramJob,
  print: JobHost['print'],
): Promise<StartSystem> {
  await loadParts(spec, registerSystemFile);
  const simulator = systems.get(spec.system)?.simulation;
  if (simulator?.runs !== 'in-worker') {
    throw new BadInput(
      `${spec.systemFile ?? 'the test'} does not define the program "${spec.system}"`,
    );
  }
  const start = await simulator.load(spec, print, (text) => {
    if (!(files || isTrial) || noted.has(text)) return;
    noted.add(text);
    print(`note: ${plainLines(text)}\n`);
  });
  const { readsMessages } = systems.get(spec.system)?.events?.(spec.systemOptions, 'sim') ?? {};
  const watchIn =
    readsMessages && simulator.hasSockets ? await loadMessageWatch(simulator) : undefined;
  const [cwd, env] = [process.cwd(), { ...process.env }];
  return (context) => {
    const { simulation } = context;
    prepareProcess(simulation.harness, cwd, { env });
    simulation.onNotice = (text) => context.print?.('note', text);
    simulation.harness.onExit = ({ code, error }) => {
      const what =
        error === undefined ? `called process.exit(${code})` : `threw ${describeWithStack(error)}`;
      simulation.abort(new SeedFailure(`${spec.systemFile ?? spec.system}: the adapter ${what}`));
    };
    return start({ ...context, watchMessages: watchIn?.(simulation) });
  };
}

function summary(
  simulation: Simulation,
  system: SimulatedSystem,
  test: ProgramTest,
  history: History,
) {
  const { timeline, hash } = simulation;
  const traffic = system.traffic();
  const fsyncs = system.nodes.reduce((sum, { disk }) => sum + disk.fsyncs, 0);
  // Without error texts, which may contain paths, and without the remarks that older repros lack.
  hash.json(
    history
      .filter(({ f }) => f !== trafficRemark && f !== unsupportedRemark)
      .map(({ time, type, f, value, process }) => [time, type, f, process === 'nemesis' || value]),
  );
  return {
    originNs: test.originNs,
    endNs: test.endNs,
    traceHash: hash.digest(),
    counters: {
      ...traffic,
      delivered: traffic.messages,
      lost: 0,
      duplicated: 0,
      fsyncs,
      events: timeline.events,
    },
    isNative: system.nodes.some(({ machine }) => simulation.nativeMachines.has(machine)),
    ...(system.build && { build: system.build }),
    ...(system.version && { version: system.version }),
    ends: test.ends,
    ...eventSummary(system, history, test.originNs),
    removed: test.removed,
    assertions: [...simulation.assertions.values()].map((one) => ({
      ...one,
      atMs: Math.max(0, (one.atMs ?? 0) - test.originNs / 1e6),
    })),
    down: system.nodes
      .filter(({ isDown, machine }) => isDown && machine.starts > 0)
      .map(({ id }) => id),
  };
}

const logsOf = <T>({ nodes }: SimulatedSystem, read: (log: SimLog) => T) =>
  new Map(nodes.flatMap(({ id, machine, log }) => (machine.starts > 0 ? [[id, read(log)]] : [])));

async function supportedWorkloads({ spec, values }: ProgramJob, system: SimulatedSystem) {
  const kind = systems.get(spec.system);
  if (kind === undefined) return {};
  const types =
    values === 'tried'
      ? await valueTypesOf(system, rolesOf(spec).servers, kind.nativeWorkloads)
      : ({ keyValue: 'integers', native: [] } as const);
  return { supported: supportedBy(kind, system, types) };
}

const simulationOptionsOf = ({ spec }: ProgramJob) => ({
  seed: spec.seed,
  environment: spec.sim ?? defaultSimOptions,
  halfOpen: spec.halfOpen,
  diskProfile: spec.diskProfile,
  limitMs: spec.time * 1000 + 2 * spec.recoveryTimeoutMs + overheadMs,
});

const notExecuted = { history: [], faults: [], probes: [], ended: 'exhausted' } as const;

export function runJob(job: ProgramJob, host: JobHost): Promise<ProgramRun> {
  const calls = new UnsupportedCalls();
  let started: Simulation | undefined;
  const runSimulation: RunSimulation = (options, main) =>
    host.runSimulation(options, (simulation) => {
      started = simulation;
      return main(simulation);
    });
  return simulateJob(job, { ...host, runSimulation }, calls).catch((error: unknown) => {
    const note = started && job.files && keepLogs(started, job.files.folder);
    if (note) host.print(note);
    throw calls.explain(error);
  });
}

async function simulateJob(job: ProgramJob, host: JobHost, calls: UnsupportedCalls) {
  const startSystem = await loadTest(job, host.print);
  const { time } = job.spec;
  let logged: LoggedEvent[] = [];
  const log = (event: LoggedEvent): void => {
    if (logged.push(event) === 2 * eventsKept) logged = logged.slice(eventsKept);
  };
  const options = { ...simulationOptionsOf(job), onEvent: job.logsEvents ? log : undefined };
  beginCoverage(job.findsFeatures === true);
  const { run, test, system, simulation } = await host.runSimulation(
    options,
    async (simulation) => {
      if (job.files && !job.spec.openLoop) simulation.network.capture = new MessageCapture();
      const test = new ProgramTest(job, host, simulation, calls);
      const system = await test.start(startSystem).catch(failSeed);
      const executed: Executed = job.isTrial
        ? { ...notExecuted, spec: fittedTest(job.spec, system) }
        : await test.execute(system);
      const supported = job.values && (await supportedWorkloads(job, system));
      await system[Symbol.asyncDispose]();
      return {
        test,
        system,
        simulation,
        run: { ...executed, ...supported, ...summary(simulation, system, test, executed.history) },
      };
    },
  );
  const events = logged.map((event) => ({ ...event, timeNs: event.timeNs - test.originNs }));
  if (job.files !== undefined) {
    // Reports find the lines around an anomaly by their timestamps.
    writeWorkerFiles(job.files.folder, {
      logs: logsOf(system, (log) => log.stamped(test.originNs)),
      samples: test.samples,
      usage: test.usage,
      log: test.log,
      assertions: run.assertions,
    });
    system.writeFiles(job.files.folder, test.originNs);
  }
  // Block coverage has no times.
  test.features?.addBlocks(
    takeCoverage(),
    Math.min(time * 1e3, run.endNs / 1e6) / 2,
    run.counters.events / 2,
  );
  const inputs = hostInputsOf(simulation);
  const features = test.features?.found.toSorted((a, b) => a.ms - b.ms);
  const { assertions, ...rest } = run;
  return {
    ...rest,
    ...(assertions.length > 0 && { assertions: judgeAssertions(assertions, run.history) }),
    events,
    captured: simulation.network.capture,
    logs: logsOf(system, (log) => log.text()),
    logTimesMs: logsOf(system, (log) => log.lineTimesMs(test.originNs)),
    ...(inputs && { host: inputs }),
    ...(features && { features }),
    ...(test.lines && { source: test.lines.result() }),
    ...(test.points && { sightings: test.points.sightings(run.faults) }),
  };
}

/**
 * Connects a running simulation of programs to the driver: its stage, its events and its branches.
 */

import type { LogEvent } from '#checkers/invariants/log-event';
import { sparesSetUp } from '#nemesis/power-loss';
import type { Clock } from '#nemesis/schedule/clock';
import type { WatchEvents } from '#nemesis/schedule/trigger';
import type { World } from '#nemesis/world/world';
import { Interrupted, Undecided } from '#packages/core/errors';
import type { History } from '#packages/core/history/operation';
import { plainLines } from '#reports/kit/text';
import type { NodeEnd } from '../../sim/process.ts';
import { watchRemovals } from '../../sim/runtime/fs/removals.ts';
import { rewrittenFile } from '../../sim/runtime/fs/rewritten-file.ts';
import type { RunSimulation } from '../../sim/runtime/install.ts';
import { outside } from '../../sim/runtime/kernel/running.ts';
import type { NodeEvent, Simulation } from '../../sim/runtime/kernel/simulation.ts';
import { LineCoverage } from '../../sim/runtime/native/coverage/line-coverage.ts';
import { defaultSimOptions } from '../../sim/test-options.ts';
import { roleEvents } from '../../system-kind/events/recorder.ts';
import type { EventOffer } from '../../system-kind/protocol.ts';
import type { SimulatedSystem } from '../../system-kind/simulated-system.ts';
import type { ProgramSimulator } from '../../system-kind/simulator.ts';
import type { Stage } from '../../system-kind/stage.ts';
import { programSimulatorOf, systems } from '../../systems/index.ts';
import { remarkUnexplained } from '../analyze/unexplained-response.ts';
import { RunControl } from '../execute/control.ts';
import { type Environment, type Executed, execute } from '../execute/execute.ts';
import { timelineFrom } from '../execute/program-run.ts';
import type { OnProgress } from '../execute/running-test.ts';
import { nativeWorkloadOf } from '../folder/recorded.ts';
import { nodesOf } from '../spec/build-spec.ts';
import { known } from '../spec/known.ts';
import { spareNames } from '../spec/spares.ts';
import type { TestSpec } from '../spec/spec.ts';
import { simulatedDumps } from '../threads/simulated.ts';
import { PointObserver } from '../triggers/observer.ts';
import { offerIn } from '../triggers/offer.ts';
import { type Activity, type Suspicion, SuspicionObserver } from '../triggers/suspicions.ts';
import { violationStop, violationWatch } from '../violation-watch.ts';
import { PlanAmendments } from './branching/amendments.ts';
import { AnomalyWatch } from './branching/anomaly-watch.ts';
import { type BranchPoint, watchesDisks, watchesNodes } from './branching/prefix.ts';
import { DiskCalls } from './disk-calls.ts';
import { type ProgramJob, type ProgramRun, startCrashRemark } from './jobs.ts';
import { withLeaderPolls } from './leader-polls.ts';
import { newMessageTest } from './new-messages.ts';
import { largestShares } from './shares.ts';
import { type SlowTest, slowTestMs } from './slow-tests.ts';
import { startProgress } from './start-progress.ts';
import { programEvents } from './triggers.ts';
import type { UnsupportedCalls } from './unsupported-calls.ts';
import { WorkBudget } from './work-budget.ts';

/** What a simulation worker provides to the job that it runs. */
export interface JobHost {
  readonly runSimulation: RunSimulation;
  readonly isAborted: () => boolean;
  readonly onProgress: OnProgress;
  readonly onSlow: (test: SlowTest) => void;
  /** May save a checkpoint. In each of its branches it returns again, with the job to continue. */
  readonly onPoint?: ((point: BranchPoint) => ProgramJob | undefined) | undefined;
  /** Writes to the user's stderr. */
  readonly print: (text: string) => void;
}

/** Enough for the exit that may follow. */
const afterPanicNs = 500e6;
const abortPollMs = 200;

export class ProgramTest {
  readonly samples: string[] = [];
  readonly usage: string[] = [];
  readonly log: string[] = [];
  readonly lines: LineCoverage | undefined;
  readonly points: PointObserver | undefined;
  /** Time 0 of the history on the simulation's timeline. */
  originNs = 0;
  startSteps: number | undefined;
  shortened: TestSpec | undefined;
  #anomalies: AnomalyWatch | undefined;
  readonly #electionTimeoutMs: number;
  #job: ProgramJob;
  readonly #host: JobHost;
  readonly #simulation: Simulation;
  readonly #control = new RunControl();
  readonly #offer: EventOffer | undefined;
  /** They are checked again if a branch at the end of the start changes the test's faults. */
  readonly #startEvents: LogEvent[] = [];
  #isViolated: (event: LogEvent) => boolean;
  #hasViolation = false;
  readonly #ends: NodeEnd[] = [];
  readonly #removals = new Map<string, ReturnType<typeof watchRemovals>>();
  readonly #triggers = programEvents((run) => this.#simulation.harness.at(0, run));
  readonly #budget: WorkBudget;
  /** By node: the ballot of its latest candidacy. */
  readonly #ballots = new Map<string, string | undefined>();
  readonly #activity = new SuspicionObserver();
  readonly #isNewMessage = newMessageTest();
  #history: History | undefined;
  /** Where the run was cut off. What the harness then saw of frozen nodes is no evidence. */
  #cut: { readonly records: number; readonly atNs: number } | undefined;

  constructor(job: ProgramJob, host: JobHost, simulation: Simulation, calls: UnsupportedCalls) {
    this.#job = job;
    this.#host = host;
    this.#simulation = simulation;
    const { nodes, system, systemOptions } = job.spec;
    const electionTimeoutMs = known(systems, 'system', system).electionTimeoutMs(systemOptions);
    this.#electionTimeoutMs = electionTimeoutMs;
    this.#budget = new WorkBudget(
      simulation,
      { nodes, electionTimeoutMs, factor: job.spec.sim?.workBudget ?? 1 },
      {
        remark: (remark) => this.#control.remark(remark),
        stop: (reason) => {
          if (this.#history || !this.#budget.hasStartStorm) this.#cutOff(new Undecided(reason));
        },
        startMessages: this.#canFreezeStart ? () => this.#steppedMessages() : undefined,
      },
    );
    this.#isViolated = violationWatch(job.spec);
    this.#watchRealTime();
    // Stalls are faults: the cluster forms without them, and must recover once they have ended.
    simulation.stallsUntilNs = 0;
    simulation.busyLoop = job.busyLoop;
    simulation.nodeEnv = job.spec.env;
    simulation.onUnsupportedCall = (process, call) => calls.record(this.#control, process, call);
    if (job.stopsAtCrash) simulation.onPanic = () => this.#onPanic();
    this.#offer = offerIn({ ...job.spec, world: 'sim' });
    this.lines = job.coversLines ? new LineCoverage(simulation) : undefined;
    this.points = job.findsPoints ? new PointObserver(job.spec) : undefined;
    if (!watchesNodes(job)) return;
    simulation.network.onSend = (node, bytes) => this.#onSend(node, bytes);
    simulation.onNodeEvent = (event) => this.#onNodeEvent(event);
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

  suspicionsIn(history: History): Suspicion[] {
    const { spec } = this.#job;
    return this.#activity.suspicions(history, nodesOf(spec), spec.time * 1e9);
  }

  start(startSystem: StartSystem): Promise<SimulatedSystem> {
    const { spec, files } = this.#job;
    setInterval(() => {
      this.#stopIfInterrupted();
      this.#stopAfterAnomaly();
    }, abortPollMs);
    const clients = () => ({
      workload: this.#job.values ? undefined : nativeWorkloadOf(this.#job.spec),
      retryPauseMs: this.#job.spec.sim?.clients.retryPauseMs,
    });
    return startSystem({
      simulation: this.#simulation,
      nodes: nodesOf(spec),
      spares: spareNames(spec),
      seed: spec.seed,
      options: spec.systemOptions,
      ...clients(),
      onServing: () => {
        const timeNs = this.#simulation.timeline.nowNs();
        if (!this.#hasCrashedInFormation) this.#branches({ kind: 'start', timeNs });
        this.#endStart();
        return clients();
      },
      startCrash: this.#job.isTrial ? undefined : spec.startCrash,
      onStartCrash: (node, value) =>
        this.#control.remark({ time: 0, f: startCrashRemark, node, value }),
      signal: this.#control.signal,
      print: files && ((what, text) => this.#host.print(`${what}: ${plainLines(text)}\n`)),
      shortStepsFromNs: this.#job.shortStepsFromNs,
      maxPollMs: spec.sim?.maxPollMs,
      inferred: spec.inferred,
      followsEvents: spec.sim?.followsEvents === true,
      skipsLeftoverCheck: spec.sim?.skipsLeftoverCheck,
      onEvent: (event) => this.#onProtocolEvent(event),
      onActivity: this.points && ((node, what) => this.#onActivity(node, what)),
      onSuspectResponse: (what) => remarkUnexplained(this.#control, what),
      onEnd: (end) => this.#onEnd(end),
    });
  }

  async execute(system: SimulatedSystem): Promise<Executed> {
    if (this.startSteps === undefined) this.#endStart();
    const logsLeaders = this.#job.spec.sim?.followsEvents && this.#offer?.logsLeaders;
    const environment: Environment = {
      system,
      control: this.#control,
      hasFailed: () => this.#hasFailed || this.#hasCrashedInFormation,
      open: ({ spec, history }) => {
        this.#anomalies = new AnomalyWatch(spec, history, this.#electionTimeoutMs);
        return this.#open(system, history);
      },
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

  #endStart(): void {
    const { seed, startSeed, sim = defaultSimOptions } = this.#job.spec;
    this.startSteps = this.#simulation.work.steps;
    this.#isViolated = violationWatch(this.#job.spec);
    this.#hasViolation = this.#startEvents.splice(0).filter(this.#isViolated).length > 0;
    if (startSeed !== undefined) this.#simulation.reseed(seed, sim);
  }

  /** Whether this process has just become a branch, with another job. */
  #branches(point: BranchPoint): boolean {
    const { onPoint } = this.#host;
    const isEnding = this.#simulation.isFrozen || this.#control.signal.aborted || this.shortened;
    const job = onPoint && !isEnding ? outside(() => onPoint(point)) : undefined;
    if (job === undefined) return false;
    this.#job = job;
    if (this.points) this.points.spec = job.spec;
    this.#simulation.work.skipRealTime();
    this.#watchRealTime();
    return true;
  }

  #shortens(job: ProgramJob | undefined): boolean {
    if (job === undefined) return false;
    [this.#job, this.shortened] = [job, job.spec];
    if (this.points) this.points.spec = job.spec;
    return true;
  }

  #stopAfterAnomaly(): void {
    if (this.#control.phase !== 'recording' || this.#control.signal.aborted) return;
    if (this.#shortens(this.#anomalies?.stopped(this.#job, this.endNs / 1e6)))
      this.#control.stop('the history has an anomaly');
  }

  get #workloadEndNs(): number {
    return this.originNs + this.#job.spec.time * 1e9;
  }

  #amendments(): PlanAmendments {
    const simulation = this.#simulation;
    const msOf = (ns: number): number => (ns - this.originNs) / 1e6;
    const amendments = new PlanAmendments(simulation.timeline, this.originNs, () => {
      const timeNs = simulation.timeline.nowNs();
      if (timeNs >= this.#workloadEndNs || this.#budget.healEarly.aborted) return;
      const reachedMs = msOf(simulation.reachedNs);
      const point = { kind: 'workload', timeNs, ms: msOf(timeNs), reachedMs } as const;
      const isBranch = this.#branches(point);
      if (!this.#shortens(this.#anomalies?.shortened(this.#job, point)) && !isBranch) return;
      simulation.stallsUntilNs = this.#workloadEndNs;
      amendments.amend(this.#job.spec);
    });
    return amendments;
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
      if (this.#job.debug && this.#branches({ kind: 'event', timeNs: timeline.nowNs() })) return;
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
      const [workloadMs, activity] = [time * 1000, rewrittenFile(simulation.machines)];
      const doing = { busiest, activity, outage: this.#budget.outage, purpose: this.#job.purpose };
      this.#host.onSlow({ seed, realMs, virtualMs, start, workloadMs, ...doing });
      reported = { realMs, used };
    };
  }

  async #open(system: SimulatedSystem, history: History): Promise<Stage> {
    if (sparesSetUp(this.#job.spec.schedule)) await system.world.disks.settle?.();
    this.originNs = this.#simulation.timeline.nowNs();
    this.#history = history;
    this.#budget.startHistory({ system, history, originNs: this.originNs });
    const { sim } = this.#job.spec;
    this.#simulation.stallsUntilNs = this.#workloadEndNs;
    if (sim?.goroutines && !system.build && this.#simulation.nativeMachines.size === 0) {
      this.#simulation.notice(
        'the simulator option goroutines has no effect on a Node or WASI program',
      );
    }
    this.#stopAfterCrash();
    if (this.#hasFailed) this.#stopAtViolation();
    const timeline = timelineFrom(this.#simulation.timeline, this.originNs);
    for (const { id, disk } of system.nodes) {
      this.#removals.set(id, watchRemovals(disk, timeline.nowNs));
    }
    const world: World = Object.create(system.world, { nowNs: { value: () => timeline.nowNs() } });
    const isGone = (node: string): boolean =>
      this.#ends.some((end) => end.node === node && (end.cause === 'system' || end.isForGood));
    return {
      environment: 'simulated-program',
      system: { ...system, world },
      timeline,
      clock: timeline,
      liveness: {
        chooseCore: () => {
          system.calm?.();
          if (this.#job.skipsFinalPhase)
            setTimeout(() => this.#cutOff(new Interrupted('the final phase is skipped')), 1);
          return world.nodes.filter((node) => !isGone(node));
        },
        isLost: (node) =>
          sim?.shortFinalPhase === true &&
          system.nodes.some(({ id, isDown, end }) => id === node && isDown && end?.isForGood),
      },
      watchEvents: this.#watchEvents(system, timeline),
      dumpThreads: this.#job.files && simulatedDumps(this.#job.files.folder, system),
      outlastsScript: true,
      amendments: this.#amendments(),
      healEarly: this.#budget.healEarly,
      sampleEveryMs: sim?.statusMs,
    };
  }

  #watchEvents({ nodes, leads }: SimulatedSystem, clock: Clock): WatchEvents {
    const { points } = this;
    const calls = new DiskCalls();
    calls.onCall = points && ((node, gap) => points.call(node, gap, clock.nowNs() / 1e6));
    if (watchesDisks(this.#job)) {
      for (const { machine } of nodes) calls.attach(machine, () => this.#workloadEndNs);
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

  #note(node: string, activity: Activity): void {
    if (this.points && this.#control.phase === 'recording')
      this.#activity.add(node, activity, this.#simulation.timeline.nowNs() - this.originNs);
  }

  #onSend(node: string, bytes: Uint8Array | undefined): void {
    this.#note(node, 'send');
    if (bytes !== undefined && this.#isNewMessage(bytes))
      this.#onNodeEvent({ node, source: 'message', text: 'new' });
  }

  #onActivity(node: string, what: string): void {
    if (this.#control.phase === 'recording') this.points?.activity(node, what, this.endNs / 1e6);
  }

  #onNodeEvent(event: NodeEvent): void {
    if (this.#control.phase !== 'recording') return;
    const { timeline } = this.#simulation;
    const ms = (timeline.nowNs() - this.originNs) / 1e6;
    if (event.source === 'log') this.points?.line(event.node, event.text, ms);
    if (event.source === 'disk') this.#note(event.node, event.text === 'fsync' ? 'fsync' : 'write');
    this.#triggers.emit(event);
  }

  #onProtocolEvent(event: LogEvent): void {
    if (this.startSteps === undefined) this.#startEvents.push(event);
    if (event.ev === roleEvents.candidate) this.#countCandidacy(event);
    const step = { node: event.node, source: 'event', text: event.ev } as const;
    if (this.#control.phase === 'recording' && !event.isSecondary) {
      if (this.#offer?.names.includes(event.ev)) this.#onNodeEvent(step);
      else this.#triggers.emit(step);
    }
    this.#check(event);
  }

  #check(event: LogEvent): void {
    if (this.#hasViolation || !this.#isViolated(event)) return;
    this.#hasViolation = true;
    if (this.#history) return this.#stopAtViolation();
    if (this.#canFreezeStart) this.#simulation.freeze();
  }

  get #hasFailed(): boolean {
    return this.#hasViolation || this.#budget.hasStartStorm;
  }

  /** Such a cluster may be incomplete, so whatever its clients saw would be no evidence. */
  get #hasCrashedInFormation(): boolean {
    return this.#ends.some(({ isInFormation }) => isInFormation);
  }

  /** A server must finish its start before its run can be checked. Stepped nodes need not. */
  get #canFreezeStart(): boolean {
    const { spec, values } = this.#job;
    return programSimulatorOf(spec.system)?.loop !== undefined && !values;
  }

  /** A stepped node's only work is to send, because its program has an account of its own. */
  #steppedMessages(): number {
    const steps = this.#simulation.work.byName('steps');
    return nodesOf(this.#job.spec).reduce((sum, node) => sum + (steps.get(node) ?? 0), 0);
  }

  /** The nodes are frozen, because in a message storm even the run's wind-down would take long. */
  #stopAtViolation(): void {
    this.#simulation.harness.at(0, () => {
      if (this.#control.phase === 'recording') this.#cutOff(new Interrupted(violationStop));
    });
  }

  /** A node's log and its messages may both report one. */
  #countCandidacy({ node, ballot }: LogEvent): void {
    if (ballot !== undefined && this.#ballots.get(node) === ballot) return;
    this.#ballots.set(node, ballot);
    this.#budget.candidacies += 1;
  }

  #onEnd(end: NodeEnd): void {
    const { node, error, cause, isForGood, timeNs, logLines, isInFormation } = end;
    this.#ends.push(end);
    const f = cause === 'system' ? 'node-exit' : isForGood ? 'node-lost' : 'node-stopped';
    this.#control.remark({
      time: timeNs - this.originNs,
      f,
      node,
      error,
      ...(isInFormation && { value: { isInFormation } }),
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
    if ((stops && hasCrashed) || this.#hasCrashedInFormation) this.#control.stop('a node crashed');
  }
}

export type StartSystem = Awaited<ReturnType<ProgramSimulator['load']>>;

/**
 * Runs one test in the step loop, the scheduler that gives stepped nodes their queued inputs at
 * fixed intervals. The test has the usual interpreter, workload and fault schedule, which run on
 * the loop's virtual timeline.
 *
 * If the test has an episode, that list of actions is its main phase, and the interpreter runs only
 * the final one. `points` collects the log lines and effects that the run has reached, at which
 * later tests can aim crashes.
 */

import { type AssertionLog, isBroken, judgeAssertions, linesSince } from '#checkers/assertions';
import type { LogEvent } from '#checkers/invariants/log-event';
import type { World } from '#nemesis/world/world';
import { BadInput, SeedFailure } from '#packages/core/errors';
import type { History } from '#packages/core/history/operation';
import { nodeTurns } from '../../sim/node-turns.ts';
import type { NodeEnd } from '../../sim/process.ts';
import { eventLogger } from '../../sim/runtime/kernel/event-logger.ts';
import type { NodeEvent, Simulation } from '../../sim/runtime/kernel/simulation.ts';
import { MessageCapture } from '../../sim/runtime/net/capture.ts';
import type { SimLog } from '../../sim/runtime/node-log.ts';
import { SimTimeline } from '../../sim/timeline.ts';
import { TraceHash } from '../../sim/trace-hash.ts';
import type { Episode } from '../../system-kind/episode.ts';
import { roleEvents } from '../../system-kind/events/recorder.ts';
import type { PlayedEpisode, Stage } from '../../system-kind/stage.ts';
import { type Stall, stallRemark } from '../../system-kind/stall.ts';
import type { LoopCluster, LoopContext } from '../../system-kind/step-loop.ts';
import type { Timeline } from '../../system-kind/timeline.ts';
import { RunControl } from '../execute/control.ts';
import { type Executed, execute } from '../execute/execute.ts';
import { limitMsOf, timelineFrom } from '../execute/program-run.ts';
import type { OnProgress } from '../execute/running-test.ts';
import { LatestEvents } from '../programs/event-log.ts';
import type { ProgramJob, ProgramRun } from '../programs/jobs.ts';
import { eventSummary } from '../programs/protocol-events.ts';
import type { SlowTest } from '../programs/slow-tests.ts';
import { programEvents } from '../programs/triggers.ts';
import { readLogs, writeWorkerFiles } from '../programs/worker-files.ts';
import { nodesOf } from '../spec/build-spec.ts';
import { spareNames } from '../spec/spares.ts';
import { simulatedDumps } from '../threads/simulated.ts';
import { PointObserver } from '../triggers/observer.ts';
import { violationStop, violationWatch } from '../violation-watch.ts';

export interface LoopHost {
  /** The simulated runtime in which the program runs. It is omitted for an ordinary process. */
  readonly simulation?: Simulation;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: OnProgress | undefined;
}

/** When the workload ends, its pending requests get this many steps before they are abandoned. */
const graceSteps = 4;

/**
 * Returns a timeline on which every wait after `fromNs` lasts at least half a step. The phases
 * after the workload poll every few milliseconds, but little changes between two steps.
 */
const withCoarseWaits = (timeline: Timeline, fromNs: number, stepNs: number): Timeline => ({
  ...timeline,
  at: (ns, run) =>
    timeline.at(timeline.nowNs() < fromNs ? ns : Math.max(ns, timeline.nowNs() + stepNs / 2), run),
});

export class LoopTest {
  readonly #job: ProgramJob;
  readonly #host: LoopHost;
  readonly #timeline = new SimTimeline(nodeTurns);
  readonly #control: RunControl;
  readonly #hash = new TraceHash();
  readonly #assertions: AssertionLog = new Map();
  readonly #triggers = programEvents((run) =>
    this.#timeline.soon(() => {
      run();
    }),
  );
  readonly #ends: NodeEnd[] = [];
  readonly #logged: LatestEvents;
  readonly #lines = { samples: [] as string[], usage: [] as string[], log: [] as string[] };
  readonly #capture: MessageCapture | undefined;
  readonly #points: PointObserver | undefined;
  readonly #isViolated: (event: LogEvent) => boolean;
  readonly #cluster: LoopCluster;
  #history: History | undefined;
  #originNs = 0;
  #episode: PlayedEpisode | undefined;
  /**
   * An election that preceded the history, which is replayed to the fault triggers. A node that
   * reports no candidacy already has a leader when the test begins.
   */
  #firstElection: NodeEvent | undefined;
  /**
   * The reason to stop the test. If it is set before the history has begun, the test stops as soon
   * as that begins.
   */
  #stopReason: string | undefined;

  constructor(job: ProgramJob, host: LoopHost, create: (context: LoopContext) => LoopCluster) {
    const { spec } = job;
    const [timeline, points] = [this.#timeline, job.findsPoints && new PointObserver(spec)];
    this.#job = job;
    this.#host = host;
    this.#control = new RunControl(host.signal);
    this.#isViolated = violationWatch(spec);
    this.#logged = new LatestEvents(job.spool);
    this.#capture =
      job.files || job.captures ? new MessageCapture(job.spool !== undefined) : undefined;
    this.#points = points || undefined;
    this.#cluster = create({
      spec,
      nodes: nodesOf(spec),
      spares: spareNames(spec),
      timeline,
      hash: this.#hash,
      assertions: this.#assertions,
      simulation: host.simulation,
      reusesProcess: job.reusesProcess === true,
      hasSearched: job.hasSearched,
      shortStepsFromNs: job.shortStepsFromNs,
      record: job.logsEvents ? eventLogger(timeline, this.#logged.add) : undefined,
      capture: this.#capture,
      operations: () =>
        this.#history?.filter(({ type, process }) => type === 'invoke' && process !== 'nemesis')
          .length ?? 0,
      onEvent: (event) => this.#onEvent(event),
      onNodeEvent: (event) => this.#onNodeEvent(event),
      onActivity: points
        ? (node, what) =>
            (this.#isRecording || this.#isPlaying) && points.activity(node, what, this.#nowMs)
        : undefined,
      onEnd: (end) => this.#onEnd(end),
      onStall: (stall) => this.#onStall(stall),
      onBadInput: (error) => this.#control.fail(error),
      isStopped: () => this.#isStopped(),
    });
  }

  get #isRecording(): boolean {
    return this.#control.phase === 'recording';
  }

  /**
   * Whether the episode is running. It precedes the phase `recording`, but is the test's workload.
   */
  get #isPlaying(): boolean {
    return this.#job.spec.episode !== undefined && this.#episode === undefined;
  }

  get #nowMs(): number {
    return (this.#timeline.nowNs() - this.#originNs) / 1e6;
  }

  /**
   * Runs the test. Rejects with SeedFailure if the cluster does not start, or if its program breaks
   * the contract.
   */
  async run(): Promise<ProgramRun> {
    using cluster = this.#cluster;
    const { episode } = this.#job.spec;
    this.#episode = episode && (await this.#play(episode));
    const started = (episode ? Promise.resolve() : cluster.start()).catch((error: unknown) => {
      throw error instanceof BadInput ? new SeedFailure(error.message, { cause: error }) : error;
    });
    const executed = await this.#timeline.until(
      started.then(() => this.#execute()),
      limitMsOf(this.#job.spec) * 1e6,
    );
    return this.#summary(executed);
  }

  /** Describes how far the test has come after this much real time. */
  progress(realMs: number): SlowTest {
    const { seed, time, episode } = this.#job.spec;
    const { messages } = this.#cluster.counters();
    const start = this.#history ? undefined : { virtualMs: this.#nowMs, lastLine: undefined };
    const virtualMs = this.#history && this.#nowMs;
    const activity = this.#cluster.activity();
    const phase = episode && start ? 'episode' : undefined;
    const doing = { messages, activity, phase, purpose: this.#job.purpose } as const;
    return { seed, realMs, virtualMs, start, workloadMs: 1000 * time, ...doing };
  }

  writeFiles(folder: string): void {
    const logs = this.#logsAs((log) => log.stamped(this.#originNs));
    const assertions = linesSince(this.#assertions, this.#originNs);
    writeWorkerFiles(folder, { ...this.#lines, logs, assertions });
    this.#cluster.system.writeFiles(folder, this.#originNs);
  }

  async #play(episode: Episode): Promise<PlayedEpisode> {
    const points = this.#points;
    // The time limit is lifted meanwhile, because the length of an episode is known only at its
    // end.
    if (points) points.spec = { ...points.spec, time: Infinity };
    const played = await this.#cluster.play(episode);
    if (points) points.spec = played.spec;
    return played;
  }

  #execute(): Promise<Executed> {
    const { files } = this.#job;
    const { spec } = this.#episode ?? this.#job;
    const { samples, usage, log } = this.#lines;
    const { system } = this.#cluster;
    return execute(
      spec,
      {
        system,
        control: this.#control,
        hasFailed: () => this.#stopReason !== undefined,
        open: ({ history }) => this.#open(history),
      },
      {
        log: files && ((line) => log.push(`${line}\n`)),
        onSamples: files && ((lines) => samples.push(lines)),
        onUsage: files && ((lines) => usage.push(lines)),
        onProgress: this.#host.onProgress,
      },
    );
  }

  #open(history: History): Stage {
    const { system } = this.#cluster;
    const episode = this.#episode;
    const { sim, time } = (episode ?? this.#job).spec;
    this.#history = history;
    this.#originNs = episode ? 0 : this.#timeline.nowNs();
    this.#cluster.beginFaults();
    if (this.#stopReason !== undefined) this.#control.stop(this.#stopReason);
    const first = this.#firstElection;
    if (first) this.#timeline.at(this.#originNs + 1, () => this.#triggers.emit(first));
    const timeline = timelineFrom(this.#timeline, this.#originNs);
    const world: World = Object.create(system.world, { nowNs: { value: () => timeline.nowNs() } });
    // Requests that are pending after the workload are abandoned, since waiting for their timeouts
    // would take a sixth of a short test's time.
    if (sim?.shortFinalPhase && sim.stepMs) {
      const endNs = this.#originNs + (1000 * time + graceSteps * sim.stepMs) * 1e6;
      this.#timeline.at(endNs, () => this.#cluster.abandonRequests());
    }
    return {
      environment: 'step-loop',
      system: { ...system, world },
      timeline: sim?.stepMs ? withCoarseWaits(timeline, time * 1e9, sim.stepMs * 1e6) : timeline,
      clock: timeline,
      liveness: {
        chooseCore: () => {
          system.calm?.();
          if (this.#job.skipsFinalPhase) this.#stop('the final phase is skipped');
          return world.nodes;
        },
      },
      watchEvents: this.#triggers.watchEvents,
      dumpThreads: this.#job.files && simulatedDumps(this.#job.files.folder, system),
      outlastsScript: true,
      episode,
    };
  }

  /** The scheduler calls this before each step. */
  #isStopped(): boolean {
    if (this.#stopReason !== undefined || this.#control.signal.aborted) return true;
    const nowNs = this.#timeline.nowNs() - this.#originNs;
    if (this.#isRecording && nowNs >= (this.#job.endsAtNs ?? Infinity))
      this.#stop('the stall has repeated itself');
    return this.#stopReason !== undefined;
  }

  #stop(reason: string): void {
    this.#stopReason ??= reason;
    if (this.#isRecording) this.#timeline.soon(() => this.#control.stop(reason));
  }

  #onNodeEvent(event: NodeEvent): void {
    if (this.#isPlaying) {
      if (event.source === 'log') this.#points?.line(event.node, event.text, this.#nowMs);
      return;
    }
    if (!this.#isRecording) {
      if (event.source === 'event' && event.text === roleEvents.leader) this.#firstElection = event;
      return;
    }
    const ms = this.#nowMs;
    if (event.source === 'log') this.#points?.line(event.node, event.text, ms);
    this.#triggers.emit(event);
  }

  #onEvent(event: LogEvent): void {
    const { node, ev, isSecondary } = event;
    if (!isSecondary) this.#onNodeEvent({ node, source: 'event', text: ev });
    if (this.#isViolated(event)) this.#stop(violationStop);
  }

  #onEnd(end: NodeEnd): void {
    const { node, error, timeNs } = end;
    this.#ends.push(end);
    this.#control.remark({ time: timeNs - this.#originNs, f: 'node-exit', node, error });
    this.#stop('a node crashed');
  }

  #onStall({ fromNs, untilNs, ...stall }: Stall): void {
    const since = (ns: number): number =>
      this.#isRecording ? Math.max(0, ns - this.#originNs) : 0;
    this.#control.remark(stallRemark({ ...stall, fromNs: since(fromNs), untilNs: since(untilNs) }));
    this.#stop(stall.explanation);
  }

  #logsAs<T>(read: (log: SimLog) => T): Map<string, T> {
    return readLogs(this.#cluster.system, this.#cluster.logs(), read);
  }

  #summary(executed: Executed): ProgramRun {
    const [cluster, originNs, points] = [this.#cluster, this.#originNs, this.#points];
    const asserted = linesSince(this.#assertions, originNs);
    const broken = asserted.flatMap(({ assertion }) => (isBroken(assertion) ? assertion.id : []));
    this.#hash.number(executed.history.length);
    // False assertions are part of the hash, so that a hunt notices one that is false only because
    // the nodes share a process.
    for (const id of new Set(broken.sort())) this.#hash.json(id);
    return {
      ...executed,
      ...(asserted.length > 0 && { assertions: judgeAssertions(asserted, executed.history) }),
      ...eventSummary(cluster.system, executed.history, originNs),
      ...(this.#episode && {
        shortened: executed.spec,
        explored: { episodes: 1, inputs: this.#episode.inputs, suspects: 0 },
      }),
      originNs,
      endNs: this.#timeline.nowNs() - originNs,
      traceHash: this.#hash.digest(),
      counters: cluster.counters(),
      ends: this.#ends.map((end) => ({ ...end, timeNs: Math.max(0, end.timeNs - originNs) })),
      down: cluster.down(),
      ...this.#logged.result(originNs),
      captured: this.#capture,
      logs: this.#logsAs((log) => log.text()),
      logTimesMs: this.#logsAs((log) => log.lineTimesMs(originNs)),
      startSteps: 0,
      isNative: false,
      lineDelays: cluster.system.stalls?.() ?? 0,
      removed: [],
      ...(points && { occurrences: points.occurrences(executed.faults) }),
    };
  }
}

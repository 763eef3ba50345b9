/**
 * The recorded part of a test, in either world: everything between the first and the last line of
 * the history.
 */

import { isOnlyEventual } from '#checkers/consistency';
import { readsOnlyFromLeader } from '#checkers/eventual/leader-only';
import { replicasRemark } from '#checkers/replicas';
import type { FaultRecord } from '#nemesis/schedule/player';
import {
  clients,
  type Generator,
  phases,
  stagger,
  timeLimit,
} from '#packages/core/generator/index';
import { amendableScript } from '#packages/core/generator/script';
import { amendableTimeLimit } from '#packages/core/generator/time';
import { isReadOnly } from '#packages/core/metrics/read-only';
import type { Workload } from '#workloads/workload';
import type { Stage } from '../../system-kind/stage.ts';
import { recordServedWhileDown } from '../analyze/served-while-down.ts';
import { Backoff } from '../interpreter/backoff.ts';
import { dutyCycle, inBursts } from '../interpreter/bursts.ts';
import { processClient, reconnecting } from '../interpreter/client.ts';
import { type Interpreted, interpret, type Progress } from '../interpreter/interpreter.ts';
import { finalPhase, gate, lazily, once, pause, unless } from '../interpreter/phases.ts';
import type { Recorder } from '../interpreter/recorder.ts';
import { sweepKeys, type UnreadKeys, unswept } from '../interpreter/sweep-keys.ts';
import { type ClientPool, onPool } from '../load/client-pool.ts';
import { openLoopOf } from '../load/open-loop.ts';
import type { SteppedLoad } from '../load/stepped-load.ts';
import { CertainStall } from '../recovery/certain-stall.ts';
import { healFaults, probeRecovery } from '../recovery/recovery.ts';
import type { Sentinel } from '../recovery/sentinel.ts';
import type { Survival } from '../recovery/survivors.ts';
import type { ProbeRecord } from '../rules/probes.ts';
import { nodeOfClient } from '../spec/placement.ts';
import { rolesOf } from '../spec/roles.ts';
import { allNodes } from '../spec/spares.ts';
import { streamIn, type TestSpec } from '../spec/spec.ts';
import { watchStalls } from '../threads/stall-watch.ts';
import type { RunControl } from './control.ts';
import { connectClient } from './distant-client.ts';
import { trafficMeter } from './link-traffic.ts';
import { memberMarks } from './member-marks.ts';
import { type Nemesis, startNemesis } from './nemesis.ts';
import { markPhase } from './phase-marks.ts';
import { startSampler } from './sampler.ts';
import { throttlingOf } from './throttling.ts';
import { startUsageSampler } from './usage-sampler.ts';

export interface Observers {
  /** Receives the lines of the run's log. */
  readonly log?: ((line: string) => void) | undefined;
  /**
   * Receives the nodes' periodic statuses as JSON lines. If omitted, they are not polled. Must not
   * throw.
   */
  readonly onSamples?: ((lines: string) => void) | undefined;
  /** The same for resource usage. */
  readonly onUsage?: ((lines: string) => void) | undefined;
  /** Receives each record of the probes after the heal. Must not throw. */
  readonly onProbe?: (record: ProbeRecord) => void;
  readonly onProgress?: OnProgress | undefined;
  /** Receives the name of each phase after the last client operation. */
  readonly onPhase?: (phase: string) => void;
}

/** A test in progress. */
export interface Performance extends Observers {
  /** An amendment replaces it, so read its `planFields` only when they are needed. */
  readonly spec: TestSpec;
  readonly workload: Workload<unknown>;
  readonly stage: Stage;
  readonly recorder: Recorder;
  /** If its signal is aborted, the test ends early; the history until then is sound. */
  readonly control: RunControl;
  readonly sentinel?: Sentinel | undefined;
}

export type OnProgress = (
  progress: Progress,
  /** In words, such as `kill n2`. */
  activeFaults: readonly string[],
  leader: string | undefined,
) => void;

export interface Performed {
  /** One per entry of the schedule, and one per retry. */
  readonly faults: readonly FaultRecord[];
  readonly ended: Interpreted['ended'];
  readonly probes: readonly ProbeRecord[];
}

/**
 * Runs the clients and the nemesis side by side, then checks liveness. All faults are healed when
 * it settles.
 */
export async function perform(run: Performance): Promise<Performed> {
  const { stage, recorder, control } = run;
  const { usage, sampler, throttling } = startMeters(run);
  const beforeFaults = stage.system.loggedProgress?.();
  const nemesis = startNemesis(run);
  const stopSentinel = run.sentinel?.keepWriting(stage);
  let interpreted: Interpreted;
  let probes: readonly ProbeRecord[] = [];
  try {
    markPhase(recorder, stage.timeline.nowNs(), 'main');
    const markMembers = memberMarks(recorder, stage);
    const traffic = trafficMeter(stage, control, allNodes(run.spec));
    let core: readonly string[] = [];
    const load = openLoopOf(run.workload.generator, run, nemesis, { sampler, usage, throttling });
    const unread: UnreadKeys[] = [];
    let survival: Promise<Survival> | undefined;
    const [backoff, stall] = [new Backoff(), new CertainStall(run)];
    const generator = wholeRun(run, nemesis, load, {
      backoff,
      stall,
      onUnread: (keys) => void unread.push(keys),
      startHealing() {
        void stopSentinel?.();
        usage?.sample();
        throttling?.end();
        survival = healFaults(run, nemesis);
        return survival?.then((result) => stall.note(result));
      },
      chooseCore() {
        core = stage.chooseCore?.() ?? [];
        traffic.start();
      },
    });
    interpreted = await runClients(run, generator, {
      backoff,
      beforeEach: markMembers,
      avoided: load && nemesis.targets,
      onProgress: (progress) =>
        run.onProgress?.(progress, nemesis.active().concat(load?.status ?? []), sampler?.leader()),
    });
    // Refreshes the members: a membership change may have committed after the last client request.
    await stage.system.world.leaders().catch(() => []);
    markMembers();
    if (!control.signal.aborted) {
      markPhase(recorder, stage.timeline.nowNs(), 'end');
      probes = await probeRecovery(run, core, traffic, { unread, beforeFaults, survival, stall });
      const value = stage.system.replicaEvidence && (await stage.system.replicaEvidence());
      if (value !== undefined) control.remark({ f: replicasRemark, value });
    }
  } finally {
    throttling?.end();
    run.onPhase?.('healing');
    nemesis.healNow();
    await nemesis.over;
    if (stopSentinel) await stopSentinel();
    await sampler?.stop();
    if (usage) await usage.flushed();
  }
  recordServedWhileDown(run);
  return { faults: await nemesis.over, ended: interpreted.ended, probes };
}

function startMeters(run: Performance) {
  const { stage, onSamples } = run;
  const usage = run.onUsage && startUsageSampler(stage, run.onUsage);
  const sampler =
    onSamples &&
    startSampler(stage.system, stage.clock, onSamples, stage.sampleEveryMs, usage?.tick);
  return { usage, sampler, throttling: throttlingOf(run, usage) };
}

function runClients(
  run: Performance,
  generator: Generator,
  hooks: {
    readonly backoff: Backoff;
    readonly beforeEach: () => void;
    /** Clients that wait for a faulty node would use up the pool of an open loop. */
    readonly avoided: (() => readonly string[]) | undefined;
    readonly onProgress: (progress: Progress) => void;
  },
): Promise<Interpreted> {
  const { spec, stage, workload, recorder, control } = run;
  const pollStalls = watchStalls(run);
  return interpret({
    generator,
    concurrency: spec.clients,
    random: streamIn(spec)(spec.seed, 'workload'),
    timeline: stage.timeline,
    recorder,
    open(_process, thread) {
      const node = nodeOf(run, thread, hooks.avoided?.());
      const connection = reconnecting(
        () => connectClient(spec, stage, thread, node),
        spec.operationsPerConnection,
      );
      return processClient(workload, connection, () => timeoutOf(run, thread, hooks.backoff));
    },
    node: (_process, thread) => {
      hooks.beforeEach();
      pollStalls?.();
      return nodeOf(run, thread, hooks.avoided?.());
    },
    preparesClients: stage.system.startClients !== undefined,
    onWake: stage.amendments?.onDue,
    signal: control.signal,
    graceMs: spec.opTimeoutMs + 500,
    ...(run.onProgress && { onProgress: hooks.onProgress }),
    onLog: (message) => run.log?.(message),
  });
}

/** A long timeout does not delay the end of the workload. */
function timeoutOf({ spec, stage }: Performance, thread: number, backoff: Backoff): number {
  const { longOpTimeoutMs, time } = spec;
  const nowNs = stage.timeline.nowNs();
  const opTimeoutMs = Math.max(spec.opTimeoutMs, Math.floor(backoff.intervalNs(nowNs) / 1e6));
  if (longOpTimeoutMs === undefined || thread % 2 === 0) return opTimeoutMs;
  const leftMs = time * 1000 - nowNs / 1e6;
  return Math.max(opTimeoutMs, Math.min(longOpTimeoutMs, Math.ceil(leftMs)));
}

/** The clients of an avoided server are spread over the others, or the nearest of them. */
function nodeOf({ spec, stage }: Performance, thread: number, avoided?: readonly string[]): string {
  const { servers } = rolesOf(spec, stage.system.world.nodes);
  const home = nodeOfClient(spec, servers, thread);
  if (!avoided?.includes(home)) return home;
  const others = servers.filter((node) => !avoided.includes(node));
  if (spec.regions?.clients && others.length > 0) return nodeOfClient(spec, others, thread);
  return others[Math.floor(thread / servers.length) % others.length] ?? home;
}

interface PhaseHooks {
  readonly backoff: Backoff;
  readonly stall: CertainStall;
  /** The final phase waits for the result. */
  readonly startHealing: () => Promise<unknown> | undefined;
  readonly chooseCore: () => void;
  readonly onUnread: (keys: UnreadKeys) => void;
}

/**
 * The generator of the whole run: the workload under faults, healing, a rest if the workload asks
 * for one, and the final operations.
 */
function wholeRun(
  run: Performance,
  nemesis: Nemesis,
  load: SteppedLoad | undefined,
  { startHealing, chooseCore, stall, ...finalHooks }: PhaseHooks,
): Generator {
  const { workload, recorder, stage } = run;
  const { timeline } = stage;
  const heal = (): Generator => {
    markPhase(recorder, timeline.nowNs(), 'heal');
    const healing = startHealing();
    let isOver = healing === undefined;
    // The final check reports its error.
    void healing?.catch(() => undefined).then(() => (isOver = true));
    return gate(() => isOver && nemesis.isHealed());
  };
  const rest = (): Generator => pause(timeline.nowNs() + (workload.restMs ?? 0) * 1e6);
  const choose = stage.chooseCore ? [lazily(() => once(timeline, chooseCore))] : [];
  const final = lazily(() => stall.limit(finalOperations(run, load?.used, finalHooks)));
  const planned = load ? timeLimit(run.spec.time * 1000, load) : mainPhase(run, nemesis);
  const { healEarly } = stage;
  const main = healEarly ? unless(() => healEarly.aborted, planned) : planned;
  return phases(main, lazily(heal), lazily(rest), ...choose, final);
}

function mainPhase(run: Performance, nemesis: Nemesis): Generator {
  const { spec, workload, stage } = run;
  const paced =
    spec.closedLoop === true
      ? workload.generator
      : stagger((1000 * dutyCycle(spec.bursts)) / spec.rate, workload.generator);
  const operations =
    spec.operations === undefined
      ? inBursts(spec.bursts, paced)
      : amendableScript(() => run.spec.operations ?? [], workload.rebinding?.());
  const whole = amendableTimeLimit(
    () => run.spec.time * 1000,
    clients(operations),
    nemesis.isOwing,
  );
  const isPadded = stage.outlastsScript === true && spec.operations !== undefined;
  const padding = lazily(() => pause(run.spec.time * 1e9));
  const timed = isPadded ? phases(whole, padding) : whole;
  return spec.inTurn === true ? unless(nemesis.isOver, timed) : timed;
}

/**
 * Every client retries until it is served again; then the workload's final reads cover every key.
 * `pool`: the clients that an open loop used.
 */
function finalOperations(
  run: Performance,
  pool: ClientPool | undefined,
  { onUnread, backoff }: Pick<PhaseHooks, 'onUnread' | 'backoff'>,
): Generator {
  const { spec, workload, recorder, stage } = run;
  const { timeline } = stage;
  const history = recorder.operations;
  markPhase(recorder, timeline.nowNs(), 'final');
  const finalFrom = history.length;
  // A client may have to replace its process for every node before it is served.
  const startupMs = (spec.nodes + 1) * (stage.system.clientStartupMs?.() ?? 0);
  const patienceNs = (spec.recoveryTimeoutMs + startupMs) * 1e6;
  // A strict stage excuses no backlog.
  if (!stage.isStrict) backoff.start(timeline.nowNs(), patienceNs);
  const isLost = (thread: number, isServed: boolean): boolean =>
    stage.isLost?.(nodeOf(run, thread), isServed) === true;
  const { finalReads: reads } = workload;
  const isShort = spec.sim?.shortFinalPhase === true;
  const all = workload.finalOperations?.(history) ?? [];
  const operations =
    isShort && reads && !workload.finalFollowUp ? unswept(all, reads, history) : all;
  // The same reads by hundreds of clients would overload a slow system.
  const isOnePerServer = pool && reads && !workload.finalFollowUp && operations.every(isReadOnly);
  const isEventual = isOnlyEventual(spec.consistencyModels);
  const isBrief = stage.isBrief === true && !isEventual && !workload.finalFollowUp;
  const servers = isBrief ? stage.system.world.nodes.length : spec.nodes;
  const recovery = finalPhase(
    isOnePerServer || isBrief ? Math.min(spec.clients, servers) : spec.clients,
    workload.probe,
    operations,
    timeline.nowNs() + patienceNs,
    isLost,
    workload.finalFollowUp?.(history),
    backoff,
  );
  if (reads === undefined) return recovery;
  const sweep = (): Generator => {
    backoff.liftDeadline();
    return sweepKeys(
      {
        reads,
        history,
        finalFrom,
        nodeOf: (thread) => nodeOf(run, isBrief ? 0 : thread),
        isLost: (thread) => isLost(thread, true),
        patienceNs,
        skipsRedirecting: isShort && !isBrief,
        needsOwnReads: isEventual && !readsOnlyFromLeader(history),
        onUnread,
        mark: (phase) => markPhase(recorder, timeline.nowNs(), phase),
      },
      timeline.nowNs(),
    );
  };
  return phases(recovery, pool ? onPool(pool, lazily(sweep)) : lazily(sweep));
}

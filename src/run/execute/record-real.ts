/** Runs a test on real processes into a run folder. */

import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { growthFile } from '#checkers/assertions';
import { clock } from '#nemesis/clock';
import { damage, disk, powerLoss, shippedKinds } from '#nemesis/index';
import { sparesSetUp } from '#nemesis/power-loss';
import { wallClock } from '#nemesis/schedule/clock';
import { BadInput, HarnessFailure, Untestable } from '#packages/core/errors';
import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import { warn } from '#packages/core/invocation';
import { unsupportedUseMark } from '#packages/core/log-marks';
import { Throttle } from '../../cluster/throttle/throttle.ts';
import { harnessUsage } from '../../cluster/usage/harness.ts';
import {
  type RunningSystem,
  type StartContext,
  type SystemKind,
  systems,
} from '../../systems/index.ts';
import { silentNodesOf } from '../analyze/silent-nodes.ts';
import { watchLag } from '../analyze/starvation.ts';
import { remarkUnexplained } from '../analyze/unexplained-response.ts';
import { type Circumstances, writeTest } from '../folder/folder.ts';
import { nativeWorkloadOf } from '../folder/recorded.ts';
import { watchDirectories } from '../folder/removed-directories.ts';
import { runFiles } from '../folder/run-files.ts';
import { RealTimeline } from '../interpreter/real-timeline.ts';
import { programDigestField } from '../program-files/digest.ts';
import { nodesOf } from '../spec/build-spec.ts';
import { revealed } from '../spec/credentials.ts';
import { known } from '../spec/known.ts';
import {
  bypassesProxies,
  leavesHalfOpen,
  mayShapeLinks,
  mayTouchLinks,
  warnOfMildPowerLoss,
} from '../spec/network-of.ts';
import { rolesOf } from '../spec/roles.ts';
import { allNodes, spareNames } from '../spec/spares.ts';
import type { TestSpec } from '../spec/spec.ts';
import { emptyDirectories } from '../storage/empty-directories.ts';
import { RealDumps } from '../threads/real.ts';
import { followTraces } from '../triggers/file-events.ts';
import { canObserve, refuseUnobservable } from '../triggers/observable.ts';
import { PointObserver } from '../triggers/observer.ts';
import { observePoints, realEvents, watchesDisks } from '../triggers/real-events.ts';
import { violationStop, violationWatch } from '../violation-watch.ts';
import { watchAssertions } from './assertion-times.ts';
import { clientUse } from './client-use.ts';
import { RunControl } from './control.ts';
import { type Environment, execute } from './execute.ts';
import { clusterInWords, progressOn, type RunInFolder } from './run-in-folder.ts';
import { failToStart } from './start-failure.ts';

/** Starts the cluster, executes the test, and stops the cluster, whatever happens. */
export async function recordReal(run: RunInFolder): Promise<void> {
  const { spec, folder, status } = run;
  refuseUnobservable(spec, run.hosts !== undefined);
  const kind = known(systems, 'system', spec.system);
  warnOfMildPowerLoss(spec, kind);
  const verb = kind.running?.(spec.systemOptions) === undefined ? 'starting' : 'connecting to';
  status.phase(`${verb} ${clusterInWords(spec)}`);
  const control = new RunControl(run.signal);
  const appendTo = appender(folder, control);
  const log = (line: string): void =>
    appendTo(runFiles.log)(`${new Date().toISOString()} ${line}\n`);
  let isUp = false;
  const listeners = listenersOf(kind, control, log, () => isUp);
  const { nodeCpu } = spec;
  await using throttle =
    typeof nodeCpu === 'number'
      ? await Throttle.start(nodeCpu, listeners.onHarnessFailure)
      : undefined;
  await using dumps = new RealDumps(folder);
  const starting = kind.start({
    ...contextOf(run),
    ...listeners,
    onNodeReady(node, running) {
      dumps.processes.set(node, running);
      throttle?.add(node, running);
    },
    signal: control.signal,
  });
  await using system = await starting.catch(failToStart);
  isUp = true;
  if (system.client !== undefined) control.throwIfFailed();
  const recordRemoved = await watchDirectories(folder, system.world.nodes);
  const points = run.onSightings && new PointObserver(spec);
  const environment = environmentOf(kind, system, folder, control, { points, throttle, dumps });
  const executed = await execute(spec, environment, {
    log,
    onSamples: appendTo(runFiles.samples),
    onUsage: appendTo(runFiles.usage),
    onProbe: (record) => appendTo(runFiles.probes)(`${JSON.stringify(record)}\n`),
    onProgress: progressOn(run),
    onPhase: (phase) => status.phase(phase),
  });
  if (points) run.onSightings?.(points.sightings(executed.faults));
  await recordRemoved();
  status.phase(system.external ? 'disconnecting' : 'stopping the nodes');
}

const appender = (folder: string, control: RunControl) => (file: string) => (lines: string) =>
  control.guard(() => appendFileSync(join(folder, file), lines));

/** What the cluster's callbacks mean before, during and after the history. */
function listenersOf(
  kind: SystemKind,
  control: RunControl,
  log: (line: string) => void,
  isUp: () => boolean,
) {
  const remarkError = (error: string): void => {
    if (!control.signal.aborted) control.remark({ f: 'driver-error', error });
  };
  return {
    onNodeExit(node, error, fault, signal, lines) {
      const value = signal ? { signal } : lines;
      // An exit during the start makes the start fail, or is retried there.
      if (isUp())
        control.remark({
          f: `node-${fault ?? 'exit'}`,
          node,
          error,
          ...(value && { value }),
        });
      if (control.phase !== 'recording') log(`${node} ended: ${error}`);
      if (!kind.endsWithNode || fault !== undefined) return;
      const Failure = error.includes(unsupportedUseMark) ? Untestable : BadInput;
      if (control.phase === 'recording') control.stop('a node exited');
      else control.fail(new Failure(`node ${node} ended: ${error}`));
    },
    onDriverError(error) {
      if (control.phase === 'before') return control.fail(new BadInput(error));
      // Drivers also throw when the cluster is stopped under them.
      if (control.phase === 'after') return log(error);
      remarkError(error);
      control.stop('a driver failed');
    },
    onSuspectResponse: (what) => remarkUnexplained(control, what),
    onBadInput(error) {
      remarkError(error.message);
      control.fail(error);
    },
    onHarnessFailure: (reason) => control.fail(new HarnessFailure(reason)),
  } satisfies Partial<StartContext<unknown>>;
}

interface Instruments {
  readonly points: PointObserver | undefined;
  readonly throttle: Throttle | undefined;
  readonly dumps: RealDumps;
}

function environmentOf(
  kind: SystemKind,
  system: RunningSystem,
  folder: string,
  control: RunControl,
  { points, throttle, dumps }: Instruments,
): Environment {
  const clients = clientUse(system);
  const opened = new DisposableStack();
  let circumstances: Circumstances | undefined;
  return {
    system,
    control,
    historyFile: join(folder, runFiles.history),
    watch: clients.watch,
    async open({ spec, history }) {
      if (sparesSetUp(spec.schedule)) await system.world.disks.settle?.();
      // Hashing a server must not delay the test once its clock runs.
      const digest = programDigestField(spec);
      const timeline = opened.use(new RealTimeline());
      const nowNs = (): number => timeline.nowNs();
      circumstances = { ...circumstancesOf(spec, system, timeline), ...digest };
      writeTest(folder, { spec, circumstances });
      opened.adopt(watchLag(nowNs), (stop) => {
        circumstances &&= { ...circumstances, ...stop() };
      });
      // Built-in nodes have invariants instead of assertions.
      if (kind.protocol === undefined) {
        opened.defer(watchAssertions(folder, nowNs, appender(folder, control)(growthFile)));
      }
      // Checking events as they occur would slow down the clients of a measurement.
      if (kind.protocol === undefined && !spec.closedLoop && !spec.openLoop)
        opened.defer(stopAtViolation(spec, folder, control));
      const pollsLeaders = kind.events?.(spec.systemOptions).pollsLeaders;
      const { world } = system;
      const watchEvents = realEvents(world, allNodes(spec), folder, control.guard, pollsLeaders);
      if (points) opened.use(observePoints(points, world, watchEvents, nowNs));
      return {
        system,
        timeline,
        clock: wallClock(nowNs),
        environment: 'real',
        harnessUsage,
        throttle,
        liveness: { chooseCore: () => notEnded(history, world.nodes) },
        watchEvents,
        dumpThreads: kind.protocol === undefined ? dumps.dump : undefined,
      };
    },
    async close(spec, history) {
      opened.dispose();
      if (circumstances === undefined) return;
      const empty = await emptyDirectories(kind, folder, system.world.nodes, history);
      const known = {
        ...circumstances,
        ...empty,
        ...(await silentNodesOf(system)),
        ...clients.used(),
      };
      control.guard(() => writeTest(folder, { spec, circumstances: known }));
    },
  };
}

/** Returns a function that ends the watch. */
function stopAtViolation(spec: TestSpec, folder: string, control: RunControl): () => void {
  const isViolated = violationWatch(spec);
  return followTraces(folder, control.guard, (event) => {
    if (isViolated(event)) control.stop(violationStop);
  });
}

function circumstancesOf(spec: TestSpec, system: RunningSystem, timeline: RealTimeline) {
  const originNs = Number(process.hrtime.bigint()) - timeline.nowNs();
  const { proxy, version } = system;
  const { groups } = rolesOf(spec);
  return { startedAt: new Date().toISOString(), originNs, proxy, version, groups };
}

function contextOf({ spec, folder, ports, toxiproxy = 'auto', hosts, onSightings }: RunInFolder) {
  // Only the fault-injecting file system sees disk calls, and it would slow a closed loop down.
  const observesDisks = onSightings !== undefined && !spec.closedLoop && canObserve('disk', spec);
  const workload = nativeWorkloadOf(spec);
  const spares = spareNames(spec);
  return {
    nodes: nodesOf(spec),
    ...(spares === undefined ? {} : { spares }),
    folder,
    seed: spec.seed,
    options: revealed(spec),
    env: spec.env,
    trace: spec.trace,
    ...(ports === undefined ? {} : { ports }),
    toxiproxy,
    ...(hosts === undefined ? {} : { hosts }),
    ...(workload === undefined ? {} : { workload }),
    onWarning: warn,
    diskProfile: spec.diskProfile,
    faultyDisks: mayInclude(spec, diskKinds) || watchesDisks(spec) || observesDisks,
    faultyClocks: mayInclude(spec, [clock.kind]),
    faultyLinks: mayTouchLinks(spec),
    network: spec.network,
    bypassProxies: bypassesProxies(spec),
    regions: spec.regions,
    // Hundreds of clients that reconnect after a stall would keep a throttled node overloaded.
    ...(spec.nodeCpu && spec.openLoop?.kind === 'search' && { attemptTimeoutMs: spec.opTimeoutMs }),
    halfOpen: leavesHalfOpen(spec),
    shapedLinks: mayShapeLinks(spec),
  };
}

/** A node that a disk error stopped counts as running: it restarts when the fault is healed. */
function notEnded(history: History, nodes: readonly string[]): readonly string[] {
  const remarks = remarksIn(history).filter(({ f }) => f === 'node-exit' || f === 'node-lost');
  return nodes.filter((node) => !remarks.some((remark) => remark.node === node));
}

const diskKinds: readonly string[] = [disk.kind, powerLoss.kind, damage.kind];

/** A custom fault may do anything. */
const mayInclude = ({ schedule }: TestSpec, kinds: readonly string[]): boolean =>
  schedule.some(({ fault: { kind } }) => kinds.includes(kind) || !shippedKinds.includes(kind));

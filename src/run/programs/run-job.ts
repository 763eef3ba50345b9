/**
 * One test of a user's program, inside a simulation worker: the usual interpreter, workload and
 * schedule, in virtual time.
 */

import { judgeAssertions, linesSince } from '#checkers/assertions';
import { perCommand } from '#packages/core/command-scope';
import { BadInput, SeedFailure } from '#packages/core/errors';
import type { History } from '#packages/core/history/operation';
import { plainLines } from '#reports/kit/text';
import { describeWithStack } from '../../adapter/mistakes.ts';
import { programsCpuMs } from '../../sim/runtime/checkpoint/usage.ts';
import type { RunSimulation } from '../../sim/runtime/install.ts';
import { outside } from '../../sim/runtime/kernel/running.ts';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import { prepareProcess } from '../../sim/runtime/launch.ts';
import { MessageCapture } from '../../sim/runtime/net/capture.ts';
import type { SimLog } from '../../sim/runtime/node-log.ts';
import type { SimulatedSystem } from '../../system-kind/simulated-system.ts';
import { systems } from '../../systems/index.ts';
import type { Executed } from '../execute/execute.ts';
import { trafficRemark } from '../execute/meters/link-traffic.ts';
import { limitMsOf } from '../execute/program-run.ts';
import { runLoopInRuntime } from '../loop/run-loop.ts';
import { unsupportedRemark } from '../rules/unsupported-calls.ts';
import { fittedTest, supportedBy } from '../spec/abilities.ts';
import { loadParts } from '../spec/parts.ts';
import { rolesOf } from '../spec/roles.ts';
import { registerSystemFile } from '../spec/system-files.ts';
import { valueTypesOf } from '../spec/value-types.ts';
import { offerIn } from '../triggers/offer.ts';
import { startOptionsOf } from './branching/prefix.ts';
import { LatestEvents } from './event-log.ts';
import { hostInputsOf } from './host-inputs.ts';
import type { ProgramJob, ProgramRun } from './jobs.ts';
import { loadMessageWatch } from './message-watch.ts';
import { type JobHost, ProgramTest, type StartSystem } from './program-test.ts';
import { eventSummary } from './protocol-events.ts';
import { keepLogs } from './start-progress.ts';
import { UnsupportedCalls } from './unsupported-calls.ts';
import { readLogs, writeWorkerFiles } from './worker-files.ts';

function failSeed(error: unknown): never {
  throw error instanceof BadInput ? new SeedFailure(error.message, { cause: error }) : error;
}

const noted = perCommand(() => new Set<string>());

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
    if (!(files || isTrial) || noted().has(text)) return;
    noted().add(text);
    print(`note: ${plainLines(text)}\n`);
  });
  const { readsMessages } = offerIn({ ...spec, world: 'sim' }) ?? {};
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
  // The hash omits error texts, which may contain paths, and remarks that only summarize the run.
  hash.json(
    history
      .filter(({ f }) => f !== trafficRemark && f !== unsupportedRemark)
      .map(({ time, type, f, value, process }) => [time, type, f, process === 'nemesis' || value]),
  );
  return {
    originNs: test.originNs,
    startSteps: test.startSteps ?? 0,
    endNs: test.endNs,
    ...(test.shortened && { shortened: test.shortened }),
    traceHash: hash.digest(),
    counters: {
      delivered: traffic.messages,
      lost: 0,
      duplicated: 0,
      ...traffic,
      fsyncs,
      events: timeline.events,
    },
    isNative: system.nodes.some(({ machine }) => simulation.nativeMachines.has(machine)),
    ...(system.build && { build: system.build }),
    ...(system.version && { version: system.version }),
    lineDelays: simulation.lineDelays + (system.stalls?.() ?? 0),
    ends: test.ends,
    ...eventSummary(system, history, test.originNs),
    removed: test.removed,
    assertions: linesSince(simulation.assertions, test.originNs),
    down: system.nodes
      .filter(({ isDown, machine }) => isDown && machine.starts > 0)
      .map(({ id }) => id),
  };
}

const logsOf = <T>(system: SimulatedSystem, read: (log: SimLog) => T) =>
  readLogs(
    system,
    system.nodes.filter(({ machine }) => machine.starts > 0).map(({ id, log }) => [id, log]),
    read,
  );

async function supportedWorkloads({ spec, values }: ProgramJob, system: SimulatedSystem) {
  const kind = systems.get(spec.system);
  if (kind === undefined) return {};
  const types =
    values === 'tried'
      ? await valueTypesOf(system, rolesOf(spec).servers, kind.nativeWorkloads)
      : ({ keyValue: 'integers', native: [] } as const);
  return { supported: supportedBy(kind, system, types) };
}

const simulationOptionsOf = ({ spec, spool }: ProgramJob) => ({
  spool,
  seed: spec.startSeed ?? spec.seed,
  environment: startOptionsOf(spec),
  halfOpen: spec.halfOpen,
  diskProfile: spec.diskProfile,
  limitMs: limitMsOf(spec),
});

const pointsIn = (test: ProgramTest, { faults, history }: Executed) =>
  test.points && {
    sightings: test.points.sightings(faults),
    occurrences: test.points.occurrences(faults),
    suspicions: test.suspicionsIn(history),
  };

const notExecuted = { history: [], faults: [], probes: [], ended: 'exhausted' } as const;

/**
 * Runs one job inside a simulation worker. If that fails, the nodes' logs are kept in the job's
 * folder.
 */
export async function runJob(job: ProgramJob, host: JobHost): Promise<ProgramRun> {
  if (job.spec.sim?.stepLoop && !job.isTrial) {
    await loadParts(job.spec, registerSystemFile);
    return runLoopInRuntime(job, host);
  }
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
  const logged = new LatestEvents(job.spool);
  const options = { ...simulationOptionsOf(job), onEvent: job.logsEvents ? logged.add : undefined };
  const { run, test, system, simulation } = await host.runSimulation(
    options,
    async (simulation) => {
      if ((job.files || job.captures) && !job.spec.openLoop)
        simulation.network.capture = new MessageCapture(job.spool !== undefined);
      const test = new ProgramTest(job, host, simulation, calls);
      const system = await test.start(startSystem).catch(failSeed);
      const cost = job.isTrial && { startCpuMs: outside(programsCpuMs) };
      const executed: Executed = job.isTrial
        ? { ...notExecuted, spec: fittedTest(job.spec, system) }
        : await test.execute(system);
      const supported = job.values && (await supportedWorkloads(job, system));
      await system[Symbol.asyncDispose]();
      return {
        test,
        system,
        simulation,
        run: {
          ...executed,
          ...supported,
          ...cost,
          ...summary(simulation, system, test, executed.history),
        },
      };
    },
  );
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
  const inputs = hostInputsOf(simulation);
  const { assertions, ...rest } = run;
  return {
    ...rest,
    ...(assertions.length > 0 && { assertions: judgeAssertions(assertions, run.history) }),
    ...logged.result(test.originNs),
    captured: simulation.network.capture,
    logs: logsOf(system, (log) => log.text()),
    logTimesMs: logsOf(system, (log) => log.lineTimesMs(test.originNs)),
    ...(inputs && { host: inputs }),
    ...(test.lines && { source: test.lines.result() }),
    ...pointsIn(test, run),
  };
}

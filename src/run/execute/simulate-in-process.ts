/** `simulate` for systems that run in the caller's thread. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { BadInput, HarnessFailure } from '#packages/core/errors';
import { TrafficTally } from '#packages/core/metrics/traffic';
import { lineOf } from '../../sim/protocol-event.ts';
import { simulatorEventsFile } from '../../system-kind/protocol.ts';
import type { InProcessCluster, InProcessSimulator } from '../../system-kind/simulator.ts';
import { runFiles } from '../folder/run-files.ts';
import { trafficWitness, writeTraffic } from '../folder/traffic-file.ts';
import { BufferedFiles } from '../folder/write-files.ts';
import { coreOf, settle, type Unsettled } from '../recovery/progress.ts';
import { nodesOf } from '../spec/build-spec.ts';
import { rolesOf } from '../spec/roles.ts';
import { spareNames } from '../spec/spares.ts';
import type { TestSpec } from '../spec/spec.ts';
import { RunControl } from './control.ts';
import { execute } from './execute.ts';
import type { SimulateOptions } from './simulate.ts';
import type { SimulatedRun } from './simulated-run.ts';

/**
 * Virtual time for healing, pending operations and the liveness checks, besides the recovery
 * timeout.
 */
const overheadMs = 3_600_000;

/** Bounds the wait for a cluster that makes progress but never converges. */
const settleMsMax = 300_000;

const never = new AbortController().signal;

/** Simulates a test of a built-in algorithm in this process, without checking it. */
export async function simulateInProcess(
  simulator: InProcessSimulator,
  spec: TestSpec,
  given: SimulateOptions,
): Promise<SimulatedRun> {
  const files = new BufferedFiles();
  const traffic = new TrafficTally();
  const options = {
    ...given,
    ...(given.files && writingTo(given.files.folder, files, traffic, spec)),
  };
  const { log, onSamples, onProgress } = options;
  const usageFile = given.files && join(given.files.folder, runFiles.usage);
  const onUsage = usageFile ? (lines: string) => files.append(usageFile, lines) : undefined;
  const control = new RunControl(options.signal);
  const cluster = simulator.create(
    {
      spec,
      nodes: nodesOf(spec),
      spares: spareNames(spec),
      rolesOf: (members) => rolesOf(spec, members),
      control,
    },
    {
      ...options,
      onEnd(end) {
        options.onEnd?.(end);
        log?.(`${end.node} ended: ${end.error}`);
      },
    },
  );
  const { timeline, stage } = cluster;
  const environment = { system: stage.system, control, open: () => stage };
  const limitMs = spec.time * 1000 + spec.recoveryTimeoutMs + overheadMs;
  const { history, faults, probes, ended } = await timeline
    .until(execute(spec, environment, { log, onSamples, onUsage, onProgress }), limitMs * 1e6)
    .catch(failure);
  const { settleMs, idleMs }: SimulateOptions = ended === 'aborted' ? {} : options;
  const { behind, owing } = await converge(cluster, spec, settleMs);
  const run = {
    history,
    faults,
    probes,
    ended,
    endNs: timeline.nowNs(),
    ...cluster.summary(history),
  };
  const idle = idleMs === undefined ? {} : { idle: await leaveIdle(cluster, idleMs) };
  files.close();
  if (given.files) writeTraffic(given.files.folder, traffic);
  return { ...run, behind, owing, ...idle, down: cluster.down() };
}

/** The observers that fill a run folder. */
function writingTo(
  folder: string,
  files: BufferedFiles,
  traffic: TrafficTally,
  spec: TestSpec,
): SimulateOptions {
  const folderOf = (node: string): string => join(folder, 'nodes', node);
  for (const node of nodesOf(spec)) mkdirSync(folderOf(node), { recursive: true });
  const observe: SimulateOptions['observe'] = (event) => {
    // The first event of a node that joins.
    if (event.seq === 1) mkdirSync(folderOf(event.node), { recursive: true });
    files.append(join(folderOf(event.node), 'trace.jsonl'), `${lineOf(event)}\n`);
  };
  // A scripted test, such as a repro, is small enough to keep every message.
  const kept = new Set([
    'crash',
    'started',
    ...(spec.operations ? ['sent', 'delivered', 'lost'] : []),
  ]);
  const count = trafficWitness(traffic);
  const witness: SimulateOptions['witness'] = (event) => {
    count(event);
    if (!kept.has(event.kind)) return;
    const { timeNs, ...rest } = event;
    files.append(join(folder, simulatorEventsFile), `${JSON.stringify({ timeNs, ...rest })}\n`);
  };
  return {
    ...(spec.trace && { observe, witness }),
    log: (line) => files.append(join(folder, runFiles.log), `${line}\n`),
    onSamples: (lines) => files.append(join(folder, runFiles.samples), lines),
  };
}

async function converge(
  cluster: InProcessCluster,
  spec: TestSpec,
  stallMs: number | undefined,
): Promise<Unsettled> {
  if (stallMs === undefined) return { behind: [], owing: [] };
  const { stage, timeline } = cluster;
  const { servers } = rolesOf(spec, stage.system.world.nodes);
  const running = servers.filter((node) => !cluster.down().includes(node));
  return timeline.until(settle(coreOf(stage, running, never), { stallMs, totalMs: settleMsMax }));
}

async function leaveIdle({ timeline }: InProcessCluster, idleMs: number) {
  const fromNs = timeline.nowNs();
  const untilNs = fromNs + idleMs * 1e6;
  await timeline.until(timeline.sleepUntil(untilNs, never));
  return { fromNs, untilNs };
}

function failure(error: unknown): never {
  if (error instanceof BadInput || error instanceof HarnessFailure) throw error;
  throw new HarnessFailure(`the simulation failed: ${String(error)}`, { cause: error });
}

/** Reads a run folder: the test, its history, and the metrics that follow from them. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import type { NodeLog } from '#checkers/checker';
import { BadInput } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import { paceOfStagger } from '#packages/core/generator/index';
import { forEachLine, readHistory, validateHistory } from '#packages/core/history/index';
import type { History, Operation } from '#packages/core/history/operation';
import { quorumLosses } from '#packages/core/metrics/connectivity';
import type { EpisodeEvidence, TimedCounters } from '#packages/core/metrics/episodes';
import { faultWindowsOf, healedSpans, playedFaultsOf } from '#packages/core/metrics/fault-windows';
import { campaignsOf } from '#packages/core/metrics/leaderships';
import { type Measured, measure } from '#packages/core/metrics/measure';
import { readMilestones } from '#packages/core/metrics/milestone-file';
import { nodeCpuIn } from '#packages/core/metrics/node-cpu';
import { readRoleEvents } from '#packages/core/metrics/trace-file';
import { trafficOfSamples } from '#packages/core/metrics/traffic';
import { withEncoding } from '#workloads/encoding';
import { shippedWorkloads, type Workload } from '#workloads/index';
import { type NativeWorkload, nativeWorkload } from '#workloads/native';
import { systems } from '../../systems/index.ts';
import { membersAt } from '../execute/member-marks.ts';
import { phaseStartNs } from '../execute/phase-marks.ts';
import { threadCount } from '../load/spare-clients.ts';
import { type ProbeRecord, probeSchema } from '../rules/probes.ts';
import { nodesOf } from '../spec/build-spec.ts';
import { workloadsOf } from '../spec/known.ts';
import { nodesOfClients, regionOfClient } from '../spec/placement.ts';
import { rolesOf } from '../spec/roles.ts';
import { nodesIn } from '../spec/spares.ts';
import { parseSpec } from '../spec/spec.ts';
import { worldKindOf } from '../spec/worlds.ts';
import { parseJson, validated } from './document.ts';
import { type RecordedTest, readTest } from './folder.ts';
import { migrateHistory } from './migrate/history.ts';
import { migratedProbe } from './migrate/probes.ts';
import { unstampedLogs } from './node-logs.ts';
import { runFiles } from './run-files.ts';
import { trafficSchema } from './traffic-file.ts';
import { usageSchema } from './usage-file.ts';

const storedProbe = z.preprocess(migratedProbe, probeSchema);

/** What a run folder holds. */
export interface Recorded extends RecordedTest {
  readonly folder: string;
  readonly history: History;
  /** Empty if the folder has no `probes.jsonl`. */
  readonly probes?: readonly ProbeRecord[];
  /** If omitted, the files in the folder are what the nodes printed. */
  readonly logs?: ReadonlyMap<string, NodeLog>;
  /** Such as a torn last line, if the harness was killed during a write. */
  readonly warnings: readonly string[];
}

/**
 * Reads the test, history and probes of a run folder. Rejects with BadInput when the folder is not
 * a run folder or nothing was recorded in it.
 */
export async function readRecorded(folder: string): Promise<Recorded> {
  const recorded = readTest(folder);
  const file = join(folder, runFiles.history);
  if (!existsSync(file)) {
    throw new BadInput(`${file} is missing: the run ended before its first operation`);
  }
  const read = await readHistory(file, { format: 'jsonl' });
  const { history, warnings } = read;
  // A malformed history must not get a verdict.
  validateHistory(history, read);
  migrateHistory(history);
  return {
    ...recorded,
    folder,
    history,
    probes: await readLines(join(folder, runFiles.probes), storedProbe, (record) => record),
    ...(worldKindOf(recorded.spec).stampsLogs && { logs: unstampedLogs(folder) }),
    warnings: warnings.map((warning) => warning.message),
  };
}

function created(spec: RecordedTest['spec']): Workload<unknown> {
  const kind = workloadsOf(spec.system).get(spec.workload);
  if (kind === undefined)
    throw new BadInput(`the test names an unknown workload "${spec.workload}"`);
  const { workloadOptions, clients: concurrency, consistencyModels } = spec;
  const nodes = nodesOf(spec);
  const nodesWithClients = spec.regions?.clients && new Set(nodesOfClients(spec, nodes)).size;
  return kind.create(workloadOptions, {
    concurrency,
    nodes,
    nodesWithClients,
    consistencyModels,
  });
}

/** Undefined unless the system has a native client for the test's workload. */
export const nativeWorkloadOf = (spec: RecordedTest['spec']): NativeWorkload | undefined =>
  systems.get(spec.system)?.nativeWorkloads?.includes(spec.workload) === true
    ? nativeWorkload(created(spec), spec.workloadOptions)
    : undefined;

/**
 * Creates the test's workload: in its native form if the system has such a client, and with the
 * padded or odd values that the test asks for.
 */
export function workloadOf({ spec }: Pick<RecordedTest, 'spec'>): Workload<unknown> {
  const native = nativeWorkloadOf(spec);
  const workload = native ?? created(spec);
  return withEncoding(workload, {
    // A custom workload may have a `valueSize` of its own.
    workloadOptions: shippedWorkloads.has(spec.workload) ? spec.workloadOptions : {},
    // Native clients have typed keys and values.
    oddValues: spec.oddValues === true && native === undefined,
  });
}

/** The end of the main phase, or of the history if the run did not get that far. */
export const workloadEndNs = (history: History): number =>
  phaseStartNs(history, 'heal') ?? history.at(-1)?.time ?? 0;

/**
 * Whether the clients are staggered at `rate`. A closed loop, load steps, bursts, a preload and
 * scripted operations are not.
 */
export const isPaced = ({
  closedLoop,
  openLoop,
  operations,
  bursts,
  preload,
}: RecordedTest['spec']): boolean =>
  closedLoop !== true && (openLoop ?? operations ?? bursts ?? preload) === undefined;

/** The same run, to be measured with another outage threshold, if one is given. */
export const withThreshold = (recorded: Recorded, outageThresholdMs?: number): Recorded =>
  outageThresholdMs === undefined
    ? recorded
    : { ...recorded, spec: parseSpec({ ...recorded.spec, outageThresholdMs }, 'the test') };

/** The evidence for the metrics, on the clock of the history. */
async function observed(recorded: Recorded) {
  const { folder, spec, circumstances, history } = recorded;
  const { regions } = spec;
  const traced = await readRoleEvents(folder, nodesIn(recorded));
  return {
    history,
    faults: faultWindowsOf(history),
    workloadEndNs: workloadEndNs(history),
    throttledFromNs: nodeCpuIn(history)?.span.fromNs,
    isColdStart: worldKindOf(spec).isColdStart,
    outageThresholdMs: spec.outageThresholdMs,
    // Nodes stamp their traces with the machine's monotonic clock; the history counts from the
    // start of the run.
    roleEvents: traced.map((event) => ({
      ...event,
      timeNs: event.timeNs - circumstances.originNs,
    })),
    ...(regions && {
      regionOf: ({ process, node = '' }: Operation) =>
        regionOfClient(regions, spec, Number(process) % threadCount(spec), node),
    }),
    samples: await readSamples(folder),
    usage: await readLines(join(folder, runFiles.usage), usageSchema, (sample) => sample),
    ...(isPaced(spec) && { pace: paceOfStagger(1000 / spec.rate) }),
  };
}

/** The metrics of a run, from its history, its nodes' traces and the samples of their counters. */
export const measureRun = async (recorded: Recorded): Promise<Measured> =>
  measure(await observed(recorded));

/** The evidence for the metrics of each fault. */
export async function evidenceOf(recorded: Recorded): Promise<EpisodeEvidence> {
  const { roleEvents, ...evidence } = await observed(recorded);
  return {
    ...evidence,
    nodes: recorded.spec.nodes,
    isClosedLoop: recorded.spec.closedLoop === true,
    opTimeoutMs: recorded.spec.opTimeoutMs,
    leaderships: measure({ ...evidence, roleEvents }).leaderships,
    electionsNs: roleEvents
      .filter(({ ev }) => ev === 'becomeCandidate')
      .map(({ timeNs }) => timeNs)
      .sort((a, b) => a - b),
    campaignsNs: campaignsOf(roleEvents),
  };
}

/**
 * Returns `evidenceOf` a run, with the milestones that divide downtime into phases, and the traffic
 * that divides cost into causes.
 */
export async function evidenceWithCauses(recorded: Recorded): Promise<EpisodeEvidence> {
  const { folder, circumstances, history, spec } = recorded;
  const losses = quorumLosses(playedFaultsOf(history), (ns) =>
    rolesOf(spec, membersAt(history, nodesOf(spec), ns)),
  );
  const evidence = await evidenceOf(recorded);
  const traced = await readMilestones(folder, nodesIn(recorded), circumstances.originNs);
  const simulated = await readLines(join(folder, runFiles.traffic), trafficSchema, (bin) => bin);
  return {
    ...evidence,
    milestones: {
      ...traced,
      leaderships: evidence.leaderships,
      quorumLosses: losses,
      healed: healedSpans(history),
    },
    traffic: simulated.length > 0 ? simulated : trafficOfSamples(evidence.samples),
  };
}

/** Empty if there is no such file. */
async function readLines<Line, Kept>(
  file: string,
  schema: z.ZodType<Line>,
  keep: (line: Line) => Kept,
): Promise<Kept[]> {
  const samples: Kept[] = [];
  if (!existsSync(file)) return samples;
  await forEachLine(file, ({ text, number, terminated }) => {
    // A last line without a line break was torn by a kill of the harness.
    if (!terminated) return;
    // A bad line is refused: metrics from half of the samples would be silently wrong.
    const place = `${file}:${number}`;
    samples.push(keep(validated(schema, parseJson(text, place), place)));
  });
  return samples;
}

const readSamples = (folder: string): Promise<TimedCounters[]> =>
  readLines(join(folder, runFiles.samples), sampleSchema, ({ timeNs, status }) => {
    const { node, pid, counters, commitIndex, tickMs } = status;
    return { timeNs, node, pid, counters, ...withoutUndefined({ commitIndex, tickMs }) };
  });

/** The part of a `Sample` that the metrics need. */
const sampleSchema = z.looseObject({
  timeNs: z.number(),
  status: z.looseObject({
    node: z.string(),
    pid: z.number(),
    commitIndex: z.number().optional(),
    tickMs: z.number().optional(),
    counters: z.looseObject({
      messagesSent: z.number().optional(),
      bytesSent: z.number(),
      sentByType: z.record(z.string(), z.tuple([z.number(), z.number()])).optional(),
      fsyncs: z.number(),
      bytesPersisted: z.number(),
    }),
  }),
});

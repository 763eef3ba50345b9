/**
 * A comparison from its folder: rendered again, checked again, or concluded for the first time
 * after the harness was killed.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { BadInput } from '#packages/core/errors';
import { pickFields, withoutUndefined } from '#packages/core/fields';
import { stoppingReasons } from '#packages/core/metrics/sequential';
import { type Analyzed, analyze } from '../../run/analyze/analyze.ts';
import { readDocument } from '../../run/folder/document.ts';
import { readResults, readTest } from '../../run/folder/folder.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import { folderPart, subjectName } from '../../run/spec/subjects.ts';
import { loadFields } from '../hunt/subject.ts';
import { type Compared, type CompareRequest, conclude, type Run, runOf } from './comparison.ts';

export interface AgainOptions {
  /** Whether to check runs again that already have results. */
  readonly checks: boolean;
  /** The time limit of each checker, in ms; by default that of the test. */
  readonly checkTimeoutMs?: number;
  /** By default that of the comparison. */
  readonly outageThresholdMs?: number | undefined;
  /**
   * For stored runs that are compared for the first time: their labels, and how the user named
   * them.
   */
  readonly stored?: Pick<CompareRequest, 'systems' | 'runs'>;
}

/** What is read from earlier results, if there are any. */
const earlierSchema = z.looseObject({
  systems: z.array(z.string()),
  runs: z.array(z.string()).optional(),
  rounds: z.number(),
  toxiproxy: z.string().optional(),
  outageThreshold: z.object({ ms: z.number(), isSet: z.boolean().optional() }).optional(),
  harnessFailure: z.string().optional(),
  stopping: z.object({ reason: z.enum(stoppingReasons), levelShare: z.number() }).optional(),
});

/** Throws BadInput if no run of the comparison has recorded anything. */
export async function concludeAgain(folder: string, options: AgainOptions): Promise<Compared> {
  const request = {
    ...recordedRequest(folder),
    ...options.stored,
    ...withoutUndefined({ outageThresholdMs: options.outageThresholdMs }),
  };
  const earlier = readEarlier(folder);
  let harnessFailure = earlier?.harnessFailure;
  const runs: Run[] = [];
  for (const { round, part, own } of runFolders(folder)) {
    try {
      const system = request.systems.find((name) => folderPart(name) === part);
      const place = { round, system: system ?? subjectName(readTest(own).spec) };
      runs.push(await runOf(folder, place, await analyzed(own, options)));
    } catch (error) {
      if (!(error instanceof BadInput)) throw error;
      harnessFailure ??= `round ${round}: ${error.message}`;
    }
  }
  if (runs.length === 0) throw new BadInput(`${folder}: ${harnessFailure}`);
  return conclude({
    request,
    folder,
    startedAt: readTest(runs[0]?.folder ?? folder).circumstances.startedAt,
    runs,
    toxiproxy: earlier?.toxiproxy,
    stopping: earlier?.stopping,
    // Without earlier results, the harness was killed.
    interrupted:
      (earlier === undefined && options.stored === undefined) ||
      runs.length < request.systems.length * request.rounds,
    ...(harnessFailure === undefined ? {} : { harnessFailure }),
  });
}

/**
 * The fields that all runs of a comparison have from its request. The seed is that of the first
 * round.
 */
const sharedFields = [
  ...loadFields,
  'seed',
  'workload',
  'workloadFile',
  'nemesis',
  'faultFiles',
  'check',
  'minSuccesses',
  'oddValues',
  'nodes',
  'world',
  'network',
  'diskProfile',
  'regions',
  'trace',
  'checkTimeoutMs',
  'outageThresholdMs',
] as const;

/** Reconstructs the request from the first run. Throws BadInput if no run has recorded anything. */
export function recordedRequest(folder: string): CompareRequest {
  const found = runFolders(folder);
  const specs = found.map(({ own }) => readTest(own).spec);
  const [spec] = specs;
  if (spec === undefined) {
    throw new BadInput(`no run of the comparison ${folder} has got as far as its first operation`);
  }

  const earlier = readEarlier(folder);
  const systemFiles = [...new Set(specs.flatMap(({ systemFile }) => systemFile ?? []))];
  // Models that differ between the systems were declared by them, and will be again.
  const models = new Set(specs.map(({ consistencyModels }) => consistencyModels?.join()));
  return {
    ...pickFields(spec, sharedFields),
    systems: earlier?.systems ?? [...new Set(specs.map(subjectName))],
    rounds: earlier?.rounds ?? Math.max(...found.map(({ round }) => round)),
    ...(earlier?.outageThreshold?.isSet && { outageThresholdMs: earlier.outageThreshold.ms }),
    ...(earlier?.runs && { runs: earlier.runs }),
    ...(models.size === 1 && pickFields(spec, ['consistencyModels'])),
    ...(systemFiles.length > 0 && { systemFiles }),
    ...(spec.nemesis.length === 0 && spec.schedule.length > 0 && { schedule: spec.schedule }),
  } as CompareRequest;
}

interface RunFolder {
  readonly round: number;
  /** What the system is called in the folder's name. */
  readonly part: string;
  readonly own: string;
}

/** Runs that recorded something, in the order in which they were made. */
function runFolders(folder: string): readonly RunFolder[] {
  const all = readdirSync(join(folder, 'runs'), { withFileTypes: true });
  const found = all.flatMap((item) => {
    const [, digits, part = ''] = /^round-(\d+)-(.*)$/.exec(item.name) ?? [];
    const round = Number(digits);
    const parent = join(folder, 'runs', item.name);
    if (!Number.isInteger(round) || !item.isDirectory()) return [];
    const starts = readdirSync(parent).filter((start) =>
      existsSync(join(parent, start, runFiles.history)),
    );
    return starts.map((start) => ({ round, part, start, own: join(parent, start) }));
  });
  return found.toSorted((a, b) => (a.start < b.start ? -1 : 1));
}

/** The stored results of a run, or new ones if there are none or `checks` is set. */
export async function analyzed(
  own: string,
  { checks, checkTimeoutMs }: AgainOptions,
): Promise<Analyzed> {
  const results = checks ? undefined : readResults(own);
  if (results !== undefined) return { folder: own, results };
  return analyze(own, checkTimeoutMs === undefined ? {} : { checkTimeoutMs });
}

function readEarlier(folder: string): z.infer<typeof earlierSchema> | undefined {
  const file = join(folder, runFiles.results);
  if (!existsSync(file)) return undefined;
  return earlierSchema.safeParse(readDocument(file)).data;
}

/** A run in the index of a store. */

import { join } from 'node:path';
import { z } from 'zod';
import { exitCodes } from '#packages/core/errors';
import { shortPath } from '#packages/core/short-path';
import { duration, percent, shorten } from '#reports/kit/text';
import type { RowVerdict } from '#reports/store/types';
import type { Tested } from '../../batch/bugs/sighting.ts';
import { testInWords } from '../../batch/bugs/sightings-of.ts';
import { failureOf } from '../../run/folder/migrate/failure.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import { verdictOfCode } from '../entries.ts';
import type { Indexed } from '../indexed.ts';
import type { KindActions, Rendered } from '../kinds.ts';
import { startedOf } from '../start-time.ts';
import type { StoreReader } from '../store-reader.ts';

/** What is needed of `test.json`. */
const testSchema = z.object({
  system: z.string(),
  systemOptions: z.record(z.string(), z.unknown()).default({}),
  workload: z.string(),
  world: z.string().default('real'),
  time: z.number(),
  schedule: z.array(z.object({ fault: z.object({ kind: z.string() }) })).default([]),
  run: z.object({ startedAt: z.string() }).optional(),
});
type Test = z.infer<typeof testSchema>;

/** What is needed of `results.json`. */
const resultsSchema = z.object({
  exitCode: z.number(),
  reasons: z.array(z.string()).default([]),
  failure: z
    .object({
      by: z.enum(['crash', 'invariant', 'checker', 'liveness']),
      name: z.string(),
      explanation: z.string(),
      signature: z.string().optional(),
    })
    .optional(),
  failures: z.array(z.object({ signature: z.string() })).optional(),
  evidence: z.object({ headline: z.string() }).optional(),
  subject: z.string().optional(),
  checkers: z.record(z.string(), z.looseObject({})).optional(),
  availability: z.object({ fraction: z.number(), longestOutageMs: z.number() }).optional(),
});
type Results = z.infer<typeof resultsSchema>;

/** The first line, for a list. */
export const inShort = (text: string): string => shorten(text.replace(/\n[\s\S]*/, ''), 300);

/** Derives the subject's name for a result that does not record it. This loads all systems. */
export async function subjectOf(system: string, options: Test['systemOptions']): Promise<string> {
  const { subjectName } = await import('../../run/spec/subjects.ts');
  return subjectName({ system, systemOptions: options });
}

const faultsOf = ({ schedule }: Test): string[] => [
  ...new Set(schedule.map(({ fault }) => fault.kind)),
];

async function testedOf(test: Test, results: Results, page: string | undefined): Promise<Tested> {
  const { exitCode, availability } = results;
  const failure = await failureOf(results);
  const symptoms = results.failures?.map(({ signature }) => signature);
  const headline = results.evidence?.headline;
  const ofMs = test.time * 1000;
  return {
    system: results.subject ?? (await subjectOf(test.system, test.systemOptions)),
    test: testInWords(test.workload, test.world, faultsOf(test)),
    ended: exitCode === exitCodes.valid || failure !== undefined ? 1 : 0,
    passed: exitCode === exitCodes.valid ? 1 : 0,
    failures: failure === undefined ? [] : [{ ...failure, symptoms, headline, page }],
    ...(availability === undefined
      ? {}
      : { service: { ofMs, lostMs: (1 - availability.fraction) * ofMs } }),
  };
}

/** Throws BadInput for files that are damaged. */
export async function readRun(reader: StoreReader, folder: string): Promise<Indexed | undefined> {
  const test = reader.document(join(folder, runFiles.spec), testSchema);
  if (test === undefined) return undefined;
  const results = reader.document(join(folder, runFiles.results), resultsSchema);
  const report = reader.page(folder, runFiles.report);
  const tested = results === undefined ? undefined : await testedOf(test, results, report);
  const { fraction, longestOutageMs } = results?.availability ?? {};
  return {
    kind: 'run',
    path: reader.nameOf(folder),
    startedMs: startedOf(folder, test.run?.startedAt),
    systems: [tested?.system ?? test.system],
    workload: test.workload,
    faults: faultsOf(test),
    verdict: results === undefined ? 'unfinished' : verdictOfCode(results.exitCode),
    figures:
      fraction === undefined || longestOutageMs === undefined
        ? ''
        : `served ${percent(fraction)} of the time, longest outage ${duration(longestOutageMs)}`,
    reason: inShort(results?.reasons[0] ?? ''),
    ...(report === undefined ? {} : { report }),
    alike: `${test.workload}, ${test.time} s`,
    tested: tested === undefined ? [] : [tested],
  };
}

export const unique = (names: readonly string[]): string[] => [...new Set(names)];

export const validSchema = z.union([z.boolean(), z.literal('unknown')]);

export const verdictOfValid = (valid: z.infer<typeof validSchema>): RowVerdict =>
  valid === 'unknown' ? 'unknown' : valid ? 'valid' : 'violation';

/** The page of a folder, if it has one. */
export function reportOf(reader: StoreReader, folder: string): Pick<Indexed, 'report'> {
  const report = reader.page(folder, runFiles.report);
  return report === undefined ? {} : { report };
}

export const run: KindActions = {
  read: readRun,
  render: async (folder) => ({
    ...(await (await import('../../run/analyze/render.ts')).renderReports(folder)),
  }),
  async analyze(folder, { stream, ...limit }) {
    const { analyze } = await import('../../run/analyze/analyze.ts');
    const { results } = await analyze(folder, { words: stream, ...limit });
    return { result: results, exitCode: results.exitCode };
  },
};

export async function writeReport(folder: string, html: string): Promise<Rendered> {
  const { writeWhole } = await import('../../run/folder/folder.ts');
  writeWhole(folder, runFiles.report, html);
  return { report: shortPath(join(folder, runFiles.report)) };
}

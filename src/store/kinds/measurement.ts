/** Failover measurements and sweeps in the index of a store. */

import { join } from 'node:path';
import { z } from 'zod';
import { duration, plural } from '#reports/kit/text';
import { renderSweepHtml } from '#reports/sweep/html';
import { thresholdInWords } from '#reports/sweep/text';
import type { SweepResult } from '#reports/sweep/types';
import { testInWords } from '../../batch/bugs/sightings-of.ts';
import { failoverFile, sweepFile } from '../../batch/file-names.ts';
import { storedResult } from '../../batch/stored-result.ts';
import type { EntryFields } from '../indexed.ts';
import type { KindActions } from '../kinds.ts';
import { startedOf } from '../start-time.ts';
import type { StoreReader } from '../store-reader.ts';
import { reportOf, validSchema, verdictOfValid, writeReport } from './run.ts';

const failoverSchema = z.object({
  // An unfinished measurement has only the systems.
  valid: validSchema.optional(),
  systems: z.array(z.string()),
  world: z.string().optional(),
  startedAt: z.string().optional(),
  rows: z
    .array(
      z.object({
        events: z.number(),
        outage: z.object({ values: z.array(z.number()), openMs: z.number() }),
      }),
    )
    .default([]),
  budget: z
    .array(
      z.object({
        text: z.string(),
        system: z.string(),
        way: z.string(),
        isKept: z.boolean().nullable(),
        sentence: z.string(),
      }),
    )
    .default([]),
});

async function readFailover(reader: StoreReader, folder: string): Promise<EntryFields | undefined> {
  const result = reader.document(join(folder, failoverFile), failoverSchema);
  if (result === undefined) return undefined;
  const { valid, systems, world, startedAt, rows, budget } = result;
  const events = rows.reduce((sum, row) => sum + row.events, 0);
  const longestMs = Math.max(0, ...rows.flatMap(({ outage }) => [...outage.values, outage.openMs]));
  const report = reportOf(reader, folder);
  const page = report.report === undefined ? {} : { page: report.report };
  const broken = budget.filter(({ isKept }) => isKept === false);
  return {
    startedMs: startedOf(folder, startedAt),
    systems,
    verdict: valid === undefined ? 'unfinished' : verdictOfValid(valid),
    figures: `${plural(events, 'lost leader')}, longest outage ${duration(longestMs)}`,
    reason: broken[0]?.sentence ?? '',
    ...report,
    tested: budget.map(({ system, way, text, isKept, sentence }) => ({
      system,
      test: testInWords('lost leaders', world, [way]),
      ended: isKept === null ? 0 : 1,
      passed: isKept === true ? 1 : 0,
      failures:
        isKept === false ? [{ by: 'budget', name: text, explanation: sentence, ...page }] : [],
    })),
  };
}

const thresholdSchema = z.object({ value: z.number(), from: z.number(), to: z.number() });

const sweepSchema = z.object({
  valid: validSchema,
  system: z.string(),
  fault: z.string(),
  target: z.string(),
  unit: z.enum(['ms', 'share', 'times', 'bytes/s']),
  from: z.number(),
  to: z.number(),
  threshold: thresholdSchema,
  amounts: thresholdSchema,
});

async function readSweep(reader: StoreReader, folder: string): Promise<EntryFields | undefined> {
  const result = reader.document(join(folder, sweepFile), sweepSchema);
  if (result === undefined) return undefined;
  return {
    systems: [result.system],
    faults: [result.fault],
    verdict: verdictOfValid(result.valid),
    figures: thresholdInWords(result),
    ...reportOf(reader, folder),
  };
}

export const failover: KindActions = {
  read: readFailover,
  render: async (folder) =>
    (await import('../../batch/failover/conclude.ts')).renderFailoverAgain(folder),
};

export const sweep: KindActions = {
  read: readSweep,
  render: (folder) =>
    writeReport(folder, renderSweepHtml(storedResult<SweepResult>(folder, sweepFile, 'points'))),
};

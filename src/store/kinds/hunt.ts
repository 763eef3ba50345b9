/** Hunts and what they found in the index of a store. */

import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { z } from 'zod';
import { renderHunt } from '#reports/hunt/html';
import { plural } from '#reports/kit/text';
import { byBug } from '../../batch/bugs/hunt-bugs.ts';
import { type Locator, testedInHunt, testInWords } from '../../batch/bugs/sightings-of.ts';
import { type HuntResult, huntResultSchema } from '../../batch/formats/hunt-result.ts';
import { pageOf } from '../../batch/hunt/repro/repro-page.ts';
import { storedResult } from '../../batch/stored-result.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import { type EntryFields, outsideStore } from '../indexed.ts';
import type { KindActions } from '../kinds.ts';
import type { StoreReader } from '../store-reader.ts';
import { inShort, subjectOf, unique, verdictOfValid, writeReport } from './run.ts';

/** Its repro files are two folders above it, unless the adapter names a folder for them. */
async function readHunt(reader: StoreReader, folder: string): Promise<EntryFields | undefined> {
  const result = reader.document(join(folder, runFiles.results), huntResultSchema);
  if (result === undefined) {
    const systems = [reader.nameOf(dirname(folder)).split('/').at(-1) ?? ''];
    return { systems, verdict: 'unfinished' };
  }
  const { asked, failures, runs } = result;
  const faults = asked.nemesis ?? [];
  const beside = (path: string): string =>
    join(dirname(dirname(folder)), path.split(/[\\/]/).at(-1) ?? '');
  const locate: Locator = {
    file: (path) => reader.page(beside(path)) ?? outsideStore(path),
    page: (path) => reader.page(beside(path)),
  };
  const { system, programDigest } = result;
  const tested = {
    ...testedInHunt(result, faults.length === 0 ? ['any faults'] : faults, locate),
    system:
      asked.systemOptions === undefined ? system : await subjectOf(system, asked.systemOptions),
  };
  const page = tested.failures[0]?.page ?? reader.page(join(folder, runFiles.report));
  return {
    systems: [tested.system],
    workload: asked.workload ?? '',
    faults,
    verdict:
      failures.length > 0 && failures.every(({ by }) => by === 'liveness')
        ? 'not-recovered'
        : verdictOfValid(result.valid),
    figures: `${plural(runs, 'random test')}, ${failures.length === 0 ? 'no failure' : plural(failures.length, 'failure')}`,
    reason: inShort(failures[0]?.explanation ?? ''),
    ...(programDigest && { version: programDigest }),
    ...(page === undefined ? {} : { report: page }),
    tested: [tested],
  };
}

const reproSchema = z.object({
  spec: z.object({
    system: z.string(),
    workload: z.string(),
    world: z.string().default('sim'),
    schedule: z.array(z.object({ fault: z.object({ kind: z.string() }) })).default([]),
  }),
  failure: z.object({
    by: z.enum(['crash', 'invariant', 'checker', 'liveness']),
    name: z.string(),
    explanation: z.string(),
    signature: z.string().optional(),
  }),
});

/**
 * Its options are random and may be unsafe, so it does not count for the system with its defaults.
 */
async function readRepro(reader: StoreReader, path: string): Promise<EntryFields | undefined> {
  const repro = reader.document(path, reproSchema);
  if (repro === undefined) return undefined;
  const { spec, failure } = repro;
  const page = reader.page(pageOf(path));
  const system = `${spec.system} (random options)`;
  const faults = unique(spec.schedule.map(({ fault }) => fault.kind));
  return {
    systems: [system],
    workload: spec.workload,
    faults,
    verdict: failure.by === 'liveness' ? 'not-recovered' : 'violation',
    reason: inShort(failure.explanation),
    ...(page === undefined ? {} : { report: page }),
    tested: [
      {
        system,
        test: testInWords(`hunt of ${spec.workload}`, spec.world, faults),
        ended: 1,
        passed: 0,
        failures: [{ ...failure, repro: reader.nameOf(path), page }],
      },
    ],
  };
}

export const hunt: KindActions = {
  read: readHunt,
  /** Only a hunt that has ended has a report of its own. */
  async render(folder) {
    if (!existsSync(join(folder, runFiles.results))) return {};
    const result = storedResult<HuntResult>(folder, runFiles.results, 'failures');
    // The pages of a campaign's hunt are one folder above it.
    const linkTo = (page: string): string =>
      `${existsSync(join(folder, '..', basename(page))) ? '..' : '../..'}/${basename(page)}`;
    return writeReport(folder, renderHunt(byBug(result), linkTo));
  },
};

export const repro: KindActions = {
  read: readRepro,
  /**
   * The page of a simulated failure is made by running the test again. The report of a real failure
   * is that of its run folder.
   */
  async render(path) {
    const { renderRepro } = await import('../../batch/hunt/repro/render-repro.ts');
    const report = await renderRepro(path);
    return report === undefined ? {} : { report };
  },
};

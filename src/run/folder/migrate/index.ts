/**
 * Turns documents of format 1, which releases up to 0.11.0 wrote, into today's as they are read. A
 * document without `formatVersion` has that format. Figures that a release did not measure stay
 * absent. Files of lines have no version, so `events.ts`, `history.ts` and `probes.ts` recognize
 * theirs by their fields.
 */

import { isRecord } from '#packages/core/fields';
import { formatVersion, refuseNewer } from '#packages/core/format';
import { withMigratedHunts } from './hunts.ts';
import { migratedTest, withMigratedRun, withValidCalibration } from './tests.ts';

/**
 * Returns a stored document in today's format. Throws BadInput, naming `source`, for a newer one.
 */
export function migratedDocument(document: unknown, source: string): unknown {
  refuseNewer(document, source);
  if (!isRecord(document) || document['formatVersion'] === formatVersion) return document;
  const { kind, spec, tests } = document;
  if (kind === 'dissent-repro')
    return { ...withValidCalibration(document), spec: migratedTest(spec) };
  if (kind === 'dissent-corpus-test') return { ...document, spec: migratedTest(spec) };
  if (kind === 'dissent-crash-points' && Array.isArray(tests))
    return { ...document, tests: tests.map(migratedTest) };
  // `test.json` and the results of hunts have no kind.
  return migratedTest(withMigratedHunts(withMigratedRun(document)));
}

/** Returns a line of a batch's `results.jsonl` in today's format. */
export const migratedBatchLine = (line: unknown): unknown => withMigratedHunts(line);

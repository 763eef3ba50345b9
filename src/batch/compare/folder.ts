/** The folder of a comparison, and the files that `--capacity` and `--vary` write into it. */

import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { worst } from '#checkers/index';
import type { Schedule } from '#nemesis/schedule/schedule';
import { loadSchedule } from '#nemesis/schedule/validate';
import { exitCodes } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { chartFile } from '#reports/curves/chart';
import { partsJunit, sheetHtml, sheetMarkdown } from '#reports/curves/render';
import type { Sheet } from '#reports/curves/sheet';
import type { CheckedPart, Outcome } from '#reports/curves/types';
import { worstExitCode } from '../../run/analyze/verdict.ts';
import { writeWhole } from '../../run/folder/folder.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import { writeVerdict } from '../../run/folder/whole-files.ts';
import { subjectOf } from '../../run/spec/subjects.ts';
import { systems as known } from '../../systems/index.ts';
import type { BatchResult } from '../batch-folder.ts';
import type { BatchHead } from '../results-file.ts';

export const csvFile = 'results.csv';

/** Writes the files by which a store recognizes a comparison. */
export function prepareFolder(folder: string, schedule: Schedule): void {
  mkdirSync(join(folder, 'runs'), { recursive: true });
  writeWhole(folder, runFiles.schedule, scheduleText(schedule));
}

const scheduleText = (schedule: Schedule): string => `${JSON.stringify(schedule, null, 2)}\n`;

/**
 * The schedule of a resumed comparison, if it is not the planned one. Another release may generate
 * other faults from the same seed, and all runs must have the same.
 */
export function earlierSchedule(folder: string, planned: Schedule): Schedule | undefined {
  const file = join(folder, runFiles.schedule);
  if (!existsSync(file) || readFileSync(file, 'utf8') === scheduleText(planned)) return undefined;
  return loadSchedule(file);
}

/** The files that a replay must load. */
export const systemFilesOf = (names: readonly string[]): { systemFiles: string[] } => ({
  systemFiles: [...new Set(names.flatMap((name) => known.get(subjectOf(name).system)?.file ?? []))],
});

/** The most severe of the runs. A harness failure hides no failure of a system. */
export function exitCodeAmong(
  codes: readonly number[],
  isIncomplete: boolean,
  harnessFailure: string | undefined,
): number {
  return worstExitCode([
    ...codes,
    ...(isIncomplete ? [exitCodes.unknown] : []),
    ...(harnessFailure === undefined ? [] : [exitCodes.harnessFailure]),
  ]);
}

interface Ending {
  readonly folder: string;
  readonly head: BatchHead;
  readonly systems: readonly string[];
  readonly parts: readonly CheckedPart[];
  /** The number of parts of a complete comparison. */
  readonly planned: number;
  readonly harnessFailure: string | undefined;
}

export function outcomeOf({
  folder,
  head,
  systems,
  parts,
  planned,
  harnessFailure,
}: Ending): Outcome {
  const isIncomplete = parts.length < planned;
  const notValid = parts
    .filter(({ exitCode }) => exitCode !== exitCodes.valid)
    .map(({ name, reasons }) => `${name}: ${reasons.join('; ')}`);
  return {
    valid: worst([...parts.map(({ valid }) => valid), isIncomplete ? 'unknown' : true]),
    exitCode: exitCodeAmong(
      parts.map(({ exitCode }) => exitCode),
      isIncomplete,
      harnessFailure,
    ),
    systems,
    ...(isIncomplete && { isIncomplete }),
    ...(notValid.length > 0 && { notValid }),
    ...(harnessFailure !== undefined && { harnessFailure }),
    ...(head.command && { command: `npx dissent ${head.command.map(shellWord).join(' ')}` }),
    report: shortPath(join(folder, runFiles.report)),
  };
}

export function writeResults<Result extends Outcome>(
  folder: string,
  result: Result,
  {
    sheet,
    csv,
    parts,
  }: { readonly sheet: Sheet; readonly csv: string; readonly parts: readonly CheckedPart[] },
): BatchResult<Result> {
  writeVerdict(result.valid, () => {
    const charts = join(folder, 'charts');
    mkdirSync(charts, { recursive: true });
    for (const chart of sheet.sections.flatMap((section) => section.charts ?? [])) {
      writeWhole(charts, `${chart.name}.svg`, chartFile(chart));
    }
    writeWhole(folder, csvFile, csv);
    writeWhole(folder, runFiles.report, sheetHtml({ sheet, csv }));
    writeWhole(folder, runFiles.summary, sheetMarkdown(sheet));
    writeWhole(folder, runFiles.junit, partsJunit(result, parts));
    writeWhole(folder, runFiles.results, documentText(result));
  });
  return { folder, result, exitCode: result.exitCode };
}

/** `dissent reproduce --findings`: published anomalies of real systems, each with a control. */

import { randomInt } from 'node:crypto';
import { exitCodes } from '#packages/core/errors';
import type { DiskProfile } from '#packages/faulty-folder/model/profile';
import { attemptFinding, type FindingResult } from '../batch/findings/attempt.ts';
import type { KnownFinding } from '../batch/findings/finding.ts';
import { conclusion, heading, runLines, summaryTable } from '../batch/findings/words.ts';
import { requireIntegers } from '../batch/require-integers.ts';
import type { Outcome, Shell } from './shell.ts';

export interface FindingFlags {
  readonly out: string;
  readonly seed?: number;
  readonly diskProfile?: DiskProfile;
  readonly attempts?: number;
  readonly systemOptions?: Record<string, unknown>;
}

/** Skipped findings do not fail the command, unless nothing ran at all. */
function exitCodeOf(results: readonly FindingResult[]): number {
  const runs = results.flatMap(({ runs }) => runs);
  if (runs.some(({ role, valid }) => role === 'control' && valid === false)) {
    return exitCodes.violation;
  }
  const isComplete = results.every(({ status }) => status === 'reproduced' || status === 'skipped');
  return isComplete && runs.length > 0 ? exitCodes.valid : exitCodes.unknown;
}

export async function reproduceFindings(
  findings: readonly KnownFinding[],
  { out: store, seed = randomInt(2 ** 31), attempts, systemOptions, diskProfile }: FindingFlags,
  shell: Shell,
): Promise<Outcome> {
  requireIntegers(1, { attempts });
  const print = (lines: readonly string[]): void => shell.line(lines.join('\n'));
  const results: FindingResult[] = [];
  for (const finding of findings) {
    print(heading(finding));
    const result = await attemptFinding(finding, {
      store,
      seed,
      attempts,
      diskProfile,
      systemOptions,
      signal: shell.signal,
      ...(shell.stream.isTTY && { words: shell.stream }),
      onRun: (run) => print(runLines(run)),
    });
    print([...conclusion(result), '']);
    results.push(result);
  }
  print(summaryTable(results));
  return { result: { findings: results }, exitCode: exitCodeOf(results) };
}

/** The verdict on one repro file. It follows the rules of a suite, not those of a single test. */

import { exitCodes } from '#packages/core/errors';
import { invocation } from '#packages/core/invocation';
import { nearMatchLines } from '#reports/hunt/entries';
import { explainedLines, failureLines } from '#reports/hunt/failure-lines';
import { statusLine } from '#reports/kit/status-line';
import { plain } from '#reports/kit/text';
import { suiteFiles } from '#reports/replay/render';
import type { Results } from '#reports/run/results';
import type { ReportData } from '#reports/run/types';
import { type KnownFailure, newSymptoms } from '../batch/hunt/known/match.ts';
import { projectRepros } from '../batch/hunt/open-bugs.ts';
import { summaryFrom } from '../batch/hunt/repro/explain.ts';
import { outcomeIn } from '../batch/hunt/run-real.ts';
import {
  concludeWith,
  type FreshSearch,
  needsSearch,
  otherFailureRows,
  type SearchOptions,
  searchAfter,
} from '../batch/replay/fresh-search.ts';
import { saveOtherFailures } from '../batch/replay/other-failure.ts';
import type { ReproRuns } from '../batch/replay/repro-runs.ts';
import type { CheckedFolder } from '../run/analyze/analyze.ts';
import {
  exitCodeOf,
  storedSymptoms,
  type Verdict,
  validityOf,
  worstExitCode,
} from '../run/analyze/verdict.ts';
import { writeWhole } from '../run/folder/folder.ts';
import { runFiles } from '../run/folder/run-files.ts';
import { writeVerdict } from '../run/folder/whole-files.ts';
import type { Shell } from './shell.ts';

/** As a hunt prints it. `whole`: the results of the run, which may have further failures. */
export function printFailure(
  shell: Shell,
  report: ReportData,
  whole: Pick<Results, 'failures'>,
): void {
  const { failure } = report.results;
  if (failure === undefined) return;
  const others = (whole.failures ?? [])
    .map(({ signature }) => signature)
    .filter((signature) => signature !== failure.signature);
  const lines = explainedLines({ ...failure, invariant: failure.name, ...summaryFrom(report) }, [
    failure.signature && `signature: ${failure.signature}`,
    others[0] && `other symptoms: ${others.join('; ')}`,
  ]);
  shell.line(lines.join('\n'));
}

/** If other failures have shown: whether the fix worked, and what is left to fix. */
export function remainingLines(runs: ReproRuns): string[] {
  const { recordedFate, otherFailures, repro, recurred } = runs;
  if (recordedFate === undefined) return [];
  const saved = projectRepros(repro.spec.system);
  const others = otherFailures.map((one) => {
    const path = saved.find(({ signature }) => signature === one)?.path;
    return `  ${one}${path === undefined ? '' : ` (${path})`}`;
  });
  const fate = recurred === undefined ? [recordedFate] : [];
  return [...fate, 'other failures remain:', ...others].map(plain);
}

/** The results with the verdict that remains without the known failures. */
export function withoutKnown(shell: Shell, results: Results, verdict: Verdict): Results {
  const failures = storedSymptoms(verdict);
  for (const line of nearMatchLines(failures)) shell.line(line);
  const muted = failures.filter(({ known }) => known !== undefined);
  if (verdict.kind !== 'failed' || muted.length === 0) return results;
  for (const { signature, known } of muted) shell.line(`known (${known}): ${signature}`);
  const ifAllKnown = verdict.doubt === undefined ? exitCodes.valid : exitCodes.unknown;
  const exitCode = newSymptoms(verdict).length > 0 ? exitCodeOf(verdict) : ifAllKnown;
  if (exitCode === exitCodes.unknown) shell.line(`Inconclusive: ${verdict.doubt}`);
  return { ...results, failures, exitCode, valid: validityOf(exitCode) };
}

/**
 * A shrunk test alone lacks the operations and faults that a single test needs to pass, so its
 * variations count too.
 */
export async function simulatedVerdict(
  shell: Shell,
  checked: CheckedFolder,
  runs: ReproRuns,
  {
    knownFailures: known,
    variations,
  }: Pick<SearchOptions, 'variations'> & { readonly knownFailures: readonly KnownFailure[] },
): Promise<Results> {
  const { folder, results: own } = checked;
  const results =
    known.length === 0 ? own : withoutKnown(shell, own, (await outcomeIn(checked, known)).verdict);
  const options = { knownFailures: known, variations, signal: shell.signal, out: folder };
  for (const line of (await saveOtherFailures([runs], options)).values()) shell.line(plain(line));
  if (results.valid === false || !needsSearch(runs))
    return concluded(shell, runs, { folder, results });
  const status = statusLine(shell.stream);
  const doing = 'the variations pass: searching from fresh seeds';
  status.update(doing);
  const onTests = (done: number, of: number): void =>
    status.update(`${doing}, ${done} of ${of} tests`);
  const searches = await searchAfter([runs], { ...options, onTests }).finally(() => status.end());
  const failure = searches.get(runs)?.failure;
  if (failure !== undefined) shell.line(failureLines(failure).join('\n'));
  return concluded(shell, runs, { folder, results }, searches);
}

/**
 * The results of the reported run, with the verdict of all runs. The files that CI reads get the
 * same verdict.
 */
export function concluded(
  shell: Shell,
  runs: ReproRuns,
  { folder, results }: Pick<CheckedFolder, 'folder' | 'results'>,
  searches: ReadonlyMap<ReproRuns, FreshSearch> = new Map(),
): Results {
  if (runs.failed !== undefined) {
    // As a single test, a crash that is followed by a stall would have the code of the stall.
    const exitCode = worstExitCode([results.exitCode, runs.conclude().exitCode]);
    return { ...results, exitCode, valid: validityOf(exitCode) };
  }
  if (results.valid === false) {
    shell.line(`Failed in the complete run: ${results.reasons.join('; ')}`);
    return results;
  }
  if (shell.signal.aborted) {
    const reasons = ['the replay was interrupted'];
    return { ...results, valid: 'unknown', exitCode: exitCodes.unknown, reasons };
  }
  const own = concludeWith(runs, searches.get(runs));
  const rows = [
    { ...own, file: runs.file, runs: runs.runs.size, seconds: 0 },
    ...otherFailureRows(searches),
  ];
  const exitCode = worstExitCode(rows.map((row) => row.exitCode));
  const valid = validityOf(exitCode);
  const files = suiteFiles({
    valid,
    exitCode,
    systems: [results.system],
    ended: 'complete',
    seconds: (performance.now() - invocation().startedMs) / 1000,
    notes: [],
    repros: rows,
  });
  writeVerdict(valid, () => {
    for (const name of [runFiles.junit, runFiles.summary])
      writeWhole(folder, name, files[name] ?? '');
  });
  for (const { status, detail } of rows) shell.line(plain(`${status}: ${detail}`));
  const reasons = rows
    .filter((row) => row.exitCode !== exitCodes.valid)
    .map(({ detail }) => detail);
  return { ...results, valid, exitCode, reasons };
}

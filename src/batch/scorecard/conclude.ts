/** From the rounds of a scorecard to its verdict and its files. */

import { join } from 'node:path';
import { exitCodes } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { fewestRounds } from '#packages/core/metrics/significance';
import { shortPath } from '#packages/core/short-path';
import { duration, listed, plural } from '#reports/kit/text';
import { findingsOf } from '#reports/scorecard/findings';
import { scorecardHtml, scorecardJunit, scorecardMarkdown } from '#reports/scorecard/render';
import { regressionText } from '#reports/scorecard/text';
import type { Cell, Column, Row, Scorecard, Setup } from '#reports/scorecard/types';
import { validityOf, worstExitCode } from '../../run/analyze/verdict.ts';
import { writeWhole } from '../../run/folder/folder.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import { writeVerdict } from '../../run/folder/whole-files.ts';
import type { BatchResult } from '../batch-folder.ts';
import { checkWarnings, type RunCheck } from '../measured-run.ts';
import { storedResult } from '../stored-result.ts';
import { differencesIn } from './cells.ts';
import { despiteOverload, overloadOf } from './overload.ts';
import { regressionsIn, type StoredColumn } from './stored.ts';

export interface Finished {
  readonly folder: string;
  readonly rounds: number;
  readonly scenarios: readonly Row[];
  readonly setup: Setup;
  readonly command: string | undefined;
  /** The systems that were run. */
  readonly running: readonly {
    column: Column;
    cells: readonly Cell[];
    checks: readonly RunCheck[];
  }[];
  readonly stored: readonly StoredColumn[];
  /** The ways in which the stored scorecards were measured differently. */
  readonly mismatches: readonly string[];
  readonly isIncomplete: boolean;
  readonly harnessFailures: readonly string[];
}

/** A cell says itself that its fault had no effect, and shows its own failure. */
const ofCheckers = ({ claims, unchecked, idle }: RunCheck): RunCheck => ({
  unchecked,
  idle,
  claims: claims?.filter(({ kind }) => kind !== 'fault'),
});

/** The reasons why the scorecard is inconclusive. */
function problemsOf({ running, isIncomplete, harnessFailures }: Finished): string[] {
  const untested = running.flatMap(({ column, cells }) => {
    const count = cells.filter(({ outcome }) => outcome === 'not-tested').length;
    const text = `Inconclusive: ${column.system} was not tested in ${count} of ${plural(cells.length, 'scenario')}.`;
    return 2 * count > cells.length ? text : [];
  });
  return [
    ...untested,
    ...checkWarnings(...running.map(({ checks }) => checks.map(ofCheckers))),
    ...harnessFailures.slice(0, 1).map((text) => `The harness failed: ${text}`),
    ...(isIncomplete ? ['The scorecard is incomplete; `dissent resume` continues it.'] : []),
  ];
}

function caveatsOf(finished: Finished, columns: readonly Column[]): string[] {
  const { running, rounds } = finished;
  const timeouts = columns.map((one) => `${one.system} ${duration(one.electionTimeoutMs)}`);
  const isUneven = new Set(columns.map((one) => one.electionTimeoutMs)).size > 1;
  const sizes = columns.map((one) => `${one.system} ${one.nodes}`);
  return [
    ...finished.mismatches,
    ...(new Set(columns.map(({ nodes }) => nodes)).size > 1
      ? [`The numbers of nodes differ: ${listed(sizes)}.`]
      : []),
    ...(isUneven
      ? [`The election timeouts differ, and downtime follows them: ${listed(timeouts)}.`]
      : []),
    ...(rounds < fewestRounds && columns.length > 1 && running.length > 0
      ? [
          `After ${plural(rounds, 'round')}, downtimes are not ranked and an outcome may be chance; \`dissent resume FOLDER --rounds 5\` adds more.`,
        ]
      : []),
  ];
}

export function concludeScorecard(finished: Finished): BatchResult<Scorecard> {
  const { folder, rounds, scenarios, setup, command, running, stored, harnessFailures } = finished;
  const all = [...running, ...stored];
  const columns = all.map(({ column }) => column);
  const systems = columns.map(({ system }) => system);
  const scorecard = scenarios.flatMap(({ name }) =>
    all.flatMap(({ cells }) => cells.filter(({ scenario }) => scenario === name)),
  );
  const overloads = running.flatMap(({ column: { system }, cells }) => {
    const text = overloadOf(system, cells, setup.rate);
    return text === undefined ? [] : { system, text };
  });
  const overloaded = overloads.map(({ system }) => system);
  const { regressions: worse, guarded } = regressionsIn(scorecard, stored);
  const regressions = worse.filter(
    ({ system, now }) => now !== 'recovers' || !overloaded.includes(system),
  );
  const differences = despiteOverload(
    differencesIn(scorecard, scenarios, columns),
    scorecard,
    overloaded,
  );
  const problems = [
    ...problemsOf(finished),
    ...worse
      .filter((one) => !regressions.includes(one))
      .map((one) => `Inconclusive under overload: ${regressionText(one)}.`),
  ];
  const checks = running.flatMap((one) => one.checks);
  const exitCode = worstExitCode([
    exitCodes.valid,
    ...(checks.some(({ violation }) => violation) ? [exitCodes.violation] : []),
    ...(checks.some(({ notRecovered }) => notRecovered) ? [exitCodes.notRecovered] : []),
    ...regressions.map(({ now }) => exitCodes[now === 'not-tested' ? 'unknown' : 'violation']),
    ...(problems.length > 0 ? [exitCodes.unknown] : []),
    ...(harnessFailures.length > 0 ? [exitCodes.harnessFailure] : []),
  ]);
  const facts = { systems, scorecard, scenarios, columns, differences, regressions };
  const result: Scorecard = {
    valid: validityOf(exitCode),
    exitCode,
    rounds,
    findings: findingsOf(facts, guarded - (worse.length - regressions.length)),
    warnings: [...problems, ...overloads.map(({ text }) => text), ...caveatsOf(finished, columns)],
    ...facts,
    setup,
    ...(command && { command }),
    report: shortPath(join(folder, runFiles.report)),
  };
  writeVerdict(result.valid, () => {
    writeWhole(folder, runFiles.results, documentText(result), 'resume');
    writeWhole(folder, runFiles.junit, scorecardJunit(result, problems), 'resume');
    renderScorecard(folder, result);
  });
  return { folder, result, exitCode };
}

/** Writes the reports of a stored scorecard again. Throws BadInput for an unfinished one. */
export function renderScorecardAgain(folder: string): BatchResult<Scorecard> {
  const stored = storedResult<Scorecard>(folder, runFiles.results, 'scorecard');
  const result = { ...stored, report: shortPath(join(folder, runFiles.report)) };
  renderScorecard(folder, result);
  return { folder, result, exitCode: result.exitCode };
}

function renderScorecard(folder: string, card: Scorecard): void {
  writeWhole(folder, runFiles.summary, scorecardMarkdown(card), 'report');
  writeWhole(folder, runFiles.report, scorecardHtml(card), 'report');
}

/** Turns the measured failovers into distributions, objectives, reports and the exit code. */

import { join } from 'node:path';
import { exitCodes } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { distributionOf, figuresOf } from '#packages/core/metrics/distribution';
import { commonThresholdMs, type OutageThreshold } from '#packages/core/metrics/outage-threshold';
import { shortestOutageMs } from '#packages/core/metrics/waits';
import { shortPath } from '#packages/core/short-path';
import { failoverJunit, failoverMarkdown } from '#reports/failover/files';
import { renderFailoverHtml } from '#reports/failover/html';
import type { BudgetOutcome, FailoverResult, FailoverRow } from '#reports/failover/types';
import { duration, plural } from '#reports/kit/text';
import { validityOf, worstExitCode } from '../../run/analyze/verdict.ts';
import { writeWhole } from '../../run/folder/folder.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import { writeVerdict } from '../../run/folder/whole-files.ts';
import { subjectOf } from '../../run/spec/subjects.ts';
import type { BatchResult } from '../batch-folder.ts';
import { commandFor, toxiproxyFlag } from '../command-for.ts';
import { failoverFile } from '../file-names.ts';
import { checkWarnings, exitCodeOfChecks } from '../measured-run.ts';
import { storedResult } from '../stored-result.ts';
import { timeoutsOf } from '../timeouts.ts';
import { type Expectation, outcomeOf } from './expectation.ts';
import type { FailoverRequest } from './failover.ts';
import type { FailoverRun, Lost } from './run-failovers.ts';
import { wayInWords } from './ways.ts';

export interface MeasuredSystem {
  readonly name: string;
  readonly runs: readonly FailoverRun[];
  readonly impossible: ReadonlyMap<string, string>;
}

interface Finished {
  readonly request: FailoverRequest;
  readonly folder: string;
  readonly startedAt: string;
  readonly subjects: readonly MeasuredSystem[];
  readonly expectations: readonly Expectation[];
  readonly network?: string | undefined;
  readonly toxiproxy?: string | undefined;
  readonly harnessFailure: string | undefined;
}

/** Fast systems get no threshold, because a leadership transfer takes less than the lowest one. */
function thresholdOf({ request, subjects }: Finished): OutageThreshold {
  if (request.outageThresholdMs !== undefined)
    return { ms: request.outageThresholdMs, isSet: true };
  const ms = commonThresholdMs(subjects.flatMap(({ runs }) => runs));
  return { ms: ms > shortestOutageMs ? ms : 0 };
}

/** Writes results and reports. */
export function concludeFailover(finished: Finished): BatchResult<FailoverResult> {
  const { request, folder, startedAt, subjects, expectations } = finished;
  const { world, times, nodes, rate, seed, ways } = request;
  const outageThreshold = thresholdOf(finished);
  const rows = ways.flatMap((way) =>
    subjects.flatMap((subject) =>
      subject.impossible.has(way) ? [] : [rowOf(subject, way, outageThreshold.ms)],
    ),
  );
  const budget = expectations.flatMap((one) =>
    outcomesOf(one, rows).map((outcome) => unlessHidden(outcome, one, outageThreshold.ms)),
  );
  const exitCode = exitCodeOf(finished, rows, budget);
  const result: FailoverResult = {
    valid: validityOf(exitCode),
    systems: subjects.map(({ name }) => name),
    world,
    times,
    nodes,
    rate,
    seed,
    startedAt,
    command: commandOf(finished),
    timeouts: Object.fromEntries(
      subjects.map(({ name }, i) => [name, timeoutsOf(subjectOf(request.systems[i] ?? name))]),
    ),
    ways: Object.fromEntries(ways.map((way) => [way, wayInWords(way)])),
    outageThreshold,
    rows,
    impossible: subjects.flatMap(({ name: system, impossible }) =>
      [...impossible].map(([way, why]) => ({ system, way, why })),
    ),
    budget,
    warnings: warningsOf(finished, rows),
    report: shortPath(join(folder, runFiles.report)),
  };
  writeVerdict(result.valid, () => {
    writeWhole(folder, failoverFile, documentText(result));
    renderFailover(folder, result);
  });
  return { folder, result, exitCode };
}

function renderFailover(folder: string, result: FailoverResult): void {
  writeWhole(folder, runFiles.report, renderFailoverHtml(result));
  writeWhole(folder, runFiles.junit, failoverJunit(result));
  writeWhole(folder, runFiles.summary, failoverMarkdown(result));
}

/** Renders the reports again. Throws BadInput for an unfinished measurement. */
export function renderFailoverAgain(folder: string): { readonly report: string } {
  const result = storedResult<FailoverResult>(folder, failoverFile, 'rows');
  renderFailover(folder, result);
  return { report: shortPath(join(folder, runFiles.report)) };
}

/** The objectives are inlined, so that the command needs no file. */
function commandOf({ request, expectations, network, toxiproxy }: Finished): string {
  const {
    systems,
    ways,
    workload,
    opTimeoutMs,
    outageThresholdMs,
    diskProfile,
    nodeCpu,
    ...numbers
  } = request;
  const flags = { ways: ways.join(','), ...numbers, 'op-timeout': opTimeoutMs, workload, network };
  return commandFor('failover', systems, {
    ...flags,
    ...toxiproxyFlag({ toxiproxy }),
    regions: JSON.stringify(request.regions),
    'node-cpu': nodeCpu,
    'disk-profile': diskProfile,
    'outage-threshold': outageThresholdMs,
    expect: expectations.map(({ text }) => text),
  });
}

function rowOf(
  { name: system, runs }: MeasuredSystem,
  way: string,
  thresholdMs: number,
): FailoverRow {
  const isOwn = (one: { readonly way: string }): boolean => one.way === way;
  const lost = runs.flatMap((run) => run.lost.filter(isOwn));
  const sum = (count: (one: Lost) => number): number =>
    lost.reduce((total, one) => total + count(one), 0);
  const figures = (ms: (one: Lost) => number | null) =>
    figuresOf(distributionOf(lost.map((one) => ({ ms: ms(one), heldMs: one.heldMs }))));
  return {
    system,
    way,
    events: lost.length,
    missed: runs.flatMap((run) => run.missed.filter(isOwn)).length,
    outage: figures(({ outageMs }) => (outageMs !== null && outageMs < thresholdMs ? 0 : outageMs)),
    oldRate: figures(({ oldRateMs }) => oldRateMs),
    errors: sum(({ errors }) => errors),
    unknown: sum(({ unknown }) => unknown),
    longestWaitMs: Math.max(0, ...lost.map(({ longestWaitMs }) => longestWaitMs)),
  };
}

const outcomesOf = (expectation: Expectation, rows: readonly FailoverRow[]): BudgetOutcome[] =>
  rows
    .filter(
      ({ system, way }) =>
        (expectation.system ?? system) === system && (expectation.way ?? way) === way,
    )
    .map((row) =>
      outcomeOf(expectation, row, expectation.figure === 'rate' ? row.oldRate : row.outage),
    );

/**
 * An objective below the outage threshold must not be met just because the waits that exceed it
 * count as latency.
 */
function unlessHidden(
  outcome: BudgetOutcome,
  { figure, limitMs }: Expectation,
  thresholdMs: number,
): BudgetOutcome {
  if (outcome.isKept !== true || figure !== 'outage' || limitMs >= thresholdMs) return outcome;
  const sentence = `the limit is below the outage threshold of ${duration(thresholdMs)}; lower that with --outage-threshold`;
  return { ...outcome, isKept: null, sentence };
}

/** A violation or a missed objective outweighs an inconclusive result. */
function exitCodeOf(
  { subjects, harnessFailure }: Finished,
  rows: readonly FailoverRow[],
  budget: readonly BudgetOutcome[],
): number {
  const isOpen =
    budget.some(({ isKept }) => isKept === null) || rows.every(({ events }) => events === 0);
  return worstExitCode([
    ...subjects.flatMap(({ runs }) => (runs.length === 0 ? [] : exitCodeOfChecks(runs))),
    ...(budget.some(({ isKept }) => isKept === false) ? [exitCodes.violation] : []),
    ...(harnessFailure === undefined ? [] : [exitCodes.harnessFailure]),
    ...(isOpen ? [exitCodes.unknown] : []),
  ]);
}

function warningsOf(
  { subjects, harnessFailure, request: { times, rate } }: Finished,
  rows: readonly FailoverRow[],
): readonly string[] {
  const few = rows.filter(({ events }) => events < times);
  return [
    ...checkWarnings(...subjects.map(({ runs }) => runs)),
    ...(harnessFailure === undefined ? [] : [`The measurement ended early: ${harnessFailure}`]),
    ...subjects.flatMap(({ name, runs }) =>
      runs.some(({ left }) => left > 0)
        ? [
            `${name} did not always return to ${plural(rate, 'request')} a second within 30 s, so some faults were not injected. A lower --rate may help.`,
          ]
        : [],
    ),
    ...(few.length === 0
      ? []
      : [
          `Fewer events than requested in ${few.length} of ${plural(rows.length, 'distribution')}: down to ${Math.min(...few.map(({ events }) => events))} of ${times}.`,
        ]),
  ];
}

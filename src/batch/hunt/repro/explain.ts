/**
 * Builds the HTML report (page) of a repro from a run of it, and the summary that a hunt prints. A
 * simulated repro always gives the same page.
 */

import { rmSync } from 'node:fs';
import { logsInFolder } from '#checkers/log-pattern';
import { stallsLabel } from '#packages/core/stall-marks';
import { renderHtml } from '#reports/kit/html';
import type { Results } from '#reports/run/results';
import type { ReportData } from '#reports/run/types';
import { briefEvidence, otherCauses } from '#reports/verdict/brief';
import { failureTitle } from '#reports/verdict/failure-title';
import { ownedFolder } from '../../../cluster/owned-folder.ts';
import { analyzeFailure } from '../../../run/analyze/analyze.ts';
import { readReport } from '../../../run/analyze/render.ts';
import { noteExecution } from '../../../run/programs/run-program.ts';
import { simulateIntoFolder } from '../../../run/run-test.ts';
import { stallsItself } from '../../../run/spec/sim-options.ts';
import { factsOf } from './explain-facts.ts';
import { type Replayed, replayRepro } from './replay.ts';
import type { Repro } from './repro.ts';
import { sourceEvidence } from './source-evidence.ts';
import { stallSitesIn, stallsIn } from './stall-sites.ts';

export interface FailurePage {
  readonly html: string;
  /** The failure in one sentence. It is omitted if the test no longer fails. */
  readonly headline?: string;
  readonly evidence?: string[];
  /** The evidence of a liveness failure, one sentence each. */
  readonly liveness?: string[];
  /** What nodes logged and disks lost before the failure. */
  readonly logged?: string[];
  /** What to rule out before blaming the system. */
  readonly advice?: string[];
  /**
   * The source lines at which goroutines or threads were delayed, if the failure needs such delays.
   */
  readonly stallSites?: string;
}

/**
 * Extracts the evidence that a hunt's result shows. Log lines are omitted for a crash, whose
 * headline already quotes its cause.
 */
export function briefOf({ evidence }: Pick<Results, 'evidence'>): Omit<FailurePage, 'html'> {
  if (evidence === undefined) return {};
  const texts = (...kinds: readonly string[]): string[] =>
    evidence.steps.flatMap(({ kind, text }) => (kinds.includes(kind) ? text : []));
  const logged = evidence.harm.crash === undefined ? texts('disk', 'log') : texts('disk');
  const advice = [evidence.advice ?? [], evidence.exclusion ?? []].flat();
  return {
    headline: evidence.headline,
    ...(advice.length > 0 && { advice }),
    ...(evidence.liveness && { liveness: texts('liveness') }),
    ...(logged.length > 0 && { logged }),
  };
}

/** Extracts from a report what a hunt prints about the failure. */
export function summaryFrom(data: ReportData): Omit<FailurePage, 'html'> {
  const stallSites = data.test.more?.[stallsLabel];
  const advice = [...(data.verdict.advice ?? []), ...otherCauses(data)];
  const evidence = briefEvidence(data);
  return {
    ...briefOf(data.results),
    ...(advice.length > 0 && { advice }),
    ...(evidence && { evidence }),
    ...(stallSites && { stallSites }),
  };
}

export const pageFrom = (data: ReportData): FailurePage => ({
  html: renderHtml(data),
  ...summaryFrom(data),
});

/**
 * Returns the report of the repro's run in `folder`. `command` is the command that replays the
 * repro.
 */
export async function reproReport(
  folder: string,
  repro: Repro,
  command: string,
  read = readReport,
): Promise<ReportData> {
  const data = await read(folder, repro.failure.signature);
  const signatures = data.results.failures?.map(({ signature }) => signature).join('; ');
  const hasDelays = (repro.spec.sim?.goroutines?.stalls ?? 0) > 0;
  const logs = logsInFolder(hasDelays ? folder : undefined);
  const sites = await (stallsItself(repro.spec) ? stallsIn(logs) : stallSitesIn(logs.values()));
  const delaySites = sites.length > 0 && { [stallsLabel]: sites.join('; ') };
  const more = {
    ...data.test.more,
    ...factsOf(repro),
    ...delaySites,
    ...(signatures && { signatures }),
  };
  return { ...data, test: { ...data.test, command, more } };
}

/**
 * Returns the page of a simulated repro that was just recorded. `startsAnew` says that a run in the
 * same process is independent enough to verify the repro.
 */
export async function failurePage(
  repro: Repro,
  command: string,
  startsAnew = false,
): Promise<{ readonly page: FailurePage; readonly traceHash: string | undefined }> {
  if (repro.traceHash !== undefined) noteExecution(repro.spec, repro.traceHash, startsAnew);
  const data = await explain(repro, command, true);
  return { page: pageFrom(data), traceHash: data.results.traceHash };
}

/**
 * Runs a simulated repro, and returns its report. A hunt stops a run at its first violation, but
 * this run continues to its end, which can show what clients lost. `isFresh` says that the code
 * cannot have changed since the repro was recorded. Rejects with HarnessFailure if the simulation
 * itself fails.
 */
export async function explain(repro: Repro, command = '', isFresh = false): Promise<ReportData> {
  const store = ownedFolder('explain');
  try {
    const { folder } = await simulateIntoFolder(
      { ...repro.spec, trace: true },
      { store, core: 'some' },
      true,
    );
    return await simulatedReport(
      folder,
      repro,
      command,
      isFresh ? undefined : await replayForWarning(repro),
      analyzeFailure,
    );
  } finally {
    rmSync(store, { recursive: true, force: true });
  }
}

/**
 * Returns the report of a traced run of a simulated repro. The report has no date, so that it is
 * always the same.
 */
export async function simulatedReport(
  folder: string,
  repro: Repro,
  command: string,
  warning: string | undefined,
  read = readReport,
): Promise<ReportData> {
  const data = await reproReport(folder, repro, command, read);
  const { startedAt: _, ...test } = data.test;
  const source = await sourceEvidence(folder, repro, data);
  return { ...data, test: { ...test, ...(warning && { warning }) }, ...(source && { source }) };
}

const replayForWarning = async (repro: Repro): Promise<string | undefined> =>
  changeWarning(await replayRepro(repro, { variations: 0 }), repro);

/**
 * Returns the report's warning that the replay of the stored test differs from the recorded run, or
 * undefined if it is identical.
 */
export function changeWarning(replayed: Replayed, { failure }: Repro): string | undefined {
  const changed = 'the code has changed since this was found';
  if (replayed.kind === 'same') return undefined;
  if (replayed.kind === 'same-failure')
    return `A different execution leads to the same failure: ${changed}.`;
  return replayed.verdict.kind === 'failed'
    ? `A different failure was recorded: ${failureTitle(failure)}.`
    : `The failure no longer occurs: ${changed}.`;
}

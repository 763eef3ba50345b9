/**
 * The page of a repro, which is the report of a run of it. A simulated repro always gives the same
 * page.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { logsInFolder } from '#checkers/log-pattern';
import { stallsLabel } from '#packages/core/stall-marks';
import { renderHtml } from '#reports/kit/html';
import type { Results } from '#reports/run/results';
import type { ReportData } from '#reports/run/types';
import { briefEvidence, otherCauses } from '#reports/verdict/brief';
import { failureTitle } from '#reports/verdict/failure-title';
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
  /** Omitted if the test no longer fails. */
  readonly headline?: string;
  readonly evidence?: string[];
  /** The evidence of a liveness failure, one sentence each. */
  readonly liveness?: string[];
  /** What nodes logged and disks lost before the failure. */
  readonly logged?: string[];
  /** What to rule out before blaming the system. */
  readonly advice?: string[];
  /** Only for a failure that needs stalls of goroutines or threads. */
  readonly stallSites?: string;
}

/** The evidence in a hunt's result. The headline of a crash already quotes its cause. */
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

/** The report of a run of the repro. `command` replays it. */
export async function reproReport(
  folder: string,
  repro: Repro,
  command: string,
  read = readReport,
): Promise<ReportData> {
  const data = await read(folder, repro.failure.signature);
  const signatures = data.results.failures?.map(({ signature }) => signature).join('; ');
  const canStall = (repro.spec.sim?.goroutines?.stalls ?? 0) > 0;
  const logs = logsInFolder(canStall ? folder : undefined);
  const sites = await (stallsItself(repro.spec) ? stallsIn(logs) : stallSitesIn(logs.values()));
  const stalls = sites.length > 0 && { [stallsLabel]: sites.join('; ') };
  const more = {
    ...data.test.more,
    ...factsOf(repro),
    ...stalls,
    ...(signatures && { signatures }),
  };
  return { ...data, test: { ...data.test, command, more } };
}

/**
 * For a simulated repro that was just recorded. `startsAnew`: a run in the same process is
 * independent enough to verify it.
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
 * A hunt stops a run at its first violation; this runs it to its end, which can show what clients
 * lost. `isFresh`: the code cannot have changed. Rejects with HarnessFailure if the simulation
 * itself fails.
 */
export async function explain(repro: Repro, command = '', isFresh = false): Promise<ReportData> {
  const store = mkdtempSync(join(tmpdir(), 'dissent-explain-'));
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
      isFresh ? undefined : await differenceFrom(repro),
      analyzeFailure,
    );
  } finally {
    rmSync(store, { recursive: true, force: true });
  }
}

/**
 * The report of a traced run of a simulated repro. It has no date, so that it is always the same.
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

const differenceFrom = async (repro: Repro): Promise<string | undefined> =>
  changeWarning(await replayRepro(repro, { variations: 0 }), repro);

/** For the report of the stored test. */
export function changeWarning(replayed: Replayed, { failure }: Repro): string | undefined {
  const changed = 'the code has changed since this was found';
  if (replayed.kind === 'same') return undefined;
  if (replayed.kind === 'same-failure')
    return `A different execution leads to the same failure: ${changed}.`;
  return replayed.verdict.kind === 'failed'
    ? `A different failure was recorded: ${failureTitle(failure)}.`
    : `The failure no longer occurs: ${changed}.`;
}

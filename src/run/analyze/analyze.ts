/** From a run folder to its results and reports. It needs no cluster, and can be repeated. */

import { assertionOutcomes } from '#checkers/assertions';
import type { CheckResult } from '#checkers/checker';
import { HarnessFailure } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import { documentText } from '#packages/core/format';
import { clientErrors } from '#packages/core/metrics/client-errors';
import { coverageOf } from '#packages/core/metrics/coverage';
import type { Measured } from '#packages/core/metrics/measure';
import { nodeCpuIn } from '#packages/core/metrics/node-cpu';
import { assertionLines } from '#reports/run/assertion-text';
import { consoleSummary } from '#reports/run/console';
import type { Results } from '#reports/run/results';
import type { ReportData } from '#reports/run/types';
import { traitLines } from '#reports/verdict/traits';
import { bypassedText } from '../../cluster/network/network.ts';
import { systems } from '../../systems/index.ts';
import { replayCommand, writeWhole } from '../folder/folder.ts';
import { measureRun, type Recorded, readRecorded, withThreshold } from '../folder/recorded.ts';
import { runFiles } from '../folder/run-files.ts';
import { evidenceIn } from '../rules/all.ts';
import { loadParts, loadPartsIfPresent } from '../spec/parts.ts';
import { subjectName } from '../spec/subjects.ts';
import { type Checked, type CheckOptions, checkRun } from './check.ts';
import { type Explained, explainRun } from './evidence.ts';
import { dataOf, writeReports } from './render.ts';
import { narrowedTo } from './signature.ts';
import { silenceText } from './silent-nodes.ts';
import { outcomeOf, storedSymptoms, type Verdict } from './verdict.ts';

export interface AnalyzeOptions {
  /** The time limit of each checker, in ms; by default that of the test. */
  readonly checkTimeoutMs?: number;
  /** The outage threshold, in ms; by default that of the test. */
  readonly outageThresholdMs?: number;
  /** The output stream for the summary. If omitted, nothing is printed. */
  readonly words?: NodeJS.WriteStream;
}

export interface Analyzed {
  /** The run folder. */
  readonly folder: string;
  readonly results: Results;
}

export type CheckedFolder = Analyzed & Pick<Checked, 'verdict'>;

/**
 * Checks and measures a run folder, and writes its results and reports.
 *
 * Throws BadInput when it is not a run folder.
 */
export async function analyze(
  folder: string,
  options: AnalyzeOptions & Pick<CheckOptions, 'allowsStalls'> = {},
): Promise<CheckedFolder> {
  const recorded = await readRecorded(folder);
  const { spec } = recorded;
  await loadParts({ workloadFile: spec.workloadFile });
  await loadPartsIfPresent({ systemFile: spec.systemFile });
  const measured = await measureRun(withThreshold(recorded, options.outageThresholdMs));
  const checked = await checkRun(recorded, {
    faults: measured.faults,
    allowsStalls: options.allowsStalls,
    timeLimitMs: options.checkTimeoutMs,
  });
  const { checkers } = checked;
  const explained = await explainRun(recorded, resultsOf(recorded, checked, measured), measured);
  const { results } = explained;
  const { report, failure } = writeResults(recorded, explained);
  const { words: output } = options;
  const lines = [
    ...(systems.get(spec.system)?.figures?.(checkers) ?? []),
    ...assertionLines(assertionOutcomes(checkers)),
    ...exemptionLines(checkers['invariants']),
    ...traitLines(results),
    ...networkLines(recorded.circumstances),
  ];
  const replay = replayCommand(folder);
  output?.write(`${consoleSummary(results, { report, replay, figures: lines, stream: output })}\n`);
  // A violation takes precedence over a failure to write the reports.
  if (failure !== undefined && results.valid !== false) throw failure;
  return { folder, results, verdict: checked.verdict };
}

/**
 * Checks a run folder and returns the data of its report, without writing any file. `signature`
 * selects one of several failures.
 */
export async function analyzeFailure(folder: string, signature?: string): Promise<ReportData> {
  const recorded = await readRecorded(folder);
  const measured = await measureRun(recorded);
  const checked = await checkRun(recorded, { faults: measured.faults });
  const results = narrowedTo(signature, resultsOf(recorded, checked, measured));
  return dataOf(recorded, await explainRun(recorded, results, measured));
}

const exemptionLines = (result: CheckResult | undefined): readonly string[] =>
  Object.entries((result?.['exempt'] ?? {}) as Readonly<Record<string, string>>).map(
    ([node, kind]) =>
      `invariants: only those between nodes for ${node} after ${kind}, which may erase state`,
  );

function networkLines(circumstances: Recorded['circumstances']): readonly string[] {
  const { proxy = 'none' } = circumstances;
  const server = proxy.startsWith('none') ? undefined : `Toxiproxy: ${proxy}`;
  return [server, silenceText(circumstances)].filter((line) => line !== undefined);
}

/**
 * Returns the path of the report, or why there is none: the verdict must be printed in any case.
 */
function writeResults(recorded: Recorded, explained: Explained) {
  try {
    writeWhole(recorded.folder, runFiles.results, documentText(explained.results));
    return {
      report: writeReports(recorded, explained).report,
      failure: undefined,
    };
  } catch (error) {
    if (!(error instanceof HarnessFailure)) throw error;
    return { report: `(none: ${error.message})`, failure: error };
  }
}

function resultsOf(recorded: Recorded, checked: Checked, measured: Measured): Results {
  const { spec } = recorded;
  const { traceHash, version, proxy = '' } = recorded.circumstances;
  const { verdict, checkers, claims } = checked;
  const { resources, harness } = measured;
  return {
    ...outcomeOf(checked, spec.sim?.stopsAtAnomaly),
    ...failureIn(verdict),
    system: spec.system,
    ...(version === undefined ? {} : { systemVersion: version }),
    subject: subjectName(spec),
    workload: spec.workload,
    world: spec.world,
    seed: spec.seed,
    counts: measured.counts,
    refused: measured.refused,
    ...clientsIn(recorded),
    traits: evidenceIn(recorded).traits.list(),
    claims,
    checkers,
    latency: measured.latency,
    ...withoutUndefined({
      latencyCorrected: measured.latencyCorrected,
      latencyByRegion: measured.latencyByRegion,
    }),
    availability: measured.availability,
    load: measured.load,
    faults: measured.faults,
    coverage: coverageOf(measured.faults, spec.nodes, spec.require ?? []),
    leader: measured.leader,
    cost: measured.cost,
    ...withoutUndefined({ resources, nodeCpu: nodeCpuIn(recorded.history) }),
    ...(harness && { harness: { ...harness, bypassedProxies: proxy.startsWith(bypassedText) } }),
    ...(traceHash === undefined ? {} : { traceHash }),
  };
}

function clientsIn({ history, circumstances: { client } }: Recorded): Partial<Results> {
  const errors = clientErrors(history);
  return { ...(errors.length === 0 ? {} : { clientErrors: errors }), ...(client && { client }) };
}

function failureIn(verdict: Verdict): Pick<Results, 'failure' | 'failures'> {
  const failures = storedSymptoms(verdict);
  return failures[0] === undefined ? {} : { failure: failures[0], failures };
}

/** One real run of a campaign, and the summary of it that the campaign stores. */

import { rmSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { assertionsReached } from '#checkers/assertions';
import { gapsOfRun } from '#packages/core/claim';
import { exitCodes, Interrupted, messageOf } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import { downtimeSpans } from '#packages/core/metrics/availability';
import { hadEffect, rolesOf } from '#packages/core/metrics/coverage';
import { type EpisodeEvidence, faultFreeEpisode } from '#packages/core/metrics/episodes';
import { describeTargets } from '#packages/core/metrics/hits';
import { measuredAttempts } from '#packages/core/metrics/outage-threshold';
import { gapTexts } from '#reports/kit/claim-text';
import type { Results } from '#reports/run/results';
import { findings } from '../../run/analyze/findings.ts';
import { symptomsIn } from '../../run/analyze/verdict.ts';
import { writeWhole } from '../../run/folder/folder.ts';
import { evidenceWithCauses, readRecorded } from '../../run/folder/recorded.ts';
import { writeVerdict } from '../../run/folder/whole-files.ts';
import type { RunOptions } from '../../run/run-test.ts';
import { runUnbypassed } from '../../run/run-unbypassed.ts';
import { buildSpec } from '../../run/spec/build-spec.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { scheduledParameters } from '../compare/planned-part.ts';
import type { CampaignFault, CampaignRun } from '../formats/campaign.ts';
import { signaturesOf } from '../formats/hunt-coverage.ts';
import { fittingNodes } from '../hunt/generate/build.ts';
import { obstacleTo } from '../hunt/generate/check-obstacles.ts';
import { isSingleNode } from '../hunt/generate/declared.ts';
import { withFinalCheck } from '../hunt/generate/final-checks.ts';
import { realStrategy } from '../hunt/generate/real.ts';
import { type KnownFailure, newSymptoms } from '../hunt/known/match.ts';
import { serializeRepro } from '../hunt/repro/repro.ts';
import { outcomeIn, type RealOutcome } from '../hunt/run-real.ts';
import type { Run } from '../hunt/runner.ts';
import { claimsOfTest } from '../hunt/test-claims.ts';
import { hostSaturation, isHarnessLimited } from '../saturation.ts';
import { randomTestsName } from './fault-groups.ts';
import type { CampaignTest } from './options.ts';
import type { RealCell } from './plan.ts';
import { reproFile, reproOfRun } from './repro.ts';
import { downtimeByThreshold, phasesIn } from './summary/threshold.ts';

/** Which run folders are kept. */
export type Keep = 'all' | 'failures';

export interface RealOptions {
  /** The campaign's folder. */
  readonly folder: string;
  readonly keep: Keep;
  /** The parts of the test that all runs share. */
  readonly asked: CampaignTest;
  readonly knownFailures?: readonly KnownFailure[];
  readonly run: Omit<RunOptions, 'store' | 'summary'>;
}

/** The run's own folder has the complete reasons. */
const reasonsMax = 5;
const reasonLength = 400;

const preferredNodes = 5;

/** The test of one system in a cell. Throws BadInput if it is invalid. */
export function specOf(
  cell: Pick<RealCell, 'group' | 'seed' | 'endsCalm'>,
  system: string,
  asked: CampaignTest = {},
): TestSpec {
  const spec = testOfGroup(cell, system, asked);
  return cell.endsCalm && !obstacleTo('idle', spec, []) ? withFinalCheck(spec, 'idle') : spec;
}

function testOfGroup(
  { group, seed }: Pick<RealCell, 'group' | 'seed'>,
  system: string,
  asked: CampaignTest,
): TestSpec {
  const name = `${group.name}-seed-${seed}-${system}`;
  const subject = { system, systemOptions: asked.systemOptions };
  const nodes = fittingNodes(subject, isSingleNode(subject) ? 1 : preferredNodes);
  const { kinds: nemesis, intensity, seconds: time } = group;
  const request = { ...asked, system, nemesis, intensity, nodes, time, name };
  if (group.name !== randomTestsName) return buildSpec(request, seed);
  // The campaign's workload options are those of this workload.
  const { workload } = buildSpec({ ...request, schedule: [] }, seed);
  return {
    ...realStrategy.generate({ ...asked, system, workload }, seed),
    ...pickFields(asked, ['outageThresholdMs']),
    name,
  };
}

/** Resolves with undefined if the run was interrupted before anything failed. */
export async function runReal(
  cell: RealCell,
  system: string,
  { folder, keep, asked, run, knownFailures }: RealOptions,
): Promise<CampaignRun | undefined> {
  const spec = specOf(cell, system, asked);
  const about = {
    system,
    group: cell.group.name,
    workload: spec.workload,
    seed: cell.seed,
    seconds: spec.time,
  };
  const store = join(folder, 'real');
  try {
    // Left by a killed campaign.
    rmSync(join(store, spec.name), { recursive: true, force: true });
    const made = await runUnbypassed(spec, { ...run, store, summary: false });
    const { results } = made;
    const hasFailed = isFailure(results.exitCode);
    if (run.signal?.aborted === true && !hasFailed) return undefined;
    const failed = hasFailed && (await outcomeIn(made, knownFailures));
    const missed = await missedIn(made.folder, results);
    const evidence = await evidenceWithCauses(await readRecorded(made.folder));
    const byThreshold =
      spec.outageThresholdMs === undefined &&
      downtimeByThreshold(evidence.history, evidence.milestones);
    const isSaturated =
      hostSaturation({ spec, results }) !== undefined || isHarnessLimited({ spec, results });
    const isKept = keep === 'all' || results.exitCode !== exitCodes.valid;
    // Each test has a folder of its own above that of its run.
    if (!isKept) rmSync(dirname(made.folder), { recursive: true, force: true });
    return {
      ...about,
      ...(isKept ? { folder: relative(folder, made.folder) } : {}),
      ...metricsOf(results),
      ...(isSaturated && { isSaturated }),
      ...faultFreeIn(evidence),
      faults: faultsOf(results, spec, evidence),
      ...(byThreshold && { byThreshold }),
      ...(missed === undefined ? {} : { missed }),
      ...(failed && keepFailure({ spec, outcome: failed }, cell.seed, folder)),
    };
  } catch (error) {
    if (error instanceof Interrupted || run.signal?.aborted === true) return undefined;
    // A harness failure is recorded as such, and does not end the campaign.
    return { ...about, ...withoutResults(error) };
  }
}

const isFailure = (exitCode: number): boolean =>
  exitCode === exitCodes.violation || exitCode === exitCodes.notRecovered;

/** The untested claims, if nothing else makes the run inconclusive. Other runs may test them. */
export async function missedIn(folder: string, results: Results): Promise<string[] | undefined> {
  const { exitCode, checkers, claims = [] } = results;
  if (exitCode !== exitCodes.unknown) return undefined;
  if (Object.values(checkers).some(({ valid }) => valid !== true)) return undefined;
  if (findings(await readRecorded(folder), results).length > 0) return undefined;
  return gapsOfRun(claims).map(({ name }) => name);
}

/** A run whose failures are all known passes for what it has tested. */
export function mutedRun(run: Run): Partial<CampaignRun> {
  const { claims } = claimsOfTest(run);
  const gaps = gapsOfRun(claims);
  if (gaps.length === 0) return { claims, known: true };
  const missed = gaps.map(({ name }) => name);
  return { claims, missed, exitCode: exitCodes.unknown, headline: gapTexts(gaps).at(-1) };
}

/**
 * Saves the repro of a failed run. Returns what its failures, known or new, change in its summary.
 */
function keepFailure({ spec, outcome }: Run<RealOutcome>, seed: number, campaignFolder: string) {
  const { verdict, folder, results } = outcome;
  const repro = reproOfRun(outcome);
  if (repro === undefined || verdict.kind !== 'failed') return {};
  writeVerdict(false, () => writeWhole(folder, reproFile, serializeRepro(repro)));
  const kinds = results.faults.filter(hadEffect).map(({ kind }) => kind);
  const signatures = signaturesOf([seed], symptomsIn(verdict), kinds);
  if (newSymptoms(verdict).length === 0) {
    return verdict.doubt === undefined
      ? { signatures, ...mutedRun({ spec, outcome }) }
      : { signatures, exitCode: exitCodes.unknown, headline: verdict.doubt };
  }
  // The run's own headline may be that of a known failure.
  const isHeadlined = results.failure?.signature === verdict.signature;
  return {
    signatures,
    repro: relative(campaignFolder, join(folder, reproFile)),
    ...(!isHeadlined && { headline: verdict.signature }),
  };
}

const shortened = (text: string): string =>
  text.length <= reasonLength ? text : `${text.slice(0, reasonLength - 1).toWellFormed()}…`;

const withoutResults = (error: unknown) => ({
  exitCode: exitCodes.harnessFailure,
  reasons: [shortened(messageOf(error))],
  counts: { ok: 0, fail: 0, info: 0 },
  availability: 0,
  longestOutageMs: 0,
  leaderChanges: 0,
  faults: [],
});

function reachedIn({ checkers }: Results): Pick<CampaignRun, 'reached'> {
  const reached = assertionsReached(checkers);
  return Object.keys(reached).length === 0 ? {} : { reached };
}

function faultFreeIn(evidence: EpisodeEvidence): Pick<CampaignRun, 'faultFree'> {
  const figures = faultFreeEpisode(evidence)?.figures;
  if (figures === undefined) return {};
  const { latencyP50Ms = null, messagesPerOp = null, fsyncsPerOp = null } = figures;
  return { faultFree: { latencyP50Ms, messagesPerOp, fsyncsPerOp } };
}

const metricsOf = (results: Results) => ({
  ...reachedIn(results),
  exitCode: results.exitCode,
  claims: results.claims,
  reasons: results.reasons.slice(0, reasonsMax).map(shortened),
  ...(results.evidence && { headline: results.evidence.headline }),
  counts: results.counts,
  availability: results.availability.fraction,
  longestOutageMs: results.availability.longestOutageMs,
  outageThresholdMs: results.availability.windowMs,
  leaderChanges: results.leader.changes ?? 0,
});

/**
 * The nth firing of a kind on a target is the same entry of the schedule in every system: schedules
 * are played in order.
 */
function faultsOf({ faults }: Results, spec: TestSpec, evidence: EpisodeEvidence): CampaignFault[] {
  const seen = new Map<string, number>();
  const attempts = measuredAttempts(evidence);
  const spans = downtimeSpans(attempts, evidence);
  const spanOf = evidence.faults.map((fault) => spans.get(fault));
  return faults.map((fault, i) => {
    const { kind, target, outcome } = fault;
    const what = `${kind} ${target} ${JSON.stringify(fault.parameters ?? null)}`;
    const count = (seen.get(what) ?? 0) + 1;
    seen.set(what, count);
    const window = evidence.faults[i];
    return {
      kind,
      target,
      ...(window &&
        hadEffect(fault) && { role: describeTargets(window, evidence.leaderships, spec.nodes) }),
      // A retry is not in the schedule, so it has only its recorded parameters.
      ...(fault.parameters !== undefined && { parameters: Object(fault.parameters) }),
      ...scheduledParameters(kind, window?.index ?? i, spec),
      firing: `${what} ${count}`,
      outcome: outcome.kind,
      hit: hadEffect(fault) ? [...rolesOf(fault, spec.nodes)] : [],
      lostMs: fault.lostMs ?? null,
      readDowntimeMs: fault.availability?.reads?.lostMs ?? null,
      writeDowntimeMs: fault.availability?.writes?.lostMs ?? null,
      ...phasesIn(attempts, spanOf[i], evidence.milestones),
      detectionMs: fault.detectionMs ?? null,
      timeToFirstOkMs: fault.timeToFirstOkMs,
      recoveryMs: fault.recoveryMs,
      ...(fault.degradedMs === undefined ? {} : { degradedMs: fault.degradedMs }),
      ...(fault.catchUpMs === undefined ? {} : { catchUpMs: fault.catchUpMs }),
      unavailableMs: fault.unavailableMs,
    };
  });
}

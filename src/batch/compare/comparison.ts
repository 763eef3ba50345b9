/**
 * From the runs of a comparison to the differences between the systems: its results, report and
 * summary.
 */

import { join, relative } from 'node:path';
import { worst } from '#checkers/index';
import { faultLooks } from '#nemesis/index';
import { exitCodes } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import { documentText } from '#packages/core/format';
import { byTarget, firingsOf, matched, type Round } from '#packages/core/metrics/alike';
import { clientLimitsIn } from '#packages/core/metrics/blocked';
import { type ComparedMetric, compareEpisodes } from '#packages/core/metrics/compare';
import { type Episode, episodesOf, faultFreeEpisode } from '#packages/core/metrics/episodes';
import { firstAtLeast } from '#packages/core/metrics/gaps';
import { commonThresholdMs, measuredAttempts } from '#packages/core/metrics/outage-threshold';
import type { Stopping } from '#packages/core/metrics/sequential';
import { niceBinMs, throughput } from '#packages/core/metrics/throughput';
import { type Bin, binsOf, pooled } from '#packages/core/metrics/timeline';
import type { FaultFigures, Leadership } from '#packages/core/metrics/types';
import { measuredSpan } from '#packages/core/metrics/warm-up';
import { shortPath } from '#packages/core/short-path';
import type { CompareSummary } from '#reports/compare/console';
import { compareJunit, compareMarkdown } from '#reports/compare/files';
import { renderCompareHtml } from '#reports/compare/html';
import { labelledReport } from '#reports/compare/labelled';
import {
  endedEarly,
  headlines,
  rankingWarnings,
  soFarText,
  verdictName,
} from '#reports/compare/text';
import type {
  ComparedRound,
  ComparedRun,
  CompareReportData,
  Overview,
} from '#reports/compare/types';
import { allowanceInWords } from '#reports/curves/capacity-text';
import { comparisonCsv } from '#reports/curves/csv';
import { firingInWords, titled } from '#reports/kit/fault-sentence';
import { roundTripsText } from '#reports/kit/region-text';
import type { Results } from '#reports/run/results';
import type { Analyzed } from '../../run/analyze/analyze.ts';
import { writeWhole } from '../../run/folder/folder.ts';
import {
  evidenceWithCauses,
  isPaced,
  measureRun,
  type Recorded,
  readRecorded,
  withThreshold,
  workloadOf,
} from '../../run/folder/recorded.ts';
import { runFiles } from '../../run/folder/run-files.ts';
import { writeVerdict } from '../../run/folder/whole-files.ts';
import {
  isLeaderless,
  nodeNames,
  type TestRequest,
  withoutRoles,
} from '../../run/spec/build-spec.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { worldKindOf } from '../../run/spec/worlds.ts';
import { systems } from '../../systems/index.ts';
import type { BatchResult } from '../batch-folder.ts';
import { toxiproxyFlag } from '../command-for.ts';
import { isHarnessLimited } from '../saturation.ts';
import { timeoutsOf } from '../timeouts.ts';
import { hasUnknownLeader } from '../unknown-leader.ts';
import { compareCommand } from './command.ts';
import { durabilityWarning } from './durability.ts';
import { csvFile, exitCodeAmong } from './folder.ts';
import { cutShortFailovers, type HarnessEvidence, harnessEffects } from './harness-effects.ts';
import { plannedPart, withParameters } from './planned-part.ts';
import { regionLatencies } from './region-latency.ts';
import { logsReads, mixWarning, readsWarning, workWarning } from './same-mix.ts';
import { countsLatency, saturatedRoundsIn, withoutLatency } from './saturated-rounds.ts';

export interface CompareRequest extends Omit<TestRequest, 'system' | 'systemOptions'> {
  /** At least two, each once, with their options: `raft`, `raft:preVote=false`. */
  readonly systems: readonly string[];
  /** In a stored comparison: the files of the user's systems, which must be loaded first. */
  readonly systemFiles?: readonly string[];
  /** The stored runs to compare, as the user named them. If omitted, new runs are made. */
  readonly runs?: readonly string[];
  /** Each system runs once per round. */
  readonly rounds: number;
  readonly seed: number;
}

/** What `dissent compare --json` prints. */
export interface Comparison extends Overview {
  readonly valid: Results['valid'];
  /** The stored runs that were compared, if no new runs were made. */
  readonly runs?: readonly string[];
  /** The number of runs of each system. */
  readonly rounds: number;
  /** The Toxiproxy server that was requested, without credentials. Omitted for the default. */
  readonly toxiproxy?: string;
  /** One sentence for each run that is not valid; omitted if all are. */
  readonly notValid?: readonly string[];
  /** Path of the report. */
  readonly report: string;
  /** The harness failure that ended it before its last round, if any. */
  readonly harnessFailure?: string;
}

export type Compared = BatchResult<Comparison>;

/** One finished run of one system in one round. */
export interface Run {
  /** With its non-default options. */
  readonly system: string;
  readonly round: number;
  readonly spec: TestSpec;
  readonly folder: string;
  readonly results: Results;
  readonly episodes: readonly Episode[];
  /** The threshold with which the episodes were measured. */
  readonly outageThresholdMs: number;
  /** The fraction of reads among the operations of the workload. */
  readonly readShare: number;
  /** Whether its reads became entries of the log, if the run shows that. */
  readonly logsReads?: boolean | undefined;
  readonly harness: HarnessEvidence;
  /** By name: `linearizable`. */
  readonly verdict: string;
  readonly network: string;
  readonly bins: readonly Bin[];
  readonly part: ComparedRun;
}

/** Width of a bar in the throughput charts, ms. */
const binMs = 250;

/** Bins of the timeline: wide enough for a latency quantile, and few enough for `results.json`. */
const timelineBinMs = (seconds: number): number => Math.max(200, niceBinMs(seconds * 1000, 180));

/** A run that has been analyzed, as a part of the comparison in `folder`. */
export async function runOf(
  folder: string,
  { system, round }: Pick<Run, 'system' | 'round'>,
  { folder: own, results }: Analyzed,
  thresholdMs?: number,
): Promise<Run> {
  const recorded = withThreshold(await readRecorded(own), thresholdMs);
  const { spec } = recorded;
  const evidence = plannedPart(await evidenceWithCauses(recorded), spec);
  const attempts = measuredAttempts(evidence);
  const { outageThresholdMs, isRead, invokeNs } = attempts;
  const { faults: played } =
    outageThresholdMs === results.availability.windowMs ? results : await measureRun(recorded);
  // Both lists are chronological.
  const faults = played.slice(0, evidence.faults.length);
  const invoked = firstAtLeast(invokeNs, evidence.workloadEndNs);
  const widthMs = timelineBinMs(spec.time);
  return {
    system,
    round,
    spec,
    folder: own,
    results,
    episodes: episodesOf(evidence)
      .map((one) => withParameters(one, spec))
      .concat(faultFreeEpisode(evidence) ?? []),
    outageThresholdMs,
    readShare: isRead.subarray(0, invoked).reduce((sum, one) => sum + one, 0) / invoked,
    logsReads: logsReads(attempts, evidence),
    harness: {
      ...clientLimitsIn(attempts, measuredSpan(attempts, evidence), spec.opTimeoutMs),
      cutShort: cutShortFailovers(evidence, outageThresholdMs),
      tickMs: evidence.samples.every(({ tickMs }) => tickMs)
        ? evidence.samples[0]?.tickMs
        : undefined,
    },
    verdict: verdictName(
      results,
      spec.consistencyModels ?? workloadOf(recorded).checkers.map(({ name }) => name),
    ),
    network: networkOf(recorded),
    bins: binsOf(attempts, widthMs, Math.floor((spec.time * 1000) / widthMs)),
    part: {
      durationMs: attempts.lastNs / 1e6,
      system,
      valid: results.valid,
      exitCode: results.exitCode,
      reasons: results.reasons,
      report: relative(folder, join(own, runFiles.report)),
      throughput: throughput(attempts, binMs),
      faults,
      faultWords: faults.map(firingInWords),
      leaderships: evidence.leaderships,
    },
  };
}

function networkOf({ spec, circumstances: { proxy } }: Recorded): string {
  const real = proxy === undefined ? 'real processes' : `Toxiproxy server: ${proxy}`;
  const allowance = typeof spec.nodeCpu === 'number' ? `,${allowanceInWords(spec.nodeCpu)}` : '';
  const network = worldKindOf(spec).hasHosts ? real + allowance : 'deterministic simulation';
  return spec.regions ? `${network}, with round trips of ${roundTripsText(spec.regions)}` : network;
}

/** Measures those runs again whose own outage threshold is not the comparison's. */
export async function atCommonThreshold<Some extends Pick<Finished, 'request' | 'folder' | 'runs'>>(
  finished: Some,
): Promise<Some> {
  const ms = finished.request.outageThresholdMs ?? commonThresholdMs(finished.runs);
  return { ...finished, runs: await atThreshold(ms, finished.folder, finished.runs) };
}

export async function atThreshold(
  ms: number,
  folder: string,
  given: readonly Run[],
): Promise<Run[]> {
  const runs: Run[] = [];
  for (const run of given)
    runs.push(run.outageThresholdMs === ms ? run : await runOf(folder, run, run, ms));
  return runs;
}

function unrankedIn(runs: readonly Run[]) {
  const withAnyRun = (matches: (run: Run) => boolean): string[] => [
    ...new Set(runs.filter(matches).map(({ system }) => system)),
  ];
  return {
    invalid: withAnyRun(({ results }) => results.valid === false),
    harnessLimited: withAnyRun(isHarnessLimited),
    unequalMix: mixWarning(runs),
    unequalWork: workWarning(runs),
    unequalReads: readsWarning(runs),
  };
}

export function tableOf(runs: readonly Run[], levelShare?: number): ComparedMetric[] {
  const { unequalMix, unequalWork, unequalReads, ...unranked } = unrankedIn(runs);
  const isMixUnequal = unequalMix !== undefined;
  const saturated = saturatedRoundsIn(runs);
  const isHostSaturated = saturated?.areLeftOut === false;
  const counted = runs.map((run) =>
    countsLatency(run.round, saturated)
      ? run
      : { ...run, episodes: run.episodes.map(withoutLatency) },
  );
  const withheld = {
    ...unranked,
    isMixUnequal,
    isWorkUnequal: unequalWork !== undefined,
    areReadsUnequal: unequalReads !== undefined,
    isHostSaturated,
  };
  return compareEpisodes(episodesByRound(counted), withheld, levelShare);
}

function overviewOf(
  { request, runs, stopping }: Finished,
  levelShare = stopping?.levelShare,
): Overview {
  const { systems, outageThresholdMs } = request;
  const { invalid, harnessLimited, unequalMix, ...unequal } = unrankedIn(runs);
  const unequalWork = unequal.unequalWork ?? unequal.unequalReads;
  const unequalDurability = durabilityWarning(runs);
  const blind = runs.filter(
    (run) => run.spec.nodes > 1 && run.spec.schedule.length > 0 && isLeaderUnknown(run),
  );
  const unknownLeader = [...new Set(blind.map(({ system }) => system))];
  const rounds = episodesByRound(runs);
  const time = runs[0]?.spec.time ?? 0;
  const offered = runs[0]?.results.load?.offered;
  const dependsOn = harnessEffects(runs);
  const saturated = saturatedRoundsIn(runs);
  const latencyByRegion = regionLatencies(
    runs.filter(({ round }) => countsLatency(round, saturated)),
  );
  const widthMs = timelineBinMs(time);
  const bySystem = <Value>(of: (own: readonly Run[]) => Value): Record<string, Value> =>
    Object.fromEntries(
      systems.map((name) => [name, of(runs.filter(({ system }) => system === name))]),
    );
  return {
    systems,
    time,
    ...(offered !== undefined && { offered }),
    verdicts: bySystem((own) => own.map(({ verdict }) => verdict)),
    timeouts: bySystem(([first]) => (first === undefined ? [] : timeoutsOf(first.spec))),
    network: [...new Set(runs.map(({ network }) => network))].join('; '),
    outageThreshold: {
      ms: commonThresholdMs(runs),
      ...(outageThresholdMs !== undefined && { isSet: true }),
    },
    ...(latencyByRegion.length > 0 && { latencyByRegion }),
    ...(invalid.length > 0 && { invalid }),
    ...(unequalMix !== undefined && { unequalMix }),
    ...(unequalWork !== undefined && { unequalWork }),
    ...(unequalDurability !== undefined && { unequalDurability }),
    ...(unknownLeader.length > 0 && { unknownLeader }),
    ...(harnessLimited.length > 0 && { harnessLimited }),
    ...(saturated && { saturated }),
    ...(dependsOn.length > 0 && { dependsOn }),
    ...(stopping && { stopping }),
    differences: controlsOf(runs).differences,
    table: titled(tableOf(runs, levelShare)),
    firings: byRound(runs).every(isSameSchedule) ? titled(firingsOf(rounds)) : [],
    timeline: {
      binMs: widthMs,
      systems: bySystem((own) =>
        pooled(
          own.map(({ bins }) => bins),
          widthMs,
        ),
      ),
    },
  };
}

export interface Finished {
  readonly request: CompareRequest;
  readonly folder: string;
  readonly startedAt: string;
  readonly runs: readonly Run[];
  readonly interrupted: boolean;
  readonly stopping?: Stopping | undefined;
  readonly toxiproxy?: string | undefined;
  readonly harnessFailure?: string;
}

const notValidIn = (runs: readonly Run[]): readonly string[] =>
  runs
    .filter(({ results }) => results.valid !== true || results.exitCode !== exitCodes.valid)
    .map(
      ({ round, system, results }) => `round ${round}, ${system}: ${results.reasons.join('; ')}`,
    );

/** Compares the runs, and writes the results and the report. */
export async function conclude(given: Finished): Promise<Compared> {
  const finished = await atCommonThreshold(given);
  const { request, folder, runs, interrupted, harnessFailure } = finished;
  const overview = overviewOf(finished);
  const valid = worst([...runs.map((run) => run.results.valid), interrupted ? 'unknown' : true]);
  const report = join(folder, runFiles.report);
  const notValid = notValidIn(runs);
  const comparison = {
    valid,
    ...overview,
    ...(request.runs && { runs: request.runs }),
    rounds: request.rounds,
    ...withoutUndefined(toxiproxyFlag(finished)),
    ...(notValid.length === 0 ? {} : { notValid }),
    report: shortPath(report),
    ...(harnessFailure === undefined ? {} : { harnessFailure }),
  };
  writeVerdict(valid, () => {
    writeWhole(folder, 'schedules.json', `${JSON.stringify(schedulesOf(runs), null, 2)}\n`);
    const data = reportDataOf(finished, overview, valid);
    if (data !== undefined) {
      const shown = labelledReport(data);
      writeWhole(folder, runFiles.report, renderCompareHtml(shown));
      writeWhole(folder, runFiles.junit, compareJunit(data));
      writeWhole(folder, runFiles.summary, compareMarkdown(shown));
    }
    writeWhole(folder, runFiles.results, documentText(comparison));
    writeWhole(folder, csvFile, comparisonCsv(overview));
  });
  const codes = runs.map(({ results }) => results.exitCode);
  return {
    folder,
    result: comparison,
    exitCode: exitCodeAmong(codes, interrupted, harnessFailure),
  };
}

/**
 * Writes the report of the rounds so far, and returns its summary. It tests no difference, so the
 * final test keeps its whole significance level. The runs must have one outage threshold.
 */
export function reportSoFar(finished: Finished): CompareSummary {
  const { request, folder, runs } = finished;
  const overview = overviewOf(finished, 0);
  const soFar = { ...overview, rounds: byRound(runs).length, plannedRounds: request.rounds };
  const data = reportDataOf(
    finished,
    overview,
    worst([...runs.map((run) => run.results.valid), 'unknown']),
  );
  const report = join(folder, runFiles.report);
  if (data !== undefined) {
    const warnings = [`${soFarText(soFar)} Reload this page for later rounds.`, ...data.warnings];
    const shown = labelledReport({ ...data, headlines: headlines(soFar), warnings });
    writeWhole(folder, runFiles.report, renderCompareHtml(shown));
  }
  return { ...soFar, notValid: notValidIn(runs), report: shortPath(report) };
}

/** In the order of the rounds. */
const byRound = (runs: readonly Run[]): (readonly Run[])[] => [
  ...Map.groupBy(runs, ({ round }) => round).values(),
];

/** The same faults at the same times, aimed at roles only in systems that have them. */
function isSameSchedule(runs: readonly Run[]): boolean {
  const planned = (runs.find(({ spec }) => !isLeaderless(spec)) ?? runs[0])?.spec.schedule ?? [];
  return runs.every(({ spec }) => {
    const [own, asked] = isLeaderless(spec)
      ? [spec.schedule.map(withoutRoles), planned.map(withoutRoles)]
      : [spec.schedule, planned];
    return JSON.stringify(own) === JSON.stringify(asked);
  });
}

const showsLeader = ({ part, results }: Run): boolean =>
  part.leaderships.length > 0 || results.faults.some(({ leader }) => leader !== undefined);

/** The adapter of a stored run may not be loaded. */
const isLeaderUnknown = (run: Run): boolean =>
  systems.has(run.spec.system) ? hasUnknownLeader(run.spec) : !showsLeader(run);

/** Stored runs may have different schedules, and their faults then do not correspond. */
const episodesByRound = (runs: readonly Run[]): Round[] =>
  byRound(runs).map((round) => {
    const isSame = isSameSchedule(round);
    const apart = ({ system, episodes }: Run): readonly Episode[] =>
      episodes.map(({ firing, ...episode }) =>
        firing === undefined ? episode : { ...episode, firing: `${system} ${firing}` },
      );
    const episodes = round.map((run) => [run.system, isSame ? run.episodes : apart(run)] as const);
    const blind = round.find(isLeaderUnknown);
    if (blind !== undefined) {
      const isAimed = round.some(({ spec }) =>
        spec.schedule.some((one) => one.withLeader !== undefined),
      );
      const own = Object.fromEntries(episodes);
      return isAimed ? own : byTarget(own, blind.system);
    }
    const leaderless = round.filter(({ spec }) => isLeaderless(spec));
    return matched(Object.fromEntries(episodes), new Set(leaderless.map(({ system }) => system)));
  });

/**
 * The proof that all systems of a round got the same faults at the same times on the same roles.
 */
function schedulesOf(runs: readonly Run[]) {
  return byRound(runs).map((own) => {
    return {
      round: own[0]?.round,
      seed: own[0]?.spec.seed,
      identical: isSameSchedule(own),
      resolvedAlike: new Set(own.map((run) => JSON.stringify(rolesOf(run)))).size === 1,
      largestStartDifferenceMs: startDifferenceMs(own),
      schedule: own[0]?.spec.schedule,
      systems: Object.fromEntries(own.map((run) => [run.system, resolvedOf(run)])),
    };
  });
}

const resolvedOf = (run: Run) =>
  run.part.faults.map((fault) => {
    const { kind, target, resolved, startMs, endMs, outcome } = fault;
    const hit = resolved.map((node) => ({
      node,
      role: roleWhenHit(fault, node, run),
    }));
    return { kind, target, resolved: hit, startMs, endMs, outcome };
  });

/** The roles that were hit, without the names and times, which differ between clusters. */
const rolesOf = (run: Run) =>
  resolvedOf(run).map(({ kind, target, resolved, outcome }) => ({
    kind,
    target,
    outcome: outcome.kind,
    roles: resolved.map(({ role }) => role).sort(),
  }));

/** How far apart the same fault took effect in two systems, at most. */
function startDifferenceMs(runs: readonly Run[]): number {
  const count = Math.max(0, ...runs.map(({ part }) => part.faults.length));
  const differences = Array.from({ length: count }, (_, i) => {
    const starts = runs.flatMap(({ part }) => part.faults[i]?.startMs ?? []);
    return Math.max(...starts) - Math.min(...starts);
  });
  return Math.max(0, ...differences);
}

/**
 * A node's role when a fault hit it. A killed leader led until the kill, although the whole fault
 * takes effect a little later.
 */
function roleWhenHit(
  { strikes = [], startMs, leader }: FaultFigures,
  node: string,
  run: Run,
): 'leader' | 'follower' | 'peer' | 'unknown' {
  if (!showsLeader(run))
    return isLeaderless(run.spec) && !isLeaderUnknown(run) ? 'peer' : 'unknown';
  const known = strikes.find((strike) => strike.node === node)?.wasLeader;
  const led = (one: Leadership): boolean =>
    one.node === node && one.startMs <= startMs && startMs <= one.endMs + 1;
  const { leaderships } = run.part;
  return (known ?? (leaderships.length > 0 ? leaderships.some(led) : leader === node))
    ? 'leader'
    : 'follower';
}

function reportDataOf(
  { request, startedAt, runs, folder, interrupted, harnessFailure, toxiproxy }: Finished,
  overview: Overview,
  valid: Results['valid'],
): CompareReportData | undefined {
  const [first] = runs;
  if (first === undefined) return undefined;
  const { spec } = first;
  const controls = controlsOf(runs);
  const ends = runs.flatMap(({ part }) => part.faults.map((fault) => fault.endMs));
  return {
    version: 1,
    valid,
    ...overview,
    workload: spec.workload,
    claim: workloadOf(first).claim,
    nodes: nodeNames(spec.nodes),
    clients: spec.clients,
    ...(isPaced(spec) && { rate: spec.rate }),
    seed: request.seed,
    nemesis: spec.nemesis,
    startedAt,
    command: compareCommand(request, spec, folder, toxiproxy),
    ...controls,
    faultLooks: faultLooks(),
    headlines: headlines({ ...overview, rounds: request.rounds }),
    warnings: [
      ...rankingWarnings(overview),
      ...(interrupted && harnessFailure === undefined
        ? ['The comparison was stopped before all rounds were over.']
        : []),
      ...(harnessFailure === undefined ? [] : [endedEarly(harnessFailure)]),
    ],
    isSameSchedule: byRound(runs).every(isSameSchedule),
    rounds: roundsOf(runs),
    durationMs: Math.max(spec.time * 1000, ...ends),
  };
}

const roundsOf = (runs: readonly Run[]): ComparedRound[] =>
  byRound(runs).map((own) => ({
    round: own[0]?.round ?? 0,
    seed: own[0]?.spec.seed ?? 0,
    runs: own.map((run) => run.part),
  }));

/** Settings that are equal in all systems, and those that only some have or that differ. */
function controlsOf(runs: readonly Run[]) {
  const bySystem = new Map(runs.map(({ system, spec }) => [system, settingsOf(spec)]));
  const all = [...bySystem.values()];
  const names = new Set(all.flatMap((settings) => [...settings.keys()]));
  const equal = [...names].filter((name) => new Set(all.map((s) => s.get(name))).size === 1);
  return {
    controls: Object.fromEntries(equal.map((name) => [name, all[0]?.get(name) ?? ''])),
    differences: Object.fromEntries(
      [...bySystem].map(([system, settings]) => [
        system,
        Object.fromEntries([...settings].filter(([name]) => !equal.includes(name))),
      ]),
    ),
  };
}

/** Of the test and of the system, as they can be printed. */
function settingsOf(spec: TestSpec): ReadonlyMap<string, string> {
  const own = systems.get(spec.system)?.controls(spec.systemOptions) ?? {};
  return new Map(
    Object.entries({
      nodes: spec.nodes,
      clients: spec.clients,
      ...(spec.spareClients && { spareClients: spec.spareClients }),
      ...(isPaced(spec) && { rate: spec.rate }),
      opTimeoutMs: spec.opTimeoutMs,
      ...(spec.consistencyModels && { consistencyModel: spec.consistencyModels.join(', ') }),
      ...spec.workloadOptions,
      ...own,
    }).map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)]),
  );
}

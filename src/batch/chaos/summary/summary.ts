/** Summarizes `campaign.json` for its report: aggregates of bounded size, failures first. */

import { join } from 'node:path';
import { exitCodes } from '#packages/core/errors';
import { type FaultClass, keyOf } from '#packages/core/metrics/alike';
import type { KindCoverage } from '#packages/core/metrics/coverage';
import { shellWord } from '#packages/core/shell-word';
import type { Bug } from '#reports/bugs/types';
import type {
  CampaignFailure,
  CampaignReportData,
  CounterRow,
  EarlierFailure,
  FigureTrend,
  GroupRow,
  ImpactDistribution,
  ImpactRow,
  impactMetrics,
  Outcome,
  RunRow,
  Trend,
} from '#reports/campaign/types';
import { missingEvidence } from '#reports/hunt/coverage';
import { reproSize } from '#reports/hunt/failure-lines';
import { titled } from '#reports/kit/fault-sentence';
import { failureText } from '#reports/verdict/failure-title';
import type { TestResult } from '../../bugs/sighting.ts';
import type {
  Campaign,
  CampaignFault,
  CampaignHunt,
  CampaignReplay,
  CampaignRun,
} from '../../formats/campaign.ts';
import { leftOut, presentAndMissing } from '../../formats/campaign-shards.ts';
import { type HuntCoverage, sumOfCoverage } from '../../formats/hunt-coverage.ts';
import { pageOf } from '../../hunt/repro/repro-page.ts';
import { groupNames, isOverlapping } from '../fault-groups.ts';
import { distinctDoubts } from '../inconclusive-hunts.ts';
import { exitCodeOf, madeUpFor, outcomeOf, rankOf } from '../outcome.ts';
import { shrinkingSaid } from '../repro.ts';
import { bugsIn } from './bugs.ts';
import { trendOf } from './changes.ts';
import { classesMax, classOfFault, comparedRuns } from './comparison.ts';
import { downtimeOf } from './downtime.ts';
import { atCommonThreshold } from './threshold.ts';

/** The report lists this many; campaign.json has all. */
const failuresMax = 100;

/** The report links this many runs, besides the failures. */
const runsMax = 400;

const counted = (all: readonly Outcome[]): Record<Outcome, number> => {
  const count: Record<Outcome, number> = {
    valid: 0,
    violation: 0,
    'not-recovered': 0,
    unknown: 0,
    harness: 0,
  };
  for (const outcome of all) count[outcome] += 1;
  return count;
};

function realFailure(run: CampaignRun, prefix: string): CampaignFailure[] {
  const outcome = outcomeOf(run);
  if (outcome === 'valid' || run.known) return [];
  const { system, group, seed, folder, repro = folder, command } = run;
  const replay = repro === undefined ? command : `npx dissent replay ${shellWord(prefix + repro)}`;
  const shrinking = shrinkingSaid(run);
  const reasons = [run.headline, ...run.reasons, shrinking].filter((one) => one !== undefined);
  return [
    {
      world: 'real',
      outcome,
      system,
      group,
      seed,
      reasons,
      ...(folder === undefined ? {} : { report: `${folder}/report.html` }),
      ...(replay === undefined ? {} : { replay }),
    },
  ];
}

const huntFailures = ({ group, result }: CampaignHunt, prefix: string): CampaignFailure[] =>
  result.failures.map((failure) => ({
    world: 'sim',
    outcome: failure.by === 'liveness' ? 'not-recovered' : 'violation',
    system: result.system,
    group,
    seed: failure.seed,
    reasons: [
      failure.headline,
      failureText({ ...failure, name: failure.invariant }),
      reproSize(failure),
    ].filter((one) => one !== undefined),
    ...(failure.page === undefined ? {} : { report: pageOf(failure.repro) }),
    replay: `npx dissent replay ${shellWord(prefix + failure.repro)}`,
  }));

/**
 * Nearest-rank percentiles, with an interpolated median as in a comparison. Unobserved values rank
 * last.
 */
function distributionOf(values: readonly (number | null)[]): ImpactDistribution {
  const sorted = values.filter((value) => value !== null).toSorted((a, b) => a - b);
  const ranked = (rank: number): number | null => sorted[Math.max(1, rank) - 1] ?? null;
  const at = (share: number): number | null => ranked(Math.ceil(share * values.length));
  const [lower, upper] = [at(0.5), ranked(Math.floor(values.length / 2) + 1)];
  return {
    n: values.length,
    missing: values.length - sorted.length,
    median: lower === null || upper === null ? null : (lower + upper) / 2,
    p90: at(0.9),
    max: at(1),
  };
}

function impactRow(
  { fault: kind, title }: FaultClass & Pick<ImpactRow, 'title'>,
  system: string,
  faults: readonly CampaignFault[],
): ImpactRow {
  const count = (outcome: CampaignFault['outcome']) =>
    faults.filter((fault) => fault.outcome === outcome).length;
  const hits = faults.filter(({ outcome }) => outcome === 'installed');
  const of = (metric: (typeof impactMetrics)[number]): ImpactDistribution => {
    const values = hits.flatMap((fault) => {
      const value =
        metric === 'lostMs' && fault.lostMs !== null ? downtimeOf(fault) : fault[metric];
      if (value === undefined) return [];
      // Without an outage there is no detection time, and a fault that was too short to measure has
      // no lost time.
      return value === null && (metric === 'detectionMs' || metric === 'lostMs') ? [] : [value];
    });
    return distributionOf(values);
  };
  return {
    kind,
    title,
    system,
    tookEffect: hits.length,
    skipped: count('skipped') + count('aborted'),
    failed: count('failed'),
    figures: {
      lostMs: of('lostMs'),
      detectionMs: of('detectionMs'),
      timeToFirstOkMs: of('timeToFirstOkMs'),
      recoveryMs: of('recoveryMs'),
      degradedMs: of('degradedMs'),
      catchUpMs: of('catchUpMs'),
    },
  };
}

const faultsIn = (runs: readonly CampaignRun[], system: string): readonly CampaignFault[] =>
  runs.filter((run) => run.system === system).flatMap((run) => run.faults);

const kindsIn = (runs: readonly CampaignRun[]): string[] => [
  ...new Set(runs.flatMap(({ faults }) => faults.map(({ kind }) => kind))),
];

/** The most frequent classes of faults, ordered by their titles. */
function impactRows(runs: readonly CampaignRun[], systems: readonly string[]): ImpactRow[] {
  const all = runs.flatMap(({ system, faults }) => faults.map((fault) => ({ system, fault })));
  const classes = [...Map.groupBy(all, ({ fault }) => keyOf(classOfFault(fault))).values()]
    .sort((a, b) => b.length - a.length)
    .slice(0, classesMax)
    .flatMap((injections) =>
      injections[0] ? { ...classOfFault(injections[0].fault), injections } : [],
    );
  const rows = titled(classes).flatMap(({ injections, ...about }) =>
    systems.flatMap((system) => {
      const own = injections.flatMap((one) => (one.system === system ? one.fault : []));
      return own.length === 0 ? [] : [impactRow(about, system, own)];
    }),
  );
  return rows.sort((a, b) => a.title.localeCompare(b.title, 'en'));
}

function groupRows({ runs, systems }: Campaign): GroupRow[] {
  return [...new Set(runs.map(({ group }) => group))].flatMap((group) =>
    systems.flatMap((system): GroupRow[] => {
      const own = runs.filter((run) => run.group === group && run.system === system);
      if (own.length === 0) return [];
      // A harness failure says nothing about availability.
      const shares = own
        .filter((run) => outcomeOf(run) !== 'harness')
        .map(({ availability }) => 1 - availability);
      const lost = distributionOf(shares);
      return [
        {
          group,
          kinds: kindsIn(own).toSorted(),
          system,
          outcomes: counted(own.map(outcomeOf)),
          availabilityMedian: lost.median === null ? null : 1 - lost.median,
          availabilityMin: lost.max === null ? null : 1 - lost.max,
        },
      ];
    }),
  );
}

function coverageRow(kind: string, faults: readonly CampaignFault[]): KindCoverage {
  const own = faults.filter((fault) => fault.kind === kind);
  const count = (outcome: CampaignFault['outcome']) =>
    own.filter((fault) => fault.outcome === outcome).length;
  const hit: Partial<Record<CampaignFault['hit'][number], number>> = {};
  for (const role of own.flatMap((fault) => fault.hit)) hit[role] = (hit[role] ?? 0) + 1;
  return {
    kind,
    installed: count('installed'),
    skipped: count('skipped') + count('aborted'),
    failed: count('failed'),
    hit,
  };
}

/**
 * Assertions of the programs under test that held in no run, with the system's name before them.
 */
function neverReached({ runs }: Campaign): string[] {
  const sums = new Map<string, number>();
  for (const { system, reached = {} } of runs) {
    for (const [name, count] of Object.entries(reached)) {
      const key = `${system}, ${name}`;
      sums.set(key, (sums.get(key) ?? 0) + count);
    }
  }
  return [...sums].filter(([, count]) => count === 0).map(([name]) => name);
}

/**
 * The sums of all hunts of a system; counters that were never reached come first, then the rarest.
 */
function counterRows({ hunts, systems }: Campaign): CounterRow[] {
  const sums = new Map<string, Record<string, number>>();
  for (const { result } of hunts) {
    for (const [name, count] of Object.entries(result.coverage)) {
      const sum = sums.get(name) ?? {};
      sum[result.system] = (sum[result.system] ?? 0) + count;
      sums.set(name, sum);
    }
  }
  const least = (counts: Readonly<Record<string, number>>): number =>
    Math.min(...systems.flatMap((system) => counts[system] ?? []));
  return [...sums]
    .map(([name, counts]) => ({ name, counts }))
    .toSorted((a, b) => least(a.counts) - least(b.counts));
}

const huntRow = ({ group, result }: CampaignHunt): CampaignReportData['hunts'][number] => ({
  group,
  system: result.system,
  seeds: result.runs,
  virtualSeconds: result.virtualSeconds,
  seconds: result.seconds,
  undecided: result.undecided,
  failures: result.failures.length,
  ...(result.valid === 'unknown' && { untested: missingEvidence(result) }),
});

const runRow = (run: CampaignRun): RunRow => ({
  system: run.system,
  group: run.group,
  seed: run.seed,
  outcome: outcomeOf(run),
  availability: run.availability,
  ...(run.folder === undefined || run.exitCode === exitCodes.harnessFailure
    ? {}
    : { report: `${run.folder}/report.html` }),
});

function failuresOf(campaign: Campaign, prefix: string): CampaignFailure[] {
  const madeUp = new Set(madeUpFor(campaign));
  const { hunts } = campaign;
  const runs = campaign.runs.filter((run) => !madeUp.has(run));
  const all = [
    ...hunts.flatMap((one) => huntFailures(one, prefix)),
    ...runs.flatMap((one) => realFailure(one, prefix)),
    ...distinctDoubts(hunts),
  ];
  return all.toSorted((a, b) => rankOf(a.outcome) - rankOf(b.outcome));
}

const signatureRows = ({ runs, hunts }: Campaign): CampaignReportData['signatures'] =>
  [...runs, ...hunts.map(({ result }) => result)].reduce<HuntCoverage>(
    (sum, { signatures }) => sumOfCoverage(sum, { signatures }),
    {},
  ).signatures ?? [];

function totalsOf({ runs, hunts }: Campaign): CampaignReportData['totals'] {
  const installed = runs.flatMap(({ faults }) =>
    faults.filter(({ outcome }) => outcome === 'installed'),
  );
  return {
    runs: runs.length,
    seeds: hunts.reduce((sum, { result }) => sum + result.runs, 0),
    virtualSeconds: hunts.reduce((sum, { result }) => sum + result.virtualSeconds, 0),
    operations: runs.reduce((sum, { counts }) => sum + counts.ok + counts.fail + counts.info, 0),
    faults: installed.length,
    kinds: new Set(installed.map(({ kind }) => kind)).size,
    outcomes: counted(runs.map(outcomeOf)),
  };
}

function earlierFailure(replayed: CampaignReplay, folder: string): EarlierFailure {
  const { repro, testDigest: _, ...rest } = replayed;
  return { ...rest, replay: `npx dissent replay ${shellWord(join(folder, repro))}` };
}

function bugChanges(bugs: readonly Bug[], hasEarlier: boolean): Omit<Trend, keyof FigureTrend> {
  const nameOf = ({ system, symptoms, title }: Bug): string => `${system}: ${symptoms[0] ?? title}`;
  return {
    newFailures: bugs.filter(({ change }) => hasEarlier && change === 'new').map(nameOf),
    returnedFailures: bugs.flatMap((bug) =>
      bug.returnedAfter ? { failure: nameOf(bug), lastSeenAt: bug.returnedAfter.at } : [],
    ),
  };
}

/**
 * `folder` is the campaign's, as a user would type it, for the lines that replay failures. Its
 * figures are compared with those of `earlier`, and `past` is what all earlier campaigns say about
 * bugs.
 */
export function summaryOf(
  stored: Campaign,
  folder: string,
  earlier: readonly Campaign[] = [],
  past: readonly TestResult[] = [],
): CampaignReportData {
  const { outageThreshold, ...campaign } = atCommonThreshold(stored);
  const { runs, hunts, systems, notRun } = campaign;
  const saturatedRuns = runs.filter(({ isSaturated }) => isSaturated).length;
  const calm = runs.filter(({ group }) => !isOverlapping(group));
  const prefix = folder === '' ? '' : `${folder}/`;
  const exitCode = exitCodeOf(campaign);
  const failures = failuresOf(campaign, prefix);
  const bugs = bugsIn(folder, stored, past);
  const found = exitCode === exitCodes.violation || exitCode === exitCodes.notRecovered;
  return {
    version: 1,
    valid: found ? false : exitCode === exitCodes.valid ? true : 'unknown',
    exitCode,
    systems,
    startedAt: campaign.startedAt,
    minutes: campaign.minutes,
    seconds: campaign.seconds,
    seed: campaign.seed,
    shards: presentAndMissing(campaign.shards, campaign.expectedGroups),
    leftOut: leftOut(campaign.shards, groupNames()).filter(
      (name) => !campaign.expectedGroups?.includes(name),
    ),
    interrupted: campaign.interrupted,
    command: campaign.command,
    totals: totalsOf(campaign),
    notRun,
    ...(campaign.longerCommand && { longerCommand: campaign.longerCommand }),
    madeUpFor: madeUpFor(campaign).length,
    neverReached: neverReached(campaign),
    bugs,
    failures: failures.slice(0, failuresMax),
    signatures: signatureRows(campaign),
    failuresLeft: Math.max(0, failures.length - failuresMax),
    ...(outageThreshold && { outageThreshold }),
    trend: { ...trendOf(stored, earlier), ...bugChanges(bugs, earlier.length > 0) },
    ...(stored.replayed && { replayed: stored.replayed.map((one) => earlierFailure(one, folder)) }),
    ...(saturatedRuns > 0 && { saturatedRuns }),
    ...comparedRuns(runs),
    impacts: impactRows(calm, systems),
    groups: groupRows(campaign),
    coverage: systems.map((system) => ({
      system,
      kinds: kindsIn(runs).map((kind) => coverageRow(kind, faultsIn(runs, system))),
    })),
    hunts: hunts.map(huntRow),
    counters: counterRows(campaign),
    runs: runs.slice(0, runsMax).map(runRow),
    runsLeft: Math.max(0, runs.length - runsMax),
  };
}

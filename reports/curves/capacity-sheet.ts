/** The report of `compare --capacity`. */

import { outcomeOfStep, type StepOutcome } from '#packages/core/metrics/capacity';
import {
  type Capacity,
  type CurvePoint,
  isImprecise,
} from '#packages/core/metrics/capacity-rounds';
import { meanOf } from '#packages/core/metrics/student';
import { consistencyInWords } from '../compare/text.ts';
import { duration, grouped, plural } from '../kit/text.ts';
import { resourceCells, resourceHeads } from '../run/resource-text.ts';
import { commonLoadSection, saturationFindings } from './capacity-causes.ts';
import { backlogCharts, latencyChart, throughputChart } from './capacity-charts.ts';
import {
  allowanceInWords,
  allRuns,
  capacityInWords,
  clearingCaveat,
  clearingInWords,
  disturbancesOf,
  findingsOf,
  headlineFigures,
  hostNote,
  objectiveInWords,
  rateInWords,
  runInWords,
  throttleNotes,
  wholePercent,
} from './capacity-text.ts';
import { labelledSheet } from './labelled.ts';
import { type Section, type Sheet, type Table, warningsOf } from './sheet.ts';
import type { Capacities, CapacityComparison, FaultCapacities } from './types.ts';

const quantiles = ['p50', 'p99'] as const;

const marksCaption =
  'Lines join the medians of the rounds, and small marks are single steps. Hollow marks were not sustained.';

const curveCaption = `Latency counts from the scheduled time of each request. ${marksCaption}`;

const latencyAt = (point: CurvePoint | undefined): string =>
  point === undefined
    ? '–'
    : `${duration(point.p50Ms)}, ${duration(point.p99Ms)} at ${rateInWords(point.throughput)}`;

/** `baseline`: the fault-free capacities, if these are not. */
function capacityTable({ capacity }: Capacities, baseline?: Capacities): Table {
  // The ratio of two lower bounds bounds nothing.
  const relative = (own: Capacity, healthy: Capacity | undefined): string =>
    !healthy?.perSecond ||
    [own, healthy].some((one) => one.isLowerBound || one.elections || isImprecise(one))
      ? ''
      : ` (${wholePercent(own.perSecond / healthy.perSecond)} of fault-free)`;
  return {
    heads: [
      'system',
      'capacity',
      'limited by',
      'clients',
      'p50, p99 at light load',
      'p50, p99 at high load',
    ],
    rows: Object.entries(capacity).map(([system, own]) => [
      system,
      capacityInWords(own) + relative(own, baseline?.capacity[system]),
      own.bottleneck,
      grouped(own.clients),
      latencyAt(own.curve[0]),
      latencyAt(own.curve.findLast(({ isSustained }) => isSustained)),
    ]),
  };
}

function costSections(result: CapacityComparison): Section[] {
  const { capacity, throttled } = result;
  const rows = Object.entries(capacity)
    .filter(([, { cost }]) => Object.values(cost).some(Boolean))
    .flatMap(([system, { cost, busiestCost }]) => [
      [`${system}, all nodes`, ...resourceCells(cost)],
      [`${system}, busiest node`, ...resourceCells(busiestCost)],
    ]);
  const table = { heads: ['system', ...resourceHeads], rows };
  return rows.length === 0
    ? []
    : [
        {
          title: `Cost at capacity${unthrottledSuffix(result)}`,
          findings: [],
          charts: [],
          table,
          isDetail: throttled !== undefined,
        },
      ];
}

const explained = (capacities: Capacities, nodeCpu?: number): string[] =>
  Object.keys(capacities.capacity).length === 0
    ? ['Not measured.']
    : [...findingsOf(capacities), ...saturationFindings(capacities, nodeCpu)];

/** Empty without an allowance. `fault`: its index. */
function throttledSections({ systems, throttled }: CapacityComparison, fault?: number): Section[] {
  if (throttled === undefined) return [];
  const under = fault === undefined ? undefined : throttled.faults[fault];
  const { heads, rows } = capacityTable(under ?? throttled, under && throttled);
  const withoutLatency = <T>(cells: readonly T[]) => cells.slice(0, -2);
  return [
    {
      title: `${under ? `While ${under.title}` : 'Without faults'},${allowanceInWords(throttled.nodeCpu)}`,
      findings: under ? explained(under, throttled.nodeCpu) : [],
      charts: [throughputChart(systems, throttled, fault)],
      caption: marksCaption,
      table: { heads: withoutLatency(heads), rows: rows.map(withoutLatency) },
    },
  ];
}

const unthrottledSuffix = ({ throttled, maxP99Ms }: CapacityComparison): string =>
  throttled ? `, unthrottled${objectiveInWords(maxP99Ms)}` : '';

function faultSections(result: CapacityComparison, fault: FaultCapacities, at: number): Section[] {
  const { throttled } = result;
  const { backlog } = throttled?.faults[at] ?? fault;
  const mean = (values: readonly number[]): string =>
    values.length === 0 ? '–' : grouped(meanOf(values));
  return [
    ...throttledSections(result, at),
    {
      title: `While ${fault.title}${unthrottledSuffix(result)}`,
      findings: throttled ? [] : explained(fault),
      charts: quantiles.map((quantile) => latencyChart(result, quantile, at)),
      caption: 'Faint lines are the fault-free curves. Clients avoid the targets of the fault.',
      table: capacityTable(fault, result),
    },
    {
      title: `After ${fault.title} for ${duration(fault.entry.for)}, at ${wholePercent(fault.load)} of the measured capacity${allowanceInWords(throttled?.nodeCpu)}`,
      findings: clearingCaveat(throttled ?? result),
      charts: backlogCharts(result, at),
      caption:
        'One line per round. Requests keep arriving during the fault; those that fail are not sent again.',
      table: {
        heads: ['system', 'backlog', 'peak', 'failed requests'],
        rows: Object.entries(backlog).map(([system, rounds]) => [
          system,
          clearingInWords(rounds),
          mean(rounds.map(({ peak }) => peak)),
          mean(rounds.map(({ errors }) => errors)),
        ]),
      },
    },
  ];
}

const outcomes: Readonly<Record<StepOutcome, string>> = {
  sustained: 'sustained',
  errors: 'requests failed',
  backlog: 'backlog grew',
  latency: 'objective missed',
};

function detailSections(result: CapacityComparison): Section[] {
  const runs = allRuns(result).map((run) => ({ ...run, ...runInWords(run, result) }));
  const busy = (fraction: number | null | undefined): string =>
    typeof fraction === 'number' ? wholePercent(fraction) : '–';
  const runTable = {
    heads: ['run', 'verdict', 'result'],
    rows: runs.map((run) => [run.name, [run.verdict, ...run.reasons].join('; '), run.result]),
    folders: runs.map(({ folder }) => folder),
  };
  const stepTable = {
    heads: [
      'run',
      'offered',
      'length',
      'clients',
      'throughput',
      'p50',
      'p99',
      'errors',
      'outcome',
      'p99 lag',
      'harness busy',
      'proxies busy',
    ],
    rows: runs.flatMap(({ name, steps, nodeCpu }) =>
      steps.map((step, at) => [
        at === 0 ? name : '',
        step.offered === undefined || step.phase === 'reference'
          ? step.phase
          : rateInWords(step.offered),
        duration((step.span.toNs - step.span.fromNs) / 1e6),
        grouped(step.clients),
        rateInWords(step.throughput),
        duration(step.p50Ms),
        duration(step.p99Ms),
        grouped(step.errors),
        step.offered === undefined
          ? ''
          : outcomes[outcomeOfStep(step, nodeCpu ? undefined : result.maxP99Ms)],
        duration(step.offered === undefined ? null : step.lagP99Ms),
        busy(step.harness?.eventLoopUtilization),
        busy(step.harness?.proxyUtilization),
      ]),
    ),
  };
  const detail = { findings: [], charts: [], isDetail: true };
  return [
    { ...detail, title: 'Every run, with its own report', table: runTable },
    { ...detail, title: 'Every load step', table: stepTable },
  ];
}

export const capacitySheet = (result: CapacityComparison): Sheet =>
  labelledSheet(sheetOf(result), result.systems);

function sheetOf(result: CapacityComparison): Sheet {
  const { systems, throttled, commonLoad, maxP99Ms, world } = result;
  const condition = allowanceInWords(throttled?.nodeCpu) || objectiveInWords(maxP99Ms);
  return {
    valid: result.valid,
    setup: `${plural(result.rounds, 'round')} of the ${result.workload} workload on ${plural(result.nodes, 'node')}, seed ${result.seed}`,
    headline: `${world === 'sim' ? 'Simulated capacity' : 'Capacity'}${condition}: ${headlineFigures(result)}`,
    warnings: warningsOf(result).concat(
      disturbancesOf(result),
      result.unequalDurability ?? [],
      result.unequalWork ?? [],
    ),
    findings: [consistencyInWords(result), ...explained(throttled ?? result, throttled?.nodeCpu)],
    sections: [
      ...throttledSections(result),
      {
        title: `Without faults${unthrottledSuffix(result)}`,
        findings: [],
        charts: quantiles.map((quantile) => latencyChart(result, quantile)),
        caption: curveCaption,
        table: capacityTable(result),
      },
      ...(commonLoad ? [commonLoadSection(commonLoad, systems)] : []),
      ...costSections(result),
      ...result.faults.flatMap((fault, at) => faultSections(result, fault, at)),
      ...detailSections(result),
    ],
    notes: [
      'Capacity is the throughput that a system holds for a long step, stalls included: the mean of the rounds ± half its 95 % confidence interval.',
      ...result.environment,
      ...(throttled ? throttleNotes(result) : hostNote(result)),
    ],
    command: result.command,
  };
}

/**
 * The metrics of a comparison of either form as one flat list, for CSV and for the charts of
 * `--vary`.
 */

import type { Capacity } from '#packages/core/metrics/capacity-rounds';
import { wholeRun } from '#packages/core/metrics/episodes';
import { type MetricWords, metricWords } from '#packages/core/metrics/metric-words';
import { marginOf, meanOf } from '#packages/core/metrics/student';
import { resourceNames } from '#packages/core/metrics/usage';
import { regionRows } from '../compare/regions.ts';
import {
  costRows,
  estimateInWords,
  isBetter,
  latencyRows,
  mainRows,
  metricName,
  unrankedMark,
} from '../compare/text.ts';
import type { Overview } from '../compare/types.ts';
import { byteSize, duration } from '../kit/text.ts';
import { resourceHeads } from '../run/resource-text.ts';
import { allowanceInWords, capacityInWords, clearingInWords } from './capacity-text.ts';
import type { Capacities, CapacityComparison, FaultCapacities } from './types.ts';

export interface Estimate {
  readonly value: number;
  /** Half the width of its 95 % confidence interval. */
  readonly margin?: number | undefined;
  readonly isLowerBound?: boolean | undefined;
  /** Significantly. */
  readonly isBest?: boolean;
  readonly isUnranked?: true;
  readonly text: string;
}

export interface Metric {
  /** As in the JSON. */
  readonly id: string;
  /** Empty for a whole run, or one without faults. */
  readonly fault: string;
  readonly title: string;
  readonly unit: MetricWords['unit'];
  /** The others are only in the CSV. */
  readonly isCharted: boolean;
  /** In the order of the systems. */
  readonly estimates: readonly (Estimate | undefined)[];
}

function atOneRate(overview: Overview): Metric[] {
  const { systems, table } = overview;
  const main = mainRows(table);
  const whole = main.filter(({ fault }) => fault === wholeRun);
  const hasDowntime =
    main.length > whole.length ||
    whole.some(({ values }) => Object.values(values).some((one) => one?.max));
  const charted = [
    ...whole.flatMap((row) => latencyRows(table, row)).filter((row) => row !== undefined),
    ...costRows(table),
    ...main,
  ];
  return [...new Set([...charted, ...table])].map((row) => {
    const fault = row.fault === wholeRun ? '' : row.title;
    const isUnlike = row.verdict.kind === 'unlike-hits' && !charted.includes(row);
    return {
      id: row.metric,
      fault: isUnlike ? `${row.title} (different roles were hit)` : fault,
      title: `${metricName(row)}${fault && ` when ${fault}`}`,
      unit: metricWords[row.metric].unit,
      isCharted: charted.includes(row) && (hasDowntime || !main.includes(row)),
      estimates: systems.map((system) => {
        const { mean, margin, isLowerBound } = row.values[system] ?? {};
        if (mean === undefined) return undefined;
        return {
          value: mean,
          margin,
          isLowerBound,
          isBest: isBetter(row, system),
          ...(unrankedMark(overview, row, system) !== '' && { isUnranked: true }),
          text: estimateInWords(row, system),
        };
      }),
    };
  });
}

function byRegion({ systems, latencyByRegion = [] }: Overview): Metric[] {
  const cells = regionRows(systems, latencyByRegion);
  return latencyByRegion.map(({ region, f, p50Ms }, row) => ({
    id: `p50Ms.${region}.${f}`,
    fault: '',
    title: `p50 ${f} latency in ${region}`,
    unit: 'ms',
    isCharted: true,
    estimates: systems.map((system, at) => {
      const own = p50Ms[system];
      return own && { value: own.mean, margin: own.margin, text: cells[row]?.[at + 1] ?? '' };
    }),
  }));
}

function capacityMetric(
  systems: readonly string[],
  { capacity, differences }: Capacities,
  fault: string,
): Metric {
  const estimates = systems.map((system) => {
    const own = capacity[system];
    const wins = differences.filter(
      (one) => one.kind === 'larger-than-noise' && one.better === system,
    );
    return (
      own && {
        value: own.perSecond,
        margin: own.interval && own.interval.to - own.perSecond,
        isLowerBound: own.isLowerBound,
        isBest: wins.length > 0 && wins.length === systems.length - 1,
        text: capacityInWords(own),
      }
    );
  });
  return {
    id: 'capacity',
    fault,
    title: `capacity${fault && ` while ${fault}`}`,
    unit: 'rate',
    isCharted: true,
    estimates,
  };
}

function clearingMetric(systems: readonly string[], { title, backlog }: FaultCapacities): Metric {
  const estimates = systems.map((system) => {
    const all = backlog[system] ?? [];
    const rounds = all.filter(({ outcome }) => outcome !== 'overloaded');
    const times = rounds.map(({ ms }) => ms);
    if (times.length === 0) return undefined;
    const isLowerBound = rounds.some(({ outcome }) => outcome !== 'cleared');
    return {
      value: meanOf(times),
      margin: marginOf(times),
      isLowerBound,
      text: clearingInWords(all),
    };
  });
  return {
    id: 'backlogMs',
    fault: title,
    title: `time to clear the backlog after ${title}`,
    unit: 'ms',
    isCharted: true,
    estimates,
  };
}

function whileThrottled({ systems, throttled }: CapacityComparison): Metric[] {
  if (throttled === undefined) return [];
  const underFaults = throttled.faults.flatMap((fault) => [
    capacityMetric(systems, fault, fault.title),
    clearingMetric(systems, fault),
  ]);
  return [capacityMetric(systems, throttled, ''), ...underFaults].map((metric) => ({
    ...metric,
    id: `throttled.${metric.id}`,
    title: metric.title + allowanceInWords(throttled.nodeCpu),
  }));
}

function atCapacity(result: CapacityComparison): Metric[] {
  const { systems, capacity, faults } = result;
  const plain = (
    id: string,
    title: string,
    of: (own: Capacity) => number | null | undefined,
  ): Metric => {
    const [unit, words] = id.includes('Ms')
      ? (['ms', duration] as const)
      : (['bytes', byteSize] as const);
    const estimates = systems.map((system) => {
      const value = capacity[system] && of(capacity[system]);
      return typeof value === 'number' ? { value, text: words(value) } : undefined;
    });
    return {
      id,
      fault: '',
      title,
      unit,
      isCharted: estimates.some((one) => one?.value),
      estimates,
    };
  };
  return [
    ...whileThrottled(result),
    capacityMetric(systems, result, ''),
    plain('p50Ms', 'p50 latency at light load', ({ curve }) => curve[0]?.p50Ms),
    plain('p99Ms', 'p99 latency at light load', ({ curve }) => curve[0]?.p99Ms),
    ...faults.flatMap((fault) => [
      capacityMetric(systems, fault, fault.title),
      clearingMetric(systems, fault),
    ]),
    ...resourceNames.map((name, at) =>
      plain(name, `${resourceHeads[at]} at capacity`, ({ cost }) => cost[name]),
    ),
    ...resourceNames.map((name, at) =>
      plain(
        `busiestCost.${name}`,
        `${resourceHeads[at]} at capacity, busiest node`,
        ({ busiestCost }) => busiestCost[name],
      ),
    ),
  ];
}

export const metricsOf = (result: CapacityComparison | Overview): Metric[] =>
  'table' in result ? [...atOneRate(result), ...byRegion(result)] : atCapacity(result);

export const unitNames: Readonly<Record<Metric['unit'], string>> = {
  ms: 'ms',
  share: 'fraction',
  count: 'count',
  bytes: 'bytes',
  rate: 'operations/s',
};

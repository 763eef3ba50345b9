/** The charts of a capacity comparison: latency against throughput, and the backlog over time. */

import { outcomeOfStep } from '#packages/core/metrics/capacity';
import { meanOf } from '#packages/core/metrics/student';
import { duration } from '../kit/text.ts';
import { allowanceInWords, capacityInWords, rateInWords } from './capacity-text.ts';
import type { Chart, Series } from './chart.ts';
import type { CapacityComparison, Throttled } from './types.ts';

/** `fault`: its index, or undefined for the fault-free curves. */
export function latencyChart(
  result: CapacityComparison,
  quantile: 'p50' | 'p99',
  fault?: number,
): Chart {
  const { systems, runs, maxP99Ms } = result;
  const under = fault === undefined ? undefined : result.faults[fault];
  const { capacity } = under ?? result;
  const field = `${quantile}Ms` as const;
  const curves = (of: typeof capacity, look: Series['look']): Series[] =>
    systems.map((name, system) => ({
      system,
      look,
      points: (of[name]?.curve ?? []).map((point) => ({
        x: point.throughput,
        y: point[field],
        isHollow: !point.isSustained,
        tooltip: `${name}: ${rateInWords(point.throughput)} of ${rateInWords(point.offered)} offered, ${quantile} ${duration(point[field])}`,
      })),
    }));
  const steps = runs
    .filter((run) => run.fault === fault)
    .map(
      (run): Series => ({
        system: systems.indexOf(run.system),
        look: 'faint-marks',
        points: run.steps
          .filter(({ offered, responses }) => offered !== undefined && responses > 0)
          // The latency of a long overload only reflects its length, and would flatten the curves.
          .filter(({ phase }) => phase !== 'confirm')
          .map((step) => ({
            x: step.throughput,
            y: step[field] ?? 0,
            isHollow: outcomeOfStep(step, maxP99Ms) !== 'sustained',
          })),
      }),
    );
  return {
    name: `${fault === undefined ? '' : `fault-${fault + 1}-`}latency-${quantile}`,
    title: `${quantile} latency${under ? ` while ${under.title}` : ''}${result.world === 'sim' ? ' (simulated)' : ''}`,
    x: { label: 'throughput (operations/s)' },
    y: { label: `${quantile} latency (ms, log scale)`, isLogarithmic: true },
    legend: systems.map((name) => `${name}: ${capacityInWords(capacity[name])}`),
    series: [
      ...(under ? curves(result.capacity, 'faint-line') : []),
      ...steps,
      ...curves(capacity, 'curve'),
    ],
    ...(quantile === 'p99' &&
      maxP99Ms !== undefined && {
        rule: { y: maxP99Ms, label: `objective: ${duration(maxP99Ms)}` },
      }),
  };
}

/** Throughput against the offered load, because a throttled node's latency means little. */
export function throughputChart(
  systems: readonly string[],
  throttled: Throttled,
  fault?: number,
): Chart {
  const under = fault === undefined ? undefined : throttled.faults[fault];
  const { capacity } = under ?? throttled;
  const steps = throttled.runs
    .filter((run) => run.fault === fault)
    .map((run): Series => {
      const open = run.steps.filter(({ offered, nodeCpu }) => offered && nodeCpu);
      const points = open.map((step) => ({
        x: step.offered ?? 0,
        y: step.throughput,
        isHollow: outcomeOfStep(step) !== 'sustained',
      }));
      return { system: systems.indexOf(run.system), look: 'faint-marks', points };
    });
  const curves = systems.map((name, system): Series => {
    const points = (capacity[name]?.curve ?? []).map(({ offered, throughput, isSustained }) => ({
      x: offered,
      y: throughput,
      isHollow: !isSustained,
      tooltip: `${name}: ${rateInWords(throughput)} of ${rateInWords(offered)} offered`,
    }));
    return { system, look: 'curve', points };
  });
  return {
    name: `${fault === undefined ? '' : `fault-${fault + 1}-`}throttled-throughput`,
    title: `Throughput${allowanceInWords(throttled.nodeCpu)}${under ? ` while ${under.title}` : ''}`,
    x: { label: 'offered load (operations/s)' },
    y: { label: 'throughput (operations/s)' },
    legend: systems.map((name) => `${name}: ${capacityInWords(capacity[name])}`),
    series: [...steps, ...curves],
  };
}

/** Empty if no run has measured it. */
export function backlogCharts(result: CapacityComparison, fault: number): Chart[] {
  const { systems, throttled } = result;
  const { runs, faults } = throttled ?? result;
  const traces = runs.flatMap(({ system, backlog, ...run }) =>
    run.fault === fault && backlog ? { name: system, ...backlog } : [],
  );
  if (traces.length === 0) return [];
  const chart: Chart = {
    name: `fault-${fault + 1}-backlog`,
    title: `Backlog after ${faults[fault]?.title}${allowanceInWords(throttled?.nodeCpu)}`,
    x: { label: 'time since the start of the fault (s)' },
    y: { label: 'requests due and not completed' },
    legend: systems.map((name) => {
      const { offered } = traces.find((trace) => trace.name === name) ?? {};
      return offered === undefined ? name : `${name} at ${rateInWords(offered)}`;
    }),
    series: traces.map(({ name, samples, faultMs }) => ({
      system: systems.indexOf(name),
      look: 'line',
      points: samples.map(({ ms, backlog }) => ({ x: (ms - faultMs) / 1000, y: backlog })),
    })),
    band: {
      from: 0,
      to: meanOf(traces.map(({ faultMs, healedMs }) => healedMs - faultMs)) / 1000,
      label: 'fault',
    },
  };
  return [chart];
}

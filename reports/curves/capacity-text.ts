/** Capacities, their differences and their limits in words. */

import { type Clearing, clearingOf } from '#packages/core/metrics/backlog';
import {
  type Bottleneck,
  capacityOf,
  limitOf,
  overheadOf,
  saturated,
} from '#packages/core/metrics/capacity';
import {
  type Capacity,
  type CapacityDifference,
  isImprecise,
} from '#packages/core/metrics/capacity-rounds';
import { fewestRounds } from '#packages/core/metrics/significance';
import { meanOf } from '#packages/core/metrics/student';
import { duration, listed, plural } from '../kit/text.ts';
import { coresInWords } from '../run/resource-text.ts';
import { numberText } from './scale.ts';
import type { Capacities, CapacityComparison, CapacityRun } from './types.ts';

const rounded = (value: number): string => numberText(Number(value.toPrecision(3)));

export const rateInWords = (perSecond: number): string => `${rounded(perSecond)}/s`;

export const wholePercent = (fraction: number): string => `${Math.round(100 * fraction)} %`;

const disturbed = 'disturbed by elections';

/** `4 120 ± 310/s`, `at least 9 800/s` */
export function capacityInWords(
  capacity: Pick<Capacity, 'perSecond' | 'interval' | 'bottleneck' | 'elections'> | undefined,
): string {
  if (capacity === undefined) return 'not measured';
  const { perSecond, interval, bottleneck } = capacity;
  if (capacity.elections) return disturbed;
  if (bottleneck !== 'system') return `at least ${rateInWords(perSecond)}`;
  if (isImprecise(capacity)) return 'too noisy';
  if (interval === undefined || perSecond === 0) return rateInWords(perSecond);
  return `${rounded(perSecond)} ± ${rateInWords(Number((interval.to - perSecond).toPrecision(2)))}`;
}

/** Has no figure for a system that is invalid, or that could be ranked against no other. */
export function headlineFigures(result: CapacityComparison): string {
  const { capacity, differences } = result.throttled ?? result;
  const isRefused = (system: string): boolean => {
    const own = differences.filter(({ systems }) => systems.includes(system));
    return (
      (own.length > 0 && own.every(({ kind }) => kind === 'not-ranked')) ||
      allRuns(result).some((run) => run.system === system && run.valid === false)
    );
  };
  const refused = result.systems.filter(isRefused);
  return result.systems
    .filter((system) => !refused.includes(system))
    .map((system) => `${system} ${capacityInWords(capacity[system])}`)
    .concat(refused.length > 0 ? `no result for ${listed(refused)}` : [])
    .join(', ');
}

export const objectiveInWords = (maxP99Ms: number | undefined): string =>
  maxP99Ms === undefined ? '' : ` with p99 within ${duration(maxP99Ms)}`;

export const allowanceInWords = (nodeCpu: number | undefined): string =>
  nodeCpu === undefined ? '' : ` with ${coresInWords(nodeCpu)} per node`;

/** The unthrottled, the discarded and the throttled ones. */
export const allRuns = ({ runs, throttled }: CapacityComparison): CapacityRun[] => [
  ...runs,
  ...(throttled?.discarded ?? []),
  ...(throttled?.runs ?? []),
];

const unranked = {
  elections: 'there were elections under the throttle',
  invalid: 'a run is invalid',
  'lower-bound': 'a capacity is only a lower bound',
  noise: 'the rounds differ too much',
  overhead:
    'the CPU time that clients and proxies took from the nodes could explain the difference',
} as const;

export function differenceInWords(difference: CapacityDifference): string {
  const both = listed(difference.systems);
  switch (difference.kind) {
    case 'larger-than-noise': {
      const { better, worse, by, margin } = difference;
      return `${better} sustains ${rateInWords(by)} more than ${worse} (${rounded(Math.max(0, by - margin))} to ${rateInWords(by + margin)}).`;
    }
    case 'within-noise':
      return `No significant difference between ${both} (margin ${rateInWords(difference.margin)}).`;
    case 'too-few':
      return `${both} are not ranked: a significance test needs ${fewestRounds} rounds.`;
    case 'not-ranked':
      return `${both} are not ranked: ${unranked[difference.reason]}.`;
  }
}

const limits: Readonly<Record<Exclude<Bottleneck, 'system'>, string>> = {
  clients: 'all clients were busy before the system saturated; try more --clients',
  harness: "Dissent's load generator or its clients saturated first",
  proxies: 'a proxy or the fault-injecting file system saturated first',
  host: 'the host could not give the nodes their allowance; try a smaller --node-cpu',
  search: 'the search ended before the system saturated',
};

export function findingsOf({ capacity, differences }: Capacities): string[] {
  const caveats = Object.entries(capacity).flatMap(([system, own]) => {
    const { bottleneck, perSecond, elections } = own;
    if (elections) {
      const remedy = 'try a larger --node-cpu, or a longer election timeout';
      return { system, why: `${plural(elections, 'election')} while throttled; ${remedy}` };
    }
    if (bottleneck !== 'system') return { system, why: limits[bottleneck] };
    if (isImprecise(own)) {
      const range = `${rounded(Math.min(...own.byRound))} to ${rateInWords(Math.max(...own.byRound))}`;
      const why = `the machine or the system is too noisy, with rounds from ${range}; try more --rounds, or a longer --time`;
      return { system, why };
    }
    return perSecond === 0
      ? { system, why: "no rate was sustained; the report's load steps say why" }
      : [];
  });
  return [
    ...differences.map(differenceInWords),
    ...[...Map.groupBy(caveats, ({ why }) => why)].map(
      ([why, all]) => `${listed(all.map(({ system }) => system))}: ${why}.`,
    ),
  ];
}

/** What happened during the measurement that a reader of its figures must know. */
export function disturbancesOf(result: CapacityComparison): string[] {
  const { capacity, faults } = result.throttled ?? result;
  const all = [capacity, ...faults.map((fault) => fault.capacity)].flatMap((one) =>
    Object.values(one),
  );
  const otherLoad = Math.max(0, ...all.map((one) => one.otherLoad ?? 0));
  const longer = result.throttled?.longerTimeouts;
  return [
    otherLoad > 0 &&
      `The machine is too noisy for figures that repeat: other processes used up to ${coresInWords(Number(otherLoad.toPrecision(2)))}.`,
    longer &&
      `There were elections under the throttle, so ${listed(longer.systems)} ran with ${longer.factor} times the election timeout${longer.fromRound > 1 ? ` from round ${longer.fromRound} on` : ''}.`,
  ].filter((sentence) => typeof sentence === 'string');
}

/** A backlog clears at the capacity, so it shares the capacity's bottleneck. */
export function clearingCaveat({ capacity }: Capacities): string[] {
  const limited = Object.keys(capacity).filter((system) => capacity[system]?.isLowerBound);
  return limited.length === 0
    ? []
    : [
        `${listed(limited)}: Dissent's limit also slows the clearing of a backlog, so the system may recover sooner.`,
      ];
}

/** On a saturated host, the nodes would have had the CPU time that Dissent took. */
export function hostNote({ runs, maxP99Ms }: CapacityComparison): string[] {
  const loads = runs.flatMap(({ steps }) => limitOf(steps, maxP99Ms).failed?.harness ?? []);
  const full = loads.filter(({ hostUtilization }) => hostUtilization >= saturated);
  if (full[0] === undefined) return [];
  const share = wholePercent(meanOf(full.map(overheadOf)));
  return [
    `The host's ${plural(full[0].cores, 'core')} saturated in ${full.length} of ${plural(loads.length, 'search', 'searches')}, and Dissent used ${share} of that CPU time. Nodes with cores of their own may sustain more.`,
  ];
}

/** Empty without an allowance. */
export function throttleNotes({ throttled, nodes, maxP99Ms }: CapacityComparison): string[] {
  if (throttled === undefined) return [];
  const { capacity } = throttled;
  const blind = Object.keys(capacity).filter((one) => capacity[one]?.elections === undefined);
  return [
    'A throttled capacity does not scale to a whole core. Latency and costs were measured without the throttle.',
    ...(maxP99Ms === undefined ? [] : ['The latency objective applies only to unthrottled runs.']),
    ...(nodes > 1 && blind.length > 0
      ? [`No leader of ${listed(blind)} was reported, so elections would have gone unnoticed.`]
      : []),
  ];
}

/** Of one or several rounds: `cleared in 7.9 s (7.6 s to 8.3 s)`. */
export function clearingInWords(rounds: readonly Clearing[]): string {
  const parts = [...Map.groupBy(rounds, ({ outcome }) => outcome)].map(([outcome, own]) => {
    const times = own.map(({ ms }) => ms);
    const [mean, least, most] = [meanOf(times), Math.min(...times), Math.max(...times)].map(
      duration,
    );
    const range = least === most ? '' : ` (${least} to ${most})`;
    const words = {
      cleared: Math.max(...times) === 0 ? 'clear at the healing' : `cleared in ${mean}${range}`,
      draining: `still draining after ${mean}`,
      never: `never cleared: no recovery in ${mean}`,
      overloaded: 'inconclusive: overloaded before the fault',
    }[outcome];
    return own.length === rounds.length
      ? words
      : `${words} in ${own.length} of ${rounds.length} rounds`;
  });
  return parts.join('; ') || 'not measured';
}

export function runInWords(
  { system, round, kind, fault, steps, backlog, nodeCpu, timeoutFactor, isRepeat }: CapacityRun,
  {
    faults,
    maxP99Ms,
  }: { readonly faults: readonly { readonly title: string }[]; readonly maxP99Ms?: number },
): { readonly name: string; readonly result: string } {
  const condition =
    fault === undefined ? '' : ` ${kind === 'search' ? 'while' : 'after'} ${faults[fault]?.title}`;
  const timeouts = timeoutFactor === undefined ? '' : ` and election timeouts × ${timeoutFactor}`;
  const capacity = steps.some(({ elections }) => elections)
    ? disturbed
    : capacityInWords(capacityOf(steps, nodeCpu ? undefined : maxP99Ms));
  return {
    name: `round ${round} of ${system}${allowanceInWords(nodeCpu)}${timeouts}${condition}${isRepeat ? ', repeated' : ''}`,
    result: backlog === undefined ? capacity : `backlog ${clearingInWords([clearingOf(backlog)])}`,
  };
}

/** The texts of a scorecard that the terminal, `summary.md` and the page share. */

import { systemLabels } from '../compare/labels.ts';
import { duration, listed, plural } from '../kit/text.ts';
import type { Cell, Column, Regression, ScenarioOutcome, Scorecard, Trial } from './types.ts';

export const outcomeWords: Readonly<Record<ScenarioOutcome, string>> = {
  unaffected: 'unaffected',
  recovers: 'recovers',
  'down-until-healed': 'down until healed',
  unsafe: 'unsafe',
  'not-tested': 'not tested',
};

/** Returns the label of each system. A long name is shortened, unless nothing short says more. */
export function labelsOf(systems: readonly string[]): (system: string) => string {
  const short = systemLabels(systems);
  const isTelling = !short.some((label) => / #\d+$/.test(label)) && new Set(systems).size > 1;
  const labels = isTelling && systems.some(({ length }) => length > 40) ? short : systems;
  return (system) => labels[systems.indexOf(system)] ?? system;
}

/** Writes took several times as long as before the fault, and noticeably so. */
export const isSlow = ({ latencyMs, usualLatencyMs }: Trial): boolean =>
  latencyMs !== null &&
  usualLatencyMs !== null &&
  latencyMs >= Math.max(4 * usualLatencyMs, usualLatencyMs + 40);

/** `recovers`, or what says more, such as `unstable`. */
export function outcomeText(trial: Omit<Trial, 'scenario'>): string {
  if (trial.failure?.kind === 'crash') return 'unsafe: a node crashes';
  const word = outcomeWords[trial.outcome];
  if (trial.failure?.kind === 'liveness') return `${word}, liveness failure`;
  if (!trial.isUnstable || trial.outcome === 'unsafe') return word;
  return trial.outcome === 'recovers'
    ? 'recovers, but fails again'
    : `${word}, but keeps changing leaders`;
}

/** `350 ms`, `350 ms + 200 ms after healing`, or the latency of a cell that is merely slow. */
export function figureText(trial: Trial): string {
  const { outcome, faultDowntimeMs, healDowntimeMs } = trial;
  const slow = isSlow(trial) ? [`writes take ${duration(trial.latencyMs)}`] : [];
  if (outcome === 'unaffected') return slow.join();
  if (outcome !== 'recovers') return '';
  const parts = [
    ...(faultDowntimeMs ? [duration(faultDowntimeMs)] : []),
    ...(healDowntimeMs ? [`${duration(healDowntimeMs)} after healing`] : []),
  ];
  return [parts.join(' + '), ...slow].join(', ');
}

/** `in 3 of 5`, if the rounds disagree. */
export function agreementText({ outcome, outcomes, rounds }: Cell): string {
  const count = outcomes[outcome] ?? 0;
  return count === rounds.length ? '' : `in ${count} of ${rounds.length}`;
}

/** The whole cell in a table of text. */
export function cellText(cell: Cell | undefined): string {
  if (cell === undefined) return '–';
  const figure = figureText(cell);
  const head = [outcomeText(cell), agreementText(cell)].filter(Boolean).join(' ');
  return figure === '' ? head : `${head}: ${figure}`;
}

export const regressionText = ({ system, scenario, before, now }: Regression): string =>
  `${system} in ${scenario}: "${outcomeWords[now]}", where the stored scorecard has "${outcomeWords[before]}"`;

export function headlineOf({ systems, scenarios, regressions, scorecard }: Scorecard): string {
  const label = labelsOf(systems);
  const subject = `${listed(systems.map(label))} in ${plural(scenarios.length, 'scenario')}`;
  if (regressions.some(({ now }) => now !== 'not-tested')) return `Regression: ${subject}`;
  return `${scorecard.some(({ outcome }) => outcome === 'unsafe') ? 'Unsafe' : 'Scorecard'}: ${subject}`;
}

export function setupText({ setup, rounds }: Scorecard): string {
  const world = setup.world === 'sim' ? 'Simulated' : 'Real processes';
  return [
    `${world}${setup.proxy ? `, Toxiproxy: ${setup.proxy}` : ''}`,
    `${plural(rounds, 'round')} of the workload ${setup.workload} at ${setup.rate} requests/s`,
    `seed ${setup.seed}`,
    `Dissent ${setup.dissent}`,
    setup.machine,
  ].join('; ');
}

export function columnText(column: Column): string {
  const { nodes, electionTimeoutMs, settings, version, commit, programDigest, storedIn } = column;
  return [
    plural(nodes, 'node'),
    `election timeout ${duration(electionTimeoutMs)}`,
    version && `version ${version}`,
    commit && `commit ${commit}`,
    programDigest && `program digest ${programDigest}`,
    storedIn && `taken from ${storedIn}`,
    Object.entries(settings)
      .map(([name, value]) => `${name}=${value}`)
      .join(' '),
  ]
    .filter(Boolean)
    .join(', ');
}

export const legend =
  'A time is the downtime of the median round: how long either reads or writes were not served.';

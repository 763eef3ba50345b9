/** Elections over a wide-area network, as Ongaro simulated them. */

import { quantileOf } from '../../../packages/core/metrics/quantile-bounds.ts';
import { meanOf } from '../../../packages/core/metrics/student.ts';
import { duration } from '../../../reports/kit/text.ts';
import type { Experiment, Finding } from '../experiment.ts';
import { firstElection } from '../first-election.ts';
import { compared } from '../numbers.ts';

const elections = 2000;

const published = [
  { down: 1, meanMs: 475, slowestMs: 1500, split: 0.16 },
  { down: 2, meanMs: 650, slowestMs: 3000, split: 0.4 },
] as const;

/** Timeouts of 300 to 600 ms. */
async function elect(oneWayMs: readonly [number, number], down: number) {
  const setup = {
    nodes: 5,
    heartbeatMs: 150,
    electionTimeoutMs: 300,
    spreadMs: 300,
    oneWayMs,
    fsyncMs: 0,
  };
  const all = [];
  for (let seed = 1; seed <= elections; seed += 1) all.push(await firstElection(setup, down, seed));
  return {
    values: all.map(({ ms }) => ms),
    split: all.filter((one) => !one.isAtOnce).length / elections,
  };
}

const percent = (share: number): string => `${(100 * share).toFixed(0)} %`;

export const electionWan: Experiment = {
  name: 'election-wan',
  summary: 'How long do elections take across the continental US?',
  source: 'Diego Ongaro, Consensus: Bridging Theory and Practice (2014), chapter 9',
  setup: `Five nodes, 30 to 40 ms apart, timeouts of 300 to 600 ms, disks that take no time; ${elections} elections for each measurement. Split votes: 30 to 60 ms apart.`,
  async run(onStep) {
    const findings: Finding[] = [];
    const lines = [];
    for (const { down, meanMs, slowestMs, split } of published) {
      const who = `${down} of 5 nodes down`;
      onStep(who);
      const { values } = await elect([30, 40], down);
      const sorted = values.toSorted((a, b) => a - b);
      const [average, slowest] = [meanOf(values), quantileOf(sorted, 0.999)];
      const slow = await elect([30, 60], down);
      lines.push({ name: who, values });
      findings.push(
        {
          what: `${who}: mean time to elect a leader`,
          published: duration(meanMs),
          measured: duration(average),
          ...compared([[average, meanMs]]),
        },
        {
          what: `${who}: 99.9 % of all elections`,
          published: `below ${duration(slowestMs)}`,
          measured: `below ${duration(slowest)}`,
          ...compared([[slowest, slowestMs]], slowest > 2 * average && slowest < 2 * slowestMs),
          why: `Only ${elections / 1000} of ${elections} elections lie beyond this quantile, so it is a rough estimate.`,
        },
        {
          what: `${who}: split vote in the first round`,
          published: percent(split),
          measured: percent(slow.split),
          ...compared([[slow.split, split]], Math.abs(slow.split - split) < 0.03),
        },
      );
    }
    return { findings, figure: { kind: 'times', title: 'time to elect a leader', lines } };
  },
};

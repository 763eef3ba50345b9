/**
 * Raft's election timeouts need a random part. Ongaro's dissertation, figure 9.8; also in the paper
 * of 2014.
 */

import { meanOf } from '../../../packages/core/metrics/student.ts';
import { duration } from '../../../reports/kit/text.ts';
import type { ElectionSetup } from '../election-world.ts';
import type { Experiment } from '../experiment.ts';
import { givenUpMs, lostLeaders } from '../lost-leader.ts';
import { compared } from '../numbers.ts';

const setupOf = (timeoutMs: number, spreadMs: number): ElectionSetup => ({
  nodes: 5,
  heartbeatMs: timeoutMs / 2,
  electionTimeoutMs: timeoutMs,
  spreadMs,
  oneWayMs: [0.1, 0.1],
  fsyncMs: 2.4,
});

const series = {
  none: [150, 0, 30],
  little: [150, 5, 400],
  much: [150, 50, 1000],
  short: [12, 12, 400],
} as const;

export const electionTimeouts: Experiment = {
  name: 'election-timeouts',
  summary: 'How random do election timeouts have to be?',
  source: 'Diego Ongaro, Consensus: Bridging Theory and Practice (2014), figure 9.8',
  setup:
    'The leader of five nodes is killed again and again; two of the others miss its newest entry and cannot win. The source says that a vote took 15 ms, and not how much of that a candidate waits for its own disk. Here it is 2.4 ms, which gives the published median of 287 ms for timeouts of 150 to 155 ms.',
  async run(onStep) {
    const measured = new Map<string, readonly number[]>();
    const lines: { name: string; values: readonly number[] }[] = [];
    for (const [key, [timeoutMs, spreadMs, kills]] of Object.entries(series)) {
      const name = `${timeoutMs} to ${timeoutMs + spreadMs} ms`;
      onStep(`timeouts of ${name}`);
      const setup = setupOf(timeoutMs, spreadMs);
      const values = await lostLeaders(setup, { behind: 2, kills, seed: 1 });
      measured.set(key, values);
      lines.push({ name, values });
    }
    const of = (key: keyof typeof series): readonly number[] => measured.get(key) ?? [];
    const endless = of('none').filter((ms) => ms >= givenUpMs).length;
    const [worst, average] = [Math.max(...of('much')), meanOf(of('short'))];
    return {
      findings: [
        {
          what: 'timeouts without randomization: no leader within 10 s',
          published: 'consistently',
          measured: `${endless} of ${of('none').length} times`,
          holds: 2 * endless > of('none').length,
        },
        {
          what: 'timeouts of 150 to 200 ms: the longest downtime in 1 000 trials',
          published: '513 ms',
          measured: duration(worst),
          ...compared([[worst, 513]], worst < 2 * 513 && worst < Math.max(...of('little'))),
          why: 'The longest of 1 000 trials depends on a few repeated split votes, and varies widely.',
        },
        {
          what: 'timeouts of 12 to 24 ms: mean time without a leader',
          published: '35 ms',
          measured: duration(average),
          ...compared([[average, 35]], average < meanOf(of('much'))),
          why: 'A whole vote takes 5 ms here, and 15 ms there.',
        },
      ],
      figure: { kind: 'times', title: 'time without a leader', lines },
    };
  },
};

/** The one difference between Multi-Paxos and Raft: what an election has to carry. */

import { meanOf } from '../../../packages/core/metrics/student.ts';
import type { Experiment, Finding } from '../experiment.ts';
import { type Cost, costOfElection } from '../open-entries.ts';

const amounts = [0, 10, 100, 1000] as const;
const seeds = [1, 2, 3, 4, 5];

const same = 'the same, however many they are';
const growing = 'grows with their number';

const claims = [
  { system: 'raft', name: 'Raft', published: same },
  { system: 'paxos', name: 'Multi-Paxos', published: growing },
] as const;

/** For 0, 10, 100 and 1000 entries. */
type Values = readonly number[];

const isSame = (values: Values): boolean => Math.max(...values) < 1.5 * Math.min(...values);

/** Ten times as many entries cost three to thirty times as much, once they outweigh all else. */
const isGrowing = ([none = 0, , hundred = 0, thousand = 0]: Values): boolean =>
  hundred > 2 * none && thousand > 3 * hundred && thousand < 30 * hundred;

const bytesText = (bytes: number): string =>
  bytes < 1e6
    ? `${(bytes / 1e3).toFixed(bytes < 1e4 ? 1 : 0)} kB`
    : `${(bytes / 1e6).toFixed(1)} MB`;

async function costs(system: string): Promise<readonly Cost[]> {
  const all: Cost[] = [];
  for (const amount of amounts) {
    const runs: Cost[] = [];
    for (const seed of seeds) runs.push(await costOfElection(system, amount, seed));
    all.push({
      electionBytes: meanOf(runs.map(({ electionBytes }) => electionBytes)),
      untilWriteMs: meanOf(runs.map(({ untilWriteMs }) => untilWriteMs)),
    });
  }
  return all;
}

export const paxosVsRaft: Experiment = {
  name: 'paxos-vs-raft',
  summary: 'What does an election cost when the failed leader has left many entries uncommitted?',
  source:
    'Heidi Howard, Richard Mortier, Paxos vs Raft: Have we reached consensus on distributed consensus? (PaPoC 2020)',
  setup:
    'The paper argues, and measures nothing. Here five nodes, links of 10 MB/s. The leader is killed with 0, 10, 100 or 1000 entries of 1 kB that three followers have and one lacks; no node knows yet that they are committed.',
  async run(onStep) {
    const findings: Finding[] = [];
    for (const { system, name, published } of claims) {
      onStep(name);
      const measured = await costs(system);
      const holds = published === same ? isSame : isGrowing;
      const bytes = measured.map(({ electionBytes }) => electionBytes);
      const times = measured.map(({ untilWriteMs }) => untilWriteMs);
      findings.push(
        {
          what: `${name}: what nodes send each other to elect the next leader`,
          published,
          measured: bytes.map(bytesText).join(', '),
          holds: holds(bytes),
        },
        {
          what: `${name}: from the campaign until the next write is acknowledged`,
          published,
          measured: `${times.map((ms) => ms.toFixed(0)).join(', ')} ms`,
          holds: holds(times),
        },
      );
    }
    return { findings };
  },
};

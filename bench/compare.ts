/**
 * The false-positive rate and the power of a comparison:
 *
 *     npm run bench -- compare [--comparisons N --rounds R|auto --clients C --seed S --world sim|real --json]
 *
 * Each comparison runs one schedule on Raft, on Raft again (any significant difference is a false
 * positive), and on Raft with a doubled election timeout (a true difference). Every run has its own
 * seed, as if the systems had nothing in common but the schedule. `--rounds auto` stops as a
 * simulated comparison without `--rounds` does, if its time budget is not reached.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { BadInput, exitCodes } from '#packages/core/errors';
import type { Round } from '#packages/core/metrics/alike';
import { type ComparedMetric, compareEpisodes } from '#packages/core/metrics/compare';
import type { Episode } from '#packages/core/metrics/episodes';
import { looks, stoppingAt } from '#packages/core/metrics/sequential';
import { withFixedMix } from '#src/batch/compare/same-mix';
import { withSpareClients } from '#src/batch/compare/same-rate';
import { buildSpec } from '#src/run/spec/build-spec';
import type { TestSpec } from '#src/run/spec/spec';
import { realEpisodes } from './compare/real-episodes.ts';
import { simulatedEpisodes } from './compare/simulated-episodes.ts';

const subjects = {
  raft: {},
  again: {},
  slower: { electionTimeoutMs: 600 },
} as const;
type Subject = keyof typeof subjects;
const names = ['raft', 'again', 'slower'] as const satisfies readonly Subject[];

type Run = (spec: TestSpec) => Promise<readonly Episode[]>;

interface Plan {
  readonly comparisons: number;
  readonly rounds: number | 'auto';
  readonly clients: number;
  /** The seed of the first comparison; later ones count up. */
  readonly seed: number;
  readonly world: 'sim' | 'real';
}

type Play = (name: Subject, round: number) => Promise<readonly Episode[]>;

/** Each run is made once, when it is first needed. */
function playerOf(comparison: number, { rounds, clients, world }: Plan, run: Run): Play {
  const test = {
    system: 'raft',
    nemesis: ['partition', 'kill', 'pause'],
    nodes: 3,
    clients,
    rate: 40,
    time: 10,
    world,
  };
  const draft = buildSpec(test, comparison);
  const shared = { ...test, ...withFixedMix(draft, undefined), schedule: draft.schedule };
  const roundsMax = rounds === 'auto' ? Math.max(...looks) : rounds;
  const played = new Map<number, readonly Episode[]>();
  return async (name, round) => {
    const seed = (comparison * roundsMax + round) * names.length + names.indexOf(name);
    const episodes =
      played.get(seed) ??
      (await run(withSpareClients(buildSpec({ ...shared, systemOptions: subjects[name] }, seed))));
    played.set(seed, episodes);
    return episodes;
  };
}

async function significantDifferences(
  play: Play,
  other: Subject,
  plan: Plan,
): Promise<ComparedMetric[]> {
  const rounds: Round[] = [];
  let table: ComparedMetric[] = [];
  const tableAt = (levelShare: number): ComparedMetric[] => {
    table = compareEpisodes(rounds, {}, levelShare);
    return table;
  };
  for (const look of plan.rounds === 'auto' ? looks : [plan.rounds]) {
    for (let round = rounds.length; round < look; round += 1)
      rounds.push({ raft: await play('raft', round), [other]: await play(other, round) });
    if (plan.rounds !== 'auto') tableAt(1);
    else if (stoppingAt(look, true, tableAt) !== undefined) break;
  }
  return table.filter(({ verdict }) => verdict.kind === 'larger-than-noise');
}

interface Counts {
  comparisons: number;
  /** False positives: comparisons of equal systems with any significant difference. */
  wrong: number;
  /**
   * True positives: the shorter timeout had significantly less downtime, overall or under some
   * fault, and never more.
   */
  right: number;
  /** Comparisons in which the longer timeout had significantly less downtime in some row. */
  reversed: number;
}

async function count(counts: Counts, play: Play, plan: Plan): Promise<void> {
  counts.comparisons += 1;
  if ((await significantDifferences(play, 'again', plan)).length > 0) counts.wrong += 1;
  const better = (await significantDifferences(play, 'slower', plan)).flatMap(
    ({ isMain, isSeparate, verdict }) =>
      (isMain || isSeparate) && verdict.kind === 'larger-than-noise' ? [verdict.better] : [],
  );
  if (better.includes('slower')) counts.reversed += 1;
  else if (better.length > 0) counts.right += 1;
}

const inWords = ({ comparisons, wrong, right, reversed }: Counts): string => {
  const share = (part: number): string =>
    `${part} of ${comparisons} (${((100 * part) / comparisons).toFixed(1)} %)`;
  return [
    `Raft against itself: a false difference in ${share(wrong)}; at most 5 % is the goal`,
    `Raft against a doubled election timeout: the right difference in ${share(right)}, the reverse in ${reversed}; at least 90 % is the goal`,
  ].join('\n');
};

function whole(name: string, text: string): number {
  const value = Number(text);
  if (Number.isInteger(value) && value >= 1 && value <= 100_000) return value;
  throw new BadInput(`--${name} ${text}: allowed are whole numbers from 1 to 100000`);
}

interface Flags {
  readonly comparisons?: string;
  readonly rounds: string;
  readonly clients: string;
  readonly seed: string;
  readonly world: string;
}

function planOf(values: Flags): Plan {
  const { world } = values;
  if (world !== 'sim' && world !== 'real') {
    throw new BadInput(`--world ${world}: allowed are sim and real`);
  }
  const comparisons = values.comparisons ?? (world === 'sim' ? '1000' : '10');
  return {
    world,
    comparisons: whole('comparisons', comparisons),
    rounds: values.rounds === 'auto' ? 'auto' : whole('rounds', values.rounds),
    clients: whole('clients', values.clients),
    seed: whole('seed', values.seed),
  };
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      comparisons: { type: 'string' },
      rounds: { type: 'string', default: '3' },
      clients: { type: 'string', default: '10' },
      seed: { type: 'string', default: '1' },
      world: { type: 'string', default: 'sim' },
      json: { type: 'boolean', default: false },
    },
  });
  const plan = planOf(values);
  const store = mkdtempSync(join(tmpdir(), 'dissent-bench-'));
  const run: Run = plan.world === 'sim' ? simulatedEpisodes : (spec) => realEpisodes(spec, store);
  const counts: Counts = { comparisons: 0, wrong: 0, right: 0, reversed: 0 };
  const every = plan.world === 'sim' ? 10 : 1;
  try {
    for (let comparison = 0; comparison < plan.comparisons; comparison += 1) {
      await count(counts, playerOf(plan.seed + comparison, plan, run), plan);
      if (counts.comparisons % every === 0) process.stderr.write(`${inWords(counts)}\n`);
    }
  } finally {
    rmSync(store, { recursive: true, force: true });
  }
  process.stdout.write(
    `${values.json ? JSON.stringify({ ...plan, ...counts }) : inWords(counts)}\n`,
  );
}

main().catch((error: unknown) => {
  const isInput = error instanceof BadInput || error instanceof TypeError;
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = isInput ? exitCodes.badInput : exitCodes.harnessFailure;
});

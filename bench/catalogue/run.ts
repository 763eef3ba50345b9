/** Hunts a list of bugs in one checkout or two, and prints the comparison. */

import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { aligned } from '#reports/kit/aligned';
import { count } from '../options.ts';
import type { Bug } from './bug.ts';
import { changesOf, type Row } from './changes.ts';
import { confirmed } from './confirm.ts';
import { type HuntRequest, hunt } from './hunt.ts';
import type { Hunted, Outcome } from './outcome.ts';
import { linesOf, progressOf, type Side, sideNames, tableOf, totalOf } from './report.ts';

/** For `parseArgs`. README.md describes them. */
export const runOptions = {
  twins: { type: 'boolean' },
  confirm: { type: 'boolean' },
  against: { type: 'string' },
  seeds: { type: 'string', default: '1' },
  cpu: { type: 'string' },
  runs: { type: 'string' },
  list: { type: 'boolean' },
} as const;

export interface Run {
  readonly twins?: boolean;
  readonly confirm?: boolean;
  readonly against?: string;
  readonly seeds: string;
  readonly cpu?: string;
  readonly runs?: string;
  readonly list?: boolean;
  readonly out: string;
  /** Further arguments of `dissent hunt`. */
  readonly flags: readonly string[];
  /** The outcomes of a bug's hunt that make the command fail. */
  readonly wrongOutcomes: readonly Outcome[];
}

const root = join(import.meta.dirname, '..', '..');
const sidesOf = ({ against }: Run): Side[] => (against ? ['ours', 'theirs'] : ['ours']);

function prepare(run: Run, bug: Bug, seed: number, side: Side): HuntRequest {
  const variant = run.twins ? 'twin' : 'bug';
  const [cpu, runs] = [run.cpu, run.runs].map((text) => (text ? count(text) : undefined));
  const out = resolve(run.out, bug.name, `${variant}-${seed}-${sideNames[side]}`);
  rmSync(out, { recursive: true, force: true });
  mkdirSync(join(out, 'project'), { recursive: true });
  return {
    ...bug.write(join(out, 'project'), variant),
    checkout: side === 'ours' ? root : resolve(run.against ?? root),
    seed,
    runs,
    cpuSeconds: cpu ?? (runs === undefined ? bug.cpuSeconds : Infinity),
    flags: run.flags,
    out,
  };
}

async function measure(run: Run, bug: Bug, position: string): Promise<Row> {
  const row = { name: bug.name, ours: [] as Hunted[], theirs: [] as Hunted[] };
  for (const seed of run.seeds.split(',').map(count)) {
    // Both projects are written first, because a build would block the sampling of CPU time.
    const requests = sidesOf(run).map((side) => [side, prepare(run, bug, seed, side)] as const);
    const progress = await Promise.all(
      requests.map(async ([side, request]) => {
        const first = await hunt(request);
        const hunted = run.confirm && !run.twins ? await confirmed(bug, request, first) : first;
        row[side].push(hunted);
        const isWrong = run.twins
          ? hunted.outcome !== 'passed'
          : run.wrongOutcomes.includes(hunted.outcome);
        if (isWrong) process.exitCode = 1;
        return `${sideNames[side]} ${progressOf(hunted)}${isWrong ? `, see ${request.out}` : ''}`;
      }),
    );
    console.error(`[${position}] ${bug.name}, seed ${seed}: ${progress.join('; ')}`);
  }
  return row;
}

/** Sets the exit code of the process. */
export async function runBugs(chosen: readonly Bug[], run: Run): Promise<void> {
  if (run.against && !existsSync(join(run.against, 'bin', 'dissent.js')))
    throw new RangeError(`not a checkout of Dissent: ${resolve(run.against)}`);
  const isFirstWithTwin = (bug: Bug): boolean =>
    chosen.find(({ twinKey }) => twinKey === bug.twinKey) === bug;
  const bugs = run.twins ? chosen.filter(isFirstWithTwin) : chosen;
  if (run.list) {
    const listed = bugs.map((bug) => [
      bug.name,
      `${bug.cpuSeconds} s`,
      `${bug.defect} (${bug.origin})`,
    ]);
    return console.log(aligned(listed).join('\n'));
  }
  const rows = await Array.fromAsync(bugs, (bug, i) =>
    measure(run, bug, `${i + 1}/${bugs.length}`),
  );
  const sides = sidesOf(run);
  console.log(
    [...tableOf(rows, sides), '', ...sides.map((side) => totalOf(rows, side))].join('\n'),
  );
  if (!run.against || run.twins) return;
  const changes = changesOf(rows);
  console.log(linesOf(changes).join('\n'));
  if (changes.regressed.length > 0) process.exitCode = 1;
}

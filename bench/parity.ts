/**
 * Checks that a bug is found however its system is connected. Each generated mutant of the README's
 * Raft that fails within five tests as a stepped node is hunted as an async node, with its own
 * sockets and as a plain server. Linux only.
 *
 *     npm run bench -- parity [--seed 1] [--count 30] [--only NAME,NAME] [--ways WAY,WAY]
 *                             [--runs 100] [--cpu 30]
 *
 * `--seed` chooses the mutants, and `--runs` and `--cpu` limit each hunt. The unmutated Raft has
 * the name `correct`. A server may miss a mutant that TCP excludes, which is one that also passes
 * as a stepped node with `fifo`. The command exits with 1 after any other miss, or unless the
 * correct Raft passes.
 */

import { mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import type { Bug } from './catalogue/bug.ts';
import { smallRaft } from './catalogue/bugs/small-raft.ts';
import { bugsIn } from './catalogue/edited.ts';
import { hunt } from './catalogue/hunt.ts';
import type { Hunted } from './catalogue/outcome.ts';
import { progressOf } from './catalogue/report.ts';
import { generateMutants, mutantNamed } from './generated-mutants/generate.ts';
import { count, selected } from './options.ts';
import { checkout, type Way, writeProject } from './parity/ways.ts';

const otherWays = ['async-node', 'own-sockets', 'server'] as const;
const screeningRuns = 5;

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '30' },
    only: { type: 'string' },
    ways: { type: 'string', default: otherWays.join() },
    runs: { type: 'string', default: '100' },
    cpu: { type: 'string', default: '30' },
    out: { type: 'string', default: 'store/parity' },
  },
});

const ways = selected(values.ways, otherWays);
const [correct] = bugsIn(smallRaft, [{ name: 'correct', defect: 'none', edits: [] }]) as [Bug];
const sample = { seed: count(values.seed), count: count(values.count), only: 'small-raft' };
const subjects = values.only
  ?.split(',')
  .map((name) => (name === correct.name ? correct : mutantNamed(name))) ?? [
  correct,
  ...generateMutants(sample),
];

async function huntAs(way: Way, bug: Bug, runs = count(values.runs)): Promise<Hunted> {
  const out = resolve(values.out, bug.name, way);
  rmSync(out, { recursive: true, force: true });
  mkdirSync(join(out, 'project'), { recursive: true });
  const project = writeProject(bug, way, join(out, 'project'));
  const limits = { runs, cpuSeconds: count(values.cpu) };
  const hunted = await hunt({ ...project, ...limits, checkout, seed: 1, flags: [], out });
  console.error(`${bug.name}, ${way}: ${progressOf(hunted)} ${hunted.signature ?? ''}`);
  return hunted;
}

const hasFailed = ({ outcome }: Hunted): boolean => outcome === 'found' || outcome === 'late';
const cellOf = (hunted: Hunted): string =>
  hasFailed(hunted) ? `fails at seed ${hunted.seed}` : `${hunted.outcome}, ${hunted.tests} tests`;

type Result = 'passes' | 'FALSE ALARM' | 'not selected' | 'parity' | 'TCP excludes it' | 'MISS';

async function resultOf(bug: Bug, hunts: ReadonlyMap<Way, Hunted>): Promise<Result> {
  if (bug === correct)
    return hunts.values().every(({ outcome }) => outcome === 'passed') ? 'passes' : 'FALSE ALARM';
  const missing = [...hunts].filter(([, hunted]) => !hasFailed(hunted)).map(([way]) => way);
  if (missing.includes('stepped')) return 'not selected';
  if (missing.length === 0) return 'parity';
  if (missing.includes('async-node')) return 'MISS';
  return (await huntAs('fifo', bug)).outcome === 'passed' ? 'TCP excludes it' : 'MISS';
}

const rows = [['mutant', 'stepped', ...ways, 'result', 'defect']];
const totals = new Map<Result, number>();
for (const bug of subjects) {
  const stepped = await huntAs('stepped', bug, bug === correct ? undefined : screeningRuns);
  const hunts = new Map<Way, Hunted>([['stepped', stepped]]);
  if (bug === correct || hasFailed(stepped))
    for (const way of ways) hunts.set(way, await huntAs(way, bug));
  const result = await resultOf(bug, hunts);
  totals.set(result, (totals.get(result) ?? 0) + 1);
  const cells = [stepped, ...ways.map((way) => hunts.get(way))];
  rows.push([bug.name, ...cells.map((one) => (one ? cellOf(one) : '')), result, bug.defect]);
}
console.log(aligned(rows).join('\n'));
console.log([...totals].map(([result, total]) => `${result}: ${total}`).join(', '));
process.exitCode = totals.has('MISS') || totals.has('FALSE ALARM') ? 1 : 0;

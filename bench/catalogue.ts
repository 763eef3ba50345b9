/**
 * Hunts the bugs of the catalogue, and lists what this checkout has gained and lost beside another.
 * catalogue/README.md describes the options. Linux only.
 *
 *     npm run bench -- catalogue [--against CHECKOUT] [--seeds 1,10001] [--only NAMES] [--twins]
 */

import { existsSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import { bugNamed, catalogue, writeProject } from './catalogue/all.ts';
import { type Bug, parts } from './catalogue/bug.ts';
import { changesOf, type Row } from './catalogue/changes.ts';
import { confirmed } from './catalogue/confirm.ts';
import { type HuntRequest, hunt } from './catalogue/hunt.ts';
import type { Hunted } from './catalogue/outcome.ts';
import { linesOf, progressOf, type Side, sideNames, tableOf, totalOf } from './catalogue/report.ts';
import { count, selected } from './options.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    part: { type: 'string', default: 'stepped' },
    only: { type: 'string' },
    twins: { type: 'boolean' },
    confirm: { type: 'boolean' },
    against: { type: 'string' },
    seeds: { type: 'string', default: '1' },
    cpu: { type: 'string' },
    runs: { type: 'string' },
    list: { type: 'boolean' },
    out: { type: 'string', default: 'store/catalogue' },
  },
});

const chosenParts = selected(values.part, parts);
const chosen =
  values.only?.split(',').map(bugNamed) ??
  catalogue.filter(({ part }) => chosenParts.includes(part));
const isFirstWithTwin = (bug: Bug): boolean =>
  chosen.find(({ twinKey }) => twinKey === bug.twinKey) === bug;
const bugs = values.twins ? chosen.filter(isFirstWithTwin) : chosen;
const variant = values.twins ? 'twin' : 'bug';
const seeds = values.seeds.split(',').map(count);
const [cpu, runs] = [values.cpu, values.runs].map((text) => (text ? count(text) : undefined));
const root = join(import.meta.dirname, '..');
const checkouts = { ours: root, theirs: resolve(values.against ?? root) };
const sides: readonly Side[] = values.against ? ['ours', 'theirs'] : ['ours'];
if (!existsSync(join(checkouts.theirs, 'bin', 'dissent.js')))
  throw new RangeError(`not a checkout of Dissent: ${checkouts.theirs}`);

function prepare({ name, cpuSeconds }: Bug, seed: number, side: Side): HuntRequest {
  const out = resolve(values.out, name, `${variant}-${seed}-${sideNames[side]}`);
  rmSync(out, { recursive: true, force: true });
  return {
    ...writeProject(name, join(out, 'project'), variant),
    checkout: checkouts[side],
    seed,
    runs,
    cpuSeconds: cpu ?? (runs === undefined ? cpuSeconds : Infinity),
    flags: positionals,
    out,
  };
}

async function measure(bug: Bug, position: number): Promise<Row> {
  const row = { name: bug.name, ours: [] as Hunted[], theirs: [] as Hunted[] };
  for (const seed of seeds) {
    // Both projects are written first, because a build would block the sampling of CPU time.
    const requests = sides.map((side) => [side, prepare(bug, seed, side)] as const);
    const progress = await Promise.all(
      requests.map(async ([side, request]) => {
        const first = await hunt(request);
        const hunted =
          values.confirm && !values.twins ? await confirmed(bug, request, first) : first;
        row[side].push(hunted);
        const isWrong = values.twins
          ? hunted.outcome !== 'passed'
          : ['error', 'unconfirmed'].includes(hunted.outcome);
        if (isWrong) process.exitCode = 1;
        return `${sideNames[side]} ${progressOf(hunted)}${isWrong ? `, see ${request.out}` : ''}`;
      }),
    );
    console.error(
      `[${position + 1}/${bugs.length}] ${bug.name}, seed ${seed}: ${progress.join('; ')}`,
    );
  }
  return row;
}

if (values.list) {
  const rows = bugs.map((bug) => [
    bug.name,
    `${bug.cpuSeconds} s`,
    `${bug.defect} (${bug.origin})`,
  ]);
  console.log(aligned(rows).join('\n'));
} else {
  const rows = await Array.fromAsync(bugs, measure);
  console.log(
    [...tableOf(rows, sides), '', ...sides.map((side) => totalOf(rows, side))].join('\n'),
  );
  if (values.against && !values.twins) {
    const changes = changesOf(rows);
    console.log(linesOf(changes).join('\n'));
    if (changes.regressed.length > 0) process.exitCode = 1;
  }
}

/**
 * The CPU time of finding and fixing the README's bug, in two installed packages that `npm pack`
 * has made. Each figure is the median of several rounds, in which the packages take turns after a
 * hunt has filled their caches. `--mutants N` also hunts N generated mutants with the first. Linux
 * only.
 *
 *     npm run bench -- fix-loop OURS.tgz THEIRS.tgz [--rounds 3] [--mutants 60] [--seed 1]
 */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import { mutantRatios } from './fix-loop/mutants.ts';
import { expectExit, install, runDissent, runNode } from './fix-loop/project.ts';
import { generateMutants } from './generated-mutants/generate.ts';
import { count } from './options.ts';
import { median } from './porcupine/compare.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '3' },
    mutants: { type: 'string', default: '0' },
    seed: { type: 'string', default: '1' },
    out: { type: 'string', default: 'store/fix-loop' },
  },
});
if (positionals.length !== 2) throw new RangeError('name two packages: ours and theirs');

const readme = readFileSync(join(import.meta.dirname, '../README.md'), 'utf8');
const [suite = ''] = /^\/\/ safety\.test\.ts\n[^`]*/m.exec(readme) ?? [];
const [, correct = '', faulty = ''] = /^-( +const granted.*)\n\+(.*)/m.exec(readme) ?? [];

const labels = {
  evidence: 'until the evidence of the failure',
  hunt: 'the whole failing hunt',
  replay: 'the replay after the fix',
  loop: 'the hunt and that replay',
  command: '`hunt --runs 100`',
  suite: 'the suite of 100 tests',
};
type Round = Record<keyof typeof labels, number>;

async function round(project: string): Promise<Round> {
  const file = join(project, 'raft.ts');
  const source = readFileSync(file, 'utf8');
  rmSync(join(project, 'store'), { recursive: true, force: true });
  writeFileSync(file, source.replace(correct, faulty));
  const hunt = expectExit(1, await runDissent(project, 'hunt --runs 500'));
  writeFileSync(file, source);
  const [, repro] = /replay: .* replay (\S+)/.exec(hunt.output) ?? [];
  const replay = expectExit(0, await runDissent(project, `replay ${repro}`));
  return {
    evidence: hunt.secondsUntil(/ voted in term /) ?? Number.NaN,
    hunt: hunt.cpuSeconds,
    replay: replay.cpuSeconds,
    loop: hunt.cpuSeconds + replay.cpuSeconds,
    command: expectExit(0, await runDissent(project, 'hunt --runs 100')).cpuSeconds,
    suite: expectExit(0, await runNode(project, ['--test', 'safety.test.ts'])).cpuSeconds,
  };
}

const sides = await Array.fromAsync(positionals, async (tarball, i) => {
  const project = resolve(values.out, i === 0 ? 'ours' : 'theirs');
  install(tarball, project);
  writeFileSync(join(project, 'safety.test.ts'), suite);
  await runDissent(project, 'hunt --runs 4');
  return { project, rounds: [] as Round[] };
});
for (let i = 1; i <= count(values.rounds); i++) {
  console.error(`round ${i}`);
  for (const { project, rounds } of sides) rounds.push(await round(project));
}
const rows = Object.entries(labels).map(([name, label]) => {
  const [ours = 0, theirs = 0] = sides.map(({ rounds }) =>
    median(rounds.map((one) => one[name as keyof Round])),
  );
  return [label, ours.toFixed(1), theirs.toFixed(1), (ours / theirs).toFixed(2)];
});
if (count(values.rounds) > 0)
  console.log(aligned([['CPU s', 'ours', 'theirs', 'ratio'], ...rows]).join('\n'));

const mutants = generateMutants({ seed: count(values.seed), count: count(values.mutants) });
if (mutants.length > 0) {
  const failed = await mutantRatios(resolve(values.out, 'ours'), mutants);
  console.log(`${failed.length} of ${mutants.length} mutants failed`);
  for (const until of ['evidence', 'confirmed'] as const) {
    const ratios = failed.map((one) => one[until]);
    const quick = ratios.filter((ratio) => ratio <= 2).length;
    console.log(
      `${until}: ${quick} within twice the correct node's \`hunt --runs 1\`; the median is ${median(ratios).toFixed(1)} times, and the most ${Math.max(...ratios).toFixed(1)}`,
    );
  }
}

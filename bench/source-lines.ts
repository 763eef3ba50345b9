/**
 * How often the source lines of a failure lie in the edited function, for generated mutants and
 * bugs of the catalogue. bench/README.md has the figures.
 *
 *     npm run bench -- source-lines [--sample tuning,acceptance] [--count 32] [--resume]
 *
 * `--count` is the number of mutants in a sample. `--resume` keeps the evidence that an interrupted
 * call has left in `--out`.
 */

import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import type { Bug, Variant } from './catalogue/bug.ts';
import { count, selected } from './options.ts';
import { editedLines } from './source-lines/edited-lines.ts';
import { huntedEvidence } from './source-lines/evidence.ts';
import { catalogueBugsIn, mutantsIn, samples } from './source-lines/samples.ts';
import { ownCpuSeconds } from './tree-cpu.ts';

const { values } = parseArgs({
  options: {
    sample: { type: 'string', default: 'tuning' },
    count: { type: 'string', default: '32' },
    resume: { type: 'boolean' },
    out: { type: 'string', default: 'store/source-lines' },
  },
});

/** A source line of the evidence, and whether one of its places is in an edited function. */
interface Scored {
  readonly text: string;
  readonly isHit: boolean;
}

/** A user's project imports `dissent/node`. The catalogue's copy of it would be traced too. */
function written(bug: Bug, variant: Variant, parent: string): string {
  const folder = join(parent, variant);
  mkdirSync(folder, { recursive: true });
  bug.write(folder, variant);
  for (const name of globSync('*.ts', { cwd: folder })) {
    const text = readFileSync(join(folder, name), 'utf8');
    writeFileSync(join(folder, name), text.replace("'./node.ts'", "'dissent/node'"));
  }
  return folder;
}

const hasLeft = (folder: string, extension: string): boolean =>
  globSync(`bug/hunt/*.${extension}`, { cwd: folder }).length > 0;

/** Undefined if the hunt has explained no failure, or if the edit is outside all functions. */
async function measure(bug: Bug, runs: number): Promise<Scored[] | undefined> {
  const folder = resolve(values.out, bug.name);
  const saved = join(folder, 'evidence.json');
  if (!values.resume || !existsSync(saved)) rmSync(folder, { recursive: true, force: true });
  const project = written(bug, 'bug', folder);
  const edited = editedLines(project, written(bug, 'twin', folder));
  if (edited.size === 0) return undefined;
  if (!existsSync(saved)) writeFileSync(saved, JSON.stringify(await huntedEvidence(project, runs)));
  const evidence: string[] = JSON.parse(readFileSync(saved, 'utf8'));
  const lines = evidence.flatMap((text) => {
    const places = text.match(/[\w-]+\.ts:\d+/g);
    return places ? { text, isHit: places.some((one) => edited.has(one)) } : [];
  });
  console.error(`${bug.name} (${ownCpuSeconds().toFixed(0)} CPU s so far): ${bug.defect}`);
  for (const { text, isHit } of lines) console.error(`  ${isHit ? '✓' : ' '}${text}`);
  // The evidence of a crash may be empty, but every explained failure has a page.
  return hasLeft(folder, 'html') ? lines : undefined;
}

const share = <T>(all: readonly T[], fits: (one: T) => boolean): string =>
  `${all.filter(fits).length} of ${all.length}`;

const kindOf = ({ text }: Scored): string =>
  text.includes(' handled ') ? 'handlers' : text.includes(' → ') ? 'changes' : 'effects';
const kinds = ['changes', 'effects', 'handlers'];

async function rowOf(name: string, bugs: readonly Bug[], runs: number): Promise<string[]> {
  const measured = await Array.fromAsync(bugs, (bug) => measure(bug, runs));
  const failed = bugs.filter(({ name }) => hasLeft(resolve(values.out, name), 'repro.json'));
  const failures = measured.filter((one) => one !== undefined);
  const byKind = Map.groupBy(failures.flat(), kindOf);
  return [
    name,
    `${failed.length} of ${bugs.length}`,
    `${failures.length}`,
    share(failures, (lines) => lines.some(({ isHit }) => isHit)),
    ...kinds.map((kind) => share(byKind.get(kind) ?? [], ({ isHit }) => isHit)),
  ];
}

/** The tests of a hunt. Most generated mutants fail at once, or not at all. */
const runs = { mutants: 2, catalogue: 5 };

const rows = [
  ['', 'failed', 'explained', 'edited function named', ...kinds.map((one) => `${one} in it`)],
];
for (const sample of selected(values.sample, samples)) {
  const mutants = mutantsIn(sample, count(values.count));
  rows.push(await rowOf(`${sample}: mutants`, mutants, runs.mutants));
  rows.push(await rowOf(`${sample}: catalogue`, catalogueBugsIn(sample), runs.catalogue));
}
console.log([...aligned(rows), '', `${ownCpuSeconds().toFixed(0)} CPU s`].join('\n'));

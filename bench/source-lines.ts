/**
 * How often the source lines of a failure lie in the edited function, for generated mutants and
 * bugs of the catalogue. docs/source-lines.md has the figures.
 *
 *     npm run bench -- source-lines [--sample tuning,acceptance] [--count 48] [--runs 10] [--replay]
 *
 * `--count` is the number of mutants in a sample, and `--runs` that of the tests of a hunt.
 * `--replay` explains the repros that an earlier call has left in `--out`, instead of hunting.
 */

import { mkdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { aligned } from '#reports/kit/aligned';
import type { Bug } from './catalogue/bug.ts';
import { count, selected } from './options.ts';
import { editedLines } from './source-lines/edited-lines.ts';
import { huntedEvidence, replayedEvidence } from './source-lines/evidence.ts';
import { catalogueBugsIn, mutantsIn, samples } from './source-lines/samples.ts';
import { ownCpuSeconds } from './tree-cpu.ts';

const { values } = parseArgs({
  options: {
    sample: { type: 'string', default: 'tuning' },
    count: { type: 'string', default: '48' },
    runs: { type: 'string', default: '10' },
    replay: { type: 'boolean' },
    out: { type: 'string', default: 'store/source-lines' },
  },
});

/** A source line of the evidence, with whether each of its places is in an edited function. */
interface Scored {
  readonly text: string;
  readonly hits: readonly boolean[];
}

/** Undefined if the hunt found no failure, or if the edit is outside all functions. */
async function measure(bug: Bug): Promise<Scored[] | undefined> {
  const folder = resolve(values.out, bug.name);
  if (!values.replay) rmSync(folder, { recursive: true, force: true });
  for (const variant of ['bug', 'twin'] as const) {
    mkdirSync(join(folder, variant), { recursive: true });
    bug.write(join(folder, variant), variant);
  }
  const project = join(folder, 'bug');
  const edited = editedLines(project, join(folder, 'twin'));
  if (edited.size === 0) return undefined;
  const evidence = await (values.replay
    ? replayedEvidence(project)
    : huntedEvidence(project, count(values.runs)));
  const lines = evidence.flatMap((text) => {
    const places = text.match(/(?<= (?:at|←) )[\w-]+\.ts:\d+/g) ?? [];
    return places.length > 0 ? { text, hits: places.map((one) => edited.has(one)) } : [];
  });
  console.error(`${bug.name} (${ownCpuSeconds().toFixed(0)} CPU s so far): ${bug.defect}`);
  for (const { text, hits } of lines) console.error(`  ${hits.includes(true) ? '✓' : ' '}${text}`);
  return evidence.length > 0 ? lines : undefined;
}

const share = <T>(all: readonly T[], fits: (one: T) => boolean): string =>
  `${all.filter(fits).length} of ${all.length}`;

async function rowOf(name: string, bugs: readonly Bug[]): Promise<string[]> {
  const failures = (await Array.fromAsync(bugs, measure)).filter((one) => one !== undefined);
  return [
    name,
    `${failures.length} of ${bugs.length}`,
    share(failures, (lines) => lines.length > 0),
    share(failures, (lines) => lines.some(({ hits }) => hits.includes(true))),
    share(failures.flat(), ({ hits }) => hits.includes(true)),
    share(
      failures.flat().flatMap(({ hits }) => hits),
      Boolean,
    ),
  ];
}

const rows = [['', 'failed', 'with lines', 'edited function named', 'lines in it', 'places in it']];
for (const sample of selected(values.sample, samples)) {
  rows.push(await rowOf(`${sample}: mutants`, mutantsIn(sample, count(values.count))));
  rows.push(await rowOf(`${sample}: catalogue`, catalogueBugsIn(sample)));
}
console.log([...aligned(rows), '', `${ownCpuSeconds().toFixed(0)} CPU s`].join('\n'));

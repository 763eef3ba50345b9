/** Bugs that are source edits of a program. */

import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Bug, type Part, usualCpuSeconds } from './bug.ts';

/** The anchor must occur exactly once in the project. In the text, `$&` stands for it. */
export type Edit = readonly [anchor: string, text: string];

export interface EditedBug extends Pick<Bug, 'name' | 'defect'> {
  readonly origin?: string;
  readonly cpuSeconds?: number;
  /** Correct changes, which the twin has too. */
  readonly design?: readonly Edit[];
  readonly edits: readonly Edit[];
  /** Changes of the twin alone. */
  readonly twinEdits?: readonly Edit[];
}

/** Paths are relative to the repository. */
export interface Program {
  readonly title: string;
  readonly part: Part;
  readonly adapter: string;
  readonly sources: readonly string[];
}

const root = join(import.meta.dirname, '..', '..');
/** Projects get a copy of `dissent/node`, because a checkout of 0.9.0 does not provide it. */
const glue = ['node.ts', 'cluster.ts', 'io.ts', 'store.ts', 'values.ts'];

/** A file as a project gets it. Its lines do not move. */
export const read = (path: string): string =>
  readFileSync(join(root, path), 'utf8').replace("'dissent/node'", "'./node.ts'");

function apply(files: Map<string, string>, [anchor, text]: Edit): void {
  const count = [...files.values()].join('\0').split(anchor).length - 1;
  if (count !== 1) throw new Error(`the anchor "${anchor}" occurs ${count} times instead of once`);
  for (const [name, source] of files) files.set(name, source.replace(anchor, text));
}

export const bugsIn = (program: Program, bugs: readonly EditedBug[]): Bug[] =>
  bugs.map(({ design = [], edits, twinEdits = [], origin, ...described }) => ({
    part: program.part,
    cpuSeconds: usualCpuSeconds[program.part],
    twinKey: JSON.stringify([program.adapter, design, twinEdits]),
    ...described,
    origin: `planted in ${program.title}${origin ? `, after ${origin}` : ''}`,
    write(folder, variant) {
      const files = new Map(program.sources.map((path) => [basename(path), read(path)]));
      files.set('dissent.yaml', read(program.adapter));
      for (const edit of [...design, ...(variant === 'bug' ? edits : twinEdits)])
        apply(files, edit);
      if (program.part === 'stepped' || program.part === 'held-out')
        for (const name of glue) files.set(name, read(`sdk/typescript/${name}`));
      files.set('package.json', '{ "type": "module" }\n');
      for (const [name, source] of files) writeFileSync(join(folder, name), source);
      return { adapter: join(folder, 'dissent.yaml'), systemOptions: {} };
    },
  }));

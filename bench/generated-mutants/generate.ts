/** Seeded mutants of the stepped nodes in TypeScript, in the form of the catalogue's bugs. */

import { hash } from 'node:crypto';
import { basename } from 'node:path';
import { independentStream, shuffle } from '#packages/core/random/random';
import type { Bug } from '../catalogue/bug.ts';
import { chunkedRaft } from '../catalogue/bugs/chunked-raft.ts';
import { sequencePaxos } from '../catalogue/bugs/paxos.ts';
import { singleDecree } from '../catalogue/bugs/single-decree.ts';
import { smallRaft } from '../catalogue/bugs/small-raft.ts';
import { bugsIn, type Program, read } from '../catalogue/edited.ts';
import { type Mutation, mutated, mutationsOf } from './mutations.ts';

export interface Mutant extends Bug, Mutation {
  readonly program: string;
  /** The edited file in the folder that `write` fills. */
  readonly file: string;
  /** Its original, relative to the repository. */
  readonly source: string;
}

const programs: Readonly<Record<string, Program>> = {
  'small-raft': smallRaft,
  'single-decree': singleDecree,
  'chunked-raft': chunkedRaft,
  'sequence-paxos': sequencePaxos,
};

function brief(code: string): string {
  const line = code.replace(/\s+/g, ' ');
  return line.length > 60 ? `${line.slice(0, 59)}…` : line;
}

function mutantsOf([program, definition]: readonly [string, Program]): Mutant[] {
  return definition.sources.flatMap((source) => {
    const [file, text] = [basename(source), read(source)];
    return mutationsOf(text).map((mutation) => {
      const { operator, line, offset, before, after } = mutation;
      const name = `${program}-${hash('sha256', `${file}/${offset}/${before}/${after}`).slice(0, 8)}`;
      const place = `${file}:${line} (${mutation.function})`;
      const defect = `${operator} at ${place}: ${brief(before)} → ${brief(after)}`;
      // The whole file is the anchor, because the replaced text need not be unique.
      const edit = [text, mutated(text, mutation).replaceAll('$', '$$$$')] as const;
      const [bug] = bugsIn(definition, [{ name, defect, edits: [edit] }]);
      return { ...(bug as Bug), ...mutation, program, file, source };
    });
  });
}

let all: readonly Mutant[] | undefined;

export function allMutants(): readonly Mutant[] {
  all ??= Object.entries(programs).flatMap(mutantsOf);
  return all;
}

export function mutantNamed(name: string): Mutant {
  const mutant = allMutants().find((one) => one.name === name);
  if (mutant === undefined) throw new RangeError(`unknown mutant: ${name}; --list prints names`);
  return mutant;
}

interface Sample {
  readonly seed: number;
  readonly count: number;
  /** The one program to mutate; by default all. */
  readonly only?: string;
}

/**
 * The programs take turns, so that the largest does not dominate. A greater count extends the same
 * sample, up to all mutants.
 */
export function generateMutants({ seed, count, only }: Sample): Mutant[] {
  return [...Map.groupBy(allMutants(), ({ program }) => program)]
    .filter(([program]) => program === (only ?? program))
    .flatMap(([program, own]) => [...shuffle(independentStream(seed, program), own).entries()])
    .toSorted(([a], [b]) => a - b)
    .slice(0, count)
    .map(([, mutant]) => mutant);
}

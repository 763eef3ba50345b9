/** The mutants that passed the screening, in one file for each half. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashOf } from '../build.ts';
import type { Server } from '../plant.ts';
import type { Site } from './sites.ts';

export const halfNames = ['tuning', 'held-out'] as const;
export type Half = (typeof halfNames)[number];

export interface Mutant extends Pick<Site, 'name' | 'file' | 'fn' | 'line' | 'operator'> {
  readonly server: Server;
  readonly harm: string;
  /** The harmful ones among `schedules` schedules of the server. */
  readonly seeds: readonly number[];
  readonly schedules: number;
}

/** Fixed before any screening. */
export const halfOf = (name: string): Half => (hashOf([82, name]) < '8' ? 'tuning' : 'held-out');

const pathOf = (half: Half): string => join(import.meta.dirname, `${half}.jsonl`);

export const readMutants = (half: Half): Mutant[] =>
  readFileSync(pathOf(half), 'utf8')
    .split('\n')
    .filter(Boolean)
    .map((line) => JSON.parse(line) as Mutant);

export const summaryOf = ({ operator, file, line, fn, harm, seeds, schedules }: Mutant): string =>
  `${operator} at ${file}:${line} (${fn}): ${harm} in ${seeds.length} of ${schedules} schedules`;

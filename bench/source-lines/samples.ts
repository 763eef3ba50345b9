/** The two disjoint samples of edits on which source lines are measured. */

import type { Bug } from '../catalogue/bug.ts';
import { chunkedRaftBugs } from '../catalogue/bugs/chunked-raft.ts';
import { paxosBugs } from '../catalogue/bugs/paxos.ts';
import { singleDecreeBugs } from '../catalogue/bugs/single-decree.ts';
import { smallRaftBugs } from '../catalogue/bugs/small-raft.ts';
import { generateMutants } from '../generated-mutants/generate.ts';

/** Choose rules with the first sample, and quote the figures of the second. */
export const samples = ['tuning', 'acceptance'] as const;
export type Sample = (typeof samples)[number];

/** The generated mutants come in rounds of one for each program. */
const programs = 4;

/** The samples take turns, with `size` edits at a time. */
const shareOf = (sample: Sample, bugs: readonly Bug[], size: number): Bug[] =>
  bugs.filter((_, i) => samples[Math.floor(i / size) % samples.length] === sample);

/** A greater count extends the same sample. */
export const mutantsIn = (sample: Sample, count: number): Bug[] =>
  shareOf(sample, generateMutants({ seed: 1, count: Infinity }), programs).slice(0, count);

export const catalogueBugsIn = (sample: Sample): Bug[] =>
  shareOf(sample, [...smallRaftBugs, ...chunkedRaftBugs, ...paxosBugs, ...singleDecreeBugs], 1);

/** If a cluster's start is costly, most tests branch from a start that they have in common. */

import type { ProgramRun } from '../../../run/programs/jobs.ts';
import type { HuntSubject } from '../subject.ts';
import { hasJvm } from './costly-clients.ts';

/** With a finding of the hunt's probe that callers cannot set. */
export type ProbedSubject = HuntSubject & { readonly hasCostlyStart?: boolean };

/** Steps, unlike CPU time, are the same on every machine, and so are the tests of a seed. */
const costlySteps = 20_000;

/** A JVM computes much more per step than other programs. */
export const isStartCostly = ({
  startSteps = 0,
  host,
}: Partial<Pick<ProgramRun, 'startSteps' | 'host'>>): boolean =>
  startSteps >= costlySteps || hasJvm(host);

/** They have one start for each cluster size and each kind of limits. */
const seedsPerStart = 64;

/** The seed of a test's start and of its server options. */
export const startSeedOf = ({ hasCostlyStart }: ProbedSubject, seed: number): number | undefined =>
  hasCostlyStart ? seed - (seed % seedsPerStart) : undefined;

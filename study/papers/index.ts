/** Reproduces published measurements with the built-in algorithms in deterministic simulation. */

import { byName } from '../../packages/core/by-name.ts';
import * as all from './all.ts';
import type { Experiment } from './experiment.ts';

export type { Experiment, Reproduced } from './experiment.ts';
export { introduction, results } from './words.ts';

export const experiments: ReadonlyMap<string, Experiment> = byName(
  Object.values(all),
  ({ name }) => name,
);
